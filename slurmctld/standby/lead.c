/* SPDX-License-Identifier: Apache-2.0
 *
 * See lead.h.  Threads watch (watcher.c) and speak (beats.c); this file acts on what they find.
 *
 *	follow: the copy grows, requests go to the leader
 *	  -> the term is ours, the copy complete -> ctld_take_control()
 *	lead -> the term is another's, or we are asked to -> the daemon begins again, as a follower */
#include "slurmctld/standby/lead.h"

#include <errno.h>
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/copy/follow.h"
#include "slurmctld/copy/upkeep.h"
#include "slurmctld/dbd/door.h"
#include "slurmctld/dbd/home.h"
#include "slurmctld/dbd/ledger.h"
#include "slurmctld/journal/journal.h"
#include "slurmctld/journal/lease.h"
#include "slurmctld/net/conn.h"
#include "slurmctld/net/rpc.h"
#include "slurmctld/standby/beats.h"
#include "slurmctld/standby/forward.h"
#include "slurmctld/standby/peers.h"
#include "slurmctld/standby/snapshot.h"
#include "slurmctld/standby/standby.h"
#include "slurmctld/standby/succession.h"
#include "slurmctld/standby/watcher.h"
#include "wire/base/log.h"
#include "wire/proto/misc.h"

#define SOCKET "/var/lib/sluice-engine/client:1"
#define TICK_USEC 250000
#define SILENT_USEC 500000
#define DEAF_SEC 5              /* without the engine, or a leader: then clients shall ask another */
#define CONTROL_SEC 30          /* the leader writes its last records first */

struct lead {
	struct ctld *ctld;
	struct conf *conf;              /* as at the start: r has parts of it; one reference */
	struct replicate r;
	struct snapshots *snapshots;
	struct follow *copy;            /* NULL: we lead */
	struct watcher *watcher;        /* NULL: we lead */
	struct beats *beats;            /* NULL: we follow */
	struct forward *forward;
	struct peers *peers;
	struct watch tick;
	int64_t well_at;                /* monotonic: we led with the engine, or had a leader */
	bool deaf;                      /* not listening */
	bool gives_way;
	struct request *takeover;       /* scontrol waits for our answer */
	uint16_t *types;
};

/* From a thread to the main one. */
struct news {
	struct work work;               /* first member */
	struct lead *lead;
	struct engine_term term;
	int64_t fence_time;
};

/* We led, and were asked to let another: he comes first, also before who begins again. */
static bool gave_way;

bool lead_wanted(const struct conf *conf)
{
	return conf_sub_set(conf, CONF_SUB(slurmctldparameters, replicate));
}

void lead_options(const struct conf *conf, uint32_t index, struct replicate *r)
{
	const char *socket = conf_sub_text(conf, CONF_SUB(slurmctldparameters, replicate));

	memset(r, 0, sizeof *r);
	r->socket = mem_strdup(socket && *socket ? socket : SOCKET);
	r->cluster = mem_strdup(conf->clustername);
	r->host = mem_strdup(conf->control_hosts[index]);
	r->hosts = conf->control_hosts;
	r->host_count = conf->control_count;
	r->silence_msec = (int)conf_sub_number(conf, CONF_SUB(slurmctldparameters, replicate_silence));
	r->log_bytes = (uint64_t)conf_sub_number(conf, CONF_SUB(slurmctldparameters, replicate_log)) << 20;
}

void lead_options_fini(struct replicate *r)
{
	free(r->socket);
	free(r->cluster);
	free(r->host);
}

/* ---- leading ----------------------------------------------------------------------- */

static void lost_done(struct work *w)
{
	struct news *n = work_of(w, struct news, work);

	n->lead->ctld->above->lost(n->lead->ctld);
	free(n);
}

static void on_lost(void *arg)
{
	struct news *n = mem_zalloc(sizeof *n);

	n->work.done = lost_done;
	n->lead = arg;
	mailbox_post(n->lead->ctld->home, &n->work);
}

static void copy_stop(struct lead *l)
{
	l->r.copy = NULL;
	follow_stop(l->copy);
	l->copy = NULL;
}

static void took_done(struct work *w)
{
	struct news *n = work_of(w, struct news, work);
	struct lead *l = n->lead;
	struct ctld *c = l->ctld;

	free(n);
	watcher_stop(l->watcher);
	l->watcher = NULL;
	copy_stop(l);
	if (c->ending)
		return;
	c->above->take_control(c);
	beats_journal(l->beats, c->journal);
	journal_touch(c->journal);      /* opens the fence when its time has come */
}

/* The others hear us while we still read the state. */
static void on_took(void *arg, const struct engine_term *term, int64_t fence_time)
{
	struct news *n = mem_zalloc(sizeof *n);
	struct lead *l = arg;

	l->r.term = *term;
	fence_begin(&l->r.fence, fence_time);
	l->beats = beats_start(l->ctld, &l->r, on_lost, l);
	n->work.done = took_done;
	n->lead = l;
	mailbox_post(l->ctld->home, &n->work);
}

