/* SPDX-License-Identifier: Apache-2.0
 *
 * See beats.h.
 *
 * Who cannot hear the leader asks through the engine (engine_doubt); the answer is an entry.  A leader
 * whose own member of the engine is silent says nothing any more, so that another can take its place,
 * and looks around whether one did.
 *
 * The leader also looks after the engine: which members are away, and that none of its own machine leads
 * the others. */
#include "slurmctld/standby/beats.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "slurmctld/journal/journal.h"
#include "wire/base/log.h"
#include "wire/proto/misc.h"

#define BEAT_BYTES 24
#define BEAT_WORD 0x534c4254u           /* "SLBT" */
#define LOOK_MSEC 1000                  /* between questions whether another leads */
#define ENGINE_MSEC 500
#define CARE_SEC 10                     /* between looks at the engine's members */
#define CARE_MSEC 300
#define ASIDE_SEC 60                    /* between requests that another of them shall lead */
#define SETTLE_SEC 15                   /* before the first: one that just died counts as heard for 5 s */
#define TOUCH_SEC 10                    /* between looks whether the engine still takes entries */

struct beats {
	struct ctld *ctld;
	struct conf *conf;              /* one reference */
	struct replicate *r;
	void (*lost)(void *arg);
	void *arg;
	pthread_t thread, care;
	pthread_mutex_t lock;
	pthread_cond_t wake;
	/* under lock: */
	int *fd;
	uint32_t count, room;
	struct journal *journal;
	bool ending;
	uint32_t last_flags;
	int64_t touch_at;               /* monotonic */
	/* of the thread that cares: */
	int64_t care_at, aside_at;      /* monotonic */
	uint32_t away;                  /* members of the engine, as the log was told */
};

/* ---- a beat -------------------------------------------------------------------- */

static void put(uint8_t *p, uint64_t v, int n)
{
	while (n--) {
		p[n] = (uint8_t)v;
		v >>= 8;
	}
}

static uint64_t get(const uint8_t *p, int n)
{
	uint64_t v = 0;

	for (int i = 0; i < n; i++)
		v = v << 8 | p[i];
	return v;
}

static bool beat_send(int fd, const struct beat *b)
{
	uint8_t bytes[BEAT_BYTES];

	put(bytes, BEAT_WORD, 4);
	put(bytes + 4, b->flags, 4);
	put(bytes + 8, b->term, 8);
	put(bytes + 16, b->last, 8);
	return send(fd, bytes, sizeof bytes, MSG_DONTWAIT | MSG_NOSIGNAL) == sizeof bytes;
}

enum beat_result beats_hear(int fd, struct beat *out, int msec)
{
	struct pollfd p = { .fd = fd, .events = POLLIN };
	uint8_t bytes[BEAT_BYTES];
	size_t have = 0;

	while (have < sizeof bytes) {
		ssize_t n;

		if (poll(&p, 1, msec) <= 0)
			return BEAT_SILENCE;
		n = recv(fd, bytes + have, sizeof bytes - have, MSG_DONTWAIT);
		if (n < 0 && (errno == EAGAIN || errno == EINTR))
			continue;
		if (n <= 0)
			return BEAT_GONE;
		have += (size_t)n;
	}
	if (get(bytes, 4) != BEAT_WORD)
		return BEAT_GONE;
	*out = (struct beat){ (uint32_t)get(bytes + 4, 4), get(bytes + 8, 8), get(bytes + 16, 8) };
	return BEAT_HEARD;
}

int beats_ask(struct ctld *c, const struct conf *conf, uint32_t index, int msec, bool *refused,
	      struct err_text *why)
{
	const struct follow_msg m = { .index = (uint16_t)c->index };
	struct wire_addr addr;
	int fd = -1, probe;
	enum err e = rpc_resolve(conf->control_addrs[index], conf->slurmctldport, &addr);

