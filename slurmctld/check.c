/* SPDX-License-Identifier: Apache-2.0 */
#include "slurmctld/check.h"

#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "auth/auth.h"
#include "conf/auth.h"
#include "conf/suboptions.h"
#include "slurmctld/core/core.h"
#include "slurmctld/filter/filter.h"
#include "slurmctld/filter/script.h"
#include "slurmctld/jobcomp/jobcomp.h"
#include "slurmctld/site/dynamic.h"
#include "wire/base/words.h"
#include "wire/states.h"

/* What several controllers would each have of their own, and should have in common. */
static const char *replicate_refused(const struct conf *conf)
{
	if (!conf_sub_set(conf, CONF_SUB(slurmctldparameters, replicate)) || conf->control_count < 2)
		return NULL;
	if (words_have(conf->authalttypes, "auth/jwt") &&
	    !(conf->authaltparameters && strstr(conf->authaltparameters, "jwt_key=")))
		return "SlurmctldParameters=replicate: each controller would have a key of its own for "
		       "auth/jwt: name a copy of one in AuthAltParameters=jwt_key=FILE";
	return NULL;
}

/* Clients ask no other host than these two. */
const char *check_accounts(const struct conf *conf)
{
	const char *host = conf->accountingstoragehost ? conf->accountingstoragehost : "localhost";

	if (!conf_sub_set(conf, CONF_SUB(slurmctldparameters, replicate)) || conf->control_count < 2 ||
	    !streq(conf->accountingstoragetype, "accounting_storage/slurmdbd") ||
	    conf->accountingstoragebackuphost)
		return NULL;
	for (uint32_t i = 0; i < conf->control_count; i++)
		if (streq(host, conf->control_hosts[i]) || streq(host, conf->control_addrs[i]))
			return "sacct and sacctmgr find the accounts only while the host in "
			       "AccountingStorageHost is there: name another controller in "
			       "AccountingStorageBackupHost";
	if (streq(host, "localhost") || streq(host, "127.0.0.1"))
		return "AccountingStorageHost is this host itself: sacct and sacctmgr work on hosts with a "
		       "slurmctld only; name two of them in AccountingStorageHost and "
		       "AccountingStorageBackupHost";
	return NULL;
}

const char *check_refused(const struct conf *conf)
{
	if (conf_sub_set(conf, CONF_SUB(slurmctldparameters, enable_stepmgr)) &&
	    !(conf->prologflags & PROLOG_FLAG_CONTAIN))
		return "SlurmctldParameters=enable_stepmgr needs PrologFlags=Contain";
	return replicate_refused(conf);
}

/* slurmctld makes it when the folder that it is to be in is there. */
static enum err state_dir(const struct conf *conf, struct err_text *why)
{
	const char *dir = conf->statesavelocation;
	char *above = mem_strdup(dir), *parent = dirname(above);
	struct stat st;
	enum err e = E_OK;

	if (stat(dir, &st) == 0)
		e = S_ISDIR(st.st_mode) ? E_OK : err_set(why, E_FAIL, "StateSaveLocation %s is not a directory", dir);
	else if (errno != ENOENT || stat(parent, &st) < 0)
		e = err_set(why, E_FAIL, "cannot make StateSaveLocation %s: %s", dir, strerror(errno));
	else if (!S_ISDIR(st.st_mode) || access(parent, W_OK | X_OK) < 0)
		e = err_set(why, E_FAIL, "cannot make StateSaveLocation %s in %s", dir, parent);
	free(above);
	return e;
}

static enum err keys(const struct conf *conf, struct err_text *why)
{
	struct auth_options o = { .key_holder = true, .rsa = rsa_signature_good };
	struct arena mem = { 0 };
	struct auth *a;

	conf_auth_options(conf, &o, &mem);
	conf_auth_alternatives(conf, &o);
	conf_auth_signing(conf);
	a = auth_new(&o, why);
	auth_free(a);
	arena_fini(&mem);
	return a ? E_OK : E_FAIL;
}

static enum err decisions(const struct conf *conf, struct err_text *why)
{
	struct core *c = NULL;
	enum err e = core_new((struct conf *)(uintptr_t)conf, 1, 1, &c, why);

	if (!e)
		core_free(c);
	return e;
}

uint32_t check_print(const char *path, FILE *out)
{
	static enum err (*const all[])(const struct conf *, struct err_text *) = {
		state_dir, keys, filter_check, decisions,
	};
	struct conf_problems problems = { 0 };
	struct conf *conf = NULL;
	enum err e = dynamic_conf_load(path, NULL, &conf, &problems);
	uint32_t errors = conf_problems_print(&problems, out);
	struct err_text records = { "" };
	struct script *buffers = NULL;
	bool may_look;

	conf_problems_fini(&problems);
	if (e)
		return errors ? errors : 1;
	if (check_refused(conf)) {
		fprintf(out, "%s: error: %s\n", path, check_refused(conf));
		errors++;
	}
	if (check_accounts(conf))
		fprintf(out, "%s: warning: %s\n", path, check_accounts(conf));
	may_look = geteuid() == 0 || geteuid() == conf->slurm_uid;
	for (size_t i = 0; may_look && i < sizeof all / sizeof *all; i++) {
		struct err_text why = { "" };

		if (!all[i](conf, &why))
			continue;
		fprintf(out, "%s: error: %s\n", path, why.text);
		errors++;
	}
	if (may_look && jobcomp_check(conf, &records))
		fprintf(out, "%s: warning: JobCompType=%s: %s\n", path, conf->jobcomptype, records.text);
	if (may_look && conf->burst.directive && script_open(SCRIPT_BURST_BUFFER, conf, &buffers, &records))
		fprintf(out, "%s: warning: jobs that ask for a burst buffer are refused: %s\n", path, records.text);
	script_close(buffers);
	if (!may_look)
		fprintf(out, "%s: warning: keys, scripts and StateSaveLocation are looked at only "
			     "for root and %s\n", path, conf->slurmuser);
	conf_unref(conf);
	return errors;
}
