/*
 * pg/dml/change/displaced_rows.h: records where another engine's rewrite has put the rows that we
 * changed.
 */
#ifndef BIFANG_PG_DML_CHANGE_DISPLACED_ROWS_H
#define BIFANG_PG_DML_CHANGE_DISPLACED_ROWS_H

#include "postgres.h"

#include "pg/scan/follow/follow.h"

/*
 * Stores the new positions of changed rows that another engine has moved, as copies of their
 * changes. `lake` must be the table's state for every transaction that sees the copies. Returns
 * false if no change has lost its file.
 */
extern bool bifang_store_displaced_rows(const BifangLake *lake, const BifangFollowed *followed);

#endif
