/* SPDX-License-Identifier: Apache-2.0
 *
 * Counters of energy and speeds of processors, on imitations of /sys. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "slurmd/site/cpufreq.h"
#include "slurmd/site/meter.h"
#include "slurmd/site/sysfile.h"
#include "wire/base/mem.h"
#include "wire/base/tap.h"
#include "wire/cpu_freq.h"
#include "wire/types.h"

#define RAPL "acct_gather_energy/rapl"
#define ZONE "sys/class/powercap/intel-rapl:"
#define CPU "sys/devices/system/cpu/cpu"

static char root[] = "/tmp/machine.XXXXXX";

static void shell(const char *command)
{
	char *line = mem_printf("cd %s && %s", root, command);

	if (system(line))
		ok(false, "%s", command);
	free(line);
}

static void zone(const char *id, const char *name, unsigned joules)
{
	char *command = mem_printf("mkdir -p " ZONE "%s && cd " ZONE "%s && echo %s > name && echo %u000000 > energy_uj && "
				   "echo 262000000000 > max_energy_range_uj", id, id, name, joules);

	shell(command);
	free(command);
}

static void energy(void)
{
	struct err_text why = { "" };
	struct meter_reading r;
	struct meter *m;

	ok(!meter_open(root, RAPL, NULL, 0, &why) && strstr(why.text, "powercap"), "no counters: %s", why.text);
	zone("0", "package-0", 261000);
	zone("0:0", "core", 1);
	zone("0:1", "dram", 10);
	zone("1", "package-1", 500);
	zone("2", "psys", 1);
	ok(!meter_open(root, NULL, NULL, 0, NULL), "none is named");
	m = meter_open(root, "acct_gather_energy/ipmi," RAPL, NULL, 5000, NULL);
	zone("0", "package-0", 261900);
	zone("0:0", "core", 700);
	zone("0:1", "dram", 110);
	zone("2", "psys", 5000);
	r = meter_read(m, 15000);
	ok(r.joules == 1000 && r.watts == 100, "packages and their memory count: %u J, %u W", (unsigned)r.joules, r.watts);
	zone("0", "package-0", 2900);
	r = meter_read(m, 25000);
	ok(r.joules == 4000 && r.watts == 300, "a counter begins again: %u J, %u W", (unsigned)r.joules, r.watts);
	ok(r.least_watts == 100 && r.mean_watts == 200 && r.most_watts == 300, "the least, mean and greatest power");
	zone("1", "package-1", 502);
	r = meter_read(m, 25001);
	ok(r.joules == 4002 && r.watts == 300, "a millisecond tells nothing of power");
	meter_close(m);
	shell("mkdir -p sys/devices/platform/aem.1 && cd sys/devices/platform/aem.1 && echo 7000000 > energy1_input");
	m = meter_open(root, "acct_gather_energy/ibmaem", NULL, 0, NULL);
	shell("cd sys/devices/platform/aem.1 && echo 9000000 > energy1_input && echo 150000000 > power1_average");
	r = meter_read(m, 10);
	ok(r.joules == 2 && r.watts == 150, "ibmaem counts in millionths");
	meter_close(m);
}

static bool has_speed(uint64_t least, uint64_t most, const char *governor)
{
	char *dir = mem_printf("%s/" CPU "0/cpufreq", root), text[40] = "";
	uint64_t a = 0, b = 0;

	(void)sysfile_number(dir, "scaling_min_freq", &a);
	(void)sysfile_number(dir, "scaling_max_freq", &b);
	(void)sysfile_text(dir, "scaling_governor", text, sizeof text);
	free(dir);
	return a == least && b == most && streq(text, governor);
}

static enum err take(int cpu, struct cpufreq_wish wish)
{
	cpu_set_t set;

	CPU_ZERO(&set);
	CPU_SET(cpu, &set);
	return cpufreq_take(root, root, &set, &wish, NULL);
}

/* Two processors with one clock, as on a Raspberry Pi; a driver without a list of frequencies, as intel_pstate. */
static void speeds(void)
{
	int status = -1;

	shell("mkdir -p " CPU "0/cpufreq " CPU "1 && ln -s ../cpu0/cpufreq " CPU "1/cpufreq && cd " CPU "0/cpufreq && "
	      "echo 0 1 > related_cpus && echo 1000000 > scaling_min_freq && echo 1630000 > scaling_max_freq && "
	      "echo powersave > scaling_governor && echo performance powersave > scaling_available_governors");
	ok(!take(0, (struct cpufreq_wish){ NO_VAL, FREQ_MEDIUM, FREQ_USERSPACE }) && has_speed(1310000, 1310000, "powersave"),
	   "one frequency without the governor userspace");
	fflush(stdout);
	if (!fork()) {
		enum err e = take(1, (struct cpufreq_wish){ 1200000, 9000000, FREQ_PERFORMANCE });

		cpufreq_release(root, root);
		_exit(e != E_OK);
	}
	ok(wait(&status) > 0 && !status && has_speed(1200000, 1630000, "performance"), "another step has come and gone");
	cpufreq_release(root, root);
	ok(has_speed(1000000, 1630000, "powersave"), "the last one restores what was before both");
	ok(take(0, (struct cpufreq_wish){ NO_VAL, NO_VAL, FREQ_ONDEMAND }) && has_speed(1000000, 1630000, "powersave"),
	   "a governor that the driver has not");
	ok(take(2, (struct cpufreq_wish){ NO_VAL, FREQ_LOW, FREQ_USERSPACE }), "a processor without a driver");
	cpufreq_release(root, root);
}

int main(void)
{
	if (!mkdtemp(root))
		return 1;
	energy();
	speeds();
	shell("rm -r \"$PWD\"");
	return tap_done();
}
