/* SPDX-License-Identifier: Apache-2.0
 *
 * One step on one node, as slurmstepd sees it.  The main thread owns
 * everything here; the reporter thread (report.c) gets copies. */
#ifndef STEPD_STEP_H
#define STEPD_STEP_H

#include <sched.h>
#include <sys/resource.h>
#include <sys/types.h>

#include "auth/auth.h"
#include "auth/rpc.h"
#include "conf/conf.h"
#include "wire/base/strbuf.h"
#include "slurmd/stepd/given/envv.h"
#include "slurmd/stepd/report/tree.h"
#include "slurmd/site/namespace.h"
#include "slurmd/job/stepd_api.h"
#include "wire/launch_flags.h"
#include "wire/proto/base.h"
#include "wire/proto/local.h"

struct batch_job_launch_msg;
struct cred;
struct launch_tasks_request_msg;
struct prolog_launch_msg;

struct event;
struct event_base;
struct io;
struct reporter;

/* Signal numbers of the protocol that no kernel knows. */
enum wire_signal {
	WSIG_TERM_KILL = 991, WSIG_REQUEUED = 993,
	WSIG_PREEMPTED = 994, WSIG_DEBUG_WAKE = 995, WSIG_TIME_LIMIT = 996,
	WSIG_ABORT = 997, WSIG_NODE_FAIL = 998, WSIG_FAILURE = 999
};

/* Flags of a signal request. */
enum kill_flag {
	KILL_JOB_BATCH = 1 << 0, KILL_STEPS_ONLY = 1 << 2,
	KILL_FULL_JOB = 1 << 3, KILL_NO_SIG_FAIL = 1 << 10
};

enum step_kind { KIND_TASKS, KIND_BATCH, KIND_EXTERN };

/* Numbers shown by STEPD_INFO; those of stock's local protocol. */
enum stepd_state {
	STATE_STARTING = 1, STATE_RUNNING, STATE_CANCELLED, STATE_ENDING
};

/* Somebody who wants to hear of this step: srun, or sattach. */
struct peer {
	struct peer *next;
	enum wire_version version;
	struct wire_addr resp, io;      /* family 0: none */
	const char *key;                /* for the I/O connection */
	bool bare_key;                  /* sent without its NUL: the signature came so */
	uid_t uid;
};

struct task {
	uint32_t gtid, ltid;            /* number in the step; on this node */
	pid_t pid;                      /* 0: not started */
	char **argv;                    /* NULL terminated; NULL: none found */
	const char *argv_error;         /* why not */
	char *ifname, *ofname, *efname; /* NULL: through us.  Heap */
	int in_fd, out_fd, err_fd;      /* the task's ends; -1 once it runs */
	int go_fd;                      /* write a byte: exec now */
	bool debuggable;                /* stopped in its program, or ended before */
	bool reaped;                    /* its process ended */
	bool exited;                    /* ... and its epilogs */
	bool exit_sent, killed_by_cmd;
	pid_t epilog_pid;               /* 0 none */
	int status;                     /* as from wait4 */
	struct rusage rusage;
	uint64_t lost_user_usec, lost_sys_usec; /* of processes that had lost their parents */
	uint64_t group_user_usec, group_sys_usec;       /* what its control group has counted */
	cpu_set_t *cpus;                /* bind to these; NULL none */
	uint64_t rss, vsize;            /* bytes, at the last look */
	uint64_t ticks, khz_ticks;      /* its processor time until then; and the same, each tick times the speed */
	uint32_t khz;                   /* its mean speed; 0 not known */
	uint64_t max_rss, max_vsize, read_bytes, write_bytes, pages;
	struct gpu_time {
		uint64_t ms, percent_ms;        /* how long its GPUs were watched; use times time */
	} gpu, gpu_mark[2];             /* in all; and when the last minutes began (gpu.c) */
	uint64_t gpu_mem, gpu_most;             /* bytes and percents at most, of all its GPUs */
	struct gpu_load { uint64_t percent, bytes; } gpu_now;   /* at the last look */
};

struct step {
	enum step_kind kind;
	enum stepd_state state;
	struct arena mem;               /* everything decoded */
	struct stepd_start start;
	struct conf_node here;          /* its gres_list: what this node has */
	struct namespaces ns;
	enum wire_version version;      /* of the body */
	enum wire_version release;      /* that the cluster has: we act as its nodes do */
	struct conf *conf;
	struct auth *auth;
	struct rpc_ctld ctld;
	struct event_base *base;
	const struct launch_tasks_request_msg *launch;
	uint16_t cpus_per_task;         /* of those tasks, on this node */
	const struct batch_job_launch_msg *batch;
	const struct prolog_launch_msg *prolog;
	const struct cred *cred;

