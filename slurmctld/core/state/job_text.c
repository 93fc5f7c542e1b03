/* SPDX-License-Identifier: Apache-2.0
 *
 * What of a job is told in words or lists: its name in messages, its features,
 * the resources it asked for. */
#include <stdio.h>
#include <stdlib.h>

#include "slurmctld/core/state/burst.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/tres.h"
#include "wire/base/words.h"
#include "wire/proto/base.h"

void step_id_fill(const struct job *j, uint32_t step, struct step_id_members *id)
{
	id->sluid = j->sluid;
	id->job_id = j->id;
	id->step_id = step;
	id->step_het_comp = NO_VAL;
}

char *job_nodes_text(struct core *c, const struct job *j)
{
	if (!j->alloc || !j->alloc->node_count)
		return NULL;
	return node_shares_text(c, j->alloc->share, j->alloc->node_count, false);
}

const char *job_share_text(const struct job *j)
{
	switch (j->shared) {
	case JOB_SHARED_NONE:
		return "NO";
	case JOB_SHARED_OK:
		return "YES";
	case JOB_SHARED_USER:
		return "USER";
	case JOB_SHARED_MCS:
		return "MCS";
	case JOB_SHARED_TOPO:
		return "TOPO";
	}
	return "OK";
}

/* A stored list: every element ends in 0x1f (see submit.c). */
void job_list_split(struct arena *mem, const struct job *j, enum job_string which,
		    const char ***v, uint32_t *n)
{
	char *s = arena_strdup(mem, job_str(j, which)), *end;

	*n = 0;
	if (!s)
		return;
	*v = arena_alloc(mem, (strlen(s) + 1) * sizeof(**v));
	for (; (end = strchr(s, 0x1f)); s = end + 1) {
		*end = '\0';
		(*v)[(*n)++] = s;
	}
}

void feature_str_set(struct job *j, enum job_string which, const char *expr)
{
	char *text = mem_strdup(expr);

	for (char *p = text; p && *p; p++)
		if (*p == ',')
			*p = '&';
	job_str_set(j, which, text);
	free(text);
}

/* Does one of the two have units of that type's name without a type? */
static bool either_untyped(const struct core *c, uint32_t t, const uint64_t *a, const uint64_t *b)
{
	for (uint32_t k = 0; k < c->gres_type_count; k++)
		if ((a[k] || b[k]) && gres_same_name(c, k, t) && gres_is_bare(c, k))
			return true;
	return false;
}

/* Raise `units` to the amounts in `other`, type by type.  Where one has no type, all of the name are compared, and replaced, together. */
static void gres_raise(const struct core *c, uint64_t *units, const uint64_t *other)
{
	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		if (other[t] && !either_untyped(c, t, units, other)) {
			units[t] = other[t] > units[t] ? other[t] : units[t];
			continue;
		}
		if (!other[t] || gres_sum(c, t, other) <= gres_sum(c, t, units))
			continue;
		for (uint32_t k = 0; k < c->gres_type_count; k++)
			if (gres_same_name(c, k, t))
				units[k] = other[k];
	}
}

