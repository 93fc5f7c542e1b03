/* SPDX-License-Identifier: Apache-2.0
 *
 * What an allocation weighs on nodes.  A node's share is charged from the
 * job's start until that node has cleaned up; between, alloc_complete() moves
 * it from the running to the completing count. */
#include <assert.h>
#include <stdlib.h>

#include "conf/names.h"
#include "slurmctld/core/state/records.h"

struct job_alloc *alloc_from_placement(struct core *c, const struct placement *p)
{
	struct job_alloc *a = mem_zalloc(sizeof(*a));

	a->node_count = p->node_count;
	a->share = mem_zalloc((p->node_count ? p->node_count : 1) * sizeof(*a->share));
	a->nodes = bitset_new(c->node_count);
	for (uint32_t i = 0; i < p->node_count; i++) {
		struct job_share *s = &a->share[i];
		size_t units = c->gres_type_count * sizeof(*s->gres);

		*s = p->share[i];
		s->step_mem_mb = 0;
		s->gres_step = NULL;
		s->devs = s->devs_step = NULL;
		if (s->split)
			s->split = memcpy(mem_alloc(GRES_DEVICES_MAX * sizeof(*s->split)), s->split,
					  GRES_DEVICES_MAX * sizeof(*s->split));
		if (s->gres) {
			size_t size = c->gres_type_count * sizeof(*s->devs);

			s->gres = memcpy(mem_alloc(units), p->share[i].gres, units);
			s->gres_step = mem_zalloc(units);
			s->devs = mem_zalloc(size);
			s->devs_step = mem_zalloc(size);
			if (p->share[i].devs)
				memcpy(s->devs, p->share[i].devs, size);
		}
		bitset_set(a->nodes, s->node);
	}
	a->cores = bitset_dup(p->cores);
	a->cores_step = bitset_new(p->cores->bits);
	a->total_cpus = p->total_cpus;
	a->whole_node = p->whole_node;
	return a;
}

void alloc_free(struct job_alloc *a)
{
	if (!a)
		return;
	for (uint32_t i = 0; i < a->node_count; i++) {
		free(a->share[i].gres);
		free(a->share[i].gres_step);
		free(a->share[i].devs);
		free(a->share[i].devs_step);
		free(a->share[i].split);
	}
	free(a->share);
	bitset_free(a->cores);
	bitset_free(a->cores_step);
	bitset_free(a->nodes);
	bitset_free(a->completing);
	bitset_free(a->prolog);
	bitset_free(a->extern_done);
	step_usage_free(&a->extern_usage);
	free(a->nodes_failed);
	free(a->nodes_given_up);
	for (struct manager_order *e = a->late_orders, *next; e; e = next) {
		next = e->next;
		free(e);
	}
	for (struct late_signal *s = a->late_signals, *next; s; s = next) {
		next = s->next;
		bitset_free(s->nodes);
		free(s);
	}
	free(a);
}

void job_past(struct job *j, struct job_alloc *a)
{
	alloc_free(j->run->past);
	job_run(j)->past = a;
}

const struct job_share *job_batch_share(const struct core *c, const struct job *j)
{
	const char *host = job_str(j, JS_BATCH_HOST);
	struct job_share *s = j->alloc->share;
	const struct node *n;

	/* Nearly always the first, and this is asked with every registration. */
	if (!host || streq(host, c->node[s->node]->name))
		return s;
	n = node_find(c, host);
	for (uint32_t i = 0; n && i < j->alloc->node_count; i++)
		if (s[i].node == n->index)
			return &s[i];
	return s;
}

uint32_t job_batch_node(const struct core *c, const struct job *j)
{
	const struct node *n = job_str(j, JS_BATCH_HOST) ? node_find_ever(c, job_str(j, JS_BATCH_HOST)) : NULL;

	return n ? n->index : job_batch_share(c, j)->node;
}

bool alloc_is_whole(const struct core *c, const struct job_alloc *a)
{
	for (uint32_t i = 0; i < a->node_count; i++) {
		const struct job_share *s = &a->share[i];

		if (s->node >= c->node_count || !c->node[s->node] ||
		    c->node[s->node]->cores != s->cores)
			return false;
	}
	return true;
}

