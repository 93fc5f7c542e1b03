/* SPDX-License-Identifier: Apache-2.0
 *
 * What a node remembers of credentials.  Everything here ends by itself: a
 * credential older than the window is refused for its age, so neither it nor
 * a revocation that only hits older ones needs to be kept. */
#include "auth/cred.h"
#include "wire/proto/cred.h"

#include <stdckdint.h>
#include <stdlib.h>

#define BUCKETS 256
#define DEFAULT_SEC 120

enum entry_kind { ENTRY_SEEN, ENTRY_REVOKED, ENTRY_SBCAST };

struct entry {
	struct entry *next;
	enum entry_kind kind;
	int64_t drop_after;
	uint32_t job_id, step_id, step_het_comp;
	int64_t when;            /* made, or revoked */
	uint8_t digest[32];     /* ENTRY_SBCAST */
};

struct cred_cache {
	struct entry *bucket[BUCKETS];
	int expire_sec;
	int64_t purged;
	int64_t oldest;         /* credentials from before had expired when the window was widened */
};

struct cred_cache *cred_cache_new(int expire_sec)
{
	struct cred_cache *k = mem_zalloc(sizeof *k);

	k->expire_sec = expire_sec > 0 ? expire_sec : DEFAULT_SEC;
	return k;
}

void cred_cache_free(struct cred_cache *k)
{
	if (!k)
		return;
	for (int b = 0; b < BUCKETS; b++)
		while (k->bucket[b]) {
			struct entry *e = k->bucket[b];

			k->bucket[b] = e->next;
			free(e);
		}
	free(k);
}

/* No sender's time makes this overflow. */
static int64_t cred_cache_later(int64_t t, int sec)
{
	int64_t sum;

	return ckd_add(&sum, t, sec) ? t : sum;
}

void cred_cache_keep_for(struct cred_cache *k, int expire_sec, int64_t now)
{
	expire_sec = expire_sec > 0 ? expire_sec : DEFAULT_SEC;
	if (expire_sec > k->expire_sec && now - k->expire_sec > k->oldest)
		k->oldest = now - k->expire_sec;
	k->expire_sec = expire_sec;
	for (int b = 0; b < BUCKETS; b++)
		for (struct entry *e = k->bucket[b]; e; e = e->next)
			if (e->kind != ENTRY_SBCAST)
				e->drop_after = cred_cache_later(e->when, expire_sec);
}

/* At most once a second. */
static void cred_cache_purge(struct cred_cache *k, int64_t now)
{
	if (now == k->purged)
		return;
	k->purged = now;
	for (int b = 0; b < BUCKETS; b++)
		for (struct entry **p = &k->bucket[b]; *p;) {
			struct entry *e = *p;

			if (now > e->drop_after) {
				*p = e->next;
				free(e);
			} else {
				p = &e->next;
			}
		}
}

static struct entry *entry_add(struct cred_cache *k, enum entry_kind kind, uint32_t job_id,
			       int64_t when, int64_t drop_after)
{
	struct entry *e = mem_zalloc(sizeof *e), **head = &k->bucket[job_id % BUCKETS];

	*e = (struct entry){ .next = *head, .kind = kind, .drop_after = drop_after,
			     .job_id = job_id, .when = when };
	*head = e;
	return e;
}

static struct entry *revocation_find(const struct cred_cache *k, uint32_t job_id)
{
	struct entry *e = k->bucket[job_id % BUCKETS];

	while (e && (e->kind != ENTRY_REVOKED || e->job_id != job_id))
		e = e->next;
	return e;
}

bool cred_cache_revoked(const struct cred_cache *k, uint32_t job_id, int64_t made)
{
	const struct entry *e = revocation_find(k, job_id);

	return e && made <= e->when;
}

/* Steps of one job that were made in one second differ in their numbers. */
static bool cred_cache_seen(const struct cred_cache *k, const struct cred *c)
{
	const struct entry *e = k->bucket[c->step_id.job_id % BUCKETS];

	for (; e; e = e->next)
		if (e->kind == ENTRY_SEEN && e->job_id == c->step_id.job_id &&
		    e->step_id == c->step_id.step_id && e->when == c->ctime &&
		    e->step_het_comp == c->step_id.step_het_comp)
			return true;
	return false;
}

enum err cred_cache_admit(struct cred_cache *k, const struct cred *c, int64_t now)
{
	struct entry *e;

	cred_cache_purge(k, now);
	if (now > cred_cache_later(c->ctime, k->expire_sec) || c->ctime < k->oldest)
		return E_D_CREDENTIAL_EXPIRED;
	if (cred_cache_revoked(k, c->step_id.job_id, c->ctime))
		return E_D_CREDENTIAL_REVOKED;
	if (cred_cache_seen(k, c))
		return E_D_CREDENTIAL_REPLAYED;
	e = entry_add(k, ENTRY_SEEN, c->step_id.job_id, c->ctime,
		      cred_cache_later(c->ctime, k->expire_sec));
	e->step_id = c->step_id.step_id;
	e->step_het_comp = c->step_id.step_het_comp;
	return E_OK;
}

void cred_cache_revoke(struct cred_cache *k, uint32_t job_id, int64_t when, int64_t now)
{
	struct entry *e;

	cred_cache_purge(k, now);
	e = revocation_find(k, job_id);
	if (!e)
		entry_add(k, ENTRY_REVOKED, job_id, when, cred_cache_later(when, k->expire_sec));
	else if (when > e->when)
		e->when = when, e->drop_after = cred_cache_later(when, k->expire_sec);
}

static void sbcast_digest(const struct sbcast_cred_signed *c, uint8_t out[32])
{
	const char *s = c->signature ? c->signature : "";

	/* the signature alone would do; with the bytes nobody can pair it with others */
	auth_k12(c->raw.p, c->raw.len, s, strlen(s), out);
}

static struct entry *sbcast_find(const struct cred_cache *k,
				 const struct sbcast_cred_signed *c, const uint8_t digest[32])
{
	struct entry *e = k->bucket[c->cred.step_id.job_id % BUCKETS];

	while (e && (e->kind != ENTRY_SBCAST || !auth_bytes_equal(e->digest, digest, 32)))
		e = e->next;
	return e;
}

void cred_cache_sbcast_add(struct cred_cache *k, const struct sbcast_cred_signed *c,
			   int64_t now)
{
	uint8_t digest[32];
	struct entry *e;

	cred_cache_purge(k, now);
	sbcast_digest(c, digest);
	if (now > c->cred.expiration || sbcast_find(k, c, digest))
		return;
	e = entry_add(k, ENTRY_SBCAST, c->cred.step_id.job_id, now, c->cred.expiration);
	memcpy(e->digest, digest, sizeof e->digest);
}

bool cred_cache_sbcast_known(struct cred_cache *k, const struct sbcast_cred_signed *c,
			     int64_t now)
{
	uint8_t digest[32];

	cred_cache_purge(k, now);
	sbcast_digest(c, digest);
	return now <= c->cred.expiration && sbcast_find(k, c, digest);
}
