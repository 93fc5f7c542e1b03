/* SPDX-License-Identifier: Apache-2.0
 *
 * Which labels a user has. */
#include "slurmctld/net/labels.h"

#include <pthread.h>
#include <stdlib.h>
#include <strings.h>

#include "slurmctld/net/user_names.h"
#include "wire/base/log.h"
#include "wire/base/people.h"
#include "wire/base/strbuf.h"

struct label {
	char *name;
	gid_t gid;
};

static struct {
	pthread_rwlock_t lock;          /* many may ask a slow directory service at once */
	bool by_user;
	struct label *group;            /* in the order in which they are written */
	uint32_t count;
} set = { .lock = PTHREAD_RWLOCK_INITIALIZER };

static void groups_read(const char *names)
{
	char *copy = mem_strdup(names), *save = NULL;

	for (char *s = strtok_r(copy, "|:", &save); s; s = strtok_r(NULL, "|:", &save)) {
		struct group *gr = people_group_named(s);

		if (!gr) {
			log_error("MCSParameters: there is no group %s", s);
			continue;
		}
		set.group = mem_realloc(set.group, (set.count + 1) * sizeof *set.group);
		set.group[set.count++] = (struct label){ mem_strdup(s), gr->gr_gid };
		free(gr);
	}
	free(copy);
}

void labels_setup(const struct conf *conf)
{
	const char *plugin = conf->mcsplugin ? conf->mcsplugin : "";
	const char *own = conf->mcsparameters ? strchr(conf->mcsparameters, ':') : NULL;

	pthread_rwlock_wrlock(&set.lock);
	for (uint32_t i = 0; i < set.count; i++)
		free(set.group[i].name);
	set.count = 0;
	set.by_user = !strcasecmp(plugin, "mcs/user");
	if (own && !strcasecmp(plugin, "mcs/group"))
		groups_read(own + 1);
	pthread_rwlock_unlock(&set.lock);
}

bool labels_have_groups(void)
{
	return set.count > 0;           /* the main thread alone changes it */
}

static const char *groups_of(const struct passwd *pw, struct arena *mem)
{
	uint32_t n;
	gid_t *has = people_groups_of(pw, pw->pw_gid, &n);
	struct strbuf b = { 0 };
	const char *text;

	for (uint32_t i = 0; i < set.count; i++) {
		for (uint32_t k = 0; k < n; k++) {
			if (has[k] != set.group[i].gid)
				continue;
			strbuf_sep(&b, "|");
			strbuf_add(&b, set.group[i].name);
			break;
		}
	}
	text = b.len ? arena_strdup(mem, b.s) : NULL;
	strbuf_fini(&b);
	free(has);
	return text;
}

/* A user who cannot be looked up still has a label of his own: the name that he last had, or else his number. */
static const char *label_of_unknown(uint32_t uid, struct arena *mem)
{
	char name[64];

	uname_of(uid, name, sizeof name);
	return *name ? arena_strdup(mem, name) : arena_printf(mem, "%u", uid);
}

const char *labels_of(uint32_t uid, struct arena *mem)
{
	const char *text = NULL;
	struct passwd *pw;
	bool by_user;

	pthread_rwlock_rdlock(&set.lock);
	by_user = set.by_user;
	pw = set.by_user || set.count ? people_user(uid) : NULL;
	if (pw)
		text = set.by_user ? arena_strdup(mem, pw->pw_name) : groups_of(pw, mem);
	pthread_rwlock_unlock(&set.lock);
	free(pw);
	return by_user && !text ? label_of_unknown(uid, mem) : text;
}
