/* SPDX-License-Identifier: Apache-2.0
 *
 * The parsed configuration: slurm.conf with its node, partition, node set and
 * down-node lines, gres.conf and cgroup.conf.  A struct conf is immutable once
 * loaded and shared by threads; a reconfiguration makes a new one.
 *
 * Scalar keys come from keys.def (one row per key: name, type, default, range,
 * who reads it, reloadable); they are members of struct conf with the name of
 * the key in lower case ("SlurmctldTimeout" is conf->slurmctldtimeout). */
#ifndef CONF_CONF_H
#define CONF_CONF_H

#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <strings.h>
#include <sys/types.h>

#include "wire/base/hostlist.h"
#include "wire/base/err.h"
#include "wire/base/mem.h"

struct conf_strings {
	char **v;               /* NULL terminated */
	uint32_t count;
};

/* How it is found out whether devices can be used now (gres.conf). */
struct conf_check {
	char *program, *user;           /* user NULL: as slurmd itself */
	uint32_t interval_sec, timeout_sec;
	bool requeue;                   /* jobs that have them when they go */
};

/* One gres of a node: "gpu:tesla:2" or a gres.conf line. */
struct conf_gres {
	char *name;             /* "qpu" */
	char *type;             /* NULL when untyped */
	uint64_t count;
	char *file;             /* File= expression or NULL (count only) */
	char *cores;            /* Cores= or NULL */
	char *links;            /* Links= or NULL */
	char *variables;        /* Env= or NULL: see conf_gres_variable() */
	char *id;               /* UUID of a GPU that was found, or NULL */
	const struct conf_check *check; /* or NULL */
	uint32_t flags;         /* CONF_GRES_* */
	bool no_consume;        /* jobs need it and do not use it up */
};
/* As node daemons send them. */
#define CONF_GRES_MULT       0x0001u    /* all files are one device */
#define CONF_GRES_FILE       0x0002u
#define CONF_GRES_TYPE       0x0004u
#define CONF_GRES_COUNT_ONLY 0x0008u
#define CONF_GRES_NVIDIA     0x0020u    /* visible-devices variables: CUDA */
#define CONF_GRES_AMD        0x0040u    /* ROCR */
#define CONF_GRES_OPENCL     0x0080u    /* GPU_DEVICE_ORDINAL */
#define CONF_GRES_ENV_DEF    0x0100u    /* none of them named: all */
#define CONF_GRES_SHARED     0x0200u    /* parts of the devices of another gres */
#define CONF_GRES_ONE        0x0400u    /* parts of one device only at a time */
#define CONF_GRES_INTEL      0x0800u    /* ZE_AFFINITY_MASK */
#define CONF_GRES_EXPLICIT   0x1000u    /* not part of a whole node */
#define CONF_GRES_UUID       0x4000u    /* variables name GPUs by their UUID */
#define CONF_GRES_ENV        0x08e0u
/* Parts of GPUs: "shard", "mps". */
static inline bool conf_gres_shared(const char *name)
{
	return !strcasecmp(name, "shard") || !strcasecmp(name, "mps");
}

struct conf_node {
	char *name;
	char *hostname;         /* NodeHostName, default name */
	char *addr;             /* NodeAddr, default hostname */
	char *bcast_addr;
	uint16_t port;          /* Port=, default SlurmdPort */
	uint16_t cpus, boards, sockets, cores, threads; /* sockets: total; cores per socket */
	uint64_t real_memory_mb;
	uint32_t tmp_disk_mb;
	uint32_t weight;
	char *features;
	char *fixed_features;           /* those that are no modes (struct conf_modes) */
	char *gres;             /* text as configured */
	struct conf_gres *gres_list; /* of Gres= merged with gres.conf */
	uint32_t gres_count;
	const char *gres_autodetect;    /* AutoDetect= of gres.conf for this node alone, or NULL */
	uint32_t state;         /* initial NODE_STATE_* | flags */
	char *reason;
	uint16_t core_spec_cnt;
	bool spec_cores_first;  /* SchedulerParameters has that word */
	char *cpu_spec_list;
	uint64_t mem_spec_limit_mb;
	uint32_t cpu_bind;
	char *topology;
	char *tres_weights;
	char *gres_conf;        /* GresConf= of the line, or NULL */
	char *parameters;
	uint16_t restricted_cores_per_gpu;
	uint32_t suspend_time_sec;      /* NO_VAL unset */
	bool cloud, dynamic;
	const char *made;       /* the whole line of a node that was made at run time, or NULL */
	const char *file;       /* where its NodeName line is */
	unsigned line;
	uint32_t place;         /* among all nodes as they are written, from 0 on */
};

