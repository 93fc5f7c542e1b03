/* SPDX-License-Identifier: Apache-2.0
 *
 * A bystander is a group that waits and holds nobody back: a limit stops it, or the nodes that it needs are away.  A main pass
 * does not end at such a group, there may be a hundred thousand, and each may need a search through all nodes.  So a pass has
 * three shares of work for those searches: for the first bystanders of each queue, for further ones that take turns, and for
 * groups of which it does not know yet.  A sweep is the passes in which each bystander has had its turn. */
#ifndef SLURMCTLD_CORE_SCHED_BYSTANDERS_H
#define SLURMCTLD_CORE_SCHED_BYSTANDERS_H

#include <stdint.h>

struct core;
struct job;
struct sched_group;
struct sched_ops;

#define SHARE_WORK 150000       /* nodes looked at */

enum bystander_share { SHARE_FIRST, SHARE_TURNS, SHARE_NEW, SHARE_COUNT };

/* What the last pass that asked a bystander found. */
struct bystander {
	uint64_t pass;
	uint32_t releases;              /* of its association then */
	bool searched;                  /* nodes were sought for it */
};

struct bystanders {
	uint64_t pass;                  /* counts main passes, slices too */
	uint64_t changed_in;            /* the first pass after something last happened */
	uint64_t sweep_from;            /* the first pass of this sweep */
	uint64_t spent[SHARE_COUNT];    /* by the last pass */
	bool left;                      /* a further slice has bystanders to ask */
	bool outdated;                  /* the pass has relied on an answer from before changed_in */
	struct bystander_ask {          /* the group whose turn it is */
		enum bystander_share share;
		uint64_t work_before;
		uint32_t searches;      /* partitions in which nodes were sought */
		bool asked;
		bool in_line;           /* the group holds others back, or is held back: it is no bystander */
	} now;
};

static inline bool bystanders_are_many(const struct bystanders *b)
{
	return b->spent[SHARE_FIRST] >= SHARE_WORK;
}

/* May a search be cut short?  Not for the first groups of a queue, nor while there are few bystanders. */
static inline bool bystanders_need_haste(const struct bystanders *b)
{
	return bystanders_are_many(b) && !(b->now.asked && b->now.share == SHARE_FIRST);
}

/* slice: nothing has happened since the last pass. */
void bystanders_begin(struct core *c, bool slice);
/* True: the group keeps its reason, and is not to be asked in this pass.  urgent: others have made room for it. */
bool bystander_rests(struct core *c, const struct sched_ops *ops, struct sched_group *g, bool urgent);
/* A group has had its turn.  waits: its best job, or NULL if that has left it. */
void bystander_note(struct core *c, const struct job *waits);
/* True: the pass has to end here, and a further slice goes on. */
bool bystanders_cut(struct core *c);
void bystanders_end(struct core *c);

#endif
