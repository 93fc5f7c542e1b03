/* SPDX-License-Identifier: Apache-2.0
 *
 * See arrival.h. */
#include "daemon/arrival.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "wire/base/mem.h"
#include "wire/frame.h"

#define READ_BYTES 65536
#define READS 64                /* before others in the loop have their turn */
#define ROOM_FIRST 512

static void list_add(struct arrival *a)
{
	struct arrivals *all = a->all;

	a->waits = true;
	a->newer = NULL;
	a->older = all->newest;
	*(all->newest ? &all->newest->newer : &all->oldest) = a;
	all->newest = a;
	all->count++;
}

static void list_remove(struct arrival *a)
{
	struct arrivals *all = a->all;

	if (!a->waits)
		return;
	a->waits = false;
	*(a->older ? &a->older->newer : &all->oldest) = a->newer;
	*(a->newer ? &a->newer->older : &all->newest) = a->older;
	all->count--;
}

void arrival_begin(struct arrival *a, struct arrivals *all, bool known)
{
	if (!known && all->count >= all->count_max)
		all->drop(all->oldest);
	*a = (struct arrival){ .all = all };
	if (!known)
		list_add(a);
}

/* Room for n more bytes; others that have been at it for longer give theirs. */
static bool room_make(struct arrival *a, size_t n)
{
	struct arrivals *all = a->all;
	size_t room = a->room ? a->room : ROOM_FIRST;

	if (a->have + n <= a->room)
		return true;
	while (room < a->have + n)
		room *= 2;
	if (room > a->size)
		room = a->size;
	while (all->bytes + room - a->room > all->bytes_max) {
		if (!all->oldest || all->oldest == a)
			return false;
		all->drop(all->oldest);
	}
	all->bytes += room - a->room;
	a->room = room;
	a->buf = mem_realloc(a->buf, room);
	return true;
}

/* Take n bytes that have come. */
static enum arrived bytes_take(struct arrival *a, const uint8_t *p, size_t n)
{
	while (n && !a->size) {
		a->length[a->have++] = *p++;
		n--;
		if (a->have < sizeof a->length)
			continue;
		a->have = 0;
		a->size = (size_t)a->length[0] << 24 | (size_t)a->length[1] << 16 |
			  (size_t)a->length[2] << 8 | a->length[3];
		if (!a->size)
			return ARRIVED_EMPTY;
		if (a->size > WIRE_FRAME_MAX_UNAUTH)
			return ARRIVED_LARGE;
	}
	if (!a->size || !n)
		return ARRIVED_PART;
	if (n > a->size - a->have)
		n = a->size - a->have;
	if (!room_make(a, n))
		return ARRIVED_END;
	memcpy(a->buf + a->have, p, n);
	a->have += n;
	return a->have == a->size ? ARRIVED_WHOLE : ARRIVED_PART;
}

enum arrived arrival_read(struct arrival *a, int fd, bool exact)
{
	uint8_t in[READ_BYTES];         /* only what has come is touched; a thread's own would be zeroed */

	for (int i = 0; i < READS; i++) {
		size_t left = a->size ? a->size - a->have : sizeof a->length - a->have;
		size_t room = exact && left < sizeof in ? left : sizeof in;
		/* most of a large message comes into the room that it has already */
		bool straight = a->size && a->room - a->have >= sizeof in;
		ssize_t n;
		enum arrived e;

		if (straight)
			room = a->room - a->have;
		n = recv(fd, straight ? a->buf + a->have : in, room, MSG_DONTWAIT);
		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0 && errno == EAGAIN)
			break;
		if (n <= 0)
			return ARRIVED_END;
		if (straight) {
			a->have += (size_t)n;
			e = a->have == a->size ? ARRIVED_WHOLE : ARRIVED_PART;
		} else {
			e = bytes_take(a, in, (size_t)n);
		}
		if (e != ARRIVED_PART)
			return e;
		if ((size_t)n < room)
			break;
	}
	return ARRIVED_PART;
}

uint8_t *arrival_take(struct arrival *a)
{
	uint8_t *buf = a->buf;

	a->buf = NULL;
	arrival_end(a);
	return buf;
}

void arrival_end(struct arrival *a)
{
	if (!a->all)
		return;
	list_remove(a);
	a->all->bytes -= a->room;
	free(a->buf);
	*a = (struct arrival){ 0 };
}

bool arrival_is_http(const uint8_t b[4])
{
	static const char *const word[] = { "GET ", "HEAD", "POST", "PUT ", "OPTI", "DELE" };

	for (size_t i = 0; i < sizeof word / sizeof *word; i++)
		if (!memcmp(b, word[i], 4))
			return true;
	return false;
}