	*refused = false;
	if (e) {
		err_set(why, e, "%s: %s", conf->control_addrs[index], err_str(e));
		return -1;
	}
	probe = rpc_connect(&addr, msec);
	if (probe < 0) {
		*refused = errno == ECONNREFUSED;
		err_set(why, E_FAIL, "%s: %s", conf->control_hosts[index], strerror(errno));
		return -1;
	}
	close(probe);
	e = rpc_open(c->auth, &addr, wire_version_guess(0), c->slurm_uid, REQUEST_FOLLOW, &m, msec, &fd,
		     why);
	return e ? -1 : fd;
}

/* ---- the leader's threads --------------------------------------------------------- */

static void drop(struct beats *b, uint32_t i)
{
	close(b->fd[i]);
	b->fd[i] = b->fd[--b->count];
}

/* Under the lock.  A follower that reads nothing any more is dropped, and comes back. */
static void say_all(struct beats *b, uint32_t flags)
{
	const struct beat now = { flags, b->r->term.count, atomic_load(&b->r->last) };

	for (uint32_t i = b->count; i-- > 0;)
		if (!beat_send(b->fd[i], &now))
			drop(b, i);
}

/* Somebody alive does not hear us: he sees an entry instead. */
static void answer_doubts(struct beats *b, struct engine *e, char last[300])
{
	struct err_text why;
	char heard[300];

	if (engine_doubts(e, heard, ENGINE_MSEC, &why) || streq(heard, last))
		return;
	log_debug("another controller does not hear us: %s", heard);
	memcpy(last, heard, sizeof heard);
	pthread_mutex_lock(&b->lock);
	if (b->journal)
		journal_touch(b->journal);
	pthread_mutex_unlock(&b->lock);
}

/* Under the lock.  An engine without a majority is found before somebody wants something. */
static void look_after_engine(struct beats *b)
{
	int64_t now = clock_mono_usec();

	if (!b->journal || now < b->touch_at)
		return;
	b->touch_at = now + TOUCH_SEC * INT64_C(1000000);
	journal_touch(b->journal);
}

static void tell_away(struct beats *b, const struct engine_status *s)
{
	if (s->away > b->away)
		log_error("%u of %u members of the engine are away: %s; writing stops when %u are", s->away,
			  s->members, s->machines, (s->members + 1) / 2);
	else if (s->away < b->away)
		log_info("%u of %u members of the engine are away: %s", s->away, s->members, s->machines);
	b->away = s->away;
}

/* Not under the lock: the engine may take its time. */
static void care_for_engine(struct beats *b, struct engine *e)
{
	int64_t now = clock_mono_usec();
	struct engine_status s = { 0 };
	struct err_text why;

	if (now < b->care_at)
		return;
	b->care_at = now + CARE_SEC * INT64_C(1000000);
	if (!engine_status(e, &s, CARE_MSEC, &why)) {
		atomic_store(&b->r->seen->engine_members, s.members);
		atomic_store(&b->r->seen->engine_away, s.away);
		tell_away(b, &s);
	}
	if (now < b->aside_at)
		return;
	b->aside_at = now + ASIDE_SEC * INT64_C(1000000);
	if (engine_step_aside(e, b->r->hosts, b->r->host_count, CARE_MSEC, &why))
		log_debug("another member of the engine shall lead: %s", why.text);
}

/* Does a controller lead after us? */
static bool is_replaced(struct beats *b)
{
	bool yes = false, refused;

	for (uint32_t i = 0; i < b->conf->control_count && !yes; i++) {
		struct err_text why;
		struct beat beat;
		int fd = i == b->ctld->index ? -1 :
			 beats_ask(b->ctld, b->conf, i, LOOK_MSEC, &refused, &why);

		if (fd < 0)
			continue;
		yes = beats_hear(fd, &beat, LOOK_MSEC) == BEAT_HEARD && beat.term > b->r->term.count;
		if (yes)
			log_error("slurmctld on %s leads now: giving up control without writing",
				  b->conf->control_hosts[i]);
		close(fd);
	}
	return yes;
}

static int64_t silence_msec(const struct beats *b)
{
	return fence_silence(&b->r->fence, fence_now()) / 1000;
}

