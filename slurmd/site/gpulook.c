/* SPDX-License-Identifier: Apache-2.0
 *
 * See gpus.h.  This side runs in a process of its own, and asks the library of NVIDIA, AMD
 * or Intel, or the files of a driver.  The functions below are those of NVML 11 and later,
 * of ROCm SMI and of Level Zero, as their manuals describe them. */
#include "slurmd/site/gpus.h"

#include <ctype.h>
#include <dirent.h>
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "slurmd/site/cpu_order.h"
#include "slurmd/site/gpumig.h"
#include "slurmd/site/hw.h"
#include "wire/base/bitset.h"

struct pci {
	unsigned domain, bus, device, function;
};

/* Cores on whose side of the machine the device is, by their abstract numbers; NULL where
 * the kernel does not say.  On the heap. */
static char *cores_near(const char *root, const struct pci *a)
{
	struct bitset *near = cpu_list_read(root, "/sys/bus/pci/devices/%04x:%02x:%02x.%x/local_cpulist", a->domain, a->bus,
					    a->device, a->function), *set = bitset_new(CPUS_MAX);
	char *cores = NULL;
	struct hw h;
	int *cpu;

	hw_read_sys(root, &h);
	if (near && h.threads) {
		cpu = cpu_order(root, h.cpus);
		for (uint32_t i = 0; i < h.cpus; i++)
			if (cpu[i] < CPUS_MAX && bitset_test(near, (uint32_t)cpu[i]))
				bitset_set(set, i / h.threads);
		free(cpu);
		cores = bitset_to_ranges(set);
	}
	bitset_free(near);
	bitset_free(set);
	return cores;
}

/* "NVIDIA A100" is nvidia_a100 in Gres=. */
static void name_write(FILE *out, const char *name)
{
	for (; *name; name++)
		fputc(*name == ' ' || *name == '|' ? '_' : tolower((unsigned char)*name), out);
}

/* at NULL: nobody knows where it is. */
static void gpu_write(FILE *out, const char *root, const char *name, const struct pci *at,
		      const char *links, const char *file, const char *id, const char *flags)
{
	char *cores = at ? cores_near(root, at) : NULL;

	name_write(out, *name ? name : "(null)");
	fprintf(out, "|0|%s|%s|%s|%s|%s\n", cores && *cores ? cores : "(null)",
		links && *links ? links : "(null)", file, id && *id ? id : "(null)", flags);
	free(cores);
}

static void *library(FILE *out, const char *const *names)
{
	void *lib = NULL;

	for (; *names && !lib; names++)
		lib = dlopen(*names, RTLD_NOW | RTLD_LOCAL);
	if (!lib)
		fprintf(out, "# no library finds GPUs here: %s\n", dlerror());
	return lib;
}

/* ---- NVML ---- */

struct nvml_pci {
	char old_text[16];
	unsigned domain, bus, device, id, subsystem;
	char text[32];
};
#define NVML_LINKS 18           /* of one GPU */

struct nvml {
	void *lib;
	int (*init)(void);
	int (*count)(unsigned *n);
	int (*handle)(unsigned index, void **gpu);
	int (*name)(void *gpu, char *text, unsigned size);
	int (*uuid)(void *gpu, char *text, unsigned size);
	int (*minor)(void *gpu, unsigned *n);
	int (*pci)(void *gpu, struct nvml_pci *at);
	/* newer GPUs: */
	int (*link_state)(void *gpu, unsigned link, int *active);
	int (*link_end)(void *gpu, unsigned link, struct nvml_pci *at);
	int (*mig)(void *gpu, unsigned *now, unsigned *next);
};

static bool nvml_calls(void *lib, struct nvml *n)
{
	n->lib = lib;
	*(void **)&n->init = dlsym(lib, "nvmlInit_v2");
	*(void **)&n->count = dlsym(lib, "nvmlDeviceGetCount_v2");
	*(void **)&n->handle = dlsym(lib, "nvmlDeviceGetHandleByIndex_v2");
	*(void **)&n->name = dlsym(lib, "nvmlDeviceGetName");
	*(void **)&n->uuid = dlsym(lib, "nvmlDeviceGetUUID");
	*(void **)&n->minor = dlsym(lib, "nvmlDeviceGetMinorNumber");
	*(void **)&n->pci = dlsym(lib, "nvmlDeviceGetPciInfo_v3");
	*(void **)&n->link_state = dlsym(lib, "nvmlDeviceGetNvLinkState");
	*(void **)&n->link_end = dlsym(lib, "nvmlDeviceGetNvLinkRemotePciInfo_v2");
	*(void **)&n->mig = dlsym(lib, "nvmlDeviceGetMigMode");
	return n->init && n->count && n->handle && n->name && n->uuid && n->minor && n->pci;
}

