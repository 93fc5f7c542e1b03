/* SPDX-License-Identifier: Apache-2.0
 *
 * The table "slurm" of a script: constants, the log, and what it may ask for. */
#include <errno.h>

#include "conf/value.h"
#include "slurmctld/filter/script_i.h"
#include "wire/base/log.h"
#include "wire/proto/job.h"
#include "wire/states.h"

/* ---- the table "slurm" -------------------------------------------------- */

static void (*other_log)(enum log_level level, const char *text);

void library_log_to(void (*fn)(enum log_level level, const char *text))
{
	other_log = fn;
}

static void script_log(lua_State *l, enum log_level level, const char *text)
{
	if (other_log)
		other_log(level, text);
	else
		log_line(level, "%s.lua: %s", script_of(l)->name, text);
}

/* string.format of the arguments; the text stays on the stack. */
static const char *text_format(lua_State *l)
{
	int n = lua_gettop(l);

	lua_getglobal(l, "string");
	lua_getfield(l, -1, "format");
	lua_remove(l, -2);
	lua_insert(l, 1);
	lua_call(l, n, 1);
	return luaL_checkstring(l, -1);
}

/* slurm.log_info(format, ...) and its relatives; the level is the function's. */
static int slurm_log_format(lua_State *l)
{
	enum log_level level = (enum log_level)lua_tointeger(l, lua_upvalueindex(1));

	script_log(l, level, text_format(l));
	return 0;
}

/* slurm.log(level, text): 0 is for everybody, more for those who look closer. */
static int slurm_log(lua_State *l)
{
	static const enum log_level levels[] = { LVL_INFO, LVL_VERBOSE, LVL_DEBUG, LVL_DEBUG2,
						 LVL_DEBUG3, LVL_DEBUG4 };
	bool alone = lua_gettop(l) == 1;        /* a text without a level */
	lua_Integer n = alone ? 0 : luaL_checkinteger(l, 1);

	script_log(l, levels[n < 0 ? 0 : n > 5 ? 5 : n], luaL_optstring(l, alone ? 1 : 2, ""));
	return 0;
}

static int slurm_error(lua_State *l)
{
	script_log(l, LVL_ERROR, luaL_optstring(l, 1, ""));
	return 0;
}

static void user_tell(struct script *s, const char *text)
{
	if (s->call)
		s->call->user_msg = s->call->user_msg ?
			arena_printf(s->call->mem, "%s\n%s", s->call->user_msg, text) :
			arena_strdup(s->call->mem, text);
}

static int slurm_log_user(lua_State *l)
{
	user_tell(lua_touserdata(l, lua_upvalueindex(1)), text_format(l));
	return 0;
}

static int slurm_user_msg(lua_State *l)
{
	user_tell(lua_touserdata(l, lua_upvalueindex(1)), luaL_optstring(l, 1, ""));
	return 0;
}

/* Nothing for a name that no QOS has; 0 for no name. */
static int slurm_qos_priority(lua_State *l)
{
	const struct script *s = lua_touserdata(l, lua_upvalueindex(1));
	const char *name = luaL_optstring(l, 1, NULL);

	if (!name) {
		lua_pushinteger(l, 0);
		return 1;
	}
	for (uint32_t i = 0; s->call && i < s->call->qoses; i++)
		if (s->call->qos[i].name && strcasecmp(s->call->qos[i].name, name) == 0) {
			whole_push(l, s->call->qos[i].priority);
			return 1;
		}
	log_error("%s.lua: get_qos_priority: no QOS has the name %s", script_of(l)->name, name);
	return 0;
}

/* "1-00:00:00" to minutes. */
static int slurm_time_minutes(lua_State *l)
{
	uint32_t minutes;

	if (!value_minutes(luaL_optstring(l, 1, ""), &minutes))
		minutes = NO_VAL;
	lua_pushinteger(l, (int32_t)minutes);   /* -1 without a limit, -2 for what is no time */
	return 1;
}

