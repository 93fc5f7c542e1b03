/* SPDX-License-Identifier: Apache-2.0
 *
 * How the core's rooms read, build and change the records of the state.  Not
 * for the shell around the core, which uses core.h. */
#ifndef SLURMCTLD_CORE_STATE_RECORDS_H
#define SLURMCTLD_CORE_STATE_RECORDS_H

#include "slurmctld/core/state/state.h"

struct node_record;
struct resource_allocation_response_msg;
struct step_id_members;

/* What a node must have free for a placement, with all threads of its cores. */
struct share_kept {
	uint32_t cpus;
	uint64_t mem_mb;
};

/* A placement: everything job_alloc needs. Built in mem. */
struct placement {
	uint32_t node_count;
	struct job_share *share;        /* node, cpus, tasks, mem, gres filled; core_off, cores too */
	struct bitset *cores;           /* as in struct job_alloc */
	const struct share_kept *kept;  /* by share, of a placement for a later time; else NULL */
	uint32_t total_cpus;
	bool whole_node;
	struct part *part;              /* the partition of a list that took it */
	uint32_t resv_id;               /* the reservation in which it runs, named or magnetic; or 0 */
	uint32_t qos_id;                /* the other QOS of its list that lets it start, or 0 */
	uint32_t limit_min;             /* it ends sooner than it wanted, for others' sake; 0 no */
	const uint64_t *tres;           /* of a component that could start now: what limits count; else NULL */
};

/* A number of a request, or another one when the client left it open. */
static inline uint32_t value_or(uint32_t v, uint32_t dflt)
{
	return v == NO_VAL ? dflt : v;
}
static inline uint16_t value_or16(uint16_t v, uint16_t dflt)
{
	return v == NO_VAL16 ? dflt : v;
}

/* ---- effects ----------------------------------------------------------- */

/* The initialised body of a message, in the effects' arena. */
void *effects_body(struct effects *out, uint16_t type);
/* A message to nodes, which effect_node_add names; body is from effects_body. */
struct effect *effect_nodes(struct core *c, struct effects *out, uint16_t type,
			    const void *body);
/* One more node that gets the message. */
void effect_node_add(struct effect *e, const struct node *n);
/* An empty set of so many bits that lives as long as the effects. */
struct bitset *effects_bitset(struct effects *out, uint32_t bits);
/* "n[1-4]", in the effects' arena. */
char *effects_hostlist(struct core *c, struct effects *out, const struct bitset *nodes);
/* A job's nodes in the order of its shares, which need not be that of their names: a node finds
 * its cores, memory and devices by its place in this list. */
char *effects_job_nodes(const struct core *c, struct effects *out, const struct job *j);
/* Have the daemon start a program; argv ends with NULL and lives in the arena. */
struct effect *effect_run(struct effects *out, enum run_kind kind, const char *const *argv);
/* The object's row is to be deleted from the journal at the end of this event. */
void core_row_gone(struct core *c, enum journal_table table, uint64_t key);

/* ---- jobs -------------------------------------------------------------- */

