/* SPDX-License-Identifier: Apache-2.0
 *
 * A job of stock's with what it holds and its steps.  Nodes are matched by their names: their
 * order may be another here, and with it that of the bits of cores. */
#include <arpa/inet.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "auth/rpc.h"
#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/past.h"
#include "slurmctld/core/state/stock_job.h"
#include "slurmctld/import/import_i.h"
#include "slurmctld/import/notes.h"
#include "wire/identity.h"
#include "wire/proto/assoc.h"
#include "wire/proto/base.h"
#include "wire/proto/stepmgr.h"

#define OWN_BATCH 1u                    /* job->own_steps: their start was told */
#define OWN_EXTERN 2u

/* One node of the job, where it stands in the record and here. */
struct place {
	uint32_t node;                  /* index in core->node */
	uint32_t at;                    /* in the record's lists */
	uint32_t off, cores;            /* of its cores in the record's bits */
};

struct held {
	struct place *place;            /* by node */
	uint32_t count, cores;
};

/* ---- nodes --------------------------------------------------------------------- */

static int place_compare(const void *a, const void *b)
{
	const struct place *x = a, *y = b;

	return x->node < y->node ? -1 : x->node > y->node;
}

/* Cores of the i-th node, given as run lengths; 0: the record does not say. */
static uint32_t cores_at(const struct job_resources *r, uint32_t i)
{
	uint32_t k = 0;

	while (k < r->sock_core_rep_count_count && i >= r->sock_core_rep_count[k])
		i -= r->sock_core_rep_count[k++];
	return k < r->sockets_per_node_count && k < r->cores_per_socket_count ?
	       (uint32_t)r->sockets_per_node[k] * r->cores_per_socket[k] : 0;
}

/* False, and *why: the nodes are not here, or not as they were. */
static bool held_find(const struct core *c, const struct job_resources *r, struct arena *mem,
		      struct held *h, struct err_text *why)
{
	char **names = NULL;
	uint32_t n = 0;

	if (hostlist_expand(r->nodes, mem, &names, &n, NULL) || n != r->nhosts ||
	    r->cpus_count < n || (r->memory_allocated_count && r->memory_allocated_count < n)) {
		err_set(why, E_FAIL, "the record of its nodes contradicts itself");
		return false;
	}
	h->place = arena_zalloc(mem, n * sizeof *h->place + 1);
	h->count = n;
	for (uint32_t i = 0; i < n; i++) {
		const struct node *nd = node_find(c, names[i]);
		struct place *p = &h->place[i];

		p->at = i;
		p->off = h->cores;
		p->cores = cores_at(r, i);
		h->cores += p->cores;
		if (!nd || nd->cores != p->cores) {
			if (!nd)
				err_set(why, E_FAIL, "its node %s is not in slurm.conf", names[i]);
			else
				err_set(why, E_FAIL, "its node %s had %u cores, and has %u in "
					"slurm.conf", names[i], p->cores, nd->cores);
			return false;
		}
		p->node = nd->index;
	}
	if (!r->core_bitmap || r->core_bitmap->bits != h->cores) {
		err_set(why, E_FAIL, "the record of its cores contradicts itself");
		return false;
	}
	qsort(h->place, n, sizeof *h->place, place_compare);
	return true;
}

/* Bits over the record's cores, in our order. */
static struct bitset *cores_here(const struct held *h, const struct bitset *theirs)
{
	struct bitset *b = bitset_new(h->cores);
	uint32_t off = 0;

	for (uint32_t i = 0; i < h->count; off += h->place[i++].cores)
		for (uint32_t k = 0; theirs && k < h->place[i].cores; k++)
			if (h->place[i].off + k < theirs->bits &&
			    bitset_test(theirs, h->place[i].off + k))
				bitset_set(b, off + k);
	return b;
}

/* ---- what it holds -------------------------------------------------------------- */

static struct bitset *nodes_named(const struct core *c, const char *list)
{
	struct bitset *set = bitset_new(c->node_count);

	if (list)
		(void)nodes_parse(c, list, set, NULL);
	return set;
}

