/* SPDX-License-Identifier: Apache-2.0
 *
 * Start, signals, reconfiguration and end of slurmd.
 *
 * Keeps: running steps are never touched by a start or an end of slurmd
 * (except with -c); SIGTERM ends it whatever its workers wait for, and at once unless a job is being begun or ended. */
#include "slurmd/daemon.h"

#include <errno.h>
#include <event2/event.h>
#include <fcntl.h>
#include <malloc.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "auth/sack.h"
#include "conf/names.h"
#include "conf/suboptions.h"
#include "daemon/background.h"
#include "daemon/clock.h"
#include "daemon/descriptors.h"
#include "daemon/process.h"
#include "daemon/rest.h"
#include "daemon/systemd.h"
#include "slurmd/job/children.h"
#include "slurmd/job/energy.h"
#include "slurmd/job/overuse.h"
#include "slurmd/site/confless.h"
#include "slurmd/net/ctld.h"
#include "slurmd/devcheck.h"
#include "slurmd/job/ended.h"
#include "slurmd/site/gres.h"
#include "slurmd/job/plugins.h"
#include "slurmd/job/jobs.h"
#include "slurmd/job/prepared.h"
#include "slurmd/register.h"
#include "slurmd/rpc/rpc.h"
#include "slurmd/site/spool.h"
#include "slurmd/job/steps.h"
#include "slurmd/site/own_cpus.h"
#include "slurmd/site/traffic.h"
#include "wire/base/log.h"

#define PLUGIN_FAILED "a required plugin of plugstack.conf has failed"
#define LEAVE_SEC 60            /* less than systemd gives a service to stop */
#define LAST_REQUESTS_SEC 2
#define WORKERS 3

void daemon_log_setup(struct daemon *d)
{
	const struct conf *c = d->site->conf;
	enum log_level level = (enum log_level)c->slurmddebug;

	if (d->opt.verbose)
		level = (enum log_level)(LVL_INFO + d->opt.verbose);
	if (d->extra_verbose >= 0)
		level = (enum log_level)d->extra_verbose;
	if (level > LVL_DEBUG5)
		level = LVL_DEBUG5;
	log_set_time_format((enum log_time)d->site->conf->logtimeformat);
	log_set_levels(d->opt.foreground ? level : LVL_QUIET,
		       d->site->log_path ? level : LVL_QUIET);
	if (d->site->log_path && log_open_file(d->site->log_path))
		log_error("Unable to open logfile `%s': %m", d->site->log_path);
	log_use_syslog(c->slurmdsyslogdebug, d->site->log_path || d->opt.foreground ? LVL_QUIET : level);
}

/* Prologs, epilogs and launches: a script's launch is acknowledged before its slurmstepd has it.  A launch that was
 * handed on counts until the other nodes have answered, for srun gives the step up without their answers. */
static uint32_t under_way(const struct daemon *d)
{
	uint32_t n = d->preps;

	for (const struct step *s = steps_first(d); s; s = s->next)
		n += !s->up;
	for (const struct req *q = d->requests; q; q = q->next)
		n += q->fwd && q->frame.header.type == REQUEST_LAUNCH_TASKS;
	return n;
}

/* Close the port.  True when all who had connected have their answers, or have had their time. */
static bool last_requests_over(struct daemon *d, int64_t now)
{
	if (!d->answer_by)
		d->answer_by = now + LAST_REQUESTS_SEC * INT64_C(1000000);
	return (listener_wind_up(&d->listener) && !d->conn_count) || now > d->answer_by;
}

/* When nothing is under way any more, one more look leaves time for what follows from the last result. */
static void on_leaving(void *arg, short what)
{
	struct daemon *d = arg;
	bool busy = under_way(d) || d->was_busy, answered = false;
	int64_t now = clock_mono_usec();

	(void)what;
	d->was_busy = under_way(d);
	if (!busy || d->answer_by)
		answered = last_requests_over(d, now);
	if ((busy || !answered) && now < d->leave_by) {
		watch_wait(&d->leave_timer, 0, busy ? 500000 : 20000);
		return;
	}
	if (d->preps)
		log_error("%u prologs and epilogs are left running", d->preps);
	loop_break(d->loop);
}

/* A script that we leave would die at its next output, and nobody would hear how it has ended.  Requests are
 * served meanwhile: slurmctld gives the node to jobs until it hears of our end, and a stock one goes on doing so. */
