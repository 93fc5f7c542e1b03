/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmctld --export: the journal as a StateSaveLocation that a stock slurmctld of one release
 * starts with.  The journal is only read.  The new files lie in a directory that had none. */
#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "daemon/process.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/dbd/accounts.h"
#include "slurmctld/import/export_i.h"
#include "slurmctld/import/import.h"
#include "slurmctld/import/made.h"
#include "slurmctld/import/running.h"
#include "slurmctld/journal/journal.h"
#include "wire/proto/assoc.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/saved.h"

static int export_fail(const char *what, const char *why)
{
	fprintf(stderr, "slurmctld: error: %s: %s\n", what, why);
	return 1;
}

/* ---- files ------------------------------------------------------------------------ */

void export_head(struct export *x, enum saved_head_kind kind)
{
	const uint16_t release = wire_version_number(x->release);
	const struct saved_head h = { SAVED_MARK, release, x->core->now };
	const struct saved_short_head s = { release, x->core->now };

	x->file.len = 0;
	if (kind == SAVED_HEAD)
		wire_pack(&x->file, &saved_head_desc, &h, x->release);
	else if (kind == SAVED_SHORT_HEAD)
		wire_pack(&x->file, &saved_short_head_desc, &s, x->release);
}

enum err export_file(struct export *x, const char *name, struct err_text *why)
{
	if (x->file.failed)
		return err_set(why, E_FAIL, "no memory for %s", name);
	return saved_write(x->dir, name, x->file.base, x->file.len, why);
}

/* ---- accounts ----------------------------------------------------------------------- */

static void list_pack(struct export *x, uint16_t type, const struct wire_desc *d, const void *list)
{
	wire_put(&x->file, type, 2);
	wire_pack(&x->file, d, list, x->release);
}

/* The first to be written: other files name resources by these numbers. */
static enum err tres_out(struct export *x, struct err_text *why)
{
	const struct core *c = x->core;
	struct arena *mem = &x->eff.mem;
	uint64_t *ids = arena_alloc(mem, c->tres_count * sizeof *ids);
	struct dbd_tres_list l = { .list = arena_alloc(mem, c->tres_count * sizeof *l.list) };

	tres_parse(c, c->tres_ids, 0, ids);
	for (uint32_t t = 0; t < c->tres_count; t++) {
		struct slurmdb_tres_rec *r = &l.list[l.count];
		char *name = arena_strdup(mem, c->tres[t]);

		wire_init(&slurmdb_tres_rec_desc, r);
		r->id = t < TRES_FIXED ? t + 1 : (uint32_t)ids[t];
		r->type = strsep(&name, "/");
		r->name = name;
		l.count += r->id != 0;
	}
	dbd_names_tres(&x->names, l.list, l.count);
	export_head(x, SAVED_SHORT_HEAD);
	wire_pack(&x->file, &dbd_tres_list_desc, &l, x->release);
	return c->accounts ? export_file(x, "last_tres", why) : E_OK;
}

/* Where slurmdbd does not answer, slurmctld begins with these. */
static enum err accounts_out(struct export *x, struct err_text *why)
{
	const struct accounts *a = x->core->accounts;
	struct arena *mem = &x->eff.mem;
	struct dbd_user_list u = { 0 };
	struct dbd_assoc_list s = { 0 };
	struct dbd_qos_list q = { 0 };
	struct dbd_wckey_list w = { 0 };

