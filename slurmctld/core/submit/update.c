/* SPDX-License-Identifier: Apache-2.0
 *
 * Changes to a job that exists: scontrol update, hold, release.  Its size, its gres and its priority have
 * files of their own. */
#include <errno.h>
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/orders.h"
#include "slurmctld/core/place/extra.h"
#include "slurmctld/core/state/depend_table.h"
#include "slurmctld/core/submit/update_i.h"
#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/resv.h"
#include "wire/proto/job.h"

#define NO_LIMIT_SEC (365 * 86400)

/* ---- texts ------------------------------------------------------------- */

/* Does it say of a job that has begun what is right anyway, or nothing? */
static bool text_stays(const struct job *j, enum job_string s, const char *text)
{
	return job_is_pending(j) || !text || streq(text, job_str(j, s));
}

static enum err strings_valid(const struct core *c, const struct job *j, const struct change *k)
{
	const struct job_desc_msg *d = k->d;

	for (enum job_string s = 0; s < JS_COUNT; s++)
		if (job_texts[s].changes == TEXT_PENDING && !text_stays(j, s, job_text_told(s, d)))
			return E_JOB_NOT_PENDING;
	if (!tres_bind_valid(d->tres_bind) || !tres_freq_valid(d->tres_freq))
		return E_INVALID_TRES;
	if (extra_job_valid(c, d->extra) != E_OK)
		return E_INVALID_EXTRA;
	/* Without accounting a job keeps the account and QOS it came with. */
	return d->account && !job_is_pending(j) ? E_JOB_NOT_PENDING : E_OK;
}

/* Stores the texts of an update that need no other work (CHANGES of job_texts.def).
 * of_pending chooses those that only a waiting job may change, else all the others. */
static void change_strings(const struct core *c, struct job *j, const struct change *k, bool of_pending)
{
	for (enum job_string s = 0; s < JS_COUNT; s++) {
		const char *text = job_text_told(s, k->d);

		if (!text || job_texts[s].changes == TEXT_STAYS || (job_texts[s].changes == TEXT_PENDING) != of_pending)
			continue;
		/* to its owner again, where his name is known */
		if (s == JS_MAIL_USER && !*text && k->ev->caller.uid != j->uid && !account_user(c, j->uid))
			continue;
		if (job_texts[s].form == TEXT_EXPRESSION)
			feature_str_set(j, s, text);
		else if (job_texts[s].form == TEXT_LOWER)
			account_str_set(j, s, text);
		else
			job_str_set(j, s, text);
	}
	submit_mail_user(c, j, k->ev);
}

/* Others may wait for all that have its old name, and it for those of the new one. */
static void follow_name(struct core *c, struct job *j, const char *name)
{
	if (!name || streq(name, job_str(j, JS_NAME)))
		return;
	depend_wake_name_soon(c, j);
	job_str_set(j, JS_NAME, name);
	namesake_add(c, j);
	if (!j->ties->dep_listed)
		return;
	depend_unlink(c, j);
	depend_link(c, j);
}

/* The name is set; whether the job may use it depends on the account and QOS that it will have. */
static enum err change_reservation(struct job *j, const struct change *k, bool *changed)
{
	const char *now = job_str(j, JS_RESERVATION);

	*changed = k->d->reservation && strcmp(k->d->reservation, now ? now : "") != 0;
	if (!*changed)
		return E_OK;
	if (!job_is_pending(j) && !job_is_running(j))
		return E_JOB_NOT_PENDING_NOR_RUNNING;
	job_str_set(j, JS_RESERVATION, *k->d->reservation ? k->d->reservation : NULL);
	j->bitflags &= ~JOB_MAGNETIC;
	return E_OK;
}

static enum err reservation_allowed(struct core *c, const struct job *j, const char *names)
{
	if (!*names && j->part && j->part->flags & PART_FLAG_REQ_RESV)
		return E_ACCESS_DENIED;
	return !*names && assoc_lifts(c, j, QOS_REQ_RESV) ? E_INVALID_QOS :
		resv_job_valid(c, j, names, job_str(j, JS_QOS));
}

/* ---- the job as it would be -------------------------------------------- */

/* A copy with the size, gres, licenses and time that are asked for; the job stays as it is.  Returns what is wrong
 * with the gres: the rest is refused in its turn. */
static enum err trial_begin(struct core *c, const struct job *j, const struct change *k, struct job *then)
{
	enum err rc;

