/* SPDX-License-Identifier: Apache-2.0
 *
 * Who this node is, where its files are and which configuration is in force.
 * Immutable once made and shared by threads; a reconfiguration makes a new one. */
#ifndef SLURMD_SITE_H
#define SLURMD_SITE_H

#include <stdatomic.h>

#include "auth/auth.h"
#include "auth/rpc.h"
#include "conf/conf.h"
#include "slurmd/cgroup/node.h"
#include "slurmd/site/hw.h"
#include "slurmd/site/namespace.h"
#include "slurmd/site/options.h"

struct site {
	atomic_uint refs;
	struct arena mem;               /* owns the strings below */
	struct conf *conf;
	struct conf_texts texts;        /* of conf, for step daemons: the files may be edited meanwhile */
	struct conf *dynamic;           /* holds the node line of -Z, or NULL */
	const struct conf_node *node;   /* our line; NULL for a node without one (-F) */
	struct auth *auth;
	const char *name, *hostname;
	const char *conf_path;          /* slurm.conf in use */
	const char *conf_cache;         /* directory, when configless */
	const char *spool_dir, *pid_path, *log_path, *tmp_fs, *cpu_spec_list;
	const char *stepd_path;
	const char *topo_addr, *topo_pattern;   /* SLURM_TOPOLOGY_ADDR */
	const char *dynamic_conf;       /* -Z: our whole node line */
	uint16_t port;
	bool sack;                      /* AuthInfo does not forbid to serve tokens */
	const char *parameters;         /* beside SlurmdParameters: of --parameters and of its line */
	struct hw hw;                   /* found */
	uint16_t cpus, boards, sockets, cores, threads; /* as registered */
	uint32_t tmp_disk_mb;
	struct cgroup_node cgroup;
	struct namespaces ns;
};

/* Words of SlurmdParameters may call other parts of the machine its sockets. */
bool site_sockets_rename(struct hw *h, const char *parameters);
/* Read the configuration and decide all of the above.  Problems are logged;
 * E_FAIL leaves *out untouched.  conf_cache: NULL unless configless. */
enum err site_load(const struct options *o, const struct hw *hw, const char *conf_cache,
		   struct site **out);
/* Once, after that: s->auth.  Problems are logged. */
enum err site_auth_make(struct site *s);
/* slurmstepd lives beside us unless -d says otherwise. */
const char *site_stepd_path(struct arena *mem, const struct options *o);
/* cgroup_node_open() with the names that this node's groups have. */
void site_cgroups_open(const struct site *s, struct arena *mem, struct cgroup_node *out);
struct site *site_ref(struct site *s);
void site_unref(struct site *s);        /* NULL is a no-op */

/* "%n" node name, "%h" host name, "%%"; in mem. */
char *site_expand(struct arena *mem, const char *text, const char *node, const char *host);
/* A program that slurm.conf names: one without a directory lies beside slurm.conf, where nodes
 * without files of their own are given it.  In mem. */
const char *site_program(struct arena *mem, const struct conf *c, const char *text);
/* root or SlurmUser */
bool site_trusts(const struct site *s, uid_t uid);
/* Address of a node by its line in slurm.conf.  Blocks on names that are not
 * addresses.  bcast: BcastAddr where there is one. */
enum err site_node_addr(const struct site *s, const char *node, bool bcast,
			struct wire_addr *out);

/* --send-libs: this file, of a program's path and a job's id, tells its tasks that the libraries beside it are for them. */
#define BCAST_LIBS_MARK "%s_libs/.job%u"

/* The seconds between readings of tasks in a JobAcctGatherFrequency or --acctg-freq, such as "30" or
 * "task=30,energy=0".  -1: the text names none. */
long site_task_seconds(const char *text);

#endif
