/* SPDX-License-Identifier: Apache-2.0
 *
 * Which devices a job or step may use, as vendors' libraries and scripts expect to be
 * told: conf_gres_variables() has their words.  The numbers are those of the node's
 * list of devices.  A gres without device files is only counted, and nobody is told
 * anything. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "slurmd/site/gres.h"
#include "slurmd/stepd/given/gresdev.h"
#include "slurmd/stepd/task/gresenv.h"
#include "slurmd/stepd/step.h"
#include "wire/base/log.h"
#include "wire/base/words.h"
#include "wire/proto/step.h"

#define MPS_PERCENT "CUDA_MPS_ACTIVE_THREAD_PERCENTAGE"
#define NIC_INCLUDE "OMPI_MCA_btl_openib_if_include"

/* The tasks of an external launcher have all the job's devices, under the names of a step's. */
static bool named_as_job(const struct step *s)
{
	return gres_of_job(s) && !(s->flags & LAUNCH_EXT_LAUNCHER);
}

static bool node_has(const struct step *s, const char *gres)
{
	const struct conf_node *n = &s->here;

	for (uint32_t i = 0; i < n->gres_count; i++)
		if (strcasecmp(n->gres_list[i].name, gres) == 0)
			return true;
	return false;
}

static void devices_set(struct envv *e, const char *name, const uint32_t *v, uint32_t n)
{
	struct strbuf b = {0};

	for (uint32_t i = 0; i < n; i++) {
		strbuf_sep(&b, ",");
		strbuf_printf(&b, "%u", v[i]);
	}
	envv_set(e, name, "%s", b.s ? b.s : "");
	strbuf_fini(&b);
}

/* h NULL: what an outer step or the batch script was given is taken away. */
static void variables_set(const struct step *s, const char *gres, struct envv *e, const uint32_t *v,
			  const struct gres_have *h)
{
	struct arena mem = { 0 };
	struct conf_gres_var *var;
	uint32_t n = conf_gres_variables(&s->here, gres, &mem, &var);
	const char *ids = h ? gres_uuids(&s->here, gres, h->v, h->count, &mem) : NULL;
	bool has = false;

	for (uint32_t i = 0; i < s->here.gres_count; i++)
		has |= !strcasecmp(s->here.gres_list[i].name, gres);
	for (uint32_t i = 0; i < n; i++)
		if (!h && (var[i].wanted || !has))      /* those that Flags= leave out are the user's */
			envv_unset(e, var[i].name);
		else if (var[i].wanted && ids)
			envv_set(e, var[i].name, "%s", ids);
		else if (var[i].wanted)
			devices_set(e, var[i].name, v, h->count);
	arena_fini(&mem);
}

/* Behind a fence a vendor's library sees the GPUs within, and no others: it counts
 * them from 0. */
static void gpus_set(const struct step *s, struct envv *e, const struct gres_have *h,
		     const struct gres_have *within)
{
	uint32_t *v = mem_alloc((h->count + 1) * sizeof *v), at = 0;

	for (uint32_t i = 0; i < h->count; i++) {
		while (at < within->count && within->v[at] != h->v[i])
			at++;
		v[i] = gres_fenced(s) ? at : h->v[i];
	}
	variables_set(s, "gpu", e, v, h);
	free(v);
}

/* Network cards go by the numbers of their files, and by the name that stock gives them whatever their make. */
static void nics_env(const struct step *s, struct envv *e, const struct gres_have *h)
{
	const char *const names[] = { named_as_job(s) ? "SLURM_JOB_NICS" : "SLURM_STEP_NICS", NIC_INCLUDE };
	bool from_zero = gres_fenced(s) && !(s->flags & LAUNCH_TASK_SHARING);

	for (int inside = 0; inside < 2; inside++) {
		struct strbuf b = { 0 };

		for (uint32_t i = 0; i < h->count; i++) {
			strbuf_sep(&b, ",");
			strbuf_printf(&b, "mlx4_%u", inside && from_zero ? i : gres_file_number(&s->here, "nic", h->v[i]));
		}
		if (b.s)
			envv_set(e, names[inside], "%s", b.s);
		else
			envv_unset(e, names[inside]);
		strbuf_fini(&b);
	}
}

/* Devices that are no GPUs: those of the step, or of its task t where that has fewer. */
static void others_env(const struct step *s, const struct task *t, struct envv *e)
{
	const struct conf_node *n = &s->here;

	for (uint32_t i = 0; i < n->gres_count; i++) {
		const char *name = n->gres_list[i].name;
		struct gres_have h;

		if (!conf_gres_first(n, i) || !strcasecmp(name, "gpu") || conf_gres_shared(name))
			continue;
		h = gres_have(s, name);
		if (!t || gres_part(s, t, &h)) {
			if (!strcasecmp(name, "nic") && n->gres_list[i].file)
				nics_env(s, e, &h);
			variables_set(s, name, e, NULL, NULL);
			if (h.count)
				variables_set(s, name, e, h.v, &h);
		}
		free(h.v);
	}
}

/* The environment comes from where sbatch or srun was typed, which may be another job, or another node of this one.
 * Variables of a gres that the site does not have are the user's own. */
