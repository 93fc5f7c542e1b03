/* SPDX-License-Identifier: Apache-2.0
 *
 * Partitions that name a QOS which the accounts do not have.  Slurm does not start with them; here the accounts may come
 * after the start, so the log says it. */
#include <strings.h>

#include "slurmctld/core/assoc/assoc.h"

static void names_check(const struct core *c, const struct part *p, const char *key, const char *list, struct effects *out)
{
	for (const char *at = list; at && *at; at += strcspn(at, ","), at += *at == ',') {
		const char *name = arena_strndup(&out->mem, at, strcspn(at, ","));

		if (*name && strcasecmp(name, "ALL") != 0 && !qos_named(c, name))
			effect_log(out, 2, "PartitionName=%s: %s=%s has no effect, there is no such QOS", p->name, key, name);
	}
}

void assoc_parts_check(const struct core *c, struct effects *out)
{
	for (uint32_t i = 0; c->accounts && i < c->part_count; i++) {
		const struct part *p = c->part[i];

		if (p->deleted)
			continue;
		names_check(c, p, "QOS", p->qos, out);
		names_check(c, p, "AllowQos", p->allow_qos, out);
		names_check(c, p, "DenyQos", p->deny_qos, out);
	}
}
