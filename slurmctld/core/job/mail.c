/* SPDX-License-Identifier: Apache-2.0
 *
 * Mail to owners of jobs: MailProg -s SUBJECT RECIPIENT, at the events that
 * --mail-type names.  An array is one thing, unless its tasks are asked for
 * (ARRAY_TASKS).
 *
 * Name and address are a user's words, and the program runs as SlurmUser: neither may
 * be taken for an option, a header, a file or a command. */
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>

#include "slurmctld/core/job/jobs.h"

#define MAIL_TIMEOUT_SEC 120

static const struct { uint16_t type; const char *text; } words[] = {
	{ MAIL_BEGIN, "Began" }, { MAIL_END, "Ended" }, { MAIL_FAIL, "Failed" },
	{ MAIL_REQUEUE, "Requeued" }, { MAIL_TIME100, "Reached time limit" },
	{ MAIL_TIME90, "Reached 90% of time limit" }, { MAIL_TIME80, "Reached 80% of time limit" },
	{ MAIL_TIME50, "Reached 50% of time limit" }, { MAIL_INVALID_DEPEND, "Invalid dependency" },
	{ MAIL_STAGE_OUT, "StageOut/Teardown" },
};

/* Mail programs take what begins with '-' for an option, with '|' for a command, and
 * what has a '/' in it for a file. */
