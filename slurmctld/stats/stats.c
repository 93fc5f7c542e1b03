/* SPDX-License-Identifier: Apache-2.0
 *
 * Counters for sdiag. */
#include "slurmctld/stats/stats.h"

#include <stdlib.h>
#include <time.h>

#include "daemon/clock.h"
#include "wire/proto/misc.h"

#define TYPES_MAX 100
#define USERS_MAX 200
/* Reasons for a pass of the scheduler, or of backfill, to end.  slurmrestd
 * aborts when there are more than it knows. */
#define EXIT_REASONS 6

struct stats {
	uint16_t type[TYPES_MAX];
	uint32_t type_count[TYPES_MAX];
	uint64_t type_usec[TYPES_MAX];
	struct histogram type_time[TYPES_MAX];
	uint32_t types;
	uint32_t user[USERS_MAX], user_count[USERS_MAX];
	uint64_t user_usec[USERS_MAX];
	uint32_t users;
	struct histogram pass, slice, commit;
	uint32_t bf_cycle;              /* the pass that the last slice was of */
};

struct stats *stats_new(void)
{
	struct stats *s = mem_zalloc(sizeof *s);

	stats_reset(s);
	return s;
}

void stats_free(struct stats *s)
{
	free(s);
}

void stats_reset(struct stats *s)
{
	memset(s, 0, sizeof *s);
	s->users = 1;           /* root comes first */
}

void stats_rpc(struct stats *s, uint16_t type, uint32_t uid, int64_t usec)
{
	uint64_t took = (uint64_t)usec;
	uint32_t i;

	for (i = 0; i < s->types && s->type[i] != type; i++)
		;
	if (i == s->types && i < TYPES_MAX)
		s->type[s->types++] = type;
	if (i < TYPES_MAX) {
		s->type_count[i]++;
		s->type_usec[i] += took;
		histogram_add(&s->type_time[i], (int64_t)took);
	}
	for (i = 0; i < s->users && s->user[i] != uid; i++)
		;
	if (i == s->users && i < USERS_MAX)
		s->user[s->users++] = uid;
	if (i < USERS_MAX) {
		s->user_count[i]++;
		s->user_usec[i] += took;
	}
}

void stats_cycle(struct stats *s, struct core *c, int64_t usec, bool slice)
{
	struct core_stats *k = &c->stats;
	uint32_t u = usec > UINT32_MAX ? UINT32_MAX : (uint32_t)usec;

	histogram_add(slice ? &s->slice : &s->pass, usec);
	/* backfill begins inside a main pass, which then counts for both */
	if (slice || s->bf_cycle != k->bf_cycles) {
		if (s->bf_cycle != k->bf_cycles)
			k->bf_last_us = 0;
		s->bf_cycle = k->bf_cycles;
		k->bf_last_us += u;
		k->bf_sum_us += u;
		if (k->bf_last_us > k->bf_max_us)
			k->bf_max_us = k->bf_last_us;
	}
	if (slice)
		return;
	k->cycle_last_us = u;
	k->cycle_sum_us += u;
	k->cycle_count++;
	if (u > k->cycle_max_us)
		k->cycle_max_us = u;
}

void stats_commit(struct stats *s, int64_t usec)
{
	histogram_add(&s->commit, usec);
}

/* label: "" or "type=\"REQUEST_PING\",". */
static void histogram_print(struct strbuf *out, const char *name, const char *label,
			    const struct histogram *h)
{
	size_t len = strlen(label);
	uint64_t sum = 0;

	for (unsigned i = 0; i < HISTOGRAM_BUCKETS; i++) {
		sum += h->count[i];
		strbuf_printf(out, "sluice_%s_seconds_bucket{%sle=\"", name, label);
		if (i < HISTOGRAM_BUCKETS - 1)
			strbuf_printf(out, "%.6f\"} %llu\n", (double)histogram_bound(i) / 1e6,
				      (unsigned long long)sum);
		else
			strbuf_printf(out, "+Inf\"} %llu\n", (unsigned long long)sum);
	}
	for (int count = 0; count < 2; count++) {
		strbuf_printf(out, "sluice_%s_seconds_%s", name, count ? "count" : "sum");
		if (len)        /* without the comma at its end */
			strbuf_printf(out, "{%.*s}", (int)len - 1, label);
		if (count)
			strbuf_printf(out, " %llu\n", (unsigned long long)sum);
		else
			strbuf_printf(out, " %.6f\n", (double)h->sum_usec / 1e6);
	}
}

static void histogram_head(struct strbuf *out, const char *name, const char *help)
{
	strbuf_printf(out, "# HELP sluice_%s_seconds %s\n# TYPE sluice_%s_seconds histogram\n",
		      name, help, name);
}