/* A job with every member at its default, in no list yet. */
struct job *job_new(void);
/* job_parts.c: what job->rare and job->run are of a new job, and of one that sets nothing. */
extern const struct job_rare job_rare_none;
extern const struct job_run job_run_none;
extern const struct job_ties job_ties_none;
/* The job is complete: blocks that say nothing of their own are given back. */
void job_parts_settle(struct core *c, struct job *j);
/* The job was copied from another, which keeps its blocks. */
void job_parts_copied(struct job *j);
void job_parts_free(struct job *j);
/* When the core ends. */
void job_parts_forget(struct core *c);
/* Into all lists; its id is set, and the job is the core's from now on. */
void job_add(struct core *c, struct job *j);
/* Out of all lists, its row deleted, and freed. */
void job_remove(struct core *c, struct job *j);
/* For a job that is in no list.  NULL is a no-op. */
void job_free(struct job *j);
/* Something that users see changed, but nothing that is kept in the journal. */
void job_touch(struct core *c, struct job *j);
/* The job is, or is not any more, one of those that wait for the scheduler. */
void job_queue_follow(struct core *c, struct job *j);
/* job_table.c: a job is found by its id, array and task from now on, or not any more. */
void job_table_add(struct core *c, struct job *j);
void job_table_remove(struct core *c, struct job *j);
/* The next free job id; it is never given again. */
uint32_t job_next_id(struct core *c);
/* At a start: the next id is above those of jobs that came after it was stored. */
void job_ids_settle(struct core *c);
/* job_find(), but NULL for an id whose SLUID is of a run before a requeue. */
struct job *job_find_run(const struct core *c, const struct step_id_members *id);
/* The part of a SLUID that counts milliseconds. */
#define SLUID_TIME ((UINT64_C(1) << 52) - 1)
/* The next unique number of a job over all clusters (26.05's SLUID). */
uint64_t job_next_sluid(struct core *c);
/* Is a block of packed texts that was read whole? */
bool job_strings_valid(const uint8_t *p, size_t n);
/* Its nodes as a host list, to be freed by the caller. */
char *job_nodes_text(struct core *c, const struct job *j);
/* Name the job, and a step of it, in a message. */
void step_id_fill(const struct job *j, uint32_t step, struct step_id_members *id);
/* MCSPlugin: the label of a job, from what was asked for (wanted; "" or NULL: nothing) and what its
 * owner may have (labels: "a|b", his own first; struct caller).  E_INVALID_MCS_LABEL: not his. */
enum err mcs_label_set(const struct core *c, struct job *j, const char *labels, const char *wanted);
/* MCSParameters=privatedata: with PrivateData=jobs, labels say who sees others' jobs. */
bool mcs_is_private(const struct core *c);
/* Are labels accounts?  Who has one is known to assoc_opens_job() then, else to mcs_label_open(). */
bool mcs_is_account(const struct core *c);
/* Could who may have these labels have the job's? */
bool mcs_label_open(const struct core *c, const struct job *j, const char *labels);
/* May the job run beside what is on the node now? */
bool mcs_node_open(const struct core *c, const struct job *j, const struct node *n);
/* The label for which the job keeps its nodes; NULL: it does not. */
const char *mcs_keeps_nodes(const struct core *c, const struct job *j);
/* May the two be on one node? */
bool mcs_may_meet(const struct core *c, const struct job *a, const struct job *b);
/* The job starts there: the node is kept for its label until it is idle. */
void mcs_node_take(const struct core *c, const struct job *j, struct node *n);
/* Accounts and workload keys are kept in lower case, as the database has them. */
void account_str_set(struct job *j, enum job_string which, const char *name);
/* An expression of features as it is kept: a comma is "&". */
void feature_str_set(struct job *j, enum job_string which, const char *expr);
/* Does a text of gres name a GPU?  "gres/gpu:a100:2" does; "gres/gpu:0" and "gres/gpuspare:2" do not. */
bool job_text_names_gpu(const char *text);
bool job_asks_for_gpu(const struct job *j);
/* CPUs or memory that come with each of the job's GPUs: "gres/gpu:2" where the user says so,
 * "gpu:2", in buf, where the partition does; NULL: neither, or it asks for no GPU. */
const char *job_per_gpu(const struct core *c, const struct job *j, bool mem, char buf[40]);
/* A job that starts keeps the defaults of that moment; one that waits again follows the configuration. */
void job_per_gpu_keep(const struct core *c, struct job *j);
void job_per_gpu_forget(struct job *j);
/* CPUs of a task: its own, or those that its GPUs bring by default. */
uint16_t job_cpus_per_task(const struct core *c, const struct job *j);
/* Notes in job->bitflags, for nobody else: an administrator chose its time, CPUs, memory or nodes,
 * and limits of accounts and QOS on that do not hold it any more. */
