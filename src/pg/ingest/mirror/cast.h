/*
 * pg/ingest/mirror/cast.h: converts a source's values into a row of its mirror.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_CAST_H
#define BIFANG_PG_INGEST_MIRROR_CAST_H

#include "postgres.h"

#include "executor/tuptable.h"
#include "utils/rel.h"

#include "mirror/pgoutput.h"
#include "pg/ingest/capture/set.h"

typedef struct BifangRowCast BifangRowCast;

/*
 * Prepares the conversion of source rows to rows of `target`. The shape's columns must be mapped to
 * the mirror's. Raises if a column has no cast.
 */
extern BifangRowCast *
bifang_row_cast_new(const BifangMirrorSet *set, const BfSourceShape *shape, Relation target);
/*
 * Converts a source row, whose `values` are in the order of the shape's columns. Returns a virtual
 * slot that lives until the next call. Unchanged TOAST values are NULL in it, and their attribute
 * numbers are added to *unchanged.
 */
extern TupleTableSlot *
bifang_row_cast(BifangRowCast *cast, const BfPgValue *values, Bitmapset **unchanged);
/* Converts only a row's key columns, into a separate slot. Returns NULL if one is missing. */
extern TupleTableSlot *bifang_row_cast_key(BifangRowCast *cast, const BfPgValue *values);
/* Returns the indexes of the key's columns in the source table's array of columns. */
extern const List *bifang_row_cast_key_positions(const BifangRowCast *cast);
/* Returns the number of values that the option bad_values has replaced. */
extern int64 bifang_row_cast_replaced(const BifangRowCast *cast);
/* True if the error being handled was raised while a value was converted. */
extern bool bifang_row_cast_has_failed(const BifangRowCast *cast);

/*
 * An error context callback for writing rows, which adds a hint about the option bad_values. `arg`
 * points to the cast, which may be NULL.
 */
extern void bifang_hint_at_bad_values(void *arg);

#endif
