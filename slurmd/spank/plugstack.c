/* SPDX-License-Identifier: Apache-2.0
 *
 * plugstack.conf, the plugins it names, and their hooks. */
#include "slurmd/spank/plugstack.h"

#include <dlfcn.h>
#include <errno.h>
#include <glob.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "slurmd/spank/stack.h"
#include "wire/base/log.h"
#include "wire/base/mem.h"
#include "wire/base/strbuf.h"
#include "wire/base/typed.h"

#define WORDS_MAX 64
#define INCLUDE_DEPTH 16

struct stack stack;

static const struct { const char *symbol, *name; } hooks[HOOK_COUNT] = {
	[HOOK_INIT] = { "slurm_spank_init", "init" },
	[HOOK_INIT_POST_OPT] = { "slurm_spank_init_post_opt", "init_post_opt" },
	[HOOK_USER_INIT] = { "slurm_spank_user_init", "user_init" },
	[HOOK_TASK_INIT_PRIVILEGED] = { "slurm_spank_task_init_privileged",
					"task_init_privileged" },
	[HOOK_TASK_POST_FORK] = { "slurm_spank_task_post_fork", "task_post_fork" },
	[HOOK_TASK_INIT] = { "slurm_spank_task_init", "task_init" },
	[HOOK_TASK_EXIT] = { "slurm_spank_task_exit", "task_exit" },
	[HOOK_EXIT] = { "slurm_spank_exit", "exit" },
	[HOOK_JOB_PROLOG] = { "slurm_spank_job_prolog", "job_prolog" },
	[HOOK_JOB_EPILOG] = { "slurm_spank_job_epilog", "job_epilog" },
	[HOOK_SLURMD_EXIT] = { "slurm_spank_slurmd_exit", "slurmd_exit" },
};

/* --- loading --- */

static void plugin_free(struct plugin *p)
{
	if (p->so)
		(void)dlclose(p->so);
	for (int i = 0; i < p->argc; i++)
		free(p->argv[i]);
	free(p->argv);
	free(p->path);
	free(p);
}

static void *object_open(const char *path)
{
	void *so = dlopen(path, RTLD_NOW);
	const char *why = so ? NULL : dlerror();

	/* It may lack what only srun or the controller has, and never call it here. */
	if (!so && why && strstr(why, "undefined symbol")) {
		log_verbose("spank: %s", why);
		so = dlopen(path, RTLD_LAZY);
		why = so ? NULL : dlerror();
	}
	if (!so)
		log_verbose("spank: %s", why ? why : "no reason given");
	return so;
}

static enum err plugin_open(struct plugin *p)
{
	const char *type;
	const uint32_t *version;

	if (access(p->path, R_OK) < 0)
		return errno == ENOENT ? E_PLUGIN_NOTFOUND : E_PLUGIN_ACCESS_ERROR;
	p->so = object_open(p->path);
	if (!p->so)
		return E_PLUGIN_DLOPEN_FAILED;
	p->name = dlsym(p->so, "plugin_name");
	type = dlsym(p->so, "plugin_type");
	version = dlsym(p->so, "plugin_version");
	if (!p->name || !type || !version)
		return E_PLUGIN_MISSING_NAME;
	if (!streq(type, "spank"))
		return E_PLUGIN_INVALID;
	p->version = *version;
	return E_OK;
}

/* A name without a directory is looked for in PluginDir, which the file's reader knows:
 * a list as PATH is. */
static char *plugin_path(const char *word, const char *dirs)
{
	while (*word != '/' && dirs && *dirs) {
		size_t n = strcspn(dirs, ":");
		char *path = mem_printf("%.*s/%s", (int)n, dirs, word);

		if (access(path, R_OK) == 0)
			return path;
		free(path);
		dirs += n + (dirs[n] == ':');
	}
	return mem_strdup(word);
}

