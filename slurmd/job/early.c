/* SPDX-License-Identifier: Apache-2.0
 *
 * See early.h.  Most orders that find no step are late, not early, and nothing tells them apart: so they stay in a
 * ring until newer ones need the room.  A requeued job numbers its steps anew, which the time of an order guards. */
#include "slurmd/job/early.h"

#include <signal.h>
#include <stdlib.h>
#include <time.h>

#include "slurmd/job/jobs.h"

#define ORDERS 1024
#define JOB_ORDERS 128          /* so that one job does not push out those of the others */
#define TEXT_BYTES 4096
#define HANDLER_SEC 1           /* for a new program to set up its handlers: a warning would kill it */

static struct order {
	uint32_t job_id;                /* 0: the place is free */
	uint32_t step_id, het_comp;
	enum stepd_op op;
	uint32_t uid, signal, flags;
	time_t came;
	char *text;                     /* the text of a notification, freed when the place is used again */
} ring[ORDERS];
static unsigned oldest;

static struct order *order_at(unsigned k)
{
	return &ring[(oldest + k) % ORDERS];
}

/* A place behind the job's other orders.  A job that has JOB_ORDERS loses its oldest, but never its suspension. */
static struct order *place_for(uint32_t job_id)
{
	struct order *last = NULL;
	unsigned count = 0;

	for (unsigned k = 0; k < ORDERS; k++)
		count += ring[k].job_id == job_id;
	if (count < JOB_ORDERS) {
		oldest = (oldest + 1) % ORDERS;
		return order_at(ORDERS - 1);
	}
	for (unsigned k = 0; k < ORDERS; k++) {
		struct order *o = order_at(k);

		if (o->job_id != job_id || o->op == STEPD_SUSPEND)
			continue;
		if (last) {
			struct order dropped = *last;

			*last = *o;
			*o = dropped;
		}
		last = o;
	}
	return last ? last : order_at(0);
}

void early_keep(const struct stepd_request *q, uint32_t job_id, uint32_t step_id, uint32_t het_comp)
{
	struct order *o = place_for(job_id);

	free(o->text);
	*o = (struct order){ job_id, step_id, het_comp, q->op, q->uid, q->signal, q->flags, time(NULL),
			     q->text ? mem_printf("%.*s", TEXT_BYTES, q->text) : NULL };
}

static bool order_is_for(const struct order *o, const struct step *s)
{
	return o->job_id == s->job_id && (o->step_id == NO_VAL || o->step_id == s->step_id) &&
	       (o->het_comp == NO_VAL || o->het_comp == s->het_comp);
}

/* Stopping and continuing are not delayed, so that they keep their order with what comes later. */
static bool is_for_handler(const struct order *o)
{
	return o->op == STEPD_SIGNAL && o->signal < NSIG && o->signal != SIGKILL && o->signal != SIGSTOP &&
	       o->signal != SIGTSTP && o->signal != SIGCONT;
}

static void on_due(evutil_socket_t fd, short what, void *ask)
{
	(void)fd, (void)what;
	ask_start(ask);
}

void early_deliver(const struct step *s, time_t granted)
{
	for (unsigned k = 0; k < ORDERS; k++) {
		const struct order *o = order_at(k);
		struct ask *a;

		if (!order_is_for(o, s) || o->came < granted)
			continue;
		if (o->op == STEPD_SUSPEND) {
			jobs_suspend(s->d, s->job_id, true);
			continue;
		}
		a = ask_new(s->d, o->op, o->uid);
		a->q.signal = o->signal;
		a->q.flags = o->flags;
		a->q.text = arena_strdup(&a->mem, o->text);
		ask_add(a, s);
		if (!is_for_handler(o) || event_base_once(s->d->base, -1, EV_TIMEOUT, on_due, a, &(struct timeval){ .tv_sec = HANDLER_SEC }))
			ask_start(a);
	}
}

static void orders_drop(uint32_t job_id, bool all)
{
	for (struct order *o = ring; o < ring + ORDERS; o++)
		if (o->job_id == job_id && (all || o->op == STEPD_SUSPEND))
			o->job_id = 0;
}

void early_resumed(uint32_t job_id)
{
	orders_drop(job_id, false);
}

void early_forget(uint32_t job_id)
{
	orders_drop(job_id, true);
}
