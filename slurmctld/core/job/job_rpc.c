/* SPDX-License-Identifier: Apache-2.0
 *
 * What clients and step daemons ask about one running job. */
#include <errno.h>

#include "conf/names.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/job/orders.h"
#include "slurmctld/core/job/show.h"
#include "wire/identity.h"
#include "wire/proto/alloc.h"
#include "wire/proto/base.h"
#include "wire/proto/cred.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"
#include "wire/proto/node.h"
#include "wire/proto/step.h"

/* The allocation of a job that has one now. */
static enum err job_rpc_allocated(const struct core *c, uint32_t id, struct job **out)
{
	struct job *j = job_find(c, id);

	if (!j)
		return E_INVALID_JOB_ID;
	if (job_is_finished(j))
		return E_ALREADY_DONE;
	if (job_is_pending(j))
		return E_JOB_PENDING;
	*out = j;
	return E_OK;
}

bool job_is_hidden(const struct core *c, const struct core_event *ev, const struct job *j)
{
	if (!(c->conf->privatedata & PRIVATE_JOBS))
		return false;
	if (mcs_is_private(c) && !ev->caller.operator_ && ev->caller.uid != j->uid)
		return !assoc_opens_job(c, j, ev->caller.uid, ev->caller.labels);
	return !job_may_act(c, ev, j);
}

void rpc_alloc_info(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_alloc_info_msg *m = ev->body;
	struct resource_allocation_response_msg *r;
	struct job *j;
	enum err rc;

	j = job_find(c, m->step_id.job_id);
	rc = j && job_is_hidden(c, ev, j) ? E_ACCESS_DENIED :
	     job_rpc_allocated(c, m->step_id.job_id, &j);
	if (rc != E_OK) {
		effect_reply_rc(out, ev, rc);
		return;
	}
	r = effect_reply(out, ev, RESPONSE_JOB_ALLOCATION_INFO);
	alloc_response_fill(c, out, j, false, r);
	if (remote_cluster(c, m->req_cluster))
		remote_fill(c, out, j, r);
	r->start_protocol_ver = job_common_release(c, j, ev->caller.version);
}

void rpc_het_alloc_info(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_alloc_info_msg *m = ev->body;
	/* srun --jobid=12_3 of 26.05.3 and later says the task here */
	struct job *j = m->step_id.step_id == NO_VAL ? NULL :
		job_find_task(c, m->step_id.job_id, m->step_id.step_id);
	struct job_info_list_msg *r;
	bool over = true, waits = false;

	if (!j)
		j = job_find(c, m->step_id.job_id);

	if (j && job_is_hidden(c, ev, j)) {
		effect_reply_rc(out, ev, E_ACCESS_DENIED);
		return;
	}
	for (const struct job *k = j; k; k = k->ties->het_next) {
		over &= job_is_finished(k);
		waits |= job_is_pending(k);
	}
	if (!j || over || waits || het_is_part(j)) {
		effect_reply_rc(out, ev, !j ? E_INVALID_JOB_ID : over ? E_ALREADY_DONE :
				waits ? E_JOB_PENDING : E_NOT_HET_JOB_LEADER);
		return;
	}
	r = het_response(c, out, j, false, effect_reply(out, ev, RESPONSE_HET_JOB_ALLOCATION));
	for (uint32_t i = 0; i < r->cnt; i++, j = j->ties->het_next)
		r->resp[i].start_protocol_ver = job_common_release(c, j, ev->caller.version);
}

void rpc_job_ready(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_ready_msg *m = ev->body;
	const struct job *j = job_find(c, m->step_id.job_id);
	struct return_code_msg *r;
	bool runs;

	/* After any other error `scontrol wait_job` asks again and again. */
	if (!j || job_is_hidden(c, ev, j)) {
		effect_reply_rc(out, ev, E_INVALID_JOB_ID);
		return;
	}
	if (j->state & JOB_CONFIGURING) {
		effect_reply_rc(out, ev, (enum err)EAGAIN);
		return;
	}
	runs = job_is_running(j) || job_base(j) == JOB_SUSPENDED;
	r = effect_reply(out, ev, j->reason == WAIT_PROLOG ? RESPONSE_PROLOG_EXECUTING :
			 RESPONSE_JOB_READY);
	r->return_code = READY_PROLOG_STATE | (runs ? READY_NODE_STATE | READY_JOB_STATE : 0);
}

