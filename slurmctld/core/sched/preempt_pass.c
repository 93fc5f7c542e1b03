/* SPDX-License-Identifier: Apache-2.0
 *
 * Preemption in the passes of the scheduler: the first waiting job of a partition has
 * others make room in the main pass, those behind it in backfill.  What becomes free for
 * one of the latter is kept for him until he starts, or somebody ahead of him who had no
 * right to it would have it. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/state/tres.h"

#define ROOM_SEC 300            /* beyond the time they were given to leave */
#define IN_VAIN_SEC 600         /* a job for which others were suspended in vain leaves them alone */
#define IN_VAIN_FREE 2          /* repeated evictions without a start, after which the evicting job pauses */
#define IN_VAIN_MOST 8          /* the pause stops doubling after this many repeated evictions */
#define NAMED_WORK 2500000      /* nodes that one main pass looks at to find victims for jobs that name their nodes */
#define HOLDER_WORK 8           /* in a choice of victims a running job costs as much as 8 nodes */

/* Kept for a job that had others go.  It is freed when a round begins: until then the
 * round's plan may point into it. */
struct room {
	struct room *next;
	struct arena mem;               /* of all below */
	uint32_t job_id;
	uint32_t part;                  /* the index of the partition in which the job (its first component) will run */
	uint32_t pass;                  /* the main pass in which the room was made */
	int64_t until;
	struct promise **promise;       /* of each component */
	uint32_t promises;
	struct gone {
		uint32_t job_id, priority;
		struct preempt_rank rank;       /* the standing it had */
	} *gone;
	uint32_t gone_count;
	bool done;
};

static bool somebody_leaves_node(struct core *c, const struct node *n)
{
	uint32_t *id, count = share_jobs(c, n, &c->sched->preempt_mem, &id);

	for (uint32_t i = 0; i < count; i++) {
		const struct job *k = share_job(c, id[i], n);

		if (k && !job_is_completing(k) && preempt_is_going(k))
			return true;
	}
	return n->comp_jobs;
}

/* Could j start at that place at once, were the victims suspended? */
static bool place_is_clear(struct core *c, const struct job *j, const struct placement *pl)
{
	fit_prepare(c);
	for (const struct job *k = j; k; k = k->ties->het_next, pl++)
		for (uint32_t i = 0; i < pl->node_count; i++)
			if (!bitset_test(c->placer->usable, pl->share[i].node) || somebody_leaves_node(c, c->node[pl->share[i].node]) ||
			    (c->placer->paused && bitset_test(c->placer->paused, pl->share[i].node)))
				return false;
	return true;
}

/* Jobs were suspended for j a short while ago, and it did not start for all that. */
static bool stopped_in_vain(const struct core *c, const struct job *j)
{
	const struct sched_entry *e = j->queued;

	return e && e->stopped_left == job_tasks(j) && (uint32_t)c->now - e->stopped_at < IN_VAIN_SEC;
}

/* Did all victims start after j's last eviction?  Then j made no use of the room that it got. */
static bool left_in_vain(const struct job *j, const struct victims *v)
{
	const struct sched_entry *e = j->queued;

	if (!e || !e->evicted_at || e->evicted_left != job_tasks(j))
		return false;
	for (uint32_t i = 0; i < v->count; i++)
		if (v->job[i]->start_time < e->evicted_at)
			return false;
	return true;
}

/* A trial goes by numbers, so a start may yet fail, as when the cores that became free cost more than a limit allows.
 * Such a job would end one job after the other: it pauses, twice as long each time. */
static bool eviction_pauses(const struct core *c, const struct job *j, const struct victims *v)
{
	const struct sched_entry *e = j->queued;

	return left_in_vain(j, v) && e->evicted_in_vain >= IN_VAIN_FREE &&
		(uint32_t)c->now - e->evicted_at < (uint32_t)IN_VAIN_SEC << (e->evicted_in_vain - IN_VAIN_FREE);
}

static void eviction_note(const struct core *c, const struct job *j, const struct victims *v)
{
	struct sched_entry *e = j->queued;

	if (!e)
		return;
	if (!left_in_vain(j, v))
		e->evicted_in_vain = 0;
	else if (e->evicted_in_vain < IN_VAIN_MOST)
		e->evicted_in_vain++;
	e->evicted_at = (uint32_t)c->now;
	e->evicted_left = job_tasks(j);
}

/* As preempt_choose(), but nobody is suspended while the job has to wait for others to leave: the suspended ones
 * would go on with the next pass, and be suspended again. */
