/* SPDX-License-Identifier: Apache-2.0
 *
 * Power saving: nodes that have been idle are given to SuspendProgram, those
 * that jobs or admins want to ResumeProgram.
 *
 *   up --idle for SuspendTime, asked--> POWERING_DOWN --SuspendTimeout--+
 *   ^                                                                   v
 *   +--registers-- POWERING_UP <--allocated, asked-- POWERED_DOWN <-----+
 *                       |                                 ^
 *                       +---ResumeTimeout: DOWN-----------+
 *
 * A job that is given nodes that are down is CONFIGURING until they are up
 * (prep.c).  What is excluded from all this may be changed by request until
 * the configuration is read again. */
#include <stdlib.h>
#include <strings.h>

#include "conf/spared.h"
#include "conf/suboptions.h"
#include "slurmctld/core/node/nodes.h"
#include "slurmctld/core/place/modes.h"
#include "slurmctld/core/state/node_names.h"
#include "wire/base/hostlist.h"
#include "wire/base/strbuf.h"
#include "wire/base/words.h"
#include "wire/proto/node.h"

#define REGISTER_SEC 30         /* after our start, for nodes to tell that they are up */
#define EVERY_SEC 10            /* without a reason to look earlier */
#define POWER_STATES (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_DOWN | \
		      NODE_STATE_POWERING_UP | NODE_STATE_POWER_DOWN | NODE_STATE_POWER_UP)

/* There are programs for both ways.  Without any SuspendTime nodes are still switched by orders alone. */
static bool power_enabled(const struct core *c)
{
	return power_action_valid(c, DEED_DOWN, NULL) && power_action_valid(c, DEED_UP, NULL);
}

/* Can any order be served?  One to power down needs no ResumeProgram, and the reverse. */
static bool power_by_order(const struct core *c)
{
	return power_action_valid(c, DEED_DOWN, NULL) || power_action_valid(c, DEED_UP, NULL) || c->conf->power_action_count;
}

/* ---- times: a node's own, the longest of its partitions, or those of all --- */

int64_t power_idle_limit(const struct core *c, const struct node *n)
{
	uint32_t t = n->conf->suspend_time_sec;

	if (t != NO_VAL)
		return t;
	for (uint32_t i = 0; n->parts && i < c->part_count; i++) {
		const struct part *p = c->part[i];

		if (p && !p->deleted && bitset_test(n->parts, i) &&
		    p->suspend_time_sec != NO_VAL &&
		    (t == NO_VAL || p->suspend_time_sec > t))
			t = p->suspend_time_sec;
	}
	return t == NO_VAL ? c->conf->suspendtime : t;
}

static uint32_t program_timeout(const struct core *c)
{
	uint32_t t = c->conf->suspendtimeout > c->conf->resumetimeout ?
		c->conf->suspendtimeout : c->conf->resumetimeout;

	for (uint32_t i = 0; i < c->part_count; i++) {
		const struct part *p = c->part[i];

		if (p && !p->deleted && p->resume_timeout != NO_VAL16 && p->resume_timeout > t)
			t = p->resume_timeout;
		if (p && !p->deleted && p->suspend_timeout != NO_VAL16 && p->suspend_timeout > t)
			t = p->suspend_timeout;
	}
	return t;
}

/* ---- rates: so many nodes a minute -------------------------------------- */

static uint32_t power_tokens(const struct core *c, struct power_rate *r, uint32_t per_minute)
{
	int64_t period, got;
	uint32_t max = per_minute * EVERY_SEC / 60;

	if (!per_minute)
		return UINT32_MAX;
	if (!max)
		max = 1;
	period = 60000000 / per_minute;
	if (!r->since)
		r->count = max;
	if (!r->since || c->now_usec < r->since)
		r->since = c->now_usec;
	got = (c->now_usec - r->since) / period;
	r->since += got * period;
	r->count = got > max || r->count + got > max ? max : r->count + (uint32_t)got;
	return r->count;
}

static void token_spend(struct power_rate *r, uint32_t *left)
{
	if (*left == UINT32_MAX)
		return;
	--*left;
	r->count = *left;
}

/* ---- what is left alone -------------------------------------------------- */

