/* SPDX-License-Identifier: Apache-2.0 */
#include "slurmctld/journal/backup.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

#include "slurmctld/journal/journal.h"
#include "slurmctld/copy/copy.h"
#include "slurmctld/copy/follow.h"
#include "slurmctld/copy/store.h"
#include "wire/base/log.h"

#define COPY_NAME "backup.db"           /* a finished copy, until it is compressed */
#define ERROR_NAME "backup.error"       /* or why there is none */
#define PIECE 65536
#define NOT_NOW "not now: "              /* so it begins when it is worth asking again */
#define WAIT_SEC 600
#define AGAIN_SEC 30

static char *state_file(const struct conf *conf, const char *name)
{
	return mem_printf("%s/%s", conf->statesavelocation, name);
}

pid_t backup_server(const struct conf *conf)
{
	struct flock l = { .l_type = F_WRLCK, .l_whence = SEEK_SET };
	int fd = conf->slurmctldpidfile ? open(conf->slurmctldpidfile, O_RDWR | O_CLOEXEC) : -1;
	pid_t pid = 0;

	if (fd < 0)
		return 0;
	if (fcntl(fd, F_GETLK, &l) == 0 && l.l_type != F_UNLCK)
		pid = l.l_pid;
	close(fd);
	return pid;
}

/* ---- in the daemon ------------------------------------------------------ */

/* Any thread; arg: where to say why there is no copy, from the heap. */
static void backup_done(void *arg, enum err e, const char *why)
{
	char *path = arg;
	FILE *f;

	if (!e) {
		log_info("a copy of the state was made for slurmctld --backup");
	} else {
		if (e != (enum err)EAGAIN)
			log_error("slurmctld --backup: %s", why);
		f = fopen(path, "we");
		if (f) {
			fprintf(f, "%s%s\n", e == (enum err)EAGAIN ? NOT_NOW : "", why);
			fclose(f);
		}
	}
	free(path);
}

void backup_asked(struct ctld *c)
{
	char *path = state_file(c->conf, COPY_NAME), *error = state_file(c->conf, ERROR_NAME);

	if (c->active && c->journal)
		journal_copy(c->journal, path, true, backup_done, error);
	else if (c->replicate && c->replicate->copy)
		follow_copy(c->replicate->copy, path, true, backup_done, error);
	else if (c->replicate)
		backup_done(error, (enum err)EAGAIN, "this slurmctld is taking the lead");
	else
		backup_done(error, E_FAIL, "this slurmctld is a standby: ask the one that has control");
	free(path);
}

/* ---- the commands ------------------------------------------------------- */

static int backup_fail(const char *what, const char *why)
{
	fprintf(stderr, "slurmctld: error: %s: %s\n", what, why);
	return 1;
}

/* Ask pid for a copy at path and wait until it is there; text gets why there is none. */
static bool copy_ask_once(const struct conf *conf, pid_t pid, const char *path, char text[512])
{
	const struct timespec pause = { 0, 50000000 };
	char *error = state_file(conf, ERROR_NAME);
	bool there = false;
	FILE *f;

	text[0] = '\0';
	(void)unlink(path);
	(void)unlink(error);
	if (kill(pid, SIGUSR1) < 0)
		snprintf(text, 512, "slurmctld cannot be asked: %s", strerror(errno));
	for (int i = 0; i < WAIT_SEC * 20 && !there && !text[0]; i++) {
		nanosleep(&pause, NULL);
		there = access(path, F_OK) == 0;
		f = there ? NULL : fopen(error, "re");
		if (f && !fgets(text, 512, f))
			text[0] = '\0';
		if (f)
			fclose(f);
		if (kill(pid, 0) < 0 && errno == ESRCH)
			snprintf(text, 512, "slurmctld has ended");
	}
	text[strcspn(text, "\n")] = '\0';
	(void)unlink(error);
	free(error);
	return there;
}

/* One that is about to lead, or has no state yet, has a copy a little later. */
static bool copy_ask(const struct conf *conf, pid_t pid, const char *path)
{
	char text[512];
	bool there = copy_ask_once(conf, pid, path, text);

	for (int i = 0; i < AGAIN_SEC && !there && !strncmp(text, NOT_NOW, strlen(NOT_NOW)); i++) {
		sleep(1);
		there = copy_ask_once(conf, pid, path, text);
	}
	if (!there)
		backup_fail("no backup", text[0] ? text : "slurmctld did not answer");
	return there;
}

