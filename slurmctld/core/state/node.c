/* SPDX-License-Identifier: Apache-2.0
 *
 * Node records: built from the configuration, found by name, and the one place
 * where a node's state changes.
 *
 *   UNKNOWN --registers--> IDLE <--> MIXED <--> ALLOCATED      (node_settle)
 *      |                    |          |            |
 *      |                    +----------+------------+
 *      +--------------------+   silent, failed check, admin
 *                           v
 *                          DOWN ----registers, admin----> IDLE ...
 *   FUTURE ----registers----^ ...
 *
 * DRAIN, FAIL, COMPLETING, NO_RESPOND, INVALID_REG and the power flags stand
 * beside the base state.  Work starts only where node_usable(). */
#include <assert.h>
#include <stdlib.h>

#include "conf/topo.h"
#include "slurmctld/core/state/node_functions.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/trigger.h"

#define BLOCKING (NODE_STATE_DRAIN | NODE_STATE_FAIL | NODE_STATE_INVALID_REG | \
		  NODE_STATE_POWERING_DOWN | NODE_STATE_REBOOT_ISSUED)

void node_set_str(char **where, const char *value)
{
	char *copy = value && *value ? mem_strdup(value) : NULL;

	free(*where);
	*where = copy;
}

uint64_t name_key(const char *name)
{
	uint64_t h = UINT64_C(0xcbf29ce484222325);

	for (; name && *name; name++)
		h = (h ^ (uint8_t)*name) * UINT64_C(0x100000001b3);
	return h & INT64_MAX;
}

void node_touch(struct core *c, struct node *n)
{
	n->gen++;
	if (c->touched && n->index < c->touched->bits)
		bitset_set(c->touched, n->index);
	c->resv_look = true;
	c->last_node_update = c->now;
}

void node_dirty(struct core *c, struct node *n)
{
	node_touch(c, n);
	if (n->dirty)
		return;
	n->dirty = true;
	n->dirty_next = c->dirty_nodes;
	c->dirty_nodes = n;
}

uint32_t node_cpu_bind(const struct node *n)
{
	return n->cpu_bind != NO_VAL ? n->cpu_bind : n->conf->cpu_bind;
}

bool node_base_up(const struct node *n)
{
	uint32_t base = n->state & NODE_STATE_BASE;

	return base != NODE_STATE_DOWN && base != NODE_STATE_FUTURE &&
	       !(n->state & (NODE_STATE_DRAIN | NODE_STATE_FAIL));
}

uint64_t node_memory(const struct node *n)
{
	return n->real_memory_mb > n->mem_spec_limit_mb ?
		n->real_memory_mb - n->mem_spec_limit_mb : 0;
}

bool node_usable(const struct node *n)
{
	uint32_t base = n->state & NODE_STATE_BASE;

	if (base != NODE_STATE_IDLE && base != NODE_STATE_MIXED && base != NODE_STATE_ALLOCATED)
		return false;
	/* Jobs wait for one that is off, or boots (prep.c). */
	if (n->state & (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_UP)) {
		if (!n->can_resume)
			return false;
	} else if (n->state & NODE_STATE_NO_RESPOND) {
		return false;
	}
	/* To be powered down when its jobs have ended. */
	if (n->state & NODE_STATE_POWER_DOWN && base == NODE_STATE_IDLE)
		return false;
	return !(n->state & BLOCKING);
}

#define TO(s) (1u << NODE_STATE_##s)
#define WORK (TO(IDLE) | TO(ALLOCATED) | TO(MIXED))
static const uint32_t node_moves[NODE_STATE_END] = {
	[NODE_STATE_UNKNOWN] = TO(UNKNOWN) | TO(DOWN) | TO(FUTURE) | TO(ERROR) | WORK,
	[NODE_STATE_DOWN] = TO(DOWN) | TO(FUTURE) | TO(ERROR) | TO(UNKNOWN) | WORK,
	[NODE_STATE_IDLE] = TO(DOWN) | TO(FUTURE) | TO(ERROR) | TO(UNKNOWN) | WORK,
	[NODE_STATE_ALLOCATED] = TO(DOWN) | TO(ERROR) | TO(UNKNOWN) | WORK,
	[NODE_STATE_ERROR] = TO(DOWN) | TO(ERROR) | TO(FUTURE) | TO(UNKNOWN) | WORK,
	[NODE_STATE_MIXED] = TO(DOWN) | TO(ERROR) | TO(UNKNOWN) | WORK,
	[NODE_STATE_FUTURE] = TO(DOWN) | TO(FUTURE) | TO(UNKNOWN) | WORK,
};

