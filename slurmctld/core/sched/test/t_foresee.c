/* SPDX-License-Identifier: Apache-2.0
 *
 * The probable start of waiting jobs: it follows how long such jobs run, is learnt from
 * what came true, and the shorter time limit that is told starts the job. */
#include "slurmctld/core/sched/explain.h"
#include "slurmctld/core/sched/foresee.h"
#include "slurmctld/core/sched/test/world.h"
#include "wire/base/tap.h"

#define CONF(words) \
	WORLD_HEAD "SelectTypeParameters=CR_CPU\nSchedulerParameters=" words "\n" \
	"NodeName=n[1-4] CPUs=4\nPartitionName=p Nodes=n[1-4] Default=YES MaxTime=INFINITE\n"

static void later(int64_t sec)
{
	W.c->now += sec;
	W.c->now_usec = W.c->now * 1000000;
}

/* A job that ran for a part of its limit, so that the next ones are expected to. */
static void ran(const char *words, int64_t sec)
{
	struct job *j = world_submit(words);

	world_pass();
	later(sec);
	sched_job_ran(W.c, j);
	world_end(j);
}

static void shorter_than_limits(void)
{
	struct forecast f;
	struct job *j;

	world_new(CONF("probable_start"), NULL);
	for (int i = 0; i < 3; i++)
		ran("-N4 -n16 -t 600", 3600);
	world_submit("-N4 -n16 -t 600");
	world_pass();
	j = world_submit("-N4 -n16 -t 600");
	world_pass();
	ok(!sched_forecast(W.c, j, &f) || f.start > W.c->now, "it waits");
	later(40);
	world_pass();
	sched_outlook(W.c, &world_ops);
	ok(sched_forecast(W.c, j, &f) && f.start - W.c->now > 3000 && f.start - W.c->now < 4000,
	   "ten hours asked, one used: the next one starts in an hour: %lld",
	   (long long)(f.start - W.c->now));
	ok(f.early <= f.start && f.start <= f.late, "with a range around it");
	sched_explain(W.c, j, 0);
	ok(strstr(sched_why(W.c, j), "starts probably in 1:0"), "in words: %s", sched_why(W.c, j));
	world_free();
}

/* What short jobs leave of their limits says nothing of long ones. */
static void similar_limits(void)
{
	struct forecast f = { 0 };
	struct job *j;
	bool told;

	world_new(CONF("probable_start"), NULL);
	for (int i = 0; i < 2; i++)
		ran("-N4 -n16 -t 660", 660 * 60);
	for (int i = 0; i < 5; i++)
		ran("-N4 -n16 -t 1", 10);
	world_submit("-N4 -n16 -t 600");
	world_pass();
	j = world_submit("-N4 -n16 -t 600");
	later(40);
	world_pass();
	sched_outlook(W.c, &world_ops);
	told = sched_forecast(W.c, j, &f);
	ok(told && f.start - W.c->now > 35000,
	   "a limit that nobody had is used as those like it: %lld", (long long)(f.start - W.c->now));
	world_free();
}

/* Jobs always start after twice the time foreseen: so that is what is told. */
static void learnt(void)
{
	struct foresight *f = NULL;
	struct forecast told;
	struct job *j;

	world_new(CONF("probable_start"), NULL);
	j = world_submit("-n1");
	for (uint32_t i = 0; i < 40; i++) {
		struct job one = { .id = 1000 + i * 256,        /* they share a place in the table */
				   .rare = &job_rare_none, .run = &job_run_none,
					 .ties = &job_ties_none };

		foresee_note(&f, W.c, &one, W.c->now + 7200);
		later(2 * 7200 + 120);
		one.alloc = (struct job_alloc *)&one;
		one.state = JOB_RUNNING;
		foresee_left(f, W.c, &one);
		ok(!foresee_job(f, W.c, &one, &told), "it is forgotten when it has started");
	}
	ok(foresee_score(f).told == 40 && foresee_score(f).right > 20,
	   "what came true is counted: %u", (unsigned)foresee_score(f).right);
	foresee_note(&f, W.c, j, W.c->now + 7200);
	ok(foresee_job(f, W.c, j, &told) && llabs(told.start - W.c->now - 2 * 7200 - 120) < 5,
	   "twice as long: %lld", (long long)(told.start - W.c->now));
	ok(told.late - told.early < 10, "and certain: %lld", (long long)(told.late - told.early));
	foresee_free(f);
	world_free();
}

static void off(void)
{
	struct forecast f;
	struct job *j;

	world_new(CONF("bf_interval=30"), NULL);
	world_submit("-N4 -n16 -t 600");
	world_pass();
	j = world_submit("-N4 -n16 -t 600");
	world_pass();
	sched_outlook(W.c, &world_ops);
	ok(!sched_forecast(W.c, j, &f) && j->start_time == W.c->now + 36000,
	   "without the word: by time limits, and nothing is noted");
	world_free();
}

/* Four nodes, of which two are free until the first in line has them all. */
static void shorter_limit(void)
{
	struct job *j, *same;

	world_new(CONF("bf_interval=30"), NULL);
	world_submit("-N2 -n8 -t 120");
	world_pass();
	world_submit("-N4 -n16 -t 600");
	j = world_submit("-N1 -n4 -t 720");
	world_pass();
	sched_explain(W.c, j, 0);
	ok(!j->alloc && strstr(sched_why(W.c, j), "it would start now with a time limit of 2:00 h"),
	   "twelve hours are too long, two are not: %s", sched_why(W.c, j));
	same = world_submit("-N1 -n4 -t 120");
	world_pass();
	ok(same->alloc && !j->alloc, "and so it is");
	world_free();
}

int main(void)
{
	shorter_than_limits();
	similar_limits();
	learnt();
	off();
	shorter_limit();
	return tap_done();
}
