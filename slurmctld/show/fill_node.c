/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes and partitions as sinfo and scontrol show them. */
#include <stdio.h>
#include <ctype.h>
#include <stdlib.h>

#include "conf/spec_cores.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/show/fill.h"
#include "slurmctld/show/view.h"
#include "wire/base/strbuf.h"
#include "wire/base/words.h"
#include "wire/proto/base.h"
#include "wire/proto/node.h"
#include "wire/proto/part.h"

/* A name without type is the sum of its types. */
static uint64_t gres_sum(const struct core *c, const struct node *n, uint32_t g, bool used)
{
	bool bare = streq(c->gres_type[g], c->gres_name[g]);
	uint64_t sum = 0;

	for (uint32_t k = 0; k < c->gres_type_count; k++)
		if (k == g || (bare && streq(c->gres_name[k], c->gres_name[g])))
			sum += used ? n->gres[k].used : n->gres[k].total;
	return sum;
}

static const char *node_tres(const struct core *c, const struct node *n, bool used,
			     struct arena *mem)
{
	uint64_t *v = arena_alloc(mem, c->tres_count * sizeof *v);

	tres_of_node(c, n, used, v);
	return tres_show(c, v, mem);
}

static const char *part_tres(const struct core *c, const struct part *p, struct arena *mem)
{
	uint64_t *v = arena_zalloc(mem, c->tres_count * sizeof *v);

	if (p->nodes)
		tres_of_nodes(c, p->nodes, p, v);
	return tres_show(c, v, mem);
}

/* What controllers of a release show that others do not. */
#define LISTS_ABSENT_GRES ONLY(22_05)   /* "qpu:0" where the node has none */
#define NO_REASON_IS_ROOT ONLY(24_11)   /* reason_uid of a node without reason */

#define UNTYPED_IS_NULL   UNTIL(26_05)  /* "gpu:(null):1(IDX:0)" */
#define WHOLE_HAS_DASH    SINCE(26_05)  /* "shard:0(-/4,0/4)" */
#define SHARING_HAS_IDX   SINCE(23_11)  /* GPUs of which parts may be given */

/* Of devices whose place or type the node tells, numbers are shown. */
static bool shows_numbers(const struct core *c, const struct node *n, uint32_t g,
			  enum wire_version v)
{
	const struct node_devices *d = n->devices;

	if (!n->gres[g].devs && !n->gres[g].shared)
		return false;
	if (SHARING_HAS_IDX >> v & 1 && streq(c->gres_name[g], "gpu"))
		for (uint32_t k = 0; k < c->gres_type_count; k++)
			if (conf_gres_shared(c->gres_name[k]) && n->gres[k].total)
				return true;
	for (uint32_t i = 0; d && i < d->rec_count; i++)
		if (streq(d->rec[i].name, c->gres_name[g]) &&
		    ((d->rec[i].cpus && *d->rec[i].cpus) ||
		     (d->rec[i].type_name && *d->rec[i].type_name)))
			return true;
	return n->gres[g].shared;
}

const char *fill_devices(struct arena *mem, uint64_t devs)
{
	struct bitset *b = arena_zalloc(mem, bitset_sizeof(64));
	char *text;
	const char *copy;

	bitset_init(b, 64);
	for (uint32_t k = 0; k < 64; k++)
		if (devs >> k & 1)
			bitset_set(b, k);
	text = bitset_to_ranges(b);
	copy = arena_strdup(mem, text);
	free(text);
	return copy;
}

/* "0/4,3/4": parts of each device; "-/4" of one that a job has whole. */
static const char *part_list(const struct core *c, const struct node *n, uint32_t g,
			     enum wire_version v, struct arena *mem)
{
	const char *text = "";
	uint64_t whole = 0;

