/* SPDX-License-Identifier: Apache-2.0
 *
 * See vcluster.h. */
#include "slurmctld/sim/vcluster.h"
#include "slurmctld/core/sched/gate.h"
#include "wire/frame.h"
#include "wire/proto/alloc.h"
#include "wire/proto/base.h"
#include "wire/proto/job.h"
#include "wire/proto/node.h"

#include <signal.h>

uint32_t vcluster_rnd(struct vcluster *v, uint32_t n)
{
	v->seed ^= v->seed << 13;
	v->seed ^= v->seed >> 7;
	v->seed ^= v->seed << 17;
	return (uint32_t)(v->seed >> 16) % n;
}

static void trace(struct vcluster *v, uint64_t x)
{
	v->trace = (v->trace ^ x) * UINT64_C(0x100000001b3);
}

void vcluster_fault(struct vcluster *v, const char *fmt, ...)
{
	va_list ap;

	if (v->fault[0])
		return;
	va_start(ap, fmt);
	vsnprintf(v->fault, sizeof(v->fault), fmt, ap);
	va_end(ap);
}

/* ---- mail -------------------------------------------------------------- */

static void mail(struct vcluster *v, struct vmail m)
{
	if (v->mails < VMAIL)
		v->mail[v->mails++] = m;
	else
		vcluster_fault(v, "too many messages are under way for this test");
}

/* Places in the core's table change with the configuration. */
static uint32_t vnode_of(const struct vcluster *v, uint32_t index)
{
	uint32_t i = 0;

	while (i < VNODES - 1 && strcmp(v->node[i].name, v->w.c->node[index]->name) != 0)
		i++;
	return i;
}

static void collect_nodes(struct vcluster *v, const struct effect *e)
{
	bitset_foreach(i, e->nodes) {
		struct vmail m = { .kind = MAIL_TO_NODE, .node = vnode_of(v, i),
				   .type = e->type, .job_id = e->job_id };

		if (e->type == REQUEST_BATCH_JOB_LAUNCH) {
			const struct batch_job_launch_msg *b = e->body;

			m.sluid = b->cred.cred.step_id.sluid;
		} else if (e->type == REQUEST_LAUNCH_PROLOG) {
			m.sluid = ((const struct prolog_launch_msg *)e->body)->cred.cred.step_id.sluid;
		} else if (e->type == REQUEST_TERMINATE_JOB || e->type == REQUEST_KILL_TIMELIMIT ||
			   e->type == REQUEST_KILL_PREEMPTED) {
			m.sluid = ((const struct kill_job_msg *)e->body)->step_id.sluid;
		}
		mail(v, m);
	}
}

static void node_boots(struct vcluster *v, uint32_t i)
{
	v->node[i].up = true;
	v->node[i].tasks = 0;
	v->node[i].booted = v->w.now;
	mail(v, (struct vmail){ .kind = MAIL_REGISTER, .node = i });
}

/* SuspendProgram or ResumeProgram; the latter does not always work. */
static void power_switched(struct vcluster *v, const struct effect *e)
{
	struct bitset *set = bitset_new(v->w.c->node_count);

	(void)nodes_parse(v->w.c, e->argv[1], set, NULL);
	bitset_foreach(i, set) {
		if (streq(e->argv[0], "/off")) {
			v->node[vnode_of(v, i)].up = false;
			v->node[vnode_of(v, i)].tasks = 0;
		} else if (v->calm || vcluster_rnd(v, 4)) {
			node_boots(v, vnode_of(v, i));
		}
	}
	bitset_free(set);
}

/* As the daemon would, when the step is over: a sanitizer sees what points at memory that was freed. */
static void body_pack(const struct effect *e)
{
	struct wire_out out = { 0 };

	wire_body_pack(&out, e->type, e->body, WIRE_VERSION_NEWEST);
	wire_out_fini(&out);
}

