/* SPDX-License-Identifier: Apache-2.0
 *
 * The files of a "configless" cluster.  They are read when slurmctld takes up its configuration:
 * nobody is given a file that somebody is still at work on. */
#include "slurmctld/site/config_files.h"
#include "conf/suboptions.h"
#include "wire/frame.h"
#include "wire/proto/node.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

/* Of all together: what whoever asks takes before he knows who answers. */
#define ALL_MAX (WIRE_FRAME_MAX_UNAUTH - (1u << 20))

/* Files a node or a client is given, where they exist. */
static const char *const config_names[] = {
	/* clients, too: */
	"slurm.conf", "cli_filter.lua", "oci.conf", "plugstack.conf", "scrun.lua",
	"topology.conf", "topology.yaml",
	/* nodes: */
	"acct_gather.conf", "cgroup.conf", "gres.conf", "helpers.conf", "job_container.conf",
	"mpi.conf", "namespace.yaml",
};
#define CLIENT_FILES 7

struct files {
	const struct conf *conf;
	struct config_response_msg *m;
	uint32_t cap;
	size_t size;                    /* of all */
	struct arena *mem;
	struct conf_problems *problems; /* what cannot be sent is told there, or NULL */
};

static enum err file_text(struct files *all, const char *name, char **text, bool *execute)
{
	char *path = arena_printf(all->mem, "%s/%s", all->conf->dir, name);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	struct stat st;
	size_t got = 0;

	if (fd < 0)
		return errno == ENOENT ? E_FAIL : E_ACCESS_DENIED;
	if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode) ||
	    all->size + (size_t)st.st_size > ALL_MAX) {
		close(fd);
		return E_ACCESS_DENIED;
	}
	*text = arena_alloc(all->mem, (size_t)st.st_size + 1);
	while (got < (size_t)st.st_size) {
		ssize_t n = read(fd, *text + got, (size_t)st.st_size - got);

		if (n <= 0)
			break;
		got += (size_t)n;
	}
	(*text)[got] = '\0';
	all->size += got;
	*execute = st.st_mode & 0111;
	close(fd);
	return E_OK;
}

static void add_file(struct files *all, const char *name)
{
	struct config_response_msg *m = all->m;
	struct config_file *f;
	bool execute;
	char *text;
	enum err e;

	for (uint32_t i = 0; i < m->config_files_count; i++)
		if (streq(m->config_files[i].file_name, name))
			return;
	if (m->config_files_count == all->cap) {
		all->cap = all->cap ? all->cap * 2 : 32;
		f = arena_alloc(all->mem, all->cap * sizeof *f);
		if (m->config_files_count)
			memcpy(f, m->config_files, m->config_files_count * sizeof *f);
		m->config_files = f;
	}
	f = &m->config_files[m->config_files_count++];
	wire_init(&config_file_desc, f);
	f->file_name = arena_strdup(all->mem, name);
	e = file_text(all, name, &text, &execute);
	f->exists = !e;
	if (f->exists) {
		f->file_content = text;
		f->execute = execute;
	} else if (e == E_ACCESS_DENIED && all->problems) {
		conf_problem_add(all->problems, false, all->conf->path, 0,
				 "%s is not sent to nodes and clients (enable_configless): it cannot be "
				 "read, or all files are more than %u MB", name, ALL_MAX >> 20);
	}
}

/* A name behind Include, with the cluster's for each %c. */
static const char *included_name(const struct files *all, const char *s, size_t len)
{
	const char *cluster = all->conf->clustername, *at;
	char *name = arena_strndup(all->mem, s, len);

	while ((at = strstr(name, "%c")))
		name = arena_printf(all->mem, "%.*s%s%s", (int)(at - name), name, cluster, at + 2);
	return name;
}

/* Files that this one includes.  Those with a path are on every node, or nowhere. */
static void add_included(struct files *all, const struct config_file *from)
{
	const char *text = from->file_content, *file = from->file_name;

	for (const char *p = text; p && *p; p = strchr(p, '\n')) {
		const char *name;
		size_t len;

		p += *p == '\n';
		p += strspn(p, " \t");
		if (strncasecmp(p, "include", 7) || !p[7] || !strchr(" \t", p[7]))
			continue;
		p += 7 + strspn(p + 7, " \t");
		len = strcspn(p, " \t\r\n#");
		if (!len)
			continue;
		name = included_name(all, p, len);
		if (!strchr(name, '/'))
			add_file(all, name);
		else if (all->problems)
			conf_problem_add(all->problems, false, file, 0, "Include %s is not sent to nodes and "
					 "clients (enable_configless): put it beside slurm.conf, without a "
					 "folder", name);
	}
}

/* Programs named without a directory travel with the configuration. */
static void add_program(struct files *all, const char *name)
{
	struct config_response_msg *m = all->m;

	if (!name || !*name || *name == '/')
		return;
	add_file(all, name);
	for (uint32_t i = 0; i < m->config_files_count; i++)
		if (streq(m->config_files[i].file_name, name))
			m->config_files[i].execute = true;
}

static void files_fill(struct files *all, bool for_node)
{
	size_t fixed = sizeof config_names / sizeof config_names[0];
	const struct conf *conf = all->conf;

	for (size_t i = 0; i < (for_node ? fixed : CLIENT_FILES); i++)
		add_file(all, config_names[i]);
	if (!all->m->config_files[0].exists)
		return;
	for (uint32_t i = 0; i < all->m->config_files_count; i++) {     /* grows meanwhile */
		const struct config_file f = all->m->config_files[i];

		if (f.exists && !strstr(f.file_name, ".lua") && !strstr(f.file_name, ".yaml"))
			add_included(all, &f);
	}
	if (!for_node)
		return;
	for (uint32_t i = 0; i < conf->prolog.count; i++)
		add_program(all, conf->prolog.v[i]);
	for (uint32_t i = 0; i < conf->epilog.count; i++)
		add_program(all, conf->epilog.v[i]);
	add_program(all, conf->taskprolog);
	add_program(all, conf->taskepilog);
}

static bool config_files_enabled(const struct conf *conf)
{
	return conf_sub_set(conf, CONF_SUB(slurmctldparameters, enable_configless));
}

struct config_files {
	struct arena mem;
	struct config_response_msg of[2];       /* clients; nodes */
};

struct config_files *config_files_read(const struct conf *conf)
{
	struct config_files *f;

	if (!config_files_enabled(conf))
		return NULL;
	f = mem_zalloc(sizeof *f);
	for (int for_node = 0; for_node < 2; for_node++) {
		struct files all = { .conf = conf, .m = &f->of[for_node], .mem = &f->mem };

		wire_init(&config_response_msg_desc, all.m);
		all.m->slurmd_spooldir = arena_strdup(&f->mem, conf->slurmdspooldir);
		files_fill(&all, for_node);
	}
	return f;
}

void config_files_free(struct config_files *f)
{
	if (f)
		arena_fini(&f->mem);
	free(f);
}

void config_files_fill(const struct config_files *f, bool for_node, struct config_response_msg *m,
		       struct arena *mem)
{
	wire_copy(&config_response_msg_desc, m, &f->of[for_node], mem);
}

void config_files_check(const struct conf *conf, struct conf_problems *problems)
{
	struct config_response_msg m = { 0 };
	struct arena mem = { 0 };
	struct files all = { .conf = conf, .m = &m, .mem = &mem, .problems = problems };

	if (config_files_enabled(conf) && problems)
		files_fill(&all, true);
	arena_fini(&mem);
}
