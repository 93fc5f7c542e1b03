/* SPDX-License-Identifier: Apache-2.0
 *
 * Which devices of a node a job gets, by number: those near its cores (Cores= of
 * gres.conf) before others, and among these by the links between them (Links=).  The
 * order is that of Slurm 26.11, so that a job has the same devices under either controller.
 *
 * Slurm has two ways.  Of devices for a whole job (--gpus=2) it takes all that could do
 * and gives back those with the fewest links to the best linked one.  Of devices for each
 * node, socket or task it takes one after the other, and looks at those with the most
 * links to what it has first. */
#include "slurmctld/core/place/node_view.h"
#include "wire/proto/node.h"

#define ANY_SOCKET UINT32_MAX

/* A device, and how often it is linked to those that were taken. */
struct linked {
	uint32_t device;
	int64_t links;
};

struct choice {
	const struct core *c;
	const struct requirements *r;
	const struct node *n;
	const struct gres_view *v;
	struct job_share *s;
	uint32_t sockets;
	uint32_t *cores, core_count;    /* of the job, by socket and in all */
	uint64_t *near, any;            /* devices by socket; near none or every one */
	uint64_t open, got;
	bool bound;                     /* none but those near its cores will do */
	const struct gres_place *place[GRES_DEVICES_MAX];
	uint32_t count;                 /* devices of the name */
	struct linked order[GRES_DEVICES_MAX];
	bool links, by_links;           /* there are some; they decide now */
};

static void choice_begin(struct choice *x, const struct core *c, const struct requirements *r,
			 const struct gres_view *v, const struct bitset *cores, struct job_share *s)
{
	const struct node *n = c->node[s->node];

	memset(x, 0, sizeof(*x));
	x->c = c;
	x->r = r;
	x->n = n;
	x->v = v;
	x->s = s;
	x->sockets = n->sockets;
	x->cores = arena_zalloc(&c->placer->mem, n->sockets * sizeof(*x->cores));
	x->near = arena_zalloc(&c->placer->mem, n->sockets * sizeof(*x->near));
	x->bound = gres_bound(c, r->job);
	for (uint32_t k = 0; k < s->cores && n->cores_per_socket; k++) {
		if (k / n->cores_per_socket >= x->sockets || !bitset_test(cores, s->core_off + k))
			continue;
		x->cores[k / n->cores_per_socket]++;
		x->core_count++;
	}
}

/* Where the devices of one place lie. */
static void choice_add(struct choice *x, const struct gres_place *p)
{
	x->open |= p->devs & gres_open(x->c, x->n, p->type, x->v) &
		~(x->n->gres[p->type].shared ? 0 : x->s->devs[p->type]);
	if (!gres_has_sockets(x->n, p))
		x->any |= p->devs;
	for (uint32_t k = 0; k < x->sockets && p->devs & ~x->any; k++)
		x->near[k] |= gres_near(x->n, p, k) ? p->devs : 0;
	for (uint64_t left = p->devs; left; left &= left - 1) {
		uint32_t d = bits_first(left);

		x->place[d] = p;
		x->count = d >= x->count ? d + 1 : x->count;
	}
	x->links |= p->links != NULL;
}

static void order_begin(struct choice *x)
{
	for (uint32_t i = 0; i < x->count; i++)
		x->order[i] = (struct linked){.device = i};
}

/* ---- whole devices ----------------------------------------------------- */

static int32_t links_between(const struct choice *x, uint32_t a, uint32_t b)
{
	const struct gres_place *p = x->place[a];

	return p && p->links && a != b ? p->links[b] : 0;
}

static uint64_t devices_busy(const struct choice *x)
{
	uint64_t busy = 0;

	for (uint32_t t = 0; x->v->live && t < x->c->gres_type_count; t++)
		if (x->place[0] && gres_same_name(x->c, t, x->place[0]->type))
			busy |= x->n->gres[t].devs_used;
	return busy;
}

