/* SPDX-License-Identifier: Apache-2.0
 *
 * Gres of a step, out of its job's.  A step that says nothing of gres asks for what its job asked
 * for; what is asked for each socket is, in a step, all that the job has on its nodes.  A step has
 * as much as it asked for or does not start. */
#include <ctype.h>
#include <stdlib.h>

#include "slurmctld/core/place/node_view.h"
#include "slurmctld/core/place/step_i.h"
#include "slurmctld/core/place/steps.h"
#include "wire/frame.h"
#include "wire/proto/step.h"

static bool counted(const struct gres_need *g)
{
	return g->node || g->task || g->socket || g->job;
}

static bool is_gpu(const struct step_req *q, uint32_t t)
{
	return streq(q->c->gres_name[t], "gpu");
}

/* ---- the request ------------------------------------------------------- */

bool step_wants_no_gres(const struct job_step_create_request_msg *m)
{
	const char *comma = m->tres_per_node ? strrchr(m->tres_per_node, ',') : NULL;

	return m->tres_per_node && strcasecmp(comma ? comma + 1 : m->tres_per_node, "none") == 0;
}

static bool says_gres(const char *text)
{
	return text && strstr(text, "gres");
}

/* An item that names no other TRES is a gres, with or without "gres/" before it. */
static bool list_has_gres(const char *text)
{
	for (const char *p = text; p && *p; p += strcspn(p, ","), p += *p == ',')
		if (*p != ',' && !tres_is_named(p))
			return true;
	return says_gres(text);
}

bool step_names_gres(const struct job_step_create_request_msg *m)
{
	return list_has_gres(m->tres_per_step) || list_has_gres(m->tres_per_node) || list_has_gres(m->tres_per_socket) ||
		list_has_gres(m->tres_per_task);
}

static bool job_names_type(const struct job *j, const char *type)
{
	static const enum job_string asked[] = { JS_TRES_PER_JOB, JS_TRES_PER_NODE, JS_TRES_PER_SOCKET, JS_TRES_PER_TASK };

	for (size_t k = 0; k < sizeof(asked) / sizeof(*asked); k++)
		for (const char *p = job_str(j, asked[k]); p && (p = strstr(p, type)); p++)
			if (strchr(":=,", p[strlen(type)]))
				return true;
	return false;
}

/* Has the job asked for that type, "gpu:a100", and holds none?  Then Gres= calls its devices otherwise by now. */
static bool was_renamed(const struct step_req *q, const char *type)
{
	uint32_t t = gres_kept_type(q->c, type);

	for (uint32_t k = 0; t != UINT32_MAX && streq(q->c->gres_type[t], type) && k < q->alloc->node_count; k++)
		if (q->alloc->share[k].gres && q->alloc->share[k].gres[t])
			return false;
	return job_names_type(q->job, type);
}

/* One item of a list; a type that was renamed stands for any of the job's. */
static enum err read_item(struct step_req *q, char *item, uint64_t *units, struct err_text *why)
{
	char *name = item + (strncmp(item, "gres", 4) == 0 && item[4] ? 5 : 0), *type = strchr(name, ':');
	char *count = type ? type + 1 + strcspn(type + 1, ":=") : NULL;
	uint64_t *any;
	enum err e;

	if (!type || (!*count && isdigit((unsigned char)type[1])) ||
	    !was_renamed(q, arena_strndup(q->mem, name, (size_t)(count - name))))
		return gres_parse(q->c, item, units, why);
	memmove(type, count, strlen(count) + 1);
	any = arena_zalloc(q->mem, (q->c->gres_type_count + 1) * sizeof(*any));
	e = gres_parse(q->c, item, any, why);
	for (uint32_t t = 0; t < q->c->gres_type_count; t++)
		units[t] += any[t];
	return e;
}

static enum err read_need(struct step_req *q, const char *text, size_t at, struct err_text *why)
{
	uint64_t *units;
	enum err e = E_OK;

