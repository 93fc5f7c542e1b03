/* SPDX-License-Identifier: Apache-2.0
 *
 * See spool.h.  No write-ahead log: controllers may share the directory over the network. */
#include "slurmctld/jobcomp/spool.h"

#include <fcntl.h>
#include <pthread.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <unistd.h>

#include "wire/base/mem.h"

#define READ_BYTES (4 << 20)
#define BUSY_MS 2000

/* At most 1 GB, for the journal needs the same disk. */
static const char setup[] =
	"PRAGMA page_size = 4096; PRAGMA max_page_count = 262144; PRAGMA auto_vacuum = FULL;"
	"PRAGMA journal_mode = TRUNCATE; PRAGMA cache_size = 64;"
	"CREATE TABLE IF NOT EXISTS document (number INTEGER PRIMARY KEY AUTOINCREMENT,"
	" job_id INTEGER NOT NULL, of_start INTEGER NOT NULL, text TEXT NOT NULL)";

struct spool {
	pthread_mutex_t lock;
	char *path;
	sqlite3 *db;                    /* NULL: not open */
	sqlite3_stmt *query;            /* of the transaction under way */
};

struct spool *spool_new(const char *dir)
{
	struct spool *s = mem_zalloc(sizeof *s);

	pthread_mutex_init(&s->lock, NULL);
	s->path = mem_printf("%s/jobcomp.db", dir);
	return s;
}

void spool_free(struct spool *s)
{
	sqlite3_close(s->db);
	pthread_mutex_destroy(&s->lock);
	free(s->path);
	free(s);
}

static bool file_open(struct spool *s)
{
	/* SQLite would make it readable for all, and it may hold scripts.  If this fails, so does SQLite. */
	int fd = open(s->path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

	if (fd >= 0)
		close(fd);
	return sqlite3_open_v2(s->path, &s->db, SQLITE_OPEN_READWRITE, NULL) == SQLITE_OK &&
		sqlite3_busy_timeout(s->db, BUSY_MS) == SQLITE_OK &&
		sqlite3_exec(s->db, setup, NULL, NULL, NULL) == SQLITE_OK;
}

/* transaction_end() has to follow, also after a failure. */
static bool transaction_begin(struct spool *s, const char *query)
{
	pthread_mutex_lock(&s->lock);
	s->query = NULL;
	return (s->db || file_open(s)) && sqlite3_exec(s->db, "BEGIN", NULL, NULL, NULL) == SQLITE_OK &&
		sqlite3_prepare_v2(s->db, query, -1, &s->query, NULL) == SQLITE_OK;
}

static enum err transaction_end(struct spool *s, bool good, struct err_text *why)
{
	good = good && sqlite3_reset(s->query) == SQLITE_OK && sqlite3_exec(s->db, "COMMIT", NULL, NULL, NULL) == SQLITE_OK;
	if (!good)
		err_set(why, E_FAIL, "%s: %s", s->path, sqlite3_errmsg(s->db));
	sqlite3_finalize(s->query);
	if (!good) {                    /* closing rolls back */
		sqlite3_close(s->db);
		s->db = NULL;
	}
	pthread_mutex_unlock(&s->lock);
	return good ? E_OK : E_FAIL;
}

static bool query_run(const struct spool *s)
{
	return sqlite3_step(s->query) == SQLITE_DONE && sqlite3_reset(s->query) == SQLITE_OK;
}

enum err spool_add(struct spool *s, const struct spooled *v, unsigned count, struct err_text *why)
{
	bool good = transaction_begin(s, "INSERT INTO document (job_id, of_start, text) VALUES (?, ?, ?)");

	for (unsigned i = 0; good && i < count; i++) {
		sqlite3_bind_int64(s->query, 1, v[i].job_id);
		sqlite3_bind_int(s->query, 2, v[i].of_start);
		good = sqlite3_bind_text(s->query, 3, v[i].text, -1, SQLITE_STATIC) == SQLITE_OK && query_run(s);
	}
	return transaction_end(s, good, why);
}

enum err spool_read(struct spool *s, int64_t after, struct spooled *v, unsigned *count, struct err_text *why)
{
	bool good = transaction_begin(s, "SELECT number, job_id, of_start, text FROM document WHERE number > ? ORDER BY number");
	size_t bytes = 0;
	unsigned n = 0;

	if (good)
		sqlite3_bind_int64(s->query, 1, after);
	while (good && n < *count && bytes < READ_BYTES && sqlite3_step(s->query) == SQLITE_ROW) {
		v[n++] = (struct spooled){
			.number = sqlite3_column_int64(s->query, 0), .job_id = (uint32_t)sqlite3_column_int64(s->query, 1),
			.of_start = sqlite3_column_int(s->query, 2), .text = mem_strdup((const char *)sqlite3_column_text(s->query, 3)),
		};
		bytes += (size_t)sqlite3_column_bytes(s->query, 3);
	}
	if (transaction_end(s, good, why)) {    /* its reset tells of a step that has failed */
		while (n)
			free(v[--n].text);
		return E_FAIL;
	}
	*count = n;
	return E_OK;
}

enum err spool_forget(struct spool *s, const struct spooled *v, unsigned count, struct err_text *why)
{
	bool good = transaction_begin(s, "DELETE FROM document WHERE number = ?");

	for (unsigned i = 0; good && i < count; i++) {
		sqlite3_bind_int64(s->query, 1, v[i].number);
		good = v[i].outcome != SPOOLED_TAKEN || query_run(s);
	}
	return transaction_end(s, good, why);
}
