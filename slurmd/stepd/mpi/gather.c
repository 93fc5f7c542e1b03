/* SPDX-License-Identifier: Apache-2.0
 *
 * State of gatherings.  Children may bring their pieces before we do: a gathering
 * exists from whatever comes first, known by its group and number. */
#include "slurmd/stepd/mpi/gather.h"

#include <stdlib.h>

#include "slurmd/stepd/mpi/mesh.h"
#include "wire/base/mem.h"
#include "wire/base/strbuf.h"
#include "wire/proto/mpi.h"

struct group {
	struct group *next;
	uint8_t *who;
	uint32_t who_len;
	uint32_t *nodes;                /* NULL until we take part */
	uint32_t node_count;
	uint32_t place;                 /* ours among the nodes */
	uint64_t begun;                 /* gatherings that we took part in */
};

struct round {
	struct round *next;
	struct group *group;
	uint64_t number;
	void *token;
	bool brought;                   /* our own piece is in */
	uint32_t children;              /* that have brought theirs */
	struct strbuf data;
};

struct gather {
	struct gather_config c;
	struct group *groups;
	struct round *rounds;
};

struct gather *gather_new(const struct gather_config *c)
{
	struct gather *g = mem_zalloc(sizeof *g);

	g->c = *c;
	return g;
}

static void piece_add(struct round *r, const void *data, size_t len)
{
	if (len)
		strbuf_addn(&r->data, data, len);
}

static struct group *group_get(struct gather *g, const void *who, size_t len)
{
	struct group *k = g->groups;

	while (k && (k->who_len != len || memcmp(k->who, who, len)))
		k = k->next;
	if (k)
		return k;
	k = mem_zalloc(sizeof *k);
	k->who = mem_alloc(len + 1);
	memcpy(k->who, who, len);
	k->who_len = (uint32_t)len;
	k->next = g->groups;
	g->groups = k;
	return k;
}

static struct round *round_get(struct gather *g, struct group *k, uint64_t number)
{
	struct round *r = g->rounds;

	while (r && (r->group != k || r->number != number))
		r = r->next;
	if (r)
		return r;
	r = mem_zalloc(sizeof *r);
	r->group = k;
	r->number = number;
	r->next = g->rounds;
	g->rounds = r;
	return r;
}

static void round_free(struct gather *g, struct round *r)
{
	struct round **p = &g->rounds;

	while (*p != r)
		p = &(*p)->next;
	*p = r->next;
	strbuf_fini(&r->data);
	free(r);
}

static uint32_t children_count(const struct gather *g, const struct group *k)
{
	uint64_t first = (uint64_t)k->place * g->c.width + 1;

	if (first >= k->node_count)
		return 0;
	return k->node_count - first < g->c.width ? (uint32_t)(k->node_count - first) :
						    g->c.width;
}

static void round_send(struct gather *g, const struct round *r, uint32_t place, uint16_t kind)
{
	struct mpi_frame f;

	wire_init(&mpi_frame_desc, &f);
	f.kind = kind;
	f.id = r->number;
	f.group = (struct wire_mem){ r->group->who, r->group->who_len };
	f.data = (struct wire_mem){ (const uint8_t *)r->data.s, (uint32_t)r->data.len };
	g->c.send(g->c.arg, r->group->nodes[place], &f);
}

/* All pieces are here: to the nodes below, and to our own processes. */
static void round_finish(struct gather *g, struct round *r)
{
	uint32_t children = children_count(g, r->group);
	size_t len = r->data.len;

	for (uint32_t i = 0; i < children; i++)
		round_send(g, r, r->group->place * g->c.width + 1 + i, MESH_DOWN);
	g->c.done(g->c.arg, r->token, true, strbuf_take(&r->data), len);
	round_free(g, r);
}

static void round_check(struct gather *g, struct round *r)
{
	const struct group *k = r->group;

	if (!r->brought || r->children < children_count(g, k))
		return;
	if (k->place)
		round_send(g, r, (k->place - 1) / g->c.width, MESH_UP);
	else
		round_finish(g, r);
}

void gather_bring(struct gather *g, const uint32_t *nodes, uint32_t node_count,
		  const void *who, size_t who_len, const void *data, size_t len, void *token)
{
	struct group *k = group_get(g, who, who_len);
	struct round *r;

	if (!k->nodes) {
		k->nodes = mem_alloc((node_count + 1) * sizeof *k->nodes);
		memcpy(k->nodes, nodes, node_count * sizeof *nodes);
		k->node_count = node_count;
		while (k->place < node_count && nodes[k->place] != g->c.here)
			k->place++;
	}
	r = round_get(g, k, k->begun++);
	r->brought = true;
	r->token = token;
	piece_add(r, data, len);
	round_check(g, r);
}

void gather_frame(struct gather *g, const struct mpi_frame *f)
{
	struct group *k = group_get(g, f->group.p, f->group.len);
	struct round *r = round_get(g, k, f->id);

	if (f->kind == MESH_DOWN) {
		if (!r->brought) {      /* nobody waits for it */
			round_free(g, r);
			return;
		}
		/* ours went up with the others' and comes back among them */
		r->data.len = 0;
		piece_add(r, f->data.p, f->data.len);
		round_finish(g, r);
		return;
	}
	piece_add(r, f->data.p, f->data.len);
	r->children++;
	if (r->brought)
		round_check(g, r);
}

/* A round needs only our parent and children in the tree: any other node may have had its answer, and ended, while ours is on the way. */
static bool round_needs(const struct gather *g, const struct round *r, uint32_t node)
{
	const struct group *k = r->group;

	if (!r->brought)
		return false;
	for (uint32_t i = 0; i < children_count(g, k); i++)
		if (k->nodes[k->place * g->c.width + 1 + i] == node)
			return true;
	return k->place && k->nodes[(k->place - 1) / g->c.width] == node;
}

void gather_lost(struct gather *g, uint32_t node)
{
	for (struct round *r = g->rounds, *next; r; r = next) {
		next = r->next;
		if (!round_needs(g, r, node))
			continue;
		g->c.done(g->c.arg, r->token, false, NULL, 0);
		round_free(g, r);
	}
}

void gather_free(struct gather *g)
{
	if (!g)
		return;
	while (g->rounds)
		round_free(g, g->rounds);
	while (g->groups) {
		struct group *k = g->groups;

		g->groups = k->next;
		free(k->who);
		free(k->nodes);
		free(k);
	}
	free(g);
}
