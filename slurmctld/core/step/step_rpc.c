/* SPDX-License-Identifier: Apache-2.0
 *
 * Job steps: created on srun's request, completed by ranges of ranks. */
#include <signal.h>
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/job/orders.h"
#include "slurmctld/core/job/show.h"
#include "slurmctld/core/place/steps.h"
#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/step/steps.h"
#include "slurmctld/core/state/past.h"
#include "slurmctld/core/state/record.h"
#include "wire/base/strbuf.h"
#include "wire/proto/base.h"
#include "wire/proto/step.h"

/* CpuBind of the job's nodes if those that have one agree, else that of its partition, else of the site. */
static uint32_t usual_binding(const struct core *c, const struct job *j)
{
	uint32_t wider = j->part && j->part->cpu_bind ? j->part->cpu_bind : c->conf->taskpluginparam;
	uint32_t agreed = 0;

	for (uint32_t i = 0; i < j->alloc->node_count; i++) {
		uint32_t own = node_cpu_bind(c->node[j->alloc->share[i].node]);

		if (own && agreed && own != agreed)
			return wider;
		agreed = own ? own : agreed;
	}
	return agreed ? agreed : wider;
}

/* A step's lists of gres have the limit of a job's. */
static bool gres_too_long(const struct job_step_create_request_msg *m)
{
	const char *list[] = { m->tres_per_step, m->tres_per_node, m->tres_per_socket, m->tres_per_task };

	for (size_t i = 0; i < sizeof(list) / sizeof(*list); i++)
		if (list[i] && strlen(list[i]) > job_texts[JS_TRES_PER_NODE].limit)
			return true;
	return false;
}

/* A node that has yet to show that it is there would let the launch fail. */
static bool has_silent_node(const struct core *c, const struct job *j)
{
	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		if (c->node[j->alloc->share[i].node]->state & NODE_STATE_NO_RESPOND)
			return true;
	return false;
}

static enum err step_allowed(struct core *c, const struct core_event *ev,
			     const struct job_step_create_request_msg *m, struct job **out)
{
	struct job *j = job_find(c, m->step_id.job_id);

	/* for a step of several components srun names the task's own number, and the task as well */
	if (j && m->array_task_id != NO_VAL && m->array_task_id != j->array_task_id)
		j = job_find_task(c, m->step_id.job_id, m->array_task_id);
	if (!j)
		return E_INVALID_JOB_ID;
	if (j->bitflags & EXTERNAL_JOB)
		return E_NOT_SUPPORTED;
	/* Root may ask in the owner's name (srun --uid), not in its own: no node would start that. */
	if (ev->caller.uid != j->uid && !(ev->caller.root_or_slurm && m->user_id == j->uid))
		return E_ACCESS_DENIED;
	*out = j;
	if (gres_too_long(m) ||
	    (m->submit_line && (int64_t)strlen(m->submit_line) > conf_sub_number(c->conf, CONF_SUB(schedulerparameters, max_submit_line_size))))
		return E_PATHNAME_TOO_LONG;
	if (job_base(j) == JOB_SUSPENDED && !(m->flags & SSF_ASYNC))    /* that one waits in the step manager */
		return E_DISABLED;
	if (job_is_pending(j))
		return E_JOB_PENDING;
	if (job_is_finished(j) || job_is_completing(j))
		return E_ALREADY_DONE;
	if (j->run->prolog_ctld)
		return E_PROLOG_RUNNING;
	if (j->state & JOB_CONFIGURING)
		return E_NODES_BUSY;
	for (const struct step *s = j->steps; s &&
	     m->step_id.step_id < STEP_MAX_NORMAL; s = s->next)
		if (s->id == m->step_id.step_id &&
		    (s->het_comp == NO_VAL || s->het_comp == m->step_id.step_het_comp))
			return E_DUPLICATE_STEP_ID;
	if (m->flags & SSF_INTERACTIVE)
		return E_OK;
	if (!j->run->next_step_id && !c->stepmgr && !(m->flags & (SSF_EXT_LAUNCHER | SSF_ASYNC)) && has_silent_node(c, j))
		return E_NODES_BUSY;
	if (j->run->next_step_id >= c->conf->maxstepcount || j->run->next_step_id >= STEP_MAX_NORMAL)
		return E_STEP_LIMIT;
	if (c->conf->enforcepartlimits && !c->stepmgr && j->part && m->time_limit < NO_VAL && m->time_limit > j->part->max_time_min)
		return E_INVALID_TIME_LIMIT;
	return E_OK;
}

