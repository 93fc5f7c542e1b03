/* SPDX-License-Identifier: Apache-2.0
 *
 * Addresses of nodes.  A name is looked up once, in a thread of its own:
 * a name service that hangs delays nobody but those who wait for that name. */
#include <netdb.h>
#include <stdlib.h>

#include "auth/rpc.h"
#include "slurmctld/agent/agent_i.h"
#include "wire/addr.h"
#include "wire/base/log.h"

#define KEEP_SEC 600
#define KEEP_BAD_SEC 10
#define BUCKETS 256
#define THREADS 2

struct waiter {
	struct wire_addr *addr;
	uint16_t port;
	void (*done)(void *arg, enum err e);
	void *arg;
	struct waiter *next;
};

struct host {
	struct work work;
	struct names *home;
	char *name;
	struct wire_addr addr, found;   /* found, and its rc, are the thread's */
	struct wire_addr seen;          /* where it spoke from when it was looked up */
	enum err rc, found_rc;
	bool pending, valid;
	int64_t until;                  /* monotonic seconds */
	struct waiter *waiters;
	struct host *next;
};

struct names {
	struct ctld *ctld;
	struct pool *pool;
	struct host *bucket[BUCKETS];
};

static void look_up(struct work *w)
{
	struct host *h = (struct host *)w;

	h->found_rc = rpc_resolve(h->name, 0, &h->found);
}

static void looked_up(struct work *w)
{
	struct host *h = (struct host *)w;
	struct waiter *k = h->waiters, *next;

	h->pending = false;
	h->valid = true;
	h->addr = h->found;
	h->rc = h->found_rc;
	h->until = clock_mono_usec() / 1000000 + (h->rc ? KEEP_BAD_SEC : KEEP_SEC);
	h->waiters = NULL;
	if (h->rc)
		log_error("Unable to resolve \"%s\"", h->name);
	for (; k; k = next) {
		next = k->next;
		if (!h->rc) {
			*k->addr = h->addr;
			k->addr->port = k->port;
		}
		k->done(k->arg, h->rc);
		free(k);
	}
}

static struct host *host_get(struct names *n, const char *name)
{
	uint32_t hash = 5381;
	struct host *h;

	for (const char *p = name; *p; p++)
		hash = hash * 33 + (uint8_t)*p;
	for (h = n->bucket[hash % BUCKETS]; h; h = h->next)
		if (streq(h->name, name))
			return h;
	h = mem_zalloc(sizeof *h);
	h->home = n;
	h->name = mem_strdup(name);
	h->work.run = look_up;
	h->work.done = looked_up;
	h->next = n->bucket[hash % BUCKETS];
	n->bucket[hash % BUCKETS] = h;
	return h;
}

/* A container that was made anew has another address under the same name.  (Behind a
 * translation of addresses the two always differ: one look tells no more than the last.) */
static bool names_moved(const struct host *h, const struct wire_addr *seen)
{
	return seen && seen->family && memcmp(h->addr.ip, seen->ip, sizeof seen->ip) != 0 &&
	       memcmp(h->seen.ip, seen->ip, sizeof seen->ip) != 0;
}

static void look_begin(struct names *n, struct host *h, const struct wire_addr *seen)
{
	h->pending = true;
	if (seen)
		h->seen = *seen;
	if (!n->pool)           /* most clusters have addresses only */
		n->pool = pool_new(n->ctld->home, THREADS, "ctld-names");
	pool_submit(n->pool, &h->work);
}

void names_find(struct names *n, const char *host, uint16_t port, const struct wire_addr *seen,
		struct wire_addr *addr,
		void (*done)(void *arg, enum err e), void *arg)
{
	struct host *h;
	struct waiter *k;
	bool due;

	if (wire_addr_parse(host, addr)) {
		addr->port = port;
		done(arg, E_OK);
		return;
	}
	h = host_get(n, host);
	due = clock_mono_usec() / 1000000 >= h->until;
	h->valid = h->valid && !names_moved(h, seen) && !(due && h->rc);
	if (h->valid) {         /* an address that has grown old serves while it is looked up again */
		*addr = h->addr;
		addr->port = port;
	} else {
		k = mem_zalloc(sizeof *k);
		*k = (struct waiter){ addr, port, done, arg, h->waiters };
		h->waiters = k;
	}
	if (!h->pending && (due || !h->valid))
		look_begin(n, h, seen);
	if (h->valid)
		done(arg, h->rc);
}

void names_forget(struct names *n)
{
	for (int i = 0; i < BUCKETS; i++)
		for (struct host *h = n->bucket[i]; h; h = h->next)
			h->valid = false;
}

struct names *names_new(struct ctld *c)
{
	struct names *n = mem_zalloc(sizeof *n);

	n->ctld = c;
	return n;
}

void names_free(struct names *n)
{
	struct host *h;

	if (!n)
		return;
	/* Its threads may hang in a look-up: they end with the process, and have their hosts
	 * until then. */
	if (n->pool)
		pool_abandon(n->pool);
	for (int i = 0; i < BUCKETS; i++)
		while ((h = n->bucket[i])) {
			n->bucket[i] = h->next;
			while (h->waiters) {
				struct waiter *k = h->waiters;

				h->waiters = k->next;
				free(k);
			}
			if (h->pending)
				continue;
			free(h->name);
			free(h);
		}
	free(n);
}
