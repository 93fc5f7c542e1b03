/* SPDX-License-Identifier: Apache-2.0
 *
 * See prep.h.  The scripts run as root: nothing that a user chose may become
 * the name of a variable here unless it starts with SPANK_. */
#include "slurmd/job/prolog.h"

#include <event2/event.h>
#include <glob.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "daemon/process.h"
#include "slurmd/job/children.h"
#include "slurmd/job/in_job.h"
#include "slurmd/job/jobs.h"
#include "slurmd/job/plugins.h"
#include "slurmd/job/prepared.h"
#include "slurmd/job/steps.h"
#include "slurmd/net/ctld.h"
#include "slurmd/site/gres.h"
#include "wire/base/log.h"
#include "wire/base/people.h"
#include "wire/base/sluid.h"
#include "wire/base/strbuf.h"
#include "wire/proto/alloc.h"
#include "wire/proto/cred.h"
#include "wire/proto/job.h"
#include "wire/proto/step.h"

#define CORE_SPEC_THREAD 0x8000u
#define RESTARTS_UNKNOWN 0xffffu

bool prep_job_fill(const struct req *q, struct prep_job *o)
{
	memset(o, 0, sizeof *o);
	o->cred = q->cred;
	o->exit_code = INFINITE;
	switch (q->frame.header.type) {
	case REQUEST_LAUNCH_PROLOG: {
		const struct prolog_launch_msg *m = q->body;

		o->het_job_id = m->het_job_id;
		o->uid = o->cred ? o->cred->id.uid : m->uid;    /* 26.11 has them there alone */
		o->gid = o->cred ? o->cred->id.gid : m->gid;
		o->nodes = m->nodes;
		o->work_dir = m->work_dir;
		o->gres = m->job_gres_prep;
		o->gres_count = m->job_gres_prep_count;
		o->spank_env = m->spank_job_env;
		o->spank_env_count = m->spank_job_env_count;
		break;
	}
	case REQUEST_BATCH_JOB_LAUNCH: {
		const struct batch_job_launch_msg *m = q->body;

		o->het_job_id = m->het_job_id;
		o->nodes = m->nodes;
		o->work_dir = m->work_dir;
		o->spank_env = m->spank_job_env;
		o->spank_env_count = m->spank_job_env_count;
		break;
	}
	case REQUEST_LAUNCH_TASKS: {
		const struct launch_tasks_request_msg *m = q->body;

		/* The scripts act as root on what they are told: from a user's
		 * message only what can do no harm to others, not the number of
		 * a job that his is said to be a part of. */
		o->nodes = q->cred ? q->cred->job_hostlist : m->complete_nodelist;
		o->work_dir = m->cwd;
		o->spank_env = m->spank_job_env;
		o->spank_env_count = m->spank_job_env_count;
		break;
	}
	case REQUEST_TERMINATE_JOB:
	case REQUEST_ABORT_JOB:
	case REQUEST_KILL_TIMELIMIT:
	case REQUEST_KILL_PREEMPTED: {
		const struct kill_job_msg *m = q->body;

		o->het_job_id = m->het_job_id;
		o->uid = m->job_uid;
		o->gid = m->job_gid;
		o->nodes = m->nodes;
		o->work_dir = m->work_dir;
		o->derived_ec = m->derived_ec;
		o->exit_code = m->exit_code;
		o->gres = m->job_gres_prep;
		o->gres_count = m->job_gres_prep_count;
		o->spank_env = m->spank_job_env;
		o->spank_env_count = m->spank_job_env_count;
		break;
	}
	default:
		return false;
	}
	o->job_id = q->job_id;
	o->release = q->frame.header.version;
	if (o->cred)
		o->sluid = o->cred->step_id.sluid;
	if (o->cred && (q->frame.header.type == REQUEST_BATCH_JOB_LAUNCH ||
			q->frame.header.type == REQUEST_LAUNCH_TASKS)) {
		o->uid = o->cred->id.uid;
		o->gid = o->cred->id.gid;
	}
	return true;
}

struct env {
	struct arena *mem;
	char **v;
	size_t count, cap;
};

