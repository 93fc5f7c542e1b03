/* SPDX-License-Identifier: Apache-2.0
 *
 * Reservations: shown; and the names in requests about them looked up before
 * the core sees them. */
#include <ctype.h>
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/tres.h"
#include "daemon/pool.h"
#include "slurmctld/show/fill.h"
#include "slurmctld/net/rpc.h"
#include "slurmctld/journal/commit.h"
#include "wire/base/people.h"
#include "wire/proto/resv.h"

/* ---- showing ----------------------------------------------------------- */

/* Which cores of each node. */
static void fill_cores(struct ctld *c, struct request *r, const struct resv *v,
		       struct reserve_info_members *m)
{
	struct reserve_info_members_item *item = arena_zalloc(&r->mem, (m->node_cnt + 1) *
							      sizeof *item);

	m->items = item;
	bitset_foreach(i, v->nodes) {
		char *text;

		if (!resv_cores_of(v, i))
			continue;
		text = bitset_to_ranges(resv_cores_of(v, i));
		item[m->core_spec_cnt].node_name = c->core->node[i]->name;
		item[m->core_spec_cnt++].core_id = arena_strdup(&r->mem, text);
		free(text);
	}
}

void fill_resv(struct ctld *c, struct request *r, const struct resv *v,
		      struct reserve_info_members *m)
{
	uint32_t cpus;

	wire_init(&reserve_info_members_desc, m);
	m->accounts = v->accounts;
	m->burst_buffer = v->burst_buffer;
	m->resv_watts = v->watts;
	m->comment = v->comment;
	m->features = v->features;
	m->flags = v->flags;
	m->licenses = v->licenses;
	m->max_start_delay = v->max_start_delay;
	m->name = v->name;
	m->node_list = v->node_text;
	m->partition = v->partition;
	m->purge_comp_time = v->purge_comp_time;
	m->start_time = resv_start(c->core, v);
	m->end_time = resv_end(c->core, v);
	if (m->start_time > m->end_time)        /* it has floated up to a fixed end */
		m->start_time = m->end_time;
	m->users = v->users;
	m->groups = v->groups;
	m->qos = v->qos;
	m->allowed_parts = v->allowed_parts;
	m->node_inx = v->nodes;
	m->node_cnt = v->nodes ? bitset_count(v->nodes) : 0;
	resv_count_cores(c->core, v, &m->core_cnt, &cpus);
	if (v->core_text)
		fill_cores(c, r, v, m);
	m->tres_str = resv_tres_text(c->core, v, &r->mem);
}

void rpc_q_resv(struct ctld *c, struct request *r)
{
	const struct resv_info_request_msg *q = r->body;
	bool hidden = rpc_private(c, r, PRIVATE_RESV);
	struct reserve_info_msg m;
	uint32_t n = 0;

	if (q->last_update - 1 >= c->core->last_resv_update) {
		rpc_answer_rc(c, r, E_NO_CHANGE_IN_DATA);
		return;
	}
	wire_init(&reserve_info_msg_desc, &m);
	m.last_update = clock_wall_usec() / 1000000;
	for (const struct resv *v = c->core->resv_first; v; v = v->next)
		n++;
	m.reservation_array = arena_zalloc(&r->mem, (n + 1) * sizeof *m.reservation_array);
	for (const struct resv *v = c->core->resv_first; v; v = v->next)
		if (!hidden || assoc_opens_resv(c->core, v, r->caller.uid))
			fill_resv(c, r, v, &m.reservation_array[m.record_count++]);
	rpc_answer(c, r, RESPONSE_RESERVATION_INFO, &m);
}

/* ---- names ------------------------------------------------------------- */

/* A request whose names are looked up in a thread of their own. */
struct lookup {
	struct work work;               /* first member */
	struct request *r;
	struct event_name name[2 * RESV_NAMES_MAX];     /* users and groups; the core refuses more */
	uint32_t count;
};

static void find_user(struct event_name *n)
{
	uint32_t uid = people_uid(n->name), *v;
	char *end;
	unsigned long number = strtoul(n->name, &end, 10);

	if (uid == UINT32_MAX && isdigit((unsigned char)*n->name) && !*end && number < UINT32_MAX)
		uid = (uint32_t)number;
	if (uid == UINT32_MAX)
		return;
	n->uids = v = mem_alloc(sizeof *v);
	*v = uid;
	n->uid_count = 1;
	n->found = true;
}

static void find_group(struct event_name *n)
{
	struct group *g;

	n->uids = people_members(n->name, &n->uid_count);
	g = n->uid_count ? NULL : people_group_named(n->name);
	n->found = n->uid_count || g;
	free(g);
}

static void look_up(struct lookup *l, const char *text, void (*find)(struct event_name *))
{
	char *copy = arena_strdup(&l->r->mem, text ? text : ""), *save = NULL;

	for (char *p = strtok_r(copy, ",", &save); p && l->count < 2 * RESV_NAMES_MAX;
	     p = strtok_r(NULL, ",", &save)) {
		struct event_name *n = &l->name[l->count++];

		n->name = p + (*p == '+' || *p == '-');
		find(n);
	}
}

static void lookup_run(struct work *w)
{
	struct lookup *l = (struct lookup *)w;
	const struct update_resv_msg *m = l->r->body;

	look_up(l, m->users, find_user);
	look_up(l, m->groups, find_group);
}

static void lookup_done(struct work *w)
{
	struct lookup *l = (struct lookup *)w;
	struct core_event ev = request_event(l->r);

	ev.names = l->name;
	ev.name_count = l->count;
	commit_run(l->r->ctld, &ev, l->r);
	for (uint32_t i = 0; i < l->count; i++)
		free((void *)(uintptr_t)l->name[i].uids);
	free(l);
}

void rpc_do_resv(struct ctld *c, struct request *r)
{
	struct lookup *l = mem_zalloc(sizeof *l);

	l->work.run = lookup_run;
	l->work.done = lookup_done;
	l->r = r;
	pool_submit(c->slow, &l->work);
}
