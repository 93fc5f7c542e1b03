/* SPDX-License-Identifier: Apache-2.0
 *
 * Licenses: what the cluster has, what jobs and reservations have of it, and those that belong to
 * parts of the cluster. */
#ifndef SLURMCTLD_CORE_STATE_LICENSE_H
#define SLURMCTLD_CORE_STATE_LICENSE_H

#include "slurmctld/core/state/state.h"

/* This cluster's part of the licenses of a server, as `sacctmgr add resource` gave it. */
struct license_part {
	const char *name;               /* "matlab@flex" */
	uint32_t total;                 /* this cluster's */
	uint32_t everywhere, consumed;  /* all there are; taken at the server when it was looked at */
	int64_t consumed_at;
	uint64_t ours;                  /* what jobs of this cluster had then; NO_VAL64: not known */
};

/* All licenses of a request: its list, and those that it asks for with each
 * task ("license/NAME:2" among others).  NULL: none.  To be freed. */
char *licenses_total(const char *list, const char *per_task, uint32_t tasks);
/* Add to the text of a job's trackable resources the licenses that
 * AccountingStorageTRES names.  Takes tres, gives a text to be freed. */
char *licenses_tres(const struct core *c, const char *list, char *tres);
/* Note which licenses it gets: all it asks for, of "a|b" the first that is free.  Before it
 * counts among the running jobs.  in: the reservation where it runs, or NULL. */
void licenses_take(struct core *c, struct job *j, const struct resv *in);
/* Those, "a:1;b:2". */
const char *licenses_taken(const struct job *j);
/* Does the job still have its licenses?  A program holds its licenses until it is gone, and an epilog may be what returns them. */
bool licenses_are_out(const struct job *j);
/* How many of one license the job has; how many it would take if it started now. */
uint64_t licenses_held(const struct job *j, const char *name);
uint64_t licenses_wanted(const struct core *c, const struct job *j, const char *name);
/* Are the licenses it asks for free now? */
bool licenses_free(const struct core *c, const struct job *j);
/* Would they be free if these jobs had none any more? */
bool licenses_free_without(const struct core *c, const struct job *j, const struct job *const *gone,
			   uint32_t count);
/* Does b ask for one of a's? */
bool licenses_shared(const struct job *a, const struct job *b);
/* How many of one license the cluster has. */
uint64_t licenses_count(const struct core *c, const char *name, size_t len);
/* How many of them others have, beyond their part. */
uint64_t licenses_deficit(const struct core *c, const char *name, size_t len);
/* How many of one license running jobs have. */
uint64_t licenses_in_use(const struct core *c, const char *name, size_t len);
/* The job has just left the queue with what licenses_take() gave it: thousands may, and none has all counted anew. */
void licenses_started(struct core *c, const struct job *j);
/* The job's licenses are not out any more, or its record goes. */
void licenses_holder_gone(struct core *c, const struct job *j);
/* The jobs whose licenses are out, in no order. */
const struct job *const *licenses_holders(const struct core *c, uint32_t *count);
uint64_t licenses_reserved(const struct core *c, const char *name, size_t len);
/* How many of a license a list has. */
uint64_t licenses_listed(const char *list, const char *name);
/* One item of a list of licenses: "matlab:4", "power(n[1-16]):30". */
struct license_text {
	const char *name, *nodes, *word;        /* nodes, word: NULL none; word: what stands for the number */
	size_t len, nodes_len;
	uint64_t count;
};
/* *p goes to the next; false at the end. */
bool license_next(const char **p, struct license_text *out);
/* One item of `list` after the other, from *p on: each name once, and with all that the list has of it. */
bool license_sum(const char **p, const char *list, const char **name, size_t *len, uint64_t *count);
bool license_is(const struct license_text *t, const char *name);
/* A list as it is kept: with the servers that RemoteFuzzyMatch lets users leave out, and with numbers
 * for the names of amounts.  To be freed; NULL for NULL. */
char *licenses_in_full(const struct core *c, const char *text);
/* Does the cluster have the licenses, in that number? */
bool licenses_valid(const struct core *c, const char *text, unsigned allowed);
enum {
	LICENSES_OF_NODES = 1,  /* a layer of them may be named, as reservations do */
	LICENSES_BEYOND = 2,    /* more than there are: whoever asks waits until there are */
};
/* Does the reservation keep licenses from the job while that would run? */
struct without;
bool license_kept(const struct core *c, const struct job *j, const struct resv *r, const struct without *w);
/* licenses_free() counts on every reservation that the job may get into.  Are they free in this one; NULL: outside? */
bool licenses_free_in(const struct core *c, const struct job *j, const struct resv *own);

/* Layers (layers.c): licenses that belong to parts of the cluster. */
struct layer {
	const struct conf_resource *of;
	const struct conf_layer *conf;
	struct bitset *nodes;           /* over core->node */
	bool lowest;                    /* no other layer of its resource lies within it */
	bool counted;                   /* used is right while core->license_turn is turn */
	uint64_t turn, used;
};
struct without {                        /* jobs that are thought away */
	const struct job *const *job;
	uint32_t count;
	bool placed;                    /* it is known where the job that asks would run: in `own`, or outside */
	const struct resv *own;
};
void layers_build(struct core *c);      /* again whenever the configuration changes */
void layers_free(struct core *c);
/* The layer that an item names, or the first of its resource; NULL: it is no such resource. */
const struct layer *layer_of(const struct core *c, const struct license_text *t);
/* The one that a job on these nodes has its licenses of; NULL: not of a single one. */
const struct layer *layer_taken(const struct core *c, const struct job *j,
				const struct license_text *t, const struct without *w);
/* What a list asks for of that item's layer: all such items together, unless the list is a choice. */
uint64_t layer_asked(const struct core *c, const char *list, const struct license_text *t);
uint64_t layer_used(const struct core *c, const struct layer *l, const struct without *w);
uint64_t layer_reserved(const struct core *c, const struct layer *l);   /* now */
/* What the job could have of it; empty: if nothing were in use.  UINT64_MAX: any number. */
uint64_t layer_left(const struct core *c, const struct layer *l, const struct job *j, bool empty,
		    const struct without *w);
/* Is there a node that its layers let the job have? */
bool layers_suffice(const struct core *c, const struct job *j, const struct without *w);
/* Take nodes out of the set that they do not let it have. */
void layers_close(const struct core *c, const struct job *j, bool empty, struct bitset *set,
		  const struct without *w);
/* The resource of which the job wants so many for each node, or NULL. */
const struct conf_resource *layers_per_node(const struct core *c, const struct job *j,
					    uint64_t *each);
/* Numbers instead of their names ("power:full_node"); heap. */
char *layers_words(const struct core *c, const char *text);

#endif
