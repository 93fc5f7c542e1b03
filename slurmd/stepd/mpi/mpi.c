/* SPDX-License-Identifier: Apache-2.0
 *
 * The step daemon's side of MPI: choose the type, start its server, hand the tasks
 * what they need, end it.  May not: speak with tasks or other nodes about MPI. */
#include "slurmd/stepd/mpi/mpi.h"

#include <errno.h>
#include <event2/event.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "slurmd/site/spool.h"
#include "slurmd/stepd/mpi/server.h"
#include "slurmd/stepd/report/report.h"
#include "slurmd/stepd/track/proc.h"
#include "wire/base/log.h"
#include "wire/proto/mpi.h"

#define READY_MS 60000
#define COMPONENT_GAP_MS 100
#define END_TRIES 3000          /* 10 ms each */

static struct mpi {
	struct server v;
	pid_t pid;                      /* 0: no server */
	bool ended;                     /* and reaped */
	int control;
	int *task_fds;                  /* the tasks' ends; NULL none */
	struct event *event;
	struct arena mem;
	struct mpi_ready ready;
} mpi = { .control = -1 };

/* "pmix", "pmix_v4": the part before the version. */
static const struct server_kind *kind_find(const char *type)
{
	static const struct server_kind *const kinds[] = { &server_pmix, &server_pmi2 };

	for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
		size_t n = strlen(kinds[i]->name);

		if (!strncmp(type, kinds[i]->name, n) &&
		    (!type[n] || (!strncmp(type + n, "_v", 2) && type[n + 2])))
			return kinds[i];
	}
	return NULL;
}

static bool wants_none(const struct step *s, const char *type)
{
	return s->kind != KIND_TASKS || s->id.step_id == STEP_INTERACTIVE || !type ||
	       streq(type, "none") || streq(type, "openmpi");
}

static enum err mpi_refuse(const char *type, const char *why)
{
	log_error("mpi/%s: %s", type, why);
	return E_MPI_PLUGIN_NAME_INVALID;
}

/* The user's own directory in ours. */
static enum err directory_make(struct step *s, struct server *v)
{
	char *name = world_directory(s, &v->world, v->kind->name);

	v->dir = mem_printf("%s/%s", s->start.spool_dir, name);
	free(name);
	if (user_directory_make(s, v->dir) != E_OK) {
		const char *fault = spool_fault((uint32_t)errno);

		log_error("mpi/%s: %s: %s", v->type, v->dir, strerror(errno));
		if (fault)
			report_drain(s, fault);
		return E_D_SETUP_ENVIRONMENT_ERROR;
	}
	return E_OK;
}

static enum err task_sockets_make(struct step *s, struct server *v)
{
	mpi.task_fds = mem_alloc(s->task_count * sizeof *mpi.task_fds);
	v->task_fds = mem_alloc(s->task_count * sizeof *v->task_fds);
	for (uint32_t i = 0; i < s->task_count; i++) {
		int p[2];

		if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, p) < 0) {
			log_error("mpi/%s: socketpair: %s", v->type, strerror(errno));
			return E_D_SETUP_ENVIRONMENT_ERROR;
		}
		v->task_fds[i] = p[0];
		mpi.task_fds[i] = p[1];
	}
	return E_OK;
}

static enum err server_fork(struct step *s, struct server *v)
{
	int p[2];

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, p) < 0) {
		log_error("mpi/%s: socketpair: %s", v->type, strerror(errno));
		return E_D_SETUP_ENVIRONMENT_ERROR;
	}
	mpi.pid = fork();
	if (mpi.pid == 0) {
		v->control = p[1];
		server_main(v);
	}
	close(p[1]);
	mpi.control = p[0];
	if (mpi.pid < 0) {
		mpi.pid = 0;
		log_error("mpi/%s: fork: %s", v->type, strerror(errno));
		return E_D_FORK_FAILED;
	}
	proc_spare(mpi.pid);
	for (uint32_t i = 0; v->task_fds && i < s->task_count; i++)
		close(v->task_fds[i]);
	close(v->door);
	return E_OK;
}