static bool address_char(unsigned char c, bool first)
{
	if ((c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') ||
	    c == '_' || c == '<' || c >= 0x80)
		return true;
	return !first && c > ' ' && c != 0x7f && strchr(".%+=@->':", c);
}

bool mail_address_harmless(const char *list)
{
	for (const char *p = list; *p; p++)
		if ((unsigned char)*p < ' ' || *p == 0x7f || (strchr("-|/", *p) && (p == list || p[-1] == ',' || p[-1] == ' ')))
			return false;
	return true;
}

bool mail_address_valid(const char *list)
{
	bool first = true;

	for (const char *p = list; *p; p++) {
		if (*p == ',' || *p == ' ') {
			first = true;
			continue;
		}
		if (!address_char((unsigned char)*p, first))
			return false;
		first = false;
	}
	return *list != ' ';
}

/* Control characters would begin another header. */
static const char *mail_line(char *s)
{
	for (char *p = s; *p; p++)
		if ((unsigned char)*p < ' ' || *p == 0x7f)
			*p = '?';
	return s;
}

static const char *mail_word(uint16_t type)
{
	for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
		if (words[i].type == type)
			return words[i].text;
	return "unknown";
}

/* What a message is made of, and its environment with room for more. */
struct letter {
	struct arena *mem;
	const char **env;
	uint32_t n;
};

#define MORE 8

static void add(struct letter *l, const char *name, const char *value)
{
	l->env[l->n++] = arena_printf(l->mem, "%s=%s", name, value);
}

static const char *mail_times(struct letter *l, const struct core *c, const struct job *j,
			 uint16_t type)
{
	int64_t end = type & (MAIL_END | MAIL_FAIL | MAIL_REQUEUE) ? j->run->end_time : c->now;
	const char *s;

	if (type == MAIL_BEGIN) {
		s = span_text(l->mem, j->start_time - j->submit_time);
		add(l, "SLURM_JOB_QUEUED_TIME", s);
		return arena_printf(l->mem, ", Queued time %s", s);
	}
	if (type == MAIL_STAGE_OUT) {
		s = span_text(l->mem, c->now - j->run->end_time);
		add(l, "SLURM_JOB_STAGE_OUT_TIME", s);
		return arena_printf(l->mem, " time %s", s);
	}
	if (type == MAIL_INVALID_DEPEND || !j->start_time || !end)
		return "";
	s = span_text(l->mem, j->run->suspend_time ? end - j->run->suspend_time + j->run->pre_sus_sec :
		 end - j->start_time);
	add(l, "SLURM_JOB_RUN_TIME", s);
	return arena_printf(l->mem, ", Run time %s", s);
}

static const char *mail_result(struct letter *l, const struct job *j, uint16_t type)
{
	int status = (int)j->run->exit_code;
	const char *code;

	if (!(type & (MAIL_END | MAIL_FAIL)))
		return "";
	if (!WIFEXITED(status)) {
		add(l, "SLURM_JOB_EXIT_CODE_MAX", "0");
		return arena_printf(l->mem, ", %s", job_state_text(j->state));
	}
	code = arena_printf(l->mem, "%d", WEXITSTATUS(status));
	add(l, "SLURM_JOB_EXIT_CODE_MAX", code);
	return arena_printf(l->mem, ", %s, ExitCode %s", job_state_text(j->state), code);
}

/* A task that was ended counts as killed, whether or not its node has told its status yet. */
static uint32_t task_status(const struct job *t)
{
	if (job_base(t) == JOB_CANCELLED || job_base(t) == JOB_TIMEOUT)
		return SIGKILL;
	return t->run->exit_code || job_base(t) == JOB_COMPLETE ? t->run->exit_code : SIGKILL;
}

/* All tasks of an array together. */
static const char *array_result(struct letter *l, const struct core *c, const struct job *j,
				uint16_t type)
{
	uint32_t min = UINT32_MAX, max = 0;
	const char *state, *again = "";

	if (!(type & (MAIL_END | MAIL_FAIL)))
		return "";
	for (const struct job *t = job_array_first(c, j->array_job_id); t; t = job_array_next(t)) {
		min = task_status(t) < min ? task_status(t) : min;
		max = task_status(t) > max ? task_status(t) : max;
		again = t->run->restart_cnt ? ", with requeued tasks" : again;
	}
	if (!WIFEXITED((int)max)) {
		add(l, "SLURM_JOB_TERM_SIGNAL_MAX",
		    arena_printf(l->mem, "%d", WTERMSIG((int)max)));
		return arena_printf(l->mem, ", Mixed, MaxSignal [%d]%s", WTERMSIG((int)max), again);
	}
	max = (uint32_t)WEXITSTATUS((int)max);
	add(l, "SLURM_JOB_EXIT_CODE_MAX", arena_printf(l->mem, "%u", max));
	if (!WIFEXITED((int)min))
		return arena_printf(l->mem, ", Mixed, MaxExitCode [%u]%s", max, again);
	min = (uint32_t)WEXITSTATUS((int)min);
	add(l, "SLURM_JOB_EXIT_CODE_MIN", arena_printf(l->mem, "%u", min));
	state = !min && max ? "Mixed" : job_state_text(j->state);
	return arena_printf(l->mem, ", %s, ExitCode [%u-%u]%s", state, min, max, again);
}

static bool as_array(const struct job *j)
{
	return j->array_job_id && !(j->rare->mail_type & MAIL_ARRAY_TASKS);
}

static const char *mail_subject(struct letter *l, const struct core *c, const struct job *j,
			   uint16_t type)
{
	const char *name = job_str(j, JS_NAME), *when, *how;

	name = mail_line(arena_strdup(l->mem, name ? name : ""));
	when = mail_times(l, c, j, type);
	if (as_array(j)) {
		how = array_result(l, c, j, type);
		return arena_printf(l->mem, "Slurm Array Summary Job_id=%u_* (%u) Name=%s %s%s",
				    j->array_job_id, j->id, name, mail_word(type), how);
	}
	how = mail_result(l, j, type);
	if (j->array_job_id && j->array_task_id != NO_VAL)
		return arena_printf(l->mem, "Slurm Array Task Job_id=%u_%u (%u) Name=%s %s%s%s",
				    j->array_job_id, j->array_task_id, j->id, name, mail_word(type),
				    when, how);
	return arena_printf(l->mem, "Slurm Job_id=%u Name=%s %s%s%s", j->id, name, mail_word(type),
			    when, how);
}

/* What it asked for and what it used, as far as that was measured. */
static const char *mail_body(struct arena *mem, const struct core *c, const struct job *j)
{
	int64_t ran = j->run->end_time - j->start_time - j->run->tot_sus_sec;
	uint64_t asked = j->pn_min_memory & ~MEM_PER_CPU, tenths;
	const char *limit, *cpus = "", *most = "", *wanted = "";

	if (!j->start_time || ran < 0 || !j->run->total_cpus)
		return NULL;
	limit = j->time_limit_min == INFINITE || j->time_limit_min == NO_VAL ? "no time limit" :
		span_text(mem, (int64_t)j->time_limit_min * 60);
	if (asked)
		wanted = arena_printf(mem, "%lluM memory %s, ", (unsigned long long)asked,
				      j->pn_min_memory & MEM_PER_CPU ? "a CPU" : "a node");
	if (c->conf->jobacctgathertype && j->run->used_cpu_ms) {
		tenths = j->run->used_cpu_ms / (uint64_t)(ran ? ran : 1) / 100;
		cpus = arena_printf(mem, "%llu.%llu CPUs, ", (unsigned long long)tenths / 10,
				    (unsigned long long)tenths % 10);
	}
	if (c->conf->jobacctgathertype && j->run->used_mem_mb)
		most = arena_printf(mem, "%uM memory at most on a node, ", j->run->used_mem_mb);
	return arena_printf(mem, "asked: %u CPUs, %s%s\nused: %s%s%s\n", j->run->total_cpus, wanted, limit,
			    cpus, most, span_text(mem, ran));
}

static void mail_send(struct core *c, const struct job *j, uint16_t type, struct effects *out)
{
	const char *user = job_str(j, JS_MAIL_USER);
	const char **env = job_environment(c, out, j, type & (MAIL_END | MAIL_FAIL));
	const char **argv = arena_zalloc(&out->mem, 5 * sizeof(*argv));
	struct letter l = { .mem = &out->mem };
	struct effect *e;

	if (user && !mail_address_valid(user)) {        /* such as $USER@example.org in a script's template */
		effect_log(out, 1, "JobId=%u: no mail, '%s' is not an address", j->id, user);
		return;
	}
	while (env[l.n])
		l.n++;
	l.env = arena_zalloc(&out->mem, (l.n + MORE) * sizeof(*l.env));
	memcpy(l.env, env, l.n * sizeof(*l.env));
	add(&l, "SLURM_JOB_STATE", job_state_text(j->state));
	add(&l, "SLURM_JOB_MAIL_TYPE", mail_word(type));
	argv[0] = arena_strdup(&out->mem, c->conf->mailprog);
	argv[1] = "-s";
	argv[2] = mail_subject(&l, c, j, type);
	argv[3] = arena_strdup(&out->mem, user);
	e = effect_run(out, RUN_MAIL, argv);
	e->env = l.env;
	if (type & (MAIL_END | MAIL_FAIL | MAIL_REQUEUE) && !as_array(j))
		e->file = mail_body(&out->mem, c, j);
	e->env_names = true;
	e->env_uid = j->uid;
	e->env_gid = j->gid;
	e->job_id = j->id;
	e->timeout_sec = MAIL_TIMEOUT_SEC;
}

static void mail_event(struct core *c, const struct job *j, uint16_t type, struct effects *out)
{
	if (j->rare->mail_type & type && c->conf->mailprog && !het_is_part(j))
		mail_send(c, j, type, out);
}

/* The record that speaks for all tasks of an array is the one with its id. */
static const struct job *speaker(const struct core *c, const struct job *j)
{
	const struct job *all = as_array(j) ? job_find(c, j->array_job_id) : NULL;

	return all ? all : j;
}

void mail_never_starts(struct core *c, const struct job *j, struct effects *out)
{
	mail_event(c, speaker(c, j), MAIL_INVALID_DEPEND, out);
}

void mail_staged_out(struct core *c, const struct job *j, struct effects *out)
{
	if (!(j->rare->mail_type & MAIL_STAGE_OUT))
		return;
	for (const struct job *t = as_array(j) ? job_array_first(c, j->array_job_id) : NULL; t; t = job_array_next(t))
		if (!job_is_finished(t) || !burst_is_over(c, t))
			return;
	mail_event(c, speaker(c, j), MAIL_STAGE_OUT, out);
}

void mail_started(struct core *c, const struct job *j, struct effects *out)
{
	if (!(j->rare->mail_type & MAIL_BEGIN) || (as_array(j) && speaker(c, j)->ties->tasks_running > 1))
		return;
	if (as_array(j))
		for (const struct job *t = job_array_first(c, j->array_job_id); t;
		     t = job_array_next(t))
			if (t->run->restart_cnt || (t != j && !job_is_pending(t)))
				return;
	mail_event(c, speaker(c, j), MAIL_BEGIN, out);
}

static bool exits_badly(const struct job *j)
{
	return WIFEXITED((int)j->run->exit_code) && WEXITSTATUS((int)j->run->exit_code);
}

void mail_ended(struct core *c, const struct job *j, uint32_t state, struct effects *out)
{
	bool failed = (state & JOB_STATE_BASE) >= JOB_FAILED, requeued = false;

	if (!(j->rare->mail_type & (MAIL_END | MAIL_FAIL | MAIL_REQUEUE)))
		return;
	if (as_array(j))
		for (const struct job *t = job_array_first(c, j->array_job_id); t;
		     t = job_array_next(t)) {
			if (t != j && !job_is_finished(t))
				return;
			failed |= exits_badly(t);
			requeued |= t->run->restart_cnt != 0;
		}
	if (requeued)
		mail_event(c, speaker(c, j), MAIL_REQUEUE, out);
	mail_event(c, speaker(c, j), failed && j->rare->mail_type & MAIL_FAIL ? MAIL_FAIL : MAIL_END, out);
}

bool mail_needs_task(const struct core *c, const struct job *j)
{
	bool least = true, most = true, bad = exits_badly(j), requeued = j->run->restart_cnt;

	if (!as_array(j) || !j->rare->mail_type)
		return false;
	for (const struct job *t = job_array_first(c, j->array_job_id); t && (least || most || bad || requeued);
	     t = job_array_next(t)) {
		if (t == j || !job_is_finished(t))
			continue;
		least &= task_status(t) > task_status(j);
		most &= task_status(t) < task_status(j);
		bad &= !exits_badly(t);
		requeued &= !t->run->restart_cnt;
	}
	return least || most || bad || requeued;
}

void mail_run_ended(struct core *c, const struct job *j, uint32_t state, struct effects *out)
{
	struct job was = *j;

	was.state = state;
	if (!as_array(j))
		mail_ended(c, &was, state, out);
}

void mail_requeued(struct core *c, const struct job *j, uint32_t state, struct effects *out)
{
	struct job was = *j;

	if (as_array(j))        /* one mail tells of all, when the last task has ended */
		return;
	if (state == JOB_NODE_FAIL || state == JOB_PREEMPTED) {
		was.state = state;
		mail_event(c, &was, state == JOB_NODE_FAIL && j->rare->mail_type & MAIL_FAIL ? MAIL_FAIL : MAIL_END, out);
	}
	mail_event(c, &was, MAIL_REQUEUE, out);
}

/* ---- parts of the time limit ------------------------------------------- */

static const struct { uint16_t type; int64_t percent; } parts[] = {
	{ MAIL_TIME50, 50 }, { MAIL_TIME80, 80 }, { MAIL_TIME90, 90 }, { MAIL_TIME100, 100 },
};

static int64_t part_at(const struct job *j, int64_t percent)
{
	return j->run->end_time - (int64_t)j->time_limit_min * 60 * (100 - percent) / 100;
}

int64_t mail_time_due(const struct job *j)
{
	if (!j->rare->mail_type || !j->run->end_time || j->time_limit_min == INFINITE)
		return NEVER;
	for (size_t i = 0; i < sizeof(parts) / sizeof(*parts); i++)
		if (j->rare->mail_type & parts[i].type)
			return part_at(j, parts[i].percent);
	return NEVER;
}

void mail_time(struct core *c, struct job *j, struct effects *out)
{
	if (mail_time_due(j) > c->now)
		return;
	for (size_t i = 0; i < sizeof(parts) / sizeof(*parts); i++) {
		if (!(j->rare->mail_type & parts[i].type) || part_at(j, parts[i].percent) > c->now)
			continue;
		mail_event(c, j, parts[i].type, out);
		job_rare(j)->mail_type = (uint16_t)(j->rare->mail_type & ~parts[i].type);
		job_dirty(c, j);
	}
}