void rpc_do_follow(struct ctld *c, struct request *r)
{
	const struct wire_addr nobody = { 0 };
	int fd;

	if (!c->lead || !c->lead->beats) {
		rpc_answer_rc(c, r, E_IN_STANDBY_MODE);
		return;
	}
	conn_stand_for(c, r->conn, &nobody);    /* answers yes */
	fd = conn_take_socket(c, r->conn);
	request_free(r);
	if (fd >= 0)
		beats_add(c->lead->beats, fd);
}

void rpc_do_state_copy(struct ctld *c, struct request *r)
{
	if (c->lead)
		snapshot_send(c->lead->snapshots, r, c->lead->copy);
	else
		rpc_answer_rc(c, r, E_NOT_SUPPORTED);
}

static void give_way(struct ctld *c)
{
	c->lead->gives_way = true;
	gave_way = true;
	c->again = true;
	c->above->end(c);
}

void lead_give_up(struct ctld *c, struct request *r)
{
	log_info("Performing RPC: REQUEST_CONTROL: another slurmctld was asked to lead");
	conn_reply_at_end(c, r);
	request_free(r);
	give_way(c);
}

/* Is the disk here full, and another controller's is not?  Then that one can take new jobs. */
static bool is_short_of_room(const struct lead *l)
{
	return atomic_load(&l->r.seen->host[l->ctld->index].full) && upkeep_others_have_room(&l->r);
}

/* ---- the port ------------------------------------------------------------------------ */

static bool is_well(const struct lead *l)
{
	return l->ctld->active ? !fence_silence(&l->r.fence, fence_now()) :
		!l->watcher || watcher_leader(l->watcher) >= 0;
}

/* Clients go to the next controller at once when nobody listens, and wait where somebody does. */
static void on_tick(void *arg, short what)
{
	struct lead *l = arg;
	struct ctld *c = l->ctld;
	int64_t now = clock_mono_usec();

	(void)what;
	if (c->ending)
		return;
	watch_wait(&l->tick, 0, TICK_USEC);
	if (c->active && is_short_of_room(l)) {
		log_error("the disk of StateSaveLocation is full here: another controller shall lead");
		give_way(c);
		return;
	}
	door_shut(c->door, l->deaf);
	if (is_well(l)) {
		l->well_at = now;
		if (l->deaf && !conns_listen(c->conns, c->conf->slurmctldport,
					     c->conf->slurmctldport_count)) {
			l->deaf = false;
			log_info("listening again");
		}
	} else if (!l->deaf && c->conf->control_count > 1 &&
		   now - l->well_at > DEAF_SEC * INT64_C(1000000)) {
		l->deaf = true;
		conns_stop_listening(c->conns);
		log_error("not listening for now, so that clients ask another controller");
	}
}

/* ---- following ------------------------------------------------------------------------- */

static int who_leads(void *arg)
{
	const struct lead *l = arg;

	return l->watcher ? watcher_leader(l->watcher) : -1;
}

static bool hand_over(void *arg, uint64_t conn, const struct wire_addr *peer, uint8_t *bytes,
		      size_t len)
{
	struct lead *l = arg;

	return forward_take(l->forward, conn, peer, bytes, len);
}

static void on_given(void *arg, const struct peer_answer *v)
{
	struct lead *l = arg;
	struct request *r = l->takeover;

	for (uint32_t i = 0; i < l->conf->control_count; i++)
		if (v[i].asked)
			log_info("asking %s for the lead: %s", l->conf->control_hosts[i],
				 v[i].result ? err_str(v[i].result) : "given");
	if (l->watcher)
		watcher_take(l->watcher);
	l->takeover = NULL;
	if (r)
		rpc_answer_rc(l->ctld, r, E_OK);
}

static void take_over(struct lead *l, struct request *r)
{
	int leader = who_leads(l);

	log_info("Performing background RPC: REQUEST_TAKEOVER");
	if (l->takeover) {
		rpc_answer_rc(l->ctld, r, E_OK);        /* one is enough to keep waiting */
		return;
	}
	l->takeover = r;
	for (uint32_t i = 0; i < l->conf->control_count; i++)
		l->types[i] = (int)i == leader ? REQUEST_CONTROL : 0;
	peers_ask(l->peers, l->types, CONTROL_SEC, on_given, l);
}

static bool submits(uint16_t type)
{
	return type == REQUEST_SUBMIT_BATCH_JOB || type == REQUEST_SUBMIT_BATCH_HET_JOB ||
		type == REQUEST_RESOURCE_ALLOCATION || type == REQUEST_HET_JOB_ALLOCATION;
}