/* Until it is time for the next beat; false: it is the end. */
static bool wait_beat(struct beats *b)
{
	struct timespec t = clock_in(BEAT_MSEC);

	if (!b->ending)
		pthread_cond_clockwait(&b->wake, &b->lock, CLOCK_MONOTONIC, &t);
	return !b->ending;
}

/* Waits for nobody but the lock, which is never held for long: a slow engine must not look like a dead
 * leader. */
static void *beats_main(void *arg)
{
	struct beats *b = arg;

	pthread_mutex_lock(&b->lock);
	while (wait_beat(b)) {
		fence_pulse(&b->r->fence, fence_now());
		if (silence_msec(b) < b->r->silence_msec / 2)
			say_all(b, 0);
		look_after_engine(b);
	}
	if (b->last_flags)
		say_all(b, b->last_flags);
	while (b->count)
		drop(b, 0);
	pthread_mutex_unlock(&b->lock);
	return NULL;
}

/* All that asks the engine and other controllers. */
static void *care_main(void *arg)
{
	struct beats *b = arg;
	struct engine *e = NULL;
	struct err_text why;
	char doubt[300] = "";
	bool lost = false, said = false;
	uint32_t others = b->conf->control_count - 1;

	if (!engine_open(b->r->socket, b->r->cluster, &e, &why) && others)
		(void)engine_doubts(e, doubt, ENGINE_MSEC, &why);
	pthread_mutex_lock(&b->lock);
	while (wait_beat(b)) {
		int64_t silence = silence_msec(b);
		bool alone = b->count < others, ready = b->journal;

		pthread_mutex_unlock(&b->lock);
		if (ready && !said && e)
			said = !engine_serve(e, b->r->term.count, ENGINE_MSEC, &why);
		if (alone && e && silence < b->r->silence_msec / 2)
			answer_doubts(b, e, doubt);
		if (said && silence < b->r->silence_msec / 2)
			care_for_engine(b, e);
		if (!lost && others && silence > LOOK_MSEC && is_replaced(b)) {
			lost = true;
			b->lost(b->arg);
		}
		pthread_mutex_lock(&b->lock);
	}
	pthread_mutex_unlock(&b->lock);
	engine_close(e);
	return NULL;
}

/* ---- from the main thread ---------------------------------------------------------- */

void beats_add(struct beats *b, int fd)
{
	pthread_mutex_lock(&b->lock);
	if (b->count == b->room) {
		b->room = b->room * 2 + 8;
		b->fd = mem_realloc(b->fd, b->room * sizeof *b->fd);
	}
	b->fd[b->count++] = fd;
	say_all(b, 0);
	pthread_mutex_unlock(&b->lock);
}

void beats_journal(struct beats *b, struct journal *j)
{
	pthread_mutex_lock(&b->lock);
	b->journal = j;
	pthread_mutex_unlock(&b->lock);
}

struct beats *beats_start(struct ctld *c, struct replicate *r, void (*lost)(void *arg), void *arg)
{
	struct beats *b = mem_zalloc(sizeof *b);
	int rc;

	b->ctld = c;
	b->conf = conf_ref(c->conf);
	b->r = r;
	b->lost = lost;
	b->arg = arg;
	b->aside_at = clock_mono_usec() + SETTLE_SEC * INT64_C(1000000);
	pthread_mutex_init(&b->lock, NULL);
	pthread_cond_init(&b->wake, NULL);
	rc = thread_start(&b->thread, "ctld-beats", beats_main, b);
	if (!rc)
		rc = thread_start(&b->care, "ctld-peers", care_main, b);
	if (rc)
		log_fatal("cannot start a thread: %s", strerror(rc));
	return b;
}

void beats_stop(struct beats *b, uint32_t flags)
{
	if (!b)
		return;
	pthread_mutex_lock(&b->lock);
	b->ending = true;
	b->last_flags = flags;
	pthread_cond_broadcast(&b->wake);
	pthread_mutex_unlock(&b->lock);
	pthread_join(b->thread, NULL);
	pthread_join(b->care, NULL);
	pthread_mutex_destroy(&b->lock);
	pthread_cond_destroy(&b->wake);
	conf_unref(b->conf);
	free(b->fd);
	free(b);
}
