/* SPDX-License-Identifier: Apache-2.0
 *
 * Which nodes a reservation gets: those named, or so many of a partition.
 * Cores of nodes are chosen in resv_cores.c. */
#include <stdlib.h>
#include <strings.h>

#include "slurmctld/core/place/node_view.h"
#include "slurmctld/core/resv/resv_i.h"
#include "wire/proto/resv.h"

/* ---- what is in the way ------------------------------------------------ */

static bool jobs_there(struct change *k, const struct bitset *nodes, int64_t start)
{
	for (const struct job *j = k->c->job_first; j; j = j->next) {
		if (!job_is_running(j) || !j->alloc || j->run->end_time <= start ||
		    !bitset_overlap(j->alloc->nodes, nodes))
			continue;
		if (!k->old || !streq(resv_name_at(k->c, j), k->old->name))
			return true;
	}
	return false;
}

/* A maintenance that is more than a week away keeps no repeating reservation from its nodes. */
static bool is_far_maintenance(const struct core *c, const struct resv *o, const struct resv *r)
{
	int64_t from = resv_start(c, r) > c->now ? resv_start(c, r) : c->now;

	return r->flags & RESV_REPEATS && (o->flags & (RESV_MAINT | RESV_REPEATS)) == RESV_MAINT &&
		resv_start(c, o) >= resv_end(c, r) && resv_start(c, o) - from > 7 * 24 * 3600;
}

bool resv_meets(const struct change *k, const struct resv *o)
{
	const struct resv *r = k->r;

	return o != k->old && o->nodes && !is_far_maintenance(k->c, o, r) &&
		resv_times_meet(k->c, resv_start(k->c, r), resv_end(k->c, r), r->flags,
				resv_start(k->c, o), resv_end(k->c, o), o->flags);
}

/* Whole nodes may be reserved over cores that are: the cores stay whose they
 * were.  A floating reservation never begins, so it takes no node from another. */
static enum err check_overlap(struct change *k)
{
	if (k->r->flags & (RESV_MAINT | RESV_OVERLAP | RESV_TIME_FLOAT) || !k->r->nodes)
		return E_OK;
	for (const struct resv *o = k->c->resv_first; o; o = o->next)
		if (!(o->flags & (RESV_MAINT | RESV_OVERLAP)) && !o->core_text &&
		    resv_meets(k, o) && bitset_overlap(o->nodes, k->r->nodes))
			return E_RESERVATION_OVERLAP;
	return E_OK;
}

void resv_nodes_named(struct resv *r, const struct core *c, struct arena *mem)
{
	const char **names = arena_alloc(mem, (c->node_count + 1) * sizeof(*names));
	uint32_t n = 0;

	free(r->node_text);
	r->node_text = NULL;
	if (!r->nodes)
		return;
	bitset_foreach(i, r->nodes)
		names[n++] = c->node[i]->name;
	r->node_text = n ? hostlist_compress_sorted(names, n) : NULL;
}

/* The partition the nodes are taken from when they are not named. */
enum err resv_pick_partition(struct change *k, const struct part **p)
{
	const char *first = k->r->allowed_parts;

	if (k->r->partition) {
		*p = part_find(k->c, k->r->partition);
		return *p ? E_OK : E_INVALID_PARTITION_NAME;
	}
	*p = k->c->default_part;
	if (first) {
		first += *first == '-';
		*p = part_find(k->c, arena_strndup(&k->out->mem, first, strcspn(first, ",")));
	}
	if (!*p)
		return E_DEFAULT_PARTITION_NOT_SET;
	node_set_str(&k->r->partition, (*p)->name);
	return E_OK;
}

/* ---- so many nodes ----------------------------------------------------- */

static struct bitset *mem_set(struct change *k, const struct bitset *from)
{
	struct bitset *b = arena_zalloc(&k->out->mem, bitset_sizeof(k->c->node_count));

	bitset_init(b, k->c->node_count);
	if (from)
		bitset_copy(b, from);
	return b;
}

static void cores_taken(struct change *k, struct resv_try *t, uint32_t node,
			const struct bitset *from, uint32_t off)
{
	const struct node *n = k->c->node[node];
	struct bitset *b = t->taken[node];

	if (!b) {
		b = arena_zalloc(&k->out->mem, bitset_sizeof(n->cores));
		bitset_init(b, n->cores);
		t->taken[node] = b;
	}
	for (uint32_t i = 0; i < n->cores; i++)
		if (bitset_test(from, off + i))
			bitset_set(b, i);
}

