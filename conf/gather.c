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

struct bmc_source gather_bmc_source(const struct conf *c)
{
	const char *p = c->gather.energyipmipowersensors;
	struct bmc_source s = { .kind = BMC_NONE };
	size_t len;

	if (words_have(c->acctgatherenergytype, "acct_gather_energy/xcc"))
		return (struct bmc_source){ .kind = BMC_XCC };
	if (!words_have(c->acctgatherenergytype, "acct_gather_energy/ipmi"))
		return s;
	if (!p || !*p)
		return (struct bmc_source){ .kind = BMC_FIRST_SENSOR };
	while (*p && strncasecmp(p, "Node=", 5) != 0) {
		p += strcspn(p, ";");
		p += *p == ';';
	}
	p += *p ? 5 : 0;
	len = strcspn(p, ";");
	if (!len || len >= sizeof s.ids)
		return s;
	memcpy(s.ids, p, len);
	if (streq(s.ids, "DCMI"))
		s.kind = BMC_DCMI;
	else if (streq(s.ids, "DCMI_ENHANCED"))
		s.kind = BMC_DCMI_ENHANCED;
	else if (strspn(s.ids, "0123456789,") == len && words_count(s.ids) <= BMC_SENSORS_MOST)
		s.kind = BMC_SENSORS;
	return s;
}

static void bmc_check(const struct check *p)
{
	static const char served[] = "EnergyIPMIFrequency,EnergyIPMIPowerSensors,EnergyIPMICalcAdjustment";
	const struct conf_origin *sensors = WRITTEN(p, energyipmipowersensors), *adjust = WRITTEN(p, energyipmicalcadjustment);

	if (gather_bmc_source(p->c).kind == BMC_NONE)
		WARN(p, sensors, "no energy is measured: EnergyIPMIPowerSensors needs Node= with DCMI, DCMI_ENHANCED or up to %d numbers", BMC_SENSORS_MOST);
	else if (sensors->text && strchr(sensors->text, '=') != strrchr(sensors->text, '='))
		WARN(p, sensors, "EnergyIPMIPowerSensors: labels other than Node have no effect");
	if (adjust->text && !p->c->gather.energyipmicalcadjustment)
		WARN(p, adjust, "EnergyIPMICalcAdjustment=no has no effect: the time between two readings always counts");
	for (uint32_t i = 0; i < conf_gather_table.count; i++) {
		const char *name = conf_gather_table.keys[i].name;

		if (p->c->gather_origin[i].text && !strncmp(name, "Energy", 6) && !words_have(served, name))
			WARN(p, &p->c->gather_origin[i], "%s has no effect: freeipmi.conf says how the BMC is reached", name);
	}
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
	if (words_among(c->acctgatherenergytype, BMC_PLUGINS))
		bmc_check(p);
	words_check(p, WRITTEN(p, profilehdf5default), series);
	words_check(p, WRITTEN(p, profileinfluxdbdefault), series);
	words_check(p, WRITTEN(p, profileinfluxdbflags), "grouped_fields");
	words_check(p, WRITTEN(p, profileinfluxdbextratags), "cluster,sluid,uid,user");
}
