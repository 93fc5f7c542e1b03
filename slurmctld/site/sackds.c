/* SPDX-License-Identifier: Apache-2.0 */
#include "slurmctld/site/sackds.h"

#include "slurmctld/site/config_files.h"
#include "slurmctld/journal/commit.h"
#include "wire/base/log.h"
#include "wire/proto/node.h"

void sackds_add(struct ctld *c, const struct caller *who, uint16_t port)
{
	struct core_event ev = { .kind = EV_SACKD, .caller = *who };

	ev.caller.peer.port = port ? port : c->conf->slurmdport;
	log_debug("sackd of %s is noted", who->host);
	commit_run(c, &ev, NULL);
}

void sackds_tell(struct ctld *c)
{
	struct effects out = { 0 };
	struct config_response_msg *m;
	uint32_t count = 0;

	if (!c->active || !c->core->sackd_first || !c->files)
		return;
	m = arena_alloc(&out.mem, sizeof *m);
	config_files_fill(c->files, false, m, &out.mem);
	for (const struct sackd *s = c->core->sackd_first; s; s = s->next, count++) {
		struct effect *e = effects_add(&out, EFF_CLIENT);

		e->type = REQUEST_RECONFIGURE_SACKD;
		e->body = m;
		e->addr = s->addr;
		e->client_version = s->version;
	}
	log_debug("%u sackd are told of the new configuration", count);
	commit_take(c, &out);
}
