/* SPDX-License-Identifier: Apache-2.0
 *
 * Partitions of a request: which, who may, and what they allow, in the order in
 * which stock looks. */
#include <errno.h>
#include <stdlib.h>
#include <strings.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/part_access.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/submit/submit_i.h"
#include "wire/proto/assoc.h"
#include "wire/proto/job.h"

static enum err submit_parts_alternate(struct core *c, struct part **p)
{
	struct part *alt = *p;

	for (uint32_t hops = 0; !(alt->state_up & PARTITION_SUBMIT); hops++) {
		if (!alt->alternate || hops > c->part_count)
			return E_PARTITION_NOT_AVAIL;
		alt = part_find(c, alt->alternate);
		if (!alt)
			return E_INVALID_PARTITION_NAME;
	}
	*p = alt;
	return E_OK;
}

/* Where one of the partitions is closed stock takes them by their tiers, so that the job has the defaults of the highest. */
static void parts_order(struct part **named, uint32_t count)
{
	bool closed = false;

	for (uint32_t i = 0; i < count; i++)
		closed |= !(named[i]->state_up & PARTITION_SUBMIT);
	for (uint32_t i = 1; closed && i < count; i++) {
		struct part *p = named[i];
		uint32_t at = i;

		for (; at && named[at - 1]->priority_tier < p->priority_tier; at--)
			named[at] = named[at - 1];
		named[at] = p;
	}
}

static bool part_is_among(const struct part *p, struct part *const *v, uint32_t count)
{
	while (count && v[count - 1] != p)
		count--;
	return count;
}

static enum err find_parts(struct core *c, struct draft *t)
{
	char *copy, *save = NULL;
	enum err rc = E_OK, last = E_PARTITION_NOT_AVAIL;
	struct part *first = NULL, **named;
	uint32_t count = 0;

	if (!t->d->partition || !*t->d->partition) {
		const struct resv *v = resv_find(c, t->d->reservation);

		first = v && v->partition ? part_find(c, v->partition) : NULL;
		if (!first) {
			first = c->default_part;
			t->bitflags |= JOB_PART_ASSIGNED;
		}
		if (!first)
			return E_DEFAULT_PARTITION_NOT_SET;
		rc = submit_parts_alternate(c, &first);
		t->part[t->part_count++] = first;
		return rc;
	}
	rc = part_list_of(c, t->d->partition, &first, t->why);
	if (rc != E_OK)
		return rc;
	copy = mem_strdup(t->d->partition);
	named = mem_alloc(c->part_count * sizeof(*named));
	for (char *n = strtok_r(copy, ",", &save); n; n = strtok_r(NULL, ",", &save))
		if (!part_is_among(part_find(c, n), named, count))
			named[count++] = part_find(c, n);
	parts_order(named, count);
	for (uint32_t i = 0; i < count && rc == E_OK; i++) {
		struct part *p = named[i];

		last = submit_parts_alternate(c, &p);
		if (last != E_OK || part_is_among(p, t->part, t->part_count))
			continue;
		if (t->part_count < JOB_PARTS_MAX)
			t->part[t->part_count++] = p;
		else
			rc = err_set(t->why, E_INVALID_PARTITION_NAME, "a job can name at most %d partitions", JOB_PARTS_MAX);
	}
	free(named);
	free(copy);
	return t->part_count ? rc : last;
}

/* The flags of the QOS that it would have there: some lift limits of partitions. */
static uint32_t qos_flags(const struct core *c, const struct part *p, const struct draft *t)
{
	const struct qos *q = assoc_qos_asked(c, t->uid, t->d->account, p->name, t->d->qos);

	return q ? q->rec->flags : 0;
}

static enum err part_limits(const struct core *c, const struct part *p, const struct draft *t)
{
	uint32_t lifted = qos_flags(c, p, t);

	if (!(p->state_up & PARTITION_SCHED))
		return E_OK;
	if (t->min_nodes != NO_VAL && t->min_nodes < p->min_nodes && !(lifted & QOS_PART_MIN_NODES))
		return E_INVALID_NODE_COUNT;
	if (t->max_nodes != NO_VAL && t->max_nodes > p->max_nodes && !(lifted & QOS_PART_MAX_NODES))
		return E_INVALID_NODE_COUNT;
	if (t->time_limit != NO_VAL && t->time_limit > p->max_time_min && !(lifted & QOS_PART_TIME))
		return E_INVALID_TIME_LIMIT;
	return E_OK;
}

static enum err part_access(struct core *c, const struct part *p, const struct draft *t)
{
	const struct part_user user = {
		.uid = t->uid, .gid = t->gid, .admin = t->ev->caller.root_or_slurm, .alloc_node = t->alloc_node,
		.reservation = t->d->reservation,
	};
	enum err rc = part_may_use(c, p, &user), limits;

	if (rc == E_ACCESS_DENIED || rc == E_USER_ID_MISSING)
		return rc;
	if (p->state_up & PARTITION_SCHED && t->min_cpus != NO_VAL &&
	    t->min_cpus > part_most_cpus(p))
		return E_TOO_MANY_REQUESTED_CPUS;
	if (p->state_up & PARTITION_SCHED && t->min_nodes != NO_VAL &&
	    t->min_nodes > p->total_nodes)
		return E_INVALID_NODE_COUNT;
	if (t->req && bitset_count(t->req) <= t->min_nodes && !bitset_subset(t->req, p->nodes))
		return E_REQUESTED_NODES_NOT_IN_PARTITION;
	if (rc == E_JOB_MISSING_REQUIRED_PARTITION_GROUP && !p->allow_uids)
		rc = (enum err)EAGAIN;          /* the members are being looked up: clients ask again */
	/* groups and accounts are looked at last */
	limits = part_limits(c, p, t);
	return limits != E_OK ? limits : rc;
}

