/* SPDX-License-Identifier: Apache-2.0
 *
 * What must be true when a job of site.c starts: it has the nodes that it asked for, and neither its
 * partition nor a limit forbids them; and always: what limits count is what there is.  As in laws.c all is counted anew from the jobs. */
#include "conf/names.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/sim/vcluster.h"
#include "wire/proto/assoc.h"

static bool holds(const struct job *j)
{
	return j->alloc && !job_is_completing(j) && (job_is_running(j) || job_base(j) == JOB_SUSPENDED);
}

static bool selects(const struct vcluster *v, uint32_t flags)
{
	return v->w.c->conf->selecttypeparameters & flags;
}

/* ---- the job's own wishes ---------------------------------------------- */

/* "x", "x&y", "x|z" */
static bool has_features(const struct node *n, const char *wanted)
{
	bool first = n->features && strchr(n->features, wanted[0]);
	bool second = wanted[1] && n->features && strchr(n->features, wanted[2]);

	return wanted[1] == '&' ? first && second : first || second;
}

static uint32_t named_among(const struct core *c, const char *names, const struct job *j, uint32_t *named)
{
	struct bitset *set = bitset_new(c->node_count);
	uint32_t had = 0;

	if (names && *names)
		(void)nodes_parse(c, names, set, NULL);
	bitset_foreach(i, set)
		had += bitset_test(j->alloc->nodes, i);
	*named = bitset_count(set);
	bitset_free(set);
	return had;
}

static void check_share(struct vcluster *v, const struct job *j, const struct job_share *s)
{
	const struct node *n = v->w.c->node[s->node];
	const char *features = job_str(j, JS_FEATURES);
	uint64_t mem = j->pn_min_memory & MEM_PER_CPU ? (j->pn_min_memory & ~MEM_PER_CPU) * s->tasks * j->cpus_per_task :
		j->pn_min_memory;

	if (features && *features && !has_features(n, features))
		vcluster_fault(v, "job %u wants %s and starts on %s", j->id, features, n->name);
	if (n->state & NODE_STATE_DRAIN || !bitset_test(j->part->nodes, s->node))
		vcluster_fault(v, "job %u starts on %s, which is drained or not in %s", j->id, n->name, j->part->name);
	if (n->cpus < j->pn_min_cpus || s->cpus < (j->rare->overcommit == 1 ? 1u : s->tasks) * j->cpus_per_task)
		vcluster_fault(v, "job %u starts with %u CPUs of %s", j->id, s->cpus, n->name);
	if (selects(v, CR_MEMORY) && j->bitflags & JOB_MEM_SET && !job_str(j, JS_MEM_PER_TRES) && s->mem_mb < mem)
		vcluster_fault(v, "job %u starts with %llu MB of %s", j->id, (unsigned long long)s->mem_mb, n->name);
}

static void check_wishes(struct vcluster *v, const struct job *j)
{
	uint32_t nodes = j->alloc->node_count, named, cpus = 0;

	if (nodes < j->min_nodes || (j->max_nodes && nodes > j->max_nodes))
		vcluster_fault(v, "job %u wants %u-%u nodes and starts on %u", j->id, j->min_nodes, j->max_nodes, nodes);
	if (named_among(v->w.c, job_str(j, JS_REQ_NODES), j, &named) != named ||
	    named_among(v->w.c, job_str(j, JS_EXC_NODES), j, &named))
		vcluster_fault(v, "job %u starts against -w or -x", j->id);
	for (uint32_t i = 0; i < nodes; i++) {
		check_share(v, j, &j->alloc->share[i]);
		cpus += j->alloc->share[i].cpus;
	}
	if (cpus > j->alloc->total_cpus)
		vcluster_fault(v, "job %u has %u CPUs and is charged %u", j->id, cpus, j->alloc->total_cpus);
}

/* ---- beside other jobs ------------------------------------------------- */

