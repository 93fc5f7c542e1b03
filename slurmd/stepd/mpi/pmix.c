/* SPDX-License-Identifier: Apache-2.0
 *
 * srun --mpi=pmix: a PMIx server by libpmix, which is loaded here and nowhere else.
 * The library talks with the tasks and keeps what they publish; it asks us for what
 * goes beyond the node: fences, data of ranks elsewhere, aborts.  Its calls come in a
 * thread of its own and are passed to the event loop as struct call.
 *
 * May not: be linked with the library, so that a node without it runs everything else. */
#include "slurmd/stepd/mpi/server.h"
#include "wire/proto/mpi.h"

#include <stdlib.h>

#ifdef HAVE_PMIX
#include <dlfcn.h>
#include <errno.h>
#include <event2/event.h>
#include <fcntl.h>
#include <malloc.h>
#include <pmix.h>
#include <pmix_server.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#define LIBRARY "libpmix.so.2"

/* The library's functions that we call, by the types of its header. */
#define FUNCTIONS(F) \
	F(PMIx_Get_version) F(PMIx_Value_load) F(PMIx_generate_regex) F(PMIx_generate_ppn) \
	F(PMIx_server_init) F(PMIx_server_finalize) F(PMIx_server_register_nspace) \
	F(PMIx_server_register_client) F(PMIx_server_setup_fork) \
	F(PMIx_server_dmodex_request) F(PMIx_Register_event_handler)

static struct {
#define F(name) typeof(&name) name;
	FUNCTIONS(F)
#undef F
} lib;

enum call_kind { CALL_FENCE, CALL_GET, CALL_FOUND, CALL_ABORT, CALL_GONE };

/* Something for the loop. */
struct call {
	enum call_kind kind;
	pmix_modex_cbfunc_t answer;     /* fence and get: what the library waits for */
	void *token;
	pmix_proc_t *procs;
	size_t proc_count;
	uint32_t rank;
	char *data;
	size_t len;
	int status;
	uint32_t node;                  /* found: who asked, and his number for it */
	uint64_t id;
};

/* A question to another node. */
struct question {
	struct question *next;
	uint64_t id;
	uint32_t node;
	struct call *call;
};

static struct pmix {
	struct server *v;
	char *nspace;                   /* "slurm.pmix.5.0" */
	char *scratch;                  /* directory of the tasks */
	int calls[2];                   /* pipe of pointers to struct call */
	struct event *event;
	struct question *questions;
	uint64_t asked;
	atomic_bool *begun;             /* each task here: it uses PMIx just now */
} px = { .calls = { -1, -1 } };

/* --- from the library's thread to ours --- */

static void call_post(const struct call *c)
{
	struct call *copy = mem_alloc(sizeof *copy);

	*copy = *c;
	(void)!write(px.calls[1], &copy, sizeof copy);
}

static void call_free(struct call *c)
{
	free(c->procs);
	free(c->data);
	free(c);
}

static void *bytes_dup(const void *p, size_t n)
{
	void *copy = mem_alloc(n + 1);

	if (n)
		memcpy(copy, p, n);
	return copy;
}

/* Tasks of this node between PMIx_Init and PMIx_Finalize. */
static void client_mark(const pmix_proc_t *proc, bool begun)
{
	const struct world *w = &px.v->world;

	for (uint32_t i = 0; i < w->tasks[w->here]; i++)
		if (w->ranks[w->here][i] == proc->rank)
			px.begun[i] = begun;
}

static pmix_status_t on_connected(const pmix_proc_t *proc, void *object, pmix_op_cbfunc_t done,
				  void *token)
{
	(void)object, (void)done, (void)token;
	client_mark(proc, true);
	return PMIX_OPERATION_SUCCEEDED;
}

static pmix_status_t on_finalized(const pmix_proc_t *proc, void *object, pmix_op_cbfunc_t done,
				  void *token)
{
	(void)object, (void)done, (void)token;
	client_mark(proc, false);
	return PMIX_OPERATION_SUCCEEDED;
}

