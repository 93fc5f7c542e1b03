/* SPDX-License-Identifier: Apache-2.0
 *
 * Gres= of the nodes and the records of gres.conf, merged: Gres= says how
 * many, gres.conf says which files and cores.  A gres.conf record counts for
 * the nodes it names, or for all, and is cut to the count of Gres=. */
#include "conf/parse.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "conf/value.h"

/* Kinds for which node daemons do more than count. */
static bool gres_known(const char *name)
{
	return strcasecmp(name, "gpu") == 0 || strcasecmp(name, "nic") == 0 ||
		conf_gres_shared(name);
}

/* A gres.conf record, read once for all nodes. */
struct source {
	const struct record *r;
	struct conf_gres gres;
	char **names;           /* of the nodes, sorted; NULL: all nodes */
	uint32_t name_count;
	char **files;           /* one for each device; NULL: the record has none, or other files than that */
	uint32_t file_count;
	const struct conf_node *met;    /* the last node whose Gres= has its name */
	bool flags_given, twice_told, unused_told;
};

/* A file that stands for a device of the node. */
struct taken {
	const char *file;
	const struct source *by;
};

struct gres_list {
	struct conf_gres *v;
	uint32_t count, cap;
	struct taken *taken;
	uint32_t taken_count;
};

static struct conf_gres *list_add(struct gres_list *l)
{
	if (l->count == l->cap) {
		l->cap = l->cap ? l->cap * 2 : 8;
		l->v = mem_realloc(l->v, l->cap * sizeof(*l->v));
	}
	memset(&l->v[l->count], 0, sizeof(*l->v));
	return &l->v[l->count++];
}

/* ---- flags ---- */

static uint32_t flags_default(const char *name)
{
	uint32_t f = 0;

	if (!gres_known(name))
		f |= CONF_GRES_COUNT_ONLY;
	if (strcasecmp(name, "gpu") == 0)
		f |= CONF_GRES_ENV | CONF_GRES_ENV_DEF;
	if (strcasecmp(name, "mps") == 0)
		f |= CONF_GRES_ONE;
	return f | (conf_gres_shared(name) ? CONF_GRES_SHARED : 0);
}

static const struct { const char *word; uint32_t flag; } flag_words[] = {
	{"CountOnly", CONF_GRES_COUNT_ONLY}, {"nvidia_gpu_env", CONF_GRES_NVIDIA},
	{"amd_gpu_env", CONF_GRES_AMD}, {"intel_gpu_env", CONF_GRES_INTEL},
	{"opencl_env", CONF_GRES_OPENCL}, {"one_sharing", CONF_GRES_ONE},
	{"all_sharing", 0}, {"explicit", CONF_GRES_EXPLICIT}, {"no_gpu_env", 0},
	{"env_uuid", CONF_GRES_UUID},
};

bool conf_gres_flag(const char *word, size_t len, uint32_t *flag)
{
	for (size_t k = 0; k < sizeof flag_words / sizeof *flag_words; k++)
		if (strlen(flag_words[k].word) == len &&
		    strncasecmp(flag_words[k].word, word, len) == 0) {
			*flag |= flag_words[k].flag;
			return true;
		}
	return false;
}

/* Flags= of a record; words are told apart at commas, bars and blanks. */
static uint32_t flags_parse(struct parse *p, const struct record *r, const char *name,
			    const char *text)
{
	uint32_t f = flags_default(name) & (CONF_GRES_COUNT_ONLY | CONF_GRES_SHARED);
	bool one_named = false, none = false;

	while (*text) {
		size_t len = strcspn(text, ",| ");

		if (len && !conf_gres_flag(text, len, &f))
			record_problem(p, r, false, "Name=%s: unknown Flags=%.*s", name,
				       (int)len, text);
		one_named |= len == 11 && strncasecmp(text + 3, "_sharing", 8) == 0;
		none |= len == 10 && strncasecmp(text, "no_gpu_env", len) == 0;
		text += len + (text[len] != '\0');
	}
	if (none && f & CONF_GRES_ENV)
		record_problem(p, r, true, "Name=%s: no_gpu_env with other variables", name);
	if (!one_named && strcasecmp(name, "mps") == 0)
		f |= CONF_GRES_ONE;
	if (!none && !(f & CONF_GRES_ENV))      /* Flags= speaks of something else */
		f |= flags_default(name) & (CONF_GRES_ENV | CONF_GRES_ENV_DEF);
	return f;
}