static enum preempt_answer victims_now(struct core *c, struct job *j, struct part *p, const struct plan *plan,
				       struct victims *v)
{
	enum preempt_answer a = preempt_choose(c, j, p, plan, v);
	uint32_t leave = 0;

	if (j->queued)
		j->queued->stops_soon = false;
	for (uint32_t i = 0; i < v->count; i++)
		leave += preempt_mode_of(c, v->job[i]) != PREEMPT_MODE_SUSPEND;
	if (v->count && (leave ? eviction_pauses(c, j, v) : stopped_in_vain(c, j)))
		return PREEMPT_NONE;
	if (leave == v->count || (!leave && place_is_clear(c, j, v->place)))
		return a;
	leave = 0;
	for (uint32_t i = 0; i < v->count; i++)
		if (preempt_mode_of(c, v->job[i]) != PREEMPT_MODE_SUSPEND)
			v->job[leave++] = v->job[i];
	v->count = leave;
	v->going |= !leave;
	if (j->queued)
		j->queued->stops_soon = true;
	return leave ? PREEMPT_THESE : PREEMPT_COMING;
}

/* True: their cores are free at once. */
static bool victims_go(struct core *c, const struct sched_ops *ops, struct effects *out,
		       const struct victims *v, const struct job *by)
{
	bool free_now = true;

	if (preempt_mode_of(c, v->job[0]) != PREEMPT_MODE_SUSPEND)      /* victims_now() never mixes suspensions with evictions */
		eviction_note(c, by, v);
	for (uint32_t k = 0; k < v->count; k++)
		free_now &= ops->preempt(c, v->job[k], by, preempt_mode_of(c, v->job[k]), out);
	if (free_now && by->queued) {
		by->queued->stopped_at = (uint32_t)c->now;
		by->queued->stopped_left = job_tasks(by);
	}
	c->placer->holders_gen++;       /* they hold on, but not for as long */
	sched_follow(c);
	return free_now;
}

/* ---- room that is kept ------------------------------------------------- */
static void room_free(struct room *r)
{
	arena_fini(&r->mem);
	free(r);
}

void preempt_free(struct sched *s)
{
	while (s->rooms) {
		struct room *r = s->rooms;

		s->rooms = r->next;
		room_free(r);
	}
	if (s->preempt_profile)
		profile_fini(s->preempt_profile);
	free(s->preempt_profile);
	s->preempt_profile = NULL;
	bitset_free(s->shut);
	arena_fini(&s->preempt_mem);
}

static struct room *room_new(struct core *c, const struct job *j, const struct victims *v)
{
	struct room *r = mem_zalloc(sizeof(*r));

	r->job_id = j->id;
	r->part = v->place->part->index;
	r->pass = c->sched->pass;
	r->until = c->now + v->leave_sec + ROOM_SEC;
	r->gone = arena_alloc(&r->mem, v->count * sizeof(*r->gone));
	for (uint32_t i = 0; i < v->count; i++) {
		struct gone *g = &r->gone[r->gone_count++];

		g->job_id = v->job[i]->id;
		g->priority = v->job[i]->priority;
		preempt_rank_of(c, v->job[i], NULL, &g->rank);
		g->rank.qos_below = NULL;
	}
	r->next = c->sched->rooms;
	c->sched->rooms = r;
	return r;
}

/* Promises j the victims' place: in this round's plan, if there is one, and through r in later rounds. */
static void room_promise(struct core *c, struct room *r, struct plan *plan, const struct job *j,
			 const struct sched_key *key, const struct victims *v)
{
	struct arena *mem = r ? &r->mem : &plan->mem;
	uint32_t n = 0;

	for (const struct job *k = j; k; k = k->ties->het_next)
		n++;
	if (r)
		r->promise = arena_alloc(mem, n * sizeof(*r->promise));
	n = 0;
	for (const struct job *k = j; k; k = k->ties->het_next, n++) {
		const struct placement *pl = &v->place[n];
		struct promise *m = promise_new(c, mem, k, key, pl, c->now, c->now + v->leave_sec +
						plan_limit_sec(c, k, pl->part));

		if (plan)
			plan_add(c, plan, m);
		if (r)
			r->promise[r->promises++] = m;
	}
}

static void room_nodes_mark(const struct room *r, struct bitset *set, bool on)
{
	for (uint32_t i = 0; i < r->promises; i++)
		for (uint32_t k = 0; k < r->promise[i]->node_count; k++)
			(on ? bitset_set : bitset_clear)(set, r->promise[i]->node[k].node);
}

static bool somebody_leaves(const struct core *c, const struct room *r)
{
	for (uint32_t i = 0; i < r->gone_count && c->now < r->until; i++) {
		const struct job *k = job_find(c, r->gone[i].job_id);

		if (k && k->alloc && preempt_is_going(k))
			return true;
	}
	return false;
}