/* What the journal keeps of a state: not which work runs there now. */
static uint32_t node_lasting(uint32_t state)
{
	uint32_t base = state & NODE_STATE_BASE;

	if (base == NODE_STATE_ALLOCATED || base == NODE_STATE_MIXED)
		state = (state & ~NODE_STATE_BASE) | NODE_STATE_IDLE;
	return state & ~(NODE_STATE_COMPLETING | NODE_STATE_PLANNED | NODE_STATE_RES |
			 NODE_STATE_MAINT | NODE_STATE_BLOCKED);
}

bool node_is_emptied(uint32_t state)
{
	uint32_t base = state & NODE_STATE_BASE;

	return state & (NODE_STATE_DRAIN | NODE_STATE_FAIL) && !(state & NODE_STATE_COMPLETING) &&
		base != NODE_STATE_ALLOCATED && base != NODE_STATE_MIXED;
}

/* A PowerAction is named for one order, and goes when that is done or taken back. */
static void actions_expire(struct node *n)
{
	if (n->up_action && !(n->state & (NODE_STATE_POWER_UP | NODE_STATE_POWERING_UP)))
		node_set_str(&n->up_action, NULL);
	if (n->down_action && !(n->state & (NODE_STATE_POWER_DOWN | NODE_STATE_POWERING_DOWN)))
		node_set_str(&n->down_action, NULL);
	if (n->reboot_action && !(n->state & NODE_STATE_REBOOT_REQUESTED))
		node_set_str(&n->reboot_action, NULL);
}

void node_move(struct core *c, struct node *n, uint32_t new_state)
{
	uint32_t old = n->state;
	bool was = node_usable(n), was_up = node_base_up(n);

	if (new_state == old)
		return;
	assert((new_state & NODE_STATE_BASE) < NODE_STATE_END);
	assert(node_moves[old & NODE_STATE_BASE] & 1u << (new_state & NODE_STATE_BASE));
	n->state = new_state;
	c->reboot_due |= new_state & NODE_STATE_REBOOT_REQUESTED && old & NODE_STATE_NO_RESPOND;
	actions_expire(n);
	trigger_node(c, n, old);
	if (node_lasting(old) != node_lasting(new_state) || node_is_emptied(old) != node_is_emptied(new_state) ||
	    (n->record_lost && (old ^ new_state) & NODE_STATE_MAINT))   /* reports leave out events with MAINT */
		node_dirty(c, n);
	else
		node_touch(c, n);
	if (c->started && (was != node_usable(n) || was_up != node_base_up(n))) {
		c->node_gen++;
		c->wants_sched = true;
	}
}

bool node_in_epilog(const struct core *c, const struct node *n)
{
	return n->comp_jobs && c->conf->epilog.count;
}

bool node_boots_for_job(const struct node *n)
{
	return (n->state & NODE_BOOTS_FOR_JOB) == NODE_BOOTS_FOR_JOB;
}

bool node_resumes_after_reboot(const struct node *n)
{
	uint32_t base = n->state & NODE_STATE_BASE;

	if (n->next_state == NO_VAL || !(n->next_state & NODE_RESUME) ||
	    n->state & (NODE_STATE_FAIL | NODE_STATE_INVALID_REG | NODE_STATE_POWER_DOWN | NODE_STATE_POWERING_DOWN |
			NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_UP))
		return false;
	if (n->state & NODE_STATE_REBOOT_ISSUED)
		return n->reboot_time != 0;
	return n->state & NODE_STATE_REBOOT_REQUESTED && n->state & NODE_STATE_DRAIN && !(n->state & NODE_STATE_NO_RESPOND) &&
	       (base == NODE_STATE_IDLE || base == NODE_STATE_MIXED || base == NODE_STATE_ALLOCATED);
}

