/* SPDX-License-Identifier: Apache-2.0
 *
 * From the message slurmd passed on to a struct step: who runs, where this
 * node stands among the others, which tasks are ours, who wants to hear. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "auth/cred.h"
#include "conf/auth.h"
#include "slurmd/site/pid_space.h"
#include "slurmd/site/site.h"
#include "slurmd/core/step_name.h"
#include "slurmd/stepd/given/gresdev.h"
#include "slurmd/stepd/given/bind.h"
#include "slurmd/stepd/given/node.h"
#include "slurmd/stepd/io/pattern.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/task/container.h"
#include "wire/base/log.h"
#include "wire/base/sluid.h"
#include "wire/proto/alloc.h"
#include "wire/proto/cred.h"
#include "wire/proto/step.h"
#include "wire/states.h"

static void name_step(struct step *s)
{
	(void)step_name(s->id.job_id, s->id.step_id, s->id.step_het_comp, s->name);
	log_set_tag(s->name);
}

uint32_t step_node_index(struct step *s, const char *list, uint32_t *count,
			 const char **parent, int32_t parent_rank)
{
	struct arena mem = {0};
	char **names = NULL;
	uint32_t n = 0, found = NO_VAL;

	if (hostlist_expand(list, &mem, &names, &n, NULL) != E_OK)
		return NO_VAL;
	for (uint32_t i = 0; i < n; i++)
		if (streq(names[i], s->start.node_name)) {
			found = i;
			break;
		}
	if (count)
		*count = n;
	if (parent && parent_rank >= 0 && (uint32_t)parent_rank < n)
		*parent = arena_strdup(&s->mem, names[parent_rank]);
	arena_fini(&mem);
	return found;
}

/* Where this node stands in the tree that reports the end of the step. */
static void load_tree(struct step *s)
{
	const char *list = s->cred->step_hostlist;
	uint32_t n = 0, rank = list ? step_node_index(s, list, &n, NULL, -1) : NO_VAL;

	s->tree.parent = -1;
	if (rank == NO_VAL)
		return;
	tree_place(rank, n, &s->tree);
	if (s->tree.parent >= 0)
		(void)step_node_index(s, list, NULL, &s->parent_node, s->tree.parent);
	if (s->tree.children)
		s->children = bitset_new(s->tree.children);
}

static const struct wire_addr *launch_addr(const struct step *s)
{
	if (s->launch && s->launch->orig_addr.family)
		return &s->launch->orig_addr;
	return s->start.orig_addr.family ? &s->start.orig_addr : &s->start.peer;
}

static void load_srun(struct step *s)
{
	const struct launch_tasks_request_msg *m = s->launch;
	struct peer *p;

	if (s->flags & LAUNCH_LOCAL_IO)
		return;
	p = mem_zalloc(sizeof *p);
	p->version = s->version;
	p->uid = s->uid;
	p->key = m->cred.signature;
	p->bare_key = m->cred.signature_bare;
	if (m->num_resp_port) {
		p->resp = *launch_addr(s);
		p->resp.port = m->resp_port[s->node_id % m->num_resp_port];
	}
	if (m->num_io_port) {
		p->io = *launch_addr(s);
		p->io.port = m->io_port[s->node_id % m->num_io_port];
	}
	s->peers = p;
}

static char **argv_dup(struct step *s, char *const *from, uint32_t n)
{
	char **v = arena_zalloc(&s->mem, (n + 1) * sizeof *v);

	for (uint32_t i = 0; i < n; i++)
		v[i] = arena_strdup(&s->mem, from[i] ? from[i] : "");
	return n ? v : NULL;
}

/* Name of one standard file of one task; NULL: through us. */
static char *task_file(struct step *s, const char *pattern, uint32_t gtid)
{
	struct pattern_values v = {
		.job_id = s->id.job_id, .step_id = s->id.step_id,
		.array_job_id = s->array_task_id != NO_VAL ? s->array_job_id : 0,
		.array_task_id = s->array_task_id,
		.node_id = s->node_id + s->node_offset,
		.task_id = gtid + s->task_offset,
		.restarts = s->cred->job_restart_cnt,
		.node_name = wire_version_in(s->release, UNTIL(25_11)) ? step_host(s) : s->start.node_name,
		.user = s->user,
		.job_name = envv_get(&s->env, "SLURM_JOB_NAME"),
		.sluid = envv_get(&s->env, "SLURM_JOB_SLUID")
	};
	long only = s->kind == KIND_TASKS ? pattern_single_task(pattern) : -1;

	if (!pattern)
		return NULL;
	if (only < 0)
		return pattern_expand(pattern, s->cwd, &v);
	if ((uint64_t)only >= s->ntasks) {
		log_error("Task ID in filename is invalid");
		return NULL;
	}
	return (uint32_t)only == v.task_id ? NULL : mem_strdup("/dev/null");
}

