/* SPDX-License-Identifier: Apache-2.0
 *
 * One node and one request: how many CPUs are there for it, and which cores.
 * Cores are numbered socket after socket. */
#include <stdlib.h>

#include "conf/names.h"
#include "slurmctld/core/place/node_view.h"
#include "slurmctld/core/place/offer.h"

uint32_t core_cpus(const struct requirements *r, const struct node *n)
{
	uint32_t t = node_tpc(n);

	if (r->use_threads && r->use_threads < t)
		t = r->use_threads;
	if (r->tpcore && !r->all_threads && r->tpcore * r->cpt < t)
		t = r->tpcore * r->cpt;
	return t ? t : 1;
}

/* With --ntasks-per-core=1 the threads that a task leaves of its last core are not the next one's: so many
 * CPUs are taken for tasks that use these. */
static uint32_t cpus_taken(const struct requirements *r, uint32_t tpc, uint32_t cpus)
{
	if (r->tpcore != 1 || r->cpt <= tpc || r->overcommit || r->whole)
		return cpus;
	if (r->any_gres && !(r->cr_type & (CR_CORE | CR_SOCKET)))       /* no plan would count those threads */
		return cpus;
	return cpus / r->cpt * ((r->cpt + tpc - 1) / tpc * tpc) + cpus % r->cpt;
}

/* What is offered to a request with gres has those threads in it already: offer.c. */
static uint32_t cpus_offered(const struct requirements *r, uint32_t tpc, uint32_t cpus)
{
	return r->any_gres ? cpus : cpus_taken(r, tpc, cpus);
}

uint32_t cores_for_cpus(const struct requirements *r, const struct node *n, uint32_t cpus)
{
	uint32_t tpc = core_cpus(r, n), cores = (cpus_offered(r, tpc, cpus) + tpc - 1) / tpc, sockets;

	if (!(r->cr_type & CR_SOCKET))
		return cores;
	sockets = (cores + n->cores_per_socket - 1) / n->cores_per_socket;
	if (r->tps && sockets * r->tps < cpus / r->cpt)
		sockets = (cpus / r->cpt + r->tps - 1) / r->tps;
	return (sockets < n->sockets ? sockets : n->sockets) * n->cores_per_socket;
}

uint32_t cores_of_tasks(const struct requirements *r, const struct node *n, uint32_t cpus)
{
	return cores_for_cpus(r, n, r->any_gres ? cpus_taken(r, core_cpus(r, n), cpus) : cpus);
}

uint32_t cpus_charged(const struct requirements *r, const struct node *n, uint32_t cpus)
{
	uint32_t tpc = node_tpc(n);

	if (!(r->cr_type & (CR_CORE | CR_SOCKET)))
		return cpus_offered(r, core_cpus(r, n), cpus);
	return cores_for_cpus(r, n, cpus) * (r->use_threads && r->use_threads < tpc ? r->use_threads : tpc);
}

static bool core_is_free(const struct core_view *v, uint32_t k)
{
	return !v->used || !bitset_test(v->used, k);
}

/* Free cores of a socket, in a view without a map of cores: they are taken
 * from the first socket on. */
static uint32_t socket_free(const struct core_view *v, const struct node *n, uint32_t s)
{
	uint32_t cps = n->cores_per_socket, free = 0;

	if (v->used) {
		for (uint32_t k = s * cps; k < (s + 1) * cps; k++)
			free += !bitset_test(v->used, k);
		return free;
	}
	if (v->used_cores + v->spec_cores >= (s + 1) * cps)
		return 0;
	return v->used_cores + v->spec_cores <= s * cps ? cps :
		(s + 1) * cps - v->used_cores - v->spec_cores;
}

static bool node_config_fits(const struct requirements *r, const struct node *n)
{
	if (r->tmp_disk > n->tmp_disk_mb || r->cfg_sockets > n->sockets ||
	    r->cfg_cores > n->cores_per_socket || r->use_threads > n->threads)
		return false;
	if (r->tps > n->cores_per_socket * node_tpc(n) || (!r->tpcore && r->use_threads > node_tpc(n)))
		return false;
	if (!r->mem_counts && !r->mem_by_gres && r->mem > n->real_memory_mb)    /* nobody counts it, but it is there */
		return false;
	if (r->tpcore && (r->tpcore * r->cpt + n->threads - 1) / n->threads > n->cores)
		return false;
	return true;
}

