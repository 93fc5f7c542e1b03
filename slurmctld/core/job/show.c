/* SPDX-License-Identifier: Apache-2.0
 *
 * Jobs and steps as clients and step managers are shown them: pure functions
 * of the state, used by the controller's answers and by a step manager. */
#include <stdlib.h>

#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/job/show.h"
#include "wire/proto/base.h"
#include "wire/proto/step.h"

static const char *names_moved(char *heap, struct arena *mem)
{
	const char *text = heap && *heap ? arena_strdup(mem, heap) : NULL;

	free(heap);
	return text;
}

const char *show_nodes(const struct core *c, const struct bitset *nodes, struct arena *mem)
{
	return nodes ? names_moved(node_set_text(c, nodes, true), mem) : NULL;
}

const char *show_nodes_in_order(const struct core *c, const struct bitset *nodes, struct arena *mem)
{
	return nodes ? names_moved(node_set_text(c, nodes, false), mem) : NULL;
}

static const char *index_text(const struct core *c, const struct step *s, struct arena *mem,
			      struct bitset **bits)
{
	struct bitset *b = arena_zalloc(mem, bitset_sizeof(c->node_count));

	bitset_init(b, c->node_count);
	for (uint32_t i = 0; i < s->node_count; i++)
		bitset_set(b, s->node[i]);
	*bits = b;
	return s->node_list ? s->node_list : show_nodes(c, b, mem);
}

/* Where a srun waits for room: nothing but where and for whom. */
static void show_waiting(const struct job *j, struct job_step_info_members *m)
{
	m->start_time = m->run_time = 0;
	m->name = m->step_id.step_id == STEP_PENDING ? NULL : m->name;
	m->nodes = job_str(j, JS_NODES);
	m->node_inx = j->alloc ? j->alloc->nodes : NULL;
	m->task_dist = DIST_UNKNOWN;
	m->cpu_freq_min = m->cpu_freq_max = m->cpu_freq_gov = 0;
}

