/* SPDX-License-Identifier: Apache-2.0
 *
 * Reverse look-ups in a thread of their own, remembered. */
#include "slurmctld/net/reverse_dns.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdbool.h>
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
	uint8_t addr[4];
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
static bool look_up(const uint8_t addr[4], char *name, size_t size)
{
	struct sockaddr_in in = { .sin_family = AF_INET };
	int rc;

	memcpy(&in.sin_addr, addr, 4);
	rc = getnameinfo((struct sockaddr *)&in, sizeof in, name, (socklen_t)size, NULL, 0, NI_NAMEREQD);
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
		uint8_t addr[4];
		time_t began = time(NULL);
		bool told;

		for (int i = 0; i < SLOTS && !o; i++)
			if (table[i].used && table[i].asked)
				o = &table[i];
		if (!o) {
			pthread_cond_wait(&wanted, &lock);
			continue;
		}
		memcpy(addr, o->addr, 4);
		pthread_mutex_unlock(&lock);
		told = look_up(addr, name, sizeof name);
		pthread_mutex_lock(&lock);
		dead = time(NULL) - began > WAIT_MSEC / 1000;
		if (memcmp(o->addr, addr, 4) == 0) {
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

static void wait_for_answer(struct origin *o, const uint8_t addr[4])
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	t.tv_nsec += (dead ? WAIT_DEAD_MSEC : WAIT_MSEC) * 1000000L;
	t.tv_sec += t.tv_nsec / 1000000000;
	t.tv_nsec %= 1000000000;
	while (o->asked && memcmp(o->addr, addr, 4) == 0)
		if (pthread_cond_timedwait(&answered, &lock, &t)) {
			dead = true;
			return;
		}
}

void origin_name(const uint8_t addr[4], char *out, size_t size)
{
	struct origin *o;

	if (addr[0] == 127) {
		if (gethostname(out, size))
			snprintf(out, size, "localhost");
		out[strcspn(out, ".")] = '\0';
		return;
	}
	snprintf(out, size, "%u.%u.%u.%u", addr[0], addr[1], addr[2], addr[3]);
	if (!(addr[0] | addr[1] | addr[2] | addr[3]))
		return;
	pthread_mutex_lock(&lock);
	if (!table)
		table = mem_zalloc(SLOTS * sizeof *table);
	o = &table[(addr[3] + addr[2] * 257u + addr[1] * 31u) & (SLOTS - 1)];
	if (!o->used || memcmp(o->addr, addr, 4) != 0) {
		memset(o, 0, sizeof *o);
		o->used = true;
		memcpy(o->addr, addr, 4);
		reverse_dns_ask(o);
		wait_for_answer(o, addr);
	} else if (!o->asked && time(NULL) >= o->until) {
		reverse_dns_ask(o);         /* the old answer will do meanwhile */
	}
	if (memcmp(o->addr, addr, 4) == 0 && o->name[0])
		snprintf(out, size, "%s", o->name);
	pthread_mutex_unlock(&lock);
}
