/* SPDX-License-Identifier: Apache-2.0
 *
 * The host's clock is set back, as one without a battery is when it hears the time: what was due soon
 * would be hours away. */
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/internal.h"

static void sooner(int64_t *at, int64_t now)
{
	if (*at > now && *at != NEVER)
		*at = now;
}

void clock_went_back(struct core *c, int64_t now)
{
	int64_t *const looks[] = {
		&c->ping_at, &c->sweep_at, &c->silent_at, &c->silent_since, &c->mute_at, &c->gang_at,
		&c->health_at, &c->aging_at, &c->aging_rested, &c->groups_at, &c->share_at, &c->share_last, &c->used_up_at,
		&c->resv_at, &c->power.at, &c->energy_at, &c->roll_at, &c->start_time, &c->idle_look_at
	};

	if (c->now > c->clock_back_from) {
		c->clock_back_from = c->now;
		c->clock_back_id = c->next_job_id;
	}
	c->now = now;
	assoc_clock_back(c, now);
	for (size_t i = 0; i < sizeof looks / sizeof *looks; i++)
		sooner(looks[i], now);
	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];

		sooner(&n->last_response, now);
		sooner(&n->ping_sent, now);
		sooner(&n->last_busy, now);
		sooner(&n->ask_at, now);
	}
	if (c->burst) {
		c->burst->call_at = c->burst->look_at = c->burst->rested_at = now;
		for (struct buffer *b = c->burst->held; b; b = b->next)
			sooner(&b->due, now);
	}
	for (uint32_t i = 0; i < c->dep_cancelled_count; i++)
		sooner(&c->dep_cancelled[i].at, now);
	for (struct job *j = c->job_first; j; j = j->next) {
		sooner(&j->time_last_active, now);
		timer_set(c, j);
	}
}
