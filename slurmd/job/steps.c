/* SPDX-License-Identifier: Apache-2.0
 *
 * See steps.h.  Keeps: a step in the table that is up is watched, so that its
 * end is seen even if an earlier slurmd started it. */
#include "slurmd/job/steps.h"

#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "slurmd/core/step_name.h"
#include "slurmd/job/jobs.h"
#include "slurmd/job/orphan.h"
#include "slurmd/net/req.h"
#include "slurmd/site/cpufreq.h"
#include "slurmd/site/spool.h"
#include "slurmd/job/stock_stepd.h"
#include "wire/base/log.h"
#include "wire/proto/base.h"
#include "wire/states.h"

#define REMAINS_LOOK_USEC 500000

struct steps {
	struct step *first;
	uint32_t *epilogs, epilog_count;        /* jobs whose adopted extern step has run the Epilog */
};

struct steps *steps_new(void)
{
	return mem_zalloc(sizeof(struct steps));
}

struct step *steps_first(const struct daemon *d)
{
	return d->steps->first;
}

struct step *steps_find(const struct daemon *d, uint32_t job_id, uint32_t step_id,
			uint32_t het_comp)
{
	for (struct step *s = d->steps->first; s; s = s->next)
		if (s->job_id == job_id && s->step_id == step_id &&
		    (s->het_comp == het_comp || het_comp == NO_VAL))
			return s;
	return NULL;
}

const struct step *steps_of_job(const struct daemon *d, uint32_t job_id)
{
	const struct step *found = NULL;

	/* rather one whose owner is known */
	for (struct step *s = d->steps->first; s && (!found || found->uid == NO_VAL); s = s->next)
		if (s->job_id == job_id)
			found = s;
	return found;
}

void steps_name_job(struct req *q)
{
	struct step_id_members *id = wire_sluid_alone(q->frame.header.type, q->body, q->frame.header.version);

	for (const struct step *s = id ? steps_first(q->d) : NULL; s; s = s->next)
		if (s->sluid == id->sluid)
			id->job_id = s->job_id;
}

struct step *steps_reserve(struct daemon *d, uint32_t job_id, uint32_t step_id,
			   uint32_t het_comp, uint32_t uid)
{
	struct step *s;

	if (steps_find(d, job_id, step_id, het_comp))
		return NULL;
	if (step_id == STEP_EXTERN)     /* the Epilog of the job's earlier run does not count for this one */
		(void)steps_ran_epilog(d, job_id);
	s = mem_zalloc(sizeof *s);
	s->d = d;
	s->job_id = job_id;
	s->step_id = step_id;
	s->het_comp = het_comp;
	s->uid = uid;
	s->node_rank = NO_VAL;
	s->pidfd = -1;
	s->next = d->steps->first;
	d->steps->first = s;
	return s;
}

static void unlink_step(struct daemon *d, struct step *s)
{
	struct step **p = &d->steps->first;

	while (*p && *p != s)
		p = &(*p)->next;
	if (*p)
		*p = s->next;
}

void steps_drop(struct daemon *d, struct step *s)
{
	unlink_step(d, s);
	if (s->ev)
		event_free(s->ev);
	if (s->pidfd >= 0)
		close(s->pidfd);
	free(s);
}

/* Under PrologFlags=RunInJob an extern step of Slurm's own runs the Epilog before it ends. */
static void epilog_note(const struct step *s)
{
	struct steps *t = s->d->steps;

	if (!s->stock || s->step_id != STEP_EXTERN || !(s->d->site->conf->prologflags & PROLOG_FLAG_RUN_IN_JOB))
		return;
	t->epilogs = mem_realloc(t->epilogs, (t->epilog_count + 1) * sizeof *t->epilogs);
	t->epilogs[t->epilog_count++] = s->job_id;
}

bool steps_ran_epilog(struct daemon *d, uint32_t job_id)
{
	struct steps *t = d->steps;

	for (uint32_t k = 0; k < t->epilog_count; k++)
		if (t->epilogs[k] == job_id) {
			t->epilogs[k] = t->epilogs[--t->epilog_count];
			return true;
		}
	return false;
}

