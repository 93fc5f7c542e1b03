/* SPDX-License-Identifier: Apache-2.0
 *
 * A table with one place for each of a few numbers: who submits now submits
 * again soon. */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "daemon/clock.h"
#include "slurmctld/net/user_names.h"
#include "wire/base/people.h"

#define PLACES 1024
#define TRUST_SEC 300

static struct {
	uint32_t uid;
	time_t until;
	char name[64];
} place[PLACES];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

void uname_of(uint32_t uid, char *name, size_t size)
{
	uint32_t k = uid % PLACES;
	char *found, got[64] = "";

	pthread_mutex_lock(&lock);
	if (place[k].uid == uid && place[k].until > clock_mono_sec()) {
		(void)snprintf(name, size, "%s", place[k].name);
		pthread_mutex_unlock(&lock);
		return;
	}
	pthread_mutex_unlock(&lock);
	found = people_user_name(uid);
	/* a name that does not fit is none */
	if (found && strlen(found) < sizeof got)
		memcpy(got, found, strlen(found) + 1);
	free(found);
	pthread_mutex_lock(&lock);
	place[k].until = clock_mono_sec() + (*got || !people_away() ? TRUST_SEC : PEOPLE_AWAY_SEC);
	if (!*got && people_away() && place[k].uid == uid)
		memcpy(got, place[k].name, sizeof got);
	place[k].uid = uid;
	memcpy(place[k].name, got, sizeof got);
	pthread_mutex_unlock(&lock);
	(void)snprintf(name, size, "%s", got);
}