#define JOB_LIFT_TIME BIT64(60)
#define JOB_LIFT_CPUS BIT64(61)
#define JOB_LIFT_MEM  BIT64(62)
#define JOB_LIFT_NODE BIT64(63)
/* Another note: the job's association allowed its QOS, so the job waits while it does not. */
#define JOB_QOS_GRANTED BIT64(59)
/* And: nobody chose the time limit of this job.  While it waits, that follows the limits of its account and QOS. */
#define JOB_TIME_USUAL BIT64(58)
/* And, of a job that is JOB_EXPEDITING: a node or an Epilog has failed. */
#define JOB_NODE_FAULT BIT64(57)
/* And: it has started on nodes with the features of --prefer. */
#define JOB_PREFER_MET BIT64(56)
/* And: the job keeps the CPUs and memory for each GPU that it started with.  The next two say which of these came from a default. */
#define JOB_PER_GPU_KEPT BIT64(55)
#define JOB_GPU_CPUS_USUAL BIT64(54)
#define JOB_GPU_MEM_USUAL BIT64(53)
#define JOB_PER_GPU_NOTES (JOB_PER_GPU_KEPT | JOB_GPU_CPUS_USUAL | JOB_GPU_MEM_USUAL)
/* And: its srun is another cluster's. */
#define JOB_REMOTE BIT64(52)
/* And: an administrator has suspended it, and only he resumes it. */
#define JOB_STOPPED_FOR_GOOD BIT64(51)
/* And: it was held after its submission, not with it. */
#define JOB_HELD_LATER BIT64(50)
/* And: the job was eligible when an update gave it a dependency.  The note goes at a release from a hold, and at the start. */
#define JOB_DEPENDS_LATER BIT64(49)
/* And: its segment size is the DefSegmentSize that it started with. */
#define JOB_SEGMENT_USUAL BIT64(48)
/* And: an update has set SegmentSize=0, so no DefSegmentSize holds for it. */
#define JOB_SEGMENT_NONE BIT64(46)
#define JOB_NOTES (JOB_HELD_LATER | JOB_STOPPED_FOR_GOOD | JOB_REMOTE | JOB_PER_GPU_NOTES | JOB_PREFER_MET | JOB_NODE_FAULT | JOB_TIME_USUAL | \
		   JOB_LIFT_TIME | JOB_LIFT_CPUS | JOB_LIFT_MEM | JOB_LIFT_NODE | JOB_QOS_GRANTED | JOB_DEPENDS_LATER | \
		   JOB_SEGMENT_USUAL | JOB_SEGMENT_NONE)
/* Time in which a job waits for its array's throttle, or is without account or QOS, is no time in the queue. */
bool reason_is_outside_queue(uint32_t reason);
/* No node could start its script once more (job->batch counts that): is it held now? */
bool job_launch_failed(const struct core *c, struct job *j);
/* What the job asks for in all, "cpu=4,mem=2G,node=1,billing=4"; heap. */
char *job_tres_asked(struct core *c, const struct job *j);
/* Write JS_TRES_REQ after the job's size changed. */
void job_note_tres(struct core *c, struct job *j);
/* The billing of what a job was given; NO_VAL: it has not started. */
double job_billing(const struct job *j);
/* So many seconds as "1-02:03:04". */
const char *span_text(struct arena *mem, int64_t sec);
/* "NO", "YES", "USER": as the OverSubscribe of a job is shown. */
const char *job_share_text(const struct job *j);
const char *job_exclusive_text(const struct job *j);
/* A string of several lines or words as a vector in the effects' arena. */
void job_list_split(struct arena *mem, const struct job *j, enum job_string which,
		    const char ***v, uint32_t *n);

/* ---- arrays ------------------------------------------------------------ */

