/* SPDX-License-Identifier: Apache-2.0
 *
 * Only those are looked at whom an event may set free.  So after random submissions, ends and orders everybody is
 * looked at here: nobody waits for what has come, and the licenses in use are those of the jobs that have any.
 *
 *   t_depends [SEED [ROUNDS]] */
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/test/world.h"

#define EVENTS 120              /* of a round */
#define TASKS 14                /* of an array: more than wait with records of their own */

static struct world w;
static uint32_t seed, freed, waited, long_lists;
static char text[80];

#define TEXT(...) (snprintf(text, sizeof(text), __VA_ARGS__), text)

static uint32_t rnd(uint32_t n)
{
	seed = seed * 1103515245 + 12345;
	return (seed >> 8) % n;
}

/* A job for which that holds, or NULL. */
static struct job *some_job(bool (*is)(const struct job *j))
{
	struct job *found = NULL;
	uint32_t n = 0;

	for (struct job *j = w.c->job_first; j; j = j->next)
		if (is(j) && !rnd(++n))
			found = j;
	return found;
}

static bool is_live(const struct job *j)
{
	return !job_is_finished(j);
}

static bool is_running(const struct job *j)
{
	return job_is_running(j);
}

static bool is_cleaning(const struct job *j)
{
	return job_is_completing(j);
}

static uint32_t whole_id(const struct job *j)
{
	return j->array_job_id ? j->array_job_id : j->id;
}

/* A list that is too long to be gone through at each end. */
static const char *long_list(void)
{
	static char list[4096];
	char *at = list;

	for (uint32_t i = 0; i < 80; i++) {
		const struct job *o = some_job(is_live);

		at += sprintf(at, "%s%s:%u", i ? "," : "", (const char *[]){ "after", "afterany", "afterok" }[i % 40 ? rnd(2) : 2], whole_id(o));
		if (o->array_job_id && rnd(8))
			at += sprintf(at, "_%u", o->array ? bitset_last(o->array->pending) - rnd(3) : o->array_task_id);
	}
	return list;
}

static const char *some_dependency(void)
{
	static const char *const kind[] = { "after", "afterany", "afterok", "afternotok", "aftercorr", "aftercorr" };
	const struct job *o = some_job(is_live), *second = some_job(is_live);
	const char *how = kind[rnd(6)];

	switch (o ? rnd(8) : 0) {
	case 0: return NULL;
	case 1: return "singleton";
	case 2: return TEXT("%s:%u_%u", how, whole_id(o), rnd(TASKS));
	case 3: return TEXT("%s:%u", how, o->id);
	case 4: return TEXT("%s:%u%cafterany:%u", how, whole_id(o), ",?"[rnd(2)], whole_id(second));
	case 5: return long_list();
	default: return TEXT("%s:%u", how, whole_id(o));
	}
}

static const char *some_name(void)
{
	return (const char *[]){ "a", "b", "c" }[rnd(3)];
}

static void submit_some(void)
{
	struct job_desc_msg *d = desc(&w, true);

	d->name = some_name();
	d->time_limit = 600;
	d->dependency = some_dependency();
	d->array_inx = (const char *[]){ NULL, NULL, "0-13", "0-13%3", "2-4" }[rnd(5)];
	d->licenses = rnd(4) ? NULL : "lic:2";
	if (!rnd(6))
		d->bitflags |= KILL_INV_DEP;
	submit(&w, d);
}

static void update(const struct job *j)
{
	struct job_desc_msg *d = update_desc(&w, j->id);

	switch (rnd(5)) {
	case 0: d->priority = j->priority ? 0 : INFINITE; break;
	case 1: d->name = some_name(); break;
	case 2: d->licenses = rnd(2) ? "lic:1" : ""; break;
	case 3: d->dependency = some_dependency(); break;
	default: d->priority = INFINITE;
	}
	rpc_as(&w, 0, REQUEST_UPDATE_JOB, d);
}

static void requeue(const struct job *j)
{
	struct job_requeue_msg m;

	wire_init(&job_requeue_msg_desc, &m);
	m.step_id.job_id = j->id;
	rpc_as(&w, 0, REQUEST_JOB_REQUEUE, &m);
}