	if (!text || !*text)
		return E_OK;
	units = arena_zalloc(q->mem, (q->c->gres_type_count + 1) * sizeof(*units));
	for (const char *p = text; !e && *p; p += strcspn(p, ","), p += *p == ',')
		e = read_item(q, arena_strndup(q->mem, p, strcspn(p, ",")), units, why);
	for (uint32_t t = 0; !e && t < q->c->gres_type_count; t++) {
		if (!units[t])
			continue;
		if (!q->gres)
			q->gres = arena_zalloc(q->mem, (q->c->gres_type_count + 1) *
					       sizeof(*q->gres));
		memcpy((char *)&q->gres[t] + at, &units[t], sizeof(units[t]));
	}
	return e;
}

/* Units of all GPUs together that the step asks for on so many nodes, as far as its numbers are known. */
static uint64_t gpus_asked_on(const struct step_req *q, uint64_t nodes)
{
	uint64_t sum = 0;

	for (uint32_t t = 0; q->gres && t < q->c->gres_type_count; t++) {
		const struct gres_need *g = &q->gres[t];
		uint64_t by_task = q->tasks == NO_VAL ? g->task : g->task * q->tasks;
		uint64_t most = g->job > g->node * nodes ? g->job : g->node * nodes;

		if (is_gpu(q, t))
			sum += most > by_task ? most : by_task;
	}
	return sum;
}

static uint64_t gpus_asked(const struct step_req *q)
{
	return gpus_asked_on(q, q->min_nodes == INFINITE ? q->n : q->min_nodes);
}

/* The GPUs that bring tasks.  A job with more nodes than the lower end of its range lacks the CPUs for those of all its
 * nodes.  22.05 counts the GPUs of one node, so the steps of its jobs run all the same. */
static uint64_t gpus_with_tasks(const struct step_req *q)
{
	bool old = !wire_version_in(wire_version_nearest(q->job->start_protocol), SINCE(23_02));

	return old && q->n > q->job->min_nodes ? gpus_asked_on(q, 1) : gpus_asked(q);
}

/* --ntasks-per-gpu: as many tasks as the GPUs have, or GPUs for the tasks. */
static enum err tasks_by_gpu(struct step_req *q)
{
	uint32_t per = q->msg->ntasks_per_tres, bare = UINT32_MAX;
	uint64_t gpus = gpus_with_tasks(q);

	if (!per || per == NO_VAL16)
		return E_OK;
	if (gpus) {
		if (q->tasks != NO_VAL && q->tasks < gpus * per) {
			q->cpus = q->tasks ? (uint32_t)(q->cpus / q->tasks * gpus * per) : 0;
			q->tasks = (uint32_t)(gpus * per);
		}
		return E_OK;
	}
	for (uint32_t t = 0; t < q->c->gres_type_count; t++)
		if (is_gpu(q, t))
			bare = gres_bare(q->c, t);
	if (bare == UINT32_MAX || q->tasks == NO_VAL || q->tasks % per)
		return E_INVALID_GRES;
	if (!q->gres)
		q->gres = arena_zalloc(q->mem, (q->c->gres_type_count + 1) * sizeof(*q->gres));
	q->gres[bare].job = q->tasks / per;
	q->tasks_per_gpu = per;
	return E_OK;
}

static bool names_cpus(const struct job_step_create_request_msg *m)
{
	return m->tres_per_task && (!strncmp(m->tres_per_task, "cpu", 3) || strstr(m->tres_per_task, ",cpu"));
}

/* --cpus-per-gpu, --mem-per-gpu: the same for all types of GPUs.  srun of 22.05 sends its job's --cpus-per-gpu also
 * beside its own -c, and for a step without GPUs. */