	*then = *j;
	job_parts_copied(then);
	job_texts_copied(then);
	if (!job_is_pending(j))
		return update_gres(c, then, k);
	(void)update_size(c, then, k);
	rc = update_gres(c, then, k);
	update_licenses(c, then, k->licenses);
	if (k->d->time_limit != NO_VAL && k->d->time_limit != j->time_limit_min) {
		then->time_limit_min = k->d->time_limit;
		then->bitflags &= ~JOB_TIME_USUAL;
		update_note_who(then, k, JOB_LIFT_TIME);
	}
	return rc;
}

static void trial_end(struct job *then)
{
	job_parts_free(then);
	job_texts_free(then);
}

/* Gres and licenses are looked at before anything changes, and change when most else has been granted. */
static enum err goods_allowed(struct core *c, const struct job *j, struct change *k)
{
	struct job then;
	enum err rc;

	if (!update_asks_gres(k->d) && !k->d->licenses && !update_names_size(k->d))
		return E_OK;
	rc = trial_begin(c, j, k, &then);
	k->licenses = update_licenses_wanted(c, j, &then, k->d);
	trial_end(&then);
	return rc == E_OK ? update_licenses_allowed(c, j, k) : rc;
}

/* As in Slurm, the time limit counts only if the update names one.  Otherwise the job moves, and waits until its time is shortened. */
static void time_aside(struct job *copy)
{
	copy->bitflags |= JOB_LIFT_TIME;        /* MaxWall and GrpWall */
	copy->time_limit_min = 1;               /* MaxTRESMins and its like */
}

static bool within_limits(struct core *c, const struct job *j, const struct change *k)
{
	struct job copy = *j;

	if (k->d->time_limit == NO_VAL)
		time_aside(&copy);
	return assoc_job_limits(c, &copy, NULL) == E_OK;
}

/* Would the limits of its account, QOS and partitions take the job with all that is asked for? */
static enum err limits_allow(struct core *c, const struct job *j, const struct change *k)
{
	struct job then;
	enum err rc = trial_begin(c, j, k, &then);

	job_note_tres(c, &then);
	if (k->d->time_limit != NO_VAL)
		assoc_time_follow(c, &then);
	else
		time_aside(&then);
	if (rc == E_OK)
		rc = assoc_job_limits(c, &then, NULL);
	trial_end(&then);
	return rc;
}

/* ---- partition and nodes ----------------------------------------------- */

/* Does Partition=names leave the job as it is?  A job that has started names where it runs first, then its others. */
static bool names_own_parts(const struct core *c, const struct job *j, const char *names)
{
	const char *own = job_str(j, JS_PARTITIONS);
	const struct part *p;

	if (!own)
		return streq(names, job_str(j, JS_PARTITION));
	if (part_next_named(c, &names) != j->part)
		return false;
	while ((p = part_next_named(c, &own)))
		if (p != j->part && part_next_named(c, &names) != p)
			return false;
	return !names || !*names;
}

/* With another account or QOS of its user's choice a job is let into its partition anew. */
static bool enters_anew(const struct core *c, const struct job *j, const struct change *k)
{
	const struct job_desc_msg *d = k->d;

	return !k->admin && job_is_pending(j) && c->conf->accountingstorageenforce & ENFORCE_LIMITS &&
	       ((d->qos && !streq(d->qos, job_str(j, JS_QOS))) || (d->account && !streq(d->account, job_str(j, JS_ACCOUNT))));
}

static enum err change_part(struct core *c, struct job *j, const struct change *k)
{
	struct job_desc_msg d = *k->d;
	struct draft t = {
		.d = &d, .ev = k->ev, .uid = j->uid, .gid = j->gid,
		.alloc_node = job_str(j, JS_ALLOC_NODE), .max_cpus = NO_VAL,
		.min_cpus = d.min_cpus != NO_VAL ? d.min_cpus : j->min_cpus,
		.min_nodes = d.min_nodes != NO_VAL ? d.min_nodes : j->min_nodes,
		.max_nodes = d.max_nodes != NO_VAL && d.max_nodes ? d.max_nodes :
			     j->max_nodes ? j->max_nodes : NO_VAL,
		.time_limit = d.time_limit != NO_VAL ? d.time_limit : j->time_limit_min,
	};
	bool stays = !d.partition || names_own_parts(c, j, d.partition);
	enum err rc;

