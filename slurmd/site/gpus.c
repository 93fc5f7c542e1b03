/* SPDX-License-Identifier: Apache-2.0
 *
 * See gpus.h.  This side starts the one that looks, and reads what it says. */
#include "slurmd/site/gpus.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "wire/base/log.h"
#include "wire/base/strbuf.h"

#define FIELDS 7
#define TEXT_MAX (GPUS_MAX * 1024)
#define LOOK_SEC 60             /* a driver that has just been loaded takes its time */

/* "nvidia_gpu_env,explicit" */
static uint32_t flags_of(const char *text)
{
	uint32_t flags = 0;

	for (; *text; text += *text == ',') {
		size_t len = strcspn(text, ",");

		if (!conf_gres_flag(text, len, &flags))
			log_error("GPU with an unknown flag %.*s", (int)len, text);
		text += len;
	}
	return flags;
}

/* The line is cut up. */
static bool gpu_parse(char *line, struct arena *mem, struct conf_gres *g)
{
	const char *f[FIELDS] = { NULL };
	char *save = NULL;
	int n = 0;

	for (char *w = strtok_r(line, "|", &save); w; w = strtok_r(NULL, "|", &save), n++)
		if (n < FIELDS && strcmp(w, "(null)") != 0)
			f[n] = arena_strdup(mem, w);
	if (n < FIELDS - 2 || n > FIELDS)
		return false;
	*g = (struct conf_gres){
		.name = arena_strdup(mem, "gpu"), .type = (char *)(uintptr_t)f[0], .count = 1,
		.cores = (char *)(uintptr_t)f[2], .links = (char *)(uintptr_t)f[3],
		.file = (char *)(uintptr_t)f[4], .id = (char *)(uintptr_t)f[5], .flags = f[6] ? flags_of(f[6]) : 0,
	};
	g->flags |= (g->type ? CONF_GRES_TYPE : 0) | (g->file ? CONF_GRES_FILE : 0);
	if (g->file && strpbrk(g->file, ",["))
		g->flags |= CONF_GRES_MULT;
	return true;
}

struct reading {
	struct arena *mem;
	struct conf_gres *v;            /* room for GPUS_MAX */
	uint32_t count;
};

static void line_read(struct reading *r, char *line, const char *from)
{
	line[strcspn(line, "\r\n")] = '\0';
	if (!*line || *line == '#')
		return;
	if (r->count == GPUS_MAX)
		log_error("%s: more than %u GPUs: one is left out", from, GPUS_MAX);
	else if (gpu_parse(line, r->mem, &r->v[r->count]))
		r->count++;
	else
		log_error("%s: a GPU is left out: not type|CPUs|cores|links|file", from);
}

static bool file_find(const char *dir, struct reading *r)
{
	char *path = mem_printf("%s/fake_gpus.conf", dir), line[4096];
	FILE *f = fopen(path, "re");

	if (f) {
		log_info("Adding fake system GPU data from %s", path);
		while (fgets(line, sizeof line, f))
			line_read(r, line, path);
		fclose(f);
	}
	free(path);
	return f != NULL;
}

/* Its process, or -1.  *fd: its output. */
static pid_t look_start(const char *stepd_path, const char *how, int *fd)
{
	char *argv[] = { (char *)(uintptr_t)stepd_path, "gpus", (char *)(uintptr_t)how, NULL };
	char *path = mem_printf("LD_LIBRARY_PATH=%s", getenv("LD_LIBRARY_PATH") ? : "");
	char *env[] = { "PATH=/usr/sbin:/usr/bin:/sbin:/bin", path, NULL };
	posix_spawn_file_actions_t f;
	pid_t pid = -1;
	int p[2], rc;

	if (pipe2(p, O_CLOEXEC) == 0) {
		posix_spawn_file_actions_init(&f);
		posix_spawn_file_actions_addopen(&f, 0, "/dev/null", O_RDWR, 0);
		posix_spawn_file_actions_adddup2(&f, p[1], 1);
		posix_spawn_file_actions_adddup2(&f, 0, 2);
		rc = posix_spawn(&pid, stepd_path, &f, NULL, argv, env);
		posix_spawn_file_actions_destroy(&f);
		close(p[1]);
		*fd = p[0];
		if (rc) {
			log_error("%s: %s", stepd_path, strerror(rc));
			close(p[0]);
			pid = -1;
		}
	}
	free(path);
	return pid;
}

