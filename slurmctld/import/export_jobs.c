/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs as stock keeps them: records, scripts and environments. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "slurmctld/core/job/show.h"
#include "slurmctld/core/state/depend_list.h"
#include "slurmctld/core/state/past.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/stock_job.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/import/export_i.h"
#include "slurmctld/import/notes.h"
#include "wire/identity.h"
#include "wire/imex.h"
#include "wire/proto/base.h"
#include "wire/proto/cred.h"
#include "wire/proto/job.h"
#include "wire/proto/saved.h"
#include "wire/proto/stepmgr.h"

/* Until 23.11 the accounting service numbers jobs itself; ours are larger than its. */
#define NUMBERS_JOBS UNTIL(24_11)
#define TRES_COUNT 8

/* "1=2,2=200,4=2,1001=1"; NULL, and stock counts itself, where a number of the accounts is not known. */
static const char *tres_text(struct export *x, const char *names)
{
	const struct core *c = x->core;
	uint64_t *v = arena_alloc(&x->eff.mem, c->tres_count * sizeof *v);

	tres_parse(c, names, 0, v);
	for (uint32_t t = TRES_FIXED; t < c->tres_count; t++)
		if (v[t] && !dbd_names_tres_id(&x->names, c->tres[t], strlen(c->tres[t])))
			return NULL;
	return dbd_adapt_tres(&x->names, tres_numbers(c, v, false, &x->eff.mem), &x->eff.mem);
}

/* ---- what it waits for ------------------------------------------------------------- */

static const uint16_t depend_number[] = {
	[AFTER] = 1, [AFTER_ANY] = 2, [AFTER_NOT_OK] = 3, [AFTER_OK] = 4, [SINGLETON] = 5,
	[EXPAND] = 6, [AFTER_CORR] = 7, [AFTER_BURST] = 8,
};

struct waits {
	struct dep_list *list;
	uint32_t room;
};

static void wait_add(void *arg, const struct cond *d, const char *from, const char *to)
{
	struct waits *w = arg;
	struct dep_list_item *i;

	(void)from;
	(void)to;
	if (d->kind >= BAD || w->list->cnt == w->room)
		return;
	i = &w->list->items[w->list->cnt++];
	i->depend_type = depend_number[d->kind];
	i->job_id = d->kind == SINGLETON ? 0 : d->job_id;
	i->array_task_id = i->parsed_array_task_id = d->task;
	i->depend_time = d->delay_min * 60;
	i->depend_state = d->failed ? 2 : 0;
}

static void waits_fill(const struct job *j, struct arena *mem, struct dep_list *l)
{
	const char *text = job_str(j, JS_DEPENDENCY);
	struct waits w = { l, 1 };
	bool any = false;

	if (!text || !*text)
		return;
	for (const char *p = text; *p; p++)
		w.room += *p == ':' || *p == ',' || *p == '?';
	l->items = arena_zalloc(mem, w.room * sizeof *l->items);
	(void)depend_walk(text, &any, wait_add, &w);
	for (uint32_t i = 0; any && i < l->cnt; i++)
		l->items[i].depend_flags = 1;
}

/* ---- crontabs ------------------------------------------------------------------------ */

static struct bitset *cron_bits(struct arena *mem, uint32_t size, uint64_t bits)
{
	struct bitset *b = arena_zalloc(mem, bitset_sizeof(size));

	bitset_init(b, size);
	for (uint32_t i = 0; i < size; i++)
		if (bits >> i & 1)
			bitset_set(b, i);
	return b;
}

static void cron_fill(const struct job *j, struct arena *mem, struct cron_entry *e)
{
	struct cron k;

	if (!(j->bitflags & CRON_JOB) || !job_str(j, JS_CRONSPEC) ||
	    !cron_from_text(job_str(j, JS_CRONSPEC), &k))
		return;
	e->set = 1;
	for (uint32_t f = 0; f < CRON_FIELDS; f++)
		if (k.wild[f])
			e->flags |= 2u << f;
	e->minute = cron_bits(mem, 61, k.bits[CRON_MINUTE]);
	e->hour = cron_bits(mem, 25, k.bits[CRON_HOUR]);
	e->day_of_month = cron_bits(mem, 32, k.bits[CRON_MDAY]);
	e->month = cron_bits(mem, 13, k.bits[CRON_MONTH]);
	e->day_of_week = cron_bits(mem, 8, k.bits[CRON_WDAY]);
}

