/* SPDX-License-Identifier: Apache-2.0
 *
 * Records are shown to Lua by the tables of their messages: a field's name in a
 * script is the member's name, but for the aliases below. */
#include <stdlib.h>

#include "slurmctld/filter/script_i.h"
#include "wire/base/log.h"
#include "wire/proto/job.h"
#include "wire/states.h"

/* Where a script's word differs from the member's name. */
enum alias_kind {
	PLAIN, NOT_PER_CPU, PER_CPU, CORES_ONLY, THREADS_ONLY,
	FLAG,                           /* 0 or 1 */
	YES_NO,                         /* a flag as a boolean */
	OFFSET,                         /* a signed number; NICE_OFFSET is added to it */
	GRES,                           /* a list whose elements get "gres/" in front */
};
struct alias {
	const char *word, *member;
	enum alias_kind kind;
	uint64_t flag;
};
static const struct alias aliases[] = {
	{ "gres", "tres_per_node", GRES, 0 },
	{ "oversubscribe", "shared", PLAIN, 0 },
	{ "ntasks_per_gpu", "ntasks_per_tres", PLAIN, 0 },
	{ "pack_job_offset", "het_job_offset", PLAIN, 0 },
	{ "min_mem_per_node", "pn_min_memory", NOT_PER_CPU, 0 },
	{ "min_mem_per_cpu", "pn_min_memory", PER_CPU, 0 },
	{ "def_mem_per_node", "def_mem_per_cpu", NOT_PER_CPU, 0 },
	{ "def_mem_per_cpu", "def_mem_per_cpu", PER_CPU, 0 },
	{ "max_mem_per_node", "max_mem_per_cpu", NOT_PER_CPU, 0 },
	{ "max_mem_per_cpu", "max_mem_per_cpu", PER_CPU, 0 },
	{ "core_spec", "core_spec", CORES_ONLY, 0 },
	{ "thread_spec", "core_spec", THREADS_ONLY, 0 },
	{ "cron_job", "bitflags", YES_NO, CRON_JOB },
	{ "site_factor", "site_factor", OFFSET, 0 },
	{ "max_oversubscribe", "max_share", PLAIN, 0 },
	{ "max_nodes_orig", "max_nodes", PLAIN, 0 },
	{ "min_nodes_orig", "min_nodes", PLAIN, 0 },
	{ "flag_default", "flags", FLAG, PART_FLAG_DEFAULT },
	{ "qos", "qos_char", PLAIN, 0 },        /* of partitions; jobs have a member qos */
	{ "job_id", "step_id.job_id", PLAIN, 0 },
	/* of jobs that exist */
	{ "pack_job_id", "het_job_id", PLAIN, 0 },
	{ "pack_job_id_set", "het_job_id_set", PLAIN, 0 },
	{ "min_cpus", "num_cpus", PLAIN, 0 },
	{ "min_nodes", "num_nodes", PLAIN, 0 },
	{ "total_cpus", "num_cpus", PLAIN, 0 },
	{ "total_nodes", "num_nodes", PLAIN, 0 },
	{ "curr_dependency", "dependency", PLAIN, 0 },
	{ "origin_cluster", "fed_origin_str", PLAIN, 0 },
	{ "gres_req", "tres_req_str", PLAIN, 0 },
	{ "gres_used", "gres_total", PLAIN, 0 },
	{ "tres_fmt_req_str", "tres_req_str", PLAIN, 0 },
	{ "tres_fmt_alloc_str", "tres_alloc_str", PLAIN, 0 },
	{ "resizing", "job_state", FLAG, JOB_RESIZING },
};

/* Who a job is for is not the script's to say. */
static const char *const read_only[] = {
	"user_id", "group_id", "alloc_node", "argc", "spank_job_env_size", "cron_job", "req_context",
	"het_job_offset", "pack_job_offset",
};

#define CORE_SPEC_THREAD 0x8000
#define ADMIN_COMMENT_MAX 65535         /* what the database of Slurm's slurmdbd holds */

static const struct wire_field *field_find(const struct wire_desc *d, const char *name)
{
	for (uint16_t i = 0; i < d->count; i++)
		if (!d->field[i].gap && streq(d->field[i].name, name))
			return &d->field[i];
	return NULL;
}

/* The member behind a script's word, and how its value is to be read. */
static const struct wire_field *word_find(const struct wire_desc *d, const char *word,
					  struct alias *how)
{
	const struct wire_field *f = field_find(d, word);

