/* SPDX-License-Identifier: Apache-2.0
 *
 * The scheduler seen from the core, and its main pass in priority order. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "wire/base/hostlist.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/foresee.h"
#include "slurmctld/core/sched/history.h"
#include "slurmctld/core/sched/other_qos.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/sched/sched_i.h"

struct sched *sched_new(struct core *c)
{
	struct sched *s = mem_zalloc(sizeof(*s));

	s->heap_seed = (uint32_t)c->rand_state | 1;
	s->preempt_at = s->paused_until = INT64_MAX;
	return s;
}

static void entry_free(struct sched_entry *e)
{
	e->job->queued = NULL;
	e->job->wait = NULL;
	free(e);
}

static void list_free(struct list_head *l)
{
	while (l->first) {
		struct sched_entry *e = l->first;

		l->first = e->next;
		entry_free(e);
	}
}

static void entries_free(struct tree_node *n)
{
	struct tree_node *right;

	for (; n; n = right) {
		right = n->right;
		entries_free(n->left);
		entry_free(entry_of(n));
	}
}

static void groups_free(struct tree_node *n)
{
	for (; n; n = n->right) {
		groups_free(n->left);
		entries_free(group_of(n)->jobs);
	}
}

void sched_free(struct core *c)
{
	struct sched *s = c->sched;

	if (!s)
		return;
	sched_follow(c);
	while (c->placer->holders) {
		struct sched_entry *e = entry_of_holder(c->placer->holders);

		holder_remove(c->placer, &e->holder);
		entry_free(e);
	}
	backfill_free(s);
	outlook_free(s);
	free(s->widths.id);
	for (uint32_t i = 0; i < DOWN_TEXTS; i++) {
		bitset_free(s->down_texts.v[i].nodes);
		free(s->down_texts.v[i].text);
	}
	preempt_free(s);
	license_claims_free(s);
	free(s->first);
	free(s->cleaning);
	free(s->covers);
	history_free(s->history);
	for (uint32_t i = 0; i < s->queue_count; i++)
		groups_free(s->queue[i]->groups);
	entries_free(s->timed);
	list_free(&s->aside);
	queue_fini(s);
	arena_fini(&s->out_mem);
	arena_fini(&s->part_tres_mem);
	free(s);
}

void sched_job_ran(struct core *c, const struct job *j)
{
	if (j->time_limit_min == INFINITE || j->time_limit_min == NO_VAL)
		return;
	history_add(&c->sched->history, j, c->now - j->start_time - j->run->tot_sus_sec,
		    (int64_t)j->time_limit_min * 60);
}

uint32_t sched_ready(const struct core *c)
{
	return c->sched->ready;
}

void sched_nodes_changed(struct core *c)
{
	c->node_gen++;
}

void sched_follow(struct core *c)
{
	struct sched *s = c->sched;
	struct job *j;

	if (!s)
		return;
	if (s->node_gen != c->node_gen) {
		s->node_gen = c->node_gen;
		placer_nodes_changed(c->placer);
		queue_resolve(c);
		queue_rank_again(c);
		backfill_dirty(s);
	}
	while ((j = c->sched_marks)) {
		c->sched_marks = j->sched_next;
		j->sched_marked = false;
		if (j->listed)
			sched_job_added(c, j);
		else
			sched_job_removed(c, j);
		if (j->removed)
			job_free(j);
	}
}

/* ---- the main pass ----------------------------------------------------- */
static void hold_back_unreserved(struct core *c, const struct part *p)
{
	struct bitset *set = bitset_dup(p->nodes);

	for (const struct resv *v = c->resv_first; v; v = v->next)
		if (v->nodes && !v->core_text && resv_is_active(c, v))
			bitset_and_not(set, v->nodes);
	bitset_or(c->placer->closed_nodes, set);
	bitset_free(set);
}

