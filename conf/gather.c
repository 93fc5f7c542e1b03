/* SPDX-License-Identifier: Apache-2.0
 *
 * See gather.h. */
#include "conf/gather.h"

#include <string.h>
#include <strings.h>

#include "conf/keys.h"
#include "wire/base/words.h"

#define WRITTEN(p, key) (&(p)->c->gather_origin[CONF_GATHER_KEY_##key])
#define NAMED(p, key) (&(p)->c->origin[CONF_KEY_##key])
#define WARN(p, at, ...) (p)->tell((p)->arg, at, arena_printf(&(p)->c->mem, __VA_ARGS__))

struct check {
	struct conf *c;
	gather_tell *tell;
	void *arg;
};

uint32_t gather_profile_bits(const char *text)
{
	static const struct { const char *word; uint32_t bits; } words[] = {
		{ "all", UINT32_MAX }, { "energy", PROFILE_ENERGY }, { "task", PROFILE_TASK },
		{ "lustre", PROFILE_LUSTRE }, { "filesystem", PROFILE_LUSTRE }, { "network", PROFILE_NETWORK },
	};
	uint32_t bits = 0;

	if (!text || strcasestr(text, "none"))
		return PROFILE_NONE;
	for (size_t i = 0; i < sizeof words / sizeof *words; i++)
		bits |= strcasestr(text, words[i].word) ? words[i].bits : 0;
	return bits;
}

static void words_check(const struct check *p, const struct conf_origin *at, const char *known)
{
	for (const char *w = at->text; w && *w; w += strcspn(w, ","), w += *w == ',')
		if (*w != ',' && !words_have_by(known, w, strcspn(w, ","), strncasecmp))
			WARN(p, at, "\"%.*s\" is none of %s", (int)strcspn(w, ","), w, known);
}

void gather_check(struct conf *c, gather_tell *tell, void *arg)
{
	static const char series[] = "All,None,Energy,Task,Lustre,Filesystem,Network";
	const struct check *p = &(struct check){ c, tell, arg };
	const char *type = c->acctgatherprofiletype;
	struct conf_gather *g = &c->gather;

	if (!WRITTEN(p, interconnectofedport)->text && WRITTEN(p, infinibandofedport)->text)
		g->interconnectofedport = g->infinibandofedport;
	if (streq(type, "acct_gather_profile/hdf5") && !g->profilehdf5dir)
		WARN(p, NAMED(p, acctgatherprofiletype), "%s has no effect without ProfileHDF5Dir in acct_gather.conf", type);
	if (streq(type, "acct_gather_profile/influxdb") && (!g->profileinfluxdbhost || !g->profileinfluxdbdatabase))
		WARN(p, NAMED(p, acctgatherprofiletype),
		     "%s has no effect without ProfileInfluxDBHost and ProfileInfluxDBDatabase in acct_gather.conf", type);
	if (words_have(c->acctgatherinterconnecttype, "acct_gather_interconnect/sysfs") && !g->sysfsinterfaces)
		WARN(p, NAMED(p, acctgatherinterconnecttype),
		     "acct_gather_interconnect/sysfs has no effect without SysfsInterfaces in acct_gather.conf");
	if (g->profileinfluxdbextratags && !words_have_nocase(g->profileinfluxdbflags, "grouped_fields"))
		WARN(p, WRITTEN(p, profileinfluxdbextratags), "ProfileInfluxDBExtraTags has no effect without ProfileInfluxDBFlags=grouped_fields");
	words_check(p, WRITTEN(p, profilehdf5default), series);
	words_check(p, WRITTEN(p, profileinfluxdbdefault), series);
	words_check(p, WRITTEN(p, profileinfluxdbflags), "grouped_fields");
	words_check(p, WRITTEN(p, profileinfluxdbextratags), "cluster,sluid,uid,user");
}
