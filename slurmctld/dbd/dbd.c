/* SPDX-License-Identifier: Apache-2.0
 *
 * See dbd.h.  The thread blocks on the connection and on an eventfd; what it
 * shares with the main thread is behind one lock. */
#include "slurmctld/dbd/dbd.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "slurmctld/core/job/show.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/core/state/trigger.h"
#include "slurmctld/dbd/dbd_i.h"
#include "slurmctld/dbd/external.h"
#include "slurmctld/dbd/home.h"
#include "slurmctld/dbd/ledger.h"
#include "slurmctld/engine/replicate.h"
#include "slurmctld/journal/commit.h"
#include "slurmctld/net/roles.h"
#include "wire/base/log.h"
#include "wire/base/words.h"
#include "wire/proto/assoc.h"
#include "wire/proto/base.h"
#include "wire/proto/dbd.h"
#include "wire/proto/dbd_cond.h"
#include "wire/proto/dbd_list.h"
#include "wire/proto/misc.h"

#define CHANGE_USEC 4000000     /* the service waits for our answer to a change */
#define READ_WHOLE_MOST 5000     /* associations: so many are read at once after each change */
#define READ_PAUSE 4            /* else so many times as long is between two */
#define HOME_USEC 60000000      /* a service that was never seen has so long to come up */
#define MEET_USEC 3000000       /* so long may accounts that nobody knows yet hold up a submission */
#define ASK_USEC 20000          /* at once, between other things */
#define REFRESH_SEC 3660        /* accounts are read unasked: word of a change may be lost, and users may have got uids */
#define LOOK_SEC 5              /* did the nodes change? */
#define DOUBT_MSEC 20           /* between two looks whether this controller still leads */
#define RC_FIRST_REG 10002
#define RC_CHANGED 10004        /* and the number after it */

/* ---- pure -------------------------------------------------------------- */

bool dbd_next_version(enum wire_version *v)
{
	if (*v <= WIRE_VERSION_OLDEST)
		return false;
	*v = (enum wire_version)(*v - 1);
	return true;
}

int dbd_pause_sec(unsigned attempt)
{
	static const uint8_t sec[] = { 0, 1, 1, 2, 3, 5 };

	return attempt < sizeof sec ? sec[attempt] : 10;
}

/* ---- the thread -------------------------------------------------------- */

static bool is_ending(struct dbd *d)
{
	bool yes;

	pthread_mutex_lock(&d->lock);
	yes = d->ending;
	pthread_mutex_unlock(&d->lock);
	return yes;
}

bool dbd_wait(struct dbd *d, int fd, int sec)
{
	struct pollfd p[2] = { { .fd = d->wake, .events = POLLIN },
			       { .fd = fd, .events = POLLIN } };
	uint64_t n;

	if (poll(p, fd < 0 ? 1 : 2, sec < 0 ? -1 : sec * 1000) <= 0)
		return false;
	if (p[0].revents && read(d->wake, &n, sizeof n) < 0 && errno != EAGAIN)
		log_error("eventfd: %m");
	return fd >= 0 && p[1].revents;
}

static void ask_for_all(struct dbd *d, bool everything);

static enum err rc_judge(struct dbd *d, uint16_t type, uint32_t rc, const char *comment)
{
	if (rc == RC_FIRST_REG || rc == RC_CHANGED || rc == RC_CHANGED + 1) {
		log_info("slurmdbd wants to be told of %s", rc == RC_FIRST_REG ? "all jobs and nodes" : "all nodes");
		ask_for_all(d, rc == RC_FIRST_REG);
	}
	if (!rc || rc & RC_CLUSTER_ID || rc == RC_FIRST_REG || rc == RC_CHANGED ||
	    rc == RC_CHANGED + 1)
		return E_OK;
	log_error("slurmdbd: %s refused: %s%s%s", type == DBD_REGISTER_CTLD ? "registration" :
		  "cluster's resources", err_str((int)rc), comment ? ": " : "",
		  comment ? comment : "");
	return (enum err)rc;
}

