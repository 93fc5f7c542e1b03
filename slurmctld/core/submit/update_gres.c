/* SPDX-License-Identifier: Apache-2.0
 *
 * Changes to a job's gres and licenses.  They follow from the size that the job will have, and are
 * made after it. */
#include <stdlib.h>

#include "slurmctld/core/place/task_cpus.h"
#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/submit/update_i.h"
#include "wire/base/strbuf.h"
#include "wire/proto/job.h"

/* ---- gres -------------------------------------------------------------- */

static const enum job_string gres_strings[] = {
	JS_CPUS_PER_TRES, JS_MEM_PER_TRES, JS_TRES_PER_JOB, JS_TRES_PER_NODE, JS_TRES_PER_SOCKET, JS_TRES_PER_TASK,
};

/* What the job has said stands where the update is silent. */
static const char *gres_text_of(const struct job *j, const struct job_desc_msg *d, enum job_string s)
{
	const char *told = job_text_told(s, d);

	return told ? told : job_str(j, s);
}

bool update_asks_gres(const struct job_desc_msg *d)
{
	return d->cpus_per_tres || d->mem_per_tres || d->tres_per_job || d->tres_per_node ||
	       d->tres_per_socket || d->tres_per_task;
}

static bool has_tasks_per_gpu(const struct job *j)
{
	return j->rare->ntasks_per_tres && j->rare->ntasks_per_tres != NO_VAL16;
}

static void shape_take(struct job *j, const struct gres_shape *s)
{
	uint64_t of_tasks;

	if (j->max_nodes || s->min_nodes != j->min_nodes)
		j->max_nodes = value_or(s->max_nodes, 0);
	j->min_nodes = s->min_nodes;
	if (s->num_tasks != j->num_tasks) {     /* they follow the GPUs */
		j->num_tasks = s->num_tasks;
		if (!has_tasks_per_gpu(j))
			j->bitflags |= JOB_NTASKS_SET;
		j->min_cpus = j->num_tasks > j->min_nodes ? j->num_tasks : j->min_nodes;
	}
	if (s->ntasks_per_tres != j->rare->ntasks_per_tres)
		job_rare(j)->ntasks_per_tres = s->ntasks_per_tres;
	if (s->ntasks_per_node != j->rare->ntasks_per_node)
		job_rare(j)->ntasks_per_node = s->ntasks_per_node;
	if (s->min_cpus)
		j->min_cpus = s->min_cpus;
	if (s->cpus_per_task != NO_VAL16)
		j->cpus_per_task = s->cpus_per_task;
	of_tasks = (uint64_t)j->num_tasks * value_or16(s->cpus_per_task, s->min_cpus != 0);
	if (j->min_cpus < of_tasks && of_tasks < NO_VAL && j->rare->overcommit != 1)
		j->min_cpus = (uint32_t)of_tasks;
}

/* An update of gres counts anew the CPUs of a job that has named those of a task: an earlier CPUsPerTask may have left it too many. */
static void cpus_follow_tasks(const struct job *j, struct gres_shape *s)
{
	uint64_t cpus = (uint64_t)s->num_tasks * value_or16(s->cpus_per_task, 1);
	bool named = j->cpus_per_task > 1 || j->bitflags & JOB_CPUS_SET;

	if (named && !s->min_cpus && s->num_tasks >= s->min_nodes && j->rare->overcommit != 1 && cpus < NO_VAL)
		s->min_cpus = (uint32_t)cpus;
}

/* Units of each type that a text names; heap. */
static uint64_t *units_of(const struct core *c, const char *text)
{
	uint64_t *units = mem_zalloc((c->gres_type_count + 1) * sizeof(*units));

	if (text && *text)
		(void)gres_parse(c, text, units, NULL);
	return units;
}

/* The tasks among which the units of the whole job are shared out; 0: no gres is asked for in both ways. */
static uint32_t tasks_for_units(const struct core *c, const struct gres_texts *x)
{
	uint64_t *job = units_of(c, x->per_job), *task = units_of(c, x->per_task), tasks = 0;

	for (uint32_t t = 0; t < c->gres_type_count && !tasks; t++)
		tasks = task[t] ? job[t] / task[t] : 0;
	free(job);
	free(task);
	return tasks < NO_VAL ? (uint32_t)tasks : 0;
}

