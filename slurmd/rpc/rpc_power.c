/* SPDX-License-Identifier: Apache-2.0
 *
 * Orders to reboot the node or switch it off.  Only a child looks at the program's file: a node
 * is often rebooted because a file server hangs. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "conf/suboptions.h"
#include "daemon/clock.h"
#include "slurmd/job/children.h"
#include "slurmd/job/helpers.h"
#include "slurmd/rpc/rpc.h"
#include "wire/base/log.h"
#include "wire/base/words.h"
#include "wire/proto/node.h"

#define USUAL_REBOOT "__rebootprog__"   /* a stock controller's name for RebootProgram */
#define NO_REBOOT "__featurechange__"   /* and for none, where it takes the features for rebootless */

struct power_run {
	struct daemon *d;
	struct arena mem;
	bool reboot;
	const char *action;     /* NULL: RebootProgram is a path */
	char **argv;            /* NULL: there is no program */
};

static struct power_run *power_run_new(struct daemon *d, const char *action, const char *program, const char *argument)
{
	struct power_run *p = mem_zalloc(sizeof(*p));

	d->preps++;
	p->d = d;
	p->action = arena_strdup(&p->mem, action);
	p->argv = program ? conf_power_argv(program, argument, NULL, &p->mem) : NULL;
	return p;
}

static void power_run_free(struct power_run *p)
{
	p->d->preps--;
	arena_fini(&p->mem);
	free(p);
}

static bool ends_at_reboot(const struct site *s)
{
	return conf_sub_set(s->conf, CONF_SUB(slurmdparameters, shutdown_on_reboot)) || words_value(s->parameters, "shutdown_on_reboot");
}

static void power_run_done(void *arg, const struct script_result *r)
{
	struct power_run *p = arg;
	struct daemon *d = p->d;
	bool ends = p->reboot && !r->error && ends_at_reboot(d->site);

	if (r->error == SCRIPT_WRITABLE)
		log_error("PowerAction=%s is not run: others than its owner may write its program", p->action);
	else if (r->error && p->reboot)
		log_error("Cannot run RebootProgram [%s]: %s", p->argv[0], strerror(r->error));
	else if (r->status)
		log_error("%s returned %d: %s", p->reboot ? "RebootProgram" : "PowerAction", r->status, r->output);
	power_run_free(p);
	if (ends)
		d->above->stop(d);
}

static void power_run_start(struct power_run *p)
{
	size_t n = 0;
	char **env;

	while (environ[n])
		n++;
	env = arena_alloc(&p->mem, (n + 2) * sizeof(*env));
	env[0] = arena_printf(&p->mem, "SLURM_NODE_NAME=%s", p->d->site->name);
	memcpy(env + 1, environ, (n + 1) * sizeof(*env));
	if (p->action)
		script_run_guarded(p->d, p->argv, env, power_run_done, p);
	else
		script_run_args(p->d, p->argv, env, 0, power_run_done, p);
}

/* The command of that PowerAction, if it is for nodes to run as root; NULL: there is none, and the log says so. */
static const char *action_program(const struct req *q, const char *name)
{
	const struct conf_power_action *a = conf_power_action(q->site->conf, name);

	if (a && !a->on_slurmctld)
		return a->program;
	log_error("slurm.conf of this node has no PowerAction=%s with Location=slurmd", name ? name : "");
	return NULL;
}

static void reboot_in_modes(void *arg, const struct helpers_result *modes)
{
	struct power_run *p = arg;

	if (modes->failed) {
		log_error("no reboot: the features could not be set");
	} else if (modes->rebootless) {
		p->d->boot_usec = clock_wall_usec();
		p->d->mode_changes++;
		p->d->above->show_up(p->d, 0, true);
	} else if (!p->argv || !p->argv[0]) {
		log_error("RebootProgram isn't defined in config");
	} else {
		power_run_start(p);
		return;
	}
	power_run_free(p);
}

void node_rpc_reboot(struct req *q)
{
	const struct reboot_msg *m = q->body;
	const char *program = q->site->conf->rebootprogram, *name = m->power_action_name;
	const char *features = m->features && *m->features ? m->features : NULL;
	struct power_run *p;

	if (streq(name, NO_REBOOT))
		name = program = NULL;
	else if (!name || streq(name, USUAL_REBOOT))
		name = conf_power_action(q->site->conf, program) ? program : NULL;
	if (name && !(program = action_program(q, name)))
		return;
	if (!name && program && features)       /* they take the place of its own arguments */
		program = arena_strndup(&q->mem, program, strcspn(program, " "));
	if (features)
		log_info("Node reboot request with features %s being processed", features);
	else
		log_info("Node reboot request being processed");
	p = power_run_new(q->d, name, program, features);
	p->reboot = true;
	helpers_run(q->d, features ? features : "", reboot_in_modes, p);
}

void node_rpc_power_action(struct req *q)
{
	const struct run_power_action_msg *m = q->body;
	const char *program = action_program(q, m->action_name);

	if (!program)
		return;
	log_info("running PowerAction=%s", m->action_name);
	power_run_start(power_run_new(q->d, m->action_name, program, q->site->name));
}
