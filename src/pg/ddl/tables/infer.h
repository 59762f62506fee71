/*
 * pg/ddl/tables/infer.h: CREATE FOREIGN TABLE with an empty column list.
 */
#ifndef BIFANG_PG_DDL_TABLES_INFER_H
#define BIFANG_PG_DDL_TABLES_INFER_H

#include "postgres.h"

#include "pg/catalog/option/options.h"

/* Gives a new foreign table that has neither columns nor a parent the columns that IMPORT FOREIGN
 * SCHEMA would declare. If its source cannot be read, it stays without columns, with a WARNING. */
extern void bifang_infer_columns(const BifangOptions *o);

#endif