/* With FLEX or ANY_NODES a job of a reservation waits for nodes outside of it, too. */
static void hold_back_resvs(struct core *c, const struct job *j, struct part *const *part, uint32_t parts)
{
	for (struct resv_choice at = { .when = c->now }; resv_next_choice(c, j, &at);) {
		struct resv *v = at.own ? resv_find(c, at.own->name) : NULL;

		if (!v || !resv_admits(c, v, j, NULL))
			continue;
		if (v->held_in != c->sched->pass)
			v->held_by = j->id;
		v->held_in = c->sched->pass;
		for (uint32_t i = 0; v->flags & (RESV_FLEX | RESV_ANY_NODES) && i < parts; i++)
			hold_back_unreserved(c, part[i]);
	}
}

/* Who waits in a reservation holds back its other jobs, and those of none that might borrow its nodes.  The cores that it
 * leaves and the reservations that overlap it stay open.  Closes what j may not have so, and returns what was closed before. */
static const struct bitset *close_held_resvs(struct core *c, const struct job *j)
{
	const struct bitset *before = c->placer->blocked;
	const char *names = job_str(j, JS_RESERVATION);
	struct bitset *more = NULL;

	for (const struct resv *v = before ? c->resv_first : NULL; v; v = v->next) {
		if (!v->nodes || v->held_in != c->sched->pass || (names ? !resv_listed(names, v->name) : v->core_text != NULL))
			continue;
		if (!more) {
			more = arena_alloc(&c->sched->out_mem, bitset_sizeof(c->node_count));
			bitset_init(more, c->node_count);
			bitset_copy(more, before);
			c->placer->blocked = more;
		}
		bitset_or(more, v->nodes);
	}
	return before;
}

static bool magnet_draws_only_others(const struct core *c, const struct job *j)
{
	bool any = false;

	for (const struct resv *v = c->resv_first; v; v = v->next) {
		if (!(v->flags & RESV_MAGNETIC) || !v->nodes || !resv_is_active(c, v))
			continue;
		if (resv_draws(c, v, j, c->now, c->now + plan_limit_sec(c, j, j->part)))
			return false;
		any |= bitset_overlap(v->nodes, c->placer->open);
	}
	return any;
}

#define VAIN_LOOKS_MAX 16       /* groups of which a pass asks whether they wait for licenses in vain */
#define SPARED_MOST 100         /* jobs of a queue that leave those behind them one of its partitions, in one pass */

/* After a job that must wait no other of its partition may pass it here
 * (backfill knows when that does no harm), nor take its nodes from elsewhere.
 * A job that waits for nodes it named holds back only those. */
static void hold_back(struct core *c, struct part_queue *q, const struct job *j, bool by_node)
{
	bool magnets = !sched_has_backfill(c) && magnet_draws_only_others(c, j);        /* else backfill starts those */
	bool spared = false;

	if (!sched_holds_place(c, j))
		return;
	c->sched->bystanders.now.in_line = true;
	c->placer->blocked = c->placer->closed_nodes;
	if (by_node) {
		struct part *p = q->part_count ? q->part[0] : NULL;
		struct requirements r;

		if (p && request_build(c, j, p, &r, NULL) == E_OK && r.must)
			bitset_or(c->placer->closed_nodes, r.must);
		return;
	}
	if (job_str(j, JS_RESERVATION)) {
		hold_back_resvs(c, j, q->part, q->part_count);
		return;
	}
	for (uint32_t i = 0; i < q->part_count; i++) {
		struct part *p = q->part[i];

		if (q->part_count > 1 && (part_refuses(c, j, p) || (!sched_has_backfill(c) && p->shut_to == j->id) ||
					  sched_possible(c, j, p, NULL) != E_OK)) {
			spared |= !sched_has_backfill(c) && p->state_up & PARTITION_SCHED && bitset_overlap(p->nodes, c->placer->open);
			continue;
		}
		if (magnets)
			hold_back_unreserved(c, p);
		else
			bitset_or(c->placer->closed_nodes, p->nodes);
		if (p->held_in != c->sched->pass)
			p->held_by = j->id;
		p->held_in = c->sched->pass;
	}
	if (q->spared_in != c->sched->pass)
		q->spared = 0;
	q->spared_in = c->sched->pass;
	q->closed = !magnets && !(spared && ++q->spared <= SPARED_MOST);
}