/* Limits are as on the wire: minutes, NO_VAL where unset, INFINITE. */
struct conf_part {
	char *name;
	bool is_default, hidden, disable_root, exclusive_user, lln, root_only, req_resv,
	     power_down_on_idle, exclusive_topo;
	char *nodes;            /* expanded to names, NodeSets resolved */
	uint32_t *node_index;   /* of each, into conf->nodes, ascending */
	uint32_t node_count;
	char *nodes_text;       /* Nodes= as written, blanks made commas */
	char *nodesets;         /* node sets in Nodes=, "ALL" among them */
	char *allow_groups, *allow_accounts, *deny_accounts, *allow_qos, *deny_qos;
	char *alloc_nodes, *alternate, *qos;
	uint32_t max_time_min, default_time_min, max_nodes, min_nodes, grace_time_sec;
	uint32_t max_cpus_per_node, max_cpus_per_socket;
	uint64_t def_mem_mb, max_mem_mb;        /* CONF_MEM_PER_CPU flag in the top bit; 0 unset */
	uint16_t max_share;     /* OverSubscribe count; CONF_SHARED_FORCE flag; 0 EXCLUSIVE, 1 NO */
	uint16_t over_time_limit_min, preempt_mode, priority_job_factor, priority_tier;
	uint16_t state_up;      /* wire PARTITION_* bits */
	uint16_t cr_type;
	uint32_t cpu_bind;
	uint16_t resume_timeout_sec, suspend_timeout_sec;
	uint32_t suspend_time_sec;
	char *billing_weights, *job_defaults, *topology;
	/* "DefCpuPerGPU=1,DefMemPerGPU=2" is also here, NO_VAL64 unset: */
	uint64_t def_cpu_per_gpu, def_mem_per_gpu_mb;
	uint16_t def_segment_size;      /* NO_VAL16 unset */
};
#define CONF_MEM_PER_CPU  UINT64_C(0x8000000000000000)
#define CONF_SHARED_FORCE 0x8000

/* AccountingStorageEnforce */
#define ENFORCE_ASSOCS 0x01u
#define ENFORCE_LIMITS 0x02u
#define ENFORCE_WCKEYS 0x04u
#define ENFORCE_QOS 0x08u
#define ENFORCE_SAFE 0x10u

struct conf_nodeset {
	char *name, *feature, *nodes;   /* as written */
};

/* DownNodes= line: initial state of some nodes. */
struct conf_downnodes {
	char *nodes, *reason;
	uint32_t state;         /* NODE_STATE_* | flags */
};

enum { CONF_NO_SUSPEND_PROGRAM = 1, CONF_NO_RESUME_PROGRAM = 2 };

/* PowerAction= line (26.05). */
struct conf_power_action {
	char *name, *program;
	bool on_slurmctld;
};

/* cgroup.conf: members are the keys of cgroup_keys.def in lower case. */
struct conf_cgroup {
#define CONF_MEMBERS_CGROUP
#include "conf/conf_members.h"
#undef CONF_MEMBERS_CGROUP
};

/* mpi.conf: members are the keys of mpi_keys.def in lower case. */
struct conf_mpi {
#define CONF_MEMBERS_MPI
#include "conf/conf_members.h"
#undef CONF_MEMBERS_MPI
};

/* acct_gather.conf: members are the keys of acct_gather_keys.def. */
struct conf_gather {
#define CONF_MEMBERS_GATHER
#include "conf/conf_members.h"
#undef CONF_MEMBERS_GATHER
};

/* oci.conf: members are the keys of oci_keys.def. */
struct conf_oci {
#define CONF_MEMBERS_OCI
#include "conf/conf_members.h"
#undef CONF_MEMBERS_OCI
};