/* Has it anything to say where we are? */
static bool plugin_wanted(const struct plugin *p)
{
	switch (stack.where) {
	case PLUGSTACK_SCRIPT:
		return p->fn[HOOK_JOB_PROLOG] || p->fn[HOOK_JOB_EPILOG];
	case PLUGSTACK_SLURMD:
		return p->fn[HOOK_INIT] || p->fn[HOOK_SLURMD_EXIT] || p->fn[HOOK_JOB_PROLOG] ||
		       p->fn[HOOK_JOB_EPILOG];
	default:
		return true;
	}
}

/* One that stands in several lines is called once for each: it has other arguments there. */
static void plugin_add(struct plugin *p)
{
	struct plugin **at = &stack.plugins;
	const struct spank_option *o;

	while (*at)
		at = &(*at)->next;
	*at = p;
	for (o = dlsym(p->so, "spank_options"); o && o->name; o++)
		(void)option_register(p, o);
}

static bool line_load(char **word, int n, const char *file, int line, const char *dirs)
{
	struct plugin *p = mem_zalloc(sizeof *p);
	int symbols = 0;
	enum err e;

	p->required = streq(word[0], "required");
	p->path = plugin_path(word[1], dirs);
	p->argv = mem_zalloc((size_t)n * sizeof *p->argv);
	for (int i = 2; i < n; i++)
		p->argv[p->argc++] = mem_strdup(word[i]);
	e = plugin_open(p);
	if (e == E_OK)
		p->init_failure = dlsym(p->so, "slurm_spank_init_failure_mode");
	for (int h = 0; e == E_OK && h < HOOK_COUNT; h++) {
		p->fn[h] = (spank_hook_fn *)dlsym(p->so, hooks[h].symbol);
		symbols += p->fn[h] != NULL;
	}
	if (e == E_OK && !symbols)
		log_error("spank: \"%s\" exports 0 symbols", p->path);
	else if (e != E_OK)
		log_error("spank: %s: %s", p->path, err_str((int)e));
	if (e != E_OK || !symbols) {
		bool required = p->required;

		if (required)
			log_error("spank: %s:%d: Failed to load plugin %s. Aborting.", file, line,
				  p->path);
		else
			log_verbose("spank: %s:%d:Failed to load optional plugin %s. Ignored.",
				    file, line, p->path);
		plugin_free(p);
		return !required;
	}
	if (!plugin_wanted(p)) {
		plugin_free(p);
		return true;
	}
	plugin_add(p);
	log_debug("spank: %s:%d: Loaded plugin %s", file, line,
		  strrchr(p->path, '/') ? strrchr(p->path, '/') + 1 : p->path);
	return true;
}

struct reading {
	const char *dirs;
	bool loads;                     /* else the lines are only noted */
	struct strbuf lines;            /* those that name a plugin */
};

static bool file_load(const char *path, struct reading *r, int depth);

static bool line_include(const char *pattern, const char *file, struct reading *r, int depth)
{
	char *copy = mem_strdup(file), *full;
	bool good = true;
	glob_t g;

	full = *pattern == '/' ? mem_strdup(pattern) : mem_printf("%s/%s", dirname(copy), pattern);
	if (depth >= INCLUDE_DEPTH) {
		log_error("spank: %s includes itself", file);
	} else if (glob(full, 0, NULL, &g) == 0) {
		for (size_t i = 0; i < g.gl_pathc && good; i++)
			good = file_load(g.gl_pathv[i], r, depth + 1);
		globfree(&g);
	}
	free(copy);
	free(full);
	return good;
}

/* "required|optional|include PATH [ARGUMENT...]", comments from # on. */
static bool line_read(char *text, const char *file, int line, struct reading *r, int depth)
{
	char *word[WORDS_MAX + 1], *rest = NULL;
	int n = 0;

	text[strcspn(text, "#")] = '\0';
	for (char *w = strtok_r(text, " \t\r\n", &rest); w && n < WORDS_MAX;
	     w = strtok_r(NULL, " \t\r\n", &rest))
		word[n++] = w;
	if (!n)
		return true;
	if (n > 1 && streq(word[0], "include"))
		return line_include(word[1], file, r, depth);
	if (n > 1 && (streq(word[0], "required") || streq(word[0], "optional"))) {
		for (int i = 0; i < n; i++)
			strbuf_printf(&r->lines, "%s%c", word[i], i + 1 < n ? ' ' : '\n');
		return !r->loads || line_load(word, n, file, line, r->dirs);
	}
	log_error("spank: %s:%d: Invalid line. Ignoring.", file, line);
	return true;
}

