/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmctld --import and --export: the whole state of a stopped stock slurmctld into an empty
 * journal, and back. */
#ifndef SLURMCTLD_IMPORT_IMPORT_H
#define SLURMCTLD_IMPORT_IMPORT_H

#include "conf/conf.h"
#include "wire/base/err.h"

struct import_options {
	bool look_only;                 /* --dry-run: say what would be taken */
	bool leave_out;                 /* -i: what cannot be taken does not stop the rest */
};

/* The commands.  They print what was done or why not, and return the exit status.  dir: the
 * StateSaveLocation of the other slurmctld. */
int stock_import(struct conf *conf, const char *dir, const struct import_options *opt);
/* release: "24.11".  dir: must have no state yet; it is made when it is missing. */
int stock_export(struct conf *conf, const char *release, const char *dir);

/* False, with *why: a slurmctld that starts now would end jobs that run, or run them twice.
 * clean: it begins with no jobs, which is always right. */
bool stock_may_start(const struct conf *conf, bool clean, struct err_text *why);

#endif