/* What the last step wants done.  lost: the controller died before it was. */
void vcluster_collect(struct vcluster *v, bool lost)
{
	for (uint32_t i = 0; i < v->w.out.count; i++) {
		const struct effect *e = &v->w.out.v[i];

		trace(v, (uint64_t)e->kind << 32 | e->type);
		trace(v, e->job_id);
		if (e->kind == EFF_NODES && !lost)
			collect_nodes(v, e);
		if (e->kind == EFF_RUN && e->run && !lost)
			mail(v, (struct vmail){ .kind = MAIL_PROGRAM, .type = (uint16_t)e->run_kind, .job_id = e->job_id, .sluid = e->run,
						.status = v->calm || vcluster_rnd(v, 10) ? 0 : 1 << 8 });
		if (e->kind == EFF_RUN && e->run_kind == RUN_POWER && !lost)
			power_switched(v, e);
		if (e->kind == EFF_BURST && !lost)
			mail(v, (struct vmail){ .kind = MAIL_BUFFER, .job_id = e->job_id, .sluid = e->run });
		if (v->buffers && !lost)
			buffers_note(v, e);
		told_note(v, e);
		if (e->body && e->kind <= EFF_CLIENT)
			body_pack(e);
		if (e->kind == EFF_LOG)
			laws_note_log(v, e->text);
	}
}

void vcluster_send(struct vcluster *v, uint32_t uid, uint16_t type, const void *body)
{
	rpc_as(&v->w, uid, type, body);
	vcluster_collect(v, false);
}

/* ---- nodes ------------------------------------------------------------- */

static struct vtask *task_find(struct vnode *n, uint32_t job_id)
{
	for (uint32_t i = 0; i < n->tasks; i++)
		if (n->task[i].job_id == job_id)
			return &n->task[i];
	return NULL;
}

static void task_drop(struct vnode *n, struct vtask *t)
{
	*t = n->task[--n->tasks];
}

static bool is_revoked(const struct vnode *n, uint64_t sluid)
{
	for (uint32_t i = 0; i < VREVOKED; i++)
		if (n->revoked[i] == sluid)
			return true;
	return false;
}

static uint32_t node_launch(struct vcluster *v, struct vnode *n, const struct vmail *m)
{
	struct vtask *t = task_find(n, m->job_id);

	if (is_revoked(n, m->sluid))
		return E_D_CREDENTIAL_REVOKED;
	if (t && t->batch)
		return E_D_STEP_EXISTS;
	if (!t && n->tasks == VTASKS)
		return E_D_TOOMANYSTEPS;
	if (!t)
		t = &n->task[n->tasks++];
	*t = (struct vtask){
		.job_id = m->job_id, .sluid = m->sluid, .batch = true,
		.ends = v->w.now + 1 + vcluster_rnd(v, 200),
		.status = vcluster_rnd(v, 4) ? 0 : vcluster_rnd(v, 2) ? 1 << 8 : SIGSEGV,
	};
	return 0;
}

static uint32_t node_kill(struct vcluster *v, struct vnode *n, const struct vmail *m)
{
	struct vtask *t = task_find(n, m->job_id);

	if (!is_revoked(n, m->sluid))
		n->revoked[n->revokes++ % VREVOKED] = m->sluid;
	if (!t)
		return 4002;
	if (t->batch)
		mail(v, (struct vmail){ .kind = MAIL_BATCH_DONE, .node = m->node,
					.job_id = m->job_id, .sluid = t->sluid,
					.status = SIGTERM });
	task_drop(n, t);
	mail(v, (struct vmail){ .kind = MAIL_EPILOG, .node = m->node, .job_id = m->job_id,
				.sluid = m->sluid });
	return 0;
}

