/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes, partitions, reservations and triggers as stock keeps them. */
#include <stdlib.h>
#include <string.h>

#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/import/export_i.h"
#include "wire/base/strbuf.h"
#include "wire/proto/base.h"
#include "wire/proto/saved.h"
#include "wire/proto/stepmgr.h"

enum err export_nodes(struct export *x, struct err_text *why)
{
	struct core *c = x->core;
	struct saved_nodes head;
	struct saved_node r;
	struct arena *mem = &x->eff.mem;

	wire_init(&saved_nodes_desc, &head);
	wire_init(&saved_node_desc, &r);
	for (const struct sackd *s = c->sackd_first; s; s = s->next)
		head.sackds_count++;
	head.sackds = arena_zalloc(mem, (head.sackds_count + 1) * sizeof *head.sackds);
	head.sackds_count = 0;
	for (const struct sackd *s = c->sackd_first; s; s = s->next)
		head.sackds[head.sackds_count++] = (struct saved_sackd){
			.release = s->version, .seen = (uint64_t)c->now, .host = s->host,
			.addr = s->host, .port = s->addr.port };
	head.node_cnt = c->node_count;
	/* slurmctld -R takes these for the keys of slurm.conf, also where they are empty */
	head.suspend_exc_nodes = c->power.exc[EXC_NODES];
	head.suspend_exc_parts = c->power.exc[EXC_PARTS];
	head.suspend_exc_states = c->power.exc[EXC_STATES];
	export_head(x, SAVED_HEAD);
	wire_pack(&x->file, &saved_nodes_desc, &head, x->release);
	for (uint32_t i = 0; i < c->node_count; i++) {
		r.index = i;
		node_record_fill(c, &x->eff, c->node[i], x->release, &r.node);
		r.node.res_cores_per_gpu = c->node[i]->conf->restricted_cores_per_gpu;
		r.node.parameters = c->node[i]->conf->parameters;
		r.node.topology_str = c->node[i]->topology;
		wire_pack(&x->file, &saved_node_desc, &r, x->release);
		effects_reset(&x->eff);
	}
	return export_file(x, "node_state", why);
}

enum err export_parts(struct export *x, struct err_text *why)
{
	struct core *c = x->core;

	export_head(x, SAVED_HEAD);
	for (uint32_t i = 0; i < c->part_count; i++) {
		const struct part *p = c->part[i];
		struct part_record r;

		if (!p || p->deleted)
			continue;
		wire_init(&part_record_desc, &r);
		part_record_fill(&x->eff, p, &r);
#define TEXT(ours, theirs) r.theirs = p->ours;
#define PART_TEXTS
#include "slurmctld/import/part.def"
#undef PART_TEXTS
#undef TEXT
		wire_pack(&x->file, &part_record_desc, &r, x->release);
		effects_reset(&x->eff);
	}
	return export_file(x, "part_state", why);
}

/* ---- reservations ------------------------------------------------------------------ */

/* Its cores, as if it were a job. */
static void cores_fill(const struct core *c, const struct resv *r, struct arena *mem,
		       struct job_resources *res)
{
	uint32_t n = bitset_count(r->nodes), bits = 0, off = 0, k = 0;

	bitset_foreach(i, r->nodes)
		bits += c->node[i]->cores;
	res->nhosts = n;
	res->nodes = r->node_text;
	res->node_req = 1;
	res->threads_per_core = 1;
	res->cr_type = c->conf->selecttypeparameters;
	res->cpus = arena_zalloc(mem, n * sizeof *res->cpus + 1);
	res->cpus_used = arena_zalloc(mem, n * sizeof *res->cpus_used + 1);
	res->memory_allocated = arena_zalloc(mem, n * sizeof *res->memory_allocated + 1);
	res->memory_used = arena_zalloc(mem, n * sizeof *res->memory_used + 1);
	res->sockets_per_node = arena_zalloc(mem, n * sizeof *res->sockets_per_node + 1);
	res->cores_per_socket = arena_zalloc(mem, n * sizeof *res->cores_per_socket + 1);
	res->sock_core_rep_count = arena_zalloc(mem, n * sizeof *res->sock_core_rep_count + 1);
	res->cpu_array_value = arena_zalloc(mem, n * sizeof *res->cpu_array_value + 1);
	res->cpu_array_reps = arena_zalloc(mem, n * sizeof *res->cpu_array_reps + 1);
	res->core_bitmap = arena_zalloc(mem, bitset_sizeof(bits));
	res->core_bitmap_used = arena_zalloc(mem, bitset_sizeof(bits));
	bitset_init(res->core_bitmap, bits);
	bitset_init(res->core_bitmap_used, bits);
	res->cpus_count = res->cpus_used_count = res->memory_allocated_count = n;
	res->memory_used_count = res->sockets_per_node_count = res->cores_per_socket_count = n;
	res->sock_core_rep_count_count = res->cpu_array_value_count = res->cpu_array_reps_count = n;
	bitset_foreach(i, r->nodes) {
		const struct node *nd = c->node[i];
		const struct bitset *own = r->cores && i < r->core_count ? r->cores[i] : NULL;

		res->sockets_per_node[k] = nd->sockets;
		res->cores_per_socket[k] = nd->cores_per_socket;
		res->sock_core_rep_count[k] = res->cpu_array_reps[k] = 1;
		for (uint32_t b = 0; own && b < own->bits && b < nd->cores; b++)
			if (bitset_test(own, b)) {
				bitset_set(res->core_bitmap, off + b);
				res->cpus[k] = (uint16_t)(res->cpus[k] + node_tpc(nd));
			}
		res->cpu_array_value[k] = res->cpus[k];
		res->ncpus += res->cpus[k];
		off += nd->cores;
		k++;
	}
	res->node_bitmap = r->nodes;
}