static void copy_text(char **to, const char *from)
{
	*to = from && *from ? mem_strdup(from) : NULL;
}

/* The items whose count is not 0, with or without those of gres. */
static void copy_items(char **to, const char *list, bool gres)
{
	struct strbuf b = { 0 };

	for (const char *p = list; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, ",");

		if ((!gres && strncmp(p, "gres", 4) == 0) || (len > 1 && strncmp(p + len - 2, ":0", 2) == 0))
			continue;
		strbuf_sep(&b, ",");
		strbuf_addn(&b, p, len);
	}
	*to = b.len ? strbuf_take(&b) : NULL;
}

/* A step that names no gres has those of its job; "none" gives them up. */
static void tres_copy(struct step *s, const struct job *j,
		      const struct job_step_create_request_msg *m)
{
	const struct { char **to; const char *own; enum job_string of_job; } all[] = {
		{ &s->tres_per_step, m->tres_per_step, JS_TRES_PER_JOB },
		{ &s->tres_per_node, m->tres_per_node, JS_TRES_PER_NODE },
		{ &s->tres_per_socket, m->tres_per_socket, JS_TRES_PER_SOCKET },
		{ &s->tres_per_task, m->tres_per_task, JS_TRES_PER_TASK },
	};
	bool none = step_wants_no_gres(m);
	bool own = step_names_gres(m);

	for (size_t i = 0; i < 4; i++) {
		if (none)
			copy_items(all[i].to, all[i].to == &s->tres_per_node ? NULL : all[i].own, false);
		else if (own)
			copy_items(all[i].to, all[i].own, true);
		else
			copy_text(all[i].to, job_str(j, all[i].of_job));
	}
}

static void step_copy(struct step *s, const struct core_event *ev, const struct job *j,
		      const struct job_step_create_request_msg *m, int64_t now)
{
	s->state = JOB_RUNNING;
	s->uid = j->uid;
	s->flags |= m->flags;           /* beside what its placement has noted */
	s->time_limit_min = m->time_limit == NO_VAL || !m->time_limit || m->flags & SSF_EXT_LAUNCHER ? INFINITE :
		m->time_limit;
	s->srun_pid = m->srun_pid;
	if (m->cpu_freq_min == NO_VAL && m->cpu_freq_max == NO_VAL &&
	    m->cpu_freq_gov == NO_VAL) {
		s->cpu_freq_min = j->rare->cpu_freq_min;
		s->cpu_freq_max = j->rare->cpu_freq_max;
		s->cpu_freq_gov = j->rare->cpu_freq_gov;
	} else {
		s->cpu_freq_min = m->cpu_freq_min;
		s->cpu_freq_max = m->cpu_freq_max;
		s->cpu_freq_gov = m->cpu_freq_gov;
	}
	s->port = m->port;
	s->start_protocol = wire_version_number(ev->caller.version);
	s->plane_size = m->plane_size;
	s->start_time = now;
	s->peer = ev->caller.peer;
	s->exit_code = NO_VAL;
	copy_text(&s->name, m->name && *m->name ? m->name : job_str(j, JS_NAME));
	copy_text(&s->host, m->host);
	copy_text(&s->network, m->network && *m->network ? m->network : job_str(j, JS_NETWORK));
	tres_copy(s, j, m);
	copy_text(&s->cpus_per_tres, m->cpus_per_tres);
	copy_text(&s->mem_per_tres, m->mem_per_tres);
	copy_text(&s->tres_bind, m->tres_bind);
	copy_text(&s->tres_freq, m->tres_freq);
	copy_text(&s->submit_line, m->submit_line);
	copy_text(&s->container, m->container);
	copy_text(&s->container_id, m->container_id);
	copy_text(&s->cwd, m->cwd);
	copy_text(&s->std_in, m->std_in);
	copy_text(&s->std_out, m->std_out);
	copy_text(&s->std_err, m->std_err);
	if (s->time_limit_min != INFINITE && s->time_limit_min)
		s->kill_time = now + (int64_t)s->time_limit_min * 60;
}

