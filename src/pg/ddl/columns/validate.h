/*
 * pg/ddl/columns/validate.h: the checks at the end of a command that has changed columns or
 * constraints.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_VALIDATE_H
#define BIFANG_PG_DDL_COLUMNS_VALIDATE_H

#include "postgres.h"

#include "nodes/bitmapset.h"
#include "nodes/nodes.h"
#include "nodes/pg_list.h"

/* ---- subcommands.c ---- */

/* The oids of the writable lake tables among a table and its descendants, which it locks. NIL for
 * InvalidOid. */
extern List *bifang_lake_family(Oid parent);
/* Raises 0A000 if a subcommand could leave wrong rows in a lake table. */
extern void bifang_check_subcommands(const Node *command);

/* ---- constraints.c ---- */

/* Calls attach(sql), which attaches a table in the place of a partition with the same bounds. The
 * caller vouches for the table's rows, so neither it nor the default partition is scanned. */
extern void bifang_attach_unchecked(Oid relid, void (*attach)(const char *sql), const char *sql);
/* A partition's constraint in a form that can be printed; NULL: it has none. */
extern Node *bifang_partition_condition(Oid relid);
/* Raises 23514 if rows violate a new constraint. The command's foreign tables must be bound. */
extern void bifang_validate_constraints(const Node *command);
/* Likewise for the checks that use one of the columns, as pull_varattnos has them. NULL: all. */
extern void bifang_validate_checks(Oid relid, const Bitmapset *columns);

/* ---- retention.c ---- */

/* The option retention_column follows a renamed column. Raises if the command has left a
 * table with a retention that the worker cannot apply. */
extern void bifang_retention_follow(const Node *command);

#endif
