/* SPDX-License-Identifier: Apache-2.0
 *
 * The files beside the slurm.conf of a virtual cluster: four networks that a partition may name, and resources
 * that belong to parts of the cluster. */
#include "slurmctld/sim/vcluster.h"

#include "conf/parse.h"

static const char topology[] =
	"- topology: flat\n  cluster_default: true\n  flat: true\n"
	"- topology: tree\n  tree:\n    switches:\n"
	"      - {switch: top, children: \"s[1-3]\"}\n"
	"      - {switch: s1, nodes: \"c[1,3]\"}\n"
	"      - {switch: s2, nodes: \"c[2,4]\"}\n"
	"      - {switch: s3, nodes: \"c5,q1\"}\n"
	"- topology: block\n  block:\n    block_sizes: [2, 4]\n    blocks:\n"
	"      - {block: b1, nodes: \"c[1-2]\"}\n"
	"      - {block: b2, nodes: \"c[3-4]\"}\n"
	"      - {block: b3, nodes: \"c5,q1\"}\n"
	"- topology: ring\n  ring:\n    rings:\n"
	"      - {ring: r1, nodes: \"c[3,1,2,4]\"}\n"
	"      - {ring: r2, nodes: \"c5,q1\"}\n"
	"- topology: torus\n  torus3d:\n    toruses:\n"
	"      - name: pod\n        dims: {x: 3, y: 2, z: 1}\n        nodes: c[1-5],q1\n        placements:\n"
	"          - dims: {x: 1, y: 1, z: 1}\n"
	"          - dims: {x: 2, y: 1, z: 1}\n"
	"          - dims: {x: 3, y: 1, z: 1}\n";

static const char resources[] =
	"- resource: flat\n  mode: MODE_2\n  layers:\n"
	"    - {nodes: [\"c[1-5]\"], count: 4}\n"
	"    - {nodes: [\"c[1-2]\"], count: 2}\n"
	"- resource: natural\n  mode: MODE_1\n  layers:\n"
	"    - {nodes: [\"c[1-2]\"], count: 2}\n"
	"    - {nodes: [\"c[3-5]\"], count: 3}\n";

static enum err file_read(void *ctx, const char *path, char **text, struct err_text *why)
{
	const char *slurm_conf = ctx, *found = NULL;

	(void)why;
	if (streq(path, "slurm.conf"))
		found = slurm_conf;
	else if (streq(path, "./topology.yaml") && strstr(slurm_conf, "Topology="))
		found = topology;
	else if (streq(path, "./resources.yaml") && strstr(slurm_conf, WITH_RESOURCES))
		found = resources;
	*text = found ? mem_strdup(found) : NULL;
	return E_OK;
}

struct conf *files_read(const char *slurm_conf)
{
	const struct conf_reader reader = { file_read, conf_files.uid, (void *)(uintptr_t)slurm_conf, conf_topo_read, 0 };
	struct conf_problems problems = { 0 };
	struct conf *conf;

	if (conf_parse_reader(&reader, "slurm.conf", &conf, &problems) != E_OK) {
		printf("Bail out! conf: %s\n", problems.v[problems.count - 1].text);
		exit(1);
	}
	conf_problems_fini(&problems);
	return conf;
}
