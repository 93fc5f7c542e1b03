/* SPDX-License-Identifier: Apache-2.0
 *
 * See gpuclocks.h. */
#include "slurmd/site/gpuclocks.h"

#include <signal.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/optional.h"
#include "slurmd/site/gpus.h"
#include "wire/base/strbuf.h"

#define CLOCKS_MAX 1024

/* 0 is success. */
static struct {
	int (*nvmlInit_v2)(void);
	int (*nvmlDeviceGetCount_v2)(unsigned *count);
	int (*nvmlDeviceGetHandleByIndex_v2)(unsigned index, void **gpu);
	int (*nvmlDeviceGetMinorNumber)(void *gpu, unsigned *minor);
	int (*nvmlDeviceGetMigMode)(void *gpu, unsigned *now, unsigned *next);
	int (*nvmlDeviceGetSupportedMemoryClocks)(void *gpu, unsigned *count, unsigned *mhz);
	int (*nvmlDeviceGetSupportedGraphicsClocks)(void *gpu, unsigned memory_mhz, unsigned *count, unsigned *mhz);
	int (*nvmlDeviceSetMemoryLockedClocks)(void *gpu, unsigned least, unsigned most);
	int (*nvmlDeviceSetGpuLockedClocks)(void *gpu, unsigned least, unsigned most);
	int (*nvmlDeviceResetMemoryLockedClocks)(void *gpu);
	int (*nvmlDeviceResetGpuLockedClocks)(void *gpu);
} lib;

struct wish {
	const char *memory, *graphics;  /* NULL: that clock is left alone */
	bool verbose;
};

struct held {
	void *gpu;
	unsigned memory, graphics;      /* MHz */
	bool memory_locked, graphics_locked;
};

static bool library_open(void)
{
	static const char *const files[] = { "libnvidia-ml.so.1", NULL };
#define X OPTIONAL_SYMBOL
	static const struct optional_symbol symbols[] = {
		X(nvmlInit_v2) X(nvmlDeviceGetCount_v2) X(nvmlDeviceGetHandleByIndex_v2) X(nvmlDeviceGetMinorNumber)
		X(nvmlDeviceGetMigMode) X(nvmlDeviceGetSupportedMemoryClocks) X(nvmlDeviceGetSupportedGraphicsClocks)
		X(nvmlDeviceSetMemoryLockedClocks) X(nvmlDeviceSetGpuLockedClocks) X(nvmlDeviceResetMemoryLockedClocks)
		X(nvmlDeviceResetGpuLockedClocks) { NULL, NULL }
	};

	return optional_load(files, symbols, NULL) == E_OK && !lib.nvmlInit_v2();
}

static struct wish wish_read(char *settings)
{
	struct wish w = { 0 };
	char *save = NULL;

	for (char *word = strtok_r(settings, ",", &save); word; word = strtok_r(NULL, ",", &save))
		if (!strcasecmp(word, "verbose"))
			w.verbose = true;
		else if (!strncasecmp(word, "memory=", 7))
			w.memory = word + 7;
		else
			w.graphics = word;
	return w;
}

static int fastest_first(const void *a, const void *b)
{
	return (*(const unsigned *)a < *(const unsigned *)b) - (*(const unsigned *)a > *(const unsigned *)b);
}

/* A number gets the slowest clock that is no slower, or the fastest.  0: the word names none. */
static unsigned clock_choose(const char *word, unsigned *mhz, unsigned count)
{
	unsigned long asked = strtoul(word, NULL, 10);

	if (!count)
		return 0;
	qsort(mhz, count, sizeof *mhz, fastest_first);
	if (!strcasecmp(word, "high"))
		return mhz[0];
	if (!strcasecmp(word, "highm1"))
		return mhz[count > 1];
	if (!strcasecmp(word, "medium"))
		return mhz[(count - 1) / 2];
	if (!strcasecmp(word, "low"))
		return mhz[count - 1];
	while (count > 1 && mhz[count - 1] < asked)
		count--;
	return asked ? mhz[count - 1] : 0;
}