/* Units of gres that the request comes to, as far as it says. */
static void gres_asked(struct core *c, const struct job *j, uint64_t *units)
{
	const uint64_t sockets = j->rare->sockets_per_node == NO_VAL16 ? 1 : j->rare->sockets_per_node;
	const struct { enum job_string s; uint64_t times; } all[] = {
		{ JS_TRES_PER_NODE, j->min_nodes }, { JS_TRES_PER_JOB, 1 },
		{ JS_TRES_PER_TASK, j->num_tasks && j->num_tasks != NO_VAL ? j->num_tasks : 1 },
		{ JS_TRES_PER_SOCKET, j->min_nodes * sockets },
	};
	uint64_t *one;
	bool summed;            /* --gpus and --gpus-per-task give the sum over all sockets */

	if (!c->gres_type_count)
		return;
	summed = job_text_names_gpu(job_str(j, JS_TRES_PER_JOB)) || job_text_names_gpu(job_str(j, JS_TRES_PER_TASK));
	one = mem_zalloc(c->gres_type_count * sizeof(*one));
	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++) {
		const char *text = job_str(j, all[i].s);

		if (!text || !strstr(text, "gres"))
			continue;
		memset(one, 0, c->gres_type_count * sizeof(*one));
		gres_parse(c, text, one, NULL);
		for (uint32_t t = 0; t < c->gres_type_count; t++)
			if (all[i].s != JS_TRES_PER_SOCKET || !streq(c->gres_name[t], "gpu") || !summed)
				one[t] *= all[i].times;
		gres_raise(c, units, one);
	}
	free(one);
	if (!j->rare->ntasks_per_tres || j->rare->ntasks_per_tres == NO_VAL16 || j->num_tasks == NO_VAL)
		return;
	for (uint32_t t = 0; t < c->gres_type_count; t++)       /* as many as the tasks need */
		if (streq(c->gres_name[t], "gpu") && streq(c->gres_type[t], "gpu") && !gres_sum(c, t, units))
			units[t] = j->num_tasks / j->rare->ntasks_per_tres;
}

bool job_text_names_gpu(const char *text)
{
	for (const char *p = text; p && *p; p += strcspn(p, ","), p += *p == ',') {
		const char *name = p + (!strncmp(p, "gres", 4) && strcspn(p, "/:") == 4 ? 5 : 0), *last = p + strcspn(p, ",");

		while (last > name && last[-1] == '0')
			last--;
		if (strcspn(name, ":=,") == 3 && !strncmp(name, "gpu", 3) && (*last != '0' || !strchr(":=", last[-1])))
			return true;
	}
	return false;
}

bool job_asks_for_gpu(const struct job *j)
{
	static const enum job_string all[] = {
		JS_TRES_PER_JOB, JS_TRES_PER_NODE, JS_TRES_PER_SOCKET, JS_TRES_PER_TASK,
	};

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++)
		if (job_text_names_gpu(job_str(j, all[i])))
			return true;
	return j->rare->ntasks_per_tres && j->rare->ntasks_per_tres != NO_VAL16;
}

const char *job_per_gpu(const struct core *c, const struct job *j, bool mem, char buf[40])
{
	const char *text = job_str(j, mem ? JS_MEM_PER_TRES : JS_CPUS_PER_TRES), *v = NULL;
	uint64_t all = mem ? c->conf->defmempergpu : c->conf->defcpupergpu, n = 0;

	if (job_text_names_gpu(text))   /* 0 is as if it had said nothing */
		return text;
	if (!j->part || j->bitflags & JOB_PER_GPU_KEPT || !job_asks_for_gpu(j) || (!mem && j->bitflags & JOB_CPUS_SET))
		return NULL;
	v = words_value(j->part->job_defaults, mem ? "DefMemPerGPU" : "DefCpuPerGPU");
	if (v)
		n = strtoull(v, NULL, 10);
	else if (all != NO_VAL64)
		n = all;
	if (!n)
		return NULL;
	snprintf(buf, 40, "gpu:%llu", (unsigned long long)n);
	return buf;
}

static const struct { enum job_string text; uint64_t note; } per_gpu[] = {
	{ JS_CPUS_PER_TRES, JOB_GPU_CPUS_USUAL }, { JS_MEM_PER_TRES, JOB_GPU_MEM_USUAL },
};

void job_per_gpu_keep(const struct core *c, struct job *j)
{
	char buf[40];

	if (!job_asks_for_gpu(j))
		return;
	for (size_t i = 0; i < 2; i++)
		if (job_per_gpu(c, j, per_gpu[i].text == JS_MEM_PER_TRES, buf) == buf) {
			job_str_set(j, per_gpu[i].text, buf);
			j->bitflags |= per_gpu[i].note;
		}
	j->bitflags |= JOB_PER_GPU_KEPT;
}

