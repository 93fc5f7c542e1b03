/* SPDX-License-Identifier: Apache-2.0
 *
 * See sender.h.  The thread walks through the spool in order.  It stays at a document while the server is away, and
 * passes one that the server refuses: that one is offered again later, for the administrator may mend an index. */
#include "slurmctld/jobcomp/sender.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "conf/suboptions.h"
#include "daemon/clock.h"
#include "daemon/pool.h"
#include "wire/base/log.h"

#define AT_ONCE 256
#define SECOND INT64_C(1000000)
#define PAUSE_MAX (30 * SECOND)
#define REFUSED_PAUSE (600 * SECOND)
#define FLUSH_MAX_MS 3000
#define JOIN_SEC 2              /* after the flush */
#define NEVER INT64_MAX

/* Times are microseconds of the monotonic clock. */
struct sender {
	struct spool *spool;
	pthread_t thread;
	_Atomic int64_t cancel_at;      /* NEVER unless there is a next_conf, or the thread is to end */
	int64_t flush_usec;             /* main thread */
	pthread_mutex_t lock;
	pthread_cond_t changed;
	/* under the lock: */
	struct conf *next_conf;
	bool fresh, ending;             /* fresh: documents were added */
};

/* The thread's work under one configuration. */
struct walk {
	struct sender *sender;
	struct conf *conf;
	const struct server_kind *kind;
	void *server;                   /* NULL: not open */
	int64_t after;                  /* up to this number all were taken or refused */
	int64_t again_at;               /* when those that were refused are next offered */
	int64_t pause;                  /* after a failure; 0: all is well */
	struct err_text told;           /* the failure that was logged last */
};

const struct server_kind *sender_kind(const struct conf *conf)
{
	if (streq(conf->jobcomptype, server_elasticsearch.name))
		return &server_elasticsearch;
	if (streq(conf->jobcomptype, server_mysql.name))
		return &server_mysql;
	return streq(conf->jobcomptype, server_kafka.name) ? &server_kafka : NULL;
}

static bool is_cancelled(void *arg)
{
	const struct sender *s = arg;

	return clock_mono_usec() >= s->cancel_at;
}

/* False: one of them is still to be sent. */
static bool outcomes_take(struct walk *w, const struct spooled *v, unsigned count, const struct err_text *why)
{
	unsigned refused = 0, i;
	uint32_t job_id = 0;

	for (i = 0; i < count && v[i].outcome != SPOOLED_UNSENT; i++) {
		w->after = v[i].number;
		if (v[i].outcome == SPOOLED_REFUSED) {
			refused++;
			job_id = v[i].job_id;
		}
	}
	if (refused)
		log_error("%s: refused, and kept for later: JobId=%u and %u more: %s", w->kind->name, job_id, refused - 1, why->text);
	if (refused && w->again_at == NEVER)
		w->again_at = clock_mono_usec() + REFUSED_PAUSE;
	return i == count;
}

static enum err walk_on(struct walk *w, struct err_text *why)
{
	struct sender *s = w->sender;
	struct spooled v[AT_ONCE];
	enum err e = E_OK;

	if (!w->server && !(w->server = w->kind->open(w->conf, is_cancelled, s, why)))
		return E_FAIL;
	while (!e && !is_cancelled(s)) {
		unsigned count = AT_ONCE;

		e = spool_read(s->spool, w->after, v, &count, why);
		if (e || !count)
			break;
		w->kind->send(w->server, v, count, why);
		e = outcomes_take(w, v, count, why) ? E_OK : E_FAIL;
		if (spool_forget(s->spool, v, count, why))
			e = E_FAIL;
		while (count)
			free(v[--count].text);
	}
	return e;
}

static void server_close(struct walk *w)
{
	if (w->server)
		w->kind->close(w->server);
	w->server = NULL;
}

static void walk_try(struct walk *w)
{
	struct err_text why = { "" };

	if (clock_mono_usec() >= w->again_at) {
		w->after = 0;
		w->again_at = NEVER;
	}
	if (walk_on(w, &why) == E_OK) {
		if (w->pause)
			log_info("%s: records are sent again", w->kind->name);
		w->pause = 0;
		return;
	}
	if (!is_cancelled(w->sender) && (!w->pause || !streq(why.text, w->told.text)))
		log_error("%s: records wait in StateSaveLocation: %s", w->kind->name, why.text);
	w->told = why;
	w->pause = !w->pause ? SECOND : 2 * w->pause < PAUSE_MAX ? 2 * w->pause : PAUSE_MAX;
	server_close(w);                /* a producer does not recover from every error */
}

