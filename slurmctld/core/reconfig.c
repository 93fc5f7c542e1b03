/* SPDX-License-Identifier: Apache-2.0
 *
 * A new configuration over a running cluster.  Nodes keep their indices: new
 * ones go to the end, those that are configured no more stay as FUTURE records
 * without work.  What is in use is charged again from the jobs. */
#include <stdlib.h>

#include "slurmctld/core/assoc/assoc.h"
#include "slurmctld/core/core_i.h"
#include "slurmctld/core/place/modes.h"
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/node_names.h"
#include "slurmctld/core/state/record.h"
#include "slurmctld/core/state/resv.h"

/* ---- before: work that cannot go on ------------------------------------ */

static bool same_shape(const struct node *n, const struct conf_node *cn)
{
	uint32_t cores = (uint32_t)cn->sockets * cn->cores;

	return (cores ? cores : cn->cpus) == n->cores;
}

static void stop_lost_work(struct core *c, const struct conf *conf, struct effects *out)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];
		const struct conf_node *cn;

		if (!n->run_jobs && !n->comp_jobs)
			continue;
		cn = conf_node_find(conf, n->name);
		if (cn && same_shape(n, cn))
			continue;
		effect_log(out, 2, "node %s %s: its jobs end", n->name,
			   cn ? "has other cores now" : "is not configured any more");
		node_kill_jobs(c, n, out);
	}
}

/* ---- nodes ------------------------------------------------------------- */

static void bits_widen(struct bitset **b, uint32_t bits)
{
	struct bitset *n;

	if (!*b || (*b)->bits == bits)
		return;
	n = bitset_new(bits);
	bitset_foreach(i, *b)
		bitset_set(n, i);
	bitset_free(*b);
	*b = n;
}

static void node_idle_again(struct node *n)
{
	bitset_clear_all(n->cores_used);
	node_core_counts_free(n);
	n->cpus_alloc = 0;
	n->mem_alloc_mb = 0;
	n->run_jobs = n->comp_jobs = n->sharing_jobs = n->sharers_aside = n->apart_jobs = 0;
	n->owner_uid = NO_VAL;
	n->owner_jobs = 0;
	node_set_str(&n->mcs_label, NULL);
	node_gres_idle(n);
}

static void node_retire(struct core *c, struct node *n, struct conf *old)
{
	if (!n->keep) {
		n->keep = conf_ref(old);
		core_row_gone(c, TAB_NODE, name_key(n->name));
		record_node_gone(c, n);
	}
	n->resume_after = n->ask_at = n->last_busy = n->power_time = n->reboot_time = n->slurmd_start_time = n->boot_time = 0;
	n->leaving = false;
	if ((n->state & NODE_STATE_BASE) == NODE_STATE_FUTURE)
		return;
	node_move(c, n, NODE_STATE_DOWN);
	node_move(c, n, NODE_STATE_FUTURE);
}

/* What was said of the one that had this name before. */
static void node_forget(struct node *n)
{
	char **const said[] = { &n->reason, &n->comment, &n->extra, &n->mcs_label, &n->instance_id,
				&n->instance_type, &n->topology };

	for (size_t i = 0; i < sizeof said / sizeof *said; i++)
		node_set_str(said[i], NULL);
	n->reason_uid = NO_VAL;
	n->next_state = NO_VAL;
	n->cpu_bind = NO_VAL;
}

/* A node takes its new line.  Where that says the same as before, what scontrol or the node itself
 * has said stays: all of it where nobody asked for a reconfigure or no file names the node, else
 * the address of a node that has no fixed one, and the place in the network of a cloud's machine. */
