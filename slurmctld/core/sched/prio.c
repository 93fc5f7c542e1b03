/* SPDX-License-Identifier: Apache-2.0
 *
 * Which job is better: one total order, and the number it is mostly made of.
 * Nothing else in the scheduler compares two jobs. */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "conf/names.h"
#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/tres.h"
#include "wire/proto/assoc.h"

static uint32_t priority_best(const struct core *c, const struct job *j, struct part *const *part,
			      uint32_t parts);

uint32_t sched_priority_among(const struct core *c, const struct job *j, struct part *const *part, uint32_t parts,
			      uint32_t most)
{
	uint32_t p;

	if ((!c->conf->priorityweightpartition && !c->conf->priorityweighttres) || !sched_is_multifactor(c) || j->direct_prio ||
	    sched_is_het(j))
		return most;
	p = priority_best(c, j, part, parts);
	return p < most ? p : most;
}

uint32_t prefers_among_parts(const struct core *c, const struct job *j, struct part *const *part, uint32_t parts)
{
	uint32_t n = 1;

	if (parts < 2 || !job_str(j, JS_PREFER) || !*job_str(j, JS_PREFER))
		return 0;
	while (n < parts && part[n]->priority_tier == part[0]->priority_tier &&
	       sched_priority_among(c, j, &part[n], 1, UINT32_MAX) == sched_priority_among(c, j, part, 1, UINT32_MAX))
		n++;
	return n > 1 ? n : 0;
}

/* Only partitions that would have the job give it their rank. */
static void rank_in_list(const struct core *c, const struct job *j, struct sched_key *k)
{
	const char *list = job_str(j, JS_PARTITION);
	struct part *part[JOB_PARTS_MAX];
	uint32_t all, n = 0;

	if (!c || !list || !strchr(list, ','))
		return;
	all = job_parts(c, j, part, JOB_PARTS_MAX);
	if (all)
		k->tier = part[0]->priority_tier;
	for (uint32_t i = 0; i < all; i++)
		if (!part_refuses(c, j, part[i]))
			part[n++] = part[i];
	if (!n)
		return;
	/* it stands where the best of them puts it, with the priority that it has there */
	k->tier = part[0]->priority_tier;
	while (part[n - 1]->priority_tier != k->tier)
		n--;
	if (n < all)
		k->priority = sched_priority_among(c, j, part, n, k->priority);
}

struct spread {
	uint64_t low, high, sum, count;
};

static void spread_add(struct spread *s, uint64_t v)
{
	s->low = !s->count++ || v < s->low ? v : s->low;
	s->high = v > s->high ? v : s->high;
	s->sum += v;
}

static uint32_t spread_by(const struct spread *s, const char *how)
{
	return (uint32_t)(!s->count || strcasecmp(how, "min") == 0 ? s->low : strcasecmp(how, "max") == 0 ? s->high : s->sum / s->count);
}

/* SchedulerParameters=bf_hetjob_prio: a heterogeneous job has the least, the most or the mean of its components' tiers
 * and priorities, and the reservation of any. */
static void rank_of_components(const struct core *c, const struct job *leader, const char *how, struct sched_key *key)
{
	struct spread tier = { 0 }, priority = { 0 };
	bool reserved = false;

	for (const struct job *k = leader; k; k = k->ties->het_next) {
		struct part *part[JOB_PARTS_MAX];

		for (uint32_t i = 0, n = job_parts(c, k, part, JOB_PARTS_MAX); i < n; i++)
			spread_add(&tier, part[i]->priority_tier);
		spread_add(&priority, k->priority);
		reserved |= job_str(k, JS_RESERVATION) != NULL;
	}
	key->tier = spread_by(&tier, how) | (reserved ? TIER_RESERVED : 0);
	key->priority = spread_by(&priority, how);
}

static struct sched_key own_rank(const struct core *c, const struct job *j)
{
	struct sched_key k = {.tier = j->part ? j->part->priority_tier : 0, .priority = j->priority};

	rank_in_list(c, j, &k);
	return k;
}

/* Without bf_hetjob_prio a heterogeneous job stands where its last component does, for Slurm lets each wait for its own turn.
 * Else a small leader in an urgent partition would take any request past the queue.  A component with a reservation is ahead
 * of that queue anyway. */
