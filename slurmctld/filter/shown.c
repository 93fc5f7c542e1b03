/* SPDX-License-Identifier: Apache-2.0
 *
 * What a script may look at, copied into the memory of its request. */
#include "slurmctld/filter/shown.h"

#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/job/orders.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/dbd/dbd.h"
#include "slurmctld/journal/scripts.h"
#include "slurmctld/show/fill.h"
#include "wire/base/sluid.h"
#include "wire/proto/assoc.h"
#include "wire/proto/job.h"
#include "wire/proto/part.h"
#include "wire/proto/resv.h"

/* ---- everything there is ------------------------------------------------ */

/* May the user ask for it at all?  Hidden ones are not hidden from scripts. */
static bool part_is_for(const struct part *p, uint32_t uid, const struct caller *sender)
{
	if (uid == 0)
		return !(p->flags & PART_FLAG_NO_ROOT);
	if (p->flags & PART_FLAG_ROOT_ONLY && sender->uid != 0)
		return false;
	return !p->allow_groups || !p->allow_uids || part_groups_have(p, uid, caller_gid_for(sender, uid));
}

static void parts_copy(struct ctld *c, struct request *r, uint32_t uid, struct script_call *k)
{
	const struct core *core = c->core;

	k->part = arena_zalloc(&r->mem, (core->part_count + 1) * sizeof *k->part);
	for (uint32_t i = 0; i < core->part_count; i++) {
		const struct part *p = core->part[i];
		struct partition_info_members m;

		if (!p || p->deleted || !part_is_for(p, uid, &r->caller))
			continue;
		wire_init(&partition_info_members_desc, &m);
		fill_part(core, p, &m, &r->mem);
		wire_copy(&partition_info_members_desc, &k->part[k->parts++], &m, &r->mem);
	}
}

static void qos_copy(struct ctld *c, struct request *r, struct script_call *k)
{
	const struct accounts *a = c->core->accounts;

	k->qos = arena_alloc(&r->mem, (a ? a->qos_count : 0) * sizeof *k->qos + 1);
	for (uint32_t i = 0; a && i < a->qos_count; i++)
		k->qos[k->qoses++] = (struct script_qos){
			arena_strdup(&r->mem, a->qos[i].rec->name), a->qos[i].rec->priority };
}

static void words_add(struct script_words *w, struct script_word word)
{
	w->word[w->count++] = word;
}

static void resvs_copy(struct ctld *c, struct request *r, struct script_call *k)
{
	uint32_t n = 0;

	for (const struct resv *v = c->core->resv_first; v; v = v->next)
		n++;
	k->resv = arena_zalloc(&r->mem, (n + 1) * sizeof *k->resv);
	k->resv_more = arena_zalloc(&r->mem, (n + 1) * sizeof *k->resv_more);
	for (const struct resv *v = c->core->resv_first; v; v = v->next) {
		struct script_words *w = &k->resv_more[k->resvs];
		struct reserve_info_members m;

		fill_resv(c, r, v, &m);
		wire_copy(&reserve_info_members_desc, &k->resv[k->resvs++], &m, &r->mem);
		w->word = arena_zalloc(&r->mem, 3 * sizeof *w->word);
		words_add(w, (struct script_word){ "duration", WORD_NUMBER, v->duration_min, NULL, NULL });
		words_add(w, (struct script_word){ "flags_set_node", WORD_YES_NO, v->phase == PHASE_BEGUN, NULL, NULL });
		words_add(w, (struct script_word){ "full_nodes", WORD_YES_NO, !v->core_text, NULL, NULL });
	}
}

/* ---- the user ----------------------------------------------------------- */