void rpc_job_end_time(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_alloc_info_msg *m = ev->body;
	const struct job *j = job_find(c, m->step_id.job_id);
	struct srun_timeout_msg *r;

	if (!j || job_is_hidden(c, ev, j)) {
		effect_reply_rc(out, ev, j ? E_ACCESS_DENIED : E_INVALID_JOB_ID);
		return;
	}
	r = effect_reply(out, ev, SRUN_TIMEOUT);
	step_id_fill(j, NO_VAL, &r->step_id);
	r->timeout = j->run->end_time;
}

void rpc_batch_script(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_ready_msg *m = ev->body;
	const struct job *j = job_find(c, m->step_id.job_id);
	struct effect *e;

	if (j && het_is_part(j))        /* the components have one script */
		j = het_leader(c, j);
	if (!j) {
		effect_reply_rc(out, ev, E_INVALID_JOB_ID);
	} else if (!ev->caller.operator_ && !ev->caller.root_or_slurm &&
		   ev->caller.uid != j->uid) {
		effect_reply_rc(out, ev, E_USER_ID_MISSING);
	} else if (!j->batch) {
		effect_reply_rc(out, ev, E_JOB_SCRIPT_MISSING);
	} else {
		e = effects_add(out, EFF_SCRIPT_REPLY);
		e->conn = ev->conn;
		e->job_id = j->id;
		e->script_id = j->array_job_id ? j->array_job_id : j->id;
	}
}

static enum err job_rpc_notify(struct core *c, const struct core_event *ev, struct job *j,
		       const struct job_notify *m, struct effects *out)
{
	struct srun_user_msg *u;
	struct job_notify *b;

	if (!ev->caller.root_or_slurm && ev->caller.uid != j->uid)
		return E_USER_ID_MISSING;
	if (job_is_finished(j))
		return E_ALREADY_DONE;
	if (!j->batch && j->other_port) {
		u = effects_body(out, SRUN_USER_MSG);
		step_id_fill(j, NO_VAL, &u->step_id);
		u->msg = arena_strdup(&out->mem, m->message);
		job_tell_srun(c, j, SRUN_USER_MSG, u, out);
		return E_OK;
	}
	if (j->batch && j->alloc && job_is_running(j)) {
		struct effect *e;

		b = effects_body(out, REQUEST_JOB_NOTIFY);
		step_id_fill(j, STEP_BATCH, &b->step_id);
		b->message = arena_strdup(&out->mem, m->message);
		e = effect_nodes(c, out, REQUEST_JOB_NOTIFY, b);
		effect_node_add(e, c->node[job_batch_node(c, j)]);
		e->no_reply = true;
		return E_OK;
	}
	return E_DISABLED;
}

void rpc_job_notify(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_notify *m = ev->body;
	struct job *j = job_find(c, m->step_id.job_id);

	effect_reply_rc(out, ev, j ? job_rpc_notify(c, ev, j, m, out) : E_INVALID_JOB_ID);
}

/* The job a file is for: a task of an array, one component, or a whole
 * heterogeneous job with the nodes of all its components. */
static enum err sbcast_job(struct core *c, const struct step_alloc_info_msg *m, enum wire_version client,
			   struct bitset *nodes, struct job **out)
{
	uint32_t id = m->step.step_id.job_id, task = m->step.array_task_id;
	struct job *j = NULL, *other;
	enum err rc;

