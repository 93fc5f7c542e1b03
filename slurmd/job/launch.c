/* SPDX-License-Identifier: Apache-2.0
 *
 * Starting a step daemon: the process by the loop, the talk with it by a
 * worker, the outcome an event of the job. */
#include <errno.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "slurmd/core/step_name.h"
#include "slurmd/job/children.h"
#include "slurmd/job/early.h"
#include "slurmd/net/ctld.h"
#include "slurmd/job/jobs.h"
#include "slurmd/site/spool.h"
#include "slurmd/job/steps.h"
#include "slurmd/site/own_cpus.h"
#include "wire/base/log.h"
#include "wire/proto/alloc.h"
#include "wire/proto/cred.h"

#define STARTED_TIMEOUT_MS 130000       /* a user's login shell has two minutes */

extern char **environ;

struct launch {
	struct work work;
	struct req *q;
	uint32_t step_id;
	struct step *step;              /* NULL: only its groups are made, and groups_done hears of it */
	void (*groups_done)(void *arg, enum err e);
	void *arg;
	int fd;
	pid_t pid;
	bool unanswered;                /* it ended without a word */
	enum wire_version layout;       /* of the order */
	uint16_t ctld_version;
	char *tres;
	enum log_level log_level;
	enum err result;
	struct err_text why;
};

/* The step daemon has no key to open a token with: it gets the message with the
 * opened credential in the token's place. */
static void body_fill(struct launch *l, struct stepd_start *m, struct wire_out *plain)
{
	const struct wire_frame *f = &l->q->frame;

	m->body = f->body;
	if (!f->tokens)
		return;
	wire_body_pack(plain, f->header.type, l->q->body, f->header.version);
	m->body = (struct wire_mem){ plain->base, (uint32_t)plain->len };
}

static void gres_fill(const struct conf_node *n, struct arena *mem, struct stepd_start *m)
{
	m->gres_count = n ? n->gres_count : 0;
	m->gres = arena_zalloc(mem, (m->gres_count + 1) * sizeof *m->gres);
	for (uint32_t i = 0; i < m->gres_count; i++) {
		const struct conf_gres *g = &n->gres_list[i];

		wire_init(&stepd_gres_desc, &m->gres[i]);
		m->gres[i].name = g->name;
		m->gres[i].type = g->type;
		m->gres[i].count = g->count;
		m->gres[i].file = g->file;
		m->gres[i].cores = g->cores;
		m->gres[i].variables = g->variables;
		m->gres[i].id = g->id;
		m->gres[i].flags = g->flags;
	}
}

static void order_fill(struct launch *l, struct stepd_start *m, struct arena *mem)
{
	struct req *q = l->q;
	const struct site *s = q->site;
	const struct wire_header *h = &q->frame.header;

	wire_init(&stepd_start_desc, m);
	m->type = h->type;
	m->version = wire_version_number(h->version);
	m->peer = q->peer;
	m->orig_addr = h->orig_addr;
	m->auth_uid = q->who.uid;
	m->auth_gid = q->who.gid;
	m->ctld_version = l->ctld_version;
	m->conf_path = s->conf_path;
	m->files = s->texts.v;
	m->files_count = s->texts.count;
	m->node_name = s->name;
	m->spool_dir = s->spool_dir;
	gres_fill(s->node, mem, m);
	m->topo_addr = s->topo_addr;
	m->topo_pattern = s->topo_pattern;
	m->job_id = q->job_id;
	m->step_id = l->step_id;
	m->cpus = s->hw.cpus;
	m->boards = s->hw.boards;
	m->sockets = s->hw.sockets;
	m->cores = s->hw.cores;
	m->threads = s->hw.threads;
	m->conf_cpus = s->cpus;
	m->conf_sockets = s->sockets;
	m->conf_cores = s->cores;
	m->conf_threads = s->threads;
	m->log_level = (uint16_t)l->log_level;
	m->log_file = s->log_path;
	m->cgroup_version = s->cgroup.groups.version;
	m->cgroup_have = s->cgroup.groups.have;
	m->cgroup_root = s->cgroup.groups.root;
	m->cgroup_mount = s->cgroup.groups.mount;
	m->cgroup_control = s->cgroup.groups.control;
	m->tres = l->tres;
	m->user_name = q->cred ? q->cred->id.pw_name : NULL;
}

static enum err script_make(struct launch *l, struct stepd_start *m, struct arena *mem)
{
	struct req *q = l->q;
	const struct batch_job_launch_msg *b = q->body;

