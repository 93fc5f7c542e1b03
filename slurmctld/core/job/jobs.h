/* SPDX-License-Identifier: Apache-2.0
 *
 * A job's life from the moment it has nodes: launch, prolog, steps, orders of
 * users, end, and what others are told of it. */
#ifndef SLURMCTLD_CORE_JOB_JOBS_H
#define SLURMCTLD_CORE_JOB_JOBS_H

#include "slurmctld/core/place/place.h"
#include "slurmctld/core/sched/sched.h"
#include "slurmctld/core/state/burst.h"

struct cred;
struct gres_job_rec;
struct gres_prep;
struct job_info_list_msg;
struct job_record;
struct node_record;
struct part_record;
struct resource_allocation_response_msg;
struct stepmgr_records;

/* ---- timer.c: when which job needs a look ------------------------------- */

/* Work out anew when the job is due; after any change of it. */
void timer_set(struct core *c, struct job *j);
/* Do everything that is due at c->now. */
void timer_run(struct core *c, struct effects *out);
/* When the core ends. */
void timer_drop_all(struct core *c);

/* ---- moves.c ------------------------------------------------------------- */

/* The one place where a job's state changes.  The drawing of the machine and
 * the table of allowed moves are in moves.c; a move that is not allowed aborts
 * (a bug, never input).  Marks the job dirty. */
void job_move(struct core *c, struct job *j, uint32_t new_state);
/* The job starts in j->part: the others it may run in are kept until it waits again. */
void job_part_take(struct job *j);

/* ---- qos_choice.c -------------------------------------------------------- */

/* Move a job that named several QOS to the one of the highest priority that lets it start now; where
 * none does, the job stays.  True: its QOS has changed.
 * in_pass: the scheduler asks, so limits are also tested with the nodes that the job would get. */
bool job_qos_choose(struct core *c, struct job *j, bool in_pass);

/* ---- launch.c: the job gets its nodes ------------------------------------ */

/* What the scheduler calls back. */
extern const struct sched_ops core_sched_ops;
/* The job holds p from now on, and is prepared and launched. */
void job_start(struct core *c, struct job *j, const struct placement *p, bool backfill,
	       struct effects *out);
/* All is ready: its script is sent, or its client told. */
void job_launch(struct core *c, struct job *j, struct effects *out);
/* A node of the job has registered, perhaps with a daemon that is younger than the job: order a prolog that may be lost. */
void job_prolog_again(struct core *c, struct job *j, const struct node *n, int64_t daemon_start, struct effects *out);
/* Send the script to the first node. */
void job_launch_batch(struct core *c, struct job *j, struct effects *out);
/* The prolog is over on all nodes. */
void job_prolog_done(struct core *c, struct job *j, struct effects *out);
/* Do the nodes run a prolog before the job's first step (PrologFlags=Alloc)? */
bool job_wants_prolog(const struct core *c);
/* The newest release that the job's nodes and a client of that release speak. */
uint16_t job_common_release(const struct core *c, const struct job *j,
			    enum wire_version client);
/* Fill one that is part of another message; granted: to whom the allocation is
 * given now, not who asks about it. */
void alloc_response_fill(struct core *c, struct effects *out, const struct job *j, bool granted,
			 struct resource_allocation_response_msg *m);
/* Tell the waiting srun or salloc that it has its allocation. */
void job_notify_alloc(struct core *c, struct job *j, struct effects *out);

/* ---- jobenv.c: environments ---------------------------------------------- */

/* For programs at the controller; ended by NULL, in the effects' arena. */
const char **job_environment(struct core *c, struct effects *out, const struct job *j,
			     bool has_ended);
/* finish.c: jobs that wait for licenses which slurm.conf no longer has, or not so many, are held.
 * remote: also for those of a server.  These come with the accounts, which may not be there yet at a start. */
