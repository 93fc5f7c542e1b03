/* SPDX-License-Identifier: Apache-2.0
 *
 * job_submit.lua, jobcomp.lua and burst_buffer.lua, with the names of functions and fields that such
 * scripts use under Slurm.  One thread at a time for each. */
#ifndef SLURMCTLD_FILTER_SCRIPT_H
#define SLURMCTLD_FILTER_SCRIPT_H

#include "wire/base/err.h"
#include "wire/base/mem.h"
#include "wire/types.h"

struct conf;
struct job_desc_msg;
struct job_info_members;
struct partition_info_members;
struct reserve_info_members;

struct script;

/* What a script reads by a word that no message has. */
struct script_word {
	const char *word;
	enum { WORD_NUMBER, WORD_YES_NO, WORD_TEXT, WORD_TEXTS } kind;
	uint64_t number;                /* WORD_TEXTS: how many */
	const char *text, *const *texts;
};
struct script_words {
	struct script_word *word;
	uint32_t count;
};

/* An association of the user; NULL for what it does not say. */
struct script_assoc {
	const char *account, *partition, *qos, *default_qos, *comment;
};

struct script_qos {
	const char *name;
	uint32_t priority;
};

/* Records of jobs as they are sent to clients of the newest release. */
struct script_jobs {
	const uint8_t *p;
	size_t len;
};

/* What one call shows to the script.  Everything lives in mem. */
struct script_call {
	struct arena *mem;
	struct job_desc_msg *job;       /* may be changed; NULL for jobcomp.lua */
	const char *user_name;          /* of job->user_id */
	uint32_t het_offset;            /* its place in a heterogeneous job, or NO_VAL */
	const char *default_account;    /* of that user; NULL: unknown */
	struct script_assoc *assoc;     /* of that user */
	uint32_t assocs;
	struct job_info_members *record;/* of the job that is to be changed, or has ended; NULL: a new one */
	struct script_words more;       /* of that job */
	struct partition_info_members *part;
	uint32_t parts;
	struct reserve_info_members *resv;
	struct script_words *resv_more; /* one for each */
	uint32_t resvs;
	struct script_qos *qos;
	uint32_t qoses;
	struct script_jobs *jobs;       /* decoded when the script asks for slurm.jobs */
	uint32_t job_pieces;
	uint32_t uid;                   /* who asks */
	int64_t end;                    /* monotonic: for all jobs of the request; 0 not begun */
	char *user_msg;                 /* what log_user said; in mem */
	const char *admin_comment;      /* what jobcomp.lua has set it to; NULL: it has not */
};

enum script_kind { SCRIPT_JOB_SUBMIT, SCRIPT_JOBCOMP, SCRIPT_BURST_BUFFER };
/* Load the script from the directory of slurm.conf. */
enum err script_open(enum script_kind kind, const struct conf *conf, struct script **out,
		     struct err_text *why);
/* The same for a process that has not read slurm.conf. */
enum err script_open_beside(enum script_kind kind, const char *conf_path, const char *cluster, struct script **out,
			    struct err_text *why);
void script_close(struct script *s);
/* What it may ask for, by the words in its file.  Any thread. */
#define SCRIPT_READS_JOBS    1u         /* slurm.jobs */
#define SCRIPT_READS_SCRIPTS 2u         /* the script of a job that is changed, and its arguments */
unsigned script_reads(const struct script *s);
/* Run slurm_job_submit, or slurm_job_modify when k->record is set.  Returns what
 * it returned.  A script that changed on disk is loaded first; while the new one
 * has errors the old one goes on. */
enum err filter_script_run(struct script *s, struct script_call *k);
/* Run slurm_jobcomp_log_record, after loading a script that has changed.  What the function returns is
 * ignored.  E_FAIL: the script raised an error. */
enum err script_log_record(struct script *s, struct script_call *k);

#endif
