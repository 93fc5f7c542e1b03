/* SPDX-License-Identifier: Apache-2.0
 *
 * Metrics: each endpoint counts once over jobs or nodes and prints the rows of
 * metrics.def.  The cost of an answer is one walk over the records. */
#include "slurmctld/http/metrics.h"

#include <stdlib.h>
#include <string.h>

#include "slurmctld/agent/use.h"
#include "slurmctld/core/sched/foresee.h"
#include "slurmctld/core/state/remark.h"
#include "slurmctld/engine/replicate.h"
#include "slurmctld/net/user_names.h"
#include "slurmctld/show/fill.h"
#include "slurmctld/stats/stats.h"
#include "wire/base/typed.h"
#include "wire/proto/misc.h"

/* ---- what the rows of metrics.def call ---------------------------------- */

static uint64_t job_memory(const struct job *j)
{
	uint64_t mb = 0;

	for (uint32_t i = 0; j->alloc && i < j->alloc->node_count; i++)
		mb += j->alloc->share[i].mem_mb;
	return mb;
}

static uint64_t node_gpus(const struct core *c, const struct node *n, bool used)
{
	uint64_t sum = 0;

	for (uint32_t t = 0; n->gres && t < c->gres_type_count; t++)
		if (streq(c->gres_name[t], "gpu"))
			sum += used ? n->gres[t].used : n->gres[t].total;
	return sum;
}

/* ---- printing ----------------------------------------------------------- */

static void metrics_head(struct strbuf *out, const char *prefix, const char *name,
			 const char *help)
{
	strbuf_printf(out, "# HELP slurm_%s%s %s\n# TYPE slurm_%s%s gauge\n", prefix, name, help,
		      prefix, name);
}

/* label NULL: the number stands for all. */
static void metrics_value(struct strbuf *out, const char *prefix, const char *name,
			  const char *label, const char *which, uint64_t value)
{
	strbuf_printf(out, "slurm_%s%s", prefix, name);
	if (label) {
		strbuf_printf(out, "{%s=\"", label);
		for (const char *p = which; *p; p++) {
			if (*p == '"' || *p == '\\')
				strbuf_addc(out, '\\');
			if (*p == '\n')
				strbuf_add(out, "\\n");
			else
				strbuf_addc(out, *p);
		}
		strbuf_add(out, "\"}");
	}
	strbuf_printf(out, " %llu\n", (unsigned long long)value);
}

static void metrics_one(struct strbuf *out, const char *name, const char *help, uint64_t value)
{
	metrics_head(out, "", name, help);
	metrics_value(out, "", name, NULL, NULL, value);
}

/* ---- jobs --------------------------------------------------------------- */

struct metric_row {
	const char *name, *help;
};
static const struct metric_row job_rows[] = {
#define JOB(name, help, value) { #name, help },
#include "slurmctld/http/metrics.def"
};
#define JOB_ROWS (sizeof job_rows / sizeof *job_rows)

/* Sums over one group of jobs: all, a partition's, a user's or an account's. */
struct job_sums {
	const char *name;               /* of an account; borrowed */
	uint32_t uid;
	uint64_t row[JOB_ROWS];
	struct bitset *nodes;           /* with a job of the group */
	/* of jobs that wait in a partition: the most nodes that one asks for */
	uint64_t max_nodes, min_nodes, max_nodes_nohold, min_nodes_nohold, node_limit;
};

static void job_sums_wait(struct job_sums *s, const struct job *j)
{
	uint64_t min = j->min_nodes == NO_VAL ? 0 : j->min_nodes;
	uint64_t max = j->max_nodes == NO_VAL || j->max_nodes < min ? min : j->max_nodes;
	bool held = j->reason == WAIT_HELD || j->reason == WAIT_HELD_USER;

	s->node_limit += j->reason == WAIT_PART_NODE_LIMIT;
	if (max > s->max_nodes)
		s->max_nodes = max;
	if (min > s->min_nodes)
		s->min_nodes = min;
	if (!held && max > s->max_nodes_nohold)
		s->max_nodes_nohold = max;
	if (!held && min > s->min_nodes_nohold)
		s->min_nodes_nohold = min;
}

