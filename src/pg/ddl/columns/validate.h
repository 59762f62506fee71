/*
 * pg/ddl/columns/validate.h: the checks at the end of a command that has changed columns or
 * constraints.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_VALIDATE_H
#define BIFANG_PG_DDL_COLUMNS_VALIDATE_H

#include "postgres.h"

#include "nodes/nodes.h"
#include "nodes/pg_list.h"

/* ---- subcommands.c ---- */

/* The oids of the writable lake tables among a table and its descendants, which it locks. NIL for
 * InvalidOid. */
extern List *bifang_lake_family(Oid parent);
/* At the end of a command. Raises 0A000. */
extern void bifang_check_subcommands(const Node *command);

/* ---- constraints.c ---- */

/* The CHECK constraint that holds the rows of a moved partition within its bounds. */
#define BIFANG_MOVE_BOUNDS "bifang_move_bounds"

/* At the end of a command, when its foreign tables are bound. Raises 23514. */
extern void bifang_validate_constraints(const Node *command);

/* ---- retention.c ---- */

/* At the end of a command. The option follows a renamed column. Raises if the command has left a
 * table with a retention that the worker cannot apply. */
extern void bifang_retention_follow(const Node *command);

#endif