	if (stays && !enters_anew(c, j, k))
		return E_OK;
	if (!job_is_pending(j))
		return E_JOB_NOT_PENDING;
	if (stays)
		d.partition = job_str(j, JS_PARTITION);
	else if (!*d.partition)         /* the default one */
		d.partition = NULL;
	if (!d.account)
		d.account = job_str(j, JS_ACCOUNT);
	if (!d.qos)
		d.qos = job_str(j, JS_QOS);
	if (!d.reservation || !*d.reservation)
		d.reservation = job_str(j, JS_RESERVATION);
	/* an operator may move it to where it has to wait */
	rc = k->admin ? submit_parts_find(c, &t) : submit_parts_choose(c, &t);
	if (stays)                      /* it may wait in one that takes no more jobs */
		return rc == E_PARTITION_NOT_AVAIL ? E_OK : rc;
	if (rc != E_OK)
		return rc;
	submit_parts_set(j, &t);
	j->bitflags &= ~JOB_PART_ASSIGNED;
	if (!(j->bitflags & JOB_MEM_SET)) {             /* the default is the partition's */
		j->pn_min_memory = mem_usual(c, j, t.part_count == 1);
		job_note_tres(c, j);
	}
	return E_OK;
}

static enum err change_node_list(struct core *c, struct job *j, enum job_string s,
				 const char *text)
{
	struct bitset *set;
	enum err rc = E_OK;

	if (!text)
		return E_OK;
	if (!job_is_pending(j))
		return text_stays(j, s, text) ? E_OK : E_JOB_NOT_PENDING;
	set = bitset_new(c->node_count);
	if (*text)
		rc = nodes_parse(c, text, set, NULL);
	bitset_free(set);
	if (rc != E_OK)
		return rc;
	job_str_set(j, s, text);        /* as it was typed */
	if (strchr(text, '{'))
		submit_nodes_sort(c, j, s);
	return E_OK;
}

/* ---- times ------------------------------------------------------------- */

static enum err change_limit(struct core *c, struct job *j, const struct change *k)
{
	uint32_t want = k->d->time_limit;
	uint32_t least = k->d->time_min != NO_VAL ? k->d->time_min : j->rare->time_min_min;
	int64_t was;

	if (want != NO_VAL && !job_is_pending(j) && j->run->preempt_time)       /* the job's GraceTime runs */
		return E_JOB_FINISHED;
	if (want == NO_VAL || want == j->time_limit_min)
		return E_OK;
	if (!k->admin && want > j->time_limit_min &&
	    !(job_is_pending(j) && part_longest_time(c, job_str(j, JS_PARTITION)) >= want))
		return E_ACCESS_DENIED;
	if (least != NO_VAL && want < least)
		return E_INVALID_TIME_MIN_LIMIT;
	was = j->time_limit_min == INFINITE ? NO_LIMIT_SEC : (int64_t)j->time_limit_min * 60;
	j->time_limit_min = want;
	j->bitflags &= ~JOB_TIME_USUAL;
	update_note_who(j, k, JOB_LIFT_TIME);
	if (job_is_pending(j))
		return E_OK;
	if (want == INFINITE)
		job_run(j)->end_time = c->now + NO_LIMIT_SEC;
	else
		job_run(j)->end_time += (int64_t)want * 60 - was;
	if (j->run->end_time < c->now)
		job_run(j)->end_time = c->now;
	return E_OK;
}

static enum err change_times(struct core *c, struct job *j, const struct change *k)
{
	const struct job_desc_msg *d = k->d;
	enum err rc = change_limit(c, j, k);

