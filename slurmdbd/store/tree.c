/* SPDX-License-Identifier: Apache-2.0
 *
 * See tree.h.  Writes no row that is right already. */
#include "slurmdbd/store/tree.h"

enum err tree_settle(struct db *db, bool deleted_too)
{
	struct query q;

	/* Upwards from each, for only that way has an index.  A way that meets an account twice ends there. */
	query_begin(&q, db,
		    "WITH RECURSIVE way(cluster, id, above, lineage, parent, met) AS ("
		    "SELECT cluster, id, iif(user='', iif(acct='root', NULL, parent_acct), acct), '/' || iif(user='',"
		    " iif(acct='root', '', acct || '/'), '0-' || user || '/' || iif(partition='', '', partition || '/')), 0, '/'"
		    " FROM assoc UNION ALL SELECT w.cluster, w.id, iif(p.acct='root', NULL, p.parent_acct),"
		    " iif(p.acct='root', '', '/' || p.acct) || w.lineage, iif(w.parent, w.parent, p.id), w.met || p.id || '/'"
		    " FROM way w CROSS JOIN assoc p INDEXED BY assoc_who"
		    " ON p.cluster=w.cluster AND p.acct=w.above AND p.user='' AND p.partition=''"
		    " WHERE NOT instr(w.met, '/' || p.id || '/'))"
		    " UPDATE assoc SET lineage=way.lineage, parent_id=way.parent FROM way"
		    " WHERE way.above IS NULL AND assoc.cluster=way.cluster AND assoc.id=way.id"
		    " AND (assoc.lineage<>way.lineage OR assoc.parent_id<>way.parent)");
	query_add(&q, deleted_too ? "" : " AND assoc.deleted=0");
	return query_run(&q);
}

bool tree_is_broken(struct db *db)
{
	struct query q;

	query_begin(&q, db, "SELECT count(*) FROM assoc a CROSS JOIN assoc p ON p.cluster=a.cluster AND p.id=a.parent_id"
		    " WHERE a.user='' AND a.deleted=0 AND a.lineage<>p.lineage || a.acct || '/'");
	return query_value(&q, 0) > 0;
}
