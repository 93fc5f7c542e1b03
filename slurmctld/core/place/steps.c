/* SPDX-License-Identifier: Apache-2.0
 *
 * One attempt to place a step inside its job: which nodes it gets.  step_fill.c fills them; step_answer.c decides what
 * srun is told. */
#include <stdlib.h>

#include "wire/base/hostlist.h"
#include "conf/names.h"
#include "slurmctld/core/place/step_i.h"
#include "slurmctld/core/place/steps.h"
#include "slurmctld/core/place/task_cpus.h"
#include "slurmctld/core/state/job_texts.h"
#include "wire/proto/step.h"

/* ---- the request ------------------------------------------------------- */
static uint32_t nodes_or_all(uint32_t v, uint32_t all)
{
	return v == 0 || v == NO_VAL || v == INFINITE ? all : v;
}

/* CPUs per task.  Where srun sends them multiplied: 0 when no whole number of tasks of that size
 * fits the job's nodes. */
static uint32_t cpus_per_task(const struct step_req *q)
{
	const char *t = task_cpus_find(q->msg->tres_per_task);
	uint32_t cpt;
	int64_t left;

	if (t)
		return (uint32_t)strtoul(t, NULL, 10);
	if (q->tasks == NO_VAL || q->msg->cpus_per_tres || !q->cpus || q->cpus % q->tasks)
		return 0;
	cpt = q->cpus / q->tasks;
	left = q->tasks;
	for (uint32_t k = 0; k < q->n; k++) {
		if (cpt > q->alloc->share[k].cpus)
			return 0;
		left -= q->alloc->share[k].cpus / cpt;
	}
	return left > 0 ? 0 : cpt;
}

/* --cpus-per-gpu with --gpus-per-task says how many CPUs a task has. */
static void step_cpus_by_gpu(struct step_req *q)
{
	for (uint32_t t = 0; q->gres && !q->cpt && t < q->c->gres_type_count; t++)
		q->cpt = (uint32_t)(q->gres[t].task * q->gpu_cpus);
}

static bool dist_known(uint32_t dist)
{
	uint32_t node = dist & DIST_NODE_MASK, rest = dist & 0xfff0;

	if (rest & ~0x333u)
		return false;
	return node == DIST_CYCLIC || node == DIST_BLOCK ||
		((node == DIST_PLANE || node == DIST_ARBITRARY) && !rest);
}

/* Nodes of the job named by expr, in its order. */
static enum err nodes_of_list(struct step_req *q, const char *expr, bool strict, uint32_t **out,
			      uint32_t *count)
{
	char **names;
	uint32_t n, got = 0, *v;

	if (hostlist_expand(expr, q->mem, &names, &n, NULL))
		return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
	v = arena_alloc(q->mem, (n + 1) * sizeof(*v));
	for (uint32_t i = 0; i < n; i++) {
		const struct node *node = node_find(q->c, names[i]);
		uint32_t k = node ? alloc_find(q->alloc, node->index) : UINT32_MAX;

		if (k < q->n)
			v[got++] = k;
		else if (strict)
			return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
	}
	*out = v;
	*count = got;
	return E_OK;
}

/* The job's partition may count no memory, though the cluster does. */
static bool has_memory(const struct job_alloc *a)
{
	for (uint32_t i = 0; i < a->node_count; i++)
		if (a->share[i].mem_mb)
			return true;
	return false;
}

/* --distribution=arbitrary: the list says which nodes the step has, whatever count it asks for. */
static bool nodes_are_listed(const struct job_step_create_request_msg *m)
{
	return (m->task_dist & DIST_NODE_MASK) == DIST_ARBITRARY && m->node_list && *m->node_list;
}

static enum err req_init(struct step_req *q, struct err_text *why)
{
	const struct job_step_create_request_msg *m = q->msg;
	uint32_t dist = m->task_dist & 0xffff;