/* A directory that each job has for itself. */
struct conf_own_dir {
	const char *path;               /* with %j, %S and %u */
	const char *base_path;          /* where its files are; NULL: in BasePath */
	const char *options;            /* of the mount, or NULL */
	bool tmpfs;
};

/* job_container.conf or namespace.yaml, as far as it speaks of one node: most members are the keys of
 * namespace_keys.def. */
struct conf_namespace {
	const char *node;
	struct conf_own_dir *dir;       /* dir_confs, or else what Dirs comes to */
	uint32_t dir_count;
	bool own_pids, own_users;       /* clone_ns_flags */
	char *user_ns_script;
#define CONF_MEMBERS_NAMESPACE
#include "conf/conf_members.h"
#undef CONF_MEMBERS_NAMESPACE
};

/* A line of helpers.conf: Feature= with its Helper=, or without one MutuallyExclusive=. */
struct conf_mode_line {
	struct conf_mode_line *next;
	const char *names, *helper;
	const char *nodes;              /* NULL: all */
	bool rebootless;
};

struct conf_users {
	const char *text;               /* NULL: no list was given */
	uid_t *uid;
	uint32_t count;
};

/* helpers.conf.  A mode is a feature that a helper switches on, as a rule with a reboot. */
struct conf_modes {
	const char *names;              /* all, with commas; NULL: there are none */
	struct conf_mode_line *helpers, *exclusive;
	uid_t *user;                    /* AllowUserBoot; NULL: everybody */
	uint32_t user_count, exec_sec;
};

/* burst_buffer.conf */
#define BURST_NO_PERSISTENT 0x01u
#define BURST_PRIVATE 0x08u
#define BURST_TEARDOWN_FAILURE 0x10u
struct conf_burst {
	const char *directive;          /* "#BB_LUA"; NULL: there are no burst buffers */
	struct conf_users allow, deny;
	uint32_t flags, poll_sec, other_sec, in_sec, out_sec, validate_sec;
};

/* Where the text of a key came from; text NULL when no file set it. */
struct conf_origin {
	const char *text, *file;
	unsigned line;
};

/* One problem found while parsing. */
struct conf_problem {
	bool fatal;             /* false: a warning */
	char *file;
	unsigned line;
	char *text;
	bool nodes_only;        /* in gres.conf: slurmd ends with a fatal one, slurmctld goes on */
	char *nodes;            /* of which nodes it speaks (a host list), or NULL: of all */
};
struct conf_problems {
	struct conf_problem *v;
	uint32_t count;
};

/* resources.yaml: licenses of which parts of the cluster have so many each. */
struct conf_layer {
	char *name, *parent;    /* layer_name and parent_name, or NULL */
	char *nodes;            /* "n[1-16]", in the order in which they are written */
	uint32_t total;         /* that jobs can have; INFINITE: any number */
	uint32_t base;          /* that something else always uses */
	uint32_t *node_index;   /* of each, into conf->nodes, ascending */
	uint32_t node_count;
};
struct conf_amount {
	char *name;
	uint32_t value;
};
enum conf_mode {
	CONF_MODE_ONE = 1,      /* a job has them of one layer that has its nodes */
	CONF_MODE_ALL,          /* of every layer that has any of its nodes */
	CONF_MODE_NODES         /* the same for each of its nodes */
};
struct conf_resource {
	char *name;
	enum conf_mode mode;
	struct conf_layer *layer;
	uint32_t layer_count;
	struct conf_amount *amount;     /* words for numbers */
	uint32_t amount_count;
};

/* Files as they were read. */
struct conf_texts {
	struct stepd_file *v;
	uint32_t count;
};

