/* SPDX-License-Identifier: Apache-2.0
 *
 * See unserved.h.  Each option is named as its user has typed it. */
#include "daemon/unserved.h"

#include "wire/proto/job.h"
#include "wire/proto/node.h"
#include "wire/proto/part.h"
#include "wire/proto/resv.h"
#include "wire/proto/step.h"
#include "wire/states.h"
#include "wire/types.h"

static const char *of_job(const struct job_desc_msg *d)
{
	if (d->kv.len || d->kv_op)
		return "--kv (KV=)";
	if (d->layout && *d->layout)
		return "--layout";
	if (d->max_npids < NO_VAL)
		return "--max-pids";
	if (d->relay_io == 1)
		return "--relay-io";
	if (d->runtime_data.len)
		return "The option of this --runtime";
	if (d->user_name)
		return "--user";
	if (d->bitflags & (GRES_ENFORCE_LINKS | GRES_IGNORE_LINKS))
		return d->bitflags & GRES_ENFORCE_LINKS ? "--gres-flags=enforce-links" : "--gres-flags=ignore-links";
	return NULL;
}

static const char *of_jobs(const struct job_desc_list_msg *all)
{
	const char *option = NULL;

	for (uint32_t k = 0; k < all->cnt && !option; k++)
		option = of_job(&all->tmp_msg[k]);
	return option;
}

static const char *of_step(const struct job_step_create_request_msg *m)
{
	if (m->step_dependency)
		return "--step-dependency";
	return m->max_npids < NO_VAL ? "--max-pids" : NULL;
}

static const char *of_node(const struct update_node_msg *m)
{
	if (m->hres)
		return "HRES= of a node";
	if (m->node_state == NODE_RESUME_KEEP_TRES)
		return "State=RESUME_KEEP_TRES";
	if (m->suspend_time != NO_VAL)
		return "An update of a node's SuspendTime=";
	return m->kv_op ? "KV=" : NULL;
}

static const char *option_in(uint16_t type, const void *body)
{
	switch (type) {
	case REQUEST_SUBMIT_BATCH_JOB:
	case REQUEST_RESOURCE_ALLOCATION:
	case REQUEST_JOB_WILL_RUN:
	case REQUEST_UPDATE_JOB:
		return of_job(body);
	case REQUEST_SUBMIT_BATCH_HET_JOB:
	case REQUEST_HET_JOB_ALLOCATION:
		return of_jobs(body);
	case REQUEST_UPDATE_CRONTAB:
		return of_jobs(&((const struct crontab_update_request_msg *)body)->jobs);
	case REQUEST_JOB_STEP_CREATE:
		return of_step(body);
	case REQUEST_STEPS_DRAINED_SUBSCRIBE:
		return ((const struct steps_drained_sub_msg *)body)->mode ? "swait for one step, or with --follow," : NULL;
	case REQUEST_UPDATE_NODE:
	case REQUEST_CREATE_NODE:
		return of_node(body);
	case REQUEST_CREATE_PARTITION:
	case REQUEST_UPDATE_PARTITION:
		return ((const struct update_partition_msg *)body)->kv_op ? "KV=" : NULL;
	case REQUEST_CREATE_RESERVATION:
	case REQUEST_UPDATE_RESERVATION:
		return ((const struct update_resv_msg *)body)->kv_op ? "KV=" : NULL;
	default:
		return NULL;
	}
}

const char *unserved_told(uint16_t type, const void *body, struct arena *mem)
{
	const char *option = option_in(type, body);

	return option ? arena_printf(mem, "%s is not supported by Sluice", option) : NULL;
}