static void task_init(struct task *t, uint32_t ltid, uint32_t gtid)
{
	*t = (struct task){ .ltid = ltid, .gtid = gtid, .in_fd = -1, .out_fd = -1,
			    .err_fd = -1, .go_fd = -1, .status = -1 };
}

/* With --cpus-per-gpu only the controller knows, and srun says 1. */
static uint16_t cpus_per_task_at(const struct launch_tasks_request_msg *m, uint32_t node_id)
{
	for (uint32_t i = 0; m->cpus_per_task <= 1 && i < m->cpt_compact_array_count && i < m->cpt_compact_reps_count; i++) {
		if (node_id < m->cpt_compact_reps[i])
			return m->cpt_compact_array[i];
		node_id -= m->cpt_compact_reps[i];
	}
	return m->cpus_per_task;
}

/* --accel-bind is the older way to say "closest"; where --tres-bind speaks of the same devices, the newer counts. */
static const char *tres_bind_of(struct step *s, const struct launch_tasks_request_msg *m)
{
	static const struct { uint16_t bit; const char *gres; } kinds[] = { { ACCEL_BIND_GPU, "gpu" }, { ACCEL_BIND_NIC, "nic" } };
	const char *bind = m->tres_bind;
	bool verbose;

	for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
		if (m->accel_bind_type & kinds[i].bit && !gres_bind_word(bind, kinds[i].gres, &verbose))
			bind = arena_printf(&s->mem, "gres/%s:%sclosest%s%s", kinds[i].gres,
					    m->accel_bind_type & ACCEL_BIND_VERBOSE ? "verbose," : "", bind ? "+" : "", bind ? bind : "");
	return bind;
}

static enum err load_tasks(struct step *s, struct err_text *why)
{
	const struct launch_tasks_request_msg *m = s->launch;
	const struct launch_node_tasks *nt;
	uint32_t count = 0;

	s->id = s->cred->step_id;
	s->cwd = m->cwd ? m->cwd : "/";
	s->flags = m->flags;
	/* steps that the controller does not know of are root's to start */
	if (s->start.auth_uid != 0 && s->start.auth_uid != s->conf->slurm_uid)
		s->flags &= ~(uint32_t)LAUNCH_NO_ALLOC;
	s->tres_bind = tres_bind_of(s, m);
	s->ntasks = m->ntasks;
	s->open_mode = m->open_mode;
	s->node_offset = m->het_job_node_offset != NO_VAL ? m->het_job_node_offset : 0;
	s->task_offset = m->het_job_task_offset != NO_VAL ? m->het_job_task_offset : 0;
	s->job_id = m->het_job_id != NO_VAL && m->het_job_id ? m->het_job_id : s->id.job_id;
	s->node_id = step_node_index(s, m->complete_nodelist, &count, NULL, -1);
	if (s->node_id == NO_VAL || s->node_id >= m->nnodes)
		return err_set(why, E_D_INVALID_JOB_CREDENTIAL, "node %s is not in %s",
			       s->start.node_name,
			       m->complete_nodelist ? m->complete_nodelist : "(null)");
	s->node_count = m->nnodes;
	s->cpus_per_task = cpus_per_task_at(m, s->node_id);
	nt = &m->node_tasks[s->node_id];
	if (nt->count > nt->gtids_count || !nt->count)
		return err_set(why, E_D_INVALID_JOB_CREDENTIAL, "no tasks for this node");
	for (uint32_t i = 0; i < m->env_count; i++)
		envv_put(&s->env, m->env[i]);
	if (envv_get(&s->env, "SLURM_ARRAY_JOB_ID"))
		s->array_job_id = (uint32_t)strtoul(envv_get(&s->env, "SLURM_ARRAY_JOB_ID"),
						    NULL, 10);
	if (envv_get(&s->env, "SLURM_ARRAY_TASK_ID"))
		s->array_task_id = (uint32_t)strtoul(envv_get(&s->env,
						"SLURM_ARRAY_TASK_ID"), NULL, 10);
	s->task_count = nt->count;
	s->tasks = mem_zalloc(s->task_count * sizeof *s->tasks);
	for (uint32_t i = 0; i < s->task_count; i++)
		task_init(&s->tasks[i], i, nt->gtids[i]);
	return E_OK;
}

/* What needs the user's name and the environment. */
static void load_task_files(struct step *s)
{
	const struct launch_tasks_request_msg *m = s->launch;
	char **argv = argv_dup(s, (char *const *)m->argv, m->argv_count);

	for (uint32_t i = 0; i < s->task_count; i++) {
		struct task *t = &s->tasks[i];

		t->ifname = task_file(s, m->ifname, t->gtid);
		t->ofname = task_file(s, m->ofname, t->gtid);
		t->efname = task_file(s, m->efname, t->gtid);
		if (!(s->flags & LAUNCH_MULTI_PROG))
			t->argv = argv;
		else if (m->argv_count > 1)
			t->argv = multiprog_argv(m->argv[1], t->gtid, argv + 2, &s->mem,
						 &t->argv_error);
	}
}