	if (m->step.het_job_offset != NO_VAL) {
		j = het_find(c, id, m->step.het_job_offset);
		id = j ? j->id : id;
	} else if (task != NO_VAL) {
		j = job_find_task(c, id, task);
		id = j ? j->id : id;
	} else {
		j = job_find(c, id);
	}
	rc = j ? job_rpc_allocated(c, id, &j) : E_INVALID_JOB_ID;
	if (rc != E_OK)
		return rc;
	bitset_or(nodes, j->alloc->nodes);
	/* sbcast of 26.11 asks for each component by its own id, the first too */
	for (struct job *k = j->ties->het_next; k && m->step.het_job_offset == NO_VAL && rc == E_OK &&
	     !het_is_part(j) && wire_version_in(client, UNTIL(26_11)); k = k->ties->het_next) {
		rc = job_rpc_allocated(c, k->id, &other);
		if (rc == E_OK)
			bitset_or(nodes, k->alloc->nodes);
	}
	*out = j;
	return rc;
}

void rpc_sbcast_cred(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct step_alloc_info_msg *m = ev->body;
	const struct step_id_members *id = &m->step.step_id;
	struct bitset *nodes = effects_bitset(out, c->node_count);
	struct job_sbcast_cred_msg *r;
	struct sbcast_cred *cr;
	struct err_text why;
	const struct step *s = NULL;
	const struct job *named = job_find(c, id->job_id);
	struct job *j = NULL;
	enum err rc;

	rc = named && !job_may_act(c, ev, named) ? E_USER_ID_MISSING : sbcast_job(c, m, ev->caller.version, nodes, &j);
	if (rc == E_OK && ev->caller.uid != j->uid && !ev->caller.operator_ && !ev->caller.root_or_slurm)
		rc = E_USER_ID_MISSING;
	/* a node would look for the manager under the id of the array */
	if (rc == E_OK && (j == named || m->step.array_task_id == NO_VAL) && manager_reroute(c, ev, j, out))
		return;
	if (rc == E_OK && id->step_id != NO_VAL) {
		s = step_find(j, id);
		rc = s || shows_own_step(c, j, id->step_id) ? E_OK : E_INVALID_JOB_ID;
	}
	if (rc == E_OK && id->step_id == STEP_BATCH) {
		bitset_clear_all(nodes);
		bitset_set(nodes, show_own_step(c, j, STEP_BATCH, &out->mem)->node[0]);
	}
	/* sbcast speaks its own release, whatever that of the nodes is.  A step manager is not told which of them are newer than 26.05. */
	if (rc == E_OK && !(c->stepmgr && wire_version_in(ev->caller.version, SINCE(26_11))))
		bitset_foreach(i, nodes)
			if (rc == E_OK)
				rc = client_may_meet(ev, c->node[i], ev->caller.version, &why);
	if (rc == E_PROTOCOL_VERSION_ERROR) {
		effect_reply_rc_msg(out, ev, rc, why.text);
		return;
	}
	if (rc != E_OK) {
		effect_reply_rc(out, ev, rc);
		return;
	}
	r = effect_reply(out, ev, RESPONSE_JOB_SBCAST_CRED);
	out->v[out->count - 1].sign_cred = true;
	r->job_id = j->id;
	r->node_list = s ? arena_strdup(&out->mem, s->node_list) :
		effects_hostlist(c, out, nodes);
	cr = &r->cred.cred;
	cr->ctime = c->now;
	/* a step manager does not hear of a new time limit or a suspension's length; it ends with its job */
	cr->expiration = c->stepmgr && j->run->end_time < c->now + 3600 ? c->now + 3600 : j->run->end_time;
	step_id_fill(j, id->step_id, &cr->step_id);
	cr->het_job_id = j->rare->het_job_id;
	cr->id = identity_of(j->uid, j->gid, job_str(j, JS_IDENTITY), &out->mem);
	cr->nodes = r->node_list;
}

#define NO_JOB_CRED_SEC 3600

