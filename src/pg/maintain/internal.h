/*
 * pg/maintain/internal.h: declarations shared by the maintenance jobs.
 */
#ifndef BIFANG_PG_MAINTAIN_INTERNAL_H
#define BIFANG_PG_MAINTAIN_INTERNAL_H

#include "postgres.h"

#include "datatype/timestamp.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/tables/tables.h"
#include "pg/table/table.h"

/*
 * Returns the table to base a commit to the branch on: t->ice, or a copy with begins_private set if
 * this is our first commit of rows to the table (logical_files.c).
 */
extern const BfIceTable *bifang_commit_base(const BifangTable *t);
/* Hides a branch that an earlier release has left visible. The table is locked for maintenance. */
extern void bifang_logical_files_hide(const BifangTable *t);

/*
 * Releases the ledgers that are not needed any more, open ones too. The caller has begun work on
 * the table. False: there was none. See release_commit.c.
 */
extern bool bifang_release_ledgers(Oid relid, TimestampTz started_at);

/*
 * Returns when the job that deletes expired rows is due; DT_NOEND: never. It is due at once if
 * something is wrong, and then reports that. See row_retention.c.
 */
extern TimestampTz bifang_retention_due(const BifangOptions *o, const BifangLakeTable *row);

/*
 * Returns the time since which the foreign table needs ANALYZE; DT_NOEND if it does not. See
 * statistics.c.
 */
extern TimestampTz bifang_analyze_due(Oid relid, const BifangLakeTable *row);

#endif
