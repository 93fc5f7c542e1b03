/* SPDX-License-Identifier: Apache-2.0
 *
 * Partitions made, changed and deleted while running. */
#include <stdlib.h>
#include <strings.h>

#include "conf/amounts.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/node/nodes.h"
#include "slurmctld/core/state/node_names.h"
#include "slurmctld/core/state/resv.h"
#include "wire/base/strbuf.h"
#include "wire/base/words.h"
#include "wire/proto/assoc.h"
#include "wire/proto/part.h"

#define FLAG_CLEAR(f) ((uint32_t)(f) << PART_FLAG_CLEAR_SHIFT)

/* Exclusive=NO and Exclusive=USER take the place of Exclusive=NODE, which is no flag. */
static bool ends_whole_nodes(uint32_t f)
{
	return f & PART_FLAG_EXC_TOPO_CLR &&
		f & (PART_FLAG_EXCLUSIVE_USER | FLAG_CLEAR(PART_FLAG_EXCLUSIVE_USER));
}

static void change_flags(struct core *c, struct part *p, uint32_t f)
{
	static const uint32_t all[] = {
		PART_FLAG_DEFAULT, PART_FLAG_HIDDEN, PART_FLAG_NO_ROOT, PART_FLAG_ROOT_ONLY,
		PART_FLAG_REQ_RESV, PART_FLAG_LLN, PART_FLAG_EXCLUSIVE_USER, PART_FLAG_PDOI,
	};

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++) {
		if (f & all[i])
			p->flags |= all[i];
		else if (f & FLAG_CLEAR(all[i]))
			p->flags &= ~all[i];
	}
	if (f & PART_FLAG_EXCLUSIVE_TOPO)
		p->flags = (p->flags | PART_FLAG_EXCLUSIVE_TOPO) & ~(uint32_t)PART_FLAG_EXCLUSIVE_USER;
	else if (f & PART_FLAG_EXC_TOPO_CLR)
		p->flags &= ~(uint32_t)PART_FLAG_EXCLUSIVE_TOPO;
	if (f & PART_FLAG_DEFAULT) {
		if (c->default_part && c->default_part != p) {
			c->default_part->flags &= ~(uint32_t)PART_FLAG_DEFAULT;
			part_dirty(c, c->default_part);
		}
		c->default_part = p;
	} else if (f & FLAG_CLEAR(PART_FLAG_DEFAULT) && c->default_part == p) {
		c->default_part = NULL;
	}
}

/* GANG is the cluster's to set; it stays where it is set. */
static void change_preempt(struct part *p, uint16_t mode)
{
	if (mode == NO_VAL16 || mode & PREEMPT_MODE_GANG ||
	    (mode & ~PREEMPT_MODE_PRIORITY) > PREEMPT_MODE_CANCEL)
		return;
	if (p->preempt_mode != NO_VAL16)
		mode |= p->preempt_mode & PREEMPT_MODE_GANG;
	p->preempt_mode = mode;
}

static void change_scalars(struct part *p, const struct update_partition_msg *m)
{
#define SET32(to, from) if (m->from != NO_VAL) p->to = m->from;
#define SET16(to, from) if (m->from != NO_VAL16) p->to = m->from;
	SET32(max_time_min, max_time)
	if (m->default_time != NO_VAL && m->default_time <= p->max_time_min)
		p->default_time_min = m->default_time;
	SET32(max_nodes, max_nodes)
	SET32(min_nodes, min_nodes)
	SET32(grace_time_sec, grace_time)
	SET32(max_cpus_per_node, max_cpus_per_node)
	SET32(max_cpus_per_socket, max_cpus_per_socket)
	SET16(max_share, max_share)
	SET16(over_time_limit, over_time_limit)
	SET16(priority_job_factor, priority_job_factor)
	SET16(priority_tier, priority_tier)
	SET16(state_up, state_up)
#undef SET16
#undef SET32
	change_preempt(p, m->preempt_mode);
	if (m->cpu_bind && m->cpu_bind != NO_VAL)
		p->cpu_bind = m->cpu_bind == CPU_BIND_OFF ? 0 : m->cpu_bind;
	if (m->def_mem_per_cpu != NO_VAL64)
		p->def_mem = m->def_mem_per_cpu;
	if (m->max_mem_per_cpu != NO_VAL64)
		p->max_mem = m->max_mem_per_cpu;
}

