/* SPDX-License-Identifier: Apache-2.0
 *
 * See calls.h.  site/programs.c reaps the processes, as it does all children. */
#include "slurmctld/burst/calls.h"

#include <errno.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

#include "slurmctld/journal/commit.h"
#include "slurmctld/journal/scripts.h"
#include "slurmctld/show/fill.h"
#include "wire/base/log.h"
#include "wire/proto/job.h"

static const struct { unsigned running, waiting; } most[LANE_COUNT] = {
	[LANE_IN] = { 128, UINT32_MAX }, [LANE_OUT] = { 128, UINT32_MAX }, [LANE_OTHER] = { 128, UINT32_MAX },
	[LANE_SUBMIT] = { 16, 4096 }, [LANE_STATUS] = { 4, 64 },
};

struct process {
	pid_t pid;
	struct watch socket, timer;
	struct strbuf heard;
};

static enum call_lane lane_of(const struct call *k)
{
	if (k->request)
		return k->function == CALL_GET_STATUS ? LANE_STATUS : LANE_SUBMIT;
	return k->function == CALL_DATA_IN ? LANE_IN : k->function == CALL_DATA_OUT ? LANE_OUT : LANE_OTHER;
}

static void lane_move(struct ctld *c, enum call_lane lane)
{
	struct call_queue *q = &c->calls->lane[lane];

	if (q->moving)
		return;
	q->moving = true;
	while (q->first && q->running < most[lane].running && !c->ending) {
		struct call *k = q->first;

		q->first = k->next;
		q->waiting--;
		k->next = q->begun;
		q->begun = k;
		q->running++;
		k->turn(k);
	}
	q->moving = false;
}

bool call_queue(struct ctld *c, const struct call *k)
{
	struct call_queue *q = &c->calls->lane[lane_of(k)];
	struct call *own;

	if (q->waiting >= most[lane_of(k)].waiting)
		return false;
	own = mem_dup(k, sizeof *k);
	own->ctld = c;
	*(q->first ? q->last : &q->first) = own;
	q->last = &own->next;
	q->waiting++;
	lane_move(c, lane_of(k));
	return true;
}

/* What a function that has returned leaves in the background goes on: it may be moving data. */
static void process_end(struct call *k, bool returned)
{
	struct process *p = k->process;

	if (!p)
		return;
	if (!returned)
		kill(-p->pid, SIGKILL);
	watch_stop(&p->socket);
	watch_stop(&p->timer);
	close(p->socket.fd);
	strbuf_fini(&p->heard);
	free(p);
	k->process = NULL;
}

void call_end(struct call *k)
{
	struct call_queue *q = &k->ctld->calls->lane[lane_of(k)];
	struct call **at = &q->begun;

	process_end(k, false);
	while (*at != k)
		at = &(*at)->next;
	*at = k->next;
	q->running--;
	lane_move(k->ctld, lane_of(k));
	free(k);
}

void calls_kill(struct ctld *c, uint32_t job_id)
{
	for (int i = LANE_IN; i <= LANE_OTHER; i++)
		for (struct call *k = c->calls->lane[i].begun; k; k = k->next)
			if (k->job_id == job_id && k->process) {
				call_end(k);
				return;
			}
}

static void calls_free(struct call *k)
{
	for (struct call *next; k; k = next) {
		next = k->next;
		process_end(k, false);
		watch_stop(&k->fence_timer);
		job_script_unref(k->script);
		if (k->request)
			request_free(k->request);
		free(k);
	}
}

void burst_stop(struct ctld *c)
{
	if (!c->calls)
		return;
	for (int i = 0; i < LANE_COUNT; i++) {
		calls_free(c->calls->lane[i].first);
		calls_free(c->calls->lane[i].begun);
	}
	watch_stop(&c->calls->pools_timer);
	free(c->calls->pools_trouble);
	free(c->calls);
	c->calls = NULL;
}

/* said is taken. */
static void call_finish(struct call *k, bool returned, bool good, char *said)
{
	struct ctld *c = k->ctld;

	process_end(k, returned);
	k->returned(k, good, said);
	free(said);
	call_end(k);
	if (!c->lost)
		commit_flush(c);
}

static void on_timeout(void *arg, short what)
{
	struct call *k = arg;

	(void)what;
	call_finish(k, false, false, mem_printf("killed after %u seconds", k->timeout_sec));
}

static void on_readable(void *arg, short what)
{
	struct call *k = arg;
	struct strbuf *heard = &k->process->heard;
	char bytes[16384];
	ssize_t n = recv(k->process->socket.fd, bytes, sizeof bytes, MSG_DONTWAIT);
	const char *s, *end;

	(void)what;
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n <= 0) {
		call_finish(k, false, false, mem_strdup("its process ended before it returned"));
		return;
	}
	strbuf_addn(heard, bytes, (size_t)n);
	for (s = heard->s; (end = s + strlen(s)) < heard->s + heard->len; s = end + 1) {
		if (*s < '0' || *s > '9') {
			call_finish(k, true, *s == SAID_GOOD, mem_strdup(s + (s < end)));
			return;
		}
		log_line((enum log_level)(*s - '0'), "burst_buffer.lua: %s", s + 1);
	}
	heard->len = (size_t)(end - s);
	memmove(heard->s, s, heard->len + 1);
}

