/* SPDX-License-Identifier: Apache-2.0
 *
 * The time profile.  Each node has a short list of events; its load at a time
 * is what is in use now plus the events until then.  Nodes of the same jobs share their list. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/place/node_view.h"
#include "slurmctld/core/place/modes.h"
#include "slurmctld/core/sched/foresee.h"
#include "slurmctld/core/sched/preempt.h"
#include "slurmctld/core/sched/profile.h"

#define FAR INT64_MAX
#define SHARED_MOST 6           /* events: a longer list would be copied too often */

static int64_t round_up(int64_t t, int64_t now, int64_t step)
{
	int64_t d = t - now;

	if (d < 1)
		d = 1;
	if (d > 10 * 365 * 86400)
		return FAR;
	return now + (d + step - 1) / step * step;
}

static uint32_t event_new(struct profile *p, struct profile_event e)
{
	if (p->ev_count + 1 >= p->ev_cap) {
		p->ev_cap = p->ev_cap ? p->ev_cap * 2 : 256;
		p->ev = mem_realloc(p->ev, p->ev_cap * sizeof(*p->ev));
	}
	e.shared = false;
	p->ev[++p->ev_count] = e;
	return p->ev_count;
}

/* The node has a list that no other has. */
static void events_own(struct profile *p, uint32_t node)
{
	uint32_t last = 0;

	if (!p->head[node] || !p->ev[p->head[node]].shared)
		return;
	for (uint32_t i = p->head[node]; i; i = p->ev[i].next) {
		uint32_t copy = event_new(p, p->ev[i]);

		*(last ? &p->ev[last].next : &p->head[node]) = copy;
		last = copy;
	}
}

static void event_add(struct profile *p, uint32_t node, const struct profile_event *e)
{
	uint32_t *at, i;

	events_own(p, node);
	i = event_new(p, *e);
	for (at = &p->head[node]; *at && p->ev[*at].at <= e->at;)
		at = &p->ev[*at].next;
	p->ev[i].next = *at;
	*at = i;
}

/* The nodes of a job, one after the other: most had the list of the one before, and get the same. */
struct repeat {
	uint32_t node, was;             /* the last that got its events, and its list before */
	uint32_t cpus;
	uint64_t mem;
	bool good;
};

/* True: the node has the list of that one now.  Else it is the one from now on. */
static bool events_repeat(struct profile *p, struct repeat *r, uint32_t node, uint32_t cpus, uint64_t mem,
			  const uint64_t *gres)
{
	uint32_t length = 0;

	if (r->good && p->head[node] == r->was && cpus == r->cpus && mem == r->mem && !gres) {
		p->head[node] = p->head[r->node];
		p->ev[p->head[node]].shared = true;
		return true;
	}
	for (uint32_t i = p->head[node]; i && length < SHARED_MOST; i = p->ev[i].next)
		length++;
	*r = (struct repeat){ node, p->head[node], cpus, mem, !gres && length < SHARED_MOST };
	return false;
}

static void time_note(struct profile *p, int64_t t)
{
	if (t == FAR)
		return;
	if (p->time_count == p->time_cap) {
		p->time_cap = p->time_cap ? p->time_cap * 2 : 64;
		p->time = mem_realloc(p->time, p->time_cap * sizeof(*p->time));
	}
	p->time[p->time_count++] = t;
}

static int time_cmp(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return x < y ? -1 : x > y;
}

static void times_sort(struct profile *p)
{
	uint32_t n = 0;

	if (!p->time_count)
		return;
	qsort(p->time, p->time_count, sizeof(*p->time), time_cmp);
	for (uint32_t i = 0; i < p->time_count; i++)
		if (!n || p->time[n - 1] != p->time[i])
			p->time[n++] = p->time[i];
	p->time_count = n;
}

static uint32_t share_cpus(const struct core *c, const struct job_alloc *a,
			   const struct job_share *s)
{
	const struct node *n = c->node[s->node];

	/* a whole node is taken with its specialized cores */
	return a->whole_node ? s->cores * node_tpc(n) : node_cpus_closed(c, n, a->cores, s->core_off, s->cores);
}

static uint32_t count_change(uint32_t have, uint32_t by, bool add)
{
	return add ? have + by : have > by ? have - by : 0;
}

