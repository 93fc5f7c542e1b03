/* SPDX-License-Identifier: Apache-2.0
 *
 * The library of nvml_two.c on a machine whose GPUs are used: a file "use" beside it has a line
 * "PID GPU PERCENT MB" for each process on a GPU.  With a file "hang" there, the driver answers
 * nobody any more. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "nvml_two.c"

struct process {
	unsigned pid;
	unsigned long long bytes;
	unsigned instance, compute_instance;
};

struct sample {
	unsigned pid;
	unsigned long long usec;
	unsigned percent, memory, encoder, decoder;
};

struct line {
	unsigned pid, gpu, percent, mb;
};

static FILE *beside(const char *name)
{
	char path[4096];
	Dl_info at;

	if (!dladdr((void *)&gpu, &at))
		return NULL;
	snprintf(path, sizeof path, "%s", at.dli_fname);
	*strrchr(path, '/') = '\0';
	snprintf(path + strlen(path), sizeof path - strlen(path), "/%s", name);
	return fopen(path, "r");
}

static unsigned lines_of(const void *g, struct line *v, unsigned most)
{
	FILE *f = beside("hang");
	struct line l;
	unsigned n = 0;

	while (f)
		pause();
	f = beside("use");
	while (f && n < most && fscanf(f, "%u %u %u %u", &l.pid, &l.gpu, &l.percent, &l.mb) == 4)
		if (l.gpu == number(g))
			v[n++] = l;
	if (f)
		fclose(f);
	return n;
}

int nvmlDeviceGetPowerUsage(void *g, unsigned *milliwatts)
{
	lines_of(g, NULL, 0);           /* it may hang */
	*milliwatts = (number(g) + 1) * 100000;
	return 0;
}

int nvmlDeviceGetComputeRunningProcesses_v3(void *g, unsigned *n, struct process *out)
{
	struct line v[64];

	*n = lines_of(g, v, 64);
	for (unsigned i = 0; i < *n; i++)
		out[i] = (struct process){ .pid = v[i].pid, .bytes = (unsigned long long)v[i].mb << 20 };
	return 0;
}

int nvmlDeviceGetGraphicsRunningProcesses_v3(void *g, unsigned *n, struct process *out)
{
	return nvmlDeviceGetComputeRunningProcesses_v3(g, n, out);
}

int nvmlDeviceGetProcessUtilization(void *g, struct sample *out, unsigned *n, unsigned long long since)
{
	struct line v[64];

	*n = lines_of(g, v, 64);
	for (unsigned i = 0; i < *n; i++)
		out[i] = (struct sample){ .pid = v[i].pid, .usec = since + 1, .percent = v[i].percent };
	return *n ? 0 : 6;
}
