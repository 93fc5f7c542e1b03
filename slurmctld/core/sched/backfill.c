/* SPDX-License-Identifier: Apache-2.0
 *
 * Backfill: jobs that fit now and hold up nobody ahead of them.
 *
 * A round goes through the queue in order.  The first job of each partition that
 * cannot start is promised its start, however far away it is, so nobody can be
 * passed for ever; a job behind starts when it fits beside what runs and what is
 * promised, for as long as it may run.  More promises than that one make everybody
 * wait longer (docs/scheduler.md has the figures), so there are more only where
 * SchedulerParameters asks for them.  Equal requests are asked once a round.  A round
 * is cut into slices by work done, never by a clock; between slices the promises and
 * the place in the queue stay, everything else is read anew. */
#include <stdlib.h>
#include <strings.h>

#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/backfill_i.h"
#include "slurmctld/core/sched/preempt.h"

#define SLICE_WORK    150000    /* nodes looked at */
#define SLICE_GROUPS  4000      /* requests asked */
#define PROMISES_MAX  100       /* attempts at a promise in one round; as many for the first of each partition */
#define PREEMPTS_MAX  32        /* jobs for which others may have to go, in one round */
#define MOVES_MAX     2         /* jobs for which the promises may move, in one round */
#define MOVE_LOOKS    8         /* jobs without a promise for which a move is considered, in one round */
#define IMMINENT_MAX  4         /* jobs of a partition that only wait for cleaning and leave the next one first, in one round */
#define ESTIMATE_USEC 5000000   /* between rounds on a full cluster */

static struct backfill *bf_get(struct sched *s)
{
	if (!s->bf) {
		s->bf = mem_zalloc(sizeof(*s->bf));
		s->bf->dirty = true;
		plan_clear(&s->bf->plan);
	}
	return s->bf;
}

void backfill_free(struct sched *s)
{
	struct backfill *b = s->bf;

	if (!b)
		return;
	plan_fini(&b->plan);
	bitset_free(b->planned);
	free(b->of_part);
	free(b->later);
	free(b);
	s->bf = NULL;
}

void backfill_dirty(struct sched *s)
{
	if (s->bf)
		s->bf->dirty = true;
	s->outlook_old = true;
}

int64_t backfill_due(const struct sched *s)
{
	const struct backfill *b = s->bf;
	int64_t t = INT64_MAX;

	if (!b || !s->ready)
		return INT64_MAX;
	if (b->dirty && b->due_usec)
		t = b->due_usec / 1000000 + 1;
	if (b->planned_since && !b->planned_told && b->planned_since + b->interval_sec < t)
		t = b->planned_since + b->interval_sec;
	return t;
}

/* ---- SchedulerParameters ----------------------------------------------- */
#define NUMBER(word) conf_sub_number(c->conf, CONF_SUB(schedulerparameters, word))

void plan_options(const struct core *c, struct plan *p)
{
	p->window_sec = NUMBER(bf_window) * 60;
	p->resolution_sec = NUMBER(bf_resolution);
	if (p->resolution_sec < 1)
		p->resolution_sec = 1;
}

static enum bf_order bf_order(const struct core *c)
{
	const char *v = conf_sub_text(c->conf, CONF_SUB(schedulerparameters, bf_order));

	return !v ? BF_BY_DEFAULT : strcasecmp(v, "priority") == 0 ? BF_BY_PRIORITY :
		strcasecmp(v, "limit") == 0 ? BF_BY_LIMIT : BF_BY_EXPECTED;
}

static void bf_options(const struct core *c, struct backfill *b)
{
	plan_options(c, &b->plan);
	b->plan.busy_first = b->plan.preempts = true;
	b->interval_sec = sched_backfill_interval(c);
	/* as in stock: 0, when it is written, is every job that is looked at */
	b->part_promises = (uint32_t)NUMBER(bf_job_part_count_reserve);
	b->depth_max = (uint32_t)NUMBER(bf_max_job_test);
	b->starts_max = (uint32_t)NUMBER(bf_max_job_start);
	b->order = bf_order(c);
	b->limit_stop = conf_sub_set(c->conf, CONF_SUB(schedulerparameters, assoc_limit_stop));
}

/* ---- one job ----------------------------------------------------------- */
/* A partition that would not have the job promises it nothing. */
static bool gives_place(const struct core *c, const struct part_queue *q, const struct job *j,
			uint32_t i)
{
	return q->part_count == 1 || !part_refuses(c, j, q->part[i]);
}

/* Jobs of a reservation have a line of their own: they are in nobody else's way. */
static uint32_t promised_in_resv(const struct core *c, const struct backfill *b, const char *name)
{
	uint32_t n = 0;

	for (const struct promise *m = b->plan.promises; m; m = m->next) {
		const struct job *k = job_find(c, m->job_id);

		n += k && !het_is_part(k) && streq(job_str(k, JS_RESERVATION), name);
	}
	return n;
}