/* Does a job of another queue wait ahead of j in the partition that was tried last, or one in each of its reservations? */
static bool is_behind(const struct core *c, const struct part_queue *q, const struct job *j)
{
	const struct part *p = q->part_count ? q->part[q->part_count - 1] : NULL;

	if (!job_str(j, JS_RESERVATION))
		return p && p->held_in == c->sched->pass && p->held_by != j->id;
	for (struct resv_choice at = { .when = c->now }; resv_next_choice(c, j, &at);)
		if (!at.own || at.own->held_in != c->sched->pass || at.own->held_by == j->id)
			return false;
	return true;
}

/* Do those behind have to wait as well?  For a job that its account or QOS may not have now
 * only with assoc_limit_stop, and not where it is the number of jobs that is too high. */
static bool must_hold_back(const struct core *c, const struct job *j, enum err err, const struct gate_ask *t)
{
	if (t->busy_in_resv && (job_str(j, JS_RESERVATION) || conf_sub_set(c->conf, CONF_SUB(schedulerparameters, bf_allow_magnetic_slot))))
		return true;
	if (err == E_ACCOUNTING_POLICY)
		return t->looked && assoc_is_limit(t->reason) &&
			conf_sub_set(c->conf, CONF_SUB(schedulerparameters, assoc_limit_stop));
	return err == E_NODES_BUSY || err == E_PORTS_BUSY;
}

/* A job that only fits a withheld partition must not hold back the nodes that it needs there. */
static bool possible_in_turn(struct core *c, const struct part_queue *q, const struct job *j)
{
	for (uint32_t i = 0; i < q->part_count; i++)
		if (sched_possible(c, j, q->part[i], NULL) == E_OK)
			return true;
	return false;
}

/* Components of a heterogeneous job hold back each its own partitions. */
static void hold_back_het(struct core *c, struct part_queue *q, const struct job *leader)
{
	struct part *part[JOB_PARTS_MAX];

	hold_back(c, q, leader, false);
	for (const struct job *k = leader->ties->het_next; k; k = k->ties->het_next) {
		uint32_t n = job_parts(c, k, part, JOB_PARTS_MAX);

		hold_back_resvs(c, k, part, n);
		for (uint32_t i = 0; i < n && !job_str(k, JS_RESERVATION); i++)
			if (n == 1 || !part_refuses(c, k, part[i]))
				bitset_or(c->placer->closed_nodes, part[i]->nodes);
	}
}

static bool others_are_in_the_way(enum err e, const struct gate_ask *t)
{
	return e != E_OK && (e == E_NODES_BUSY || t->busy || t->busy_in_resv || t->reason == WAIT_LICENSES);
}

void het_start(struct core *c, const struct sched_ops *ops, struct effects *out,
	       const struct het *h, bool backfill)
{
	/* The leader comes last: its PrologSlurmctld is told the nodes of all. */
	for (uint32_t n = 1; n <= h->count; n++) {
		uint32_t i = n % h->count;

		ops->start(c, h->job[i], &h->pl[i], backfill, out);
		sched_follow(c);
		fit_started(c, &h->pl[i]);
	}
}

struct main_het {
	struct gate_ask ask;            /* of the component that was last asked for */
	struct err_text desc;
	enum err err;
};

static bool main_het_try(struct core *c, struct job *j, struct placement *pl, void *arg)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t n = job_parts(c, j, part, JOB_PARTS_MAX);
	const struct bitset *blocked = close_held_resvs(c, j);
	struct main_het *m = arg;

	m->ask = (struct gate_ask){ .mem = &c->sched->out_mem, .place = pl, .desc = &m->desc };
	m->err = place_job(c, j, part, n, &m->ask);
	c->placer->blocked = blocked;
	return m->err == E_OK;
}

