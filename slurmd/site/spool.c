/* SPDX-License-Identifier: Apache-2.0
 *
 * See spool.h.  Every step below the spool directory is by descriptor and
 * without following links. */
#include "slurmd/site/spool.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "daemon/process.h"
#include "wire/base/log.h"

#define DIR_FLAGS (O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)

static bool parents_make(const char *dir)
{
	char path[4096];

	if (snprintf(path, sizeof path, "%s", dir) >= (int)sizeof path)
		return false;
	for (char *p = path + 1; *p; p++) {
		if (*p != '/')
			continue;
		*p = 0;
		if (process_mkdir(path) && errno != EEXIST)
			return false;
		*p = '/';
	}
	return process_mkdir(path) == 0 || errno == EEXIST;
}

enum err spool_make(const char *dir)
{
	struct stat s;

	if (!parents_make(dir) || stat(dir, &s)) {
		log_error("SlurmdSpoolDir %s: %m", dir);
		return E_FAIL;
	}
	if (!S_ISDIR(s.st_mode) || s.st_mode & S_ISVTX) {
		log_error("SlurmdSpoolDir %s is not a directory for one daemon alone", dir);
		return E_FAIL;
	}
	/* Packages and images give it to SlurmUser.  What lies in it is run as
	 * root, so it becomes ours. */
	if (s.st_uid != geteuid() && chown(dir, geteuid(), (gid_t)-1)) {
		log_error("SlurmdSpoolDir %s belongs to uid %u: %m", dir, s.st_uid);
		return E_FAIL;
	}
	/* Users run their scripts from there. */
	if ((s.st_mode & 0777) != 0755 && chmod(dir, 0755)) {
		log_error("SlurmdSpoolDir %s can%s by others: %m", dir, s.st_mode & 022 ? " be written" : "not be read");
		return s.st_mode & 022 ? E_FAIL : E_OK;
	}
	return E_OK;
}

static void job_dir_name(char *out, size_t size, uint32_t job_id)
{
	snprintf(out, size, "job%05u", job_id);
}

static bool write_all(int fd, const char *text, size_t n)
{
	while (n) {
		ssize_t k = write(fd, text, n);

		if (k > 0) {
			text += k;
			n -= (size_t)k;
		} else if (k < 0 && errno != EINTR) {
			return false;
		}
	}
	return true;
}

const char *spool_fault(uint32_t code)
{
	switch (code) {
	case ENOSPC:
	case EDQUOT:
		return "SlurmdSpoolDir is full";
	case EROFS:
		return "SlurmdSpoolDir is read-only";
	case EIO:
		return "SlurmdSpoolDir has input/output errors";
	default:
		return NULL;
	}
}

enum err spool_error(enum err e)
{
	return spool_fault((uint32_t)errno) ? (enum err)errno : e;
}

static enum err script_at(int job, uid_t uid, gid_t gid, const char *text)
{
	int fd;
	enum err e = E_OK;

	/* The user may read it here, and put nothing else in its place. */
	if (fchown(job, geteuid(), gid) || fchmod(job, 0750))
		return spool_error(E_D_CREATE_BATCH_DIR_ERROR);
	(void)unlinkat(job, "slurm_script", 0);
	fd = openat(job, "slurm_script", O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC,
		    0700);
	if (fd < 0)
		return spool_error(E_D_CREATE_BATCH_SCRIPT_ERROR);
	if (!write_all(fd, text, strlen(text)))
		e = spool_error(E_D_CREATE_BATCH_SCRIPT_ERROR);
	else if (fchown(fd, uid, (gid_t)-1) || fchmod(fd, 0700))
		e = E_D_MODIFY_BATCH_SCRIPT_ERROR;
	if (close(fd) && !e)
		e = spool_error(E_D_CREATE_BATCH_SCRIPT_ERROR);
	return e;
}

