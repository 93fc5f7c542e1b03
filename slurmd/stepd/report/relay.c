/* SPDX-License-Identifier: Apache-2.0
 *
 * See relay.h. */
#include "slurmd/stepd/report/relay.h"

#include <string.h>
#include <strings.h>

#include "slurmd/stepd/report/courier.h"
#include "wire/base/log.h"
#include "wire/base/strbuf.h"
#include "wire/frame.h"
#include "wire/proto/dbd.h"
#include "wire/proto/misc.h"

#define RELEASE_BYTES 2
#define TYPE_BYTES 2

/* In "1=cpu,1001=gres/gpu" the item of a name; NULL: there is none. */
static const char *kind_named(const char *kinds, const char *name, size_t len)
{
	for (const char *p = kinds; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t at = strcspn(p, "=,") + 1;

		if (at + len == strcspn(p, ",") && !strncasecmp(p + at, name, len))
			return p;
	}
	return NULL;
}

/* "1=2,gres/gpu=1" with the controller's numbers.  A name without one stays: controllers of ours read names, too. */
static const char *numbered(const char *list, const char *kinds, struct strbuf *b)
{
	for (const char *p = list; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, "=,");
		const char *kind = kind_named(kinds, p, len);

		strbuf_sep(b, ",");
		strbuf_addn(b, kind ? kind : p, kind ? strcspn(kind, "=") : len);
		strbuf_addn(b, p + len, strcspn(p + len, ","));
	}
	return b->s;
}

/* Slurm wants a record's type twice; some earlier controllers of ours can read it only once.  Those gave a job one list for
 * what it has asked for and what it has.  All others add energy to the second. */
static bool wants_type_once(const struct job_record *job)
{
	return streq(job->tres_req_str, job->tres_alloc_str);
}

static void send_record(struct courier *by, const struct relay_to *to, const uint8_t *record, size_t len)
{
	const struct conf *conf = to->conf;
	size_t skipped = wants_type_once(to->job) ? TYPE_BYTES : 0;
	const struct wire_type *t;
	struct wire_out o = { 0 };
	struct strbuf tres = { 0 };
	struct arena mem = { 0 };
	void *body;
	bool known = !wire_dbd_parse(record, len, WIRE_VERSION_KEPT, &mem, &t, &body);

	if (known && t->number == DBD_STEP_START) {
		struct dbd_step_start *start = body;

		start->tres_alloc_str = numbered(start->tres_alloc_str, to->tres, &tres);
	}
	if (known && wire_dbd_build(&o, t->number, body, to->version, false)) {
		struct dbd_relay m = { .msg_type = t->number, .data = { o.base + skipped, (uint32_t)(o.len - skipped) } };

		courier_send(by, &(struct courier_to){ .addr.port = conf->slurmctldport }, 1, to->version, conf->slurm_uid,
			     REQUEST_DBD_RELAY, &m);
	} else {
		log_error("a step's record cannot be packed for Slurm %s: the accounts lack it", wire_version_name(to->version));
	}
	wire_out_fini(&o);
	strbuf_fini(&tres);
	arena_fini(&mem);
}

void relay_record(struct courier *by, const struct relay_to *to, const uint8_t *row, size_t len)
{
	int type = len < RELEASE_BYTES + TYPE_BYTES ? 0 : row[RELEASE_BYTES] << 8 | row[RELEASE_BYTES + 1];

	/* The job's own records are the controller's, and Slurm's would pass on whatever it gets. */
	if (type == DBD_STEP_START || type == DBD_STEP_COMPLETE)
		send_record(by, to, row + RELEASE_BYTES, len - RELEASE_BYTES);
}
