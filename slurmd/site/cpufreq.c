/* SPDX-License-Identifier: Apache-2.0
 *
 * See cpufreq.h.  The kernel sets a speed for each policy: one processor, or all that have one clock.
 *
 * Keeps: what a policy had before the first step stands in a file of the spool directory before anything is changed.
 * Each step daemon that uses the policy has a read lock on its record there, which the kernel takes back however that
 * process ends; whoever finds a record without locks restores it.  So steps may overlap, and their daemons be killed. */
#include "slurmd/site/cpufreq.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "slurmd/site/sysfile.h"
#include "wire/base/log.h"
#include "wire/base/mem.h"
#include "wire/cpu_freq.h"
#include "wire/types.h"

#define POLICY_DIR "%s/sys/devices/system/cpu/cpu%u/cpufreq"
#define RANGE_STEPS 64          /* of a driver that lists no frequencies */
#define LISTED_MAX 256

/* Record n of the file is of the policy whose first processor is n. */
struct speed {
	uint64_t least_khz, most_khz;   /* most_khz 0: the record is free */
	uint64_t set_khz;               /* under the governor userspace; 0 none */
	char governor[40];              /* "": it stays */
};

/* Closing any descriptor of the file would end all locks of this process: there is one. */
static int kept_fd = -1;

/* The byte after all records is locked by who reads or changes any. */
#define GUARD CPU_SETSIZE

static bool kept_lock(uint32_t record, short type, int how)
{
	struct flock l = { .l_type = type, .l_start = (off_t)(record * sizeof(struct speed)), .l_len = 1 };
	int rc;

	do
		rc = fcntl(kept_fd, how, &l);
	while (rc && errno == EINTR);
	return !rc && (how != F_GETLK || l.l_type == F_UNLCK);
}

static bool kept_open(const char *spool_dir, int create)
{
	char *path = mem_printf("%s/cpufreq", spool_dir);

	if (kept_fd < 0)
		kept_fd = open(path, O_RDWR | O_CLOEXEC | O_NOFOLLOW | create, 0600);
	free(path);
	return kept_fd >= 0 && kept_lock(GUARD, F_WRLCK, F_SETLKW);
}

/* False: the file ends before it. */
static bool kept_read(uint32_t policy, struct speed *out)
{
	if (pread(kept_fd, out, sizeof *out, (off_t)(policy * sizeof *out)) != sizeof *out)
		return false;
	out->governor[sizeof out->governor - 1] = '\0';
	return true;
}

static bool kept_write(uint32_t policy, const struct speed *v)
{
	return pwrite(kept_fd, v, sizeof *v, (off_t)(policy * sizeof *v)) == sizeof *v;
}

/* ---- one policy -------------------------------------------------------- */

static bool speed_read(const char *dir, struct speed *out)
{
	*out = (struct speed){ 0 };
	(void)sysfile_number(dir, "scaling_setspeed", &out->set_khz);
	return sysfile_number(dir, "scaling_min_freq", &out->least_khz) &&
		sysfile_number(dir, "scaling_max_freq", &out->most_khz) &&
		sysfile_text(dir, "scaling_governor", out->governor, sizeof out->governor);
}

static bool khz_write(const char *dir, const char *name, uint64_t khz)
{
	char text[24];

	(void)snprintf(text, sizeof text, "%llu", (unsigned long long)khz);
	return sysfile_write(dir, name, text);
}

/* Older kernels refuse a least frequency above the greatest: the bound that makes room goes first. */
static bool speed_write(const char *dir, const struct speed *v)
{
	uint64_t most = 0;

	(void)sysfile_number(dir, "scaling_max_freq", &most);
	return (v->least_khz <= most || khz_write(dir, "scaling_max_freq", v->most_khz)) &&
		khz_write(dir, "scaling_min_freq", v->least_khz) && khz_write(dir, "scaling_max_freq", v->most_khz) &&
		(!*v->governor || sysfile_write(dir, "scaling_governor", v->governor)) &&
		(!v->set_khz || !streq(v->governor, "userspace") || khz_write(dir, "scaling_setspeed", v->set_khz));
}

static int khz_compare(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return (x > y) - (x < y);
}

/* The frequencies that the driver lists, ascending; how many. */
static uint32_t khz_listed(const char *dir, uint64_t v[LISTED_MAX])
{
	char text[4096] = "", *p = text;
	uint32_t n = 0;

	(void)sysfile_text(dir, "scaling_available_frequencies", text, sizeof text);
	while (n < LISTED_MAX && (v[n] = strtoull(p, &p, 10)))
		n++;
	qsort(v, n, sizeof *v, khz_compare);
	return n;
}

/* What a word stands for, or the next frequency that there is from a number on. */
static uint64_t khz_of(const char *dir, const struct speed *own, uint32_t asked)
{
	uint64_t v[LISTED_MAX];
	uint32_t n = khz_listed(dir, v), at = 0;

	if (!n && !(asked & FREQ_WORD))
		return asked < own->least_khz ? own->least_khz : asked > own->most_khz ? own->most_khz : asked;
	if (!n) {
		for (; n < RANGE_STEPS - 1; n++)
			v[n] = own->least_khz + (own->most_khz - own->least_khz) / (RANGE_STEPS - 1) * n;
		v[n++] = own->most_khz;
	}
	if (asked == FREQ_LOW)
		return v[0];
	if (asked == FREQ_MEDIUM)
		return v[(n - 1) / 2];
	if (asked == FREQ_BELOW_HIGH)
		return v[n > 1 ? n - 2 : 0];
	while (at + 1 < n && v[at] < asked)
		at++;
	return v[at];
}

