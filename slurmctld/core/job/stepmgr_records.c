/* SPDX-License-Identifier: Apache-2.0
 *
 * A running job, its nodes and its partition as a controller gives them to the
 * job's step manager: what stock's records say at the time of the prolog. */
#include <stdlib.h>
#include <string.h>

#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/job/show.h"
#include "slurmctld/core/place/steps.h"
#include "slurmctld/core/state/stock_job.h"
#include "wire/imex.h"
#include "wire/proto/base.h"
#include "wire/proto/cred.h"
#include "wire/proto/stepmgr.h"

#define TRES_COUNT 8            /* cpu, mem, energy, node, billing, fs, vmem, pages */

void job_record_resources(struct core *c, struct effects *out, const struct job *j,
			  struct job_record *m)
{
	const struct job_alloc *a = j->alloc;
	struct gres_job_rec *g;

	wire_init(&job_resources_desc, &m->resources);
	show_resources(c, j, &m->resources, &out->mem);
	m->resources.node_ranks = job_node_ranks(c, j, &out->mem);
	m->resources.node_ranks_count = m->resources.node_ranks ? a->node_count : 0;
	/* The core changes its sets; the message goes out later. */
	m->resources.core_bitmap = effects_bitset(out, a->cores->bits);
	bitset_copy(m->resources.core_bitmap, a->cores);
	m->resources.core_bitmap_used = effects_bitset(out, a->cores->bits);
	m->resources.node_bitmap = effects_bitset(out, c->node_count);
	bitset_copy(m->resources.node_bitmap, a->nodes);
	m->node_bitmap = m->resources.node_bitmap;
	job_gres_fill(c, out, j, &m->gres_alloc, &m->gres_alloc_count);
	for (uint32_t i = 0; i < m->gres_alloc_count; i++) {
		g = &m->gres_alloc[i];
		g->has_bit_alloc = g->has_bit_step_alloc = g->has_cnt_step_alloc = 1;
		g->gres_bit_step_alloc = arena_zalloc(&out->mem, g->node_cnt *
						      sizeof(*g->gres_bit_step_alloc));
		g->gres_cnt_step_alloc = arena_zalloc(&out->mem, g->node_cnt *
						      sizeof(*g->gres_cnt_step_alloc));
	}
	/* Stock asks by the request as well. */
	m->gres_req = m->gres_alloc;
	m->gres_req_count = m->gres_alloc_count;
}

/* Stock's numbers of what it counts: cpu, mem, node, billing. */
static const char *tres_numbers(struct effects *out, const struct job *j)
{
	uint64_t mem = 0;

	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		mem += j->alloc->share[i].mem_mb;
	return arena_printf(&out->mem, "1=%u,2=%llu,4=%u,5=%u", j->alloc->total_cpus,
			    (unsigned long long)mem, j->alloc->node_count,
			    j->alloc->total_cpus);
}

static void job_fill(struct core *c, struct effects *out, const struct job *j,
		     struct job_record *m)
{
	job_to_record(c, j, m, &out->mem);
	m->switch_jobinfo = imex_bytes(job_channel(j), WIRE_VERSION_NEWEST, &out->mem);
	m->tres_fmt_req_str = m->tres_fmt_alloc_str;
	m->billable_tres = job_billing(j);
	m->job_state = job_base(j);
	m->prolog_launch_time = c->now;
	m->total_cpus = m->cpu_cnt = j->alloc->total_cpus;
	m->total_nodes = m->node_cnt = j->alloc->node_count;
	m->db_index = j->run->db_index ? j->run->db_index : j->sluid;
	m->limit_set.tres = arena_zalloc(&out->mem, TRES_COUNT * sizeof(*m->limit_set.tres));
	m->limit_set.tres_count = TRES_COUNT;
	m->resv_port_cnt = m->details.resv_port_cnt = ports_count(j);   /* stock makes room for so many */
	m->details.mem_update_delay = m->details.mem_update_margin = 0;         /* the controller sees to that */
	job_record_resources(c, out, j, m);
	m->tres_req_str = tres_numbers(out, j);
	/* Energy (3) is not known yet.  Keep the item: without it, wants_type_once() in slurmstepd takes us for an older version. */
	m->tres_alloc_str = arena_printf(&out->mem, "%s,3=%llu", m->tres_req_str, (unsigned long long)NO_VAL64);
	m->origin_cluster = c->conf->clustername;
}