static void interactive_copy(struct step *s, const struct core_event *ev, const struct job *j,
			     const struct job_step_create_request_msg *m)
{
	s->id = STEP_INTERACTIVE;
	s->state = JOB_RUNNING;
	s->uid = j->uid;
	s->flags = SSF_INTERACTIVE | SSF_MEM_ZERO;
	s->srun_pid = m->srun_pid;
	s->cpu_freq_min = s->cpu_freq_max = s->cpu_freq_gov = NO_VAL;
	s->port = m->port;
	s->start_time = j->start_time;
	s->peer = ev->caller.peer;
	s->exit_code = NO_VAL;
	s->name = mem_strdup("interactive");
	copy_text(&s->host, m->host);
	copy_text(&s->submit_line, m->submit_line);
	copy_text(&s->container, job_str(j, JS_CONTAINER));
	copy_text(&s->container_id, job_str(j, JS_CONTAINER_ID));
}

static void tres_note(struct core *c, struct step *s)
{
	uint32_t types = c->gres_type_count;
	uint64_t mem = 0, *gres = mem_zalloc((types + 1) * sizeof(*gres));

	for (uint32_t i = 0; i < s->node_count; i++) {
		mem += s->mem_mb ? s->mem_mb[i] : 0;
		for (uint32_t t = 0; s->gres && s->gres[i] && t < types; t++)
			gres[t] += c->node[s->node[i]]->gres[t].no_consume ? 0 : s->gres[i][t];
	}
	free(s->tres_alloc);
	s->tres_alloc = tres_format(c, s->cpu_count, mem, s->node_count, gres, 0);
	free(gres);
}

/* Oldest of srun's release and those that the step's nodes are spoken to in. */
static enum wire_version step_version(const struct core *c, const struct core_event *ev,
				      const struct step *s)
{
	enum wire_version v = wire_version_to_daemon(ev->caller.version);

	for (uint32_t i = 0; i < s->node_count; i++) {
		const struct node *n = c->node[s->node[i]];

		if (n->version_known)
			v = wire_version_min(v, n->version);
	}
	return v;
}

static enum err may_meet(struct core *c, const struct core_event *ev, const struct step *s,
			 struct err_text *why)
{
	enum wire_version v = step_version(c, ev, s);
	enum err rc = E_OK;

	for (uint32_t i = 0; i < s->node_count && rc == E_OK; i++)
		rc = client_may_meet(ev, c->node[s->node[i]], v, why);
	return rc;
}

void step_layout_fill(struct effects *out, const struct step *s, uint16_t release, struct step_layout *l)
{
	uint32_t n = s->node_count, runs = 0, most = s->task_cpus ? n + 1 : 1;
	uint16_t *cpt = arena_alloc(&out->mem, most * sizeof(*cpt));
	uint32_t *reps = arena_zalloc(&out->mem, most * sizeof(*reps));

	l->present = 1;
	l->node_list = arena_strdup(&out->mem, s->node_list);
	l->node_cnt = n;
	l->start_protocol_ver = release;
	l->task_cnt = s->num_tasks;
	l->task_dist = s->task_dist;
	l->tids = arena_zalloc(&out->mem, n * sizeof(*l->tids) + 1);
	for (uint32_t i = 0; i < n && s->tids; i++) {
		size_t bytes = s->tasks[i] * sizeof(uint32_t);

		l->tids[i].v_count = s->tasks[i];
		l->tids[i].v = memcpy(arena_alloc(&out->mem, bytes + 1), s->tids[i], bytes);
	}
	for (uint32_t i = 0; i < n; i++) {
		uint16_t each = s->task_cpus ? s->task_cpus[i] : s->cpus_per_task;

		each = each ? each : 1;
		if (!runs || cpt[runs - 1] != each)
			cpt[runs++] = each;
		reps[runs - 1]++;
	}
	l->cpt_compact_array = cpt;
	l->cpt_compact_reps = reps;
	l->cpt_compact_array_count = l->cpt_compact_reps_count = runs;
}

