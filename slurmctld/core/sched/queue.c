/* SPDX-License-Identifier: Apache-2.0
 *
 * The pending queue.  Jobs with equal requests form a group, the groups of one
 * partition (or list of partitions) a queue; both are treaps in the order of
 * prio.c, so a submit costs O(log n) whatever waits.  A pass goes through
 * groups, best job first: a request that does not fit is asked once, however
 * many jobs make it.
 *
 * Invariant: a group's key is the key of its best job, and every ready entry
 * is filed under the key it holds (not the job's present one: jobs change
 * before their entry does). */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/foresee.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/resv.h"
#include "wire/proto/assoc.h"


/* ---- treap ------------------------------------------------------------- */
static struct tree_node *rotate_right(struct tree_node *n)
{
	struct tree_node *l = n->left;

	n->left = l->right;
	l->right = n;
	return l;
}

static struct tree_node *rotate_left(struct tree_node *n)
{
	struct tree_node *r = n->right;

	n->right = r->left;
	r->left = n;
	return r;
}

/* Recursion is as deep as the tree: O(log n) for random heap numbers. */
static struct tree_node *insert_at(struct tree_node *t, struct tree_node *n)
{
	if (!t)
		return n;
	if (sched_key_compare(&n->key, &t->key) < 0) {
		t->left = insert_at(t->left, n);
		return t->left->heap < t->heap ? rotate_right(t) : t;
	}
	t->right = insert_at(t->right, n);
	return t->right->heap < t->heap ? rotate_left(t) : t;
}

void tree_node_insert(struct tree_node **root, struct tree_node *n)
{
	n->left = n->right = NULL;
	*root = insert_at(*root, n);
}

static struct tree_node *queue_join(struct tree_node *l, struct tree_node *r)
{
	if (!l || !r)
		return l ? l : r;
	if (l->heap < r->heap) {
		l->right = queue_join(l->right, r);
		return l;
	}
	r->left = queue_join(l, r->left);
	return r;
}

void tree_node_remove(struct tree_node **root, struct tree_node *n)
{
	struct tree_node **p = root;

	while (*p && *p != n)
		p = sched_key_compare(&n->key, &(*p)->key) < 0 ? &(*p)->left : &(*p)->right;
	if (*p)
		*p = queue_join(n->left, n->right);
	n->left = n->right = NULL;
}

struct tree_node *tree_node_above(struct tree_node *t, const struct sched_key *after)
{
	struct tree_node *best = NULL;

	while (t) {
		if (sched_key_compare(&t->key, after) > 0) {
			best = t;
			t = t->left;
		} else {
			t = t->right;
		}
	}
	return best;
}

/* Numbers that keep treaps flat: xorshift, no other randomness needed. */
static uint32_t heap_next(struct sched *s)
{
	uint32_t x = s->heap_seed ? s->heap_seed : 2463534242u;

	x ^= x << 13;
	x ^= x >> 17;
	x ^= x << 5;
	return s->heap_seed = x;
}

/* ---- partitions -------------------------------------------------------- */
static void part_queue_resolve(struct core *c, struct part_queue *q)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t n = parts_of_text(c, q->text, q->of_resvs, part, JOB_PARTS_MAX);

	q->part = mem_realloc(q->part, (n + 1) * sizeof(struct part *));
	memcpy(q->part, part, n * sizeof(struct part *));
	q->part_count = q->part_all = n;
}

static struct part_queue *part_queue_get(struct core *c, const struct job *j)
{
	struct sched *s = c->sched;
	const char *text = job_str(j, JS_PARTITION);
	struct part_queue *q;
	bool of_resvs = resv_names_parts(c, j);
	uint64_t rights = preempt_rights(c, j->qos_id);
	char own[PARTS_TEXT];

