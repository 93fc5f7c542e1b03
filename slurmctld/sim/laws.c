/* SPDX-License-Identifier: Apache-2.0
 *
 * What must always be true, whatever happened: nothing is given out twice, nobody starts
 * before his time or on nodes that are kept for others, nothing that was acknowledged is
 * lost, and the books agree with what jobs have.  Counted anew from the jobs alone; the
 * functions that the scheduler decides with are not asked. */
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/sim/vcluster.h"

#include "slurmctld/core/state/resv.h"

/* ---- jobs -------------------------------------------------------------- */
static void check_job(struct vcluster *v, const struct job *j)
{
	uint32_t b = job_base(j);

	if (b >= JOB_STATE_END)
		vcluster_fault(v, "job %u in state %x", j->id, j->state);
	if ((b == JOB_RUNNING || b == JOB_SUSPENDED || job_is_completing(j)) && !j->alloc)
		vcluster_fault(v, "job %u in state %x holds nothing", j->id, j->state);
	if ((b == JOB_PENDING || b > JOB_SUSPENDED) && !job_is_completing(j) && j->alloc)
		vcluster_fault(v, "job %u in state %x holds resources", j->id, j->state);
	if (j->array && (b == JOB_RUNNING || bitset_next(j->array->pending, 0) != j->array->first || !j->array->left ||
			 bitset_count(j->array->pending) != j->array->left))
		vcluster_fault(v, "array head %u is wrong", j->id);
	if (j->listed != (b == JOB_PENDING && !job_is_completing(j)))
		vcluster_fault(v, "job %u and the queue disagree", j->id);
}

/* Steps that do not overlap have devices of their own, of those of the job; and the job's books say so. */
static void check_steps(struct vcluster *v, const struct job *j, const struct job_share *s)
{
	const struct core *c = v->w.c;

	for (uint32_t t = 0; s->gres && t < c->gres_type_count; t++) {
		uint64_t units = 0, devs = 0;

		for (const struct step *p = j->steps; p; p = p->next)
			for (uint32_t i = 0; p->gres && !p->overlap && i < p->node_count; i++) {
				if (p->node[i] != s->node || !p->gres[i])
					continue;
				if (p->devs[i][t] & ~s->devs[t] || (p->devs[i][t] & devs && !c->node[s->node]->gres[t].shared))
					vcluster_fault(v, "step %u.%u has a %s that is not free", j->id, p->id, c->gres_type[t]);
				units += p->gres[i][t];
				devs |= p->devs[i][t];
			}
		if (units > s->gres[t] || units != (s->gres_step ? s->gres_step[t] : 0))
			vcluster_fault(v, "steps of job %u have %llu %s, which it does not count", j->id,
				       (unsigned long long)units, c->gres_type[t]);
	}
	if (!j->steps && s->step_mem_mb)
		vcluster_fault(v, "job %u counts memory of steps, and has none", j->id);
}

/* Components run together or wait together, on nodes of their own; and they
 * find each other. */
static void check_het(struct vcluster *v, const struct job *j)
{
	bool runs = false, waits = false;

	if (!j->rare->het_job_id)
		return;
	if (!het_leader(v->w.c, j))
		vcluster_fault(v, "component %u has lost its leader", j->id);
	if (het_is_part(j)) {
		if (het_find(v->w.c, j->rare->het_job_id, j->rare->het_job_offset) != j)
			vcluster_fault(v, "component %u is not found", j->id);
		return;
	}
	for (const struct job *k = j; k; k = k->ties->het_next) {
		runs |= job_is_running(k) || job_base(k) == JOB_SUSPENDED;
		waits |= job_is_pending(k);
		for (const struct job *o = k->ties->het_next; o; o = o->ties->het_next)
			if (k->alloc && o->alloc &&
			    k->alloc->nodes->bits == o->alloc->nodes->bits &&
			    k->alloc->counted && o->alloc->counted &&
			    bitset_overlap(k->alloc->nodes, o->alloc->nodes))
				vcluster_fault(v, "components %u and %u share a node", k->id, o->id);
	}
	if (runs && waits)
		vcluster_fault(v, "components of %u run while others wait", j->id);
}

struct vwish *wish_at(struct vcluster *v, uint32_t id)
{
	if (id >= v->wishes) {
		uint32_t size = id * 2 + 64;

		v->wish = mem_realloc(v->wish, size * sizeof(*v->wish));
		memset(v->wish + v->wishes, 0, (size - v->wishes) * sizeof(*v->wish));
		v->wishes = size;
	}
	return &v->wish[id];
}

