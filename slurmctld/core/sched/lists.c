/* SPDX-License-Identifier: Apache-2.0
 *
 * Whose turn is next, among all queues.
 *
 * A job for several partitions has one place in the queue, where its best partition puts it.  In the
 * others it must not pass who is ahead of it there: while somebody is, they are withheld from it, and it has
 * another turn later in the pass. */
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/sched/sched_i.h"

struct sched_key lists_key_in(const struct core *c, const struct sched_entry *e, struct part *p)
{
	struct sched_key k = e->tree.key;

	if (k.tier & TIER_RESERVED || sched_is_het(e->job) || p->priority_tier > k.tier)
		return k;
	k.priority = sched_priority_among(c, e->job, &p, 1, p->priority_tier == k.tier ? k.priority : e->job->priority);
	k.tier = p->priority_tier;
	return k;
}

void lists_withhold(const struct core *c, const struct sched_entry *e, uint32_t turn, const struct sched_key *rival)
{
	struct part_queue *q = e->group->queue;
	uint32_t first = turn + 1;
	struct sched_key own;

	if (!rival || q->of_resvs || turn + 1 >= q->part_all)
		return;
	for (uint32_t i = turn + 1; i < q->part_all; i++)       /* a job may go as far as to the room that was made for it */
		first = rooms_kept_in(c, e->job, q->part[i]) ? i + 1 : first;
	own = lists_key_in(c, e, q->part[turn]);
	for (uint32_t i = first; i < q->part_all; i++) {
		struct sched_key there = lists_key_in(c, e, q->part[i]);

		if (sched_key_compare(&own, &there) < 0 && sched_key_compare(rival, &there) < 0) {
			q->part_count = i;
			return;
		}
	}
}

/* ---- a new job of srun or salloc --------------------------------------- */
/* Slurm tries it in the order of its list before it answers, whatever priority the partitions give it.  It passes nobody
 * here: where others wait, the main pass decides. */
#define LIMIT_LOOKS_MOST 100    /* groups of a queue: beyond them one is taken to want nodes */

static bool waits_at_limit(const struct job *j)
{
	return assoc_is_limit(j->reason) || j->reason == WAIT_PART_TIME_LIMIT || j->reason == WAIT_PART_NODE_LIMIT;
}

static bool wants_nodes(const struct part_queue *q)
{
	struct tree_node *n = tree_node_first(q->groups);

	for (uint32_t i = 0; n && i < LIMIT_LOOKS_MOST && waits_at_limit(group_head(group_of(n))->job); i++)
		n = tree_node_above(q->groups, &n->key);
	return n;
}

/* The nodes that jobs of other queues may want now. */
static const struct bitset *wanted_by_others(const struct core *c, const struct part_queue *q, struct arena *mem)
{
	struct bitset *wanted = arena_alloc(mem, bitset_sizeof(c->node_count));

	bitset_init(wanted, c->node_count);
	for (uint32_t i = 0; i < c->sched->queue_count; i++) {
		const struct part_queue *other = c->sched->queue[i];

		if (other == q || !wants_nodes(other))
			continue;
		for (uint32_t k = 0; k < other->part_all; k++)
			bitset_or(wanted, other->part[k]->nodes);
	}
	return wanted;
}

static bool is_withheld(const struct part_queue *q, const struct part *p)
{
	for (uint32_t k = q->part_count; k < q->part_all; k++)
		if (q->part[k] == p)
			return true;
	return false;
}

/* Slurm looks no further than a partition where the job waits for more than busy nodes. */
static bool ends_the_list(struct core *c, const struct job *j, struct part *p, uint32_t reason)
{
	switch (reason) {
	case WAIT_PART_TIME_LIMIT:
	case WAIT_PN_MEM_LIMIT:
	case WAIT_PART_DOWN:
		return !c->conf->enforcepartlimits && sched_possible(c, j, p, NULL) == E_OK;
	case WAIT_RESOURCES:
		return sched_lacks_nodes_in(c, j, p);
	case WAIT_NODE_NOT_AVAIL:
		return true;
	}
	return assoc_is_limit(reason);
}

bool place_by_its_list(struct core *c, const struct job *j, const struct part_queue *q, struct arena *mem, struct placement *out)
{
	const char *prefer = job_str(j, JS_PREFER);
	struct part *part[JOB_PARTS_MAX];
	const struct bitset *wanted;
	bool found = false;
	uint32_t named;

	if (j->id != c->alloc_reply_job || q->part_all < 2 || !goes_by_its_list(c, j))
		return false;
	named = parts_of_text(c, q->text, true, part, JOB_PARTS_MAX);
	for (uint32_t i = 0; i < named && c->placer->blocked; i++)
		if (bitset_overlap(c->placer->blocked, part[i]->nodes))
			return false;
	/* a partition is withheld for any job that ranks between this one's priorities, also for one that wants none of its nodes */
	wanted = queue_is_withheld(q) ? wanted_by_others(c, q, mem) : NULL;
	for (uint32_t i = 0; i < named && !found; i++) {
		struct gate_ask t = { .mem = mem, .place = out };

		if (wanted && is_withheld(q, part[i]) && bitset_overlap(wanted, part[i]->nodes))
			continue;
		c->placer->preferred_only = prefer && *prefer;
		found = place_job(c, j, &part[i], 1, &t) == E_OK;
		c->placer->preferred_only = false;
		if (!found && ends_the_list(c, j, part[i], t.reason))
			break;
	}
	return found;
}

