/*
 * pg/dml/change/displaced_rows.h: the new places of displaced rows (scan/follow/follow.h) become
 * copies of their changes (catalog/changes/changes.h), so that nobody has to search again.
 */
#ifndef BIFANG_PG_DML_CHANGE_DISPLACED_ROWS_H
#define BIFANG_PG_DML_CHANGE_DISPLACED_ROWS_H

#include "postgres.h"

#include "pg/scan/follow/follow.h"

/* The lake must be the table's state for whoever sees the copies. False: no change has lost its
 * file, and nothing was stored. */
extern bool bifang_store_displaced_rows(const BifangLake *lake, const BifangFollowed *followed);

#endif