/* May it be promised its start?  *must: it is the first of a partition, or of a reservation. */
static bool may_promise(const struct core *c, const struct backfill *b, const struct part_queue *q,
			const struct job *j, bool *must)
{
	const char *resv = c->resv_first ? job_str(j, JS_RESERVATION) : NULL;
	bool spent = b->attempts >= PROMISES_MAX, more = !b->part_promises && !spent;

	*must = false;
	if (resv && spent)
		return false;
	for (uint32_t i = 0; i < q->part_count; i++) {
		const struct part_round *own = &b->of_part[q->part[i]->index];
		uint32_t n = resv ? promised_in_resv(c, b, resv) : own->promised;

		if ((n && (spent || n >= b->part_promises)) || own->attempts >= PROMISES_MAX || !gives_place(c, q, j, i))
			continue;
		*must |= !n;
		more |= !n || n < b->part_promises;
	}
	/* Without its licenses, or beyond a limit, no time is known, and nodes held would stand
	 * idle.  assoc_limit_stop wants that. */
	return more && sched_holds_place(c, j) &&
		!job_may_start_in_any(c, j, q->part, q->part_count, !b->limit_stop);
}

static void promise_note(struct core *c, struct backfill *b, const struct sched_ops *ops,
			 struct job *j, const struct sched_key *key, const struct placement *pl,
			 int64_t start, int64_t limit)
{
	const char *before = job_str(j, JS_SCHED_NODES);
	uint64_t sum = (uint64_t)c->node_gen << 32 ^ j->id;
	char *nodes;

	for (uint32_t i = 0; i < pl->node_count; i++)
		sum = (sum ^ pl->share[i].node) * UINT64_C(0x100000001b3);
	plan_promise(c, &b->plan, j, key, pl, start, limit);
	/* Most rounds promise what the last one did: thousands of names are not put into words again. */
	if (!ops->planned || (sum == b->told && before && j->start_time == start))
		return;
	nodes = sum == b->told && before ? mem_strdup(before) : placement_nodes(c, pl);
	b->told = sum;
	ops->planned(c, j, start, nodes);
	free(nodes);
}

/* A job that only waits for nodes to be cleaned has as good as started, and the next one is the first.  Else jobs that end
 * together would lose the node that is clean first to somebody behind that one.  With preemption the next one has others give way
 * instead. */
static void parts_count(const struct core *c, struct backfill *b, const struct part_queue *q,
			const struct job *j, int64_t start)
{
	bool imminent = start <= c->now + 1 && !preempt_enabled(c);

	for (uint32_t i = 0; i < q->part_count && !job_str(j, JS_RESERVATION); i++) {
		struct part_round *own = &b->of_part[q->part[i]->index];

		if (gives_place(c, q, j, i) && (!imminent || own->imminent++ >= IMMINENT_MAX))
			own->promised++;
	}
}

/* The main pass goes by a job that cannot do without a rebooting node.  So the next one is the first, and needs a promise, too. */
static bool is_passed_for_reboot(const struct core *c, const struct job *j, const struct placement *pl)
{
	for (uint32_t i = 0; j->reason == WAIT_NODE_NOT_AVAIL && i < pl->node_count; i++)
		if (node_resumes_after_reboot(c->node[pl->share[i].node]))
			return true;
	return false;
}

static void attempt_count(struct backfill *b, const struct part_queue *q, const struct job *j)
{
	b->attempts++;
	for (uint32_t i = 0; i < q->part_count && !job_str(j, JS_RESERVATION); i++)
		b->of_part[q->part[i]->index].attempts++;
}

enum outcome { BF_STARTED, BF_PROMISED, BF_SKIPPED, BF_WAITS };

static void start_placed(struct core *c, const struct sched_ops *ops, struct effects *out, struct job *j,
			 const struct placement *pl)
{
	ops->start(c, j, pl, true, out);
	sched_follow(c);
	fit_started(c, pl);
}

/* All components, or the job: now or not at all. */
static bool start_now(struct core *c, struct backfill *b, const struct sched_ops *ops,
		      struct effects *out, const struct part_queue *q, struct job *j)
{
	struct plan_answer a;
	struct het h;

	arena_reset(&b->plan.place);
	if (sched_is_het(j)) {
		het_gather(c, j, &b->plan.place, &h);
		if (!plan_het(c, &b->plan, &h, 0, true))
			return false;
		het_start(c, ops, out, &h, true);
		return true;
	}
	if (plan_job(c, &b->plan, j, q->part, q->part_count, false, false, &a) || a.start != c->now)
		return false;
	start_placed(c, ops, out, j, &a.place);
	return true;
}

/* Takes the job's promise out of the plan, and returns it; NULL: it has none. */
static struct promise *promise_lift(struct core *c, struct backfill *b, const struct job *j)
{
	struct promise *own = b->plan.promises;

	while (own && own->job_id != j->id)
		own = own->next;
	if (own) {
		plan_remove(&b->plan, own);
		plan_renew(c, &b->plan);
	}
	return own;
}

/* The job has started somewhere else than it was promised: those who kept off that place need not wait for the next period. */
static void promise_void(struct core *c)
{
	c->sched->again_at = c->now;
}

