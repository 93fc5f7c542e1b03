/* SPDX-License-Identifier: Apache-2.0
 *
 * Which CPUs each task gets.  Acts only when TaskPlugin names affinity, as
 * stock does.  The credential counts cores abstractly, socket by socket
 * (layout.c); the kernel says which CPUs these are.  The tasks are told the
 * outcome as masks (SLURM_CPU_BIND=quiet,mask_cpu:...). */
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "auth/cred.h"
#include "slurmd/site/cpu_order.h"
#include "conf/suboptions.h"
#include "slurmd/stepd/given/bind.h"
#include "slurmd/stepd/given/layout.h"
#include "slurmd/stepd/step.h"
#include "wire/base/log.h"
#include "wire/proto/cred.h"
#include "wire/proto/step.h"

#define ENTITY (CPU_BIND_THREADS | CPU_BIND_CORES | CPU_BIND_SOCKETS | CPU_BIND_LDOMS)
#define MODE   (CPU_BIND_NONE | CPU_BIND_MAP | CPU_BIND_MASK | CPU_BIND_LDRANK | \
		CPU_BIND_LDMAP | CPU_BIND_LDMASK)
#define ONE_THREAD 0x2000               /* a bit of cpu_bind_type: tasks use one thread of each core */
#define CORE_SPEC_THREAD 0x8000
#define DIST_BLOCK_DEFAULT 0x1000       /* of SelectTypeParameters */

/* The machine, its CPUs by their abstract numbers, and the step's share. */
struct place {
	struct layout_machine m;
	uint32_t size, spec;            /* CPUs; threads kept for the system */
	int *cpu;                       /* the kernel's number of each */
	cpu_set_t avail;                /* abstract */
	struct layout_whole whole;
};

/* ---- the machine ------------------------------------------------------- */

/* The memory node of a CPU; 0 where the kernel shows none. */
static unsigned numa_look(int cpu)
{
	char path[96];

	for (unsigned node = 0; node < 64; node++) {
		(void)snprintf(path, sizeof path, "/sys/devices/system/cpu/cpu%d/node%u", cpu,
			       node);
		if (access(path, F_OK) == 0)
			return node;
	}
	return 0;
}

/* numa_look(), remembered: each task asks about each CPU. */
static unsigned numa_of(int cpu)
{
	static uint8_t known[CPUS_MAX];         /* one more than the node */

	if (cpu >= CPUS_MAX)
		return 0;
	if (!known[cpu])
		known[cpu] = (uint8_t)(numa_look(cpu) + 1);
	return known[cpu] - 1u;
}

static unsigned numa_count(const struct place *p)
{
	unsigned n = 0;

	for (uint32_t i = 0; i < p->size; i++)
		if (numa_of(p->cpu[i]) > n)
			n = numa_of(p->cpu[i]);
	return n + 1;
}

static void numa_add(const struct place *p, unsigned node, cpu_set_t *set)
{
	for (uint32_t i = 0; i < p->size; i++)
		if (numa_of(p->cpu[i]) == node)
			CPU_SET(p->cpu[i], set);
}

/* From abstract numbers to the kernel's; all of each memory node that is
 * touched, when that was asked for. */
static void to_kernel(const struct place *p, uint16_t type, cpu_set_t *set)
{
	cpu_set_t from = *set;

	CPU_ZERO(set);
	for (uint32_t i = 0; i < p->size; i++)
		if (CPU_ISSET(i, &from))
			CPU_SET(p->cpu[i], set);
	if (!(type & CPU_BIND_LDOMS))
		return;
	from = *set;
	for (uint32_t i = 0; i < p->size; i++)
		if (CPU_ISSET(p->cpu[i], &from))
			numa_add(p, numa_of(p->cpu[i]), set);
}

