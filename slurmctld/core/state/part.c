/* SPDX-License-Identifier: Apache-2.0
 *
 * Partition records. */
#include <stdlib.h>
#include <strings.h>

#include "slurmctld/core/state/node_names.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/resv.h"
#include "wire/base/hostlist.h"

struct part *part_find(const struct core *c, const char *name)
{
	for (uint32_t i = 0; name && i < c->part_count; i++)
		if (c->part[i] && !c->part[i]->deleted && strcmp(c->part[i]->name, name) == 0)
			return c->part[i];
	return NULL;
}

void settings_touch(struct core *c)
{
	c->settings_gen++;
	c->last_part_update = c->last_job_update = c->now;
}

void part_dirty(struct core *c, struct part *p)
{
	p->gen++;
	settings_touch(c);
	if (p->dirty)
		return;
	p->dirty = true;
	p->dirty_next = c->dirty_parts;
	c->dirty_parts = p;
}

struct part *part_new(struct core *c, const char *name)
{
	struct part *p = mem_zalloc(sizeof(*p));

	p->name = mem_strdup(name);
	p->nodes = bitset_new(c->node_count);
	c->part = mem_realloc(c->part, (c->part_count + 1) * sizeof(*c->part));
	p->index = c->part_count;
	c->part[c->part_count++] = p;
	p->max_time_min = INFINITE;
	p->default_time_min = NO_VAL;
	p->max_nodes = INFINITE;
	p->min_nodes = 1;
	p->max_cpus_per_node = INFINITE;
	p->max_cpus_per_socket = INFINITE;
	p->max_share = 1;
	p->over_time_limit = NO_VAL16;
	p->preempt_mode = NO_VAL16;
	p->priority_job_factor = 1;
	p->priority_tier = 1;
	p->state_up = PARTITION_UP;
	p->suspend_time_sec = NO_VAL;
	p->resume_timeout = NO_VAL16;
	p->suspend_timeout = NO_VAL16;
	part_count(c, p);
	return p;
}

void part_set_str(struct part *p, char **where, const char *value)
{
	bool nobody = streq(value, "") && (where == &p->allow_groups || where == &p->alloc_nodes);

	/* Members of the former groups must not stay in when the new groups cannot be looked up. */
	if (where == &p->allow_groups && !streq(*where, value)) {
		free(p->allow_uids);
		p->allow_uids = NULL;
		p->allow_uid_count = 0;
	}
	node_set_str(where, value);
	if (nobody)
		*where = mem_strdup("");
}

