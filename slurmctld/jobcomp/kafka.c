/* SPDX-License-Identifier: Apache-2.0
 *
 * jobcomp/kafka: each document is a message of a topic.  JobCompLoc is a file with settings of librdkafka. */
#include "slurmctld/jobcomp/server.h"

#ifdef HAVE_RDKAFKA
#include <librdkafka/rdkafka.h>
#include <stdlib.h>
#include <string.h>

#include "conf/parse.h"
#include "conf/suboptions.h"
#include "daemon/clock.h"
#include "daemon/optional.h"
#include "wire/base/log.h"
#include "wire/base/typed.h"

#define POLL_MS 100
#define GRACE_USEC 1000000      /* messages this young are not cancelled: the broker may have them, and would get them again */
#define BLANKS " \t"

#define FUNCTIONS(X) \
	X(rd_kafka_conf_new) X(rd_kafka_conf_set) X(rd_kafka_conf_destroy) X(rd_kafka_conf_set_dr_msg_cb) \
	X(rd_kafka_conf_set_log_cb) X(rd_kafka_conf_set_error_cb) X(rd_kafka_conf_set_opaque) X(rd_kafka_new) \
	X(rd_kafka_producev) X(rd_kafka_poll) X(rd_kafka_destroy) X(rd_kafka_err2str) X(rd_kafka_conf_get)
static struct {
	FUNCTIONS(OPTIONAL_MEMBER)
} lib;

struct kafka {
	rd_kafka_t *producer;
	char *topic[2];                 /* of ends, of starts */
	bool (*cancelled)(void *arg);
	void *arg;
	bool trouble_told;              /* since the last message that was taken */
	/* during kafka_send(): */
	unsigned unanswered;
	struct err_text *why;
};

/* ---- the file of settings ------------------------------------------------ */

static char *trimmed(char *text)
{
	char *end = text + strlen(text);

	while (end > text && strchr(BLANKS, end[-1]))
		*--end = '\0';
	return text + strspn(text, BLANKS);
}

static enum err line_take(rd_kafka_conf_t *settings, char *line, const char *path, struct err_text *why)
{
	char *value, fault[200];

	line[strcspn(line, "#")] = '\0';
	value = strchr(line, '=');
	if (!value)
		return E_OK;
	*value++ = '\0';
	if (lib.rd_kafka_conf_set(settings, trimmed(line), trimmed(value), fault, sizeof fault) != RD_KAFKA_CONF_OK)
		return err_set(why, E_FAIL, "%s: %s", path, fault);
	return E_OK;
}

static enum err settings_complete(rd_kafka_conf_t *settings, const char *path, struct err_text *why)
{
	size_t size = 0;

	if (lib.rd_kafka_conf_get(settings, "bootstrap.servers", NULL, &size) != RD_KAFKA_CONF_OK || size < 2)
		return err_set(why, E_FAIL, "%s has no line bootstrap.servers=HOST:PORT", path);
	/* a document leaves the spool when its success is reported */
	return line_take(settings, (char[]){ "delivery.report.only.error=false" }, path, why);
}

static rd_kafka_conf_t *settings_read(const char *path, struct err_text *why)
{
	static const char *const files[] = { "librdkafka.so.1", NULL };
	static const struct optional_symbol symbols[] = { FUNCTIONS(OPTIONAL_SYMBOL) { NULL, NULL } };
	char *text = NULL, *rest = NULL, *line;
	rd_kafka_conf_t *settings;

	if (optional_load(files, symbols, why) || (path && conf_files.read(NULL, path, &text, why)))
		return NULL;
	if (!text) {
		err_set(why, E_FAIL, "JobCompLoc names no file with settings of librdkafka");
		return NULL;
	}
	settings = lib.rd_kafka_conf_new();
	line = strtok_r(text + (typed_begin(text) - text), "\r\n", &rest);
	while (line && line_take(settings, line, path, why) == E_OK)
		line = strtok_r(NULL, "\r\n", &rest);
	if (line || settings_complete(settings, path, why)) {
		lib.rd_kafka_conf_destroy(settings);
		settings = NULL;
	}
	free(text);
	return settings;
}

static enum err kafka_check(const struct conf *conf, struct err_text *why)
{
	rd_kafka_conf_t *settings = settings_read(conf->jobcomploc, why);

	if (!settings)
		return E_FAIL;
	lib.rd_kafka_conf_destroy(settings);
	return E_OK;
}

/* ---- the producer -------------------------------------------------------- */

