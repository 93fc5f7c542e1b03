/* SPDX-License-Identifier: Apache-2.0
 *
 * The structures of dbd.def. */
#ifndef WIRE_PROTO_DBD_H
#define WIRE_PROTO_DBD_H

#include "wire/proto/base.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_rec.h"
#include "wire/rows_struct.h"
#include "wire/proto/dbd.def"
#include "wire/rows_undef.h"

/* dbd_node_state.new_state; services before 23.11 know no update. */
enum { DBD_NODE_DOWN = 1, DBD_NODE_UP, DBD_NODE_UPDATE };

#endif
