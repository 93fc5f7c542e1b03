/* SPDX-License-Identifier: Apache-2.0
 *
 * srun --mpi=pmi2: the server of PMI-1 and PMI-2, which MPICH, Intel MPI and their
 * relatives speak on a socket that each task inherits.  Ranks put names and values; at
 * a fence all nodes exchange what is new.
 *
 * Node 0 keeps the names that programs publish for MPI_Comm_connect.  srun is told them, too, and is asked for those
 * that node 0 does not have: that node may be the first to end, and spawned programs are steps of their own. */
#include <errno.h>
#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <stdio.h>
#include <stdlib.h>

#include "slurmd/stepd/mpi/kvs.h"
#include "slurmd/stepd/mpi/pmi_srun.h"
#include "slurmd/stepd/mpi/pmi_text.h"
#include "slurmd/stepd/mpi/server.h"
#include "wire/proto/mpi.h"

#define RING_NAME "\1ring.%u"   /* no program can put this: names are text */

enum name_verb { NAME_PUBLISH = 1, NAME_LOOKUP, NAME_UNPUBLISH };

struct client {
	uint32_t rank;
	struct bufferevent *stream;     /* NULL: it took leave, or is gone */
	int version;                    /* 0 before its first words */
	bool begun;                     /* it is an MPI program */
	char *waits_attr;               /* for this attribute of the node */
	uint64_t waits_name;            /* for this answer of node 0; 0 none */
	enum name_verb asked;           /* what, and about which name */
	char *asked_name;
	const char *fence;              /* answer that a fence owes it; NULL none */
	struct strbuf spawn;            /* the requests of a spawn so far */
};

static struct pmi {
	struct server *v;
	char *id;                       /* of the program: "5.0", or "5.0-1" for the first that this has spawned */
	const char *spawner;            /* the id of the program that has spawned it; NULL none */
	struct client *clients;
	uint32_t count, fencing;
	struct strbuf fresh;            /* "name\0value\0" since the last fence */
	struct kvs values, attrs, names;
	uint64_t questions;             /* to node 0 */
} pm;

/* --- answers --- */

static void pmi_answer(struct client *c, const char *cmd, const char *const *pairs)
{
	struct strbuf b = {0};

	pmi_text_put(&b, c->version, cmd, pairs);
	if (c->stream)
		bufferevent_write(c->stream, b.s, b.len);
	strbuf_fini(&b);
}

#define ANSWER(c, cmd, ...) \
	pmi_answer(c, cmd, (const char *const []){ __VA_ARGS__, NULL })

static const char *number(char *buf, size_t size, uint32_t n)
{
	(void)snprintf(buf, size, "%u", n);
	return buf;
}

/* --- fences --- */

static void ring_answer(struct client *c)
{
	uint32_t n = pm.v->world.ntasks;
	char left[32], right[32], place[16];

	(void)snprintf(left, sizeof left, RING_NAME, (c->rank + n - 1) % n);
	(void)snprintf(right, sizeof right, RING_NAME, (c->rank + 1) % n);
	ANSWER(c, "ring-response", "rc", "0", "ring-count", number(place, sizeof place, c->rank),
	       "ring-left", kvs_get(&pm.values, left), "ring-right", kvs_get(&pm.values, right));
}

static void pmi_gathered(void *token, bool ok, char *data, size_t len)
{
	const char *end = data + len;

	(void)token;
	for (const char *name = data; ok && name < end;) {
		const char *value = name + strlen(name) + 1;

		if (value >= end)
			break;
		kvs_put(&pm.values, name, value);
		name = value + strlen(value) + 1;
	}
	free(data);
	if (ok)
		mesh_met(pm.v->mesh);
	for (uint32_t i = 0; i < pm.count; i++) {
		struct client *c = &pm.clients[i];
		const char *cmd = c->fence;

		c->fence = NULL;
		if (cmd && streq(cmd, "ring-response") && ok)
			ring_answer(c);
		else if (cmd)
			ANSWER(c, cmd, "rc", ok ? "0" : "1", "errmsg", ok ? NULL : "node_lost");
	}
	if (!ok)
		server_abort(pm.v, NULL);
}