bool alloc_meets_sharers(const struct core *c, const struct job_alloc *a)
{
	for (uint32_t i = 0; i < a->node_count; i++) {
		const struct job_share *s = &a->share[i];
		const struct node *n = c->node[s->node];

		for (uint32_t k = 0; n->core_sharers && k < s->cores && k < n->cores; k++)
			if (bitset_test(a->cores, s->core_off + k) && n->core_sharers[k] > 1)
				return true;
	}
	return false;
}

uint32_t alloc_find(const struct job_alloc *a, uint32_t node)
{
	uint32_t i;

	if (!a || node >= a->nodes->bits || !bitset_test(a->nodes, node))
		return UINT32_MAX;
	/* Nearly always they are in the order of their numbers, and each node of thousands asks. */
	i = bitset_count_below(a->nodes, node);
	for (uint32_t far = 0; far < a->node_count; far++) {    /* a restart has sorted in some that were added */
		if (i + far < a->node_count && a->share[i + far].node == node)
			return i + far;
		if (far <= i && a->share[i - far].node == node)
			return i - far;
	}
	return UINT32_MAX;
}

/* A job with whole nodes keeps all their cores from other jobs, also those of --core-spec. */
static bool holds_core(const struct job_alloc *a, const struct job_share *s, uint32_t k)
{
	return a->whole_node || bitset_test(a->cores, s->core_off + k);
}

/* What a suspended job leaves to others. */
static void weigh_cores(struct core *c, struct job *j, struct job_share *s, bool add)
{
	struct node *n = c->node[s->node];

	if (j->alloc->shares && !n->core_sharers)
		n->core_sharers = mem_zalloc(n->cores * sizeof(*n->core_sharers));
	for (uint32_t k = 0; k < s->cores && k < n->cores; k++) {
		if (!holds_core(j->alloc, s, k))
			continue;
		if (j->alloc->shares)
			n->core_sharers[k] = add ? n->core_sharers[k] + 1 : n->core_sharers[k] ? n->core_sharers[k] - 1 : 0;
		else if (add)
			bitset_set(n->cores_used, k);
		else
			bitset_clear(n->cores_used, k);
	}
	if (j->alloc->apart)
		n->apart_jobs = add ? n->apart_jobs + 1 : n->apart_jobs ? n->apart_jobs - 1 : 0;
	if (add)
		n->cpus_alloc = (uint16_t)(n->cpus_alloc + s->cpus);
	else
		n->cpus_alloc = (uint16_t)(n->cpus_alloc - (n->cpus_alloc < s->cpus ?
							     n->cpus_alloc : s->cpus));
}

static uint32_t sharing_part_with(const struct node *n, const struct job *j)
{
	bool plain = j->part && !j->alloc->whole_node && !j->alloc->yields_cores;

	return plain && (!n->sharing_jobs || n->sharing_part == j->part->index) ? j->part->index : NO_VAL;
}

static void alloc_weigh(struct core *c, struct job *j, struct job_share *s, bool add)
{
	struct node *n = c->node[s->node];

	if (!j->alloc->yields_cores)
		weigh_cores(c, j, s, add);
	for (uint32_t t = 0; s->gres && t < c->gres_type_count; t++)
		node_gres_use(c, n, t, s, add);
	if (add)
		n->mem_alloc_mb += s->mem_mb;
	else
		n->mem_alloc_mb -= n->mem_alloc_mb < s->mem_mb ? n->mem_alloc_mb : s->mem_mb;
	if (j->alloc->shares && add)
		n->sharing_part = sharing_part_with(n, j);
	if (j->alloc->shares)
		n->sharing_jobs = add ? n->sharing_jobs + 1 :
			n->sharing_jobs ? n->sharing_jobs - 1 : 0;
	if (j->alloc->stands_aside)
		n->sharers_aside = add ? n->sharers_aside + 1 : n->sharers_aside - 1;
}

