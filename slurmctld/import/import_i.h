/* SPDX-License-Identifier: Apache-2.0
 *
 * Between the files that take over what a stock slurmctld saved.  All of it is put into a core
 * that never starts; rows are written when everything is known to fit. */
#ifndef SLURMCTLD_IMPORT_IMPORT_I_H
#define SLURMCTLD_IMPORT_IMPORT_I_H

#include <stdio.h>

#include "slurmctld/core/core_i.h"
#include "slurmctld/dbd/adapt.h"
#include "slurmctld/import/saved.h"

struct job_record;
struct saved_resv;
struct step_record;

struct import {
	const char *dir;                /* the StateSaveLocation that is read */
	struct core *core;
	enum wire_version release;      /* of the slurmctld that wrote it */
	struct dbd_names names;
	int64_t saved;                  /* when it did */
	bool leave_out;                 /* what cannot be taken does not stop the rest */
	uint32_t left_out;              /* things that cannot be taken */
	uint32_t waiting, running, ended, steps, nodes, parts, resvs, triggers, crontabs, records;
};

/* Something cannot be taken: say what and why. */
void import_refuse(struct import *im, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* ---- job.c: one record; false: it was refused --------------------------------- */
bool import_job(struct import *im, const struct job_record *m);
/* under_way.c: do for a job what Slurm does only when its nodes are ready, or clean. */
void import_under_way(struct core *c, struct job *j);
/* When all jobs are there: the script of a heterogeneous job has not gone out while one of its components is not ready. */
void import_scripts_held(struct core *c);
/* An address, or a name that this host knows; else *out stays as it is.  Without its port. */
void import_address(const char *host, struct wire_addr *out);

/* ---- gres.c: `at` is a node's place in the lists of the record ---------------------- */
void import_share_gres(const struct core *c, const struct job_record *m, uint32_t at, struct arena *mem, struct job_share *s);
/* Takes the gres that a step has on its i-th node. */
void import_step_gres(const struct core *c, const struct step_record *r, uint32_t at, struct step *s, uint32_t i);
/* Devices of the node have numbers, and no job gets one until the node has told which it has. */
void import_node_gres(struct core *c, const struct node_record *r, struct node *n);
/* A reservation's lists have all nodes of the cluster: the place of its next one, from `at` on. */
uint32_t import_resv_place(const struct saved_resv *s, uint32_t at);
void import_resv_gres(const struct core *c, const struct saved_resv *s, uint32_t at, struct resv *r, const struct node *n);

/* ---- script.c ------------------------------------------------------------------ */
/* Is the job's script there?  *why says what is wrong. */
bool script_is_there(const char *dir, uint32_t job_id, struct err_text *why);
/* The same as an effect for the journal, its texts in mem. */
enum err script_read(const char *dir, uint32_t job_id, struct arena *mem, struct effect *e,
		     struct err_text *why);

/* ---- things.c: what is not a job ------------------------------------------------ */
enum err import_nodes(struct import *im, struct err_text *why);
enum err import_parts(struct import *im, struct err_text *why);
enum err import_resvs(struct import *im, struct err_text *why);
enum err import_triggers(struct import *im, struct err_text *why);
enum err import_crontabs(struct import *im, struct err_text *why);

/* ---- usage.c ---------------------------------------------------------------------- */
/* rows: of the journal, beside what is in the core. */
enum err import_accounts(struct import *im, struct effects *rows, struct err_text *why);
enum err import_usage(struct import *im, struct err_text *why);
enum err import_records(struct import *im, struct effects *rows, struct err_text *why);

#endif
