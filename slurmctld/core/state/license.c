/* SPDX-License-Identifier: Apache-2.0
 *
 * Licenses: "Licenses=matlab:4,ansys" of the configuration, and the cluster's part of a server's
 * ("matlab@flex", of the accounting database), counted among running jobs. */
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "slurmctld/core/state/license.h"
#include "conf/suboptions.h"
#include "slurmctld/core/state/records.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/tres.h"
#include "wire/base/strbuf.h"

bool license_next(const char **p, struct license_text *out)
{
	const char *s = *p, *end;
	size_t n;

	if (s)
		s += strspn(s, ",;|");
	if (!s || !*s)
		return false;
	*out = (struct license_text){ .name = s, .len = strcspn(s, ":=,;|("), .count = 1 };
	end = s + out->len;
	if (*end == '(') {              /* of these nodes */
		out->nodes = end + 1;
		out->nodes_len = strcspn(out->nodes, ")");
		end = out->nodes + out->nodes_len;
		end += *end == ')';
	}
	n = strcspn(end, ",;|");
	out->word = n ? end + 1 : NULL;
	if (n)
		out->count = strtoull(end + 1, NULL, 10);
	*p = end[n] ? end + n + 1 : end + n;
	return true;
}

bool license_is(const struct license_text *t, const char *name)
{
	return !strncmp(name, t->name, t->len) && !name[t->len];
}

/* One item of a list; *p goes to the next.  False at the end. */
static bool license_do_item(const char **p, const char **name, size_t *len, uint64_t *count)
{
	struct license_text t;

	if (!license_next(p, &t))
		return false;
	*name = t.name;
	*len = t.len;
	*count = t.count;
	return true;
}

/* How many of one license a list names: "a:1,a:2" are three. */
static uint64_t count_of(const char *list, const char *name, size_t len)
{
	const char *s;
	uint64_t total = 0, n;
	size_t k;

	while (license_do_item(&list, &s, &k, &n))
		if (k == len && strncmp(s, name, len) == 0)
			total += n;
	return total;
}

/* Did an item of that name come before this one? */
static bool license_named(const char *list, const char *name, size_t len)
{
	const char *s;
	uint64_t n;
	size_t k;

	while (license_do_item(&list, &s, &k, &n) && s != name)
		if (k == len && strncmp(s, name, len) == 0)
			return true;
	return false;
}

bool license_sum(const char **p, const char *list, const char **name, size_t *len, uint64_t *count)
{
	while (license_do_item(p, name, len, count))
		if (!license_named(list, *name, *len)) {
			*count = count_of(list, *name, *len);
			return true;
		}
	return false;
}

static const struct license_part *part_named(const struct core *c, const char *name, size_t len)
{
	for (uint32_t i = 0; i < c->license_part_count; i++)
		if (strncmp(c->license_parts[i].name, name, len) == 0 &&
		    !c->license_parts[i].name[len])
			return &c->license_parts[i];
	return NULL;
}

uint64_t licenses_count(const struct core *c, const char *name, size_t len)
{
	const struct license_part *p = part_named(c, name, len);

	return count_of(c->conf->licenses, name, len) + (p ? p->total : 0);
}

uint64_t licenses_deficit(const struct core *c, const char *name, size_t len)
{
	const struct license_part *p = part_named(c, name, len);
	uint64_t known;

	if (!p || !p->consumed)
		return 0;
	known = p->ours != NO_VAL64 ? p->ours : licenses_in_use(c, name, len);
	if (p->everywhere > p->total)
		known += p->everywhere - p->total;
	return p->consumed > known ? p->consumed - known : 0;
}

char *licenses_total(const char *list, const char *per_task, uint32_t tasks)
{
	struct strbuf b = { 0 };

	if (list && *list)
		strbuf_printf(&b, "%s", list);
	for (const char *p = per_task; p && *p; p += strcspn(p, ","), p += *p == ',') {
		const char *name;
		char *end = NULL;
		uint64_t each;
		size_t len;

		if (strncmp(p, "license", 7) || !strchr("/:", p[7]))
			continue;
		name = p + 8;
		len = strcspn(name, ":=,");
		each = name[len] == ':' || name[len] == '=' ? strtoull(name + len + 1, &end, 10) : 1;
		strbuf_sep(&b, ",");
		if (each > UINT32_MAX || (end && (end == name + len + 1 || (*end && *end != ',')))) {
			strbuf_addn(&b, name, strcspn(name, ","));      /* for licenses_valid() to refuse */
			continue;
		}
		strbuf_printf(&b, "%.*s=%llu", (int)len, name,
			      (unsigned long long)each * (tasks && tasks != NO_VAL ? tasks : 1));
	}
	return b.len ? strbuf_take(&b) : NULL;
}

