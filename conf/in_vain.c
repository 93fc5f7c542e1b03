/* SPDX-License-Identifier: Apache-2.0
 *
 * See in_vain.h. */
#include "conf/in_vain.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "conf/keys.h"
#include "conf/names.h"
#include "conf/needs.h"
#include "conf/spared.h"
#include "conf/spec_cores.h"
#include "conf/value.h"
#include "wire/base/hostlist.h"
#include "wire/base/words.h"

struct look {
	const struct conf *c;
	struct conf_problems *problems;
};

/* `o` has a file and a line: a key's origin, or a node. */
#define WARN_AT(p, o, ...) conf_problem_add((p)->problems, false, (o).file ? (o).file : (p)->c->path, (o).line, __VA_ARGS__)
#define WARN(p, key, ...) WARN_AT(p, (p)->c->origin[CONF_KEY_##key], __VA_ARGS__)
#define WARN_CGROUP(p, key, ...) WARN_AT(p, (p)->c->cgroup_origin[CONF_CGROUP_KEY_##key], __VA_ARGS__)

static bool has(const char *text, const char *word)
{
	return text && strstr(text, word);
}

/* ---- confinement -------------------------------------------------------- */

static void cgroup_check(const struct look *p)
{
	const struct conf *c = p->c;
	const struct conf_cgroup *g = &c->cgroup;

	if (has(g->cgroupplugin, "disabled")) {
		if (has(c->taskplugin, "cgroup") || has(c->proctracktype, "cgroup") || has(c->jobacctgathertype, "cgroup"))
			WARN_CGROUP(p, cgroupplugin, "CgroupPlugin=disabled: the cgroup plugins of slurm.conf have no effect, and no job is confined");
		return;
	}
	if (g->cgroupplugin && !words_have("autodetect,cgroup/v1,cgroup/v2", g->cgroupplugin))
		WARN_CGROUP(p, cgroupplugin, "CgroupPlugin=%s is none of autodetect, cgroup/v1, cgroup/v2 and disabled", g->cgroupplugin);
}

static void binding_check(const struct look *p)
{
	if (p->c->taskpluginparam & CONF_TASK_UNITS && !has(p->c->taskplugin, "affinity"))
		WARN(p, taskpluginparam, "TaskPluginParam binds no task without TaskPlugin=task/affinity");
}

static void mcs_check(const struct look *p)
{
	const char *const known = "ondemand,enforced,noselect,select,ondemandselect,privatedata";

	for (const char *s = p->c->mcsparameters; s && *s && *s != ':'; s += strspn(s, CONF_MCS_BETWEEN)) {
		size_t len = strcspn(s, CONF_MCS_BETWEEN ":");

		if (len && !words_have_by(known, s, len, strncasecmp))
			WARN(p, mcsparameters, "MCSParameters: %.*s is unknown and has no effect", (int)len, s);
		s += len;
	}
}

/* ---- jobs --------------------------------------------------------------- */

static void select_check(const struct look *p)
{
	const struct conf *c = p->c;
	bool unit = c->selecttypeparameters & (CONF_SELECT_CPU | CONF_SELECT_CORE | CONF_SELECT_SOCKET);

	if (!unit && has(c->selecttype, "cons_"))
		WARN(p, selecttypeparameters, "SelectTypeParameters lacks a unit such as CR_Core_Memory: jobs get single CPUs%s",
		     c->selecttypeparameters & CONF_SELECT_MEMORY ? "" : ", and memory is not counted");
	if (unit && has(c->selecttype, "linear"))
		WARN(p, selecttypeparameters, "SelectTypeParameters: its unit has no effect, select/linear gives whole nodes");
	for (const struct conf_part *k = c->parts; has(c->selecttype, "linear") && k < c->parts + c->part_count; k++)
		if (k->max_cpus_per_node != CONF_INFINITE || k->max_cpus_per_socket != CONF_INFINITE)
			WARN(p, selecttype, "PartitionName=%s: MaxCPUsPerNode and MaxCPUsPerSocket keep no CPU from a job under select/linear", k->name);
}

static void exit_codes_check(const struct look *p, const char *key, const struct conf_origin *at, const char *list)
{
	for (const char *s = list; s && *s; s += strspn(s, ", ")) {
		unsigned long first, last;
		size_t len = strcspn(s, ", ");

		if (len && !conf_exit_codes(s, &first, &last))
			WARN_AT(p, *at, "%s: %.*s is no exit code or range of them, and has no effect", key, (int)len, s);
		s += len;
	}
}

static void preempt_check(const struct look *p)
{
	const struct conf *c = p->c;

	if (has(c->preempttype, "qos") && !c->accountingstoragetype)
		WARN(p, preempttype, "PreemptType=preempt/qos preempts no job without AccountingStorageType");
	for (const struct conf_part *k = c->parts; !c->preempttype && k < c->parts + c->part_count; k++)
		if (k->preempt_mode != CONF_NO_VAL16 && k->preempt_mode & (CONF_PREEMPT_CANCEL | CONF_PREEMPT_REQUEUE))
			WARN(p, preempttype, "PartitionName=%s: its PreemptMode preempts no job without PreemptType", k->name);
}

/* ---- nodes -------------------------------------------------------------- */