enum err spool_script_write(const char *dir, uint32_t job_id, uid_t uid, gid_t gid,
			    const char *text, struct arena *mem, const char **path)
{
	char name[32];
	int spool = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC), job;
	enum err e = E_D_CREATE_BATCH_DIR_ERROR;

	if (spool < 0)
		return e;
	job_dir_name(name, sizeof name, job_id);
	if (mkdirat(spool, name, 0700) == 0 || errno == EEXIST) {
		job = openat(spool, name, DIR_FLAGS);
		if (job >= 0) {
			e = script_at(job, uid, gid, text);
			close(job);
		}
	} else {
		e = spool_error(e);
	}
	if (e)
		log_error("cannot write the script of job %u below %s: %m", job_id, dir);
	else
		*path = arena_printf(mem, "%s/%s/slurm_script", dir, name);
	close(spool);
	return e;
}

#define LEVELS 8                        /* open at once */
#define REMOVE_SEC 60                   /* one whom a job left behind may go on making more */

/* Empty a directory whose owner is a user.  However deep he has made it: what lies deeper than
 * LEVELS goes to the top, and its turn comes again.  True: something did. */
static bool empty_at(int top, int fd, int depth)
{
	static atomic_uint moved;
	bool again = false;
	DIR *d = fdopendir(fd);
	struct dirent *f;

	if (!d) {
		close(fd);
		return false;
	}
	while ((f = readdir(d))) {
		char up[32];
		int sub;

		if (streq(f->d_name, ".") || streq(f->d_name, "..") ||
		    !unlinkat(dirfd(d), f->d_name, 0) || !unlinkat(dirfd(d), f->d_name, AT_REMOVEDIR))
			continue;
		if (depth == 0) {
			snprintf(up, sizeof up, ".up.%u", atomic_fetch_add(&moved, 1));
			again |= renameat(dirfd(d), f->d_name, top, up) == 0;
			continue;
		}
		sub = openat(dirfd(d), f->d_name, DIR_FLAGS);
		if (sub >= 0)
			again |= empty_at(top, sub, depth - 1);
		(void)unlinkat(dirfd(d), f->d_name, AT_REMOVEDIR);
	}
	closedir(d);
	return again;
}

static void directory_remove(int spool, const char *name)
{
	int top = openat(spool, name, DIR_FLAGS), dir;
	time_t end = clock_mono_sec() + REMOVE_SEC;

	if (top < 0)
		return;
	do {
		dir = openat(top, ".", DIR_FLAGS);
	} while (dir >= 0 && empty_at(top, dir, LEVELS) && clock_mono_sec() < end);
	close(top);
	(void)unlinkat(spool, name, AT_REMOVEDIR);
}

void spool_remove(const char *dir, const char *name)
{
	int spool = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (spool < 0)
		return;
	directory_remove(spool, name);
	close(spool);
}

void spool_job_remove(const char *dir, uint32_t job_id)
{
	char name[32];

	job_dir_name(name, sizeof name, job_id);
	spool_remove(dir, name);
}

/* Does a step daemon of any node have its socket here for this job?  Nodes
 * that share a machine may share the directory. */
static bool socket_of_job(DIR *dir, uint32_t job_id)
{
	char want[32];
	struct dirent *f;
	bool found = false;

	snprintf(want, sizeof want, "_%u.", job_id);
	rewinddir(dir);
	while (!found && (f = readdir(dir)))
		found = strstr(f->d_name, want) != NULL;
	return found;
}

void spool_clean(const char *spool_dir)
{
	DIR *sockets = opendir(spool_dir);
	DIR *dir = opendir(spool_dir);
	struct dirent *f;

	while (dir && sockets && (f = readdir(dir))) {
		/* a job's script, and what its containers were made of */
		bool container = !strncmp(f->d_name, "oci-job", 7);
		const char *number = f->d_name + (container ? 7 : 3);
		char *end;
		unsigned long id;

		if ((!container && strncmp(f->d_name, "job", 3)) || !isdigit((unsigned char)*number))
			continue;
		id = strtoul(number, &end, 10);
		if ((container || !*end) && id <= UINT32_MAX &&
		    !socket_of_job(sockets, (uint32_t)id))
			directory_remove(dirfd(dir), f->d_name);
	}
	if (sockets)
		closedir(sockets);
	if (dir)
		closedir(dir);
}