/* ---- arrays ------------------------------------------------------------------------------ */

static void array_fill(struct core *c, const struct job *j, struct arena *mem,
		       struct job_record *m)
{
	const struct job_array *a = j->array, *all = array_submitted(c, j);
	const struct past *gone = past_of_array(c, j->id);
	uint32_t alive = 0;

	if (j->array_job_id != j->id)
		return;
	m->task_id_size = a ? a->pending->bits : 0;
	m->task_id_str = a ? array_mask(a, mem) : NULL;
	m->max_run_tasks = array_most_running(j);
	m->max_exit_code = gone && gone->failed ? SIGKILL : 0;  /* afterok asks this when the tasks are forgotten */
	for (const struct job *t = job_array_first(c, j->id); t; t = job_array_next(t)) {
		uint32_t code = t->run->exit_code ? t->run->exit_code : SIGKILL;

		m->tot_run_tasks += job_is_running(t) || job_base(t) == JOB_SUSPENDED;
		if (!job_is_finished(t))
			alive += job_tasks(t);
		else if (job_base(t) != JOB_COMPLETE && code > m->max_exit_code)
			m->max_exit_code = code;
	}
	if (all && all->total > alive)
		m->tot_comp_tasks = all->total - alive;
}

/* ---- steps --------------------------------------------------------------------------------- */

/* Stock adds to these numbers without a look whether there are any: nothing yet. */
static void usage_fill(const struct core *c, struct jobacctinfo *u, struct arena *mem)
{
	const struct { uint64_t **v; uint32_t *count; } all[] = {
		{ &u->tres_usage_in_max, &u->in_max_count },
		{ &u->tres_usage_in_max_nodeid, &u->in_max_nodeid_count },
		{ &u->tres_usage_in_max_taskid, &u->in_max_taskid_count },
		{ &u->tres_usage_in_min, &u->in_min_count },
		{ &u->tres_usage_in_min_nodeid, &u->in_min_nodeid_count },
		{ &u->tres_usage_in_min_taskid, &u->in_min_taskid_count },
		{ &u->tres_usage_in_tot, &u->in_tot_count },
		{ &u->tres_usage_out_max, &u->out_max_count },
		{ &u->tres_usage_out_max_nodeid, &u->out_max_nodeid_count },
		{ &u->tres_usage_out_max_taskid, &u->out_max_taskid_count },
		{ &u->tres_usage_out_min, &u->out_min_count },
		{ &u->tres_usage_out_min_nodeid, &u->out_min_nodeid_count },
		{ &u->tres_usage_out_min_taskid, &u->out_min_taskid_count },
		{ &u->tres_usage_out_tot, &u->out_tot_count },
	};
	uint32_t n = c->tres_count > TRES_COUNT ? c->tres_count : TRES_COUNT;
	uint64_t *none = arena_alloc(mem, n * sizeof *none);

	memset(none, 0xff, n * sizeof *none);
	u->present = 1;
	u->tres_ids = arena_zalloc(mem, n * sizeof *u->tres_ids);
	u->tres_ids_count = n;
	for (uint32_t i = 0; i < TRES_COUNT; i++)
		u->tres_ids[i] = i + 1;
	for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
		*all[i].v = none;
		*all[i].count = n;
	}
}

static void layout_fill(struct step_layout *l, const char *nodes, uint32_t count, uint16_t release,
			struct arena *mem)
{
	l->present = 1;
	l->node_list = nodes;
	l->node_cnt = count;
	l->start_protocol_ver = release;
	l->tids = arena_zalloc(mem, count * sizeof *l->tids + 1);
}

/* The batch script, or what the job has on each node from its start. */
static void own_step(const struct core *c, const struct job *j, uint32_t id, struct arena *mem,
		     struct step_record *r)
{
	bool batch = id == STEP_BATCH;
	uint32_t n = batch ? 1 : j->alloc->node_count;

