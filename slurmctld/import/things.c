/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes, partitions, reservations, triggers and crontabs of stock's. */
#include <dirent.h>
#include <errno.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "slurmctld/core/resv/resv_i.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/trigger.h"
#include "slurmctld/import/import_i.h"
#include "wire/proto/base.h"
#include "wire/proto/saved.h"
#include "wire/proto/stepmgr.h"

/* ---- nodes --------------------------------------------------------------------- */

/* States that follow from what is there: they are found out anew. */
#define NODE_DERIVED (NODE_STATE_BASE | NODE_STATE_COMPLETING | NODE_STATE_PLANNED | \
		      NODE_STATE_RES | NODE_STATE_MAINT | NODE_STATE_BLOCKED)

static void node_take(struct core *c, const struct node_record *r)
{
	struct node *n = r->name ? node_find(c, r->name) : NULL;
	uint32_t base = r->node_state & NODE_STATE_BASE;
	const struct { char **to; const char *v; } all[] = {
		{ &n->comment, r->comment }, { &n->extra, r->extra }, { &n->reason, r->reason },
		{ &n->features, r->features }, { &n->features_active, r->features_act },
		{ &n->instance_id, r->instance_id }, { &n->instance_type, r->instance_type },
		{ &n->mcs_label, r->mcs_label }, { &n->topology, r->topology_str },
	};

	if (!n || base >= NODE_STATE_END)
		return;
	for (size_t i = 0; i < sizeof all / sizeof *all; i++)
		if (all[i].v && *all[i].v)
			node_set_str(all[i].to, all[i].v);
	if (n->state & (NODE_STATE_CLOUD | NODE_STATE_DYNAMIC_NORM)) {
		node_set_str(&n->addr, r->comm_name);
		node_set_str(&n->hostname, r->node_hostname);
	}
	if (base == NODE_STATE_ALLOCATED || base == NODE_STATE_MIXED)
		base = NODE_STATE_IDLE;
	n->state = base | (r->node_state & ~NODE_DERIVED) |
		   (n->state & (NODE_STATE_CLOUD | NODE_STATE_DYNAMIC_NORM));
	n->next_state = r->next_state;
	if (r->cpu_bind)
		n->cpu_bind = r->cpu_bind;
	n->reason_uid = r->reason_uid;
	n->reason_time = r->reason_time;
	n->resume_after = r->resume_after;
	n->reboot_time = r->boot_req_time;
	n->power_time = n->state & NODE_STATE_POWERING_UP ? r->boot_req_time : r->power_save_req_time;
	n->last_busy = r->last_busy;
	n->version_known = wire_version_find(r->protocol_version, &n->version);
	if (n->state & NODE_STATE_DEGRADED) {   /* we drain no parts: a broken device would be handed out again */
		printf("drained as a whole: node %s, of which a part was drained\n", n->name);
		n->state = (n->state & ~(uint32_t)NODE_STATE_DEGRADED) | NODE_STATE_DRAIN;
		if (!n->reason)
			node_set_str(&n->reason, "a part was drained under Slurm");
	}
	if (!(n->state & NODE_POWER_AWAY))
		import_node_gres(c, r, n);
}

enum err import_nodes(struct import *im, struct err_text *why)
{
	struct saved_file f;
	struct saved_nodes head;
	struct saved_node r;
	enum err e = saved_open(im->dir, "node_state", SAVED_HEAD, &f, why);

	if (!e && f.bytes) {
		wire_unpack(&f.in, &saved_nodes_desc, &head, f.release);
		for (uint32_t i = 0; !f.in.failed && i < head.sackds_count &&
		     head.sackds_count != NO_VAL; i++) {
			const struct saved_sackd *s = &head.sackds[i];
			struct wire_addr a = { 0 };

			import_address(s->addr ? s->addr : s->host, &a);
			a.port = s->port ? s->port : im->core->conf->slurmdport;
			if (s->host && a.family)
				sackd_put(im->core, im->core->last_sackd_id + 1, s->host, &a,
					  s->release);
		}
	}
	while (saved_next(&f, &saved_node_desc, &r, &e, why)) {
		if (r.node.name && !node_find(im->core, r.node.name)) {
			printf("stays behind: node %s, which slurm.conf does not name\n", r.node.name);
			continue;
		}
		node_take(im->core, &r.node);
		im->nodes++;
	}
	saved_close(&f);
	return e;
}

