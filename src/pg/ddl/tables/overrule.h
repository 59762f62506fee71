/*
 * pg/ddl/tables/overrule.h: ALTER of the options that were inferred from files (infer.h).
 */
#ifndef BIFANG_PG_DDL_TABLES_OVERRULE_H
#define BIFANG_PG_DDL_TABLES_OVERRULE_H

#include "postgres.h"

#include "nodes/parsenodes.h"

/*
 * Adjusts the commands of an ALTER before it runs. An inferred option of the table or of a column
 * that the statement changes becomes the user's, and ADD acts as SET. An option of the table
 * replaces those that were inferred for its columns. A new location or format drops the inferred
 * options, except that match_by_name stays while the format does.
 */
extern void bifang_overrule_inferred(Oid relid, AlterTableStmt *alter);
/* After a column is renamed, the table's files no longer have the names that were inferred. */
extern void bifang_overrule_follow(const Node *command);

#endif
