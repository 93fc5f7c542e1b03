/* SPDX-License-Identifier: Apache-2.0
 *
 * Between the files that make the page's JSON. */
#ifndef SLURMCTLD_HTTP_PAGES_I_H
#define SLURMCTLD_HTTP_PAGES_I_H

#include <json-c/json.h>

#include "slurmctld/http/pages.h"
#include "slurmctld/show/view.h"
#include "wire/types.h"

struct job_info_members;

/* ---- pages.c ----------------------------------------------------------- */
/* May who asks see what PrivateData hides from ordinary users? */
bool page_hides(const struct http_call *k, uint16_t what);
/* What is no UTF-8 is made so; nothing is put for an empty text. */
void put_text(struct json_object *o, const char *key, const char *value);
void put_number(struct json_object *o, const char *key, uint64_t value);
/* Whose that uid is; nothing is put for nobody's. */
void put_user(struct json_object *o, const char *key, uint32_t uid);
/* The answer; o is freed. */
void page_json(struct http_call *k, struct json_object *o);
uint64_t arg_number(const struct http_call *k, const char *name, uint64_t otherwise);

/* Calls each with every record of the answer's pieces. */
void records_read(const struct answer *a, const struct wire_desc *d,
		  void (*each)(void *arg, const void *msg), void *arg);
/* May the call (arg) see this job? */
enum view_choice queue_choose(const struct core *c, const void *object, void *arg);
/* May the caller see a job of that owner, account and partition?  p may be NULL. */
bool page_shows_job(const struct http_call *k, uint32_t owner, const char *account, const struct part *p);
void job_id_text(const struct job_info_members *j, char *id, size_t size);
struct json_object *job_json(const struct job_info_members *j, const char *id, const char *user);

/* ---- job_page.c --------------------------------------------------------- */
/* "batch", "0"; perhaps in text. */
const char *page_step_name(uint32_t id, char *text, size_t size);

/* ---- live.c: what running jobs use -------------------------------------- */
/* Have the job's nodes asked; then(k) follows when they have answered, or are slow. */
void live_ask(struct http_call *k, const struct job *j, void (*then)(struct http_call *k));
/* GPUs that it has, and what it uses as far as its nodes have said so. */
void live_put(struct http_call *k, struct json_object *o, const struct job *j);
/* For the cluster's page: jobs with GPUs that they do not use. */
struct json_object *gpus_unused_json(struct http_call *k);

/* ---- accounts.c: questions to the accounting service --------------------- */
/* Each asks in a worker and leaves its answer in k->found (memory of k), or NULL when the
 * service does not know it or is away (k->away); then(k) follows on the main thread. */
typedef void accounts_then(struct http_call *k);
/* A job with its steps: struct slurmdb_job_rec.  task NO_VAL: of no array. */
void accounts_job(struct http_call *k, uint32_t id, uint32_t task, accounts_then *then);
/* What users used of their accounts since the month began: struct used_list, with one entry or
 * two for each of them. */
void accounts_usage(struct http_call *k, accounts_then *then);

struct usage_row {
	const char *user, *account;
	uint64_t today, month;          /* seconds of CPUs */
	uint64_t gpu_today, gpu_month;
	uint32_t now, gpu_now;          /* CPUs and GPUs that they have */
};
struct used_list {
	int64_t until, month_from;      /* what came after until is not counted yet */
	struct usage_row *v;
	uint32_t count;
};

#endif
