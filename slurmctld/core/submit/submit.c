/* SPDX-License-Identifier: Apache-2.0
 *
 * From a request to a job record: every check, in the order in which stock
 * makes them, since the first failure is what the user reads.  Nothing of the
 * core changes here. */
#include <errno.h>
#include <limits.h>
#include <stdlib.h>

#include "conf/suboptions.h"
#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/job/jobs.h"
#include "slurmctld/core/place/extra.h"
#include "slurmctld/core/place/steps.h"
#include "slurmctld/core/state/job_texts.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/node_functions.h"
#include "slurmctld/core/state/resv.h"
#include "slurmctld/core/state/tres.h"
#include "slurmctld/core/submit/pbs.h"
#include "slurmctld/core/submit/submit_i.h"
#include "wire/base/hostlist.h"
#include "wire/proto/assoc.h"
#include "wire/proto/job.h"

enum err submit_valid_id(const struct core_event *ev, const struct job_desc_msg *d, uint32_t *uid,
			 uint32_t *gid)
{
	*uid = d->user_id;
	*gid = d->group_id;
	if (wire_version_in(ev->caller.version, UNTIL(23_02))) {
		/* "whoever signed", as libslurm of 22.05 has it */
		if (*uid == NO_VAL)
			*uid = ev->caller.uid;
		if (*gid == NO_VAL)
			*gid = ev->caller.gid;
	}
	if (*uid == NO_VAL || *gid == NO_VAL)
		return E_USER_ID_MISSING;
	if (*uid == 99 && ev->caller.uid != 99) /* nobody: "whoever signed" */
		*uid = ev->caller.uid;
	if (*gid == 99 && ev->caller.gid != 99)
		*gid = ev->caller.gid;
	if (ev->caller.root_or_slurm)
		return E_OK;
	if (*uid != ev->caller.uid)
		return E_USER_ID_MISSING;
	return *gid == ev->caller.gid ? E_OK : E_GROUP_ID_MISSING;
}

/* ---- the request alone ------------------------------------------------- */

/* The row of a job is written whenever anything of it changes: longer arguments are
 * not in it. */
#define ARGV_IN_ROW 4096

static bool too_long(const char *s, size_t max)
{
	return s && strlen(s) > max;
}

#define NUMBER(word) ((size_t)conf_sub_number(c->conf, CONF_SUB(schedulerparameters, word)))

/* Lists of strings: no program could be started with more than its whole command line. */
static bool list_too_long(const char *const *v, uint32_t n, size_t max)
{
	size_t sum = 0;

	for (uint32_t i = 0; i < n; i++)
		sum += v[i] ? strlen(v[i]) + 1 : 1;
	return sum > max;
}

bool submit_argv_is_long(const struct job_desc_msg *d)
{
	/* nor can one that has the letter between arguments be in the row */
	for (uint32_t i = 0; i < d->argv_count; i++)
		if (d->argv[i] && strchr(d->argv[i], 0x1f))
			return true;
	return list_too_long(d->argv, d->argv_count, ARGV_IN_ROW);
}

enum err submit_lengths(const struct core *c, const struct job_desc_msg *d)
{
	size_t line = NUMBER(max_submit_line_size);
	/* Without a script only the command is kept of a long list.  srun has the whole file of --multi-prog in it. */
	uint32_t kept = d->script || !d->argv_count ? d->argv_count : 1;

	for (enum job_string s = 0; s < JS_COUNT; s++)
		if (too_long(job_text_told(s, d),
			     job_texts[s].limit == TEXT_LINE ? line : job_texts[s].limit))
			return E_PATHNAME_TOO_LONG;
	if (too_long(d->origin_cluster, 1024) || too_long(d->script, NUMBER(max_script_size)) ||
	    list_too_long(d->argv, kept, line) ||
	    list_too_long(d->spank_job_env, d->spank_job_env_count, line))
		return E_PATHNAME_TOO_LONG;
	return E_OK;
}

enum err submit_rights(const struct caller *who, struct job_desc_msg *d, struct err_text *why)
{
	if (who->vetted || who->root_or_slurm || who->super)
		return E_OK;
	if (!who->operator_) {
		if (d->priority != 0)
			d->priority = NO_VAL;
		if (d->nice < NICE_OFFSET)
			return E_INVALID_NICE;
	}
	if (d->admin_comment)
		return E_ACCESS_DENIED;
	return d->reboot && d->reboot != NO_VAL16 ?
		err_set(why, E_ACCESS_DENIED, "rebooting of nodes is only allowed for admins") : E_OK;
}