/* The library's own errors are negative, the broker's positive. */
static void outcome_set(struct kafka *k, struct spooled *d, rd_kafka_resp_err_t e)
{
	if (!e) {
		d->outcome = SPOOLED_TAKEN;
		k->trouble_told = false;
		return;
	}
	d->outcome = e > 0 || e == RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC ? SPOOLED_REFUSED : SPOOLED_UNSENT;
	err_set(k->why, E_FAIL, "topic %s: %s", k->topic[d->of_start], lib.rd_kafka_err2str(e));
}

/* This and on_trouble() are called from rd_kafka_poll() alone. */
static void on_delivery(rd_kafka_t *producer, const rd_kafka_message_t *m, void *arg)
{
	struct kafka *k = arg;

	(void)producer;
	k->unanswered--;
	outcome_set(k, m->_private, m->err);
}

/* Messages fail only after message.timeout.ms, five minutes by default; this tells why they wait. */
static void on_trouble(rd_kafka_t *producer, int e, const char *reason, void *arg)
{
	struct kafka *k = arg;

	(void)producer, (void)e;
	if (!k->trouble_told)
		log_error("jobcomp/kafka: %s", reason);
	k->trouble_told = true;
}

static void on_log(const rd_kafka_t *producer, int level, const char *facility, const char *text)
{
	(void)producer, (void)level;
	log_verbose("jobcomp/kafka: %s: %s", facility, text);
}

static void *kafka_open(const struct conf *conf, bool (*cancelled)(void *arg), void *arg, struct err_text *why)
{
	const char *ends = conf_sub_text(conf, CONF_SUB(jobcompparams, topic));
	const char *starts = conf_sub_text(conf, CONF_SUB(jobcompparams, topic_job_start));
	rd_kafka_conf_t *settings = settings_read(conf->jobcomploc, why);
	char fault[200];
	struct kafka *k;

	if (!settings)
		return NULL;
	k = mem_alloc(sizeof *k);
	*k = (struct kafka){ .cancelled = cancelled, .arg = arg };
	lib.rd_kafka_conf_set_opaque(settings, k);
	lib.rd_kafka_conf_set_dr_msg_cb(settings, on_delivery);
	lib.rd_kafka_conf_set_error_cb(settings, on_trouble);
	lib.rd_kafka_conf_set_log_cb(settings, on_log);
	k->producer = lib.rd_kafka_new(RD_KAFKA_PRODUCER, settings, fault, sizeof fault);
	if (!k->producer) {
		err_set(why, E_FAIL, "%s: %s", conf->jobcomploc, fault);
		lib.rd_kafka_conf_destroy(settings);
		free(k);
		return NULL;
	}
	k->topic[0] = mem_strdup(ends ? ends : conf->clustername);
	k->topic[1] = starts ? mem_strdup(starts) : mem_printf("%s-job-start", conf->clustername);
	return k;
}

static void kafka_send(void *server, struct spooled *v, unsigned count, struct err_text *why)
{
	struct kafka *k = server;
	int64_t begun = clock_mono_usec();

	k->why = why;
	for (struct spooled *d = v; d < v + count; d++) {
		rd_kafka_resp_err_t e = lib.rd_kafka_producev(k->producer, RD_KAFKA_V_TOPIC(k->topic[d->of_start]),
			RD_KAFKA_V_VALUE(d->text, strlen(d->text)), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
			RD_KAFKA_V_OPAQUE(d), RD_KAFKA_V_END);

		if (e)
			outcome_set(k, d, e);
		else
			k->unanswered++;
	}
	while (k->unanswered && (clock_mono_usec() - begun < GRACE_USEC || !k->cancelled(k->arg)))
		lib.rd_kafka_poll(k->producer, POLL_MS);
}

static void kafka_close(void *server)
{
	struct kafka *k = server;

	lib.rd_kafka_destroy(k->producer);
	free(k->topic[0]);
	free(k->topic[1]);
	free(k);
}

const struct server_kind server_kafka = { "jobcomp/kafka", kafka_check, kafka_open, kafka_send, kafka_close };

#else

static enum err kafka_check(const struct conf *conf, struct err_text *why)
{
	(void)conf;
	return err_set(why, E_FAIL, "this program was built without the headers of librdkafka");
}

static void *kafka_open(const struct conf *conf, bool (*cancelled)(void *arg), void *arg, struct err_text *why)
{
	(void)cancelled, (void)arg;
	kafka_check(conf, why);
	return NULL;
}

const struct server_kind server_kafka = { "jobcomp/kafka", kafka_check, kafka_open, NULL, NULL };

#endif
