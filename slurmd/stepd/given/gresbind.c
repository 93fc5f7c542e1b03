/* SPDX-License-Identifier: Apache-2.0
 *
 * Which of a step's devices --tres-bind (--gpu-bind, --gpus-per-task) gives each task: see
 * gresdev.h.  Whoever comes first chooses first, so the tasks before are gone through, too. */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "slurmd/stepd/given/gresdev.h"

static uint64_t bits_to(uint32_t n)
{
	return n < 64 ? (UINT64_C(1) << n) - 1 : UINT64_MAX;
}

/* No task is near a device of which no near cores are known. */
static struct gres_near near_of(const struct gres_near *near, uint32_t task)
{
	return near ? near[task] : (struct gres_near){ .open = UINT64_MAX };
}

const char *gres_bind_word(const char *bind, const char *name, bool *verbose)
{
	size_t len = strlen(name);

	*verbose = false;
	for (const char *p = bind; p && *p; p += strcspn(p, "+"), p += *p == '+') {
		const char *w = strncasecmp(p, "gres/", 5) ? p : p + 5; /* older clients leave that out */

		if (strncasecmp(w, name, len) || w[len] != ':')
			continue;
		w += len + 1;
		*verbose = !strncasecmp(w, "verbose,", 8);
		return *verbose ? w + 8 : w;
	}
	return NULL;
}

/* The number behind "per_task:" and the like; false: it is another word.  srun of 22.05 puts the type
 * of GPU before the number, and may name several: "per_task:a100:1,v100:1". */
static bool word_number(const char *w, const char *with, uint32_t *n)
{
	size_t len = strlen(with), type;

	if (strncasecmp(w, with, len))
		return false;
	for (w += len, *n = 0; *w && *w != '+'; w += strcspn(w, ",+"), w += *w == ',') {
		type = strcspn(w, ":,+");
		*n += (uint32_t)strtoul(w + (w[type] == ':' ? type + 1 : 0), NULL, 10);
	}
	return true;
}

/* A task's word of "1,0*2,0x3": the list begins again when it is over.  all: how many
 * tasks it is for. */
static uint64_t list_walk(const char *list, uint64_t ltid, uint64_t *all)
{
	uint64_t at = 0;

	for (const char *p = list; *p && *p != '+'; p += *p == ',') {
		char *end;
		uint64_t value = strtoull(p, &end, 0), times = 1;

		if (end == p) {
			*all = 0;
			return 0;
		}
		if (*end == '*')
			times = strtoull(end + 1, &end, 10);
		times = !times ? 1 : times > UINT32_MAX ? UINT32_MAX : times;
		if (ltid < at + times)
			return value;
		at += times;
		p = end + strcspn(end, ",+");
	}
	*all = at;
	return 0;
}

static uint64_t list_word(const char *list, uint32_t ltid)
{
	uint64_t all = 0, word = list_walk(list, ltid, &all);

	return all ? list_walk(list, ltid % all, &all) : word;
}

/* Up to *need of the devices in from, the lowest first. */
static uint64_t lowest(uint64_t from, uint32_t *need)
{
	uint64_t took = 0;

	for (; from && *need; from &= from - 1, (*need)--)
		took |= from & (~from + 1);
	return took;
}

static uint64_t bind_per_task(uint32_t each, uint32_t ltid, uint64_t all,
			      const struct gres_near *near)
{
	uint64_t left = all, mine = 0;

	for (uint32_t t = 0; t <= ltid; t++) {
		struct gres_near k = near_of(near, t);
		uint32_t need = each;

		mine = lowest(left & (k.near | k.open), &need);
		mine |= lowest(left & ~mine, &need);
		left &= ~mine;
		if (need && t < ltid)
			return 0;       /* nothing is left for those behind */
	}
	return mine;
}

/* One of the devices that have room: one whose near CPUs are all the task's, else one with
 * some of them, else the first. */
static uint32_t best_single(uint64_t room, const struct gres_near *k)
{
	uint64_t by_order[] = { room & k->whole, room & k->near, room };

	for (size_t i = 0; i < sizeof(by_order) / sizeof(*by_order); i++)
		if (by_order[i])
			return (uint32_t)__builtin_ctzll(by_order[i]);
	return UINT32_MAX;
}

static uint64_t bind_single(uint32_t tasks_each, uint32_t ltid, uint32_t n,
			    const struct gres_near *near)
{
	uint64_t room = tasks_each ? bits_to(n) : 0;
	uint32_t has[64] = { 0 }, at = UINT32_MAX;

	for (uint32_t t = 0; t <= ltid; t++) {
		struct gres_near k = near_of(near, t);

		at = best_single(room, &k);
		if (at != UINT32_MAX && ++has[at] == tasks_each)
			room &= ~(UINT64_C(1) << at);
	}
	return UINT64_C(1) << (at == UINT32_MAX ? ltid % n : at);
}

uint64_t gres_bind(const char *bind, const char *name, uint32_t ltid, const uint32_t *v, uint32_t n,
		   const struct gres_near *near)
{
	bool verbose, map;
	const char *w = gres_bind_word(bind, name, &verbose), *list;
	uint64_t all = bits_to(n), mask = 0, word;
	struct gres_near k;
	uint32_t each;

	if (!w || !n)
		return all;
	n = n < 64 ? n : 64;
	if (!strncasecmp(w, "closest", 7)) {
		k = near_of(near, ltid);
		mask = all & (k.near | k.open);
	} else if (word_number(w, "per_task:", &each)) {
		mask = bind_per_task(each, ltid, all, near);
	} else if (word_number(w, "single:", &each)) {
		mask = bind_single(each, ltid, n, near);
	} else if (!strncasecmp(w, "map", 3) || !strncasecmp(w, "mask", 4)) {
		map = !strncasecmp(w, "map", 3);
		list = strchr(w, ':');
		word = list ? list_word(list + 1, ltid) : 0;
		for (uint32_t i = 0; i < n; i++)
			if (map ? v[i] == word : v[i] < 64 && word >> v[i] & 1)
				mask |= UINT64_C(1) << i;
	} else {
		return all;
	}
	return mask;
}

uint64_t gres_bind_parts(const char *bind, uint32_t ltid, uint64_t *parts, uint32_t n,
			 const struct gres_near *near)
{
	bool verbose;
	const char *w = gres_bind_word(bind, "shard", &verbose);
	uint64_t mask = 0;
	uint32_t each = 0;

	n = n < 64 ? n : 64;
	w = w ? w : gres_bind_word(bind, "mps", &verbose);
	if (!w || !word_number(w, "per_task:", &each) || !each)
		return bits_to(n);
	for (uint32_t t = 0; t <= ltid; t++) {
		struct gres_near k = near_of(near, t);
		uint64_t need = each;

		mask = 0;
		/* one device that has all of it, near if that can be; else some of several */
		for (uint32_t pass = 0; pass < 4; pass++)
			for (uint32_t i = 0; i < n && need; i++) {
				uint64_t took = parts[i] < need ? parts[i] : need;

				if (!took || (pass < 2 && took < need) ||
				    (pass % 2 == 0 && !((k.near | k.open) >> i & 1)))
					continue;
				parts[i] -= took;
				need -= took;
				mask |= UINT64_C(1) << i;
			}
	}
	return mask;
}
