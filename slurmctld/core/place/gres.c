/* SPDX-License-Identifier: Apache-2.0
 *
 * Generic resources as counts: the text forms in which clients ask for them,
 * and the text of what was given.
 *
 * Every type has an index in core->gres_type, and so has every name without
 * type: that asks for units of any type of the name. */
#include "slurmctld/core/place/node_view.h"
#include "slurmctld/core/place/offer.h"
#include "wire/base/strbuf.h"

bool gres_asked_by(const struct core *c, uint32_t k, uint32_t t)
{
	return k == t || (gres_is_bare(c, t) && gres_same_name(c, k, t));
}

uint64_t gres_asked_sum(const struct core *c, uint32_t t, const uint64_t *v)
{
	uint64_t sum = 0;

	for (uint32_t k = 0; k < c->gres_type_count; k++)
		sum += gres_asked_by(c, k, t) ? v[k] : 0;
	return sum;
}

bool gres_may_split(const struct core *c, const struct node *n, uint32_t t)
{
	return n->gres[t].shared && !n->gres[t].one &&
		c->conf->selecttypeparameters & CR_MULTIPLE_SHARING_GRES_PJ;
}

uint64_t gres_open(const struct core *c, const struct node *n, uint32_t t,
		   const struct gres_view *v)
{
	const struct node *known = v->live ? n : v->later;
	uint64_t open = 0;

	if (n->gres[t].away && !c->placer->devices_back)
		return 0;
	if (known)
		open = node_gres_open(c, known, t);
	for (uint32_t i = 0; !known && n->devices && i < n->devices->place_count; i++)
		open |= n->devices->place[i].type == t ? n->devices->place[i].devs : 0;
	return open & ~(v->closed ? v->closed[t] : 0);
}

uint64_t gres_parts(const struct gres_place *p, const struct gres_view *v)
{
	uint64_t used = v->live ? p->parts_used : 0;
	const struct node_devices *d = v->later ? v->later->devices : NULL;

	for (uint32_t i = 0; d && i < d->place_count; i++)
		if (d->place[i].type == p->type && d->place[i].devs == p->devs)
			used = d->place[i].parts_used;
	return p->parts > used ? p->parts - used : 0;
}

/* Most parts that a job could have. */
static uint64_t parts_max(const struct core *c, const struct node *n, uint32_t t,
			  const struct gres_view *v)
{
	uint64_t most = 0, all = 0, open = gres_open(c, n, t, v);

	for (uint32_t i = 0; n->devices && i < n->devices->place_count; i++) {
		const struct gres_place *p = &n->devices->place[i];
		uint64_t left = gres_parts(p, v);

		if (p->type != t || !(p->devs & open))
			continue;
		most = left > most ? left : most;
		all += left;
	}
	return gres_may_split(c, n, t) ? all : most;
}

uint64_t gres_type_free(const struct core *c, const struct node *n, uint32_t k,
			const struct gres_view *v)
{
	const struct node_gres *g = &n->gres[k];
	uint64_t used = g->no_consume ? 0 : v->used ? v->used[k] : g->used, cap;
	uint64_t left = g->total > used ? g->total - used : 0;

	if (g->away && !c->placer->devices_back)
		return 0;
	if (g->shared)
		cap = parts_max(c, n, k, v);
	else if (!(v->live || v->later) || bits_count(g->devs) < g->total)
		return left;
	else
		cap = bits_count(gres_open(c, n, k, v));
	return left < cap ? left : cap;
}

uint64_t gres_shut(const struct core *c, const struct node *n, uint32_t t, uint64_t load, bool own,
		   const struct gres_view *v)
{
	const struct gres_view all = {.live = v->live};
	uint64_t shut = gres_open(c, n, t, &all) & v->closed[t], units = 0, both = 0;

	for (uint32_t i = 0; n->gres[t].shared && i < n->devices->place_count; i++) {
		const struct gres_place *p = &n->devices->place[i];

		units += p->type == t && p->devs & shut ? gres_parts(p, v) : 0;
	}
	if (n->gres[t].shared || v->live || !load)
		return n->gres[t].shared ? units : bits_count(shut);
	/* which devices a load has is not known: those of the shut ones that are in use now are
	 * taken to be in it, and with a reservation of one's own all that can be */
	units = bits_count(shut);
	both = own ? units : bits_count(shut & n->gres[t].devs_used);
	return units - (both < load ? both : load);
}

