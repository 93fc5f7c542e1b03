/* SPDX-License-Identifier: Apache-2.0
 *
 * What each controller tells of its copy in the engine, and which entries of the log nobody needs any
 * more.  Pure. */
#ifndef SLURMCTLD_COPY_MEMBERS_H
#define SLURMCTLD_COPY_MEMBERS_H

#include <stdint.h>

#define MEMBER_TEXT 200

struct member {
	uint64_t applied;               /* the newest entry in its copy */
	uint64_t durable;               /* up to this one after a power cut, too */
	unsigned format, layout;        /* the newest of entries and rows that it reads */
	uint64_t beat;                  /* counts up while it lives */
	char version[64];
	bool full;                      /* its disk has no room */
};

void member_print(const struct member *m, char out[MEMBER_TEXT]);
/* False: it is none of ours. */
bool member_parse(const char *text, struct member *m);

/* The newest layout of rows that all of these read, and own.  now: what is written; who does not read
 * even that is left behind already, and does not count. */
unsigned members_layout(const struct member *v, uint32_t count, unsigned own, unsigned now);

/* How the log stands. */
struct log_size {
	uint64_t bytes, quota;          /* of the engine; quota 0: unknown */
	uint64_t keep;                  /* replicate_log: who is farther behind gets a new copy */
};
/* The last entry that may be deleted, 0: none.  Two copies have it on their disks, and all that live
 * have done it, unless the log is longer than it should be.  own: ours, which is among the members.
 * alone: no other controller is configured. */
uint64_t members_trim(const struct member *v, const bool *lives, uint32_t count,
		      const struct member *own, const struct log_size *log, bool alone);

#endif