/* ---- Gres= ---- */

/* "gpu", "gpu:2", "gpu:tesla:2", "gpu:no_consume:2", "gpu:2(S:0-1)". */
static bool gres_parse(struct arena *mem, const char *s, size_t len,
		       struct conf_gres *g)
{
	char *text = arena_strndup(mem, s, len), *last, *paren;

	memset(g, 0, sizeof(*g));
	paren = strchr(text, '(');
	if (paren)
		*paren = '\0';
	g->count = 1;
	last = strrchr(text, ':');
	if (last && isdigit((unsigned char)last[1])) {
		if (!value_count(last + 1, &g->count))
			return false;
		*last = '\0';
		last = strrchr(text, ':');
	}
	if (last && strcasecmp(last, ":no_consume") == 0) {
		*last = '\0';
		g->no_consume = true;
	}
	g->name = text;
	last = strchr(text, ':');
	if (last) {
		*last = '\0';
		g->type = last + 1;
	}
	if (g->type && !strncasecmp(g->type, "no_consume:", 11)) {
		g->type += 11;
		g->no_consume = true;
	}
	g->flags = flags_default(g->name) | (g->type ? CONF_GRES_TYPE : 0);
	return *g->name && (!g->type || (*g->type && !strchr(g->type, ':')));
}

/* Length of one item: up to a comma outside parentheses. */
static size_t item_len(const char *s)
{
	int depth = 0;
	size_t n = 0;

	for (; s[n] && (s[n] != ',' || depth); n++) {
		if (s[n] == '(')
			depth++;
		else if (s[n] == ')' && depth)
			depth--;
	}
	return n;
}

static bool type_known(const struct conf *c, const char *name)
{
	size_t n = strlen(name);

	for (const char *s = c->grestypes; s && *s;) {
		size_t len = strcspn(s, ",");

		if (len == n && strncasecmp(s, name, n) == 0)
			return true;
		s += len;
		s += *s == ',';
	}
	return false;
}

/* ---- gres.conf ---- */