static void alloc_take(struct import *im, struct job *j, const struct job_record *m,
		       const struct held *h, struct arena *mem)
{
	const struct job_resources *r = &m->resources;
	struct placement p = { .node_count = h->count };
	struct core *c = im->core;
	struct job_alloc *a;
	uint32_t off = 0;

	p.cores = cores_here(h, r->core_bitmap);
	p.share = arena_zalloc(mem, h->count * sizeof *p.share + 1);
	for (uint32_t i = 0; i < h->count; i++) {
		const struct place *at = &h->place[i];
		struct job_share *s = &p.share[i];

		s->node = at->node;
		s->cpus = r->cpus[at->at];
		s->tasks = 1;
		s->core_off = off;
		s->cores = (uint16_t)at->cores;
		s->mem_mb = r->memory_allocated_count ? r->memory_allocated[at->at] : 0;
		import_share_gres(c, m, at->at, mem, s);
		off += s->cores;
		p.total_cpus += s->cpus;
	}
	p.whole_node = notes_whole_read(r->whole_node, im->release) & WHOLE_REQUIRED;
	j->alloc = a = alloc_from_placement(c, &p);
	bitset_free(p.cores);
	alloc_threads_drop(c, j);
	a->shares = job_shares(j);
	a->charged = true;
	a->yields_cores = job_base(j) == JOB_SUSPENDED;
	if (job_is_completing(j)) {
		a->completing = nodes_named(c, m->nodes_completing);
		bitset_and(a->completing, a->nodes);
	} else if (j->state & JOB_CONFIGURING || j->reason == WAIT_PROLOG) {
		struct bitset *wait = nodes_named(c, m->nodes_prolog);

		a->prolog = bitset_new(a->node_count);
		for (uint32_t i = 0; i < a->node_count; i++)
			if (bitset_test(wait, a->share[i].node))
				bitset_set(a->prolog, i);
		bitset_free(wait);
	}
}

/* ---- steps ----------------------------------------------------------------------- */

static void step_nodes(const struct core *c, struct step *s, const struct step_layout *l,
		       struct arena *mem)
{
	char **names = NULL;
	uint32_t n = 0;

	if (!l->present || hostlist_expand(l->node_list, mem, &names, &n, NULL) ||
	    n != l->node_cnt)
		n = 0;
	for (uint32_t i = 0; i < n; i++)
		if (!node_find(c, names[i]))
			n = 0;
	s->node_count = n;
	s->node = mem_alloc(n * sizeof *s->node + 1);
	s->tasks = mem_zalloc(n * sizeof *s->tasks + 1);
	s->tids = mem_zalloc(n * sizeof *s->tids + 1);
	for (uint32_t i = 0; i < n; i++) {
		const struct u32_list *t = &l->tids[i];

		s->node[i] = node_find(c, names[i])->index;
		s->tasks[i] = (uint16_t)t->v_count;
		s->tids[i] = memcpy(mem_alloc(t->v_count * sizeof *t->v + 1), t->v,
				    t->v_count * sizeof *t->v);
	}
	s->node_list = mem_strdup(l->node_list);
	s->num_tasks = l->task_cnt;
	s->task_dist = l->task_dist;
}

void import_address(const char *host, struct wire_addr *out)
{
	(void)rpc_resolve(host, out->port, out);
}

static void step_texts(struct step *s, const struct step_record *r)
{
	const struct { char **to; const char *v; } all[] = {
		{ &s->name, r->name }, { &s->host, r->host }, { &s->network, r->network },
		{ &s->tres_per_step, r->tres_per_step }, { &s->tres_per_node, r->tres_per_node },
		{ &s->tres_per_socket, r->tres_per_socket }, { &s->tres_per_task, r->tres_per_task },
		{ &s->cpus_per_tres, r->cpus_per_tres }, { &s->mem_per_tres, r->mem_per_tres },
		{ &s->tres_bind, r->tres_bind }, { &s->tres_freq, r->tres_freq },
		{ &s->submit_line, r->submit_line }, { &s->container, r->container },
		{ &s->container_id, r->container_id }, { &s->cwd, r->cwd }, { &s->std_in, r->std_in },
		{ &s->std_out, r->std_out }, { &s->std_err, r->std_err },
		{ &s->tres_alloc, r->tres_fmt_alloc_str }, { &s->resv_ports, r->resv_ports },
	};

	for (size_t i = 0; i < sizeof all / sizeof *all; i++)
		*all[i].to = mem_strdup(all[i].v);
}