static void set_telling(struct dbd *d, bool on)
{
	pthread_mutex_lock(&d->lock);
	d->telling = on;
	pthread_mutex_unlock(&d->lock);
}

static enum err ask_rc(struct dbd *d, struct dbd_conn *k, uint16_t type, const void *body,
		       struct err_text *why)
{
	struct arena mem = { 0 };
	const struct wire_type *t;
	void *reply;
	enum err e;

	/* what we tell changes its database: it tells all controllers, and us, before it answers */
	set_telling(d, true);
	e = dbd_conn_ask(k, type, body, &mem, &t, &reply, why);
	set_telling(d, false);
	if (!e && t->number != DBD_RC)
		e = err_set(why, E_UNEXPECTED_MSG_ERROR, "unexpected answer %s", t->name);
	if (!e) {
		const struct slurm_persist_rc_msg *m = reply;

		e = rc_judge(d, type, m->rc, m->comment);
	}
	arena_fini(&mem);
	return e;
}

static enum err send_register(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	struct dbd_register_ctld m;

	pthread_mutex_lock(&d->lock);
	dbd_conn_registration(d->conf, &m);
	d->again = false;
	pthread_mutex_unlock(&d->lock);
	log_info("Registering slurmctld at port %u with slurmdbd", m.port);
	return ask_rc(d, k, DBD_REGISTER_CTLD, &m, why);
}

static enum err send_tres(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	struct dbd_cluster_tres m;
	struct arena mem = { 0 };
	const char *text;
	unsigned gen;
	enum err e;

	wire_init(&dbd_cluster_tres_desc, &m);
	m.event_time = time(NULL);
	pthread_mutex_lock(&d->lock);
	gen = d->tres_gen;
	m.cluster_nodes = mem_strdup(d->nodes);
	m.tres_str = mem_strdup(d->tres);
	pthread_mutex_unlock(&d->lock);
	dbd_names_nodes(&d->names, m.cluster_nodes);
	text = m.tres_str;
	m.tres_str = dbd_adapt_tres(&d->names, text, &mem);
	e = ask_rc(d, k, DBD_CLUSTER_TRES, &m, why);
	free((char *)(uintptr_t)m.cluster_nodes);
	free((char *)(uintptr_t)text);
	arena_fini(&mem);
	/* A change ends the events of all nodes, and only one answer says so.  It may have gone to the controller before us. */
	if (!e && !d->nodes_told)
		ask_for_all(d, false);
	d->nodes_told = !e;
	if (!e)
		d->tres_sent = gen;
	return e;
}

/* ---- what the cluster has ---------------------------------------------- */

struct all_work {                       /* to the main thread */
	struct work work;               /* first member */
	struct dbd *dbd;
	bool everything;
};

static void all_done(struct work *w)
{
	struct all_work *a = (struct all_work *)w;
	struct core_event ev = { .kind = EV_RECORDED, .nodes_only = !a->everything };

	if (a->dbd->ctld->active && !a->dbd->ctld->ending)
		commit_run(a->dbd->ctld, &ev, NULL);
	free(a);
}

/* The service lost sight of the cluster, or meets it for the first time. */
static void ask_for_all(struct dbd *d, bool everything)
{
	struct all_work *a = mem_zalloc(sizeof *a);

	d->nodes_told = true;
	a->work.done = all_done;
	a->dbd = d;
	a->everything = everything;
	mailbox_post(d->ctld->home, &a->work);
}

enum err dbd_load_tres(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	struct slurmdb_tres_cond q;
	struct arena mem = { 0 };
	const struct wire_type *t;
	void *reply;
	enum err e;

	wire_init(&slurmdb_tres_cond_desc, &q);
	q.count = NO_VAL64;
	e = dbd_conn_ask(k, DBD_GET_TRES, &q, &mem, &t, &reply, why);
	if (!e && t->number != DBD_GOT_TRES)
		e = err_set(why, E_UNEXPECTED_MSG_ERROR, "its resources are not told: %s", t->name);
	if (!e) {
		const struct dbd_tres_list *l = reply;

		pthread_mutex_lock(&d->lock);           /* for dbd_tres_numbered() */
		dbd_names_tres(&d->names, l->list, l->count == NO_VAL ? 0 : l->count);
		pthread_mutex_unlock(&d->lock);
	}
	arena_fini(&mem);
	return e;
}