static enum err load_batch(struct step *s, struct err_text *why)
{
	const struct batch_job_launch_msg *m = s->batch;
	char **argv;

	s->id = s->cred->step_id;
	if (m->job_id && m->job_id != NO_VAL)
		s->id.job_id = m->job_id;
	s->id.step_id = STEP_BATCH;
	s->id.step_het_comp = NO_VAL;
	s->job_id = s->id.job_id;
	s->cwd = m->work_dir ? m->work_dir : "/";
	s->open_mode = m->open_mode;
	s->array_job_id = m->array_job_id;
	s->array_task_id = m->array_task_id;
	s->ntasks = m->ntasks;
	s->node_count = 1;
	s->cpus = m->cpus_per_node_count ? m->cpus_per_node[0] : 1;
	for (uint32_t i = 0; i < m->environment_count; i++)
		envv_put(&s->env, m->environment[i]);
	if (!s->start.script_path)
		return err_set(why, E_D_CREATE_BATCH_SCRIPT_ERROR, "no batch script");
	argv = arena_zalloc(&s->mem, (m->argv_count + 2) * sizeof *argv);
	argv[0] = arena_strdup(&s->mem, s->start.script_path);
	/* sbatch sends the script's name as the first argument. */
	for (uint32_t i = 1; i < m->argv_count; i++)
		argv[i] = arena_strdup(&s->mem, m->argv[i]);
	s->task_count = 1;
	s->tasks = mem_zalloc(sizeof *s->tasks);
	task_init(&s->tasks[0], 0, 0);
	s->tasks[0].argv = argv;
	return E_OK;
}

static void load_batch_files(struct step *s)
{
	const struct batch_job_launch_msg *m = s->batch;
	struct task *t = &s->tasks[0];
	const char *out = m->std_out;

	if (!out || !*out)
		out = s->array_task_id == NO_VAL ? "slurm-%j.out" : "slurm-%A_%a.out";
	t->ifname = task_file(s, m->std_in && *m->std_in ? m->std_in : "/dev/null", 0);
	t->ofname = task_file(s, out, 0);
	t->efname = task_file(s, m->std_err && *m->std_err ? m->std_err : out, 0);
}

static void load_extern(struct step *s)
{
	const struct prolog_launch_msg *m = s->prolog;

	s->id = s->cred->step_id;
	if (m->job_id && m->job_id != NO_VAL)
		s->id.job_id = m->job_id;
	s->id.step_id = STEP_EXTERN;
	s->id.step_het_comp = NO_VAL;
	s->job_id = s->id.job_id;
	s->cwd = m->work_dir ? m->work_dir : "/";
	s->node_id = step_node_index(s, m->nodes, &s->node_count, NULL, -1);
	if (s->node_id == NO_VAL)
		s->node_id = 0;
}

/* mpirun's daemons bind what they start by themselves, whatever SLURM_CPU_BIND they have inherited. */
static void launcher_unbind(struct launch_tasks_request_msg *m)
{
	if (!(m->flags & LAUNCH_EXT_LAUNCHER))
		return;
	m->cpu_bind_type = CPU_BIND_NONE;
	m->mem_bind_type = MEM_BIND_NONE;
	m->cpu_bind = m->mem_bind = NULL;
}

static enum err load_decode(struct step *s, struct err_text *why)
{
	const struct wire_type *t = wire_type_find(s->start.type, s->version);
	struct wire_in in = { .p = s->start.body.p, .end = s->start.body.p + s->start.body.len,
			      .mem = &s->mem };
	void *body;

	if (!t || !t->body)
		return err_set(why, E_UNEXPECTED_MSG_ERROR, "no such message: %u",
			       s->start.type);
	body = arena_alloc(&s->mem, t->body->size);
	(void)wire_unpack_body(&in, t->body, body, s->version);
	if (in.failed || in.p != in.end)
		return err_set(why, E_COMMUNICATIONS_RECEIVE_ERROR, "cannot decode %s",
			       t->name);
	switch (s->start.type) {
	case REQUEST_LAUNCH_TASKS:
		launcher_unbind(body);
		s->launch = body;
		s->cred = &s->launch->cred.cred;
		s->kind = KIND_TASKS;
		return E_OK;
	case REQUEST_BATCH_JOB_LAUNCH:
		s->batch = body;
		s->cred = &s->batch->cred.cred;
		s->kind = KIND_BATCH;
		return E_OK;
	case REQUEST_LAUNCH_PROLOG:
		s->prolog = body;
		s->cred = &s->prolog->cred.cred;
		s->kind = KIND_EXTERN;
		return E_OK;
	default:
		return err_set(why, E_UNEXPECTED_MSG_ERROR, "%s starts no step", t->name);
	}
}

