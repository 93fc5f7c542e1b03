/* SPDX-License-Identifier: Apache-2.0
 *
 * See bmcpower.h.  The one line is "microjoules microwatts from until", with milliseconds of the monotonic clock.
 * Steps outlive an upgrade: another layout needs another name. */
#include "slurmd/site/bmcpower.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "slurmd/site/sysfile.h"
#include "wire/base/mem.h"

#define FILE_NAME "bmc_power"

bool bmc_power_read(const char *spool_dir, uint64_t *microjoules, uint64_t *microwatts)
{
	uint64_t energy, power, from, until, now;
	char line[128];

	if (!sysfile_text(spool_dir, FILE_NAME, line, sizeof line) ||
	    sscanf(line, "%" SCNu64 " %" SCNu64 " %" SCNu64 " %" SCNu64, &energy, &power, &from, &until) != 4)
		return false;
	now = (uint64_t)clock_mono_usec() / 1000;
	if (now < from)         /* the machine has booted since */
		power = 0;
	*microjoules = energy + power / 1000 * ((now < until ? now : until) - from);
	*microwatts = now < until ? power : 0;
	return true;
}

bool bmc_power_note(const char *spool_dir, uint64_t microwatts, uint64_t hold_sec)
{
	char *path = mem_printf("%s/" FILE_NAME, spool_dir), *fresh = mem_printf("%s.%d", path, (int)getpid());
	uint64_t energy = 0, before, now;
	FILE *f = fopen(fresh, "we");
	bool good = false;

	if (f) {
		(void)bmc_power_read(spool_dir, &energy, &before);
		now = (uint64_t)clock_mono_usec() / 1000;
		good = fprintf(f, "%" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 "\n", energy, microwatts, now, now + hold_sec * 1000) > 0;
		good = !fclose(f) && good && !rename(fresh, path);
		if (!good)
			(void)unlink(fresh);
	}
	free(fresh);
	free(path);
	return good;
}