/* ---- partitions ------------------------------------------------------------------ */

static bool text_differs(const char *a, const char *b)
{
	if (a && !strcasecmp(a, "ALL"))
		a = NULL;
	if (b && !strcasecmp(b, "ALL"))
		b = NULL;
	return strcmp(a ? a : "", b ? b : "") != 0;
}

static bool nodes_differ(const struct core *c, const struct part *p, const char *text)
{
	struct bitset *set = bitset_new(c->node_count);
	bool differ = text && nodes_parse(c, text, set, NULL) == E_OK &&
		      !bitset_equal(set, p->nodes);

	bitset_free(set);
	return differ;
}

#define PART_FLAGS_KEPT (PART_FLAG_DEFAULT | PART_FLAG_HIDDEN | PART_FLAG_NO_ROOT | \
			 PART_FLAG_ROOT_ONLY | PART_FLAG_REQ_RESV | PART_FLAG_LLN | \
			 PART_FLAG_EXCLUSIVE_USER | PART_FLAG_PDOI | PART_FLAG_EXCLUSIVE_TOPO)

/* Only what an admin changed is kept: of the rest slurm.conf goes on to say how it is. */
static bool part_differs(const struct core *c, const struct part *p, const struct part_record *r)
{
	bool d = (p->flags & PART_FLAGS_KEPT) != (r->flags & PART_FLAGS_KEPT) ||
		 nodes_differ(c, p, r->nodes) || (r->min_nodes > 1 && p->min_nodes != r->min_nodes);

#define SAME(ours, theirs) d |= p->ours != r->theirs;
#define PART_NUMBERS
#include "slurmctld/import/part.def"
#undef PART_NUMBERS
#undef SAME
#define TEXT(ours, theirs) d |= text_differs(p->ours, r->theirs);
#define PART_TEXTS
#include "slurmctld/import/part.def"
#undef PART_TEXTS
#undef TEXT
	return d;
}

static void part_take(struct import *im, const struct part_record *r)
{
	struct core *c = im->core;
	struct part *p = r->name ? part_find(c, r->name) : NULL;

	if (!r->name || (p && !part_differs(c, p, r)))
		return;
	if (!p)
		p = part_new(c, r->name);
#define SAME(ours, theirs) p->ours = r->theirs;
#define PART_NUMBERS
#include "slurmctld/import/part.def"
#undef PART_NUMBERS
#undef SAME
#define TEXT(ours, theirs) part_set_str(p, &p->ours, r->theirs);
#define PART_TEXTS
#include "slurmctld/import/part.def"
#undef PART_TEXTS
#undef TEXT
	p->flags = r->flags & PART_FLAGS_KEPT;
	if (r->min_nodes > 1)
		p->min_nodes = r->min_nodes;
	if (nodes_differ(c, p, r->nodes)) {
		node_set_str(&p->node_text, r->nodes);
		bitset_clear_all(p->nodes);
		(void)nodes_parse(c, r->nodes, p->nodes, NULL);
	}
	part_dirty(c, p);
	im->parts++;
}

enum err import_parts(struct import *im, struct err_text *why)
{
	struct saved_file f;
	struct part_record r;
	enum err e = saved_open(im->dir, "part_state", SAVED_HEAD, &f, why);

	while (saved_next(&f, &part_record_desc, &r, &e, why))
		part_take(im, &r);
	saved_close(&f);
	return e;
}

/* ---- reservations ------------------------------------------------------------------ */

