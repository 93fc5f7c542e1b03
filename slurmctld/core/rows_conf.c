/* SPDX-License-Identifier: Apache-2.0
 *
 * The journal's rows of nodes and partitions, of which slurm.conf has a say, too. */
#include <stdlib.h>

#include "slurmctld/core/core_i.h"
#include "wire/base/hostlist.h"
#include "wire/proto/base.h"
#include "wire/proto/state.h"

#define OR(v)

/* ---- what slurm.conf says ----------------------------------------------- */

/* A row keeps a sum of each member that slurm.conf decides, as it was there when the row was
 * written.  A member whose line has been edited since is taken from slurm.conf when slurmctld
 * starts; others stay as the row has them, for scontrol may have changed them. */
static uint32_t line_sum(const char *member, const char *text, uint64_t number)
{
	const char *part[] = { member, text && !*text ? "=\"\"" : "=", text ? text : "" };
	uint64_t h = UINT64_C(0xcbf29ce484222325) ^ number;

	for (int i = 0; i < 3; i++)
		for (const char *s = part[i]; *s; s++)
			h = (h ^ (uint8_t)*s) * UINT64_C(0x100000001b3);
	return (uint32_t)(h ^ h >> 32);
}

/* Rows without sums are of older layouts: nobody can tell. */
static bool line_edited(const uint32_t *then, uint32_t count, uint32_t now)
{
	for (uint32_t i = 0; i < count; i++)
		if (then[i] == now)
			return false;
	return count != 0;
}

/* Members of a node that its line decides, its value there, and what the member then is. */
#define NODE_LINES \
	STR(hostname, cn->hostname ? cn->hostname : cn->name) \
	STR(addr, cn->addr ? cn->addr : n->hostname) \
	STR(features, cn->features) \
	STR(features_active, cn->fixed_features) \
	STR(gres_text, cn->gres) \
	STR(cpu_spec_list, cn->cpu_spec_list) \
	NUM(port, cn->port, cn->port) \
	NUM(weight, cn->weight, cn->weight) \
	NUM(core_spec_cnt, cn->core_spec_cnt, cn->core_spec_cnt) \
	NUM(mem_spec_limit_mb, cn->mem_spec_limit_mb, cn->mem_spec_limit_mb) \
	NUM(cpu_bind, cn->cpu_bind, NO_VAL)

#define STR(member, value) + 1
#define NUM(member, value, becomes) + 1
enum { NODE_LINE_COUNT = 1 NODE_LINES };
#undef STR
#undef NUM

static uint32_t node_state_sum(const struct conf_node *cn)
{
	return line_sum("state", cn->reason, cn->state);
}

/* Follows the sums of a node whose devices are of an earlier line than that. */
static uint32_t node_outdated_sum(void)
{
	return line_sum("devices", "outdated", 0);
}

static bool node_devices_edited(const struct node *n, const struct node_state_row *r)
{
	return line_edited(r->lines, r->lines_count, line_sum("gres_text", n->conf->gres, 0)) ||
	       (r->lines_count && r->lines[r->lines_count - 1] == node_outdated_sum());
}

static void node_lines(const struct node *n, uint32_t *sum)
{
	const struct conf_node *cn = n->conf;

	*sum++ = node_state_sum(cn);
#define STR(member, value) *sum++ = line_sum(#member, value, 0);
#define NUM(member, value, becomes) *sum++ = line_sum(#member, NULL, value);
	NODE_LINES
#undef STR
#undef NUM
}

/* State= of the line, or of a DownNodes line, as far as it says more than that the node is
 * there. */
static void node_state_edited(struct node *n)
{
	const struct conf_node *cn = n->conf;
	uint32_t base = cn->state & NODE_STATE_BASE, flags = cn->state & ~NODE_STATE_BASE;

	/* a node that is up does not go off by becoming a cloud node: its jobs run there */
	if ((n->state & NODE_STATE_BASE) != NODE_STATE_UNKNOWN && !(n->state & NODE_STATE_NO_RESPOND))
		flags &= ~(uint32_t)NODE_STATE_POWERED_DOWN;
	if (base == NODE_STATE_UNKNOWN && !(cn->state & (NODE_STATE_DRAIN | NODE_STATE_FAIL)))
		return;
	if (base != NODE_STATE_UNKNOWN)
		n->state = base | (n->state & ~NODE_STATE_BASE);
	n->state |= flags;
	node_set_str(&n->reason, cn->reason);
	n->reason_uid = 0;
	n->reason_time = 0;
}