/* ---- starts ------------------------------------------------------------ */

/* The request a record came from. */
static struct vwish *wish_of(struct vcluster *v, const struct job *j)
{
	uint32_t id = j->array_job_id ? j->array_job_id : j->id;

	return id < v->wishes && v->wish[id].acked ? &v->wish[id] : NULL;
}

/* Which requests are over, with all their tasks. */
static void note_ends(struct vcluster *v)
{
	for (const struct job *j = v->w.c->job_first; j; j = j->next) {
		bool over = true, good = true;
		struct vwish *w = wish_of(v, j);

		if (!w || w->over_ok)
			continue;
		for (const struct job *t = j->array_job_id ?
		     job_array_first(v->w.c, j->array_job_id) : j; t;
		     t = j->array_job_id ? job_array_next(t) : NULL) {
			over &= job_is_finished(t);
			good &= job_base(t) == JOB_COMPLETE;
		}
		/* it may be run again: one good end is enough */
		w->over |= over;
		w->over_ok |= over && good;
	}
}

/* Units that jobs of a reservation (or all others) have of a node while it lasts. */
static uint64_t units_of(const struct vcluster *v, const struct resv *r, uint32_t node, uint32_t t,
			 bool own)
{
	uint64_t sum = 0;

	for (const struct job *j = v->w.c->job_first; j; j = j->next) {
		uint32_t k = j->alloc ? alloc_find(j->alloc, node) : UINT32_MAX;

		if (k != UINT32_MAX && j->alloc->share[k].gres && j->run->end_time > r->start &&
		    (j->alloc->counted || bitset_test(j->alloc->completing, node)) &&
		    streq(job_str(j, JS_RESERVATION), r->name) == own)
			sum += j->alloc->share[k].gres[t];
	}
	return sum;
}

/* GPUs have the same numbers as what divides them. */
static bool same_device(const struct core *c, uint32_t a, uint32_t b)
{
	bool gpu_a = streq(c->gres_name[a], "gpu") || streq(c->gres_name[a], "shard");
	bool gpu_b = streq(c->gres_name[b], "gpu") || streq(c->gres_name[b], "shard");

	return streq(c->gres_name[a], c->gres_name[b]) || (gpu_a && gpu_b);
}

/* Reserved devices are for the jobs of their reservation, which have no others. */
static bool takes_devices(const struct vcluster *v, const struct job_share *s, const struct resv *r,
			  bool own)
{
	const uint64_t *gres = resv_gres_of(r, s->node), *devs = resv_devs_of(r, s->node);
	const struct core *c = v->w.c;

	for (uint32_t t = 0; devs && s->devs && t < c->gres_type_count; t++) {
		uint64_t others = 0;

		for (uint32_t k = 0; k < c->gres_type_count; k++)
			others |= same_device(c, k, t) ? devs[k] : 0;
		if (own ? (s->devs[t] & ~devs[t]) && (devs[t] || !gres[t]) : s->devs[t] & others)
			return true;
	}
	return false;
}

/* No two reservations have the same device at the same time. */
static void check_reserved_twice(struct vcluster *v, const struct resv *r)
{
	const struct core *c = v->w.c;

	for (const struct resv *o = r->next; o; o = o->next)
		for (uint32_t i = 0; o->start < r->end && r->start < o->end && i < c->node_count; i++)
			for (uint32_t t = 0; resv_devs_of(o, i) && resv_devs_of(r, i) &&
			     t < c->gres_type_count; t++)
				if (o->devs[i][t] & r->devs[i][t])
					vcluster_fault(v, "%s and %s have the same %s of %s", r->name,
						       o->name, c->gres_type[t], c->node[i]->name);
}

