/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmctld: the command line. */
#include <errno.h>
#include <getopt.h>
#include <malloc.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "daemon/background.h"
#include "daemon/pidfile.h"
#include "daemon/process.h"
#include "daemon/program.h"
#include "slurmctld/burst/burst.h"
#include "slurmctld/check.h"
#include "slurmctld/ctld.h"
#include "slurmctld/dbd/home.h"
#include "slurmctld/import/import.h"
#include "slurmctld/journal/backup.h"
#include "slurmctld/site/dynamic.h"
#include "slurmctld/standby/history.h"
#include "slurmctld/standby/lead.h"
#include "slurmctld/standby/standby.h"
#include "daemon/version.h"
#include "slurmctld/anew.h"
#include "wire/base/log.h"

static const char usage_text[] =
	"Usage: slurmctld [OPTIONS]\n"
	"  -B             Do not recover state of bluegene blocks (accepted, no effect).\n"
	"  -c             Clear all previous slurmctld state.\n"
	"  -D             Run daemon in foreground with logging also to standard error.\n"
	"  -f file        Use specified file for slurmctld configuration.\n"
	"  -h             Print this help message.\n"
	"  -i             Leave out saved state that cannot be read.\n"
	"  -L logfile     Log messages to the specified file.\n"
	"  -n value       Run the daemon at the specified nice value.\n"
	"  -q             Log less; may be repeated.\n"
	"  -r, -R         Accepted; all state is always recovered.\n"
	"  -s             Change working directory to StateSaveLocation.\n"
	"  -t             Check the configuration, print every problem, and exit.\n"
	"  -v             Verbose mode. Multiple -v's increase verbosity.\n"
	"  -V             Print version information and exit.\n"
	"  --backup file  Write all state to a file, also while slurmctld runs, and exit.\n"
	"  --dry-run      With --import: say what would be taken, and write nothing.\n"
	"  --export release dir  Write all state for a stock slurmctld of that release.\n"
	"  --found        Begin the log that controllers share with the state of this host.\n"
	"  --import dir   Take over the whole state of a stock slurmctld, which must not run.\n"
	"  --keep-accounts  Wait for no slurmdbd: keep the accounts here from the next start on.\n"
	"  --layout n     Rewrite the saved state for an older slurmctld, which said n.\n"
	"  --members      Print the controllers that share a log, and exit.\n"
	"  --restore file Take all state from such a file; slurmctld must not run.\n"
	"  --systemd      Started by systemd as a service of Type=notify.\n";

struct args {
	struct ctld_options opt;
	const char *conf_file;
	bool check, change_dir, systemd;
	const char *backup, *restore;   /* files */
	const char *layout;
	bool found, members;            /* of a log that controllers share */
	const char *import, *export;    /* a directory; a release */
	const char *export_dir;
	bool look_only, keep_accounts;
	int nice;
	bool set_nice;
};

static int parse_nice(const char *text)
{
	char *end;
	long v = strtol(text, &end, 10);

	if (*end || end == text || v < -20 || v > 19) {
		fprintf(stderr, "Invalid option for -n option (nice value), ignored\n");
		return 0;
	}
	return (int)v;
}

static const struct option long_options[] = {
	{ "backup", required_argument, NULL, 'b' },
	{ "dry-run", no_argument, NULL, 'n' + 256 },
	{ "export", required_argument, NULL, 'e' + 256 },
	{ "found", no_argument, NULL, 'f' + 256 },
	{ "help", no_argument, NULL, 'h' },
	{ "import", required_argument, NULL, 'i' + 256 },
	{ "keep-accounts", no_argument, NULL, 'k' + 256 },
	{ "layout", required_argument, NULL, 'l' + 256 },
	{ "members", no_argument, NULL, 'm' + 256 },
	{ "restore", required_argument, NULL, 'B' + 256 },
	{ "systemd", no_argument, NULL, 'S' },
	{ "version", no_argument, NULL, 'V' },
	{ NULL, 0, NULL, 0 }
};

