/* SPDX-License-Identifier: Apache-2.0
 *
 * Controllers with a copy each: one leads and appends to the log, others follow, fetch a copy when they
 * are new, too far behind or of another history, and lead in their turn.  The engine is a local file. */
#include <pthread.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "slurmctld/copy/copy.h"
#include "slurmctld/copy/follow.h"
#include "slurmctld/copy/members.h"
#include "slurmctld/journal/append.h"
#include "wire/base/tap.h"
#include "wire/proto/state.h"

#define MSEC 20000
#define NEWEST state_layout_number(STATE_LAYOUT_NEWEST)

static char dir[32];
static char *const hosts[] = { "one", "two", "three" };
static const char origin[] = "0123456789abcdef0123456789abcdef";
static struct err_text why;

/* Whose copy the others fetch. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct store *source;
static int fetched;

enum err engine_open(const char *where, const char *cluster, struct engine **out,
		     struct err_text *w)
{
	return engine_open_local(where, cluster, out, w);
}

static enum err fetch(void *arg, const char *path, const char *of, struct err_text *w)
{
	enum err e = E_FAIL;

	(void)arg;
	pthread_mutex_lock(&lock);
	if (!source || !streq(copy_mark(source)->origin, of))
		err_set(w, E_FAIL, "nobody has one");
	else
		e = store_copy_begin(source, path, false, w);
	while (!e && store_copy_step(source, &e, w))
		;
	fetched += !e;
	pthread_mutex_unlock(&lock);
	return e;
}

static struct replicate *controller(int i)
{
	struct replicate *r = mem_zalloc(sizeof *r);

	r->socket = mem_printf("%s/engine", dir);
	r->cluster = mem_strdup("c");
	r->host = mem_strdup(hosts[i]);
	r->hosts = hosts;
	r->host_count = 3;
	r->fetch = fetch;
	r->log_bytes = 1 << 20;
	return r;
}

static void controller_free(struct replicate *r)
{
	free(r->socket);
	free(r->cluster);
	free(r->host);
	free(r);
}

static char *home(int i)
{
	static char path[3][64];

	snprintf(path[i], sizeof path[i], "%s/%s", dir, hosts[i]);
	return path[i];
}

static bool wait_until(bool (*is)(void *arg), void *arg)
{
	const struct timespec pause = { 0, 10000000 };

	for (int i = 0; i < MSEC / 10; i++) {
		if (is(arg))
			return true;
		nanosleep(&pause, NULL);
	}
	return false;
}

/* ---- one that leads ---------------------------------------------------------- */

struct leader {
	struct replicate *r;
	struct store *st;
	struct append *a;
};

static void lead(struct leader *l, struct replicate *r, int i, uint64_t count)
{
	struct engine_term now;
	struct engine *e;

	l->r = r;
	r->term = (struct engine_term){ count, 100 + (uint64_t)i, "" };
	snprintf(r->term.host, sizeof r->term.host, "%s", r->host);
	ok(!engine_open(r->socket, "c", &e, &why) && !engine_term(e, &now, MSEC, &why) &&
	   !engine_term_take(e, &now, &r->term, &now, MSEC, &why), "%s has the term %s", r->host, why.text);
	engine_close(e);
}

static void lead_open(struct leader *l, int i)
{
	ok(!store_open(home(i), false, &l->st, &why) && !append_new(l->r, l->st, &l->a, &why),
	   "and adds to the log %s", why.text);
}

static enum engine_result put(struct leader *l, uint64_t key, const char *text)
{
	struct effect e = { .kind = EFF_PUT, .table = TAB_CRONTAB, .key = key,
			    .image = (const uint8_t *)text, .image_len = strlen(text) };
	enum engine_result r;

	pthread_mutex_lock(&lock);
	append_effect(l->a, &e);
	r = append_try(l->a, &why);
	if (!r && append_apply(l->a, &why))
		r = ENGINE_WRONG;
	pthread_mutex_unlock(&lock);
	return r;
}

static void lead_end(struct leader *l)
{
	pthread_mutex_lock(&lock);
	source = NULL;
	append_free(l->a);
	store_close(l->st);
	pthread_mutex_unlock(&lock);
}

/* ---- the others ---------------------------------------------------------------- */

struct mark {
	struct follow *f;
	uint64_t number;
};

static bool is_there(void *arg)
{
	const struct mark *m = arg;
	struct err_text w;

	return follow_number(m->f) == m->number && follow_ready(m->f, &w);
}

static bool reaches(struct follow *f, const struct leader *l)
{
	struct mark m = { f, atomic_load(&l->r->last) };

	follow_poke(f);
	return wait_until(is_there, &m);
}

