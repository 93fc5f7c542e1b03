/* SPDX-License-Identifier: Apache-2.0
 *
 * Documents that no server has taken yet: jobcomp.db in StateSaveLocation.  Any thread; all calls wait for the disk. */
#ifndef SLURMCTLD_JOBCOMP_SPOOL_H
#define SLURMCTLD_JOBCOMP_SPOOL_H

#include <stdint.h>

#include "wire/base/err.h"

struct spooled {
	int64_t number;                 /* ascending, and never used twice */
	uint32_t job_id;
	bool of_start;                  /* the job has started, not ended */
	char *text;                     /* heap */
	enum { SPOOLED_UNSENT, SPOOLED_TAKEN, SPOOLED_REFUSED } outcome;
};

struct spool;

/* The file is opened when it is first needed, and again after each failure. */
struct spool *spool_new(const char *dir);
void spool_free(struct spool *s);
/* Store all documents of v, or none. */
enum err spool_add(struct spool *s, const struct spooled *v, unsigned count, struct err_text *why);
/* Read the oldest documents whose numbers are above `after`: at most *count, and fewer if they are long. */
enum err spool_read(struct spool *s, int64_t after, struct spooled *v, unsigned *count, struct err_text *why);
/* Delete the documents of v whose outcome is SPOOLED_TAKEN. */
enum err spool_forget(struct spool *s, const struct spooled *v, unsigned count, struct err_text *why);

#endif
