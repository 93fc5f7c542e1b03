/* SPDX-License-Identifier: Apache-2.0
 *
 * The core's steps and what becomes of them.
 *
 * Invariant: effects of a step are carried out only when its records and those
 * of all steps before it are durable.  While the journal writes one batch, the
 * next one gathers (group commit); rows are made when it is handed over, one for all changes
 * of an object. */
#include "slurmctld/journal/commit.h"

#include <stdlib.h>
#include <time.h>

#include "slurmctld/journal/answers.h"
#include "slurmctld/journal/journal.h"
#include "slurmctld/journal/lull.h"
#include "slurmctld/journal/scripts.h"
#include "slurmctld/stats/stats.h"

#define KEEP_FREE 32            /* commits kept for reuse */
#define ARENA_KEEP 65536        /* larger arenas are given back */
#define TICK_MAX_SEC 60
#define STALL_USEC 2000000      /* a journal write that takes longer counts as stalled */
#define WAKE_USEC 2000000       /* a tick that is more than this late is put off by this much */
/* Rows of jobs over thousands of nodes are long.  While each of those nodes reports, they would be
 * made and written again without a pause: after a long batch the next one waits a little, so that
 * rows are no more than so many bytes in a microsecond. */
#define ROWS_SHORT 65536
#define ROWS_PER_USEC 64
#define ROWS_PAUSE_MAX_USEC 50000
/* Thousands of nodes register or report at once, and none of them waits for the answer to another:
 * where so many did within so long, they share a batch for as long.  Anybody else ends that. */
#define CROWD 16
#define CROWD_USEC 20000

struct commit_list {
	struct commit *first, **last;
	bool durable;
	bool hurry;                     /* not only reports of nodes */
};

struct commit_queue {
	struct ctld *ctld;
	struct commit_list gathering, writing;
	bool in_flight;
	int64_t handed_usec;            /* monotonic: to the journal */
	bool flushing;
	struct commit *free_list;
	unsigned free_count;
	struct watch tick, sched, rows;
	int64_t tick_at;                /* monotonic: when the tick is due, or 0 */
	int64_t tick_free_at;           /* monotonic: the end of the delay of a late tick, or 0 */
	int64_t rows_free_at;           /* monotonic: no rows are made before */
	int64_t crowd_since, crowd_until;       /* monotonic: reports are counted; they are many */
	unsigned crowd;
	bool slice_left;
	bool sched_armed;
	int64_t sched_free_at;          /* monotonic: no pass before */
	struct lull lull;
};

static void list_init(struct commit_list *l)
{
	l->first = NULL;
	l->last = &l->first;
	l->durable = l->hurry = false;
}

/* ---- records ----------------------------------------------------------- */

static struct commit *commit_begin(struct commit_queue *s)
{
	struct commit *o = s->free_list;

	if (!o) {
		o = mem_zalloc(sizeof *o);
	} else {
		s->free_list = o->next;
		s->free_count--;
	}
	o->refs = 1;
	o->durable = false;
	o->req = NULL;
	o->next = NULL;
	o->home = s;
	return o;
}

void commit_hold(struct commit *o)
{
	o->refs++;
}

void commit_drop(struct commit *o)
{
	struct commit_queue *s = o->home;

	if (--o->refs)
		return;
	if (o->req)
		request_free(o->req);
	if (s->free_count >= KEEP_FREE || o->eff.mem.cap > ARENA_KEEP || o->eff.mem.next) {
		effects_fini(&o->eff);
		free(o);
		return;
	}
	effects_reset(&o->eff);
	o->next = s->free_list;
	s->free_list = o;
	s->free_count++;
}

static void list_carry_out(struct ctld *c, struct commit_list *l)
{
	struct commit *o = l->first, *next;

	list_init(l);
	for (; o; o = next) {
		next = o->next;
		c->above->carry_out(c, o);
	}
}

/* ---- running ----------------------------------------------------------- */

static bool is_report(const struct commit *o)
{
	uint16_t type = o->req ? o->req->frame.header.type : 0;

	return type == MESSAGE_NODE_REGISTRATION_STATUS || type == MESSAGE_EPILOG_COMPLETE ||
	       type == REQUEST_COMPLETE_PROLOG;
}

static void crowd_count(struct commit_queue *s)
{
	int64_t now = clock_mono_usec();

	if (now - s->crowd_since > CROWD_USEC) {
		s->crowd_since = now;
		s->crowd = 0;
	}
	if (++s->crowd >= CROWD)
		s->crowd_until = now + CROWD_USEC;
}

