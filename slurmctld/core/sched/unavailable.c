/* SPDX-License-Identifier: Apache-2.0
 *
 * Why a request that does not fit has to wait: for nodes that are down, for devices that are
 * away, or for its turn. */
#include <stdlib.h>

#include "conf/topo.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/resv.h"
#include "wire/base/strbuf.h"

static bool node_down(const struct node *n)
{
	uint32_t base = n->state & NODE_STATE_BASE;

	return base == NODE_STATE_DOWN || base == NODE_STATE_UNKNOWN || base == NODE_STATE_FUTURE ||
		(n->state & (NODE_STATE_DRAIN | NODE_STATE_FAIL | NODE_STATE_NO_RESPOND |
			     NODE_STATE_INVALID_REG | NODE_STATE_POWERING_DOWN));
}

/* Nodes that would be candidates were they not down.  Number of the others. */
static uint32_t down_nodes(struct core *c, const struct requirements *r, struct bitset *down)
{
	uint32_t up = bitset_count(r->cand);

	fit_prepare(c);
	bitset_copy(down, r->cand);
	bitset_and_not(down, c->placer->usable);        /* most nodes need no look */
	bitset_foreach(i, down) {
		if (node_down(c->node[i]))
			up--;
		else
			bitset_clear(down, i);
	}
	if (r->must)
		bitset_and(down, r->must);
	return up;
}

/* Nodes of the request on which devices that it needs are away for this reason; of the first
 * the type is noted in *type. */
static struct bitset *away_nodes(struct core *c, const struct requirements *r, enum gres_away why,
				 uint32_t *type)
{
	struct bitset *set = arena_zalloc(&c->placer->mem, bitset_sizeof(c->node_count));

	bitset_init(set, c->node_count);
	for (uint32_t t = 0; r->any_gres && t < c->gres_type_count; t++) {
		const struct gres_need *g = &r->gres[t];

		if (!g->node && !g->task && !g->socket && !g->job)
			continue;
		bitset_foreach(i, r->cand)
			for (uint32_t k = 0; k < c->gres_type_count; k++)
				if (c->node[i]->gres[k].away == why &&
				    (k == t || (gres_is_bare(c, t) && gres_same_name(c, k, t)))) {
					*type = bitset_next(set, 0) == UINT32_MAX ? k : *type;
					bitset_set(set, i);
				}
	}
	return set;
}

/* ", gres/qpu offline on q[1-2]: cryostat warm", for each reason that nodes of the set have. */
static void away_text(struct core *c, struct bitset *set, enum gres_away why, uint32_t type,
		      struct strbuf *text)
{
	struct bitset *same = arena_zalloc(&c->placer->mem, bitset_sizeof(c->node_count));

	bitset_init(same, c->node_count);
	for (uint32_t first; (first = bitset_next(set, 0)) != UINT32_MAX; bitset_and_not(set, same)) {
		char *reason = node_devices_word(c, c->node[first], type, "reason", &c->placer->mem);
		char *names;

		bitset_clear_all(same);
		bitset_foreach(i, set)
			if (streq(reason, node_devices_word(c, c->node[i], type, "reason",
							    &c->placer->mem)))
				bitset_set(same, i);
		names = node_set_text(c, same, true);
		strbuf_printf(text, ", gres/%s %s on %s%s%s", c->gres_name[type], gres_away_word(why),
			      names, reason ? ": " : "", reason ? reason : "");
		free(names);
	}
}

/* Its devices are offline or calibrating, and without those it could not run even on an idle
 * machine: WAIT_NODE_NOT_AVAIL, and where they are and why. */
static uint32_t devices_away(struct core *c, struct requirements *r, const struct bitset *down,
			     struct err_text *desc)
{
	struct strbuf text = {0};
	bool possible;

