/* SPDX-License-Identifier: Apache-2.0
 *
 * See stock_job.h.  What is a plain copy stands in stock_job.def and job_texts.def. */
#include "slurmctld/core/state/stock_job.h"

#include <stdlib.h>

#include "conf/names.h"
#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/records.h"
#include "wire/base/strbuf.h"
#include "wire/imex.h"
#include "wire/proto/stepmgr.h"

#define WARN_SENT 0x8000u               /* in warn_flags */
/* What stock notes among a job's flags for itself */
#define OWN_NOTES (HAS_STATE_DIR | BACKFILL_TEST | BF_WHOLE_NODE_TEST | JOB_KILL_HURRY | \
		   TRES_STR_CALC | JOB_WAS_RUNNING | BACKFILL_SCHED | GRACE_PREEMPT)

/* ---- sharing: one number of a request, two of the record ---------------- */

static uint16_t shared_from(const struct job_details_record *d)
{
	if (d->whole_node)      /* beside another WHOLE_REQUIRED is the partition's */
		return d->whole_node & WHOLE_USER ? JOB_SHARED_USER : d->whole_node & WHOLE_MCS ? JOB_SHARED_MCS :
			d->whole_node & WHOLE_TOPO ? JOB_SHARED_TOPO : JOB_SHARED_NONE;
	return d->share_res == 1 ? JOB_SHARED_OK : NO_VAL16;
}

static void shared_to(const struct job *j, struct job_details_record *d)
{
	d->share_res = NO_VAL8;
	switch (j->shared) {
	case JOB_SHARED_NONE:
		d->share_res = 0;
		d->whole_node = WHOLE_REQUIRED;
		break;
	case JOB_SHARED_OK:
		d->share_res = 1;
		break;
	case JOB_SHARED_USER:
	case JOB_SHARED_MCS:
	case JOB_SHARED_TOPO:
		d->whole_node = j->shared == JOB_SHARED_USER ? WHOLE_USER : j->shared == JOB_SHARED_MCS ? WHOLE_MCS : WHOLE_TOPO;
	}
}

/* ---- lists --------------------------------------------------------------- */

static void list_set(struct job *j, enum job_string which, const char *const *v, uint32_t n)
{
	struct strbuf b = { 0 };

	for (uint32_t i = 0; i < n; i++)
		strbuf_printf(&b, "%s%c", v[i] ? v[i] : "", 0x1f);
	job_str_set(j, which, b.s);
	strbuf_fini(&b);
}

static void size_set(struct job *j, const struct bitset *sizes)
{
	char *text = sizes ? bitset_to_ranges(sizes) : NULL;

	job_str_set(j, JS_JOB_SIZE, text && *text ? text : NULL);
	free(text);
}

static struct bitset *size_get(const struct job *j, struct arena *mem)
{
	const char *text = job_str(j, JS_JOB_SIZE);
	struct bitset *set;

	if (!text || !*text || !j->max_nodes || j->max_nodes > UINT16_MAX)
		return NULL;
	set = arena_zalloc(mem, bitset_sizeof(j->max_nodes + 1));
	bitset_init(set, j->max_nodes + 1);
	return bitset_from_ranges(set, text) ? set : NULL;
}

/* ---- in ------------------------------------------------------------------ */

static void texts_from(struct job *j, const struct job_record *m)
{
	const struct job_details_record *d = &m->details;

	for (enum job_string s = 0; s < JS_COUNT; s++) {
		const char *text = job_text_told(s, m);

		if (text && *text)
			job_str_set(j, s, text);
	}
	size_set(j, d->job_size_bitmap);
	job_channel_set(j, imex_channel_in(m->switch_jobinfo, NULL));
	if (d->argv_count) {
		job_str_set(j, JS_COMMAND, d->argv[0]);
		list_set(j, JS_ARGV, d->argv, d->argv_count);
	}
	list_set(j, JS_SPANK_ENV, m->spank_job_env, m->spank_job_env_count);
	if (d->x11) {
		char *target = mem_printf("%u %s", d->x11_target_port,
					  d->x11_target ? d->x11_target : "");

		job_str_set(j, JS_X11_TARGET, target);
		free(target);
	}
}

/* One time of theirs is two of ours: before which it may not start, and since when it
 * could have. */
static void begin_from(struct job *j, int64_t begin, int64_t saved)
{
	if (begin == INFINITE || begin == NO_VAL)
		begin = 0;
	j->eligible_time = begin;
	job_rare(j)->begin_time = begin > saved ? begin : 0;
}