void job_per_gpu_forget(struct job *j)
{
	for (size_t i = 0; i < 2; i++)
		if (j->bitflags & per_gpu[i].note)
			job_str_set(j, per_gpu[i].text, NULL);
	j->bitflags &= ~JOB_PER_GPU_NOTES;
}

uint16_t job_cpus_per_task(const struct core *c, const struct job *j)
{
	uint16_t own = j->cpus_per_task == NO_VAL16 || !j->cpus_per_task ? 1 : j->cpus_per_task;
	const char *tasks = job_str(j, JS_TRES_PER_TASK), *per;
	uint64_t *units, gpus = 0;
	char buf[40];

	if ((own > 1 && !j->rare->asked_cpus) || j->bitflags & JOB_CPUS_SET || !job_text_names_gpu(tasks))
		return own;
	per = job_per_gpu(c, j, false, buf);
	if (!per || !strchr(per, ':'))
		return own;
	units = mem_zalloc((c->gres_type_count + 1) * sizeof(*units));
	if (gres_parse(c, tasks, units, NULL) == E_OK)
		for (uint32_t t = 0; t < c->gres_type_count; t++)
			gpus += streq(c->gres_name[t], "gpu") ? units[t] : 0;
	free(units);
	gpus *= strtoul(strrchr(per, ':') + 1, NULL, 10);
	return gpus > own && gpus < NO_VAL16 ? (uint16_t)gpus : own;
}

/* Memory that comes with GPUs stands for all other memory. */
static uint64_t mem_per_gres(struct core *c, const struct job *j, const uint64_t *units,
			     uint64_t mem)
{
	char buf[40];
	const char *text = j->bitflags & JOB_MEM_SET ? NULL : job_per_gpu(c, j, true, buf);
	uint64_t *per, sum = 0;

	if (!text || !*text || !c->gres_type_count)
		return mem;
	per = mem_zalloc(c->gres_type_count * sizeof(*per));
	gres_parse(c, text, per, NULL);
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		for (uint32_t k = 0; per[t] && k < c->gres_type_count; k++)
			if (streq(c->gres_name[k], c->gres_name[t]))
				sum += per[t] * units[k];
	free(per);
	return sum ? sum : mem;
}

double job_billing(const struct job *j)
{
	const char *text = job_str(j, JS_TRES_ALLOC), *at = text ? strstr(text, "billing=") : NULL;

	return at ? (double)strtoull(at + 8, NULL, 10) : text ? 0 : (double)NO_VAL;
}

char *job_tres_asked(struct core *c, const struct job *j)
{
	uint32_t types = c->gres_type_count;
	uint64_t *units = mem_zalloc((types + 1) * sizeof(*units));
	uint64_t mem = j->pn_min_memory & ~MEM_PER_CPU, billing = j->min_cpus;
	char *s;

	mem *= j->pn_min_memory & MEM_PER_CPU ? j->min_cpus : j->min_nodes;
	if (!j->pn_min_memory && j->part) {
		/* All memory of the nodes: as much as the first has. */
		uint32_t first = bitset_next(j->part->nodes, 0);

		mem = first == UINT32_MAX ? 0 : node_memory(c->node[first]) * j->min_nodes;
	}
	gres_asked(c, j, units);
	mem = mem_per_gres(c, j, units, mem);
	if (j->part && j->part->billing_weights) {
		s = burst_tres(c, j, tres_format(c, j->min_cpus, mem, j->min_nodes, units, 0));
		s = licenses_tres(c, job_str(j, JS_LICENSES), s);
		billing = tres_billing_of(c, j->part, s);
		free(s);
	}
	s = burst_tres(c, j, tres_format(c, j->min_cpus, mem, j->min_nodes, units, billing));
	free(units);
	return licenses_tres(c, job_str(j, JS_LICENSES), s);
}

