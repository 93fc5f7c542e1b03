/* SPDX-License-Identifier: Apache-2.0
 *
 * What happens to nodes and partitions: registration, silence, reboots, power,
 * and orders of admins. */
#ifndef SLURMCTLD_CORE_NODE_NODES_H
#define SLURMCTLD_CORE_NODE_NODES_H

#include "slurmctld/core/resv/reservations.h"

struct reboot_msg;

/* ---- node_events.c -------------------------------------------------------- */

/* What we have to say of it goes behind the reason that an admin gave. */
void node_reason_add(struct core *c, struct node *n, const char *what);
/* The node does not answer, or an admin says so: its jobs end. */
void node_down(struct core *c, struct node *n, const char *reason, struct effects *out);
/* A running job has lost what it had on the node: it goes on without (--no-kill), starts again
 * or ends with NODE_FAIL. */
void node_job_lost(struct core *c, struct job *j, const struct node *n, struct effects *out);
/* A running job cannot go on without the node: it starts again, or ends with NODE_FAIL.
 * vanished: the node is there and the script is not, which counts for MaxBatchRequeue. */
void node_job_fail(struct core *c, struct job *j, const struct node *n, bool vanished, struct effects *out);
/* End, or requeue, all jobs that have this node. */
void node_kill_jobs(struct core *c, struct node *n, struct effects *out);
/* As node_kill_jobs(), but a node that answers runs the Epilog of these jobs to its end.  Jobs that were completing before are not waited for. */
void node_end_jobs(struct core *c, struct node *n, struct effects *out);
/* Its Extra text is new: devices may have gone or come back. */
void node_devices_follow(struct core *c, struct node *n, struct effects *out);
/* The node answered: it is up again when it was down for its silence. */
void node_responded(struct core *c, struct node *n, struct effects *out);
/* The first step of a job waits while one of its nodes is silent. */
void node_first_steps_wake(struct core *c, const struct node *n, struct effects *out);
/* What became of a message to nodes (EV_NODES). */
void node_result(struct core *c, const struct core_event *ev, struct effects *out);
/* Ping the nodes that were silent for a while. */
void ping_run(struct core *c, struct effects *out);
/* Log which nodes fell silent, once no more do. */
void silence_run(struct core *c, struct effects *out);
/* Run HealthCheckProgram where it is due. */
void health_run(struct core *c, struct effects *out);

struct acct_gather_energy;
/* energy.c */
void energy_run(struct core *c, struct effects *out);
void energy_answer(struct core *c, struct node *n, const struct core_event *ev);
void node_energy_note(struct core *c, struct node *n, const struct acct_gather_energy *e);
/* Now and then: groups, nodes that wait for a reboot. */
#define SWEEP_SEC 60
void sweep_run(struct core *c, struct effects *out);
/* Nothing runs there, and it is not booting anyway. */
bool node_can_reboot(const struct node *n);
/* Reboot those nodes that wait for it and have no job any more. */
void reboot_idle(struct core *c, struct effects *out);
/* HealthCheckNodeState=REBOOT_ONLY: the node is back from a reboot that it was told. */
void health_after_reboot(struct core *c, const struct node *n, struct effects *out);
/* Reboot the nodes that prep_reboot() has marked. */
void reboot_for_jobs(struct core *c, struct effects *out);
/* Nodes that do not come back from a reboot are given up. */
void reboot_overdue(struct core *c, struct effects *out);
/* Is somebody expected to answer there? */
bool node_worth_asking(const struct node *n);
/* Do orders to all nodes go to this one?  Calls to thousands that are not there would hold up launches. */
bool node_has_daemon(const struct node *n);
/* Keep new jobs from a node whose slurmd is about to end, for a limited time; or let them come again. */
void node_set_leaving(struct core *c, struct node *n, bool leaving);
/* Ask these nodes to register. */
void node_ask_register(struct core *c, const struct bitset *nodes, struct effects *out);
/* It serves again, as "scontrol update state=resume" has it. */
void node_resume(struct core *c, struct node *n);
/* scontrol reboot, for a set of nodes. */
void nodes_reboot(struct core *c, const struct bitset *set, const struct reboot_msg *m,
		  struct effects *out);

/* ---- power.c ---------------------------------------------------------------- */

/* After the configuration, or a partition, changed. */
void power_setup(struct core *c);
/* SuspendExc*: become what slurm.conf says; was one changed by scontrol; a start finds such a change. */
void power_exc_reset(struct core *c);
bool power_exc_changed(const struct core *c, enum power_exclusion which);
void power_exc_recover(struct core *c, enum power_exclusion which, const char *text);
enum { KEEP_PART_INFO = 1, KEEP_PART_STATE = 2, KEEP_POWER_SAVE = 4 };  /* ReconfigFlags */
void power_free(struct core *c);
/* Switch nodes on and off, as far as it is due. */
void power_run(struct core *c, struct effects *out);
/* The node was switched off. */
void power_is_down(struct core *c, struct node *n);
/* Is it a state of power that an admin can ask for?  Then do it. */
bool power_change_known(uint32_t want);
void power_change(struct core *c, struct node *n, uint32_t want, uint32_t uid,
		  struct effects *out);

core_rpc rpc_node_register, rpc_update_node, rpc_reboot_nodes, rpc_suspend_exc;
core_rpc rpc_create_part, rpc_update_part, rpc_delete_part;

/* ---- gres_update.c: all in c->scratch ---------------------------------- */

/* What a node's Gres= says of each type. */
uint64_t *gres_update_read(struct core *c, const char *text);
/* E_INVALID_GRES: another number of devices.  E_NODES_BUSY: jobs have what is to go. */
enum err gres_update_check(struct core *c, const struct node *n, const uint64_t *units);
void gres_update_apply(struct core *c, struct node *n, const uint64_t *units);
/* At a start: the journal has the text of an update alone. */
void gres_update_again(struct core *c, struct node *n);

/* ---- power_action.c ---------------------------------------------------- */

enum power_deed { DEED_UP, DEED_DOWN, DEED_REBOOT, DEED_FAILED };
struct power_order {
	enum power_deed deed;
	uint32_t timeout_sec;           /* of a program beside slurmctld */
	const char *resume_file;        /* DEED_UP; in the effects' arena */
	const char *features;           /* DEED_REBOOT */
	uint32_t next_state;            /* likewise */
};
/* Can the PowerAction of that name do it?  NULL: what slurm.conf names for it. */
bool power_action_valid(const struct core *c, enum power_deed deed, const char *name);
/* Is there a program for that node, the one of its order or the usual one? */
bool power_action_for(const struct core *c, const struct node *n, enum power_deed deed);
/* Each program runs once for its nodes, or on each of them. */
void power_action_run(struct core *c, const struct power_order *o, const struct bitset *nodes, struct effects *out);

#endif
