/* SPDX-License-Identifier: Apache-2.0
 *
 * See outbox.h. */
#include "slurmctld/dbd/outbox.h"

#include <pthread.h>
#include <stdlib.h>

#include "slurmctld/journal/commit.h"
#include "slurmctld/journal/journal.h"
#include "wire/base/log.h"

#define HELD_MAX 2000                   /* records in memory */
#define READ_MAX 500                    /* read from the journal at once */
#define PROMPT_MAX 300                  /* on their way: an answer may wait for so many */
#define PATIENCE_USEC 3000000           /* for the service, before a client is answered */
#define SWEEP_AFTER 500                 /* acknowledged rows are deleted together */
#define SWEEP_USEC 1000000

struct outbox {
	struct ctld *ctld;
	void (*ready)(void *arg);
	void *arg;
	pthread_mutex_t lock;
	/* under lock: */
	struct outbox_record *first, **last;
	uint32_t count;
	/* main thread: */
	bool behind, reading;           /* the journal has more, from next */
	bool connected;
	bool slow;                      /* an answer waited in vain: none does until it has all */
	uint64_t next, put, acknowledged, swept;
	struct commit *waiting, **waiting_last;
	struct watch late, sweep;
	bool sweep_armed;
};

struct notice {                         /* from the service's thread to the main thread */
	struct work work;               /* first member */
	struct outbox *box;
	uint64_t number;
	bool at_once, connection, up;
};

static uint32_t outbox_count(struct outbox *b)
{
	uint32_t n;

	pthread_mutex_lock(&b->lock);
	n = b->count;
	pthread_mutex_unlock(&b->lock);
	return n;
}

/* ---- answers that wait ------------------------------------------------- */

static void answer_due(struct outbox *b, bool all)
{
	int64_t now = clock_mono_usec();

	while (b->waiting && (all || b->waiting->record <= b->acknowledged ||
			      b->waiting->answer_by <= now)) {
		struct commit *o = b->waiting;

		b->slow |= !all && o->record > b->acknowledged;
		b->waiting = o->next;
		if (!b->waiting)
			b->waiting_last = &b->waiting;
		b->ctld->above->answer(b->ctld, o);
	}
	if (b->waiting)
		watch_wait(&b->late, 0, b->waiting->answer_by > now ?
			   b->waiting->answer_by - now : 1);
}

static void on_late(void *arg, short what)
{
	(void)what;
	answer_due(arg, false);
}

uint32_t outbox_backlog(const struct outbox *b)
{
	return (uint32_t)(b->ctld->core->record_next - 1 - b->acknowledged);
}

bool outbox_is_prompt(const struct outbox *b)
{
	return b->connected && !b->behind && !b->slow && b->put - b->acknowledged < PROMPT_MAX;
}

void outbox_await(struct outbox *b, uint64_t number, struct commit *o)
{
	o->record = number;
	o->answer_by = clock_mono_usec() + PATIENCE_USEC;
	o->next = NULL;
	*b->waiting_last = o;
	b->waiting_last = &o->next;
	if (b->waiting == o)
		watch_wait(&b->late, 0, PATIENCE_USEC);
}

/* ---- rows that are not needed any more --------------------------------- */

/* Not each by itself: deleting costs a write.  Most records change nothing in the service's database when
 * they are sent again after a restart; the others are deleted at once. */
static void sweep(struct outbox *b)
{
	struct core_event ev = { .kind = EV_RECORDED, .record = b->acknowledged };

	if (b->acknowledged <= b->swept || !b->ctld->active)
		return;
	b->swept = b->acknowledged;
	commit_run(b->ctld, &ev, NULL);
}

static void on_sweep(void *arg, short what)
{
	struct outbox *b = arg;

	(void)what;
	b->sweep_armed = false;
	sweep(b);
	if (b->ctld->active && !b->ctld->lost)
		commit_flush(b->ctld);
}

/* ---- in ---------------------------------------------------------------- */

static void outbox_append(struct outbox *b, uint64_t number, const uint8_t *bytes, size_t len)
{
	struct outbox_record *r = mem_zalloc(sizeof *r);

	r->number = number;
	r->bytes = memcpy(mem_alloc(len + 1), bytes, len);
	r->len = len;
	if (number)                     /* 0: it is in no journal */
		b->put = number;
	pthread_mutex_lock(&b->lock);
	*b->last = r;
	b->last = &r->next;
	b->count++;
	pthread_mutex_unlock(&b->lock);
}

