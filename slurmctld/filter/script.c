/* SPDX-License-Identifier: Apache-2.0
 *
 * A site's job_submit.lua or jobcomp.lua: loaded, loaded again when it changed, and run. */
#include <libgen.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "conf/conf.h"
#include "slurmctld/filter/pattern.h"
#include "slurmctld/filter/script_i.h"
#include "wire/base/log.h"
#include "wire/proto/job.h"
#include "wire/proto/part.h"
#include "wire/proto/resv.h"

#define TIME_LIMIT_SEC 10       /* for one request; then it is refused */
#define HOOK_EVERY 100000       /* instructions between two looks at the clock */

static time_t seconds_now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec;
}

static void time_look(lua_State *l)
{
	const struct script *s = script_of(l);

	if (s->call && s->end && seconds_now() > s->end)
		luaL_error(l, "ran for more than %d seconds", TIME_LIMIT_SEC);
}

/* ---- loading ------------------------------------------------------------ */

/* A line with "]]" may end a long comment or string, and go on. */
static bool is_comment(const char *line)
{
	return !strncmp(line + strspn(line, " \t"), "--", 2) && !strchr(line, ']');
}

/* What the file speaks of, by its words.  Other files that it reads may speak of anything. */
static unsigned spoken_of(const char *path)
{
	static const struct {
		const char *word;
		unsigned reads;
	} words[] = {
		{ "jobs", SCRIPT_READS_JOBS }, { "script", SCRIPT_READS_SCRIPTS },
		{ "argv", SCRIPT_READS_SCRIPTS }, { "require", ~0u }, { "dofile", ~0u },
		{ "loadfile", ~0u },
	};
	FILE *f = fopen(path, "re");
	unsigned found = 0;
	char *line = NULL;
	size_t cap = 0;

	while (f && getline(&line, &cap, f) > 0)
		for (size_t i = 0; i < sizeof words / sizeof *words; i++)
			if (strstr(line, words[i].word) && !is_comment(line))
				found |= words[i].reads;
	free(line);
	if (f)
		fclose(f);
	return found;
}

static enum err script_load(struct script *s, const char *cluster, struct err_text *why)
{
	lua_State *l = luaL_newstate();
	struct stat st;

	if (stat(s->path, &st)) {
		lua_close(l);
		return err_set(why, E_FAIL, "%s: %m", s->path);
	}
	script_of(l) = s;
	luaL_openlibs(l);
	pattern_open(l, time_look);
	records_open(l);
	commands_open(l);
	library_open(s, l, cluster);
	s->changed = st.st_mtim;        /* one with errors is not tried again and again */
	if (luaL_dofile(l, s->path)) {
		err_set(why, E_FAIL, "%s", lua_tostring(l, -1));
		lua_close(l);
		return E_FAIL;
	}
	for (int i = 0; s->functions[i]; i++) {
		const char *name = s->functions[i];

		if (lua_getglobal(l, name) != LUA_TFUNCTION) {
			lua_close(l);
			return err_set(why, E_FAIL, "%s: required function %s not present",
				       s->path, name);
		}
		lua_pop(l, 1);
	}
	if (s->lua)
		lua_close(s->lua);
	s->lua = l;
	s->reads = spoken_of(s->path);
	return E_OK;
}

unsigned script_reads(const struct script *s)
{
	return s->reads;
}

enum err script_open(enum script_kind kind, const struct conf *conf, struct script **out,
		     struct err_text *why)
{
	return script_open_beside(kind, conf->path, conf->clustername, out, why);
}

enum err script_open_beside(enum script_kind kind, const char *conf_path, const char *cluster, struct script **out,
			    struct err_text *why)
{
	static const struct { const char *name, *functions[12]; } kinds[] = {
		[SCRIPT_JOB_SUBMIT] = { "job_submit", { "slurm_job_submit", "slurm_job_modify" } },
		[SCRIPT_JOBCOMP] = { "jobcomp", { "slurm_jobcomp_log_record" } },
		[SCRIPT_BURST_BUFFER] = { "burst_buffer", {
			"slurm_bb_job_process", "slurm_bb_pools", "slurm_bb_setup", "slurm_bb_data_in", "slurm_bb_real_size", "slurm_bb_paths",
			"slurm_bb_pre_run", "slurm_bb_post_run", "slurm_bb_data_out", "slurm_bb_job_teardown", "slurm_bb_get_status" } },
	};
	struct script *s = mem_zalloc(sizeof *s);
	char *beside = mem_strdup(conf_path);
	enum err e;

