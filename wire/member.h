/* SPDX-License-Identifier: Apache-2.0
 *
 * The C types of rows in wire/proto/. */
#ifndef WIRE_MEMBER_H
#define WIRE_MEMBER_H

#include <stdint.h>

#include "wire/codec.h"

#define PASTE_(a, b) a##b
#define PASTE(a, b) PASTE_(a, b)

#define CTYPE_u8   uint8_t
#define CTYPE_u16  uint16_t
#define CTYPE_u32  uint32_t
#define CTYPE_u64  uint64_t
#define CTYPE_time int64_t
#define CTYPE_flag bool
#define CTYPE_f64  double
#define CTYPE_f32  double
#define CTYPE_ld   long double
#define CTYPE_str  const char *
#define CTYPE_mem  struct wire_mem
#define CTYPE_bits struct bitset *
#define CTYPE_addr struct wire_addr
#define CTYPE_rest struct wire_mem      /* what is left of the message, no length */
#define CTYPE_doc  struct wire_mem      /* see document.h; empty: null */

#endif
