/* SPDX-License-Identifier: Apache-2.0
 *
 * Hierarchical resources (resources.yaml): licenses that belong to parts of the cluster, its
 * layers.  Depending on the resource a job has them of one layer that has its nodes, of every
 * such layer, or so many for each node in every layer.  What is in use follows from the jobs
 * that run. */
#include <stdlib.h>

#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/resv.h"
#include "wire/base/strbuf.h"

void layers_free(struct core *c)
{
	for (uint32_t i = 0; i < c->layer_count; i++)
		bitset_free(c->layer[i].nodes);
	free(c->layer);
	c->layer = NULL;
	c->layer_count = 0;
}

static void layer_add(struct core *c, const struct conf_resource *of, const struct conf_layer *conf)
{
	struct layer *l;

	c->layer = mem_realloc(c->layer, (c->layer_count + 1) * sizeof(*c->layer));
	l = &c->layer[c->layer_count++];
	*l = (struct layer){ .of = of, .conf = conf, .nodes = bitset_new(c->node_count) };
	for (uint32_t i = 0; i < conf->node_count; i++) {
		const struct node *n = node_find(c, c->conf->nodes[conf->node_index[i]].name);

		if (n)
			bitset_set(l->nodes, n->index);
	}
}

static bool is_lowest(const struct core *c, const struct layer *l)
{
	for (const struct layer *k = c->layer; k < c->layer + c->layer_count; k++)
		if (k->of == l->of && k->conf->node_count < l->conf->node_count && bitset_subset(k->nodes, l->nodes))
			return false;
	return true;
}

void layers_build(struct core *c)
{
	layers_free(c);
	for (uint32_t i = 0; i < c->conf->resource_count; i++)
		for (uint32_t k = 0; k < c->conf->resources[i].layer_count; k++)
			layer_add(c, &c->conf->resources[i], &c->conf->resources[i].layer[k]);
	for (uint32_t i = 0; i < c->layer_count; i++)
		c->layer[i].lowest = is_lowest(c, &c->layer[i]);
}

/* ---- names ------------------------------------------------------------- */

static bool same_text(const char *a, const char *b, size_t len)
{
	return strncmp(a, b, len) == 0 && !a[len];
}

const struct layer *layer_of(const struct core *c, const struct license_text *t)
{
	const struct layer *found = NULL;

	for (uint32_t i = 0; i < c->layer_count; i++) {
		const struct layer *l = &c->layer[i];

		if (!same_text(l->of->name, t->name, t->len) ||
		    (t->nodes && !same_text(l->conf->nodes, t->nodes, t->nodes_len)))
			continue;
		/* for each node: the last is the one that has them all */
		if (!found || l->of->mode == CONF_MODE_NODES)
			found = l;
	}
	return found;
}

char *layers_words(const struct core *c, const char *text)
{
	struct strbuf b = { 0 };
	struct license_text t;

	if (!text || !*text || !c->layer_count)
		return text ? mem_strdup(text) : NULL;
	while (license_next(&text, &t)) {
		const struct layer *l = layer_of(c, &t);
		size_t len = t.word ? strcspn(t.word, ",;|") : 0;

		for (uint32_t i = 0; l && t.word && i < l->of->amount_count; i++)
			if (same_text(l->of->amount[i].name, t.word, len)) {
				t.count = l->of->amount[i].value;
				t.word = NULL;
			}
		strbuf_printf(&b, "%.*s", (int)t.len, t.name);
		if (t.nodes)
			strbuf_printf(&b, "(%.*s)", (int)t.nodes_len, t.nodes);
		if (t.word)             /* a number, or a word that licenses_valid() refuses */
			strbuf_printf(&b, ":%.*s", (int)len, t.word);
		else if (l)
			strbuf_printf(&b, ":%llu", (unsigned long long)t.count);
		strbuf_add(&b, !*text ? "" : text[-1] == '|' ? "|" : text[-1] == ';' ? ";" : ",");
	}
	return strbuf_take(&b);
}

/* ---- what is in use ---------------------------------------------------- */

/* The layer that a job has units of.  If its nodes were edited since, that is the first which has one of the job's. */
static const struct layer *layer_held(const struct core *c, const struct license_text *t, const struct bitset *nodes)
{
	const struct layer *l = layer_of(c, t);

	for (uint32_t i = 0; !l && nodes && i < c->layer_count; i++)
		if (same_text(c->layer[i].of->name, t->name, t->len) && bitset_overlap(c->layer[i].nodes, nodes))
			l = &c->layer[i];
	return l;
}

/* Units of the layer in a list of licenses; nodes: of the job that has them, NULL of nobody. */
static uint64_t units_in(const struct core *c, const char *list, const struct layer *l,
			 const struct bitset *nodes)
{
	struct license_text t;
	uint64_t n = 0;

	while (license_next(&list, &t)) {
		if (!same_text(l->of->name, t.name, t.len))
			continue;
		if (!nodes || l->of->mode == CONF_MODE_ONE)
			n += layer_held(c, &t, nodes) == l ? t.count : 0;
		else if (l->of->mode == CONF_MODE_ALL)
			n += bitset_overlap(l->nodes, nodes) ? t.count : 0;
		else
			n += t.count * bitset_count_and(l->nodes, nodes);
	}
	return n;
}

