/* SPDX-License-Identifier: Apache-2.0
 *
 * A SPANK plugin for 81-spank.t.  Arguments: a file to write what it sees to, and the hook
 * that is to fail, if any.  --word=TEXT is its option. */
#include <fcntl.h>
#include <pthread.h>
#include <slurm/slurm.h>
#include <slurm/spank.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

SPANK_PLUGIN(words, 1);

#ifdef BLAMES_JOB
int slurm_spank_init_failure_mode = 3012;       /* ESPANK_JOB_FAILURE of 25.05 and later */
#endif

static char word[64] = "none";

static int on_word(int val, const char *arg, int remote)
{
	snprintf(word, sizeof word, "%s/%d/%d", arg, val, remote);
	return 0;
}

static struct spank_option option = { "word", "TEXT", "A word for the test.", 1, 42, on_word };

static void note(const char *file, const char *fmt, ...)
{
	char line[1024];
	va_list ap;
	int n, fd = open(file, O_WRONLY | O_APPEND | O_CREAT, 0666);

	va_start(ap, fmt);
	n = vsnprintf(line, sizeof line, fmt, ap);
	va_end(ap);
	if (fd >= 0 && write(fd, line, (size_t)n) < 0)
		slurm_error("write");
	close(fd);
}

/* "HOOK context job step uid euid", and of a task its number. */
static int seen(spank_t sp, int ac, char **av, const char *hook)
{
	uint32_t job = 0, step = 0, gtid = 0;
	uid_t uid = 0;
	char task[32] = "-";

	spank_get_item(sp, S_JOB_ID, &job);
	spank_get_item(sp, S_JOB_STEPID, &step);
	spank_get_item(sp, S_JOB_UID, &uid);
	if (spank_get_item(sp, S_TASK_GLOBAL_ID, &gtid) == ESPANK_SUCCESS)
		snprintf(task, sizeof task, "%u", gtid);
	if (ac > 1 && step == SLURM_EXTERN_CONT && !strcmp(hook, "task_post_fork")) {
		if (!strcmp(av[1], "extern"))
			return -1;
		sleep(strcmp(av[1], "slow_extern") ? 0 : 2);
	}
	note(av[0], "%s %d job=%u step=%d uid=%d euid=%d task=%s word=%s\n", hook, spank_context(),
	     job, (int)step, (int)uid, (int)geteuid(), task, word);
	return ac > 1 && spank_context() == S_CTX_REMOTE && !strcmp(av[1], hook) ? -1 : 0;
}

#define HOOK(name) \
	int slurm_spank_##name(spank_t sp, int ac, char *av[]) { return seen(sp, ac, av, #name); }
HOOK(init_post_opt)
HOOK(user_init)
HOOK(task_init_privileged)
HOOK(task_post_fork)
HOOK(slurmd_exit)
HOOK(exit)

/* As on a busy machine, where a new process waits for its turn. */
static void linger(void)
{
	sleep(3);
}

int slurm_spank_init(spank_t sp, int ac, char *av[])
{
	char dir[1024];

	if (spank_context() == S_CTX_SLURMD && ac > 1 && !strcmp(av[1], "slurmd"))
		return -1;
	if (spank_context() != S_CTX_SLURMD && spank_option_register(sp, &option))
		slurm_error("no option");
	snprintf(dir, sizeof dir, "%s.d", av[0]);       /* for the job's output */
	if (spank_context() == S_CTX_REMOTE)
		mkdir(dir, 0755);
	if (spank_context() == S_CTX_REMOTE && ac > 1 && !strcmp(av[1], "slow_fork"))
		pthread_atfork(NULL, NULL, linger);
	return seen(sp, ac, av, "init");
}

static void items(spank_t sp, const char *file)
{
	uint32_t nodes = 0, node = 9, here = 0, all = 0, per_task = 0, local = 9, global = 9;
	uint64_t job_mem = 0, step_mem = 0;
	char *version = "", *major = "", *cores = "", **argv = NULL, **env = NULL, buf[8];
	uint16_t cpus = 0;
	gid_t gid = 9, *gids = NULL;
	int argc = 0, ngids = 0, id = 9, status;

	spank_get_item(sp, S_JOB_NNODES, &nodes);
	spank_get_item(sp, S_JOB_NODEID, &node);
	spank_get_item(sp, S_JOB_LOCAL_TASK_COUNT, &here);
	spank_get_item(sp, S_JOB_TOTAL_TASK_COUNT, &all);
	spank_get_item(sp, S_JOB_NCPUS, &cpus);
	spank_get_item(sp, S_STEP_CPUS_PER_TASK, &per_task);
	spank_get_item(sp, S_JOB_ARGV, &argc, &argv);
	spank_get_item(sp, S_JOB_ENV, &env);
	spank_get_item(sp, S_JOB_GID, &gid);
	spank_get_item(sp, S_JOB_SUPPLEMENTARY_GIDS, &gids, &ngids);
	spank_get_item(sp, S_TASK_ID, &id);
	spank_get_item(sp, S_JOB_LOCAL_TO_GLOBAL_ID, 0, &global);
	spank_get_item(sp, S_JOB_GLOBAL_TO_LOCAL_ID, global, &local);
	spank_get_item(sp, S_SLURM_VERSION, &version);
	spank_get_item(sp, S_SLURM_VERSION_MAJOR, &major);
	spank_get_item(sp, S_JOB_ALLOC_CORES, &cores);
	spank_get_item(sp, S_JOB_ALLOC_MEM, &job_mem);
	spank_get_item(sp, S_STEP_ALLOC_MEM, &step_mem);
	note(file, "items nodes=%u node=%u here=%u all=%u cpus=%u per_task=%u argv=%d,%s env=%d "
	     "gid=%d gids=%d id=%d global=%u local=%u version=%s major=%s cores=%s "
	     "mem=%d,%d\n", nodes, node, here, all, cpus, per_task, argc, argv ? argv[0] : "",
	     env != NULL, (int)gid, ngids > 0, id, global, local, version, major,
	     cores ? cores : "none", (int)job_mem, (int)step_mem);
	note(file, "errors %d %d %d %d %d %d\n", spank_get_item(sp, S_TASK_EXIT_STATUS, &status),
	     spank_getenv(sp, "NO_SUCH", buf, sizeof buf), spank_getenv(sp, "PATH", buf, 2),
	     spank_setenv(sp, "PATH", "x", 0), spank_job_control_setenv(sp, "A", "b", 1),
	     spank_get_item(sp, S_JOB_PID_TO_GLOBAL_ID, getpid(), &global));
}

