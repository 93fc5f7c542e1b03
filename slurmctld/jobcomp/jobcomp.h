/* SPDX-License-Identifier: Apache-2.0
 *
 * JobCompType=jobcomp/lua, elasticsearch and kafka.  (The core itself words filetxt and script.)
 *
 * A job is copied in the moment in which it ends.  When that end is in the journal, a thread gives the
 * copy to jobcomp.lua, or puts it into a spool as a document; another thread sends from there. */
#ifndef SLURMCTLD_JOBCOMP_JOBCOMP_H
#define SLURMCTLD_JOBCOMP_JOBCOMP_H

#include "slurmctld/ctld.h"

/* Take up c->conf, and watch the jobs of c->core if there is one.  What is wrong with the settings is logged. */
void jobcomp_follow(struct ctld *c);
/* EFF_WATCHED: the oldest copy that was held back may go. */
void jobcomp_release(struct jobcomp *all);
/* Is all that was released in the spool, or through the script?  True of NULL. */
bool jobcomp_idle(const struct jobcomp *all);
/* Begin nothing more: the daemon is about to be taken apart.  NULL is a no-op. */
void jobcomp_stop(struct jobcomp *all);
/* After the last look into the mailbox.  The log names the jobs that still wait.  NULL is a no-op. */
void jobcomp_free(struct jobcomp *all);
/* For slurmctld -t: would records get as far as the network, or the script? */
enum err jobcomp_check(const struct conf *conf, struct err_text *why);

#endif
