/* SPDX-License-Identifier: Apache-2.0
 *
 * bf_max_job_user and its relatives: how many jobs of one user, association or partition a
 * round of backfill looks at.  They are counted in the order of the queue when the round
 * begins, so whom a round tries first does not matter. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/sched/backfill_i.h"
#include "slurmctld/core/state/records.h"

enum { OF_USER_PART, OF_PART, OF_ASSOC, OF_USER, OF_COUNT };

struct turns {
	struct seen {
		uint64_t who;           /* 0: free */
		uint32_t count;
	} *seen;
	uint32_t mask;
	uint32_t most[OF_COUNT];        /* 0: any */
};

static uint32_t *seen_of(struct turns *t, uint64_t who)
{
	uint32_t i = (uint32_t)(who * 0x9e3779b97f4a7c15u >> 32) & t->mask;

	while (t->seen[i].who && t->seen[i].who != who)
		i = (i + 1) & t->mask;
	t->seen[i].who = who;
	return &t->seen[i].count;
}

/* Who was passed over is not counted. */
static bool has_turn(struct turns *t, const struct job *j, uint64_t part)
{
	const uint64_t who[OF_COUNT] = {
		[OF_USER_PART] = part << 32 | j->uid, [OF_PART] = part << 32,
		[OF_ASSOC] = j->assoc_id, [OF_USER] = j->uid,
	};
	uint32_t *n[OF_COUNT] = {0};

	for (uint64_t i = 0; i < OF_COUNT; i++) {
		if (!t->most[i] || (i == OF_ASSOC && !j->assoc_id))
			continue;
		n[i] = seen_of(t, (i + 1) << 60 | who[i]);
		if (*n[i] >= t->most[i])
			return false;
	}
	for (uint32_t i = 0; i < OF_COUNT; i++)
		if (n[i])
			++*n[i];
	return true;
}

/* Appends the first jobs of a group, until there are `end`. */
static uint32_t gather(struct tree_node *k, struct sched_entry **all, uint32_t n, uint32_t end)
{
	for (; k && n < end; k = k->right) {
		n = gather(k->left, all, n, end);
		if (n < end)
			all[n++] = entry_of(k);
	}
	return n;
}

/* How many jobs of a group are counted: those that could have a turn, and one more.  They are of one user and one
 * association, so all behind the first that is passed over are passed over, too. */
static uint32_t counted_of(const struct turns *t, const struct sched_group *g)
{
	uint64_t least = g->count;

	for (uint32_t i = 0; i < OF_COUNT; i++) {
		uint64_t most = (uint64_t)t->most[i] * g->queue->part_count + 1;

		if (t->most[i] && (i != OF_ASSOC || entry_of(g->jobs)->job->assoc_id) && most < least)
			least = most;
	}
	return (uint32_t)least;
}

static int entry_cmp(const void *a, const void *b)
{
	const struct sched_entry *const *x = a, *const *y = b;

	return sched_key_compare(&(*x)->tree.key, &(*y)->tree.key);
}

bool turns_pass_over(const struct sched_entry *e)
{
	return e->group->passed_over && sched_key_compare(&e->tree.key, &e->group->passed_from) >= 0;
}

uint32_t turns_give(struct core *c, turn_refusal *refuses)
{
	const struct conf *f = c->conf;
	struct sched *s = c->sched;
	struct turns t = {.most = {
		[OF_USER_PART] = (uint32_t)conf_sub_number(f, CONF_SUB(schedulerparameters, bf_max_job_user_part)),
		[OF_PART] = (uint32_t)conf_sub_number(f, CONF_SUB(schedulerparameters, bf_max_job_part)),
		[OF_ASSOC] = (uint32_t)conf_sub_number(f, CONF_SUB(schedulerparameters, bf_max_job_assoc)),
		[OF_USER] = (uint32_t)conf_sub_number(f, CONF_SUB(schedulerparameters, bf_max_job_user)),
	}};
	struct sched_entry **all;
	uint32_t n = 0, size = 64;
	uint64_t room = 0;

	if (t.most[OF_ASSOC])           /* as in stock */
		t.most[OF_USER] = 0;
	if (!t.most[OF_USER_PART] && !t.most[OF_PART] && !t.most[OF_ASSOC] && !t.most[OF_USER])
		return 0;
	all = mem_alloc((s->ready + 1) * sizeof(struct sched_entry *));
	for (uint32_t i = 0; i < s->hash_size; i++)
		for (struct sched_group *g = s->hash[i]; g; g = g->hash_next) {
			n = gather(g->jobs, all, n, n + counted_of(&t, g));
			g->passed_over = false;
			/* a group has one user and one association */
			room += 2 + 2 * g->queue->part_count;
		}
	while (size < 2 * room)
		size *= 2;
	t.seen = mem_zalloc(size * sizeof(*t.seen));
	t.mask = size - 1;
	qsort(all, n, sizeof(struct sched_entry *), entry_cmp);
	for (uint32_t i = 0; i < n; i++) {
		struct sched_group *g = all[i]->group;
		const struct part_queue *q = g->queue;
		const struct job *j = all[i]->job;
		bool could = false, has = false;

		for (uint32_t k = 0; k < q->part_count && !g->passed_over && !array_is_full(c, j); k++)
			if (!refuses(c, j, q->part[k])) {
				could = true;
				has |= has_turn(&t, j, q->part[k]->index);
			}
		if (could && !has) {    /* a job that cannot run takes nobody's turn, and is told why */
			g->passed_over = true;
			g->passed_from = all[i]->tree.key;
		}
	}
	free(t.seen);
	free(all);
	return n;
}