static enum err add_tres(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	struct slurmdb_tres_rec *rec;
	struct dbd_tres_list l = { 0 };
	struct arena mem = { 0 };
	struct conf *conf;
	enum err e = E_OK;

	pthread_mutex_lock(&d->lock);
	conf = conf_ref(d->conf);
	pthread_mutex_unlock(&d->lock);
	l.list = rec = arena_alloc(&mem, (words_count(conf->accountingstoragetres) + 1) * sizeof *rec);
	for (const char *p = conf->accountingstoragetres; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, ","), type = strcspn(p, "/,");

		if (!len || dbd_names_tres_id(&d->names, p, len))
			continue;
		wire_init(&slurmdb_tres_rec_desc, &rec[l.count]);
		rec[l.count].type = arena_strndup(&mem, p, type);
		rec[l.count].name = type < len ? arena_strndup(&mem, p + type + 1, len - type - 1) :
			NULL;
		l.count++;
	}
	conf_unref(conf);
	if (l.count)
		e = ask_rc(d, k, DBD_ADD_TRES, &l, why);
	if (!e && l.count)
		e = dbd_load_tres(d, k, why);
	arena_fini(&mem);
	return e;
}

/* What is counted here, and how much of it the cluster has. */
static enum err tell_tres(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	enum err e = add_tres(d, k, why);

	return e ? e : send_tres(d, k, why);
}

/* ---- accounts ---------------------------------------------------------- */

struct accounts_work {                  /* to the main thread */
	struct work work;               /* first member */
	struct dbd *dbd;
	unsigned gen;
	struct arena mem;
	struct accounts_lists lists;
};

static void changes_done(struct dbd *d, unsigned gen, bool all)
{
	struct change **p = &d->changes;

	while (*p) {
		struct change *k = *p;

		if (!all && (int)(k->gen - gen) > 0 && k->until > clock_mono_usec()) {
			p = &k->next;
			continue;
		}
		*p = k->next;
		k->done(k->arg);
		free(k);
	}
}

static int role_compare(const void *a, const void *b)
{
	const struct role *x = a, *y = b;

	return x->uid < y->uid ? -1 : x->uid > y->uid;
}

static void roles_follow(const struct accounts_lists *l)
{
	struct role *list = mem_alloc(l->users * sizeof *list + 1);
	uint32_t n = 0;

	for (uint32_t i = 0; i < l->users; i++)
		if (l->user[i].uid != NO_VAL && l->user[i].admin_level > ADMIN_NONE)
			list[n++] = (struct role){ l->user[i].uid, l->user[i].admin_level };
	qsort(list, n, sizeof *list, role_compare);
	roles_set(list, n);
	free(list);
}

static void accounts_done(struct work *w)
{
	struct accounts_work *a = (struct accounts_work *)w;
	struct ctld *c = a->dbd->ctld;
	struct core_event ev = { .kind = EV_ACCOUNTS, .accounts = &a->lists };

	if (c->active && !c->ending) {
		roles_follow(&a->lists);
		commit_run(c, &ev, NULL);
		log_info("accounting: %u associations, %u users, %u QOS", a->lists.assocs,
			 a->lists.users, a->lists.qoses);
	}
	changes_done(a->dbd, a->gen, false);
	arena_fini(&a->mem);
	free(a);
}

/* Of a large site they are read as a whole, too: changes that follow each other share it. */
static void read_noted(struct dbd *d, unsigned gen, int64_t since, uint32_t assocs)
{
	int64_t now = clock_mono_usec();

	/* by their number: a busy machine makes the reading of a few long, too */
	d->read_usec = assocs > READ_WHOLE_MOST ? now - since : 0;
	pthread_mutex_lock(&d->lock);
	d->accounts_read_gen = gen;
	d->read_next = now + READ_PAUSE * d->read_usec;
	d->urgent = false;
	pthread_mutex_unlock(&d->lock);
}

