/* SPDX-License-Identifier: Apache-2.0
 *
 * See burst.h. */
#include "slurmctld/core/state/burst.h"

#include <stdlib.h>

#include "conf/value.h"
#include "slurmctld/core/state/tres.h"
#include "wire/base/strbuf.h"

#define BLANKS " \t\r\n"

const char *const burst_call_name[CALL_COUNT] = {
	"slurm_bb_setup", "slurm_bb_data_in", "slurm_bb_test_data_in", "slurm_bb_real_size", "slurm_bb_paths",
	"slurm_bb_pre_run", "slurm_bb_post_run", "slurm_bb_data_out", "slurm_bb_test_data_out", "slurm_bb_job_teardown",
	"slurm_bb_job_process", "slurm_bb_pools", "slurm_bb_get_status",
};

static const char *const state_words[] = {
	NULL, "pending", "staging-in", "staged-in", "pre-run", "running", "post-run", "staging-out", "teardown", "complete",
};

enum burst_state burst_state_of(const struct job *j)
{
	const char *word = job_str(j, JS_BURST_STATE);

	for (enum burst_state s = BURST_NONE; s <= BURST_COMPLETE; s++)
		if (streq(word, state_words[s]))
			return s;
	return BURST_TEARDOWN;          /* imported: Slurm has further words for a buffer that is on its way out */
}

void burst_state_put(struct job *j, enum burst_state state)
{
	job_str_set(j, JS_BURST_STATE, state_words[state]);
}

struct burst_size burst_size_of(const struct job *j)
{
	const char *text = job_str(j, JS_BURST_SIZE);
	struct burst_size size = { 0 };
	char *end;

	if (!text)
		return size;
	size.bytes = strtoull(text, &end, 10);
	size.created = strtoll(end, &end, 10);
	(void)snprintf(size.pool, sizeof size.pool, "%s", end + (*end == ' '));
	return size;
}

void burst_size_put(struct job *j, const struct burst_size *size)
{
	char text[sizeof size->pool + 48];

	(void)snprintf(text, sizeof text, "%llu %lld %s", (unsigned long long)size->bytes, (long long)size->created, size->pool);
	job_str_set(j, JS_BURST_SIZE, text);
}

struct burst_pool *burst_pool_find(const struct core *c, const char *name)
{
	struct burst_pool *p = c->burst->pools;

	while (p && !streq(p->name, name))
		p = p->next;
	return p;
}

/* The word behind key in a line.  False: the line has no such key.  A word that is too long is empty. */
static bool word_behind(const char *line, const char *key, char *word, size_t room)
{
	const char *at = memmem(line, strcspn(line, "\n"), key, strlen(key));
	size_t len;

	if (!at)
		return false;
	at += strlen(key);
	len = strcspn(at, BLANKS);
	(void)snprintf(word, room, "%.*s", len < room ? (int)len : 0, at);
	return true;
}

static enum err line_add(const struct core *c, const char *line, bool known, struct burst_size *size, struct err_text *why)
{
	const enum err bad = E_INVALID_BURST_BUFFER_REQUEST;
	const struct burst_pool *p;
	uint64_t bytes = 0, unit;
	char amount[32];

	if (!word_behind(line, "capacity=", amount, sizeof amount))
		return E_OK;
	if (!value_count(amount, &bytes) || !bytes || bytes > BURST_BYTES_MAX)
		return err_set(why, bad, "capacity=%s: a whole number above 0 is expected, as in 500GB or 2TiB", amount);
	if (!word_behind(line, "pool=", size->pool, sizeof size->pool))
		return err_set(why, bad, "capacity= needs pool= in the same line");
	p = burst_pool_find(c, size->pool);
	if (known && !(p && p->reported))
		return err_set(why, bad, "pool=%s is none of those that `scontrol show burst` lists", size->pool);
	unit = p ? p->granularity : 1;
	size->bytes += (bytes + unit - 1) / unit * unit;
	return size->bytes > BURST_BYTES_MAX ? err_set(why, bad, "a burst buffer has 1024 PiB at most") : E_OK;
}

enum err burst_size_read(const struct core *c, const char *lines, bool known, struct burst_size *size, struct err_text *why)
{
	const char *directive = c->conf->burst.directive;
	enum err rc = E_OK;
	bool any = false;

	*size = (struct burst_size){ 0 };
	for (const char *s = lines ? lines : ""; rc == E_OK && *s; s += strcspn(s, "\n"), s += *s == '\n') {
		if (strncmp(s, directive, strlen(directive)) != 0)
			continue;
		any = true;
		rc = line_add(c, s, known, size, why);
	}
	return any ? rc : err_set(why, E_INVALID_BURST_BUFFER_REQUEST, "a request for a burst buffer begins with %s", directive);
}

static enum burst_state state_in_force(const struct core *c, const struct job *j)
{
	return c->conf->burst.directive ? burst_state_of(j) : BURST_NONE;
}

uint32_t burst_wait(const struct core *c, const struct job *j)
{
	enum burst_state s = state_in_force(c, j);

	if (s == BURST_NONE || s == BURST_STAGED_IN || !j->id)  /* without an id it is a question: --test-only */
		return 0;
	return s == BURST_STAGING_IN ? WAIT_BURST_STAGING : WAIT_BURST_ROOM;
}

bool burst_is_awaited(const struct core *c, const struct job *j)
{
	enum burst_state s = state_in_force(c, j);

	return s == BURST_STAGED_IN || s == BURST_PRE_RUN;
}

bool burst_is_over(const struct core *c, const struct job *j)
{
	enum burst_state s = state_in_force(c, j);

	return s == BURST_NONE || s == BURST_COMPLETE;
}

char *burst_tres(const struct core *c, const struct job *j, char *tres)
{
	uint64_t mb = tres_of_buffers(c) == NO_VAL ? 0 : burst_size_of(j).bytes >> 20;
	struct strbuf b = { 0 };
	const char *rest;

	if (!mb)
		return tres;
	rest = strstr(tres, ",gres/");          /* the names are in order */
	rest = rest ? rest : tres + strlen(tres);
	strbuf_addn(&b, tres, (size_t)(rest - tres));
	strbuf_sep(&b, ",");
	tres_megabytes(&b, "bb/lua", mb);
	strbuf_add(&b, rest);
	free(tres);
	return strbuf_take(&b);
}
