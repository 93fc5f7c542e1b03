/* SPDX-License-Identifier: Apache-2.0
 *
 * The speed of processors while steps run on them (--cpu-freq, CpuFreqDef), and their own afterwards. */
#ifndef SLURMD_SITE_CPUFREQ_H
#define SLURMD_SITE_CPUFREQ_H

#include <sched.h>
#include <stdint.h>

#include "wire/base/err.h"

/* As the protocol has them: kHz or a word (wire/cpu_freq.h); NO_VAL: not said. */
struct cpufreq_wish {
	uint32_t least, most, governor;
};

/* These processors run so until this process calls cpufreq_release(), or ends.  root is "" but in tests.
 * E_FAIL: not all of them do, and why tells of the first. */
enum err cpufreq_take(const char *root, const char *spool_dir, const cpu_set_t *cpus, const struct cpufreq_wish *wish,
		      struct err_text *why);
/* Processors that no other living process has taken run as they did before the first took them. */
void cpufreq_release(const char *root, const char *spool_dir);
/* At which kHz that processor runs now; without a driver, what /proc/cpuinfo said first.  0: not known. */
uint32_t cpufreq_now(uint32_t cpu);

#endif
