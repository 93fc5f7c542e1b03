/* SPDX-License-Identifier: Apache-2.0
 *
 * See bmc.h. */
#include "slurmd/job/bmc.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "conf/gather.h"
#include "slurmd/job/children.h"
#include "slurmd/site/bmcpower.h"
#include "wire/base/log.h"
#include "wire/base/words.h"

#define DEFAULT_SEC 30
#define ANSWER_SEC 300          /* the first call reads the whole list of sensors */
#define HOLD_TURNS 3            /* a reading bridges two that fail ... */
#define HOLD_MORE_SEC 5         /* ... and the time that asking takes */
#define WATTS_MOST 1e6
#define RAW_MOST 64
#define XCC_COUNTER_BYTES 16    /* the answer of an SD650 */
#define XCC_SAMPLES_BYTES 40    /* that of later boards */

/* Lines for sh, which has the spool directory in $1 and the numbers of sensors in $2. */
#define SBIN "PATH=$PATH:/usr/sbin; export LC_ALL=C; "
#define SENSORS SBIN "ipmi-sensors --comma-separated-output --no-header-output --no-sensor-type-output --ignore-not-available-sensors " \
	"--quiet-cache --sdr-cache-recreate --sdr-cache-directory=\"$1\" "
static const char *const questions[] = {
	[BMC_FIRST_SENSOR] = SENSORS "| grep ',W,'",
	[BMC_SENSORS] = SENSORS "--record-ids=\"$2\" | cut -d \"'\" -f 1",
	[BMC_DCMI] = SBIN "ipmi-raw 0 2c 02 dc 01 00 00",
	[BMC_DCMI_ENHANCED] = SBIN "ipmi-raw 0 2c 02 dc 02 00 00",
	[BMC_XCC] = SBIN "ipmi-raw 0 3a 32 04 02 00 00 00",
};

struct bmc {
	struct daemon *d;
	struct event *timer;
	struct bmc_source source;
	uint32_t every_sec;
	bool asking, outdated;          /* outdated: the question was that of an earlier configuration */
	bool complained;                /* since the last reading */
	uint32_t joules;                /* XCC's counter as it was last ... */
	uint64_t joules_ms;             /* ... by its own clock; 0: never */
};

/* "16,PS1 Power,230.00,W,": the reading is the last field that is a number, for names may have commas. */
static bool sensor_read(const char *line, unsigned long *id, double *watts)
{
	bool found = false;
	char *p, *end;

	*id = strtoul(line, &p, 10);
	for (; p > line && *p == ','; p += 1 + strcspn(p + 1, ",\n")) {
		double v = strtod(p + 1, &end);

		if (isdigit((unsigned char)p[1]) && *end == ',') {
			*watts = v;
			found = true;
		}
	}
	return found;
}

/* False unless each of the sensors has a reading.  The first that was found is asked alone from then on. */
static bool sensors_add(struct bmc_source *s, const char *text, double *sum)
{
	size_t count = 0;
	unsigned long id;
	double watts;

	for (const char *line = text; *line; line += strcspn(line, "\n"), line += *line == '\n') {
		if (!sensor_read(line, &id, &watts))
			continue;
		*sum += watts;
		count++;
		if (s->kind == BMC_FIRST_SENSOR) {
			s->kind = BMC_SENSORS;
			(void)snprintf(s->ids, sizeof s->ids, "%lu", id);
			break;
		}
	}
	return count && count == words_count(s->ids);
}

/* "rcvd: 02 00 DC E6 00": the command, its code, data.  Returns the number of bytes; 0 unless the code is success. */
static size_t raw_read(const char *text, uint8_t bytes[RAW_MOST])
{
	const char *p = strstr(text, "rcvd:");
	size_t n = 0;
	int used;

	for (p = p ? p + strlen("rcvd:") : ""; n < RAW_MOST && sscanf(p, "%2hhx%n", &bytes[n], &used) == 1; p += used)
		n++;
	return n > 1 && !bytes[1] ? n : 0;
}