/* What a closed file answers. */
static int file_number(int i, const char *query)
{
	char path[128];
	sqlite3_stmt *s = NULL;
	sqlite3 *db;
	int n = -1;

	snprintf(path, sizeof path, "%s/sluice.db", home(i));
	if (!sqlite3_open(path, &db) && !sqlite3_prepare_v2(db, query, -1, &s, NULL) &&
	    sqlite3_step(s) == SQLITE_ROW)
		n = sqlite3_column_int(s, 0);
	sqlite3_finalize(s);
	sqlite3_close(db);
	return n;
}

static int crontabs(int i)
{
	return file_number(i, "SELECT count(*) FROM crontab");
}

static bool says_found(void *arg)
{
	struct err_text w = { "" };

	return !follow_ready(arg, &w) && strstr(w.text, "--found");
}

/* layout: of the rows in the first file. */
static void found(unsigned layout)
{
	const struct copy_mark m = { .origin = "0123456789abcdef0123456789abcdef" };
	struct engine_origin o = { "", 0 };
	char path[100];
	struct engine *e;
	struct store *st;

	snprintf(path, sizeof path, "%s/engine", dir);
	snprintf(o.id, sizeof o.id, "%s", origin);
	ok(!engine_open(path, "c", &e, &why) && !engine_found(e, &o, MSEC, &why), "a history begins %s",
	   why.text);
	engine_close(e);
	ok(!store_open(home(0), false, &st, &why) && !store_layout(st, layout, &why) &&
	   !copy_join(st, &m, &why), "with this file %s", why.text);
	store_close(st);
}

/* A file with an entry that the engine does not have, as after a power cut of all its members. */
static void ahead(struct leader *two, struct replicate *r)
{
	struct effect e = { .kind = EFF_DEL, .table = TAB_JOB, .key = 1 };
	struct entry_ops l = { 0 };
	struct wire_out out = { 0 };
	struct arena mem = { 0 };
	struct log_entry n;
	struct store *st;
	struct follow *f;
	int had = fetched;

	ok(!store_open(home(0), false, &st, &why), "the first one's file %s", why.text);
	store_gather(st, &e, &l);
	n = copy_next(st, &l, 1);
	entry_pack(&n, &out);
	ok(!copy_apply(st, out.base, out.len, &mem, &why), "gets an entry that nobody else has %s", why.text);
	store_close(st);
	ok(!follow_start(r, home(0), &f, &why) && reaches(f, two) && fetched == had + 1,
	   "it is replaced, also as long as the log has no other entry of that number %s", why.text);
	follow_stop(f);
	entry_ops_fini(&l);
	wire_out_fini(&out);
	arena_fini(&mem);
}

static void all(void)
{
	struct replicate *r[3] = { controller(0), controller(1), controller(2) };
	struct leader one = { 0 }, two = { 0 };
	struct follow *b, *c;
	struct engine *e;
	int had;

	ok(!follow_start(r[1], home(1), &b, &why), "one follows before there is a log %s", why.text);
	ok(wait_until(says_found, b), "and says what is missing");
	found(NEWEST);
	lead(&one, r[0], 0, 2);
	lead_open(&one, 0);
	source = one.st;
	ok(!put(&one, 1, "first") && !put(&one, 2, "second"), "two entries %s", why.text);
	ok(reaches(b, &one), "the follower has a copy of the leader's file");
	ok(fetched == 1, "which it fetched");
	ok(!put(&one, 3, "third") && reaches(b, &one) && fetched == 1, "it does what comes next by itself");

	ok(!follow_start(r[2], home(2), &c, &why) && reaches(c, &one) && fetched == 2,
	   "a third one comes %s", why.text);
	follow_stop(c);
	for (uint64_t i = 4; i < 20; i++)
		if (put(&one, i, "more"))
			ok(false, "entry %llu: %s", (unsigned long long)i, why.text);
	ok(!engine_open(r[0]->socket, "c", &e, &why) &&
	   !engine_trim(e, &r[0]->term, atomic_load(&r[0]->last) - 2, MSEC, &why), "the log is trimmed %s",
	   why.text);
	had = fetched;
	ok(!follow_start(r[2], home(2), &c, &why) && reaches(c, &one) && fetched == had + 1,
	   "who was away for too long gets a new copy %s", why.text);

	ok(!put(&one, 50, "last") && !follow_finish(b, MSEC, &why), "the second one does all there is %s",
	   why.text);
	follow_stop(b);
	had = fetched;
	lead(&two, r[1], 1, 3);
	lead_open(&two, 1);
	ok(!put(&two, 51, "new leader"), "and leads %s", why.text);
	ok(put(&one, 52, "old leader") == ENGINE_LOST, "the first one cannot any more: %s", why.text);
	lead_end(&one);
	source = two.st;
	ok(reaches(c, &two), "the third one follows the new leader");
	ok(!follow_start(r[0], home(0), &b, &why) && reaches(b, &two) && fetched == had,
	   "and so does the first, with the file that it had %s", why.text);
	follow_stop(b);
	ahead(&two, r[0]);
	follow_stop(c);
	lead_end(&two);
	ok(crontabs(0) == 21 && crontabs(1) == 21 && crontabs(2) == 21, "all have the same rows: %d %d %d",
	   crontabs(0), crontabs(1), crontabs(2));
	engine_close(e);
	for (int i = 0; i < 3; i++)
		controller_free(r[i]);
}