static void step_forget(struct step *s)
{
	struct daemon *d = s->d;
	struct node_job_event ev = { .type = NODE_JOB_STEP_GONE, .job_id = s->job_id };

	if (s->step_id == STEP_BATCH)
		spool_job_remove(d->site->spool_dir, s->job_id);
	steps_drop(d, s);
	jobs_event(d, &ev);
}

bool steps_kill_overdue(struct step *s)
{
	uint32_t sec = s->d->site->conf->unkillablesteptimeout;

	if (!s->dead_by)
		s->dead_by = clock_mono_sec() + (sec ? sec : 60);
	return clock_mono_sec() > s->dead_by;
}

/* The drain is one look ahead of the step's end, which frees the node. */
static void on_remains(evutil_socket_t fd, short what, void *arg)
{
	struct step *s = arg;

	(void)fd, (void)what;
	if (s->drained || !orphan_remains(s)) {
		(void)orphan_clean(s);
		step_forget(s);
	} else if (steps_kill_overdue(s)) {
		orphan_drain(s);
	}
}

/* The processes of a killed slurmstepd may wait in the kernel, or have much memory to give back.  They keep the node. */
static void remains_await(struct step *s)
{
	event_free(s->ev);
	s->ev = event_new(s->d->base, -1, EV_PERSIST, on_remains, s);
	event_add(s->ev, &(struct timeval){ .tv_usec = REMAINS_LOOK_USEC });
}

static void step_gone(struct step *s)
{
	struct daemon *d = s->d;
	char path[4096];

	log_debug("step %u.%u has ended", s->job_id, s->step_id);
	stepd_socket_path(path, sizeof path, d->site->spool_dir, d->site->name, s->job_id,
			  s->step_id, s->het_comp);
	/* one that ends by itself takes its socket away */
	if (unlink(path) == 0) {
		orphan_step(s);
		cpufreq_release("", d->site->spool_dir);
		if (orphan_remains(s)) {
			remains_await(s);
			return;
		}
	} else {
		epilog_note(s);
	}
	step_forget(s);
}

static void on_exit_seen(evutil_socket_t fd, short what, void *arg)
{
	struct step *s = arg;

	(void)fd;
	if (what & EV_READ || (kill(s->pid, 0) && errno == ESRCH))
		step_gone(s);
}

void steps_reaped(void *daemon, int status)
{
	(void)status;
	for (struct step *s = steps_first(daemon); s; s = s->next)
		if (s->ev && s->pidfd < 0)
			event_active(s->ev, EV_TIMEOUT, 0);
}

void steps_up(struct daemon *d, struct step *s, pid_t pid)
{
	struct timeval second = { .tv_sec = 1 };

	s->up = true;
	s->pid = pid;
	s->pidfd = (int)syscall(SYS_pidfd_open, pid, 0);
	if (s->pidfd >= 0) {
		s->ev = event_new(d->base, s->pidfd, EV_READ, on_exit_seen, s);
		event_add(s->ev, NULL);
	} else if (errno == ESRCH) {
		s->ev = event_new(d->base, -1, 0, on_exit_seen, s);
		event_active(s->ev, EV_READ, 0);
	} else {                        /* an old kernel: look now, when a child ends, and every second */
		s->ev = event_new(d->base, -1, EV_PERSIST, on_exit_seen, s);
		event_add(s->ev, &second);
		event_active(s->ev, EV_TIMEOUT, 0);
	}
}

/* ---- taking over ------------------------------------------------------- */

static enum err ask_path(const char *path, bool stock, const struct stepd_request *q,
			 struct stepd_reply *r, struct arena *mem, int timeout_ms)
{
	return (stock ? stock_stepd_ask : stepd_ask)(path, q, r, mem, timeout_ms);
}