	wire_init(&step_record_desc, r);
	r->step_id = id;
	r->step_het_comp = NO_VAL;
	r->state = JOB_RUNNING;
	r->start_protocol_ver = j->start_protocol;
	r->time_limit = INFINITE;
	r->start_time = j->start_time;
	r->name = batch ? "batch" : "extern";
	layout_fill(&r->layout, batch ? c->node[job_batch_node(c, j)]->name :
		    job_str(j, JS_NODES), n, j->start_protocol, mem);
	r->layout.task_cnt = n;
	usage_fill(c, &r->jobacct, mem);
	for (uint32_t i = 0; i < n; i++) {
		r->layout.tids[i].v = arena_alloc(mem, sizeof(uint32_t));
		r->layout.tids[i].v[0] = i;
		r->layout.tids[i].v_count = 1;
	}
}

/* CPUs of the step on each node, as run lengths: stock takes them from the job's again. */
static void step_cpus(const struct core *c, const struct job *j, const struct step *s,
		      struct arena *mem, struct step_record *r)
{
	r->cpu_alloc_reps = arena_zalloc(mem, s->node_count * sizeof *r->cpu_alloc_reps + 1);
	r->cpu_alloc_values = arena_zalloc(mem, s->node_count * sizeof *r->cpu_alloc_values + 1);
	for (uint32_t i = 0; i < s->node_count; i++) {
		uint32_t at = alloc_find(j->alloc, s->node[i]), n = r->cpu_alloc_reps_count, cpus = 0;
		const struct job_share *h = at == UINT32_MAX ? NULL : &j->alloc->share[at];

		for (uint32_t k = 0; h && s->cores && k < h->cores; k++)
			if (h->core_off + k < s->cores->bits &&
			    bitset_test(s->cores, h->core_off + k))
				cpus += node_tpc(c->node[s->node[i]]);
		if (h && cpus > h->cpus)
			cpus = h->cpus;
		if (n && r->cpu_alloc_values[n - 1] == cpus) {
			r->cpu_alloc_reps[n - 1]++;
			continue;
		}
		r->cpu_alloc_values[n] = (uint16_t)cpus;
		r->cpu_alloc_reps[n] = 1;
		r->cpu_alloc_reps_count = r->cpu_alloc_values_count = n + 1;
	}
}

static void step_fill(const struct core *c, const struct job *j, const struct step *s,
		      struct arena *mem, struct step_record *r)
{
	wire_init(&step_record_desc, r);
	r->step_id = s->id;
	r->step_het_comp = s->het_comp;
	r->state = (uint16_t)s->state;
	r->flags = s->flags;
	r->cpu_count = s->cpu_count;
	r->time_limit = s->time_limit_min;
	r->srun_pid = s->srun_pid;
	r->cpu_freq_min = s->cpu_freq_min;
	r->cpu_freq_max = s->cpu_freq_max;
	r->cpu_freq_gov = s->cpu_freq_gov;
	r->cpus_per_task = s->cpus_per_task;
	r->port = s->port;
	r->start_protocol_ver = s->start_protocol;
	r->pn_min_memory = s->pn_min_memory;
	r->start_time = s->start_time;
	r->pre_sus_time = s->pre_sus_sec;
	r->tot_sus_time = s->tot_sus_sec;
	r->exit_code = s->exit_code;
	r->exit_node_bitmap = s->done;
	r->core_bitmap_job = s->cores;
	r->memory_allocated = s->mem_mb;
	r->memory_allocated_count = s->mem_mb ? s->node_count : 0;
	r->name = s->name;
	r->host = s->host;
	r->network = s->network;
	r->tres_per_step = s->tres_per_step;
	r->tres_per_node = s->tres_per_node;
	r->tres_per_socket = s->tres_per_socket;
	r->tres_per_task = s->tres_per_task;
	r->cpus_per_tres = s->cpus_per_tres;
	r->mem_per_tres = s->mem_per_tres;
	r->tres_bind = s->tres_bind;
	r->tres_freq = s->tres_freq;
	r->submit_line = s->submit_line;
	r->container = s->container;
	r->container_id = s->container_id;
	r->cwd = s->cwd;
	r->std_in = s->std_in;
	r->std_out = s->std_out;
	r->std_err = s->std_err;
	r->tres_fmt_alloc_str = tres_by_name(s->tres_alloc, mem);
	r->resv_ports = s->resv_ports;
	layout_fill(&r->layout, s->node_list, s->node_count, s->start_protocol, mem);
	r->layout.task_cnt = s->num_tasks;
	r->layout.task_dist = s->task_dist;
	for (uint32_t i = 0; s->tids && i < s->node_count; i++) {
		r->layout.tids[i].v = s->tids[i];
		r->layout.tids[i].v_count = s->tids[i] ? s->tasks[i] : 0;
	}
	step_cpus(c, j, s, mem, r);
	if (s->usage && s->usage->tres_ids_count)
		r->jobacct = *s->usage;
	else
		usage_fill(c, &r->jobacct, mem);
}

