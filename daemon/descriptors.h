/* SPDX-License-Identifier: Apache-2.0
 *
 * What a child must not inherit, on kernels with close_range() and without (before 5.9, or behind a
 * container's filter).  System calls only: for a child of fork() or vfork(). */
#ifndef DAEMON_DESCRIPTORS_H
#define DAEMON_DESCRIPTORS_H

#include <stddef.h>

/* Close all descriptors from first on, but for those of keep, which may have -1 among them. */
void descriptors_close(int first, const int *keep, size_t count);
/* Descriptors from 3 on are closed when a program is started, and not before. */
void descriptors_close_at_exec(void);

#endif