	export_head(x, SAVED_SHORT_HEAD);
	if (!a)
		return export_file(x, "assoc_mgr_state", why);
	u.list = arena_zalloc(mem, (a->user_count + 1) * sizeof *u.list);
	for (; u.count < a->user_count; u.count++)
		u.list[u.count] = *a->user[u.count];
	q.list = arena_zalloc(mem, (a->qos_count + 1) * sizeof *q.list);
	for (; q.count < a->qos_count; q.count++)
		q.list[q.count] = *a->qos[q.count].rec;
	w.list = arena_zalloc(mem, (a->wckey_count + 1) * sizeof *w.list);
	for (; w.count < a->wckey_count; w.count++)
		w.list[w.count] = *a->wckey[w.count];
	s.list = arena_zalloc(mem, (a->assoc_count + 1) * sizeof *s.list);
	for (; s.count < a->assoc_count; s.count++)
		s.list[s.count] = *a->assoc[s.count].rec;
	accounts_number_tres(&x->names, mem, &(struct accounts_lists){ .assoc = s.list, .assocs = s.count, .qos = q.list, .qoses = q.count });
	list_pack(x, DBD_ADD_USERS, &dbd_user_list_desc, &u);
	list_pack(x, DBD_ADD_QOS, &dbd_qos_list_desc, &q);
	list_pack(x, DBD_ADD_WCKEYS, &dbd_wckey_list_desc, &w);
	list_pack(x, DBD_ADD_ASSOCS, &dbd_assoc_list_desc, &s);
	effects_reset(&x->eff);
	return export_file(x, "assoc_mgr_state", why);
}

/* "cpu=120.000000,gres/gpu=60.000000" */
static const char *usage_text(const struct core *c, const struct usage_sum *s, struct arena *mem)
{
	const char *text = NULL;

	for (uint32_t t = 0; s->tres && t < c->tres_count; t++)
		if (s->tres[t] > 0)
			text = arena_printf(mem, "%s%s%s=%Lf", text ? text : "", text ? "," : "",
					    c->tres[t], s->tres[t]);
	return text;
}

static void usage_pack(struct export *x, uint32_t id, const struct usage_sum *s)
{
	struct saved_usage u = { .id = id, .raw = s->raw > 0 ? s->raw : 0,
				 .wall = s->wall > 0 ? (uint32_t)s->wall : 0 };

	u.tres = dbd_adapt_tres(&x->names, usage_text(x->core, s, &x->eff.mem), &x->eff.mem);
	wire_pack(&x->file, &saved_usage_desc, &u, x->release);
}

/* Ours is what an association used with all below it; stock keeps what each used alone. */
static void own_usage(const struct core *c, const struct assoc *a, struct usage_sum *own)
{
	*own = a->sum;
	own->tres = mem_zalloc((c->tres_count + 1) * sizeof *own->tres);
	if (a->sum.tres)
		memcpy(own->tres, a->sum.tres, c->tres_count * sizeof *own->tres);
	for (const struct assoc *k = a->child; k; k = k->sibling)
		sum_shift(c, own, &k->sum, -1);
}

static enum err usage_out(struct export *x, struct err_text *why)
{
	const struct accounts *a = x->core->accounts;
	const struct saved_decay d = { .last = x->core->share_last };
	enum err e;

	export_head(x, SAVED_SHORT_HEAD);
	for (uint32_t i = 0; a && i < a->assoc_count; i++) {
		struct usage_sum own;

		own_usage(x->core, &a->assoc[i], &own);
		usage_pack(x, a->assoc[i].rec->id, &own);
		free(own.tres);
	}
	e = export_file(x, "assoc_usage", why);
	export_head(x, SAVED_SHORT_HEAD);
	for (uint32_t i = 0; a && i < a->qos_count; i++)
		usage_pack(x, a->qos[i].rec->id, &a->qos[i].sum);
	if (!e)
		e = export_file(x, "qos_usage", why);
	effects_reset(&x->eff);
	if (e || !d.last)
		return e;
	export_head(x, SAVED_NO_HEAD);
	wire_pack(&x->file, &saved_decay_desc, &d, x->release);
	return export_file(x, "priority_last_decay_ran", why);
}

/* ---- what the accounting service has not heard ----------------------------------------- */

#define RECORD_MAGIC 0xdead3219u
#define RECORDS_AT_ONCE 500

