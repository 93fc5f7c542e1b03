/* SPDX-License-Identifier: Apache-2.0
 *
 * The components of a heterogeneous job come and start together, so limits are asked about each before
 * any of them is counted.  Those that were looked at already are its fellows, and count as if they ran.
 * The entries of a crontab come together, too. */
#include "slurmctld/core/assoc/assoc.h"

#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/tres.h"

void assoc_fellows_set(struct core *c, const struct fellows *f)
{
	if (c->accounts)
		c->accounts->fellows = f;
}

static bool counts_in(const struct core *c, const struct job *j, const struct part *p, const struct used *u)
{
	struct qos *q[2];

	qos_in_order(c, j, p, q);
	return used_is_of(u, assoc_find(c, j->assoc_id), q, j->uid);
}

uint32_t fellows_submitted(const struct core *c, const struct used *u)
{
	const struct fellows *all = c->accounts->fellows;
	uint32_t jobs = 0;

	for (uint32_t i = 0; all && i < all->count; i++) {
		const struct fellow *f = &all->v[i];
		const char *names = job_str(f->job, JS_PARTITION);
		const struct part *p = f->part;

		while (p && !counts_in(c, f->job, p, u))
			p = part_next_named(c, &names);
		jobs += p ? 1 + f->more : 0;
	}
	return jobs;
}

/* A node that the group has already counts once. */
static uint64_t adds(const struct fellow *f, const struct used *u, uint32_t tres)
{
	uint64_t n = f->tres[tres];

	for (uint32_t i = 0; tres == TRES_NODE && f->place && u->node_jobs && i < f->place->node_count; i++)
		n -= u->node_jobs[f->place->share[i].node] != 0;
	return n;
}

struct fellows_use fellows_in(const struct core *c, const struct used *u, uint32_t tres)
{
	const struct fellows *all = c->accounts->fellows;
	struct fellows_use sum = { 0 };

	for (uint32_t i = 0; u && all && i < all->count; i++) {
		const struct fellow *f = &all->v[i];

		if (!counts_in(c, f->job, f->part, u))
			continue;
		sum.jobs += 1 + f->more;
		if (!f->tres)
			continue;
		sum.tres += adds(f, u, tres);
		sum.minutes += f->tres[tres] * f->minutes;
	}
	return sum;
}
