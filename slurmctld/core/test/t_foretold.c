/* SPDX-License-Identifier: Apache-2.0
 *
 * The starts that `sbatch --test-only` and `squeue --start` tell, held against those that come when every job uses
 * all its time.
 *
 *   t_foretold [SEED [QUEUES]] */
#include "slurmctld/core/test/requests.h"
#include "wire/proto/alloc.h"

#define JOBS 10
#define SLACK_SEC 600           /* ends are rounded up to minutes, job after job */

/* Minutes from now as --test-only tells them; -1: it is refused. */
static int64_t tried(const struct job_desc_msg *d)
{
	const struct will_run_response_msg *m;

	rpc_as(&W, W.uid, REQUEST_JOB_WILL_RUN, d);
	m = reply(&W, RESPONSE_JOB_WILL_RUN);
	return m ? (m->start_time - W.now + 30) / 60 : -1;
}

static uint32_t queued(const struct job_desc_msg *d)
{
	uint32_t id = submit(&W, d);

	sched(&W);
	return id;
}

/* Minutes from now as squeue --start tells them; -1: N/A. */
static int64_t shown(uint32_t id)
{
	const struct job *j = job_find(W.c, id);

	W.c->now_usec += 10000000;      /* an outlook is not made anew at once */
	core_outlook(W.c, W.c->now_usec);
	return j->start_time ? (j->start_time - W.now + 30) / 60 : -1;
}

/* Minutes until the job starts, if nobody else comes. */
static int64_t comes(uint32_t id)
{
	int64_t from = W.now;

	while (job_is_pending(job_find(W.c, id)) && W.now < from + 200 * 3600) {
		tick(&W, 60);
		for (const struct job *j = W.c->job_first; j; j = j->next)
			clean(&W, j->id);
		for (int i = 0; i < 20 && (!i || core_wants_sched(W.c)); i++)
			sched(&W);
	}
	return (W.now - from) / 60;
}

static struct job_desc_msg *whole(const char *node, uint32_t minutes)
{
	struct job_desc_msg *d = desc(&W, true);

	d->req_nodes = node;
	d->shared = JOB_SHARED_NONE;
	d->time_limit = minutes;
	return d;
}

static void holds(const char *what, const struct job_desc_msg *d, int64_t minutes)
{
	const struct job_desc_msg asked = *d;
	int64_t told = tried(&asked), came = comes(queued(&asked));

	ok(told == minutes && came == minutes, "%s: told %lld minutes, and started after %lld", what, (long long)told, (long long)came);
	world_end(&W);
}

static void scenes(void)
{
	struct job_desc_msg *d;
	uint32_t behind;

	begin("CR_Core_Memory", false, false);
	d = whole("n1", 10);
	d->begin_time = W.now + 40 * 60;
	holds("--begin", d, 40);

	begin("CR_Core_Memory", false, false);
	queued(whole("n1", 50));
	d = whole("n1", 10);
	d->begin_time = W.now + 40 * 60;
	holds("--begin while its node is still in use", d, 50);

	begin("CR_Core_Memory\nLicenses=lic:3", false, false);
	for (uint32_t i = 0; i < 4; i++) {
		d = desc(&W, true);
		d->licenses = i ? "lic:1" : NULL;
		d->time_limit = 10 + 20 * i;
		queued(d);
	}
	d->licenses = "lic:2";
	holds("licenses that two jobs have to give back", d, 50);

	begin("CR_Core_Memory", false, false);
	d = whole("n1", 20);
	d->array_inx = "1-4";
	queued(d);
	behind = queued(whole("n1", 10));
	ok(shown(behind) / 4 == 20, "squeue --start counts the waiting tasks of an array ahead: %lld", (long long)shown(behind));
	ok(comes(behind) == 80, "as they come");
	world_end(&W);

	begin("CR_Core_Memory\nSchedulerType=sched/builtin", false, false);
	queued(whole("n1", 30));
	d = whole(NULL, 10);
	d->min_nodes = d->max_nodes = d->num_tasks = d->min_cpus = NODES;
	queued(d);
	holds("sched/builtin lets no short job pass", whole("n2", 5), 40);
}

static void random_queues(const char *site, uint32_t queues)
{
	uint32_t waited = 0, late = 0, wrong_now = 0;

	for (uint32_t n = 0; n < queues; n++) {
		int64_t told = -1, came;
		uint32_t id = 0;

		begin(site, false, false);
		for (uint32_t i = 0; i < JOBS; i++) {
			struct request q;

			draw(&q);
			q.d.time_limit = 20 * (1 + rnd(6));
			q.d.array_inx = i < JOBS - 1 && chance(15) ? "1-3" : NULL;
			told = is_exempt(&q.d) ? -1 : tried(&q.d);
			id = queued(&q.d);
			wrong_now += told == 0 && id && !q.d.array_inx && job_is_pending(job_find(W.c, id));
			strbuf_fini(&q.words);
			W.now += 11;
		}
		came = id && told > 0 ? comes(id) : 0;
		waited += came > 0;
		late += came > told + SLACK_SEC / 60 && told > 0;
		world_end(&W);
	}
	/* A plan knows numbers of cores and devices, and the nodes that jobs get may be others than it has. */
	ok(waited && 20 * late < waited && 500 * wrong_now < queues * JOBS, "%s: of %u jobs that waited %u started later than told; "
	   "%u of %u that were told now did not", strchr(site, '\n') + 1, waited, late, wrong_now, queues * JOBS);
}

int main(int argc, char **argv)
{
	uint32_t queues = argc > 2 ? (uint32_t)atoi(argv[2]) : 150;

	seed = argc > 1 ? (uint32_t)atoi(argv[1]) : 1;
	scenes();
	random_queues("CR_Core_Memory\nSchedulerType=sched/builtin", queues);
	random_queues("CR_Core_Memory\nSchedulerParameters=bf_job_part_count_reserve=0", queues);
	return tap_done();
}