/* The records of an array, one after the other; NULL when there is no more. */
struct job *job_array_first(const struct core *c, uint32_t array_job_id);
struct job *job_array_next(const struct job *j);
/* Make a record one of its array's. */
void job_array_link(struct core *c, struct job *j);
/* A record that stands for one task can be found by it from now on. */
void job_task_link(struct core *c, struct job *j);
/* "1-7:2%3", of indexes below max; *out is the caller's.  E_INVALID_ARRAY. */
enum err array_parse(const char *text, uint32_t max, struct job_array **out);
/* Indexes of tasks are below this: MaxArraySize, or what it was for arrays that are still here. */
uint32_t array_room_of(const struct core *c);
#define ARRAY_ROOM_MAX 4000001
/* An array of these tasks, without a throttle.  It owns the set. */
struct job_array *array_new(struct bitset *tasks);
/* Takes a task out of the record that it has shared with others. */
void array_drop(struct job_array *a, uint32_t task);
/* The tasks with which the job's array was submitted; NULL: no array.  Valid until the next call. */
const struct job_array *array_submitted(struct core *c, const struct job *j);
void arrays_submitted_free(struct core *c);
/* NULL is a no-op. */
void array_free(struct job_array *a);
/* The record of the next pending task (or of task) ready to be started: a new
 * job, or the head itself when it is the last one. */
struct job *array_split(struct core *c, struct job *head, uint32_t task);
/* The tasks that still wait, as clients expect them: a hexadecimal mask. */
const char *array_mask(const struct job_array *a, struct arena *mem);
/* The record with the id of the job's array: it has the throttle, and the tasks without a record.  NULL: no array. */
struct job *array_head(const struct core *c, const struct job *j);
/* "1-100%5": so many tasks may run at a time; 0 all. */
uint32_t array_most_running(const struct job *head);
/* Do as many run already?  Also asked for a task with a record of its own. */
bool array_is_full(const struct core *c, const struct job *j);

/* ---- heterogeneous jobs ------------------------------------------------ */

/* The component of job id at that offset ("12+1"); NULL: there is none. */
struct job *het_find(const struct core *c, uint32_t id, uint32_t offset);
/* Number of components, the leader included. */
uint32_t het_count(const struct job *leader);
/* Hang a component under its leader, or take it away. */
void het_link(struct core *c, struct job *j);
void het_unlink(struct core *c, struct job *j);
/* After loading: all of them. */
void het_link_all(struct core *c);

/* ---- jobs that wait for others ------------------------------------------ */

/* The job's dependency text is new: it is one of those that wait, and the jobs
 * that it names know it. */
void depend_link(struct core *c, struct job *j);
/* It waits for nobody any more. */
void depend_unlink(struct core *c, struct job *j);
/* After loading: tell all jobs that others wait for. */
void depend_table_renew(struct core *c);

/* ---- allocations ------------------------------------------------------- */

/* SelectTypeParameters as they hold in p, which may be NULL. */
uint16_t part_cr_type(const struct core *c, const struct part *p);
/* select/linear knows whole nodes alone, and nothing of sockets and cores. */
bool selects_nodes(const struct core *c);
/* A partition's MaxCPUsPerNode or MaxCPUsPerSocket as it holds; INFINITE for none. */
uint32_t part_cpu_limit(const struct core *c, uint32_t limit);
/* What a job will hold, from the scheduler's choice; heap. */
struct job_alloc *alloc_from_placement(struct core *c, const struct placement *p);
/* A share's CPUs with the threads of their cores that --threads-per-core leaves unused, as Slurm's records count them. */
uint16_t share_cpus_held(const struct core *c, const struct job *j, const struct job_share *s);
/* What a share adds to the job's total_cpus. */
uint16_t share_cpus_charged(const struct core *c, const struct job *j, const struct job_share *s);
/* Are the job and its steps charged for the threads that they leave idle? */
bool job_pays_for_cores(const struct core *c, const struct job *j);
/* As a job's ntasks_per_core: --hint=multithread, which lifts the default of CR_ONE_TASK_PER_CORE. */
#define TASKS_ON_THREADS 0
/* --ntasks-per-core, or the default of CR_ONE_TASK_PER_CORE; NO_VAL16 or more: any number. */
uint16_t job_tasks_per_core(const struct core *c, const struct job *j);
/* The allocation of j was read from a record of Slurm's: its shares keep only the threads that the job uses. */
void alloc_threads_drop(const struct core *c, struct job *j);
/* NULL is a no-op. */
void alloc_free(struct job_alloc *a);
/* Keep what the job has held, to be shown; an earlier one is freed. */
void job_past(struct job *j, struct job_alloc *a);
/* Put the allocation's weight on the nodes (running, or completing). */
void alloc_charge(struct core *c, struct job *j);
/* The job is suspended: its cores may go to others. */
void alloc_yield_cores(struct core *c, struct job *j);
/* For one question its cores, and devices, are free on its nodes; back: they are its own again.  Nobody is told. */
void alloc_lift(struct core *c, struct job *j, bool devices, bool back);
/* It goes on.  False when others have its cores now: it then runs on the same
 * cores as they do, and weighs nothing. */