	*how = (struct alias){ .kind = PLAIN };
	for (size_t i = 0; i < sizeof aliases / sizeof *aliases; i++)
		if (streq(aliases[i].word, word) && (!f || aliases[i].kind != PLAIN)) {
			*how = aliases[i];
			return field_find(d, aliases[i].member);
		}
	return f;
}

/* ---- records ------------------------------------------------------------ */

/* Scripts see tables, as under Slurm: type() says so, and pairs() finds nothing in them.  What
 * is behind a table is kept here, by table. */
#define BEHIND "sluice.behind"

/* The value on the stack gets a table in front of it. */
static void table_push(lua_State *l, const char *kind)
{
	luaL_setmetatable(l, kind);
	lua_getfield(l, LUA_REGISTRYINDEX, BEHIND);
	lua_newtable(l);
	luaL_setmetatable(l, kind);
	lua_pushvalue(l, -1);
	lua_pushvalue(l, -4);
	lua_rawset(l, -4);              /* behind[table] = value */
	lua_replace(l, -3);
	lua_pop(l, 1);
}

/* What is behind argument 1, which has to be of that kind. */
static void *table_behind(lua_State *l, const char *kind)
{
	void *p;

	luaL_checktype(l, 1, LUA_TTABLE);
	lua_getfield(l, LUA_REGISTRYINDEX, BEHIND);
	lua_pushvalue(l, 1);
	lua_rawget(l, -2);
	p = luaL_testudata(l, -1, kind);
	lua_pop(l, 2);
	if (!p)
		luaL_argerror(l, 1, "not such a record");
	return p;
}

#define RECORD "sluice.record"

struct lua_record {
	struct script *script;
	const struct wire_desc *desc;
	void *msg;
	const struct script_words *more;
	uint64_t serial;                /* of the call that it belongs to */
};

void record_push(struct script *s, const struct wire_desc *d, void *msg,
		 const struct script_words *more)
{
	struct lua_record *r = lua_newuserdatauv(s->lua, sizeof *r, 0);

	*r = (struct lua_record){ s, d, msg, more, s->serial };
	table_push(s->lua, RECORD);
}

void record_push_job(struct script *s)
{
	record_push(s, &job_desc_msg_desc, s->call->job, NULL);
}

/* Argument 1.  A script may have kept one of an earlier call, whose memory is
 * gone: that is the script's error. */
static struct lua_record *record_check(lua_State *l)
{
	struct lua_record *r = table_behind(l, RECORD);

	if (!r->script->call || r->serial != r->script->serial)
		luaL_error(l, "a record of an earlier job was used");
	return r;
}

void whole_push(lua_State *l, uint64_t v)
{
	if (v <= INT64_MAX)
		lua_pushinteger(l, (lua_Integer)v);
	else
		lua_pushnumber(l, (lua_Number)v);
}

static void number_push(lua_State *l, uint64_t v, unsigned size, const struct alias *how)
{
	bool unset = v == (size == 8 ? NO_VAL64 : size == 4 ? NO_VAL : size == 2 ? NO_VAL16 : NO_VAL8);

	switch (how->kind) {
	case NOT_PER_CPU:
	case PER_CPU:
		if (unset || !!(v & MEM_PER_CPU) != (how->kind == PER_CPU))
			lua_pushnil(l);
		else
			whole_push(l, v & ~MEM_PER_CPU);
		break;
	case CORES_ONLY:
	case THREADS_ONLY:
		if (unset || !!(v & CORE_SPEC_THREAD) != (how->kind == THREADS_ONLY))
			lua_pushnil(l);
		else
			whole_push(l, v & ~(uint64_t)CORE_SPEC_THREAD);
		break;
	case FLAG:
		whole_push(l, !!(v & how->flag));
		break;
	case YES_NO:
		lua_pushboolean(l, !!(v & how->flag));
		break;
	case OFFSET:
		if (unset)
			whole_push(l, v);
		else
			lua_pushinteger(l, (lua_Integer)v - NICE_OFFSET);
		break;
	case GRES:
	case PLAIN:
		whole_push(l, v);
	}
}

/* From 0 for what is requested and from 1 for what is recorded, as scripts expect. */
static void texts_push(lua_State *l, const char *const *v, uint64_t n, lua_Integer first)
{
	lua_createtable(l, (int)n, 0);
	for (uint64_t i = 0; i < n; i++) {
		lua_pushstring(l, v[i]);
		lua_rawseti(l, -2, (lua_Integer)i + first);
	}
}