/* store_open() would make an empty one: where a disk is not mounted, and for root alone. */
static enum err open_existing(const struct conf *conf, struct store **st, struct err_text *why)
{
	char *path = state_file(conf, STORE_FILE_NAME);
	enum err e = access(path, F_OK) ? err_set(why, E_FAIL, "%s: %s", path, strerror(errno)) :
		store_open(conf->statesavelocation, false, st, why);

	free(path);
	return e;
}

/* Nobody serves: the database is copied here. */
static bool copy_closed(const struct conf *conf, const char *path)
{
	struct err_text why = { "" };
	struct store *st = NULL;
	enum err e = open_existing(conf, &st, &why);

	if (e) {
		backup_fail("no backup", why.text);
		return false;
	}
	e = store_copy_begin(st, path, true, &why);
	while (!e && store_copy_step(st, &e, &why))
		;
	store_close(st);
	if (e)
		backup_fail("no backup", why.text);
	return !e;
}

static bool file_compress(const char *from, const char *to)
{
	int in = open(from, O_RDONLY | O_CLOEXEC),
	    out = open(to, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	gzFile gz = out < 0 ? NULL : gzdopen(dup(out), "wb6");
	bool good = in >= 0 && gz;
	char piece[PIECE];
	ssize_t n = 1;

	while (good && (n = read(in, piece, sizeof piece)) > 0)
		good = gzwrite(gz, piece, (unsigned)n) == n;
	if (gz && gzclose(gz) != Z_OK)
		good = false;
	good = good && n == 0 && fsync(out) == 0;
	if (in >= 0)
		close(in);
	if (out >= 0)
		close(out);
	return good;
}

int backup_make(const struct conf *conf, const char *file)
{
	char *copy = state_file(conf, COPY_NAME), *new = mem_printf("%s.new", file);
	pid_t pid = backup_server(conf);
	bool good = pid ? copy_ask(conf, pid, copy) : copy_closed(conf, copy);
	struct stat st = { 0 };

	if (good && (!file_compress(copy, new) || rename(new, file) < 0)) {
		backup_fail(file, strerror(errno));
		(void)unlink(new);
		good = false;
	}
	(void)unlink(copy);
	if (good && stat(file, &st) == 0)
		printf("%s: %lld bytes\n", file, (long long)st.st_size);
	free(copy);
	free(new);
	return good ? 0 : 1;
}

static bool file_expand(const char *from, const char *to)
{
	gzFile gz = gzopen(from, "rbe");
	int out = open(to, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600), n = 1;
	bool good = gz && out >= 0;
	char piece[PIECE];

	while (good && (n = gzread(gz, piece, sizeof piece)) > 0)
		good = write(out, piece, (size_t)n) == n;
	if (gz && gzclose(gz) != Z_OK)          /* checks the sum at the end */
		good = false;
	good = good && n == 0 && fsync(out) == 0;
	if (out >= 0)
		close(out);
	return good;
}

int backup_restore(const struct conf *conf, const char *file)
{
	char *new = state_file(conf, "restore.db");
	struct err_text why = { "" };
	int rc = 1;

	if (backup_server(conf)) {
		backup_fail("nothing was restored", "a slurmctld is running, stop it first");
	} else if (!file_expand(file, new)) {
		backup_fail(file, errno ? strerror(errno) : "is damaged or no backup");
	} else if (store_file_check(new, &why)) {
		backup_fail(file, why.text);
	} else if ((geteuid() == 0 && chown(new, conf->slurm_uid, (gid_t)-1) < 0) ||
		   store_replace(conf->statesavelocation, new, &why)) {
		backup_fail(conf->statesavelocation, why.text[0] ? why.text : strerror(errno));
	} else {
		printf("%s was restored; what was there before is kept as %s.replaced\n", file,
		       STORE_FILE_NAME);
		rc = 0;
	}
	(void)unlink(new);
	free(new);
	return rc;
}

int backup_layout(const struct conf *conf, const char *number)
{
	struct err_text why = { "" };
	struct store *st = NULL;
	enum err e;

	if (backup_server(conf))
		return backup_fail("nothing was changed", "a slurmctld is running, stop it first");
	e = open_existing(conf, &st, &why);
	if (!e)         /* who shares the log writes what the newest of them reads */
		e = copy_leave(st, &why);
	if (!e)
		e = store_layout(st, (unsigned)strtoul(number, NULL, 10), &why);
	if (st)
		store_close(st);
	return e ? backup_fail("nothing was changed", why.text) : 0;
}
