/* SPDX-License-Identifier: Apache-2.0
 *
 * Putting the daemon together, its signals, its end. */
#include "slurmctld/ctld.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "auth/sack.h"
#include "conf/auth.h"
#include "conf/suboptions.h"
#include "daemon/arrival.h"
#include "daemon/process.h"
#include "daemon/rest.h"
#include "daemon/systemd.h"
#include "slurmctld/agent/agent.h"
#include "slurmctld/burst/burst.h"
#include "slurmctld/carry_out.h"
#include "slurmctld/engine/replicate.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/net/labels.h"
#include "slurmctld/dbd/dbd.h"
#include "slurmctld/dbd/door.h"
#include "slurmctld/dbd/home.h"
#include "slurmctld/dbd/ledger.h"
#include "slurmctld/filter/filter.h"
#include "slurmctld/http/http.h"
#include "slurmctld/jobcomp/jobcomp.h"
#include "slurmctld/site/config_files.h"
#include "slurmctld/site/dynamic.h"
#include "slurmctld/journal/backup.h"
#include "slurmctld/journal/journal.h"
#include "slurmctld/journal/lease.h"
#include "slurmctld/rpc/joiners.h"
#include "slurmctld/rpc/rpc.h"
#include "slurmctld/site/programs.h"
#include "slurmctld/net/replier.h"
#include "slurmctld/site/run.h"
#include "slurmctld/site/sackds.h"
#include "slurmctld/journal/scripts.h"
#include "slurmctld/site/sched_log.h"
#include "slurmctld/standby/lead.h"
#include "slurmctld/standby/standby.h"
#include "slurmctld/stats/stats.h"
#include "slurmctld/journal/commit.h"
#include "daemon/version.h"
#include "slurmctld/anew.h"
#include "slurmctld/check.h"
#include "slurmctld/show/view.h"
#include "wire/base/log.h"
#include "wire/base/vouched.h"

#define WORKERS 3
#define END_WAIT_SEC 8          /* a container engine waits 10 */

/* A file that cannot be opened leaves the one that is open. */
static void log_file_open(struct ctld *c)
{
	const char *file = c->opt.log_file ? c->opt.log_file : c->conf->slurmctldlogfile;
	int e = log_open_file(file && *file ? file : NULL);

	if (e)
		log_error("cannot open SlurmctldLogFile %s: %s", file, strerror(e));
	else
		c->log_is_open = file && *file;
}

void ctld_log_setup(struct ctld *c)
{
	int level = c->log_level >= 0 ? c->log_level : c->conf->slurmctlddebug;

	if (c->log_level < 0)
		level += c->opt.verbose - c->opt.quiet;
	if (level < LVL_QUIET)
		level = LVL_QUIET;
	if (level > LVL_DEBUG5)
		level = LVL_DEBUG5;
	if (!c->ending && !c->log_is_open)
		log_file_open(c);
	log_use_syslog(c->conf->slurmctldsyslogdebug, c->log_is_open || c->opt.foreground ? LVL_QUIET : (enum log_level)level);
	log_set_time_format((enum log_time)c->conf->logtimeformat);
	log_set_levels(c->opt.foreground || !c->up ? (enum log_level)level : LVL_QUIET,
		       c->log_is_open ? (enum log_level)level : LVL_QUIET);
}

static void ctld_flush(struct ctld *c)
{
	if (c->active && !c->lost)
		commit_flush(c);
}

/* ---- reconfiguration --------------------------------------------------- */

static void tell_problems(const struct conf_problems *p, struct err_text *why)
{
	for (uint32_t i = 0; i < p->count; i++) {
		const struct conf_problem *x = &p->v[i];

		if (x->fatal) {
			log_error("%s:%u: %s", x->file, x->line, x->text);
			if (why && !why->text[0])
				err_set(why, E_FAIL, "%s:%u: %s", x->file, x->line, x->text);
		} else {
			log_info("%s:%u: %s", x->file, x->line, x->text);
		}
	}
}