static bool start_in_other_qos(struct core *c, struct backfill *b, const struct sched_ops *ops,
			       struct effects *out, const struct part_queue *q, struct job *j)
{
	struct plan_answer a = { .start = INT64_MAX };
	struct promise *own;

	if (!has_other_qos(j))
		return false;
	own = promise_lift(c, b, j);
	arena_reset(&b->plan.place);
	if (plan_in_other_qos(c, &b->plan, j, q->part, q->part_count, false, &a))
		start_placed(c, ops, out, j, &a.place);
	else if (own)
		plan_add(c, &b->plan, own);
	if (own && a.start == c->now)
		promise_void(c);
	return a.start == c->now;
}

/* Those who had to go were suspended: their cores are there now. */
static bool start_there(struct core *c, struct backfill *b, const struct sched_ops *ops,
			struct effects *out, const struct part_queue *q, struct job *j)
{
	c->placer->usable_valid = false;
	fit_prepare(c);
	plan_renew(c, &b->plan);
	return start_now(c, b, ops, out, q, j);
}

/* How many promises the job has, counted up to `most`. */
static uint32_t promises_of(const struct plan *p, const struct job *j, uint32_t most)
{
	uint32_t n = 0;

	for (const struct promise *m = p->promises; m && n < most; m = m->next)
		n += m->job_id == j->id;
	return n;
}

/* Is something promised to the job, or to each task of an array that may still start? */
static bool is_promised(const struct plan *p, const struct job *j)
{
	const struct job_array *a = j->array;
	uint32_t want = a ? a->left : 1;

	if (a && a->max_running && a->max_running - j->ties->tasks_running < want)
		want = a->max_running - j->ties->tasks_running;
	return promises_of(p, j, want) == want;
}

/* Less important jobs give way to those who are not the first of their partition, too.
 * Equal requests follow each other: what one gets the next may get as well. */
static enum outcome make_room(struct core *c, struct backfill *b, const struct sched_ops *ops,
			      struct effects *out, struct sched_entry *e)
{
	const struct sched_group *g = e->group;
	enum outcome result = BF_WAITS;
	struct tree_node *n = &e->tree;
	uint64_t work = c->placer->work;

	while (n && !(b->turns && turns_pass_over(entry_of(n))) && b->preempts < PREEMPTS_MAX && c->placer->work - work < SLICE_WORK) {
		struct sched_key key = n->key;
		struct job *j = entry_of(n)->job;
		uint64_t before = c->placer->work;
		enum preempt_answer a;
		bool free_now;

		if (is_promised(&b->plan, j)) {
			n = tree_node_above(g->jobs, &n->key);
			continue;
		}
		a = preempt_behind(c, ops, out, g->queue, j, &key, &b->plan, &free_now);
		b->preempts += c->placer->work != before;       /* not who may ask nobody */
		if (a == PREEMPT_NONE)
			break;
		g = group_of_job(j);
		if (!g)
			return BF_PROMISED;
		n = &j->queued->tree;
		if (free_now)
			return start_there(c, b, ops, out, g->queue, j) ? BF_STARTED : result;
		result = BF_PROMISED;
	}
	return result;
}

static enum outcome bf_try_het(struct core *c, struct backfill *b, const struct sched_ops *ops,
			       struct effects *out, struct sched_entry *e)
{
	struct part_queue *q = e->group->queue;
	struct sched_key key = e->tree.key;
	struct plan *p = &b->plan;
	struct het h;
	struct ask k = {.het = &h};
	uint32_t wait = job_may_start_in_any(c, e->job, q->part, q->part_count, false), barred = 0;
	int64_t start;

	if (wait && !job_wait_is_planned(wait)) {
		group_note_wait(c, ops, e->group, wait);
		return BF_SKIPPED;
	}
	if (start_now(c, b, ops, out, q, e->job))
		return BF_STARTED;
	for (const struct job *one = e->job; one && !barred; one = one->ties->het_next)
		barred = het_component_barred(c, one);
	group_note_wait(c, ops, e->group, barred ? barred : wait);
	if (!may_promise(c, b, q, e->job, &k.must) || (q->rights && promises_of(p, e->job, 1)))
		return make_room(c, b, ops, out, e);
	arena_reset(&p->place);
	het_gather(c, e->job, &p->place, &h);
	attempt_count(b, q, e->job);
	if (plan_earliest_of(c, p, &k, &start))
		return BF_WAITS;
	for (uint32_t i = 0; i < h.count; i++)
		promise_note(c, b, ops, h.job[i], &key, &h.pl[i], start,
			     plan_limit_sec(c, h.job[i], h.pl[i].part));
	parts_count(c, b, q, e->job, start);
	return BF_PROMISED;
}

static bool start_with_promises_moved(struct core *c, struct backfill *b, const struct sched_ops *ops,
				      struct effects *out, struct sched_entry *e, uint32_t most_nodes)
{
	struct plan_answer a;

	if (b->moves >= MOVES_MAX || !plan_could_move(c, &b->plan, e, most_nodes))
		return false;
	b->moves++;
	if (!plan_move(c, &b->plan, e, &a))
		return false;
	misses_clear(&b->misses);
	start_placed(c, ops, out, e->job, &a.place);
	return true;
}

