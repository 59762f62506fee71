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

/* The query gives the columns that are not generated. The table is empty, has no dropped column,
 * and was created by this subtransaction. Its constraints are checked, but its indexes stay as they
 * are. It runs after bifang_spi_begin(), and returns the number of rows. */
extern int64 bifang_insert_frozen(Oid relid, const char *query, Snapshot snap);

#endif