static void part_settings(struct part *p, const struct conf_part *cp)
{
	p->conf = cp;
	node_set_str(&p->node_text, cp->nodes_text ? cp->nodes_text : cp->nodes);
	node_set_str(&p->nodesets, cp->nodesets);
	part_set_str(p, &p->allow_groups, cp->allow_groups);
	node_set_str(&p->allow_accounts, cp->allow_accounts);
	node_set_str(&p->deny_accounts, cp->deny_accounts);
	node_set_str(&p->allow_qos, cp->allow_qos);
	node_set_str(&p->deny_qos, cp->deny_qos);
	part_set_str(p, &p->alloc_nodes, cp->alloc_nodes);
	node_set_str(&p->alternate, cp->alternate);
	node_set_str(&p->qos, cp->qos);
	node_set_str(&p->billing_weights, cp->billing_weights);
	node_set_str(&p->topology, cp->topology);
	node_set_str(&p->job_defaults, cp->job_defaults);
	p->flags = (cp->is_default ? PART_FLAG_DEFAULT : 0) |
		   (cp->hidden ? PART_FLAG_HIDDEN : 0) |
		   (cp->disable_root ? PART_FLAG_NO_ROOT : 0) |
		   (cp->root_only ? PART_FLAG_ROOT_ONLY : 0) |
		   (cp->req_resv ? PART_FLAG_REQ_RESV : 0) |
		   (cp->lln ? PART_FLAG_LLN : 0) |
		   (cp->exclusive_user ? PART_FLAG_EXCLUSIVE_USER : 0) |
		   (cp->exclusive_topo ? PART_FLAG_EXCLUSIVE_TOPO : 0) |
		   (cp->power_down_on_idle ? PART_FLAG_PDOI : 0);
	p->max_time_min = cp->max_time_min;
	p->default_time_min = cp->default_time_min;
	p->max_nodes = cp->max_nodes;
	p->min_nodes = cp->min_nodes;
	p->grace_time_sec = cp->grace_time_sec;
	p->max_cpus_per_node = cp->max_cpus_per_node;
	p->max_cpus_per_socket = cp->max_cpus_per_socket;
	p->cpu_bind = cp->cpu_bind;
	p->suspend_time_sec = cp->suspend_time_sec;
	p->def_mem = cp->def_mem_mb;
	p->max_mem = cp->max_mem_mb;
	p->max_share = cp->max_share;
	p->over_time_limit = cp->over_time_limit_min;
	p->preempt_mode = cp->preempt_mode;
	p->priority_job_factor = cp->priority_job_factor;
	p->priority_tier = cp->priority_tier;
	p->state_up = cp->state_up;
	p->cr_type = cp->cr_type;
	p->resume_timeout = cp->resume_timeout_sec;
	p->suspend_timeout = cp->suspend_timeout_sec;
}

static void part_conf_nodes(const struct core *c, struct part *p)
{
	bitset_free(p->nodes);
	p->nodes = bitset_new(c->node_count);
	for (uint32_t i = 0; i < p->conf->node_count; i++) {
		const struct node *n = node_find(c, c->conf->nodes[p->conf->node_index[i]].name);

		if (n)
			bitset_set(p->nodes, n->index);
	}
}

void part_from_conf(struct core *c, struct part *p, const struct conf_part *cp)
{
	part_settings(p, cp);
	part_conf_nodes(c, p);
}

void part_follow_features(const struct core *c, struct part *p)
{
	const char *text = p->conf ? p->conf->nodes_text : NULL;
	struct bitset *now;
	bool edited = false;

	if (!text || !streq(p->node_text, text) || !((p->nodesets && !streq(p->nodesets, "ALL")) || strstr(text, "feature{")))
		return;
	for (uint32_t i = 0; i < c->node_count && !edited; i++)
		edited = !c->node[i]->keep && !streq(c->node[i]->features, c->node[i]->conf->features);
	if (!edited)
		return;
	now = bitset_new(c->node_count);
	if (node_names_parse(c, text, now, NULL, NULL) == E_OK)
		bitset_copy(p->nodes, now);
	bitset_free(now);
}

void part_follow_edits(struct core *c, struct part *p, const struct conf_part *cp)
{
	struct part *was = mem_zalloc(sizeof(*was)), *is = mem_zalloc(sizeof(*is));
	uint32_t flags = p->flags;

	part_settings(was, p->conf);
	part_settings(is, cp);
#define FIELD(codec, member, ...) \
	if (!streq(was->member, is->member)) \
		part_set_str(p, &p->member, is->member);
#define STATE_PART_STRINGS
#include "wire/proto/state_part.def"
#undef STATE_PART_STRINGS
#undef FIELD
#define FIELD(codec, member, ...) p->member = was->member != is->member ? is->member : p->member;
#define STATE_PART_SCALARS
#include "wire/proto/state_part.def"
#undef STATE_PART_SCALARS
#undef FIELD
	p->flags = (flags & ~(was->flags ^ is->flags)) | (is->flags & ~was->flags);
	if (!streq(was->node_text, is->node_text))
		node_set_str(&p->nodesets, is->nodesets);
	p->conf = cp;
	if (streq(p->node_text, is->node_text))
		part_conf_nodes(c, p);
	p->gen++;
	part_free(was);
	part_free(is);
}

