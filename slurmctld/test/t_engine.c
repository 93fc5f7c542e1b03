/* SPDX-License-Identifier: Apache-2.0
 *
 * The log of entries that controllers share: no gaps, one leader, nothing of an old one. */
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "slurmctld/copy/room.h"
#include "slurmctld/engine/engine.h"
#include "slurmctld/engine/fence.h"
#include "wire/base/mem.h"
#include "wire/base/tap.h"

#define MSEC 60000

static const struct engine_term none, one = { 2, 17, "one" }, two = { 3, 18, "two" };

static struct err_text why;

static enum engine_result add(struct engine *e, const struct engine_term *t, uint64_t number,
			      const char *text)
{
	return engine_append(e, t, &(struct engine_entry){ number, (const uint8_t *)text,
							   strlen(text) }, MSEC, &why);
}

static bool reads(struct engine *e, uint64_t from, uint32_t want, const char *first)
{
	const struct engine_entry *v;
	uint32_t n = 0;

	if (engine_read(e, from, true, &v, &n, MSEC, &why) || n != want)
		return false;
	return !n || (v->number == from && v->len == strlen(first) &&
		      memcmp(v->bytes, first, v->len) == 0);
}

static void beginning(struct engine *a, struct engine *b)
{
	struct engine_origin o = { "", 7 };
	struct engine_term now;

	ok(!engine_origin(a, &o, MSEC, &why) && !o.id[0], "there is no origin yet %s", why.text);
	ok(!engine_term(a, &now, MSEC, &why) && !now.count, "nor a term");
	ok(add(a, &none, 1, "early") == ENGINE_WRONG, "nor a log to write to: %s", why.text);
	ok(!engine_found(a, &(struct engine_origin){ "abc", 40 }, MSEC, &why), "found %s", why.text);
	ok(!engine_origin(b, &o, MSEC, &why) && streq(o.id, "abc") && o.after == 40,
	   "another handle sees where it begins");
	ok(!engine_term(b, &now, MSEC, &why) && now.count == 1 && !now.process, "nobody leads");
	ok(!engine_term_take(a, &now, &one, &now, MSEC, &why) && streq(now.host, "one"),
	   "the term is taken %s", why.text);
	ok(engine_term_take(b, &(struct engine_term){ 1, 0, "" }, &two, &now, MSEC, &why) ==
	   ENGINE_LOST && streq(now.host, "one"), "once: %s", why.text);
	ok(!engine_term_take(a, &(struct engine_term){ 1, 0, "" }, &one, &now, MSEC, &why),
	   "who took it may ask again");
}

static void entries(struct engine *a, struct engine *b)
{
	struct engine_status s;
	const struct engine_entry *v;
	uint32_t n;

	ok(reads(a, 41, 0, ""), "no entry yet %s", why.text);
	ok(engine_read(a, 40, true, &v, &n, MSEC, &why) == ENGINE_GONE, "what was before is not there");
	ok(!add(a, &one, 41, "x") && !add(a, &one, 42, "yy"), "two entries %s", why.text);
	ok(!add(a, &one, 42, "yy"), "the second once more");
	ok(add(a, &one, 44, "gap") == ENGINE_WRONG, "no gap: %s", why.text);
	ok(reads(b, 41, 2, "x") && reads(b, 42, 1, "yy"), "they are read");
	ok(add(b, &two, 43, "two") == ENGINE_LOST, "who does not lead writes nothing: %s", why.text);
	ok(!engine_status(a, &s, MSEC, &why) && s.first == 40 && s.last == 42, "first and last %s",
	   why.text);
}

