/*
 * pg/catalog/changes/row_digests.h: rows of bifang.row_mark: the digests of a change's rows
 * (read/row_digest/record.h). Until ALTER EXTENSION has made that table, no change has digests.
 */
#ifndef BIFANG_PG_CATALOG_CHANGES_ROW_DIGESTS_H
#define BIFANG_PG_CATALOG_CHANGES_ROW_DIGESTS_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/snapshot.h"

#include "read/row_digest/record.h"

/* Stores the digests of a change's rows. Commands after `cid` see them. */
extern void bifang_row_digests_insert(int64 change_id, const BfDigestRecord *r, CommandId cid);
/* Returns false if the change has no digests. `out` may be NULL. */
extern bool
bifang_row_digests_find(BfArena *a, int64 change_id, Snapshot snap, BfDigestRecord *out);
extern void bifang_row_digests_delete(int64 change_id);

/* The digests of locked rows have a negative number in place of a change's id. They are deleted at
 * once, so others find them for as long as the subtransaction runs, as in row_locks.h. */
extern void bifang_row_digests_lock(int64 table_id, bool exclusive, const BfDigestRecord *r);
/* The digests of the rows that other transactions have locked, as BfDigestRecord *. */
extern List *bifang_row_digests_of_locks(BfArena *a, int64 table_id, bool exclusive);

#endif
