/* SPDX-License-Identifier: Apache-2.0
 *
 * Runs in workers: looks users up (may be slow) and asks munged to sign. */
#include "auth/signing.h"

#include <pthread.h>
#include <stdlib.h>
#include <time.h>

#include "wire/base/people.h"
#include "wire/imex.h"
#include "wire/proto/alloc.h"
#include "wire/proto/base.h"
#include "wire/proto/cred.h"
#include "wire/proto/job.h"
#include "wire/proto/step.h"
#include "wire/states.h"

#define USERS 1024              /* remembered; power of two */
#define KEEP_SEC 60

/* A user as the last look-up found it. */
struct user {
	uid_t uid;
	gid_t gid;
	time_t when;
	struct passwd *pw;      /* NULL, and no groups, where this host does not know the user: a node may */
	gid_t *gids;
	uint32_t gid_count;
};

/* For all workers; a reconfigure changes it while they sign. */
static _Atomic bool tell_identity = true, tell_groups;

static pthread_mutex_t users_lock = PTHREAD_MUTEX_INITIALIZER;
static struct user users[USERS];

static struct user user_look_up(uid_t uid, gid_t gid)
{
	struct user u = { .uid = uid, .gid = gid, .when = time(NULL), .pw = people_user_of_host(uid) };

	if (u.pw)
		u.gids = people_groups_of(u.pw, gid, &u.gid_count);
	else if (people_away())
		u.when -= KEEP_SEC - PEOPLE_AWAY_SEC;
	return u;
}

static void user_copy(const struct user *u, struct identity *id, struct arena *mem)
{
	id->gids = arena_alloc(mem, u->gid_count * sizeof *id->gids + 1);
	id->gids_count = u->gid_count;
	for (uint32_t i = 0; i < u->gid_count; i++)
		id->gids[i] = u->gids[i];
	if (!u->pw)
		return;
	id->pw_name = arena_strdup(mem, u->pw->pw_name);
	id->pw_gecos = arena_strdup(mem, u->pw->pw_gecos ? u->pw->pw_gecos : "");
	id->pw_dir = arena_strdup(mem, u->pw->pw_dir ? u->pw->pw_dir : "");
	id->pw_shell = arena_strdup(mem, u->pw->pw_shell ? u->pw->pw_shell : "");
}

static void user_get(uid_t uid, gid_t gid, struct identity *out, struct arena *mem)
{
	struct user *slot = &users[uid & (USERS - 1)], u;

	*out = (struct identity){ .uid = uid, .gid = gid };
	pthread_mutex_lock(&users_lock);
	if (slot->uid != uid || slot->gid != gid || llabs(time(NULL) - slot->when) >= KEEP_SEC) {
		pthread_mutex_unlock(&users_lock);
		u = user_look_up(uid, gid);
		pthread_mutex_lock(&users_lock);
		free(slot->pw);
		free(slot->gids);
		*slot = u;
	}
	user_copy(slot, out, mem);
	pthread_mutex_unlock(&users_lock);
}

void signing_configure(bool identity, bool group_names)
{
	tell_identity = identity;
	tell_groups = group_names;
	pthread_mutex_lock(&users_lock);
	for (size_t i = 0; i < USERS; i++)
		users[i].when = 0;
	pthread_mutex_unlock(&users_lock);
}

/* The name of a group, or its number where there is none. */
static const char *group_name(gid_t gid, struct arena *mem)
{
	char *name = people_group_name(gid);
	const char *text = name ? arena_strdup(mem, name) : arena_printf(mem, "%u", gid);

	free(name);
	return text;
}

/* For nss_slurm on the nodes, which has nowhere else to ask. */
static void groups_fill(struct identity *id, struct arena *mem)
{
	if (id->gr_names_count)
		return;
	id->gr_names = arena_alloc(mem, id->gids_count * sizeof *id->gr_names + 1);
	for (uint32_t i = 0; i < id->gids_count; i++)
		id->gr_names[i] = group_name(id->gids[i], mem);
	id->gr_names_count = id->gids_count;
}

void signing_identity(uid_t uid, gid_t gid, struct identity *out, struct arena *mem)
{
	user_get(uid, gid, out, mem);
	groups_fill(out, mem);
}

