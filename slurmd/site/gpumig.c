/* SPDX-License-Identifier: Apache-2.0
 *
 * See gpumig.h.  Divides nothing: the parts are those that the administrator has made.  A process
 * may use a part when it may open the capability files of both of its instances. */
#include "slurmd/site/gpumig.h"

#include <dlfcn.h>
#include <string.h>

#define MINORS "/proc/driver/nvidia-caps/mig-minors"

struct nvml_attributes {
	unsigned engines[6], gpu_slices, compute_slices;
	unsigned long long memory_mb;
};

struct mig_calls {
	int (*most)(void *gpu, unsigned *n);
	int (*handle)(void *gpu, unsigned index, void **part);
	int (*gpu_instance)(void *part, unsigned *id);
	int (*compute_instance)(void *part, unsigned *id);
	int (*name)(void *part, char *text, unsigned size);
	int (*uuid)(void *part, char *text, unsigned size);
	int (*attributes)(void *part, struct nvml_attributes *a);       /* may be missing */
};

static bool calls_find(void *lib, struct mig_calls *n)
{
	*(void **)&n->most = dlsym(lib, "nvmlDeviceGetMaxMigDeviceCount");
	*(void **)&n->handle = dlsym(lib, "nvmlDeviceGetMigDeviceHandleByIndex");
	*(void **)&n->gpu_instance = dlsym(lib, "nvmlDeviceGetGpuInstanceId");
	*(void **)&n->compute_instance = dlsym(lib, "nvmlDeviceGetComputeInstanceId");
	*(void **)&n->name = dlsym(lib, "nvmlDeviceGetName");
	*(void **)&n->uuid = dlsym(lib, "nvmlDeviceGetUUID");
	*(void **)&n->attributes = dlsym(lib, "nvmlDeviceGetAttributes_v2");
	return n->most && n->handle && n->gpu_instance && n->compute_instance && n->name && n->uuid;
}

/* The number of a capability's device file: the driver has lines like "gpu0/gi1/ci0/access 13". */
static bool capability_minor(const char *capability, unsigned *minor)
{
	FILE *f = fopen(MINORS, "re");
	bool found = false;
	char name[64];

	if (!f)
		return false;
	while (!found && fscanf(f, "%63s %u", name, minor) == 2)
		found = strcmp(name, capability) == 0;
	fclose(f);
	return found;
}

static bool files_find(const struct mig_calls *n, void *part, unsigned minor, struct mig_part *p)
{
	char outer[64], inner[64];
	unsigned gi, ci, cap[2];

	if (n->gpu_instance(part, &gi) || n->compute_instance(part, &ci))
		return false;
	snprintf(outer, sizeof outer, "gpu%u/gi%u/access", minor, gi);
	snprintf(inner, sizeof inner, "gpu%u/gi%u/ci%u/access", minor, gi, ci);
	if (!capability_minor(outer, &cap[0]) || !capability_minor(inner, &cap[1]))
		return false;
	snprintf(p->files, sizeof p->files, "/dev/nvidia%u,/dev/nvidia-caps/nvidia-cap%u,/dev/nvidia-caps/nvidia-cap%u",
		 minor, cap[0], cap[1]);
	return true;
}

/* As sites have it in Gres=: the model without what follows a '-', and the profile. */
static bool name_find(const struct mig_calls *n, void *part, const char *model, struct mig_part *p)
{
	char own[96] = "", compute[16] = "";
	const char *profile = n->name(part, own, sizeof own) ? NULL : strstr(own, "MIG ");
	int len = (int)strcspn(model, "-");
	struct nvml_attributes a;

	if (profile) {
		snprintf(p->name, sizeof p->name, "%.*s %s", len, model, profile + strlen("MIG "));
		return true;
	}
	if (!n->attributes || n->attributes(part, &a))
		return false;
	if (a.compute_slices != a.gpu_slices)
		snprintf(compute, sizeof compute, "%uc.", a.compute_slices);
	snprintf(p->name, sizeof p->name, "%.*s %s%ug.%llugb", len, model, compute, a.gpu_slices, (a.memory_mb + 1023) / 1024);
	return true;
}

unsigned mig_parts(FILE *out, void *lib, void *gpu, const char *name, unsigned minor, struct mig_part v[MIG_PARTS_MAX])
{
	unsigned most, count = 0;
	struct mig_calls n = { 0 };

	if (!calls_find(lib, &n) || n.most(gpu, &most))
		return 0;
	for (unsigned i = 0; i < most && i < MIG_PARTS_MAX; i++) {
		struct mig_part *p = &v[count];
		void *part;

		if (n.handle(gpu, i, &part))    /* a place without a part */
			continue;
		if (!files_find(&n, part, minor, p))
			fprintf(out, "# part %u of /dev/nvidia%u is left out: " MINORS " does not have it\n", i, minor);
		else if (!name_find(&n, part, name, p) || n.uuid(part, p->uuid, sizeof p->uuid) || strncmp(p->uuid, "MIG-", 4))
			fprintf(out, "# part %u of /dev/nvidia%u is left out: it tells no profile or UUID of its own\n", i, minor);
		else
			count++;
	}
	return count;
}
