/* SPDX-License-Identifier: Apache-2.0
 *
 * See site.h.  The rules by which the registered processor counts follow from
 * the configured and the found ones are those of stock slurmd: what the
 * controller schedules by must win, unless the machine is smaller. */
#include "slurmd/site/site.h"

#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "conf/auth.h"
#include "conf/spec_cores.h"
#include "conf/keys.h"
#include "conf/plugins.h"
#include "conf/suboptions.h"
#include "conf/topo.h"
#include "slurmd/site/gpus.h"
#include "wire/base/hostlist.h"
#include "wire/base/log.h"
#include "wire/base/words.h"

/* Slurm has the node's name in paths only where it was built for several slurmd on a host. */
void site_cgroups_open(const struct site *s, struct arena *mem, struct cgroup_node *out)
{
	bool nameless = conf_sub_set(s->conf, CONF_SUB(slurmdparameters, short_cgroup_paths)) || words_value(s->parameters, "short_cgroup_paths");

	cgroup_node_open(s->conf, nameless ? NULL : s->name, s->stepd_path, mem, out);
}

struct site *site_ref(struct site *s)
{
	atomic_fetch_add(&s->refs, 1);
	return s;
}

void site_unref(struct site *s)
{
	if (!s || atomic_fetch_sub(&s->refs, 1) != 1)
		return;
	auth_free(s->auth);
	conf_unref(s->dynamic);
	conf_unref(s->conf);
	arena_fini(&s->mem);
	free(s);
}

bool site_trusts(const struct site *s, uid_t uid)
{
	return uid == 0 || uid == s->conf->slurm_uid;
}

static void log_problems(struct conf_problems *p)
{
	for (uint32_t k = 0; k < p->count; k++)
		log_line(p->v[k].fatal ? LVL_ERROR : LVL_INFO, "%s:%u: %s%s",
			 p->v[k].file ? p->v[k].file : "slurm.conf", p->v[k].line,
			 p->v[k].fatal ? "" : "warning: ", p->v[k].text);
	conf_problems_fini(p);
}

static void host_name(struct arena *mem, const char **full, const char **shortened)
{
	char name[256] = "localhost";
	size_t n;

	if (gethostname(name, sizeof name - 1))
		log_error("gethostname: %m");
	n = strcspn(name, ".");
	*full = arena_strdup(mem, name);
	*shortened = arena_strndup(mem, name, n ? n : strlen(name));
}

static bool site_mentions(const char *text, const char *const *words)
{
	for (; text && *words; words++)
		if (strcasestr(text, *words))
			return true;
	return false;
}

/* What -Z --conf does not say is as we found it. */
static const char *dynamic_text(struct site *s, const struct options *o)
{
	static const char *const processors[] = { "CPUs=", "Boards=", "Sockets=",
		"SocketsPerBoard=", "CoresPerSocket=", "ThreadsPerCore=", NULL };
	static const char *const memory[] = { "RealMemory=", NULL };
	const struct hw *h = &s->hw;
	const char *cpus = "", *mem = "";

	if (!site_mentions(o->dynamic_conf, processors))
		cpus = arena_printf(&s->mem, "CPUs=%u Boards=%u SocketsPerBoard=%u "
				    "CoresPerSocket=%u ThreadsPerCore=%u ", h->cpus, h->boards,
				    h->sockets / h->boards, h->cores, h->threads);
	if (!site_mentions(o->dynamic_conf, memory))
		mem = arena_printf(&s->mem, "RealMemory=%llu ",
				   (unsigned long long)h->memory_mb);
	return arena_printf(&s->mem, "NodeName=%s %s%s%s", s->name, cpus, mem,
			    o->dynamic_conf ? o->dynamic_conf : "");
}

/* That line, parsed like one of slurm.conf: gres.conf speaks of this node, too. */
static void dynamic_line(struct site *s, const char *line)
{
	struct conf_problems problems = { 0 };
	const char *types = s->conf->grestypes;
	char *text;

	conf_unref(s->dynamic);
	s->dynamic = NULL;
	s->node = NULL;
	s->dynamic_conf = line;
	text = mem_printf("ClusterName=x\nSlurmctldHost=x\nSlurmdPort=%u\n%s%s%s%s\n",
			  s->conf->slurmdport, types ? "GresTypes=" : "", types ? types : "",
			  types ? "\n" : "", s->dynamic_conf);
	if (conf_load_instead(s->conf_path, text, &s->dynamic, &problems) == E_OK)
		s->node = conf_node_find(s->dynamic, s->name);
	log_problems(&problems);
	free(text);
}

