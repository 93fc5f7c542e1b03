/* SPDX-License-Identifier: Apache-2.0
 *
 * When will my job start?  Expected starts of the jobs at the head of the queue, as
 * if each were served in order.  Backfill itself promises less and lets jobs pass, so
 * most start sooner.  Worked out when somebody wants to know, not in every round.
 *
 * With SchedulerParameters=probable_start the plan has run times as they really are, and
 * those behind the first in the order in which backfill tries them. */
#include <stdlib.h>
#include <strings.h>

#include "conf/suboptions.h"

#include "slurmctld/core/sched/backfill_i.h"
#include "slurmctld/core/sched/foresee.h"

#define OUTLOOK_JOBS  100
#define ARRAY_TASKS   50        /* of an array that are planned */
#define OUTLOOK_WORK  500000    /* nodes looked at, about 50 ms: for such tasks, and for all of a probable outlook */
#define OUTLOOK_WORK_MOST (8 * OUTLOOK_WORK)    /* for all of one by time limits */
/* of a probable outlook: */
#define PROBABLE_JOBS 1000
#define NOTED_SEC     30        /* so often without anybody asking */

struct outlook {
	struct plan plan;
	int64_t due_usec;               /* not again before: it took its time */
	struct foresight *foresight;    /* probable_start */
	int64_t noted_at;
	uint32_t *told, told_count;     /* ids of the jobs that were told a start last time, ascending */
};

void outlook_free(struct sched *s)
{
	if (s->outlook) {
		plan_fini(&s->outlook->plan);
		foresee_free(s->outlook->foresight);
		free(s->outlook->told);
	}
	free(s->outlook);
	s->outlook = NULL;
}

static struct outlook *outlook_get(struct sched *s)
{
	if (!s->outlook) {
		s->outlook = mem_zalloc(sizeof(*s->outlook));
		plan_clear(&s->outlook->plan);
		s->outlook_old = true;
	}
	return s->outlook;
}

static void outlook_begin(struct core *c, struct plan *p)
{
	plan_options(c, p);
	plan_clear(p);
	p->in_order = !sched_has_backfill(c);
	c->placer->blocked = NULL;
	c->placer->usable_valid = false;
	c->placer->extra_counts = false;
	placer_reset(c);
	fit_prepare(c);
	plan_renew(c, p);
}

/* What is planned; the first of an array's tasks stands for it. */
static void outlook_note(struct core *c, struct plan *p, const struct sched_ops *ops,
			 struct job *j, const struct sched_key *key, const struct placement *pl,
			 int64_t start, int64_t limit_sec)
{
	char *nodes = ops->planned ? placement_nodes(c, pl) : NULL;

	plan_promise(c, p, j, key, pl, start, limit_sec);
	if (p->prof.expected)
		foresee_note(&c->sched->outlook->foresight, c, j, start);
	if (ops->planned)
		ops->planned(c, j, start, nodes);
	free(nodes);
}

/* The earliest start in any QOS of the job. */
static enum err plan_any_qos(struct core *c, struct plan *p, const struct job *j, struct part *const *part, uint32_t parts,
			     bool must, struct plan_answer *out)
{
	enum err e = plan_job(c, p, j, part, parts, true, must, out);

	return plan_in_other_qos(c, p, j, part, parts, true, out) ? E_OK : e;
}

/* False: no time is known. */
static bool outlook_job(struct core *c, struct plan *p, const struct sched_ops *ops,
			struct sched_entry *e, bool must)
{
	struct part_queue *q = e->group->queue;
	struct plan_answer a;
	struct het h;
	struct ask k = {.het = &h, .must = must};
	int64_t start = c->now;

