/* SPDX-License-Identifier: Apache-2.0
 *
 * Durable rows.  The main thread hands over lists of core steps; this thread
 * writes their records in one transaction (WAL, synchronous=FULL) and says so.
 * A disk that cannot take them is tried again until it can: what was not
 * written is never reported as written.
 *
 * After journal_load, the database belongs to this thread alone. */
#include "slurmctld/journal/journal.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <time.h>

#include "slurmctld/copy/store.h"
#include "slurmctld/copy/copy.h"
#include "slurmctld/copy/upkeep.h"
#include "slurmctld/journal/answers.h"
#include "slurmctld/journal/append.h"
#include "slurmctld/journal/lease.h"
#include "slurmctld/journal/scripts.h"
#include "slurmctld/journal/commit.h"
#include "slurmctld/net/conn.h"
#include "wire/base/log.h"

#define WAL_SOFT (4 << 20)      /* checkpoint when idle */
#define WAL_HARD (16 << 20)     /* ... and when not */
#define CLOSE_USEC 3000000      /* so long a daemon that ends tries to write */
#define COMPLAIN_SEC 30
#define BEAT_MAX_SEC 30
#define ROOM_SEC 5              /* between looks whether a full disk has room again */
#define APPLY_USEC 3000000      /* so long an entry waits for the disk, while others could lead */

enum op_kind { OP_WRITE, OP_SCRIPT, OP_RECORDS, OP_COPY, OP_ANSWERED, OP_CLOSE };

struct op {
	struct work work;               /* for the way back */
	enum op_kind kind;
	struct op *next;
	struct journal *home;
	struct commit *first;
	void (*done)(void *arg);
	uint32_t job_id;
	void (*script_done)(void *arg, struct job_script *s);
	struct job_script *script;
	uint64_t record;
	uint32_t record_count;          /* wanted, then read */
	struct journal_record *records;
	void (*records_done)(void *arg, const struct journal_record *list, uint32_t count);
	void *arg;
	/* OP_COPY: */
	char *path;                     /* NULL: it has begun */
	bool bare;
	enum err rc;
	struct err_text why;
	void (*copy_done)(void *arg, enum err e, const char *why);
	/* OP_ANSWERED: rc E_OK: */
	struct request *request;
	struct answers answers;         /* none: it was not done */
	void (*go_on)(struct ctld *c, struct request *r);
};

struct journal {
	struct mailbox *mail;
	struct ctld *ctld;              /* main thread */
	struct lease *lease;
	int64_t beat_usec;              /* under lock; 0: nobody watches */
	int64_t beat_at;                /* under lock */
	bool lost;                      /* this thread's */
	struct store *store;
	struct append *append;          /* NULL: the file here is all there is */
	pthread_t thread;
	bool running;
	pthread_mutex_t lock;
	pthread_cond_t wake;
	struct op *first, **last;
	bool closing;                   /* under lock */
	int64_t room_at;                /* this thread's: the disk was full, look again; 0: not */
	int64_t complained;
	atomic_bool stuck;
	atomic_bool step_rows;          /* the file's layout has them */
	atomic_bool touched;            /* an empty entry waits already */
};

/* ---- the thread -------------------------------------------------------- */

static void pause_msec(int msec)
{
	struct timespec t = { msec / 1000, msec % 1000 * 1000000L };

	nanosleep(&t, NULL);
}

static bool is_closing(struct journal *j)
{
	bool yes;

	pthread_mutex_lock(&j->lock);
	yes = j->closing;
	pthread_mutex_unlock(&j->lock);
	return yes;
}

static void journal_complain(struct journal *j, const struct err_text *why)
{
	int64_t now = clock_mono_usec() / 1000000;

	if (j->complained && now - j->complained < COMPLAIN_SEC)
		return;
	j->complained = now;
	log_error("cannot write state: %s; requests wait until it can be written", why->text);
}

/* The lease is another's: from here on nothing is written nor reported as
 * written, whatever the file system does about locks. */
struct lost_work {
	struct work work;               /* first member */
	struct journal *home;
};

static void lost_done(struct work *w)
{
	struct ctld *c = ((struct lost_work *)w)->home->ctld;

	c->above->lost(c);
	free(w);
}

