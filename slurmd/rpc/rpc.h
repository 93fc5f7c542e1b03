/* SPDX-License-Identifier: Apache-2.0
 *
 * The handlers that rpcs.def names. */
#ifndef SLURMD_RPC_H
#define SLURMD_RPC_H

#include "slurmd/net/req.h"

/* table.c.  NULL: nothing that we serve. */
const struct rpc *node_rpc_find(uint16_t type);
/* rpc_node.c */
void node_rpc_ping(struct req *q);
void node_rpc_register(struct req *q);
void node_rpc_reconfigure(struct req *q);
void node_rpc_config_files(struct req *q);
void node_rpc_shutdown(struct req *q);
void node_rpc_debug_level(struct req *q);
void node_rpc_debug_flags(struct req *q);
/* verdict: the controller's, "yes" or "no"; NULL: it has none. */
void health_check_run(struct daemon *d, const char *verdict);
/* At the start of slurmd: the program may drain the node before a job can come. */
void health_check_first(struct daemon *d);
void node_rpc_node_health_check(struct req *q);
void node_rpc_health_check(struct req *q);
void node_rpc_energy(struct req *q);
void node_rpc_daemon_status(struct req *q);
/* rpc_power.c */
void node_rpc_reboot(struct req *q);
void node_rpc_power_action(struct req *q);
/* node_rpc_launch.c */
void node_rpc_prolog_check(struct req *q);
void node_rpc_prolog(struct req *q);
void node_rpc_batch_check(struct req *q);
void node_rpc_tasks_check(struct req *q);
void node_rpc_launch(struct req *q);
/* rpc_kill.c */
void node_rpc_terminate_job(struct req *q);
void node_rpc_abort_job(struct req *q);
void node_rpc_time_limit(struct req *q);
void node_rpc_preempted(struct req *q);
void node_rpc_signal_tasks(struct req *q);
void node_rpc_terminate_tasks(struct req *q);
void node_rpc_suspend(struct req *q);
/* rpc_mem.c */
void node_rpc_update_mem(struct req *q);
void node_rpc_mem_usage(struct req *q);
/* rpc_step.c */
void node_rpc_step_complete(struct req *q);
void node_rpc_reattach(struct req *q);
void node_rpc_step_stat(struct req *q);
void node_rpc_step_pids(struct req *q);
void node_rpc_job_notify(struct req *q);
void node_rpc_job_of_pid(struct req *q);
void node_rpc_callerid(struct req *q);
/* rpc_stepmgr.c */
void node_rpc_manage(struct req *q);
/* The end of a step that the manager looks after. */
void manage_complete(struct req *q, uint32_t job_id);
/* node_rpc_bcast.c */
void node_rpc_bcast_check(struct req *q);
void node_rpc_bcast(struct req *q);
/* Close the files that sbcast has left unfinished for the job. */
void bcast_job_ended(struct daemon *d, uint32_t job_id);
void node_rpc_forward_data(struct req *q);
/* rpc_mpi.c: hand the request's connection to the MPI server called name, as the
 * sender; 0 or errno. */
uint32_t mpi_deliver(const struct req *q, const char *name);

#endif
