/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs are found by their ids, by their array, and as one task of it. */
#include <stdlib.h>

#include "slurmctld/core/state/records.h"
#include "wire/proto/base.h"

#define HASH_FIRST 1024

static struct job **job_bucket(const struct core *c, uint32_t id)
{
	return &c->job_hash[id & (c->job_hash_size - 1)];
}

static struct job **array_bucket(const struct core *c, uint32_t id)
{
	return &c->array_hash[id & (c->job_hash_size - 1)];
}

static struct job **task_bucket(const struct core *c, uint32_t array_job_id, uint32_t task)
{
	uint32_t h = array_job_id * 0x9e3779b1u + task;

	return &c->task_hash[h & (c->job_hash_size - 1)];
}

struct job *job_find(const struct core *c, uint32_t id)
{
	struct job *j = c->job_hash_size ? *job_bucket(c, id) : NULL;

	while (j && j->id != id)
		j = j->hash_next;
	return j;
}

struct job *job_find_sluid(const struct core *c, uint64_t sluid)
{
	struct job *j = sluid ? c->job_last : NULL;

	while (j && j->sluid != sluid)
		j = j->prev;
	return j;
}

struct job *job_array_first(const struct core *c, uint32_t array_job_id)
{
	struct job *j = c->job_hash_size && array_job_id ? *array_bucket(c, array_job_id) : NULL;

	while (j && j->array_job_id != array_job_id)
		j = j->ties->array_next;
	return j;
}

struct job *job_array_next(const struct job *j)
{
	uint32_t id = j->array_job_id;

	do
		j = j->ties->array_next;
	while (j && j->array_job_id != id);
	return (struct job *)(uintptr_t)j;
}

struct job *job_find_task(const struct core *c, uint32_t array_job_id, uint32_t task_id)
{
	struct job *j = c->job_hash_size ? *task_bucket(c, array_job_id, task_id) : NULL;

	while (j && (j->array_job_id != array_job_id || j->array_task_id != task_id))
		j = j->ties->task_next;
	if (j)
		return j;
	j = job_find(c, array_job_id);
	return j && j->array && bitset_test(j->array->pending, task_id) ? j : NULL;
}

static void hash_link(struct core *c, struct job *j)
{
	struct job **b = job_bucket(c, j->id);

	j->hash_next = *b;
	*b = j;
}

void job_array_link(struct core *c, struct job *j)
{
	uint32_t reach = j->array ? j->array->pending->bits : j->array_task_id == NO_VAL ? 0 : j->array_task_id + 1;
	struct job **b = array_bucket(c, j->array_job_id);
	struct job_ties *t;

	if (!j->array_job_id)
		return;
	if (reach > c->array_reach)
		c->array_reach = reach;
	t = job_ties(j);
	t->array_next = *b;
	t->array_back = b;
	if (*b)
		job_ties(*b)->array_back = &t->array_next;
	*b = j;
	job_task_link(c, j);
}

void job_task_link(struct core *c, struct job *j)
{
	struct job **b = task_bucket(c, j->array_job_id, j->array_task_id);

	if (!j->array_job_id || j->array_task_id == NO_VAL)
		return;
	job_ties(j)->task_next = *b;
	*b = j;
}

static void hash_grow(struct core *c)
{
	uint32_t size = c->job_hash_size ? c->job_hash_size * 2 : HASH_FIRST;

	free(c->job_hash);
	free(c->array_hash);
	free(c->task_hash);
	c->job_hash = mem_zalloc(size * sizeof(*c->job_hash));
	c->array_hash = mem_zalloc(size * sizeof(*c->array_hash));
	c->task_hash = mem_zalloc(size * sizeof(*c->task_hash));
	c->job_hash_size = size;
	for (struct job *j = c->job_first; j; j = j->next) {
		hash_link(c, j);
		job_array_link(c, j);
	}
}

void job_table_add(struct core *c, struct job *j)
{
	if (c->job_count >= c->job_hash_size)
		hash_grow(c);
	hash_link(c, j);
	job_array_link(c, j);
}

void job_table_remove(struct core *c, struct job *j)
{
	struct job **b = job_bucket(c, j->id);

	while (*b != j)
		b = &(*b)->hash_next;
	*b = j->hash_next;
	if (!j->array_job_id)
		return;
	/* thousands of tasks are in one list, and the first to go are its last */
	*j->ties->array_back = j->ties->array_next;
	if (j->ties->array_next)
		job_ties(j->ties->array_next)->array_back = j->ties->array_back;
	b = task_bucket(c, j->array_job_id, j->array_task_id);
	while (*b && *b != j)
		b = &job_ties(*b)->task_next;
	if (*b)
		*b = j->ties->task_next;
}

struct job *job_find_run(const struct core *c, const struct step_id_members *id)
{
	struct job *j = job_find(c, id->job_id);

	/* while it is completing, its nodes still have the last run */
	return j && id->sluid && id->sluid != j->sluid && j->run->restart_cnt && !job_is_completing(j) && !job_find_sluid(c, id->sluid) ? NULL : j;
}

void job_ids_settle(struct core *c)
{
	uint32_t stored = c->next_job_id, half = (c->conf->maxjobid - c->conf->firstjobid) / 2;

	for (const struct job *j = c->job_first; j; j = j->next) {
		/* older than the stored number, or requeued, and far above it: from before the ids began again */
		bool wrapped = j->id - stored > half && c->next_sluid && ((j->sluid & SLUID_TIME) <= c->next_sluid || j->run->restart_cnt);

		if (j->id >= c->next_job_id && !wrapped)
			c->next_job_id = j->id + 1;
	}
}

uint32_t job_next_id(struct core *c)
{
	uint32_t id = c->next_job_id, first = c->conf->firstjobid, end = c->conf->maxjobid;

	/* Tasks of arrays that were taken need their ids: when all are in use, they get some beyond MaxJobId. */
	for (uint32_t left = end > first ? end - first : 0;; id++, left -= left > 0) {
		if (left && (id < first || id >= end)) {
			id = first;
			c->dirty_meta = true;
		}
		if (id && !job_find(c, id) && !job_array_first(c, id))
			break;
	}
	c->next_job_id = id + 1;        /* the job's row says so: see job_remove */
	return id;
}
