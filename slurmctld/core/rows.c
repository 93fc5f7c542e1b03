/* SPDX-License-Identifier: Apache-2.0
 *
 * Journal rows: an object as bytes and back.  Jobs, nodes and partitions have files of their
 * own (rows_job.c, rows_conf.c); the smaller objects and older layouts are here. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/core_i.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/past.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/core/state/trigger.h"
#include "wire/base/hostlist.h"
#include "wire/proto/base.h"
#include "wire/proto/state.h"

#define OR(v)

void row_put(struct core *c, struct effects *out, enum journal_table t, uint64_t key,
	     const struct wire_desc *d, const void *row)
{
	struct effect *e = effects_add(out, EFF_PUT);
	uint8_t *copy;

	c->pack.len = 0;
	wire_pack(&c->pack, d, row, STATE_LAYOUT_NEWEST);
	copy = arena_alloc(&out->mem, c->pack.len);
	memcpy(copy, c->pack.base, c->pack.len);
	e->table = t;
	e->key = key;
	e->image = copy;
	e->image_len = c->pack.len;
	arena_reset(&c->scratch);
}

void image_put_resv(struct core *c, struct effects *out, const struct resv *r)
{
	struct resv_state_row w;

	wire_init(&resv_state_row_desc, &w);
#define FIELD(codec, name, ...) w.name = r->name;
#define STATE_RESV
#include "wire/proto/state_resv.def"
#undef STATE_RESV
#undef FIELD
	w.uids = r->uids;
	w.uids_count = r->uid_count;
	w.per_name = r->per_name;
	w.per_name_count = r->name_count;
	w.utc_offset = (uint32_t)r->utc_offset;
	row_put(c, out, TAB_RESV, r->id, &resv_state_row_desc, &w);
}

#define COPY_str(v) mem_strdup(v)
#define COPY_u32(v) (v)
#define COPY_u64(v) (v)
#define COPY_time(v) (v)
#define COPY_flag(v) (v)
static enum err load_resv(struct core *c, struct wire_in *in, uint64_t key, struct err_text *why)
{
	struct resv **at = &c->resv_first, *r;
	struct resv_state_row w;

	wire_unpack(in, &resv_state_row_desc, &w, STATE_LAYOUT_NEWEST);
	if (in->failed || !w.name || w.id != key)
		return err_set(why, E_FAIL, "reservation row %llu is damaged",
			       (unsigned long long)key);
	r = mem_zalloc(sizeof(*r));
#define FIELD(codec, name, ...) r->name = COPY_##codec(w.name);
#define STATE_RESV
#include "wire/proto/state_resv.def"
#undef STATE_RESV
#undef FIELD
	r->uids = mem_dup(w.uids, w.uids_count * sizeof(*r->uids));
	r->uid_count = w.uids_count;
	r->per_name = mem_dup(w.per_name, w.per_name_count * sizeof(*r->per_name));
	r->name_count = w.per_name_count;
	r->utc_offset = (int32_t)w.utc_offset;
	while (*at)
		at = &(*at)->next;
	*at = r;
	return E_OK;
}

void image_put_trigger(struct core *c, struct effects *out, const struct trigger *t)
{
	struct trigger_state_row w;

	wire_init(&trigger_state_row_desc, &w);
	w.id = t->id;
	w.flags = t->flags;
	w.res_type = t->res_type;
	w.offset = t->offset;
	w.trig_type = t->trig_type;
	w.job_id = t->job_id;
	w.uid = t->uid;
	w.gid = t->gid;
	w.res_id = t->res_id;
	w.program = t->program;
	w.arg = t->arg;
	w.fired = t->arg != NULL;
	w.due = t->due;
	row_put(c, out, TAB_TRIGGER, t->id, &trigger_state_row_desc, &w);
}

static enum err load_trigger(struct core *c, struct wire_in *in, uint64_t key,
			     struct err_text *why)
{
	struct trigger **at = &c->trig_first, *t;
	struct trigger_state_row w;

	wire_unpack(in, &trigger_state_row_desc, &w, STATE_LAYOUT_NEWEST);
	if (in->failed || w.id != key || !w.program)
		return err_set(why, E_FAIL, "trigger row %llu is damaged",
			       (unsigned long long)key);
	t = mem_zalloc(sizeof(*t));
	t->id = w.id;
	t->flags = w.flags;
	t->res_type = w.res_type;
	t->offset = w.offset;
	t->trig_type = w.trig_type;
	t->job_id = w.job_id;
	t->uid = w.uid;
	t->gid = w.gid;
	t->res_id = mem_strdup(w.res_id);
	t->program = mem_strdup(w.program);
	t->arg = w.fired ? mem_strdup(w.arg ? w.arg : "") : NULL;
	t->due = w.due;
	while (*at)
		at = &(*at)->next;
	*at = t;
	if (t->id >= c->next_trigger_id)
		c->next_trigger_id = t->id + 1;
	return E_OK;
}

void image_put_crontab(struct core *c, struct effects *out, const struct crontab *t)
{
	struct crontab_state_row r;

	wire_init(&crontab_state_row_desc, &r);
	r.uid = t->uid;
	r.text = t->text;
	r.disabled = t->disabled;
	row_put(c, out, TAB_CRONTAB, t->uid, &crontab_state_row_desc, &r);
}

static enum err load_crontab(struct core *c, struct wire_in *in, uint64_t key,
			     struct err_text *why)
{
	struct crontab_state_row r;

	wire_unpack(in, &crontab_state_row_desc, &r, STATE_LAYOUT_NEWEST);
	if (in->failed || r.uid != key || !r.text)
		return err_set(why, E_FAIL, "the crontab of uid %llu is damaged",
			       (unsigned long long)key);
	crontab_put(c, r.uid, r.text)->disabled = mem_strdup(r.disabled);
	return E_OK;
}

void image_put_sackd(struct core *c, struct effects *out, const struct sackd *s)
{
	struct sackd_state_row r;

	wire_init(&sackd_state_row_desc, &r);
	r.id = s->id;
	r.host = s->host;
	r.addr = s->addr;
	r.version = s->version;
	row_put(c, out, TAB_SACKD, s->id, &sackd_state_row_desc, &r);
}

static enum err load_sackd(struct core *c, struct wire_in *in, uint64_t key,
			   struct err_text *why)
{
	struct sackd_state_row r;

	wire_unpack(in, &sackd_state_row_desc, &r, STATE_LAYOUT_NEWEST);
	if (in->failed || r.id != key || !r.host)
		return err_set(why, E_FAIL, "sackd row %llu is damaged", (unsigned long long)key);
	sackd_put(c, r.id, r.host, &r.addr, r.version);
	return E_OK;
}

void image_put_past(struct core *c, struct effects *out, const struct past *p)
{
	struct past_state_row r;

	wire_init(&past_state_row_desc, &r);
	r.uid = p->uid;
	r.name = p->name;
	r.array_id = p->array_id;
	r.last = p->last;
	r.mem = mem_dup(p->mem_mb, p->runs * sizeof(*r.mem));
	r.mem_count = p->runs;
	r.failed = p->failed;
	row_put(c, out, TAB_PAST, p->key, &past_state_row_desc, &r);
	free(r.mem);
}

static enum err load_past(struct core *c, struct wire_in *in, uint64_t key, struct err_text *why)
{
	struct past_state_row r;
	struct past p = { .key = key };

	wire_unpack(in, &past_state_row_desc, &r, STATE_LAYOUT_NEWEST);
	if (in->failed || r.mem_count > PAST_RUNS || !r.name == !r.failed)
		return err_set(why, E_FAIL, "past row %llu is damaged", (unsigned long long)key);
	p.uid = r.uid;
	p.name = mem_strdup(r.name);
	p.array_id = r.array_id;
	p.last = r.last;
	p.runs = r.mem_count;
	if (r.mem_count)
		memcpy(p.mem_mb, r.mem, r.mem_count * sizeof(*r.mem));
	p.failed = r.failed ? bitset_dup(r.failed) : NULL;
	past_take(c, &p);
	return E_OK;
}

void image_put_meta(struct core *c, struct effects *out)
{
	struct exclusion_state changed[EXC_COUNT];
	struct core_state_row r;

	wire_init(&core_state_row_desc, &r);
	r.next_job_id = c->next_job_id;
	r.next_sluid = c->next_sluid;
	r.share_last = c->share_last;
	r.next_resv_id = c->next_resv_id;
	r.tres_ids = c->tres_ids;
	r.exclusions = changed;
	r.exclusions_count = 0;
	for (uint8_t i = 0; i < EXC_COUNT; i++)
		if (power_exc_changed(c, i))
			changed[r.exclusions_count++] = (struct exclusion_state){ .which = i, .text = c->power.exc[i], .line = c->power.exc_line[i] };
	row_put(c, out, TAB_META, 0, &core_state_row_desc, &r);
}

/* The last job id, in digits, before the jobs were cleared away. */
#define META_LAST_ID 1
static void load_last_id(struct core *c, struct wire_in *in)
{
	uint32_t id = 0;

	for (; in->p < in->end && *in->p >= '0' && *in->p <= '9'; in->p++)
		id = id * 10 + (uint32_t)(*in->p - '0');
	if (id >= c->next_job_id)
		c->next_job_id = id + 1;
}