/* Takes over the reference. */
static void conf_take(struct ctld *c, struct conf *conf, bool quiet)
{
	struct core_event ev = { .kind = EV_RECONFIG, .quiet = quiet, .conf = conf };

	if (c->active)
		commit_run(c, &ev, NULL);
	conf_unref(c->conf);
	c->conf = conf;
	if (!quiet) {           /* a node that comes or goes takes nothing back that scontrol has set */
		c->log_level = -1;
		c->debug_flags = conf->debugflags;
		sched_log_set(c, conf->slurmschedloglevel);
		log_file_open(c);
		labels_setup(conf);
	}
	conf_runtime_probe(conf, &c->runtime);
	if (c->core)
		c->core->mcs_lacks_groups = !labels_have_groups();
	agent_forget_names(c->agent);
	ctld_log_setup(c);
}

static void services_follow(struct ctld *c)
{
	dbd_follow_conf(c->dbd);
	if (c->active)
		burst_configure(c);
	http_configure(c);
}

/* Dynamic nodes have come or gone. */
static enum err nodes_renew(struct ctld *c, struct err_text *why)
{
	struct conf *conf;
	enum err e = dynamic_conf_again(c->conf, &conf, why);

	if (e)
		return e;
	anew_keep(c, conf);
	conf_take(c, conf, true);
	services_follow(c);
	return E_OK;
}

enum err ctld_reconfigure(struct ctld *c, struct err_text *why)
{
	struct conf_problems problems = { 0 };
	struct err_text keys = { "" };
	struct filter *filter = c->filter;
	enum err plugins = E_OK;
	struct conf *conf = NULL;
	enum err e = dynamic_conf_load(c->conf->path, c->conf->statesavelocation, &conf, &problems);

	tell_problems(&problems, why);
	conf_problems_fini(&problems);
	if (e)
		return e;
	if (check_refused(conf))
		e = err_set(why, E_FAIL, "%s", check_refused(conf));
	else if (!streq(conf->jobsubmitplugins, c->conf->jobsubmitplugins))
		e = filter_new(c, conf, &filter, why);
	else if ((plugins = filter_new(c, conf, &filter, &keys)))
		log_error("JobSubmitPlugins stay as they were: %s", keys.text);
	if (e) {
		conf_unref(conf);
		return e;
	}
	if (filter != c->filter)
		filter_free(c->filter);
	c->filter = filter;
	anew_keep(c, conf);
	config_files_free(c->files);
	c->files = config_files_read(conf);
	conf_take(c, conf, false);
	if (c->active && (c->standby || c->lead))
		journal_beat_every(c->journal, conf->slurmctldtimeout / 4);
	conf_auth_signing(conf);
	if (auth_reload(c->auth, &keys))
		log_error("the key is not taken up: %s", keys.text);
	sackds_tell(c);
	jobcomp_follow(c);
	if (c->core)
		run_jobcomp_claim(c);
	services_follow(c);
	log_info("reconfigured from %s", conf->path);
	anew_follow(c, !plugins);
	return E_OK;
}

/* ---- signals and the end ----------------------------------------------- */

static void on_signal(void *arg, short what)
{
	struct ctld *c = arg;

	(void)what;
	log_info("Terminate signal (SIGINT or SIGTERM) received");
	c->dismissed = true;
	ctld_end(c);
}

static void on_hup(void *arg, short what)
{
	struct ctld *c = arg;
	struct err_text why = { "" };

	(void)what;
	log_info("Reconfigure signal (SIGHUP) received");
	log_reopen();
	systemd_reload_begins();
	if (ctld_reconfigure(c, &why))
		log_error("reconfigure failed, going on as before: %s", why.text);
	systemd_reload_ends();
	ctld_flush(c);
}

static void on_usr2(void *arg, short what)
{
	struct ctld *c = arg;

	(void)what;
	log_reopen();
	sched_log_set(c, c->sched_log_level);
	log_info("Logrotate signal (SIGUSR2) received");
}

/* slurmctld --backup waits for a copy of the state. */
static void on_usr1(void *arg, short what)
{
	(void)what;
	backup_asked(arg);
}

