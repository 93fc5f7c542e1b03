/* SPDX-License-Identifier: Apache-2.0
 *
 * The system calls that change the ids of one thread; libc's functions change those of all.  On 32-bit ARM and x86 the
 * calls with the plain names take ids of 16 bits: uid 65536 would be root. */
#ifndef DAEMON_THREAD_IDS_H
#define DAEMON_THREAD_IDS_H

#include <sys/syscall.h>

#ifdef SYS_setresuid32
#define THREAD_SETRESUID SYS_setresuid32
#define THREAD_SETRESGID SYS_setresgid32
#define THREAD_SETGROUPS SYS_setgroups32
#else
#define THREAD_SETRESUID SYS_setresuid
#define THREAD_SETRESGID SYS_setresgid
#define THREAD_SETGROUPS SYS_setgroups
#endif

#endif
