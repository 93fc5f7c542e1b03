/* SPDX-License-Identifier: Apache-2.0
 *
 * The size of a job's segments: its own, else DefSegmentSize of its partition, else that of the cluster. */
#include <stdlib.h>

#include "conf/topo.h"
#include "slurmctld/core/state/records.h"
#include "wire/base/words.h"

static uint16_t usual_size(const struct core *c, const struct part *p)
{
	const char *own = words_value(p->job_defaults, "DefSegmentSize");
	uint16_t size = own ? (uint16_t)strtoul(own, NULL, 10) : c->conf->defsegmentsize;
	const struct topo *t = size ? part_topo(c, p) : NULL;

	return t && t->kind != CONF_TOPO_FLAT && t->kind != CONF_TOPO_TREE ? size : 0;
}

static bool takes_default(const struct job *j)
{
	return !j->rare->segment_size && !(j->bitflags & JOB_SEGMENT_NONE);
}

uint16_t job_segment_size(const struct core *c, const struct job *j, const struct part *p)
{
	return p && job_is_pending(j) && takes_default(j) ? usual_size(c, p) : j->rare->segment_size;
}

void job_segment_keep(const struct core *c, struct job *j)
{
	uint16_t size = takes_default(j) ? usual_size(c, j->part) : 0;

	if (!size)
		return;
	job_rare(j)->segment_size = size;
	j->bitflags |= JOB_SEGMENT_USUAL;
}

void job_segment_forget(struct job *j)
{
	if (j->bitflags & JOB_SEGMENT_USUAL)
		job_rare(j)->segment_size = 0;
	j->bitflags &= ~JOB_SEGMENT_USUAL;
}
