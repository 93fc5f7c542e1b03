/* SPDX-License-Identifier: Apache-2.0
 *
 * One call of libslurm, as DRMAA, PySlurm and portals make them: with numbers where the commands send texts, and
 * with a job's fields as they are, where sbatch works out the rest.  Built for each release by slcall.py.
 *
 *	call submit|allocate|will_run [-J NAME] FIELD=VALUE...		fields of job_desc_msg_t
 *	call update JOB FIELD=VALUE...
 *	call FUNCTION JOB[.STEP] [NUMBER [NUMBER]]			slurm_FUNCTION()
 */
#define _GNU_SOURCE
#include <errno.h>
#include <slurm/slurm.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(26, 11, 0)
#define user_id target_user.uid
#define group_id target_user.gid
#define exit_code job_exit_rc.exit_code
#endif
#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(25, 11, 0)
#define JOB id
#define JOB_BY_ADDRESS &id
#define STEP &id
#define ID_IN(m) (m)->step_id.job_id
#else
#define JOB id.job_id
#define JOB_BY_ADDRESS id.job_id
#define STEP id.job_id, id.step_id
#define ID_IN(m) (m)->job_id
#endif

#define NUMBER(f) { #f, offsetof(job_desc_msg_t, f), sizeof ((job_desc_msg_t *)0)->f }
#define TEXT(f) { #f, offsetof(job_desc_msg_t, f), 0 }

static const struct field {
	const char *name;
	size_t at, bytes;       /* no bytes: a text */
} fields[] = {
	NUMBER(num_tasks), NUMBER(min_cpus), NUMBER(max_cpus), NUMBER(min_nodes), NUMBER(max_nodes), NUMBER(cpus_per_task),
	NUMBER(pn_min_cpus), NUMBER(pn_min_memory), NUMBER(pn_min_tmp_disk), NUMBER(ntasks_per_node), NUMBER(ntasks_per_socket),
	NUMBER(ntasks_per_core), NUMBER(ntasks_per_tres), NUMBER(sockets_per_node), NUMBER(cores_per_socket), NUMBER(threads_per_core),
	NUMBER(shared), NUMBER(contiguous), NUMBER(overcommit), NUMBER(task_dist), NUMBER(plane_size), NUMBER(time_limit), NUMBER(time_min),
	NUMBER(priority), NUMBER(nice), NUMBER(requeue), NUMBER(immediate), NUMBER(kill_on_node_fail), NUMBER(open_mode), NUMBER(bitflags),
	NUMBER(user_id), NUMBER(group_id), NUMBER(begin_time), NUMBER(mail_type), NUMBER(warn_signal), NUMBER(warn_time), NUMBER(env_size),
	TEXT(name), TEXT(partition), TEXT(account), TEXT(qos), TEXT(features), TEXT(req_nodes), TEXT(exc_nodes), TEXT(licenses), TEXT(comment),
	TEXT(dependency), TEXT(array_inx), TEXT(reservation), TEXT(script), TEXT(work_dir), TEXT(std_in), TEXT(std_out), TEXT(std_err),
	TEXT(tres_per_job), TEXT(tres_per_node), TEXT(tres_per_task), TEXT(cpus_per_tres), TEXT(mem_per_tres), TEXT(wckey), TEXT(mail_user),
};

static slurm_step_id_t id = { .step_id = NO_VAL, .step_het_comp = NO_VAL };
static unsigned long number[2];
static job_desc_msg_t desc;

/* NULL is no text.  mem_per_cpu is pn_min_memory with its flag.  spank=N: so many variables of SPANK. */
static int field_set(char *word)
{
	char *text = strchr(word, '=');
	uint64_t n;

	if (!text)
		return 0;
	*text++ = '\0';
	n = strtoull(text, NULL, 0);
	if (!strcmp(word, "mem_per_cpu")) {
		desc.pn_min_memory = n | MEM_PER_CPU;
		return 1;
	}
	if (!strcmp(word, "spank")) {
		desc.spank_job_env = calloc(n + 1, sizeof *desc.spank_job_env);
		for (; desc.spank_job_env && desc.spank_job_env_size < n; desc.spank_job_env_size++)
			desc.spank_job_env[desc.spank_job_env_size] = desc.spank_job_env_size ? "B=" : "A=1";
		return 1;
	}
	for (const struct field *f = fields; f < fields + sizeof fields / sizeof *fields; f++) {
		void *to = (char *)&desc + f->at;

		if (strcmp(word, f->name))
			continue;
		switch (f->bytes) {
		case 0: *(char **)to = strcmp(text, "NULL") ? text : NULL; break;
		case 1: *(uint8_t *)to = (uint8_t)n; break;
		case 2: *(uint16_t *)to = (uint16_t)n; break;
		case 4: *(uint32_t *)to = (uint32_t)n; break;
		default: *(uint64_t *)to = n;
		}
		return 1;
	}
	return 0;
}

