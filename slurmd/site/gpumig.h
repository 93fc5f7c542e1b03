/* SPDX-License-Identifier: Apache-2.0
 *
 * The parts of a divided GPU of NVIDIA's (MIG), for gpulook.c. */
#ifndef SLURMD_GPUMIG_H
#define SLURMD_GPUMIG_H

#include <stdio.h>

#define MIG_PARTS_MAX 64        /* of one GPU */

struct mig_part {
	char name[192];         /* "NVIDIA A100 3g.20gb" */
	char files[128];        /* of the GPU, the GPU instance and the compute instance */
	char uuid[128];
};

/* Ask NVML, loaded as lib, about the GPU with this handle, name and minor number.  Returns how many parts
 * are in v; those that cannot be used are told in out, as gpus.h has it. */
unsigned mig_parts(FILE *out, void *lib, void *gpu, const char *name, unsigned minor, struct mig_part v[MIG_PARTS_MAX]);

#endif