char *licenses_tres(const struct core *c, const char *list, char *tres)
{
	struct strbuf b = { 0 };
	struct license_text t;

	if (!list)
		return tres ? tres : mem_strdup("");
	strbuf_add(&b, tres);
	for (uint32_t i = TRES_FIXED; i < c->tres_count; i++) {
		const char *name = c->tres[i] + strcspn(c->tres[i], "/") + 1;
		uint64_t n = 0;

		for (const char *p = strncasecmp(c->tres[i], "license/", 8) ? NULL : list; license_next(&p, &t);)
			n += !strncasecmp(name, t.name, t.len) && !name[t.len] ? t.count : 0;
		if (!n)
			continue;
		strbuf_sep(&b, ",");
		strbuf_printf(&b, "%s=%llu", c->tres[i], (unsigned long long)n);
	}
	free(tres);
	return strbuf_take(&b);
}

static bool license_known(const struct core *c, const struct license_text *t)
{
	struct license_text of;

	for (const char *p = c->conf->licenses; license_next(&p, &of);)
		if (of.len == t->len && !strncmp(of.name, t->name, t->len))
			return true;
	return part_named(c, t->name, t->len);
}

/* The one license of a server that has this name before its "@"; NULL: none, or several. */
static const struct license_part *part_meant(const struct core *c, const struct license_text *t)
{
	const struct license_part *found = NULL;

	for (uint32_t i = 0; i < c->license_part_count; i++) {
		const char *name = c->license_parts[i].name;

		if (strncmp(name, t->name, t->len) || name + t->len != strrchr(name, '@'))
			continue;
		if (found)
			return NULL;
		found = &c->license_parts[i];
	}
	return found;
}

char *licenses_in_full(const struct core *c, const char *text)
{
	bool fuzzy = conf_sub_set(c->conf, CONF_SUB(licenseparameters, RemoteFuzzyMatch));
	struct strbuf b = { 0 };
	struct license_text t;
	char *full;

	for (const char *p = text; fuzzy && license_next(&p, &t);) {
		const struct license_part *meant = license_known(c, &t) || layer_of(c, &t) ? NULL : part_meant(c, &t);

		if (!meant)
			continue;
		strbuf_printf(&b, "%.*s%s%s", (int)(t.name - text), text, meant->name, t.word || t.nodes ? "" : ":1");
		text = t.name + t.len;
	}
	if (b.len)
		strbuf_add(&b, text);
	full = layers_words(c, b.len ? b.s : text);
	strbuf_fini(&b);
	return full;
}

static bool is_choice(const char *list)
{
	return list && strchr(list, '|');
}

/* A choice is one of single licenses; numbers are whole. */
static bool licenses_readable(const char *text)
{
	struct license_text t;

	if (is_choice(text) && strpbrk(text, ",;("))
		return false;
	while (license_next(&text, &t)) {
		char *end = NULL;

		if (t.word && (strtoll(t.word, &end, 10) < 0 || end == t.word || (*end && !strchr(",;|", *end))))
			return false;
	}
	return true;
}

bool licenses_valid(const struct core *c, const char *text, unsigned allowed)
{
	const char *list = text;
	struct license_text t;
	const struct layer *per_node = NULL;
	bool one = is_choice(text);

	if (!licenses_readable(text))
		return false;
	while (license_next(&text, &t)) {
		const struct layer *l = layer_of(c, &t);

		if (l && l->of->mode == CONF_MODE_NODES) {      /* one resource of that mode at most */
			if (per_node && (per_node != l || one))
				return false;
			per_node = l;
		}
		if (!one)
			t.count = l ? layer_asked(c, list, &t) : count_of(list, t.name, t.len);
		if (!t.len || (t.nodes && !(l && allowed & LICENSES_OF_NODES)))
			return false;
		if (t.count > (l ? l->conf->total : licenses_count(c, t.name, t.len)) &&
		    !(allowed & LICENSES_BEYOND && (l || license_known(c, &t))))
			return false;
	}
	return true;
}

const char *licenses_taken(const struct job *j)
{
	const char *taken = job_str(j, JS_LICENSES_ALLOC), *asked = job_str(j, JS_LICENSES);
	struct license_text t;

	if (taken || !job_str(j, JS_NODES) || job_is_completing(j))
		return taken;
	for (const char *p = asked; license_next(&p, &t);)
		if (t.count)
			return asked;                           /* started by an older version */
	return NULL;                                            /* "a:0" */
}

bool licenses_are_out(const struct job *j)
{
	return job_is_running(j) || job_base(j) == JOB_SUSPENDED || job_is_completing(j);
}

uint64_t licenses_held(const struct job *j, const char *name)
{
	return count_of(licenses_taken(j), name, strlen(name));
}

