/*
 * pg/ddl/columns/subcommands.h: the lake tables that an ALTER TABLE reaches, and the subcommands
 * that they refuse.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_SUBCOMMANDS_H
#define BIFANG_PG_DDL_COLUMNS_SUBCOMMANDS_H

#include "postgres.h"

#include "nodes/pg_list.h"

/*
 * Locks a table and its descendants, and returns the OIDs of the writable lake tables among them.
 * Returns NIL for InvalidOid.
 */
extern List *bifang_lake_family(Oid parent);
/* Raises 0A000 if a subcommand could leave wrong rows in a lake table. */
extern void bifang_check_subcommands(const Node *command);

#endif
