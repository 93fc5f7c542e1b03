/* SPDX-License-Identifier: Apache-2.0
 *
 * Health probes over HTTP on the node's port, as Kubernetes and load balancers send them to Slurm 25.11 and later.
 * Only the first line of a request counts, and the connection ends with the answer.  May not: tell anything about
 * the node, for nobody is authenticated. */
#ifndef SLURMD_NET_PROBE_H
#define SLURMD_NET_PROBE_H

#include "wire/base/strbuf.h"
#include "wire/codec.h"

#define PROBE_HEAD_MAX 8192

/* Add to head what has come on the non-blocking fd.  False: the peer is gone, or the head is too long or has a NUL. */
bool probe_read(int fd, struct strbuf *head);
/* False, and nothing in out: the head is not whole yet. */
bool probe_answer(const char *head, bool ready, struct wire_out *out);

#endif
