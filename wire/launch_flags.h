/* SPDX-License-Identifier: Apache-2.0
 *
 * Flags of REQUEST_LAUNCH_TASKS. */
#ifndef WIRE_LAUNCH_FLAGS_H
#define WIRE_LAUNCH_FLAGS_H

enum launch_flag {
	LAUNCH_DEBUG = 1 << 0,          /* tasks stop when they have started their program */
	LAUNCH_MULTI_PROG = 1 << 1,
	LAUNCH_PTY = 1 << 2,
	LAUNCH_BUFFERED_IO = 1 << 3,
	LAUNCH_LABEL_IO = 1 << 4,
	LAUNCH_EXT_LAUNCHER = 1 << 5,
	LAUNCH_NO_ALLOC = 1 << 6,
	LAUNCH_OVERCOMMIT = 1 << 7,
	LAUNCH_NO_SIG_FAIL = 1 << 8,
	LAUNCH_TASK_SHARING = 1 << 9,   /* tasks are bound to GPUs and not fenced in */
	LAUNCH_WAIT_FOR_CHILDREN = 1 << 10,
	LAUNCH_KILL_ON_BAD_EXIT = 1 << 11,
	LAUNCH_LOCAL_IO = 1 << 12
};

/* srun --accel-bind */
enum accel_bind { ACCEL_BIND_VERBOSE = 1, ACCEL_BIND_GPU = 2, ACCEL_BIND_NIC = 8 };

#endif