/* Under OverSubscribe=FORCE an exclusive job has all cores and shares them, as in Slurm also with sharers of other partitions. */
static bool keeps_out(const struct job *a, const struct job *b)
{
	bool forced = a->part->max_share & SHARED_FORCE && (a->part->max_share & ~SHARED_FORCE) > 1 &&
		(a->part == b->part || b->alloc->shares);

	return (a->shared == JOB_SHARED_NONE && !forced) || (a->shared == JOB_SHARED_USER && a->uid != b->uid);
}

static bool same_core(const struct job *a, const struct job *b)
{
	for (uint32_t i = 0; i < a->alloc->node_count; i++) {
		const struct job_share *s = &a->alloc->share[i];
		uint32_t at = alloc_find(b->alloc, s->node);

		for (uint32_t k = 0; at != UINT32_MAX && k < s->cores; k++)
			if (bitset_test(a->alloc->cores, s->core_off + k) &&
			    bitset_test(b->alloc->cores, b->alloc->share[at].core_off + k))
				return true;
	}
	return false;
}

static void check_neighbours(struct vcluster *v, const struct job *j, uint32_t throttle)
{
	uint32_t tasks = 1;

	for (const struct job *o = v->w.c->job_first; o; o = o->next) {
		bool sibling = j->array_job_id && o->array_job_id == j->array_job_id;

		if (o == j || !holds(o))
			continue;
		tasks += sibling;
		/* who was suspended goes on wherever others have started meanwhile */
		if (!o->run->suspend_time && (keeps_out(j, o) || keeps_out(o, j)) && bitset_overlap(j->alloc->nodes, o->alloc->nodes))
			vcluster_fault(v, "job %u starts on a node of %u, and one of them is exclusive", j->id, o->id);
		if (job_base(o) == JOB_SUSPENDED && o->priority && o->run->suspend_time < j->start_time &&
		    v->w.c->conf->preemptmode & PREEMPT_MODE_SUSPEND && j->qos_id == o->qos_id && j->part == o->part &&
		    !j->alloc->shares && same_core(j, o))
			vcluster_fault(v, "job %u starts on a core of %u, which has only made room for another", j->id, o->id);
		if (!sibling && o->uid == j->uid && streq(job_str(j, JS_NAME), SITE_SINGLETON) &&
		    streq(job_str(o, JS_NAME), SITE_SINGLETON))
			vcluster_fault(v, "job %u starts beside %u, and both are singletons", j->id, o->id);
	}
	if (throttle && tasks > throttle)
		vcluster_fault(v, "job %u is task %u of an array that runs %u at a time", j->id, tasks, throttle);
}

static void check_partition(struct vcluster *v, const struct job *j)
{
	const struct part *p = j->part;

	if (p->state_up != PARTITION_UP || j->alloc->node_count > p->max_nodes ||
	    (j->time_limit_min > p->max_time_min && !(j->bitflags & JOB_LIFT_TIME)))
		vcluster_fault(v, "job %u starts against the state, MaxNodes or MaxTime of %s", j->id, p->name);
	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		uint32_t node = j->alloc->share[i].node, cpus = 0;

		for (const struct job *o = v->w.c->job_first; o; o = o->next) {
			/* An administrator may have resumed a job on the cores of another, which would count twice. */
			bool resumed = o->run->suspend_time >= j->start_time || (o != j && job_is_running(o) && o->alloc->shares_cores);
			uint32_t k = job_is_running(o) && o->part == p && !resumed ? alloc_find(o->alloc, node) : UINT32_MAX;

			if (k == UINT32_MAX)
				continue;
			/* As in stock, idle threads and the rest of a socket count only against later jobs. */
			cpus += o->start_time == j->start_time &&
				(o->rare->ntasks_per_core == 1 || o->rare->threads_per_core == 1 ||
				 selects(v, CR_SOCKET | CONF_SELECT_ONE_TASK_PER_CORE)) ?
				o->alloc->share[k].tasks * o->cpus_per_task : o->alloc->share[k].cpus;
		}
		if (cpus > p->max_cpus_per_node && !j->alloc->shares)
			vcluster_fault(v, "with job %u %s has %u CPUs of %s", j->id, p->name, cpus, v->w.c->node[node]->name);
	}
}

/* ---- limits ------------------------------------------------------------ */

enum counted { JOBS, CPUS, MEMORY, NODES, GPUS, LICENSES };

