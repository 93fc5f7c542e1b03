/* SPDX-License-Identifier: Apache-2.0 */
#include "slurmctld/import/made.h"

#include <stdio.h>
#include <string.h>

#include "slurmctld/copy/store.h"
#include "slurmctld/import/import_i.h"
#include "slurmctld/site/dynamic.h"
#include "wire/base/strbuf.h"
#include "wire/proto/base.h"
#include "wire/proto/saved.h"
#include "wire/proto/stepmgr.h"

struct missing {
	const struct conf *conf;
	struct strbuf lines;
};

static bool is_word(const char *text)
{
	return text && *text && !strpbrk(text, " \t\r\n\"#\\");
}

/* Append " key=text", without the "(S:0-1)" that a node adds to its gres. */
static void word_add(struct strbuf *b, const char *key, const char *text)
{
	if (!is_word(text)) {
		if (text && *text)
			printf("stays behind: %s=%s of a dynamic node, which is not one word\n", key, text);
		return;
	}
	strbuf_printf(b, " %s=", key);
	while (*text) {
		size_t len = strcspn(text, "(");

		strbuf_addn(b, text, len);
		text += len + strcspn(text + len, ")");
		text += *text == ')';
	}
}

static void number_add(struct strbuf *b, const char *key, uint64_t n)
{
	if (n && n != NO_VAL)
		strbuf_printf(b, " %s=%llu", key, (unsigned long long)n);
}

static void line_add(struct strbuf *b, const struct node_record *r)
{
	bool future = (r->node_state & NODE_STATE_BASE) == NODE_STATE_FUTURE || r->node_state & NODE_STATE_DYNAMIC_FUTURE;
	bool cloud = r->node_state & NODE_STATE_CLOUD;

	strbuf_printf(b, "NodeName=%s", r->name);
	word_add(b, "NodeAddr", cloud || future ? NULL : r->comm_name);         /* these get another one each time */
	number_add(b, "Port", r->port);
	number_add(b, "CPUs", r->cpus);
	number_add(b, "Boards", r->boards);
	number_add(b, "SocketsPerBoard", r->boards ? r->tot_sockets / r->boards : r->tot_sockets);
	number_add(b, "CoresPerSocket", r->cores);
	number_add(b, "ThreadsPerCore", r->threads);
	number_add(b, "RealMemory", r->real_memory);
	number_add(b, "MemSpecLimit", r->mem_spec_limit);
	number_add(b, "TmpDisk", r->tmp_disk);
	number_add(b, "Weight", r->weight);
	number_add(b, "RestrictedCoresPerGPU", r->res_cores_per_gpu);
	number_add(b, "CoreSpecCount", is_word(r->cpu_spec_list) ? 0 : r->core_spec_cnt);
	word_add(b, "CpuSpecList", r->cpu_spec_list);
	word_add(b, "Features", r->features);
	word_add(b, "Gres", r->gres);
	word_add(b, "State", cloud ? "CLOUD" : future ? "FUTURE" : r->node_state & NODE_STATE_EXTERNAL ? "EXTERNAL" : NULL);
	strbuf_add(b, "\n");
}

/* What cannot be read is passed over here: import_nodes() reads the file again, and says so. */
struct conf *made_in_stock(struct conf *conf, const char *dir)
{
	struct err_text why = { "" };
	struct strbuf lines = { 0 };
	struct saved_nodes head;
	struct saved_file f;
	struct saved_node r;
	enum err e = saved_open(dir, "node_state", SAVED_HEAD, &f, &why);

	if (!e && f.bytes)
		wire_unpack(&f.in, &saved_nodes_desc, &head, f.release);
	while (saved_next(&f, &saved_node_desc, &r, &e, &why))
		if (r.node.node_state & NODE_STATE_DYNAMIC_NORM && is_word(r.node.name) && !conf_node_find(conf, r.node.name))
			line_add(&lines, &r.node);
	saved_close(&f);
	conf = dynamic_conf_more(conf, lines.s);
	strbuf_fini(&lines);
	return conf;
}

static void row_missing(void *arg, const char *name, const char *made)
{
	struct missing *m = arg;

	if (made && !conf_node_find(m->conf, name))
		strbuf_printf(&m->lines, "%s\n", made);
}

struct conf *made_in_journal(struct conf *conf, struct store *st)
{
	struct missing m = { .conf = conf };
	struct err_text why = { "" };

	(void)store_nodes(st, row_missing, &m, &why);   /* store_load() fails alike */
	conf = dynamic_conf_more(conf, m.lines.s);
	strbuf_fini(&m.lines);
	return conf;
}