static int word_cmp(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

const char *tres_by_name(const char *tres, struct arena *mem)
{
	char *rest, *text, **word, *at;
	size_t n = 0;

	if (!tres || !strchr(tres, '/'))
		return tres;
	rest = arena_strdup(mem, tres);
	word = arena_alloc(mem, strlen(tres) * sizeof(*word));
	word[n++] = rest;
	while ((rest = strchr(rest, ','))) {
		*rest++ = '\0';
		word[n++] = rest;
	}
	qsort(word, n, sizeof(*word), word_cmp);
	at = text = arena_strdup(mem, tres);
	for (size_t i = 0; i < n; i++)
		at = stpcpy(stpcpy(at, i ? "," : ""), word[i]);
	return text;
}

void show_step(const struct core *c, const struct job *j, const struct step *s,
	       struct job_step_info_members *m, struct arena *mem)
{
	m->array_job_id = j->array_job_id;
	m->array_task_id = j->array_task_id;
	m->step_id.sluid = j->sluid;
	m->step_id.job_id = j->id;
	m->step_id.step_id = s->id;
	m->step_id.step_het_comp = s->het_comp;
	m->user_id = s->uid;
	m->num_cpus = s->cpu_count;
	m->cpu_freq_min = s->cpu_freq_min;
	m->cpu_freq_max = s->cpu_freq_max;
	m->cpu_freq_gov = s->cpu_freq_gov;
	m->num_tasks = s->num_tasks;
	m->task_dist = s->task_dist;
	m->time_limit = s->time_limit_min;
	m->state = s->state;
	m->srun_pid = s->srun_pid;
	m->start_time = s->start_time;
	m->run_time = step_ran(c, j, s);
	m->cluster = c->conf->clustername;
	m->container = s->container;
	m->container_id = s->container_id;
	m->partition = j->part ? j->part->name : job_str(j, JS_PARTITION);
	m->srun_host = s->host;
	m->nodes = index_text(c, s, mem, &m->node_inx);
	m->name = s->name;
	if (s->state == JOB_PENDING)
		show_waiting(j, m);
	m->network = s->network;
	m->resv_ports = s->resv_ports;
	if (s->id != STEP_INTERACTIVE && !s->external)  /* salloc's shell and a launcher have TRES in the accounts alone */
		m->tres_alloc_str = m->tres_fmt_alloc_str = tres_by_name(s->tres_alloc, mem);
	m->start_protocol_ver = s->start_protocol;
	m->cpus_per_tres = s->cpus_per_tres;
	m->mem_per_tres = s->mem_per_tres;
	m->job_name = job_str(j, JS_NAME);
	m->cwd = s->cwd;
	m->std_err = s->std_err;
	m->std_in = s->std_in;
	m->std_out = s->std_out;
	m->submit_line = s->submit_line;
	m->tres_bind = s->tres_bind;
	m->tres_freq = s->tres_freq;
	m->tres_per_step = s->tres_per_step;
	m->tres_per_node = s->tres_per_node;
	m->tres_per_socket = s->tres_per_socket;
	m->tres_per_task = s->tres_per_task;
}

bool shows_own_step(const struct core *c, const struct job *j, uint32_t id)
{
	if (!j->alloc || job_is_completing(j) || !(job_is_running(j) || job_base(j) == JOB_SUSPENDED))
		return false;
	if (id == STEP_BATCH)
		return j->batch && !het_is_part(j);
	return id == STEP_EXTERN && c->conf->prologflags & PROLOG_FLAG_CONTAIN;
}

struct step *show_own_step(const struct core *c, const struct job *j, uint32_t id, struct arena *mem)
{
	uint32_t nodes = id == STEP_BATCH ? 1 : j->alloc->node_count;
	struct step *s = arena_alloc(mem, sizeof *s);

	*s = (struct step){
		.id = id, .het_comp = NO_VAL, .state = JOB_RUNNING, .uid = j->uid,
		.num_tasks = nodes, .time_limit_min = INFINITE, .start_time = j->start_time,
		.start_protocol = j->start_protocol, .node_count = nodes, .node = arena_alloc(mem, nodes * sizeof *s->node),
		.pre_sus_sec = j->run->pre_sus_sec, .name = arena_strdup(mem, id == STEP_BATCH ? "batch" : "extern"),
	};
	for (uint32_t i = 0; i < nodes; i++)
		s->node[i] = id == STEP_BATCH ? job_batch_node(c, j) : j->alloc->share[i].node;
	return s;
}

/* How it holds its nodes: with others, with jobs of its kind, alone. */
static uint32_t node_use(const struct job *j)
{
	enum { USE_AVAILABLE, USE_ONE_ROW, USE_RESERVED = 64000 };
	uint16_t most = j->part ? j->part->max_share : 1;

	if (!most)
		return USE_RESERVED;
	if (most & SHARED_FORCE || (most > 1 && j->shared == JOB_SHARED_OK))
		return USE_AVAILABLE;
	return USE_ONE_ROW;
}

/* CPUs of the cores that steps have for themselves. */
static uint16_t cpus_in_steps(const struct job_alloc *a, const struct job_share *s,
			      const struct node *n, uint16_t held)
{
	uint32_t cores = 0, cpus;

	for (uint32_t k = 0; a->cores_step && k < s->cores; k++)
		cores += bitset_test(a->cores_step, s->core_off + k);
	cpus = cores * (n->cores && n->cpus > n->cores ? n->cpus / n->cores : 1);
	return (uint16_t)(cpus < held ? cpus : held);
}

/* What the request comes to on these nodes, before it is rounded up to cores or nodes. */
static uint32_t cpus_needed(const struct core *c, const struct job *j, const struct job_alloc *a)
{
	uint32_t tasks = j->rare->ntasks_per_node == NO_VAL16 ? 0 : j->rare->ntasks_per_node;
	uint32_t each = j->pn_min_cpus == NO_VAL16 || !j->pn_min_cpus ? 1 : j->pn_min_cpus;
	uint64_t cpus = (uint64_t)a->node_count * (tasks > each ? tasks : each);
	char buf[40];

	if (!a->whole_node && job_per_gpu(c, j, false, buf))
		return a->total_cpus;
	if (cpus < j->min_cpus)
		cpus = j->min_cpus;
	return cpus < a->total_cpus ? (uint32_t)cpus : a->total_cpus;
}

void show_resources(const struct core *c, const struct job *j, struct job_resources *r,
		    struct arena *mem)
{
	const struct job_alloc *a = job_last_alloc(j);
	uint32_t n = a->node_count, k = 0;

	r->nhosts = n;
	r->ncpus = cpus_needed(c, j, a);
	r->nodes = names_moved(node_shares_text(c, a->share, n, false), mem);
	r->whole_node = a->whole_node;
	r->node_req = node_use(j);
	r->threads_per_core = j->rare->threads_per_core;
	r->cr_type = part_cr_type(c, j->part);
	r->cpus = arena_zalloc(mem, n * sizeof *r->cpus + 1);
	r->cpus_used = arena_zalloc(mem, n * sizeof *r->cpus_used + 1);
	r->memory_allocated = arena_zalloc(mem, n * sizeof *r->memory_allocated + 1);
	r->memory_used = arena_zalloc(mem, n * sizeof *r->memory_used + 1);
	r->sockets_per_node = arena_zalloc(mem, n * sizeof *r->sockets_per_node + 1);
	r->cores_per_socket = arena_zalloc(mem, n * sizeof *r->cores_per_socket + 1);
	r->sock_core_rep_count = arena_zalloc(mem, n * sizeof *r->sock_core_rep_count + 1);
	r->cpu_array_value = arena_zalloc(mem, n * sizeof *r->cpu_array_value + 1);
	r->cpu_array_reps = arena_zalloc(mem, n * sizeof *r->cpu_array_reps + 1);
	r->cpus_count = r->cpus_used_count = n;
	r->memory_allocated_count = r->memory_used_count = n;
	for (uint32_t i = 0; i < n; i++) {
		const struct job_share *s = &a->share[i];
		const struct node *nd = c->node[s->node];

		r->cpus[i] = share_cpus_held(c, j, s);
		r->cpus_used[i] = cpus_in_steps(a, s, nd, r->cpus[i]);
		r->memory_allocated[i] = s->mem_mb;
		r->memory_used[i] = s->step_mem_mb;
		if (k && r->sockets_per_node[k - 1] == nd->sockets &&
		    r->cores_per_socket[k - 1] == nd->cores_per_socket) {
			r->sock_core_rep_count[k - 1]++;
		} else {
			r->sockets_per_node[k] = nd->sockets;
			r->cores_per_socket[k] = nd->cores_per_socket;
			r->sock_core_rep_count[k++] = 1;
		}
	}
	r->sockets_per_node_count = r->cores_per_socket_count = k;
	r->sock_core_rep_count_count = k;
	k = 0;
	for (uint32_t i = 0; i < n; i++) {
		if (k && r->cpu_array_value[k - 1] == a->share[i].cpus) {
			r->cpu_array_reps[k - 1]++;
		} else {
			r->cpu_array_value[k] = a->share[i].cpus;
			r->cpu_array_reps[k++] = 1;
		}
	}
	r->cpu_array_value_count = r->cpu_array_reps_count = k;
	r->core_bitmap = a->cores;
	r->core_bitmap_used = a->cores_step;
	r->node_bitmap = a->nodes;
}
