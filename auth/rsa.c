/* SPDX-License-Identifier: Apache-2.0
 *
 * PKCS #1 v1.5 over SHA-256, by libnettle. */
#include "auth/rsa.h"

#include <nettle/bignum.h>
#include <nettle/rsa.h>

#include "auth/jws.h"

bool rsa_signature_good(const struct jws_key *key, const char *text, size_t len, const uint8_t *signature, size_t size)
{
	struct rsa_public_key public;
	struct sha256_ctx hash;
	mpz_t number;
	bool good;

	rsa_public_key_init(&public);
	nettle_mpz_set_str_256_u(public.n, key->len, key->key);
	mpz_set_ui(public.e, key->exponent);
	nettle_mpz_init_set_str_256_u(number, size, signature);
	sha256_init(&hash);
	sha256_update(&hash, len, (const uint8_t *)text);
	good = rsa_public_key_prepare(&public) && size == public.size && rsa_sha256_verify(&public, &hash, number);
	mpz_clear(number);
	rsa_public_key_clear(&public);
	return good;
}
