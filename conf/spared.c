/* SPDX-License-Identifier: Apache-2.0
 *
 * See spared.h. */
#include "conf/spared.h"

#include <string.h>
#include <strings.h>

#include "wire/states.h"

uint32_t conf_spared_states(const char *word, size_t len)
{
	static const struct { const char *name; uint32_t state; } all[] = {
		{ "DOWN", NODE_STATE_DOWN }, { "CLOUD", NODE_STATE_CLOUD }, { "DRAIN", NODE_STATE_DRAIN },
		{ "DYNAMIC_FUTURE", NODE_STATE_DYNAMIC_FUTURE }, { "DYNAMIC_NORM", NODE_STATE_DYNAMIC_NORM },
		{ "EXTERNAL", NODE_STATE_EXTERNAL }, { "FAIL", NODE_STATE_FAIL }, { "INVALID_REG", NODE_STATE_INVALID_REG },
		{ "MAINTENANCE", NODE_STATE_MAINT }, { "NOT_RESPONDING", NODE_STATE_NO_RESPOND },
		{ "PLANNED", NODE_STATE_PLANNED }, { "RESERVED", NODE_STATE_RES },
	};
	uint32_t states = 0;

	for (size_t i = 0; len && i < sizeof all / sizeof *all; i++)    /* "maint" and "drained" will do */
		if (strncasecmp(word, all[i].name, len < strlen(all[i].name) ? len : strlen(all[i].name)) == 0)
			states |= all[i].state;
	return states;
}
