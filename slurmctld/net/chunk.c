/* SPDX-License-Identifier: Apache-2.0
 *
 * Bytes that several answers share. */
#include "slurmctld/net/chunk.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "wire/base/mem.h"

struct chunk {
	atomic_uint refs;
	uint32_t len;
	uint8_t bytes[];
};

/* A queue takes thousands of new pages: one call is cheaper than a fault for each. */
static void pages_at_once(uint8_t *p, size_t len)
{
#ifdef MADV_POPULATE_WRITE
	size_t page = (size_t)getpagesize(), skip = -(uintptr_t)p % page;

	if (len >= 4 * page)
		(void)madvise(p + skip, len - skip, MADV_POPULATE_WRITE);
#else
	(void)p, (void)len;
#endif
}

struct chunk *chunk_new(const void *bytes, size_t len)
{
	struct chunk *c = mem_alloc(sizeof *c + len);

	pages_at_once(c->bytes, len);
	atomic_init(&c->refs, 1);
	c->len = (uint32_t)len;
	if (len)
		memcpy(c->bytes, bytes, len);
	return c;
}

struct chunk *chunk_ref(struct chunk *c)
{
	atomic_fetch_add(&c->refs, 1);
	return c;
}

void chunk_unref(struct chunk *c)
{
	if (c && atomic_fetch_sub(&c->refs, 1) == 1)
		free(c);
}

uint8_t *chunk_bytes(struct chunk *c)
{
	return c->bytes;
}

uint32_t chunk_len(const struct chunk *c)
{
	return c->len;
}
