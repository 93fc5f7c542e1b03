/* SPDX-License-Identifier: Apache-2.0
 *
 * What the end of a partition means to jobs that name several. */
#include "slurmctld/core/state/records.h"
#include "wire/base/strbuf.h"

/* A list of which nothing would be left stays as it is. */
static bool list_drop_gone(const struct core *c, struct job *j, enum job_string which)
{
	const char *list = job_str(j, which);
	struct strbuf left = { 0 };
	const struct part *p;
	bool fewer;

	if (!list || !strchr(list, ','))
		return false;
	for (const char *names = list; (p = part_next_named(c, &names)); ) {
		strbuf_sep(&left, ",");
		strbuf_add(&left, p->name);
	}
	fewer = left.len && left.len < strlen(list);
	if (fewer)
		job_str_set(j, which, left.s);
	strbuf_fini(&left);
	return fewer;
}

void job_part_first(const struct core *c, struct job *j)
{
	const char *names = job_str(j, JS_PARTITION);
	struct part *first = part_next_named(c, &names);

	if (first)
		j->part = first;
}

bool job_drop_gone_parts(struct core *c, struct job *j)
{
	bool now = list_drop_gone(c, j, JS_PARTITION), again = list_drop_gone(c, j, JS_PARTITIONS);

	if (now || again)
		job_dirty(c, j);
	return now || again;
}
