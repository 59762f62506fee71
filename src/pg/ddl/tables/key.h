/*
 * pg/ddl/tables/key.h: the key of a lake table, the column by whose values rows are looked up.
 *
 * It is a property of the table, and names the column by its field id. Nothing is unique by it.
 */
#ifndef BIFANG_PG_DDL_TABLES_KEY_H
#define BIFANG_PG_DDL_TABLES_KEY_H

#include "postgres.h"

#include "vec/type.h"

/* The field id of the column; raises when there is none, or its type can't be a key's. */
extern int32 bifang_key_named(const BfSchema *schema, const char *column);

#endif