static pmix_status_t on_abort(const pmix_proc_t *proc, void *object, int status, const char msg[],
			      pmix_proc_t procs[], size_t n, pmix_op_cbfunc_t done, void *token)
{
	struct call c = { .kind = CALL_ABORT, .status = status, .rank = proc->rank };

	(void)object, (void)msg, (void)procs, (void)n;
	call_post(&c);
	if (done)
		done(PMIX_SUCCESS, token);
	return PMIX_SUCCESS;
}

static pmix_status_t on_fence(const pmix_proc_t procs[], size_t n, const pmix_info_t info[],
			      size_t ninfo, char *data, size_t len, pmix_modex_cbfunc_t done,
			      void *token)
{
	struct call c = { .kind = CALL_FENCE, .answer = done, .token = token, .proc_count = n,
			  .data = data, .len = len };   /* which the library leaves to us */

	(void)info, (void)ninfo;
	c.procs = bytes_dup(procs, n * sizeof *procs);
	call_post(&c);
	return PMIX_SUCCESS;
}

static pmix_status_t on_get(const pmix_proc_t *proc, const pmix_info_t info[], size_t n,
			    pmix_modex_cbfunc_t done, void *token)
{
	struct call c = { .kind = CALL_GET, .answer = done, .token = token, .rank = proc->rank };

	(void)info, (void)n;
	if (!streq(proc->nspace, px.nspace))
		return PMIX_ERR_NOT_FOUND;
	call_post(&c);
	return PMIX_SUCCESS;
}

/* A task of ours lost its connection without taking leave, or another error of the
 * library: the program cannot go on. */
static void on_event(size_t handler, pmix_status_t status, const pmix_proc_t *source,
		     pmix_info_t info[], size_t ninfo, pmix_info_t *results, size_t nresults,
		     pmix_event_notification_cbfunc_fn_t done, void *token)
{
	struct call c = { .kind = CALL_GONE, .status = status, .rank = source ? source->rank : 0 };

	(void)handler, (void)info, (void)ninfo, (void)results, (void)nresults;
	call_post(&c);
	if (done)
		done(PMIX_EVENT_ACTION_COMPLETE, NULL, 0, NULL, NULL, token);
}

/* What a task of ours has published, for another node. */
static void on_found(pmix_status_t status, char *data, size_t len, void *token)
{
	struct call *asked = token, c = *asked;

	c.kind = CALL_FOUND;
	c.status = status;
	c.data = bytes_dup(data, len);
	c.len = len;
	call_post(&c);
	free(asked);
}

static pmix_server_module_t module = {
	.client_connected = on_connected,
	.client_finalized = on_finalized,
	.abort = on_abort,
	.fence_nb = on_fence,
	.direct_modex = on_get,
};

/* --- what the library asked for --- */

static int node_cmp(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return x < y ? -1 : x > y;
}

/* The nodes of some ranks, ascending, each once. */
static uint32_t nodes_of(const struct call *c, uint32_t *nodes)
{
	const struct world *w = &px.v->world;
	uint32_t n = 0, out = 0;

	for (size_t i = 0; i < c->proc_count; i++) {
		uint32_t r = c->procs[i].rank;

		if (r == PMIX_RANK_WILDCARD || r >= w->ntasks) {
			for (n = 0; n < w->node_count; n++)
				nodes[n] = n;
			return n;
		}
		nodes[n++] = w->node_of[r];
	}
	qsort(nodes, n, sizeof *nodes, node_cmp);
	for (uint32_t i = 0; i < n; i++)
		if (!i || nodes[i] != nodes[i - 1])
			nodes[out++] = nodes[i];
	return out;
}

static void fence_begin(struct call *c)
{
	uint32_t most = px.v->world.node_count;
	uint32_t *nodes = mem_alloc((c->proc_count + most) * sizeof *nodes), n;
	struct strbuf who = {0};

	n = nodes_of(c, nodes);
	/* in the order in which all participants name them */
	for (size_t i = 0; i < c->proc_count; i++)
		strbuf_printf(&who, "%u,", c->procs[i].rank);
	gather_bring(px.v->gather, nodes, n, who.s ? who.s : "", who.len, c->data, c->len, c);
	strbuf_fini(&who);
	free(nodes);
}

