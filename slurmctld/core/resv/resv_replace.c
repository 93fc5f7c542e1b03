/* SPDX-License-Identifier: Apache-2.0
 *
 * Reservations of so many nodes get others for those that went down or away,
 * and with REPLACE for those that are in use, as soon as others are free. */
#include <stdlib.h>

#include "slurmctld/core/resv/resv_i.h"

static bool is_replaced(const struct resv *r, const struct core *c)
{
	return r->nodes && r->node_text && r->partition && resv_end(c, r) > c->now &&
		!(r->flags & (RESV_SPEC_NODES | RESV_STATIC | RESV_MAINT)) &&
		!(r->core_text && bitset_count(r->nodes) > 1);
}

/* Is the node fit for the reservation?  An unfit one must not replace another: the two would change places for ever. */
static bool may_stay(const struct resv *r, const struct node *n)
{
	return n && node_usable(n) && !(r->flags & RESV_REPLACE && n->run_jobs + n->comp_jobs);
}

/* Nodes that stay.  True: not all do. */
static bool some_go(const struct core *c, const struct resv *r, struct bitset *keep)
{
	const struct part *p = part_find(c, r->partition);
	bool go = false;

	bitset_foreach(i, r->nodes) {
		if (may_stay(r, c->node[i]) && (!p || bitset_test(p->nodes, i)))
			bitset_set(keep, i);
		else
			go = true;
	}
	return go && p;
}

/* The reservation's nodes, and those that would have to go again.  To be freed. */
static struct bitset *no_replacements(const struct change *k)
{
	struct bitset *set = bitset_dup(k->old->nodes);

	for (uint32_t i = 0; i < k->c->node_count; i++)
		if (!may_stay(k->r, k->c->node[i]))
			bitset_set(set, i);
	return set;
}

/* As many new nodes as there are, the rest stays as it was. */
static enum err other_nodes(struct change *k, const struct bitset *keep, const struct bitset *unfit)
{
	struct resv *r = k->r;
	uint32_t want = bitset_count(k->old->nodes) - bitset_count(keep), got, left;

	bitset_clear_all(r->nodes);
	resv_pick_more(k, keep, unfit, want);
	got = bitset_count(r->nodes);
	if (!got)
		return E_NODES_BUSY;
	left = want > got ? want - got : 0;
	bitset_foreach(i, k->old->nodes) {
		if (bitset_test(keep, i)) {
			bitset_set(r->nodes, i);
		} else if (left && k->c->node[i]) {
			bitset_set(r->nodes, i);
			left--;
		}
	}
	return E_OK;
}

/* So many cores, and the same gres, of another node. */
static enum err other_cores(struct change *k, const struct bitset *unfit)
{
	char *gres = resv_gres_text(k->c, resv_gres_of(k->old, bitset_next(k->old->nodes, 0)));
	uint32_t cpus;
	enum err rc;

	resv_count_cores(k->c, k->old, &k->core_cnt, &cpus);
	k->node_cnt = 1;
	k->gres = *gres ? gres : NULL;
	rc = k->core_cnt ? resv_pick_cores(k, NULL, unfit) : E_NODES_BUSY;
	free(gres);
	return rc;
}

static bool resv_replace_replace(struct core *c, struct resv *r, struct effects *out)
{
	struct err_text why = { "" };
	struct change k = { .c = c, .old = r, .node_cnt = NO_VAL, .core_cnt = NO_VAL,
			    .why = &why, .out = out };
	struct bitset *keep, *unfit;
	enum err rc;

	if (!is_replaced(r, c))
		return false;
	keep = bitset_new(c->node_count);
	if (!some_go(c, r, keep)) {
		bitset_free(keep);
		return false;
	}
	k.r = resv_copy(r);
	if (r->flags & RESV_REPLACE)    /* it is after idle nodes */
		k.r->flags &= ~RESV_IGN_JOBS;
	unfit = no_replacements(&k);
	rc = r->core_text ? other_cores(&k, unfit) : other_nodes(&k, keep, unfit);
	bitset_free(unfit);
	k.r->flags = r->flags;
	bitset_free(keep);
	if (rc != E_OK) {
		resv_free(k.r);
		return false;
	}
	resv_nodes_named(k.r, c, &out->mem);
	effect_log(out, 4, "reservation %s has nodes %s instead of %s", r->name, k.r->node_text,
		   r->node_text);
	resv_put_in_place(c, r, k.r);
	resv_dirty(c, k.r);
	return true;
}

void resv_replace_all(struct core *c, struct effects *out)
{
	bool any = false;
	struct resv *next;

	for (struct resv *r = c->resv_first; r; r = next) {
		next = r->next;
		resv_number_devices(c, r);
		any |= resv_replace_replace(c, r, out);
	}
	if (!any)
		return;
	resv_mark_nodes(c);
	sched_nodes_changed(c);
	c->wants_sched = true;
}
