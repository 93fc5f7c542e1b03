/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmdbd.conf is read again while the service runs.  Requests that are under way keep their settings, so those of
 * a reading are never freed. */
#include <pthread.h>

#include "slurmdbd/settings.h"
#include "wire/base/log.h"

static void stays_tell(bool same, const char *key)
{
	if (!same)
		log_error("%s has changed, which needs a restart of slurmdbd", key);
}

/* What the start has opened or become. */
static void start_keep(const struct settings *was, struct settings *now)
{
#define TEXT(member, key) stays_tell(streq(now->member, was->member), key); now->member = was->member
#define NUMBER(member, key) stays_tell(now->member == was->member, key); now->member = was->member
	TEXT(database, "The place of the database");
	TEXT(auth_type, "AuthType");
	TEXT(auth_info, "AuthInfo");
	TEXT(auth_alt_types, "AuthAltTypes");
	TEXT(auth_alt_params, "AuthAltParameters");
	TEXT(comm_params, "CommunicationParameters");
	TEXT(log_file, "LogFile");
	TEXT(pid_file, "PidFile");
	TEXT(slurm_user, "SlurmUser");
	NUMBER(dbd_port, "DbdPort");
	NUMBER(syslog_level, "DebugLevelSyslog");
	now->verbose = was->verbose;
	now->debug_level += was->verbose;
	NUMBER(debug_level, "DebugLevel");
#undef TEXT
#undef NUMBER
	now->slurm_uid = was->slurm_uid;
}

enum err settings_reread(const struct settings *_Atomic *in_force)
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
	struct err_text why = { "" };
	struct settings now;
	enum err e;

	if (!(*in_force)->file)
		return E_OK;
	pthread_mutex_lock(&lock);
	e = settings_read(&now, (*in_force)->file, &why);
	if (e) {
		log_error("the settings stay as they were: %s", why.text);
		settings_fini(&now);
	} else {
		start_keep(*in_force, &now);
		*in_force = memcpy(mem_alloc(sizeof now), &now, sizeof now);
	}
	pthread_mutex_unlock(&lock);
	return e;
}