static bool room_is_kept(const struct core *c, const struct room *r)
{
	const struct job *j = job_find(c, r->job_id);

	return !r->done && j && job_is_pending(j) && group_of_job(j) && c->now < r->until;
}

bool rooms_kept_for(const struct core *c, const struct job *j)
{
	for (const struct room *r = c->sched->rooms; r; r = r->next)
		if (r->job_id == j->id && room_is_kept(c, r))
			return true;
	return false;
}

bool rooms_kept_in(const struct core *c, const struct job *j, const struct part *p)
{
	for (const struct room *r = c->sched->rooms; r; r = r->next)
		if (r->job_id == j->id && r->part == p->index && room_is_kept(c, r))
			return true;
	return false;
}

static void rooms_tidy(struct core *c)
{
	struct room **at = &c->sched->rooms, *r;

	while ((r = *at)) {
		if (room_is_kept(c, r)) {
			at = &r->next;
			continue;
		}
		*at = r->next;
		room_free(r);
	}
}

void rooms_promise(struct core *c, struct plan *plan)
{
	rooms_tidy(c);
	for (const struct room *r = c->sched->rooms; r; r = r->next)
		for (uint32_t i = 0; i < r->promises; i++)
			plan_add(c, plan, r->promise[i]);
}

void rooms_give_up(struct core *c)
{
	for (struct room *r = c->sched->rooms; r; r = r->next) {
		int64_t again = somebody_leaves(c, r) ? r->until : c->now + 1;

		if (room_is_kept(c, r) && again < c->sched->preempt_at)
			c->sched->preempt_at = again;
		/* victims that no node knew of are gone at once, and the job has not been tried since */
		r->done |= !somebody_leaves(c, r) && r->pass != c->sched->pass;
	}
	rooms_tidy(c);
}

bool rooms_open(struct core *c, const struct job *j, struct plan *plan)
{
	struct room *best = NULL;

	for (struct room *r = c->sched->rooms; r; r = r->next)
		if (!r->done && r->job_id == j->id && (!best || !somebody_leaves(c, r)))
			best = r;
	c->sched->room_open = best;
	if (!best)
		return false;
	for (uint32_t i = 0; i < best->promises; i++)
		plan_remove(plan, best->promise[i]);
	plan_renew(c, plan);
	return true;
}

struct promise *rooms_lift_rivals(struct core *c, struct plan *plan)
{
	const struct room *r = c->sched->room_open;
	struct promise *lifted = NULL, *next;
	struct bitset *nodes;

	if (somebody_leaves(c, r))
		return NULL;
	nodes = bitset_new(c->node_count);
	room_nodes_mark(r, nodes, true);
	for (struct promise *m = plan->promises; m; m = next) {
		uint32_t i = 0;

		next = m->next;
		while (i < m->node_count && !bitset_test(nodes, m->node[i].node))
			i++;
		if (i == m->node_count || m->start <= c->now)   /* that is another job's room */
			continue;
		plan_remove(plan, m);
		m->next = lifted;
		lifted = m;
	}
	bitset_free(nodes);
	if (lifted)
		plan_renew(c, plan);
	return lifted;
}

bool rooms_close(struct core *c, struct plan *plan)
{
	struct room *r = c->sched->room_open;

	r->done = !plan || !somebody_leaves(c, r);
	for (uint32_t i = 0; i < r->promises && !r->done; i++)
		plan_add(c, plan, r->promise[i]);
	return !r->done;
}

/* Could it have had those leave who did? */
static bool room_is_open(const struct core *c, const struct room *r, const struct job *j,
			 const struct part *p)
{
	struct preempt_rank mine;

	if (r->job_id == j->id || !room_is_kept(c, r))
		return true;
	preempt_rank_of(c, j, p, &mine);
	for (uint32_t i = 0; i < r->gone_count; i++)
		if (!preempt_allowed(c, &mine, j->priority, &r->gone[i].rank, r->gone[i].priority))
			return false;
	return true;
}

/* Shuts or opens a room's nodes in the answer of rooms_shut(), which begins as `blocked`. */
static struct bitset *room_mark(struct core *c, const struct room *r, struct bitset *shut, const struct bitset *blocked,
				bool open)
{
	if (!shut) {
		bitset_free(c->sched->shut);
		shut = c->sched->shut = blocked ? bitset_dup(blocked) : bitset_new(c->node_count);
	}
	room_nodes_mark(r, shut, !open);
	return shut;
}

