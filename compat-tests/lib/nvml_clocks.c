/* SPDX-License-Identifier: Apache-2.0
 *
 * The library of nvml_used.c with clocks.  The files "memory.N" and "graphics.N" in $CLOCKS say up to what GPU N is locked.
 * A range that keeps an idle GPU from its slowest clock is refused. */
#include "nvml_used.c"  /* NOLINT(bugprone-suspicious-include) */

static int list_tell(const unsigned *all, unsigned count, unsigned *room, unsigned *mhz)
{
	if (*room < count)
		return 7;       /* insufficient size */
	memcpy(mhz, all, count * sizeof *mhz);
	*room = count;
	return 0;
}

int nvmlDeviceGetSupportedMemoryClocks(void *g, unsigned *count, unsigned *mhz)
{
	lines_of(g, NULL, 0);           /* it may hang */
	return list_tell((unsigned[]){ 400, 1600 }, 2, count, mhz);
}

int nvmlDeviceGetSupportedGraphicsClocks(void *g, unsigned memory, unsigned *count, unsigned *mhz)
{
	(void)g;
	return list_tell((unsigned[]){ 300, 600, 900, 1200, 1500 }, memory == 400 ? 2 : 5, count, mhz);
}

static int lock(const void *g, const char *clock, unsigned mhz)
{
	char path[4096];
	FILE *f;

	(void)snprintf(path, sizeof path, "%s/%s.%u", getenv("CLOCKS"), clock, number(g));
	if (!mhz)
		return remove(path);
	f = fopen(path, "w");
	if (!f)
		return 999;     /* unknown error */
	(void)fprintf(f, "%u\n", mhz);
	return fclose(f);
}

int nvmlDeviceSetMemoryLockedClocks(void *g, unsigned least, unsigned most)
{
	return least != 400 || lock(g, "memory", most);
}

int nvmlDeviceSetGpuLockedClocks(void *g, unsigned least, unsigned most)
{
	return least != 300 || lock(g, "graphics", most);
}

int nvmlDeviceResetMemoryLockedClocks(void *g)
{
	return lock(g, "memory", 0);
}

int nvmlDeviceResetGpuLockedClocks(void *g)
{
	return lock(g, "graphics", 0);
}