/* The cores and gres that it has of each node, unless it has whole nodes. */
static void cores_take(const struct core *c, const struct saved_resv *s, struct resv *r)
{
	const struct job_resources *res = &s->cores;
	struct arena mem = { 0 };
	char **names = NULL;
	uint32_t n = 0, off = 0, at = UINT32_MAX;       /* stock's number of the node */

	if (s->ctld_flags & RESV_FULL_NODES || res->nhosts == NO_VAL || !res->core_bitmap)
		return;
	if (hostlist_expand(res->nodes, &mem, &names, &n, NULL))
		n = 0;
	r->nodes = bitset_new(c->node_count);
	resv_cores_alloc(r, c->node_count);
	for (uint32_t i = 0; i < n; i++) {
		const struct node *nd = node_find(c, names[i]);

		at = import_resv_place(s, at + 1);
		if (!nd || r->cores[nd->index])
			continue;
		bitset_set(r->nodes, nd->index);
		r->cores[nd->index] = bitset_new(nd->cores);
		for (uint32_t k = 0; k < nd->cores && off + k < res->core_bitmap->bits; k++)
			if (bitset_test(res->core_bitmap, off + k))
				bitset_set(r->cores[nd->index], k);
		off += nd->cores;
		import_resv_gres(c, s, at, r, nd);
	}
	if (off)
		resv_texts_make(c, r);
	arena_fini(&mem);
}

/* Groups are looked up when slurmctld runs. */
static void uids_find(struct resv *r)
{
	const char *list = r->users ? r->users : r->groups;
	char *copy = mem_strdup(list ? list : ""), *save = NULL;

	for (char *p = strtok_r(copy, ",", &save); p; p = strtok_r(NULL, ",", &save)) {
		const struct passwd *pw = r->users ? getpwnam(p + (*p == '-')) : NULL;

		r->per_name = mem_realloc(r->per_name, (r->name_count + 1) * sizeof *r->per_name);
		r->per_name[r->name_count++] = pw != NULL;
		if (!pw)
			continue;
		r->uids = mem_realloc(r->uids, (r->uid_count + 1) * sizeof *r->uids);
		r->uids[r->uid_count++] = pw->pw_uid;
	}
	free(copy);
}

static void resv_take(struct import *im, const struct saved_resv *s)
{
	struct core *c = im->core;
	struct resv **at = &c->resv_first, *r = mem_zalloc(sizeof *r);
	const struct { char **to; const char *v; } all[] = {
		{ &r->name, s->name }, { &r->users, s->users }, { &r->groups, s->groups },
		{ &r->accounts, s->accounts }, { &r->features, s->features },
		{ &r->licenses, s->licenses }, { &r->partition, s->partition },
		{ &r->comment, s->comment }, { &r->qos, s->qos },
		{ &r->allowed_parts, s->allowed_parts }, { &r->burst_buffer, s->burst_buffer },
		{ &r->node_text, s->node_list },
	};

	for (size_t i = 0; i < sizeof all / sizeof *all; i++)
		node_set_str(all[i].to, all[i].v);
	r->id = s->id;
	r->flags = s->flags & ~RESV_HAS_GRES;
	/* before 25.05 start_time is that of the last change, as the accounts have it */
	r->start = s->start_time_first && !(s->flags & RESV_TIME_FLOAT) ? s->start_time_first : s->start_time;
	r->end = s->end_time;
	r->duration_min = s->duration;
	r->max_start_delay = s->max_start_delay;
	r->purge_comp_time = s->purge_comp_time;
	r->watts = s->watts;
	r->user_not = (s->ctld_flags & RESV_USER_NOT) != 0;
	r->account_not = (s->ctld_flags & RESV_ACCOUNT_NOT) != 0;
	r->phase = s->ctld_flags & RESV_EPILOG_RAN ? PHASE_OVER : s->ctld_flags & RESV_PROLOG_RAN ? PHASE_BEGUN : PHASE_AHEAD;
	r->idle_since = s->idle_start_time;
	r->recorded = s->start_time;
	cores_take(c, s, r);
	r->utc_offset = resv_utc_offset(c, r->start);
	uids_find(r);
	while (*at && (*at)->id < r->id)
		at = &(*at)->next;
	r->next = *at;
	*at = r;
	im->resvs++;
}

