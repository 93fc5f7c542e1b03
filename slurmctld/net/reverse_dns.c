/* SPDX-License-Identifier: Apache-2.0
 *
 * Reverse look-ups in a thread of their own, remembered. */
#include "slurmctld/net/reverse_dns.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "daemon/pool.h"
#include "wire/base/mem.h"

#define SLOTS 1024              /* power of two */
#define KEEP_SEC 600
#define KEEP_BAD_SEC 60
#define WAIT_MSEC 1000
#define WAIT_DEAD_MSEC 30       /* after a look-up that took longer than that */

struct origin {
	char addr[WIRE_ADDR_TEXT];
	bool used, asked;
	time_t until;
	char name[256];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t answered = PTHREAD_COND_INITIALIZER;
static pthread_cond_t wanted = PTHREAD_COND_INITIALIZER;
static struct origin *table;
static bool running, dead;

/* The short name of an address, or "".  False: the name service does not answer. */
static bool look_up(const char *addr, char *name, size_t size)
{
	const struct addrinfo hints = { .ai_flags = AI_NUMERICHOST };
	struct addrinfo *a;
	int rc = getaddrinfo(addr, NULL, &hints, &a);

	if (!rc) {
		rc = getnameinfo(a->ai_addr, a->ai_addrlen, name, (socklen_t)size, NULL, 0, NI_NAMEREQD);
		freeaddrinfo(a);
	}
	name[rc ? 0 : strcspn(name, ".")] = '\0';
	return rc != EAI_AGAIN;
}

static void *reverse_dns_asker(void *arg)
{
	(void)arg;
	pthread_mutex_lock(&lock);
	for (;;) {
		struct origin *o = NULL;
		char name[256];
		char addr[WIRE_ADDR_TEXT];
		time_t began = time(NULL);
		bool told;

		for (int i = 0; i < SLOTS && !o; i++)
			if (table[i].used && table[i].asked)
				o = &table[i];
		if (!o) {
			pthread_cond_wait(&wanted, &lock);
			continue;
		}
		memcpy(addr, o->addr, sizeof addr);
		pthread_mutex_unlock(&lock);
		told = look_up(addr, name, sizeof name);
		pthread_mutex_lock(&lock);
		dead = time(NULL) - began > WAIT_MSEC / 1000;
		if (streq(o->addr, addr)) {
			o->asked = false;
			o->until = time(NULL) + (name[0] ? KEEP_SEC : KEEP_BAD_SEC);
			if (told)
				memcpy(o->name, name, sizeof o->name);
		}
		pthread_cond_broadcast(&answered);
	}
	return NULL;
}

static void reverse_dns_ask(struct origin *o)
{
	pthread_t t;

	o->asked = true;
	if (!running && !thread_start(&t, "ctld-origin", reverse_dns_asker, NULL)) {
		pthread_detach(t);
		running = true;
	}
	pthread_cond_signal(&wanted);
}

static void wait_for_answer(struct origin *o, const char *addr)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	t.tv_nsec += (dead ? WAIT_DEAD_MSEC : WAIT_MSEC) * 1000000L;
	t.tv_sec += t.tv_nsec / 1000000000;
	t.tv_nsec %= 1000000000;
	while (o->asked && streq(o->addr, addr))
		if (pthread_cond_timedwait(&answered, &lock, &t)) {
			dead = true;
			return;
		}
}

void origin_name(const struct wire_addr *from, char *out, size_t size)
{
	char addr[WIRE_ADDR_TEXT] = "";
	const uint8_t *end = from->ip + (from->family == AF_INET6 ? 16 : 4);
	struct origin *o;

	wire_addr_ip(from, addr);
	if (!strncmp(addr, "127.", 4) || streq(addr, "::1")) {
		if (gethostname(out, size))
			snprintf(out, size, "localhost");
		out[strcspn(out, ".")] = '\0';
		return;
	}
	(void)snprintf(out, size, "%s", addr);
	if (streq(addr, "0.0.0.0"))
		return;
	pthread_mutex_lock(&lock);
	if (!table)
		table = mem_zalloc(SLOTS * sizeof *table);
	o = &table[(end[-1] + end[-2] * 257u + end[-3] * 31u) & (SLOTS - 1)];
	if (!o->used || !streq(o->addr, addr)) {
		memset(o, 0, sizeof *o);
		o->used = true;
		memcpy(o->addr, addr, sizeof addr);
		reverse_dns_ask(o);
		wait_for_answer(o, addr);
	} else if (!o->asked && time(NULL) >= o->until) {
		reverse_dns_ask(o);         /* the old answer will do meanwhile */
	}
	if (streq(o->addr, addr) && o->name[0])
		snprintf(out, size, "%s", o->name);
	pthread_mutex_unlock(&lock);
}