static enum err per_gpu(struct step_req *q)
{
	for (uint32_t t = 0; q->gres && t < q->c->gres_type_count; t++) {
		const struct gres_need *g = &q->gres[t];

		q->gpu_cpus = g->cpus_per > q->gpu_cpus ? (uint32_t)g->cpus_per : q->gpu_cpus;
		q->gpu_mem_mb = g->mem_per > q->gpu_mem_mb ? g->mem_per : q->gpu_mem_mb;
	}
	if (q->cpus && (names_cpus(q->msg) || (!gpus_asked(q) && job_str(q->job, JS_CPUS_PER_TRES))))
		q->gpu_cpus = 0;
	if (!q->gpu_cpus || !q->cpus)
		return E_OK;
	if (!gpus_asked(q))
		return E_INVALID_GRES;
	q->cpus = (uint32_t)(gpus_asked(q) * q->gpu_cpus);      /* tasks may be more */
	return E_OK;
}

enum err step_gres_parse(struct step_req *q, struct err_text *why)
{
	const struct job_step_create_request_msg *m = q->msg;
	const bool own = step_names_gres(m);
	const struct { const char *text; enum job_string job; size_t at; } kind[] = {
		{ m->tres_per_node, JS_TRES_PER_NODE, offsetof(struct gres_need, node) },
		{ m->tres_per_task, JS_TRES_PER_TASK, offsetof(struct gres_need, task) },
		{ m->tres_per_socket, JS_TRES_PER_SOCKET, offsetof(struct gres_need, socket) },
		{ m->tres_per_step, JS_TRES_PER_JOB, offsetof(struct gres_need, job) },
	};
	enum err e = E_OK;

	if (step_wants_no_gres(m)) {
		if (m->cpus_per_tres && q->cpus && q->tasks != NO_VAL)  /* srun has counted those of the job's GPUs */
			q->cpus = q->tasks * (q->cpt ? q->cpt : 1);
		return E_OK;
	}
	for (size_t k = 0; !e && k < sizeof(kind) / sizeof(*kind); k++)
		e = read_need(q, own ? kind[k].text : job_str(q->job, kind[k].job), kind[k].at, why);
	if (!e)
		e = read_need(q, m->cpus_per_tres, offsetof(struct gres_need, cpus_per), why);
	if (!e)
		e = read_need(q, m->mem_per_tres, offsetof(struct gres_need, mem_per), why);
	if (!e)
		e = tasks_by_gpu(q);
	if (!e)
		e = per_gpu(q);
	if (!e && q->gres)
		q->gres_given = arena_zalloc(q->mem, (q->c->gres_type_count + 1) *
					     sizeof(*q->gres_given));
	return e;
}

/* mpirun's daemons, which start tasks for all steps to come, see all that the job asked for. */
void step_gres_all(struct step_req *q)
{
	const struct job *j = q->job;

	if (!says_gres(job_str(j, JS_TRES_PER_JOB)) && !says_gres(job_str(j, JS_TRES_PER_NODE)) &&
	    !says_gres(job_str(j, JS_TRES_PER_SOCKET)) && !says_gres(job_str(j, JS_TRES_PER_TASK)) &&
	    (!j->rare->ntasks_per_tres || j->rare->ntasks_per_tres == NO_VAL16))
		return;
	q->gres = arena_zalloc(q->mem, (q->c->gres_type_count + 1) * sizeof(*q->gres));
	q->gres_given = arena_zalloc(q->mem, (q->c->gres_type_count + 1) * sizeof(*q->gres_given));
	for (uint32_t t = 0; t < q->c->gres_type_count; t++)
		q->gres[t].socket = 1;
}

/* ---- what is left ------------------------------------------------------ */

/* Units of one type that the step may still have; what it was given for
 * another part of the request is gone. */
static uint64_t type_left(const struct step_req *q, uint32_t k, uint32_t t, bool idle,
			  const uint64_t *given)
{
	const struct job_share *s = &q->alloc->share[k];
	uint64_t used;

	if (!s->gres)
		return 0;
	used = idle || q->overlap || !s->gres_step ? 0 : s->gres_step[t];
	used += given ? given[t] : 0;
	return s->gres[t] > used ? s->gres[t] - used : 0;
}

