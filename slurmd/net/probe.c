/* SPDX-License-Identifier: Apache-2.0
 *
 * See probe.h. */
#include "slurmd/net/probe.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "wire/base/mem.h"

#define PROBE_PATHS "slurmd index of endpoints:\n  '/readyz': slurmd takes requests\n  '/livez', '/healthz': slurmd runs\n"

struct probe_reply {
	const char *status, *body;      /* body NULL: the status has none */
};

bool probe_read(int fd, struct strbuf *head)
{
	char in[PROBE_HEAD_MAX];
	ssize_t n = recv(fd, in, sizeof in, MSG_DONTWAIT);

	if (n < 0)
		return errno == EAGAIN || errno == EINTR;
	strbuf_printf(head, "%.*s", (int)n, in);
	return n && !memchr(in, 0, (size_t)n) && head->len <= PROBE_HEAD_MAX;
}

static struct probe_reply probe_reply_to(const char *path, const char *query, bool ready)
{
	if (streq(path, "/"))
		return (struct probe_reply){ "200 OK", PROBE_PATHS };
	if (streq(path, "/readyz") && !ready)
		return (struct probe_reply){ "503 Service Unavailable", "slurmd is ending\n" };
	if (streq(path, "/readyz") && streq(query, "verbose"))
		return (struct probe_reply){ "200 OK", "ready: slurmd takes requests\n" };
	if (streq(path, "/readyz") || streq(path, "/livez") || streq(path, "/healthz"))
		return (struct probe_reply){ "204 No Content", NULL };
	return (struct probe_reply){ "404 Not Found", PROBE_PATHS };
}

bool probe_answer(const char *head, bool ready, struct wire_out *out)
{
	struct probe_reply r = { "405 Method Not Allowed", "only GET is served here\n" };
	char method[8] = "", path[16] = "", query[16] = "";
	struct strbuf b = { 0 };

	if (!head || (!strstr(head, "\n\r\n") && !strstr(head, "\n\n")))
		return false;
	(void)sscanf(head, "%7s %15[^? \r\n]?%15s", method, path, query);
	if (streq(method, "GET") || streq(method, "HEAD"))
		r = probe_reply_to(path, query, ready);
	strbuf_printf(&b, "HTTP/1.1 %s\r\nConnection: close\r\nAllow: GET, HEAD\r\n", r.status);
	if (r.body)
		strbuf_printf(&b, "Content-Type: text/plain\r\nContent-Length: %zu\r\n", strlen(r.body));
	strbuf_printf(&b, "\r\n%s", r.body && !streq(method, "HEAD") ? r.body : "");
	wire_put_bytes(out, b.s, b.len);
	strbuf_fini(&b);
	return true;
}
