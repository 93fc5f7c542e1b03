/* SPDX-License-Identifier: Apache-2.0
 *
 * The "cpu=2" of TresPerTask, which 23.11 spells "cpu:2". */
#ifndef CORE_PLACE_TASK_CPUS_H
#define CORE_PLACE_TASK_CPUS_H

#include <stdint.h>

struct job;

/* Where the number of CPUs begins in a TresPerTask; NULL: it names no CPUs. */
const char *task_cpus_find(const char *text);
/* Replaces the number of CPUs in the job's TresPerTask, if that has one. */
void task_cpus_tell(struct job *j, uint32_t cpus);

#endif