static void on_child(void *arg, short what)
{
	struct ctld *c = arg;

	(void)what;
	programs_reap(c->programs);
	ctld_flush(c);
}

/* Break the loop once nothing is on its way any more. */
static void on_end(void *arg, short what)
{
	struct ctld *c = arg;

	(void)what;
	ctld_flush(c);
	if (c->lost || clock_mono_usec() > c->end_by ||
	    (conns_wind_up(c->conns) && commit_idle(c) && !agent_active(c->agent) && !conns_open(c->conns) && jobcomp_idle(c->jobcomp))) {
		conns_stop_listening(c->conns);
		loop_break(c->loop);
	} else {
		watch_wait(&c->end_timer, 0, 20000);
	}
}

void ctld_end(struct ctld *c)
{
	if (c->ending)
		return;
	c->ending = true;
	if (c->lost)
		conns_stop_listening(c->conns);
	else
		(void)conns_wind_up(c->conns);
	c->end_by = clock_mono_usec() + END_WAIT_SEC * INT64_C(1000000) / 4;
	watch_wait(&c->end_timer, 0, 20000);
}

/* After every batch of finished work. */
static void after_mail(void *arg)
{
	ctld_flush(arg);
}

/* ---- building ---------------------------------------------------------- */

/* HTTP has a word first.  A client of the accounting service, which comes by way of a node daemon on
 * the machine where it looks for slurmdbd (slurmd/dbd_relay.h), has the type of its first message
 * where others have a release. */
static bool take_other(struct ctld *c, int fd, const struct wire_addr *peer, const uint8_t *first,
		       size_t len)
{
	if (len >= 4 && arrival_is_http(first)) {
		fd = conf_sub_set(c->conf, CONF_SUB(communicationparameters, disable_http)) ? -1 : dup(fd);
		if (fd >= 0)
			http_take(c, fd, peer);
		return true;
	}
	if (len < 6 || (first[4] << 8 | first[5]) != REQUEST_PERSIST_INIT)
		return false;
	fd = c->dbd_home || c->door ? dup(fd) : -1;
	if (fd >= 0 && c->dbd_home)
		dbd_home_take(c->dbd_home, fd, peer);
	else if (fd >= 0)
		door_take(c->door, fd, peer);
	return true;
}

static bool ctld_answers(const struct ctld *c, uint32_t *leader, struct err_text *why)
{
	*leader = c->active ? c->index : 0;
	if (c->lead)
		return lead_ready(c->lead, leader, why);
	if (!c->active)
		err_set(why, E_FAIL, "this slurmctld is a standby: another one has control");
	return c->active;
}

static bool ctld_introduce(struct ctld *c, const struct caller *who, void (*done)(void *arg), void *arg)
{
	return c->active && c->dbd && dbd_introduce(c->dbd, who, done, arg);
}

/* A leader that stood still (a paused machine, swap) may have been replaced: in microseconds, since when. */
static int64_t doubt_of(struct ctld *c)
{
	return c->replicate && c->active && !c->ending ? fence_doubt(&c->replicate->fence, fence_now()) : 0;
}

static bool ctld_in_doubt(struct ctld *c)
{
	if (!doubt_of(c))
		return false;
	journal_touch(c->journal);      /* the engine takes the entry, or tells who leads */
	return true;
}

static const struct ctld_above above = {
	.in_doubt = ctld_in_doubt,
	.admit = rpc_admit,
	.introduce = ctld_introduce,
	.serve = rpc_handle,
	.serve_persistent = rpc_persistent,
	.take_other = take_other,
	.carry_out = carry_out,
	.answer = carry_out_answer,
	.answers = ctld_answers,
	.lost = ctld_lost,
	.take_control = ctld_take_control,
	.end = ctld_end,
	.reconfigure = ctld_reconfigure,
	.renew_nodes = nodes_renew,
	.log_setup = ctld_log_setup,
};

/* The lease is ours; the database of one that was just killed is free a moment
 * after it. */
