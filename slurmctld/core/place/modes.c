/* SPDX-License-Identifier: Apache-2.0
 *
 * See modes.h. */
#include "slurmctld/core/place/modes.h"

#include "wire/base/strbuf.h"
#include "wire/base/words.h"

#define SIGNS "&|,*()[]"
#define CHOICES_MOST 64

struct choices {
	uint32_t count;                 /* may be beyond CHOICES_MOST, and then stays there */
	const char *names[CHOICES_MOST];
};

static bool is_mode(const struct core *c, const char *name, size_t len)
{
	return words_have_by(c->conf->modes.names, name, len, strncmp);
}

bool modes_named(const struct core *c, const char *expr)
{
	for (const char *p = expr; c->conf->modes.names && p && *p; p += strcspn(p, SIGNS), p += *p != '\0')
		if (is_mode(c, p, strcspn(p, SIGNS)))
			return true;
	return false;
}

static const char *names_joined(struct arena *mem, const char *a, const char *b)
{
	struct strbuf all = { 0 };

	if (words_among(b, a) == words_count(b))
		return a;
	strbuf_add(&all, a);
	strbuf_add_words(&all, b, false, NULL);
	a = arena_strdup(mem, all.s);
	strbuf_fini(&all);
	return a;
}

static void choices_join(struct arena *mem, struct choices *to, char sign, const struct choices *next)
{
	const struct choices had = *to;

	to->count = sign == '|' ? had.count + next->count : had.count * next->count;
	if (to->count > CHOICES_MOST) {
		to->count = CHOICES_MOST + 1;
		return;
	}
	for (uint32_t k = 0; k < next->count; k++) {
		if (sign == '|')
			to->names[had.count + k] = next->names[k];
		for (uint32_t i = 0; sign != '|' && i < had.count; i++)
			to->names[i * next->count + k] = names_joined(mem, had.names[i], next->names[k]);
	}
}

/* From left to right, up to the end or past a closing parenthesis. */
static const char *choices_read(struct arena *mem, const char *p, struct choices *all)
{
	for (char sign = '|'; *p && sign != ')'; sign = *p, p += *p != '\0') {
		struct choices next = { 0 };
		size_t len = strcspn(p, SIGNS);

		if (len)
			next.names[next.count++] = arena_strndup(mem, p, len);
		p = len ? p + len : choices_read(mem, p + 1, &next);
		choices_join(mem, all, sign, &next);
	}
	return p;
}

static bool node_has(const struct core *c, const struct node *n, const char *names, bool after_reboot)
{
	for (const char *p = names; *p; p += *p == ',') {
		size_t len = strcspn(p, ",");

		if (!words_have_by(after_reboot && is_mode(c, p, len) ? n->features : n->features_active, p, len, strncmp))
			return false;
		p += len;
	}
	return true;
}

enum err modes_spell_out(struct core *c, const char *expr, struct feat_expr *f, struct err_text *why)
{
	struct arena *mem = &c->placer->mem;
	struct choices *all = arena_zalloc(mem, sizeof(*all));

	if (strpbrk(expr, "[]*"))
		return err_set(why, E_INVALID_FEATURE, "features of helpers.conf do not go with brackets and counts");
	(void)choices_read(mem, expr, all);
	if (all->count > CHOICES_MOST)
		return err_set(why, E_INVALID_FEATURE, "with features of helpers.conf a constraint may leave 64 choices");
	f->choice = all->names;
	f->alt_count = all->count;
	f->alt = arena_alloc(mem, all->count * sizeof(*f->alt));
	for (uint32_t k = 0; k < all->count; k++) {
		for (const struct conf_mode_line *l = c->conf->modes.exclusive; l; l = l->next)
			if (words_among(all->names[k], l->names) > 1)
				return err_set(why, E_INVALID_FEATURE, "a node has only one of the features %s", l->names);
		f->alt[k] = feature_set_new(c);
		for (uint32_t i = 0; i < c->node_count; i++)
			if (node_has(c, c->node[i], all->names[k], true))
				bitset_set(f->alt[k], i);
	}
	return E_OK;
}