void jobs_hold_unlicensed(struct core *c, bool remote, struct effects *out);
/* inactive.c: ask the clients of idle allocations whether they live, every so many seconds; what came of it. */
void inactive_ping(struct core *c, struct effects *out);
int64_t inactive_period(const struct core *c, int64_t most);
void inactive_pinged(struct core *c, const struct core_event *ev, struct effects *out);
/* An allocation whose srun or salloc has died while it waited gives its nodes back. */
void job_client_missed(struct core *c, const struct core_event *ev, struct effects *out);
/* jobcomp.c: a run of the job has ended in this state, or goes on with fewer nodes (JOB_RESIZING). */
void jobcomp_note(struct core *c, struct job *j, uint32_t state, struct effects *out);
void jobcomp_started(struct core *c, const struct job *j, struct effects *out);
void jobcomp_comment(struct core *c, const struct core_event *ev);      /* EV_ADMIN_COMMENT */
/* What a record in that state tells of: the job has had so many CPUs and nodes in this time. */
struct job_span {
	int64_t since, until;
	uint32_t cpus, nodes;
};
struct job_span jobcomp_span(const struct core *c, const struct job *j, uint32_t state);
/* Add what an allocation's answer carries of the environment. */
void job_environment_add(struct core *c, struct effects *out, const struct job *j, bool granted,
			 const char ***env, uint32_t *count);
/* What the batch script finds beside the user's own environment; how many. */
uint32_t batch_environment(struct core *c, struct effects *out, const struct job *j,
			   const char ***env);
/* "4(x2),1" and "2(x3),1", node by node. */
const char *job_cpus_per_node(struct effects *out, const struct job *j);
const char *job_tasks_per_node(const struct core *c, struct effects *out, const struct job *j);
/* "4(x2),2" of 4, 4, 2. */
const char *counts_text(struct effects *out, const uint16_t *count, uint32_t n);

/* ---- cred.c: what a node daemon believes ---------------------------------- */

/* What a credential says of the job, and of one step of it. */
void cred_fill_job(struct core *c, struct effects *out, const struct job *j, struct cred *cr);
void cred_fill_step(struct core *c, struct effects *out, const struct job *j,
		    const struct step *s, struct cred *cr);
/* Devices of one node as a bitmap over all of their name; NULL: only counted. */
struct bitset *job_device_bits(struct core *c, struct effects *out, uint32_t node, uint32_t t,
			       const uint64_t *devs);
/* CPUs per node in run-length form, in the effects' arena; number of runs. */
uint32_t cpu_groups(struct effects *out, const struct job *j, uint16_t **value,
		    uint32_t **reps);
/* The job's gres as credentials and step managers get them. */
void job_gres_fill(struct core *c, struct effects *out, const struct job *j,
		   struct gres_job_rec **list, uint32_t *count);
/* A step's gres as credentials and --export have them, with a place for each node of its job. */
struct gres_step_rec;
void step_gres_fill(struct core *c, struct effects *out, const struct job *j,
		    const struct step *s, struct gres_step_rec **list, uint32_t *count);
/* "tesla" of "gpu:tesla", NULL of "qpu". */
const char *gres_type_name(const struct core *c, uint32_t t);
/* The job's gres as prologs and epilogs get them. */
void gres_prep_fill(struct core *c, struct effects *out, const struct job *j,
		    struct gres_prep **list, uint32_t *count);

/* ---- prolog.c: programs before and after --------------------------------- */

/* The job has its nodes: it is launched as soon as all is ready. */
void prep_begin(struct core *c, struct job *j, struct effects *out);
/* --reboot, before prep_begin(): the job's nodes are marked, and reboot_for_jobs() tells them. */
void prep_reboot(struct core *c, const struct job *j, struct effects *out);
/* Have all of the job's nodes booted? */
bool prep_nodes_ready(const struct core *c, const struct job *j);
/* The job's srun or salloc prints the text. */
void job_tell_owner(struct core *c, struct job *j, const char *text, struct effects *out);
/* Something that it waited for is there: is all ready now? */
void prep_check(struct core *c, struct job *j, struct effects *out);
/* How long a prolog or an epilog of the controller may run; 0: for ever. */
uint32_t prep_timeout_sec(const struct core *c, bool prolog);
/* It gives its nodes back: EpilogSlurmctld. */
void prep_end(struct core *c, struct job *j, struct effects *out);
/* A program at the controller ended. */
void prep_program(struct core *c, const struct core_event *ev, struct effects *out);
/* The controller was restarted while the job's programs ran. */
void prep_restart(struct core *c, struct job *j, struct effects *out);

/* ---- job_steps.c --------------------------------------------------------- */

/* Every rank of the step reported: it is removed, and those that wait for room
 * are woken. */
void step_ended(struct core *c, struct job *j, struct step *s, struct effects *out);
/* The slurmstepd of one of its nodes has died: srun hears in its place that those tasks are over.  Without --no-kill
 * the others are killed. */