/* The user's association with an account, the one for the partition before any other. */
static const struct script_assoc *assoc_asked(const struct script_call *k)
{
	const char *account = k->job->account ? k->job->account : k->default_account;
	const struct script_assoc *any = NULL;

	for (uint32_t i = 0; account && i < k->assocs; i++) {
		const struct script_assoc *a = &k->assoc[i];

		if (strcasecmp(a->account, account) != 0)
			continue;
		if (a->partition && k->job->partition && streq(a->partition, k->job->partition))
			return a;
		if (!a->partition)
			any = a;
	}
	return any;
}

static void environment_push(struct script *s);

/* Words of a request that are no member of its message. */
static bool job_word_push(struct lua_record *r, const char *word)
{
	const struct script_call *k = r->script->call;
	const struct script_assoc *a;
	lua_State *l = r->script->lua;

	if (r->msg != k->job)
		return false;
	if (streq(word, "environment")) {
		environment_push(r->script);
	} else if (streq(word, "user_name")) {
		lua_pushstring(l, k->user_name);
	} else if (streq(word, "default_account")) {
		lua_pushstring(l, k->default_account);
	} else if (streq(word, "default_qos") || streq(word, "assoc_qos") ||
		   streq(word, "assoc_comment")) {
		a = assoc_asked(k);
		lua_pushstring(l, !a ? NULL : word[0] == 'd' ? a->default_qos :
				  word[6] == 'q' ? a->qos : a->comment);
	} else if (streq(word, "argc")) {
		whole_push(l, k->job->argv_count);
	} else if (streq(word, "spank_job_env_size")) {
		whole_push(l, k->job->spank_job_env_count);
	} else if (streq(word, "het_job_offset") || streq(word, "pack_job_offset")) {
		whole_push(l, k->het_offset);
	} else {
		return false;
	}
	return true;
}

/* Words that the message of an existing record does not have. */
static bool more_push(struct lua_record *r, const char *word)
{
	lua_State *l = r->script->lua;

	for (uint32_t i = 0; r->more && i < r->more->count; i++) {
		const struct script_word *w = &r->more->word[i];

		if (!streq(w->word, word))
			continue;
		switch (w->kind) {
		case WORD_NUMBER:
			whole_push(l, w->number);
			break;
		case WORD_YES_NO:
			lua_pushboolean(l, w->number != 0);
			break;
		case WORD_TEXT:
			lua_pushstring(l, w->text);
			break;
		case WORD_TEXTS:
			texts_push(l, w->texts, w->number, 1);
		}
		return true;
	}
	return false;
}

static int record_index(lua_State *l)
{
	struct lua_record *r = record_check(l);
	const char *word = luaL_checkstring(l, 2), *member = (const char *)r->msg;
	const struct wire_field *f;
	struct alias how;
	uint64_t n;

	if (job_word_push(r, word) || more_push(r, word))
		return 1;
	f = word_find(r->desc, word, &how);
	n = f && f->codec == C_array ? wire_load(member + f->count_off, f->count_size) : 0;
	if (f && f->codec == C_str)
		lua_pushstring(l, *(const char *const *)(member + f->off));
	else if (n && f->elem == C_str)
		texts_push(l, *(const char *const *const *)(member + f->off), n, 0);
	else if (f && f->codec <= C_flag)
		number_push(l, wire_load(member + f->off, f->size), f->size, &how);
	else if (f && f->codec == C_f64)
		lua_pushnumber(l, *(const double *)(member + f->off));
	else
		lua_pushnil(l);
	return 1;
}

static uint64_t number_take(lua_State *l, unsigned size, const struct alias *how)
{
	lua_Number n = luaL_checknumber(l, 3);
	uint64_t most = size == 8 ? UINT64_MAX : (UINT64_C(1) << 8 * size) - 1;
	uint64_t v;

	if (how->kind == OFFSET && n != NO_VAL)
		n += NICE_OFFSET;
	v = n < 0 ? (uint64_t)(int64_t)n & most :
		     n >= 18446744073709551615.0 ? NO_VAL64 : (uint64_t)n;
	if (v == NO_VAL && size < 4)
		return most - 1;

	if (how->kind == PER_CPU)
		v |= MEM_PER_CPU;
	if (how->kind == THREADS_ONLY)
		v |= CORE_SPEC_THREAD;
	return v > most ? most : v;
}

/* "gpu:1,shard:2" as the newest clients write it: "gres/gpu:1,gres/shard:2". */
static const char *gres_named(struct arena *mem, const char *list)
{
	const char *out = NULL;

	while (*list) {
		size_t n = strcspn(list, ",");

		out = arena_printf(mem, "%s%s%s%.*s", out ? out : "", out ? "," : "",
				   strncmp(list, "gres", 4) == 0 ? "" : "gres/", (int)n, list);
		list += n + (list[n] == ',');
	}
	return out;
}

