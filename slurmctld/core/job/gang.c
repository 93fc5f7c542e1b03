/* SPDX-License-Identifier: Apache-2.0
 *
 * Time slices (PreemptMode=GANG): of jobs that share cores (OverSubscribe) those run
 * together that do not meet on a core; after SchedulerTimeSlice others have their turn,
 * whoever has waited longest first.  The others are suspended meanwhile, which their time
 * limits do not count; so is a job that starts on cores where others run.
 * Components of one job have their turns together; those that share nothing run on. */
#include <stdlib.h>

#include "slurmctld/core/job/jobs.h"

#define SLICE_MIN_SEC 5

struct turn {
	struct job *job;
	uint32_t tier;
	enum { TURN_FIXED, TURN_GOES_ON, TURN_WAITS, TURN_OVER } order;      /* FIXED: cannot be stopped */
	int64_t since;
};

static bool shares_cores(const struct core *c, const struct job *j)
{
	return j->alloc && j->alloc->shares && j->alloc->counted && (job_is_running(j) || stopped_goes_on(c, j));
}

/* The first component, from k on, that does. */
static struct job *sharing(const struct core *c, struct job *k)
{
	while (k && !shares_cores(c, k))
		k = k->ties->het_next;
	return k;
}

/* Higher tiers first; then the job that has run or waited longest, but of jobs whose slice is over that one comes last. */
static int turn_cmp(const void *x, const void *y)
{
	const struct turn *a = x, *b = y;

	if (a->tier != b->tier)
		return a->tier > b->tier ? -1 : 1;
	if (a->order != b->order)
		return a->order < b->order ? -1 : 1;
	if (a->since != b->since)
		return (a->since < b->since) == (a->order != TURN_OVER) ? -1 : 1;
	return a->job->id < b->job->id ? -1 : a->job->id > b->job->id;
}

static struct turn turn_of(const struct core *c, struct job *leader, bool change)
{
	const struct job *j = sharing(c, leader);
	bool runs = job_is_running(j);
	struct turn t = { .job = leader, .tier = j->part ? j->part->priority_tier : 0,
			  .order = !runs ? TURN_WAITS : change ? TURN_OVER : TURN_GOES_ON,
			  .since = j->run->suspend_time ? j->run->suspend_time : j->start_time };

	if (runs && j->state & JOB_CONFIGURING)
		t.order = TURN_FIXED;
	return t;
}

/* Is one of its cores taken?  mark: they are its own now. */
static bool cores_meet(struct core *c, const struct job_alloc *a, struct bitset **taken, bool mark)
{
	for (uint32_t i = 0; i < a->node_count; i++) {
		const struct job_share *s = &a->share[i];
		const struct node *n = c->node[s->node];

		if (!taken[s->node])
			taken[s->node] = bitset_dup(n->cores_used);
		for (uint32_t k = 0; k < s->cores && k < n->cores; k++) {
			if (!bitset_test(a->cores, s->core_off + k))
				continue;
			if (mark)
				bitset_set(taken[s->node], k);
			else if (bitset_test(taken[s->node], k))
				return true;
		}
	}
	return false;
}

/* Has nobody who goes first one of its cores?  Then they are its own. */
static bool takes_cores(struct core *c, struct job *j, struct bitset **taken)
{
	for (struct job *k = sharing(c, j); k; k = sharing(c, k->ties->het_next))
		if (cores_meet(c, k->alloc, taken, false))
			return false;
	for (struct job *k = sharing(c, j); k; k = sharing(c, k->ties->het_next))
		cores_meet(c, k->alloc, taken, true);
	return true;
}

static void turn_change(struct core *c, struct job *j, bool on, struct effects *out)
{
	for (struct job *k = sharing(c, j); k; k = sharing(c, k->ties->het_next)) {
		if (!on && job_is_running(k))
			job_suspend(c, k, false, out);
		else if (on && !job_is_running(k))
			job_resume(c, k, out);
	}
}

/* change: it is time for others; else only who fits beside those that run goes on.
 * all: nobody waits for his turn any more. */
static void take_turns(struct core *c, bool change, bool all, struct effects *out)
{
	struct turn *v = mem_alloc((c->placer->holder_count + 1) * sizeof(*v));
	struct bitset **taken = mem_zalloc((c->node_count + 1) * sizeof(*taken));
	uint32_t n = 0;

	for (const struct holder *h = c->placer->holders; h; h = h->next)
		if (!het_is_part(h->job) && sharing(c, h->job))
			v[n++] = turn_of(c, h->job, change);
	qsort(v, n, sizeof(*v), turn_cmp);
	c->gang_waiting = 0;
	for (uint32_t i = 0; i < n; i++) {
		bool may = all || takes_cores(c, v[i].job, taken);

		if (may || v[i].order != TURN_FIXED)
			turn_change(c, v[i].job, may, out);
		c->gang_waiting += !may;
	}
	for (uint32_t i = 0; i < c->node_count; i++)
		bitset_free(taken[i]);
	free(taken);
	free(v);
}

int64_t gang_due(const struct core *c)
{
	if (c->gang_newcomer)
		return c->now;
	if (!c->gang_waiting && !(c->conf->preemptmode & PREEMPT_MODE_GANG))
		return NEVER;
	if (c->gang_waiting && c->gang_gen != c->placer->holders_gen)
		return c->now;
	return c->placer->holder_count > 1 ? c->gang_at : NEVER;
}

void gang_run(struct core *c, struct effects *out)
{
	bool off = !(c->conf->preemptmode & (PREEMPT_MODE_GANG | PREEMPT_MODE_SUSPEND));
	bool begins = c->gang_newcomer && !c->gang_waiting;     /* jobs that run have a whole slice from now on */
	bool change = c->now >= c->gang_at && !off && !begins;

	if (gang_due(c) > c->now)
		return;
	if (change || begins)
		c->gang_at = c->now + (c->conf->schedulertimeslice > SLICE_MIN_SEC ?
				       c->conf->schedulertimeslice : SLICE_MIN_SEC);
	c->gang_newcomer = false;
	take_turns(c, change, off, out);
	c->gang_gen = c->placer->holders_gen;
}