/* Cores from..to that jobs of the request's partition use; known where the
 * partition has a limit. */
static uint32_t part_cores_used(const struct core_view *v, uint32_t from, uint32_t to)
{
	uint32_t n = 0;

	for (uint32_t k = from; v->part_used && k < to; k++)
		n += bitset_test(v->part_used, k);
	return n;
}

/* Of f free cores of a socket, those that MaxCPUsPerSocket leaves. */
static uint32_t socket_limited(const struct requirements *r, const struct node *n,
			       const struct core_view *v, uint32_t s, uint32_t f)
{
	uint32_t cps = n->cores_per_socket, max = r->max_cpus_socket, used;

	if (max == INFINITE || max == NO_VAL)
		return f;
	max /= node_tpc(n);
	used = part_cores_used(v, s * cps, (s + 1) * cps);
	max = max > used ? max - used : 0;
	return f < max ? f : max;
}

/* How many of the f free cores of a socket a job can use under --ntasks-per-socket. */
static uint32_t socket_for_tasks(const struct requirements *r, uint32_t tpc, uint32_t f)
{
	uint32_t most = r->tps ? (cpus_taken(r, tpc, r->tps * r->cpt) + tpc - 1) / tpc : f;

	return f < most ? f : most;
}

/* CR_Socket wants every core of a socket, unless the job shares cores or itself leaves some to the system. */
static bool needs_whole_sockets(const struct requirements *r)
{
	return r->cr_type & CR_SOCKET && !r->share && !(r->whole && r->job->rare->core_spec != NO_VAL16);
}

uint32_t cores_idle(const struct requirements *r, const struct node *n, const struct core_view *v)
{
	uint32_t cores = 0;

	for (uint32_t s = 0; s < n->sockets; s++) {
		uint32_t f = socket_free(v, n, s);

		cores += needs_whole_sockets(r) && f < n->cores_per_socket ? 0 : socket_limited(r, n, v, s, f);
	}
	return cores;
}

/* Cores still to be had, socket limits applied. */
static uint32_t free_cores(const struct requirements *r, const struct node *n,
			   const struct core_view *v, uint32_t tpc, uint32_t *task_limit)
{
	uint32_t total = 0, sockets = 0, tasks = 0, for_tasks = 0, room;

	for (uint32_t s = 0; s < n->sockets; s++) {
		uint32_t f = socket_free(v, n, s);

		if (needs_whole_sockets(r) && f < n->cores_per_socket)
			f = 0;
		f = socket_limited(r, n, v, s, f);
		if (f < (r->cfg_cores ? r->cfg_cores : 1))
			continue;
		sockets++;
		total += f;
		for_tasks += socket_for_tasks(r, tpc, f);
		tasks += r->tps ? (r->tps < f * tpc ? r->tps : f * tpc) : f * tpc;
	}
	if (sockets < (r->cfg_sockets ? r->cfg_sockets : 1))
		return 0;
	room = for_tasks * tpc / cpus_offered(r, tpc, r->cpt);
	*task_limit = r->tps && !r->overcommit && room < tasks ? room : tasks;
	return total;
}

void cores_open(const struct requirements *r, const struct node *n, const struct core_view *v,
		struct bitset *cores, uint16_t *sock)
{
	uint32_t cps = n->cores_per_socket, per = core_cpus(r, n);
	uint32_t most = r->tps ? (r->tps * r->cpt + per - 1) / per : cps;

	for (uint32_t s = 0; s < n->sockets; s++) {
		uint32_t free = socket_free(v, n, s), left, skip = cps - free;

		if (needs_whole_sockets(r) && free < cps)
			free = 0;
		free = socket_limited(r, n, v, s, free);
		left = free < (r->cfg_cores ? r->cfg_cores : 1) ? 0 : free < most ? free : most;
		sock[s] = (uint16_t)left;
		for (uint32_t k = s * cps; k < (s + 1) * cps && left; k++) {
			/* which are in use is not known: the first */
			if (v->used ? bitset_test(v->used, k) : skip && skip--)
				continue;
			bitset_set(cores, k);
			left--;
		}
	}
}