static void inherited_unset(struct step *s)
{
	static const struct { const char *gres, *name; bool of_job; } told[] = {
		{ "gpu", "SLURM_GPUS_ON_NODE", false }, { "gpu", "SLURM_SHARDS_ON_NODE", false },
		{ "gpu", "SLURM_STEP_GPUS", false }, { "gpu", "SLURM_JOB_GPUS", true },
		{ "mps", MPS_PERCENT, false },
		{ "nic", NIC_INCLUDE, false }, { "nic", "SLURM_STEP_NICS", false }, { "nic", "SLURM_JOB_NICS", true },
	};

	for (size_t i = 0; i < sizeof told / sizeof *told; i++)
		if ((!told[i].of_job || named_as_job(s)) &&
		    (words_have_nocase(s->conf->grestypes, told[i].gres) || node_has(s, told[i].gres)))
			envv_unset(&s->env, told[i].name);
}

void gres_env_node(struct step *s)
{
	struct gres_have h;

	if (s->kind == KIND_EXTERN)
		return;
	inherited_unset(s);
	others_env(s, NULL, &s->env);
	if (!node_has(s, "gpu"))
		return;
	variables_set(s, "gpu", &s->env, NULL, NULL);
	h = gres_have(s, "gpu");
	if (h.mps && h.count)
		envv_set(&s->env, MPS_PERCENT, "%llu", (unsigned long long)gres_mps_percent(&s->here, h.v[0], h.mps));
	if (h.shards)
		envv_set(&s->env, "SLURM_SHARDS_ON_NODE", "%llu", (unsigned long long)h.shards);
	if (h.count) {
		gpus_set(s, &s->env, &h, &h);
		envv_set(&s->env, "SLURM_GPUS_ON_NODE", "%u", h.count);
		devices_set(&s->env, named_as_job(s) ? "SLURM_JOB_GPUS" : "SLURM_STEP_GPUS", h.v, h.count);
	}
	free(h.v);
}

void gres_env_task(const struct step *s, const struct task *t, struct envv *e)
{
	struct gres_have all, h;

	if (s->tres_bind)
		others_env(s, t, e);
	if (!node_has(s, "gpu"))
		return;
	all = gres_have(s, "gpu");
	h = gres_have(s, "gpu");
	if (gres_part(s, t, &h) && h.count) {
		gpus_set(s, e, &h, s->flags & LAUNCH_TASK_SHARING ? &all : &h);
		devices_set(e, "SLURM_STEP_GPUS", h.v, h.count);
	}
	free(h.v);
	free(all.v);
}

/* Is the binding of parts or of whole GPUs to be told? */
static bool bind_is_told(const struct step *s)
{
	static const char *const names[] = { "gpu", "shard", "mps" };
	const char *bind = gres_of_job(s) ? NULL : s->tres_bind;
	bool verbose = false;

	for (size_t i = 0; i < sizeof names / sizeof *names && !verbose; i++)
		(void)gres_bind_word(bind, names[i], &verbose);
	return verbose;
}

static void number_add(struct strbuf *b, uint64_t *mask, uint32_t n)
{
	strbuf_sep(b, ",");
	strbuf_printf(b, "%u", n);
	*mask |= n < 64 ? UINT64_C(1) << n : 0;
}

void gres_bind_say(const struct step *s, const struct task *t)
{
	bool fenced = gres_fenced(s), within = s->flags & LAUNCH_TASK_SHARING;
	struct gres_have all, h;
	struct strbuf global = {0}, local = {0};
	uint64_t usable = 0, given = 0, unused = 0;

	if (!s->tres_bind)
		return;
	h = gres_have(s, "gpu");
	(void)gres_part(s, t, &h);
	if (h.missed && strcasestr(s->tres_bind, "per_task:"))
		log_error("Not enough gres to bind %d per task",
			  atoi(strcasestr(s->tres_bind, "per_task:") + strlen("per_task:")));
	if (h.missed)
		log_error("Bind request %s does not specify any devices within the allocation for task %u. "
			  "Binding to the first device in the allocation instead.", s->tres_bind, t->ltid);
	if (!bind_is_told(s)) {
		free(h.v);
		return;
	}
	all = gres_have(s, "gpu");
	for (uint32_t i = 0, k = 0; i < all.count; i++) {
		uint32_t n = within ? i : all.v[i];

		given |= n < 64 ? UINT64_C(1) << n : 0;
		if (k == h.count || h.v[k] != all.v[i])
			continue;
		number_add(&global, &unused, n);
		number_add(&local, &usable, fenced && !within ? k : n);
		k++;
	}
	if (all.count)
		dprintf(2, "gpu-bind: usable_gres=0x%llX; bit_alloc=0x%llX; local_inx=%u; global_list=%s; local_list=%s\n",
			(unsigned long long)usable, (unsigned long long)given,
			fenced && !within ? all.count : 0, global.s ? global.s : "(null)",
			local.s ? local.s : "(null)");
	strbuf_fini(&global);
	strbuf_fini(&local);
	free(h.v);
	free(all.v);
}
