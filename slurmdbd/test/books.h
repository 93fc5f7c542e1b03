/* SPDX-License-Identifier: Apache-2.0
 *
 * A service with a database of its own, for one test program. */
#ifndef SLURMDBD_TEST_BOOKS_H
#define SLURMDBD_TEST_BOOKS_H

#include <stdlib.h>
#include <unistd.h>

#include "slurmdbd/rpc/rpc.h"
#include "wire/base/log.h"
#include "wire/base/tap.h"

static struct settings set;
static struct service svc = { .set = &set, .lock = PTHREAD_MUTEX_INITIALIZER,
			      .changed = PTHREAD_COND_INITIALIZER, .end_fd = -1 };

/* All of main(): runs the tests on a database that these statements have filled. */
static int books_test(const char *name, const char *content, void (*tests)(void))
{
	char dir[] = "/tmp/t_booksXXXXXX";
	struct err_text why = { "" };

	log_init(name);
	log_set_levels(LVL_ERROR, LVL_QUIET);
	if (!mkdtemp(dir))
		return 1;
	settings_init(&set);
	set.database = arena_printf(&set.mem, "%s/db", dir);
	svc.write_db = db_open(set.database, true, &why);
	ok(svc.write_db && !db_exec(svc.write_db, content), "a database %s", why.text);
	tests();
	while (svc.readers)
		db_close(svc.reader[--svc.readers]);
	db_close(svc.write_db);
	unlink(set.database);
	settings_fini(&set);
	rmdir(dir);
	return tap_done();
}

#endif