struct conf {
	atomic_uint refs;
	struct arena mem;       /* owns every pointer below, or base does */
	struct conf *base;      /* conf_for_nodes: one reference */
	char *path;             /* slurm.conf */
	char *dir;              /* its directory: gres.conf, cgroup.conf, plugstack.conf */
	uint32_t hash_val;      /* of the text, for the node registration check */
#include "conf/conf_members.h"  /* generated by preprocessor from keys.def */
	struct conf_cgroup cgroup;
	struct conf_mpi mpi;
	struct conf_gather gather;
	struct conf_oci oci;    /* conf_read_oci() */
	struct conf_modes modes;
	struct conf_burst burst;
	struct conf_namespace ns;       /* conf_read_namespace() */
	const struct conf_sub_value *subs;      /* words inside keys: conf/suboptions.h */
	/* per key: */
	struct conf_origin *origin, *cgroup_origin, *mpi_origin, *gather_origin,
		*oci_origin;
	struct conf_node *nodes;        /* natural order of names */
	uint32_t node_count;
	struct conf_part *parts;
	uint32_t part_count;    /* in the order of the file */
	struct conf_nodeset *nodesets;
	uint32_t nodeset_count;
	struct conf_downnodes *downnodes;       /* already applied to nodes */
	uint32_t downnodes_count;
	struct conf_power_action *power_actions;
	uint32_t power_action_count;
	uint8_t power_missing;          /* CONF_NO_*: files that slurmctld has not found */
	bool have_cgroup_conf, have_gres_conf, have_mpi_conf;
	const char *gres_autodetect;    /* AutoDetect= of gres.conf for all nodes, or NULL */
	bool gpu_lines;                 /* gres.conf names GPUs of the first node; a dynamic node's own conf has no other */
	/* resolved values: */
	uint64_t def_mem_mb, max_mem_mb;        /* CONF_MEM_PER_CPU bit; 0 unset */
	uint32_t conf_flags;            /* wire CONF_FLAG_* bits, see names.h */
	bool config_overrides;          /* SlurmdParameters=config_overrides */
	uid_t slurm_uid, slurmd_uid;
	char **control_hosts, **control_addrs;  /* SlurmctldHost list */
	uint32_t control_count;
	struct conf_topo *topos;        /* conf/topo.h; the cluster's own first, at least one */
	uint32_t topo_count;
	struct conf_resource *resources;
	uint32_t resource_count;
	struct conf_texts texts;        /* what conf_load_with() has read, without its lines */
};

/* Parse everything at and below path (slurm.conf; gres.conf and cgroup.conf
 * beside it).  On success *out holds one reference.  All problems are appended
 * to *problems (may be NULL), also on success (warnings).  E_FAIL when any is
 * fatal; *out is then untouched.  Problems of gres.conf (nodes_only) do not count in that. */
enum err conf_load(const char *path, struct conf **out, struct conf_problems *problems);
/* Before a user's name, as the path of a kept text that is his uid: a step starts while the directory service is away. */
#define CONF_KEPT_UID "uid of "
/* conf_load(), which leaves in mem what conf_load_step() will need. */
enum err conf_load_keeping(const char *path, struct arena *mem, struct conf_texts *kept, struct conf **out,
			   struct conf_problems *problems);
/* conf_load() for who does not need the network: topology.conf is not read.  Files that are among the kept
 * ones are taken from there, whatever has become of them. */
enum err conf_load_step(const char *path, const struct conf_texts *kept, struct conf **out,
			struct conf_problems *problems);
/* Read the oci.conf beside the slurm.conf of *c, which nobody else may use yet.
 * E_CONTAINER_NOT_CONFIGURED: there is none; E_FAIL as above. */
enum err conf_read_oci(struct conf *c, struct conf_problems *problems);
/* Read the job_container.conf (namespace/linux: namespace.yaml) there for this node.  E_FAIL as above, also when there is none. */
enum err conf_read_namespace(struct conf *c, const char *node, struct conf_problems *problems);
/* conf_load() with more lines (may be NULL) at the end of the file. */
enum err conf_load_with(const char *path, const char *more, struct conf **out,
			struct conf_problems *problems);
/* conf_load_with() from the texts that *c has kept, whatever has become of their files. */
enum err conf_load_again(const struct conf *c, const char *more, struct conf **out,
			 struct conf_problems *problems);
/* conf_load() with this text instead of the file, and those beside it but the network's. */
enum err conf_load_instead(const char *path, const char *text, struct conf **out,
			   struct conf_problems *problems);