/* How many tasks and CPUs a request means. */
static void derive_size(struct draft *t)
{
	const struct job_desc_msg *d = t->d;

	if (t->num_tasks != NO_VAL)
		t->bitflags |= JOB_NTASKS_SET;
	if (d->cpus_per_task != NO_VAL16)       /* commands say so themselves, libslurm and slurmrestd do not */
		t->bitflags |= JOB_CPUS_SET;
	if (t->min_nodes == NO_VAL)
		t->min_nodes = 1;
	if (t->num_tasks == NO_VAL) {
		if (d->ntasks_per_tres != NO_VAL16)
			t->num_tasks = t->min_nodes * d->ntasks_per_tres;
		else if (d->ntasks_per_node != NO_VAL16)
			t->num_tasks = t->min_nodes * d->ntasks_per_node;
	}
	if (d->overcommit != NO_VAL8)
		return;
	/* whole tasks, where a program has named CPUs alone */
	if (t->num_tasks == NO_VAL && !(d->bitflags & JOB_CPUS_SET) && t->min_cpus < NO_VAL - NO_VAL16 &&
	    value_or16(d->cpus_per_task, 0) && t->min_cpus % d->cpus_per_task)
		t->min_cpus += d->cpus_per_task - t->min_cpus % d->cpus_per_task;
	if (t->min_cpus != NO_VAL && (t->num_tasks == NO_VAL || t->num_tasks <= t->min_cpus))
		return;
	t->min_cpus = t->num_tasks != NO_VAL ? t->num_tasks : t->min_nodes;
	if (d->cpus_per_task != NO_VAL16)
		t->min_cpus *= d->cpus_per_task;
	if (t->max_cpus != NO_VAL && t->max_cpus < t->min_cpus)
		t->max_cpus = t->min_cpus;
}

static enum err check_features(struct core *c, const struct job_desc_msg *d)
{
	enum err rc = E_OK;
	struct feat_expr f;

	if (d->features && *d->features)
		rc = feature_constraint(c, d->features, false, &f, NULL);
	if (rc == E_OK && d->prefer && *d->prefer)
		rc = feature_prefer_valid(c, d->prefer);
	arena_reset(&c->placer->mem);
	return rc;
}

/* -m arbitrary names a node for each task; since 25.11 that is checked at once. */
static bool places_are_tasks(const struct draft *t)
{
	const struct job_desc_msg *d = t->d;
	struct arena mem = { 0 };
	char **names;
	uint32_t n;
	bool good;

	if (d->task_dist == NO_VAL || (d->task_dist & DIST_NODE_MASK) != DIST_ARBITRARY || !d->req_nodes ||
	    !wire_version_in(t->ev->caller.version, SINCE(25_11)))
		return true;
	good = hostlist_expand(d->req_nodes, &mem, &names, &n, NULL) || n == d->num_tasks;
	arena_fini(&mem);
	return good;
}

static enum err check_request(struct core *c, struct draft *t)
{
	const struct job_desc_msg *d = t->d;
	enum err rc = submit_rights(&t->ev->caller, t->d, t->why);

	t->priority = d->priority;
	t->nice = d->nice;
	if (rc != E_OK)
		return rc;
	if ((d->task_dist & DIST_NODE_MASK) == DIST_ARBITRARY && d->num_tasks == NO_VAL &&
	    d->task_dist != NO_VAL)
		return err_set(t->why, E_BAD_TASK_COUNT,
			       "task count required for arbitrary distribution");
	rc = ports_check(c, d);
	if (rc == E_OK)
		rc = submit_lengths(c, d);
	if (rc == E_OK)
		rc = check_features(c, d);
	if (rc != E_OK)
		return rc;
	if (d->mail_user && !mail_address_harmless(d->mail_user))
		return err_set(t->why, (enum err)EINVAL, "--mail-user: not a mail address");
	rc = wishes_read(c, d, &t->wishes, t->why);
	if (rc == E_OK && t->wishes)
		rc = memory_learnt(c, t);
	if (rc == E_OK)
		rc = array_again(c, t);
	if (rc != E_OK)
		return rc;
	if (d->array_inx && *d->array_inx) {
		if (!t->batch)
			return E_INVALID_ARRAY;
		rc = array_parse(d->array_inx, c->conf->maxarraysize, &t->array);
		if (rc != E_OK)
			return rc;
		if (conf_sub_set(c->conf, CONF_SUB(schedulerparameters, max_array_tasks)) && t->array->total > NUMBER(max_array_tasks))
			return E_INVALID_ARRAY;
	}
	if (d->x11 && !(c->conf->prologflags & PROLOG_FLAG_X11))
		return E_X11_NOT_AVAIL;
	if (d->wckey && *d->wckey == '*')       /* that marks a default */
		return E_INVALID_WCKEY;
	if (d->bitflags & EXPEDITED_REQUEUE && !conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, enable_expedited_requeue)))
		return E_NOT_SUPPORTED;
	if (d->req_nodes && d->min_nodes == NO_VAL) {
		struct bitset *set = bitset_new(c->node_count);

		rc = nodes_parse(c, d->req_nodes, set, NULL);
		t->min_nodes = bitset_count(set);
		bitset_free(set);
		if (rc != E_OK)
			return E_INVALID_NODE_NAME;
	}
	derive_size(t);
	return E_OK;
}

