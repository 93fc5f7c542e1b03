/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes that slurm.conf does not name. */
#include "slurmctld/site/dynamic.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#include "conf/in_vain.h"
#include "conf/hostlist.h"
#include "conf/keys.h"
#include "conf/plugins.h"
#include "conf/topo.h"
#include "conf/suboptions.h"
#include "slurmctld/core/state/node_names.h"
#include "slurmctld/journal/journal.h"
#include "slurmctld/site/config_files.h"
#include "wire/base/log.h"
#include "wire/base/strbuf.h"
#include "wire/states.h"

#define TEXT_MAX (16 << 20)

static char *file_path(const struct conf *conf)
{
	return mem_printf("%s/dynamic_nodes.conf", conf->statesavelocation);
}

/* "" when there are none; heap text. */
static char *lines_read(const struct conf *conf)
{
	char *path = file_path(conf), *text = NULL;
	FILE *f = fopen(path, "re");
	size_t len = 0, cap = 0, n;

	if (!f && errno != ENOENT)
		log_error("%s: %m", path);
	free(path);
	do {
		if (len + 4096 > cap) {
			cap = cap ? cap * 2 : 8192;
			text = mem_realloc(text, cap);
		}
		n = f ? fread(text + len, 1, cap - len - 1, f) : 0;
		len += n;
	} while (n && len < TEXT_MAX);
	text[len] = '\0';
	if (f)
		fclose(f);
	return text;
}