static void step_take(struct import *im, struct job *j, const struct step_record *r,
		      const struct held *h, struct arena *mem)
{
	const struct core *c = im->core;
	struct step *s = step_new();

	s->id = r->step_id;
	s->het_comp = r->step_het_comp;
	s->state = r->state;
	s->uid = j->uid;
	s->flags = r->flags;
	s->cpu_count = r->cpu_count;
	s->time_limit_min = r->time_limit;
	s->srun_pid = r->srun_pid;
	s->cpu_freq_min = r->cpu_freq_min;
	s->cpu_freq_max = r->cpu_freq_max;
	s->cpu_freq_gov = r->cpu_freq_gov;
	s->cpus_per_task = r->cpus_per_task;
	s->port = r->port;
	s->start_protocol = r->start_protocol_ver;
	s->pn_min_memory = r->pn_min_memory;
	s->start_time = r->start_time;
	s->pre_sus_sec = r->pre_sus_time;
	s->tot_sus_sec = r->tot_sus_time;
	s->exit_code = r->exit_code;
	s->external = (r->flags & SSF_EXT_LAUNCHER) != 0;
	s->overlap = s->external || r->flags & SSF_OVERLAP_FORCE;
	s->whole = (r->flags & SSF_WHOLE) != 0;
	s->recorded = true;
	if (s->time_limit_min && s->time_limit_min != INFINITE)
		s->kill_time = s->start_time + s->tot_sus_sec + (int64_t)s->time_limit_min * 60;
	step_texts(s, r);
	step_nodes(c, s, &r->layout, mem);
	for (uint32_t i = 0; i < s->node_count; i++) {
		uint32_t k = alloc_find(j->alloc, s->node[i]);

		import_step_gres(c, r, k < h->count ? h->place[k].at : UINT32_MAX, s, i);
	}
	if (r->memory_allocated_count >= s->node_count && s->node_count)
		s->mem_mb = memcpy(mem_alloc(s->node_count * sizeof *s->mem_mb),
				   r->memory_allocated, s->node_count * sizeof *s->mem_mb);
	s->cores = cores_here(h, r->core_bitmap_job);
	s->done = bitset_new(s->node_count);
	for (uint32_t i = 0; r->exit_code != NO_VAL && r->exit_node_bitmap && i < s->node_count; i++)
		if (i < r->exit_node_bitmap->bits && bitset_test(r->exit_node_bitmap, i))
			bitset_set(s->done, i);
	import_address(s->host, &s->peer);
	if (!s->peer.family)
		s->peer = j->peer;
	if (r->jobacct.present)
		step_usage_add(&s->usage, &r->jobacct);
	step_add(j, s);
	im->steps++;
}

static void steps_take(struct import *im, struct job *j, const struct job_record *m,
		       const struct held *h, struct arena *mem)
{
	for (uint32_t i = 0; i < m->steps_count && m->steps_count != NO_VAL; i++) {
		const struct step_record *r = &m->steps[i];

		if (r->step_id == STEP_BATCH)
			job_run(j)->own_steps |= OWN_BATCH;
		else if (r->step_id == STEP_EXTERN)
			job_run(j)->own_steps |= OWN_EXTERN;
		else if (job_is_running(j) || job_base(j) == JOB_SUSPENDED)
			step_take(im, j, r, h, mem);
	}
}

/* ---- arrays ------------------------------------------------------------------------ */

