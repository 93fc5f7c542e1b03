/* SPDX-License-Identifier: Apache-2.0
 *
 * See advice.h.  The request has been refused already: nothing is decided here, and nothing
 * told that its owner could not see with sinfo, sacctmgr or scontrol. */
#include "slurmctld/core/submit/advice.h"

#include <stdlib.h>

#include "conf/keys.h"
#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/part_access.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/submit/submit.h"
#include "wire/base/strbuf.h"
#include "wire/base/words.h"
#include "wire/proto/assoc.h"
#include "wire/proto/job.h"

#define NAMES_MAX 12            /* in one answer */

/* Names that would do, each once, and which of them is nearest to what was asked. */
struct advice_names {
	const char *name[256];
	uint32_t count;
};

struct advice {
	const struct core *c;
	const struct job_desc_msg *d;
	const struct part *part;        /* the first that was asked for; NULL: none there */
	uint32_t uid, gid;              /* of the job */
	bool sees_all;                  /* an operator */
	struct strbuf *to;
};

static bool hides(const struct advice *a, uint16_t what)
{
	return a->c->conf->privatedata & what && !a->sees_all;
}

static bool asked(uint64_t n, uint64_t unset)
{
	return n && n != unset;
}

static void names_add(struct advice_names *l, const char *name)
{
	for (uint32_t i = 0; i < l->count; i++)
		if (streq(l->name[i], name))
			return;
	if (name && *name && l->count < sizeof(l->name) / sizeof(*l->name))
		l->name[l->count++] = name;
}

/* "there is no partition debgu, did you mean debug?", or what there is. */
static void tell_names(const struct advice *a, const char *what, const char *wrong,
		       const struct advice_names *l)
{
	const char *near = wrong ? conf_word_nearest(l->name, l->count, wrong) : NULL;

	if (near) {
		strbuf_printf(a->to, "%s %s: did you mean %s?", what, wrong, near);
		return;
	}
	if (!l->count) {
		strbuf_printf(a->to, "there is no %s that you may use", what);
		return;
	}
	strbuf_printf(a->to, "%s that you may use: ", what);
	for (uint32_t i = 0; i < l->count && i < NAMES_MAX; i++)
		strbuf_printf(a->to, "%s%s", i ? ", " : "", l->name[i]);
	if (l->count > NAMES_MAX)
		strbuf_printf(a->to, " and %u more", l->count - NAMES_MAX);
}

/* ---- names ------------------------------------------------------------- */

static bool part_is_open(const struct advice *a, const struct part *p)
{
	struct part_user u = { .uid = a->uid, .gid = a->gid, .admin = a->uid == 0,
			       .alloc_node = a->d->alloc_node, .reservation = a->d->reservation };

	return !p->deleted && p->state_up & PARTITION_SUBMIT && (a->sees_all || !(p->flags & PART_FLAG_HIDDEN)) &&
	       part_may_use(a->c, p, &u) == E_OK;
}

/* The first word of a list that is no partition here. */
static const char *unknown_part(const struct advice *a, char out[256])
{
	for (const char *p = a->d->partition; p && *p; p += strcspn(p, ","), p += *p == ',') {
		(void)snprintf(out, 256, "%.*s", (int)strcspn(p, ","), p);
		if (!part_find(a->c, out))
			return out;
	}
	return NULL;
}

static void tell_partitions(const struct advice *a)
{
	struct advice_names l = { .count = 0 };
	char wrong[256];

	for (uint32_t i = 0; i < a->c->part_count; i++)
		if (a->c->part[i] && part_is_open(a, a->c->part[i]))
			names_add(&l, a->c->part[i]->name);
	tell_names(a, "partition", unknown_part(a, wrong), &l);
}

static void tell_accounts(const struct advice *a)
{
	struct advice_names l = { .count = 0 };
	struct assoc *const *own;
	uint32_t n = 0;

	if (!a->c->accounts)
		return;
	own = assoc_all_of_user(a->c, a->uid, &n);
	for (uint32_t i = 0; i < n; i++)
		names_add(&l, own[i]->rec->acct);
	tell_names(a, "account", a->d->account, &l);
}

static void tell_qos(const struct advice *a)
{
	const struct assoc *own = assoc_of_user(a->c, a->uid, a->d->account,
						a->part ? a->part->name : NULL);
	const char *list = a->part ? a->part->allow_qos : NULL;
	struct advice_names l = { .count = 0 };

	for (uint32_t i = 0; own && i < a->c->accounts->qos_count; i++) {
		const struct slurmdb_qos_rec *q = a->c->accounts->qos[i].rec;

		if (assoc_allows_qos(own, q->id) &&
		    (!list || !strcasecmp(list, "ALL") || words_have_nocase(list, q->name)) &&
		    !(a->part && words_have_nocase(a->part->deny_qos, q->name)))
			names_add(&l, q->name);
	}
	tell_names(a, "QOS", a->d->qos, &l);
}

