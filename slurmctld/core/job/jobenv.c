/* SPDX-License-Identifier: Apache-2.0
 *
 * The environment of programs that run at the controller for a job.  What
 * only the shell knows, names of user and group, it adds. */
#include <stdlib.h>

#include "slurmctld/core/job/jobenv_i.h"
#include "slurmctld/core/place/steps.h"
#include "slurmctld/core/state/resv.h"
#include "wire/base/sluid.h"
#include "wire/base/strbuf.h"
#include "wire/cpu_freq.h"
#include "wire/frame.h"

/* "4(x2),2" */
const char *job_cpus_per_node(struct effects *out, const struct job *j)
{
	uint32_t n = j->alloc ? j->alloc->node_count : 0;
	uint16_t *cpus = arena_alloc(&out->mem, (n + 1) * sizeof(*cpus));

	for (uint32_t i = 0; i < n; i++)
		cpus[i] = j->alloc->share[i].cpus;
	return n ? counts_text(out, cpus, n) : "";
}

const char *counts_text(struct effects *out, const uint16_t *count, uint32_t n)
{
	struct strbuf b = { 0 };
	const char *s;

	for (uint32_t i = 0, run; i < n; i += run) {
		for (run = 1; i + run < n && count[i + run] == count[i]; run++)
			;
		strbuf_printf(&b, run > 1 ? "%s%u(x%u)" : "%s%u", i ? "," : "", count[i], run);
	}
	s = arena_strdup(&out->mem, b.s);
	strbuf_fini(&b);
	return s;
}

const char *job_tasks_per_node(const struct core *c, struct effects *out, const struct job *j)
{
	uint32_t n = j->alloc->node_count;
	uint16_t *tasks = arena_zalloc(&out->mem, (n + 1) * sizeof(*tasks));

	job_layout_tasks(c, j, tasks, &out->mem);
	return counts_text(out, tasks, n);
}

/* Plugins of the submitting command passed these on: "X=y" 0x1f ...  With SPANK_ before
 * them they can be no variable that means something to a program. */
static void add_spank(struct env *e, const struct job *j)
{
	char *s = arena_strdup(&e->out->mem, job_str(j, JS_SPANK_ENV)), *end;

	for (; s && (end = strchr(s, 0x1f)); s = end + 1) {
		*end = '\0';
		if (strchr(s, '=') && e->n < e->cap)
			e->v[e->n++] = strncmp(s, "SPANK_", 6) == 0 ? s :
				       arena_printf(&e->out->mem, "SPANK_%s", s);
	}
}

/* The leader's programs are told the nodes of all components. */
static void add_het(struct env *e, struct core *c, const struct job *j)
{
	struct bitset *nodes;
	const char *list;

	if (!j->rare->het_job_id)
		return;
	add_number(e, "SLURM_PACK_JOB_ID", j->rare->het_job_id);
	add_number(e, "SLURM_PACK_JOB_OFFSET", j->rare->het_job_offset);
	add_number(e, "SLURM_HET_JOB_ID", j->rare->het_job_id);
	add_number(e, "SLURM_HET_JOB_OFFSET", j->rare->het_job_offset);
	if (het_is_part(j))
		return;
	nodes = effects_bitset(e->out, c->node_count);
	for (const struct job *k = j; k; k = k->ties->het_next)
		if (k->alloc)
			bitset_or(nodes, k->alloc->nodes);
		else if (job_str(k, JS_NODES))          /* it has ended first */
			(void)nodes_parse(c, job_str(k, JS_NODES), nodes, NULL);
	if (!bitset_count(nodes))       /* it has never run */
		return;
	list = effects_hostlist(c, e->out, nodes);
	add(e, "SLURM_PACK_JOB_NODELIST", list);
	add(e, "SLURM_HET_JOB_NODELIST", list);
}

static void add_ids(struct env *e, struct core *c, const struct job *j)
{
	char sluid[SLUID_TEXT];

	if (j->sluid)
		add(e, "SLURM_JOB_SLUID", sluid_text(j->sluid, sluid));
	add(e, "SLURM_CLUSTER_NAME", c->conf->clustername);
	add_number(e, "SLURM_JOB_ID", j->id);
	add_number(e, "SLURM_JOBID", j->id);
	add_number(e, "SLURM_JOB_UID", j->uid);
	add_number(e, "SLURM_JOB_GID", j->gid);
	add_het(e, c, j);
	if (!j->array_job_id || j->array_task_id == NO_VAL)
		return;
	add_number(e, "SLURM_ARRAY_JOB_ID", j->array_job_id);
	add_number(e, "SLURM_ARRAY_TASK_ID", j->array_task_id);
}