struct bitset *profile_alone_nodes(struct core *c, const struct job *j, const struct part *p, const struct bitset *nodes)
{
	const struct topo *t = alone_in(c, j, p);
	struct bitset *set;

	if (!t)
		return NULL;
	set = arena_zalloc(&c->placer->mem, bitset_sizeof(c->node_count));
	bitset_init(set, c->node_count);
	alone_widen(t, nodes, set);
	return set;
}

/* Such nodes are as good as full. */
static void alone_weigh(struct core *c, struct profile *p, const struct job *j, bool there)
{
	const struct bitset *set = profile_alone_nodes(c, j, j->part, j->alloc->nodes);

	if (!set)
		return;
	bitset_foreach(i, set) {
		p->base[i].cpus = count_change(p->base[i].cpus, c->node[i] ? c->node[i]->cpus : 0, there);
		p->base[i].jobs = count_change(p->base[i].jobs, 1, there);
	}
}

void profile_weigh(struct core *c, struct profile *p, const struct job *j, bool all, bool there)
{
	const struct job_alloc *a = j->alloc;

	p->free_cpus = NULL;
	if (all)
		alone_weigh(c, p, j, there);

	for (uint32_t i = 0; i < a->node_count; i++) {
		const struct job_share *s = &a->share[i];
		struct load *l = &p->base[s->node];

		if (a->completing && !bitset_test(a->completing, s->node))
			continue;
		if (!a->yields_cores) {
			l->cpus = count_change(l->cpus, a->shares ? 0 : share_cpus(c, a, s), there);
			l->jobs = count_change(l->jobs, 1, there);
		}
		if (!all)
			continue;
		l->mem = there ? l->mem + s->mem_mb : l->mem > s->mem_mb ? l->mem - s->mem_mb : 0;
		for (uint32_t t = 0; s->gres && t < c->gres_type_count; t++)
			l->gres[t] = there ? l->gres[t] + s->gres[t] :
				l->gres[t] > s->gres[t] ? l->gres[t] - s->gres[t] : 0;
	}
}

void profile_weigh_anew(struct core *c, struct profile *p)
{
	p->free_cpus = NULL;
	for (uint32_t i = 0; i < p->node_count; i++)
		p->base[i].cpus = p->base[i].jobs = 0;
	for (const struct holder *e = c->placer->holders; e; e = e->next) {
		if (!e->job->alloc)
			continue;
		alone_weigh(c, p, e->job, true);
		profile_weigh(c, p, e->job, false, true);
	}
}

int64_t soft_limit_sec(const struct core *c, const struct job *j)
{
	int64_t least = value_or(j->rare->time_min_min, 0);

	return least && conf_sub_set(c->conf, CONF_SUB(schedulerparameters, time_min_as_soft_limit)) ? least * 60 : 0;
}

/* A job that is past its soft limit is taken to use half of the time that it has left. */
static int64_t planned_end(const struct core *c, const struct job *j)
{
	int64_t soft = soft_limit_sec(c, j), end = j->start_time + j->run->tot_sus_sec + soft;

	if (!soft || end >= j->run->end_time)
		return j->run->end_time;
	return end > c->now ? end : (c->now + j->run->end_time) / 2;
}

/* A job that is suspended, or will be, gives back its memory and devices when it has gone on and ended. */
static void memory_ends(const struct core *c, struct profile *p, const struct job *j, int64_t end)
{
	for (uint32_t i = 0; i < j->alloc->node_count && end != FAR; i++) {
		const struct job_share *s = &j->alloc->share[i];
		bool counted = !job_is_running(j) && node_jobs_there(c->node[s->node]) > c->node[s->node]->comp_jobs;

		event_add(p, s->node, &(struct profile_event){
			.at = end, .jobs = -counted, .mem = -(int64_t)s->mem_mb, .gres = s->gres, .share = s, .sign = -1 });
	}
	time_note(p, end);
}

/* A job that was suspended to make room is taken to go on when all that run on its nodes have ended. */
static void stopped_ends(const struct core *c, struct profile *p, const struct job *j, int64_t step)
{
	int64_t from = c->now;

	if (!stopped_goes_on(c, j) || j->alloc->shares || job_is_completing(j))
		return;
	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		for (uint32_t k = p->head[j->alloc->share[i].node]; k; k = p->ev[k].next)
			if (p->ev[k].job && p->ev[k].at > from)
				from = p->ev[k].at;
	memory_ends(c, p, j, round_up(from + j->run->end_time - j->run->suspend_time, c->now, step));
}

