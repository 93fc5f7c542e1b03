/* SPDX-License-Identifier: Apache-2.0
 *
 * The grammar of --dependency: "afterok:12_3:13,singleton". */
#ifndef SLURMCTLD_CORE_STATE_DEPEND_LIST_H
#define SLURMCTLD_CORE_STATE_DEPEND_LIST_H

#include <stdint.h>

enum depend_kind {
	AFTER, AFTER_ANY, AFTER_OK, AFTER_NOT_OK, AFTER_CORR, AFTER_BURST, EXPAND, SINGLETON, BAD
};

/* One "afterok:12_3" of a list. */
struct cond {
	enum depend_kind kind;
	uint32_t job_id, task;          /* task: NO_VAL all, INFINITE "*" */
	uint32_t delay_min;             /* after:12+5 */
	bool failed;                    /* it is written that this can never be met */
};

/* Called for a condition, which is the text between from and to. */
typedef void depend_visit(void *arg, const struct cond *d, const char *from, const char *to);
/* Calls visit for every condition; false on bad syntax.  *any: conditions are
 * separated by "?": one is enough. */
bool depend_walk(const char *text, bool *any, depend_visit *visit, void *arg);
/* "afterok" */
const char *depend_kind_name(enum depend_kind kind);

#endif
