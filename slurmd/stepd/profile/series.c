/* SPDX-License-Identifier: Apache-2.0
 *
 * See series.h. */
#include "slurmd/stepd/profile/series.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <syslog.h>
#include <unistd.h>

#include "daemon/descriptors.h"
#include "wire/base/log.h"

#define PIPE_BYTES (1 << 20)    /* some 10,000 rows */

#define WHOLE(name) { #name, true }
#define REAL(name) { #name, false }
const struct series_table series_tables[SERIES_COUNT] = {
	[SERIES_TASK] = { "Tasks", "task", {
		WHOLE(CPUFrequency), REAL(CPUTime), REAL(CPUUtilization), WHOLE(GPUMemMB), REAL(GPUUtilization),
		WHOLE(RSS), WHOLE(VMSize), WHOLE(Pages), REAL(ReadMB), REAL(WriteMB) } },
	[SERIES_ENERGY] = { "Energy", "energy", { WHOLE(Power) } },
	[SERIES_NETWORK] = { "Network", "network", { WHOLE(PacketsIn), WHOLE(PacketsOut), REAL(InMB), REAL(OutMB) } },
	[SERIES_FILESYSTEM] = { "Filesystem", "filesystem", { WHOLE(Reads), REAL(ReadMB), WHOLE(Writes), REAL(WriteMB) } },
};

static enum err rows_keep(const struct step *s, const struct series_store *store, int fd, struct err_text *why)
{
	enum err e = store->open(s, why);

	for (bool last = false; !e && !last;) {
		struct series_row row;
		ssize_t n = read(fd, &row, sizeof row);
		int again_ms = -1;

		if (n == sizeof row) {
			e = store->add(s, &row, why);
			continue;
		}
		last = n >= 0 || errno != EAGAIN;
		e = store->flush(s, last, &again_ms, why);
		if (!e && !last)
			(void)poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, again_ms);
	}
	return e;
}

static int writer_main(const struct step *s, const struct series_store *store, int fd)
{
	struct err_text why = { "" };

	signal(SIGCHLD, SIG_DFL);
	closelog();
	/* The writer may outlive the step, so it must not keep the step's sockets open. */
	descriptors_close(3, (const int[]){ fd, log_file_fd() }, 2);
	if (rows_keep(s, store, fd, &why) == E_OK)
		return 0;
	log_error("%s: %s", s->conf->acctgatherprofiletype, why.text);
	return 1;
}

pid_t series_writer_start(const struct step *s, const struct series_store *store, int *fd)
{
	int ends[2];
	pid_t pid;

	if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) < 0)
		return -1;
	(void)fcntl(ends[1], F_SETPIPE_SZ, PIPE_BYTES);
	pid = fork();
	if (!pid)
		_exit(writer_main(s, store, ends[0]));
	close(ends[0]);
	if (pid < 0)
		close(ends[1]);
	else
		*fd = ends[1];
	return pid;
}
