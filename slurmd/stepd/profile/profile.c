/* SPDX-License-Identifier: Apache-2.0
 *
 * See profile.h.  Each series has a row at the start, one for each of its intervals, and one at the end. */
#include "slurmd/stepd/profile/profile.h"

#include <errno.h>
#include <event2/event.h>
#include <signal.h>
#include <time.h>
#include <unistd.h>

#include "conf/gather.h"
#include "daemon/clock.h"
#include "slurmd/site/traffic.h"
#include "slurmd/stepd/profile/series.h"
#include "slurmd/stepd/track/acct.h"
#include "slurmd/stepd/track/proc.h"
#include "wire/base/log.h"
#include "wire/proto/alloc.h"
#include "wire/proto/step.h"

#define MB 1048576.0

/* What the rows of a task have told so far. */
struct told {
	uint64_t cpu_usec, read_bytes, write_bytes;
	struct gpu_time gpu;
	bool ended;
};

static struct {
	struct step *step;
	const struct series_store *store;
	pid_t writer;                   /* 0: none */
	int fd;                         /* to it; -1: no more rows */
	bool overrun;
	struct pulse {
		long sec;               /* not above 0: the series is not kept */
		struct event *timer;
		int64_t time, usec;     /* of its last row: the stamp, and the monotonic clock */
	} pulse[SERIES_COUNT];
	struct told *told;
	struct traffic *traffic[TRAFFIC_KINDS];
	struct traffic_sum network_told;
} profile = { .fd = -1 };

static void row_send(enum series series, struct series_row row)
{
	row.series = series;
	row.time = profile.pulse[series].time;
	/* of a writer that has ended, profile_reaped() tells */
	if (write(profile.fd, &row, sizeof row) >= 0 || errno != EAGAIN || profile.overrun)
		return;
	profile.overrun = true;
	log_error("--profile: samples are lost, for %s does not take them in time", profile.step->conf->acctgatherprofiletype);
}

/* A sum seems to shrink when a process leaves it before its parent has waited for it. */
static double growth(uint64_t *told, uint64_t now)
{
	uint64_t more = now > *told ? now - *told : 0;

	*told += more;
	return (double)more;
}

static void task_sample(uint32_t i, double sec)
{
	const struct task *t = &profile.step->tasks[i];
	struct told *told = &profile.told[i];
	struct acct_task use = acct_of_task(profile.step, t, true);
	double cpu = growth(&told->cpu_usec, use.user_usec + use.sys_usec) / 1e6;
	double gpu_ms = growth(&told->gpu.ms, t->gpu.ms), gpu = growth(&told->gpu.percent_ms, t->gpu.percent_ms);

	told->ended = acct_task_is_past(t);
	row_send(SERIES_TASK, (struct series_row){ .task = i, .v = {
		use.khz, cpu, 100 * cpu / sec, (double)(t->gpu_now.bytes >> 20), gpu_ms ? gpu / gpu_ms : (double)t->gpu_now.percent,
		(double)(t->rss >> 10), (double)(t->vsize >> 10), (double)use.pages,
		growth(&told->read_bytes, use.read_bytes) / MB, growth(&told->write_bytes, use.write_bytes) / MB,
	} });
}

static void network_sample(void)
{
	struct traffic_sum now = { { 0 } };
	bool found = traffic_add(profile.traffic[TRAFFIC_OFED], &now);
	struct series_row row = { 0 };

	found |= traffic_add(profile.traffic[TRAFFIC_SYSFS], &now);
	for (int i = 0; i < TRAFFIC_NUMBERS; i++)       /* the columns have the same order */
		row.v[i] = growth(&profile.network_told.v[i], now.v[i]) / (i >= TRAFFIC_BYTES_IN ? MB : 1);
	if (found)
		row_send(SERIES_NETWORK, row);
}

/* As in Slurm these are sums since the step's start. */
static void filesystem_sample(void)
{
	struct traffic_sum now = { { 0 } };

	if (traffic_add(profile.traffic[TRAFFIC_LUSTRE], &now))
		row_send(SERIES_FILESYSTEM, (struct series_row){ .v = {
			(double)now.v[TRAFFIC_COUNT_IN], (double)now.v[TRAFFIC_BYTES_IN] / MB,
			(double)now.v[TRAFFIC_COUNT_OUT], (double)now.v[TRAFFIC_BYTES_OUT] / MB,
		} });
}

