/* SPDX-License-Identifier: Apache-2.0
 *
 * Where a request names its job, as its table of rows tells. */
#include "wire/proto/base.h"
#include "wire/types.h"

static struct step_id_members *first_id(const struct wire_desc *d, void *body)
{
	struct step_id_members *id = d == &step_id_members_desc ? body : NULL;

	for (uint16_t i = 0; d && !id && i < d->count; i++)
		if (d->field[i].codec == C_nest)
			id = first_id(wire_sub(&d->field[i]), (char *)body + d->field[i].off);
	return id;
}

struct step_id_members *wire_sluid_alone(uint16_t type, void *body, enum wire_version v)
{
	/* older releases carry the member, and do not always set it */
	const struct wire_type *t = body && wire_version_in(v, SINCE(25_11)) ? wire_type_find(type, v) : NULL;
	struct step_id_members *id = t ? first_id(t->body, body) : NULL;

	return id && id->sluid && (!id->job_id || id->job_id == NO_VAL) ? id : NULL;
}
