/* SPDX-License-Identifier: Apache-2.0
 *
 * Words inside keys: defaults, values, and what is said of unknown ones. */
#include <stdlib.h>

#include "conf/suboptions.h"
#include "conf/test/util.h"

static const char head[] = "ClusterName=c\nSlurmctldHost=h\nNodeName=n1\nPartitionName=p Nodes=n1\n";

static struct conf *read_with(const char *more, struct conf_problems *p)
{
	struct conf *c = NULL;
	char *text = mem_printf("%s%s", head, more);

	memset(p, 0, sizeof *p);
	conf_parse(text, NULL, NULL, &c, p);
	free(text);
	return c;
}

static bool said(const struct conf_problems *p, const char *text)
{
	for (uint32_t i = 0; i < p->count; i++)
		if (strstr(p->v[i].text, text))
			return !p->v[i].fatal;
	return false;
}

static void ports(void)
{
	static const struct { const char *text; uint32_t first, last; } all[] = {
		{ "ports=12000-12999", 12000, 12999 }, { "disable_slurm_hydra_bootstrap,ports=5-5", 5, 5 },
		{ "ports=7-9,disable_slurm_hydra_bootstrap", 7, 9 }, { "ports=9-7", 0, 0 },
		{ "ports=12000", 0, 0 }, { "ports=0-5", 0, 0 }, { "ports=1-65536", 0, 0 },
		{ "ports=#-#", 0, 0 }, { "ports=1-5x", 0, 0 }, { "ports", 0, 0 },
	};

	for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
		char line[100];
		struct conf_problems p;
		uint32_t first = 0, last = 0;
		struct conf *c;

		snprintf(line, sizeof line, "MpiParams=%s\n", all[i].text);
		c = read_with(line, &p);
		ok(c && conf_mpi_ports(c, &first, &last) == (all[i].first != 0) &&
		   first == all[i].first && last == all[i].last &&
		   said(&p, "ports= wants FIRST-LAST") == !all[i].first, "MpiParams=%s", all[i].text);
		conf_problems_fini(&p);
		conf_unref(c);
	}
}

/* Values as people write them: what counts, and what is said. */
static void values(void)
{
#define S(word) CONF_SUB(schedulerparameters, word)
#define C(word) CONF_SUB(slurmctldparameters, word)
	static const struct {
		const char *line;
		enum conf_sub word;
		bool set;
		int64_t number;
		const char *said;       /* NULL: nothing */
	} all[] = {
		{ "SchedulerParameters=bf_window=2880", S(bf_window), true, 2880, NULL },
		{ "SchedulerParameters=\"bf_interval=60, bf_window=2880\"", S(bf_window), true, 2880, NULL },
		{ "SchedulerParameters=\"bf_interval=60 bf_window=2880\"", S(bf_window), true, 2880, NULL },
		{ "SchedulerParameters=bf_interval=60;bf_window=2880", S(bf_window), true, 2880, NULL },
		{ "SchedulerParameters=,bf_window=2880,", S(bf_window), true, 2880, NULL },
		{ "SchedulerParameters=BF_Window=2880", S(bf_window), true, 2880, NULL },
		{ "SchedulerParameters=bf_window=2880m", S(bf_window), true, 2880, "bf_window=2880m is taken for 2880 minutes" },
		{ "SchedulerParameters=bf_window=x", S(bf_window), false, 1440, "bf_window=x is no number from 1 to 43200" },
		{ "SchedulerParameters=bf_window=", S(bf_window), false, 1440, "bf_window= is no number" },
		{ "SchedulerParameters=bf_window", S(bf_window), false, 1440, "bf_window wants a value" },
		{ "SchedulerParameters=bf_window=99999999", S(bf_window), false, 1440, "is no number from 1" },
		{ "SchedulerParameters=bf_window=99999999999999999999", S(bf_window), false, 1440, "is no number" },
		{ "SchedulerParameters=max_script_size=4M", S(max_script_size), true, 4 << 20, "max_script_size=4M is taken for 4194304 bytes" },
		{ "SchedulerParameters=max_script_size=16kb", S(max_script_size), true, 16384, "is taken for 16384" },
		{ "SchedulerParameters=max_script_size=4000G", S(max_script_size), false, 4 << 20, "is no number" },
		{ "SchedulerParameters=allow_zero_lic=yes", S(allow_zero_lic), true, 0, "has no value" },
		{ "SchedulerParameters=bf_hetjob_prio=most", S(bf_hetjob_prio), false, 0, "is none of min,avg,max" },
		{ "SchedulerParameters=bf_hetjob_prio=Max", S(bf_hetjob_prio), true, 0, NULL },
		{ "SlurmctldParameters=http_port=9090", C(http_port), true, 9090, NULL },
		{ "SlurmctldParameters=http_port=99999", C(http_port), false, 0, "http_port=99999 is no number from 1 to 65535" },
		{ "SlurmctldParameters=http_port=abc", C(http_port), false, 0, "http_port=abc" },
		{ "SlurmctldParameters=http_port=-1", C(http_port), false, 0, "http_port=-1" },
		{ "SlurmctldParameters=rl_log_freq=-1", C(rl_log_freq), true, -1, NULL },
		{ "SlurmctldParameters=node_reg_mem_percent=99.5", C(node_reg_mem_percent), true, 99, NULL },
		{ "SlurmctldParameters=node_reg_mem_percent=99,5", C(node_reg_mem_percent), true, 99, "unknown option 5" },
		{ "SlurmctldParameters=node_reg_mem_percent=90%", C(node_reg_mem_percent), false, 100, "node_reg_mem_percent=90%" },
		{ "AuthInfo=/run/munge/munge.socket.2", CONF_SUB(authinfo, socket), false, 0, NULL },
	};

	for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
		char *line = mem_printf("%s\n", all[i].line);
		struct conf_problems p;
		struct conf *c = read_with(line, &p);
		bool told = all[i].said ? said(&p, all[i].said) : !p.count;

		ok(c && conf_sub_set(c, all[i].word) == all[i].set &&
		   conf_sub_number(c, all[i].word) == all[i].number && told, "%s", all[i].line);
		if (!told)
			problems_show(&p);
		conf_problems_fini(&p);
		conf_unref(c);
		free(line);
	}
}

