/* SPDX-License-Identifier: Apache-2.0
 *
 * Settings that only a start reads, because threads use what it has opened for them.  For those of authentication and
 * of the accounting service a controller that is alone begins anew in its process; the others need a restart. */
#ifndef SLURMCTLD_ANEW_H
#define SLURMCTLD_ANEW_H

#include "slurmctld/ctld.h"

#define CTLD_SACK_DIR "/run/slurmctld"

/* The controller's authentication by this configuration; NULL and why. */
struct auth *anew_auth(const struct conf *conf, struct err_text *why);
/* Do programs of this host get their tokens in CTLD_SACK_DIR? */
bool anew_serves_tokens(const struct conf *conf);
/* A configuration that is about to be in force keeps the start's user, state directory and line of SlurmctldHost. */
void anew_keep(const struct ctld *c, struct conf *now);
/* After an administrator's reconfigure: begin anew, or log what needs a restart.
 * plugins_load: the JobSubmitPlugins can be loaded, as a new beginning needs. */
void anew_follow(struct ctld *c, bool plugins_load);
/* With what the next life in this process begins; a new reference. */
struct conf *anew_conf(const struct ctld *c);

#endif
