/* SPDX-License-Identifier: Apache-2.0
 *
 * Which devices of this node a step or one of its tasks was given. */
#ifndef STEPD_GRESDEV_H
#define STEPD_GRESDEV_H

#include "slurmd/cgroup/devices.h"

struct step;
struct task;

struct gres_have {
	const char *name;
	uint32_t *v, count;             /* numbers, ascending; of GPUs those with parts given too */
	uint64_t shards, mps;
	bool missed;                    /* gres_part(): the binding names none of them */
	bool numbered;                  /* false: it has more than its credential has numbers of */
};

/* The script of a job, and whoever works in its stead, has what the job has. */
bool gres_of_job(const struct step *s);
/* Of one name; free(h.v). */
struct gres_have gres_have(const struct step *s, const char *name);
/* --tres-bind and what implies it: leave what the task may use.  False: that is all. */
bool gres_part(const struct step *s, const struct task *t, struct gres_have *h);
/* Does the kernel keep steps from devices that are not theirs (ConstrainDevices)? */
bool gres_fenced(const struct step *s);

/* The devices of this node's gres, parted into the denied and the own ones of a job, step or task. */
struct gres_files {
	struct cgroup_device *denied, *own;
	uint32_t denied_count, own_count;
};
/* The devices of a task, or of the whole step if t is NULL. */
struct gres_files gres_files(const struct step *s, const struct task *t);
struct gres_files gres_files_of_job(const struct step *s);
void gres_files_free(struct gres_files *f);
bool gres_devices_differ(const struct step *s, const struct task *t);

/* How the devices of a step lie to the CPUs of one of its tasks; bits over the devices. */
struct gres_near {
	uint64_t near;                  /* some of the CPUs near the device are the task's */
	uint64_t whole;                 /* all of the task's CPUs are near the device */
	uint64_t open;                  /* near every CPU, as far as gres.conf says */
};
/* The part of the devices v[n] that --tres-bind text gives a task: bits over v, maybe none.
 * near: of the tasks 0 to ltid, or NULL.  Pure. */
uint64_t gres_bind(const char *bind, const char *name, uint32_t ltid, const uint32_t *v, uint32_t n,
		   const struct gres_near *near);
/* The same for a step that has parts[n] of its n devices, which are used up. */
uint64_t gres_bind_parts(const char *bind, uint32_t ltid, uint64_t *parts, uint32_t n,
			 const struct gres_near *near);
/* "per_task:1" of "gres/gpu:verbose,per_task:1+gres/...": what the text says of a name; NULL
 * nothing. */
const char *gres_bind_word(const char *bind, const char *name, bool *verbose);

#endif
