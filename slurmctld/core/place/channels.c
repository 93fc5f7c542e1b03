/* SPDX-License-Identifier: Apache-2.0
 *
 * SwitchType=switch/nvidia_imex: each job has a channel of its own, by which its GPUs share memory across nodes.
 * A job keeps it until its nodes are clean.  Which are taken is read from the jobs. */
#include "conf/suboptions.h"
#include "slurmctld/core/place/place.h"

static struct bitset *channels_free(const struct core *c)
{
	uint32_t count = (uint32_t)conf_sub_number(c->conf, CONF_SUB(switchparameters, imex_channel_count));
	struct placer *s = c->placer;

	if (s->channels && s->channels->bits == count + 1 && s->channels_gen == s->holders_gen)
		return s->channels;
	bitset_free(s->channels);
	s->channels = bitset_new(count + 1);
	s->channels_gen = s->holders_gen;
	bitset_set_range(s->channels, 1, count);        /* 0 is the driver's own */
	for (const struct holder *h = s->holders; h; h = h->next)
		if (job_channel(h->job) <= count)
			bitset_clear(s->channels, job_channel(h->job));
	return s->channels;
}

bool channels_suffice(const struct core *c, const struct job *j)
{
	const struct job *leader = het_leader(c, j);
	uint32_t needed = 0;

	for (const struct job *k = leader ? leader : j; k; k = k->ties->het_next)
		needed++;
	return bitset_count(channels_free(c)) >= needed;
}

void channel_give(struct core *c, struct job *j)
{
	uint32_t channel = conf_has_imex(c->conf) ? bitset_next(channels_free(c), 0) : UINT32_MAX;

	job_channel_set(j, channel == UINT32_MAX ? 0 : channel);
	if (channel != UINT32_MAX)
		bitset_clear(c->placer->channels, channel);
}