static enum err open_journal(struct ctld *c, struct err_text *why)
{
	const struct timespec pause = { 0, 20000000 };
	enum err e;

	for (int tries = 0;; tries++) {
		e = journal_open(c, c->conf->statesavelocation, c->opt.clean, &c->journal, why);
		if (!e || tries >= 25)
			return e;
		nanosleep(&pause, NULL);
	}
}

/* While we waited for control slurm.conf may have changed, and nodes may have come and gone. */
static enum err conf_catch_up(struct ctld *c, bool waited, struct err_text *why)
{
	struct err_text bad = { "" };
	bool changed = false;
	enum err e = c->opt.clean ? E_OK : dynamic_follow_journal(c, &changed, why);

	if (!e && (waited || changed) && ctld_reconfigure(c, &bad))
		log_error("going on with the configuration as it was read before: %s", bad.text);
	return e;
}

static enum err start_core(struct ctld *c, bool waited, struct err_text *why)
{
	struct effects eff = { 0 };
	int64_t now = clock_wall_usec() / 1000000;
	uint64_t seed = 0;
	enum err e;

	if (getrandom(&seed, sizeof seed, 0) != sizeof seed)
		seed = (uint64_t)clock_wall_usec();
	e = open_journal(c, why);
	if (!e)
		e = conf_catch_up(c, waited, why);
	if (!e)
		e = core_new(c->conf, now, seed, &c->core, why);
	if (!e)
		e = journal_load(c->journal, c->core, c->opt.ignore_errors, why);
	if (e)
		return e;
	c->core->mcs_lacks_groups = !labels_have_groups();
	for (const struct job *j = c->core->job_first; j; j = j->next)
		if (job_str(j, JS_IDENTITY))
			vouched_note(j->uid, j->gid, job_str(j, JS_IDENTITY));
	c->core->cleared = c->opt.clean;
	c->core->took_over = c->index > 0;
	c->core->control_index = c->index;
	jobcomp_follow(c);
	run_jobcomp_claim(c);
	core_start(c->core, now, &eff);
	c->started = now;
	c->active = true;
	burst_configure(c);
	commit_take(c, &eff);
	if (!c->ledger)         /* else the thread of c->dbd finds out */
		c->dbd_home = dbd_home_start(c->conf, c->opt.conf_path, c->auth_global);
	c->dbd = dbd_new(c);
	if (conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, reconfig_on_restart)))
		sackds_tell(c);
	return E_OK;
}

/* Only one controller is configured: whoever has the lease is in the way. */
static void take_alone(struct ctld *c)
{
	struct err_text why = { "" };

	if (lease_take_alone(c->lease, &why))
		log_fatal("%s", why.text);
	if (start_core(c, false, &why))
		log_fatal("%s", why.text);
	log_info("Running as primary controller");
	standby_run_prog(c, true);
}

void ctld_take_control(struct ctld *c)
{
	struct err_text why = { "" };

	if (c->replicate)       /* an address that moves is there while we read our own copy */
		standby_run_prog(c, true);
	if (start_core(c, true, &why))
		log_fatal("%s", why.text);
	journal_beat_every(c->journal, c->conf->slurmctldtimeout / 4);
	log_info("Running as primary controller");
	if (!c->replicate)      /* a shared disk that cannot be read leaves the address where it is */
		standby_run_prog(c, true);
	ctld_flush(c);
}

void ctld_lost(struct ctld *c)
{
	int64_t doubt = doubt_of(c);

	if (c->lost)
		return;
	/* As a follower we hand on what has come meanwhile, unless some have given up and may have asked elsewhere. */
	if (doubt && doubt < c->conf->messagetimeout * INT64_C(1000000))
		conns_bequeath(c->conns);
	c->lost = true;
	c->again = true;
	ctld_end(c);
}

