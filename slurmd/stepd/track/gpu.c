/* SPDX-License-Identifier: Apache-2.0
 *
 * See gpu.h.  This side belongs to the step: it starts the process that looks, and keeps what
 * it says. */
#include "slurmd/stepd/track/gpu.h"

#include <event2/event.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "conf/suboptions.h"
#include "slurmd/stepd/given/gresdev.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/track/acct.h"
#include "slurmd/stepd/track/proc.h"
#include "wire/base/log.h"

#define RECENT_MS 300000         /* sstat tells the use of so long at least */

extern char **environ;

static struct {
	struct step *step;
	struct event *answer;           /* NULL: nobody looks */
	pid_t pid;
	int fd;
	bool asked;
	int64_t told_ms;                /* when the last answer came */
} gpu;

static int64_t gpu_now_ms(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_MONOTONIC, &t);
	return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

/* The task that started it, or whose child did; those that have lost their parents are the
 * first one's.  False: it is not of this step. */
static bool task_with(const struct step *s, pid_t pid, uint32_t *task)
{
	struct proc_stat st;

	for (int depth = 0; pid > 1 && depth < 1000; depth++) {
		*task = 0;
		if (pid == getpid())
			return true;
		for (uint32_t i = 0; i < s->task_count; i++)
			if (s->tasks[i].pid == pid) {
				*task = i;
				return true;
			}
		if (!proc_stat_read(pid, &st))
			return false;
		pid = st.ppid;
	}
	return false;
}

static void use_take(struct step *s, const struct gpu_use *v, size_t n, uint64_t ms)
{
	struct gpu_load *sum = mem_zalloc((s->task_count + 1) * sizeof *sum);
	uint32_t t;

	for (size_t i = 0; i < n; i++)
		if (task_with(s, (pid_t)v[i].pid, &t)) {
			sum[t].percent += v[i].percent;
			sum[t].bytes += v[i].bytes;
		}
	for (t = 0; t < s->task_count; t++) {
		struct task *k = &s->tasks[t];

		if (!k->pid || k->reaped)
			continue;
		if (k->gpu.ms - k->gpu_mark[1].ms >= RECENT_MS) {
			k->gpu_mark[0] = k->gpu_mark[1];
			k->gpu_mark[1] = k->gpu;
		}
		k->gpu_now = sum[t];
		k->gpu.ms += ms;
		k->gpu.percent_ms += sum[t].percent * ms;
		k->gpu_most = sum[t].percent > k->gpu_most ? sum[t].percent : k->gpu_most;
		k->gpu_mem = sum[t].bytes > k->gpu_mem ? sum[t].bytes : k->gpu_mem;
	}
	free(sum);
}

static void on_answer(evutil_socket_t fd, short what, void *arg)
{
	static struct gpu_use v[GPU_USE_MAX + 1];
	ssize_t n = recv(fd, v, sizeof v, MSG_DONTWAIT);
	int64_t now = gpu_now_ms();

	(void)what, (void)arg;
	if (n <= 0) {                   /* there is no such library, or no GPU of that kind */
		event_free(gpu.answer);
		gpu.answer = NULL;
		close(gpu.fd);
		return;
	}
	/* the last one is empty */
	use_take(gpu.step, v, (size_t)n / sizeof *v - 1, now > gpu.told_ms ? (uint64_t)(now - gpu.told_ms) : 1);
	gpu.told_ms = now;
	gpu.asked = false;
}

void gpu_use_ask(void)
{
	if (!gpu.answer || gpu.asked)
		return;
	gpu.asked = send(gpu.fd, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL) == 1;
}

static bool has_gpus(const struct step *s)
{
	struct gres_have h = gres_have(s, "gpu");

	free(h.v);
	return h.count || h.shards;
}

int gpu_helper_start(char *const argv[], pid_t *pid)
{
	posix_spawn_file_actions_t f;
	int p[2], rc;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, p)) {
		log_error("no socket for slurmstepd %s: %m", argv[1]);
		return -1;
	}
	posix_spawn_file_actions_init(&f);
	posix_spawn_file_actions_adddup2(&f, p[1], 0);
	/* ours may be the user's, who waits for their end */
	posix_spawn_file_actions_addopen(&f, 1, "/dev/null", O_WRONLY, 0);
	posix_spawn_file_actions_addopen(&f, 2, "/dev/null", O_WRONLY, 0);
	(void)posix_spawn_file_actions_addclosefrom_np(&f, 3);
	rc = posix_spawn(pid, "/proc/self/exe", &f, NULL, argv, environ);
	posix_spawn_file_actions_destroy(&f);
	close(p[1]);
	if (rc) {
		log_error("slurmstepd %s does not start: %s", argv[1], strerror(rc));
		*pid = 0;
		close(p[0]);
		return -1;
	}
	proc_spare(*pid);
	return p[0];
}

void gpu_use_start(struct step *s)
{
	if (!(acct_wanted(ACCT_GPU_MEM) || acct_wanted(ACCT_GPU_UTIL)) || !has_gpus(s) ||
	    conf_sub_set(s->conf, CONF_SUB(jobacctgatherparams, DisableGPUAcct)))
		return;
	gpu.fd = gpu_helper_start((char *[]){ "slurmstepd", "gpu-use", NULL }, &gpu.pid);
	if (gpu.fd < 0) {
		log_error("the use of GPUs is not measured");
		return;
	}
	gpu.step = s;
	gpu.told_ms = gpu_now_ms();
	gpu.answer = event_new(s->base, gpu.fd, EV_READ | EV_PERSIST, on_answer, NULL);
	event_add(gpu.answer, NULL);
	gpu_use_ask();
}

bool gpu_use_reaped(pid_t pid)
{
	if (!gpu.pid || pid != gpu.pid)
		return false;
	gpu.pid = 0;
	return true;
}
