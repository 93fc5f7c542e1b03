/* SPDX-License-Identifier: Apache-2.0
 *
 * See home.h. */
#include "slurmctld/dbd/home.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "slurmctld/dbd/ledger.h"
#include "slurmdbd/start.h"
#include "wire/base/log.h"

#define ANSWER_MS 2000
#define DATABASE "slurm_acct_db.sqlite"
#define ELSEWHERE "slurm_acct_db.elsewhere"     /* which other service was reached last */

#define LEAD_MSEC 1000          /* for the copy of accounts that several controllers keep */
#define AWAY_SEC 60             /* a slurmdbd on another host may need so long to come up, ... */
#define NEAR_SEC 10             /* ... where one of the controllers is, too */

struct dbd_home {
	struct settings set;
	struct service *service;
};

/* An address of this machine is one that a socket can have. */
static bool host_is_here(const char *host)
{
	struct addrinfo hints = { .ai_socktype = SOCK_STREAM }, *list, *a;
	bool here = false;

	if (getaddrinfo(host, NULL, &hints, &list))
		return false;
	for (a = list; a && !here; a = a->ai_next) {
		int fd = socket(a->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);

		here = fd >= 0 && !bind(fd, a->ai_addr, a->ai_addrlen);
		if (fd >= 0)
			close(fd);
	}
	freeaddrinfo(list);
	return here;
}

static bool somebody_answers(const char *host, uint16_t port)
{
	struct wire_addr addr;
	int fd = rpc_resolve(host, port, &addr) ? -1 : rpc_connect(&addr, ANSWER_MS);

	if (fd >= 0)
		close(fd);
	return fd >= 0;
}

static char *file_beside(const char *conf_path)
{
	const char *slash = conf_path ? strrchr(conf_path, '/') : NULL;

	return slash ? mem_printf("%.*s/slurmdbd.conf", (int)(slash - conf_path), conf_path) :
		       mem_strdup("/etc/slurm/slurmdbd.conf");
}

/* Who has a slurmdbd.conf starts slurmdbd himself, maybe after us. */
bool dbd_home_is_apart(const char *conf_path)
{
	char *path = file_beside(conf_path);
	bool there = !access(path, F_OK);

	free(path);
	return there;
}

void dbd_home_follow(struct dbd_home *h, const struct conf *conf)
{
	if (!h)
		return;
	h->set.hide = conf->privatedata;        /* the same bits in both files */
	h->set.track_wckey = conf->trackwckey;
}

/* l: the service of several controllers, each of which has the port and sends clients on to us; we are
 * the one of this index. */
static struct dbd_home *home_begin(const struct conf *conf, struct auth *auth, const char *host,
				   struct ledger *l, uint32_t index)
{
	struct err_text why = { "" };
	struct dbd_home *h = mem_zalloc(sizeof *h);

	settings_init(&h->set);
	h->set.dbd_port = conf->accountingstorageport;
	h->set.slurm_uid = conf->slurm_uid;
	h->set.slurm_user = arena_strdup(&h->set.mem, conf->slurmuser);
	dbd_home_follow(h, conf);
	h->set.database = arena_printf(&h->set.mem, "%s/" DATABASE,
				       conf->statesavelocation);
	if (l) {
		h->set.dbd_port = 0;
		h->set.log = ledger_log(l);
		h->set.controller = arena_strdup(&h->set.mem, conf->control_addrs[index]);
	} else if (conf_caller_count(conf)) {
		h->set.controller = arena_strdup(&h->set.mem, conf_callers(conf)[0]);
	}
	h->service = service_start(&h->set, auth, NULL, &why);
	if (h->service && l) {
		log_info("accounting: the controllers keep the accounts, this one serves them");
		return h;
	}
	if (h->service) {
		log_info("accounting: no slurmdbd answers on %s, so this slurmctld keeps the "
			 "accounts", host);
		return h;
	}
	log_error("accounting: no slurmdbd answers on %s, and this slurmctld cannot keep the "
		  "accounts: %s", host, why.text);
	settings_fini(&h->set);
	free(h);
	return NULL;
}

static char *file_of(const struct conf *conf, const char *name)
{
	return mem_printf("%s/%s", conf->statesavelocation, name);
}

static bool is_there(const struct conf *conf, const char *name)
{
	char *path = file_of(conf, name);
	bool yes = !access(path, F_OK);

	free(path);
	return yes;
}

struct dbd_home *dbd_home_start(const struct conf *conf, const char *conf_path, struct auth *auth)
{
	const char *host = conf->accountingstoragehost ? conf->accountingstoragehost : "localhost";

