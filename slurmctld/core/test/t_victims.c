/* SPDX-License-Identifier: Apache-2.0
 *
 * Laws of preemption, in scenes that are drawn at random.  An urgent job comes to a full cluster.
 *
 *   useful    it starts when its first victims have left, and takes no further ones
 *   needed    it could not start if one of them stayed, unless on nodes or in a partition that it likes less
 *   tried     if it takes none, it could not start without all that it may preempt
 *
 * Of victims that are suspended only the first is asked, and the same of jobs that come to a queue.
 *
 *   t_victims [FIRST_SCENE [SCENES]] */
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/test/crowd.h"

#define QUEUE 6

enum law { KEPT, USEFUL, NEEDED, TRIED, LAWS };

/* The urgent job of a scene, before the scheduler has seen it; NULL: it was refused. */
static const struct job *scene_begin(uint32_t scene, const char *mode)
{
	crowd_begin(scene, mode);
	if (crowd.count && chance(25))
		crowd_suspend(crowd.id[rnd(crowd.count)]);
	tick(&W, 0);
	strbuf_add(&crowd.words, "#   then ");
	return crowd_submit(true, &crowd.words);
}

/* The jobs of the crowd that are in this state, a bit for each. */
static uint32_t crowd_in(uint32_t state)
{
	uint32_t set = 0;

	for (uint32_t i = 0; i < crowd.count; i++)
		set |= (uint32_t)((state_of(&W, crowd.id[i]) & JOB_STATE_BASE) == state) << i;
	return set;
}

static bool fits_without(uint32_t scene, const char *mode, uint32_t set)
{
	const struct job *j;

	crowd_end();
	j = scene_begin(scene, mode);
	for (uint32_t i = 0; i < crowd.count; i++)
		if (set >> i & 1 && !crowd_is_urgent(job_find(W.c, crowd.id[i])))
			job_gone(crowd.id[i]);
	return would_get(j);
}

static enum law scene_play(uint32_t scene, const char *mode, uint32_t *victims)
{
	const struct job *j = scene_begin(scene, mode);
	uint32_t stopped = crowd_in(JOB_SUSPENDED);
	bool chooses = j && (job_str(j, JS_PREFER) || strchr(job_str(j, JS_PARTITION), ','));

	*victims = 0;
	if (!j || would_get(j))
		return KEPT;
	sched(&W);
	if (strstr(mode, "SUSPEND")) {
		*victims = crowd_in(JOB_SUSPENDED) & ~stopped;
		return j->alloc || !j->queued->stopped_at ? KEPT : USEFUL;
	}
	*victims = crowd_in(JOB_PREEMPTED);
	if (!*victims)
		return fits_without(scene, mode, UINT32_MAX) ? TRIED : KEPT;
	passes();
	if (!j->alloc || crowd_in(JOB_PREEMPTED) != *victims)
		return USEFUL;
	if (chooses)
		return KEPT;
	for (uint32_t i = 0; i < CROWD_MOST; i++)
		if (*victims >> i & 1 && fits_without(scene, mode, *victims ^ 1u << i))
			return NEEDED;
	return KEPT;
}

static void run(const char *mode, uint32_t first, uint32_t scenes)
{
	static const char *const name[LAWS] = { "", "useful", "needed", "tried" };
	uint32_t broken[LAWS] = { 0 }, preempted = 0;

	for (uint32_t scene = first; scene < first + scenes; scene++) {
		uint32_t victims;
		enum law law = scene_play(scene, mode, &victims);

		broken[law]++;
		preempted += victims != 0;
		if (law != KEPT) {
			printf("# %s, scene %u: not %s; victims:", mode, scene, name[law]);
			for (uint32_t i = 0; i < crowd.count; i++)
				if (victims >> i & 1)
					printf(" %u", crowd.id[i]);
			printf("\n%s\n", crowd.words.s);
		}
		crowd_end();
	}
	ok(preempted > scenes / 10, "%s: jobs gave way in %u of %u scenes", mode, preempted, scenes);
	for (enum law law = USEFUL; law < (strstr(mode, "SUSPEND") ? NEEDED : LAWS); law++)
		ok(!broken[law], "%s: the law \"%s\" was broken %u times", mode, name[law], broken[law]);
}

/* Jobs come one by one, and stay in the queue.  Returns how many took victims; *vain: and did not start. */
static uint32_t queue_play(uint32_t scene, const char *mode, uint32_t *vain)
{
	uint32_t took = 0;

	crowd_begin(scene, mode);
	for (uint32_t i = 0; i < QUEUE; i++) {
		const struct job *j;
		bool gone;

		strbuf_add(&crowd.words, "\n#   then ");
		j = crowd_submit_any(chance(60), &crowd.words);
		tick(&W, 6);
		passes();
		gone = j && group_of_job(j) && (j->queued->evicted_at || j->queued->stopped_at);
		for (uint32_t k = 0; k < 3; k++) {
			tick(&W, 6);
			passes();
		}
		strbuf_add(&crowd.words, !j ? ": refused" : j->alloc ? ": runs" : ": waits");
		took += gone;
		if (gone && job_is_pending(j)) {
			printf("# %s, scene %u: in vain\n%s\n", mode, scene, crowd.words.s);
			++*vain;
			break;
		}
	}
	crowd_end();
	return took;
}

static void run_queues(const char *mode, uint32_t first, uint32_t scenes)
{
	uint32_t took = 0, vain = 0;

	for (uint32_t scene = first; scene < first + scenes; scene++)
		took += queue_play(scene, mode, &vain);
	/* Components choose one after the other, and with more room the first may take what the second needs. */
	ok(took > scenes / 10 && 100 * vain < took, "%s, with a queue: %u jobs took victims, %u of them in vain", mode, took, vain);
}

int main(int argc, char **argv)
{
	uint32_t first = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 1;
	uint32_t scenes = argc > 2 ? (uint32_t)strtoul(argv[2], NULL, 10) : 1000;

	run("CANCEL", first, scenes);
	run("CANCEL,GANG", first + scenes, scenes);
	run("SUSPEND,GANG", first + 2 * scenes, scenes);
	run_queues("CANCEL", first + 3 * scenes, scenes);
	return tap_done();
}
