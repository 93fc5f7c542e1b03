/* SPDX-License-Identifier: Apache-2.0
 *
 * Types of messages: numbers, names, in which releases they exist and which body they have.  The
 * bodies' structures are in wire/proto/, a header for each table: include those you need, for a new
 * member builds again whatever includes its table. */
#ifndef WIRE_TYPES_H
#define WIRE_TYPES_H

#include "wire/codec.h"
#include "wire/consts.h"

enum msg_type {
#define TYPE(name, number, when, body) name = number,
#define TYPE0(name, number, when) name = number,
#include "wire/proto/types.def"
#undef TYPE
#undef TYPE0
};

enum dbd_type {
#define DBD_TYPE(name, number, when, body) name = number,
#include "wire/proto/dbd_types.def"
#undef DBD_TYPE
};

struct wire_type {
	const char *name;
	uint16_t number;
	uint64_t when;                  /* releases in which it exists */
	const struct wire_desc *body;   /* NULL: no body */
};

/* NULL when that release has no such message. */
const struct wire_type *wire_type_find(uint16_t number, enum wire_version v);
/* "REQUEST_PING", or "message 1234"-like text for unknown numbers; static or
 * thread-local storage. */
const char *wire_type_name(uint16_t number);

/* The same for connections with the accounting service, whose numbers are
 * others. */
const struct wire_type *wire_dbd_type_find(uint16_t number, enum wire_version v);

/* The member of a request that names a job by its SLUID and not by its id; NULL: none does. */
struct step_id_members *wire_sluid_alone(uint16_t type, void *body, enum wire_version v);

/* The newest release whose state files on disk wire/proto/saved.def describes; is v such a one? */
#define WIRE_SAVED_NEWEST V26_11
static inline bool wire_saved_known(enum wire_version v)
{
	return v <= WIRE_SAVED_NEWEST;
}

#endif