/* A name without type is any of its types. */
static uint64_t units_left(const struct step_req *q, uint32_t k, uint32_t t, bool idle,
			   const uint64_t *given)
{
	uint64_t sum = 0;

	for (uint32_t x = 0; x < q->c->gres_type_count; x++)
		if (gres_asked_by(q->c, x, t))
			sum += type_left(q, k, x, idle, given);
	return sum;
}

/* The least that a node of the step has to have: of what is asked for all of it one, or all
 * where it can have no other node. */
static uint64_t least_on_node(const struct step_req *q, const struct gres_need *g)
{
	uint64_t least = g->node > g->task ? g->node : g->task;

	least = g->socket > least ? g->socket : least;
	if (q->max_nodes == 1 && g->job > least)
		least = g->job;
	return least ? least : 1;
}

uint32_t step_gres_limit(const struct step_req *q, uint32_t k, uint32_t cpus, bool idle)
{
	const struct job_share *s = &q->alloc->share[k];
	uint64_t gpus = 0, least = 0;

	for (uint32_t t = 0; q->gres && !q->external && t < q->c->gres_type_count; t++) {
		const struct gres_need *g = &q->gres[t];
		uint64_t have, cpt = q->cpt ? q->cpt : q->gpu_cpus && is_gpu(q, t) ? g->task * q->gpu_cpus : 1;

		if (!counted(g))
			continue;
		if (q->c->node[s->node]->gres[t].no_consume) {
			if (!units_left(q, k, t, true, NULL))
				return 0;
			continue;
		}
		have = units_left(q, k, t, idle, NULL);
		if (have < least_on_node(q, g))
			return 0;
		if (g->task && have / g->task * cpt < cpus)
			cpus = (uint32_t)(have / g->task * cpt);
		if (is_gpu(q, t)) {
			gpus += have;
			least += least_on_node(q, g);
		}
	}
	if (q->by_tasks && cpus < least * q->gpu_cpus)
		return 0;
	if (q->gpu_cpus && gpus && gpus * q->gpu_cpus < cpus && !q->by_tasks)
		cpus = (uint32_t)(gpus * q->gpu_cpus);
	if (q->gpu_mem_mb && !q->mem_mb && q->mem_counts) {
		uint64_t used = idle || q->overlap ? 0 : s->step_mem_mb;

		if (s->mem_mb < used + least * q->gpu_mem_mb)
			return 0;
	}
	return cpus;
}

uint32_t step_gres_tasks(const struct step_req *q, uint32_t k)
{
	uint64_t most = UINT32_MAX;

	for (uint32_t t = 0; q->gres && t < q->c->gres_type_count; t++) {
		const struct gres_need *g = &q->gres[t];
		uint64_t have;

		if (g->node || !(g->task || (g->job && q->tasks_per_gpu)) || q->c->node[q->alloc->share[k].node]->gres[t].no_consume)
			continue;
		have = units_left(q, k, t, false, NULL);
		have = g->task ? have / g->task : have * q->tasks_per_gpu;
		most = have < most ? have : most;
	}
	return (uint32_t)most;
}

/* One pass over the nodes that may be used: those with at least so many units, until they are
 * enough.  The most that one of the others has; UINT64_MAX: they are enough. */
static uint64_t mark_with(const struct step_req *q, uint32_t t, uint64_t least, bool *take,
			  uint32_t *nodes, uint64_t *units)
{
	uint64_t next = 0;
	uint32_t from = 0;

	/* 26.05 reads the place where the last step ended as a number among all nodes */
	while (from < q->n && q->alloc->share[from].node < q->from)
		from++;
	for (uint32_t i = 0; i < q->n; i++) {
		uint32_t k = (from + i) % q->n;
		uint64_t have = q->avail[k] && !take[k] ? units_left(q, k, t, false, NULL) : 0;

		if (have && have >= least) {
			take[k] = true;
			*units += have;
			++*nodes;
		} else if (have > next) {
			next = have;
		}
		if (*units >= q->gres[t].job && *nodes >= q->min_nodes)
			return UINT64_MAX;
	}
	return next;
}

