/*
 * pg/ddl/tables/local_columns.h: decides whether DROP COLUMN and RENAME COLUMN change only the
 * foreign table.
 */
#ifndef BIFANG_PG_DDL_LOCAL_COLUMNS_H
#define BIFANG_PG_DDL_LOCAL_COLUMNS_H

#include "postgres.h"

#include "pg/table/table.h"

/* Returns another foreign table that reads this top-level field, or InvalidOid. */
extern Oid bifang_column_other_user(const BifangTable *t, const BfField *field);

#endif
