/* SPDX-License-Identifier: Apache-2.0
 *
 * How a job gets its association and QOS: what its owner asked for, else the defaults of the
 * database, and what the site enforces of it. */
#include <strings.h>

#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/part_access.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/resv.h"
#include "wire/proto/assoc.h"

static bool enforces(const struct core *c, uint32_t what)
{
	return (c->conf->accountingstorageenforce & what) == what;
}

static bool name_in_list(const char *list, const char *name)
{
	size_t n = name ? strlen(name) : 0;

	for (const char *p = list; p && *p && n; p += strcspn(p, ","), p += *p == ',')
		if (strcspn(p, ",") == n && strncasecmp(p, name, n) == 0)
			return true;
	return false;
}

/* An account stands for those below it. */
static bool account_in_list(const char *list, const struct assoc *a)
{
	for (; a; a = a->parent)
		if (name_in_list(list, a->rec->acct))
			return true;
	return false;
}

/* "ALL" is no list. */
static const char *list_of(const char *names)
{
	return names && strcasecmp(names, "ALL") != 0 ? names : NULL;
}

static uint32_t part_refuses_of(const struct core *c, const struct part *p, const struct assoc *a, const char *qos)
{
	const char *accounts = list_of(p->allow_accounts), *allow = list_of(p->allow_qos);

	if (!c->records)        /* no database, no QOS */
		return 0;
	if (!qos)               /* the one that every user has */
		qos = "normal";
	if (allow ? !name_in_list(allow, qos) : p->deny_qos && name_in_list(p->deny_qos, qos))
		return WAIT_QOS;
	if (enforces(c, ENFORCE_ASSOCS) && a &&
	    (accounts ? !account_in_list(accounts, a) :
	     p->deny_accounts && account_in_list(p->deny_accounts, a)))
		return WAIT_ACCOUNT;
	return 0;
}

uint32_t assoc_part_refuses(const struct core *c, const struct job *j, const struct part *p)
{
	const struct qos *q = qos_find(c, j->qos_id);

	return part_refuses_of(c, p, assoc_find(c, j->assoc_id), q ? q->rec->name : job_str(j, JS_QOS));
}

static enum err refusal_of(uint32_t reason)
{
	return !reason ? E_OK : reason == WAIT_QOS ? E_INVALID_QOS : E_INVALID_ACCOUNT;
}

enum err assoc_part_takes(const struct core *c, const struct part *p, uint32_t uid, const char *acct, const char *qos_names)
{
	const struct qos *q = assoc_qos_asked(c, uid, acct, p->name, qos_names);

	return q ? refusal_of(part_refuses_of(c, p, assoc_of_user(c, uid, acct, p->name), q->rec->name)) : E_OK;
}

void assoc_part_words(const struct core *c, const struct job *j, const struct part *p,
		      struct err_text *desc)
{
	const struct qos *q = qos_find(c, j->qos_id);
	const char *allow = list_of(p->allow_qos);
	uint32_t wait = assoc_part_refuses(c, j, p);

	if (wait == WAIT_QOS)
		err_set(desc, E_OK, "Job's QOS not permitted to use this partition (%s %s %s %s %s)", p->name,
			allow ? "allows" : "denies", allow ? allow : p->deny_qos, allow ? "not" : "including",
			q ? q->rec->name : "normal");
	else if (!wait && !part_user_allowed(c, p, j->uid, j->gid))
		err_set(desc, E_OK, "uid %u not in group permitted to use this partition (%s). groups allowed: %s",
			j->uid, p->name, p->allow_groups);
}

struct qos *qos_next_named(const struct core *c, const char **names)
{
	size_t n = strcspn(*names, ",");
	char name[256];

	(void)snprintf(name, sizeof(name), "%.*s", (int)n, *names);
	*names += n + ((*names)[n] == ',');
	return qos_named(c, name);
}

uint32_t qos_ranked(const struct core *c, const char *names, const struct qos *v[JOB_QOS_MAX])
{
	uint32_t count = 0;

	while (names && *names && count < JOB_QOS_MAX) {
		const struct qos *q = qos_next_named(c, &names);
		uint32_t at = 0;

		while (q && at < count && v[at] != q && v[at]->rec->priority >= q->rec->priority)
			at++;
		if (!q || (at < count && v[at] == q))
			continue;
		memmove(v + at + 1, v + at, (count++ - at) * sizeof(*v));
		v[at] = q;
	}
	return count;
}

