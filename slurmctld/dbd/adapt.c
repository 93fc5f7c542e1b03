/* SPDX-License-Identifier: Apache-2.0
 *
 * See adapt.h. */
#include "slurmctld/dbd/adapt.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "slurmctld/core/job/show.h"
#include "slurmctld/core/state/tres.h"
#include "wire/base/bitset.h"
#include "wire/base/hostlist.h"
#include "wire/base/strbuf.h"
#include "wire/proto/base.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_list.h"

/* Until 23.11 the service numbers jobs itself, and finds one that comes without a number by its id
 * and the time of its submission. */
#define NUMBERS_JOBS UNTIL(24_11)

void dbd_names_tres(struct dbd_names *n, const struct slurmdb_tres_rec *list, uint32_t count)
{
	arena_reset(&n->tres_mem);
	n->tres = arena_alloc(&n->tres_mem, count * sizeof(*n->tres) + 1);
	n->tres_count = count;
	for (uint32_t i = 0; i < count; i++)
		wire_copy(&slurmdb_tres_rec_desc, &n->tres[i], &list[i], &n->tres_mem);
}

uint32_t dbd_names_tres_id(const struct dbd_names *n, const char *name, size_t len)
{
	for (uint32_t i = 0; i < n->tres_count; i++) {
		const struct slurmdb_tres_rec *t = &n->tres[i];
		size_t type = t->type ? strlen(t->type) : 0;

		if (!type || len < type || strncasecmp(t->type, name, type) != 0)
			continue;
		if (!t->name || !*t->name) {
			if (len == type)
				return t->id;
		} else if (len == type + 1 + strlen(t->name) && name[type] == '/' &&
			   strncasecmp(name + type + 1, t->name, strlen(t->name)) == 0) {
			return t->id;
		}
	}
	return 0;
}

static int place_compare(const void *a, const void *b)
{
	const struct dbd_node_place *x = a, *y = b;

	return strcmp(x->name, y->name);
}

const char *dbd_cluster_nodes(const struct core *c, struct bitset *set, struct arena *mem)
{
	struct bitset *all = arena_zalloc(mem, bitset_sizeof(c->node_count));

	bitset_init(all, c->node_count);
	for (uint32_t i = 0; i < c->node_count; i++) {
		if (!c->node[i] || c->node[i]->keep)
			continue;
		bitset_set(all, i);     /* a FUTURE node, too: jobs name their nodes by places in this list */
		if ((c->node[i]->state & NODE_STATE_BASE) != NODE_STATE_FUTURE)
			bitset_set(set, i);
	}
	return show_nodes(c, all, mem);         /* by name: a restart gives added nodes other numbers */
}

void dbd_names_nodes(struct dbd_names *n, const char *hostlist)
{
	uint32_t count = 0;
	char **names = NULL;

	arena_reset(&n->node_mem);
	n->node_count = 0;
	if (hostlist_expand(hostlist, &n->node_mem, &names, &count, NULL) != E_OK)
		return;
	n->node = arena_alloc(&n->node_mem, count * sizeof(*n->node) + 1);
	for (uint32_t i = 0; i < count; i++)
		n->node[i] = (struct dbd_node_place){ names[i], i };
	qsort(n->node, count, sizeof(*n->node), place_compare);
	n->node_count = count;
}

bool dbd_numbers_jobs(enum wire_version v)
{
	return wire_version_in(v, NUMBERS_JOBS);
}

static int old_compare(const void *a, const void *b)
{
	const struct dbd_old_job *x = a, *y = b;

	if (x->job_id != y->job_id)
		return x->job_id < y->job_id ? -1 : 1;
	return x->submit < y->submit ? -1 : x->submit > y->submit;
}

void dbd_names_jobs(struct dbd_names *n, const struct slurmdb_job_rec *list, uint32_t count)
{
	free(n->old);
	n->old = mem_alloc(count * sizeof(*n->old) + 1);
	n->old_count = 0;
	for (uint32_t i = 0; i < count; i++)
		if (list[i].db_index <= UINT32_MAX)
			n->old[n->old_count++] = (struct dbd_old_job){ list[i].jobid, list[i].submit, list[i].db_index };
	qsort(n->old, n->old_count, sizeof(*n->old), old_compare);
}

void dbd_names_fini(struct dbd_names *n)
{
	free(n->old);
	arena_fini(&n->tres_mem);
	arena_fini(&n->node_mem);
}

/* ---- texts ------------------------------------------------------------- */

const char *dbd_adapt_tres(const struct dbd_names *n, const char *text, struct arena *mem)
{
	struct strbuf b = { 0 };
	const char *out;

	for (const char *p = text; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, "=,"), all = strcspn(p, ",");
		uint32_t id;

		if (*p >= '0' && *p <= '9') {
			strbuf_sep(&b, ",");
			strbuf_addn(&b, p, all);
			continue;
		}
		id = dbd_names_tres_id(n, p, len);
		if (!id)
			continue;
		strbuf_sep(&b, ",");
		strbuf_printf(&b, "%u%.*s", id, (int)(all - len), p + len);
	}
	out = b.len ? arena_strdup(mem, b.s) : NULL;
	strbuf_fini(&b);
	return out;
}