/* --gpus beside --gpus-per-task is the sum of the tasks' GPUs.  Returns that text on the heap; NULL: x has it already. */
static char *units_of_all_tasks(const struct core *c, const struct gres_texts *x, uint32_t tasks)
{
	uint64_t *job = units_of(c, x->per_job), *task = units_of(c, x->per_task);
	struct strbuf text = { 0 };
	bool other = false;

	for (uint32_t t = 0; tasks && t < c->gres_type_count; t++) {
		uint64_t sum = task[t] ? task[t] * tasks : job[t];

		if (!job[t])
			continue;
		other |= sum != job[t];
		strbuf_printf(&text, "%sgres/%s:%llu", text.len ? "," : "", c->gres_type[t], (unsigned long long)sum);
	}
	free(job);
	free(task);
	if (!other)
		strbuf_fini(&text);
	return other ? text.s : NULL;
}

/* The tasks follow the units of the whole job where the update names these alone, or the job has never named its tasks. */
static enum err tasks_follow_units(const struct core *c, const struct job *j, const struct job_desc_msg *d,
				   const struct gres_texts *x, struct gres_shape *s)
{
	bool follow = d->num_tasks == NO_VAL && (d->tres_per_task ? !(j->bitflags & JOB_NTASKS_SET) : d->tres_per_job != NULL);
	uint32_t tasks = follow ? tasks_for_units(c, x) : 0;

	if (!tasks || tasks == s->num_tasks)
		return E_OK;
	if (s->ntasks_per_node && s->ntasks_per_node != NO_VAL16 && tasks > (uint64_t)s->ntasks_per_node * s->max_nodes)
		return E_INVALID_GRES;
	s->num_tasks = tasks;
	return E_OK;
}

bool update_tasks_follow_nodes(const struct job *j)
{
	return !(j->bitflags & JOB_NTASKS_SET) && !has_tasks_per_gpu(j);
}

/* --ntasks-per-gpu gives way to an update that names the GPUs of each task, or other tasks for GPUs that are named. */
static bool tasks_per_gpu_end(const struct job *j, const struct change *k, const struct gres_texts *x)
{
	return job_text_names_gpu(k->d->tres_per_task) ||
	       (k->d->num_tasks != NO_VAL && j->num_tasks != k->tasks_before &&
		(job_text_names_gpu(x->per_job) || job_text_names_gpu(x->per_node) || job_text_names_gpu(x->per_socket)));
}

/* Does the update name gres, or a size that the job's gres depend on?  j has its new size. */
static bool touches_gres(const struct job *j, const struct change *k)
{
	bool has = has_tasks_per_gpu(j);

	if (update_asks_gres(k->d))
		return true;
	if (!job_is_pending(j))
		return false;
	if (has && k->d->min_nodes != NO_VAL)
		return true;
	for (size_t i = 0; i < sizeof(gres_strings) / sizeof(*gres_strings); i++)
		has |= job_str(j, gres_strings[i]) && strstr(job_str(j, gres_strings[i]), "gres");
	return has && j->num_tasks != k->tasks_before;
}

enum err update_gres(struct core *c, struct job *j, const struct change *k)
{
	const struct job_desc_msg *d = k->d;
	uint32_t cpus = j->min_cpus, nodes = j->min_nodes;
	struct gres_texts x = {
		.cpus_per = gres_text_of(j, d, JS_CPUS_PER_TRES), .mem_per = gres_text_of(j, d, JS_MEM_PER_TRES),
		.per_job = gres_text_of(j, d, JS_TRES_PER_JOB), .per_node = gres_text_of(j, d, JS_TRES_PER_NODE),
		.per_socket = gres_text_of(j, d, JS_TRES_PER_SOCKET), .per_task = gres_text_of(j, d, JS_TRES_PER_TASK),
	};
	struct gres_shape s = {
		.min_nodes = j->min_nodes, .max_nodes = update_most_nodes(j), .num_tasks = j->num_tasks,
		.min_cpus = d->min_cpus == NO_VAL ? 0 : j->min_cpus,    /* fewer GPUs bring fewer CPUs */
		.ntasks_per_node = j->rare->ntasks_per_node,
		.ntasks_per_socket = j->rare->ntasks_per_socket == INFINITE16 ? NO_VAL16 : j->rare->ntasks_per_socket,
		.ntasks_per_tres = j->rare->ntasks_per_tres, .sockets_per_node = j->rare->sockets_per_node,
		.cpus_per_task = j->cpus_per_task > 1 ? j->cpus_per_task : NO_VAL16,
	};
	char *sum;
	enum err rc;

