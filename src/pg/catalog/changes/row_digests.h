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

/*
 * Stores the digests of the rows that a statement has updated or deleted. Commands after `cid` see
 * them.
 */
extern void bifang_row_digests_insert(int64 change_id, const BfDigestRecord *r, CommandId cid);
/*
 * Reads the digests of the rows that a statement has updated or deleted into *out, which may be
 * NULL. Returns false if the change has none.
 */
extern bool
bifang_row_digests_find(BfArena *a, int64 change_id, Snapshot snap, BfDigestRecord *out);
extern void bifang_row_digests_delete(int64 change_id);

/*
 * Stores the digests of rows that this transaction has locked, under a negative number in place of
 * a change's id. The tuples are deleted at once, so others find them only while the subtransaction
 * runs, as in row_locks.h.
 */
extern void bifang_row_digests_lock(int64 table_id, bool exclusive, const BfDigestRecord *r);
/*
 * Returns the digests (BfDigestRecord *) of the rows that other transactions have locked in exactly
 * this mode, exclusive or shared.
 */
extern List *bifang_row_digests_of_locks(BfArena *a, int64 table_id, bool exclusive);

#endif
