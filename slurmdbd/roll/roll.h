/* SPDX-License-Identifier: Apache-2.0
 *
 * Usage, added up from jobs, events and reservations: by the hour, and hours into days
 * and months.  Local time decides where a day begins. */
#ifndef SLURMDBD_ROLL_ROLL_H
#define SLURMDBD_ROLL_ROLL_H

#include "slurmdbd/settings.h"
#include "slurmdbd/store/db.h"

enum roll_period { ROLL_HOUR, ROLL_DAY, ROLL_MONTH };

/* Start of the hour, day or month that t is in. */
int64_t roll_floor(int64_t t, enum roll_period p);

/* One piece of what a cluster still has to be added up until now, inside the caller's
 * transaction; false when nothing is left.  *usec (three numbers) grows by the time
 * that each period took. */
bool roll_step(struct db *db, const struct settings *set, int64_t cl, int64_t now, uint64_t *usec);
/* All of a span anew, as sacctmgr's roll-up orders it. */
enum err roll_span(struct db *db, const struct settings *set, int64_t cl, int64_t start,
		   int64_t end);
/* Jobs that ended before that time were purged.  Earlier hours may be counted again, and their usage can then only grow. */
enum err roll_jobs_gone(struct db *db, int64_t before);

#endif
