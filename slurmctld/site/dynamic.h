/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes that slurm.conf does not name: made by "scontrol create node" or by
 * slurmd -Z.  Their lines are kept in a file beside the journal and read as if
 * they stood at the end of slurm.conf, so that everything else is as with
 * other nodes.  A node's row in the journal has its line, too: that is how it
 * gets to other controllers and into backups. */
#ifndef SLURMCTLD_DYNAMIC_H
#define SLURMCTLD_DYNAMIC_H

#include "slurmctld/ctld.h"
#include "wire/addr.h"

/* conf_load, and the lines kept in its StateSaveLocation.
 * state_dir: where they are kept, if not in the file's StateSaveLocation; or NULL. */
enum err dynamic_conf_load(const char *path, const char *state_dir, struct conf **out,
			   struct conf_problems *problems);

/* A copy of conf with the dynamic nodes of now.  No other file is read again: an edit waits for its reconfigure. */
enum err dynamic_conf_again(const struct conf *conf, struct conf **out, struct err_text *why);

/* conf with more nodes, for commands that move a state: a reference of its own.  lines may be NULL. */
struct conf *dynamic_conf_more(struct conf *conf, const char *lines);

/* Make the file say what the journal does, which is open and not yet loaded.  *changed: c->conf is behind now. */
enum err dynamic_follow_journal(struct ctld *c, bool *changed, struct err_text *why);

/* Add the nodes of an administrator's NodeName= line, which has State=CLOUD, FUTURE or EXTERNAL, and take them up. */
enum err dynamic_create(struct ctld *c, const char *line, struct err_text *why);
/* A node that registers with its own line. */
struct dynamic_joiner {
	const char *name, *line;
	char addr[WIRE_ADDR_TEXT];      /* where the node is, unless the line says */
	enum err result;
	struct err_text why;
};
/* Add these nodes and set each result.  As a rule all together cost as much as one. */
void dynamic_join(struct ctld *c, struct dynamic_joiner *v, uint32_t count);
/* Names: a host list of nodes that were added, or node sets.  Those that can go do, whatever the answer. */
enum err dynamic_delete(struct ctld *c, const char *names, struct err_text *why);

#endif
