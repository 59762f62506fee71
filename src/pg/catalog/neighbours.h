/*
 * pg/catalog/neighbours.h: refuses the points of a table's history that are no state of the table.
 *
 * Each error names the nearest snapshots before and after the point, with their times.
 */
#ifndef BIFANG_PG_CATALOG_NEIGHBOURS_H
#define BIFANG_PG_CATALOG_NEIGHBOURS_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "iceberg/table/table.h"
#include "pg/server/error.h"

/* The snapshots of one lake table: those of its metadata, and its archived ones. */
typedef struct BifangHistory
{
	Oid relid; /* the foreign table that errors name */
	const BfIceMetadata *metadata;
	const List *archived; /* BfIceArchived * */
} BifangHistory;

/* For a time at which main had moved on from `earlier` to a snapshot that was thinned since. */
extern void bifang_refuse_thinned(const BifangHistory *h, const BfIceSnapshot *earlier,
								  int64 time_ms) BIFANG_NORETURN;
/* For a snapshot that has the deletes of a flush without its new rows. */
extern void bifang_refuse_half(const BifangHistory *h, const BfIceSnapshot *half) BIFANG_NORETURN;

/* Returns milliseconds since 1970 as a timestamp in the session's style. Palloc'd. */
extern const char *bifang_time_text(int64 ms);

#endif
