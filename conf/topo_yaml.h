/* SPDX-License-Identifier: Apache-2.0
 *
 * topology.yaml as text, in and out. */
#ifndef CONF_TOPO_YAML_H
#define CONF_TOPO_YAML_H

#include "conf/parse.h"
#include "conf/topo.h"

/* Give p->c its list of topologies.  E_FAIL: *why says where and what. */
enum err conf_topo_yaml_parse(struct parse *p, const char *text, const char *path, struct err_text *why);

#endif
