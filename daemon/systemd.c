/* SPDX-License-Identifier: Apache-2.0 */
#include "daemon/systemd.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static struct watch dog;
static int64_t dog_usec;

static void dog_feed(void *arg, short what)
{
	(void)arg, (void)what;
	systemd_tell("WATCHDOG=1");
	watch_wait(&dog, 0, dog_usec);
}

void systemd_ready(struct loop *l)
{
	const char *limit = getenv("WATCHDOG_USEC"), *pid = getenv("WATCHDOG_PID");
	char text[64];

	snprintf(text, sizeof text, "READY=1\nMAINPID=%d", (int)getpid());
	systemd_tell(text);
	if (!limit || (pid && strtol(pid, NULL, 10) != (long)getpid()))
		return;
	dog_usec = strtoll(limit, NULL, 10) / 3;
	if (dog_usec <= 0)
		return;
	watch_init(&dog, l, -1, dog_feed, NULL);
	dog_feed(NULL, 0);
}

void systemd_reload_begins(void)
{
	struct timespec now;
	char text[80];

	clock_gettime(CLOCK_MONOTONIC, &now);
	snprintf(text, sizeof text, "RELOADING=1\nMONOTONIC_USEC=%lld",
		 (long long)now.tv_sec * 1000000 + now.tv_nsec / 1000);
	systemd_tell(text);
}

void systemd_reload_ends(void)
{
	systemd_tell("READY=1");
}

void systemd_loop_ends(void)
{
	if (dog_usec > 0)
		watch_stop(&dog);
	dog_usec = 0;
}

void systemd_stopping(void)
{
	systemd_loop_ends();
	systemd_tell("STOPPING=1");
}
