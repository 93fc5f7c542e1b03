/* SPDX-License-Identifier: Apache-2.0
 *
 * The C library wants room for the longest line that it passes on its way, be it another group's.  So
 * no buffer here has a fixed size. */
#include "wire/base/people.h"

#include <errno.h>
#include <limits.h>
#include <pthread.h>
#include <stdlib.h>

#include "wire/base/mem.h"
#include "wire/base/vouched.h"

#define ROOM_FIRST 2048
#define ROOM_MOST (256u << 20)  /* a service that asks for more is broken */

enum question { USER_BY_ID, USER_BY_NAME, GROUP_BY_ID, GROUP_BY_NAME };

struct entry {
	union {
		struct passwd user;
		struct group group;
	} is;
	char room[];
};

static int ask_once(enum question q, uint32_t id, const char *name, struct entry *e, size_t size, bool *found)
{
	struct passwd *user = NULL;
	struct group *group = NULL;
	int rc = q == USER_BY_ID ? getpwuid_r(id, &e->is.user, e->room, size, &user) :
		q == USER_BY_NAME ? getpwnam_r(name, &e->is.user, e->room, size, &user) :
		q == GROUP_BY_ID ? getgrgid_r(id, &e->is.group, e->room, size, &group) :
		getgrnam_r(name, &e->is.group, e->room, size, &group);

	*found = !rc && (user || group);
	return rc;
}

static thread_local bool away;

bool people_away(void)
{
	return away;
}

static void *ask(enum question q, uint32_t id, const char *name)
{
	int rc = ERANGE;

	for (size_t size = ROOM_FIRST; rc == ERANGE && size <= ROOM_MOST; size *= 4) {
		struct entry *e = mem_alloc(sizeof(*e) + size);
		bool found;

		rc = ask_once(q, id, name, e, size, &found);
		away = rc != 0;
		if (found)
			return e;
		free(e);
	}
	return NULL;
}

struct passwd *people_user_of_host(uid_t uid)
{
	return ask(USER_BY_ID, uid, NULL);
}

struct passwd *people_user(uid_t uid)
{
	struct passwd *pw = people_user_of_host(uid);

	return pw ? pw : vouched_user(uid, NULL);
}

struct passwd *people_user_named(const char *name)
{
	struct passwd *pw;

	if (!name || !*name)
		return NULL;
	pw = ask(USER_BY_NAME, 0, name);
	return pw ? pw : vouched_user(0, name);
}

struct group *people_group(gid_t gid)
{
	return ask(GROUP_BY_ID, gid, NULL);
}

struct group *people_group_named(const char *name)
{
	return name && *name ? ask(GROUP_BY_NAME, 0, name) : NULL;
}

char *people_user_name(uid_t uid)
{
	struct passwd *pw = people_user(uid);
	char *name = pw ? mem_strdup(pw->pw_name) : NULL;

	free(pw);
	return name;
}

char *people_group_name(gid_t gid)
{
	struct group *gr = people_group(gid);
	char *name = gr ? mem_strdup(gr->gr_name) : NULL;

	free(gr);
	return name;
}

uint32_t people_uid(const char *name)
{
	struct passwd *pw = people_user_named(name);
	uint32_t uid = pw ? pw->pw_uid : UINT32_MAX;

	free(pw);
	return uid;
}

uint32_t people_uid_written(const char *text)
{
	unsigned long number;
	char *end;

	if (!text || !*text)
		return UINT32_MAX;
	number = strtoul(text, &end, 10);
	return !*end && number < UINT32_MAX ? (uint32_t)number : people_uid(text);
}

gid_t *people_groups_of(const struct passwd *user, gid_t gid, uint32_t *count)
{
	int room = 64, n = room;
	gid_t *v = mem_alloc((size_t)room * sizeof(*v));

	/* n comes back as the number that there are, and v is full then */
	while (getgrouplist(user->pw_name, user->pw_gid, v, &n) < 0 && room < NGROUPS_MAX) {
		n = room = n > room && n < NGROUPS_MAX ? n : NGROUPS_MAX;
		v = mem_realloc(v, (size_t)room * sizeof(*v));
	}
	*count = (uint32_t)(n < room ? n : room);
	for (uint32_t i = 0; i < *count; i++)
		if (v[i] == gid)
			return v;
	if (*count < NGROUPS_MAX)
		v = mem_realloc(v, ++*count * sizeof(*v));
	v[*count - 1] = gid;
	return v;
}

/* ---- members ------------------------------------------------------------- */

struct members {
	char **name;            /* that the group lists, sorted */
	bool *seen;
	size_t names;
	uint32_t *uid, count, room;
};

static int name_cmp(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

static int number_cmp(const void *a, const void *b)
{
	const uint32_t *x = a, *y = b;

	return (*x > *y) - (*x < *y);
}

static void member_add(struct members *m, uint32_t uid)
{
	if (uid == UINT32_MAX)
		return;
	if (m->count == m->room) {
		m->room *= 2;
		m->uid = mem_realloc(m->uid, m->room * sizeof(*m->uid));
	}
	m->uid[m->count++] = uid;
}

/* One walk over all users finds most of the names, too: a question for each would read /etc/passwd as often. */
static void members_walk(struct members *m, gid_t gid)
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;        /* a process has one such walk */
	struct passwd *pw;

	pthread_mutex_lock(&lock);
	setpwent();
	while ((pw = getpwent())) {
		char **at = bsearch(&pw->pw_name, m->name, m->names, sizeof(*m->name), name_cmp);
		bool listed = at && !m->seen[at - m->name];     /* of two users of one name the first counts */

		if (listed)
			m->seen[at - m->name] = true;
		if (listed || pw->pw_gid == gid)
			member_add(m, pw->pw_uid);
	}
	endpwent();
	pthread_mutex_unlock(&lock);
}

/* A large group may be split into several entries of one gid. */
static void members_of_other_entries(struct members *m, const struct group *named)
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
	const struct group *gr;

	pthread_mutex_lock(&lock);
	setgrent();
	while ((gr = getgrent()))
		for (char **name = gr->gr_mem; gr->gr_gid == named->gr_gid && *name; name++)
			if (!bsearch(name, m->name, m->names, sizeof(*m->name), name_cmp))
				member_add(m, people_uid(*name));
	endgrent();
	pthread_mutex_unlock(&lock);
}

uint32_t *people_members(const char *group, uint32_t *count)
{
	struct group *gr = people_group_named(group);
	struct members m = { .room = 16 };

	*count = 0;
	if (!gr)
		return NULL;
	for (m.name = gr->gr_mem; m.name[m.names]; )
		m.names++;
	qsort(m.name, m.names, sizeof(*m.name), name_cmp);
	m.seen = mem_zalloc(m.names + 1);
	m.uid = mem_alloc(m.room * sizeof(*m.uid));
	members_walk(&m, gr->gr_gid);
	members_of_other_entries(&m, gr);
	for (size_t i = 0; i < m.names; i++)    /* a directory service need not list its users */
		if (!m.seen[i])
			member_add(&m, people_uid(m.name[i]));
	qsort(m.uid, m.count, sizeof(*m.uid), number_cmp);
	for (uint32_t i = 0; i < m.count; i++)
		if (!*count || m.uid[i] != m.uid[*count - 1])
			m.uid[(*count)++] = m.uid[i];
	free(m.seen);
	free(gr);
	return m.uid;
}