static void journal_lose(struct journal *j, const char *reason, const struct err_text *why)
{
	struct lost_work *l = mem_zalloc(sizeof *l);

	log_error("%s: %s, giving up control without writing", why->text, reason);
	j->lost = true;
	l->work.done = lost_done;
	l->home = j;
	mailbox_post(j->mail, &l->work);
}

static bool may_write(struct journal *j)
{
	struct err_text why = { "" };

	if (!j->lost && lease_check(j->lease, &why))
		journal_lose(j, "another slurmctld writes here now", &why);
	return !j->lost;
}

static void journal_beat(struct journal *j)
{
	struct err_text why = { "" };

	if (may_write(j) && lease_beat(j->lease, &why))
		journal_complain(j, &why);
}

static enum err write_steps(struct store *st, const struct commit *o, struct err_text *why)
{
	enum err e = store_begin(st, why);

	for (; o && !e; o = o->next)
		for (uint32_t i = 0; i < o->eff.count && !e; i++)
			e = store_effect(st, &o->eff.v[i], why);
	if (!e)
		e = store_commit(st, why);
	if (e)
		store_rollback(st);
	return e;
}

/* The disk was full, and has room for what ends jobs now. */
static bool use_reserve(struct journal *j, const struct err_text *why)
{
	if (!store_reserve_use(j->store))
		return false;
	log_error("%s: the reserve is used up for what ends jobs, new ones are refused until there is "
		  "room", why->text);
	atomic_store(&j->stuck, true);
	j->room_at = clock_mono_usec() + ROOM_SEC * INT64_C(1000000);
	return true;
}

struct tries {
	int pause;                      /* ms between two */
	int quiet, stuck;               /* ms until the log tells, until new work is refused */
	int64_t since;                  /* monotonic: the first that failed */
	int64_t closing;                /* ... after the daemon began to end */
};
static const struct tries disk_tries = { .pause = 500, .stuck = 1500 },
			  engine_tries = { .pause = 20, .quiet = 1000, .stuck = 5000 };

/* After a try failed; false: it was the last one. */
static bool may_try_again(struct journal *j, struct tries *t, const struct err_text *why)
{
	int64_t now = clock_mono_usec();

	t->since = t->since ? t->since : now;
	if (now - t->since >= t->stuck * INT64_C(1000))
		atomic_store(&j->stuck, true);
	if (now - t->since >= t->quiet * INT64_C(1000))
		journal_complain(j, why);
	if (is_closing(j)) {
		t->closing = t->closing ? t->closing : now;
		if (now - t->closing > CLOSE_USEC) {
			log_error("giving up writing state: unanswered requests are lost");
			return false;
		}
	}
	pause_msec(t->pause);
	return may_write(j);
}

static void well_again(struct journal *j)
{
	if (j->complained)
		log_info("state can be written again");
	atomic_store(&j->stuck, j->room_at != 0);
	j->complained = 0;
}

static bool write_own(struct journal *j, struct op *op)
{
	struct err_text why = { "" };
	struct tries tries = disk_tries;

	while (write_steps(j->store, op->first, &why)) {
		if (use_reserve(j, &why))
			continue;
		if (!may_try_again(j, &tries, &why))
			return false;
	}
	return true;
}

/* Have what was gathered accepted by the engine; false: it will never be, and nothing after it. */
static bool accept_entry(struct journal *j)
{
	struct err_text why = { "" };
	enum engine_result r;
	struct tries tries = engine_tries;

	while ((r = append_try(j->append, &why))) {
		if (r == ENGINE_LOST) {
			journal_lose(j, "another slurmctld leads now", &why);
			return false;
		}
		if (r != ENGINE_SILENT && r != ENGINE_FULL) {
			journal_lose(j, "the engine refuses what is written", &why);
			return false;
		}
		if (r == ENGINE_FULL)
			append_upkeep(j->append);
		if (!may_try_again(j, &tries, &why)) {
			j->lost = true;         /* what comes next is not in this entry */
			return false;
		}
	}
	return true;
}

/* The engine has it: what fails here is done when the log is read.  A controller whose disk takes
 * nothing lets another lead. */
static void apply_entry(struct journal *j)
{
	struct err_text why = { "" };
	enum copy_result r;
	struct tries tries = disk_tries;

	while ((r = append_apply(j->append, &why)) == COPY_DISK &&
	       (!tries.since || clock_mono_usec() - tries.since < APPLY_USEC ||
		!upkeep_others_have_room(j->ctld->replicate)))
		if (!use_reserve(j, &why) && !may_try_again(j, &tries, &why)) {
			j->lost = true;
			return;
		}
	if (r)
		journal_lose(j, r == COPY_DISK ? "another can lead" : "the file here is of no use any more",
			     &why);
}

