/* SPDX-License-Identifier: Apache-2.0
 *
 * Entries of the log: what one controller's file got from its core, another's gets from the
 * entries alone, and both hold the same rows.  A file that cannot follow says so. */
#include <sqlite3.h>
#include <stdlib.h>
#include <unistd.h>

#include "slurmctld/copy/copy.h"
#include "slurmctld/journal/scripts.h"
#include "wire/base/tap.h"

#define STEPS 400
#define KEEP_MAX 512

static char dir[] = "/tmp/sluice-copy-XXXXXX";
static char dir_a[64], dir_b[64];

/* The log, as an engine would keep it. */
static struct wire_out entry[KEEP_MAX];
static uint32_t entries;
static struct arena mem;

static uint32_t dice(uint32_t sides)
{
	static uint64_t x = 88172645463325252u;

	x ^= x << 13;
	x ^= x >> 7;
	x ^= x << 17;
	return (uint32_t)(x >> 32) % sides;
}

static enum copy_result apply(struct store *st, uint32_t n, struct err_text *why)
{
	enum copy_result r = copy_apply(st, entry[n - 1].base, entry[n - 1].len, &mem, why);

	arena_reset(&mem);
	return r;
}

/* As the leader does it: pack, keep, apply to the own file. */
static bool lead(struct store *st, const struct entry_ops *l, struct err_text *why)
{
	struct log_entry e = copy_next(st, l, 1000000 + entries);

	entry[entries].len = 0;
	entry_pack(&e, &entry[entries++]);
	return apply(st, entries, why) == COPY_DONE;
}

static bool lead_one(struct store *st, const struct effect *e, struct err_text *why)
{
	struct entry_ops l = { 0 };
	bool good;

	store_gather(st, e, &l);
	good = lead(st, &l, why);
	entry_ops_fini(&l);
	return good;
}

/* Rows, scripts and deletions at random, some of them several times in one entry. */
static void any_step(struct store *st, struct entry_ops *l, char text[64])
{
	static const char *const env[] = { "PATH=/bin", "HOME=/root" };
	const char *words[] = { env[dice(2)], text };
	struct effect e = { .kind = EFF_PUT, .table = (enum journal_table)dice(TAB_COUNT),
			    .key = dice(50), .image = (const uint8_t *)text, .image_len = strlen(text) };

	switch (dice(5)) {
	case 0:
		e.kind = EFF_DEL;
		break;
	case 1:
		e = (struct effect){ .kind = EFF_SCRIPT_DEL, .script_id = dice(50) };
		break;
	case 2:
	case 3:
		e = (struct effect){ .kind = EFF_SCRIPT_PUT, .script_id = dice(50), .script = text,
				     .env = words, .env_count = 1 + dice(2) };
		break;
	default:
		break;
	}
	store_gather(st, &e, l);
}

static bool lead_any(struct store *st, struct err_text *why)
{
	struct entry_ops l = { 0 };
	char text[8][64];
	bool good;

	for (uint32_t i = 0, n = 1 + dice(8); i < n; i++) {
		snprintf(text[i], sizeof text[i], "#!/bin/sh\necho %u\n", dice(30));
		any_step(st, &l, text[i]);
	}
	good = lead(st, &l, why);
	entry_ops_fini(&l);
	return good;
}

/* Rows that one of the files has and the other has not. */
static int difference(void)
{
	static const char *const table[] = { "meta", "job", "node", "part", "resv", "trigger",
		"crontab", "sackd", "record", "accounts", "script", "blob", "copy" };
	int total = 0;
	sqlite3 *db;
	char sql[400];

	snprintf(sql, sizeof sql, "ATTACH '%s/sluice.db' AS a; ATTACH '%s/sluice.db' AS b", dir_a,
		 dir_b);
	if (sqlite3_open(":memory:", &db) || sqlite3_exec(db, sql, NULL, NULL, NULL))
		return -1;
	for (size_t i = 0; i < sizeof table / sizeof *table; i++) {
		sqlite3_stmt *s;

		snprintf(sql, sizeof sql,
			 "SELECT count(*) FROM (SELECT * FROM (SELECT * FROM a.%s EXCEPT SELECT * FROM "
			 "b.%s) UNION ALL SELECT * FROM (SELECT * FROM b.%s EXCEPT SELECT * FROM a.%s))",
			 table[i], table[i], table[i], table[i]);
		if (sqlite3_prepare_v2(db, sql, -1, &s, NULL) || sqlite3_step(s) != SQLITE_ROW)
			return -1;
		total += sqlite3_column_int(s, 0);
		sqlite3_finalize(s);
	}
	sqlite3_close(db);
	return total;
}

static struct store *begin(const char *where, struct err_text *why)
{
	const struct copy_mark from = { .origin = "0123456789abcdef0123456789abcdef" };
	struct store *st = NULL;

	ok(!store_open(where, false, &st, why) && !copy_mark(st), "a file that follows no log %s",
	   why->text);
	ok(!copy_join(st, &from, why) && copy_mark(st) && !copy_mark(st)->applied,
	   "follows one from now on %s", why->text);
	return st;
}