static void data_release(void *data)
{
	free(data);
}

static void pmix_gathered(void *token, bool ok, char *data, size_t len)
{
	struct call *c = token;

	c->answer(ok ? PMIX_SUCCESS : PMIX_ERR_LOST_CONNECTION, data, len, c->token, data_release,
		  data);
	call_free(c);
}

static void get_begin(struct call *c)
{
	const struct world *w = &px.v->world;
	struct question *q;
	struct mpi_frame f;

	if (c->rank >= w->ntasks || w->node_of[c->rank] == w->here) {
		c->answer(PMIX_ERR_NOT_FOUND, NULL, 0, c->token, NULL, NULL);
		call_free(c);
		return;
	}
	q = mem_alloc(sizeof *q);
	*q = (struct question){ px.questions, ++px.asked, w->node_of[c->rank], c };
	px.questions = q;
	wire_init(&mpi_frame_desc, &f);
	f.kind = MESH_ASK;
	f.id = q->id;
	f.rank = c->rank;
	mesh_send(px.v->mesh, q->node, &f);
}

static void question_end(struct question *q, int status, const struct wire_mem *data)
{
	char *copy = data && data->len ? bytes_dup(data->p, data->len) : NULL;

	for (struct question **p = &px.questions; *p; p = &(*p)->next)
		if (*p == q) {
			*p = q->next;
			break;
		}
	q->call->answer(status, copy, copy ? data->len : 0, q->call->token, data_release, copy);
	call_free(q->call);
	free(q);
}

static void answer_send(uint32_t node, uint64_t id, int status, const void *data, size_t len)
{
	struct mpi_frame f;

	wire_init(&mpi_frame_desc, &f);
	f.kind = MESH_ANSWER;
	f.id = id;
	f.status = (uint32_t)status;
	f.data = (struct wire_mem){ data, (uint32_t)len };
	mesh_send(px.v->mesh, node, &f);
}

static void pmix_frame(struct server *v, const struct mpi_frame *f)
{
	struct call *asked;
	pmix_proc_t proc = { .rank = f->rank };
	pmix_status_t rc;

	(void)v;
	if (f->kind == MESH_ANSWER) {
		for (struct question *q = px.questions; q; q = q->next)
			if (q->id == f->id && q->node == f->from) {
				question_end(q, (int)f->status, &f->data);
				return;
			}
		return;
	}
	if (f->kind != MESH_ASK)
		return;
	(void)snprintf(proc.nspace, sizeof proc.nspace, "%s", px.nspace);
	asked = mem_zalloc(sizeof *asked);
	asked->node = f->from;
	asked->id = f->id;
	rc = lib.PMIx_server_dmodex_request(&proc, on_found, asked);
	if (rc != PMIX_SUCCESS) {
		free(asked);
		answer_send(f->from, f->id, rc, NULL, 0);
	}
}

static void pmix_lost(struct server *v, uint32_t node, const char *why)
{
	(void)v, (void)why;
	for (struct question *q = px.questions, *next; q; q = next) {
		next = q->next;
		if (q->node == node)
			question_end(q, PMIX_ERR_LOST_CONNECTION, NULL);
	}
}

static void on_call(evutil_socket_t fd, short what, void *arg)
{
	struct call *c;

	(void)what, (void)arg;
	if (read((int)fd, &c, sizeof c) != sizeof c)
		return;
	switch (c->kind) {
	case CALL_FENCE:
		fence_begin(c);
		return;
	case CALL_GET:
		get_begin(c);
		return;
	case CALL_FOUND:
		answer_send(c->node, c->id, c->status, c->data, c->len);
		break;
	case CALL_ABORT:
		server_say(px.v, LVL_VERBOSE, "task %u aborts with %d", c->rank, c->status);
		server_abort(px.v, &c->status);
		break;
	case CALL_GONE:
		server_say(px.v, LVL_VERBOSE, "PMIx event %d of task %u", c->status, c->rank);
		server_gone(px.v, c->rank);
		break;
	}
	call_free(c);
}