/* The kernel's name of a governor, if this policy has it; else "". */
static void governor_of(const char *dir, uint32_t governor, char *name, size_t size)
{
	const char *word = cpu_freq_word(governor);
	char all[512] = "", *rest = all;

	*name = '\0';
	(void)sysfile_text(dir, "scaling_available_governors", all, sizeof all);
	for (const char *one; word && (one = strsep(&rest, " "));)
		if (!strcasecmp(one, word))
			(void)snprintf(name, size, "%s", one);
}

static enum err policy_set(const char *dir, const struct speed *own, const struct cpufreq_wish *w, struct err_text *why)
{
	bool fixed = w->most != NO_VAL && (w->governor == FREQ_USERSPACE || w->least == NO_VAL);
	struct speed v = *own;

	governor_of(dir, w->governor, v.governor, sizeof v.governor);
	if (w->most != NO_VAL) {
		v.most_khz = khz_of(dir, own, w->most);
		v.least_khz = fixed ? v.most_khz : khz_of(dir, own, w->least);
		v.least_khz = v.least_khz < v.most_khz ? v.least_khz : v.most_khz;
		v.set_khz = v.most_khz;
	}
	if (!speed_write(dir, &v))
		return err_set(why, E_FAIL, "%s: %s", dir, strerror(errno));
	/* two equal bounds need no governor */
	if (!*v.governor && !fixed && w->governor != NO_VAL)
		return err_set(why, E_FAIL, "%s has no such governor", dir);
	return E_OK;
}

/* done: the policies that this step has set already. */
static enum err policy_take(const char *dir, uint32_t cpu, cpu_set_t *done, const struct cpufreq_wish *w, struct err_text *why)
{
	struct speed own;
	uint64_t first;
	uint32_t policy = sysfile_number(dir, "related_cpus", &first) && first < cpu ? (uint32_t)first : cpu;

	if (CPU_ISSET(policy, done))
		return E_OK;
	CPU_SET(policy, done);
	if ((!kept_read(policy, &own) || !own.most_khz) && (!speed_read(dir, &own) || !kept_write(policy, &own)))
		return err_set(why, E_FAIL, "the speed in %s cannot be noted: %s", dir, strerror(errno));
	(void)kept_lock(policy, F_RDLCK, F_SETLK);
	return policy_set(dir, &own, w, why);
}

/* ---- all --------------------------------------------------------------- */

enum err cpufreq_take(const char *root, const char *spool_dir, const cpu_set_t *cpus, const struct cpufreq_wish *wish,
		      struct err_text *why)
{
	enum err e = E_OK;
	cpu_set_t done;

	if (!kept_open(spool_dir, O_CREAT))
		return err_set(why, E_FAIL, "%s/cpufreq: %s", spool_dir, strerror(errno));
	CPU_ZERO(&done);
	for (uint32_t cpu = 0; cpu < CPU_SETSIZE; cpu++) {
		char *dir = CPU_ISSET(cpu, cpus) ? mem_printf(POLICY_DIR, root, cpu) : NULL;

		if (dir && policy_take(dir, cpu, &done, wish, e ? NULL : why) != E_OK)
			e = E_FAIL;
		free(dir);
	}
	(void)kept_lock(GUARD, F_UNLCK, F_SETLK);
	return e;
}

void cpufreq_release(const char *root, const char *spool_dir)
{
	bool open = kept_open(spool_dir, 0);
	struct speed own;

	for (uint32_t policy = 0; open && policy < CPU_SETSIZE && kept_read(policy, &own); policy++) {
		char *dir;

		if (!own.most_khz || !kept_lock(policy, F_WRLCK, F_GETLK))
			continue;
		dir = mem_printf(POLICY_DIR, root, policy);
		if (!speed_write(dir, &own))
			log_error("%s has not got its speed back: %s", dir, strerror(errno));
		(void)kept_write(policy, &(struct speed){ 0 });
		free(dir);
	}
	if (kept_fd >= 0)
		close(kept_fd);
	kept_fd = -1;
}

static uint32_t cpufreq_nominal(void)
{
	FILE *f = fopen("/proc/cpuinfo", "re");
	char line[256];
	uint32_t mhz = 0;

	while (f && fgets(line, sizeof line, f) && *line != '\n' && sscanf(line, "cpu MHz : %u", &mhz) != 1)
		;
	if (f)
		(void)fclose(f);
	return mhz * 1000;
}

uint32_t cpufreq_now(uint32_t cpu)
{
	static uint32_t nominal = NO_VAL;
	char dir[80];
	uint64_t khz;

	(void)snprintf(dir, sizeof dir, POLICY_DIR, "", cpu);
	if (sysfile_number(dir, "scaling_cur_freq", &khz))
		return (uint32_t)khz;
	if (nominal == NO_VAL)
		nominal = cpufreq_nominal();
	return nominal;
}
