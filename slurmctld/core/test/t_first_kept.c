/* SPDX-License-Identifier: Apache-2.0
 *
 * Laws of the first job that waits, in the scenes of crowd.h.  Every job uses all its time.
 *
 *   told     it starts no later than backfill has said, and nearly always just then
 *   kept     jobs that come after it do not make it start later than that
 *   filled   such a job starts if it fits now and ends before then
 *
 *   t_first_kept [FIRST_SCENE [SCENES]] */
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/test/crowd.h"

#define HORIZON_MIN 28          /* the crowd has ended by then, and the reservations have not */

static uint32_t fillers, left_out;

/* Jobs of a reservation come first by right, and are no followers. */
static void follower_comes(const struct job *first, uint32_t minute)
{
	struct strbuf words = { 0 };
	const struct job *j = crowd_submit(false, &words);

	if (j && (!job_str(j, JS_RESERVATION) || job_str(first, JS_RESERVATION))) {
		/* where no core is free, backfill lets a job that shares wait some seconds */
		bool harmless = would_get(j) && bitset_count(W.c->placer->open) && job_is_pending(first) &&
			W.now + 60 * (j->time_limit_min + 1) < first->start_time;

		passes();
		fillers += harmless;
		left_out += harmless && !j->alloc;
		if (harmless && !j->alloc)
			printf("# a filler waits: %s\n%s\n", words.s, crowd.words.s);
	}
	if (j && j->alloc)
		strbuf_printf(&crowd.words, "\n#   minute %u, from n%u on: %s", minute, j->alloc->share->node + 1, words.s);
	else if (j)
		job_gone(j->id);
	strbuf_fini(&words);
}

/* Minutes until the first job starts, with so many followers a minute; *told: as it was promised. */
static uint32_t scene_play(uint32_t scene, uint32_t followers, int64_t *told)
{
	const struct job *j;
	uint32_t minute = 0;

	crowd_begin(scene, NULL);
	strbuf_add(&crowd.words, "#   then ");
	j = crowd_submit_any(false, &crowd.words);
	if (j && job_str(j, JS_REQ_NODES))      /* as in Slurm, the main pass keeps only the named nodes for it */
		followers = 0;
	tick(&W, 10);
	passes();
	*told = j && j->start_time ? (j->start_time - W.now + 30) / 60 : -1;
	for (; j && job_is_pending(j) && minute < HORIZON_MIN; minute++) {
		for (uint32_t i = 0; i < followers; i++)
			follower_comes(j, minute);
		tick(&W, 60);
		passes();
	}
	return minute;
}

int main(int argc, char **argv)
{
	uint32_t first = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 1, waited = 0, sooner = 0, untrue = 0, delayed = 0;
	uint32_t scenes = argc > 2 ? (uint32_t)strtoul(argv[2], NULL, 10) : 1000;

	for (uint32_t scene = first; scene < first + scenes; scene++) {
		int64_t told;
		uint32_t alone = scene_play(scene, 0, &told), followed;

		crowd_end();
		if (!alone || alone == HORIZON_MIN)
			continue;
		followed = scene_play(scene, 3, &told);
		waited++;
		sooner += alone < told;
		untrue += alone > told;
		delayed += followed > told;
		if (alone > told || followed > told)
			printf("# scene %u: told %lld minutes; %u alone, %u with followers\n%s\n", scene, (long long)told, alone, followed, crowd.words.s);
		crowd_end();
	}
	ok(waited > scenes / 10, "the job waited in %u of %u scenes", waited, scenes);
	/* A plan has only numbers of most cores and of all devices. */
	ok(100 * untrue < waited, "%u times it started later than told", untrue);
	ok(10 * sooner < waited, "%u times it started sooner", sooner);
	ok(100 * delayed < waited, "%u times later jobs delayed it", delayed);
	ok(fillers && !left_out, "of %u jobs that were in nobody's way %u waited", fillers, left_out);
	return tap_done();
}