void node_record_fill(struct core *c, struct effects *out, const struct node *n,
		      enum wire_version release, struct node_record *m)
{
	wire_init(&node_record_desc, m);
	m->comm_name = arena_strdup(&out->mem, n->addr);
	m->name = arena_strdup(&out->mem, n->name);
	m->node_hostname = arena_strdup(&out->mem, n->hostname);
	m->features = arena_strdup(&out->mem, n->features);
	m->features_act = arena_strdup(&out->mem, n->features_active);
	m->gres = arena_strdup(&out->mem, n->gres_text);
	node_gres_records(c, out, n, m);
	m->cpu_spec_list = arena_strdup(&out->mem, n->cpu_spec_list);
	m->comment = arena_strdup(&out->mem, n->comment);
	m->extra = arena_strdup(&out->mem, n->extra);
	m->reason = arena_strdup(&out->mem, n->reason);
	m->instance_id = arena_strdup(&out->mem, n->instance_id);
	m->instance_type = arena_strdup(&out->mem, n->instance_type);
	m->mcs_label = arena_strdup(&out->mem, n->mcs_label);
	m->next_state = n->next_state;
	m->node_state = n->state;
	m->cpu_bind = n->cpu_bind != NO_VAL ? n->cpu_bind : n->conf->cpu_bind;
	m->suspend_time = NO_VAL;       /* a manager powers nothing down */
	m->cpus = n->cpus;
	m->boards = n->boards;
	m->tot_cores = (uint16_t)n->cores;
	m->tot_sockets = n->sockets;
	m->cores = n->cores_per_socket;
	m->core_spec_cnt = n->core_spec_cnt;
	m->mem_spec_limit = n->mem_spec_limit_mb;
	m->threads = n->threads;
	m->real_memory = n->real_memory_mb;
	m->tmp_disk = n->tmp_disk_mb;
	m->reason_uid = n->reason ? n->reason_uid : NO_VAL;
	m->reason_time = n->reason_time;
	m->resume_after = n->resume_after;
	m->boot_req_time = n->state & NODE_STATE_POWERING_UP ? n->power_time : n->reboot_time;
	m->power_save_req_time = n->power_time;
	m->last_busy = n->last_busy;
	m->last_response = n->last_response;
	m->port = n->port;
	/* a daemon of ours speaks every release: no reason to choose an older one */
	m->protocol_version = wire_version_number(node_is_ours(n) || !n->version_known ?
						  release : wire_version_to_daemon(n->version));
	m->tpc = (uint16_t)node_tpc(n);
	m->weight = n->weight;
}

void part_record_fill(struct effects *out, const struct part *p, struct part_record *m)
{
	m->cpu_bind = p->cpu_bind;
	m->name = arena_strdup(&out->mem, p->name);
	m->grace_time = p->grace_time_sec;
	m->max_time = p->max_time_min;
	m->default_time = p->default_time_min;
	m->max_cpus_per_node = p->max_cpus_per_node;
	m->max_cpus_per_socket = p->max_cpus_per_socket;
	m->max_nodes = p->max_nodes;
	m->min_nodes = p->min_nodes;
	m->flags = p->flags;
	m->max_share = p->max_share;
	m->over_time_limit = p->over_time_limit;
	m->preempt_mode = p->preempt_mode;
	m->priority_job_factor = p->priority_job_factor;
	m->priority_tier = p->priority_tier;
	m->state_up = p->state_up;
	m->cr_type = p->cr_type;
	m->nodes = arena_strdup(&out->mem, p->node_text);
}

void stepmgr_records_fill(struct core *c, struct effects *out, const struct job *j,
			  enum wire_version release, struct stepmgr_records *r)
{
	wire_init(&stepmgr_records_desc, r);
	job_fill(c, out, j, &r->job);
	r->nodes = arena_alloc(&out->mem, j->alloc->node_count * sizeof(*r->nodes) + 1);
	for (uint32_t i = 0; i < j->alloc->node_count; i++)
		node_record_fill(c, out, c->node[j->alloc->share[i].node], release, &r->nodes[r->nodes_count++]);
	if (j->part)
		part_record_fill(out, j->part, &r->part);
}
