/* SPDX-License-Identifier: Apache-2.0
 *
 * See import.h.  tables.def says where rows go; the text is read twice, since the rows
 * of clusters need their numbers. */
#include "slurmdbd/import/import.h"

#include <stdlib.h>
#include <string.h>

#include "slurmdbd/import/dump.h"
#include "slurmdbd/store/usage.h"
#include "slurmdbd/store/tree.h"
#include "wire/base/log.h"
#include "wire/base/people.h"
#include "wire/proto/base.h"

#define USAGE_IDS 64
/* Jobs are numbered by each cluster up to 24.05, by all of them together here. */
#define CLUSTER_SHIFT 40

static const struct target {
	const char *table, *text;
	bool each;
} targets[] = {
#define TABLE(table, text) { #table, text, false },
#define TABLES(table, text) { #table, text, true },
#include "slurmdbd/import/tables.def"
};
#define TARGETS (sizeof targets / sizeof targets[0])

struct import {
	struct db *db;
	struct dump d;
	struct arena mem; /* of one row */
	/* the table that rows are read of */
	char table[256], cluster[256];
	const struct target *target;
	int64_t cl, first_cl;
	unsigned long rows;
};

/* ---- what steps used --------------------------------------------------- */

#define USAGE(m)                                                                                   \
	{                                                                                          \
		"tres_usage_" #m, offsetof(struct jobacctinfo, tres_usage_##m),                    \
		    offsetof(struct jobacctinfo, m##_count)                                        \
	}
static const struct {
	const char *column;
	size_t values, count;
} usages[] = {
	USAGE(in_max),         USAGE(in_max_nodeid),  USAGE(in_max_taskid), USAGE(in_min),
	USAGE(in_min_nodeid),  USAGE(in_min_taskid),  USAGE(in_tot),        USAGE(out_max),
	USAGE(out_max_nodeid), USAGE(out_max_taskid), USAGE(out_min),       USAGE(out_min_nodeid),
	USAGE(out_min_taskid), USAGE(out_tot),
};
#undef USAGE

static uint32_t id_index(uint32_t *ids, uint32_t *n, uint32_t id)
{
	for (uint32_t i = 0; i < *n; i++)
		if (ids[i] == id)
			return i;
	if (*n == USAGE_IDS)
		return USAGE_IDS;
	ids[*n] = id;
	return (*n)++;
}

/* Fourteen texts like "1=20,2=4096" as the bytes that we keep. */
static struct wire_mem usage_of_row(struct import *m)
{
	struct jobacctinfo a = { 0 };
	uint32_t ids[USAGE_IDS];
	struct wire_mem none = { 0 };

	for (size_t k = 0; k < sizeof usages / sizeof usages[0]; k++) {
		const char *p = dump_value(&m->d, usages[k].column, strlen(usages[k].column)).text;
		uint64_t *v = arena_alloc(&m->mem, USAGE_IDS * sizeof *v);

		memset(v, 0xff, USAGE_IDS * sizeof *v);
		*(uint64_t **)((char *)&a + usages[k].values) = v;
		while (p && *p) {
			char *end;
			uint32_t i = id_index(ids, &a.tres_ids_count,
					      (uint32_t)strtoul(p, &end, 10));

			if (*end != '=' || i == USAGE_IDS)
				break;
			v[i] = strtoull(end + 1, &end, 10);
			p = *end == ',' ? end + 1 : end;
		}
	}
	for (size_t k = 0; k < sizeof usages / sizeof usages[0]; k++)
		*(uint32_t *)((char *)&a + usages[k].count) = a.tres_ids_count;
	a.tres_ids = ids;
	return a.tres_ids_count ? usage_pack(&a, &m->mem) : none;
}

/* ---- rows -------------------------------------------------------------- */

static bool is(const char *name, size_t len, const char *what)
{
	return strlen(what) == len && !strncmp(name, what, len);
}

/* Controllers since 24.11 number their jobs so that no two clusters' are the same. */
static int64_t index_of(const struct import *m, uint64_t index)
{
	if (index >> CLUSTER_SHIFT)
		return (int64_t)index;
	return (int64_t)(index + ((uint64_t)(m->cl - m->first_cl) << CLUSTER_SHIFT));
}

/* Who has cancelled a job, or set a node's reason: 26.11 has a name in that column, where we keep a number. */
static void person_bind(struct import *m, struct query *q, const char *text, const char *column)
{
	uint32_t uid = people_uid_written(dump_value(&m->d, column, strlen(column)).text);

	if (uid == UINT32_MAX)
		query_str(q, text, NULL);
	else
		query_int(q, text, uid);
}

static void value_bind(struct import *m, struct query *q, const char *text, const char *name,
		       size_t len)
{
	struct dump_value v = dump_value(&m->d, name, len);

	if (is(name, len, "cl")) {
		query_int(q, text, m->cl);
	} else if (is(name, len, "cluster") && m->target->each) {
		query_str(q, text, m->cluster);
	} else if (is(name, len, "db_index")) {
		v = dump_value(&m->d, "job_db_inx", 10);
		query_int(q, text, index_of(m, v.text ? strtoull(v.text, NULL, 10) : 0));
	} else if (is(name, len, "usage")) {
		struct wire_mem bytes = usage_of_row(m);

		query_blob(q, text, bytes.p, bytes.len);
	} else if (!v.text && is(name, len, "kill_requid")) {
		person_bind(m, q, text, "kill_user");
	} else if (!v.text && is(name, len, "reason_uid")) {
		person_bind(m, q, text, "reason_user");
	} else if (v.text && v.number && strpbrk(v.text, ".eE")) {
		query_real(q, text, strtod(v.text, NULL));
	} else if (v.text && v.number) {
		query_int(q, text, (int64_t)strtoull(v.text, NULL, 10));       /* SLUIDs and memory for each CPU use all 64 bits */
	} else {
		query_str(q, text, v.text);
	}
}

static enum err row_store(struct import *m)
{
	const char *p = m->target->text, *colon;
	struct query q;
	enum err e;

	arena_reset(&m->mem);
	query_begin(&q, m->db, "");
	while ((colon = strchr(p, ':'))) {
		size_t len = strspn(colon + 1, "abcdefghijklmnopqrstuvwxyz_");

		value_bind(m, &q, arena_strndup(&m->mem, p, (size_t)(colon - p)), colon + 1, len);
		p = colon + 1 + len;
	}
	query_add(&q, p);
	e = query_run(&q);
	if (!e && (!strcmp(m->target->table, "job_env_table") ||
		   !strcmp(m->target->table, "job_script_table"))) {
		bool script = !strcmp(m->target->table, "job_script_table");

		query_begin(&q, m->db, "INSERT INTO text_number (cl, kind, number, hash) VALUES (");
		query_int(&q, "", m->cl);
		query_int(&q, ",", script);
		value_bind(m, &q, ",", "hash_inx", 8);
		value_bind(m, &q, ",", script ? "script_hash" : "env_hash", script ? 11 : 8);
		query_add(&q, ")");
		e = query_run(&q);
	}
	m->rows++;
	return e;
}

/* Which of ours is the table that the dump is at?  NULL: none. */
static const struct target *target_find(struct import *m)
{
	size_t len = strlen(m->d.table);
	struct query q;

	for (size_t i = 0; i < TARGETS; i++) {
		const struct target *t = &targets[i];
		size_t end = strlen(t->table);

		if (!t->each && !strcmp(t->table, m->d.table))
			return t;
		if (!t->each || len <= end + 1 || strcmp(m->d.table + len - end, t->table) ||
		    m->d.table[len - end - 1] != '_')
			continue;
		memcpy(m->cluster, m->d.table, len - end - 1);
		m->cluster[len - end - 1] = '\0';
		query_begin(&q, m->db, "SELECT id FROM cluster WHERE name=");
		query_str(&q, "", m->cluster);
		m->cl = query_value(&q, 0);
		if (m->cl)
			return t;
	}
	return NULL;
}

static enum err pass_run(struct import *m, const char *path, bool each, struct err_text *why)
{
	enum err e = dump_open(&m->d, path, why);
	struct err_text bad = { "" };

	m->table[0] = '\0';
	while (!e && dump_next(&m->d, &bad)) {
		if (strcmp(m->table, m->d.table)) {
			strcpy(m->table, m->d.table);
			m->target = target_find(m);
			if (each && m->target && m->target->each)
				log_verbose("importing %s", m->table);
		}
		if (m->target && m->target->each == each)
			e = row_store(m);
		if (e)
			err_set(why, e, "line %u: a row of %s does not fit", m->d.line_number,
				m->table);
	}
	if (!e && each && !m->d.last)
		log_error("%s does not tell where it ends (mysqldump --compact): if it was cut short, "
			  "rows are missing", path);
	dump_close(&m->d);
	return e ? e : bad.text[0] ? err_set(why, E_FAIL, "%s: %s", path, bad.text) : E_OK;
}

/* ---- afterwards -------------------------------------------------------- */

/* The next numbers. */
static const char *const completions[] = {
	"UPDATE cluster SET next_assoc=(SELECT ifnull(max(id),0)+1 FROM assoc WHERE"
	" cluster=name), next_wckey=(SELECT ifnull(max(id),0)+1 FROM wckey WHERE cluster=name)",
	"UPDATE counter SET next=(SELECT ifnull(max(db_index),0)+1 FROM job WHERE db_index"
	" BETWEEN 0 AND 1099511627775) WHERE name='job'",
	/* Slurm may have purged jobs that ended earlier: see roll_jobs_gone() */
	"INSERT OR REPLACE INTO counter SELECT 'jobs_gone', ifnull(min(end), 0) FROM job WHERE end>0",
	"DROP TABLE text_number",
};

enum err import_run(struct db *db, const char *path, unsigned long *rows, struct err_text *why)
{
	struct import m = { .db = db };
	struct query q;
	enum err e;

	query_begin(&q, db, "SELECT count(*) FROM cluster");
	if (query_value(&q, 1))
		return err_set(why, E_FAIL,
			       "the database is in use already: import into a new one");
	e = db_exec(db, "BEGIN IMMEDIATE");
	if (!e)
		e = db_exec(db, "CREATE TABLE text_number (cl INT, kind INT, number INT, hash TEXT,"
				" PRIMARY KEY (cl, kind, number)) WITHOUT ROWID");
	if (!e)
		e = pass_run(&m, path, false, why);
	query_begin(&q, db, "SELECT min(id) FROM cluster");
	m.first_cl = query_value(&q, 0);
	if (!e && !m.first_cl)
		e = err_set(why, E_FAIL, "%s: there is no cluster in it", path);
	if (!e)
		e = pass_run(&m, path, true, why);
	if (!e)
		e = tree_settle(db, true);
	for (size_t i = 0; i < sizeof completions / sizeof completions[0] && !e; i++)
		e = db_exec(db, completions[i]);
	arena_fini(&m.mem);
	*rows = m.rows;
	if (!e)
		return db_exec(db, "COMMIT");
	db_exec(db, "ROLLBACK");
	return e;
}
