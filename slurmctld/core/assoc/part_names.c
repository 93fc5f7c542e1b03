/* SPDX-License-Identifier: Apache-2.0
 *
 * Partitions that name a QOS or an account which the accounts do not have.  Slurm does not start with such a QOS; here the
 * accounts may come after the start, so the log says it. */
#include <strings.h>

#include "slurmctld/core/assoc/assoc.h"
#include "wire/proto/assoc.h"

static bool is_qos(const struct core *c, const char *name)
{
	return qos_named(c, name);
}

static bool is_account(const struct core *c, const char *name)
{
	for (const struct assoc *a = c->accounts->assoc; a < c->accounts->assoc + c->accounts->assoc_count; a++)
		if (a->rec->acct && strcasecmp(a->rec->acct, name) == 0)
			return true;
	return false;
}

static void names_check(const struct core *c, const struct part *p, const char *key, const char *list,
			bool (*exists)(const struct core *, const char *), struct effects *out)
{
	for (const char *at = list; at && *at; at += strcspn(at, ","), at += *at == ',') {
		const char *name = arena_strndup(&out->mem, at, strcspn(at, ","));

		if (*name && strcasecmp(name, "ALL") != 0 && !exists(c, name))
			effect_log(out, 2, "PartitionName=%s: %s=%s: there is no such %s", p->name, key, name,
				   exists == is_qos ? "QOS" : "account");
	}
}

void assoc_parts_check(const struct core *c, struct effects *out)
{
	for (uint32_t i = 0; c->accounts && i < c->part_count; i++) {
		const struct part *p = c->part[i];
		const struct qos *q = qos_named(c, p->qos);

		if (p->deleted)
			continue;
		names_check(c, p, "QOS", p->qos, is_qos, out);
		names_check(c, p, "AllowQos", p->allow_qos, is_qos, out);
		names_check(c, p, "DenyQos", p->deny_qos, is_qos, out);
		names_check(c, p, "DenyAccounts", p->deny_accounts, is_account, out);
		if (q && q->rec->flags & QOS_RELATIVE && qos_part(c, q) != p)
			effect_log(out, 2, "PartitionName=%s: QOS=%s is relative to partition %s, not to this one", p->name, p->qos, qos_part(c, q)->name);
	}
}