static bool has_any(const struct job *j)
{
	return job_str(j, JS_LICENSES) || job_str(j, JS_LICENSES_ALLOC);
}

static void holder_add(struct license_use *u, const struct job *j)
{
	if (!licenses_are_out(j) || !has_any(j))
		return;
	if (u->holders == u->room) {
		u->room = u->room ? 2 * u->room : 16;
		u->holder = mem_realloc(u->holder, u->room * sizeof(*u->holder));
	}
	u->holder[u->holders++] = j;
}

void licenses_holder_gone(struct core *c, const struct job *j)
{
	struct license_use *u = c->license_use;
	uint32_t at = 0;

	if (!u)
		return;
	/* Also a job that names no licenses: an update may have taken them since it was listed. */
	while (at < u->holders && u->holder[at] != j)
		at++;
	if (at < u->holders)
		u->holder[at] = u->holder[--u->holders];
}

const struct job *const *licenses_holders(const struct core *c, uint32_t *count)
{
	struct license_use *u = c->license_use;

	*count = 0;
	if (!u)                         /* a step manager has none */
		return NULL;
	if (!u->listed) {
		u->holders = 0;
		for (const struct job *j = c->job_first; j; j = j->next)
			holder_add(u, j);
		u->listed = c->started;
	}
	*count = u->holders;
	return u->holder;
}

/* Every waiting job asks, and no answer changes while none of them starts. */
uint64_t licenses_in_use(const struct core *c, const char *name, size_t len)
{
	struct license_use *u = c->license_use;
	const struct job *const *holder;
	uint32_t holders;
	uint64_t n = 0;

	if (u && u->turn != c->license_turn)
		u->count = 0;
	for (uint32_t i = 0; u && i < u->count; i++)
		if (strncmp(u->v[i].name, name, len) == 0 && !u->v[i].name[len])
			return u->v[i].in_use;
	holder = licenses_holders(c, &holders);
	for (uint32_t i = 0; i < holders; i++)
		n += count_of(licenses_taken(holder[i]), name, len);
	if (u && u->count < LICENSES_NOTED && len < sizeof(u->v[0].name)) {
		u->turn = c->license_turn;
		(void)snprintf(u->v[u->count].name, sizeof(u->v[0].name), "%.*s", (int)len, name);
		u->v[u->count++].in_use = n;
	}
	return n;
}

void licenses_started(struct core *c, const struct job *j)
{
	struct license_use *u = c->license_use;

	if (u && u->listed)
		holder_add(u, j);
	if (u && u->turn == c->license_turn) {
		for (uint32_t i = 0; i < u->count; i++)
			u->v[i].in_use += licenses_held(j, u->v[i].name);
		u->turn++;
	}
	c->license_turn++;
}

bool license_kept(const struct core *c, const struct job *j, const struct resv *r, const struct without *w)
{
	const char *names = job_str(j, JS_RESERVATION);
	uint32_t min = j->time_limit_min != NO_VAL ? j->time_limit_min :
		j->part ? j->part->max_time_min : INFINITE;
	int64_t end = c->now + (min > 365 * 1440 ? 365 * 1440 : min) * INT64_C(60);

	if (j->rare->deadline > c->now && j->rare->deadline < end)
		end = j->rare->deadline;
	if (resv_start(c, r) >= end || resv_end(c, r) <= c->now)
		return false;
	if (w && w->placed)
		return r != w->own;
	if (!names)
		return !resv_draws(c, r, j, c->now, end);
	return r != resv_of_job(c, j) && (j->alloc || !resv_listed(names, r->name) || !resv_is_active(c, r));
}

/* Reserved for others at some time while the job would run. */
static uint64_t kept_for_others(const struct core *c, const struct job *j, const char *name,
				size_t len, const struct without *w)
{
	uint64_t n = 0;

	for (const struct resv *r = c->resv_first; r; r = r->next)
		if (license_kept(c, j, r, w))
			n += count_of(r->licenses, name, len);
	return n;
}

uint64_t licenses_listed(const char *list, const char *name)
{
	return count_of(list, name, strlen(name));
}

uint64_t licenses_reserved(const struct core *c, const char *name, size_t len)
{
	uint64_t n = 0;

	for (const struct resv *r = c->resv_first; r; r = r->next)
		if (r->flags & RESV_FLEX || resv_is_active(c, r))
			n += count_of(r->licenses, name, len);
	return n;
}

/* An update gives licenses to each component, and these start together: what those before this one want. */
static uint64_t wanted_before(const struct core *c, const struct job *j, const char *name, size_t len)
{
	uint64_t n = 0;

	for (const struct job *k = het_is_part(j) ? het_leader(c, j) : NULL; k && k->id != j->id; k = k->ties->het_next)
		if (job_is_pending(k))
			n += count_of(job_str(k, JS_LICENSES), name, len);
	return n;
}

