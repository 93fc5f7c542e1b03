/* SPDX-License-Identifier: Apache-2.0
 *
 * What a job asks for, with the defaults and limits of one partition applied:
 * the only place where the job's fields are read for a placement.  A field
 * that a placement depends on is also in request_hash. */
#include "slurmctld/core/assoc/assoc.h"
#include <stdlib.h>
#include <strings.h>

#include "conf/names.h"
#include "conf/topo.h"
#include "conf/suboptions.h"
#include "slurmctld/core/place/extra.h"
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/resv.h"
#include "wire/base/hostlist.h"
#include "wire/base/words.h"
#include "wire/frame.h"

/* ---- equal requests ---------------------------------------------------- */
static uint64_t requirements_mix(uint64_t h, uint64_t v)
{
	h ^= v + 0x9e3779b97f4a7c15ull + (h << 6) + (h >> 2);
	h *= 0xff51afd7ed558ccdull;
	return h ^ h >> 32;
}

static uint64_t mix_str(uint64_t h, const char *s)
{
	uint64_t v = 1469598103934665603ull;

	for (; s && *s; s++)
		v = (v ^ (unsigned char)*s) * 1099511628211ull;
	return requirements_mix(h, v);
}

/* sized: with what makes a request larger or smaller. */
static uint64_t hash_request(const struct core *c, const struct job *j, bool sized)
{
	const uint64_t size[] = {
		j->time_limit_min, j->min_cpus, j->min_nodes, j->num_tasks,
	};
	const uint64_t v[] = {
		j->uid, j->rare->time_min_min, j->max_cpus, j->max_nodes, j->pn_min_memory,
		j->rare->pn_min_tmp_disk, j->time_limit_min == NO_VAL,
		j->pn_min_cpus, j->cpus_per_task, j->rare->ntasks_per_node, j->rare->ntasks_per_socket,
		j->rare->ntasks_per_core, j->rare->ntasks_per_board, j->rare->ntasks_per_tres,
		j->rare->sockets_per_node, j->rare->cores_per_socket, j->rare->threads_per_core,
		j->rare->boards_per_node, j->rare->sockets_per_board, j->rare->plane_size, j->rare->core_spec,
		j->shared, j->rare->reboot, j->rare->contiguous, j->rare->overcommit, j->task_dist,
		j->batch ? 0 : j->start_protocol, j->rare->het_job_id,
		j->rare->segment_size, j->rare->req_switch, j->rare->wait4switch, j->assoc_id, j->qos_id,
		j->rare->resv_port_cnt, (uint64_t)j->rare->deadline,
		(uint64_t)j->gid << 32 | (j->rare->warn_flags & KILL_JOB_RESV ? j->rare->warn_time + 1u : 0),
		j->bitflags & (SPREAD_SEGMENTS | CONSOLIDATE_SEGMENTS | SPREAD_JOB | USE_MIN_NODES | JOB_NTASKS_SET | JOB_CPUS_SET | JOB_MEM_SET |
			       GRES_ENFORCE_BIND | GRES_DISABLE_BIND | GRES_ONE_TASK_PER_SHARING |
			       EXTERNAL_JOB | STEPMGR_ENABLED | JOB_NOTES),
	};
	uint64_t h = 0;

	for (size_t i = 0; sized && i < sizeof(size) / sizeof(size[0]); i++)
		h = requirements_mix(h, size[i]);
	for (size_t i = 0; i < sizeof(v) / sizeof(v[0]); i++)
		h = requirements_mix(h, v[i]);
	for (enum job_string s = 0; s < JS_COUNT; s++)
		if (job_texts[s].unlike)
			h = mix_str(h, job_str(j, s));
	if (job_str(j, JS_EXTRA) && extra_is_condition(c))
		h = mix_str(h, job_str(j, JS_EXTRA));
	/* an array is held back by its own running tasks, and each has waited for
	 * its switches since a time of its own */
	if ((j->array && j->array->max_running) || j->rare->req_switch)
		h = requirements_mix(h, j->id);
	if (j->rare->delay_boot && c->conf->modes.names && job_str(j, JS_FEATURES))
		h = requirements_mix(h, (uint64_t)j->eligible_time + j->rare->delay_boot);
	if (j->array_job_id && !j->array)
		h = requirements_mix(h, j->array_job_id);
	return h;
}

