/* SPDX-License-Identifier: Apache-2.0
 *
 * A program's life: copied out of the effect, started in a thread, known by its
 * pid from then on, reaped in the main thread.  It may end before the main thread
 * hears that it started: such ends are kept until then.
 *
 * A start lasts until the program's file has been read, and a file server may hang.
 * So each kind of program has a thread of its own, and a start can be killed. */
#include "slurmctld/site/programs.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/descriptors.h"
#include "daemon/pool.h"
#include "daemon/process.h"
#include "daemon/program.h"
#include "daemon/tether.h"
#include "daemon/thread_ids.h"
#include "slurmctld/engine/replicate.h"
#include "slurmctld/journal/commit.h"
#include "slurmctld/journal/journal.h"
#include "wire/base/log.h"
#include "wire/base/people.h"

#define NOT_STARTED (127 << 8)          /* as a shell says it */
/* At our end, for records of JobCompLoc, mail and programs whose file (SLURM_RESUME_FILE) goes with us. */
#define END_WAIT_USEC 5000000
/* Threads: one for each enum run_kind, and some for the triggers of users, by their uids. */
#define USER_THREADS 4
#define THREADS (RUN_KINDS + USER_THREADS)
#define DEFAULT_PATH "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

struct program {
	struct work work;               /* first member */
	struct programs *all;
	struct program *next;
	struct arena mem;
	enum run_kind kind;
	uint32_t job_id;
	uint64_t run;
	uint32_t timeout_sec;
	uint32_t uid;                   /* runs as; 0: as we do */
	bool names;                     /* env gets the names of these two */
	uint32_t env_uid, env_gid;
	const char *mail_domain;
	char **argv, **env;
	size_t envs;
	const char *file, *file_var;    /* what a file holds that env names */
	struct watch timer;
	int file_fd;                    /* -1 none */
	pid_t pid;                      /* 0: did not start */
	struct tether tether;           /* of its process group, where ends_with_us() */
	bool running;                   /* its thread has answered with that pid */
	bool timed_out;
	atomic_bool killed;             /* the thread does not start it then */
	_Atomic pid_t starting;         /* the child, until it has become the program; else 0 */
};

/* Programs of which thousands may be due at once, when an array ends: so many run at a time, in their
 * order, and so many wait. */
static const struct lane_kind {
	enum run_kind kind;
	unsigned run, wait;
	const char *what;
} lane_kinds[] = { { RUN_MAIL, 32, 20000, "mail" }, { RUN_RECORD, 1, 200000, "record of JobCompLoc" } };
#define LANES (sizeof lane_kinds / sizeof *lane_kinds)

struct lane {
	const struct lane_kind *is;
	struct program *first, **last;  /* not begun yet */
	unsigned running, waiting;
};

struct programs {
	struct ctld *ctld;
	struct program *first;          /* running */
	struct lane lane[LANES];
	struct program *held, **held_last;      /* programs that wait for the fence, in their order */
	struct watch fence_timer;
	struct pool *thread[THREADS];   /* NULL until it is needed */
	struct program *queued;         /* the thread has not answered for them */
	struct early { pid_t pid; int status; } *early;         /* ends of children whose pids are not known yet */
	size_t early_count;
};

/* ---- in a thread ------------------------------------------------------- */

struct who {
	gid_t gid;
	gid_t *groups;
	uint32_t count;
};

/* A prolog or epilog ends with slurmctld: the next slurmctld runs it again, and must not find it still at work. */
static bool ends_with_us(const struct program *k)
{
	return k->kind == RUN_PROLOG || k->kind == RUN_EPILOG;
}

/* In the child, which borrows our memory until it executes: system calls
 * only.  Signals are blocked, as in every thread of a pool. */
static void programs_child(struct program *k, const struct who *id, pid_t parent)
{
	sigset_t none;
	int null = open("/dev/null", O_RDWR);

	for (int s = 1; s < 32; s++)
		signal(s, SIG_DFL);
	setsid();
	k->starting = getpid();
	if (k->killed)                  /* program_kill() came before the pid was there */
		_exit(127);
	for (int fd = 0; fd < 3; fd++)
		dup2(fd || k->file_var || k->file_fd < 0 ? null : k->file_fd, fd);
	if (k->uid && (syscall(THREAD_SETGROUPS, (size_t)id->count, id->groups) ||
		       syscall(THREAD_SETRESGID, id->gid, id->gid, id->gid) ||
		       syscall(THREAD_SETRESUID, k->uid, k->uid, k->uid)))
		_exit(126);
	/* For a slurmctld that is killed before the tether is tied.  The parent that counts is the thread, which stays until programs_stop(). */
	if (ends_with_us(k) && (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent))
		_exit(127);
	descriptors_close(3, NULL, 0);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	execve(k->argv[0], k->argv, k->env);
	_exit(127);
}