static void change_strings(struct part *p, const struct update_partition_msg *m)
{
	const struct { char **to; const char *from; } all[] = {
		{ &p->allow_accounts, m->allow_accounts }, { &p->allow_groups, m->allow_groups },
		{ &p->allow_qos, m->allow_qos }, { &p->alternate, m->alternate },
		{ &p->alloc_nodes, m->allow_alloc_nodes }, { &p->deny_accounts, m->deny_accounts },
		{ &p->deny_qos, m->deny_qos }, { &p->qos, m->qos_char },
		{ &p->billing_weights, m->billing_weights_str },
		{ &p->job_defaults, m->job_defaults_str },
	};

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++) {
		bool plain = all[i].to == &p->deny_accounts || all[i].to == &p->deny_qos || all[i].to == &p->qos;
		const char *unset = all[i].to == &p->alternate ? "NONE" : plain ? "" : "ALL";

		if (all[i].from)
			node_set_str(all[i].to, strcasecmp(all[i].from, unset) ? all[i].from : NULL);
	}
}

/* "cpu=1.0,mem=0.25G": of resources that are counted here. */
static bool weights_valid(const struct core *c, const char *text)
{
	struct arena mem = { 0 };
	bool good = !amounts_weights_fault(text, &mem) && !amounts_uncounted(text, c->conf->accountingstoragetres, &mem);

	arena_fini(&mem);
	return good;
}

static bool job_defaults_valid(const char *text)
{
	static const struct { const char *key; uint64_t most; } all[] = {
		{ "DefCpuPerGPU=", UINT64_MAX }, { "DefMemPerGPU=", UINT64_MAX }, { "DefSegmentSize=", NO_VAL16 - 1 },
	};

	for (const char *p = text; *p; p += strcspn(p, ","), p += *p == ',') {
		char *end = NULL;

		for (size_t i = 0; i < sizeof all / sizeof *all; i++)
			if (!strncasecmp(p, all[i].key, strlen(all[i].key)) && strtoull(p + strlen(all[i].key), &end, 10) > all[i].most)
				return false;
		if (!end || end[-1] == '=' || (*end && *end != ','))
			return false;
	}
	return true;
}

/* The list to its next comma outside of brackets; *at is behind that then. */
static char *next_signed(const char **at, struct arena *mem)
{
	const char *from = *at, *p = from;
	int deep = 0;

	for (; *p && (*p != ',' || deep); p++)
		deep += (*p == '[') - (*p == ']');
	*at = p + (*p == ',');
	return arena_printf(mem, "%.*s", (int)(p - from), from);
}

/* "c1,c2" or the name of a node set: these; "+c3,-c[1-2]", each with its sign: more, and fewer. */
static enum err nodes_wanted(const struct core *c, const struct part *p, const char *text, struct bitset *next,
			     struct strbuf *sets, struct err_text *why)
{
	struct bitset *some = bitset_new(c->node_count);
	struct arena mem = { 0 };
	enum err rc = E_OK;
	bool fewer = false;

	if (*text != '+' && *text != '-')
		rc = node_names_parse(c, text, next, sets, why);
	else
		bitset_copy(next, p->nodes);
	while (rc == E_OK && (*text == '+' || *text == '-')) {
		const char *one = next_signed(&text, &mem);

		bitset_clear_all(some);
		rc = node_names_parse(c, one + 1, some, *one == '+' ? sets : NULL, *one == '+' ? why : NULL);
		if (rc != E_OK && *one == '-' && hostlist_expand(one + 1, &mem, &(char **){ NULL }, &(uint32_t){ 0 }, NULL) == E_OK) {
			(void)nodes_parse(c, one + 1, some, NULL);      /* a node that is gone is out already */
			rc = E_OK;
		}
		fewer |= *one == '-';
		if (*one == '+')
			bitset_or(next, some);
		else
			bitset_and_not(next, some);
		if (*text && *text != '+' && *text != '-')
			rc = E_INVALID_NODE_NAME;
	}
	if (fewer)      /* a set would bring back what was taken out of it */
		strbuf_fini(sets);
	arena_fini(&mem);
	bitset_free(some);
	return rc;
}

static enum err change_nodes(struct core *c, struct part *p, const char *text,
			     struct err_text *why)
{
	struct bitset *next = bitset_new(c->node_count);
	struct strbuf sets = { 0 };
	const char **names;
	uint32_t count = 0;
	char *list;
	enum err rc = nodes_wanted(c, p, text, next, &sets, why);