	arena_reset(&p->place);
	if (!sched_is_het(e->job)) {
		if (job_may_start_in_any(c, e->job, q->part, q->part_count, true) ||
		    plan_any_qos(c, p, e->job, q->part, q->part_count, must, &a))
			return false;
		outlook_note(c, p, ops, e->job, &e->tree.key, &a.place, a.start, a.limit_sec);
		return true;
	}
	het_gather(c, e->job, &p->place, &h);
	if (!plan_het(c, p, &h, 0, true) && plan_earliest_of(c, p, &k, &start))
		return false;
	for (uint32_t i = 0; i < h.count; i++)
		outlook_note(c, p, ops, h.job[i], &e->tree.key, &h.pl[i], start,
			     plan_length_sec(c, p, h.job[i], h.pl[i].part));
	return true;
}

/* The other tasks of an array take their time, too. */
static void outlook_tasks(struct core *c, struct plan *p, struct sched_entry *e, uint64_t work_most)
{
	const struct job_array *a = e->job->array;
	uint32_t n = a ? a->left : 1, running = e->job->ties->tasks_running;
	struct part_queue *q = e->group->queue;
	struct plan_answer at;

	if (a && a->max_running && a->max_running < n + running)
		n = a->max_running > running ? a->max_running - running : 0;
	p->preempts = false;
	for (uint32_t i = 1; i < n && i < ARRAY_TASKS && c->placer->work < work_most; i++) {
		arena_reset(&p->place);
		if (plan_any_qos(c, p, e->job, q->part, q->part_count, true, &at))
			return;
		plan_promise(c, p, e->job, &e->tree.key, &at.place, at.start, at.limit_sec);
	}
}

/* ---- with run times as they are ---------------------------------------- */

struct turn {
	struct sched_entry *entry;
	bool first;                     /* of its partitions: backfill promises it its start */
	uint32_t tier, priority, place;
	int64_t length_sec;
};

static int turn_cmp(const void *a, const void *b)
{
	const struct turn *x = a, *y = b;

	if (x->first != y->first)
		return x->first ? -1 : 1;
	if (x->tier != y->tier)
		return x->tier > y->tier ? -1 : 1;
	if (x->priority != y->priority)
		return x->priority > y->priority ? -1 : 1;
	if (x->length_sec != y->length_sec)
		return x->length_sec < y->length_sec ? -1 : 1;
	return x->place < y->place ? -1 : 1;
}

/* As backfill.c puts those in order who are promised nothing. */
static struct turn turn_of(const struct core *c, struct sched_entry *e, uint32_t place)
{
	const char *order = conf_sub_text(c->conf, CONF_SUB(schedulerparameters, bf_order));
	struct part_queue *q = e->group->queue;
	int64_t limit = plan_limit_sec(c, e->job, q->part_count ? q->part[0] : NULL);
	struct turn t = { .entry = e, .tier = e->tree.key.tier, .place = place };

	if (order && strcasecmp(order, "priority") == 0)
		return t;
	if (!order && (sched_is_multifactor(c) || e->job->direct_prio))
		t.priority = e->tree.key.priority;
	t.length_sec = order && strcasecmp(order, "limit") == 0 ? limit :
		foresee_length(c, e->job, limit);
	return t;
}

static bool turn_is_first(struct bitset *seen, const struct part_queue *q)
{
	bool first = false;

	for (uint32_t i = 0; i < q->part_count; i++) {
		first |= !bitset_test(seen, q->part[i]->index);
		bitset_set(seen, q->part[i]->index);
	}
	return first;
}

static void outlook_probable(struct core *c, struct plan *p, const struct sched_ops *ops)
{
	struct turn *turn = mem_alloc(PROBABLE_JOBS * sizeof(*turn));
	struct bitset *seen = bitset_new(c->part_count + 1);
	uint64_t work = c->placer->work;
	struct sched_entry *e;
	struct walk w = {0};
	uint32_t n = 0;

	while (n < PROBABLE_JOBS && (e = walk_next(c->sched, &w)) != NULL) {
		w.last = e->tree.key;
		w.last_set = true;
		walk_ahead(&w, e->group);
		turn[n] = turn_of(c, e, n);
		turn[n++].first = turn_is_first(seen, e->group->queue);
	}
	qsort(turn, n, sizeof(*turn), turn_cmp);
	for (uint32_t i = 0; i < n && c->placer->work - work < OUTLOOK_WORK; i++) {
		p->preempts = turn[i].first;
		if (outlook_job(c, p, ops, turn[i].entry, true))
			outlook_tasks(c, p, turn[i].entry, work + OUTLOOK_WORK);
	}
	bitset_free(seen);
	free(turn);
}

