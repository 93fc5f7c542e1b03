/* SPDX-License-Identifier: Apache-2.0
 *
 * What the accounting service is told of a reservation.  It has a record for each span of time in which the reservation
 * held the same for the same people, and charges them with what stood idle. */
#include "slurmctld/core/resv/reservations.h"

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/core/state/tres.h"
#include "wire/base/strbuf.h"
#include "wire/proto/assoc.h"
#include "wire/proto/base.h"
#include "wire/proto/dbd.h"

/* "4,7": the associations with which its users may use it, or else those of its accounts.  NULL: it names none that may. */
static const char *assocs_text(struct core *c, const struct resv *r)
{
	bool of_users = r->uid_count && !r->user_not, of_accounts = !of_users && r->accounts && !r->account_not;
	struct strbuf b = { 0 };
	const char *text;

	if (!c->accounts)
		return NULL;
	for (uint32_t i = 0; of_users && i < r->uid_count; i++) {
		uint32_t n;
		struct assoc *const *own = assoc_all_of_user(c, r->uids[i], &n);

		for (uint32_t k = 0; k < n; k++)
			if (!r->accounts || resv_listed_nocase(r->accounts, own[k]->rec->acct) != r->account_not)
				strbuf_printf(&b, ",%u", own[k]->rec->id);
	}
	for (uint32_t i = 0; of_accounts && i < c->accounts->assoc_count; i++) {
		const struct slurmdb_assoc_rec *a = c->accounts->assoc[i].rec;

		if ((!a->user || !*a->user) && resv_listed_nocase(r->accounts, a->acct))
			strbuf_printf(&b, ",%u", a->id);
	}
	text = b.len ? arena_strdup(&c->record_mem, b.s + 1) : NULL;
	strbuf_fini(&b);
	return text;
}

/* A change of any of these ends a span.  Associations count only if they were known when it was recorded. */
static uint64_t held_hash(const struct resv *r, const struct slurmdb_reservation_rec *rec)
{
	const char *text[] = { r->recorded_assocs ? rec->assocs : NULL, rec->nodes, rec->tres_str, rec->comment };
	uint64_t sum = rec->flags;

	for (size_t i = 0; i < sizeof text / sizeof *text; i++)
		for (const char *p = text[i] ? text[i] : "";; p++) {
			sum = (sum ^ (uint8_t)*p) * UINT64_C(0x100000001b3) + 1;
			if (!*p)
				break;
		}
	return sum;
}

static void remember(const struct core *c, struct resv *r, const struct slurmdb_reservation_rec *rec)
{
	r->recorded_assocs = c->accounts != NULL;
	r->recorded_hash = held_hash(r, rec);
}

/* False: the service is told nothing of this one. */
static bool describe(struct core *c, const struct resv *r, struct dbd_resv *m)
{
	uint64_t *tres;

	if (!c->records || !c->started || r->flags & RESV_TIME_FLOAT)
		return false;
	tres = arena_alloc(&c->record_mem, c->tres_count * sizeof *tres);
	resv_tres(c, r, tres);
	wire_init(&dbd_resv_desc, m);
	m->rec.assocs = assocs_text(c, r);
	m->rec.cluster = c->conf->clustername;
	m->rec.comment = r->comment;
	m->rec.flags = r->flags;
	m->rec.id = r->id;
	m->rec.name = r->name;
	m->rec.nodes = r->node_text;
	m->rec.time_start = m->rec.time_start_prev = r->recorded ? r->recorded : r->start;
	m->rec.time_end = r->end;
	m->rec.tres_str = tres_numbers(c, tres, false, &c->record_mem);
	return true;
}

void resv_record(struct core *c, struct resv *r)
{
	struct dbd_resv m;

	if (!describe(c, r, &m))
		return;
	if (r->recorded > c->now || r->start > m.rec.time_start)
		m.rec.time_start = r->start;
	else if (r->recorded && held_hash(r, &m.rec) != r->recorded_hash && c->now < r->end)
		m.rec.time_start = c->now;
	if (!r->recorded && r->flags & RESV_FORCE_START && r->start < c->now)
		m.rec.time_force = c->now;
	record_put(c, r->recorded ? DBD_MODIFY_RESV : DBD_ADD_RESV, &m);
	r->recorded = m.rec.time_start;
	remember(c, r, &m.rec);
	arena_reset(&c->record_mem);
}

void resv_records_settle(struct core *c)
{
	struct dbd_resv m;

	for (struct resv *r = c->resv_first; r; r = r->next)
		if (r->recorded && !r->recorded_hash && describe(c, r, &m)) {
			remember(c, r, &m.rec);
			arena_reset(&c->record_mem);
		}
}

void resv_record_end(struct core *c, struct resv *r)
{
	struct dbd_resv m;

	if (r->recorded && describe(c, r, &m)) {
		/* The service takes time_start_prev for the end, and forgets a span that would begin after it. */
		m.rec.time_end = m.rec.time_start_prev = r->end < c->now ? r->end : c->now;
		record_put(c, DBD_REMOVE_RESV, &m);
		arena_reset(&c->record_mem);
	}
	r->recorded = 0;
}