static enum err load_meta(struct core *c, struct wire_in *in, uint64_t key, struct err_text *why)
{
	struct core_state_row r;

	if (key == META_LAST_ID) {
		load_last_id(c, in);
		return E_OK;
	}
	wire_unpack(in, &core_state_row_desc, &r, STATE_LAYOUT_NEWEST);
	if (in->failed)
		return err_set(why, E_FAIL, "the controller's own row is damaged");
	c->next_job_id = r.next_job_id; /* row 0 comes first; see also job_ids_settle */
	c->recovered = true;
	c->next_sluid = r.next_sluid;
	c->share_last = r.share_last;
	c->next_resv_id = r.next_resv_id;
	node_set_str(&c->tres_ids, r.tres_ids);
	for (uint32_t i = 0; r.exclusions && i < r.exclusions_count; i++) {
		const struct exclusion_state *x = &r.exclusions[i];

		if (x->which < EXC_COUNT && x->line == c->power.exc_line[x->which])     /* else its key was edited */
			power_exc_recover(c, x->which, x->text);
		c->dirty_meta = true;
	}
	return E_OK;
}

enum err image_load(struct core *c, enum journal_table t, uint64_t key, const uint8_t *image,
		    size_t len, struct err_text *why)
{
	struct wire_in in = { .p = image, .end = image + len, .mem = &c->scratch };
	enum err rc = E_FAIL;

	switch (t) {
	case TAB_META: rc = load_meta(c, &in, key, why); break;
	case TAB_JOB: rc = image_load_job(c, &in, key, why); break;
	case TAB_NODE: rc = image_load_node(c, &in, key, why); break;
	case TAB_PART: rc = image_load_part(c, &in, key, why); break;
	case TAB_RESV: rc = load_resv(c, &in, key, why); break;
	case TAB_TRIGGER: rc = load_trigger(c, &in, key, why); break;
	case TAB_CRONTAB: rc = load_crontab(c, &in, key, why); break;
	case TAB_SACKD: rc = load_sackd(c, &in, key, why); break;
	case TAB_RECORD:        /* only the number matters here: the shell sends them */
		record_loaded(c, key);
		rc = E_OK;
		break;
	case TAB_ACCOUNTS: rc = accounts_load_row(c, key, image, len, why); break;
	case TAB_PAST: rc = load_past(c, &in, key, why); break;
	case TAB_PROGRESS: rc = progress_load(c, &in, key, why); break;
	case TAB_STEP: rc = step_row_load(c, key, image, len, why); break;
	case TAB_COUNT: break;
	}
	arena_reset(&c->scratch);
	return rc;
}

