/* SPDX-License-Identifier: Apache-2.0
 *
 * See anew.h. */
#include "slurmctld/anew.h"

#include "auth/rsa.h"
#include "conf/auth.h"
#include "conf/names.h"
#include "conf/suboptions.h"
#include "wire/base/log.h"

#define FIXED_MOST 32

struct auth *anew_auth(const struct conf *conf, struct err_text *why)
{
	struct auth_options o = { .key_holder = true, .rsa = rsa_signature_good };
	struct arena mem = { 0 };
	struct auth *a;

	conf_auth_options(conf, &o, &mem);
	conf_auth_alternatives(conf, &o);
	a = auth_new(&o, why);
	arena_fini(&mem);
	return a;
}

bool anew_serves_tokens(const struct conf *conf)
{
	struct auth_options o = { 0 };
	struct arena mem = { 0 };

	conf_auth_options(conf, &o, &mem);
	arena_fini(&mem);
	return strcasestr(conf->authtype, "slurm") && !o.disable_sack;
}

static bool word_differs(const struct conf *a, const struct conf *b, enum conf_sub word)
{
	return conf_sub_set(a, word) != conf_sub_set(b, word);
}

static bool hosts_differ(const struct conf *was, const struct conf *now)
{
	/* the very list of the start: anew_keep() has put it in the place of another */
	bool differ = was->control_count != now->control_count || (was != now && was->control_hosts == now->control_hosts);

	for (uint32_t i = 0; i < was->control_count && !differ; i++)
		differ = !streq(was->control_hosts[i], now->control_hosts[i]) || !streq(was->control_addrs[i], now->control_addrs[i]);
	return differ;
}

/* Names of the settings that have changed and need a restart. */
static uint32_t fixed_changes(const struct ctld *c, const char *names[FIXED_MOST])
{
	const struct conf *was = c->conf_at_start, *now = c->conf;
	uint32_t n = 0;

	if (hosts_differ(was, now))
		names[n++] = "SlurmctldHost";
	if (word_differs(was, now, CONF_SUB(slurmctldparameters, replicate)))
		names[n++] = "replicate";
	if (word_differs(was, now, CONF_SUB(communicationparameters, NoCtldInAddrAny)))
		names[n++] = "NoCtldInAddrAny";
	if ((was->conf_flags ^ now->conf_flags) & CONF_FLAG_IPV6)
		names[n++] = "EnableIPv6";
	if ((was->conf_flags ^ now->conf_flags) & CONF_FLAG_IPV4)
		names[n++] = "DisableIPv4";
	if (!anew_serves_tokens(was) && anew_serves_tokens(now) && streq(was->authtype, now->authtype))
		names[n++] = "disable_sack";
	n += conf_restart_keys(was, now, names + n, FIXED_MOST - n);
	return n < FIXED_MOST ? n : FIXED_MOST;
}

/* A setting that has changed and that a new life takes up, or NULL. */
static const char *renewable_change(const struct conf *was, const struct conf *now)
{
	static const char *const keys[] = {
		"AuthInfo", "AuthAltTypes", "AuthAltParameters", "SlurmdUser", "AccountingStoragePass",
		"AccountingStorageType", "AccountingStorageHost", "AccountingStorageBackupHost", "AccountingStoragePort",
		"AccountingStorageExternalHost",
	};

	for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
		if (!streq(conf_key_text(was, keys[i]), conf_key_text(now, keys[i])))
			return keys[i];
	return word_differs(was, now, CONF_SUB(communicationparameters, block_null_hash)) ||
		word_differs(was, now, CONF_SUB(communicationparameters, block_zero_hash)) ? "CommunicationParameters" : NULL;
}

void anew_keep(const struct ctld *c, struct conf *now)
{
	const struct conf *was = c->conf_at_start;

	now->slurm_uid = c->slurm_uid;
	now->statesavelocation = arena_strdup(&now->mem, was->statesavelocation);
	if (now->control_count < was->control_count || !streq(now->control_hosts[c->index], was->control_hosts[c->index]) ||
	    (now->control_count > was->control_count && (c->lead || c->standby))) {
		now->control_hosts = was->control_hosts;
		now->control_addrs = was->control_addrs;
		now->control_count = was->control_count;
	}
}

void anew_follow(struct ctld *c, bool plugins_load)
{
	const char *names[FIXED_MOST + 1], *key = renewable_change(c->conf_at_start, c->conf);
	uint32_t n = fixed_changes(c, names);
	struct err_text why = { "" };
	struct auth *trial;

	if (key && (n || !c->up || c->lead || c->standby))
		names[n++] = key;
	for (uint32_t i = 0; i < n; i++)
		log_error("%s changed: restart slurmctld to take it up", names[i]);
	if (n || !key || c->ending)
		return;
	trial = anew_auth(c->conf, &why);
	if (!trial || auth_self_test(trial, &why)) {
		log_error("%s is not taken up, for authentication would not work: %s", key, why.text);
	} else if (!plugins_load) {
		log_error("%s is not taken up, for JobSubmitPlugins would not load", key);
	} else {
		log_info("beginning anew, for %s has changed", key);
		c->again = true;
		c->above->end(c);
	}
	auth_free(trial);
}

struct conf *anew_conf(const struct ctld *c)
{
	const char *names[FIXED_MOST];

	return conf_ref(fixed_changes(c, names) ? c->conf_at_start : c->conf);
}
