/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmdbd: the command line, and the two commands on a database file that need no
 * running service. */
#include <errno.h>
#include <getopt.h>
#include <malloc.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "daemon/background.h"
#include "daemon/pidfile.h"
#include "daemon/process.h"
#include "daemon/rest.h"
#include "daemon/systemd.h"
#include "daemon/version.h"
#include "slurmdbd/import/import.h"
#include "slurmdbd/start.h"
#include "slurmdbd/store/db.h"
#include "wire/base/log.h"
#include "wire/base/words.h"

#define DEFAULT_CONF "/etc/slurm/slurmdbd.conf"

static const char usage_text[] =
    "Usage: slurmdbd [OPTIONS]\n"
    "  -D              Run daemon in foreground with logging also to standard error.\n"
    "  -f file         Use specified file for slurmdbd configuration.\n"
    "  -h              Print this help message.\n"
    "  -n value        Run the daemon at the specified nice value.\n"
    "  -s              Change working directory to that of LogFile.\n"
    "  -u              Show the database's schema, and exit.\n"
    "  -v              Verbose mode. Multiple -v's increase verbosity.\n"
    "  -V              Print version information and exit.\n"
    "  --backup file [database]\n"
    "                  Copy the database to a new file, also while it is in use, and exit.\n"
    "  --import file [database]\n"
    "                  Take over a mysqldump of a stock slurmdbd's database into a new one,\n"
    "                  and exit.\n"
    "  --systemd       Started by systemd as a service of Type=notify.\n";

enum { OPT_BACKUP = 256, OPT_IMPORT, OPT_SYSTEMD };

struct args {
	const char *conf, *backup, *import, *database;
	bool foreground, schema, change_dir;
	unsigned verbose;
	int nice;
};

static void args_parse(int argc, char **argv, struct args *a)
{
	static const struct option longs[] = { { "backup", required_argument, NULL, OPT_BACKUP },
					       { "import", required_argument, NULL, OPT_IMPORT },
					       { "systemd", no_argument, NULL, OPT_SYSTEMD },
					       { 0 } };
	const char *env = getenv("SLURM_CONF"), *slash = env ? strrchr(env, '/') : NULL;
	int c;

	/* beside slurm.conf, as stock looks for it */
	a->conf = slash ? mem_printf("%.*s/slurmdbd.conf", (int)(slash - env), env) : DEFAULT_CONF;
	while ((c = getopt_long(argc, argv, "Df:hn:R::suvV", longs, NULL)) != -1) {
		switch (c) {
		case 'D':
		case OPT_SYSTEMD:
			a->foreground = true;
			break;
		case 'f':
			a->conf = optarg;
			break;
		case 'h':
			fputs(usage_text, stdout);
			exit(0);
		case 'n':
			a->nice = atoi(optarg);
			break;
		case 'R':
			fprintf(stderr, "-R: there are no places in the tree to set right here\n");
			break;
		case 's':
			a->change_dir = true;
			break;
		case 'u':
			a->schema = true;
			break;
		case 'v':
			a->verbose++;
			break;
		case 'V':
			printf("%s\n", SLUICE_VERSION_TEXT);
			exit(0);
		case OPT_BACKUP:
			a->backup = optarg;
			break;
		case OPT_IMPORT:
			a->import = optarg;
			break;
		default:
			fputs(usage_text, stderr);
			exit(1);
		}
	}
	if ((a->backup || a->import) && optind < argc)
		a->database = argv[optind++];
}

/* A copy is a database of its own, also of one that several controllers keep. */
static enum err backup_make(struct db *db, const char *path, struct err_text *why)
{
	enum err e = db_backup(db, path, why);
	struct db *copy = e ? NULL : db_open_copy(path, why);

	if (!e && (!copy || db_alone(copy)))
		e = E_FAIL;
	db_close(copy);
	return e;
}

/* A command on the file, then the end. */
static int command_run(const struct args *a, const struct settings *set)
{
	struct err_text why = { "" };
	struct db *db = db_open(set->database, a->import != NULL, &why);
	enum err e = db ? E_OK : E_FAIL;
	unsigned long rows = 0;

	if (db && a->backup)
		e = backup_make(db, a->backup, &why);
	else if (db && a->import)
		e = import_run(db, a->import, &rows, &why);
	else if (db)
		printf("%s: schema %lld\n", set->database, (long long)db_schema(db));
	db_close(db);
	if (e)
		log_error("%s", why.text);
	else if (a->import)
		printf("%lu rows are in %s now\n", rows, set->database);
	return e ? 1 : 0;
}

static void log_time_follow(const char *format)
{
	static const char *const names[] = {
		[LOG_TIME_ISO8601_MS] = "iso8601_ms", [LOG_TIME_ISO8601] = "iso8601", [LOG_TIME_RFC5424_MS] = "rfc5424_ms",
		[LOG_TIME_RFC5424] = "rfc5424", [LOG_TIME_CLOCK] = "clock", [LOG_TIME_SHORT] = "short",
		[LOG_TIME_THREAD_ID] = "thread_id", [LOG_TIME_RFC3339] = "rfc3339", [LOG_TIME_OMIT] = "omit",
		[LOG_TIME_RFC5424_US] = "rfc5424_us",
	};

	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		if (words_have_nocase(format, names[i])) {
			log_set_time_format((enum log_time)i);
			return;
		}
	if (format)
		log_error("slurmdbd.conf: LogTimeFormat=%s names no format, and has no effect", format);
}

