/* SPDX-License-Identifier: Apache-2.0
 *
 * The kinds of servers that take documents.  One thread talks to them. */
#ifndef SLURMCTLD_JOBCOMP_SERVER_H
#define SLURMCTLD_JOBCOMP_SERVER_H

#include "conf/conf.h"
#include "slurmctld/jobcomp/spool.h"

struct server_kind {
	const char *name;               /* JobCompType */
	/* Can open() succeed?  It makes no connection. */
	enum err (*check)(const struct conf *conf, struct err_text *why);
	/* NULL: a library is missing, or a setting is wrong.  conf outlives what is returned.  Once
	 * cancelled(arg) is true, send() returns within two seconds (MySQL: after its statement), and only close() follows. */
	void *(*open)(const struct conf *conf, bool (*cancelled)(void *arg), void *arg, struct err_text *why);
	/* Sets outcomes.  why tells of the last document that was not taken. */
	void (*send)(void *server, struct spooled *v, unsigned count, struct err_text *why);
	void (*close)(void *server);
};

extern const struct server_kind server_elasticsearch, server_kafka, server_mysql;

#endif