	q->n = q->alloc->node_count;
	q->flags = m->flags;
	q->external = m->flags & SSF_EXT_LAUNCHER;
	q->overlap = q->external || (m->flags & SSF_OVERLAP_FORCE);
	q->whole = m->flags & SSF_WHOLE;
	q->overcommit = m->flags & SSF_OVERCOMMIT;
	q->tasks = m->num_tasks;
	q->cpus = q->overcommit || q->external ? 0 : m->cpu_count;
	if (q->cpus == NO_VAL)
		q->cpus = 0;
	q->mem_counts = q->c->conf->selecttypeparameters & CR_MEMORY && has_memory(q->alloc);
	q->mem_mb = q->external || m->pn_min_memory == NO_VAL64 ||
		m->pn_min_memory == MEM_PER_CPU ? 0 : m->pn_min_memory;
	q->min_nodes = m->min_nodes == NO_VAL || (m->min_nodes == INFINITE && nodes_are_listed(m)) ? 1 : m->min_nodes;
	q->max_nodes = nodes_or_all(m->max_nodes, q->n);
	if (!q->external) {
		if (q->tasks < 1)
			return E_BAD_TASK_COUNT;
		if (dist && !(dist & DIST_UNKNOWN) && !dist_known(dist))
			return E_BAD_DIST;
		if (!tres_bind_valid(m->tres_bind) || !per_task_is_counted(m->tres_per_task))
			return E_INVALID_TRES;
		if (!q->c->stepmgr && !licenses_are_tres(q->c, m->tres_per_task))       /* a step manager has no list of them */
			return E_INVALID_TRES;
		if (requirements_set16(q->job->rare->threads_per_core) &&
		    requirements_set16(m->threads_per_core) > q->job->rare->threads_per_core)
			return E_BAD_THREAD_PER_CORE;
		q->cpt = cpus_per_task(q);
		/* a step manager knows the gres of its job alone, and cannot say what nodes have */
		if (step_gres_parse(q, q->c->stepmgr ? NULL : why))
			return E_INVALID_GRES;
	} else {
		step_gres_all(q);
	}
	if (q->min_nodes != INFINITE && q->max_nodes < q->min_nodes)
		return E_INVALID_NODE_COUNT;
	if (q->mem_counts && q->mem_mb && !(q->mem_mb & MEM_PER_CPU) &&
	    q->job->pn_min_memory && !(q->job->pn_min_memory & MEM_PER_CPU) &&
	    q->mem_mb > q->job->pn_min_memory)
		return E_INVALID_TASK_MEMORY;
	q->usable = arena_zalloc(q->mem, q->n * sizeof(*q->usable) + 1);
	q->avail = arena_zalloc(q->mem, q->n + 1);
	q->idle = arena_zalloc(q->mem, q->n + 1);
	q->picked = arena_zalloc(q->mem, q->n + 1);
	q->from = q->alloc->next_step < q->n ? q->alloc->next_step : 0;
	q->next = q->from;
	q->rank = job_node_ranks(q->c, q->job, q->mem);
	q->order = step_node_order(q, NULL, q->n, true);
	return E_OK;
}

/* ---- what each node can give ------------------------------------------- */
static bool node_up(const struct node *n)
{
	return (n->state & NODE_STATE_BASE) != NODE_STATE_DOWN;
}

uint32_t step_threads_asked(const struct step_req *q, uint32_t k, uint32_t cpus)
{
	uint32_t use = requirements_set16(q->msg->threads_per_core), per = use ? step_core_cpus(q, k) : 0;

	return use < per ? cpus / per * use : cpus;
}

uint32_t step_cpus_taken(const struct step_req *q, uint32_t k)
{
	uint32_t cpus = q->alloc->share[k].cpus, used = q->overlap ? 0 : step_cores_used(q, k) * step_core_cpus(q, k);

	return used < cpus ? used : cpus;
}

static uint32_t cpus_by_steps(struct step_req *q, uint32_t k)
{
	uint32_t cpus = q->alloc->share[k].cpus, used = step_cpus_taken(q, k);

	if (q->overlap)         /* Slurm counts all threads then */
		return q->by_tasks || q->largest ? step_threads_asked(q, k, cpus) : cpus;
	if (q->tasks < q->alloc->share[k].cores && step_meets_spread(q, k))
		used = cpus;
	q->job_blocked_cpus += used;
	if (used && (q->whole || used == cpus)) {
		q->job_blocked_nodes++;
		return 0;
	}
	return step_threads_asked(q, k, cpus - used);
}

uint32_t step_cpus_by_mem(const struct step_req *q, uint32_t k, uint32_t cpus, bool idle)
{
	const struct job_share *s = &q->alloc->share[k];
	uint64_t free_mb = s->mem_mb, per = q->mem_mb & ~MEM_PER_CPU;

	if (!q->mem_counts || !q->mem_mb)
		return cpus;
	if (!idle && !q->overlap)
		free_mb -= s->step_mem_mb < free_mb ? s->step_mem_mb : free_mb;
	if (!(q->mem_mb & MEM_PER_CPU))
		return free_mb < per ? 0 : cpus;
	return free_mb / per < cpus ? (uint32_t)(free_mb / per) : cpus;
}