/* Completes the identity of a credential.  u is given all that is known of the user, whatever the
 * credential may tell. */
static void identity_fill(struct identity *id, struct identity *u, struct arena *mem)
{
	if (id->pw_name && id->gids_count) {
		*u = *id;
		return;
	}
	user_get(id->uid, id->gid, u, mem);
	if (!tell_identity)
		return;
	if (!id->gids_count) {
		id->gids = u->gids;
		id->gids_count = u->gids_count;
	}
	if (id->pw_name || !u->pw_name)
		return;
	/* Step daemons of 26.05 cannot live without. */
	id->pw_name = u->pw_name;
	id->pw_gecos = u->pw_gecos;
	id->pw_dir = u->pw_dir;
	id->pw_shell = u->pw_shell;
}

/* The request's one number became two; the first changed its meaning. */
static void sharing_split(struct cred *c, enum wire_version v)
{
	uint16_t shared = c->job_oversubscribe;

	c->job_exclusive = shared == JOB_SHARED_NONE ? 1 :
			   shared == JOB_SHARED_USER || shared == JOB_SHARED_MCS ? shared : 0;
	if (wire_version_in(v, SINCE(25_05)))
		c->job_oversubscribe = shared == JOB_SHARED_OK;
}

/* The core does not know in which release its message leaves. */
static void channel_adapt(struct wire_mem *bytes, enum wire_version v, struct arena *mem)
{
	*bytes = imex_bytes(imex_channel_in(*bytes, NULL), v, mem);
}

static enum err signing_sign(struct auth *a, struct cred_signed *c, enum wire_version v,
		     struct identity *u, struct arena *mem, struct err_text *why)
{
	identity_fill(&c->cred.id, u, mem);
	if (tell_groups)
		groups_fill(&c->cred.id, mem);
	sharing_split(&c->cred, v);
	channel_adapt(&c->cred.switch_step, v, mem);
	return cred_sign(a, c, v, mem, why);
}

enum err signing_prepare(struct auth *a, uint16_t type, void *body, enum wire_version v,
			 struct arena *mem, struct err_text *why)
{
	struct identity *u = arena_alloc(mem, sizeof *u);

	switch (type) {
	case RESPONSE_JOB_STEP_CREATE: {
		struct job_step_create_response_msg *m = body;

		if (!m->use_protocol_ver)
			m->use_protocol_ver = wire_version_number(v);
		wire_version_find(m->use_protocol_ver, &v);
		return signing_sign(a, &m->cred, v, u, mem, why);
	}
	case REQUEST_LAUNCH_TASKS:
		return signing_sign(a, &((struct launch_tasks_request_msg *)body)->cred, v, u, mem, why);
	case RESPONSE_JOB_SBCAST_CRED: {
		struct job_sbcast_cred_msg *m = body;

		identity_fill(&m->cred.cred.id, u, mem);
		return cred_sbcast_sign(a, &m->cred, v, mem, why);
	}
	case REQUEST_BATCH_JOB_LAUNCH: {
		struct batch_job_launch_msg *m = body;

		/* Step daemons from 25.05 on leave the default to the controller. */
		if (!m->std_out)
			m->std_out = m->array_job_id ? "slurm-%A_%a.out" : "slurm-%j.out";
		if (!m->cred.cred.job_std_out)
			m->cred.cred.job_std_out = m->std_out;
		if (!m->cred_version)
			m->cred_version = wire_version_number(v);
		wire_version_find(m->cred_version, &v);
		return signing_sign(a, &m->cred, v, u, mem, why);
	}
	case REQUEST_LAUNCH_PROLOG: {
		struct prolog_launch_msg *m = body;
		enum err e = signing_sign(a, &m->cred, v, u, mem, why);

		if (!m->user_name)
			m->user_name = u->pw_name;
		channel_adapt(&m->stepmgr_records.job.switch_jobinfo, v, mem);
		return e;
	}
	case REQUEST_TERMINATE_JOB:
	case REQUEST_ABORT_JOB:
	case REQUEST_KILL_TIMELIMIT:
	case REQUEST_KILL_PREEMPTED: {
		struct kill_job_msg *m = body;

		return m->has_cred ? signing_sign(a, &m->cred, v, u, mem, why) : E_OK;
	}
	}
	return E_OK;
}
