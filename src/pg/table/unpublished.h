/*
 * pg/table/unpublished.h: whether branch main lacks committed rows or deletes.
 */
#ifndef BIFANG_PG_TABLE_UNPUBLISHED_H
#define BIFANG_PG_TABLE_UNPUBLISHED_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"

/* Does the table have committed rows or deletes that branch main lacks? Takes no lock and checks no
 * privilege. It reads the current metadata file, unless that is cached. */
extern bool bifang_has_unpublished(const BifangLakeTable *row);
/* True if branch main lacks rows or deletes that are visible to the earlier snapshot `then`. */
extern bool bifang_main_lacks(Oid relid, Snapshot then);
/*
 * Finds when the first and the last of the rows and deletes that main lacks were written. Both are
 * the present time if main lacks nothing. Returns false if only the last time is known.
 */
extern bool
bifang_unpublished_times(const BifangLakeTable *row, TimestampTz *first, TimestampTz *last);

#endif