int64_t power_timeout(const struct core *c, const struct node *n, bool resume)
{
	uint16_t t = NO_VAL16;

	for (uint32_t i = 0; n->parts && i < c->part_count; i++) {
		const struct part *p = c->part[i];
		uint16_t own = !p ? NO_VAL16 : resume ? p->resume_timeout : p->suspend_timeout;

		if (p && !p->deleted && bitset_test(n->parts, i) && own != NO_VAL16 &&
		    (t == NO_VAL16 || own > t))
			t = own;
	}
	if (t == NO_VAL16)
		t = resume ? c->conf->resumetimeout : c->conf->suspendtimeout;
	return resume && t == UINT16_MAX ? INT32_MAX : t;       /* INFINITE */
}

uint16_t node_cpus_held(const struct node *n)
{
	uint32_t per = n->cores && n->cpus > n->cores ? n->cpus / n->cores : 1;
	uint32_t cores = n->cores_used ? bitset_count(n->cores_used) : 0, most = core_spec_cpus_left(n);
	bool shared = n->sharing_jobs && n->core_sharers;

	for (uint32_t k = 0; (shared || n->core_overlays) && k < n->cores; k++)
		cores += ((shared && n->core_sharers[k]) || (n->core_overlays && n->core_overlays[k])) && !bitset_test(n->cores_used, k);
	return (uint16_t)(cores * per < most ? cores * per : most);
}

void node_core_counts_free(struct node *n)
{
	free(n->core_sharers);
	free(n->core_overlays);
	n->core_sharers = n->core_overlays = NULL;
	n->overlaid_jobs = 0;
}

void node_ask_later(struct core *c, struct node *n, int64_t when)
{
	if (!n->ask_at || n->ask_at > when)
		n->ask_at = when;
	if (c->ping_at > when)
		c->ping_at = when;
}

void node_settle(struct core *c, struct node *n)
{
	uint32_t base = n->state & NODE_STATE_BASE, flags = n->state & ~NODE_STATE_BASE;

	if (base == NODE_STATE_IDLE || base == NODE_STATE_MIXED || base == NODE_STATE_ALLOCATED) {
		/* Suspended jobs alone leave a node idle. */
		if (!n->run_jobs || !(n->cpus_alloc || n->overlaid_jobs))
			base = NODE_STATE_IDLE;
		else
			base = node_cpus_held(n) >= core_spec_cpus_left(n) ?
				NODE_STATE_ALLOCATED : NODE_STATE_MIXED;
	}
	if (!n->run_jobs && !n->comp_jobs) {
		node_set_str(&n->mcs_label, NULL);
		c->reboot_due |= (flags & NODE_STATE_REBOOT_REQUESTED) != 0;
	}
	if (n->devices && n->devices->deferred && c->started && !node_devices_in_use(c, n))
		node_ask_later(c, n, c->now);
	if (n->comp_jobs)
		flags |= NODE_STATE_COMPLETING;
	else
		flags &= ~NODE_STATE_COMPLETING;
	node_touch(c, n);
	node_move(c, n, base | flags);
}

void node_reason(struct core *c, struct node *n, const char *reason, uint32_t uid, int64_t when)
{
	n->reason_untold |= c->started && !streq(n->reason, reason);
	node_set_str(&n->reason, reason);
	n->reason_uid = n->reason ? uid : NO_VAL;
	n->reason_time = n->reason ? when : 0;
	node_dirty(c, n);
}

/* ---- finding ----------------------------------------------------------- */

void node_hash_build(struct core *c)
{
	uint32_t size = 64;

	while (size < c->node_count * 2)
		size *= 2;
	free(c->node_hash);
	c->node_hash = mem_alloc(size * sizeof(*c->node_hash));
	memset(c->node_hash, 0xff, size * sizeof(*c->node_hash));
	c->node_hash_size = size;
	bitset_free(c->node_follows);
	c->node_follows = bitset_new(c->node_count);
	for (uint32_t i = 0; i < c->node_count; i++) {
		uint32_t h = (uint32_t)name_key(c->node[i]->name) & (size - 1);

		while (c->node_hash[h] != UINT32_MAX)
			h = (h + 1) & (size - 1);
		c->node_hash[h] = i;
		if (i && hostlist_follows(c->node[i - 1]->name, c->node[i]->name))
			bitset_set(c->node_follows, i);
	}
}

struct node *node_find(const struct core *c, const char *name)
{
	struct node *n = node_find_ever(c, name);

	return n && !n->keep ? n : NULL;
}

struct node *node_find_ever(const struct core *c, const char *name)
{
	uint32_t h;

