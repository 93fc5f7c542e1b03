/* SPDX-License-Identifier: Apache-2.0
 *
 * What the accounting service and the store of scripts were told agrees with the jobs.  No job or step stays open
 * in the accounts when it is over ("runaway"), none is missing there, and a script is kept as long as a job needs it. */
#include "slurmctld/sim/vcluster.h"

#include "wire/frame.h"
#include "wire/proto/dbd.h"

/* A life of a job in the accounts, or one of its steps, that has not ended. */
struct vopen {
	uint64_t index;
	uint32_t job_id, step_id;       /* NO_VAL: the job itself */
	uint32_t state;
};

static struct vopen *open_find(const struct vcluster *v, uint64_t index, uint32_t step_id)
{
	for (uint32_t i = 0; i < v->opens; i++)
		if (v->open[i].index == index && v->open[i].step_id == step_id)
			return &v->open[i];
	return NULL;
}

static void begins(struct vcluster *v, struct vopen is)
{
	struct vopen *o = open_find(v, is.index, is.step_id);

	if (is.step_id == NO_VAL && is.index == wish_at(v, is.job_id)->ended_as)
		vcluster_fault(v, "job %u begins in the accounts under the number of its last life", is.job_id);
	if (!o) {
		v->open = mem_realloc(v->open, ++v->opens * sizeof(*v->open));
		o = &v->open[v->opens - 1];
	}
	*o = is;
}

/* A step of a run that was requeued is closed at once, and may be told one more time, with its usage. */
static bool is_told_again(struct vcluster *v, uint64_t index, uint32_t job_id, uint32_t step_id)
{
	const struct job *j = job_find(v->w.c, job_id);
	const struct vwish *w = wish_at(v, job_id);

	if (!j || !j->run->restart_cnt || index == j->sluid)
		return false;
	/* The next life may have been cancelled while the nodes of that run were not yet clean. */
	if (index != w->ended_as && !(job_is_finished(j) && index == w->ended_before) && !w->resized)
		return false;
	for (uint32_t i = 0; i < v->agains; i++)
		if (v->again[i].index == index && v->again[i].step_id == step_id)
			return false;
	v->again = mem_realloc(v->again, ++v->agains * sizeof(*v->again));
	v->again[v->agains - 1] = (struct vopen){ .index = index, .step_id = step_id };
	return true;
}

/* After a restart it is not known under which record a step of a shrunk job began: its end is told under two. */
static bool is_told_under_both(struct vcluster *v, uint64_t index, uint32_t job_id, uint32_t step_id)
{
	struct vwish *w = wish_at(v, job_id);
	bool second = w->resized && (v->restarts || v->crashes) && w->step_ended_as && w->step_ended_as != index && w->step_ended == step_id;

	w->step_ended_as = second ? 0 : index;
	w->step_ended = step_id;
	return second;
}

static void ends(struct vcluster *v, uint64_t index, uint32_t job_id, uint32_t step_id)
{
	uint32_t before = v->opens;
	bool second = step_id != NO_VAL && is_told_under_both(v, index, job_id, step_id);

	/* A step of a job that has changed its size ends under whichever of its records has it. */
	for (uint32_t i = v->opens; i--;)
		if (v->open[i].step_id == step_id && (v->open[i].index == index ||
		    (step_id != NO_VAL && v->open[i].job_id == job_id && wish_at(v, job_id)->resized)))
			v->open[i] = v->open[--v->opens];
	if (step_id == NO_VAL && index != wish_at(v, job_id)->ended_as) {
		wish_at(v, job_id)->ended_before = wish_at(v, job_id)->ended_as;
		wish_at(v, job_id)->ended_as = index;
	}
	if (v->opens == before && !second &&
	    (step_id == NO_VAL || !(v->reconfigs || is_told_again(v, index, job_id, step_id))))  /* told_forget_steps() */
		vcluster_fault(v, "job %u, step %d ends in the accounts, where it is not open", job_id, (int)step_id);
}

