/* SPDX-License-Identifier: Apache-2.0
 *
 * PowerAction lines: programs with a name, that switch nodes on and off or reboot them. */
#include <strings.h>

#include "conf/conf.h"

const struct conf_power_action *conf_power_action(const struct conf *c, const char *name)
{
	for (uint32_t i = 0; name && i < c->power_action_count; i++)
		if (!strcasecmp(c->power_actions[i].name, name))
			return &c->power_actions[i];
	return NULL;
}

char **conf_power_argv(const char *program, const char *first, const char *second, struct arena *mem)
{
	char **argv = arena_zalloc(mem, (strlen(program) / 2 + 4) * sizeof(*argv)), **at = argv;
	char *save = NULL;

	for (char *w = strtok_r(arena_strdup(mem, program), " ", &save); w; w = strtok_r(NULL, " ", &save))
		*at++ = w;
	if (at != argv) {
		at[0] = arena_strdup(mem, first);
		at[1] = arena_strdup(mem, second);
	}
	return argv;
}
