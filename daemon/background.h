/* SPDX-License-Identifier: Apache-2.0
 *
 * Going into the background.  The process that the user started ends when the
 * daemon serves, and not before: a script may then use it at once, and sees by
 * the exit code when it did not come up. */
#ifndef DAEMON_BACKGROUND_H
#define DAEMON_BACKGROUND_H

/* Go on in a child process without a terminal; returns in the child only.  The
 * parent waits for background_ready (exit code 0) or for the child's end (the
 * child's exit code, or 1). */
void background_enter(void);
/* We serve: let the waiting parent end, and give up its terminal.  In the
 * foreground nothing happens. */
void background_ready(void);

#endif
