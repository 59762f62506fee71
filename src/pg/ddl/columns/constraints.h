/*
 * pg/ddl/columns/constraints.h: checks a lake table's rows against new constraints and partition
 * bounds.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_CONSTRAINTS_H
#define BIFANG_PG_DDL_COLUMNS_CONSTRAINTS_H

#include "postgres.h"

#include "nodes/bitmapset.h"
#include "nodes/nodes.h"

/* Calls attach(sql), which attaches a table in the place of a partition with the same bounds. The
 * caller vouches for the table's rows, so neither it nor the default partition is scanned. */
extern void bifang_attach_unchecked(Oid relid, void (*attach)(const char *sql), const char *sql);
/* A partition's constraint in a form that can be printed; NULL: it has none. */
extern Node *bifang_partition_condition(Oid relid);
/* Raises 23514 if rows violate a new constraint. The command's foreign tables must be bound. */
extern void bifang_validate_constraints(const Node *command);
/* Likewise for the checks that use one of the columns, as pull_varattnos has them. NULL: all. */
extern void bifang_validate_checks(Oid relid, const Bitmapset *columns);

#endif