/* -1 and errno when it cannot be made. */
static int input_file(const struct core *core, const struct call_input *in, struct arena *mem)
{
	const char *script = in->script ? in->script : "";
	struct iovec part[2] = { { (void *)(uintptr_t)script, strlen(script) + 1 } };
	int fd = memfd_create(BURST_PROGRAM, MFD_CLOEXEC);
	struct job_info_members m;
	struct wire_out o = { 0 };

	if (fd < 0)
		return -1;
	if (in->job) {
		wire_init(&job_info_members_desc, &m);
		fill_job(core, in->job, SHOW_DETAIL, &m, mem);
		wire_pack(&o, &job_info_members_desc, &m, WIRE_VERSION_NEWEST);
	}
	part[1] = (struct iovec){ o.base, o.len };
	if (writev(fd, part, 2) != (ssize_t)(part[0].iov_len + o.len)) {
		close(fd);
		fd = -1;
		errno = ENOMEM;
	}
	wire_out_fini(&o);
	return fd;
}

static char **arguments(const struct call *k, const struct call_input *in, struct arena *mem)
{
	char **v = (char **)arena_zalloc(mem, (ARG_COUNT + (size_t)in->word_count + 1) * sizeof *v);
	const struct buffer none = { 0 }, *b = in->job && in->job->ties->buffer ? in->job->ties->buffer : &none;
	const struct caller nobody = { 0 }, *who = k->request ? &k->request->caller : &nobody;
	const struct conf *conf = k->ctld->conf;

	v[0] = arena_strdup(mem, BURST_PROGRAM);
	v[ARG_FUNCTION] = arena_strdup(mem, burst_call_name[k->function]);
	v[ARG_JOB] = arena_printf(mem, "%u", k->job_id);
	v[ARG_UID] = arena_printf(mem, "%u", in->job ? in->job->uid : who->uid);
	v[ARG_GID] = arena_printf(mem, "%u", in->job ? in->job->gid : who->gid);
	v[ARG_POOL] = arena_strdup(mem, b->pool ? b->pool->name : "(null)");    /* scripts look for that word */
	v[ARG_BYTES] = arena_printf(mem, "%llu", (unsigned long long)b->bytes);
	v[ARG_HURRY] = arena_strdup(mem, b->hurry ? "true" : "false");
	v[ARG_DIR] = arena_printf(mem, "%s/burst_buffer", conf->statesavelocation);
	v[ARG_CONF] = arena_strdup(mem, conf->path);
	v[ARG_CLUSTER] = arena_strdup(mem, conf->clustername);
	for (uint32_t i = 0; i < in->word_count; i++)
		v[ARG_COUNT + i] = arena_strdup(mem, in->words[i] ? in->words[i] : "");
	return v;
}

/* /proc/self/exe is this very build, also after an upgrade of the package.  0, or the number of an error. */
static int spawn(char **argv, int input, int socket, pid_t *pid)
{
	posix_spawn_file_actions_t files;
	posix_spawnattr_t how;
	int e;

	posix_spawnattr_init(&how);
	posix_spawnattr_setflags(&how, POSIX_SPAWN_SETPGROUP);
	posix_spawn_file_actions_init(&files);
	posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
	posix_spawn_file_actions_adddup2(&files, socket, CALL_SOCKET);
	e = posix_spawn(pid, "/proc/self/exe", &files, &how, argv, environ);
	posix_spawn_file_actions_destroy(&files);
	posix_spawnattr_destroy(&how);
	return e;
}

static int process_start(struct call *k, char **argv, int input)
{
	struct process *p;
	int ends[2], e;
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
		return errno;
	e = spawn(argv, input, ends[1], &pid);
	close(ends[1]);
	if (e) {
		close(ends[0]);
		return e;
	}
	p = k->process = mem_zalloc(sizeof *p);
	p->pid = pid;
	watch_init(&p->socket, k->ctld->loop, ends[0], on_readable, k);
	watch_wait(&p->socket, LOOP_READ | LOOP_PERSIST, -1);
	watch_init(&p->timer, k->ctld->loop, -1, on_timeout, k);
	if (k->timeout_sec)
		watch_wait(&p->timer, 0, k->timeout_sec * INT64_C(1000000));
	return 0;
}

void call_start(struct call *k, const struct call_input *in)
{
	struct arena mem = { 0 };
	int input = input_file(k->ctld->core, in, &mem);
	int e = input < 0 ? errno : process_start(k, arguments(k, in, &mem), input);

	if (input >= 0)
		close(input);
	if (e) {
		k->returned(k, false, arena_printf(&mem, "no process can be started for it: %s", strerror(e)));
		call_end(k);
	}
	arena_fini(&mem);
}
