/* SPDX-License-Identifier: Apache-2.0
 *
 * See energy.h. */
#include "slurmd/job/energy.h"

#include <stdlib.h>

#include "daemon/clock.h"
#include "slurmd/site/meter.h"
#include "wire/base/log.h"
#include "wire/proto/node.h"

struct node_energy {
	char *kinds;
	struct meter *meter;            /* NULL: there are no such counters */
	struct event *timer;
};

static void on_energy_due(evutil_socket_t fd, short what, void *arg)
{
	const struct node_energy *e = arg;

	(void)fd, (void)what;
	(void)meter_read(e->meter, clock_mono_usec() / 1000);
}

void energy_follow(struct daemon *d)
{
	const char *kinds = d->site->conf->acctgatherenergytype;
	const struct timeval every = { .tv_sec = METER_READ_SEC };
	struct err_text why = { "" };
	struct node_energy *e = d->energy;

	if (!e) {
		e = d->energy = mem_zalloc(sizeof *e);
		e->timer = event_new(d->base, -1, EV_PERSIST, on_energy_due, e);
	}
	if (e->meter && streq(kinds, e->kinds))
		return;
	event_del(e->timer);
	meter_close(e->meter);
	free(e->kinds);
	e->kinds = mem_strdup(kinds);
	e->meter = meter_open("", kinds, clock_mono_usec() / 1000, &why);
	if (*why.text)
		log_error("%s", why.text);
	if (e->meter)
		event_add(e->timer, &every);
}

void energy_fill(const struct daemon *d, struct acct_gather_energy *out)
{
	struct meter_reading r;

	wire_init(&acct_gather_energy_desc, out);
	if (!d->energy || !d->energy->meter)
		return;
	r = meter_read(d->energy->meter, clock_mono_usec() / 1000);
	out->consumed_energy = out->previous_consumed_energy = r.joules;
	out->current_watts = r.watts;
	out->ave_watts = r.mean_watts;
	out->poll_time = time(NULL);
	out->slurmd_start_time = d->started;
}