	/* a single name may have been renamed or defaulted: the record decides */
	if (of_resvs)
		text = text_of_resvs(c, j, own, sizeof(own));
	else if (!text || !strchr(text, ','))
		text = j->part ? j->part->name : "";
	for (uint32_t i = 0; i < s->queue_count; i++)
		if (s->queue[i]->of_resvs == of_resvs && s->queue[i]->rights == rights && streq(s->queue[i]->text, text))
			return s->queue[i];
	q = mem_zalloc(sizeof(*q));
	q->text = mem_strdup(text);
	q->of_resvs = of_resvs;
	q->rights = rights;
	s->queue = mem_realloc(s->queue, (s->queue_count + 1) * sizeof(struct part_queue *));
	s->queue[s->queue_count++] = q;
	part_queue_resolve(c, q);
	queue_turn_due(q, 0);
	return q;
}

void queue_resolve(struct core *c)
{
	for (uint32_t i = 0; i < c->sched->queue_count; i++)
		part_queue_resolve(c, c->sched->queue[i]);
}

/* ---- groups ------------------------------------------------------------ */
static void hash_grow(struct sched *s)
{
	uint32_t size = s->hash_size ? s->hash_size * 2 : 64;
	struct sched_group **h = mem_zalloc(size * sizeof(struct sched_group *));

	for (uint32_t i = 0; i < s->hash_size; i++) {
		for (struct sched_group *g = s->hash[i], *next; g; g = next) {
			next = g->hash_next;
			g->hash_next = h[g->hash & (size - 1)];
			h[g->hash & (size - 1)] = g;
		}
	}
	free(s->hash);
	s->hash = h;
	s->hash_size = size;
}

static struct sched_group *group_get(struct sched *s, struct part_queue *q, uint64_t hash)
{
	struct sched_group *g;

	if (s->group_count >= s->hash_size)
		hash_grow(s);
	for (g = s->hash[hash & (s->hash_size - 1)]; g; g = g->hash_next)
		if (g->hash == hash && g->queue == q)
			return g;
	g = mem_zalloc(sizeof(*g));
	g->hash = hash;
	g->queue = q;
	g->tree.heap = heap_next(s);
	g->hash_next = s->hash[hash & (s->hash_size - 1)];
	s->hash[hash & (s->hash_size - 1)] = g;
	s->group_count++;
	return g;
}

static void group_drop(struct sched *s, struct sched_group *g)
{
	struct sched_group **p = &s->hash[g->hash & (s->hash_size - 1)];

	while (*p != g)
		p = &(*p)->hash_next;
	*p = g->hash_next;
	s->group_count--;
	behind_forget(s, g);
	backfill_group_gone(s, g);
	free(g->desc);
	free(g);
}

/* File the group under its best job. */
static void group_refile(struct sched_group *g, bool filed)
{
	struct tree_node *head = tree_node_first(g->jobs);

	if (filed && head && sched_key_compare(&head->key, &g->tree.key) == 0)
		return;
	if (filed)
		tree_node_remove(&g->queue->groups, &g->tree);
	if (head) {
		g->tree.key = head->key;
		tree_node_insert(&g->queue->groups, &g->tree);
	}
}

static void ready_add(struct core *c, struct sched_entry *e)
{
	struct sched *s = c->sched;
	struct job *j = e->job;
	struct sched_group *g;
	bool filed;

	j->spec_hash = request_hash(c, j);
	e->tree.key = sched_job_key(c, j);
	e->tree.heap = heap_next(s);
	g = group_get(s, part_queue_get(c, j), j->spec_hash);
	filed = g->jobs;
	tree_node_insert(&g->jobs, &e->tree);
	g->count++;
	e->group = g;
	e->where = Q_READY;
	group_refile(g, filed);
	e->fresh = true;
	entry_list_add(&s->fresh, e);
	s->ready++;
}