static void node_follow_lines(struct node *n, const struct node_state_row *r)
{
	const struct conf_node *cn = n->conf;

	if (line_edited(r->lines, r->lines_count, node_state_sum(cn)))
		node_state_edited(n);
#define STR(member, value) \
	if (line_edited(r->lines, r->lines_count, line_sum(#member, value, 0))) \
		node_set_str(&n->member, value);
#define NUM(member, value, becomes) \
	if (line_edited(r->lines, r->lines_count, line_sum(#member, NULL, value))) \
		n->member = becomes;
	NODE_LINES
#undef STR
#undef NUM
}

/* The state that a row leaves a node in.  Whether it is a cloud node and whether it is there
 * at all, slurm.conf says. */
static uint32_t node_state_of(const struct node_state_row *r, const struct conf_node *cn)
{
	uint32_t base = r->state & NODE_STATE_BASE, flags = r->state & ~NODE_STATE_BASE;

	if (base == NODE_STATE_ALLOCATED || base == NODE_STATE_MIXED)
		base = NODE_STATE_IDLE;
	flags &= ~(NODE_STATE_COMPLETING | NODE_STATE_PLANNED | NODE_STATE_RES |
		   NODE_STATE_MAINT | NODE_STATE_BLOCKED);
	if (flags & NODE_STATE_DYNAMIC_NORM)
		return base | flags;
	if (base == NODE_STATE_FUTURE && (cn->state & NODE_STATE_BASE) != NODE_STATE_FUTURE) {
		base = cn->state & NODE_STATE_BASE;
		if (cn->state & NODE_STATE_CLOUD)
			flags |= NODE_STATE_POWERED_DOWN;
	}
	return base | (flags & ~NODE_STATE_CLOUD) | (cn->state & NODE_STATE_CLOUD);
}

/* Nobody asks a node that is off or boots, so no answer would mend the states that some releases of Slurm have saved: no job
 * wakes an UNKNOWN node, and ResumeTimeout gives up only a silent one. */
static uint32_t node_power_mended(uint32_t state)
{
	if (state & NODE_STATE_POWERING_UP)
		return state | NODE_STATE_NO_RESPOND;
	if (!(state & (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_DOWN)))
		return state;
	if ((state & NODE_STATE_BASE) == NODE_STATE_UNKNOWN)
		state = NODE_STATE_IDLE | (state & ~NODE_STATE_BASE);
	return state & ~(uint32_t)NODE_STATE_NO_RESPOND;
}

/* One for each member of STATE_PART_*. */
static uint32_t part_lines(struct core *c, const struct conf_part *cp, uint32_t **out)
{
	struct part *p = mem_zalloc(sizeof(*p));
	uint32_t n = 0, *sum;

#define FIELD(codec, member, ...) n++;
#define STATE_PART_STRINGS
#define STATE_PART_SCALARS
#include "wire/proto/state_part.def"
#undef FIELD
#undef STATE_PART_SCALARS
	*out = sum = arena_alloc(&c->scratch, n * sizeof(*sum));
	part_from_conf(c, p, cp);
#define FIELD(codec, member, ...) *sum++ = line_sum(#member, p->member, 0);
#include "wire/proto/state_part.def"
#undef STATE_PART_STRINGS
#undef FIELD
#define FIELD(codec, member, ...) *sum++ = line_sum(#member, NULL, p->member);
#define STATE_PART_SCALARS
#include "wire/proto/state_part.def"
#undef STATE_PART_SCALARS
#undef FIELD
	part_free(p);
	return n;
}

/* ---- nodes, partitions ------------------------------------------------- */

void image_put_node(struct core *c, struct effects *out, const struct node *n)
{
	uint32_t lines[NODE_LINE_COUNT + 1];
	struct node_state_row r;

	wire_init(&node_state_row_desc, &r);
	node_lines(n, lines);
	r.lines = lines;
	r.lines_count = NODE_LINE_COUNT;
	if (n->devices && n->devices->outdated)
		lines[r.lines_count++] = node_outdated_sum();
	r.made = n->conf->made;
	r.name = n->name;
	r.state = n->state;
	r.version = n->version_known ? wire_version_number(n->version) : 0;
#define FIELD(codec, name, ...) r.name = n->name;
#define STATE_NODE_STRINGS
#define STATE_NODE_SCALARS
#include "wire/proto/state_node.def"
#undef STATE_NODE_STRINGS
#undef STATE_NODE_SCALARS
#undef FIELD
	if (n->devices) {
		r.devices = n->devices->rec;
		r.devices_count = n->devices->rec_count;
	}
	row_put(c, out, TAB_NODE, name_key(n->name), &node_state_row_desc, &r);
}

enum err image_load_node(struct core *c, struct wire_in *in, uint64_t key, struct err_text *why)
{
	struct node_state_row r;
	struct node *n;

	wire_unpack(in, &node_state_row_desc, &r, STATE_LAYOUT_NEWEST);
	if (in->failed || !r.name || name_key(r.name) != key ||
	    (r.state & NODE_STATE_BASE) >= NODE_STATE_END)
		return err_set(why, E_FAIL, "node row %llu is damaged", (unsigned long long)key);
	n = node_find(c, r.name);
	if (!n) {               /* no longer configured: a later node of that name is another */
		if (!r.made)
			core_row_gone(c, TAB_NODE, key);
		return E_OK;
	}
#define FIELD(codec, name, ...) node_set_str(&n->name, r.name);
#define STATE_NODE_STRINGS
#include "wire/proto/state_node.def"
#undef STATE_NODE_STRINGS
#undef FIELD
#define FIELD(codec, name, ...) n->name = r.name;
#define STATE_NODE_SCALARS
#include "wire/proto/state_node.def"
#undef STATE_NODE_SCALARS
#undef FIELD
	node_set_str(&n->mcs_label, NULL);      /* its jobs give it theirs */
	n->version_known = wire_version_find(r.version, &n->version);
	n->state = node_state_of(&r, n->conf);
	node_follow_lines(n, &r);
	n->state = node_power_mended(n->state);
	/* Where slurm.conf names a node, its word counts again after a restart. */
	if (!r.topology || (!(r.state & NODE_STATE_DYNAMIC_NORM) &&
			    (!(r.state & NODE_STATE_CLOUD) ||
			     r.state & (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_DOWN))))
		node_set_str(&n->topology, n->conf->topology);
	if (r.devices_count && r.devices_count != NO_VAL)
		node_gres_note(c, n, r.devices, r.devices_count);
	node_gres_doubt(c, n, node_devices_edited(n, &r));
	return E_OK;
}

void image_put_part(struct core *c, struct effects *out, const struct part *p)
{
	struct part_state_row r;

	wire_init(&part_state_row_desc, &r);
#define FIELD(codec, name, ...) r.name = p->name;
#define STATE_PART_STRINGS
#define STATE_PART_SCALARS
#include "wire/proto/state_part.def"
#undef STATE_PART_STRINGS
#undef STATE_PART_SCALARS
#undef FIELD
	r.deleted = p->deleted;
	if (p->conf)
		r.lines_count = part_lines(c, p->conf, &r.lines);
	row_put(c, out, TAB_PART, name_key(p->name), &part_state_row_desc, &r);
}

/* Does the member of the next sum stay as the row has it? */
static bool part_keeps(const struct part_state_row *r, uint32_t **now, bool *edited)
{
	bool other = *now && line_edited(r->lines, r->lines_count, *(*now)++);

	*edited |= other;
	return !other;
}

enum err image_load_part(struct core *c, struct wire_in *in, uint64_t key, struct err_text *why)
{
	struct part_state_row r;
	uint32_t *now = NULL;
	bool edited = false;
	struct part *p;
	char *nodes;

	wire_unpack(in, &part_state_row_desc, &r, STATE_LAYOUT_NEWEST);
	if (in->failed || !r.name || name_key(r.name) != key)
		return err_set(why, E_FAIL, "partition row %llu is damaged",
			       (unsigned long long)key);
	p = part_find(c, r.name);
	if (!p && (r.lines_count || r.deleted)) {       /* its line has left slurm.conf, or nothing is left of it */
		core_row_gone(c, TAB_PART, key);
		return E_OK;
	}
	if (!p)
		p = part_new(c, r.name);
	if (p->conf)
		(void)part_lines(c, p->conf, &now);
	nodes = mem_strdup(p->node_text);
#define FIELD(codec, name, ...) \
	if (part_keeps(&r, &now, &edited)) \
		part_set_str(p, &p->name, r.name);
#define STATE_PART_STRINGS
#include "wire/proto/state_part.def"
#undef STATE_PART_STRINGS
#undef FIELD
#define FIELD(codec, name, ...) \
	if (part_keeps(&r, &now, &edited)) \
		p->name = r.name;
#define STATE_PART_SCALARS
#include "wire/proto/state_part.def"
#undef STATE_PART_SCALARS
#undef FIELD
	p->deleted = r.deleted && !edited;
	if (p->conf && !streq(p->node_text, r.node_text))       /* an edit of Nodes= ends the sets that scontrol named */
		node_set_str(&p->nodesets, p->conf->nodesets);
	if (!streq(p->node_text, nodes)) {
		bitset_clear_all(p->nodes);
		/* Nodes that are gone do not stop the others. */
		nodes_parse(c, p->node_text, p->nodes, NULL);
	}
	free(nodes);
	return E_OK;
}
