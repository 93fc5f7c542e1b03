/* SPDX-License-Identifier: Apache-2.0
 *
 * See gresdev.h.  Devices have the numbers of the node's list: those of one name count
 * on from line to line of gres.conf. */
#include "slurmd/stepd/given/gresdev.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "auth/cred.h"
#include "slurmd/site/cpu_order.h"
#include "slurmd/stepd/step.h"
#include "wire/base/hostlist.h"
#include "wire/proto/cred.h"
#include "wire/proto/step.h"

static void devices_add(uint32_t **v, uint32_t *n, const struct bitset *bits)
{
	if (!bits)
		return;
	*v = mem_realloc(*v, (*n + bitset_count(bits) + 1) * sizeof **v);
	bitset_foreach (b, bits) {
		uint32_t at = *n;

		while (at > 0 && (*v)[at - 1] > b)
			at--;
		if (at > 0 && (*v)[at - 1] == b)
			continue;
		memmove(*v + at + 1, *v + at, (*n - at) * sizeof **v);
		(*v)[at] = b;
		(*n)++;
	}
}

/* Parts of GPUs come with the GPUs that they are of. */
static bool id_matches(uint32_t plugin, const char *name)
{
	return plugin == conf_gres_id(name) ||
	       (!strcasecmp(name, "gpu") && (plugin == conf_gres_id("shard") || plugin == conf_gres_id("mps")));
}

static void have_add(struct gres_have *h, uint32_t plugin, const struct bitset *bits,
		     uint64_t units)
{
	devices_add(&h->v, &h->count, bits);
	h->numbered &= bits || !units;
	if (plugin == conf_gres_id("shard"))
		h->shards += units;
	if (plugin == conf_gres_id("mps"))
		h->mps += units;
}

bool gres_of_job(const struct step *s)
{
	return s->kind != KIND_TASKS || s->id.step_id == STEP_INTERACTIVE ||
	       s->flags & LAUNCH_EXT_LAUNCHER;
}

static struct gres_have have_of(const struct step *s, const char *name, bool job)
{
	const struct cred *c = s->cred;
	struct arena mem = {0};
	struct cred_node_share share;
	struct gres_have h = { .name = name, .numbered = true };
	uint32_t node;

	if (cred_node_share(c, s->start.node_name, &mem, &share, NULL) != E_OK) {
		arena_fini(&mem);
		return h;
	}
	node = share.job_node_index;
	arena_fini(&mem);
	for (uint32_t i = 0; job && i < c->job_gres_count; i++) {
		const struct gres_job_rec *g = &c->job_gres[i];

		if (node < g->node_cnt && id_matches(g->plugin_id, name))
			have_add(&h, g->plugin_id,
				 g->has_bit_alloc ? g->gres_bit_alloc[node] : NULL,
				 node < g->gres_cnt_node_alloc_count ?
				 g->gres_cnt_node_alloc[node] : 0);
	}
	for (uint32_t i = 0; !job && i < c->step_gres_count; i++) {
		const struct gres_step_rec *g = &c->step_gres[i];

		if (node < g->node_cnt && id_matches(g->plugin_id, name))
			have_add(&h, g->plugin_id,
				 g->has_bit_alloc ? g->gres_bit_alloc[node] : NULL,
				 node < g->gres_cnt_node_alloc_count ?
				 g->gres_cnt_node_alloc[node] : 0);
	}
	return h;
}

struct gres_have gres_have(const struct step *s, const char *name)
{
	return have_of(s, name, gres_of_job(s));
}

bool gres_fenced(const struct step *s)
{
	return s->start.cgroup_version && s->start.cgroup_have & 1u << CG_DEVICES;
}