	for (uint32_t k = 0; WHOLE_HAS_DASH >> v & 1 && k < c->gres_type_count; k++)
		whole |= streq(c->gres_name[k], "gpu") ? n->gres[k].devs_used : 0;
	for (uint32_t i = 0; i < n->devices->place_count; i++) {
		const struct gres_place *p = &n->devices->place[i];

		if (p->type == g)
			text = arena_printf(mem, "%s%s%s/%llu", text, *text ? "," : "", p->devs & whole ? "-" :
					    arena_printf(mem, "%llu", (unsigned long long)p->parts_used),
					    (unsigned long long)p->parts);
	}
	return text;
}

static const char *gres_used_one(const struct core *c, const struct node *n, uint32_t g,
				 enum wire_version v, struct arena *mem)
{
	const struct node_gres *x = &n->gres[g];
	unsigned long long used = x->used;
	bool bare = streq(c->gres_type[g], c->gres_name[g]);
	const char *null = bare && UNTYPED_IS_NULL >> v & 1 ? ":(null)" : "";

	if (!shows_numbers(c, n, g, v))
		return arena_printf(mem, "%s:%llu", c->gres_type[g], used);
	if (x->shared)
		return arena_printf(mem, "%s%s:%llu(%s)", c->gres_type[g], null, used,
				    part_list(c, n, g, v, mem));
	return arena_printf(mem, "%s%s:%llu(IDX:%s)", c->gres_type[g], null, used,
			    x->devs_used & x->devs ?
			    fill_devices(mem, x->devs_used & x->devs) : "N/A");
}

/* "gpu:tesla:1(IDX:0),qpu:1" of what is in use. */
static const char *gres_used_text(const struct core *c, const struct node *n,
				  enum wire_version v, struct arena *mem)
{
	const char *text = NULL;

	for (uint32_t g = 0; n->gres && g < c->gres_type_count; g++) {
		bool absent = LISTS_ABSENT_GRES >> v & 1 &&
			streq(c->gres_type[g], c->gres_name[g]) && !gres_sum(c, n, g, false);

		if (!n->gres[g].total && !absent)
			continue;
		text = arena_printf(mem, "%s%s%s%s%s%s", text ? text : "", text ? "," : "",
				    gres_used_one(c, n, g, v, mem), n->gres[g].away ? "(" : "",
				    n->gres[g].away ? gres_away_word(n->gres[g].away) : "",
				    n->gres[g].away ? ")" : "");
	}
	return text;
}

/* "qpu:1", of what is away: a field that every release has and none of Slurm's fills. */
static const char *gres_drain_text(const struct core *c, const struct node *n, struct arena *mem)
{
	const char *text = NULL;

	for (uint32_t g = 0; n->gres && g < c->gres_type_count; g++)
		if (n->gres[g].away)
			text = arena_printf(mem, "%s%s%s:%llu", text ? text : "", text ? "," : "",
					    c->gres_type[g], (unsigned long long)n->gres[g].total);
	return text ? text : "N/A";
}

/* Sockets that the devices of a type are near: "(S:0-1)". */
static const char *socket_text(const struct node *n, uint32_t g, struct arena *mem)
{
	struct bitset *set = NULL;
	const char *text;
	char *ranges;

	for (uint32_t i = 0; n->devices && n->cores_per_socket && i < n->devices->place_count; i++) {
		const struct gres_place *p = &n->devices->place[i];

		if (p->type != g || !p->cores)
			continue;
		set = set ? set : bitset_new(p->cores->bits);
		bitset_foreach(k, p->cores)
			bitset_set(set, k / n->cores_per_socket);
	}
	ranges = set ? bitset_to_ranges(set) : NULL;
	text = ranges && *ranges ? arena_printf(mem, "(S:%s)", ranges) : "";
	free(ranges);
	bitset_free(set);
	return text;
}

