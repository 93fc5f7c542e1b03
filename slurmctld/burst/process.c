/* SPDX-License-Identifier: Apache-2.0
 *
 * The process of one call: it makes the files that the function is given, loads burst_buffer.lua and calls it. */
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/descriptors.h"
#include "slurmctld/burst/calls.h"
#include "slurmctld/filter/script_i.h"
#include "wire/proto/job.h"

#define PATHS_MAX 65536         /* the variables are a part of the job's row */

/* What the functions get.  A digit is that ARG_; s: the job's script, f: the file for paths, i: job_info,
 * w: the words of the user. */
static const char *const takes[CALL_COUNT] = {
	[CALL_SETUP] = "23456si", [CALL_DATA_IN] = "2s34i", [CALL_TEST_DATA_IN] = "2s34i", [CALL_REAL_SIZE] = "234i",
	[CALL_PATHS] = "2sf34i", [CALL_PRE_RUN] = "2s34i", [CALL_POST_RUN] = "2s34i", [CALL_DATA_OUT] = "2s34i",
	[CALL_TEST_DATA_OUT] = "2s34i", [CALL_TEARDOWN] = "2s734", [CALL_JOB_PROCESS] = "s34i", [CALL_POOLS] = "",
	[CALL_GET_STATUS] = "34w",
};
static_assert(ARG_JOB == 2 && ARG_UID == 3 && ARG_GID == 4 && ARG_POOL == 5 && ARG_BYTES == 6 && ARG_HURRY == 7, "see takes[]");

struct given {
	enum burst_call function;
	char **argv;
	const char *dir, *script, *paths;       /* names of files */
	struct job_info_members job;
	struct arena mem;
};

static void tell(int kind, const char *text)
{
	if (dprintf(CALL_SOCKET, "%c%.*s%c", kind, SAID_MAX, text, '\0') < 0)
		kill(0, SIGKILL);
}

static void tell_log(enum log_level level, const char *text)
{
	tell('0' + (int)level, text);
}

[[noreturn]] static void leave(bool good, const char *said)
{
	(void)fflush(NULL);     /* files that the script has not closed */
	tell(good ? SAID_GOOD : SAID_BAD, said);
	_exit(0);
}

[[noreturn]] static void fail_for(struct given *g, const char *path)
{
	leave(false, arena_printf(&g->mem, "%s: %s", path, strerror(errno)));
}

static void on_orphaned(int number)
{
	(void)number;
	kill(0, SIGKILL);
}

/* The next slurmctld makes the call again, so nothing of this one may go on beside it. */
static void end_with_parent(void)
{
	struct pollfd parent = { .fd = CALL_SOCKET };
	sigset_t none;

	(void)signal(SIGRTMIN, on_orphaned);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	prctl(PR_SET_PDEATHSIG, SIGRTMIN);
	if (poll(&parent, 1, 0))
		_exit(1);
}

/* Under another name first: what an earlier function has left running may be reading it. */
static const char *file_put(struct given *g, const char *name, const char *text)
{
	const char *path = arena_printf(&g->mem, "%s/%s", g->dir, name), *fresh = arena_printf(&g->mem, "%s.new", path);
	int fd = open(fresh, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);

	if (fd < 0 || dprintf(fd, "%s", text) < 0 || close(fd) < 0 || rename(fresh, path) < 0)
		fail_for(g, path);
	return path;
}

static void files_make(struct given *g, const char *script)
{
	if (g->function == CALL_JOB_PROCESS) {          /* nothing is to be left of a job that is refused */
		int fd = memfd_create("script", MFD_CLOEXEC);

		g->script = arena_printf(&g->mem, "/proc/%d/fd/%d", (int)getpid(), fd);
		if (fd < 0 || dprintf(fd, "%s", script) < 0)
			fail_for(g, "a file for the script");
		return;
	}
	g->dir = arena_printf(&g->mem, "%s/job.%s", g->argv[ARG_DIR], g->argv[ARG_JOB]);
	if ((mkdir(g->argv[ARG_DIR], 0700) < 0 && errno != EEXIST) || (mkdir(g->dir, 0700) < 0 && errno != EEXIST))
		fail_for(g, g->dir);
	g->script = file_put(g, "script", script);
	if (g->function == CALL_PATHS)
		g->paths = file_put(g, "path", "");
}

