/* SPDX-License-Identifier: Apache-2.0
 *
 * Which node we are, what we register, and what the machine looks like. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "slurmd/site/cpu_order.h"
#include "slurmd/site/gpus.h"
#include "slurmd/site/gres.h"
#include "slurmd/site/site.h"
#include "wire/base/log.h"
#include "wire/base/tap.h"
#include "wire/messages.h"

static char dir[] = "/tmp/site.XXXXXX";

static char *path_of(const char *name)
{
	static char path[1024];

	snprintf(path, sizeof path, "%s/%s", dir, name);
	return path;
}

static void file_make(const char *name, const char *text)
{
	FILE *f = fopen(path_of(name), "w");

	if (f) {
		fputs(text, f);
		fclose(f);
	}
}

static struct site *load(struct options *o, const struct hw *hw, const char *nodes)
{
	char *text = mem_printf("ClusterName=t\nSlurmctldHost=localhost\nSlurmUser=root\n"
				"SlurmdSpoolDir=/spool/%%n-%%h\nSlurmdPort=7001\n"
				"GresTypes=qpu,gpu,shard\n%s\n", nodes);
	struct site *s = NULL;

	file_make("slurm.conf", text);
	free(text);
	o->conf_path = path_of("slurm.conf");
	(void)site_load(o, hw, NULL, &s);
	return s;
}

static const struct hw machine = { .cpus = 8, .boards = 1, .sockets = 2, .cores = 2,
				   .threads = 2, .memory_mb = 16000, .numa_nodes = 4,
				   .l3_caches = 1 };

static bool registers(const char *node, unsigned cpus, unsigned sockets, unsigned cores,
		      unsigned threads)
{
	struct options o = { .node_name = "n1" };
	struct site *s = load(&o, &machine, node);
	bool good = s && s->cpus == cpus && s->sockets == sockets && s->cores == cores &&
		    s->threads == threads;

	if (s && !good)
		printf("# %u CPUs %u sockets %u cores %u threads\n", s->cpus, s->sockets,
		       s->cores, s->threads);
	site_unref(s);
	return good;
}

static void processors(void)
{
	ok(registers("NodeName=n1 CPUs=8 Sockets=2 CoresPerSocket=2 ThreadsPerCore=2", 8, 2, 2,
		     2), "as configured");
	ok(registers("NodeName=n1 CPUs=8", 8, 8, 1, 1), "only CPUs: each is a core");
	ok(registers("NodeName=n1 CPUs=3", 3, 3, 1, 1), "fewer than there are");
	ok(registers("NodeName=n1 CPUs=16", 8, 2, 2, 2), "more than there are: what was found");
	ok(registers("SlurmdParameters=config_overrides\nNodeName=n1 CPUs=16", 16, 16, 1, 1),
	   "config_overrides");
	ok(registers("NodeName=n1 Sockets=4 CoresPerSocket=1 ThreadsPerCore=2", 8, 2, 2, 2),
	   "other boundaries, as many cores");
	ok(registers("SlurmdParameters=numa_node_as_socket\n"
		     "NodeName=n1 Sockets=4 CoresPerSocket=1 ThreadsPerCore=2", 8, 4, 1, 2),
	   "memory nodes as sockets");
	ok(registers("SlurmdParameters=l3cache_as_socket\n"
		     "NodeName=n1 Sockets=2 CoresPerSocket=2 ThreadsPerCore=2", 8, 1, 4, 2),
	   "level 3 caches as sockets");
	ok(registers("NodeName=n1 Sockets=4 CoresPerSocket=1 ThreadsPerCore=2 Parameters=numa_node_as_socket", 8, 4, 1, 2),
	   "a node's own Parameters");
	ok(registers("NodeName=n1 CPUs=16 Parameters=config_overrides", 16, 16, 1, 1), "also config_overrides");
}

static void naming(void)
{
	struct options named = { .node_name = "n2" }, by_host = { 0 }, wrong = { .node_name = "x" };
	struct options dyn = { .node_name = "d1", .dynamic = 2, .dynamic_conf = "Feature=a" };
	char host[128] = "", *line;
	struct site *s;

	gethostname(host, sizeof host - 1);
	host[strcspn(host, ".")] = 0;
	s = load(&named, &machine, "NodeName=n[1-2] CPUs=1 Port=[7101-7102]");
	ok(s && streq(s->name, "n2") && s->port == 7102, "-N and the port of the line");
	ok(s && !strncmp(s->spool_dir, "/spool/n2-", 10), "spool directory with names in it");
	ok(s && site_trusts(s, 0) && !site_trusts(s, 1000), "root alone is trusted");
	site_unref(s);
	line = mem_printf("NodeName=a CPUs=1\nNodeName=b NodeHostname=%s CPUs=1", host);
	s = load(&by_host, &machine, line);
	ok(s && streq(s->name, "b") && s->port == 7001, "found by host name");
	site_unref(s);
	free(line);
	ok(!load(&wrong, &machine, "NodeName=n1 CPUs=1"), "no such node");
	s = load(&dyn, &machine, "NodeName=n1 CPUs=1");
	ok(s && s->node && s->cpus == 8 && s->sockets == 2, "a dynamic node is as found");
	ok(s && s->dynamic_conf && strstr(s->dynamic_conf, "NodeName=d1 CPUs=8 Boards=1") &&
	   strstr(s->dynamic_conf, "RealMemory=16000 Feature=a"), "and says so");
	site_unref(s);
}

static void gres(void)
{
	struct options o = { .node_name = "q1" };
	struct site *s;
	struct wire_out out = { 0 };
	struct gres_conf_info info;
	struct arena mem = { 0 };
	struct wire_in in;

	file_make("gres.conf", "Name=qpu Count=2\n");
	s = load(&o, &machine, "NodeName=q1 CPUs=1 Gres=qpu:2");
	unlink(path_of("gres.conf"));
	if (!ok(s != NULL, "gres.conf"))
		return;
	gres_pack(s, &out);
	in = (struct wire_in){ .p = out.base, .end = out.base + out.len, .mem = &mem };
	wire_unpack(&in, &gres_conf_info_desc, &info, WIRE_VERSION_KEPT);
	ok(!in.failed && in.p == in.end && info.recs_count == 1, "one record");
	ok(info.recs_count && streq(info.recs[0].name, "qpu") && info.recs[0].count == 2 &&
	   info.recs[0].plugin_id == 0x757071 && info.recs[0].config_flags & 8,
	   "two counted qpus");
	wire_out_fini(&out);
	arena_fini(&mem);
	site_unref(s);
}

/* Parts of GPUs: each GPU is a record, after that of its parts. */
static void gres_parts(void)
{
	struct options o = { .node_name = "g1" };
	struct site *s;
	struct wire_out out = { 0 };
	struct gres_conf_info info;
	struct arena mem = { 0 };
	struct wire_in in;

	file_make("gres.conf", "Name=gpu Type=a File=/dev/x[0-1] Cores=0\nName=shard Count=5\n");
	s = load(&o, &machine, "NodeName=g1 CPUs=1 Gres=gpu:a:2,shard:5");
	unlink(path_of("gres.conf"));
	if (!ok(s != NULL, "gres.conf with parts"))
		return;
	gres_pack(s, &out);
	in = (struct wire_in){ .p = out.base, .end = out.base + out.len, .mem = &mem };
	wire_unpack(&in, &gres_conf_info_desc, &info, WIRE_VERSION_KEPT);
	ok(!in.failed && info.recs_count == 4, "four records");
	ok(info.recs_count == 4 && streq(info.recs[0].name, "shard") && info.recs[0].count == 2 &&
	   streq(info.recs[1].name, "gpu") && info.recs[1].count == 1 &&
	   streq(info.recs[2].name, "shard") && info.recs[2].count == 3 &&
	   streq(info.recs[2].type_name, "a") && streq(info.recs[3].cpus, "0"), "in their order");
	wire_out_fini(&out);
	arena_fini(&mem);
	site_unref(s);
}

