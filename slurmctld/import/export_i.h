/* SPDX-License-Identifier: Apache-2.0
 *
 * Between the files that write a stock slurmctld's state.  The core was loaded from the journal,
 * and never starts. */
#ifndef SLURMCTLD_IMPORT_EXPORT_I_H
#define SLURMCTLD_IMPORT_EXPORT_I_H

#include "slurmctld/core/core_i.h"
#include "slurmctld/dbd/adapt.h"
#include "slurmctld/import/saved.h"
#include "slurmctld/copy/store.h"
#include "slurmctld/journal/scripts.h"

struct saved_resv;
struct step_record;

struct export {
	const char *dir;                /* where the files are made */
	enum wire_version release;
	struct core *core;
	struct store *store;
	struct wire_out file;           /* being made */
	struct effects eff;             /* whose arena holds one record */
	struct dbd_names names;
	uint32_t waiting, running, ended, steps, records;
};

/* Begin a file, and put it on the disk. */
void export_head(struct export *x, enum saved_head_kind kind);
enum err export_file(struct export *x, const char *name, struct err_text *why);

/* ---- export_jobs.c ---------------------------------------------------------------- */
enum err export_jobs(struct export *x, struct err_text *why);

/* ---- export_gres.c ---------------------------------------------------------------- */
/* The gres of a job's request and of its steps; m must have the job's own gres already. */
void export_gres_asked(struct export *x, const struct job *j, struct job_record *m);
void export_step_gres(struct export *x, const struct job *j, const struct step *s, struct job_record *m, struct step_record *r);
void export_resv_gres(struct export *x, const struct resv *r, struct saved_resv *s);

/* ---- export_order.c: the job's shares, and all that goes by them, in stock's order of nodes */
void export_shares_sort(struct core *c, struct job *j);

/* ---- export_things.c --------------------------------------------------------------- */
enum err export_nodes(struct export *x, struct err_text *why);
enum err export_parts(struct export *x, struct err_text *why);
enum err export_resvs(struct export *x, struct err_text *why);
enum err export_triggers(struct export *x, struct err_text *why);

/* ---- export_dir.c: the directory in which all is made, and where it goes ------------- */
/* All that is in dir belongs to that user from now on, when we are root. */
enum err export_own(const char *dir, uid_t owner, struct err_text *why);
/* Everything in `from` moves to dir. */
enum err export_move(const char *from, const char *dir, struct err_text *why);
/* It is deleted, if it is there. */
void export_drop(const char *dir);

/* ---- guard.c: beside the journal it is written whose its jobs are now ------------------ */
enum err mark_exported(const struct conf *conf, const char *release, const char *dir,
		       struct err_text *why);
void mark_drop(const struct conf *conf);

#endif
