/* SPDX-License-Identifier: Apache-2.0
 *
 * Between the files that hold the core together: start, configuration, journal
 * rows, and the requests of admins.  They may use all rooms. */
#ifndef SLURMCTLD_CORE_CORE_I_H
#define SLURMCTLD_CORE_CORE_I_H

#include "slurmctld/core/burst/buffers.h"
#include "slurmctld/core/core.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/node/nodes.h"
#include "slurmctld/core/resv/reservations.h"
#include "slurmctld/core/state/trigger.h"
#include "slurmctld/core/step/steps.h"
#include "slurmctld/core/submit/submit.h"

/* ---- core.c ---------------------------------------------------------------- */

/* End of an event: what follows from all that changed, and what is to be saved. */
void core_flush(struct core *c, struct effects *out);
/* A new configuration is there (EV_RECONFIG). */
void reconfig_apply(struct core *c, const struct core_event *ev, struct effects *out);
/* The daemons of the first so many nodes read their configuration again. */
void nodes_reconfigure(struct core *c, uint32_t count, struct effects *out);

/* ---- clock.c ----------------------------------------------------------------- */

/* The clock was set back: looks at nodes and jobs that are due at once, not in hours. */
void clock_went_back(struct core *c, int64_t now);

/* ---- rows.c: an object as a row of the journal ------------------------------- */

/* With those of its steps that have no rows of their own. */
void image_put_job(struct core *c, struct effects *out, const struct job *j);
void image_put_step(struct core *c, struct effects *out, const struct job *j, const struct step *s);
void image_put_node(struct core *c, struct effects *out, const struct node *n);
void image_put_part(struct core *c, struct effects *out, const struct part *p);
/* Next ids, and what else belongs to no object. */
void image_put_meta(struct core *c, struct effects *out);
struct past;
void image_put_past(struct core *c, struct effects *out, const struct past *p);
void image_put_sackd(struct core *c, struct effects *out, const struct sackd *s);
void image_put_crontab(struct core *c, struct effects *out, const struct crontab *t);
void image_put_trigger(struct core *c, struct effects *out, const struct trigger *t);
void image_put_resv(struct core *c, struct effects *out, const struct resv *r);
/* The object that a row describes, in the state.  E_FAIL: it is damaged. */
enum err image_load(struct core *c, enum journal_table t, uint64_t key, const uint8_t *image,
		    size_t len, struct err_text *why);

/* A row of the journal, added to *out. */
void row_put(struct core *c, struct effects *out, enum journal_table t, uint64_t key,
	     const struct wire_desc *d, const void *row);
/* False: it is damaged. */
bool row_unpack(const struct core_image *m, const struct wire_desc *d, void *row,
		struct arena *mem, struct err_text *why);

/* ---- rows_job.c, rows_conf.c: the larger objects, for image_load() -------------- */

enum err image_load_job(struct core *c, struct wire_in *in, uint64_t key, struct err_text *why);
enum err image_load_node(struct core *c, struct wire_in *in, uint64_t key, struct err_text *why);
enum err image_load_part(struct core *c, struct wire_in *in, uint64_t key, struct err_text *why);

/* ---- rows_step.c: steps in rows of their own ------------------------------------ */

/* Writes the steps that are new or have changed.  Call it before image_put_job(), which takes the rest. */
void step_rows_put(struct core *c, struct job *j, struct effects *out);
/* A row that was read, and waits for its job's. */
struct step_row {
	uint64_t key;
	const struct step_state *state;
	bool taken;
};
enum err step_row_load(struct core *c, uint64_t key, const uint8_t *image, size_t len, struct err_text *why);
/* Returns how many rows of that job were read; they begin at *first. */
uint32_t step_rows_of(struct core *c, uint32_t job_id, struct step_row **first);
/* Loading is over: deletes the rows that no job has taken. */
void step_rows_settle(struct core *c);
void step_rows_free(struct core *c);

/* ---- progress.c: what a job's nodes have reported, beside its row --------------- */

/* Nodes that are still cleaning up, over the allocation's shares; NULL: it has not ended. */
struct bitset *progress_completing(struct arena *mem, const struct job_alloc *a);
void progress_put(struct core *c, struct job *j, struct effects *out);
/* The job's own row has just been made, which says it as well. */
void progress_drop(struct job *j, struct effects *out);
enum err progress_load(struct core *c, struct wire_in *in, uint64_t key, struct err_text *why);
/* All rows are there: jobs have what was read for them. */
void progress_settle(struct core *c);
void progress_free(struct core *c);

/* ---- sackd.c: login hosts that have their configuration from us --------------- */

/* One of them asked for its configuration. */
void sackd_note(struct core *c, const struct core_event *ev, struct effects *out);
/* Its record; the latest host and address count. */
struct sackd *sackd_put(struct core *c, uint32_t id, const char *host, const struct wire_addr *addr,
			uint16_t version);
void sackd_free_all(struct core *c);

/* ---- trigger.c ----------------------------------------------------------------- */

/* Start the programs of what went off; at the end of every event. */
void trigger_run(struct core *c, struct effects *out);
/* When the next one is due. */
int64_t trigger_due(const struct core *c);
void trigger_free_all(struct core *c);

core_rpc rpc_trigger_set, rpc_trigger_clear, rpc_trigger_pull;
core_rpc rpc_shutdown, rpc_reconfigure, rpc_debug_level, rpc_debug_flags, rpc_stats,
	rpc_takeover, rpc_control;

/* ---- request_log.c ----------------------------------------------------- */

/* The request has been served, with the effects from first on. */
void request_log(const struct core_event *ev, uint32_t first, struct effects *out);

#endif