uint64_t request_hash(const struct core *c, const struct job *j)
{
	return hash_request(c, j, true);
}

uint64_t request_kind(const struct core *c, const struct job *j)
{
	return hash_request(c, j, false);
}

uint32_t request_limit_min(const struct core *c, const struct job *j, const struct part *p)
{
	uint32_t t = j->time_limit_min;

	if (!t)                 /* an update has left no time: the job starts, and its limit ends it */
		return 1;
	if (t == NO_VAL && p)
		t = p->default_time_min != NO_VAL ? p->default_time_min : p->max_time_min;
	else if (j->bitflags & JOB_TIME_USUAL && p && t > p->max_time_min && job_is_pending(j) && !assoc_lifts(c, j, QOS_PART_TIME) &&
		 t > part_longest_time(c, job_str(j, JS_PARTITION)))
		t = p->max_time_min;
	return t == NO_VAL || t == 0 ? INFINITE : t;
}

/* ---- nodes by name ----------------------------------------------------- */
static struct bitset *scratch_set(struct core *c)
{
	struct bitset *b = arena_zalloc(&c->placer->mem, bitset_sizeof(c->node_count));

	bitset_init(b, c->node_count);
	return b;
}

static struct bitset *scratch_dup(struct core *c, const struct bitset *b)
{
	struct bitset *d = scratch_set(c);

	if (b)
		bitset_copy(d, b);
	return d;
}

/* A job may wait for a node that was deleted: dynamic ones come back under their names. */
static enum err nodes_named(struct core *c, const char *expr, struct bitset **out,
			    const char *const **names_out, uint32_t *count_out,
			    struct err_text *why)
{
	char **names;
	uint32_t count;
	struct bitset *set = scratch_set(c);
	enum err e = hostlist_expand(expr, &c->placer->mem, &names, &count, why);

	if (e)
		return E_INVALID_NODE_NAME;
	for (uint32_t i = 0; i < count; i++) {
		const struct node *n = node_find_ever(c, names[i]);

		if (!n)
			return err_set(why, E_INVALID_NODE_NAME, "node '%s' does not exist",
				       names[i]);
		bitset_set(set, n->index);
	}
	*out = set;
	*names_out = (const char *const *)names;
	*count_out = count;
	return E_OK;
}

static void fill_gaps(struct bitset *b)
{
	uint32_t first = bitset_next(b, 0);

	for (uint32_t i = first; first != UINT32_MAX && i < bitset_last(b); i++)
		bitset_set(b, i);
}

/* -w: in plain form a set; with an arbitrary distribution each mention of a
 * node is a task there.  Clients before 23.11 name each node once: srun alone knows where the tasks go. */
static enum err request_must(struct core *c, struct requirements *r, struct err_text *why)
{
	const struct job *j = r->job;
	const char *const *names = NULL;
	uint32_t count = 0;
	enum err e;

	if (!job_str(j, JS_REQ_NODES))
		return E_OK;
	e = nodes_named(c, job_str(j, JS_REQ_NODES), &r->must, &names, &count, why);
	if (e)
		return e;
	c->placer->work += count;
	if (j->rare->contiguous == 1)
		fill_gaps(r->must);
	if (bitset_count(r->must) > requirements_set32(j->min_nodes)) {
		/* more than it wants: some of these, and no others */
		r->among = r->must;
		r->must = NULL;
		return E_OK;
	}
	if (!bitset_subset(r->must, r->part->nodes))
		return err_set(why, E_REQUESTED_NODES_NOT_IN_PARTITION, "%s",
			       err_str(E_REQUESTED_NODES_NOT_IN_PARTITION));
	if ((j->task_dist & DIST_NODE_MASK) == DIST_ARBITRARY && r->tasks && count >= r->tasks) {
		r->must_tasks = arena_zalloc(&c->placer->mem, c->node_count * sizeof(uint16_t));
		for (uint32_t i = 0; i < r->tasks; i++)
			r->must_tasks[node_find_ever(c, names[i])->index]++;
	}
	return E_OK;
}