static void equal(void)
{
	struct err_text why = { "" };
	struct store *a = begin(dir_a, &why), *b = begin(dir_b, &why);
	const struct entry_op sweep = { .kind = ENTRY_SWEEP };
	struct entry_ops only_sweep = { .v = (struct entry_op *)(uintptr_t)&sweep, .count = 1 };
	struct job_script *s, *t;
	bool good = true;
	uint32_t n;

	for (int i = 0; i < STEPS && good; i++)
		good = lead_any(a, &why) && (i != STEPS / 2 || lead(a, &only_sweep, &why));
	ok(good, "%u entries are written and done in the leader's file %s", entries, why.text);
	for (n = 1; n <= entries / 2 && good; n++)
		good = apply(b, n, &why) == COPY_DONE;
	store_close(b);
	ok(!store_open(dir_b, false, &b, &why) && copy_mark(b) &&
	   copy_mark(b)->applied == entries / 2, "a copy knows where it was when it is opened again");
	ok(!copy_durable(b), "and vouches for nothing before a checkpoint");
	for (; n <= entries && good; n++)
		good = apply(b, n, &why) == COPY_DONE;
	ok(good && copy_mark(b)->applied == entries, "a follower does the same from the entries %s",
	   why.text);
	for (uint32_t id = 0; id < 50 && good; id++) {
		s = job_script_read(a, id);
		t = job_script_read(b, id);
		good = !s == !t && (!s || (streq(s->script, t->script) && s->env_count == t->env_count));
		if (s)
			job_script_unref(s);
		if (t)
			job_script_unref(t);
	}
	ok(good, "every job has its script in both");
	store_tidy(b);
	ok(copy_durable(b) == entries, "after a checkpoint all of it is on the disk");
	store_close(a);
	store_close(b);
	ok(difference() == 0, "and both files hold the same: %d rows differ", difference());
}

static void refusals(void)
{
	struct effect e = { .kind = EFF_PUT, .table = TAB_JOB, .key = 7,
			    .image = (const uint8_t *)"x", .image_len = 1 };
	const struct entry_op clash = { .kind = ENTRY_BLOB, .key = 1, .bytes = { (const uint8_t *)"x", 1 } };
	struct entry_ops twice = { .v = (struct entry_op *)(uintptr_t)&clash, .count = 1 };
	struct err_text why = { "" };
	struct store *a = NULL, *b = NULL;
	uint8_t format;

	ok(!store_open(dir_a, false, &a, &why) && !store_open(dir_b, false, &b, &why), "again");
	ok(lead_one(a, &e, &why) && lead_one(a, &e, &why), "two more entries");
	ok(apply(b, entries, &why) == COPY_DIFFERS && strstr(why.text, "does not follow"),
	   "one that is not the next is refused: %s", why.text);
	ok(apply(b, entries - 1, &why) == COPY_DONE && apply(b, entries, &why) == COPY_DONE,
	   "in their order they are taken");
	ok(apply(b, entries, &why) == COPY_DIFFERS, "and never twice");

	e.key = 8;
	ok(lead_one(a, &e, &why), "an entry of one history");
	e.key = 9;
	entries--;
	ok(lead_one(b, &e, &why), "and another of the same number");
	e.key = 10;
	ok(lead_one(b, &e, &why) && apply(a, entries, &why) == COPY_DIFFERS,
	   "the next one shows that the files differ: %s", why.text);

	ok(lead_one(b, &e, &why), "one more");
	format = entry[entries - 1].base[1]++;
	ok(apply(b, entries, &why) == COPY_NEWER, "an unknown format asks for an upgrade: %s", why.text);
	entry[entries - 1].base[1] = format;
	entry[entries - 1].len--;
	ok(apply(b, entries, &why) == COPY_DIFFERS && strstr(why.text, "damaged"),
	   "half an entry is none: %s", why.text);

	for (int i = 0; i < 2 && twice.count; i++) {    /* the second has its number already */
		bool good = lead(b, &twice, &why);

		if (!good)
			twice.count = 0;
	}
	ok(!twice.count, "rows that should not be there are noticed: %s", why.text);
	store_close(a);
	store_close(b);
}

static int user_version(const char *where)
{
	char path[128];
	sqlite3_stmt *s = NULL;
	sqlite3 *db;
	int v = -1;

	snprintf(path, sizeof path, "%s/sluice.db", where);
	if (!sqlite3_open(path, &db) && !sqlite3_prepare_v2(db, "PRAGMA user_version", -1, &s, NULL) &&
	    sqlite3_step(s) == SQLITE_ROW)
		v = sqlite3_column_int(s, 0);
	sqlite3_finalize(s);
	sqlite3_close(db);
	return v;
}

/* Builds that know no copies must leave one alone, and read a file that is none any more. */
static void leave(void)
{
	const int newest = (int)state_layout_number(STATE_LAYOUT_NEWEST);
	struct err_text why = { "" };
	struct store *st = NULL;

	ok(user_version(dir_a) > newest, "an older slurmctld takes a copy for a newer one's file");
	ok(!store_open(dir_a, false, &st, &why) && !copy_leave(st, &why) && !copy_mark(st),
	   "it leaves the log %s", why.text);
	store_close(st);
	ok(user_version(dir_a) == newest, "and is a journal of its own again");
	ok(!store_open(dir_a, false, &st, &why) && !copy_mark(st), "also when it is opened next");
	store_close(st);
}

int main(void)
{
	char cmd[300];

	if (!mkdtemp(dir))
		return 1;
	snprintf(dir_a, sizeof dir_a, "%s/a", dir);
	snprintf(dir_b, sizeof dir_b, "%s/b", dir);
	snprintf(cmd, sizeof cmd, "mkdir %s %s", dir_a, dir_b);
	if (system(cmd))
		return 1;
	equal();
	refusals();
	leave();
	for (uint32_t i = 0; i < KEEP_MAX; i++)
		wire_out_fini(&entry[i]);
	arena_fini(&mem);
	snprintf(cmd, sizeof cmd, "rm -rf %s", dir);
	if (system(cmd))
		return 1;
	return tap_done();
}
