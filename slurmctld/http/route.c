/* SPDX-License-Identifier: Apache-2.0
 *
 * Which path is answered by what, and who may ask.  Paths, status and texts of
 * health and metrics are those of stock slurmctld since 25.11. */
#include <stdlib.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#include "auth/auth.h"
#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/http/metrics.h"
#include "slurmctld/http/pages.h"
#include "slurmctld/net/roles.h"
#include "slurmctld/net/user_names.h"
#include "wire/base/log.h"
#include "wire/base/words.h"

#define DISK_RESERVE_BYTES (4u << 20)   /* less is as good as full */

static void route_text(struct http_call *k, unsigned status, const char *text)
{
	k->status = status;
	strbuf_add(&k->body, text);
	http_answered(k);
}

static void route_refuse(struct http_call *k, unsigned status, const char *why)
{
	k->status = status;
	strbuf_printf(&k->body, "slurmctld HTTP server request for 'GET %s':\nFailed: %s\n",
		      k->path,
		      why);
	http_answered(k);
}

/* ---- health ------------------------------------------------------------- */

static void health_live(struct http_call *k)
{
	route_text(k, 204, "");
}

/* In a worker, since munged and the disk may be slow.  Appends what is wrong. */
static void ready_check(struct work *w)
{
	struct http_call *k = (struct http_call *)w;
	struct ctld *c = k->ctld;
	struct err_text why = { "" };
	struct statvfs fs;

	if (auth_self_test(c->auth, &why))
		strbuf_printf(&k->body, "credentials cannot be made: %s\n", why.text);
	if (statvfs(k->dir, &fs) == 0 && fs.f_bavail * fs.f_frsize < DISK_RESERVE_BYTES)
		strbuf_add(&k->body, "the disk of StateSaveLocation is full\n");
	k->status = k->body.len ? 503 : 204;
	if (!k->body.len && http_arg(k, "verbose")) {
		k->status = 200;
		strbuf_add(&k->body, "ready: credentials can be made, records can be written\n");
	}
	http_answered(k);
}

static void health_ready(struct http_call *k)
{
	struct ctld *c = k->ctld;
	struct err_text why = { "" };
	char text[sizeof why.text + 1];
	uint32_t leader;

	if (!c->above->answers(c, &leader, &why)) {
		snprintf(text, sizeof text, "%s\n", why.text);
		route_text(k, 503, text);
		return;
	}
	if (!c->up || c->ending) {
		route_text(k, 503, c->ending ? "slurmctld is ending\n" : "slurmctld is starting\n");
		return;
	}
	k->dir = mem_strdup(c->conf->statesavelocation);
	k->work.run = ready_check;
	k->work.done = NULL;
	pool_submit(c->slow, &k->work);
}

/* ---- metrics ------------------------------------------------------------ */

/* As stock: everybody, unless PrivateData hides something or MetricsAuthUsers
 * names who may; root and SlurmUser always. */
static bool metrics_allowed(const struct http_call *k)
{
	const struct conf *conf = k->ctld->conf;
	char name[256];

	if (k->trusted)
		return true;
	if (conf->metricsauthusers && *conf->metricsauthusers) {
		if (k->uid == AUTH_NOBODY)
			return false;
		uname_of(k->uid, name, sizeof name);
		return name[0] && words_have(conf->metricsauthusers, name);
	}
	return !conf->privatedata || conf_sub_set(conf, CONF_SUB(metricsparameters, ignore_private_data));
}

static const struct {
	const char *path;
	metrics_text *print;
	const char *what;
} metric_texts[] = {
	{ "/metrics/jobs", metrics_jobs, "get job metrics" },
	{ "/metrics/nodes", metrics_nodes, "get node metrics" },
	{ "/metrics/partitions", metrics_partitions, "get partition metrics" },
	{ "/metrics/jobs-users-accts", metrics_users, "get user and account jobs metrics" },
	{ "/metrics/scheduler", metrics_scheduler, "get scheduler metrics" },
	{ "/metrics/controllers", metrics_copies, "get controllers and their copies of the state" },
	{ "/metrics/times", metrics_times, "get histograms of requests, waits, passes and commits" },
};
#define METRIC_TEXTS (sizeof metric_texts / sizeof *metric_texts)

/* Anybody may ask for metrics as often as he likes, and a text is made by the main thread
 * from all records.  One that takes long stands for ten times as long. */
#define METRIC_LONG_USEC 1000
#define METRIC_STANDS 10
#define METRIC_KEPT_USEC 5000000
static struct {
	struct strbuf text;
	int64_t until;                  /* by the clock, microseconds */
} metric_kept[METRIC_TEXTS];            /* the main thread's */