/* srun and salloc speak to nodes themselves: not given nodes whose daemons they
 * have no protocol in common with, unless these are asked for or needed. */
static void request_reachable(const struct requirements *r, struct bitset *cand, struct core *c)
{
	const struct job *j = r->job;
	enum wire_version client;
	struct bitset *far = NULL;
	uint32_t need = requirements_set32(j->min_nodes);

	if (j->batch || !wire_version_find(j->start_protocol, &client))
		return;
	bitset_foreach(i, cand) {
		if (node_meets_client(c->node[i], client) ||
		    (r->must && bitset_test(r->must, i)))
			continue;
		if (!far)
			far = scratch_set(c);
		bitset_set(far, i);
	}
	if (far && bitset_count(cand) - bitset_count(far) >= (need ? need : 1))
		bitset_and_not(cand, far);
}

static enum err request_cand(struct core *c, struct requirements *r, struct err_text *why)
{
	const struct job *j = r->job;
	struct bitset *cand = scratch_dup(c, r->part->nodes), *exc;
	enum err e = request_must(c, r, why);

	if (e)
		return e;
	if (r->among)
		bitset_and(cand, r->among);
	if (job_str(j, JS_EXC_NODES)) {
		exc = scratch_set(c);
		e = nodes_parse(c, job_str(j, JS_EXC_NODES), exc, j->id ? NULL : why);
		if (e && !j->id)        /* once it is accepted, a node that has gone is avoided anyway */
			return e;
		if (r->must && bitset_overlap(exc, r->must))
			return j->id ? E_INVALID_NODE_NAME : err_set(why, E_INVALID_NODE_NAME, "%s", err_str(E_INVALID_NODE_NAME));
		bitset_and_not(cand, exc);
		c->placer->work += bitset_count(exc);   /* a name costs about as much as a look at a node */
	}
	if (c->had_external_nodes && !(j->bitflags & EXTERNAL_JOB))     /* no slurmd is there */
		bitset_foreach(i, r->part->nodes)
			if (c->node[i]->state & NODE_STATE_EXTERNAL)
				bitset_clear(cand, i);
	request_reachable(r, cand, c);
	if (job_str(j, JS_FEATURES) && (j->id || !features_may_come(c))) {
		struct feat_expr f;

		e = feature_constraint(c, job_str(j, JS_FEATURES), j->id, &f, why);
		if (e)
			return e;
		r->alt = f.alt;
		r->choice = f.choice;
		r->alt_count = f.alt_count;
		r->feat = f.need;
		r->feat_count = f.need_count;
	}
	r->cand = cand;
	r->unmet = j->id ? extra_unmet(c, j) : NULL;    /* the Extra of nodes changes: no submission is refused for it */
	r->prefers = feature_preferred(c, job_str(j, JS_PREFER), &r->prefer);
	return E_OK;
}

void request_prefer(struct requirements *r)
{
	r->alt = r->prefer.alt;
	r->alt_count = r->prefer.alt_count;
	r->choice = NULL;
	r->feat = r->prefer.need;
	r->feat_count = r->prefer.need_count;
}

/* ---- numbers ----------------------------------------------------------- */
/* With --ntasks-per-node srun makes up a number of tasks, for the lower end of a range of nodes, and counts again when it
 * has its nodes.  The srun of 22.05 does not count again: on more nodes than tasks its step would fail. */
static bool tasks_follow_nodes(const struct requirements *r)
{
	const struct job *j = r->job;

	/* The partition's MinNodes may have raised min_nodes after srun counted. */
	return r->tpn && r->tasks % r->tpn == 0 && r->tasks / r->tpn <= j->min_nodes &&
		wire_version_in(wire_version_nearest(j->start_protocol), SINCE(23_02));
}