/* sbcast -Z: root copies to nodes without a job. */
void rpc_sbcast_cred_no_job(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct sbcast_cred_no_job_msg *m = ev->body;
	struct bitset *nodes = effects_bitset(out, c->node_count);
	struct job_sbcast_cred_msg *r;
	struct sbcast_cred *cr;

	if (!m->node_list || !*m->node_list || nodes_parse(c, m->node_list, nodes, NULL) != E_OK) {
		effect_reply_rc(out, ev, E_INVALID_NODE_NAME);
		return;
	}
	r = effect_reply(out, ev, RESPONSE_JOB_SBCAST_CRED);
	out->v[out->count - 1].sign_cred = true;
	r->node_list = strchr(m->node_list, '{') ? effects_hostlist(c, out, nodes) : arena_strdup(&out->mem, m->node_list);
	cr = &r->cred.cred;
	cr->ctime = c->now;
	cr->expiration = c->now + NO_JOB_CRED_SEC;
	cr->id.uid = ev->caller.uid;
	cr->id.gid = ev->caller.gid;
	cr->nodes = r->node_list;
}

/* ---- what a running job has on each node ------------------------------- */

static const char *hex_mask(struct arena *mem, const struct bitset *b, uint32_t from, uint32_t bits)
{
	uint32_t digits = (bits + 3) / 4;
	char *s = arena_alloc(mem, digits + 3), *p = stpcpy(s, "0x");

	for (uint32_t d = digits; d-- > 0;) {
		unsigned v = 0;

		for (uint32_t k = 0; k < 4 && d * 4 + k < bits; k++)
			v |= (unsigned)bitset_test(b, from + d * 4 + k) << k;
		*p++ = "0123456789ABCDEF"[v];
	}
	*p = '\0';
	return s;
}

static void gres_layout(struct core *c, const struct job_share *s, struct node_layout *l,
			struct effects *out)
{
	struct arena *mem = &out->mem;

	if (!s->gres)
		return;
	l->gres = arena_zalloc(mem, c->gres_type_count * sizeof(*l->gres) + 1);
	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		struct node_gres_layout *g = &l->gres[l->gres_count];
		size_t n = strlen(c->gres_name[t]);

		if (!s->gres[t])
			continue;
		wire_init(&node_gres_layout_desc, g);
		g->name = arena_strdup(mem, c->gres_name[t]);
		if (c->gres_type[t][n] == ':')
			g->type = arena_strdup(mem, c->gres_type[t] + n + 1);
		g->count = s->gres[t];
		g->index = job_device_bits(c, out, s->node, t, s->devs);
		g->pack_index = g->index != NULL;
		l->gres_count++;
	}
}

void rpc_resource_layout(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_ready_msg *m = ev->body;
	const struct job *j = job_find(c, m->step_id.job_id);
	struct resource_layout_msg *r;

	if (!j || (m->step_id.sluid && m->step_id.sluid != j->sluid)) {
		effect_reply_rc(out, ev, E_INVALID_JOB_ID);
		return;
	}
	if (ev->caller.uid != j->uid && !ev->caller.operator_) {
		effect_reply_rc(out, ev, E_USER_ID_MISSING);
		return;
	}
	if (!job_is_running(j) || !j->alloc) {
		effect_reply_rc(out, ev, E_JOB_NOT_RUNNING);
		return;
	}
	r = effect_reply(out, ev, RESPONSE_RESOURCE_LAYOUT);
	r->nodes_count = j->alloc->node_count;
	r->nodes = arena_zalloc(&out->mem, r->nodes_count * sizeof(*r->nodes) + 1);
	for (uint32_t i = 0; i < r->nodes_count; i++) {
		const struct job_share *s = &j->alloc->share[i];
		const struct node *n = c->node[s->node];
		struct node_layout *l = &r->nodes[i];

		wire_init(&node_layout_desc, l);
		l->node = arena_strdup(&out->mem, n->name);
		l->mem_alloc = s->mem_mb;
		l->sockets_per_node = n->sockets;
		l->cores_per_socket = n->cores_per_socket;
		l->channel = job_channel(j) ? job_channel(j) : NO_VAL;
		l->core_bitmap = hex_mask(&out->mem, j->alloc->cores, s->core_off, s->cores);
		gres_layout(c, s, l, out);
	}
}