	struct step_id_members id;
	uint32_t job_id;                /* id.job_id, or the first of a het job */
	uint32_t array_job_id, array_task_id;
	char name[48];                  /* "5.0", "5.batch", "5.extern" */
	uid_t uid;
	gid_t gid;
	gid_t *gids;
	uint32_t gid_count;
	char *user, *home, *group;      /* group: NULL without a name */
	const char *cwd;
	uint32_t flags;                 /* enum launch_flag */
	const char *tres_bind;          /* of srun, with what --accel-bind means; NULL none */
	uint32_t node_count, node_id, node_offset, task_offset;
	uint32_t ntasks;                /* of the whole step */
	uint32_t cpus;                  /* SLURM_CPUS_ON_NODE */
	uint64_t mem_mb, job_mem_mb;    /* limits of the step and its job here; 0 none */
	uint64_t first_mem_mb;          /* the step's limit at its start */
	uint16_t cpu_bind_type;         /* enum cpu_bind, as the tasks see it */
	const char *cpu_bind;
	bool binds;                     /* TaskPlugin has affinity */
	struct tree_place tree;
	const char *parent_node;
	uint8_t open_mode;              /* wire: 1 append, 2 truncate */
	mode_t umask;
	bool have_umask;
	struct rlimit nofile;           /* slurmd's; we raised ours */
	struct rlimit nofile_own;       /* ours, as long as no plugin has changed it */
	struct envv env;
	struct task *tasks;
	uint32_t task_count, task_alive;
	struct task *logins;            /* extern: processes that it has adopted, measured as tasks are */
	uint32_t login_count;
	struct acct *acct_logins;       /* what those used that have ended; NULL until one is adopted */
	struct peer *peers;             /* first is srun */
	struct io *io;
	struct reporter *reporter;
	uint32_t end_delay_ms;          /* for which the end of the last task here is kept from srun */

	pid_t pgid;
	struct strbuf bound;            /* --cpu-bind=verbose: what the first task is to say for all */
	int64_t start_time;
	bool launched;                  /* tasks were forked */
	bool suspended, aborted, cancel_said, over_memory;
	bool job_ends;                  /* the tasks were told of the end of their job */
	bool limit_told;                /* STEPD_TIMELIMIT has come */
	bool out_of_memory;             /* the kernel ended processes of it */
	bool reported;                  /* the end was sent up the tree */
	uint32_t setup_rc;              /* wire error: the step could not start */
	bool asked_wrong;               /* the request is to blame for setup_rc, not the node */
	uint32_t worst_status;          /* of the children in the tree too */
	struct bitset *children;        /* descendants heard of; NULL none */
	struct acct *acct_children;     /* usage they reported */
};

/* load.c: decode start->body into the step and resolve user and node. */
enum err step_load(struct step *s, struct err_text *why);
/* This node's index in a host list, NO_VAL when it is not there; *count: of the list,
 * *parent: the name in it at parent_rank.  Both may be NULL. */
uint32_t step_node_index(struct step *s, const char *list, uint32_t *count,
			 const char **parent, int32_t parent_rank);
/* TmpFS of this node. */
const char *step_tmp_fs(struct step *s);
/* The job's own /tmp: the extern step makes it, others enter it.  Single threaded. */
enum err step_namespace(struct step *s, struct err_text *why);
void step_namespace_end(const struct step *s);
/* Identity by the configuration; with the key itself, or by asking slurmd. */
struct auth *step_auth_new(struct step *s, bool key_holder, struct err_text *why);
/* Complete the environment and the names of files; slurmd has its answer. */
void step_prepare(struct step *s);

/* user.c */
/* Work as the user for a moment, and back.  Only while single threaded. */
enum err user_enter(const struct step *s);
void user_leave(void);
/* In a child: become the user for good. */
enum err user_become(const struct step *s);
enum err user_groups(struct step *s);
/* In a child that serves the step and runs none of its programs: go on as the user, with
 * these descriptors alone; does not return when that is impossible. */
void user_server(const struct step *s, const int *keep, uint32_t n);
/* A directory of the user's in slurmd's spool directory.  errno tells why not. */
enum err user_directory_make(const struct step *s, const char *dir);
/* Remove a directory and all in it.  Only as the user whose it is. */
void user_directory_clear(const char *dir);

/* env.c: what the node adds to the environment. */
void step_env_batch(struct step *s);
void step_env_node(struct step *s);
void step_env_task(const struct step *s, const struct task *t, pid_t pid, struct envv *e);

/* limits.c */
void step_umask(struct step *s);
/* RLIMIT_RSS, and RLIMIT_AS by VSizeFactor, for a process (0: this one). */
void step_memory_limits(const struct step *s, pid_t pid);
void step_limits(const struct step *s, struct envv *e);

/* speed.c: --cpu-freq, from before the tasks start until they are gone. */
void step_speed_begin(const struct step *s);
void step_speed_end(const struct step *s);
/* given/channel.c: processes that start after this see the job's channel of switch/nvidia_imex. */
enum err step_channel_open(const struct step *s);
/* gpuspeed.c: the same for --gpu-freq.  Was this child the process that holds the clocks? */
void step_gpu_speed_begin(const struct step *s);
void step_gpu_speed_end(void);
bool step_gpu_speed_reaped(pid_t pid);

/* multiprog.c: the line of the --multi-prog file for one rank.  argv in mem;
 * NULL and *error on failure. */
