/* SPDX-License-Identifier: Apache-2.0
 *
 * See lull.h. */
#include "slurmctld/journal/lull.h"

#include "wire/proto/step.h"
#include "wire/types.h"

bool lull_is_order(uint16_t type, const void *body)
{
	switch (type) {
	case REQUEST_KILL_JOB:
	case REQUEST_UPDATE_JOB:
	case REQUEST_JOB_REQUEUE:
	case REQUEST_SUSPEND:
	case REQUEST_UPDATE_NODE:
	case REQUEST_CREATE_PARTITION:
	case REQUEST_UPDATE_PARTITION:
	case REQUEST_DELETE_PARTITION:
	case REQUEST_CREATE_RESERVATION:
	case REQUEST_UPDATE_RESERVATION:
	case REQUEST_DELETE_RESERVATION:
		return true;
	case REQUEST_CANCEL_JOB_STEP:   /* without a step it is about the job */
		return ((const struct job_step_kill_msg *)body)->step_id.step_id == NO_VAL;
	default:
		return false;
	}
}

void lull_put_off(struct lull *l, int64_t now_usec)
{
	if (now_usec < l->off_until)
		return;
	if (now_usec >= l->until)
		l->since = now_usec;
	if (now_usec - l->since < LULL_WAIT_MOST_USEC)
		l->until = now_usec + LULL_USEC;
	else
		l->off_until = now_usec + LULL_OFF_USEC;
}
