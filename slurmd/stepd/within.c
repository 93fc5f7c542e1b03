/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmstepd within GROUP... -- PROGRAM [ARGUMENT...]: not a step, but a program of the site run in these
 * control groups (slurmd/job/in_job.h). */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "slurmd/cgroup/group.h"
#include "slurmd/stepd/step.h"

int within_mode(char **argv)
{
	for (; *argv && !streq(*argv, "--"); argv++)
		if (!cgroup_write(*argv, "cgroup.procs", "0")) {        /* 0 is who writes it */
			printf("cannot enter %s: %s\n", *argv, strerror(errno));
			return 126;
		}
	if (!argv[0] || !argv[1])
		return 126;
	(void)execv(argv[1], argv + 1);
	printf("%s: %s\n", argv[1], strerror(errno));
	return 127;
}