/* ---- memory ------------------------------------------------------------ */

static enum err check_memory(struct core *c, struct draft *t)
{
	bool any = false, all = true;

	if (t->mem == NO_VAL64) {
		t->mem = mem_default(c, t->part[0]);
	} else {
		t->bitflags |= JOB_MEM_SET;
		for (uint32_t i = 0; i < t->part_count && c->conf->enforcepartlimits; i++) {
			bool fits = mem_limit_desc(c, t->part[i], t->d, t->mem,
						    t->num_tasks);

			any |= fits;
			all &= fits;
		}
		if (c->conf->enforcepartlimits &&
		    !(c->conf->enforcepartlimits == ENFORCE_ALL ? all : any))
			return E_INVALID_TASK_MEMORY;
	}
	if (t->mem == MEM_PER_CPU)
		t->mem = 0;
	return E_OK;
}

/* ---- the rest ---------------------------------------------------------- */

/* Seconds between two looks at tasks: "10" or "task=10"; -1 when it says none. */
static long task_frequency(const char *text)
{
	const char *at = text ? strcasestr(text, "task=") : NULL;

	if (at)
		return strtol(at + 5, NULL, 10);
	return text && *text >= '0' && *text <= '9' ? strtol(text, NULL, 10) : -1;
}

/* Who has a limit on memory is looked at as often as the site wants. */
static bool acctg_freq_valid(const struct core *c, const struct draft *t)
{
	long site = task_frequency(c->conf->jobacctgatherfrequency);
	long own = task_frequency(t->d->acctg_freq);

	return !t->mem || site <= 0 || own < 0 || (own > 0 && own <= site);
}

static enum err check_job(struct core *c, struct draft *t)
{
	const struct job_desc_msg *d = t->d;
	bool container = (d->container && *d->container) || (d->container_id && *d->container_id);
	bool external = d->bitflags & EXTERNAL_JOB;     /* resources that others than Slurm use */
	enum err rc;

	if (external && d->script)
		return E_INVALID_EXTERNAL_JOB;
	if (t->batch && !d->script && !external)
		return E_JOB_SCRIPT_MISSING;
	if (d->script && d->x11)
		return E_X11_NOT_AVAIL;
	if (!container && !external && (!d->work_dir || !*d->work_dir))
		return E_INVALID_BLOCK_STATE;   /* 2063: MISSING_WORK_DIR since 23.11 */
	/* --signal=R: to give way is to be preempted, since 24.11 */
	if (d->warn_flags & KILL_JOB_RESV && !c->conf->preemptmode && wire_version_in(t->ev->caller.version, SINCE(24_11)))
		return E_PREEMPTION_REQUIRED;
	if (d->step_id.job_id != NO_VAL) {
		if (!t->ev->caller.root_or_slurm || !d->step_id.job_id)
			return E_INVALID_JOB_ID;
		if (job_find(c, d->step_id.job_id))
			return E_DUPLICATE_JOB_ID;
	}
	if (t->nice == NO_VAL)
		t->nice = NICE_OFFSET;
	rc = check_memory(c, t);
	return rc == E_OK && !acctg_freq_valid(c, t) ? E_D_INVALID_ACCT_FREQ : rc;
}