static void outlook_by_limits(struct core *c, struct plan *p, const struct sched_ops *ops)
{
	struct sched_entry *e;
	struct walk w = {0};
	uint64_t work = c->placer->work;

	for (uint32_t n = 0; n < OUTLOOK_JOBS && c->placer->work - work < OUTLOOK_WORK_MOST && (e = walk_next(c->sched, &w)) != NULL; n++) {
		w.last = e->tree.key;
		w.last_set = true;
		p->preempts = !n;
		if (!outlook_job(c, p, ops, e, !p->count)) {
			walk_drop(&w, e->group);
			continue;
		}
		walk_ahead(&w, e->group);
		outlook_tasks(c, p, e, work + OUTLOOK_WORK);
	}
}

static int id_cmp(const void *a, const void *b)
{
	return (*(const uint32_t *)a > *(const uint32_t *)b) - (*(const uint32_t *)a < *(const uint32_t *)b);
}

/* Who was told a start, and is now in the plan of neither the outlook nor backfill, has none. */
static void outlook_take_back(struct core *c, struct outlook *o, const struct sched_ops *ops)
{
	const struct plan *promised = c->sched->bf ? &c->sched->bf->plan : NULL;
	uint32_t *id = mem_alloc((o->plan.count + (promised ? promised->count : 0) + 1) * sizeof(*id)), n = 0;

	for (const struct promise *m = o->plan.promises; m; m = m->next)
		id[n++] = m->job_id;
	for (const struct promise *m = promised ? promised->promises : NULL; m; m = m->next)
		id[n++] = m->job_id;
	qsort(id, n, sizeof(*id), id_cmp);
	for (uint32_t i = 0; i < o->told_count; i++) {
		struct job *j = bsearch(&o->told[i], id, n, sizeof(*id), id_cmp) ? NULL : job_find(c, o->told[i]);

		if (j && job_is_pending(j) && job_str(j, JS_SCHED_NODES))
			ops->planned(c, j, 0, NULL);
	}
	free(o->told);
	o->told = id;
	o->told_count = n;
}

bool sched_outlook(struct core *c, const struct sched_ops *ops)
{
	struct sched *s = c->sched;
	struct outlook *o = outlook_get(s);
	uint64_t work = c->placer->work;

	sched_follow(c);
	if (!s->outlook_old || (!s->ready && !o->told_count) || c->now_usec < o->due_usec)
		return false;
	s->outlook_old = false;
	o->plan.prof.expected = foresee_wanted(c);
	outlook_begin(c, &o->plan);
	if (o->plan.prof.expected)
		outlook_probable(c, &o->plan, ops);
	else
		outlook_by_limits(c, &o->plan, ops);
	if (ops->planned)
		outlook_take_back(c, o, ops);
	/* at most a tenth of the time: a microsecond is about ten nodes looked at */
	o->due_usec = c->now_usec + (int64_t)(c->placer->work - work);
	return true;
}

void sched_forecast_note(struct core *c)
{
	static const struct sched_ops silent;
	struct outlook *o = c->sched->outlook;

	if (!foresee_wanted(c)) {
		if (o && o->foresight) {
			foresee_free(o->foresight);
			o->foresight = NULL;
		}
		return;
	}
	o = outlook_get(c->sched);
	if (c->now < o->noted_at + NOTED_SEC && c->now >= o->noted_at)
		return;
	o->noted_at = c->now;
	if (sched_outlook(c, &silent))
		c->sched->outlook_old = true;   /* nobody was told */
}

