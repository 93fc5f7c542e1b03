/* SPDX-License-Identifier: Apache-2.0
 *
 * Changes to a job's gres and licenses.  They follow from the size that the job will have, and are
 * made after it. */
#include <stdlib.h>

#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/submit/update_i.h"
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

/* "gpu:2" is no TRES, "gres/gpu:2" is. */
static bool tres_is_named(const char *text)
{
	static const char *const known[] = { "gres", "cpu", "mem", "license", "node", "billing", "bb" };
	size_t n = text ? strcspn(text, "/:=") : 0;

	for (size_t i = 0; n && i < sizeof(known) / sizeof(*known); i++)
		if (strlen(known[i]) == n && strncmp(text, known[i], n) == 0)
			return true;
	return !n;
}

static void shape_take(struct job *j, const struct gres_shape *s)
{
	uint64_t of_tasks;

	if (j->max_nodes || s->min_nodes != j->min_nodes)
		j->max_nodes = value_or(s->max_nodes, 0);
	j->min_nodes = s->min_nodes;
	if (s->num_tasks != j->num_tasks) {     /* --ntasks-per-gpu */
		j->num_tasks = s->num_tasks;
		j->min_cpus = j->num_tasks > j->min_nodes ? j->num_tasks : j->min_nodes;
	}
	if (s->min_cpus)
		j->min_cpus = s->min_cpus;
	if (s->cpus_per_task != NO_VAL16)
		j->cpus_per_task = s->cpus_per_task;
	of_tasks = (uint64_t)j->num_tasks * value_or16(s->cpus_per_task, s->min_cpus != 0);
	if (j->min_cpus < of_tasks && of_tasks < NO_VAL && j->rare->overcommit != 1)
		j->min_cpus = (uint32_t)of_tasks;
}

enum err update_gres(struct core *c, struct job *j, const struct change *k)
{
	const struct job_desc_msg *d = k->d;
	uint32_t cpus = j->min_cpus, nodes = j->min_nodes;
	const struct gres_texts x = {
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
	enum err rc;

	if (!update_asks_gres(d))
		return E_OK;
	if (!job_is_pending(j))
		return E_JOB_NOT_PENDING;
	if (!tres_is_named(d->tres_per_job) || !tres_is_named(d->tres_per_node) ||
	    !tres_is_named(d->tres_per_socket) || !tres_is_named(d->tres_per_task))
		return E_INVALID_TRES;
	rc = gres_shape_settle(c, &x, &s, NULL);
	if (rc != E_OK)
		return rc;
	shape_take(j, &s);
	if (j->min_cpus != cpus)
		update_note_who(j, k, JOB_LIFT_CPUS);
	if (j->min_nodes != nodes)
		update_note_who(j, k, JOB_LIFT_NODE);
	for (size_t i = 0; i < sizeof(gres_strings) / sizeof(*gres_strings); i++)
		job_str_set(j, gres_strings[i], gres_text_of(j, d, gres_strings[i]));
	if (d->cpus_per_task != NO_VAL16)
		update_cpus_in_text(j);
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

	if (!d->tres_per_task && then->num_tasks == j->num_tasks)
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
		licenses_take(c, j);
}
