/*
 * pg/scan/source/readers.h: the SQL functions that give out a lake table's rows without a plan.
 */
#ifndef BIFANG_PG_SCAN_SOURCE_READERS_H
#define BIFANG_PG_SCAN_SOURCE_READERS_H

#include "postgres.h"

#include "fmgr.h"

/* Does the work of bifang.consume(), and returns the table that it has read. */
extern Oid bifang_consume_changes(FunctionCallInfo fcinfo);
/* Returns the row of bifang.read_point(). */
extern Datum bifang_read_point_row(FunctionCallInfo fcinfo);

#endif
