/* SPDX-License-Identifier: Apache-2.0
 *
 * Modes: features that a node is rebooted for when a job asks for them (helpers.conf).
 *
 * A constraint with a mode is spelt out into choices, "(a|b)&c" into "a,c" and "b,c"; all nodes of a job have the same
 * one.  Nodes that have a choice active come first, then idle ones that offer it. */
#ifndef SLURMCTLD_CORE_PLACE_MODES_H
#define SLURMCTLD_CORE_PLACE_MODES_H

#include "slurmctld/core/place/place.h"

/* Of a well written constraint that names a mode: f->choice, and as f->alt the nodes that offer each. */
enum err modes_spell_out(struct core *c, const char *expr, struct feat_expr *f, struct err_text *why);
/* The nodes that a request may have for a choice: as they are, or with reboots. */
const struct bitset *modes_nodes(struct core *c, const struct requirements *r, uint32_t choice, bool reboots, enum fit_view view);
/* Does this constraint name one? */
bool modes_named(const struct core *c, const char *expr);
/* The job starts: nodes that lack its modes get them, and modes_due.  Are there such? */
bool modes_switch(struct core *c, const struct job *j);
/* The modes in a list of a node's features become those among names. */
void modes_put(struct core *c, char **features, const char *names);

#endif
