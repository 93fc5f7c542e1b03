/* SPDX-License-Identifier: Apache-2.0
 *
 * What is said about a job that waits is true: take the obstacle away and it starts. */
#include "slurmctld/core/sched/test/world.h"
#include "slurmctld/core/sched/explain.h"
#include "wire/base/tap.h"

static const char conf_text[] =
	WORLD_HEAD "SelectTypeParameters=CR_CPU_Memory\nGresTypes=qpu\n"
	"NodeName=n[1-3] CPUs=4 RealMemory=4000\n"
	"NodeName=n4 CPUs=4 RealMemory=4000 Gres=qpu:2\n"
	"PartitionName=p Nodes=n[1-4] Default=YES DefMemPerCPU=100 MaxTime=INFINITE\n";

static bool said(const struct job *j, const char *part)
{
	const char *why;

	sched_explain(W.c, j, 0);
	why = sched_why(W.c, j);
	if (!why || !strstr(why, part))
		printf("# %s\n", why ? why : "(nothing)");
	return why && strstr(why, part);
}

/* What holds n4 up is told; without it the job starts. */
static void one_obstacle(const char *holds, const char *job, const char *text)
{
	struct job *run, *j;

	world_new(conf_text, NULL);
	run = world_submit(holds);
	world_pass();
	j = world_submit(job);
	world_pass();
	ok(run->alloc && !j->alloc && said(j, text), "%s: %s", job, text);
	world_end(run);
	world_pass();
	ok(j->alloc != NULL, "without it, it starts");
	ok(!sched_why(W.c, j) || job_is_pending(j), "then nothing is said");
	world_free();
}

static void down(void)
{
	struct job *j;

	world_new(conf_text, NULL);
	W.c->node[2]->state = NODE_STATE_DOWN;
	sched_nodes_changed(W.c);
	j = world_submit("-N4 -n4");
	world_pass();
	ok(!j->alloc && said(j, "needs 4 nodes with 4 CPUs: of 4 in p 3 could take part now, "
			     "1 are down or drained"), "a node that is down");
	W.c->node[2]->state = NODE_STATE_IDLE;
	sched_nodes_changed(W.c);
	world_pass();
	ok(j->alloc != NULL, "it starts when the node is back");
	world_free();
}

/* Free nodes that it may not have: for those ahead, or since they are far apart. */
static void not_for_it(void)
{
	struct job *run, *wide, *j;

	world_new(conf_text, NULL);
	run = world_submit("-N1 -n4 -t 60");
	world_pass();
	wide = world_submit("-N4 -n16 -t 60");
	j = world_submit("-N1 -n1 -t 120");
	world_pass();
	ok(!j->alloc && said(j, "; it would hold up jobs ahead of it"), "kept for a wide job");
	world_end(wide);
	world_pass();
	ok(j->alloc && run->alloc, "without that it starts");
	world_free();

	world_new(conf_text, NULL);
	run = world_submit("-N1 -n3 -w n1 -t 60");
	world_pass();
	j = world_submit("-N4 -n14 -t 60");
	world_pass();
	ok(!j->alloc && said(j, "; these have too few free CPUs in all"), "CPUs of all nodes together");
	world_end(run);
	world_pass();
	ok(j->alloc != NULL, "it starts when they are free");
	world_free();
}

/* The only QPUs are offline: who needs one is told so and holds up nobody. */
static void devices(void)
{
	struct node *n;
	struct job *j, *k;

	world_new(conf_text, NULL);
	n = node_find(W.c, "n4");
	node_set_str(&n->extra, "{\"a\":[{\"qpu\":\"available\"}], \"QPU\" : \"offline\"}");
	ok(node_devices_away(W.c, n) && !node_devices_away(W.c, n), "they are away, once");
	sched_nodes_changed(W.c);
	j = world_submit("-N1 -n4 --gres=qpu:1");
	k = world_submit("-N4 -n16");
	world_pass();
	ok(!j->alloc && said(j, "1 have gres that is offline or calibrating"), "the QPU is missing");
	ok(j->reason == WAIT_NODE_NOT_AVAIL, "its reason");
	ok(k->alloc != NULL, "the node has other work");
	world_end(k);
	node_set_str(&n->extra, "{\"qpu\":\"available\"}");
	ok(node_devices_away(W.c, n), "they are back");
	sched_nodes_changed(W.c);
	world_pass();
	ok(j->alloc != NULL, "it starts");
	world_free();
}