static void slurmctld_parse(int argc, char **argv, struct args *a)
{
	int c;

	while ((c = getopt_long(argc, argv, "BcdDf:hiL:n:qrRstvV", long_options, NULL)) != -1) {
		switch (c) {
		case 'B':
		case 'd':
		case 'r':
			break;  /* what they ask for is how we are */
		case 'c':
			a->opt.clean = true;
			break;
		case 'D':
			a->opt.foreground = true;
			break;
		case 'f':
			a->conf_file = optarg;
			break;
		case 'h':
			fputs(usage_text, stdout);
			exit(0);
		case 'i':
			a->opt.ignore_errors = true;
			break;
		case 'L':
			a->opt.log_file = optarg;
			break;
		case 'n':
			a->nice = parse_nice(optarg);
			a->set_nice = true;
			break;
		case 'q':
			a->opt.quiet++;
			break;
		case 'R':
			break;
		case 's':
			a->change_dir = true;
			break;
		case 'b':
			a->backup = optarg;
			break;
		case 'f' + 256:
			a->found = true;
			break;
		case 'm' + 256:
			a->members = true;
			break;
		case 'k' + 256:
			a->keep_accounts = true;
			break;
		case 'l' + 256:
			a->layout = optarg;
			break;
		case 'e' + 256:
			a->export = optarg;
			break;
		case 'i' + 256:
			a->import = optarg;
			break;
		case 'n' + 256:
			a->look_only = true;
			break;
		case 'B' + 256:
			a->restore = optarg;
			break;
		case 'S':
			a->systemd = true;
			break;
		case 't':
			a->check = true;
			break;
		case 'v':
			a->opt.verbose++;
			break;
		case 'V':
			printf("%s\n", version_line());
			exit(0);
		default:
			fputs(usage_text, stderr);
			exit(1);
		}
	}
	if (a->systemd && a->opt.foreground)
		log_fatal("--systemd and -D options are mutually exclusive");
	a->opt.foreground |= a->systemd;
	if (a->look_only && !a->import)
		log_fatal("--dry-run is for --import");
	if (a->export && optind < argc)
		a->export_dir = argv[optind++];
	if (a->export && !a->export_dir)
		log_fatal("--export needs a release and a directory");
	if (optind < argc) {
		fputs(usage_text, stderr);
		exit(1);
	}
}

static struct conf *slurmctld_load(const char *path)
{
	struct conf_problems problems = { 0 };
	struct conf *conf = NULL;
	enum err e = dynamic_conf_load(path, NULL, &conf, &problems);

	for (uint32_t i = 0; i < problems.count; i++) {
		const struct conf_problem *p = &problems.v[i];

		if (p->fatal)
			log_error("%s:%u: %s", p->file, p->line, p->text);
		else
			log_info("%s:%u: %s", p->file, p->line, p->text);
	}
	conf_problems_fini(&problems);
	if (e)
		log_fatal("Unable to process configuration file %s", path);
	if (check_refused(conf))
		log_fatal("%s", check_refused(conf));
	if (check_accounts(conf))
		log_info("%s", check_accounts(conf));
	return conf;
}

static int keep_accounts(const struct conf *conf, const char *conf_path)
{
	struct err_text why = { "" };

	if (lead_wanted(conf))
		log_fatal("--keep-accounts is for one controller: take replicate away, and use --found afterwards");
	if (process_own_dir("StateSaveLocation", conf->statesavelocation, conf->slurm_uid, &why))
		log_fatal("%s", why.text);
	process_become(conf->slurmuser, conf->slurm_uid);
	if (dbd_home_claim(conf, conf_path, &why))
		log_fatal("nothing was changed: %s", why.text);
	printf("slurmctld keeps the accounts from its next start on, without those that slurmdbd had: restart it\n");
	if (conf->accountingstorageenforce)
		printf("AccountingStorageEnforce is set: only users that sacctmgr knows then can run jobs\n");
	return 0;
}

static void on_ready(void *arg)
{
	(void)arg;
	background_ready();
}

