/* SPDX-License-Identifier: Apache-2.0
 *
 * Settings that are well formed and do not do what they say: another setting undoes them, or they name nothing. */
#ifndef CONF_IN_VAIN_H
#define CONF_IN_VAIN_H

#include "conf/conf.h"

/* Adds a warning for each.  Slurm ends at most of them; clusters of ours have been running with them. */
void conf_in_vain_check(const struct conf *c, struct conf_problems *problems);

#endif