static void node_follow(struct core *c, struct node *n, const struct conf_node *cn, bool quiet)
{
	const struct conf_node *old = n->conf;
	const struct node was = *n;
	bool all = !n->keep && (quiet || n->state & NODE_STATE_DYNAMIC_NORM);
	bool roams = all || (!n->keep && n->state & (NODE_STATE_CLOUD | NODE_STATE_DYNAMIC_FUTURE));
	bool placed = all || (roams && n->state & NODE_STATE_CLOUD && node_has_daemon(n));
	bool gres = all && streq(old->gres, cn->gres);
	struct {
		char **member;
		bool stays;
		char *text;
	} said[] = {
		{ &n->hostname, roams && streq(old->hostname, cn->hostname), NULL },
		{ &n->addr, roams && streq(old->addr, cn->addr), NULL },
		{ &n->features, all && streq(old->features, cn->features), NULL },
		{ &n->features_active, all && streq(old->features, cn->features), NULL },
		{ &n->cpu_spec_list, all && streq(old->cpu_spec_list, cn->cpu_spec_list), NULL },
		{ &n->topology, placed && streq(old->topology, cn->topology), NULL },
		{ &n->gres_text, gres, NULL },
	};

	for (size_t i = 0; i < sizeof said / sizeof *said; i++)
		said[i].text = mem_strdup(*said[i].member);
	n->gres = NULL;
	node_from_conf(c, n, cn);
	for (size_t i = 0; i < sizeof said / sizeof *said; i++) {
		if (said[i].stays)
			node_set_str(said[i].member, said[i].text);
		else if (said[i].member == &n->features_active || (said[i].member == &n->features && streq(old->features, cn->features)))
			modes_put(c, said[i].member, said[i].text);     /* the node has told them */
		free(said[i].text);
	}
	for (uint32_t t = 0; gres && !streq(n->gres_text, cn->gres) && t < c->gres_type_count; t++)
		n->gres[t].total = was.gres[t].total;
	free(was.gres);
#define STAYS(member) n->member = all && old->member == cn->member ? was.member : n->member
	STAYS(port);
	STAYS(weight);
	STAYS(core_spec_cnt);
	STAYS(mem_spec_limit_mb);
#undef STAYS
	if (!all)
		n->cpu_bind = NO_VAL;
	node_gres_doubt(c, n, !streq(old->gres, cn->gres));
	if (n->devices && n->devices->outdated)         /* as a rule it registers by itself before that */
		node_ask_later(c, n, c->now + (quiet ? 0 : c->conf->messagetimeout));
}

/* The rows of the first `unchanged` nodes are not written again, unless such a node comes back. */
static void nodes_follow(struct core *c, struct conf *old, bool quiet, uint32_t unchanged, struct bitset *fresh)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];
		const struct conf_node *cn = conf_node_find(c->conf, n->name);
		/* what scontrol has made FUTURE does not return because another node comes or goes */
		bool back, stays = quiet && !n->keep && (n->conf->state & NODE_STATE_BASE) != NODE_STATE_FUTURE;

		if (!cn) {
			node_retire(c, n, old);
			continue;
		}
		back = n->keep;
		if (back)
			node_forget(n);
		if (back && cn->reason)
			node_reason(c, n, cn->reason, 0, 0);
		node_follow(c, n, cn, quiet);
		conf_unref(n->keep);
		n->keep = NULL;
		if (!stays && (n->state & NODE_STATE_BASE) == NODE_STATE_FUTURE &&
		    (cn->state & NODE_STATE_BASE) != NODE_STATE_FUTURE) {
			node_move(c, n, cn->state);
			bitset_set(fresh, i);
		} else if (back) {
			node_move(c, n, n->state | (cn->state & ~NODE_STATE_BASE));
		} else if ((n->state ^ cn->state) & NODE_STATE_CLOUD && !(n->state & NODE_STATE_DYNAMIC_NORM)) {
			node_move(c, n, n->state ^ NODE_STATE_CLOUD);
		}
		if (back || i >= unchanged)
			node_dirty(c, n);
		else
			node_touch(c, n);
	}
}

/* A line that has got State=DRAIN, FAIL or DOWN, or a DownNodes line, takes its node out as
 * scontrol would.  One that had it before does not: the node may have been resumed since. */
