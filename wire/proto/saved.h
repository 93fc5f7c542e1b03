/* SPDX-License-Identifier: Apache-2.0
 *
 * The structures of saved.def. */
#ifndef WIRE_PROTO_SAVED_H
#define WIRE_PROTO_SAVED_H

#include "wire/proto/base.h"
#include "wire/proto/stepmgr.h"
#include "wire/rows_struct.h"
#include "wire/proto/saved.def"
#include "wire/rows_undef.h"

/* A job's count of a gres with no_consume */
#define GRES_NOT_CONSUMED (UINT64_MAX - 2)

/* A reservation's ctld_flags */
#define RESV_ACCOUNT_NOT 0x01u          /* all but those that are named */
#define RESV_USER_NOT 0x02u
#define RESV_FULL_NODES 0x04u
#define RESV_EPILOG_RAN 0x10u
#define RESV_PROLOG_RAN 0x20u
#define RESV_QOS_NOT 0x40u
#define RESV_PARTS_NOT 0x80u
/* Among its flags */
#define RESV_HAS_GRES (UINT64_C(1) << 37)

#endif
