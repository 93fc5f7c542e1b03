/* SPDX-License-Identifier: Apache-2.0
 *
 * Version 1 has a controller whose file takes one device at a time.  In version 2
 * the kernel asks a small program of ours at each open: it compares the device with
 * those that are denied, and allows the rest.  The programs of groups above ours are
 * asked too, and each of them may say no. */
#include "slurmd/cgroup/devices.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/bpf.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "wire/base/mem.h"

#define MAJOR_MEMORY 1          /* /dev/null, zero, full, random, urandom */

bool cgroup_device_of(const char *path, struct cgroup_device *out)
{
	static const unsigned common[] = { 3, 5, 7, 8, 9 };
	struct stat st;

	if (stat(path, &st) || !(S_ISCHR(st.st_mode) || S_ISBLK(st.st_mode)))
		return false;
	out->block = S_ISBLK(st.st_mode);
	out->major = major(st.st_rdev);
	out->minor = minor(st.st_rdev);
	for (size_t i = 0; i < sizeof common / sizeof *common; i++)
		if (!out->block && out->major == MAJOR_MEMORY && out->minor == common[i])
			return false;
	return true;
}

/* ---- version 2 ----------------------------------------------------------- */

enum { R_RESULT = BPF_REG_0, R_CONTEXT = BPF_REG_1, R_TYPE = BPF_REG_2, R_MAJOR = BPF_REG_3,
       R_MINOR = BPF_REG_4 };

static struct bpf_insn load(unsigned reg, size_t offset)
{
	return (struct bpf_insn){ .code = BPF_LDX | BPF_MEM | BPF_W, .dst_reg = reg & 15,
				  .src_reg = R_CONTEXT, .off = (int16_t)offset };
}

static struct bpf_insn skip_unless(unsigned reg, uint32_t value, int16_t skip)
{
	return (struct bpf_insn){ .code = BPF_JMP | BPF_JNE | BPF_K, .dst_reg = reg & 15,
				  .off = skip, .imm = (int32_t)value };
}

static struct bpf_insn answer(int32_t allow)
{
	return (struct bpf_insn){ .code = BPF_ALU64 | BPF_MOV | BPF_K, .dst_reg = R_RESULT,
				  .imm = allow };
}

static const struct bpf_insn leave = { .code = BPF_JMP | BPF_EXIT };

#define INSNS_HEAD   4
#define INSNS_DEVICE 5
#define INSNS_TAIL   2

static uint32_t program_write(struct bpf_insn *p, const struct cgroup_device *v, uint32_t n)
{
	uint32_t at = 0;

	/* the upper half of access_type is what somebody wants to do with it */
	p[at++] = load(R_TYPE, offsetof(struct bpf_cgroup_dev_ctx, access_type));
	p[at++] = (struct bpf_insn){ .code = BPF_ALU | BPF_AND | BPF_K, .dst_reg = R_TYPE,
				     .imm = 0xffff };
	p[at++] = load(R_MAJOR, offsetof(struct bpf_cgroup_dev_ctx, major));
	p[at++] = load(R_MINOR, offsetof(struct bpf_cgroup_dev_ctx, minor));
	for (uint32_t i = 0; i < n; i++) {
		p[at++] = skip_unless(R_TYPE, v[i].block ? BPF_DEVCG_DEV_BLOCK : BPF_DEVCG_DEV_CHAR, 4);
		p[at++] = skip_unless(R_MAJOR, v[i].major, 3);
		p[at++] = skip_unless(R_MINOR, v[i].minor, 2);
		p[at++] = answer(0);
		p[at++] = leave;
	}
	p[at++] = answer(1);
	p[at++] = leave;
	return at;
}

static int bpf_call(int what, union bpf_attr *a)
{
	return (int)syscall(SYS_bpf, what, a, sizeof *a);
}

static int program_load(const struct bpf_insn *p, uint32_t count)
{
	const struct rlimit all = { RLIM_INFINITY, RLIM_INFINITY };
	union bpf_attr a;
	struct rlimit own;
	int fd;

	memset(&a, 0, sizeof a);
	a.prog_type = BPF_PROG_TYPE_CGROUP_DEVICE;
	a.insns = (uintptr_t)p;
	a.insn_cnt = count;
	a.license = (uintptr_t)"Apache-2.0";
	/* kernels before 5.11 count it as locked memory, which tasks inherit the limit of */
	if (getrlimit(RLIMIT_MEMLOCK, &own) == 0)
		(void)setrlimit(RLIMIT_MEMLOCK, &all);
	fd = bpf_call(BPF_PROG_LOAD, &a);
	(void)setrlimit(RLIMIT_MEMLOCK, &own);
	return fd;
}

static bool program_attach(const char *dir, int program, uint32_t flags)
{
	int group = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC), error;
	union bpf_attr a;
	bool good;

	if (group < 0)
		return false;
	memset(&a, 0, sizeof a);
	a.attach_type = BPF_CGROUP_DEVICE;
	a.target_fd = (uint32_t)group;
	a.attach_bpf_fd = (uint32_t)program;
	a.attach_flags = flags;
	good = bpf_call(BPF_PROG_ATTACH, &a) == 0;
	error = errno;
	close(group);
	errno = error;
	return good;
}

static bool deny_by_program(const char *dir, const struct cgroup_device *v, uint32_t n, uint32_t flags)
{
	struct bpf_insn *p = mem_alloc((INSNS_HEAD + n * INSNS_DEVICE + INSNS_TAIL) * sizeof *p);
	int fd = program_load(p, program_write(p, v, n)), error;
	bool good = fd >= 0 && program_attach(dir, fd, flags);

	error = errno;
	if (fd >= 0)
		close(fd);      /* the group holds it now */
	free(p);
	errno = error;
	return good;
}

/* ---- both ---------------------------------------------------------------- */

static bool rules_write(const char *dir, const char *file, const struct cgroup_device *v, uint32_t n)
{
	char rule[64];

	for (uint32_t i = 0; i < n; i++) {
		(void)snprintf(rule, sizeof rule, "%c %u:%u rwm", v[i].block ? 'b' : 'c', v[i].major,
			       v[i].minor);
		if (!cgroup_write(dir, file, rule))
			return false;
	}
	return true;
}

bool cgroup_deny(const struct cgroups *g, const char *dir, const struct cgroup_device *v, uint32_t n)
{
	if (!n)
		return true;
	return g->version == 2 ? deny_by_program(dir, v, n, BPF_F_ALLOW_MULTI) : rules_write(dir, "devices.deny", v, n);
}

/* A program with this flag takes the place of the one before it, and is not asked for a step that has its own. */
bool cgroup_deny_job(const struct cgroups *g, const char *dir, const struct cgroup_device *v, uint32_t n)
{
	return g->version == 2 ? deny_by_program(dir, v, n, BPF_F_ALLOW_OVERRIDE) : cgroup_deny(g, dir, v, n);
}

bool cgroup_allow(const char *dir, const struct cgroup_device *v, uint32_t n)
{
	return rules_write(dir, "devices.allow", v, n);
}
