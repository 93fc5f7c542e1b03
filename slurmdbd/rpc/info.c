/* SPDX-License-Identifier: Apache-2.0
 *
 * The service about itself: configuration, statistics, problems in the accounts, and
 * orders to it. */
#include "slurmdbd/rpc/rpc.h"

#include <errno.h>
#include <pwd.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <time.h>
#include <unistd.h>

#include "slurmdbd/roll/purge.h"
#include "slurmdbd/roll/script.h"
#include "slurmdbd/roll/roll.h"
#include "slurmdbd/rpc/assoc.h"
#include "slurmdbd/rpc/record.h"
#include "wire/base/log.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_rec.h"

/* ---- configuration ----------------------------------------------------- */

static const char *yes_no(bool v)
{
	return v ? "yes" : "no";
}

static const char *age_text(uint32_t age, struct arena *mem)
{
	const char *unit = age & PURGE_HOURS ? "hours" : age & PURGE_DAYS ? "days" : "months";

	if (!(age & PURGE_NUMBER))
		return "NONE";
	return arena_printf(mem, "%u %s%s", age & PURGE_NUMBER, unit,
			    age & PURGE_ARCHIVE ? "*" : "");
}

static void pair_add(struct request *r, const char *name, const char *value)
{
	struct config_key_pair p = { .name = name, .value = value };

	answer_add(r, &config_key_pair_desc, &p);
}

#define LEVELS 10 /* of the log */

static void config_pairs(struct request *r)
{
	static const char *const levels[] = { "quiet", "fatal",  "error",  "info",   "verbose",
					      "debug", "debug2", "debug3", "debug4", "debug5" };
	const struct settings *s = r->set;
	time_t started = (time_t)r->svc->started;
	char boot[32] = "";
	struct tm tm;

	strftime(boot, sizeof boot, "%Y-%m-%dT%H:%M:%S", localtime_r(&started, &tm));
	pair_add(r, "AllowNoDefAcct", yes_no(s->allow_no_def_acct));
	pair_add(r, "ArchiveDir", s->archive_dir);
	pair_add(r, "ArchiveEvents", yes_no(s->archive_event));
	pair_add(r, "ArchiveJobs", yes_no(s->archive_job));
	pair_add(r, "ArchiveResvs", yes_no(s->archive_resv));
	pair_add(r, "ArchiveScript", s->archive_script);
	pair_add(r, "ArchiveSteps", yes_no(s->archive_step));
	pair_add(r, "ArchiveSuspend", yes_no(s->archive_suspend));
	pair_add(r, "ArchiveTXN", yes_no(s->archive_txn));
	pair_add(r, "ArchiveUsage", yes_no(s->archive_usage));
	pair_add(r, "AuthAltTypes", s->auth_alt_types);
	pair_add(r, "AuthAltParameters", s->auth_alt_params);
	pair_add(r, "AuthInfo", s->auth_info);
	pair_add(r, "AuthType", s->auth_type ? s->auth_type : "auth/munge");
	pair_add(r, "BOOT_TIME", boot);
	pair_add(r, "CommitDelay", "no");
	pair_add(r, "CommunicationParameters", s->comm_params);
	pair_add(r, "DbdAddr", s->dbd_addr);
	pair_add(r, "DbdBackupHost", s->dbd_backup);
	pair_add(r, "DbdHost", s->dbd_host);
	pair_add(r, "DbdPort", arena_printf(r->mem, "%u", s->dbd_port));
	pair_add(r, "DebugFlags", NULL);
	pair_add(r, "DebugLevel", levels[s->debug_level < 10 ? s->debug_level : 3]);
	pair_add(r, "DebugLevelSyslog", s->syslog_level < 10 ? levels[s->syslog_level] : NULL);
	pair_add(r, "DefaultQOS", s->default_qos);
	pair_add(r, "DisableCoordDBD", yes_no(s->disable_coord));
	pair_add(r, "HashPlugin", "hash/k12");
	pair_add(r, "LogFile", s->log_file);
	pair_add(r, "MaxQueryTimeRange",
		 s->max_time_range == INFINITE ? "UNLIMITED"
					       : arena_printf(r->mem, "%u", s->max_time_range));
	pair_add(r, "MessageTimeout", arena_printf(r->mem, "%u secs", s->message_timeout));
	pair_add(r, "Parameters", s->parameters);
	pair_add(r, "PidFile", s->pid_file);
	pair_add(r, "PluginDir", NULL);
	pair_add(r, "PrivateData", s->private_data ? s->private_data : "none");
	pair_add(r, "PurgeEventAfter", age_text(s->purge_event, r->mem));
	pair_add(r, "PurgeJobAfter", age_text(s->purge_job, r->mem));
	pair_add(r, "PurgeResvAfter", age_text(s->purge_resv, r->mem));
	pair_add(r, "PurgeStepAfter", age_text(s->purge_step, r->mem));
	pair_add(r, "PurgeSuspendAfter", age_text(s->purge_suspend, r->mem));
	pair_add(r, "PurgeTXNAfter", age_text(s->purge_txn, r->mem));
	pair_add(r, "PurgeUsageAfter", age_text(s->purge_usage, r->mem));
	pair_add(r, "SLURMDBD_CONF", s->file);
	pair_add(r, "SLURMDBD_VERSION",
		 arena_printf(r->mem, "%s.0", wire_version_name(r->s->version)));
	pair_add(r, "SlurmUser",
		 arena_printf(r->mem, "%s(%u)", s->slurm_user, (unsigned)s->slurm_uid));
	pair_add(r, "StorageLoc", s->database);
	pair_add(r, "StorageType", "sqlite3");
	pair_add(r, "TLSType", "tls/none");
	pair_add(r, "TrackWCKey", yes_no(s->track_wckey));
	pair_add(r, "TrackSlurmctldDown", yes_no(s->track_ctld));
}