/* A node's Gres= with a count for each item, in the largest unit that divides it. */
static const char *gres_counted(const char *list, struct arena *mem)
{
	const char *text = NULL;

	for (const char *p = list; p && *p && !strchr(list, '('); p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, ",");
		const char *colon = memrchr(p, ':', len), *unit = " KMGTP";
		bool has = colon && isdigit((unsigned char)colon[1]), plain = has && colon + 1 + strspn(colon + 1, "0123456789") == p + len;
		unsigned long long count = plain ? strtoull(colon + 1, NULL, 10) : 1;

		for (; count && !(count % 1024) && unit[1]; unit++)
			count /= 1024;
		if (!text && !p[len] && has && *unit == ' ')    /* as nearly always */
			return list;
		text = arena_printf(mem, "%s%s%.*s", text ? text : "", text ? "," : "", (int)(plain ? (size_t)(colon - p) : len), p);
		if (plain || !has)
			text = arena_printf(mem, "%s:%llu%.*s", text, count, *unit != ' ', unit);
	}
	return text ? text : list;
}

/* As configured, or as an administrator changed it; with the sockets, and with the type that
 * parts have from their GPUs. */
static const char *gres_text(const struct core *c, const struct node *n, struct arena *mem)
{
	const char *list = gres_counted(n->gres_text, mem), *text = NULL;

	if (!list || !n->devices || strchr(list, '('))
		return list;
	for (const char *p = list; *p; p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, ","), named = 0;
		const char *sockets = "", *type = "", *colon = memchr(p, ':', len);
		bool bare = !colon || !memchr(colon + 1, ':', (size_t)(p + len - colon - 1));

		for (uint32_t g = 0; g < c->gres_type_count && !*sockets; g++) {
			const char *as = n->gres[g].shared && bare ? c->gres_name[g] : c->gres_type[g];
			size_t k = strlen(as);

			if (strncmp(p, as, k) != 0 || (k != len && p[k] != ':'))
				continue;
			sockets = socket_text(n, g, mem);
			type = c->gres_type[g];
			named = k;
		}
		text = arena_printf(mem, "%s%s%s%.*s%s", text ? text : "", text ? "," : "", type,
				    (int)(len - named), p + named, sockets);
	}
	return text ? text : list;
}

/* Cores kept for the system, both as a number and as CPUs, whichever of the two
 * slurm.conf has; where it has none, what the node itself said. */
static void fill_spec_cores(const struct node *n, struct node_info_members *m, struct arena *mem)
{
	char *cpus = spec_cores_cpus(n->conf);
	struct bitset *kept;

	m->cpu_spec_list = cpus ? arena_strdup(mem, cpus) : n->cpu_spec_list;
	if (!cpus)
		return;
	free(cpus);
	kept = bitset_new(n->cores);
	core_spec_of_node(n, kept);
	m->core_spec_cnt = (uint16_t)bitset_count(kept);
	bitset_free(kept);
}

static void fill_gpu_cores(const struct core *c, const struct node *n, struct node_info_members *m,
			   struct arena *mem)
{
	uint8_t *gpu_of;
	struct bitset *kept;
	char *text;

	m->res_cores_per_gpu = n->conf->restricted_cores_per_gpu;
	if (!m->res_cores_per_gpu)
		return;
	gpu_of = mem_alloc(n->cores + 1);
	kept = bitset_new(n->cores);
	gpu_cores(c, n, gpu_of);
	for (uint32_t k = 0; k < n->cores; k++)
		if (gpu_of[k] != GPU_CORE_FREE)
			bitset_set(kept, k);
	text = bitset_to_ranges(kept);
	m->gpu_spec = bitset_count(kept) ? arena_strdup(mem, text) : NULL;
	free(text);
	bitset_free(kept);
	free(gpu_of);
}