static void rank_of_last(const struct core *c, const struct job *leader, struct sched_key *key)
{
	for (const struct job *k = leader->ties->het_next; k; k = k->ties->het_next) {
		struct sched_key its = own_rank(c, k);

		if (!job_str(k, JS_RESERVATION) && sched_key_compare(&its, key) > 0)
			*key = its;
	}
}

/* Jobs that come after the clock was set back do not pass those that came before. */
static uint32_t time_in_order(const struct core *c, const struct job *j, uint32_t id)
{
	return (uint32_t)(c && id >= c->clock_back_id && j->submit_time < c->clock_back_from ? c->clock_back_from : j->submit_time);
}

/* k has the job's tier and priority. */
static struct sched_key key_completed(const struct core *c, const struct job *j, struct sched_key k)
{
	if (job_str(j, JS_RESERVATION))
		k.tier |= TIER_RESERVED;
	if (j->state & JOB_EXPEDITING)
		k.tier |= TIER_EXPEDITED;
	/* 4: a single job has one record only, so its second key says nothing */
	k.first = j->array_job_id ? j->array_job_id : j->id ? j->id : UINT32_MAX;      /* no id: it is being submitted */
	k.submitted = time_in_order(c, j, k.first);
	k.second = j->array_job_id ? j->array_task_id : 0;
	return k;
}

struct sched_key sched_component_key(const struct core *c, const struct job *j)
{
	return key_completed(c, j, own_rank(c, j));
}

struct sched_key sched_job_key(const struct core *c, const struct job *j)
{
	const char *how = sched_is_het(j) ? conf_sub_text(c->conf, CONF_SUB(schedulerparameters, bf_hetjob_prio)) : NULL;
	struct sched_key k = own_rank(c, j);

	if (how)
		rank_of_components(c, j, how, &k);
	else if (sched_is_het(j))
		rank_of_last(c, j, &k);
	return key_completed(c, j, k);
}

int sched_compare(const struct job *a, const struct job *b)
{
	struct sched_key ka = sched_job_key(NULL, a), kb = sched_job_key(NULL, b);

	return sched_key_compare(&ka, &kb);
}

/* ---- priority ---------------------------------------------------------- */
#define PRIORITY_TOP 4294901760u        /* of the first job under priority/basic */

/* The nice value as a signed number. */
static int64_t job_nice(const struct job *j)
{
	return j->nice ? (int64_t)j->nice - (int64_t)NICE_OFFSET : 0;
}

static int64_t job_site(const struct job *j)
{
	return j->rare->site_factor ? (int64_t)j->rare->site_factor - (int64_t)NICE_OFFSET : 0;
}

static uint32_t priority_clip(double p)
{
	if (p < 1)      /* 0 means held */
		return 1;
	if (p > (double)(NO_VAL - 1))
		return NO_VAL - 1;
	return (uint32_t)p;
}

/* Every job a little below the lowest one before it: first come, first served.
 * Nice lowers (or raises) a job without moving the start of the next. */
static uint32_t priority_basic(struct core *c, const struct job *j)
{
	struct sched *s = c->sched;
	uint32_t p = s->basic_last ? s->basic_last - 1 : PRIORITY_TOP;
	int64_t with_nice;

	if (p < 1)
		p = 1;
	s->basic_last = p;
	with_nice = (int64_t)p - job_nice(j);
	return priority_clip((double)with_nice);
}

static double factor_age(const struct core *c, const struct job *j)
{
	int64_t since = j->accrue_time ? j->accrue_time :
		j->eligible_time ? j->eligible_time : c->now;
	double max = (double)c->conf->prioritymaxage;

	if (c->conf->priorityflags & ACCRUE_ALWAYS)
		since = j->submit_time;
	else if (!j->accrue_time && c->accounts && c->accounts->limits_aging)
		return 0;
	if (max <= 0)
		return j->accrue_time || c->conf->priorityflags & ACCRUE_ALWAYS;
	if (c->now <= since)
		return 0;
	return (double)(c->now - since) >= max ? 1 : (double)(c->now - since) / max;
}

/* Counted anew when nodes have changed, not for every job. */
static uint32_t cluster_cpus(const struct core *c)
{
	struct sched *s = c->sched;

	if (!s->cpus || s->cpus_gen != c->node_gen) {
		s->cpus = s->nodes = 0;
		s->cpus_gen = c->node_gen;
		for (uint32_t i = 0; i < c->node_count; i++)
			if (!c->node[i]->keep) {        /* not deleted */
				s->cpus += core_spec_cpus_left(c->node[i]);
				s->nodes++;
			}
	}
	return s->cpus ? s->cpus : 1;
}