/* Where (node) is among those of a layout; at the end when it is new. */
static uint32_t layout_place(struct core *c, const struct step *s, uint32_t i, char **names,
			     uint32_t count)
{
	uint32_t k = 0;

	while (k < count && !streq(names[k], c->node[s->node[i]]->name))
		k++;
	return k;
}

/* A further component of the same step: its tasks join those of its nodes. */
static void layout_merge(struct core *c, struct effects *out, const struct step *s,
			 struct step_layout *l)
{
	uint32_t n = l->node_cnt, old = 0;
	char **names = NULL, *text;
	const char **all = arena_alloc(&out->mem, (n + s->node_count) * sizeof(*all));
	struct u32_list *tids = arena_zalloc(&out->mem, (n + s->node_count) * sizeof(*tids));

	if (!s->tids || hostlist_expand(l->node_list, &out->mem, &names, &old, NULL) != E_OK ||
	    old != n)
		return;
	memcpy(all, names, n * sizeof(*all));
	memcpy(tids, l->tids, n * sizeof(*tids));
	for (uint32_t i = 0; i < s->node_count; i++) {
		uint32_t k = layout_place(c, s, i, (char **)(uintptr_t)all, n);
		uint32_t have = k < n ? tids[k].v_count : 0;
		uint32_t *v = arena_alloc(&out->mem, (have + s->tasks[i]) * sizeof(*v) + 1);

		if (have)
			memcpy(v, tids[k].v, have * sizeof(*v));
		memcpy(v + have, s->tids[i], s->tasks[i] * sizeof(*v));
		tids[k].v = v;
		tids[k].v_count = have + s->tasks[i];
		all[k] = c->node[s->node[i]]->name;
		n += k == n;
	}
	text = hostlist_compress(all, n);
	l->node_list = arena_strdup(&out->mem, text);
	free(text);
	l->tids = tids;
	l->node_cnt = n;
	l->task_cnt += s->num_tasks;
}

static void step_rpc_created(struct core *c, const struct core_event *ev, struct job *j,
			     struct step *s,
		    struct effects *out)
{
	struct job_step_create_response_msg *r = effect_reply(out, ev, RESPONSE_JOB_STEP_CREATE);
	enum wire_version v = step_version(c, ev, s);

	out->v[out->count - 1].sign_cred = true;
	/* As stock: the whole answer is in the release of the step. */
	out->v[out->count - 1].client_version = wire_version_number(v);
	s->start_protocol = wire_version_number(v);
	step_id_fill(j, s->id, &r->step_id);
	r->step_id.step_het_comp = s->het_comp;
	r->resv_ports = arena_strdup(&out->mem, s->resv_ports);
	r->def_cpu_bind_type = usual_binding(c, j);
	step_layout_fill(out, s, s->start_protocol, &r->step_layout);
	if (c->stepmgr)
		r->stepmgr = arena_strdup(&out->mem, job_str(j, JS_BATCH_HOST));
	r->has_cred = true;
	r->use_protocol_ver = wire_version_number(v);
	r->state = s->state;
	cred_fill_step(c, out, j, s, &r->cred.cred);
}

static bool same_addr(const struct wire_addr *a, const struct wire_addr *b)
{
	return a->family == b->family && memcmp(a->ip, b->ip, sizeof(a->ip)) == 0;
}

struct step *step_waiting(struct core *c, const struct core_event *ev, const struct job *j)
{
	const struct job_step_create_request_msg *m = ev->body;
	struct step *s = step_new();

	step_copy(s, ev, j, m, c->now);
	s->kill_time = 0;
	s->state = JOB_PENDING;
	s->id = STEP_PENDING;
	s->num_tasks = m->num_tasks;
	s->cpu_count = m->cpu_count;
	return s;
}

/* Not now: remember who asked. */
static void step_wait(struct core *c, const struct core_event *ev, struct job *j)
{
	const struct job_step_create_request_msg *m = ev->body;
	bool known = m->immediate || !m->port;

	for (const struct step *o = j->steps; o; o = o->next)
		known |= o->id == STEP_PENDING && o->port == m->port &&
			same_addr(&o->peer, &ev->caller.peer);
	if (known)
		return;
	step_add(j, step_waiting(c, ev, j));
	step_dirty(c, j, NULL);
}