/* parts: what has parts of a device leaves the others to reserve. */
static void gres_taken(struct change *k, struct resv_try *t, uint32_t node, const uint64_t *units,
		       const uint64_t *devs, bool parts)
{
	const struct node *n = k->c->node[node];

	if (!units)
		return;
	if (!t->gres[node])
		t->gres[node] = gres_kept_new(k->c, &k->out->mem);
	for (uint32_t i = 0; i < k->c->gres_type_count; i++) {
		if (!devs || !devs[i] || (parts && n->gres[i].shared))
			t->gres[node]->units[i] += units[i];
		else
			gres_close(k->c, i, devs[i], t->gres[node]->devs);
	}
}

static bool is_there_then(const struct job *j, int64_t start)
{
	return (job_is_running(j) || job_base(j) == JOB_SUSPENDED) && j->alloc &&
		j->run->end_time >= start;
}

static void without_jobs(struct change *k, struct resv_try *t, bool by_core)
{
	int64_t start = resv_start(k->c, k->r);

	for (const struct job *j = k->c->job_first; j; j = j->next) {
		if (!is_there_then(j, start))
			continue;
		if (!by_core) {
			bitset_and_not(t->nodes, j->alloc->nodes);
			continue;
		}
		for (uint32_t i = 0; i < j->alloc->node_count; i++) {
			const struct job_share *s = &j->alloc->share[i];

			cores_taken(k, t, s->node, j->alloc->cores, s->core_off);
			gres_taken(k, t, s->node, s->gres, s->devs, true);
		}
	}
}

static void without_resvs(struct change *k, struct resv_try *t, uint32_t n, bool by_core)
{
	/* A floating reservation never begins.  As in Slurm, a new one chooses its nodes without a look at the others. */
	if (!k->old && k->r->flags & RESV_TIME_FLOAT)
		return;
	for (const struct resv *o = k->c->resv_first; o; o = o->next) {
		if ((n == RESV_TRY_OVERLAP && o->flags & RESV_OVERLAP) || !resv_meets(k, o))
			continue;
		if (!o->core_text || (!by_core && n == RESV_TRY_EMPTY)) {
			bitset_and_not(t->nodes, o->nodes);
			continue;
		}
		if (!by_core)
			continue;
		bitset_foreach(i, o->nodes) {
			if (resv_cores_of(o, i) && !resv_shares_cores(k, o, i))
				cores_taken(k, t, i, resv_cores_of(o, i), 0);
			gres_taken(k, t, i, resv_gres_of(o, i), resv_devs_of(o, i), false);
		}
	}
}

/* Best first: nodes nothing is planned for; those with some cores reserved;
 * those of reservations that may be overlapped; with the flags for it any that
 * are up, then any. */
bool resv_try_make(struct change *k, const struct bitset *from, enum resv_try_kind n,
		   bool by_core, enum resv_spares spares, struct resv_try *t)
{
	uint64_t f = k->r->flags;

	if ((n == RESV_TRY_UP && !(f & (RESV_MAINT | RESV_OVERLAP))) ||
	    (n == RESV_TRY_ANY && !(f & RESV_MAINT)) || (n == RESV_TRY_EMPTY && by_core))
		return false;
	if ((spares == RESV_SPARES_CORES && !by_core) || (spares == RESV_SPARES_NOTHING && !(f & RESV_IGN_JOBS)))
		return false;
	t->nodes = mem_set(k, from);
	t->taken = by_core ? arena_zalloc(&k->out->mem, (k->c->node_count + 1) *
					  sizeof(*t->taken)) : NULL;
	t->gres = by_core ? arena_zalloc(&k->out->mem, (k->c->node_count + 1) *
					 sizeof(*t->gres)) : NULL;
	for (uint32_t i = 0; i < k->c->node_count; i++)
		if (!k->c->node[i] || (n != RESV_TRY_ANY && !node_usable(k->c->node[i])))
			bitset_clear(t->nodes, i);
	if (n < RESV_TRY_UP)
		without_resvs(k, t, n, by_core);
	if (spares != RESV_SPARES_NOTHING)
		without_jobs(k, t, spares == RESV_SPARES_CORES);
	return true;
}