/* CPUs that tasks can use, of so many. */
static uint32_t cpus_for_tasks(const struct requirements *r, uint32_t cpus, uint32_t tpc,
			       uint32_t *tasks)
{
	uint32_t n;

	if (r->cpt < 2)
		return *tasks < cpus ? *tasks : cpus;
	if (r->tpcore == 1 && r->cpt > tpc) {
		uint32_t task_cpus = (r->cpt + tpc - 1) / tpc * tpc;

		n = cpus / task_cpus;
		if (n > *tasks)
			n = *tasks;
		*tasks = n;
		return n * r->cpt;
	}
	n = cpus / r->cpt;
	if (n < *tasks)
		*tasks = n;
	return *tasks * r->cpt;
}

/* The CPUs whose memory whole tasks on so many of `open` CPUs pay for.  With gres cpus_charged() leaves out their odd threads. */
static uint32_t cpus_paid(const struct requirements *r, const struct node *n, uint32_t cpus, uint32_t open)
{
	cpus -= cpus % r->cpt;
	if (r->any_gres)
		cpus = cpus_taken(r, core_cpus(r, n), cpus);
	return cpus_charged(r, n, cpus < open ? cpus : open);
}

/* Memory per CPU takes CPUs away until the rest fits. */
static uint32_t cpus_for_mem(const struct requirements *r, const struct node *n, uint32_t cpus,
			     uint64_t avail)
{
	uint32_t unit = r->cr_type & CR_CORE ? core_cpus(r, n) :
		r->cr_type & CR_SOCKET && !r->tps ? n->cores_per_socket * core_cpus(r, n) : 1;

	if (!r->mem_per_cpu)
		return r->mem <= avail ? cpus : 0;
	if (r->whole && r->mem * cpus > avail)
		return 0;
	for (uint32_t open = cpus; cpus && r->mem * cpus_paid(r, n, cpus, open) > avail; )
		cpus = (cpus - 1) / unit * unit;
	/* The tasks of a whole node are counted later: one with cores of its own may need the odd thread. */
	if (r->cpt > 1 && !(r->whole && r->tpcore == 1))
		cpus -= cpus % r->cpt;
	return cpus < r->tpn ? 0 : cpus;
}

static bool mem_fits(const struct requirements *r, const struct core_view *v)
{
	uint64_t need = r->mem;

	if (!r->mem_counts || r->mem_by_gres)
		return true;
	if (!r->mem)            /* all of it */
		return v->mem_used == 0;
	if (r->mem_per_cpu) {
		uint32_t cpus = r->tpn > r->pn_cpus ? r->tpn : r->pn_cpus;

		if (r->cpt > cpus)
			cpus = r->cpt;
		need *= cpus;
	}
	return v->mem_total >= v->mem_used && v->mem_total - v->mem_used >= need;
}

bool cores_never_avail(const struct requirements *r, const struct node *n)
{
	const struct core_view empty = { .mem_total = node_memory(n) };

	return !node_config_fits(r, n) || !mem_fits(r, &empty);
}

/* A node that has no room for the tasks of one socket, or of one core, is of no use.  `cpus` is what memory leaves of
 * `open` CPUs.  The job may have fewer tasks than those, so the memory of a thread that they would leave idle does not count. */
static uint32_t cpus_if_enough(const struct requirements *r, const struct core_view *v, uint32_t open, uint32_t cpus)
{
	uint32_t least = (r->tpn || r->overcommit ? 0 : r->tps ? r->tps : r->tpcore) * r->cpt;

	if (cpus >= least)
		return cpus;
	return r->cr_type & CR_CORE && !r->whole && open >= least && r->mem * least <= v->mem_total - v->mem_used ? cpus : 0;
}

/* Who shares cores can have a whole node beside others, unless they have some of its devices. */
static bool whole_free(const struct requirements *r, const struct node *n, const struct core_view *v)
{
	if (v->used_cores || (v->jobs && !r->share) || v->boot_kills)
		return false;
	for (uint32_t t = 0; t < r->gres_types; t++)    /* a suspended job keeps its devices */
		if (v->gres.used ? v->gres.used[t] : n->gres[t].used)
			return false;
	return true;
}