void job_note_tres(struct core *c, struct job *j)
{
	char *s = job_tres_asked(c, j);

	job_str_set(j, JS_TRES_REQ, s);
	free(s);
}

enum { EXCL_NONE, EXCL_NODE, EXCL_USER, EXCL_MCS, EXCL_TOPO };
enum { OVER_NO, OVER_YES, OVER_OK };

/* One that began where cores were shared, or whole nodes given, stays so, whatever its partition says today. */
uint16_t job_shared(const struct job *j)
{
	const struct job_alloc *a = job_last_alloc(j);

	if (a && a->shares && !job_is_pending(j))
		return JOB_SHARED_OK;
	if ((j->shared == NO_VAL16 || j->shared == JOB_SHARED_USER || j->shared == JOB_SHARED_MCS) &&
	    a && a->whole_node && !job_is_pending(j) && !(j->part && j->part->flags & PART_FLAG_EXCLUSIVE_TOPO))
		return JOB_SHARED_NONE;
	if (j->shared == JOB_SHARED_OK && a && a->whole_node && !job_is_pending(j) && j->part && j->part->max_share <= 1)
		return JOB_SHARED_NONE;         /* OverSubscribe=EXCLUSIVE, or NO under select/linear, goes before --oversubscribe */
	return j->shared;
}

uint16_t job_exclusive(const struct job *j)
{
	switch (job_shared(j)) {
	case JOB_SHARED_OK:
		return EXCL_NONE;
	case JOB_SHARED_NONE:
		return EXCL_NODE;
	case JOB_SHARED_USER:
		return EXCL_USER;
	case JOB_SHARED_MCS:
		return EXCL_MCS;
	case JOB_SHARED_TOPO:
		return EXCL_TOPO;
	}
	if (j->part && j->part->flags & PART_FLAG_EXCLUSIVE_TOPO)
		return EXCL_TOPO;
	if (j->part && j->part->flags & PART_FLAG_EXCLUSIVE_USER)
		return EXCL_USER;
	return j->part && !j->part->max_share ? EXCL_NODE : EXCL_NONE;
}

uint16_t job_oversubscribe(const struct job *j)
{
	uint16_t most = j->part ? j->part->max_share : 1;

	if (job_shared(j) == JOB_SHARED_OK)
		return OVER_YES;
	return most > 1 && job_shared(j) != JOB_SHARED_NONE ? OVER_OK : OVER_NO;
}

const char *job_reason_text(uint32_t reason)
{
	static const char *const text[] = {
#define REASON(number, words) [number] = words,
#include "slurmctld/core/state/reasons.def"
	};

	return reason < sizeof text / sizeof *text && text[reason] ? text[reason] : "?";
}

uint32_t job_channel(const struct job *j)
{
	const char *text = job_str(j, JS_CHANNEL);

	return text ? (uint32_t)strtoul(text, NULL, 10) : 0;
}

void job_channel_set(struct job *j, uint32_t channel)
{
	char text[12] = "";

	if (channel)
		(void)snprintf(text, sizeof text, "%u", channel);
	job_str_set(j, JS_CHANNEL, channel ? text : NULL);
}

const char *job_std_out(const struct job *j)
{
	if (job_str(j, JS_STD_OUT) || !j->batch)
		return job_str(j, JS_STD_OUT);
	return j->array_job_id ? "slurm-%A_%a.out" : "slurm-%j.out";
}

const char *span_text(struct arena *mem, int64_t sec)
{
	if (sec < 0)
		sec = 0;
	if (sec >= 86400)
		return arena_printf(mem, "%lld-%02d:%02d:%02d", (long long)(sec / 86400),
				    (int)(sec / 3600 % 24), (int)(sec / 60 % 60),
				    (int)(sec % 60));
	return arena_printf(mem, "%02d:%02d:%02d", (int)(sec / 3600), (int)(sec / 60 % 60),
			    (int)(sec % 60));
}