static void job_ends(struct core *c, struct profile *p, const struct job *j, int64_t step)
{
	const struct bitset *alone = profile_alone_nodes(c, j, j->part, j->alloc->nodes);
	int64_t end = round_up(p->expected ? foresee_end(c, j) : planned_end(c, j), c->now, step);
	int64_t leaves = p->claimant ? preempt_frees_at(c, p->claimant, p->claimant_in, j) : 0;
	struct repeat last = { 0 };
	bool keeps_memory = false;
	uint64_t sum = 0;

	alone_weigh(c, p, j, true);
	p->owners |= job_owns(j);
	for (const struct job_share *s = j->alloc->share; j->alloc->shares && s < j->alloc->share + j->alloc->node_count; s++)
		if (!j->alloc->completing || bitset_test(j->alloc->completing, s->node))
			p->sharers[s->node].sum += share_cpus(c, j->alloc, s);
	if (stopped_goes_on(c, j) && j->alloc->shares) {
		end = round_up(j->run->end_time + c->now - j->run->suspend_time, c->now, step);
	} else if (job_base(j) == JOB_SUSPENDED) {
		end = FAR;
	} else if (job_is_completing(j)) {
		end = cleaning_hangs_at(c, j) <= c->now ? FAR : c->now + 1;
	} else if (leaves && leaves < end) {
		keeps_memory = preempt_mode_of(c, j) == PREEMPT_MODE_SUSPEND;
		if (keeps_memory)
			memory_ends(c, p, j, end);
		end = round_up(leaves, c->now, step);
	}
	if (end == FAR)
		return;
	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		const struct job_share *s = &j->alloc->share[i];
		const uint64_t *gres = keeps_memory ? NULL : s->gres;
		uint64_t mem = keeps_memory ? 0 : s->mem_mb;
		uint32_t cpus;

		if (job_is_completing(j) && j->alloc->completing &&
		    !bitset_test(j->alloc->completing, s->node))
			continue;
		cpus = share_cpus(c, j->alloc, s);
		sum += cpus;
		if (!events_repeat(p, &last, s->node, cpus, mem, gres))
			event_add(p, s->node, &(struct profile_event){
				.at = end, .cpus = -(int32_t)cpus, .jobs = -1,
				.mem = -(int64_t)mem, .gres = gres, .share = s, .job = j, .sign = -1, .of_sharer = j->alloc->shares});
	}
	for (uint32_t i = alone ? bitset_next(alone, 0) : UINT32_MAX; i != UINT32_MAX;
	     i = bitset_next(alone, i + 1))
		event_add(p, i, &(struct profile_event){
			.at = end, .cpus = c->node[i] ? -(int32_t)c->node[i]->cpus : 0, .jobs = -1,
			.sign = -1});
	time_note(p, end);
	if (p->end_count == p->end_cap) {
		p->end_cap = p->end_cap ? p->end_cap * 2 : 64;
		p->end = mem_realloc(p->end, p->end_cap * sizeof(*p->end));
	}
	p->end[p->end_count++] = (struct profile_end){ end, sum };
}

/* When the last job leaves a drained node, where nobody is preempted.  FAR: one is suspended, hangs or has no limit. */
static int64_t emptied_at(const struct core *c, const struct profile *p, const struct node *n)
{
	int64_t last = c->now;
	uint32_t ends = 0;

	for (uint32_t i = p->head[n->index]; i; i = p->ev[i].next) {
		const struct job *j = p->ev[i].job;
		int64_t end = j && p->claimant && !job_is_completing(j) ? planned_end(c, j) : p->ev[i].at;

		ends += j != NULL;
		if (j && end > last)
			last = end;
	}
	return ends < (uint32_t)n->run_jobs + n->comp_jobs ? FAR : last;
}

/* A reboot is planned with ResumeTimeout, as a job is with its time limit. */
static void returns_note(const struct core *c, struct profile *p, int64_t step)
{
	p->returns = NULL;
	for (uint32_t i = 0; (c->reboot_waiting || !c->reboots_over) && i < c->node_count; i++) {
		const struct node *n = c->node[i];
		struct profile_return *back;
		int64_t at;

		if (!node_resumes_after_reboot(n))
			continue;
		at = n->state & NODE_STATE_REBOOT_ISSUED ? n->reboot_time : emptied_at(c, p, n);
		if (at == FAR)
			continue;
		back = arena_alloc(&p->mem, sizeof(*back));
		*back = (struct profile_return){ p->returns, round_up(at + power_timeout(c, n, true), c->now, step), i };
		p->returns = back;
		time_note(p, back->at);
	}
}

