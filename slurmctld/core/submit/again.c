/* SPDX-License-Identifier: Apache-2.0
 *
 * --array=failed:JOBID: the tasks of an earlier array that did not succeed, once more. */
#include <errno.h>
#include <stdlib.h>

#include "slurmctld/core/state/past.h"
#include "slurmctld/core/submit/submit_i.h"
#include "wire/proto/job.h"

#define WORD "failed:"

static void tasks_add(struct bitset *set, const struct bitset *more)
{
	bitset_foreach(i, more)
		if (i < set->bits)
			bitset_set(set, i);
}

static bool is_his(const struct draft *t, uint32_t uid)
{
	return uid == t->uid || t->ev->caller.root_or_slurm || t->ev->caller.operator_;
}

static enum err failed_tasks(const struct core *c, const struct draft *t, uint32_t id, char **list)
{
	struct bitset *set = bitset_new(ARRAY_ROOM_MAX);
	const struct job *any = job_array_first(c, id);
	const struct past *gone = past_of_array(c, id);

	if (any && !is_his(t, any->uid))
		any = NULL;
	if (gone && (!gone->failed || !is_his(t, gone->uid)))
		gone = NULL;
	if (gone)
		tasks_add(set, gone->failed);
	for (const struct job *k = any; k; k = job_array_next(k)) {
		if (!job_is_finished(k) || job_base(k) == JOB_COMPLETE)
			continue;
		if (k->array)           /* they ended together, before their start */
			tasks_add(set, k->array->pending);
		else if (k->array_task_id < set->bits)
			bitset_set(set, k->array_task_id);
	}
	*list = bitset_count(set) ? bitset_to_ranges(set) : NULL;
	bitset_free(set);
	if (!any && !gone)
		return err_set(t->why, E_INVALID_ARRAY, "--array=" WORD "%u: you have no such array, or "
			       "nothing is known of it any more", id);
	return *list ? E_OK : err_set(t->why, E_INVALID_ARRAY, "--array=" WORD "%u: none of its tasks "
				      "has failed", id);
}

enum err array_again(const struct core *c, struct draft *t)
{
	const char *text = t->d->array_inx;
	char *end, *list;
	unsigned long id;
	enum err rc;

	if (!text || strncmp(text, WORD, strlen(WORD)) != 0)
		return E_OK;
	id = strtoul(text + strlen(WORD), &end, 10);
	if (end == text + strlen(WORD) || !id || id >= NO_VAL || (*end && *end != '%'))
		return err_set(t->why, E_INVALID_ARRAY, "write --array=" WORD "JOBID, or " WORD "JOBID%%4 for "
			       "four at a time");
	rc = failed_tasks(c, t, (uint32_t)id, &list);
	if (rc != E_OK)
		return rc;
	t->array_text = mem_printf("%s%s", list, end);
	t->d->array_inx = t->array_text;
	free(list);
	return E_OK;
}
