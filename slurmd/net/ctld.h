/* SPDX-License-Identifier: Apache-2.0
 *
 * Calls to the controller: made by threads of their own, so that a controller
 * that is away holds up nothing else. */
#ifndef SLURMD_CTLD_H
#define SLURMD_CTLD_H

#include "slurmd/daemon.h"

struct update_node_msg;

struct ctld_call {
	struct work work;
	struct daemon *d;
	struct site *site;
	struct arena mem;               /* for the body */
	uint16_t type;
	const void *body;
	enum err result;                /* of the call, or the code it was answered */
	struct err_text why;
	struct rpc_reply reply;         /* valid when result is E_OK and it is not an RC */
	bool delivered, replied;
	unsigned tries;
	bool insist;                    /* try again until it is delivered */
	struct event *retry;
	void (*done)(struct ctld_call *c);      /* loop; the call is freed afterwards */
	void *arg;
};

struct ctld *ctld_calls_new(struct daemon *d);
/* The release the controller was last found to speak; 0 unknown.  Any thread. */
uint16_t ctld_version_number(struct daemon *d);
/* It may have been replaced: find its release anew with the next call. */
void ctld_version_forget(struct daemon *d);
/* It has sent us this: is it still the one that it was? */
void ctld_heard(struct daemon *d, uint16_t type, enum wire_version v);

struct ctld_call *ctld_call_new(struct daemon *d, uint16_t type);
void ctld_call_start(struct ctld_call *c);

/* Have a job ended, once the reason has gone to its output or its srun, or could not.  sluid: of the run that is
 * meant, for the job may run anew when this arrives; 0 not known. */
void ctld_job_kill(struct daemon *d, uint32_t job_id, uint64_t sluid, const char *why);
/* A line for the job's srun or salloc. */
void ctld_job_tell(struct daemon *d, uint32_t job_id, const char *text);

/* The messages that slurmd owes the controller. */
/* With a code the job is then given up here, under the number that the controller
 * knows all of it by (leader_id). */
void ctld_prolog_complete(struct daemon *d, const struct step_id_members *run, uint32_t leader_id, uint32_t code);
void ctld_epilog_complete(struct daemon *d, uint32_t job_id, uint32_t code);
/* A job that was accepted cannot run: have it requeued, else ended.  run: the id of its credential, by which a
 * report that arrives late is not taken for one of the next run. */
void ctld_launch_failed(struct daemon *d, const struct step_id_members *run, uint32_t job_id, uint32_t code);

/* What an admin would say of this node with "scontrol update": *m is to be filled, with
 * strings in the call's arena. */
struct ctld_call *ctld_update_new(struct daemon *d, struct update_node_msg **m);
/* This node takes no more jobs until an admin says so. */
void ctld_drain(struct daemon *d, const char *reason);

#endif