	if (rc != E_OK)
		return rc;
	if (d->time_min != NO_VAL && job_is_pending(j)) {
		if (d->time_min > j->time_limit_min)
			return E_INVALID_TIME_MIN_LIMIT;
		job_rare(j)->time_min_min = d->time_min;
	}
	if (d->end_time && d->end_time != NO_VAL) {
		if (!job_is_running(j) || j->run->preempt_time)
			return E_JOB_NOT_RUNNING;
		if (d->end_time < c->now)
			return E_INVALID_TIME_VALUE;
		if (!k->admin && d->end_time > j->run->end_time)
			return E_ACCESS_DENIED;
		if (j->time_limit_min != INFINITE)
			j->time_limit_min = (uint32_t)((int64_t)j->time_limit_min +
						       (d->end_time - j->run->end_time + 30) / 60);
		else
			j->time_limit_min = (uint32_t)((d->end_time - j->start_time - j->run->tot_sus_sec) / 60 + 1);
		job_run(j)->end_time = d->end_time;
		j->bitflags &= ~JOB_TIME_USUAL;
		update_note_who(j, k, JOB_LIFT_TIME);
	}
	if (d->deadline && d->deadline != NO_VAL && !job_is_running(j)) {
		if (d->deadline < c->now)
			return E_INVALID_TIME_VALUE;
		if (!k->admin)
			return E_ACCESS_DENIED;
		job_rare(j)->deadline = d->deadline;
		update_note_who(j, k, JOB_LIFT_TIME);
	}
	return d->begin_time && d->begin_time != NO_VAL && !job_is_pending(j) ? E_JOB_NOT_PENDING : E_OK;
}

/* Sets the begin time.  Called after change_depend(): a job whose dependency is refused must not be let go. */
static void change_begin(struct core *c, struct job *j, int64_t begin)
{
	if (!begin || begin == NO_VAL)
		return;
	job_rare(j)->begin_time = begin;
	if (begin > c->now) {
		j->eligible_time = begin;
		if (j->priority && !(j->bitflags & JOB_DEPENDENT))
			job_reason(c, j, WAIT_TIME, NULL);
	} else {
		if (j->eligible_time)
			j->eligible_time = c->now;
		/* the job's age begins again, as with a time that is to come */
		if (j->accrue_time > c->now || (j->accrue_time && c->conf->accountingstorageenforce & ENFORCE_LIMITS))
			j->accrue_time = c->now;
		if (j->reason == WAIT_TIME)
			job_reason(c, j, WAIT_NO_REASON, NULL);
	}
}

/* ---- the rest ---------------------------------------------------------- */

static enum err change_throttle(struct core *c, struct job *j, const struct change *k)
{
	const char *t = k->d->array_inx;
	struct job *head = job_find(c, j->array_job_id);
	char *end, *inx;
	unsigned long n;

	if (!t)
		return E_OK;
	if (!j->array_job_id)
		return E_NOT_SUPPORTED;
	if (!head)
		return E_OK;
	if (*t == '%')
		t++;
	if (!*t || !strcasecmp(t, "none") || !strcasecmp(t, "unlimited") || !strcasecmp(t, "infinite"))
		t = "0";
	n = strtoul(t, &end, 10);
	if (end == t || *end || n > INT32_MAX)
		return E_BAD_TASK_COUNT;
	if (head->array)
		head->array->max_running = (uint32_t)n;
	inx = mem_strdup(job_str(head, JS_ARRAY_INX));
	if (inx) {
		char *text;

		for (char *p = strchr(inx, '%'); p; p = strchr(p, '%'))         /* "1-2%1,5-6" */
			memmove(p, p + strcspn(p, ","), strlen(p + strcspn(p, ",")) + 1);
		text = n ? mem_printf("%s%%%lu", inx, n) : mem_strdup(inx);
		job_str_set(head, JS_ARRAY_INX, text);
		free(text);
		free(inx);
	}
	job_dirty(c, head);
	if (head->listed)
		sched_job_changed(c, head);
	return E_OK;
}

/* What a site without such plugins or a federation cannot do. */
static enum err change_absent(const struct job *j, const struct change *k)
{
	const struct job_desc_msg *d = k->d;

	if (d->clusters || d->cluster_features)
		return E_FAIL;
	if (d->site_factor != NO_VAL && !k->admin && !k->ev->caller.vetted)
		return E_ACCESS_DENIED;
	if ((d->bitflags & RESET_ACCRUE_TIME || update_asks_segments(k)) && !job_is_pending(j))
		return E_JOB_NOT_PENDING;
	return E_OK;
}

static enum err change_features(struct core *c, const struct job *j, const struct change *k)
{
	const char *const expr[] = { k->d->features, k->d->prefer };
	const char *batch = k->d->batch_features ? k->d->batch_features : job_str(j, JS_BATCH_FEATURES);
	struct feat_expr f;