void job_from_record(const struct core *c, struct job *j, const struct job_record *m, int64_t saved)
{
	const struct job_details_record *d = &m->details;

#define JOB(name) j->name
#define RARE(name) job_rare(j)->name
#define RUN(name) job_run(j)->name
#define SAME(ours, theirs) ours = (typeof(ours))m->theirs;
#define ASKED(ours, theirs) ours = (typeof(ours))d->theirs;
#define STOCK_JOB_NUMBERS
#include "slurmctld/core/state/stock_job.def"
#undef STOCK_JOB_NUMBERS
#undef SAME
#undef ASKED
#undef JOB
#undef RARE
#undef RUN
#define SHAPE(name) if (d->mc.present) job_rare(j)->name = d->mc.name;
#define STOCK_JOB_SHAPE
#include "slurmctld/core/state/stock_job.def"
#undef STOCK_JOB_SHAPE
#undef SHAPE
	/* Slurm has written the default of CR_ONE_TASK_PER_CORE into its record: a job without that has asked for threads */
	if (d->mc.present && c->conf->selecttypeparameters & CONF_SELECT_ONE_TASK_PER_CORE &&
	    (d->mc.ntasks_per_core == 1 || d->mc.ntasks_per_core == INFINITE16))
		job_rare(j)->ntasks_per_core = d->mc.ntasks_per_core == 1 ? INFINITE16 : TASKS_ON_THREADS;
	j->id = m->step_id.job_id;
	if (m->db_index == NO_VAL64)    /* it was being asked for */
		job_run(j)->db_index = 0;
	j->sluid = m->step_id.sluid ? m->step_id.sluid : j->run->db_index;
	j->state = m->job_state;
	j->batch = m->batch_flag != 0;
	job_rare(j)->het_job_offset = m->het_job_id ? m->het_job_offset : NO_VAL;
	j->bitflags = m->bit_flags & ~(OWN_NOTES | JOB_NOTES);
	job_rare(j)->warn_flags = m->warn_flags & (uint16_t)~WARN_SENT;
	job_run(j)->warned = (m->warn_flags & WARN_SENT) != 0;
	j->shared = shared_from(d);
	job_rare(j)->time_min_min = m->time_min ? m->time_min : NO_VAL;
	job_rare(j)->ntasks_per_tres = d->ntasks_per_tres ? d->ntasks_per_tres : NO_VAL16;
	job_rare(j)->mem_update_delay = d->mem_update_delay ? d->mem_update_delay : NO_VAL16;
	job_rare(j)->mem_update_margin = d->mem_update_margin ? d->mem_update_margin : NO_VAL16;
	j->cpus_per_task = d->cpus_per_task == NO_VAL16 || !d->cpus_per_task ? 1 : d->cpus_per_task;
	if (!j->pn_min_cpus)
		j->pn_min_cpus = 1;
	job_rare(j)->cron_line_start = d->crontab_entry.line_start;
	job_rare(j)->cron_line_end = d->crontab_entry.line_end;
	begin_from(j, d->begin_time, saved);
	texts_from(j, m);
}

/* ---- out ----------------------------------------------------------------- */

static void texts_to(const struct job *j, struct job_record *m, struct arena *mem)
{
	struct job_details_record *d = &m->details;
	const char *target = job_str(j, JS_X11_TARGET), *host = target ? strchr(target, ' ') : NULL;

	job_texts_tell(j, m, mem);
	m->lic_req = m->licenses;
	d->resv_req = m->resv_name;
	d->job_size_bitmap = size_get(j, mem);
	job_list_split(mem, j, JS_ARGV, &d->argv, &d->argv_count);
	job_list_split(mem, j, JS_SPANK_ENV, &m->spank_job_env, &m->spank_job_env_count);
	if (host) {
		d->x11_target = arena_strdup(mem, host + 1);
		d->x11_target_port = (uint16_t)strtoul(target, NULL, 10);
	}
}

void job_to_record(const struct core *c, const struct job *j, struct job_record *m, struct arena *mem)
{
	struct job_details_record *d = &m->details;

#define JOB(name) j->name
#define RARE(name) j->rare->name
#define RUN(name) j->run->name
#define SAME(ours, theirs) m->theirs = (typeof(m->theirs))ours;
#define ASKED(ours, theirs) d->theirs = (typeof(d->theirs))ours;
#define STOCK_JOB_NUMBERS
#include "slurmctld/core/state/stock_job.def"
#undef STOCK_JOB_NUMBERS
#undef SAME
#undef ASKED
#undef JOB
#undef RARE
#undef RUN
#define SHAPE(name) d->mc.name = j->rare->name;
#define STOCK_JOB_SHAPE
#include "slurmctld/core/state/stock_job.def"
#undef STOCK_JOB_SHAPE
#undef SHAPE
	d->mc.present = 0xff;
	d->mc.ntasks_per_core = job_tasks_per_core(c, j);
	m->has_details = true;
	step_id_fill(j, NO_VAL, &m->step_id);
	m->job_state = j->state & ~JOB_REQUEUE_DUE;
	m->batch_flag = j->batch;
	m->het_job_offset = j->rare->het_job_id ? j->rare->het_job_offset : 0;
	m->bit_flags = j->bitflags & ~JOB_NOTES;
	m->warn_flags = j->rare->warn_flags | (uint16_t)(j->run->warned ? WARN_SENT : 0);
	m->time_min = j->rare->time_min_min == NO_VAL ? 0 : j->rare->time_min_min;
	m->end_time_exp = j->run->end_time;
	m->cpu_cnt = j->run->total_cpus;
	shared_to(j, d);
	d->ntasks_per_tres = j->rare->ntasks_per_tres == NO_VAL16 ? 0 : j->rare->ntasks_per_tres;
	d->mem_update_delay = j->rare->mem_update_delay == NO_VAL16 ? 0 : j->rare->mem_update_delay;
	d->mem_update_margin = j->rare->mem_update_margin == NO_VAL16 ? 0 : j->rare->mem_update_margin;
	d->cpus_per_task = j->cpus_per_task;
	/* Slurm has one time for both, and shows it as EligibleTime. */
	d->begin_time = j->rare->begin_time > j->eligible_time ? j->rare->begin_time : j->eligible_time;
	d->features_use = FEATURES_ASKED;
	d->plane_size = j->rare->plane_size;
	d->orig_min_cpus = d->min_cpus;
	d->orig_max_cpus = d->max_cpus;
	d->orig_cpus_per_task = d->cpus_per_task;
	d->orig_pn_min_cpus = d->pn_min_cpus;
	d->orig_pn_min_memory = d->pn_min_memory;
	d->resv_port_cnt = j->rare->resv_port_cnt == NO_VAL16 ? 0 : j->rare->resv_port_cnt;
	d->crontab_entry.line_start = j->rare->cron_line_start;
	d->crontab_entry.line_end = j->rare->cron_line_end;
	texts_to(j, m, mem);
}
