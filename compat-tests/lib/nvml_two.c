/* SPDX-License-Identifier: Apache-2.0
 *
 * A library that answers as NVIDIA's NVML does on a machine with two GPUs, which have three
 * links between them, and a third one that is divided into three parts.  The last of these does not
 * have its profile in its name, as under older drivers. */
#include <stdio.h>
#include <string.h>

struct pci {
	char old_text[16];
	unsigned domain, bus, device, id, subsystem;
	char text[32];
};

static int gpu[6];      /* from 3 on: the parts */

static unsigned number(const void *g)
{
	return (unsigned)((const int *)g - gpu);
}

int nvmlInit_v2(void)
{
	return 0;
}

int nvmlDeviceGetCount_v2(unsigned *n)
{
	*n = 3;
	return 0;
}

int nvmlDeviceGetHandleByIndex_v2(unsigned i, void **g)
{
	*g = &gpu[i];
	return 0;
}

int nvmlDeviceGetName(void *g, char *text, unsigned size)
{
	static const char *const more[] = { "", "", "-80GB", "-80GB MIG 3g.40gb", "-80GB MIG 1g.10gb+me", "-80GB" };

	snprintf(text, size, "NVIDIA H100%s", more[number(g)]);
	return 0;
}

int nvmlDeviceGetUUID(void *g, char *text, unsigned size)
{
	snprintf(text, size, "%s-%u", number(g) < 3 ? "GPU" : "MIG", number(g));
	return 0;
}

int nvmlDeviceGetMinorNumber(void *g, unsigned *n)
{
	*n = number(g);
	return 0;
}

int nvmlDeviceGetPciInfo_v3(void *g, struct pci *at)
{
	memset(at, 0, sizeof *at);
	at->bus = 16 + number(g);
	return 0;
}

int nvmlDeviceGetNvLinkState(void *g, unsigned link, int *on)
{
	*on = number(g) < 2 && link < 3;
	return 0;
}

int nvmlDeviceGetNvLinkRemotePciInfo_v2(void *g, unsigned link, struct pci *at)
{
	(void)link;
	return nvmlDeviceGetPciInfo_v3(&gpu[!number(g)], at);
}

int nvmlDeviceGetMigMode(void *g, unsigned *now, unsigned *next)
{
	*now = *next = number(g) == 2;
	return 0;
}

int nvmlDeviceGetMaxMigDeviceCount(void *g, unsigned *n)
{
	*n = number(g) == 2 ? 7 : 0;
	return 0;
}

int nvmlDeviceGetMigDeviceHandleByIndex(void *g, unsigned i, void **part)
{
	if (number(g) != 2 || i > 2)
		return 6;       /* not found */
	*part = &gpu[3 + i];
	return 0;
}

int nvmlDeviceGetGpuInstanceId(void *part, unsigned *id)
{
	*id = number(part);
	return 0;
}

int nvmlDeviceGetComputeInstanceId(void *part, unsigned *id)
{
	*id = number(part) == 5;
	return 0;
}

struct attributes {
	unsigned engines[6], gpu_slices, compute_slices;
	unsigned long long memory_mb;
};

int nvmlDeviceGetAttributes_v2(void *part, struct attributes *a)
{
	(void)part;
	*a = (struct attributes){ .gpu_slices = 2, .compute_slices = 1, .memory_mb = 20096 };
	return 0;
}