/* Where CPUs are given out one by one, a job with --ntasks-per-core has cores whose other threads are not its own. */
static uint32_t step_cpus(const struct step *s, const struct cred_node_share *share)
{
	uint32_t cpus = cred_step_cpus(share, s->start.conf_cpus), cores = bitset_count(share->step_cores);
	uint32_t threads = cores ? cpus / cores : cpus, most = (share->job_cpus + threads - 1) / threads * threads;
	bool whole_cores = !(s->conf->selecttypeparameters & CR_CPU) || (s->launch->threads_per_core && s->launch->threads_per_core < threads);

	return whole_cores || !most || cpus < most ? cpus : most;
}

static void load_share(struct step *s)
{
	struct cred_node_share share = {0};
	struct err_text why;

	if (cred_node_share(s->cred, s->start.node_name, &s->mem, &share, &why) != E_OK) {
		log_debug("credential: %s", why.text);
		return;
	}
	if (s->kind == KIND_TASKS)
		s->cpus = step_cpus(s, &share);
	s->job_mem_mb = share.job_mem_mb;
	s->mem_mb = s->first_mem_mb = share.step_mem_mb ? share.step_mem_mb : share.job_mem_mb;
}

static struct namespace_job namespace_job_of(const struct step *s)
{
	return (struct namespace_job){
		.job_id = s->id.job_id, .sluid = s->id.sluid, .uid = s->uid, .gid = s->gid, .user = s->user,
		.work_dir = s->cwd, .conf_path = s->start.conf_path,
	};
}

enum err step_namespace(struct step *s, struct err_text *why)
{
	const struct namespace_job j = namespace_job_of(s);
	enum err e;

	/* without an allocation there is no extern step either */
	if (s->flags & LAUNCH_NO_ALLOC)
		return E_OK;
	namespaces_read(s->conf, s->start.node_name, step_host(s), s->start.spool_dir, &s->mem, &s->ns);
	if (s->ns.gap)
		return err_set(why, E_D_PROLOG_FAILED, "%s", s->ns.gap);
	if (!s->ns.conf)
		return E_OK;
	e = s->kind == KIND_EXTERN ? namespace_make(&s->ns, &j, why) : namespace_enter(&s->ns, &j, why);
	return e ? e : pid_space_open(&s->ns, &j, why);
}

void step_namespace_end(const struct step *s)
{
	const struct namespace_job j = namespace_job_of(s);

	if (s->ns.conf)
		namespace_end(&s->ns, &j);
}

struct auth *step_auth_new(struct step *s, bool key_holder, struct err_text *why)
{
	struct auth_options o = { .key_holder = key_holder };

	conf_auth_options(s->conf, &o, &s->mem);
	return auth_new(&o, why);
}

enum err step_load(struct step *s, struct err_text *why)
{
	char text[SLUID_TEXT];
	const char *sluid;
	enum err e;

	s->array_task_id = NO_VAL;
	if (!wire_version_find(s->start.version, &s->version))
		return err_set(why, E_PROTOCOL_VERSION_ERROR, "unknown release %u",
			       s->start.version);
	/* Our own controller speaks for all releases: then srun's counts. */
	s->release = s->ctld.version_known ? wire_version_min(s->ctld.version, s->version) :
		     s->version;
	if ((e = load_decode(s, why)) != E_OK)
		return e;
	s->uid = s->cred->id.uid;
	s->gid = s->cred->id.gid;
	if (s->kind == KIND_TASKS)
		e = load_tasks(s, why);
	else if (s->kind == KIND_BATCH)
		e = load_batch(s, why);
	else
		load_extern(s);
	if (e != E_OK)
		return e;
	name_step(s);
	if ((e = user_groups(s)) != E_OK)
		return err_set(why, e, "no user %u on this node", s->uid);
	load_share(s);
	load_tree(s);
	sluid = s->id.sluid ? sluid_text(s->id.sluid, text) : NULL;
	if (sluid)
		envv_set(&s->env, "SLURM_JOB_SLUID", "%s", sluid);
	if (s->kind == KIND_TASKS)
		load_srun(s);
	return s->kind == KIND_EXTERN ? E_OK : step_affinity(s, why);
}

/* May take long: a login shell, a home directory on a slow server. */
void step_prepare(struct step *s)
{
	container_begin(s);
	if (s->kind == KIND_BATCH) {
		if (!step_needs_login_env(s))   /* else it is there already */
			(void)step_login_env(s);
		step_env_batch(s);
		load_batch_files(s);
	} else if (s->kind == KIND_TASKS) {
		load_task_files(s);
	}
	step_env_node(s);
	step_umask(s);
}
