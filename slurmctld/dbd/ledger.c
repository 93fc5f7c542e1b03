/* SPDX-License-Identifier: Apache-2.0
 *
 * See ledger.h.  While another controller leads the file is the thread's.  When this one does, the
 * thread brings it to the end of the log, and then only has it written to the disk and deletes entries
 * that nobody needs; the mark goes on with what the service commits (ledger_log.c). */
#include "slurmctld/dbd/ledger_i.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "auth/auth.h"
#include "daemon/clock.h"
#include "daemon/pool.h"
#include "slurmdbd/store/schema.h"
#include "wire/base/log.h"

#define IDLE_MSEC 1000          /* while there are no accounts */
#define LEAD_MSEC 1000          /* between looks whether there is something to tidy */
#define FIRST_SEC 3

/* ---- what others see -------------------------------------------------------- */

static void on_trouble(void *arg, const char *text)
{
	struct ledger *l = arg;

	pthread_mutex_lock(&l->lock);
	snprintf(l->trouble, sizeof l->trouble, "%s", text);
	pthread_mutex_unlock(&l->lock);
}

static void set_state(struct ledger *l, enum ledger_state state)
{
	pthread_mutex_lock(&l->lock);
	l->state = state;
	pthread_cond_broadcast(&l->news);
	pthread_mutex_unlock(&l->lock);
}

/* ---- the file ----------------------------------------------------------------- */

static void file_close(struct ledger *l)
{
	db_close(l->db);
	l->db = NULL;
	l->durable = 0;
	memset(&l->mark, 0, sizeof l->mark);
}

static enum err file_open(struct ledger *l, struct err_text *why)
{
	if (l->db || access(l->path, F_OK))
		return E_OK;
	l->db = db_open_copy(l->path, why);
	if (!l->db)
		return E_FAIL;
	ledger_mark(l->db, &l->mark);
	atomic_store(&l->applied, l->mark.applied);
	return E_OK;
}

/* The file that was there is kept as .replaced. */
static enum err on_replace(void *arg, const char *new, struct err_text *why)
{
	struct ledger *l = arg;
	char *old = mem_printf("%s.replaced", l->path), *wal = mem_printf("%s-wal", l->path);
	char *shm = mem_printf("%s-shm", l->path);
	enum err e = E_OK;

	pthread_mutex_lock(&l->file);
	file_close(l);
	if (rename(l->path, old) < 0 && errno != ENOENT)
		e = err_set(why, E_FAIL, "%s: %m", l->path);
	if (!e) {       /* what was not in the file yet is in these */
		(void)unlink(wal);
		(void)unlink(shm);
		if (rename(new, l->path) < 0)
			e = err_set(why, E_FAIL, "%s: %m", l->path);
	}
	pthread_mutex_unlock(&l->file);
	free(old);
	free(wal);
	free(shm);
	return e ? e : file_open(l, why);
}

/* All of it in one file, which can be sent and opened anywhere. */
static void file_single(const char *path)
{
	struct err_text why = { "" };
	struct db *db = db_open_copy(path, &why);

	if (db)
		db_exec(db, "PRAGMA journal_mode=DELETE");
	db_close(db);
}

static enum err on_check(void *arg, const char *path, struct copy_mark *m, struct err_text *why)
{
	struct db *db = db_open_copy(path, why);
	enum err e = E_FAIL;

	(void)arg;
	if (db && db_schema(db) > (int64_t)schema_newest()) {
		err_set(why, E_FAIL, "the accounts were written by a newer slurmctld: this one has to be "
			"upgraded");
	} else if (db) {
		ledger_mark(db, m);
		e = db_exec(db, "PRAGMA journal_mode=DELETE");  /* all is in the one file */
	}
	db_close(db);
	return e;
}

static enum err on_fetch(void *arg, const char *path, const char *origin, struct err_text *why)
{
	const struct replicate *r = ((struct ledger *)arg)->r;

	return r->fetch ? r->fetch(r->fetch_arg, path, origin, why) : E_FAIL;
}

/* ---- the file and its log --------------------------------------------------------- */

/* Nobody keeps accounts. */
static int no_origin(struct ledger *l, bool lead)
{
	struct err_text why = { "" };

	if (lead && file_open(l, &why))
		return track_later(&l->track, &why, TRACK_AGAIN_MSEC);
	if (lead)
		set_state(l, l->mark.applied ? LEDGER_LEFT : LEDGER_NONE);
	file_close(l);
	return IDLE_MSEC;
}

