/* SPDX-License-Identifier: Apache-2.0
 *
 * Usage of tasks.  INFINITE64 means "not known", as on the wire. */
#include "slurmd/stepd/track/acct.h"

#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/time.h>

#include "slurmd/stepd/step.h"
#include "slurmd/stepd/track/cgroup.h"
#include "wire/cpu_freq.h"

static void side_init(struct acct_side *s)
{
	for (int i = 0; i < ACCT_COUNT; i++) {
		s->max[i] = s->max_node[i] = s->max_task[i] = INFINITE64;
		s->min[i] = s->min_node[i] = s->min_task[i] = INFINITE64;
		s->tot[i] = INFINITE64;
	}
}

void acct_init(struct acct *a)
{
	memset(a, 0, sizeof *a);
	side_init(&a->in);
	side_init(&a->out);
}

static void side_add_two(struct acct_side *s, enum acct_tres i, uint64_t v, uint64_t sum,
			 uint64_t node, uint64_t task)
{
	if (s->max[i] == INFINITE64 || v > s->max[i])
		s->max[i] = v, s->max_node[i] = node, s->max_task[i] = task;
	if (s->min[i] == INFINITE64 || v < s->min[i])
		s->min[i] = v, s->min_node[i] = node, s->min_task[i] = task;
	s->tot[i] = s->tot[i] == INFINITE64 ? sum : s->tot[i] + sum;
}

static void side_add(struct acct_side *s, enum acct_tres i, uint64_t v, uint64_t node,
		     uint64_t task)
{
	side_add_two(s, i, v, v, node, task);
}

void acct_add_task(struct acct *a, const struct acct_task *t)
{
	a->user_usec += t->user_usec;
	a->sys_usec += t->sys_usec;
	a->cpu_freq = cpu_freq_sum(a->cpu_freq, t->khz);
	side_add(&a->in, ACCT_CPU, (t->user_usec + t->sys_usec) / 1000, t->node, t->task);
	side_add_two(&a->in, ACCT_MEM, t->rss, t->rss - t->rss_freed, t->node, t->task);
	side_add(&a->in, ACCT_DISK, t->read_bytes, t->node, t->task);
	side_add_two(&a->in, ACCT_VMEM, t->vsize, t->vsize - t->vsize_freed, t->node, t->task);
	side_add(&a->in, ACCT_PAGES, t->pages, t->node, t->task);
	side_add(&a->in, ACCT_ENERGY, 0, t->node, INFINITE64);
	side_add(&a->out, ACCT_ENERGY, 0, t->node, INFINITE64);
	side_add(&a->out, ACCT_DISK, t->write_bytes, t->node, t->task);
	for (enum acct_tres i = ACCT_LUSTRE; i < ACCT_COUNT; i++) {
		uint64_t in, out;

		if (!acct_moved(i, &in, &out))
			continue;
		side_add(&a->in, i, in, t->node, t->task);
		side_add(&a->out, i, out, t->node, t->task);
	}
	if (!t->gpus)
		return;
	side_add(&a->in, ACCT_GPU_MEM, t->gpu_mem, t->node, t->task);
	side_add_two(&a->in, ACCT_GPU_UTIL, t->gpu_most, t->gpu_mean, t->node, t->task);
}

static void side_merge(struct acct_side *a, const struct acct_side *b)
{
	for (int i = 0; i < ACCT_COUNT; i++) {
		if (b->max[i] != INFINITE64 &&
		    (a->max[i] == INFINITE64 || b->max[i] > a->max[i])) {
			a->max[i] = b->max[i];
			a->max_node[i] = b->max_node[i];
			a->max_task[i] = b->max_task[i];
		}
		if (b->min[i] != INFINITE64 &&
		    (a->min[i] == INFINITE64 || b->min[i] < a->min[i])) {
			a->min[i] = b->min[i];
			a->min_node[i] = b->min_node[i];
			a->min_task[i] = b->min_task[i];
		}
		if (b->tot[i] != INFINITE64)
			a->tot[i] = a->tot[i] == INFINITE64 ? b->tot[i] :
							      a->tot[i] + b->tot[i];
	}
}

void acct_merge(struct acct *a, const struct acct *b)
{
	a->user_usec += b->user_usec;
	a->sys_usec += b->sys_usec;
	a->cpu_freq = cpu_freq_sum(a->cpu_freq, b->cpu_freq);
	side_merge(&a->in, &b->in);
	side_merge(&a->out, &b->out);
}