/* What plugins call besides: lists, the log, questions about the interface. */
static void others(spank_t sp, const char *file)
{
	static char *words[] = { "one", "two", "three" };
	List l = slurm_list_create(NULL);
	char text[64] = "", *w;
	ListIterator i;

	for (int k = 0; k < 3; k++)
		slurm_list_append(l, words[k]);
	i = slurm_list_iterator_create(l);
	while ((w = slurm_list_next(i)))
		snprintf(text + strlen(text), sizeof text - strlen(text), ",%s", w);
	slurm_list_iterator_destroy(i);
	note(file, "others list=%d%s remote=%d known=%d unknown=%d error=%s\n", slurm_list_count(l),
	     text, spank_remote(sp), spank_symbol_supported("slurm_spank_task_init"),
	     spank_symbol_supported("slurm_spank_dance"), spank_strerror(ESPANK_NOSPACE));
	slurm_list_destroy(l);
	slurm_info("words: info %d", 1);
	slurm_verbose("words: verbose %d", 2);
	slurm_debug("words: debug %d", 3);
	slurm_debug2("words: debug2 %d", 4);
	slurm_debug3("words: debug3 %d", 5);
}

int slurm_spank_task_init(spank_t sp, int ac, char *av[])
{
	job_info_msg_t *m = NULL;
	char *arg = NULL, text[256];
	struct rlimit files;
	uint32_t job = 0;

	spank_get_item(sp, S_JOB_ID, &job);
	items(sp, av[0]);
	others(sp, av[0]);
	if (spank_option_getopt(sp, &option, &arg) == ESPANK_SUCCESS)
		spank_setenv(sp, "WORDS_OPTION", arg, 1);
	spank_unsetenv(sp, "WORDS_GONE");
	if (spank_getenv(sp, "WORDS_FILES", text, sizeof text) == ESPANK_SUCCESS && !getrlimit(RLIMIT_NOFILE, &files)) {
		files.rlim_cur = strtoul(text, NULL, 10);
		setrlimit(RLIMIT_NOFILE, &files);
		note(av[0], "node %s\n", getenv("SLURMD_NODENAME"));
	}
	if (slurm_load_job(&m, job, SHOW_DETAIL) == SLURM_SUCCESS) {
		snprintf(text, sizeof text, "%u %s %s", m->job_array[0].time_limit,
			 m->job_array[0].partition, m->job_array[0].name);
		spank_setenv(sp, "WORDS_JOB", text, 1);
		slurm_free_job_info_msg(m);
	}
	slurm_spank_log("words: task_init");
	return seen(sp, ac, av, "task_init");
}

int slurm_spank_task_exit(spank_t sp, int ac, char *av[])
{
	uint32_t by_pid = 99, id = 0;
	int status = -1;
	pid_t pid = 0;

	spank_get_item(sp, S_TASK_EXIT_STATUS, &status);
	spank_get_item(sp, S_TASK_GLOBAL_ID, &id);
	spank_get_item(sp, S_TASK_PID, &pid);
	spank_get_item(sp, S_JOB_PID_TO_GLOBAL_ID, pid, &by_pid);
	note(av[0], "status %d%s\n", status, by_pid == id ? "" : " and another task's pid");
	return seen(sp, ac, av, "task_exit");
}

static int script(spank_t sp, int ac, char *av[], const char *hook)
{
	char *arg = NULL;
	int rc = spank_option_getopt(sp, &option, &arg);

	note(av[0], "%s option %d %s\n", hook, rc, arg ? arg : "none");
	return seen(sp, ac, av, hook);
}

int slurm_spank_job_prolog(spank_t sp, int ac, char *av[])
{
	return script(sp, ac, av, "job_prolog");
}

int slurm_spank_job_epilog(spank_t sp, int ac, char *av[])
{
	return script(sp, ac, av, "job_epilog");
}