	for (int i = 0; i < 2; i++) {
		enum err rc;

		if (!expr[i] || !*expr[i] || !job_is_pending(j))
			continue;
		rc = i ? feature_prefer_valid(c, expr[i]) : feature_constraint(c, expr[i], false, &f, NULL);
		if (rc == E_OK && !i && batch && *batch && feature_batch_valid(c, batch, expr[i]) != E_OK)
			rc = E_INVALID_FEATURE;
		arena_reset(&c->placer->mem);
		if (rc != E_OK)
			return rc;
	}
	return E_OK;
}

static void change_scalars(const struct core *c, struct job *j, const struct job_desc_msg *d)
{
	if (d->requeue != NO_VAL16)
		j->requeue = d->requeue != 0;
	if (d->delay_boot != NO_VAL)
		job_rare(j)->delay_boot = d->delay_boot;
	if (d->mail_type != NO_VAL16)
		job_rare(j)->mail_type = d->mail_type;
	if (d->bitflags & RESET_ACCRUE_TIME && j->accrue_time)
		j->accrue_time = c->now;
	if (d->req_switch != NO_VAL)
		job_rare(j)->req_switch = d->req_switch;
	if (d->wait4switch != NO_VAL)
		job_rare(j)->wait4switch = switch_wait(c, d->wait4switch);
}

enum err update_depend(struct core *c, struct job *j, const struct change *k)
{
	enum err rc;

	if (!k->d->dependency)
		return E_OK;
	if (!job_is_pending(j))
		return E_JOB_NOT_PENDING;
	rc = depend_set(c, j, k->d->dependency, NULL);
	if (rc != E_OK)
		return rc;
	job_str_set(j, JS_ORIG_DEPENDENCY, job_str(j, JS_DEPENDENCY));
	j->bitflags &= ~JOB_DEPENDENT;
	if (j->reason == WAIT_DEPENDENCY || j->reason == WAIT_DEP_INVALID)
		job_reason(c, j, j->rare->begin_time > c->now && !job_str(j, JS_DEPENDENCY) ?
			   WAIT_TIME : WAIT_NO_REASON, NULL);
	if (job_str(j, JS_DEPENDENCY)) {
		j->bitflags |= JOB_DEPENDENT | (j->eligible_time ? JOB_DEPENDS_LATER : 0);
		j->eligible_time = 0;
	} else if (!j->eligible_time && j->priority) {
		j->eligible_time = j->rare->begin_time > c->now ? j->rare->begin_time : c->now;
	}
	return E_OK;
}

/* Another account, QOS or partition: who may use the one may not use the other. */
static enum err change_account(struct core *c, struct job *j, struct change *k, bool limited)
{
	const struct job_desc_msg *d = k->d;
	enum err rc = E_OK;

	/* "Account=$UNSET" must not charge the job to its user's default account. */
	if (d->account && !*d->account && c->conf->accountingstorageenforce && job_is_pending(j))
		return E_INVALID_ACCOUNT;
	/* (the account of one that runs: change_strings says no) */
	if (c->records && d->qos && !job_is_pending(j) && !assoc_is_own_qos(c, j, d->qos))
		rc = assoc_grants_qos(c, k->ev, j, d->qos) ? E_JOB_NOT_PENDING : E_INVALID_QOS;
	else if (c->records && (d->account || d->qos || d->partition) && job_is_pending(j)) {
		if (d->account)
			job_str_set(j, JS_ACCOUNT, d->account);
		if (d->qos) {
			job_str_set(j, JS_QOS, d->qos);
			job_str_set(j, JS_QOS_LIST, NULL);
			j->bitflags &= ~USE_DEFAULT_QOS;
		}
		rc = assoc_job_enter(c, k->ev, j, (!d->qos && j->qos_id ? ENTER_KEEPS_QOS : 0) | (k->admin ? ENTER_MAY_WAIT : 0));
		if (rc == E_OK && limited)
			rc = limits_allow(c, j, k);
	}
	return rc;
}

/* Is the least time that the job would have above its limit, or above what its partitions allow? */
static bool time_min_too_long(const struct core *c, const struct job *j, const struct job_desc_msg *d)
{
	uint32_t least = d->time_min != NO_VAL ? d->time_min : j->rare->time_min_min;

	return least != NO_VAL && (least > (d->time_limit != NO_VAL ? d->time_limit : j->time_limit_min) ||
				   (least > part_longest_time(c, job_str(j, JS_PARTITION)) && !assoc_lifts(c, j, QOS_PART_TIME)));
}

