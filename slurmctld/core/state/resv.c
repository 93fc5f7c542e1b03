/* SPDX-License-Identifier: Apache-2.0
 *
 * Reservations: the record, when it holds which nodes, and who may use them.
 * Requests about them, and what happens as they begin and end, are in
 * core/resv/. */
#include <stdlib.h>

#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/tres.h"
#include "wire/base/words.h"

#define YEAR_SEC (365 * 86400)
#define OCCURRENCES_MAX 800     /* of repeating reservations compared with each other */

const struct bitset *resv_cores_of(const struct resv *r, uint32_t node)
{
	return node < r->core_count ? r->cores[node] : NULL;
}

const uint64_t *resv_gres_of(const struct resv *r, uint32_t node)
{
	return r->gres && node < r->core_count ? r->gres[node] : NULL;
}

const uint64_t *resv_devs_of(const struct resv *r, uint32_t node)
{
	return r->devs && node < r->core_count ? r->devs[node] : NULL;
}

void resv_cores_free(struct resv *r)
{
	for (uint32_t i = 0; i < r->core_count; i++) {
		bitset_free(r->cores[i]);
		if (r->gres) {
			free(r->gres[i]);
			free(r->devs[i]);
		}
	}
	free(r->cores);
	free(r->gres);
	free(r->devs);
	r->cores = NULL;
	r->gres = r->devs = NULL;
	r->core_count = 0;
}

void resv_cores_alloc(struct resv *r, uint32_t nodes)
{
	resv_cores_free(r);
	r->cores = mem_zalloc((nodes + 1) * sizeof(*r->cores));
	r->core_count = nodes;
}

static uint64_t *gres_room(struct resv *r, uint32_t node, uint32_t types)
{
	if (!r->gres) {
		r->gres = mem_zalloc((r->core_count + 1) * sizeof(*r->gres));
		r->devs = mem_zalloc((r->core_count + 1) * sizeof(*r->devs));
	}
	r->gres_types = types;
	free(r->gres[node]);
	free(r->devs[node]);
	r->gres[node] = mem_zalloc((types + 1) * sizeof(**r->gres));
	r->devs[node] = mem_zalloc((types + 1) * sizeof(**r->devs));
	return r->gres[node];
}

uint64_t *resv_gres_alloc(const struct core *c, struct resv *r, uint32_t node)
{
	return gres_room(r, node, c->gres_type_count);
}

void resv_cores_copy(struct resv *to, const struct resv *from)
{
	to->cores = NULL;
	to->gres = to->devs = NULL;
	to->core_count = 0;
	if (!from->cores)
		return;
	resv_cores_alloc(to, from->core_count);
	for (uint32_t i = 0; i < from->core_count; i++) {
		to->cores[i] = bitset_dup(from->cores[i]);
		if (!resv_gres_of(from, i))
			continue;
		memcpy(gres_room(to, i, from->gres_types), from->gres[i],
		       from->gres_types * sizeof(**from->gres));
		memcpy(to->devs[i], from->devs[i], from->gres_types * sizeof(**from->devs));
	}
}

/* "gpu:tesla:2,disk:10" of a node. */
static void units_parse(const struct core *c, char *text, uint64_t *units)
{
	char *save = NULL;

	for (char *p = strtok_r(text, ",", &save); p; p = strtok_r(NULL, ",", &save)) {
		char *count = strrchr(p, ':');
		uint32_t t;

		if (!count)
			continue;
		*count++ = '\0';
		t = gres_kept_type(c, p);
		if (t != UINT32_MAX)
			units[t] += strtoull(count, NULL, 10);
	}
}

/* "gpu:tesla=0-1" of a node. */
static void devs_parse(const struct core *c, struct resv *r, uint32_t node, char *text)
{
	char *ranges = strchr(text, '=');
	struct bitset *set;
	uint32_t t;

	if (!ranges)
		return;
	*ranges++ = '\0';
	t = gres_kept_type(c, text);
	if (t == UINT32_MAX)
		return;
	set = bitset_new(GRES_DEVICES_MAX);
	bitset_from_ranges(set, ranges);
	bitset_foreach(d, set)
		r->devs[node][t] |= UINT64_C(1) << d;
	bitset_free(set);
}

static void devs_settle(const struct core *c, struct resv *r)
{
	char *copy = mem_strdup(r->dev_text), *save = NULL, *in = NULL;

	for (char *p = r->dev_text ? strtok_r(copy, ";", &save) : NULL; p;
	     p = strtok_r(NULL, ";", &save)) {
		const struct node *n = node_find(c, strtok_r(p, "/", &in));

		while (n && resv_devs_of(r, n->index) && (p = strtok_r(NULL, "/", &in)))
			devs_parse(c, r, n->index, p);
	}
	free(copy);
}