const char *dbd_tres_by_name(const struct dbd_names *n, const char *text, struct arena *mem)
{
	struct strbuf b = { 0 };
	const char *out;

	if (!text || !*text)
		return text;
	for (const char *p = text; *p; p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, "=,"), all = strcspn(p, ",");
		unsigned long id = strtoul(p, NULL, 10);
		const struct slurmdb_tres_rec *t = NULL;

		for (uint32_t i = 0; id > TRES_FIXED && i < n->tres_count && !t; i++)
			if (n->tres[i].id == id && n->tres[i].type)
				t = &n->tres[i];
		strbuf_sep(&b, ",");
		if (!t) {
			strbuf_addn(&b, p, all);
			continue;
		}
		strbuf_printf(&b, "%s%s%s%.*s", t->type, t->name && *t->name ? "/" : "",
			      t->name ? t->name : "", (int)(all - len), p + len);
	}
	out = b.len ? arena_strdup(mem, b.s) : text;
	strbuf_fini(&b);
	return out;
}

/* "0-2,7": which of the cluster's nodes, by their place in its list. */
static const char *node_places(const struct dbd_names *n, const char *nodes, struct arena *mem)
{
	struct bitset *set = bitset_new(n->node_count);
	struct strbuf b = { 0 };
	uint32_t count = 0, last;
	char **names = NULL;
	const char *out;

	if (nodes && hostlist_expand(nodes, mem, &names, &count, NULL) != E_OK)
		count = 0;
	for (uint32_t i = 0; i < count; i++) {
		struct dbd_node_place key = { names[i], 0 }, *at;

		at = bsearch(&key, n->node, n->node_count, sizeof(key), place_compare);
		if (at)
			bitset_set(set, at->place);
	}
	for (uint32_t i = bitset_next(set, 0); i != UINT32_MAX; i = bitset_next(set, last + 1)) {
		for (last = i; last + 1 < set->bits && bitset_test(set, last + 1); last++)
			;
		strbuf_sep(&b, ",");
		strbuf_printf(&b, last > i ? "%u-%u" : "%u", i, last);
	}
	out = b.len ? arena_strdup(mem, b.s) : NULL;
	strbuf_fini(&b);
	bitset_free(set);
	return out;
}

/* Kinds of use with a number of ours have one of the service's, too: it was told of all that
 * AccountingStorageTRES names. */
static void adapt_usage(const struct dbd_names *n, struct jobacctinfo *a)
{
	for (uint32_t i = 0; i < a->tres_ids_count; i++) {
		const char *name = tres_node_name(a->tres_ids[i]);

		if (name)
			a->tres_ids[i] = dbd_names_tres_id(n, name, strlen(name));
	}
}

/* ---- records ----------------------------------------------------------- */

/* The number by which a service that speaks v finds a job; `ours` is the controller's number for it. */
static uint64_t job_index(const struct dbd_names *n, enum wire_version v, uint64_t ours, uint32_t job_id, int64_t submit)
{
	const struct dbd_old_job key = { job_id, submit, 0 };
	const struct dbd_old_job *old = n->old_count ? bsearch(&key, n->old, n->old_count, sizeof(key), old_compare) : NULL;

	return dbd_numbers_jobs(v) ? 0 : old ? old->db_index : ours;
}

void dbd_adapt(const struct dbd_names *n, uint16_t type, void *body, enum wire_version v,
	       struct arena *mem)
{
	struct dbd_job_start *js = body;
	struct dbd_job_complete *jc = body;
	struct dbd_step_start *ss = body;
	struct dbd_step_complete *sc = body;
	struct dbd_job_suspend *su = body;
	struct dbd_node_state *ns = body;
	struct dbd_resv *rv = body;

	switch (type) {
	case DBD_JOB_START:
		js->tres_alloc_str = dbd_adapt_tres(n, js->tres_alloc_str, mem);
		js->tres_req_str = dbd_adapt_tres(n, js->tres_req_str, mem);
		js->node_inx = node_places(n, js->nodes, mem);
		js->db_index = job_index(n, v, js->db_index, js->job_id,
					 js->job_state & JOB_RESIZING ? js->eligible_time : js->submit_time);
		break;
	case DBD_JOB_COMPLETE:
		jc->tres_alloc_str = dbd_adapt_tres(n, jc->tres_alloc_str, mem);
		jc->db_index = job_index(n, v, jc->db_index, jc->job_id, jc->submit_time);
		break;
	case DBD_STEP_START:
		ss->tres_alloc_str = dbd_adapt_tres(n, ss->tres_alloc_str, mem);
		ss->node_inx = node_places(n, ss->nodes, mem);
		ss->db_index = job_index(n, v, ss->db_index, ss->step_id.job_id, ss->job_submit_time);
		break;
	case DBD_STEP_COMPLETE:
		sc->job_tres_alloc_str = dbd_adapt_tres(n, sc->job_tres_alloc_str, mem);
		sc->db_index = job_index(n, v, sc->db_index, sc->step_id.job_id, sc->job_submit_time);
		/* Slurm's service takes this sluid for the number of the record, though only a job's first record has it. */
		sc->step_id.sluid = sc->db_index;
		adapt_usage(n, &sc->jobacct);
		break;
	case DBD_JOB_SUSPEND:
		su->db_index = job_index(n, v, su->db_index, su->job_id, su->submit_time);
		break;
	case DBD_ADD_RESV:
	case DBD_MODIFY_RESV:
	case DBD_REMOVE_RESV:
		rv->rec.tres_str = dbd_adapt_tres(n, rv->rec.tres_str, mem);
		rv->rec.node_inx = node_places(n, rv->rec.nodes, mem);
		break;
	case DBD_NODE_STATE:
		ns->tres_str = dbd_adapt_tres(n, ns->tres_str, mem);
		break;
	default:
		break;
	}
}