static int64_t cpu_usec(void)
{
	struct timespec t;

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
	return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

static void metric_add(struct http_call *k, size_t i)
{
	int64_t now = clock_wall_usec(), left = metric_kept[i].until - now, took;
	struct strbuf *text = &metric_kept[i].text;

	if (left <= 0 || left > METRIC_KEPT_USEC) {
		text->len = 0;
		took = cpu_usec();
		metric_texts[i].print(k->ctld, text);
		took = cpu_usec() - took;
		took = took < METRIC_LONG_USEC ? 0 : took * METRIC_STANDS;
		metric_kept[i].until = now + (took < METRIC_KEPT_USEC ? took : METRIC_KEPT_USEC);
	}
	strbuf_addn(&k->body, text->s ? text->s : "", text->len);
}

void metrics_forget(void)
{
	for (size_t i = 0; i < METRIC_TEXTS; i++)
		strbuf_fini(&metric_kept[i].text);
}

/* A standby sends on to who should have control. */
static bool metrics_elsewhere(struct http_call *k)
{
	const struct conf *conf = k->ctld->conf;
	struct err_text why;
	uint32_t leader;

	if (k->ctld->active)
		return false;
	(void)k->ctld->above->answers(k->ctld, &leader, &why);
	k->status = 303;
	k->location = mem_printf("http://%s:%u%s", conf->control_addrs[leader], conf->slurmctldport,
				 k->path);
	http_answered(k);
	return true;
}

static void route_metrics(struct http_call *k)
{
	bool on = k->own_port || k->ctld->conf->metricstype;

	if (metrics_elsewhere(k))
		return;
	if (!metrics_allowed(k)) {
		route_refuse(k, k->uid == AUTH_NOBODY ? 401 : 403, "Access/permission denied");
		return;
	}
	k->status = 200;
	if (streq(k->path, "/metrics") && !k->own_port) {
		strbuf_add(&k->body, "slurmctld index of metrics endpoints:\n");
		for (size_t i = 0; i < METRIC_TEXTS; i++)
			strbuf_printf(&k->body, "  '%s': %s\n", metric_texts[i].path,
				      metric_texts[i].what);
		http_answered(k);
		return;
	}
	if (!on)
		strbuf_add(&k->body, "# MetricsType is not set in slurm.conf\n");
	/* Prometheus asks for /metrics: on the port that is for it, that is everything */
	for (size_t i = 0; on && i < METRIC_TEXTS; i++)
		if (streq(k->path, "/metrics") || streq(k->path, metric_texts[i].path))
			metric_add(k, i);
	k->type = "text/plain; version=0.0.4; charset=utf-8";
	http_answered(k);
}

/* ---- the table ---------------------------------------------------------- */

static void route_root(struct http_call *k)
{
	if (k->html) {
		page_html(k);
		return;
	}
	route_text(k, 200,
		   "slurmctld index of endpoints:\n"
		   "  '/readyz': check slurmctld is servicing RPCs\n"
		   "  '/livez': check slurmctld is running\n"
		   "  '/healthz': check slurmctld is running\n"
		   "  '/metrics': print available metric endpoints\n"
		   "  '/' in a browser: nodes, partitions and the queue\n");
}

enum route_who { ROUTE_ANYONE, ROUTE_VIEWER };

static const struct {
	const char *path;
	http_handler *handle;
	enum route_who who;
} routes[] = {
	{ "/", route_root, ROUTE_ANYONE },
	{ "/livez", health_live, ROUTE_ANYONE },
	{ "/healthz", health_live, ROUTE_ANYONE },
	{ "/health", health_live, ROUTE_ANYONE },       /* where other daemons have it */
	{ "/readyz", health_ready, ROUTE_ANYONE },
	{ "/metrics", route_metrics, ROUTE_ANYONE },
	{ "/api/cluster", page_cluster, ROUTE_VIEWER },
	{ "/api/nodes", page_nodes, ROUTE_VIEWER },
	{ "/api/queue", page_queue, ROUTE_VIEWER },
	{ "/api/job", page_job, ROUTE_VIEWER },
	{ "/api/usage", page_usage, ROUTE_VIEWER },
};

static void route_find(struct http_call *k)
{
	for (size_t i = 0; i < METRIC_TEXTS; i++)
		if (streq(k->path, metric_texts[i].path)) {
			route_metrics(k);
			return;
		}
	for (size_t i = 0; i < sizeof routes / sizeof *routes; i++) {
		if (!streq(k->path, routes[i].path))
			continue;
		if (routes[i].who == ROUTE_VIEWER && !k->ctld->active)
			route_text(k, 503,
				   "this slurmctld is a standby: another one has control\n");
		else if (routes[i].who == ROUTE_VIEWER && !page_allowed(k))
			route_refuse(k, 401, "a token is needed (scontrol token), or "
				     "SlurmctldParameters=http_open");
		else
			routes[i].handle(k);
		return;
	}
	route_refuse(k, 404, "Invalid or unknown URL path");
}

static void token_checked(struct work *w)
{
	route_find((struct http_call *)w);
}

/* In a worker: who has the token may have to be looked up in a directory. */
static void token_check(struct work *w)
{
	struct http_call *k = (struct http_call *)w;
	struct auth_identity id;
	struct err_text why = { "" };

	if (auth_token_read(k->ctld->auth, k->token, &id, &why)) {
		log_info("HTTP: a token is not taken: %s", why.text);
		return;
	}
	k->uid = id.uid;
	k->trusted = id.uid == 0 || id.uid == k->ctld->slurm_uid;
	k->operator_ = k->trusted || roles_of(id.uid) >= ADMIN_OPERATOR;
}

void http_route(struct http_call *k)
{
	k->uid = AUTH_NOBODY;
	if (!k->token || !auth_has_tokens(k->ctld->auth)) {
		route_find(k);
		return;
	}
	k->work.run = token_check;
	k->work.done = token_checked;
	pool_submit(k->ctld->slow, &k->work);
}