/* Under mcs/account the label decides which account's users see the job and share its nodes. */
static void label_follow_account(const struct core *c, struct job *j)
{
	char *account;

	if (!mcs_is_account(c) || !job_is_pending(j) || !job_str(j, JS_MCS_LABEL))
		return;
	account = mem_strdup(job_str(j, JS_ACCOUNT));   /* a job's texts move when one is set */
	job_str_set(j, JS_MCS_LABEL, account);
	free(account);
}

/* Reservation, partition, account and QOS are allowed or not in view of each other: all change, or none. */
static enum err change_belonging(struct core *c, struct job *j, struct change *k)
{
	static const enum job_string texts[] = {
		JS_RESERVATION, JS_PARTITION, JS_ACCOUNT, JS_QOS, JS_QOS_LIST, JS_WCKEY, JS_TRES_REQ
	};
	char *was[sizeof(texts) / sizeof(*texts)];
	const struct job before = *j;
	bool reserved, limited;
	enum err rc;

	if (!k->d->reservation && !k->d->partition && !k->d->account && !k->d->qos)
		return E_OK;
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++)
		was[i] = mem_strdup(job_str(j, texts[i]));
	/* an operator may move a job to where it has to wait, and so may the owner of one that is beyond a limit already */
	limited = !k->admin && within_limits(c, j, k);
	rc = change_reservation(j, k, &reserved);
	if (rc == E_OK)
		rc = change_part(c, j, k);
	if (rc == E_OK)
		rc = change_account(c, j, k, limited);
	if (rc == E_OK && !k->admin && c->conf->accountingstorageenforce & ENFORCE_LIMITS &&
	    (j->part != before.part || j->assoc_id != before.assoc_id || j->qos_id != before.qos_id) && time_min_too_long(c, j, k->d))
		rc = E_INVALID_TIME_MIN_LIMIT;
	if (rc == E_OK && reserved)
		rc = reservation_allowed(c, j, k->d->reservation);
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
		if (rc != E_OK)
			job_str_set(j, texts[i], was[i]);
		free(was[i]);
	}
	if (rc == E_OK)
		label_follow_account(c, j);
	if (rc == E_OK)
		return E_OK;
	j->part = before.part;
	j->assoc_id = before.assoc_id;
	j->qos_id = before.qos_id;
	j->bitflags = before.bitflags;
	j->pn_min_memory = before.pn_min_memory;
	j->time_limit_min = before.time_limit_min;
	return rc;
}

static enum err change_label(const struct core *c, struct job *j, const struct change *k)
{
	if (!k->d->mcs_label)
		return E_OK;
	if (!job_is_pending(j))
		return E_JOB_NOT_PENDING;
	return mcs_label_set(c, j, k->ev->caller.labels, k->d->mcs_label);
}

/* The owner and operators; who coordinates the job's account, and the new one if it is to
 * have another. */
static bool may_update(const struct core *c, const struct core_event *ev, const struct job *j,
		       const char *account)
{
	return job_may_act(c, ev, j) &&
	       (!account || ev->caller.uid == j->uid || ev->caller.operator_ ||
		ev->caller.root_or_slurm || account_coordinates(c, ev->caller.uid, account));
}

static enum err update_refusal(const struct core *c, const struct core_event *ev, const struct job *j,
			       const char *account)
{
	if (j->bitflags & CRON_JOB)
		return E_CANNOT_MODIFY_CRON_JOB;
	return may_update(c, ev, j, account) ? E_OK : E_USER_ID_MISSING;
}

/* Does the update name the QOS that the job has already?  As in Slurm that is no change, even where the partition denies it. */
static bool keeps_its_qos(const struct core *c, const struct job *j, const struct job_desc_msg *d)
{
	return !d->account && !d->partition && !job_str(j, JS_QOS_LIST) && j->reason != FAIL_QOS && assoc_is_own_qos(c, j, d->qos);
}

/* Each part either changes the job or leaves it; the first failure ends it,
 * as in stock. */
static enum err update_one(struct core *c, const struct core_event *ev, struct job *j,
			   struct effects *out)
{
	struct job_desc_msg d = *(const struct job_desc_msg *)ev->body;
	struct change k = {
		.ev = ev, .d = &d,
		.admin = ev->caller.operator_ || ev->caller.root_or_slurm,
	};
	bool raised;
	enum err rc;

