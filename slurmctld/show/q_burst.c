/* SPDX-License-Identifier: Apache-2.0
 *
 * scontrol show burst: pools, and who has what of them. */
#include <stdlib.h>

#include "slurmctld/core/state/burst.h"
#include "slurmctld/net/rpc.h"
#include "wire/proto/misc.h"

#define SHOWN_ALLOCATED 2       /* the state of every buffer in this list; its job has the exact one */

static int by_user_and_job(const void *a, const void *b)
{
	const struct burst_buffer_alloc *x = a, *y = b;
	uint64_t p = (uint64_t)x->user_id << 32 | x->job_id, q = (uint64_t)y->user_id << 32 | y->job_id;

	return (p > q) - (p < q);
}

static void buffers_fill(const struct ctld *c, struct request *r, struct burst_buffer_item *m)
{
	bool own_only = !r->caller.operator_ && (c->conf->burst.flags & BURST_PRIVATE || c->conf->privatedata & PRIVATE_JOBS);
	size_t n = 1;

	for (const struct buffer *b = c->core->burst->held; b; b = b->next)
		n++;
	m->items2 = arena_alloc(&r->mem, n * sizeof *m->items2);
	m->items3 = arena_alloc(&r->mem, n * sizeof *m->items3);
	for (const struct buffer *b = c->core->burst->held; b; b = b->next) {
		const struct job *j = b->job;

		if (own_only && j->uid != r->caller.uid)
			continue;
		m->items2[m->buffer_count++] = (struct burst_buffer_alloc){
			.account = job_str(j, JS_ACCOUNT), .array_job_id = j->array_job_id, .array_task_id = j->array_task_id,
			.create_time = burst_size_of(j).created, .job_id = j->id, .name = arena_printf(&r->mem, "%u", j->id),
			.partition = j->part ? j->part->name : NULL, .pool = b->pool ? b->pool->name : NULL,
			.qos = job_str(j, JS_QOS), .size = b->taken, .state = SHOWN_ALLOCATED, .user_id = j->uid };
	}
	qsort(m->items2, m->buffer_count, sizeof *m->items2, by_user_and_job);
	for (const struct burst_buffer_alloc *a = m->items2; a < m->items2 + m->buffer_count; a++)
		if (m->use_count && m->items3[m->use_count - 1].user_id == a->user_id)
			m->items3[m->use_count - 1].used += a->size;
		else if (a->size)
			m->items3[m->use_count++] = (struct burst_buffer_use){ .used = a->size, .user_id = a->user_id };
}

static void pools_fill(const struct burst *all, struct arena *mem, struct burst_buffer_item *m)
{
	size_t n = 1;

	for (const struct burst_pool *p = all->pools; p; p = p->next)
		n++;
	m->pools = arena_alloc(mem, n * sizeof *m->pools);
	for (const struct burst_pool *p = all->pools; p; p = p->next)
		if (p->reported)
			m->pools[m->pool_cnt++] = (struct burst_buffer_pool){
				.name = p->name, .total_space = p->total, .granularity = p->granularity,
				.unfree_space = p->unfree < p->total ? p->unfree : p->total, .used_space = p->used };
}

void rpc_q_bb(struct ctld *c, struct request *r)
{
	const struct conf_burst *conf = &c->conf->burst;
	struct burst_buffer_item lua = {
		.name = "lua", .allow_users = conf->allow.text, .deny_users = conf->deny.text, .flags = conf->flags, .granularity = 1,
		.poll_interval = conf->poll_sec, .other_timeout = conf->other_sec, .stage_in_timeout = conf->in_sec,
		.stage_out_timeout = conf->out_sec, .validate_timeout = conf->validate_sec };
	struct burst_buffer_info_msg m = { .record_count = c->core->burst != NULL, .items = &lua };

	if (c->core->burst) {
		pools_fill(c->core->burst, &r->mem, &lua);
		buffers_fill(c, r, &lua);
	}
	rpc_answer(c, r, RESPONSE_BURST_BUFFER_INFO, &m);
}