const struct bitset *rooms_shut(struct core *c, const struct part_queue *q, const struct job *j,
				const struct bitset *blocked)
{
	struct bitset *shut = NULL;

	/* A job may start in its own room, whoever holds these nodes back.  Where there is backfill, backfill does that. */
	for (const struct room *r = c->sched->rooms; r && blocked && !sched_has_backfill(c); r = r->next)
		if (r->job_id == j->id && room_is_kept(c, r))
			shut = room_mark(c, r, shut, blocked, true);
	for (const struct room *r = c->sched->rooms; r && q->part_count; r = r->next)
		if (!room_is_open(c, r, j, q->part[0]))
			shut = room_mark(c, r, shut, blocked, false);
	return shut ? shut : blocked;
}

/* ---- in the main pass -------------------------------------------------- */
/* With preempt/qos a job that is ahead in the queue may be one that has to give way: it would take the room and be
 * preempted in turn, again and again. */
static bool room_is_needed(const struct core *c)
{
	return preempt_by_qos(c);
}

static bool same_nodes(const struct promise *m, const struct placement *pl)
{
	for (uint32_t i = 0; i < m->node_count; i++)
		for (uint32_t k = 0; k < pl->node_count; k++)
			if (m->node[i].node == pl->share[k].node)
				return true;
	return false;
}

/* The main pass has no plan.  Two rooms that it made on the same nodes could keep each other's jobs from
 * starting, so the second is left to backfill. */
static bool meets_other_room(const struct core *c, const struct job *j, const struct victims *v)
{
	for (const struct room *r = c->sched->rooms; r; r = r->next) {
		uint32_t n = 0;

		if (r->job_id == j->id || !room_is_kept(c, r))
			continue;
		for (const struct job *k = j; k; k = k->ties->het_next, n++)
			for (uint32_t i = 0; i < r->promises; i++)
				if (same_nodes(r->promise[i], &v->place[n]))
					return true;
	}
	return false;
}

/* Only backfill knows whether a job may start on nodes that are held back for one ahead of it, unless room is kept for
 * it: that goes before promises. */
static bool is_held_back(const struct core *c, const struct victims *v)
{
	if (sched_has_backfill(c) && room_is_needed(c) && preempt_mode_of(c, v->job[0]) != PREEMPT_MODE_SUSPEND)
		return false;
	for (uint32_t i = 0; c->placer->blocked && i < v->place->node_count; i++)
		if (bitset_test(c->placer->blocked, v->place->share[i].node))
			return true;
	return false;
}

void preempt_pass_begin(struct sched *s)
{
	if (!s->named_left)
		s->named_from = s->pass;
	s->named_left = false;
	s->named_work = 0;
}

/* A job that names its nodes holds back only those, so a pass may come to one such job for each node, and every choice of
 * victims looks at the whole cluster.  Where the jobs are too many for one pass, the next pass goes on with those that had
 * no turn.  The first job of a pass always has a turn. */
bool preempt_named_has_turn(struct core *c, const struct part_queue *q, const struct job *j)
{
	struct sched *s = c->sched;
	struct sched_entry *e = j->queued;
	bool nobody = true;

	if (!e || !preempt_enabled(c))
		return true;
	for (uint32_t i = 0; i < q->part_count && nobody; i++)
		nobody = preempt_finds_nobody(c, j, q->part[i]);
	e->stops_soon &= !nobody;
	if (nobody)
		return false;
	if (e->named_pass >= s->named_from && e->named_pass < s->pass)
		return !s->named_work++;
	if (s->named_work >= NAMED_WORK) {
		s->named_left = true;
		s->preempt_at = s->preempt_at < c->now + 1 ? s->preempt_at : c->now + 1;
		return false;
	}
	s->named_work += c->node_count + HOLDER_WORK * (uint64_t)c->placer->holder_count;
	e->named_pass = s->pass;
	return true;
}

bool preempt_make_room(struct core *c, const struct sched_ops *ops, struct effects *out,
		       const struct part_queue *q, struct job *j)
{
	uint32_t parts = sched_is_het(j) ? 1 : q->part_count;

	if (!ops->preempt || !preempt_enabled(c))
		return false;
	for (uint32_t i = 0; i < parts; i++) {
		struct sched_key key = sched_job_key(c, j);
		struct victims v;
		struct room *r;
		bool free_now;

		switch (victims_now(c, j, sched_is_het(j) ? NULL : q->part[i], NULL, &v)) {
		case PREEMPT_NONE:
			continue;
		case PREEMPT_COMING:
			return false;
		case PREEMPT_THESE:
			break;
		}
		if (is_held_back(c, &v)) {
			if (j->queued)
				j->queued->stops_soon = true;
			return false;
		}
		if (room_is_needed(c) && meets_other_room(c, j, &v))
			return false;
		r = room_is_needed(c) ? room_new(c, j, &v) : NULL;
		free_now = victims_go(c, ops, out, &v, j);
		if (r && free_now)
			r->done = true;
		else if (r)
			room_promise(c, r, NULL, j, &key, &v);
		return free_now;
	}
	return false;
}