static int hex(char c)
{
	return c >= '0' && c <= '9' ? c - '0' : c >= 'A' && c <= 'F' ? c - 'A' + 10 :
	       c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

/* "0xFC", or "2-7" */
static bool tasks_parse(const char *text, struct bitset *set)
{
	size_t n;

	if (strncmp(text, "0x", 2))
		return bitset_from_ranges(set, text);
	text += 2;
	n = strlen(text);
	for (size_t i = 0; i < n; i++) {
		int v = hex(text[n - 1 - i]);

		for (uint32_t b = 0; b < 4; b++) {
			if (v < 0 || (v >> b & 1 && i * 4 + b >= set->bits))
				return false;
			if (v >> b & 1)
				bitset_set(set, (uint32_t)(i * 4 + b));
		}
	}
	return true;
}

/* The value of a variable that stock adds to the environment of the array's tasks. */
static uint32_t array_variable(const struct job_record *m, const char *name)
{
	size_t n = strlen(name);

	for (uint32_t i = 0; i < m->details.env_sup_count; i++) {
		const char *v = m->details.env_sup[i];

		if (v && strncmp(v, name, n) == 0 && v[n] == '=')
			return (uint32_t)strtoul(v + n + 1, NULL, 10);
	}
	return 0;
}

/* A list of tasks with the array's first, last and number of tasks: its jobs are told those. */
static void array_text(struct job *j, const struct job_record *m)
{
	uint32_t n = array_variable(m, "SLURM_ARRAY_TASK_COUNT"),
		 min = array_variable(m, "SLURM_ARRAY_TASK_MIN"),
		 max = array_variable(m, "SLURM_ARRAY_TASK_MAX"),
		 step = array_variable(m, "SLURM_ARRAY_TASK_STEP");
	char text[80];

	if (!n || !j->array_job_id)
		return;
	if (step && min + (uint64_t)step * (n - 1) == max)
		snprintf(text, sizeof text, "%u-%u:%u", min, max, step);
	else
		snprintf(text, sizeof text, "%u-%u,%u", min, min + n - 2, max);
	if (m->task_id_size != NO_VAL && m->max_run_tasks)      /* it still holds when each task has a record */
		snprintf(text + strlen(text), sizeof text - strlen(text), "%%%u", m->max_run_tasks);
	job_str_set(j, JS_ARRAY_INX, text);
}

static bool array_take(struct job *j, const struct job_record *m)
{
	struct bitset *tasks;
	bool good;

	array_text(j, m);
	if (m->task_id_size == NO_VAL || !m->task_id_size || j->array_task_id != NO_VAL)
		return true;
	tasks = bitset_new(m->task_id_size);
	good = m->task_id_str && tasks_parse(m->task_id_str, tasks);
	j->array = array_new(tasks);
	j->array->max_running = m->max_run_tasks;
	j->array->total += m->tot_run_tasks + m->tot_comp_tasks;
	return good;
}

/* Stock takes "afterany:12+5", where the minutes mean nothing; we do not. */
static void delays_drop(struct job *j, enum job_string which)
{
	const char *text = job_str(j, which);
	char *copy = mem_strdup(text ? text : ""), *to = copy;
	bool after = false;

	for (const char *p = copy; *p;) {
		if (p == copy || strchr(",?", p[-1]))
			after = strncasecmp(p, "after:", 6) == 0;
		if (*p == '+' && !after)
			p += 1 + strspn(p + 1, "0123456789");
		else
			*to++ = *p++;
	}
	*to = '\0';
	if (text)
		job_str_set(j, which, copy);
	free(copy);
}

/* ---- the whole job ------------------------------------------------------------------- */

static void qos_name(const struct core *c, struct job *j)
{
	const struct qos *q = j->qos_id ? qos_find(c, j->qos_id) : NULL;
	const char *asked = job_str(j, JS_QOS);
	bool several = asked && strchr(asked, ',');

	if (q && several)
		job_str_set(j, JS_QOS_LIST, asked);
	if (q && (several || !asked))
		job_str_set(j, JS_QOS, q->rec->name);
	if (!c->records)
		job_str_set(j, JS_QOS, NULL);
}

static bool is_held(const struct job *j)
{
	return job_is_running(j) || job_base(j) == JOB_SUSPENDED || job_is_completing(j);
}

/* What it holds, or why that is not possible. */
static bool holdings_take(struct import *im, struct job *j, const struct job_record *m,
			  struct err_text *why)
{
	struct arena mem = { 0 };
	struct held h = { 0 };
	bool good = m->resources.nhosts != NO_VAL;

	if (!good)
		err_set(why, E_FAIL, "the record does not say what it holds");
	good = good && held_find(im->core, &m->resources, &mem, &h, why);
	if (good) {
		alloc_take(im, j, m, &h, &mem);
		if (is_held(j))
			steps_take(im, j, m, &h, &mem);
	}
	arena_fini(&mem);
	return good;
}

/* Slurm also keeps what its own host has said of a user; we ask the host again instead. */
static void identity_take(const struct conf *conf, struct job *j, const struct job_record *m)
{
	bool of_client = conf_sub_set(conf, CONF_SUB(authinfo, use_client_ids)) ||
		conf_sub_set(conf, CONF_SUB(authaltparameters, use_jwt_client_ids)) ||
		conf_sub_set(conf, CONF_SUB(authaltparameters, use_jwt_client_ids_only));
	char *text = m->has_id && of_client ? identity_text(&m->id) : NULL;

	job_str_set(j, JS_IDENTITY, text);
	free(text);
}

static bool waiting_fits(struct import *im, const struct job *j, struct err_text *why)
{
	if (!j->part)
		err_set(why, E_FAIL, "its partition %s is not in slurm.conf",
			job_str(j, JS_PARTITION) ? job_str(j, JS_PARTITION) : "(none)");
	else if (!job_str(j, JS_IDENTITY) && !getpwuid(j->uid))
		err_set(why, E_FAIL, "its user %u is not known on this host", j->uid);
	else if (j->batch && !het_is_part(j))
		(void)script_is_there(im->dir, j->array_job_id ? j->array_job_id : j->id, why);
	return !why->text[0];
}

static const char *job_name_of(const struct job *j, char *text, size_t size)
{
	if (j->array_job_id && j->array_task_id != NO_VAL)
		snprintf(text, size, "%u (%u_%u)", j->id, j->array_job_id, j->array_task_id);
	else
		snprintf(text, size, "%u", j->id);
	return text;
}

static void job_count(struct import *im, const struct job *j)
{
	if (job_is_pending(j))
		im->waiting += job_tasks(j);
	else if (job_is_finished(j))
		im->ended++;
	else
		im->running++;
}

bool import_job(struct import *im, const struct job_record *m)
{
	struct core *c = im->core;
	struct job *j = job_new();
	struct err_text why = { "" };

	job_from_record(c, j, m, im->saved);
	/* Slurm notes that time for a suspension, too; here it means that the job's GraceTime runs */
	if (job_base(j) == JOB_SUSPENDED)
		job_run(j)->preempt_time = 0;
	/* Slurm 24.11 keeps the time of a change of size over a requeue; here it names the job's record in the accounts. */
	if (j->run->resize_time && (j->run->resize_time < j->submit_time || (job_is_pending(j) && !job_is_completing(j))))
		job_run(j)->resize_time = 0;
	identity_take(c->conf, j, m);
	if (!j->sluid)
		j->sluid = job_next_sluid(c);
	job_run(j)->launched = job_is_running(j) && !(j->state & JOB_CONFIGURING) &&
		!(j->reason == WAIT_PROLOG && c->conf->prologflags & PROLOG_FLAG_DEFER_BATCH);
	j->time_last_active = c->now;
	import_address(job_str(j, JS_RESP_HOST), &j->peer);
	delays_drop(j, JS_DEPENDENCY);
	delays_drop(j, JS_ORIG_DEPENDENCY);
	qos_name(c, j);
	(void)part_list_of(c, job_str(j, JS_PARTITION), &j->part, NULL);
	notes_read(c, j, m, im->release);
	if (m->resv_id && job_str(j, JS_RESERVATION) && !job_is_pending(j))
		resv_draw_in(c, j, m->resv_id);
	if (!j->id || j->id == NO_VAL || job_find(c, j->id) ||
	    (j->state & JOB_STATE_BASE) >= JOB_STATE_END || !array_take(j, m))
		err_set(&why, E_FAIL, "its record is damaged");
	else if (is_held(j))
		(void)holdings_take(im, j, m, &why);
	else if (job_is_pending(j))
		(void)waiting_fits(im, j, &why);
	else            /* what it had is only shown */
		(void)holdings_take(im, j, m, NULL);
	if (why.text[0]) {
		char name[64];

		import_refuse(im, "JobId=%s of uid %u (%s): %s", job_name_of(j, name, sizeof name),
			      j->uid, job_state_text(j->state), why.text);
		job_free(j);
		return false;
	}
	if (j->array_job_id && m->task_id_size != NO_VAL && m->max_exit_code)
		past_array_failed(c, j);
	import_under_way(c, j);
	job_count(im, j);
	job_add(c, j);
	return true;
}