static bool state_excluded(const struct core *c, const struct node *n)
{
	uint32_t state = (n->state & NODE_STATE_BASE) == NODE_STATE_DOWN ? n->state : n->state & ~NODE_STATE_BASE;

	for (const char *p = c->power.exc[EXC_STATES]; p && *p; p += strcspn(p, ","), p += *p == ',')
		if (state & conf_spared_states(p, strcspn(p, ",")))
			return true;
	return false;
}

static bool power_suspendable(const struct node *n)
{
	uint32_t base = n->state & NODE_STATE_BASE;

	return (base == NODE_STATE_IDLE || base == NODE_STATE_DOWN) && !n->run_jobs &&
	       !(n->state & (NODE_STATE_COMPLETING | NODE_STATE_POWERING_UP |
			     NODE_STATE_POWERING_DOWN | NODE_STATE_REBOOT_ISSUED |
			     NODE_STATE_REBOOT_REQUESTED));
}

static bool power_working(const struct node *n)
{
	uint32_t base = n->state & NODE_STATE_BASE;

	return (base == NODE_STATE_IDLE || base == NODE_STATE_MIXED ||
		base == NODE_STATE_ALLOCATED) &&
	       !(n->state & (NODE_STATE_POWERING_DOWN | NODE_STATE_POWERING_UP |
			     NODE_STATE_POWERED_DOWN | NODE_STATE_DRAIN));
}

/* "n[1-9]:4": so many of these are kept up, working ones counted. */
static void keep_some(const struct core *c, const struct bitset *of, int64_t want,
		      struct bitset *keep)
{
	if (want >= bitset_count(of)) {
		bitset_or(keep, of);
		return;
	}
	bitset_foreach(i, of) {
		const struct node *n = c->node[i];

		want -= power_working(n) && !(power_suspendable(n) &&
					      !(n->state & NODE_STATE_POWERED_DOWN));
	}
	bitset_foreach(i, of) {
		const struct node *n = c->node[i];

		if (want <= 0)
			break;
		if (!power_suspendable(n) || n->state & NODE_STATE_POWERED_DOWN)
			continue;
		bitset_set(keep, i);
		want--;
	}
}

static size_t item_len(const char *p)
{
	size_t n = 0;

	for (int depth = 0; p[n] && (p[n] != ',' || depth); n++)
		depth += (p[n] == '[') - (p[n] == ']');
	return n;
}

/* A node that is gone does not stop the others. */
static void nodes_or_sets(struct core *c, const char *text, struct bitset *out)
{
	if (node_names_parse(c, text, out, NULL, NULL) != E_OK)
		nodes_parse(c, text, out, NULL);
}

static void keep_nodes(struct core *c, struct bitset *keep)
{
	const char *p = c->power.exc[EXC_NODES];

	while (p && *p) {
		size_t len = item_len(p);
		char *item = arena_printf(&c->scratch, "%.*s", (int)len, p);
		char *colon = strchr(item, ':');
		struct bitset *of = arena_alloc(&c->scratch, bitset_sizeof(c->node_count));
		int64_t want = 0;

		bitset_init(of, c->node_count);
		if (colon) {
			want = strtol(colon + 1, NULL, 10);
			*colon = '\0';
		}
		nodes_or_sets(c, item, of);
		keep_some(c, of, want ? want : INT64_MAX, keep);
		p += len;
		p += *p == ',';
	}
}

static void keep_parts(struct core *c, struct bitset *keep)
{
	for (const char *p = c->power.exc[EXC_PARTS]; p && *p; p += strcspn(p, ","), p += *p == ',') {
		const struct part *part =
			part_find(c, arena_printf(&c->scratch, "%.*s", (int)strcspn(p, ","), p));

		if (part)
			bitset_or(keep, part->nodes);
	}
}

/* ---- programs ------------------------------------------------------------ */

static void json_add(struct strbuf *b, const char *key, const char *value)
{
	strbuf_printf(b, "\"%s\":", key);
	if (!value) {
		strbuf_add(b, "null");
		return;
	}
	strbuf_addc(b, '"');
	for (; *value; value++) {
		if ((unsigned char)*value < 0x20)
			strbuf_printf(b, "\\u%04x", (unsigned)*value);
		else if (*value == '"' || *value == '\\')
			strbuf_printf(b, "\\%c", *value);
		else
			strbuf_addc(b, *value);
	}
	strbuf_addc(b, '"');
}

