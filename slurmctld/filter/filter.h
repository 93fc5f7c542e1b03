/* SPDX-License-Identifier: Apache-2.0
 *
 * JobSubmitPlugins: what a site wants to see, change or refuse before the core
 * gets a submission or a change of a job.
 *
 * A script runs in a thread of its own on copies of what it may look at, so a
 * slow one delays submissions and nothing else. */
#ifndef SLURMCTLD_FILTER_FILTER_H
#define SLURMCTLD_FILTER_FILTER_H

#include "slurmctld/ctld.h"

struct filter;
struct job_desc_msg;

/* Read JobSubmitPlugins of conf and the script: *out is NULL when there is nothing to ask. */
enum err filter_new(struct ctld *c, const struct conf *conf, struct filter **out,
		    struct err_text *why);
/* What filter_new() would say, for slurmctld -t. */
enum err filter_check(const struct conf *conf, struct err_text *why);
/* Requests that are with it go on. */
void filter_free(struct filter *f);
/* The jobs that r is about; 0: none that concern a filter. */
uint32_t filter_jobs_of(struct request *r, struct job_desc_msg **job);
/* Is r a request that the filters want to see first?  Then it is theirs, and
 * goes on to the core, or back to its sender, by itself. */
bool filter_take(struct ctld *c, struct request *r);
/* What the script said to the user (log_user) goes into the answer's body. */
void filter_message_add(struct request *r, uint16_t type, void *body);
/* The same before the text of a refusal; NULL: nobody said anything.  r may be NULL. */
const char *filter_message_before(const struct request *r, const char *text, struct arena *mem);

#endif
