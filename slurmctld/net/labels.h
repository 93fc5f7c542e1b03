/* SPDX-License-Identifier: Apache-2.0
 *
 * Labels of multi-category security that depend on who somebody is: his name (mcs/user) or his
 * groups (mcs/group).  Asking the system may mean asking a directory service: workers do it. */
#ifndef SLURMCTLD_LABELS_H
#define SLURMCTLD_LABELS_H

#include <stdint.h>

#include "conf/conf.h"

/* MCSPlugin and MCSParameters count from now on. */
void labels_setup(const struct conf *conf);
bool labels_have_groups(void);
/* "physics|chemistry": all that the user's jobs may have, and the first is the one that they
 * get by themselves.  In mem; NULL: none, or the plugin does not ask who somebody is.  Any
 * thread may ask. */
const char *labels_of(uint32_t uid, struct arena *mem);

#endif
