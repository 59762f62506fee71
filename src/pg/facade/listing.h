/*
 * pg/facade/listing.h: lists managed lake tables in the view pg_tables.
 */
#ifndef BIFANG_PG_FACADE_LISTING_H
#define BIFANG_PG_FACADE_LISTING_H

#include "postgres.h"

#include "nodes/pathnodes.h"

/*
 * Widens the condition of pg_tables, if the scan of pg_class at `rti` comes from that view. The
 * planner must not have distributed the query's conditions yet.
 */
extern void bifang_widen_pg_tables(PlannerInfo *root, Index rti);

#endif