/* Whose jobs a limit counts together; 0 and NULL: any. */
struct bound {
	const char *name;
	uint32_t uid_from, uid_to, qos;
	const char *part;               /* the QOS of their partition */
	enum counted what;
	uint64_t most;
};

/* One that waits counts in all its partitions. */
static bool in_part_with(const struct core *c, const struct job *j, const char *qos)
{
	const char *names = job_is_pending(j) ? job_str(j, JS_PARTITION) : NULL;

	for (const struct part *p = j->part; p; p = part_next_named(c, &names))
		if (streq(p->qos, qos))
			return true;
	return false;
}

static bool counts(const struct core *c, const struct bound *b, const struct job *j)
{
	return j->uid >= SITE_UID + b->uid_from && j->uid <= SITE_UID + b->uid_to && (!b->qos || j->qos_id == b->qos) &&
	       (!b->part || in_part_with(c, j, b->part));
}

static uint64_t gpus_of(const struct core *c, const struct job_share *s)
{
	uint64_t n = 0;

	for (uint32_t t = 0; s->gres && t < c->gres_type_count; t++)
		n += streq(c->gres_name[t], "gpu") ? s->gres[t] : 0;
	return n;
}

/* How much of a resource the job holds.  Its nodes count only if they are not in `had` yet, and are added there. */
static uint64_t amount(const struct core *c, const struct job *j, enum counted what, struct bitset *had)
{
	const char *lic = licenses_taken(j) ? strstr(licenses_taken(j), "lic:") : NULL;
	uint64_t n = what == JOBS ? 1 : what == CPUS ? j->alloc->total_cpus :
		what == LICENSES && lic ? strtoull(lic + 4, NULL, 10) : 0;

	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		const struct job_share *s = &j->alloc->share[i];

		n += what == MEMORY ? s->mem_mb : what == GPUS ? gpus_of(c, s) :
			what == NODES && !bitset_test(had, s->node);
		bitset_set(had, s->node);
	}
	return n;
}

static void check_bound(struct vcluster *v, const struct job *j, const struct bound *b)
{
	struct bitset *had = bitset_new(v->w.c->node_count);
	uint64_t others = 0, own;

	for (const struct job *o = v->w.c->job_first; o; o = o->next)
		others += o != j && holds(o) && counts(v->w.c, b, o) ? amount(v->w.c, o, b->what, had) : 0;
	own = amount(v->w.c, j, b->what, had);
	if (own && others + own > b->most)
		vcluster_fault(v, "job %u starts with %llu beside %llu against %s=%llu", j->id, (unsigned long long)own,
			       (unsigned long long)others, b->name, (unsigned long long)b->most);
	bitset_free(had);
}

static void check_limits(struct vcluster *v, const struct job *j)
{
	static const struct bound all[] = {
		{ "GrpTRES cpu", 0, 1, 0, NULL, CPUS, 16 }, { "GrpTRES mem", 0, 1, 0, NULL, MEMORY, 9000 },
		{ "GrpTRES node", 0, 1, 0, NULL, NODES, 4 }, { "GrpTRES gpu", 0, 1, 0, NULL, GPUS, 5 },
		{ "GrpJobs", 0, 1, 0, NULL, JOBS, 6 }, { "GrpTRES lic", 2, 2, 0, NULL, LICENSES, 3 },
		{ "MaxJobs", 0, 0, 0, NULL, JOBS, 4 },
		{ "MaxTRESPerAccount cpu", 0, 1, 0, "part", CPUS, 6 }, { "MaxTRESPerAccount cpu", 2, 2, 0, "part", CPUS, 6 },
	};
	uint32_t who = j->uid - SITE_UID;
	uint64_t gpus = 0;

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++)
		if (counts(v->w.c, &all[i], j))
			check_bound(v, j, &all[i]);
	if (j->qos_id == 2) {
		check_bound(v, j, &(struct bound){ "MaxTRESPerUser cpu", who, who, 2, NULL, CPUS, 10 });
		check_bound(v, j, &(struct bound){ "MaxTRESPerUser gpu", who, who, 2, NULL, GPUS, 3 });
	}
	if (who == 2 && j->alloc->total_cpus > 8)
		vcluster_fault(v, "job %u starts with %u CPUs against MaxTRESPerJob", j->id, j->alloc->total_cpus);
	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		gpus += gpus_of(v->w.c, &j->alloc->share[i]);
	if (who == 2 && gpus / j->alloc->node_count > 2)        /* as in stock, of the mean */
		vcluster_fault(v, "job %u starts against MaxTRESPerNode", j->id);
}

