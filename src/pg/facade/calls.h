/*
 * pg/facade/calls.h: replaces calls of the server's functions in plans.
 *
 * pg_relation_size, pg_table_size and pg_total_relation_size become bifang.relation_size(), which
 * answers for our tables and asks the original about any other relation.
 *
 * No hook sees the arguments of setval(), which pg_write_all_data may call for the extension's
 * sequences too. For such a role it becomes bifang.set_sequence(), and a call that has no plan, as
 * in a CHECK constraint, is refused.
 */
#ifndef BIFANG_PG_FACADE_CALLS_H
#define BIFANG_PG_FACADE_CALLS_H

#include "postgres.h"

#include "nodes/plannodes.h"

/* Replaces the calls in a new plan. Unlike the query, it has those of inlined functions too. */
extern void bifang_replace_calls(PlannedStmt *stmt);
/*
 * Does the same for the arguments of CALL and EXECUTE, which get no plan. Returns the utility
 * statement or a copy.
 */
extern PlannedStmt *bifang_replace_arguments(PlannedStmt *stmt, const char *text);
/* Raises 42501 if the function that is about to run is a setval() that should have been replaced.
 */
extern void bifang_check_unreplaced(Oid function);

#endif