static void links_count(struct choice *x, uint32_t taken)
{
	uint64_t busy = devices_busy(x);

	for (uint32_t i = 0; i < x->count; i++)
		if (!(busy >> x->order[i].device & 1))
			x->order[i].links += links_between(x, taken, x->order[i].device);
}

/* Most links first; equal ones stay as they are. */
static void links_sort(struct choice *x)
{
	for (uint32_t i = 1; i < x->count; i++) {
		struct linked one = x->order[i];
		uint32_t at = i;

		for (; at && x->order[at - 1].links < one.links; at--)
			x->order[at] = x->order[at - 1];
		x->order[at] = one;
	}
}

/* Has the node units of the device's type left, where others are promised some? */
static bool type_left(const struct choice *x, uint32_t device)
{
	uint32_t t = x->place[device]->type;

	return !x->v->used || gres_type_free(x->c, x->n, t, x->v) > x->s->gres[t];
}

/* Up to want devices of a set.  Every one that is taken changes the order, and the next is
 * looked for from its beginning. */
static uint64_t take(struct choice *x, uint64_t from, uint64_t want)
{
	uint64_t got = 0;

	for (uint32_t i = 0; i < x->count && got < want; ) {
		uint32_t d = x->order[i++].device;
		uint64_t bit = UINT64_C(1) << d;

		if (!(from & x->open & bit) || !type_left(x, d))
			continue;
		x->open &= ~bit;
		x->got |= bit;
		x->s->devs[x->place[d]->type] |= bit;
		x->s->gres[x->place[d]->type]++;
		got++;
		if (!x->by_links)
			continue;
		links_count(x, d);
		links_sort(x);
		i = 0;
	}
	return got;
}

static void put_back(struct choice *x, uint32_t d)
{
	x->open |= UINT64_C(1) << d;
	x->got &= ~(UINT64_C(1) << d);
	x->s->devs[x->place[d]->type] &= ~(UINT64_C(1) << d);
	x->s->gres[x->place[d]->type]--;
}

/* Of sockets where the job has cores (used), or of the others. */
static uint64_t take_sockets(struct choice *x, bool used, uint64_t want)
{
	uint64_t got = 0;

	for (uint32_t k = 0; k < x->sockets && got < want; k++)
		if (used == (x->cores[k] != 0))
			got += take(x, x->near[k], want - got);
	return got;
}

/* From each socket as many as its part of the job's cores says, then those near no socket,
 * then more from its sockets. */
static uint64_t take_spread(struct choice *x, uint64_t want)
{
	uint64_t got = 0;

	for (uint32_t k = 0; k < x->sockets && got < want; k++) {
		uint64_t part = x->core_count ? want * x->cores[k] / x->core_count : 0;

		got += take(x, x->near[k], part < want - got ? part : want - got);
	}
	got += take(x, x->any, want - got);
	return got + take_sockets(x, true, want - got);
}

static uint64_t for_node(struct choice *x, uint64_t want)
{
	uint64_t got = take_spread(x, want);

	return got + (x->bound ? 0 : take_sockets(x, false, want - got));
}

/* --sockets-per-node asks for more sockets than it has cores of: those with enough devices
 * count as well. */
static void more_sockets(struct choice *x, uint32_t have, uint64_t each)
{
	for (uint32_t k = 0; k < x->sockets && have < x->r->cfg_sockets; k++) {
		uint32_t open = bits_count(x->near[k] & x->open);

		if (x->cores[k] || !open || open < each)
			continue;
		x->cores[k] = open;
		have++;
	}
}

static uint64_t for_sockets(struct choice *x, uint64_t each)
{
	uint64_t want = 0, got = 0;
	uint32_t have = 0;

	for (uint32_t k = 0; k < x->sockets; k++)
		have += x->cores[k] != 0;
	if (x->r->cfg_sockets > have && !x->bound)
		more_sockets(x, have, each);
	for (uint32_t k = 0; k < x->sockets; k++) {
		if (!x->cores[k])
			continue;
		want += each;
		got += take(x, x->near[k], each);
	}
	got += take(x, x->any, want - got);
	got += take_sockets(x, true, want - got);
	return got + (x->bound ? 0 : take_sockets(x, false, want - got));
}

