/* SPDX-License-Identifier: Apache-2.0
 *
 * See throttle.h. */
#include "slurmctld/filter/throttle.h"

#include "wire/base/mem.h"

#define HOUR_SEC 3600.0

struct throttle_user {
	uint32_t uid;
	double paid_at;         /* each job takes its part of an hour: when all of the user's have passed */
};

/* The user's entry; that of somebody who owes nothing any more is taken for a new one. */
static struct throttle_user *user_of(struct throttle *t, uint32_t uid, double now)
{
	struct throttle_user *spare = NULL;

	for (uint32_t i = 0; i < t->users; i++) {
		if (t->user[i].uid == uid)
			return &t->user[i];
		spare = t->user[i].paid_at <= now ? &t->user[i] : spare;
	}
	if (!spare) {
		t->user = mem_realloc(t->user, (t->users + 1) * sizeof *t->user);
		spare = &t->user[t->users++];
	}
	*spare = (struct throttle_user){ uid, now };
	return spare;
}

bool throttle_admits(struct throttle *t, uint32_t uid, int64_t now)
{
	double each = t->per_hour ? HOUR_SEC / t->per_hour : 0, from;
	struct throttle_user *u;

	if (!t->per_hour)
		return true;
	u = user_of(t, uid, (double)now);
	from = u->paid_at > (double)now ? u->paid_at : (double)now;
	if (from + each / 2 > (double)now + HOUR_SEC)
		return false;
	u->paid_at = from + each;
	return true;
}
