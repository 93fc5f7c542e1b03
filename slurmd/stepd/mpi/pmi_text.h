/* SPDX-License-Identifier: Apache-2.0
 *
 * The text of PMI-1 ("cmd=put key=a value=b\n") and PMI-2 ("24    cmd=kvs-put;key=a;value=b;",
 * the length in six characters): cutting requests out of a stream, reading and writing
 * their pairs.  Pure. */
#ifndef STEPD_MPI_PMI_TEXT_H
#define STEPD_MPI_PMI_TEXT_H

#include <stddef.h>

#include "wire/base/strbuf.h"

struct arena;
struct pmi_spawn;

#define PMI_REQUEST_MAX (1u << 20)
#define PMI_HEAD 6              /* the length before a request of PMI-2 */

/* Length of the first request in what was read, with its head or end; 0: more is
 * needed; (size_t)-1: this is none.  version: 1 or 2. */
size_t pmi_text_cut(const char *in, size_t len, int version);
/* The value of a pair, on the heap; NULL: not there.  text: a request without its head. */
char *pmi_text_get(const char *text, const char *name, int version);
/* PMI-1 sends a request for each program of a spawn: do more follow this one? */
bool pmi_text_spawn_goes_on(const char *text);
/* The programs of a spawn, from all its requests together, in mem.  False: the text names none, or not all of one. */
bool pmi_text_spawn(const char *text, int version, struct arena *mem, struct pmi_spawn *out);
/* An answer: "cmd=NAME" and pairs of names and values up to a NULL name.  A pair whose
 * value is NULL is left out. */
void pmi_text_put(struct strbuf *out, int version, const char *cmd, const char *const *pairs);

#endif
