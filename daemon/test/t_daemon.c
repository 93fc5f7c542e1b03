/* SPDX-License-Identifier: Apache-2.0
 *
 * Work that travels to a thread and back, and two processes that want the same
 * pid file. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/background.h"
#include "daemon/lanes.h"
#include "daemon/loop.h"
#include "daemon/pidfile.h"
#include "daemon/pool.h"
#include "daemon/rest.h"
#include "wire/base/log.h"
#include "wire/base/tap.h"

struct sum {
	struct work work;
	struct loop *loop;
	pthread_t ran_in, done_in;
	unsigned *left;
	int value;
};

static void sum_run(struct work *w)
{
	struct sum *s = work_of(w, struct sum, work);

	s->ran_in = pthread_self();
	s->value *= 2;
}

static void sum_done(struct work *w)
{
	struct sum *s = work_of(w, struct sum, work);

	s->done_in = pthread_self();
	if (--*s->left == 0)
		loop_break(s->loop);
}

static void work_comes_back(void)
{
	struct loop *loop = loop_new();
	struct mailbox *home = mailbox_new(loop, NULL, NULL);
	struct pool *pool = pool_new(home, 3, "test");
	struct sum sum[20];
	unsigned left = 20, good = 0;

	for (int k = 0; k < 20; k++) {
		sum[k] = (struct sum){ .work = { .run = sum_run, .done = sum_done },
				       .loop = loop, .left = &left, .value = k };
		pool_submit(pool, &sum[k].work);
	}
	loop_run(loop);
	for (int k = 0; k < 20; k++)
		good += sum[k].value == 2 * k && pthread_equal(sum[k].done_in, pthread_self()) &&
			!pthread_equal(sum[k].ran_in, pthread_self());
	ok(good == 20, "work is run by threads and ends in the loop (%u of 20)", good);
	ok(pool_pending(pool) == 0, "nothing is left to do");
	pool_free(pool);
	mailbox_free(home);
	loop_free(loop);
}

/* ---- lanes ------------------------------------------------------------- */

struct slow {
	struct work work;
	struct loop *loop;
	int fd[2];                      /* it waits until somebody writes */
	unsigned *left;
};

static void slow_run(struct work *w)
{
	char c;

	(void)!read(work_of(w, struct slow, work)->fd[0], &c, 1);
}

static void slow_done(struct work *w)
{
	struct slow *s = work_of(w, struct slow, work);

	if (--*s->left == 0)
		loop_break(s->loop);
}

static void quick_run(struct work *w)
{
	(void)w;
}

/* The other owner's work: when it is done, the slow ones may go on. */
static void quick_done(struct work *w)
{
	struct slow *s = work_of(w, struct slow, work);

	ok(*s->left == 10, "one owner's work does not wait for another's");
	for (int k = 0; k < 10; k++)
		(void)!write(s->fd[1], "1", 1);
}

static void owners_have_lanes(void)
{
	struct loop *loop = loop_new();
	struct mailbox *home = mailbox_new(loop, NULL, NULL);
	struct pool *pool = pool_new(home, 1, "test");
	struct lanes *lanes = lanes_new(home, pool);
	struct slow slow[10], quick;
	unsigned left = 10;
	int fd[2];

	if (pipe(fd))
		exit(1);
	for (int k = 0; k < 10; k++) {
		slow[k] = (struct slow){ { .run = slow_run, .done = slow_done }, loop,
					 { fd[0], fd[1] }, &left };
		lanes_submit(lanes, &slow[k].work, 1000);
	}
	quick = (struct slow){ { .run = quick_run, .done = quick_done }, loop,
			       { fd[0], fd[1] }, &left };
	lanes_submit(lanes, &quick.work, 1001);
	loop_run(loop);
	ok(left == 0, "... and what waits in a lane gets its turn");
	lanes_free(lanes);
	pool_free(pool);
	mailbox_free(home);
	loop_free(loop);
}

/* ---- pid file ---------------------------------------------------------- */

/* Starts a process that holds path until it is told to end; returns its pid. */
static pid_t holder_start(const char *path)
{
	struct pidfile p;
	int fd[2];
	char c;
	pid_t pid;

	if (pipe(fd))
		exit(1);
	pid = fork();
	if (!pid) {
		if (!pidfile_take(&p, path, geteuid(), PIDFILE_WAIT, NULL) &&
		    write(fd[1], "1", 1) == 1)
			pause();
		_exit(0);
	}
	close(fd[1]);
	ok(read(fd[0], &c, 1) == 1, "a process has the file");
	close(fd[0]);
	return pid;
}

static void one_holds_the_file(void)
{
	char path[] = "/tmp/sluice-pid-XXXXXX", text[32] = "";
	struct err_text why = { "" };
	struct pidfile p;
	pid_t old;
	FILE *f;

	close(mkstemp(path));
	old = holder_start(path);
	ok(pidfile_take(&p, path, geteuid(), PIDFILE_END, &why) == E_OK && p.fd >= 0,
	   "who may end the holder gets the file");
	ok(waitpid(old, NULL, WNOHANG) == old, "the holder has ended");
	f = fopen(path, "r");
	ok(f && fgets(text, sizeof text, f) && atoi(text) == getpid(), "our pid is in it");
	fclose(f);
	pidfile_drop(&p);
	ok(access(path, F_OK) != 0, "it goes with its daemon");
	ok(pidfile_take(&p, NULL, 0, PIDFILE_WAIT, &why) == E_OK && p.fd < 0,
	   "no path, no file");
	pidfile_drop(&p);
}

/* Exit code of a daemon that goes into the background and serves, or does not. */
static int background_exit(bool serves)
{
	int status;
	pid_t pid = fork();

	if (!pid) {
		background_enter();
		if (!serves)
			_exit(7);
		background_ready();
		_exit(9);       /* its later end concerns nobody */
	}
	waitpid(pid, &status, 0);
	return WEXITSTATUS(status);
}

static long resident_pages(void)
{
	FILE *f = fopen("/proc/self/statm", "r");
	long size, resident = 0;

	if (!f || fscanf(f, "%ld %ld", &size, &resident) != 2)
		resident = 0;
	if (f)
		fclose(f);
	return resident;
}

static void small_at_rest(void)
{
	long before = resident_pages();

	rest_now();
	ok(resident_pages() < before * 3 / 4, "at rest it has %ld pages of %ld", resident_pages(),
	   before);
}

int main(void)
{
	log_init("test");
	work_comes_back();
	owners_have_lanes();
	one_holds_the_file();
	ok(background_exit(true) == 0, "the caller is told that the daemon serves");
	ok(background_exit(false) == 7, "... or the exit code of one that does not");
	if (!getenv("SLUICE_EMULATED"))         /* most pages would be the emulator's */
		small_at_rest();
	return tap_done();
}