static void ready_del(struct sched *s, struct sched_entry *e)
{
	struct sched_group *g = e->group;

	queue_fresh_done(s, e);
	if (g->lead == e)
		g->lead = NULL;
	tree_node_remove(&g->jobs, &e->tree);
	g->count--;
	group_refile(g, true);
	if (!g->count)
		group_drop(s, g);
	e->group = NULL;
	s->ready--;
}

/* ---- where a job belongs ----------------------------------------------- */
/* Held jobs and those that wait for other jobs come back by
 * sched_job_changed: nothing here can make them ready. */
static bool job_is_aside(const struct job *j)
{
	if (j->priority == 0 || (j->bitflags & JOB_DEPENDENT))
		return true;
	switch (j->reason) {
	case WAIT_DEPENDENCY: case WAIT_DEP_INVALID: case WAIT_HELD: case WAIT_HELD_USER:
		return true;
	default:
		return false;
	}
}

/* The leader of a heterogeneous job waits for what any component waits for. */
static bool het_is_aside(const struct job *leader)
{
	for (const struct job *k = leader; k; k = k->ties->het_next)
		if (job_is_aside(k))
			return true;
	return !het_all_pending(leader);
}

static enum sched_where where_of(const struct core *c, const struct job *j)
{
	if (!job_is_pending(j) || (j->state & (JOB_COMPLETING | JOB_REVOKED)))
		return Q_NONE;
	if (het_is_part(j) || het_is_aside(j))
		return Q_ASIDE;
	return het_begin(j) > c->now ? Q_TIMED : Q_READY;
}

static void entry_out(struct core *c, struct sched_entry *e)
{
	struct sched *s = c->sched;

	switch (e->where) {
	case Q_TIMED:
		tree_node_remove(&s->timed, &e->tree);
		break;
	case Q_RUNNING:
		holder_remove(c->placer, &e->holder);
		break;
	case Q_ASIDE:
		entry_list_del(&s->aside, e);
		break;
	case Q_READY:
		ready_del(s, e);
		break;
	default:
		break;
	}
	e->where = Q_NONE;
}

/* What is due in the year 2106 is as good as never. */
static uint32_t begin_key(int64_t t)
{
	return t > UINT32_MAX ? UINT32_MAX : (uint32_t)t;
}

static void entry_in(struct core *c, struct sched_entry *e, enum sched_where where)
{
	switch (where) {
	case Q_TIMED:
		e->tree.key = (struct sched_key){.first = begin_key(het_begin(e->job)),
					       .second = e->job->id};
		e->tree.heap = heap_next(c->sched);
		tree_node_insert(&c->sched->timed, &e->tree);
		break;
	case Q_RUNNING:
		c->sched->starts++;
		e->stopped_left = 0;
		e->holder.job = e->job;
		holder_add(c->placer, &e->holder);
		break;
	case Q_ASIDE:
		entry_list_add(&c->sched->aside, e);
		break;
	case Q_READY:
		ready_add(c, e);
		break;
	default:
		break;
	}
	e->where = where;
}

static struct sched_entry *entry_get(struct job *j)
{
	if (!j->queued) {
		j->queued = mem_zalloc(sizeof(struct sched_entry));
		j->queued->job = j;
		j->wait = &j->queued->wait;
	}
	return j->queued;
}

void sched_job_added(struct core *c, struct job *j)
{
	if (!j->direct_prio)
		sched_priority_seen(c->sched, j);
	sched_job_changed(c, j);
}

static void entry_refile(struct core *c, struct job *j, enum sched_where where)
{
	struct sched_entry *e = entry_get(j);

	entry_out(c, e);
	entry_in(c, e, where);
}

bool width_is_open(const struct job *j)
{
	const char *features = job_str(j, JS_FEATURES);

	return job_is_pending(j) && j->part && !value_or(j->max_nodes, 0) &&
		(value_or(j->num_tasks, 0) > 1 || job_str(j, JS_TRES_PER_JOB) || (features && strchr(features, '*')));
}

