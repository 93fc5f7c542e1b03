/* SPDX-License-Identifier: Apache-2.0
 *
 * POST requests to a server of the site's, by libcurl.  All calls block; one thread of a process may make them. */
#ifndef DAEMON_POST_H
#define DAEMON_POST_H

#include "wire/base/err.h"

struct post_settings {
	const char *url, *content_type;
	const char *user, *password;    /* NULL: those in the URL, if any */
	const char *ca_file;            /* NULL: the system's authorities */
	bool any_certificate;
	long timeout_sec;
	bool (*cancelled)(void *arg);   /* asked before a request, and about once a second during it; may be NULL */
	void *arg;
};

struct post;

/* The texts are copied.  NULL: there is no libcurl, or it refuses a setting. */
struct post *post_open(const struct post_settings *s, struct err_text *why);
/* Returns the HTTP status, or 0 without an answer.  why tells of any outcome but 2xx, and never has the URL's password. */
long post_send(struct post *p, const char *body, struct err_text *why);
void post_close(struct post *p);

#endif
