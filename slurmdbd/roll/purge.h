/* SPDX-License-Identifier: Apache-2.0
 *
 * Removing what is old, and keeping it in files before.  An archive is a database of
 * its own with the rows that were removed; loading it puts them back. */
#ifndef SLURMDBD_ROLL_PURGE_H
#define SLURMDBD_ROLL_PURGE_H

#include "slurmdbd/settings.h"
#include "slurmdbd/store/db.h"
#include "wire/types.h"

struct slurmdb_archive_cond;

/* The age before which things go: the start of the hour, day or month that lies so far
 * back.  0: never. */
int64_t purge_time(int64_t now, uint32_t age);

struct purge {
	const struct slurmdb_archive_cond *cond;
	int64_t now;
	uint32_t most;                  /* rows at once (MaxPurgeLimit); 0: all */
	bool (*turn)(void *arg);        /* lets others write; false: end here.  May be NULL */
	void *arg;
	int64_t last;                   /* when these ages were last purged, or 0: a table is read through only if its limit has moved */
};

/* Remove what the condition's ages say, of every cluster or of those named.  What is to
 * be archived is written first.  Outside of a transaction. */
enum err purge_run(struct db *db, const struct purge *p);
/* Put an archive's rows back; those that are there stay as they are. */
enum err purge_load(struct db *db, const char *path, struct err_text *why);
/* The ages of slurmdbd.conf as a condition. */
void purge_from_settings(const struct settings *set, struct slurmdb_archive_cond *c);

#endif
