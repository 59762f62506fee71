/*
 * pg/ddl/tables/infer.h: the columns and options that a new foreign table takes from its source.
 */
#ifndef BIFANG_PG_DDL_TABLES_INFER_H
#define BIFANG_PG_DDL_TABLES_INFER_H

#include "postgres.h"

#include "nodes/parsenodes.h"

#include "pg/catalog/option/options.h"

/*
 * Gives a new foreign table that has neither columns nor a parent the columns and options that
 * IMPORT FOREIGN SCHEMA would declare, or raises. A declared table of text files gets only the
 * options, and a table with compatibility '0.2' gets nothing.
 */
extern void bifang_infer_columns(const BifangOptions *o);
/*
 * Adjusts an ALTER ... OPTIONS for the options that were inferred from files, before it runs. An
 * inferred option that it changes becomes the user's, and ADD acts as SET. A new location or format
 * drops the other inferred options.
 */
extern void bifang_overrule_inferred(Oid relid, List *commands);

#endif
