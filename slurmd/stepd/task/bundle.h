/* SPDX-License-Identifier: Apache-2.0
 *
 * An OCI bundle: a directory of the user's with a file config.json, which says what a
 * container is made of.  Only processes that are nothing but the user read it. */
#ifndef STEPD_BUNDLE_H
#define STEPD_BUNDLE_H

#include "slurmd/stepd/given/envv.h"
#include "wire/base/err.h"

struct step;

/* What a step needs to know of its bundle before it starts. */
struct bundle_facts {
	char *root;             /* where the container's files are; absolute */
	struct envv env;        /* the environment that the bundle has */
};
enum err bundle_read(const struct step *s, const char *dir, struct bundle_facts *out,
		     struct err_text *why);

/* The bundle's config.json with a task in it. */
struct bundle_mount {
	const char *source, *destination;
	bool read_only;
};
struct bundle_task {
	char *const *argv, *const *env;
	const char *root;
	const char *hooks_off;          /* names with commas between; NULL none */
	const struct bundle_mount *mounts;
	unsigned mount_count;
	bool terminal;
};
enum err bundle_write(const char *dir, const char *to, const struct bundle_task *t,
		      struct err_text *why);

#endif
