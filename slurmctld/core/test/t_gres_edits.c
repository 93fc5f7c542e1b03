/* SPDX-License-Identifier: Apache-2.0
 *
 * Gres= of a node is edited while jobs run, and the node hears of it sooner or later.  Whatever the order, a job
 * gets devices that exist, of its type, that no other job has; and in the end all are given out again.
 *
 *   t_gres_edits [FIRST [RUNS]] */
#include "slurmctld/core/test/devices.h"

#define FILES (CONF_GRES_FILE | CONF_GRES_TYPE)
#define JOBS 12

/* A line of slurm.conf, and what a node with that line tells: device k is the file file[k]. */
static const struct line {
	const char *gres;
	struct record told[4];
	uint32_t records;
	const char *file, *type;
} lines[] = {
	{ "gpu:4", { { "gpu", NULL, 4, NULL, CONF_GRES_FILE } }, 1, "0123", "    " },
	{ "gpu:2", { { "gpu", NULL, 2, NULL, CONF_GRES_FILE } }, 1, "01", "  " },
	{ "gpu:a:4", { { "gpu", "a", 4, NULL, FILES } }, 1, "0123", "aaaa" },
	{ "gpu:b:4", { { "gpu", "b", 4, NULL, FILES } }, 1, "0123", "bbbb" },
	{ "gpu:a:3", { { "gpu", "a", 3, NULL, FILES } }, 1, "023", "aaa" },
	{ "gpu:a:2,gpu:b:2", { { "gpu", "a", 2, NULL, FILES }, { "gpu", "b", 2, NULL, FILES } }, 2, "0123", "aabb" },
	{ "gpu:a:3,gpu:b:1", { { "gpu", "a", 3, NULL, FILES }, { "gpu", "b", 1, NULL, FILES } }, 2, "0123", "aaab" },
	{ "gpu:2,shard:4", { { "shard", NULL, 2, NULL, CONF_GRES_FILE | CONF_GRES_SHARED }, { "gpu", NULL, 1, NULL, CONF_GRES_FILE },
			     { "shard", NULL, 2, NULL, CONF_GRES_FILE | CONF_GRES_SHARED }, { "gpu", NULL, 1, NULL, CONF_GRES_FILE } },
	  4, "01", "  " },
	{ "gpu:b:2,gpu:a:2", { { "gpu", "b", 2, NULL, FILES }, { "gpu", "a", 2, NULL, FILES } }, 2, "2301", "bbaa" },
};
enum { BARE, TWO, ALL_A, ALL_B, THREE, HALVES, UNEVEN, SHARDS, SWAPPED };
#define DRAWN SWAPPED           /* from a line without both types the controller cannot see that swap */

static struct world W;
static const struct line *here, *there;         /* at the controller, and on the node */
static const char *site = "";
static uint32_t seed;
static char fault[200];
static struct held {
	uint32_t id, files;     /* files: 0 until it has started */
	const char *asked;
} job[JOBS];

static uint32_t rnd(uint32_t n)
{
	seed = seed * 1664525u + 1013904223u;
	return (seed >> 8) % n;
}

static char *conf_of(const struct line *l)
{
	return mem_printf("ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\nSlurmdTimeout=0\n"
			  "SelectTypeParameters=CR_Core\nBatchStartTimeout=9000\nGresTypes=gpu,shard\n%sNodeName=g CPUs=16 Gres=%s\n"
			  "NodeName=never CPUs=16 Gres=gpu:a:4,gpu:b:4,shard:8 State=DOWN\nPartitionName=p Nodes=ALL Default=YES\n",
			  site, l->gres);
}

static void node_tells(void)
{
	register_with(&W, "g", there->told, there->records);
}

static void begin(uint32_t line)
{
	char *text = conf_of(here = there = &lines[line]);

	world_begin(&W, text);
	free(text);
	memset(job, 0, sizeof job);
	*fault = '\0';
	node_tells();
}

