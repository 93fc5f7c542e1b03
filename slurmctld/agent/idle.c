/* SPDX-License-Identifier: Apache-2.0
 *
 * GPUs that jobs have and do not use: SlurmctldParameters=unused_gpus=MINUTES.  Nothing is taken
 * away; the job's SystemComment says so, and page and metrics count it.
 *
 * A node that cannot measure (no library of NVIDIA's, AccountingStorageTRES without gres/gpu), a
 * node that does not answer, and somebody who came to it by ssh: then nothing is said. */
#include "slurmctld/agent/idle.h"

#include <string.h>
#include <time.h>

#include "conf/suboptions.h"
#include "slurmctld/core/state/remark.h"
#include "slurmctld/journal/commit.h"
#include "wire/base/log.h"

#define PARTS 10                /* jobs are not all asked about at once */
#define PERIOD_MAX_SEC 300      /* what nodes say covers at least the last five minutes */
#define OFF_SEC 60

static int64_t minutes_wanted(const struct uses *u)
{
	return conf_sub_number(u->ctld->conf, CONF_SUB(slurmctldparameters, unused_gpus));
}

/* ---- looking ----------------------------------------------------------------- */

static void on_time(void *arg, short what)
{
	struct uses *u = arg;
	int64_t period = minutes_wanted(u) * 60 / 6;

	(void)what;
	if (!period) {
		u->ticks = false;
		return;
	}
	period = period < PERIOD_MAX_SEC ? period : PERIOD_MAX_SEC;
	watch_wait(&u->timer, 0, period * 1000000 / PARTS);
	if (!u->ctld->active || u->ctld->ending)
		return;
	u->part = (u->part + 1) % PARTS;
	if (!u->part)
		uses_sweep(u);
	for (const struct job *j = u->ctld->core->job_first; j; j = j->next)
		if (j->id % PARTS == u->part && job_is_running(j) && use_gpus(u->ctld->core, j))
			uses_ask(u, j, true);
	commit_flush(u->ctld);
}

void idle_start(struct uses *u)
{
	const struct conf *conf = u->ctld->conf;

	if (u->ticks || !minutes_wanted(u))
		return;
	if (!conf->jobacctgathertype || !conf->accountingstoragetres ||
	    !strcasestr(conf->accountingstoragetres, "gres/gpu"))
		log_error("SlurmctldParameters=unused_gpus finds nothing without JobAcctGatherType and "
			  "AccountingStorageTRES=gres/gpu");
	u->ticks = true;
	watch_init(&u->timer, u->ctld->loop, -1, on_time, u);
	watch_wait(&u->timer, 0, 1000000);
}

/* ---- judging ------------------------------------------------------------------- */

static const char *time_text(int64_t t, char *text, size_t size)
{
	time_t at = (time_t)t;
	struct tm tm;

	strftime(text, size, "%Y-%m-%dT%H:%M", localtime_r(&at, &tm));
	return text;
}

/* until 0: it is still so. */
static void tell(struct uses *u, const struct job *j, int64_t since, int64_t until)
{
	int64_t percent = conf_sub_number(u->ctld->conf,
					  CONF_SUB(slurmctldparameters, unused_gpus_percent));
	uint64_t gpus = use_gpus(u->ctld->core, j);
	char from[24], to[24];
	struct arena mem = { 0 };
	const char *which = gpus == 1 ? "GPU" : arena_printf(&mem, "%llu GPUs", (unsigned long long)gpus);
	const char *words = arena_printf(&mem, "less than %lld %% of its %s used %s %s%s%s",
					 (long long)percent, which, until ? "from" : "since",
					 time_text(since, from, sizeof from), until ? " to " : "",
					 until ? time_text(until, to, sizeof to) : "");
	struct core_event ev = {
		.kind = EV_REMARK, .job_id = j->id,
		.text = remark_make(j, until ? 0 : since, words, &mem),
	};

	commit_run(u->ctld, &ev, NULL);
	arena_fini(&mem);
}

void idle_judge(struct uses *u, struct used_job *w)
{
	const struct job *j = job_find(u->ctld->core, w->job_id);
	int64_t now = w->told.at, least = conf_sub_number(u->ctld->conf,
				CONF_SUB(slurmctldparameters, unused_gpus_percent));
	int64_t said = j ? remark_since(j) : 0, minutes = minutes_wanted(u);

	if (!j || !job_is_running(j) || !minutes)
		return;
	if (w->told.gpu_percent >= use_gpus(u->ctld->core, j) * (uint64_t)least) {
		w->idle_since = 0;
		if (said)
			tell(u, j, said, now);
	} else if (!w->told.gpus_known) {
		w->idle_since = 0;
	} else if (!w->idle_since) {
		w->idle_since = said ? said : now;
	} else if (!said && now - w->idle_since >= minutes * 60) {
		tell(u, j, w->idle_since, 0);
	}
}
