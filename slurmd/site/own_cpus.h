/* SPDX-License-Identifier: Apache-2.0
 *
 * The processors on which slurmd itself runs: those kept for the system (CoreSpecCount, CpuSpecList), or
 * with TaskPluginParam=SlurmdOffSpec the others.  For the main thread alone. */
#ifndef SLURMD_SITE_OWN_CPUS_H
#define SLURMD_SITE_OWN_CPUS_H

#include "slurmd/site/site.h"

/* Move all threads there, or back where the configuration keeps none any more. */
void own_cpus_follow(const struct site *s);
/* Around the start of a slurmstepd: tasks that are not bound have its processors, and must not end up
 * on the system's. */
void own_cpus_leave(void);
void own_cpus_return(void);

#endif