	if (rc != E_OK) {
		bitset_free(next);
		strbuf_fini(&sets);
		return rc;
	}
	bitset_free(p->nodes);
	p->nodes = next;
	names = mem_alloc((c->node_count + 1) * sizeof(*names));
	bitset_foreach(i, next)
		names[count++] = c->node[i]->name;
	list = hostlist_compress_sorted(names, count);
	node_set_str(&p->node_text, list);
	node_set_str(&p->nodesets, sets.s);
	strbuf_fini(&sets);
	free(list);
	free(names);
	part_count(c, p);
	part_nodes_index(c);
	resv_follow_nodes(c);
	return E_OK;
}

/* The limits of a relative QOS are parts of one partition. */
static bool is_relative_to_other(const struct core *c, const struct part *p, const char *name)
{
	const struct qos *q = name ? qos_named(c, name) : NULL;
	const struct part *has = q && q->rec->flags & QOS_RELATIVE ? qos_part(c, q) : NULL;

	return has && has != p;
}

/* Where QOS are known, only those can be named. */
static bool qos_list_valid(const struct core *c, const char *text)
{
	char name[256];

	if (!c->records || !text || strcasecmp(text, "ALL") == 0)
		return true;
	for (const char *p = text; *p; p += strcspn(p, ","), p += *p == ',') {
		size_t n = strcspn(p, ",");

		snprintf(name, sizeof(name), "%.*s", (int)n, p);
		if (n && (n >= sizeof(name) || !qos_named(c, name)))
			return false;
	}
	return true;
}

static enum err part_rpc_change(struct core *c, struct part *p,
				const struct update_partition_msg *m,
		       struct err_text *why, struct effects *out)
{
	enum err rc = E_OK;

	if (m->billing_weights_str && !weights_valid(c, m->billing_weights_str))
		return E_INVALID_TRES_BILLING_WEIGHTS;
	if (m->job_defaults_str && !job_defaults_valid(m->job_defaults_str))
		return E_INVALID_JOB_DEFAULTS;
	if (!qos_list_valid(c, m->allow_qos) || !qos_list_valid(c, m->deny_qos) ||
	    (c->records && m->qos_char && *m->qos_char && !qos_named(c, m->qos_char)))
		return E_INVALID_QOS;
	if (is_relative_to_other(c, p, m->qos_char))
		return E_INVALID_RELATIVE_QOS;
	if (m->topology_name && !topo_named(c, m->topology_name))
		return E_REQUESTED_TOPO_CONFIG_UNAVAILABLE;
	if (m->nodes)
		rc = change_nodes(c, p, m->nodes, why);
	if (rc != E_OK)
		return rc;
	change_flags(c, p, m->flags);
	change_scalars(p, m);
	if (m->flags & PART_FLAG_EXCLUSIVE_TOPO)
		p->max_share = 0;       /* who has the block has its nodes too */
	else if (!p->max_share && m->max_share == NO_VAL16 && ends_whole_nodes(m->flags))
		p->max_share = 1;
	change_strings(p, m);
	if (!c->records && ((m->allow_qos && p->allow_qos) || (m->deny_qos && p->deny_qos) || (m->qos_char && p->qos)))
		effect_log(out, 2, "partition %s: QOS, AllowQos and DenyQos have no effect without AccountingStorageType", p->name);
	if (conf_accounts_in_vain(c->conf, m->allow_accounts) || conf_accounts_in_vain(c->conf, m->deny_accounts))
		effect_log(out, 2, "partition %s: AllowAccounts and DenyAccounts have no effect without AccountingStorageEnforce=associations", p->name);
	if (m->deny_qos && !strcasecmp(m->deny_qos, "ALL"))
		effect_log(out, 2, "partition %s: DenyQos=ALL denies no QOS; State=DRAIN closes a partition", p->name);
	if (m->topology_name)
		node_set_str(&p->topology, m->topology_name);
	part_dirty(c, p);
	c->parts_changed = true;
	if (m->qos_char)
		assoc_parts_follow(c);
	if (m->allow_groups) {
		free(p->allow_uids);
		p->allow_uids = NULL;
		p->allow_uid_count = 0;
		if (p->allow_groups)
			effects_add(out, EFF_GROUPS)->part = p->index;
	}
	sched_nodes_changed(c);
	c->wants_sched = true;
	return E_OK;
}

