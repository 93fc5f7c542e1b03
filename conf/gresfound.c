/* SPDX-License-Identifier: Apache-2.0
 *
 * GPUs that a node daemon has found (AutoDetect=), put in the places of those that
 * slurm.conf and gres.conf speak of.  The rules are those of stock node daemons: the
 * configuration says how many there are and what they are called, the machine says
 * which files, cores and links they have. */
#include "conf/parse.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "wire/base/bitset.h"
#include "wire/base/strbuf.h"

#define CORES_MAX 65536
#define VENDORS (CONF_GRES_NVIDIA | CONF_GRES_AMD | CONF_GRES_OPENCL | CONF_GRES_INTEL)

/* Each GPU by itself. */
struct gpu {
	struct conf_gres g;
	uint32_t place;         /* among all of the machine, as its links say */
	bool used;
};

struct gpus {
	struct gpu *v;
	uint32_t n;
};

/* Which of a machine's GPUs it is: its own place in its list of links has -1. */
static uint32_t place_of(const struct conf_gres *g)
{
	uint32_t at = 0;

	for (const char *p = g->links; p && *p; p++) {
		if (*p == '-')
			return at;
		at += *p == ',';
	}
	return UINT32_MAX;
}

static struct gpu *gpu_add(struct gpus *l, const struct conf_gres *g)
{
	l->v = mem_realloc(l->v, (l->n + 1) * sizeof *l->v);
	l->v[l->n] = (struct gpu){ .g = *g };
	l->v[l->n].g.count = 1;
	l->v[l->n].place = place_of(g);
	return &l->v[l->n++];
}

/* What the configuration speaks of.  Of those without a file no more can find a device
 * than there are. */
static void gpus_split(struct gpus *l, const struct conf_node *n, uint32_t found,
		       struct arena *mem)
{
	for (uint32_t i = 0; i < n->gres_count; i++) {
		const struct conf_gres *g = &n->gres_list[i];
		uint32_t files = 0;
		char **names;

		if (strcasecmp(g->name, "gpu") != 0)
			continue;
		if (g->file && g->flags & CONF_GRES_MULT) {
			gpu_add(l, g);
			continue;
		}
		if (g->file && !hostlist_expand(g->file, mem, &names, &files, NULL))
			for (uint32_t k = 0; k < files; k++)
				gpu_add(l, g)->g.file = names[k];
		for (uint64_t k = 0; !g->file && k < g->count && k < found; k++)
			gpu_add(l, g);
	}
}

/* ---- order ---- */

/* Numbers in names count as numbers; what has no name comes last. */
static int text_cmp(const char *a, const char *b)
{
	return a && b ? strverscmp(a, b) : !a - !b;
}

static int by_file(const void *a, const void *b)
{
	const struct gpu *x = a, *y = b;

	return text_cmp(x->g.file, y->g.file);
}

/* The longest name first: k20m1 must not be taken for a k20m. */
static int by_type(const void *a, const void *b)
{
	const struct gpu *x = a, *y = b;
	size_t lx = x->g.type ? strlen(x->g.type) : 0, ly = y->g.type ? strlen(y->g.type) : 0;
	int rc = lx != ly ? (lx < ly) - (lx > ly) : text_cmp(x->g.type, y->g.type);

	return rc ? rc : by_file(a, b);
}

static int by_place(const void *a, const void *b)
{
	const struct gpu *x = a, *y = b;

	return x->place != y->place ? (x->place > y->place) - (x->place < y->place) : by_file(a, b);
}

static void gpus_sort(struct gpus *l, int (*cmp)(const void *, const void *))
{
	if (l->n)
		qsort(l->v, l->n, sizeof *l->v, cmp);
}

/* ---- who is who ---- */

/* A device is called as the configuration calls it: there a part of the name is enough.
 * Where it names no types, devices have none. */
static void types_cut(struct gpus *found, struct gpus *wanted)
{
	bool typed = false;

	for (uint32_t i = 0; i < wanted->n; i++)
		typed |= wanted->v[i].g.type != NULL;
	gpus_sort(found, by_type);
	gpus_sort(wanted, by_type);
	for (uint32_t i = 0; i < found->n; i++) {
		struct conf_gres *g = &found->v[i].g;
		uint32_t k = 0;

		while (typed && k < wanted->n &&
		       (wanted->v[k].used || !wanted->v[k].g.type || !g->type ||
			!strcasestr(g->type, wanted->v[k].g.type)))
			k++;
		if (typed && k < wanted->n) {
			g->type = wanted->v[k].g.type;
			wanted->v[k].used = true;
		} else if (!typed) {
			g->type = NULL;
			g->flags &= ~CONF_GRES_TYPE;
		}
	}
	for (uint32_t k = 0; k < wanted->n; k++)
		wanted->v[k].used = false;
}

static bool same_cores(const char *a, const char *b)
{
	struct bitset *x, *y;
	bool same;

	if (!a || !b)
		return true;
	x = bitset_new(CORES_MAX);
	y = bitset_new(CORES_MAX);
	same = bitset_from_ranges(x, a) && bitset_from_ranges(y, b) && bitset_equal(x, y);
	bitset_free(x);
	bitset_free(y);
	return same;
}