/* Cores and devices of one node: does the job that starts take what is kept? */
static bool takes_kept(const struct vcluster *v, const struct job *j, const struct job_share *s,
		       const struct resv *r)
{
	const struct bitset *cores = resv_cores_of(r, s->node);
	const uint64_t *gres = resv_gres_of(r, s->node);
	bool own = streq(job_str(j, JS_RESERVATION), r->name);
	const struct bitset *shared = NULL;     /* two reservations of gres share the cores near their devices */

	for (const struct resv *o = v->w.c->resv_first; o && gres && !own; o = o->next)
		if (streq(job_str(j, JS_RESERVATION), o->name) && resv_gres_of(o, s->node))
			shared = resv_cores_of(o, s->node);
	for (uint32_t k = 0; cores && k < s->cores; k++)
		if (bitset_test(j->alloc->cores, s->core_off + k) && bitset_test(cores, k) != own && !(shared && bitset_test(shared, k)))
			return true;
	if (own && j->alloc->whole_node)        /* a whole node comes with the devices that no other reservation has */
		return false;
	for (uint32_t t = 0; gres && s->gres && t < v->w.c->gres_type_count; t++) {
		uint64_t total = v->w.c->node[s->node]->gres[t].total;

		/* a job whose limit was raised may be on the reserved devices: the others are still free */
		if (!own && resv_devs_of(r, s->node) && resv_devs_of(r, s->node)[t])
			continue;
		if (s->gres[t] && units_of(v, r, s->node, t, own) >
		    (own ? gres[t] : total > gres[t] ? total - gres[t] : 0))
			return true;
	}
	return takes_devices(v, s, r, own);
}

static bool takes_reserved(const struct vcluster *v, const struct job *j, const struct resv *r)
{
	bool bad = false;

	if (!r->core_text)
		return !streq(job_str(j, JS_RESERVATION), r->name) &&
			bitset_overlap(r->nodes, j->alloc->nodes);
	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		bad |= bitset_test(r->nodes, j->alloc->share[i].node) &&
			takes_kept(v, j, &j->alloc->share[i], r);
	return bad;
}

/* Has the job a reservation of whole nodes, and r one of cores?  Where the two meet, the cores go to the jobs of the
 * whole nodes.  Else the job has to end, with its reservation, before the cores are kept. */
static bool has_nodes_over_cores(const struct vcluster *v, const struct job *j, const struct resv *r)
{
	for (const struct resv *o = v->w.c->resv_first; o && r->core_text; o = o->next)
		if (streq(job_str(j, JS_RESERVATION), o->name))
			return !o->core_text && o->start < r->end && (r->start < o->end || resv_job_end(v->w.c, j) <= r->start);
	return false;
}

/* Nodes that are kept for others while the job may run. */
static void check_reserved(struct vcluster *v, const struct job *j)
{
	int64_t end = j->start_time + (int64_t)j->time_limit_min * 60;

	for (const struct resv *r = v->w.c->resv_first; r; r = r->next)
		if (r->nodes && r->start < end && r->end > j->start_time && takes_reserved(v, j, r) && !has_nodes_over_cores(v, j, r))
			vcluster_fault(v, "job %u starts at %lld for %u minutes on nodes of %s, kept "
				       "from %lld to %lld", j->id, (long long)j->start_time,
				       j->time_limit_min, r->name, (long long)r->start,
				       (long long)r->end);
}

/* Units of all types of t's name that the job has, of one node or (NO_VAL) of all. */
static uint64_t has_units(const struct core *c, const struct job *j, uint32_t t, uint32_t share)
{
	uint64_t sum = 0;

	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		for (uint32_t k = 0; j->alloc->share[i].gres && k < c->gres_type_count; k++)
			if ((share == NO_VAL || share == i) && streq(c->gres_name[k], c->gres_name[t]))
				sum += j->alloc->share[i].gres[k];
	return sum;
}

/* As many tasks, CPUs and devices as it asked for. */
static void check_asked(struct vcluster *v, const struct job *j)
{
	const struct core *c = v->w.c;
	uint64_t *units = mem_zalloc(3 * (c->gres_type_count + 1) * sizeof(*units));
	uint64_t *of_node = units + c->gres_type_count + 1, *of_task = of_node + c->gres_type_count + 1;
	uint32_t tasks = j->bitflags & JOB_NTASKS_SET ? j->num_tasks : 1, room = 0;

	gres_parse(c, job_str(j, JS_TRES_PER_JOB), units, NULL);
	gres_parse(c, job_str(j, JS_TRES_PER_NODE), of_node, NULL);
	gres_parse(c, job_str(j, JS_TRES_PER_TASK), of_task, NULL);
	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		room += j->alloc->share[i].cpus / (j->cpus_per_task ? j->cpus_per_task : 1);
	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		uint64_t job = units[t] > of_task[t] * tasks ? units[t] : of_task[t] * tasks;

		if (job && has_units(c, j, t, NO_VAL) < job)
			vcluster_fault(v, "job %u starts with %llu %s and wants %llu", j->id,
				       (unsigned long long)has_units(c, j, t, NO_VAL), c->gres_type[t],
				       (unsigned long long)job);
		for (uint32_t i = 0; of_node[t] && i < j->alloc->node_count; i++)
			if (has_units(c, j, t, i) < of_node[t])
				vcluster_fault(v, "job %u has too few %s of a node", j->id,
					       c->gres_type[t]);
	}
	if (!j->rare->overcommit && room < tasks)
		vcluster_fault(v, "job %u starts with CPUs for %u of its %u tasks", j->id, room, tasks);
	free(units);
}

