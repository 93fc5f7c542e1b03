/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmd: the daemon of a compute node. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/process.h"
#include "slurmd/daemon.h"
#include "slurmd/site/gpus.h"
#include "slurmd/site/gres.h"
#include "wire/base/log.h"

/* "gpu:nvidia_a100:2,gpu:nvidia_t4:1", as Gres= would say what is here; on the heap. */
static char *gpus_text(const struct options *o, const char **how)
{
	const char *path = conf_path(o->conf_path), *slash = strrchr(path, '/');
	struct arena mem = { 0 };
	struct conf_gres *v;
	char *text;
	uint32_t n;
	char *dir = mem_strndup(path, slash ? (size_t)(slash - path) : 0);

	log_set_levels(LVL_QUIET, LVL_QUIET);
	(void)gpus_find(site_stepd_path(&mem, o), *dir ? dir : ".", "full", &mem, &v, &n, how);
	text = gpus_as_gres(v, n);
	arena_fini(&mem);
	free(dir);
	return text;
}

static int hardware_print(const struct options *o)
{
	char name[256] = "localhost";
	struct hw h;
	uint32_t up = hw_up_time_sec();
	const char *how = "nvml";       /* the first that is asked */
	char *gpus;

	(void)gethostname(name, sizeof name - 1);
	name[strcspn(name, ".")] = 0;
	hw_read(&h);
	site_sockets_rename(&h, o->parameters);
	gpus = gpus_text(o, &how);
	printf("NodeName=%s CPUs=%u Boards=%u SocketsPerBoard=%u CoresPerSocket=%u ThreadsPerCore=%u RealMemory=%llu%s%s%s%s\n",
	       name, h.cpus, h.boards, h.sockets / h.boards, h.cores, h.threads,
	       (unsigned long long)h.memory_mb, o->parameters ? " Parameters=" : "",
	       o->parameters ? o->parameters : "", *gpus ? " Gres=" : "", gpus);
	if (*gpus)
		printf("Found %s with Autodetect=%s (Substring of gpu name may be used instead)\n", gpus,
		       how);
	free(gpus);
	printf("UpTime=%u-%2.2u:%2.2u:%2.2u\n", up / 86400, up / 3600 % 24, up / 60 % 60,
	       up % 60);
	return 0;
}

static int gres_show(struct options *o)
{
	struct arena mem = { 0 };
	const char *cache;
	struct site *s;
	struct hw h;
	bool failed;

	log_init("slurmd");
	hw_read(&h);
	failed = daemon_conf_fetch(o, true, &mem, &cache) || site_load(o, &h, cache, &s);
	arena_fini(&mem);
	if (failed)
		return 1;
	gres_print(s);
	site_unref(s);
	return 0;
}

int main(int argc, char **argv)
{
	struct options o;

	process_begin();
	switch (options_parse(&o, argc, argv)) {
	case OPT_PRINT_HARDWARE:
		return hardware_print(&o);
	case OPT_PRINT_GRES:
		return gres_show(&o);
	case OPT_EXIT_OK:
		return 0;
	case OPT_EXIT_BAD:
		return 1;
	case OPT_RUN:
		break;
	}
	return daemon_run(&o);
}
