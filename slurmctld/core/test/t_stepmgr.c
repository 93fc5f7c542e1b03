/* SPDX-License-Identifier: Apache-2.0
 *
 * A job's step manager: what the controller gives it is enough to decide as the
 * controller would, in every release that has it. */
#include "slurmctld/core/step/stepmgr.h"
#include "slurmctld/core/test/world.h"
#include "wire/proto/alloc.h"
#include "wire/proto/base.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"
#include "wire/proto/step.h"
#include "wire/proto/stepmgr.h"

static const char *const manager_conf =
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n"
	"SelectTypeParameters=CR_Core_Memory\nSlurmctldParameters=enable_stepmgr\n"
	"PrologFlags=Contain\nGresTypes=qpu\nMpiParams=ports=12001-12008\n"
	"NodeName=c[1-4] CPUs=4 RealMemory=4000 Gres=qpu:2\n"
	"NodeName=q1 CPUs=2 RealMemory=2000 Gres=qpu:1\n"
	"PartitionName=normal Nodes=c[1-4] Default=YES MaxTime=7200 DefMemPerCPU=500\n";

struct manager {
	struct core *c;
	struct arena mem;
	struct effects out;
	int64_t now;
	bool newest;                    /* srun is of 26.05 */
};

/* Over the wire and into a core, as slurmstepd does it. */
static enum err manager_begin(struct manager *m, struct world *w, const struct effect *e,
			      enum wire_version v)
{
	const struct prolog_launch_msg *p = e->body;
	struct wire_out o = { 0 };
	struct stepmgr_records *r = arena_alloc(&m->mem, sizeof *r);
	struct conf_node *nodes;
	struct conf *conf;
	struct wire_in in;
	struct err_text why = { "" };
	enum err rc;
	uint8_t *bytes;

	wire_pack(&o, &stepmgr_records_desc, &p->stepmgr_records, v);
	bytes = arena_alloc(&m->mem, o.len);
	memcpy(bytes, o.base, o.len);
	in = (struct wire_in){ .p = bytes, .end = bytes + o.len, .mem = &m->mem };
	wire_unpack(&in, &stepmgr_records_desc, r, v);
	ok(!o.failed && !in.failed && in.p == in.end, "the records of release %s",
	   wire_version_name(v));
	wire_out_fini(&o);
	nodes = calloc(r->nodes_count, sizeof *nodes);
	for (uint32_t i = 0; i < r->nodes_count; i++)
		nodes[i] = *conf_node_find(w->conf, r->nodes[i].name);
	conf = conf_for_nodes(w->conf, nodes, r->nodes_count);
	free(nodes);
	ok(streq(r->job.resv_ports, "12001-12008") && r->job.resv_port_cnt == 8,
	   "with the job's ports and their number, which a stock manager goes by");
	rc = core_new(conf, w->now, 1, &m->c, &why);
	conf_unref(conf);
	if (rc == E_OK)
		rc = stepmgr_load(m->c, r, NULL, &why);
	ok(rc == E_OK, "make a step manager: %s", why.text);
	m->now = w->now;
	return rc;
}

static void manager_end(struct manager *m)
{
	core_free(m->c);
	effects_fini(&m->out);
	arena_fini(&m->mem);
}

static const void *ask(struct manager *m, uint32_t uid, uint16_t type, const void *body,
		       uint16_t want)
{
	struct stepmgr_request q = {
		.type = type, .body = body, .version = m->newest ? V26_05 : V24_11, .now = m->now, .uid = uid,
		.admin = uid == 0, .peer = { .family = 2, .ip = { 127, 0, 0, 1 } },
	};

	effects_reset(&m->out);
	stepmgr_serve(m->c, &q, &m->out);
	for (uint32_t i = 0; i < m->out.count; i++)
		if (m->out.v[i].type == want)
			return m->out.v[i].body;
	return NULL;
}

static int rc_of(const struct manager *m)
{
	for (uint32_t i = 0; i < m->out.count; i++) {
		const struct return_code_msg *r = m->out.v[i].body;

		if (m->out.v[i].type == RESPONSE_SLURM_RC ||
		    m->out.v[i].type == RESPONSE_SLURM_RC_MSG)
			return (int)r->return_code;
	}
	return -999;
}

static void create_init(struct job_step_create_request_msg *c, const struct world *w,
			uint32_t id, uint32_t nodes, uint32_t tasks)
{
	wire_init(&job_step_create_request_msg_desc, c);
	c->step_id.job_id = id;
	c->step_id.step_id = NO_VAL;
	c->user_id = w->uid;
	c->min_nodes = c->max_nodes = nodes;
	c->cpu_count = c->num_tasks = tasks;
	c->name = "hostname";
	c->host = "login";
	c->port = 6000;
	c->task_dist = 1;
	c->plane_size = c->relative = c->resv_port_cnt = NO_VAL16;
	c->ntasks_per_core = INFINITE16;
	c->ntasks_per_tres = c->threads_per_core = NO_VAL16;
	c->time_limit = NO_VAL;
	c->flags = SSF_EXCLUSIVE;
}

