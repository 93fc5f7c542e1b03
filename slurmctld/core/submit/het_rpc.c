/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests that make heterogeneous jobs: all components are accepted, or none. */
#include <errno.h>
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/place/place.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/core/submit/advice.h"
#include "slurmctld/core/submit/pbs.h"
#include "slurmctld/core/submit/submit.h"
#include "wire/base/strbuf.h"
#include "wire/proto/job.h"

#define NAMES_LONGEST 65536

/* One request while it is looked at. */
struct het_submit {
	struct job_desc_msg *desc;      /* copies, as they are meant */
	struct job **job;
	uint32_t count;
	struct fellows checked;
	enum err later;
	struct err_text why;
	struct arena mem;
};

static void submit_fini(struct het_submit *t, bool failed)
{
	for (uint32_t i = 0; failed && i < t->count; i++)
		job_free(t->job[i]);
	arena_fini(&t->mem);
}

/* Nodes that one component names are not for the others: each could take what
 * another waits for. */
static void exclude_named(struct het_submit *t)
{
	for (uint32_t i = 0; i < t->count; i++) {
		struct job_desc_msg *d = &t->desc[i];

		for (uint32_t k = 0; k < t->count; k++) {
			const char *named = t->desc[k].req_nodes;

			if (k == i || !named || !*named)
				continue;
			d->exc_nodes = d->exc_nodes && *d->exc_nodes ?
				arena_printf(&t->mem, "%s,%s", d->exc_nodes, named) : named;
		}
	}
}

/* The names of each component are excluded from all others: together they have the
 * length of one list. */
static enum err size_check(const struct job_desc_list_msg *m, struct err_text *why)
{
	size_t names = 0;

	if (m->cnt > COMPONENTS_MAX)
		return err_set(why, (enum err)E2BIG, "more than %d components", COMPONENTS_MAX);
	for (uint32_t i = 0; i < m->cnt; i++)
		names += m->tmp_msg[i].req_nodes ? strlen(m->tmp_msg[i].req_nodes) : 0;
	return names > NAMES_LONGEST ? E_PATHNAME_TOO_LONG : E_OK;
}

static void desc_copy(struct het_submit *t, const struct job_desc_list_msg *m, bool batch)
{
	t->count = m->cnt;
	t->desc = arena_alloc(&t->mem, m->cnt * sizeof(*t->desc));
	t->job = arena_zalloc(&t->mem, m->cnt * sizeof(*t->job));
	t->checked.v = arena_alloc(&t->mem, m->cnt * sizeof(*t->checked.v));
	for (uint32_t i = 0; i < m->cnt; i++) {
		t->desc[i] = m->tmp_msg[i];
		if (!i)
			continue;
		/* mail tells of the leader; its script is that of all */
		t->desc[i].mail_type = 0;
		t->desc[i].mail_user = NULL;
		if (batch)
			t->desc[i].script = t->desc[i].bitflags & EXTERNAL_JOB ? NULL : m->tmp_msg[0].script;
	}
	exclude_named(t);
}

/* No waiting helps components that are beyond a limit together, whatever DenyOnLimit says. */
static enum err limits_check(struct core *c, struct het_submit *t, const struct job *j)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t n = job_parts(c, j, part, JOB_PARTS_MAX), reason = 0;

	for (uint32_t i = 0; c->accounts && i < n; i++) {
		uint64_t *v;

		reason = assoc_never_runs(c, j, part[i]);
		if (reason)
			continue;
		v = arena_zalloc(&t->mem, c->tres_count * sizeof(*v));
		tres_parse(c, job_str(j, JS_TRES_REQ), 0, v);
		t->checked.v[t->checked.count++] = (struct fellow){ j, part[i], v, NULL, request_limit_min(c, j, part[i]), 0 };
		break;
	}
	return reason ? err_set(&t->why, E_ACCOUNTING_POLICY, "%s", assoc_reason_name(reason)) : E_OK;
}

static enum err component_check(struct core *c, const struct core_event *ev, struct het_submit *t,
				uint32_t i, bool batch)
{
	const struct job_desc_msg *d = &t->desc[i];
	struct job *j = NULL;
	enum err later = E_OK, rc;

	if (d->array_inx && *d->array_inx)
		return E_INVALID_ARRAY;
	if (d->immediate && d->immediate != NO_VAL16)
		return E_CAN_NOT_START_IMMEDIATELY;
	if (i && t->desc[0].bitflags & EXTERNAL_JOB && !(d->bitflags & EXTERNAL_JOB))
		return err_set(&t->why, E_INVALID_EXTERNAL_JOB, "%u: non-external component cannot "
			       "follow an external hetjob leader", i);
	if (batch && !i && !d->environment_count && !d->container && !(d->bitflags & EXTERNAL_JOB))
		return E_ENVIRONMENT_MISSING;
	if (d->bitflags & EXPEDITED_REQUEUE)
		return err_set(&t->why, E_NOT_SUPPORTED, "--requeue=expedite is not for heterogeneous jobs");
	if (i && d->licenses)
		return err_set(&t->why, E_INVALID_LICENSES,
			       "%u: license request allowed only on leader job", i);
	rc = submit_prepare(c, ev, d, batch, &j, &later, &t->why);
	if (rc != E_OK) {
		advice_add(c, ev, d, rc, &t->why);
		return rc;
	}
	if (job_str(j, JS_WISHES)) {
		job_free(j);
		return err_set(&t->why, E_NOT_SUPPORTED, "lines #SLUICE are not for heterogeneous jobs");
	}
	/* its steps are numbered over all components: nobody but we can */
	j->bitflags &= ~STEPMGR_ENABLED;
	t->job[i] = j;
	if (t->later == E_OK)
		t->later = later;
	return limits_check(c, t, j);
}

