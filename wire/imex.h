/* SPDX-License-Identifier: Apache-2.0
 *
 * What switch/nvidia_imex puts into credentials and records of jobs: the plugin's number and a channel, from 25.11
 * on a list of channels with their nodes.  The length tells the two forms apart. */
#ifndef WIRE_IMEX_H
#define WIRE_IMEX_H

#include "wire/codec.h"

/* The channel of that node, or the first one if node is NULL.  0: there is none, or the bytes are another plugin's. */
uint32_t imex_channel_in(struct wire_mem bytes, const char *node);
/* One channel for all nodes; no bytes for channel 0. */
struct wire_mem imex_bytes(uint32_t channel, enum wire_version v, struct arena *mem);

#endif