#define A100 "nvidia_a100-pcie-40gb"
#define FOUND \
	"# GPUs that are not there\n" \
	A100 "|8|0-1|-1,2,0,0|/dev/nvidia0|(null)|nvidia_gpu_env\n" \
	A100 "|8|0-1|2,-1,0,0|/dev/nvidia10|(null)|nvidia_gpu_env\n" \
	"nvidia_t4|8|2-3|0,0,-1,0|/dev/nvidia2|(null)|nvidia_gpu_env\n" \
	"nvidia_t4|8|2-3|0,0,0,-1|/dev/nvidia3|(null)|nvidia_gpu_env\n" \
	"not a line of GPUs\n"

/* What a node with that Gres= and gres.conf has, where those GPUs are found. */
static void gpus_are(const char *gres, const char *conf, const char *want)
{
	struct options o = { .node_name = "g1" };
	char *line = mem_printf("NodeName=g1 CPUs=8 Gres=%s", gres), got[1000] = "";
	struct site *s;
	size_t len = 0;

	file_make("gres.conf", conf);
	file_make("fake_gpus.conf", FOUND);
	s = load(&o, &machine, line);
	for (uint32_t i = 0; s && i < s->node->gres_count && len < sizeof got; i++) {
		const struct conf_gres *g = &s->node->gres_list[i];

		len += (size_t)snprintf(got + len, sizeof got - len, "%s%s:%s:%u:%s:%s%s%s%s", i ? " " : "",
					g->name, g->type ? g->type : "", (unsigned)g->count,
					g->file ? g->file : "", g->cores ? g->cores : "",
					g->links ? ":" : "", g->links ? g->links : "",
					g->flags & CONF_GRES_AMD ? ":amd" : "");
	}
	ok(streq(got, want), "Gres=%s: %s", gres, got);
	site_unref(s);
	free(line);
	unlink(path_of("gres.conf"));
	unlink(path_of("fake_gpus.conf"));
}