static void record_take(struct vcluster *v, uint16_t type, const void *body)
{
	const struct dbd_job_start *job = body;
	const struct dbd_job_complete *job_end = body;
	const struct dbd_job_suspend *pause = body;
	const struct dbd_step_start *step = body;
	const struct dbd_step_complete *step_end = body;

	if (type == DBD_JOB_COMPLETE && job_end->job_state & JOB_RESIZING)
		wish_at(v, job_end->job_id)->resized = true;
	if (type == DBD_JOB_START)
		begins(v, (struct vopen){ job->db_index, job->job_id, NO_VAL, job->job_state & JOB_STATE_BASE });
	else if (type == DBD_JOB_SUSPEND)
		begins(v, (struct vopen){ pause->db_index, pause->job_id, NO_VAL, pause->job_state });
	else if (type == DBD_JOB_COMPLETE)
		ends(v, job_end->db_index, job_end->job_id, NO_VAL);
	else if (type == DBD_STEP_START)
		begins(v, (struct vopen){ step->db_index, step->step_id.job_id, step->step_id.step_id, JOB_RUNNING });
	else if (type == DBD_STEP_COMPLETE)
		ends(v, step_end->db_index, step_end->step_id.job_id, step_end->step_id.step_id);
}

void told_note(struct vcluster *v, const struct effect *e)
{
	if (e->kind == EFF_PUT && e->table == TAB_RECORD) {
		struct arena mem = { 0 };
		const struct wire_type *type;
		void *body;

		/* behind the number of its release */
		if (wire_dbd_parse(e->image + 2, e->image_len - 2, WIRE_VERSION_KEPT, &mem, &type, &body) == E_OK)
			record_take(v, type->number, body);
		else
			vcluster_fault(v, "record %llu cannot be read", (unsigned long long)e->key);
		arena_fini(&mem);
	} else if (e->kind == EFF_SCRIPT_PUT || e->kind == EFF_SCRIPT_DEL) {
		wish_at(v, e->script_id)->script = e->kind == EFF_SCRIPT_PUT;
	} else if (e->kind == EFF_NODES && e->add_script && !wish_at(v, e->script_id)->script) {
		vcluster_fault(v, "job %u is launched without a script", e->job_id);
	}
}

static uint64_t index_of(const struct job *j)
{
	return j->run->db_index ? j->run->db_index : j->sluid;
}

static void check_open(struct vcluster *v, const struct vopen *o)
{
	const struct job *j = job_find(v->w.c, o->job_id);

	if (o->step_id != NO_VAL ? !j || !j->alloc : !j || job_is_finished(j) || index_of(j) != o->index)
		vcluster_fault(v, "job %u, step %d is over, and still open in the accounts", o->job_id, (int)o->step_id);
}

/* sacct shows them as ended with their job. */
void told_forget_steps(struct vcluster *v)
{
	for (uint32_t i = v->opens; i--;) {
		const struct job *j = job_find(v->w.c, v->open[i].job_id);

		if (v->open[i].step_id != NO_VAL && j && (!j->alloc || j->alloc->hollow))
			v->open[i] = v->open[--v->opens];
	}
}

void told_check(struct vcluster *v)
{
	const struct core *c = v->w.c;

	for (uint32_t i = 0; i < v->opens; i++)
		check_open(v, &v->open[i]);
	for (const struct job *j = c->job_first; j && c->records; j = j->next) {
		const struct vopen *o = open_find(v, index_of(j), NO_VAL);

		if (!job_is_finished(j) && !job_is_completing(j) && (!o || o->state != job_base(j)))
			vcluster_fault(v, "job %u is in state %u, in the accounts in %d", j->id, job_base(j), o ? (int)o->state : -1);
	}
	for (uint32_t id = 0; id < v->wishes; id++)
		if (v->wish[id].script && !job_find(c, id) && !job_array_first(c, id))
			vcluster_fault(v, "job %u is gone, and its script is kept", id);
}