/* Units of type t that node n has free for a request by name: all types of
 * the name count for a bare one. */
uint64_t gres_free(const struct core *c, const struct node *n, uint32_t t,
		   const struct gres_view *v)
{
	uint64_t sum = 0;

	for (uint32_t k = 0; k < c->gres_type_count; k++)
		if (gres_asked_by(c, k, t))
			sum += gres_type_free(c, n, k, v);
	return sum;
}

/* Take `want` units of a request for type t from the node's own types. */
void gres_take(const struct core *c, const struct node *n, uint32_t t, uint64_t want,
	       const struct gres_view *v, uint64_t *out)
{
	for (uint32_t pass = 0; pass < 2 && want; pass++) {
		for (uint32_t k = 0; k < c->gres_type_count && want; k++) {
			uint64_t left;

			/* its own index first, then other types of the name */
			if ((k == t) != (pass == 0) || !gres_asked_by(c, k, t))
				continue;
			left = gres_type_free(c, n, k, v);
			left = left > out[k] ? left - out[k] : 0;
			if (left > want)
				left = want;
			out[k] += left;
			want -= left;
		}
	}
}

/* ---- devices ----------------------------------------------------------- */

/* GPUs, and what divides them, have the same numbers. */
static bool same_devices(const struct core *c, uint32_t a, uint32_t b)
{
	return gres_same_name(c, a, b) ||
		((conf_gres_shared(c->gres_name[a]) || streq(c->gres_name[a], "gpu")) &&
		 (conf_gres_shared(c->gres_name[b]) || streq(c->gres_name[b], "gpu")));
}

/* The devices that a shared type divides. */
static uint64_t divided(const struct node *n, uint32_t t)
{
	uint64_t devs = 0;

	for (uint32_t i = 0; n->gres[t].shared && n->devices && i < n->devices->place_count; i++)
		devs |= n->devices->place[i].type == t ? n->devices->place[i].devs : 0;
	return devs;
}

/* Is t a shared type such as shard, or a type of GPUs with a device in devs? */
static bool is_divided(const struct core *c, const struct node *n, uint32_t t, uint64_t devs)
{
	return n->gres[t].shared || (n->gres[t].devs & devs && streq(c->gres_name[t], "gpu"));
}

void gres_add_twins(const struct core *c, const struct node *n, const uint64_t *units, uint64_t *load)
{
	uint64_t devs = 0;

	for (uint32_t t = 0; t < c->gres_type_count; t++)
		devs |= divided(n, t);
	for (uint32_t t = 0; devs && t < c->gres_type_count; t++)
		for (uint32_t k = 0; units[t] && is_divided(c, n, t, devs) && k < c->gres_type_count; k++)
			if (is_divided(c, n, k, devs))
				load[k] = n->gres[k].total;
}

void gres_close(const struct core *c, uint32_t t, uint64_t devs, uint64_t *closed)
{
	for (uint32_t k = 0; k < c->gres_type_count; k++)
		closed[k] |= same_devices(c, k, t) ? devs : 0;
}

struct gres_kept *gres_kept_new(const struct core *c, struct arena *mem)
{
	struct gres_kept *k = arena_alloc(mem, sizeof(*k));

	k->units = arena_zalloc(mem, (c->gres_type_count + 1) * sizeof(*k->units));
	k->devs = arena_zalloc(mem, (c->gres_type_count + 1) * sizeof(*k->devs));
	return k;
}

bool gres_bound(const struct core *c, const struct job *j)
{
	return j->bitflags & GRES_ENFORCE_BIND ||
		(c->conf->selecttypeparameters & CR_ENFORCE_BINDING_GRES &&
		 !(j->bitflags & GRES_DISABLE_BIND));
}

uint64_t gres_on_node(const struct gres_need *g, uint32_t tasks, uint32_t sockets)
{
	uint64_t by_task = g->task * tasks, by_socket = g->socket * (sockets ? sockets : 1);

	if (g->node)
		return g->node;
	return by_task > by_socket ? by_task : by_socket;
}

bool gres_near(const struct node *n, const struct gres_place *p, uint32_t socket)
{
	return bitset_next(p->cores, socket * n->cores_per_socket) < (socket + 1) * n->cores_per_socket;
}

bool gres_has_sockets(const struct node *n, const struct gres_place *p)
{
	uint32_t near = 0;

	for (uint32_t k = 0; p->cores && k < n->sockets; k++)
		near += gres_near(n, p, k);
	return near && near < n->sockets;
}
