/*
 * pg/maintain/statistics.h: the worker's ANALYZE, which autovacuum does not run on foreign tables.
 *
 * Autovacuum's settings decide when it is due. The changed rows are those of the files that are
 * newer than the last ANALYZE, and those that the table has lost. So nothing is counted when rows
 * are written. A small table that was never analyzed is left to the statistics in its files.
 */
#ifndef BIFANG_PG_MAINTAIN_STATISTICS_H
#define BIFANG_PG_MAINTAIN_STATISTICS_H

#include "postgres.h"

#include "datatype/timestamp.h"

#include "pg/catalog/tables/tables.h"

/* The time since which the foreign table needs ANALYZE; DT_NOEND if it does not. */
extern TimestampTz bifang_analyze_due(Oid relid, const BifangLakeTable *row);

#endif