static enum err load_accounts(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	struct accounts_work *a = mem_zalloc(sizeof *a);
	int64_t since = clock_mono_usec();
	struct conf *conf;
	enum err e;

	pthread_mutex_lock(&d->lock);
	a->gen = d->accounts_gen;
	while (d->met_count) {
		struct met *m = &d->met[--d->met_count];

		uids_met(&d->uids, m->name, m->uid);
		free(m->name);
	}
	conf = conf_ref(d->conf);
	pthread_mutex_unlock(&d->lock);
	e = dbd_load_tres(d, k, why);
	if (!e)
		e = accounts_read(k, conf, &d->uids, &a->mem, &a->lists, why);
	if (!e)
		accounts_name_tres(&d->names, &a->mem, &a->lists);
	conf_unref(conf);
	if (e) {
		arena_fini(&a->mem);
		free(a);
		return e;
	}
	read_noted(d, a->gen, since, a->lists.assocs);
	a->dbd = d;
	a->work.done = accounts_done;
	mailbox_post(d->ctld->home, &a->work);
	return E_OK;
}

/* Seconds until they are read again: 0 now, -1 nothing has changed. */
static int accounts_due(struct dbd *d)
{
	int64_t left;
	bool changed;

	pthread_mutex_lock(&d->lock);
	changed = d->accounts_gen != d->accounts_read_gen;
	left = d->urgent ? 0 : d->read_next - clock_mono_usec();
	pthread_mutex_unlock(&d->lock);
	return !changed ? -1 : left <= 0 ? 0 : (int)(left / 1000000) + 1;
}

static bool dbd_wants(struct dbd *d, bool *again, bool *tres)
{
	bool end;

	pthread_mutex_lock(&d->lock);
	end = d->ending;
	*again = d->again;
	*tres = d->tres_gen != d->tres_sent;
	pthread_mutex_unlock(&d->lock);
	return !end;
}

/* Nobody waits for records meanwhile, if it takes long. */
static enum err load_again(struct dbd *d, struct dbd_conn *k, struct err_text *why)
{
	bool is_long = d->read_usec > 0;
	enum err e;

	if (is_long)
		outbox_connected(d->box, false);
	e = load_accounts(d, k, why);
	if (is_long)
		outbox_connected(d->box, true);
	return e;
}

/* Nothing else is to do.  What was found makes the accounts others. */
static void uids_go_on(struct dbd *d)
{
	uids_ask(&d->uids, ASK_USEC);
	if (d->uids.left || !d->uids.news)
		return;
	pthread_mutex_lock(&d->lock);
	d->accounts_gen++;
	pthread_mutex_unlock(&d->lock);
}

/* A leader that has stood still, or does not hear the engine, may have been replaced.  It would take the new leader's place
 * at the service and put old records over newer ones, so it waits until it knows.  Returns false if it ends meanwhile. */
static bool still_leads(struct dbd *d)
{
	struct fence *f = d->ctld->replicate && !d->home ? &d->ctld->replicate->fence : NULL;

	while (f && fence_is_unsure(f)) {
		if (is_ending(d))
			return false;
		poll(NULL, 0, DOUBT_MSEC);
	}
	return true;
}

/* As long as the connection holds. */
static void dbd_serve(struct dbd *d, struct dbd_conn *k)
{
	struct err_text why = { "" };
	bool again, tres;
	enum err e;

	if (!still_leads(d))
		return;
	e = send_register(d, k, &why);
	if (!e)
		e = dbd_load_tres(d, k, &why);
	if (!e)
		e = tell_tres(d, k, &why);
	if (!e)
		e = load_accounts(d, k, &why);
	if (!e)
		e = dbd_load_old_jobs(d, k, &why);
	outbox_connected(d->box, !e);
	while (!e && still_leads(d) && dbd_wants(d, &again, &tres)) {
		if (!d->sending)
			d->sending = outbox_take(d->box, DBD_BUNDLE);
		if (again)
			e = send_register(d, k, &why);
		else if (tres)
			e = tell_tres(d, k, &why);
		else if (!accounts_due(d))
			e = load_again(d, k, &why);
		else if (d->sending)
			e = dbd_send(d, k, &why);
		else if (d->uids.left)
			uids_go_on(d);
		else if (dbd_wait(d, k->fd, accounts_due(d)))
			e = err_set(&why, E_COMMUNICATIONS_RECEIVE_ERROR,
				    "the connection was closed");
	}
	outbox_connected(d->box, false);
	/* At the end the connection is just closed: after DBD_FINI the service can
	 * no longer note that our address is gone. */
	if (e)
		log_error("slurmdbd: %s; trying again", why.text[0] ? why.text : err_str(e));
}