void resv_cores_settle(const struct core *c, struct resv *r)
{
	char *copy, *save = NULL;

	resv_cores_free(r);
	if (!r->core_text)
		return;
	resv_cores_alloc(r, c->node_count);
	copy = mem_strdup(r->core_text);
	for (char *p = strtok_r(copy, ";", &save); p; p = strtok_r(NULL, ";", &save)) {
		char *colon = strchr(p, ':'), *slash = strchr(p, '/');
		const struct node *n;

		if (!colon)
			continue;
		*colon = '\0';
		if (slash)
			*slash++ = '\0';
		n = node_find(c, p);
		if (!n || n->index >= r->core_count || r->cores[n->index])
			continue;
		/* a node that has fewer now gives what it has of them */
		r->cores[n->index] = bitset_new(n->cores);
		bitset_from_ranges(r->cores[n->index], colon + 1);
		if (slash)
			units_parse(c, slash, resv_gres_alloc(c, r, n->index));
	}
	free(copy);
	devs_settle(c, r);
	for (uint32_t i = 0; r->gres && i < r->core_count; i++)
		if (r->gres[i])
			gres_retype(c, c->node[i], r->gres[i], r->devs[i]);
}

void resv_count_cores(const struct core *c, const struct resv *r, uint32_t *cores,
		      uint32_t *cpus)
{
	/* of cores given whole all threads count */
	bool whole = c->conf->selecttypeparameters & (CR_CORE | CR_SOCKET);

	*cores = *cpus = 0;
	if (!r->nodes)
		return;
	bitset_foreach(i, r->nodes) {
		const struct node *n = c->node[i];
		const struct bitset *some = resv_cores_of(r, i);

		if (!n || (r->core_text && !some))
			continue;
		*cores += some ? bitset_count(some) : n->cores;
		*cpus += some ? bitset_count(some) * (whole ? node_tpc(n) : 1) :
			n->cpus;
	}
}

struct resv *resv_find(const struct core *c, const char *name)
{
	for (struct resv *r = c->resv_first; name && r; r = r->next)
		if (strcmp(r->name, name) == 0)
			return r;
	return NULL;
}

void resv_free(struct resv *r)
{
	if (!r)
		return;
	free(r->name);
	free(r->users);
	free(r->groups);
	free(r->accounts);
	free(r->features);
	free(r->licenses);
	free(r->partition);
	free(r->comment);
	free(r->qos);
	free(r->allowed_parts);
	free(r->burst_buffer);
	free(r->core_text);
	free(r->dev_text);
	free(r->node_text);
	resv_cores_free(r);
	free(r->uids);
	free(r->per_name);
	bitset_free(r->nodes);
	free(r);
}

void resv_free_all(struct core *c)
{
	while (c->resv_first) {
		struct resv *r = c->resv_first;

		c->resv_first = r->next;
		resv_free(r);
	}
}

char *resv_tres_text(const struct core *c, const struct resv *v, struct arena *mem)
{
	uint64_t *units = arena_alloc(mem, c->tres_count * sizeof(*units));
	char *t = NULL;

	resv_tres(c, v, units);
	for (uint32_t i = 0; i < c->tres_count; i++)
		if (units[i])
			t = arena_printf(mem, "%s%s%s=%llu", t ? t : "", t ? "," : "", c->tres[i],
					 (unsigned long long)units[i]);
	return t;
}

void resv_tres(const struct core *c, const struct resv *r, uint64_t *v)
{
	struct license_text t;
	uint32_t cores, cpus;

	memset(v, 0, c->tres_count * sizeof *v);
	resv_count_cores(c, r, &cores, &cpus);
	v[TRES_CPU] = cpus;
	for (uint32_t i = 0; r->gres && i < r->core_count; i++)
		for (uint32_t g = 0; r->gres[i] && g < r->gres_types; g++)
			tres_add_gres(c, g, r->gres[i][g], v);
	for (const char *p = r->licenses; license_next(&p, &t);) {
		char name[256];
		uint32_t i;

		(void)snprintf(name, sizeof name, "license/%.*s", (int)t.len, t.name);
		i = tres_find(c, name, strlen(name));
		if (i != NO_VAL)
			v[i] += t.count;
	}
}

void resv_dirty(struct core *c, struct resv *r)
{
	r->dirty = true;
	c->dirty_resvs = true;
	c->last_resv_update = c->now;
}

const struct resv *resv_of_node(const struct core *c, const struct node *n)
{
	const struct resv *found = NULL;

	for (const struct resv *r = c->resv_first; r; r = r->next)
		if (r->nodes && bitset_test(r->nodes, n->index) && resv_is_active(c, r))
			found = r;
	return found;
}

int64_t resv_start(const struct core *c, const struct resv *r)
{
	return r->flags & RESV_TIME_FLOAT ? c->now + r->start : r->start;
}

int64_t resv_end(const struct core *c, const struct resv *r)
{
	if (!(r->flags & RESV_TIME_FLOAT))
		return r->end;
	if (r->duration_min == INFINITE)
		return resv_start(c, r) + YEAR_SEC;
	if (r->duration_min && r->duration_min != NO_VAL)
		return resv_start(c, r) + (int64_t)r->duration_min * 60;
	return r->end;
}

bool resv_is_active(const struct core *c, const struct resv *r)
{
	return resv_start(c, r) <= c->now && c->now < resv_end(c, r);
}