static void check_start(struct vcluster *v, const struct job *j)
{
	const struct vwish *w = wish_of(v, j), *on;

	if (!w)
		return;
	check_asked(v, j);
	if (v->kind->wild)
		return;
	if (v->w.now < w->begin)
		vcluster_fault(v, "job %u starts %lld s too early", j->id,
			       (long long)(w->begin - v->w.now));
	on = w->after ? &v->wish[w->after] : NULL;
	if (on && on->acked && (w->after_ok ? !on->over_ok : !on->over))
		vcluster_fault(v, "job %u starts before %u is over (%s)", j->id, w->after,
			       w->after_ok ? "afterok" : "afterany");
	if (!j->run->suspend_time)      /* else it was suspended before it was seen to run */
		check_reserved(v, j);
	if (v->kind->site)
		site_check_start(v, j, w);
}

static void check_starts(struct vcluster *v)
{
	note_ends(v);
	for (const struct job *j = v->w.c->job_first; j; j = j->next) {
		if (!job_is_running(j) || wish_at(v, j->id)->starts > j->run->restart_cnt)
			continue;
		wish_at(v, j->id)->starts = j->run->restart_cnt + 1;
		wish_at(v, j->id)->rooms = 0;
		if (j->array_job_id)
			wish_at(v, j->array_job_id)->rooms = 0;
		check_start(v, j);
	}
}

/* Who had others preempted starts, though somebody more important may come between now and then.  Not counted:
 * licenses, which are not kept for him, components, suspended jobs, which users_release() resumes, and sites where
 * backfill does not look at him. */
void laws_note_log(struct vcluster *v, const char *text)
{
	const char *by = strstr(text, " makes room for JobId=");
	const struct job *j = by ? job_find(v->w.c, (uint32_t)strtoul(strchr(by, '=') + 1, NULL, 10)) : NULL;
	const struct job *victim = j ? job_find(v->w.c, (uint32_t)strtoul(text + strlen("JobId="), NULL, 10)) : NULL;
	struct vwish *w;

	if (victim && job_is_pending(j) && !j->array &&
	    (job_base(victim) == JOB_SUSPENDED || (job_is_running(victim) && !victim->run->preempt_time)) &&
	    ++wish_at(v, victim->id)->in_vain > 3)
		vcluster_fault(v, "job %u is suspended again and again for job %u, which does not start", victim->id, j->id);
	w = j ? wish_at(v, j->id) : NULL;
	if (!w || !v->calm || v->kind->wild || w->room_at == v->w.now || !job_is_pending(j) || j->rare->het_job_id || job_str(j, JS_LICENSES) ||
	    v->w.c->conf->preemptmode & PREEMPT_MODE_SUSPEND || strstr(v->kind->conf[0], "bf_max_job_user"))
		return;
	w->room_at = v->w.now;
	if (++w->rooms > 6)
		vcluster_fault(v, "job %u has others preempted again and again, and waits for %u", j->id, j->reason);
}

/* ---- what is given out -------------------------------------------------- */

static void check_licenses(struct vcluster *v)
{
	uint64_t lic = 0, two = 0;

	for (const struct job *j = v->w.c->job_first; j; j = j->next) {
		const char *s = job_is_running(j) || job_base(j) == JOB_SUSPENDED || job_is_completing(j) ?
			licenses_taken(j) : NULL, *at;

		if (s && (at = strstr(s, "lic:")))
			lic += strtoull(at + 4, NULL, 10);
		if (s && (at = strstr(s, "two:")))
			two += strtoull(at + 4, NULL, 10);
	}
	if (lic > 5 || two > 2)
		vcluster_fault(v, "%llu of 5 and %llu of 2 licenses are given out",
			       (unsigned long long)lic, (unsigned long long)two);
}