bool alloc_retake_cores(struct core *c, struct job *j);
/* Would alloc_retake_cores() give a suspended job its own cores back? */
bool alloc_cores_free(const struct core *c, const struct job_alloc *a);
/* The job ended: its nodes are completing now. */
void alloc_complete(struct core *c, struct job *j);
/* One node cleaned up.  True when it was the last one. */
bool alloc_release_node(struct core *c, struct job *j, uint32_t share);
/* The same for all nodes at once. */
void alloc_release_all(struct core *c, struct job *j);
/* Nodes leave a running job: what they weighed is freed, the shares move up.  The
 * core sets are the caller's to cut (job/resize.c). */
void alloc_give_up(struct core *c, struct job *j, const struct bitset *gone);
/* Index of the node's share, or UINT32_MAX. */
uint32_t alloc_find(const struct job_alloc *a, uint32_t node);

/* ---- steps ------------------------------------------------------------- */

/* A step with its defaults, in no list. */
struct step *step_new(void);
/* For a step that is in no list. */
void step_free(struct step *s);
/* Into the job's list, which has it from now on. */
void step_add(struct job *j, struct step *s);
/* The step leaves its job: its own row, if it has one, is deleted. */
void step_row_drop(struct core *c, const struct job *j, const struct step *s);
/* Resources of a step that ended go back to its job; unlinked and freed. */
void step_remove(struct core *c, struct job *j, struct step *s);
/* Take the step's resources from its job's, or give them back (add false). */
void step_use(struct core *c, struct job *j, struct step *s, bool add);
/* All at once, when the job is over. */
void steps_remove_all(struct core *c, struct job *j);

/* ---- nodes ------------------------------------------------------------- */

/* All nodes of the configuration, for a new core. */
enum err node_build_all(struct core *c, struct err_text *why);
/* Names are found through a table, which is made anew here. */
void node_hash_build(struct core *c);
/* A node of the configuration, in no table yet. */
struct node *node_new(struct core *c, const struct conf_node *cn);
/* Take over what the configuration says of it. */
void node_from_conf(struct core *c, struct node *n, const struct conf_node *cn);
/* NULL is a no-op. */
void node_free(struct node *n);
/* Something that users see changed, but nothing that is kept. */
void node_touch(struct core *c, struct node *n);
/* Partitions, QOS or the configuration have changed, and with them what is shown of any job or node. */
void settings_touch(struct core *c);
/* Replace a heap string; NULL and "" unset it. */
void node_set_str(char **where, const char *value);
/* No new work goes there; the reason is kept when it drains already. */
void node_drain(struct core *c, struct node *n, const char *reason, uint32_t uid);
/* Off, or on its way there or back: nobody answers. */
#define NODE_POWER_AWAY (NODE_STATE_POWERED_DOWN | NODE_STATE_POWERING_DOWN | \
			 NODE_STATE_POWERING_UP)
/* Nodes named by a host list; every one must exist (E_INVALID_NODE_NAME). */
enum err nodes_parse(const struct core *c, const char *text, struct bitset *set,
		     struct err_text *why);
