/* SPDX-License-Identifier: Apache-2.0
 *
 * What a request finds too little of, for telling a user why his job waits. */
#ifndef SLURMCTLD_CORE_PLACE_SHORTAGE_H
#define SLURMCTLD_CORE_PLACE_SHORTAGE_H

#include "slurmctld/core/place/place.h"

enum shortage {
	SHORT_NONE,
	SHORT_ALWAYS,           /* the node would not do if it were idle */
	SHORT_AWAY,             /* it would if its devices were back */
	SHORT_SHUT,             /* it has room, and is for another user or MCS label */
	SHORT_MEMORY, SHORT_CPUS, SHORT_GRES
};

struct offers;
/* The first thing that one node lacks now.  of: offers_new() of the request. */
enum shortage shortage_of(struct core *c, const struct requirements *r, const struct offers *of, const struct node *n);
/* Each of these nodes could take part, and the request does not fit: what they lack together. */
enum shortage shortage_in_all(struct core *c, const struct requirements *r, const struct offers *of,
			      const struct bitset *nodes);

#endif