enum err resv_features(struct change *k, struct feat_expr *f)
{
	memset(f, 0, sizeof(*f));
	if (!k->r->features)
		return E_OK;
	fit_scratch(k->c);
	arena_reset(&k->c->placer->mem);
	if (feature_parse(k->c, k->r->features, f, NULL) == E_OK)
		return E_OK;
	return f->unknown ? E_REQUESTED_NODE_CONFIG_UNAVAILABLE : E_INVALID_FEATURE;
}

/* Nodes that have the features, when these name no numbers of nodes. */
static void only_with_features(struct change *k, const struct feat_expr *f, struct bitset *set)
{
	struct bitset *any;

	if (!f->alt_count)
		return;
	any = mem_set(k, NULL);
	for (uint32_t i = 0; i < f->alt_count; i++)
		bitset_or(any, f->alt[i]);
	bitset_and(set, any);
}

bool resv_lacks_features(struct change *k, const struct feat_expr *f, const struct bitset *nodes, uint32_t want)
{
	struct bitset *with = mem_set(k, nodes);

	only_with_features(k, f, with);
	return k->r->features && bitset_count(with) < want;
}

/* A suspended job outlasts its end time: a reservation that begins at once takes nodes without one, if there are enough. */
static bool pick_beside_suspended(struct change *k, const struct part *p, const struct bitset *from, uint32_t want)
{
	struct bitset *rest = mem_set(k, from);

	if (resv_start(k->c, k->r) > k->c->now)
		return false;
	for (const struct job *j = k->c->job_first; j; j = j->next)
		if (job_base(j) == JOB_SUSPENDED && j->alloc)
			bitset_and_not(rest, j->alloc->nodes);
	return bitset_count(rest) < bitset_count(from) && bitset_count(rest) >= want && resv_pick_as_job(k, p, rest, want);
}

/* The nodes that a job would get.  With IGNORE_JOBS, or where no job fits, the first; those that are powered down last. */
static void resv_nodes_take(struct change *k, struct bitset *from, uint32_t *want)
{
	const struct core *c = k->c;
	const struct part *p = part_find(c, k->r->partition);
	struct bitset *to = k->r->nodes;

	bitset_and_not(from, to);
	if (!(k->r->flags & RESV_IGN_JOBS) && (pick_beside_suspended(k, p, from, *want) || resv_pick_as_job(k, p, from, *want)))
		*want = 0;
	for (int off = 0; off < 2; off++)
		bitset_foreach(i, from) {
			if (!*want)
				return;
			if (bitset_test(to, i) || (!off && c->node[i]->state & NODE_STATE_POWERED_DOWN))
				continue;
			bitset_set(to, i);
			(*want)--;
		}
}

/* So many of these; E_NODES_BUSY: some were not to be had. */
static enum err take_of(struct change *k, const struct bitset *from, uint32_t *want)
{
	struct resv_try t;

	for (enum resv_try_kind n = 0; n < RESV_TRIES && *want; n++)
		for (enum resv_spares spares = 0; spares < RESV_SPARES_COUNT && *want; spares++)
			if (resv_try_make(k, from, n, false, spares, &t))
				resv_nodes_take(k, t.nodes, want);
	return *want ? E_NODES_BUSY : E_OK;
}

/* "a*2&b*3": of each so many, with those that stay. */
static enum err take_needs(struct change *k, const struct feat_expr *f,
			   const struct bitset *from, const struct bitset *stay, uint32_t *want)
{
	struct feat_need *need = arena_alloc(&k->out->mem, f->need_count * sizeof(*need));
	enum err rc = E_OK;

	for (uint32_t i = 0; i < f->need_count; i++)    /* a placement takes the scratch space that f is in */
		need[i] = (struct feat_need){ mem_set(k, f->need[i].nodes), f->need[i].count };
	for (uint32_t i = 0; i < f->need_count; i++) {
		struct bitset *some = mem_set(k, stay);
		uint32_t n = need[i].count, has;

		bitset_and(some, need[i].nodes);
		has = bitset_count(some);
		n -= has < n ? has : n;
		if (stay && n > *want)
			n = *want;
		*want -= n < *want ? n : *want;
		bitset_copy(some, from);
		bitset_and(some, need[i].nodes);
		if (take_of(k, some, &n) != E_OK)
			rc = E_NODES_BUSY;
	}
	return rc;
}

