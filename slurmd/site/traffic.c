/* SPDX-License-Identifier: Apache-2.0
 *
 * See traffic.h.  Counters are looked for at each reading: file systems are mounted on demand, and interfaces come and go. */
#include "slurmd/site/traffic.h"

#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "slurmd/site/sysfile.h"
#include "wire/base/log.h"
#include "wire/base/words.h"

struct source {
	char *path;
	struct traffic_sum last;
};

struct traffic {
	enum traffic_kind kind;
	char *pattern;                  /* of the sources, for glob() */
	struct source *source;
	unsigned sources;
	struct traffic_sum sum;
};

/* Lines such as "read_bytes 12 samples [bytes] MIN MAX SUM"; there is none before the first read. */
static bool lustre_read(const char *path, struct traffic_sum *now)
{
	FILE *f = fopen(path, "re");
	char line[512], name[16];
	uint64_t count, bytes;
	bool good;

	if (!f)
		return false;
	while (fgets(line, sizeof line, f))
		if (sscanf(line, "%15s %" SCNu64 " %*s %*s %*s %*s %" SCNu64, name, &count, &bytes) == 3 &&
		    (streq(name, "read_bytes") || streq(name, "write_bytes"))) {
			now->v[*name == 'r' ? TRAFFIC_COUNT_IN : TRAFFIC_COUNT_OUT] = count;
			now->v[*name == 'r' ? TRAFFIC_BYTES_IN : TRAFFIC_BYTES_OUT] = bytes;
		}
	good = !ferror(f);
	fclose(f);
	return good;
}

static bool files_read(const char *dir, const char *const *names, struct traffic_sum *now)
{
	for (int i = 0; i < TRAFFIC_NUMBERS; i++)
		if (!sysfile_number(dir, names[i], &now->v[i]))
			return false;
	return true;
}

/* InfiniBand counts data in units of four bytes. */
static bool port_read(const char *dir, struct traffic_sum *now)
{
	static const char *const names[] = { "port_rcv_packets", "port_xmit_packets", "port_rcv_data", "port_xmit_data" };
	bool good = files_read(dir, names, now);

	now->v[TRAFFIC_BYTES_IN] *= 4;
	now->v[TRAFFIC_BYTES_OUT] *= 4;
	return good;
}

static bool interface_read(const char *dir, struct traffic_sum *now)
{
	static const char *const names[] = { "rx_packets", "tx_packets", "rx_bytes", "tx_bytes" };

	return files_read(dir, names, now);
}

static const struct {
	const char *plugin;
	bool (*read)(const char *path, struct traffic_sum *now);
} traffic_kinds[TRAFFIC_KINDS] = {
	[TRAFFIC_LUSTRE] = { "acct_gather_filesystem/lustre", lustre_read },
	[TRAFFIC_OFED] = { "acct_gather_interconnect/ofed", port_read },
	[TRAFFIC_SYSFS] = { "acct_gather_interconnect/sysfs", interface_read },
};

static void source_read(struct traffic *t, const char *path)
{
	struct traffic_sum now = { { 0 } };
	unsigned k = 0;

	if (!traffic_kinds[t->kind].read(path, &now))
		return;
	while (k < t->sources && !streq(t->source[k].path, path))
		k++;
	if (k == t->sources) {
		t->source = mem_realloc(t->source, ++t->sources * sizeof *t->source);
		t->source[k] = (struct source){ mem_strdup(path), now };
	}
	for (int i = 0; i < TRAFFIC_NUMBERS; i++) {
		uint64_t last = t->source[k].last.v[i];

		t->sum.v[i] += now.v[i] - (now.v[i] >= last ? last : 0);        /* else it was cleared */
	}
	t->source[k].last = now;
}

static void sources_read(struct traffic *t)
{
	glob_t found = { 0 };

	(void)glob(t->pattern, GLOB_BRACE, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		source_read(t, found.gl_pathv[i]);
	globfree(&found);
}

bool traffic_add(struct traffic *t, struct traffic_sum *sum)
{
	if (!t)
		return false;
	sources_read(t);
	for (int i = 0; i < TRAFFIC_NUMBERS; i++)
		sum->v[i] += t->sum.v[i];
	return t->sources;
}

struct traffic *traffic_open(const struct conf *conf, enum traffic_kind kind)
{
	const struct conf_gather *g = &conf->gather;
	struct traffic *t;

	if (!words_have(kind == TRAFFIC_LUSTRE ? conf->acctgatherfilesystemtype : conf->acctgatherinterconnecttype,
			traffic_kinds[kind].plugin))
		return NULL;
	t = mem_zalloc(sizeof *t);
	t->kind = kind;
	if (kind == TRAFFIC_LUSTRE)
		t->pattern = mem_strdup("{/proc/fs,/sys/kernel/debug}/lustre/llite/*/stats");
	else if (kind == TRAFFIC_OFED)
		t->pattern = mem_printf("/sys/class/infiniband/*/ports/%u/counters", g->interconnectofedport);
	else
		t->pattern = mem_printf("/sys/class/net/{%s}/statistics", g->sysfsinterfaces ? g->sysfsinterfaces : "");
	sources_read(t);
	return t;
}

void traffic_check(const struct conf *conf)
{
	for (enum traffic_kind kind = 0; kind < TRAFFIC_KINDS; kind++) {
		struct traffic *t = traffic_open(conf, kind);

		if (!t)
			continue;
		if (!t->sources)
			log_error("%s measures nothing here until %s can be read", traffic_kinds[kind].plugin, t->pattern);
		while (t->sources)
			free(t->source[--t->sources].path);
		free(t->source);
		free(t->pattern);
		free(t);
	}
}