static void steps_fill(struct export *x, const struct job *j, struct arena *mem,
		       struct job_record *m)
{
	uint32_t n = 2;

	for (const struct step *s = j->steps; s; s = s->next)
		n++;
	m->steps = arena_zalloc(mem, n * sizeof *m->steps);
	/* Stock makes the steps of a job that is CONFIGURING when it launches the job. */
	if (!j->alloc || job_is_pending(j) || job_is_finished(j) || j->state & JOB_CONFIGURING)
		return;
	if (j->batch && !het_is_part(j))
		own_step(x->core, j, STEP_BATCH, mem, &m->steps[m->steps_count++]);
	if (x->core->conf->prologflags & PROLOG_FLAG_CONTAIN)
		own_step(x->core, j, STEP_EXTERN, mem, &m->steps[m->steps_count++]);
	for (const struct step *s = j->steps; s; s = s->next) {
		if (s->state < JOB_RUNNING)
			continue;
		step_fill(x->core, j, s, mem, &m->steps[m->steps_count]);
		m->steps[m->steps_count].tres_alloc_str = tres_text(x, s->tres_alloc);
		export_step_gres(x, j, s, m, &m->steps[m->steps_count++]);
	}
	x->steps += m->steps_count;
}

/* ---- one job ----------------------------------------------------------------------------------- */

static const char *nodes_list(struct core *c, struct effects *out, const struct bitset *set)
{
	return set ? effects_hostlist(c, out, set) : NULL;
}

static void holdings_fill(struct export *x, const struct job *j, struct job_record *m)
{
	struct core *c = x->core;
	const struct job_alloc *a = j->alloc;

	m->resources.nhosts = NO_VAL;
	if (!a)
		return;
	job_record_resources(c, &x->eff, j, m);
	m->resources.core_bitmap_used = a->cores_step;
	/* After a requeue stock waits until so many nodes have said that they are clean. */
	if (job_is_running(j) || job_base(j) == JOB_SUSPENDED || job_is_completing(j))
		m->node_cnt = a->node_count;
	if (job_is_completing(j))
		m->nodes_completing = nodes_list(c, &x->eff, a->completing);
	if (a->prolog) {
		struct bitset *wait = effects_bitset(&x->eff, c->node_count);

		bitset_foreach(i, a->prolog)
			bitset_set(wait, a->share[i].node);
		m->nodes_prolog = nodes_list(c, &x->eff, wait);
	}
}

static void record_fill(struct export *x, const struct job *j, struct job_record *m)
{
	const struct resv *resv = resv_of_job(x->core, j);
	struct arena *mem = &x->eff.mem;

	wire_init(&job_record_desc, m);
	job_to_record(x->core, j, m, mem);
	notes_write(x->core, j, m, x->release, mem);
	m->switch_jobinfo = imex_bytes(j->alloc ? job_channel(j) : 0, x->release, mem);
	m->has_id = job_str(j, JS_IDENTITY) != NULL;
	m->id = identity_of(j->uid, j->gid, job_str(j, JS_IDENTITY), mem);
	if (job_is_pending(j) && job_str(j, JS_QOS_LIST))
		m->details.qos_req = job_str(j, JS_QOS_LIST);
	m->db_index = j->run->db_index ? j->run->db_index : j->sluid;
	if (wire_version_in(x->release, NUMBERS_JOBS) && m->db_index > UINT32_MAX)
		m->db_index = 0;
	m->resv_id = resv ? resv->id : 0;
	m->billable_tres = job_billing(j);
	m->tres_alloc_str = tres_text(x, job_str(j, JS_TRES_ALLOC));
	m->tres_req_str = tres_text(x, job_str(j, JS_TRES_REQ));
	m->fed_details.present = false;
	if (!m->total_nodes)
		m->total_nodes = j->min_nodes;
	if (job_is_running(j) || job_base(j) == JOB_SUSPENDED)
		m->bit_flags |= JOB_WAS_RUNNING;
	if (j->array_job_id)
		job_environment_add(x->core, &x->eff, j, false, &m->details.env_sup,
				    &m->details.env_sup_count);
	array_fill(x->core, j, mem, m);
	waits_fill(j, mem, &m->details.depend_list);
	cron_fill(j, mem, &m->details.crontab_entry);
	holdings_fill(x, j, m);
	export_gres_asked(x, j, m);
	steps_fill(x, j, mem, m);
}