/* Which jobs want the nodes that are resumed: ResumeProgram reads it. */
static const char *resume_json(struct core *c, struct effects *out, const struct bitset *wake)
{
	struct strbuf b = { 0 };
	const char *sep = "", *copy;
	char *text;

	strbuf_add(&b, "{\"jobs\":[");
	for (const struct job *j = c->job_first; j; j = j->next) {
		struct bitset *some;

		if (!(j->state & JOB_CONFIGURING) || !j->alloc ||
		    !bitset_overlap(j->alloc->nodes, wake))
			continue;
		some = effects_bitset(out, c->node_count);
		bitset_copy(some, wake);
		bitset_and(some, j->alloc->nodes);
		strbuf_printf(&b, "%s{", sep);
		json_add(&b, "exclusive", job_exclusive_text(j));
		strbuf_addc(&b, ',');
		json_add(&b, "extra", job_str(j, JS_EXTRA));
		strbuf_printf(&b, ",\"job_id\":%u,\"priority\":%u,", j->id, j->priority);
		json_add(&b, "features", job_str(j, j->bitflags & JOB_PREFER_MET ? JS_PREFER : JS_FEATURES));
		strbuf_addc(&b, ',');
		json_add(&b, "nodes_alloc", job_str(j, JS_NODES));
		strbuf_addc(&b, ',');
		json_add(&b, "nodes_resume", effects_hostlist(c, out, some));
		strbuf_addc(&b, ',');
		json_add(&b, "oversubscribe", job_share_text(j));
		strbuf_addc(&b, ',');
		json_add(&b, "partition", j->part ? j->part->name : NULL);
		strbuf_addc(&b, ',');
		json_add(&b, "reservation", job_str(j, JS_RESERVATION));
		strbuf_addc(&b, '}');
		sep = ",";
	}
	strbuf_add(&b, "],");
	json_add(&b, "all_nodes_resume", effects_hostlist(c, out, wake));
	strbuf_addc(&b, '}');
	text = strbuf_take(&b);
	copy = arena_strdup(&out->mem, text);
	free(text);
	return copy;
}

/* ---- the three changes --------------------------------------------------- */

static void wake_node(struct core *c, struct node *n)
{
	if (n->run_jobs)        /* why it was powered down */
		node_reason(c, n, NULL, NO_VAL, 0);
	n->power_time = c->now;
	node_move(c, n, (n->state & ~(uint32_t)(NODE_STATE_POWER_UP | NODE_STATE_POWERED_DOWN)) |
		  NODE_STATE_POWERING_UP | NODE_STATE_NO_RESPOND);
	node_dirty(c, n);
}

static void sleep_node(struct core *c, struct node *n)
{
	uint32_t clear = NODE_STATE_POWER_DOWN | NODE_STATE_POWERED_DOWN |
		NODE_STATE_NO_RESPOND | NODE_STATE_POWER_DRAIN;
	uint32_t base = n->state & NODE_STATE_BASE;

	/* It was drained to be powered down as soon as possible. */
	if (n->state & NODE_STATE_POWER_DOWN) {
		clear |= n->state & NODE_STATE_DRAIN;
		if (n->state & NODE_STATE_DRAIN && streq(n->reason, "POWER_DOWN_ASAP"))
			node_reason(c, n, NULL, NO_VAL, 0);
	}
	if (conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, idle_on_node_suspend))) {
		base = NODE_STATE_IDLE;
		clear |= NODE_STATE_DRAIN | NODE_STATE_FAIL;
	}
	n->power_time = c->now;
	node_move(c, n, base | (n->state & ~NODE_STATE_BASE & ~clear) |
		  NODE_STATE_POWERING_DOWN);
	node_dirty(c, n);
}

/* What boots under this name next may be another machine. */
static void machine_forget(struct core *c, struct node *n)
{
	if (!streq(n->features_active, n->features) || c->conf->modes.names) {
		node_set_str(&n->features_active, n->features);
		modes_put(c, &n->features_active, NULL);
		sched_nodes_changed(c);
	}
	node_set_str(&n->instance_id, NULL);
	node_set_str(&n->instance_type, NULL);
	node_topology_forget(c, n);
	n->last_busy = 0;
	n->power_time = 0;
	n->cpu_load = NO_VAL;
	n->joules = n->watts = n->mean_watts = 0;
	n->free_mem_mb = NO_VAL64;
	node_gres_doubt(c, n, false);
	node_dirty(c, n);
}