/* --- what the library is told about the program --- */

struct infos {
	pmix_info_t *v;
	size_t n, cap;
};

static pmix_info_t *info_add(struct infos *l, const char *key)
{
	pmix_info_t *i;

	if (l->n == l->cap) {
		l->cap = l->cap ? 2 * l->cap : 9;       /* what a rank has */
		l->v = mem_realloc(l->v, l->cap * sizeof *l->v);
	}
	i = &l->v[l->n++];
	memset(i, 0, sizeof *i);
	(void)snprintf(i->key, sizeof i->key, "%s", key);
	return i;
}

static void info_load(struct infos *l, const char *key, const void *value, pmix_data_type_t type)
{
	lib.PMIx_Value_load(&info_add(l, key)->value, value, type);
}

static void info_u32(struct infos *l, const char *key, uint32_t value)
{
	info_load(l, key, &value, PMIX_UINT32);
}

static void info_u16(struct infos *l, const char *key, uint32_t value)
{
	uint16_t small = (uint16_t)value;

	info_load(l, key, &small, PMIX_UINT16);
}

/* The list becomes the value: the library frees neither. */
static void info_array(struct infos *l, const char *key, const struct infos *inner)
{
	pmix_data_array_t *a = mem_zalloc(sizeof *a);
	pmix_info_t *i = info_add(l, key);

	a->type = PMIX_INFO;
	a->size = inner->n;
	a->array = inner->v;
	i->value.type = PMIX_DATA_ARRAY;
	i->value.data.darray = a;
}

/* The library has its own copy once the registration is over: some kilobytes for each rank of the whole step. */
static void infos_free(pmix_info_t *v, size_t n)
{
	for (pmix_info_t *i = v; i < v + n; i++) {
		if (i->value.type == PMIX_STRING)
			free(i->value.data.string);
		if (i->value.type != PMIX_DATA_ARRAY)
			continue;
		infos_free(i->value.data.darray->array, i->value.data.darray->size);
		free(i->value.data.darray);
	}
	free(v);
}

static void program_sizes(struct infos *l)
{
	const struct world *w = &px.v->world;
	uint32_t local = px.v->step->task_count;
	bool no = false, yes = true;
	struct strbuf job = {0};

	strbuf_printf(&job, "%u.%u", w->job_id, w->step_id);
	info_load(l, PMIX_JOBID, job.s, PMIX_STRING);
	strbuf_fini(&job);
	info_load(l, PMIX_SPAWNED, &no, PMIX_BOOL);
	info_load(l, PMIX_TMPDIR, px.scratch, PMIX_STRING);
	info_load(l, PMIX_NSDIR, px.scratch, PMIX_STRING);
	info_load(l, PMIX_TDIR_RMCLEAN, &yes, PMIX_BOOL);
	info_u32(l, PMIX_NODEID, w->here);
	info_u32(l, PMIX_NUM_NODES, w->node_count);
	info_u32(l, PMIX_UNIV_SIZE, w->ntasks);
	info_u32(l, PMIX_JOB_SIZE, w->ntasks);
	info_u32(l, PMIX_MAX_PROCS, w->ntasks);
	info_u32(l, PMIX_LOCAL_SIZE, local);
	info_u32(l, PMIX_NODE_SIZE, local);
	info_u32(l, PMIX_JOB_NUM_APPS, w->app_count);
}

/* The components of the program.  A node knows the command of its own alone. */
static void program_apps(struct infos *l)
{
	const struct world *w = &px.v->world;
	char *const *argv = px.v->step->tasks[0].argv;

	for (uint32_t k = 0; k < w->app_count; k++) {
		struct strbuf command = {0};
		struct infos app = {0};

		info_u32(&app, PMIX_APPNUM, k);
		info_u32(&app, PMIX_APP_SIZE, w->app_first[k + 1] - w->app_first[k]);
		info_load(&app, PMIX_APPLDR, &w->app_first[k], PMIX_PROC_RANK);
		for (char *const *word = argv; k == w->app_of[w->ranks[w->here][0]] && word && *word; word++)
			strbuf_printf(&command, "%s%s", word == argv ? "" : " ", *word);
		if (command.s)
			info_load(&app, PMIX_APP_ARGV, command.s, PMIX_STRING);
		strbuf_fini(&command);
		info_array(l, PMIX_APP_INFO_ARRAY, &app);
	}
}

