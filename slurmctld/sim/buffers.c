/* SPDX-License-Identifier: Apache-2.0
 *
 * Burst buffers of a virtual cluster: a script whose functions fail or are late, and what the storage behind it sees. */
#include "slurmctld/core/state/burst.h"
#include "slurmctld/sim/vcluster.h"
#include "wire/proto/job.h"

#define POOL_BYTES 20

static const struct burst_pool pool = { .name = "p", .total = POOL_BYTES, .granularity = 1, .unfree = NO_VAL64 };

struct conf *buffers_conf(const struct vcluster *v, const char *slurm_conf)
{
	char *text = mem_printf("%s%s", slurm_conf, v->buffers ? "BurstBufferType=burst_buffer/lua\n" : "");
	struct conf *conf = files_read(text);

	free(text);
	return conf;
}

void buffers_report(struct vcluster *v)
{
	if (!v->buffers)
		return;
	step(&v->w, &(struct core_event){ .kind = EV_POOLS, .body = &pool });
	vcluster_collect(v, false);
}

void buffers_want(struct vcluster *v, struct job_desc_msg *d)
{
	if (v->buffers)
		d->burst_buffer = ONE_OF(v, NULL, "#BB_LUA", "#BB_LUA pool=p capacity=1", "#BB_LUA pool=p capacity=5");
}

void buffers_note(struct vcluster *v, const struct effect *e)
{
	const struct job *j = job_find(v->w.c, e->job_id);
	const struct buffer *b = j ? j->ties->buffer : NULL;
	struct vwish *w;

	if (!j || burst_state_of(j) == BURST_NONE)
		return;
	w = wish_at(v, j->id);
	if (e->kind == EFF_NODES && e->type == REQUEST_BATCH_JOB_LAUNCH && w->data != DATA_IN_USE)
		vcluster_fault(v, "job %u is launched without its data", j->id);
	if (e->kind != EFF_BURST || !b || b->run != e->run)
		return;
	if (b->call == CALL_SETUP && w->data != DATA_NONE)
		vcluster_fault(v, "job %u gets a second buffer", j->id);
	if (b->call == CALL_PRE_RUN && w->data < DATA_THERE)
		vcluster_fault(v, "job %u has started before its data was there", j->id);
	if (b->call == CALL_TEARDOWN && w->data == DATA_IN_USE && !(j->bitflags & JOB_KILL_HURRY))
		vcluster_fault(v, "the results of job %u are thrown away", j->id);
	if (b->pool && b->pool->used > POOL_BYTES)
		vcluster_fault(v, "more of the pool is given out than it has");
	if (b->call == CALL_SETUP || b->call == CALL_TEARDOWN)
		w->data = b->call == CALL_SETUP ? DATA_ROOM : DATA_NONE;
}

void buffers_return(struct vcluster *v, const struct vmail *m)
{
	struct core_event ev = { .kind = EV_BURST, .job_id = m->job_id, .run = m->sluid, .status = !v->calm && !vcluster_rnd(v, 25), .text = "" };
	const struct job *j = job_find(v->w.c, m->job_id);
	const struct buffer *b = j ? j->ties->buffer : NULL;
	enum burst_call call = b && b->run == ev.run && !ev.status ? b->call : CALL_COUNT;

	if (call == CALL_PRE_RUN)
		wish_at(v, m->job_id)->data = DATA_IN_USE;
	else if ((call == CALL_TEST_DATA_IN || call == CALL_TEST_DATA_OUT) && vcluster_rnd(v, 4))
		wish_at(v, m->job_id)->data = DATA_THERE;
	else if (call == CALL_TEST_DATA_IN || call == CALL_TEST_DATA_OUT)
		ev.text = "BUSY";
	step(&v->w, &ev);
	vcluster_collect(v, false);
}

void buffers_check_gone(struct vcluster *v)
{
	for (uint32_t id = 0; id < v->wishes; id++) {
		const struct job *j = job_find(v->w.c, id);

		if (v->wish[id].data != DATA_NONE && (!j || job_is_finished(j)))
			vcluster_fault(v, "job %u is over, and its buffer is still there", id);
	}
}
