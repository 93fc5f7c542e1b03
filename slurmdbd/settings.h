/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmdbd.conf: a stock one is read as it is.  Where the database file is follows
 * from StorageLoc when that is a path, else from the directory of LogFile: the one
 * place that containers of slurmdbd keep. */
#ifndef SLURMDBD_SETTINGS_H
#define SLURMDBD_SETTINGS_H

#include <stdint.h>
#include <sys/types.h>

#include "wire/base/err.h"
#include "wire/base/mem.h"

/* Ages of PurgeXAfter: a number with its unit, as messages carry them. */
#define PURGE_NUMBER  0x0000ffffu
#define PURGE_HOURS   0x00010000u
#define PURGE_DAYS    0x00020000u
#define PURGE_MONTHS  0x00040000u
#define PURGE_ARCHIVE 0x00080000u

/* PrivateData: numbers of the wire. */
#define PRIVATE_JOBS         0x0001u
#define PRIVATE_USERS        0x0010u
#define PRIVATE_USAGE        0x0008u
#define PRIVATE_RESERVATIONS 0x0040u
#define PRIVATE_ACCOUNTS     0x0020u
#define PRIVATE_EVENTS       0x0100u

struct db_log;

struct settings {
	struct arena mem;               /* owns all strings */
	/* members of settings.def; numbers and spans NO_VAL when not set */
	bool allow_no_def_acct, all_resources_absolute, archive_event, archive_job,
	     archive_jobscript, archive_jobenv, archive_resv, archive_step, archive_suspend,
	     archive_txn, archive_usage, disable_coord, disable_archive_commands,
	     disable_rollups, track_wckey, track_ctld;
	const char *archive_dir, *archive_script, *auth_alt_types, *auth_alt_params, *auth_info,
	     *auth_type, *comm_params, *dbd_addr, *dbd_backup, *dbd_host, *default_qos, *log_file, *log_time,
	     *parameters, *pid_file, *private_data, *slurm_user, *storage_loc, *storage_type;
	uint32_t dbd_port, debug_level, syslog_level, max_purge_limit, max_time_range,
	     message_timeout, purge_event, purge_job, purge_resv, purge_step, purge_suspend,
	     purge_txn, purge_usage, purge_jobscript, purge_jobenv;
	/* what follows from them */
	uint32_t verbose;               /* what -v has added to debug_level */
	uint32_t hide;                  /* PRIVATE_* */
	const char *controller;         /* where clients find the one that we are inside of; NULL: none */
	uid_t slurm_uid;
	const char *file;               /* slurmdbd.conf; NULL: inside slurmctld */
	const char *database;           /* path of the database file */
	const struct db_log *log;       /* who accepts changes; NULL: nobody is asked */
};

/* Defaults only; also the start of a reading. */
void settings_init(struct settings *s);
/* Read path.  Every mistake is logged; the first ends it (E_FAIL, why). */
enum err settings_read(struct settings *s, const char *path, struct err_text *why);
/* Read the same file again, and put that in force; after an error, which is logged, nothing has changed.  Any thread. */
enum err settings_reread(const struct settings *_Atomic *in_force);
/* "2hours", "30days", "12month", "6": E_FAIL when it is no age. */
enum err settings_purge_parse(const char *text, uint32_t *age);
void settings_fini(struct settings *s);

#endif