/* A number that the controller has for a kind of use; those that we do not measure are sent as
 * not known, for stock's goes by their order. */
struct kind {
	uint32_t id;
	char type[32], name[64];
	enum acct_tres at;              /* ACCT_COUNT: not measured */
};
#define KINDS_MAX 256
static const struct kind fixed[ACCT_FIXED] = {
	{ 1, "cpu", "", ACCT_CPU }, { 2, "mem", "", ACCT_MEM }, { 3, "energy", "", ACCT_ENERGY },
	{ 4, "node", "", ACCT_NODE }, { 5, "billing", "", ACCT_BILLING }, { 6, "fs", "disk", ACCT_DISK },
	{ 7, "vmem", "", ACCT_VMEM }, { 8, "pages", "", ACCT_PAGES }
};
/* Their numbers are the controller's choice. */
static const struct kind named[] = {
	{ 0, "gres", "gpumem", ACCT_GPU_MEM }, { 0, "gres", "gpuutil", ACCT_GPU_UTIL },
	{ 0, "fs", "lustre", ACCT_LUSTRE }, { 0, "ic", "ofed", ACCT_OFED }, { 0, "ic", "sysfs", ACCT_SYSFS },
};
static struct { const struct kind *v; uint32_t n; } kinds = { fixed, ACCT_FIXED };

void acct_kinds(const char *text)
{
	static struct kind told[KINDS_MAX];
	uint32_t n = 0;

	for (const char *p = text; p && *p && n < KINDS_MAX; p += strcspn(p, ","), p += *p == ',') {
		struct kind *k = &told[n];

		*k = (struct kind){ .at = ACCT_COUNT };
		if (sscanf(p, "%u=%31[^/,]/%63[^,]", &k->id, k->type, k->name) < 2)
			continue;
		if (k->id >= 1 && k->id <= ACCT_FIXED)
			k->at = (enum acct_tres)(k->id - 1);
		for (size_t i = 0; i < sizeof named / sizeof *named; i++)
			if (streq(k->type, named[i].type) && streq(k->name, named[i].name))
				k->at = named[i].at;
		n++;
	}
	if (n) {
		kinds.v = told;
		kinds.n = n;
	}
}

bool acct_wanted(enum acct_tres i)
{
	for (uint32_t k = 0; k < kinds.n; k++)
		if (kinds.v[k].at == i)
			return true;
	return false;
}

static uint64_t *acct_array(const uint64_t *v, uint32_t *n, struct arena *mem)
{
	uint64_t *out = arena_alloc(mem, kinds.n * sizeof *out);

	for (uint32_t k = 0; k < kinds.n; k++)
		out[k] = kinds.v[k].at < ACCT_COUNT ? v[kinds.v[k].at] : INFINITE64;
	*n = kinds.n;
	return out;
}

static struct slurmdb_tres_rec *tres_list(struct arena *mem)
{
	struct slurmdb_tres_rec *v = arena_zalloc(mem, kinds.n * sizeof *v);

	for (uint32_t k = 0; k < kinds.n; k++) {
		v[k].id = kinds.v[k].id;
		v[k].type = kinds.v[k].type;
		v[k].name = *kinds.v[k].name ? kinds.v[k].name : NULL;
	}
	return v;
}

