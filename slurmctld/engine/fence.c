/* SPDX-License-Identifier: Apache-2.0
 *
 * See fence.h. */
#include "slurmctld/engine/fence.h"

#include <time.h>

int64_t fence_now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_BOOTTIME, &t);
	return t.tv_sec * INT64_C(1000000) + t.tv_nsec / 1000;
}

void fence_begin(struct fence *f, int64_t now)
{
	atomic_store(&f->pulse, now);
	atomic_store(&f->woke, 0);
	atomic_store(&f->open_until, 0);
	atomic_store(&f->silent_since, 0);
	atomic_store(&f->quiet_until, now + FENCE_QUIET_MSEC * INT64_C(1000));
}

void fence_entry(struct fence *f, int64_t sent)
{
	atomic_store(&f->open_until, sent + FENCE_OPEN_MSEC * INT64_C(1000));
	atomic_store(&f->silent_since, 0);
}

void fence_silent(struct fence *f, bool yes)
{
	if (!yes)
		atomic_store(&f->silent_since, 0);
	else if (!atomic_load(&f->silent_since))
		atomic_store(&f->silent_since, fence_now());
}

int64_t fence_wait(const struct fence *f, int64_t now)
{
	int64_t quiet = atomic_load(&f->quiet_until);

	if (now < quiet)
		return quiet - now;
	return now < atomic_load(&f->open_until) ? 0 : INT64_MAX;
}

bool fence_is_open(const struct fence *f)
{
	return fence_now() < atomic_load(&f->open_until);
}

int64_t fence_silence(const struct fence *f, int64_t now)
{
	int64_t since = atomic_load(&f->silent_since);

	return since ? now - since : 0;
}

static bool is_in_doubt(const struct fence *f, int64_t now)
{
	int64_t woke = atomic_load(&f->woke), sent = atomic_load(&f->open_until) - FENCE_OPEN_MSEC * INT64_C(1000);

	return woke && sent < woke && now - woke < FENCE_DOUBT_MSEC * INT64_C(1000);
}

void fence_pulse(struct fence *f, int64_t now)
{
	int64_t last = atomic_load(&f->pulse);

	if (now - last > FENCE_OPEN_MSEC * INT64_C(1000)) {
		if (!is_in_doubt(f, last))      /* or clients have waited since the standstill before */
			atomic_store(&f->stood, last);
		atomic_store(&f->woke, now);
	}
	atomic_store(&f->pulse, now);   /* last: a thread that sees it sees the standstill, too */
}

int64_t fence_doubt(struct fence *f, int64_t now)
{
	fence_pulse(f, now);
	return is_in_doubt(f, now) ? now - atomic_load(&f->stood) : 0;
}

bool fence_is_unsure(struct fence *f)
{
	return fence_doubt(f, fence_now()) || fence_silence(f, fence_now());
}
