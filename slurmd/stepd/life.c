/* SPDX-License-Identifier: Apache-2.0
 *
 * The life of a step, in phases that only go forward:
 *
 *   RUN       tasks run (extern: until somebody terminates it)
 *   KILL      the tasks ended; what they left behind is killed
 *   PROFILE   the file of --profile is closed; at most PROFILE_WAIT_SEC
 *   DRAIN     output on its way to srun; at most IO_WAIT_SEC
 *   SETTLE    srun prints it; so that "task exited" follows the task's words.  An srun that is
 *             behind is told all the same, and gets IO_WAIT_SEC more to read
 *   CHILDREN  step daemons below us in the tree have to report
 *   MANAGED   a step manager hears how the job's steps have ended; at most KillWait
 *   EPILOG    an extern step runs the Epilog that a slurmd of Slurm's own leaves to it
 *   REPORT    srun and the controller are told
 *
 * life_check() is called after every event and moves on when it can. */
#include <errno.h>
#include <event2/event.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "conf/auth.h"
#include "conf/suboptions.h"
#include "slurmd/site/site.h"
#include "slurmd/stepd/given/gresdev.h"
#include "slurmd/stepd/track/acct.h"
#include "slurmd/stepd/track/cgroup.h"
#include "slurmd/stepd/track/gpu.h"
#include "slurmd/stepd/track/proc.h"
#include "slurmd/stepd/unkillable.h"
#include "slurmd/stepd/io/io.h"
#include "slurmd/stepd/mpi/mpi.h"
#include "slurmd/stepd/profile/profile.h"
#include "slurmd/stepd/stepmgr_server.h"
#include "slurmd/stepd/report/report.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/x11.h"
#include "slurmd/stepd/task/container.h"
#include "slurmd/stepd/task/plugins.h"
#include "slurmd/stepd/task/session.h"
#include "wire/base/log.h"
#include "wire/proto/alloc.h"
#include "wire/proto/step.h"
#include "wire/proto/stepmgr.h"
#include "wire/states.h"

#define IO_WAIT_SEC       60
#define CHILDREN_WAIT_SEC 60
#define EXIT_GROUP_MS     100   /* tasks that end together are reported together */
#define SETTLE_MS         50
#define LAST_REPORT_SEC   2     /* for steps that only SIGKILL has ended */
#define PROFILE_WAIT_SEC  10
#define KILL_RETRY_MS     100

enum phase { PHASE_RUN, PHASE_KILL, PHASE_PROFILE, PHASE_CONTAINER, PHASE_KILL_AGAIN, PHASE_DRAIN,
	     PHASE_SETTLE, PHASE_CHILDREN, PHASE_MANAGED, PHASE_EPILOG, PHASE_REPORT };

static struct life {
	bool bad_exit_told;
	enum phase phase;
	struct event *sigchld, *exits, *phase_timer, *kill_timer, *stop_timer, *stuck_timer,
		*sample, *memory;
	bool phase_over;                /* its time limit passed */
	bool killed;            /* SIGKILL was ordered */
	bool terminating;               /* extern: asked to end */
	bool debug_told;                /* srun knows that the tasks have stopped */
	bool stock_orders;              /* an order of a slurmd of Slurm's own is being carried out */
	bool epilog_owed;               /* such an order has ended the extern step, under PrologFlags=RunInJob */
	pid_t epilog;                   /* the child that runs the Epilog; 0 none */
	unsigned kill_tries, settles;
	long sample_ms;                 /* how often use is measured, at least; 0 never */
	bool unconfined;                /* CgroupPlugin names a version, and the groups could not be made: nothing runs */
} life;

static void timer_set(struct event *ev, long ms)
{
	struct timeval tv = { ms / 1000, ms % 1000 * 1000 };

	event_add(ev, &tv);
}

/* --- talking to the user --- */

/* Our own stderr becomes the first task's, through an open file description
 * of our own: not waiting for a full pipe must not change the task's. */