static int on_look(void *arg, const struct engine_origin *o, bool lead)
{
	struct ledger *l = arg;
	struct err_text why = { "" };

	pthread_mutex_lock(&l->lock);
	l->looked = true;
	memcpy(l->id, o->id, sizeof l->id);
	atomic_store(&l->kept, o->id[0] != 0);
	pthread_cond_broadcast(&l->news);
	pthread_mutex_unlock(&l->lock);
	if (!o->id[0])
		return no_origin(l, lead);
	if (changes_lacking(&why))
		return track_later(&l->track, &why, TRACK_OUTDATED_MSEC);
	if (file_open(l, &why))
		return track_later(&l->track, &why, TRACK_AGAIN_MSEC);
	return l->db ? -1 : track_renew(&l->track, "there is no database here");
}

static const struct copy_mark *on_mark(void *arg)
{
	const struct ledger *l = arg;

	return l->mark.origin[0] ? &l->mark : NULL;
}

static enum copy_result on_apply(void *arg, const struct engine_entry *e, struct err_text *why)
{
	struct ledger *l = arg;
	enum copy_result r = ledger_apply(l->db, &l->mark, e->bytes, e->len, why);

	if (r == COPY_DONE)
		atomic_store(&l->applied, l->mark.applied);
	return r;
}

/* An older build wrote it: before the service runs the others learn of the new schema. */
static int raise_schema(struct ledger *l)
{
	const struct entry_op op = { .kind = ENTRY_LAYOUT, .key = schema_newest() };
	struct wire_out bytes = { 0 };
	struct err_text why = { "" };
	struct copy_mark after;
	int wait = 0;

	ledger_entry(&l->mark, (unsigned)db_schema(l->db), &op, &bytes, &after);
	if (engine_append(l->engine, &l->r->term, &(struct engine_entry){ after.applied, bytes.base,
			  bytes.len }, LEDGER_MSEC, &why))
		wait = track_later(&l->track, &why, TRACK_RETRY_MSEC);
	wire_out_fini(&bytes);          /* it is read and done like any other */
	return wait;
}

static int on_end(void *arg, bool lead)
{
	struct ledger *l = arg;

	if (!lead)
		return TRACK_POLL_MSEC;
	if (db_schema(l->db) < (int64_t)schema_newest())
		return raise_schema(l);
	set_state(l, LEDGER_READY);
	return LEAD_MSEC;
}

static const struct track_kind accounts_kind = {
	.stale = "the accounts are not up to date here", .prefix = "accounts: ",
	.look = on_look, .mark = on_mark, .apply = on_apply, .end = on_end,
	.fetch = on_fetch, .check = on_check, .replace = on_replace, .trouble = on_trouble
};

/* ---- the thread ----------------------------------------------------------------------- */

static void tidy(struct ledger *l, bool leads)
{
	uint64_t applied = atomic_load(&l->applied);

	if (!l->db || clock_mono_usec() < upkeep_at(l->upkeep))
		return;
	if (applied > l->durable && db_settle(l->db))
		l->durable = applied;
	upkeep_tell(l->upkeep, &(struct upkeep_copy){ .applied = applied, .durable = l->durable,
						      .layout = (unsigned)db_schema(l->db),
						      .newest = schema_newest() },
		    l->engine, leads ? &l->r->term : NULL);
}

/* Until something happens; false: the end. */
static bool ledger_wait(struct ledger *l, int msec, bool *lead, enum ledger_state *state)
{
	struct timespec t = clock_in(msec);
	bool before, go_on;
	int rc = 0;

	pthread_mutex_lock(&l->lock);
	before = l->leading;
	while (msec && !rc && !l->ending && l->leading == before && !l->poked)
		rc = pthread_cond_clockwait(&l->wake, &l->lock, CLOCK_MONOTONIC, &t);
	l->poked = false;
	*lead = l->leading;
	*state = l->state;
	go_on = !l->ending;
	pthread_mutex_unlock(&l->lock);
	return go_on;
}

static void *ledger_main(void *arg)
{
	enum ledger_state state = LEDGER_LATER;
	struct ledger *l = arg;
	bool lead = false, led = false;
	int wait = 0;

	while (ledger_wait(l, wait, &lead, &state)) {
		if (lead && !led)
			track_doubt(&l->track); /* who leads has to be sure */
		led = lead;
		if (state == LEDGER_LATER)
			wait = track_turn(&l->track, lead);
		else
			wait = LEAD_MSEC;
		tidy(l, lead && state == LEDGER_READY);
	}
	return NULL;
}

/* ---- from other threads -------------------------------------------------------------------- */

bool ledger_seems_kept(const struct ledger *l)
{
	return atomic_load(&l->kept);
}