static void do_write(struct journal *j, struct op *op)
{
	if (!may_write(j))
		return;
	if (j->append) {
		for (const struct commit *o = op->first; o; o = o->next) {
			for (uint32_t i = 0; i < o->eff.count; i++)
				append_effect(j->append, &o->eff.v[i]);
			append_answer(j->append, o);
		}
		if (!accept_entry(j))
			return;
	} else if (!write_own(j, op)) {
		return;
	}
	well_again(j);
	/* from here on the effects are the main thread's */
	mailbox_post(j->mail, &op->work);
	if (j->append)
		apply_entry(j);
}

/* What several controllers want done now and then.  Each rewrites its own file when it comes to the
 * entry that says so. */
static void shared_upkeep(struct journal *j)
{
	unsigned layout;

	if (!j->append || j->lost)
		return;
	append_upkeep(j->append);
	layout = append_layout(j->append);
	if (!layout)
		return;
	log_info("all controllers read layout %u of rows: the state is rewritten", layout);
	if (accept_entry(j)) {
		well_again(j);
		apply_entry(j);
	}
	atomic_store(&j->step_rows, store_has(j->store, TAB_STEP));
}

/* The disk was full: is it still?  New work is taken again when it is not. */
static void room_look(struct journal *j)
{
	if (!j->room_at || clock_mono_usec() < j->room_at)
		return;
	j->room_at = clock_mono_usec() + ROOM_SEC * INT64_C(1000000);
	if (!store_reserve_back(j->store))
		return;
	j->room_at = 0;
	atomic_store(&j->stuck, false);
	log_info("the disk of StateSaveLocation has room again, new jobs are taken");
}

static bool beat_due(const struct journal *j)
{
	return j->beat_usec && clock_mono_usec() >= j->beat_at;
}

/* Of two times, 0 being none. */
static int64_t sooner(int64_t a, int64_t b)
{
	return !b || (a && a < b) ? a : b;
}

/* When something is to be done though nobody asks for it; 0: never. */
static int64_t next_turn(const struct journal *j)
{
	int64_t at = sooner(j->room_at, j->beat_usec ? j->beat_at : 0);

	return j->append ? sooner(at, append_upkeep_at(j->append)) : at;
}

/* Under the lock: until there is something to write or the lease to be renewed. */
static void wait_for_work(struct journal *j)
{
	int64_t at = next_turn(j);
	struct timespec t = { at / 1000000, at % 1000000 * 1000 };

	if (at)
		pthread_cond_clockwait(&j->wake, &j->lock, CLOCK_MONOTONIC, &t);
	else
		pthread_cond_wait(&j->wake, &j->lock);
}

/* May be NULL when the lease is due. */
static struct op *take_op(struct journal *j, bool *due)
{
	struct op *op;

	pthread_mutex_lock(&j->lock);
	if (!j->first && store_wal_bytes(j->store) > WAL_SOFT) {
		pthread_mutex_unlock(&j->lock);
		store_tidy(j->store);
		pthread_mutex_lock(&j->lock);
	}
	while (!j->first && (!next_turn(j) || clock_mono_usec() < next_turn(j)))
		wait_for_work(j);
	*due = beat_due(j);
	if (*due)
		j->beat_at = clock_mono_usec() + j->beat_usec;
	op = j->first;
	if (op)
		j->first = op->next;
	if (!j->first)
		j->last = &j->first;
	pthread_mutex_unlock(&j->lock);
	return op;
}

static void op_queue(struct journal *j, struct op *op)
{
	pthread_mutex_lock(&j->lock);
	*j->last = op;
	j->last = &op->next;
	pthread_mutex_unlock(&j->lock);
}

/* A piece of the copy, then whatever came meanwhile, then the next piece. */
static void do_copy(struct journal *j, struct op *op)
{
	if (op->path) {
		op->rc = store_copy_begin(j->store, op->path, op->bare, &op->why);
		free(op->path);
		op->path = NULL;
	}
	if (!op->rc && store_copy_step(j->store, &op->rc, &op->why)) {
		op->next = NULL;
		op_queue(j, op);
	} else {
		mailbox_post(j->mail, &op->work);
	}
}