/* GPUs for each node or task say nothing of how many nodes the step needs: these will do if it can have no more. */
static bool hold_the_step(const struct step_req *q, const bool *take, uint32_t nodes)
{
	uint64_t cpus = 0;

	for (uint32_t k = 0; k < q->n; k++)
		cpus += take[k] ? q->usable[k] : 0;
	return nodes == q->max_nodes && cpus >= q->cpus;
}

void step_gres_nodes(struct step_req *q)
{
	for (uint32_t t = 0; q->gres && q->min_nodes && !q->by_tasks && t < q->c->gres_type_count; t++) {
		const struct gres_need *g = &q->gres[t];
		uint64_t units = 0, least = (g->job + q->min_nodes - 1) / q->min_nodes;
		bool *take = arena_zalloc(q->mem, q->n + 1);
		uint32_t nodes = 0;

		if (!g->job)
			continue;
		while (least && least != UINT64_MAX)
			least = mark_with(q, t, least, take, &nodes, &units);
		if ((g->node || g->task) && !hold_the_step(q, take, nodes))
			continue;
		for (uint32_t k = 0; least && k < q->n; k++)
			q->avail[k] &= take[k];
	}
}

/* ---- devices ----------------------------------------------------------- */
/* Parts of a device that the job has and no other step. */
static uint64_t parts_left(const struct step_req *q, const struct job_share *s, uint32_t t,
			   uint32_t device)
{
	uint64_t has = share_parts(s, t, device), used = 0;

	for (const struct step *o = q->overlap ? NULL : q->job->steps; o; o = o->next)
		for (uint32_t i = 0; i < o->node_count && !o->overlap && !o->external; i++)
			used += o->node[i] == s->node ? step_parts(o, i, t, device) : 0;
	return has > used ? has - used : 0;
}

/* Is a core of the job that no step uses near the device? */
static bool device_near_idle(const struct step_req *q, const struct job_share *s, uint32_t t,
			     uint32_t device)
{
	const struct bitset *cores = gres_device_cores(q->c->node[s->node], t, device);

	if (!cores)
		return true;
	bitset_foreach(b, cores)
		if (b < s->cores && bitset_test(q->alloc->cores, s->core_off + b) &&
		    !bitset_test(q->alloc->cores_step, s->core_off + b))
			return true;
	return false;
}

static uint64_t devices_open(const struct step_req *q, const struct job_share *s, uint32_t t)
{
	bool taken = !q->c->node[s->node]->gres[t].shared && !q->overlap && s->devs_step;

	return s->devs ? s->devs[t] & ~(taken ? s->devs_step[t] : 0) : 0;
}

/* The lowest of the job's devices that no other step has, those near idle cores first; of
 * shared ones no more than it needs for its parts, which are noted in parts (or NULL). */
static uint64_t devices_pick(const struct step_req *q, const struct job_share *s, uint32_t t,
			     uint64_t units, uint64_t *parts)
{
	uint64_t open = devices_open(q, s, t), took = 0;
	bool shared = q->c->node[s->node]->gres[t].shared;

	for (int pass = 0; pass < 2; pass++)
		for (uint64_t left = open & ~took; left && units; left &= left - 1) {
			uint32_t d = bits_first(left);
			uint64_t n = shared ? parts_left(q, s, t, d) : 1;

			n = n < units ? n : units;
			if (!n || (pass == 0 && !device_near_idle(q, s, t, d)))
				continue;
			units -= n;
			took |= UINT64_C(1) << d;
			if (shared && parts)
				parts[d] = n;
		}
	return took;
}

/* ---- giving ------------------------------------------------------------ */

/* How many of the job's free devices of a type have no idle core of the job near them. */
static uint64_t devices_far(const struct step_req *q, const struct job_share *s, uint32_t t)
{
	uint64_t far = 0;

	for (uint64_t open = devices_open(q, s, t); open && !q->c->node[s->node]->gres[t].shared; open &= open - 1)
		far += !device_near_idle(q, s, t, bits_first(open));
	return far;
}