const struct bitset *profile_nodes_at(struct core *c, const struct profile *p, int64_t at)
{
	struct bitset *set;

	if (!p->returns || at <= c->now)        /* A node that is overdue still cannot take a job now. */
		return c->placer->usable;
	set = arena_alloc(&c->placer->mem, bitset_sizeof(c->node_count));
	bitset_init(set, c->node_count);
	bitset_copy(set, c->placer->usable);
	for (const struct profile_return *back = p->returns; back; back = back->next)
		if (back->at <= at)
			bitset_set(set, back->node);
	return set;
}

static void base_read(const struct core *c, struct profile *p, uint32_t node)
{
	const struct node *n = c->node[node];
	struct load *b = &p->base[node];

	b->cpus = c->conf->selecttypeparameters & CR_SOCKET ? node_cpus_closed(c, n, n->cores_used, 0, n->cores_used->bits) :
		bitset_count(n->cores_used) * node_tpc(n);
	p->sharers[node].held = 0;
	for (uint32_t k = 0; n->sharing_jobs && n->core_sharers && k < n->cores; k++)
		p->sharers[node].held += n->core_sharers[k] && !bitset_test(n->cores_used, k) ? node_tpc(n) : 0;
	b->cpus += p->sharers[node].held;
	b->jobs = node_jobs_there(n);
	b->mem = n->mem_alloc_mb;
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		b->gres[t] = n->gres[t].used;
}

/* The last time noted goes to its place, or away if it is there already. */
static void time_settle(struct profile *p, uint32_t before)
{
	uint32_t i = p->time_count - 1;
	int64_t t;

	if (p->time_count == before)
		return;
	for (t = p->time[i]; i && p->time[i - 1] >= t; i--)
		if (p->time[i - 1] == t) {
			memmove(&p->time[i], &p->time[i + 1], (before - i) * sizeof(t));
			p->time_count--;
			return;
		} else {
			p->time[i] = p->time[i - 1];
		}
	p->time[i] = t;
}

bool profile_started(struct core *c, struct profile *p, int64_t resolution_sec)
{
	uint32_t come = c->placer->holder_count - p->holder_count;
	const struct holder *h = c->placer->holder_last;

	/* nobody went, and no node belongs to somebody as a whole */
	if (!come || come != c->placer->holders_gen - p->holders_gen || c->placer->alone_jobs ||
	    p->node_count != c->node_count)
		return false;
	for (uint32_t n = come; n; n--, h = h->prev) {
		uint32_t times = p->time_count;

		for (uint32_t i = 0; i < h->job->alloc->node_count; i++)
			base_read(c, p, h->job->alloc->share[i].node);
		job_ends(c, p, h->job, resolution_sec);
		time_settle(p, times);
	}
	p->free_cpus = NULL;
	p->holder_count += come;
	p->holders_gen += come;
	return true;
}

void profile_build(struct core *c, struct profile *p, int64_t resolution_sec)
{
	uint32_t types = c->gres_type_count + 1;
	uint64_t *gres;

	arena_reset(&p->mem);
	if (p->node_count != c->node_count) {
		p->node_count = c->node_count;
		p->base = mem_realloc(p->base, (c->node_count + 1) * sizeof(*p->base));
		p->load = mem_realloc(p->load, (c->node_count + 1) * sizeof(*p->load));
		p->head = mem_realloc(p->head, (c->node_count + 1) * sizeof(*p->head));
	}
	memset(p->head, 0, (c->node_count + 1) * sizeof(*p->head));
	p->ev_count = p->time_count = p->end_count = 0;
	p->free_cpus = NULL;
	p->owners = false;
	gres = arena_alloc(&p->mem, (size_t)c->node_count * types * sizeof(*gres) + 1);
	p->sharers = arena_zalloc(&p->mem, (c->node_count + 1) * sizeof(*p->sharers));
	for (uint32_t i = 0; i < c->node_count; i++, gres += types) {
		bool same = types == 1 && fit_is_as_before(c, i);

		if (same) {
			p->base[i] = p->base[i - 1];
			p->sharers[i] = p->sharers[i - 1];
		}
		p->base[i].gres = gres;
		if (!same)
			base_read(c, p, i);
	}
	for (const struct holder *e = c->placer->holders; e; e = e->next)
		if (e->job->alloc)
			job_ends(c, p, e->job, resolution_sec);
	for (uint32_t i = 0, n = holders_stopped(c->placer); i < n; i++)
		if (c->placer->stopped[i]->job->alloc)
			stopped_ends(c, p, c->placer->stopped[i]->job, resolution_sec);
	returns_note(c, p, resolution_sec);
	times_sort(p);
	p->holder_count = c->placer->holder_count;
	p->holders_gen = c->placer->holders_gen;
}