static uint32_t little_endian(const uint8_t *p, size_t bytes)
{
	uint32_t v = 0;

	while (bytes--)
		v = v << 8 | p[bytes];
	return v;
}

/* The mean power since the last look at the counter, which may wrap; 0 at the first look. */
static double counter_power(struct bmc *b, const uint8_t *raw)
{
	uint32_t joules = little_endian(raw + 4, 4), more = joules - b->joules;
	uint64_t ms = little_endian(raw + 10, 4) * UINT64_C(1000) + little_endian(raw + 14, 2), before = b->joules_ms;

	b->joules = joules;
	b->joules_ms = ms;
	return before && ms > before ? more * 1000.0 / (double)(ms - before) : 0;
}

static bool answer_read(struct bmc *b, const char *text, double *watts)
{
	bool xcc = b->source.kind == BMC_XCC;
	uint8_t raw[RAW_MOST] = { 0 };
	size_t n = raw_read(text, raw);

	if (b->source.kind == BMC_FIRST_SENSOR || b->source.kind == BMC_SENSORS)
		return sensors_add(&b->source, text, watts);
	if (!xcc && n >= 5)
		*watts = little_endian(raw + 3, 2);
	else if (xcc && n == XCC_COUNTER_BYTES)
		*watts = counter_power(b, raw);
	else if (xcc && n == XCC_SAMPLES_BYTES && little_endian(raw + 2, 2))    /* a count of samples, and their sum */
		*watts = (double)little_endian(raw + 4, 4) / little_endian(raw + 2, 2);
	else
		return false;
	return true;
}

static void bmc_ask(struct bmc *b);

static void on_bmc_answer(void *arg, const struct script_result *r)
{
	struct bmc *b = arg;
	const char *fault = NULL, *said = "";
	double watts = 0;

	b->asking = false;
	if (b->outdated) {
		bmc_ask(b);
		return;
	}
	if (r->timed_out) {
		fault = "the BMC does not answer";
	} else if (!answer_read(b, r->output, &watts) || !(watts >= 0 && watts < WATTS_MOST)) {
		fault = "FreeIPMI has no reading for EnergyIPMIPowerSensors; it says: ";
		said = *r->output ? r->output : "nothing";
	} else if (!bmc_power_note(b->d->site->spool_dir, (uint64_t)(watts * 1e6), (uint64_t)b->every_sec * HOLD_TURNS + HOLD_MORE_SEC)) {
		fault = "bmc_power in SlurmdSpoolDir: ";
		said = strerror(errno);
	}
	if (fault && !b->complained)
		log_error("the node's power is not measured: %s%.*s", fault, (int)strcspn(said, "\n"), said);
	else if (!fault && b->complained)
		log_info("the node's power is measured again");
	b->complained = fault;
}

static void bmc_ask(struct bmc *b)
{
	const char *argv[] = { "/bin/sh", "-c", questions[b->source.kind], "sh", b->d->site->spool_dir, b->source.ids, NULL };

	if (b->asking || b->source.kind == BMC_NONE)
		return;
	b->asking = true;
	b->outdated = false;
	script_run_args(b->d, (char *const *)argv, environ, ANSWER_SEC, on_bmc_answer, b);
}

static void on_bmc_due(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what;
	bmc_ask(arg);
}

struct bmc *bmc_new(struct daemon *d)
{
	struct bmc *b = mem_zalloc(sizeof *b);

	b->d = d;
	b->timer = event_new(d->base, -1, EV_PERSIST, on_bmc_due, b);
	return b;
}

void bmc_follow(struct bmc *b)
{
	const struct conf *conf = b->d->site->conf;

	b->source = gather_bmc_source(conf);
	b->every_sec = conf->gather.energyipmifrequency ? conf->gather.energyipmifrequency : DEFAULT_SEC;
	b->outdated = true;
	b->complained = false;
	event_del(b->timer);
	if (b->source.kind != BMC_NONE)
		event_add(b->timer, &(struct timeval){ .tv_sec = b->every_sec });
	bmc_ask(b);
}
