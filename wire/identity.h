/* SPDX-License-Identifier: Apache-2.0
 *
 * A user's description as one text, which jobs keep in the journal.  Its lines: name, gecos, home, shell, and one
 * for each group, "GID" or "GID NAME".  uid and gid stand beside the text. */
#ifndef WIRE_IDENTITY_H
#define WIRE_IDENTITY_H

#include "wire/base/mem.h"
#include "wire/proto/base.h"

/* On the heap.  NULL: id has no name, or a line break in one of its texts. */
char *identity_text(const struct identity *id);
/* The numbers alone if text is NULL. */
struct identity identity_of(uint32_t uid, uint32_t gid, const char *text, struct arena *mem);

#endif
