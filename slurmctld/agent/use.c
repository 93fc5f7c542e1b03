/* SPDX-License-Identifier: Apache-2.0
 *
 * See use.h.  Each step is one message to its nodes; their answers are added up, and the sum
 * counts when it is whole.  Main thread only. */
#include "slurmctld/agent/use.h"

#include <stdlib.h>

#include "slurmctld/agent/agent_i.h"
#include "slurmctld/agent/idle.h"
#include "slurmctld/core/state/tres.h"
#include "wire/proto/base.h"
#include "wire/proto/step.h"

#define STEPS_MAX 32            /* of a job with more the others are not asked about */
#define ANSWER_SEC 10
#define LOST_SEC 120            /* an answer that has not come by then never will */
#define AGAIN_SEC 10            /* nobody makes us ask about the same job more often, */
#define NODES_MAX 2000          /* nor more nodes in that time, but for one larger job */
#define FORGET_SEC 600
#define SLOTS 1024
#define UNKNOWN UINT64_MAX

/* ---- the jobs that were asked about ---------------------------------------- */

static struct used_job **slot_of(const struct uses *u, uint32_t job_id)
{
	struct used_job **p = (struct used_job **)&u->slot[job_id % SLOTS];

	while (*p && (*p)->job_id != job_id)
		p = &(*p)->next;
	return p;
}

static void used_job_drop(struct used_job **p)
{
	struct used_job *w = *p;

	*p = w->next;
	free(w->told.step);
	free(w->coming.step);
	free(w);
}

/* An earlier run of it is forgotten. */
static struct used_job *used_job_get(struct uses *u, const struct job *j)
{
	struct used_job **p = slot_of(u, j->id);

	if (*p && (*p)->run != j->start_time)
		used_job_drop(p);
	if (!*p) {
		*p = mem_zalloc(sizeof **p);
		(*p)->job_id = j->id;
		(*p)->run = j->start_time;
	}
	return *p;
}

void uses_sweep(struct uses *u)
{
	int64_t now = clock_wall_usec() / 1000000;

	for (uint32_t i = 0; i < SLOTS; i++)
		for (struct used_job **p = &u->slot[i]; *p;) {
			const struct job *j = job_find(u->ctld->core, (*p)->job_id);

			if (!j || !job_is_running(j) || now - (*p)->asked > FORGET_SEC)
				used_job_drop(p);
			else
				p = &(*p)->next;
		}
}

static const struct used_job *used_job_of(const struct ctld *c, const struct job *j)
{
	const struct used_job *w = *slot_of(c->agent->uses, j->id);

	return w && w->run == j->start_time ? w : NULL;
}

const struct use *use_of(const struct ctld *c, const struct job *j)
{
	const struct used_job *w = used_job_of(c, j);

	return w && w->told.at ? &w->told : NULL;
}

bool use_is_awaited(const struct ctld *c, const struct job *j)
{
	const struct used_job *w = used_job_of(c, j);

	return w && w->awaited;
}

/* ---- GPUs ------------------------------------------------------------------ */

static uint64_t gpus_in(const struct core *c, const uint64_t *gres)
{
	uint64_t n = 0;

	for (uint32_t t = 0; gres && t < c->gres_type_count; t++)
		if (streq(c->gres_name[t], "gpu"))
			n += gres[t];
	return n;
}

uint64_t use_gpus(const struct core *c, const struct job *j)
{
	const struct job_alloc *a = job_last_alloc(j);
	uint64_t n = 0;

	for (uint32_t i = 0; a && i < a->node_count; i++)
		n += gpus_in(c, a->share[i].gres);
	return n;
}

/* Has this step GPUs on that node? */
static bool has_gpus(const struct core *c, const struct job *j, uint32_t step_id, uint32_t node)
{
	if (step_id == STEP_BATCH)
		return gpus_in(c, job_batch_share(c, j)->gres);
	for (const struct step *s = j->steps; s; s = s->next)
		for (uint32_t i = 0; s->id == step_id && s->gres && i < s->node_count; i++)
			if (s->node[i] == node)
				return gpus_in(c, s->gres[i]);
	return false;
}

