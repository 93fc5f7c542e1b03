/* SPDX-License-Identifier: Apache-2.0
 *
 * See pbs.h. */
#include "slurmctld/core/submit/pbs.h"

#include <stdlib.h>

#include "slurmctld/core/submit/update_i.h"
#include "wire/base/strbuf.h"
#include "wire/base/words.h"
#include "wire/proto/job.h"

#define BEFORE "before"
#define FOLLOWERS_MOST 100      /* of one job */
#define BYTES_MOST 131072       /* of their dependencies together, which are read again: as many as one request may bring */
#define COMMENT_MOST 1024

/* Jobs that are to wait for the new one. */
struct followers {
	uint32_t count;
	size_t bytes;
	struct { struct job *job; const char *how; } v[FOLLOWERS_MOST];         /* how: "ok" for beforeok */
};

static bool pbs_is_on(const struct core *c)
{
	return words_among(c->conf->jobsubmitplugins, "pbs,job_submit/pbs");
}

/* word: "beforeok:12:13", which is cut up. */
static bool followers_add(const struct core *c, char *word, uint32_t uid, struct followers *f)
{
	char *rest = NULL, *end;
	const char *how = strtok_r(word, ":", &rest) + strlen(BEFORE);
	uint32_t had = f->count;

	if (*how && !words_have("any,ok,notok", how))
		return false;
	for (const char *id; (id = strtok_r(NULL, ":", &rest)); f->count++) {
		unsigned long long n = strtoull(id, &end, 10);
		struct job *k = n < NO_VAL && (!*end || *end == '.') ? job_find(c, (uint32_t)n) : NULL;        /* PBS writes 12.server */

		if (!k || !job_is_pending(k) || (uid && uid != k->uid) || f->count == FOLLOWERS_MOST)
			return false;
		f->bytes += job_str(k, JS_DEPENDENCY) ? strlen(job_str(k, JS_DEPENDENCY)) : 0;
		f->v[f->count].job = k;
		f->v[f->count].how = how;
	}
	return f->count > had;
}

static bool request_read(const struct core *c, struct job_desc_msg *d, uint32_t uid, struct followers *f, struct arena *mem)
{
	struct strbuf plain = { 0 };
	const char *count = NULL;
	char *rest = NULL;
	bool good = true;

	f->bytes = f->count = 0;
	if (!d->dependency)
		return true;
	for (char *w = strtok_r(arena_strdup(mem, d->dependency), ",", &rest); good && w; w = strtok_r(NULL, ",", &rest)) {
		if (!strncmp(w, BEFORE, strlen(BEFORE))) {
			good = followers_add(c, w, uid, f);
		} else if (!strncmp(w, "on:", 3)) {
			good = !count && w[3] >= '1' && w[3] <= '9' && !w[3 + strspn(w + 3, "0123456789")];
			count = w;
		} else {
			strbuf_sep(&plain, ",");
			strbuf_printf(&plain, "%s", w);
		}
	}
	if (count) {
		d->priority = 0;
		d->comment = d->comment ? arena_printf(mem, "%s,%s", d->comment, count) : count;
	}
	d->dependency = arena_strdup(mem, plain.s);
	strbuf_fini(&plain);
	return good;
}

enum err pbs_request(const struct core *c, struct job_desc_msg *d, uint32_t uid, struct arena *mem)
{
	struct followers f;

	return !pbs_is_on(c) || (request_read(c, d, uid, &f, mem) && f.bytes <= BYTES_MOST) ? E_OK : E_DEPENDENCY;
}

/* True: that was the last job that k was held for. */
static bool count_down(struct job *k, struct arena *mem)
{
	const char *text = job_str(k, JS_COMMENT), *at = !text || !strncmp(text, "on:", 3) ? text : strstr(text, ",on:");
	unsigned long left;
	char *end;

	if (!at)
		return false;
	at = strchr(at, ':') + 1;
	left = strtoul(at, &end, 10);
	if (left)
		job_str_set(k, JS_COMMENT, arena_printf(mem, "%.*s%lu%s", (int)(at - text), text, left - 1, end));
	return left == 1;
}

/* As if its owner had typed the update, so an administrator's hold stays. */
static void follow(struct core *c, struct job *k, const char *how, const struct job *j, struct effects *out)
{
	const char *had = job_str(k, JS_DEPENDENCY);
	const struct job_desc_msg d = {
		.dependency = arena_printf(&out->mem, "%s%safter%s:%u", had ? had : "", had ? "," : "", how, j->id), .priority = INFINITE,
	};
	const struct change change = { .d = &d };
	enum err rc = update_depend(c, k, &change);

	if (!rc && count_down(k, &out->mem))
		rc = update_priority(c, k, &change);
	if (rc)
		effect_log(out, 2, "job_submit/pbs: JobId=%u cannot follow JobId=%u: %s", k->id, j->id, err_str((int)rc));
	job_dirty(c, k);
	if (k->listed)
		sched_job_changed(c, k);
	if (job_str(k, JS_DEPENDENCY))
		depend_refresh(c, k, out);
}

static void output_note(const struct job_desc_msg *d, struct job *j, struct arena *mem)
{
	const char *file = d->std_out ? d->std_out : "slurm-%j.out", *id = strstr(file, "%j"), *had = job_str(j, JS_COMMENT), *text;

	if (id)
		file = arena_printf(mem, "%.*s%u%s", (int)(id - file), file, j->id, id + 2);
	if (*file != '/' && d->work_dir)
		file = arena_printf(mem, "%s/%s", d->work_dir, file);
	text = arena_printf(mem, "%s%sstdout=%s", had ? had : "", had ? "," : "", file);
	if (strlen(text) <= COMMENT_MOST)
		job_str_set(j, JS_COMMENT, text);
}

void pbs_entered(struct core *c, const struct job_desc_msg *d, struct job *j, struct effects *out)
{
	struct job_desc_msg copy;
	struct followers f;

	if (!pbs_is_on(c))
		return;
	output_note(d, j, &out->mem);
	copy = *d;
	(void)request_read(c, &copy, j->uid, &f, &out->mem);    /* pbs_request() has found it good */
	for (uint32_t i = 0; i < f.count; i++)
		follow(c, f.v[i].job, f.v[i].how, j, out);
}
