/* SPDX-License-Identifier: Apache-2.0
 *
 * Which processors a step may give which speed: those that its tasks cannot leave, and the governors that the site allows. */
#include "conf/suboptions.h"
#include "slurmd/site/cpufreq.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/track/cgroup.h"
#include "wire/base/log.h"
#include "wire/cpu_freq.h"
#include "wire/proto/alloc.h"
#include "wire/proto/step.h"

static uint32_t speed_said(uint32_t v)
{
	return v ? v : NO_VAL;
}

static bool speed_applies(const struct step *s)
{
	if (s->kind == KIND_BATCH)
		return conf_sub_set(s->conf, CONF_SUB(launchparameters, batch_step_set_cpu_freq));
	return s->id.step_id != STEP_INTERACTIVE ||
		conf_sub_set(s->conf, CONF_SUB(launchparameters, interactive_step_set_cpu_freq));
}

static bool speed_cpus(const struct step *s, cpu_set_t *out)
{
	CPU_ZERO(out);
	for (uint32_t i = 0; i < s->task_count; i++)
		if (s->tasks[i].cpus)
			CPU_OR(out, out, s->tasks[i].cpus);
	return CPU_COUNT(out) || (cgroup_confines() && step_cpus_given(s, out));
}

void step_speed_begin(const struct step *s)
{
	struct cpufreq_wish w = {
		.least = speed_said(s->launch ? s->launch->cpu_freq_min : s->batch->cpu_freq_min),
		.most = speed_said(s->launch ? s->launch->cpu_freq_max : s->batch->cpu_freq_max),
		.governor = speed_said(s->launch ? s->launch->cpu_freq_gov : s->batch->cpu_freq_gov),
	};
	bool asked = w.most != NO_VAL || w.governor != NO_VAL;
	struct err_text why = { "" };
	cpu_set_t cpus;

	if (!speed_applies(s) || (!asked && speed_said(s->conf->cpufreqdef) == NO_VAL))
		return;
	if (w.most != NO_VAL && w.least == NO_VAL && w.governor == NO_VAL)      /* as older clients ask for one frequency */
		w.governor = FREQ_USERSPACE;
	/* clients refuse that, too, but they are the user's */
	if (w.governor != NO_VAL && w.governor != s->conf->cpufreqdef && w.governor & ~s->conf->cpufreqgovernors) {
		log_error("--cpu-freq has no effect: CpuFreqGovernors does not allow its governor");
		return;
	}
	if (w.governor == NO_VAL)
		w.governor = speed_said(s->conf->cpufreqdef);
	if (!speed_cpus(s, &cpus))
		err_set(&why, E_FAIL, "its tasks are bound to no CPUs (TaskPlugin, --cpu-bind)");
	else if (cpufreq_take("", s->start.spool_dir, &cpus, &w, &why) == E_OK)
		return;
	if (asked)
		log_info("--cpu-freq is not served in full: %s", why.text);
	else
		log_verbose("CpuFreqDef is not served in full: %s", why.text);
}

void step_speed_end(const struct step *s)
{
	cpufreq_release("", s->start.spool_dir);
}
