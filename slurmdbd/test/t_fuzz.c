/* SPDX-License-Identifier: Apache-2.0
 *
 * Messages that make no sense, of every type and release, to the accounting service: from
 * a controller, an administrator and a user.  Nothing may crash, and afterwards the
 * database is whole.  FUZZ=COUNT[,SEED] for more than a few thousand. */
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "slurmdbd/rpc/rpc.h"
#include "slurmdbd/net/session.h"
#include "wire/base/log.h"
#include "wire/base/tap.h"
#include "wire/test/garble.h"

#define COMMIT_EVERY 40

static struct settings set;
static const struct service_above above = { .reread = settings_reread };
static struct service svc = { .set = &set, .above = &above, .lock = PTHREAD_MUTEX_INITIALIZER,
			      .changed = PTHREAD_COND_INITIALIZER, .end_fd = -1 };

/* Controllers that random messages register are not called: they would be anybody. */
static const char quiet[] =
	"PRAGMA synchronous=OFF; INSERT INTO user (name, admin_level) VALUES ('daemon', 3);"
	"CREATE TEMP TRIGGER no_calls AFTER UPDATE OF control_port ON cluster"
	" WHEN NEW.control_port<>0 BEGIN"
	" UPDATE cluster SET control_port=0 WHERE rowid=NEW.rowid; END;"
	"CREATE TEMP TRIGGER no_new_calls AFTER INSERT ON cluster"
	" WHEN NEW.control_port<>0 BEGIN"
	" UPDATE cluster SET control_port=0 WHERE rowid=NEW.rowid; END;";

/* What would write files elsewhere, or end us. */
static bool spared(uint16_t type)
{
	return type == DBD_ARCHIVE_DUMP || type == DBD_ARCHIVE_LOAD || type == DBD_SHUTDOWN;
}

static const struct wire_type *type_choose(enum wire_version v)
{
	const struct wire_type *t;

	do
		t = wire_dbd_type_find((uint16_t)(1400 + below(200)), v);
	while (!t || spared(t->number));
	return t;
}

static void message_make(struct wire_out *o, const struct wire_type *t, enum wire_version v)
{
	struct arena mem = { 0 };
	uint64_t seed = next() | 1;
	void *msg = arena_zalloc(&mem, t->body->size + 1);

	wire_fill(t->body, msg, &mem, &seed, 1 + (int)below(3));
	if (below(5))
		season(t->body, msg, &mem, 3, t->body, 0);
	if (!wire_dbd_build(o, t->number, msg, v, true) || o->len < 6) {
		wire_out_fini(o);
		*o = (struct wire_out){ 0 };
		wire_persist_build(o, t->number, "", 0);
	}
	for (size_t k = below(3) ? 0 : 1 + below(3); k; k--)
		change(o, 6);
	arena_fini(&mem);
}

static void message_serve(struct session *k, uint64_t *answered)
{
	struct wire_out in = { 0 };
	struct spool out = { 0 };
	struct arena mem = { 0 };

	k->version = (enum wire_version)below(WIRE_VERSION_COUNT);
	message_make(&in, type_choose(k->version), k->version);
	(void)rpc_serve(k, in.base + 4, in.len - 4, &mem, &out, false);
	*answered += spool_len(&out) > 0;
	wire_out_fini(&in);
	spool_fini(&out);
	arena_fini(&mem);
}

static void fuzz(uint64_t count, uint64_t seed)
{
	static const uid_t uids[] = { 0, 1, 2 };
	struct session k[3] = { 0 };
	uint64_t answered = 0;

	for (int i = 0; i < 3; i++) {
		k[i] = (struct session){ .svc = &svc, .fd = -1, .wake_fd = -1, .uid = uids[i] };
		k[i].user = mem_strdup(i ? i == 1 ? "daemon" : "bin" : "root");
		k[i].cluster = mem_strdup("linux");
	}
	rng = seed * UINT64_C(0x9e3779b97f4a7c15) | 1;
	for (uint64_t n = 0; n < count; n++) {
		struct session *s = &k[below(3)];

		message_serve(s, &answered);
		/* one at a time may write, and nobody here waits for another */
		if (s->writing && below(COMMIT_EVERY))
			session_rollback(s);
		else
			(void)session_commit(s);
	}
	ok(answered == count, "each of %llu messages is answered (seed %llu)",
	   (unsigned long long)count, (unsigned long long)seed);
	for (int i = 0; i < 3; i++) {
		if (k[i].reader)
			service_reader_give(&svc, k[i].reader, &k[i]);
		changes_clear(&k[i].changes);
		arena_fini(&k[i].kept);
		free(k[i].request);
		free(k[i].user);
		free(k[i].cluster);
	}
}

static void whole(void)
{
	struct query q;

	query_begin(&q, svc.write_db, "SELECT count(*) FROM pragma_integrity_check WHERE"
		    " integrity_check<>'ok'");
	ok(query_value(&q, -1) == 0, "the database is whole");
}

static void remove_all(const char *dir)
{
	DIR *d = opendir(dir);
	struct dirent *f;

	while (d && (f = readdir(d)))
		(void)unlinkat(dirfd(d), f->d_name, 0);
	if (d)
		closedir(d);
	(void)rmdir(dir);
}

int main(void)
{
	const char *more = getenv("FUZZ");
	char dir[] = "/tmp/t_fuzzXXXXXX", *end = NULL;
	struct err_text why = { "" };
	uint64_t count = more ? strtoull(more, &end, 10) : 6000;

	log_init("t_fuzz");
	log_set_levels(LVL_QUIET, LVL_QUIET);
	if (!mkdtemp(dir))
		return 1;
	settings_init(&set);
	set.database = arena_printf(&set.mem, "%s/db", dir);
	svc.asked_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	svc.write_db = db_open(set.database, true, &why);
	ok(svc.write_db && !db_exec(svc.write_db, quiet), "a new database %s", why.text);
	fuzz(count, end && *end == ',' ? strtoull(end + 1, NULL, 10) : 1);
	whole();
	while (svc.readers)
		db_close(svc.reader[--svc.readers]);
	db_close(svc.write_db);
	settings_fini(&set);
	remove_all(dir);
	return tap_done();
}