static void nodes_taken_out(struct core *c, const struct conf *old, struct effects *out)
{
	const uint32_t marks = NODE_STATE_DRAIN | NODE_STATE_FAIL;

	for (uint32_t i = 0; i < c->node_count; i++) {
		struct node *n = c->node[i];
		const struct conf_node *cn = n->conf, *was;
		bool down = (cn->state & NODE_STATE_BASE) == NODE_STATE_DOWN;

		if (n->keep || (!down && !(cn->state & marks)))
			continue;
		was = conf_node_find(old, n->name);
		if (!was || (was->state == cn->state && streq(was->reason, cn->reason)))
			continue;
		if (cn->reason)
			node_reason(c, n, cn->reason, 0, 0);
		if (down)
			node_down(c, n, NULL, out);
		else
			node_move(c, n, (n->state & ~marks) | (cn->state & marks));
		node_settle(c, n);
		node_dirty(c, n);
	}
}

static uint32_t nodes_add(struct core *c)
{
	uint32_t added = 0;

	for (uint32_t i = 0; i < c->conf->node_count; i++) {
		const struct conf_node *cn = &c->conf->nodes[i];
		struct node *n;

		if (node_find_ever(c, cn->name))
			continue;
		n = node_new(c, cn);
		n->index = c->node_count;
		c->node = mem_realloc(c->node, (c->node_count + 1) * sizeof(*c->node));
		c->node[c->node_count++] = n;
		added++;
	}
	node_hash_build(c);
	bits_widen(&c->silent, c->node_count);
	for (uint32_t e = 0; e < TRIGGER_NODE_EVENTS; e++)
		bits_widen(&c->trig_nodes[e], c->node_count);
	return added;
}

/* ---- partitions -------------------------------------------------------- */

/* One that slurm.conf does not have: it went, or was made by an admin, who has
 * to make it again after a reconfigure.  A quiet one, for nodes that come and go
 * by themselves, leaves it; so does KeepPartInfo, under which it is as if an admin had made it. */
static void part_unconfigured(struct core *c, struct part *p, bool keep)
{
	if (!keep) {
		if (!p->deleted)
			core_row_gone(c, TAB_PART, name_key(p->name));
		p->deleted = true;
	} else if (p->conf && !p->deleted) {
		part_dirty(c, p);
	}
	p->conf = NULL;
}

/* Has scontrol deleted the partition of this line? */
static bool part_was_deleted(const struct core *c, const struct conf_part *cp)
{
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i]->conf == cp)
			return true;
	return false;
}

static void parts_add(struct core *c, bool quiet)
{
	for (uint32_t i = 0; i < c->conf->part_count; i++) {
		const struct conf_part *cp = &c->conf->parts[i];

		if (part_find(c, cp->name) || (quiet && part_was_deleted(c, cp)))
			continue;
		part_from_conf(c, part_new(c, cp->name), cp);
		core_row_gone(c, TAB_PART, name_key(cp->name));         /* an old row may mark this name as deleted */
	}
}

/* Nodes that are configured no more leave the partition.  A list from scontrol forgets their names, too: a later node may get one. */
static void part_drop_retired(struct core *c, struct part *p)
{
	bool by_hand = !p->conf || !streq(p->node_text, p->conf->nodes_text ? p->conf->nodes_text : p->conf->nodes), fewer = false;

	bitset_foreach(k, p->nodes)
		if (c->node[k]->keep) {
			bitset_clear(p->nodes, k);
			fewer = true;
		}
	part_count(c, p);
	if (fewer && by_hand && !p->deleted) {
		node_set_str(&p->node_text, p->node_names);
		part_dirty(c, p);
	}
}