/* A barred component is tried first: m tells of that, whatever nodes the others lack. */
static bool main_het_place(struct core *c, struct het *h, struct main_het *m)
{
	for (uint32_t i = 0; i < h->count; i++)
		if (het_component_barred(c, h->job[i]) && !main_het_try(c, h->job[i], &h->pl[i], m) &&
		    !others_are_in_the_way(m->err, &m->ask)) {
			h->failed = i;
			return false;
		}
	return het_place(c, h, main_het_try, m);
}

static bool main_try_het(struct core *c, const struct sched_ops *ops, struct effects *out,
			 struct part_queue *q, struct job *j)
{
	struct main_het m;
	struct het h;
	const struct job *failed;
	bool started;

	het_gather(c, j, &c->sched->out_mem, &h);
	started = main_het_place(c, &h, &m);
	if (!started && others_are_in_the_way(m.err, &m.ask) && preempt_make_room(c, ops, out, q, j)) {
		c->placer->usable_valid = false;
		started = het_place(c, &h, main_het_try, &m);
	}
	if (started)
		het_start(c, ops, out, &h, false);
	failed = h.job[h.failed];
	arena_reset(&c->sched->out_mem);
	if (started || !group_of_job(j))
		return true;
	note_head(c, ops, j->queued, m.ask.reason, m.desc.text, false);
	if (m.err != E_PORTS_BUSY && must_hold_back(c, failed, m.err, &m.ask))
		hold_back_het(c, q, j);
	return false;
}

/* Nobody gives way to a job that could start in a partition where its turn is still to come.  Should it not get that
 * place, backfill makes room for it. */
static bool fits_in_later_turn(struct core *c, const struct part_queue *q, struct job *j)
{
	const struct bitset *blocked = c->placer->blocked;
	struct placement pl;
	struct gate_ask t = { .mem = &c->sched->out_mem, .place = &pl };
	bool fits;

	if (!queue_is_withheld(q) || !preempt_enabled(c) || !sched_has_backfill(c))
		return false;
	c->placer->blocked = NULL;
	fits = place_job(c, j, q->part + q->part_count, q->part_all - q->part_count, &t) == E_OK;
	c->placer->blocked = blocked;
	return fits;
}

/* Starts j in the partitions of q, if need be where others are suspended for it.  `as` is j, or j in another QOS. */
static enum err main_start(struct core *c, const struct sched_ops *ops, struct effects *out, const struct part_queue *q,
			   struct job *j, struct job *as, struct gate_ask *t)
{
	const struct bitset *blocked = close_held_resvs(c, as);
	struct placement pl;
	enum err err;

	t->mem = &c->sched->out_mem;
	t->place = &pl;
	err = place_by_its_list(c, as, q, t->mem, &pl) ? E_OK : place_job(c, as, q->part, q->part_count, t);
	if (others_are_in_the_way(err, t) && (!t->by_node || as != j || preempt_named_has_turn(c, q, j)) &&
	    !fits_in_later_turn(c, q, as) && preempt_make_room(c, ops, out, q, as)) {
		c->placer->usable_valid = false;
		err = place_job(c, as, q->part, q->part_count, t);
	}
	c->placer->blocked = blocked;
	if (err == E_OK) {
		pl.qos_id = as == j ? 0 : as->qos_id;
		ops->start(c, j, &pl, false, out);
		sched_follow(c);
		fit_started(c, &pl);
	}
	t->place = NULL;
	arena_reset(&c->sched->out_mem);
	return err;
}

/* Nodes are busy, and backfill has found that the job may not have them anyway: it waits for that limit.  It still holds
 * others back if a job has ended or started since, which may have changed that. */
