/* SPDX-License-Identifier: Apache-2.0
 *
 * See prepared.h.  A note is a symbolic link NODE.prepared.JOB or NODE.begun.JOB, which one call makes whole.
 * It says "BOOT UID RESTARTS SLUID": the job may have ended while slurmd was away, and come again.
 * NODE.program.JOB says "PID START BOOT", for the pid alone may be another process's by now. */
#include "slurmd/job/prepared.h"

#include <dirent.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "slurmd/site/procstat.h"
#include "wire/base/log.h"
#include "wire/proto/cred.h"

#define PATH_SIZE 4096
#define TEXT_SIZE 96
#define PREPARED "prepared"
#define BEGUN "begun"
#define PROGRAM "program"

static char boot_id[40];

static const char *note_path(const struct daemon *d, const char *kind, uint32_t job_id, char path[PATH_SIZE])
{
	snprintf(path, PATH_SIZE, "%s/%s.%s.%u", d->site->spool_dir, d->site->name, kind, job_id);
	return path;
}

static const char *note_text(const struct cred *c, char text[TEXT_SIZE])
{
	/* no digits for 0: credentials of older releases have no SLUID */
	snprintf(text, TEXT_SIZE, "%s %u %u %.0llx", boot_id, c->id.uid, (unsigned)c->job_restart_cnt, (unsigned long long)c->step_id.sluid);
	return text;
}

static bool note_is(const struct req *q, const char *kind)
{
	char path[PATH_SIZE], want[TEXT_SIZE], got[TEXT_SIZE] = "";

	if (!q->cred || readlink(note_path(q->d, kind, q->job_id, path), got, sizeof got - 1) <= 0)
		return false;
	(void)note_text(q->cred, want);
	return !strncmp(got, want, strnlen(got, strlen(want)));
}

bool prepared_is(const struct req *q)
{
	return note_is(q, PREPARED);
}

bool prepared_script_is(const struct req *q)
{
	return note_is(q, BEGUN);
}

bool prepared_earlier(const struct req *q)
{
	char path[PATH_SIZE], first;

	return q->cred->job_restart_cnt && readlink(note_path(q->d, PREPARED, q->job_id, path), &first, 1) > 0 && !prepared_is(q);
}

static void note_make(const struct req *q, const char *kind)
{
	char path[PATH_SIZE], text[TEXT_SIZE];

	if (!q->cred || note_is(q, kind))
		return;
	(void)unlink(note_path(q->d, kind, q->job_id, path));
	if (symlink(note_text(q->cred, text), path))
		log_error("%s: %m", path);
}

void prepared_note(const struct req *q)
{
	note_make(q, PREPARED);
}

void prepared_script_note(const struct req *q)
{
	note_make(q, BEGUN);
}

void prepared_forget(const struct daemon *d, uint32_t job_id)
{
	char path[PATH_SIZE];

	(void)unlink(note_path(d, PREPARED, job_id, path));
	(void)unlink(note_path(d, BEGUN, job_id, path));
}

/* False: there is no such process. */
static bool program_text(pid_t pid, char text[TEXT_SIZE])
{
	struct proc_stat st;

	if (!proc_stat_read(pid, &st))
		return false;
	snprintf(text, TEXT_SIZE, "%d %llu %s", (int)pid, (unsigned long long)st.start_ticks, boot_id);
	return true;
}

void prepared_program_note(const struct req *q, pid_t pid)
{
	char path[PATH_SIZE], text[TEXT_SIZE];

	prepared_program_forget(q);
	if (program_text(pid, text) && symlink(text, note_path(q->d, PROGRAM, q->job_id, path)))
		log_error("%s: %m", path);
}

void prepared_program_forget(const struct req *q)
{
	char path[PATH_SIZE];

	(void)unlink(note_path(q->d, PROGRAM, q->job_id, path));
}

/* Nobody would wait for the program or keep its time limit, and it would go on beside the node's next job.
 * A program that has started this slurmd in its own process group is spared. */
static void program_end(const char *job, const char *noted)
{
	pid_t pid = (pid_t)atoi(noted);
	char text[TEXT_SIZE];

	if (pid > 1 && pid != getpgrp() && program_text(pid, text) && streq(text, noted) && !kill(-pid, SIGKILL))
		log_error("an earlier slurmd has left a Prolog or Epilog of job %s running: it is killed", job);
}

static void notes_sweep(const struct daemon *d, const char *kind, bool all)
{
	char *prefix = mem_printf("%s.%s.", d->site->name, kind);
	DIR *dir = opendir(d->site->spool_dir);
	const struct dirent *f;

	while (dir && (f = readdir(dir))) {
		char text[TEXT_SIZE] = "";

		if (strncmp(f->d_name, prefix, strlen(prefix)) || readlinkat(dirfd(dir), f->d_name, text, sizeof text - 1) <= 0)
			continue;
		if (streq(kind, PROGRAM))
			program_end(f->d_name + strlen(prefix), text);
		if (all || strncmp(text, boot_id, strlen(boot_id)))
			(void)unlinkat(dirfd(dir), f->d_name, 0);
	}
	if (dir)
		closedir(dir);
	free(prefix);
}

void prepared_sweep(const struct daemon *d, bool all)
{
	FILE *boot = fopen("/proc/sys/kernel/random/boot_id", "re");

	all |= !boot || fscanf(boot, "%39s", boot_id) != 1;
	if (boot)
		fclose(boot);
	notes_sweep(d, PREPARED, all);
	notes_sweep(d, BEGUN, all);
	notes_sweep(d, PROGRAM, true);
}
