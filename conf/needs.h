/* SPDX-License-Identifier: Apache-2.0
 *
 * Keys and words that count only beside another setting: a row each in needs.def. */
#ifndef CONF_NEEDS_H
#define CONF_NEEDS_H

#include "conf/conf.h"

/* Adds a warning for each that is written without what it needs.  One that only spells out its default is let be. */
void conf_needs_check(const struct conf *c, struct conf_problems *problems);

#endif