static void long_entry(struct engine *a, struct engine *b)
{
	size_t len = 3500000;
	uint8_t *text = mem_alloc(len);
	const struct engine_entry *v;
	uint32_t n = 0;

	for (size_t i = 0; i < len; i++)
		text[i] = (uint8_t)(i * 7 + i / 256);
	ok(!engine_append(a, &one, &(struct engine_entry){ 43, text, len }, MSEC, &why),
	   "a long entry %s", why.text);
	ok(!engine_read(b, 42, true, &v, &n, MSEC, &why) && n == 2 && v[1].len == len &&
	   memcmp(v[1].bytes, text, len) == 0, "comes back as one %s", why.text);
	free(text);
}

static void change(struct engine *a, struct engine *b)
{
	struct engine_term now;

	ok(!engine_term_take(b, &one, &two, &now, MSEC, &why), "another takes over");
	ok(add(a, &one, 44, "late") == ENGINE_LOST, "the old one is refused: %s", why.text);
	ok(engine_trim(a, &one, 42, MSEC, &why) == ENGINE_LOST, "it deletes nothing either");
	ok(reads(b, 44, 0, "") && !add(b, &two, 44, "new"), "the new one goes on");
	ok(!engine_trim(b, &two, 42, MSEC, &why), "trimmed %s", why.text);
	ok(!reads(a, 42, 2, "yy") && strstr(why.text, "not kept"), "so far: %s", why.text);
	ok(!engine_trim(b, &two, 99, MSEC, &why) && reads(a, 44, 1, "new"), "the last entry stays");
	ok(!add(b, &two, 45, "next"), "and is followed");
}

static void members(struct engine *a, struct engine *b)
{
	const struct engine_member *v;
	uint64_t count = 1;
	char word[300];
	uint32_t n = 0;

	ok(!engine_member_put(a, "pi1", "durable=3", MSEC, &why) &&
	   !engine_member_put(b, "pi2", "durable=2", MSEC, &why) &&
	   !engine_member_put(b, "pi2", "durable=4", MSEC, &why), "two members");
	ok(!engine_members(a, &v, &n, MSEC, &why) && n == 2 && streq(v[1].host, "pi2") &&
	   streq(v[1].text, "durable=4"), "are listed");
	ok(!engine_doubts(a, word, MSEC, &why) && !word[0] && !engine_doubt(b, "pi2 17", MSEC, &why) &&
	   !engine_doubts(a, word, MSEC, &why) && streq(word, "pi2 17"), "a word for the leader");
	ok(!engine_serves(a, &count, MSEC, &why) && !count && !engine_serve(b, 12, MSEC, &why) &&
	   !engine_serves(a, &count, MSEC, &why) && count == 12, "the leader tells that it is ready");
	ok(!engine_member_put(a, "pi1", NULL, MSEC, &why) &&
	   !engine_members(a, &v, &n, MSEC, &why) && n == 1, "one leaves");
	ok(!engine_found(a, &(struct engine_origin){ "def", 0 }, MSEC, &why) &&
	   add(b, &two, 46, "lost") == ENGINE_LOST && reads(a, 1, 0, ""),
	   "founded again: an empty log, and nobody leads");
}

static void all(struct engine *a, struct engine *b)
{
	beginning(a, b);
	entries(a, b);
	long_entry(a, b);
	change(a, b);
	members(a, b);
	engine_close(a);
	engine_close(b);
}

/* One member, which talks to nobody; etcd takes the names of sockets from where it runs. */
static pid_t etcd_start(const char *dir)
{
	pid_t pid = fork();
	int null;

	if (pid)
		return pid;
	null = open("/dev/null", O_RDWR);
	dup2(null, 1);
	dup2(null, 2);
	if (chdir(dir) < 0)
		_exit(127);
	unlink("client:1");     /* of one that was killed */
	execlp("etcd", "etcd", "--name", "one", "--data-dir", "data", "--initial-cluster",
	       "one=unix://peer:1", "--listen-client-urls", "unix://client:1",
	       "--advertise-client-urls", "unix://client:1", "--listen-peer-urls", "unix://peer:1",
	       "--initial-advertise-peer-urls", "unix://peer:1", "--quota-backend-bytes", "25000000",
	       (char *)NULL);
	_exit(127);
}

