/* SPDX-License-Identifier: Apache-2.0
 *
 * Are the devices that the controller knows of a node still the node's?  Jobs have devices by number, and a node
 * numbers them by its own slurm.conf and gres.conf.  After an edit the two sides disagree until the node has
 * registered, and the numbers of running jobs may mean other devices afterwards.  No device in doubt is given out. */
#include <strings.h>

#include "slurmctld/core/state/records.h"
#include "wire/proto/node.h"

static bool is_named(const struct gres_conf_rec *r, const char *name)
{
	return r->name && strcasecmp(r->name, name) == 0;
}

uint64_t gres_told_units(const struct gres_conf_rec *rec, uint32_t count, const char *name)
{
	uint64_t units = 0;

	for (uint32_t i = 0; i < count; i++)
		units += is_named(&rec[i], name) ? rec[i].count : 0;
	return units;
}

/* Has the node told numbers for the name of type t? */
static bool is_numbered(const struct core *c, const struct node *n, uint32_t t)
{
	const struct node_devices *d = n->devices;

	for (uint32_t i = 0; i < d->rec_count; i++)
		if (is_named(&d->rec[i], c->gres_name[t]) && d->rec[i].config_flags & CONF_GRES_FILE)
			return d->rec[i].config_flags & CONF_GRES_SHARED || gres_name_units(c, n, t) <= GRES_DEVICES_MAX;
	return false;
}

bool node_devices_astray(const struct core *c, const struct node *n)
{
	for (uint32_t t = 0; n->devices && t < c->gres_type_count; t++) {
		const struct node_gres *g = &n->gres[t];
		uint64_t parts = 0;

		for (uint32_t i = 0; i < n->devices->place_count; i++)
			parts += n->devices->place[i].type == t ? n->devices->place[i].parts_used : 0;
		if (conf_gres_shared(c->gres_name[t]) ? g->used > parts : (g->devs_used & ~g->devs) != 0)
			return true;
	}
	return false;
}

bool node_gres_in_doubt(const struct core *c, const struct node *n, uint32_t t)
{
	const struct node_devices *d = n->devices;
	const struct node_gres *g = &n->gres[t];

	if (!d || !d->rec || !g->total)
		return false;
	if (is_numbered(c, n, t) &&
	    (d->outdated || (!g->shared && bits_count(g->devs) < g->total) || node_devices_astray(c, n)))
		return true;
	/* scontrol may have raised a count */
	return streq(n->gres_text, n->conf->gres) &&
	       gres_told_units(d->rec, d->rec_count, c->gres_name[t]) < gres_name_units(c, n, t);
}

bool node_devices_in_use(const struct core *c, const struct node *n)
{
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		if (n->gres[t].devs_used || (n->gres[t].used && conf_gres_shared(c->gres_name[t])))
			return true;
	return false;
}

/* The type of each device of the name, "" where it has none.  Returns how many there are. */
static uint32_t types_by_number(const struct gres_conf_rec *rec, uint32_t count, const char *name,
				const char *type[GRES_DEVICES_MAX])
{
	uint32_t n = 0;

	for (const struct gres_conf_rec *r = rec; r < rec + count; r++) {
		bool whole = (r->config_flags & (CONF_GRES_FILE | CONF_GRES_SHARED)) == CONF_GRES_FILE;

		for (uint64_t k = 0; whole && is_named(r, name) && k < r->count && n < GRES_DEVICES_MAX; k++)
			type[n++] = r->type_name ? r->type_name : "";
	}
	return n;
}

/* A type that has another name now has not moved.  One that is still there, at other numbers, has. */
static bool name_renumbered(const struct node_devices *d, const struct gres_conf_rec *rec, uint32_t count,
			    const char *name)
{
	const char *was[GRES_DEVICES_MAX], *is[GRES_DEVICES_MAX];
	uint32_t n = types_by_number(d->rec, d->rec_count, name, was);

	if (n != types_by_number(rec, count, name, is))
		return n > 0;
	for (uint32_t i = 0; i < n; i++)
		for (uint32_t k = 0; k < n && strcasecmp(was[i], is[i]) != 0; k++)
			if (strcasecmp(was[i], is[k]) == 0)
				return true;
	return false;
}

bool node_gres_renumbered(const struct core *c, const struct node *n, const struct gres_conf_rec *rec, uint32_t count)
{
	if (!n->devices || !node_devices_in_use(c, n))
		return false;
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		if (streq(c->gres_type[t], c->gres_name[t]) && name_renumbered(n->devices, rec, count, c->gres_name[t]))
			return true;
	return false;
}

uint32_t node_gres_first_in_doubt(const struct core *c, const struct node *n)
{
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		if (node_gres_in_doubt(c, n, t))
			return t;
	return UINT32_MAX;
}

void node_gres_doubt(struct core *c, struct node *n, bool edited)
{
	if (edited && n->devices)
		n->devices->outdated = true;
	/* A node that is powered down tells nothing until a job wakes it, so it counts as one that has never been up. */
	if (n->state & NODE_STATE_POWERED_DOWN && node_gres_first_in_doubt(c, n) != UINT32_MAX) {
		node_gres_note(c, n, NULL, 0);
		node_gres_free(n);
	}
	if (node_devices_away(c, n) && c->started)
		c->node_gen++;
}