static bool who_find(const struct program *k, struct who *id)
{
	struct passwd *pw = people_user(k->uid);

	if (!pw) {
		log_error("%s: no user %u", k->argv[0], (unsigned)k->uid);
		return false;
	}
	id->gid = pw->pw_gid;
	id->groups = people_groups_of(pw, pw->pw_gid, &id->count);
	free(pw);
	return true;
}

/* Room for these was left. */
static void names_add(struct program *k)
{
	char *user = people_user_name(k->env_uid), *group = people_group_name(k->env_gid);
	bool record = k->kind == RUN_RECORD;

	if (record && getenv("TZ"))
		k->env[k->envs++] = arena_printf(&k->mem, "TZ=%s", getenv("TZ"));
	if (user) {
		k->env[k->envs++] = arena_printf(&k->mem, "%s=%s", record ? "USERNAME" : "SLURM_JOB_USER", user);
		if (k->kind == RUN_MAIL && !k->argv[3])
			k->argv[3] = arena_printf(&k->mem, k->mail_domain ? "%s@%s" : "%s", user, k->mail_domain);
	}
	if (group)
		k->env[k->envs++] = arena_printf(&k->mem, "%s=%s", record ? "GROUPNAME" : "SLURM_JOB_GROUP", group);
	free(user);
	free(group);
}

/* A file without a name, for us and root: the program may start others as
 * another user, who have nothing but the path.  Without a variable it is what the program
 * reads from its stdin. */
static void file_make(struct program *k)
{
	size_t n = strlen(k->file);

	k->file_fd = memfd_create("slurmctld", MFD_CLOEXEC);
	if (k->file_fd < 0 || write(k->file_fd, k->file, n) != (ssize_t)n) {
		log_error("%s: %s: %s", k->argv[0], k->file_var ? k->file_var : "stdin", strerror(errno));
		return;
	}
	if (!k->file_var) {
		(void)lseek(k->file_fd, 0, SEEK_SET);
		return;
	}
	k->env[k->envs++] = arena_printf(&k->mem, "%s=/proc/%d/fd/%d", k->file_var,
					 (int)getpid(), k->file_fd);
}

/* A copy of our memory, as fork makes, would cost the main thread. */
static pid_t programs_spawn(struct program *k, const struct who *id)
{
	pid_t parent = getpid(), pid = vfork();

	if (!pid)
		programs_child(k, id, parent);
	k->starting = 0;
	return pid;
}

/* "SuspendProgram=/path word": the words are arguments, unless there is a file with blanks in its path. */
static void words_split(struct program *k)
{
	if (k->kind == RUN_POWER && strchr(k->argv[0], ' ') && access(k->argv[0], F_OK))
		k->argv = conf_power_argv(k->argv[0], k->argv[1], k->argv[1] ? k->argv[2] : NULL, &k->mem);
}

static void programs_run(struct work *w)
{
	struct program *k = (struct program *)w;
	struct who id = { .count = 0 };

	if (k->killed)
		return;
	if (k->names)
		names_add(k);
	if (k->kind == RUN_MAIL && !k->argv[3])
		return;
	if (k->uid && !who_find(k, &id))
		return;
	words_split(k);
	if (k->file)
		file_make(k);
	process_env_fit(k->env);
	process_spank_fit(k->env, k->job_id);
	k->pid = programs_spawn(k, &id);
	if (k->pid < 0) {
		log_error("%s: vfork: %s", k->argv[0], strerror(errno));
		k->pid = 0;
	} else if (ends_with_us(k) && !tether_tie(&k->tether, k->pid)) {
		log_debug("%s: its commands would outlive a crash of slurmctld job_id=%u", k->argv[0], k->job_id);
	}
	free(id.groups);
}

/* ---- in the main thread ------------------------------------------------ */

static const char *status_text(int status, char *text, size_t size)
{
	if (WIFSIGNALED(status))
		snprintf(text, size, "signal %d", WTERMSIG(status));
	else if (WEXITSTATUS(status) == 127)
		snprintf(text, size, "status 127: it cannot be run");
	else
		snprintf(text, size, "status %d", WEXITSTATUS(status));
	return text;
}

