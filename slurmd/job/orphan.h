/* SPDX-License-Identifier: Apache-2.0
 *
 * A step daemon that was killed leaves its tasks behind and its end unsaid:
 * both are made good here. */
#ifndef SLURMD_ORPHAN_H
#define SLURMD_ORPHAN_H

#include "slurmd/job/steps.h"

/* s: its slurmstepd has ended, and not by itself. */
void orphan_step(const struct step *s);
/* Only end what it has left; how many processes that were.  s need not be in the table: uid may be
 * NO_VAL, pid -1. */
unsigned orphan_clean(const struct step *s);
/* Are processes of the step left?  They get SIGKILL once more. */
bool orphan_remains(const struct step *s);
/* SIGKILL does not end the step, and its slurmstepd cannot say so: the node is drained, once. */
void orphan_drain(struct step *s);

#endif
