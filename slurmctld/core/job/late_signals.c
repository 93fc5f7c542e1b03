/* SPDX-License-Identifier: Apache-2.0
 *
 * Signals that did not reach a node, such as the one that asks for a checkpoint, wait until it registers.
 * One that may have arrived is never repeated.  As in the kernel, equal signals that wait are one. */
#include <signal.h>
#include <stdlib.h>

#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/job/orders.h"
#include "wire/proto/step.h"

#define LATE_SIGNALS_MAX 256    /* different ones, of a job */

bool order_never_arrived(const struct core_event *ev, uint32_t code)
{
	return ev->unsent || code == E_COMMUNICATIONS_CONNECTION_ERROR || code == E_COMMUNICATIONS_CONNECT_TIMEOUT ||
	       code == E_COMMUNICATIONS_SEND_ERROR || code == E_UNKNOWN_FORWARD_ADDR ||
	       code == E_PROTOCOL_AUTHENTICATION_ERROR;
}

static bool is_the_same(const struct late_signal *s, const struct cancel_tasks_msg *m, const struct node *n)
{
	return s->step_id == m->step_id.step_id && s->het_comp == m->step_id.step_het_comp && s->signal == m->signal &&
	       s->flags == m->flags && n->index < s->nodes->bits;
}

void late_signal_note(struct core *c, struct job *j, const struct core_event *ev, uint32_t code, struct effects *out)
{
	const struct cancel_tasks_msg *m = ev->sent;
	const struct node *n = c->node[ev->node];
	struct late_signal **at;
	uint32_t count = 0;

	/* Slurm's own signals, from NSIG on, end steps: job_orders_again() repeats those.  Each run of a job has its own sluid. */
	if (!m || !order_never_arrived(ev, code) || m->signal >= NSIG || m->step_id.sluid != j->sluid || !j->alloc)
		return;
	for (at = &j->alloc->late_signals; *at && !is_the_same(*at, m, n); at = &(*at)->next)
		count++;
	if (count == LATE_SIGNALS_MAX) {
		effect_log(out, 2, "JobId=%u: signal %u for node %s is lost: %u others wait", j->id, m->signal, n->name, count);
		return;
	}
	if (!*at) {
		*at = mem_alloc(sizeof(**at));
		**at = (struct late_signal){ .nodes = bitset_new(c->node_count), .step_id = m->step_id.step_id,
					     .het_comp = m->step_id.step_het_comp, .signal = m->signal, .flags = m->flags };
	}
	bitset_set((*at)->nodes, n->index);
}

/* Messages overtake each other, so of SIGSTOP and SIGCONT only the one goes out that the job's state shows. */
static bool is_outdated(const struct job *j, uint16_t signal)
{
	return signal == (j->state & JOB_STOPPED ? SIGCONT : SIGSTOP);
}

void late_signals_send(struct core *c, struct job *j, const struct node *n, struct effects *out)
{
	for (struct late_signal **at = &j->alloc->late_signals, *s; (s = *at);) {
		if (bitset_test(s->nodes, n->index) && job_is_running(j) && !is_outdated(j, s->signal))
			effect_node_add(signal_new(c, out, REQUEST_SIGNAL_TASKS, j, s->step_id, s->het_comp, s->signal, s->flags), n);
		bitset_clear(s->nodes, n->index);
		if (bitset_next(s->nodes, 0) != UINT32_MAX) {
			at = &s->next;
			continue;
		}
		*at = s->next;
		bitset_free(s->nodes);
		free(s);
	}
}
