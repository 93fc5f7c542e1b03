/* SPDX-License-Identifier: Apache-2.0
 *
 * Sums of seconds while an hour's usage is added up. */
#ifndef SLURMDBD_ROLL_TALLY_H
#define SLURMDBD_ROLL_TALLY_H

#include <stdint.h>

#define TRES_CPU 1u
#define TRES_ENERGY 3u
#define TRES_NODE 4u

/* One TRES of a cluster in one hour: seconds times count. */
struct tally {
	uint32_t tres;
	uint64_t count;
	int64_t total, alloc, down, pdown, plan, over, idle;
};
struct tallies {
	struct tally *v;
	uint32_t count, cap;
};
/* Of this TRES; NULL when it is not there and make is false. */
struct tally *tally_of(struct tallies *t, uint32_t tres, bool make);
void tallies_fini(struct tallies *t);

/* Call each for every "id=count" of a text. */
void tres_each(const char *text, void (*each)(uint32_t tres, uint64_t count, void *arg), void *arg);

/* Who used what: a table from hour, kind, numbers and TRES to seconds. */
struct share {
	uint32_t hour, kind, id, id_alt, tres;
	int64_t secs;
};
struct shares {
	struct share *v;        /* open addressing; secs of unused places are -1 */
	uint32_t count, cap;
};
void share_add(struct shares *s, struct share what);
void shares_fini(struct shares *s);

#endif