void daemon_stop(struct daemon *d)
{
	if (d->stopping) {
		loop_break(d->loop);
		return;
	}
	d->stopping = true;
	if (under_way(d))
		log_info("waiting up to %d seconds for %u prologs, epilogs and launches; another signal ends that", LEAVE_SEC, under_way(d));
	d->leave_by = clock_mono_usec() + LEAVE_SEC * INT64_C(1000000);
	watch_init(&d->leave_timer, d->loop, -1, on_leaving, d);
	on_leaving(d, 0);
}

/* What this machine lets us do for jobs. */
static void machine_open(struct site *s)
{
	site_cgroups_open(s, &s->mem, &s->cgroup);
	namespaces_open(s->conf, s->name, s->hostname, s->spool_dir, &s->mem, &s->ns);
	own_cpus_follow(s);
}

/* Better said than noticed by the neighbours of a job.  Who has named the version that
 * he wants does not want jobs that are kept to nothing. */
static void machine_tell(struct daemon *d)
{
	const char *plugin = d->site->conf->cgroup.cgroupplugin, *gap = d->site->cgroup.gap;

	/* no job could start */
	if (d->site->ns.gap) {
		log_error("NamespaceType: %s", d->site->ns.gap);
		ctld_drain(d, d->site->ns.gap);
	}
	if (!gap)
		return;
	log_error("control groups: %s", gap);
	if (d->site->cgroup.serious && plugin && strstr(plugin, "/v"))
		ctld_drain(d, gap);
}

void daemon_reconfigure(struct daemon *d)
{
	struct site *next, *old = d->site;
	const enum conf_sub own = CONF_SUB(communicationparameters, NoInAddrAny);

	log_info("Reconfiguring");
	if (site_load(&d->opt, &d->hw, old->conf_cache, &next)) {
		log_error("the new configuration is not usable, keeping the old one");
		return;
	}
	if (site_auth_make(next)) {
		log_error("keeping the old configuration");
		site_unref(next);
		return;
	}
	if (!streq(auth_name(next->auth), auth_name(old->auth))) {
		log_error("AuthType has changed, which needs a restart of slurmd: keeping the old "
			  "configuration");
		site_unref(next);
		return;
	}
	if (next->port != old->port)
		log_error("SlurmdPort has changed, which needs a restart of slurmd");
	if ((next->conf->conf_flags ^ old->conf->conf_flags) & CONF_FLAG_IPV6 || conf_sub_set(next->conf, own) != conf_sub_set(old->conf, own))
		log_error("EnableIPv6 or NoInAddrAny has changed, which needs a restart of slurmd");
	/* A dynamic node that was given another name has a new one, and no steps. */
	if (!streq(next->spool_dir, old->spool_dir) &&
	    (steps_first(d) || spool_make(next->spool_dir))) {
		log_error("SlurmdSpoolDir has changed, which needs a restart of slurmd");
		next->spool_dir = arena_strdup(&next->mem, old->spool_dir);
	}
	machine_open(next);
	d->site = next;
	if (d->sack)
		sack_auth_set(d->sack, next->auth);
	site_unref(old);
	cred_cache_keep_for(d->creds, conf_cred_expire_sec(next->conf), time(NULL));
	daemon_log_setup(d);
	machine_tell(d);
	if (plugins_slurmd_follow(next))
		ctld_drain(d, PLUGIN_FAILED);
	device_checks_follow(d);
	energy_follow(d);
	traffic_check(d->site->conf);
	overuse_follow(d);
	register_send(d, 0, false);
}

/* ---- signals ----------------------------------------------------------- */

static void on_signal(evutil_socket_t sig, short what, void *arg)
{
	struct daemon *d = arg;

	(void)what;
	switch (sig) {
	case SIGHUP:
		daemon_reconfigure(d);
		break;
	case SIGUSR2:
		log_reopen();
		break;
	default:
		log_info("Caught %s. Shutting down.", sig == SIGINT ? "SIGINT" :
			 sig == SIGTERM ? "SIGTERM" : "SIGQUIT");
		daemon_stop(d);
	}
}

/* Until the loop has its handlers; the start may wait long, for a controller that has the configuration. */
static void signals_early(void)
{
	static const int ignored[] = { SIGPIPE, SIGUSR1, SIGTSTP, SIGTTIN, SIGTTOU, SIGALRM, SIGPROF, SIGHUP, SIGUSR2 };

	for (size_t k = 0; k < sizeof ignored / sizeof *ignored; k++)
		(void)signal(ignored[k], SIG_IGN);
	process_end_early();
}