/* The one of those asked for ("high,normal") that counts most. */
static enum err qos_asked(const struct core *c, const char *names, struct qos **out)
{
	while (*names) {
		struct qos *q = qos_next_named(c, &names);

		if (!q)
			return E_INVALID_QOS;
		if (!*out || q->rec->priority > (*out)->rec->priority)
			*out = q;
	}
	return *out ? E_OK : E_INVALID_QOS;
}

static struct qos *qos_default(const struct core *c, const struct assoc *a)
{
	const struct assoc *root = c->accounts->root;
	struct qos *only = NULL;
	uint32_t n = 0;

	if (a && a->rec->def_qos_id && a->rec->def_qos_id != NO_VAL && assoc_allows_qos(a, a->rec->def_qos_id))
		return qos_find(c, a->rec->def_qos_id);
	for (uint32_t i = 0; a && i < c->accounts->qos_count; i++) {
		if (!assoc_allows_qos(a, c->accounts->qos[i].rec->id))
			continue;
		only = &c->accounts->qos[i];
		n++;
	}
	if (n == 1)
		return only;
	if (root && root->rec->def_qos_id && root->rec->def_qos_id != NO_VAL)
		return qos_find(c, root->rec->def_qos_id);
	return qos_named(c, "normal");
}

/* *granted stays true where its association has it, and nobody's rights were needed. */
static bool qos_is_open(const struct core *c, const struct core_event *ev, const struct job *j,
			const struct assoc *a, const struct qos *q, bool *granted)
{
	*granted &= a && assoc_allows_qos(a, q->rec->id);
	/* an operator may give any to a job that waits already */
	if (enforces(c, ENFORCE_QOS) && a && !*granted && !(j->id && (ev->caller.operator_ || ev->caller.root_or_slurm)))
		return false;
	if (q->rec->flags & QOS_REQ_RESV && !job_str(j, JS_RESERVATION))
		return false;
	return !(q->rec->flags & QOS_RELATIVE && qos_part(c, q));       /* it is relative to that partition */
}

static enum err enter_qos(const struct core *c, const struct core_event *ev, struct job *j,
			  const struct assoc *a)
{
	const char *names = job_str(j, JS_QOS_LIST) ? job_str(j, JS_QOS_LIST) : job_str(j, JS_QOS);
	struct qos *q = NULL;
	bool granted = true;

	if (names && qos_asked(c, names, &q) != E_OK)
		return enforces(c, ENFORCE_QOS) ? E_INVALID_QOS : E_OK;
	if (!q) {
		q = qos_default(c, a);
		j->bitflags |= USE_DEFAULT_QOS;
	}
	if (!q)
		return enforces(c, ENFORCE_QOS) ? E_INVALID_QOS : E_OK;
	if (!qos_is_open(c, ev, j, a, q, &granted))
		return E_INVALID_QOS;
	if (names && strchr(names, ',')) {
		for (const char *rest = names; *rest; )
			if (!qos_is_open(c, ev, j, a, qos_next_named(c, &rest), &granted))
				return E_INVALID_QOS;
		if (!job_str(j, JS_QOS_LIST))
			job_str_set(j, JS_QOS_LIST, names);
	}
	j->bitflags = granted ? j->bitflags | JOB_QOS_GRANTED : j->bitflags & ~JOB_QOS_GRANTED;
	j->qos_id = q->rec->id;
	job_str_set(j, JS_QOS, q->rec->name);
	return E_OK;
}

const struct qos *assoc_qos_asked(const struct core *c, uint32_t uid, const char *acct,
				  const char *part, const char *names)
{
	struct qos *q = NULL;

	if (!c->accounts || (names && *names && qos_asked(c, names, &q) != E_OK))
		return NULL;
	return q ? q : qos_default(c, assoc_of_user(c, uid, acct, part));
}

bool assoc_lifts(const struct core *c, const struct job *j, uint32_t flag)
{
	const struct qos *q = j->qos_id ? qos_find(c, j->qos_id) : NULL;

	return q && q->rec->flags & flag;
}

bool assoc_wckey_open(const struct core *c, uint32_t uid, const char *key)
{
	if (!c->accounts || !c->conf->trackwckey || !enforces(c, ENFORCE_WCKEYS))
		return true;
	for (uint32_t i = 0; key && i < c->accounts->wckey_count; i++)
		if (c->accounts->wckey[i]->uid == uid &&
		    !strcasecmp(c->accounts->wckey[i]->name, key + (*key == '*')))
			return true;
	return false;
}