#define SMALL_RELATIVE_TO_TIME BIT(2)

/* The part of the cluster that it wants, by nodes or CPUs, for each minute of its time limit. */
static double factor_size_in_time(const struct core *c, const struct job *j, double nodes,
				  double cpus)
{
	uint32_t limit = j->time_limit_min;
	double f = nodes > cpus ? nodes : cpus;

	if (limit == NO_VAL)
		limit = j->part ? j->part->max_time_min : 1;
	f = limit ? f / limit : 1;
	f = c->conf->priorityfavorsmall ? 1 - f : f;
	return f < 0 ? 0 : f > 1 ? 1 : f;
}

uint32_t sched_request_there(const struct core *c, const struct job *j)
{
	uint64_t h = request_hash(c, j);

	return (uint32_t)(h ^ h >> 32) + (j->part ? j->part->index * 2654435761u + j->part->gen : 0);
}

/* The CPUs that a job has, or will have as far as that is known, or has asked for. */
static uint32_t cpus_weighed(const struct core *c, const struct job *j)
{
	if (j->alloc && !job_is_pending(j))
		return j->alloc->total_cpus;
	if (j->wait && j->wait->cpus && j->wait->cpus_request == sched_request_there(c, j))
		return j->wait->cpus;
	return j->min_cpus ? mem_limit_cpus_asked(j) : 1;
}

static double factor_size(const struct core *c, const struct job *j)
{
	double cpus = (double)cluster_cpus(c), f;
	double nodes = (double)(c->sched->nodes ? c->sched->nodes : 1);
	uint32_t min_nodes = j->min_nodes ? j->min_nodes : 1;
	uint32_t min_cpus = cpus_weighed(c, j);

	if (c->conf->priorityflags & SMALL_RELATIVE_TO_TIME)
		return factor_size_in_time(c, j, min_nodes / nodes, min_cpus / cpus);
	if (c->conf->priorityfavorsmall)
		f = ((nodes - min_nodes) / nodes + (cpus - min_cpus) / cpus) / 2;
	else
		f = (min_nodes / nodes + min_cpus / cpus) / 2;
	return f < 0 ? 0 : f > 1 ? 1 : f;
}

#define NO_NORMAL_PART BIT(8)

static double factor_part(const struct core *c, const struct job *j)
{
	uint32_t max = 0;

	if (!j->part)
		return 0;
	if (c->conf->priorityflags & NO_NORMAL_PART)
		return j->part->priority_job_factor;
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i] && !c->part[i]->deleted &&
		    c->part[i]->priority_job_factor > max)
			max = c->part[i]->priority_job_factor;
	return max ? (double)j->part->priority_job_factor / max : 0;
}

#define NO_NORMAL_TRES BIT(10)

/* What the partition has of everything, until nodes change. */
static const uint64_t *part_tres(const struct core *c, const struct part *p)
{
	struct sched *s = c->sched;

	if (s->part_tres_gen != c->node_gen || s->part_tres_count != c->part_count) {
		arena_reset(&s->part_tres_mem);
		s->part_tres_gen = c->node_gen;
		s->part_tres_count = c->part_count;
		s->part_tres = arena_zalloc(&s->part_tres_mem, (c->part_count + 1) *
					    sizeof(*s->part_tres));
	}
	if (!s->part_tres[p->index]) {
		s->part_tres[p->index] = arena_zalloc(&s->part_tres_mem, c->tres_count *
						      sizeof(uint64_t));
		tres_of_nodes(c, p->nodes, p, s->part_tres[p->index]);
	}
	return s->part_tres[p->index];
}

/* What a job has or asks for, as a part of what its partition has. */
double sched_factor_tres(const struct core *c, const struct job *j, double *each, double *weight)
{
	const char *weights = c->conf->priorityweighttres;
	struct arena mem = { 0 };
	const uint64_t *has;
	uint64_t *want;
	double sum = 0;

	if (!weights || !j->part)
		return 0;
	has = part_tres(c, j->part);
	want = arena_zalloc(&mem, c->tres_count * sizeof(*want));
	tres_parse(c, job_str(j, !job_is_pending(j) && job_str(j, JS_TRES_ALLOC) ? JS_TRES_ALLOC : JS_TRES_REQ), 0, want);
	for (uint32_t t = 0; t < c->tres_count; t++) {
		double part = (double)want[t], w = want[t] || each ? tres_weight(c, weights, t) : 0;

		if (!(c->conf->priorityflags & NO_NORMAL_TRES))
			part = has[t] ? part / (double)has[t] : 0;
		sum += part * w;
		if (each) {
			each[t] = part * w;
			weight[t] = w;
		}
	}
	arena_fini(&mem);
	return sum;
}