void part_free(struct part *p)
{
	if (!p)
		return;
	free(p->name);
	free(p->node_text);
	free(p->node_names);
	free(p->allow_groups);
	free(p->allow_accounts);
	free(p->deny_accounts);
	free(p->allow_qos);
	free(p->deny_qos);
	free(p->alloc_nodes);
	free(p->alternate);
	free(p->qos);
	free(p->billing_weights);
	free(p->topology);
	free(p->job_defaults);
	free(p->nodesets);
	bitset_free(p->nodes);
	free(p->allow_gids);
	free(p->allow_uids);
	free(p);
}

/* Every squeue and sinfo asks for them. */
static void part_name_nodes(const struct core *c, struct part *p)
{
	const char **names = mem_alloc((bitset_count(p->nodes) + 1) * sizeof(*names));
	uint32_t n = 0;

	bitset_foreach(i, p->nodes)
		names[n++] = c->node[i]->name;
	free(p->node_names);
	p->node_names = n ? hostlist_compress_sorted(names, n) : NULL;
	free(names);
}

void part_count(struct core *c, struct part *p)
{
	part_name_nodes(c, p);
	p->total_nodes = p->total_cpus = p->all_cpus = 0;
	p->all_memory_mb = 0;
	p->node_cpus = p->node_cores = 1;
	p->least_cpus = UINT32_MAX;
	bitset_foreach(i, p->nodes) {
		p->total_nodes++;
		p->total_cpus += core_spec_cpus_left(c->node[i]);
		if (core_spec_cpus_left(c->node[i]) < p->least_cpus)
			p->least_cpus = core_spec_cpus_left(c->node[i]);
		p->all_cpus += c->node[i]->cpus;
		p->all_memory_mb += c->node[i]->real_memory_mb;
		if (c->node[i]->cpus > p->node_cpus)
			p->node_cpus = c->node[i]->cpus;
		if (c->node[i]->cores > p->node_cores)
			p->node_cores = c->node[i]->cores;
	}
}

void part_nodes_index(struct core *c)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		bitset_free(c->node[i]->parts);
		c->node[i]->parts = bitset_new(c->part_count ? c->part_count : 1);
	}
	for (uint32_t k = 0; k < c->part_count; k++) {
		if (!c->part[k] || c->part[k]->deleted)
			continue;
		bitset_foreach(i, c->part[k]->nodes)
			bitset_set(c->node[i]->parts, k);
	}
}

void part_build_all(struct core *c)
{
	for (uint32_t i = 0; i < c->conf->part_count; i++) {
		const struct conf_part *cp = &c->conf->parts[i];
		struct part *p = part_find(c, cp->name);

		if (!p)
			p = part_new(c, cp->name);
		part_from_conf(c, p, cp);
		part_count(c, p);
		if (p->flags & PART_FLAG_DEFAULT)
			c->default_part = p;
	}
	part_nodes_index(c);
}

static int uid_cmp(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return (x > y) - (x < y);
}

/* Asked for each job of a queue, of groups that may have thousands of members. */
bool part_groups_have(const struct part *p, uint32_t uid, uint32_t gid)
{
	/* a directory service need not tell whose primary group it is */
	for (uint32_t i = 0; p->allow_uids && i < p->allow_gid_count; i++)
		if (p->allow_gids[i] == gid)
			return true;
	return p->allow_uid_count && bsearch(&uid, p->allow_uids, p->allow_uid_count,
					     sizeof uid, uid_cmp);
}

bool part_user_allowed(const struct core *c, const struct part *p, uint32_t uid, uint32_t gid)
{
	if (!p->allow_groups || strcasecmp(p->allow_groups, "ALL") == 0)
		return true;
	if (uid == 0 || uid == c->conf->slurm_uid)
		return true;
	return part_groups_have(p, uid, gid);
}

