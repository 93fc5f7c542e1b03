/* SPDX-License-Identifier: Apache-2.0
 *
 * See needs.h. */
#include "conf/needs.h"

#include <string.h>
#include <strings.h>

#include "conf/keys.h"
#include "conf/names.h"
#include "conf/suboptions.h"
#include "conf/topo.h"
#include "wire/base/words.h"
#include "wire/states.h"

enum need : uint8_t {
	NOTHING, AGE, BACKFILL, BLOCKS, BOOKS, BUFFERS, CLASSIC, COMPLETE_WAIT, COMPLETION, CONFINED, CRON, DOCUMENTS, ELASTIC, ENERGY,
	EXPEDITED, EXTERN, FACTORS, GANG, GATHER, GPUS, HEALTH, IMEX, KAFKA, LIMITS, MEMORY, MYSQL, POWER, PREEMPTION, RAM, RAM_OR_SWAP,
	RATE, RECORDS, REPLICAS, SEGMENTS, SIZE, STARTS, SWAP, SWITCHING, THROTTLE, TOKENS, TREE, UNUSED, X11, NEEDS
};

struct met {
	bool is;
	const char *by;
};

static const struct row {
	bool of_cgroup;
	uint16_t key;
	enum conf_sub word;     /* CONF_SUB_COUNT: the whole key */
	enum need needs[2];
} rows[] = {
#define OF_KEY(key, ...) { false, CONF_KEY_##key, CONF_SUB_COUNT, { __VA_ARGS__ } },
#define OF_WORD(key, word, ...) { false, CONF_KEY_##key, CONF_SUB(key, word), { __VA_ARGS__ } },
#define OF_CGROUP(key, ...) { true, CONF_CGROUP_KEY_##key, CONF_SUB_COUNT, { __VA_ARGS__ } },
#include "conf/needs.def"
};

static bool names(const char *plugins, const char *plugin)
{
	return plugins && strstr(plugins, plugin);
}

