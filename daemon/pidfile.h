/* SPDX-License-Identifier: Apache-2.0
 *
 * The file that holds a daemon's process id, locked while the daemon lives: two
 * of a kind never serve at once.  The lock is of the kind that stock daemons
 * take (fcntl), so it holds between theirs and ours. */
#ifndef DAEMON_PIDFILE_H
#define DAEMON_PIDFILE_H

#include <sys/types.h>

#include "wire/base/err.h"

/* What to do when another process holds the file. */
enum pidfile_rival {
	PIDFILE_WAIT,           /* it may be about to end: wait a moment, then give up */
	PIDFILE_END             /* ask it to end (SIGTERM), and wait until it has */
};

struct pidfile {
	char *path;             /* NULL when there is no file */
	int fd;                 /* -1: not ours */
};

/* Write our process id to path and keep it locked; started as root, the file
 * becomes owner's, so that he can remove it after we have become him.  E_FAIL:
 * another daemon has it (why tells).  A file that cannot be written is no reason
 * not to serve: that is logged, p->fd is -1 and the answer E_OK.  NULL or ""
 * for path: no file is wanted. */
enum err pidfile_take(struct pidfile *p, const char *path, uid_t owner, enum pidfile_rival rival,
		      struct err_text *why);
/* Remove the file (or empty it, where the directory is not ours) and unlock it. */
void pidfile_drop(struct pidfile *p);

#endif