/* Units of t: of its own type first, then those near idle cores, whatever their type.  What is missing. */
static uint64_t units_take(struct step_req *q, uint64_t *out, uint32_t k, uint32_t t, uint64_t want)
{
	for (uint32_t pass = 0; pass < 3; pass++) {
		for (uint32_t x = 0; x < q->c->gres_type_count && want; x++) {
			uint64_t n, far;

			if ((x == t) != (pass == 0) || !gres_asked_by(q->c, x, t))
				continue;
			n = type_left(q, k, x, false, out);
			far = pass == 1 ? devices_far(q, &q->alloc->share[k], x) : 0;
			n -= far < n ? far : n;
			n = n < want ? n : want;
			out[x] += n;
			want -= n;
		}
	}
	return want;
}

/* Of what the whole step asks for a node leaves one for each of those that follow. */
static uint64_t part_of_step(const struct step_req *q, uint32_t t, uint64_t have, uint32_t later)
{
	uint64_t job = q->gres[t].job, given = q->gres_given[t];
	uint64_t left = job > given ? job - given : 0;

	if (!later || !left)
		return left;
	if (left > later)
		left -= later;
	return left < have ? left : have;
}

static uint64_t units_wanted(const struct step_req *q, uint32_t t, uint64_t have, uint32_t tasks,
			     uint32_t later)
{
	const struct gres_need *g = &q->gres[t];

	if (g->node)
		return g->node;
	if (g->task)
		return g->task * tasks;
	if (g->job && q->tasks_per_gpu)
		return tasks / q->tasks_per_gpu;
	return g->job ? part_of_step(q, t, have, later) : have;
}

static void gres_room(struct step_req *q, struct step *out, uint32_t i)
{
	if (!out->gres) {
		out->gres = mem_zalloc(out->node_count * sizeof(uint64_t *));
		out->devs = mem_zalloc(out->node_count * sizeof(uint64_t *));
		for (uint32_t n = 0; n < q->n && !out->parts; n++)
			if (q->alloc->share[n].split)
				out->parts = mem_zalloc(out->node_count * GRES_DEVICES_MAX *
							sizeof(*out->parts));
	}
	out->gres[i] = gres_units_new(q->c);
	out->devs[i] = gres_units_new(q->c);
}

enum err step_gres_give(struct step_req *q, struct step *out, uint32_t i, uint32_t k)
{
	const struct job_share *s = &q->alloc->share[k];
	const struct node *node = q->c->node[s->node];
	uint32_t later = out->node_count - 1 - i;
	uint64_t *to;

	q->gpus = 0;
	if (!q->gres || !s->gres)
		return E_OK;
	gres_room(q, out, i);
	to = out->gres[i];
	for (uint32_t t = 0; t < q->c->gres_type_count; t++) {
		uint64_t have, want;

		if (!counted(&q->gres[t]))
			continue;
		have = units_left(q, k, t, false, to);
		if (q->by_tasks && q->gpu_cpus && is_gpu(q, t) && have > q->usable[k] / q->gpu_cpus)
			have = q->usable[k] / q->gpu_cpus;
		want = units_wanted(q, t, have, out->tasks[i], later);
		if (node->gres[t].no_consume)
			want = want < have ? want : have;
		q->gres_given[t] += want;
		q->gpus += is_gpu(q, t) ? want : 0;
		if (units_take(q, to, k, t, want))
			return units_left(q, k, t, true, NULL) < want ? E_INSUFFICIENT_GRES :
				E_NODES_BUSY;
	}
	for (uint32_t t = 0; t < q->c->gres_type_count; t++)
		out->devs[i][t] = devices_pick(q, s, t, to[t], out->parts ?
					       out->parts + i * GRES_DEVICES_MAX : NULL);
	return E_OK;
}