void groups_apply(struct core *c, const struct core_event *ev)
{
	struct part *p = ev->part < c->part_count ? c->part[ev->part] : NULL;
	uint32_t *uids;

	if (ev->resv_id) {
		resv_group_is(c, ev->resv_id, ev->part, ev->uids, ev->uid_count);
		return;
	}
	if (!p)
		return;
	uids = mem_alloc((ev->uid_count ? ev->uid_count : 1) * sizeof(uint32_t));
	if (ev->uid_count)
		memcpy(uids, ev->uids, ev->uid_count * sizeof(uint32_t));
	qsort(uids, ev->uid_count, sizeof(uint32_t), uid_cmp);
	if (!p->allow_uids || ev->uid_count != p->allow_uid_count ||
	    memcmp(uids, p->allow_uids, ev->uid_count * sizeof(uint32_t)) != 0) {
		p->gen++;
		c->node_gen++;          /* the scheduler looks at its queue again */
	}
	free(p->allow_gids);
	free(p->allow_uids);
	p->allow_uids = uids;
	p->allow_uid_count = ev->uid_count;
	p->allow_gids = mem_alloc((ev->gid_count + 1) * sizeof(*ev->gids));
	for (p->allow_gid_count = 0; p->allow_gid_count < ev->gid_count; p->allow_gid_count++)
		p->allow_gids[p->allow_gid_count] = ev->gids[p->allow_gid_count];
	c->wants_sched = true;
}

enum err part_list_of(struct core *c, const char *text, struct part **first,
		      struct err_text *why)
{
	char *copy = mem_strdup(text), *save = NULL;
	enum err rc = E_INVALID_PARTITION_NAME;

	for (char *n = copy ? strtok_r(copy, ",", &save) : NULL; n;
	     n = strtok_r(NULL, ",", &save)) {
		struct part *p = part_find(c, n);

		if (!p) {
			rc = err_set(why, E_INVALID_PARTITION_NAME,
				     "invalid partition specified: %s", n);
			*first = NULL;
			break;
		}
		if (rc != E_OK)
			*first = p;
		rc = E_OK;
	}
	free(copy);
	return rc;
}

bool part_gives_whole_nodes(const struct part *p, const struct job *j)
{
	return !(p->max_share & (uint16_t)~SHARED_FORCE) || j->shared == JOB_SHARED_NONE || j->rare->reboot;
}

bool job_reboots_nodes(const struct core *c, const struct job *j)
{
	return j->rare->reboot && c->conf->rebootprogram && *c->conf->rebootprogram;
}

uint64_t part_most_cpus(const struct part *p)
{
	uint64_t by_node = (uint64_t)p->max_cpus_per_node * p->total_nodes;

	if (p->max_cpus_per_node == INFINITE || p->max_cpus_per_node == NO_VAL)
		return p->all_cpus;
	return by_node < p->all_cpus ? by_node : p->all_cpus;
}

struct part *part_next_named(const struct core *c, const char **names)
{
	struct part *p = NULL;
	char name[256];

	while (!p && *names && **names) {
		size_t n = strcspn(*names, ",");

		(void)snprintf(name, sizeof(name), "%.*s", (int)n, *names);
		*names += n + ((*names)[n] == ',');
		p = part_find(c, name);
	}
	return p;
}

uint32_t part_longest_time(const struct core *c, const char *names)
{
	const struct part *p;
	uint32_t most = 0;

	while ((p = part_next_named(c, &names)))
		most = p->max_time_min > most ? p->max_time_min : most;
	return most;
}

uint16_t part_cr_type(const struct core *c, const struct part *p)
{
	uint16_t all = c->conf->selecttypeparameters;

	/* as slurm.conf(5) has it: only in the place of CR_Core or CR_Socket, with memory or without */
	return p && p->cr_type && all & (CR_CORE | CR_SOCKET) ? (uint16_t)((all & ~(CR_CORE | CR_SOCKET | CR_MEMORY)) | p->cr_type) : all;
}