static enum err heed_refusal(const struct core *c, const struct sched_group *g, enum err err, struct gate_ask *t)
{
	if (t->reason != WAIT_RESOURCES || !g->refused)
		return err;
	t->reason = g->refused;
	t->desc->text[0] = '\0';
	return g->refused_gen == c->placer->holders_gen ? E_ACCOUNTING_POLICY : err;
}

/* The group waits for licenses.  Its reason is another one if no node is as it wants them anyway, or if nodes that it names
 * are down.  Asked once until nodes change, and of a few groups in each pass: the question may look at all nodes. */
static uint32_t reason_beside_licenses(struct core *c, struct sched_group *g, struct err_text *desc)
{
	const struct job *j = group_head(g)->job;
	struct requirements r;
	uint32_t reason;
	bool by_device;

	if (group_lacks_nodes(c, g)) {
		err_set(desc, E_OK, "%s", g->desc ? g->desc : "");
		return WAIT_NODE_NOT_AVAIL;
	}
	if (g->fits_gen == c->sched->node_gen || g->queue->part_all != 1 || job_str(j, JS_RESERVATION) ||
	    c->sched->vain_looks++ >= VAIN_LOOKS_MAX)
		return WAIT_LICENSES;
	placer_reset(c);
	if (request_build(c, j, g->queue->part[0], &r, desc))
		return FAIL_BAD_CONSTRAINTS;
	reason = sched_unavailable(c, &r, true, desc, &by_device);
	if (reason == WAIT_NODE_NOT_AVAIL && r.must) {
		g->down_gen = c->sched->node_gen;
		return reason;
	}
	desc->text[0] = '\0';
	if (!reason && no_node_suits(c, &r, NULL) && fit_is_hopeless(c, &r))
		return FAIL_BAD_CONSTRAINTS;
	g->fits_gen = c->sched->node_gen;
	return WAIT_LICENSES;
}

/* Try the best job of a group.  True: it has left that, as a rule because it started. */
static bool main_try(struct core *c, const struct sched_ops *ops, struct effects *out,
		     struct sched_group *g)
{
	struct part_queue *q = g->queue;
	struct job *j = group_head(g)->job;
	struct err_text desc;
	struct gate_ask t = { .desc = &desc };
	enum err err;

	q->turns[q->turn].cursor = g->tree.key;
	q->turns[q->turn].cursor_set = true;
	if (sched_is_het(j))
		return !bystander_rests(c, ops, g, rooms_kept_for(c, j)) && main_try_het(c, ops, out, q, j);
	if (job_str(j, JS_QOS_LIST) && ops->choose_qos && ops->choose_qos(c, j)) {
		struct sched_key now = sched_job_key(c, j);

		q = group_of_job(j) ? group_of_job(j)->queue : q;
		for (struct queue_turn *k = q->turns; k < q->turns + q->turn_count; k++)
			k->cursor_set &= sched_key_compare(&now, &k->cursor) > 0;       /* else it comes before again */
		return true;
	}
	if (maintenance_passes_over(c, ops, g) || bystander_rests(c, ops, g, rooms_kept_for(c, j)))
		return false;
	err = main_start(c, ops, out, q, j, j, &t);
	if (err == E_OK || !group_of_job(j))
		return true;
	err = heed_refusal(c, group_of_job(j), err, &t);
	if (t.reason == WAIT_LICENSES)
		t.reason = reason_beside_licenses(c, group_of_job(j), &desc);
	if (t.reason == WAIT_RESOURCES && is_behind(c, q, j))
		note_head(c, ops, j->queued, WAIT_PRIORITY, NULL, false);
	else
		note_head(c, ops, j->queued, t.reason, desc.text, t.by_node);
	if (must_hold_back(c, j, err, &t) && (!queue_is_withheld(q) || possible_in_turn(c, q, j)))
		hold_back(c, q, j, t.by_node);
	return false;
}

/* Room that others made for somebody is closed to those who had no right to it. */
static bool main_try_open(struct core *c, const struct sched_ops *ops, struct effects *out,
			  struct sched_group *g)
{
	const struct bitset *blocked = c->placer->blocked, *shut;
	uint32_t id = group_head(g)->job->id;
	bool started;