static void parts_follow(struct core *c, bool quiet)
{
	uint16_t keep = c->conf->reconfigflags;

	c->default_part = NULL;
	for (uint32_t i = 0; i < c->part_count; i++) {
		struct part *p = c->part[i];
		const struct conf_part *cp = conf_part_find(c->conf, p->name);
		uint16_t state = p->state_up;
		bool was_deleted = p->deleted;

		bits_widen(&p->nodes, c->node_count);
		if (!cp) {
			part_unconfigured(c, p, quiet || keep & KEEP_PART_INFO);
			continue;
		}
		if (p->deleted && part_find(c, p->name)) {      /* it was made again */
			p->conf = NULL;
			continue;
		}
		if (p->conf && (quiet || keep & KEEP_PART_INFO)) {
			part_follow_edits(c, p, cp);
			continue;
		}
		if (keep & KEEP_PART_INFO) {
			p->conf = cp;
			continue;
		}
		part_from_conf(c, p, cp);
		p->deleted = false;
		if (keep & KEEP_PART_STATE && !was_deleted && p->state_up != state) {
			p->state_up = state;
			part_dirty(c, p);
		} else {
			core_row_gone(c, TAB_PART, name_key(p->name));
		}
		p->gen++;
	}
	parts_add(c, quiet);
	for (uint32_t i = 0; i < c->part_count; i++) {
		struct part *p = c->part[i];

		if (quiet && p->nodesets)       /* a node set that scontrol named may have grown */
			(void)node_names_parse(c, p->nodesets, p->nodes, NULL, NULL);
		part_follow_features(c, p);
		part_drop_retired(c, p);
		if (!p->deleted && p->flags & PART_FLAG_DEFAULT)
			c->default_part = p;
	}
	part_nodes_index(c);
	settings_touch(c);
}

/* ---- jobs -------------------------------------------------------------- */

static void jobs_follow(struct core *c, bool rows_stay, struct effects *out)
{
	struct job *next;

	for (struct job *j = c->job_first; j; j = j->next) {
		bits_widen(j->alloc ? &j->alloc->nodes : &(struct bitset *){ NULL }, c->node_count);
		if (j->alloc)
			bits_widen(&j->alloc->completing, c->node_count);
		if (j->alloc) {
			job_gres_retype(c, j);
			alloc_charge(c, j);
		}
		if (j->alloc && !rows_stay)
			job_dirty(c, j);
	}
	for (struct job *j = c->job_first; j; j = next) {
		next = j->next;
		job_drop_gone_parts(c, j);
		if (!job_is_pending(j) || (j->part && !j->part->deleted))
			continue;
		if (part_list_of(c, job_str(j, JS_PARTITION), &j->part, NULL) == E_OK)
			continue;
		job_reason(c, j, FAIL_DOWN_PARTITION, NULL);
		job_run(j)->exit_code = 1;
		j->requeue = 0;
		job_end(c, j, JOB_NODE_FAIL, out);
	}
}

static void queue_again(struct core *c)
{
	for (struct job *j = c->job_first; j; j = j->next) {
		if (j->alloc)
			sched_job_removed(c, j);
		if (!job_is_pending(j) || job_is_completing(j))
			continue;
		j->listed = true;
		sched_job_added(c, j);
	}
}

/* With another AccountingStorageTRES lists of resources name other ones. */
static void jobs_count_tres(struct core *c, const struct conf *old)
{
	if (streq(old->accountingstoragetres, c->conf->accountingstoragetres))
		return;
	for (struct job *j = c->job_first; j; j = j->next) {
		if (job_is_finished(j))
			continue;
		job_note_tres(c, j);
		if (j->alloc) {
			job_tres_note(c, j);
			assoc_job_forget(c, j);         /* and charge it with these */
			assoc_job_follow(c, j);
		}
		job_touch(c, j);
		job_dirty(c, j);
	}
}

/* What was put off by a period that is another now. */
static void timers_follow(struct core *c, const struct conf *old)
{
	if (old->slurmdtimeout != c->conf->slurmdtimeout)
		c->ping_at = c->sweep_at = c->now;
	if (old->groupupdatetime != c->conf->groupupdatetime)
		c->groups_at = c->now;
	c->parts_changed = c->features_changed = true;
}