/* Every row: a word without an effect is told, one with an effect is not. */
static void every_word(void)
{
	for (uint32_t key = 0; key < conf_slurm_table.count; key++)
		for (enum conf_sub s = 0; s < CONF_SUB_COUNT; s++) {
			struct conf_problems p;
			struct conf_sub_row r;
			struct conf *c;
			char *line;

			if (!conf_sub_row(key, s, &r))
				continue;
			line = mem_printf("%s=%s%s", conf_slurm_table.keys[key].name, r.word,
					  streq(r.word, "DisableIPv4") ? ",EnableIPv6" : "");
			c = read_with(line, &p);
			ok(c && said(&p, "no effect") == !(r.here || r.users), "%s", line);
			conf_problems_fini(&p);
			conf_unref(c);
			free(line);
		}
}

int main(void)
{
	struct conf_problems p;
	struct conf *c = read_with("SchedulerParameters=max_switch_wait=70,Whole_HetJob\n", &p);

	ok(c && conf_sub_number(c, CONF_SUB(schedulerparameters, max_switch_wait)) == 70 &&
	   conf_sub_set(c, CONF_SUB(schedulerparameters, whole_hetjob)), "a number, a word");
	ok(conf_sub_number(c, CONF_SUB(schedulerparameters, bf_window)) == 1440 &&
	   conf_sub_number(c, CONF_SUB(schedulerparameters, bf_interval)) == 30 &&
	   !conf_sub_set(c, CONF_SUB(slurmctldparameters, cloud_dns)), "defaults");
	ok(!said(&p, "SchedulerParameters"), "nothing is said of what has an effect");
	conf_problems_fini(&p);
	conf_unref(c);
	c = read_with("SchedulerParameters=bf_windw=3\nSlurmctldParameters=enable_async_reply,xyzzy\n", &p);
	ok(c && said(&p, "unknown option bf_windw, did you mean bf_window?"), "the nearest word");
	ok(said(&p, "SlurmctldParameters: unknown option xyzzy"), "one that is near none");
	ok(said(&p, "enable_async_reply has no effect"), "one that does nothing here");
	conf_problems_fini(&p);
	conf_unref(c);
	c = read_with("TopologyParam=RouteTree,TopoMaxSizeUnroll=4,TopoOptionl\n", &p);
	ok(c && !said(&p, "RouteTree") && said(&p, "TopoMaxSizeUnroll has no effect") &&
	   said(&p, "did you mean TopoOptional?"), "words of TopologyParam");
	conf_problems_fini(&p);
	conf_unref(c);
	c = read_with("PrologFlags=Serial\nHealthCheckNodeState=REBOOT_ONLY\nTaskPlugin=cgroup\nTaskPluginParam=Cores,SlurmdSpecOverride\n", &p);
	ok(c && !said(&p, "Serial") && !said(&p, "Cores") && said(&p, "SlurmdSpecOverride has no effect") &&
	   !said(&p, "REBOOT_ONLY"), "words of keys with flags");
	conf_problems_fini(&p);
	conf_unref(c);
	ports();
	values();
	every_word();
	return tap_done();
}