static void stderr_open(const struct step *s)
{
	int fd = s->task_count ? s->tasks[0].err_fd : -1, own;
	char path[64];

	if (fd < 0)
		return;
	(void)snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	own = open(path, O_WRONLY | O_APPEND | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	if (dup2(own >= 0 ? own : fd, STDERR_FILENO) < 0)
		return;
	if (own >= 0)
		close(own);
	log_stamp_stderr(wire_version_in(s->release, SINCE(25_05)));
	log_set_levels(LVL_ERROR, log_level_file());
}

static void stderr_close(void)
{
	int null = open("/dev/null", O_RDWR | O_CLOEXEC);

	log_set_levels(LVL_QUIET, log_level_file());
	if (null >= 0 && dup2(null, STDERR_FILENO) >= 0)
		close(null);
}

/* Since 25.05 also what ended it when nobody gave a reason. */
static const char *cancel_reason(const struct step *s, uint32_t sig, char *out, size_t size)
{
	bool told = wire_version_in(s->release, SINCE(25_05));

	switch (sig) {
	case SIGTERM:
	case SIGKILL:
		(void)snprintf(out, size, told ? " DUE to SIGNAL %s" : "%.0s",
			       strsignal((int)sig));
		return out;
	case WSIG_TERM_KILL:
		return told ? " DUE TO TASK FAILURE" : "";
	case WSIG_TIME_LIMIT:
		return " DUE TO TIME LIMIT";
	case WSIG_PREEMPTED:
		return " DUE TO PREEMPTION";
	case WSIG_NODE_FAIL:
		return " DUE TO NODE FAILURE, SEE SLURMCTLD LOG FOR DETAILS";
	case WSIG_REQUEUED:
		return " DUE TO JOB REQUEUE";
	default:
		return "";
	}
}

/* The rank of the one node that tells the user of a cancelled step. */
static uint32_t teller_of(const struct step *s)
{
	const char *wish = envv_get(&s->env, "SLURM_STEP_KILLED_MSG_NODE_ID");

	return wish ? (uint32_t)strtol(wish, NULL, 10) : 0;
}

void life_say_cancelled(struct step *s, uint32_t sig)
{
	char entity[64], when[32], why[64];
	time_t now = time(NULL);
	struct tm tm;

	if (s->kind == KIND_EXTERN || s->node_id != teller_of(s) || s->cancel_said ||
	    s->state >= STATE_ENDING)
		return;
	s->cancel_said = true;
	if (s->kind == KIND_BATCH)
		(void)snprintf(entity, sizeof entity, "JOB %u", s->id.job_id);
	else
		(void)snprintf(entity, sizeof entity, "STEP %s", s->name);
	if (sig == WSIG_FAILURE) {
		log_error("*** %s ON %s FAILED (non-zero exit code or other failure mode) ***",
			  entity, s->start.node_name);
		return;
	}
	(void)strftime(when, sizeof when, "%Y-%m-%dT%H:%M:%S", localtime_r(&now, &tm));
	log_error("*** %s ON %s CANCELLED AT %s%s ***", entity, s->start.node_name, when,
		  cancel_reason(s, sig, why, sizeof why));
}

/* --- signals --- */

static void kill_after(unsigned sec)
{
	if (!event_pending(life.kill_timer, EV_TIMEOUT, NULL))
		timer_set(life.kill_timer, (long)sec * 1000);
}

int life_signal(struct step *s, int sig, bool by_command)
{
	int rc = life.epilog ? 0 : proc_signal(sig, s->conf->cgroup.signalchildrenprocesses);

	if (by_command && (sig == SIGTERM || sig == SIGKILL)) {
		for (uint32_t i = 0; i < s->task_count; i++)
			if (!s->tasks[i].exited)
				s->tasks[i].killed_by_cmd = true;
		if (s->state < STATE_CANCELLED)
			s->state = STATE_CANCELLED;
		if (life.stock_orders && !life.terminating)
			life.epilog_owed = s->kind == KIND_EXTERN && s->conf->prologflags & PROLOG_FLAG_RUN_IN_JOB;
		life.terminating = true;
		life.killed |= sig == SIGKILL;
		if (sig == SIGKILL && proc_any_shielded())
			kill_after(stepd_grace_sec(s->conf->killwait));
	}
	log_verbose("sent signal %d", sig);
	return rc;
}

static uint32_t unkillable_ms(const struct step *s)
{
	return s->conf->unkillablesteptimeout ? s->conf->unkillablesteptimeout * 1000u : 60000u;
}

/* KILL whatever is left; output that somebody outside the step holds back is
 * given up. */
static void kill_now(struct step *s)
{
	(void)life_signal(s, SIGKILL, true);
	if (life.phase == PHASE_DRAIN)
		life.phase_over = true;
	if (life.phase == PHASE_RUN && !event_pending(life.stuck_timer, EV_TIMEOUT, NULL))
		timer_set(life.stuck_timer, unkillable_ms(s));
}

static void on_kill_timer(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what;
	proc_shields_down();
	kill_now(arg);
	life_check(arg);
}

void life_kill(struct step *s)
{
	s->suspended = false;
	report_suspended(s);
	kill_now(s);
}

void life_terminate(struct step *s, unsigned wait_sec)
{
	s->suspended = false;
	report_suspended(s);
	(void)life_signal(s, SIGCONT, false);
	(void)life_signal(s, SIGTERM, true);
	kill_after(wait_sec);
}

static void on_stop_timer(evutil_socket_t fd, short what, void *arg)
{
	struct step *s = arg;

	(void)fd, (void)what;
	if (s->suspended)
		(void)proc_signal(SIGSTOP, s->conf->cgroup.signalchildrenprocesses);
}

/* SIGTSTP first, so that MPI launchers can stop their remote tasks. */
enum err life_suspend(struct step *s)
{
	if (s->suspended)
		return E_D_STEP_SUSPENDED;
	s->suspended = true;
	report_suspended(s);
	(void)proc_signal(SIGTSTP, s->conf->cgroup.signalchildrenprocesses);
	timer_set(life.stop_timer, (long)conf_sub_number(s->conf, CONF_SUB(preemptparameters,
									  suspend_grace_time)) * 1000);
	return E_OK;
}

enum err life_resume(struct step *s)
{
	if (!s->suspended)
		return E_D_STEP_NOTSUSPENDED;
	s->suspended = false;
	report_suspended(s);
	event_del(life.stop_timer);
	(void)proc_signal(SIGCONT, s->conf->cgroup.signalchildrenprocesses);
	return E_OK;
}

/* --- the end of tasks --- */

/* A task that failed by itself counts before those that were told to end, and those before the ones that succeeded. */
static uint32_t exit_code(const struct step *s)
{
	uint32_t rc = 0, all = 0;

	for (uint32_t i = 0; i < s->task_count; i++) {
		const struct task *t = &s->tasks[i];
		uint32_t status = (uint32_t)t->status;

		if (t->status < 0)
			continue;
		all = all ? all : status;
		if (t->killed_by_cmd)
			continue;
		if (WIFSIGNALED(t->status))
			return status;
		rc = status > rc ? status : rc;
	}
	return rc ? rc : all;
}

static void task_epilog(const struct step *s, const struct envv *e, const char *what,
			const char *path, int max_sec)
{
	int rc;

	if (!path || !*path)
		return;
	rc = step_script_run(s, what, path, e, max_sec, NULL);
	if (rc)
		log_error("TaskEpilog failed status=%d", WIFEXITED(rc) ? WEXITSTATUS(rc) : rc);
}

/* In a child of our own: other tasks' output goes on meanwhile. */
static pid_t task_epilogs(struct step *s, const struct task *t)
{
	const char *own = s->launch ? s->launch->task_epilog : NULL;
	const char *site = site_program(&s->mem, s->conf, s->conf->taskepilog);
	struct envv e;
	pid_t pid;

	if ((!own || !*own) && (!site || !*site))
		return 0;
	pid = fork();
	if (pid < 0)
		log_error("fork: %s", strerror(errno));
	if (pid != 0)
		return pid > 0 ? pid : 0;
	if (!cgroup_add(getpid())) {
		log_error("TaskEpilog cannot enter the step's control groups on %s, whose log says why", s->start.node_name);
		_exit(1);
	}
	if (s->io)
		io_forked(s->io);
	envv_copy(&e, &s->env);
	step_env_task(s, t, 0, &e);
	envv_set(&e, "SLURM_SCRIPT_CONTEXT", "epilog_task");
	task_epilog(s, &e, "user task_epilog", own, 5);
	task_epilog(s, &e, "slurm task_epilog", site, 0);
	_exit(0);
}

static void task_ended(struct step *s, struct task *t)
{
	plugins_task_ended(s, t);
	t->exited = true;
	s->task_alive--;
	if (s->task_alive && !event_pending(life.exits, EV_TIMEOUT, NULL))
		timer_set(life.exits, EXIT_GROUP_MS);
}

/* Before the end of a task is told: its reason is part of that.  t NULL: all have ended. */
static void out_of_memory_check(struct step *s, const struct task *t)
{
	unsigned n = s->out_of_memory || (t && !cgroup_oom_kills(t, 1)) ? 0 : cgroup_oom_kills(s->tasks, s->task_count);

	if (!n)
		return;
	s->out_of_memory = true;
	log_error("Detected %u oom_kill event%s in StepId=%s. Some of the step tasks have been "
		  "OOM Killed.", n, n == 1 ? "" : "s", s->name);
	if (s->launch && s->kind != KIND_EXTERN && !(s->flags & LAUNCH_NO_ALLOC))
		report_out_of_memory(s);
	/* --oom-kill-step: its tasks on other nodes end too */
	if (s->launch ? s->launch->oom_kill_step : s->batch && s->batch->oom_kill_step)
		report_kill_step(s, SIGKILL);
}

/* --kill-on-bad-exit of a step that has no srun to see to that. */
static void bad_exit_check(struct step *s, const struct task *t)
{
	if (!t->status || t->killed_by_cmd || life.bad_exit_told || !(s->flags & LAUNCH_LOCAL_IO) || !(s->flags & LAUNCH_KILL_ON_BAD_EXIT))
		return;
	life.bad_exit_told = true;
	report_kill_step(s, WSIG_TERM_KILL);
}

static void task_reaped(struct step *s, struct task *t, int status,
			const struct rusage *ru)
{
	t->reaped = true;
	t->status = status;
	acct_task_ended(t, ru);
	out_of_memory_check(s, t);
	bad_exit_check(s, t);
	if (WIFSIGNALED(status))
		log_verbose("task %u (%d) exited. Killed by signal %d%s.", t->gtid,
			    (int)t->pid, WTERMSIG(status),
			    WCOREDUMP(status) ? " (core dumped)" : "");
	else
		log_verbose("task %u (%d) exited with exit code %d.", t->gtid, (int)t->pid,
			    WEXITSTATUS(status));
	t->epilog_pid = task_epilogs(s, t);
	if (t->epilog_pid)
		proc_shield(t->epilog_pid);
	else
		task_ended(s, t);
}

static void life_reap(struct step *s);

/* SIGKILL did not end these tasks.  Nobody waits for them any longer. */
static void on_stuck_timer(evutil_socket_t fd, short what, void *arg)
{
	struct step *s = arg;

	(void)fd, (void)what;
	life_reap(s);           /* Tasks may have ended while slurmstepd stood still. */
	for (uint32_t i = 0; i < s->task_count && life.phase == PHASE_RUN; i++) {
		struct task *t = &s->tasks[i];

		if (!t->pid || t->reaped)
			continue;
		t->reaped = true;
		t->status = SIGKILL;
		life.kill_tries = unkillable_ms(s) / KILL_RETRY_MS;
		task_ended(s, t);
	}
	life_check(s);
}

/* srun was started by a parallel debugger (or with --debugger-test): a task that
 * has started its program stands still until the debugger has it, or srun sends
 * WSIG_DEBUG_WAKE.  The kernel tells us of that stop as its tracer; what comes
 * later is none of our business. */
static void task_debuggable(struct step *s, pid_t pid)
{
	uint32_t left = 0;

	for (uint32_t i = 0; i < s->task_count; i++) {
		if (s->tasks[i].pid == pid)
			s->tasks[i].debuggable = true;
		left += !s->tasks[i].debuggable;
	}
	/* srun, and with it the debugger, may look at them now */
	if (!left && !life.debug_told) {
		life.debug_told = true;
		report_launch(s, 0);
	}
}

static void task_stopped(struct step *s, pid_t pid, int status)
{
	if (WSTOPSIG(status) != SIGTRAP) {
		(void)ptrace(PTRACE_CONT, pid, NULL, (void *)(uintptr_t)WSTOPSIG(status));
		return;
	}
	if (!(s->flags & LAUNCH_DEBUG) || kill(pid, SIGSTOP) < 0 ||
	    ptrace(PTRACE_DETACH, pid, NULL, NULL) < 0)
		log_error("task of pid %d cannot be left to a debugger: %s", (int)pid,
			  strerror(errno));
	task_debuggable(s, pid);
}

static void task_changed(struct step *s, struct task *t, int status, const struct rusage *ru)
{
	if (WIFSTOPPED(status)) {
		task_stopped(s, t->pid, status);
		return;
	}
	if (s->flags & LAUNCH_DEBUG)            /* it may have died before it stopped */
		task_debuggable(s, t->pid);
	if (status)
		mpi_task_failed();
	task_reaped(s, t, status, ru);
}

void life_debug_wake(const struct step *s)
{
	for (uint32_t i = 0; i < s->task_count && s->flags & LAUNCH_DEBUG; i++) {
		struct proc_stat st;

		/* one that a debugger holds is its to continue */
		if (s->tasks[i].pid && !s->tasks[i].reaped &&
		    proc_stat_read(s->tasks[i].pid, &st) && st.state != 't')
			(void)kill(s->tasks[i].pid, SIGCONT);
	}
}

static void epilog_ended(struct step *s, bool good)
{
	life.epilog = 0;
	report_epilog(s, good ? E_OK : E_D_EPILOG_FAILED);
}

static void life_reaped(struct step *s, pid_t pid, int status, const struct rusage *ru)
{
	if (pid == life.epilog) {
		epilog_ended(s, !status);
		return;
	}
	for (uint32_t i = 0; i < s->task_count; i++) {
		struct task *t = &s->tasks[i];

		if (t->pid == pid && !t->reaped) {
			task_changed(s, t, status, ru);
			return;
		}
		if (t->epilog_pid == pid && !t->exited) {
			task_ended(s, t);
			return;
		}
	}
	if (s->task_count && !WIFSTOPPED(status))
		acct_orphan_ended(s, &s->tasks[0], ru);
}

static void life_reap(struct step *s)
{
	struct rusage ru;
	int status;
	pid_t pid;

	while ((pid = wait4(-1, &status, WNOHANG, &ru)) > 0) {
		proc_gone(pid);
		if (mpi_reaped(pid) || container_reaped(pid) || unkillable_reaped(pid) ||
		    gpu_use_reaped(pid) || step_gpu_speed_reaped(pid) || profile_reaped(pid, status))
			continue;
		life_reaped(s, pid, status, &ru);
	}
}

static void on_sigchld(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what;
	life_reap(arg);
	life_check(arg);
}

static void on_exits(evutil_socket_t fd, short what, void *arg)
{
	struct step *s = arg;

	(void)fd, (void)what;
	/* The last ones are reported at the end of the step.  While srun does not take one message, the next gathers more. */
	if (s->task_alive && report_peers_idle(s->reporter))
		report_exits(s);
	else if (s->task_alive)
		timer_set(life.exits, EXIT_GROUP_MS);
}

/* JobAcctGatherParams=OverMemoryKill, where no cgroup keeps the limit. */
static void memory_check(struct step *s)
{
	uint64_t limit = s->mem_mb << 20, used = acct_memory_now(s);

	if (!limit || used <= limit || s->over_memory)
		return;
	log_error("StepId=%s exceeded memory limit (%llu > %llu), being killed", s->name,
		  (unsigned long long)used, (unsigned long long)limit);
	s->over_memory = true;
	report_over_memory(s);
}

static void on_sample(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what;
	gpu_use_ask();
	timer_set(life.sample, acct_sample_next(arg, life.sample_ms));
}

/* The limit is checked once in JobAcctGatherFrequency, however often use is measured: a site's jobs may count on that. */
static void on_memory_due(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what;
	timer_set(life.memory, life.sample_ms);
	acct_sample(arg);
	memory_check(arg);
}

/* --- phases --- */

static void on_phase_timer(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what;
	life.phase_over = true;
	life_check(arg);
}

static void life_enter(enum phase p)
{
	log_debug2("phase %d", (int)p);
	life.phase = p;
	life.phase_over = false;
	event_del(life.phase_timer);
}

/* --wait-for-children: what tasks have left behind goes on, until the step is killed. */
static bool waits_for_children(const struct step *s)
{
	if (!(s->flags & LAUNCH_WAIT_FOR_CHILDREN) || life.killed || s->setup_rc)
		return false;
	return !(s->flags & LAUNCH_KILL_ON_BAD_EXIT && exit_code(s)) && proc_any();
}

static bool run_over(struct step *s)
{
	if (s->kind == KIND_EXTERN)
		return life.terminating;
	return s->task_alive == 0 && !waits_for_children(s);
}

static bool kill_over(struct step *s)
{
	uint32_t waited_ms = life.kill_tries * KILL_RETRY_MS, limit_ms = unkillable_ms(s);

	life_reap(s);
	if (waited_ms < limit_ms && !proc_any())
		return true;
	if (waited_ms >= limit_ms && unkillable_over(s, waited_ms - limit_ms))
		return true;
	if (event_pending(life.phase_timer, EV_TIMEOUT, NULL))
		return false;
	/* Again and again: a process may be forking. */
	if (life.kill_tries++ % 10 == 0 && waited_ms < limit_ms)
		(void)proc_signal(SIGKILL, true);
	timer_set(life.phase_timer, life.kill_tries < 5 ? 10 : KILL_RETRY_MS);
	return false;
}

/* The runtime may have containers where no signal of ours goes. */
static bool container_gone(struct step *s)
{
	if (container_over(s))
		return true;
	if (life.phase_over) {
		container_abandon();
		return true;
	}
	if (!event_pending(life.phase_timer, EV_TIMEOUT, NULL))
		timer_set(life.phase_timer, unkillable_ms(s));
	return false;
}

static bool drain_over(struct step *s)
{
	if (!s->io || io_finished(s->io))
		return true;
	if (life.phase_over) {
		log_info("Abandoning IO %d secs after job shutdown initiated", IO_WAIT_SEC);
		io_abandon(s->io);
		return true;
	}
	if (!event_pending(life.phase_timer, EV_TIMEOUT, NULL))
		timer_set(life.phase_timer, IO_WAIT_SEC * 1000);
	return false;
}

static bool profile_over(void)
{
	if (life.phase_over)
		profile_give_up();
	if (profile_is_awaited() && !event_pending(life.phase_timer, EV_TIMEOUT, NULL))
		timer_set(life.phase_timer, PROFILE_WAIT_SEC * 1000);
	return !profile_is_awaited();
}

static bool settle_over(struct step *s)
{
	if (life.phase_over && !life.terminating && life.settles++ < IO_WAIT_SEC * 1000 / SETTLE_MS && io_is_owed(s->io)) {
		/* The controller may have forgotten the step: should this node fail now, nobody would end srun's wait. */
		report_exits(s);
		life.phase_over = false;
	}
	if (!s->io || s->setup_rc || life.phase_over || io_hung_up(s->io) ||
	    !(io_stream_count(s->io, IO_STDOUT) + io_stream_count(s->io, IO_STDERR)))
		return true;
	if (!event_pending(life.phase_timer, EV_TIMEOUT, NULL))
		timer_set(life.phase_timer, SETTLE_MS);
	return false;
}

static bool children_over(struct step *s)
{
	if (!s->children || s->aborted || life.phase_over ||
	    bitset_count(s->children) == s->children->bits)
		return true;
	if (!event_pending(life.phase_timer, EV_TIMEOUT, NULL))
		timer_set(life.phase_timer, (CHILDREN_WAIT_SEC +
			  3L * (s->tree.max_depth - s->tree.depth)) * 1000);
	return false;
}

static bool managed_over(struct step *s)
{
	if (!manage_awaits_ends() || s->aborted || life.phase_over)
		return true;
	if (!event_pending(life.phase_timer, EV_TIMEOUT, NULL))
		timer_set(life.phase_timer, ((long)stepd_grace_sec(s->conf->killwait) + LAST_REPORT_SEC) * 1000);
	return false;
}

/* Remove the script; its directory stays until the controller knows, so that
 * slurmd does not report the job missing. */
static void batch_cleanup(struct step *s, bool all)
{
	char *dir;

	if (s->kind != KIND_BATCH || !s->start.script_path)
		return;
	if (!all) {
		(void)unlink(s->start.script_path);
		return;
	}
	dir = mem_strdup(s->start.script_path);
	if (strrchr(dir, '/')) {
		*strrchr(dir, '/') = '\0';
		(void)rmdir(dir);
	}
	free(dir);
}

static uint32_t final_code(const struct step *s)
{
	uint32_t rc = s->kind == KIND_EXTERN ? 0 : exit_code(s);

	if (rc == 0 && s->setup_rc)
		rc = s->setup_rc;
	if (s->out_of_memory)
		return SIG_OOM;
	return status_worst(s->worst_status, rc);
}

/* Tell the controller.  Early where nobody else has to be waited for: the next
 * srun of a script may follow at once and needs these CPUs. */
static void report_end(struct step *s)
{
	if (s->reported)
		return;
	s->reported = true;
	if (s->kind == KIND_BATCH) {
		batch_cleanup(s, false);
		if (!s->aborted)
			report_batch(s, final_code(s));
	} else if (!(s->flags & LAUNCH_NO_ALLOC)) {
		report_complete(s, final_code(s));
	}
}

void life_check(struct step *s)
{
	if (life.phase == PHASE_RUN && run_over(s)) {
		out_of_memory_check(s, NULL);   /* logins, and what tasks have left behind */
		acct_sample_groups(s);
		acct_moved_sample();
		profile_end();
		manage_over();
		s->state = STATE_ENDING;
		event_del(life.sample);
		event_del(life.memory);
		event_del(life.exits);
		life_enter(PHASE_KILL);
	}
	if (life.phase == PHASE_KILL && kill_over(s))
		life_enter(PHASE_PROFILE);
	if (life.phase == PHASE_PROFILE && profile_over())
		life_enter(PHASE_CONTAINER);
	/* what ends a container runs the user's programs: they may have left some behind */
	if (life.phase == PHASE_CONTAINER && container_gone(s))
		life_enter(PHASE_KILL_AGAIN);
	if (life.phase == PHASE_KILL_AGAIN && kill_over(s)) {
		mpi_tasks_ended(life.terminating);
		if (s->kind != KIND_BATCH)      /* the output of a job has the last words of plugins, too */
			stderr_close();
		step_speed_end(s);
		step_gpu_speed_end();
		plugins_end(s);
		stderr_close();
		if (s->io)
			io_sinks_close(s->io);
		life_enter(PHASE_DRAIN);
	}
	if (life.phase == PHASE_DRAIN && drain_over(s)) {
		if (!s->children)
			report_end(s);
		life_enter(PHASE_SETTLE);
	}
	if (life.phase == PHASE_SETTLE && settle_over(s)) {
		if (s->setup_rc)
			report_launch(s, s->setup_rc);
		else
			report_exits(s);
		life_enter(PHASE_CHILDREN);
	}
	if (life.phase == PHASE_CHILDREN && children_over(s))
		life_enter(PHASE_MANAGED);
	if (life.phase == PHASE_MANAGED && managed_over(s)) {
		mpi_stop();
		step_namespace_end(s);
		cgroup_close();
		life_enter(PHASE_EPILOG);
		report_end(s);
		if (life.epilog_owed && (life.epilog = step_epilog_start(s)) < 0)
			epilog_ended(s, false);
	}
	if (life.phase == PHASE_EPILOG && !life.epilog)
		life_enter(PHASE_REPORT);
	if (life.phase == PHASE_REPORT && report_idle(s->reporter)) {
		batch_cleanup(s, true);
		event_base_loopexit(s->base, NULL);     /* also before it runs */
	}
}

/* Nothing could be started: the tasks count as failed. */
static void setup_failed(struct step *s, enum err e)
{
	log_error("exiting abnormally: %s", err_str((int)e));
	s->setup_rc = (uint32_t)e;
	for (uint32_t i = 0; i < s->task_count; i++) {
		struct task *t = &s->tasks[i];

		if (t->go_fd >= 0) {
			close(t->go_fd);        /* a forked one gives up */
			t->go_fd = -1;
		} else if (!t->pid) {
			t->exited = true;
		}
	}
	/* A batch job's code is then the error itself. */
	if (s->task_count && s->kind != KIND_BATCH)
		s->tasks[0].status = 1 << 8;
}

static void io_idle(void *arg)
{
	life_check(arg);
}

/* Plugins and PAM come before the user's files: they may bring the ticket for the file server, or make the
 * directory.  What they say so far is for the node's log. */
static enum err files_open(struct step *s)
{
	enum err plugins = plugins_begin(s), session = plugins == E_OK ? step_session_open(s) : E_OK;
	enum err e;

	if (s->have_umask)      /* PAM may have set another */
		umask(s->umask);
	e = io_setup(s);
	if (e == E_OK)
		stderr_open(s);
	if (session != E_OK)
		log_error("UsePAM=1: no session on %s, whose log says why", s->start.node_name);
	return plugins != E_OK ? plugins : session != E_OK ? session : e;
}

static void life_launch(struct step *s)
{
	enum err e;

	s->io = io_new(s->base, s->flags & LAUNCH_BUFFERED_IO, io_idle, s);
	e = files_open(s);
	if (e == E_OK && life.unconfined) {
		log_error("CgroupPlugin=%s: no control groups for the step on %s, whose log says why", s->conf->cgroup.cgroupplugin, s->start.node_name);
		e = E_D_SETUP_ENVIRONMENT_ERROR;
	}
	if (e == E_OK)
		e = step_channel_open(s);
	if (e == E_OK) {
		x11_env(s);
		step_gpu_speed_begin(s);
		step_speed_begin(s);
		e = container_ready(s);
	}
	if (e == E_OK)
		e = mpi_start(s);
	if (e == E_OK)
		e = mpi_wait(s);
	if (e == E_OK)
		e = plugins_user(s);
	if (e == E_OK)
		e = step_spawn(s);
	if (e == E_OK && !plugins_tasks_forked(s))
		e = E_D_EXECVE_FAILED;
	io_close_task_fds(s);
	if (e != E_OK) {
		setup_failed(s, e);
		return;
	}
	if (!(s->flags & LAUNCH_DEBUG))
		report_launch(s, 0);
	s->state = STATE_RUNNING;
	step_go(s);
}

/* The extern step of a job's first node may be the job's step manager. */
static void manager_start(struct step *s)
{
	const struct stepmgr_records *r = &s->prolog->stepmgr_records;
	struct manage_config m = {
		.base = s->base, .conf = s->conf, .records = r,
		.cred = s->cred, .node_name = s->start.node_name, .tres = s->start.tres,
		.ctld_version = s->ctld.version_known ? s->ctld.version : WIRE_VERSION_KEPT,
	};
	struct err_text why = {""};

	if (!s->prolog->stepmgr_here || !streq(r->job.batch_host, s->start.node_name))
		return;
	/* it signs, so it needs the key itself */
	conf_auth_signing(s->conf);
	m.auth = step_auth_new(s, true, &why);
	if (!m.auth || manage_start(&m, &why) != E_OK)
		log_error("no step manager for job %u: %s", s->id.job_id, why.text);
	else
		log_verbose("step manager of job %u", s->id.job_id);
}

void life_stock_orders(bool yes)
{
	life.stock_orders = yes;
}

bool life_adopt(struct step *s, pid_t pid)
{
	if (life.unconfined || !proc_adopt(pid) || !cgroup_add(pid))
		return false;
	if (conf_sub_set(s->conf, CONF_SUB(launchparameters, ulimit_pam_adopt)))
		step_memory_limits(s, pid);
	if (life.sample_ms <= 0)
		return true;
	acct_login_began(s, pid);
	if (!event_pending(life.sample, EV_TIMEOUT, NULL))
		on_sample(-1, 0, s);
	return true;
}

void life_start(struct step *s)
{
	const char *track = s->conf->proctracktype;
	long sec = acct_task_sec(s);

	/* All types of tracking but linuxproc keep orphans. */
	if (!track || !strstr(track, "linuxproc") || s->flags & LAUNCH_WAIT_FOR_CHILDREN)
		(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	life.sigchld = evsignal_new(s->base, SIGCHLD, on_sigchld, s);
	event_add(life.sigchld, NULL);
	life.exits = evtimer_new(s->base, on_exits, s);
	life.phase_timer = evtimer_new(s->base, on_phase_timer, s);
	life.kill_timer = evtimer_new(s->base, on_kill_timer, s);
	life.stop_timer = evtimer_new(s->base, on_stop_timer, s);
	life.stuck_timer = evtimer_new(s->base, on_stuck_timer, s);
	life.sample = evtimer_new(s->base, on_sample, s);
	life.memory = evtimer_new(s->base, on_memory_due, s);
	s->start_time = time(NULL);
	life.unconfined = !cgroup_open(s);
	profile_open(s);
	s->reporter = report_new(s, life_check);
	acct_energy_start(s);
	acct_moved_start(s);
	if (s->kind == KIND_EXTERN) {
		s->state = STATE_RUNNING;
		x11_start(s);
		manager_start(s);
		if (plugins_begin(s) != E_OK || !plugins_tasks_forked(s))
			s->setup_rc = (uint32_t)E_PLUGIN_NAME_INVALID;
	} else {
		life_launch(s);
	}
	life.sample_ms = sec * 1000;
	if (sec > 0 && s->kind != KIND_EXTERN) {
		gpu_use_start(s);
		on_sample(-1, 0, s);
		if (conf_sub_set(s->conf, CONF_SUB(jobacctgatherparams, OverMemoryKill)))
			timer_set(life.memory, life.sample_ms);
	}
	profile_begin();
	life_check(s);
}