static void do_answered(struct journal *j, struct op *op)
{
	const struct repeat *as = &op->request->asked;
	const struct kept_answer *k = NULL;

	if (!j->append || !append_answered(j->append, as->id, as->after, &k, &op->why))
		op->rc = E_FAIL;
	else if (k)
		answers_copy(&op->answers, k);
	mailbox_post(j->mail, &op->work);
}

static void *journal_main(void *arg)
{
	struct journal *j = arg;

	for (;;) {
		bool due;
		struct op *op = take_op(j, &due);

		if (due)
			journal_beat(j);
		room_look(j);
		shared_upkeep(j);
		if (!op)
			continue;
		switch (op->kind) {
		case OP_WRITE:
			if (!op->first)
				atomic_store(&j->touched, false);
			do_write(j, op);
			if (store_wal_bytes(j->store) > WAL_HARD)
				store_tidy(j->store);
			break;
		case OP_SCRIPT:
			op->script = job_script_read(j->store, op->job_id);
			mailbox_post(j->mail, &op->work);
			break;
		case OP_RECORDS:
			op->records = mem_zalloc(op->record_count * sizeof *op->records);
			op->record_count = store_records(j->store, op->record, op->record_count,
							 op->records);
			mailbox_post(j->mail, &op->work);
			break;
		case OP_COPY:
			do_copy(j, op);
			break;
		case OP_ANSWERED:
			do_answered(j, op);
			break;
		case OP_CLOSE:
			free(op);
			for (op = j->first; op; op = op->next)  /* who waits for a copy hears of it */
				if (op->kind == OP_COPY)
					op->copy_done(op->arg, E_FAIL, "this slurmctld ends: ask again");
			return NULL;
		}
	}
}

/* ---- from the main thread ---------------------------------------------- */

static void answered_back(struct ctld *c, struct op *op)
{
	struct request *r = op->request;

	if (op->rc) {           /* it may have been done: nobody may do it now */
		log_error("whether %s from uid=%u was done before cannot be said: %s",
			  wire_type_name(r->frame.header.type), (unsigned)r->id.uid, op->why.text);
		conn_close(c, r->conn);
		request_free(r);
	} else if (!op->answers.count || !answers_give(c, r, op->answers.v)) {
		op->go_on(c, r);
	}
	answers_fini(&op->answers);
}

static void op_back(struct work *w)
{
	struct op *op = (struct op *)w;

	if (op->kind == OP_WRITE && op->done)
		op->done(op->arg);
	else if (op->kind == OP_WRITE)
		;       /* journal_touch */
	else if (op->kind == OP_SCRIPT)
		op->script_done(op->arg, op->script);
	else if (op->kind == OP_COPY)
		op->copy_done(op->arg, op->rc, op->why.text);
	else if (op->kind == OP_ANSWERED)
		answered_back(op->home->ctld, op);
	else
		op->records_done(op->arg, op->records, op->record_count);
	for (uint32_t i = 0; op->records && i < op->record_count; i++)
		free(op->records[i].bytes);
	free(op->records);
	free(op);
}

static void journal_submit(struct journal *j, struct op *op)
{
	op->work.done = op_back;
	op->home = j;
	op_queue(j, op);
	pthread_cond_signal(&j->wake);
}

void journal_write(struct journal *j, struct commit *first, void (*done)(void *), void *arg)
{
	struct op *op = mem_zalloc(sizeof *op);

	op->kind = OP_WRITE;
	op->first = first;
	op->done = done;
	op->arg = arg;
	journal_submit(j, op);
}

void journal_answered(struct journal *j, struct request *r, void (*go_on)(struct ctld *, struct request *))
{
	struct op *op = mem_zalloc(sizeof *op);

	op->kind = OP_ANSWERED;
	op->request = r;
	op->go_on = go_on;
	journal_submit(j, op);
}

void journal_touch(struct journal *j)
{
	if (j->append && !atomic_exchange(&j->touched, true))
		journal_write(j, NULL, NULL, NULL);
}

void journal_copy(struct journal *j, const char *path, bool bare,
		  void (*done)(void *arg, enum err e, const char *why), void *arg)
{
	struct op *op = mem_zalloc(sizeof *op);

	op->kind = OP_COPY;
	op->path = mem_strdup(path);
	op->bare = bare;
	op->copy_done = done;
	op->arg = arg;
	journal_submit(j, op);
}