	if (!name || !c->node_hash_size)
		return NULL;
	h = (uint32_t)name_key(name) & (c->node_hash_size - 1);
	while (c->node_hash[h] != UINT32_MAX) {
		struct node *n = c->node[c->node_hash[h]];

		if (strcmp(n->name, name) == 0)
			return n;
		h = (h + 1) & (c->node_hash_size - 1);
	}
	return NULL;
}

enum err nodes_parse(const struct core *c, const char *text, struct bitset *set,
		     struct err_text *why)
{
	struct arena mem = { 0 };
	char **names = NULL;
	uint32_t count = 0;
	enum err rc = E_OK;

	if (text && strcasecmp(text, "ALL") == 0) {
		for (uint32_t i = 0; i < c->node_count; i++)
			if (!c->node[i]->keep)
				bitset_set(set, i);
		return E_OK;
	}
	if (node_functions_expand(c, text, &mem, &names, &count, why) != E_OK) {
		rc = E_INVALID_NODE_NAME;
		count = 0;
	}
	for (uint32_t i = 0; i < count; i++) {
		struct node *n = node_find(c, names[i]);

		if (n)
			bitset_set(set, n->index);
		else if (rc == E_OK)
			rc = err_set(why, E_INVALID_NODE_NAME, "Invalid node name specified: %s",
				     names[i]);
	}
	arena_fini(&mem);
	return rc;
}

/* ---- building ---------------------------------------------------------- */

uint32_t gres_type_of(const struct core *c, const struct conf_gres *g)
{
	char full[256];

	snprintf(full, sizeof(full), g->type ? "%s:%s" : "%s", g->name, g->type);
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		if (strcmp(c->gres_type[t], full) == 0)
			return t;
	return UINT32_MAX;
}

static uint32_t gres_type_add(struct core *c, const struct conf_gres *g)
{
	uint32_t t = gres_type_of(c, g);

	if (t != UINT32_MAX)
		return t;
	t = c->gres_type_count++;
	c->gres_type = mem_realloc(c->gres_type, (t + 1) * sizeof(char *));
	c->gres_name = mem_realloc(c->gres_name, (t + 1) * sizeof(char *));
	c->gres_type[t] = g->type ? mem_printf("%s:%s", g->name, g->type) : mem_strdup(g->name);
	c->gres_name[t] = mem_strdup(g->name);
	return t;
}

/* Names in the order of GresTypes, each without type first, then its types. */
void gres_types_build(struct core *c)
{
	for (const char *p = c->conf->grestypes; p && *p; p += strcspn(p, ","), p += *p == ',') {
		char *name = mem_strndup(p, strcspn(p, ","));
		const struct conf_gres bare = {.name = name};

		if (*name)
			gres_type_add(c, &bare);
		for (uint32_t i = 0; i < c->conf->node_count; i++) {
			const struct conf_node *cn = &c->conf->nodes[i];

			for (uint32_t k = 0; k < cn->gres_count; k++)
				if (strcasecmp(cn->gres_list[k].name, name) == 0)
					gres_type_add(c, &cn->gres_list[k]);
		}
		free(name);
	}
}