	if (!touches_gres(j, k))
		return E_OK;
	if (!job_is_pending(j))
		return E_JOB_NOT_PENDING;
	if (!tres_is_named(d->tres_per_job) || !tres_is_named(d->tres_per_node) ||
	    !tres_is_named(d->tres_per_socket) || !tres_is_named(d->tres_per_task))
		return E_INVALID_TRES;
	if (tasks_per_gpu_end(j, k, &x))
		s.ntasks_per_tres = NO_VAL16;
	rc = tasks_follow_units(c, j, d, &x, &s);
	if (rc == E_OK)
		rc = gres_shape_settle(c, &x, &s, NULL);
	sum = rc == E_OK ? units_of_all_tasks(c, &x, s.num_tasks) : NULL;
	if (sum) {
		x.per_job = sum;
		rc = gres_shape_settle(c, &x, &s, NULL);
	}
	if (rc != E_OK) {
		free(sum);
		return rc;
	}
	if (update_asks_gres(d))
		cpus_follow_tasks(j, &s);
	shape_take(j, &s);
	if (j->min_cpus != cpus)
		update_note_who(j, k, JOB_LIFT_CPUS);
	if (j->min_nodes != nodes)
		update_note_who(j, k, JOB_LIFT_NODE);
	for (size_t i = 0; i < sizeof(gres_strings) / sizeof(*gres_strings); i++)
		job_str_set(j, gres_strings[i], gres_text_of(j, d, gres_strings[i]));
	if (sum)
		job_str_set(j, JS_TRES_PER_JOB, sum);
	free(sum);
	if (d->cpus_per_task != NO_VAL16 || (d->tres_per_task && j->bitflags & JOB_CPUS_SET))   /* srun ends if the two differ */
		task_cpus_tell(j, j->cpus_per_task);
	return E_OK;
}

/* ---- licenses ---------------------------------------------------------- */

/* The job's list without those of its tasks, which stand at its end; heap. */
static char *licenses_of_job(const struct job *j)
{
	char *of_tasks = licenses_total(NULL, job_str(j, JS_TRES_PER_TASK), j->num_tasks);
	char *all = mem_strdup(job_str(j, JS_LICENSES));
	size_t end = all ? strlen(all) : 0, len = of_tasks ? strlen(of_tasks) : 0;

	if (len && len <= end && streq(all + end - len, of_tasks) && (len == end || all[end - len - 1] == ','))
		all[len == end ? 0 : end - len - 1] = '\0';
	free(of_tasks);
	return all;
}

char *update_licenses_wanted(const struct core *c, const struct job *j, const struct job *then, const struct job_desc_msg *d)
{
	char *own, *all, *full;

	if (!d->tres_per_task && (then->num_tasks == j->num_tasks || !job_str(j, JS_TRES_PER_TASK)))
		return licenses_in_full(c, d->licenses);
	own = licenses_of_job(j);
	all = licenses_total(d->licenses ? d->licenses : own, job_str(then, JS_TRES_PER_TASK), then->num_tasks);
	full = licenses_in_full(c, all ? all : "");
	free(all);
	free(own);
	return full;
}

static bool licenses_stay(const struct job *j, const char *text)
{
	return !text || streq(*text ? text : NULL, job_str(j, JS_LICENSES));
}

enum err update_licenses_allowed(const struct core *c, const struct job *j, const struct change *k)
{
	if (licenses_stay(j, k->licenses))
		return E_OK;
	if (*k->licenses && !licenses_valid(c, k->licenses, 0))
		return E_INVALID_LICENSES;
	/* Of what a running job has its user may only give all back. */
	if (job_is_running(j) && !k->admin && *k->licenses)
		return E_ACCESS_DENIED;
	return job_is_running(j) || job_is_pending(j) ? E_OK : E_JOB_NOT_PENDING_NOR_RUNNING;
}

void update_licenses(struct core *c, struct job *j, const char *text)
{
	if (licenses_stay(j, text))
		return;
	job_str_set(j, JS_LICENSES, text);
	if (job_is_running(j))
		licenses_take(c, j, resv_of_job(c, j));
}
