/* SPDX-License-Identifier: Apache-2.0
 *
 * The log that several controllers keep together: numbered entries without
 * gaps, and whose turn it is to add one.  What was accepted is on the disks of
 * most members of the engine.
 *
 * Every call waits for its answer, msec at the most.  A handle is for one
 * thread; a process may have several.  What an entry or a member's text says is
 * the callers' business. */
#ifndef SLURMCTLD_ENGINE_H
#define SLURMCTLD_ENGINE_H

#include <stddef.h>
#include <stdint.h>

#include "wire/base/err.h"

enum engine_result {
	ENGINE_DONE,
	ENGINE_LOST,            /* the term is another's: nothing was done, nor will be */
	ENGINE_SILENT,          /* no answer: it may have been done or not.  Ask the same again;
				 * twice does no harm */
	ENGINE_FULL,            /* no room: trimming helps.  Then ask the same again: the last thing that
				 * filled the engine may have been done */
	ENGINE_GONE,            /* the entry asked for was trimmed: a newer copy is needed */
	ENGINE_WRONG            /* another answer, which *why tells: asking again does not help */
};

/* Who adds entries.  Compared as a whole; count goes up by one with each change. */
struct engine_term {
	uint64_t count;         /* 0: nobody yet */
	uint64_t process;       /* a random number of the leader's process; 0: nobody now */
	char host[256];         /* as in SlurmctldHost */
};

/* Where a history began.  Copies of another one are of no use. */
struct engine_origin {
	char id[33];            /* random; "" when there is none yet */
	uint64_t after;         /* the first entry is after + 1; the copy of the founder has all
				 * up to this one */
};

struct engine_entry {
	uint64_t number;
	const uint8_t *bytes;
	size_t len;
};

/* What is kept beside an entry for some time, for who becomes the next leader. */
struct engine_kept {
	const uint8_t *bytes;
	size_t len;             /* 0: nothing */
	uint64_t forget;        /* delete what was kept beside entries up to this one; 0: nothing */
};

struct engine_member {
	char host[256];
	const char *text;
};

struct engine;

/* Nothing is asked yet.  where: a socket's path, "PATH:PORT" as etcd names it. */
enum err engine_open(const char *where, const char *cluster, struct engine **out,
		     struct err_text *why);
/* For tests: all in a file of this machine, which other handles and processes may use, too. */
enum err engine_open_local(const char *path, const char *cluster, struct engine **out,
			   struct err_text *why);
void engine_close(struct engine *e);            /* NULL: nothing */
/* From now on the handle is for another log of the same controllers, which has this name, and entries,
 * origin and members of its own.  The term is that of all logs. */
void engine_beside(struct engine *e, const char *name);

/* Who has the term now. */
enum engine_result engine_term(struct engine *e, struct engine_term *now, int msec,
			       struct err_text *why);
/* Put next in the place of old.  ENGINE_LOST: another was there before, *now tells who.  Once this
 * is done no entry of an older term is accepted any more, and engine_read gives all that were. */
enum engine_result engine_term_take(struct engine *e, const struct engine_term *old,
				    const struct engine_term *next, struct engine_term *now,
				    int msec, struct err_text *why);

/* Add the entry of this number, which is that of the last one and 1, if the term is mine.  An entry
 * of the same number and term that is there already has to have the same bytes: it is done then.
 * ENGINE_WRONG: the one before it is missing. */
enum engine_result engine_append(struct engine *e, const struct engine_term *mine,
				 const struct engine_entry *entry, int msec, struct err_text *why);

/* engine_append() with what is to be kept beside the entry. */
enum engine_result engine_append_with(struct engine *e, const struct engine_term *mine,
				      const struct engine_entry *entry, const struct engine_kept *kept,
				      int msec, struct err_text *why);

/* Entries in order from this number on, as many as suit an answer; none: there is no such entry yet.
 * They are the handle's until its next call.  latest: what was accepted before this call is there;
 * without it the answer is quicker and may lag. */
enum engine_result engine_read(struct engine *e, uint64_t from, bool latest,
			       const struct engine_entry **list, uint32_t *count, int msec,
			       struct err_text *why);
/* What is kept beside the entries from this number on, in order; entries without are left out.  All
 * that earlier leaders kept is there.  The list is the handle's until its next call. */
enum engine_result engine_read_kept(struct engine *e, uint64_t from, const struct engine_entry **list,
			       uint32_t *count, int msec, struct err_text *why);
/* Delete those up to this number, if the term is mine.  The last entry always stays. */
enum engine_result engine_trim(struct engine *e, const struct engine_term *mine, uint64_t upto,
			       int msec, struct err_text *why);

/* The same, and delete what was kept beside entries up to forget.  An engine that is full allows it, also
 * to who wants the term: mine is the one that is there.  Its member here writes its file anew. */
enum engine_result engine_make_room(struct engine *e, const struct engine_term *mine, uint64_t upto,
				    uint64_t forget, int msec, struct err_text *why);

enum engine_result engine_origin(struct engine *e, struct engine_origin *o, int msec,
				 struct err_text *why);
/* Begin a history anew: no entries, nothing kept, no members, and nobody's term.  Who led before hears that he
 * lost it. */
enum engine_result engine_found(struct engine *e, const struct engine_origin *o, int msec,
				struct err_text *why);

/* Begin a log beside the first, while the term is mine, which stays.  o->id "": the log ends. */
enum engine_result engine_found_beside(struct engine *e, const struct engine_term *mine,
				       const struct engine_origin *o, int msec, struct err_text *why);

/* What the controllers tell of themselves, one text a host; text NULL: it left.  After ENGINE_FULL the
 * member here has written its file anew: the next one may be taken. */
enum engine_result engine_member_put(struct engine *e, const char *host, const char *text, int msec,
				     struct err_text *why);
/* The list is the handle's until its next call. */
enum engine_result engine_members(struct engine *e, const struct engine_member **list,
				  uint32_t *count, int msec, struct err_text *why);

/* A follower that does not hear the leader leaves a word for him; he answers by an entry.  heard gets
 * the last word, "" when there is none. */
enum engine_result engine_doubt(struct engine *e, const char *word, int msec, struct err_text *why);
enum engine_result engine_doubts(struct engine *e, char heard[300], int msec, struct err_text *why);

/* The leader of the term with this count has read its state: from now on silence means that it is gone. */
enum engine_result engine_serve(struct engine *e, uint64_t count, int msec, struct err_text *why);
enum engine_result engine_serves(struct engine *e, uint64_t *count, int msec, struct err_text *why);

struct engine_status {
	uint64_t first, last;           /* entries that are there; both 0: none */
	uint64_t bytes, quota;          /* in use on the member's disk; quota 0: it does not tell */
	bool full;
	char version[32];               /* of the member's program */
	char machines[512];             /* names of all members, with what there is to say of them */
	uint32_t members, away;         /* how many; those that the one here does not hear */
};
enum engine_result engine_status(struct engine *e, struct engine_status *s, int msec,
				 struct err_text *why);
/* If the member of this host leads the engine's others, let one of them: when this machine dies, they
 * need not choose a new one while the controllers do.  Better one of these hosts: all writes wait for
 * the disk of the one that leads, and a witness may be slow. */
enum engine_result engine_step_aside(struct engine *e, char *const *hosts, uint32_t host_count, int msec,
				     struct err_text *why);

#endif
