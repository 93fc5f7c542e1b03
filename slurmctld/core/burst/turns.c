/* SPDX-License-Identifier: Apache-2.0
 *
 * Which of the waiting jobs get a buffer: in the order of the queue, those that only nodes or licenses keep
 * waiting besides.  A job that waits for room in a pool is passed by no other there. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "conf/value.h"
#include "slurmctld/core/burst/buffers.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/sched/earliest.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/resv.h"

#define AHEAD_MAX 500           /* so far into the queue of a partition jobs get buffers */
#define AHEAD_SEC 86400         /* and so long before their reservation begins */
#define LOOK_AT_ONCE 512        /* with more jobs than that looks are a second apart, */
#define LOOK_A_SECOND 10000     /* and one more for so many */

struct turn {
	struct sched_key key;
	struct job *job;                /* of a heterogeneous job the leader */
};

struct turns {
	struct turn *v;
	uint32_t count, room, seen;
};

static int turn_compare(const void *a, const void *b)
{
	return sched_key_compare(&((const struct turn *)a)->key, &((const struct turn *)b)->key);
}

static void turns_add(struct core *c, struct turns *t, const struct buffer *b)
{
	for (; b; b = b->next, t->seen++) {
		struct job *j = het_is_part(b->job) ? het_leader(c, b->job) : b->job;
		const struct job *head = j ? array_head(c, j) : NULL;

		if (head && head != j && head->ties->buffer && job_is_pending(j) && burst_state_of(j) != BURST_PENDING)
			head->ties->buffer->tasks_ahead++;
		if (!j || !j->part || !group_of_job(j) || j->seen == c->looks)
			continue;
		j->seen = c->looks;
		if (t->count == t->room) {
			t->room = t->room ? 2 * t->room : 64;
			t->v = mem_realloc(t->v, t->room * sizeof(*t->v));
		}
		t->v[t->count++] = (struct turn){ j->queued->tree.key, j };
	}
}

/* Do its reservation, partitions and limits let the job start? */
static bool is_allowed(const struct core *c, const struct job *j)
{
	const struct resv *r = resv_is_to_come(c, j) ? resv_of_job(c, j) : NULL;
	struct part *part[JOB_PARTS_MAX];

	if (r && resv_start(c, r) > c->now + AHEAD_SEC)
		return false;
	for (uint32_t i = job_parts(c, j, part, JOB_PARTS_MAX); i-- > 0;) {
		uint32_t wait = job_may_start(c, j, part[i]);

		if (!wait || wait == WAIT_LICENSES || wait == burst_wait(c, j))
			return true;
	}
	return false;
}

static struct buffer *waiting_buffer(const struct job *j)
{
	return burst_state_of(j) == BURST_PENDING ? j->ties->buffer : NULL;
}

/* The bytes that all components still need of a pool, or more than any pool has. */
static uint64_t need_of(const struct job *leader, const struct burst_pool *p)
{
	uint64_t sum = 0;

	for (const struct job *k = leader; k && sum <= BURST_BYTES_MAX; k = k->ties->het_next)
		if (k->ties->buffer && k->ties->buffer->pool == p && waiting_buffer(k))
			sum += k->ties->buffer->bytes;
	return sum;
}

static bool may_have_turn(const struct core *c, const struct job *leader)
{
	for (const struct job *k = leader; k; k = k->ties->het_next)
		if (!is_allowed(c, k) || burst_state_of(k) > BURST_STAGED_IN)
			return false;
	for (const struct burst_pool *p = c->burst->pools; p; p = p->next)
		if (need_of(leader, p) > p->total)
			return false;
	return true;
}