/* ---- older layouts ----------------------------------------------------- */

static const struct wire_desc *const row_desc[TAB_COUNT] = {
	[TAB_META] = &core_state_row_desc, [TAB_JOB] = &job_state_row_desc,
	[TAB_NODE] = &node_state_row_desc, [TAB_PART] = &part_state_row_desc,
	[TAB_RESV] = &resv_state_row_desc, [TAB_TRIGGER] = &trigger_state_row_desc,
	[TAB_CRONTAB] = &crontab_state_row_desc, [TAB_SACKD] = &sackd_state_row_desc,
	[TAB_PAST] = &past_state_row_desc, [TAB_PROGRESS] = &job_progress_row_desc,
	[TAB_STEP] = &step_state_desc,
};

bool core_row_known(enum journal_table t, enum wire_version layout)
{
	return wire_version_in(layout, t == TAB_PROGRESS ? SINCE(S20) : t == TAB_STEP ? SINCE(S26) : ALL);
}

bool row_unpack(const struct core_image *m, const struct wire_desc *d, void *row,
		struct arena *mem, struct err_text *why)
{
	struct wire_in in = { .p = m->p, .end = m->p + m->len, .mem = mem };

	wire_unpack(&in, d, row, m->layout);
	if (!in.failed && in.p == in.end)
		return true;
	err_set(why, E_FAIL, "%s %llu is damaged", d->name, (unsigned long long)m->key);
	return false;
}