/* The fence goes on when all tasks here are at it.  After one has left, they never will be. */
static void fence_check(void)
{
	const struct world *w = &pm.v->world;
	uint32_t *nodes;

	if (pm.fencing && pm.v->left != NO_VAL)
		server_gone(pm.v, pm.v->left);
	if (!pm.fencing || pm.fencing < pm.count)
		return;
	nodes = mem_alloc(w->node_count * sizeof *nodes);
	for (uint32_t n = 0; n < w->node_count; n++)
		nodes[n] = n;
	pm.fencing = 0;
	gather_bring(pm.v->gather, nodes, w->node_count, "", 0, pm.fresh.s, pm.fresh.len, NULL);
	pm.fresh.len = 0;
	free(nodes);
}

static void fence_enter(struct client *c, const char *answer)
{
	if (c->fence)
		return;                 /* it asks twice */
	c->fence = answer;
	pm.fencing++;
	fence_check();
}

static void fresh_add(const char *name, const char *value)
{
	strbuf_addn(&pm.fresh, name, strlen(name) + 1);
	strbuf_addn(&pm.fresh, value, strlen(value) + 1);
}

/* --- requests; text is without its head --- */

static void do_init(struct client *c, const char *text)
{
	char rank[16], size[16], *id = pmi_text_get(text, "pmirank", c->version);

	c->begun = true;
	ANSWER(c, "fullinit-response", "rc", id ? "0" : "3", "pmi-version", "2",
	       "pmi-subversion", "0", "rank", number(rank, sizeof rank, c->rank),
	       "size", number(size, sizeof size, pm.v->world.ntasks), "appnum", "-1",
	       "debugged", "FALSE", "pmiverbose", "FALSE", "spawner-jobid", pm.spawner);
	free(id);
}

static void do_maxes(struct client *c, const char *text)
{
	(void)text;
	c->begun = true;
	ANSWER(c, "maxes", "rc", "0", "kvsname_max", "256", "keylen_max", "64",
	       "vallen_max", "1024");
}

static void do_size(struct client *c, const char *text)
{
	char size[16];

	(void)text;
	ANSWER(c, "universe_size", "rc", "0", "size",
	       number(size, sizeof size, pm.v->world.ntasks));
}

static void do_appnum(struct client *c, const char *text)
{
	(void)text;
	ANSWER(c, "appnum", "rc", "0", "appnum", "-1");
}

static void do_job(struct client *c, const char *text)
{
	(void)text;
	if (c->version == 1)
		ANSWER(c, "my_kvsname", "rc", "0", "kvsname", pm.id);
	else
		ANSWER(c, "job-getid-response", "rc", "0", "jobid", pm.id);
}

static void do_put(struct client *c, const char *text)
{
	char *name = pmi_text_get(text, "key", c->version);
	char *value = pmi_text_get(text, "value", c->version);

	if (name && value)
		fresh_add(name, value);
	ANSWER(c, c->version == 1 ? "put_result" : "kvs-put-response",
	       "rc", name && value ? "0" : "1");
	free(name);
	free(value);
}

static void do_get(struct client *c, const char *text)
{
	char *name = pmi_text_get(text, "key", c->version);
	const char *value = name ? kvs_get(&pm.values, name) : NULL;

	if (c->version == 1)
		ANSWER(c, "get_result", "rc", value ? "0" : "1", "value", value);
	else
		ANSWER(c, "kvs-get-response", "rc", "0", "found", value ? "TRUE" : "FALSE",
		       "value", value);
	free(name);
}

static void do_fence(struct client *c, const char *text)
{
	(void)text;
	fence_enter(c, c->version == 1 ? "barrier_out" : "kvs-fence-response");
}

static void do_ring(struct client *c, const char *text)
{
	char *value = pmi_text_get(text, "ring-left", c->version), name[32];

	(void)snprintf(name, sizeof name, RING_NAME, c->rank);
	fresh_add(name, value ? value : "");
	free(value);
	fence_enter(c, "ring-response");
}