/* The descriptor is at the file's end, so commands of the script read nothing from it. */
static void input_read(struct given *g)
{
	off_t size = lseek(STDIN_FILENO, 0, SEEK_END);
	const char *bytes = size > 0 ? mmap(NULL, (size_t)size, PROT_READ, MAP_PRIVATE, STDIN_FILENO, 0) : MAP_FAILED;
	struct wire_in in = { .mem = &g->mem };

	if (bytes == MAP_FAILED)
		fail_for(g, "stdin");
	in.p = (const uint8_t *)bytes + strlen(bytes) + 1;
	in.end = (const uint8_t *)bytes + size;
	if (in.p == in.end)
		return;
	wire_unpack(&in, &job_info_members_desc, &g->job, WIRE_VERSION_NEWEST);
	if (in.failed)
		leave(false, "the job's record cannot be read");
	g->job.std_out = g->job.std_out_told;
	files_make(g, bytes);
}

static const char *paths_read(struct given *g)
{
	char *text = arena_zalloc(&g->mem, PATHS_MAX + 1);
	int fd = open(g->paths, O_RDONLY | O_CLOEXEC);
	ssize_t n = fd < 0 ? -1 : read(fd, text, PATHS_MAX + 1);

	if (n < 0)
		fail_for(g, g->paths);
	if (n > PATHS_MAX)
		leave(false, "it has written more than 64 KB of variables");
	return text;
}

static int file_remove(const char *path, const struct stat *st, int kind, struct FTW *where)
{
	(void)st, (void)kind, (void)where;
	return remove(path);
}

/* Is the function on the stack slurm_bb_get_status of a script for 22.05, which gets the user's words alone? */
static bool is_of_22_05(lua_State *l)
{
	bool polls = lua_getglobal(l, burst_call_name[CALL_TEST_DATA_IN]) != LUA_TNIL;
	lua_Debug about;

	lua_copy(l, -2, -1);
	return lua_getinfo(l, ">u", &about) && !about.nparams && !polls;
}

static void arguments_push(struct script *s, struct given *g)
{
	lua_State *l = s->lua;

	for (const char *p = g->function == CALL_GET_STATUS && is_of_22_05(l) ? "w" : takes[g->function]; *p; p++)
		if (*p == 'i')
			record_push(s, &job_info_members_desc, &g->job, NULL);
		else if (*p != 'w')
			lua_pushstring(l, *p == 's' ? g->script : *p == 'f' ? g->paths : g->argv[*p - '0']);
		else
			for (char **w = g->argv + ARG_COUNT; *w && lua_checkstack(l, 1); w++)
				lua_pushstring(l, *w);
}

/* Returns what a function that went well has said. */
static const char *function_call(struct script *s, struct given *g)
{
	lua_State *l = s->lua;
	const char *said;

	lua_settop(l, 0);
	if (lua_getglobal(l, burst_call_name[g->function]) != LUA_TFUNCTION)
		return "";      /* scripts for releases before 24.05 test nothing */
	arguments_push(s, g);
	if (lua_pcall(l, lua_gettop(l) - 1, LUA_MULTRET, 0))
		leave(false, lua_isstring(l, -1) ? lua_tostring(l, -1) : "an error without a text");
	said = lua_gettop(l) < 2 || lua_isnil(l, 2) ? "" : lua_tostring(l, 2);
	if (!said || (lua_gettop(l) && !lua_isnumber(l, 1)))
		leave(false, "it has to return a number, and may return a text after that");
	if (lua_gettop(l) && lua_tonumber(l, 1) != 0)
		leave(false, said);
	return said;
}

int burst_main(int argc, char **argv)
{
	struct given g = { .argv = argv };
	struct script_call call = { .mem = &g.mem, .record = &g.job };
	struct err_text why = { "" };
	struct script *s = NULL;
	const char *said;

	while (argc >= ARG_COUNT && g.function < CALL_COUNT && !streq(argv[ARG_FUNCTION], burst_call_name[g.function]))
		g.function++;
	if (argc < ARG_COUNT || g.function == CALL_COUNT)
		return 2;
	prctl(PR_SET_NAME, "burst_buffer");
	descriptors_close(CALL_SOCKET + 1, NULL, 0);
	descriptors_close_at_exec();
	end_with_parent();
	input_read(&g);
	library_log_to(tell_log);
	if (script_open_beside(SCRIPT_BURST_BUFFER, argv[ARG_CONF], argv[ARG_CLUSTER], &s, &why))
		leave(false, why.text);
	s->call = &call;
	said = function_call(s, &g);
	(void)fflush(NULL);
	if (g.function == CALL_TEARDOWN && g.dir && nftw(g.dir, file_remove, 16, FTW_DEPTH | FTW_PHYS | FTW_MOUNT))
		tell_log(LVL_ERROR, arena_printf(&g.mem, "%s cannot be removed: %s", g.dir, strerror(errno)));
	leave(true, g.paths ? paths_read(&g) : said);
}