/* Nodes, and the ranks of each. */
static enum err program_maps(struct infos *l, struct err_text *why)
{
	const struct world *w = &px.v->world;
	struct strbuf nodes = {0}, ranks = {0}, peers = {0};
	char *node_map = NULL, *proc_map = NULL, *mapping = world_mapping(w);
	enum err e = E_OK;

	for (uint32_t n = 0; n < w->node_count; n++) {
		strbuf_printf(&nodes, "%s%s", n ? "," : "", w->node[n]);
		strbuf_add(&ranks, n ? ";" : "");
		for (uint32_t i = 0; i < w->tasks[n]; i++)
			strbuf_printf(&ranks, "%s%u", i ? "," : "", w->ranks[n][i]);
	}
	for (uint32_t i = 0; i < w->tasks[w->here]; i++)
		strbuf_printf(&peers, "%s%u", i ? "," : "", w->ranks[w->here][i]);
	if (lib.PMIx_generate_regex(nodes.s, &node_map) != PMIX_SUCCESS ||
	    lib.PMIx_generate_ppn(ranks.s, &proc_map) != PMIX_SUCCESS) {
		e = err_set(why, E_FAIL, "the PMIx library cannot write down %s", nodes.s);
	} else {
		info_load(l, PMIX_NODE_MAP, node_map, PMIX_REGEX);
		info_load(l, PMIX_PROC_MAP, proc_map, PMIX_REGEX);
		info_load(l, PMIX_ANL_MAP, mapping, PMIX_STRING);
		info_load(l, PMIX_LOCAL_PEERS, peers.s, PMIX_STRING);
		info_u32(l, PMIX_LOCALLDR, w->ranks[w->here][0]);
	}
	strbuf_fini(&nodes);
	strbuf_fini(&ranks);
	strbuf_fini(&peers);
	free(mapping);
	return e;
}

static void program_rank(struct infos *l, uint32_t rank, uint32_t node, uint32_t place)
{
	const struct world *w = &px.v->world;
	struct infos r = {0};
	pmix_rank_t number = rank;
	uint32_t app = w->app_of[rank], first = w->app_first[app];

	info_load(&r, PMIX_RANK, &number, PMIX_PROC_RANK);
	info_u32(&r, PMIX_APPNUM, app);
	info_u32(&r, PMIX_APPLDR, first);
	info_u32(&r, PMIX_GLOBAL_RANK, rank);
	info_u32(&r, PMIX_APP_RANK, rank - first);
	info_u16(&r, PMIX_LOCAL_RANK, place);
	info_u16(&r, PMIX_NODE_RANK, place);
	info_load(&r, PMIX_HOSTNAME, w->node[node], PMIX_STRING);
	info_u32(&r, PMIX_NODEID, node);
	info_array(l, PMIX_PROC_DATA, &r);
}

/* Registrations end in the library's thread. */
static void on_registered(pmix_status_t status, void *token)
{
	(void)!write(*(int *)token, &status, sizeof status);
}

static enum err registered_wait(int fd, uint32_t n, struct err_text *why)
{
	pmix_status_t status;

	for (uint32_t i = 0; i < n; i++)
		if (read(fd, &status, sizeof status) != sizeof status || status != PMIX_SUCCESS)
			return err_set(why, E_FAIL, "the PMIx library refuses the step (%d)",
				       status);
	return E_OK;
}

static enum err program_register(struct infos *l, struct err_text *why)
{
	const struct step *s = px.v->step;
	const struct world *w = &px.v->world;
	pmix_proc_t proc = {0};
	pmix_status_t rc;
	int done[2];
	enum err e = E_OK;

