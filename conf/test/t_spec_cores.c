/* SPDX-License-Identifier: Apache-2.0
 *
 * Which CPUs a node keeps for the system, over sockets and threads. */
#include "conf/test/util.h"

#include "conf/spec_cores.h"

static void kept(const char *node, const char *want)
{
	char *lines = mem_printf("NodeName=a %s\nPartitionName=p Nodes=ALL\n", node);
	struct conf *c = test_conf(lines);
	char *cpus = c ? spec_cores_cpus(&c->nodes[0]) : NULL;

	ok(c && streq(cpus, want), "%.*s: %s", (int)strcspn(node, "\n"), node, want ? want : "none");
	if (!streq(cpus, want))
		printf("# got %s\n", cpus ? cpus : "none");
	free(cpus);
	conf_unref(c);
	free(lines);
}

#define THREADS "CPUs=8 Sockets=2 CoresPerSocket=2 ThreadsPerCore=2 "

int main(void)
{
	kept("CPUs=8 Sockets=2 CoresPerSocket=4", NULL);
	kept("CPUs=8 Sockets=2 CoresPerSocket=4 CoreSpecCount=2", "3,7");
	kept("CPUs=8 Sockets=2 CoresPerSocket=4 CoreSpecCount=3", "3,6-7");
	kept("CPUs=8 Sockets=2 CoresPerSocket=4 CPUSpecList=0-1,7", "0-1,7");
	kept("CPUs=8 Sockets=2 CoresPerSocket=4 CoreSpecCount=3\nSchedulerParameters=spec_cores_first", "0-1,4");
	kept(THREADS "CoreSpecCount=1", "6-7");
	kept(THREADS "CoreSpecCount=2", "2-3,6-7");
	kept(THREADS "CPUSpecList=3", "2-3");   /* a core is kept as a whole */
	/* CPUs are cores here, whatever threads they have */
	kept("CPUs=4 Sockets=2 CoresPerSocket=2 ThreadsPerCore=2 CoreSpecCount=1", "3");
	return tap_done();
}
