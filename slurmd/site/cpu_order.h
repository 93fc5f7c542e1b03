/* SPDX-License-Identifier: Apache-2.0
 *
 * Processors in the order in which Slurm counts them, which is hwloc's. */
#ifndef SLURMD_SITE_CPU_ORDER_H
#define SLURMD_SITE_CPU_ORDER_H

#include <stdint.h>

#include "wire/base/bitset.h"

#define CPUS_MAX 8192

/* A file of /sys with a list like "0-3,8"; root is "" but in tests.  NULL: there is none, or it is empty. */
struct bitset *cpu_list_read(const char *root, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Efficient cores, as the kernel's counters tell them apart; NULL: there are none. */
struct bitset *cpu_efficient(const char *root);
/* The kernel's numbers of so many processors.  Efficient cores are among them only where so many are asked
 * for.  On the heap. */
int *cpu_order(const char *root, uint32_t count);

#endif