static void happen(void)
{
	uint32_t what = rnd(40);
	const struct job *j = some_job(what < 22 || what == 38 ? is_running : is_live);

	if (what < 7 || !j)
		submit_some();
	else if (what < 22)
		for (uint32_t n = 1 + rnd(6); n-- && (j = some_job(is_running));)
			batch_complete(&w, j->id, rnd(8) ? 0 : 256);
	else if (what < 25)
		world_cancel(&w, TEXT("%u_%u", whole_id(j), rnd(TASKS)));
	else if (what < 28)
		world_cancel(&w, TEXT("%u", j->id));
	else if (what < 37)
		update(j);
	else if (what == 37)
		world_restart(&w);
	else if (what == 38)
		requeue(j);
	else
		tick(&w, 130);
}

/* Nodes report, and the pause behind a cancelled job goes by. */
static void settle(void)
{
	for (uint32_t i = 0; i < 3; i++) {
		for (const struct job *j; (j = some_job(is_cleaning));)
			clean(&w, j->id);
		tick(&w, 1);
		do
			sched(&w);
		while (core_wants_sched(w.c));
	}
}

static bool namesake_in_the_way(const struct job *j)
{
	for (const struct job *o = w.c->job_first; o; o = o->next)
		if (o != j && streq(job_str(o, JS_NAME), job_str(j, JS_NAME)) &&
		    (job_is_running(o) || (job_is_pending(o) && (whole_id(o) == whole_id(j) ? o->id < j->id : whole_id(o) < whole_id(j)))))
			return true;
	return false;
}

static bool some_is_met(struct job *j)
{
	char *all = mem_strdup(job_str(j, JS_DEPENDENCY)), *any = mem_strdup(all);
	bool met;

	for (char *p = any; (p = strchr(p, ','));)
		*p = '?';
	job_str_set(j, JS_DEPENDENCY, any);
	met = depend_test(w.c, j) == DEPEND_MET;
	job_str_set(j, JS_DEPENDENCY, all);
	long_lists += strlen(all) > 1024;
	free(all);
	free(any);
	return met;
}

/* What is wrong with a job that has a dependency; NULL: nothing. */
static const char *wrong_with(struct job *j)
{
	const char *on = job_str(j, JS_DEPENDENCY);
	enum depend_result r = depend_test(w.c, j);

	if (j->array && !j->priority && strstr(on, "aftercorr"))        /* its tasks are looked at when it is released */
		return NULL;
	if (r == DEPEND_MET)
		return "waits for what has come";
	if (!j->array && some_is_met(j))
		return "is shown a condition that is met";
	if (r == DEPEND_NEVER && !strstr(on, "(failed)"))
		return "is not told that it waits in vain";
	if (j->priority && streq(on, "singleton(unfulfilled)") && !namesake_in_the_way(j))
		return "is alone with its name";
	if (!j->array || !strstr(on, "aftercorr"))
		return NULL;
	/* of an array that is gone nobody knows which tasks it lacked */
	if (strchr(on, '?') && !job_find(w.c, (uint32_t)atoi(strchr(on, ':') + 1)))
		return NULL;
	bitset_foreach(task, j->array->pending) {
		struct job probe = *j;

		probe.array = NULL;
		probe.array_task_id = task;
		if (depend_test(w.c, &probe) != DEPEND_WAIT)
			return "has a task whose counterpart has ended";
	}
	return NULL;
}

static bool all_is_well(void)
{
	uint64_t licenses = 0;

	for (struct job *j = w.c->job_first; j; j = j->next) {
		bool waits = job_is_pending(j) && job_str(j, JS_DEPENDENCY);
		const char *wrong = waits ? wrong_with(j) : NULL;

		waited += waits;
		freed += job_is_running(j) && job_str(j, JS_ORIG_DEPENDENCY);
		licenses += licenses_are_out(j) ? licenses_held(j, "lic") : 0;
		if (wrong) {
			printf("# job %u (%u_%d) with %s %s\n", j->id, j->array_job_id, (int)j->array_task_id, job_str(j, JS_DEPENDENCY), wrong);
			return false;
		}
	}
	return licenses == licenses_in_use(w.c, "lic", 3);
}

/* How a task of an array stands: "runs", or its dependency. */
static const char *standing(uint32_t array, uint32_t task)
{
	const struct job *j = job_find_task(w.c, array, task);

	return !j ? "gone" : job_is_running(j) ? "runs" : job_str(j, JS_DEPENDENCY);
}