static bool same_place(const struct nvml_pci *a, const struct nvml_pci *b)
{
	return a->domain == b->domain && a->bus == b->bus && a->device == b->device;
}

/* "0,-1,2": so many links to each of the GPUs, -1 is itself. */
static void nvml_links(const struct nvml *n, void *const *gpu, unsigned count, unsigned me, char *text,
		       size_t size)
{
	struct nvml_pci end, at;
	size_t len = 0;

	for (unsigned k = 0; k < count && len < size; k++) {
		int links = k == me ? -1 : 0, on;

		for (unsigned l = 0; k != me && n->link_state && n->link_end && l < NVML_LINKS; l++)
			links += gpu[k] && n->link_state(gpu[me], l, &on) == 0 && on &&
				 n->link_end(gpu[me], l, &end) == 0 && n->pci(gpu[k], &at) == 0 &&
				 same_place(&end, &at);
		len += (size_t)snprintf(text + len, size - len, "%s%d", k ? "," : "", links);
	}
}

static void nvml_write(FILE *out, const struct nvml *n, void *const *gpu, unsigned count, unsigned me)
{
	char name[128] = "", uuid[128] = "", file[64], links[4 * GPUS_MAX] = "";
	unsigned minor, mig = 0, next;
	struct nvml_pci at;
	struct pci place;

	if (n->minor(gpu[me], &minor) || n->pci(gpu[me], &at) ||
	    n->name(gpu[me], name, sizeof name)) {
		fprintf(out, "# GPU %u does not tell its name or place\n", me);
		return;
	}
	snprintf(file, sizeof file, "/dev/nvidia%u", minor);
	place = (struct pci){ at.domain, at.bus, at.device, 0 };
	if (n->mig && n->mig(gpu[me], &mig, &next) == 0 && mig) {
		struct mig_part part[MIG_PARTS_MAX];
		unsigned parts = mig_parts(out, n->lib, gpu[me], name, minor, part);

		for (unsigned i = 0; i < parts; i++)
			gpu_write(out, "", part[i].name, &place, NULL, part[i].files, part[i].uuid, "nvidia_gpu_env,env_uuid");
		if (!parts)
			fprintf(out, "# %s is divided (MIG) and left out: no part of it was found\n", file);
		return;
	}
	if (n->uuid(gpu[me], uuid, sizeof uuid))
		*uuid = '\0';
	nvml_links(n, gpu, count, me, links, sizeof links);
	gpu_write(out, "", name, &place, links, file, uuid, "nvidia_gpu_env");
}

static bool look_nvml(FILE *out)
{
	static const char *const names[] = { "libnvidia-ml.so.1", "libnvidia-ml.so", NULL };
	void *lib = library(out, names), *gpu[GPUS_MAX] = { NULL };
	unsigned count = 0;
	struct nvml n;

	if (!lib)
		return false;
	if (!nvml_calls(lib, &n) || n.init() || n.count(&count)) {
		fprintf(out, "# NVIDIA's library is here and does not work\n");
		return false;
	}
	count = count < GPUS_MAX ? count : GPUS_MAX;
	for (unsigned i = 0; i < count; i++)
		if (n.handle(i, &gpu[i]))
			gpu[i] = NULL;
	for (unsigned i = 0; i < count; i++)
		if (gpu[i])
			nvml_write(out, &n, gpu, count, i);
	return true;
}

/* ---- the files of NVIDIA's driver ---- */

/* The value of a line "Model: \t NVIDIA A100", or NULL. */
static const char *value_of(char *line, const char *key)
{
	size_t len = strlen(key);

	if (strncmp(line, key, len) != 0 || line[len] != ':')
		return NULL;
	line[strcspn(line, "\n")] = '\0';
	return line + len + 1 + strspn(line + len + 1, " \t");
}

