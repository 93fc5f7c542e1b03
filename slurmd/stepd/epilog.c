/* SPDX-License-Identifier: Apache-2.0
 *
 * Under PrologFlags=RunInJob a slurmd of Slurm's own leaves the Epilog to the job's extern step.  When such a slurmd
 * has taken this node over and ends the job, a child of ours runs the Epilog, once the job's other steps have gone. */
#include <dirent.h>
#include <fcntl.h>
#include <glob.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "daemon/descriptors.h"
#include "slurmd/job/prolog.h"
#include "slurmd/job/stepd_api.h"
#include "slurmd/site/site.h"
#include "slurmd/stepd/step.h"
#include "wire/base/log.h"
#include "wire/proto/alloc.h"
#include "wire/proto/cred.h"

#define LOOK_AGAIN_MS 200

/* A step daemon that was killed has left its socket, where nobody listens. */
static bool step_listens(const struct step *s, uint32_t step_id, uint32_t het_comp)
{
	struct sockaddr_un a = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	bool there;

	stepd_socket_path(a.sun_path, sizeof a.sun_path, s->start.spool_dir, s->start.node_name, s->id.job_id, step_id, het_comp);
	there = fd >= 0 && !connect(fd, (struct sockaddr *)&a, sizeof a);
	if (fd >= 0)
		close(fd);
	return there;
}

static bool others_run(const struct step *s)
{
	DIR *dir = opendir(s->start.spool_dir);
	uint32_t job, step, het;
	bool found = false;

	for (struct dirent *f; dir && !found && (f = readdir(dir));)
		found = stepd_socket_parse(f->d_name, s->start.node_name, &job, &step, &het) && job == s->id.job_id &&
			step != STEP_EXTERN && step_listens(s, step, het);
	if (dir)
		closedir(dir);
	return found;
}

static bool epilog_script(const struct step *s, char *path, char **env)
{
	uint16_t limit = s->conf->epilogtimeout;
	int fds[2], status;
	pid_t pid;

	if (pipe2(fds, O_CLOEXEC) < 0) {
		log_error("epilog %s: pipe: %m", path);
		return false;
	}
	pid = fork();
	if (pid == 0) {
		(void)setpgid(0, 0);
		if (dup2(fds[1], STDOUT_FILENO) < 0)
			_exit(127);
		descriptors_close(3, NULL, 0);
		signals_reset();
		execve(path, (char *[]){ path, NULL }, env);
		_exit(127);
	}
	close(fds[1]);
	status = pid < 0 ? -1 : step_child_wait(fds[0], pid, limit >= NO_VAL16 ? 0 : limit, NULL);
	close(fds[0]);
	if (status)
		log_error("epilog %s failed status=%d", path, status);
	return !status;
}

static bool epilog_scripts(struct step *s, char **env)
{
	bool good = true;

	for (uint32_t k = 0; good && k < s->conf->epilog.count; k++) {
		const char *pattern = site_program(&s->mem, s->conf, s->conf->epilog.v[k]);
		glob_t g;

		if (glob(pattern, GLOB_ERR, NULL, &g)) {
			log_error("epilog: no script is found at %s", pattern);
			return false;
		}
		for (size_t i = g.gl_pathc; good && i-- > 0;)
			good = epilog_script(s, g.gl_pathv[i], env);
		globfree(&g);
	}
	return good;
}

pid_t step_epilog_start(struct step *s)
{
	const struct prolog_launch_msg *m = s->prolog;
	const struct site site = { .conf = s->conf, .name = s->start.node_name, .conf_path = s->start.conf_path,
				   .node = conf_node_find(s->conf, s->start.node_name) };
	const struct prep_job j = {
		.job_id = s->id.job_id, .het_job_id = m->het_job_id, .sluid = s->id.sluid, .release = s->release,
		.uid = m->uid, .gid = m->gid, .nodes = m->nodes, .work_dir = m->work_dir, .exit_code = INFINITE, .cred = s->cred,
		.gres = m->job_gres_prep, .gres_count = m->job_gres_prep_count,
		.spank_env = m->spank_job_env, .spank_env_count = m->spank_job_env_count,
	};
	char **env = prep_env(&site, &j, true, &s->mem);
	int log_fd = log_file_fd();
	pid_t pid = fork();

	if (pid)
		return pid;
	descriptors_close(3, &log_fd, 1);
	while (others_run(s))
		usleep(LOOK_AGAIN_MS * 1000);
	_exit(!epilog_scripts(s, env));
}