/* "n[1-4]", on the heap; not sorted: in the order in which they stand there. */
char *node_set_text(const struct core *c, const struct bitset *nodes, bool sorted);
char *node_shares_text(const struct core *c, const struct job_share *share, uint32_t count, bool sorted);
/* Can that client, speaking v, use the node's daemon?  *why tells the user. */
enum err client_may_meet(const struct core_event *ev, const struct node *n, enum wire_version v,
			 struct err_text *why);
/* A node may be to switch on or off: core/node/power.c looks at the end of this event. */
void power_wanted(struct core *c);

/* Number of a name in hash tables and in the journal. */
uint64_t name_key(const char *name);

/* Room for an amount of each gres type, all 0; heap. */
uint64_t *gres_units_new(const struct core *c);
/* There were `was` gres types before the configuration was read again: all that
 * counts them follows. */
void gres_types_grown(struct core *c, uint32_t was);
/* Index of a node line's gres, and of a type as the state has kept it: that of its bare name if
 * no node has the type any more.  UINT32_MAX: none. */
uint32_t gres_type_of(const struct core *c, const struct conf_gres *g);
uint32_t gres_kept_type(const struct core *c, const char *type);
/* The type that a node has for device d of t's name, or the first; its types have their numbers
 * in the order of Gres=.  t: it has none. */
uint32_t gres_type_on(const struct core *c, const struct node *n, uint32_t t, uint64_t d);
/* Units and devices of types that n has no more become those of its types of that name, or they
 * would be given away twice.  Of a job: what it and its steps hold. */
void gres_retype(const struct core *c, const struct node *n, uint64_t *units, uint64_t *devs);
void job_gres_retype(const struct core *c, struct job *j);
/* The list of gres types, from the configuration. */
void gres_types_build(struct core *c);
/* Begins every record of gres on the wire. */
#define GRES_MAGIC 0x438a34d4u
/* The node's gres as a step manager gets them. */
void node_gres_records(struct core *c, struct effects *out, const struct node *n,
		       struct node_record *m);
/* Stock's number for a gres name, as messages carry it. */
uint32_t gres_id(const char *name);

/* Index of the name without type. */
uint32_t gres_bare(const struct core *c, uint32_t t);
/* Is the type such a name; do two types have the same name? */
bool gres_is_bare(const struct core *c, uint32_t t);
bool gres_same_name(const struct core *c, uint32_t a, uint32_t b);
/* The sum of v, which has a count for each type, over all types with the name of type t. */
uint64_t gres_sum(const struct core *c, uint32_t t, const uint64_t *v);
/* "gpu:2" is no TRES, "gres/gpu:2" is.  So are "0" and "none", which ask for nothing. */
bool tres_is_named(const char *text);
/* "gres/qpu:1", "gres:qpu:1", "qpu:1", "gpu:tesla:2,qpu": units per gres_type.
 * E_INVALID_GRES for a name nobody configured. */
enum err gres_parse(const struct core *c, const char *text, uint64_t *units,
		    struct err_text *why);
/* What may not be asked for together: a name with and without type, GPUs and
 * parts of GPUs. */
enum err gres_mixed(const struct core *c, const uint64_t *units);
/* "cpu=4,mem=2000M,node=2,billing=4,gres/qpu=1" of an allocation or request. */
char *tres_format(const struct core *c, uint64_t cpus, uint64_t mem_mb, uint32_t nodes,
		  const uint64_t *gres, uint64_t billing);

/* ---- partitions -------------------------------------------------------- */

/* All partitions of the configuration, for a new core. */
void part_build_all(struct core *c);
/* A partition that scontrol made; it is in the list. */
struct part *part_new(struct core *c, const char *name);
/* Set one of its texts.  "" is none, but for AllowGroups and AllocNodes, where it allows nobody. */
void part_set_str(struct part *p, char **where, const char *value);
/* Take over what the configuration says of it. */
void part_from_conf(struct core *c, struct part *p, const struct conf_part *cp);
/* Take over only what the partition's new line says otherwise than its old one: changes by
 * scontrol stay. */