/* ---- versions that read different layouts -------------------------------------------- */

/* What the controller called "two", of a version before, tells of itself. */
static void older_tells(struct engine *e, unsigned layout, uint64_t beat)
{
	const struct member m = { .applied = 1, .durable = 1, .format = 1, .layout = layout, .beat = beat,
				  .version = "before" };
	char text[MEMBER_TEXT];

	member_print(&m, text);
	ok(!engine_member_put(e, "two", text, MSEC, &why), "another reads up to layout %u %s", layout,
	   why.text);
}

/* A row as the core of this version makes it. */
static enum engine_result put_row(struct leader *l, enum journal_table t, uint32_t id,
				  const struct wire_desc *d, const void *row)
{
	struct effect e = { .kind = EFF_PUT, .table = t, .key = id };
	struct wire_out out = { 0 };
	enum engine_result r;

	wire_pack(&out, d, row, STATE_LAYOUT_NEWEST);
	e.image = out.base;
	e.image_len = out.len;
	pthread_mutex_lock(&lock);
	append_effect(l->a, &e);
	r = append_try(l->a, &why);
	if (!r && append_apply(l->a, &why))
		r = ENGINE_WRONG;
	pthread_mutex_unlock(&lock);
	wire_out_fini(&out);
	return r;
}

static enum engine_result put_job(struct leader *l, uint32_t id)
{
	struct job_state_row row;

	wire_init(&job_state_row_desc, &row);
	row.has_run = row.has_alloc = true;
	return put_row(l, TAB_JOB, id, &job_state_row_desc, &row);
}

/* What nodes of a job have reported, of which older layouts have no row. */
static enum engine_result put_progress(struct leader *l, uint32_t id)
{
	struct job_progress_row row;
	struct bitset *set = bitset_new(100);
	enum engine_result r;

	wire_init(&job_progress_row_desc, &row);
	row.id = id;
	row.completing = set;
	r = put_row(l, TAB_PROGRESS, id, &job_progress_row_desc, &row);
	bitset_free(set);
	return r;
}

/* What the leader's thread does between two entries. */
static unsigned layout_turn(struct leader *l)
{
	unsigned n;

	pthread_mutex_lock(&lock);
	append_upkeep(l->a);
	n = append_layout(l->a);
	if (n && (append_try(l->a, &why) || append_apply(l->a, &why)))
		n = 0;
	pthread_mutex_unlock(&lock);
	return n;
}

/* Its journal is closed and opened, so that it looks at the others at once. */
static void lead_again(struct leader *l, int i)
{
	lead_end(l);
	lead_open(l, i);
	source = l->st;
}

static bool says_upgrade(void *arg)
{
	struct err_text w = { "" };

	return !follow_ready(arg, &w) && strstr(w.text, "has to be upgraded, too");
}

/* An entry of a version after this one. */
static void newer_writes(struct leader *l, struct engine *e)
{
	const struct entry_op op = { .kind = ENTRY_LAYOUT, .key = NEWEST + 1 };
	struct entry_ops ops = { 0 };
	struct wire_out out = { 0 };
	struct log_entry next;
	struct engine_entry entry;

	store_gather_op(&op, &ops);
	next = copy_next(l->st, &ops, 1);
	entry_pack(&next, &out);
	entry = (struct engine_entry){ next.number, out.base, out.len };
	ok(!engine_append(e, &l->r->term, &entry, MSEC, &why), "a newer version leads %s", why.text);
	entry_ops_fini(&ops);
	wire_out_fini(&out);
}

#define OLDER 19        /* the last layout without rows for what nodes report */