static void proc_write(FILE *out, const char *root, const char *place)
{
	char path[512], line[512], name[128] = "", uuid[128] = "", file[64] = "";
	const char *v;
	struct pci at;
	FILE *f;

	if (sscanf(place, "%x:%x:%x.%x", &at.domain, &at.bus, &at.device, &at.function) != 4)
		return;
	snprintf(path, sizeof path, "%s/proc/driver/nvidia/gpus/%s/information", root, place);
	f = fopen(path, "re");
	while (f && fgets(line, sizeof line, f)) {
		if ((v = value_of(line, "Model")))
			snprintf(name, sizeof name, "%s", v);
		else if ((v = value_of(line, "GPU UUID")))
			snprintf(uuid, sizeof uuid, "%s", v);
		else if ((v = value_of(line, "Device Minor")))
			snprintf(file, sizeof file, "/dev/nvidia%lu", strtoul(v, NULL, 10));
	}
	if (f)
		fclose(f);
	if (*file)
		gpu_write(out, root, name, &at, NULL, file, uuid, "nvidia_gpu_env");
	else
		fprintf(out, "# %s tells no device file\n", path);
}

static int entry_ok(const struct dirent *d)
{
	return *d->d_name != '.';
}

bool gpus_look_proc(FILE *out, const char *root)
{
	char path[512];
	struct dirent **v;
	int n;

	snprintf(path, sizeof path, "%s/proc/driver/nvidia/gpus", root);
	n = scandir(path, &v, entry_ok, alphasort);
	if (n < 0) {
		fprintf(out, "# no %s: NVIDIA's driver is not loaded\n", path);
		return false;
	}
	for (int i = 0; i < n; i++) {
		proc_write(out, root, v[i]->d_name);
		free(v[i]);
	}
	free(v);
	return true;
}

/* ---- ROCm SMI ---- */

struct rsmi {
	int (*init)(uint64_t flags);
	int (*count)(uint32_t *n);
	int (*brand)(uint32_t gpu, char *text, uint32_t size);
	int (*name)(uint32_t gpu, char *text, size_t size);
	int (*minor)(uint32_t gpu, uint32_t *n);
	int (*pci)(uint32_t gpu, uint64_t *at);
};

/* "0,-1,0": no links are known, -1 is itself. */
static void links_none(char *text, size_t size, uint32_t count, uint32_t me)
{
	size_t len = 0;

	for (uint32_t k = 0; k < count && len < size; k++)
		len += (size_t)snprintf(text + len, size - len, "%s%d", k ? "," : "",
					k == me ? -1 : 0);
}

static void rsmi_write(FILE *out, const struct rsmi *r, uint32_t count, uint32_t me)
{
	char name[256] = "", file[64], links[3 * GPUS_MAX] = "";
	uint64_t at;
	uint32_t minor;

	if (r->minor(me, &minor) || r->pci(me, &at)) {
		fprintf(out, "# GPU %u does not tell its place\n", me);
		return;
	}
	if (r->brand(me, name, sizeof name) || !*name)
		(void)r->name(me, name, sizeof name);
	links_none(links, sizeof links, count, me);
	snprintf(file, sizeof file, "/dev/dri/renderD%u", minor);
	gpu_write(out, "", name, &(struct pci){ (unsigned)(at >> 32), at >> 8 & 0xff, at >> 3 & 0x1f, at & 7 },
		  links, file, NULL, "amd_gpu_env");
}

static bool look_rsmi(FILE *out)
{
	static const char *const names[] = { "librocm_smi64.so", "librocm_smi64.so.7",
					     "librocm_smi64.so.6", "librocm_smi64.so.5", NULL };
	void *lib = library(out, names);
	uint32_t count = 0;
	struct rsmi r;

	if (!lib)
		return false;
	*(void **)&r.init = dlsym(lib, "rsmi_init");
	*(void **)&r.count = dlsym(lib, "rsmi_num_monitor_devices");
	*(void **)&r.brand = dlsym(lib, "rsmi_dev_brand_get");
	*(void **)&r.name = dlsym(lib, "rsmi_dev_name_get");
	*(void **)&r.minor = dlsym(lib, "rsmi_dev_drm_render_minor_get");
	*(void **)&r.pci = dlsym(lib, "rsmi_dev_pci_id_get");
	if (!r.init || !r.count || !r.brand || !r.name || !r.minor || !r.pci || r.init(0) ||
	    r.count(&count)) {
		fprintf(out, "# AMD's library is here and does not work\n");
		return false;
	}
	count = count < GPUS_MAX ? count : GPUS_MAX;
	for (uint32_t i = 0; i < count; i++)
		rsmi_write(out, &r, count, i);
	return true;
}