/* NULL also for a GPU that is divided: other jobs have parts of it. */
static void *gpu_find(unsigned long wanted)
{
	unsigned count = 0, minor, divided, next;
	void *gpu;

	if (lib.nvmlDeviceGetCount_v2(&count))
		return NULL;
	for (unsigned i = 0; i < count; i++)
		if (!lib.nvmlDeviceGetHandleByIndex_v2(i, &gpu) && !lib.nvmlDeviceGetMinorNumber(gpu, &minor) && minor == wanted)
			return !lib.nvmlDeviceGetMigMode(gpu, &divided, &next) && divided ? NULL : gpu;
	return NULL;
}

/* From the slowest clock, which clock_choose() has sorted to the end, up to the one asked for: an idle GPU saves power. */
static bool clocks_lock(struct held *h, const struct wish *w)
{
	unsigned mhz[CLOCKS_MAX], count = CLOCKS_MAX;

	if (!h->gpu || lib.nvmlDeviceGetSupportedMemoryClocks(h->gpu, &count, mhz))
		return false;
	h->memory = clock_choose(w->memory ? w->memory : "high", mhz, count);
	if (!h->memory)
		return false;
	if (w->memory && count > 1) {           /* GPUs with one such clock refuse to lock it */
		h->memory_locked = !lib.nvmlDeviceSetMemoryLockedClocks(h->gpu, mhz[count - 1], h->memory);
		if (!h->memory_locked)
			return false;
	}
	count = CLOCKS_MAX;
	if (w->graphics && !lib.nvmlDeviceGetSupportedGraphicsClocks(h->gpu, h->memory, &count, mhz))
		h->graphics = clock_choose(w->graphics, mhz, count);
	h->graphics_locked = h->graphics && !lib.nvmlDeviceSetGpuLockedClocks(h->gpu, mhz[count - 1], h->graphics);
	return h->graphics_locked || !w->graphics;
}

static void clocks_show(struct strbuf *b, const struct held *h, const struct wish *w)
{
	strbuf_add(b, "GpuFreq=");
	if (w->memory)
		strbuf_printf(b, "memory_freq:%u%s", h->memory, w->graphics ? "," : "");
	if (w->graphics)
		strbuf_printf(b, "graphics_freq:%u", h->graphics);
	strbuf_addc(b, '\n');
}

static bool say(const char *text)
{
	return send(STDIN_FILENO, text, strlen(text) + 1, MSG_NOSIGNAL) > 0;
}

int gpu_clocks_serve(char *settings, char **minors)
{
	const struct wish w = wish_read(settings);
	struct held all[GPUS_MAX] = { 0 };
	unsigned count = 0, set = 0;
	struct strbuf said = { 0 };
	bool stuck = false;
	char byte;

	(void)signal(SIGTERM, SIG_IGN);
	(void)setsid();         /* slurmd kills the session of a slurmstepd that has died */
	if (!library_open())
		return !say(GPU_CLOCKS_NONE);
	for (; (w.memory || w.graphics) && minors[count] && count < GPUS_MAX; count++) {
		all[count].gpu = gpu_find(strtoul(minors[count], NULL, 10));
		if (clocks_lock(&all[count], &w) && !set++ && w.verbose)
			clocks_show(&said, &all[count], &w);
	}
	if (set < count)
		strbuf_printf(&said, "GpuFreq: %u of %u GPUs do not take these frequencies\n", count - set, count);
	if (say(said.s ? said.s : ""))
		while (recv(STDIN_FILENO, &byte, 1, 0) > 0)
			;
	strbuf_fini(&said);
	for (const struct held *h = all; h < all + count; h++) {
		stuck |= h->memory_locked && lib.nvmlDeviceResetMemoryLockedClocks(h->gpu);
		stuck |= h->graphics_locked && lib.nvmlDeviceResetGpuLockedClocks(h->gpu);
	}
	return !say(stuck ? "the driver has refused" : "");
}