void step_orphaned(struct core *c, struct job *j, struct step *s, uint32_t rank, struct effects *out);
/* Those that wait for room, or for the job to go on, are to ask again. */
void steps_wake(struct core *c, struct job *j, struct effects *out);
/* Seconds that a step has run: not those in which its job was suspended. */
int64_t step_ran(const struct core *c, const struct job *j, const struct step *s);
/* Set when the step's time is over, by its limit and what it has run. */
void step_limit_follow(const struct core *c, const struct job *j, struct step *s);
/* The job still runs and is about to be suspended; and it runs again, since run->suspend_time. */
void steps_stop_clocks(const struct core *c, struct job *j);
void steps_go_on(struct core *c, struct job *j, struct effects *out);
/* Tell a step's nodes, or only one of them, that its time is over: its tasks get SIGTERM, and SIGKILL after KillWait. */
void step_limit_kill(struct core *c, const struct job *j, const struct step *s, const struct node *only, struct effects *out);
/* End the steps whose time is over. */
void steps_time_limits(struct core *c, struct job *j, struct effects *out);
/* Tell the job's clients that they lost this node. */
void job_tell_node_fail(struct core *c, struct job *j, const struct node *n,
			struct effects *out);

/* ---- stepmgr_client.c: jobs whose steps a step manager has ------------------ */

/* Was it asked for, and can the submitting client do it? */
void manager_wish(struct core *c, const struct core_event *ev, struct job *j);
/* The job has its nodes now: can they? */
void manager_choose(struct core *c, struct job *j, struct effects *out);
/* The oldest release among its nodes and its client. */
enum wire_version manager_release(const struct core *c, const struct job *j);
/* It is not there yet: its node's prolog runs. */
bool manager_starts(const struct core *c, const struct job *j);
/* True when a job with a step manager has lost the node on which that manager runs. */
bool manager_is_lost(const struct core *c, const struct job *j);
/* Tell the client where to ask; false: here. */
bool manager_reroute(struct core *c, const struct core_event *ev, const struct job *j,
		     struct effects *out);
/* Send it what concerns its steps; false: there is none to tell. */
bool manager_pass(struct core *c, const struct job *j, uint16_t type, const void *body,
		  struct effects *out);
/* manager_pass() for a message about a step.  One that the manager may have missed is kept, and is sent again when its
 * node has registered. */
bool manager_order_send(struct core *c, const struct job *j, const struct manager_order *o, struct effects *out);
void manager_order_missed(struct job *j, const struct core_event *ev);
void manager_orders_again(struct core *c, struct job *j, const struct node *n, struct effects *out);
/* What the job's step manager needs to know, in the effects' arena; the job is
 * running.  release: that of the message. */
void stepmgr_records_fill(struct core *c, struct effects *out, const struct job *j,
			  enum wire_version release, struct stepmgr_records *r);
/* The same in parts, their texts in the effects' arena.  What a job holds: */
void job_record_resources(struct core *c, struct effects *out, const struct job *j,
			  struct job_record *m);
void node_record_fill(struct core *c, struct effects *out, const struct node *n,
		      enum wire_version release, struct node_record *m);
void part_record_fill(struct effects *out, const struct part *p, struct part_record *m);

/* ---- finish.c, resize.c: the end, whole or of a part ------------------------- */

/* A running, suspended or pending job gets a final state (base state, maybe
 * with flags).  Frees or completes its nodes, tells its srun, wakes
 * dependents. */
void job_end(struct core *c, struct job *j, uint32_t state, struct effects *out);
/* The same by a wait status, read as stock does: which final state, reason. */
/* The place of the task in the throttle of its array is free. */
void array_task_ended(struct core *c, struct job *j);
void job_end_status(struct core *c, struct job *j, uint32_t status, struct effects *out);
/* RequeueExit and RequeueExitHold; true when the job waits again. */
bool job_requeue_by_exit(struct core *c, struct job *j, uint32_t code, struct effects *out);
/* A node could not start its script: it waits again, held after MaxBatchRequeue times. */
void job_launch_again(struct core *c, struct job *j, int64_t delay_sec, struct effects *out);
/* It made room for another job: its user is told so. */
void job_end_preempted(struct core *c, struct job *j, struct effects *out);
/* End the job as TIMEOUT.  why: the limit of its account or QOS that is used up, for the job's output;
 * NULL: the job's own time limit. */
void job_timed_out(struct core *c, struct job *j, const char *why, struct effects *out);
/* Back to the queue.  flags: JOB_REQUEUE_HOLD, JOB_SPECIAL_EXIT or 0, with the state in which the run ends, if any. */
void job_requeue(struct core *c, struct job *j, uint32_t flags, int64_t delay_sec,
		 struct effects *out);
