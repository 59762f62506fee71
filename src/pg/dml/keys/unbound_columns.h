/*
 * pg/dml/keys/unbound_columns.h: values that an upsert would erase because its foreign table lacks
 * their column.
 *
 * Another engine can add a column and fill it at any time. An upsert replaces the whole row, so it
 * is refused for a row that has a value there. So is a row of the log, which another foreign table
 * may have written. The columns are read once for each file and statement.
 */
#ifndef BIFANG_PG_DML_KEYS_UNBOUND_COLUMNS_H
#define BIFANG_PG_DML_KEYS_UNBOUND_COLUMNS_H

#include "postgres.h"

#include "pg/scan/source/key_index.h"
#include "pg/table/binding.h"

typedef struct BifangUnbound BifangUnbound;

/* Lives in the current memory context. NULL: the foreign table has all columns. */
extern BifangUnbound *bifang_unbound_find(const BifangBinding *to, const BifangKeyIndex *x);
/* Raises if that row has such a value. */
extern void bifang_unbound_check(BifangUnbound *u, const BifangKeyPlace *p);

#endif
