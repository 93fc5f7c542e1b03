/* SPDX-License-Identifier: Apache-2.0
 *
 * A large cluster of which only the controller's core exists, for measurements. */
#ifndef COMPAT_TESTS_BENCH_CLUSTER_H
#define COMPAT_TESTS_BENCH_CLUSTER_H

#include "compat-tests/bench/cpu_clock.h"
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/test/accounts.h"

#define ACCOUNTS "AccountingStorageType=accounting_storage/slurmdbd\n"

static struct world W;

[[maybe_unused]] static void begin(uint32_t nodes, const char *more)
{
	char *text = mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\n"
		"SelectType=select/cons_tres\nSelectTypeParameters=CR_Core_Memory\n"
		"MaxJobCount=2000000\nMaxArraySize=1000001\nMinJobAge=60\nGresTypes=gpu\n"
		"NodeName=n[1-%u] Sockets=2 CoresPerSocket=16 RealMemory=64000 Gres=gpu:4 Feature=a\n"
		"PartitionName=p Nodes=ALL Default=YES DefMemPerCPU=100 MaxTime=INFINITE\n%s",
		nodes, more);

	world_begin(&W, text);
	free(text);
	W.rowless = true;
	register_all(&W);
}

[[maybe_unused]] static void passes(void)
{
	struct core_event ev = { .kind = EV_SCHED };

	do {
		step(&W, &ev);
		ev.kind = EV_SCHED_SLICE;
	} while (W.c->stats.bf_active);
}

static void end_job(uint32_t id)
{
	struct job *j;

	batch_complete(&W, id, 0);
	while ((j = job_find(W.c, id)) && j->alloc && j->alloc->completing && bitset_next(j->alloc->completing, 0) != UINT32_MAX)
		epilog_complete(&W, id, W.c->node[bitset_next(j->alloc->completing, 0)]->name);
}

/* All that run now end; false: nobody did. */
static bool end_all(void)
{
	uint32_t n = 0, *id = mem_alloc((W.c->placer->holder_count + 1) * sizeof(*id));

	for (const struct holder *h = W.c->placer->holders; h; h = h->next)
		id[n++] = h->job->id;
	for (uint32_t i = 0; i < n; i++)
		end_job(id[i]);
	free(id);
	return n;
}

/* Until nobody waits, and all are forgotten. */
[[maybe_unused]] static void run_out(void)
{
	do {
		W.now++;
		passes();
	} while (end_all());
	tick(&W, 61);
	tick(&W, 61);           /* the first record of an array goes after the others */
	if (W.c->job_count)
		printf("# %u jobs are left\n", W.c->job_count);
}

[[maybe_unused]] static struct job_desc_msg *like(uint32_t i)
{
	struct job_desc_msg *d = desc(&W, true);

	d->user_id = d->group_id = 1000 + i % 40;
	d->min_cpus = d->num_tasks = 1 + i % 7;
	d->time_limit = 10 + i % 100;
	return d;
}

static void send(struct job_desc_msg *d)
{
	W.uid = d->user_id;
	if (!submit(&W, d) && W.c->job_count < 2)
		printf("# refused: %s\n", err_str((enum err)reply_rc(&W)));
}

[[maybe_unused]] static void reserve(const char *name, const char *nodes, int64_t start)
{
	world_reserve(&W, name, nodes, NULL, 0, start);
	if (reply_rc(&W) != -999 && W.c->next_resv_id < 2)
		printf("# refused: %s\n", err_str((enum err)reply_rc(&W)));
}

[[maybe_unused]] static void drain(const char *nodes)
{
	struct update_node_msg m;

	wire_init(&update_node_msg_desc, &m);
	m.node_names = nodes;
	m.node_state = NODE_STATE_DRAIN;
	m.reason = "fan";
	rpc_as(&W, 0, REQUEST_UPDATE_NODE, &m);
}

/* Users from uid 1000 on, each with these limits. */
static void people(uint32_t n, const char *grp_tres, uint32_t max_jobs, uint32_t max_jobs_accrue)
{
	struct slurmdb_assoc_rec *a = mem_zalloc((n + 2) * sizeof(*a));
	struct slurmdb_user_rec *u = mem_zalloc(n * sizeof(*u));
	struct accounts_lists all = { .user = u, .assoc = a, .users = n, .assocs = n + 2 };
	struct core_event ev = { .kind = EV_ACCOUNTS, .accounts = &all };
	struct slurmdb_qos_rec q[2];

	qos(&q[0], 1, "normal");
	qos(&q[1], 2, "high");
	all.qos = q;
	all.qoses = 2;
	assoc(&a[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&a[1], 2, 1, "all", NULL, NO_VAL);
	for (uint32_t i = 0; i < n; i++) {
		wire_init(&slurmdb_user_rec_desc, &u[i]);
		u[i].name = mem_printf("u%u", i);
		u[i].uid = 1000 + i;
		u[i].default_acct = "all";
		assoc(&a[i + 2], i + 3, 2, "all", u[i].name, u[i].uid);
		a[i + 2].grp_tres = grp_tres;
		a[i + 2].max_jobs = max_jobs;
		a[i + 2].max_jobs_accrue = max_jobs_accrue;
	}
	step(&W, &ev);
	for (uint32_t i = 0; i < n; i++)
		free((char *)(uintptr_t)u[i].name);
	free(u);
	free(a);
}

#endif
