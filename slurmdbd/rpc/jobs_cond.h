/* SPDX-License-Identifier: Apache-2.0
 *
 * What sacct's options become in SQL. */
#ifndef SLURMDBD_RPC_JOBS_COND_H
#define SLURMDBD_RPC_JOBS_COND_H

#include "slurmdbd/rpc/rpc.h"

struct slurmdb_job_cond;

#define JOBCOND_DUP             0x001u
#define JOBCOND_NO_STEP         0x002u
#define JOBCOND_NO_TRUNC        0x004u
#define JOBCOND_RUNAWAY         0x008u
#define JOBCOND_WHOLE_HET       0x010u
#define JOBCOND_NO_WHOLE_HET    0x020u
#define JOBCOND_NO_WAIT         0x040u
#define JOBCOND_NO_DEFAULT_TIME 0x080u
#define JOBCOND_SCRIPT          0x100u
#define JOBCOND_ENV             0x200u
#define JOBCOND_KV              0x400u

/* Stock's defaults for the times that the client left open. */
void jobs_cond_times(struct slurmdb_job_cond *c, int64_t now);
/* Append " AND ..." about job j (and association a, when private: only jobs of the
 * user and of accounts that he coordinates). */
void jobs_cond_add(struct query *q, struct request *r, const struct slurmdb_job_cond *c,
		   int64_t cl, bool own);

#endif
