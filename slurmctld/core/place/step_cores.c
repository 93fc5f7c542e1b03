/* SPDX-License-Identifier: Apache-2.0
 *
 * Cores of a step, out of its job's. */
#include "slurmctld/core/place/step_i.h"
#include "wire/proto/step.h"

static uint32_t cores_alloc(const struct step_req *q, uint32_t k)
{
	const struct job_share *s = &q->alloc->share[k];

	return bitset_count_range(q->alloc->cores, s->core_off, s->cores);
}

uint32_t step_core_cpus(const struct step_req *q, uint32_t k)
{
	uint32_t cores = cores_alloc(q, k), cpus = q->alloc->share[k].cpus;

	return cores ? (cpus + cores - 1) / cores : 1;
}

uint32_t step_cores_used(const struct step_req *q, uint32_t k)
{
	const struct job_share *s = &q->alloc->share[k];

	return bitset_count_range(q->alloc->cores_step, s->core_off, s->cores);
}

static bool core_open(const struct step_req *q, const struct job_share *s, uint32_t core, bool all, const struct bitset *out)
{
	uint32_t bit = s->core_off + core;

	if (!bitset_test(q->alloc->cores, bit) || bitset_test(out, bit) ||
	    (q->near && !bitset_test(q->near, core)))
		return false;
	return all || q->overlap || !bitset_test(q->alloc->cores_step, bit);
}

/* Sockets one after another. */
static uint32_t pick_block(const struct step_req *q, const struct job_share *s, uint32_t want,
			   bool all, struct bitset *out)
{
	uint32_t got = 0;

	for (uint32_t i = 0; i < s->cores && got < want; i++) {
		if (!core_open(q, s, i, all, out))
			continue;
		bitset_set(out, s->core_off + i);
		got++;
	}
	return got;
}

/* fcyclic: the first core of each socket, then the second. */
static uint32_t pick_across(const struct step_req *q, const struct job_share *s, uint32_t want, bool all, struct bitset *out)
{
	uint32_t cps = q->c->node[s->node]->cores_per_socket, got = 0;

	for (uint32_t first = 0; first < cps; first++)
		for (uint32_t i = first; i < s->cores && got < want; i += cps) {
			if (!core_open(q, s, i, all, out))
				continue;
			bitset_set(out, s->core_off + i);
			got++;
		}
	return cps ? got : pick_block(q, s, want, all, out);
}

/* A task's cores of each socket in turn. */
static uint32_t pick_cyclic(const struct step_req *q, const struct job_share *s, uint32_t want,
			    uint32_t per_task, bool all, struct bitset *out)
{
	const struct node *n = q->c->node[s->node];
	uint32_t cps = n->cores_per_socket, got = 0, run = 0, before;

	if (!cps)
		return pick_block(q, s, want, all, out);
	do {
		before = got;
		for (uint32_t so = 0; so < n->sockets && got < want; so++) {
			for (uint32_t i = so * cps; i < (so + 1) * cps && got < want; i++) {
				if (!core_open(q, s, i, all, out))
					continue;
				bitset_set(out, s->core_off + i);
				got++;
				if (++run >= per_task) {
					run = 0;
					break;
				}
			}
		}
	} while (got < want && got > before);
	return got;
}

/* Cores of the job near all devices that the step has on a node, and near any of them, as the
 * node numbers them; both NULL: its devices lie near every core. */
struct cores_near {
	struct bitset *all, *any;
};

static void near_devices(const struct step_req *q, const struct step *out, uint32_t i, uint32_t k,
			 struct cores_near *v)
{
	const struct job_share *s = &q->alloc->share[k];
	struct bitset *set[2] = { NULL, NULL }, *here;
	bool anywhere = false;

	for (uint32_t t = 0; out->devs && out->devs[i] && t < q->c->gres_type_count; t++)
		for (uint64_t left = out->devs[i][t]; left; left &= left - 1) {
			const struct bitset *cores =
				gres_device_cores(q->c->node[s->node], t, bits_first(left));

			anywhere |= !cores;
			if (!cores)
				continue;
			here = arena_alloc(q->mem, bitset_sizeof(s->cores));
			bitset_init(here, s->cores);
			bitset_foreach(b, cores)
				if (bitset_test(q->alloc->cores, s->core_off + b))
					bitset_set(here, b);
			if (!set[0]) {
				set[0] = here;
				set[1] = arena_alloc(q->mem, bitset_sizeof(here->bits));
				bitset_init(set[1], here->bits);
			}
			bitset_and(set[0], here);
			bitset_or(set[1], here);
		}
	v->all = set[0];
	v->any = anywhere ? NULL : set[1];
}

enum err step_cores_pick(struct step_req *q, uint32_t k, uint32_t cpus, struct step *out,
			 uint32_t i)
{
	const struct job_share *s = &q->alloc->share[k];
	uint32_t per = step_core_cpus(q, k), have = cores_alloc(q, k), tasks = out->tasks[i], want;
	uint32_t got = 0, per_task, least;
	bool all = q->whole || q->external;
	struct cores_near near;

	/* all that the job may use: not the threads it keeps for the system */
	want = q->external ? have : (cpus + per - 1) / per;
	if (q->overcommit && !q->cpt && !q->gpu_cpus && tasks > want)   /* without -c tasks share cores only where they must */
		want = tasks;
	if (want > have) {
		if (!q->overcommit)
			return E_TOO_MANY_REQUESTED_CPUS;
		want = have;
	}
	if (!all && tasks != s->cores && step_meets_spread(q, k))
		return E_NODES_BUSY;
	if (!want)
		want = 1;
	per_task = tasks ? (want + tasks - 1) / tasks : 1;
	least = (tasks * (q->cpt ? q->cpt : 1) + per - 1) / per;
	if (!all || !least || least > want)
		least = want;
	near_devices(q, out, i, k, &near);
	for (int pass = 0; pass < 3 && got < want; pass++) {
		q->near = pass == 0 ? near.all : pass == 1 ? near.any : NULL;
		if (pass < 2 && !q->near)
			continue;
		/* a bound step keeps to near cores, unless the job has too few: it would wait for ever */
		if (pass == 2 && near.any && q->job->bitflags & GRES_ENFORCE_BIND && !q->external &&
		    bitset_count(near.any) >= least) {
			want = least;
			break;
		}
		if ((q->msg->task_dist & 0xf0) == 0x20)
			got += pick_block(q, s, want - got, all, out->cores);
		else if ((q->msg->task_dist & 0xf0) == 0x30)
			got += pick_across(q, s, want - got, all, out->cores);
		else
			got += pick_cyclic(q, s, want - got, per_task, all, out->cores);
	}
	q->near = NULL;
	if (got < want && !(q->overcommit && got))
		return E_NODES_BUSY;
	return E_OK;
}