static void read_more(struct outbox *b);

static void on_read(void *arg, const struct journal_record *list, uint32_t count)
{
	struct outbox *b = arg;

	b->reading = false;
	for (uint32_t i = 0; i < count; i++)
		outbox_append(b, list[i].number, list[i].bytes, list[i].len);
	/* Rows written after this reading are reported after it: they come by themselves. */
	b->behind = count == READ_MAX;
	if (count)
		b->next = list[count - 1].number + 1;
	if (count)
		b->ready(b->arg);
	read_more(b);
}

static void read_more(struct outbox *b)
{
	if (!b->behind || b->reading || outbox_count(b) > HELD_MAX - READ_MAX || !b->ctld->journal ||
	    b->ctld->ending)
		return;
	b->reading = true;
	journal_records(b->ctld->journal, b->next, READ_MAX, on_read, b);
}

void outbox_put(struct outbox *b, uint64_t number, const uint8_t *bytes, size_t len)
{
	if (!b->behind && number && outbox_count(b) >= HELD_MAX) {
		b->behind = true;
		b->next = number;
		log_info("slurmdbd has not taken %u records: those that follow wait on disk",
			 HELD_MAX);
	}
	if (b->behind && number)
		return;
	outbox_append(b, number, bytes, len);
	b->ready(b->arg);
}

/* ---- out --------------------------------------------------------------- */

struct outbox_record *outbox_take(struct outbox *b, uint32_t max)
{
	struct outbox_record *first, **end;

	pthread_mutex_lock(&b->lock);
	first = b->first;
	end = &b->first;
	for (uint32_t i = 0; i < max && *end; i++, b->count--)
		end = &(*end)->next;
	b->first = *end;
	if (!b->first)
		b->last = &b->first;
	pthread_mutex_unlock(&b->lock);
	if (first)
		*end = NULL;
	return first;
}

void outbox_record_free(struct outbox_record *r)
{
	free(r->bytes);
	free(r);
}

static void notice_done(struct work *w)
{
	struct notice *n = (struct notice *)w;
	struct outbox *b = n->box;

	if (n->connection) {
		b->connected = n->up;
		if (!n->up)
			answer_due(b, true);
	} else if (n->number > b->acknowledged) {
		b->acknowledged = n->number;
		b->slow &= b->acknowledged < b->put;
		answer_due(b, false);
		if (n->at_once || b->acknowledged - b->swept >= SWEEP_AFTER)
			sweep(b);
		if (!b->sweep_armed)
			watch_wait(&b->sweep, 0, SWEEP_USEC);
		b->sweep_armed = true;
	}
	read_more(b);
	free(n);
}

static void notice_post(struct outbox *b, struct notice what)
{
	struct notice *n = mem_alloc(sizeof *n);

	*n = what;
	n->work.done = notice_done;
	n->box = b;
	mailbox_post(b->ctld->home, &n->work);
}

void outbox_acknowledge(struct outbox *b, uint64_t number, bool at_once)
{
	notice_post(b, (struct notice){ .number = number, .at_once = at_once });
}

void outbox_connected(struct outbox *b, bool yes)
{
	notice_post(b, (struct notice){ .connection = true, .up = yes });
}

/* ---- life -------------------------------------------------------------- */

struct outbox *outbox_new(struct ctld *c, void (*ready)(void *arg), void *arg)
{
	struct outbox *b = mem_zalloc(sizeof *b);

	b->ctld = c;
	b->ready = ready;
	b->arg = arg;
	b->last = &b->first;
	b->waiting_last = &b->waiting;
	pthread_mutex_init(&b->lock, NULL);
	watch_init(&b->late, c->loop, -1, on_late, b);
	watch_init(&b->sweep, c->loop, -1, on_sweep, b);
	/* what an earlier life of ours left */
	b->behind = true;
	b->next = c->core->record_first;
	b->acknowledged = b->swept = b->put = c->core->record_first - 1;
	read_more(b);
	return b;
}

void outbox_free(struct outbox *b)
{
	if (!b)
		return;
	answer_due(b, true);
	watch_stop(&b->late);
	watch_stop(&b->sweep);
	while (b->first) {
		struct outbox_record *r = b->first;

		b->first = r->next;
		outbox_record_free(r);
	}
	pthread_mutex_destroy(&b->lock);
	free(b);
}