uint32_t cores_avail(const struct requirements *r, const struct node *n, const struct core_view *v)
{
	uint32_t tpc = core_cpus(r, n), cores, cpus, idle, kept, open, tasks, need, least = r->pn_cpus;

	if (!node_config_fits(r, n) || !n->cores)
		return 0;
	if (r->whole && !whole_free(r, n, v))
		return 0;
	if (!mem_fits(r, v))
		return 0;
	cores = free_cores(r, n, v, tpc, &tasks);
	if (!cores)
		return 0;
	cpus = cores * tpc;
	if (cpus > n->cpus)
		cpus = n->cpus;
	idle = cores * (node_tpc(n) - tpc);     /* the threads that the job leaves idle count for --thread-spec */
	kept = v->reserved_cpus + (v->spec_threads > idle ? v->spec_threads - idle : 0);
	if (kept >= cpus)
		return 0;
	cpus -= kept;
	if (cpus < r->pn_cpus)
		return 0;
	if (r->max_cpus_node != INFINITE) {
		uint32_t used = part_cores_used(v, 0, n->cores) * node_tpc(n);

		if (used >= r->max_cpus_node || (r->whole && cores * node_tpc(n) > r->max_cpus_node))
			return 0;
		if (cpus > r->max_cpus_node - used) {
			uint32_t all = tasks;

			if ((r->cpt > 1 || r->tps) && !r->tpn && !r->any_gres && cpus_for_tasks(r, cpus, tpc, &all) < least)
				return 0;       /* even without the limit, whole tasks would come to less than --mincpus */
			cpus = r->max_cpus_node - used;
			/* beside -n, --mincpus only says which nodes will do: the job takes no more than its tasks */
			least = r->tasks_set && !r->tpn && !r->overcommit ? r->mem_cpus : least;
		}
	}
	if (r->tpn && !r->whole && tasks > r->tpn && !r->any_gres)
		tasks = r->tpn;
	if (!r->whole && !r->any_gres)          /* gres has its say first: offer.c */
		cpus = cpus_for_tasks(r, cpus, tpc, &tasks);
	if (r->tpn && !r->overcommit && tasks < r->tpn)
		return 0;
	if (cpus < least)
		cpus = 0;
	need = r->tpn ? r->tpn : r->overcommit ? 1 :
		r->max_nodes == 1 && r->tasks ? r->tasks : 1;
	if (r->overcommit && r->tpn)
		need = 1;
	if (cpus < need * r->cpt)
		return 0;
	open = cpus;
	if (r->mem_counts && r->mem && !r->mem_by_gres)
		cpus = cpus_for_mem(r, n, cpus, v->mem_total - v->mem_used);
	/* A whole node is charged in full, and has no more tasks for that. */
	if (r->whole && !r->any_gres && !r->overcommit) {
		cpus = cpus_for_tasks(r, cpus, tpc, &tasks);
		if (tasks < r->tpn)
			return 0;
	}
	return r->any_gres ? cpus : cpus_if_enough(r, v, open, cpus);    /* offer.c knows more */
}

/* ---- which cores ------------------------------------------------------- */
/* Lowest core of a socket that is free and not yet taken. */
static uint32_t core_next(const struct core_view *v, const struct node *n, uint32_t s,
			  const struct bitset *taken, uint32_t off)
{
	uint32_t cps = n->cores_per_socket;

	for (uint32_t k = s * cps; k < (s + 1) * cps; k++)
		if (core_is_free(v, k) && !bitset_test(taken, off + k))
			return k;
	return UINT32_MAX;
}

/* Block: sockets that hold all that is left best, fullest first fit. */
static uint32_t pick_block(const struct core_view *v, const struct node *n, uint32_t cores,
			   struct bitset *taken, uint32_t off)
{
	uint32_t got = 0, *open = mem_alloc(n->sockets * sizeof(*open));

	for (uint32_t s = 0; s < n->sockets; s++)
		open[s] = socket_free(v, n, s);
	while (got < cores) {
		uint32_t best = UINT32_MAX, want = cores - got, k;

		for (uint32_t s = 0; s < n->sockets; s++) {
			bool enough = open[s] >= want;

			if (!open[s])
				continue;
			if (best == UINT32_MAX || (enough && open[best] < want) ||
			    (enough && open[s] < open[best]) ||
			    (!enough && open[best] < want && open[s] > open[best]))
				best = s;
		}
		if (best == UINT32_MAX)
			break;
		while (got < cores && (k = core_next(v, n, best, taken, off)) != UINT32_MAX) {
			bitset_set(taken, off + k);
			got++;
		}
		open[best] = 0;
	}
	free(open);
	return got;
}

