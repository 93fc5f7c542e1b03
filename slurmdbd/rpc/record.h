/* SPDX-License-Identifier: Apache-2.0
 *
 * What the handlers of controllers' records share. */
#ifndef SLURMDBD_RPC_RECORD_H
#define SLURMDBD_RPC_RECORD_H

#include "slurmdbd/rpc/rpc.h"

struct dbd_job_start;

enum { TEXT_ENV, TEXT_SCRIPT };         /* kinds in table text */
#define JOB_START_RECEIVED 0x10u        /* in a job's flags: its start was heard of */

/* The sender's cluster; 0 (with words for the answer) when it is not registered. */
int64_t record_cluster(struct request *r);
/* A job's number in the database, by what is known of it; 0: it is not there. */
int64_t record_job_find(struct request *r, int64_t cl, uint64_t db_index, uint32_t job,
			int64_t submit);
/* Its end or a step came first: make a row from what that says.  0: not possible. */
int64_t record_job_missing(struct request *r, int64_t cl, const struct dbd_job_start *m);
/* Usage since then has to be added up again. */
void roll_again(struct request *r, int64_t cl, int64_t since);
/* The wckey of a job whose association is given; *name is the one asked for, and
 * becomes the default's when there is none. */
int64_t wckey_of_job(struct request *r, const char *cluster, uint32_t assoc, const char **name);

#endif
