/* SPDX-License-Identifier: Apache-2.0
 *
 * Signatures of the kind RS256.  A program that takes them hands rsa_signature_good() to auth_new(), so that
 * slurmd and slurmstepd need not load the libraries for large numbers. */
#ifndef AUTH_RSA_H
#define AUTH_RSA_H

#include <stddef.h>
#include <stdint.h>

struct jws_key;

typedef bool rsa_check(const struct jws_key *key, const char *text, size_t len, const uint8_t *signature, size_t size);
rsa_check rsa_signature_good;

#endif