static void edit(uint32_t line, bool restart)
{
	world_edit(&W, conf_of(here = &lines[line]), restart);
}

/* The job has just started: which files do its numbers stand for on the node? */
static void launched(struct held *h, const struct job_share *s)
{
	const char *type = strstr(h->asked, ":a:") ? "a " : strstr(h->asked, ":b:") ? "b " : "ab ";
	bool part = strstr(h->asked, "shard");
	uint64_t devs = 0;

	for (uint32_t t = 0; t < W.c->gres_type_count; t++)
		devs |= s->devs[t];
	if (bits_count(devs) != (part ? 1 : (uint32_t)atoi(strrchr(h->asked, ':') + 1)) || devs >> strlen(there->file))
		snprintf(fault, sizeof fault, "%s has the devices %llx of %s", h->asked, (unsigned long long)devs, there->gres);
	h->files = 1u << 31;
	for (uint32_t k = 0; there->file[k]; k++) {
		h->files |= (uint32_t)(devs >> k & 1) << (there->file[k] - '0');
		if (devs >> k & 1 && !strchr(type, there->type[k]))
			snprintf(fault, sizeof fault, "%s has device %u of %s", h->asked, k, there->gres);
	}
	for (const struct held *o = job; o < job + JOBS; o++)
		if (o != h && o->id && o->files & h->files & 15 && !(part && strstr(o->asked, "shard")))
			snprintf(fault, sizeof fault, "%s and %s have the same file under %s", h->asked, o->asked, there->gres);
}

static void pass(void)
{
	sched(&W);
	for (struct held *h = job; h < job + JOBS; h++) {
		const struct job *j = h->id ? job_find(W.c, h->id) : NULL;

		if (j && !h->files && job_is_running(j) && !(j->state & JOB_CONFIGURING))
			launched(h, j->alloc->share);
	}
}

static bool starts(uint32_t at, const char *gres)
{
	struct job_desc_msg *d = desc(&W, true);

	d->tres_per_node = gres;
	d->time_limit = 1000;
	job[at] = (struct held){ .id = submit(&W, d), .asked = gres };
	pass();
	return job[at].files;
}

static void ends(uint32_t at)
{
	struct job_step_kill_msg m;

	if (!job[at].id)
		return;
	wire_init(&job_step_kill_msg_desc, &m);
	m.step_id = (struct step_id_members){ .job_id = job[at].id, .step_id = NO_VAL, .step_het_comp = NO_VAL };
	m.signal = 9;
	rpc_as(&W, 0, REQUEST_CANCEL_JOB_STEP, &m);
	clean(&W, job[at].id);
	job[at].id = 0;
}

/* The node registers only if it is asked to. */
static void time_passes(void)
{
	tick(&W, 15);
	if (find_effect(&W, EFF_NODES, REQUEST_NODE_REGISTRATION_STATUS))
		node_tells();
	pass();
}

static void resume(void)
{
	struct node *n = node_find(W.c, "g");

	if (n->state & NODE_STATE_DRAIN && !(n->state & NODE_STATE_INVALID_REG))
		node_move(W.c, n, n->state & ~(uint32_t)NODE_STATE_DRAIN);
}

static void event(void)
{
	static const char *const asked[] = { "gres/gpu:1", "gres/gpu:2", "gres/gpu:a:1", "gres/gpu:b:1", "gres/gpu:a:2",
					     "gres/shard:1" };
	uint32_t what = rnd(12), at = rnd(JOBS);

	if (what == 0) {
		const struct line *before = here;

		edit(rnd(DRAWN), rnd(2));
		if (before == there && rnd(2))  /* the node has it at once, and its word is on the way */
			there = here;
		pass();
		for (uint32_t i = 0; i < 2 && rnd(2); i++) {
			ends(at = rnd(JOBS));
			(void)starts(at, asked[rnd(6)]);
		}
		node_tells();
	} else if (what == 1) {
		there = here;
		node_tells();
		resume();
	} else if (what == 2) {
		time_passes();
	} else {
		ends(at);
		if (what > 5)
			(void)starts(at, asked[rnd(6)]);
	}
	pass();
}