	if (q->frame.header.type != REQUEST_BATCH_JOB_LAUNCH)
		return E_OK;
	if (!b->script)
		return E_D_CREATE_BATCH_SCRIPT_ERROR;
	return spool_script_write(q->site->spool_dir, q->job_id, q->cred->id.uid,
				  q->cred->id.gid, b->script, mem, &m->script_path);
}

static void talk_run(struct work *w)
{
	struct launch *l = work_of(w, struct launch, work);
	struct stepd_start order;
	struct stepd_started answer;
	struct wire_out plain = { 0 };
	struct arena mem = { 0 };

	order_fill(l, &order, &mem);
	body_fill(l, &order, &plain);
	l->result = script_make(l, &order, &mem);
	if (!l->result) {
		l->result = stepd_order_send(l->fd, &order, l->layout);
		if (!l->result)
			l->result = stepd_recv(l->fd, &stepd_started_desc, &answer, &mem,
					       STARTED_TIMEOUT_MS);
		l->unanswered = l->result == E_COMMUNICATIONS_SEND_ERROR ||
				l->result == E_COMMUNICATIONS_RECEIVE_ERROR;
	}
	if (!l->result && answer.rc) {
		l->result = (enum err)answer.rc;
		err_set(&l->why, l->result, "%s", answer.why ? answer.why : "");
		if (l->result == E_D_CPU_BIND_ERROR || l->result == E_D_CPU_LAYOUT_ERROR)
			l->q->why = arena_strdup(&l->q->mem, l->why.text);
	}
	close(l->fd);
	wire_out_fini(&plain);
	arena_fini(&mem);
}

/* What ps shows, and admins look for: "slurmstepd: [5.batch]". */
static void title_fill(const struct req *q, uint32_t step_id, char *out, size_t size)
{
	char name[STEP_NAME];

	snprintf(out, size, "slurmstepd: [%s]",
		 step_name(q->job_id, step_id, q->het_comp, name));
}

static pid_t stepd_spawn(struct launch *l, int fd)
{
	const struct req *q = l->q;
	char *argv[] = { NULL, l->step ? NULL : "groups", NULL };
	char title[64];
	pid_t pid;

	title_fill(q, l->step_id, title, sizeof title);
	argv[0] = title;
	own_cpus_leave();
	pid = children_start(q->d, q->site->stepd_path, argv, environ, fd, -1, steps_reaped, q->d);
	if (pid < 0)                    /* what another machine has replaced is gone for us */
		pid = children_start(q->d, q->d->stepd_file, argv, environ, fd, -1, steps_reaped, q->d);
	if (pid < 0)
		log_error("cannot start %s: %m", q->d->stepd_file);
	own_cpus_return();
	return pid;
}

/* A step daemon that is killed leaves its socket, which the next slurmd would take for that of a lost step. */
static void files_remove(const struct launch *l)
{
	const struct site *site = l->q->site;
	const struct step *s = l->step;
	char path[4096];

	stepd_socket_path(path, sizeof path, site->spool_dir, site->name, s->job_id, s->step_id, s->het_comp);
	(void)unlink(path);
	if (s->step_id == STEP_BATCH)
		spool_job_remove(site->spool_dir, s->job_id);
}

static void launch_failed(struct launch *l)
{
	struct req *q = l->q;
	struct daemon *d = q->d;
	struct node_job_event ev = {
		.type = NODE_JOB_STEP_FAILED, .job_id = q->job_id, .ref = q->ref,
		.code = (uint32_t)l->result,
		.batch = q->frame.header.type == REQUEST_BATCH_JOB_LAUNCH,
	};
	char name[STEP_NAME];

	/* the words of the local protocol mean nothing to a client */
	if (ev.code >= 1000 && ev.code < 1100)
		ev.code = (uint32_t)E_FAIL;
	log_error("step %s did not start: %s%s%s",
		  step_name(q->job_id, l->step->step_id, q->het_comp, name), err_str(l->result), l->why.text[0] ? ": " : "", l->why.text);
	if (l->pid > 0)
		kill(l->pid, SIGKILL);
	files_remove(l);
	/* of a script's the controller hears later, and for this reason, too */
	if (!ev.batch && spool_fault(ev.code))
		ctld_drain(d, spool_fault(ev.code));
	steps_drop(d, l->step);
	jobs_event(d, &ev);
}

static void launch_free(struct launch *l)
{
	req_unref(l->q);
	free(l->tres);
	free(l);
}

static void launch_try(struct launch *l);

static void groups_made(struct launch *l)
{
	if (l->result)
		log_error("job %u: no control groups for its Prolog: %s", l->q->job_id, l->why.text[0] ? l->why.text : err_str(l->result));
	l->groups_done(l->arg, l->result);
}