bool sched_forecast(const struct core *c, const struct job *j, struct forecast *out)
{
	const struct outlook *o = c->sched ? c->sched->outlook : NULL;

	return o && o->foresight && job_is_pending(j) && foresee_job(o->foresight, c, j, out);
}

struct forecast_score sched_forecast_score(const struct core *c)
{
	return foresee_score(c->sched && c->sched->outlook ? c->sched->outlook->foresight : NULL);
}

void sched_forecast_left(struct core *c, const struct job *j)
{
	if (c->sched->outlook)
		foresee_left(c->sched->outlook->foresight, c, j);
}

struct sched_past sched_past_take(struct core *c)
{
	struct sched *s = c->sched;
	struct sched_past past = { s->history, s->outlook ? s->outlook->foresight : NULL };

	s->history = NULL;
	if (s->outlook)
		s->outlook->foresight = NULL;
	return past;
}

void sched_past_give(struct core *c, struct sched_past past)
{
	c->sched->history = past.history;
	if (past.foresight)
		outlook_get(c->sched)->foresight = past.foresight;
}

/* ---- one job ----------------------------------------------------------- */
/* What is foreseen for those ahead of it. */
static void plan_copy_ahead(struct core *c, struct plan *to, const struct plan *from,
			    const struct job *j)
{
	struct sched_key key = sched_job_key(c, j);

	for (const struct promise *p = from->promises; p; p = p->next) {
		size_t size = sizeof(*p) + p->node_count * sizeof(struct promise_node);
		struct promise *copy;

		if (p->job_id == j->id || sched_key_compare(&p->key, &key) > 0)
			continue;
		copy = memcpy(arena_alloc(&to->mem, size), p, size);
		copy->next = NULL;
		*to->end = copy;
		to->end = &copy->next;
		to->count++;
		profile_add(c, &to->prof, copy);
	}
}

enum err sched_estimate(struct core *c, const struct job *j, bool with_queue,
			struct arena *mem, int64_t *start, struct placement *out)
{
	static const struct sched_ops silent;
	struct part *part[JOB_PARTS_MAX];
	uint32_t parts = job_parts_if_sent(c, j, part, JOB_PARTS_MAX);
	struct plan own = {0};
	struct plan_answer a;
	enum err result;

	sched_follow(c);
	if (with_queue && sched_outlook(c, &silent))
		c->sched->outlook_old = true;   /* nobody was told */
	own.prof.expected = foresee_wanted(c);
	outlook_begin(c, &own);
	own.resolution_sec = 1;
	plan_renew(c, &own);
	own.prof.returns = NULL;        /* as in stock, --test-only does not count on nodes that reboot */
	own.not_before = licenses_free_at(c, j);
	if (j->rare->begin_time > own.not_before)
		own.not_before = j->rare->begin_time;
	if (with_queue)
		plan_copy_ahead(c, &own, &outlook_get(c->sched)->plan, j);
	/* When a limit lets it through nobody knows, and it is no reason to refuse the job. */
	c->placer->limits_aside = true;
	result = plan_any_qos(c, &own, j, part, parts, true, &a);
	if (result != E_OK) {
		c->placer->part_aside = true;
		result = plan_job(c, &own, j, part, parts, true, true, &a);
		c->placer->part_aside = false;
	}
	c->placer->limits_aside = false;
	if (result == E_OK) {
		*start = a.start;
		placement_copy(c, mem, &a.place, out);
	}
	for (uint32_t i = 0; i < parts && result == E_NODES_BUSY; i++) {
		struct requirements r;
		enum err e = request_build(c, j, part[i], &r, NULL);

		result = e ? e : E_NODES_BUSY;
	}
	plan_fini(&own);
	return result;
}