	if (!conf->accountingstoragetype ||
	    strcasecmp(conf->accountingstoragetype, "accounting_storage/slurmdbd") ||
	    dbd_home_is_apart(conf_path) || !host_is_here(host) ||
	    somebody_answers(host, conf->accountingstorageport))
		return NULL;
	/* A slurmdbd in another container may come up after us.  Empty accounts on its port would lock everybody out. */
	if (conf->accountingstorageenforce && is_there(conf, ELSEWHERE) && !is_there(conf, DATABASE)) {
		log_info("accounting: no slurmdbd answers on %s, which has the accounts of this cluster: records wait for it. "
			 "To begin with empty accounts, remove %s/" ELSEWHERE " and restart slurmctld", host, conf->statesavelocation);
		return NULL;
	}
	return home_begin(conf, auth, host, NULL, 0);
}

bool dbd_home_was(const struct conf *conf)
{
	return is_there(conf, DATABASE) && !is_there(conf, ELSEWHERE);
}

void dbd_home_is_elsewhere(const struct conf *conf, const char *host)
{
	char *path = is_there(conf, ELSEWHERE) ? NULL : file_of(conf, ELSEWHERE);
	FILE *f = path ? fopen(path, "we") : NULL;

	if (f && (fprintf(f, "%s\n", host) < 0 || fclose(f)))
		log_error("%s: %m", path);
	else if (path && !f)
		log_error("%s: %m", path);
	free(path);
}

enum err dbd_home_claim(const struct conf *conf, const char *conf_path, struct err_text *why)
{
	const char *host = conf->accountingstoragehost ? conf->accountingstoragehost : "localhost";
	char *database, *mark;
	enum err rc = E_OK;
	int fd;

	if (!streq(conf->accountingstoragetype, "accounting_storage/slurmdbd"))
		return err_set(why, E_FAIL, "AccountingStorageType is not accounting_storage/slurmdbd");
	if (somebody_answers(host, conf->accountingstorageport))
		return err_set(why, E_FAIL, "an accounting service answers on %s:%u", host, conf->accountingstorageport);
	if (dbd_home_is_apart(conf_path) && host_is_here(host))
		return err_set(why, E_FAIL, "a slurmdbd.conf is beside slurm.conf, and slurmctld waits for its slurmdbd: remove it");
	database = file_of(conf, DATABASE);
	mark = file_of(conf, ELSEWHERE);
	fd = open(database, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);      /* an empty file is an empty database */
	if (fd < 0 || close(fd))
		rc = err_set(why, E_FAIL, "%s: %s", database, strerror(errno));
	else if (unlink(mark) && errno != ENOENT)
		rc = err_set(why, E_FAIL, "%s: %s", mark, strerror(errno));
	free(database);
	free(mark);
	return rc;
}

/* Does the name service say that nobody has this name?  It does not for a machine that is down. */
static bool name_is_gone(const char *host)
{
	struct addrinfo hints = { .ai_socktype = SOCK_STREAM }, *list;
	int e = getaddrinfo(host, NULL, &hints, &list);

	if (!e)
		freeaddrinfo(list);
	return e == EAI_NONAME;
}

/* slurm.conf may have an address through which slurmdbd was reached: its own file knows its name. */
static bool service_is_gone(const struct conf *conf, const char *conf_path)
{
	char *path = file_beside(conf_path);
	struct err_text why = { "" };
	struct settings set;
	bool gone = name_is_gone(conf->accountingstoragehost);

	if (!gone && !access(path, R_OK)) {
		gone = !settings_read(&set, path, &why) && name_is_gone(set.dbd_host);
		settings_fini(&set);
	}
	free(path);
	return gone;
}

/* Where another service had the accounts: is there no hope for it? */
static bool home_is_free(const struct conf *conf, const char *conf_path, const char *host)
{
	if (!conf->accountingstorageenforce && service_is_gone(conf, conf_path))
		return true;
	log_info("accounting: no slurmdbd answers on %s, which has the accounts of this cluster: what it "
		 "should know waits for it", host);
	log_info("accounting: if that slurmdbd is gone for good, run slurmctld --keep-accounts and restart slurmctld");
	return false;
}

struct dbd_home *dbd_home_start_away(const struct conf *conf, const char *conf_path,
				     struct auth *auth, bool core_known)
{
	const char *host = conf->accountingstoragehost;
	struct dbd_home *h;
	char *mark;