/* The step has set the limits of its credential, which is older than the job's lower limit. */
static void memory_catch_up(const struct step *s)
{
	struct ask *a;

	if (!s->job_mb)
		return;
	a = ask_new(s->d, STEPD_MEMORY, 0);
	a->q.flags = s->job_mb;
	ask_add(a, s);
	ask_start(a);
}

static void talk_done(struct work *w)
{
	struct launch *l = work_of(w, struct launch, work);
	struct req *q = l->q;
	struct daemon *d = q->d;

	/* the files of an older build may have come back under us */
	if (l->unanswered && l->layout > NODE_LAYOUT_OLDEST) {
		l->layout--;
		launch_try(l);
		return;
	}
	if (!l->step) {
		groups_made(l);
	} else if (l->result) {
		launch_failed(l);
	} else {
		struct node_job_event ev = { .type = NODE_JOB_STEP_UP, .job_id = q->job_id,
				       .ref = q->ref };

		log_debug("step %u.%u started, pid %d", q->job_id, l->step->step_id,
			  (int)l->pid);
		if (q->frame.header.type == REQUEST_LAUNCH_TASKS) {
			req_answer_rc_msg(q, 0, NULL);
			req_flush(q);
		}
		l->step->up = true;
		l->step->pid = l->pid;
		l->step->node_rank = q->share ? q->share->step_node_index : 0;
		memory_catch_up(l->step);
		early_deliver(l->step, q->cred->ctime);
		jobs_event(d, &ev);
		steps_up(d, l->step, l->pid);
	}
	launch_free(l);
}

/* Start a slurmstepd and talk with it; l is gone when that is over. */
static void launch_try(struct launch *l)
{
	struct req *q = l->q;
	int p[2] = { -1, -1 };

	l->result = E_OK;
	l->unanswered = false;
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, p)) {
		log_error("socketpair: %m");
		l->result = E_D_FORK_FAILED;
	} else {
		l->pid = stepd_spawn(l, p[1]);
		if (l->pid < 0) {
			l->result = E_D_FORK_FAILED;
			close(p[0]);
		}
		close(p[1]);
		l->fd = p[0];
	}
	if (l->result) {
		talk_done(&l->work);
		return;
	}
	l->work = (struct work){ .run = talk_run, .done = talk_done };
	lanes_submit(q->d->lanes, &l->work, l->step ? l->step->uid : q->cred->id.uid);
}

/* systemd takes the scope of the steps away when its last process was killed.  slurmd waits while it asks for
 * another, so after a failure it does not ask for some time. */
static void scope_renew(const struct site *s)
{
	static int64_t not_before;
	const struct cgroups *g = &s->cgroup.groups;
	struct cgroup_node again = { 0 };
	struct arena mem = { 0 };

	if (g->version != 2 || !g->have || !access(g->root, F_OK) || clock_mono_sec() < not_before)
		return;
	log_error("%s has gone and is made again", g->root);
	site_cgroups_open(s, &mem, &again);
	if (access(g->root, F_OK)) {
		log_error("%s could not be made again: %s", g->root, again.gap ? again.gap : "restart slurmd");
		not_before = clock_mono_sec() + 600;
	}
	arena_fini(&mem);
}

static struct launch *launch_new(struct req *q, uint32_t step_id)
{
	struct daemon *d = q->d;
	struct launch *l = mem_zalloc(sizeof *l);

	scope_renew(q->site);
	l->q = req_ref(q);
	l->fd = -1;
	l->step_id = step_id;
	l->layout = NODE_LAYOUT_NEWEST;
	l->ctld_version = ctld_version_number(d);
	l->tres = mem_strdup(d->tres);
	l->log_level = log_level_file();
	return l;
}

void launch_groups(struct req *q, void (*done)(void *arg, enum err e), void *arg)
{
	struct launch *l = launch_new(q, STEP_EXTERN);

	l->groups_done = done;
	l->arg = arg;
	launch_try(l);
}

void launch_start(struct req *q, bool extern_step)
{
	struct daemon *d = q->d;
	uint32_t step_id = extern_step ? STEP_EXTERN : q->step_id;
	struct launch *l = launch_new(q, step_id);

	l->step = steps_find(d, q->job_id, step_id, q->het_comp);
	if (!l->step)
		l->step = steps_reserve(d, q->job_id, step_id, q->het_comp,
					q->cred ? q->cred->id.uid : NO_VAL);
	if (q->cred)
		l->step->sluid = q->cred->step_id.sluid;
	launch_try(l);
}