/* Items that name no nodes, as all of a job's, are of one layer if they are of one name: no layer is searched for them. */
uint64_t layer_asked(const struct core *c, const char *list, const struct license_text *t)
{
	struct license_text o;
	uint64_t n = 0;

	if (strchr(list, '|'))
		return t->count;
	while (license_next(&list, &o))
		if (o.len == t->len && !strncmp(o.name, t->name, o.len) && ((!o.nodes && !t->nodes) || layer_of(c, &o) == layer_of(c, t)))
			n += o.count;
	return n;
}

static bool is_gone(const struct job *j, const struct without *w)
{
	for (uint32_t i = 0; w && i < w->count; i++)
		if (w->job[i] == j)
			return true;
	return false;
}

/* Every waiting job asks, and no answer changes while none of them starts. */
uint64_t layer_used(const struct core *c, const struct layer *l, const struct without *w)
{
	struct layer *note = &c->layer[l - c->layer];
	bool alone = !w || !w->count;
	const struct job *const *holder;
	uint32_t holders;
	uint64_t n = 0;

	if (alone && l->counted && l->turn == c->license_turn)
		return l->used;
	holder = licenses_holders(c, &holders);
	for (uint32_t i = 0; i < holders; i++)
		if (holder[i]->alloc && !is_gone(holder[i], w))
			n += units_in(c, licenses_taken(holder[i]), l, holder[i]->alloc->nodes);
	if (alone) {
		note->counted = true;
		note->turn = c->license_turn;
		note->used = n;
	}
	return n;
}

uint64_t layer_reserved(const struct core *c, const struct layer *l)
{
	uint64_t n = 0;

	for (const struct resv *r = c->resv_first; r; r = r->next)
		if (r->flags & RESV_FLEX || resv_is_active(c, r))
			n += units_in(c, r->licenses, l, NULL);
	return n;
}

uint64_t layer_left(const struct core *c, const struct layer *l, const struct job *j, bool empty,
		    const struct without *w)
{
	uint64_t used = empty ? 0 : layer_used(c, l, w);

	if (l->conf->total == INFINITE)
		return UINT64_MAX;
	for (const struct resv *r = empty ? NULL : c->resv_first; r; r = r->next)
		if (license_kept(c, j, r, w))
			used += units_in(c, r->licenses, l, NULL);
	return used < l->conf->total ? l->conf->total - used : 0;
}

/* ---- which nodes ------------------------------------------------------- */

/* One resource: nodes of a layer that has enough, and where all count, of none that has not. */
static void item_close(const struct core *c, const struct job *j, const struct license_text *t,
		       bool empty, struct bitset *set, const struct without *w)
{
	const struct layer *first = layer_of(c, t);
	uint64_t want = first ? layer_asked(c, job_str(j, JS_LICENSES), t) : 0;
	struct bitset *open, *shut;

	if (!want || (empty && first->of->mode != CONF_MODE_NODES))
		return;
	open = bitset_new(c->node_count);
	shut = bitset_new(c->node_count);
	for (uint32_t i = 0; i < c->layer_count; i++) {
		const struct layer *l = &c->layer[i];

		if (l->of != first->of)
			continue;
		if (layer_left(c, l, j, empty, w) < want)
			bitset_or(shut, l->nodes);
		else if (l->lowest || l->of->mode != CONF_MODE_NODES)
			bitset_or(open, l->nodes);
	}
	bitset_and(set, open);
	if (first->of->mode != CONF_MODE_ONE)
		bitset_and_not(set, shut);
	bitset_free(open);
	bitset_free(shut);
}

void layers_close(const struct core *c, const struct job *j, bool empty, struct bitset *set,
		  const struct without *w)
{
	const char *text = c->layer_count ? job_str(j, JS_LICENSES) : NULL;
	struct license_text t;

	while (license_next(&text, &t))
		item_close(c, j, &t, empty, set, w);
}

bool layers_suffice(const struct core *c, const struct job *j, const struct without *w)
{
	struct bitset *set;
	bool any;

	if (!c->layer_count || !job_str(j, JS_LICENSES))
		return true;
	set = bitset_new(c->node_count);
	bitset_set_all(set);
	layers_close(c, j, false, set, w);
	any = bitset_next(set, 0) != UINT32_MAX;
	bitset_free(set);
	return any;
}

const struct layer *layer_taken(const struct core *c, const struct job *j,
				const struct license_text *t, const struct without *w)
{
	const struct layer *first = layer_of(c, t);
	uint64_t want;

	if (!first || first->of->mode != CONF_MODE_ONE || !j->alloc)
		return NULL;
	want = layer_asked(c, job_str(j, JS_LICENSES), t);
	for (uint32_t i = 0; i < c->layer_count; i++) {
		const struct layer *l = &c->layer[i];

		if (l->of == first->of && bitset_overlap(l->nodes, j->alloc->nodes) &&
		    layer_left(c, l, j, false, w) >= want)
			return l;
	}
	return first;
}

const struct conf_resource *layers_per_node(const struct core *c, const struct job *j,
					    uint64_t *each)
{
	const char *text = c->layer_count ? job_str(j, JS_LICENSES) : NULL;
	struct license_text t;

	while (license_next(&text, &t)) {
		const struct layer *l = layer_of(c, &t);

		*each = l ? layer_asked(c, job_str(j, JS_LICENSES), &t) : 0;
		if (*each && l->of->mode == CONF_MODE_NODES)
			return l->of;
	}
	return NULL;
}
