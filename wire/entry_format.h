/* SPDX-License-Identifier: Apache-2.0
 *
 * The formats of wire/proto/entry.def, which controllers of different builds read in each
 * other's log.  Counted beside the releases and the layouts of wire/version.h and
 * wire/node_layout.h, so that the same gates take them: a change that lands takes the next
 * number, new members and operations are SINCE(E<n>).  The number stands before the entry. */
#ifndef WIRE_ENTRY_FORMAT_H
#define WIRE_ENTRY_FORMAT_H

#include "wire/node_layout.h"

#define ENTRY_FORMAT(n) ((enum wire_version)(55 + (n)))
#define VE1 ENTRY_FORMAT(1)
#define ENTRY_FORMAT_OLDEST VE1
#define ENTRY_FORMAT_NEWEST VE1

static_assert(NODE_LAYOUT_NEWEST < VE1, "the orders to slurmstepd end before these");
static_assert(ENTRY_FORMAT_NEWEST < V_DRAFT, "a gate has 64 bits, and the last one is taken");

/* What an entry asks for, in the order of its operations.  The numbers are on disks. */
enum entry_kind {
	ENTRY_PUT = 1,          /* a row of table */
	ENTRY_DEL,
	ENTRY_BLOB,             /* a script or an environment, whose number the leader gave */
	ENTRY_SCRIPT_PUT,       /* a job's script and environment are these blobs */
	ENTRY_SCRIPT_DEL,
	ENTRY_SWEEP,            /* delete the blobs that no job has */
	ENTRY_LAYOUT,           /* rewrite all rows in this layout */
};

static inline unsigned entry_format_number(enum wire_version v)
{
	return (unsigned)v - 55;
}

#endif