static enum err parts_access(struct core *c, struct draft *t)
{
	uint16_t enforce = c->conf->enforcepartlimits;
	enum err rc, fail = E_OK;
	bool any = false;

	for (uint32_t i = 0; i < t->part_count; i++) {
		rc = part_access(c, t->part[i], t);
		/* ANY: one and the same partition has to allow the job's size and its account.  ALL: the first one that refuses is told. */
		if (rc == E_OK && enforce && t->part_count > 1)
			rc = assoc_part_takes(c, t->part[i], t->uid, t->d->account, t->d->qos);
		if (rc == E_OK) {
			any = true;
			continue;
		}
		if (enforce == ENFORCE_ALL)
			return rc;
		fail = rc;
		/* Who may not use it at all is told so; of a list the others are left, where limits of
		 * partitions are not enforced. */
		if ((enforce || t->part_count == 1) &&
		    (rc == E_ACCESS_DENIED || rc == E_USER_ID_MISSING))
			return rc;
	}
	if (!enforce || fail == E_OK)
		return E_OK;
	return enforce == ENFORCE_ANY && any ? E_OK : fail;
}

enum err submit_parts_find(struct core *c, struct draft *t)
{
	enum err rc = find_parts(c, t);

	/* an account that the user does not have is said before what the partitions refuse, and
	 * so is a QOS that does not exist */
	if (rc == E_OK && !assoc_is_known(c, t->uid, t->d->account, t->part[0]->name))
		rc = E_INVALID_ACCOUNT;
	if (rc == E_OK && !assoc_knows_qos(c, t->d->qos))
		rc = E_INVALID_QOS;
	return rc;
}

enum err submit_parts_choose(struct core *c, struct draft *t)
{
	enum err rc = submit_parts_find(c, t);

	return rc != E_OK ? rc : parts_access(c, t);
}

static enum err part_times(struct core *c, struct draft *t, uint32_t max_time)
{
	const struct job_desc_msg *d = t->d;
	bool has_min = d->time_min != NO_VAL && d->time_min;
	int64_t begin = d->begin_time > c->now ? d->begin_time : c->now;

	if (t->time_limit == NO_VAL && t->part[0]->default_time_min == 0)
		return E_INVALID_TIME_LIMIT;
	if (t->time_limit == NO_VAL && t->part[0]->default_time_min != NO_VAL)
		t->time_limit = t->part[0]->default_time_min;
	if (has_min && d->time_min > max_time)
		return E_INVALID_TIME_MIN_LIMIT;
	if (t->time_limit != NO_VAL && t->time_limit > max_time && !has_min &&
	    c->conf->enforcepartlimits)
		return E_INVALID_TIME_LIMIT;
	if (has_min && d->time_min > t->time_limit)
		return E_INVALID_TIME_MIN_LIMIT;
	if (d->deadline && d->deadline != NO_VAL) {
		if (d->deadline < begin)
			return E_INVALID_TIME_LIMIT;
		if (has_min && d->deadline < begin + (int64_t)d->time_min * 60)
			return E_INVALID_TIME_MIN_LIMIT;
		if (!has_min && t->time_limit && t->time_limit != NO_VAL &&
		    d->deadline < begin + (int64_t)t->time_limit * 60)
			return E_INVALID_TIME_LIMIT;
	}
	return E_OK;
}

enum err submit_parts(struct core *c, struct draft *t)
{
	uint32_t least = INFINITE, most = 1, max_time = 0, lifted;
	bool needs_nodes = t->array || !t->d->script || !c->conf->burstbuffertype;
	enum err rc;

	if (t->d->req_nodes) {
		t->req = bitset_new(c->node_count);
		rc = nodes_parse(c, t->d->req_nodes, t->req, NULL);
		if (rc != E_OK)
			return E_INVALID_NODE_NAME;
	}
	if (t->max_nodes == 0 && needs_nodes)
		return E_INVALID_NODE_COUNT;
	rc = submit_parts_choose(c, t);
	if (rc != E_OK)
		return rc;
	for (uint32_t i = 0; i < t->part_count; i++) {
		least = t->part[i]->min_nodes < least ? t->part[i]->min_nodes : least;
		most = t->part[i]->max_nodes > most ? t->part[i]->max_nodes : most;
		max_time = t->part[i]->max_time_min > max_time ? t->part[i]->max_time_min :
			max_time;
	}
	lifted = qos_flags(c, t->part[0], t);
	least = lifted & QOS_PART_MIN_NODES ? 0 : least;
	most = lifted & QOS_PART_MAX_NODES ? INFINITE : most;
	max_time = lifted & QOS_PART_TIME ? INFINITE : max_time;
	if (t->min_nodes > most && c->conf->enforcepartlimits)
		return E_INVALID_NODE_COUNT;
	if (t->min_nodes < least && (t->max_nodes == NO_VAL || t->max_nodes >= least))
		t->min_nodes = least;
	if (t->max_nodes != NO_VAL && c->conf->enforcepartlimits && t->max_nodes < least)
		return E_INVALID_NODE_COUNT;
	/* with --ntasks-per-gpu, check_gres() counts the tasks again for MinNodes nodes */
	t->few_tasks = t->num_tasks && t->num_tasks < least && t->min_nodes >= least &&
		(t->d->ntasks_per_tres == NO_VAL16 || c->conf->enforcepartlimits) &&
		wire_version_in(t->ev->caller.version, SINCE(26_05));
	if (t->few_tasks && c->conf->enforcepartlimits)         /* else check_nodes() refuses it, after the limits of accounts */
		return E_BAD_TASK_COUNT;
	if (t->min_nodes == 0 && needs_nodes)
		return E_INVALID_NODE_COUNT;
	return part_times(c, t, max_time);
}
