/* SPDX-License-Identifier: Apache-2.0
 *
 * See script.h.  What the script is told is what stock's manual promises, and where the
 * database is. */
#include "slurmdbd/roll/script.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "daemon/program.h"
#include "slurmdbd/roll/purge.h"
#include "wire/base/log.h"
#include "wire/proto/dbd_cond.h"

#define LOOK_MS 100
#define END_SEC 5

static const struct told {
	const char *kept, *last;
	size_t age;
} told[] = {
#define AGE(m) offsetof(struct slurmdb_archive_cond, purge_##m)
	{ "EVENTS", "EVENT", AGE(event) },
	{ "JOBS", "JOB", AGE(job) },
	{ "RESV", "RESV", AGE(resv) },
	{ "STEPS", "STEP", AGE(step) },
	{ "SUSPEND", "SUSPEND", AGE(suspend) },
	{ "TXN", "TXN", AGE(txn) },
	{ "USAGE", "USAGE", AGE(usage) },
	{ "JOB_ENV", "JOB_ENV", AGE(jobenv) },
	{ "JOB_SCRIPT", "JOB_SCRIPT", AGE(jobscript) },
#undef AGE
};
#define TOLD (sizeof told / sizeof told[0])

/* False: nothing is ever old. */
static bool env_make(char **env, struct arena *mem, const struct settings *set,
		     const struct slurmdb_archive_cond *c, const char *cluster, int64_t now)
{
	bool any = false;

	*env++ = arena_strdup(mem, "PATH=/usr/bin:/bin:/usr/sbin:/sbin");
	*env++ = arena_printf(mem, "SLURM_ARCHIVE_CLUSTER=%s", cluster);
	*env++ = arena_printf(mem, "SLURM_ARCHIVE_DATABASE=%s", set->database);
	for (size_t i = 0; i < TOLD; i++) {
		uint32_t age = *(const uint32_t *)((const char *)c + told[i].age);
		int64_t before = purge_time(now, age);

		if (!before)
			continue;
		*env++ = arena_printf(mem, "SLURM_ARCHIVE_%s=%d", told[i].kept,
				      (age & PURGE_ARCHIVE) != 0);
		*env++ = arena_printf(mem, "SLURM_ARCHIVE_LAST_%s=%lld", told[i].last,
				      (long long)before - 1);
		any = true;
	}
	*env = NULL;
	return any;
}

/* Its end, or ours: then it is asked to end, too, and has some seconds for that. */
static int script_wait(struct service *s, pid_t pid)
{
	struct pollfd p[2] = { { .fd = (int)syscall(SYS_pidfd_open, pid, 0), .events = POLLIN },
			       { .fd = s->end_fd, .events = POLLIN } };
	time_t limit = 0;
	int status = 0;

	while (!waitpid(pid, &status, WNOHANG)) {
		/* an old kernel knows no pidfd_open: look now and then */
		(void)poll(p, limit ? 1 : 2, limit || p[0].fd < 0 ? LOOK_MS : -1);
		if (limit && time(NULL) >= limit) {
			kill(-pid, SIGKILL);
		} else if (!limit && p[1].revents) {
			kill(-pid, SIGTERM);
			limit = time(NULL) + END_SEC;
		}
	}
	if (p[0].fd >= 0)
		close(p[0].fd);
	return status;
}

static enum err script_for(struct service *s, const struct slurmdb_archive_cond *c,
			   const char *cluster, int64_t now)
{
	const char *path = s->set->archive_script;
	char *env[4 + 2 * TOLD];
	struct arena mem = { 0 };
	int e = 0, status = 0;
	pid_t pid;

	if (path && env_make(env, &mem, s->set, c, cluster, now)) {
		e = program_start(path, env, &pid);
		if (!e)
			status = script_wait(s, pid);
	}
	arena_fini(&mem);
	if (e)
		log_error("ArchiveScript %s: %s", path, strerror(e));
	else if (status)
		log_error("ArchiveScript %s for cluster %s: %s %d", path, cluster,
			  WIFEXITED(status) ? "exit code" : "signal",
			  WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
	return e || status ? E_FAIL : E_OK;
}

enum err archive_script_run(struct service *s, const struct slurmdb_archive_cond *c, int64_t now)
{
	struct db *db = service_reader_take(s, NULL);
	const struct slurmdb_job_cond *of = &c->job_cond;
	struct arena mem = { 0 };
	const char **cluster;
	struct query q;
	enum err e = E_OK;
	uint32_t n;

	if (!db)
		return E_DB_CONNECTION;
	query_begin(&q, db, "SELECT name FROM cluster WHERE deleted=0");
	query_in(&q, "name", (const char *const *)of->cluster_list, of->cluster_list_count);
	n = query_names(&q, &mem, &cluster);
	service_reader_give(s, db, NULL);
	for (uint32_t i = 0; i < n && !e; i++)
		e = script_for(s, c, cluster[i], now);
	arena_fini(&mem);
	return e;
}
