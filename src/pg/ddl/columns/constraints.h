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
/* Returns a partition's constraint in a form that keeps COLLATE when deparsed, or NULL if none. */
extern Node *bifang_partition_condition(Oid relid);
/*
 * Validates the constraints that a DDL command has added, and raises 23514 if a row violates one.
 * The command's foreign tables must already be bound to their lake tables.
 */
extern void bifang_validate_constraints(const Node *command);
/*
 * Raises 23514 if a row violates a validated CHECK constraint that uses one of the columns.
 * `columns` is in the form of pull_varattnos(); NULL means all columns.
 */
extern void bifang_validate_checks(Oid relid, const Bitmapset *columns);
/* Is the table below a parent that hashes an enum? That hash is the one of an OID, which a restore
 * changes. */
extern bool bifang_is_hashed_by_enum(Oid relid);

#endif