/* What "fast:2T,lua:slow:500G" has of a pool. */
static uint64_t named_in(const char *list, const struct burst_pool *p)
{
	size_t name = strlen(p->name);
	uint64_t sum = 0, bytes;
	char amount[32];

	for (const char *s = list; *s && sum < p->total; s += strcspn(s, ","), s += *s == ',') {
		s += strncmp(s, "lua:", 4) ? 0 : 4;
		if (strncmp(s, p->name, name) != 0 || s[name] != ':')
			continue;
		s += name + 1;
		(void)snprintf(amount, sizeof amount, "%.*s", (int)strcspn(s, ","), s);
		if (value_count(amount, &bytes))
			sum += bytes < p->total ? bytes : p->total;
	}
	return sum;
}

/* What reservations of others keep of a pool while the job would run, beyond what their own jobs have already. */
static uint64_t reserved_of(const struct core *c, const struct job *j, const struct burst_pool *p)
{
	uint64_t sum = 0;

	for (const struct resv *r = c->resv_first; r && sum < p->total; r = r->next) {
		uint64_t kept = r->burst_buffer ? named_in(r->burst_buffer, p) : 0;

		if (!kept || resv_listed(job_str(j, JS_RESERVATION), r->name) || resv_end(c, r) <= c->now ||
		    resv_start(c, r) >= c->now + plan_limit_sec(c, j, j->part))
			continue;
		for (const struct buffer *b = c->burst->held; b && kept; b = b->next)
			if (b->pool == p && resv_listed(job_str(b->job, JS_RESERVATION), r->name))
				kept -= b->taken < kept ? b->taken : kept;
		sum += kept;
	}
	return sum;
}

/* For all components or none: two jobs that each had a half could wait for each other. */
static bool room_claim(struct core *c, const struct job *leader)
{
	bool fits = true;

	for (struct burst_pool *p = c->burst->pools; p; p = p->next) {
		uint64_t need = need_of(leader, p);

		if (need && !p->closed)
			p->closed = (p->used > p->unfree ? p->used : p->unfree) + reserved_of(c, leader, p) > p->total - need;
		fits &= !need || !p->closed;
	}
	return fits;
}

static void tasks_begin(struct core *c, struct job *head, struct effects *out)
{
	int64_t most = conf_sub_number(c->conf, CONF_SUB(schedulerparameters, bb_array_stage_cnt));

	while (head->array && head->ties->buffer->tasks_ahead++ < most && room_claim(c, head)) {
		buffer_begin(c, buffer_of(c, array_split(c, head, head->array->first)), out);
		sched_job_changed(c, head);
	}
}

static void turn_take(struct core *c, struct job *j, struct effects *out)
{
	if (j->array)
		tasks_begin(c, j, out);
	else if (room_claim(c, j))
		for (const struct job *k = j; k; k = k->ties->het_next)
			if (waiting_buffer(k))
				buffer_begin(c, k->ties->buffer, out);
}

void burst_look(struct core *c, struct effects *out)
{
	struct burst *all = c->burst;
	struct turns t = { 0 };
	uint32_t *ahead;

	if (!all->waiting || !all->pools_known)
		return;
	if (c->now < all->rested_at) {
		all->look_at = all->rested_at;
		return;
	}
	all->cancels_since = 0;
	sched_follow(c);
	queue_wake(c);
	c->looks++;
	for (struct buffer *b = all->waiting; b; b = b->next)
		b->tasks_ahead = 0;
	for (struct burst_pool *p = all->pools; p; p = p->next)
		p->closed = false;
	turns_add(c, &t, all->waiting);
	turns_add(c, &t, all->held);
	all->rested_at = t.seen > LOOK_AT_ONCE ? c->now + 1 + t.seen / LOOK_A_SECOND : 0;
	if (!t.v)
		return;
	qsort(t.v, t.count, sizeof(*t.v), turn_compare);
	ahead = mem_zalloc(c->part_count * sizeof(*ahead));
	for (uint32_t i = 0; i < t.count; i++) {
		struct job *j = t.v[i].job;

		if (ahead[j->part->index] >= AHEAD_MAX || !may_have_turn(c, j))
			continue;
		turn_take(c, j, out);
		ahead[j->part->index] += !waiting_buffer(j);
	}
	free(ahead);
	free(t.v);
}