static void request_nodes(struct core *c, struct requirements *r)
{
	const struct job *j = r->job;
	const struct part *p = r->part;
	uint32_t job_max = requirements_set32(j->max_nodes), most, reason;

	r->min_nodes = requirements_set32(j->min_nodes);
	if (!r->min_nodes)
		r->min_nodes = 1;
	if (p->min_nodes != NO_VAL && p->min_nodes > r->min_nodes &&
	    !assoc_lifts(c, j, QOS_PART_MIN_NODES))
		r->min_nodes = p->min_nodes;
	r->max_nodes = job_max ? job_max : UINT32_MAX;
	if (p->max_nodes != NO_VAL && p->max_nodes < r->max_nodes &&
	    !assoc_lifts(c, j, QOS_PART_MAX_NODES))
		r->max_nodes = p->max_nodes;
	/* Who needs more than that waits for the limit (gate.c).  It may change: at submission it is
	 * no reason to refuse a job, unless its QOS has DenyOnLimit (submit_rpc.c). */
	most = j->id ? assoc_most_nodes(c, j, p, &reason) : UINT32_MAX;
	if (most >= r->min_nodes && most < r->max_nodes)
		r->max_nodes = most;
	r->one_node = r->max_nodes == 1 || (!job_max && r->tasks_set && r->tasks == 1);
	/* a range asks for its upper end, and takes less */
	r->want_nodes = job_max && !(j->bitflags & USE_MIN_NODES) ? r->max_nodes : r->min_nodes;
	if (r->tasks_set && r->want_nodes > r->tasks && !tasks_follow_nodes(r))
		r->want_nodes = r->tasks;
	if (r->want_nodes < r->min_nodes)
		r->want_nodes = r->min_nodes;
	if (r->must && bitset_count(r->must) > r->min_nodes)
		r->min_nodes = bitset_count(r->must);
	if (r->tpn && r->tasks && !r->must_tasks) {
		uint32_t n = (r->tasks + r->tpn - 1) / r->tpn;

		if (n > r->min_nodes)
			r->min_nodes = n;
		if (r->want_nodes < r->min_nodes)
			r->want_nodes = r->min_nodes;
	}
}

#define JOB_SIZE_MOST 65535     /* nodes, of a job with a list of sizes */

static void request_sizes(struct core *c, struct requirements *r)
{
	const char *text = job_str(r->job, JS_JOB_SIZE);
	uint32_t bits = requirements_set32(r->job->max_nodes);
	struct bitset *set;

	if (!text || !*text || !bits || bits > JOB_SIZE_MOST)
		return;
	bits++;
	set = arena_zalloc(&c->placer->mem, bitset_sizeof(bits));
	bitset_init(set, bits);
	if (bitset_from_ranges(set, text))
		r->sizes = set;
}

/* Memory.  A job that wants more than MaxMemPerCPU has it spread over the CPUs that mem_limit_request() adds. */
static void request_mem(struct core *c, struct requirements *r)
{
	const struct part *p = r->part;
	uint64_t mem = mem_asked(c, p, r->job), max = p->max_mem, limit;

	if (!max || max == NO_VAL64)
		max = c->conf->max_mem_mb;
	r->mem_per_cpu = mem & MEM_PER_CPU;
	r->mem = mem & ~MEM_PER_CPU;
	if (!r->mem || !(max & MEM_PER_CPU))
		return;
	limit = max & ~MEM_PER_CPU;
	if (!limit || r->mem <= limit)
		return;
	if (r->mem_per_cpu) {
		uint64_t ratio = (r->mem + limit - 1) / limit;

		if (r->cpus_raised)
			r->mem = (r->mem + ratio - 1) / ratio;
	} else {
		uint32_t cpus = (uint32_t)((r->mem + limit - 1) / limit);

		r->mem_cpus = cpus;
		if (cpus > r->pn_cpus)
			r->pn_cpus = cpus;
	}
}