uint32_t step_task_cpus(const struct step_req *q, uint32_t k, uint16_t per_core)
{
	uint32_t cpt = q->cpt ? q->cpt : 1;
	uint32_t part = requirements_set16(per_core) ? step_threads_asked(q, k, step_core_cpus(q, k)) / per_core : 0;

	if (part < 2)
		return cpt;
	return (cpt + part - 1) / part * part;
}

/* The CPUs that tasks can ask for where node k has so many: whole tasks only, without the threads that each leaves idle. */
static uint32_t cpus_of_tasks(const struct step_req *q, uint32_t k, uint32_t cpus)
{
	return cpus / step_task_cpus(q, k, q->msg->ntasks_per_core) * (q->cpt ? q->cpt : 1);
}

/* A node too small for a task is not worth waiting for. */
static bool too_small(const struct step_req *q, uint32_t k)
{
	return step_threads_asked(q, k, q->alloc->share[k].cpus) < q->cpt;
}

static bool all_needed(const struct step_req *q)
{
	return q->min_nodes == INFINITE || q->min_nodes == q->n;
}

static enum err look_at_nodes(struct step_req *q)
{
	for (uint32_t k = 0; k < q->n; k++) {
		uint32_t before, by_mem, ever, now, cpt = q->cpt ? q->cpt : 1;

		if (!node_up(q->c->node[q->alloc->share[k].node]) || !q->avail[k]) {
			q->avail[k] = false;
			continue;
		}
		before = cpus_by_steps(q, k);
		q->avail[k] = before;
		if (!before) {
			q->gres_impossible += q->gres && !step_gres_limit(q, k, q->alloc->share[k].cpus, true);
			continue;
		}
		by_mem = step_cpus_by_mem(q, k, before, false);
		if (q->by_tasks)
			by_mem = cpus_of_tasks(q, k, by_mem);
		now = step_gres_limit(q, k, by_mem, false);
		ever = step_gres_limit(q, k, step_cpus_by_mem(q, k, before, true), true);
		/* who lacks memory waits, whatever gres the node has */
		q->gres_impossible += q->gres && now < by_mem && !ever;
		q->usable[k] = now;
		q->mem_blocked_cpus += ever > now ? ever - now : 0;
		/* as stock: a step that counts neither memory nor gres may have a task where the job has fewer CPUs */
		if (now / cpt || !(q->gres || (q->mem_counts && q->mem_mb) || q->by_tasks))
			continue;
		if (all_needed(q)) {
			if (ever / cpt == 0 && q->gres && !step_gres_limit(q, k, before, true))
				return E_INVALID_GRES;
			if (too_small(q, k))
				return E_TOO_MANY_REQUESTED_CPUS;
			return E_NODES_BUSY;    /* who lacks memory waits, on stock for ever */
		}
		q->avail[k] = false;
		q->mem_blocked_nodes += !too_small(q, k);
	}
	return E_OK;
}

/* Nodes where no step runs that counts. */
static void mark_idle(struct step_req *q)
{
	struct bitset *busy = arena_alloc(q->mem, bitset_sizeof(q->c->node_count));

	bitset_init(busy, q->c->node_count);
	for (const struct step *s = q->job->steps; s && s->id < STEP_MAX_NORMAL; s = s->next)
		for (uint32_t i = 0; !s->external && i < s->node_count; i++)
			bitset_set(busy, s->node[i]);
	for (uint32_t k = 0; k < q->n; k++)
		q->idle[k] = q->avail[k] && !bitset_test(busy, q->alloc->share[k].node);
}

uint32_t step_count_nodes(const struct step_req *q, const bool *set)
{
	uint32_t n = 0;

	for (uint32_t k = 0; k < q->n; k++)
		n += set[k];
	return n;
}

/* ---- choosing ---------------------------------------------------------- */
/* The node of the job that is looked at i-th. */
static uint32_t in_turn(const struct step_req *q, uint32_t i)
{
	return q->order[(q->from + i) % q->n];
}

