/* SPDX-License-Identifier: Apache-2.0
 *
 * acct_gather_energy/gpu.  A driver may hang, so only one process asks it: "slurmstepd gpu-power", a child of slurmd.  Each
 * second it adds what every GPU takes to a counter in the file SlurmdSpoolDir/gpu_power, which slurmd and steps read. */
#ifndef SLURMD_SITE_GPUPOWER_H
#define SLURMD_SITE_GPUPOWER_H

#include "slurmd/cgroup/devices.h"

#define GPU_POWER_PLUGIN "acct_gather_energy/gpu"

/* The GPUs whose counters are added up. */
struct gpu_choice {
	const char *spool_dir;
	bool all;
	const struct cgroup_device *v;  /* else these; what is no GPU does not count */
	uint32_t count;
};

/* The counters never go back.  False: there is no such file (yet). */
bool gpu_power_read(const struct gpu_choice *of, uint64_t *microjoules, uint64_t *microwatts);

/* The main function of "slurmstepd gpu-power", which ends when its stdin is closed.  Returns its exit code. */
enum { GPU_POWER_NO_GPU = 2, GPU_POWER_NO_FILE };
int gpu_power_serve(const char *spool_dir);

#endif