/* ---- Level Zero ---- */

#define ZE_GPU 1                /* of the kinds of device */

struct ze_properties {
	uint32_t which;                 /* 3 */
	void *next;
	uint32_t kind, vendor, model, flags, part, clock_mhz;
	uint64_t memory_most;
	uint32_t contexts, priority, shape[5];
	uint64_t timer;
	uint32_t timer_bits[2];
	uint8_t id[16];
	char name[256];
};

#define ZE_PLACE 0x10008
#define ZES_PLACE 2

struct ze_place {
	uint32_t which;                 /* of the two, by the question */
	void *next;
	uint32_t domain, bus, device, function;
	int32_t generation, width;
	int64_t bandwidth;
	uint8_t counters[3];
};

struct ze {
	int (*init)(uint32_t flags);
	int (*drivers)(uint32_t *n, void **v);
	int (*devices)(void *driver, uint32_t *n, void **v);
	int (*properties)(void *gpu, struct ze_properties *p);
	int (*place)(void *gpu, struct ze_place *at);           /* either may be missing */
	int (*sysman_place)(void *gpu, struct ze_place *at);
};

static bool ze_calls(void *lib, struct ze *z)
{
	*(void **)&z->init = dlsym(lib, "zeInit");
	*(void **)&z->drivers = dlsym(lib, "zeDriverGet");
	*(void **)&z->devices = dlsym(lib, "zeDeviceGet");
	*(void **)&z->properties = dlsym(lib, "zeDeviceGetProperties");
	*(void **)&z->place = dlsym(lib, "zeDevicePciGetPropertiesExt");
	*(void **)&z->sysman_place = dlsym(lib, "zesDevicePciGetProperties");
	return z->init && z->drivers && z->devices && z->properties && (z->place || z->sysman_place);
}

/* Drivers of newer GPUs answer the first question only, older ones the second. */
static bool ze_where(const struct ze *z, void *gpu, struct ze_place *at)
{
	*at = (struct ze_place){ .which = ZE_PLACE };
	if (z->place && z->place(gpu, at) == 0)
		return true;
	*at = (struct ze_place){ .which = ZES_PLACE };
	return z->sysman_place && z->sysman_place(gpu, at) == 0;
}

static bool ze_is_gpu(const struct ze *z, void *device, struct ze_properties *p)
{
	*p = (struct ze_properties){ .which = 3 };
	return z->properties(device, p) == 0 && p->kind == ZE_GPU;
}

static int is_render(const struct dirent *d)
{
	return strncmp(d->d_name, "renderD", 7) == 0;
}

/* The library does not tell the device file: the kernel does, by the GPU's place. */
static bool render_file(const struct pci *at, char *file, size_t size)
{
	char path[128];
	struct dirent **v;
	int n;

	snprintf(path, sizeof path, "/sys/bus/pci/devices/%04x:%02x:%02x.%x/drm", at->domain,
		 at->bus, at->device, at->function);
	n = scandir(path, &v, is_render, alphasort);
	if (n > 0)
		snprintf(file, size, "/dev/dri/%s", v[0]->d_name);
	for (int i = 0; i < n; i++)
		free(v[i]);
	if (n >= 0)
		free(v);
	return n > 0;
}

static void ze_write(FILE *out, const struct ze *z, void *const *gpu, uint32_t count, uint32_t me)
{
	struct ze_place place;
	char file[300], links[3 * GPUS_MAX] = "";
	struct ze_properties p;
	struct pci at;

	if (!ze_is_gpu(z, gpu[me], &p) || !ze_where(z, gpu[me], &place)) {
		fprintf(out, "# GPU %u does not tell its name or place\n", me);
		return;
	}
	at = (struct pci){ place.domain, place.bus, place.device, place.function };
	if (!render_file(&at, file, sizeof file)) {
		fprintf(out, "# GPU %u has no device file\n", me);
		return;
	}
	links_none(links, sizeof links, count, me);
	gpu_write(out, "", p.name, &at, links, file, NULL, "intel_gpu_env");
}