/* retry.c: did it ask to run again after such an end?  Then it does. */
bool job_retry_status(struct core *c, struct job *j, uint32_t status, struct effects *out);
bool job_retry_timeout(struct core *c, struct job *j, struct effects *out);
/* Seconds until a requeued job may start: node daemons refuse its old
 * credentials by their time and must not take the new ones for these. */
int64_t job_requeue_delay(const struct core *c);
/* Does RequeueExit or RequeueExitHold name this code? */
bool job_exit_is_listed(const struct core *c, uint32_t code);
/* At a start: a waiting job with JOB_REQUEUE_DUE gets the number and the times of its next run. */
void job_requeue_imported(struct core *c, struct job *j);
/* Latest moment the job may run, by all its limits; NEVER. */
int64_t job_limit_end(const struct core *c, const struct job *j);
/* For a node that may have missed the end of a job: the whole order, with all that its Epilog is told.
 * runs: the node still has steps of the job. */
void job_terminate_again(struct core *c, struct job *j, const struct node *n, bool runs, struct effects *out);
/* Tell nodes to end the job and its steps, by message type. */
void job_terminate_nodes(struct core *c, struct job *j, uint16_t type, struct effects *out);
/* The same for some nodes, which then drop it without reporting
 * (REQUEST_ABORT_JOB). */
void job_abort_nodes(struct core *c, struct job *j, const struct bitset *nodes,
		     struct effects *out);
/* That node has cleaned up after the job. */
void job_node_clean(struct core *c, struct job *j, struct node *n, struct effects *out);
/* Is nothing of it left anywhere?  Then it is completed. */
void job_clean_check(struct core *c, struct job *j, struct effects *out);
/* MinJobAge is over: the record goes, with its script. */
void job_purge(struct core *c, struct job *j, struct effects *out);
/* A message to the srun that waits for step s, if it can be reached. */
void step_tell_srun(const struct job *j, const struct step *s, uint16_t type, const void *body,
		    struct effects *out);
/* The step, or its job, is over: its srun ends it, also where nodes do not answer. */
void step_tell_over(const struct job *j, const struct step *s, struct effects *out);
/* A message to the job's own srun or salloc, if it can be reached. */
void job_tell_srun(struct core *c, struct job *j, uint16_t type, const void *body,
		   struct effects *out);
/* Tell it that the job is over. */
void job_srun_complete(struct core *c, struct job *j, struct effects *out);
/* Nodes leave a running job that goes on with the others; failed: they are not
 * there to be told.  Nothing happens when no node would be left. */
void job_shrink(struct core *c, struct job *j, const struct bitset *gone, bool failed,
		struct effects *out);
/* Keep only those nodes (NodeList=), or so many of them (NumNodes=). */
enum err job_resize_to(struct core *c, struct job *j, const char *list, struct effects *out);
enum err job_resize_count(struct core *c, struct job *j, uint32_t count, struct effects *out);
/* The node has registered.  A step manager of ours there is told again which nodes have left, for it may have missed that. */
void job_shrink_again(struct core *c, const struct job *j, const struct node *n, struct effects *out);
/* What job_resize_count() would answer. */
enum err job_resize_allowed(struct core *c, struct job *j, uint32_t count);
/* The job has mb on each node from now on, and a new record: its nodes have set that limit already. */
void job_shrink_memory(struct core *c, struct job *j, uint64_t mb, struct effects *out);

/* ---- less_memory.c -------------------------------------------------------- */

/* Tell the job's nodes to lower its memory limit to mb. */
enum err job_memory_lower(struct core *c, struct job *j, uint64_t mb, struct effects *out);
/* When --mem-update is due; NEVER if it is not. */
int64_t job_memory_due(const struct job *j);
/* Ask the job's nodes how much memory it uses, if --mem-update is due. */
void job_memory_look(struct core *c, struct job *j, struct effects *out);
/* A node has answered job_memory_lower() or job_memory_look(). */
void job_memory_answer(struct core *c, struct job *j, const struct node *n, const struct core_event *ev, uint32_t code,
		       struct effects *out);

/* ---- depend.c ------------------------------------------------------------- */

