/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmstepd: runs one step of one job on this node.  slurmd starts it with a
 * socket as descriptor 0 and tells it what to run (slurmd/job/stepd_api.h); from
 * then on it lives without slurmd. */
#include <event2/event.h>
#include <fcntl.h>
#include <malloc.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "conf/suboptions.h"
#include "daemon/process.h"
#include "slurmd/stepd/io/io.h"
#include "slurmd/stepd/mpi/mpi.h"
#include "slurmd/site/gpuclocks.h"
#include "slurmd/site/gpupower.h"
#include "slurmd/site/gpus.h"
#include "slurmd/stepd/stepmgr_server.h"
#include "slurmd/stepd/report/report.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/task/plugins.h"
#include "slurmd/stepd/task/session.h"
#include "slurmd/stepd/track/acct.h"
#include "slurmd/stepd/track/cgroup.h"
#include "slurmd/stepd/track/gpu.h"
#include "slurmd/stepd/x11.h"
#include "wire/base/log.h"

#define START_TIMEOUT_MS 60000
#define OOM_LAST "-999"         /* on a node without memory the tasks go first, and their end is told */

static struct step step;

/* The end of a step is decided by what happens to its tasks, never by a
 * signal to us: a user's kill of a process group must not orphan the job. */
static void signals_ignore(void)
{
	static const int ignored[] = { SIGINT, SIGTERM, SIGTSTP, SIGQUIT, SIGPIPE, SIGUSR1,
				       SIGUSR2, SIGALRM, SIGHUP, SIGPROF };
	sigset_t none;

	for (size_t i = 0; i < sizeof ignored / sizeof *ignored; i++)
		(void)signal(ignored[i], SIG_IGN);
	(void)signal(SIGCHLD, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
}

/* Jobs may dump core unless their own limits forbid it, whatever the shell
 * that started slurmd thought of it. */
static void core_limit_raise(void)
{
	struct rlimit r;

	if (getrlimit(RLIMIT_CORE, &r) == 0) {
		r.rlim_cur = r.rlim_max;
		(void)setrlimit(RLIMIT_CORE, &r);
	}
}

/* Four descriptors a task; a node may have hundreds. */
static void file_limit_raise(struct step *s)
{
	struct rlimit r;

	if (getrlimit(RLIMIT_NOFILE, &r) < 0)
		return;
	s->nofile = r;
	r.rlim_cur = r.rlim_max;
	(void)setrlimit(RLIMIT_NOFILE, &r);
	(void)getrlimit(RLIMIT_NOFILE, &s->nofile_own);
}

/* Standard descriptors that belong to nobody. */
static void descriptors_clean(void)
{
	int null = open("/dev/null", O_RDWR);

	for (int fd = 0; fd < 3; fd++)
		if (fd != null)
			(void)dup2(null, fd);
	if (null > 2)
		close(null);
}

static void log_start(const struct stepd_start *m)
{
	log_init("slurmstepd");
	log_set_levels(LVL_QUIET, (enum log_level)m->log_level);
	if (m->log_file && log_open_file(m->log_file) != 0)
		log_set_levels(LVL_QUIET, LVL_QUIET);
	else
		log_follow_rotation();
}

static enum err tools_load(struct step *s, struct err_text *why)
{
	struct conf_problems problems = {0};
	const struct conf_texts kept = { s->start.files, s->start.files_count };
	enum err e = conf_load_step(s->start.conf_path, &kept, &s->conf, &problems);

	if (e != E_OK) {
		err_set(why, E_D_SETUP_ENVIRONMENT_ERROR, "%s: %s", s->start.conf_path,
			problems.count ? problems.v[0].text : "cannot be read");
		conf_problems_fini(&problems);
		return E_D_SETUP_ENVIRONMENT_ERROR;
	}
	conf_problems_fini(&problems);
	log_set_time_format((enum log_time)s->conf->logtimeformat);
	log_use_syslog(s->conf->slurmdsyslogdebug, s->start.log_file ? LVL_QUIET : (enum log_level)s->conf->slurmddebug);
	rpc_family_set(s->conf->communicationparameters);
	s->auth = step_auth_new(s, false, why); /* keys stay with slurmd, which makes tokens */
	if (!s->auth)
		return E_D_SETUP_ENVIRONMENT_ERROR;
	s->ctld = (struct rpc_ctld){
		.auth = s->auth, .hosts = conf_callers(s->conf),
		.host_count = conf_caller_count(s->conf), .port = s->conf->slurmctldport,
		.port_count = s->conf->slurmctldport_count,
		.slurm_uid = s->conf->slurm_uid,
		.timeout_ms = (int)s->conf->messagetimeout * 1000,
	};
	s->ctld.version_known = wire_version_of_daemon(s->start.ctld_version, &s->ctld.version);
	return E_OK;
}

static void gres_note(struct step *s, enum wire_version layout)
{
	struct conf_gres *v = arena_zalloc(&s->mem, (s->start.gres_count + 1) * sizeof *v);
	const struct conf_node *n = conf_node_find(s->conf, s->start.node_name);

	/* that slurmd knew what the files say, and so do we */
	if (!wire_version_in(layout, SINCE(N3)) && n) {
		s->here.gres_list = n->gres_list;
		s->here.gres_count = n->gres_count;
		return;
	}
	for (uint32_t i = 0; i < s->start.gres_count; i++) {
		const struct stepd_gres *g = &s->start.gres[i];

		v[i].name = arena_strdup(&s->mem, g->name);
		v[i].type = arena_strdup(&s->mem, g->type);
		v[i].count = g->count;
		v[i].file = arena_strdup(&s->mem, g->file);
		v[i].cores = arena_strdup(&s->mem, g->cores);
		v[i].variables = arena_strdup(&s->mem, g->variables);
		v[i].id = arena_strdup(&s->mem, g->id);
		v[i].flags = g->flags;
	}
	s->here.gres_list = v;
	s->here.gres_count = s->start.gres_count;
}

/* A step outlives an upgrade of its node, and then its program's file may be gone or
 * changed under the pages that were not read yet. */
static void memory_lock(const struct step *s)
{
	bool all = conf_sub_set(s->conf, CONF_SUB(launchparameters, slurmstepd_memlock_all));

	if (!all && !conf_sub_set(s->conf, CONF_SUB(launchparameters, slurmstepd_memlock)))
		return;
	if (mlockall(MCL_CURRENT | (all ? MCL_FUTURE : 0)) < 0)
		log_info("failed to mlock() slurmstepd pages: %m");
}

static bool slurmd_has_gone(void)
{
	struct pollfd p = { .fd = 0 };

	return poll(&p, 1, 0) > 0 && p.revents & POLLHUP;
}

/* A new slurmd looks for sockets once, so it would never know of a step whose socket comes later.  The first check
 * spares the socket of a step that the new slurmd has started under the same name. */
static enum err socket_open(struct step *s, struct err_text *why)
{
	enum err e = slurmd_has_gone() ? E_OK : ctl_open(s, why);

	if (e != E_OK || !slurmd_has_gone())
		return e;
	ctl_close(s);
	return err_set(why, E_FAIL, "slurmd has gone before step %s could begin", s->name);
}

static enum err step_ready(struct step *s, struct err_text *why)
{
	enum err e = socket_open(s, why);

	if (e == E_OK)
		e = step_namespace(s, why);
	/* while slurmd can still say that the job did not start */
	if (e == E_OK && s->kind == KIND_BATCH && step_needs_login_env(s) && !step_login_env(s))
		e = err_set(why, E_D_SETUP_ENVIRONMENT_ERROR,
			    "the user's login shell gives no environment");
	return e;
}

/* slurmstepd groups: only the step's control groups are wanted (slurmd/job/in_job.h). */
static enum err groups_ready(struct step *s, struct err_text *why)
{
	return cgroup_open(s) ? E_OK : err_set(why, E_D_SETUP_ENVIRONMENT_ERROR, "a group cannot be made, or a limit not set");
}

static void start_answer(int fd, enum err e, const char *why)
{
	struct stepd_started answer;

	wire_init(&stepd_started_desc, &answer);
	answer.rc = (uint32_t)e;
	answer.why = why;
	answer.pid = (uint32_t)getpid();
	if (e != E_OK)
		log_error("%s", why);
	(void)stepd_send(fd, &stepd_started_desc, &answer);
}

/* A job waits for the SPANK plugins of its extern step, which prepare the node for it, and does not start without them.
 * slurmd kills a step that has said so: it cleans up first. */
static bool start_answer_late(struct step *s, int fd)
{
	if (s->setup_rc) {
		plugins_end(s);
		x11_stop();
		step_namespace_end(s);
		cgroup_close();
		ctl_close(s);
	}
	(void)prctl(PR_SET_PDEATHSIG, 0);
	start_answer(fd, (enum err)s->setup_rc, s->setup_rc ? "a required SPANK plugin has failed" : "");
	close(fd);
	return !s->setup_rc;
}

/* Read the order, get ready, answer.  Or leave that to start_answer_late(), with the descriptor in *late (NULL: never). */
static enum err stepd_begin(struct step *s, enum err (*get_ready)(struct step *s, struct err_text *why), int *late)
{
	struct err_text why = {""};
	enum wire_version layout;
	enum err e = stepd_order_recv(0, &s->start, &s->mem, START_TIMEOUT_MS, &layout);
	bool waits;

	if (e != E_OK)
		return e;
	log_start(&s->start);
	e = tools_load(s, &why);
	if (e == E_OK)
		gres_note(s, layout);
	if (e == E_OK)
		e = step_load(s, &why);
	waits = e == E_OK && late && s->kind == KIND_EXTERN && plugins_file(s);
	/* The next slurmd takes an extern step that it finds for a prepared one.  One that is lost is ordered again. */
	if (waits)
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (e == E_OK)
		e = get_ready(s, &why);
	if (e == E_OK && waits) {
		*late = fcntl(0, F_DUPFD_CLOEXEC, 3);
		if (*late >= 0)
			return E_OK;
		e = err_set(&why, E_FAIL, "no descriptor is left: %m");
	}
	start_answer(0, e, why.text);
	return e;
}

int main(int argc, char **argv)
{
	struct step *s = &step;
	struct event_config *cfg;
	int late = -1;

	/* slurmd starts us by a descriptor, which would be our name for ps and pgrep */
	(void)prctl(PR_SET_NAME, "slurmstepd");
	if (argc > 1 && streq(argv[1], "-V")) {
		printf("slurm %s (Sluice)\n", wire_version_name(WIRE_VERSION_NEWEST));
		return 0;
	}
	if (argc == 5 && streq(argv[1], "spank"))
		return script_mode(argv[2], argv[3], argv[4]);
	if (argc == 3 && streq(argv[1], "gpus"))
		return gpus_look(argv[2]);
	if (argc == 2 && streq(argv[1], "gpu-use"))
		return gpu_use_serve(0);
	if (argc > 3 && streq(argv[1], "gpu-clocks"))
		return gpu_clocks_serve(argv[2], argv + 3);
	if (argc == 3 && streq(argv[1], "gpu-power"))
		return gpu_power_serve(argv[2]);
	if (argc > 3 && streq(argv[1], "as"))
		return as_user_mode(argv[2], argv + 3);
	if (argc > 3 && streq(argv[1], "within"))
		return within_mode(argv + 2);
	if (argc == 2 && streq(argv[1], "groups"))
		return stepd_begin(s, groups_ready, NULL) != E_OK;
	/* it keeps a scope of systemd alive (slurmd/cgroup/node.c) */
	while (argc == 2 && streq(argv[1], "infinity"))
		(void)pause();
	mallopt(M_ARENA_MAX, 1);        /* threads report and move streams: none needs a heap of its own */
	log_init("slurmstepd");
	(void)setsid();
	signals_ignore();
	process_oom_adjust("SLURMSTEPD_OOM_ADJ", OOM_LAST);
	core_limit_raise();
	file_limit_raise(s);
	cfg = event_config_new();
	event_config_set_flag(cfg, EVENT_BASE_FLAG_NOLOCK);
	s->base = event_base_new_with_config(cfg);
	event_config_free(cfg);
	if (stepd_begin(s, step_ready, &late) != E_OK) {
		/* A new slurmd may have adopted the step, and reports its end only if the socket is left. */
		if (!slurmd_has_gone())
			ctl_close(s);
		return 1;
	}
	descriptors_clean();
	memory_lock(s);
	if (chdir("/") < 0)
		log_error("chdir to /: %m");
	acct_kinds(s->start.tres);
	step_prepare(s);
	life_start(s);
	if (late >= 0 && !start_answer_late(s, late))
		return 1;
	event_base_dispatch(s->base);
	log_info("done with step");
	step_session_close();
	ctl_close(s);
	mpi_fini(s);
	x11_stop();
	manage_stop();
	report_free(s->reporter);
	io_free(s->io);
	return 0;
}