void power_is_down(struct core *c, struct node *n)
{
	node_move(c, n, (n->state & ~(uint32_t)(NODE_STATE_INVALID_REG |
						NODE_STATE_POWERING_DOWN)) |
		  NODE_STATE_POWERED_DOWN);
	if (n->state & NODE_STATE_CLOUD) {
		node_set_str(&n->addr, n->name);
		node_set_str(&n->hostname, n->name);
	}
	machine_forget(c, n);
}

static void resume_failed(struct core *c, struct node *n, struct effects *out)
{
	effect_log(out, 3, "node %s not resumed by ResumeTimeout(%lld), setting DOWN and "
		   "POWERED_DOWN", n->name, (long long)power_timeout(c, n, true));
	node_move(c, n, (n->state & ~(uint32_t)(NODE_STATE_DRAIN | NODE_STATE_POWER_DOWN |
						NODE_BOOTS_FOR_JOB |
						NODE_STATE_NO_RESPOND)) |
		  NODE_STATE_POWERED_DOWN);
	node_down(c, n, "ResumeTimeout reached", out);
	machine_forget(c, n);
}

/* ---- a look at all nodes -------------------------------------------------- */

struct look {
	struct core *c;
	struct bitset *keep, *wake, *rest, *failed;
	uint32_t wake_left, rest_left;
	int64_t next;
};

static void power_due(struct look *l, int64_t at)
{
	if (at <= l->c->now)
		at = l->c->now + 1;
	if (at < l->next)
		l->next = at;
}

static void try_wake(struct look *l, struct node *n)
{
	if (!(n->state & NODE_STATE_POWERED_DOWN) || n->state & NODE_STATE_POWERING_DOWN ||
	    !(n->state & NODE_STATE_POWER_UP || n->run_jobs) || !power_action_for(l->c, n, DEED_UP))
		return;
	if (!l->wake_left) {
		power_due(l, 0);
		return;
	}
	token_spend(&l->c->power.resume, &l->wake_left);
	wake_node(l->c, n);
	bitset_set(l->wake, n->index);
}

static void try_rest(struct look *l, struct node *n)
{
	int64_t limit = power_idle_limit(l->c, n);

	if (!power_suspendable(n) || !power_action_for(l->c, n, DEED_DOWN))
		return;
	if (!(n->state & NODE_STATE_POWER_DOWN)) {
		if (!n->last_busy || limit == INFINITE || limit == NO_VAL || !n->can_resume || l->c->conf->power_missing ||
		    n->state & NODE_STATE_POWERED_DOWN ||
		    bitset_test(l->keep, n->index) || state_excluded(l->c, n))
			return;
		if (n->last_busy + limit >= l->c->now) {
			power_due(l, n->last_busy + limit + 1);
			return;
		}
	}
	if (!l->rest_left) {
		power_due(l, 0);
		return;
	}
	token_spend(&l->c->power.suspend, &l->rest_left);
	sleep_node(l->c, n);
	bitset_set(l->rest, n->index);
}

static void look_at(struct look *l, struct node *n, struct effects *out)
{
	int64_t end;

	try_wake(l, n);
	try_rest(l, n);
	if (n->state & NODE_STATE_POWERING_DOWN) {
		end = n->power_time + power_timeout(l->c, n, false) + 1;
		if (end <= l->c->now)
			power_is_down(l->c, n);
		else
			power_due(l, end);
	}
	if (n->state & NODE_STATE_POWERING_UP && n->state & NODE_STATE_NO_RESPOND &&
	    n->power_time) {
		end = n->power_time + power_timeout(l->c, n, true) + 1;
		/* it may have come up while no controller was there to hear it */
		if (n->power_time < l->c->start_time && end < l->c->start_time + REGISTER_SEC)
			end = l->c->start_time + REGISTER_SEC;
		if (end <= l->c->now) {
			resume_failed(l->c, n, out);
			bitset_set(l->failed, n->index);
		} else {
			power_due(l, end);
		}
	}
}

static void program(struct core *c, enum power_deed deed, const struct bitset *nodes, struct effects *out)
{
	struct power_order o = { .deed = deed };

	if (bitset_next(nodes, 0) == UINT32_MAX)
		return;
	o.timeout_sec = program_timeout(c);
	o.resume_file = deed == DEED_UP ? resume_json(c, out, nodes) : NULL;
	power_action_run(c, &o, nodes, out);
	if (deed != DEED_FAILED)
		effect_log(out, 3, "power_save: %s nodes %s", deed == DEED_UP ? "waking" : "suspending",
			   effects_hostlist(c, out, nodes));
}