static void job_sums_add(const struct core *c, struct job_sums *s, const struct job *j)
{
	uint64_t n = job_tasks(j);
	bool on = job_is_running(j) || job_base(j) == JOB_SUSPENDED;
	size_t i = 0;

#define JOB(name, help, value) s->row[i++] += (uint64_t)(value);
#include "slurmctld/http/metrics.def"
	if (job_is_pending(j))
		job_sums_wait(s, j);
	if (!on || !j->alloc)
		return;
	if (!s->nodes) {
		s->nodes = mem_zalloc(bitset_sizeof(c->node_count));
		bitset_init(s->nodes, c->node_count);
	}
	for (uint32_t k = 0; k < j->alloc->node_count; k++)
		bitset_set(s->nodes, j->alloc->share[k].node);
}

/* The number of row r; nodes count once, however many jobs they have. */
static uint64_t job_sums_row(const struct job_sums *s, size_t r)
{
	if (streq(job_rows[r].name, "_nodes_alloc"))
		return s->nodes ? bitset_count(s->nodes) : 0;
	return s->row[r];
}

static void job_sums_free(struct job_sums *s, size_t n)
{
	for (size_t i = 0; i < n; i++)
		free(s[i].nodes);
	free(s);
}

void metrics_jobs(struct ctld *c, struct strbuf *out)
{
	struct job_sums *s = mem_zalloc(sizeof *s);

	for (const struct job *j = c->core->job_first; j; j = j->next)
		job_sums_add(c->core, s, j);
	for (size_t r = 0; r < JOB_ROWS; r++) {
		metrics_head(out, "jobs", job_rows[r].name, job_rows[r].help);
		metrics_value(out, "jobs", job_rows[r].name, NULL, NULL, job_sums_row(s, r));
	}
	job_sums_free(s, 1);
}

/* ---- users and accounts ------------------------------------------------- */

/* Groups found by a key, in the order in which their first job came. */
struct job_groups {
	struct job_sums *v;
	uint32_t *slot, slots, count;   /* open addressing; slot holds place + 1 */
};

static uint32_t metrics_hash(uint32_t uid, const char *name)
{
	uint32_t h = uid * 2654435761u;

	for (; name && *name; name++)
		h = (h ^ (uint8_t)*name) * 16777619u;
	return h;
}

static void job_groups_grow(struct job_groups *g)
{
	g->slots = g->slots ? g->slots * 2 : 64;
	free(g->slot);
	g->slot = mem_zalloc(g->slots * sizeof *g->slot);
	g->v = mem_realloc(g->v, g->slots / 2 * sizeof *g->v);
	for (uint32_t k = 0; k < g->count; k++) {
		uint32_t i = metrics_hash(g->v[k].uid, g->v[k].name) & (g->slots - 1);

		while (g->slot[i])
			i = (i + 1) & (g->slots - 1);
		g->slot[i] = k + 1;
	}
}

static struct job_sums *job_groups_find(struct job_groups *g, uint32_t uid, const char *name)
{
	uint32_t i;

	if (g->count + 1 >= g->slots / 2)
		job_groups_grow(g);
	for (i = metrics_hash(uid,
			      name) & (g->slots - 1); g->slot[i]; i = (i + 1) & (g->slots - 1)) {
		struct job_sums *s = &g->v[g->slot[i] - 1];

		if (s->uid == uid && streq(s->name, name))
			return s;
	}
	g->slot[i] = ++g->count;
	g->v[g->count - 1] = (struct job_sums){ .uid = uid, .name = name };
	return &g->v[g->count - 1];
}

static void job_groups_print(struct job_groups *g, struct strbuf *out, const char *prefix,
			     const char *label)
{
	for (size_t r = 0; r < JOB_ROWS; r++) {
		metrics_head(out, prefix, job_rows[r].name, job_rows[r].help);
		for (uint32_t i = 0; i < g->count; i++) {
			char user[256];

			if (!g->v[i].name)
				uname_of(g->v[i].uid, user, sizeof user);
			if (!g->v[i].name && !user[0])
				snprintf(user, sizeof user, "%u", g->v[i].uid);
			metrics_value(out, prefix, job_rows[r].name, label,
				      g->v[i].name ? g->v[i].name : user, job_sums_row(&g->v[i],
										       r));
		}
	}
	job_sums_free(g->v, g->count);
	free(g->slot);
}