static void attr_answer(struct client *c, const char *cmd, const char *value)
{
	ANSWER(c, cmd, "rc", "0", "found", value ? "TRUE" : "FALSE", "value", value);
}

static void do_job_attr(struct client *c, const char *text)
{
	char *name = pmi_text_get(text, "key", c->version), size[16];
	const char *value = NULL;

	if (streq(name, "PMI_process_mapping"))
		value = kvs_get(&pm.values, name);
	else if (streq(name, "universeSize"))
		value = number(size, sizeof size, pm.v->world.ntasks);
	else if (streq(name, "mpi_reserved_ports"))
		value = envv_get(&pm.v->step->env, "SLURM_STEP_RESV_PORTS");
	attr_answer(c, "info-getjobattr-response", value);
	free(name);
}

static void do_node_attr(struct client *c, const char *text)
{
	char *name = pmi_text_get(text, "key", c->version);
	char *wait = pmi_text_get(text, "wait", c->version);
	const char *value = name ? kvs_get(&pm.attrs, name) : NULL;

	if (value || !name || !streq(wait, "TRUE")) {
		attr_answer(c, "info-getnodeattr-response", value);
		free(name);
	} else {
		free(c->waits_attr);
		c->waits_attr = name;
	}
	free(wait);
}

static void do_node_attr_put(struct client *c, const char *text)
{
	char *name = pmi_text_get(text, "key", c->version);
	char *value = pmi_text_get(text, "value", c->version);

	if (name && value)
		kvs_put(&pm.attrs, name, value);
	ANSWER(c, "info-putnodeattr-response", "rc", name && value ? "0" : "1");
	for (uint32_t i = 0; name && value && i < pm.count; i++) {
		struct client *other = &pm.clients[i];

		if (!streq(other->waits_attr, name))
			continue;
		free(other->waits_attr);
		other->waits_attr = NULL;
		attr_answer(other, "info-getnodeattr-response", value);
	}
	free(name);
	free(value);
}

/* --- published names --- */

/* At node 0: the port, or NULL. */
static const char *name_serve(enum name_verb verb, const char *name, const char *port)
{
	if (verb == NAME_PUBLISH)
		kvs_put(&pm.names, name, port);
	else if (verb == NAME_UNPUBLISH)
		kvs_remove(&pm.names, name);
	return verb == NAME_LOOKUP ? kvs_get(&pm.names, name) : NULL;
}

static void name_answer(struct client *c, enum name_verb verb, bool ok, const char *port)
{
	static const char *const one[] = { NULL, "publish_result", "lookup_result",
					   "unpublish_result" };
	static const char *const two[] = { NULL, "name-publish-response", "name-lookup-response",
					   "name-unpublish-response" };

	if (c->version == 1)
		ANSWER(c, one[verb], "info", ok ? "ok" : "fail", "port", port);
	else
		ANSWER(c, two[verb], "rc", ok ? "0" : "1", "value", port);
}

/* Node 0 has answered the client's question, or is gone.  port: what it has found for a lookup. */
static void name_settle(struct client *c, const char *port)
{
	char *of_srun = NULL;

	if (c->asked == NAME_LOOKUP && !port && pmi_srun_lookup(pm.v->step, c->asked_name, &of_srun))
		server_say(pm.v, LVL_ERROR, "srun could not be asked for the name %s: task %u is told that there is none", c->asked_name, c->rank);
	c->waits_name = 0;
	name_answer(c, c->asked, c->asked != NAME_LOOKUP || port || of_srun, port ? port : of_srun);
	free(of_srun);
}