/* Parts of each of the GPUs v that the step has; false: it has whole ones.  Heap. */
static uint64_t *gres_parts(const struct step *s, const struct gres_have *h)
{
	const struct cred *c = s->cred;
	struct arena mem = { 0 };
	struct cred_node_share share;
	uint64_t *parts = NULL;
	bool found = cred_node_share(c, s->start.node_name, &mem, &share, NULL) == E_OK;

	for (uint32_t i = 0; found && i < c->step_gres_count; i++) {
		const struct gres_step_rec *g = &c->step_gres[i];
		const struct gres_bit_counts *k;

		if (share.job_node_index >= g->node_cnt || !g->gres_per_bit_alloc || !id_matches(g->plugin_id, h->name))
			continue;
		k = &g->gres_per_bit_alloc[share.job_node_index];
		if (!k->present)
			continue;
		parts = parts ? parts : mem_zalloc((h->count + 1) * sizeof *parts);
		for (uint32_t x = 0; x < h->count; x++)
			parts[x] += h->v[x] < k->v_count ? k->v[h->v[x]] : 0;
	}
	arena_fini(&mem);
	return parts;
}

/* ---- near ------------------------------------------------------------------- */

/* The cores near a device; NULL: it lies near all of them. */
static const char *device_cores(const struct step *s, const char *name, uint32_t number)
{
	uint64_t from = 0;

	for (uint32_t i = 0; i < s->here.gres_count; i++) {
		const struct conf_gres *g = &s->here.gres_list[i];

		if (strcasecmp(g->name, name))
			continue;
		if (number < from + g->count)
			return g->cores;
		from += g->count;
	}
	return NULL;
}

static bool cpus_of_cores(const struct step *s, const char *cores, const int *cpu, cpu_set_t *out)
{
	uint32_t threads = s->start.threads ? s->start.threads : 1;
	struct bitset *set = bitset_new((uint32_t)s->start.sockets * s->start.cores);
	bool good = bitset_from_ranges(set, cores);

	CPU_ZERO(out);
	bitset_foreach(c, set)
		for (uint32_t i = c * threads; i < (c + 1) * threads; i++)
			CPU_SET(cpu[i], out);
	bitset_free(set);
	return good && CPU_COUNT(out);
}

static void near_add(struct gres_near *k, const cpu_set_t *task, const cpu_set_t *device, uint32_t i)
{
	cpu_set_t both = *device;

	if (task)               /* one that is not bound has all CPUs */
		CPU_AND(&both, task, device);
	k->near |= (uint64_t)(CPU_COUNT(&both) > 0) << i;
	k->whole |= (uint64_t)(task && CPU_EQUAL(&both, task)) << i;
}

/* How the devices lie to the tasks up to last.  Heap. */
static struct gres_near *devices_near(const struct step *s, uint32_t last, const struct gres_have *h)
{
	struct gres_near *v = mem_zalloc((last + 1) * sizeof *v);
	int *cpu = NULL;

	for (uint32_t i = 0; i < h->count && i < 64; i++) {
		const char *cores = device_cores(s, h->name, h->v[i]);
		cpu_set_t set;

		if (cores && !cpu)
			cpu = cpu_order("", (uint32_t)s->start.sockets * s->start.cores *
					(s->start.threads ? s->start.threads : 1));
		if (cores && cpus_of_cores(s, cores, cpu, &set))
			for (uint32_t t = 0; t <= last; t++)
				near_add(&v[t], s->tasks[t].cpus, &set, i);
		else
			for (uint32_t t = 0; t <= last; t++)
				v[t].open |= UINT64_C(1) << i;
	}
	free(cpu);
	return v;
}

bool gres_part(const struct step *s, const struct task *t, struct gres_have *h)
{
	uint32_t n = 0, *at, all = h->count;
	struct gres_near *near;
	uint64_t mask, *parts;
	bool verbose;

	/* GPUs are bound by the names of their parts, too */
	if (!s->tres_bind || gres_of_job(s) || (strcasecmp(h->name, "gpu") && !gres_bind_word(s->tres_bind, h->name, &verbose)))
		return false;
	/* behind a fence, which hides the others, devices are counted from 0 */
	at = mem_alloc((all + 1) * sizeof *at);
	for (uint32_t i = 0; i < all; i++)
		at[i] = gres_fenced(s) ? i : h->v[i];
	parts = gres_parts(s, h);
	near = devices_near(s, t->ltid, h);
	mask = parts ? gres_bind_parts(s->tres_bind, t->ltid, parts, all, near) :
		       gres_bind(s->tres_bind, h->name, t->ltid, at, all, near);
	free(near);
	free(parts);
	free(at);
	h->missed = all && !mask;
	mask |= h->missed;              /* as stock: the first one rather than none */
	for (uint32_t i = 0; i < all; i++)
		if (i < 64 && mask >> i & 1)
			h->v[n++] = h->v[i];
	h->count = n;
	return n < all;
}