static void prolog_put(struct env *e, const char *name, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

static void put_raw(struct env *e, char *text)
{
	if (e->count + 1 >= e->cap) {
		size_t cap = e->cap ? 2 * e->cap : 64;
		char **v = arena_alloc(e->mem, cap * sizeof *v);

		if (e->count)
			memcpy(v, e->v, e->count * sizeof *v);
		e->v = v;
		e->cap = cap;
	}
	e->v[e->count++] = text;
	e->v[e->count] = NULL;
}

static void prolog_put(struct env *e, const char *name, const char *fmt, ...)
{
	char value[8192];
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(value, sizeof value, fmt, ap);
	va_end(ap);
	put_raw(e, arena_printf(e->mem, "%s=%s", name, value));
}

static void put_str(struct env *e, const char *name, const char *value)
{
	if (value)
		put_raw(e, arena_printf(e->mem, "%s=%s", name, value));
}

static void put_cpus(struct env *e, const struct cred *c)
{
	struct strbuf b = { 0 };

	for (uint32_t k = 0; k < c->cpu_array_n && k < c->cpu_array_reps_count; k++) {
		strbuf_sep(&b, ",");
		if (c->cpu_array_reps[k] > 1)
			strbuf_printf(&b, "%u(x%u)", c->cpu_array[k], c->cpu_array_reps[k]);
		else
			strbuf_printf(&b, "%u", c->cpu_array[k]);
	}
	if (b.len)
		put_str(e, "SLURM_JOB_CPUS_PER_NODE", b.s);
	strbuf_fini(&b);
}

static const char *share_name(uint16_t v)
{
	static const char *const names[] = { "NO", "YES", "OK", "USER", "MCS" };

	if (v == NO_VAL16)
		return "OK";
	return v < sizeof names / sizeof *names ? names[v] : "OK";
}

static const char *exclusive_name(uint16_t v)
{
	static const char *const names[] = { "NO", "NODE", "USER", "MCS", "TOPO" };

	return v < sizeof names / sizeof *names ? names[v] : "NO";
}

static void put_cred(struct env *e, const struct cred *c, enum wire_version release)
{
	bool threads = c->job_core_spec != NO_VAL16 && c->job_core_spec & CORE_SPEC_THREAD;

	put_str(e, "SLURM_JOB_ACCOUNT", c->job_account);
	put_str(e, "SLURM_JOB_COMMENT", c->job_comment);
	put_str(e, "SLURM_JOB_CONSTRAINTS", c->job_constraints);
	put_cpus(e, c);
	put_str(e, "SLURM_JOB_PARTITION", c->job_partition);
	put_str(e, "SLURM_JOB_RESERVATION", c->job_reservation);
	put_str(e, "SLURM_JOB_STDERR", c->job_std_err);
	put_str(e, "SLURM_JOB_STDIN", c->job_std_in);
	put_str(e, "SLURM_JOB_STDOUT", c->job_std_out);
	if (c->job_restart_cnt != RESTARTS_UNKNOWN)
		prolog_put(e, "SLURM_JOB_RESTART_COUNT", "%u", c->job_restart_cnt);
	if (c->job_nhosts)
		prolog_put(e, "SLURM_JOB_NUM_NODES", "%u", c->job_nhosts);
	if (c->job_ntasks)
		prolog_put(e, "SLURM_JOB_NTASKS", "%u", c->job_ntasks);
	if (wire_version_in(release, UNTIL(23_02)))
		return;
	prolog_put(e, "SLURM_JOB_CORE_SPEC_COUNT", "%u", c->job_core_spec == NO_VAL16 ? 0u :
	    c->job_core_spec & ~CORE_SPEC_THREAD);
	put_str(e, "SLURM_JOB_CORE_SPEC_TYPE", threads ? "threads" : "cores");
	if (c->job_end_time)
		prolog_put(e, "SLURM_JOB_END_TIME", "%lld", (long long)c->job_end_time);
	put_str(e, "SLURM_JOB_EXTRA", c->job_extra);
	put_str(e, "SLURM_JOB_LICENSES", c->job_licenses);
	put_str(e, "SLURM_JOB_OVERSUBSCRIBE", share_name(c->job_oversubscribe));
	if (wire_version_in(release, SINCE(26_05)))
		put_str(e, "SLURM_JOB_EXCLUSIVE", exclusive_name(c->job_exclusive));
	put_str(e, "SLURM_JOB_QOS", c->job_qos);
	if (c->job_start_time)
		prolog_put(e, "SLURM_JOB_START_TIME", "%lld", (long long)c->job_start_time);
}

static void put_user(struct env *e, const struct prep_job *j)
{
	char *name = j->cred && j->cred->id.pw_name ? mem_strdup(j->cred->id.pw_name) : people_user_name(j->uid);

	if (name)
		put_str(e, "SLURM_JOB_USER", name);
	else
		prolog_put(e, "SLURM_JOB_USER", "%u", j->uid);
	free(name);
}

/* The devices of one name of gres that the job has here: of the message, or, where a launch
 * runs the prolog, of the credential.  NULL: none that has a number.  Adds what it has of them to *units. */
static struct bitset *job_devices(const struct prep_job *j, const char *name, uint32_t here, uint64_t *units)
{
	struct bitset *all = NULL, *b;

	for (uint32_t k = 0; k < (j->gres_count ? j->gres_count : j->cred ? j->cred->job_gres_count : 0); k++) {
		const struct gres_prep *g = j->gres_count ? &j->gres[k] : NULL;
		const struct gres_job_rec *r = g ? NULL : &j->cred->job_gres[k];

		if ((g ? g->plugin_id : r->plugin_id) != conf_gres_id(name) ||
		    !(g ? g->has_bit_alloc : r->has_bit_alloc) || here >= (g ? g->node_cnt : r->node_cnt))
			continue;
		b = g ? g->gres_bit_alloc[here] : r->gres_bit_alloc[here];
		if (here < (g ? g->gres_cnt_node_alloc_count : r->gres_cnt_node_alloc_count))
			*units += g ? g->gres_cnt_node_alloc[here] : r->gres_cnt_node_alloc[here];
		if (!all)
			all = b ? bitset_dup(b) : NULL;
		else if (b && all->bits == b->bits)
			bitset_or(all, b);      /* another type */
	}
	return all;
}

static void put_devices(struct env *e, const struct site *s, const char *name, const struct bitset *bits)
{
	struct conf_gres_var *v;
	struct strbuf b = { 0 };
	uint32_t n = conf_gres_variables(s->node, name, e->mem, &v), count = 0;
	uint32_t *numbers = arena_alloc(e->mem, (bitset_count(bits) + 1) * sizeof *numbers);
	const char *ids;

	bitset_foreach (i, bits) {
		strbuf_sep(&b, ",");
		strbuf_printf(&b, "%u", i);
		numbers[count++] = i;
	}
	ids = gres_uuids(s->node, name, numbers, count, e->mem);
	for (uint32_t k = 0; b.s && k < n; k++)
		if (v[k].wanted)
			put_str(e, v[k].name, ids ? ids : b.s);
	if (b.s && !strcasecmp(name, "gpu"))
		put_str(e, "SLURM_JOB_GPUS", b.s);
	strbuf_fini(&b);
}

/* Which devices of this node the job has. */
static void put_gres(struct env *e, const struct site *s, const struct prep_job *j)
{
	uint32_t count = 0, here = UINT32_MAX;
	char **names = NULL;

	if (!s->node || !s->node->gres_count || hostlist_expand(j->nodes, e->mem, &names, &count, NULL))
		return;
	for (uint32_t k = 0; k < count; k++)
		if (streq(names[k], s->name))
			here = k;
	for (uint32_t k = 0; k < s->node->gres_count && here != UINT32_MAX; k++) {
		const char *name = s->node->gres_list[k].name;
		uint64_t units = 0;
		struct bitset *bits = conf_gres_first(s->node, k) ? job_devices(j, name, here, &units) : NULL;

		if (bits)       /* parts of GPUs come with the GPUs that they are of */
			put_devices(e, s, conf_gres_shared(name) ? "gpu" : name, bits);
		if (bits && units && !strcasecmp(name, "mps"))
			prolog_put(e, "CUDA_MPS_ACTIVE_THREAD_PERCENTAGE", "%llu",
				   (unsigned long long)gres_mps_percent(s->node, bitset_next(bits, 0), units));
		bitset_free(bits);
	}
}

char **prep_env(const struct site *s, const struct prep_job *j, bool epilog,
		struct arena *mem)
{
	struct env e = { .mem = mem };
	char sluid[SLUID_TEXT];

	for (uint32_t k = 0; k < j->spank_env_count; k++) {
		const char *x = j->spank_env[k];

		if (x && strchr(x, '='))
			put_raw(&e, arena_printf(mem, "%s%s", strncmp(x, "SPANK_", 6) ?
						 "SPANK_" : "", x));
	}
	put_gres(&e, s, j);
	put_str(&e, "SLURMD_NODENAME", s->name);
	put_str(&e, "SLURM_CONF", s->conf_path);
	put_str(&e, "SLURM_CLUSTER_NAME", s->conf->clustername);
	prolog_put(&e, "SLURM_JOB_ID", "%u", j->job_id);
	prolog_put(&e, "SLURM_JOB_UID", "%u", j->uid);
	prolog_put(&e, "SLURM_JOB_GID", "%u", j->gid);
	put_str(&e, "SLURM_JOB_WORK_DIR", j->work_dir);
	prolog_put(&e, "SLURM_JOBID", "%u", j->job_id);
	if (j->sluid)
		put_str(&e, "SLURM_JOB_SLUID", sluid_text(j->sluid, sluid));
	if (j->het_job_id && j->het_job_id != NO_VAL) {
		prolog_put(&e, "SLURM_PACK_JOB_ID", "%u", j->het_job_id);
		prolog_put(&e, "SLURM_HET_JOB_ID", "%u", j->het_job_id);
	}
	prolog_put(&e, "SLURM_UID", "%u", j->uid);
	put_str(&e, "SLURM_NODELIST", j->nodes);
	if (wire_version_in(j->release, SINCE(23_02)))
		put_str(&e, "SLURM_JOB_NODELIST", j->nodes);
	put_str(&e, "SLURM_SCRIPT_CONTEXT", epilog ? "epilog_slurmd" : "prolog_slurmd");
	if (epilog && j->exit_code != INFINITE) {
		int st = (int)j->exit_code;

		prolog_put(&e, "SLURM_JOB_DERIVED_EC", "%u", j->derived_ec);
		prolog_put(&e, "SLURM_JOB_EXIT_CODE", "%u", j->exit_code);
		prolog_put(&e, "SLURM_JOB_EXIT_CODE2", "%d:%d", WIFEXITED(st) ? WEXITSTATUS(st) : 0,
		    WIFSIGNALED(st) ? WTERMSIG(st) : 0);
	}
	if (j->cred)
		put_cred(&e, j->cred, j->release);
	put_user(&e, j);
	process_env_fit(e.v);
	process_spank_fit(e.v, j->job_id);
	return e.v;
}

/* ---- running ----------------------------------------------------------- */

struct prep {
	struct work work;
	struct req *q;
	struct arena mem;
	bool epilog, in_job;
	bool ran;                       /* an adopted extern step has run the scripts and plugins */
	char **env;
	char **paths;
	uint32_t count, next, cap;
	enum err result, plugins;       /* of the scripts; of SPANK plugins */
	struct event *slow;             /* tells the user what he is waiting for; NULL: an Epilog */
	void (*done)(void *arg, enum err e);
	void *arg;
};

static void paths_add(struct prep *p, const char *path)
{
	if (p->count == p->cap) {
		p->cap = p->cap ? 2 * p->cap : 4;
		p->paths = mem_realloc(p->paths, p->cap * sizeof *p->paths);
	}
	p->paths[p->count++] = arena_strdup(&p->mem, path);
}

static void paths_find(struct prep *p, const struct conf_strings *list)
{
	const struct site *s = p->q->site;

	for (uint32_t k = 0; k < list->count; k++) {
		const char *text = site_program(&p->mem, s->conf, list->v[k]);
		glob_t g;

		if (glob(text, GLOB_ERR, NULL, &g) == 0) {
			for (size_t i = g.gl_pathc; i-- > 0;)   /* from z to a, as in Slurm */
				paths_add(p, g.gl_pathv[i]);
			globfree(&g);
		} else {
			log_error("%s: Unable to create list of paths [%s]",
				  p->epilog ? "epilog" : "prolog", text);
			p->result = p->epilog ? E_D_EPILOG_FAILED : E_D_PROLOG_FAILED;
		}
	}
}

static uint32_t time_limit(const struct prep *p)
{
	const struct conf *c = p->q->site->conf;
	uint16_t own = p->epilog ? c->epilogtimeout : c->prologtimeout;  /* PrologEpilogTimeout where they are not given */

	return own == NO_VAL16 || own == INFINITE16 ? 0 : own;
}

static void run_next(struct prep *p);

static void script_done(void *arg, const struct script_result *r)
{
	struct prep *p = arg;
	const char *kind = p->epilog ? "epilog" : "prolog";

	if (r->status == 0 && !r->timed_out) {
		log_debug2("%s success output:%s", kind, r->output);
	} else {
		if (r->timed_out)
			log_error("%s timed out output:%s", kind, r->output);
		else if (r->status == -1)
			log_error("%s didn't run: %s", kind, r->output);
		else if (WIFSIGNALED(r->status))
			log_error("%s killed by signal %u output:%s", kind, WTERMSIG(r->status),
				  r->output);
		else
			log_error("%s failed: rc:%u output:%s", kind, WEXITSTATUS(r->status),
				  r->output);
		log_error("[job %u] %s failed status=%d:%d", p->q->job_id, kind,
			  r->status != -1 && WIFEXITED(r->status) ? WEXITSTATUS(r->status) : 0,
			  r->status != -1 && WIFSIGNALED(r->status) ? WTERMSIG(r->status) : 0);
		p->result = p->epilog ? E_D_EPILOG_FAILED : E_D_PROLOG_FAILED;
	}
	run_next(p);
}

/* The scripts run even when a plugin fails, and what they say counts more. */
static void plugins_done(void *arg, const struct script_result *r)
{
	struct prep *p = arg;
	const char *mode = p->epilog ? "epilog" : "prolog";

	if (r->timed_out)
		log_error("spank/%s timed out", mode);
	if (r->status || r->timed_out) {
		log_error("spank/%s returned status 0x%04x response=%s", mode,
			  (unsigned)r->status, r->output);
		p->plugins = p->epilog ? E_D_EPILOG_FAILED : E_D_PROLOG_FAILED;
	}
	run_next(p);
}

static void program_run(struct prep *p, char **argv, void (*done)(void *arg, const struct script_result *r))
{
	const struct req *q = p->q;
	pid_t pid;

	if (p->in_job)
		argv = in_job_command(q->site, q->cred->id.uid, q->job_id, argv, &p->mem);
	pid = script_run_args(q->d, argv, p->env, time_limit(p), done, p);
	if (pid > 0)
		prepared_program_note(q, pid);
}

static void run_next(struct prep *p)
{
	if (p->next < p->count && !p->result) {
		program_run(p, (char *[]){ p->paths[p->next++], NULL }, script_done);
		return;
	}
	if (p->slow)
		event_free(p->slow);
	prepared_program_forget(p->q);
	p->q->d->preps--;
	p->done(p->arg, p->result ? p->result : p->plugins);
	req_unref(p->q);
	arena_fini(&p->mem);
	free(p->paths);
	free(p);
}

/* In a thread: the user's name may come from a directory service that is slow, the
 * scripts from a file server. */
static void prepare_run(struct work *w)
{
	struct prep *p = work_of(w, struct prep, work);
	const struct conf *c = p->q->site->conf;
	struct prep_job j;

	if (p->epilog)
		namespace_remove(&p->q->site->ns, p->q->job_id);
	if (!p->ran)
		paths_find(p, p->epilog ? &c->epilog : &c->prolog);
	if (prep_job_fill(p->q, &j))
		p->env = prep_env(p->q->site, &j, p->epilog, &p->mem);
}

static void run_first(void *arg, enum err groups)
{
	struct prep *p = arg;

	if (groups)
		p->result = E_D_PROLOG_FAILED;
	if (!groups && !p->ran && plugins_in_script(p->epilog))
		program_run(p, plugins_script_argv(p->q->site, p->epilog, &p->mem), plugins_done);
	else
		run_next(p);
}

static void prepare_done(struct work *w)
{
	struct prep *p = work_of(w, struct prep, work);
	struct req *q = p->q;

	p->in_job = in_job_wanted(q->site) && q->frame.header.type == REQUEST_LAUNCH_PROLOG && q->cred;
	/* a Prolog may have been followed by no extern step, in this run or an earlier one */
	if (p->in_job || (p->epilog && in_job_wanted(q->site)))
		in_job_clear(q->site, q->job_id);
	if (p->in_job)
		launch_groups(q, run_first, p);
	else
		run_first(p, E_OK);
}

static void on_slow(evutil_socket_t fd, short what, void *arg)
{
	struct prep *p = arg;
	char *text = mem_printf(PROLOG_HUNG "%s", p->q->site->name);

	(void)fd, (void)what;
	ctld_job_tell(p->q->d, p->q->job_id, text);
	free(text);
}

void prep_run(struct req *q, bool epilog, void (*done)(void *arg, enum err e), void *arg)
{
	struct prep *p = mem_zalloc(sizeof *p);
	uint16_t patience = q->site->conf->messagetimeout;

	if (!epilog && q->frame.header.type != REQUEST_BATCH_JOB_LAUNCH) {
		p->slow = evtimer_new(q->d->base, on_slow, p);
		evtimer_add(p->slow, &(struct timeval){ .tv_sec = patience > 4 ? patience - 2 : 2 });
	}
	q->d->preps++;
	p->q = req_ref(q);
	p->epilog = epilog;
	p->ran = epilog && steps_ran_epilog(q->d, q->job_id);
	p->done = done;
	p->arg = arg;
	p->work = (struct work){ .run = prepare_run, .done = prepare_done };
	lanes_submit(q->d->lanes, &p->work, q->cred ? q->cred->id.uid : NO_VAL);
}
