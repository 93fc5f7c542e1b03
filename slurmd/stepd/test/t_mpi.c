/* SPDX-License-Identifier: Apache-2.0
 *
 * The parts of MPI that need neither a network nor a library: gatherings between
 * played nodes, the placement of ranks, the text of PMI, names of sockets. */
#include <stdlib.h>

#include "slurmd/job/mpi_door.h"
#include "slurmd/stepd/mpi/gather.h"
#include "slurmd/stepd/mpi/kvs.h"
#include "slurmd/stepd/mpi/mesh.h"
#include "slurmd/stepd/mpi/pmi_text.h"
#include "slurmd/stepd/mpi/world.h"
#include "wire/base/tap.h"
#include "wire/proto/mpi.h"

#define NODES 40

/* --- gatherings: a network that delivers in a random order --- */

struct packet {
	uint32_t to;
	struct arena mem;
	struct mpi_frame f;
};

static struct packet wires[4096];
static uint32_t flying;
static uint64_t seed = 7;

static struct node {
	struct gather *g;
	uint32_t number;
	char got[8][256];               /* sorted, by token */
	int ok[8];                      /* 0 waits, 1 done, 2 failed */
} nodes[NODES];

static uint32_t chance(uint32_t n)
{
	seed = seed * UINT64_C(6364136223846793005) + 1442695040888963407;
	return (uint32_t)(seed >> 33) % n;
}

static void on_send(void *arg, uint32_t to, struct mpi_frame *f)
{
	struct packet *p = &wires[flying++];
	const struct node *from = arg;

	*p = (struct packet){ .to = to };
	f->from = from->number;
	wire_copy(&mpi_frame_desc, &p->f, f, &p->mem);
}

static int char_cmp(const void *a, const void *b)
{
	return *(const char *)a - *(const char *)b;
}

static void on_done(void *arg, void *token, bool ok, char *data, size_t len)
{
	struct node *n = arg;
	size_t t = (size_t)(uintptr_t)token;

	n->ok[t] += ok ? 1 : 2;
	if (ok) {
		memcpy(n->got[t], data, len);
		qsort(n->got[t], len, 1, char_cmp);
	}
	free(data);
}

static void deliver_all(void)
{
	while (flying) {
		struct packet *at = &wires[chance(flying)], p = *at;

		*at = wires[--flying];
		gather_frame(nodes[p.to].g, &p.f);
		arena_fini(&p.mem);
	}
}

static void nodes_make(uint32_t width)
{
	for (uint32_t i = 0; i < NODES; i++) {
		struct gather_config c = { .here = i, .width = width, .send = on_send,
					   .done = on_done, .arg = &nodes[i] };

		gather_free(nodes[i].g);
		nodes[i] = (struct node){ .number = i };
		nodes[i].g = gather_new(&c);
	}
}

static void bring(uint32_t node, const uint32_t *who, uint32_t n, const char *group, char c,
		  uintptr_t token)
{
	gather_bring(nodes[node].g, who, n, group, strlen(group), &c, c ? 1 : 0, (void *)token);
}

static void test_gather(uint32_t width)
{
	uint32_t all[NODES], some[] = { 3, 7, 8, 21, 39 }, good = 0, few = 0;
	char want[NODES + 1] = "";

	nodes_make(width);
	for (uint32_t i = 0; i < NODES; i++) {
		all[i] = i;
		want[i] = (char)('0' + i);
	}
	/* two rounds of all, and one of five nodes between them, everything under way at once */
	for (uint32_t i = 0; i < NODES; i++)
		bring(i, all, NODES, "all", want[i], 0);
	for (uint32_t i = 0; i < 5; i++)
		bring(some[i], some, 5, "some", want[some[i]], 1);
	for (uint32_t i = 0; i < NODES; i++)
		bring(i, all, NODES, "all", i % 2 ? '\0' : '+', 2);
	deliver_all();
	for (uint32_t i = 0; i < NODES; i++)
		good += nodes[i].ok[0] == 1 && nodes[i].ok[2] == 1 &&
			!strcmp(nodes[i].got[0], want) &&
			strspn(nodes[i].got[2], "+") == NODES / 2;
	for (uint32_t i = 0; i < 5; i++)
		few += nodes[some[i]].ok[1] == 1 && !strcmp(nodes[some[i]].got[1], "378EW");
	ok(good == NODES, "each of %u nodes has all pieces of both rounds, width %u (%u)", NODES,
	   width, good);
	ok(few == 5, "a part of them has its own (%u)", few);
}