/* Tasks of several CPUs stay on one socket each: sockets are filled one after
 * another with as many whole tasks as they hold. */
static uint32_t pick_tasks(const struct requirements *r, const struct core_view *v,
			   const struct node *n, uint32_t cores, struct bitset *taken, uint32_t off)
{
	uint32_t tpc = core_cpus(r, n), got = 0;

	for (uint32_t s = 0; s < n->sockets && got < cores; s++) {
		uint32_t cpus = socket_free(v, n, s) * tpc;
		uint32_t left = (cpus_taken(r, tpc, cpus - cpus % r->cpt) + tpc - 1) / tpc, k;

		while (left-- && got < cores &&
		       (k = core_next(v, n, s, taken, off)) != UINT32_MAX) {
			bitset_set(taken, off + k);
			got++;
		}
	}
	return got;
}

/* --ntasks-per-socket: the first sockets that are not needed, with no more tasks on any, are left
 * to others. */
static struct bitset *sockets_spared(const struct requirements *r, const struct core_view *v,
				     const struct node *n, uint32_t cpus)
{
	uint32_t per = core_cpus(r, n), most = cpus_taken(r, per, r->tps * r->cpt), total = 0;
	uint32_t *count = mem_alloc(n->sockets * sizeof(*count));
	struct bitset *spared = bitset_new(n->sockets);

	for (uint32_t s = 0; s < n->sockets; s++)
		total += count[s] = socket_free(v, n, s) * per;
	for (uint32_t s = 0; s < n->sockets && total > cpus; s++)
		if (count[s] > most) {
			total -= count[s] - most;
			count[s] = most;
		}
	for (uint32_t s = 0; s < n->sockets && total > cpus; s++)
		if (total - count[s] >= cpus) {
			bitset_set(spared, s);
			total -= count[s];
		}
	free(count);
	return spared;
}

/* Cyclic: a core of each socket in turn. */
static uint32_t pick_cyclic(const struct requirements *r, const struct core_view *v,
			    const struct node *n, uint32_t cpus, struct bitset *taken, uint32_t off)
{
	uint32_t tpc = core_cpus(r, n), cores = (cpus + tpc - 1) / tpc;
	uint32_t got = r->cpt > 1 && !r->tps ? pick_tasks(r, v, n, cores, taken, off) : 0;
	struct bitset *spared = r->tps ? sockets_spared(r, v, n, cpus) : NULL;
	uint32_t before;

	do {
		before = got;
		for (uint32_t s = 0; s < n->sockets && got < cores; s++) {
			uint32_t k = spared && bitset_test(spared, s) ? UINT32_MAX :
				core_next(v, n, s, taken, off);

			if (k == UINT32_MAX)
				continue;
			bitset_set(taken, off + k);
			got++;
		}
	} while (got < cores && got > before);
	bitset_free(spared);
	return got;
}

/* A job that can have so many CPUs of a node, by its tasks, has them from the
 * first free cores on: those beyond are as good as used.  NULL: all are open. */
static struct bitset *cores_beyond(const struct requirements *r, const struct node *n,
				   const struct core_view *v)
{
	uint32_t tpc = core_cpus(r, n), left;
	struct requirements by_tasks;
	struct bitset *used;

	if (r->overcommit || !v->used || r->any_gres || (r->cpt < 2 && !r->tpn && !r->tps))
		return NULL;
	by_tasks = *r;          /* MaxCPUsPerNode and memory say how many it gets, and must not push a task over the edge of a socket */
	by_tasks.max_cpus_node = INFINITE;
	by_tasks.mem_counts = false;
	left = (cpus_taken(r, tpc, cores_avail(&by_tasks, n, v)) + tpc - 1) / tpc;
	used = bitset_new(n->cores);
	for (uint32_t k = 0, here = 0; k < n->cores; k++) {
		if (k % n->cores_per_socket == 0)
			here = socket_for_tasks(r, tpc, n->cores_per_socket);
		if (bitset_test(v->used, k) || !left || !here) {
			bitset_set(used, k);
		} else {
			left--;
			here--;
		}
	}
	return used;
}

/* With MaxCPUsPerSocket the last free cores of each socket are as good as used, and all of one that has
 * fewer than --cores-per-socket.  So it is with --ntasks-per-socket where cores are taken in a row.  NULL: none is there. */
