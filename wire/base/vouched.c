/* SPDX-License-Identifier: Apache-2.0
 *
 * See vouched.h.  Nobody is forgotten: there is one entry for each user for whom a holder of the key has signed. */
#include "wire/base/vouched.h"

#include <pthread.h>
#include <search.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "wire/base/mem.h"

struct vouched {
	uid_t uid;
	gid_t gid;
	char *name, *description;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static void *by_uid, *by_name;  /* trees of search.h; a name stands for the uid that took it last */

static int vouched_uid_cmp(const void *a, const void *b)
{
	const struct vouched *x = a, *y = b;

	return (x->uid > y->uid) - (x->uid < y->uid);
}

static int vouched_name_cmp(const void *a, const void *b)
{
	return strcmp(((const struct vouched *)a)->name, ((const struct vouched *)b)->name);
}

static struct vouched *vouched_find(uid_t uid, const char *name)
{
	const struct vouched key = { .uid = uid, .name = (char *)(uintptr_t)name };
	struct vouched **at = name ? tfind(&key, &by_name, vouched_name_cmp) : tfind(&key, &by_uid, vouched_uid_cmp);

	return at ? *at : NULL;
}

static void vouched_enter(struct vouched *v, void **tree, int (*cmp)(const void *, const void *))
{
	struct vouched **at = tsearch(v, tree, cmp);

	if (!at)
		abort();        /* out of memory, as in mem_alloc() */
	*at = v;
}

static void vouched_describe(struct vouched *v, const char *description)
{
	if (v->name && vouched_find(0, v->name) == v)
		tdelete(v, &by_name, vouched_name_cmp);
	free(v->name);
	free(v->description);
	v->description = mem_strdup(description);
	v->name = mem_strndup(description, strcspn(description, "\n"));
	vouched_enter(v, &by_name, vouched_name_cmp);
}

void vouched_note(uid_t uid, gid_t gid, const char *description)
{
	struct vouched *v;

	pthread_mutex_lock(&lock);
	v = vouched_find(uid, NULL);
	if (!v) {
		v = mem_zalloc(sizeof *v);
		v->uid = uid;
		vouched_enter(v, &by_uid, vouched_uid_cmp);
	}
	v->gid = gid;
	if (!streq(v->description, description))
		vouched_describe(v, description);
	pthread_mutex_unlock(&lock);
}

char *vouched_description(uid_t uid)
{
	const struct vouched *v;
	char *text;

	pthread_mutex_lock(&lock);
	v = vouched_find(uid, NULL);
	text = v ? mem_strdup(v->description) : NULL;
	pthread_mutex_unlock(&lock);
	return text;
}

static struct passwd *vouched_passwd(const struct vouched *v)
{
	size_t size = strlen(v->description) + 1;
	struct passwd *pw = mem_zalloc(sizeof *pw + size);
	char *rest = memcpy(pw + 1, v->description, size);

	pw->pw_uid = v->uid;
	pw->pw_gid = v->gid;
	pw->pw_name = strsep(&rest, "\n");
	pw->pw_gecos = strsep(&rest, "\n");
	pw->pw_dir = strsep(&rest, "\n");
	pw->pw_shell = strsep(&rest, "\n");
	return pw;
}

struct passwd *vouched_user(uid_t uid, const char *name)
{
	const struct vouched *v;
	struct passwd *pw;

	pthread_mutex_lock(&lock);
	v = vouched_find(uid, name);
	pw = v ? vouched_passwd(v) : NULL;
	pthread_mutex_unlock(&lock);
	return pw;
}
