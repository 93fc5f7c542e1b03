/* SPDX-License-Identifier: Apache-2.0
 *
 * Documents: values as JSON has them, in the packed form that 26.11 gives `--kv`.  We keep none,
 * but have to find their end, for they have no length. */
#ifndef WIRE_DOCUMENT_H
#define WIRE_DOCUMENT_H

#include "wire/codec.h"

#define WIRE_DOCUMENT_NULL 0x01         /* the whole of a document that is not there */

/* The bytes of the next one, borrowed; none for null.  i fails when it is cut, or nested more
 * than 16 deep. */
struct wire_mem wire_get_document(struct wire_in *i);

#endif