static void gpus(void)
{
	gpus_are("gpu:4,qpu:1", "AutoDetect=nvml\n",
		 "gpu::1:/dev/nvidia0:0-1:-1,2,0,0 gpu::1:/dev/nvidia10:0-1:2,-1,0,0 "
		 "gpu::1:/dev/nvidia2:2-3:0,0,-1,0 gpu::1:/dev/nvidia3:2-3:0,0,0,-1 qpu::1::");
	gpus_are("gpu:t4:1,gpu:a100:2", "AutoDetect=nvml\n",
		 "gpu:a100:1:/dev/nvidia0:0-1:-1,2,0 gpu:a100:1:/dev/nvidia10:0-1:2,-1,0 "
		 "gpu:t4:1:/dev/nvidia2:2-3:0,0,-1");
	gpus_are("gpu:t4:3", "", "gpu:t4:1:/dev/nvidia2:2-3:-1,0 gpu:t4:1:/dev/nvidia3:2-3:0,-1");
	gpus_are("gpu:t4:1", "Name=gpu Type=t4 File=/dev/nvidia3 Flags=amd_gpu_env\n",
		 "gpu:t4:1:/dev/nvidia3::amd");
	gpus_are("gpu:2", "Name=gpu File=/dev/nvidia[0,7]\n",
		 "gpu::1:/dev/nvidia0:0-1:-1 gpu::1:/dev/nvidia7::amd");
	gpus_are("gpu:1", "Name=gpu File=/dev/nvidia0 Cores=3\n", "");
	gpus_are("gpu:x:1", "", "");
}

static void dirs_make(const char *path)
{
	char *copy = mem_strdup(path);

	for (char *p = copy; *p; p++)
		if (*p == '/') {
			*p = 0;
			mkdir(path_of(copy), 0755);
			*p = '/';
		}
	free(copy);
}

/* The files of a driver, on the machine of sys_files(). */
static void driver_files(void)
{
	static const char about[] = "proc/driver/nvidia/gpus/0000:3b:00.0/information";
	static const char near[] = "sys/bus/pci/devices/0000:3b:00.0/local_cpulist";
	char *text = NULL;
	size_t len = 0;
	FILE *out = open_memstream(&text, &len);

	if (!out)
		return;
	ok(!gpus_look_proc(out, dir), "no driver");
	rewind(out);
	dirs_make(about);
	dirs_make(near);
	file_make(about, "Model: \t\t NVIDIA A100-PCIE-40GB\nIRQ:   \t\t 152\nGPU UUID: \t GPU-1-2\n"
			 "Device Minor: \t 4\n");
	file_make(near, "4-7,12-15\n");
	ok(gpus_look_proc(out, dir), "a driver");
	fclose(out);
	ok(streq(text, A100 "|0|4-7|(null)|/dev/nvidia4|GPU-1-2|nvidia_gpu_env\n"), "and its GPU: %s", text);
	free(text);
}

