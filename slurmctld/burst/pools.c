/* SPDX-License-Identifier: Apache-2.0
 *
 * slurm_bb_pools: asked at a start, at a reconfigure and twice a minute. */
#include <json-c/json.h>
#include <stdlib.h>

#include "slurmctld/burst/calls.h"
#include "slurmctld/journal/commit.h"
#include "wire/base/log.h"

#define EVERY_USEC 30000000
#define POOLS_MAX 256

/* A member that is left out leaves *to as it is. */
static bool number_read(struct json_object *pool, const char *key, uint64_t *to)
{
	struct json_object *v = json_object_object_get(pool, key);

	if (v)
		*to = (uint64_t)json_object_get_int64(v);
	return !v || (json_object_is_type(v, json_type_int) && *to <= BURST_BYTES_MAX);
}

static bool pool_read(struct json_object *o, struct burst_pool *p)
{
	struct json_object *id = json_object_object_get(o, "id");
	uint64_t units = 0, unused = NO_VAL64;

	*p = (struct burst_pool){ .name = json_object_get_string(id) };
	if (!json_object_is_type(id, json_type_string) || !*p->name || !number_read(o, "granularity", &p->granularity) ||
	    !number_read(o, "quantity", &units) || !number_read(o, "free", &unused))
		return false;
	p->granularity += !p->granularity;
	p->total = units * p->granularity;
	p->unfree = unused == NO_VAL64 ? NO_VAL64 : unused < units ? (units - unused) * p->granularity : 0;
	return units <= BURST_BYTES_MAX / p->granularity;
}

static const char *pools_tell(struct ctld *c, const char *said)
{
	struct json_object *all = json_tokener_parse(said), *list = json_object_object_get(all, "pools");
	size_t n = json_object_is_type(list, json_type_array) ? json_object_array_length(list) : 0;
	bool good = !*said || (json_object_is_type(list, json_type_array) && n <= POOLS_MAX);
	struct burst_pool pool[POOLS_MAX];

	for (size_t i = 0; good && i < n; i++) {
		good = pool_read(json_object_array_get_idx(list, i), &pool[i]);
		pool[i].next = i + 1 < n ? &pool[i + 1] : NULL;
	}
	/* Jobs that name no pool do not depend on that list */
	commit_run(c, &(struct core_event){ .kind = EV_POOLS, .body = good && n ? pool : NULL }, NULL);
	json_object_put(all);
	return good ? NULL : "it has to return nothing, or up to 256 pools as {\"pools\":[{\"id\":\"fast\",\"quantity\":1000,\"granularity\":1024}]}";
}

void pools_returned(struct ctld *c, bool good, const char *said)
{
	const char *trouble;

	if (c->ending)
		return;
	trouble = good ? pools_tell(c, said) : said;
	if (trouble)
		commit_run(c, &(struct core_event){ .kind = EV_TOLD, .triggers = TRIGGER_BURST_BUFFER }, NULL);
	if (trouble && !streq(trouble, c->calls->pools_trouble))
		log_error("burst_buffer/lua: slurm_bb_pools failed: %s", trouble);
	free(c->calls->pools_trouble);
	c->calls->pools_trouble = mem_strdup(trouble);
}

static void on_turn(struct call *k)
{
	call_start(k, &(struct call_input){ 0 });
}

static void on_returned(struct call *k, bool good, const char *said)
{
	k->ctld->calls->pools_asked = false;
	pools_returned(k->ctld, good, said);
	watch_wait(&k->ctld->calls->pools_timer, 0, EVERY_USEC);
}

static void on_due(void *arg, short what)
{
	struct ctld *c = arg;

	(void)what;
	if (!c->core->burst || c->calls->pools_asked)
		return;
	c->calls->pools_asked = true;
	(void)call_queue(c, &(struct call){ .function = CALL_POOLS, .timeout_sec = c->conf->burst.other_sec,        /* no limit for this */
					    .turn = on_turn, .returned = on_returned });
}

void burst_configure(struct ctld *c)
{
	if (!c->calls) {
		c->calls = mem_zalloc(sizeof *c->calls);
		watch_init(&c->calls->pools_timer, c->loop, -1, on_due, c);
	}
	watch_wait(&c->calls->pools_timer, 0, 0);
}
