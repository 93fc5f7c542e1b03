/* SPDX-License-Identifier: Apache-2.0
 *
 * The MPI server's process from its fork to its end.  The types (pmix.c, pmi.c)
 * only add their protocol. */
#include "slurmd/stepd/mpi/server.h"

#include <arpa/inet.h>
#include <errno.h>
#include <event2/event.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "slurmd/stepd/given/abode.h"
#include "wire/proto/mpi.h"
#include "wire/proto/step.h"

#define GATHER_WIDTH 16
#define FLUSH_TRIES 500         /* every 10 ms: for nodes that have not read all yet */
#define GONE_SEC 2
#define END_SEC 10              /* a library that does not end is not waited for */

extern char **environ;

void server_say(struct server *v, enum log_level level, const char *fmt, ...)
{
	struct mpi_notice n;
	struct strbuf b = {0};
	char text[1024];
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	strbuf_printf(&b, "mpi/%s: %s", v->type, text);
	wire_init(&mpi_notice_desc, &n);
	n.text = b.s;
	n.level = (uint16_t)level;
	(void)stepd_send(v->control, &mpi_notice_desc, &n);
	strbuf_fini(&b);
}

int server_srun_connect(const struct step *s, const char *variable)
{
	const char *port = envv_get(&s->env, variable);
	struct wire_addr a;

	if (!port || !s->peers || !s->peers->resp.family)
		return -1;
	a = s->peers->resp;
	a.port = (uint16_t)atoi(port);
	return rpc_connect(&a, 5000);
}

/* --- the end of a program by itself --- */

struct abort_order {
	struct server *v;
	bool tell;
	int status;
};

/* srun's MPI part listens for the exit code: four bytes, sent back when taken. */
static void srun_tell(const struct step *s, int status)
{
	uint32_t word = htonl((uint32_t)status);
	struct pollfd p = { .fd = server_srun_connect(s, "SLURM_PMIXP_ABORT_AGENT_PORT"), .events = POLLIN };

	if (p.fd < 0)
		return;
	if (rpc_send(p.fd, &word, sizeof word, 5000) == E_OK && poll(&p, 1, 5000) > 0)
		(void)!read(p.fd, &word, sizeof word);
	close(p.fd);
}

/* To whoever made the step: the controller, or the job's step manager. */
static enum err step_kill(const struct step *s, const struct job_step_kill_msg *m)
{
	const char *manager = s->launch->stepmgr;
	struct abode at;
	struct rpc_ctld ctld = s->ctld;
	struct rpc_reply reply = {0};
	struct err_text why = {""};
	struct wire_addr a;
	enum err e;

	if (manager && *manager) {
		(void)abode_find(s->conf, s->cred, manager, &at);
		e = rpc_resolve(at.host, at.port, &a);
		if (!e)
			e = rpc_call(s->auth, &a, s->version, s->conf->slurmd_uid,
				     REQUEST_CANCEL_JOB_STEP, m, ctld.timeout_ms, &reply, &why);
	} else {
		e = rpc_ctld_call(&ctld, REQUEST_CANCEL_JOB_STEP, m, &reply, &why);
	}
	if (!e)
		e = rpc_reply_code(&reply);
	rpc_reply_fini(&reply);
	return e;
}

static void *abort_main(void *arg)
{
	struct abort_order *o = arg;
	struct server *v = o->v;
	struct job_step_kill_msg m;
	struct mpi_notice n;
	enum err e;

	if (o->tell)
		srun_tell(v->step, o->status);
	wire_init(&job_step_kill_msg_desc, &m);
	m.step_id = v->step->id;
	m.step_id.step_het_comp = NO_VAL;
	if (v->step->job_id != v->step->id.job_id) {    /* the leader stands for all components */
		m.step_id.job_id = v->step->job_id;
		m.step_id.sluid = 0;
	}
	/* since 26.05 the other ranks have KillWait to save their work */
	m.signal = wire_version_in(v->step->release, SINCE(26_05)) ? WSIG_TERM_KILL : SIGKILL;
	m.flags = o->tell && !o->status ? KILL_NO_SIG_FAIL : 0;
	e = step_kill(v->step, &m);
	free(o);
	if (!e)
		return NULL;
	server_say(v, LVL_ERROR, "cannot cancel the step, only the tasks of %s: %s",
		   v->step->start.node_name, err_str((int)e));
	wire_init(&mpi_notice_desc, &n);
	n.signal = SIGKILL;
	(void)stepd_send(v->control, &mpi_notice_desc, &n);
	return NULL;
}

static bool aborting;           /* all ranks tend to do it together */

void server_abort(struct server *v, const int *status)
{
	struct abort_order *o;
	pthread_t t;

	if (aborting)
		return;
	aborting = true;
	o = mem_alloc(sizeof *o);
	*o = (struct abort_order){ v, status != NULL, status ? *status : 0 };
	if (pthread_create(&t, NULL, abort_main, o))
		(void)abort_main(o);
	else
		pthread_detach(t);
}

static void on_gone_time(evutil_socket_t fd, short what, void *arg)
{
	struct server *v = arg;

	(void)fd, (void)what;
	if (aborting)
		return;
	server_say(v, LVL_ERROR, "task %u is gone without having finished: the step is killed",
		   v->gone);
	server_abort(v, NULL);
}

void server_gone(struct server *v, uint32_t rank)
{
	struct timeval grace = { .tv_sec = GONE_SEC };

	if (aborting || v->gone != NO_VAL)
		return;
	v->gone = rank;
	event_base_once(v->base, -1, EV_TIMEOUT, on_gone_time, v, &grace);
}

void server_left(struct server *v, uint32_t rank)
{
	v->left = rank;
	if (v->failed && rank != NO_VAL)
		server_gone(v, rank);
}