/* Steps of all components are numbered together, so that one over several has
 * the same number in each: the leader counts. */
uint32_t step_next_id(struct core *c, struct job *j)
{
	struct job *l = het_is_part(j) ? het_leader(c, j) : NULL;
	uint32_t id;

	if (!l)
		return job_run(j)->next_step_id++;
	id = job_run(l)->next_step_id++;
	step_dirty(c, l, NULL);
	if (j->run->next_step_id <= id)
		job_run(j)->next_step_id = id + 1;
	return id;
}

/* The record is complete: it has its resources from now on. */
static void step_start(struct core *c, struct job *j, struct step *s)
{
	s->done = bitset_new(s->node_count);
	step_add(j, s);
	step_use(c, j, s, true);
	record_step_start(c, j, s);
	step_dirty(c, j, s);
}

void step_begin(struct core *c, struct job *j, struct step *s)
{
	tres_note(c, s);
	j->alloc->next_step = s->next_step;
	step_start(c, j, s);
}

enum err step_make(struct core *c, const struct core_event *ev, struct job *j, struct step **made, struct err_text *why)
{
	const struct job_step_create_request_msg *m = ev->body;
	struct step *s = step_new();
	enum err rc = step_place(c, j, m, s, why);

	if (rc == E_OK)
		rc = ports_take(c, j, s, m->resv_port_cnt);
	if (rc == E_OK)
		rc = may_meet(c, ev, s, why);
	if (rc != E_OK) {
		step_free(s);
		return rc;
	}
	step_copy(s, ev, j, m, c->now);
	s->start_protocol = wire_version_number(step_version(c, ev, s));
	s->het_comp = m->step_id.step_het_comp;
	*made = s;
	return E_OK;
}

/* The one step of its kind that a job may have. */
static void interactive_create(struct core *c, const struct core_event *ev, struct job *j,
			       const struct job_step_create_request_msg *m, struct effects *out)
{
	struct job *l = het_is_part(j) ? het_leader(c, j) : j;
	struct err_text why = { "" };
	struct step *s = step_new();
	enum err rc = E_OK;

	for (const struct step *o = l ? l->steps : NULL; o; o = o->next)
		if (o->id == STEP_INTERACTIVE)
			rc = E_DUPLICATE_STEP_ID;
	if (rc == E_OK)
		rc = l ? step_place_interactive(c, l, s) : E_INVALID_JOB_ID;
	if (rc == E_OK)
		rc = may_meet(c, ev, s, &why);
	if (rc != E_OK) {
		step_free(s);
		effect_reply_rc_msg(out, ev, rc, why.text[0] ? why.text : NULL);
		return;
	}
	interactive_copy(s, ev, l, m);
	s->tres_alloc = tres_format(c, l->alloc->share->cpus, s->mem_mb[0], 1, l->alloc->share->gres, 0);
	step_start(c, l, s);
	step_rpc_created(c, ev, l, s, out);
}

