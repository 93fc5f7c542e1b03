/* SPDX-License-Identifier: Apache-2.0
 *
 * Where another node of the job is.  slurm.conf does not know that of cloud and dynamic nodes:
 * the job's credential does. */
#ifndef STEPD_ABODE_H
#define STEPD_ABODE_H

#include <stdint.h>

struct conf;
struct cred;

struct abode {
	char host[256];         /* an address, or a name for the resolver */
	uint16_t port;          /* of its slurmd */
};

/* False when neither of the two knows the node: *out has its name then, and SlurmdPort. */
bool abode_find(const struct conf *conf, const struct cred *cred, const char *name, struct abode *out);

#endif
