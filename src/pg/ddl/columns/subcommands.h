/*
 * pg/ddl/columns/subcommands.h: the lake tables that an ALTER TABLE reaches, and the subcommands
 * that they refuse.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_SUBCOMMANDS_H
#define BIFANG_PG_DDL_COLUMNS_SUBCOMMANDS_H

#include "postgres.h"

#include "nodes/pg_list.h"

/* The oids of the writable lake tables among a table and its descendants, which it locks. NIL for
 * InvalidOid. */
extern List *bifang_lake_family(Oid parent);
/* Raises 0A000 if a subcommand could leave wrong rows in a lake table. */
extern void bifang_check_subcommands(const Node *command);

#endif