static bool user_may_reboot(const struct conf_modes *m, uint32_t uid)
{
	for (uint32_t i = 0; i < m->user_count; i++)
		if (m->user[i] == uid)
			return true;
	return !m->user;
}

/* A cloud node gets its modes when it is made, so it has to be powered down before it can have others. */
static bool node_can_switch(const struct node *n)
{
	return !(n->state & NODE_STATE_CLOUD) || n->state & NODE_STATE_POWERED_DOWN;
}

/* own: jobs there that do not count. */
static bool node_is_unused(const struct node *n, uint32_t own)
{
	return n->run_jobs + n->comp_jobs == own && !(n->state & NODE_STATE_POWERING_UP);
}

/* --delay-boot: for so long the job waits for nodes that have its features. */
static bool reboots_are_delayed(struct core *c, const struct job *j)
{
	int64_t until = j->eligible_time + j->rare->delay_boot;

	if (!j->rare->delay_boot || !j->id || until <= c->now)
		return false;
	if (until < c->placer->switches_at)
		c->placer->switches_at = until;
	return true;
}

const struct bitset *modes_nodes(struct core *c, const struct requirements *r, uint32_t choice, bool reboots, enum fit_view view)
{
	struct bitset *set = feature_set_new(c);

	reboots &= user_may_reboot(&c->conf->modes, r->job->uid) && (view == FIT_EMPTY || !reboots_are_delayed(c, r->job));
	bitset_foreach(i, r->alt[choice]) {
		bool unused = view == FIT_NOW ? node_is_unused(c->node[i], 0) : view == FIT_EMPTY || !c->placer->load[i].jobs;

		unused &= view == FIT_EMPTY || node_can_switch(c->node[i]);
		if ((reboots && unused) || node_has(c, c->node[i], r->choice[choice], false))
			bitset_set(set, i);
		c->placer->work++;
	}
	return set;
}

/* How many of the job's nodes would reboot for a choice; UINT32_MAX: one cannot. */
static uint32_t reboots_for(const struct core *c, const struct job *j, const char *names)
{
	uint32_t count = 0;

	bitset_foreach(i, j->alloc->nodes) {
		if (node_has(c, c->node[i], names, false))
			continue;
		if (!node_has(c, c->node[i], names, true) || !node_is_unused(c->node[i], 1) || !node_can_switch(c->node[i]))
			return UINT32_MAX;
		count++;
	}
	return count;
}

bool modes_switch(struct core *c, const struct job *j)
{
	uint32_t fewest = UINT32_MAX;
	const char *best = NULL;
	struct feat_expr f;

	if (!modes_named(c, job_str(j, JS_FEATURES)) || j->bitflags & JOB_PREFER_MET ||
	    feature_constraint(c, job_str(j, JS_FEATURES), true, &f, NULL))
		return false;
	for (uint32_t k = 0; k < f.alt_count; k++) {
		uint32_t count = reboots_for(c, j, f.choice[k]);

		best = count < fewest ? f.choice[k] : best;
		fewest = count < fewest ? count : fewest;
	}
	bitset_foreach(i, j->alloc->nodes) {
		struct node *n = c->node[i];

		if (!best || node_has(c, n, best, false))
			continue;
		modes_put(c, &n->features_active, best);
		n->modes_due = true;
		node_dirty(c, n);
	}
	return best && fewest;
}

void modes_put(struct core *c, char **features, const char *names)
{
	struct strbuf b = { 0 };

	if (!c->conf->modes.names)
		return;
	strbuf_add_words(&b, names, true, c->conf->modes.names);
	strbuf_add_words(&b, *features, false, c->conf->modes.names);
	node_set_str(features, b.s);
	strbuf_fini(&b);
}