static void add_end(struct env *e, const struct job *j)
{
	add_number(e, "SLURM_JOB_EXIT_CODE", j->run->exit_code);
	add_number(e, "SLURM_JOB_DERIVED_EC", j->run->derived_ec);
	add(e, "SLURM_JOB_EXIT_CODE2", status_text(e->out, j->run->exit_code));
}

static void add_array(struct env *e, struct core *c, const struct job *j, bool granted)
{
	const char **v = NULL;
	uint32_t n = 0;

	job_environment_add(c, e->out, j, granted, &v, &n);
	for (uint32_t i = 0; i < n && e->n < e->cap; i++)
		e->v[e->n++] = v[i];
}

const char *job_exclusive_text(const struct job *j)
{
	static const char *const word[] = { "NO", "NODE", "USER", "MCS", "TOPO" };

	return word[job_exclusive(j)];
}

const char **job_environment(struct core *c, struct effects *out, const struct job *j,
			     bool has_ended)
{
	static const struct { const char *name; enum job_string s; } texts[] = {
		{ "SLURM_JOB_NAME", JS_NAME }, { "SLURM_JOB_ACCOUNT", JS_ACCOUNT },
		{ "SLURM_JOB_QOS", JS_QOS }, { "SLURM_WCKEY", JS_WCKEY },
		{ "SLURM_JOB_NODELIST", JS_NODES }, { "SLURM_JOB_LICENSES", JS_LICENSES },
		{ "SLURM_JOB_COMMENT", JS_COMMENT },
		{ "SLURM_JOB_EXTRA", JS_EXTRA },
		{ "SLURM_JOB_STDIN", JS_STD_IN },
		{ "SLURM_JOB_STDERR", JS_STD_ERR }, { "SLURM_JOB_WORK_DIR", JS_WORK_DIR },
		{ "SLURM_JOB_SELINUX_CONTEXT", JS_SELINUX_CONTEXT },
		{ "SLURM_JOB_DEPENDENCY", JS_DEPENDENCY },
	};
	const char *spank = job_str(j, JS_SPANK_ENV);
	struct env e = { .out = out, .cap = NAMES_MAX + (spank ? strlen(spank) / 2 : 0) };

	e.v = arena_zalloc(&out->mem, (e.cap + 1) * sizeof(*e.v));
	e.v[e.n++] = DEFAULT_PATH;
	add_ids(&e, c, j);
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++)
		add(&e, texts[i].name, job_str(j, texts[i].s));
	add(&e, "SLURM_JOB_PARTITION", j->part ? j->part->name : job_str(j, JS_PARTITION));
	add(&e, "SLURM_JOB_RESERVATION", resv_name_at(c, j));
	add(&e, "SLURM_JOB_CONSTRAINTS", job_features_had(c, j));
	add(&e, "SLURM_JOB_STDOUT", job_std_out(j));
	add(&e, "SLURM_JOB_OVERSUBSCRIBE", job_share_text(j));
	add(&e, "SLURM_JOB_EXCLUSIVE", job_exclusive_text(j));
	add_number(&e, "SLURM_JOB_RESTART_COUNT", j->run->restart_cnt);
	add_number(&e, "SLURM_JOB_START_TIME", j->start_time);
	add_number(&e, "SLURM_JOB_END_TIME", j->run->end_time);
	if (j->alloc) {
		add(&e, "SLURM_JOB_CPUS_PER_NODE", job_cpus_per_node(out, j));
		add_number(&e, "SLURM_JOB_NUM_NODES", j->alloc->node_count);
	}
	add_array(&e, c, j, false);
	if (has_ended)
		add_end(&e, j);
	add_spank(&e, j);
	return e.v;
}

/* ---- batch scripts ------------------------------------------------------ */

static const char *profile_text(struct effects *out, uint32_t profile)
{
	static const char *const word[] = { "Energy", "Task", "Lustre", "Network" };
	static const uint8_t order[] = { 0, 2, 3, 1 };  /* as stock lists them */
	const char *s = "";

	if (profile & 1 && profile != UINT32_MAX)       /* all ones: all of them */
		return "None";
	for (size_t i = 0; i < sizeof(order); i++)
		if (profile & 2u << order[i])
			s = arena_printf(&out->mem, "%s%s%s", s, *s ? "," : "", word[order[i]]);
	return s;
}