/* Why a device is away is told of the node it is on, and as it is now. */
static void away_why(void)
{
	struct node *n[2];
	struct job *any, *one;

	world_new(WORLD_HEAD "SelectTypeParameters=CR_CPU_Memory\nGresTypes=qpu\n"
		  "NodeName=n[1-2] CPUs=4 RealMemory=4000 Gres=qpu:1\n"
		  "PartitionName=p Nodes=n[1-2] Default=YES\n", NULL);
	for (int i = 0; i < 2; i++) {
		n[i] = node_find(W.c, i ? "n2" : "n1");
		node_set_str(&n[i]->extra, i ? "{\"qpu\":\"offline\",\"qpu_reason\":\"warm\"}" :
			     "{\"qpu\":\"offline\",\"qpu_reason\":\"dark\"}");
		(void)node_devices_away(W.c, n[i]);
	}
	sched_nodes_changed(W.c);
	any = world_submit("--gres=qpu:1");
	one = world_submit("-w n2 --gres=qpu:1");
	world_pass();
	ok(streq(job_str(any, JS_STATE_DESC), "ReqNodeNotAvail, gres/qpu offline on n1: dark, "
		 "gres/qpu offline on n2: warm"), "each node has its reason: %s",
	   job_str(any, JS_STATE_DESC));
	ok(said(one, "of 2 in p 0 could take part now, 1 are not of the kind asked for"),
	   "nodes that a job did not name are not counted as free");
	node_set_str(&n[1]->extra, "{\"qpu\":\"offline\",\"qpu_reason\":\"gone\"}");
	sched_nodes_changed(W.c);
	world_pass();
	ok(job_str(any, JS_STATE_DESC) && strstr(job_str(any, JS_STATE_DESC), "gone"),
	   "another reason is told: %s", job_str(any, JS_STATE_DESC));
	world_free();
}

/* Whatever stands in Extra, and wherever it ends, only the word itself counts. */
static void broken_texts(void)
{
	static const char text[] = "{\"a\\\"\":[1,{\"qpu\":\"offline\"}],\"qpu_reason\":\"\\\\\",\"qpu\":\"offline\"}";
	size_t whole = sizeof(text) - 1 - strlen("\"}"), wrong = 0;
	struct node *n;

	world_new(conf_text, NULL);
	n = node_find(W.c, "n4");
	for (size_t len = 0; len < sizeof(text); len++) {
		char *part = mem_printf("%.*s", (int)len, text);
		struct arena mem = {0};

		node_set_str(&n->extra, part);
		(void)node_devices_away(W.c, n);
		for (uint32_t t = 0; t < W.c->gres_type_count; t++) {
			wrong += n->gres[t].total && (n->gres[t].away == GRES_OFFLINE) != (len >= whole);
			(void)node_devices_word(W.c, n, t, "reason", &mem);
		}
		arena_fini(&mem);
		free(part);
	}
	ok(!wrong, "a text that ends anywhere");
	world_free();
}

/* Free nodes would not help: its reason says it all. */
static void not_nodes(const char *what, void (*change)(struct job *j))
{
	struct job *j;

	world_new(conf_text, NULL);
	j = world_job("-N1 -n1");
	change(j);
	sched_job_added(W.c, j);
	world_pass();
	sched_explain(W.c, j, 0);
	ok(!j->alloc && !sched_why(W.c, j), "%s: nothing is said of nodes", what);
	world_free();
}

static void later(struct job *j)
{
	job_rare(j)->begin_time = W.c->now + 3600;
}

static void held(struct job *j)
{
	j->priority = 0;
}

static void dependent(struct job *j)
{
	j->bitflags |= JOB_DEPENDENT;
}

int main(void)
{
	not_nodes("a job that begins later", later);
	not_nodes("one that is held", held);
	not_nodes("one that waits for others", dependent);
	one_obstacle("-N4 -n16 -t 60", "-N1 -n1", "4 have too few free CPUs");
	one_obstacle("-N4 -n4 --mem=3950 -t 60", "-N1 -n1 --mem=200", "4 have too little free memory");
	one_obstacle("--gres=qpu:1 -n1 -t 60", "--gres=qpu:2 -n1", "1 have too few free gres");
	not_for_it();
	down();
	devices();
	away_why();
	broken_texts();
	return tap_done();
}