static void etcd_end(pid_t pid, int how)
{
	kill(pid, how);
	waitpid(pid, NULL, 0);
}

/* It is killed between two calls, and is away for one. */
static void etcd_restart(const char *dir, const char *path, pid_t *pid)
{
	struct engine_term now;
	struct engine *e;

	ok(!engine_open(path, "again", &e, &why) &&
	   !engine_found(e, &(struct engine_origin){ "abc", 0 }, 60000, &why) &&
	   !engine_term(e, &now, 60000, &why) && !engine_term_take(e, &now, &two, &now, 60000, &why) &&
	   !add(e, &two, 1, "kept"), "an entry in etcd %s", why.text);
	etcd_end(*pid, SIGKILL);
	ok(engine_append(e, &two, &(struct engine_entry){ 2, (const uint8_t *)"x", 1 }, 100, &why) ==
	   ENGINE_SILENT, "etcd is gone: %s", why.text);
	*pid = etcd_start(dir);
	ok(!engine_append(e, &two, &(struct engine_entry){ 2, (const uint8_t *)"x", 1 }, 60000, &why) &&
	   reads(e, 1, 2, "kept"), "etcd is back, with all %s", why.text);
	engine_close(e);
}

/* Entries and answers of a megabyte or none, after this one; the last one's number. */
static uint64_t fill(struct engine *e, const struct engine_term *t, uint64_t last, size_t entry, size_t answer)
{
	uint8_t *bytes = mem_zalloc(1000000);
	enum engine_result r = ENGINE_DONE;
	struct engine_status s = { 0 };

	for (int i = 0; !r && i < 40; i++) {
		if (i >= 30)            /* a fast machine writes all forty between two looks of etcd at its size */
			usleep(150000);
		r = engine_append_with(e, t, &(struct engine_entry){ ++last, bytes, entry },
				       &(struct engine_kept){ bytes, answer, 0 }, MSEC, &why);
	}
	ok(r == ENGINE_FULL, "the engine is full: %s", why.text);
	free(bytes);
	ok(!engine_status(e, &s, MSEC, &why) && s.full, "and says so");
	return s.last;
}

/* As who writes does: ask again, and make room; full: so often at least. */
static bool goes_on(struct engine *e, struct room *room, uint64_t number, int full)
{
	enum engine_result r = ENGINE_FULL;

	for (int i = 0; r == ENGINE_FULL && i < full + 10; i++) {
		r = i < full ? ENGINE_FULL : add(e, &two, number, "more");
		room->at = 0;
		if (r == ENGINE_FULL)
			room_make(room, e, &two, "two");
	}
	return !r;
}

/* It takes nothing, and has to go on all the same. */
static void etcd_full(const char *path)
{
	int64_t now = clock_mono_usec() / 1000000;
	struct room room = { 0 };
	const struct engine_entry *v;
	struct engine_term t;
	struct engine *e;
	uint64_t last;
	uint32_t n = 1;

	ok(!engine_open(path, "full", &e, &why) &&
	   !engine_found(e, &(struct engine_origin){ "abc", 0 }, MSEC, &why) && !engine_term(e, &t, MSEC, &why) &&
	   !engine_term_take(e, &t, &one, &t, MSEC, &why), "another history %s", why.text);
	/* etcd looks at its size ten times a second: it takes 20 to 40 of these megabytes */
	ok(!engine_member_put(e, "two", "entry=30 durable=30 format=1 layout=1 beat=1 version=1", MSEC, &why),
	   "a follower has thirty entries on its disk");
	last = fill(e, &one, 0, 1000000, 0);
	ok(engine_term_take(e, &one, &two, &t, MSEC, &why) == ENGINE_FULL, "nobody can lead: %s", why.text);
	room_make(&room, e, &one, "two");
	ok(!engine_term_take(e, &one, &two, &t, MSEC, &why) && goes_on(e, &room, ++last, 0),
	   "the follower makes room, and leads %s", why.text);

	last = fill(e, &two, last, 1, 1000000);
	room = (struct room){ 0 };
	room_make(&room, e, &two, "two");
	ok(!engine_read_kept(e, 0, &v, &n, MSEC, &why) && n, "answers that are young stay");
	room = (struct room){ .last = last, .since = now - ROOM_KEPT_SEC - 1 };
	ok(goes_on(e, &room, last + 1, 1) && !engine_read_kept(e, 0, &v, &n, MSEC, &why) && !n,
	   "old ones make room %s", why.text);

	(void)fill(e, &two, last + 1, 1, 1000000);
	ok(!engine_found(e, &(struct engine_origin){ "def", 0 }, MSEC, &why) &&
	   !engine_read_kept(e, 0, &v, &n, MSEC, &why) && !n, "a new history begins in a full engine %s", why.text);
	engine_close(e);
}

