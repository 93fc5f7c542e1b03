/* SPDX-License-Identifier: Apache-2.0
 *
 * See helpers.h. */
#include "slurmd/job/helpers.h"

#include <stdlib.h>
#include <unistd.h>

#include "slurmd/job/children.h"
#include "slurmd/net/ctld.h"
#include "wire/base/hostlist.h"
#include "wire/base/log.h"
#include "wire/base/strbuf.h"
#include "wire/base/words.h"

struct call {
	struct call *next;
	char *argv[3];
};

/* Has its own copy of what it needs: the configuration may be read again meanwhile. */
struct round {
	struct daemon *d;
	struct arena mem;
	struct call *call, **last;
	struct strbuf offered, active;
	struct helpers_result result;
	void (*done)(void *arg, const struct helpers_result *r);
	void *arg;
};

static void round_go_on(struct round *r);

static void call_ended(void *arg, const struct script_result *end)
{
	struct round *r = arg;
	char *lines = arena_strdup(&r->mem, end->output), *save = NULL;

	if (end->status) {
		char *why = arena_printf(&r->mem, "Helper=%s %s", r->call->argv[0], end->timed_out ? "timed out" : "failed");

		log_error("%s: %s", why, lines);
		ctld_drain(r->d, why);
		r->result.failed = true;
	}
	for (char *w = strtok_r(lines, "\r\n", &save); w && !end->status; w = strtok_r(NULL, "\r\n", &save))
		strbuf_add_words(&r->active, w, true, r->offered.s);
	r->call = r->call->next;
	round_go_on(r);
}

static void round_go_on(struct round *r)
{
	if (r->call) {
		script_run_args(r->d, r->call->argv, environ, r->d->site->conf->modes.exec_sec, call_ended, r);
		return;
	}
	r->result.offered = r->offered.s;
	r->result.active = r->active.s;
	r->done(r->arg, &r->result);
	strbuf_fini(&r->offered);
	strbuf_fini(&r->active);
	arena_fini(&r->mem);
	free(r);
}

static void call_add(struct round *r, const struct conf_mode_line *l, char *mode)
{
	struct call *k = arena_alloc(&r->mem, sizeof(*k));

	*k = (struct call){ .argv = { arena_strdup(&r->mem, l->helper), mode } };
	r->result.rebootless = l->rebootless && (r->result.rebootless || !r->call);
	*r->last = k;
	r->last = &k->next;
}

void helpers_run(struct daemon *d, const char *features, void (*done)(void *arg, const struct helpers_result *r), void *arg)
{
	struct round *r = mem_alloc(sizeof(*r));

	*r = (struct round){ .d = d, .last = &r->call, .done = done, .arg = arg };
	for (const struct conf_mode_line *l = d->site->conf->modes.helpers; l; l = l->next) {
		char *names = arena_strdup(&r->mem, l->names), *save = NULL;

		if (l->nodes && !hostlist_has(l->nodes, d->site->name))
			continue;
		strbuf_add_words(&r->offered, l->names, false, NULL);
		if (!features)
			call_add(r, l, NULL);
		for (char *w = strtok_r(names, ",", &save); w; w = strtok_r(NULL, ",", &save))
			if (words_have(features, w))
				call_add(r, l, w);
	}
	round_go_on(r);
}