void lead_handle(struct ctld *c, struct request *r)
{
	struct control_status_msg status;
	uint16_t type = r->frame.header.type;
	enum err rc;

	/* who leads may lack the accounts, and has them from a follower */
	if (type == REQUEST_STATE_COPY && r->caller.root_or_slurm && !r->rc && c->lead->copy) {
		rpc_do_state_copy(c, r);
		return;
	}
	switch (turn_request(type, r->caller.root_or_slurm, &rc)) {
	case TURN_STATUS:
		wire_init(&control_status_msg_desc, &status);
		status.backup_inx = (uint16_t)c->index;
		rpc_answer(c, r, RESPONSE_CONTROL_STATUS, &status);
		break;
	case TURN_END:
		log_info("Performing background RPC: REQUEST_SHUTDOWN");
		c->dismissed = true;
		rpc_answer_rc(c, r, E_OK);
		c->above->end(c);
		break;
	case TURN_TAKE:
		take_over(c->lead, r);
		break;
	case TURN_ANSWER:
		if (!turn_forwards(type)) {
			rpc_answer_rc(c, r, rc);
		} else if (submits(type)) {     /* clients try again by themselves */
			rpc_answer_rc(c, r, (enum err)EAGAIN);
		} else {
			conn_close(c, r->conn);
			request_free(r);
		}
		break;
	}
}

bool lead_ready(const struct lead *l, uint32_t *leader, struct err_text *why)
{
	int other = who_leads((void *)(uintptr_t)l);
	char text[300] = "";

	if (l->ctld->active && fence_silence(&l->r.fence, fence_now()) > SILENT_USEC)
		return !err_set(why, E_FAIL, "the engine does not answer: nothing can be written");
	if (l->ctld->active)
		return true;
	if (other >= 0) {
		*leader = (uint32_t)other;
		return true;
	}
	if (l->watcher)
		watcher_trouble(l->watcher, text);
	return !err_set(why, E_FAIL, "no slurmctld leads%s%s", text[0] ? ": " : " yet", text);
}

/* ---- beginning and end ---------------------------------------------------------------------- */

static void on_failed(void *arg, const char *why)
{
	(void)arg;
	log_error("%s", why);
}

/* The accounts have a log of their own. */
static void accounts_start(struct lead *l)
{
	struct ctld *c = l->ctld;
	char *path = dbd_home_database(c->conf);

	if (streq(c->conf->accountingstoragetype, "accounting_storage/slurmdbd")) {
		c->ledger = ledger_start(&l->r, path);
		c->door = door_new(c, who_leads, l);
	}
	free(path);
}

struct lead *lead_start(struct ctld *c)
{
	static const struct watcher_calls calls = { on_took, on_failed };
	struct lead *l = mem_zalloc(sizeof *l);
	struct err_text why = { "" };

	l->ctld = c;
	l->conf = conf_ref(c->conf);
	lead_options(l->conf, c->index, &l->r);
	l->snapshots = snapshots_new(c);
	l->r.fetch = snapshot_fetch;
	l->r.fetch_arg = l->snapshots;
	l->r.seen = mem_zalloc(sizeof *l->r.seen + l->r.host_count * sizeof l->r.seen->host[0]);
	c->replicate = &l->r;
	l->types = mem_zalloc(c->conf->control_count * sizeof *l->types);
	l->peers = peers_new(c, c->index);
	l->forward = forward_new(c, true, who_leads, l);
	conns_hand_over(c->conns, hand_over, l);
	log_info("slurmctld running in background mode, engine at %s", l->r.socket);
	standby_run_prog(c, false);
	if (lease_take_alone(c->lease, &why))
		log_fatal("%s", why.text);
	if (follow_start(&l->r, c->conf->statesavelocation, &l->copy, &why))
		log_fatal("%s", why.text);
	l->r.copy = l->copy;
	accounts_start(l);
	l->watcher = watcher_start(c, &l->r, l->copy, gave_way, &calls, l);
	gave_way = false;
	l->well_at = clock_mono_usec();
	watch_init(&l->tick, c->loop, -1, on_tick, l);
	watch_wait(&l->tick, 0, TICK_USEC);
	return l;
}

void lead_stop(struct lead *l)
{
	if (!l)
		return;
	watch_stop(&l->tick);
	snapshots_end();
	watcher_stop(l->watcher);
	l->watcher = NULL;
	copy_stop(l);
	door_free(l->ctld->door);
	l->ctld->door = NULL;
	ledger_stop(l->ctld->ledger);
	if (l->takeover)
		request_free(l->takeover);
	conns_hand_over(l->ctld->conns, NULL, NULL);
	forward_free(l->forward);
	peers_free(l->peers);
	if (l->beats)
		beats_journal(l->beats, NULL);
}

void lead_free(struct lead *l)
{
	if (!l)
		return;
	beats_stop(l->beats, l->ctld->lost ? 0 : l->gives_way ? BEAT_ENDS | BEAT_PASSES : BEAT_ENDS);
	l->ctld->replicate = NULL;
	snapshots_free(l->snapshots);
	ledger_free(l->ctld->ledger);
	l->ctld->ledger = NULL;
	free(l->types);
	free(l->r.seen);
	lead_options_fini(&l->r);
	conf_unref(l->conf);
	free(l);
}
