/* SPDX-License-Identifier: Apache-2.0
 *
 * Words to systemd, which started us as a service of Type=notify; see
 * sd_notify(3) for what it understands.  Without systemd all this does nothing. */
#ifndef DAEMON_SYSTEMD_H
#define DAEMON_SYSTEMD_H

#include "daemon/loop.h"

/* "READY=1", "STOPPING=1", "STATUS=text"; several, separated by newlines. */
void systemd_tell(const char *words);
/* We serve.  Where the unit has WatchdogSec=, the loop says from now on that it
 * turns, and systemd starts us again when it no longer does. */
void systemd_ready(struct loop *l);
/* Between these two the configuration is read again. */
void systemd_reload_begins(void);
void systemd_reload_ends(void);
/* The loop ends. */
void systemd_stopping(void);
/* For a daemon that goes on with another loop: systemd kills one that has said that it stops. */
void systemd_loop_ends(void);

#endif