static bool file_load(const char *path, struct reading *r, int depth)
{
	FILE *f = fopen(path, "re");
	char *line = NULL;
	size_t cap = 0;
	bool good = true;

	if (!f) {
		if (errno != ENOENT)
			log_error("spank: Failed to open %s: %s", path, strerror(errno));
		return errno == ENOENT;
	}
	log_debug("spank: opening plugin stack %s", path);
	for (int n = 1; good && getline(&line, &cap, f) >= 0; n++) {
		char *text = (char *)(uintptr_t)typed_begin(line);
		struct typed_odd odd;

		if (typed_lone_cr(text)) {      /* its first comment would hide the rest */
			log_error("spank: %s:%d: ends in CR alone: save the file with line ends of "
				  "Unix", path, n);
			good = false;
			break;
		}
		if (text[strspn(text, " \t")] != '#' && typed_odd(text, &odd))
			log_error("spank: %s:%d: has a character U+%04X, which is taken as a letter "
				  "and not as '%c'", path, n, odd.code, odd.meant);
		good = line_read(text, path, n, r, depth);
	}
	free(line);
	fclose(f);
	return good;
}

/* The directories and the lines of plugins, on the heap; NULL: it has failed. */
static char *stack_read(const char *path, const char *dirs, bool loads)
{
	struct reading r = { .dirs = dirs, .loads = loads };

	strbuf_printf(&r.lines, "%s\n", dirs ? dirs : "");
	if (file_load(path, &r, 0))
		return strbuf_take(&r.lines);
	strbuf_fini(&r.lines);
	return NULL;
}

enum err plugstack_load(const char *path, const char *dirs, enum plugstack_context where)
{
	api_spank_link();
	api_slurm_link();
	api_list_link();
	api_job_link();
	stack.where = where;
	stack.lines = stack_read(path, dirs, true);
	return stack.lines ? E_OK : E_PLUGIN_NAME_INVALID;
}

bool plugstack_is_current(const char *path, const char *dirs)
{
	char *lines = stack_read(path, dirs, false);
	bool same = lines && streq(lines, stack.lines);

	free(lines);
	return same;
}

void plugstack_unload(void)
{
	options_free();
	while (stack.plugins) {
		struct plugin *p = stack.plugins;

		stack.plugins = p->next;
		plugin_free(p);
	}
	free(stack.lines);
	stack.lines = NULL;
	stack.where = PLUGSTACK_NONE;
}

/* --- calling --- */

bool plugstack_has(enum plugstack_hook hook)
{
	for (const struct plugin *p = stack.plugins; p; p = p->next)
		if (hook == HOOK_COUNT || p->fn[hook])
			return true;
	return false;
}

bool plugstack_call(enum plugstack_hook hook, const struct plugstack_job *job,
		    const struct plugstack_task *task)
{
	struct spank_handle h = { .magic = SPANK_MAGIC, .hook = hook, .job = job, .task = task };
	bool good = true;

	for (struct plugin *p = stack.plugins; p && good; p = p->next) {
		const char *name = strrchr(p->path, '/') ? strrchr(p->path, '/') + 1 : p->path;
		int rc;

		if (!p->fn[hook])
			continue;
		h.plugin = stack.current = p;
		rc = p->fn[hook](&h, p->argc, p->argv);
		stack.current = NULL;
		log_debug2("spank: %s: %s = %d", name, hooks[hook].name, rc);
		good = !rc || !p->required;
		if (!good) {
			log_error("spank: required plugin %s: %s() failed with rc=%d", name,
				  hooks[hook].name, rc);
			stack.job_fault = hook == HOOK_INIT && p->init_failure &&
					  *p->init_failure == SPANK_JOB_FAILURE;
		}
	}
	return good;
}

bool plugstack_job_fault(void)
{
	return stack.job_fault;
}