/* Check and store a --dependency text ("" or "0" clears). */
enum err depend_set(struct core *c, struct job *j, const char *text, struct err_text *why);
/* Is what the job waits for there? */
enum depend_result { DEPEND_MET, DEPEND_WAIT, DEPEND_NEVER };
enum depend_result depend_test(struct core *c, struct job *j);
/* Job j started or ended: look at those that wait for it, after a pause when it was cancelled. */
void depend_wake(struct core *c, const struct job *j, struct effects *out);
/* The singletons of its name are looked at before the next pass: it will have another. */
void depend_wake_name_soon(struct core *c, const struct job *j);
/* As depend_wake(), but before the next pass, for a task that has left the record of its array. */
void depend_wake_task_soon(struct core *c, const struct job *j, uint32_t task);
/* Before a pass: those for whom depend_wake has put it off. */
void depend_wake_late(struct core *c, struct effects *out);
/* After a restart: what those wait for may have ended meanwhile.  A pause that was under way goes on. */
void depend_start(struct core *c, struct effects *out);
/* When that pause ends for somebody, or NEVER, and what is done then. */
int64_t depend_due(const struct core *c);
void depend_run(struct core *c, struct effects *out);
/* All that depend on others are looked at. */
void depend_wake_all(struct core *c, struct effects *out);
/* Look at one job that waits: its text, its reason, and whether it may go. */
void depend_refresh(struct core *c, struct job *j, struct effects *out);

/* ---- het.c: what is done to all components at once ---------------------------- */

/* SchedulerParameters=whole_hetjob: an order to one is an order to all. */
bool het_is_whole(const struct core *c);
/* All that were to start have started: the script goes, the client is told. */
void het_launch(struct core *c, struct job *j, struct effects *out);
void het_notify_alloc(struct core *c, struct job *j, struct effects *out);
/* The allocations of all components, as a client gets them. */
struct job_info_list_msg *het_response(struct core *c, struct effects *out, struct job *leader, bool granted,
				       struct job_info_list_msg *m);
/* Add what the script's environment says of every component. */
void het_environment(const struct core *c, struct effects *out, const struct job *j,
		     const char ***v, uint32_t *n);
/* --requeue: the leader's word; what it has ended does not start again. */
bool het_may_requeue(const struct core *c, const struct job *j);
/* job_requeue, job_end for all components, or for j when it is no component. */
void het_requeue(struct core *c, struct job *j, uint32_t flags, int64_t delay_sec,
		 struct effects *out);
/* het_requeue() after the usual delay.  Accounts and mail have NODE_FAIL as the end of j's run. */
void het_requeue_node_failed(struct core *c, struct job *j, struct effects *out);
void het_end(struct core *c, struct job *j, uint32_t state, struct effects *out);
/* het_end(), but other components go on if `spared` (or NULL) says so. */
void het_end_but(struct core *c, struct job *j, uint32_t state, bool (*spared)(const struct job *), struct effects *out);
/* A node of the job, or its Epilog, has failed: that decides about --requeue=expedite. */
void job_note_node_fault(struct core *c, struct job *j);
/* A component that waited is over: so are the others that wait. */
void het_pending_ended(struct core *c, struct job *j, uint32_t state, struct effects *out);
/* When the records of all components may go. */
int64_t het_purge_at(const struct core *c, const struct job *leader);

/* ---- mail.c ---------------------------------------------------------------- */

/* --mail-type, as the wire numbers it. */
enum mail_type {
	MAIL_BEGIN = 1, MAIL_END = 2, MAIL_FAIL = 4, MAIL_REQUEUE = 8, MAIL_TIME100 = 0x10,
	MAIL_TIME90 = 0x20, MAIL_TIME80 = 0x40, MAIL_TIME50 = 0x80, MAIL_ARRAY_TASKS = 0x200,
	MAIL_STAGE_OUT = 0x100, MAIL_INVALID_DEPEND = 0x400
};
/* Can these recipients be given to a mail program?  A list, separated by commas. */
bool mail_address_valid(const char *list);
/* Is none of these recipients an option, a command, a file or another header?  Only such a list costs a job its submission. */
bool mail_address_harmless(const char *list);
/* The job's burst buffer is gone. */
void mail_staged_out(struct core *c, const struct job *j, struct effects *out);
/* The job's dependency cannot be met any more. */
void mail_never_starts(struct core *c, const struct job *j, struct effects *out);
/* The job started. */
void mail_started(struct core *c, const struct job *j, struct effects *out);
/* Would the mail about a whole array say something else without the record of this task, which has ended? */
bool mail_needs_task(const struct core *c, const struct job *j);
/* Send the mail that the job's owner wants when the job has ended in this state. */
void mail_ended(struct core *c, const struct job *j, uint32_t state, struct effects *out);
/* Send the END or FAIL mail for a run that has ended in this state, though RequeueExit brings the job back. */
void mail_run_ended(struct core *c, const struct job *j, uint32_t state, struct effects *out);
/* Mail about a run that has ended in this state, after which the job waits again. */
void mail_requeued(struct core *c, const struct job *j, uint32_t state, struct effects *out);
/* Parts of the time limit: when the next is due, and the letters due now. */
int64_t mail_time_due(const struct job *j);
void mail_time(struct core *c, struct job *j, struct effects *out);

