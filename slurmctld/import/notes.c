/* SPDX-License-Identifier: Apache-2.0
 *
 * See notes.h. */
#include "slurmctld/import/notes.h"

#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/tres.h"
#include "wire/base/words.h"
#include "wire/proto/cred.h"
#include "wire/proto/stepmgr.h"

#define WHOLE_IS_A_NUMBER UNTIL(24_05)
#define WHOLE_MCS_NUMBER 3
#define NAMES_OUTPUT SINCE(25_11)       /* before, the node chose the usual file */
#define KEEPS_RAISED SINCE(26_05)       /* earlier records have only what was asked for */
#define STATE_UNTOLD BIT(9)             /* in job_state, before 24.11 */
#define MOST_NODES_BY_TASKS BIT64(47)   /* in bit_flags: the job has named no max_nodes */
#define SEGMENT_SIZE_ASKED BIT64(55)    /* in bit_flags, from 26.11 on */

enum { SET_BY_LIMITS = 1, SET_BY_ADMIN = 0xffff };      /* in limit_set */

static const uint64_t lift_of[TRES_FIXED] = { [TRES_CPU] = JOB_LIFT_CPUS, [TRES_MEM] = JOB_LIFT_MEM, [TRES_NODE] = JOB_LIFT_NODE };

static bool has_started(const struct job *j)
{
	return !job_is_pending(j) && job_str(j, JS_NODES);
}

/* ---- in ------------------------------------------------------------------ */

uint8_t notes_whole_read(uint8_t whole, enum wire_version release)
{
	return wire_version_in(release, WHOLE_IS_A_NUMBER) && whole == WHOLE_MCS_NUMBER ? WHOLE_MCS : whole;
}

static void limits_read(struct job *j, const struct acct_limits_set *l)
{
	j->bitflags |= l->time == SET_BY_ADMIN ? JOB_LIFT_TIME : l->time == SET_BY_LIMITS ? JOB_TIME_USUAL : 0;
	for (uint32_t t = 0; t < l->tres_count && t < TRES_FIXED; t++)
		if (l->tres[t] == SET_BY_ADMIN)
			j->bitflags |= lift_of[t];
	if (j->qos_id && !l->qos)
		j->bitflags |= JOB_QOS_GRANTED;
}

/* What the job had asked for before MaxMemPerCPU raised its CPUs. */
static void raised_read(struct job *j, const struct job_details_record *d)
{
	uint16_t task_cpus = d->orig_cpus_per_task && d->orig_cpus_per_task != NO_VAL16 ? d->orig_cpus_per_task : 1;

	if (task_cpus >= j->cpus_per_task && d->orig_pn_min_cpus >= d->pn_min_cpus)
		return;
	job_rare(j)->asked_cpus = d->orig_min_cpus;
	job_rare(j)->asked_task_cpus = task_cpus;
	job_rare(j)->asked_node_cpus = (uint16_t)d->orig_pn_min_cpus;
	job_rare(j)->asked_mem = d->orig_pn_min_memory;
}

/* The job's texts may have DefCpuPerGPU and DefMemPerGPU, its requests only what the user said.  Before 24.11
 * --ntasks-per-gpu is nowhere else. */
static void per_gpu_read(struct job *j, const struct job_record *m)
{
	uint64_t usual = (m->cpus_per_tres ? JOB_GPU_CPUS_USUAL : 0) | (m->mem_per_tres ? JOB_GPU_MEM_USUAL : 0);

	for (uint32_t i = 0; i < m->gres_req_count; i++) {
		const struct gres_job_rec *g = &m->gres_req[i];

		usual &= ~((g->cpus_per_gres ? JOB_GPU_CPUS_USUAL : 0) | (g->mem_per_gres ? JOB_GPU_MEM_USUAL : 0));
		if (g->ntasks_per_gres && j->rare->ntasks_per_tres == NO_VAL16)
			job_rare(j)->ntasks_per_tres = g->ntasks_per_gres;
	}
	j->bitflags |= usual;
	if (job_is_pending(j))
		job_per_gpu_forget(j);
}

/* From 26.11 on a size that the job has not asked for is its DefSegmentSize. */
static void segment_read(struct job *j, const struct job_record *m)
{
	if (m->bit_flags & SEGMENT_SIZE_ASKED) {
		j->bitflags |= j->rare->segment_size ? 0 : JOB_SEGMENT_NONE;
		return;
	}
	j->bitflags |= j->rare->segment_size ? JOB_SEGMENT_USUAL : 0;
	if (job_is_pending(j))
		job_segment_forget(j);
}

static void start_read(const struct core *c, struct job *j, const struct job_record *m)
{
	if (m->details.features_use == FEATURES_PREFERRED && job_str(j, JS_PREFER))
		j->bitflags |= JOB_PREFER_MET;
	if (job_base(j) == JOB_SUSPENDED && !j->priority)
		j->bitflags |= JOB_STOPPED_FOR_GOOD;
	if (!j->part)
		return;
	job_part_take(j);
	job_per_gpu_keep(c, j);
	if (j->shared == JOB_SHARED_OK && j->part->max_share & SHARED_FORCE)    /* the partition's word */
		j->shared = NO_VAL16;
}