static void name_ask(struct client *c, enum name_verb verb, const char *text)
{
	char *name = pmi_text_get(text, c->version == 1 ? "service" : "name", c->version);
	char *port = pmi_text_get(text, "port", c->version);
	struct mpi_frame f;

	if (!name || (verb == NAME_PUBLISH && !port)) {
		name_answer(c, verb, false, NULL);
		free(name);
		free(port);
		return;
	}
	if (verb != NAME_LOOKUP && pmi_srun_publish(pm.v->step, name, verb == NAME_PUBLISH ? port : NULL))
		server_say(pm.v, LVL_ERROR, "srun could not be told of the name %s: spawned programs may not find it", name);
	c->asked = verb;
	free(c->asked_name);
	c->asked_name = mem_strdup(name);
	if (!pm.v->world.here) {
		name_settle(c, name_serve(verb, name, port));
	} else {
		wire_init(&mpi_frame_desc, &f);
		f.kind = MESH_ASK;
		f.id = c->waits_name = ++pm.questions;
		f.rank = verb;
		f.group = (struct wire_mem){ (uint8_t *)name, (uint32_t)strlen(name) + 1 };
		if (port)
			f.data = (struct wire_mem){ (uint8_t *)port, (uint32_t)strlen(port) + 1 };
		mesh_send(pm.v->mesh, 0, &f);
	}
	free(name);
	free(port);
}

static void do_publish(struct client *c, const char *text)
{
	name_ask(c, NAME_PUBLISH, text);
}

static void do_lookup(struct client *c, const char *text)
{
	name_ask(c, NAME_LOOKUP, text);
}

static void do_unpublish(struct client *c, const char *text)
{
	name_ask(c, NAME_UNPUBLISH, text);
}

/* A string of a frame; NULL when it is none. */
static const char *frame_text(const struct wire_mem *m)
{
	return m->len && !m->p[m->len - 1] ? (const char *)m->p : NULL;
}

static void pmi_frame(struct server *v, const struct mpi_frame *f)
{
	const char *name = frame_text(&f->group), *port = frame_text(&f->data);
	struct mpi_frame a;

	if (f->kind == MESH_ASK && name && f->rank >= NAME_PUBLISH && f->rank <= NAME_UNPUBLISH &&
	    (port || f->rank != NAME_PUBLISH)) {
		wire_init(&mpi_frame_desc, &a);
		a.kind = MESH_ANSWER;
		a.id = f->id;
		a.rank = f->rank;
		port = name_serve((enum name_verb)f->rank, name, port);
		a.status = f->rank != NAME_LOOKUP || port;      /* servers of earlier versions read it */
		if (port)
			a.data = (struct wire_mem){ (const uint8_t *)port,
						    (uint32_t)strlen(port) + 1 };
		mesh_send(v->mesh, f->from, &a);
	}
	for (uint32_t i = 0; f->kind == MESH_ANSWER && i < pm.count; i++)
		if (f->id && pm.clients[i].waits_name == f->id)
			name_settle(&pm.clients[i], port);
}

static void pmi_lost(struct server *v, uint32_t node, const char *why)
{
	(void)v, (void)why;
	for (uint32_t i = 0; !node && i < pm.count; i++)
		if (pm.clients[i].waits_name)
			name_settle(&pm.clients[i], NULL);
}

/* --- the end of a task's part --- */

static void client_close(struct client *c)
{
	if (c->stream)
		bufferevent_free(c->stream);
	c->stream = NULL;
}

static void on_last_words(struct bufferevent *b, void *arg)
{
	(void)b;
	client_close(arg);
}

/* The socket is closed behind the answer: a second MPI program in that task fails, and does not wait. */
static void do_finalize(struct client *c, const char *text)
{
	bufferevent_data_cb words;
	bufferevent_event_cb gone;

	(void)text;
	c->begun = false;
	bufferevent_getcb(c->stream, &words, NULL, &gone, NULL);
	bufferevent_setcb(c->stream, words, on_last_words, gone, c);
	ANSWER(c, c->version == 1 ? "finalize_ack" : "finalize-response", "rc", "0");
}

static void do_abort(struct client *c, const char *text)
{
	char *world = pmi_text_get(text, "isworld", c->version);

	if (!streq(world, "FALSE"))
		server_abort(pm.v, NULL);
	free(world);
}

/* --- further programs --- */

