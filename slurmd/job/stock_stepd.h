/* SPDX-License-Identifier: Apache-2.0
 *
 * Step daemons of Slurm's own that were started on this node before us: they
 * are adopted, as far as their socket goes. */
#ifndef SLURMD_STOCK_STEPD_H
#define SLURMD_STOCK_STEPD_H

#include "slurmd/job/stepd_api.h"

struct stepd_reply;
struct stepd_request;

/* Does a step daemon of Slurm's own listen there?  Ours answer in its words, too. */
bool stock_stepd_is(const char *path, int timeout_ms);
/* As stepd_ask.  What cannot be asked (sattach, sstat, new steps) is
 * E_NOT_SUPPORTED.  STEPD_TERMINATE and STEPD_TIMELIMIT only begin the end:
 * who asks sends STEPD_TERMINATE with SIGKILL after KillWait. */
enum err stock_stepd_ask(const char *path, const struct stepd_request *q,
			 struct stepd_reply *r, struct arena *mem, int timeout_ms);

/* Ask an extern step, Slurm's own or ours, where its job's programs find an X server:
 * *display is 0 where there is none; keys: the file for XAUTHORITY, "" the usual one. */
enum err stock_stepd_display(const char *path, int *display, char *keys, size_t size,
			     int timeout_ms);

#endif