static int by_text(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static const char *qos_names(const struct core *c, const struct slurmdb_assoc_rec *a,
			     struct arena *mem)
{
	uint32_t count = a->qos_list_count == NO_VAL ? 0 : a->qos_list_count, n = 0;
	const char **name = arena_alloc(mem, (count + 1) * sizeof *name), *out = NULL;

	for (uint32_t i = 0; i < count; i++) {
		const struct qos *q = a->qos_list[i] ?
			qos_find(c, (uint32_t)strtoul(a->qos_list[i], NULL, 10)) : NULL;

		if (q)
			name[n++] = q->rec->name;
	}
	qsort(name, n, sizeof *name, by_text);
	for (uint32_t i = 0; i < n; i++)
		out = arena_printf(mem, "%s%s%s", out ? out : "", out ? "," : "", name[i]);
	return out;
}

static const char *text_or_null(struct arena *mem, const char *s)
{
	return s && *s ? arena_strdup(mem, s) : NULL;
}

static void assocs_copy(const struct core *c, uint32_t uid, struct script_call *k)
{
	struct assoc *const *a = assoc_all_of_user(c, uid, &k->assocs);

	k->default_account = arena_strdup(k->mem, assoc_default_account(c, uid, a, k->assocs));
	k->assoc = arena_zalloc(k->mem, k->assocs * sizeof *k->assoc + 1);
	for (uint32_t i = 0; i < k->assocs; i++) {
		const struct slurmdb_assoc_rec *r = a[i]->rec;
		const struct qos *q = r->def_qos_id ? qos_find(c, r->def_qos_id) : NULL;

		k->assoc[i] = (struct script_assoc){
			.account = arena_strdup(k->mem, r->acct),
			.partition = text_or_null(k->mem, r->partition),
			.qos = qos_names(c, r, k->mem),
			.default_qos = q ? arena_strdup(k->mem, q->rec->name) : NULL,
			.comment = text_or_null(k->mem, r->comment) };
	}
}

/* ---- the job that is changed -------------------------------------------- */

const struct job *shown_job(struct core *c, const struct job_desc_msg *m)
{
	const struct job *j = NULL;
	struct arena mem = { 0 };
	struct job_targets t;

	if (job_targets_of(c, m->job_id_str, &m->step_id, &mem, &t) == E_OK)
		for (uint32_t i = 0; i < t.count && (!j || job_is_finished(j)); i++)
			j = t.v[i].j;
	arena_fini(&mem);
	return j;
}

static const char *sluid_copy(uint64_t sluid, struct arena *mem)
{
	char text[SLUID_TEXT];

	return sluid ? arena_strdup(mem, sluid_text(sluid, text)) : NULL;
}

#define ENDED_WORDS 2           /* that shown_ended() adds */

/* What is known of a job and shown by no client. */
static void job_more(const struct job *j, struct script_call *k)
{
	const char **argv = NULL, **spank = NULL;
	uint32_t argc, spanks;

	job_list_split(k->mem, j, JS_ARGV, &argv, &argc);
	job_list_split(k->mem, j, JS_SPANK_ENV, &spank, &spanks);
	const struct script_word words[] = {
		{ "argv", WORD_TEXTS, argc, NULL, argv },
		{ "script", WORD_TEXT, 0, NULL, NULL },         /* known later */
		{ "spank_job_env", spanks ? WORD_TEXTS : WORD_TEXT, spanks, NULL, spank },
		{ "spank_job_env_size", WORD_NUMBER, spanks, NULL, NULL },
		{ "sluid", WORD_TEXT, 0, sluid_copy(j->run->db_index ? j->run->db_index : j->sluid, k->mem), NULL },
		{ "original_sluid", WORD_TEXT, 0, sluid_copy(j->sluid, k->mem), NULL },
		{ "array_task_cnt", j->array_job_id || j->array ? WORD_NUMBER : WORD_TEXT, j->array ? j->array->left : 0, NULL, NULL },
		{ "direct_set_prio", WORD_NUMBER, j->direct_prio, NULL, NULL },
		{ "orig_dependency", WORD_TEXT, 0,
		  text_or_null(k->mem, job_str(j, JS_ORIG_DEPENDENCY)), NULL },
		{ "min_cpus", WORD_NUMBER, j->min_cpus, NULL, NULL },
		{ "max_cpus", WORD_NUMBER, j->max_cpus, NULL, NULL },
		{ "min_nodes", WORD_NUMBER, j->min_nodes, NULL, NULL },
		{ "max_nodes", WORD_NUMBER, j->max_nodes == NO_VAL ? 0 : j->max_nodes, NULL, NULL },
		{ "total_cpus", WORD_NUMBER, j->run->total_cpus, NULL, NULL },
		{ "total_nodes", WORD_NUMBER, j->run->total_nodes, NULL, NULL },
		{ "start_time", WORD_NUMBER, (uint64_t)j->start_time, NULL, NULL },
		{ "end_time", WORD_NUMBER, (uint64_t)j->run->end_time, NULL, NULL },
		{ "best_switch", WORD_NUMBER, !(j->wait && j->wait->switches_since), NULL, NULL },
		{ "wait4switch_start", WORD_NUMBER,
		  j->wait ? (uint64_t)j->wait->switches_since : 0, NULL, NULL },
	};
	k->more.word = arena_alloc(k->mem, sizeof words + ENDED_WORDS * sizeof *words);
	memcpy(k->more.word, words, sizeof words);
	k->more.count = sizeof words / sizeof *words;
}

static void record_copy(const struct ctld *c, const struct job *j, struct script_call *k)
{
	struct job_info_members m;

	wire_init(&job_info_members_desc, &m);
	fill_job(c->core, j, SHOW_DETAIL, &m, k->mem);
	k->record = arena_alloc(k->mem, sizeof *k->record);
	wire_copy(&job_info_members_desc, k->record, &m, k->mem);
	k->record->features = arena_strdup(k->mem, job_str(j, JS_FEATURES));    /* clients are shown those that it preferred */
	k->record->std_out = arena_strdup(k->mem, job_std_out(j));
	job_more(j, k);
}

struct script_call *shown_ended(struct ctld *c, const struct job *j, uint32_t state, struct arena *mem)
{
	struct script_call *k = arena_zalloc(mem, sizeof *k);

	k->mem = mem;
	record_copy(c, j, k);
	if (state == JOB_RESIZING)
		k->record->job_state |= state;
	else if (job_is_pending(j))
		k->record->job_state = state == JOB_PENDING ? JOB_REQUEUE : state;
	words_add(&k->more, (struct script_word){ "tres_req_str", WORD_TEXT, 0, dbd_tres_numbered(c, job_str(j, JS_TRES_REQ), mem), NULL });
	words_add(&k->more, (struct script_word){ "tres_alloc_str", WORD_TEXT, 0, dbd_tres_numbered(c, job_str(j, JS_TRES_ALLOC), mem), NULL });
	return k;
}

void shown_script_add(struct script_call *k, const struct job_script *s)
{
	for (uint32_t i = 0; s && i < k->more.count; i++) {
		struct script_word *w = &k->more.word[i];

		if (w->kind == WORD_TEXT && streq(w->word, "script"))
			w->text = arena_strdup(k->mem, s->script);
		if (w->kind == WORD_TEXTS && streq(w->word, "argv") && s->argv_count) {
			const char **argv = arena_alloc(k->mem, s->argv_count * sizeof *argv);

			for (uint32_t n = 0; n < s->argv_count; n++)
				argv[n] = arena_strdup(k->mem, s->argv[n]);
			w->texts = argv;
			w->number = s->argv_count;
		}
	}
}

struct script_call *shown_new(struct ctld *c, struct request *r, const struct job_desc_msg *first)
{
	struct script_call *k = arena_zalloc(&r->mem, sizeof *k);
	const struct job *j = NULL;
	const struct core_event ev = { .caller = r->caller };
	uint32_t uid = first->user_id;

	if (r->frame.header.type == REQUEST_UPDATE_JOB) {
		j = shown_job(c->core, first);
		if (!j || job_is_finished(j) || !job_may_act(c->core, &ev, j))
			return NULL;            /* the core knows the right words */
		uid = j->uid;
	} else if (uid == NO_VAL || uid == AUTH_NOBODY) {
		uid = r->caller.uid;
	}
	k->mem = &r->mem;
	k->uid = r->caller.uid;
	parts_copy(c, r, uid, k);
	resvs_copy(c, r, k);
	qos_copy(c, r, k);
	assocs_copy(c->core, uid, k);
	if (j)
		record_copy(c, j, k);
	return k;
}
