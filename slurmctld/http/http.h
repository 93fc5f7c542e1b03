/* SPDX-License-Identifier: Apache-2.0
 *
 * HTTP on the controller's own port, as stock since 25.11, and on a port of its
 * own (SlurmctldParameters=http_port=9090): health, metrics and a page to look
 * at.  GNU libmicrohttpd reads and writes HTTP in a thread of its own; it is
 * loaded when the first request comes, so that sites without one do not pay. */
#ifndef SLURMCTLD_HTTP_HTTP_H
#define SLURMCTLD_HTTP_HTTP_H

#include "slurmctld/ctld.h"
#include "wire/base/strbuf.h"

struct MHD_Connection;
struct answer;

#define HTTP_ARGS_MAX 16

/* A request between libmicrohttpd's thread and ours.  It belongs to the one
 * that works on it; that thread gives it on with http_answered. */
struct http_call {
	struct work work;               /* first member */
	struct ctld *ctld;
	struct MHD_Connection *conn;
	char *path;                     /* "/metrics/jobs" */
	struct { char *name, *value; } arg[HTTP_ARGS_MAX];      /* after '?'; value may be NULL */
	unsigned args;
	char *token;                    /* of "Authorization: Bearer"; NULL */
	bool local;                     /* the peer is this machine */
	bool own_port;                  /* came through http_port */
	bool html;                      /* a browser asks */
	/* who asks: AUTH_NOBODY without a token */
	uint32_t uid;
	bool trusted;                   /* root or SlurmUser, by token */
	bool operator_;                 /* ... or an operator or administrator of the accounts */
	struct answer *records;         /* for a worker: packed jobs or nodes */
	char *dir;                      /* for a worker: StateSaveLocation */
	/* a question to the accounting service (accounts.c) */
	struct conf *conf;              /* a reference */
	uint32_t job, task;
	int64_t asked_at;
	struct arena mem;               /* holds the answer */
	const void *found;
	bool away;                      /* nobody answered */
	void (*then)(struct http_call *k);
	struct http_call *next;         /* that waits for nodes (live.c) */
	/* the answer */
	unsigned status;                /* 0: none yet */
	struct strbuf body;
	const char *type;               /* NULL: text/plain */
	char *location;                 /* of a redirection */
};

/* Value of an argument of the URL; NULL when it is not there. */
const char *http_arg(const struct http_call *k, const char *name);
/* The call has its answer (status and body); from any thread. */
void http_answered(struct http_call *k);

/* Open http_port if the configuration asks for it; after a reconfigure too. */
void http_configure(struct ctld *c);
/* Takes the socket, of which nothing has been read yet. */
void http_take(struct ctld *c, int fd, const struct wire_addr *peer);
/* Main thread: find out who asks and answer, or have a worker answer. */
void http_route(struct http_call *k);
void metrics_forget(void);              /* the texts that are kept */
void http_free(struct ctld *c);

#endif
