/* SPDX-License-Identifier: Apache-2.0
 *
 * Control groups of this node's steps, of both versions.  In version 1 each
 * controller has a tree of its own, in version 2 there is one for all:
 *
 *   1  MOUNT/CONTROLLER/slurm_NODE/uid_U/job_J/step_S[/task_T]
 *   2  MOUNT/system.slice/NODE_slurmstepd.scope/job_J/step_S/user[/task_T]
 *
 * (the paths of stock, which people's tools read; without NODE under SlurmdParameters=short_cgroup_paths).
 * slurmd finds out what there is and makes what is above uid_U and job_J (node.h); step daemons do the rest. */
#ifndef SLURMD_CGROUP_GROUP_H
#define SLURMD_CGROUP_GROUP_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct conf;

/* What a group is for.  The last two only measure, task by task; CG_MEMORY_USE has the tree of CG_MEMORY. */
enum cgroup_kind { CG_FREEZER, CG_MEMORY, CG_CPUSET, CG_DEVICES, CG_MEMORY_USE, CG_CPU_USE, CG_KINDS };

/* Where the groups are, told to each step daemon by slurmd. */
struct cgroups {
	uint8_t version;                /* 0: none */
	uint32_t have;                  /* 1 << kind: what steps shall use */
	const char *root;               /* version 2: the path; 1: "slurm_NODE" */
	const char *mount;
	const char *control;            /* version 2: "+memory +cpuset", for subtrees */
};

/* The kinds that this configuration asks for. */
uint32_t cgroup_wanted(const struct conf *c);
const char *cgroup_kind_name(enum cgroup_kind k);

/* The file that limits swap; a kernel that does not count swap has none. */
const char *cgroup_swap_file(const struct cgroups *g);

/* One file of a group.  False with errno. */
bool cgroup_write(const char *dir, const char *file, const char *text);
bool cgroup_read(const char *dir, const char *file, char *text, size_t size);

/* One step's group, by the name that people see: "batch", "0", "1+2". */
struct cgroup_step {
	uint32_t uid, job_id;
	char step[64];
};
void cgroup_step_name(struct cgroup_step *s, uint32_t step_id, uint32_t het_comp);
/* Make it, with those above it.  The path is heap memory; NULL with errno when the
 * machine does not let us. */
char *cgroup_make(const struct cgroups *g, enum cgroup_kind k, const struct cgroup_step *s);
char *cgroup_path(const struct cgroups *g, enum cgroup_kind k, const struct cgroup_step *s);
/* The group of a job, from the path of one of its steps.  Heap. */
char *cgroup_of_job(const struct cgroups *g, const char *step);
/* Whose job it is by the groups of version 1; NO_VAL: there are none, or nobody needs to know. */
uint32_t cgroup_job_owner(const struct cgroups *g, uint32_t job_id);
/* Remove a step's group, what is in it, and those above it as far as they are empty. */
void cgroup_remove(const char *dir);

/* A cpuset of version 1 without CPUs and memory nodes takes no process: it begins with
 * all that the group above it has. */
bool cgroup_inherit(const char *dir, const char *above);

/* Add the processes of a group to v[n], which is heap memory; and of those below it. */
void cgroup_pids_here(const char *dir, pid_t **v, uint32_t *n);
void cgroup_pids(const char *dir, pid_t **v, uint32_t *n);
/* Kill the processes in a step's groups of all kinds, and remove the groups if asked.  Returns the signals sent. */
unsigned cgroup_kill(const struct cgroups *g, const struct cgroup_step *s, bool remove);

#endif
