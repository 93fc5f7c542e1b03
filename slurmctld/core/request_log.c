/* SPDX-License-Identifier: Apache-2.0
 *
 * Who has asked for which change, and what the answer was: one line of the log for a request, however many jobs it names. */
#include <signal.h>

#include "slurmctld/core/core_i.h"
#include "wire/base/strbuf.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"
#include "wire/proto/node.h"
#include "wire/proto/part.h"
#include "wire/proto/step.h"

/* A member of an update, under its name in scontrol.  Times are minutes. */
struct setting {
	const char *name;
	enum { SETTING_TEXT, SETTING_NUMBER, SETTING_MINUTES, SETTING_NICE, SETTING_MEMORY, SETTING_STATE } kind;
	uint16_t at, size;
};
#define SETTING(type, name, kind, member) { #name, SETTING_##kind, offsetof(struct type, member), sizeof(((struct type *)0)->member) },
#define JOB(...) SETTING(job_desc_msg, __VA_ARGS__)
#define PART(...) SETTING(update_partition_msg, __VA_ARGS__)

static const struct setting of_job[] = {
	JOB(Account, TEXT, account) JOB(Dependency, TEXT, dependency) JOB(ExcNodeList, TEXT, exc_nodes) JOB(Features, TEXT, features)
	JOB(Gres, TEXT, tres_per_node) JOB(Licenses, TEXT, licenses) JOB(MinMemory, MEMORY, pn_min_memory) JOB(Nice, NICE, nice)
	JOB(NodeList, TEXT, req_nodes) JOB(NumCPUs, NUMBER, min_cpus) JOB(NumNodes, NUMBER, min_nodes) JOB(NumTasks, NUMBER, num_tasks)
	JOB(Partition, TEXT, partition) JOB(Priority, NUMBER, priority) JOB(QOS, TEXT, qos) JOB(ReservationName, TEXT, reservation)
	JOB(TimeLimit, MINUTES, time_limit) { 0 }
}, of_part[] = {
	PART(AllocNodes, TEXT, allow_alloc_nodes) PART(AllowAccounts, TEXT, allow_accounts) PART(AllowGroups, TEXT, allow_groups)
	PART(AllowQos, TEXT, allow_qos) PART(DefaultTime, MINUTES, default_time) PART(DefMem, MEMORY, def_mem_per_cpu)
	PART(DenyAccounts, TEXT, deny_accounts) PART(DenyQos, TEXT, deny_qos) PART(MaxMem, MEMORY, max_mem_per_cpu)
	PART(MaxNodes, NUMBER, max_nodes) PART(MaxTime, MINUTES, max_time) PART(MinNodes, NUMBER, min_nodes) PART(Nodes, TEXT, nodes)
	PART(PriorityTier, NUMBER, priority_tier) PART(QOS, TEXT, qos_char) PART(State, STATE, state_up) { 0 }
};

static void setting_add(struct strbuf *b, const struct setting *s, const void *member)
{
	static const char *const states[] = { "INACTIVE", "DOWN", "DRAIN", "UP" };
	uint64_t v = wire_load(member, s->size), infinite = UINT64_MAX >> (64 - 8 * s->size);

	if (v == (s->kind == SETTING_TEXT ? 0 : infinite - 1))
		return;
	strbuf_printf(b, " %s=", s->name);
	if (s->kind == SETTING_TEXT)
		strbuf_printf(b, "%.200s", *(const char *const *)member);
	else if (v == infinite)
		strbuf_printf(b, "UNLIMITED");
	else if (s->kind == SETTING_STATE)
		strbuf_printf(b, "%s", states[v & 3]);
	else if (s->kind == SETTING_MEMORY)
		strbuf_printf(b, "%lluM/%s", (unsigned long long)(v & ~MEM_PER_CPU), v & MEM_PER_CPU ? "CPU" : "node");
	else
		strbuf_printf(b, "%lld%s", (long long)v - (s->kind == SETTING_NICE ? NICE_OFFSET : 0), s->kind == SETTING_MINUTES ? "min" : "");
}

static void settings_add(struct strbuf *b, const struct setting *all, const void *body)
{
	for (; all->name; all++)
		setting_add(b, all, (const char *)body + all->at);
}

/* Only what an id can consist of: nobody writes another's uid into his line. */
static const char *id_text(const char *text, uint32_t id, struct effects *out)
{
	size_t len = text ? strspn(text, "0123456789_+-,[]*sABCDEFGHJKMNPQRSTVWXYZ") : 0;

	return text ? arena_strndup(&out->mem, text, len < 200 ? len : 200) : arena_printf(&out->mem, "%u", id);
}

/* The code of the reply among the effects from first on; for an array, that of its first task that failed. */
static enum err answer_of(const struct effects *out, uint32_t first)
{
	for (uint32_t i = out->count; i-- > first;) {
		const struct effect *e = &out->v[i];
		const struct job_array_resp_msg *tasks = e->body;

		if (e->kind != EFF_REPLY)
			continue;
		if (e->type == RESPONSE_SLURM_RC)
			return (enum err)((const struct return_code_msg *)e->body)->return_code;
		if (e->type == RESPONSE_SLURM_RC_MSG)
			return (enum err)((const struct return_code2_msg *)e->body)->return_code;
		for (uint32_t k = 0; e->type == RESPONSE_JOB_ARRAY_ERRORS && k < tasks->job_array_count; k++)
			if (tasks->items[k].error_code)
				return (enum err)tasks->items[k].error_code;
		return E_OK;
	}
	return E_INVALID_JOB_ID;        /* see suspend_answered() */
}