	if (!c->sched->rooms)
		return main_try(c, ops, out, g);
	shut = rooms_shut(c, g->queue, group_head(g)->job, blocked);
	c->placer->blocked = shut;
	started = main_try(c, ops, out, g);
	if (c->placer->blocked == shut)
		c->placer->blocked = blocked;
	if (started)
		rooms_used(c, id);
	return started;
}

/* In the partitions where it is the job's turn. */
static bool main_try_turn(struct core *c, const struct sched_ops *ops, struct effects *out, struct sched_group *g)
{
	struct part_queue *q = g->queue;
	const struct job *j = group_head(g)->job;
	struct sched_key rival;
	bool left;

	if (q->part_all > 1 && queue_next(c, q, &rival))
		lists_withhold(c, group_head(g), q->turn, &rival);
	q->closed = false;
	left = main_try_open(c, ops, out, g);
	bystander_note(c, left ? NULL : j);
	if (!left && queue_is_withheld(q))
		queue_turn_due(q, q->part_count);
	q->part_count = q->part_all;
	if (q->closed)
		queue_turn_close(c->sched, q);
	return left;
}

/* Gives jobs those turns in further QOS that come before `next`.  True: one has started. */
static bool main_try_other_qos(struct core *c, const struct sched_ops *ops, struct effects *out, struct qos_turns *turns,
			       const struct sched_key *next)
{
	enum err err = E_NODES_BUSY;
	struct qos_visit v;

	while (err != E_OK && qos_visit_begin(c, turns, next, &v)) {
		const struct bitset *blocked = c->placer->blocked;
		struct gate_ask t = { 0 };

		c->placer->blocked = rooms_shut(c, &v.queue, &v.there, blocked);
		err = main_start(c, ops, out, &v.queue, v.job, &v.there, &t);
		c->placer->blocked = blocked;
		if (err == E_OK)
			rooms_used(c, v.there.id);
		else if (group_of_job(v.job) && must_hold_back(c, v.job, err, &t))
			hold_back(c, &v.queue, &v.there, t.by_node);
		qos_visit_end(&v);
	}
	return err == E_OK;
}

#define MAIN_WORK 1000000       /* nodes looked at in one slice, for the jobs that start */
#define WAIT_WORK 100           /* a slice gets so much more work for each job that waits: every slice asks those jobs again */

static void main_pass(struct core *c, const struct sched_ops *ops, struct effects *out)
{
	struct sched *s = c->sched;
	uint64_t work_most = c->placer->work + MAIN_WORK;
	struct sched_group *g;
	struct sched_key key;
	struct qos_turns turns;

	turns.count = 0;
	s->main_left = false;
	s->pass++;
	s->vain_looks = 0;
	queue_rewind(s);
	bitset_clear_all(c->placer->closed_nodes);
	c->placer->blocked = NULL;
	c->placer->extra_counts = false;
	c->placer->usable_valid = false;
	c->placer->switches_at = INT64_MAX;
	s->preempt_at = INT64_MAX;
	preempt_pass_begin(s);
	while (!bystanders_cut(c) && (g = queue_next(c, NULL, &key)) != NULL) {
		struct part_queue *q = g->queue;
		struct queue_turn before = q->turns[q->turn];
		bool waits;
		struct job *j = group_head(g)->job;
		uint32_t left = j->array ? j->array->left : 0;
		uint64_t work = c->placer->work;

		if (preempt_go_on(c, ops, out, j, key.tier & ~TIER_EXPEDITED))
			sched_follow(c);
		g = group_of_job(j);
		waits = g && !main_try_turn(c, ops, out, g);
		if (waits)
			work_most += c->placer->work - work + WAIT_WORK;
		if (waits && !q->turn && has_other_qos(j) && group_of_job(j))
			qos_turns_add(c, &turns, j);
		/* an array's record stays while tasks are left: it is next again */
		if (!waits && left > 1 && q->turns[q->turn].cursor_set)
			q->turns[q->turn] = before;
		/* a job that starts in another QOS holds nobody back any more: the pass begins anew */
		s->main_left = turns.count && main_try_other_qos(c, ops, out, &turns, queue_next(c, NULL, &key) ? &key : NULL);
		/* Thousands that start at once keep others waiting: the next slice goes
		 * on from the best job that is left. */
		s->main_left |= !waits && c->placer->work > work_most;
		if (s->main_left)
			return;
	}
	if (preempt_go_on(c, ops, out, NULL, 0))
		sched_follow(c);
}

