/* SPDX-License-Identifier: Apache-2.0
 *
 * See meter.h.  rapl: packages and their memory, as the kernel's powercap has them for Intel and AMD alike; cores and
 * graphics are parts of a package, and psys has them all again.  pm_counters and ibmaem: the whole machine. */
#include "slurmd/site/meter.h"

#include <glob.h>
#include <stdlib.h>
#include <string.h>

#include "conf/gather.h"
#include "slurmd/site/bmcpower.h"
#include "slurmd/site/gpupower.h"
#include "slurmd/site/sysfile.h"
#include "wire/base/mem.h"
#include "wire/base/words.h"

#define MILLION 1000000
#define WATTS_MS 1000           /* power that is reckoned from a shorter time is noise */

static const struct meter_kind {
	const char *name, *dirs;
	const char *energy, *power;     /* files; power NULL: it is reckoned */
	uint64_t micro;                 /* microjoules or microwatts in one of their units */
	bool zones;
} kinds_served[] = {
	{ "acct_gather_energy/rapl", "/sys/class/powercap/intel-rapl:*", "energy_uj", NULL, 1, true },
	{ "acct_gather_energy/pm_counters", "/sys/cray/pm_counters", "energy", "power", MILLION, false },
	{ "acct_gather_energy/ibmaem", "/sys/devices/platform/aem.1", "energy1_input", "power1_average", 1, false },
};

struct counter {
	const struct gpu_choice *gpus;  /* for a counter that slurmd keeps ... */
	bool bmc;                       /* ... of the whole board, not of GPUs.  Or else: */
	const struct meter_kind *kind;
	char *dir;
	uint64_t last, range;           /* range: where it begins again; 0 not known */
	uint64_t used_uj, marked_uj, microwatts;
};

struct meter {
	struct counter *v;
	uint32_t count;
	int64_t opened_ms, marked_ms;
	uint32_t least_watts, most_watts;
};

static bool zone_counts(const char *dir)
{
	char name[64];

	return sysfile_text(dir, "name", name, sizeof name) && (!strncmp(name, "package-", 8) || streq(name, "dram"));
}

static void counter_keep(struct meter *m, const struct counter *k)
{
	m->v = mem_realloc(m->v, (m->count + 1) * sizeof *m->v);
	m->v[m->count++] = *k;
}

static void counters_add(struct meter *m, const char *root, const struct meter_kind *kind)
{
	char *pattern = mem_printf("%s%s", root, kind->dirs);
	glob_t found = { 0 };

	(void)glob(pattern, 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		struct counter k = { .kind = kind };
		const char *dir = found.gl_pathv[i];

		if ((kind->zones && !zone_counts(dir)) || !sysfile_number(dir, kind->energy, &k.last))
			continue;
		(void)sysfile_number(dir, "max_energy_range_uj", &k.range);
		k.dir = mem_strdup(dir);
		counter_keep(m, &k);
	}
	globfree(&found);
	free(pattern);
}

struct meter *meter_open(const char *root, const char *kinds, const struct gpu_choice *gpus, int64_t now_ms, struct err_text *why)
{
	struct meter m = { .opened_ms = now_ms, .marked_ms = now_ms, .least_watts = UINT32_MAX };

	for (size_t i = 0; i < sizeof kinds_served / sizeof *kinds_served; i++) {
		const struct meter_kind *kind = &kinds_served[i];
		uint32_t before = m.count;

		if (!words_have(kinds, kind->name))
			continue;
		counters_add(&m, root, kind);
		if (m.count == before)
			err_set(why, E_FAIL, "%s measures nothing here: no %s/%s can be read", kind->name, kind->dirs, kind->energy);
	}
	if (gpus && words_have(kinds, GPU_POWER_PLUGIN)) {
		struct counter k = { .gpus = gpus };

		(void)gpu_power_read(gpus, &k.last, &k.microwatts);     /* a file that comes later begins at 0 */
		counter_keep(&m, &k);
	}
	if (gpus && words_among(kinds, BMC_PLUGINS)) {
		struct counter k = { .gpus = gpus, .bmc = true };

		(void)bmc_power_read(gpus->spool_dir, &k.last, &k.microwatts);
		counter_keep(&m, &k);
	}
	return m.count ? memcpy(mem_alloc(sizeof m), &m, sizeof m) : NULL;
}

/* since_ms: the time since the last mark, if this reading is the next; else 0. */
static void counter_read(struct counter *k, int64_t since_ms)
{
	uint64_t v;

	/* one that cannot be read just now has it all the next time; one that was reset has lost it */
	if (sysfile_number(k->dir, k->kind->energy, &v)) {
		k->used_uj += (v >= k->last ? v - k->last : k->range >= k->last ? k->range - k->last + v : 0) * k->kind->micro;
		k->last = v;
	}
	if (k->kind->power && sysfile_number(k->dir, k->kind->power, &v))
		k->microwatts = v * k->kind->micro;
	else if (since_ms)
		k->microwatts = (k->used_uj - k->marked_uj) * 1000 / (uint64_t)since_ms;
	if (since_ms)
		k->marked_uj = k->used_uj;
}

static void kept_read(struct counter *k)
{
	uint64_t v;

	if (k->bmc ? !bmc_power_read(k->gpus->spool_dir, &v, &k->microwatts) : !gpu_power_read(k->gpus, &v, &k->microwatts))
		return;
	k->used_uj += v >= k->last ? v - k->last : 0;   /* somebody has removed the file */
	k->last = v;
}

static uint64_t whole_units(uint64_t micro)
{
	return (micro + MILLION / 2) / MILLION;
}

struct meter_reading meter_read(struct meter *m, int64_t now_ms)
{
	int64_t since_ms = now_ms - m->marked_ms >= WATTS_MS ? now_ms - m->marked_ms : 0, age_ms = now_ms - m->opened_ms;
	uint64_t uj = 0, microwatts = 0;
	struct meter_reading r;

	for (uint32_t i = 0; i < m->count; i++) {
		if (m->v[i].gpus)
			kept_read(&m->v[i]);
		else
			counter_read(&m->v[i], since_ms);
		uj += m->v[i].used_uj;
		microwatts += m->v[i].microwatts;
	}
	m->marked_ms += since_ms;
	r.joules = whole_units(uj);
	r.watts = (uint32_t)whole_units(microwatts);
	r.mean_watts = age_ms >= WATTS_MS ? (uint32_t)whole_units(uj / (uint64_t)age_ms * 1000) : r.watts;
	if (since_ms) {
		m->least_watts = r.watts < m->least_watts ? r.watts : m->least_watts;
		m->most_watts = r.watts > m->most_watts ? r.watts : m->most_watts;
	}
	r.least_watts = r.watts < m->least_watts ? r.watts : m->least_watts;
	r.most_watts = r.watts > m->most_watts ? r.watts : m->most_watts;
	return r;
}

void meter_close(struct meter *m)
{
	for (uint32_t i = 0; m && i < m->count; i++)
		free(m->v[i].dir);
	if (m)
		free(m->v);
	free(m);
}