void rooms_used(struct core *c, uint32_t job_id)
{
	for (struct room *r = c->sched->rooms; r; r = r->next)
		r->done |= r->job_id == job_id && !somebody_leaves(c, r);
}

/* ---- in backfill ------------------------------------------------------- */
/* Is nothing in its way but what others have, and is there anybody to ask? */
static bool may_ask(const struct core *c, const struct job *j, const struct part *p)
{
	bool below = false;

	for (const struct job *k = j; k; k = k->ties->het_next) {
		const struct part *at = p ? p : k->part;
		uint32_t wait = at ? job_may_start(c, k, at) : WAIT_PART_DOWN;

		if ((wait && !job_wait_is_planned(wait)) || assoc_may_ask(c, k, at))
			return false;
		below |= at && preempt_has_below(c, k, at);
	}
	return below;
}

/* may_ask() when the jobs for which room is being made, and the promised tasks of j's own array, count against limits. */
static bool may_ask_beside(struct core *c, const struct plan *plan, const struct job *j, const struct part *p)
{
	struct arena mem = { 0 };
	struct fellows coming = { .v = c->accounts && plan->count ? arena_alloc(&mem, plan->count * sizeof(*coming.v)) : NULL };
	bool may;

	for (const struct promise *m = coming.v ? plan->promises : NULL; m; m = m->next) {
		const struct job *k = (m->job_id == j->id ? j->array != NULL : m->start <= c->now) ? job_find(c, m->job_id) : NULL;
		uint64_t *tres;

		if (!k || !k->part || !job_is_pending(k) || sched_is_het(k) || het_is_part(k))
			continue;
		tres = arena_zalloc(&mem, c->tres_count * sizeof(*tres));
		tres_parse(c, job_str(k, JS_TRES_REQ), 0, tres);
		tres[TRES_NODE] = 0;            /* they may share theirs */
		coming.v[coming.count++] = (struct fellow){ .job = k, .part = k->part, .tres = tres };
	}
	assoc_fellows_set(c, &coming);
	may = may_ask(c, j, p);
	assoc_fellows_set(c, NULL);
	arena_fini(&mem);
	return may;
}

/* Promises that j passes over are void where it goes. */
static void promises_void(struct core *c, struct plan *plan, const struct job *j, const struct part *p,
			  const struct victims *v)
{
	const struct promise *next;
	uint32_t n = 0;

	for (const struct job *k = j; k; k = k->ties->het_next, n++)
		for (const struct promise *m = plan->promises; m; m = next) {
			next = m->next;
			if (preempt_ignores(c, j, p, m) && same_nodes(m, &v->place[n]))
				plan_remove(plan, m);
		}
}

enum preempt_answer preempt_behind(struct core *c, const struct sched_ops *ops, struct effects *out,
				   const struct part_queue *q, struct job *j,
				   const struct sched_key *key, struct plan *plan, bool *free_now)
{
	uint32_t parts = sched_is_het(j) ? 1 : q->part_count;

	*free_now = false;
	if (!ops->preempt || !preempt_enabled(c))
		return PREEMPT_NONE;
	for (uint32_t i = 0; i < parts; i++) {
		struct part *p = sched_is_het(j) ? NULL : q->part[i];
		struct room *r = NULL;
		enum preempt_answer a;
		struct victims v;

		if (!may_ask(c, j, p) || !may_ask_beside(c, plan, j, p))
			continue;
		a = victims_now(c, j, p, plan, &v);
		if (a == PREEMPT_NONE || (a == PREEMPT_COMING && !v.going && !v.over))
			continue;
		if (v.over)
			promises_void(c, plan, j, p, &v);
		if (a == PREEMPT_COMING && !v.going) {
			*free_now = true;
			return a;
		}
		if (a == PREEMPT_THESE) {
			uint32_t holders = c->placer->holder_count;

			r = room_new(c, j, &v);
			*free_now = victims_go(c, ops, out, &v, j);
			/* A job that no node knew of is gone at once, and the plan points into what it had. */
			if (c->placer->holder_count != holders)
				plan_renew(c, plan);
		}
		if (*free_now)
			r->done = true;
		else
			room_promise(c, r, plan, j, key, &v);
		return a;
	}
	return PREEMPT_NONE;
}