enum err config_get(struct request *r)
{
	const struct settings *s = r->set;
	struct slurmdbd_conf c;

	wire_init(&slurmdbd_conf_desc, &c);
	c.archive_dir = s->archive_dir;
	c.archive_script = s->archive_script;
	c.dbd_addr = s->dbd_addr;
	c.dbd_backup = s->dbd_backup;
	c.dbd_host = s->dbd_host;
	c.dbd_port = (uint16_t)s->dbd_port;
	c.debug_level = (uint16_t)s->debug_level;
	c.default_qos = s->default_qos;
	c.flags = (uint32_t)(s->allow_no_def_acct | s->all_resources_absolute << 1 |
			     s->disable_coord << 2 | s->disable_archive_commands << 4 |
			     s->disable_rollups << 5);
	c.log_file = s->log_file;
	c.max_purge_limit = s->max_purge_limit;
	c.max_time_range = s->max_time_range;
	c.parameters = s->parameters;
	c.pid_file = s->pid_file;
	c.purge_event = s->purge_event ? s->purge_event : NO_VAL;
	c.purge_job = s->purge_job ? s->purge_job : NO_VAL;
	c.purge_resv = s->purge_resv ? s->purge_resv : NO_VAL;
	c.purge_step = s->purge_step ? s->purge_step : NO_VAL;
	c.purge_suspend = s->purge_suspend ? s->purge_suspend : NO_VAL;
	c.purge_txn = s->purge_txn ? s->purge_txn : NO_VAL;
	c.purge_usage = s->purge_usage ? s->purge_usage : NO_VAL;
	c.purge_jobscript = s->purge_jobscript ? s->purge_jobscript : NO_VAL;
	c.purge_jobenv = s->purge_jobenv ? s->purge_jobenv : NO_VAL;
	c.storage_loc = s->database;
	c.syslog_debug = s->syslog_level < LEVELS ? (uint16_t)s->syslog_level : LEVELS;
	c.track_wckey = s->track_wckey;
	c.track_ctld = s->track_ctld;
	answer_body(r, DBD_GOT_CONFIG, &c);
	if (r->out->len)
		return E_OK;
	/* releases before 26.05 know pairs only */
	answer_begin(r, DBD_GOT_CONFIG_KEYPAIRS);
	config_pairs(r);
	answer_end(r, 0);
	return E_OK;
}

/* ---- statistics -------------------------------------------------------- */

static uint32_t stats_copy(const struct service_stat *v, uint32_t max, struct slurmdb_rpc_obj *out)
{
	uint32_t n = 0;

	for (; n < max && v[n].count; n++) {
		out[n].id = v[n].id;
		out[n].cnt = v[n].count;
		out[n].time = v[n].usec;
	}
	return n;
}

enum err stats_get(struct request *r)
{
	struct slurmdb_rpc_obj *type = arena_zalloc(r->mem, STAT_TYPES * sizeof *type);
	struct slurmdb_rpc_obj *user = arena_zalloc(r->mem, STAT_USERS * sizeof *user);
	struct service_rolls rolls[STAT_ROLLS];
	struct slurmdb_rollup_stats *one = arena_alloc(r->mem, STAT_ROLLS * sizeof *one);
	struct slurmdb_stats_msg m;
	struct service *s = r->svc;

