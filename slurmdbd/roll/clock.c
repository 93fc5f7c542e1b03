/* SPDX-License-Identifier: Apache-2.0
 *
 * See clock.h. */
#include "slurmdbd/roll/clock.h"

#include <poll.h>
#include <time.h>

#include "slurmdbd/roll/purge.h"
#include "slurmdbd/roll/roll.h"
#include "slurmdbd/roll/script.h"
#include "slurmdbd/net/session.h"
#include "slurmdbd/store/tree.h"
#include "wire/base/log.h"
#include "wire/proto/dbd_cond.h"

#define CLUSTERS_MAX 1024
#define LOOK_MS 5000

/* In pieces of a day, so that controllers need not wait for long.  Microseconds. */
static uint64_t cluster_roll(struct service *s, struct session *me, int64_t cl, int64_t now)
{
	uint64_t usec[3] = { 0 };
	bool more = true;

	while (more && service_writer_take(s, me)) {
		more = !db_begin(s->write_db);
		if (more) {
			more = roll_step(s->write_db, s->set, cl, now, usec);
			more &= !db_commit(s->write_db);
		}
		service_writer_give(s, me);
	}
	service_count_rolls(s, cl, usec);
	return usec[0] + usec[1] + usec[2];
}

static bool clock_turn(void *me)
{
	struct session *k = me;

	return service_writer_turn(k->svc, k);
}

/* A script of the site's, which may take longer than it should: nothing else waits for it. */
struct archive {
	struct service *s;
	pthread_t thread;
	bool begun;
	_Atomic bool over;
};

static void *archive_main(void *arg)
{
	struct archive *a = arg;
	struct slurmdb_archive_cond c;

	purge_from_settings(a->s->set, &c);
	archive_script_run(a->s, &c, time(NULL));
	a->over = true;
	return NULL;
}

static void archive_end(struct archive *a)
{
	if (a->begun)
		pthread_join(a->thread, NULL);
	a->begun = false;
}

static void archive_begin(struct archive *a)
{
	if (a->begun && !a->over) {
		log_error("ArchiveScript %s has not ended since it was last started: it is not started "
			  "again", a->s->set->archive_script);
		return;
	}
	archive_end(a);
	a->over = false;
	a->begun = !pthread_create(&a->thread, NULL, archive_main, a);
}

/* What is old goes after it was counted. */
static void clock_purge(struct service *s, struct session *me, int64_t now)
{
	const struct settings *set = s->set;
	struct slurmdb_archive_cond c;
	struct purge p = { &c, now, set->max_purge_limit, clock_turn, me, set == s->purged_by ? s->purged_at : 0 };

	if (!service_writer_take(s, me))
		return;
	purge_from_settings(set, &c);
	s->purged_by = purge_run(s->write_db, &p) ? NULL : set;
	s->purged_at = now;
	if (!s->purged_by)
		log_error("old records could not be purged");
	service_writer_give(s, me);
}

static void clock_work(struct service *s, struct session *me, struct archive *a)
{
	int64_t cl[CLUSTERS_MAX], now = time(NULL);
	uint64_t usec[3] = { 0 };
	int n = 0;
	struct query q;

	if (!service_writer_take(s, me))
		return;
	query_begin(&q, s->write_db, "SELECT id FROM cluster WHERE deleted=0");
	while (query_next(&q) && n < CLUSTERS_MAX)
		cl[n++] = query_col(&q, 0);
	query_end(&q);
	service_writer_give(s, me);
	for (int i = 0; i < n && !s->set->disable_rollups; i++)
		usec[0] += cluster_roll(s, me, cl[i], now);
	if (!s->set->disable_rollups)
		usec[0]++; /* it was done, whatever there was to do */
	service_count_rolls(s, 0, usec);
	if (s->set->archive_script)
		archive_begin(a);
	else
		clock_purge(s, me, now);
}

/* Waits until the wall clock, which may be set meanwhile, has left that hour; false when the service ends. */
static bool clock_wait(const struct service *s, int64_t hour)
{
	struct pollfd p = { .fd = s->end_fd, .events = POLLIN };

	while (poll(&p, 1, LOOK_MS) == 0)
		if (roll_floor(time(NULL), ROLL_HOUR) != hour)
			return true;
	return false;
}

/* Where an earlier version has moved nested accounts together, the inner ones still count as below the outer. */
static void tree_mend(struct service *s, struct session *me)
{
	if (!service_writer_take(s, me))
		return;
	if (tree_is_broken(s->write_db) && !db_begin(s->write_db)) {
		long long wrong = tree_settle(s->write_db, false) ? 0 : db_changes(s->write_db);

		if (!db_commit(s->write_db) && wrong)
			log_info("%lld associations were put below their parents in the tree of accounts", wrong);
	}
	service_writer_give(s, me);
}

void *clock_main(void *arg)
{
	struct service *s = arg;
	struct session me = { .svc = s, .wake_fd = -1 };
	struct archive a = { .s = s };
	int64_t hour;

	tree_mend(s, &me);
	do {
		hour = roll_floor(time(NULL), ROLL_HOUR);
		clock_work(s, &me, &a);
	} while (clock_wait(s, hour));
	archive_end(&a);
	return NULL;
}