/* All that the configuration decides; what is in use stays. */
void node_from_conf(struct core *c, struct node *n, const struct conf_node *cn)
{
	n->conf = cn;
	n->name = cn->name;
	node_set_str(&n->hostname, cn->hostname ? cn->hostname : cn->name);
	node_set_str(&n->addr, cn->addr ? cn->addr : n->hostname);
	n->port = cn->port;
	n->cpus = cn->cpus;
	n->boards = cn->boards ? cn->boards : 1;
	n->sockets = cn->sockets;
	n->cores_per_socket = cn->cores;
	n->threads = cn->threads ? cn->threads : 1;
	n->cores = (uint32_t)cn->sockets * cn->cores;
	if (!n->cores)
		n->cores = cn->cpus;
	n->real_memory_mb = cn->real_memory_mb;
	n->tmp_disk_mb = cn->tmp_disk_mb;
	n->weight = cn->weight;
	n->core_spec_cnt = cn->core_spec_cnt;
	n->mem_spec_limit_mb = cn->mem_spec_limit_mb;
	node_set_str(&n->cpu_spec_list, cn->cpu_spec_list);
	node_set_str(&n->features, cn->features);
	node_set_str(&n->features_active, cn->fixed_features);
	node_set_str(&n->gres_text, cn->gres);
	node_set_str(&n->topology, cn->topology);
	if (!n->cores_used || n->cores_used->bits != n->cores) {
		bitset_free(n->cores_used);
		n->cores_used = bitset_new(n->cores);
		node_core_counts_free(n);
	}
	free(n->gres);
	n->gres = mem_zalloc((c->gres_type_count ? c->gres_type_count : 1) * sizeof(*n->gres));
	for (uint32_t k = 0; k < cn->gres_count; k++) {
		uint32_t t = gres_type_of(c, &cn->gres_list[k]);

		if (t == UINT32_MAX)
			continue;
		n->gres[t].total += cn->gres_list[k].count;
		for (uint32_t x = 0; cn->gres_list[k].no_consume && x < c->gres_type_count; x++)        /* for all types of the name */
			n->gres[x].no_consume |= streq(c->gres_name[x], c->gres_name[t]);
	}
	c->had_external_nodes |= !!(cn->state & NODE_STATE_EXTERNAL);
	node_gres_apply(c, n);
	(void)node_devices_away(c, n);
}

struct node *node_new(struct core *c, const struct conf_node *cn)
{
	struct node *n = mem_zalloc(sizeof(*n));

	n->owner_uid = NO_VAL;
	n->cpu_bind = NO_VAL;
	n->reason_uid = NO_VAL;
	n->next_state = NO_VAL;
	n->free_mem_mb = NO_VAL64;
	n->state = cn->state;
	n->cpu_load = NO_VAL;
	n->missed_orders = true;        /* which orders of an earlier controller reached the node is not known */
	node_from_conf(c, n, cn);
	n->last_response = c->now;
	if (cn->reason) {
		node_set_str(&n->reason, cn->reason);
		n->reason_uid = 0;      /* nobody's, of no time: as stock has it */
	}
	return n;
}

void node_free(struct node *n)
{
	if (!n)
		return;
	free(n->hostname);
	free(n->addr);
	free(n->version_text);
	free(n->arch);
	free(n->os);
	free(n->parameters);
	free(n->features);
	free(n->features_active);
	free(n->gres_text);
	free(n->comment);
	free(n->extra);
	free(n->instance_id);
	free(n->instance_type);
	free(n->up_action);
	free(n->down_action);
	free(n->reboot_action);
	free(n->reason);
	free(n->mcs_label);
	free(n->cpu_spec_list);
	free(n->topology);
	free(n->gres);
	node_gres_free(n);
	bitset_free(n->cores_used);
	node_core_counts_free(n);
	bitset_free(n->parts);
	conf_unref(n->keep);
	free(n);
}

enum err node_build_all(struct core *c, struct err_text *why)
{
	uint32_t *order;

	if (!c->conf->node_count)
		return err_set(why, E_FAIL, "no nodes configured");
	order = conf_topo_order(c->conf);
	gres_types_build(c);
	c->node = mem_zalloc(c->conf->node_count * sizeof(*c->node));
	for (uint32_t i = 0; i < c->conf->node_count; i++) {
		c->node[i] = node_new(c, &c->conf->nodes[order[i]]);
		c->node[i]->index = i;
	}
	free(order);
	c->node_count = c->conf->node_count;
	node_hash_build(c);
	return E_OK;
}

void node_drain(struct core *c, struct node *n, const char *reason, uint32_t uid)
{
	bool set_down = (n->state & NODE_STATE_BASE) == NODE_STATE_DOWN && !streq(n->reason, "Not responding");

	if (!n->reason || !(n->state & NODE_STATE_DRAIN || set_down))   /* else it keeps the reason for which it is out */
		node_reason(c, n, reason, uid, c->now);
	node_move(c, n, n->state | NODE_STATE_DRAIN);
}

void power_wanted(struct core *c)
{
	if (c->power.at > c->now && c->power.at != NEVER)
		c->power.at = c->now;
}

/* CPUs that make up a core: a node configured with as many CPUs as cores has
 * one, whatever its threads. */

bool node_hears(const struct node *n)
{
	return (n->state & NODE_STATE_BASE) != NODE_STATE_DOWN ||
		!(n->state & (NODE_STATE_NO_RESPOND | NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_UP));
}