static void commit_gather(struct commit_queue *s, struct commit *o)
{
	if (is_report(o))
		crowd_count(s);
	else
		s->gathering.hurry = true;
	for (uint32_t i = 0; i < o->eff.count; i++) {
		const struct effect *e = &o->eff.v[i];

		switch (e->kind) {
		case EFF_SCRIPT_PUT:
			scripts_put(s->ctld, e);
			o->durable = true;
			break;
		case EFF_SCRIPT_DEL:
			scripts_del(s->ctld, e->script_id);
			o->durable = true;
			break;
		case EFF_PUT:
		case EFF_DEL:
			o->durable = true;
			break;
		default:
			break;
		}
	}
	o->durable |= s->ctld->replicate && answers_wait(o);
	s->gathering.durable |= o->durable;
	*s->gathering.last = o;
	s->gathering.last = &o->next;
}

static bool is_stalled(const struct commit_queue *s)
{
	return s->in_flight && clock_mono_usec() - s->handed_usec > STALL_USEC;
}

/* A controller that has stood still reads what has come meanwhile before it looks at deadlines: jobs may have ended and
 * nodes booted in time.  Returns how long the tick still waits for that; no tick is put off twice. */
static int64_t tick_hold(struct commit_queue *s)
{
	int64_t now = clock_mono_usec();

	if (!s->tick_free_at && s->tick_at && now - s->tick_at > WAKE_USEC)
		s->tick_free_at = now + WAKE_USEC;
	return s->tick_free_at - now;
}

static void set_tick(struct commit_queue *s)
{
	int64_t least = is_stalled(s) ? 100000 : 1000;  /* the scheduler is always due during a stall */
	int64_t now = clock_wall_usec(), at = core_next_time(s->ctld->core), hold = tick_hold(s), wait;

	if (at > now / 1000000 + TICK_MAX_SEC)
		at = now / 1000000 + TICK_MAX_SEC;
	wait = at * 1000000 - now;
	if (least < hold)
		least = hold;
	if (wait < least)
		wait = least;
	s->tick_at = clock_mono_usec() + wait;
	watch_wait(&s->tick, 0, wait);
}

/* When does the offset change within a year and a bit?  0: it does not. */
static int64_t offset_change(int64_t now, int32_t offset)
{
	int64_t before = now, after = now, middle;

	for (int week = 0; week < 56 && clock_utc_offset(after) == offset; week++) {
		before = after;
		after += 7 * 86400;
	}
	if (clock_utc_offset(after) == offset)
		return 0;
	while (after - before > 1) {
		middle = before + (after - before) / 2;
		if (clock_utc_offset(middle) == offset)
			before = middle;
		else
			after = middle;
	}
	return after;
}

/* Offsets change at full quarters of an hour only. */
static void local_time(struct core_event *ev)
{
	static int64_t quarter = -1, day = -1, change;
	static int32_t offset, after;

	if (ev->now / 900 != quarter) {
		int32_t was = offset;

		offset = clock_utc_offset(ev->now);
		quarter = ev->now / 900;
		if (was != offset || ev->now / 86400 != day) {
			change = offset_change(ev->now, offset);
			after = change ? clock_utc_offset(change) : 0;
			day = ev->now / 86400;
		}
	}
	ev->utc_offset = offset;
	ev->utc_change_at = change;
	ev->utc_after = after;
	ev->utc_offset_at = clock_utc_offset;
}

void commit_run(struct ctld *c, struct core_event *ev, struct request *req)
{
	struct commit_queue *s = c->commits;
	struct commit *o = commit_begin(s);

	ev->now_usec = clock_wall_usec();
	ev->now = ev->now_usec / 1000000;
	local_time(ev);
	o->req = req;
	core_step(c->core, ev, &o->eff);
	if (req && lull_is_order(req->frame.header.type, req->body) && answers_grant(o))
		lull_put_off(&s->lull, clock_mono_usec());
	if (!o->eff.count && !req)
		commit_drop(o);
	else
		commit_gather(s, o);
}

void commit_answer(struct ctld *c, struct request *req, struct effects *eff)
{
	struct commit *o = commit_begin(c->commits);

	effects_fini(&o->eff);
	o->eff = *eff;
	o->req = req;
	memset(eff, 0, sizeof *eff);
	commit_gather(c->commits, o);
}

void commit_take(struct ctld *c, struct effects *eff)
{
	commit_answer(c, NULL, eff);
}

/* A pass may use a third of the time when it is long: requests come first. */
static void sched_pass(struct commit_queue *s, bool slice)
{
	struct ctld *c = s->ctld;
	struct core_event ev = { .kind = slice ? EV_SCHED_SLICE : EV_SCHED };
	int64_t start = clock_mono_usec(), took;

	commit_run(c, &ev, NULL);
	took = clock_mono_usec() - start;
	stats_cycle(c->stats, c->core, took, slice);
	s->sched_free_at = clock_mono_usec() + (took > 2000 ? 2 * took : 0);
	s->slice_left = c->core->stats.bf_active;
}

