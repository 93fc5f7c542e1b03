/* SPDX-License-Identifier: Apache-2.0
 *
 * See energy.h. */
#include "slurmd/job/energy.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "slurmd/job/bmc.h"
#include "slurmd/job/children.h"
#include "slurmd/site/gpupower.h"
#include "slurmd/site/meter.h"
#include "wire/base/log.h"
#include "wire/base/words.h"
#include "wire/proto/node.h"

struct node_energy {
	char *kinds;
	struct meter *meter;            /* NULL: there are no such counters */
	struct event *timer;
	struct bmc *bmc;
	struct gpu_choice gpus;
	pid_t asker;                    /* of the GPUs' drivers; 0: none runs */
	int asker_fd;                   /* its stdin */
	int asker_status;               /* of the last one */
};

static void on_asker_ended(void *arg, int status)
{
	struct node_energy *e = arg;

	if (status != e->asker_status && words_have(e->kinds, GPU_POWER_PLUGIN))
		log_error(GPU_POWER_PLUGIN " measures nothing here: %s",
			  WEXITSTATUS(status) == GPU_POWER_NO_GPU ? "no GPU tells its power" :
			  WEXITSTATUS(status) == GPU_POWER_NO_FILE ? "gpu_power in SlurmdSpoolDir cannot be written" :
			  "the process that asks the drivers has died");
	e->asker_status = status;
	e->asker = 0;
	close(e->asker_fd);
}

static void asker_start(struct daemon *d, struct node_energy *e)
{
	const char *argv[] = { "slurmstepd", "gpu-power", e->gpus.spool_dir, NULL };
	int ends[2];

	if (pipe2(ends, O_CLOEXEC) < 0) {
		log_error(GPU_POWER_PLUGIN ": pipe: %m");
		return;
	}
	e->asker = children_start(d, d->site->stepd_path, (char *const *)argv, environ, ends[0], -1, on_asker_ended, e);
	e->asker_fd = ends[1];
	if (e->asker < 0) {
		log_error(GPU_POWER_PLUGIN ": %s: %m", argv[0]);
		e->asker = 0;
		close(ends[1]);
	}
	close(ends[0]);
}

/* Also once a minute: the driver may be loaded after slurmd has started. */
static void asker_follow(struct daemon *d)
{
	bool wanted = words_have(d->site->conf->acctgatherenergytype, GPU_POWER_PLUGIN);
	struct node_energy *e = d->energy;

	if (wanted && !e->asker)
		asker_start(d, e);
	else if (!wanted && e->asker)
		(void)kill(e->asker, SIGKILL);
}

static void on_energy_due(evutil_socket_t fd, short what, void *arg)
{
	struct daemon *d = arg;

	(void)fd, (void)what;
	asker_follow(d);
	(void)meter_read(d->energy->meter, clock_mono_usec() / 1000);
}

void energy_follow(struct daemon *d)
{
	const char *kinds = d->site->conf->acctgatherenergytype;
	const struct timeval every = { .tv_sec = METER_READ_SEC };
	struct err_text why = { "" };
	struct node_energy *e = d->energy;

	if (!e) {
		e = d->energy = mem_zalloc(sizeof *e);
		e->timer = event_new(d->base, -1, EV_PERSIST, on_energy_due, d);
		e->gpus = (struct gpu_choice){ .spool_dir = mem_strdup(d->site->spool_dir), .all = true };
		e->bmc = bmc_new(d);
	}
	bmc_follow(e->bmc);
	asker_follow(d);
	if (e->meter && streq(kinds, e->kinds))
		return;
	event_del(e->timer);
	meter_close(e->meter);
	free(e->kinds);
	e->kinds = mem_strdup(kinds);
	e->meter = meter_open("", kinds, &e->gpus, clock_mono_usec() / 1000, &why);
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