static void mask_add(const struct place *p, struct strbuf *b, const cpu_set_t *set)
{
	char *text = bind_mask_text(set);

	strbuf_sep(b, ",");
	strbuf_add(b, "0x");
	for (uint32_t digits = (p->size + 3) / 4, n = (uint32_t)strlen(text) - 2; n < digits; n++)
		strbuf_add(b, "0");
	for (const char *digit = text + 2; *digit; digit++)
		strbuf_printf(b, "%c", toupper((unsigned char)*digit));
	free(text);
}

/* job: the cores of the step's job count as available, not only its own. */
static bool place_read(const struct step *s, struct place *p, bool job)
{
	const struct stepd_start *m = &s->start;
	uint16_t spec = s->cred->job_core_spec;
	struct cred_node_share share;
	struct arena mem = {0};

	if (cred_node_share(s->cred, m->node_name, &mem, &share, NULL) != E_OK ||
	    !(job ? share.job_cores : share.step_cores) || !m->sockets || !m->cores || !m->threads) {
		arena_fini(&mem);
		return false;
	}
	*p = (struct place){ .m = { m->sockets, m->cores, m->threads, m->conf_threads,
				    m->conf_cpus == m->conf_sockets * m->conf_cores } };
	if (!p->m.conf_threads)
		p->m.conf_threads = p->m.threads;
	if (spec != NO_VAL16 && spec & CORE_SPEC_THREAD)
		p->spec = spec & ~CORE_SPEC_THREAD;
	p->size = layout_size(&p->m);
	p->cpu = cpu_order("", p->size);
	layout_avail(&p->m, job ? share.job_cores : share.step_cores,
		     (uint32_t)share.sockets * share.cores_per_socket, p->spec, &p->avail);
	layout_whole_count(&p->m, &p->avail, &p->whole);
	arena_fini(&mem);
	return true;
}

static bool cpus_given(const struct step *s, cpu_set_t *out, bool job)
{
	struct place p;

	CPU_ZERO(out);
	if (!place_read(s, &p, job))
		return false;
	for (uint32_t i = 0; i < p.size && i < CPU_SETSIZE; i++)
		if (CPU_ISSET(i, &p.avail))
			CPU_SET(p.cpu[i], out);
	free(p.cpu);
	return true;
}

bool step_cpus_given(const struct step *s, cpu_set_t *out)
{
	return cpus_given(s, out, false);
}

bool step_cpus_of_job(const struct step *s, cpu_set_t *out)
{
	return cpus_given(s, out, true);
}

/* All that the step has, as the one mask of every task. */
static void bind_to_avail(struct step *s, const struct place *p)
{
	struct strbuf b = {0};
	cpu_set_t all = p->avail;

	to_kernel(p, s->cpu_bind_type, &all);
	mask_add(p, &b, &all);
	s->cpu_bind = arena_strdup(&s->mem, b.s);
	s->cpu_bind_type = (uint16_t)((s->cpu_bind_type & ~MODE) | CPU_BIND_MASK);
	strbuf_fini(&b);
}

/* ---- what was asked for ------------------------------------------------ */

static const char *affinity_outside(struct step *s, const struct place *p, const cpu_set_t *avail)
{
	struct strbuf mask = {0};
	const char *text;

	mask_add(p, &mask, avail);
	text = arena_printf(&s->mem, "CPU binding outside of job step allocation, allocated CPUs are: %s.", mask.s);
	strbuf_fini(&mask);
	return text;
}

/* NULL, or what is wrong with --cpu-bind=map_cpu: */
static const char *map_check(struct step *s, const struct place *here, const cpu_set_t *avail)
{
	if (!s->cpu_bind)
		return "No list of CPU IDs provided to --cpu-bind=map_cpu:<list>";
	for (const char *p = s->cpu_bind; *p; p += strcspn(p, ","), p += *p == ',') {
		int cpu = atoi(p);

		if (cpu < 0 || cpu >= CPU_SETSIZE || !CPU_ISSET(cpu, avail))
			return affinity_outside(s, here, avail);
	}
	return NULL;
}