static const char *freq_text(struct effects *out, uint32_t v)
{
	if (!v || v == NO_VAL)
		return NULL;
	if (!(v & FREQ_WORD))
		return arena_printf(&out->mem, "%u", v);
	return cpu_freq_word(v) ? cpu_freq_word(v) : "Unknown";
}

/* "Low-High:Performance", as --cpu-freq takes it. */
static const char *cpu_freq_text(struct effects *out, const struct job *j)
{
	const char *min = freq_text(out, j->rare->cpu_freq_min), *max = freq_text(out, j->rare->cpu_freq_max);
	const char *gov = freq_text(out, j->rare->cpu_freq_gov);

	if (min && max && gov)
		return arena_printf(&out->mem, "%s-%s:%s", min, max, gov);
	if (min && max)
		return arena_printf(&out->mem, "%s-%s", min, max);
	return max ? max : gov;
}

/* SLURM_GPUS as sbatch exports it: "a100:4" for "gres/gpu:a100:4".  NULL: none, or a list of gres. */
static const char *gpus_text(const char *per_job)
{
	static const char name[] = "gres/gpu:";

	return per_job && !strncmp(per_job, name, strlen(name)) && !strchr(per_job, ',') ? per_job + strlen(name) : NULL;
}

static void add_batch(struct env *e, struct core *c, const struct job *j)
{
	static const char *const over[] = { "NO", "YES", "OK" };

	add(e, "SLURM_JOB_NAME", job_str(j, JS_NAME));
	add(e, "SLURM_JOB_OVERSUBSCRIBE", over[job_oversubscribe(j)]);
	add(e, "SLURM_JOB_EXCLUSIVE", job_exclusive_text(j));
	if (j->open_mode)
		add(e, "SLURM_OPEN_MODE", j->open_mode == OPEN_MODE_APPEND ? "a" : "t");
	add(e, "SLURM_JOB_DEPENDENCY", job_str(j, JS_DEPENDENCY));
	if (j->rare->profile && j->rare->profile != NO_VAL)
		add(e, "SLURM_PROFILE", profile_text(e->out, j->rare->profile));
	add(e, "SLURM_ACCTG_FREQ", job_str(j, JS_ACCTG_FREQ));
	add(e, "SLURM_NETWORK", job_str(j, JS_NETWORK));
	add(e, "SLURM_CPU_FREQ_REQ", cpu_freq_text(e->out, j));
	if (j->rare->segment_size)
		add_number(e, "SLURM_JOB_SEGMENT_SIZE", j->rare->segment_size);
	/* An update of the tasks changes the sum of their GPUs.  Components of a job have variables of other names. */
	if (job_text_names_gpu(job_str(j, JS_TRES_PER_TASK)) && !j->rare->het_job_id)
		add(e, "SLURM_GPUS", gpus_text(job_str(j, JS_TRES_PER_JOB)));
	if (j->run->retried_oom)        /* or its steps would ask for what sbatch has exported */
		add(e, "SLURM_MEM_PER_GPU", j->bitflags & JOB_MEM_SET ? NULL : gpus_text(job_str(j, JS_MEM_PER_TRES)));
	add(e, "SLURM_TASKS_PER_NODE", job_tasks_per_node(c, e->out, j));
}

/* What commands and node daemons of newer releases leave to the controller. */
uint32_t batch_environment(struct core *c, struct effects *out, const struct job *j,
			   const char ***env)
{
	const char **het;
	uint32_t hets;
	struct env e = { .out = out };

	het_environment(c, out, j, &het, &hets);
	e.cap = NAMES_MAX + hets + (job_str(j, JS_BURST_ENV) ? strlen(job_str(j, JS_BURST_ENV)) : 0);
	e.v = arena_alloc(&out->mem, e.cap * sizeof(*e.v));
	add_array(&e, c, j, true);
	for (uint32_t i = 0; i < hets; i++)
		e.v[e.n++] = het[i];
	add_batch(&e, c, j);
	if (wire_version_in(wire_version_nearest(j->start_protocol), UNTIL(23_11)))    /* its sbcast knows cloud nodes by that alone */
		add(&e, "SLURM_NODE_ALIASES", remote_aliases(c, out, j));
	*env = e.v;
	return (uint32_t)e.n;
}