/* Where nobody checks accounts, users choose their names: they may neither break nor blow up what
 * Prometheus reads. */
#define ACCOUNTS_MAX 1000
#define ACCOUNT_MAX  64

static struct job_sums *account_sums(struct job_groups *g, const char *name, struct arena *mem)
{
	char label[ACCOUNT_MAX];

	if (g->count >= ACCOUNTS_MAX)
		return job_groups_find(g, 0, "(others)");
	if (typed_utf8(name, label, sizeof label) != strlen(name) || strcmp(name, label) != 0)
		name = arena_strdup(mem, label);
	return job_groups_find(g, 0, name);
}

void metrics_users(struct ctld *c, struct strbuf *out)
{
	struct job_groups users = { 0 }, accounts = { 0 };
	struct arena mem = { 0 };

	for (const struct job *j = c->core->job_first; j; j = j->next) {
		const char *account = job_str(j, JS_ACCOUNT);

		job_sums_add(c->core, job_groups_find(&users, j->uid, NULL), j);
		if (account)
			job_sums_add(c->core, account_sums(&accounts, account, &mem), j);
	}
	job_groups_print(&users, out, "user_jobs", "username");
	job_groups_print(&accounts, out, "account_jobs", "account");
	arena_fini(&mem);
}

/* ---- nodes -------------------------------------------------------------- */

static const struct metric_row node_rows[] = {
#define NODE_STATE(name, part_name, help, value) { #name, help },
#include "slurmctld/http/metrics.def"
}, part_node_rows[] = {
#define NODE_STATE(name, part_name, help, value) { "nodes" #part_name, help },
#include "slurmctld/http/metrics.def"
};
#define NODE_ROWS (sizeof node_rows / sizeof *node_rows)

static void node_sums_add(uint64_t *row, const struct node *n)
{
	uint32_t b = n->state & NODE_STATE_BASE;
	bool busy = b == NODE_STATE_ALLOCATED || b == NODE_STATE_MIXED;
	size_t i = 0;

#define NODE_STATE(name, part_name, help, value) row[i++] += !!(value);
#include "slurmctld/http/metrics.def"
}

void metrics_nodes(struct ctld *ctld, struct strbuf *out)
{
	const struct core *c = ctld->core;
	uint64_t row[NODE_ROWS] = { 0 }, all = 0;

#define NODE(metric, help, number) \
	metrics_head(out, "node_", #metric, help); \
	for (uint32_t i = 0; i < c->node_count; i++) { \
		const struct node *n = c->node[i]; \
		if (n) \
			metrics_value(out, "node_", #metric, "node", n->name, (uint64_t)(number)); \
	}
#include "slurmctld/http/metrics.def"
	for (uint32_t i = 0; i < c->node_count; i++)
		if (c->node[i]) {
			node_sums_add(row, c->node[i]);
			all++;
		}
	metrics_one(out, "nodes", "Nodes known to slurmctld", all);
	for (size_t r = 0; r < NODE_ROWS; r++) {
		metrics_head(out, "nodes", node_rows[r].name, node_rows[r].help);
		metrics_value(out, "nodes", node_rows[r].name, NULL, NULL, row[r]);
	}
}

/* ---- partitions --------------------------------------------------------- */

struct part_sums {
	const struct part *part;
	struct job_sums jobs;
	uint64_t node_row[NODE_ROWS], cpus_effective, cpus_idle, cpus_alloc, gpus, mem_alloc,
		 mem_effective, mem_free, mem;
};

static void part_sums_nodes(const struct core *c, struct part_sums *s)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		const struct node *n = c->node[i];

		if (!n || !bitset_test(s->part->nodes, i))
			continue;
		node_sums_add(s->node_row, n);
		s->cpus_effective += core_spec_cpus_left(n);
		s->cpus_alloc += node_cpus_held(n);
		s->cpus_idle += core_spec_cpus_left(n) - node_cpus_held(n);
		s->gpus += node_gpus(c, n, false);
		s->mem_alloc += n->mem_alloc_mb;
		s->mem += n->real_memory_mb;
		s->mem_effective += n->real_memory_mb -
			(n->mem_spec_limit_mb < n->real_memory_mb ? n->mem_spec_limit_mb : 0);
		s->mem_free += n->free_mem_mb == NO_VAL64 ? 0 : n->free_mem_mb;
	}
}