bool ledger_is_kept(struct ledger *l)
{
	struct timespec t = clock_in(FIRST_SEC * 1000);
	int rc = 0;

	pthread_mutex_lock(&l->lock);
	while (!l->looked && !l->ending && !rc)
		rc = pthread_cond_clockwait(&l->news, &l->lock, CLOCK_MONOTONIC, &t);
	pthread_mutex_unlock(&l->lock);
	return atomic_load(&l->kept);
}

enum ledger_state ledger_lead(struct ledger *l, int msec, struct err_text *why)
{
	struct timespec t = clock_in(msec);
	enum ledger_state state;
	int rc = 0;

	pthread_mutex_lock(&l->lock);
	l->leading = l->poked = true;
	if (l->state != LEDGER_READY)
		l->state = LEDGER_LATER;
	pthread_cond_signal(&l->wake);
	while (l->state == LEDGER_LATER && !l->ending && !rc)
		rc = pthread_cond_clockwait(&l->news, &l->lock, CLOCK_MONOTONIC, &t);
	state = l->state;
	if (state == LEDGER_LATER)
		err_set(why, E_FAIL, "%s", l->trouble[0] ? l->trouble : "the log is being read");
	pthread_mutex_unlock(&l->lock);
	return state;
}

bool ledger_is_of(struct ledger *l, const char *origin)
{
	bool yes;

	pthread_mutex_lock(&l->lock);
	yes = l->id[0] && streq(l->id, origin);
	pthread_mutex_unlock(&l->lock);
	return yes;
}

enum err ledger_copy(struct ledger *l, const char *origin, const char *path, struct err_text *why)
{
	struct copy_mark m = { "", 0, { 0 } };
	struct db *db = NULL;
	enum err e = E_FAIL;

	pthread_mutex_lock(&l->file);
	if (!access(l->path, F_OK))
		db = db_open(l->path, false, why);
	else
		err_set(why, e, "this one has none yet");
	if (db && ledger_mark(db, &m) && streq(m.origin, origin)) {
		(void)unlink(path);
		e = db_backup(db, path, why);
		if (!e)
			file_single(path);
	} else if (db) {
		err_set(why, e, "the accounts here are of another history");
	}
	db_close(db);
	pthread_mutex_unlock(&l->file);
	return e;
}

/* ---- beginning and end --------------------------------------------------------------------- */

struct ledger *ledger_start(const struct replicate *r, const char *path)
{
	struct ledger *l = mem_zalloc(sizeof *l);
	struct err_text why = { "" };
	int rc;

	l->r = r;
	l->path = mem_strdup(path);
	l->state = LEDGER_LATER;
	pthread_mutex_init(&l->lock, NULL);
	pthread_mutex_init(&l->file, NULL);
	pthread_cond_init(&l->wake, NULL);
	pthread_cond_init(&l->news, NULL);
	if (engine_open(r->socket, r->cluster, &l->engine, &why) ||
	    engine_open(r->socket, r->cluster, &l->writer, &why))
		log_fatal("SlurmctldParameters=replicate: %s", why.text);
	engine_beside(l->engine, LEDGER_LOG);
	engine_beside(l->writer, LEDGER_LOG);
	l->upkeep = upkeep_new_beside(r);
	l->track = (struct track){ .kind = &accounts_kind, .arg = l, .engine = l->engine,
				   .fetched = mem_printf("%s.fetched", path) };
	rc = thread_start(&l->thread, "ctld-ledger", ledger_main, l);
	if (rc)
		log_fatal("cannot start a thread: %s", strerror(rc));
	return l;
}

void ledger_hurry(struct ledger *l)
{
	if (l)
		atomic_store(&l->hurry, true);
}

void ledger_stop(struct ledger *l)
{
	if (!l)
		return;
	pthread_mutex_lock(&l->lock);
	l->ending = true;
	pthread_cond_broadcast(&l->wake);
	pthread_cond_broadcast(&l->news);
	pthread_mutex_unlock(&l->lock);
	pthread_join(l->thread, NULL);
	file_close(l);
}

void ledger_free(struct ledger *l)
{
	if (!l)
		return;
	upkeep_free(l->upkeep);
	engine_close(l->engine);
	engine_close(l->writer);
	wire_out_fini(&l->entry);
	pthread_mutex_destroy(&l->lock);
	pthread_mutex_destroy(&l->file);
	pthread_cond_destroy(&l->wake);
	pthread_cond_destroy(&l->news);
	free(l->track.fetched);
	free(l->path);
	free(l);
}
