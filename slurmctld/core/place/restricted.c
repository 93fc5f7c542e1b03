/* SPDX-License-Identifier: Apache-2.0
 *
 * RestrictedCoresPerGPU: a job has restricted cores only of GPUs that it has, so that a free GPU always has its own.
 *
 * At first a request sees the cores of every GPU that it could get.  Whenever its number of GPUs on a node falls, the
 * cores of the others leave the offer.  In the end its devices follow its cores.  None of this holds for
 * jobs with whole nodes, whole sockets or parts of GPUs. */
#include "slurmctld/core/place/offer.h"

#include "conf/names.h"

#define LESSONS_MOST 8          /* after so many miscounts a node is counted with one GPU of --gpus, which it surely gets */

/* The GPUs that a request for type t could get. */
static uint64_t gpus_open(const struct core *c, const struct node *n, uint32_t t, const struct gres_view *v)
{
	uint64_t open = 0;

	for (uint32_t k = 0; streq(c->gres_name[t], "gpu") && k < c->gres_type_count; k++)
		open |= gres_asked_by(c, k, t) ? gres_open(c, n, k, v) : 0;
	return open;
}

/* The GPUs that have one of these cores in a socket.  The node's cores begin at bit off. */
static uint64_t gpus_of_cores(const struct node *n, const uint8_t *gpu_of, const struct bitset *cores, uint32_t off, uint32_t socket)
{
	uint64_t gpus = 0;

	for (uint32_t k = socket * n->cores_per_socket; k < (socket + 1) * n->cores_per_socket; k++)
		if (gpu_of[k] != GPU_CORE_FREE && (!cores || bitset_test(cores, off + k)))
			gpus |= UINT64_C(1) << gpu_of[k];
	return gpus;
}

static uint64_t first_bits(uint64_t set, uint64_t count)
{
	uint64_t rest = set;

	for (; rest && count; count--)
		rest &= rest - 1;
	return set & ~rest;
}

/* ---- the view ---------------------------------------------------------- */

/* GPUs that one node gives for t at the most. */
static uint64_t gpus_most(const struct requirements *r, uint32_t t)
{
	const struct gres_need *g = &r->gres[t];

	return g->node ? g->node : g->task ? g->task * (r->tasks ? r->tasks : 1) : g->socket ? UINT64_MAX : g->job;
}

uint64_t restricted_open(const struct core *c, const struct requirements *r, const struct node *n,
			 const struct gres_view *v, bool counted)
{
	uint64_t mine = 0;

	for (uint32_t t = 0; r->any_gres && t < c->gres_type_count; t++) {
		uint64_t most = gpus_most(r, t), open = most ? gpus_open(c, n, t, v) : 0;

		if ((most && conf_gres_shared(c->gres_name[t])) || (open && r->cr_type & CR_SOCKET))
			return RESTRICTED_ALL;
		mine |= counted ? first_bits(open & ~mine, most) : open;
	}
	return mine;
}

/* ---- the offer --------------------------------------------------------- */

void restricted_begin(struct core *c, const struct offers *of, const struct node *n, const struct core_view *v, struct offer *o)
{
	struct restricted *x = arena_alloc(&c->placer->mem, sizeof(*x) + of->count * sizeof(*x->gpus));

	*x = (struct restricted){ .node = n, .gpu_of = v->gpu_of, .used = v->used };
	for (uint32_t i = 0; i < of->count; i++)
		x->gpus[i] = gpus_open(c, n, of->type[i], &v->gres);
	o->restricted = x;
}

/* The cores of these GPUs leave a socket of the offer.  Free cores that are for everybody take their places. */
static void socket_without(struct offer *o, uint32_t socket, uint64_t gpus)
{
	const struct restricted *x = o->restricted;
	uint32_t first = socket * x->node->cores_per_socket, end = first + x->node->cores_per_socket, have = 0;

	for (uint32_t k = first; k < end; k++) {
		if (x->gpu_of[k] != GPU_CORE_FREE && gpus >> x->gpu_of[k] & 1)
			bitset_clear(o->cores, k);
		have += bitset_test(o->cores, k);
	}
	for (uint32_t k = first; k < end && have < o->sock[socket]; k++)
		if (x->gpu_of[k] == GPU_CORE_FREE && !bitset_test(x->used, k) && !bitset_test(o->cores, k)) {
			bitset_set(o->cores, k);
			have++;
		}
	if (have < o->sock[socket])
		o->sock[socket] = (uint16_t)have;
}

