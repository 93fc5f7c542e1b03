/* SPDX-License-Identifier: Apache-2.0
 *
 * How the step's processes use GPUs.  NVIDIA's library is asked by a process of its own
 * ("slurmstepd gpu-use"): a driver that hangs holds up that one alone, and nobody waits for it. */
#ifndef STEPD_GPU_H
#define STEPD_GPU_H

#include <stdint.h>
#include <sys/types.h>

struct step;

/* When the step has GPUs and somebody wants to know. */
void gpu_use_start(struct step *s);
/* Look again, unless the last answer is still to come; it goes into the tasks. */
void gpu_use_ask(void);
/* Was that the process that looks? */
bool gpu_use_reaped(pid_t pid);

/* One process on one GPU, as the process that looks tells it: at each byte that it is sent a
 * packet of these. */
struct gpu_use {
	uint32_t pid, percent;
	uint64_t bytes;
};
#define GPU_USE_MAX 2048
/* That process; its exit code. */
int gpu_use_serve(int fd);

/* Start a slurmstepd that speaks with a driver; signals to the step spare it.  Returns the socket to its stdin, or -1. */
int gpu_helper_start(char *const argv[], pid_t *pid);

#endif
