/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmd loads SPANK plugins when it starts, and again at a reconfigure if others are named: to call init and
 * slurmd_exit and to learn whether they want to be called around prolog and epilog. */
#include "slurmd/job/plugins.h"

#include "slurmd/spank/plugstack.h"
#include "wire/base/log.h"

static const char *stack_path(const struct site *s, struct arena *mem)
{
	const char *own = s->conf->plugstackconfig;

	return own ? own : arena_printf(mem, "%s/plugstack.conf", s->conf->dir);
}

enum err plugins_slurmd_begin(const struct site *s)
{
	struct arena mem = {0};
	enum err e = plugstack_load(stack_path(s, &mem), s->conf->plugindir, PLUGSTACK_SLURMD);

	if (!e && !plugstack_call(HOOK_INIT, NULL, NULL))
		e = E_PLUGIN_NAME_INVALID;
	if (e)
		log_error("Plugin stack initialization failed.");
	arena_fini(&mem);
	return e;
}

void plugins_slurmd_end(void)
{
	(void)plugstack_call(HOOK_SLURMD_EXIT, NULL, NULL);
	plugstack_unload();
}

enum err plugins_slurmd_follow(const struct site *s)
{
	struct arena mem = {0};
	bool current = plugstack_is_current(stack_path(s, &mem), s->conf->plugindir);

	arena_fini(&mem);
	if (current)
		return E_OK;
	log_info("spank: loading the plugins again");
	plugins_slurmd_end();
	return plugins_slurmd_begin(s);
}

bool plugins_in_script(bool epilog)
{
	return plugstack_has(epilog ? HOOK_JOB_EPILOG : HOOK_JOB_PROLOG);
}

char **plugins_script_argv(const struct site *s, bool epilog, struct arena *mem)
{
	const char *const words[] = {
		s->stepd_path, "spank", epilog ? "epilog" : "prolog", stack_path(s, mem),
		s->conf->plugindir ? s->conf->plugindir : "",
	};
	size_t n = sizeof words / sizeof *words;
	char **argv = arena_zalloc(mem, (n + 1) * sizeof *argv);

	for (size_t i = 0; i < n; i++)
		argv[i] = arena_strdup(mem, words[i]);
	return argv;
}
