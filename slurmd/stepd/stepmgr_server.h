/* SPDX-License-Identifier: Apache-2.0
 *
 * The job's step manager inside its extern step (slurmctld/core/step/stepmgr.h): a
 * core without a controller, whose answers go to slurmd and whose orders go to
 * node daemons and clients.  Apart from step.h: both have a struct step. */
#ifndef STEPD_MANAGE_H
#define STEPD_MANAGE_H

#include "auth/auth.h"
#include "conf/conf.h"
#include "slurmd/job/stepd_api.h"

struct cred;
struct stepd_reply;
struct stepd_request;
struct stepmgr_records;

struct event_base;

struct manage_config {
	struct event_base *base;
	struct conf *conf;
	struct auth *auth;
	const struct stepmgr_records *records;
	const struct cred *cred;        /* of the extern step: who the user is */
	const char *node_name;
	const char *tres;               /* stepd_start.tres */
	enum wire_version ctld_version;
};

/* E_FAIL: the records are of no use; requests are then refused with the reason. */
enum err manage_start(const struct manage_config *m, struct err_text *why);
/* One request of slurmd (STEPD_MANAGE). */
enum err manage_request(const struct stepd_request *q, struct stepd_reply *r,
			struct arena *mem, struct wire_out *o);
/* The answer to the last request is lost: a step that it has granted is ended, or it would keep its CPUs. */
void manage_take_back(void);
void manage_suspended(bool suspended);
/* The job has less memory on each node now. */
void manage_memory(uint64_t mb);
/* The job ends: whoever waits for a step of it is told, once. */
void manage_over(void);
/* Is the end of a step still to be accounted? */
bool manage_awaits_ends(void);
/* Everything that is still to be sent goes out, for a while. */
void manage_stop(void);

#endif
