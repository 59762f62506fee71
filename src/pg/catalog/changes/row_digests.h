/*
 * pg/catalog/changes/row_digests.h: rows of bifang.row_mark: the marks (exec/row_digest/record.h)
 * of a change's rows.
 *
 * Until ALTER EXTENSION has made that table, nothing is stored and no change has marks.
 */
#ifndef BIFANG_PG_CATALOG_CHANGES_ROW_DIGESTS_H
#define BIFANG_PG_CATALOG_CHANGES_ROW_DIGESTS_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/snapshot.h"

#include "exec/row_digest/record.h"

/* Commands after `cid` see them. */
extern void bifang_marks_insert(int64 change_id, const BfDigestRecord *r, CommandId cid);
/* False: the change has none. `out` may be NULL. */
extern bool bifang_marks_find(BfArena *a, int64 change_id, Snapshot snap, BfDigestRecord *out);
extern void bifang_marks_delete(int64 change_id);

/* The marks of locked rows have a negative number in place of a change's id. They are deleted at
 * once, so others find them for as long as the subtransaction runs, as in row_locks.h. */
extern void bifang_marks_lock(int64 table_id, bool exclusive, const BfDigestRecord *r);
/* Those of other transactions, as BfDigestRecord *. */
extern List *bifang_marks_of_locks(BfArena *a, int64 table_id, bool exclusive);

#endif