static bool open_home(struct dbd *d, struct dbd_conn *k, const struct conf *conf)
{
	struct err_text why = { "" };
	int fd = dbd_home_connect(d->home);

	if (fd < 0)
		err_set(&why, E_FAIL, "%m");
	else if (!dbd_conn_begin(k, d->ctld->auth_global, conf, fd, &why))
		return true;
	log_error("the accounting service of this slurmctld: %s", why.text);
	return false;
}

/* Another service has them: then the controllers keep them no more. */
static void is_elsewhere(struct dbd *d, const struct conf *conf, const char *host)
{
	if (d->inside)
		return;
	if (d->ctld->ledger && ledger_is_kept(d->ctld->ledger))
		ledger_end(d->ctld->ledger);
	dbd_home_is_elsewhere(conf, host);
}

/* Controllers that keep the accounts together all listen for the one that leads, which is this one. */
static bool is_asked(struct dbd *d, const struct conf *conf, const char *host)
{
	struct ledger *l = d->ctld->ledger;

	return host && !(l && !d->inside && !dbd_home_is_apart(d->ctld->opt.conf_path) &&
			 ledger_is_kept(l) && dbd_home_is_ours(conf, host));
}

static bool open_any(struct dbd *d, struct dbd_conn *k)
{
	struct err_text why = { "" };
	struct conf *conf;
	const char *host[2];
	bool open = false;

	pthread_mutex_lock(&d->lock);
	conf = conf_ref(d->conf);
	pthread_mutex_unlock(&d->lock);
	host[0] = conf->accountingstoragehost ? conf->accountingstoragehost : "localhost";
	host[1] = conf->accountingstoragebackuphost;
	if (d->away) {
		host[0] = "127.0.0.1";
		host[1] = NULL;
	}
	if (d->home) {
		open = open_home(d, k, conf);
		host[0] = host[1] = NULL;
		d->missed = false;
	}
	for (int i = 0; i < 2 && !open; i++) {
		if (!is_asked(d, conf, host[i]))
			continue;
		open = !dbd_conn_open(k, d->ctld->auth_global, conf, host[i], &d->version,
				      &why);
		if (!i)
			d->missed = !open;
		if (!open && !d->complained)
			log_error("slurmdbd at %s: %s", host[i], why.text);
		if (!open)
			continue;
		log_info("accounting storage: slurmdbd at %s port %u, release %s", host[i],
			 conf->accountingstorageport, wire_version_name(k->version));
		is_elsewhere(d, conf, host[i]);
	}
	d->complained = !open;
	conf_unref(conf);
	return open;
}

struct home_work {                      /* to the main thread */
	struct work work;               /* first member */
	struct ctld *ctld;
	struct dbd_home *home;
};

static void home_done(struct work *w)
{
	struct home_work *h = (struct home_work *)w;

	h->ctld->dbd_home = h->home;
	free(h);
}

static void home_tell(struct dbd *d, struct dbd_home *home)
{
	struct home_work *h = mem_zalloc(sizeof *h);

	*h = (struct home_work){ .work = { .done = home_done }, .ctld = d->ctld, .home = home };
	mailbox_post(d->ctld->home, &h->work);
}

