/* SPDX-License-Identifier: Apache-2.0
 *
 * Free nodes that take no job while others are cleaned.  The nodes of an ended job come free together, unless one is
 * slow: else the first would go to a job behind those that wait for all of them, for its licenses, or for its end.
 * With CompleteWait no node takes a job meanwhile; with reduce_completing_frag none of that job's partition.  And a
 * job with --requeue=expedite keeps its own until its Epilogs have said whether it runs again. */
#include "conf/suboptions.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/depend_table.h"

#define HUNG_SEC 120            /* beyond KillWait, for the Epilog */

/* A job that waits again was submitted anew when its run ended. */
static int64_t cleaning_since(const struct job *j)
{
	return job_is_pending(j) ? j->submit_time : j->run->end_time;
}

int64_t cleaning_hangs_at(const struct core *c, const struct job *j)
{
	if (!job_is_completing(j))
		return INT64_MAX;
	/* the end of a job that was suspended is long before its cleaning */
	return (j->alloc && j->alloc->completing_since ? j->alloc->completing_since : cleaning_since(j)) + c->conf->killwait + HUNG_SEC;
}

#define TOGETHER_SEC 2          /* so long at most the first clean node of a job waits for the others */

/* Do the job's clean nodes still wait for its others?  A clock that was set back does not prolong that. */
static bool is_kept(const struct core *c, const struct job *j)
{
	return j->alloc && j->alloc->together_until > c->now && j->alloc->together_until <= c->now + TOGETHER_SEC;
}

static void keep_until(struct sched *s, int64_t until)
{
	if (until < s->paused_until)
		s->paused_until = until;
}

bool sched_keeps_clean(struct core *c, struct job *j)
{
	struct sched *s = c->sched;

	if (j->alloc->together_until)
		return is_kept(c, j);
	if (!s->ready && !c->dep_first)         /* nobody waits */
		return false;
	j->alloc->together_until = c->now + TOGETHER_SEC;
	keep_until(s, j->alloc->together_until);
	if (s->cleaning_count == s->cleaning_cap) {
		s->cleaning_cap = s->cleaning_cap ? s->cleaning_cap * 2 : 16;
		s->cleaning = mem_realloc(s->cleaning, s->cleaning_cap * sizeof(*s->cleaning));
	}
	s->cleaning[s->cleaning_count++] = j->id;
	return true;
}

static struct bitset *paused_nodes(struct core *c)
{
	if (!c->placer->paused)
		c->placer->paused = bitset_new(c->node_count);
	return c->placer->paused;
}

static void keep_together(struct core *c)
{
	struct sched *s = c->sched;
	uint32_t kept = 0;

	for (uint32_t i = 0; i < s->cleaning_count; i++) {
		const struct job *j = job_find(c, s->cleaning[i]);

		if (!j || !is_kept(c, j))
			continue;
		s->cleaning[kept++] = j->id;
		keep_until(s, j->alloc->together_until);
		bitset_or(paused_nodes(c), j->alloc->nodes);
	}
	s->cleaning_count = kept;
}

void sched_keep_for_successors(struct core *c, const struct job *j, int64_t until)
{
	if (!j->alloc || !depend_has_successor(c, j))
		return;
	bitset_foreach(i, j->alloc->nodes) {
		c->node[i]->cancelled_job = j->id;
		c->node[i]->cancelled_until = until;
	}
	if (until > c->sched->cancelled_until)
		c->sched->cancelled_until = until;
}

/* The successors may have been cancelled, too.  A clock that was set back prolongs nothing. */
static void keep_for_successors(struct core *c)
{
	/* not the present time: a pass may come between the end of a pause and the tick that wakes them */
	int64_t unwoken = c->dep_cancelled_count ? c->dep_cancelled[0].at : INT64_MAX;

	for (uint32_t i = 0; c->sched->cancelled_until >= unwoken && i < c->node_count; i++) {
		int64_t until = c->node[i] ? c->node[i]->cancelled_until : 0;
		const struct job *j = until >= unwoken && until <= c->now + TOGETHER_SEC ? job_find(c, c->node[i]->cancelled_job) : NULL;

		if (!j || !depend_has_successor(c, j))
			continue;
		keep_until(c->sched, until);
		bitset_set(paused_nodes(c), i);
	}
}

void cleaning_keep_nodes(struct core *c)
{
	bool by_part = conf_sub_set(c->conf, CONF_SUB(schedulerparameters, reduce_completing_frag));
	struct placer *s = c->placer;

	c->sched->paused_until = INT64_MAX;
	keep_together(c);
	keep_for_successors(c);
	if (!c->conf->completewait && !conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, enable_expedited_requeue)))
		return;
	paused_nodes(c);
	if (c->expedited_at == c->now + 1) {
		c->sched->paused_until = c->expedited_at;
		bitset_set_all(s->paused);
	}
	for (const struct holder *h = s->holders; h; h = h->next) {
		const struct job *j = h->job;
		int64_t until;

		if (!job_is_completing(j))
			continue;
		if (j->state & JOB_EXPEDITING)
			bitset_or(s->paused, j->alloc->nodes);
		until = cleaning_since(j) + c->conf->completewait;
		if (until <= c->now)
			continue;
		keep_until(c->sched, until);
		if (by_part && j->part)
			bitset_or(s->paused, j->part->nodes);
		else
			bitset_set_all(s->paused);
	}
}