void rpc_step_create(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_step_create_request_msg *m = ev->body;
	struct err_text why = { "" };
	struct job *j = NULL;
	struct step *s;
	enum err rc = step_allowed(c, ev, m, &j);

	if (rc == E_OK && manager_starts(c, j))
		rc = E_NODES_BUSY;
	if (rc != E_OK) {
		if (rc == E_DISABLED || rc == E_NODES_BUSY)
			step_wait(c, ev, j);
		effect_reply_rc(out, ev, rc);
		return;
	}
	if (job_is_managed(c, j) && manager_is_lost(c, j)) {
		effect_reply_rc_msg(out, ev, E_INVALID_JOB_ID, "The job has lost the node that managed its steps (--stepmgr)");
		return;
	}
	if (manager_reroute(c, ev, j, out))
		return;
	/* srun has gone by then: only a step manager could run it */
	if (m->flags & SSF_ASYNC) {
		if (c->stepmgr)
			async_create(c, ev, j, out);
		else
			effect_reply_rc(out, ev, E_INVALID_FEATURE);
		return;
	}
	if (m->flags & SSF_INTERACTIVE) {
		interactive_create(c, ev, j, m, out);
		return;
	}
	rc = step_make(c, ev, j, &s, &why);
	if (step_lacks_room(rc))
		step_wait(c, ev, j);
	if (rc == E_INSUFFICIENT_GRES && m->step_id.step_id == NO_VAL) {        /* Slurm has numbered it by then */
		(void)step_next_id(c, j);
		step_dirty(c, j, NULL);
	}
	if (rc == E_PROTOCOL_VERSION_ERROR)
		effect_log(out, 3, "%s", why.text);
	if (step_lacks_room(rc) || rc == E_DISABLED) {
		effect_reply_rc(out, ev, rc);
		return;
	}
	if (rc != E_OK) {
		effect_reply_rc_msg(out, ev, rc, why.text);
		return;
	}
	if (m->step_id.step_id < STEP_MAX_NORMAL) {
		s->id = m->step_id.step_id;
		if (s->id >= j->run->next_step_id)
			job_run(j)->next_step_id = s->id + 1;
	} else {
		s->id = step_next_id(c, j);
	}
	step_begin(c, j, s);
	step_rpc_created(c, ev, j, s, out);
}

/* ---- completion -------------------------------------------------------- */

static bool step_rpc_worse(uint32_t a, uint32_t b)
{
	return b == NO_VAL || status_worst(a, b) != b;
}

/* srun tells the controller of a launch that has failed, also when a step manager holds the step's CPUs. */
static void complete_pass_on(struct core *c, const struct job *j, const struct step_complete_msg *m, struct effects *out)
{
	const struct manager_order o = { .type = REQUEST_STEP_COMPLETE, .step_id = m->step_id.step_id, .het_comp = m->step_id.step_het_comp,
					 .first = m->range_first, .last = m->range_last, .status = m->step_rc };

	(void)manager_order_send(c, j, &o, out);
}

void rpc_step_complete(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct step_complete_msg *m = ev->body;
	struct job *j = job_find_run(c, &m->step_id);
	struct step *s = j ? step_find(j, &m->step_id) : NULL;
	bool told_before;

	if (!j || (!s && !job_is_completing(j) && !job_is_running(j))) {
		effect_reply_rc(out, ev, E_INVALID_JOB_ID);
		return;
	}
	if (!ev->caller.root_or_slurm && ev->caller.uid != j->uid) {
		effect_reply_rc(out, ev, E_USER_ID_MISSING);
		return;
	}
	if (m->step_id.step_id < STEP_MAX_NORMAL && (m->step_rc & 0xff) == SIG_OOM &&
	    (job_is_running(j) || job_base(j) == JOB_SUSPENDED)) {
		job_run(j)->out_of_memory = true;
		step_dirty(c, j, NULL);
	}
	if (m->range_first > m->range_last) {           /* no rank has ended: slurmstepd only tells of an OOM kill */
		effect_reply_rc(out, ev, E_OK);
		return;
	}
	/* The daemon's own steps are known to the accounting service only. */
	if (!s && m->step_id.step_id == STEP_EXTERN)
		record_extern_end(c, j, m);
	if (!s && m->step_id.step_id < STEP_MAX_NORMAL && job_is_managed(c, j))
		complete_pass_on(c, j, m, out);
	if (!s || s->order) {
		effect_reply_rc(out, ev, m->step_id.step_id >= STEP_MAX_NORMAL ? E_OK :
				E_ALREADY_DONE);
		return;
	}
	effect_reply_rc(out, ev, E_OK);
	if (step_rpc_worse(m->step_rc, s->exit_code))
		s->exit_code = m->step_rc == STEP_RC_ORPHANED ? SIGKILL : m->step_rc;
	step_dirty(c, j, s);
	if (m->range_first >= s->node_count)
		return;
	told_before = bitset_test(s->done, m->range_first);     /* the answer was lost */
	if (m->step_rc == STEP_RC_ORPHANED && ev->caller.root_or_slurm)
		step_orphaned(c, j, s, m->range_first, out);
	if (!told_before)
		step_usage_add(&s->usage, &m->jobacct);
	bitset_set_range(s->done, m->range_first,
			 m->range_last < s->node_count ? m->range_last : s->node_count - 1);
	if (bitset_count(s->done) < s->node_count)
		return;
	job_used_step(j, s);
	step_ended(c, j, s, out);
}

