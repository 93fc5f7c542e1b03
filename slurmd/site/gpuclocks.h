/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmstepd gpu-clocks SETTINGS MINOR...: holds the clocks of NVIDIA's GPUs for a step, in a process of its own
 * because the library may hang.  SETTINGS are those of --gpu-freq; of two the later counts.
 *
 * The process has a socket as its stdin.  There it says once what the user is to read, with a NUL behind.  When the other side
 * ends, in whatever way, the clocks are free again, and it says what has gone wrong with that, or an empty text. */
#ifndef SLURMD_SITE_GPUCLOCKS_H
#define SLURMD_SITE_GPUCLOCKS_H

#define GPU_CLOCKS_NONE "GpuFreq=control_disabled\n"

int gpu_clocks_serve(char *settings, char **minors);

#endif