/* ---- the main pass ----------------------------------------------------- */
void queue_turn_due(struct part_queue *q, uint32_t turn)
{
	if (turn >= q->turn_count)
		q->turns = mem_realloc(q->turns, (turn + 1) * sizeof(*q->turns));
	while (q->turn_count <= turn)
		q->turns[q->turn_count++] = (struct queue_turn){ };
	q->turns[turn].due = true;
}

void queue_rewind(struct sched *s)
{
	for (uint32_t i = 0; i < s->queue_count; i++) {
		struct part_queue *q = s->queue[i];

		q->turn = q->turn_count = 0;
		queue_turn_due(q, 0);
	}
}

static struct tree_node *behind_cursor(const struct part_queue *q, const struct queue_turn *t)
{
	if (!t->due || t->closed)
		return NULL;
	return t->cursor_set ? tree_node_above(q->groups, &t->cursor) : tree_node_first(q->groups);
}

/* The group of a queue that comes next in any of its turns, and its place in the pass. */
static struct sched_group *next_of(const struct core *c, struct part_queue *q, struct sched_key *key)
{
	struct sched_group *best = NULL;

	for (uint32_t i = 0; i < q->turn_count && (!i || i < q->part_all); i++) {
		struct tree_node *n = behind_cursor(q, &q->turns[i]);
		struct sched_key k;

		if (!n)
			continue;
		k = i ? lists_key_in(c, group_head(group_of(n)), q->part[i]) : n->key;
		if (!best || sched_key_compare(&k, key) < 0) {
			best = group_of(n);
			*key = k;
			q->turn = i;
		}
	}
	return best;
}

void queue_turn_close(struct sched *s, struct part_queue *q)
{
	q->turns[q->turn].closed = true;
	for (uint32_t i = 0; i < s->queue_count; i++) {
		struct part_queue *o = s->queue[i];

		if (o->rights == q->rights || o->of_resvs != q->of_resvs || !streq(o->text, q->text))
			continue;
		for (uint32_t k = q->turn; k < q->turn_count; k++)
			if (q->turns[k].due)
				queue_turn_due(o, k);
		o->turns[q->turn].closed = true;
	}
}

/* ---- who may preempt whom ---------------------------------------------- */
static bool want_same_nodes(const struct job *a, const struct job *b)
{
	const struct part_queue *x = group_of_job(a)->queue, *y = group_of_job(b)->queue;

	if (job_str(b, JS_RESERVATION) && !job_str(a, JS_RESERVATION))
		return false;
	for (uint32_t i = 0; i < x->part_all; i++)
		for (uint32_t k = 0; k < y->part_all; k++)
			if (bitset_overlap(x->part[i]->nodes, y->part[k]->nodes))
				return true;
	return false;
}

/* A job that started first would have to give way at once.  That is no total order, so it is not part of the key. */
static bool goes_before(const struct core *c, const struct job *a, const struct job *b)
{
	struct preempt_rank mine, its;

	preempt_rank_of(c, a, NULL, &mine);
	preempt_rank_of(c, b, NULL, &its);
	return !(b->state & JOB_EXPEDITING) && preempt_allowed(c, &mine, a->priority, &its, b->priority) && want_same_nodes(a, b);
}

/* over: not NULL for only those that go before this job. */
static struct sched_group *best_next(const struct core *c, const struct part_queue *but, const struct job *over, struct sched_key *key)
{
	struct sched_group *best = NULL;

	for (uint32_t i = 0; i < c->sched->queue_count; i++) {
		struct part_queue *q = c->sched->queue[i];
		struct sched_key k = { };
		struct sched_group *g = q == but || (over && !q->rights) ? NULL : next_of(c, q, &k);

		if (g && (!best || sched_key_compare(&k, key) < 0) && (!over || goes_before(c, group_head(g)->job, over))) {
			best = g;
			*key = k;
		}
	}
	return best;
}

struct sched_group *queue_next(const struct core *c, const struct part_queue *but, struct sched_key *key)
{
	struct sched_group *best = best_next(c, but, NULL, key), *over = best;

	for (uint32_t n = 0; over && !but && n < c->sched->queue_count && preempt_by_qos(c); n++) {
		over = best_next(c, best->queue, group_head(best)->job, key);
		best = over ? over : best;
	}
	return best;
}

struct sched_entry *queue_preemptor_of(const struct core *c, const struct sched_entry *e, uint32_t round)
{
	struct sched_entry *best = NULL;

	for (uint32_t i = 0; i < c->sched->queue_count; i++) {
		const struct part_queue *q = c->sched->queue[i];
		struct tree_node *n = q->rights && q->pulled_in != round ? tree_node_above(q->groups, &e->tree.key) : NULL;
		struct sched_entry *k = n ? group_head(group_of(n)) : NULL;

		if (k && goes_before(c, k->job, e->job) && (!best || goes_before(c, k->job, best->job) ||
		    (!goes_before(c, best->job, k->job) && sched_key_compare(&k->tree.key, &best->tree.key) < 0)))
			best = k;
	}
	return best;
}