/* Once for each time that control is taken or waited for.  True: once more, with *conf. */
static bool live(struct conf **conf, uint32_t index, const struct ctld_options *opt)
{
	struct ctld *c = ctld_new(*conf, index, opt);
	struct conf *last;
	bool again, off;
	pid_t program;

	ctld_run(c, on_ready, NULL);
	again = c->again;
	/* all but the primary of a shared disk run SlurmctldPrimaryOffProg when they begin */
	off = again ? !index && c->lost && !c->lead : !index || c->active;
	conf_unref(*conf);
	*conf = anew_conf(c);
	last = conf_ref(c->conf);
	ctld_free(c);
	program = standby_progs_end(last, off);
	conf_unref(last);
	if (!again)             /* systemd kills what we leave behind */
		program_await(program, clock_mono_usec() + 60 * INT64_C(1000000));
	return again;
}

int main(int argc, char **argv)
{
	struct args a = { 0 };
	char here[4096];
	struct err_text why = { "" };
	struct pidfile pid;
	struct conf *conf;
	uint32_t index;

	if (streq(argv[0], BURST_PROGRAM))
		return burst_main(argc, argv);
	process_begin();
	/* One heap for all threads: the idle daemon is a few megabytes. */
	mallopt(M_ARENA_MAX, 1);
	mallopt(M_TRIM_THRESHOLD, 1 << 20);
	mallopt(M_MMAP_THRESHOLD, 1 << 20);
	log_init("slurmctld");
	log_keep();
	slurmctld_parse(argc, argv, &a);
	a.opt.conf_path = conf_path(a.conf_file);
	if (a.opt.conf_path[0] != '/' && getcwd(here, sizeof here))
		a.opt.conf_path = mem_printf("%s/%s", here, a.opt.conf_path);
	if (a.check)
		return check_print(a.opt.conf_path, stdout) ? 1 : 0;
	if (!a.backup && !a.restore && !a.layout && !a.import && !a.export && !a.members && !a.found && !a.keep_accounts) {
		process_end_early();
		ctld_signals_hold(false);
	}
	conf = slurmctld_load(a.opt.conf_path);
	rpc_family_set(conf->communicationparameters);
	if (a.backup)
		return backup_make(conf, a.backup);
	if (a.restore)
		return backup_restore(conf, a.restore);
	if (a.layout)
		return backup_layout(conf, a.layout);
	if (a.import)
		return stock_import(conf, a.import, &(struct import_options){
			.look_only = a.look_only, .leave_out = a.opt.ignore_errors });
	if (a.export)
		return stock_export(conf, a.export, a.export_dir);
	if (a.members)
		return history_members(conf);
	if (a.keep_accounts)
		return keep_accounts(conf, a.opt.conf_path);
	index = standby_index(conf);
	if (a.found)
		return history_found(conf, a.opt.conf_path, index);
	if (lead_wanted(conf) && a.opt.clean) {
		log_info("-c is ignored with SlurmctldParameters=replicate: the other controllers have the "
			 "same state");
		a.opt.clean = false;
	}
	if (index && a.opt.clean) {     /* what it takes over is never cleared */
		log_info("-c is for the primary slurmctld, ignored");
		a.opt.clean = false;
	}
	process_limits_raise();
	if (a.set_nice && setpriority(PRIO_PROCESS, 0, a.nice) < 0)
		log_error("Unable to reset nice value to %d: %m", a.nice);
	if (!a.opt.foreground)
		background_enter();
	if (process_own_dir("StateSaveLocation", conf->statesavelocation, conf->slurm_uid, &why))
		log_fatal("%s", why.text);
	if (anew_serves_tokens(conf) && process_own_dir("the directory of sack.socket", CTLD_SACK_DIR, conf->slurm_uid, &why))
		log_fatal("%s", why.text);
	if (pidfile_take(&pid, conf->slurmctldpidfile, conf->slurm_uid, PIDFILE_WAIT, &why))
		log_error("%s", why.text);
	process_own_log(a.opt.log_file ? a.opt.log_file : conf->slurmctldlogfile, conf->slurm_uid);
	process_own_log(conf->slurmschedlogfile, conf->slurm_uid);
	process_become(conf->slurmuser, conf->slurm_uid);
	if (!stock_may_start(conf, a.opt.clean, &why))
		log_fatal("%s", why.text);
	if (!a.opt.foreground || a.change_dir)
		process_work_dir(NULL, conf->statesavelocation);
	while (live(&conf, index, &a.opt))
		a.opt.clean = false;
	pidfile_drop(&pid);
	conf_unref(conf);
	return 0;
}