/* Returns when there is something to try.  False: the walk is over. */
static bool walk_wait(const struct walk *w)
{
	struct sender *s = w->sender;
	int64_t now = clock_mono_usec(), until = w->pause ? now + w->pause : w->again_at;
	const struct timespec at = { (time_t)(until / SECOND), (long)(until % SECOND * 1000) };
	bool goes_on;

	pthread_mutex_lock(&s->lock);
	for (int rc = 0; !rc && s->cancel_at == NEVER && (w->pause || !s->fresh);)
		rc = until == NEVER ? pthread_cond_wait(&s->changed, &s->lock) :
			pthread_cond_clockwait(&s->changed, &s->lock, CLOCK_MONOTONIC, &at);
	goes_on = s->cancel_at == NEVER || (s->ending && s->fresh && !w->pause);
	s->fresh = false;
	pthread_mutex_unlock(&s->lock);
	return goes_on;
}

/* NULL: the thread is to end. */
static struct conf *conf_next(struct sender *s)
{
	struct conf *conf = NULL;

	pthread_mutex_lock(&s->lock);
	if (!s->ending) {
		conf = s->next_conf;
		s->next_conf = NULL;
		s->cancel_at = NEVER;
	}
	pthread_mutex_unlock(&s->lock);
	return conf;
}

static void *sender_main(void *arg)
{
	for (struct conf *conf; (conf = conf_next(arg)); conf_unref(conf)) {
		struct walk w = { .sender = arg, .conf = conf, .kind = sender_kind(conf), .again_at = NEVER };

		do {
			if (w.kind)
				walk_try(&w);
		} while (walk_wait(&w));
		server_close(&w);
	}
	return NULL;
}

/* conf NULL: no other follows.  What is under way gets flush_timeout: if it is cut off, it may arrive twice. */
static void walk_end(struct sender *s, struct conf *conf)
{
	pthread_mutex_lock(&s->lock);
	conf_unref(s->next_conf);
	s->next_conf = conf ? conf_ref(conf) : NULL;
	s->ending = !conf;
	if (s->cancel_at == NEVER)
		s->cancel_at = clock_mono_usec() + s->flush_usec;
	pthread_cond_signal(&s->changed);
	pthread_mutex_unlock(&s->lock);
}

void sender_follow(struct sender *s, struct conf *conf)
{
	int64_t ms = conf_sub_number(conf, CONF_SUB(jobcompparams, flush_timeout));

	s->flush_usec = (ms < 0 || ms > FLUSH_MAX_MS ? FLUSH_MAX_MS : ms) * 1000;
	walk_end(s, conf);
}

struct sender *sender_new(struct conf *conf)
{
	struct sender *s = mem_zalloc(sizeof *s);
	int e;

	s->spool = spool_new(conf->statesavelocation);
	pthread_mutex_init(&s->lock, NULL);
	pthread_cond_init(&s->changed, NULL);
	sender_follow(s, conf);
	e = thread_start(&s->thread, "ctld-jobsend", sender_main, s);
	if (e)
		log_fatal("no thread for %s: %s", conf->jobcomptype, strerror(e));
	return s;
}

enum err sender_add(struct sender *s, const struct spooled *v, unsigned count, struct err_text *why)
{
	enum err e = spool_add(s->spool, v, count, why);

	pthread_mutex_lock(&s->lock);
	s->fresh = true;
	pthread_cond_signal(&s->changed);
	pthread_mutex_unlock(&s->lock);
	return e;
}

bool sender_stop(struct sender *s)
{
	const struct timespec until = { (time_t)((clock_mono_usec() + s->flush_usec) / SECOND + 1 + JOIN_SEC), 0 };

	walk_end(s, NULL);
	if (!pthread_clockjoin_np(s->thread, NULL, CLOCK_MONOTONIC, &until))
		return true;
	pthread_detach(s->thread);
	return false;
}

void sender_free(struct sender *s)
{
	spool_free(s->spool);
	pthread_cond_destroy(&s->changed);
	pthread_mutex_destroy(&s->lock);
	free(s);
}