enum err resv_pick_more(struct change *k, const struct bitset *stay, const struct bitset *left, uint32_t want)
{
	struct resv *r = k->r;
	const struct part *p = NULL;
	enum err rc = resv_pick_partition(k, &p);
	struct feat_expr f;
	struct bitset *set;

	if (rc != E_OK)
		return rc;
	if (!r->nodes)
		r->nodes = bitset_new(k->c->node_count);
	set = mem_set(k, p->nodes);
	bitset_and_not(set, left ? left : r->nodes);
	rc = resv_features(k, &f);
	if (rc != E_OK)
		return rc;
	if (f.need_count)
		rc = take_needs(k, &f, set, stay, &want);
	else if (resv_lacks_features(k, &f, set, left ? 1 : want))      /* a replacement takes as many as there are */
		rc = E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
	else
		only_with_features(k, &f, set);
	return rc == E_OK ? take_of(k, set, &want) : rc;
}

static void drop_some(struct change *k, uint32_t keep)
{
	struct resv *r = k->r;
	uint32_t n = bitset_count(r->nodes);

	for (uint32_t busy = 0; busy < 2; busy++)
		for (uint32_t i = 0; i < k->c->node_count && n > keep; i++) {
			uint32_t at = busy ? k->c->node_count - 1 - i : i;

			if (!bitset_test(r->nodes, at) ||
			    (!busy && k->c->node[at]->run_jobs + k->c->node[at]->comp_jobs))
				continue;
			bitset_clear(r->nodes, at);
			n--;
		}
}

static enum err resv_nodes_resize(struct change *k)
{
	uint32_t have = k->r->nodes ? bitset_count(k->r->nodes) : 0;

	if (k->old && !k->node_cnt && have && !(k->r->flags & RESV_ANY_NODES))
		return E_RESERVATION_INVALID;
	k->r->flags &= ~(RESV_PART_NODES | RESV_ALL_NODES);
	if (k->node_cnt > have)
		return resv_pick_more(k, have ? mem_set(k, k->r->nodes) : NULL, NULL, k->node_cnt - have);
	if (k->node_cnt < have)
		drop_some(k, k->node_cnt);
	return E_OK;
}

/* ---- named nodes ------------------------------------------------------- */

static void all_nodes(struct change *k, struct bitset *set)
{
	struct resv *r = k->r;
	const struct part *p = r->partition ? part_find(k->c, r->partition) : NULL;

	if (r->flags & RESV_PART_NODES && p) {
		bitset_copy(set, p->nodes);
		return;
	}
	r->flags = (r->flags & ~RESV_PART_NODES) | RESV_ALL_NODES;
	for (uint32_t i = 0; i < k->c->node_count; i++)
		if (k->c->node[i] && !k->c->node[i]->keep)
			bitset_set(set, i);
}

/* "+c4,-c[1-2]": signs begin parts; commas may be in brackets. */
static enum err more_and_fewer(struct change *k, const char *text, struct bitset *set)
{
	char *at = arena_strdup(&k->out->mem, text);
	enum err rc = E_OK;

	if (k->r->nodes)
		bitset_copy(set, k->r->nodes);
	while (*at && rc == E_OK) {
		char sign = *at++, *end = at;
		struct bitset *some = mem_set(k, NULL);

		while (*end && !(*end == ',' && (end[1] == '+' || end[1] == '-')))
			end++;
		if (*end)
			*end++ = '\0';
		rc = nodes_parse(k->c, at, some, NULL) == E_OK ? E_OK : E_INVALID_NODE_NAME;
		if (sign == '+')
			bitset_or(set, some);
		else
			bitset_and_not(set, some);
		at = end;
	}
	return rc;
}

/* "ALL", "c[1-3]", or "+c4,-c1" of an existing one. */
static enum err name_nodes(struct change *k, const char *text)
{
	struct resv *r = k->r;
	struct bitset *set = mem_set(k, NULL);
	enum err rc = E_OK;

	r->flags |= RESV_SPEC_NODES;
	if (strcasecmp(text, "ALL") == 0) {
		all_nodes(k, set);
	} else {
		r->flags &= ~(RESV_PART_NODES | RESV_ALL_NODES);
		if (k->old && (*text == '+' || *text == '-'))
			rc = more_and_fewer(k, text, set);
		else if (nodes_parse(k->c, text, set, NULL) != E_OK)
			rc = k->old ? E_RESERVATION_INVALID : E_INVALID_NODE_NAME;
	}
	if (rc == E_OK && !bitset_count(set) && !(k->old && r->flags & RESV_ANY_NODES))
		rc = k->old ? E_RESERVATION_INVALID : E_INVALID_NODE_NAME;
	if (rc != E_OK)
		return rc;
	bitset_free(r->nodes);
	r->nodes = bitset_count(set) ? bitset_dup(set) : NULL;
	return E_OK;
}