static void request_cpus(struct core *c, struct requirements *r)
{
	const struct job *j = r->job;
	uint64_t tasks;

	r->overcommit = j->rare->overcommit == 1;
	r->tasks = requirements_set32(j->num_tasks);
	r->tasks_set = r->tasks && (j->bitflags & JOB_NTASKS_SET);
	r->cpt = requirements_set16(j->cpus_per_task);
	if (!r->cpt)
		r->cpt = 1;
	r->tpn = requirements_set16(j->rare->ntasks_per_node);
	if (selects_nodes(c) && r->tasks_set && r->tpn > r->tasks)      /* cons_tres wants room for as many all the same */
		r->tpn = (uint16_t)r->tasks;
	r->tps = selects_nodes(c) ? 0 : requirements_set16(j->rare->ntasks_per_socket);
	r->tpcore = selects_nodes(c) ? 0 : requirements_set16(job_tasks_per_core(c, j));
	r->pn_cpus = requirements_set16(j->pn_min_cpus);
	r->min_cpus = requirements_set32(j->min_cpus);
	if (!r->min_cpus)
		r->min_cpus = 1;
	mem_limit_request(c, r);
	/* An update of the tasks, or of their CPUs, leaves the job's number of CPUs as it was.  So do tasks that follow from
	 * GPUs, where it is not sbatch that has counted them (the API, job_submit.lua). */
	tasks = r->tasks_set || requirements_set16(j->rare->ntasks_per_tres) ? r->tasks : 0;
	if (!tasks && r->pn_cpus < r->cpt) {    /* -c has grown since the submission */
		r->pn_cpus = r->cpt;
		tasks = r->tasks ? r->tasks : requirements_set32(j->min_nodes);
	}
	if (!r->overcommit && r->min_cpus < tasks * r->cpt)
		r->min_cpus = tasks * r->cpt < NO_VAL ? (uint32_t)tasks * r->cpt : NO_VAL - 1;
	r->max_cpus = requirements_set32(j->max_cpus);
	if (r->max_cpus < r->min_cpus)
		r->max_cpus = r->min_cpus;
	r->cfg_sockets = requirements_set16(j->rare->sockets_per_node);
	r->cfg_cores = requirements_set16(j->rare->cores_per_socket);
	r->use_threads = requirements_set16(j->rare->threads_per_core);
	r->core_spec = requirements_set16(j->rare->core_spec);
	r->tmp_disk = requirements_set32(j->rare->pn_min_tmp_disk);
	r->plane = j->rare->plane_size == NO_VAL16 ? 0 : j->rare->plane_size;
}

/* How it may share: 0 and 1 on the wire's OverSubscribe of the partition mean
 * EXCLUSIVE and NO; a number above lets that many jobs use a core, of those
 * that ask for it, or of all with FORCE: --exclusive then means all cores, not alone. */
static void request_share(struct core *c, struct requirements *r)
{
	const struct job *j = r->job;
	const struct part *p = r->part;
	uint16_t max = p->max_share & (uint16_t)~SHARED_FORCE;
	bool force = p->max_share & SHARED_FORCE;

	r->rows = 1;
	r->mixes = job_mixes(j, p);
	if (selects_nodes(c))
		r->whole = true;
	if (part_gives_whole_nodes(p, j))
		r->whole = true;
	if (force || (max > 1 && j->shared == JOB_SHARED_OK)) {
		r->share = max > 1;
		r->rows = max ? max : 1;
	}
	if (j->shared == JOB_SHARED_USER || (p->flags & PART_FLAG_EXCLUSIVE_USER))
		r->whole_user = true;
	if (requirements_set16(j->rare->core_spec))
		r->whole = true;
}

static enum err request_gres(struct core *c, struct requirements *r, struct err_text *why)
{
	const struct job *j = r->job;
	uint64_t *units;
	static const struct { enum job_string s; size_t at; } kind[] = {
		{JS_TRES_PER_NODE, offsetof(struct gres_need, node)},
		{JS_TRES_PER_TASK, offsetof(struct gres_need, task)},
		{JS_TRES_PER_SOCKET, offsetof(struct gres_need, socket)},
		{JS_TRES_PER_JOB, offsetof(struct gres_need, job)},
		{JS_CPUS_PER_TRES, offsetof(struct gres_need, cpus_per)},
		{JS_MEM_PER_TRES, offsetof(struct gres_need, mem_per)},
	};

