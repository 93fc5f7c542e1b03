/* SPDX-License-Identifier: Apache-2.0
 *
 * The partitions that a job names, in the order in which it is tried in them. */
#include "slurmctld/core/sched/sched_i.h"
#include "slurmctld/core/state/resv.h"

static int tier_cmp(const struct part *a, const struct part *b)
{
	if (a->priority_tier != b->priority_tier)
		return a->priority_tier > b->priority_tier ? -1 : 1;
	return 0;
}

/* Partitions are ordered by tier, then by the priority that a job has in them. */
static int part_cmp(const struct core *c, const struct part *a, const struct part *b)
{
	int by_tier = tier_cmp(a, b);

	if (by_tier || !c->conf->priorityweightpartition || !sched_is_multifactor(c))
		return by_tier;
	return (a->priority_job_factor < b->priority_job_factor) -
		(a->priority_job_factor > b->priority_job_factor);
}

static int by_tier(const struct core *c, const struct part *a, const struct part *b)
{
	(void)c;
	return tier_cmp(a, b);
}

uint32_t parts_of_text(const struct core *c, const char *text, bool tiers_alone, struct part **part, uint32_t max)
{
	int (*cmp)(const struct core *, const struct part *, const struct part *) =
		tiers_alone ? by_tier : part_cmp;
	uint32_t n = 0;
	char name[256];

	while (text && *text) {
		size_t len = strcspn(text, ",");
		struct part *p;

		if (len < sizeof(name) && len > 0) {
			memcpy(name, text, len);
			name[len] = '\0';
			p = part_find(c, name);
			if (p && !p->deleted && n < max) {
				uint32_t at = n++;

				/* stable: equals stay in the order named */
				while (at && cmp(c, p, part[at - 1]) < 0) {
					part[at] = part[at - 1];
					at--;
				}
				part[at] = p;
			}
		}
		text += len + (text[len] == ',');
	}
	return n;
}

/* Where the reservations of a job say in which partitions it is tried, their names. */
const char *text_of_resvs(const struct core *c, const struct job *j, char *text, size_t size)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t n = resv_parts(c, j, part, JOB_PARTS_MAX);
	size_t len = 0;

	*text = '\0';
	for (uint32_t i = 0; i < n && len < size; i++)
		len += (size_t)snprintf(text + len, size - len, "%s%s", i ? "," : "", part[i]->name);
	return text;
}

uint32_t job_parts(const struct core *c, const struct job *j, struct part **part, uint32_t max)
{
	const char *text = job_str(j, JS_PARTITION);
	char own[PARTS_TEXT];

	if (resv_names_parts(c, j))
		return parts_of_text(c, text_of_resvs(c, j, own, sizeof(own)), true, part, max);
	if (text && strchr(text, ','))
		return parts_of_text(c, text, false, part, max);
	if (!j->part || j->part->deleted || !max)
		return 0;
	part[0] = j->part;
	return 1;
}

bool goes_by_its_list(const struct core *c, const struct job *j)
{
	for (const struct resv *v = c->resv_first; v && !job_str(j, JS_RESERVATION); v = v->next)
		if (v->flags & RESV_MAGNETIC)
			return false;
	return !j->batch && !j->rare->deadline && !resv_names_parts(c, j);
}

uint32_t job_parts_if_sent(const struct core *c, const struct job *j, struct part **part, uint32_t max)
{
	const char *text = job_str(j, JS_PARTITION);

	if (!j->listed && text && strchr(text, ',') && goes_by_its_list(c, j))
		return parts_of_text(c, text, true, part, max);
	return job_parts(c, j, part, max);
}