static void record_pack(struct wire_out *o, const void *bytes, size_t len)
{
	const uint32_t n = (uint32_t)len, mark = RECORD_MAGIC;

	wire_put_bytes(o, &n, sizeof n);
	wire_put_bytes(o, bytes, len);
	wire_put_bytes(o, &mark, sizeof mark);
}

/* A row as a message of x's release. */
static void record_out(struct export *x, const struct journal_record *r)
{
	struct wire_in in = { .p = r->bytes, .end = r->bytes + r->len, .mem = &x->eff.mem };
	struct wire_out o = { 0 };
	enum wire_version v;
	const struct wire_type *t;
	uint16_t type;
	void *body;

	if (!wire_version_find((uint16_t)wire_get(&in, 2), &v))
		return;
	type = (uint16_t)wire_get(&in, 2);
	t = wire_dbd_type_find(type, v);
	if (!t || !wire_dbd_type_find(type, x->release))
		return;
	body = arena_zalloc(&x->eff.mem, t->body->size);
	wire_unpack(&in, t->body, body, v);
	dbd_adapt(&x->names, type, body, x->release, &x->eff.mem);
	if (!in.failed && wire_dbd_build(&o, type, body, x->release, false)) {
		record_pack(&x->file, o.base, o.len);
		x->records++;
	}
	wire_out_fini(&o);
	effects_reset(&x->eff);
}

static enum err records_out(struct export *x, struct err_text *why)
{
	struct journal_record list[RECORDS_AT_ONCE];
	struct wire_out head = { 0 };
	uint64_t next = 0;
	uint32_t n;
	char text[16];

	dbd_names_nodes(&x->names, dbd_cluster_nodes(x->core, effects_bitset(&x->eff, x->core->node_count), &x->eff.mem));
	x->file.len = 0;
	snprintf(text, sizeof text, "VER%u", wire_version_number(x->release));
	wire_put_str(&head, text);
	record_pack(&x->file, head.base, head.len);
	wire_out_fini(&head);
	while ((n = store_records(x->store, next, RECORDS_AT_ONCE, list))) {
		for (uint32_t i = 0; i < n; i++) {
			record_out(x, &list[i]);
			next = list[i].number + 1;
			free(list[i].bytes);
		}
	}
	return x->records ? export_file(x, "dbd.messages", why) : E_OK;
}

/* ---- the rest ---------------------------------------------------------------------------- */

static enum err crontabs_out(struct export *x, struct err_text *why)
{
	char *dir = mem_printf("%s/crontab", x->dir);
	enum err e = E_OK;

	if (x->core->crontabs && mkdir(dir, 0700) < 0)
		e = err_set(why, E_FAIL, "%s: %s", dir, strerror(errno));
	for (const struct crontab *t = x->core->crontabs; t && !e; t = t->next) {
		char name[32];

		x->file.len = 0;
		wire_put_bytes(&x->file, t->text, strlen(t->text) + 1);
		if (t->disabled) {
			wire_put_bytes(&x->file, t->disabled, strlen(t->disabled));
			wire_put_bytes(&x->file, ",", 1);
		}
		snprintf(name, sizeof name, "crontab.%u", t->uid);
		e = saved_write(dir, name, x->file.base, x->file.len, why);
	}
	free(dir);
	return e;
}

static enum err names_out(struct export *x, struct err_text *why)
{
	const struct conf *conf = x->core->conf;
	const char *type = conf->accountingstoragetype;
	enum err e = saved_write(x->dir, "clustername", conf->clustername,
				 strlen(conf->clustername), why);

	export_head(x, SAVED_SHORT_HEAD);
	wire_put_str(&x->file, type && *type ? type : "accounting_storage/none");
	return e ? e : export_file(x, "last_config_lite", why);
}

