/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/pidfile.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "wire/base/log.h"
#include "wire/base/mem.h"

#define LOOK_EVERY_MS 20
#define WAIT_MS 5000            /* one that was just killed may not be quite gone */
#define END_MS 80000            /* one that was asked to end finishes its work */

static bool pidfile_lock(int fd, pid_t *holder)
{
	struct flock l = { .l_type = F_WRLCK, .l_whence = SEEK_SET };

	if (fcntl(fd, F_SETLK, &l) == 0)
		return true;
	l.l_type = F_WRLCK;
	if (fcntl(fd, F_GETLK, &l) == 0 && l.l_type != F_UNLCK)
		*holder = l.l_pid;
	return false;
}

/* The one who held it removes it as the last thing it does: what we locked may
 * be nobody's file any more. */
static bool pidfile_is_there(const char *path, int fd)
{
	struct stat a, b;

	return !fstat(fd, &a) && !lstat(path, &b) && a.st_ino == b.st_ino &&
	       a.st_dev == b.st_dev;
}

/* Wait for the lock as rival says; false: its holder stays. */
static bool pidfile_wait(int fd, enum pidfile_rival rival, pid_t *holder)
{
	const struct timespec pause = { .tv_nsec = LOOK_EVERY_MS * 1000000 };
	int left_ms = rival == PIDFILE_END ? END_MS : WAIT_MS;
	bool asked = false;

	while (!pidfile_lock(fd, holder)) {
		if (rival == PIDFILE_END && !asked && *holder > 0) {
			log_info("killing old %s[%d]", log_name(), (int)*holder);
			kill(*holder, SIGTERM);
			asked = true;
		}
		if ((left_ms -= LOOK_EVERY_MS) < 0)
			return false;
		nanosleep(&pause, NULL);
	}
	return true;
}

enum err pidfile_take(struct pidfile *p, const char *path, uid_t owner, enum pidfile_rival rival,
		      struct err_text *why)
{
	pid_t holder = 0;
	int fd;

	*p = (struct pidfile){ .fd = -1 };
	if (!path || !*path)
		return E_OK;
	for (;;) {
		fd = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);
		if (fd < 0) {
			log_error("Unable to open pidfile `%s': %m", path);
			return E_OK;
		}
		if (!pidfile_wait(fd, rival, &holder)) {
			close(fd);
			return err_set(why, E_FAIL, "another %s (pid %d) holds %s", log_name(),
				       (int)holder, path);
		}
		if (pidfile_is_there(path, fd))
			break;
		close(fd);
	}
	if (ftruncate(fd, 0) || dprintf(fd, "%d\n", (int)getpid()) < 0)
		log_error("Unable to write pidfile `%s': %m", path);
	if (geteuid() == 0 && fchown(fd, owner, (gid_t)-1) < 0)
		log_error("Unable to reset owner of pidfile: %m");
	p->path = mem_strdup(path);
	p->fd = fd;
	return E_OK;
}

void pidfile_drop(struct pidfile *p)
{
	if (p->fd < 0)
		return;
	if (pidfile_is_there(p->path, p->fd) && unlink(p->path) < 0 && ftruncate(p->fd, 0) < 0)
		log_debug("%s: %m", p->path);
	close(p->fd);
	free(p->path);
	*p = (struct pidfile){ .fd = -1 };
}