static const struct {
	const char *name;
	lua_Number value;
} constants[] = {
	{ "SUCCESS", 0 }, { "ERROR", -1 }, { "FAILURE", -1 },
	{ "NO_VAL", NO_VAL }, { "NO_VAL16", NO_VAL16 }, { "NO_VAL8", NO_VAL8 },
	{ "NO_VAL64", (lua_Number)NO_VAL64 }, { "INFINITE", INFINITE },
	{ "INFINITE64", 18446744073709551615.0 }, { "MEM_PER_CPU", (lua_Number)MEM_PER_CPU },
	{ "NICE_OFFSET", NICE_OFFSET }, { "SHARED_FORCE", 0x8000 },
	{ "JOB_SHARED_NONE", 0 }, { "JOB_SHARED_OK", 1 }, { "JOB_SHARED_USER", 2 },
	{ "JOB_SHARED_MCS", 3 }, { "ALLOC_SID_ADMIN_HOLD", 1 }, { "ALLOC_SID_USER_HOLD", 2 },
	{ "MAIL_JOB_BEGIN", 1 }, { "MAIL_JOB_END", 2 }, { "MAIL_JOB_FAIL", 4 },
	{ "MAIL_JOB_REQUEUE", 8 }, { "MAIL_JOB_TIME100", 16 }, { "MAIL_JOB_TIME90", 32 },
	{ "MAIL_JOB_TIME80", 64 }, { "MAIL_JOB_TIME50", 128 }, { "MAIL_JOB_STAGE_OUT", 256 },
	{ "MAIL_INVALID_DEPEND", 1024 },
	{ "GRES_DISABLE_BIND", GRES_DISABLE_BIND }, { "GRES_ENFORCE_BIND", GRES_ENFORCE_BIND },
	{ "KILL_INV_DEP", KILL_INV_DEP }, { "NO_KILL_INV_DEP", NO_KILL_INV_DEP },
	{ "SPREAD_JOB", SPREAD_JOB }, { "USE_MIN_NODES", USE_MIN_NODES },
	{ "STEPMGR_ENABLED", (lua_Number)STEPMGR_ENABLED },
	{ "CONSOLIDATE_SEGMENTS", (lua_Number)CONSOLIDATE_SEGMENTS },
	{ "SPREAD_SEGMENTS", (lua_Number)SPREAD_SEGMENTS },
	{ "GRES_ALLOW_TASK_SHARING", (lua_Number)GRES_ALLOW_TASK_SHARING },
	{ "GRES_MULT_TASKS_PER_SHARING", (lua_Number)GRES_MULT_TASKS_PER_SHARING },
	{ "GRES_ONE_TASK_PER_SHARING", (lua_Number)GRES_ONE_TASK_PER_SHARING },
	{ "EXPEDITED_REQUEUE", (lua_Number)EXPEDITED_REQUEUE },
	{ "MAIL_JOB_TIME890", 32 },     /* so it is called in every release */
	{ "SLURM_SUCCESS", 0 }, { "SLURM_ERROR", -1 }, { "EINPROGRESS", EINPROGRESS },
	/* numbers that had another name before, or have one now */
	{ "ESLURM_MAX_JOB_COUNT", E_ERROR_ON_DESC_TO_RECORD_COPY },
	{ "ESLURM_TAKEOVER_NO_HEARTBEAT", E_TASKDIST_REQUIRES_OVERCOMMIT },
	{ "ESLURM_MISSING_WORK_DIR", E_INVALID_BLOCK_STATE },
	{ "ESLURM_INVALID_NAMESPACE_CHANGE", E_INVALID_JOB_CONTAINER_CHANGE },
	{ "ESLURM_AUTH_EXPIRED", E_AUTH_FOPEN_ERROR }, { "ESLURM_ROLLUP_IN_PROGRESS", 7015 },
	{ "ESLURMD_STEP_NOTRUNNING", E_D_JOB_NOTRUNNING },
};

static const struct {
	const char *name;
	int number;
} errors[] = {
#define ERR(name, number, text) { #name, number },
#include "wire/base/err.def"
#undef ERR
};

/* The names of errors in scripts: those of our table with what their range has in front. */
static const char *error_prefix(const char *name, int number)
{
	if (number < 2000)
		return number >= 1800 && number < 1900 ? "SLURM" : "SLURM_";
	if (number >= 3000 && number < 4000)
		return "E";
	if (number >= 4000 && number < 5000)
		return number < 4100 ? "ESLURM" : "";
	return strncmp(name, "PROTOCOL_SOCKET", 15) == 0 ? "SLURM_" : "ESLURM_";
}

static void errors_set(lua_State *l)
{
	char name[128];

	for (size_t i = 0; i < sizeof errors / sizeof *errors; i++) {
		snprintf(name, sizeof name, "%s%s", error_prefix(errors[i].name, errors[i].number),
			 errors[i].name);
		lua_pushinteger(l, errors[i].number);
		lua_setfield(l, -2, name);
	}
}

static const struct {
	const char *name;
	enum log_level level;
} loggers[] = {
	{ "log_error", LVL_ERROR }, { "log_info", LVL_INFO }, { "log_verbose", LVL_VERBOSE },
	{ "log_debug", LVL_DEBUG }, { "log_debug2", LVL_DEBUG2 }, { "log_debug3", LVL_DEBUG3 },
	{ "log_debug4", LVL_DEBUG4 },
};

/* slurm.jobs: every job by its number as a text.  Few scripts look at them, and then
 * not at each submission, so they are decoded when they are asked for. */