/* nodes nodes with cpus CPUs together, those with their part of them first. */
static bool pick_from(struct step_req *q, bool *set, uint32_t nodes, uint32_t cpus)
{
	bool *take = arena_zalloc(q->mem, q->n + 1);
	uint32_t target = nodes ? (cpus + nodes - 1) / nodes : 0, got = 0, last = 0;
	int64_t rem = cpus;

	if (cpus <= nodes && !q->largest) {
		for (uint32_t i = 0; i < q->n && got < nodes; i++)
			if (set[in_turn(q, i)]) {
				take[in_turn(q, last = i)] = true;
				got++;
			}
		rem = 0;
	}
	for (uint32_t i = 0; i < q->n && got < nodes && !q->largest; i++) {
		uint32_t k = in_turn(q, i);

		if (!set[k] || q->usable[k] < target)
			continue;
		take[k] = true;
		last = i;
		got++;
		rem -= q->usable[k];
	}
	if (got < nodes) {              /* the largest of those that are left */
		struct weighed *v = arena_alloc(q->mem, q->n * sizeof(*v));
		uint32_t n = 0;

		for (uint32_t i = 0; i < q->n; i++)
			if (set[in_turn(q, i)] && !take[in_turn(q, i)])
				v[n++] = (struct weighed){ ~q->usable[in_turn(q, i)], i };
		qsort(v, n, sizeof(*v), weighed_cmp);
		for (uint32_t k = 0; k < n && got < nodes; k++, got++) {
			last = !k || v[k].node > last ? v[k].node : last;
			take[in_turn(q, v[k].node)] = true;
			rem -= q->usable[in_turn(q, v[k].node)];
		}
	}
	if (got < nodes || rem > 0)
		return false;
	q->next = got ? step_place_after(q, q->from + last) : q->next;
	for (uint32_t k = 0; k < q->n; k++) {
		if (!take[k])
			continue;
		q->picked[k] = true;
		q->avail[k] = q->idle[k] = false;
	}
	return true;
}

static uint32_t cpus_missing(const struct step_req *q)
{
	int64_t rem = q->cpus;

	for (uint32_t k = 0; k < q->n; k++)
		if (q->picked[k])
			rem -= q->usable[k];
	return rem > 0 ? (uint32_t)rem : 0;
}

static uint32_t nodes_wanted(const struct step_req *q, uint32_t avail, uint32_t picked)
{
	uint32_t want = q->max_nodes > q->min_nodes ? q->max_nodes : q->min_nodes;

	want = want > picked ? want - picked : 0;
	return want < avail ? want : avail;
}

/* Too few: for now, or for ever? */
static enum err short_of(const struct step_req *q, uint32_t have)
{
	if (q->max_nodes <= have && !q->mem_blocked_cpus && !q->job_blocked_cpus)
		return E_TOO_MANY_REQUESTED_CPUS;
	if (q->mem_blocked_cpus ||
	    q->min_nodes <= have + q->mem_blocked_nodes + q->job_blocked_nodes)
		return E_NODES_BUSY;
	for (uint32_t k = 0; k < q->n; k++)
		if (!node_up(q->c->node[q->alloc->share[k].node]))
			return E_NODES_BUSY;
	return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
}

static enum err use_list(struct step_req *q)
{
	const char *text = q->msg->node_list;
	uint32_t *v, n, distinct = 0;
	bool *named;
	enum err e;

	/* the srun that made the allocation names its nodes again */
	if (!text || !*text || (streq(text, job_str(q->job, JS_REQ_NODES)) && !nodes_are_listed(q->msg)))
		return E_OK;
	e = nodes_of_list(q, text, true, &v, &n);
	if (e)
		return e;
	q->list = v;
	q->list_count = n;
	named = arena_zalloc(q->mem, q->n + 1);
	for (uint32_t i = 0; i < n; i++) {
		distinct += !named[v[i]];
		named[v[i]] = true;
		if (!q->avail[v[i]] && too_small(q, v[i]))
			return E_TOO_MANY_REQUESTED_CPUS;
		if (!q->avail[v[i]])
			return q->job_blocked_nodes || q->mem_blocked_nodes ? E_NODES_BUSY :
				E_INVALID_TASK_MEMORY;
	}
	if (distinct > q->max_nodes)
		return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
	if (nodes_are_listed(q->msg))
		q->min_nodes = q->max_nodes = distinct;
	for (uint32_t k = 0; k < q->n; k++) {
		if (q->min_nodes && distinct > q->min_nodes) {
			q->avail[k] = named[k];         /* choose among them */
		} else if (named[k]) {
			q->picked[k] = true;
			q->avail[k] = false;
		}
	}
	return E_OK;
}