void profile_forget_ends(struct profile *p)
{
	memset(p->head, 0, (p->node_count + 1) * sizeof(*p->head));
	p->ev_count = p->time_count = p->end_count = 0;
	p->free_cpus = NULL;
}

static void free_cpus_sum(const struct core *c, struct profile *p)
{
	uint64_t cpus = 0;

	p->free_cpus = arena_zalloc(&p->mem, (p->time_count + 1) * sizeof(*p->free_cpus));
	for (uint32_t i = 0; i < c->node_count; i++)
		if (c->node[i]->cpus > p->base[i].cpus)
			cpus += c->node[i]->cpus - p->base[i].cpus;
	for (const struct profile_end *e = p->end; e < p->end + p->end_count; e++) {
		const int64_t *at = bsearch(&e->at, p->time, p->time_count, sizeof(*p->time), time_cmp);

		p->free_cpus[at - p->time] += e->cpus;
	}
	for (uint32_t i = 0; i < p->time_count; i++)
		cpus = p->free_cpus[i] += cpus;
}

uint32_t profile_first_with(const struct core *c, struct profile *p, uint64_t cpus)
{
	uint32_t i = 0;

	if (!p->free_cpus)
		free_cpus_sum(c, p);
	while (i < p->time_count && p->free_cpus[i] < cpus)
		i++;
	return i;
}

void profile_fini(struct profile *p)
{
	arena_fini(&p->mem);
	free(p->base);
	free(p->load);
	free(p->head);
	free(p->ev);
	free(p->time);
	free(p->end);
	memset(p, 0, sizeof(*p));
}

void profile_add(struct core *c, struct profile *p, const struct promise *pr)
{
	struct repeat last = { 0 };

	(void)c;
	for (uint32_t i = 0; i < pr->node_count; i++) {
		const struct promise_node *n = &pr->node[i];
		struct profile_event e = {.at = pr->start, .cpus = (int32_t)n->cpus, .jobs = 1,
					  .mem = (int64_t)n->mem, .gres = n->gres, .sign = 1,
					  .rest = n->rest, .rest_in = pr->rest_in, .promised = true};

		last.good &= i && n->rest == n[-1].rest;
		if (n->node >= p->node_count || events_repeat(p, &last, n->node, n->cpus, n->mem, n->gres))
			continue;
		event_add(p, n->node, &e);
		if (pr->end == FAR)
			continue;
		e.at = pr->end;
		e.cpus = -e.cpus;
		e.mem = -e.mem;
		e.jobs = -1;
		e.sign = -1;
		event_add(p, n->node, &e);
	}
}

/* Running totals. */
struct sums {
	int64_t cpus, jobs, mem;
};

static void sums_max(struct load *l, const struct sums *s)
{
	if (s->cpus > (int64_t)l->cpus)
		l->cpus = (uint32_t)s->cpus;
	if (s->jobs > (int64_t)l->jobs)
		l->jobs = (uint32_t)s->jobs;
	if (s->mem > (int64_t)l->mem)
		l->mem = (uint64_t)s->mem;
}