static void test_gather_lost(void)
{
	uint32_t pair[] = { 1, 2 }, other[] = { 1, 3 }, all[] = { 1, 2, 3 };

	nodes_make(4);
	bring(1, pair, 2, "a", 'a', 0);
	bring(1, other, 2, "b", 'b', 1);
	gather_lost(nodes[1].g, 2);
	ok(nodes[1].ok[0] == 2, "a gathering with a lost node fails");
	ok(nodes[1].ok[1] == 0, "one without it does not");
	bring(3, other, 2, "b", 'c', 1);
	deliver_all();
	ok(nodes[1].ok[1] == 1 && !strcmp(nodes[1].got[1], "bc"), "and ends");
	bring(3, all, 3, "c", 'c', 2);
	gather_lost(nodes[3].g, 2);
	ok(nodes[3].ok[2] == 0, "nor does one that lacks only the answer when a sibling has ended");
}

/* --- places --- */

static void mapping_is(const uint32_t *node_of, uint32_t n, const char *want)
{
	struct world w = { .ntasks = n, .node_of = (uint32_t *)node_of };
	char *got = world_mapping(&w);

	ok(streq(got, want), "%s", want);
	if (!streq(got, want))
		printf("# got %s\n", got);
	free(got);
}

static void test_mapping(void)
{
	mapping_is((uint32_t[]){ 0, 1 }, 2, "(vector,(0,2,1))");
	mapping_is((uint32_t[]){ 0, 0, 1, 1, 2, 2 }, 6, "(vector,(0,3,2))");
	mapping_is((uint32_t[]){ 0, 0, 1, 2, 3 }, 5, "(vector,(0,1,2),(1,3,1))");
	mapping_is((uint32_t[]){ 0, 1, 0, 1 }, 4, "(vector,(0,2,1),(0,2,1))");
	mapping_is((uint32_t[]){ 1, 0 }, 2, "(vector,(1,1,1),(0,1,1))");
}

/* --- text --- */

static void test_text(void)
{
	static const char one[] = "cmd=put kvsname=5.0 key=a value=b=c\n";
	static const char two[] = "23    cmd=kvs-put;key=a;v=;12";
	static const char many[] = "mcmd=spawn\nnprocs=1\nendcmd\ncmd=";
	struct strbuf b = {0};
	char *v;

	ok(pmi_text_cut(one, sizeof one - 1, 1) == sizeof one - 1, "a line of PMI-1");
	ok(pmi_text_cut(one, 10, 1) == 0, "half a line");
	ok(pmi_text_cut(many, sizeof many - 1, 1) == 27, "several lines");
	ok(pmi_text_cut(two, sizeof two - 1, 2) == 29, "PMI-2");
	ok(pmi_text_cut(two, 20, 2) == 0, "a part of it");
	ok(pmi_text_cut("cmd=in", 6, 2) == (size_t)-1, "not PMI-2");
	ok(pmi_text_cut("0     ", 6, 2) == (size_t)-1, "nothing");
	v = pmi_text_get(one, "value", 1);
	ok(streq(v, "b=c"), "a value");
	free(v);
	v = pmi_text_get(one, "val", 1);
	ok(!v, "no value of half a name");
	v = pmi_text_get(two + 6, "v", 2);
	ok(streq(v, ""), "an empty value");
	free(v);
	pmi_text_put(&b, 2, "x", (const char *const []){ "rc", "0", "a", NULL, "b", "1", NULL });
	ok(streq(b.s, "15    cmd=x;rc=0;b=1;"), "an answer of PMI-2");
	b.len = 0;
	pmi_text_put(&b, 1, "x", (const char *const []){ "rc", "0", NULL });
	ok(streq(b.s, "cmd=x rc=0\n"), "and of PMI-1");
	strbuf_fini(&b);
}