static enum err all_out(struct export *x, struct err_text *why)
{
	static enum err (*const all[])(struct export *x, struct err_text *why) = {
		tres_out, export_jobs, export_nodes, export_parts, export_resvs, export_triggers,
		accounts_out, usage_out, records_out, crontabs_out, names_out,
	};
	enum err e = E_OK;

	for (size_t i = 0; i < sizeof all / sizeof *all && !e; i++)
		e = all[i](x, why);
	return e;
}

/* ---- the directory -------------------------------------------------------------------------- */

static bool dir_is_free(const char *dir, struct err_text *why)
{
	static const char *const names[] = { "job_state", "node_state", "clustername" };

	for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
		char *path = mem_printf("%s/%s", dir, names[i]);
		bool there = access(path, F_OK) == 0;

		if (there)
			err_set(why, E_FAIL, "%s is there already: a slurmctld's state is not "
				"replaced, name another directory", path);
		free(path);
		if (there)
			return false;
	}
	return true;
}

/* All at once: a slurmctld that is started too early finds nothing. */
static enum err dir_finish(const char *made, const char *dir, uid_t owner, struct err_text *why)
{
	if (export_own(made, owner, why) || saved_sync(made, why) || export_move(made, dir, why))
		return E_FAIL;
	return saved_sync(dir, why);
}

static void export_tell(const struct export *x, const char *dir)
{
	printf("%s: %u waiting and %u running jobs (%u steps), %u that have ended, %u messages for "
	       "slurmdbd\nA slurmctld of %s starts with this as its StateSaveLocation; this one "
	       "does not start any more\n", dir, x->waiting, x->running, x->steps, x->ended, x->records,
	       wire_version_name(x->release));
}

static enum err core_read(struct export *x, struct conf *conf, struct err_text *why)
{
	enum err e = store_open(conf->statesavelocation, false, &x->store, why);

	if (e)
		return e;
	conf = made_in_journal(conf, x->store);
	e = core_new(conf, time(NULL), 1, &x->core, why);
	conf_unref(conf);
	if (!e)
		e = store_load(x->store, x->core, false, why);
	if (e)
		return e;
	accounts_settle(x->core);
	het_link_all(x->core);
	progress_settle(x->core);
	resv_settle(x->core);
	job_ids_settle(x->core);
	for (struct job *j = x->core->job_first; j; j = j->next)
		(void)part_list_of(x->core, job_str(j, JS_PARTITION), &j->part, NULL);
	return E_OK;
}

int stock_export(struct conf *conf, const char *release, const char *dir)
{
	struct export x = { 0 };
	struct err_text why = { "" };
	char *made = mem_printf("%s/export.new", dir);
	enum err e = E_FAIL;

	if (!wire_version_parse(release, &x.release) || !wire_saved_known(x.release))
		err_set(&why, E_FAIL, "no such release: %s (there are %s to %s)", release,
			wire_version_name(WIRE_VERSION_OLDEST), wire_version_name(WIRE_SAVED_NEWEST));
	else if (!controller_runs(conf, &why) && dir_is_free(dir, &why))
		e = process_own_dir("the directory", dir, conf->slurm_uid, &why);
	x.dir = made;
	export_drop(made);
	if (!e && mkdir(made, 0755) < 0)
		e = err_set(&why, E_FAIL, "%s: %s", made, strerror(errno));
	if (!e)
		e = core_read(&x, conf, &why);
	if (!e)
		e = all_out(&x, &why);
	if (!e)
		e = mark_exported(conf, release, dir, &why);
	if (!e && (e = dir_finish(made, dir, conf->slurm_uid, &why)))
		mark_drop(conf);
	if (e)
		export_fail("nothing was exported", why.text);
	else
		export_tell(&x, dir);
	export_drop(made);
	store_close(x.store);
	core_free(x.core);
	wire_out_fini(&x.file);
	effects_fini(&x.eff);
	dbd_names_fini(&x.names);
	free(made);
	return e ? 1 : 0;
}