void alloc_memory_lower(struct core *c, struct job *j, uint64_t mb)
{
	j->pn_min_memory = mb;
	for (struct step *s = j->steps; s; s = s->next) {
		step_use(c, j, s, false);
		for (uint32_t i = 0; s->mem_mb && i < s->node_count; i++)
			if (s->mem_mb[i] > mb)
				s->mem_mb[i] = mb;
		step_use(c, j, s, true);
	}
	for (struct job_share *s = j->alloc->share; s < j->alloc->share + j->alloc->node_count; s++) {
		if (s->mem_mb <= mb)
			continue;
		if (j->alloc->charged) {
			c->node[s->node]->mem_alloc_mb -= s->mem_mb - mb;
			node_settle(c, c->node[s->node]);
		}
		s->mem_mb = mb;
	}
}

void alloc_lift(struct core *c, struct job *j, bool devices, bool back)
{
	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		struct job_share *s = &j->alloc->share[i];

		if (!j->alloc->counted && !bitset_test(j->alloc->completing, s->node))
			continue;
		if (!j->alloc->yields_cores)
			weigh_cores(c, j, s, back);
		for (uint32_t t = 0; devices && s->gres && t < c->gres_type_count; t++)
			node_gres_use(c, c->node[s->node], t, s, back);
	}
}

/* A node with such jobs (--exclusive=user) is their user's alone, until the last of them has gone:
 * other jobs of his do not keep it. */
bool job_owns(const struct job *j)
{
	return j->shared == JOB_SHARED_USER || (j->part && j->part->flags & PART_FLAG_EXCLUSIVE_USER);
}

static void owner_take(struct node *n, const struct job *j)
{
	if (!job_owns(j))
		return;
	n->owner_uid = j->uid;
	n->owner_jobs++;
}

static void owner_leave(struct node *n, const struct job *j)
{
	if (job_owns(j) && n->owner_jobs)
		n->owner_jobs--;
	if (!n->comp_jobs && !n->run_jobs)
		n->owner_jobs = 0;
	if (!n->owner_jobs)
		n->owner_uid = NO_VAL;
}

bool job_shares(const struct job *j)
{
	uint16_t max = j->part ? j->part->max_share : 1;

	if (j->alloc && j->alloc->charged)
		return j->alloc->shares;
	if ((max & ~SHARED_FORCE) <= 1)
		return false;
	return max & SHARED_FORCE || j->shared == JOB_SHARED_OK;
}

bool job_mixes(const struct job *j, const struct part *p)
{
	return p && (p->max_share & SHARED_FORCE || (p->max_share > 1 && j->shared == JOB_SHARED_OK));
}

static void share_overlay(struct node *n, const struct job_alloc *a, const struct job_share *s, bool add)
{
	if (!add && !n->overlaid_jobs)          /* the node's cores were edited */
		return;
	if (!n->core_overlays)
		n->core_overlays = mem_zalloc(n->cores * sizeof(*n->core_overlays));
	for (uint32_t k = 0; k < s->cores && k < n->cores; k++)
		if (holds_core(a, s, k))
			n->core_overlays[k] = add ? n->core_overlays[k] + 1 : n->core_overlays[k] - 1;
	n->overlaid_jobs = add ? n->overlaid_jobs + 1 : n->overlaid_jobs - 1;
	if (!n->overlaid_jobs) {
		free(n->core_overlays);
		n->core_overlays = NULL;
	}
}

/* Does it run on cores that others have?  The nodes count those jobs. */
static void alloc_share_cores(struct core *c, struct job_alloc *a, bool is)
{
	for (uint32_t i = 0; i < a->node_count && a->shares_cores != is; i++) {
		struct node *n = c->node[a->share[i].node];

		share_overlay(n, a, &a->share[i], is);
		node_settle(c, n);
	}
	a->shares_cores = is;
}

bool stopped_goes_on(const struct core *c, const struct job *k)
{
	return job_base(k) == JOB_SUSPENDED && k->priority &&
		(!(k->bitflags & JOB_STOPPED_FOR_GOOD) || c->conf->preemptmode & PREEMPT_MODE_GANG);
}

static bool stands_aside(const struct job *j)
{
	return j->alloc->shares && j->bitflags & JOB_STOPPED_FOR_GOOD;
}

