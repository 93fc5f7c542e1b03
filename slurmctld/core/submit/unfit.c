/* SPDX-License-Identifier: Apache-2.0
 *
 * Why no node of a job's partitions will do, in stock's words.
 *
 * Stock looks at the nodes by weight, then in the order of slurm.conf, and remembers what the last one lacked; a
 * partition where one of them would do makes it forget that, and what is left after the last
 * partition is what users read. */
#include "slurmctld/core/submit/submit_i.h"

/* Without those that the job excludes, or that have not its features. */
static void nodes_looked_at(struct core *c, const struct job *j, struct bitset *set)
{
	const char *prefer = job_str(j, JS_PREFER), *features = job_str(j, JS_FEATURES);
	struct bitset *not = bitset_new(c->node_count);
	struct feat_expr f;

	if (prefer && *prefer)          /* those come first, and are all that is looked at */
		features = prefer;

	if (job_str(j, JS_EXC_NODES) && nodes_parse(c, job_str(j, JS_EXC_NODES), not, NULL) == E_OK)
		bitset_and_not(set, not);
	bitset_free(not);
	/* of a choice of features, or a number of nodes with each, all are looked at */
	if (features && feature_constraint(c, features, false, &f, NULL) == E_OK && f.alt_count == 1 && !f.need_count)
		bitset_and(set, f.alt[0]);
}

/* Is no node of the partition what the job wants of each?  *words becomes what the last one lacks, NULL when one will do. */
static bool none_suits(struct core *c, const struct job *j, const struct part *p, const char **words)
{
	struct bitset *set = bitset_new(c->node_count);
	uint32_t weight = 0;
	bool one = false;

	bitset_copy(set, p->nodes);
	nodes_looked_at(c, j, set);
	bitset_foreach(n, set) {
		const char *lacks = node_lacks(j, c->node[n]);

		one |= !lacks;
		if (one || c->node[n]->weight >= weight) {
			weight = c->node[n]->weight;
			*words = one ? NULL : lacks;
		}
	}
	bitset_free(set);
	arena_reset(&c->placer->mem);
	return !one;
}

bool unfit_everywhere(struct core *c, const struct job *j, const struct part *p)
{
	const char *words;

	return none_suits(c, j, p, &words);
}

void unfit_words(struct core *c, const struct job *j, struct err_text *why)
{
	struct part *part[JOB_PARTS_MAX];
	uint32_t parts = job_parts(c, j, part, JOB_PARTS_MAX);
	const char *words = NULL;

	for (uint32_t i = 0; i < parts; i++)
		(void)none_suits(c, j, part[i], &words);
	if (words)
		err_set(why, E_OK, "%s", words);
}