void fill_node(const struct core *c, const struct node *n, uint16_t show_flags,
	       enum wire_version v, struct node_info_members *m, struct arena *mem)
{
	m->name = n->name;
	m->node_hostname = n->hostname;
	m->node_addr = n->addr;
	m->bcast_address = n->conf->bcast_addr;
	m->port = n->port;
	m->next_state = n->next_state;
	m->node_state = n->state;
	m->version = n->version_text;
	m->cpus = n->cpus;
	m->boards = n->boards;
	m->sockets = n->sockets;
	m->cores = n->cores_per_socket;
	m->threads = n->threads;
	m->real_memory = n->real_memory_mb;
	m->tmp_disk = n->tmp_disk_mb;
	m->mcs_label = n->mcs_label;
	m->owner = n->owner_uid;
	fill_spec_cores(n, m, mem);
	m->cpu_bind = node_cpu_bind(n);
	m->mem_spec_limit = n->mem_spec_limit_mb ? n->mem_spec_limit_mb : n->conf->mem_spec_limit_mb;
	m->cpus_efctv = core_spec_cpus_left(n);
	/* Clients since 24.11 print NO_VAL as a number. */
	m->cpu_load = n->cpu_load == NO_VAL ? 0 : n->cpu_load;
	m->free_mem = n->free_mem_mb;
	m->weight = n->weight;
	fill_gpu_cores(c, n, m, mem);
	m->reason_uid = n->reason ? n->reason_uid : NO_REASON_IS_ROOT >> v & 1 ? 0 : NO_VAL;
	m->suspend_time = n->conf->suspend_time_sec == NO_VAL ? (uint32_t)power_idle_limit(c, n)
							      : n->conf->suspend_time_sec;
	m->boot_time = n->boot_time;
	m->last_busy = n->last_busy;
	m->reason_time = n->reason_time;
	m->resume_after = n->resume_after;
	m->slurmd_start_time = n->slurmd_start_time;
	m->alloc_cpus = node_cpus_held(n);
	m->alloc_memory = n->mem_alloc_mb;
	/* under select/linear a job has all of a node */
	m->alloc_tres_fmt_str = node_tres(c, n, !(m->alloc_cpus && streq(c->conf->selecttype, "select/linear")), mem);
	m->alloc_tres_weighted = m->alloc_cpus;
	m->arch = n->arch;
	m->features = n->features;
	m->features_act = n->features_active || !n->features || c->conf->modes.names ? n->features_active : "";
	m->gres = gres_text(c, n, mem);
	if (show_flags & SHOW_DETAIL) {
		m->gres_drain = gres_drain_text(c, n, mem);
		m->gres_used = gres_used_text(c, n, v, mem);
	}
	m->os = n->os;
	m->comment = n->comment;
	m->extra = n->extra;
	m->instance_id = n->instance_id;
	m->instance_type = n->instance_type;
	m->parameters = n->parameters ? n->parameters : n->conf->parameters;
	m->reason = n->reason;
	m->energy.consumed_energy = n->joules;
	m->energy.current_watts = n->watts;
	m->energy.ave_watts = n->mean_watts;
	m->ext_sensors.consumed_energy = NO_VAL64;
	m->ext_sensors.temperature = NO_VAL;
	m->power.cap_watts = NO_VAL;
	m->tres_fmt_str = node_tres(c, n, false, mem);
	m->topology_str = n->topology;
	if (n->state & NODE_STATE_RES && resv_of_node(c, n))
		m->resv_name = resv_of_node(c, n)->name;
}

static bool nodes_next(const struct core *c, struct view_record *at)
{
	uint32_t i = at->object ? ((const struct node *)at->object)->index + 1 : 0;

	while (i < c->node_count && !c->node[i])
		i++;
	if (i >= c->node_count)
		return false;
	at->object = c->node[i];
	at->key = i;
	at->gen = c->node[i]->gen ^ (uint64_t)c->settings_gen << 32;
	return true;
}

static bool nodes_from(const struct core *c, uint64_t key, struct view_record *at)
{
	at->object = NULL;
	for (uint64_t i = key; i < c->node_count && !at->object; i++)
		if (c->node[i])
			at->object = c->node[i];
	if (!at->object)
		return false;
	at->key = ((const struct node *)at->object)->index;
	at->gen = ((const struct node *)at->object)->gen ^ (uint64_t)c->settings_gen << 32;
	return true;
}

static int64_t nodes_fill(const struct core *c, const void *object, uint16_t flags,
			  enum wire_version v, void *msg, struct arena *mem)
{
	fill_node(c, object, flags, v, msg, mem);
	return INT64_MAX;
}