char **multiprog_argv(const char *config, uint32_t rank, char *const *extra,
		      struct arena *mem, const char **error);

/* loginenv.c: SLURM_GET_USER_ENV=1. */
bool step_login_env(struct step *s);      /* false: there was none to get */
/* Shall a job without one not start (SchedulerParameters=requeue_setup_env_fail or
 * no_env_cache; nothing is cached here)? */
bool step_needs_login_env(const struct step *s);

/* spawn.c */
void signals_reset(void);       /* a child starts with the signals of a fresh process */
enum err step_spawn(struct step *s);
/* Let them exec. */
void step_go(struct step *s);
/* Run a script as the user with this environment; its status as of wait(), -1 when it cannot be started. */
int step_script_run(const struct step *s, const char *what, const char *path,
	       const struct envv *env, int max_sec, struct strbuf *output);
/* Read what a child prints until it ends, or kill it with its group after max_sec (0:
 * never); its status as of wait(). */
int step_child_wait(int fd, pid_t pid, int max_sec, struct strbuf *output);
/* child.c: the rest of a task's life. Never returns. */
[[noreturn]] void child_exec(struct step *s, struct task *t);
/* affinity.c: decide, and do it to a task that was forked. */
enum err step_affinity(struct step *s, struct err_text *why);
void step_bind(struct step *s, const struct task *t);
/* The CPUs that the step, or its job, was given here, by the kernel's numbers.  False: its
 * credential or this node's layout does not say. */
bool step_cpus_given(const struct step *s, cpu_set_t *out);
bool step_cpus_of_job(const struct step *s, cpu_set_t *out);
/* membind.c, in a task and as the user: its memory comes from the NUMA nodes that
 * --mem-bind names.  False: there is no such node; the user is told. */
bool step_bind_memory(const struct step *s, const struct task *t);

/* proc.c: the processes of this step. */
struct pid_list {
	pid_t *v;
	uint32_t n, cap;
};
void proc_list(struct pid_list *out);           /* all descendants; free(out->v) */
struct proc;
void proc_list_of(const struct proc *v, uint32_t n, struct pid_list *out);      /* in a snapshot */
bool proc_any(void);
/* A process from elsewhere belongs to the step now, with what it starts.  False:
 * there is none of this number. */
bool proc_adopt(pid_t pid);
/* To all; errno of the last failure, ESRCH none.  With proctrack/cgroup SIGTERM and its
 * like go to the tasks alone, unless their children shall have them too. */
int proc_signal(int sig, bool children);
/* A child of ours, with what is below it, has no part in those signals until it is gone or the shields are down. */
void proc_shield(pid_t pid);
bool proc_any_shielded(void);
void proc_shields_down(void);

/* epilog.c: a child runs the Epilog, and ends with 0 when that has succeeded.  Returns its pid, or -1. */
pid_t step_epilog_start(struct step *s);

/* life.c: from start to end. */
void life_start(struct step *s);        /* events set up; the loop may run */
void life_stock_orders(bool yes);       /* around each order of a slurmd of Slurm's own, which may leave the Epilog to the extern step */
bool life_adopt(struct step *s, pid_t pid);     /* extern: that process is the job's now; false: it is gone */
void life_check(struct step *s);        /* something changed: is it over? */
/* Signal every process; TERM and KILL by_command do not count as failures of
 * the tasks. errno, ESRCH: none there. */
int life_signal(struct step *s, int sig, bool by_command);
/* TERM and CONT now, KILL after that time. */
void life_terminate(struct step *s, unsigned wait_sec);
void life_kill(struct step *s);         /* KILL at once; task epilogs have KillWait */
/* Tell the user why, once, on the first task's stderr. */
void life_say_cancelled(struct step *s, uint32_t sig);
/* Let tasks run that stopped for a debugger. */
void life_debug_wake(const struct step *s);
enum err life_suspend(struct step *s);
enum err life_resume(struct step *s);

/* ctl.c: the control socket. */
enum err ctl_open(struct step *s, struct err_text *why);
void ctl_close(struct step *s);
/* A further client gets the step's output and the ends of its tasks.  *client is copied. */
enum err ctl_attach(struct step *s, const struct peer *client);
/* What the step uses now, without its pids. */
struct job_step_stat;
void ctl_usage(struct step *s, struct job_step_stat *st, struct arena *mem);
/* One request, wherever it came from; o: where an answer with a body is packed. */
enum err ctl_request(struct step *s, const struct stepd_request *q, struct stepd_reply *r,
		     struct arena *mem, struct wire_out *o);

/* script_mode.c: the whole program, when it is not to run a step; its exit code. */
int script_mode(const char *mode, const char *file, const char *dirs);
/* as_user.c, within.c: the same. */
int within_mode(char **argv);
int as_user_mode(const char *user, char **argv);

/* stock.c: questions of Slurm's own programs on this node */
bool stock_peek(int fd);
void stock_serve(struct step *s, int fd);
/* The same for a user, who may ask less; takes fd and returns at once. */
void stock_visit(struct step *s, int fd);

#endif
