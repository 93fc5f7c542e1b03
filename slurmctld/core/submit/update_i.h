/* SPDX-License-Identifier: Apache-2.0
 *
 * Between update.c and its parts: each either changes the job or leaves it, and says why not. */
#ifndef SLURMCTLD_CORE_SUBMIT_UPDATE_I_H
#define SLURMCTLD_CORE_SUBMIT_UPDATE_I_H

#include "slurmctld/core/submit/submit_i.h"

struct change {
	const struct core_event *ev;
	const struct job_desc_msg *d;
	bool admin;
	uint32_t tasks_before;          /* the job's tasks when the update came */
	bool cpus_named;                /* its NumCPUs was more than its tasks needed, and not for --cpus-per-gpu */
	bool node_cpus_named;           /* its MinCPUsNode was more than its tasks needed, or the update names it */
	char *licenses;                 /* that the job is to have, on the heap; NULL: those that it has */
};

/* Running or suspended: a node list or count takes nodes away from the job. */
bool update_holds_nodes(const struct job *j);
/* -m arbitrary: its list of nodes says where each task runs. */
bool update_nodes_are_fixed(const struct job *j);
/* Limits do not hold a job to less than an administrator gave it (JOB_LIFT_*); its owner's next
 * choice counts like any other again. */
void update_note_who(struct job *j, const struct change *k, uint64_t what);
/* The job waits for what the update's dependency names, if it has one. */
enum err update_depend(struct core *c, struct job *j, const struct change *k);

/* ---- update_size.c ----------------------------------------------------- */

/* Does the update say anything of nodes, CPUs, tasks or memory? */
bool update_names_size(const struct job_desc_msg *d);
enum err update_size(struct core *c, struct job *j, const struct change *k);
/* SegmentSize=, SpreadSegments= and ConsolidateSegments=, which only a job that waits takes. */
bool update_asks_segments(const struct change *k);
enum err update_segments(struct job *j, const struct job_desc_msg *d);
/* Nodes or memory of a running job, which update_size() has allowed.  That cannot be undone: it comes after what may be refused. */
enum err update_give_back(struct core *c, struct job *j, const struct change *k, struct effects *out);
/* Fills in what k says of the job as it was. */
void update_note_before(const struct job *j, struct change *k);
/* An update leaves NumCPUs and MinCPUsNode as the old size made them, as in Slurm.  Where the job could never start with
 * those, and could with the ones that sbatch works out for the new size, it gets these. */
void update_rescue(struct core *c, struct job *j, const struct change *k);
/* Would one of its partitions have the job as it is now?  Whatever was changed, and of a job that
 * runs, too; the changes stay. */
enum err update_fits_part(struct core *c, struct job *j);
/* What it asks for in all, if the update says anything of that. */
void update_note_tres(struct core *c, struct job *j, const struct job_desc_msg *d);
/* As many nodes as tasks is the most that a job gets which named no number of them. */
uint32_t update_most_nodes(const struct job *j);

/* ---- update_gres.c ----------------------------------------------------- */

/* Does the update say anything of gres? */
bool update_asks_gres(const struct job_desc_msg *d);
/* Has neither -n nor the number of its GPUs said how many tasks the job has? */
bool update_tasks_follow_nodes(const struct job *j);
/* Gres and the job's numbers have to agree as they had to when it was submitted. */
enum err update_gres(struct core *c, struct job *j, const struct change *k);
/* For change.licenses; then: the job with its new size and gres. */
char *update_licenses_wanted(const struct core *c, const struct job *j, const struct job *then, const struct job_desc_msg *d);
enum err update_licenses_allowed(const struct core *c, const struct job *j, const struct change *k);
void update_licenses(struct core *c, struct job *j, const char *text);

/* ---- update_priority.c ------------------------------------------------- */

enum err update_priority(struct core *c, struct job *j, const struct change *k);
enum err update_nice(struct core *c, struct job *j, const struct change *k);
/* Much of what an update changes is weighed, of a running job as well.  priority/basic
 * weighs nothing: there a new priority is a new place at the end of the queue. */
void update_weigh(struct core *c, struct job *j);

#endif
