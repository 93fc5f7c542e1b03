/* SPDX-License-Identifier: Apache-2.0
 *
 * What the values of acct_gather.conf mean. */
#ifndef CONF_GATHER_H
#define CONF_GATHER_H

#include "conf/conf.h"

/* --profile, as messages have it; 0: it was not given. */
enum { PROFILE_NONE = 1, PROFILE_ENERGY = 2, PROFILE_TASK = 4, PROFILE_LUSTRE = 8, PROFILE_NETWORK = 16 };

/* The PROFILE_ bits for a text such as "Energy,Task", "All" or "None"; 0: the text names no series. */
uint32_t gather_profile_bits(const char *text);
/* Tell of plugins that lack a setting, and of values that have no effect.  None keeps a daemon from starting. */
typedef void gather_tell(void *arg, const struct conf_origin *at, const char *text);
void gather_check(struct conf *c, gather_tell *tell, void *arg);

#endif