static void id_read(const char *text)
{
	char *step;

	id.job_id = (uint32_t)strtoul(text, &step, 10);
	if (*step++ == '.')
		id.step_id = !strcmp(step, "batch") ? SLURM_BATCH_SCRIPT : !strcmp(step, "extern") ? SLURM_EXTERN_CONT :
			     !strcmp(step, "interactive") ? SLURM_INTERACTIVE_STEP : (uint32_t)strtoul(step, NULL, 10);
}

/* What every program says of a new job. */
static void desc_begin(void)
{
	desc.user_id = getuid();
	desc.group_id = getgid();
	desc.work_dir = get_current_dir_name();
	desc.environment = environ;
	while (environ[desc.env_size])
		desc.env_size++;
}

static int submit(void)
{
	submit_response_msg_t *m;

	return slurm_submit_batch_job(&desc, &m) || printf("job %u\n", ID_IN(m)) < 0;
}

static int allocate(void)
{
	resource_allocation_response_msg_t *m;

	desc.script = NULL;
	return slurm_allocate_resources(&desc, &m) || printf("job %u\n", ID_IN(m)) < 0;
}

static int will_run(void)
{
	will_run_response_msg_t *m;

	return slurm_job_will_run2(&desc, &m) || puts(m->part_name) < 0;
}

static int update(void)
{
	ID_IN(&desc) = id.job_id;
	return slurm_update_job(&desc);
}

static int allocation_lookup(void)
{
	resource_allocation_response_msg_t *a;

	if (slurm_allocation_lookup(JOB, &a))
		return -1;
	printf("job %u nodes=%u:%s partition=%s qos=%s account=%s mem=%llx cpus=", ID_IN(a), a->node_cnt, a->node_list, a->partition, a->qos,
	       a->account, (unsigned long long)a->pn_min_memory);
	for (uint32_t i = 0; i < a->num_cpu_groups; i++)
		printf("%ux%u,", a->cpus_per_node[i], a->cpu_count_reps[i]);
	return puts("") < 0;
}

static int load_job(void)
{
	job_info_msg_t *m;

	if (slurm_load_job(&m, JOB, SHOW_ALL))
		return -1;
	for (const job_info_t *j = m->job_array; j < m->job_array + m->record_count; j++)
		printf("%u task=%d state=%u exit=%d\n", ID_IN(j), (int)j->array_task_id, j->job_state & JOB_STATE_BASE, (int)j->exit_code);
	return 0;
}

static int get_end_time(void)
{
	time_t end;

	return slurm_get_end_time(JOB, &end) || printf("in %ld hours\n", end ? (long)(end - time(NULL) + 900) / 3600 : -1) < 0;
}

static int job_node_ready(void)
{
	int ready = slurm_job_node_ready(JOB);

	return printf("%d\n", ready) < 0;
}

static int job_step_layout_get(void)
{
	const slurm_step_layout_t *l = slurm_job_step_layout_get(&id);

	if (!l)
		return -1;
	printf("nodes=%u:%s tasks=%u", l->node_cnt, l->node_list, l->task_cnt);
	for (uint32_t n = 0; n < l->node_cnt; n++)
		for (uint32_t t = 0; t < l->tasks[n]; t++)
			printf("%c%u", t ? ',' : ' ', l->tids[n][t]);
	return puts("") < 0;
}

/* Without a list of nodes these two ask for the step's layout. */
static int job_step_stat(void)
{
	job_step_stat_response_msg_t *m = NULL;

	return slurm_job_step_stat(&id, NULL, NO_VAL16, &m) || printf("%d nodes\n", slurm_list_count(m->stats_list)) < 0;
}