/* Messages between clusters and to slurmdbd may have a munged of their own. */
static void start_auth_global(struct ctld *c)
{
	struct auth_options o = { .key_holder = true }, pass = { 0 };
	struct arena mem = { 0 };
	struct err_text why = { "" };

	c->auth_global = c->auth;
	if (!c->conf->accountingstoragepass || !streq(auth_name(c->auth), "munge"))
		return;
	conf_auth_options(c->conf, &o, &mem);
	conf_auth_alternatives(c->conf, &o);
	auth_options_parse(&pass, c->conf->accountingstoragepass, NULL, &mem);
	o.socket = pass.socket;
	c->auth_global = auth_new(&o, &why);
	if (!c->auth_global)
		log_fatal("AccountingStoragePass: %s", why.text);
	arena_fini(&mem);
}

static void start_auth(struct ctld *c)
{
	struct err_text why = { "" };
	enum err e;

	conf_auth_signing(c->conf);
	c->auth = anew_auth(c->conf, &why);
	if (!c->auth)
		log_fatal("%s", why.text);
	e = auth_self_test(c->auth, &why);
	if (e == E_PROTOCOL_AUTHENTICATION_ERROR)
		log_fatal("%s", why.text);
	if (e)
		log_error("auth/%s does not work yet: %s", auth_name(c->auth), why.text);
	if (anew_serves_tokens(c->conf) && sack_start(c->auth, CTLD_SACK_DIR, c->conf->slurm_uid, &c->sack, &why))
		log_fatal("%s", why.text);
}

/* Without these nobody could talk to us, and would not know why. */
static void refuse_unserved(const struct conf *conf)
{
	if (conf->tlstype && !strstr(conf->tlstype, "none"))
		log_fatal("TLSType=%s is not supported, only tls/none is", conf->tlstype);
}

/* A controller that was just killed holds its port until its last thread has
 * come back from the disk.  While it does, its journal is not ours to read. */
static int listen_soon(struct ctld *c, const struct conf *conf)
{
	const struct timespec pause = { 0, 20000000 };
	int e = 0;

	for (int tries = 0; tries < 250; tries++) {
		e = conns_listen(c->conns, conf->slurmctldport, conf->slurmctldport_count);
		if (e != EADDRINUSE)
			break;
		conns_stop_listening(c->conns);
		nanosleep(&pause, NULL);
	}
	return e;
}

struct ctld *ctld_new(struct conf *conf, uint32_t index, const struct ctld_options *opt)
{
	struct ctld *c = mem_zalloc(sizeof *c);
	struct err_text why = { "" };
	int e;

	c->above = &above;
	c->conf = conf_ref(conf);
	c->conf_at_start = conf_ref(conf);
	c->opt = *opt;
	c->index = index;
	c->slurm_uid = conf->slurm_uid;
	c->log_level = -1;
	c->debug_flags = conf->debugflags;
	c->started = clock_wall_usec() / 1000000;
	ctld_log_setup(c);
	log_kept_write();
	sched_log_set(c, conf->slurmschedloglevel);
	refuse_unserved(conf);
	c->files = config_files_read(conf);
	conf_runtime_probe(conf, &c->runtime);
	labels_setup(conf);
	c->loop = loop_new();
	c->conns = conns_new(c);
	e = listen_soon(c, conf);
	if (e)
		log_fatal("slurm_init_msg_engine_port error %s: port %u", strerror(e),
			  conf->slurmctldport);
	process_end_soon();
	c->home = mailbox_new(c->loop, after_mail, c);
	c->workers = pool_new(c->home, WORKERS, "ctld-auth");
	c->slow = pool_new(c->home, 1, "ctld-files");
	c->groups = pool_new(c->home, 1, "ctld-groups");
	start_auth(c);
	start_auth_global(c);
	c->replier = replier_new();
	c->views = views_new(c);
	c->stats = stats_new();
	c->scripts = scripts_new();
	if (filter_new(c, conf, &c->filter, &why))
		log_fatal("%s", why.text);
	c->programs = programs_new(c);
	c->commits = commit_new(c);
	c->agent = agent_new(c);
	watch_init(&c->end_timer, c->loop, -1, on_end, c);
	if (lease_open(conf->statesavelocation, conf->control_hosts[index], index, &c->lease,
		       &why))
		log_fatal("%s", why.text);
	if (conf->control_count == 1 && !lead_wanted(conf))
		take_alone(c);
	else
		jobcomp_follow(c);
	return c;
}