/* Everything that it writes, on the heap; what is not said in time is lost. */
static char *look_read(int fd)
{
	time_t until = clock_mono_sec() + LOOK_SEC;
	struct pollfd p = { .fd = fd, .events = POLLIN };
	char *text = mem_alloc(TEXT_MAX);
	size_t len = 0;

	while (len + 1 < TEXT_MAX) {
		time_t left = until - clock_mono_sec();
		int ready = left > 0 ? poll(&p, 1, (int)left * 1000) : 0;
		ssize_t n = ready > 0 ? read(fd, text + len, TEXT_MAX - 1 - len) : ready;

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			break;
		len += (size_t)n;
	}
	text[len] = '\0';
	return text;
}

/* What that search says; "" when it did not end well.  On the heap. */
static char *look(const char *stepd_path, const char *how)
{
	int fd = -1;
	pid_t pid = look_start(stepd_path, how, &fd);
	char *text;

	if (pid < 0)
		return mem_strdup("");
	text = look_read(fd);
	close(fd);
	if (!strstr(text, GPUS_END) && !strstr(text, GPUS_NONE)) {
		log_error("AutoDetect=%s: the search for GPUs did not end well", how);
		(void)kill(pid, SIGKILL);
		*text = '\0';
	}
	(void)waitpid(pid, NULL, 0);    /* or it has been reaped with the others */
	for (const char *l = text; *l; l += strcspn(l, "\n"), l += *l == '\n')
		if (!strncmp(l, "# ", 2))
			log_info("AutoDetect=%s: %.*s", how, (int)strcspn(l, "\n") - 2, l + 2);
	return text;
}

/* The ways to look, in the order of "full", and what each has said. */
static struct {
	const char *how;
	char *said;
} ways[] = { { "nvml", NULL }, { "nvidia", NULL }, { "rsmi", NULL }, { "oneapi", NULL }, { "nrt", NULL } };

bool gpus_find(const char *stepd_path, const char *conf_dir, const char *how, struct arena *mem,
	       struct conf_gres **v, uint32_t *count, const char **used)
{
	struct reading r = { .mem = mem, .v = arena_alloc(mem, GPUS_MAX * sizeof *r.v) };
	bool looked = file_find(conf_dir, &r), full = streq(how, "full");

	for (size_t i = 0; !looked && i < sizeof ways / sizeof *ways; i++) {
		char *text, *save = NULL;

		if (!full && !streq(how, ways[i].how))
			continue;
		if (!ways[i].said)
			ways[i].said = look(stepd_path, ways[i].how);
		text = mem_strdup(ways[i].said);
		for (char *l = strtok_r(text, "\n", &save); l; l = strtok_r(NULL, "\n", &save))
			line_read(&r, l, ways[i].how);
		free(text);
		looked = r.count || (!full && strstr(ways[i].said, GPUS_END));
		if (used && r.count)
			*used = ways[i].how;
	}
	*v = r.v;
	*count = r.count;
	return looked;
}

char *gpus_as_gres(const struct conf_gres *v, uint32_t n)
{
	struct strbuf b = { 0 };

	for (uint32_t i = 0; i < n; i++) {
		uint32_t same = 0, before = 0;

		for (uint32_t k = 0; k < n; k++) {
			bool alike = streq(v[i].type, v[k].type);

			same += alike;
			before += alike && k < i;
		}
		if (before)
			continue;
		strbuf_sep(&b, ",");
		strbuf_printf(&b, "gpu:%s%s%u", v[i].type ? v[i].type : "", v[i].type ? ":" : "", same);
	}
	return strbuf_take(&b);
}
