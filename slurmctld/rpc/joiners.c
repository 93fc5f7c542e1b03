/* SPDX-License-Identifier: Apache-2.0
 *
 * See joiners.h. */
#include "slurmctld/rpc/joiners.h"

#include <stdlib.h>

#include "daemon/clock.h"
#include "slurmctld/agent/agent.h"
#include "slurmctld/rpc/rpc.h"
#include "slurmctld/site/dynamic.h"
#include "wire/base/hostlist.h"
#include "wire/base/log.h"
#include "wire/proto/node.h"

#define DYNAMIC_NORM 2          /* slurmd -Z */
#define PAUSE_MOST_USEC 1000000

struct joiners {
	struct ctld *ctld;
	struct request **waiting;
	uint32_t count, room;
	struct watch timer;
	int64_t pause_until;            /* monotonic; other requests get as much time as the last nodes have taken */
};

static const struct node_registration_status_msg *message(const struct request *r)
{
	return r->body;
}

static bool is_unknown(const struct ctld *c, const struct request *r)
{
	const struct node_registration_status_msg *m = message(r);

	return m->dynamic_type == DYNAMIC_NORM && m->node_name && m->dynamic_conf && r->caller.root_or_slurm &&
		!conf_node_find(c->conf, m->node_name);
}

static void register_known(struct ctld *c, struct request *r)
{
	agent_node_registers(c->agent);
	rpc_core(c, r);
}

static int name_then_arrival(const void *a, const void *b)
{
	const struct request *x = *(struct request *const *)a, *y = *(struct request *const *)b;
	int names = hostlist_name_cmp(message(x)->node_name, message(y)->node_name);

	return names ? names : (x->start_usec > y->start_usec) - (x->start_usec < y->start_usec);
}

/* A node may have asked twice, or have been created meanwhile. */
static void nodes_add(struct ctld *c, struct request **r, uint32_t count)
{
	struct dynamic_joiner *v = mem_zalloc(count * sizeof(*v));
	uint32_t n = 0;

	qsort(r, count, sizeof(*r), name_then_arrival);
	for (uint32_t i = 0; i < count; i++) {
		if (!is_unknown(c, r[i]) || (i && streq(message(r[i - 1])->node_name, message(r[i])->node_name)))
			continue;
		v[n].name = message(r[i])->node_name;
		v[n].line = message(r[i])->dynamic_conf;
		(void)wire_addr_ip(&r[i]->caller.peer, v[n++].addr);
	}
	dynamic_join(c, v, n);
	for (uint32_t i = 0; i < n; i++)
		if (v[i].result)
			log_error("node %s cannot be added: %s", v[i].name, v[i].why.text);
		else
			log_info("node %s is new: %s", v[i].name, v[i].line);
	free(v);
}

static bool serves(const struct ctld *c)
{
	return c->active && !c->ending && !c->lost;
}

static void on_timer(void *arg, short what)
{
	struct joiners *all = arg;
	struct ctld *c = all->ctld;
	int64_t begun = clock_mono_usec(), now;

	(void)what;
	if (serves(c))
		nodes_add(c, all->waiting, all->count);
	for (uint32_t i = 0; i < all->count; i++)
		if (serves(c))
			register_known(c, all->waiting[i]);
		else
			rpc_answer_rc(c, all->waiting[i], E_IN_STANDBY_MODE);
	all->count = 0;
	now = clock_mono_usec();
	all->pause_until = now + (now - begun < PAUSE_MOST_USEC ? now - begun : PAUSE_MOST_USEC);
}

void rpc_do_register(struct ctld *c, struct request *r)
{
	struct joiners *all = c->joiners;
	int64_t pause;

	if (!is_unknown(c, r)) {
		register_known(c, r);
		return;
	}
	if (!all) {
		all = c->joiners = mem_zalloc(sizeof(*all));
		all->ctld = c;
		watch_init(&all->timer, c->loop, -1, on_timer, all);
	}
	if (all->count == all->room) {
		all->room = all->room ? 2 * all->room : 16;
		all->waiting = mem_realloc(all->waiting, all->room * sizeof(*all->waiting));
	}
	all->waiting[all->count++] = r;
	pause = all->pause_until - clock_mono_usec();
	if (all->count == 1)
		watch_wait(&all->timer, 0, pause > 0 ? pause : 0);
}

void joiners_free(struct joiners *all)
{
	if (!all)
		return;
	watch_stop(&all->timer);
	for (uint32_t i = 0; i < all->count; i++)
		request_free(all->waiting[i]);
	free(all->waiting);
	free(all);
}