	if (d.min_nodes == INFINITE)    /* NumNodes=ALL: those that it has, or asks for */
		d.min_nodes = NO_VAL;
	if (k.d->burst_buffer || k.d->bitflags & EXPEDITED_REQUEUE || (j->state & JOB_EXPEDITING && !k.admin))
		return E_NOT_SUPPORTED;
	rc = submit_lengths(c, k.d);
	if (rc == E_OK && k.d->mail_user && !mail_address_harmless(k.d->mail_user))
		rc = (enum err)EINVAL;
	if (rc != E_OK)
		return rc;
	rc = change_throttle(c, j, &k);
	if (rc != E_OK)
		return rc;
	if (job_is_finished(j))
		return k.d->array_inx && j->id == j->array_job_id ? E_OK : E_JOB_FINISHED;
	if (k.d->admin_comment && !ev->caller.super)
		return E_ACCESS_DENIED;
	if (d.wckey && !*d.wckey && job_is_pending(j) && c->conf->trackwckey && account_wckey(c, j->uid))
		d.wckey = account_wckey(c, j->uid);
	if (k.d->wckey && job_is_pending(j) && !assoc_wckey_open(c, j->uid, k.d->wckey))
		return E_INVALID_WCKEY;
	if (!c->records && (d.account || d.qos) && job_is_pending(j))
		effect_log(out, 2, "JobId=%u: an update of Account or QOS has no effect without AccountingStorageType", j->id);
	if (assoc_ignores_qos(c, d.qos)) {
		effect_log(out, 2, "JobId=%u keeps its QOS: the update names one that does not exist", j->id);
		d.qos = NULL;
	}
	if (c->records && d.qos && keeps_its_qos(c, j, &d))
		d.qos = NULL;
	raised = job_is_pending(j) && mem_limit_undo(j);
	update_note_before(j, &k);
	if (job_is_pending(j))
		job_reason_note(j);
	rc = change_label(c, j, &k);
	if (rc == E_OK)
		rc = change_absent(j, &k);
	if (rc == E_OK)
		rc = change_features(c, j, &k);
	if (rc == E_OK)
		rc = goods_allowed(c, j, &k);
	if (rc == E_OK && k.d->req_nodes && update_nodes_are_fixed(j) && !streq(k.d->req_nodes, job_str(j, JS_REQ_NODES)))
		rc = E_NOT_SUPPORTED;
	if (rc == E_OK)
		rc = change_belonging(c, j, &k);
	if (rc == E_OK)
		rc = update_holds_nodes(j) && !text_stays(j, JS_REQ_NODES, k.d->req_nodes) ?
			job_resize_to(c, j, k.d->req_nodes, out) :
			change_node_list(c, j, JS_REQ_NODES, k.d->req_nodes);
	if (rc == E_OK)
		rc = change_node_list(c, j, JS_EXC_NODES, k.d->exc_nodes);
	if (rc == E_OK)
		rc = strings_valid(c, j, &k);
	if (rc == E_OK)
		change_strings(c, j, &k, false);
	if (rc == E_OK)
		rc = update_size(c, j, &k);
	if (rc == E_OK && update_asks_segments(&k))
		rc = update_segments(j, k.d);
	if (rc == E_OK)
		rc = change_times(c, j, &k);
	if (rc == E_OK)
		change_scalars(c, j, k.d);
	if (rc == E_OK && k.d->site_factor != NO_VAL)
		job_rare(j)->site_factor = k.d->site_factor;
	if (rc == E_OK)
		rc = update_priority(c, j, &k);
	if (rc == E_OK || rc == E_PRIO_RESET_FAIL) {
		enum err nice = update_nice(c, j, &k);

		rc = nice != E_OK ? nice : rc;
	}
	if (rc == E_OK) {       /* a job whose time or priority is refused does not run or write elsewhere */
		change_strings(c, j, &k, true);
		follow_name(c, j, k.d->name);
	}
	if (rc == E_OK)
		rc = update_give_back(c, j, &k, out);
	if (rc == E_OK)
		rc = update_gres(c, j, &k);
	if (rc == E_OK)
		update_licenses(c, j, k.licenses);
	free(k.licenses);
	if (rc == E_OK)
		rc = update_depend(c, j, &k);
	if (rc == E_OK)
		change_begin(c, j, d.begin_time);
	job_memory_follow(c, j);
	if (rc == E_OK)
		update_rescue(c, j, &k);
	if (rc == E_OK)
		rc = update_fits_part(c, j);
	/* Limits go by it, so also after an error.  A size that no partition has leaves the old figures, as in stock. */
	if (rc != E_REQUESTED_PART_CONFIG_UNAVAILABLE || k.d->licenses || update_asks_gres(k.d))
		update_note_tres(c, j, k.d);
	if (raised && j->part && !strchr(job_str(j, JS_PARTITION), ','))
		mem_limit_apply(c, j->part, j);
	job_memory_raise(c, j, true);
	update_weigh(c, j);
	j->updated = true;
	job_dirty(c, j);
	if (j->listed)
		sched_job_changed(c, j);
	c->wants_sched = true;
	return rc;
}