void notes_read(const struct core *c, struct job *j, const struct job_record *m, enum wire_version release)
{
	if (j->bitflags & MOST_NODES_BY_TASKS)
		j->max_nodes = 0;
	j->bitflags &= ~MOST_NODES_BY_TASKS;
	if (wire_version_in(release, UNTIL(25_05)))     /* up to 23.02 that bit says that the job has changed its size */
		j->bitflags &= ~EXTERNAL_JOB;
	if (wire_version_in(release, UNTIL(24_11)))
		job_rare(j)->oom_kill_step = NO_VAL16;
	/* Before 24.11 the accounts hear of jobs every few seconds. */
	j->updated = !j->run->db_index || j->state & STATE_UNTOLD;
	j->state &= ~(uint32_t)(STATE_UNTOLD | JOB_SIGNALING);
	per_gpu_read(j, m);
	if (wire_version_in(release, SINCE(26_11)))
		segment_read(j, m);
	limits_read(j, &m->limit_set);
	if (wire_version_in(release, KEEPS_RAISED))
		raised_read(j, &m->details);
	if (notes_whole_read(m->details.whole_node, release) == WHOLE_MCS)
		j->shared = JOB_SHARED_MCS;
	if (remote_cluster(c, m->origin_cluster))
		j->bitflags |= JOB_REMOTE;
	if (has_started(j))
		start_read(c, j, m);
	else if (!job_is_completing(j))         /* they were guesses */
		job_run(j)->total_cpus = job_run(j)->total_nodes = 0;
}

/* ---- out ----------------------------------------------------------------- */

static void limits_write(const struct job *j, struct acct_limits_set *l, struct arena *mem)
{
	l->time = j->bitflags & JOB_LIFT_TIME ? SET_BY_ADMIN : j->bitflags & JOB_TIME_USUAL ? SET_BY_LIMITS : 0;
	l->qos = j->qos_id && !(j->bitflags & JOB_QOS_GRANTED) ? SET_BY_ADMIN : 0;
	l->tres = arena_alloc(mem, TRES_FIXED * sizeof *l->tres);
	for (l->tres_count = 0; l->tres_count < TRES_FIXED; l->tres_count++)
		l->tres[l->tres_count] = j->bitflags & lift_of[l->tres_count] ? SET_BY_ADMIN : 0;
}

/* A job's partitions, with the one in which it runs first. */
static const char *partitions_text(const char *own, const char *all, struct arena *mem)
{
	const char *text = own;

	for (const char *p = all; p && *p; p += strcspn(p, ","), p += *p == ',')
		if (!words_have_by(own, p, strcspn(p, ","), strncmp))
			text = arena_printf(mem, "%s,%.*s", text, (int)strcspn(p, ","), p);
	return text;
}

void notes_write(const struct core *c, const struct job *j, struct job_record *m, enum wire_version release, struct arena *mem)
{
	struct job_details_record *d = &m->details;

	limits_write(j, &m->limit_set, mem);
	if (wire_version_in(release, NAMES_OUTPUT))
		d->std_out = job_std_out(j);
	if (j->rare->asked_cpus) {
		d->orig_min_cpus = j->rare->asked_cpus;
		d->orig_cpus_per_task = j->rare->asked_task_cpus;
		d->orig_pn_min_cpus = j->rare->asked_node_cpus;
		d->orig_pn_min_memory = j->rare->asked_mem;
	}
	if (!(j->bitflags & JOB_CPUS_SET) && d->orig_cpus_per_task <= 1) {     /* or DefCpuPerGPU would not count */
		d->orig_cpus_per_task = NO_VAL16;
		if (!wire_version_in(release, KEEPS_RAISED) && d->cpus_per_task <= 1)
			d->cpus_per_task = NO_VAL16;
	}
	if (wire_version_in(release, WHOLE_IS_A_NUMBER) && d->whole_node > WHOLE_USER)
		d->whole_node = d->whole_node == WHOLE_MCS ? WHOLE_MCS_NUMBER : WHOLE_REQUIRED;
	if (wire_version_in(release, SINCE(26_11)) && (j->rare->segment_size || j->bitflags & JOB_SEGMENT_NONE) &&
	    !(j->bitflags & JOB_SEGMENT_USUAL))
		m->bit_flags |= SEGMENT_SIZE_ASKED;
	if (!has_started(j))
		return;
	if (wire_version_in(release, KEEPS_RAISED))
		d->cpus_per_task = job_cpus_per_task(c, j);     /* with those that came with its GPUs */
	d->prolog_running = job_is_running(j) && j->run->prolog_ctld;   /* stock then runs PrologSlurmctld again */
	if (j->run->preempt_time && !job_is_finished(j) && wire_version_in(release, SINCE(24_05)))
		m->bit_flags |= GRACE_PREEMPT;  /* or a script that ends in its GraceTime would count as completed */
	if (j->bitflags & JOB_PREFER_MET)
		d->features_use = FEATURES_PREFERRED;
	if (j->alloc && j->alloc->shares)
		d->share_res = 1;
	if (m->partition)
		m->partition = partitions_text(m->partition, job_str(j, JS_PARTITIONS), mem);
}
