/* SPDX-License-Identifier: Apache-2.0
 *
 * What the node takes while a step runs: all of that is the step's, whoever else is there.  Of GPUs
 * only its own count. */
#include <event2/event.h>
#include <stdlib.h>

#include "daemon/clock.h"
#include "slurmd/site/gpupower.h"
#include "slurmd/site/meter.h"
#include "slurmd/stepd/given/gresdev.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/track/acct.h"
#include "wire/base/words.h"

static struct meter *step_meter;
static struct gpu_choice step_gpus;

static void on_meter_due(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what, (void)arg;
	(void)meter_read(step_meter, clock_mono_usec() / 1000);
}

void acct_energy_start(const struct step *s)
{
	long named = acct_node_sec(s, "energy"), every_sec = named ? named : acct_task_sec(s);
	struct timeval every = { .tv_sec = every_sec > 0 && every_sec < METER_READ_SEC ? every_sec : METER_READ_SEC };

	step_gpus.spool_dir = s->start.spool_dir;
	if (words_have(s->conf->acctgatherenergytype, GPU_POWER_PLUGIN)) {
		struct gres_files files = gres_files(s, NULL);

		step_gpus.v = files.own;
		step_gpus.count = files.own_count;
		free(files.denied);
	}
	/* slurmd has said what is missing */
	step_meter = meter_open("", s->conf->acctgatherenergytype, &step_gpus, clock_mono_usec() / 1000, NULL);
	if (step_meter)
		event_add(event_new(s->base, -1, EV_PERSIST, on_meter_due, NULL), &every);
}

bool acct_energy_watts(uint32_t *watts)
{
	if (step_meter)
		*watts = meter_read(step_meter, clock_mono_usec() / 1000).watts;
	return step_meter;
}

static void energy_put(struct acct_side *side, uint64_t node, uint64_t least, uint64_t most, uint64_t sum)
{
	side->min[ACCT_ENERGY] = least;
	side->max[ACCT_ENERGY] = most;
	side->tot[ACCT_ENERGY] = sum;
	side->min_node[ACCT_ENERGY] = side->max_node[ACCT_ENERGY] = node;
}

void acct_energy_add(const struct step *s, struct acct *a, bool lately)
{
	uint64_t node = s->node_id + s->node_offset;
	struct meter_reading r;

	if (!step_meter)
		return;
	r = meter_read(step_meter, clock_mono_usec() / 1000);
	energy_put(&a->in, node, r.joules, r.joules, r.joules);
	energy_put(&a->out, node, r.least_watts, r.most_watts, lately ? r.watts : r.mean_watts);
}
