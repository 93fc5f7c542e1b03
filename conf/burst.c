/* SPDX-License-Identifier: Apache-2.0
 *
 * burst_buffer.conf, of BurstBufferType=burst_buffer/lua. */
#include <stdlib.h>

#include "conf/parse.h"
#include "conf/token.h"
#include "wire/base/words.h"

#define LONGEST_SEC (24 * 86400)

static void user_list_read(struct parse *p, const char *key, const char *value, struct conf_users *to)
{
	char *names = arena_strdup(&p->c->mem, value), *save = NULL;

	*to = (struct conf_users){ value, arena_alloc(&p->c->mem, (strlen(value) + 1) * sizeof(*to->uid)), 0 };
	for (char *w = strtok_r(names, ",: ", &save); w; w = strtok_r(NULL, ",: ", &save))
		if (p->reader->uid(p->reader->ctx, w, &to->uid[to->count]))
			to->count++;
		else
			parse_problem(p, false, "%s: there is no user %s", key, w);
}

static void span_read(struct parse *p, const char *key, const char *value, uint32_t *to)
{
	uint64_t sec = 0;
	const char *wrong = value_number(value, UINT32_MAX, &sec);

	if (wrong)
		parse_problem(p, true, "%s=%s %s", key, value, wrong);
	else if (sec > LONGEST_SEC)
		parse_problem(p, false, "%s=%s is taken as 24 days, which is the longest", key, value);
	*to = sec > LONGEST_SEC ? LONGEST_SEC : (uint32_t)sec;
}

static void flags_read(struct parse *p, const char *value)
{
	char *words = arena_strdup(&p->c->mem, value), *save = NULL;
	uint32_t flags = 0;

	for (char *w = strtok_r(words, ",", &save); w; w = strtok_r(NULL, ",", &save))
		if (!strcasecmp(w, "DisablePersistent"))
			flags |= BURST_NO_PERSISTENT;
		else if (!strcasecmp(w, "PrivateData"))
			flags |= BURST_PRIVATE;
		else if (!strcasecmp(w, "TeardownFailure"))
			flags |= BURST_TEARDOWN_FAILURE;
		else
			parse_problem(p, false, "Flags=%s has no effect with burst_buffer/lua", w);
	p->c->burst.flags = flags;
}

static void setting_read(struct parse *p, const char *key, const char *value)
{
	static const char unused[] = "CreateBuffer,DefaultPool,DestroyBuffer,GetSysState,GetSysStatus,Granularity,Pools,"
		"StartStageIn,StartStageOut,StopStageIn,StopStageOut,ValidateTimeout";
	struct conf_burst *b = &p->c->burst;

	if (!strcasecmp(key, "ValidateTimeout"))        /* only shown */
		span_read(p, key, value, &b->validate_sec);
	if (!strcasecmp(key, "AllowUsers"))
		user_list_read(p, key, value, &b->allow);
	else if (!strcasecmp(key, "DenyUsers"))
		user_list_read(p, key, value, &b->deny);
	else if (!strcasecmp(key, "Directive") && *value)
		b->directive = arena_printf(&p->c->mem, "#%s", value);
	else if (!strcasecmp(key, "Flags"))
		flags_read(p, value);
	else if (!strcasecmp(key, "OtherTimeout"))
		span_read(p, key, value, &b->other_sec);
	else if (!strcasecmp(key, "PollInterval"))
		span_read(p, key, value, &b->poll_sec);
	else if (!strcasecmp(key, "StageInTimeout"))
		span_read(p, key, value, &b->in_sec);
	else if (!strcasecmp(key, "StageOutTimeout"))
		span_read(p, key, value, &b->out_sec);
	else if (words_have_nocase(unused, key))
		parse_problem(p, false, "%s has no effect with burst_buffer/lua", key);
	else
		parse_problem(p, true, "%s=%s is not known", key, value);
}

static void burst_line(struct parse *p, const char *key, const char *value, const char **s)
{
	struct arena *mem = &p->c->mem;
	struct keyvalue kv;

	setting_read(p, key, value);
	while (keyvalue_next(s, &kv))
		setting_read(p, arena_strndup(mem, kv.key, kv.key_len), arena_strndup(mem, kv.value, kv.value_len));
}

void conf_burst_read(struct parse *p)
{
	struct parse own = { .reader = p->reader, .problems = p->problems, .c = p->c, .other = burst_line };
	const char *types = p->c->burstbuffertype;

	if (!words_have(types, "burst_buffer/lua") && !words_have(types, "lua"))
		return;
	p->c->burst = (struct conf_burst){ .directive = "#BB_LUA", .flags = BURST_NO_PERSISTENT, .poll_sec = 15,
					   .other_sec = 300, .in_sec = 86400, .out_sec = 86400, .validate_sec = 5 };
	if (!parse_side_file(&own, "burst_buffer.conf"))
		(void)parse_side_file(&own, "burst_buffer_lua.conf");
	p->failed |= own.failed;
}
