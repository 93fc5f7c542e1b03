/* SPDX-License-Identifier: Apache-2.0
 *
 * The grammar in which jobs say that they wait for others.  Whether a
 * condition is met is judged in core/job/depend.c. */
#include <stdlib.h>
#include <strings.h>

#include "slurmctld/core/state/depend_list.h"
#include "slurmctld/core/state/records.h"

static const struct {
	const char *name;
	enum depend_kind kind;
} kinds[] = {
	{ "aftercorr", AFTER_CORR }, { "afterany", AFTER_ANY }, { "afternotok", AFTER_NOT_OK },
	{ "afterok", AFTER_OK }, { "afterburstbuffer", AFTER_BURST }, { "after", AFTER },
	{ "expand", EXPAND }, { "singleton", SINGLETON },
};

static bool number(const char **p, uint32_t *out)
{
	char *end;
	unsigned long v = strtoul(*p, &end, 10);

	if (end == *p || v >= NO_VAL)
		return false;
	*p = end;
	*out = (uint32_t)v;
	return true;
}

/* "(unfulfilled)" as shown to users; *p is after it.  False: it has no end. */
static bool shown_state(const char **p, struct cond *d)
{
	d->failed = strncmp(*p, "(failed)", 8) == 0;
	if (**p != '(')
		return true;
	*p += strcspn(*p, ")");
	return *(*p)++ == ')';
}

/* "12", "12_3" or "12_*" */
static bool job_or_task(const char **p, struct cond *d)
{
	d->task = NO_VAL;
	if (!number(p, &d->job_id))
		return false;
	if (**p != '_')
		return true;
	++*p;
	if (**p == '*') {
		d->task = INFINITE;
		++*p;
		return true;
	}
	return number(p, &d->task);
}

/* ":12_3+5"; *p is after it. */
static bool depend_target(const char **p, struct cond *d)
{
	if (**p != ':')
		return false;
	++*p;
	if (!job_or_task(p, d))
		return false;
	if (**p == '+') {       /* of this and all that follow, though only `after` minds */
		++*p;
		if (!number(p, &d->delay_min) || !d->delay_min)
			return false;
	}
	return shown_state(p, d);
}

static enum depend_kind kind_of(const char **p)
{
	for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++) {
		size_t n = strlen(kinds[i].name);

		if (strncasecmp(*p, kinds[i].name, n) == 0 &&
		    ((*p)[n] == ':' || kinds[i].kind == SINGLETON)) {
			*p += n;
			return kinds[i].kind;
		}
	}
	return BAD;
}

bool depend_walk(const char *text, bool *any, depend_visit *visit, void *arg)
{
	const char *p = text;
	char sep = 0;

	*any = false;
	while (*p) {
		struct cond d = { .kind = AFTER_OK };
		const char *from = p;

		if (*p >= '0' && *p <= '9') {   /* old form: plain job id is afterany */
			d.kind = AFTER_ANY;
			if (!job_or_task(&p, &d))
				return false;
			visit(arg, &d, from, p);
		} else {
			d.kind = kind_of(&p);
			if (d.kind == BAD)
				return false;
			if (d.kind == SINGLETON) {
				if (!shown_state(&p, &d))
					return false;
				visit(arg, &d, from, p);
			} else {
				do {
					if (!depend_target(&p, &d))
						return false;
					visit(arg, &d, from, p);
				} while (*p == ':');
			}
		}
		if (!*p)
			break;
		if ((*p != ',' && *p != '?') || (sep && *p != sep))
			return false;
		sep = *p++;
		*any = sep == '?';
		if (!*p)
			return false;
	}
	return true;
}

const char *depend_kind_name(enum depend_kind kind)
{
	for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++)
		if (kinds[i].kind == kind)
			return kinds[i].name;
	return "";
}
