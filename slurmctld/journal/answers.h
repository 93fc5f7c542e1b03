/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests are done once, also when the controller that leads dies before it has answered: one that came
 * by way of a follower has a number, and its answer is kept beside the log's entry.  The follower asks
 * the next leader under the same number, who gives that answer, or does what was never done. */
#ifndef SLURMCTLD_ANSWERS_H
#define SLURMCTLD_ANSWERS_H

#include "slurmctld/journal/commit.h"
#include "wire/proto/entry.h"

/* With several controllers a refusal, too, is good only while this one leads: it may not know the job that
 * another one has started since.  So its answer waits for an entry, also when there is nothing to write. */
bool answers_wait(const struct commit *o);
/* Is o's request answered with something else than a refusal? */
bool answers_grant(const struct commit *o);
/* The effect with the answer that has to be kept; NULL: there is none, or doing it again does no harm. */
const struct effect *answers_kept(const struct commit *o);

/* Answers that go with one entry.  Zero-initialised is empty. */
struct answers {
	struct kept_answer *v;
	uint32_t count, room;
	size_t bytes;
	struct arena mem;
};
/* Add that of o, if it is to be kept.  room: so many bytes all may have.  Of one that is too long only the
 * request's number is kept: it is not done again, and who asks again gets no answer. */
void answers_add(struct answers *l, const struct commit *o, size_t room);
void answers_pack(const struct answers *l, struct wire_out *out);
void answers_reset(struct answers *l);
void answers_fini(struct answers *l);

/* Answers that earlier leaders kept: add those of an entry, whose bytes are borrowed. */
void answers_read(struct answers *l, const uint8_t *bytes, size_t len);
/* Make l, which is empty, hold just this one. */
void answers_copy(struct answers *l, const struct kept_answer *k);
const struct kept_answer *answers_find(const struct answers *l, uint64_t id);

/* r asks again for what an earlier leader did: give it his answer, and take it.  False: it was
 * somebody else's, or another request. */
bool answers_give(struct ctld *c, struct request *r, const struct kept_answer *k);

#endif