uint32_t restricted_limit(const struct offers *of, struct offer *o, uint32_t kind, uint64_t units, const bool *wanted)
{
	const struct restricted *x = o->restricted;
	const struct gres_need *g = &of->need[kind];
	uint64_t stay = 0;
	uint32_t cores = 0;

	if (of->gave && of->gave[x->node->index] && of->gave[x->node->index][kind] < units)
		units = of->gave[x->node->index][kind];
	if (of->lessons >= LESSONS_MOST && units && !gres_on_node(g, 1, 1))
		units = 1;
	/* as in Slurm, the GPUs of the last sockets stay */
	for (int pass = 0; pass < 2; pass++)
		for (uint32_t s = o->sockets; s--; ) {
			uint64_t room = units - bits_count(stay);

			if (!o->sock[s] || (pass == 0) != (!wanted || wanted[s]))
				continue;
			stay |= first_bits(gpus_of_cores(x->node, x->gpu_of, o->cores, 0, s) & x->gpus[kind] & ~stay,
					   g->socket && !g->node && g->socket < room ? g->socket : room);
		}
	for (uint32_t s = 0; s < o->sockets; s++) {
		socket_without(o, s, x->gpus[kind] & ~stay);
		cores += o->sock[s];
	}
	return cores;
}

void restricted_learn(const struct core *c, struct offers *of, uint32_t node, const uint64_t *units)
{
	if (!of->gave)
		of->gave = arena_zalloc(&c->placer->mem, c->node_count * sizeof(*of->gave));
	of->gave[node] = units;
	of->miscounted = true;
}

bool restricted_again(struct offers *of)
{
	bool again = of->miscounted && ++of->lessons <= LESSONS_MOST;

	of->miscounted = false;
	return again;
}

/* ---- the devices ------------------------------------------------------- */

/* The share takes a GPU, or gives it back. */
static void gpu_turn(const struct core *c, struct job_share *s, uint64_t gpu)
{
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		if (streq(c->gres_name[t], "gpu") && c->node[s->node]->gres[t].devs & gpu) {
			s->gres[t] = s->devs[t] & gpu ? s->gres[t] - 1 : s->gres[t] + 1;
			s->devs[t] ^= gpu;
		}
}

/* Gives back GPUs of `spare` for those of `lacks`, as far as they go.  Returns all that have changed hands. */
static uint64_t gpus_exchange(const struct core *c, struct job_share *s, uint64_t lacks, uint64_t spare)
{
	uint64_t changed = first_bits(lacks, bits_count(spare));

	changed |= spare & ~first_bits(spare, bits_count(spare) - bits_count(changed));
	for (uint64_t left = changed; left; left &= left - 1)
		gpu_turn(c, s, first_bits(left, 1));
	return changed;
}

bool restricted_devices(const struct core *c, const struct offers *of, const struct bitset *cores, struct job_share *s)
{
	const struct restricted *x = of->now[s->node]->restricted;
	uint64_t owed = 0, has = 0;

	for (uint32_t k = 0; k < x->node->sockets; k++)
		owed |= gpus_of_cores(x->node, x->gpu_of, cores, s->core_off, k);
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		has |= streq(c->gres_name[t], "gpu") ? s->devs[t] : 0;
	for (uint32_t i = 0; i < of->count; i++)
		for (uint32_t k = 0; k <= x->node->sockets; k++) {      /* within each socket, at last between them */
			uint64_t among = x->gpus[i] & (k < x->node->sockets ? gpus_of_cores(x->node, x->gpu_of, NULL, 0, k) : UINT64_MAX);

			has ^= gpus_exchange(c, s, among & owed & ~has, among & has & ~owed);
		}
	return !(owed & ~has);
}
