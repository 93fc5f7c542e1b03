/* SPDX-License-Identifier: Apache-2.0
 *
 * See own_cpus.h.  A node without such cores keeps the processors that slurmd was started with. */
#include "slurmd/site/own_cpus.h"

#include <dirent.h>
#include <sched.h>
#include <stdlib.h>

#include "conf/spec_cores.h"
#include "slurmd/site/cpu_order.h"
#include "wire/base/log.h"
#include "wire/states.h"

static cpu_set_t at_start, own, for_steps;
static bool moved;

/* Where more cores are configured than there are, several share one, as for tasks. */
static void system_cpus(const struct site *s, cpu_set_t *out)
{
	uint32_t real = (uint32_t)s->hw.sockets * s->hw.cores, threads = s->hw.threads;
	struct bitset *cores = bitset_new((uint32_t)s->node->sockets * s->node->cores);
	int *cpu = cpu_order("", real * threads);

	CPU_ZERO(out);
	spec_cores_kept(s->node, cores);
	bitset_foreach(k, cores)
		for (uint32_t t = 0; real && t < threads; t++)
			CPU_SET(cpu[k % real * threads + t], out);
	bitset_free(cores);
	free(cpu);
}

static bool threads_move(const cpu_set_t *to)
{
	DIR *dir = sched_setaffinity(0, sizeof *to, to) ? NULL : opendir("/proc/self/task");

	if (!dir)
		return false;
	for (const struct dirent *e; (e = readdir(dir)); )
		(void)sched_setaffinity(atoi(e->d_name), sizeof *to, to);       /* a thread may have ended */
	closedir(dir);
	return true;
}

void own_cpus_follow(const struct site *s)
{
	if (moved)
		(void)threads_move(&at_start);
	moved = s->cpu_spec_list && !sched_getaffinity(0, sizeof at_start, &at_start);
	if (!moved)
		return;
	system_cpus(s, &own);
	for_steps = at_start;
	if (s->conf->taskpluginparam & SLURMD_OFF_SPEC) {
		CPU_AND(&own, &own, &at_start);
		CPU_XOR(&own, &own, &at_start);
		for_steps = own;
	}
	if (threads_move(&own))
		return;
	log_error("slurmd cannot keep %s the CPUs %s of the system: %m",
		  s->conf->taskpluginparam & SLURMD_OFF_SPEC ? "off" : "to", s->cpu_spec_list);
	own = for_steps = at_start;
}

static void thread_move(const cpu_set_t *to)
{
	if (moved && sched_setaffinity(0, sizeof *to, to))
		log_error("slurmd cannot change its CPUs: %m");
}

void own_cpus_leave(void)
{
	thread_move(&for_steps);
}

void own_cpus_return(void)
{
	thread_move(&own);
}