bool gres_devices_differ(const struct step *s, const struct task *t)
{
	const struct conf_node *n = &s->here;
	bool part = false;

	for (uint32_t i = 0; i < n->gres_count && s->tres_bind && !(s->flags & LAUNCH_TASK_SHARING); i++)
		if (conf_gres_first(n, i) && !conf_gres_shared(n->gres_list[i].name)) {
			struct gres_have h = gres_have(s, n->gres_list[i].name);

			part |= gres_part(s, t, &h);
			free(h.v);
		}
	return part;
}

/* ---- files ------------------------------------------------------------------ */

static bool have_number(const struct gres_have *h, uint32_t number)
{
	for (uint32_t i = 0; i < h->count; i++)
		if (h->v[i] == number)
			return true;
	return !h->numbered;    /* it has some, and nobody can say which */
}

/* One line's files: those of numbers that are not had are denied, and those that are
 * had are taken off the list, for two lines may name the same file. */
static uint32_t line_judge(const struct conf_gres *g, const struct gres_have *h, uint32_t from,
			   bool allow, struct gres_files *d)
{
	struct arena mem = { 0 };
	uint32_t files = 0, one = g->flags & CONF_GRES_MULT ? 1 : 0;
	char **names;

	if (!g->file || hostlist_expand(g->file, &mem, &names, &files, NULL))
		files = 0;
	d->denied = mem_realloc(d->denied, (d->denied_count + files + 1) * sizeof *d->denied);
	d->own = mem_realloc(d->own, (d->own_count + files + 1) * sizeof *d->own);
	for (uint32_t i = 0; i < files; i++) {
		struct cgroup_device dev;
		uint32_t at = 0;

		if (have_number(h, from + (one ? 0 : i)) != allow || !cgroup_device_of(names[i], &dev))
			continue;
		while (at < d->denied_count && (d->denied[at].block != dev.block || d->denied[at].major != dev.major ||
						d->denied[at].minor != dev.minor))
			at++;
		if (allow)
			d->own[d->own_count++] = dev;
		if (allow && at < d->denied_count)
			d->denied[at] = d->denied[--d->denied_count];
		else if (!allow && at == d->denied_count)
			d->denied[d->denied_count++] = dev;
	}
	arena_fini(&mem);
	return one && files ? 1 : files ? files : (uint32_t)g->count;
}

/* All lines of one name, whose devices are counted together. */
static void name_judge(const struct step *s, const struct task *t, struct gres_have h, bool allow, struct gres_files *d)
{
	const struct conf_node *n = &s->here;
	uint32_t from = 0;

	if (t)
		(void)gres_part(s, t, &h);
	for (uint32_t i = 0; i < n->gres_count; i++)
		if (!strcasecmp(n->gres_list[i].name, h.name))
			from += line_judge(&n->gres_list[i], &h, from, allow, d);
	free(h.v);
}

static struct gres_files files_judge(const struct step *s, const struct task *t, bool job)
{
	const struct conf_node *n = &s->here;
	struct gres_files d = { 0 };

	for (int allow = 0; allow < 2; allow++)
		for (uint32_t i = 0; i < n->gres_count; i++)
			if (conf_gres_first(n, i) && !conf_gres_shared(n->gres_list[i].name))
				name_judge(s, t, have_of(s, n->gres_list[i].name, job), allow, &d);
	return d;
}

struct gres_files gres_files(const struct step *s, const struct task *t)
{
	return files_judge(s, t, gres_of_job(s));
}

struct gres_files gres_files_of_job(const struct step *s)
{
	return files_judge(s, NULL, true);
}

void gres_files_free(struct gres_files *f)
{
	free(f->denied);
	free(f->own);
}