	r->gres_types = c->gres_type_count;
	for (size_t k = 0; k < sizeof(kind) / sizeof(kind[0]); k++) {
		const char *text = job_str(j, kind[k].s);
		enum err e;

		/* an update may have left it both: memory that is named goes first */
		if (!text || !*text || (kind[k].s == JS_MEM_PER_TRES && j->bitflags & JOB_MEM_SET))
			continue;
		if (!r->gres)
			r->gres = arena_zalloc(&c->placer->mem, (c->gres_type_count + 1) *
					       sizeof(struct gres_need));
		units = arena_zalloc(&c->placer->mem,
				     (c->gres_type_count + 1) * sizeof(uint64_t));
		e = gres_parse(c, text, units, why);
		if (e)
			return e;
		for (uint32_t t = 0; t < c->gres_type_count; t++) {
			memcpy((char *)&r->gres[t] + kind[k].at, &units[t], sizeof(uint64_t));
			if (units[t])
				r->any_gres = true;
		}
	}
	return E_OK;
}

/* Few switches are worth some waiting, from the first look at the job on. */
static uint32_t switches_now(struct core *c, const struct job *j)
{
	struct placer *s = c->placer;
	int64_t until;

	if (!j->wait)           /* not in the queue yet */
		return j->rare->wait4switch ? j->rare->req_switch : 0;
	if (!j->wait->switches_since)
		j->wait->switches_since = c->now;
	until = j->wait->switches_since + j->rare->wait4switch;
	if (c->now >= until)
		return 0;
	if (until < s->switches_at)
		s->switches_at = until;
	return j->rare->req_switch;
}

static void request_network(struct core *c, struct requirements *r)
{
	const struct job *j = r->job;
	const struct topo *t = part_topo(c, r->part);

	if (!t || t->kind == CONF_TOPO_FLAT)
		return;
	if (t->kind != CONF_TOPO_TREE) {
		r->segment = requirements_set16(job_segment_size(c, j, r->part));
		r->spread_segments = j->bitflags & SPREAD_SEGMENTS;
		r->near_segments = j->bitflags & CONSOLIDATE_SEGMENTS;
		r->alone = alone_in(c, j, r->part);
	} else if (j->rare->req_switch) {
		r->max_switches = switches_now(c, j);
	} else if (conf_sub_set(c->conf, CONF_SUB(topologyparam, TopoOptional))) {
		return;
	}
	r->dragonfly = t->kind == CONF_TOPO_TREE &&
		       conf_sub_set(c->conf, CONF_SUB(topologyparam, Dragonfly));
	if (r->dragonfly && j->rare->req_switch > 1)
		r->max_switches = 0;    /* there it is one or any */
	r->topo = t;
}

/* --ntasks-per-gpu without --gpus: as many as the tasks want.  So many GPUs,
 * so many on a node: there are nodes for it. */
/* DefCpuPerGPU or DefMemPerGPU of the partition, else of the whole cluster. */
static uint64_t default_per_gpu(const struct part *p, const char *key, uint64_t all)
{
	const char *v = words_value(p->job_defaults, key);

	if (v)
		return strtoull(v, NULL, 10);
	return all == NO_VAL64 ? 0 : all;
}

/* CPUs and memory that come with each GPU: those asked for, be it for GPUs of
 * any type; those of the tasks that a GPU has; else the defaults. */
static void request_per_gpu(const struct core *c, struct requirements *r)
{
	const struct job *j = r->job;
	uint32_t per = requirements_set16(j->rare->ntasks_per_tres);

	r->unit_cpus = r->cpt * (per ? per : 1);
	for (uint32_t t = 0; r->gres && t < c->gres_type_count; t++) {
		struct gres_need *g = &r->gres[t];
		uint32_t bare = gres_bare(c, t);

		if (!streq(c->gres_name[t], "gpu") || !(g->node || g->task || g->socket || g->job))
			continue;
		if (!g->cpus_per)
			g->cpus_per = r->gres[bare].cpus_per;
		if (!g->cpus_per && per)
			g->cpus_per = per * r->cpt;
		/* as it was asked, not as MaxMemPerCPU has raised it */
		if (!g->cpus_per && requirements_set16(j->rare->asked_cpus ? j->rare->asked_task_cpus : j->cpus_per_task) < 2)
			g->cpus_per = default_per_gpu(r->part, "DefCpuPerGPU",
						      c->conf->defcpupergpu);
		if (!g->mem_per && !r->gres[bare].mem_per && !(j->bitflags & JOB_MEM_SET))
			g->mem_per = default_per_gpu(r->part, "DefMemPerGPU",
						     c->conf->defmempergpu);
	}
}