/* ---- asking ------------------------------------------------------------------ */

/* A message about one step, to nodes that are still to be named. */
static struct effect *question(struct used_job *w, const struct core *c, struct effects *out,
			       const struct job *j, uint32_t step_id, uint32_t het_comp)
{
	struct step_id_members *m = arena_alloc(&out->mem, sizeof *m);
	struct bitset *nodes = arena_zalloc(&out->mem, bitset_sizeof(c->node_count));
	struct effect *e = effects_add(out, EFF_NODES);

	wire_init(&step_id_members_desc, m);
	m->sluid = j->sluid;
	m->job_id = j->id;
	m->step_id = step_id;
	m->step_het_comp = het_comp;
	bitset_init(nodes, c->node_count);
	e->type = REQUEST_JOB_STEP_STAT;
	e->body = m;
	e->nodes = nodes;
	e->job_id = j->id;
	e->step_id = step_id;
	e->timeout_sec = ANSWER_SEC;
	w->coming.step[w->coming.count++] = (struct use_step){ .id = step_id };
	return e;
}

static void question_to(struct used_job *w, struct effect *e, uint32_t node)
{
	/* question() made the set */
	bitset_set((struct bitset *)(uintptr_t)e->nodes, node);
	w->awaited++;
}

static void ask_steps(struct used_job *w, const struct core *c, struct effects *out,
		      const struct job *j)
{
	for (const struct step *s = j->steps; s; s = s->next) {
		struct effect *e;

		if (s->id == STEP_PENDING || s->external)
			continue;
		if (w->coming.count >= STEPS_MAX) {
			w->coming.gpus_known = false;
			return;
		}
		e = question(w, c, out, j, s->id, s->het_comp);
		for (uint32_t i = 0; i < s->node_count; i++)
			if (!s->done || !bitset_test(s->done, i))
				question_to(w, e, s->node[i]);
	}
}

/* Who came to the node by other ways is in the step "extern", which measures nothing. */
static void ask_extern(struct used_job *w, const struct core *c, struct effects *out,
		       const struct job *j)
{
	struct effect *e = question(w, c, out, j, STEP_EXTERN, NO_VAL);

	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		question_to(w, e, j->alloc->share[i].node);
}

/* A step manager has the steps of some jobs: nobody tells us of them. */
static bool can_be_asked(const struct core *c, const struct job *j)
{
	return job_is_running(j) && j->alloc && j->alloc->node_count && !job_is_managed(c, j);
}

void uses_ask(struct uses *u, const struct job *j, bool about_gpus)
{
	const struct core *c = u->ctld->core;
	int64_t now = clock_wall_usec() / 1000000;
	struct used_job *w = can_be_asked(c, j) ? used_job_get(u, j) : NULL;
	struct effects out = { 0 };

	if (!w || (w->awaited && now - w->asked < LOST_SEC))
		return;
	free(w->coming.step);
	w->coming = (struct use){
		.step = mem_alloc((STEPS_MAX + 2) * sizeof *w->coming.step), .gpus_known = true,
	};
	w->awaited = 0;
	w->asked = now;
	w->about_gpus = about_gpus;
	if (j->batch && j->run->launched)
		question_to(w, question(w, c, &out, j, STEP_BATCH, NO_VAL), job_batch_node(c, j));
	ask_steps(w, c, &out, j);
	if (about_gpus && c->conf->prologflags & PROLOG_FLAG_CONTAIN)
		ask_extern(w, c, &out, j);
	if (w->awaited)
		commit_take(u->ctld, &out);
	else
		uses_whole(u, w);
	effects_fini(&out);
}

void use_ask(struct ctld *c, const struct job *j)
{
	struct uses *u = c->agent->uses;
	int64_t now = clock_wall_usec() / 1000000;
	const struct used_job *w = used_job_of(c, j);

	if (!can_be_asked(c->core, j) || (w && now - w->asked < AGAIN_SEC))
		return;
	if (now - u->looks_since >= AGAIN_SEC || now < u->looks_since) {
		u->looks_since = now;
		u->looks_nodes = 0;
		uses_sweep(u);
	}
	if (u->looks_nodes && u->looks_nodes + j->alloc->node_count > NODES_MAX)
		return;
	u->looks_nodes += j->alloc->node_count;
	uses_ask(u, j, false);
}