/* The files of AWS Neuron's driver: devices 0, 1 and 2, of which the last has links to both. */
static void neuron_files(void)
{
	static const struct { const char *path, *text; } files[] = {
		{ "neuron0/info/architecture/device_name", "Trainium2\n" },
		{ "neuron0/connected_devices", "2\n" },
		{ "neuron1/info/architecture/device_name", "Trainium2\n" },
		{ "neuron2/info/architecture/device_name", "Trainium2\n" },
		{ "neuron2/connected_devices", "1, 0\n" },
	};
	char *text = NULL, path[256];
	size_t len = 0;
	FILE *out = open_memstream(&text, &len);

	if (!out)
		return;
	ok(!gpus_look_nrt(out, dir), "no driver of Neuron");
	rewind(out);
	for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
		snprintf(path, sizeof path, "sys/devices/virtual/neuron_device/%s", files[i].path);
		dirs_make(path);
		file_make(path, files[i].text);
	}
	ok(gpus_look_nrt(out, dir), "a driver of Neuron");
	fclose(out);
	ok(streq(text, "trainium2|0|(null)|-1,0,1|/dev/neuron0|(null)|(null)\n"
		 "trainium2|0|(null)|(null)|/dev/neuron1|(null)|(null)\n"
		 "trainium2|0|(null)|1,1,-1|/dev/neuron2|(null)|(null)\n"), "and its devices: %s", text);
	free(text);
}

static void sys_file(const char *format, unsigned n, const char *text)
{
	char path[512];

	snprintf(path, sizeof path, format, n);
	dirs_make(path);
	file_make(path, text);
}

/* One CPU of sixteen; the last eight are the second threads of the first eight. */
static void cpu_file(unsigned cpu, unsigned package)
{
	char text[16];

	sys_file("sys/devices/system/cpu/cpu%u/topology/physical_package_id", cpu, package ? "1\n" : "0\n");
	sys_file("sys/devices/system/cpu/cpu%u/topology/core_siblings_list", cpu, package ? "4-7,12-15\n" : "0-3,8-11\n");
	snprintf(text, sizeof text, "%u,%u\n", cpu % 8, cpu % 8 + 8);
	sys_file("sys/devices/system/cpu/cpu%u/topology/thread_siblings_list", cpu, text);
}

/* Sub-NUMA clusters: every second core of a package has other memory. */
static void memory_nodes(void)
{
	static const char *const cpus[] = { "0,2,8,10\n", "1,3,9,11\n", "4,6,12,14\n", "5,7,13,15\n" };
	static const int want[] = { 0, 8, 2, 10, 1, 9, 3, 11, 4, 12, 6, 14, 5, 13, 7, 15 };
	int *order;

	for (unsigned node = 0; node < 4; node++)
		sys_file("sys/devices/system/node/node%u/cpulist", node, cpus[node]);
	file_make("sys/devices/system/node/online", "0-3\n");
	order = cpu_order(dir, 16);
	ok(memcmp(order, want, sizeof want) == 0, "cores of one memory node are neighbours");
	free(order);
}

/* The second package of sys_files() has them all, which no processor does: the sum is what counts. */
static void efficient_cores(void)
{
	struct hw h;
	int *order;

	dirs_make("sys/devices/cpu_atom/cpus");
	file_make("sys/devices/cpu_atom/cpus", "4-7,12-15\n");
	hw_read_sys(dir, &h);
	ok(h.cpus == 8 && h.sockets == 1 && h.cores == 4 && h.threads == 2 && h.left_out == 8,
	   "efficient cores are not counted");
	order = cpu_order(dir, 8);
	ok(order[0] == 0 && order[1] == 8 && order[6] == 3 && order[7] == 11, "and tasks not bound to them");
	free(order);
	order = cpu_order(dir, 16);
	ok(order[8] == 4 && order[15] == 15, "except where all are asked for");
	free(order);
	file_make("sys/devices/cpu_atom/cpus", "\n");
}

static void sys_files(void)
{
	struct hw h;

	for (unsigned cpu = 0; cpu < 16; cpu++)
		cpu_file(cpu, cpu / 4 % 2);
	file_make("sys/devices/system/cpu/online", "0-15\n");
	hw_read_sys(dir, &h);
	ok(h.cpus == 16 && h.sockets == 2 && h.cores == 4 && h.threads == 2 && h.boards == 1,
	   "two packages of four cores of two threads");
	efficient_cores();
	memory_nodes();
	hw_read_sys("/nonexistent", &h);
	ok(h.cpus == 0, "nothing to read");
	hw_read(&h);
	ok(h.cpus && h.sockets && h.cores && h.threads && h.memory_mb, "this machine");
}

int main(void)
{
	char *cmd;

	if (!mkdtemp(dir))
		return 1;
	log_init("t_site");
	log_set_levels(LVL_QUIET, LVL_QUIET);
	processors();
	naming();
	gres();
	gres_parts();
	gpus();
	sys_files();
	driver_files();
	neuron_files();
	cmd = mem_printf("rm -rf %s", dir);
	ok(system(cmd) == 0, "tidy");
	free(cmd);
	return tap_done();
}
