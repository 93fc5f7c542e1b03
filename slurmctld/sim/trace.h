/* SPDX-License-Identifier: Apache-2.0
 *
 * Workloads to be replayed: what was asked for, when, and how long it ran. */
#ifndef SLURMCTLD_SIM_TRACE_H
#define SLURMCTLD_SIM_TRACE_H

#include <stdint.h>
#include <stdio.h>

#include "wire/base/err.h"
#include "wire/base/mem.h"

/* One job of a workload.  Times are seconds from the beginning of the trace. */
struct trace_job {
	int64_t submit;
	int64_t run;                    /* how long it ran, whatever its limit */
	int64_t limit;                  /* what its user asked for; 0: the partition's */
	uint32_t procs;                 /* processors */
	uint32_t nodes;                 /* exactly so many; 0: as many as it takes */
	uint64_t mem_mb;                /* of each node; 0: the configuration's default */
	uint32_t uid;
	const char *name, *partition, *account, *qos, *gres;    /* in the trace; may be NULL */
	/* The result of a replay: */
	int64_t start, end;             /* -1: it never did */
	uint32_t preempted;             /* how often it had to make room */
};

struct trace {
	struct trace_job *job;          /* by time of submission */
	uint32_t count, cap;
	uint32_t machine;               /* processors of the machine it is from; 0 unknown */
	uint32_t left_out;              /* records that say nothing to replay */
	struct arena mem;               /* strings */
};

/* Read a trace of the Standard Workload Format, or the lines that slurmctld writes
 * with JobCompType=jobcomp/filetxt: the first line that is no comment tells which.
 * E_FAIL and *why when the file cannot be read or holds no jobs; trace_fini() in any
 * case. */
enum err trace_read(struct trace *t, const char *path, struct err_text *why);
/* The same from an open file. */
enum err trace_read_file(struct trace *t, FILE *f, struct err_text *why);
/* Add one job; the caller sorts with trace_sort() at the end. */
struct trace_job *trace_add(struct trace *t);
/* Order of submission, the first at time 0; of those at one time as they were added. */
void trace_sort(struct trace *t);
/* Each submission up to spread_sec later, by a seed: how much of a result is luck. */
void trace_shift(struct trace *t, uint32_t spread_sec, uint64_t seed);
/* Keep of each job what any machine has: processors and time, no partition, account, QOS, gres,
 * memory or number of nodes. */
void trace_any_machine(struct trace *t);
/* Forget the results of a replay. */
void trace_reset(struct trace *t);
void trace_fini(struct trace *t);

/* What a replay comes to. */
struct trace_figures {
	uint32_t jobs;                  /* that ran to their end */
	double wait_mean, wait_max;     /* seconds */
	double slowdown;                /* mean of max(1, (wait + run) / max(run, 10 s)) */
	double use;                     /* part of the machine's processors that was busy */
	int64_t makespan;               /* from the first submission to the last end */
	uint32_t preempted;
};
void trace_figures(const struct trace *t, uint32_t procs, struct trace_figures *out);

/* A picture (SVG) of a replay: busy processors and those waited for, over time. */
void trace_picture(const struct trace *t, uint32_t procs, const char *title, FILE *out);

#endif