static int name_cmp(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

static bool source_names(struct parse *p, struct source *s)
{
	struct err_text why;

	if (!s->r->name)
		return true;
	if (hostlist_expand(s->r->name, &p->c->mem, &s->names, &s->name_count,
			    &why)) {
		record_problem(p, s->r, true, "NodeName=%s: %s", s->r->name,
			       why.text);
		return false;
	}
	qsort(s->names, s->name_count, sizeof(*s->names), name_cmp);
	return true;
}

static void source_count(struct parse *p, struct source *s)
{
	const struct record *r = s->r;
	const char *count = record_word(r, GRES_Count);
	char **files = NULL;
	uint32_t file_count = 0;
	uint64_t given;

	if (s->gres.file && hostlist_expand(s->gres.file, &p->c->mem, &files,
					    &file_count, NULL))
		record_problem(p, r, true, "Name=%s: bad File=%s",
			       s->gres.name, s->gres.file);
	else if (!(s->gres.flags & CONF_GRES_MULT) && !conf_gres_shared(s->gres.name))
		s->files = files;
	s->file_count = file_count;
	if (record_word(r, GRES_MultipleFiles) && file_count)
		file_count = 1;
	s->gres.count = file_count ? file_count : 1;
	if (!count)
		return;
	if (!value_count(count, &given)) {
		record_problem(p, r, true, "Name=%s: bad Count=%s",
			       s->gres.name, count);
		return;
	}
	/* Parts of a device are more than its files. */
	if (file_count && given != file_count &&
	    strcasecmp(s->gres.name, "mps") != 0 &&
	    strcasecmp(s->gres.name, "shard") != 0)
		record_problem(p, r, true, "Name=%s: Count=%s does not match "
			       "File=%s", s->gres.name, count, s->gres.file);
	s->gres.count = given;
}

/* UUID= names one device, and goes into a list with commas. */
static void source_id(struct parse *p, struct source *s)
{
	s->gres.id = record_text(p, s->r, GRES_UUID);
	if (!s->gres.id)
		return;
	if (!s->file_count || (s->file_count > 1 && !(s->gres.flags & CONF_GRES_MULT)))
		record_problem(p, s->r, true, "Name=%s: UUID needs a File that is one device, or MultipleFiles", s->gres.name);
	else if (!*s->gres.id || strchr(s->gres.id, ','))
		record_problem(p, s->r, true, "Name=%s: UUID=%s is empty or has a comma", s->gres.name, s->gres.id);
}

/* The ways to look for GPUs; stock takes the first of these that the text has in it. */
static const char *const detect_words[] = {
	"full", "nvml", "rsmi", "oneapi", "nrt", "nvidia", "off",
};

const char *gres_autodetect_word(struct parse *p, const char *value)
{
	for (size_t i = 0; i < sizeof detect_words / sizeof *detect_words; i++)
		if (strcasestr(value, detect_words[i]))
			return detect_words[i];
	if (strcasestr(value, "amd")) {
		parse_problem(p, false, "AutoDetect=amd is read as rsmi: it needs AMD's library, and GPUs have the names that this gives them");
		return "rsmi";
	}
	if (strcasestr(value, "tpu")) {
		parse_problem(p, false, "AutoDetect=tpu is read as off: name the devices with File=");
		return "off";
	}
	parse_problem(p, false, "unknown AutoDetect=%s: nvml, nvidia, rsmi, oneapi, nrt, full or off",
		      value);
	return NULL;
}

/* AutoDetect= in a line of its own nodes. */
static void autodetect_note(struct parse *p, const struct record *r, const struct source *s)
{
	const char *value = record_word(r, GRES_AutoDetect), *word;

	if (!value)
		return;
	if (!r->name) {
		record_problem(p, r, false, "AutoDetect in a line needs "
			       "NodeName to take effect");
		return;
	}
	word = gres_autodetect_word(p, value);
	for (uint32_t i = 0; i < p->c->node_count; i++)
		if (bsearch(&p->c->nodes[i].name, s->names, s->name_count, sizeof(*s->names), name_cmp))
			p->c->nodes[i].gres_autodetect = word;
}

static uint32_t check_seconds(struct parse *p, const struct record *r, int word, uint32_t dflt)
{
	const char *text = record_word(r, word);
	uint64_t v;

	if (!text)
		return dflt;
	if (!value_number(text, 86400, &v) && v)
		return (uint32_t)v;
	record_problem(p, r, true, "%s=%s is not a number of seconds, 1 to 86400",
		       line_word_name(LINE_GRES, word), text);
	return dflt;
}

/* Check= and what goes with it. */
static struct conf_check *check_parse(struct parse *p, const struct record *r)
{
	const int with[] = {GRES_CheckInterval, GRES_CheckTimeout, GRES_CheckUser, GRES_CheckJobs};
	const char *jobs = record_word(r, GRES_CheckJobs);
	struct conf_check *k;

	for (int i = 0; i < 4 && !record_word(r, GRES_Check); i++)
		if (record_word(r, with[i]))
			record_problem(p, r, true, "%s without Check",
				       line_word_name(LINE_GRES, with[i]));
	if (!record_word(r, GRES_Check))
		return NULL;
	k = arena_zalloc(&p->c->mem, sizeof *k);
	k->program = record_text(p, r, GRES_Check);
	k->user = record_text(p, r, GRES_CheckUser);
	k->interval_sec = check_seconds(p, r, GRES_CheckInterval, 60);
	k->timeout_sec = check_seconds(p, r, GRES_CheckTimeout, 10);
	k->requeue = jobs && strcasecmp(jobs, "requeue") == 0;
	if (*k->program != '/')
		record_problem(p, r, true, "Check=%s is not the full path of a program", k->program);
	if (jobs && !k->requeue && strcasecmp(jobs, "keep") != 0)
		record_problem(p, r, true, "CheckJobs=%s is neither keep nor requeue", jobs);
	return k;
}

/* "0-3,8", also in brackets as older manuals have it; NULL: near all cores. */
static char *cores_parse(struct parse *p, const struct record *r)
{
	char *text = record_text(p, r, record_word(r, GRES_Cores) ? GRES_Cores : GRES_CPUs);
	size_t len = text ? strlen(text) : 0;

	if (len > 2 && *text == '[' && text[len - 1] == ']') {
		text[len - 1] = '\0';
		text++;
	}
	if (!text || !text[strspn(text, "0123456789,-")])
		return text;
	record_problem(p, r, false, "Cores=%s is no list of numbers: the devices are taken as near all cores", text);
	return NULL;
}

/* False when the record describes no gres (AutoDetect only, or wrong). */
static bool source_parse(struct parse *p, const struct record *r,
			 struct source *s)
{
	const int file_words[] = {GRES_File, GRES_Files, GRES_MultipleFiles};
	const char *flags = record_word(r, GRES_Flags);

	memset(s, 0, sizeof(*s));
	s->r = r;
	if (!source_names(p, s))
		return false;
	autodetect_note(p, r, s);
	s->gres.name = record_text(p, r, GRES_Name);
	if (!s->gres.name) {
		if (!record_word(r, GRES_AutoDetect))
			record_problem(p, r, true,
				       "NodeName=%s: no gres Name", r->name);
		return false;
	}
	s->gres.type = record_text(p, r, GRES_Type);
	s->gres.cores = cores_parse(p, r);
	for (int i = 0; i < 3 && !s->gres.file; i++)
		s->gres.file = record_text(p, r, file_words[i]);
	s->gres.links = record_text(p, r, record_word(r, GRES_Links) ?
				    GRES_Links : GRES_Link);
	s->gres.variables = record_text(p, r, GRES_Env);
	s->gres.check = check_parse(p, r);
	s->flags_given = flags;
	if (flags)
		s->gres.flags = flags_parse(p, r, s->gres.name, flags);
	else
		s->gres.flags = flags_default(s->gres.name);
	if (s->gres.file)
		s->gres.flags |= CONF_GRES_FILE;
	if (record_word(r, GRES_MultipleFiles))
		s->gres.flags |= CONF_GRES_MULT;
	if (s->gres.type)
		s->gres.flags |= CONF_GRES_TYPE;
	source_count(p, s);
	source_id(p, s);
	record_word_idle(p, r, GRES_ChunkSizes, "a job may have any number of the devices");
	record_word_idle(p, r, GRES_ChunkOrder, "devices are chosen by their Cores and Links");
	record_word_idle(p, r, GRES_DmemRegion, "the memory of devices is not limited");
	if (!type_known(p->c, s->gres.name))
		record_problem(p, r, false, "Name=%s is not in GresTypes of "
			       "slurm.conf, ignored", s->gres.name);
	return true;
}

static bool source_is_of(const struct source *s, const char *node, const char *name)
{
	return strcasecmp(s->gres.name, name) == 0 &&
		(!s->r->name || bsearch(&node, s->names, s->name_count, sizeof(*s->names),
					name_cmp));
}

/* Flags= of a line hold for later lines of the same name and node. */
static uint32_t source_flags(const struct source *first, const struct source *s, const char *node)
{
	const uint32_t own = CONF_GRES_FILE | CONF_GRES_MULT | CONF_GRES_TYPE;

	for (const struct source *k = s; k >= first; k--)
		if (k->flags_given && source_is_of(k, node, s->gres.name))
			return (k->gres.flags & ~own) | (s->gres.flags & own);
	return s->gres.flags;
}

static bool source_has_type(const struct source *s, const struct conf_gres *want)
{
	return !want->type || (s->gres.type && strcasecmp(s->gres.type, want->type) == 0);
}

/* ---- merge ---- */

static const struct taken *taken_find(const struct gres_list *l, const struct source *s, const char *file)
{
	for (const struct taken *t = l->taken; t < l->taken + l->taken_count; t++)
		if (strcmp(t->file, file) == 0 && strcasecmp(t->by->gres.name, s->gres.name) == 0)
			return t;
	return NULL;
}

/* Give g at most that many of the source's files, and none that is another device of the node already. */
static void files_take(struct parse *p, struct gres_list *l, struct source *s, uint64_t most, struct conf_gres *g)
{
	const char **mine = mem_alloc((s->file_count + 1) * sizeof *mine);
	uint32_t n = 0;

	l->taken = mem_realloc(l->taken, (l->taken_count + s->file_count + 1) * sizeof *l->taken);
	for (uint32_t i = 0; i < s->file_count && n < most; i++) {
		const struct taken *t = taken_find(l, s, s->files[i]);

		if (!t) {
			l->taken[l->taken_count + n] = (struct taken){ s->files[i], s };
			mine[n++] = s->files[i];
		} else if (t->by != s && !s->twice_told) {
			record_problem(p, s->r, false, "Name=%s: %s stands in an earlier line, and counts once", s->gres.name, t->file);
			s->twice_told = true;
		}
	}
	g->count = n;
	if (n && n < s->file_count) {
		char *text = hostlist_compress(mine, n);

		g->file = arena_strdup(&p->c->mem, text);
		free(text);
	}
	l->taken_count += n;
	free(mine);
}

/* Entries for one item of Gres=: its sources up to its count, and the rest
 * without files. */
static void item_merge(struct parse *p, struct gres_list *l, const struct conf_node *n,
		       const struct conf_gres *want, struct source *sources,
		       uint32_t source_count_)
{
	uint64_t left = want->count;

	for (uint32_t i = 0; i < source_count_; i++) {
		struct conf_gres *g;

		if (!source_is_of(&sources[i], n->name, want->name))
			continue;
		sources[i].met = n;
		if (!left || !source_has_type(&sources[i], want))
			continue;
		g = list_add(l);
		*g = sources[i].gres;
		g->flags = source_flags(sources, &sources[i], n->name);
		g->name = want->name;
		g->type = want->type;
		g->no_consume = want->no_consume;
		if (!g->type)
			g->flags &= ~CONF_GRES_TYPE;
		if (sources[i].files)
			files_take(p, l, &sources[i], left, g);
		else if (g->count > left)
			g->count = left;
		left -= g->count;
		l->count -= sources[i].files && !g->count;
	}
	if (left || !want->count) {
		struct conf_gres *g = list_add(l);

		*g = *want;
		g->count = left;
	}
}

/* Shards and mps of a node have the type of its GPUs, where these have a single one. */
static void parts_typed(struct gres_list *l)
{
	char *type = NULL;

	for (uint32_t i = 0; i < l->count; i++) {
		if (strcasecmp(l->v[i].name, "gpu") != 0)
			continue;
		if (!l->v[i].type || (type && strcmp(type, l->v[i].type) != 0))
			return;
		type = l->v[i].type;
	}
	for (uint32_t i = 0; i < l->count; i++)
		if (conf_gres_shared(l->v[i].name) && !l->v[i].type)
			l->v[i].type = type;
}

static void node_problem(struct parse *p, const struct conf_node *n,
			 bool fatal, const char *what)
{
	parse_problem_at(p, n->file, n->line, fatal, "NodeName=%s: Gres=%s %s",
			 n->name, n->gres, what);
}

/* Flags that hold for all of a name on a node, whichever line has them: one beside AutoDetect may have nothing else. */
static uint32_t name_flags(const struct conf_node *n, const char *name, const struct source *sources, uint32_t count)
{
	const uint32_t all = CONF_GRES_EXPLICIT | CONF_GRES_UUID;
	uint32_t flags = 0;

	for (uint32_t i = 0; i < count; i++)
		if (sources[i].gres.flags & all & ~flags && source_is_of(&sources[i], n->name, name))
			flags |= sources[i].gres.flags & all;
	return flags;
}

/* Files that gres.conf gives to a gres of the node, and Gres= has no room for, are no devices here: ConstrainDevices leaves them open. */
static void files_unused(struct parse *p, const struct conf_node *n, const struct gres_list *l, struct source *s)
{
	if (!s->files || s->met != n)
		return;
	for (uint32_t i = 0; !s->unused_told && i < s->file_count; i++)
		if (!taken_find(l, s, s->files[i])) {
			record_problem(p, s->r, false, "Name=%s: %s is beyond Gres=%s of node %s: no job gets it, and none is kept from it",
				       s->gres.name, s->files[i], n->gres, n->name);
			s->unused_told = true;
		}
}

static void node_merge(struct parse *p, struct conf_node *n,
		       struct source *sources, uint32_t source_count_)
{
	struct arena *mem = &p->c->mem;
	struct gres_list l = {0};
	size_t len;

	for (const char *s = n->gres; *s; s += len + (s[len] == ',')) {
		struct conf_gres want;
		uint32_t first, flags;

		len = item_len(s);
		if (!len)
			continue;
		if (!gres_parse(mem, s, len, &want)) {
			node_problem(p, n, false, "cannot be parsed, ignored");
			continue;
		}
		if (!type_known(p->c, want.name)) {
			node_problem(p, n, false, "is not in GresTypes, "
				     "ignored");
			continue;
		}
		first = l.count;
		item_merge(p, &l, n, &want, sources, source_count_);
		for (flags = name_flags(n, want.name, sources, source_count_); first < l.count; first++)
			l.v[first].flags |= flags;
	}
	for (uint32_t i = 0; i < source_count_ && !p->c->gres_autodetect && !n->gres_autodetect; i++)
		files_unused(p, n, &l, &sources[i]);
	parts_typed(&l);
	n->gres_list = arena_alloc(mem, (l.count + 1) * sizeof(*l.v));
	if (l.count)
		memcpy(n->gres_list, l.v, l.count * sizeof(*l.v));
	n->gres_count = l.count;
	free(l.v);
	free(l.taken);
}

/* Nodes of one line share the result when gres.conf does not tell them
 * apart; that is every large cluster. */
void gres_build(struct parse *p)
{
	struct conf *c = p->c;
	struct source *sources = mem_alloc((p->record_count + 1) *
					   sizeof(*sources));
	uint32_t count = 0;
	bool by_name = false;
	const struct conf_node *last = NULL;

	for (uint32_t i = 0; i < p->record_count; i++) {
		const struct record *r = &p->records[i];

		if (r->kind == LINE_GRES &&
		    source_parse(p, r, &sources[count]))
			by_name |= sources[count++].r->name != NULL;
	}
	for (uint32_t i = 0; i < count && c->node_count; i++)
		c->gpu_lines |= source_is_of(&sources[i], c->nodes[0].name, "gpu");
	for (uint32_t i = 0; i < c->node_count; i++) {
		struct conf_node *n = &c->nodes[i];

		if (!n->gres)
			continue;
		if (!by_name && last && last->gres == n->gres) {
			n->gres_list = last->gres_list;
			n->gres_count = last->gres_count;
			continue;
		}
		node_merge(p, n, sources, count);
		last = n;
	}
	free(sources);
}