/* Who keeps the accounts where several controllers share their state. */
static bool group_consider(struct dbd *d)
{
	struct home_group g = {
		.conf_path = d->ctld->opt.conf_path,
		.auth = d->ctld->auth_global,
		.ledger = d->ctld->ledger,
		.index = d->ctld->index,
		.core_known = d->accounts_before,
		.waited_sec = (clock_mono_usec() - d->begun) / 1000000,
	};
	struct conf *conf;
	bool again;

	if (d->inside || d->considered)
		return false;
	pthread_mutex_lock(&d->lock);
	conf = conf_ref(d->conf);
	pthread_mutex_unlock(&d->lock);
	g.conf = conf;
	d->home = dbd_home_start_group(&g, &again);
	d->considered = !again;
	conf_unref(conf);
	if (!d->home)
		return false;
	d->inside = true;
	home_tell(d, d->home);
	return true;
}

/* No service is there.  If none ever was, this controller keeps the accounts: at once where it did so
 * before, else after the time that one may need to start. */
static bool home_consider(struct dbd *d)
{
	struct dbd_home *home = NULL;
	struct conf *conf;

	if (d->ctld->ledger)
		return group_consider(d);
	if (d->inside || d->considered)
		return false;
	pthread_mutex_lock(&d->lock);
	conf = conf_ref(d->conf);
	pthread_mutex_unlock(&d->lock);
	if (clock_mono_usec() - d->begun > HOME_USEC || dbd_home_was(conf)) {
		d->considered = true;
		home = dbd_home_start_away(conf, d->ctld->opt.conf_path, d->ctld->auth_global,
					   d->accounts_before);
	}
	conf_unref(conf);
	if (!home)
		return false;
	d->inside = d->away = true;
	home_tell(d, home);
	return true;
}

static void *dbd_main(void *arg)
{
	struct dbd *d = arg;
	unsigned attempt = 0;

	while (!is_ending(d)) {
		struct dbd_conn k = { .fd = -1 };

		if (open_any(d, &k)) {
			int64_t since = clock_mono_usec();

			dbd_serve(d, &k);
			dbd_conn_close(&k);
			attempt = clock_mono_usec() - since > 60000000 ? 0 : attempt;
		} else if (home_consider(d)) {
			continue;
		}
		if (!is_ending(d))
			dbd_wait(d, -1, dbd_pause_sec(++attempt));
	}
	return NULL;
}

/* ---- main thread ------------------------------------------------------- */

static void dbd_wake(struct dbd *d)
{
	uint64_t one = 1;

	if (write(d->wake, &one, sizeof one) < 0 && errno != EAGAIN)
		log_error("eventfd: %m");
}

static void on_ready(void *arg)
{
	dbd_wake(arg);
}

/* Call done(arg) when the accounts were read once more. */
static void change_await(struct dbd *d, int64_t usec, void (*done)(void *arg), void *arg)
{
	struct change *k = mem_zalloc(sizeof *k);

	pthread_mutex_lock(&d->lock);
	k->gen = ++d->accounts_gen;
	d->urgent = true;
	pthread_mutex_unlock(&d->lock);
	k->until = clock_mono_usec() + usec;
	k->done = done;
	k->arg = arg;
	k->next = d->changes;
	d->changes = k;
	dbd_wake(d);
}

void dbd_changed(struct dbd *d, bool wckeys, void (*done)(void *arg), void *arg)
{
	bool later;

	/* The thread waits for the service, which waits for us; or the accounts of a large site
	 * were just read, and one who submits waits for the next time. */
	pthread_mutex_lock(&d->lock);
	later = d->telling || (d->recording && wckeys) || d->read_next > clock_mono_usec();
	d->accounts_gen += later;
	pthread_mutex_unlock(&d->lock);
	if (!later) {
		change_await(d, CHANGE_USEC, done, arg);
		return;
	}
	dbd_wake(d);
	done(arg);
}

/* Is he one of those whose uid is not known?  His name may be younger here than his account. */
static bool is_nameless(const struct core *c, const struct caller *who)
{
	uint32_t count;
	struct assoc *const *a = assoc_all_of_user(c, NO_VAL, &count);

	for (uint32_t i = 0; i < count; i++)
		if (streq(a[i]->rec->user, who->user))
			return true;
	return false;
}