static void update_tell(struct strbuf *b, const struct job_desc_msg *d, uint32_t uid, enum err rc, struct effects *out)
{
	const char *id = id_text(d->job_id_str, d->step_id.job_id, out);
	struct job_desc_msg rest = *d;

	if (!rc && !d->priority)
		effect_log(out, 3, "sched: _hold_job_rec: hold on JobId=%s by uid %u", id, uid);
	if (!rc && d->priority == INFINITE)
		effect_log(out, 3, "sched: _release_job_rec: release hold on JobId=%s by uid %u", id, uid);
	if (d->priority == INFINITE)
		rest.priority = NO_VAL;
	strbuf_printf(b, "_slurm_rpc_update_job: %sJobId=%s uid=%u", rc ? "" : "complete ", id, uid);
	settings_add(b, of_job, &rest);
}

static void signal_add(struct strbuf *b, uint16_t signal)
{
	if (signal != SIGKILL)
		strbuf_printf(b, " signal %u", signal);
}

#define BODY(type) ((const struct type *)ev->body)
#define ID_OF(type) id_text(BODY(type)->job_id_str, BODY(type)->step_id.job_id, out)

static const char *or_word(const char *text, const char *word)
{
	return text ? text : word;
}

/* Leaves b empty for a request that needs no line. */
static void request_tell(struct strbuf *b, const struct core_event *ev, enum err rc, struct effects *out)
{
	uint32_t uid = ev->caller.uid;

	switch (ev->type) {
	case REQUEST_SUBMIT_BATCH_JOB:
	case REQUEST_SUBMIT_BATCH_HET_JOB:
		if (rc)
			strbuf_printf(b, "_slurm_rpc_submit_batch_job: uid=%u", uid);
		break;
	case REQUEST_RESOURCE_ALLOCATION:
	case REQUEST_HET_JOB_ALLOCATION:
		if (rc)
			strbuf_printf(b, "_slurm_rpc_allocate_resources: uid=%u", uid);
		break;
	case REQUEST_KILL_JOB:
		strbuf_printf(b, "_slurm_rpc_kill_job: REQUEST_KILL_JOB JobId=%s uid %u",
			      id_text(BODY(job_step_kill_msg)->sjob_id, BODY(job_step_kill_msg)->step_id.job_id, out), uid);
		signal_add(b, BODY(job_step_kill_msg)->signal);
		break;
	case REQUEST_KILL_JOBS:
		strbuf_printf(b, "_slurm_rpc_kill_jobs: REQUEST_KILL_JOBS uid %u", uid);
		signal_add(b, BODY(kill_jobs_msg)->signal);
		break;
	case REQUEST_UPDATE_JOB:
		update_tell(b, ev->body, uid, rc, out);
		break;
	case REQUEST_JOB_REQUEUE:
		strbuf_printf(b, "_slurm_rpc_requeue: JobId=%s uid=%u", ID_OF(job_requeue_msg), uid);
		break;
	case REQUEST_SUSPEND:
		strbuf_printf(b, "_slurm_rpc_suspend(%s) for JobId=%s uid=%u", BODY(suspend_msg)->op == SUSPEND_JOB ? "suspend" : "resume",
			      ID_OF(suspend_msg), uid);
		break;
	case REQUEST_TOP_JOB:
		strbuf_printf(b, "_slurm_rpc_top_job for JobId=%s uid=%u", id_text(BODY(top_job_msg)->job_id_str, BODY(top_job_msg)->job_id, out), uid);
		break;
	case REQUEST_CREATE_PARTITION:
	case REQUEST_UPDATE_PARTITION:
		strbuf_printf(b, "update_part: uid=%u %s partition %.255s", uid, ev->type == REQUEST_CREATE_PARTITION ? "creates" : "changes",
			      or_word(BODY(update_partition_msg)->name, "?"));
		settings_add(b, of_part, ev->body);
		break;
	case REQUEST_DELETE_PARTITION:
		strbuf_printf(b, "_slurm_rpc_delete_partition: uid=%u partition %.255s", uid, or_word(BODY(delete_partition_msg)->name, "?"));
		break;
	case REQUEST_REBOOT_NODES:
		strbuf_printf(b, "_slurm_rpc_reboot_nodes: uid=%u nodes %.700s", uid, or_word(BODY(reboot_msg)->node_list, "ALL"));
		break;
	default:
		break;
	}
}

void request_log(const struct core_event *ev, uint32_t first, struct effects *out)
{
	enum err rc = answer_of(out, first);
	struct strbuf b = { 0 };

	request_tell(&b, ev, rc, out);
	if (b.len)
		effect_log(out, 3, "%.850s%s%s", b.s, rc ? ": " : "", rc ? err_str((int)rc) : "");
	strbuf_fini(&b);
}