/* ---- answers ------------------------------------------------------------------- */

/* v[n] is one of a's arrays. */
static uint64_t told_in(const struct jobacctinfo *a, const uint64_t *v, uint32_t n, uint32_t id)
{
	for (uint32_t i = 0; a->present && i < a->tres_ids_count && i < n; i++)
		if (a->tres_ids[i] == id)
			return v[i];
	return UNKNOWN;
}

static uint64_t told_of(const struct jobacctinfo *a, uint32_t id)
{
	return told_in(a, a->tres_usage_in_tot, a->in_tot_count, id);
}

/* A lower bound for the sum of the tasks' peaks of memory.  A node sends only the greatest peak, the least, and the present sum. */
static uint64_t peaks_of(const struct job_step_stat *m)
{
	const struct jobacctinfo *a = &m->jobacct;
	uint64_t most = told_in(a, a->tres_usage_in_max, a->in_max_count, TRES_MEM + 1), now = told_of(a, TRES_MEM + 1),
		 least = told_in(a, a->tres_usage_in_min, a->in_min_count, TRES_MEM + 1), peaks = 0;

	if (most != UNKNOWN && least != UNKNOWN && m->num_tasks)
		peaks = most + least * (m->num_tasks - 1);
	return now != UNKNOWN && now > peaks ? now : peaks;
}

static void take(struct uses *u, struct used_job *w, struct use_step *s, uint32_t node,
		 const struct job_step_stat *m)
{
	const struct job *j = job_find(u->ctld->core, w->job_id);
	const struct jobacctinfo *a = &m->jobacct;
	uint64_t gpus = told_of(a, TRES_GPU_UTIL_ID);

	if (s->id == STEP_EXTERN) {
		/* its own process, or none: whatever else is there may use GPUs, too */
		w->coming.gpus_known &= m->step_pids.pid_count <= 1;
		return;
	}
	if (a->present)
		s->cpu_ms += (a->user_cpu_sec + a->sys_cpu_sec) * 1000 +
			((uint64_t)a->user_cpu_usec + a->sys_cpu_usec) / 1000;
	s->mem += peaks_of(m);
	if (gpus != UNKNOWN)
		w->coming.gpu_percent += gpus;
	else if (!j || (m->num_tasks && has_gpus(u->ctld->core, j, s->id, node)))
		w->coming.gpus_known = false;
}

void uses_whole(struct uses *u, struct used_job *w)
{
	w->coming.at = clock_wall_usec() / 1000000;
	free(w->told.step);
	w->told = w->coming;
	w->coming = (struct use){ 0 };
	if (w->about_gpus)
		idle_judge(u, w);
}

void uses_answer(struct uses *u, uint32_t node, uint32_t job_id, uint32_t step_id,
		 const struct wire_type *type, const void *body)
{
	struct used_job *w = *slot_of(u, job_id);
	struct use_step *s = NULL;

	for (uint32_t i = 0; w && i < w->coming.count; i++)
		if (w->coming.step[i].id == step_id)
			s = &w->coming.step[i];
	if (!s || !w->awaited)
		return;
	if (type && type->number == RESPONSE_JOB_STEP_STAT)
		take(u, w, s, node, body);
	else                            /* away, or the step has just ended */
		w->coming.gpus_known = false;
	if (!--w->awaited)
		uses_whole(u, w);
}

/* ---- life ------------------------------------------------------------------------ */

struct uses *uses_new(struct ctld *c)
{
	struct uses *u = mem_zalloc(sizeof *u);

	u->ctld = c;
	u->slot = mem_zalloc(SLOTS * sizeof *u->slot);
	idle_start(u);
	return u;
}

void uses_configure(struct uses *u)
{
	idle_start(u);
}

void uses_free(struct uses *u)
{
	watch_stop(&u->timer);
	for (uint32_t i = 0; i < SLOTS; i++)
		while (u->slot[i])
			used_job_drop(&u->slot[i]);
	free(u->slot);
	free(u);
}