/* ---- the books --------------------------------------------------------- */

/* Associations may move or go. */
static bool is_below(const struct core *c, const struct job *j, uint32_t account)
{
	const struct assoc *a = assoc_find(c, j->assoc_id);

	while (a && a->rec->id != account)
		a = a->parent;
	return a;
}

/* account: 0 for any. */
static void check_used(struct vcluster *v, const struct bound *b, uint32_t account, const struct used *u)
{
	struct bitset *had = bitset_new(v->w.c->node_count);
	uint64_t jobs = 0, submitted = 0, cpus = 0, nodes = 0;

	for (const struct job *j = v->w.c->job_first; j; j = j->next) {
		struct job first = *j;
		bool lingers = job_is_finished(j) && j->charge;

		if (lingers && (!job_is_completing(j) || v->w.c->now > j->time_last_active + 2))
			vcluster_fault(v, "job %u has ended, and still counts against limits", j->id);
		if ((job_is_finished(j) && !lingers) || (account && !is_below(v->w.c, j, account)))
			continue;
		if (job_str(j, JS_QOS_LIST) && qos_find(v->w.c, 2))     /* "high,normal" is submitted to high, wherever it is now */
			first.qos_id = 2;
		if (!lingers && counts(v->w.c, b, &first))
			submitted += j->array ? bitset_count(j->array->pending) : 1;
		if (!(holds(j) || lingers) || !counts(v->w.c, b, j))
			continue;
		jobs++;
		nodes += amount(v->w.c, j, NODES, had);
		cpus += amount(v->w.c, j, CPUS, had);
	}
	if (jobs != u->jobs || submitted != u->submitted || cpus != (u->tres ? u->tres[TRES_CPU] : 0) ||
	    nodes != (u->tres ? u->tres[TRES_NODE] : 0))
		vcluster_fault(v, "%s counts %u of %u jobs as running, and has %llu of %llu with %llu CPUs on %llu nodes", b->name,
			       u->jobs, u->submitted, (unsigned long long)jobs, (unsigned long long)submitted,
			       (unsigned long long)cpus, (unsigned long long)nodes);
	bitset_free(had);
}

static void check_array(struct vcluster *v, const struct job *head)
{
	uint32_t running = 0;

	for (const struct job *t = job_array_first(v->w.c, head->array_job_id); t; t = job_array_next(t))
		running += holds(t) || t->keeps_turn;
	if (running != head->ties->tasks_running)
		vcluster_fault(v, "array %u counts %u tasks as running, and has %u", head->id, head->ties->tasks_running, running);
}

void site_check_books(struct vcluster *v)
{
	const struct core *c = v->w.c;

	check_used(v, &(struct bound){ .name = "account phys", .uid_to = 2 }, 2, &assoc_find(c, 2)->used);
	if (qos_find(c, 2))
		check_used(v, &(struct bound){ .name = "QOS high", .uid_to = 2, .qos = 2 }, 0, &qos_find(c, 2)->used);
	if (qos_find(c, 3))
		check_used(v, &(struct bound){ .name = "QOS part", .uid_to = 2, .part = "part" }, 0, &qos_find(c, 3)->used);
	for (const struct job *j = c->job_first; j; j = j->next)
		if (j->array && job_is_pending(j))
			check_array(v, j);
}

void site_check_start(struct vcluster *v, const struct job *j, const struct vwish *w)
{
	if (j->run->suspend_time)       /* it was suspended before it was seen to run */
		return;
	check_wishes(v, j);
	check_neighbours(v, j, w->throttle);
	check_partition(v, j);
	if (v->limited)
		check_limits(v, j);
}
