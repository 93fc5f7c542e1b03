/* SPDX-License-Identifier: Apache-2.0
 *
 * SlurmctldParameters=rl_enable: a user who asks too much is told to come again. */
#ifndef SLURMCTLD_NET_RATE_LIMIT_H
#define SLURMCTLD_NET_RATE_LIMIT_H

#include <stdint.h>
#include <time.h>

#include "conf/conf.h"

/* A request of this user takes one from his bucket, which is refilled as time goes by;
 * false: it is empty.  Told: *say, whether the log shall hear of it.  Main thread only. */
bool rate_limit_take(const struct conf *conf, uint32_t uid, time_t now, bool *say);

#endif