	wire_init(&slurmdb_stats_msg_desc, &m);
	pthread_mutex_lock(&s->lock);
	m.rpc_list_count = stats_copy(s->type, STAT_TYPES, type);
	m.user_list_count = stats_copy(s->user, STAT_USERS, user);
	memcpy(rolls, s->rolls, sizeof rolls);
	pthread_mutex_unlock(&s->lock);
	m.rpc_list = type;
	m.user_list = user;
	m.time_start = s->started;
	m.dbd_rollup_stats.periods = rolls[0].of;
	m.dbd_rollup_stats.periods_count = 3;
	m.rollup_stats = one;
	for (int k = 1; k < STAT_ROLLS && rolls[k].cl; k++) {
		struct query q;

		wire_init(&slurmdb_rollup_stats_desc, one);
		query_begin(&q, r->db, "SELECT name FROM cluster WHERE id=");
		query_int(&q, "", rolls[k].cl);
		one->cluster_name = query_string(&q, r->mem);
		one->periods = rolls[k].of;
		one++->periods_count = 3;
		m.rollup_stats_count++;
	}
	answer_body(r, DBD_GOT_STATS, &m);
	return E_OK;
}

enum err stats_clear(struct request *r)
{
	struct service *s = r->svc;

	pthread_mutex_lock(&s->lock);
	memset(s->type, 0, sizeof s->type);
	memset(s->user, 0, sizeof s->user);
	memset(s->rolls, 0, sizeof s->rolls);
	s->started = r->now;
	pthread_mutex_unlock(&s->lock);
	return E_OK;
}

/* ---- problems ---------------------------------------------------------- */

enum { NO_ASSOC_ACCT = 1, NO_USERS, NO_ASSOC_USER, NO_UID };

static enum err problem_rows(struct request *r, struct query *q, uint32_t problem)
{
	while (query_next(q)) {
		struct slurmdb_assoc_rec rec;

		wire_init(&slurmdb_assoc_rec_desc, &rec);
		query_load(q, &slurmdb_assoc_rec_desc, &rec, r->mem);
		rec.id = problem;
		if (problem == NO_UID && getpwnam(rec.user))
			continue;
		if (problem == NO_ASSOC_USER && !getpwnam(rec.user))    /* a user is named once */
			continue;
		answer_add(r, &slurmdb_assoc_rec_desc, &rec);
	}
	return query_end(q);
}

enum err problems_get(struct request *r)
{
	static const struct {
		uint32_t problem;
		const char *text;
		const char *end;        /* follows the clusters that were named; NULL: they do not matter */
		const char *acct, *user;
	} looks[] = {
		{ NO_ASSOC_ACCT,
		  "SELECT name AS acct, 0 FROM account WHERE deleted=0 AND name NOT IN (SELECT acct"
		  " FROM assoc WHERE deleted=0",
		  ")", "name", NULL },
		{ NO_USERS,
		  "SELECT cluster, acct, nullif(parent_acct,'') AS parent_acct FROM assoc a"
		  " WHERE deleted=0 AND user='' AND NOT EXISTS (SELECT 1 FROM assoc u WHERE"
		  " u.deleted=0 AND u.cluster=a.cluster AND u.acct=a.acct AND u.user<>'')",
		  "", "acct", NULL },
		{ NO_UID, "SELECT name AS user, 0 FROM user WHERE deleted=0", NULL, NULL, "name" },
		{ NO_ASSOC_USER,
		  "SELECT name AS user, 0 FROM user WHERE deleted=0 AND name NOT IN (SELECT user"
		  " FROM assoc WHERE deleted=0",
		  ")", NULL, "name" },
	};
	const struct slurmdb_assoc_cond *c = r->body;
	enum err e = E_OK;

	answer_begin(r, DBD_GOT_PROBS);
	for (int i = 0; i < 4 && !e; i++) {
		struct query q;

		if (looks[i].problem == NO_USERS && c->user_list_count)
			continue;
		query_begin(&q, r->db, looks[i].text);
		if (looks[i].end) {
			query_in(&q, "cluster", LIST_OF(c, cluster));
			query_add(&q, looks[i].end);
		}
		if (looks[i].acct)
			query_in(&q, looks[i].acct, LIST_OF(c, acct));
		if (looks[i].user)
			query_in(&q, looks[i].user, LIST_OF(c, user));
		query_add(&q, " ORDER BY 1, 2");
		e = problem_rows(r, &q, looks[i].problem);
	}
	answer_end(r, 0);
	return e;
}

/* ---- orders ------------------------------------------------------------ */