static enum err request_gpus(struct core *c, struct requirements *r, struct err_text *why)
{
	uint32_t per = r->job->rare->ntasks_per_tres, gpu = UINT32_MAX;
	uint64_t job = 0, node = 0, nodes = 0;
	bool named = false, untyped = false;

	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		const struct gres_need *g = r->gres ? &r->gres[t] : NULL;

		if (!streq(c->gres_name[t], "gpu"))
			continue;
		if (streq(c->gres_type[t], "gpu"))
			gpu = t;
		if (g && (g->node || g->task || g->socket || g->job)) {
			named = true;
			job += g->job;
			node += g->node;
			untyped |= t == gpu;
			if (g->node && (g->job + g->node - 1) / g->node > nodes)
				nodes = (g->job + g->node - 1) / g->node;
		}
	}
	if (untyped && node)            /* else what is said of one type says nothing of another */
		nodes = (job + node - 1) / node;
	if (nodes > r->min_nodes)
		r->min_nodes = (uint32_t)nodes;
	if (named || !requirements_set16((uint16_t)per) || !r->tasks || gpu == UINT32_MAX)
		return E_OK;
	if (r->tasks % per)
		return err_set(why, E_INVALID_GRES, "%u tasks are not a multiple of %u per GPU",
			       r->tasks, per);
	if (!r->gres)
		r->gres = arena_zalloc(&c->placer->mem, (c->gres_type_count + 1) *
				       sizeof(struct gres_need));
	r->gres[gpu].job = r->tasks / per;
	r->any_gres = true;
	return E_OK;
}

enum err request_build(struct core *c, const struct job *j, const struct part *p,
		       struct requirements *r, struct err_text *why)
{
	uint32_t dist = j->task_dist;
	enum err e;

	memset(r, 0, sizeof(*r));
	r->job = j;
	r->part = p;
	r->uid = j->uid;
	r->own = c->resv_first ? resv_of_job_in(c, j, p) : NULL;
	r->cr_type = part_cr_type(c, p);
	r->mem_counts = r->cr_type & CR_MEMORY;
	if (!(r->cr_type & (CR_CPU | CR_CORE | CR_SOCKET | CR_BOARD)))
		r->cr_type |= CR_CPU;
	request_cpus(c, r);
	request_share(c, r);
	request_mem(c, r);
	e = request_cand(c, r, why);
	if (e)
		return e;
	request_nodes(c, r);
	request_sizes(c, r);
	e = request_gres(c, r, why);
	if (!e)
		e = request_gpus(c, r, why);
	if (e)
		return e;
	request_per_gpu(c, r);
	r->max_cpus_node = part_cpu_limit(c, p->max_cpus_per_node);
	r->max_cpus_socket = part_cpu_limit(c, p->max_cpus_per_socket);
	r->counted = assoc_nodes_counted(c, j, p, &c->placer->mem);
	r->contiguous = j->rare->contiguous == 1;
	request_network(c, r);
	r->lln = (p->flags & PART_FLAG_LLN) || (r->cr_type & CONF_SELECT_LLN);
	r->spread = j->bitflags & SPREAD_JOB;
	r->serial_end = conf_sub_set(c->conf, CONF_SUB(schedulerparameters, pack_serial_at_end));
	/* sockets in turn, unless blocks of cores are asked for */
	r->cyclic = (r->cr_type & (CR_CORE | CR_SOCKET)) && (dist & 0xf0) != 0x20 &&
		(dist & DIST_NODE_MASK) != DIST_PLANE;
	if ((r->cr_type & 0x1000) && !(dist & 0xf0))
		r->cyclic = false;
	return E_OK;
}