static void load_gres(struct core *c, struct profile *p, uint32_t node, int64_t from,
		      int64_t to, unsigned what)
{
	uint32_t types = c->gres_type_count;
	struct load *l = &p->load[node];

	l->gres = arena_zalloc(&c->placer->mem, (types + 1) * sizeof(uint64_t));
	for (uint32_t t = 0; t < types; t++) {
		int64_t cur = (int64_t)p->base[node].gres[t], max = -1;

		for (uint32_t i = p->head[node]; i && p->ev[i].at < to; i = p->ev[i].next) {
			if (p->ev[i].promised && !(what & PL_PROMISES))
				continue;
			if (p->ev[i].at > from && cur > max)
				max = cur;
			if (p->ev[i].gres)
				cur += (int64_t)p->ev[i].sign * (int64_t)p->ev[i].gres[t];
		}
		if (cur > max)
			max = cur;
		l->gres[t] = max > 0 ? (uint64_t)max : 0;
	}
}

/* The change of a node's closed CPUs when a job ends that had so many of the shared ones.  `rows` jobs close a core. */
static int64_t sharer_leaves(struct profile_sharers *left, uint32_t cpus, uint32_t rows)
{
	uint32_t before = left->held;

	left->sum = count_change(left->sum, cpus, false);
	left->held = left->sum / rows < before ? left->sum / rows : before;
	return (int64_t)left->held - before;
}

void profile_loads(struct core *c, struct profile *p, const struct part *part, const struct bitset *set,
		   int64_t from, int64_t to, unsigned what)
{
	const struct load *known = NULL, *base = NULL;  /* of the last node that was summed up */
	uint32_t head = 0;

	bitset_foreach(n, set) {
		struct load *l = &p->load[n];
		const struct load *b = &p->base[n];
		struct sums s = {b->cpus, b->jobs, (int64_t)b->mem};
		struct profile_sharers left;
		uint32_t rows;

		if (known && p->head[n] == head && b->cpus == base->cpus && b->jobs == base->jobs &&
		    b->mem == base->mem) {
			*l = *known;
			continue;
		}
		known = what & PL_GRES ? NULL : l;
		base = b;
		head = p->head[n];
		left = p->sharers[n];
		rows = what & PL_SHARES && c->node[n]->sharing_part == part->index ? part->max_share & ~(uint32_t)SHARED_FORCE : 1;
		s.cpus += rows > 1 ? sharer_leaves(&left, 0, rows) : 0;
		memset(l, 0, sizeof(*l));
		for (uint32_t i = p->head[n]; i && p->ev[i].at < to; i = p->ev[i].next) {
			const struct profile_event *e = &p->ev[i];

			if (e->promised && !(what & PL_PROMISES))
				continue;
			if (e->at > from)
				sums_max(l, &s);
			s.cpus += e->of_sharer ? sharer_leaves(&left, (uint32_t)-e->cpus, rows) : e->cpus;
			if (e->rest_in == part->index + 1)
				s.cpus += e->sign * (int64_t)e->rest;
			s.jobs += e->jobs;
			s.mem += e->mem;
		}
		sums_max(l, &s);
		if (what & PL_GRES)
			load_gres(c, p, n, from, to, what);
	}
}

static void cores_mark(struct bitset *set, const struct job_alloc *a, uint32_t node, bool used)
{
	uint32_t at = alloc_find(a, node);
	const struct job_share *s = at == UINT32_MAX ? NULL : &a->share[at];

	for (uint32_t k = 0; s && k < s->cores && k < set->bits; k++)
		if (a->whole_node || bitset_test(a->cores, s->core_off + k))
			(used ? bitset_set : bitset_clear)(set, k);
}

/* Do the cores that the request can have there depend on its devices, or on those of others? */
static bool cores_follow_devices(const struct core *c, const struct requirements *r, const struct node *n)
{
	if (!n->devices || r->whole || (r->share && n->sharing_jobs))
		return false;
	if (n->conf->restricted_cores_per_gpu)
		return true;
	if (!r->any_gres || !(gres_bound(c, r->job) || job_str(r->job, JS_TRES_PER_SOCKET)))
		return false;
	for (uint32_t i = 0; i < n->devices->place_count; i++)
		if (gres_has_sockets(n, &n->devices->place[i]))
			return true;
	return false;
}

static void *scratch_copy(struct core *c, const void *from, size_t size)
{
	return memcpy(arena_alloc(&c->placer->mem, size), from, size);
}

struct bitset **profile_cores_at(struct core *c, const struct profile *p, const struct requirements *r, int64_t at)
{
	bool by_socket = r->max_cpus_socket != INFINITE || r->cfg_cores > 1 || r->cfg_sockets > 1 || r->tps;
	struct bitset **used = NULL, *asked;