static int job_step_get_pids(void)
{
	job_step_pids_response_msg_t *m = NULL;

	return slurm_job_step_get_pids(&id, NULL, &m) || printf("%d nodes\n", slurm_list_count(m->pid_list)) < 0;
}

static int get_job_steps(void)
{
	job_step_info_response_msg_t *m;

#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(25, 11, 0)
	if (slurm_get_job_steps(&id, &m, SHOW_ALL))
#else
	if (slurm_get_job_steps(0, STEP, &m, SHOW_ALL))
#endif
		return -1;
	for (const job_step_info_t *s = m->job_steps; s < m->job_steps + m->job_step_count; s++)
		printf("%u.%d on %s tasks=%u state=%u\n", s->step_id.job_id, (int)s->step_id.step_id, s->nodes, s->num_tasks, s->state);
	return 0;
}

static int update_step(void)
{
	step_update_request_msg_t m = { .time_limit = (uint32_t)number[0] };

#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(25, 11, 0)
	m.step_id = id;
#else
	m.job_id = id.job_id;
	m.step_id = id.step_id;
#endif
	return slurm_update_step(&m);
}

static int kill_job_step(void)
{
#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(24, 5, 0)
	return slurm_kill_job_step(STEP, (uint16_t)number[0], (uint16_t)number[1]);
#else
	return slurm_kill_job_step(STEP, (uint16_t)number[0]);
#endif
}

static int kill_job(void) { return slurm_kill_job(JOB, (uint16_t)number[0], (uint16_t)number[1]); }
static int signal_job(void) { return slurm_signal_job(JOB, (uint16_t)number[0]); }
static int signal_job_step(void) { return slurm_signal_job_step(STEP, (uint32_t)number[0]); }
static int terminate_job_step(void) { return slurm_terminate_job_step(STEP); }
static int complete_job(void) { return slurm_complete_job(JOB_BY_ADDRESS, (uint32_t)number[0]); }
static int suspend(void) { return slurm_suspend(JOB); }
static int resume(void) { return slurm_resume(JOB); }
static int requeue(void) { return slurm_requeue(JOB, (uint32_t)number[0]); }
static int notify_job(void) { return slurm_notify_job(JOB, "hello"); }
static int job_batch_script(void) { return slurm_job_batch_script(stdout, JOB); }

#define CALL(f) { #f, f }

static const struct call {
	const char *name;
	int (*make)(void);
} calls[] = {
	CALL(submit), CALL(allocate), CALL(will_run), CALL(update), CALL(allocation_lookup), CALL(load_job), CALL(get_end_time),
	CALL(job_node_ready), CALL(job_step_layout_get), CALL(job_step_stat), CALL(job_step_get_pids), CALL(get_job_steps), CALL(update_step),
	CALL(kill_job_step), CALL(kill_job), CALL(signal_job), CALL(signal_job_step), CALL(terminate_job_step), CALL(complete_job),
	CALL(suspend), CALL(resume), CALL(requeue), CALL(notify_job), CALL(job_batch_script), { 0 }
};

int main(int argc, char **argv)
{
	const struct call *c = calls;
	int at = 2, numbers = 0;

	while (c->name && argc > 2 && strcmp(c->name, argv[1]))
		c++;
	if (!c->name || argc < 3) {
		fputs("call: a function and its arguments\n", stderr);
		return 2;
	}
	slurm_init(NULL);
	slurm_init_job_desc_msg(&desc);
	if (c->make == submit || c->make == allocate || c->make == will_run) {
		desc_begin();
		desc.script = "#!/bin/sh\nexec ./job.sh\n";
	} else {
		id_read(argv[at++]);
	}
	for (; at < argc; at++) {
		if (!strcmp(argv[at], "-J")) {
			desc.name = argv[++at];
		} else if (strchr("0123456789", *argv[at]) && numbers < 2) {
			number[numbers++] = strtoul(argv[at], NULL, 0);
		} else if (!field_set(argv[at])) {
			fprintf(stderr, "call: %s is no field of a job\n", argv[at]);
			return 2;
		}
	}
	errno = 0;
	if (!c->make())
		return 0;
	fprintf(stderr, "%s\n", slurm_strerror(errno));
	return 1;
}
