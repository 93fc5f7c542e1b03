/* SPDX-License-Identifier: Apache-2.0
 *
 * Ports that a step, or a job whose steps are its step manager's, has for itself on
 * all of its nodes (MpiParams=ports=, --resv-ports).  Who has which is read from the
 * jobs and steps that run: there is no list of its own that a restart or a lost node
 * could make wrong. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/place/steps.h"
#include "wire/proto/job.h"

#define PORTS 65536

/* All that there are for steps of this job: those that it was given itself when a
 * step manager places them, else the site's.  False: nobody speaks of ports here. */
static bool ports_exist(const struct core *c, const struct job *j, struct bitset *all)
{
	const char *own = job_str(j, JS_RESV_PORTS);
	uint32_t first, last;

	if (c->stepmgr)
		return own && bitset_from_ranges(all, own);
	if (!conf_sub_set(c->conf, CONF_SUB(mpiparams, ports)))
		return false;
	if (conf_mpi_ports(c->conf, &first, &last))
		bitset_set_range(all, first, last);
	return true;
}

/* As stock: one more than the most tasks on a node. */
static uint32_t ports_by_tasks(const struct step *s)
{
	uint32_t most = 0;

	for (uint32_t i = 0; s->tasks && i < s->node_count; i++)
		most = s->tasks[i] > most ? s->tasks[i] : most;
	return most + 1;
}

static void ports_leave_out(struct bitset *free_, const char *ports)
{
	struct bitset *theirs = bitset_new(PORTS);

	if (bitset_from_ranges(theirs, ports))
		bitset_and_not(free_, theirs);
	bitset_free(theirs);
}

static bool step_meets(const struct step *s, const struct bitset *nodes)
{
	for (uint32_t i = 0; i < s->node_count; i++)
		if (bitset_test(nodes, s->node[i]))
			return true;
	return false;
}

static void steps_leave_out(const struct job *j, const struct bitset *nodes, struct bitset *free_)
{
	for (const struct step *s = j->steps; s; s = s->next)
		if (s->resv_ports && step_meets(s, nodes))
			ports_leave_out(free_, s->resv_ports);
}

/* Those of all that nobody has on any of the nodes, for j or one of its steps.  A job keeps
 * its own until its nodes are clean: before, its processes may still listen there. */
static struct bitset *ports_free_on(const struct core *c, const struct job *j,
				    const struct bitset *nodes, const struct bitset *all)
{
	struct bitset *free_ = bitset_dup(all);

	/* a step manager has one job and no list of holders */
	steps_leave_out(j, nodes, free_);
	for (const struct holder *h = c->placer ? c->placer->holders : NULL; h; h = h->next) {
		const char *own = job_str(h->job, JS_RESV_PORTS);

		if (h->job == j)
			continue;
		steps_leave_out(h->job, nodes, free_);
		if (own && h->job->alloc && bitset_overlap(h->job->alloc->nodes, nodes))
			ports_leave_out(free_, own);
	}
	return free_;
}

/* The next ones after those given last, round and round: a port that was just
 * given back may still be busy. */
static char *ports_pick(struct core *c, const struct bitset *free_, uint32_t count)
{
	struct bitset *mine = bitset_new(PORTS);
	uint32_t at = c->port_last ? c->port_last : bitset_next(free_, 0);
	char *text;

	while (count--) {
		at = bitset_next(free_, at + 1);
		if (at == UINT32_MAX)
			at = bitset_next(free_, 0);
		bitset_set(mine, at);
	}
	c->port_last = at;
	text = bitset_to_ranges(mine);
	bitset_free(mine);
	return text;
}

enum err ports_take(struct core *c, const struct job *j, struct step *s, uint16_t asked)
{
	struct bitset *all = bitset_new(PORTS), *nodes, *free_;
	bool exist = ports_exist(c, j, all);
	uint32_t count = asked != NO_VAL16 ? asked : exist ? ports_by_tasks(s) : 0;
	enum err rc = E_OK;

	if (s->external)
		count = 0;
	if (count > bitset_count(all)) {
		rc = E_PORTS_INVALID;
	} else if (count) {
		nodes = bitset_new(c->node_count);
		for (uint32_t i = 0; i < s->node_count; i++)
			bitset_set(nodes, s->node[i]);
		free_ = ports_free_on(c, j, nodes, all);
		if (bitset_count(free_) < count)
			rc = E_PORTS_BUSY;
		else
			s->resv_ports = ports_pick(c, free_, count);
		bitset_free(free_);
		bitset_free(nodes);
	}
	bitset_free(all);
	return rc;
}

/* ---- jobs --------------------------------------------------------------- */

enum err ports_check(const struct core *c, const struct job_desc_msg *d)
{
	uint32_t first = 1, last = 0;