	s->name = kinds[kind].name;
	s->functions = kinds[kind].functions;
	s->path = mem_printf("%s/%s.lua", dirname(beside), s->name);
	free(beside);
	e = script_load(s, cluster, why);
	if (e) {
		script_close(s);
		return e;
	}
	*out = s;
	return E_OK;
}

void script_close(struct script *s)
{
	if (!s)
		return;
	if (s->lua)
		lua_close(s->lua);
	free(s->path);
	free(s);
}

static void script_renew(struct script *s)
{
	struct err_text why = { "" };
	char cluster[256] = "";
	struct stat st;

	if (stat(s->path, &st) || (st.st_mtim.tv_sec == s->changed.tv_sec &&
				   st.st_mtim.tv_nsec == s->changed.tv_nsec))
		return;
	lua_getglobal(s->lua, "slurm");
	lua_getfield(s->lua, -1, "CLUSTER_NAME");
	snprintf(cluster, sizeof cluster, "%s", lua_tostring(s->lua, -1));
	lua_pop(s->lua, 2);
	if (script_load(s, cluster, &why))
		log_error("%s/lua: %s; the script as it was before goes on", s->name, why.text);
	else
		log_info("%s/lua: %s was loaded again", s->name, s->path);
}

/* ---- running ------------------------------------------------------------ */

static void on_instructions(lua_State *l, lua_Debug *d)
{
	(void)d;
	time_look(l);
}

static void parts_push(struct script *s, struct script_call *k)
{
	lua_newtable(s->lua);
	for (uint32_t i = 0; i < k->parts; i++) {
		record_push(s, &partition_info_members_desc, &k->part[i], NULL);
		lua_setfield(s->lua, -2, k->part[i].name);
	}
}

/* slurm.reservations: by name, as they were when the request came.  Jobs of the call
 * before are forgotten. */
static void resvs_set(struct script *s, struct script_call *k)
{
	lua_getglobal(s->lua, "slurm");
	lua_newtable(s->lua);
	for (uint32_t i = 0; i < k->resvs; i++) {
		record_push(s, &reserve_info_members_desc, &k->resv[i], &k->resv_more[i]);
		lua_setfield(s->lua, -2, k->resv[i].name);
	}
	lua_setfield(s->lua, -2, "reservations");
	lua_pushnil(s->lua);
	lua_setfield(s->lua, -2, "jobs");
	lua_pop(s->lua, 1);
}

static void call_begin(struct script *s, struct script_call *k)
{
	script_renew(s);
	s->call = k;
	s->serial++;
	if (!k->end)    /* a crontab may be thousands of jobs, and others wait for their turn */
		k->end = seconds_now() + TIME_LIMIT_SEC;
	s->end = k->end;
	lua_sethook(s->lua, on_instructions, LUA_MASKCOUNT, HOOK_EVERY);
}

static void call_end(struct script *s)
{
	lua_settop(s->lua, 0);
	lua_gc(s->lua, LUA_GCSTEP, 200);
	s->call = NULL;
}

enum err script_log_record(struct script *s, struct script_call *k)
{
	bool failed;

	call_begin(s, k);
	lua_getglobal(s->lua, s->functions[0]);
	record_push(s, &job_info_members_desc, k->record, &k->more);
	failed = lua_pcall(s->lua, 1, 0, 0);
	if (failed)
		log_error("jobcomp/lua: %s", lua_isstring(s->lua, -1) ? lua_tostring(s->lua, -1) : "an error without a text");
	call_end(s);
	return failed ? E_FAIL : E_OK;
}

enum err filter_script_run(struct script *s, struct script_call *k)
{
	enum err rc = E_OK;
	int args = 3;

	call_begin(s, k);
	resvs_set(s, k);
	lua_getglobal(s->lua, k->record ? "slurm_job_modify" : "slurm_job_submit");
	record_push_job(s);
	if (k->record) {
		record_push(s, &job_info_members_desc, k->record, &k->more);
		args++;
	}
	parts_push(s, k);
	whole_push(s->lua, k->uid);
	if (seconds_now() > s->end) {
		k->user_msg = arena_printf(k->mem, "job_submit.lua ran for more than %d seconds",
					   TIME_LIMIT_SEC);
		rc = E_FAIL;
	} else if (lua_pcall(s->lua, args, 1, 0)) {
		const char *text = lua_tostring(s->lua, -1);

		log_error("job_submit/lua: %s: %s", s->path, text);
		k->user_msg = arena_strdup(k->mem, text);
		rc = E_FAIL;
	} else if (lua_isnumber(s->lua, -1)) {
		rc = (enum err)(int)lua_tonumber(s->lua, -1);
	} else {
		log_info("job_submit/lua: %s: non-numeric return code", s->path);
	}
	call_end(s);
	return rc;
}
