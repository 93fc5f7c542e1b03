/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests that wait for burst_buffer.lua: new jobs, and `scontrol show bbstat`.  They are answered before
 * their clients give up, so that no job comes to be of which its owner was not told. */
#include <errno.h>

#include "slurmctld/burst/calls.h"
#include "slurmctld/core/submit/submit.h"
#include "slurmctld/filter/filter.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/net/rpc.h"
#include "wire/base/log.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"

#define STATUS_WORDS_MAX 1024

/* False: no time is left, and the call has ended. */
static bool time_give(struct call *k)
{
	int64_t whole = k->ctld->conf->messagetimeout > 2 ? k->ctld->conf->messagetimeout - 1 : 1;
	int64_t left = whole - (clock_mono_usec() - k->request->start_usec + 500000) / 1000000;

	k->timeout_sec = (uint32_t)left;
	if (left > 0)
		return true;
	k->returned(k, false, "the script was busy with other requests for too long");
	call_end(k);
	return false;
}

/* ---- new jobs ---- */

static void refuse(struct ctld *c, struct request *r, enum err rc, const char *text)
{
	rpc_count(c, r);
	conn_reply_rc_msg(c, r->conn, rc, filter_message_before(r, text, &r->mem));
	request_free(r);
}

static bool has_lines(const struct job_desc_msg *d)
{
	return d->burst_buffer && *d->burst_buffer;
}

static void vet_from(struct ctld *c, struct request *r, uint32_t component);

static void vet_returned(struct call *k, bool good, const char *said)
{
	struct request *r = k->request;

	if (k->function == CALL_POOLS)
		pools_returned(k->ctld, good, said);
	if (k->ctld->ending)
		rpc_answer_rc(k->ctld, r, E_IN_STANDBY_MODE);
	else if (good)
		vet_from(k->ctld, r, k->component + (k->function == CALL_JOB_PROCESS));
	else
		refuse(k->ctld, r, E_INVALID_BURST_BUFFER_REQUEST,
		       arena_printf(&r->mem, "burst_buffer/lua: %.4096s", *said ? said : "the script has refused the job"));
}

/* The script is shown the job as the core would make it, but without an id. */
static void vet_turn(struct call *k)
{
	struct request *r = k->request;
	struct core_event ev = request_event(r);
	struct job_desc_msg *d = NULL;
	bool several = filter_jobs_of(r, &d) > 1;
	struct err_text why = { "" };
	struct job *j = NULL;
	enum err rc;

	if (!time_give(k))
		return;
	if (k->function == CALL_POOLS) {
		call_start(k, &(struct call_input){ 0 });
		return;
	}
	d += k->component;
	ev.caller.buffer_vetted = true;
	rc = submit_build(k->ctld->core, &ev, d, d->script != NULL, &j, &why);
	if (rc != E_OK) {
		refuse(k->ctld, r, rc, why.text[0] ? why.text : NULL);
		call_end(k);
		return;
	}
	call_start(k, &(struct call_input){ .job = j, .script = d->script && !several ? d->script : lines_as_script(j, false, &r->mem) });
	job_free(j);
}

static void vet_from(struct ctld *c, struct request *r, uint32_t component)
{
	struct call k = { .request = r, .component = component, .turn = vet_turn, .returned = vet_returned };
	struct job_desc_msg *d = NULL;
	uint32_t jobs = filter_jobs_of(r, &d);

	while (k.component < jobs && !has_lines(&d[k.component]))
		k.component++;
	k.function = c->core->burst && !c->core->burst->pools_known ? CALL_POOLS : CALL_JOB_PROCESS;
	/* As under Slurm, the script does not hear of --test-only */
	if (k.component == jobs || (k.function == CALL_JOB_PROCESS && r->frame.header.type == REQUEST_JOB_WILL_RUN)) {
		r->caller.buffer_vetted = true;
		c->above->serve(c, r);
	} else if (!call_queue(c, &k)) {
		rpc_answer_rc(c, r, (enum err)EAGAIN);
	}
}

/* Each job of the request gets all of its lines, those of --bb first.  A --bb that names no buffer stays, and is refused. */
static bool lines_gather(const char *directive, struct job_desc_msg *d, uint32_t jobs, struct arena *mem)
{
	const char *rest = jobs ? d->script : NULL;
	bool any = false;

	for (uint32_t i = 0; i < jobs; i++) {
		const char *own = has_lines(&d[i]) ? lines_of_script(d[i].burst_buffer, directive, NULL, mem) : NULL;
		const char *more;

		if (own && d->script && jobs == 1) {    /* the lines are those that the site's script will find there */
			rest = d->script = lines_into_script(d->script, d->burst_buffer, mem);
			d->burst_buffer = own = NULL;
		}
		more = rest ? lines_of_script(rest, directive, jobs > 1 ? &rest : NULL, mem) : NULL;
		if (own && more)
			d[i].burst_buffer = arena_printf(mem, "%s\n%s", own, more);
		else if (!has_lines(&d[i]))
			d[i].burst_buffer = more;
		any |= has_lines(&d[i]);
	}
	return any;
}

bool burst_take(struct ctld *c, struct request *r)
{
	uint16_t type = r->frame.header.type;
	struct job_desc_msg *d = NULL;
	uint32_t jobs;

	if (!c->core->burst || r->caller.buffer_vetted || type == REQUEST_UPDATE_JOB || type == REQUEST_UPDATE_CRONTAB)
		return false;
	jobs = filter_jobs_of(r, &d);
	if (jobs > COMPONENTS_MAX || !lines_gather(c->conf->burst.directive, d, jobs, &r->mem))
		return false;
	vet_from(c, r, 0);
	return true;
}

/* ---- status ---- */

static void status_answer(struct ctld *c, struct request *r, const char *text)
{
	rpc_answer(c, r, RESPONSE_BURST_BUFFER_STATUS, &(struct bb_status_resp_msg){ .status_resp = text });
}

static void status_returned(struct call *k, bool good, const char *said)
{
	if (!good)
		log_info("burst_buffer/lua: slurm_bb_get_status failed: %.1024s", said);
	status_answer(k->ctld, k->request, !good ? "Error running slurm_bb_get_status\n" : *said ? said : NULL);
}

static void status_turn(struct call *k)
{
	const struct bb_status_req_msg *m = k->request->body;

	if (time_give(k))
		call_start(k, &(struct call_input){ .words = m->argv, .word_count = m->argv_count });
}

void rpc_q_bb_status(struct ctld *c, struct request *r)
{
	const struct bb_status_req_msg *m = r->body;

	if (!c->core->burst)
		status_answer(c, r, NULL);
	else if (m->argv_count > STATUS_WORDS_MAX)
		rpc_answer_rc(c, r, (enum err)E2BIG);
	else if (!call_queue(c, &(struct call){ .function = CALL_GET_STATUS, .request = r, .turn = status_turn, .returned = status_returned }))
		rpc_answer_rc(c, r, (enum err)EAGAIN);
}
