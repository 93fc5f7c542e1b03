/* SPDX-License-Identifier: Apache-2.0
 *
 * Places of associations in the tree of accounts. */
#ifndef SLURMDBD_STORE_TREE_H
#define SLURMDBD_STORE_TREE_H

#include "slurmdbd/store/db.h"

/* Within a transaction: work out lineage and parent_id from the names of parents, for all that hangs below root.
 * db_changes() then tells how many were otherwise. */
enum err tree_settle(struct db *db, bool deleted_too);
/* Is there an account whose lineage does not continue its parent's?  Cheap: users are not looked at. */
bool tree_is_broken(struct db *db);

#endif