static bool node_has_gpus(const struct conf_node *n)
{
	for (uint32_t i = 0; n && i < n->gres_count; i++)
		if (strcasecmp(n->gres_list[i].name, "gpu") == 0)
			return true;
	return false;
}

static const char *autodetect_of(const struct conf *c, const struct conf_node *n)
{
	return n->gres_autodetect ? n->gres_autodetect : c->gres_autodetect;
}

/* A dynamic node has the GPUs that are found, unless --conf or gres.conf speaks of its GPUs. */
static void dynamic_gpus(struct site *s)
{
	const char *line = s->dynamic_conf, *gres = strcasestr(line, " Gres="), *how;
	struct conf_gres *found;
	uint32_t n;
	size_t at;
	char *text;

	if (!s->node || !words_have_nocase(s->conf->grestypes, "gpu") || s->dynamic->gpu_lines || node_has_gpus(s->node) ||
	    (gres && strcasestr(gres, "gpu:0")))
		return;
	how = arena_strdup(&s->mem, autodetect_of(s->dynamic, s->node));
	if (streq(how, "off") || !gpus_find(s->stepd_path, s->conf->dir, how ? how : "full", &s->mem, &found, &n, &how) || !n)
		return;
	text = gpus_as_gres(found, n);
	at = gres ? (size_t)(gres - line) + 1 + strcspn(gres + 1, " \t") : strlen(line);
	at -= gres && line[at - 1] == '"';
	dynamic_line(s, arena_printf(&s->mem, "%.*s%s%s%s", (int)at, line, gres ? "," : " Gres=", text, line + at));
	if (s->node)
		s->dynamic->gres_autodetect = how;
	free(text);
}

/* By the other names that the resolver has for this host; getaddrinfo() does not tell aliases. */
static const struct conf_node *node_by_alias(const struct conf *conf, const char *host)
{
	const struct hostent *h = gethostbyname(host);
	const struct conf_node *n = h ? conf_node_find_host(conf, h->h_name) : NULL;

	for (size_t i = 0; h && !n && h->h_aliases[i]; i++)
		n = conf_node_find_host(conf, h->h_aliases[i]);
	return n;
}

static bool node_choose(struct site *s, const struct options *o)
{
	const char *full, *shortened;

	host_name(&s->mem, &full, &shortened);
	s->hostname = shortened;
	if (o->node_name) {
		s->node = conf_node_find(s->conf, o->node_name);
		s->name = arena_strdup(&s->mem, o->node_name);
	} else {
		s->node = conf_node_find_host(s->conf, full);
		if (!s->node)
			s->node = conf_node_find_host(s->conf, shortened);
		if (!s->node && !o->dynamic)
			s->node = conf_node_find_host(s->conf, "localhost");
		if (!s->node && !o->dynamic)
			s->node = node_by_alias(s->conf, full);
		s->name = s->node ? s->node->name : shortened;
	}
	if (!o->dynamic)
		s->dynamic_conf = o->dynamic_conf;
	if (o->dynamic == 2 && !s->node) {
		dynamic_line(s, dynamic_text(s, o));
		dynamic_gpus(s);
	}
	if (s->node || o->dynamic)
		return true;
	if (o->node_name)
		log_error("Unable to find node record for %s", s->name);
	else
		log_error("Unable to determine this slurmd's NodeName");
	return false;
}

static void use_found(struct site *s)
{
	s->cpus = s->hw.cpus;
	s->boards = s->hw.boards;
	s->sockets = s->hw.sockets;
	s->cores = s->hw.cores;
	s->threads = s->hw.threads;
}

static void use_configured(struct site *s)
{
	s->cpus = s->node->cpus;
	s->boards = s->node->boards ? s->node->boards : 1;
	s->sockets = s->node->sockets;
	s->cores = s->node->cores;
	s->threads = s->node->threads;
}

static bool sockets_are(struct hw *h, bool l3_caches, bool numa_nodes)
{
	uint16_t all = h->sockets * h->cores, n = 0;

	if (l3_caches)
		n = h->l3_caches;
	else if (numa_nodes)
		n = h->numa_nodes;
	if (!n || all % n)
		return false;
	h->sockets = n;
	h->cores = all / n;
	return true;
}