static void health_check(const struct look *p)
{
	uint32_t states = p->c->healthchecknodestate, once = CONF_HEALTH_START_ONLY | CONF_HEALTH_REBOOT_ONLY;

	if (states & once && states & ~once)
		WARN(p, healthchecknodestate, "HealthCheckNodeState: beside START_ONLY or REBOOT_ONLY the other words have no effect");
	if (p->c->healthcheckprogram && !p->c->healthcheckinterval && !(states & once))
		WARN(p, healthcheckprogram, "HealthCheckProgram never runs without HealthCheckInterval");
}

static void power_check(const struct look *p)
{
	const struct conf *c = p->c;

	if (c->suspendtime < CONF_NO_VAL && !(c->suspendprogram && c->resumeprogram))
		WARN(p, suspendtime, "SuspendTime powers no node down without both SuspendProgram and ResumeProgram");
}

static bool is_nodeset(const struct conf *c, const char *name)
{
	for (uint32_t i = 0; i < c->nodeset_count; i++)
		if (streq(c->nodesets[i].name, name))
			return true;
	return strcasecmp(name, "ALL") == 0;
}

/* "n[1-9]:4,login": the first name that is no node and no set, or NULL. */
static const char *first_stranger(const struct conf *c, const char *list, struct arena *mem)
{
	char *plain = arena_strdup(mem, list), **name;
	uint32_t count;

	for (char *colon = plain; (colon = strchr(colon, ':')); )
		memset(colon, ',', 1 + strspn(colon + 1, "0123456789"));
	if (strchr(plain, '{') || hostlist_expand(plain, mem, &name, &count, NULL) != E_OK)
		return NULL;
	for (uint32_t i = 0; i < count; i++)
		if (!conf_node_find(c, name[i]) && !is_nodeset(c, name[i]))
			return name[i];
	return NULL;
}

static void spared_check(const struct look *p)
{
	const struct conf *c = p->c;
	struct arena mem = { 0 };
	/* with MaxNodeCount the name may be that of a node that comes later */
	const char *name = c->suspendexcnodes && !c->origin[CONF_KEY_maxnodecount].text ? first_stranger(c, c->suspendexcnodes, &mem) : NULL;

	if (name)
		WARN(p, suspendexcnodes, "SuspendExcNodes: there is no node %s", name);
	for (const char *s = c->suspendexcparts; s && *s; s += strcspn(s, ","), s += *s == ',') {
		name = arena_strndup(&mem, s, strcspn(s, ","));
		if (*name && !conf_part_find(c, name))
			WARN(p, suspendexcparts, "SuspendExcParts: there is no partition %s", name);
	}
	for (const char *s = c->suspendexcstates; s && *s; s += strcspn(s, ","), s += *s == ',')
		if (*s != ',' && !conf_spared_states(s, strcspn(s, ",")))
			WARN(p, suspendexcstates, CONF_NO_SPARED_STATE, (int)strcspn(s, ","), s);
	arena_fini(&mem);
}

/* Does "0-3,8" name a core beyond so many? */
static bool cores_beyond(const char *list, uint32_t cores)
{
	for (char *end; list && *list; list = end + (*end != '\0'))
		if (strtoul(list, &end, 10) >= cores)
			return true;
	return false;
}

static bool gres_is_far(const struct look *p, const struct conf_node *n)
{
	for (const struct conf_gres *g = n->gres_list; g < n->gres_list + n->gres_count; g++)
		if (cores_beyond(g->cores, (uint32_t)n->sockets * n->cores)) {
			WARN_AT(p, *n, "NodeName=%s has %u cores: of Cores=%s of its %s in gres.conf, no others count",
				n->name, (uint32_t)n->sockets * n->cores, g->cores, g->name);
			return true;
		}
	return false;
}

static bool has_no_whole_socket(const struct look *p, const struct conf_node *n)
{
	struct bitset *kept = bitset_new((uint32_t)n->sockets * n->cores);
	bool whole = false;

	spec_cores_kept(n, kept);
	for (uint32_t s = 0; s < n->sockets; s++)
		whole |= !bitset_count_range(kept, s * n->cores, n->cores);
	bitset_free(kept);
	if (!whole)
		WARN_AT(p, *n, "NodeName=%s keeps cores of every socket for the system: under CR_Socket jobs get none", n->name);
	return !whole;
}

/* One node stands for all that have the same fault. */
static void nodes_check(const struct look *p)
{
	const struct conf *c = p->c;
	bool far = false, cramped = !(c->selecttypeparameters & CONF_SELECT_SOCKET);

	for (const struct conf_node *n = c->nodes; n < c->nodes + c->node_count; n++) {
		far = far || (n->gres_count && gres_is_far(p, n));
		cramped = cramped || ((n->core_spec_cnt || n->cpu_spec_list) && has_no_whole_socket(p, n));
	}
}

void conf_in_vain_check(const struct conf *c, struct conf_problems *problems)
{
	const struct look look = { c, problems }, *p = &look;

	conf_needs_check(c, problems);
	cgroup_check(p);
	binding_check(p);
	mcs_check(p);
	select_check(p);
	exit_codes_check(p, "RequeueExit", &c->origin[CONF_KEY_requeueexit], c->requeueexit);
	exit_codes_check(p, "RequeueExitHold", &c->origin[CONF_KEY_requeueexithold], c->requeueexithold);
	preempt_check(p);
	health_check(p);
	power_check(p);
	spared_check(p);
	if (c->node_count)
		nodes_check(p);
}
