/* SPDX-License-Identifier: Apache-2.0
 *
 * What this node says about its generic resources. */
#ifndef SLURMD_GRES_H
#define SLURMD_GRES_H

#include "slurmd/site/site.h"

/* The list that a registration carries, packed; *out is heap memory of the
 * caller's wire_out.  Never empty: a registration without it crashes a 22.05
 * controller. */
void gres_pack(const struct site *s, struct wire_out *out);
/* Are the devices there?  Waits for those that are not. */
bool gres_check(const struct site *s);
/* CUDA_MPS_ACTIVE_THREAD_PERCENTAGE of a job that has so many parts of the GPU with this number. */
uint64_t gres_mps_percent(const struct conf_node *n, uint32_t gpu, uint64_t parts);
/* "-G": one line a record. */
void gres_print(const struct site *s);

#endif
