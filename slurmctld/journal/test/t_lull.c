/* SPDX-License-Identifier: Apache-2.0
 *
 * How long the scheduler waits for orders that come one after the other. */
#include "slurmctld/journal/lull.h"
#include "wire/base/tap.h"
#include "wire/proto/step.h"
#include "wire/types.h"

#define SEC INT64_C(1000000)

/* An order every `gap`; for how much of that time passes had to wait. */
static int64_t orders(struct lull *l, int64_t from, int64_t to, int64_t gap)
{
	int64_t waited = 0;

	for (int64_t now = from; now < to; now += gap) {
		lull_put_off(l, now);
		if (l->until > now)
			waited += l->until - now < gap ? l->until - now : gap;
	}
	return waited;
}

int main(void)
{
	struct job_step_kill_msg kill = { .step_id.step_id = NO_VAL };
	struct lull l = { 0 };

	ok(lull_is_order(REQUEST_CANCEL_JOB_STEP, &kill), "slurm_kill_job() is an order about a job");
	kill.step_id.step_id = 0;
	ok(!lull_is_order(REQUEST_CANCEL_JOB_STEP, &kill) && !lull_is_order(REQUEST_SUBMIT_BATCH_JOB, NULL), "one about a step is none, nor is a submission");
	lull_put_off(&l, 100 * SEC);
	ok(l.until == 100 * SEC + LULL_USEC, "a single order puts the next pass off for a moment");
	ok(orders(&l, 200 * SEC, 204 * SEC, SEC / 10) == 4 * SEC, "no pass comes between those of a list");
	ok(orders(&l, 205 * SEC, 209 * SEC, SEC / 10) == 4 * SEC, "nor of the next");
	ok(orders(&l, 300 * SEC, 3900 * SEC, SEC / 10) < 360 * SEC, "orders without an end cost the scheduler less than a tenth of its time");
	ok(orders(&l, 4000 * SEC, 4001 * SEC, SEC / 10) == SEC, "afterwards lists are waited for again");
	return tap_done();
}