static enum err enter_wckey(const struct core *c, struct job *j)
{
	const char *key = job_str(j, JS_WCKEY);
	const char *usual;

	if (!c->conf->trackwckey)
		return E_OK;
	usual = !key || streq(key, "*") ? account_wckey(c, j->uid) : NULL;
	if (usual) {
		char text[300];

		(void)snprintf(text, sizeof(text), "*%.290s", usual);
		job_str_set(j, JS_WCKEY, text);
		return E_OK;
	}
	return assoc_wckey_open(c, j->uid, key) ? E_OK : E_INVALID_WCKEY;
}

const char *assoc_reason_name(uint32_t reason)
{
	static const struct { uint32_t reason; const char *name; } all[] = {
#define REASON_NAME(n, text) { n, text },
#include "slurmctld/core/assoc/reason_names.def"
#undef REASON_NAME
	};

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++)
		if (all[i].reason == reason)
			return all[i].name;
	return "AccountingPolicy";
}

/* EnforcePartLimits: ALL partitions of a list have to take the account and each QOS that the job names, or ANY. */
static enum err enter_parts(const struct core *c, const struct job *j)
{
	const struct qos *named[JOB_QOS_MAX];
	uint32_t reason = 0, count = job_is_pending(j) ? qos_ranked(c, job_str(j, JS_QOS_LIST), named) : 0;
	const struct part *part;

	if (!c->conf->enforcepartlimits)        /* it waits until the partition lets it in */
		return E_OK;
	for (const char *names = job_str(j, JS_PARTITION); (part = part_next_named(c, &names)); ) {
		reason = assoc_part_refuses(c, j, part);
		for (uint32_t i = 0; i < count && !reason; i++)
			reason = part_refuses_of(c, part, NULL, named[i]->rec->name);
		if (!reason != (c->conf->enforcepartlimits == ENFORCE_ALL))
			break;
	}
	return refusal_of(reason);
}

/* The least of the limits that there are, or NO_VAL.  The job waits for one of its partitions that allows so much. */
static uint32_t time_by_limits(const struct core *c, const struct job *j)
{
	uint32_t least = INFINITE, most = j->part->default_time_min;
	const struct part *p;

	for (const char *names = job_str(j, JS_PARTITION); (p = part_next_named(c, &names)); ) {
		uint32_t limit = assoc_usual_minutes(c, j, p);

		least = limit < least ? limit : least;
	}
	if (most == NO_VAL)
		most = assoc_lifts(c, j, QOS_PART_TIME) ? INFINITE : part_longest_time(c, job_str(j, JS_PARTITION));
	if (least == INFINITE)
		return NO_VAL;
	/* where less is allowed than it needs, it waits */
	most = least < most ? least : most;
	least = j->rare->time_min_min && j->rare->time_min_min != NO_VAL ? j->rare->time_min_min : 1;
	return most > least ? most : least;
}

bool assoc_time_follow(const struct core *c, struct job *j)
{
	uint32_t was = j->time_limit_min;

	if (!enforces(c, ENFORCE_LIMITS) || !j->part || !job_is_pending(j) || (was != NO_VAL && !(j->bitflags & JOB_TIME_USUAL)))
		return false;
	j->time_limit_min = time_by_limits(c, j);
	j->bitflags |= JOB_TIME_USUAL;
	return j->time_limit_min != was;
}

bool assoc_is_known(const struct core *c, uint32_t uid, const char *acct, const char *part)
{
	return !c->records || !enforces(c, ENFORCE_ASSOCS) ||
		(c->accounts && assoc_of_user(c, uid, acct, part));
}

bool assoc_opens_job(const struct core *c, const struct job *j, uint32_t uid, const char *labels)
{
	const char *label = job_str(j, JS_MCS_LABEL);

	if (!label || !mcs_is_account(c))
		return mcs_label_open(c, j, labels);
	return !enforces(c, ENFORCE_ASSOCS) || assoc_of_user(c, uid, label, NULL);
}

static bool lacks_qos(const struct core *c, const char *names)
{
	struct qos *q = NULL;

	return c->records && c->accounts && names && *names && qos_asked(c, names, &q) != E_OK;
}

bool assoc_knows_qos(const struct core *c, const char *names)
{
	return !enforces(c, ENFORCE_QOS) || !lacks_qos(c, names);
}