/* Enough nodes stand idle, but they do not suit the job.  They may suit the promises that are in its way. */
static bool start_by_exchange(struct core *c, struct backfill *b, const struct sched_ops *ops,
			      struct effects *out, struct sched_entry *e)
{
	if (b->spare_beside != b->plan.count) {
		b->spare_beside = b->plan.count;
		b->spare = plan_spare_nodes(c, &b->plan);
	}
	if (!b->spare || (e->job->min_nodes != NO_VAL && e->job->min_nodes > b->spare) || b->move_looks >= MOVE_LOOKS)
		return false;
	b->move_looks++;
	return start_with_promises_moved(c, b, ops, out, e, b->spare);
}

/* assoc_limit_stop: true if a job ahead of e, in each of its partitions, waits for what all jobs of their QOS may have together.
 * Else notes whether e does, by its reason. */
static bool limit_stops(const struct core *c, struct backfill *b, const struct sched_entry *e, uint32_t reason)
{
	const struct part_queue *q = e->group->queue;
	uint32_t stopped = 0;

	for (uint32_t i = 0; i < q->part_count; i++) {
		struct part_round *p = &b->of_part[q->part[i]->index];

		if (p->stopped_qos) {
			stopped += p->stopped_qos == e->job->qos_id && sched_key_compare(&p->stopped_at, &e->tree.key) < 0;
		} else if (reason && !strncmp(assoc_reason_name(reason), "QOSGrp", 6) && !part_refuses(c, e->job, q->part[i]) &&
			   !assoc_never_runs(c, e->job, q->part[i])) {
			p->stopped_qos = e->job->qos_id;
			p->stopped_at = e->tree.key;
		}
	}
	return stopped && stopped == q->part_count;
}

static enum outcome bf_try_plain(struct core *c, struct backfill *b, const struct sched_ops *ops,
				 struct effects *out, struct sched_entry *e)
{
	struct part_queue *q = e->group->queue;
	struct job *j = e->job;
	struct plan_answer a;
	bool must, promise;
	uint32_t wait, told;
	bool none;

	if (sched_is_het(j))
		return bf_try_het(c, b, ops, out, e);
	wait = job_may_start_in_any(c, j, q->part, q->part_count, false);
	told = wait ? wait : job_may_start_in_any(c, j, q->part, q->part_count, true);
	if (b->limit_stop && limit_stops(c, b, e, told))
		return BF_SKIPPED;
	promise = may_promise(c, b, q, j, &must) && !((b->later_sorted || q->rights) && promises_of(&b->plan, j, 1));
	if ((wait && !job_wait_is_planned(wait)) ||
	    (!promise && ((assoc_is_limit(told) && gate_limits_first(c, j)) || misses_cover(c, &b->misses, e->group, j)))) {
		group_note_wait(c, ops, e->group, told);
		return wait && !job_wait_is_planned(wait) ? BF_SKIPPED : BF_WAITS;
	}
	arena_reset(&b->plan.place);
	if (promise)
		attempt_count(b, q, j);
	none = plan_job(c, &b->plan, j, q->part, q->part_count, promise, must, &a) != E_OK;
	/* The nodes that are free may be more than it may have. */
	group_note_wait(c, ops, e->group, told ? told : b->plan.refused);
	if (e == group_head(e->group) && !queue_is_withheld(q) && (promise || !promises_of(&b->plan, j, 1)))
		group_note_refused(c, ops, e->group, none && promise && !told ? b->plan.refused : 0);
	if (none && !told && !b->plan.refused && start_by_exchange(c, b, ops, out, e))
		return BF_STARTED;
	if (none) {
		bool by_limit = b->plan.refused;        /* MinTRES says nothing of larger jobs */
		enum outcome room = make_room(c, b, ops, out, e);

		if (room == BF_WAITS && group_of_job(j) && !by_limit)
			misses_add(c, &b->misses, group_of_job(j), j);
		return room;
	}
	if (a.start == c->now) {
		start_placed(c, ops, out, j, &a.place);
		return BF_STARTED;
	}
	if (must && start_with_promises_moved(c, b, ops, out, e, UINT32_MAX))
		return BF_STARTED;
	if (!preempt_enabled(c) && !b->plan.refused)    /* else somebody may give way to the next of its kind, or no limit stops that */
		misses_add(c, &b->misses, e->group, j);
	promise_note(c, b, ops, j, &e->tree.key, &a.place, a.start, a.limit_sec);
	if (!is_passed_for_reboot(c, j, &a.place))
		parts_count(c, b, q, j, a.start);
	/* the other tasks of an array are behind the first */
	return j->array && make_room(c, b, ops, out, e) == BF_STARTED ? BF_STARTED : BF_PROMISED;
}

/* A job that was promised a start in one partition has its turn in the others: that promise is not in its own way, and
 * is void when it starts. */