static void tell_features(const struct advice *a, struct arena *mem)
{
	struct advice_names l = { .count = 0 };
	const char *text = a->d->features && *a->d->features ? a->d->features : a->d->prefer;

	for (uint32_t i = 0; i < a->c->node_count; i++)
		for (const char *p = a->c->node[i]->features; p && *p;
		     p += strcspn(p, ","), p += *p == ',')
			names_add(&l, arena_strndup(mem, p, strcspn(p, ",")));
	for (const char *p = text; p && *p;) {
		size_t n = strcspn(p, "&|[](){}*,");
		const char *one = arena_strndup(mem, p, n);
		bool known = !n || strspn(one, "0123456789") == n;

		for (uint32_t i = 0; i < l.count && !known; i++)
			known = streq(l.name[i], one);
		if (!known) {
			tell_names(a, "feature", one, &l);
			return;
		}
		p += n + (p[n] != '\0');
	}
}

static void tell_licenses(const struct advice *a, struct arena *mem)
{
	const char *have = a->c->conf->licenses, *want = a->d->licenses;
	struct advice_names l = { .count = 0 };
	struct license_text t, w;

	for (const char *p = have; license_next(&p, &t);)
		names_add(&l, arena_strndup(mem, t.name, t.len));
	while (license_next(&want, &w)) {
		const char *name = arena_strndup(mem, w.name, w.len);
		bool known = false;

		for (const char *p = have; license_next(&p, &t);) {
			if (t.len != w.len || strncmp(t.name, w.name, w.len) != 0)
				continue;
			known = true;
			if (w.count > t.count) {
				strbuf_printf(a->to, "%llu licenses %s asked; the cluster has %llu",
					      (unsigned long long)w.count, name,
					      (unsigned long long)t.count);
				return;
			}
		}
		if (!known) {
			tell_names(a, "license", name, &l);
			return;
		}
	}
}

static void tell_reservations(const struct advice *a)
{
	struct advice_names l = { .count = 0 };

	for (const struct resv *r = a->c->resv_first; r; r = r->next)
		if (resv_allows(a->c, r, a->uid, a->d->account))
			names_add(&l, r->name);
	tell_names(a, "reservation", resv_find(a->c, a->d->reservation) ? NULL : a->d->reservation,
		   &l);
}

/* ---- amounts ----------------------------------------------------------- */

static void tell_time(const struct advice *a)
{
	uint32_t most = a->part ? a->part->max_time_min : INFINITE;

	if (most != INFINITE && most != NO_VAL && a->d->time_limit != NO_VAL &&
	    a->d->time_limit > most)
		strbuf_printf(a->to, "partition %s allows --time=%u-%02u:%02u:00 at most",
			      a->part->name, most / 1440, most / 60 % 24, most % 60);
}

/* What a job asks of each node. */
struct node_need {
	uint64_t cpus, mem_mb, disk_mb;
	uint64_t *gres;                 /* by type; NULL: none */
};

static struct node_need need_of(const struct advice *a, struct arena *mem)
{
	const struct job_desc_msg *d = a->d;
	uint64_t per_task = asked(d->cpus_per_task, NO_VAL16) ? d->cpus_per_task : 1;
	uint64_t tasks = asked(d->num_tasks, NO_VAL) ? d->num_tasks : 1;
	uint64_t nodes = asked(d->max_nodes, NO_VAL) ? d->max_nodes : tasks;
	struct node_need n = { .cpus = per_task * ((tasks + nodes - 1) / nodes) };

	if (asked(d->ntasks_per_node, NO_VAL16) && per_task * d->ntasks_per_node > n.cpus)
		n.cpus = per_task * d->ntasks_per_node;
	if (asked(d->pn_min_cpus, NO_VAL16) && d->pn_min_cpus > n.cpus)
		n.cpus = d->pn_min_cpus;
	if (asked(d->pn_min_memory, NO_VAL64))
		n.mem_mb = d->pn_min_memory & MEM_PER_CPU ?
			(d->pn_min_memory & ~MEM_PER_CPU) * n.cpus : d->pn_min_memory;
	if (asked(d->pn_min_tmp_disk, NO_VAL))
		n.disk_mb = d->pn_min_tmp_disk;
	if (d->tres_per_node && *d->tres_per_node) {
		n.gres = arena_zalloc(mem, a->c->gres_type_count * sizeof(*n.gres));
		if (gres_parse(a->c, d->tres_per_node, n.gres, NULL) != E_OK)
			n.gres = NULL;
	}
	return n;
}

static bool tell_most(const struct advice *a, const char *what, uint64_t want, uint64_t have)
{
	if (want <= have)
		return false;
	strbuf_printf(a->to, "%llu%s a node asked; nodes of %s have %llu%s for jobs",
		      (unsigned long long)want, what, a->part->name, (unsigned long long)have, what);
	return true;
}

static bool tell_gres(const struct advice *a, const struct node_need *need)
{
	char what[128];

	for (uint32_t t = 0; need->gres && t < a->c->gres_type_count; t++) {
		uint64_t have = 0;

		bitset_foreach(i, a->part->nodes) {
			uint64_t n = 0;

			for (uint32_t k = 0; k < a->c->gres_type_count; k++)
				if (k == t || (gres_is_bare(a->c, t) && gres_same_name(a->c, k, t)))
					n += a->c->node[i]->gres[k].total;
			have = n > have ? n : have;
		}
		(void)snprintf(what, sizeof(what), " %s", a->c->gres_type[t]);
		if (tell_most(a, what, need->gres[t], have))
			return true;
	}
	return false;
}

