/* SPDX-License-Identifier: Apache-2.0
 *
 * Reservations: when they hold which nodes, who may use them, and what
 * happens as they begin and end.  Requests about them are in resv_rpc.c. */
#include <stdlib.h>

#include "slurmctld/core/resv/resv_i.h"

#define YEAR_SEC (365 * 86400)
#define LOOK_SEC 5              /* how often an idle or ended one is looked at */
#define SAFETY 800              /* occurrences compared at most */

/* ---- time -------------------------------------------------------------- */

/* What repeats stays at its hour when the site changes its time zone.  Earlier versions also stored the next repetition
 * with the offset of before a change of the clocks. */
void resv_follow_clock(struct core *c)
{
	for (struct resv *r = c->resv_first; r; r = r->next) {
		int32_t by = resv_utc_offset(c, r->start) - r->utc_offset;

		if (!by || !(r->flags & RESV_REPEATS) || r->flags & RESV_HOURLY || resv_is_active(c, r))
			continue;
		r->start -= by;
		r->end -= by;
		r->utc_offset = resv_utc_offset(c, r->start);
		c->resv_at = c->now;
		resv_dirty(c, r);
	}
}

/* ---- who --------------------------------------------------------------- */

/* ---- the scheduler's question ------------------------------------------ */

/* ---- beginning and ending ---------------------------------------------- */

void resv_mark_nodes(struct core *c)
{
	struct bitset *maintained = bitset_new(c->node_count);
	uint32_t *id = mem_zalloc((c->node_count + 1) * sizeof(*id));

	for (const struct resv *r = c->resv_first; r; r = r->next) {
		if (!r->nodes || !resv_is_active(c, r))
			continue;
		bitset_foreach(i, r->nodes) {
			id[i] = r->id;
			if (r->flags & RESV_MAINT)
				bitset_set(maintained, i);
		}
	}
	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];
		uint32_t all = NODE_STATE_RES | NODE_STATE_MAINT;
		uint32_t want = bitset_test(maintained, i) ? all : id[i] ? NODE_STATE_RES : 0;

		if (n && (n->state & all) != want)
			node_move(c, n, (n->state & ~all) | want);
		if (n && n->resv_id != id[i]) {         /* its name is shown */
			n->resv_id = id[i];
			node_touch(c, n);
		}
	}
	free(id);
	bitset_free(maintained);
}

static void name_drop(struct job *j, const char *name)
{
	const char *list = job_str(j, JS_RESERVATION);
	char rest[4096] = "";
	size_t n = 0;

	for (const char *p = list; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, ",");

		if ((len == strlen(name) && strncmp(p, name, len) == 0) ||
		    n + len + 2 > sizeof(rest))
			continue;
		n += (size_t)snprintf(rest + n, sizeof(rest) - n, "%s%.*s", n ? "," : "",
				      (int)len, p);
	}
	job_str_set(j, JS_RESERVATION, *rest ? rest : NULL);
}

/* Its jobs go without it; those that wait are held. */
static void jobs_leave(struct core *c, const struct resv *r)
{
	for (struct job *j = c->job_first; j; j = j->next) {
		char text[320];

		if (!resv_listed(job_str(j, JS_RESERVATION), r->name))
			continue;
		name_drop(j, r->name);
		if (job_is_pending(j) && !job_str(j, JS_RESERVATION) && (j->priority || j->reason == WAIT_HELD_USER) &&
		    !(r->flags & RESV_NO_HOLD_JOBS)) {
			snprintf(text, sizeof(text), "Reservation %s was deleted", r->name);
			job_move(c, j, j->state | JOB_RESV_DEL_HOLD);
			job_reason(c, j, WAIT_RESV_DELETED, text);
			j->priority = 0;
		}
		job_dirty(c, j);
		if (j->listed)
			sched_job_changed(c, j);
	}
}

void resv_remove(struct core *c, struct resv *r)
{
	struct resv **at = &c->resv_first;

	jobs_leave(c, r);
	while (*at != r)
		at = &(*at)->next;
	*at = r->next;
	core_row_gone(c, TAB_RESV, r->id);
	resv_record_end(c, r);
	resv_free(r);
	c->last_resv_update = c->now;
}