static enum outcome bf_try_elsewhere(struct core *c, struct backfill *b, const struct sched_ops *ops,
				     struct effects *out, struct sched_entry *e)
{
	struct part_queue *q = e->group->queue;
	struct job *j = e->job;
	struct promise *own = b->later_sorted && q->part_all > 1 && !sched_is_het(j) ? promise_lift(c, b, j) : NULL;

	if (own) {
		if (start_now(c, b, ops, out, q, j)) {
			promise_void(c);
			return BF_STARTED;
		}
		plan_add(c, &b->plan, own);
	}
	return bf_try_plain(c, b, ops, out, e);
}

/* The first of a partition has others give way in the main pass, and is promised its start here if none do.  But the main
 * pass may have stopped at a job that is promised nothing. */
static bool asks_before_promise(const struct core *c, const struct backfill *b, const struct sched_entry *e)
{
	bool must;

	return preempt_enabled(c) && e->group->pass != c->sched->pass && may_promise(c, b, e->group->queue, e->job, &must);
}

/* Promises were made beside the room, but may keep more of its nodes than they counted on.  The room goes first. */
static bool start_in_room(struct core *c, struct backfill *b, const struct sched_ops *ops, struct effects *out,
			  const struct part_queue *q, struct job *j)
{
	bool started = start_now(c, b, ops, out, q, j) || start_in_other_qos(c, b, ops, out, q, j);
	struct promise *m = started ? NULL : rooms_lift_rivals(c, &b->plan), *next;

	started |= m && (start_now(c, b, ops, out, q, j) || start_in_other_qos(c, b, ops, out, q, j));
	for (; m; m = next) {
		next = m->next;
		plan_add(c, &b->plan, m);
	}
	return started;
}

/* One for whom others made room has it kept until they are gone. */
static enum outcome bf_try(struct core *c, struct backfill *b, const struct sched_ops *ops,
			   struct effects *out, struct sched_entry *e)
{
	struct part_queue *q = e->group->queue;
	struct job *j = e->job;

	if (!rooms_open(c, j, &b->plan)) {
		/* A plan by time limits would leave its place to those behind it, who keep their memory when suspended. */
		enum outcome soon = e->stops_soon || asks_before_promise(c, b, e) ? make_room(c, b, ops, out, e) : BF_WAITS;

		return soon != BF_WAITS || !group_of_job(j) ? soon : bf_try_elsewhere(c, b, ops, out, j->queued);
	}
	if (start_in_room(c, b, ops, out, q, j)) {
		rooms_close(c, NULL);
		return BF_STARTED;
	}
	if (!rooms_close(c, &b->plan))
		return bf_try_plain(c, b, ops, out, e);
	return make_room(c, b, ops, out, e) == BF_STARTED ? BF_STARTED : BF_PROMISED;
}

/* ---- the round --------------------------------------------------------- */
struct sched_entry *walk_next(struct sched *s, const struct walk *w)
{
	struct tree_node *best = NULL;

	for (uint32_t i = 0; i < s->queue_count; i++) {
		struct tree_node *n = w->last_set ? tree_node_above(s->queue[i]->groups, &w->last) :
			tree_node_first(s->queue[i]->groups);

		n = n ? &group_head(group_of(n))->tree : NULL;
		if (n && (!best || sched_key_compare(&n->key, &best->key) < 0))
			best = n;
	}
	for (uint32_t i = 0; i < w->ahead_count; i++) {
		struct tree_node *n = tree_node_above(w->ahead[i]->jobs, &w->last);

		if (n && (!best || sched_key_compare(&n->key, &best->key) < 0))
			best = n;
	}
	return best ? entry_of(best) : NULL;
}

void walk_ahead(struct walk *w, struct sched_group *g)
{
	for (uint32_t i = 0; i < w->ahead_count; i++)
		if (w->ahead[i] == g)
			return;
	if (w->ahead_count < AHEAD_MAX && g->count > 1)
		w->ahead[w->ahead_count++] = g;
}

void walk_drop(struct walk *w, const struct sched_group *g)
{
	for (uint32_t i = 0; i < w->ahead_count; i++)
		if (w->ahead[i] == g)
			w->ahead[i--] = w->ahead[--w->ahead_count];
}

void backfill_group_gone(struct sched *s, const struct sched_group *g)
{
	struct backfill *b = s->bf;

	if (!b)
		return;
	walk_drop(&b->walk, g);
	if (g->later)
		b->later[g->later - 1].group = NULL;
}

/* Such a job takes none of the turns of bf_max_job_user and its like. */
static uint32_t has_no_turn(const struct core *c, const struct job *j, const struct part *p)
{
	uint32_t wait = part_refuses(c, j, p);

	return wait ? wait : assoc_may_try(c, j, p);
}