/* A job's part of a node, as long as it weighs there. */
static const struct job_share *share_on(const struct job *j, const struct node *n)
{
	uint32_t k = alloc_find(j->alloc, n->index);

	if (k == UINT32_MAX ||
	    (!j->alloc->counted && !bitset_test(j->alloc->completing, n->index)))
		return NULL;
	return &j->alloc->share[k];
}

static void check_gres(struct vcluster *v, const struct node *n)
{
	const struct core *c = v->w.c;

	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		uint64_t units = 0, whole = 0;

		for (const struct job *j = c->job_first; j; j = j->next) {
			const struct job_share *s = share_on(j, n);

			if (!s || !s->gres)
				continue;
			units += s->gres[t];
			if (n->gres[t].shared)
				continue;
			if (s->devs[t] & whole && !(v->reconfigs && conf_gres_shared(c->gres_name[t])))
				vcluster_fault(v, "a %s of %s is given out twice", c->gres_type[t],
					       n->name);
			whole |= s->devs[t];
			if (n->gres[t].devs && !v->reconfigs &&
			    bits_count(s->devs[t]) != s->gres[t])
				vcluster_fault(v, "job %u has %u devices for %llu %s", j->id,
					       bits_count(s->devs[t]), (unsigned long long)s->gres[t],
					       c->gres_type[t]);
		}
		if (units != n->gres[t].used || (units > n->gres[t].total && !v->reconfigs))
			vcluster_fault(v, "%s has %llu %s given out and counts %llu of %llu", n->name,
				       (unsigned long long)units, c->gres_type[t],
				       (unsigned long long)n->gres[t].used,
				       (unsigned long long)n->gres[t].total);
	}
}

/* What the placer has noted of a node holds until the node is touched. */
static void check_noted(struct vcluster *v, const struct node *n)
{
	const struct core *c = v->w.c;

	if (!c->placer || !c->placer->alike_valid || c->touched->bits != c->node_count)
		return;
	if (c->placer->cand[n->index].cpus && !bitset_test(c->placer->looked, n->index))
		vcluster_fault(v, "%s is a candidate of the last choice, which has not looked at it", n->name);
	if (bitset_test(c->touched, n->index))
		return;
	if ((fit_is_idle(c, n->index) && n->cpus_alloc) ||
	    (fit_is_as_before(c, n->index) && !bitset_equal(n->cores_used, c->node[n->index - 1]->cores_used)))
		vcluster_fault(v, "%s is noted as idle or as used like its neighbour, and is not", n->name);
}

static void check_node(struct vcluster *v, struct node *n)
{
	struct bitset *used = bitset_new(n->cores);
	uint32_t run = 0, comp = 0, cpus = 0, aside = 0, overlaid = 0, *sharers = mem_zalloc(n->cores * sizeof(*sharers));
	uint64_t mem = 0;
	bool whole = false;

	for (const struct job *j = v->w.c->job_first; j; j = j->next) {
		const struct job_share *s = share_on(j, n);

		if (!s)
			continue;
		run += j->alloc->counted;
		comp += !j->alloc->counted;
		aside += j->alloc->stands_aside;
		overlaid += j->alloc->shares_cores;
		cpus += j->alloc->yields_cores ? 0 : s->cpus;
		mem += s->mem_mb;
		whole |= j->alloc->whole_node;
		for (uint32_t i = 0; i < s->cores && !j->alloc->yields_cores; i++) {
			if (!j->alloc->whole_node && !bitset_test(j->alloc->cores, s->core_off + i))
				continue;
			sharers[i] += j->alloc->shares;
			if (j->alloc->shares)
				continue;
			if (bitset_test(used, i))
				vcluster_fault(v, "core %u of %s is given out twice", i, n->name);
			bitset_set(used, i);
		}
	}
	if (!bitset_equal(used, n->cores_used))
		vcluster_fault(v, "cores in use of %s are not what its jobs have", n->name);
	for (uint32_t i = 0; i < n->cores; i++)
		if (sharers[i] != (n->core_sharers ? n->core_sharers[i] : 0))
			vcluster_fault(v, "core %u of %s is shared by %u jobs, which it does not count", i, n->name, sharers[i]);
	free(sharers);
	if (run != n->run_jobs || comp != n->comp_jobs)
		vcluster_fault(v, "%s counts %u+%u jobs, has %u+%u", n->name, n->run_jobs, n->comp_jobs, run,
		      comp);
	if (overlaid != n->overlaid_jobs || !overlaid != !n->core_overlays)
		vcluster_fault(v, "%s counts %u jobs on cores of others, has %u", n->name, n->overlaid_jobs, overlaid);
	if (aside != n->sharers_aside)
		vcluster_fault(v, "%s counts %u suspended sharers, has %u", n->name, n->sharers_aside, aside);
	if (cpus != n->cpus_alloc || (cpus > n->cpus && !n->sharing_jobs))
		vcluster_fault(v, "%s counts %u CPUs, has %u of %u", n->name, n->cpus_alloc, cpus, n->cpus);
	/* As in stock, --mem-per-cpu counts all CPUs of a whole node, even where that is more than the node has. */
	if (mem != n->mem_alloc_mb || (mem > n->real_memory_mb && !v->reconfigs && !(whole && run + comp == 1)))
		vcluster_fault(v, "%s has %llu MB given out", n->name, (unsigned long long)mem);
	check_gres(v, n);
	check_noted(v, n);
	bitset_free(used);
}

