/* SPDX-License-Identifier: Apache-2.0
 *
 * What the files behind script.h share. */
#ifndef SLURMCTLD_FILTER_SCRIPT_I_H
#define SLURMCTLD_FILTER_SCRIPT_I_H

#include <lauxlib.h>
#include <lua.h>
#include <lualib.h>
#include <time.h>

#include "slurmctld/filter/script.h"
#include "wire/base/log.h"

struct script {
	lua_State *lua;
	const char *name;               /* of its file, without ".lua" */
	const char *const *functions;   /* that it must have, until NULL */
	char *path;
	struct timespec changed;        /* of the file that is loaded */
	struct script_call *call;       /* under way */
	uint64_t serial;                /* of that call */
	time_t end;                     /* monotonic: it may run until then; 0: for ever */
	_Atomic unsigned reads;         /* READS_*: what it speaks of */
};

/* Coroutines inherit it. */
#define script_of(l) (*(struct script **)lua_getextraspace(l))

/* ---- records.c --------------------------------------------------------- */
/* Once for each state of Lua, before the others. */
void records_open(lua_State *l);
/* commands.c: puts os.execute() and io.popen() in the place of Lua's. */
void commands_open(lua_State *l);
/* A record as a value of Lua.  more: what its message does not say; may be NULL. */
void record_push(struct script *s, const struct wire_desc *d, void *msg,
		 const struct script_words *more);
/* The job that the script may change. */
void record_push_job(struct script *s);
/* Whole numbers are printed without a point. */
void whole_push(lua_State *l, uint64_t v);

/* ---- library.c --------------------------------------------------------- */
/* The global table "slurm". */
void library_open(struct script *s, lua_State *l, const char *cluster);
/* What scripts of this process log goes to that function, not into its own log. */
void library_log_to(void (*fn)(enum log_level level, const char *text));

/* ---- convert.c --------------------------------------------------------- */
/* Functions for Lua: a value to text and back.  Errors are errors of the script. */
int convert_to_json(lua_State *l);
int convert_from_json(lua_State *l);
int convert_to_yaml(lua_State *l);
int convert_from_yaml(lua_State *l);

#endif