static uint32_t cpus_for_default(const struct step_req *q, uint32_t k)
{
	return q->by_tasks ? q->usable[k] : step_threads_asked(q, k, q->alloc->share[k].cpus);
}

/* Without -n: as many tasks as the nodes hold that the step has named, and the largest of `set` that it may have beside
 * them. */
static enum err default_tasks(struct step_req *q, const bool *set)
{
	uint32_t cpt = q->cpt ? q->cpt : 1, n = 0, named = 0, tasks = 0, most;
	struct weighed *v;

	if (q->tasks != NO_VAL || q->external)
		return E_OK;
	v = arena_alloc(q->mem, q->n * sizeof(*v));
	for (uint32_t k = 0; k < q->n; k++) {
		named += q->picked[k];
		if (q->picked[k])
			tasks += cpus_for_default(q, k) / cpt;
		else if (set[k])
			v[n++] = (struct weighed){ UINT32_MAX - cpus_for_default(q, k), k };
	}
	most = named ? nodes_or_all(q->msg->max_nodes, q->min_nodes) : q->max_nodes;
	qsort(v, n, sizeof(*v), weighed_cmp);
	for (uint32_t i = 0; i < n && named + i < most; i++)
		tasks += cpus_for_default(q, v[i].node) / cpt;
	if (!tasks)
		return E_TOO_MANY_REQUESTED_CPUS;
	q->tasks = tasks;
	q->cpus = tasks * cpt;
	return E_OK;
}

/* Where all nodes of the job are alike the CPU count is a node count. */
static enum err cpus_to_nodes(struct step_req *q)
{
	uint32_t each = q->alloc->share[0].cpus, nodes;

	if (!q->cpus || !each || q->largest)
		return E_OK;
	for (uint32_t k = 1; k < q->n; k++)
		if (q->alloc->share[k].cpus != each)
			return E_OK;
	if (q->flags & SSF_OVERLAP_FORCE && job_pays_for_cores(q->c, q->job) && step_threads_asked(q, 0, each))
		each = step_threads_asked(q, 0, each);       /* for other steps the usable CPUs say that */
	nodes = (q->cpus + each - 1) / each;
	if (nodes > q->min_nodes)
		q->min_nodes = nodes;
	if (q->msg->task_dist & 0x800000u)
		q->max_nodes = q->min_nodes;
	return q->max_nodes < q->min_nodes ? E_TOO_MANY_REQUESTED_CPUS : E_OK;
}

static enum err pick_min(struct step_req *q, bool relative)
{
	uint32_t have = step_count_nodes(q, q->picked), avail = step_count_nodes(q, q->avail), need;

	if (avail + have < q->min_nodes)
		return q->min_nodes > q->n ? short_of(q, avail + have) : E_NODES_BUSY;
	need = q->min_nodes > have ? q->min_nodes - have : 0;
	if (!need)
		return E_OK;
	if (!relative && !q->largest && step_count_nodes(q, q->idle) >= need &&
	    pick_from(q, q->idle, nodes_wanted(q, step_count_nodes(q, q->idle), have), cpus_missing(q)))
		return E_OK;
	if (pick_from(q, q->avail, nodes_wanted(q, avail, have), cpus_missing(q)))
		return E_OK;
	return short_of(q, avail + have);
}

/* More nodes for the CPUs still missing. */
static enum err pick_more(struct step_req *q)
{
	uint32_t have = step_count_nodes(q, q->picked), missing = cpus_missing(q);

	for (uint32_t k = 0; k < q->n && missing && have < q->max_nodes; k++) {
		if (!q->avail[k] || !q->usable[k])
			continue;
		q->avail[k] = false;
		q->picked[k] = true;
		have++;
		missing = cpus_missing(q);
	}
	if (!missing)
		return E_OK;
	if (missing <= q->mem_blocked_cpus + q->job_blocked_cpus)
		return E_NODES_BUSY;
	return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
}

/* A step with "[a|b]" gets the nodes of the first feature of which its job has enough nodes and CPUs, else those of a. */
static const struct bitset *feature_choice(const struct step_req *q, const struct feat_expr *f)
{
	for (uint32_t i = 0; i < f->alt_count; i++) {
		uint32_t nodes = 0, cpus = 0;

		for (uint32_t k = 0; k < q->n; k++)
			if (q->avail[k] && bitset_test(f->alt[i], q->alloc->share[k].node)) {
				nodes++;
				cpus += q->alloc->share[k].cpus;
			}
		if (nodes && nodes >= q->min_nodes && cpus >= q->cpus)
			return f->alt[i];
	}
	return f->alt[0];
}