static void run_programs(struct core *c, struct look *l, struct effects *out)
{
	program(c, DEED_DOWN, l->rest, out);
	program(c, DEED_UP, l->wake, out);
	if (c->conf->resumefailprogram)
		program(c, DEED_FAILED, l->failed, out);
}

void power_run(struct core *c, struct effects *out)
{
	struct look l = { .c = c, .next = c->now + EVERY_SEC };

	if (c->now < c->power.at || c->shutting_down)
		return;
	if (!power_by_order(c)) {
		c->power.at = NEVER;
		return;
	}
	l.wake_left = power_tokens(c, &c->power.resume, c->conf->resumerate);
	l.rest_left = power_tokens(c, &c->power.suspend, c->conf->suspendrate);
	l.keep = effects_bitset(out, c->node_count);
	l.wake = effects_bitset(out, c->node_count);
	l.rest = effects_bitset(out, c->node_count);
	l.failed = effects_bitset(out, c->node_count);
	keep_nodes(c, l.keep);
	keep_parts(c, l.keep);
	arena_reset(&c->scratch);
	for (uint32_t i = 0; i < c->node_count; i++)
		if ((c->node[i]->state & NODE_STATE_BASE) != NODE_STATE_FUTURE)
			look_at(&l, c->node[i], out);
	run_programs(c, &l, out);
	c->power.at = l.next;
}

/* ---- configuration -------------------------------------------------------- */

static void set(char **where, const char *value)
{
	free(*where);
	*where = value && *value ? mem_strdup(value) : NULL;
}

static const char *power_exc_configured(const struct conf *f, enum power_exclusion which)
{
	return which == EXC_NODES ? f->suspendexcnodes : which == EXC_PARTS ? f->suspendexcparts : f->suspendexcstates;
}

bool power_exc_changed(const struct core *c, enum power_exclusion which)
{
	return name_key(c->power.exc[which]) != c->power.exc_line[which];
}

void power_exc_reset(struct core *c)
{
	for (enum power_exclusion i = 0; i < EXC_COUNT; i++) {
		c->dirty_meta |= c->started && power_exc_changed(c, i);
		set(&c->power.exc[i], power_exc_configured(c->conf, i));
		c->power.exc_line[i] = name_key(c->power.exc[i]);
	}
}

void power_exc_recover(struct core *c, enum power_exclusion which, const char *text)
{
	if (c->conf->control_count > 1 || c->conf->reconfigflags & KEEP_POWER_SAVE)
		set(&c->power.exc[which], text);
}

/* Where programs for one way are lacking: can the node still get where its marks say that it goes? */
static bool order_stands(const struct core *c, const struct node *n)
{
	bool wanted = n->state & (NODE_STATE_POWER_UP | NODE_STATE_POWERING_UP) || (n->run_jobs && n->state & NODE_STATE_POWERED_DOWN);

	return power_action_for(c, n, wanted ? DEED_UP : DEED_DOWN);
}

void power_setup(struct core *c)
{
	bool enabled = power_enabled(c);

	c->power.at = power_by_order(c) ? c->now : NEVER;
	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];

		if (n->can_resume != enabled)
			node_touch(c, n);
		n->can_resume = enabled;
		/* Nobody would ever wake it. */
		if (!enabled && n->state & POWER_STATES && !(n->conf->state & POWER_STATES) && !node_boots_for_job(n) && !order_stands(c, n))
			node_move(c, n, n->state & ~(uint32_t)POWER_STATES);
	}
}

void power_free(struct core *c)
{
	for (int i = 0; i < EXC_COUNT; i++)
		free(c->power.exc[i]);
}

/* ---- requests ------------------------------------------------------------- */

enum { UPDATE_SET, UPDATE_ADD, UPDATE_REMOVE };