static void round_begin(struct core *c, struct backfill *b)
{
	bf_options(c, b);
	b->round++;
	b->active = true;
	b->dirty = false;
	b->walk.last_set = false;
	b->attempts = b->preempts = b->moves = b->later_count = b->later_at = b->starts = b->tested = 0;
	b->move_looks = b->spare = b->spare_beside = b->comeback_count = b->qos_turns.count = 0;
	b->later_sorted = false;
	b->round_work = turns_give(c, has_no_turn);
	b->turns = b->round_work;
	b->parts = 0;
	plan_clear(&b->plan);
	rooms_promise(c, &b->plan);
	c->stats.bf_cycles++;
	c->stats.bf_when = c->now;
	c->stats.bf_queue = c->sched->ready;
	c->stats.bf_queue_sum += c->sched->ready;
	c->stats.bf_depth = c->stats.bf_depth_try = 0;
	c->stats.bf_started_last = 0;
}

/* Nodes are called planned once jobs have waited for them for the interval of
 * backfill: before, nobody need know. */
static void tell_planned(struct core *c, struct backfill *b, const struct sched_ops *ops)
{
	struct bitset *set;

	if (!ops->planned_nodes)
		return;
	set = bitset_new(c->node_count);
	for (const struct promise *p = b->plan.promises; p; p = p->next)
		for (uint32_t i = 0; i < p->node_count; i++)
			bitset_set(set, p->node[i].node);
	if (bitset_next(set, 0) == UINT32_MAX)
		b->planned_since = 0;
	else if (!b->planned_since)
		b->planned_since = c->now;
	b->planned_told = b->planned_since && c->now >= b->planned_since + b->interval_sec;
	if (!b->planned_told)
		bitset_clear_all(set);
	if (b->planned_told || b->planned)
		ops->planned_nodes(c, set);
	bitset_free(b->planned);
	b->planned = NULL;
	if (b->planned_told)
		b->planned = set;
	else
		bitset_free(set);
}

void backfill_idle(struct core *c, const struct sched_ops *ops)
{
	struct backfill *b = c->sched->bf;

	if (!b || c->sched->ready || !b->planned_since)
		return;
	plan_clear(&b->plan);
	b->active = false;
	tell_planned(c, b, ops);
}

static void round_end(struct core *c, struct backfill *b)
{
	b->active = false;
	for (uint32_t i = 0; i < b->later_count; i++)
		if (b->later[i].group)
			b->later[i].group->later = 0;
	b->later_count = 0;
	/* at most a fifth of the time goes into rounds; a microsecond is
	 * about ten nodes looked at */
	b->free_due_usec = b->round_work < 20000 ? 0 :
		c->now_usec + (int64_t)(b->round_work / 10 * 4);
	b->due_usec = b->free_due_usec;
	b->end_usec = c->now_usec;
	c->stats.bf_depth_sum += c->stats.bf_depth;
	c->stats.bf_depth_try_sum += c->stats.bf_depth_try;
	c->stats.bf_table = b->plan.prof.time_count;
	c->stats.bf_table_sum += b->plan.prof.time_count;
}

/* ---- whom to try first ------------------------------------------------- */
/* Is a less important job of another partition still to be promised its start?  That must not be in
 * this one's way. */
static bool outranks_a_first(const struct core *c, const struct backfill *b, const struct sched_entry *e)
{
	const struct sched_key *own = &e->tree.key;

	for (uint32_t i = 0; i < c->sched->queue_count; i++) {
		const struct part_queue *q = c->sched->queue[i];
		const struct tree_node *n = q == e->group->queue ? NULL : tree_node_first(q->groups);

		if (!n || (n->key.tier == own->tier ? n->key.priority >= own->priority || !sched_is_multifactor(c) :
			   n->key.tier > own->tier))
			continue;
		for (uint32_t k = 0; k < q->part_count; k++)
			if (!b->of_part[q->part[k]->index].promised)
				return true;
	}
	return false;
}

/* Jobs that can be promised nothing come last, in an order of their own.  True: the job
 * of e has been put aside. */
static bool put_aside(struct core *c, struct backfill *b, struct sched_entry *e)
{
	bool must;

	if (b->order == BF_BY_PRIORITY || may_promise(c, b, e->group->queue, e->job, &must) ||
	    outranks_a_first(c, b, e))
		return false;
	later_add(c, b, e);
	walk_drop(&b->walk, e->group);
	return true;
}

/* The best job of another queue that the walk has not come to; NULL: none. */
static const struct sched_key *walk_rival(const struct sched *s, const struct sched_entry *e)
{
	const struct sched_key *best = NULL;

	for (uint32_t i = 0; i < s->queue_count; i++) {
		const struct tree_node *n = s->queue[i] == e->group->queue ? NULL :
			tree_node_above(s->queue[i]->groups, &e->tree.key);

		if (n && (!best || sched_key_compare(&n->key, best) < 0))
			best = &n->key;
	}
	return best;
}

/* ---- turns beside the walk's ------------------------------------------- */
static void start_count(struct core *c, struct backfill *b)
{
	b->starts++;
	plan_started(c, &b->plan);
}

static void comeback_set(const struct core *c, struct comeback *k, struct sched_group *g, uint32_t turn)
{
	k->turn = g && turn < g->queue->part_all ? turn : 0;
	if (k->turn)
		k->key = lists_key_in(c, group_head(g), g->queue->part[turn]);
}

