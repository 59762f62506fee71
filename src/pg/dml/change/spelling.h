/*
 * pg/dml/change/spelling.h: finds the stored strings that would change if their rows were read and
 * written again, such as '1e3' in a column that is declared as numeric.
 *
 * Only a column that another engine has defined is searched. If PostgreSQL has defined it, a
 * string stands for a value of the column's type, and all of its spellings are the same value.
 */
#ifndef BIFANG_PG_DML_CHANGE_SPELLING_H
#define BIFANG_PG_DML_CHANGE_SPELLING_H

#include "postgres.h"

#include "nodes/bitmapset.h"

#include "pg/table/binding.h"

typedef struct BifangSpelling BifangSpelling;

/* Returns NULL unless a column that is not `assigned` can have such a string. The result lives in
 * the current context. */
extern BifangSpelling *bifang_spelling_new(const BifangBinding *to, const Bitmapset *assigned);
/* Returns the first field in which a row of a data file has such a string, or -1. */
extern int32
bifang_spelling_find(BifangSpelling *s, const BfIceTable *t, const BfIceDataFile *f, int64 row);

#endif