static enum err check_gres(struct core *c, struct draft *t)
{
	struct job_desc_msg *d = t->d;
	const struct gres_texts x = {
		.cpus_per = d->cpus_per_tres, .mem_per = d->mem_per_tres,
		.per_job = d->tres_per_job, .per_node = d->tres_per_node,
		.per_socket = d->tres_per_socket, .per_task = d->tres_per_task,
	};
	const char *texts[] = { x.per_job, x.per_node, x.per_socket, x.per_task };
	struct gres_shape s = {
		.min_nodes = t->min_nodes, .max_nodes = t->max_nodes, .num_tasks = t->num_tasks,
		.min_cpus = t->min_cpus, .ntasks_per_node = d->ntasks_per_node,
		.ntasks_per_socket = d->ntasks_per_socket, .ntasks_per_tres = d->ntasks_per_tres,
		.sockets_per_node = d->sockets_per_node, .cpus_per_task = d->cpus_per_task,
	};
	enum err rc;

	for (size_t i = 0; i < 4; i++)
		if (!licenses_are_tres(c, texts[i]))
			return E_INVALID_TRES;
	if (!per_task_is_counted(d->tres_per_task) || !tres_bind_valid(d->tres_bind) || !tres_freq_valid(d->tres_freq))
		return E_INVALID_TRES;
	/* --gres-flags=one-task-per-sharing is for jobs that may have parts of several GPUs */
	if (d->bitflags & GRES_ONE_TASK_PER_SHARING &&
	    !(c->conf->selecttypeparameters & CR_MULTIPLE_SHARING_GRES_PJ))
		return E_INVALID_GRES;
	rc = gres_shape_settle(c, &x, &s, NULL);
	if (rc != E_OK)
		return rc;
	t->min_nodes = s.min_nodes;
	t->max_nodes = s.max_nodes;
	t->num_tasks = s.num_tasks;
	t->min_cpus = s.min_cpus;
	/* for a range of nodes, and with -O, the client has counted the CPUs of one task at most */
	if ((x.per_job || x.per_node || x.per_socket) && d->num_tasks == NO_VAL &&
	    d->ntasks_per_node != NO_VAL16 && s.cpus_per_task != NO_VAL16) {
		uint64_t cpus = (uint64_t)s.num_tasks * s.cpus_per_task;

		t->min_cpus = cpus > t->min_cpus && cpus < NO_VAL ? (uint32_t)cpus : t->min_cpus;
	}
	if (t->max_cpus != NO_VAL && t->max_cpus < t->min_cpus)
		t->max_cpus = t->min_cpus;
	d->ntasks_per_node = s.ntasks_per_node;
	d->ntasks_per_socket = s.ntasks_per_socket;
	d->sockets_per_node = s.sockets_per_node;
	d->cpus_per_task = s.cpus_per_task;
	return E_OK;
}

static enum err check_nodes(struct core *c, struct draft *t)
{
	struct bitset *exc = NULL;
	enum err rc = E_OK;

	if (t->d->exc_nodes) {
		exc = bitset_new(c->node_count);
		if (nodes_parse(c, t->d->exc_nodes, exc, NULL) != E_OK)
			rc = E_INVALID_NODE_NAME;
		else if (t->req && bitset_count(t->req) <= t->min_nodes &&
			 bitset_overlap(exc, t->req))
			rc = E_INVALID_NODE_NAME;
	}
	bitset_free(exc);
	if (rc == E_OK && t->max_nodes != NO_VAL && t->max_nodes && t->max_nodes < t->min_nodes)
		rc = E_INVALID_NODE_COUNT;
	/* it has more nodes than tasks: by its GPUs, or by its own word, which Slurm refuses from 26.05 on */
	if (rc == E_OK && t->d->num_tasks && t->d->num_tasks < t->min_nodes && t->num_tasks < t->min_nodes &&
	    (t->d->tres_per_job || (t->d->min_nodes == t->min_nodes && wire_version_in(t->ev->caller.version, SINCE(26_05)))))
		rc = E_BAD_TASK_COUNT;
	return rc == E_OK && (t->few_tasks || !places_are_tasks(t)) ? E_BAD_TASK_COUNT : rc;
}

static enum err check_all(struct core *c, struct draft *t)
{
	enum err rc = check_request(c, t);

	if (rc == E_OK)
		rc = submit_parts(c, t);
	if (rc == E_OK)
		rc = check_job(c, t);
	if (rc == E_OK) {
		char *all = licenses_total(t->d->licenses, t->d->tres_per_task, t->num_tasks);
		unsigned allowed = conf_sub_set(c->conf, CONF_SUB(schedulerparameters, allow_zero_lic)) ?
				   LICENSES_BEYOND : 0;

		t->licenses = licenses_in_full(c, all);
		free(all);
		if (t->licenses && !licenses_valid(c, t->licenses, allowed))
			rc = E_INVALID_LICENSES;
	}
	if (rc == E_OK)
		rc = check_gres(c, t);
	return rc == E_OK ? submit_burst(c, t) : rc;
}

