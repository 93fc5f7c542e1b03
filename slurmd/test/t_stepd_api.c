/* SPDX-License-Identifier: Apache-2.0
 *
 * Socket names there and back; a question and its answer over a real socket. */
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "slurmd/job/stepd_api.h"
#include "wire/base/tap.h"
#include "wire/proto/local.h"

static void names(void)
{
	uint32_t job, step, het;
	char path[256];

	stepd_socket_path(path, sizeof path, "/s", "n1", 12, STEP_BATCH, NO_VAL);
	ok(streq(path, "/s/n1_12.4294967291"), "batch step");
	stepd_socket_path(path, sizeof path, "/s", "n1", 12, 0, 1);
	ok(streq(path, "/s/n1_12.0.1"), "het component");
	stepd_container_dir(path, sizeof path, "n1", 12, STEP_BATCH, 1);
	ok(streq(path, "oci-job12-batch+1-n1"), "its container's files");
	ok(stepd_socket_parse("n1_12.4294967291", "n1", &job, &step, &het) && job == 12 &&
	   step == STEP_BATCH && het == NO_VAL, "read back");
	ok(stepd_socket_parse("n1_12.0.1", "n1", &job, &step, &het) && step == 0 && het == 1,
	   "with component");
	ok(!stepd_socket_parse("n10_12.0", "n1", &job, &step, &het), "another node");
	ok(!stepd_socket_parse("n1_12", "n1", &job, &step, &het), "no step");
	ok(!stepd_socket_parse("n1_12.0x", "n1", &job, &step, &het), "garbage behind");
	ok(!stepd_socket_parse("n1_99999999999.0", "n1", &job, &step, &het), "too large");
	ok(!stepd_socket_parse("n1_012.0", "n1", &job, &step, &het), "one name a number");
}

static void *answerer(void *arg)
{
	int listener = *(int *)arg, fd = accept(listener, NULL, NULL);
	struct arena mem = { 0 };
	struct stepd_request q;
	struct stepd_reply r;
	uint32_t pids[] = { 5, 6, 7 };

	wire_init(&stepd_reply_desc, &r);
	if (stepd_recv(fd, &stepd_request_desc, &q, &mem, 2000) == E_OK && q.op == STEPD_PIDS) {
		r.pids = pids;
		r.pids_count = 3;
		r.why = q.text;
	}
	stepd_send(fd, &stepd_reply_desc, &r);
	close(fd);
	arena_fini(&mem);
	return NULL;
}

static void asking(void)
{
	char dir[] = "/tmp/stepd.XXXXXX", path[128];
	struct sockaddr_un a = { .sun_family = AF_UNIX };
	struct stepd_request q;
	struct stepd_reply r;
	struct arena mem = { 0 };
	pthread_t thread;
	int fd;

	if (!mkdtemp(dir))
		return;
	snprintf(path, sizeof path, "%s/n1_1.0", dir);
	strcpy(a.sun_path, path);
	wire_init(&stepd_request_desc, &q);
	q.op = STEPD_PIDS;
	q.text = "hello";
	ok(stepd_ask(path, &q, &r, &mem, 500) == E_D_JOB_NOTRUNNING, "nobody listens");
	fd = socket(AF_UNIX, SOCK_STREAM, 0);
	ok(bind(fd, (struct sockaddr *)&a, sizeof a) == 0 && listen(fd, 1) == 0, "listening");
	pthread_create(&thread, NULL, answerer, &fd);
	ok(stepd_ask(path, &q, &r, &mem, 2000) == E_OK && r.pids_count == 3 && r.pids[2] == 7 &&
	   streq(r.why, "hello"), "answered");
	pthread_join(thread, NULL);
	ok(stepd_ask(path, &q, &r, &mem, 50) == E_COMMUNICATIONS_READ_TIMEOUT, "too slow");
	close(fd);
	unlink(path);
	rmdir(dir);
	arena_fini(&mem);
}

static uint32_t sum_of(const struct wire_out *o)
{
	uint32_t h = 2166136261u;

	for (size_t k = 0; k < o->len; k++)
		h = (h ^ o->base[k]) * 16777619u;
	return h;
}

/* A landed layout never changes: other builds send it. */
static void orders(void)
{
	static const uint32_t sums[] = {
		0x49715573, 0xe6a96555, 0x7cfa4dd1, 0x957e46d3, 0x732a15fb, 0x732a15fb,
		0xdec5f585, 0xb8299a91
	};
	struct stepd_gres gres = { .name = "gpu", .type = "tesla", .count = 2, .file = "/dev/gpu[0-1]",
				   .cores = "0-3", .variables = "nvidia", .id = "GPU-1", .flags = 5 };
	struct stepd_start m, r;
	struct arena mem = { 0 };
	enum wire_version got;
	int fd[2];

	wire_init(&stepd_start_desc, &m);
	m.node_name = "n1";
	m.topo_addr = "s1.n1";
	m.tres = "1=cpu,6=fs/disk";
	m.files = (struct stepd_file[]){ { "/etc/slurm/slurm.conf", "ClusterName=x\n" }, { "/etc/slurm/gres.conf", NULL } };
	m.files_count = 2;
	m.cgroup_version = 2;
	m.cgroup_root = "/sys/fs/cgroup";
	m.gres = &gres;
	m.gres_count = 1;
	for (enum wire_version v = NODE_LAYOUT_OLDEST; v <= NODE_LAYOUT_NEWEST; v++) {
		unsigned n = node_layout_number(v);
		struct wire_out o = { 0 };

		wire_pack(&o, &stepd_start_desc, &m, v);
		ok(n <= sizeof sums / sizeof *sums && sum_of(&o) == sums[n - 1],
		   "layout %u is what it was (0x%x)", n, (unsigned)sum_of(&o));
		wire_out_fini(&o);
		if (socketpair(AF_UNIX, SOCK_STREAM, 0, fd))
			return;
		ok(stepd_order_send(fd[0], &m, v) == E_OK &&
		   stepd_order_recv(fd[1], &r, &mem, 2000, &got) == E_OK && got == v &&
		   wire_equal(&stepd_start_desc, &m, &r, v), "an order of layout %u is understood", n);
		close(fd[0]);
		close(fd[1]);
	}
	if (socketpair(AF_UNIX, SOCK_STREAM, 0, fd))
		return;
	(void)!write(fd[0], "\x80\0\0\4\0\xff" "ab", 8);
	ok(stepd_order_recv(fd[1], &r, &mem, 2000, &got) == E_PROTOCOL_VERSION_ERROR,
	   "one of a build to come is refused");
	close(fd[0]);
	close(fd[1]);
	arena_fini(&mem);
}

int main(void)
{
	names();
	orders();
	asking();
	return tap_done();
}