	if (!c->devices_away)
		return 0;
	for (int why = GRES_OFFLINE; why < GRES_AWAY_COUNT; why++) {
		uint32_t type = 0;
		struct bitset *set = away_nodes(c, r, (enum gres_away)why, &type);

		away_text(c, set, (enum gres_away)why, type, &text);
	}
	if (!text.len)
		return 0;
	possible = !fit_up_possible(c, r, down);        /* then they are not what is missing */
	c->placer->devices_stay_away = true;
	possible = possible || fit_up_possible(c, r, down);
	c->placer->devices_stay_away = false;
	if (!possible)
		err_set(desc, E_OK, "ReqNodeNotAvail%s", text.s);
	strbuf_fini(&text);
	return possible ? 0 : WAIT_NODE_NOT_AVAIL;
}

static const char *down_names(struct core *c, const struct bitset *down)
{
	struct down_texts *known = &c->sched->down_texts;
	struct down_text *k;

	for (k = known->v; k < known->v + DOWN_TEXTS; k++)
		if (k->nodes && k->node_gen == c->node_gen && k->nodes->bits == down->bits && bitset_equal(k->nodes, down))
			return k->text;
	k = &known->v[known->next++ % DOWN_TEXTS];
	bitset_free(k->nodes);
	free(k->text);
	*k = (struct down_text){ bitset_dup(down), node_set_text(c, down, true), c->node_gen };
	return k->text;
}

/* Nodes of the FUTURE are hidden elsewhere, so they are named only where no others are missing. */
static void leave_out_future(const struct core *c, struct bitset *down)
{
	bool others = false;

	bitset_foreach(i, down)
		others |= (c->node[i]->state & NODE_STATE_BASE) != NODE_STATE_FUTURE;
	bitset_foreach(i, down)
		if (others && (c->node[i]->state & NODE_STATE_BASE) == NODE_STATE_FUTURE)
			bitset_clear(down, i);
}

static uint32_t not_available(struct core *c, struct bitset *down, struct err_text *desc)
{
	leave_out_future(c, down);
	if (desc)
		err_set(desc, E_OK, "ReqNodeNotAvail, UnavailableNodes:%.*s", (int)sizeof(desc->text), down_names(c, down));
	return WAIT_NODE_NOT_AVAIL;
}

static bool part_awaits_reboot(const struct core *c, const struct part *p)
{
	if (!c->reboot_waiting && c->reboots_over)
		return false;
	bitset_foreach(i, p->nodes)
		if (node_resumes_after_reboot(c->node[i]))
			return true;
	return false;
}

/* Also those that the job excludes count: where they are enough, it holds nobody back. */
static bool part_has_enough_up(const struct core *c, const struct requirements *r)
{
	uint32_t up = 0;

	bitset_foreach(i, r->part->nodes)
		if (!node_down(c->node[i]) && ++up >= r->min_nodes)
			return true;
	return false;
}

/* In words that stock has for jobs whose turn it is. */
static uint32_t too_few_nodes(const struct core *c, const struct requirements *r, struct err_text *desc)
{
	err_set(desc, E_OK, "Nodes required for job are DOWN, DRAINED%s or reserved for jobs in higher priority partitions",
		part_awaits_reboot(c, r->part) ? ", REBOOTING" : "");
	return WAIT_RESOURCES;
}

/* The nodes are there, and kept for others.  Stock never blames nodes for that where the job is heterogeneous. */
static uint32_t nodes_are_kept(const struct core *c, const struct requirements *r, struct err_text *desc)
{
	return r->job->rare->het_job_id ? WAIT_RESOURCES : too_few_nodes(c, r, desc);
}

/* Are so many nodes of the partition kept that too few are left?  own: also for this job. */
static bool kept_by_others(struct core *c, const struct requirements *r, bool own)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t parts = job_parts(c, r->job, part, JOB_PARTS_MAX), before = 0, left = 0;
	struct bitset *open;

	for (uint32_t i = 0; own && i < parts && part[i] != r->part; i++)
		if (!job_may_start(c, r->job, part[i]))
			part[before++] = part[i];
	if (!c->placer->blocked && !before)
		return false;
	open = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));
	bitset_init(open, c->node_count);
	bitset_copy(open, r->part->nodes);
	if (c->placer->blocked)         /* for somebody who is first in another partition */
		bitset_and_not(open, c->placer->blocked);
	for (uint32_t i = 0; i < before; i++)   /* for this job itself, where it was refused */
		bitset_and_not(open, part[i]->nodes);
	bitset_foreach(i, open) {
		left += !node_down(c->node[i]);
		if (left >= r->min_nodes)
			return false;
	}
	return true;
}