/* Our tasks have all ended, one of them too early: another node sees to the rest. */
static void gone_tell(struct server *v)
{
	uint32_t rank = v->kind->unfinished(v);
	struct mpi_frame f;

	if (rank == NO_VAL || aborting || v->world.node_count < 2 || (v->kind->may_leave && !v->failed))
		return;
	wire_init(&mpi_frame_desc, &f);
	f.kind = MESH_GONE;
	f.rank = rank;
	mesh_send(v->mesh, v->world.here ? 0 : 1, &f);
}

/* --- other nodes --- */

static void on_frame(void *arg, const struct mpi_frame *f)
{
	struct server *v = arg;

	if (f->kind == MESH_UP || f->kind == MESH_DOWN)
		gather_frame(v->gather, f);
	else if (f->kind == MESH_GONE)
		server_gone(v, f->rank);
	else
		v->kind->frame(v, f);
}

static void on_lost(void *arg, uint32_t node, const char *why)
{
	struct server *v = arg;

	server_say(v, LVL_VERBOSE, "%s: %s", v->world.node[node], why);
	gather_lost(v->gather, node);
	if (v->kind->lost)
		v->kind->lost(v, node, why);
}

static void on_send(void *arg, uint32_t node, struct mpi_frame *f)
{
	struct server *v = arg;

	mesh_send(v->mesh, node, f);
}

static void on_gathered(void *arg, void *token, bool ok, char *data, size_t len)
{
	struct server *v = arg;

	v->kind->gathered(token, ok, data, len);
}

static enum err network_start(struct server *v, struct err_text *why)
{
	const struct mesh_config m = {
		.base = v->base, .auth = v->step->auth, .conf = v->step->conf, .cred = v->step->cred,
		.world = &v->world, .version = v->step->version, .door = v->door,
		.got = on_frame, .lost = on_lost, .arg = v,
	};
	const struct gather_config g = {
		.here = v->world.here, .width = GATHER_WIDTH, .send = on_send,
		.done = on_gathered, .arg = v,
	};

	v->mesh = mesh_new(&m);
	v->gather = gather_new(&g);
	return v->mesh ? E_OK : err_set(why, E_FAIL, "pipe: %s", strerror(errno));
}

/* --- the process --- */

/* Settings of the MPI libraries may come from the user's environment; anything else
 * there is for the tasks. */
static void environment_make(const struct step *s)
{
	static const char *const prefix[] = { "PMIX_MCA_", "PMIX_DEBUG", "UCX_" };
	struct envv e = {0};

	for (uint32_t i = 0; i < s->env.n; i++)
		for (size_t k = 0; k < sizeof prefix / sizeof *prefix; k++)
			if (!strncmp(s->env.v[i], prefix[k], strlen(prefix[k])))
				envv_put(&e, s->env.v[i]);
	envv_set(&e, "PATH", "/usr/bin:/bin");
	/* the library ends with a fault when this node does not know the user either */
	envv_set(&e, "HOME", "%s", s->home ? s->home : "/");
	/* hwloc looks for graphics cards by calling every X display of this machine, and would
	 * wait for ever for one that accepts and is silent: any user's program can be that */
	envv_set(&e, "HWLOC_COMPONENTS", "-gl");
	environ = e.v;
}

static void on_control(evutil_socket_t fd, short what, void *arg)
{
	struct server *v = arg;
	char word;

	(void)what;
	if (recv((int)fd, &word, 1, MSG_DONTWAIT) <= 0) {
		event_base_loopbreak(v->base);
	} else if (word == SERVER_TASK_FAILED) {
		v->failed = true;
		server_left(v, v->left);
	} else if (word == SERVER_TASKS_ENDED) {
		gone_tell(v);
	}
}

/* What the last gathering sent may still be on its way. */
static void server_flush(struct server *v)
{
	struct timeval step = { .tv_usec = 10000 };

	for (int i = 0; i < FLUSH_TRIES && mesh_busy(v->mesh); i++) {
		event_base_loopexit(v->base, &step);
		event_base_dispatch(v->base);
	}
}

static void process_begin(struct server *v)
{
	uint32_t n = v->task_fds ? v->step->task_count : 0;
	int *keep = mem_alloc((n + 2) * sizeof *keep);

	for (uint32_t i = 0; i < n; i++)
		keep[i] = v->task_fds[i];
	keep[n++] = v->control;
	keep[n++] = v->door;
	user_server(v->step, keep, n);  /* for the log see server_say() */
	free(keep);
	environment_make(v->step);
}

[[noreturn]] static void server_end(struct server *v, int code);
static void server_end(struct server *v, int code)
{
	(void)signal(SIGALRM, SIG_DFL);
	alarm(END_SEC);
	v->kind->stop(v);
	_exit(code);
}

void server_main(struct server *v)
{
	struct mpi_ready r;
	struct err_text why = {""};
	struct event *control;

	process_begin(v);
	v->gone = v->left = NO_VAL;
	wire_init(&mpi_ready_desc, &r);
	r.tasks_count = v->step->task_count;
	r.tasks = mem_zalloc(r.tasks_count * sizeof *r.tasks);
	v->base = event_base_new();
	r.rc = (uint32_t)network_start(v, &why);
	if (!r.rc)
		r.rc = (uint32_t)v->kind->start(v, &r, &why);
	r.why = why.text;
	if (stepd_send(v->control, &mpi_ready_desc, &r) != E_OK || r.rc)
		server_end(v, 1);       /* the step was given up, or we are of no use */
	control = event_new(v->base, v->control, EV_READ | EV_PERSIST, on_control, v);
	event_add(control, NULL);
	event_base_dispatch(v->base);
	event_del(control);
	server_flush(v);
	server_end(v, 0);
}
