/* SPDX-License-Identifier: Apache-2.0
 *
 * The configuration files that nodes and clients without their own are given. */
#ifndef SLURMCTLD_CONFIG_FILES_H
#define SLURMCTLD_CONFIG_FILES_H

#include "conf/conf.h"
#include "wire/types.h"

struct config_files;
struct config_response_msg;

/* Reads the files now.  NULL: the cluster is not configless. */
struct config_files *config_files_read(const struct conf *conf);
void config_files_free(struct config_files *f);
/* Copies the files into mem.  for_node: all of them; a client gets what commands read. */
void config_files_fill(const struct config_files *f, bool for_node, struct config_response_msg *m,
		       struct arena *mem);

/* Tell which of them cannot be sent, when the cluster is configless. */
void config_files_check(const struct conf *conf, struct conf_problems *problems);

#endif