/* ---- scripts -------------------------------------------------------------------------------------- */

static enum err dir_make(const char *path, struct err_text *why)
{
	return mkdir(path, 0700) < 0 && errno != EEXIST ?
	       err_set(why, E_FAIL, "%s: %s", path, strerror(errno)) : E_OK;
}

static enum err script_write(struct export *x, const struct job_script *s, struct err_text *why)
{
	char *hash = mem_printf("%s/hash.%u", x->dir, s->job_id % 10),
	     *dir = mem_printf("%s/job.%u", hash, s->job_id), *path = mem_printf("%s/script", dir);
	struct wire_out env = { 0 };
	enum err e = dir_make(hash, why);

	if (!e)
		e = dir_make(dir, why);
	if (!e)
		e = saved_write(dir, "script", s->script, strlen(s->script) + 1, why);
	if (!e && chmod(path, 0700) < 0)
		e = err_set(why, E_FAIL, "%s: %s", path, strerror(errno));
	wire_put_bytes(&env, &s->env_count, sizeof s->env_count);       /* as this host has it */
	for (uint32_t i = 0; i < s->env_count; i++)
		wire_put_bytes(&env, s->env[i], strlen(s->env[i]) + 1);
	if (!e)
		e = saved_write(dir, "environment", env.base, env.len, why);
	wire_out_fini(&env);
	free(path);
	free(dir);
	free(hash);
	return e;
}

/* ---- all ------------------------------------------------------------------------------------------- */

static void export_count(struct export *x, const struct job *j)
{
	if (job_is_pending(j))
		x->waiting += job_tasks(j);
	else if (job_is_finished(j))
		x->ended++;
	else
		x->running++;
}

static enum err job_out(struct export *x, const struct job *j, struct job_record *m,
			struct err_text *why)
{
	uint32_t id = j->array_job_id ? j->array_job_id : j->id;
	struct job_script *s = j->batch && !het_is_part(j) ? job_script_read(x->store, id) : NULL;
	enum err e = E_OK;

	record_fill(x, j, m);
	if (s && s->argv_count) {
		m->details.argv = s->argv;
		m->details.argv_count = s->argv_count;
	}
	wire_pack(&x->file, &job_record_desc, m, x->release);
	if (s)
		e = script_write(x, s, why);
	job_script_unref(s);
	effects_reset(&x->eff);
	export_count(x, j);
	return e;
}

/* Slurm would not go on with a function of burst_buffer.lua that it has not called itself. */
static enum err buffer_at_rest(const struct job *j, struct err_text *why)
{
	enum burst_state s = burst_state_of(j);

	if (s <= BURST_PENDING || s == BURST_STAGED_IN || s == BURST_RUNNING || s == BURST_COMPLETE)
		return E_OK;
	return err_set(why, E_FAIL, "the burst buffer of job %u is being filled or emptied: let slurmctld finish that, "
		       "or end it with scancel --hurry", j->id);
}

enum err export_jobs(struct export *x, struct err_text *why)
{
	const struct saved_jobs head = { .next_job_id = x->core->next_job_id,
					 .backfill_last = x->core->now };
	struct job_record *m = mem_alloc(sizeof *m);
	enum err e = E_OK;

	export_head(x, SAVED_HEAD);
	wire_pack(&x->file, &saved_jobs_desc, &head, x->release);
	for (struct job *j = x->core->job_first; j && !e; j = j->next)
		e = buffer_at_rest(j, why);
	for (struct job *j = x->core->job_first; j && !e; j = j->next) {
		export_shares_sort(x->core, j);
		e = job_out(x, j, m, why);
	}
	free(m);
	return e ? e : export_file(x, "job_state", why);
}
