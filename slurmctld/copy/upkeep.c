/* SPDX-License-Identifier: Apache-2.0
 *
 * See upkeep.h.  Whether a controller lives is seen from its text in the engine, in which a number
 * grows: no clock is compared. */
#include "slurmctld/copy/upkeep.h"

#include <stdlib.h>

#include "daemon/clock.h"
#include "daemon/version.h"
#include "slurmctld/copy/members.h"
#include "wire/base/log.h"

#define USUAL_QUOTA (UINT64_C(2048) << 20)      /* etcd's default and ours; an older etcd does not tell its own */
#define TURN_SEC 5
#define LIVES_SEC 30            /* since its text changed last */
#define AWAY_SEC 3600           /* who is away for longer is not waited for with a new layout */
#define ENGINE_MSEC 500
#define SAY_AGAIN_SEC 600

struct seen {
	struct member m;
	int64_t changed;                /* monotonic seconds */
	bool there;
};

struct upkeep {
	const struct replicate *r;
	int64_t at;
	struct member own;
	struct seen *seen;              /* by place in the list of controllers */
	uint64_t trimmed;
	unsigned layout;                /* that all read, when it is newer than the one that is written */
	int64_t said_at;                /* that there is one copy only */
	bool beside;                    /* others are asked how the state is */
};

struct upkeep *upkeep_new(const struct replicate *r)
{
	struct upkeep *u = mem_zalloc(sizeof *u);

	u->r = r;
	u->seen = mem_zalloc(r->host_count * sizeof *u->seen);
	return u;
}

struct upkeep *upkeep_new_beside(const struct replicate *r)
{
	struct upkeep *u = upkeep_new(r);

	u->beside = true;
	return u;
}

void upkeep_free(struct upkeep *u)
{
	if (u)
		free(u->seen);
	free(u);
}

int64_t upkeep_at(const struct upkeep *u)
{
	return u->at;
}

/* What all tell; who left the list of controllers does not count, and is forgotten. */
static bool look_at_members(struct upkeep *u, struct engine *e, int64_t now)
{
	const struct engine_member *list;
	struct err_text why = { "" };
	char gone[256] = "";
	uint32_t count;

	if (engine_members(e, &list, &count, ENGINE_MSEC, &why))
		return false;
	for (uint32_t i = 0; i < u->r->host_count; i++)
		u->seen[i].there = false;
	for (uint32_t k = 0; k < count; k++) {
		struct seen *s = NULL;
		struct member m;

		for (uint32_t i = 0; i < u->r->host_count && !s; i++)
			if (streq(u->r->hosts[i], list[k].host))
				s = &u->seen[i];
		if (!s)
			snprintf(gone, sizeof gone, "%s", list[k].host);
		if (!s || !member_parse(list[k].text, &m))
			continue;
		if (m.beat != s->m.beat || !s->changed)
			s->changed = now;
		s->m = m;
		s->there = true;
	}
	if (gone[0])
		(void)engine_member_put(e, gone, NULL, ENGINE_MSEC, &why);
	return true;
}

static void tell_copies(struct upkeep *u, uint32_t living, int64_t now)
{
	if (u->beside) {
		return;
	} else if (living > 1 || u->r->host_count < 2) {
		if (u->said_at)
			log_info("the state is on the disks of %u controllers again", living);
		u->said_at = 0;
	} else if (!u->said_at || now - u->said_at > SAY_AGAIN_SEC) {
		u->said_at = now;
		log_error("no other controller has an up-to-date copy of the state: what is older than "
			  "the engine's log is on the disk of this host alone");
	}
}

/* A controller that is started again reads what its version reads: an older one that was away for a
 * moment must still be able to follow. */
static void choose_layout(struct upkeep *u, unsigned written, int64_t now)
{
	struct member *v = mem_zalloc(u->r->host_count * sizeof *v);
	uint32_t count = 0;
	unsigned all;

	for (uint32_t i = 0; i < u->r->host_count; i++)
		if (u->seen[i].there && now - u->seen[i].changed < AWAY_SEC)
			v[count++] = u->seen[i].m;
	all = members_layout(v, count, u->own.layout, written);
	u->layout = all > written ? all : 0;
	free(v);
}

unsigned upkeep_layout(const struct upkeep *u)
{
	return u->layout;
}

/* Does it follow?  One that is too old for the rows has what it had, and gets no more. */
static bool is_living(const struct seen *s, unsigned written, int64_t now)
{
	return s->there && s->m.layout >= written && now - s->changed < LIVES_SEC;
}

