/*
 * pg/facade/size_calls.h: makes pg_relation_size, pg_table_size and pg_total_relation_size answer
 * for our tables.
 *
 * Their calls become calls of bifang.relation_size(), which asks the original function about any
 * other relation.
 */
#ifndef BIFANG_PG_FACADE_SIZE_CALLS_H
#define BIFANG_PG_FACADE_SIZE_CALLS_H

#include "postgres.h"

#include "nodes/plannodes.h"

/* Replaces the calls in a new plan. Unlike the query, it has those of inlined functions too. */
extern void bifang_replace_size_calls(PlannedStmt *stmt);
/* Does the same for the arguments of CALL, which get no plan. Returns the statement or a copy. */
extern PlannedStmt *bifang_replace_size_arguments(PlannedStmt *call);

#endif