static bool part_rpc_admin(const struct core_event *ev, struct effects *out)
{
	if (ev->caller.root_or_slurm || ev->caller.operator_)
		return true;
	effect_log(out, 2, "Security violation, UPDATE_PARTITION RPC from uid=%u",
		   ev->caller.uid);
	effect_reply_rc(out, ev, E_USER_ID_MISSING);
	return false;
}

/* Jobs whose partition was not there when slurmctld started wait for it. */
static void orphans_adopt(struct core *c)
{
	for (struct job *j = c->job_first; j; j = j->next) {
		if (j->part || part_list_of(c, job_str(j, JS_PARTITION), &j->part, NULL) != E_OK)
			continue;
		assoc_job_follow(c, j);         /* The partition's QOS counts the job from now on. */
		if (job_is_pending(j) && !job_is_completing(j))
			sched_job_changed(c, j);
	}
}

void rpc_create_part(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct update_partition_msg *m = ev->body;
	struct err_text why = { "" };
	struct part *p;
	enum err rc;

	if (!part_rpc_admin(ev, out))
		return;
	if (!m->name || !*m->name || strlen(m->name) > 255 || part_find(c, m->name)) {
		effect_reply_rc_msg(out, ev, E_INVALID_PARTITION_NAME,
				    m->name && *m->name ? "partition exists already" : "");
		return;
	}
	p = part_new(c, m->name);
	p->flags = c->conf->disablerootjobs ? PART_FLAG_NO_ROOT : 0;
	rc = part_rpc_change(c, p, m, &why, out);
	if (rc != E_OK) {
		/* Nothing knows it yet. */
		c->part_count--;
		part_free(p);
	} else {
		part_nodes_index(c);
		orphans_adopt(c);
	}
	effect_reply_rc_msg(out, ev, rc, why.text);
}

void rpc_update_part(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct update_partition_msg *m = ev->body;
	struct part *p = part_find(c, m->name);
	struct err_text why = { "" };
	enum err rc;

	if (!part_rpc_admin(ev, out))
		return;
	rc = p ? part_rpc_change(c, p, m, &why, out) : E_INVALID_PARTITION_NAME;
	effect_reply_rc_msg(out, ev, rc, why.text);
}

/* The partition that a job keeps from being deleted.  Of several it is, as in Slurm, the last in which the job is
 * tried, or the first while it is held.  Until the job is eligible, tiers alone order them. */
static const struct part *part_kept_by(const struct core *c, const struct job *j)
{
	struct part *part[JOB_PARTS_MAX];
	bool early = !j->priority || j->bitflags & JOB_DEPENDENT || j->rare->begin_time > c->now;
	uint32_t parts = 0;

	if (job_is_pending(j) && !job_is_completing(j))
		parts = parts_of_text(c, job_str(j, JS_PARTITION), early, part, JOB_PARTS_MAX);
	return parts > 1 ? part[j->priority ? parts - 1 : 0] : j->part;
}

static bool in_use(const struct core *c, const struct part *p)
{
	for (const struct job *j = c->job_first; j; j = j->next)
		if ((!job_is_finished(j) || (job_is_completing(j) && j->bitflags & CRON_JOB)) && part_kept_by(c, j) == p)
			return true;
	for (const struct resv *v = c->resv_first; v; v = v->next)
		if (streq(v->partition, p->name))
			return true;
	return false;
}

void rpc_delete_part(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct delete_partition_msg *m = ev->body;
	struct part *p = part_find(c, m->name);

	if (!part_rpc_admin(ev, out))
		return;
	if (!p) {
		effect_reply_rc(out, ev, E_INVALID_PARTITION_NAME);
		return;
	}
	if (in_use(c, p)) {
		effect_reply_rc(out, ev, E_PARTITION_IN_USE);
		return;
	}
	p->deleted = true;
	if (c->default_part == p)
		c->default_part = NULL;
	if (conf_part_find(c->conf, p->name)) {
		part_dirty(c, p);
	} else {                /* a row would hide a later line of that name */
		core_row_gone(c, TAB_PART, name_key(p->name));
		p->gen++;
		settings_touch(c);
	}
	part_nodes_index(c);
	for (struct job *j = c->job_first; j; j = j->next) {
		if (!job_drop_gone_parts(c, j))
			continue;
		if (job_is_pending(j) && j->part == p) {
			job_part_first(c, j);
			job_memory_follow(c, j);
			job_tres_complete(c, j);
		}
		if (j->listed)
			sched_job_changed(c, j);
	}
	c->parts_changed = true;
	sched_nodes_changed(c);
	effect_reply_rc(out, ev, E_OK);
}