/* ---- preempt.c ------------------------------------------------------------------ */

/* The job has to make room for another one, as mode (PREEMPT_MODE_*) says: it is warned
 * and has its GraceTime first.  True: its cores are free now. */
bool job_preempt(struct core *c, struct job *j, const struct job *by, uint16_t mode,
		 struct effects *out);
/* Its GraceTime is over. */
void job_preempt_due(struct core *c, struct job *j, struct effects *out);
/* One that has to go waits to start again, if it may (PreemptMode=REQUEUE).  False: it ends. */
bool job_requeue_preempted(struct core *c, struct job *j, struct effects *out);
/* Suspended for another job, it goes on. */
void job_go_on(struct core *c, struct job *j, struct effects *out);
/* The node has carried out op (SUSPEND_JOB, RESUME_JOB).  Orders overtake each other and launches: if the job's
 * state has changed meanwhile, the node is told again. */
void job_suspension_known(struct core *c, struct job *j, const struct node *n, uint32_t op, struct effects *out);
/* The node has missed orders: it is told whether the job stands still, and which of its steps were to end. */
void job_orders_again(struct core *c, struct job *j, const struct node *n, struct effects *out);
/* Does the result (code) of an order prove that the node has not obeyed it? */
bool order_never_arrived(const struct core_event *ev, uint32_t code);
/* late_signals.c: keep a signal whose result (code) says that it never arrived; send those of a node that has registered. */
void late_signal_note(struct core *c, struct job *j, const struct core_event *ev, uint32_t code, struct effects *out);
void late_signals_send(struct core *c, struct job *j, const struct node *n, struct effects *out);
/* Suspend and resume a running job and its steps; for_good: until somebody resumes it. */
void job_suspend(struct core *c, struct job *j, bool for_good, struct effects *out);
void job_resume(struct core *c, struct job *j, struct effects *out);

/* ---- gang.c --------------------------------------------------------------------- */

/* Jobs that share cores take turns, when it is time (gang_due: not before). */
void gang_run(struct core *c, struct effects *out);
int64_t gang_due(const struct core *c);

/* ---- memory.c ------------------------------------------------------------------- */

/* Derive a waiting job's default memory, and the CPUs that MaxMemPerCPU adds, anew.  True: the job has changed. */
bool job_memory_follow(struct core *c, struct job *j);
/* A new job of one partition shows the CPUs that MaxMemPerCPU adds, unless that partition keeps it waiting. */
void job_memory_first(struct core *c, struct job *j);
/* Adds the CPUs of MaxMemPerCPU to a waiting job once its partition would start it, or when the limit is new.  A job that is
 * held, or waits for another job or its begin time, gets them only when it is updated.  True: the job has changed. */
bool job_memory_raise(struct core *c, struct job *j, bool updated);
/* job_memory_follow() and job_memory_raise() when partitions have changed: DefMemPerGPU counts for the limits of a job with GPUs, too. */
bool job_part_defaults_follow(struct core *c, struct job *j);

/* ---- tres_lists.c --------------------------------------------------------------- */

/* Write JS_TRES_ALLOC from its allocation. */
void job_tres_note(struct core *c, struct job *j);
/* At a start or requeue: add to the list that limits count what AccountingStorageTRES did not name when it was written.
 * True: there was some. */
bool job_tres_complete(struct core *c, struct job *j);

/* ---- requests ------------------------------------------------------------------ */

core_rpc rpc_alloc_info, rpc_het_alloc_info, rpc_job_ready, rpc_job_end_time, rpc_batch_script,
	rpc_job_notify, rpc_sbcast_cred, rpc_sbcast_cred_no_job, rpc_resource_layout;
core_rpc rpc_complete_alloc, rpc_complete_batch, rpc_complete_prolog, rpc_epilog_complete;
core_rpc rpc_requeue, rpc_kill_job, rpc_kill_jobs, rpc_cancel_step, rpc_suspend;

#endif
