/* SPDX-License-Identifier: Apache-2.0
 *
 * Triggers: shown; and the programs of new ones looked at before the core
 * takes them. */
#include <ctype.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "slurmctld/core/state/trigger.h"
#include "daemon/pool.h"
#include "slurmctld/net/rpc.h"
#include "slurmctld/journal/commit.h"
#include "slurmctld/site/programs.h"
#include "wire/base/log.h"
#include "wire/proto/misc.h"

void rpc_q_triggers(struct ctld *c, struct request *r)
{
	struct trigger_msg m;
	uint32_t n = 0;

	wire_init(&trigger_msg_desc, &m);
	for (const struct trigger *t = c->core->trig_first; t; t = t->next)
		n++;
	m.items = arena_zalloc(&r->mem, (n + 1) * sizeof *m.items);
	for (const struct trigger *t = c->core->trig_first; t; t = t->next) {
		struct trigger_item *i = &m.items[m.record_count];

		if (t->arg)     /* went off, waits for its time */
			continue;
		m.record_count++;
		wire_init(&trigger_item_desc, i);
		i->flags = t->flags;
		i->trig_id = t->id;
		i->res_type = t->res_type;
		i->res_id = t->res_id;
		i->trig_type = t->trig_type;
		i->offset = t->offset;
		i->user_id = t->uid;
		i->program = t->program;
	}
	rpc_answer(c, r, RESPONSE_TRIGGER_GET, &m);
}

struct lookup {
	struct work work;               /* first member */
	struct request *r;              /* for the main thread */
	struct arena mem;
	uint32_t uid, gid, count;
	char **path;
	struct event_name *program;
};

static bool may_run(const struct lookup *l, char *path)
{
	struct stat st;
	unsigned mode;

	for (char *p = path; *p; p++)
		if (isspace((unsigned char)*p))
			*p-- = '\0';
	if (stat(path, &st)) {
		log_info("trigger program %s not found", path);
		return false;
	}
	if (!S_ISREG(st.st_mode)) {
		log_info("trigger program %s not a regular file", path);
		return false;
	}
	mode = st.st_uid == l->uid ? st.st_mode >> 6 :
		st.st_gid == l->gid ? st.st_mode >> 3 : st.st_mode;
	if (!(mode & 1))
		log_info("trigger program %s not executable", path);
	return mode & 1;
}

static void lookup_run(struct work *w)
{
	struct lookup *l = (struct lookup *)w;

	for (uint32_t i = 0; i < l->count; i++)
		l->program[i].found = may_run(l, l->path[i]);
}

static void lookup_done(struct work *w)
{
	struct lookup *l = (struct lookup *)w;
	struct core_event ev = request_event(l->r);

	ev.names = l->program;
	ev.name_count = l->count;
	commit_run(l->r->ctld, &ev, l->r);
	arena_fini(&l->mem);
	free(l);
}

void rpc_do_trigger_set(struct ctld *c, struct request *r)
{
	const struct trigger_msg *m = r->body;
	enum err rc = trigger_refusal(c->core, &r->caller, m->record_count);
	struct lookup *l;

	if (rc != E_OK) {
		rpc_answer_rc(c, r, rc);
		return;
	}
	l = mem_alloc(sizeof *l);
	*l = (struct lookup){ .work = { .run = lookup_run, .done = lookup_done }, .r = r,
			      .uid = r->caller.uid, .gid = r->caller.gid, .count = m->record_count };
	l->program = arena_zalloc(&l->mem, (l->count + 1) * sizeof *l->program);
	l->path = arena_alloc(&l->mem, (l->count + 1) * sizeof *l->path);
	for (uint32_t i = 0; i < l->count; i++)
		l->path[i] = arena_strdup(&l->mem, m->items[i].program ? m->items[i].program : "");
	pool_submit(programs_thread(c->programs, RUN_PLAIN, l->uid), &l->work);
}