/* Sunday is 0. */
static int resv_weekday(int64_t local)
{
	return (int)((local / 86400 + 4) % 7);
}

static int day_step(uint64_t flags, int wday)
{
	if (flags & RESV_DAILY)
		return 1;
	if (flags & RESV_WEEKLY)
		return 7;
	if (flags & RESV_WEEKDAY)
		return wday == 5 ? 3 : wday == 6 ? 2 : 1;
	if (flags & RESV_WEEKEND)
		return wday == 0 ? 6 : wday == 6 ? 1 : 6 - wday;
	return 0;
}

int32_t resv_utc_offset(const struct core *c, int64_t at)
{
	return c->utc_offset_at ? c->utc_offset_at(at) : c->utc_offset;
}

/* Returns t's local time of day so many days later; an hour later where summer time skips that time. */
static int64_t days_later(const struct core *c, int64_t t, int days)
{
	int64_t plain = t + days * INT64_C(86400);
	int32_t then = resv_utc_offset(c, plain);
	int64_t moved = plain + resv_utc_offset(c, t) - then;

	return moved == plain || resv_utc_offset(c, moved) == then ? moved : plain;
}

void resv_next_times(const struct core *c, uint64_t flags, int64_t *start, int64_t *end)
{
	int days = day_step(flags, resv_weekday(*start + resv_utc_offset(c, *start)));
	int64_t length = *end - *start;

	*start = flags & RESV_HOURLY ? *start + 3600 : days_later(c, *start, days);
	*end = flags & RESV_HOURLY ? *end + 3600 : days_later(c, *end, days);
	if (*end <= *start)
		*end = *start + length;
}

/* Skips the whole weeks of repetitions that are over well before `until`. */
static void weeks_skip(const struct core *c, uint64_t flags, int64_t *start, int64_t *end, int64_t until)
{
	int64_t weeks = (until - *end) / (7 * 86400) - 1;
	int days = weeks < INT32_MAX / 7 ? (int)weeks * 7 : 0;

	if (!(flags & RESV_REPEATS) || weeks <= 0)
		return;
	*start = flags & RESV_HOURLY ? *start + days * INT64_C(86400) : days_later(c, *start, days);
	*end = flags & RESV_HOURLY ? *end + days * INT64_C(86400) : days_later(c, *end, days);
}

/* Do two, with all their repetitions, ever meet? */
bool resv_times_meet(const struct core *c, int64_t s1, int64_t e1, uint64_t f1, int64_t s2,
		     int64_t e2, uint64_t f2)
{
	weeks_skip(c, f1, &s1, &e1, s2);
	weeks_skip(c, f2, &s2, &e2, s1);
	for (int i = 0; i < OCCURRENCES_MAX; i++) {
		if (s1 < e2 && s2 < e1)
			return true;
		if (e1 <= e2) {
			if (!(f1 & RESV_REPEATS))
				return false;
			resv_next_times(c, f1, &s1, &e1);
		} else {
			if (!(f2 & RESV_REPEATS))
				return false;
			resv_next_times(c, f2, &s2, &e2);
		}
	}
	return false;
}

int64_t resv_next_edge(const struct core *c, int64_t t)
{
	int64_t best = NEVER;

	for (const struct resv *r = c->resv_first; r; r = r->next) {
		if (r->flags & RESV_TIME_FLOAT)
			continue;
		if (r->start > t && r->start < best)
			best = r->start;
		if (r->end > t && r->end < best)
			best = r->end;
	}
	return best;
}

static bool listed_by(const char *list, const char *name, words_compare *compare)
{
	size_t n = name ? strlen(name) : 0;

	for (const char *p = list; n && p && *p; p += strcspn(p, ","), p += *p == ',') {
		const char *s = *p == '-' ? p + 1 : p;

		if (strcspn(s, ",") == n && compare(s, name, n) == 0)
			return true;
	}
	return false;
}

bool resv_listed(const char *list, const char *name)
{
	return listed_by(list, name, strncmp);
}

bool resv_listed_nocase(const char *list, const char *name)
{
	return listed_by(list, name, strncasecmp);
}

/* The members of one of its groups, of which there may be others now. */
void resv_group_is(struct core *c, uint32_t id, uint32_t index, const uint32_t *uids,
		   uint32_t count)
{
	uint32_t off = 0, had;
	struct resv *r = c->resv_first;

	while (r && r->id != id)
		r = r->next;
	if (!r || !r->groups || index >= r->name_count)
		return;
	for (uint32_t i = 0; i < index; i++)
		off += r->per_name[i];
	had = r->per_name[index];
	if (had == count && memcmp(r->uids + off, uids, count * sizeof(*uids)) == 0)
		return;
	if (count > had)
		r->uids = mem_realloc(r->uids, (r->uid_count + count - had) * sizeof(*uids));
	memmove(r->uids + off + count, r->uids + off + had,
		(r->uid_count - off - had) * sizeof(*uids));
	memcpy(r->uids + off, uids, count * sizeof(*uids));
	r->uid_count += count - had;
	r->per_name[index] = count;
	resv_dirty(c, r);
	c->wants_sched = true;
}