bool dbd_introduce(struct dbd *d, const struct caller *who, void (*done)(void *arg), void *arg)
{
	const struct core *core = d->ctld->core;
	bool met = core->accounts && who->user[0] && !account_user(core, who->uid) && is_nameless(core, who);

	pthread_mutex_lock(&d->lock);
	met &= d->met_count < MEET_MOST;
	if (met)
		d->met[d->met_count++] = (struct met){ mem_strdup(who->user), who->uid };
	pthread_mutex_unlock(&d->lock);
	if (met)
		change_await(d, MEET_USEC, done, arg);
	return met;
}

bool dbd_meets(struct dbd *d, const struct caller *who, const char *account,
	       void (*done)(void *arg), void *arg)
{
	const struct core *core = d->ctld->core;
	bool wait;

	if (!core->accounts) {          /* a new cluster: they are being read, if there are any */
		if (clock_mono_usec() - d->begun > MEET_USEC)
			return false;
		change_await(d, MEET_USEC, done, arg);
		return true;
	}
	if (!(core->conf->accountingstorageenforce & ENFORCE_ASSOCS) || !who->user[0] || assoc_of_user(core, who->uid, account, NULL))
		return false;
	if (dbd_introduce(d, who, done, arg))
		return true;
	pthread_mutex_lock(&d->lock);
	wait = d->accounts_gen != d->accounts_read_gen;
	pthread_mutex_unlock(&d->lock);
	if (wait)
		change_await(d, MEET_USEC, done, arg);
	return wait;
}

void dbd_record(struct dbd *d, uint64_t number, const uint8_t *bytes, size_t len)
{
	outbox_put(d->box, number, bytes, len);
}

uint32_t dbd_backlog(const struct dbd *d)
{
	return outbox_backlog(d->box);
}

bool dbd_is_prompt(const struct dbd *d)
{
	return outbox_is_prompt(d->box);
}

void dbd_await(struct dbd *d, uint64_t number, struct commit *o)
{
	outbox_await(d->box, number, o);
}

/* Does the cluster have what it had?  Nodes change with every job, this hardly ever. */
static bool nodes_are_same(struct dbd *d)
{
	const struct core *core = d->ctld->core;
	struct dbd_seen now = { .parts = core->last_part_update, .conf = core->last_conf_update };
	bool same;

	for (uint32_t i = 0; i < core->node_count; i++) {
		const struct node *n = core->node[i];

		if (!n || (n->state & NODE_STATE_BASE) == NODE_STATE_FUTURE)
			continue;
		now.nodes++;
		now.cpus += n->cpus;
		now.memory_mb += n->real_memory_mb;
		for (uint32_t t = 0; n->gres && t < core->gres_type_count; t++)
			now.gres += n->gres[t].total;
	}
	same = memcmp(&now, &d->seen, sizeof now) == 0;
	d->seen = now;
	return same;
}

/* What the cluster has; the thread sends it when it is not what it sent last. */
static void look_at_nodes(struct dbd *d)
{
	const struct core *core = d->ctld->core;
	struct bitset *set = bitset_new(core->node_count);
	uint64_t *v = mem_zalloc(core->tres_count * sizeof *v);
	struct arena mem = { 0 };
	const char *names, *tres;
	bool same;

	names = dbd_cluster_nodes(core, set, &mem);
	tres_of_nodes(core, set, NULL, v);
	tres = tres_numbers(core, v, true, &mem);
	free(v);
	pthread_mutex_lock(&d->lock);
	same = d->tres && streq(d->tres, tres) && streq(d->nodes, names ? names : "");
	if (!same) {
		free(d->nodes);
		free(d->tres);
		d->nodes = mem_strdup(names ? names : "");
		d->tres = mem_strdup(tres);
		d->tres_gen++;
	}
	pthread_mutex_unlock(&d->lock);
	if (!same)
		dbd_wake(d);
	bitset_free(set);
	arena_fini(&mem);
}

static void accounts_refresh(struct dbd *d)
{
	d->refreshed = clock_mono_usec();
	pthread_mutex_lock(&d->lock);
	d->accounts_gen++;
	pthread_mutex_unlock(&d->lock);
	dbd_wake(d);
}