/* How many of its tasks each socket has room for, were they put on its cores in turn: together
 * perhaps more than there are. */
static uint32_t *tasks_by_socket(const struct choice *x, const struct bitset *cores)
{
	uint32_t *tasks = arena_zalloc(&x->c->placer->mem, x->sockets * sizeof(*tasks));
	const struct job_share *s = x->s;
	uint32_t tpc = node_tpc(x->n), room = 0, skip = 0;
	uint32_t cpus = s->tasks && s->cpus > s->tasks ? s->cpus / s->tasks : 1, now;

	if (x->r->use_threads && x->r->use_threads < tpc)
		tpc = x->r->use_threads;
	for (uint32_t k = 0; k < s->cores; k++) {
		uint32_t at = k / x->n->cores_per_socket;

		if (at >= x->sockets || !bitset_test(cores, s->core_off + k))
			continue;
		if (skip) {
			skip--;
			continue;
		}
		now = x->r->tpcore ? x->r->tpcore : tpc / cpus;
		if (!now) {
			now = 1;
			skip = cpus / tpc - 1;
		}
		if (x->r->tps && now > x->r->tps - tasks[at])
			now = x->r->tps - tasks[at];
		tasks[at] += now;
		room += now;
	}
	for (uint32_t k = 0; room < s->tasks && x->core_count; k = (k + 1) % x->sockets)
		if (x->cores[k]) {      /* --overcommit: more than it has CPUs for */
			tasks[k]++;
			room++;
		}
	return tasks;
}

static uint64_t for_tasks(struct choice *x, const struct bitset *cores, uint64_t each)
{
	const uint32_t *tasks = tasks_by_socket(x, cores);
	uint64_t want = each * x->s->tasks, got = 0;

	for (uint32_t k = 0; k < x->sockets; k++)
		got += take(x, x->near[k], tasks[k] * each < want - got ? tasks[k] * each : want - got);
	got += take(x, x->any, want - got);
	if (x->bound)           /* a task was counted where its cores begin, and may reach into other sockets */
		got += take_sockets(x, true, want - got);
	for (uint32_t k = 0; k < x->sockets && !x->bound; k++)
		got += take(x, x->near[k], want - got);
	return got;
}

/* Of more devices than wanted those stay that are linked best to one of the best linked
 * pair. */
static void keep_linked(struct choice *x, uint64_t want)
{
	int32_t most = -1;
	uint32_t best = bits_first(x->got);

	for (uint32_t a = 0; a < x->count; a++)
		for (uint32_t b = a + 1; b < x->count; b++)
			if (x->got >> a & 1 && x->got >> b & 1 && links_between(x, a, b) > most) {
				most = links_between(x, a, b);
				best = a;
			}
	while (bits_count(x->got) > want) {
		uint32_t worst = GRES_DEVICES_MAX;

		for (uint32_t d = 0; d < x->count; d++)
			if (d != best && x->got >> d & 1 &&
			    (worst == GRES_DEVICES_MAX ||
			     links_between(x, best, d) < links_between(x, best, worst)))
				worst = d;
		put_back(x, worst);
	}
}

static uint64_t for_job(struct choice *x, uint64_t want)
{
	x->by_links = false;
	take_spread(x, x->links && want > 1 ? GRES_DEVICES_MAX : want);
	for (uint32_t k = 0; k < x->sockets && !x->got && !x->bound; k++)
		take(x, x->near[k], 1);
	if (bits_count(x->got) > want)
		keep_linked(x, want);
	return bits_count(x->got);
}

