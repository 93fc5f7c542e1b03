/* SPDX-License-Identifier: Apache-2.0
 *
 * umask and resource limits that travel in the environment. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "slurmd/stepd/step.h"
#include "wire/base/log.h"

static const struct limit {
	const char *name;
	int resource;
} limits[] = {
	{ "CPU", RLIMIT_CPU }, { "FSIZE", RLIMIT_FSIZE }, { "DATA", RLIMIT_DATA },
	{ "STACK", RLIMIT_STACK }, { "CORE", RLIMIT_CORE }, { "RSS", RLIMIT_RSS },
	{ "NPROC", RLIMIT_NPROC }, { "NOFILE", RLIMIT_NOFILE },
	{ "MEMLOCK", RLIMIT_MEMLOCK }, { "AS", RLIMIT_AS }
};

void step_umask(struct step *s)
{
	const char *text = envv_get(&s->env, "SLURM_UMASK");

	if (!text)
		return;
	s->umask = (mode_t)strtoul(text, NULL, 8) & 0777;
	s->have_umask = true;
	umask(s->umask);
	if (s->kind != KIND_TASKS || s->id.step_id == STEP_INTERACTIVE)
		envv_unset(&s->env, "SLURM_UMASK");
}

/* Is the limit, or the word, in the list?  "RLIMIT_NOFILE" is another name of NOFILE. */
static bool list_has(const char *list, const char *name)
{
	size_t n = strlen(name);

	for (const char *p = list; p && *p; p += strcspn(p, ", \t\n"), p += *p != '\0') {
		p += strncasecmp(p, "RLIMIT_", 7) == 0 ? 7 : 0;
		if (strcspn(p, ", \t\n") == n && strncasecmp(p, name, n) == 0)
			return true;
	}
	return false;
}

/* Does the configuration let this limit travel? */
static bool limits_propagates(const struct conf *c, const char *name)
{
	const char *except = c->propagateresourcelimitsexcept;
	const char *list = c->propagateresourcelimits;

	if (except)
		return !list_has(except, "ALL") && !list_has(except, name);
	if (!list)
		return true;
	if (list_has(list, "NONE"))
		return false;
	return list_has(list, "ALL") || list_has(list, name);
}

static void limit_set(const struct step *s, struct envv *e, const struct limit *l)
{
	char name[32];
	const char *text;
	bool asked;
	rlim_t value;
	struct rlimit r;

	snprintf(name, sizeof name, "SLURM_RLIMIT_%s", l->name);
	text = envv_get(e, name);
	if (!text)
		return;
	asked = *text == 'U';
	value = (rlim_t)strtoul(text + asked, NULL, 10);
	envv_unset(e, name);
	if ((!asked && !limits_propagates(s->conf, l->name)) || getrlimit(l->resource, &r) < 0 ||
	    r.rlim_cur == value)
		return;
	r.rlim_cur = value;
	if (!asked && r.rlim_cur > r.rlim_max)
		r.rlim_cur = r.rlim_max;
	if (setrlimit(l->resource, &r) < 0 && asked) {
		if (value == RLIM_INFINITY)
			log_error("Can't propagate RLIMIT_%s of 'unlimited' from submit host: %s",
				  l->name, strerror(errno));
		else
			log_error("Can't propagate RLIMIT_%s of %lu from submit host: %s",
				  l->name, (unsigned long)value, strerror(errno));
	}
}

void step_memory_limits(const struct step *s, pid_t pid)
{
	rlim_t bytes = (rlim_t)s->mem_mb << 20;
	struct rlimit r;

	if (!bytes)
		return;
	if (prlimit(pid, RLIMIT_RSS, NULL, &r) == 0 && r.rlim_max > bytes) {
		r.rlim_max = r.rlim_cur = bytes;
		(void)prlimit(pid, RLIMIT_RSS, &r, NULL);
	}
	if (s->conf->vsizefactor && prlimit(pid, RLIMIT_AS, NULL, &r) == 0 && r.rlim_max > bytes) {
		r.rlim_max = r.rlim_cur = bytes / 100 * s->conf->vsizefactor;
		(void)prlimit(pid, RLIMIT_AS, &r, NULL);
	}
}

/* In the child, last before exec: a file size limit must not hit our log. */
void step_limits(const struct step *s, struct envv *e)
{
	for (size_t i = 0; i < sizeof limits / sizeof *limits; i++)
		limit_set(s, e, &limits[i]);
	step_memory_limits(s, 0);
}