/* The task hears that srun has begun with them, and then waits for them to connect. */
static void do_spawn(struct client *c, const char *text)
{
	struct err_text why = { "its request is too long, or not whole" };
	struct arena mem = { 0 };
	struct pmi_spawn m;
	uint32_t number = 0;
	bool ok;

	if (c->spawn.len <= PMI_REQUEST_MAX)
		strbuf_add(&c->spawn, text);
	if (c->version == 1 && pmi_text_spawn_goes_on(text))
		return;
	ok = c->spawn.len <= PMI_REQUEST_MAX && pmi_text_spawn(c->spawn.s, c->version, &mem, &m);
	m.node = pm.v->step->start.node_name;
	ok = ok && !pmi_srun_spawn(pm.v->step, &m, &number, &why);
	if (!ok)
		server_say(pm.v, LVL_ERROR, "task %u cannot start further programs (MPI_Comm_spawn): %s", c->rank, why.text);
	ANSWER(c, c->version == 1 ? "spawn_result" : "spawn-response", "rc", ok ? "0" : "14",
	       "jobid", ok ? arena_printf(&mem, "%s-%u", pm.id, number) : NULL, "errmsg", ok ? NULL : "spawn_failed");
	strbuf_fini(&c->spawn);
	arena_fini(&mem);
}

/* What the srun of a spawning program has left in this step's environment: who that is, and how to connect to it. */
static void spawner_learn(const struct envv *env)
{
	const char *id = envv_get(env, "SLURM_PMI2_PMI_JOBID");

	pm.spawner = envv_get(env, "SLURM_PMI2_SPAWNER_JOBID");
	pm.id = id ? mem_strdup(id) : mem_printf("%u.%u", pm.v->world.job_id, pm.v->world.step_id);
	for (uint32_t i = 0; pm.spawner; i++) {
		char variable[32];
		const char *name, *value;

		(void)snprintf(variable, sizeof variable, "SLURM_PMI2_PPKEY%u", i);
		name = envv_get(env, variable);
		(void)snprintf(variable, sizeof variable, "SLURM_PMI2_PPVAL%u", i);
		value = envv_get(env, variable);
		if (!name || !value)
			break;
		kvs_put(&pm.values, name, value);
	}
}

static const struct {
	int version;
	const char *cmd;
	void (*serve)(struct client *c, const char *text);
} requests[] = {
	{ 1, "get_maxes", do_maxes }, { 1, "get_appnum", do_appnum },
	{ 1, "get_universe_size", do_size }, { 1, "get_my_kvsname", do_job },
	{ 1, "put", do_put }, { 1, "get", do_get }, { 1, "barrier_in", do_fence },
	{ 1, "publish_name", do_publish }, { 1, "lookup_name", do_lookup },
	{ 1, "unpublish_name", do_unpublish }, { 1, "finalize", do_finalize },
	{ 1, "abort", do_abort }, { 1, "spawn", do_spawn },
	{ 2, "fullinit", do_init }, { 2, "job-getid", do_job }, { 2, "kvs-put", do_put },
	{ 2, "kvs-get", do_get }, { 2, "kvs-fence", do_fence }, { 2, "ring", do_ring },
	{ 2, "info-getjobattr", do_job_attr }, { 2, "info-getnodeattr", do_node_attr },
	{ 2, "info-putnodeattr", do_node_attr_put }, { 2, "name-publish", do_publish },
	{ 2, "name-lookup", do_lookup }, { 2, "name-unpublish", do_unpublish },
	{ 2, "finalize", do_finalize }, { 2, "abort", do_abort }, { 2, "spawn", do_spawn },
};

static void request_serve(struct client *c, const char *text)
{
	char *cmd = pmi_text_get(text, !strncmp(text, "mcmd=", 5) ? "mcmd" : "cmd", c->version);

	for (size_t i = 0; cmd && i < sizeof requests / sizeof *requests; i++)
		if (requests[i].version == c->version && streq(requests[i].cmd, cmd)) {
			requests[i].serve(c, text);
			free(cmd);
			return;
		}
	server_say(pm.v, LVL_ERROR, "task %u asks for what there is not: %s", c->rank,
		   cmd ? cmd : text);
	free(cmd);
}

