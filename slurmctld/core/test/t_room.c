/* SPDX-License-Identifier: Apache-2.0
 *
 * A job that starts on the idle cluster also starts where just that room is left to it: by a limit, a reservation,
 * another component, or jobs that have to give way.  Requests and partitions are drawn at random.
 *
 *   t_room [SEED [JOBS]] */
#include "slurmctld/core/test/accounts.h"
#include "slurmctld/core/test/requests.h"
#include "wire/proto/alloc.h"

enum room { JOB_LIMIT, GROUP_LIMIT, USER_LIMIT, RESERVED, UNRESERVED, COMPONENT, PREEMPTED, ROOMS };

static const char *const room_name[ROOMS] = {
	"MaxTRESPerJob", "GrpTRES", "MaxTRESPerUser", "its reservation", "the reservation of others", "another component", "jobs that give way",
};
static uint32_t tried[ROOMS], lost[ROOMS], afterthoughts;

/* What a job has got. */
struct got {
	uint32_t set, cpus, gpus;
	uint64_t mem;
};

static struct slurmdb_assoc_rec A[2];
static struct slurmdb_qos_rec Q[2];
static const char *options;             /* of the partition */
static uint32_t kind;                   /* of the site, bit by bit: CR_CPU, weights, GPUs near cores */

static void accounts_tell(void)
{
	struct slurmdb_user_rec user;
	struct accounts_lists all = { &user, A, Q, NULL, 1, 2, 2, 0, NULL, 0, NULL };
	struct core_event ev = { .kind = EV_ACCOUNTS, .accounts = &all };

	wire_init(&slurmdb_user_rec_desc, &user);
	user.name = "ann";
	user.uid = W.uid;
	user.default_acct = "root";
	step(&W, &ev);
}

static void site(void)
{
	char *lines = mem_printf("CR_%s_Memory\nAccountingStorageType=accounting_storage/slurmdbd\nAccountingStorageEnforce=limits\n"
				 "AccountingStorageTRES=gres/gpu\nPreemptType=preempt/partition_prio\nPreemptMode=CANCEL\n"
				 "PartitionName=own Nodes=ALL PriorityTier=9 %s", kind & 1 ? "CPU" : "Core", options);

	begin(lines, kind & 2, kind & 4);
	assoc(&A[0], 1, 0, "root", NULL, NO_VAL);
	assoc(&A[1], 2, 1, "root", "ann", W.uid);
	qos(&Q[0], 1, "normal");
	qos(&Q[1], 2, "high");
	accounts_tell();
	free(lines);
}

static struct got got_by(uint32_t id)
{
	const struct job *j = job_find(W.c, id);
	struct got g = { 0 };

	for (uint32_t k = 0; j && job_is_running(j) && k < j->alloc->node_count; k++) {
		const struct job_share *s = &j->alloc->share[k];

		for (uint32_t t = 0; s->gres && t < W.c->gres_type_count; t++)
			g.gpus += (uint32_t)s->gres[t];
		g.set |= 1u << s->node;
		g.mem += s->mem_mb;
		g.cpus = j->alloc->total_cpus;
	}
	return g;
}

static uint32_t submit_copy(struct job_desc_msg d)
{
	uint32_t id = submit(&W, &d);

	sched(&W);
	return id;
}

/* With a second component that would start on the other nodes. */
static uint32_t submit_beside(const struct request *q, const struct got *g, struct strbuf *said)
{
	struct job_desc_msg both[2] = { q->d };
	struct job_desc_list_msg m = { .cnt = 2, .tmp_msg = both };
	const struct submit_response_msg *r;
	struct request other;
	uint32_t id;

	draw(&other);
	other.d.partition = "own";
	both[1] = other.d;
	other.d.exc_nodes = nodes_of(g->set);
	id = is_exempt(&other.d) ? 0 : submit_copy(other.d);
	strbuf_printf(said, " : %s (%s)", other.words.s, nodes_of(got_by(id).set ? got_by(id).set : 1));
	strbuf_fini(&other.words);
	if (!got_by(id).set)
		return NO_VAL;
	job_gone(id);
	both[1].script = NULL;
	rpc_as(&W, W.uid, REQUEST_SUBMIT_BATCH_HET_JOB, &m);
	r = reply(&W, RESPONSE_SUBMIT_BATCH_JOB);
	id = r ? r->step_id.job_id : 0;
	sched(&W);
	return id;
}