static void series_sample(enum series series)
{
	struct pulse *p = &profile.pulse[series];
	int64_t now = time(NULL), usec = clock_mono_usec();
	double sec = (double)(usec - p->usec) / 1e6;
	struct step *s = profile.step;
	uint32_t watts;

	/* In InfluxDB a second row of the same second would replace the first. */
	p->time = now > p->time ? now : p->time + 1;
	p->usec = usec;
	if (series == SERIES_TASK) {
		acct_sample(s);
		for (uint32_t i = 0; i < s->task_count; i++)
			if (s->tasks[i].pid && !profile.told[i].ended)
				task_sample(i, sec > 1 ? sec : 1);
	} else if (series == SERIES_NETWORK) {
		network_sample();
	} else if (series == SERIES_FILESYSTEM) {
		filesystem_sample();
	} else if (acct_energy_watts(&watts)) {
		row_send(SERIES_ENERGY, (struct series_row){ .v = { watts } });
	}
}

static void on_pulse(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what;
	if (profile.writer && !profile.step->suspended)
		series_sample((enum series)((struct pulse *)arg - profile.pulse));
}

/* False: no series is wanted and has an interval. */
static bool pulses_set(const struct step *s, uint32_t wanted)
{
	static const uint32_t bit[SERIES_COUNT] = {
		[SERIES_TASK] = PROFILE_TASK, [SERIES_ENERGY] = PROFILE_ENERGY,
		[SERIES_NETWORK] = PROFILE_NETWORK, [SERIES_FILESYSTEM] = PROFILE_LUSTRE,
	};
	bool any = false;

	for (enum series i = 0; i < SERIES_COUNT; i++) {
		long sec = !(wanted & bit[i]) ? 0 : i == SERIES_TASK ? acct_task_sec(s) : acct_node_sec(s, series_tables[i].word);

		profile.pulse[i] = (struct pulse){ .sec = sec, .time = s->start_time - 1, .usec = clock_mono_usec() };
		any |= sec > 0;
	}
	return any;
}

void profile_open(struct step *s)
{
	bool hdf5 = streq(s->conf->acctgatherprofiletype, "acct_gather_profile/hdf5");
	const struct conf_gather *g = &s->conf->gather;
	uint32_t wanted;
	pid_t pid;

	if (s->kind == KIND_EXTERN || (!hdf5 && !streq(s->conf->acctgatherprofiletype, "acct_gather_profile/influxdb")))
		return;
	wanted = s->launch ? s->launch->profile : s->batch->profile;
	if (!wanted || wanted == NO_VAL)
		wanted = gather_profile_bits(hdf5 ? g->profilehdf5default : g->profileinfluxdbdefault);
	if (!pulses_set(s, wanted))
		return;
	profile.step = s;
	profile.store = hdf5 ? &series_hdf5 : &series_influxdb;
	pid = series_writer_start(s, profile.store, &profile.fd);
	if (pid < 0) {
		log_error("--profile keeps nothing: %m");
		return;
	}
	proc_spare(profile.writer = pid);
	profile.told = arena_zalloc(&s->mem, (s->task_count + 1) * sizeof *profile.told);
	for (enum traffic_kind kind = 0; kind < TRAFFIC_KINDS; kind++)
		profile.traffic[kind] = traffic_open(s->conf, kind);
}

void profile_begin(void)
{
	for (struct pulse *p = profile.pulse; profile.writer && p < profile.pulse + SERIES_COUNT; p++) {
		if (p->sec <= 0)
			continue;
		p->timer = event_new(profile.step->base, -1, EV_PERSIST, on_pulse, p);
		event_add(p->timer, &(struct timeval){ .tv_sec = p->sec < INT32_MAX ? p->sec : INT32_MAX });
		on_pulse(-1, 0, p);
	}
}

void profile_end(void)
{
	if (profile.fd < 0)
		return;
	for (enum series i = 0; i < SERIES_COUNT; i++) {
		if (!profile.pulse[i].timer)
			continue;
		event_free(profile.pulse[i].timer);
		series_sample(i);
	}
	close(profile.fd);
	profile.fd = -1;
}

bool profile_is_awaited(void)
{
	return profile.writer && profile.store == &series_hdf5;
}

void profile_give_up(void)
{
	if (!profile_is_awaited())
		return;
	log_error("--profile: the file of %s was not written in time", profile.step->start.node_name);
	(void)kill(profile.writer, SIGKILL);
	profile.store = NULL;
}

bool profile_reaped(pid_t pid, int status)
{
	if (pid != profile.writer)
		return false;
	profile.writer = 0;
	if (status && profile.store)
		log_error("--profile has failed on %s, whose log says why", profile.step->start.node_name);
	return true;
}