static enum err apply_features(struct step_req *q)
{
	const struct bitset *suit;
	struct feat_expr f;

	if (!q->msg->features || !*q->msg->features ||
	    streq(q->msg->features, job_str(q->job, JS_FEATURES)))
		return E_OK;
	if (strlen(q->msg->features) > job_texts[JS_FEATURES].limit || feature_parse(q->c, q->msg->features, &f, NULL))
		return E_INVALID_FEATURE;
	if (f.need_count)       /* "a*2": steps do not count nodes by feature */
		return E_INVALID_FEATURE;
	suit = feature_choice(q, &f);
	for (uint32_t k = 0; k < q->n; k++)
		if (!bitset_test(suit, q->alloc->share[k].node))
			q->avail[k] = false;
	return E_OK;
}

static enum err pick_nodes(struct step_req *q)
{
	bool relative = q->msg->relative != NO_VAL16;
	enum err e;

	memset(q->avail, true, q->n);
	if (q->msg->exc_nodes && *q->msg->exc_nodes) {
		uint32_t *v, n;

		e = nodes_of_list(q, q->msg->exc_nodes, false, &v, &n);
		if (e)
			return e;
		for (uint32_t i = 0; i < n; i++)
			q->avail[v[i]] = false;
	}
	e = apply_features(q);
	if (!e)
		e = look_at_nodes(q);
	if (e)
		return e;
	if (q->gres && q->gres_impossible + (q->min_nodes == INFINITE ? q->n : q->min_nodes) > q->n)
		return E_INVALID_GRES;
	if (q->min_nodes == INFINITE) {
		q->next = 0;
		e = default_tasks(q, q->avail);
		memcpy(q->picked, q->avail, q->n);
		return e ? e : step_count_nodes(q, q->picked) ? E_OK : E_NODES_BUSY;
	}
	e = use_list(q);
	if (e)
		return e;
	if (!step_count_nodes(q, q->picked) && !q->largest)
		step_gres_nodes(q);
	if (relative) {
		if (q->msg->relative > q->n)
			return E_REQUESTED_NODE_CONFIG_UNAVAILABLE;
		memset(q->avail, false, q->msg->relative);
		q->from = q->next = 0;
	} else {
		mark_idle(q);
	}
	if (q->tasks == NO_VAL && !q->external) {
		const bool *set = q->overlap || relative ? q->avail : q->idle;

		if (step_count_nodes(q, set) + step_count_nodes(q, q->picked) < q->min_nodes)
			return E_NODES_BUSY;
		e = default_tasks(q, set);
		if (e)
			return e;
	}
	e = cpus_to_nodes(q);
	if (!e)
		e = pick_min(q, relative);
	if (!e)
		e = pick_more(q);
	return e;
}

/* ---- the attempt ------------------------------------------------------- */
/* The step wants as many CPUs as its tasks have.  False: it has not said how many that is. */
static bool count_by_tasks(struct step_req *q)
{
	step_cpus_by_gpu(q);
	if (q->gpu_cpus && q->tasks != NO_VAL)
		q->cpus = q->tasks * (q->cpt ? q->cpt : 1);
	return !q->overcommit && !q->external && (q->cpt || q->cpus <= q->tasks);
}

enum err step_try(struct core *c, const struct job *j, const struct job_step_create_request_msg *req, uint32_t way,
		  struct step *out, struct err_text *why)
{
	struct step_req q = {.c = c, .job = j, .alloc = j->alloc, .msg = req,
			     .mem = &c->placer->mem, .by_tasks = way & STEP_BY_TASKS, .largest = way & STEP_LARGEST};
	enum err e;

	arena_reset(q.mem);
	e = req_init(&q, why);
	q.overlap |= (way & STEP_ALONE) != 0;
	q.mem_counts &= !(way & STEP_NO_MEMORY);
	if (!e && q.by_tasks && !count_by_tasks(&q))
		e = E_TOO_MANY_REQUESTED_CPUS;
	if (!e)
		e = pick_nodes(&q);
	if (!e && !q.external)          /* nodes are chosen by the CPUs of the whole step */
		step_cpus_by_gpu(&q);
	if (!e)
		e = step_fill(&q, out);
	/* The nodes were chosen by free CPUs: another node of the job may have enough free cores. */
	if (q.cores_taken && !step_try(c, j, req, way | STEP_BY_TASKS, out, NULL))
		return E_OK;
	return e;
}
