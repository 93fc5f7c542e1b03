/* SPDX-License-Identifier: Apache-2.0
 *
 * The layouts of what slurmd tells a fresh slurmstepd (wire/proto/local.def): either
 * may be of an older build than the other.  Counted beside the releases and the
 * journal's layouts of wire/version.h, so that the same gates take them: a change that lands
 * takes the next number, new members are SINCE(N<n>), those dropped UNTIL(N<n>). */
#ifndef WIRE_NODE_LAYOUT_H
#define WIRE_NODE_LAYOUT_H

#include "wire/version.h"

#define NODE_LAYOUT(n) ((enum wire_version)(40 + (n)))
#define VN1 NODE_LAYOUT(1)
#define VN2 NODE_LAYOUT(2)              /* where the step's control groups go */
#define VN3 NODE_LAYOUT(3)              /* the node's gres */
#define VN4 NODE_LAYOUT(4)              /* their UUIDs */
#define VN5 NODE_LAYOUT(5)              /* the cores near them */
#define VN6 NODE_LAYOUT(6)              /* the number of the layout goes before it */
#define VN7 NODE_LAYOUT(7)              /* the controller's resources */
#define VN8 NODE_LAYOUT(8)              /* the texts of the configuration */
#define NODE_LAYOUT_OLDEST VN1
#define NODE_LAYOUT_NEWEST VN8

static_assert(WIRE_LAYOUT_COUNT <= 41, "the journal's layouts end before these");

static inline unsigned node_layout_number(enum wire_version v)
{
	return (unsigned)v - 40;
}

#endif