static void etcd(char *dir)
{
	char path[64], command[64];
	struct engine_term now;
	struct engine *a, *b = NULL;
	pid_t pid;

	if (system("command -v etcd >/dev/null")) {
		ok(true, "etcd # SKIP it is not installed");
		return;
	}
	pid = etcd_start(dir);
	snprintf(path, sizeof path, "%s/client:1", dir);
	ok(engine_open("relative", "c", &a, &why), "a path that is none: %s", why.text);
	ok(!engine_open(path, "c", &a, &why) && !engine_open(path, "c", &b, &why) &&
	   !engine_term(a, &now, 60000, &why), "etcd answers %s", why.text);
	all(a, b);
	etcd_restart(dir, path, &pid);
	etcd_full(path);
	etcd_end(pid, SIGTERM);
	snprintf(command, sizeof command, "rm -r %s/*", dir);
	ok(!system(command), "removed");
}

/* An old leader is silent before the new one speaks. */
static void fences(void)
{
	const int64_t ms = 1000, at = 50000 * ms;
	struct fence old = { 0 }, new = { 0 };

	fence_begin(&old, at - 9000 * ms);
	ok(fence_wait(&old, at) == INT64_MAX, "nothing leaves before an entry was accepted");
	fence_entry(&old, at);
	ok(!fence_wait(&old, at + 399 * ms) && fence_wait(&old, at + 400 * ms) == INT64_MAX,
	   "then messages leave for 400 ms");
	fence_begin(&new, at);          /* the earliest: right after that entry */
	fence_entry(&new, at + 490 * ms);
	ok(fence_wait(&new, at + 499 * ms) == ms && !fence_wait(&new, at + 500 * ms),
	   "a new leader waits until the old one is silent");
	fence_silent(&new, true);
	ok(fence_silence(&new, fence_now() + ms) >= ms, "the engine is silent");
	fence_entry(&new, at);
	ok(!fence_silence(&new, fence_now()), "and answers again");
	fence_begin(&old, at);
	ok(fence_doubt(&old, at + 30000 * ms) == 30000 * ms && fence_doubt(&old, at + 31000 * ms) == 31000 * ms,
	   "a second standstill adds to the first");
	fence_entry(&old, at + 31001 * ms);
	ok(fence_doubt(&old, at + 32000 * ms) == 1000 * ms, "unless an entry was accepted between them");
}

int main(void)
{
	char dir[] = "/tmp/sluice-engine-XXXXXX", path[64];
	struct engine *a, *b = NULL;

	if (!mkdtemp(dir))
		return 1;
	snprintf(path, sizeof path, "%s/keys", dir);
	ok(!engine_open_local(path, "c", &a, &why) && !engine_open_local(path, "c", &b, &why),
	   "two handles %s", why.text);
	all(a, b);
	unlink(path);
	fences();
	etcd(dir);
	rmdir(dir);
	return tap_done();
}