void stats_times_print(const struct stats *s, const struct core *c, struct strbuf *out)
{
	const struct {
		const char *name, *help;
		const struct histogram *h;
	} row[] = {
		{ "job_wait", "Time from when a job could start to its start", &c->stats.wait },
		{ "schedule_pass", "Time of a pass of the main scheduler", &s->pass },
		{ "backfill_slice", "Time that backfill held up everything else at once", &s->slice },
		{ "journal_commit", "Time until records were on disk", &s->commit },
	};

	for (size_t i = 0; i < sizeof row / sizeof *row; i++) {
		histogram_head(out, row[i].name, row[i].help);
		histogram_print(out, row[i].name, "", row[i].h);
	}
	histogram_head(out, "request", "Time from a request's last byte to its answer");
	for (uint32_t i = 0; i < s->types; i++) {
		char label[128];

		snprintf(label, sizeof label, "type=\"%s\",", wire_type_name(s->type[i]));
		histogram_print(out, "request", label, &s->type_time[i]);
	}
}

static uint32_t clock_latency(void)
{
	struct timespec a, b;

	clock_gettime(CLOCK_MONOTONIC, &a);
	for (int i = 0; i < 1000; i++)
		clock_gettime(CLOCK_REALTIME, &b);
	clock_gettime(CLOCK_MONOTONIC, &b);
	return (uint32_t)((b.tv_sec - a.tv_sec) * 1000000 + (b.tv_nsec - a.tv_nsec) / 1000);
}

static void fill_jobs(const struct core *c, struct stats_response_msg *m)
{
	const struct core_stats *k = &c->stats;

	m->jobs_submitted = k->submitted;
	m->jobs_started = k->started;
	m->jobs_completed = k->completed;
	m->jobs_canceled = k->canceled;
	m->jobs_failed = k->failed;
	for (const struct job *j = c->job_first; j; j = j->next) {
		if (job_is_pending(j))
			m->jobs_pending += job_tasks(j);
		else if (job_is_running(j))
			m->jobs_running++;
	}
	m->job_states_ts = clock_wall_usec() / 1000000;
}

static void fill_cycles(const struct core *c, struct stats_response_msg *m, struct arena *mem)
{
	const struct core_stats *k = &c->stats;

	m->schedule_cycle_max = k->cycle_max_us;
	m->schedule_cycle_last = k->cycle_last_us;
	m->schedule_cycle_sum = k->cycle_sum_us;
	m->schedule_cycle_counter = k->cycle_count;
	m->schedule_cycle_depth = k->cycle_depth;
	m->schedule_queue_len = k->cycle_queue;
	m->schedule_exit_count = EXIT_REASONS;
	m->schedule_exit = arena_zalloc(mem, EXIT_REASONS * sizeof *m->schedule_exit);
	m->schedule_exit[0] = k->cycle_count;
	m->bf_backfilled_jobs = k->bf_started;
	m->bf_backfilled_het_jobs = k->bf_het_started;
	m->bf_last_backfilled_jobs = k->bf_started_last;
	m->bf_cycle_counter = k->bf_cycles;
	m->bf_cycle_sum = k->bf_sum_us;
	m->bf_cycle_last = k->bf_last_us;
	m->bf_cycle_max = k->bf_max_us;
	m->bf_last_depth = k->bf_depth;
	m->bf_last_depth_try = k->bf_depth_try;
	m->bf_queue_len = k->bf_queue;
	m->bf_when_last_cycle = k->bf_when;
	m->bf_depth_sum = k->bf_depth_sum;
	m->bf_depth_try_sum = k->bf_depth_try_sum;
	m->bf_queue_len_sum = k->bf_queue_sum;
	m->bf_table_size = k->bf_table;
	m->bf_table_size_sum = k->bf_table_sum;
	m->bf_active = k->bf_active;
	m->bf_exit_count = EXIT_REASONS;
	m->bf_exit = arena_zalloc(mem, EXIT_REASONS * sizeof *m->bf_exit);
	m->bf_exit[0] = k->bf_cycles;
}

void stats_fill(struct stats *s, const struct core *c, struct stats_response_msg *m,
		struct arena *mem)
{
	m->parts_packed = 1;
	m->req_time = clock_wall_usec() / 1000000;
	m->req_time_start = c->stats.since;
	m->gettimeofday_latency = clock_latency();
	fill_jobs(c, m);
	fill_cycles(c, m, mem);
	m->rpc_type_size = s->types;
	m->rpc_type_id_count = m->rpc_type_cnt_count = m->rpc_type_time_count = s->types;
	m->rpc_type_id = s->type;
	m->rpc_type_cnt = s->type_count;
	m->rpc_type_time = s->type_usec;
	m->rpc_user_size = s->users;
	m->rpc_user_id_count = m->rpc_user_cnt_count = m->rpc_user_time_count = s->users;
	m->rpc_user_id = s->user;
	m->rpc_user_cnt = s->user_count;
	m->rpc_user_time = s->user_usec;
}