/* PMIxEnv of mpi.conf ("A=1;B=2"), and the key with which the processes of one program
 * know each other on fabrics of the PSM2 kind. */
static void pmix_env(struct step *s)
{
	static const char key[] = "OMPI_MCA_orte_precondition_transports";
	char *list = arena_strdup(&s->mem, s->conf->mpi.pmixenv), *rest = NULL;
	uint32_t job = s->id.job_id, step = s->id.step_id;

	for (char *e = list ? strtok_r(list, ";", &rest) : NULL; e; e = strtok_r(NULL, ";", &rest))
		envv_put(&s->env, e);
	if (!envv_get(&s->env, key))
		envv_set(&s->env, key, "%08x%08x-%08x%08x", job, step, job, step);
}

/* The components of a program end together, after MPI_Finalize.  Before 24.05.4 srun then has a thread for each
 * that joins the one thread of its PMIx plugin, and all but one wait for ever: it has to hear of them in turn. */
static void pmix_end_in_turn(struct step *s, const struct world *w)
{
	if (wire_version_in(s->version, UNTIL(24_05)))
		s->end_delay_ms = w->app_of[w->ranks[w->here][0]] * COMPONENT_GAP_MS;
}

enum err mpi_start(struct step *s)
{
	const char *type = envv_get(&s->env, "SLURM_MPI_TYPE");
	struct server *v = &mpi.v;
	struct err_text why = {""};
	enum err e;

	if (wants_none(s, type))
		return E_OK;
	v->step = s;
	v->type = arena_strdup(&s->mem, type);
	v->kind = kind_find(type);
	if (!v->kind)
		return mpi_refuse(type, "this node has no such MPI type");
	if (v->kind == &server_pmix)
		pmix_env(s);
	if (world_load(s, &v->world, &why) != E_OK)
		return mpi_refuse(type, why.text);
	if (v->kind == &server_pmix)
		pmix_end_in_turn(s, &v->world);
	if ((e = directory_make(s, v)) != E_OK)
		return e;
	v->door = mesh_door(s->start.spool_dir, s->start.node_name, &v->world, s->uid);
	if (v->door < 0) {
		log_error("mpi/%s: no socket in %s: %s", type, s->start.spool_dir,
			  strerror(errno));
		return E_D_SETUP_ENVIRONMENT_ERROR;
	}
	if (v->kind->task_sockets && (e = task_sockets_make(s, v)) != E_OK)
		return e;
	return server_fork(s, v);
}

/* What a process of the user's writes must not look like other lines. */
static void line_clean(char *text)
{
	for (; *text; text++)
		if ((unsigned char)*text < ' ')
			*text = ' ';
}

static void on_notice(evutil_socket_t fd, short what, void *arg)
{
	struct arena mem = {0};
	struct mpi_notice n;
	char *text;

	(void)what, (void)arg;
	if (stepd_recv((int)fd, &mpi_notice_desc, &n, &mem, 1000) != E_OK) {
		event_del(mpi.event);
	} else if (n.text) {
		text = arena_strdup(&mem, n.text);
		line_clean(text);
		log_line(n.level < LVL_ERROR ? LVL_ERROR : (enum log_level)n.level, "%s", text);
	} else if (n.signal) {
		(void)proc_signal((int)n.signal, true);
	}
	arena_fini(&mem);
}

enum err mpi_wait(struct step *s)
{
	char *why;
	enum err e;