static void test_spawn_text(void)
{
	static const char one[] = "mcmd=spawn\nnprocs=2\nexecname=a\ntotspawns=2\nspawnssofar=1\narg1=x y\nargcnt=1\npreput_num=1\n"
				  "preput_key_0=k\npreput_val_0=v\ninfo_num=1\ninfo_key_0=host\ninfo_val_0=n1\nendcmd\n";
	static const char last[] = "mcmd=spawn\nnprocs=1\nexecname=b\ntotspawns=2\nspawnssofar=2\nargcnt=1\narg1=z\npreput_num=1\n"
				   "preput_key_0=k\npreput_val_0=v\ninfo_num=0\nendcmd\n";
	static const char *const broken[] = { "", "cmd=spawn;maxprocs=1;argv0=x;", "subcmd=a;", "subcmd=;maxprocs=1;", "subcmd=a;maxprocs=-1;",
					      "ppkey0=k;subcmd=a;maxprocs=1;", "subcmd=a;maxprocs=1;infokey0=k;infokey1=l;infoval1=v;" };
	struct arena mem = {0};
	struct pmi_spawn m;

	ok(pmi_text_spawn_goes_on(one) && !pmi_text_spawn_goes_on(last), "a spawn of PMI-1 ends with its last program");
	ok(pmi_text_spawn(arena_printf(&mem, "%s%s", one, last), 1, &mem, &m) && m.programs_count == 2 && m.known_count == 1 &&
	   m.programs[0].tasks == 2 && m.programs[0].args_count == 1 && streq(m.programs[0].args[0], "x y") &&
	   streq(m.programs[0].info->value, "n1") && streq(m.programs[1].path, "b") && streq(m.programs[1].args[0], "z") &&
	   !m.programs[1].info_count, "each has its own arguments and info");
	ok(pmi_text_spawn("cmd=spawn;ncmds=1;preputcount=0;subcmd=a;maxprocs=3;argc=2;argv0=b;;c;argv1=;infokeycount=0;", 2, &mem, &m) &&
	   m.programs->args_count == 2 && streq(m.programs->args[0], "b;c") && streq(m.programs->args[1], "") && !m.programs->info_count,
	   "PMI-2 writes a semicolon twice");
	for (size_t i = 0; i < sizeof broken / sizeof *broken; i++)
		ok(!pmi_text_spawn(broken[i], 2, &mem, &m), "no spawn: '%s'", broken[i]);
	arena_fini(&mem);
}

static void test_kvs(void)
{
	struct kvs k = {0};
	char name[16], value[16];
	int good = 0;

	ok(!kvs_get(&k, "a"), "an empty space");
	for (int i = 0; i < 1000; i++) {
		snprintf(name, sizeof name, "n%d", i);
		snprintf(value, sizeof value, "v%d", i);
		kvs_put(&k, name, "before");
		kvs_put(&k, name, value);
	}
	kvs_remove(&k, "n7");
	for (int i = 0; i < 1000; i++) {
		snprintf(name, sizeof name, "n%d", i);
		snprintf(value, sizeof value, "v%d", i);
		good += streq(kvs_get(&k, name), value);
	}
	ok(good == 999 && !kvs_get(&k, "n7"), "a thousand names less one");
	kvs_fini(&k);
}

static void test_door(void)
{
	char name[64], path[108];

	mpi_door_name(name, sizeof name, 5, 0, 2);
	ok(streq(name, "mpi:5.0.2"), "the name of a server");
	ok(mpi_door_path(path, sizeof path, "/spool", "c1", name) &&
	   streq(path, "/spool/stepd.mpi.c1.5.0.2"), "and its socket");
	ok(!mpi_door_path(path, sizeof path, "/spool", "c1", "mpi:../../run/x"),
	   "other paths are no names");
	ok(!mpi_door_path(path, sizeof path, "/spool", "c1", "mpi:"), "nor is nothing");
	ok(!mpi_door_path(path, 20, "/spool", "c1", name), "nor what is too long");
}

int main(void)
{
	test_gather(16);
	test_gather(1);
	test_gather(3);
	test_gather_lost();
	test_mapping();
	test_text();
	test_spawn_text();
	test_kvs();
	test_door();
	return tap_done();
}
