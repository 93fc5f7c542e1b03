/* SPDX-License-Identifier: Apache-2.0
 *
 * See start.h. */
#include "slurmdbd/start.h"

#include "slurmdbd/roll/clock.h"
#include "slurmdbd/rpc/rpc.h"

static const struct service_above above = {
	.serve = rpc_serve,
	.ctld_gone = rpc_ctld_gone,
	.reread = settings_reread,
	.clock = clock_main,
};

struct service *service_start(const struct settings *set, struct auth *auth, enum err *code,
			      struct err_text *why)
{
	return service_open(set, auth, &above, code, why);
}