static void to_node(struct vcluster *v, const struct vmail *m)
{
	struct vnode *n = &v->node[m->node];
	struct vmail r = { .kind = MAIL_RESULT, .node = m->node, .type = m->type,
			   .job_id = m->job_id };

	if (!n->up) {
		r.result = E_COMMUNICATIONS_CONNECTION_ERROR;
		mail(v, r);
		return;
	}
	switch (m->type) {
	case REQUEST_BATCH_JOB_LAUNCH:
		r.status = node_launch(v, n, m);
		break;
	case REQUEST_LAUNCH_PROLOG:
		if (!task_find(n, m->job_id) && n->tasks < VTASKS && !is_revoked(n, m->sluid))
			n->task[n->tasks++] = (struct vtask){ .job_id = m->job_id, .sluid = m->sluid };
		mail(v, (struct vmail){ .kind = MAIL_PROLOG, .node = m->node, .job_id = m->job_id, .sluid = m->sluid });
		break;
	case REQUEST_TERMINATE_JOB:
	case REQUEST_KILL_TIMELIMIT:
	case REQUEST_KILL_PREEMPTED:
	case REQUEST_ABORT_JOB:
		r.status = node_kill(v, n, m);
		break;
	case REQUEST_REBOOT_NODES:
		node_boots(v, m->node);
		break;
	case REQUEST_NODE_REGISTRATION_STATUS:
		mail(v, (struct vmail){ .kind = MAIL_REGISTER, .node = m->node });
		break;
	default:
		break;
	}
	/* Now and then the answer is lost and the sender only sees a time-out. */
	if (!v->calm && vcluster_rnd(v, 25) == 0)
		r.result = E_PROTOCOL_SOCKET_IMPL_TIMEOUT;
	mail(v, r);
}

static void node_registers(struct vcluster *v, uint32_t i)
{
	struct step_id_members ids[VTASKS];
	struct vnode *n = &v->node[i];
	uint32_t k;

	if (!n->up || !node_find(v->w.c, n->name))
		return;
	for (k = 0; k < n->tasks; k++) {
		ids[k].job_id = n->task[k].job_id;
		ids[k].step_id = n->task[k].batch ? STEP_BATCH : STEP_EXTERN;
		ids[k].step_het_comp = NO_VAL;
		ids[k].sluid = n->task[k].sluid;
	}
	/* Now and then a node has lost its devices, or has those of another. */
	k = v->kind->wild && !v->calm && vcluster_rnd(v, 20) == 0 ? vcluster_rnd(v, VNODES) : i;
	v->reconfigs += k != i;
	v->w.gres_info = (struct wire_mem){ v->gres[k].base, (uint32_t)v->gres[k].len };
	register_node(&v->w, n->name, (uint32_t)(v->w.now - n->booted), ids, n->tasks);
	vcluster_collect(v, false);
}

static void deliver(struct vcluster *v, const struct vmail *m)
{
	struct complete_batch_script_msg b;
	struct epilog_comp_msg e;

	trace(v, (uint64_t)m->kind << 40 | (uint64_t)m->type << 16 | m->node);
	switch (m->kind) {
	case MAIL_TO_NODE:
		to_node(v, m);
		break;
	case MAIL_RESULT:
		if (!node_find(v->w.c, v->node[m->node].name))
			break;
		node_answer(&v->w, v->node[m->node].name, m->type, m->job_id, m->result, m->status);
		vcluster_collect(v, false);
		break;
	case MAIL_BATCH_DONE:
		wire_init(&complete_batch_script_msg_desc, &b);
		b.step_id.job_id = m->job_id;
		b.step_id.sluid = m->sluid;
		b.step_id.step_id = STEP_BATCH;
		b.job_rc = m->status;
		b.node_name = v->node[m->node].name;
		vcluster_send(v, 0, REQUEST_COMPLETE_BATCH_SCRIPT, &b);
		break;
	case MAIL_EPILOG:
		wire_init(&epilog_comp_msg_desc, &e);
		e.step_id.job_id = m->job_id;
		e.step_id.sluid = m->sluid;
		e.node_name = v->node[m->node].name;
		vcluster_send(v, 0, MESSAGE_EPILOG_COMPLETE, &e);
		break;
	case MAIL_PROLOG:
		vcluster_send(v, 0, REQUEST_COMPLETE_PROLOG, &(struct complete_prolog_msg){
			.step_id = { .job_id = m->job_id, .sluid = m->sluid }, .node_name = v->node[m->node].name });
		break;
	case MAIL_REGISTER:
		node_registers(v, m->node);
		break;
	case MAIL_BUFFER:
		buffers_return(v, m);
		break;
	case MAIL_PROGRAM:
		step(&v->w, &(struct core_event){ .kind = EV_PROGRAM, .run_kind = m->type, .run = m->sluid, .job_id = m->job_id,
						  .status = (int)m->status });
		vcluster_collect(v, false);
		break;
	}
}

