/* SPDX-License-Identifier: Apache-2.0
 *
 * slconfine PROGRAM ARGUMENT...: as root of a container that Docker has made without options, on a host with
 * Linux 4.19.  It has Docker's capabilities, and the later system calls do not exist. */
#include <errno.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define HAS(cap) (UINT64_C(1) << CAP_##cap)
#define KEPT (HAS(CHOWN) | HAS(DAC_OVERRIDE) | HAS(FOWNER) | HAS(FSETID) | HAS(KILL) | HAS(SETGID) | HAS(SETUID) | \
	      HAS(SETPCAP) | HAS(NET_BIND_SERVICE) | HAS(NET_RAW) | HAS(SYS_CHROOT) | HAS(MKNOD) | HAS(AUDIT_WRITE) | \
	      HAS(SETFCAP))
#define FIRST_OF_LINUX_5 424    /* from here on all architectures number alike */
#define FAIL(test, number, code) \
	BPF_JUMP(BPF_JMP | test | BPF_K, number, 0, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | (code))

int main(int argc, char **argv)
{
	struct sock_filter rule[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		FAIL(BPF_JGE, FIRST_OF_LINUX_5, ENOSYS),
		FAIL(BPF_JEQ, SYS_kcmp, EPERM),
		FAIL(BPF_JEQ, SYS_bpf, EPERM),
		FAIL(BPF_JEQ, SYS_set_mempolicy, EPERM),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	struct sock_fprog filter = { sizeof rule / sizeof *rule, rule };

	if (argc < 2 || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) < 0) {
		perror("slconfine");
		return 1;
	}
	for (int cap = 0; cap < 64; cap++)
		if (!(KEPT >> cap & 1))
			(void)prctl(PR_CAPBSET_DROP, cap);
	execvp(argv[1], argv + 1);
	perror(argv[1]);
	return 1;
}
