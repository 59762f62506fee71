/*
 * pg/dml/keys/columns.h: the columns of a foreign table that hold its lake table's primary key.
 */
#ifndef BIFANG_PG_DML_KEYS_COLUMNS_H
#define BIFANG_PG_DML_KEYS_COLUMNS_H

#include "postgres.h"

#include "utils/rel.h"

#include "pg/catalog/key/declared.h"
#include "pg/table/table.h"

/* The key of a table that the caller has locked, resolved for t's schema. False: it has none. */
extern bool bifang_keys_of_table(const BifangTable *t, BifangKey *out);
/* Declares the identifier fields as the key, if the foreign table has the option primary_key and
 * the lake table has no key here yet. That waits for the table's writers. */
extern void bifang_keys_adopt(const BifangTable *t);
/* The column that is bound to the field. Raises if there is none. */
extern AttrNumber bifang_keys_need_column(Relation rel, const BfField *field);
/* Raises unless values of the column are equal exactly if what the field stores of them is. */
extern void bifang_keys_check_column(Relation rel, AttrNumber attnum, const BfField *field);

#endif