static uint64_t for_job_more(struct choice *x, uint64_t want)
{
	uint64_t got = 0;

	x->by_links = x->links;
	for (uint64_t left = x->links ? x->got : 0; left; left &= left - 1)
		links_count(x, bits_first(left));
	links_sort(x);
	for (uint32_t k = 0; k < x->sockets; k++)
		got += x->bound && !x->cores[k] ? 0 : take(x, x->near[k], want - got);
	return got + take(x, x->any, want - got);
}

/* Slurm knows where devices lie, and how they are linked, if gres.conf names cores or types,
 * or divides them. */
static bool places_known(const struct core *c, const struct node *n, uint32_t t)
{
	bool gpu = streq(c->gres_name[t], "gpu");

	for (uint32_t i = 0; i < n->devices->rec_count; i++) {
		const struct gres_conf_rec *r = &n->devices->rec[i];

		if (streq(r->name, c->gres_name[t]) ? (r->cpus && *r->cpus) ||
		    (r->type_name && *r->type_name) : gpu && r->config_flags & CONF_GRES_SHARED)
			return true;
	}
	return false;
}

/* False: the node has no devices with numbers. */
static bool choice_of(struct choice *x, const struct core *c, const struct requirements *r, uint32_t t,
		      const struct gres_view *v, const struct bitset *cores, struct job_share *s)
{
	const struct node *n = c->node[s->node];

	if (!n->devices || !n->cores_per_socket)
		return false;
	choice_begin(x, c, r, v, cores, s);
	for (uint32_t i = 0; i < n->devices->place_count; i++)
		if (gres_asked_by(c, n->devices->place[i].type, t) &&
		    !n->gres[n->devices->place[i].type].shared)
			choice_add(x, &n->devices->place[i]);
	order_begin(x);
	x->links = x->by_links = x->links && places_known(c, n, t);
	return true;
}

uint64_t devices_take(const struct core *c, const struct requirements *r, uint32_t t, uint64_t want,
		      const struct gres_view *v, const struct bitset *cores, struct job_share *s)
{
	const struct gres_need *g = &r->gres[t];
	struct choice x;

	if (!choice_of(&x, c, r, t, v, cores, s))
		return 0;
	if (g->node)
		return for_node(&x, want);
	if (g->socket)
		return for_sockets(&x, g->socket);
	if (g->task)
		return for_tasks(&x, cores, g->task);
	return for_job(&x, want);
}

uint64_t devices_more(const struct core *c, const struct requirements *r, uint32_t t, uint64_t want,
		      const struct gres_view *v, const struct bitset *cores, struct job_share *s)
{
	struct choice x;

	if (!choice_of(&x, c, r, t, v, cores, s))
		return 0;
	for (uint32_t k = 0; k < c->gres_type_count; k++)
		x.got |= gres_asked_by(c, k, t) ? s->devs[k] : 0;
	return for_job_more(&x, want);
}

/* ---- parts of devices -------------------------------------------------- */

static uint64_t parts_left(const struct choice *x, uint32_t d)
{
	uint64_t left = gres_parts(x->place[d], x->v), mine = x->s->split ? x->s->split[d] : 0;

	return left > mine ? left - mine : 0;
}

/* SelectTypeParameters=LL_SHARED_GRES: the device with the largest part free comes first. */
static void order_by_load(struct choice *x)
{
	if (!(x->c->conf->selecttypeparameters & CR_LL_SHARED_GRES))
		return;
	for (uint32_t i = 0; i < x->count; i++) {
		const struct gres_place *p = x->place[i];

		if (p && p->parts)
			x->order[i].links = (int64_t)(parts_left(x, i) * x->n->gres[p->type].total / p->parts);
	}
	links_sort(x);
}