static uint32_t submit_above(const struct request *q)
{
	uint32_t id, going = 0;

	for (int i = 0; i < 12; i++) {
		struct request low;

		draw(&low);
		id = submit_copy(low.d);
		if (id && !got_by(id).set)
			job_gone(id);
		strbuf_fini(&low.words);
	}
	id = submit_copy(q->d);
	for (uint32_t each = 1; each < id; each++)
		going += job_find(W.c, each) && job_is_completing(job_find(W.c, each));
	for (uint32_t each = 1; each < id; each++)
		for (uint32_t i = 0; i < NODES; i++) {
			epilog_complete(&W, each, nodes_of(1u << i));
			sched(&W);
		}
	for (uint32_t each = 1; each < id; each++)
		going -= state_of(&W, each) == JOB_PREEMPTED;
	afterthoughts += going != 0;
	tick(&W, 1);
	sched(&W);
	return id;
}

/* The job's id; 0: it was refused; NO_VAL: that room cannot be made. */
static uint32_t submit_in(enum room room, const struct request *q, const struct got *g, struct strbuf *said)
{
	const uint32_t all = (1u << NODES) - 1;
	struct job_desc_msg d = q->d;
	char text[80];

	site();
	/* No limit on nodes: as in Slurm that leads the choice, and limits are held against what was chosen. */
	snprintf(text, sizeof text, "cpu=%u,gres/gpu=%u,mem=%llu", g->cpus, g->gpus, (unsigned long long)g->mem);
	strbuf_printf(said, " %s", text);
	A[1].max_tres_pj = room == JOB_LIMIT ? text : NULL;
	A[0].grp_tres = room == GROUP_LIMIT ? text : NULL;
	Q[0].max_tres_pu = room == USER_LIMIT ? text : NULL;
	accounts_tell();
	if (room == UNRESERVED && g->set == all)
		return NO_VAL;
	if (room == RESERVED || room == UNRESERVED)
		world_reserve(&W, "r", nodes_of(room == RESERVED ? g->set : all & ~g->set), NULL, 0, W.now);
	d.reservation = room == RESERVED ? "r" : NULL;
	return room == COMPONENT ? submit_beside(q, g, said) : room == PREEMPTED ? submit_above(q) : submit_copy(d);
}

static void try_rooms(const struct request *q, const struct got *g)
{
	for (enum room room = 0; room < ROOMS; room++) {
		struct strbuf said = { 0 };
		uint32_t id = submit_in(room, q, g, &said);

		tried[room] += id != NO_VAL;
		if (id != NO_VAL && !got_by(id).set && ++lost[room] < 4)
			printf("# %s: %s [%u %s] fits %s;%s: %s %d\n", room_name[room], q->words.s, kind, options, nodes_of(g->set), said.s,
			       id ? "waits with reason" : "error", id ? (int)job_find(W.c, id)->reason : reply_rc(&W));
		strbuf_fini(&said);
		world_end(&W);
	}
}

int main(int argc, char **argv)
{
	uint32_t jobs = argc > 2 ? (uint32_t)strtoul(argv[2], NULL, 10) : 1000;

	seed = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 1;
	while (jobs--) {
		struct request q;
		struct got g;

		options = part_options[rnd(PART_OPTIONS)];
		kind = rnd(8);
		site();
		draw(&q);
		q.d.partition = "own";
		q.d.time_limit = 30;
		g = got_by(submit_copy(q.d));
		world_end(&W);
		if (g.set && !is_exempt(&q.d))
			try_rooms(&q, &g);
		strbuf_fini(&q.words);
	}
	for (enum room room = 0; room < ROOMS; room++)
		ok(!lost[room], "%s: %u of %u jobs do not start", room_name[room], lost[room], tried[room]);
	ok(!afterthoughts, "%u jobs take more victims while the nodes of the first are cleaned", afterthoughts);
	return tap_done();
}