void alloc_charge(struct core *c, struct job *j)
{
	struct job_alloc *a = j->alloc;

	if (!a->charged)
		a->shares = job_shares(j);
	a->charged = true;
	/* A job that has its cores to itself may have sharers on its node under FORCE:1 only.  Under a higher count it has
	 * started before its partition shared, and keeps them off. */
	a->apart = !a->shares && !(job_mixes(j, j->part) && (j->part->max_share & ~SHARED_FORCE) <= 1);
	a->counted = !job_is_completing(j);
	a->stands_aside = stands_aside(j);
	a->shares_cores = false;        /* the nodes count anew */
	alloc_share_cores(c, a, a->yields_cores && a->counted && job_base(j) == JOB_RUNNING);
	for (uint32_t i = 0; i < a->node_count; i++) {
		struct node *n = c->node[a->share[i].node];

		if (!a->counted && !bitset_test(a->completing, n->index))
			continue;
		alloc_weigh(c, j, &a->share[i], true);
		if (a->counted)
			n->run_jobs++;
		else
			n->comp_jobs++;
		owner_take(n, j);
		mcs_node_take(c, j, n);
		if (a->counted && n->can_resume && j->part && j->part->flags & PART_FLAG_PDOI)
			node_move(c, n, n->state | NODE_STATE_POWER_DOWN);
		node_settle(c, n);
	}
}

void alloc_yield_cores(struct core *c, struct job *j)
{
	if (j->alloc->yields_cores) {
		alloc_share_cores(c, j->alloc, false);
		return;
	}
	j->alloc->stands_aside = stands_aside(j);
	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		struct node *n = c->node[j->alloc->share[i].node];

		weigh_cores(c, j, &j->alloc->share[i], false);
		n->sharers_aside += j->alloc->stands_aside;
		n->sharing_part = j->alloc->shares ? NO_VAL : n->sharing_part;
		node_settle(c, n);
	}
	j->alloc->yields_cores = true;
	c->wants_sched = true;
}

bool alloc_cores_free(const struct core *c, const struct job_alloc *a)
{
	for (uint32_t i = 0; i < a->node_count && !a->shares; i++) {
		const struct job_share *s = &a->share[i];
		const struct node *n = c->node[s->node];

		if ((uint32_t)n->cpus_alloc + s->cpus > n->cpus)
			return false;
		for (uint32_t k = 0; k < s->cores; k++)
			if (holds_core(a, s, k) && bitset_test(n->cores_used, k))
				return false;
	}
	return true;
}

bool alloc_retake_cores(struct core *c, struct job *j)
{
	struct job_alloc *a = j->alloc;

	if (!alloc_cores_free(c, a)) {
		alloc_share_cores(c, a, true);
		return false;
	}
	for (uint32_t i = 0; i < a->node_count; i++) {
		weigh_cores(c, j, &a->share[i], true);
		c->node[a->share[i].node]->sharers_aside -= a->stands_aside;
		node_settle(c, c->node[a->share[i].node]);
	}
	a->yields_cores = a->stands_aside = false;
	alloc_share_cores(c, a, false);
	return true;
}

void alloc_complete(struct core *c, struct job *j)
{
	struct job_alloc *a = j->alloc;

	assert(a->counted);
	alloc_share_cores(c, a, false);
	a->counted = false;
	a->completing_since = c->now;
	bitset_free(a->completing);
	a->completing = bitset_dup(a->nodes);
	bitset_free(a->prolog);
	a->prolog = NULL;
	for (uint32_t i = 0; i < a->node_count; i++) {
		struct node *n = c->node[a->share[i].node];

		assert(n->run_jobs);
		n->run_jobs--;
		n->comp_jobs++;
		n->last_busy = c->now;
		node_settle(c, n);
	}
}

/* A job has left the node.  A row for each node of each job is written only where something counts idle time. */
static void node_left(struct core *c, struct node *n, const struct job *j)
{
	owner_leave(n, j);
	n->last_busy = c->now;
	if (!n->run_jobs && !n->comp_jobs && (c->conf->suspendprogram || c->trig_first))
		node_dirty(c, n);
	node_settle(c, n);
}

bool alloc_release_node(struct core *c, struct job *j, uint32_t share)
{
	struct job_alloc *a = j->alloc;
	struct node *n = c->node[a->share[share].node];

	if (!a->completing || !bitset_test(a->completing, n->index))
		return false;
	bitset_clear(a->completing, n->index);
	alloc_weigh(c, j, &a->share[share], false);
	assert(n->comp_jobs);
	n->comp_jobs--;
	node_left(c, n, j);
	if (n->state & NODE_STATE_POWER_DOWN)
		power_wanted(c);
	c->wants_sched = true;
	return bitset_next(a->completing, 0) == UINT32_MAX;
}