static void program_free(struct program *k)
{
	struct arena mem = k->mem;

	if (k->file_fd >= 0)
		close(k->file_fd);
	tether_release(&k->tether);
	arena_fini(&mem);
	free(k);
}

struct pool *programs_thread(struct programs *p, enum run_kind kind, uint32_t uid)
{
	struct pool **t = &p->thread[uid && uid != geteuid() ? RUN_KINDS + uid % USER_THREADS : kind];

	if (!*t)
		*t = pool_new(p->ctld->home, 1, "ctld-programs");
	return *t;
}

/* The start has the program's time limit, and so has the program afterwards. */
static void program_limit(struct program *k)
{
	if (k->timeout_sec)
		watch_wait(&k->timer, 0, k->timeout_sec * INT64_C(1000000));
}

/* Kill a program that waits, starts or runs.  One whose thread is just answering is killed by programs_done(). */
static void program_kill(struct program *k)
{
	pid_t pid;

	k->killed = true;
	pid = k->running ? k->pid : k->starting;
	if (!pid)
		return;
	kill(-pid, SIGKILL);
	kill(pid, SIGKILL);
}

static void programs_submit(struct programs *p, struct program *k)
{
	k->next = p->queued;
	p->queued = k;
	program_limit(k);
	pool_submit(programs_thread(p, k->kind, k->uid), &k->work);
}

static struct lane *lane_of(struct programs *p, enum run_kind kind)
{
	for (size_t i = 0; i < LANES; i++)
		if (p->lane[i].is->kind == kind)
			return &p->lane[i];
	return NULL;
}

static void lane_next(struct programs *p, struct lane *l)
{
	struct program *k = l->first;

	if (!k) {
		l->running--;
		return;
	}
	l->first = k->next;
	if (!l->first)
		l->last = &l->first;
	l->waiting--;
	programs_submit(p, k);
}

static void programs_ended(struct program *k, int status)
{
	struct ctld *c = k->all->ctld;
	struct core_event ev = {
		.kind = EV_PROGRAM, .run_kind = k->kind, .run = k->run, .job_id = k->job_id,
		.status = status, .timed_out = k->timed_out,
	};
	char text[64];

	watch_stop(&k->timer);
	if (k->timed_out)
		log_error("%s killed after %u seconds job_id=%u", k->argv[0], k->timeout_sec,
			  k->job_id);
	else if (status && !k->killed)
		log_error("%s ended with %s job_id=%u", k->argv[0],
			  status_text(status, text, sizeof text), k->job_id);
	else
		log_debug("%s ended job_id=%u", k->argv[0], k->job_id);
	if (k->run && !c->ending)
		commit_run(c, &ev, NULL);
	if (lane_of(k->all, k->kind))
		lane_next(k->all, lane_of(k->all, k->kind));
	program_free(k);
}

static void on_timeout(void *arg, short what)
{
	struct program *k = arg;

	(void)what;
	if (k->running && program_has_ended(k->pid))    /* slurmctld has stood still, and SIGCHLD waits */
		return;
	k->timed_out = true;
	program_kill(k);
}

/* Has the program ended already?  Ends that no program can ask for any more are forgotten: their pids come again. */
static bool ended_early(struct programs *p, pid_t pid, int *status)
{
	bool found = false;

	for (size_t i = 0; i < p->early_count && !found; i++) {
		found = p->early[i].pid == pid;
		if (!found)
			continue;
		*status = p->early[i].status;
		p->early[i] = p->early[--p->early_count];
	}
	if (!p->queued)
		p->early_count = 0;
	return found;
}

static void programs_done(struct work *w)
{
	struct program *k = (struct program *)w;
	struct programs *p = k->all;
	struct program **at = &p->queued;
	int status = NOT_STARTED;
	bool early;
	pid_t reaped;

	while (*at != k)
		at = &(*at)->next;
	*at = k->next;
	if (!k->pid) {
		programs_ended(k, NOT_STARTED);
		return;
	}
	log_debug("started %s pid=%d job_id=%u", k->argv[0], (int)k->pid, k->job_id);
	early = ended_early(p, k->pid, &status);        /* while a start hangs, that may be an earlier owner of the pid */
	reaped = waitpid(k->pid, &status, WNOHANG);
	if (reaped > 0 || (reaped < 0 && early)) {
		programs_ended(k, status);
		return;
	}
	k->next = p->first;
	p->first = k;
	k->running = true;
	if (k->killed)
		program_kill(k);
	else
		program_limit(k);
}

