/* SPDX-License-Identifier: Apache-2.0
 *
 * See gpupower.h.  NVIDIA's GPUs are asked by NVML, AMD's by the kernel's hwmon. */
#include "slurmd/site/gpupower.h"

#include <fcntl.h>
#include <glob.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "daemon/optional.h"
#include "slurmd/site/gpus.h"
#include "slurmd/site/sysfile.h"

#define EVERY_MS 1000
#define STALE_USEC 10000000     /* a power that is older says nothing of now */

/* The file has GPUS_MAX of these.  Steps outlive an upgrade: another layout needs another name. */
struct gpu_counter {
	_Atomic uint64_t device;        /* 0: this and all further ones are free */
	_Atomic uint64_t microjoules, microwatts;
	_Atomic int64_t read_usec;      /* monotonic */
};
#define FILE_BYTES (GPUS_MAX * sizeof(struct gpu_counter))

static uint64_t device_key(uint32_t major, uint32_t minor)
{
	return (uint64_t)major << 32 | minor;
}

static bool is_fresh(const struct gpu_counter *k, int64_t now)
{
	return llabs(now - k->read_usec) < STALE_USEC;
}

static int counters_open(const char *spool_dir, int how)
{
	char *path = mem_printf("%s/gpu_power", spool_dir);
	int fd = open(path, how | O_NOFOLLOW | O_CLOEXEC, 0600);

	free(path);
	return fd;
}

bool gpu_power_read(const struct gpu_choice *of, uint64_t *microjoules, uint64_t *microwatts)
{
	int fd = counters_open(of->spool_dir, O_RDONLY);
	struct gpu_counter *all = MAP_FAILED;
	int64_t now = clock_mono_usec();
	struct stat st;

	if (fd < 0)
		return false;
	if (!fstat(fd, &st) && st.st_size == FILE_BYTES)
		all = mmap(NULL, FILE_BYTES, PROT_READ, MAP_SHARED, fd, 0);
	close(fd);
	if (all == MAP_FAILED)
		return false;
	*microjoules = *microwatts = 0;
	for (const struct gpu_counter *k = all; k < all + GPUS_MAX && k->device; k++) {
		bool chosen = of->all;

		for (uint32_t i = 0; i < of->count; i++)
			chosen |= !of->v[i].block && device_key(of->v[i].major, of->v[i].minor) == k->device;
		*microjoules += chosen ? k->microjoules : 0;
		*microwatts += chosen && is_fresh(k, now) ? k->microwatts : 0;
	}
	munmap(all, FILE_BYTES);
	return true;
}

/* ---- the process that asks ----------------------------------------------- */

/* 0 is success. */
static struct {
	int (*nvmlInit_v2)(void);
	int (*nvmlDeviceGetCount_v2)(unsigned *count);
	int (*nvmlDeviceGetHandleByIndex_v2)(unsigned index, void **gpu);
	int (*nvmlDeviceGetMinorNumber)(void *gpu, unsigned *minor);
	int (*nvmlDeviceGetPowerUsage)(void *gpu, unsigned *milliwatts);
} lib;

/* Between two readings the power is taken to be their mean. */
static void counter_add(struct gpu_counter *all, uint64_t device, uint64_t microwatts)
{
	int64_t now = clock_mono_usec();

	for (struct gpu_counter *k = all; k < all + GPUS_MAX; k++) {
		if (k->device && k->device != device)
			continue;
		if (k->device && is_fresh(k, now) && now > k->read_usec)
			k->microjoules += (k->microwatts + microwatts) / 2 * (uint64_t)(now - k->read_usec) / 1000000;
		k->microwatts = microwatts;
		k->read_usec = now;
		k->device = device;
		return;
	}
}

static bool nvidia_open(void)
{
	static const char *const files[] = { "libnvidia-ml.so.1", NULL };
#define X OPTIONAL_SYMBOL
	static const struct optional_symbol symbols[] = {
		X(nvmlInit_v2) X(nvmlDeviceGetCount_v2) X(nvmlDeviceGetHandleByIndex_v2) X(nvmlDeviceGetMinorNumber)
		X(nvmlDeviceGetPowerUsage) { NULL, NULL }
	};

	return optional_load(files, symbols, NULL) == E_OK && !lib.nvmlInit_v2();
}

/* These two return how many GPUs have told their power. */
static unsigned nvidia_ask(struct gpu_counter *all)
{
	unsigned count, told = 0, minor, milliwatts;
	void *gpu;

	if (lib.nvmlDeviceGetCount_v2(&count))
		return 0;
	for (unsigned i = 0; i < count; i++) {
		if (lib.nvmlDeviceGetHandleByIndex_v2(i, &gpu) || lib.nvmlDeviceGetMinorNumber(gpu, &minor) ||
		    lib.nvmlDeviceGetPowerUsage(gpu, &milliwatts))
			continue;
		counter_add(all, device_key(NVIDIA_MAJOR, minor), milliwatts * UINT64_C(1000));
		told++;
	}
	return told;
}

static unsigned amd_ask(struct gpu_counter *all)
{
	unsigned told = 0, major, minor;
	glob_t found = { 0 };

	(void)glob("/sys/class/drm/renderD*/device/hwmon/hwmon*", 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		char *dir = found.gl_pathv[i], numbers[32];
		uint64_t microwatts;

		if (!sysfile_number(dir, "power1_average", &microwatts) && !sysfile_number(dir, "power1_input", &microwatts))
			continue;
		*strstr(dir, "/device/") = '\0';
		if (!sysfile_text(dir, "dev", numbers, sizeof numbers) || sscanf(numbers, "%u:%u", &major, &minor) != 2)
			continue;
		counter_add(all, device_key(major, minor), microwatts);
		told++;
	}
	globfree(&found);
	return told;
}

int gpu_power_serve(const char *spool_dir)
{
	int fd = counters_open(spool_dir, O_RDWR | O_CREAT);
	struct gpu_counter *all = MAP_FAILED;
	bool nvidia, ever = false;

	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (fd >= 0 && !posix_fallocate(fd, 0, FILE_BYTES))
		all = mmap(NULL, FILE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (all == MAP_FAILED)
		return GPU_POWER_NO_FILE;
	nvidia = nvidia_open();
	do {
		if (flock(fd, LOCK_EX | LOCK_NB))       /* another slurmd of this host has the same directory */
			continue;
		ever |= (nvidia ? nvidia_ask(all) : 0) + amd_ask(all) > 0;
		if (!ever)
			return GPU_POWER_NO_GPU;
	} while (poll(&(struct pollfd){ .fd = STDIN_FILENO, .events = POLLIN }, 1, EVERY_MS) <= 0);
	return 0;
}
