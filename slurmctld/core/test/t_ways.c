/* SPDX-License-Identifier: Apache-2.0
 *
 * A way to choose nodes loses no job: one that would start on some nodes also starts with a network, a rule of the site
 * or an option that these nodes satisfy.  Requests and loads are drawn at random.
 *
 *   t_ways [SEED [JOBS]] */
#include "slurmctld/core/test/network.h"
#include "slurmctld/core/test/requests.h"

#define RUNNING_MOST 6
#define ONE_IN 2000                     /* the search is not exhaustive: fewer than this may be lost */
#define ROW_ONE_IN 6000                 /* rows of neighbours are searched one after the other */
#define WITH_FEATURE 0x22               /* n2 and n6 */

enum way { TREE, TREES, BLOCK, RING, SWITCH, LLN, SPREAD, CONTIGUOUS, COUNTED, PREFER, FIRST, LAST, FEWEST, WAYS };
static const char *const way_name[WAYS] = {
	"tree", "trees", "block", "ring", "--switches=1", "LLN", "--spread-job", "--contiguous", "-C f*1", "--prefer=f",
	"-w of the first node", "-w of the last node", "--use-min-nodes",
};

static struct conf_topo_unit units[] = {
	{ .name = WRITABLE("low"), .nodes = WRITABLE("n[1-3]") }, { .name = WRITABLE("high"), .nodes = WRITABLE("n[4-6]") },
	{ .name = WRITABLE("top"), .children = WRITABLE("low,high") },
};
static uint32_t block_sizes[] = { 3, 6 };
static struct conf_topo networks[] = {
	{ .name = WRITABLE("flat"), .kind = CONF_TOPO_FLAT },
	{ .name = WRITABLE("tree"), .kind = CONF_TOPO_TREE, .unit = units, .unit_count = 3 },
	{ .name = WRITABLE("trees"), .kind = CONF_TOPO_TREE, .unit = units, .unit_count = 2 },
	{ .name = WRITABLE("block"), .kind = CONF_TOPO_BLOCK, .unit = units, .unit_count = 2, .size = block_sizes, .size_count = 2 },
	{ .name = WRITABLE("ring"), .kind = CONF_TOPO_RING, .unit = units, .unit_count = 2 },
};
static uint32_t tried[WAYS], lost[WAYS];

/* Do the nodes that the job has found without this way satisfy it? */
static bool satisfies(const struct job *j, enum way way, uint32_t set)
{
	bool together = !(set & 7) || !(set >> 3);
	uint32_t count = (uint32_t)__builtin_popcount(set);

	switch (way) {
	case TREES:
	case BLOCK:
	case SWITCH:
		return together;
	case RING:
		return together && count == j->min_nodes;
	case CONTIGUOUS:
		return !(set & (set + (set & -set)));
	case COUNTED:
		return set & WITH_FEATURE;
	default:
		return true;
	}
}

/* Give the job that way and no other; WAYS: none. */
static void way_set(struct job *j, enum way way, uint32_t set)
{
	struct part *p = W.c->part[0];

	p->topology = way <= RING ? WRITABLE(way_name[way]) : way == SWITCH ? WRITABLE("tree") : NULL;
	p->flags = (p->flags & ~PART_FLAG_LLN) | (way == LLN ? PART_FLAG_LLN : 0);
	if (!job_is_pending(j))
		return;
	j->bitflags &= ~(uint64_t)(SPREAD_JOB | USE_MIN_NODES);
	j->bitflags |= way == SPREAD ? SPREAD_JOB : way == FEWEST ? USE_MIN_NODES : 0;
	job_rare(j)->contiguous = way == CONTIGUOUS;
	job_rare(j)->req_switch = way == SWITCH;
	job_rare(j)->wait4switch = 300;
	job_str_set(j, JS_FEATURES, way == COUNTED ? "f*1" : NULL);
	job_str_set(j, JS_PREFER, way == PREFER ? "f" : NULL);
	job_str_set(j, JS_REQ_NODES, way == FIRST ? nodes_of(set & -set) : way == LAST ? nodes_of(1u << (31 - __builtin_clz(set))) : NULL);
}

static void try_ways(const struct request *q, struct job *j, const char *site)
{
	uint32_t set = would_get(j);

	for (enum way way = 0; set && !is_exempt(&q->d) && way < WAYS; way++) {
		if (!satisfies(j, way, set))
			continue;
		way_set(j, way, set);
		tried[way]++;
		if (would_get(j))
			continue;
		lost[way]++;
		printf("# %s, %s: %s waits, though it fits %s", way_name[way], site, q->words.s, nodes_of(set));
		tell_load();
	}
	way_set(j, set ? rnd(WAYS) : WAYS, set);        /* the laws of a start hold for each way */
	sched(&W);
	way_set(j, WAYS, set);
}

static void run(uint32_t kind, uint32_t jobs)
{
	static const char *const select[] = { "CR_Core_Memory", "CR_CPU_Memory", "CR_Core_Memory\nTopologyParam=Dragonfly" };
	uint32_t running[RUNNING_MOST] = { 0 };
	char site[16];

	snprintf(site, sizeof site, "site %u", kind);
	begin(select[kind / 4], kind & 1, kind & 2);
	W.c->conf->topos = networks;
	W.c->conf->topo_count = sizeof networks / sizeof *networks;
	topo_build_all(W.c);
	while (jobs--) {
		uint32_t *slot = &running[rnd(RUNNING_MOST)];
		struct job_desc_msg d;
		struct request q;

		if (*slot)
			job_gone(*slot);
		draw(&q);
		d = q.d;
		*slot = submit(&W, &d);
		if (*slot)
			try_ways(&q, job_find(W.c, *slot), site);
		if (*slot && !job_find(W.c, *slot)->alloc) {
			job_gone(*slot);
			*slot = 0;
		}
		strbuf_fini(&q.words);
	}
	world_end(&W);
}

static void spread_beside_contiguous(void)
{
	struct job_desc_msg d;
	const struct job *j;

	begin("CR_Core_Memory", false, false);
	W.c->node[0]->weight = 9;
	sched_nodes_changed(W.c);
	d = *desc(&W, true);
	d.min_nodes = d.max_nodes = d.min_cpus = d.num_tasks = 2;
	d.bitflags |= SPREAD_JOB;
	d.contiguous = 1;
	j = submit_and_look(d);
	ok(j && j->alloc && !bitset_test(j->alloc->nodes, 0), "beside --spread-job, --contiguous does not switch weights off");
	world_end(&W);
}

int main(int argc, char **argv)
{
	seed = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 1;
	for (uint32_t kind = 0; kind < 12; kind++)
		run(kind, argc > 2 ? (uint32_t)strtoul(argv[2], NULL, 10) : 1500);
	for (enum way way = 0; way < WAYS; way++)
		ok(lost[way] * (way == RING || way == CONTIGUOUS ? ROW_ONE_IN : ONE_IN) < tried[way], "%s: %u of %u jobs are lost",
		   way_name[way], lost[way], tried[way]);
	spread_beside_contiguous();
	return tap_done();
}
