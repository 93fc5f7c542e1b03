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
/* The UUIDs of the devices with these numbers, as the text of a variable.  NULL: no device of that name has
 * Flags=env_uuid, or a UUID is not known. */
char *gres_uuids(const struct conf_node *n, const char *gres, const uint32_t *v, uint32_t count, struct arena *mem);
/* The number at the end of a device's file; without one, the device's own. */
uint32_t gres_file_number(const struct conf_node *n, const char *gres, uint32_t number);
/* "-G": one line a record. */
void gres_print(const struct site *s);

#endif