#define SIDE(dir, from) do { \
	out->tres_usage_##dir##_max = acct_array((from).max, &out->dir##_max_count, mem); \
	out->tres_usage_##dir##_max_nodeid = \
		acct_array((from).max_node, &out->dir##_max_nodeid_count, mem); \
	out->tres_usage_##dir##_max_taskid = \
		acct_array((from).max_task, &out->dir##_max_taskid_count, mem); \
	out->tres_usage_##dir##_min = acct_array((from).min, &out->dir##_min_count, mem); \
	out->tres_usage_##dir##_min_nodeid = \
		acct_array((from).min_node, &out->dir##_min_nodeid_count, mem); \
	out->tres_usage_##dir##_min_taskid = \
		acct_array((from).min_task, &out->dir##_min_taskid_count, mem); \
	out->tres_usage_##dir##_tot = acct_array((from).tot, &out->dir##_tot_count, mem); \
} while (0)

void acct_to_wire(const struct acct *a, struct jobacctinfo *out, bool with_tres,
		  struct arena *mem)
{
	wire_init(&jobacctinfo_desc, out);
	out->present = 1;
	out->user_cpu_sec = a->user_usec / 1000000;
	out->user_cpu_usec = (uint32_t)(a->user_usec % 1000000);
	out->sys_cpu_sec = a->sys_usec / 1000000;
	out->sys_cpu_usec = (uint32_t)(a->sys_usec % 1000000);
	out->act_cpufreq = a->cpu_freq;
	out->energy_consumed = a->in.tot[ACCT_ENERGY] == INFINITE64 ? 0 : a->in.tot[ACCT_ENERGY];
	out->tres_ids = arena_alloc(mem, kinds.n * sizeof *out->tres_ids);
	out->tres_ids_count = kinds.n;
	for (uint32_t k = 0; k < kinds.n; k++)
		out->tres_ids[k] = kinds.v[k].id;
	if (with_tres) {
		out->tres_list = tres_list(mem);
		out->tres_list_count = kinds.n;
	}
	SIDE(in, a->in);
	SIDE(out, a->out);
}

/* Other nodes may send other kinds. */
static void acct_fetch(uint64_t *to, const uint64_t *from, uint32_t n, const uint32_t *ids,
		  uint32_t id_count)
{
	for (uint32_t i = 0; i < n && i < id_count; i++)
		for (uint32_t k = 0; k < kinds.n; k++)
			if (kinds.v[k].id == ids[i] && kinds.v[k].at < ACCT_COUNT)
				to[kinds.v[k].at] = from[i];
}

#define FETCH(side, part, dir, name, cnt) \
	acct_fetch(a->side.part, in->tres_usage_##dir##_##name, in->dir##_##cnt, \
	      in->tres_ids, in->tres_ids_count)

void acct_from_wire(struct acct *a, const struct jobacctinfo *in)
{
	acct_init(a);
	if (!in->present)
		return;
	a->user_usec = in->user_cpu_sec * 1000000 + in->user_cpu_usec;
	a->sys_usec = in->sys_cpu_sec * 1000000 + in->sys_cpu_usec;
	a->cpu_freq = in->act_cpufreq;
	FETCH(in, max, in, max, max_count);
	FETCH(in, max_node, in, max_nodeid, max_nodeid_count);
	FETCH(in, max_task, in, max_taskid, max_taskid_count);
	FETCH(in, min, in, min, min_count);
	FETCH(in, min_node, in, min_nodeid, min_nodeid_count);
	FETCH(in, min_task, in, min_taskid, min_taskid_count);
	FETCH(in, tot, in, tot, tot_count);
	FETCH(out, max, out, max, max_count);
	FETCH(out, max_node, out, max_nodeid, max_nodeid_count);
	FETCH(out, max_task, out, max_taskid, max_taskid_count);
	FETCH(out, min, out, min, min_count);
	FETCH(out, min_node, out, min_nodeid, min_nodeid_count);
	FETCH(out, min_task, out, min_taskid, min_taskid_count);
	FETCH(out, tot, out, tot, tot_count);
}

static uint64_t acct_usec(struct timeval t)
{
	return (uint64_t)t.tv_sec * 1000000 + (uint64_t)t.tv_usec;
}

void acct_task_ended(struct task *t, const struct rusage *ru)
{
	struct rusage was = t->rusage;
	int keeps = 0;

	t->rusage = *ru;
	(void)prctl(PR_GET_CHILD_SUBREAPER, &keeps);
	if (keeps)
		return;
	/* children that it leaves behind are never heard of again */
	if (timercmp(&was.ru_utime, &ru->ru_utime, >))
		t->rusage.ru_utime = was.ru_utime;
	if (timercmp(&was.ru_stime, &ru->ru_stime, >))
		t->rusage.ru_stime = was.ru_stime;
}

void acct_orphan_ended(const struct step *s, struct task *t, const struct rusage *ru)
{
	uint64_t rss = acct_peak(s, (uint64_t)ru->ru_maxrss << 10);

	if (cgroup_times_tasks() && s->task_count > 1)  /* the group of its own task has counted it */
		return;
	t->lost_user_usec += acct_usec(ru->ru_utime);
	t->lost_sys_usec += acct_usec(ru->ru_stime);
	t->max_rss = rss > t->max_rss ? rss : t->max_rss;
}

static uint64_t gpu_mean(const struct task *t, bool lately)
{
	struct gpu_time from = lately ? t->gpu_mark[0] : (struct gpu_time){ 0 };
	uint64_t ms = t->gpu.ms - from.ms;

	return ms ? (t->gpu.percent_ms - from.percent_ms + ms / 2) / ms : 0;
}

bool acct_task_is_past(const struct task *t)
{
	return t->reaped && !t->rss && !t->vsize;
}

struct acct_task acct_of_task(const struct step *s, const struct task *t, bool lately)
{
	uint64_t rss = acct_peak(s, (uint64_t)t->rusage.ru_maxrss << 10);
	struct acct_task use = {
		.node = s->node_id + s->node_offset,
		.task = t->gtid + s->task_offset,
		.user_usec = acct_usec(t->rusage.ru_utime) + t->lost_user_usec,
		.sys_usec = acct_usec(t->rusage.ru_stime) + t->lost_sys_usec,
		.rss = rss > t->max_rss ? rss : t->max_rss,
		.vsize = t->max_vsize, .read_bytes = t->read_bytes,
		.write_bytes = t->write_bytes, .pages = t->pages, .khz = t->khz,
		.gpus = t->gpu.ms, .gpu_mem = t->gpu_mem, .gpu_most = t->gpu_most,
		.gpu_mean = gpu_mean(t, lately)
	};

	/* the group has processes that nobody waited for, and lacks those that a container runtime has moved away */
	if (t->group_user_usec + t->group_sys_usec > use.user_usec + use.sys_usec) {
		use.user_usec = t->group_user_usec;
		use.sys_usec = t->group_sys_usec;
	}
	if (lately) {
		use.rss_freed = use.rss - t->rss;
		use.vsize_freed = use.vsize - t->vsize;
	}
	return use;
}

static void task_add(const struct step *s, const struct task *t, struct acct *a, bool lately)
{
	struct acct_task use = acct_of_task(s, t, lately);

	if (lately && acct_task_is_past(t)) {     /* sstat does not show these two; the page does */
		a->user_usec += use.user_usec;
		a->sys_usec += use.sys_usec;
	} else if (t->pid) {
		acct_add_task(a, &use);
	}
}

uint32_t acct_tasks_left(const struct step *s)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < s->task_count; i++)
		n += !acct_task_is_past(&s->tasks[i]);
	return n;
}

/* Tasks that have ended before the first look count at the speed of another: the sum is divided by all. */
static void speeds_complete(const struct step *s, struct acct *a)
{
	uint32_t khz = 0;

	for (uint32_t i = 0; i < s->task_count && !khz; i++)
		khz = s->tasks[i].khz;
	for (uint32_t i = 0; i < s->task_count; i++)
		if (!s->tasks[i].khz)
			a->cpu_freq = cpu_freq_sum(a->cpu_freq, khz);
}

void acct_step(const struct step *s, struct acct *a, bool lately)
{
	acct_init(a);
	for (uint32_t i = 0; i < s->task_count; i++)
		task_add(s, &s->tasks[i], a, lately);
	for (uint32_t i = 0; i < s->login_count; i++)
		task_add(s, &s->logins[i], a, lately);
	if (s->acct_logins) {
		struct acct ended = *s->acct_logins;

		if (lately && ended.in.tot[ACCT_MEM] != INFINITE64)
			ended.in.tot[ACCT_MEM] = ended.in.tot[ACCT_VMEM] = 0;
		acct_merge(a, &ended);
	}
	if (!lately)
		speeds_complete(s, a);
	acct_energy_add(s, a, lately);
}

uint64_t acct_memory_now(const struct step *s)
{
	uint64_t used = 0;

	for (uint32_t i = 0; i < s->task_count; i++)
		used += s->tasks[i].rss;
	return used;
}

void acct_login_began(struct step *s, pid_t pid)
{
	if (!s->acct_logins) {
		s->acct_logins = mem_alloc(sizeof *s->acct_logins);
		acct_init(s->acct_logins);
	}
	for (uint32_t i = 0; i < s->login_count; i++)
		if (s->logins[i].pid == pid)
			return;
	s->logins = mem_realloc(s->logins, (s->login_count + 1) * sizeof *s->logins);
	s->logins[s->login_count++] = (struct task){ .gtid = s->node_id, .pid = pid };
}

void acct_login_ended(struct step *s, uint32_t i)
{
	task_add(s, &s->logins[i], s->acct_logins, false);
	s->logins[i] = s->logins[--s->login_count];
}