static struct auth *auth_start(const struct settings *set)
{
	struct auth_options o = { .auth_type = set->auth_type,
				  .key_holder = true,
				  .slurm_uid = set->slurm_uid,
				  .alt_types = set->auth_alt_types,
				  .alt_params = set->auth_alt_params, .rsa = rsa_signature_good };
	struct err_text why = { "" };
	struct arena mem = { 0 };
	struct auth *a;

	rpc_family_set(set->comm_params);
	auth_options_parse(&o, set->auth_info, set->comm_params, &mem);
	a = auth_new(&o, &why);
	if (!a)
		log_fatal("%s", why.text);
	if (auth_self_test(a, &why) == E_PROTOCOL_AUTHENTICATION_ERROR)
		log_fatal("%s", why.text);
	arena_fini(&mem);
	return a;
}

/* Until a signal or a client ends it. */
static void service_wait(struct service *s, struct auth *auth, int signals)
{
	struct pollfd p[2] = { { .fd = signals, .events = POLLIN },
			       { .fd = service_end_fd(s), .events = POLLIN } };
	int rest_ms = REST_SOON_MS;

	for (;;) {
		struct signalfd_siginfo i;
		struct err_text why = { "" };
		int n = poll(p, 2, rest_ms);

		if (n < 0 && errno != EINTR)
			return;
		if (!n) {
			rest_now();
			rest_ms = REST_LATER_MS;
			continue;
		}
		if (p[1].revents)
			return;
		if (!p[0].revents || read(signals, &i, sizeof i) != sizeof i)
			continue;
		if (i.ssi_signo != SIGHUP && i.ssi_signo != SIGUSR2) {
			log_info("Terminate signal SIG%s received", sigabbrev_np((int)i.ssi_signo));
			return;
		}
		log_reopen();
		log_info("Reconfigure signal received: log file opened again");
		if (i.ssi_signo == SIGHUP)
			(void)service_reread(s);
		if (i.ssi_signo == SIGHUP && auth_reload(auth, &why))
			log_error("the keys stay as they were: %s", why.text);
	}
}

static void dir_change(const struct settings *set)
{
	const char *const paths[] = { set->file, set->database, set->log_file, set->pid_file, set->archive_dir, set->archive_script };

	for (size_t i = 0; i < sizeof paths / sizeof *paths; i++)
		if (paths[i] && *paths[i] != '/') {
			log_info("-s is ignored, for %s is a relative path", paths[i]);
			return;
		}
	process_work_dir(set->log_file, "/var/tmp");
}

int main(int argc, char **argv)
{
	struct args a = { 0 };
	struct err_text why = { "" };
	struct settings set;
	struct pidfile pid = { 0 };
	struct service *s;
	struct auth *auth;
	sigset_t signals;
	int fd;

	process_begin();
	log_init("slurmdbd");
	log_keep();
	/* what a long request took is given back after it, whichever thread had it */
	mallopt(M_ARENA_MAX, 4);
	mallopt(M_TRIM_THRESHOLD, 1 << 20);
	args_parse(argc, argv, &a);
	if (a.database) {       /* that of a slurmctld, which needs no slurmdbd.conf */
		settings_init(&set);
		set.database = a.database;
		return command_run(&a, &set);
	}
	if (settings_read(&set, a.conf, &why))
		log_fatal("%s", why.text);
	set.verbose = a.verbose;
	set.debug_level += a.verbose;
	process_limits_raise();
	process_own_log(set.log_file, set.slurm_uid);
	if (a.backup || a.import || a.schema) {
		process_become(set.slurm_user, set.slurm_uid);
		return command_run(&a, &set);
	}
	sigemptyset(&signals);
	for (const int *k = (const int[]){ SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR2, 0 }; *k; k++)
		sigaddset(&signals, *k);
	sigprocmask(SIG_BLOCK, &signals, NULL);
	if (!a.foreground)
		background_enter();
	if (a.nice && setpriority(PRIO_PROCESS, 0, a.nice) < 0)
		log_error("nice: %m");
	if (pidfile_take(&pid, set.pid_file, set.slurm_uid, PIDFILE_WAIT, &why))
		log_fatal("%s", why.text);
	process_become(set.slurm_user, set.slurm_uid);
	if (set.log_file && log_open_file(set.log_file))
		log_error("cannot open log file %s: %m", set.log_file);
	log_time_follow(set.log_time);
	log_set_levels(a.foreground ? (enum log_level)set.debug_level : LVL_ERROR,
		       set.log_file ? (enum log_level)set.debug_level : LVL_QUIET);
	log_use_syslog(set.syslog_level, set.log_file || a.foreground ? LVL_QUIET : (enum log_level)set.debug_level);
	log_kept_write();
	if (a.change_dir)
		dir_change(&set);
	if (access(set.file, R_OK))
		log_error("%s cannot be read again at a reconfigure: %m", set.file);
	fd = signalfd(-1, &signals, SFD_CLOEXEC);
	auth = auth_start(&set);
	s = service_start(&set, auth, NULL, &why);
	if (!s)
		log_fatal("%s", why.text);
	log_info("slurmdbd version %s started", SLUICE_VERSION_TEXT);
	background_ready();
	systemd_tell("READY=1");
	service_wait(s, auth, fd);
	systemd_tell("STOPPING=1");
	service_stop(s);
	auth_free(auth);
	pidfile_drop(&pid);
	settings_fini(&set);
	log_info("slurmdbd is done");
	return 0;
}