static void upgrade(void)
{
	static const char size[] = "SELECT length(image) FROM job WHERE id = 1",
			  version[] = "PRAGMA user_version";
	struct replicate *r[2] = { controller(0), controller(2) };
	struct leader one = { 0 };
	struct engine *e;
	struct follow *f;
	int before;

	r[0]->seen = mem_zalloc(sizeof *r[0]->seen + 3 * sizeof r[0]->seen->host[0]);
	found(OLDER);
	ok(!engine_open(r[0]->socket, "c", &e, &why), "%s", why.text);
	older_tells(e, OLDER, 1);
	lead(&one, r[0], 0, 2);
	lead_open(&one, 0);
	source = one.st;
	ok(!layout_turn(&one) && copy_layout(one.st) == OLDER, "the leader writes what both read");
	ok(atomic_load(&r[0]->seen->host[1].lives), "who is older is a copy all the same");
	ok(!put_job(&one, 1), "a job %s", why.text);
	ok(!follow_start(r[1], home(2), &f, &why) && reaches(f, &one), "a third one follows %s", why.text);
	follow_stop(f);
	before = file_number(2, size);
	ok(file_number(2, version) % 1000 == OLDER && before > 0, "in the older layout, too");

	ok(!put_progress(&one, 1) && !put_progress(&one, 7), "nodes of it report %s", why.text);
	ok(!follow_start(r[1], home(2), &f, &why) && reaches(f, &one), "which the third one hears %s", why.text);
	follow_stop(f);
	ok(file_number(2, size) > before && !file_number(2, "SELECT count(*) FROM progress"),
	   "in the job's own row, for that layout has no other");
	ok(!put_job(&one, 1), "all have %s", why.text);

	older_tells(e, NEWEST, 2);
	ok(!follow_start(r[1], home(2), &f, &why) && reaches(f, &one), "all are upgraded %s", why.text);
	lead_again(&one, 0);
	ok(layout_turn(&one) == NEWEST && copy_layout(one.st) == NEWEST, "the leader writes the newest %s",
	   why.text);
	ok(!layout_turn(&one), "which it says once");
	ok(!put_job(&one, 2) && !put_progress(&one, 2) && reaches(f, &one), "the others go on %s", why.text);

	older_tells(e, OLDER, 3);
	lead_again(&one, 0);
	ok(!layout_turn(&one) && !atomic_load(&r[0]->seen->host[1].lives),
	   "an older one that comes now is no copy");
	newer_writes(&one, e);
	follow_poke(f);
	ok(wait_until(says_upgrade, f), "who cannot read what is written says so");
	follow_stop(f);
	lead_end(&one);
	ok(file_number(2, version) % 1000 == (int)NEWEST && file_number(2, size) >= before,
	   "its file has what came before, rewritten");
	ok(file_number(0, "SELECT count(DISTINCT length(image)) FROM job") == 1, "as all rows");
	ok(file_number(2, "SELECT count(*) FROM progress") == 1, "and what nodes have reported since");
	engine_close(e);
	free(r[0]->seen);
	controller_free(r[0]);
	controller_free(r[1]);
}

/* ---- how much of the log may go ---------------------------------------------------- */

static void trimming(void)
{
	const struct log_size small = { 1000, 1000000, 500000 }, big = { 600000, 1000000, 500000 },
			      full = { 800000, 1000000, 500000 };
	struct member v[3] = { { .applied = 100, .durable = 90 }, { .applied = 98, .durable = 80 },
			       { .applied = 40, .durable = 40 } };
	const bool all_live[3] = { true, true, true }, two_live[3] = { true, true, false };
	char text[MEMBER_TEXT];
	struct member m = { 0 };

	ok(members_trim(v, all_live, 3, &v[0], &small, false) == 40, "who lives is waited for");
	ok(members_trim(v, two_live, 3, &v[0], &small, false) == 80, "two disks have what goes");
	ok(members_trim(v, all_live, 3, &v[0], &big, false) == 80, "a long log waits for nobody");
	ok(members_trim(v, all_live, 1, &v[0], &big, false) == 0, "one copy is not enough");
	ok(members_trim(v, all_live, 1, &v[0], &full, false) == 90, "unless the engine fills up");
	ok(members_trim(v, all_live, 1, &v[0], &small, true) == 90, "or there is no other controller");
	snprintf(v[0].version, sizeof v[0].version, "26.05.0");
	member_print(&v[0], text);
	ok(member_parse(text, &m) && m.applied == 100 && m.durable == 90 && streq(m.version, "26.05.0"),
	   "what a member tells is read: %s", text);
	ok(!member_parse("something else", &m), "and nothing else");
	v[0].layout = v[1].layout = 7;
	v[2].layout = 6;
	ok(members_layout(v, 3, 8, 6) == 6 && members_layout(v, 2, 8, 6) == 7 && members_layout(v, 3, 8, 7) == 7,
	   "the newest layout that all read, but for who reads the present one no more");
}

/* In a directory of its own. */
static void scene(void (*play)(void))
{
	char cmd[300];

	snprintf(dir, sizeof dir, "/tmp/sluice-follow-XXXXXX");
	if (!mkdtemp(dir))
		exit(1);
	snprintf(cmd, sizeof cmd, "mkdir %s/one %s/two %s/three", dir, dir, dir);
	if (system(cmd))
		exit(1);
	play();
	snprintf(cmd, sizeof cmd, "rm -rf %s", dir);
	if (system(cmd))
		exit(1);
}

int main(void)
{
	trimming();
	scene(all);
	scene(upgrade);
	return tap_done();
}
