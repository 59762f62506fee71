/*
 * pg/ddl/columns/constraints.h: new constraints of tables, partitions and domains are validated
 * against the rows.
 *
 * PostgreSQL takes a foreign table's constraints on trust, and the planner relies on them. INSERT
 * and UPDATE enforce them for lake tables that can be written, so DDL does too. Tables that are
 * only read keep PostgreSQL's rule.
 */
#ifndef BIFANG_PG_DDL_CONSTRAINTS_H
#define BIFANG_PG_DDL_CONSTRAINTS_H

#include "postgres.h"

#include "nodes/nodes.h"

/* The CHECK constraint that holds the rows of a moved partition within its bounds. */
#define BIFANG_MOVE_BOUNDS "bifang_move_bounds"

/* At the end of a command, when its foreign tables are bound. Raises 23514. */
extern void bifang_validate_constraints(const Node *command);

#endif
