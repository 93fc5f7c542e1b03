/* SPDX-License-Identifier: Apache-2.0
 *
 * What the step used, in the form the controller expects. */
#ifndef STEPD_ACCT_H
#define STEPD_ACCT_H

#include <sys/types.h>

#include "wire/types.h"

struct jobacctinfo;

/* The first eight have the ids 1 to 8 with every controller. */
enum acct_tres {
	ACCT_CPU, ACCT_MEM, ACCT_ENERGY, ACCT_NODE, ACCT_BILLING, ACCT_DISK,
	ACCT_VMEM, ACCT_PAGES, ACCT_FIXED, ACCT_GPU_MEM = ACCT_FIXED, ACCT_GPU_UTIL,
	ACCT_LUSTRE, ACCT_OFED, ACCT_SYSFS, ACCT_COUNT
};

struct acct_side {
	uint64_t max[ACCT_COUNT], max_node[ACCT_COUNT], max_task[ACCT_COUNT];
	uint64_t min[ACCT_COUNT], min_node[ACCT_COUNT], min_task[ACCT_COUNT];
	uint64_t tot[ACCT_COUNT];
};
struct acct {
	uint64_t user_usec, sys_usec;
	uint32_t cpu_freq;              /* kHz, the sum of the tasks (cpu_freq_sum) */
	struct acct_side in, out;
};

/* One task's use; all in bytes, milliseconds for CPU. */
struct acct_task {
	uint64_t node, task;
	uint64_t user_usec, sys_usec;
	uint64_t rss, vsize, read_bytes, write_bytes, pages;
	uint64_t rss_freed, vsize_freed;        /* so much of the peaks is left out of sums */
	uint32_t khz;
	bool gpus;                      /* their use was measured: */
	uint64_t gpu_mem, gpu_most, gpu_mean;   /* the percents of all GPUs added */
};

/* What the controller counts, by its numbers (stepd_start.tres); NULL: the first eight. */
void acct_kinds(const char *text);
bool acct_wanted(enum acct_tres i);

void acct_init(struct acct *a);                 /* nothing known */
void acct_add_task(struct acct *a, const struct acct_task *t);
void acct_merge(struct acct *a, const struct acct *b);
/* Convert; arrays live in mem. with_tres: name the TRES (JOB_STEP_STAT). */
void acct_to_wire(const struct acct *a, struct jobacctinfo *out, bool with_tres,
		  struct arena *mem);
void acct_from_wire(struct acct *a, const struct jobacctinfo *in);

struct step;
/* pace.c: the seconds between two looks at tasks, and at "energy", "network" or "filesystem".  Not above 0: none are asked for. */
long acct_task_sec(const struct step *s);
long acct_node_sec(const struct step *s, const char *word);
/* sample.c: look at the living processes: a task's greatest use so far. */
void acct_sample(struct step *s);
/* Look only at the tasks' control groups, which outlast their processes. */
void acct_sample_groups(struct step *s);
/* Look (the first time: not yet), and say in how many milliseconds again: often while the step
 * is young, seldom where looking costs much, at least every most_ms. */
long acct_sample_next(struct step *s, long most_ms);
struct task;
struct rusage;
/* Its process was reaped; a process that nobody waited for was: it counts for this task. */
void acct_task_ended(struct task *t, const struct rusage *ru);
void acct_orphan_ended(const struct step *s, struct task *t, const struct rusage *ru);
/* The kernel's peak of resident memory, or 0 where the site counts memory otherwise. */
uint64_t acct_peak(const struct step *s, uint64_t resident);
/* The bytes of memory that the step's tasks had at the last look. */
uint64_t acct_memory_now(const struct step *s);
/* The extern step has adopted a process; nothing is left of s->logins[i], whose place the last one takes. */
void acct_login_began(struct step *s, pid_t pid);
void acct_login_ended(struct step *s, uint32_t i);
/* energy.c: joules are counted as coming in, watts as going out.  lately: as for acct_step(). */
void acct_energy_start(const struct step *s);
bool acct_energy_watts(uint32_t *watts);        /* false: not measured */
void acct_energy_add(const struct step *s, struct acct *a, bool lately);
/* moved.c: the node's traffic from the start until the last sample.  False: that kind is not measured. */
void acct_moved_start(const struct step *s);
void acct_moved_sample(void);
bool acct_moved(enum acct_tres tres, uint64_t *in, uint64_t *out);
/* One task; lately: as for acct_step(). */
struct acct_task acct_of_task(const struct step *s, const struct task *t, bool lately);
/* The last look found neither a process nor memory of this task. */
bool acct_task_is_past(const struct task *t);
/* All tasks of this node, finished or not.  lately: the use of GPUs and power is that of the
 * last minutes, not the mean of all the time, and sums of memory are those of the last look, not of peaks.
 * Only acct_tasks_left() tasks count then, but for the sums of processor time. */
void acct_step(const struct step *s, struct acct *a, bool lately);
uint32_t acct_tasks_left(const struct step *s);

#endif
