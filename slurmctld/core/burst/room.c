/* SPDX-License-Identifier: Apache-2.0
 *
 * Pools, and what buffers take of them. */
#include <stdlib.h>

#include "slurmctld/core/burst/buffers.h"

static struct burst_pool *pool_get(struct core *c, const char *name)
{
	struct burst_pool **at = &c->burst->pools;
	size_t size = strlen(name) + 1;

	while (*at && !streq((*at)->name, name))
		at = &(*at)->next;
	if (!*at) {
		*at = mem_zalloc(sizeof(**at) + size);
		(*at)->name = memcpy(*at + 1, name, size);
		(*at)->granularity = 1;
	}
	return *at;
}

void burst_pools_take(struct core *c, const struct burst_pool *first)
{
	for (struct burst_pool *p = c->burst->pools; p && first; p = p->next)
		p->total = 0;
	for (const struct burst_pool *told = first; told; told = told->next) {
		struct burst_pool *p = pool_get(c, told->name);

		p->reported = true;
		p->total = told->total;
		p->granularity = told->granularity;
		p->unfree = told->unfree == NO_VAL64 ? p->used : told->unfree;
	}
	c->burst->pools_known = true;
	c->wants_sched |= c->burst->waiting != NULL;
}

static void list_leave(struct buffer *b)
{
	*b->back = b->next;
	if (b->next)
		b->next->back = b->back;
}

static void list_join(struct buffer **first, struct buffer *b)
{
	b->next = *first;
	b->back = first;
	if (b->next)
		b->next->back = &b->next;
	*first = b;
}

void buffer_take(struct core *c, struct buffer *b, uint64_t bytes)
{
	struct burst_pool *p = b->pool;

	list_leave(b);
	list_join(&c->burst->held, b);
	if (p) {
		p->used += bytes - b->taken;
		p->unfree = (p->unfree > b->taken ? p->unfree - b->taken : 0) + bytes;
	}
	b->bytes = b->taken = bytes;
}

struct buffer *buffer_of(struct core *c, struct job *j)
{
	struct buffer *b = j->ties->buffer;
	struct burst_size size;

	if (b)
		return b;
	size = burst_size_of(j);
	b = job_ties(j)->buffer = mem_zalloc(sizeof(*b));
	b->job = j;
	b->bytes = size.bytes;
	b->pool = *size.pool ? pool_get(c, size.pool) : NULL;
	list_join(&c->burst->waiting, b);
	if (burst_state_of(j) != BURST_PENDING)
		buffer_take(c, b, size.bytes);
	return b;
}

void buffer_drop(struct core *c, struct buffer *b)
{
	buffer_take(c, b, 0);
	list_leave(b);
	job_ties(b->job)->buffer = NULL;
	free(b);
}

void burst_free(struct core *c)
{
	if (!c->burst)
		return;
	for (struct job *j = c->job_first; j; j = j->next)
		if (j->ties->buffer)
			buffer_drop(c, j->ties->buffer);
	for (struct burst_pool *p = c->burst->pools, *next; p; p = next) {
		next = p->next;
		free(p);
	}
	free(c->burst);
	c->burst = NULL;
}