/* The rows of steps are exactly those that have one, each as it would be written now. */
static void check_step_rows(struct vcluster *v)
{
	struct effects now = { 0 };
	uint32_t left = 0;

	for (const struct job *j = v->w.c->job_first; j; j = j->next)
		for (const struct step *s = j->steps; s; s = s->next)
			left += s->row != 0;
	for (const struct row *r = v->w.row; r < v->w.row + v->w.rows; r++) {
		const struct job *j = r->table == TAB_STEP ? job_find(v->w.c, (uint32_t)(r->key / step_row_key(1, 0))) : NULL;

		left -= r->table == TAB_STEP;
		for (const struct step *s = j && j->steps_saved ? j->steps : NULL; s; s = s->next) {
			if (step_row_key(j->id, s->row) != r->key)
				continue;
			effects_reset(&now);
			image_put_step(v->w.c, &now, j, s);
			if (now.v[0].image_len != r->len || memcmp(now.v[0].image, r->image, r->len) != 0)
				vcluster_fault(v, "the row of step %u.%u is out of date", j->id, s->id);
		}
	}
	if (left)
		vcluster_fault(v, "steps lack their rows, or rows their steps");
	effects_fini(&now);
}

void laws_check(struct vcluster *v)
{
	for (struct job *j = v->w.c->job_first; j; j = j->next) {
		check_job(v, j);
		check_het(v, j);
		for (uint32_t i = 0; job_is_running(j) && i < j->alloc->node_count; i++)
			check_steps(v, j, &j->alloc->share[i]);
		if (j->reason && assoc_is_limit(j->reason))     /* others have used up a limit since */
			wish_at(v, j->id)->rooms = 0;
		if (j->id < v->wishes && v->wish[j->id].acked == 1 && job_is_finished(j))
			v->wish[j->id].acked = 2;
		if (j->id >= v->w.c->next_job_id)
			vcluster_fault(v, "id %u is to be given out again", j->id);
		if (j->array_job_id && j->id != j->array_job_id && j->id < v->wishes &&
		    v->wish[j->id].acked == 1)
			vcluster_fault(v, "task got the id %u of a job", j->id);
	}
	for (uint32_t id = 0; id < v->wishes; id++)
		if (v->wish[id].acked == 1 && !job_find(v->w.c, id))
			vcluster_fault(v, "acknowledged job %u does not exist", id);
	check_starts(v);
	if (v->kind->site)
		site_check_books(v);
	if (v->kind->licenses)
		check_licenses(v);
	for (const struct resv *r = v->w.c->resv_first; r; r = r->next)
		check_reserved_twice(v, r);
	for (uint32_t i = 0; i < v->w.c->node_count; i++)
		check_node(v, v->w.c->node[i]);
	check_step_rows(v);
	/* Rows are exactly the jobs. */
	for (uint32_t i = 0; i < v->w.rows; i++)
		if (v->w.row[i].table == TAB_JOB && !job_find(v->w.c, (uint32_t)v->w.row[i].key))
			vcluster_fault(v, "row of job %u that does not exist",
				       (uint32_t)v->w.row[i].key);
}