bool site_sockets_rename(struct hw *h, const char *parameters)
{
	return sockets_are(h, words_value(parameters, "l3cache_as_socket"),
			   words_value(parameters, "numa_node_as_socket"));
}

static const char *parameters_of(struct site *s, const struct options *o)
{
	const char *line = s->node ? s->node->parameters : NULL;

	return line && o->parameters ? arena_printf(&s->mem, "%s,%s", o->parameters, line) : line ? line : o->parameters;
}

static void processors_choose(struct site *s, const struct options *o)
{
	const struct conf_node *n = s->node;
	struct hw *h = &s->hw;
	bool keep = s->conf->config_overrides || words_value(s->parameters, "config_overrides");

	if (!site_sockets_rename(h, s->parameters))
		sockets_are(h, conf_sub_set(s->conf, CONF_SUB(slurmdparameters, l3cache_as_socket)),
			    conf_sub_set(s->conf, CONF_SUB(slurmdparameters, numa_node_as_socket)));
	if (!n || o->dynamic == 1) {
		use_found(s);
		return;
	}
	use_configured(s);
	if (n->sockets == h->cpus && n->cpus == h->cpus && n->cores == 1 && n->threads == 1) {
		/* only CPUs= was given: each is a core of its own, so that
		 * several jobs can share a core */
		h->sockets = h->cpus;
		h->cores = h->threads = 1;
	} else if (o->dynamic == 2) {
		return;
	} else if (!keep && h->cpus < n->cpus) {
		use_found(s);
	} else if (!keep && h->sockets != n->sockets && h->cores != n->cores &&
		   h->sockets * h->cores == n->sockets * n->cores) {
		log_info("Node reconfigured socket/core boundaries SocketsPerBoard=%u:%u(hw) CoresPerSocket=%u:%u(hw)",
			 s->sockets / s->boards, h->sockets / h->boards, s->cores, h->cores);
		s->sockets = h->sockets;
		s->cores = h->cores;
	}
	if ((s->cpus != h->cpus && s->cpus != h->cores && s->cpus != h->sockets) ||
	    s->sockets != h->sockets || s->cores != h->cores || s->threads != h->threads)
		log_line(keep ? LVL_INFO : LVL_ERROR,
			 "Node configuration differs from hardware: CPUs=%u:%u(hw) Boards=%u:%u(hw) SocketsPerBoard=%u:%u(hw) CoresPerSocket=%u:%u(hw) ThreadsPerCore=%u:%u(hw)",
			 s->cpus, h->cpus, s->boards, h->boards, s->sockets / s->boards,
			 h->sockets / h->boards, s->cores, h->cores, s->threads, h->threads);
}

const char *site_stepd_path(struct arena *mem, const struct options *o)
{
	char path[4096];
	ssize_t n;
	char *slash;

	if (o->stepd_path)
		return arena_strdup(mem, o->stepd_path);
	n = readlink("/proc/self/exe", path, sizeof path - 1);
	if (n <= 0)
		return "/usr/sbin/slurmstepd";
	path[n] = 0;
	slash = strrchr(path, '/');
	if (slash)
		*slash = 0;
	return arena_printf(mem, "%s/slurmstepd", path);
}

enum err site_auth_make(struct site *s)
{
	struct auth_options a = { .key_holder = true };
	struct err_text why = { "" };

	if (s->conf->tlstype && !strstr(s->conf->tlstype, "none")) {
		log_error("TLSType=%s is not supported, only tls/none is", s->conf->tlstype);
		return E_FAIL;
	}
	rpc_family_set(s->conf->communicationparameters);
	conf_auth_options(s->conf, &a, &s->mem);
	a.allow_replay = true;          /* several nodes may share one munged */
	s->sack = !a.disable_sack;
	s->auth = auth_new(&a, &why);
	if (s->auth)
		return E_OK;
	log_error("%s", why.text);
	return E_FAIL;
}

static void topo_note(struct site *s)
{
	char *addr, *pattern;

	conf_topo_address(s->conf, s->name, &addr, &pattern);
	s->topo_addr = arena_strdup(&s->mem, addr);
	s->topo_pattern = arena_strdup(&s->mem, pattern);
	free(addr);
	free(pattern);
}