	if (pipe2(done, O_CLOEXEC) < 0)
		return err_set(why, E_FAIL, "pipe: %s", strerror(errno));
	(void)snprintf(proc.nspace, sizeof proc.nspace, "%s", px.nspace);
	rc = lib.PMIx_server_register_nspace(proc.nspace, (int)s->task_count, l->v, l->n,
					     on_registered, &done[1]);
	if (rc == PMIX_SUCCESS)
		e = registered_wait(done[0], 1, why);
	for (uint32_t i = 0; i < w->tasks[w->here] && !e && rc == PMIX_SUCCESS; i++) {
		proc.rank = w->ranks[w->here][i];
		rc = lib.PMIx_server_register_client(&proc, s->uid, s->gid, NULL, on_registered,
						     &done[1]);
		if (rc == PMIX_SUCCESS)
			e = registered_wait(done[0], 1, why);
		else if (rc == PMIX_OPERATION_SUCCEEDED)
			rc = PMIX_SUCCESS;
	}
	close(done[0]);
	close(done[1]);
	if (rc != PMIX_SUCCESS && rc != PMIX_OPERATION_SUCCEEDED)
		return err_set(why, E_FAIL, "the PMIx library refuses the step (%d)", rc);
	return e;
}

static enum err program_tell(struct err_text *why)
{
	const struct world *w = &px.v->world;
	struct infos l = {0};
	enum err e;

	program_sizes(&l);
	program_apps(&l);
	e = program_maps(&l, why);
	for (uint32_t n = 0; n < w->node_count; n++)
		for (uint32_t i = 0; i < w->tasks[n]; i++)
			program_rank(&l, w->ranks[n][i], n, i);
	if (!e)
		e = program_register(&l, why);
	infos_free(l.v, l.n);
	(void)malloc_trim(0);
	return e;
}

/* --- begin and end --- */

static enum err library_load(const char *type, struct err_text *why)
{
	void *so = dlopen(LIBRARY, RTLD_NOW | RTLD_GLOBAL);
	const char *version, *wanted = strstr(type, "_v");
	const char *missing = NULL;

	if (!so)
		return err_set(why, E_MPI_PLUGIN_NAME_INVALID, "this node has no PMIx library: %s",
			       dlerror());
#define F(name) \
	lib.name = (typeof(lib.name))dlsym(so, #name); \
	if (!lib.name) \
		missing = #name;
	FUNCTIONS(F)
#undef F
	if (missing)
		return err_set(why, E_MPI_PLUGIN_NAME_INVALID, "%s has no %s", LIBRARY, missing);
	/* "OpenPMIx 4.2.2 (...)" */
	version = lib.PMIx_Get_version();
	version += strcspn(version, "0123456789");
	if (wanted && strtol(wanted + 2, NULL, 10) != strtol(version, NULL, 10))
		return err_set(why, E_MPI_PLUGIN_NAME_INVALID, "this node has PMIx %.*s",
			       (int)strcspn(version, " ,"), version);
	return E_OK;
}

static enum err tasks_env(struct mpi_ready *r, struct err_text *why)
{
	const struct world *w = &px.v->world;
	pmix_proc_t proc = {0};

	(void)snprintf(proc.nspace, sizeof proc.nspace, "%s", px.nspace);
	for (uint32_t i = 0; i < r->tasks_count; i++) {
		char **env = NULL;
		uint32_t n = 0;

		proc.rank = w->ranks[w->here][i];
		if (lib.PMIx_server_setup_fork(&proc, &env) != PMIX_SUCCESS)
			return err_set(why, E_FAIL, "the PMIx library does not know task %u",
				       proc.rank);
		while (env && env[n])
			n++;
		r->tasks[i].env = (const char **)env;
		r->tasks[i].env_count = n;
	}
	return E_OK;
}

static const char *scratch_base(struct step *s)
{
	const char *own = envv_get(&s->env, "SLURM_PMIX_TMPDIR");

	if (own)
		return own;
	if (s->conf->mpi.pmixclitmpdirbase)
		return s->conf->mpi.pmixclitmpdirbase;
	return step_tmp_fs(s);
}

/* Another node's server may use the same directory when several share a host. */
static bool scratch_make(const char *base)
{
	const struct world *w = &px.v->world;

	free(px.scratch);
	px.scratch = mem_printf("%s/spmix_appdir_%u_%u.%u", base, px.v->step->uid, w->job_id,
				w->step_id);
	if (mkdir(px.scratch, 0700) == 0)
		return true;
	if (errno != EEXIST)
		return false;
	free(px.scratch);
	px.scratch = mem_printf("%s/spmix_appdir_%u_%u.%u.XXXXXX", base, px.v->step->uid,
				w->job_id, w->step_id);
	return mkdtemp(px.scratch) != NULL;
}

static enum err pmix_start(struct server *v, struct mpi_ready *r, struct err_text *why)
{
	const struct world *w = &v->world;
	struct infos l = {0};
	uint32_t uid = v->step->uid;
	pmix_status_t rc;
	enum err e = library_load(v->type, why);