/* The first such turn that comes before this place in the queue, or NULL. */
static struct comeback *comeback_before(struct backfill *b, const struct sched_key *next)
{
	struct comeback *best = NULL;

	for (struct comeback *k = b->comeback; k < b->comeback + b->comeback_count; k++)
		if (k->turn && b->later[k->later].group && sched_key_compare(&k->key, best ? &best->key : next) < 0)
			best = k;
	return best;
}

/* The job starts in a further partition, or is promised its start anew if it is the first there. */
static void comeback_step(struct core *c, struct backfill *b, const struct sched_ops *ops, struct effects *out,
			  struct comeback *k, struct sched_key next)
{
	struct sched_entry *e = group_head(b->later[k->later].group);
	struct part_queue *q = e->group->queue;
	struct job *j = e->job;
	bool must, started = false;

	lists_withhold(c, e, k->turn, &next);
	if (!(b->turns && turns_pass_over(e)) && !rooms_kept_for(c, j) && may_promise(c, b, q, j, &must) && must) {
		struct promise *own = promise_lift(c, b, j);

		started = bf_try(c, b, ops, out, e) == BF_STARTED;
		if (own && started)
			promise_void(c);
		else if (own && !promises_of(&b->plan, j, 1))
			plan_add(c, &b->plan, own);
		misses_clear(&b->misses);
	}
	comeback_set(c, k, b->later[k->later].group, started ? k->turn : q->part_count);
	q->part_count = q->part_all;
	if (started)
		start_count(c, b);
}

/* Where a further QOS makes the job the first of a partition it starts, or is promised its start if that is sooner. */
static void qos_visit_step(struct core *c, struct backfill *b, const struct sched_ops *ops, struct effects *out, struct qos_visit *v)
{
	struct promise *own;
	struct plan_answer a;
	bool must;

	if (rooms_kept_for(c, v->job) || !may_promise(c, b, &v->queue, &v->there, &must))
		return;
	own = promise_lift(c, b, v->job);
	attempt_count(b, &v->queue, v->job);
	arena_reset(&b->plan.place);
	if (plan_job(c, &b->plan, &v->there, &v->part, 1, true, must, &a) != E_OK || (own && own->start <= a.start)) {
		if (own)
			plan_add(c, &b->plan, own);
		return;
	}
	misses_clear(&b->misses);
	if (a.start == c->now) {
		a.place.qos_id = v->there.qos_id;
		start_placed(c, ops, out, v->job, &a.place);
		start_count(c, b);
		if (own)
			promise_void(c);
	} else {
		promise_note(c, b, ops, v->job, &v->key, &a.place, a.start, a.limit_sec);
		parts_count(c, b, &v->queue, v->job, a.start);
	}
}

/* The first job with such rights is promised its start before a job that it may preempt. */
static void preemptor_step(struct core *c, struct backfill *b, const struct sched_ops *ops, struct effects *out, struct sched_entry *e)
{
	struct part_queue *q = e->group->queue;
	bool must;

	if (!(b->turns && turns_pass_over(e)) && may_promise(c, b, q, e->job, &must) && bf_try(c, b, ops, out, e) == BF_STARTED)
		start_count(c, b);
	else
		q->pulled_in = b->round;
}

/* ---- steps of a round -------------------------------------------------- */
/* Licenses are kept for a job only from when it can have its nodes, too. */
static void claim_licenses(struct core *c, struct backfill *b, const struct part_queue *q, const struct job *j)
{
	struct plan_answer a;

	job_claims_licenses(c, j);
	if (sched_is_het(j) || !license_claims_has(c, j))
		return;
	arena_reset(&b->plan.place);
	c->placer->licenses_aside = true;
	license_claims_nodes_at(c, j, plan_job(c, &b->plan, j, q->part, q->part_count, true, true, &a) == E_OK ? a.start : INT64_MAX);
	c->placer->licenses_aside = false;
}

/* One entry of the round. */
static void bf_step(struct core *c, struct backfill *b, const struct sched_ops *ops,
		    struct effects *out, struct sched_entry *e)
{
	struct sched_group *g = e->group;
	struct part_queue *q = g->queue;
	struct sched_key before = b->walk.last;
	bool before_set = b->walk.last_set, in_order = !b->later_sorted;
	uint32_t left = e->job->array ? e->job->array->left : 0, preempts = b->preempts;
	struct job *j = e->job;
	enum outcome result;