static void some_mail(struct vcluster *v)
{
	struct vmail m;
	uint32_t i;

	if (!v->mails)
		return;
	i = v->calm ? 0 : vcluster_rnd(v, v->mails);
	m = v->mail[i];
	/* Repeated: it stays under way. */
	if (v->calm || m.kind == MAIL_RESULT || m.kind == MAIL_PROGRAM || vcluster_rnd(v, 12)) {
		memmove(&v->mail[i], &v->mail[i + 1], (v->mails - i - 1) * sizeof(m));
		v->mails--;
	}
	deliver(v, &m);
}

static void tasks_end(struct vcluster *v)
{
	for (uint32_t i = 0; i < VNODES; i++) {
		struct vnode *n = &v->node[i];

		for (uint32_t k = 0; k < n->tasks; k++) {
			struct vtask *t = &n->task[k];

			if (!t->batch || t->ends > v->w.now)
				continue;
			t->batch = false;       /* the allocation stays until it is ended */
			mail(v, (struct vmail){ .kind = MAIL_BATCH_DONE, .node = i,
						.job_id = t->job_id, .sluid = t->sluid,
						.status = t->status });
		}
	}
}

/* ---- trouble ----------------------------------------------------------- */

static void node_trouble(struct vcluster *v)
{
	struct vnode *n = &v->node[vcluster_rnd(v, VNODES)];

	if (!n->up) {
		n->up = true;
		mail(v, (struct vmail){ .kind = MAIL_REGISTER,
					.node = (uint32_t)(n - v->node) });
		return;
	}
	if (vcluster_rnd(v, 3))
		return;
	n->up = false;
	v->crashes++;
	if (vcluster_rnd(v, 2)) {        /* the whole machine, not only its daemon */
		n->tasks = 0;
		n->booted = v->w.now + 1;
	}
}

/* A job's row, with what its nodes have reported since it was written. */
static struct row job_row_now(const struct world *w, const struct row *job)
{
	const struct core_image is = { job->key, job->image, job->len, STATE_LAYOUT_NEWEST };
	struct wire_out merged = { 0 };
	struct row copy = *job;

	for (uint32_t i = 0; i < w->rows; i++) {
		const struct row *p = &w->row[i];

		if (p->table == TAB_PROGRESS && p->key == job->key)
			(void)core_row_merge(&is, &(struct core_image){ p->key, p->image, p->len,
									STATE_LAYOUT_NEWEST },
					     &merged, NULL);
	}
	if (merged.len) {
		copy.image = merged.base;
		copy.len = merged.len;
	} else {
		copy.image = memcpy(malloc(job->len), job->image, job->len);
	}
	return copy;
}