/* ---- the request ------------------------------------------------------- */

/* A list of nodes for many tasks is looked at once, not for each: a few letters can name
 * a quarter of a million.  Functions in it give way to their nodes. */
static enum err nodes_once(struct core *c, const char **text, struct effects *out)
{
	struct bitset *set;
	enum err rc;

	if (!*text || !**text)
		return E_OK;
	set = bitset_new(c->node_count);
	rc = nodes_parse(c, *text, set, NULL);
	if (rc == E_OK && strchr(*text, '{'))
		*text = effects_hostlist(c, out, set);
	bitset_free(set);
	return rc;
}

void rpc_update_job(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct job_desc_msg *d = ev->body;
	struct job_desc_msg plain = *d;
	struct core_event with_plain = *ev;
	struct arena mem = { 0 };
	struct job_targets t;
	struct job **changed;
	uint32_t changes = 0;
	const char *why = NULL;
	bool refused = false;
	enum err rc = job_targets_of(c, d->job_id_str, &d->step_id, &mem, &t), *each;

	if (rc == E_OK && (!d->job_id_str || *d->job_id_str == 's'))    /* a number or a SLUID is one record, also a leader's */
		t.count = 1;
	if (rc != E_OK && !t.missing) {
		effect_reply_rc(out, ev, rc);
		arena_fini(&mem);
		return;
	}
	each = arena_alloc(&mem, t.count * sizeof(*each) + 1);
	changed = arena_alloc(&mem, t.count * sizeof(*changed) + 1);
	if (d->array_inx && (!t.array || strchr(d->job_id_str ? d->job_id_str : "", '_')))
		why = "Update of ArrayTaskThrottle is only allowed on ArrayJobId";
	for (uint32_t i = 0; why && i < t.count; i++)
		each[i] = E_NOT_SUPPORTED;
	with_plain.body = &plain;
	if (t.count > 1)
		rc = nodes_once(c, &plain.req_nodes, out) != E_OK || nodes_once(c, &plain.exc_nodes, out) != E_OK ?
			E_INVALID_NODE_NAME : E_OK;
	else
		rc = E_OK;
	for (uint32_t i = 0; !why && rc != E_OK && i < t.count; i++)
		each[i] = rc;
	for (uint32_t i = 0; !why && rc == E_OK && i < t.count; i++) {
		struct job *j = t.v[i].j;

		/* before a task gets a record of its own */
		each[i] = update_refusal(c, ev, j, d->account);
		refused |= each[i] == E_USER_ID_MISSING;
		if (each[i] == E_OK && t.v[i].task != NO_VAL && job_is_finished(j))
			each[i] = E_JOB_FINISHED;
		if (each[i] != E_OK)
			continue;
		j = job_target_alone(c, &t.v[i]);
		if (t.v[i].task != NO_VAL) {    /* limits count it once, in its new record */
			assoc_job_follow(c, t.v[i].j);
			assoc_job_follow(c, j);
		}
		/* Splitting may have given the head's record to the task. */
		t.v[i].j = j;
		t.v[i].task = NO_VAL;
		each[i] = update_one(c, &with_plain, j, out);
		assoc_job_follow(c, j);         /* the next record meets this one in its new account, QOS and partition */
		changed[changes++] = j;
	}
	/* Only when all have their new names, for singleton.  Also after an error: what came before it has been done. */
	for (uint32_t i = 0; i < changes; i++)
		if (job_str(changed[i], JS_DEPENDENCY) && !job_is_finished(changed[i]))
			depend_refresh(c, changed[i], out);
	if (refused)
		effect_log(out, 2, "Security violation, JOB_UPDATE RPC from uid %u", ev->caller.uid);
	job_targets_reply(c, ev, &t, each, why, out);
	arena_fini(&mem);
}