static uint32_t two_nodes(struct world *w)
{
	struct job_desc_msg *d = desc(w, false);
	const struct resource_allocation_response_msg *a;
	bool env = false;

	d->min_nodes = d->max_nodes = 2;
	d->num_tasks = d->min_cpus = 8;
	d->ntasks_per_node = 4;
	d->tres_per_node = "gres/qpu:1";
	d->alloc_resp_port = 5000;
	d->other_port = 5001;
	rpc_as(w, w->uid, REQUEST_RESOURCE_ALLOCATION, d);
	a = reply(w, RESPONSE_RESOURCE_ALLOCATION);
	for (uint32_t i = 0; a && i < a->environment_count; i++)
		env |= streq(a->environment[i], "SLURM_STEPMGR=c1");
	ok(env, "the client is told where its step manager is (rc %d)", reply_rc(w));
	return a ? a->step_id.job_id : 0;
}

static void steps(struct world *w, struct manager *m, uint32_t id)
{
	const struct job_step_create_response_msg *s;
	const struct job_step_info_response_msg *info;
	struct job_step_create_request_msg c;
	struct job_step_info_req_msg q;
	struct step_complete_msg done;
	struct job_step_kill_msg kill;

	create_init(&c, w, id, 2, 8);
	s = ask(m, w->uid, REQUEST_JOB_STEP_CREATE, &c, RESPONSE_JOB_STEP_CREATE);
	ok(s && streq(s->step_layout.node_list, "c[1-2]") && s->step_layout.task_cnt == 8,
	   "a step on all CPUs (rc %d)", rc_of(m));
	ok(s && streq(s->resv_ports, "12002-12006"), "with ports of its job");
	ok(s && streq(s->stepmgr, "c1"), "whose end is to be told to c1");
	ok(s && s->cred.cred.step_id.job_id == id && s->cred.cred.job_nhosts == 2 &&
	   bitset_count(s->cred.cred.step_core_bitmap) == 8 && s->cred.cred.job_gres_count == 1 &&
	   s->cred.cred.job_gres[0].total_gres == 2, "its credential");
	c.port = 6001;
	ask(m, w->uid, REQUEST_JOB_STEP_CREATE, &c, RESPONSE_JOB_STEP_CREATE);
	ok(rc_of(m) == E_NODES_BUSY, "no room for another");
	create_init(&c, w, id, 1, 99);
	c.port = 0;
	ask(m, w->uid, REQUEST_JOB_STEP_CREATE, &c, RESPONSE_JOB_STEP_CREATE);
	ok(rc_of(m) > 0 && rc_of(m) != E_NODES_BUSY, "never for so many tasks");
	ask(m, 4711, REQUEST_JOB_STEP_CREATE, &c, RESPONSE_JOB_STEP_CREATE);
	ok(rc_of(m) == E_ACCESS_DENIED, "nor for others");
	wire_init(&job_step_info_req_msg_desc, &q);
	q.step_id.job_id = id;
	q.step_id.step_id = 0;
	info = ask(m, w->uid, REQUEST_JOB_STEP_INFO, &q, RESPONSE_JOB_STEP_INFO);
	ok(info && info->job_step_count == 1 && streq(info->job_steps[0].nodes, "c[1-2]"),
	   "the step is shown");
	wire_init(&job_step_kill_msg_desc, &kill);
	kill.step_id.job_id = id;
	kill.step_id.step_id = 0;
	kill.signal = 9;
	ok(ask(m, w->uid, REQUEST_CANCEL_JOB_STEP, &kill, REQUEST_TERMINATE_TASKS) &&
	   rc_of(m) == E_OK, "and cancelled");
	wire_init(&step_complete_msg_desc, &done);
	done.step_id.job_id = id;
	done.step_id.step_id = 0;
	done.range_last = 1;
	ok(ask(m, 0, REQUEST_STEP_COMPLETE, &done, SRUN_STEP_SIGNAL) != NULL,
	   "its end wakes who waited for room");
	create_init(&c, w, id, 2, 8);
	s = ask(m, w->uid, REQUEST_JOB_STEP_CREATE, &c, RESPONSE_JOB_STEP_CREATE);
	ok(s && s->step_id.step_id == 1, "who gets it");
}

