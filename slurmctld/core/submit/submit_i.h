/* SPDX-License-Identifier: Apache-2.0
 *
 * A job on its way in: between submit.c and its parts. */
#ifndef SLUICE_CORE_SUBMIT_I_H
#define SLUICE_CORE_SUBMIT_I_H

#include "slurmctld/core/state/burst.h"
#include "slurmctld/core/state/part_access.h"
#include "slurmctld/core/submit/submit.h"

struct job_desc_msg;

#define PRIORITY_LEAST 2                /* that a change of nice, or of places, leads to */

/* What later checks fill in, beside the request itself: a copy of the message,
 * whose strings are the message's. */
struct draft {
	struct job_desc_msg *d;
	const struct core_event *ev;
	bool batch;
	uint32_t uid, gid;
	uint32_t min_cpus, max_cpus, min_nodes, max_nodes, num_tasks, time_limit, priority, nice;
	uint16_t cpus_per_task, pn_min_cpus, ntasks_per_node;
	uint64_t mem, bitflags;
	const char *alloc_node;
	char *licenses;                 /* of the job and of its tasks; NULL none */
	struct part *part[JOB_PARTS_MAX];
	uint32_t part_count;
	bool few_tasks;                 /* fewer than MinNodes of its partitions */
	struct bitset *req;
	struct job_array *array;
	char *array_text;               /* of --array=failed:JOBID; NULL: as asked */
	char *wishes;                   /* of lines #SLUICE; NULL none */
	bool has_buffer;
	struct burst_size buffer;
	struct err_text *why;
};

/* The texts in which a job asks for gres, as the client sends them; NULL: not asked. */
struct gres_texts {
	const char *cpus_per, *mem_per, *per_job, *per_node, *per_socket, *per_task;
};

/* The numbers of a request that gres have a say in; NO_VAL and NO_VAL16: not given. */
struct gres_shape {
	uint32_t min_nodes, max_nodes, num_tasks, min_cpus;
	uint16_t ntasks_per_node, ntasks_per_socket, ntasks_per_tres, sockets_per_node,
		 cpus_per_task;
};

/* Check the gres of a request against its numbers and fill in those that follow
 * from them (four GPUs with two tasks each are eight tasks).  E_INVALID_GRES:
 * they contradict each other. */
enum err gres_shape_settle(struct core *c, const struct gres_texts *x, struct gres_shape *s,
			   struct err_text *why);
/* The list with the client's word for gres before those items that lack it, as slurm-drmaa's do.  Limits and steps go by that word. */
const char *tres_named(const char *text, enum wire_version client, struct arena *mem);

/* wishes.c: lines #SLUICE of the script, as JS_WISHES has them (heap); NULL: there are none. */
enum err wishes_read(const struct core *c, const struct job_desc_msg *d, char **out,
		     struct err_text *why);
/* submit_burst.c: fills in buffer. */
enum err submit_burst(const struct core *c, struct draft *t);
/* learnt.c: mem=auto among them: ask for what jobs of that name took. */
enum err memory_learnt(const struct core *c, struct draft *t);
/* again.c: --array=failed:JOBID becomes the numbers of those tasks. */
enum err array_again(const struct core *c, struct draft *t);

/* submit_rpc.c: sched_possible(), which is asked once for equal requests. */
enum err submit_possible_in(struct core *c, const struct job *j, const struct part *p, struct err_text *why);
/* Does the partition refuse the job's account, QOS or user?  Then nobody looks at the nodes. */
bool submit_kept_out(const struct core *c, const struct job *j, const struct part *p);
/* The partition whose state Slurm answers with: of the lowest tier, the one that was named last. */
const struct part *submit_last_part(const struct core *c, const struct job *j);
/* alloc_codes.c: what srun and salloc print before "queued and waiting for resources".  It is E_OK where the job only
 * waits for its turn, or for the end of a maintenance.  later: as submit_prepare() has set it. */
enum err alloc_waiting_code(struct core *c, const struct job *j, enum wire_version client, enum err later);
/* Why srun and salloc are refused with --immediate. */
enum err alloc_not_now_code(struct core *c, const struct job *j, enum wire_version client, enum err later);
/* unfit.c: what the nodes lack that the job wants, if they lack anything. */
void unfit_words(struct core *c, const struct job *j, struct err_text *why);
/* Does each node of the partition lack the features, CPUs, memory or disk that the job wants of one? */
bool unfit_everywhere(struct core *c, const struct job *j, const struct part *p);

/* The partitions that are named, who may use them and what they allow; fills
 * in part, req and limits that come from them. */
enum err submit_parts(struct core *c, struct draft *t);
/* Its first half: fills in part with those that are named (or what stands for them) and
 * fails unless t's user may use them all and the request fits one. */
enum err submit_parts_choose(struct core *c, struct draft *t);
/* Fills in t's partitions and checks that its account and QOS exist; does not ask whether the partitions take the job. */
enum err submit_parts_find(struct core *c, struct draft *t);
/* The job goes to the partitions of t. */
void submit_parts_set(struct job *j, const struct draft *t);
/* Without a word of the user mail goes to the job's owner, if the name is known. */
void submit_mail_user(const struct core *c, struct job *j, const struct core_event *ev);
/* Names of nodes as they are shown: "c[1,3]" for "c3,c1,c3". */
void submit_nodes_sort(const struct core *c, struct job *j, enum job_string s);
/* Strings longer than any release of Slurm takes, in a new job or a change to one:
 * E_PATHNAME_TOO_LONG. */
enum err submit_lengths(const struct core *c, const struct job_desc_msg *d);

/* May a job have this TresFreq?  NULL and "" mean none. */
bool tres_freq_valid(const char *text);

#endif