/* Amounts of gres had 16 bits once. */
static void units_renew(struct arena *mem, const uint16_t *was, uint32_t count, uint64_t **units,
			uint32_t *units_count)
{
	*units = arena_alloc(mem, count * sizeof(**units) + 1);
	*units_count = count;
	for (uint32_t i = 0; i < count; i++)
		(*units)[i] = was[i];
}

static void units_older(struct arena *mem, const uint64_t *units, uint32_t count, uint16_t **was,
			uint32_t *was_count)
{
	*was = arena_alloc(mem, count * sizeof(**was) + 1);
	*was_count = count;
	for (uint32_t i = 0; i < count; i++)
		(*was)[i] = (uint16_t)(units[i] < UINT16_MAX ? units[i] : UINT16_MAX);
}

static void job_row_older(struct arena *mem, struct job_state_row *r)
{
	units_older(mem, r->alloc.units, r->alloc.units_count, &r->alloc.gres,
		    &r->alloc.gres_count);
	for (uint32_t i = 0; i < r->steps_count; i++)
		units_older(mem, r->steps[i].units, r->steps[i].units_count, &r->steps[i].gres,
			    &r->steps[i].gres_count);
}

static void job_row_renew(struct arena *mem, struct job_state_row *r)
{
	units_renew(mem, r->alloc.gres, r->alloc.gres_count, &r->alloc.units,
		    &r->alloc.units_count);
	for (uint32_t i = 0; i < r->steps_count; i++)
		units_renew(mem, r->steps[i].gres, r->steps[i].gres_count, &r->steps[i].units,
			    &r->steps[i].units_count);
}

enum err core_row_convert(enum journal_table t, uint64_t key, enum wire_version from,
			  enum wire_version to, const uint8_t *image, size_t len,
			  struct wire_out *out, struct err_text *why)
{
	const struct wire_desc *d = row_desc[t];
	struct arena mem = { 0 };
	struct wire_in in = { .p = image, .end = image + len, .mem = &mem };
	void *row;
	enum err rc = E_OK;

	/* these have the number of a release in them, which is their layout */
	if (t == TAB_RECORD || t == TAB_ACCOUNTS || (t == TAB_META && key == META_LAST_ID)) {
		wire_put_bytes(out, image, len);
		return E_OK;
	}
	row = arena_zalloc(&mem, d->size);
	wire_unpack(&in, d, row, from);
	if (in.failed || in.p != in.end)
		rc = err_set(why, E_FAIL, "%s %llu is damaged", d->name, (unsigned long long)key);
	else if (t == TAB_JOB && !wire_version_in(from, SINCE(S13)))
		job_row_renew(&mem, row);
	if (!rc && t == TAB_JOB && !wire_version_in(to, SINCE(S13)))
		job_row_older(&mem, row);
	if (!rc)
		wire_pack(out, d, row, to);
	arena_fini(&mem);
	return rc;
}