/* libslurm asks for the layout of any step whose nodes its caller has not named, to find its use and processes. */
static const struct step *own_step_laid_out(const struct core *c, const struct job *j, uint32_t id, struct arena *mem)
{
	struct step *s = show_own_step(c, j, id, mem);
	uint32_t *tid = arena_alloc(mem, s->node_count * sizeof *tid);

	s->node_list = arena_strdup(mem, id == STEP_BATCH ? c->node[s->node[0]]->name : show_nodes(c, j->alloc->nodes, mem));
	s->tasks = arena_alloc(mem, s->node_count * sizeof *s->tasks);
	s->tids = arena_alloc(mem, s->node_count * sizeof *s->tids);
	for (uint32_t i = 0; i < s->node_count; i++) {
		tid[i] = i;
		s->tasks[i] = 1;
		s->tids[i] = &tid[i];
	}
	return s;
}

void rpc_step_layout(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct step_id_members *id = ev->body;
	const struct job *j = job_find(c, id->job_id);
	const struct step *s = !j ? NULL : shows_own_step(c, j, id->step_id) ? own_step_laid_out(c, j, id->step_id, &out->mem) : step_find(j, id);
	struct step_layout *l;
	struct err_text why;

	if (j && !s && manager_reroute(c, ev, j, out))
		return;
	if (!s)
		effect_reply_rc(out, ev, !j ? E_INVALID_JOB_ID : job_is_pending(j) ? E_JOB_PENDING :
				job_is_finished(j) ? E_ALREADY_DONE : E_INVALID_JOB_ID);
	else if (job_is_hidden(c, ev, j))
		effect_reply_rc(out, ev, E_ACCESS_DENIED);
	else if (s->order)
		effect_reply_rc(out, ev, E_JOB_PENDING);
	else if (may_meet(c, ev, s, &why) != E_OK)
		effect_reply_rc(out, ev, E_PROTOCOL_VERSION_ERROR);
	else {
		l = effect_reply(out, ev, RESPONSE_STEP_LAYOUT);
		step_layout_fill(out, s, wire_version_number(step_version(c, ev, s)), l);
		for (s = s->next; s && id->step_het_comp == NO_VAL; s = s->next)
			if (step_matches(s, id) && s->het_comp != NO_VAL)
				layout_merge(c, out, s, l);
	}
}

/* ---- time limits ------------------------------------------------------- */

void rpc_update_step(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct update_job_step_msg *m = ev->body;
	struct job *j = job_find(c, m->step_id.job_id);
	const struct manager_order order = { .type = REQUEST_UPDATE_JOB_STEP, .step_id = m->step_id.step_id,
					     .het_comp = m->step_id.step_het_comp, .time_limit_min = m->time_limit };
	bool any = false;

	if (!j) {
		effect_reply_rc(out, ev, E_INVALID_JOB_ID);
		return;
	}
	if (!job_may_act(c, ev, j)) {
		effect_reply_rc(out, ev, E_USER_ID_MISSING);
		return;
	}
	if (m->time_limit == NO_VAL || !m->time_limit) {
		effect_reply_rc(out, ev, E_OK);
		return;
	}
	for (struct step *s = j->steps; s; s = s->next) {
		if (s->id == STEP_PENDING || (m->step_id.step_id != NO_VAL && s->id != m->step_id.step_id))
			continue;
		s->time_limit_min = m->time_limit;
		if (!s->order)
			step_limit_follow(c, j, s);
		if (s->recorded)
			record_step_start(c, j, s);     /* once more, with this limit */
		any = true;
	}
	if (!any && manager_order_send(c, j, &order, out))
		any = true;
	else if (any)
		job_dirty(c, j);
	effect_reply_rc(out, ev, any || m->step_id.step_id == NO_VAL ? E_OK : E_INVALID_JOB_ID);
}