static void jobs_push(struct script *s, lua_State *l)
{
	struct script_call *k = s->call;

	lua_newtable(l);
	for (uint32_t i = 0; i < k->job_pieces; i++) {
		struct wire_in in = { .p = k->jobs[i].p, .end = k->jobs[i].p + k->jobs[i].len,
				      .mem = k->mem };

		while (in.p < in.end && !in.failed) {
			struct job_info_members *j = arena_alloc(k->mem, sizeof *j);
			char id[16];

			wire_unpack(&in, &job_info_members_desc, j, WIRE_VERSION_NEWEST);
			j->std_out = j->std_out_told;
			snprintf(id, sizeof id, "%u", j->step_id.job_id);
			record_push(s, &job_info_members_desc, j, NULL);
			lua_setfield(l, -2, id);
		}
	}
}

/* What is not in the table "slurm". */
static int slurm_index(lua_State *l)
{
	struct script *s = lua_touserdata(l, lua_upvalueindex(1));

	if (!s->call || !s->call->job || !streq(lua_tostring(l, 2), "jobs"))
		return 0;
	jobs_push(s, l);
	lua_pushvalue(l, -1);
	lua_setfield(l, 1, "jobs");
	return 1;
}

static const struct {
	const char *name;
	lua_CFunction fn;
} functions[] = {
	{ "log", slurm_log }, { "error", slurm_error }, { "log_user", slurm_log_user },
	{ "user_msg", slurm_user_msg }, { "get_qos_priority", slurm_qos_priority },
	{ "time_str2mins", slurm_time_minutes }, { "to_json", convert_to_json },
	{ "from_json", convert_from_json }, { "to_yaml", convert_to_yaml },
	{ "from_yaml", convert_from_yaml },
};

/* string.format as in Lua 5.1, with which Debian builds Slurm: "%d" takes any number.  The upvalue is Lua's own. */
static int format_any_number(lua_State *l)
{
	const char *p = luaL_checkstring(l, 1);

	for (int i = 2; (p = strchr(p, '%')) && *(p += 1 + strspn(p + 1, "-+ #.0123456789")); i += *p++ != '%') {
		lua_Number n = lua_tonumber(l, i);

		if (!strchr("cdiouxX", *p) || !lua_isnumber(l, i) || lua_isinteger(l, i))
			continue;
		lua_pushinteger(l, n >= -0x1p63 && n < 0x1p63 ? (lua_Integer)n : n > 0 && n < 0x1p64 ? (lua_Integer)(uint64_t)n : LUA_MININTEGER);
		lua_replace(l, i);
	}
	return lua_tocfunction(l, lua_upvalueindex(1))(l);
}

static void as_lua_51(lua_State *l)
{
	(void)luaL_dostring(l, "unpack, loadstring, table.getn, math.pow = table.unpack, load, rawlen, function(a, b) return a ^ b end");
	lua_getglobal(l, "string");
	lua_getfield(l, -1, "format");
	lua_pushcclosure(l, format_any_number, 1);
	lua_setfield(l, -2, "format");
	lua_pop(l, 1);
}

void library_open(struct script *s, lua_State *l, const char *cluster)
{
	as_lua_51(l);
	lua_newtable(l);
	for (size_t i = 0; i < sizeof constants / sizeof *constants; i++) {
		if (constants[i].value < 9e18)
			lua_pushinteger(l, (lua_Integer)constants[i].value);
		else
			lua_pushnumber(l, constants[i].value);
		lua_setfield(l, -2, constants[i].name);
	}
	errors_set(l);
	for (int i = 0; i < 2; i++) {   /* for what a script does while it is loaded */
		lua_newtable(l);
		lua_setfield(l, -2, i ? "jobs" : "reservations");
	}
	for (size_t i = 0; i < sizeof loggers / sizeof *loggers; i++) {
		lua_pushinteger(l, loggers[i].level);
		lua_pushcclosure(l, slurm_log_format, 1);
		lua_setfield(l, -2, loggers[i].name);
	}
	for (size_t i = 0; i < sizeof functions / sizeof *functions; i++) {
		lua_pushlightuserdata(l, s);
		lua_pushcclosure(l, functions[i].fn, 1);
		lua_setfield(l, -2, functions[i].name);
	}
	lua_pushliteral(l, "BUSY");
	lua_setfield(l, -2, "SLURM_BB_BUSY");
	lua_pushstring(l, cluster);
	lua_setfield(l, -2, "CLUSTER_NAME");
	lua_newtable(l);
	lua_pushlightuserdata(l, s);
	lua_pushcclosure(l, slurm_index, 1);
	lua_setfield(l, -2, "__index");
	lua_setmetatable(l, -2);
	lua_setglobal(l, "slurm");
}