static void random_run(uint32_t number)
{
	char all[32];

	seed = number * 2654435761u;
	begin(rnd(DRAWN));
	for (uint32_t i = 0; i < 120 && !*fault; i++)
		event();
	there = here;
	node_tells();
	resume();
	for (uint32_t at = 0; at < JOBS; at++)
		ends(at);
	time_passes();
	snprintf(all, sizeof all, "gres/gpu:%zu", strlen(here->file));
	if (!*fault && !starts(0, all))
		snprintf(fault, sizeof fault, "%s waits beside the idle %s", all, here->gres);
	ok(!*fault, "run %u%s%s", number, *fault ? ": " : "", fault);
	world_end(&W);
}

static const char *why_waits(uint32_t at)
{
	const char *text = job_str(job_find(W.c, job[at].id), JS_STATE_DESC);

	return text ? text : "";
}

static void told_behind(void)
{
	begin(ALL_A);
	(void)starts(0, "gres/gpu:4");
	edit(ALL_B, true);
	(void)starts(1, "gres/gpu:2");
	(void)starts(2, "gres/gpu:1");
	ok(strstr(why_waits(2), "unconfirmed") != NULL, "two jobs wait for devices that are away");
	there = here;
	node_tells();
	pass();
	ok(job_find(W.c, job[2].id)->reason == WAIT_PRIORITY, "they are back, and busy: the second waits for the first %s", why_waits(2));
	world_end(&W);
}

static void whole_node(void)
{
	struct job_desc_msg *d;

	begin(ALL_A);
	edit(ALL_B, true);
	d = desc(&W, true);
	d->tres_per_node = "gres/gpu:1";
	d->req_nodes = "g";
	d->shared = JOB_SHARED_NONE;
	job[0] = (struct held){ .id = submit(&W, d), .asked = "gres/gpu:4" };
	pass();
	there = here;
	node_tells();
	pass();
	ok(job[0].files && !*fault, "a job for a whole node waits for devices that are away, and gets them");
	world_end(&W);
}

static void scenes(void)
{
	begin(ALL_A);
	edit(ALL_B, true);
	node_tells();
	(void)starts(0, "gres/gpu:1");
	ok(!job[0].files && streq(why_waits(0), "ReqNodeNotAvail, gres/gpu unconfirmed on g"),
	   "a node that tells another type gives none: %s", why_waits(0));
	there = here;
	node_tells();
	pass();
	ok(job[0].files && !*fault, "the job starts when the node agrees, and nobody has resumed it");
	world_end(&W);

	begin(BARE);
	edit(ALL_A, true);
	node_tells();
	ok(starts(0, "gres/gpu:a:2") && !*fault, "GPUs that are told without a type have the node's only one");
	world_end(&W);

	begin(HALVES);
	(void)starts(0, "gres/gpu:a:2");
	edit(SWAPPED, false);
	there = here;
	node_tells();
	world_restart(&W);
	node_tells();
	ok(!starts(1, "gres/gpu:a:2") && !starts(2, "gres/gpu:b:1") && job_is_running(job_find(W.c, job[0].id)),
	   "types change places: the job goes on, and no other gets a GPU, also after a restart");
	ends(0);
	time_passes();
	ok(job[1].files && job[2].files && !*fault, "they start when it has ended");
	world_end(&W);
}