/* The same from strings, without touching files (tests, configless). */
enum err conf_parse(const char *slurm_conf, const char *gres_conf, const char *cgroup_conf,
		    struct conf **out, struct conf_problems *problems);
void conf_problems_fini(struct conf_problems *p);
/* One more, found by who knows what the files are for. */
void conf_problem_add(struct conf_problems *p, bool fatal, const char *file, unsigned line,
		      const char *fmt, ...) __attribute__((format(printf, 5, 6)));

/* The same settings for other nodes, which are copied; without partitions and
 * node sets.  One reference; base is kept alive. */
struct conf *conf_for_nodes(struct conf *base, const struct conf_node *nodes, uint32_t count);

struct conf *conf_ref(struct conf *c);
void conf_unref(struct conf *c);        /* NULL is a no-op */

/* For "slurmctld -t": print every problem to out, one per line ("slurm.conf:12: error: ...").
 * Returns the number of errors. */
uint32_t conf_problems_print(const struct conf_problems *p, FILE *out);

/* Print what was configured so that it parses again.  Heap string. */
char *conf_print(const struct conf *c);

/* Names of keys that differ between two configurations and that a running
 * daemon cannot take up: at most max of them to names (static text).  Returns
 * how many there are. */
uint32_t conf_restart_keys(const struct conf *old_conf,
			   const struct conf *new_conf, const char **names,
			   uint32_t max);

/* Did a file set the key, and with which text?  NULL when it is at its
 * default or no release knows it. */
const char *conf_key_text(const struct conf *c, const char *name);

/* Find the file the stock programs would use: explicit path (-f), else
 * $SLURM_CONF, else /etc/slurm/slurm.conf.  Static or borrowed storage. */
const char *conf_path(const char *explicit_path);

const struct conf_node *conf_node_find(const struct conf *c, const char *name);
/* Node whose NodeName or NodeHostname equals the (short) host name. */
const struct conf_node *conf_node_find_host(const struct conf *c, const char *host);
/* NULL: there is none of that name, or no name. */
const struct conf_power_action *conf_power_action(const struct conf *c, const char *name);
/* The words of its Program=, and up to two arguments behind them; ends with NULL. */
char **conf_power_argv(const char *program, const char *first, const char *second, struct arena *mem);
const struct conf_part *conf_part_find(const struct conf *c, const char *name);
/* Has this AllowAccounts or DenyAccounts no effect?  Any user can name any account unless associations are enforced. */
bool conf_accounts_in_vain(const struct conf *c, const char *list);

/* How long a launch credential is good for: cred_expire of AuthInfo, or 120. */
int conf_cred_expire_sec(const struct conf *c);

/* A variable that tells the numbers of somebody's devices; wanted: this node's
 * configuration asks for it (others are not to be inherited). */
struct conf_gres_var {
	const char *name;
	bool wanted;
};
/* All of them for one name of gres; their number. */
uint32_t conf_gres_variables(const struct conf_node *n, const char *gres, struct arena *mem,
			     struct conf_gres_var **out);
/* The number by which a name of gres travels. */
uint32_t conf_gres_id(const char *name);
/* Is entry i of the node's gres the first one of its name? */
bool conf_gres_first(const struct conf_node *n, uint32_t i);
/* A word of Flags= in gres.conf: its bit is added to *flag.  False: no such word. */
bool conf_gres_flag(const char *word, size_t len, uint32_t *flag);
/* Put the GPUs that were found on a node (AutoDetect) in the places of those that its Gres=
 * and gres.conf speak of: v has one for each, copied to c, which nobody else reads yet.  What
 * does not fit is told as a warning. */
void conf_gres_found(struct conf *c, struct conf_node *n, const struct conf_gres *v,
		     uint32_t count, struct conf_problems *problems);

/* Where to call the controller: SlurmctldAddr, which moves to whoever has
 * control, or each SlurmctldHost. */
static inline char **conf_callers(const struct conf *c)
{
	return c->slurmctldaddr ? (char **)(uintptr_t)&c->slurmctldaddr : c->control_addrs;
}
static inline uint32_t conf_caller_count(const struct conf *c)
{
	return c->slurmctldaddr ? 1 : c->control_count;
}

#endif