/* Rows make the same core again. */
static void controller_dies(struct vcluster *v)
{
	struct row before[64];
	bool looks_anew = v->kind->wild;
	uint32_t n = 0;

	v->restarts++;
	for (const struct job *j = v->w.c->job_first; j; j = j->next)
		looks_anew |= j->lingers && job_is_completing(j) && v->w.c->singletons;
	for (uint32_t i = 0; i < v->w.rows && n < 64; i++)
		if (v->w.row[i].table == TAB_JOB)
			before[n++] = job_row_now(&v->w, &v->w.row[i]);
	/* Answers to the dead one go nowhere. */
	for (uint32_t i = 0; i < v->mails;)
		if (v->mail[i].kind == MAIL_RESULT || v->mail[i].kind == MAIL_PROGRAM || v->mail[i].kind == MAIL_BUFFER)
			v->mail[i] = v->mail[--v->mails];
		else
			i++;
	shown_forget(v);
	world_restart(&v->w);
	vcluster_collect(v, false);
	if (v->reconfigs)
		told_forget_steps(v);
	for (uint32_t i = 0; i < n; i++) {
		struct job *j = job_find(v->w.c, (uint32_t)before[i].key);
		struct effects out = { 0 };

		if (!j)
			vcluster_fault(v, "job %u is gone after a restart", (uint32_t)before[i].key);
		/* Nodes and kinds of gres that are gone leave their jobs.  A start looks anew at dependencies,
		 * and at jobs whose nodes are being woken, and takes up buffers. */
		if (j && !v->reconfigs && !j->ties->buffer && !(looks_anew && job_is_pending(j)) && !(v->kind->wild && j->start_time == v->w.now)) {
			image_put_job(v->w.c, &out, j);
			if (out.v[0].image_len != before[i].len ||
			    memcmp(out.v[0].image, before[i].image, before[i].len) != 0)
				vcluster_fault(v, "job %u is not the same after a restart", j->id);
		}
		effects_fini(&out);
		free(before[i].image);
	}
	buffers_report(v);
}

static void reconfigure(struct vcluster *v, const char *text)
{
	struct core_event ev = { .kind = EV_RECONFIG, .conf = buffers_conf(v, text) };

	/* read again as it was, everything has to hold as before */
	v->reconfigs += v->kind->conf[1] != NULL;
	step(&v->w, &ev);
	vcluster_collect(v, false);
	conf_unref(v->w.conf);
	v->w.conf = ev.conf;
}

static const char *any_conf(struct vcluster *v)
{
	uint32_t n = 0;

	while (v->kind->conf[n])
		n++;
	return v->kind->conf[vcluster_rnd(v, n)];
}

/* ---- driving ----------------------------------------------------------- */

/* Two kinds of GPUs near two sockets, or two that may be taken in parts. */
static void devices_pack(struct wire_out *out, bool typed)
{
	struct gres_conf_rec r[4];
	struct gres_conf_info info = { .version = 0x2b00, .recs = r,
				       .recs_count = typed ? 2 : 4 };

	for (uint32_t i = 0; i < info.recs_count; i++) {
		bool part = !typed && i % 2 == 0;

		wire_init(&gres_conf_rec_desc, &r[i]);
		r[i].name = part ? "shard" : "gpu";
		r[i].type_name = typed ? (i ? "b" : "a") : NULL;
		r[i].count = typed ? 2 : part ? 4 : 1;
		r[i].cpus = typed ? (i ? "4-7" : "0-3") : NULL;
		r[i].config_flags = CONF_GRES_FILE | (typed ? CONF_GRES_TYPE : 0) |
			(part ? CONF_GRES_SHARED : 0);
	}
	wire_pack(out, &gres_conf_info_desc, &info, WIRE_VERSION_KEPT);
}

void vcluster_begin(struct vcluster *v, uint64_t seed)
{
	memset(v, 0, sizeof(*v));
	v->seed = seed * UINT64_C(0x9e3779b97f4a7c15) + 1;
	v->kind = vkind_of(seed);
	if (!v->kind->conf)
		site_draw(v);
	v->buffers = seed >= BUFFER_SEEDS;
	world_begin_with(&v->w, buffers_conf(v, v->kind->conf[0]));
	for (uint32_t i = 0; i < VNODES; i++) {
		v->node[i].name = ((const char *[]){ "c1", "c2", "c3", "c4", "q1", "c5" })[i];
		v->node[i].up = true;
		v->node[i].booted = v->w.now - 10000;
		if (v->kind->devices && i < 4)
			devices_pack(&v->gres[i], i < 2);
	}
	vcluster_collect(v, false);
	if (v->kind->site)
		site_accounts(v, true);
	buffers_report(v);
}