static int by_name(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

static uint32_t power_words(struct effects *out, const char *list, char **v, uint32_t n)
{
	char *copy = arena_strdup(&out->mem, list), *save = NULL;

	for (char *p = copy ? strtok_r(copy, ",", &save) : NULL; p;
	     p = strtok_r(NULL, ",", &save))
		v[n++] = p;
	return n;
}

/* Sorted, as stock's lists are after a change. */
static void list_change(struct effects *out, char **where, const char *text, uint32_t mode, bool any_case)
{
	size_t most = (*where ? strlen(*where) : 0) + strlen(text) + 2;
	char **v = arena_alloc(&out->mem, most * sizeof(*v));
	struct strbuf b = { 0 };
	uint32_t n = power_words(out, *where, v, 0);

	if (mode == UPDATE_ADD)
		n = power_words(out, text, v, n);
	for (uint32_t i = 0; any_case && i < n; i++)
		for (char *p = v[i]; *p; p++)
			*p = *p >= 'A' && *p <= 'Z' ? (char)(*p - 'A' + 'a') : *p;
	qsort(v, n, sizeof(*v), by_name);
	for (uint32_t i = 0; i < n; i++) {
		if ((i && strcmp(v[i], v[i - 1]) == 0) ||
		    (mode == UPDATE_REMOVE && (any_case ? words_have_nocase : words_have)(text, v[i])))
			continue;
		strbuf_sep(&b, ",");
		strbuf_add(&b, v[i]);
	}
	free(*where);
	*where = b.len ? strbuf_take(&b) : NULL;
}

/* Appends the names of a list to v. */
static uint32_t names_append(struct effects *out, const char *text, const char ***v, uint32_t have)
{
	const char **all;
	char **more;
	uint32_t n;

	if (!text || hostlist_expand(text, &out->mem, &more, &n, NULL) != E_OK)
		return have;
	all = arena_alloc(&out->mem, (have + n + 1) * sizeof(*all));
	for (uint32_t i = 0; i < have + n; i++)
		all[i] = i < have ? (*v)[i] : more[i - have];
	*v = all;
	return have + n;
}

/* The nodes that a name stands for, less those that are gone; NULL if none of them is. */
static const char *rest_of_set(struct core *c, struct effects *out, const char *name, const struct bitset *gone)
{
	struct bitset *members = effects_bitset(out, c->node_count);

	if (node_names_parse(c, name, members, NULL, NULL) != E_OK || !bitset_overlap(members, gone))
		return NULL;
	bitset_and_not(members, gone);
	return effects_hostlist(c, out, members);
}

/* Name by name, so that n[1-4] less n2 is n[1,3-4].  Node sets and nodes that are yet to come stay. */
static void nodes_change(struct core *c, struct effects *out, char **where, const char *text,
			 uint32_t mode)
{
	struct bitset *gone = effects_bitset(out, c->node_count);
	const char **have = NULL, **named = NULL;
	uint32_t count = names_append(out, *where, &have, 0), left = 0, named_count = 0;
	struct strbuf rests = { 0 };
	char *list;

	if (mode == UPDATE_ADD) {
		count = names_append(out, text, &have, count);
	} else if ((named_count = names_append(out, text, &named, 0))) {
		qsort(named, named_count, sizeof(*named), by_name);
		nodes_or_sets(c, text, gone);
	}
	for (uint32_t i = 0; i < count; i++) {
		const struct node *n = node_find(c, have[i]);
		const char *rest;

		if (named_count && (n ? bitset_test(gone, n->index) : !!bsearch(&have[i], named, named_count, sizeof(*named), by_name)))
			continue;
		rest = named_count && !n && node_names_is_set(c, have[i]) ? rest_of_set(c, out, have[i], gone) : NULL;
		if (rest)
			strbuf_printf(&rests, ",%s", rest);
		else
			have[left++] = have[i];
	}
	left = names_append(out, rests.s, &have, left);
	list = hostlist_compress_sorted(have, left);
	set(where, list);
	free(list);
	strbuf_fini(&rests);
}

void rpc_suspend_exc(struct core *c, const struct core_event *ev, struct effects *out)
{
	const struct suspend_exc_update_msg *m = ev->body;
	bool nodes = ev->type == REQUEST_SET_SUSPEND_EXC_NODES;
	bool parts = ev->type == REQUEST_SET_SUSPEND_EXC_PARTS;
	char **where = &c->power.exc[nodes ? EXC_NODES : parts ? EXC_PARTS : EXC_STATES];
	const char *text = m->update_str ? m->update_str : "";

	if (nodes && m->mode != UPDATE_SET &&
	    (strchr(text, ':') || (*where && strchr(*where, ':')))) {
		effect_log(out, 2, "Append and remove from SuspendExcNodes with ':' is not "
			   "supported, assign it instead");
		effect_reply_rc(out, ev, E_INVALID_NODE_NAME);
		return;
	}
	if (m->mode == UPDATE_SET)
		set(where, text);
	else if (m->mode == UPDATE_ADD || m->mode == UPDATE_REMOVE) {
		if (nodes)
			nodes_change(c, out, where, text, m->mode);
		else
			list_change(out, where, text, m->mode, !parts);
	}
	for (const char *p = nodes || parts ? "" : text; *p; p += strcspn(p, ","), p += *p == ',')
		if (*p != ',' && !conf_spared_states(p, strcspn(p, ",")))
			effect_log(out, 2, CONF_NO_SPARED_STATE, (int)strcspn(p, ","), p);
	effect_log(out, 3, "Setting %s to '%s'", nodes ? "SuspendExcNodes" :
		   parts ? "SuspendExcParts" : "SuspendExcStates", *where ? *where : "(null)");
	c->last_conf_update = c->now;
	c->dirty_meta = true;
	power_wanted(c);
	effect_reply_rc(out, ev, E_OK);
}

/* ---- scontrol update nodename=... state=power_... ---------------------------- */

bool power_change_known(uint32_t want)
{
	switch (want) {
	case NODE_STATE_POWER_DOWN:
	case NODE_STATE_POWER_UP:
	case NODE_STATE_POWER_UP | NODE_STATE_POWERED_DOWN:
	case NODE_STATE_POWER_DOWN | NODE_STATE_POWER_UP:
	case NODE_STATE_POWER_DOWN | NODE_STATE_POWERED_DOWN:
	case NODE_STATE_POWER_DOWN | NODE_STATE_POWER_DRAIN:
		return true;
	default:
		return false;
	}
}

/* force: ResumeProgram runs whatever we think of the node. */
static void want_up(struct core *c, struct node *n, bool force, struct effects *out)
{
	uint32_t clear = force ? NODE_STATE_POWERING_DOWN | NODE_STATE_POWERING_UP | NODE_STATE_POWER_DRAIN : 0;

	if (!force && !(n->state & (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_UP)))
		return;
	if (force)
		node_kill_jobs(c, n, out);
	n->next_state = NO_VAL;
	node_move(c, n, (n->state & ~clear) | NODE_STATE_POWERED_DOWN | NODE_STATE_POWER_UP);
}

void power_change(struct core *c, struct node *n, uint32_t want, uint32_t uid,
		  struct effects *out)
{
	power_wanted(c);
	if (!(want & NODE_STATE_POWER_DOWN)) {
		want_up(c, n, want & NODE_STATE_POWERED_DOWN, out);
		return;
	}
	n->next_state = NO_VAL;
	if (want & NODE_STATE_POWER_UP && n->state & NODE_STATE_POWERING_UP) {
		node_move(c, n, n->state & ~(uint32_t)NODE_STATE_POWERING_UP);
		return;
	}
	if (n->state & (NODE_STATE_REBOOT_REQUESTED | NODE_STATE_REBOOT_ISSUED)) {
		uint32_t base = n->state & NODE_STATE_BASE;

		if (n->state & NODE_STATE_REBOOT_ISSUED && base == NODE_STATE_DOWN)
			base = NODE_STATE_IDLE;
		node_move(c, n, base | (n->state & ~NODE_STATE_BASE &
					~(uint32_t)(NODE_STATE_REBOOT_REQUESTED |
						    NODE_STATE_REBOOT_ISSUED)));
		node_reason(c, n, NULL, NO_VAL, 0);
		effect_log(out, 3, "Canceling REBOOT on node %s", n->name);
	}
	if (n->state & NODE_STATE_POWERING_DOWN)
		return;
	effect_log(out, 3, "powering down node %s", n->name);
	/* Before its jobs go: they may not come back to it. */
	node_move(c, n, n->state | NODE_STATE_POWER_DOWN);
	if (want & NODE_STATE_POWERED_DOWN) {
		node_end_jobs(c, n, out);
		node_move(c, n, n->state & ~(uint32_t)(NODE_STATE_POWER_UP | NODE_STATE_POWERING_UP));
	} else if (want & NODE_STATE_POWER_DRAIN) {
		node_drain(c, n, n->reason ? arena_strdup(&out->mem, n->reason) : "POWER_DOWN_ASAP", uid);
	}
	if ((n->state & NODE_STATE_BASE) == NODE_STATE_DOWN)
		node_move(c, n, n->state & ~(uint32_t)NODE_STATE_POWERING_UP);
}
