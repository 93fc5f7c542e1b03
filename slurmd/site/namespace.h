/* SPDX-License-Identifier: Apache-2.0
 *
 * A job's own /tmp and /dev/shm: NamespaceType=namespace/tmpfs, which before 25.11 was
 * JobContainerType=job_container/tmpfs; and namespace/linux, which can do more (pid_space.h).
 *
 * The extern step of a job makes a mount namespace in which directories of the job's lie over
 * those that job_container.conf names, and keeps it.  Each other slurmstepd of the job enters it
 * before it opens or starts anything.  The files are below BasePath/NODE/JOB, as stock has them,
 * until the job's epilog. */
#ifndef SLURMD_JOB_NAMESPACE_H
#define SLURMD_JOB_NAMESPACE_H

#include "conf/conf.h"
#include "wire/base/err.h"

/* What the node does for its jobs.  Strings are in the arena that was given. */
struct namespaces {
	const struct conf_namespace *conf;      /* NULL: jobs have the node's directories */
	const char *base;                       /* BasePath/NODE */
	const char **dir_base;                  /* for each of conf->dir: its own base_path/NODE, or NULL */
	const char *gap;                /* it is asked for and cannot be: why, in words */
};

/* Whose job it is, and what scripts of the site are told. */
struct namespace_job {
	uint32_t job_id;
	uint64_t sluid;
	uid_t uid;
	gid_t gid;
	const char *user, *work_dir, *conf_path;
};

/* Read job_container.conf if c asks for it.  c: nobody else may use it yet. */
void namespaces_read(struct conf *c, const char *node, const char *host, const char *spool_dir,
		     struct arena *mem, struct namespaces *out);
/* The same, make BasePath, and try whether this machine lets us. */
void namespaces_open(struct conf *c, const char *node, const char *host, const char *spool_dir,
		     struct arena *mem, struct namespaces *out);

/* Make the job's, and keep it open as long as this process lives.  One thread only. */
enum err namespace_make(const struct namespaces *n, const struct namespace_job *j,
			struct err_text *why);
/* Enter the job's, for good; one whose extern step was killed is made again, with the same
 * files.  One thread only. */
enum err namespace_enter(const struct namespaces *n, const struct namespace_job *j,
			 struct err_text *why);
/* Run user_ns_script for the process that has the job's user namespace. */
enum err namespace_map_users(const struct namespaces *n, const struct namespace_job *j, pid_t pid, struct err_text *why);
/* The one that this process has made; 0: none. */
int namespace_held(void);
/* Call f with this thread inside of the one that this process has made, if any.  False: f has failed, or the way there. */
bool namespace_call(bool (*f)(void));
/* Run CloneNSEpilog: it ends. */
void namespace_end(const struct namespaces *n, const struct namespace_job *j);

/* This thread alone goes to the job's, or stays: -1.  What it returns takes it back. */
int namespace_visit(const struct namespaces *n, uint32_t job_id);
void namespace_return(int back);

/* Remove the files of a job.  Blocks. */
void namespace_remove(const struct namespaces *n, uint32_t job_id);
/* Jobs whose files are there; their number, *v is heap. */
uint32_t namespace_jobs(const struct namespaces *n, uint32_t **v);
/* Its files are nobody's any more; at once, for a job of that number may come again. */
void namespace_set_aside(const struct namespaces *n, uint32_t job_id);
/* Remove what was set aside.  Blocks. */
void namespace_sweep(const struct namespaces *n);

#endif