	if (e)
		return e;
	px.v = v;
	px.nspace = world_name(w, "slurm.pmix");
	px.begun = mem_zalloc((w->tasks[w->here] + 1) * sizeof *px.begun);
	/* TmpFS may be closed to the user, as whom we run */
	if (!scratch_make(scratch_base(v->step)) && (errno != EACCES || !scratch_make(v->dir)))
		return err_set(why, E_FAIL, "%s: %s", px.scratch, strerror(errno));
	if (pipe2(px.calls, O_CLOEXEC) < 0)
		return err_set(why, E_FAIL, "pipe: %s", strerror(errno));
	px.event = event_new(v->base, px.calls[0], EV_READ | EV_PERSIST, on_call, NULL);
	event_add(px.event, NULL);
	(void)setenv("PMIX_SERVER_TMPDIR", v->dir, 1);
	info_load(&l, PMIX_SERVER_TMPDIR, v->dir, PMIX_STRING);
	info_load(&l, PMIX_USERID, &uid, PMIX_UINT32);
	if (v->step->conf->mpi.pmixshareservertopology) {
		info_load(&l, PMIX_SERVER_SHARE_TOPOLOGY, &(bool){ true }, PMIX_BOOL);
		(void)setenv("PMIX_MCA_pmix_hwloc_hole_kind", "none", 0);       /* as text: tasks cannot always map the library's memory */
	}
	rc = lib.PMIx_server_init(&module, l.v, l.n);
	if (rc != PMIX_SUCCESS)
		return err_set(why, E_FAIL, "the PMIx library does not start (%d)", rc);
	(void)lib.PMIx_Register_event_handler(NULL, 0, NULL, 0, on_event, NULL, NULL);
	e = program_tell(why);
	return e ? e : tasks_env(r, why);
}

static uint32_t pmix_unfinished(struct server *v)
{
	const struct world *w = &v->world;

	for (uint32_t i = 0; i < w->tasks[w->here]; i++)
		if (px.begun[i])
			return w->ranks[w->here][i];
	return NO_VAL;
}

static void pmix_stop(struct server *v)
{
	if (!px.v)              /* there is no library */
		return;
	(void)lib.PMIx_server_finalize();
	user_directory_clear(px.scratch);
	user_directory_clear(v->dir);
}

#else

static enum err pmix_start(struct server *v, struct mpi_ready *r, struct err_text *why)
{
	(void)v, (void)r;
	return err_set(why, E_MPI_PLUGIN_NAME_INVALID, "this node's daemon was built without PMIx");
}

static void pmix_gathered(void *token, bool ok, char *data, size_t len)
{
	(void)token, (void)ok, (void)len;
	free(data);
}

static void pmix_frame(struct server *v, const struct mpi_frame *f)
{
	(void)v, (void)f;
}

static void pmix_lost(struct server *v, uint32_t node, const char *why)
{
	(void)v, (void)node, (void)why;
}

static uint32_t pmix_unfinished(struct server *v)
{
	(void)v;
	return NO_VAL;
}

static void pmix_stop(struct server *v)
{
	(void)v;
}

#endif

const struct server_kind server_pmix = {
	.name = "pmix", .start = pmix_start, .gathered = pmix_gathered, .frame = pmix_frame,
	.lost = pmix_lost, .unfinished = pmix_unfinished, .stop = pmix_stop,
};