static void part_rows(struct strbuf *out, const struct part_sums *s, uint32_t n, const char *name,
		      const char *help, size_t offset)
{
	metrics_head(out, "partition_", name, help);
	for (uint32_t i = 0; i < n; i++)
		metrics_value(out, "partition_", name, "partition", s[i].part->name,
			      *(const uint64_t *)((const char *)&s[i] + offset));
}

static const struct {
	const char *name, *help;
	size_t offset;
} part_numbers[] = {
	{ "jobs_max_job_nodes", "Most nodes that a waiting job would take",
	  offsetof(struct part_sums, jobs.max_nodes) },
	{ "jobs_max_job_nodes_nohold", "The same among jobs that are not held",
	  offsetof(struct part_sums, jobs.max_nodes_nohold) },
	{ "jobs_min_job_nodes", "Most nodes that a waiting job cannot do without",
	  offsetof(struct part_sums, jobs.min_nodes) },
	{ "jobs_min_job_nodes_nohold", "The same among jobs that are not held",
	  offsetof(struct part_sums, jobs.min_nodes_nohold) },
	{ "jobs_wait_part_node_limit", "Jobs that wait for the partition's limit of nodes",
	  offsetof(struct part_sums, jobs.node_limit) },
	{ "nodes_cpus_efctv", "CPUs that jobs may have",
	  offsetof(struct part_sums, cpus_effective) },
	{ "nodes_cpus_idle", "CPUs free for jobs", offsetof(struct part_sums, cpus_idle) },
	{ "nodes_cpus_alloc", "CPUs given to jobs", offsetof(struct part_sums, cpus_alloc) },
	{ "nodes_mem_alloc", "Memory given to jobs, in MB",
	  offsetof(struct part_sums, mem_alloc) },
	{ "nodes_mem_avail", "Memory that jobs may have, in MB",
	  offsetof(struct part_sums, mem_effective) },
	{ "nodes_mem_free", "Memory that the nodes' systems have free, in MB",
	  offsetof(struct part_sums, mem_free) },
	{ "nodes_mem_tot", "Memory of the nodes, in MB", offsetof(struct part_sums, mem) },
	{ "gpus", "GPUs of the partition", offsetof(struct part_sums, gpus) },
};

void metrics_partitions(struct ctld *ctld, struct strbuf *out)
{
	const struct core *c = ctld->core;
	struct part_sums *s = mem_zalloc((c->part_count + 1) * sizeof *s);
	uint32_t n = 0, *at = mem_zalloc((c->part_count + 1) * sizeof *at);

	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i] && !c->part[i]->deleted) {
			at[i] = n + 1;
			s[n++].part = c->part[i];
		}
	for (const struct job *j = c->job_first; j; j = j->next)
		if (j->part && at[j->part->index])
			job_sums_add(c, &s[at[j->part->index] - 1].jobs, j);
	for (uint32_t i = 0; i < n; i++)
		part_sums_nodes(c, &s[i]);
	metrics_one(out, "partitions", "Partitions of the cluster", n);
	for (size_t r = 0; r < JOB_ROWS; r++) {
		metrics_head(out, "partition_jobs", job_rows[r].name, job_rows[r].help);
		for (uint32_t i = 0; i < n; i++)
			metrics_value(out, "partition_jobs", job_rows[r].name, "partition",
				      s[i].part->name, job_sums_row(&s[i].jobs, r));
	}
	for (size_t r = 0; r < NODE_ROWS; r++)
		part_rows(out, s, n, part_node_rows[r].name, part_node_rows[r].help,
			  offsetof(struct part_sums, node_row) + r * sizeof(uint64_t));
	for (size_t r = 0; r < sizeof part_numbers / sizeof *part_numbers; r++)
		part_rows(out, s, n, part_numbers[r].name, part_numbers[r].help,
			  part_numbers[r].offset);
	metrics_head(out, "partition_", "cpus", "CPUs of the partition");
	for (uint32_t i = 0; i < n; i++)
		metrics_value(out, "partition_", "cpus", "partition", s[i].part->name,
			      s[i].part->all_cpus);
	metrics_head(out, "partition_", "nodes", "Nodes of the partition");
	for (uint32_t i = 0; i < n; i++)
		metrics_value(out, "partition_", "nodes", "partition", s[i].part->name,
			      s[i].part->total_nodes);
	for (uint32_t i = 0; i < n; i++)
		free(s[i].jobs.nodes);
	free(s);
	free(at);
}

