/* SPDX-License-Identifier: Apache-2.0
 *
 * The controller's core: all state and all decisions, as a pure function of
 * state and event.  No clock, no I/O, no locks, no logging. */
#ifndef SLURMCTLD_CORE_CORE_H
#define SLURMCTLD_CORE_CORE_H

#include "slurmctld/core/state/state.h"

/* conf: a reference is taken.  now: for boot and state times.  Nodes start
 * UNKNOWN; core_load_* may then restore what a journal holds; core_start ends
 * the loading (recomputes everything derived, asks nodes to register). */
enum err core_new(struct conf *conf, int64_t now, uint64_t seed, struct core **out,
		  struct err_text *why);
/* Feed one journal row: in any order, but those of steps before their job's. E_FAIL: the image is damaged (*why). */
enum err core_load(struct core *c, enum journal_table t, uint64_t key, const uint8_t *image,
		   size_t len, struct err_text *why);
struct core_image {
	uint64_t key;
	const uint8_t *p;
	size_t len;
	enum wire_version layout;
};
/* A row of layout from in layout to, appended to *out. */
enum err core_row_convert(enum journal_table t, uint64_t key, enum wire_version from,
			  enum wire_version to, const uint8_t *image, size_t len,
			  struct wire_out *out, struct err_text *why);
/* Does that layout have rows of this table? */
bool core_row_known(enum journal_table t, enum wire_version layout);
/* A job's row with what its row of TAB_PROGRESS says, for layouts without that table; both are of
 * layouts of their own. */
enum err core_row_merge(const struct core_image *job, const struct core_image *progress,
			struct wire_out *out, struct err_text *why);
/* A job's row with these rows of TAB_STEP in it, for layouts without that table. */
enum err core_steps_merge(const struct core_image *job, const struct core_image *step, uint32_t count,
			  struct wire_out *out, struct err_text *why);
void core_start(struct core *c, int64_t now, struct effects *out);
void core_free(struct core *c);

/* Advance by one event.  Appends effects.  On a failed request nothing changed and the effects
 * hold the error reply. */
void core_step(struct core *c, const struct core_event *ev, struct effects *out);
/* The rows (EFF_PUT) of all jobs and nodes that changed since the last call; they have to be on
 * disk before the effects of those events are carried out.  Apart from the events, because a job
 * of thousands of nodes hears from each of them and has a row that grows with them: one row for
 * as many events as are written together.  Rows of what changes seldom, deletions and records
 * are among the effects of the event itself.  Who keeps no rows need not call it. */
void core_save(struct core *c, struct effects *out);
bool core_is_unsaved(const struct core *c);

/* When EV_TICK is due at the latest (wall clock seconds), INT64_MAX never. */
int64_t core_next_time(const struct core *c);
/* Somebody is about to look at pending jobs: bring their expected starts up to date.
 * Changes nothing that is kept over a restart. */
void core_outlook(struct core *c, int64_t now_usec);
/* Questions are no events, so without this their answers would be of the time of the last event. */
void core_see_time(struct core *c, int64_t now_usec);
/* Something changed that may let a job start: EV_SCHED is due. */
static inline bool core_wants_sched(const struct core *c) { return c->wants_sched; }

/* Is (type) handled by core_step(EV_RPC)?  (Queries are not: see views.) */
bool core_handles(uint16_t type);

/* Why the caller may not set so many triggers, whatever they are; E_OK: he may. */
enum err trigger_refusal(const struct core *c, const struct caller *who, uint32_t count);

#endif