/* "cmd=init pmi_version=2 pmi_subversion=0": from then on its version is spoken. */
static void version_agree(struct client *c, const char *text)
{
	char *version = pmi_text_get(text, "pmi_version", 1);
	int v = version ? atoi(version) : 0;
	bool known = v == 1 || v == 2;

	c->version = 1;
	ANSWER(c, "response_to_init", "rc", known ? "0" : "1", "pmi_version",
	       v == 2 ? "2" : "1", "pmi_subversion", v == 2 ? "0" : "1");
	c->version = known ? v : 0;
	free(version);
}

static void on_words(struct bufferevent *b, void *arg)
{
	struct evbuffer *in = bufferevent_get_input(b);
	struct client *c = arg;
	size_t len;

	while (c->stream && (len = evbuffer_get_length(in)) > 0) {
		int version = c->version ? c->version : 1;
		const char *p = (const char *)evbuffer_pullup(in, -1);
		size_t n = pmi_text_cut(p, len, version), skip = version == 2 ? PMI_HEAD : 0;
		char *text;

		if (!n)
			return;
		if (n == (size_t)-1) {
			server_say(pm.v, LVL_ERROR, "task %u does not speak PMI", c->rank);
			client_close(c);
			return;
		}
		text = mem_strndup(p + skip, n - skip);
		evbuffer_drain(in, n);
		if (c->version)
			request_serve(c, text);
		else
			version_agree(c, text);
		free(text);
	}
}

static void on_gone(struct bufferevent *b, short what, void *arg)
{
	struct client *c = arg;

	(void)b;
	if (!(what & (BEV_EVENT_EOF | BEV_EVENT_ERROR)))
		return;
	client_close(c);
	if (c->begun) {
		server_left(pm.v, c->rank);
		fence_check();
	}
}

static uint32_t pmi_unfinished(struct server *v)
{
	(void)v;
	for (uint32_t i = 0; i < pm.count; i++)
		if (pm.clients[i].begun)
			return pm.clients[i].rank;
	return NO_VAL;
}

/* --- begin and end --- */

static void task_env_fill(struct mpi_task_env *e, uint32_t rank)
{
	const struct world *w = &pm.v->world;

	e->env = mem_alloc(4 * sizeof *e->env);
	e->env[0] = mem_printf("PMI_JOBID=%s", pm.id);
	e->env[1] = mem_printf("PMI_RANK=%u", rank);
	e->env[2] = mem_printf("PMI_SIZE=%u", w->ntasks);
	e->env[3] = "PMI_SPAWNED=1";
	e->env_count = pm.spawner ? 4 : 3;
}

static enum err pmi_start(struct server *v, struct mpi_ready *r, struct err_text *why)
{
	const struct world *w = &v->world;
	char *mapping = world_mapping(w);

	(void)why;
	pm.v = v;
	pm.count = r->tasks_count;
	pm.clients = mem_zalloc(pm.count * sizeof *pm.clients);
	kvs_put(&pm.values, "PMI_process_mapping", mapping);
	free(mapping);
	spawner_learn(&v->step->env);
	for (uint32_t i = 0; i < pm.count; i++) {
		struct client *c = &pm.clients[i];

		c->rank = w->ranks[w->here][i];
		(void)evutil_make_socket_nonblocking(v->task_fds[i]);
		c->stream = bufferevent_socket_new(v->base, v->task_fds[i],
						   BEV_OPT_CLOSE_ON_FREE);
		bufferevent_setcb(c->stream, on_words, NULL, on_gone, c);
		bufferevent_enable(c->stream, EV_READ | EV_WRITE);
		task_env_fill(&r->tasks[i], c->rank);
	}
	return E_OK;
}

static void pmi_stop(struct server *v)
{
	(void)v;
	for (uint32_t i = 0; i < pm.count; i++)
		client_close(&pm.clients[i]);
}

const struct server_kind server_pmi2 = {
	.name = "pmi2", .task_sockets = true, .may_leave = true, .start = pmi_start, .gathered = pmi_gathered,
	.frame = pmi_frame, .lost = pmi_lost, .unfinished = pmi_unfinished, .stop = pmi_stop,
};