static char **list_copy(struct arena *mem, const char *const *v, size_t room, size_t *count)
{
	size_t n = 0;
	char **to;

	while (v && v[n])
		n++;
	to = arena_zalloc(mem, (n + room + 1) * sizeof *to);
	for (size_t i = 0; i < n; i++)
		to[i] = arena_strdup(mem, v[i]);
	*count = n;
	return to;
}

static void programs_queue(struct programs *p, struct program *k)
{
	struct lane *l = lane_of(p, k->kind);

	if (!l || l->running < l->is->run) {
		if (l)
			l->running++;
		programs_submit(p, k);
	} else if (l->waiting < l->is->wait) {
		*l->last = k;
		l->last = &k->next;
		l->waiting++;
	} else {
		log_error("JobId=%u: no %s, %u wait to be sent", k->job_id, l->is->what, l->waiting);
		program_free(k);
	}
}

/* Power programs, prologs and epilogs act on nodes and jobs, which a new leader may use otherwise by now.  Mail and records stay true. */
static bool is_order(const struct program *k)
{
	return k->kind == RUN_POWER || k->kind == RUN_PROLOG || k->kind == RUN_EPILOG;
}

/* Start the programs that were held, unless another controller may lead. */
static void held_release(struct programs *p)
{
	for (struct program *k; (k = p->held);) {
		struct fence *f = &p->ctld->replicate->fence;

		p->held = k->next;
		if (p->ctld->lost || (p->ctld->ending && fence_is_unsure(f))) {
			log_error("%s %s is not run: another controller may lead by now", k->argv[0], k->argv[1] ? k->argv[1] : "");
			program_free(k);
		} else {
			programs_submit(p, k);
		}
	}
	p->held_last = &p->held;
}

/* Orders are started only shortly after the engine has accepted an entry, as messages to nodes leave (engine/fence.h). */
static void on_fence(void *arg, short what)
{
	struct programs *p = arg;

	(void)what;
	if (fence_is_open(&p->ctld->replicate->fence)) {
		held_release(p);
		return;
	}
	journal_touch(p->ctld->journal);
	watch_wait(&p->fence_timer, 0, FENCE_LOOK_USEC);
}

void programs_start(struct programs *p, const struct effect *e)
{
	struct program *k;
	size_t n;

	if (!e->argv || !e->argv[0])
		return;
	k = mem_zalloc(sizeof *k);
	k->work.run = programs_run;
	k->work.done = programs_done;
	k->all = p;
	k->mem = ARENA_SMALL;
	k->file_fd = -1;
	k->kind = e->run_kind;
	k->job_id = e->job_id;
	k->run = e->run;
	k->timeout_sec = e->timeout_sec;
	k->uid = e->uid == geteuid() ? 0 : e->uid;
	k->names = e->env_names;
	k->env_uid = e->env_uid;
	k->env_gid = e->env_gid;
	k->mail_domain = arena_strdup(&k->mem, p->ctld->conf->maildomain);
	k->argv = list_copy(&k->mem, e->argv, 1, &n);
	k->env = list_copy(&k->mem, e->env, 4, &k->envs);
	if (!e->env)
		k->env[k->envs++] = DEFAULT_PATH;
	if (!e->env && p->ctld->opt.conf_path)
		k->env[k->envs++] = arena_printf(&k->mem, "SLURM_CONF=%s", p->ctld->opt.conf_path);
	k->file = arena_strdup(&k->mem, e->file);
	k->file_var = arena_strdup(&k->mem, e->file_var);
	watch_init(&k->timer, p->ctld->loop, -1, on_timeout, k);
	if (!p->ctld->replicate || !is_order(k)) {
		programs_queue(p, k);
		return;
	}
	*p->held_last = k;
	p->held_last = &k->next;
	on_fence(p, 0);
}

void programs_kill(struct programs *p, uint32_t job_id)
{
	for (struct program *k = p->held; k; k = k->next)
		if (k->job_id == job_id && k->kind == RUN_PROLOG)
			program_kill(k);
	for (struct program *k = p->queued; k; k = k->next)
		if (k->job_id == job_id && k->kind == RUN_PROLOG)
			program_kill(k);
	for (struct program *k = p->first; k; k = k->next)
		if (k->job_id == job_id && k->kind == RUN_PROLOG)
			program_kill(k);
}

