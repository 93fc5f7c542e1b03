/* SPDX-License-Identifier: Apache-2.0
 *
 * Multi-category security (MCSPlugin): jobs with a label have their nodes to themselves and to
 * jobs of the same label, and may be hidden from those who cannot have it. */
#include <strings.h>

#include "conf/names.h"
#include "slurmctld/core/state/records.h"

enum mcs { MCS_NONE, MCS_USER, MCS_GROUP, MCS_ACCOUNT, MCS_LABEL };

static enum mcs mcs_kind(const struct core *c)
{
	static const char *const names[] = {
		[MCS_USER] = "mcs/user", [MCS_GROUP] = "mcs/group",
		[MCS_ACCOUNT] = "mcs/account", [MCS_LABEL] = "mcs/label",
	};

	for (enum mcs k = MCS_USER; c->conf->mcsplugin && k <= MCS_LABEL; k++)
		if (strcasecmp(c->conf->mcsplugin, names[k]) == 0)
			return k;
	return MCS_NONE;
}

static bool mcs_says(const struct core *c, const char *word)
{
	const char *all = c->conf->mcsparameters;
	size_t len = strlen(word);

	/* without groups nothing of it counts */
	if (all && mcs_kind(c) == MCS_GROUP && (c->mcs_lacks_groups || !strchr(all, ':')))
		return false;
	/* words up to a colon; what follows is the plugin's own */
	for (const char *p = all; p && *p && *p != ':'; ) {
		size_t n = strcspn(p, CONF_MCS_BETWEEN ":");

		if (n == len && strncasecmp(p, word, n) == 0)
			return true;
		p += n + strspn(p + n, CONF_MCS_BETWEEN);
	}
	return false;
}

static bool label_among(const char *labels, const char *label)
{
	size_t len = strlen(label);

	for (const char *p = labels; p && *p; p += strcspn(p, "|"), p += *p == '|')
		if (strncmp(p, label, len) == 0 && (!p[len] || p[len] == '|'))
			return true;
	return false;
}

enum err mcs_label_set(const struct core *c, struct job *j, const char *labels, const char *wanted)
{
	enum mcs kind = mcs_kind(c);
	const char *own = kind == MCS_ACCOUNT ? job_str(j, JS_ACCOUNT) : labels;
	char first[256];

	if (wanted && !*wanted)
		wanted = NULL;
	if (kind == MCS_NONE)
		return E_OK;
	if (kind == MCS_LABEL || (wanted && label_among(own, wanted))) {
		job_str_set(j, JS_MCS_LABEL, wanted);
		return E_OK;
	}
	if (wanted)
		return E_INVALID_MCS_LABEL;
	if (!mcs_says(c, "enforced") && j->shared != JOB_SHARED_MCS) {
		job_str_set(j, JS_MCS_LABEL, NULL);     /* nobody asked for a label */
		return E_OK;
	}
	if (kind == MCS_GROUP && !own)
		return E_INVALID_MCS_LABEL;
	snprintf(first, sizeof first, "%.*s", own ? (int)strcspn(own, "|") : 0, own ? own : "");
	job_str_set(j, JS_MCS_LABEL, *first ? first : NULL);
	return E_OK;
}

bool mcs_is_private(const struct core *c)
{
	return mcs_kind(c) != MCS_NONE && mcs_says(c, "privatedata");
}

bool mcs_is_account(const struct core *c)
{
	return mcs_kind(c) == MCS_ACCOUNT;
}

bool mcs_label_open(const struct core *c, const struct job *j, const char *labels)
{
	const char *label = job_str(j, JS_MCS_LABEL);
	enum mcs kind = mcs_kind(c);

	return !label || (kind != MCS_USER && kind != MCS_GROUP) || label_among(labels, label);
}

/* Are the nodes of this job kept for its label? */
static bool mcs_selects(const struct core *c, const struct job *j)
{
	if (mcs_says(c, "noselect"))
		return false;
	return mcs_says(c, "select") || j->shared == JOB_SHARED_MCS;
}

bool mcs_node_open(const struct core *c, const struct job *j, const struct node *n)
{
	const char *label = job_str(j, JS_MCS_LABEL);

	if (mcs_kind(c) == MCS_NONE)
		return true;
	if (!label || !mcs_selects(c, j))
		return !n->mcs_label;
	return n->mcs_label ? strcmp(n->mcs_label, label) == 0 : !(n->run_jobs + n->comp_jobs);
}

const char *mcs_keeps_nodes(const struct core *c, const struct job *j)
{
	return mcs_kind(c) != MCS_NONE && mcs_selects(c, j) ? job_str(j, JS_MCS_LABEL) : NULL;
}

bool mcs_may_meet(const struct core *c, const struct job *a, const struct job *b)
{
	const char *x = mcs_keeps_nodes(c, a), *y = mcs_keeps_nodes(c, b);

	return x && y ? strcmp(x, y) == 0 : x == y;
}

void mcs_node_take(const struct core *c, const struct job *j, struct node *n)
{
	if (mcs_kind(c) != MCS_NONE && mcs_selects(c, j))
		node_set_str(&n->mcs_label, job_str(j, JS_MCS_LABEL));
}