void vcluster_end(struct vcluster *v)
{
	shown_forget(v);
	world_end(&v->w);
	for (uint32_t i = 0; i < VNODES; i++)
		wire_out_fini(&v->gres[i]);
	free(v->wish);
	free(v->open);
	free(v->again);
}

static void time_passes(struct vcluster *v, int64_t seconds)
{
	bool due = core_next_time(v->w.c) <= v->w.now + seconds || v->w.c->trig_first;

	tick(&v->w, seconds);
	/* The daemon would have slept on.  Triggers and reboots may wait for any tick. */
	due |= find_effect(&v->w, EFF_NODES, REQUEST_REBOOT_NODES) != NULL;
	for (const struct effect *e = v->w.out.v; !due && e < v->w.out.v + v->w.out.count; e++)
		if (e->kind == EFF_PUT || e->kind == EFF_DEL || e->kind == EFF_NODES || e->kind == EFF_RUN)
			vcluster_fault(v, "the core had not asked for this tick, and has effect %u on table %u, job %u",
				       e->kind, e->table, e->job_id ? e->job_id : (uint32_t)e->key);
	vcluster_collect(v, false);
	acknowledge(&v->w);
	tasks_end(v);
}

static void schedule(struct vcluster *v)
{
	for (int i = 0; i < 20 && core_wants_sched(v->w.c); i++) {
		sched(&v->w);
		vcluster_collect(v, false);
		if (i == 19 && v->w.out.count)
			vcluster_fault(v, "the scheduler does not come to rest");
	}
}

bool vcluster_step(struct vcluster *v)
{
	uint32_t what = vcluster_rnd(v, 100);

	if (v->kind->site)
		v->w.uid = SITE_UID + vcluster_rnd(v, 3);
	if (what < 15 && vcluster_rnd(v, 6) == 0)
		user_submits_het(v);
	else if (what < 15)
		user_submits(v);
	else if (what < 20)
		user_changes(v);
	else if (what < 21 && v->kind->conf[1] == NULL)
		admin_reserves(v);
	else if (what < 24 && v->kind->site)
		site_admin_orders(v);
	else if (what < 70 || v->mails > VMAIL / 2)
		some_mail(v);
	else if (what < 85)
		time_passes(v, 1 + vcluster_rnd(v, 20));
	else if (what < 90)
		node_trouble(v);
	else if (what < 92)
		controller_dies(v);
	else if (what < 93)
		reconfigure(v, any_conf(v));
	else
		schedule(v);
	if (v->kind->wild && vcluster_rnd(v, 4) == 0) {
		laws_check(v);
		wild_acts(v);
	}
	if (vcluster_rnd(v, 20) == 0)   /* squeue --start */
		core_outlook(v->w.c, v->w.c->now_usec);
	laws_check(v);
	if (vcluster_rnd(v, 8) == 0) {
		if (core_next_time(v->w.c) <= v->w.now)
			time_passes(v, 0);
		shown_check(v);
		told_check(v);
	}
	return !v->fault[0];
}

/* ReturnToService=1: who rebooted unasked waits for this. */
static void resume_all(struct vcluster *v)
{
	struct update_node_msg m;

	for (uint32_t i = 0; i < v->w.c->node_count; i++) {
		const char *name = v->w.c->node[i]->name;

		if (base(&v->w, name) != NODE_STATE_DOWN)
			continue;
		wire_init(&update_node_msg_desc, &m);
		m.node_names = name;
		m.node_state = NODE_RESUME;
		vcluster_send(v, 0, REQUEST_UPDATE_NODE, &m);
	}
}

