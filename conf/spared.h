/* SPDX-License-Identifier: Apache-2.0
 *
 * The words of SuspendExcStates, in slurm.conf and from scontrol. */
#ifndef CONF_SPARED_H
#define CONF_SPARED_H

#include <stddef.h>
#include <stdint.h>

/* The NODE_STATE_* that a word stands for: flags, and of the base states DOWN.  0: none. */
uint32_t conf_spared_states(const char *word, size_t len);
#define CONF_NO_SPARED_STATE "SuspendExcStates: %.*s is no state that can be excluded, and has no effect"

#endif