/* A QOS is a row of the database. */
static bool accounting_stored(const struct core *c)
{
	const char *type = c->conf->accountingstoragetype;

	return type && streq(type, "accounting_storage/slurmdbd");
}

/* ---- the record -------------------------------------------------------- */

static void list_join(struct job *j, enum job_string s, const char *const *v, uint32_t n)
{
	size_t len = 1;
	char *text, *p;

	for (uint32_t i = 0; i < n; i++)
		len += (v[i] ? strlen(v[i]) : 0) + 1;
	p = text = mem_alloc(len);
	for (uint32_t i = 0; i < n; i++) {
		p = stpcpy(p, v[i] ? v[i] : "");
		*p++ = 0x1f;
	}
	*p = '\0';
	job_str_set(j, s, text);
	free(text);
}

void submit_nodes_sort(const struct core *c, struct job *j, enum job_string s)
{
	struct arena mem = { 0 };
	char **names, *text;
	uint32_t n;

	if (job_str(j, s) && node_functions_expand(c, job_str(j, s), &mem, &names, &n, NULL) == E_OK) {
		text = hostlist_compress_sorted((const char *const *)names, n);
		job_str_set(j, s, text);
		free(text);
	}
	arena_fini(&mem);
}

/* Whose mail it is, asked for or not. */
void submit_mail_user(const struct core *c, struct job *j, const struct core_event *ev)
{
	const struct slurmdb_user_rec *known = account_user(c, j->uid);
	const char *domain = c->conf->maildomain;
	const char *user = j->uid == ev->caller.uid ? ev->caller.user : known ? known->name : ev->caller.owner;
	char name[400];

	if (job_str(j, JS_MAIL_USER) || !user || !*user)
		return;
	snprintf(name, sizeof name, "%s%s%.300s", user, domain && *domain ? "@" : "",
		 domain ? domain : "");
	job_str_set(j, JS_MAIL_USER, name);
}

/* A key of one's own that nobody has chosen */
static void set_wckey(const struct core *c, struct job *j)
{
	if (c->conf->trackwckey && !job_str(j, JS_WCKEY))
		job_str_set(j, JS_WCKEY, "*");
}

void account_str_set(struct job *j, enum job_string which, const char *name)
{
	char *text = mem_strdup(name);

	for (char *p = text; p && *p; p++)
		if (*p >= 'A' && *p <= 'Z')
			*p |= 0x20;
	job_str_set(j, which, text);
	free(text);
}

/* Where srun or salloc shall connect to when a program of the job opens a window: the
 * port, 0 for a socket file, and the host or file. */
static void x11_set(struct job *j, const struct job_desc_msg *d)
{
	char *target = mem_printf("%u %s", d->x11_target_port, d->x11_target ? d->x11_target : "");

	job_str_set(j, JS_X11_COOKIE, d->x11_magic_cookie);
	job_str_set(j, JS_X11_TARGET, target);
	free(target);
}

static void copy_strings(const struct core *c, struct job *j, const struct draft *t)
{
	const struct job_desc_msg *d = t->d;

	for (enum job_string s = 0; s < JS_COUNT; s++) {
		const char *text = job_text_told(s, d);

		if (job_texts[s].form == TEXT_LOWER)
			account_str_set(j, s, text);
		else if (job_texts[s].form == TEXT_EXPRESSION)
			feature_str_set(j, s, text);
		else if (job_texts[s].form != TEXT_APART)
			job_str_set(j, s, text);
	}
	job_str_set(j, JS_ALLOC_NODE, t->alloc_node);
	job_str_set(j, JS_LICENSES, t->licenses);
	job_str_set(j, JS_WISHES, t->wishes);
	if (t->has_buffer) {
		burst_state_put(j, BURST_PENDING);
		burst_size_put(j, &t->buffer);
	}
	/* the order of the names means something to "arbitrary" only */
	if ((d->task_dist & DIST_NODE_MASK) != DIST_ARBITRARY)
		submit_nodes_sort(c, j, JS_REQ_NODES);
	if (!accounting_stored(c))      /* without a database no QOS exists */
		job_str_set(j, JS_QOS, NULL);
	if (d->argv_count)
		job_str_set(j, JS_COMMAND, d->argv[0]);
	if (!submit_argv_is_long(d))    /* else they are kept with the script */
		list_join(j, JS_ARGV, d->argv, d->argv_count);
	list_join(j, JS_SPANK_ENV, d->spank_job_env, d->spank_job_env_count);
	if (d->x11)
		x11_set(j, d);
}