/* The job's request or partition may have changed: widths_find() is to look at it. */
static void width_ask(struct sched *s, struct job *j)
{
	struct widths *w = &s->widths;

	if (!width_is_open(j)) {
		j->wait->width = (struct width){ 0 };
		return;
	}
	if (j->queued->width_asked)
		return;
	j->queued->width_asked = true;
	if (w->count == w->room) {
		w->room = w->room ? 2 * w->room : 64;
		w->id = mem_realloc(w->id, w->room * sizeof(*w->id));
	}
	w->id[w->count++] = j->id;
}

void queue_rank_again(struct core *c)
{
	uint32_t gen = 0;

	for (uint32_t i = 0; i < c->part_count; i++)
		gen += c->part[i] ? c->part[i]->gen : 0;
	for (uint32_t i = 0; c->accounts && preempt_by_qos(c) && i < c->accounts->qos_count; i++)
		gen += (uint32_t)(preempt_rights(c, c->accounts->qos[i].rec->id) >> 32) * c->accounts->qos[i].rec->id;
	if (gen == c->sched->parts_gen)
		return;
	c->sched->parts_gen = gen;
	for (struct job *j = c->job_first; j; j = j->next) {
		struct sched_entry *e = j->queued;
		struct sched_key k;

		if (e)
			width_ask(c->sched, j);
		if (!e || e->where != Q_READY || j->sched_marked)
			continue;
		k = sched_job_key(c, j);
		if (sched_key_compare(&k, &e->tree.key) || e->group->queue->rights != preempt_rights(c, j->qos_id))
			entry_refile(c, j, Q_READY);
	}
}

/* A component was held, released, ...: that is about the whole job. */
static void leader_refile(struct core *c, const struct job *j)
{
	struct job *l = het_is_part(j) ? het_leader(c, j) : NULL;
	enum sched_where where = l ? where_of(c, l) : Q_NONE;

	if (where != Q_NONE && l->queued)
		entry_refile(c, l, where);
}

void sched_job_changed(struct core *c, struct job *j)
{
	enum sched_where where = where_of(c, j);

	backfill_dirty(c->sched);
	if (where == Q_NONE) {
		sched_job_removed(c, j);
		return;
	}
	entry_refile(c, j, where);
	width_ask(c->sched, j);
	leader_refile(c, j);
}

void sched_job_removed(struct core *c, struct job *j)
{
	struct sched_entry *e = j->queued;

	backfill_dirty(c->sched);
	sched_forecast_left(c, j);
	if (j->alloc && !j->removed && (!job_is_finished(j) || job_is_completing(j))) {
		e = entry_get(j);
		if (e->where != Q_RUNNING) {
			entry_out(c, e);
			entry_in(c, e, Q_RUNNING);
			leader_refile(c, j);
		}
		return;
	}
	if (!e)
		return;
	entry_out(c, e);
	free(e);
	j->queued = NULL;
	j->wait = NULL;
	leader_refile(c, j);
}

void queue_wake(struct core *c)
{
	struct tree_node *n;

	/* the key is the begin time it was filed with: the job may have changed */
	while ((n = tree_node_first(c->sched->timed)) != NULL && n->key.first <= c->now) {
		struct sched_entry *e = entry_of(n);

		entry_out(c, e);
		entry_in(c, e, where_of(c, e->job) == Q_NONE ? Q_ASIDE :
			 where_of(c, e->job));
	}
}

void queue_fini(struct sched *s)
{
	for (uint32_t i = 0; i < s->hash_size; i++) {
		for (struct sched_group *g = s->hash[i], *next; g; g = next) {
			next = g->hash_next;
			free(g->desc);
			free(g);
		}
	}
	free(s->hash);
	for (uint32_t i = 0; i < s->queue_count; i++) {
		free(s->queue[i]->text);
		free(s->queue[i]->part);
		free(s->queue[i]->turns);
		free(s->queue[i]);
	}
	free(s->queue);
}
