/* SPDX-License-Identifier: Apache-2.0
 *
 * The cluster of requests.h under a policy that is drawn at random: two partitions, two QOS, reservations, and a crowd
 * of running jobs.  The same seed makes the same scene. */
#ifndef CORE_TEST_CROWD_H
#define CORE_TEST_CROWD_H

#define LEAF 2

#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/test/accounts.h"
#include "slurmctld/core/test/network.h"
#include "slurmctld/core/test/requests.h"

#define CROWD_MOST 30
#define ONE_OF(v) ((v)[rnd(sizeof(v) / sizeof *(v))])

static struct crowd {
	uint32_t id[CROWD_MOST], count;
	bool by_qos;            /* its QOS makes a job urgent, not its partition */
	bool reserved;          /* there are the reservations r1 and r2 */
	bool blocks;
	struct strbuf words;    /* for who reads a failure */
} crowd;

/* "urgent" may preempt "cheap". */
static void crowd_accounts(void)
{
	struct slurmdb_assoc_rec a[4];
	struct slurmdb_qos_rec q[2];
	struct accounts_lists all = { NULL, a, q, NULL, 0, 4, 2, 0, NULL, 0, NULL };
	struct bitset *below = bitset_new(3);

	assoc(&a[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&a[1], 2, 1, "root", "ann", 1000);
	assoc(&a[2], 3, 1, "chem", NULL, NO_VAL);
	assoc(&a[3], 4, 3, "chem", "ben", 1001);
	qos(&q[0], 1, "cheap");
	qos(&q[1], 2, "urgent");
	bitset_set(below, 1);
	q[1].preempt_bitstr = below;
	step(&W, &(struct core_event){ .kind = EV_ACCOUNTS, .accounts = &all });
	bitset_free(below);
}

static void crowd_reserve(const char *name, const char *nodes)
{
	static const char *const tres[] = { NULL, NULL, "cpu=4", "cpu=4,gres/gpu=2" };
	const char *some = ONE_OF(tres);
	uint64_t flags = chance(25) ? RESV_MAGNETIC : chance(15) ? RESV_FLEX : 0;

	world_reserve(&W, name, nodes, some, flags, W.now);
	strbuf_printf(&crowd.words, "#   reservation %s on %s %s%s\n", name, nodes, some ? some : "",
		      flags == RESV_MAGNETIC ? " magnetic" : flags ? " flex" : "");
}

/* mode: the PreemptMode, or NULL for no preemption. */
static void crowd_site(const char *mode)
{
	static const char *const select[] = { "CR_Core_Memory", "CR_Core_Memory", "CR_CPU_Memory", "CR_Socket_Memory", "CR_Core" };
	static const char *const rule[] = { "", "", "", "OverSubscribe=FORCE:1", "OverSubscribe=FORCE:2", "OverSubscribe=YES:3",
					    "OverSubscribe=EXCLUSIVE", "MaxCPUsPerNode=6", "MaxCPUsPerSocket=4", "ExclusiveUser=YES" };
	static const char *const more[] = { "", "", "", "MCSPlugin=mcs/account\nMCSParameters=enforced,select",
					    "MCSPlugin=mcs/account\nMCSParameters=enforced,ondemandselect", "PreemptParameters=youngest_first" };
	const char *keys = ONE_OF(more), *low = ONE_OF(rule), *high = ONE_OF(rule), *unit = ONE_OF(select);
	uint32_t special = chance(15);
	struct strbuf text = { 0 };

	crowd.by_qos = chance(50);
	strbuf_printf(&text, "%s\nSchedulerParameters=bf_allow_magnetic_slot\n"
		      "AccountingStorageType=accounting_storage/slurmdbd\nAccountingStorageTRES=gres/gpu\n"
		      "PartitionName=low Nodes=ALL DefMemPerCPU=200 %s\nPartitionName=high Nodes=ALL DefMemPerCPU=200 PriorityTier=%u %s",
		      unit, low, crowd.by_qos ? 1 : 2, high);
	if (mode)
		strbuf_printf(&text, "\nPreemptMode=%s\nPreemptType=preempt/%s", mode, crowd.by_qos ? "qos" : "partition_prio");
	strbuf_printf(&text, "\nNodeName=DEFAULT CoreSpecCount=%u\n%s", special, keys);
	strbuf_printf(&crowd.words, "#   %s; low: %s; high: %s; CoreSpecCount=%u %s\n", unit, low, high, special, strchr(keys, '\n') ? strchr(keys, '\n') + 1 : keys);
	begin(text.s, false, chance(30));
	strbuf_fini(&text);
	crowd_accounts();
	if (chance(20)) {
		crowd.blocks = chance(50);
		network(W.c, crowd.blocks ? CONF_TOPO_BLOCK : CONF_TOPO_TREE);
		strbuf_printf(&crowd.words, "#   pairs of nodes are %s\n", crowd.blocks ? "blocks" : "leaves");
	}
	crowd.reserved = chance(35);
	if (crowd.reserved) {
		crowd_reserve("r1", "n4");
		crowd_reserve("r2", "n6");
	}
}

static inline bool crowd_is_urgent(const struct job *j)
{
	return j->qos_id == 2;
}

static void crowd_wish(struct request *q)
{
	switch (rnd(16)) {
	case 0:
		strbuf_printf(&q->words, " -C %s", q->d.features = "f");
		break;
	case 1:
		strbuf_printf(&q->words, " --prefer=%s", q->d.prefer = "f");
		break;
	case 2:
		strbuf_printf(&q->words, " -w %s", q->d.req_nodes = "n5");
		break;
	case 3:
		strbuf_printf(&q->words, " --time-min=%u", q->d.time_min = 3);
		break;
	case 4:
		strbuf_printf(&q->words, " -p %s", q->d.partition = crowd.by_qos ? "low,high" : q->d.partition);
		break;
	case 5:
		q->d.overcommit = 1;
		strbuf_add(&q->words, " -O");
		break;
	case 6:
		q->d.shared = crowd.blocks ? JOB_SHARED_TOPO : q->d.shared;
		strbuf_add(&q->words, crowd.blocks ? " --exclusive=topo" : "");
		break;
	default:
		break;
	}
}

/* `words` gets the options of the request. */
static void crowd_draw(struct request *q, bool urgent, struct strbuf *words)
{
	static const char *const named[] = { "r1", "r2", "r1,r2" };

	for (draw(q); is_exempt(&q->d); draw(q))
		strbuf_fini(&q->words);
	q->d.time_limit = 5 + rnd(20);
	q->d.account = W.uid == 1000 ? "root" : "chem";
	q->d.qos = urgent ? "urgent" : "cheap";
	q->d.partition = (crowd.by_qos ? chance(20) : urgent) ? "high" : "low";
	strbuf_printf(&q->words, " -t%u -p %s -q %s --uid=%u", q->d.time_limit, q->d.partition, q->d.qos, W.uid);
	if (crowd.reserved && chance(40))
		strbuf_printf(&q->words, " --reservation=%s", q->d.reservation = ONE_OF(named));
	if (q->d.shared == NO_VAL16 && chance(40)) {
		q->d.shared = chance(75) ? JOB_SHARED_OK : chance(50) ? JOB_SHARED_USER : JOB_SHARED_MCS;
		strbuf_add(&q->words, q->d.shared == JOB_SHARED_OK ? " -s" : q->d.shared == JOB_SHARED_USER ? " --exclusive=user" : " --exclusive=mcs");
	}
	crowd_wish(q);
	strbuf_add(words, q->words.s);
	strbuf_fini(&q->words);
}

/* Submits a request that is drawn; NULL: it was refused. */
static struct job *crowd_submit(bool urgent, struct strbuf *words)
{
	struct request q;

	W.uid = 1000 + chance(25);
	crowd_draw(&q, urgent, words);
	return job_find(W.c, submit(&W, &q.d));
}

static struct job *crowd_submit_pair(struct job_desc_msg d[2])
{
	const struct submit_response_msg *m;

	d[1].script = NULL;
	rpc_as(&W, W.uid, REQUEST_SUBMIT_BATCH_HET_JOB, &(struct job_desc_list_msg){ .cnt = 2, .tmp_msg = d });
	m = reply(&W, RESPONSE_SUBMIT_BATCH_JOB);
	return m ? job_find(W.c, m->step_id.job_id) : NULL;
}

/* As crowd_submit(), but at times a job of two components. */
static inline struct job *crowd_submit_any(bool urgent, struct strbuf *words)
{
	struct job_desc_msg d[2];
	struct request q[2];

	if (!chance(25))
		return crowd_submit(urgent, words);
	for (uint32_t i = 0; i < 2; i++) {
		strbuf_add(words, i ? " : " : "");
		crowd_draw(&q[i], urgent, words);
		d[i] = q[i].d;
	}
	return crowd_submit_pair(d);
}

/* Fills the cluster with jobs that start without anybody's giving way. */
static inline void crowd_begin(uint32_t scene, const char *mode)
{
	seed = scene * 2654435761u;
	crowd = (struct crowd){ 0 };
	crowd_site(mode);
	for (uint32_t i = 0; i < CROWD_MOST; i++) {
		struct strbuf words = { 0 };
		const struct job *j = crowd_submit(chance(20), &words);
		uint32_t nodes = j ? would_get(j) : 0;

		if (nodes)
			sched(&W);
		if (j && j->alloc) {
			crowd.id[crowd.count++] = j->id;
			strbuf_printf(&crowd.words, "#   %u on %s: %s\n", j->id, nodes_of(nodes), words.s);
		} else if (j) {
			job_gone(j->id);
		}
		strbuf_fini(&words);
	}
	tick(&W, 0);
}

static inline void crowd_suspend(uint32_t id)
{
	struct suspend_msg m;

	wire_init(&suspend_msg_desc, &m);
	m.op = SUSPEND_JOB;
	m.step_id.job_id = id;
	rpc_as(&W, 0, REQUEST_SUSPEND, &m);
	strbuf_printf(&crowd.words, "#   %u is suspended\n", id);
}

/* The nodes of ended jobs become clean, and the scheduler does all that it can. */
static void passes(void)
{
	for (const struct job *k = W.c->job_first; k; k = k->next)
		clean(&W, k->id);
	for (int i = 0; i < 20 && (!i || core_wants_sched(W.c)); i++)
		sched(&W);
}

static void crowd_end(void)
{
	strbuf_fini(&crowd.words);
	W.conf->topos = NULL;
	W.conf->topo_count = 0;
	world_end(&W);
}

#endif