bool assoc_grants_qos(const struct core *c, const struct core_event *ev, const struct job *j, const char *names)
{
	bool granted = true;

	if (!c->accounts || lacks_qos(c, names))
		return assoc_knows_qos(c, names);
	while (*names)
		if (!qos_is_open(c, ev, j, assoc_find(c, j->assoc_id), qos_next_named(c, &names), &granted))
			return false;
	return true;
}

bool assoc_ignores_qos(const struct core *c, const char *names)
{
	return !enforces(c, ENFORCE_QOS) && lacks_qos(c, names);
}

bool assoc_is_own_qos(const struct core *c, const struct job *j, const char *name)
{
	const struct qos *q = NULL;

	if (c->accounts && !strchr(name, ','))
		q = *name ? qos_next_named(c, &(const char *){ name }) : qos_default(c, assoc_find(c, j->assoc_id));
	return q ? q->rec->id == j->qos_id : !*name || streq(name, job_str(j, JS_QOS));
}

/* A job has one association.  In a partition where its user has another, or none, it would escape the limits. */
static bool holds_in_all_parts(const struct core *c, const struct job *j, const struct assoc *a)
{
	const struct part *p;

	for (const char *names = job_str(j, JS_PARTITION); (p = part_next_named(c, &names)); )
		if (p != j->part && assoc_of_user(c, j->uid, a->rec->acct, p->name) != a)
			return false;
	return true;
}

enum err assoc_job_limits(const struct core *c, const struct job *j, struct err_text *why)
{
	uint32_t count = job_tasks(j);
	const struct part *p;
	struct limit_hit hit;

	for (const char *names = job_str(j, JS_PARTITION); (p = part_next_named(c, &names)); ) {
		if (assoc_may_submit(c, j, p, count, &hit))
			continue;
		if (!conf_hints(c->conf))
			return err_set(why, E_ACCOUNTING_POLICY, "%s", assoc_reason_name(hit.reason));
		return err_set(why, E_ACCOUNTING_POLICY, "%s\nhint: that limit is %llu%s",
			       assoc_reason_name(hit.reason), (unsigned long long)hit.bound, hit.unit);
	}
	return E_OK;
}

enum err assoc_job_enter(struct core *c, const struct core_event *ev, struct job *j, unsigned how)
{
	const char *part = j->part ? j->part->name : NULL;
	struct assoc *a;
	enum err rc;

	if (!c->records)
		return E_OK;
	if (!c->accounts)       /* never reached the database: nobody has an account */
		return enforces(c, ENFORCE_ASSOCS) ? E_INVALID_ACCOUNT : E_OK;
	a = assoc_of_user(c, j->uid, job_str(j, JS_ACCOUNT), part);
	if (!a && enforces(c, ENFORCE_ASSOCS))
		return E_INVALID_ACCOUNT;
	if (!a)         /* it is not his: the job goes to the one that is */
		a = assoc_of_user(c, j->uid, NULL, part);
	if (a && enforces(c, ENFORCE_ASSOCS) && !holds_in_all_parts(c, j, a))
		return E_PARTITION_ASSOC;
	j->assoc_id = a ? a->rec->id : 0;
	if (a)
		job_str_set(j, JS_ACCOUNT, a->rec->acct);
	rc = how & ENTER_KEEPS_QOS ? E_OK : enter_qos(c, ev, j, a);
	if (rc == E_OK && !(how & ENTER_MAY_WAIT))
		rc = enter_parts(c, j);
	if (rc == E_OK)
		rc = enter_wckey(c, j);
	if (rc == E_OK)
		assoc_time_follow(c, j);
	return rc;
}

bool assoc_opens_resv(const struct core *c, const struct resv *r, uint32_t uid)
{
	uint32_t count, open = 0;
	struct assoc *const *own = assoc_all_of_user(c, uid, &count);

	if ((r->users || r->groups) && (!r->accounts || !enforces(c, ENFORCE_ASSOCS)))
		return resv_allows_user(c, r, uid);
	for (uint32_t i = 0; r->accounts && i < count; i++)     /* a QOS or a partition alone makes it nobody's */
		open += resv_allows(c, r, uid, own[i]->rec->acct);
	if (open && (!r->account_not || open == count))         /* one account that is denied closes it */
		return true;
	return uid == 0 || uid == c->conf->slurm_uid;
}