/* ---- the scheduler ------------------------------------------------------ */

#define MEAN(sum, count) ((count) ? (sum) / (count) : 0)
#define EXIT(array, i) ((array) && (i) < array##_count ? (array)[i] : 0)

void metrics_scheduler(struct ctld *c, struct strbuf *out)
{
	struct stats_response_msg answer, *m = &answer;
	struct arena mem = { 0 };

	wire_init(&stats_response_msg_desc, m);
	fill_stats(c, m, &mem);
#define SCHED(name, help, value) metrics_one(out, #name, help, (uint64_t)(value));
#include "slurmctld/http/metrics.def"
	arena_fini(&mem);
}

void metrics_times(struct ctld *c, struct strbuf *out)
{
	struct forecast_score s = sched_forecast_score(c->core);

	stats_times_print(c->stats, c->core, out);
	if (!foresee_wanted(c->core))
		return;
	strbuf_printf(out, "# HELP sluice_starts_foreseen_total Jobs that started after they were told "
		      "when\n# TYPE sluice_starts_foreseen_total counter\n"
		      "sluice_starts_foreseen_total %llu\n"
		      "# HELP sluice_starts_in_range_total Those that did so between the times they were "
		      "told\n# TYPE sluice_starts_in_range_total counter\n"
		      "sluice_starts_in_range_total %llu\n",
		      (unsigned long long)s.told, (unsigned long long)s.right);
}

/* ---- several controllers --------------------------------------------------- */

struct copy_state {
	const char *host;
	bool leads, lives;
	uint64_t applied, durable, last;
	uint64_t term, forwarded, bytes, quota;
	uint32_t members, away;
};

/* A controller that has the state for itself is the only copy, and never behind. */
static struct copy_state copy_look(const struct ctld *c, uint32_t i)
{
	const struct replicate *r = c->replicate;
	struct copy_state s = { .host = c->conf->control_hosts[c->index], .leads = true, .lives = true };

	if (!r)
		return s;
	s.host = r->hosts[i];
	s.leads = streq(s.host, r->host);
	s.last = atomic_load(&r->last);
	s.term = r->term.count;
	s.forwarded = atomic_load(&r->seen->forwarded);
	s.bytes = atomic_load(&r->seen->engine_bytes);
	s.quota = atomic_load(&r->seen->engine_quota);
	s.members = atomic_load(&r->seen->engine_members);
	s.away = atomic_load(&r->seen->engine_away);
	s.lives = s.leads || atomic_load(&r->seen->host[i].lives);
	s.applied = s.leads ? s.last : atomic_load(&r->seen->host[i].applied);
	s.durable = atomic_load(&r->seen->host[i].durable);
	return s;
}

static void sluice_head(struct strbuf *out, const char *name, const char *type, const char *help)
{
	strbuf_printf(out, "# HELP sluice_%s %s\n# TYPE sluice_%s %s\n", name, help, name, type);
}

void metrics_copies(struct ctld *c, struct strbuf *out)
{
	uint32_t count = c->replicate ? c->replicate->host_count : 1;
	struct copy_state *v = mem_zalloc(count * sizeof *v), *s = v;
	uint64_t living = 0;

	for (uint32_t i = 0; i < count; i++) {
		v[i] = copy_look(c, i);
		living += v[i].lives;
	}
#define COPY(name, help, value) \
	sluice_head(out, #name, "gauge", help); \
	for (s = v; s < v + count; s++) \
		strbuf_printf(out, "sluice_" #name "{host=\"%s\"} %llu\n", s->host, \
			      (unsigned long long)(value));
#define COPIES(name, type, help, value) \
	s = v; \
	sluice_head(out, #name, #type, help); \
	strbuf_printf(out, "sluice_" #name " %llu\n", (unsigned long long)(value));
#include "slurmctld/http/metrics.def"
	free(v);
}