	if (!by_socket && !r->blocked_cores && !c->gres_type_count)
		return NULL;
	asked = scratch_copy(c, r->cand, bitset_sizeof(r->cand->bits));
	fit_prepare(c);
	if (!by_socket && !r->blocked_cores)
		bitset_and_not(asked, c->placer->no_gres);
	bitset_foreach(n, asked) {
		bool partly = p->load[n].cpus && p->load[n].cpus < c->node[n]->cpus;
		const struct bitset *now = c->node[n]->cores_used;

		if (!(r->blocked_cores && r->blocked_cores[n]) && !(partly && (by_socket || cores_follow_devices(c, r, c->node[n]))))
			continue;
		if (!used)
			used = arena_zalloc(&c->placer->mem, (c->node_count + 1) * sizeof(*used));
		used[n] = scratch_copy(c, now, bitset_sizeof(now->bits));
		for (uint32_t i = p->head[n]; i; i = p->ev[i].next)     /* by time: those that stay come last */
			if (p->ev[i].job)
				cores_mark(used[n], p->ev[i].job->alloc, n, p->ev[i].at > at);
	}
	return used;
}

/* Counts say neither that a GPU and its shards exclude each other, nor on how many GPUs the free shards lie. */
static bool has_parts(const struct core *c, const struct node *n)
{
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		if (n->gres[t].shared)
			return true;
	return false;
}

static struct node *devices_at(struct core *c, const struct profile *p, uint32_t node, int64_t at)
{
	struct node *n = scratch_copy(c, c->node[node], sizeof(*n));

	n->gres = scratch_copy(c, n->gres, c->gres_type_count * sizeof(*n->gres));
	n->devices = scratch_copy(c, n->devices, sizeof(*n->devices));
	n->devices->place = scratch_copy(c, n->devices->place, n->devices->place_count * sizeof(*n->devices->place));
	for (uint32_t i = p->head[node]; i && p->ev[i].at <= at; i = p->ev[i].next)
		for (uint32_t t = 0; p->ev[i].share && p->ev[i].gres && t < c->gres_type_count; t++)
			node_gres_use(c, n, t, p->ev[i].share, false);
	return n;
}

struct node **profile_devices_at(struct core *c, const struct profile *p, const struct requirements *r, int64_t at)
{
	struct node **later = NULL;

	if (!r->any_gres)
		return NULL;
	bitset_foreach(i, r->cand) {
		const struct node *n = c->node[i];

		if (!p->load[i].jobs || !n->devices || !n->devices->place_count || !(has_parts(c, n) || cores_follow_devices(c, r, n)))
			continue;
		if (!later)
			later = arena_zalloc(&c->placer->mem, (c->node_count + 1) * sizeof(*later));
		later[i] = devices_at(c, p, i, at);
	}
	return later;
}

void profile_loads_for(struct core *c, struct profile *p, const struct requirements *r, int64_t at)
{
	if (r->max_cpus_node == INFINITE && !r->whole_user && !p->owners && !c->conf->mcsplugin)
		return;
	bitset_foreach(n, r->cand) {
		int64_t cpus = c->node[n]->cpus, quota = r->max_cpus_node, left = quota;

		for (uint32_t i = p->head[n]; i && left > 0; i = p->ev[i].next) {
			const struct job *k = p->ev[i].at > at ? p->ev[i].job : NULL;

			if (k && share_job_shuts(c, r, k))
				left = 0;
			else if (k && k->part == r->part)
				left += p->ev[i].cpus;
		}
		if (left < quota && cpus - left > p->load[n].cpus)
			p->load[n].cpus = (uint32_t)(left > 0 ? cpus - left : cpus);
	}
}

bool profile_is_promised(const struct profile *p, uint32_t node, int64_t before)
{
	for (uint32_t i = p->head[node]; i && p->ev[i].at < before; i = p->ev[i].next)
		if (p->ev[i].promised)
			return true;
	return false;
}

/* A job that will be alone there needs the rest of its blocks as well. */
static const struct bitset *promise_rest(struct core *c, const struct job *j,
					 const struct placement *pl)
{
	struct bitset *own, *all;

	if (!alone_in(c, j, pl->part))
		return NULL;
	own = arena_zalloc(&c->placer->mem, bitset_sizeof(c->node_count));
	bitset_init(own, c->node_count);
	for (uint32_t i = 0; i < pl->node_count; i++)
		bitset_set(own, pl->share[i].node);
	all = profile_alone_nodes(c, j, pl->part, own);
	bitset_and_not(all, own);
	return all;
}