/* For those who ask in other threads. */
static void publish(const struct upkeep *u, unsigned written, int64_t now)
{
	struct replicate_seen *to = u->beside ? NULL : u->r->seen;

	for (uint32_t i = 0; to && i < u->r->host_count; i++) {
		atomic_store(&to->host[i].applied, u->seen[i].m.applied);
		atomic_store(&to->host[i].durable, u->seen[i].m.durable);
		atomic_store(&to->host[i].lives, is_living(&u->seen[i], written, now));
		atomic_store(&to->host[i].full, u->seen[i].m.full);
	}
}

bool upkeep_others_have_room(const struct replicate *r)
{
	bool yes = false;

	for (uint32_t i = 0; r->seen && i < r->host_count && !yes; i++)
		yes = !streq(r->hosts[i], r->host) && atomic_load(&r->seen->host[i].lives) &&
		      !atomic_load(&r->seen->host[i].full);
	return yes;
}

static void trim(struct upkeep *u, struct engine *e, const struct engine_term *mine, unsigned written,
		 int64_t now)
{
	uint32_t n = u->r->host_count, count = 0, living = 0;
	struct member *v = mem_zalloc(n * sizeof *v);
	bool *lives = mem_zalloc(n * sizeof *lives);
	struct err_text why = { "" };
	struct engine_status s;
	uint64_t upto = 0;

	for (uint32_t i = 0; i < n; i++) {
		if (!u->seen[i].there)
			continue;
		lives[count] = is_living(&u->seen[i], written, now);
		living += lives[count];
		v[count++] = u->seen[i].m;
	}
	tell_copies(u, living, now);
	if (!engine_status(e, &s, ENGINE_MSEC, &why)) {
		upto = members_trim(v, lives, count, &u->own,
				    &(struct log_size){ s.bytes, s.quota ? s.quota : USUAL_QUOTA, u->r->log_bytes }, n == 1);
		/* The last one stays: the next may be accepted already, with its answer lost, and is asked
		 * for again, which the engine grants only while the one before it is there. */
		if (upto >= u->own.applied)
			upto = u->own.applied ? u->own.applied - 1 : 0;
		if (u->r->seen && !u->beside) {
			atomic_store(&u->r->seen->engine_bytes, s.bytes);
			atomic_store(&u->r->seen->engine_quota, s.quota);
		}
	}
	if (upto > u->trimmed && !engine_trim(e, mine, upto, ENGINE_MSEC, &why))
		u->trimmed = upto;
	free(v);
	free(lives);
}

void upkeep_tell(struct upkeep *u, const struct upkeep_copy *copy, struct engine *e,
		 const struct engine_term *mine)
{
	int64_t now = clock_mono_usec();
	struct err_text why = { "" };
	char text[MEMBER_TEXT];
	enum engine_result r;

	u->at = now + TURN_SEC * INT64_C(1000000);
	u->own = (struct member){
		.applied = copy->applied,
		.durable = copy->durable,
		.format = entry_format_number(ENTRY_FORMAT_NEWEST),
		.layout = copy->newest,
		.beat = u->own.beat + 1,
		.version = SLUICE_VERSION,
		.full = copy->full,
	};
	if (copy->applied <= u->trimmed)        /* a new history */
		u->trimmed = 0;
	member_print(&u->own, text);
	r = engine_member_put(e, u->r->host, text, ENGINE_MSEC, &why);
	if ((r && r != ENGINE_FULL) || !mine)   /* one that is full is trimmed below */
		return;
	if (look_at_members(u, e, now / 1000000)) {
		choose_layout(u, copy->layout, now / 1000000);
		publish(u, copy->layout, now / 1000000);
		trim(u, e, mine, copy->layout, now / 1000000);
	}
}

void upkeep_turn(struct upkeep *u, struct store *st, struct engine *e,
		 const struct engine_term *mine)
{
	int64_t now = clock_mono_usec();
	const struct copy_mark *m = copy_mark(st);

	if (now < u->at)
		return;
	u->at = now + TURN_SEC * INT64_C(1000000);
	if (!m)
		return;
	if (copy_durable(st) < m->applied)
		store_tidy(st);
	upkeep_tell(u, &(struct upkeep_copy){ .applied = m->applied, .durable = copy_durable(st),
					      .layout = copy_layout(st),
					      .newest = state_layout_number(STATE_LAYOUT_NEWEST),
					      .full = !store_reserve_back(st) }, e, mine);
}