/* On the disk before anybody is told. */
static enum err lines_write(const struct conf *conf, const char *text, struct err_text *why)
{
	char *path = file_path(conf), *fresh = mem_printf("%s.new", path);
	int fd = open(fresh, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	int dir = open(conf->statesavelocation, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	size_t len = strlen(text);
	enum err e = E_OK;

	if (fd < 0 || dir < 0 || write(fd, text, len) != (ssize_t)len || fsync(fd) ||
	    rename(fresh, path) || fsync(dir))
		e = err_set(why, E_FAIL, "%s: %s", path, strerror(errno));
	if (fd >= 0)
		close(fd);
	if (dir >= 0)
		close(dir);
	free(fresh);
	free(path);
	return e;
}

/* What a parser has made, or NULL and the first reason why not. */
static struct conf *parsed(enum err e, struct conf **conf, struct conf_problems *problems, struct err_text *why)
{
	for (uint32_t i = 0; e && i < problems->count && !why->text[0]; i++)
		if (problems->v[i].fatal)
			err_set(why, E_FAIL, "%s", problems->v[i].text);
	conf_problems_fini(problems);
	return e ? NULL : *conf;
}

/* A line alone, as the nodes of a small cluster. */
static struct conf *line_parse(const char *line, const struct conf *like, struct err_text *why)
{
	struct conf_problems problems = { 0 };
	struct conf *conf = NULL;
	const char *types = like ? like->grestypes : NULL;
	char *text = mem_printf("ClusterName=x\nSlurmctldHost=x\n%s%s\n%s\n",
				types && *types ? "GresTypes=" : "", types && *types ? types : "",
				line);

	conf = parsed(conf_parse(text, NULL, NULL, &conf, &problems), &conf, &problems, why);
	free(text);
	return conf;
}

/* slurm.conf, as `of` has read it, with these lines at its end; or NULL. */
static struct conf *lines_load(const struct conf *of, const char *lines, struct err_text *why)
{
	struct conf_problems problems = { 0 };
	struct conf *conf = NULL;

	return parsed(conf_load_again(of, lines, &conf, &problems), &conf, &problems, why);
}

/* The lines that still go with slurm.conf, which may have been edited since; heap text. */
static char *lines_sound(const struct conf *conf, char *lines)
{
	struct strbuf b = { 0 };
	char *save = NULL;

	for (char *l = strtok_r(lines, "\n", &save); l; l = strtok_r(NULL, "\n", &save)) {
		struct err_text why = { "" };
		struct conf *one = line_parse(l, conf, &why);
		bool sound = one;

		for (uint32_t i = 0; sound && i < one->node_count; i++)
			sound = !conf_node_find(conf, one->nodes[i].name);
		if (sound)
			strbuf_printf(&b, "%s\n", l);
		else if (!one)
			log_error("a node made at run time is left out: %s: %s", l, why.text);
		conf_unref(one);
	}
	return b.s ? b.s : mem_strdup("");
}

/* What stands behind a line's NodeName=. */
static const char *line_names(const char *line, struct arena *mem)
{
	const char *list = strchr(line, '=') ? strchr(line, '=') + 1 : "";

	return arena_printf(mem, "%.*s", (int)strcspn(list, " \t"), list);
}

/* Mark the nodes of both that come from the lines. */
static void lines_mark(const struct conf *without, char *lines, struct conf *both)
{
	char *save = NULL;

	for (uint32_t i = 0; i < both->node_count; i++)
		if (!conf_node_find(without, both->nodes[i].name))
			both->nodes[i].state |= NODE_STATE_DYNAMIC_NORM;
	for (char *l = strtok_r(lines, "\n", &save); l; l = strtok_r(NULL, "\n", &save)) {
		const struct conf_node *n = conf_node_find(both, line_names(l, &both->mem));

		if (n)
			both->nodes[n - both->nodes].made = arena_strdup(&both->mem, l);
	}
}

/* *conf becomes one that has the nodes of the lines, too. */
static void lines_join(char *lines, struct conf **conf)
{
	struct err_text why = { "" };
	struct conf *both = lines_load(*conf, lines, &why);
	char *sound = NULL;

	if (!both) {
		lines = sound = lines_sound(*conf, lines);
		why.text[0] = '\0';
		both = lines_load(*conf, lines, &why);
	}
	if (both) {
		lines_mark(*conf, lines, both);
		conf_unref(*conf);
		*conf = both;
	} else {
		log_error("nodes made at run time are left out: %s", why.text);
	}
	free(sound);
}

static void kept_lines_join(const char *state_dir, struct conf **conf)
{
	char *lines;

	if (state_dir)
		(*conf)->statesavelocation = arena_strdup(&(*conf)->mem, state_dir);
	lines = lines_read(*conf);
	if (*lines)
		lines_join(lines, conf);
	free(lines);
}

/* Nodes that nobody could switch off, or wake, are not to be taken for powered down. */
static void power_program_check(struct conf *conf, const char *key, const char *name, uint8_t mark, struct conf_problems *problems)
{
	const struct conf_power_action *a = conf_power_action(conf, name);
	const char *program = a ? a->program : name;
	char *first;

	if (!program || *program != '/' || (a && !a->on_slurmctld) || !access(program, X_OK))
		return;
	first = mem_printf("%.*s", (int)strcspn(program, " "), program);
	if (access(first, X_OK)) {
		conf->power_missing |= mark;
		conf_problem_add(problems, false, conf->path, 0, "%s %s: %s: idle nodes are not powered down", key, first, strerror(errno));
	}
	free(first);
}

/* Else the first job, or the first node, would find that out. */
static void program_check(const struct conf *conf, const char *key, const char *name, struct conf_problems *problems)
{
	char *first = name && *name == '/' && access(name, X_OK) ? mem_printf("%.*s", (int)strcspn(name, " "), name) : NULL;

	if (first && !strpbrk(first, "*?[") && access(first, X_OK))
		conf_problem_add(problems, false, conf->path, 0, "%s %s: %s", key, first, strerror(errno));
	free(first);
}

static void programs_check(const struct conf *conf, struct conf_problems *problems)
{
	for (uint32_t i = 0; i < conf->prologslurmctld.count; i++)
		program_check(conf, "PrologSlurmctld", conf->prologslurmctld.v[i], problems);
	for (uint32_t i = 0; i < conf->epilogslurmctld.count; i++)
		program_check(conf, "EpilogSlurmctld", conf->epilogslurmctld.v[i], problems);
	program_check(conf, "ResumeFailProgram", conf->resumefailprogram, problems);
	if (conf->origin[CONF_KEY_mailprog].text)
		program_check(conf, "MailProg", conf->mailprog, problems);
	if (conf_sub_set(conf, CONF_SUB(slurmctldparameters, reboot_from_controller)))
		program_check(conf, "RebootProgram", conf->rebootprogram, problems);
}

enum err dynamic_conf_load(const char *path, const char *state_dir, struct conf **out, struct conf_problems *problems)
{
	enum err e = conf_load_with(path, NULL, out, problems);

	if (e)
		return e;
	e = conf_plugins_check(*out, CONF_READER_C, problems);
	if (e) {
		conf_unref(*out);
		*out = NULL;
		return e;
	}
	conf_in_vain_check(*out, problems);
	config_files_check(*out, problems);
	kept_lines_join(state_dir, out);
	power_program_check(*out, "SuspendProgram", (*out)->suspendprogram, CONF_NO_SUSPEND_PROGRAM, problems);
	power_program_check(*out, "ResumeProgram", (*out)->resumeprogram, CONF_NO_RESUME_PROGRAM, problems);
	programs_check(*out, problems);
	return E_OK;
}

enum err dynamic_conf_again(const struct conf *conf, struct conf **out, struct err_text *why)
{
	*out = lines_load(conf, NULL, why);
	if (!*out)
		return E_FAIL;
	kept_lines_join(conf->statesavelocation, out);
	(*out)->power_missing = conf->power_missing;
	return E_OK;
}

struct conf *dynamic_conf_more(struct conf *conf, const char *lines)
{
	struct err_text why = { "" };
	struct conf *more = lines ? lines_load(conf, NULL, &why) : NULL;
	char *old, *all;

	if (lines && !more)
		log_error("nodes made at run time are left out: %s", why.text);
	if (!more)
		return conf_ref(conf);
	old = lines_read(conf);
	all = mem_printf("%s%s", old, lines);
	lines_join(all, &more);
	more->power_missing = conf->power_missing;
	free(all);
	free(old);
	return more;
}

/* ---- the journal's word ---------------------------------------------------- */

struct kept {
	const char *name, *line;
	bool in_journal;
};

struct keeping {
	struct kept *v;                 /* of the file, by name */
	uint32_t count;
	struct strbuf text;             /* lines that the file lacks, to begin with */
};

static int kept_cmp(const void *a, const void *b)
{
	return strcmp(((const struct kept *)a)->name, ((const struct kept *)b)->name);
}

static void kept_read(char *lines, struct keeping *k, struct arena *mem)
{
	char *save = NULL;
	size_t most = 1;

	for (const char *p = lines; *p; p++)
		most += *p == '\n';
	k->v = arena_alloc(mem, most * sizeof *k->v);
	for (char *l = strtok_r(lines, "\n", &save); l; l = strtok_r(NULL, "\n", &save))
		k->v[k->count++] = (struct kept){ line_names(l, mem), l, false };
	qsort(k->v, k->count, sizeof *k->v, kept_cmp);
}

static void row_seen(void *arg, const char *name, const char *made)
{
	struct keeping *k = arg;
	struct kept *own = bsearch(&(struct kept){ .name = name }, k->v, k->count, sizeof *k->v, kept_cmp);

	if (own)
		own->in_journal = true;
	if (!made || (own && streq(own->line, made)))
		return;
	strbuf_printf(&k->text, "%s\n", made);
	if (own)
		own->line = NULL;
}

enum err dynamic_follow_journal(struct ctld *c, bool *changed, struct err_text *why)
{
	char *lines = lines_read(c->conf);
	struct keeping k = { 0 };
	struct arena mem = { 0 };
	enum err e;

	kept_read(lines, &k, &mem);
	e = journal_nodes(c->journal, row_seen, &k, why);
	*changed = k.text.len;
	for (const struct kept *own = k.v; own < k.v + k.count; own++) {
		/* another controller has deleted it, in a file of its own */
		if (c->replicate && !own->in_journal && conf_node_find(c->conf, own->name))
			*changed = true;
		else if (own->line)
			strbuf_printf(&k.text, "%s\n", own->line);
	}
	if (!e && *changed)
		e = lines_write(c->conf, k.text.s ? k.text.s : "", why);
	strbuf_fini(&k.text);
	arena_fini(&mem);
	free(lines);
	return e;
}

/* ---- adding and deleting --------------------------------------------------- */

static bool dynamic_mentions(const char *line, const char *key)
{
	return strcasestr(line, key) != NULL;
}

/* Is it one of the words that have a value for each node of a line? */
static bool dynamic_is_own(const char *word)
{
	static const char *const key[] = {
		"NodeName=", "NodeAddr=", "NodeHostname=", "BcastAddr=", "Port=",
	};

	for (size_t i = 0; i < sizeof(key) / sizeof(*key); i++)
		if (strncasecmp(word, key[i], strlen(key[i])) == 0)
			return true;
	return false;
}

/* Append one node of a line as a line of its own, so that it can be deleted
 * alone.  addr: where it registered from, or NULL. */
static void dynamic_put_node(struct strbuf *b, const char *line, const struct conf_node *n,
			     const char *addr)
{
	strbuf_printf(b, "NodeName=%s", n->name);
	if (dynamic_mentions(line, "NodeAddr="))
		addr = n->addr;
	if (addr)
		strbuf_printf(b, " NodeAddr=%s", addr);
	if (dynamic_mentions(line, "NodeHostname="))
		strbuf_printf(b, " NodeHostname=%s", n->hostname);
	if (dynamic_mentions(line, "BcastAddr="))
		strbuf_printf(b, " BcastAddr=%s", n->bcast_addr);
	if (dynamic_mentions(line, "Port="))
		strbuf_printf(b, " Port=%u", (unsigned)n->port);
	for (const char *w = line; *w; ) {
		size_t len = 0;
		bool quoted = false;

		w += strspn(w, " \t");
		for (; w[len] && (quoted || !strchr(" \t", w[len])); len++)
			quoted ^= w[len] == '"';
		if (len && !dynamic_is_own(w))
			strbuf_printf(b, " %.*s", (int)len, w);
		w += len;
	}
	strbuf_printf(b, "\n");
}

/* May this node be added, as the next after `more` others? */
static enum err dynamic_node_valid(const struct ctld *c, const struct conf_node *n, uint32_t more,
				   struct err_text *why)
{
	uint32_t most = c->conf->maxnodecount;
	enum err e = E_OK;

	/* Without MaxNodeCount there is room for the configured nodes only. */
	if (conf_node_find(c->conf, n->name))
		e = E_NODE_ALREADY_EXISTS;
	else if (most == NO_VAL || c->conf->node_count + more >= most)
		e = E_NODE_TABLE_FULL;
	else if (!topo_text_good(c->core->topo, c->core->topo_count, n->topology))
		e = E_REQUESTED_TOPO_CONFIG_UNAVAILABLE;
	return e ? err_set(why, e, "%s (%s)", err_str((int)e), n->name) : E_OK;
}

/* Write the new lines and take them up; if that fails, put the old lines back. */
static enum err lines_replace(struct ctld *c, const char *old, const char *lines, struct err_text *why)
{
	enum err e = lines_write(c->conf, lines, why);
	struct err_text undo = { "" };

	if (e)
		return e;
	e = c->above->renew_nodes(c, why);
	if (e && lines_write(c->conf, old, &undo))
		log_error("a refused change of nodes stays in the file: %s", undo.text);
	return e;
}

/* A line that is good alone may not go with slurm.conf, and would take all others out with it. */
static enum err lines_append(struct ctld *c, const char *more, struct err_text *why)
{
	struct conf *trial = lines_load(c->conf, more, why);
	char *old, *all;
	enum err e;

	if (!trial)
		return E_INVALID_NODE_NAME;
	conf_unref(trial);
	old = lines_read(c->conf);
	all = mem_printf("%s%s", old, more);
	e = lines_replace(c, old, all, why);
	free(all);
	free(old);
	return e;
}

/* The nodes of a line go to b, or none if one may not be added; *count has all that are there. */
static enum err line_put(const struct ctld *c, const char *line, const char *addr, struct strbuf *b, uint32_t *count,
			 struct err_text *why)
{
	struct conf *fresh;
	uint32_t n = 0;
	enum err bad = E_OK;

	if (!line || strncasecmp(line, "NodeName=", 9) || strpbrk(line, "\r\n"))
		return err_set(why, E_INVALID_NODE_NAME, "a line of nodes begins with NodeName=");
	fresh = line_parse(line, c->conf, why);
	if (!fresh)
		return E_INVALID_NODE_NAME;
	while (n < fresh->node_count && !(bad = dynamic_node_valid(c, &fresh->nodes[n], *count + n, why)))
		n++;
	for (uint32_t i = 0; i < n && !bad; i++, ++*count)
		dynamic_put_node(b, line, &fresh->nodes[i], addr);
	conf_unref(fresh);
	return bad;
}

enum err dynamic_create(struct ctld *c, const char *line, struct err_text *why)
{
	struct strbuf b = { 0 };
	uint32_t count = 0;
	enum err e;

	if (line && !strncasecmp(line, "NodeName=", 9) && !dynamic_mentions(line, "State=CLOUD") &&
	    !dynamic_mentions(line, "State=FUTURE") && !dynamic_mentions(line, "State=EXTERNAL"))
		return err_set(why, E_INVALID_NODE_STATE,
			       "Only State=FUTURE, CLOUD, or EXTERNAL allowed for nodes created by scontrol");
	e = line_put(c, line, NULL, &b, &count, why);
	if (count)
		e = lines_append(c, b.s, why);
	strbuf_fini(&b);
	return e;
}

/* Where the lines do not go together, each half is tried by itself. */
void dynamic_join(struct ctld *c, struct dynamic_joiner *v, uint32_t count)
{
	struct err_text why = { "" };
	struct strbuf b = { 0 };
	uint32_t nodes = 0;
	enum err e;

	for (uint32_t i = 0; i < count; i++) {
		v[i].why.text[0] = '\0';
		v[i].result = line_put(c, v[i].line, v[i].addr, &b, &nodes, &v[i].why);
	}
	e = nodes ? lines_append(c, b.s, &why) : E_OK;
	strbuf_fini(&b);
	if (e == E_INVALID_NODE_NAME && count > 1) {
		dynamic_join(c, v, count / 2);
		dynamic_join(c, v + count / 2, count - count / 2);
		return;
	}
	for (uint32_t i = 0; e && i < count; i++)
		if (!v[i].result)
			v[i].result = err_set(&v[i].why, e, "%s", why.text);
}

/* The lines without those of the nodes that go; heap text.  NULL: a line has some that go and some that stay. */
static char *lines_without(const struct core *c, char *lines, const struct bitset *going, struct arena *mem,
			   struct err_text *why)
{
	struct strbuf b = { 0 };
	char *save = NULL;

	for (char *l = strtok_r(lines, "\n", &save); l; l = strtok_r(NULL, "\n", &save)) {
		uint32_t count = 0, hits = 0;
		char **names;

		if (hostlist_expand(line_names(l, mem), mem, &names, &count, NULL))
			count = 0;
		for (uint32_t i = 0; i < count; i++) {
			const struct node *n = node_find(c, names[i]);

			hits += n && bitset_test(going, n->index);
		}
		if (!hits) {
			strbuf_printf(&b, "%s\n", l);
		} else if (hits < count) {
			err_set(why, E_FAIL, "nodes that were created together are deleted together: %s", l);
			strbuf_fini(&b);
			return NULL;
		}
	}
	return b.s ? b.s : mem_strdup("");
}

static enum err deletable(const struct node *n)
{
	if (!n)
		return E_INVALID_NODE_NAME;
	if (!(n->conf->state & NODE_STATE_DYNAMIC_NORM))
		return E_INVALID_NODE_STATE;
	return n->run_jobs || n->comp_jobs || n->state & NODE_STATE_RES ? E_NODES_BUSY : E_OK;
}

/* Marks those that can go.  The error is that of the first that cannot, and names them all. */
static enum err going_mark(const struct core *c, char **names, uint32_t count, struct bitset *going, struct err_text *why)
{
	enum err first = E_OK;
	uint32_t staying = 0;
	char *text;

	for (uint32_t k = 0; k < count; k++) {
		const struct node *n = node_find(c, names[k]);
		enum err e = deletable(n);

		if (e)
			names[staying++] = names[k];
		else
			bitset_set(going, n->index);
		first = first ? first : e;
	}
	if (!first)
		return E_OK;
	log_info("node %s cannot be deleted: %s", names[0], err_str((int)first));
	text = hostlist_compress((const char *const *)names, staying);
	err_set(why, first, "failed to delete nodes %s", text);
	free(text);
	return first;
}

static enum err going_delete(struct ctld *c, const struct bitset *going, struct arena *mem, struct err_text *why)
{
	char *lines = lines_read(c->conf), *left = lines_without(c->core, arena_strdup(mem, lines), going, mem, why);
	enum err e = left ? lines_replace(c, lines, left, why) : E_INVALID_NODE_STATE;

	free(lines);
	free(left);
	return e;
}

enum err dynamic_delete(struct ctld *c, const char *list, struct err_text *why)
{
	struct bitset *going = bitset_new(c->core->node_count);
	struct err_text failure = { "" };
	struct arena mem = { 0 };
	enum err bad = E_INVALID_NODE_NAME, e = E_OK;
	char **names = NULL;
	uint32_t n = 0;

	if (!node_names_expand(c->core, list, &mem, &names, &n, NULL, NULL) || !hostlist_expand(list, &mem, &names, &n, why))
		bad = going_mark(c->core, names, n, going, why);
	if (bitset_next(going, 0) != UINT32_MAX)
		e = going_delete(c, going, &mem, &failure);
	bitset_free(going);
	arena_fini(&mem);
	return e ? err_set(why, e, "%s", failure.text) : bad;
}
