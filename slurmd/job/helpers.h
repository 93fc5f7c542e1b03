/* SPDX-License-Identifier: Apache-2.0
 *
 * The programs of helpers.conf, which tell and switch the modes of this node.  They run one after the other; one that
 * fails drains the node. */
#ifndef SLURMD_JOB_HELPERS_H
#define SLURMD_JOB_HELPERS_H

#include "slurmd/daemon.h"

struct helpers_result {
	const char *offered, *active;   /* with commas; NULL: none */
	bool failed;
	bool rebootless;                /* modes were switched, and none of them needs a reboot */
};

/* Switch on the modes among these features, or with NULL ask which are on.  Where no program is to run, done is
 * called at once. */
void helpers_run(struct daemon *d, const char *features, void (*done)(void *arg, const struct helpers_result *r), void *arg);

#endif