#define NO_NORMAL_ASSOC BIT(7)
#define NO_NORMAL_QOS BIT(9)

static double factor_qos(const struct core *c, const struct job *j)
{
	const struct qos *q = qos_find(c, j->qos_id);

	if (!q || q->rec->priority == NO_VAL)
		return 0;
	return c->conf->priorityflags & NO_NORMAL_QOS ? q->rec->priority : q->norm_priority;
}

static double factor_assoc(const struct core *c, const struct job *j)
{
	const struct assoc *a = assoc_find(c, j->assoc_id);
	uint32_t most;

	if (!a || a->rec->priority == NO_VAL || a->rec->priority == INFINITE)
		return 0;
	if (c->conf->priorityflags & NO_NORMAL_ASSOC)
		return a->rec->priority;
	most = c->accounts->assoc_priority_most;
	return most ? (double)a->rec->priority / most : 0;
}

/* Without accounting there is no association, share or QOS to weigh: those
 * factors are 0. */
void sched_factors(const struct core *c, const struct job *j, struct sched_factors *out)
{
	const struct conf *f = c->conf;

	memset(out, 0, sizeof(*out));
	out->age = (double)f->priorityweightage * factor_age(c, j);
	out->size = (double)f->priorityweightjobsize * factor_size(c, j);
	out->part = (double)f->priorityweightpartition * factor_part(c, j);
	if (!c->accounts)
		return;
	out->fs = (double)f->priorityweightfairshare * share_factor(c, j);
	out->qos = (double)f->priorityweightqos * factor_qos(c, j);
	out->assoc = (double)f->priorityweightassoc * factor_assoc(c, j);
}

static uint32_t priority_multifactor(const struct core *c, const struct job *j)
{
	struct sched_factors f;
	double tres = sched_factor_tres(c, j, NULL, NULL);

	sched_factors(c, j, &f);
	/* in this order: fractions decide where sums are nearly whole */
	return priority_clip(f.age + f.assoc + f.fs + f.size + f.part + f.qos + tres +
			     (double)job_site(j) -
			     (double)job_nice(j));
}

bool sched_is_multifactor(const struct core *c)
{
	const char *type = c->conf->prioritytype;

	return type && strstr(type, "multifactor");
}

static uint32_t priority_best(const struct core *c, const struct job *j, struct part *const *part,
			      uint32_t parts)
{
	struct job there = *j;
	uint32_t most = 0;

	for (uint32_t i = 0; i < parts; i++) {
		uint32_t p;

		there.part = part[i];
		p = priority_multifactor(c, &there);
		most = p > most ? p : most;
	}
	return most ? most : priority_multifactor(c, j);
}

/* A job that names several partitions is shown as important as where it would be most so, whether
 * they would have it or not; its place in the queue is rank_in_list()'s. */
static uint32_t priority_most(const struct core *c, const struct job *j)
{
	struct part *part[JOB_PARTS_MAX];

	return priority_best(c, j, part, job_parts(c, j, part, JOB_PARTS_MAX));
}

uint32_t sched_priority(struct core *c, const struct job *j)
{
	if (!sched_is_multifactor(c))
		return priority_basic(c, j);
	return job_is_running(j) ? priority_multifactor(c, j) : priority_most(c, j);
}

uint32_t sched_priority_there(const struct core *c, const struct job *j)
{
	const char *list = job_str(j, JS_PARTITION);

	return list && strchr(list, ',') && j->priority && !j->direct_prio && sched_is_multifactor(c) ?
		priority_multifactor(c, j) : j->priority;
}

void sched_priority_seen(struct sched *s, const struct job *j)
{
	int64_t plain = (int64_t)j->priority + job_nice(j);

	if (j->priority > 1 && plain > 0 && plain <= PRIORITY_TOP && (!s->basic_last || plain < s->basic_last))
		s->basic_last = (uint32_t)plain;
}

#define CALCULATE_RUNNING BIT(4)

bool sched_priority_lives(const struct core *c, const struct job *j)
{
	return j->priority && (job_is_pending(j) || (c->conf->priorityflags & CALCULATE_RUNNING && !job_is_finished(j)));
}
