/* SPDX-License-Identifier: Apache-2.0
 *
 * GPUs that nobody has written down (AutoDetect= of gres.conf).  Vendors' libraries are
 * loaded by a slurmstepd that ends when it has told what it found: they may hang, crash
 * and take memory.  It writes a line for each GPU,
 *
 *	type|CPUs|cores|links|file|id|flags
 *
 * which is also how a file fake_gpus.conf beside slurm.conf names GPUs that are not
 * there, as stock node daemons know it. */
#ifndef SLURMD_GPUS_H
#define SLURMD_GPUS_H

#include <stdio.h>

#include "conf/conf.h"

#define GPUS_MAX 256            /* of one machine */
#define NVIDIA_MAJOR 195        /* of /dev/nvidia0 */

/* In slurmd: the GPUs of this machine, in mem.  how: a word of AutoDetect=, or NULL.  Each
 * way to look is tried once in the life of slurmd and its answer kept: a driver that hangs
 * delays the start, and never jobs by a reconfiguration.
 * *used, when it is not NULL: the word that found some ("nvml" for "full").  False: nobody
 * could look, and the configuration stays as it is. */
bool gpus_find(const char *stepd_path, const char *conf_dir, const char *how, struct arena *mem,
	       struct conf_gres **v, uint32_t *count, const char **used);
/* The value of Gres= for these GPUs, "" for none; on the heap. */
char *gpus_as_gres(const struct conf_gres *v, uint32_t n);

/* slurmstepd gpus HOW: look, and write the lines.  A line that begins with '#' is for the
 * log; the last one is GPUS_END, or GPUS_NONE when there is no driver or library to ask. */
#define GPUS_END  "#end"
#define GPUS_NONE "#none"
int gpus_look(const char *how);

/* /proc/driver/nvidia below root, as AutoDetect=nvidia reads it.  False: no driver. */
bool gpus_look_proc(FILE *out, const char *root);
/* The same for AWS Neuron (AutoDetect=nrt). */
bool gpus_look_nrt(FILE *out, const char *root);

#endif
