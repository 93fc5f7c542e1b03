/* SPDX-License-Identifier: Apache-2.0
 *
 * How often a step is measured: --acctg-freq, or else JobAcctGatherFrequency. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmd/site/site.h"
#include "slurmd/stepd/step.h"
#include "slurmd/stepd/track/acct.h"
#include "wire/base/words.h"
#include "wire/proto/alloc.h"
#include "wire/proto/step.h"

static const char *acctg_freq(const struct step *s)
{
	return s->launch ? s->launch->acctg_freq : s->batch ? s->batch->acctg_freq : NULL;
}

long acct_task_sec(const struct step *s)
{
	long own = site_task_seconds(acctg_freq(s));
	long site = site_task_seconds(s->conf->jobacctgatherfrequency);

	if (!s->conf->jobacctgathertype)
		return 0;
	/* who is ended for too much memory is looked at as often as the site wants */
	if (site > 0 && (!own || own > site) && conf_sub_set(s->conf, CONF_SUB(jobacctgatherparams, OverMemoryKill)))
		return site;
	return own >= 0 ? own : site;
}

long acct_node_sec(const struct step *s, const char *word)
{
	const char *own = words_value(acctg_freq(s), word);
	const char *said = own ? own : words_value(s->conf->jobacctgatherfrequency, word);

	return said && atol(said) > 0 ? atol(said) : 0;
}
