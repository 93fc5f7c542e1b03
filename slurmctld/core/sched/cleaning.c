/* SPDX-License-Identifier: Apache-2.0
 *
 * Free nodes that take no job while others are cleaned.  With CompleteWait these are all, so that the next job can have
 * the nodes of the last one together; with reduce_completing_frag only those of that job's partition.  And a job with
 * --requeue=expedite keeps its own until its Epilogs have said whether it runs again. */
#include "conf/suboptions.h"
#include "slurmctld/core/sched/sched_i.h"

void cleaning_keep_nodes(struct core *c)
{
	bool by_part = conf_sub_set(c->conf, CONF_SUB(schedulerparameters, reduce_completing_frag));
	struct placer *s = c->placer;

	c->sched->paused_until = INT64_MAX;
	if (!c->conf->completewait && !conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, enable_expedited_requeue)))
		return;
	s->paused = bitset_new(c->node_count);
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
		until = (job_is_pending(j) ? j->time_last_active : j->run->end_time) + c->conf->completewait;
		if (until <= c->now)
			continue;
		if (until < c->sched->paused_until)
			c->sched->paused_until = until;
		if (by_part && j->part)
			bitset_or(s->paused, j->part->nodes);
		else
			bitset_set_all(s->paused);
	}
}