static struct bitset *cores_over_limit(const struct requirements *r, const struct node *n,
				       const struct core_view *v)
{
	uint32_t cps = n->cores_per_socket, max = r->max_cpus_socket;
	bool by_tasks = r->tps && !r->cyclic && !r->overcommit;
	struct bitset *used;

	if (((max == INFINITE || max == NO_VAL) && r->cfg_cores < 2 && !by_tasks) || !v->used || r->any_gres)
		return NULL;
	used = bitset_new(n->cores);
	for (uint32_t s = 0; s < n->sockets; s++) {
		uint32_t left = socket_limited(r, n, v, s, socket_free(v, n, s));

		left = left < r->cfg_cores ? 0 : by_tasks ? socket_for_tasks(r, core_cpus(r, n), left) : left;
		for (uint32_t k = s * cps; k < (s + 1) * cps; k++) {
			if (bitset_test(v->used, k) || !left)
				bitset_set(used, k);
			else
				left--;
		}
	}
	return used;
}

/* CR_Socket: tasks go to one socket after the other, and the job has all of each.  Not where it
 * might have more then than memory or the partition allow. */
static bool spreads_over_sockets(const struct requirements *r, const struct node *n,
				 const struct core_view *v)
{
	uint32_t cps = n->cores_per_socket, cores = 0;

	for (uint32_t s = 0; s < n->sockets; s++) {
		uint32_t free = socket_free(v, n, s);

		if (free && socket_limited(r, n, v, s, free) < cps)
			return false;
		cores += free;
	}
	return r->cyclic && v->used && r->max_cpus_node == INFINITE &&
		!(r->mem_counts && r->mem_per_cpu && !r->mem_by_gres && v->mem_used + r->mem * cores * node_tpc(n) > v->mem_total);
}

/* open: the view without the cores that the job's tasks cannot use. */
static uint32_t pick_sockets(const struct requirements *r, const struct core_view *v, const struct core_view *open,
			     const struct node *n, uint32_t cpus, struct bitset *taken, uint32_t off)
{
	uint32_t cps = n->cores_per_socket ? n->cores_per_socket : 1, tpc = core_cpus(r, n), got = 0;
	uint32_t cores = (cpus + tpc - 1) / tpc, each = socket_for_tasks(r, tpc, cps);

	if (v->bound && cores > 1)      /* the sockets that its offer has left are those of its devices */
		return pick_block(v, n, cores * cps, taken, off);
	if (!spreads_over_sockets(r, n, v))
		return pick_block(v, n, r->any_gres ? cores : (cores + each - 1) / each * cps, taken, off);      /* allot.c fills up */
	pick_cyclic(r, open, n, cpus, taken, off);
	for (uint32_t first = off; first < off + n->cores; first += cps) {
		if (bitset_next(taken, first) >= first + cps)
			continue;
		for (uint32_t k = first; k < first + cps; k++, got++)
			bitset_set(taken, k);
	}
	return got;
}

uint32_t cores_pick(const struct requirements *r, const struct node *n, const struct core_view *v,
		    uint32_t cpus, struct bitset *taken, uint32_t off)
{
	uint32_t tpc = core_cpus(r, n), want = cpus_taken(r, tpc, cpus), cores = (want + tpc - 1) / tpc, charged;
	struct core_view first = *v;
	struct bitset *beyond;

	if (r->whole) {
		for (uint32_t k = 0; k < n->cores; k++)
			if (!v->spec || !bitset_test(v->spec, k))
				bitset_set(taken, off + k);
		return n->cpus - v->spec_cores * node_tpc(n) - v->spec_threads;
	}
	beyond = r->cr_type & CR_SOCKET ? NULL : cores_over_limit(r, n, v);
	beyond = beyond ? beyond : cores_beyond(r, n, v);
	if (beyond)
		first.used = beyond;
	if (r->cr_type & CR_SOCKET)
		cores = pick_sockets(r, v, &first, n, want, taken, off);
	else if (r->cyclic)
		cores = pick_cyclic(r, &first, n, want, taken, off);
	else
		cores = pick_block(&first, n, cores, taken, off);
	bitset_free(beyond);
	if (!(r->cr_type & (CR_CORE | CR_SOCKET)))
		return cpus;
	/* cores are given whole: all their threads are charged */
	charged = cores * node_tpc(n);
	return charged > n->cpus ? n->cpus : charged;
}