/* ---- the requests ------------------------------------------------------ */

static enum err first_named(struct change *k)
{
	struct resv *r = k->r;
	enum err rc = name_nodes(k, k->m->node_list);
	uint32_t count;

	if (rc == E_OK)
		rc = check_overlap(k);
	if (rc != E_OK)
		return rc;
	count = bitset_count(r->nodes);
	if (k->node_cnt == NO_VAL || k->node_cnt < count) {
		k->node_cnt = count;
		if (r->flags & RESV_TRES_PER_NODE && k->core_cnt != NO_VAL) {
			k->per_node = k->core_cnt;
			k->core_cnt *= count;
		}
	}
	if (k->core_cnt == NO_VAL && !(r->flags & RESV_IGN_JOBS) &&
	    jobs_there(k, r->nodes, resv_start(k->c, r)))
		return E_NODES_BUSY;
	if (k->core_cnt == NO_VAL && !k->gres)
		return E_OK;
	return resv_pick_cores(k, mem_set(k, r->nodes), NULL);
}

enum err resv_first_nodes(struct change *k)
{
	struct resv *r = k->r;
	enum err rc = E_OK;

	if (k->m->node_list) {
		rc = first_named(k);
	} else if (!(r->flags & RESV_ANY_NODES)) {
		r->flags &= ~RESV_PART_NODES;
		if (k->core_cnt != NO_VAL || k->gres)
			rc = resv_pick_cores(k, NULL, NULL);
		else if (k->node_cnt == NO_VAL || !k->node_cnt)
			rc = E_INVALID_NODE_NAME;
		else
			rc = resv_pick_more(k, NULL, NULL, k->node_cnt);
	} else if (k->core_cnt != NO_VAL) {
		rc = E_INVALID_CPU_COUNT;
	} else if (k->gres) {
		rc = E_RESERVATION_INVALID;
	}
	if (rc != E_OK)
		return rc;
	resv_nodes_named(r, k->c, &k->out->mem);
	return r->node_text || r->licenses || r->burst_buffer ? E_OK : E_RESERVATION_INVALID;
}

/* Without nodes only licenses are reserved, and only by who said so. */
static enum err check_empty(const struct change *k)
{
	const struct resv *r = k->r;

	if (r->node_text)
		return E_OK;
	return r->flags & RESV_ANY_NODES && (r->licenses || r->burst_buffer) ? E_OK :
		E_RESERVATION_INVALID;
}

enum err resv_change_nodes(struct change *k)
{
	struct resv *r = k->r;
	const char *list = k->m->node_list;
	uint32_t had = r->nodes ? bitset_count(r->nodes) : 0;
	enum err rc = E_OK;

	if (list && !*list) {           /* others, as many */
		r->flags &= ~(RESV_SPEC_NODES | RESV_ALL_NODES);
		bitset_free(r->nodes);
		r->nodes = NULL;
		if (k->node_cnt == NO_VAL || !k->node_cnt)
			k->node_cnt = had;
		list = NULL;
	}
	if (list && r->flags & (RESV_REPLACE | RESV_REPLACE_DOWN))
		return err_set(k->why, E_NOT_SUPPORTED, "Reservation can't be updated with Nodes "
			       "option; it is incompatible with REPLACE[_DOWN]");
	if (!list && k->m->partition && r->flags & RESV_PART_NODES && !r->core_text)
		list = "ALL";
	if (list)
		rc = name_nodes(k, list);
	if (rc == E_OK && k->node_cnt != NO_VAL)
		rc = resv_nodes_resize(k);
	if (rc != E_OK)
		return rc;
	resv_nodes_named(r, k->c, &k->out->mem);
	rc = check_overlap(k);
	if (rc == E_OK && r->nodes && !(r->flags & RESV_IGN_JOBS) &&
	    jobs_there(k, r->nodes, resv_start(k->c, r)))
		rc = E_NODES_BUSY;
	return rc == E_OK ? check_empty(k) : rc;
}
