/* SPDX-License-Identifier: Apache-2.0
 *
 * The least that any controller has to do for a submission that a crash cannot take back, in one
 * thread: read it, have munged say who sent it, decode it, wait for the disk, answer.  It keeps no
 * queue and checks nothing.  bench.py starts it in the place of slurmctld: floor -D -f slurm.conf */
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "auth/auth.h"
#include "conf/conf.h"
#include "daemon/listen.h"
#include "wire/proto/alloc.h"
#include "wire/proto/job.h"
#include "wire/proto/misc.h"

#define LOG_BYTES (5 << 20)     /* written over, as the log of slurmctld is */
#define ROW_BYTES 600

static uint8_t in[LOG_BYTES];

/* Bytes of the frame behind its length; 0: none came. */
static size_t frame_read(int fd)
{
	size_t have = 0, want = 4;

	while (have < want) {
		ssize_t n = read(fd, in + have, sizeof in - have);

		if (n <= 0)
			return 0;
		have += (size_t)n;
		if (have >= 4)
			want = 4 + ((size_t)in[0] << 24 | (size_t)in[1] << 16 | (size_t)in[2] << 8 | in[3]);
	}
	return want - 4;
}

static void answer(struct auth *auth, int fd, const struct wire_frame *f, uint8_t hash_type,
		   uint16_t type, const void *body)
{
	struct wire_header h = { .version = f->header.version, .type = type };
	struct wire_out packed = { 0 }, out = { 0 };
	struct err_text why;
	char *cred = NULL;

	wire_body_pack(&packed, type, body, h.version);
	if (wire_reply_needs_cred(h.version))
		auth_sign(auth, AUTH_ANY_UID, type, hash_type, packed.base, packed.len, &cred, &why);
	wire_frame_build(&out, &h, cred ? f->auth_plugin : 0, cred, packed.base, packed.len);
	if (write(fd, out.base, out.len) < 0)
		perror("floor: answer");
	wire_out_fini(&packed);
	wire_out_fini(&out);
	free(cred);
}

static void serve(struct auth *auth, int fd, int log)
{
	static uint32_t jobs;
	const struct wire_type *type;
	struct auth_identity id;
	struct arena mem = { 0 };
	struct err_text why;
	struct wire_frame f;
	size_t len = frame_read(fd);
	void *body;

	if (!len || wire_frame_parse(in + 4, len, &mem, &f) || auth_verify(auth, &f, &id, &why, NULL) ||
	    wire_body_unpack(&f, &mem, &type, &body)) {
		fprintf(stderr, "floor: a message that cannot be read\n");
	} else if (f.header.type != REQUEST_SUBMIT_BATCH_JOB) {
		answer(auth, fd, &f, id.hash_type, RESPONSE_SLURM_RC, &(struct return_code_msg){ 0 });
	} else if (pwrite(log, in, ROW_BYTES, ++jobs % (LOG_BYTES / ROW_BYTES) * ROW_BYTES) == ROW_BYTES &&
		   !fdatasync(log)) {
		answer(auth, fd, &f, id.hash_type, RESPONSE_SUBMIT_BATCH_JOB,
		       &(struct submit_response_msg){ .step_id.job_id = jobs });
	}
	arena_fini(&mem);
}

int main(int argc, char **argv)
{
	struct auth_options o = { 0 };
	struct err_text why = { "usage: floor -D -f slurm.conf" };
	struct conf_problems problems = { 0 };
	struct arena mem = { 0 };
	struct conf *conf = NULL;
	struct auth *auth = NULL;
	int listening, log, defer = 1;

	if (argc == 4 && !conf_load(argv[3], &conf, &problems)) {
		auth_options_parse(&o, conf->authinfo, NULL, &mem);
		auth = auth_new(&o, &why);
	}
	if (!auth) {
		fprintf(stderr, "floor: %s\n", why.text);
		return 1;
	}
	log = open(arena_printf(&mem, "%s/floor", conf->statesavelocation), O_WRONLY | O_CREAT, 0600);
	listening = listen_open(conf->slurmctldport, false);
	if (log < 0 || write(log, in, sizeof in) < 0 || fsync(log) || listening < 0 ||
	    fcntl(listening, F_SETFL, 0) ||
	    setsockopt(listening, IPPROTO_TCP, TCP_DEFER_ACCEPT, &defer, sizeof defer)) {
		perror("floor");
		return 1;
	}
	for (int fd; (fd = accept(listening, NULL, NULL)) >= 0; close(fd))
		serve(auth, fd, log);
	return 1;
}
