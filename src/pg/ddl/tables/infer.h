/*
 * pg/ddl/tables/infer.h: the columns and options that a new foreign table takes from its source.
 */
#ifndef BIFANG_PG_DDL_TABLES_INFER_H
#define BIFANG_PG_DDL_TABLES_INFER_H

#include "postgres.h"

#include "pg/catalog/option/options.h"

/*
 * Gives a new foreign table that has neither columns nor a parent the columns and options that
 * IMPORT FOREIGN SCHEMA would declare, or raises. A declared table of text files gets only the
 * options.
 */
extern void bifang_infer_columns(const BifangOptions *o);

#endif