void nodes_reconfigure(struct core *c, uint32_t count, struct effects *out)
{
	struct effect *e = effect_nodes(c, out, REQUEST_RECONFIGURE, NULL);

	for (uint32_t i = 0; i < count; i++)
		if (node_has_daemon(c->node[i]))
			effect_node_add(e, c->node[i]);
}

/* A new scheduler would not take back the marks that the old one has put on nodes. */
static void plan_marks_clear(struct core *c)
{
	const uint32_t marks = NODE_STATE_PLANNED | NODE_STATE_BLOCKED;

	for (uint32_t i = 0; i < c->node_count; i++)
		if (c->node[i]->state & marks)
			node_move(c, c->node[i], c->node[i]->state & ~marks);
}

void reconfig_apply(struct core *c, const struct core_event *ev, struct effects *out)
{
	struct bitset *fresh;
	struct conf *old = c->conf;
	uint32_t types = c->gres_type_count, first_new;
	struct sched_past past;
	bool rows_stay;

	stop_lost_work(c, ev->conf, out);
	for (struct job *j = c->job_first; j; j = j->next) {
		j->listed = false;
		j->queued = NULL;
	}
	plan_marks_clear(c);
	past = sched_past_take(c);
	sched_free(c);
	c->sched = NULL;
	c->started = false;             /* no calls into the scheduler meanwhile */
	c->conf = conf_ref(ev->conf);
	gres_types_build(c);
	gres_types_grown(c, types);
	rows_stay = ev->quiet && c->gres_type_count == types;
	first_new = c->node_count;
	nodes_add(c);
	placer_nodes_changed(c->placer);        /* its sets are too narrow now, and so are those of reservations */
	for (struct resv *r = c->resv_first; r; r = r->next)
		bits_widen(&r->nodes, c->node_count);
	accounts_follow_tres(c);        /* has a number for each node */
	if (!ev->quiet) {               /* not for each dynamic node */
		c->dampening = 0;
		share_reset(c);
	}
	fresh = effects_bitset(out, c->node_count);
	for (uint32_t i = 0; i < c->node_count; i++)
		node_idle_again(c->node[i]);
	nodes_follow(c, old, ev->quiet, rows_stay ? first_new : 0, fresh);
	for (uint32_t i = first_new; i < c->node_count; i++)
		if (node_has_daemon(c->node[i]))
			bitset_set(fresh, i);
	parts_follow(c, ev->quiet);
	topo_build_all(c);
	layers_build(c);
	c->sched = sched_new(c);
	sched_past_give(c, past);
	c->started = true;
	jobs_follow(c, rows_stay, out);
	jobs_count_tres(c, old);
	assoc_parts_follow(c);
	for (uint32_t i = 0; i < c->node_count; i++)
		node_settle(c, c->node[i]);
	resv_settle(c);
	if (!ev->quiet && !(c->conf->reconfigflags & KEEP_POWER_SAVE))
		power_exc_reset(c);
	power_setup(c);
	sched_nodes_changed(c);
	queue_again(c);
	if (bitset_count(fresh))        /* jobs may have named a dynamic node that is back */
		jobs_release_impossible(c);
	if (!ev->quiet) {
		jobs_hold_unlicensed(c, c->accounts != NULL, out);
		assoc_parts_check(c, out);
		assoc_unenforced_check(c, out);
	}
	nodes_taken_out(c, old, out);
	timers_follow(c, old);
	conf_unref(old);
	c->last_conf_update = c->last_node_update = c->now;
	if (c->ping_at == NEVER)
		c->ping_at = c->now;
	if (!ev->quiet || c->health_at == NEVER)
		c->health_at = 0;
	c->energy_at = c->now;
	c->wants_sched = true;
	if (!ev->quiet)                 /* weights and flags may be others */
		c->share_at = c->aging_at = c->now;
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i]->allow_groups && !c->part[i]->deleted)
			effects_add(out, EFF_GROUPS)->part = i;
	resv_ask_groups(c, out);
	node_ask_register(c, fresh, out);
	if (first_new && !ev->quiet)
		nodes_reconfigure(c, first_new, out);
}
