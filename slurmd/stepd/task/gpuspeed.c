/* SPDX-License-Identifier: Apache-2.0
 *
 * --gpu-freq and GpuFreqDef: the step's side of site/gpuclocks.h. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "slurmd/site/gpuclocks.h"
#include "slurmd/site/gpus.h"
#include "slurmd/stepd/given/gresdev.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/track/gpu.h"
#include "wire/base/log.h"
#include "wire/proto/step.h"

#define ANSWER_MS 10000

static struct {
	int fd;                 /* -1: no clocks are held */
	pid_t pid;
} holder = { .fd = -1 };

/* False: the holder has said nothing in time. */
static bool holder_hear(char *text, size_t room)
{
	int ready;

	memset(text, 0, room);
	do
		ready = poll(&(struct pollfd){ .fd = holder.fd, .events = POLLIN }, 1, ANSWER_MS);
	while (ready < 0 && errno == EINTR);
	return ready > 0 && recv(holder.fd, text, room - 1, 0) > 0;
}

static void holder_leave(void)
{
	close(holder.fd);
	holder.fd = -1;
}

/* As under Slurm, users have a say in clocks only where gres.conf names NVIDIA's library. */
static bool site_allows(const struct step *s)
{
	const struct conf_node *n = conf_node_find(s->conf, s->start.node_name);
	const char *how = n && n->gres_autodetect ? n->gres_autodetect : s->conf->gres_autodetect;

	return streq(how, "nvml") || streq(how, "full");
}

static void holder_start(const struct step *s, const char *own)
{
	struct gres_files f = gres_files(s, NULL);
	struct arena mem = { 0 };
	char **argv = (char **)arena_zalloc(&mem, (f.own_count + 4) * sizeof *argv);
	size_t n = 3;

	argv[0] = "slurmstepd";
	argv[1] = "gpu-clocks";
	argv[2] = arena_printf(&mem, "%s,%.*s", s->conf->gpufreqdef ? s->conf->gpufreqdef : "", (int)strcspn(own, ";"), own);
	for (uint32_t i = 0; i < f.own_count; i++)
		if (!f.own[i].block && f.own[i].major == NVIDIA_MAJOR)
			argv[n++] = arena_printf(&mem, "%u", f.own[i].minor);
	if (n > 3)
		holder.fd = gpu_helper_start(argv, &holder.pid);
	gres_files_free(&f);
	arena_fini(&mem);
}

void step_gpu_speed_begin(const struct step *s)
{
	const char *asked = s->launch && s->launch->tres_freq ? s->launch->tres_freq : "", *own = strstr(asked, "gpu:");
	char said[256] = GPU_CLOCKS_NONE;
	struct gres_have h;

	if (gres_of_job(s) || !(own || (!*asked && s->conf->gpufreqdef)))
		return;
	h = gres_have(s, "gpu");
	free(h.v);
	if (!h.count)
		return;
	if (!h.shards && !h.mps && site_allows(s))
		holder_start(s, own ? own + 4 : "");
	if (holder.fd >= 0 && !holder_hear(said, sizeof said)) {
		log_error("GpuFreq: the driver does not answer, so the GPUs keep their frequencies");
		holder_leave();
	} else if (holder.fd >= 0 && streq(said, GPU_CLOCKS_NONE)) {
		holder_leave();
	}
	(void)dprintf(STDERR_FILENO, "%s", said);
}

void step_gpu_speed_end(void)
{
	char said[256];

	if (holder.fd < 0)
		return;
	shutdown(holder.fd, SHUT_WR);
	if (!holder_hear(said, sizeof said) || *said)
		log_error("GPUs may have kept the frequencies of the step: %s", *said ? said : "the driver does not answer");
	holder_leave();
}

bool step_gpu_speed_reaped(pid_t pid)
{
	if (pid != holder.pid)
		return false;
	holder.pid = 0;
	return true;
}