/* Counts the reservation's running and waiting jobs.  A running job that has named several counts where it runs. */
static void resv_count_jobs(const struct core *c, const struct resv *r, uint32_t *run, uint32_t *wait)
{
	*run = *wait = 0;
	for (const struct job *j = c->job_first; j; j = j->next) {
		if (job_is_finished(j) || !resv_listed(job_str(j, JS_RESERVATION), r->name))
			continue;
		if (job_is_pending(j))
			(*wait)++;
		else
			*run += resv_listed(resv_name_at(c, j), r->name);
	}
}

static void resv_script(const struct core *c, const struct resv *r, bool prolog, struct effects *out)
{
	const char *program = prolog ? c->conf->resvprolog : c->conf->resvepilog, **argv;
	struct effect *e;

	if (!program || !*program)
		return;
	argv = arena_zalloc(&out->mem, 3 * sizeof(*argv));
	argv[0] = arena_strdup(&out->mem, program);
	argv[1] = arena_strdup(&out->mem, r->name);
	e = effects_add(out, EFF_RUN);
	e->argv = argv;
	e->timeout_sec = prep_timeout_sec(c, prolog);
}

/* The next time; a repetition is a reservation of its own to accounting. */
void resv_advance(struct core *c, struct resv *r)
{
	core_row_gone(c, TAB_RESV, r->id);
	resv_record_end(c, r);
	resv_next_times(c, r->flags, &r->start, &r->end);
	r->utc_offset = resv_utc_offset(c, r->start);
	r->id = c->next_resv_id++;
	r->idle_since = 0;
	resv_dirty(c, r);
}

/* A reservation begins or ends: the jobs that wait for it are shown anew.  The accounts hear only of a beginning. */
static void waiters_follow(struct core *c, const struct resv *r, bool begins)
{
	for (struct job *j = c->job_first; j; j = j->next)
		if (job_is_pending(j) && resv_listed(job_str(j, JS_RESERVATION), r->name))
			(begins ? job_dirty : job_touch)(c, j);
}

static enum resv_phase phase_now(const struct core *c, const struct resv *r)
{
	return resv_is_active(c, r) ? PHASE_BEGUN : resv_start(c, r) > c->now ? PHASE_AHEAD : PHASE_OVER;
}

/* Run the programs that lie between a reservation's phase and this one: both, when all of its time went by unseen. */
static void phase_enter(struct core *c, struct resv *r, enum resv_phase phase, struct effects *out)
{
	if (phase == r->phase)
		return;
	if (r->phase != PHASE_BEGUN && phase != PHASE_AHEAD)
		resv_script(c, r, true, out);
	if (r->phase == PHASE_BEGUN || phase == PHASE_OVER)
		resv_script(c, r, false, out);
	r->phase = phase;
	waiters_follow(c, r, phase == PHASE_BEGUN);
	resv_dirty(c, r);
}

/* Nobody used it for a while.  True: removed. */
static bool resv_purged(struct core *c, struct resv *r, struct effects *out)
{
	uint32_t run, wait;

	if (!(r->flags & RESV_PURGE_COMP) || !resv_is_active(c, r))
		return false;
	resv_count_jobs(c, r, &run, &wait);
	if ((run || wait) == (r->idle_since != 0)) {
		r->idle_since = run || wait ? 0 : c->now;
		resv_dirty(c, r);
	}
	if (!r->idle_since || c->now - r->idle_since < r->purge_comp_time)
		return false;
	effect_log(out, 3, "Reservation %s has no more jobs for %u seconds, ending it", r->name,
		   r->purge_comp_time);
	phase_enter(c, r, PHASE_OVER, out);
	if (r->flags & RESV_REPEATS) {
		resv_advance(c, r);
		r->phase = PHASE_AHEAD;
		return false;
	}
	resv_remove(c, r);
	return true;
}

static void look_at(struct core *c, struct resv *r, struct effects *out)
{
	uint32_t run, wait;

	phase_enter(c, r, phase_now(c, r), out);
	if (resv_purged(c, r, out) || resv_end(c, r) > c->now)
		return;
	if (r->flags & RESV_REPEATS) {
		for (int i = 0; i < SAFETY && r->end <= c->now; i++)
			resv_advance(c, r);
		phase_enter(c, r, phase_now(c, r), out);
		return;
	}
	resv_count_jobs(c, r, &run, &wait);
	if (run && !(r->flags & RESV_FLEX))
		return;
	effect_log(out, 4, "Purging vestigial reservation %s", r->name);
	resv_remove(c, r);
}