/* NULL, or what is wrong with --cpu-bind=mask_cpu:.  A good list is rewritten as tasks are told it, without "0x". */
static const char *mask_check(struct step *s, const struct place *here, const cpu_set_t *avail)
{
	const char *wrong = NULL;
	struct strbuf told = {0};

	if (!s->cpu_bind)
		return "No list of CPU masks provided to --cpu-bind=mask_cpu:<list>";
	for (const char *p = s->cpu_bind; *p && !wrong; p += strcspn(p, ","), p += *p == ',') {
		char *word = mem_strndup(p, strcspn(p, ","));
		cpu_set_t set, both;

		if (!bind_mask_parse(word, &set))
			wrong = "Failed to convert cpu bind string into hex for CPU bind mask";
		free(word);
		CPU_AND(&both, &set, avail);
		if (!wrong && !CPU_EQUAL(&both, &set))
			wrong = affinity_outside(s, here, avail);
		word = bind_mask_text(CPU_COUNT(&set) ? &set : avail);
		strbuf_sep(&told, ",");
		strbuf_add(&told, word + 2);
		free(word);
	}
	if (!wrong && told.s)
		s->cpu_bind = arena_strdup(&s->mem, told.s);
	strbuf_fini(&told);
	return wrong;
}

static const char *needs_whole_node(struct step *s)
{
	uint16_t type = s->cpu_bind_type;
	const char *unit = bind_unit_word(type);

	return arena_printf(&s->mem, "Entire node must be allocated for %s%s%s%s%s",
			    type & CPU_BIND_VERBOSE ? "verbose," : "", unit ? unit : "", unit ? "," : "",
			    type & CPU_BIND_LDRANK ? "rank_ldom" : type & CPU_BIND_LDMAP ? "map_ldom" :
			    type & CPU_BIND_LDMASK ? "mask_ldom" : "rank", type & ONE_THREAD ? ",one_thread" : "");
}

static enum err bind_as_told(struct step *s, const struct place *p, uint16_t modes,
			     struct err_text *why)
{
	const char *wrong = NULL;
	cpu_set_t avail = p->avail;
	bool listed = s->cpu_bind_type & (CPU_BIND_MAP | CPU_BIND_MASK);

	to_kernel(p, s->cpu_bind_type, &avail);
	if (!p->whole.node && s->cred->job_core_spec == NO_VAL16 && !listed) {
		if (!(s->cpu_bind_type & CPU_BIND_NONE))
			wrong = needs_whole_node(s);
		s->cpu_bind_type &= (uint16_t)~modes;
		bind_to_avail(s, p);
	} else if (s->cred->job_core_spec == NO_VAL16 && listed) {
		wrong = s->cpu_bind_type & CPU_BIND_MASK ? mask_check(s, p, &avail) :
			map_check(s, p, &avail);
	}
	return wrong ? err_set(why, E_D_CPU_BIND_ERROR, "%s", wrong) : E_OK;
}

/* ---- what is decided --------------------------------------------------- */

static enum err bind_by_layout(struct step *s, const struct place *p, struct err_text *why)
{
	const struct launch_tasks_request_msg *m = s->launch;
	uint16_t tpc = m->threads_per_core;
	struct layout_step l = {
		.tasks = s->task_count, .cpus_per_task = s->cpus_per_task,
		.per_core = m->ntasks_per_core, .per_socket = m->ntasks_per_socket,
		.threads_per_core = tpc && tpc != NO_VAL16 ? tpc : (s->cpu_bind_type & ONE_THREAD) != 0,
		.dist = m->task_dist, .bind = s->cpu_bind_type,
		.block_default = (s->conf->selecttypeparameters & DIST_BLOCK_DEFAULT) != 0,
	};
	cpu_set_t *sets = mem_zalloc(s->task_count * sizeof *sets);
	struct strbuf b = {0};
	enum err e = E_OK;