static void task_ends(uint32_t array, uint32_t task, uint32_t status)
{
	batch_complete(&w, job_find_task(w.c, array, task)->id, status);
	settle();
	tick(&w, 100);
}

static void release(uint32_t id)
{
	struct job_desc_msg *d = update_desc(&w, id);

	d->job_id_str = TEXT("%u", id);
	d->priority = INFINITE;
	rpc_as(&w, 0, REQUEST_UPDATE_JOB, d);
	settle();
}

/* An array that is held until the records of its counterparts have gone still follows them task by task. */
static void late_followers(const char *conf)
{
	uint32_t first, early, late;
	struct job_desc_msg *d;

	world_begin(&w, conf);
	register_all(&w);
	d = desc(&w, true);
	d->time_limit = 600;
	d->array_inx = "0-2";
	first = submit(&w, d);
	d->dependency = TEXT("aftercorr:%u", first);
	d->priority = 0;
	early = submit(&w, d);
	settle();
	task_ends(first, 0, 0);
	task_ends(first, 1, 256);
	release(early);
	ok(!job_find_task(w.c, first, 0) && streq(standing(early, 0), "runs") && strstr(standing(early, 2), "unfulfilled"),
	   "aftercorr: a task starts whose counterpart has succeeded and is gone, while the rest of that array runs");
	task_ends(first, 2, 0);
	ok(strstr(standing(early, 1), "failed") && streq(standing(early, 2), "runs"), "only the task behind the failed one stays");
	world_end(&w);

	world_begin(&w, conf);
	register_all(&w);
	d = desc(&w, true);
	d->array_inx = "0-13";
	first = submit(&w, d);
	d->dependency = TEXT("aftercorr:%u", first);
	d->priority = 0;
	late = submit(&w, d);
	settle();
	for (uint32_t task = 0; task < TASKS; task++)
		batch_complete(&w, job_find_task(w.c, first, task)->id, task == 12 ? 256 : 0);
	settle();
	tick(&w, 100);
	release(late);
	ok(!job_array_first(w.c, first) && streq(standing(late, 11), "runs") && strstr(standing(late, 12), "failed"),
	   "so it is when all of that array is gone");
	world_end(&w);
}

/* A job that takes the name of a singleton is in its way from then on, and no longer when it gives the name up. */
static void renamed(const char *conf)
{
	uint32_t other, first, next;
	struct job_desc_msg *d;

	world_begin(&w, conf);
	register_all(&w);
	d = desc(&w, true);
	d->time_limit = 600;
	d->name = "other";
	other = submit(&w, d);
	d->name = "chain";
	d->dependency = "singleton";
	first = submit(&w, d);
	next = submit(&w, d);
	settle();
	d = update_desc(&w, other);
	d->name = "chain";
	rpc_as(&w, 0, REQUEST_UPDATE_JOB, d);
	batch_complete(&w, first, 0);
	settle();
	ok(job_is_finished(job_find(w.c, first)) && job_is_pending(job_find(w.c, next)), "a singleton waits for a job that took its name");
	d->name = "other";
	rpc_as(&w, 0, REQUEST_UPDATE_JOB, d);
	settle();
	ok(job_is_running(job_find(w.c, next)), "and starts when that has another again");
	world_end(&w);
}

int main(int argc, char **argv)
{
	uint32_t first = argc > 1 ? (uint32_t)atoi(argv[1]) : 1, rounds = argc > 2 ? (uint32_t)atoi(argv[2]) : 150, bad = 0;
	char *conf = mem_printf("%sLicenses=lic:9\nSlurmdTimeout=0\nBatchStartTimeout=60000\n", world_conf);

	late_followers(conf);
	renamed(conf);
	for (uint32_t round = first; round < first + rounds; round++) {
		uint32_t i = 0;

		seed = round;
		world_begin(&w, conf);
		register_all(&w);
		do {
			happen();
			settle();
		} while (all_is_well() && ++i < EVENTS);
		if (i < EVENTS)
			printf("# seed %u, event %u\n", round, i);
		bad += i < EVENTS;
		world_end(&w);
	}
	ok(!bad && freed && waited && long_lists, "%u rounds: nobody waits for what has come, and licenses add up", rounds);
	free(conf);
	return tap_done();
}
