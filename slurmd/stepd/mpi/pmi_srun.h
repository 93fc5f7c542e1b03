/* SPDX-License-Identifier: Apache-2.0
 *
 * What the server of pmi2 needs srun for.  MPI_Comm_spawn makes srun start another srun, whose step is a
 * program of its own, and srun keeps the published names that such programs share.
 * Each call waits for srun, up to MessageTimeout. */
#ifndef STEPD_MPI_PMI_SRUN_H
#define STEPD_MPI_PMI_SRUN_H

#include "slurmd/stepd/step.h"

struct pmi_spawn;

/* E_OK: srun has started the other srun.  *number counts the programs that this step has spawned. */
enum err pmi_srun_spawn(const struct step *s, const struct pmi_spawn *m, uint32_t *number, struct err_text *why);
/* port NULL withdraws the name. */
enum err pmi_srun_publish(const struct step *s, const char *name, const char *port);
/* *port is on the heap; NULL: srun knows no such name, or has not answered. */
enum err pmi_srun_lookup(const struct step *s, const char *name, char **port);

#endif