/* Held as impossible, or beyond its partition. */
static bool never_starts(const struct job *j)
{
	return job_is_pending(j) && (!j->priority || j->reason == WAIT_DEP_INVALID || j->reason == WAIT_PART_CONFIG ||
				     j->reason == WAIT_PART_NODE_LIMIT || j->reason == WAIT_PART_TIME_LIMIT);
}

/* Was the job changed so that no nodes will do?  With several partitions or components such a job is not
 * held; whether components have room beside each other is not found out here. */
static bool was_spoilt(struct vcluster *v, const struct job *j)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t n = job_parts(v->w.c, j, part, JOB_PARTS_MAX);

	if (!v->kind->site || !job_is_pending(j))
		return false;
	for (uint32_t i = 0; i < n && !j->rare->het_job_id; i++)
		if (sched_possible(v->w.c, j, part[i], &(struct err_text){ "" }) == E_OK && !part_refuses(v->w.c, j, part[i]))
			return false;
	return true;
}

/* With bf_max_job_user such jobs use up their users' turns, and they keep their burst buffers, as in stock.  Of wild.c's jobs any may be spoilt. */
static void cancel_spoilt(struct vcluster *v)
{
	for (const struct job *j = v->w.c->job_first; j; j = j->next)
		if (v->kind->wild ? !job_is_finished(j) : was_spoilt(v, j) || (v->buffers && never_starts(j)))
			user_cancels(v, j, 0);
}

/* A job that should come to an end yet; NULL: none. */
static const struct job *not_over(struct vcluster *v)
{
	const struct job *depends = NULL;
	bool some_never = false;

	for (const struct job *j = v->w.c->job_first; j; j = j->next) {
		if (never_starts(j) || was_spoilt(v, j))
			some_never = true;
		else if (job_is_pending(j) && j->reason == WAIT_DEPENDENCY)
			depends = j;
		else if (!job_is_finished(j) || job_is_completing(j))
			return j;
	}
	return some_never ? NULL : depends;
}

/* Some minutes after the last job nothing of any is left on the nodes. */
static bool all_is_back(struct vcluster *v)
{
	for (int round = 0; round < 12; round++) {
		time_passes(v, 60);
		for (int i = 0; i < 200 && v->mails; i++)
			some_mail(v);
	}
	told_check(v);
	buffers_check_gone(v);
	for (uint32_t i = 0; i < VNODES && !v->kind->wild; i++)
		for (uint32_t k = 0; k < v->node[i].tasks && node_find(v->w.c, v->node[i].name); k++)
			if (!job_find(v->w.c, v->node[i].task[k].job_id))
				vcluster_fault(v, "job %u is gone, and %s still has it", v->node[i].task[k].job_id, v->node[i].name);
	return !v->fault[0];
}

bool vcluster_settle(struct vcluster *v)
{
	const struct job *j;

	v->calm = true;
	reconfigure(v, v->kind->conf[0]);
	for (uint32_t i = 0; i < VNODES; i++)
		if (!v->node[i].up) {
			v->node[i].up = true;
			node_registers(v, i);
		}
	users_release(v);
	for (int round = 0; round < 4000 && !v->fault[0]; round++) {
		for (int i = 0; i < 200 && v->mails; i++)
			some_mail(v);
		if (v->kind->site && round == 40)
			site_opens(v);
		if (v->kind->wild ? round >= 50 : v->buffers ? round % 50 == 49 : round == 1000 && strstr(v->kind->conf[0], "bf_max_job_user"))
			cancel_spoilt(v);
		resume_all(v);
		users_release(v);
		schedule(v);
		laws_check(v);
		if (!not_over(v) && !v->limited)
			return all_is_back(v);
		time_passes(v, 30);
	}
	j = not_over(v);
	if (j)
		vcluster_fault(v, "job %u does not end: state %x reason %u after %s", j->id, j->state, j->reason,
			       job_str(j, JS_DEPENDENCY) ? job_str(j, JS_DEPENDENCY) : "-");
	return false;
}