static void end_at_once(const char *path, bool stock, struct arena *mem)
{
	struct stepd_request q;
	struct stepd_reply r;

	wire_init(&stepd_request_desc, &q);
	q.op = STEPD_TERMINATE;
	q.signal = SIGKILL;
	(void)ask_path(path, stock, &q, &r, mem, 5000);
}

/* Ours, or Slurm's own: the node may have had another slurmd before.  Theirs writes about
 * questions that it does not know into the user's output, so it is asked in its own words.  The
 * socket of theirs is open to everybody, as was that of some of our builds. */
static enum err who_is(const char *path, struct stepd_reply *r, bool *stock, struct arena *mem)
{
	struct stepd_request q;
	struct stat st;

	wire_init(&stepd_request_desc, &q);
	q.op = STEPD_INFO;
	*stock = !stat(path, &st) && st.st_mode & S_IXOTH && stock_stepd_is(path, 5000) &&
		 !stock_stepd_ask(path, &q, r, mem, 5000);
	return *stock ? E_OK : stepd_ask(path, &q, r, mem, 5000);
}

/* Its slurmstepd has ended without a word while there was no slurmd: the machine was started
 * again, or it was killed and may have left tasks.  The controller misses the step and ends the
 * job, which may then run a second time. */
static void step_lost(struct daemon *d, uint32_t job_id, uint32_t step_id, uint32_t het)
{
	const struct step s = { .d = d, .job_id = job_id, .step_id = step_id, .het_comp = het,
				.uid = NO_VAL, .pid = -1 };
	unsigned n = orphan_clean(&s);
	char name[STEP_NAME];

	log_info("the slurmstepd of step %s has gone; %u of its processes were ended",
		 step_name(job_id, step_id, het, name), n);
}

/* A step daemon that does not answer may wait for a file server.  Its socket says which process it is; whose step
 * it runs is not known, so only root and the controller can signal it. */
static bool silent_is(const char *path, struct stepd_reply *r, bool *stock)
{
	struct sockaddr_un a = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct ucred peer = { 0 };
	socklen_t size = sizeof peer;
	struct stat st;

	memcpy(a.sun_path, path, strnlen(path, sizeof a.sun_path - 1));
	if (fd >= 0 && !connect(fd, (struct sockaddr *)&a, sizeof a))
		(void)getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size);
	if (fd >= 0)
		close(fd);
	*stock = !stat(path, &st) && st.st_mode & S_IXOTH;
	r->pid = (uint32_t)peer.pid;
	r->uid = NO_VAL;
	return peer.pid > 1 && peer.uid == geteuid();
}

static void info_take(struct step *s, const struct wire_mem *body, struct arena *mem)
{
	struct wire_in in = { .p = body->p, .end = body->p + body->len, .mem = mem };
	struct stepd_place place;
	struct stepd_run run;

	wire_unpack(&in, &stepd_place_desc, &place, WIRE_VERSION_KEPT);
	s->node_rank = in.failed ? NO_VAL : place.node_rank;
	wire_unpack(&in, &stepd_run_desc, &run, WIRE_VERSION_KEPT);
	s->sluid = in.failed ? 0 : run.sluid;
}