static void signals_mask(int how, bool ends_too)
{
	sigset_t set;

	sigemptyset(&set);
	for (const int *k = (const int[]){ SIGHUP, SIGUSR1, SIGUSR2, ends_too ? SIGTERM : 0, SIGINT, 0 }; *k; k++)
		sigaddset(&set, *k);
	pthread_sigmask(how, &set, NULL);
}

void ctld_signals_hold(bool ends_too)
{
	signals_mask(SIG_BLOCK, ends_too);
}

void ctld_run(struct ctld *c, void (*ready)(void *), void *arg)
{
	watch_signal(&c->signals[0], c->loop, SIGTERM, on_signal, c);
	watch_signal(&c->signals[1], c->loop, SIGINT, on_signal, c);
	watch_signal(&c->signals[2], c->loop, SIGHUP, on_hup, c);
	watch_signal(&c->signals[3], c->loop, SIGUSR2, on_usr2, c);
	watch_signal(&c->signals[4], c->loop, SIGCHLD, on_child, c);
	watch_signal(&c->signals[5], c->loop, SIGUSR1, on_usr1, c);
	process_end_pass_on();
	log_info("slurmctld version %s started on cluster %s", version_line() + 6,
		 c->conf->clustername);
	if (ready)
		ready(arg);
	systemd_ready(c->loop);
	rest_begin(c->loop);
	c->up = true;
	http_configure(c);
	ctld_log_setup(c);
	if (lead_wanted(c->conf))
		c->lead = lead_start(c);
	else if (c->conf->control_count > 1)
		c->standby = standby_start(c);
	on_child(c, 0);                 /* for those that ended before there was a handler */
	signals_mask(SIG_UNBLOCK, true);
	loop_run(c->loop);
	ctld_signals_hold(true);
	rest_end();
	c->again &= !c->dismissed;
	if (c->again)
		systemd_loop_ends();
	else
		systemd_stopping();
	log_info("slurmctld ends");
}

/* In three steps, for work may be under way at any moment: what still answers somebody, while all
 * is there that it might use; then the threads, each with what it was given; then what nobody
 * works on any more.  From the second step on, work that comes back is not looked at. */
void ctld_free(struct ctld *c)
{
	if (!c)
		return;
	for (int i = 0; i < 6; i++)
		watch_stop(&c->signals[i]);
	watch_stop(&c->end_timer);
	standby_progs_stop();
	joiners_free(c->joiners);
	sched_log_set(c, 0);
	jobcomp_stop(c->jobcomp);
	http_free(c);
	ledger_hurry(c->ledger);
	dbd_free(c->dbd);
	c->dbd = NULL;
	dbd_home_stop(c->dbd_home);
	c->dbd_home = NULL;

	lead_stop(c->lead);
	standby_free(c->standby);
	pool_free(c->lua);
	filter_free(c->filter);
	c->filter = NULL;
	pool_free(c->workers);
	pool_free(c->slow);
	programs_stop(c->programs);
	pool_free(c->groups);
	replier_free(c->replier);

	burst_stop(c);
	agent_free(c->agent);
	conns_free(c->conns);
	if (c->lost)
		journal_abandon(c->journal);
	else
		journal_close(c->journal);
	lease_close(c->lease);
	lead_free(c->lead);
	last_answers_send(c);
	jobcomp_free(c->jobcomp);
	programs_free(c->programs);     /* may wait, but not with the lease */
	commit_free(c->commits);
	views_free(c->views);
	config_files_free(c->files);
	scripts_free(c->scripts);
	stats_free(c->stats);
	mailbox_free(c->home);
	core_free(c->core);
	sack_stop(c->sack);
	if (c->auth_global != c->auth)
		auth_free(c->auth_global);
	auth_free(c->auth);
	loop_free(c->loop);
	conf_unref(c->conf);
	conf_unref(c->conf_at_start);
	free(c);
}