void submit_parts_set(struct job *j, const struct draft *t)
{
	char names[4096] = "";
	size_t len = 0;

	for (uint32_t i = 0; i < t->part_count; i++) {
		int n = snprintf(names + len, sizeof(names) - len, "%s%s", i ? "," : "",
				 t->part[i]->name);

		if (n < 0 || (size_t)n >= sizeof(names) - len)
			break;
		len += (size_t)n;
	}
	j->part = t->part[0];
	job_str_set(j, JS_PARTITION, names);
}

static uint16_t submit_or16(uint16_t v, uint16_t unset, uint16_t dflt)
{
	return v == unset ? dflt : v;
}

static void copy_layout(struct core *c, struct job *j, const struct draft *t)
{
	const struct job_desc_msg *d = t->d;
	struct job_rare *rare = job_rare(j);

	rare->ntasks_per_node = submit_or16(d->ntasks_per_node, NO_VAL16, 0);
	rare->ntasks_per_socket = submit_or16(d->ntasks_per_socket, NO_VAL16, INFINITE16);
	rare->ntasks_per_core = d->ntasks_per_core == INFINITE16 ? TASKS_ON_THREADS : submit_or16(d->ntasks_per_core, NO_VAL16, INFINITE16);
	rare->ntasks_per_board = submit_or16(d->ntasks_per_board, NO_VAL16, 0);
	rare->ntasks_per_tres = d->ntasks_per_tres;
	rare->sockets_per_node = d->sockets_per_node;
	rare->cores_per_socket = d->cores_per_socket;
	rare->threads_per_core = d->threads_per_core;
	rare->boards_per_node = submit_or16(d->boards_per_node, NO_VAL16, 0);
	rare->sockets_per_board = submit_or16(d->sockets_per_board, NO_VAL16, 0);
	rare->plane_size = submit_or16(d->plane_size, NO_VAL16, 0);
	rare->core_spec = c->conf->allowspecresourcesusage ? d->core_spec : NO_VAL16;
	j->cpus_per_task = d->cpus_per_task == NO_VAL16 || !d->cpus_per_task ? 1 :
		d->cpus_per_task;
	rare->overcommit = d->overcommit == NO_VAL8 ? 0 : d->overcommit;
	j->num_tasks = t->num_tasks == NO_VAL ? 0 : t->num_tasks;
	j->pn_min_cpus = submit_or16(d->pn_min_cpus, NO_VAL16, 1);
	if (!j->pn_min_cpus)
		j->pn_min_cpus = 1;
	if (rare->ntasks_per_node && !rare->overcommit && j->num_tasks > 1) {
		uint32_t n = (uint32_t)j->cpus_per_task * rare->ntasks_per_node;

		if (n > j->pn_min_cpus && n < NO_VAL16)
			j->pn_min_cpus = (uint16_t)n;
	}
	if (j->cpus_per_task > j->pn_min_cpus)
		j->pn_min_cpus = j->cpus_per_task;
	j->min_nodes = t->min_nodes;
	j->max_nodes = t->max_nodes == NO_VAL ? 0 : t->max_nodes;
	j->min_cpus = t->min_cpus == NO_VAL ? t->min_nodes : t->min_cpus;
	j->max_cpus = t->max_cpus;
	j->task_dist = d->task_dist == NO_VAL ? DIST_CYCLIC : d->task_dist;
	j->shared = rare->core_spec != NO_VAL16 ? JOB_SHARED_NONE : d->shared;
	if (d->reboot && d->reboot != NO_VAL16)
		j->shared = JOB_SHARED_NONE;
}

