/* SPDX-License-Identifier: Apache-2.0
 *
 * What the Epilog is told on a node that was down when its job ended, and still has the job when it returns. */
#include "conf/names.h"
#include "slurmctld/core/test/devices.h"
#include "wire/proto/alloc.h"

#define CONF(nodes) \
	"ClusterName=test\nSlurmctldHost=ctl\nSlurmUser=root\nSelectType=select/cons_tres\n" \
	"SelectTypeParameters=CR_Core\nGresTypes=gpu\nReturnToService=2\n" \
	"NodeName=" nodes " CPUs=4 Gres=gpu:2\nPartitionName=p Nodes=ALL Default=YES\n"

static struct world w;

static const struct kill_job_msg *order_for(const char *node, uint32_t id)
{
	const struct effect *e;

	register_node(&w, node, 6000, &(struct step_id_members){ .job_id = id, .step_id = STEP_EXTERN }, 1);
	e = find_effect(&w, EFF_NODES, REQUEST_TERMINATE_JOB);
	return e ? e->body : NULL;
}

int main(void)
{
	const struct kill_job_msg *m;
	struct job_desc_msg *d;
	uint32_t id;

	world_begin(&w, CONF("c[1-3]"));
	for (uint32_t i = 0; i < w.c->node_count; i++)
		register_with(&w, w.c->node[i]->name, &(struct record){ "gpu", NULL, 2, NULL, CONF_GRES_FILE }, 1);
	d = desc(&w, true);
	d->min_nodes = d->max_nodes = d->min_cpus = d->num_tasks = 2;
	d->comment = "noted";
	d->req_nodes = "c[1-2]";
	d->tres_per_node = "gres/gpu:1";
	d->spank_job_env = (const char *[]){ "SPANK_A=1" };
	d->spank_job_env_count = 1;
	id = submit(&w, d);
	sched(&w);
	batch_complete(&w, id, 3 << 8);
	clean(&w, id);
	tick_through(&w, 30);
	for (int restarts = 0; restarts < 2; restarts++) {
		node_move(w.c, node_find(w.c, "c2"), NODE_STATE_DOWN | NODE_STATE_NO_RESPOND);
		m = order_for("c2", id);
		ok(m && streq(m->nodes, "c[1-2]"), "the nodes of the job");
		ok(m && m->job_gres_prep_count == 1 && m->job_gres_prep->node_cnt == 2 && m->job_gres_prep->has_bit_alloc &&
		   bitset_count(m->job_gres_prep->gres_bit_alloc[1]) == 1, "its devices on each");
		ok(m && m->exit_code == 3 << 8 && m->spank_job_env_count == 1, "its exit code, and the variables of plugins");
		ok(m && m->has_cred && streq(m->cred.cred.job_partition, "p") && streq(m->cred.cred.job_comment, "noted") &&
		   m->cred.cred.job_nhosts == 2 && streq(m->cred.cred.job_hostlist, "c[1-2]"), "and the credential, with its partition and comment");
		m = order_for("c3", id);
		ok(m && streq(m->nodes, "c3") && !m->job_gres_prep_count, "a node that was not the job's hears of itself alone");
		world_restart(&w);
	}
	world_edit(&w, strdup(CONF("c[2-3]")), false);
	m = order_for("c2", id);
	ok(m && m->exit_code == 3 << 8 && m->spank_job_env_count == 1, "when another node of the job was removed, the exit code is still told");
	world_end(&w);
	return tap_done();
}