/* Parts of devices of a set.  one: all of a single one; fresh: of none that it has parts of. */
static uint64_t parts_take(struct choice *x, uint64_t from, uint64_t want, bool one, bool fresh)
{
	uint64_t got = 0;

	for (uint32_t i = 0; i < x->count && got < want; i++) {
		uint32_t d = x->order[i].device;
		uint64_t bit = UINT64_C(1) << d, left;

		if (!(from & x->open & bit) || (fresh && x->got & bit))
			continue;
		left = parts_left(x, d);
		if (!left || (one && left < want))
			continue;
		left = left < want - got ? left : want - got;
		x->got |= bit;
		x->s->devs[x->place[d]->type] |= bit;
		if (x->s->split)
			x->s->split[d] += left;
		got += left;
	}
	return got;
}

/* Sockets of the job (or the one socket of a task) first. */
static uint64_t parts_near(struct choice *x, uint32_t socket, uint64_t want, bool one, bool fresh)
{
	bool all = socket == ANY_SOCKET;
	uint64_t got = 0;

	for (uint32_t k = 0; k < x->sockets && got < want; k++)
		if (all ? x->cores[k] != 0 : k == socket)
			got += parts_take(x, x->near[k], want - got, one, fresh);
	got += parts_take(x, x->any, want - got, one, fresh);
	for (uint32_t k = 0; k < x->sockets && got < want && !x->bound; k++)
		if (all ? !x->cores[k] : k != socket)
			got += parts_take(x, x->near[k], want - got, one, fresh);
	return got;
}

/* Each task has its parts of one device; with --gres-flags=one-task-per-sharing of its own. */
static bool parts_for_tasks(struct choice *x, const struct bitset *cores, uint64_t each)
{
	uint32_t *tasks = tasks_by_socket(x, cores), left = x->s->tasks;
	bool alone = x->r->job->bitflags & GRES_ONE_TASK_PER_SHARING;

	for (uint32_t k = 0; k < x->sockets; k++)
		for (; tasks[k] && left && parts_near(x, k, each, true, alone) == each; tasks[k]--)
			left--;
	return !left;
}

static bool parts_pick(const struct core *c, const struct requirements *r, uint32_t t,
		       const struct gres_view *v, const struct bitset *cores, struct job_share *s)
{
	const struct node *n = c->node[s->node];
	uint64_t want = s->gres[t], each = s->split && r->gres ? r->gres[t].task ? r->gres[t].task :
		r->gres[gres_bare(c, t)].task : 0;
	struct choice x;

	choice_begin(&x, c, r, v, cores, s);
	for (uint32_t i = 0; i < n->devices->place_count; i++)
		if (n->devices->place[i].type == t)
			choice_add(&x, &n->devices->place[i]);
	order_begin(&x);
	order_by_load(&x);
	if (each && want == each * s->tasks)
		return parts_for_tasks(&x, cores, each);
	return parts_near(&x, ANY_SOCKET, want, true, false) == want ||
		(s->split && parts_near(&x, ANY_SOCKET, want, false, false) == want);
}

/* ---- what is left to choose -------------------------------------------- */

/* Devices that were only counted until now: of whole nodes, or where nothing says more. */
static bool devices_rest(const struct core *c, const struct node *n, const struct gres_view *v,
			 struct job_share *s, uint32_t t)
{
	uint64_t open = gres_open(c, n, t, v) & ~s->devs[t];

	while (open && bits_count(s->devs[t]) < s->gres[t]) {
		s->devs[t] |= open & (~open + 1);
		open &= open - 1;
	}
	return bits_count(s->devs[t]) == s->gres[t];
}

bool devices_number(const struct core *c, const struct requirements *r, const struct gres_view *v,
		  const struct bitset *cores, struct job_share *s)
{
	const struct node *n = c->node[s->node];
	bool good = true;

	for (uint32_t t = 0; s->gres && good && t < c->gres_type_count; t++) {
		const struct node_gres *g = &n->gres[t];

		if (!s->gres[t] || !n->devices)
			continue;
		if (g->shared)
			good = parts_pick(c, r, t, v, cores, s);
		else if (g->devs)
			good = devices_rest(c, n, v, s, t) || bits_count(g->devs) < g->total;
	}
	return good;
}