static struct gpu *device_of(struct gpus *found, const struct conf_gres *want)
{
	for (uint32_t i = 0; i < found->n; i++) {
		struct gpu *d = &found->v[i];

		if (!d->used && (!want->type || streq(want->type, d->g.type)) &&
		    (!want->file || streq(want->file, d->g.file)))
			return d;
	}
	return NULL;
}

static const char *shown(const char *text)
{
	return text ? text : "(null)";
}

/* One GPU of the configuration, into out when it is there. */
static void gpu_settle(struct parse *p, const struct conf_node *n, struct gpus *found,
		       const struct conf_gres *want, struct gpus *out)
{
	struct gpu *d = device_of(found, want);
	struct conf_gres *g;

	if (!d && want->file) {
		gpu_add(out, want);
		return;
	}
	if (!d) {
		parse_problem_at(p, n->file, n->line, false, "NodeName=%s: Gres=%s: a gpu%s%s was "
				 "not found, and gres.conf names no File= for it", n->name, n->gres,
				 want->type ? " of type " : "", want->type ? want->type : "");
		return;
	}
	d->used = true;
	if (!same_cores(want->cores, d->g.cores) ||
	    (want->links && d->g.links && strcmp(want->links, d->g.links) != 0)) {
		parse_problem_at(p, n->file, n->line, false, "NodeName=%s: %s is ignored: gres.conf "
				 "has Cores=%s Links=%s, the machine has Cores=%s Links=%s", n->name,
				 shown(d->g.file), shown(want->cores), shown(want->links),
				 shown(d->g.cores), shown(d->g.links));
		return;
	}
	g = &gpu_add(out, &d->g)->g;
	if (!(want->flags & CONF_GRES_ENV_DEF))         /* Flags= names variables */
		g->flags = (g->flags & ~VENDORS) | (want->flags & VENDORS);
	g->flags |= want->flags & (CONF_GRES_EXPLICIT | CONF_GRES_UUID);
	g->id = g->id ? g->id : want->id;
	g->variables = want->variables;
	g->check = want->check;
	g->no_consume = want->no_consume;
}

/* "-1,4,0" without the third, which is left out: controllers of Slurm's drain a node whose
 * GPUs have links to more than there are. */
static void links_cut(struct gpus *l, struct arena *mem)
{
	for (uint32_t i = 0; i < l->n; i++) {
		const char *from = l->v[i].g.links;
		struct strbuf b = { 0 };
		uint32_t at = 0;

		if (!from)
			continue;
		for (const char *p = from; *p; p += *p == ',', at++) {
			size_t len = strcspn(p, ",");
			bool kept = false;

			for (uint32_t k = 0; k < l->n; k++)
				kept |= l->v[k].place == at;
			if (kept) {
				strbuf_sep(&b, ",");
				strbuf_addn(&b, p, len);
			}
			p += len;
		}
		l->v[i].g.links = arena_strdup(mem, b.s ? b.s : "");
		strbuf_fini(&b);
	}
}

/* ---- the node's new list ---- */

static char *copied(struct arena *mem, const char *text)
{
	return text ? arena_strdup(mem, text) : NULL;
}

/* GPUs first, as stock has them, then all else as it was. */
static void list_replace(struct conf *c, struct conf_node *n, const struct gpus *gpus)
{
	struct conf_gres *v = arena_alloc(&c->mem, (gpus->n + n->gres_count + 1) * sizeof *v);
	uint32_t count = 0;

	for (uint32_t i = 0; i < gpus->n; i++) {
		struct conf_gres *g = &v[count++];

		*g = gpus->v[i].g;
		g->name = arena_strdup(&c->mem, "gpu");
		g->type = copied(&c->mem, g->type);
		g->file = copied(&c->mem, g->file);
		g->cores = copied(&c->mem, g->cores);
		g->links = copied(&c->mem, g->links);
		g->id = copied(&c->mem, g->id);
	}
	for (uint32_t i = 0; i < n->gres_count; i++)
		if (strcasecmp(n->gres_list[i].name, "gpu") != 0)
			v[count++] = n->gres_list[i];
	n->gres_list = v;
	n->gres_count = count;
}

void conf_gres_found(struct conf *c, struct conf_node *n, const struct conf_gres *v,
		     uint32_t count, struct conf_problems *problems)
{
	struct gpus found = { 0 }, wanted = { 0 }, out = { 0 };
	struct parse p = { .c = c, .problems = problems };
	struct arena mem = { 0 };

	for (uint32_t i = 0; i < count; i++)
		gpu_add(&found, &v[i]);
	gpus_split(&wanted, n, count, &mem);
	types_cut(&found, &wanted);
	gpus_sort(&wanted, by_file);
	gpus_sort(&found, by_file);
	for (uint32_t i = 0; i < wanted.n; i++)
		gpu_settle(&p, n, &found, &wanted.v[i].g, &out);
	for (uint32_t i = 0; wanted.n && i < found.n; i++)
		if (!found.v[i].used)
			parse_problem_at(&p, n->file, n->line, false, "NodeName=%s: Gres=%s leaves out a "
					 "gpu that is there: %s (%s)", n->name, n->gres,
					 shown(found.v[i].g.file), shown(found.v[i].g.type));
	gpus_sort(&out, by_place);
	links_cut(&out, &mem);
	list_replace(c, n, &out);
	free(found.v);
	free(wanted.v);
	free(out.v);
	arena_fini(&mem);
}