	if (d->resv_port_cnt == NO_VAL16 || !d->resv_port_cnt)
		return E_OK;
	/* without a step manager it is each step that has ports */
	if (!(d->bitflags & STEPMGR_ENABLED) &&
	    !conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, enable_stepmgr)))
		return E_PORTS_INVALID;
	(void)conf_mpi_ports(c->conf, &first, &last);
	return d->resv_port_cnt > last + 1 - first ? E_PORTS_INVALID : E_OK;
}

/* As stock: a job alone on its nodes has all; others have enough for two steps at once,
 * with a port for each task and one more.  (Where those would be more than there are,
 * stock refuses a job that never asked for ports; here it has all of them.) */
static uint32_t ports_by_job(const struct job *j, const struct placement *p, uint32_t exist)
{
	uint32_t most = 0, each = requirements_set16(j->rare->ntasks_per_node), all = requirements_set32(j->num_tasks);
	bool by_tasks = j->bitflags & JOB_NTASKS_SET || each || requirements_set16(j->rare->ntasks_per_tres);

	if (j->rare->resv_port_cnt != NO_VAL16)
		return j->rare->resv_port_cnt;
	if (j->rare->overcommit == 1)
		most = each ? each : ((all ? all : p->total_cpus) + p->node_count - 1) / p->node_count;
	for (uint32_t i = 0; i < p->node_count && j->rare->overcommit != 1; i++) {
		const struct job_share *s = &p->share[i];
		uint32_t n = 2 * (uint32_t)(by_tasks ? s->tasks : s->cpus);

		most = n > most ? n : most;
	}
	return p->whole_node || most >= exist ? exist : most + 1;
}

/* How many the job should have there, *free_ those that it could; 0: none, and no set. */
static uint32_t job_ports(const struct core *c, const struct job *j, const struct placement *p,
			  struct bitset **free_)
{
	struct bitset *all, *nodes;
	uint32_t count = 0;

	if (!(j->bitflags & STEPMGR_ENABLED))
		return 0;
	all = bitset_new(PORTS);
	if (ports_exist(c, j, all))
		count = ports_by_job(j, p, bitset_count(all));
	if (count) {
		nodes = bitset_new(c->node_count);
		for (uint32_t i = 0; i < p->node_count; i++)
			bitset_set(nodes, p->share[i].node);
		*free_ = ports_free_on(c, j, nodes, all);
		bitset_free(nodes);
	}
	bitset_free(all);
	return count;
}

bool ports_free_for(const struct core *c, const struct job *j, const struct placement *p)
{
	struct bitset *free_ = NULL;
	uint32_t count = job_ports(c, j, p, &free_);
	bool enough = !count || bitset_count(free_) >= count;

	bitset_free(free_);
	return enough;
}

static uint32_t ports_in(const char *ranges)
{
	struct bitset *set = ranges ? bitset_new(PORTS) : NULL;
	uint32_t n = set && bitset_from_ranges(set, ranges) ? bitset_count(set) : 0;

	bitset_free(set);
	return n;
}

struct bitset *ports_short(struct core *c, const struct job *j, const struct placement *p)
{
	struct bitset *nodes = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));
	uint32_t *used = arena_zalloc(&c->placer->mem, c->node_count * sizeof(*used));
	uint32_t first = 1, last = 0, spare;

	(void)conf_mpi_ports(c->conf, &first, &last);
	spare = last + 1 - first;
	spare -= ports_by_job(j, p, spare) < spare ? ports_by_job(j, p, spare) : spare;
	bitset_init(nodes, c->node_count);
	for (const struct holder *h = c->placer->holders; h; h = h->next) {
		const struct job_alloc *a = h->job->alloc;
		uint32_t count = a && h->job != j ? ports_count(h->job) : 0;

		for (uint32_t i = 0; count && i < a->node_count; i++)
			if ((used[a->share[i].node] += count) > spare)
				bitset_set(nodes, a->share[i].node);
		for (const struct step *s = count ? NULL : h->job->steps; s; s = s->next)
			for (uint32_t i = 0, n = ports_in(s->resv_ports); n && i < s->node_count; i++)
				if ((used[s->node[i]] += n) > spare)
					bitset_set(nodes, s->node[i]);
	}
	return nodes;
}

void ports_give(struct core *c, struct job *j, const struct placement *p)
{
	struct bitset *free_ = NULL;
	uint32_t count = job_ports(c, j, p, &free_);
	char *text;

	if (count && bitset_count(free_) >= count) {
		text = ports_pick(c, free_, count);
		job_str_set(j, JS_RESV_PORTS, text);
		free(text);
	}
	bitset_free(free_);
}

uint16_t ports_count(const struct job *j)
{
	return (uint16_t)ports_in(job_str(j, JS_RESV_PORTS));
}