void alloc_release_all(struct core *c, struct job *j)
{
	if (!j->alloc)
		return;
	if (j->alloc->counted)
		alloc_complete(c, j);
	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		alloc_release_node(c, j, i);
}

uint16_t job_tasks_per_core(const struct core *c, const struct job *j)
{
	uint16_t asked = j->rare->ntasks_per_core;

	if (asked == TASKS_ON_THREADS)
		return INFINITE16;
	return asked >= NO_VAL16 && c->conf->selecttypeparameters & CONF_SELECT_ONE_TASK_PER_CORE ? 1 : asked;
}

bool selects_nodes(const struct core *c)
{
	return c->conf->selecttype && strstr(c->conf->selecttype, "linear");
}

uint32_t part_cpu_limit(const struct core *c, uint32_t limit)
{
	return selects_nodes(c) ? INFINITE : value_or(limit, INFINITE);
}

bool job_pays_for_cores(const struct core *c, const struct job *j)
{
	return part_cr_type(c, j->part) & (CR_CORE | CR_SOCKET) || selects_nodes(c);
}

/* Threads of each core that the job uses on n; all of them where CPUs are given out one by one. */
static uint32_t threads_of_job(const struct core *c, const struct job *j, const struct node *n)
{
	uint32_t asked = j->rare->threads_per_core, all = node_tpc(n);

	return asked && asked < all && job_pays_for_cores(c, j) ? asked : all;
}

static uint32_t cores_held(const struct job *j, const struct job_share *s)
{
	return bitset_count_range(job_last_alloc(j)->cores, s->core_off, s->cores);
}

uint16_t share_cpus_held(const struct core *c, const struct job *j, const struct job_share *s)
{
	const struct node *n = c->node[s->node];

	return threads_of_job(c, j, n) < node_tpc(n) ? (uint16_t)(cores_held(j, s) * node_tpc(n)) : s->cpus;
}

uint16_t share_cpus_charged(const struct core *c, const struct job *j, const struct job_share *s)
{
	return j->alloc->whole_node ? core_spec_cpus_left(c->node[s->node]) : share_cpus_held(c, j, s);
}

void alloc_threads_drop(const struct core *c, struct job *j)
{
	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		struct job_share *s = &j->alloc->share[i];
		uint32_t used = threads_of_job(c, j, c->node[s->node]), cpus = cores_held(j, s) * used;

		if (used < node_tpc(c->node[s->node]) && cpus < s->cpus)
			s->cpus = (uint16_t)cpus;
	}
}

void alloc_give_up(struct core *c, struct job *j, const struct bitset *gone)
{
	struct job_alloc *a = j->alloc;
	uint32_t kept = 0, off = 0;
	uint32_t stay = 0;
	struct bitset *prolog;

	for (uint32_t i = 0; i < a->node_count; i++)
		stay += !bitset_test(gone, a->share[i].node);
	prolog = a->prolog ? bitset_new(stay) : NULL;
	a->total_cpus = 0;
	for (uint32_t i = 0; i < a->node_count; i++) {
		struct job_share *s = &a->share[i];
		struct node *n = c->node[s->node];

		if (!bitset_test(gone, s->node)) {
			if (prolog && bitset_test(a->prolog, i))
				bitset_set(prolog, kept);
			a->total_cpus += share_cpus_charged(c, j, s);
			s->core_off = off;
			off += s->cores;
			a->share[kept++] = *s;
			continue;
		}
		alloc_weigh(c, j, s, false);
		if (a->shares_cores)
			share_overlay(n, a, s, false);
		bitset_clear(a->nodes, s->node);
		assert(n->run_jobs);
		n->run_jobs--;
		node_left(c, n, j);
		free(s->gres);
		free(s->gres_step);
		free(s->devs);
		free(s->devs_step);
		free(s->split);
	}
	a->node_count = kept;
	bitset_free(a->prolog);
	a->prolog = prolog;
}