static void spec_cores_note(struct site *s)
{
	char *cpus = s->node ? spec_cores_cpus(s->node) : NULL;

	s->cpu_spec_list = arena_strdup(&s->mem, cpus);
	free(cpus);
}

/* Those that the node shall have and gres.conf need not name. */
static void gpus_note(struct site *s)
{
	struct conf *c = s->dynamic ? s->dynamic : s->conf;
	struct conf_problems problems = { 0 };
	struct arena mem = { 0 };
	struct conf_gres *found;
	uint32_t n;

	if (!node_has_gpus(s->node))
		return;
	if (gpus_find(s->stepd_path, c->dir, autodetect_of(c, s->node), &mem, &found, &n, NULL))
		conf_gres_found(c, &c->nodes[s->node - c->nodes], found, n, &problems);
	for (uint32_t i = 0; i < s->node->gres_count; i++)
		if (s->node->gres_list[i].flags & CONF_GRES_UUID && !s->node->gres_list[i].id)
			log_info("Flags=env_uuid: no UUID of gres/%s %s is known (AutoDetect= finds them): jobs "
				 "are told numbers", s->node->gres_list[i].name,
				 s->node->gres_list[i].file ? s->node->gres_list[i].file : "");
	log_problems(&problems);
	arena_fini(&mem);
}

enum err site_load(const struct options *o, const struct hw *hw, const char *conf_cache,
		   struct site **out)
{
	struct site *s = mem_zalloc(sizeof *s);
	struct conf_problems problems = { 0 };
	enum err e;

	atomic_init(&s->refs, 1);
	s->hw = *hw;
	s->stepd_path = site_stepd_path(&s->mem, o);
	if (conf_cache) {
		s->conf_cache = arena_strdup(&s->mem, conf_cache);
		s->conf_path = arena_printf(&s->mem, "%s/slurm.conf", conf_cache);
	} else {
		s->conf_path = arena_strdup(&s->mem, conf_path(o->conf_path));
	}
	e = conf_load_keeping(s->conf_path, &s->mem, &s->texts, &s->conf, &problems);
	if (!e)
		e = conf_plugins_check(s->conf, CONF_READER_D, &problems);
	if (!e && s->hw.left_out && (words_value(o->parameters, "allow_ecores") ||
				     conf_sub_set(s->conf, CONF_SUB(slurmdparameters, allow_ecores))))
		hw_read_all(&s->hw);
	if (!e && !node_choose(s, o))
		e = E_FAIL;
	for (uint32_t i = 0; i < problems.count && !e; i++)
		if (problems.v[i].fatal && (!problems.v[i].nodes || hostlist_has(problems.v[i].nodes, s->name)))
			e = E_FAIL;             /* in gres.conf: slurmctld goes on with it */
	log_problems(&problems);
	if (e) {
		site_unref(s);
		return E_FAIL;
	}
	s->parameters = parameters_of(s, o);
	if (s->hw.left_out && words_value(s->parameters, "allow_ecores"))
		hw_read_all(&s->hw);
	processors_choose(s, o);
	s->port = s->node && s->node->port ? s->node->port : s->conf->slurmdport;
	s->spool_dir = site_expand(&s->mem, s->conf->slurmdspooldir, s->name, s->hostname);
	s->pid_path = site_expand(&s->mem, s->conf->slurmdpidfile, s->name, s->hostname);
	s->tmp_fs = site_expand(&s->mem, s->conf->tmpfs, s->name, s->hostname);
	s->log_path = site_expand(&s->mem, o->log_path ? o->log_path : s->conf->slurmdlogfile,
				  s->name, s->hostname);
	spec_cores_note(s);
	gpus_note(s);
	s->tmp_disk_mb = hw_tmp_disk_mb(s->tmp_fs);
	topo_note(s);
	*out = s;
	return E_OK;
}

enum err site_node_addr(const struct site *s, const char *node, bool bcast,
			struct wire_addr *out)
{
	const struct conf_node *n = conf_node_find(s->conf, node);
	const char *addr;

	if (!n)
		return E_UNKNOWN_FORWARD_ADDR;
	addr = bcast && n->bcast_addr ? n->bcast_addr : n->addr;
	return rpc_resolve(addr ? addr : n->name, n->port ? n->port : s->conf->slurmdport, out);
}

long site_task_seconds(const char *text)
{
	const char *task = words_value(text, "task");

	return task ? atol(task) : text && *text >= '0' && *text <= '9' ? atol(text) : -1;
}