static void needs_look(const struct conf *c, struct met met[static NEEDS])
{
#define WORD(key, word) conf_sub_set(c, CONF_SUB(key, word))
	const struct conf_cgroup *g = &c->cgroup;
	bool kafka = names(c->jobcomptype, "kafka"), elastic = names(c->jobcomptype, "elasticsearch");
	unsigned kinds = 0;

	for (uint32_t i = 0; i < c->topo_count; i++)
		kinds |= 1u << c->topos[i].kind;
	memcpy(met, (struct met[NEEDS]){
		[NOTHING] = { true },
		[AGE] = { c->priorityweightage, "PriorityWeightAge" },
		[BACKFILL] = { names(c->schedulertype, "backfill"), "SchedulerType=sched/backfill" },
		[BLOCKS] = { kinds & 1u << CONF_TOPO_BLOCK, "a topology of blocks" },
		[BOOKS] = { c->accountingstoragetype, "AccountingStorageType" },
		[BUFFERS] = { c->burstbuffertype, "BurstBufferType" },
		[CLASSIC] = { !(c->priorityflags & CONF_PRIORITY_FAIR_TREE), "PriorityFlags=NO_FAIR_TREE" },
		[COMPLETE_WAIT] = { c->completewait, "CompleteWait" },
		[COMPLETION] = { c->jobcomptype, "JobCompType" },
		[CONFINED] = { names(c->taskplugin, "cgroup"), "TaskPlugin=task/cgroup" },
		[CRON] = { WORD(scronparameters, enable), "the word enable" },
		[DOCUMENTS] = { kafka || elastic, "JobCompType=jobcomp/kafka or jobcomp/elasticsearch" },
		[ELASTIC] = { elastic, "JobCompType=jobcomp/elasticsearch" },
		[ENERGY] = { c->acctgatherenergytype, "AcctGatherEnergyType" },
		[EXPEDITED] = { WORD(slurmctldparameters, enable_expedited_requeue), "the word enable_expedited_requeue" },
		[EXTERN] = { c->prologflags & PROLOG_FLAG_CONTAIN, "PrologFlags=Contain" },
		[FACTORS] = { names(c->prioritytype, "multifactor"), "PriorityType=priority/multifactor" },
		[GANG] = { c->preemptmode & CONF_PREEMPT_GANG, "PreemptMode=GANG" },
		[GATHER] = { c->jobacctgathertype, "JobAcctGatherType" },
		[GPUS] = { words_have_nocase(c->grestypes, "gpu"), "GresTypes=gpu" },
		[HEALTH] = { c->healthcheckprogram, "HealthCheckProgram" },
		[IMEX] = { conf_has_imex(c), "SwitchType=switch/nvidia_imex" },
		[KAFKA] = { kafka, "JobCompType=jobcomp/kafka" },
		[LIMITS] = { c->accountingstorageenforce & ENFORCE_LIMITS, "AccountingStorageEnforce=limits" },
		[MEMORY] = { c->selecttypeparameters & CONF_SELECT_MEMORY, "memory in SelectTypeParameters, such as CR_Core_Memory" },
		[MYSQL] = { names(c->jobcomptype, "mysql"), "JobCompType=jobcomp/mysql" },
		[POWER] = { c->suspendprogram, "SuspendProgram" },
		[PREEMPTION] = { c->preempttype, "PreemptType" },
		[RAM] = { g->constrainramspace, "ConstrainRAMSpace" },
		[RAM_OR_SWAP] = { g->constrainramspace || g->constrainswapspace, "ConstrainRAMSpace or ConstrainSwapSpace" },
		[RATE] = { WORD(slurmctldparameters, rl_enable), "the word rl_enable" },
		[RECORDS] = { c->accountingstoragetype || c->accountingstorageexternalhost, "AccountingStorageType" },
		[REPLICAS] = { WORD(slurmctldparameters, replicate), "the word replicate" },
		[SEGMENTS] = { kinds & ~(1u << CONF_TOPO_FLAT | 1u << CONF_TOPO_TREE), "a topology of blocks, rings or tori" },
		[SIZE] = { c->priorityweightjobsize, "PriorityWeightJobSize" },
		[STARTS] = { WORD(jobcompparams, enable_job_start), "the word enable_job_start" },
		[SWAP] = { g->constrainswapspace, "ConstrainSwapSpace" },
		[SWITCHING] = { c->suspendprogram || c->resumeprogram || c->power_action_count, "SuspendProgram, ResumeProgram or PowerAction" },
		[THROTTLE] = { names(c->jobsubmitplugins, "throttle"), "JobSubmitPlugins=throttle" },
		[TOKENS] = { names(c->authalttypes, "jwt"), "AuthAltTypes=auth/jwt" },
		[TREE] = { kinds & 1u << CONF_TOPO_TREE, "a topology of switches" },
		[UNUSED] = { WORD(slurmctldparameters, unused_gpus), "the word unused_gpus" },
		[X11] = { c->prologflags & PROLOG_FLAG_X11, "PrologFlags=X11" },
	}, NEEDS * sizeof *met);
#undef WORD
}

/* Files that a generator wrote spell out defaults, and switch off what they do not use. */
static bool asks_for_something(const struct conf_key *k, const char *text)
{
	if (!text || !*text || (k->dflt && strcasecmp(text, k->dflt) == 0))
		return false;
	return k->dflt || !words_have_by("0,no,false,none", text, strlen(text), strncasecmp);
}

static void row_check(const struct conf *c, const struct row *r, const struct met *lack, struct conf_problems *problems)
{
	const struct conf_key *k = &(r->of_cgroup ? &conf_cgroup_table : &conf_slurm_table)->keys[r->key];
	const struct conf_origin *at = &(r->of_cgroup ? c->cgroup_origin : c->origin)[r->key];
	const char *file = at->file ? at->file : c->path;
	struct conf_sub_row word;

	if (r->word == CONF_SUB_COUNT) {
		if (asks_for_something(k, at->text))
			conf_problem_add(problems, false, file, at->line, "%s has no effect without %s", k->name, lack->by);
	} else if (conf_sub_set(c, r->word) && conf_sub_row(r->key, r->word, &word)) {
		conf_problem_add(problems, false, file, at->line, "%s: %s has no effect without %s", k->name, word.word, lack->by);
	}
}

void conf_needs_check(const struct conf *c, struct conf_problems *problems)
{
	struct met met[NEEDS];

	needs_look(c, met);
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		const struct met *lack = &met[r->needs[met[r->needs[0]].is]];

		if (!lack->is)
			row_check(c, r, lack, problems);
	}
}