static void resv_fill(struct export *x, const struct resv *r, struct saved_resv *s)
{
	const struct core *c = x->core;
	struct arena *mem = &x->eff.mem;
	uint32_t cpus;

	*s = (struct saved_resv){
		.accounts = r->accounts, .burst_buffer = r->burst_buffer, .comment = r->comment,
		.end_time = r->end, .features = r->features, .flags = r->flags,
		.licenses = r->licenses, .max_start_delay = r->max_start_delay, .name = r->name,
		.node_cnt = r->nodes ? bitset_count(r->nodes) : 0, .node_list = r->node_text,
		.partition = r->partition, .purge_comp_time = r->purge_comp_time,
		.watts = r->watts, .start_time_first = r->start, .users = r->users,
		.groups = r->groups, .qos = r->qos, .allowed_parts = r->allowed_parts,
		.cores = { .nhosts = NO_VAL }, .duration = r->duration_min, .id = r->id,
		.start_time_prev = r->start, .start_time = r->start,
		.idle_start_time = r->idle_since,
		.ctld_flags = (r->account_not ? RESV_ACCOUNT_NOT : 0) |
			      (r->user_not ? RESV_USER_NOT : 0) |
			      (r->phase != PHASE_AHEAD ? RESV_PROLOG_RAN : 0) | (r->phase == PHASE_OVER ? RESV_EPILOG_RAN : 0) |
			      (r->qos && *r->qos == '-' ? RESV_QOS_NOT : 0) | (r->allowed_parts && *r->allowed_parts == '-' ? RESV_PARTS_NOT : 0) |
			      (r->core_text ? 0 : RESV_FULL_NODES),
	};
	resv_count_cores(c, r, &s->core_cnt, &cpus);
	if (r->core_text && r->nodes) {
		cores_fill(c, r, mem, &s->cores);
		export_resv_gres(x, r, s);
	}
	s->tres_fmt_str = resv_tres_text(c, r, mem);
	s->tres_str = dbd_adapt_tres(&x->names, s->tres_fmt_str, mem);
}

enum err export_resvs(struct export *x, struct err_text *why)
{
	const struct saved_resvs head = { .last_suffix = x->core->next_resv_id - 1 };

	export_head(x, SAVED_HEAD);
	wire_pack(&x->file, &saved_resvs_desc, &head, x->release);
	for (const struct resv *r = x->core->resv_first; r; r = r->next) {
		struct saved_resv s;

		resv_fill(x, r, &s);
		wire_pack(&x->file, &saved_resv_desc, &s, x->release);
		effects_reset(&x->eff);
	}
	return export_file(x, "resv_state", why);
}

/* ---- triggers ------------------------------------------------------------------------ */

enum err export_triggers(struct export *x, struct err_text *why)
{
	export_head(x, SAVED_HEAD);
	for (const struct trigger *t = x->core->trig_first; t; t = t->next) {
		const struct saved_trigger s = {
			.flags = t->flags, .id = t->id, .res_type = t->res_type, .res_id = t->res_id,
			.trig_type = t->trig_type, .offset = t->arg ? t->due : t->offset,
			.uid = t->uid, .gid = t->gid, .program = t->program, .state = t->arg != NULL,
		};

		wire_pack(&x->file, &saved_trigger_desc, &s, x->release);
	}
	return export_file(x, "trigger_state", why);
}