enum err service_reconfig(struct request *r)
{
	log_info("Reconfigure request received");
	log_reopen();
	r->comment = service_reread(r->svc) ? "slurmdbd.conf cannot be used, as the log says: the settings stay" : NULL;
	return r->comment ? E_FAIL : E_OK;
}

enum err service_shutdown(struct request *r)
{
	uint64_t one = 1;

	log_info("Shutdown request received from UID %u", (unsigned)r->s->uid);
	if (write(r->svc->asked_fd, &one, sizeof one) < 0)
		return E_FAIL;
	return E_OK;
}

enum err roll_now(struct request *r)
{
	const struct dbd_roll_usage *m = r->body;
	const char **cluster;
	uint32_t n = clusters_asked(r, NULL, 0, &cluster);
	int64_t end = m->end > 0 && m->end < r->now ? m->end : r->now;
	struct timespec from, to;
	uint64_t whole[3] = { 0 };
	enum err e = E_OK;

	clock_gettime(CLOCK_MONOTONIC, &from);

	for (uint32_t i = 0; i < n && !e; i++) {
		int64_t cl = cluster_number(r, cluster[i]);
		uint64_t usec[3] = { 0 };

		if (m->start)
			e = roll_span(r->db, r->set, cl, m->start, end);
		else
			while (roll_step(r->db, r->set, cl, end, usec))
				;
		service_count_rolls(r->svc, cl, usec);
	}
	clock_gettime(CLOCK_MONOTONIC, &to);
	whole[1] = (uint64_t)((to.tv_sec - from.tv_sec) * 1000000 + (to.tv_nsec - from.tv_nsec) / 1000) + 1;
	service_count_rolls(r->svc, 0, whole);
	return e;
}

/* What the request leaves open is as slurmdbd.conf says. */
static uint32_t age_or(uint32_t asked, uint32_t own)
{
	if (asked == NO_VAL)
		return own;
	return asked & PURGE_NUMBER ? asked : asked | own;
}

static bool archive_turn(void *session)
{
	struct session *k = session;

	return service_writer_turn(k->svc, k);
}

/* A script may want to write, so we must not. */
static enum err archive_by_script(struct request *r, const struct slurmdb_archive_cond *c)
{
	enum err e;

	service_writer_give(r->svc, r->s);
	e = archive_script_run(r->svc, c, r->now);
	return service_writer_take(r->svc, r->s) ? e : E_DB_CONNECTION;
}

enum err archive_dump(struct request *r)
{
	struct slurmdb_archive_cond c = *(const struct slurmdb_archive_cond *)r->body, own;
	enum err e;

	if (r->set->disable_archive_commands) {
		r->comment = "Dumping archived data is disabled";
		return E_DISABLED;
	}
	if (c.archive_script && !streq(c.archive_script, r->set->archive_script)) {
		r->comment = "Only the ArchiveScript of slurmdbd.conf is run";
		return E_ACCESS_DENIED;
	}
	purge_from_settings(r->set, &own);
	c.archive_dir = c.archive_dir ? c.archive_dir : own.archive_dir;
	c.purge_event = age_or(c.purge_event, own.purge_event);
	c.purge_job = age_or(c.purge_job, own.purge_job);
	c.purge_resv = age_or(c.purge_resv, own.purge_resv);
	c.purge_step = age_or(c.purge_step, own.purge_step);
	c.purge_suspend = age_or(c.purge_suspend, own.purge_suspend);
	c.purge_txn = age_or(c.purge_txn, own.purge_txn);
	c.purge_usage = age_or(c.purge_usage, own.purge_usage);
	c.purge_jobscript = age_or(c.purge_jobscript, own.purge_jobscript);
	c.purge_jobenv = age_or(c.purge_jobenv, own.purge_jobenv);
	if (r->set->archive_script)
		e = archive_by_script(r, &c);
	else
		e = purge_run(r->db, &(struct purge){ &c, r->now, r->set->max_purge_limit,
						      archive_turn, r->s, 0 });
	r->comment = e == (enum err)EACCES ? "Problem accessing file."
		     : e                   ? "Error with request."
					   : "SUCCESS";
	return e;
}

enum err archive_load(struct request *r)
{
	const struct slurmdb_archive_rec *m = r->body;
	struct err_text why = { "" };
	enum err e;

	if (r->set->disable_archive_commands) {
		r->comment = "Loading archived data is disabled";
		return E_DISABLED;
	}
	if (!m->archive_file || !m->archive_file[0]) {
		r->comment = "No archive file given to recover.";
		return (enum err)ENOENT;
	}
	e = purge_load(r->db, m->archive_file, &why);
	r->comment = e ? arena_strdup(r->mem, why.text) : "SUCCESS";
	return e;
}
