/* SPDX-License-Identifier: Apache-2.0
 *
 * The partitions that a job names, in the order in which it is tried in them. */
#include "slurmctld/core/assoc/assoc.h"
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

/* ---- a new job of srun or salloc --------------------------------------- */
/* Slurm tries it in the order of its list before it answers.  Some it leaves to its scheduler, like batch jobs. */
static bool goes_by_its_list(const struct core *c, const struct job *j)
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

#define LIMIT_LOOKS_MOST 100    /* groups of a queue: beyond them one is taken to want nodes */

static bool waits_at_limit(const struct job *j)
{
	return assoc_is_limit(j->reason) || j->reason == WAIT_PART_TIME_LIMIT || j->reason == WAIT_PART_NODE_LIMIT;
}

static bool wants_nodes(const struct part_queue *q)
{
	struct tree_node *n = tree_node_first(q->groups);

	for (uint32_t i = 0; n && i < LIMIT_LOOKS_MOST && waits_at_limit(group_head(group_of(n))->job); i++)
		n = tree_node_above(q->groups, &n->key);
	return n;
}

/* A partition is withheld for any job that ranks between the job's priorities, also for one that wants none of its nodes. */
static bool is_open_to(const struct core *c, const struct part_queue *q, const struct part *p)
{
	for (uint32_t k = 0; k < q->part_count; k++)
		if (q->part[k] == p)
			return true;
	for (uint32_t i = 0; i < c->sched->queue_count; i++) {
		const struct part_queue *other = c->sched->queue[i];

		for (uint32_t k = 0; other != q && k < other->part_all; k++)
			if (bitset_overlap(other->part[k]->nodes, p->nodes) && wants_nodes(other))
				return false;
	}
	return true;
}

/* Slurm looks no further than a partition where the job waits for more than busy nodes. */
static bool ends_the_list(struct core *c, const struct job *j, struct part *p, uint32_t reason)
{
	switch (reason) {
	case WAIT_PART_TIME_LIMIT:
	case WAIT_PN_MEM_LIMIT:
	case WAIT_PART_DOWN:
		return !c->conf->enforcepartlimits && sched_possible(c, j, p, NULL) == E_OK;
	case WAIT_RESOURCES:
		return sched_lacks_nodes_in(c, j, p);
	case WAIT_NODE_NOT_AVAIL:
		return true;
	}
	return assoc_is_limit(reason);
}

bool place_by_its_list(struct core *c, const struct job *j, const struct part_queue *q, struct arena *mem, struct placement *out)
{
	const char *prefer = job_str(j, JS_PREFER);
	struct part *part[JOB_PARTS_MAX];
	bool found = false;
	uint32_t named;

	if (j->id != c->alloc_reply_job || q->part_all < 2 || !goes_by_its_list(c, j))
		return false;
	named = parts_of_text(c, q->text, true, part, JOB_PARTS_MAX);
	for (uint32_t i = 0; i < named && c->placer->blocked; i++)
		if (bitset_overlap(c->placer->blocked, part[i]->nodes))
			return false;
	for (uint32_t i = 0; i < named && !found; i++) {
		struct gate_ask t = { .mem = mem, .place = out };

		if (!is_open_to(c, q, part[i]))
			continue;
		c->placer->preferred_only = prefer && *prefer;
		found = place_job(c, j, &part[i], 1, &t) == E_OK;
		c->placer->preferred_only = false;
		if (!found && ends_the_list(c, j, part[i], t.reason))
			break;
	}
	return found;
}
