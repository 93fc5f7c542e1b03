/* SPDX-License-Identifier: Apache-2.0
 *
 * See overuse.h.  A step that does not answer, or is of a build that does not know the question, counts nothing. */
#include "slurmd/job/overuse.h"

#include "conf/suboptions.h"
#include "slurmd/job/steps.h"
#include "slurmd/net/ctld.h"
#include "wire/base/log.h"

#define USUAL_SEC 30

static void weighed(struct ask *a)
{
	uint64_t used = 0, limit = 0;

	a->d->weighing--;
	for (uint32_t k = 0; k < a->count; k++) {
		const struct wire_mem *body = &a->replies[k].body;
		struct wire_in in = { .p = body->p, .end = body->p + body->len, .mem = &a->mem };
		struct stepd_weight w;

		if (a->results[k])
			continue;
		wire_unpack(&in, &stepd_weight_desc, &w, WIRE_VERSION_KEPT);
		used += in.failed ? 0 : w.used_bytes;
		limit = !in.failed && w.job_mb > limit ? w.job_mb : limit;
	}
	if (!limit || used >> 20 <= limit || !steps_of_job(a->d, a->ids[0][0]))
		return;
	log_info("Job %u exceeded memory limit (%llu>%llu), cancelling it", a->ids[0][0], (unsigned long long)(used >> 20),
		 (unsigned long long)limit);
	ctld_job_kill(a->d, a->ids[0][0], steps_of_job(a->d, a->ids[0][0])->sluid, "Exceeded job memory limit");
}

static void on_overuse_due(evutil_socket_t fd, short what, void *arg)
{
	struct daemon *d = arg;

	(void)fd, (void)what;
	for (const struct step *first = d->weighing ? NULL : steps_first(d); first; first = first->next) {
		struct ask *a;

		if (steps_of_job(d, first->job_id) != first)
			continue;
		a = ask_new(d, STEPD_WEIGH, d->site->conf->slurmd_uid);
		for (const struct step *s = first; s; s = s->next)
			if (s->job_id == first->job_id)
				ask_add(a, s);
		if (a->count < 2 && first->step_id != STEP_EXTERN) {    /* a step alone looks after itself, but not after logins */
			ask_free(a);
			continue;
		}
		a->done = weighed;
		d->weighing++;
		ask_start(a);
	}
}

void overuse_follow(struct daemon *d)
{
	const struct conf *conf = d->site->conf;
	long sec = site_task_seconds(conf->jobacctgatherfrequency);
	const struct timeval every = { .tv_sec = sec > 0 ? sec : USUAL_SEC };

	if (!d->overuse)
		d->overuse = event_new(d->base, -1, EV_PERSIST, on_overuse_due, d);
	event_del(d->overuse);
	if (conf->jobacctgathertype && conf_sub_set(conf, CONF_SUB(jobacctgatherparams, OverMemoryKill)))
		event_add(d->overuse, &every);
}