	if (layout_tasks(&p->m, &l, &p->avail, sets)) {
		for (uint32_t t = 0; t < s->task_count; t++) {
			to_kernel(p, s->cpu_bind_type, &sets[t]);
			mask_add(p, &b, &sets[t]);
		}
		s->cpu_bind = arena_strdup(&s->mem, b.s);
		s->cpu_bind_type = (uint16_t)((s->cpu_bind_type & ~ENTITY) | CPU_BIND_MASK);
	} else {
		bind_to_avail(s, p);
		if (!(s->flags & LAUNCH_OVERCOMMIT))
			e = err_set(why, E_D_CPU_LAYOUT_ERROR,
				    "JobId=%u failed to distribute tasks (bind_type:%s) - this should never happen",
				    s->id.job_id, "mask_cpu");
	}
	strbuf_fini(&b);
	free(sets);
	return e;
}

/* salloc's shell may roam since 25.11.  Here it stays bound where the site names its CPUs, or wants their speed set. */
static bool shell_roams(const struct step *s)
{
	bool wanted = (s->cpu_bind && *s->cpu_bind) || conf_sub_set(s->conf, CONF_SUB(launchparameters, interactive_step_set_cpu_freq));

	return s->id.step_id == STEP_INTERACTIVE && wire_version_in(s->release, SINCE(25_11)) &&
	       (s->cpu_bind_type & CPU_BIND_NONE || !wanted);
}

static enum err affinity_decide(struct step *s, const struct place *p, struct err_text *why)
{
	uint32_t cpt = s->cpus_per_task ? s->cpus_per_task : 1;
	uint16_t modes = MODE;

	if (wire_version_in(s->release, UNTIL(24_11)))
		modes |= CPU_BIND_RANK;
	if (shell_roams(s)) {
		s->cpu_bind_type = CPU_BIND_NONE;
		s->cpu_bind = NULL;
		return E_OK;
	}
	if (p->m.one_thread)
		s->cpu_bind_type |= ONE_THREAD;
	if (s->cpu_bind_type & modes)
		return bind_as_told(s, p, modes, why);
	if (!(s->cpu_bind_type & ENTITY)) {
		uint16_t unit = layout_auto(&p->whole, s->task_count * cpt, p->spec,
					    s->conf->taskpluginparam);

		if (!unit) {
			bind_to_avail(s, p);
			return E_OK;
		}
		s->cpu_bind_type |= unit;
	}
	return bind_by_layout(s, p, why);
}

/* ---- each task --------------------------------------------------------- */

static bool ldom_list(const struct place *p, const char *entry, cpu_set_t *set)
{
	cpu_set_t nodes;
	unsigned n = numa_count(p);

	if (!bind_mask_parse(entry, &nodes))
		return false;
	for (unsigned i = 0; i < CPU_SETSIZE; i++)
		if (CPU_ISSET(i, &nodes))
			numa_add(p, i % n, set);
	return true;
}

/* A number of a map is not octal for a 0 in front. */
static unsigned long map_number(const char *entry)
{
	return strtoul(entry, NULL, strncmp(entry, "0x", 2) ? 10 : 16);
}

/* The CPUs of one task; false: it is not bound. */
static bool task_set(const struct step *s, const struct place *p, uint32_t ltid,
		     cpu_set_t *set)
{
	uint16_t type = s->cpu_bind_type;
	char *entry;
	bool good = true;

	CPU_ZERO(set);
	if (type & CPU_BIND_NONE)
		return false;
	if (type & CPU_BIND_LDRANK) {
		numa_add(p, ltid % numa_count(p), set);
		return true;
	}
	if (type & CPU_BIND_RANK) {
		CPU_SET(ltid % (p->size ? p->size : 1), set);
		return true;
	}
	entry = bind_list_entry(s->cpu_bind, ltid);
	if (!entry)
		return false;
	if (type & CPU_BIND_MASK)
		good = bind_mask_parse(entry, set);
	else if (type & CPU_BIND_MAP)
		CPU_SET((int)(map_number(entry) % CPU_SETSIZE), set);
	else if (type & CPU_BIND_LDMASK)
		good = ldom_list(p, entry, set);
	else if (type & CPU_BIND_LDMAP)
		numa_add(p, (unsigned)map_number(entry) % numa_count(p), set);
	else
		good = false;
	free(entry);
	if (good && type & CPU_BIND_MASK && !CPU_COUNT(set)) {  /* a mask of 0: all that the step has */
		*set = p->avail;
		to_kernel(p, type, set);
	}
	return good;
}