static void copy_scalars(struct core *c, struct job *j, const struct draft *t)
{
	const struct job_desc_msg *d = t->d;
	struct job_rare *rare = job_rare(j);

	j->uid = t->uid;
	j->gid = t->gid;
	j->batch = t->batch && d->script;
	j->bitflags = (t->bitflags | d->bitflags) & ~(BACKFILL_TEST | BF_WHOLE_NODE_TEST |
		JOB_KILL_HURRY | TRES_STR_CALC | JOB_WAS_RUNNING | CRON_JOB | JOB_DEPENDENT |
		BACKFILL_SCHED | JOB_NOTES);
	j->priority = t->priority;
	j->nice = t->nice;
	if (t->ev->caller.vetted && d->site_factor != NO_VAL)
		rare->site_factor = d->site_factor;
	j->time_limit_min = t->time_limit;
	rare->time_min_min = d->time_min && d->time_min != NO_VAL ? d->time_min : NO_VAL;
	/* With a deadline and no limit of its own it may be given any time. */
	if (d->deadline && d->deadline != NO_VAL && t->time_limit == NO_VAL &&
	    d->time_min == NO_VAL)
		rare->time_min_min = 1;
	j->pn_min_memory = t->mem;
	rare->pn_min_tmp_disk = d->pn_min_tmp_disk == NO_VAL ? 0 : d->pn_min_tmp_disk;
	rare->contiguous = submit_or16(d->contiguous, NO_VAL16, 0);
	rare->reboot = submit_or16(d->reboot, NO_VAL16, 0) != 0;
	j->requeue = d->requeue == NO_VAL16 ? c->conf->jobrequeue : d->requeue != 0;
	rare->wait_all_nodes = submit_or16(d->wait_all_nodes, NO_VAL16, 0);
	rare->kill_on_node_fail = submit_or16(d->kill_on_node_fail, NO_VAL16, 1);
	rare->mail_type = submit_or16(d->mail_type, NO_VAL16, 0);
	rare->warn_flags = d->warn_flags;
	rare->warn_signal = d->warn_signal;
	rare->warn_time = d->warn_time;
	j->alloc_resp_port = d->alloc_resp_port;
	j->other_port = d->other_port;
	rare->x11 = d->x11;
	rare->segment_size = submit_or16(d->segment_size, NO_VAL16, 0);
	rare->resv_port_cnt = d->resv_port_cnt;
	rare->oom_kill_step = d->oom_kill_step;
	rare->cpu_bind_type = submit_or16(d->cpu_bind_type, NO_VAL16, 0);
	rare->mem_bind_type = submit_or16(d->mem_bind_type, NO_VAL16, 0);
	rare->mem_update_delay = d->mem_update_delay;
	rare->mem_update_margin = d->mem_update_margin;
	j->open_mode = d->open_mode;
	j->start_protocol = wire_version_number(t->ev->caller.version);
	manager_wish(c, t->ev, j);
	rare->profile = d->profile;
	rare->cpu_freq_min = d->cpu_freq_min;
	rare->cpu_freq_max = d->cpu_freq_max;
	rare->cpu_freq_gov = d->cpu_freq_gov;
	rare->delay_boot = d->delay_boot == NO_VAL ? (uint32_t)NUMBER(delay_boot) : d->delay_boot;
	rare->req_switch = d->req_switch == NO_VAL ? 0 : d->req_switch;
	if (d->req_switch != NO_VAL)
		rare->wait4switch = switch_wait(c, d->wait4switch == NO_VAL ? INFINITE :
					     d->wait4switch);
	j->alloc_sid = d->alloc_sid;
	if (submit_or16(d->restart_cnt, NO_VAL16, 0))
		job_run(j)->restart_cnt = d->restart_cnt;
	j->submit_time = j->last_sched_eval = c->now;
	rare->begin_time = d->begin_time > c->now && d->begin_time != NO_VAL ? d->begin_time : 0;
	rare->deadline = d->deadline == NO_VAL ? 0 : d->deadline;
	j->peer = t->ev->caller.peer;
	if (remote_cluster(c, d->origin_cluster))
		j->bitflags |= JOB_REMOTE;
	j->time_last_active = c->now;
}

static void first_reason(struct core *c, struct job *j, const struct draft *t)
{
	if (j->priority == 0) {
		j->reason = t->d->priority == 0 ? WAIT_HELD_USER : WAIT_HELD;
	} else {
		j->direct_prio = j->priority != NO_VAL && j->priority != INFINITE;
		if (j->bitflags & JOB_DEPENDENT)
			j->reason = WAIT_DEPENDENCY;
		else if (j->rare->begin_time > c->now)
			j->reason = WAIT_TIME;
	}
	if (!j->priority || j->bitflags & JOB_DEPENDENT)
		return;
	j->eligible_time = j->rare->begin_time > c->now ? j->rare->begin_time : c->now;
	if (t->batch)
		j->accrue_time = j->eligible_time;
}

/* The later checks.  Those of the accounts need the job's record, and stock makes the others after them. */
static enum err check_record(struct core *c, struct job *j, struct draft *t)
{
	const struct job_desc_msg *d = t->d;
	enum err rc;