static void ends(struct world *w, struct manager *m, uint32_t id)
{
	struct steps_drained_sub_msg sub;
	struct job_resize_msg resize;
	struct step_complete_msg done;
	struct update_job_step_msg up;
	struct job_step_create_request_msg c;
	struct step_id_members over;
	const struct job_step_create_response_msg *s;
	struct effects out = { 0 };

	wire_init(&steps_drained_sub_msg_desc, &sub);
	sub.step_id.job_id = id;
	sub.host = "login";
	sub.port = 7000;
	ask(m, w->uid, REQUEST_STEPS_DRAINED_SUBSCRIBE, &sub, RESPONSE_SLURM_RC);
	ok(rc_of(m) == E_OK, "somebody waits for the last step");
	wire_init(&update_job_step_msg_desc, &up);
	up.step_id.job_id = id;
	up.step_id.step_id = 1;
	up.time_limit = 1;
	ask(m, w->uid, REQUEST_UPDATE_JOB_STEP, &up, RESPONSE_SLURM_RC);
	ok(rc_of(m) == E_OK && stepmgr_next_time(m->c) == m->now + 60, "a time limit");
	stepmgr_suspended(m->c, m->now += 20, true, &out);
	ok(stepmgr_next_time(m->c) == INT64_MAX, "rests while the job is suspended");
	stepmgr_suspended(m->c, m->now += 500, false, &out);
	ok(stepmgr_next_time(m->c) == m->now + 40, "and goes on where it was");
	effects_reset(&out);
	m->now += 41;
	stepmgr_tick(m->c, m->now, &out);
	ok(out.count && stepmgr_next_time(m->c) == INT64_MAX, "is kept");
	effects_fini(&out);
	wire_init(&job_resize_msg_desc, &resize);
	resize.step_id.job_id = id;
	resize.nodelist = "c2";
	ask(m, 0, REQUEST_STEPMGR_RESIZE_KILL_STEPS, &resize, RESPONSE_SLURM_RC);
	ok(rc_of(m) == E_OK && m->c->job_first->alloc->node_count == 1, "the job gives up a node");
	wire_init(&step_complete_msg_desc, &done);
	done.step_id.job_id = id;
	done.step_id.step_id = 1;
	ask(m, 0, REQUEST_STEP_COMPLETE, &done, RESPONSE_SLURM_RC);
	ok(!m->c->job_first->steps, "the step ends without it");
	ok(m->out.count && m->out.v[m->out.count - 1].type == SRUN_STEPS_DRAINED,
	   "who waited is told");
	ask(m, w->uid, REQUEST_STEPS_DRAINED_SUBSCRIBE, &sub, RESPONSE_SLURM_RC);
	ok(rc_of(m) == E_STEPS_DRAINED, "and answered at once now");
	effects_reset(&m->out);
	stepmgr_suspended(m->c, m->c->now, true, &m->out);
	create_init(&c, w, id, 1, 1);
	ask(m, w->uid, REQUEST_JOB_STEP_CREATE, &c, RESPONSE_JOB_STEP_CREATE);
	ok(rc_of(m) == E_DISABLED, "no step in a suspended job");
	effects_reset(&m->out);
	stepmgr_suspended(m->c, m->c->now, false, &m->out);
	ok(m->out.count == 1 && m->out.v[0].type == SRUN_STEP_SIGNAL, "until it goes on");
	s = ask(m, w->uid, REQUEST_JOB_STEP_CREATE, &c, RESPONSE_JOB_STEP_CREATE);
	ok(s && streq(s->step_layout.node_list, "c1"), "on the node that is left");
	c.flags |= SSF_ASYNC;
	ask(m, w->uid, REQUEST_JOB_STEP_CREATE, &c, RESPONSE_JOB_STEP_CREATE);
	ok(rc_of(m) == E_INVALID_FEATURE, "--async without a program is refused");
	wire_init(&step_id_members_desc, &over);
	over.job_id = id;
	ok(ask(m, 0, SRUN_JOB_COMPLETE, &over, SRUN_JOB_COMPLETE) != NULL, "the job ends");
}

static const struct launch_tasks_request_msg *unattended(struct world *w, struct manager *m, struct job_step_create_request_msg *c)
{
	static const char *argv[] = { "true" };

	c->flags |= SSF_ASYNC;
	c->launch_params.present = true;
	c->launch_params.argv = argv;
	c->launch_params.argv_count = 1;
	return ask(m, w->uid, REQUEST_JOB_STEP_CREATE, c, REQUEST_LAUNCH_TASKS);
}

