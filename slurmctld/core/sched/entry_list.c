/* SPDX-License-Identifier: Apache-2.0
 *
 * The scheduler's lists of jobs: those that are put aside, and those that have not been told a reason yet. */
#include "slurmctld/core/sched/sched_i.h"

void entry_list_add(struct list_head *l, struct sched_entry *e)
{
	e->prev = l->last;
	e->next = NULL;
	if (l->last)
		l->last->next = e;
	else
		l->first = e;
	l->last = e;
	l->count++;
}

void entry_list_del(struct list_head *l, struct sched_entry *e)
{
	if (e->prev)
		e->prev->next = e->next;
	else
		l->first = e->next;
	if (e->next)
		e->next->prev = e->prev;
	else
		l->last = e->prev;
	e->prev = e->next = NULL;
	l->count--;
}

void queue_fresh_done(struct sched *s, struct sched_entry *e)
{
	if (e->fresh) {
		e->fresh = false;
		entry_list_del(&s->fresh, e);
	}
}
