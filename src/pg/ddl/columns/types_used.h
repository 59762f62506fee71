/*
 * pg/ddl/columns/types_used.h: types that columns of lake tables are made of stay as they are.
 *
 * The lake has members of composite types and values of enums by name. A command that changes such
 * a type would leave rows that no query can read, so it is refused.
 */
#ifndef BIFANG_PG_LAKE_TYPES_USED_H
#define BIFANG_PG_LAKE_TYPES_USED_H

#include "postgres.h"

#include "nodes/pg_list.h"

/* ObjectAddress: the columns that have the type at any depth, of the relations that count. */
extern List *bifang_columns_of_type(Oid typid, bool (*counts)(Oid relid));
/* Before the command runs. `counts` says of a relation whether it is written to a lake table. */
extern void bifang_check_types_used(const Node *command, bool (*counts)(Oid relid));

#endif
