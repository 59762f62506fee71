/*
 * pg/dml/change/kept_values.h: an UPDATE must not change another engine's value in a column that it
 * does not assign.
 *
 * The new version of a row is made of the values that the scan has read. In a variant's jsonb,
 * dates and floats have become strings and numbers. A string that is read as numeric has lost its
 * spelling (spelling.h). Such a row is refused. Only data files can have one.
 */
#ifndef BIFANG_PG_DML_CHANGE_KEPT_VALUES_H
#define BIFANG_PG_DML_CHANGE_KEPT_VALUES_H

#include "postgres.h"

#include "nodes/bitmapset.h"

#include "pg/catalog/changes/changes.h"
#include "pg/table/binding.h"

typedef struct BifangKeptValues BifangKeptValues;

/* `assigned` is as ExecGetUpdatedCols returns it, and `snap` is the scan's. Returns NULL if the
 * statement carries no such column over. The result lives in the current context. */
extern BifangKeptValues *
bifang_kept_values_new(const BifangBinding *to, const Bitmapset *assigned, Snapshot snap);
/* Raises if updating the row would change such a value. `g` may be NULL. */
extern void bifang_kept_values_check(BifangKeptValues *g, BifangSource source, int64 row);
/* The same for each row of each data file, even a deleted row. */
extern void bifang_kept_values_check_all(BifangKeptValues *g);

#endif
