/* SPDX-License-Identifier: Apache-2.0
 *
 * The spool, and the thread that sends what is in it.  A document stays there until a server has taken it. */
#ifndef SLURMCTLD_JOBCOMP_SENDER_H
#define SLURMCTLD_JOBCOMP_SENDER_H

#include "slurmctld/jobcomp/server.h"

struct sender;

/* NULL: JobCompType names no server. */
const struct server_kind *sender_kind(const struct conf *conf);
struct sender *sender_new(struct conf *conf);
/* Send by this configuration from now on, and try everything again that waits. */
void sender_follow(struct sender *s, struct conf *conf);
/* Any thread; returns when they are on the disk.  The texts stay the caller's. */
enum err sender_add(struct sender *s, const struct spooled *v, unsigned count, struct err_text *why);
/* Ends the thread; sender_add() still works.  False: it hangs, and s must not be freed. */
bool sender_stop(struct sender *s);
void sender_free(struct sender *s);

#endif