static void steps_adopt(struct daemon *d, const char *path, uint32_t job_id, uint32_t step_id,
		  uint32_t het, bool end, struct arena *mem)
{
	struct stepd_reply r;
	struct node_job_event ev = { .type = NODE_JOB_STEP_UP, .job_id = job_id };
	struct step *s;
	char name[STEP_NAME];
	bool stock;
	enum err e = who_is(path, &r, &stock, mem);

	(void)step_name(job_id, step_id, het, name);
	/* A step daemon that has hung up may have been killed just now.  One that ends by itself takes its socket away. */
	if ((e == E_COMMUNICATIONS_RECEIVE_ERROR || e == E_COMMUNICATIONS_SEND_ERROR) && !access(path, F_OK))
		e = who_is(path, &r, &stock, mem);
	if (e == E_D_JOB_NOTRUNNING) {
		d->wiped = true;
		step_lost(d, job_id, step_id, het);
		unlink(path);
		return;
	}
	if (e == E_COMMUNICATIONS_READ_TIMEOUT && silent_is(path, &r, &stock)) {
		log_error("step %s does not answer, but is there", name);
	} else if (e || !r.pid) {
		log_error("step %s does not answer and is not adopted: %s", name, err_str(e));
		return;
	}
	if (end)
		end_at_once(path, stock, mem);
	s = steps_reserve(d, job_id, step_id, het, r.uid);
	if (!s)
		return;
	s->stock = stock;
	if (!e && r.body.len)
		info_take(s, &r.body, mem);
	log_info("found running step %s%s", name,
		 stock ? " of a slurmd of Slurm's own: adopted" : "");
	jobs_event(d, &ev);
	steps_up(d, s, (pid_t)r.pid);
}

struct sweep {
	struct work work;
	struct site *site;
};

static void sweep_run(struct work *w)
{
	namespace_sweep(&work_of(w, struct sweep, work)->site->ns);
}

static void sweep_done(struct work *w)
{
	struct sweep *s = work_of(w, struct sweep, work);

	site_unref(s->site);
	free(s);
}

/* Directories of jobs that ended while there was no slurmd. */
static void namespaces_clean(struct daemon *d)
{
	struct sweep *s = mem_zalloc(sizeof *s);
	uint32_t *v, n = namespace_jobs(&d->site->ns, &v);

	for (uint32_t i = 0; i < n; i++)
		if (!steps_of_job(d, v[i]))
			namespace_set_aside(&d->site->ns, v[i]);
	free(v);
	s->site = site_ref(d->site);
	s->work = (struct work){ .run = sweep_run, .done = sweep_done };
	pool_submit(d->pool, &s->work);
}

void steps_scan(struct daemon *d, bool end)
{
	DIR *dir = opendir(d->site->spool_dir);
	struct arena mem = { 0 };
	struct dirent *f;
	char path[4096];
	uint32_t job, step, het;

	if (!dir)
		return;
	while ((f = readdir(dir))) {
		if (!stepd_socket_parse(f->d_name, d->site->name, &job, &step, &het))
			continue;
		snprintf(path, sizeof path, "%s/%s", d->site->spool_dir, f->d_name);
		steps_adopt(d, path, job, step, het, end, &mem);
		arena_reset(&mem);
	}
	closedir(dir);
	arena_fini(&mem);
	d->wiped &= !steps_first(d);
	spool_clean(d->site->spool_dir);
	cpufreq_release("", d->site->spool_dir);
	if (d->site->ns.conf)
		namespaces_clean(d);
}

/* ---- asking ------------------------------------------------------------ */

struct ask *ask_new(struct daemon *d, enum stepd_op op, uint32_t uid)
{
	struct ask *a = mem_zalloc(sizeof *a);

	a->d = d;
	a->site = site_ref(d->site);
	a->timeout_ms = 10000;
	wire_init(&stepd_request_desc, &a->q);
	a->q.op = (uint16_t)op;
	a->q.uid = uid;
	return a;
}

void ask_add(struct ask *a, const struct step *s)
{
	if (!s->up)
		return;
	if (a->count == a->cap) {
		a->cap = a->cap ? 2 * a->cap : 4;
		a->ids = mem_realloc(a->ids, a->cap * sizeof *a->ids);
	}
	a->ids[a->count][0] = s->job_id;
	a->ids[a->count][1] = s->step_id;
	a->ids[a->count][2] = s->het_comp;
	a->ids[a->count][3] = s->stock;
	a->ids[a->count++][4] = s->uid;
}

struct ask_part {
	struct work work;
	struct ask *ask;
	uint32_t index;
	struct arena mem;               /* of the answer */
};

