/* SPDX-License-Identifier: Apache-2.0
 *
 * The "cpu=2" of TresPerTask, which 23.11 spells "cpu:2". */
#ifndef CORE_PLACE_TASK_CPUS_H
#define CORE_PLACE_TASK_CPUS_H

#include <stdint.h>

struct job;

/* Where its number begins in the text; NULL: there is none. */
const char *task_cpus_find(const char *text);
/* Puts another number there, if the job's text has one. */
void task_cpus_tell(struct job *j, uint32_t cpus);

#endif