void part_follow_edits(struct core *c, struct part *p, const struct conf_part *cp);
/* Where the partition's line names nodes by a feature, those count that have it now: scontrol may have changed that. */
void part_follow_features(const struct core *c, struct part *p);
/* NULL is a no-op. */
void part_free(struct part *p);
/* Changed: to be kept in the journal and shown. */
void part_dirty(struct core *c, struct part *p);
/* Sum up what its nodes have. */
void part_count(struct core *c, struct part *p);
/* Tell all nodes which partitions they are in. */
void part_nodes_index(struct core *c);
/* The members of a partition's or reservation's groups (EV_GROUPS). */
void groups_apply(struct core *c, const struct core_event *ev);
/* A job for several partitions goes on with those that are left.  True: some were gone. */
bool job_drop_gone_parts(struct core *c, struct job *j);
/* A job that waits again is in the first of its partitions, as it was when it came. */
void job_part_first(const struct core *c, struct job *j);
/* "a,b": is each a partition?  *first is the first one. */
enum err part_list_of(struct core *c, const char *text, struct part **first,
		      struct err_text *why);

/* ---- accounts ---------------------------------------------------------- */

/* These are all accounts; v is sorted, and borrowed until the next call. */
void account_links_set(struct core *c, struct account_link *v, uint32_t count);
/* NULL for the root, and for one that is not known. */
const char *account_above(const struct core *c, const char *name);

/* ---- the network ------------------------------------------------------- */

/* From the configuration and what nodes say: when either changed as a whole. */
void topo_build_all(struct core *c);
void topo_free_all(struct core *c);
/* As in slurm.conf's Topology=; "": in none.  Nothing changed on failure. */
enum err node_topology_set(struct core *c, struct node *n, const char *text);
/* The node goes back to its configured place; topo_follow() moves all such nodes at once. */
void node_topology_forget(struct core *c, struct node *n);
void topo_follow(struct core *c);
/* Seconds a job may wait for fewer switches: SchedulerParameters=max_switch_wait. */
uint32_t switch_wait(const struct core *c, uint32_t asked);
/* Of the jobs of a partition. */
const struct topo *part_topo(const struct core *c, const struct part *p);
/* segment.c: nodes in a segment of the job, were it to run in p (which may be NULL); 0: it has no segments. */
uint16_t job_segment_size(const struct core *c, const struct job *j, const struct part *p);
/* A job that starts keeps the DefSegmentSize of that moment; one that waits again follows the configuration. */
void job_segment_keep(const struct core *c, struct job *j);
void job_segment_forget(struct job *j);
/* By its name (NULL: the cluster's own); NULL: there is none. */
struct topo *topo_named(const struct core *c, const char *name);

/* ---- other clusters ------------------------------------------------------ */

/* Is that another cluster than ours? */
bool remote_cluster(const struct core *c, const char *name);
/* Where we and the job's nodes are, for a client of another cluster. */
void remote_fill(const struct core *c, struct effects *out, const struct job *j,
		 struct resource_allocation_response_msg *m);
/* Do others find a node of this state without our help? */
bool remote_node_known(const struct conf *conf, uint32_t state);
/* The value of SLURM_NODE_ALIASES: "name:[address]:hostname,..." for the job's cloud and dynamic nodes that are up.
 * NULL when there are none, or too many for a variable. */
const char *remote_aliases(const struct core *c, struct effects *out, const struct job *j);
/* Such a node of the job has yet to come up.  Clients before 23.11 are then told "TBD", and ask again when it has. */
bool remote_aliases_to_come(const struct core *c, const struct job *j);
/* Put that list, of any length, into a credential, with the addresses and ports of all the job's nodes. */
struct cred;
void remote_cred_fill(const struct core *c, struct effects *out, const struct job *j, struct cred *cr);

#endif