/* Admins see which nodes are idle because somebody has their block to himself. */
static void tell_blocked(struct core *c, const struct sched_ops *ops)
{
	const struct bitset *shut = alone_shut(c);

	if (!ops->blocked_nodes || (!shut && !c->sched->blocked_told))
		return;
	ops->blocked_nodes(c, shut);
	c->sched->blocked_told = shut;
}

/* A pass may start what the one before could not, though nothing has happened: a round of backfill has its bounds,
 * and what it starts changes the next plan. */
static int64_t pass_period(const struct core *c)
{
	int64_t main = conf_sub_number(c->conf, CONF_SUB(schedulerparameters, sched_interval));
	int64_t fill = sched_backfill_interval(c);

	return main > 0 && (main < fill || !sched_has_backfill(c)) ? main : fill;
}

static bool pass_run(struct core *c, const struct sched_ops *ops, struct effects *out, bool slice)
{
	struct sched *s = c->sched;

	if (!slice) {
		backfill_dirty(s);
		s->again_at = c->now + pass_period(c);
	}
	if (!slice || s->main_left || s->bystanders.left) {
		queue_wake(c);
		bystanders_begin(c, slice);
		main_pass(c, ops, out);
		if (s->main_left)
			return true;
		bystanders_end(c);
		behind_tell(c, ops);
		s->notes_left = true;
		slice = false;
	}
	if (s->notes_left)
		s->notes_left = !note_unreached(c, ops);
	if (s->ready && sched_has_backfill(c))
		return backfill_pass(c, ops, out, slice) || s->notes_left;
	backfill_idle(c, ops);
	if (!sched_has_backfill(c))
		rooms_give_up(c);
	return s->notes_left;
}

/* With `replicate` no controller is the backup of another: each may lead for good. */
static bool starts_nothing(const struct core *c)
{
	return c->control_index && conf_sub_set(c->conf, CONF_SUB(schedulerparameters, no_backup_scheduling)) &&
		!conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, replicate));
}

bool sched_pass(struct core *c, const struct sched_ops *ops, struct effects *out, bool slice)
{
	bool more;

	sched_follow(c);
	if (starts_nothing(c))
		return false;
	stopped_take_back(c);
	fit_scratch(c);
	cleaning_keep_nodes(c);
	c->sched->in_pass = true;
	more = pass_run(c, ops, out, slice) || c->sched->bystanders.left;
	c->sched->in_pass = false;
	bitset_free(c->placer->paused);
	c->placer->paused = NULL;
	tell_blocked(c, ops);
	if (!more)
		sched_forecast_note(c);
	return more;
}

int64_t sched_next_time(const struct core *c)
{
	int64_t t = backfill_due(c->sched);

	struct tree_node *n = tree_node_first(c->sched->timed);

	if (starts_nothing(c))
		return INT64_MAX;
	if (c->placer->switches_at < t)
		t = c->placer->switches_at;
	if (c->sched->ready && c->sched->again_at < t)
		t = c->sched->again_at;
	if (c->sched->paused_until < t)
		t = c->sched->paused_until;
	if (c->sched->preempt_at < t)
		t = c->sched->preempt_at;
	return n && n->key.first < t ? n->key.first : t;
}
