/* SPDX-License-Identifier: Apache-2.0
 *
 * acct_gather_profile/influxdb: rows in InfluxDB's line protocol, posted to /write.  A line that is sent twice
 * counts once there, so lines without an answer are simply kept for the next time. */
#include <ctype.h>
#include <string.h>

#include "daemon/clock.h"
#include "daemon/post.h"
#include "slurmd/stepd/profile/series.h"
#include "wire/base/log.h"
#include "wire/base/sluid.h"
#include "wire/base/words.h"

#define EARLY_BYTES (256 << 10) /* so many do not wait for ProfileInfluxDBFrequency */
#define KEPT_BYTES (8 << 20)    /* while the server is away */
#define WAIT_MAX_SEC 3600

static struct {
	struct post *post;
	bool grouped;                   /* a line for each row, not for each value */
	struct strbuf before, behind;   /* the tags around that of the task: the server likes them sorted */
	struct strbuf lines;
	int64_t sent_ms;
	bool away;
} influx;

static void tag_add(struct strbuf *b, const char *name, const char *value)
{
	strbuf_printf(b, ",%s=", name);
	for (; *value; value++) {
		if (strchr(", =", *value))
			strbuf_addc(b, '\\');
		/* the protocol cannot say these */
		strbuf_addc(b, iscntrl((unsigned char)*value) || (*value == '\\' && strchr(", =", value[1])) ? '?' : *value);
	}
}

static void tags_make(const struct step *s)
{
	const char *extra = influx.grouped ? s->conf->gather.profileinfluxdbextratags : NULL;
	char sluid[SLUID_TEXT];

	if (words_have_nocase(extra, "cluster"))
		tag_add(&influx.before, "cluster", s->conf->clustername);
	tag_add(&influx.before, "host", s->start.node_name);
	strbuf_printf(&influx.before, ",job=%u", s->id.job_id);
	if (words_have_nocase(extra, "sluid") && s->id.sluid)
		tag_add(&influx.before, "sluid", sluid_text(s->id.sluid, sluid));
	if (influx.grouped)
		tag_add(&influx.before, "step", strchr(s->name, '.') + 1);
	else
		strbuf_printf(&influx.before, ",step=%u", s->id.step_id);
	if (words_have_nocase(extra, "uid"))
		strbuf_printf(&influx.behind, ",uid=%u", (unsigned)s->uid);
	if (words_have_nocase(extra, "user"))
		tag_add(&influx.behind, "user", s->user);
	strbuf_addc(&influx.behind, ' ');
}

static enum err influx_open(const struct step *s, struct err_text *why)
{
	const struct conf_gather *g = &s->conf->gather;
	struct post_settings server = {
		.content_type = "text/plain", .user = g->profileinfluxdbuser, .password = g->profileinfluxdbpass,
		/* never without a limit: nobody else ends this process */
		.timeout_sec = g->profileinfluxdbtimeout && g->profileinfluxdbtimeout < WAIT_MAX_SEC ? g->profileinfluxdbtimeout : WAIT_MAX_SEC,
	};
	struct strbuf url = { 0 };

	if (!g->profileinfluxdbhost || !g->profileinfluxdbdatabase)
		return err_set(why, E_FAIL, "acct_gather.conf lacks ProfileInfluxDBHost or ProfileInfluxDBDatabase");
	strbuf_printf(&url, "%s/write?db=%s&precision=s", g->profileinfluxdbhost, g->profileinfluxdbdatabase);
	if (g->profileinfluxdbrtpolicy)
		strbuf_printf(&url, "&rp=%s", g->profileinfluxdbrtpolicy);
	server.url = url.s;
	influx.post = post_open(&server, why);
	strbuf_fini(&url);
	influx.grouped = words_have_nocase(g->profileinfluxdbflags, "grouped_fields");
	influx.sent_ms = clock_mono_usec() / 1000;
	tags_make(s);
	return influx.post ? E_OK : E_FAIL;
}

static void line_begin(const struct step *s, const struct series_row *row, const char *measurement)
{
	strbuf_printf(&influx.lines, "%s%s", measurement, influx.before.s);
	if (row->series == SERIES_TASK)
		strbuf_printf(&influx.lines, ",task=%u", s->tasks[row->task].gtid + s->task_offset);
	strbuf_add(&influx.lines, influx.behind.s);
}

static enum err influx_add(const struct step *s, const struct series_row *row, struct err_text *why)
{
	const struct series_table *t = &series_tables[row->series];

	(void)why;
	for (int i = 0; t->column[i].name; i++) {
		const struct series_column *k = &t->column[i];

		if (!influx.grouped || !i)
			line_begin(s, row, influx.grouped ? t->word : k->name);
		if (influx.grouped)
			strbuf_printf(&influx.lines, k->whole ? "%s%s=%.0fi" : "%s%s=%.9g", i ? "," : "", k->name, row->v[i]);
		else
			strbuf_printf(&influx.lines, "value=%.*f", k->whole ? 0 : 2, row->v[i]);
		if (!influx.grouped || !k[1].name)
			strbuf_printf(&influx.lines, " %lld\n", (long long)row->time);
	}
	return E_OK;
}

static void lines_send(bool last)
{
	struct err_text why = { "" };
	long status = post_send(influx.post, influx.lines.s, &why);
	bool taken = status / 100 == 2, kept = !taken && status != 400 && status != 413 && !last && influx.lines.len < KEPT_BYTES;

	if (!taken && (!kept || !influx.away))
		log_error("acct_gather_profile/influxdb: samples are %s: %s", kept ? "kept for later" : "lost", why.text);
	influx.away = !taken;
	influx.sent_ms = clock_mono_usec() / 1000;
	if (!kept)
		influx.lines.len = 0;
}

/* Milliseconds until the lines are due. */
static int lines_wait(const struct step *s)
{
	uint32_t every = s->conf->gather.profileinfluxdbfrequency;
	int64_t left;

	if (influx.lines.len >= (influx.away ? KEPT_BYTES : EARLY_BYTES))
		return 0;
	every = every > WAIT_MAX_SEC ? WAIT_MAX_SEC : !every && influx.away ? 1 : every;
	left = influx.sent_ms + every * INT64_C(1000) - clock_mono_usec() / 1000;
	return left > 0 ? (int)left : 0;
}

static enum err influx_flush(const struct step *s, bool last, int *again_ms, struct err_text *why)
{
	(void)why;
	if (influx.lines.len && (last || !lines_wait(s)))
		lines_send(last);
	if (influx.lines.len)
		*again_ms = lines_wait(s);
	return E_OK;
}

const struct series_store series_influxdb = { influx_open, influx_add, influx_flush };