/* A child that has ended, or 0.  While job_submit.lua runs only one of the list: the others may be the script's. */
static pid_t child_ended(const struct programs *p, int *status)
{
	if (!p->ctld->filter_calls)
		return waitpid(-1, status, WNOHANG);
	for (const struct program *k = p->first; k; k = k->next)
		if (waitpid(k->pid, status, WNOHANG) > 0)
			return k->pid;
	return 0;
}

void programs_reap(struct programs *p)
{
	int status;
	pid_t pid;

	while ((pid = child_ended(p, &status)) > 0) {
		struct program **at = &p->first, *k;

		while (*at && (*at)->pid != pid)
			at = &(*at)->next;
		k = *at;
		if (k) {
			*at = k->next;
			programs_ended(k, status);
			continue;
		}
		if (!p->queued)
			continue;
		p->early = mem_realloc(p->early, (p->early_count + 1) * sizeof *p->early);
		p->early[p->early_count++] = (struct early){ pid, status };
	}
}

struct programs *programs_new(struct ctld *c)
{
	struct programs *p = mem_zalloc(sizeof *p);

	p->ctld = c;
	p->held_last = &p->held;
	watch_init(&p->fence_timer, c->loop, -1, on_fence, p);
	for (size_t i = 0; i < LANES; i++)
		p->lane[i] = (struct lane){ .is = &lane_kinds[i], .last = &p->lane[i].first };
	return p;
}

static void programs_leave(struct program *k, int64_t until)
{
	for (struct program *next; k; k = next) {
		next = k->next;
		watch_stop(&k->timer);
		if (k->pid && ends_with_us(k))
			kill(-k->pid, SIGKILL);
		if (k->file_var && k->all->ctld->again)
			k->file_fd = -1;        /* the process stays, and so may the file */
		else if (k->file_var || k->kind == RUN_RECORD || (k->kind == RUN_MAIL && !k->all->ctld->again))
			program_await(k->pid, until);
		program_free(k);
	}
}

/* Has the thread done all its work by then? */
static bool thread_await(const struct pool *t, int64_t until)
{
	while (pool_pending(t) && clock_mono_usec() < until)
		usleep(1000);
	return !pool_pending(t);
}

/* Has the program's thread dealt with it by then?  If not it is killed, and its memory stays that thread's. */
static bool start_await(struct program *k, int64_t until)
{
	if (thread_await(programs_thread(k->all, k->kind, k->uid), until))
		return true;
	log_error("%s has not started, slurmctld ends job_id=%u", k->argv[0], k->job_id);
	watch_stop(&k->timer);
	program_kill(k);
	return false;
}

static void threads_end(struct programs *p)
{
	for (struct pool **t = p->thread; t < p->thread + THREADS; t++) {
		if (*t && pool_pending(*t))
			pool_abandon(*t);
		else
			pool_free(*t);
		*t = NULL;
	}
}

static void lane_leave(struct programs *p, struct lane *l, int64_t until)
{
	for (struct program *k = l->first, *next; k; k = next) {
		next = k->next;
		if (clock_mono_usec() < until) {
			k->work.done = NULL;
			pool_submit(programs_thread(p, k->kind, k->uid), &k->work);
			if (!start_await(k, until))
				continue;
		}
		if (k->pid)
			program_await(k->pid, until);
		else
			log_error("JobId=%u: no %s, slurmctld ends", k->job_id, l->is->what);
		program_free(k);
	}
}

void programs_stop(struct programs *p)
{
	int64_t until = clock_mono_usec() + END_WAIT_USEC;

	if (!p)
		return;
	watch_stop(&p->fence_timer);
	held_release(p);
	for (struct program **at = &p->queued; *at;)
		if (start_await(*at, until))
			at = &(*at)->next;
		else
			*at = (*at)->next;
	threads_end(p);
}

void programs_free(struct programs *p)
{
	int64_t until = clock_mono_usec() + (p && p->ctld->lost ? 0 : END_WAIT_USEC);

	if (!p)
		return;
	programs_leave(p->first, until);
	programs_leave(p->queued, until);
	for (struct lane *l = p->lane; l < p->lane + LANES; l++)
		lane_leave(p, l, until);
	threads_end(p);
	free(p->early);
	free(p);
}