	if (!mpi.pid)
		return E_OK;
	e = stepd_recv(mpi.control, &mpi_ready_desc, &mpi.ready, &mpi.mem, READY_MS);
	if (!e && mpi.ready.rc) {
		why = arena_strdup(&mpi.mem, mpi.ready.why ? mpi.ready.why : "no reason given");
		line_clean(why);
		log_error("mpi/%s: %s", mpi.v.type, why);
		return mpi.ready.rc == (uint32_t)E_MPI_PLUGIN_NAME_INVALID ?
		       E_MPI_PLUGIN_NAME_INVALID : E_D_SETUP_ENVIRONMENT_ERROR;
	}
	if (e || mpi.ready.tasks_count != s->task_count) {
		log_error("mpi/%s: its server does not start", mpi.v.type);
		return E_D_SETUP_ENVIRONMENT_ERROR;
	}
	mpi.event = event_new(s->base, mpi.control, EV_READ | EV_PERSIST, on_notice, NULL);
	event_add(mpi.event, NULL);
	return E_OK;
}

void mpi_env_task(const struct task *t, struct envv *e)
{
	const struct mpi_task_env *own;

	if (!mpi.pid || t->ltid >= mpi.ready.tasks_count)
		return;
	if (mpi.task_fds) {
		(void)fcntl(mpi.task_fds[t->ltid], F_SETFD, 0);
		envv_set(e, "PMI_FD", "%d", mpi.task_fds[t->ltid]);
	}
	own = &mpi.ready.tasks[t->ltid];
	envv_unset_prefix(e, "SLURM_PMI2_");    /* srun's words to the server of stock */
	for (uint32_t i = 0; i < own->env_count; i++)
		if (own->env[i])
			envv_put(e, own->env[i]);
}

int mpi_task_fd(const struct task *t)
{
	return mpi.task_fds ? mpi.task_fds[t->ltid] : -1;
}

void mpi_tasks_forked(void)
{
	for (uint32_t i = 0; mpi.task_fds && i < mpi.v.step->task_count; i++)
		close(mpi.task_fds[i]);
	free(mpi.task_fds);
	mpi.task_fds = NULL;
}

bool mpi_reaped(pid_t pid)
{
	if (!mpi.pid || pid != mpi.pid)
		return false;
	mpi.ended = true;
	return true;
}

static void server_tell(char word)
{
	if (mpi.control >= 0)
		(void)send(mpi.control, &word, 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

void mpi_task_failed(void)
{
	if (!mpi.v.failed)
		server_tell(SERVER_TASK_FAILED);
	mpi.v.failed = true;
}

void mpi_tasks_ended(bool cancelled)
{
	server_tell(cancelled ? SERVER_CANCELLED : SERVER_TASKS_ENDED);
}

void mpi_stop(void)
{
	if (mpi.event)
		event_free(mpi.event);
	mpi.event = NULL;
	if (mpi.control >= 0)
		close(mpi.control);
	mpi.control = -1;
}

/* The server has cleared it, unless it was killed: then somebody who is nothing but the
 * user does, as what is in there is the user's doing. */
static void directory_remove(const struct step *s, const char *dir)
{
	pid_t pid;

	if (rmdir(dir) == 0 || errno == ENOENT)
		return;
	pid = fork();
	if (pid == 0) {
		if (user_become(s) == E_OK)
			user_directory_clear(dir);
		_exit(0);
	}
	if (pid > 0)
		(void)waitpid(pid, NULL, 0);
	(void)rmdir(dir);
}

void mpi_fini(struct step *s)
{
	const struct server *v = &mpi.v;

	if (!v->kind)
		return;
	mpi_stop();
	for (int i = 0; mpi.pid && !mpi.ended && i < END_TRIES; i++) {
		if (waitpid(mpi.pid, NULL, WNOHANG) != 0)
			mpi.ended = true;
		else
			usleep(10000);
	}
	if (mpi.pid && !mpi.ended)
		(void)kill(mpi.pid, SIGKILL);
	mesh_door_remove(s->start.spool_dir, s->start.node_name, &v->world);
	if (v->dir)
		directory_remove(s, v->dir);
	arena_fini(&mpi.mem);
}
