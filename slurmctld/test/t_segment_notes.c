/* SPDX-License-Identifier: Apache-2.0
 *
 * In the state of Slurm 26.11 a flag tells a job's own segment size from the default's.  --export and --import keep that apart. */
#include "slurmctld/core/test/world.h"
#include "slurmctld/import/notes.h"
#include "wire/proto/stepmgr.h"

#define SEGMENT_SIZE_SET BIT64(55)      /* JOB_SEGMENT_SIZE_SET of slurm.h */

static struct world W;

static const struct move {
	const char *name;
	enum wire_version release;
	bool runs;
	uint16_t size;
	uint64_t note;
	bool flagged;                   /* in stock's record */
	uint16_t size_back;
	uint64_t note_back;
} rows[] = {
	{ "no segments", V26_11, false, 0, 0, false, 0, 0 },
	{ "its own size", V26_11, false, 2, 0, true, 2, 0 },
	{ "exempt from the default", V26_11, false, 0, JOB_SEGMENT_NONE, true, 0, JOB_SEGMENT_NONE },
	{ "runs with the default", V26_11, true, 2, JOB_SEGMENT_USUAL, false, 2, JOB_SEGMENT_USUAL },
	{ "waits, and stock has written the default into it", V26_11, false, 2, JOB_SEGMENT_USUAL, false, 0, 0 },
	{ "26.05 has no such flag, and every size is the job's", V26_05, false, 2, 0, false, 2, 0 },
};

static void there_and_back(const struct move *r)
{
	struct job *j = job_find(W.c, submit(&W, desc(&W, true))), *back = job_new();
	struct arena mem = { 0 };
	struct job_record m;

	if (r->runs)
		sched(&W);
	job_rare(j)->segment_size = r->size;
	j->bitflags |= r->note;
	wire_init(&job_record_desc, &m);
	job_to_record(W.c, j, &m, &mem);
	notes_write(W.c, j, &m, r->release, &mem);
	ok(job_is_running(j) == r->runs && !(m.bit_flags & SEGMENT_SIZE_SET) == !r->flagged, "export: %s", r->name);
	job_from_record(W.c, back, &m, W.now);
	notes_read(W.c, back, &m, r->release);
	ok(back->rare->segment_size == r->size_back && (back->bitflags & (JOB_SEGMENT_NONE | JOB_SEGMENT_USUAL)) == r->note_back,
	   "import: %s", r->name);
	job_free(back);
	arena_fini(&mem);
}

int main(void)
{
	world_begin(&W, NULL);
	register_all(&W);
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
		there_and_back(&rows[i]);
	world_end(&W);
	return tap_done();
}