static bool look_oneapi(FILE *out)
{
	static const char *const names[] = { "libze_loader.so.1", "libze_loader.so", NULL };
	void *lib = library(out, names), *driver[16], *all[GPUS_MAX], *gpu[GPUS_MAX];
	uint32_t drivers = 16, count = 0;
	struct ze_properties p;
	struct ze z;

	if (!lib)
		return false;
	/* places are told at all; a GPU of several parts is one; in the order of their places */
	setenv("ZES_ENABLE_SYSMAN", "1", 1);
	setenv("ZE_FLAT_DEVICE_HIERARCHY", "COMPOSITE", 1);
	setenv("ZE_ENABLE_PCI_ID_DEVICE_ORDER", "1", 1);
	if (!ze_calls(lib, &z) || z.init(0) || z.drivers(&drivers, driver)) {
		fprintf(out, "# Intel's library is here and does not work\n");
		return false;
	}
	for (uint32_t d = 0; d < drivers && d < 16; d++) {
		uint32_t n = GPUS_MAX;

		if (z.devices(driver[d], &n, all))
			continue;
		for (uint32_t i = 0; i < n && i < GPUS_MAX && count < GPUS_MAX; i++)
			if (ze_is_gpu(&z, all[i], &p))
				gpu[count++] = all[i];
	}
	for (uint32_t i = 0; i < count; i++)
		ze_write(out, &z, gpu, count, i);
	return true;
}

/* ---- the files of AWS Neuron's driver ---- */

#define NEURON "/sys/devices/virtual/neuron_device"

static bool line_of(const char *root, unsigned n, const char *name, char *text, int size)
{
	char path[512];
	FILE *f;
	bool got;

	snprintf(path, sizeof path, "%s" NEURON "/neuron%u/%s", root, n, name);
	f = fopen(path, "re");
	got = f && fgets(text, size, f);
	if (f)
		fclose(f);
	text[got ? strcspn(text, "\n") : 0] = '\0';
	return got;
}

/* "1, 3" are the devices that it has links to. */
static void neuron_links(const char *near, uint32_t count, uint32_t me, char *text, size_t size)
{
	size_t len = 0;

	for (uint32_t k = 0; k < count && len < size; k++) {
		int link = k == me ? -1 : 0;

		for (const char *p = near; *p && !link; p += strcspn(p, ","), p += *p == ',')
			link = strtoul(p, NULL, 10) == k;
		len += (size_t)snprintf(text + len, size - len, "%s%d", k ? "," : "", link);
	}
}

static int is_neuron(const struct dirent *d)
{
	return strncmp(d->d_name, "neuron", 6) == 0 && isdigit((unsigned char)d->d_name[6]);
}

bool gpus_look_nrt(FILE *out, const char *root)
{
	char path[512], name[64], near[512], links[3 * GPUS_MAX], file[64];
	struct dirent **v;
	int n;

	snprintf(path, sizeof path, "%s" NEURON, root);
	n = scandir(path, &v, is_neuron, versionsort);
	if (n < 0) {
		fprintf(out, "# no %s: the driver of AWS Neuron is not loaded\n", path);
		return false;
	}
	for (int i = 0; i < n; i++) {
		unsigned k = (unsigned)strtoul(v[i]->d_name + 6, NULL, 10);

		free(v[i]);
		(void)line_of(root, k, "info/architecture/device_name", name, sizeof name);
		*links = '\0';
		if (line_of(root, k, "connected_devices", near, sizeof near))
			neuron_links(near, (uint32_t)n, k, links, sizeof links);
		snprintf(file, sizeof file, "/dev/neuron%u", k);
		gpu_write(out, root, name, NULL, links, file, NULL, "(null)");
	}
	free(v);
	return true;
}

int gpus_look(const char *how)
{
	bool looked = streq(how, "nvml") ? look_nvml(stdout) :
		      streq(how, "nvidia") ? gpus_look_proc(stdout, "") :
		      streq(how, "rsmi") ? look_rsmi(stdout) :
		      streq(how, "oneapi") ? look_oneapi(stdout) :
		      streq(how, "nrt") && gpus_look_nrt(stdout, "");

	puts(looked ? GPUS_END : GPUS_NONE);
	return fflush(stdout) != 0;
}