/* Only of the request.  No text and an empty one are the same. */
static const struct wire_field *word_settable(const struct lua_record *r, const char *word,
					      struct alias *how)
{
	if (r->msg != r->script->call->job)
		return NULL;
	for (size_t i = 0; i < sizeof read_only / sizeof *read_only; i++)
		if (streq(read_only[i], word))
			return NULL;
	return word_find(r->desc, word, how);
}

static int record_newindex(lua_State *l)
{
	struct lua_record *r = record_check(l);
	const char *word = luaL_checkstring(l, 2), *text;
	struct arena *mem = r->script->call->mem;
	char *member = r->msg;
	struct alias how;
	const struct wire_field *f = word_settable(r, word, &how);

	if (f && f->codec == C_str) {
		text = lua_isnil(l, 3) ? "" : luaL_checkstring(l, 3);
		*(const char **)(member + f->off) = !*text ? NULL :
			how.kind == GRES ? gres_named(mem, text) : arena_strdup(mem, text);
	} else if (f && f->codec <= C_flag) {
		wire_store(member + f->off, f->size, number_take(l, f->size, &how));
	} else if (!r->script->call->job && streq(word, "admin_comment")) {
		struct script_call *k = r->script->call;

		text = luaL_checkstring(l, 3);
		luaL_argcheck(l, strlen(text) <= ADMIN_COMMENT_MAX, 3, "longer than 65535 bytes");
		k->admin_comment = arena_strdup(mem, text);
		k->record->admin_comment = *text ? k->admin_comment : NULL;
	} else {
		log_error("%s.lua: the field %s cannot be set", r->script->name, word);
	}
	return 0;
}

/* ---- the environment of a batch job ------------------------------------- */

#define ENVIRONMENT "sluice.environment"

/* There also for jobs without one, such as those of srun: it has no variables then. */
static void environment_push(struct script *s)
{
	*(struct script **)lua_newuserdatauv(s->lua, sizeof s, 0) = s;
	table_push(s->lua, ENVIRONMENT);
}

static struct script *environment_check(lua_State *l)
{
	struct script *s = *(struct script **)table_behind(l, ENVIRONMENT);

	if (!s->call)
		luaL_error(l, "the environment of an earlier job was used");
	return s;
}

static uint32_t environment_find(const struct job_desc_msg *j, const char *name)
{
	size_t len = strlen(name);
	uint32_t i;

	/* a client may have sent an entry without a text */
	for (i = 0; i < j->environment_count; i++)
		if (j->environment[i] && !strncmp(j->environment[i], name, len) &&
		    j->environment[i][len] == '=')
			break;
	return i;
}

static int environment_index(lua_State *l)
{
	struct script *s = environment_check(l);
	const struct job_desc_msg *j = s->call->job;
	const char *name = luaL_checkstring(l, 2);
	uint32_t i = environment_find(j, name);

	lua_pushstring(l, i < j->environment_count ? j->environment[i] + strlen(name) + 1 : NULL);
	return 1;
}

static int environment_newindex(lua_State *l)
{
	struct script *s = environment_check(l);
	struct job_desc_msg *j = s->call->job;
	const char *name = luaL_checkstring(l, 2), *value = luaL_checkstring(l, 3);
	uint32_t i = environment_find(j, name);

	if (!j->environment_count) {
		log_info("job_submit.lua: only batch jobs have an environment; %s is not set", name);
		return 0;
	}
	if (i == j->environment_count) {
		const char **more = arena_alloc(s->call->mem, (i + 1) * sizeof *more);

		memcpy(more, j->environment, i * sizeof *more);
		j->environment = more;
		j->environment_count++;
	}
	j->environment[i] = arena_printf(s->call->mem, "%s=%s", name, value);
	return 0;
}

static void metatable_new(lua_State *l, const char *name, lua_CFunction get, lua_CFunction set)
{
	luaL_newmetatable(l, name);
	lua_pushcfunction(l, get);
	lua_setfield(l, -2, "__index");
	lua_pushcfunction(l, set);
	lua_setfield(l, -2, "__newindex");
	lua_pop(l, 1);
}

void records_open(lua_State *l)
{
	lua_newtable(l);                /* it keeps no table that nobody else has */
	lua_newtable(l);
	lua_pushliteral(l, "k");
	lua_setfield(l, -2, "__mode");
	lua_setmetatable(l, -2);
	lua_setfield(l, LUA_REGISTRYINDEX, BEHIND);
	metatable_new(l, RECORD, record_index, record_newindex);
	metatable_new(l, ENVIRONMENT, environment_index, environment_newindex);
}