	j->array = t->array;            /* its tasks count */
	rc = assoc_job_enter(c, t->ev, j, 0);
	if (rc == E_OK)
		rc = assoc_job_limits(c, j, t->why);
	j->array = NULL;
	if (rc == E_OK)
		rc = check_nodes(c, t);
	if (rc == E_OK && d->wckey && !*d->wckey)       /* --wckey= is a key, too */
		job_str_set(j, JS_WCKEY, NULL);
	if (rc == E_OK)
		rc = mcs_label_set(c, j, t->ev->caller.labels, d->mcs_label);
	if (rc == E_OK)
		rc = depend_set(c, j, d->dependency, NULL);
	if (rc == E_OK && d->batch_features && *d->batch_features) {
		rc = feature_batch_valid(c, d->batch_features, d->features && *d->features ? d->features : d->prefer);
		arena_reset(&c->placer->mem);
	}
	if (rc == E_OK)
		rc = extra_job_valid(c, d->extra);
	if (rc != E_OK)
		return rc;
	job_qos_choose(c, j, false);
	return resv_job_valid(c, j, job_str(j, JS_RESERVATION), job_str(j, JS_QOS));
}

enum err submit_build(struct core *c, const struct core_event *ev, const struct job_desc_msg *d,
		      bool batch, struct job **out, struct err_text *why)
{
	struct job_desc_msg own = *d;   /* gres change some of its numbers */
	struct draft t = {
		.d = &own, .ev = ev, .batch = batch, .min_cpus = d->min_cpus,
		.max_cpus = d->max_cpus, .min_nodes = d->min_nodes, .max_nodes = d->max_nodes,
		.num_tasks = d->num_tasks, .time_limit = d->time_limit, .mem = d->pn_min_memory,
		.cpus_per_task = d->cpus_per_task, .why = why,
	};
	const char **tres[] = { &own.cpus_per_tres, &own.mem_per_tres, &own.tres_per_job, &own.tres_per_node, &own.tres_per_socket,
				&own.tres_per_task };
	enum err rc = submit_valid_id(ev, d, &t.uid, &t.gid);
	struct arena mem = { 0 };
	struct job *j = NULL;

	for (size_t i = 0; i < sizeof tres / sizeof *tres; i++)
		*tres[i] = tres_named(*tres[i], ev->caller.version, &mem);
	/* The credential's host, whatever the request says: AllocNodes= of a
	 * partition rests on it. */
	t.alloc_node = ev->caller.host;
	if (rc == E_OK && !*t.alloc_node)
		rc = E_INVALID_NODE_NAME;
	if (rc == E_OK)
		rc = pbs_request(c, &own, t.uid, &mem);
	if (rc == E_OK)
		rc = check_all(c, &t);
	if (rc != E_OK)
		goto out;
	j = job_new();
	copy_strings(c, j, &t);
	if (ev->hashes) {
		job_str_set(j, JS_SCRIPT_HASH, ev->hashes->script);
		job_str_set(j, JS_ENV_HASH, ev->hashes->env);
	}
	j->uid = t.uid;
	submit_mail_user(c, j, ev);
	if (t.uid == ev->caller.uid)
		job_str_set(j, JS_IDENTITY, ev->caller.identity);
	set_wckey(c, j);
	submit_parts_set(j, &t);
	copy_layout(c, j, &t);
	copy_scalars(c, j, &t);
	job_note_tres(c, j);
	rc = check_record(c, j, &t);
	if (rc != E_OK)
		goto out;
	submit_nodes_sort(c, j, JS_EXC_NODES);  /* after the checks: a short text can name very many nodes that do not exist */
	job_str_set(j, JS_ORIG_DEPENDENCY, job_str(j, JS_DEPENDENCY));
	if (j->priority && job_str(j, JS_DEPENDENCY) && depend_test(c, j) == DEPEND_MET)
		job_str_set(j, JS_DEPENDENCY, NULL);
	if (job_str(j, JS_DEPENDENCY))
		j->bitflags |= JOB_DEPENDENT;
	first_reason(c, j, &t);
	/* nobody looks before it is released */
	if (!j->priority && !t.array)
		j->bitflags |= JOB_DEPENDENT;
	job_note_tres(c, j);            /* of what was asked for */
	if (t.part_count == 1)
		job_memory_first(c, j);
	j->array = t.array;
	t.array = NULL;
	if (j->priority == NO_VAL || j->priority == INFINITE)
		j->priority = sched_priority(c, j);
	*out = j;
out:
	if (rc != E_OK)
		job_free(j);
	array_free(t.array);
	bitset_free(t.req);
	free(t.licenses);
	free(t.array_text);
	free(t.wishes);
	arena_fini(&mem);
	return rc;
}