/* c: a step for which there is no room */
static void large_requests(struct world *w, struct manager *m, struct job_step_create_request_msg *c)
{
	enum { SIZE = 8 << 20 };
	char *text = memset(mem_zalloc(SIZE), 'x', SIZE - 1);
	int taken = 0;

	c->launch_params.cwd = text;
	while (taken < 200 && !unattended(w, m, c) && rc_of(m) == -999)
		taken++;
	ok(taken > 100 && taken <= 128 && rc_of(m) == E_STEP_LIMIT, "waiting steps take a gigabyte at most: %d of 8 MB", taken);
	free(text);
}

/* srun --async */
static void launches(struct world *w, struct manager *m, uint32_t id)
{
	struct job_step_create_request_msg c;
	const struct launch_tasks_request_msg *l;
	struct step_complete_msg done;

	create_init(&c, w, id, 2, 8);
	ok(!unattended(w, m, &c) && rc_of(m) == E_NOT_SUPPORTED, "no launch in a release that needs an srun");
	m->newest = true;
	for (uint32_t i = 0; i < m->c->node_count; i++)
		m->c->node[i]->version = V26_05;
	c.launch_params.no_alloc = true;
	ok(!unattended(w, m, &c) && rc_of(m) == E_INVALID_FEATURE, "nor with --no-allocate, which nodes would grant to the manager");
	c.launch_params.no_alloc = false;
	l = unattended(w, m, &c);
	ok(l && l->ntasks == 8 && l->nnodes == 2 && l->cred.cred.id.uid == w->uid, "a step is launched as the job's owner");
	ok(!unattended(w, m, &c) && rc_of(m) == -999, "the next waits");
	effects_reset(&m->out);
	stepmgr_launch_failed(m->c, m->now, 0, 1, E_FAIL, &m->out);
	ok(m->out.count && m->out.v[m->out.count - 1].type == REQUEST_TERMINATE_TASKS, "a node refuses the first: it is killed on the other");
	wire_init(&step_complete_msg_desc, &done);
	done.step_id.job_id = id;
	done.step_id.step_id = 0;
	l = ask(m, 0, REQUEST_STEP_COMPLETE, &done, REQUEST_LAUNCH_TASKS);
	ok(l && l->step_id.step_id == 1, "and when it has ended there the next is launched");
	large_requests(w, m, &c);
}

/* The controller has no step of it, but knows who has. */
static void controller(struct world *w, uint32_t id)
{
	struct job_step_create_request_msg c;
	struct job_step_kill_msg kill;
	struct complete_prolog_msg prolog;
	const struct reroute_msg *r;

	create_init(&c, w, id, 1, 1);
	rpc_as(w, w->uid, REQUEST_JOB_STEP_CREATE, &c);
	ok(reply_rc(w) == E_NODES_BUSY, "not before its node's prolog has ended");
	wire_init(&complete_prolog_msg_desc, &prolog);
	prolog.step_id.job_id = id;
	prolog.node_name = "c1";
	rpc_as(w, 0, REQUEST_COMPLETE_PROLOG, &prolog);
	ok(find_effect(w, EFF_CLIENT, SRUN_STEP_SIGNAL) != NULL, "then who asked is woken");
	rpc_as(w, w->uid, REQUEST_JOB_STEP_CREATE, &c);
	r = reply(w, RESPONSE_SLURM_REROUTE_MSG);
	ok(r && streq(r->stepmgr, "c1"), "and sent there");
	wire_init(&job_step_kill_msg_desc, &kill);
	kill.step_id.job_id = id;
	kill.step_id.step_id = 3;
	kill.signal = 9;
	rpc_as(w, w->uid, REQUEST_CANCEL_JOB_STEP, &kill);
	ok(reply_rc(w) == E_OK && find_effect(w, EFF_NODES, REQUEST_CANCEL_JOB_STEP),
	   "orders for a step are passed on");
}

int main(void)
{
	static const enum wire_version all[] = { V24_05, V24_11, V25_05, V25_11, V26_05 };
	struct world w = { 0 };
	const struct effect *e;
	uint32_t id;

	world_begin(&w, manager_conf);
	register_all(&w);
	id = two_nodes(&w);
	e = find_effect(&w, EFF_NODES, REQUEST_LAUNCH_PROLOG);
	ok(e && ((const struct prolog_launch_msg *)e->body)->stepmgr_here,
	   "the nodes get the records");
	for (size_t i = 0; e && i < sizeof all / sizeof *all; i++) {
		struct manager m = { 0 };

		if (manager_begin(&m, &w, e, all[i]) == E_OK) {
			steps(&w, &m, id);
			ends(&w, &m, id);
		}
		manager_end(&m);
	}
	if (e) {
		struct manager m = { 0 };

		if (manager_begin(&m, &w, e, V26_05) == E_OK)
			launches(&w, &m, id);
		manager_end(&m);
	}
	controller(&w, id);
	world_end(&w);
	return tap_done();
}
