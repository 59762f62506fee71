/*
 * pg/dml/change/rewrites.h: our changes of rows, when another engine rewrites or rolls back the
 * table.
 *
 * Only tables of outside catalogs need these functions.
 */
#ifndef BIFANG_PG_DML_CHANGE_REWRITES_H
#define BIFANG_PG_DML_CHANGE_REWRITES_H

#include "postgres.h"

#include "iceberg/table/fork.h"
#include "pg/scan/follow/follow.h"

/* displaced_rows.c: stores the new places of displaced rows as copies of their changes. The lake
 * must be the table's state for whoever sees the copies. Returns false if no change has lost its
 * file. */
extern bool bifang_store_displaced_rows(const BifangLake *lake, const BifangFollowed *followed);

/* row_digests.c: stores digests for the rows that a worker has moved (moves.h), and renews digests
 * after a column was dropped, before other engines hear of either. `t` is the local copy of the
 * table, and is locked for maintenance. */
extern void bifang_complete_row_digests(const BfIceTable *t, int64 table_id);

/* rollback.c: both return why a move of branch main is refused, or NULL. They see all committed
 * changes. `returned` is that member of a BfIceFork. */
extern const char *bifang_rollback_revives(int64 table_id, const BfIceSnapshot *returned);
extern const char *bifang_rollback_doubles(int64 table_id, const BfIceFork *fork, int64 head_id);

#endif