void journal_script(struct journal *j, uint32_t job_id,
		    void (*done)(void *arg, struct job_script *s), void *arg)
{
	struct op *op = mem_zalloc(sizeof *op);

	op->kind = OP_SCRIPT;
	op->job_id = job_id;
	op->script_done = done;
	op->arg = arg;
	journal_submit(j, op);
}

void journal_records(struct journal *j, uint64_t first, uint32_t max,
		     void (*done)(void *arg, const struct journal_record *list, uint32_t count),
		     void *arg)
{
	struct op *op = mem_zalloc(sizeof *op);

	op->kind = OP_RECORDS;
	op->record = first;
	op->record_count = max;
	op->records_done = done;
	op->arg = arg;
	journal_submit(j, op);
}

/* Without "replicate" a file that followed a log is a journal of its own again. */
static enum err leave_log(struct store *st, struct err_text *why)
{
	if (copy_mark(st))
		log_info("SlurmctldParameters does not say replicate any more: the state of this host goes "
			 "its own way from here on");
	return copy_leave(st, why);
}

enum err journal_open(struct ctld *c, const char *dir, bool fresh, struct journal **out,
		      struct err_text *why)
{
	struct journal *j = mem_zalloc(sizeof *j);
	enum err e;

	pthread_mutex_init(&j->lock, NULL);
	pthread_cond_init(&j->wake, NULL);
	j->last = &j->first;
	j->mail = c->home;
	j->ctld = c;
	j->lease = c->lease;
	e = store_open(dir, fresh && !c->replicate, &j->store, why);
	if (!e)
		e = c->replicate ? append_new(c->replicate, j->store, &j->append, why) :
		    leave_log(j->store, why);
	if (e) {
		store_close(j->store);
		free(j);
		return e;
	}
	if (!c->replicate && !store_reserve_back(j->store))     /* the disk is full: the reserve is made when it is not */
		j->room_at = clock_mono_usec() + ROOM_SEC * INT64_C(1000000);
	*out = j;
	return E_OK;
}

enum err journal_nodes(struct journal *j, store_node_fn *each, void *arg, struct err_text *why)
{
	return store_nodes(j->store, each, arg, why);
}

enum err journal_load(struct journal *j, struct core *core, bool ignore, struct err_text *why)
{
	enum err e = store_load(j->store, core, ignore, why);
	int rc;

	if (e)
		return e;
	atomic_store(&j->step_rows, store_has(j->store, TAB_STEP));
	rc = thread_start(&j->thread, "ctld-journal", journal_main, j);
	if (rc)
		return err_set(why, E_FAIL, "cannot start a thread: %s", strerror(rc));
	j->running = true;
	return E_OK;
}

bool journal_takes_steps(const struct journal *j)
{
	return !j || atomic_load(&j->step_rows);
}

bool journal_stuck(const struct journal *j)
{
	return j && atomic_load(&j->stuck);
}

void journal_beat_every(struct journal *j, int64_t sec)
{
	if (sec > BEAT_MAX_SEC)
		sec = BEAT_MAX_SEC;
	pthread_mutex_lock(&j->lock);
	j->beat_at = j->beat_usec ? j->beat_at - j->beat_usec : clock_mono_usec();      /* the last beat */
	j->beat_usec = (sec < 1 ? 1 : sec) * INT64_C(1000000);
	j->beat_at += j->beat_usec;
	pthread_mutex_unlock(&j->lock);
	pthread_cond_signal(&j->wake);
}

static void journal_finish(struct journal *j, bool abandon)
{
	struct op *op;

	if (!j)
		return;
	if (j->running) {
		pthread_mutex_lock(&j->lock);
		j->closing = true;
		pthread_mutex_unlock(&j->lock);
		op = mem_zalloc(sizeof *op);
		op->kind = OP_CLOSE;
		journal_submit(j, op);
		pthread_join(j->thread, NULL);
	}
	append_free(j->append);
	if (abandon)
		store_abandon(j->store);
	else
		store_close(j->store);
	pthread_mutex_destroy(&j->lock);
	pthread_cond_destroy(&j->wake);
	free(j);
}

void journal_close(struct journal *j)
{
	journal_finish(j, false);
}

void journal_abandon(struct journal *j)
{
	journal_finish(j, true);
}
