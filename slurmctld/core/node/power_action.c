/* SPDX-License-Identifier: Apache-2.0
 *
 * Which program switches or reboots a node, and where it runs: the PowerAction that an administrator
 * has named for this once, else what the key of slurm.conf names, a PowerAction or a path. */
#include "slurmctld/core/node/nodes.h"
#include "conf/suboptions.h"
#include "wire/base/strbuf.h"
#include "wire/proto/node.h"

static const char *usual_name(const struct core *c, enum power_deed deed)
{
	return deed == DEED_UP ? c->conf->resumeprogram : deed == DEED_DOWN ? c->conf->suspendprogram :
	       deed == DEED_REBOOT ? c->conf->rebootprogram : c->conf->resumefailprogram;
}

bool power_action_valid(const struct core *c, enum power_deed deed, const char *name)
{
	const char *usual = usual_name(c, deed);
	const struct conf_power_action *a = conf_power_action(c->conf, name ? name : usual);

	if (a)
		return a->on_slurmctld || deed != DEED_UP;
	return !name && usual && (deed == DEED_REBOOT ? *usual != '\0' : *usual == '/');
}

/* NULL: the path of slurm.conf.  One that has left slurm.conf since it was named gives way to the usual one. */
static const struct conf_power_action *action_of(const struct core *c, const struct node *n, enum power_deed deed)
{
	const char *own = deed == DEED_UP ? n->up_action : deed == DEED_DOWN ? n->down_action :
			  deed == DEED_REBOOT ? n->reboot_action : NULL;

	return conf_power_action(c->conf, own && power_action_valid(c, deed, own) ? own : usual_name(c, deed));
}

bool power_action_for(const struct core *c, const struct node *n, enum power_deed deed)
{
	const struct conf_power_action *a = action_of(c, n, deed);

	return power_action_valid(c, deed, a ? a->name : NULL);
}

static void run_here(struct core *c, const struct conf_power_action *a, const struct power_order *o,
		     const struct bitset *nodes, struct effects *out)
{
	char *names = effects_hostlist(c, out, nodes), **argv;
	struct effect *e;

	if (a) {
		argv = conf_power_argv(a->program, names, o->features, &out->mem);
	} else {                /* a path may have blanks: site/programs.c tells them from arguments */
		argv = arena_zalloc(&out->mem, 4 * sizeof(*argv));
		argv[0] = arena_strdup(&out->mem, usual_name(c, o->deed));
		argv[1] = names;
		argv[2] = arena_strdup(&out->mem, o->features);
	}
	e = effect_run(out, RUN_POWER, (const char *const *)argv);
	e->timeout_sec = o->timeout_sec == UINT16_MAX ? 0 : o->timeout_sec;     /* INFINITE */
	e->file = o->resume_file;
	e->file_var = o->resume_file ? "SLURM_RESUME_FILE" : NULL;
}

static void run_there(struct core *c, const char *name, const struct power_order *o, const struct bitset *nodes,
		      struct effects *out)
{
	uint16_t type = o->deed == DEED_REBOOT ? REQUEST_REBOOT_NODES : REQUEST_RUN_POWER_ACTION;
	void *body = effects_body(out, type);
	struct effect *e;

	if (o->deed == DEED_REBOOT) {
		struct reboot_msg *m = body;

		m->features = arena_strdup(&out->mem, o->features);
		m->next_state = o->next_state;
		m->node_list = effects_hostlist(c, out, nodes);
		m->power_action_name = arena_strdup(&out->mem, name);
	} else {
		((struct run_power_action_msg *)body)->action_name = arena_strdup(&out->mem, name);
	}
	e = effect_nodes(c, out, type, body);
	e->no_reply = o->deed != DEED_REBOOT;
	e->each_alone = true;   /* a node that goes off hands nothing on, and one that hangs would do so late */
	bitset_foreach(i, nodes)
		effect_node_add(e, c->node[i]);
}

static bool path_runs_here(const struct core *c, enum power_deed deed)
{
	return deed != DEED_REBOOT ||
		(c->conf->rebootprogram && conf_sub_set(c->conf, CONF_SUB(slurmctldparameters, reboot_from_controller)));
}

/* A node that is woken has no modes but those that a job has given it. */
static const char *features_for(const struct core *c, struct node *n, const struct power_order *o, struct arena *mem)
{
	struct strbuf b = { 0 };
	const char *text;

	if (o->deed == DEED_UP || (o->deed == DEED_REBOOT && n->modes_due))
		strbuf_add_words(&b, n->features_active, true, c->conf->modes.names);
	n->modes_due = false;
	text = b.s ? arena_strdup(mem, b.s) : o->features;
	strbuf_fini(&b);
	return text;
}

void power_action_run(struct core *c, const struct power_order *o, const struct bitset *nodes, struct effects *out)
{
	struct bitset *left = effects_bitset(out, c->node_count), *alike = effects_bitset(out, c->node_count);
	const char **features = arena_alloc(&out->mem, (c->node_count + 1) * sizeof(*features));
	struct power_order own = *o;
	uint32_t first;

	bitset_foreach(i, nodes)
		features[i] = features_for(c, c->node[i], o, &out->mem);
	bitset_copy(left, nodes);
	while ((first = bitset_next(left, 0)) != UINT32_MAX) {
		const struct conf_power_action *a = action_of(c, c->node[first], o->deed);

		own.features = features[first];
		bitset_clear_all(alike);
		bitset_foreach(i, left)
			if (action_of(c, c->node[i], o->deed) == a && streq(features[i], own.features))
				bitset_set(alike, i);
		bitset_and_not(left, alike);
		if (a ? a->on_slurmctld : path_runs_here(c, o->deed))
			run_here(c, a, &own, alike, out);
		else
			run_there(c, a ? a->name : NULL, &own, alike, out);
	}
}