static void ask_run(struct work *w)
{
	struct ask_part *p = work_of(w, struct ask_part, work);
	struct ask *a = p->ask;
	const uint32_t *id = a->ids[p->index];
	struct stepd_reply *reply = &a->replies[p->index];
	struct stepd_request q = a->q;
	char path[4096];
	enum err e;

	stepd_socket_path(path, sizeof path, a->site->spool_dir, a->site->name, id[0], id[1],
			  id[2]);
	/* an extern step has nothing that could end by itself */
	if (id[3] && id[1] == STEP_EXTERN && q.op == STEPD_TERMINATE)
		q.signal = SIGKILL;
	e = ask_path(path, id[3], &q, reply, &p->mem, a->timeout_ms);
	if (e == E_NOT_SUPPORTED && reply->why)
		log_info("step %u.%u: %s", id[0], id[1], reply->why);
	else if (e)
		log_debug("step %u.%u: %s", id[0], id[1], err_str(e));
	else if (reply->rc)
		e = (enum err)reply->rc;
	a->results[p->index] = e;
}

void ask_free(struct ask *a)
{
	for (uint32_t k = 0; a->parts && k < a->count; k++)
		arena_fini(&a->parts[k].mem);
	free(a->parts);
	free(a->ids);
	site_unref(a->site);
	arena_fini(&a->mem);
	free(a);
}

/* Steps of Slurm's own that were asked to end and have not: what our own
 * slurmstepd does by itself after KillWait. */
static void on_kill_wait(evutil_socket_t fd, short what, void *arg)
{
	struct ask *a = arg;
	uint32_t left = 0;

	(void)fd;
	(void)what;
	for (uint32_t k = 0; k < a->count; k++) {
		const struct step *s = steps_find(a->d, a->ids[k][0], a->ids[k][1], a->ids[k][2]);

		if (s && s->stock)      /* a step of ours with that name belongs to the job's next run */
			memmove(a->ids[left++], a->ids[k], sizeof a->ids[k]);
	}
	a->count = left;
	if (left)
		ask_start(a);
	else
		ask_free(a);
}

static void kill_later(const struct ask *a)
{
	struct timeval wait = { .tv_sec = stepd_grace_sec(a->site->conf->killwait) };
	struct ask *kill;

	if (a->q.op != STEPD_TIMELIMIT &&
	    (a->q.op != STEPD_TERMINATE || a->q.signal == SIGKILL))
		return;
	kill = ask_new(a->d, STEPD_TERMINATE, a->q.uid);
	kill->q.signal = SIGKILL;
	for (uint32_t k = 0; k < a->count; k++) {
		const struct step *s = steps_find(a->d, a->ids[k][0], a->ids[k][1],
						  a->ids[k][2]);

		if (s && s->stock)
			ask_add(kill, s);
	}
	if (kill->count)
		event_base_once(a->d->base, -1, EV_TIMEOUT, on_kill_wait, kill, &wait);
	else
		ask_free(kill);
}

static void ask_done(struct ask *a)
{
	kill_later(a);
	if (a->done)
		a->done(a);
	ask_free(a);
}

static void part_done(struct work *w)
{
	struct ask *a = work_of(w, struct ask_part, work)->ask;

	if (--a->open == 0)
		ask_done(a);
}

static void nobody_run(struct work *w)
{
	(void)w;
}

void ask_start(struct ask *a)
{
	uint32_t n = a->count ? a->count : 1;

	a->replies = arena_zalloc(&a->mem, n * sizeof *a->replies);
	a->results = arena_zalloc(&a->mem, n * sizeof *a->results);
	a->parts = mem_zalloc(n * sizeof *a->parts);
	a->open = n;
	for (uint32_t k = 0; k < n; k++) {
		struct ask_part *p = &a->parts[k];

		p->ask = a;
		p->index = k;
		p->work = (struct work){ .run = a->count ? ask_run : nobody_run,
					 .done = part_done };
		/* done is never called before this returns */
		if (a->count)
			lanes_submit(a->d->lanes, &p->work, a->ids[k][4]);
		else
			pool_submit(a->d->pool, &p->work);
	}
}