	if (in_order) {
		b->walk.last = e->tree.key;
		b->walk.last_set = true;
	}
	if (b->turns && turns_pass_over(e) && !rooms_kept_for(c, j)) {      /* and so are those of its group behind it */
		walk_drop(&b->walk, g);
		b->later_at += !in_order;
		return;
	}
	if (in_order && has_other_qos(j) && !g->later)
		qos_turns_add(c, &b->qos_turns, j);
	if (in_order && q->part_all > 1)
		lists_withhold(c, e, 0, walk_rival(c->sched, e));
	if (in_order && b->depth_max)   /* bf_max_job_test counts in the order of the queue, and only jobs for which nodes are sought */
		b->tested += !job_may_start_in_any(c, j, q->part, q->part_count, false);
	if (in_order && put_aside(c, b, e)) {
		q->part_count = q->part_all;
		return;
	}
	c->stats.bf_depth++;
	c->stats.bf_depth_try++;
	result = bf_try(c, b, ops, out, e);
	if (!in_order && (result == BF_SKIPPED || result == BF_WAITS) && group_of_job(j) && start_in_other_qos(c, b, ops, out, q, j))
		result = BF_STARTED;
	g = result == BF_STARTED ? NULL : group_of_job(j);
	if (g && !g->later && queue_is_withheld(q) && b->comeback_count < COMEBACKS_MAX) {
		b->comeback[b->comeback_count].later = b->later_count;
		comeback_set(c, &b->comeback[b->comeback_count++], g, q->part_count);
	}
	/* in its other partitions and QOS when those ahead there have their promises */
	if (g && (queue_is_withheld(q) || (in_order && has_other_qos(j))))
		later_add(c, b, j->queued);
	q->part_count = q->part_all;
	if (g && j->reason == WAIT_LICENSES)
		claim_licenses(c, b, q, j);
	switch (result) {
	case BF_STARTED:
		start_count(c, b);
		if (!in_order)
			later_sink(c, b);
		if (in_order && left > 1) {     /* the array's record is next again */
			b->walk.last = before;
			b->walk.last_set = before_set;
		}
		return;         /* the group, if it is left, has a new best job */
	case BF_PROMISED:
		if (g)
			walk_ahead(&b->walk, g);
		if (g && !in_order && b->preempts != preempts)  /* others may give way to the next of the group, too */
			return;
		break;
	default:
		walk_drop(&b->walk, g);
		break;
	}
	b->later_at += !in_order;
}

/* A round that took long waits before it comes again; and as long as nothing
 * is free a round can only tell estimates, which is not urgent. */
static bool too_early(struct core *c, struct backfill *b)
{
	bool any_free;

	c->placer->usable_valid = false;
	fit_prepare(c);
	any_free = bitset_next(c->placer->open, 0) != UINT32_MAX;
	if (!any_free && b->due_usec < b->end_usec + ESTIMATE_USEC)
		b->due_usec = b->end_usec + ESTIMATE_USEC;
	else if (any_free)
		b->due_usec = b->free_due_usec;
	return b->due_usec && c->now_usec < b->due_usec &&
		b->due_usec - c->now_usec < 10000000;
}

static bool tell_due(const struct core *c, const struct backfill *b)
{
	return b->planned_since && !b->planned_told &&
		c->now >= b->planned_since + b->interval_sec;
}

static struct sched_entry *bf_next(struct core *c, struct backfill *b)
{
	struct sched_entry *e;

	if (b->starts_max && b->starts >= b->starts_max)
		return NULL;
	e = b->later_sorted || (b->depth_max && b->tested >= b->depth_max) ? NULL : walk_next(c->sched, &b->walk);
	return e ? e : later_next(b);
}

bool backfill_pass(struct core *c, const struct sched_ops *ops, struct effects *out, bool slice)
{
	struct sched *s = c->sched;
	struct backfill *b = bf_get(s);
	uint64_t start = c->placer->work;
	struct sched_entry *e = NULL;
	bool by_qos = preempt_by_qos(c);

	if (!b->active) {
		if (slice || (!tell_due(c, b) && (!b->dirty || too_early(c, b))))
			return false;
		round_begin(c, b);
	}
	b->of_part = mem_realloc(b->of_part, (c->part_count + 1) * sizeof(*b->of_part));       /* some may be made between slices */
	while (b->parts < c->part_count)
		b->of_part[b->parts++] = (struct part_round){ 0 };
	c->placer->blocked = NULL;
	c->placer->usable_valid = false;
	fit_prepare(c);
	if (!b->preempts)       /* on a large cluster one choice of victims fills a slice */
		b->walk.ahead_count = 0;
	misses_clear(&b->misses);
	plan_renew(c, &b->plan);
	for (uint32_t n = 0; c->placer->work - start < SLICE_WORK && n < SLICE_GROUPS &&
	     (e = bf_next(c, b)) != NULL; n++) {
		struct comeback *k = b->later_sorted ? NULL : comeback_before(b, &e->tree.key);
		struct sched_entry *over = b->later_sorted || !by_qos ? NULL : queue_preemptor_of(c, e, b->round);
		struct qos_visit v;

		if (over) {
			preemptor_step(c, b, ops, out, over);
		} else if (k) {
			comeback_step(c, b, ops, out, k, e->tree.key);
		} else if (b->qos_turns.count && qos_visit_begin(c, &b->qos_turns, b->later_sorted ? NULL : &e->tree.key, &v)) {
			qos_visit_step(c, b, ops, out, &v);
			qos_visit_end(&v);
		} else {
			bf_step(c, b, ops, out, e);
		}
	}
	b->round_work += c->placer->work - start;
	if (e)
		return true;
	round_end(c, b);
	s->outlook_old = true;  /* a promise of the last round may be gone */
	tell_planned(c, b, ops);
	return false;
}