static void signals_set(struct daemon *d)
{
	static const int handled[] = { SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR2 };

	for (size_t k = 0; k < sizeof handled / sizeof *handled; k++) {
		d->sig_ev[k] = evsignal_new(d->base, handled[k], on_signal, d);
		event_add(d->sig_ev[k], NULL);
	}
}

/* ---- start ------------------------------------------------------------- */

static void limits_set(const struct options *o)
{
	static const enum __rlimit_resource lifted[] = { RLIMIT_CORE, RLIMIT_CPU };
	struct rlimit r;

	/* few arenas and early trimming: a daemon that idles shall be small */
	mallopt(M_ARENA_MAX, 1);
	mallopt(M_TRIM_THRESHOLD, DAEMON_TRIM_BYTES);
	mallopt(M_MMAP_THRESHOLD, DAEMON_MMAP_BYTES);
	if (!getrlimit(RLIMIT_NOFILE, &r)) {
		rlim_t want = r.rlim_max < 65536 ? r.rlim_max : 65536;

		if (r.rlim_cur < want) {
			r.rlim_cur = want;
			(void)setrlimit(RLIMIT_NOFILE, &r);
		}
	}
	/* Scripts and jobs have limits of their own, not those of our shell. */
	for (size_t i = 0; i < sizeof lifted / sizeof *lifted; i++)
		if (!getrlimit(lifted[i], &r) && r.rlim_cur != r.rlim_max) {
			r.rlim_cur = r.rlim_max;
			(void)setrlimit(lifted[i], &r);
		}
	/* Nor its descriptors. */
	descriptors_close(3, NULL, 0);
	process_oom_adjust("SLURMD_OOM_ADJ", NULL);
	if (o->nice && setpriority(PRIO_PROCESS, 0, o->nice))
		log_error("Unable to reset nice value to %d: %m", o->nice);
	if (o->lock_memory && mlockall(MCL_CURRENT | MCL_FUTURE))
		log_error("failed to mlock() slurmd pages: %m");
}

/* Without a file the controller has it.  DNS names one where --conf-server does not. */
static bool server_find(struct options *o)
{
	const char *path = conf_path(o->conf_path);

	if (o->conf_server || o->conf_path || getenv("SLURM_CONF") || !access(path, F_OK))
		return true;
	o->conf_server = confless_servers();
	if (o->conf_server)
		log_info("no %s here; DNS says who has it: %s", path, o->conf_server);
	else
		log_error("there is no %s, no --conf-server, and DNS names no controller "
			  "(_slurmctld._tcp)", path);
	return o->conf_server;
}

enum err daemon_conf_fetch(struct options *o, bool once, struct arena *mem, const char **cache)
{
	*cache = NULL;
	if (!server_find(o))
		return E_FAIL;
	return o->conf_server ? confless_fetch(o, once, mem, cache) : E_OK;
}

static enum err site_first(struct daemon *d)
{
	struct arena mem = { 0 };
	const char *cache;
	enum err e = daemon_conf_fetch(&d->opt, false, &mem, &cache);

	if (!e)
		e = site_load(&d->opt, &d->hw, cache, &d->site);
	if (!e)
		e = site_auth_make(d->site);
	if (!e && !gres_check(d->site))
		e = E_FAIL;
	if (!e)
		machine_open(d->site);
	if (!e && cache) {
		setenv("SLURM_CONF", d->site->conf_path, 1);
		confless_announce(cache);
	}
	arena_fini(&mem);
	return e;
}

static enum err parts_start(struct daemon *d)
{
	d->loop = loop_new();
	d->base = loop_base(d->loop);
	d->home = mailbox_new(d->loop, NULL, NULL);
	d->children = children_new(d);
	d->steps = steps_new();
	d->jobs = node_jobs_new();
	d->shell = jobs_new(d);
	d->creds = cred_cache_new(conf_cred_expire_sec(d->site->conf));
	d->pool = pool_new(d->home, WORKERS, "worker");
	d->lanes = lanes_new(d->home, d->pool);
	d->files = lanes_new(d->home, d->pool);
	d->ctld = ctld_calls_new(d);
	d->reg = register_new(d);
	signals_set(d);
	d->wiped = ended_load(d);
	prepared_sweep(d, d->opt.clean || d->opt.boot);
	steps_scan(d, d->opt.clean);
	return conn_listen(d);
}