/* Does the job wait for nodes to get another Extra, or features that are still to come? */
static bool nodes_must_change(struct core *c, struct requirements *r)
{
	return (r->unmet && !fit_up_possible(c, r, r->unmet)) || (r->alt_count && features_may_come(c) && !fit_alone(c, r));
}

/* Required nodes that are down: by name.  Otherwise, could the job run were
 * all the nodes that are up empty?  If so it only waits for its turn.
 * first: it is its turn; then stock has other words when nodes are too few. */
uint32_t sched_unavailable(struct core *c, struct requirements *r, bool first,
			   struct err_text *desc, bool *by_device)
{
	struct bitset *down = arena_zalloc(&c->placer->mem, bitset_sizeof(c->node_count));
	uint32_t up, reason;

	bitset_init(down, c->node_count);
	if (desc)
		desc->text[0] = '\0';
	up = down_nodes(c, r, down);
	reason = devices_away(c, r, down, desc);
	if (!reason && nodes_must_change(c, r))
		reason = WAIT_CONSTRAINTS;
	*by_device = reason != 0;
	if (reason)
		return reason;
	if (bitset_next(down, 0) == UINT32_MAX)
		return 0;
	if (r->must)
		return not_available(c, down, desc);
	if (up < r->min_nodes)
		return first && !part_has_enough_up(c, r) ? too_few_nodes(c, r, desc) : not_available(c, down, desc);
	/* Nodes that would not help are not blamed, nor are those outside the job's reservation. */
	if (fit_up_possible(c, r, down) || !fit_alone(c, r))
		return 0;
	if (r->closed && job_str(r->job, JS_RESERVATION))
		bitset_and_not(down, r->closed);
	return bitset_next(down, 0) == UINT32_MAX ? 0 : not_available(c, down, desc);
}

bool sched_lacks_nodes_in(struct core *c, const struct job *j, struct part *p)
{
	struct requirements r;
	bool by_device;

	placer_reset(c);
	return request_build(c, j, p, &r, NULL) != E_OK || window_now(c, &r, NULL) || window_too_small(c, &r) ||
		sched_unavailable(c, &r, false, NULL, &by_device) == WAIT_NODE_NOT_AVAIL;
}

bool sched_lacks_nodes(struct core *c, const struct job *j)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t parts = job_parts(c, j, part, JOB_PARTS_MAX);

	for (uint32_t i = 0; i < parts; i++)
		if (!sched_lacks_nodes_in(c, j, part[i]))
			return false;
	return parts;
}

/* Would it have to wait though the cluster were empty?  A job that was held, or changed, since
 * it was submitted may. */
static bool never_fits(struct core *c, const struct requirements *r)
{
	bool reserved = job_str(r->job, JS_RESERVATION);        /* no answer is kept for such a job */
	uint32_t reason;

	if (r->job->rare->het_job_id || (!reserved && possible_known(c, r->job, r->part)) ||
	    (assoc_most_nodes(c, r->job, r->part, &reason) <= r->max_nodes && reason))
		return false;
	if (!fit_alone(c, r))
		return true;
	if (!reserved)
		possible_note(c, r->job, r->part);
	return false;
}

/* The request never fits.  Is that the job's fault?  One for a reservation or for several partitions is blamed if
 * no node is as it wants it. */
static bool is_to_blame(const struct core *c, const struct requirements *r)
{
	struct part *part[JOB_PARTS_MAX];

	if (job_str(r->job, JS_RESERVATION))
		return no_node_suits(c, r, NULL);
	if (job_parts(c, r->job, part, JOB_PARTS_MAX) == 1)
		return true;
	bitset_foreach(i, r->cand)
		if (!node_lacks(r->job, c->node[i]))
			return false;
	return true;
}

