/* SPDX-License-Identifier: Apache-2.0
 *
 * Files and group lookups, away from the main thread. */
#include "slurmctld/site/run.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "conf/names.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/journal/commit.h"
#include "wire/base/log.h"
#include "wire/base/people.h"
#include "wire/base/strbuf.h"

/* ---- job completion file ----------------------------------------------- */

struct comp_work {
	struct work work;
	char *path, *line;
	mode_t mode;            /* of a new file */
	int err;
};

/* "u0" between two characters 1: what only a daemon can tell; see the core's
 * completed_line. */
static void comp_word(struct strbuf *b, char kind, long long v)
{
	char *name = kind == 'u' ? people_user_name((uid_t)v) : kind == 'g' ? people_group_name((gid_t)v) : NULL;
	char when[64];
	struct tm tm;
	time_t t = (time_t)v;

	if (name)
		strbuf_add(b, name);
	else if (kind != 't')
		strbuf_printf(b, "%lld", v);
	else if (t && localtime_r(&t, &tm) && strftime(when, sizeof when, "%Y-%m-%dT%H:%M:%S", &tm))
		strbuf_add(b, when);
	else
		strbuf_add(b, "Unknown");
	free(name);
}

static char *comp_expand(const char *line)
{
	struct strbuf b = { 0 };

	for (const char *p = line; *p; p++) {
		char *end = NULL;
		long long v = 0;

		if (p[0] == 1 && p[1] && strchr("ugt", p[1]))
			v = strtoll(p + 2, &end, 10);
		if (!end || end == p + 2 || *end != 1) {
			strbuf_addc(&b, *p);
			continue;
		}
		comp_word(&b, p[1], v);
		p = end;
	}
	return strbuf_take(&b);
}

static void comp_run(struct work *w)
{
	struct comp_work *k = (struct comp_work *)w;
	int fd = open(k->path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, k->mode);
	char *line;
	size_t n;

	if (fd < 0) {
		k->err = errno;
		return;
	}
	line = comp_expand(k->line);
	free(k->line);
	k->line = line;
	n = strlen(line);
	errno = 0;
	if (write(fd, k->line, n) != (ssize_t)n)
		k->err = errno ? errno : EIO;
	close(fd);
}

static void comp_done(struct work *w)
{
	struct comp_work *k = (struct comp_work *)w;

	if (k->err)
		log_error("%s: %s", k->path, strerror(k->err));
	free(k->path);
	free(k->line);
	free(k);
}

void run_jobcomp(struct ctld *c, const char *line)
{
	struct comp_work *k = mem_zalloc(sizeof *k);

	k->work.run = comp_run;
	k->work.done = comp_done;
	k->path = mem_strdup(c->conf->jobcomploc ? c->conf->jobcomploc
						 : "/var/log/slurm_jobcomp.log");
	k->mode = c->conf->privatedata & PRIVATE_JOBS ? 0600 : 0644;
	k->line = line ? mem_printf("%s\n", line) : mem_strdup("");
	pool_submit(c->slow, &k->work);
}

void run_jobcomp_claim(struct ctld *c)
{
	if (c->conf->jobcomptype && strstr(c->conf->jobcomptype, "filetxt"))
		run_jobcomp(c, NULL);
}

/* ---- groups ------------------------------------------------------------ */

struct group_work {
	struct work work;
	struct ctld *ctld;
	uint32_t part, resv_id;
	char *groups;
	uint32_t *uids, count;
	uint32_t *gids, gid_count;
	bool answered;          /* The directory service has said of some group whether it exists. */
};

static void add_members(struct group_work *k, const char *name)
{
	uint32_t count, *uids = people_members(name, &count);

	k->answered |= uids || !people_away();
	if (!uids) {
		log_error("Could not find configured group %s", name);
		return;
	}
	k->uids = mem_realloc(k->uids, (k->count + count + 1) * sizeof *uids);
	memcpy(k->uids + k->count, uids, count * sizeof *uids);
	k->count += count;
	free(uids);
}

static void add_gid(struct group_work *k, const char *name)
{
	struct group *gr = people_group_named(name);

	if (!gr)
		return;
	k->gids = mem_realloc(k->gids, (k->gid_count + 1) * sizeof *k->gids);
	k->gids[k->gid_count++] = gr->gr_gid;
	free(gr);
}

static void group_run(struct work *w)
{
	struct group_work *k = (struct group_work *)w;
	char *names = mem_strdup(k->groups), *save = NULL;

	for (char *p = strtok_r(names, ",", &save); p; p = strtok_r(NULL, ",", &save)) {
		add_members(k, p);
		add_gid(k, p);
	}
	free(names);
}

/* Known members are kept while the directory service fails; a reservation has them from its creation.
 * The result for a partition's former groups is dropped: a lookup of the new ones follows. */
static bool result_counts(const struct core *c, const struct group_work *k)
{
	const struct part *p = k->part < c->part_count ? c->part[k->part] : NULL;

	if (k->resv_id)
		return k->answered;
	return p && streq(p->allow_groups, k->groups) && (k->answered || !p->allow_uids);
}

static void group_done(struct work *w)
{
	struct group_work *k = (struct group_work *)w;
	uint32_t none = 0;
	struct core_event ev = {
		.kind = EV_GROUPS,
		.part = k->part,
		.resv_id = k->resv_id,
		.uids = k->uids ? k->uids : &none,
		.uid_count = k->count,
		.gids = k->gids,
		.gid_count = k->gid_count,
	};

	if (k->ctld->core && result_counts(k->ctld->core, k))
		commit_run(k->ctld, &ev, NULL);
	free(k->groups);
	free(k->uids);
	free(k->gids);
	free(k);
}

static char *groups_of_part(const struct core *c, uint32_t part)
{
	return part < c->part_count && c->part[part] ? mem_strdup(c->part[part]->allow_groups) : NULL;
}

static char *group_of_resv(const struct core *c, uint32_t id, uint32_t index)
{
	const struct resv *r = c->resv_first;
	const char *p;

	while (r && r->id != id)
		r = r->next;
	p = r ? r->groups : NULL;
	for (; p && index; index--)
		p = strchr(p, ',') ? strchr(p, ',') + 1 : NULL;
	return p ? mem_strndup(p, strcspn(p, ",")) : NULL;
}

void run_groups(struct ctld *c, uint32_t part, uint32_t resv_id)
{
	char *groups = resv_id ? group_of_resv(c->core, resv_id, part) :
		groups_of_part(c->core, part);
	struct group_work *k;

	if (!groups)
		return;
	k = mem_zalloc(sizeof *k);
	k->work.run = group_run;
	k->work.done = group_done;
	k->ctld = c;
	k->part = part;
	k->resv_id = resv_id;
	k->groups = groups;
	pool_submit(c->groups, &k->work);
}