int64_t resv_due(const struct core *c)
{
	return c->resv_first ? c->resv_at : NEVER;
}

void resv_run(struct core *c, struct effects *out)
{
	struct resv *next;

	for (struct resv *r = c->resv_first; r; r = next) {
		next = r->next;
		look_at(c, r, out);
	}
	resv_mark_nodes(c);
	c->resv_at = resv_next_edge(c, c->now);
	for (const struct resv *r = c->resv_first; r; r = r->next)
		if ((r->end <= c->now || r->flags & RESV_PURGE_COMP) &&
		    c->resv_at > c->now + LOOK_SEC)
			c->resv_at = c->now + LOOK_SEC;
	sched_nodes_changed(c);
	c->wants_sched = true;
}

/* All nodes of the partition, or all there are, whichever these are now. */
static const struct bitset *all_of(const struct core *c, const struct resv *r,
				   struct bitset *scratch)
{
	const struct part *p = r->flags & RESV_PART_NODES && r->partition ?
		part_find(c, r->partition) : NULL;

	if (p)
		return p->nodes;
	if (!(r->flags & RESV_ALL_NODES))
		return NULL;
	bitset_clear_all(scratch);
	for (uint32_t i = 0; i < c->node_count; i++)
		if (c->node[i] && !c->node[i]->keep)
			bitset_set(scratch, i);
	return scratch;
}

void resv_follow_nodes(struct core *c)
{
	struct bitset *scratch = bitset_new(c->node_count);
	bool any = false;

	for (struct resv *r = c->resv_first; r; r = r->next) {
		const struct bitset *want = r->core_text ? NULL : all_of(c, r, scratch);

		if (!want || !r->nodes || bitset_equal(want, r->nodes))
			continue;
		bitset_copy(r->nodes, want);
		resv_nodes_named(r, c, &c->scratch);
		resv_dirty(c, r);
		any = true;
	}
	bitset_free(scratch);
	if (any)
		resv_mark_nodes(c);
}

void resv_ask_groups(const struct core *c, struct effects *out)
{
	for (const struct resv *r = c->resv_first; r; r = r->next)
		for (uint32_t i = 0; r->groups && i < r->name_count; i++) {
			struct effect *e = effects_add(out, EFF_GROUPS);

			e->resv_id = r->id;
			e->part = i;
		}
}

static bool follows_nodes(const struct resv *r)
{
	return r->flags & (RESV_PART_NODES | RESV_ALL_NODES) && !r->core_text;
}

/* Its partition or all its nodes are no more. */
static bool is_lost(const struct core *c, const struct resv *r)
{
	if (r->partition && !part_find(c, r->partition))
		return true;
	return r->node_text && !follows_nodes(r) && bitset_next(r->nodes, 0) == UINT32_MAX;
}

static void nodes_settle(struct core *c, struct resv *r)
{
	char *was = r->node_text;

	bitset_free(r->nodes);
	r->nodes = was || follows_nodes(r) ? bitset_new(c->node_count) : NULL;
	if (!was)
		return;
	nodes_parse(c, was, r->nodes, NULL);
	if (bitset_next(r->nodes, 0) == UINT32_MAX)
		return;
	r->node_text = NULL;
	resv_nodes_named(r, c, &c->scratch);
	if (!streq(was, r->node_text))
		resv_dirty(c, r);
	free(was);
}

void resv_settle(struct core *c)
{
	struct resv *next;

	for (struct resv *r = c->resv_first; r; r = next) {
		next = r->next;
		nodes_settle(c, r);
		resv_cores_settle(c, r);
		if (r->id >= c->next_resv_id)
			c->next_resv_id = r->id + 1;
		if (r->phase > PHASE_OVER)
			r->phase = phase_now(c, r);
		if (is_lost(c, r))
			resv_remove(c, r);
		else
			resv_number_devices(c, r);
	}
	resv_follow_nodes(c);
	resv_mark_nodes(c);
	c->resv_at = c->now;
}
