/* SPDX-License-Identifier: Apache-2.0
 *
 * jobcomp/elasticsearch: each document is posted to the URL in JobCompLoc. */
#include "conf/suboptions.h"
#include "daemon/post.h"
#include "slurmctld/jobcomp/server.h"

#define TIMEOUT_SEC 120         /* the server itself waits a minute for a shard */

static void *elastic_open(const struct conf *conf, bool (*cancelled)(void *arg), void *arg, struct err_text *why)
{
	const char *ca_file = conf_sub_text(conf, CONF_SUB(jobcompparams, ca_file));
	/* Slurm accepts any certificate, and sites rely on it: the server makes its own. */
	const struct post_settings s = {
		.url = conf->jobcomploc, .content_type = "application/json", .timeout_sec = TIMEOUT_SEC,
		.ca_file = ca_file, .any_certificate = !ca_file, .cancelled = cancelled, .arg = arg,
	};

	if (s.url && *s.url && *s.url != '/')
		return post_open(&s, why);
	err_set(why, E_FAIL, "JobCompLoc is not a URL such as http://HOST:9200/slurm/_doc");
	return NULL;
}

static enum err elastic_check(const struct conf *conf, struct err_text *why)
{
	struct post *p = elastic_open(conf, NULL, NULL, why);

	if (!p)
		return E_FAIL;
	post_close(p);
	return E_OK;
}

static void elastic_send(void *server, struct spooled *v, unsigned count, struct err_text *why)
{
	for (unsigned i = 0; i < count; i++) {
		/* a start is left over from jobcomp/kafka; an index of ended jobs would count its job twice */
		long status = v[i].of_start ? 200 : post_send(server, v[i].text, why);

		if (status / 100 == 2)
			v[i].outcome = SPOOLED_TAKEN;
		else if (status == 400 || status == 409 || status == 413 || status == 422)
			v[i].outcome = SPOOLED_REFUSED;
		else
			return;         /* no fault of this document: the others would fare alike */
	}
}

static void elastic_close(void *server)
{
	post_close(server);
}

const struct server_kind server_elasticsearch = {
	"jobcomp/elasticsearch", elastic_check, elastic_open, elastic_send, elastic_close
};