/* A plan knows numbers only.  Where it also matters whose jobs are on a node, or on which cores, one that
 * started there meanwhile could be in the way though the numbers leave room. */
static bool wants_whole_promise(const struct core *c, const struct job *j, const struct placement *pl)
{
	const struct part *p = pl->part;
	uint16_t tasks = j->rare->ntasks_per_socket;
	bool devices = pl->node_count && pl->share[0].gres;

	if (j->shared == JOB_SHARED_USER || (c->conf->mcsplugin && mcs_keeps_nodes(c, j)) || modes_named(c, job_str(j, JS_FEATURES)))
		return true;
	if ((tasks && tasks < NO_VAL16) || value_or16(j->rare->cores_per_socket, 0) > 1 || value_or16(j->rare->sockets_per_node, 0) > 1 ||
	    (devices && (gres_bound(c, j) || job_str(j, JS_TRES_PER_SOCKET))))
		return true;
	return p && (p->flags & PART_FLAG_EXCLUSIVE_USER || value_or(p->max_cpus_per_socket, INFINITE) != INFINITE);
}

/* A node that is now another user's, or a label's, is promised whole, too, and one with cores that belong to its GPUs. */
static bool is_owned(const struct node *n, const struct job *j)
{
	return (n->owner_jobs && n->owner_uid != j->uid) || n->mcs_label || n->conf->restricted_cores_per_gpu;
}

/* A placement for now needs what it takes. */
static struct share_kept share_promised(const struct core *c, const struct placement *pl, uint32_t i)
{
	const struct job_share *s = &pl->share[i];

	if (pl->kept)
		return pl->kept[i];
	return (struct share_kept){ node_cpus_closed(c, c->node[s->node], pl->cores, s->core_off, s->cores), s->mem_mb };
}

struct promise *promise_new(struct core *c, struct arena *mem, const struct job *j,
			    const struct sched_key *key, const struct placement *pl,
			    int64_t start, int64_t end)
{
	const struct bitset *rest = promise_rest(c, j, pl);
	uint32_t count = pl->node_count + (rest ? bitset_count(rest) : 0), n = pl->node_count;
	struct promise *p = arena_zalloc(mem, sizeof(*p) + count * sizeof(struct promise_node));
	bool whole = rest || wants_whole_promise(c, j, pl);

	p->job_id = j->id;
	p->made_in = pl->part ? pl->part->index + 1 : 0;
	if (!whole && pl->part && value_or(pl->part->max_cpus_per_node, INFINITE) < pl->part->node_cpus)
		p->rest_in = pl->part->index + 1;
	if (!whole && !p->rest_in && job_mixes(j, pl->part) && (pl->part->max_share & ~SHARED_FORCE) > 1)
		p->shares_in = pl->part->index + 1;
	p->key = *key;
	p->start = start;
	p->end = end;
	p->node_count = count;
	for (uint32_t i = 0; i < pl->node_count; i++) {
		const struct job_share *s = &pl->share[i];
		struct share_kept kept = share_promised(c, pl, i);

		p->node[i].node = s->node;
		p->node[i].cpus = whole || is_owned(c->node[s->node], j) ? c->node[s->node]->cpus : (uint16_t)kept.cpus;
		if (p->rest_in && p->node[i].cpus < c->node[s->node]->cpus)
			p->node[i].rest = (uint16_t)(c->node[s->node]->cpus - p->node[i].cpus);
		p->node[i].mem = kept.mem_mb;
		if (s->gres) {
			size_t size = (c->gres_type_count + 1) * sizeof(uint64_t);

			p->node[i].gres = memcpy(arena_alloc(mem, size), s->gres,
						 size - sizeof(uint64_t));
			gres_add_twins(c, c->node[s->node], s->gres, p->node[i].gres);
		}
	}
	for (uint32_t i = rest ? bitset_next(rest, 0) : UINT32_MAX; i != UINT32_MAX;
	     i = bitset_next(rest, i + 1))
		p->node[n++] = (struct promise_node){ .node = i, .cpus = c->node[i] ? c->node[i]->cpus : 0 };
	return p;
}
