/* SPDX-License-Identifier: Apache-2.0
 *
 * Nodes that were made at run time move with a state: a core can hold their jobs only when its
 * configuration has a line for each. */
#ifndef SLURMCTLD_IMPORT_MADE_H
#define SLURMCTLD_IMPORT_MADE_H

struct conf;
struct store;

/* conf with the dynamic nodes of stock's state in dir, or of our journal; a reference of its own. */
struct conf *made_in_stock(struct conf *conf, const char *dir);
struct conf *made_in_journal(struct conf *conf, struct store *st);

#endif