static void tasks_set(struct step *s, const struct place *p)
{
	for (uint32_t t = 0; t < s->task_count; t++) {
		cpu_set_t set;

		if (!task_set(s, p, t, &set))
			continue;
		s->tasks[t].cpus = arena_alloc(&s->mem, sizeof set);
		*s->tasks[t].cpus = set;
	}
}

enum err step_affinity(struct step *s, struct err_text *why)
{
	struct place p;
	enum err e = E_OK;

	if (s->launch) {
		s->cpu_bind_type = s->launch->cpu_bind_type;
		s->cpu_bind = s->launch->cpu_bind;
	}
	if (!s->conf->taskplugin || !strstr(s->conf->taskplugin, "affinity"))
		return E_OK;
	s->binds = true;
	if (!place_read(s, &p, false)) {
		log_error("Could not determine allocated CPUs");
		return E_OK;
	}
	if (s->launch) {
		e = affinity_decide(s, &p, why);
	} else {
		s->cpu_bind_type = s->conf->taskpluginparam & CPU_BIND_VERBOSE;
		bind_to_avail(s, &p);
	}
	if (e == E_OK)
		tasks_set(s, &p);
	log_verbose("cpu bind: type 0x%x %s", s->cpu_bind_type, s->cpu_bind ? s->cpu_bind : "");
	free(p.cpu);
	return e;
}

static const char *kind_words(uint16_t type)
{
	return type & CPU_BIND_NONE ? "NONE" : type & CPU_BIND_RANK ? "RANK" :
	       type & CPU_BIND_MAP ? "MAP " : type & CPU_BIND_MASK ? "MASK" :
	       type & CPU_BIND_LDRANK ? "LDRANK" : type & CPU_BIND_LDMAP ? "LDMAP " :
	       type & CPU_BIND_LDMASK ? "LDMASK" :
	       type & ~CPU_BIND_VERBOSE ? "UNK " : "NULL";
}

/* Here and not in the child: what is told about all tasks comes from one. */
void step_bind(struct step *s, const struct task *t)
{
	const char *unit = s->cpu_bind_type & CPU_BIND_NONE ? NULL : bind_unit_word(s->cpu_bind_type);
	cpu_set_t now;
	bool good = true;
	char *mask;

	if (!s->binds)
		return;
	if (t->cpus)
		good = sched_setaffinity(t->pid, sizeof *t->cpus, t->cpus) == 0;
	if (!good && s->launch && s->launch->cpu_bind && *s->launch->cpu_bind)  /* the user's own list */
		log_error("task %u cannot be bound as --cpu-bind says, and runs unbound: %s", t->gtid, strerror(errno));
	else if (!good)
		log_verbose("sched_setaffinity of task %u: %s", t->gtid, strerror(errno));
	if (!(s->cpu_bind_type & CPU_BIND_VERBOSE))
		return;
	CPU_ZERO(&now);
	if (t->cpus && good)
		now = *t->cpus;
	else
		(void)sched_getaffinity(t->pid, sizeof now, &now);
	mask = bind_mask_text(&now);
	strbuf_printf(&s->bound,
		"cpu-bind%s%s=%s - %s, task %2u %2u [%d]: mask %s%s%s\n", unit ? "-" : "", unit ? unit : "",
		kind_words(s->cpu_bind_type), s->start.node_name, t->gtid, t->ltid,
		(int)t->pid, mask,
		s->cpu_bind_type & (uint16_t)~CPU_BIND_VERBOSE && !(s->cpu_bind_type & CPU_BIND_NONE) ?
		" set" : "", good ? "" : " FAILED");
	free(mask);
}