const struct view_source view_source_nodes = {
	&node_info_members_desc, nodes_next, nodes_from, nodes_fill
};

/* ---- partitions -------------------------------------------------------- */

bool part_visible(const struct part *p, uint32_t uid, uint32_t gid)
{
	if (p->flags & PART_FLAG_HIDDEN)
		return false;
	if (!p->allow_groups || !p->allow_uids)
		return true;
	return uid == 0 || part_groups_have(p, uid, gid);
}

/* "DefCpuPerGPU=1,DefMemPerGPU=2"; the type is the wire's number. */
static void part_job_defaults(const struct part *p, struct partition_info_members *m,
			      struct arena *mem)
{
	static const char *const names[] = { NULL, "DefCpuPerGPU", "DefMemPerGPU", "DefSegmentSize" };
	struct job_defaults *d = arena_zalloc(mem, 3 * sizeof *d);
	const char *value;
	uint32_t n = 0;

	for (uint16_t type = 1; type <= 3; type++) {
		value = words_value(p->job_defaults, names[type]);
		if (!value)
			continue;
		d[n].type = type;
		d[n++].value = strtoull(value, NULL, 10);
	}
	m->job_defaults_list = n ? d : NULL;
	m->job_defaults_list_count = n;
}

void fill_part(const struct core *c, const struct part *p,
	       struct partition_info_members *m, struct arena *mem)
{

	m->name = p->name;
	m->cpu_bind = p->cpu_bind;
	m->grace_time = p->grace_time_sec;
	m->max_time = p->max_time_min;
	m->default_time = p->default_time_min;
	m->max_nodes = p->max_nodes;
	m->min_nodes = p->min_nodes;
	m->total_nodes = p->total_nodes;
	m->total_cpus = p->all_cpus;
	m->def_mem_per_cpu = p->def_mem;
	m->max_cpus_per_node = p->max_cpus_per_node;
	m->max_cpus_per_socket = p->max_cpus_per_socket;
	m->max_mem_per_cpu = p->max_mem;
	m->flags = p->flags & ~PART_FLAG_DEFAULT;
	if (p == c->default_part)
		m->flags |= PART_FLAG_DEFAULT;
	m->max_share = p->max_share;
	m->over_time_limit = p->over_time_limit;
	m->preempt_mode = p->preempt_mode;
	m->priority_job_factor = p->priority_job_factor;
	m->priority_tier = p->priority_tier;
	m->state_up = p->state_up;
	m->cr_type = p->cr_type;
	m->resume_timeout = p->resume_timeout;
	m->resume_timeout_long = WIDENED(p->resume_timeout);
	m->suspend_timeout = p->suspend_timeout;
	m->suspend_time = p->suspend_time_sec;
	m->allow_accounts = p->allow_accounts;
	m->allow_groups = p->allow_groups;
	m->allow_alloc_nodes = p->alloc_nodes;
	m->allow_qos = p->allow_qos;
	m->qos_char = p->qos;
	m->alternate = p->alternate;
	m->deny_accounts = p->deny_accounts;
	m->deny_qos = p->deny_qos;
	/* The nodes themselves, also for Nodes=ALL and node sets. */
	m->nodes = p->nodes ? p->node_names : p->node_text;
	part_job_defaults(p, m, mem);
	m->nodesets = p->nodesets;
	m->node_inx = p->nodes;
	m->billing_weights_str = p->billing_weights;
	m->topology_name = p->topology;
	m->tres_fmt_str = part_tres(c, p, mem);
}

bool node_hidden(const struct core *c, const struct node *n, uint32_t uid, uint32_t gid)
{
	bool any = false;

	for (uint32_t i = 0; i < c->part_count; i++) {
		const struct part *p = c->part[i];

		if (!p || p->deleted || !p->nodes || !bitset_test(p->nodes, n->index))
			continue;
		any = true;
		if (part_visible(p, uid, gid))
			return false;
	}
	return any;
}
