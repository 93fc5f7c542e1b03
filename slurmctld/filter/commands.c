/* SPDX-License-Identifier: Apache-2.0
 *
 * os.execute() and io.popen() of a script.  Lua's own would hand the signal mask of our thread to the command, in
 * which all signals are blocked: not even `timeout` could end it. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "slurmctld/filter/script_i.h"

struct command {
	luaL_Stream stream;
	pid_t pid;
};

/* fd becomes the command's descriptor `as`, unless it is -1.  Returns 0, or the number of an error. */
static int command_start(const char *line, int fd, int as, pid_t *pid)
{
	char *const argv[] = { (char *)"sh", (char *)"-c", (char *)line, NULL };
	posix_spawn_file_actions_t files;
	posix_spawnattr_t how;
	sigset_t none, all;
	int e;

	sigemptyset(&none);
	sigfillset(&all);
	posix_spawnattr_init(&how);
	posix_spawnattr_setsigmask(&how, &none);
	posix_spawnattr_setsigdefault(&how, &all);
	posix_spawnattr_setflags(&how, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
	posix_spawn_file_actions_init(&files);
	if (fd >= 0)
		posix_spawn_file_actions_adddup2(&files, fd, as);
	e = posix_spawn(pid, "/bin/sh", &files, &how, argv, environ);
	posix_spawn_file_actions_destroy(&files);
	posix_spawnattr_destroy(&how);
	return e;
}

static int command_result(lua_State *l, pid_t pid)
{
	int status = -1;

	while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
		;
	if (status != -1)
		errno = 0;
	return luaL_execresult(l, status);
}

static int os_execute(lua_State *l)
{
	pid_t pid;

	if (lua_isnoneornil(l, 1)) {    /* is there a shell? */
		lua_pushboolean(l, true);
		return 1;
	}
	errno = command_start(luaL_checkstring(l, 1), -1, 0, &pid);
	return errno ? luaL_fileresult(l, 0, NULL) : command_result(l, pid);
}

static int command_close(lua_State *l)
{
	struct command *k = luaL_checkudata(l, 1, LUA_FILEHANDLE);

	(void)fclose(k->stream.f);
	return command_result(l, k->pid);
}

static int io_popen(lua_State *l)
{
	const char *line = luaL_checkstring(l, 1), *mode = luaL_optstring(l, 2, "r");
	int ends[2], writes = *mode == 'w', e;
	struct command *k;

	luaL_argcheck(l, (writes || *mode == 'r') && !mode[1], 2, "invalid mode");
	k = lua_newuserdata(l, sizeof *k);
	k->stream.closef = NULL;        /* not open yet */
	luaL_setmetatable(l, LUA_FILEHANDLE);
	if (pipe2(ends, O_CLOEXEC) < 0)
		return luaL_fileresult(l, 0, line);
	k->stream.f = fdopen(ends[writes], mode);
	e = k->stream.f ? command_start(line, ends[!writes], !writes, &k->pid) : errno;
	close(ends[!writes]);
	if (!e) {
		k->stream.closef = command_close;
		return 1;
	}
	(void)(k->stream.f ? fclose(k->stream.f) : close(ends[writes]));
	errno = e;
	return luaL_fileresult(l, 0, line);
}

void commands_open(lua_State *l)
{
	lua_getglobal(l, "os");
	lua_pushcfunction(l, os_execute);
	lua_setfield(l, -2, "execute");
	lua_getglobal(l, "io");
	lua_pushcfunction(l, io_popen);
	lua_setfield(l, -2, "popen");
	lua_pop(l, 2);
}