	if (!host || host_is_here(host))        /* who starts this machine's starts it soon */
		return NULL;
	if ((is_there(conf, ELSEWHERE) || (core_known && !is_there(conf, DATABASE))) &&
	    !home_is_free(conf, conf_path, host))
		return NULL;
	h = home_begin(conf, auth, host, NULL, 0);
	mark = file_of(conf, ELSEWHERE);
	if (h && unlink(mark) && errno != ENOENT)
		log_error("%s: %m", mark);
	free(mark);
	return h;
}

/* ---- several controllers that keep them together ------------------------------------ */

static bool is_loopback(const char *host)
{
	return streq(host, "localhost") || streq(host, "127.0.0.1") || streq(host, "::1");
}

bool dbd_home_is_ours(const struct conf *conf, const char *host)
{
	struct wire_addr a, b;

	if (is_loopback(host))
		return true;
	for (uint32_t i = 0; i < conf->control_count; i++)
		if (streq(host, conf->control_hosts[i]) || streq(host, conf->control_addrs[i]))
			return true;
	if (rpc_resolve(host, conf->accountingstorageport, &a))
		return false;
	for (uint32_t i = 0; i < conf->control_count; i++)
		if (!rpc_resolve(conf->control_addrs[i], conf->accountingstorageport, &b) &&
		    a.family == b.family && !memcmp(a.ip, b.ip, sizeof a.ip))
			return true;
	return false;
}

char *dbd_home_database(const struct conf *conf)
{
	return file_of(conf, DATABASE);
}

bool dbd_home_has(const struct conf *conf, const char *conf_path)
{
	const char *host = conf->accountingstoragehost ? conf->accountingstoragehost : "localhost";

	return streq(conf->accountingstoragetype, "accounting_storage/slurmdbd") &&
		is_there(conf, DATABASE) && !dbd_home_is_apart(conf_path) &&
		(!is_there(conf, ELSEWHERE) || host_is_here(host));
}

/* Nobody keeps accounts yet, and no service answers: shall the controllers?  *again: later, perhaps. */
static bool may_begin(const struct home_group *g, bool left, const char *host, bool *again)
{
	const struct conf *conf = g->conf;
	bool here = host_is_here(host), ours = dbd_home_is_ours(conf, host);
	bool had = is_there(conf, DATABASE);

	if (left)
		dbd_home_is_elsewhere(conf, host);
	*again = g->waited_sec <= AWAY_SEC;
	if (!here && ours && g->core_known && !left) {
		if (!*again)
			log_error("accounting: the slurmctld on %s has the accounts: they are those of all "
				  "controllers as soon as it leads (scontrol takeover)", host);
		return false;
	}
	if (is_there(conf, ELSEWHERE) || (!here && g->core_known && !had))
		return !*again && home_is_free(conf, g->conf_path, host);
	return here || (had && !ours) || g->waited_sec > (ours ? NEAR_SEC : AWAY_SEC);
}

struct dbd_home *dbd_home_start_group(const struct home_group *g, bool *again)
{
	const struct conf *conf = g->conf;
	const char *host = conf->accountingstoragehost ? conf->accountingstoragehost : "localhost";
	struct err_text why = { "" };
	enum ledger_state s;

	*again = true;
	if (dbd_home_is_apart(g->conf_path))
		return NULL;
	s = ledger_lead(g->ledger, LEAD_MSEC, &why);
	if (s == LEDGER_NONE || s == LEDGER_LEFT) {
		char *mark = file_of(conf, ELSEWHERE);
		bool yes = may_begin(g, s == LEDGER_LEFT, host, again);

		if (yes && !ledger_found(g->ledger, &why)) {
			(void)unlink(mark);
			s = ledger_lead(g->ledger, LEAD_MSEC, &why);
		} else if (yes) {
			log_error("accounting: the controllers cannot keep the accounts: %s", why.text);
		}
		free(mark);
	}
	if (s == LEDGER_LATER)
		log_debug("accounting: not served yet: %s", why.text);
	return s == LEDGER_READY ? home_begin(conf, g->auth, host, g->ledger, g->index) : NULL;
}

void dbd_home_take(struct dbd_home *h, int fd, const struct wire_addr *peer)
{
	service_take(h->service, fd, peer);
}

int dbd_home_connect(struct dbd_home *h)
{
	const struct wire_addr here = { .family = AF_INET, .ip = { 127, 0, 0, 1 } };
	int fd[2];

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, fd) < 0)
		return -1;
	service_take(h->service, fd[1], &here);
	return fd[0];
}

void dbd_home_stop(struct dbd_home *h)
{
	if (!h)
		return;
	service_stop(h->service);
	settings_fini(&h->set);
	free(h);
}
