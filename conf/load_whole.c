/* SPDX-License-Identifier: Apache-2.0
 *
 * Loading with the network, which slurmstepd does without: it starts faster
 * than what reads topology.yaml. */
#include "conf/parse.h"

#include <stdlib.h>

#include "wire/proto/local.h"

enum err conf_load(const char *path, struct conf **out,
		   struct conf_problems *problems)
{
	const struct conf_reader reader = {conf_files.read, conf_files.uid, NULL, conf_topo_read, 0};

	return conf_parse_reader(&reader, path, out, problems);
}

struct keeper {
	struct arena *mem;
	struct conf_texts *kept;        /* NULL: the rest is not kept */
	uint32_t room;
	struct conf_texts from;         /* stand for their files */
};

static void keep(struct keeper *k, const char *path, const char *text)
{
	struct conf_texts *t = k->kept;

	if (!t)
		return;
	if (t->count == k->room) {
		struct stepd_file *v = arena_alloc(k->mem, (k->room = 2 * k->room + 8) * sizeof(*v));

		t->v = t->count ? memcpy(v, t->v, t->count * sizeof(*v)) : v;
	}
	t->v[t->count++] = (struct stepd_file){.path = arena_strdup(k->mem, path), .text = arena_strdup(k->mem, text)};
}

static enum err keeping_read(void *ctx, const char *path, char **text, struct err_text *why)
{
	struct keeper *k = ctx;
	enum err e = conf_kept.read(&k->from, path, text, why);

	if (!e)
		keep(k, path, *text);
	return e;
}

static bool keeping_uid(void *ctx, const char *name, uid_t *uid)
{
	struct keeper *k = ctx;

	if (!conf_kept.uid(&k->from, name, uid))
		return false;
	keep(k, arena_printf(k->mem, CONF_KEPT_UID "%s", name), arena_printf(k->mem, "%u", (unsigned)*uid));
	return true;
}

/* Reads the network, which comes last and which step daemons do not need. */
static void keeping_topo(struct parse *p)
{
	((struct keeper *)p->reader->ctx)->kept = NULL;
	conf_topo_read(p);
}

enum err conf_load_keeping(const char *path, struct arena *mem, struct conf_texts *kept, struct conf **out,
			   struct conf_problems *problems)
{
	struct keeper k = {.mem = mem, .kept = kept};
	const struct conf_reader reader = {keeping_read, keeping_uid, &k, keeping_topo, 0};

	*kept = (struct conf_texts){0};
	return conf_parse_reader(&reader, path, out, problems);
}

struct with {
	struct keeper keeper;           /* first: keeping_uid() takes the whole for it */
	const char *path, *more;
	bool alone;                     /* more stands for the whole file */
};

static enum err with_read(void *ctx, const char *path, char **text, struct err_text *why)
{
	struct with *w = ctx;
	char *both;
	enum err e;

	if (w->alone && streq(path, w->path)) {
		*text = mem_strdup(w->more);
		return E_OK;
	}
	e = keeping_read(&w->keeper, path, text, why);
	if (e || !*text || !w->more || !streq(path, w->path))
		return e;
	both = mem_printf("%s\n%s", *text, w->more);
	free(*text);
	*text = both;
	return E_OK;
}

static enum err load_with(const char *path, struct conf_texts from, const char *more, struct conf **out,
			  struct conf_problems *problems)
{
	struct arena mem = {0};
	struct conf_texts read = {0};
	struct with w = {{.mem = &mem, .kept = &read, .from = from}, path, more, false};
	const struct conf_reader reader = {with_read, keeping_uid, &w, conf_topo_read, more ? 1 + strlen(more) : 0};
	enum err e = conf_parse_reader(&reader, path, out, problems);

	if (!e) {
		struct keeper own = {.mem = &(*out)->mem, .kept = &(*out)->texts};

		for (uint32_t i = 0; i < read.count; i++)
			keep(&own, read.v[i].path, read.v[i].text);
	}
	arena_fini(&mem);
	return e;
}

enum err conf_load_with(const char *path, const char *more, struct conf **out,
			struct conf_problems *problems)
{
	return load_with(path, (struct conf_texts){0}, more, out, problems);
}

enum err conf_load_again(const struct conf *c, const char *more, struct conf **out,
			 struct conf_problems *problems)
{
	return load_with(c->path, c->texts, more, out, problems);
}

enum err conf_load_instead(const char *path, const char *text, struct conf **out,
			   struct conf_problems *problems)
{
	struct with w = {.path = path, .more = text, .alone = true};
	const struct conf_reader reader = {with_read, conf_files.uid, &w, NULL, 0};

	return conf_parse_reader(&reader, path, out, problems);
}

uint32_t conf_problems_print(const struct conf_problems *ps, FILE *out)
{
	uint32_t errors = 0;

	for (uint32_t i = 0; i < ps->count; i++) {
		const struct conf_problem *p = &ps->v[i];

		errors += p->fatal;
		if (p->line)
			fprintf(out, "%s:%u: ", p->file, p->line);
		else
			fprintf(out, "%s: ", p->file);
		fprintf(out, "%s: %s\n", p->fatal ? "error" : "warning",
			p->text);
	}
	return errors;
}