/* The devices of a new step of the first job, which asks for these or else inherits. */
static uint32_t step_devices(const char *gres)
{
	struct job_step_create_request_msg *m = step_desc(&W, job[0].id);
	const struct step *s;
	uint64_t devs = 0;

	m->tres_per_node = gres;
	m->flags = SSF_OVERLAP_FORCE;
	rpc_as(&W, W.uid, REQUEST_JOB_STEP_CREATE, m);
	if (!reply(&W, RESPONSE_JOB_STEP_CREATE))
		return 0;
	s = job_find(W.c, job[0].id)->steps;
	for (const struct step *o = s; o; o = o->next)
		s = o->id > s->id ? o : s;
	for (uint32_t t = 0; t < W.c->gres_type_count; t++)
		devs |= s->devs[0][t];
	return bits_count(devs);
}

static void steps_after_renaming(uint32_t line)
{
	begin(ALL_A);
	(void)starts(0, "gres/gpu:a:2");
	ok(step_devices("gres/gpu:b:1") == 0, "a step does not get a type that its job lacks");
	edit(line, true);
	there = here;
	node_tells();
	ok(step_devices(NULL) == 2 && step_devices("gres/gpu:a:1") == 1 && step_devices("gres/gpu:a:3") == 0,
	   "under %s steps have the job's GPUs by the name that it has asked with", here->gres);
	world_end(&W);
}

/* Each item of the list may cost a look at all nodes of the job. */
static void long_list(void)
{
	char list[1200] = "gres/gpu:a:1";

	begin(ALL_A);
	(void)starts(0, "gres/gpu:a:2");
	while (strlen(list) <= 1024)
		strcat(list, ",gres/gpu:a:0");
	(void)step_devices(list);
	ok(reply_rc(&W) == E_PATHNAME_TOO_LONG, "a step's list of gres is no longer than a job's (error %d)", reply_rc(&W));
	world_end(&W);
}

/* A node that is powered down tells nothing. */
static void powered_down(bool agrees)
{
	struct node *n;

	site = "SuspendProgram=/s\nResumeProgram=/r\nSuspendTime=10\nSuspendTimeout=10\n";
	begin(ALL_A);
	for (int i = 0; i < 6; i++)
		tick(&W, 11);
	edit(HALVES, false);
	n = node_find(W.c, "g");
	ok(n->state & NODE_STATE_POWERED_DOWN && !starts(0, "gres/gpu:b:2") && state_of(&W, job[0].id) & JOB_CONFIGURING,
	   "a node that was powered down during the edit is woken for its new GPUs");
	tick(&W, 11);
	there = agrees ? here : there;
	n->power_time = 0;      /* it has booted since */
	node_tells();
	pass();
	if (agrees)
		ok(job[0].files && !*fault, "the job has them when it is up");
	else
		ok(!job[0].files && n->state & NODE_STATE_INVALID_REG, "it comes up without them: %s", n->reason);
	world_end(&W);
	site = "";
}

static void raised(void)
{
	struct update_node_msg m;

	begin(SHARDS);
	wire_init(&update_node_msg_desc, &m);
	m.node_names = "g";
	m.gres = "gpu:2,shard:8";
	rpc_as(&W, 0, REQUEST_UPDATE_NODE, &m);
	edit(SHARDS, true);
	node_tells();
	ok(streq(W.c->node[0]->gres_text, m.gres) && !(W.c->node[0]->state & NODE_STATE_DRAIN),
	   "a node is not drained for a count that scontrol has raised");
	register_with(&W, "g", there->told + 1, 3);
	ok(W.c->node[0]->state & NODE_STATE_DRAIN, "it is drained for less than its line has");
	world_end(&W);
}

int main(int argc, char **argv)
{
	uint32_t first = argc > 1 ? (uint32_t)atoi(argv[1]) : 1, runs = argc > 2 ? (uint32_t)atoi(argv[2]) : 200;

	for (uint32_t i = first; i < first + runs; i++)
		random_run(i);
	scenes();
	told_behind();
	whole_node();
	steps_after_renaming(BARE);
	steps_after_renaming(ALL_B);
	long_list();
	raised();
	powered_down(true);
	powered_down(false);
	return tap_done();
}