static void sched_when_free(struct commit_queue *s)
{
	int64_t wait;

	/* A job that started now would use up its time limit and its credential waiting for the disk. */
	if (is_stalled(s))
		return;
	for (int round = 0; round < 4; round++) {
		bool fresh = core_wants_sched(s->ctld->core);

		if (s->ctld->ending || (!fresh && !s->slice_left))
			return;
		wait = (s->sched_free_at > s->lull.until ? s->sched_free_at : s->lull.until) - clock_mono_usec();
		if (wait > 0 || round == 3) {
			if (!s->sched_armed)
				watch_wait(&s->sched, 0, wait > 0 ? wait : 1);
			s->sched_armed = true;
			return;
		}
		sched_pass(s, !fresh);
	}
}

static void on_durable(void *arg);

static bool are_rows_due(const struct commit_queue *s)
{
	return s->ctld->active && core_is_unsaved(s->ctld->core);
}

static bool is_work_left(const struct commit_queue *s)
{
	return s->gathering.first || are_rows_due(s);
}

static void rows_gather(struct commit_queue *s)
{
	int64_t bytes = 0, pause;
	struct commit *o;

	if (!are_rows_due(s))
		return;
	o = commit_begin(s);
	s->ctld->core->no_step_rows = !journal_takes_steps(s->ctld->journal);
	core_save(s->ctld->core, &o->eff);
	for (uint32_t i = 0; i < o->eff.count; i++)
		bytes += (int64_t)o->eff.v[i].image_len;
	pause = bytes > ROWS_SHORT ? bytes / ROWS_PER_USEC : 0;
	s->rows_free_at = clock_mono_usec() +
		(pause < ROWS_PAUSE_MAX_USEC ? pause : ROWS_PAUSE_MAX_USEC);
	commit_gather(s, o);
}

/* All that was gathered waits, for it has to be on disk in the order of events. */
static bool rows_pause(struct commit_queue *s)
{
	int64_t now = clock_mono_usec(), until = s->rows_free_at, wait;

	if (!s->gathering.hurry && now < s->crowd_until && until < s->handed_usec + CROWD_USEC)
		until = s->handed_usec + CROWD_USEC;
	wait = s->ctld->ending || !are_rows_due(s) ? 0 : until - now;
	if (wait > 0)
		watch_wait(&s->rows, 0, wait);
	return wait > 0;
}

static void hand_over(struct commit_queue *s)
{
	struct ctld *c = s->ctld;

	if (s->in_flight || !is_work_left(s) || rows_pause(s))
		return;
	rows_gather(s);
	s->writing = s->gathering;
	if (s->writing.last == &s->gathering.first)
		s->writing.last = &s->writing.first;
	list_init(&s->gathering);
	if (s->writing.durable && c->journal) {
		s->in_flight = true;
		s->handed_usec = clock_mono_usec();
		journal_write(c->journal, s->writing.first, on_durable, s);
		return;
	}
	list_carry_out(c, &s->writing);
}

static void on_durable(void *arg)
{
	struct commit_queue *s = arg;

	s->in_flight = false;
	stats_commit(s->ctld->stats, clock_mono_usec() - s->handed_usec);
	list_carry_out(s->ctld, &s->writing);
}

void commit_flush(struct ctld *c)
{
	struct commit_queue *s = c->commits;

	if (s->flushing)
		return;
	s->flushing = true;
	sched_when_free(s);
	for (int round = 0; round < 8 && !s->in_flight && is_work_left(s); round++)
		hand_over(s);
	set_tick(s);
	s->flushing = false;
}

static void on_tick(void *arg, short what)
{
	struct commit_queue *s = arg;
	struct core_event ev = { .kind = EV_TICK };

	(void)what;
	if (tick_hold(s) <= 0) {
		s->tick_at = s->tick_free_at = 0;
		commit_run(s->ctld, &ev, NULL);
	}
	commit_flush(s->ctld);
}

static void on_sched(void *arg, short what)
{
	struct commit_queue *s = arg;

	(void)what;
	s->sched_armed = false;
	commit_flush(s->ctld);
}

static void on_rows(void *arg, short what)
{
	struct commit_queue *s = arg;

	(void)what;
	commit_flush(s->ctld);
}

bool commit_idle(const struct ctld *c)
{
	return !c->commits->in_flight && !is_work_left(c->commits);
}

struct commit_queue *commit_new(struct ctld *c)
{
	struct commit_queue *s = mem_zalloc(sizeof *s);

	s->ctld = c;
	list_init(&s->gathering);
	list_init(&s->writing);
	watch_init(&s->tick, c->loop, -1, on_tick, s);
	watch_init(&s->sched, c->loop, -1, on_sched, s);
	watch_init(&s->rows, c->loop, -1, on_rows, s);
	return s;
}

void commit_free(struct commit_queue *s)
{
	struct commit *o;

	if (!s)
		return;
	watch_stop(&s->tick);
	watch_stop(&s->sched);
	watch_stop(&s->rows);
	while ((o = s->gathering.first)) {
		s->gathering.first = o->next;
		if (o->req)
			request_free(o->req);
		effects_fini(&o->eff);
		free(o);
	}
	while ((o = s->free_list)) {
		s->free_list = o->next;
		effects_fini(&o->eff);
		free(o);
	}
	free(s);
}