/* No node will do: which amount is the one that none has? */
static void tell_nodes(const struct advice *a, struct arena *mem)
{
	struct node_need need;
	uint64_t cpus = 0, mb = 0, disk = 0;

	if (!a->part || hides(a, PRIVATE_NODES))
		return;
	need = need_of(a, mem);
	bitset_foreach(i, a->part->nodes) {
		const struct node *n = a->c->node[i];
		uint64_t left = core_spec_cpus_left(n);

		if (a->part->max_cpus_per_node && part_cpu_limit(a->c, a->part->max_cpus_per_node) < left)
			left = a->part->max_cpus_per_node;
		cpus = left > cpus ? left : cpus;
		mb = n->real_memory_mb - n->mem_spec_limit_mb > mb ?
			n->real_memory_mb - n->mem_spec_limit_mb : mb;
		disk = n->tmp_disk_mb > disk ? n->tmp_disk_mb : disk;
	}
	if (!tell_most(a, " CPUs", need.cpus, cpus) &&
	    !tell_most(a, "M memory", need.mem_mb, mb) &&
	    !tell_most(a, "M disk in /tmp", need.disk_mb, disk))
		(void)tell_gres(a, &need);
}

static void tell_node_count(const struct advice *a)
{
	const struct part *p = a->part;
	uint32_t want = asked(a->d->min_nodes, NO_VAL) ? a->d->min_nodes : 1;
	uint32_t most = p ? p->total_nodes : 0;

	if (!p)
		return;
	if (p->max_nodes < most)
		most = p->max_nodes;
	if (want > most)
		strbuf_printf(a->to, "%u nodes asked; partition %s gives a job %u at most", want,
			      p->name, most);
	else if (p->min_nodes != NO_VAL && want < p->min_nodes)
		strbuf_printf(a->to, "partition %s is for jobs of %u nodes or more", p->name,
			      p->min_nodes);
	else if (asked(a->d->min_cpus, NO_VAL) && a->d->min_cpus > part_most_cpus(p))
		strbuf_printf(a->to, "%u CPUs asked; partition %s has %llu", a->d->min_cpus,
			      p->name, (unsigned long long)part_most_cpus(p));
}

/* ---- which ------------------------------------------------------------- */

static void tell_about(const struct advice *a, enum err rc, struct arena *mem)
{
	switch (rc) {
	case E_INVALID_PARTITION_NAME:
	case E_DEFAULT_PARTITION_NOT_SET:
	case E_PARTITION_NOT_AVAIL:
	case E_JOB_MISSING_REQUIRED_PARTITION_GROUP:
		if (!hides(a, PRIVATE_PARTS))
			tell_partitions(a);
		break;
	case E_INVALID_ACCOUNT:
		tell_accounts(a);
		break;
	case E_INVALID_QOS:
		tell_qos(a);
		break;
	case E_INVALID_FEATURE:
	case E_INVALID_PREFER:
		if (!hides(a, PRIVATE_NODES))
			tell_features(a, mem);
		break;
	case E_INVALID_LICENSES:
		tell_licenses(a, mem);
		break;
	case E_RESERVATION_INVALID:
	case E_RESERVATION_ACCESS:
		tell_reservations(a);
		break;
	case E_INVALID_TIME_LIMIT:
		tell_time(a);
		break;
	case E_INVALID_NODE_COUNT:
	case E_TOO_MANY_REQUESTED_CPUS:
	case E_REQUESTED_PART_CONFIG_UNAVAILABLE:
		tell_node_count(a);
		if (!a->to->len)
			tell_time(a);
		break;
	case E_REQUESTED_NODE_CONFIG_UNAVAILABLE:
		tell_nodes(a, mem);
		if (!a->to->len)
			tell_node_count(a);
		break;
	default:
		break;
	}
}

void advice_add(const struct core *c, const struct core_event *ev, const struct job_desc_msg *d,
		enum err rc, struct err_text *why)
{
	struct arena mem = { 0 };
	struct strbuf text = { 0 };
	struct advice a = { .c = c, .d = d, .to = &text, .part = c->default_part, .sees_all = ev->caller.operator_ };
	size_t n = strlen(why->text);

	if (!conf_hints(c->conf) || submit_valid_id(ev, d, &a.uid, &a.gid) != E_OK)
		return;
	if (d->partition && *d->partition) {
		char first[256];

		(void)snprintf(first, sizeof(first), "%.*s", (int)strcspn(d->partition, ","),
			       d->partition);
		a.part = part_find(c, first);
	}
	if (hides(&a, PRIVATE_PARTS))
		a.part = NULL;
	tell_about(&a, rc, &mem);
	if (text.len)
		(void)snprintf(why->text + n, sizeof(why->text) - n, "%shint: %s", n ? "\n" : "",
			       text.s);
	strbuf_fini(&text);
	arena_fini(&mem);
}
