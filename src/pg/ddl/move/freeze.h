/*
 * pg/ddl/move/freeze.h: fills a new heap table with rows that every snapshot sees.
 *
 * A statement that waits for a move may have its snapshot already. It finds the new table all the
 * same, and would take it for empty if the rows were those of the moving transaction.
 */
#ifndef BIFANG_PG_DDL_MOVE_FREEZE_H
#define BIFANG_PG_DDL_MOVE_FREEZE_H

#include "postgres.h"

#include "utils/snapshot.h"

/*
 * Inserts a query's rows into a heap table as frozen tuples, and returns their number. The query
 * gives the columns that are not generated. The table must be empty, have no dropped column, and
 * have been created by this subtransaction. Its constraints are checked, but its indexes are not
 * updated. Call it after bifang_spi_begin().
 */
extern int64 bifang_insert_frozen(Oid relid, const char *query, Snapshot snap);

#endif