static bool license_enough(const struct core *c, const struct job *j, const char *name, size_t len,
			   uint64_t want, const struct without *w)
{
	uint64_t back = 0;

	if (!want || layer_of(c, &(struct license_text){ .name = name, .len = len }))
		return true;            /* those of a layer depend on its nodes */

	for (uint32_t i = 0; i < w->count; i++)
		if (licenses_are_out(w->job[i]))
			back += count_of(licenses_taken(w->job[i]), name, len);
	return licenses_in_use(c, name, len) + licenses_deficit(c, name, len) + wanted_before(c, j, name, len) +
		kept_for_others(c, j, name, len, w) + want <= licenses_count(c, name, len) + back;
}

bool licenses_free(const struct core *c, const struct job *j)
{
	return !job_str(j, JS_LICENSES) || licenses_free_without(c, j, NULL, 0);
}

/* The item of "a|b" that the job would take: the first that is free.  False: none is, and *out is the first.
 * As in Slurm an item of 0 is left out; *out has 0 only if all have. */
static bool choice_free(const struct core *c, const struct job *j, const struct without *w, struct license_text *out)
{
	struct license_text t;

	*out = (struct license_text){ .name = "" };
	for (const char *p = job_str(j, JS_LICENSES); license_next(&p, &t);) {
		bool enough = t.count && license_enough(c, j, t.name, t.len, t.count, w);

		if (enough || !out->count)
			*out = t;
		if (enough)
			return true;
	}
	return !out->count;
}

uint64_t licenses_wanted(const struct core *c, const struct job *j, const char *name)
{
	const char *text = job_str(j, JS_LICENSES);
	struct license_text t;

	if (!is_choice(text))
		return count_of(text, name, strlen(name));
	(void)choice_free(c, j, &(struct without){ 0 }, &t);
	return license_is(&t, name) ? t.count : 0;
}

static void taken_add(struct strbuf *b, const struct license_text *t, const struct layer *l)
{
	if (!t->count)
		return;
	strbuf_sep(b, ";");
	strbuf_printf(b, "%.*s", (int)t->len, t->name);
	if (l)
		strbuf_printf(b, "(%s)", l->conf->nodes);
	strbuf_printf(b, ":%llu", (unsigned long long)t->count);
}

void licenses_take(struct core *c, struct job *j, const struct resv *in)
{
	const struct job *self = j;
	const struct without own = { .job = &self, .count = 1, .placed = true, .own = in };     /* it may run, and have others */
	const char *list = job_str(j, JS_LICENSES), *p = is_choice(list) ? NULL : list;
	struct strbuf b = {0};
	struct license_text t;

	if (is_choice(list)) {
		(void)choice_free(c, j, &own, &t);
		taken_add(&b, &t, layer_taken(c, j, &t, &own));
	}
	while (license_next(&p, &t)) {
		const struct layer *l = layer_taken(c, j, &t, &own);

		if (!l && license_named(list, t.name, t.len))
			continue;
		if (!l)
			t.count = count_of(list, t.name, t.len);
		taken_add(&b, &t, l);
	}
	job_str_set(j, JS_LICENSES_ALLOC, b.len ? b.s : NULL);
	c->license_turn += !job_is_pending(j);
	if (c->license_use && !job_is_pending(j))
		c->license_use->listed = false;
	free(b.s);
}

bool licenses_shared(const struct job *a, const struct job *b)
{
	const char *text = job_str(a, JS_LICENSES), *name;
	uint64_t want;
	size_t len;

	while (license_do_item(&text, &name, &len, &want))
		if (count_of(job_str(b, JS_LICENSES), name, len))
			return true;
	return false;
}

static bool all_enough(const struct core *c, const struct job *j, const struct without w)
{
	const char *text = job_str(j, JS_LICENSES), *name;
	uint64_t want;
	size_t len;
	struct license_text one;

	if (is_choice(text))
		return choice_free(c, j, &w, &one) && layers_suffice(c, j, &w);
	for (const char *p = text; p && license_sum(&p, text, &name, &len, &want);)
		if (!license_enough(c, j, name, len, want, &w))
			return false;
	return layers_suffice(c, j, &w);
}

bool licenses_free_without(const struct core *c, const struct job *j, const struct job *const *gone,
			   uint32_t count)
{
	return all_enough(c, j, (struct without){ .job = gone, .count = count });
}

bool licenses_free_in(const struct core *c, const struct job *j, const struct resv *own)
{
	return !c->resv_first || all_enough(c, j, (struct without){ .placed = true, .own = own });
}