/* What the user may not ask for is found first, and told with the component's number. */
static enum err rights_check(const struct core_event *ev, struct het_submit *t, uint32_t i)
{
	struct err_text why = { "" };
	enum err rc = submit_rights(&ev->caller, &t->desc[i], &why);

	return why.text[0] ? err_set(&t->why, rc, "%u: %s", i, why.text) : rc;
}

static enum err submit_check(struct core *c, const struct core_event *ev, struct het_submit *t,
			     bool batch)
{
	enum err rc = E_OK;

	/* as for stock, whose backfill alone starts such jobs */
	if (!c->conf->schedulertype || !strstr(c->conf->schedulertype, "backfill"))
		return err_set(&t->why, E_NOT_SUPPORTED,
			       "heterogeneous jobs need SchedulerType=sched/backfill");
	if (!t->count)
		return E_FAIL;
	rc = submit_room(c, ev, t->count);
	for (uint32_t i = 0; i < t->count && rc == E_OK; i++)
		rc = rights_check(ev, t, i);
	assoc_fellows_set(c, &t->checked);
	for (uint32_t i = 0; i < t->count && rc == E_OK; i++)
		rc = component_check(c, ev, t, i, batch);
	assoc_fellows_set(c, NULL);
	return rc;
}

/* "12-14", "12,15" */
static char *id_set(const struct het_submit *t)
{
	struct strbuf b = { 0 };
	uint32_t run;

	for (uint32_t i = 0; i < t->count; i += run) {
		uint32_t first = t->job[i]->id;

		for (run = 1; i + run < t->count && t->job[i + run]->id == first + run; run++)
			;
		strbuf_sep(&b, ",");
		strbuf_printf(&b, run > 1 ? "%u-%u" : "%u", first, first + run - 1);
	}
	return strbuf_take(&b);
}

static struct job *submit_all(struct core *c, struct het_submit *t, struct effects *out)
{
	struct job *leader = t->job[0];
	char *ids;

	for (uint32_t i = 0; i < t->count; i++) {
		job_rare(t->job[i])->het_job_offset = i;
		submit_enter(c, &t->desc[i], t->job[i], leader);
		pbs_entered(c, &t->desc[i], t->job[i], out);
	}
	ids = id_set(t);
	for (uint32_t i = 0; i < t->count; i++)
		job_str_set(t->job[i], JS_HET_JOB_ID_SET, ids);
	free(ids);
	return leader;
}

static void depend_all(struct core *c, const struct het_submit *t, struct effects *out)
{
	for (uint32_t i = 0; i < t->count; i++)
		depend_refresh(c, t->job[i], out);
}

void rpc_submit_het(struct core *c, const struct core_event *ev, struct effects *out)
{
	struct het_submit t = { .later = E_OK };
	struct submit_response_msg *m;
	struct job *leader;
	enum err rc;

	rc = size_check(ev->body, &t.why);
	if (rc == E_OK) {
		desc_copy(&t, ev->body, true);
		rc = submit_check(c, ev, &t, true);
	}
	if (rc != E_OK) {
		effect_reply_rc_msg(out, ev, rc, t.why.text);
	} else {
		leader = submit_all(c, &t, out);
		if (t.desc[0].script)
			submit_keep_script(&t.desc[0], leader, out);
		m = effect_reply(out, ev, RESPONSE_SUBMIT_BATCH_JOB);
		step_id_fill(leader, STEP_BATCH, &m->step_id);
		m->error_code = (uint32_t)t.later;
		effect_log(out, 3, "sched: submitted HetJobId=%u components=%u", leader->id,
			   t.count);
		depend_all(c, &t, out);
	}
	submit_fini(&t, rc != E_OK);
}

void rpc_alloc_het(struct core *c, const struct core_event *ev, struct effects *out)
{
	struct het_submit t = { .later = E_OK };
	struct job *leader;
	enum err rc;

	rc = size_check(ev->body, &t.why);
	if (rc == E_OK) {
		desc_copy(&t, ev->body, false);
		rc = submit_check(c, ev, &t, false);
	}
	if (rc != E_OK) {
		effect_reply_rc_msg(out, ev, rc, t.why.text);
	} else {
		/* The answer is always that it waits, though nodes may be free: scripts look for
		 * those words.  The next pass starts it. */
		leader = submit_all(c, &t, out);
		het_response(c, out, leader, false, effect_reply(out, ev, RESPONSE_HET_JOB_ALLOCATION));
		effect_log(out, 3, "sched: HetJobId=%u components=%u queued", leader->id, t.count);
		depend_all(c, &t, out);
	}
	submit_fini(&t, rc != E_OK);
}