static bool auth_start(struct daemon *d)
{
	const struct site *s = d->site;
	struct err_text why = { "" };
	enum err e = auth_self_test(s->auth, &why);

	if (e == E_PROTOCOL_AUTHENTICATION_ERROR) {
		log_error("fatal: %s", why.text);
		return false;
	}
	if (e)
		log_error("auth/%s does not work yet: %s", auth_name(s->auth), why.text);
	/* our step daemons and this host's clients get their tokens here */
	if (streq(auth_name(s->auth), "slurm") && s->sack &&
	    sack_start(s->auth, "/run/slurm", s->conf->slurmd_uid, &d->sack, &why)) {
		log_error("fatal: %s", why.text);
		return false;
	}
	return true;
}

/* Our files may be replaced long before we are started again: jobs go on with the slurmstepd
 * that is of our build.  Its name is that of our descriptor, and so are children's. */
static void stepd_hold(struct daemon *d)
{
	int fd = open(d->site->stepd_path, O_PATH | O_CLOEXEC);
	char *held = mem_printf("/proc/%d/fd/%d", (int)getpid(), fd);

	d->stepd_file = mem_strdup(d->site->stepd_path);
	if (fd < 0 || access(held, X_OK)) {     /* no /proc, or one that is closed to us */
		free(held);
		return;
	}
	d->opt.stepd_path = d->site->stepd_path = held;
}

static int daemon_serve(struct daemon *d)
{
	const struct site *s = d->site;
	struct err_text why = { "" };
	const char *spool_bad;
	struct statvfs mount;

	if (access(s->stepd_path, X_OK)) {      /* before a slurmd that works is ended for us */
		log_error("Unable to find slurmstepd file at %s: %m", s->stepd_path);
		return 1;
	}
	if (!auth_start(d))
		return 1;
	if (spool_make(s->spool_dir))
		return 1;
	spool_bad = access(s->spool_dir, W_OK) ? spool_fault((uint32_t)errno) : NULL;
	if (!statvfs(s->spool_dir, &mount) && mount.f_flag & ST_NOEXEC)
		log_error("SlurmdSpoolDir %s is mounted noexec: no batch script can run", s->spool_dir);
	if (pidfile_take(&d->pid, s->pid_path, geteuid(), PIDFILE_END, &why)) {
		log_error("%s", why.text);
		return 1;
	}
	if (d->opt.set_cwd)
		process_work_dir(s->log_path, s->spool_dir);
	d->started = time(NULL);
	if (d->opt.boot)
		d->boot_usec = clock_wall_usec();
	stepd_hold(d);
	if (parts_start(d)) {
		pidfile_drop(&d->pid);
		return 1;
	}
	log_info("slurmd version %s started", SLUICE_VERSION);
	log_info("slurmd started on %ld", (long)d->started);
	machine_tell(d);
	if (spool_bad) {                /* every job would fail */
		log_error("%s: %s", s->spool_dir, spool_bad);
		ctld_drain(d, spool_bad);
	}
	if (plugins_slurmd_begin(s))
		ctld_drain(d, PLUGIN_FAILED);
	systemd_ready(d->loop);
	rest_begin(d->loop);
	background_ready();
	health_check_first(d);
	device_checks_follow(d);
	energy_follow(d);
	traffic_check(d->site->conf);
	overuse_follow(d);
	register_send(d, 0, true);
	loop_run(d->loop);
	rest_end();
	systemd_stopping();
	listener_stop(&d->listener);
	pool_abandon(d->pool);
	plugins_slurmd_end();
	pidfile_drop(&d->pid);
	log_info("Slurmd shutdown completing");
	return 0;
}

static const struct daemon_above above = {
	.find = node_rpc_find,
	.show_up = register_send,
	.reconfigure = daemon_reconfigure,
	.log_setup = daemon_log_setup,
	.stop = daemon_stop,
};

int daemon_run(const struct options *o)
{
	struct daemon d = { .above = &above, .opt = *o, .extra_verbose = -1 };
	bool background = !o->foreground && !o->systemd;
	int code;

	log_init("slurmd");
	log_keep();
	log_set_levels((enum log_level)(LVL_INFO + o->verbose), LVL_QUIET);
	signals_early();
	limits_set(o);
	hw_read(&d.hw);
	if (site_first(&d)) {
		if (d.site)             /* that is where an administrator looks for the reason */
			daemon_log_setup(&d);
		log_kept_write();
		return 1;
	}
	if (background)
		background_enter();
	daemon_log_setup(&d);
	log_kept_write();
	if (background)                 /* errors of the start are for the caller */
		log_set_levels(LVL_ERROR, log_level_file());
	code = daemon_serve(&d);
	fflush(NULL);
	/* workers may sit in a call that takes its time: do not wait */
	_exit(code);
}