void dbd_follow_conf(struct dbd *d)
{
	bool keys;

	if (!d || d->conf == d->ctld->conf)     /* only this thread changes it */
		return;
	pthread_mutex_lock(&d->lock);
	keys = d->conf->trackwckey != d->ctld->conf->trackwckey;        /* they are read only while they are tracked */
	conf_unref(d->conf);
	d->conf = conf_ref(d->ctld->conf);
	pthread_mutex_unlock(&d->lock);
	if (keys)
		accounts_refresh(d);
	dbd_home_follow(d->ctld->dbd_home, d->conf);
	look_at_nodes(d);
}

static void on_look(void *arg, short what)
{
	struct dbd *d = arg;

	(void)what;
	dbd_follow_conf(d);
	if (d->missed != d->missed_told) {
		d->missed_told = !d->missed_told;
		commit_run(d->ctld, &(struct core_event){
			.kind = EV_TOLD, .triggers = d->missed_told ? TRIGGER_PRI_DBD_FAIL : TRIGGER_PRI_DBD_RES_OP }, NULL);
		commit_flush(d->ctld);
	}
	if (clock_mono_usec() - d->refreshed > REFRESH_SEC * INT64_C(1000000))
		accounts_refresh(d);
	if (d->changes)         /* the service waits, but does not tell us what: no longer */
		changes_done(d, 0, false);
	if (d->ctld->core->last_node_update >= d->looked && !nodes_are_same(d))
		look_at_nodes(d);
	d->looked = clock_wall_usec() / 1000000;
	watch_wait(&d->look, 0, LOOK_SEC * INT64_C(1000000));
}

void dbd_register(struct dbd *d)
{
	pthread_mutex_lock(&d->lock);
	d->again = true;
	d->tres_gen++;
	pthread_mutex_unlock(&d->lock);
	dbd_wake(d);
}

struct dbd *dbd_new(struct ctld *c)
{
	struct dbd *d;
	int e;

	if (!c->conf->accountingstoragetype ||
	    !streq(c->conf->accountingstoragetype, "accounting_storage/slurmdbd"))
		return NULL;
	d = mem_zalloc(sizeof *d);
	d->ctld = c;
	d->version = WIRE_VERSION_DAEMONS;
	d->begun = d->refreshed = clock_mono_usec();
	if (c->core->accounts)
		uids_begin(&d->uids, c->core->accounts->user, c->core->accounts->user_count);
	d->inside = c->dbd_home;
	d->accounts_before = c->core->accounts && c->core->accounts->assoc_count;
	d->conf = conf_ref(c->conf);
	pthread_mutex_init(&d->lock, NULL);
	d->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (d->wake < 0)
		log_fatal("eventfd: %m");
	d->box = outbox_new(c, on_ready, d);
	watch_init(&d->look, c->loop, -1, on_look, d);
	look_at_nodes(d);
	on_look(d, 0);
	e = thread_start(&d->thread, "ctld-dbd", dbd_main, d);
	if (e)
		log_fatal("cannot start a thread: %s", strerror(e));
	d->external = external_start(c->conf, c->auth_global, c->replicate ? &c->replicate->fence : NULL);
	return d;
}

void dbd_free(struct dbd *d)
{
	if (!d)
		return;
	watch_stop(&d->look);
	pthread_mutex_lock(&d->lock);
	d->ending = true;
	pthread_mutex_unlock(&d->lock);
	dbd_wake(d);
	external_stop(d->external);
	pthread_join(d->thread, NULL);
	mailbox_drain(d->ctld->home);   /* its last words */
	changes_done(d, 0, true);
	while (d->sending) {
		struct outbox_record *r = d->sending;

		d->sending = r->next;
		outbox_record_free(r);
	}
	outbox_free(d->box);
	dbd_names_fini(&d->names);
	while (d->met_count)
		free(d->met[--d->met_count].name);
	uids_fini(&d->uids);
	close(d->wake);
	conf_unref(d->conf);
	free(d->nodes);
	free(d->tres);
	pthread_mutex_destroy(&d->lock);
	free(d);
}
