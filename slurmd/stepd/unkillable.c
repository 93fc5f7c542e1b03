/* SPDX-License-Identifier: Apache-2.0
 *
 * See unkillable.h. */
#include "slurmd/stepd/unkillable.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "slurmd/stepd/report/report.h"
#include "wire/base/log.h"

#define PROGRAM_MAX_MS 300000

static struct {
	bool begun;
	pid_t pid;                      /* 0: it has ended, or there is none */
} program;

/* As who we are: it is the site's, and has to see processes of everybody. */
static void program_start(const struct step *s)
{
	const char *path = s->conf->unkillablestepprogram;
	char *argv[] = { (char *)path, NULL };
	struct envv e = {0};
	int null;

	if (!path || !*path)
		return;
	program.pid = fork();
	if (program.pid < 0) {
		log_error("UnkillableStepProgram: fork: %s", strerror(errno));
		program.pid = 0;
		return;
	}
	if (program.pid)
		return;
	null = open("/dev/null", O_RDWR | O_CLOEXEC);
	for (int sig = 1; sig < NSIG; sig++)
		(void)signal(sig, SIG_DFL);
	(void)setpgid(0, 0);
	/* umask and stderr are the user's */
	(void)umask(022);
	for (int fd = 0; fd < 3; fd++)
		(void)dup2(null, fd);
	envv_set(&e, "SLURM_JOBID", "%u", s->id.job_id);
	envv_set(&e, "SLURM_JOB_ID", "%u", s->id.job_id);
	envv_set(&e, "SLURM_STEPID", "%u", s->id.step_id);
	envv_set(&e, "SLURM_STEP_ID", "%u", s->id.step_id);
	execve(path, argv, e.v);
	log_error("UnkillableStepProgram %s: %s", path, strerror(errno));
	_exit(127);
}

bool unkillable_over(struct step *s, uint32_t waited_ms)
{
	const char *step = strchr(s->name, '.');
	char reason[128];

	if (!program.begun) {
		program.begun = true;
		log_error("step %s has processes that do not end with signals", s->name);
		(void)snprintf(reason, sizeof reason, "%s (JobId=%u StepId=%s)",
			       err_str(E_D_KILL_TASK_FAILED), s->id.job_id,
			       step ? step + 1 : s->name);
		report_drain(s, reason);
		program_start(s);
	}
	if (program.pid && waited_ms >= PROGRAM_MAX_MS) {
		log_error("UnkillableStepProgram runs for too long: it is ended");
		(void)kill(-program.pid, SIGKILL);
		program.pid = 0;
	}
	return !program.pid;
}

bool unkillable_reaped(pid_t pid)
{
	if (!program.pid || pid != program.pid)
		return false;
	program.pid = 0;
	return true;
}
