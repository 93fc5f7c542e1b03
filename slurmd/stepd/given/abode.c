/* SPDX-License-Identifier: Apache-2.0 */
#include "slurmd/stepd/given/abode.h"

#include <stdio.h>
#include <string.h>

#include "conf/conf.h"
#include "wire/base/hostlist.h"
#include "wire/proto/cred.h"

/* The address in "name:[address]:hostname,...", up to its bracket; NULL when the name is not there. */
static const char *alias_of(const char *list, const char *name)
{
	size_t len = strlen(name);

	for (const char *p = list; p && *p; p += strcspn(p, ","), p += *p == ',')
		if (strncmp(p, name, len) == 0 && strncmp(p + len, ":[", 2) == 0)
			return p + len + 2;
	return NULL;
}

/* Credentials have ports since 23.11, in the order of the job's nodes. */
static uint16_t port_told(const struct cred *cred, const char *name, uint16_t port)
{
	struct arena mem = { 0 };
	uint32_t count = 0;
	char **names;

	if (hostlist_expand(cred->job_hostlist, &mem, &names, &count, NULL) == E_OK && count == cred->job_node_addrs_count)
		for (uint32_t i = 0; i < count; i++)
			if (streq(names[i], name) && cred->job_node_addrs[i].port)
				port = cred->job_node_addrs[i].port;
	arena_fini(&mem);
	return port;
}

bool abode_find(const struct conf *conf, const struct cred *cred, const char *name, struct abode *out)
{
	const struct conf_node *n = conf_node_find(conf, name);
	const char *told = cred ? alias_of(cred->job_alias_list, name) : NULL;
	const char *host = n && n->addr ? n->addr : name;

	out->port = n && n->port ? n->port : conf->slurmdport;
	if (told) {
		host = told;
		out->port = n ? out->port : port_told(cred, name, out->port);
	}
	(void)snprintf(out->host, sizeof out->host, "%.*s", (int)strcspn(host, "]"), host);
	return told || n;
}