bool no_node_suits(const struct core *c, const struct requirements *r, const struct bitset *among)
{
	const struct bitset *nodes = among ? among : r->cand;

	bitset_foreach(i, nodes) {
		bool has_features = !r->alt_count;

		for (uint32_t a = 0; a < r->alt_count && !has_features; a++)
			has_features = bitset_test(r->alt[a], i);
		if (has_features && bitset_test(r->cand, i) && !node_lacks(r->job, c->node[i]))
			return false;
	}
	return true;
}

uint32_t fit_beyond_own(struct core *c, const struct requirements *r)
{
	const char *names = job_str(r->job, JS_RESERVATION);
	struct requirements alone = *r;
	uint32_t reason = 0;

	if (!names || features_may_come(c))
		return 0;
	alone.blocked_cores = NULL;
	alone.blocked_gres = NULL;
	for (const struct resv *v = c->resv_first; v; v = v->next) {
		if (!resv_listed(names, v->name) || !resv_leads_to(c, r->job, v, r->part))
			continue;
		alone.own = v;
		if (window_own_fits(c, &alone) || (r->must && !bitset_subset(r->must, v->nodes)))
			return 0;
		if (reason != WAIT_RESOURCES)
			reason = no_node_suits(c, r, v->nodes) ? FAIL_BAD_CONSTRAINTS : WAIT_RESOURCES;
	}
	return reason;
}

bool fit_is_hopeless(struct core *c, const struct requirements *r)
{
	return !features_may_come(c) && never_fits(c, r) && is_to_blame(c, r);
}

/* Does the job need nodes that are kept for another partition?  Without backfill nobody would use the others meanwhile. */
static bool only_on_kept(struct core *c, struct requirements *r)
{
	return c->placer->blocked && !sched_has_backfill(c) && !r->must && !fit_up_possible(c, r, c->placer->blocked) && fit_alone(c, r);
}

bool fit_without_network(struct core *c, struct requirements *r)
{
	struct placement pl;

	r->topo = NULL;
	r->max_switches = r->segment = 0;
	return fit_request(c, r, FIT_NOW, &c->placer->mem, &pl) == E_OK;
}

/* Enough nodes may be free, but in no one block, ring or torus. */
static uint32_t nodes_are_busy(struct core *c, const struct requirements *r, struct err_text *desc)
{
	struct requirements anywhere = *r;

	if (r->topo && r->topo->kind != CONF_TOPO_TREE && !r->must && fit_without_network(c, &anywhere)) {
		bool segments = r->topo->kind == CONF_TOPO_BLOCK && r->segment && r->segment < r->min_nodes;

		err_set(desc, E_OK, "%s", err_str(segments ? E_TOPO_SEGMENT_NO_FIT : E_TOPO_NO_FIT));
	}
	return WAIT_RESOURCES;
}

uint32_t fit_reason(struct core *c, struct requirements *r, struct err_text *desc, bool *passed)
{
	/* Nobody knows when a device or a node comes back: the others have work until then. */
	uint32_t reason = sched_unavailable(c, r, true, desc, passed);

	*passed |= reason == WAIT_NODE_NOT_AVAIL;
	if (reason)
		return reason;
	if (kept_by_others(c, r, false))
		return nodes_are_kept(c, r, desc);
	if (only_on_kept(c, r)) {
		*passed = true;
		err_set(desc, E_OK, "%s", NODES_KEPT_TEXT);
		return WAIT_NODE_NOT_AVAIL;
	}
	if (never_fits(c, r)) {
		*passed = true;         /* nor does anybody wait behind it */
		return is_to_blame(c, r) ? FAIL_BAD_CONSTRAINTS : WAIT_RESOURCES;
	}
	return kept_by_others(c, r, true) ? nodes_are_kept(c, r, desc) : nodes_are_busy(c, r, desc);
}