enum err import_resvs(struct import *im, struct err_text *why)
{
	struct saved_file f;
	struct saved_resvs head;
	struct saved_resv r;
	enum err e = saved_open(im->dir, "resv_state", SAVED_HEAD, &f, why);

	if (!e && f.bytes) {
		wire_unpack(&f.in, &saved_resvs_desc, &head, f.release);
		im->core->next_resv_id = head.last_suffix + 1;
	}
	while (saved_next(&f, &saved_resv_desc, &r, &e, why)) {
		if (r.name && r.id && !resv_find(im->core, r.name))
			resv_take(im, &r);
		else
			import_refuse(im, "a reservation's record is damaged");
	}
	saved_close(&f);
	return e;
}

/* ---- triggers --------------------------------------------------------------------- */

enum { TRIGGER_WAITS, TRIGGER_WENT_OFF, TRIGGER_HAS_RUN };

static void trigger_take(struct import *im, const struct saved_trigger *s)
{
	struct core *c = im->core;
	struct trigger **at = &c->trig_first, *t;

	if (!s->program || (s->state == TRIGGER_HAS_RUN && !(s->flags & TRIGGER_PERM)))
		return;
	t = mem_zalloc(sizeof *t);
	t->id = s->id;
	t->flags = s->flags;
	t->res_type = s->res_type;
	t->trig_type = s->trig_type;
	t->offset = s->state == TRIGGER_WAITS ? (uint16_t)s->offset : TRIGGER_OFFSET;
	t->uid = s->uid;
	t->gid = s->gid;
	t->res_id = mem_strdup(s->res_id);
	t->program = mem_strdup(s->program);
	if (t->res_type == TRIGGER_RES_JOB && t->res_id)
		t->job_id = (uint32_t)strtoul(t->res_id, NULL, 10);
	if (s->state == TRIGGER_WENT_OFF) {
		t->arg = mem_strdup(t->res_id ? t->res_id : "");
		t->due = s->offset;
	}
	while (*at)
		at = &(*at)->next;
	*at = t;
	im->triggers++;
}

enum err import_triggers(struct import *im, struct err_text *why)
{
	struct saved_file f;
	struct saved_trigger r;
	enum err e = saved_open(im->dir, "trigger_state", SAVED_HEAD, &f, why);

	while (saved_next(&f, &saved_trigger_desc, &r, &e, why))
		trigger_take(im, &r);
	saved_close(&f);
	return e;
}

/* ---- crontabs ---------------------------------------------------------------------- */

/* The text, a NUL, and "2-3,7-7," when lines of it are disabled. */
static void crontab_take(struct import *im, uint32_t uid, const char *text, size_t len)
{
	struct crontab *t = crontab_put(im->core, uid, text);
	size_t more = strlen(text) + 1;

	if (more < len)
		t->disabled = mem_strndup(text + more, len - more - (text[len - 1] == ','));
	im->crontabs++;
}

enum err import_crontabs(struct import *im, struct err_text *why)
{
	char *path = mem_printf("%s/crontab", im->dir);
	DIR *d = opendir(path);
	struct dirent *f;
	enum err e = E_OK;

	while (d && !e && (f = readdir(d))) {
		char *name = strncmp(f->d_name, "crontab.", 8) ? NULL :
			     mem_printf("%s/%s", path, f->d_name), *end;
		unsigned long uid = name ? strtoul(f->d_name + 8, &end, 10) : 0;
		size_t len = 0;
		uint8_t *text = name && !*end && end > f->d_name + 8 ? saved_read(name, &len) : NULL;

		if (text) {
			crontab_take(im, (uint32_t)uid, (const char *)text, len);
		} else if (name && !*end) {
			e = err_set(why, E_FAIL, "%s: %s", name, strerror(errno));
		}
		free(text);
		free(name);
	}
	if (d)
		closedir(d);
	free(path);
	return e;
}
