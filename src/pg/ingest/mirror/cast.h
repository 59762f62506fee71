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

/* The shape must have its targets. Raises if a column has no cast. */
extern BifangRowCast *
bifang_row_cast_new(const BifangMirrorSet *set, const BfSourceShape *shape, Relation target);
/* `values` are in the order of the shape's columns. The result is a virtual slot that lives until
 * the next call. Unchanged values are NULL in it, and are added to *unchanged. */
extern TupleTableSlot *
bifang_row_cast(BifangRowCast *cast, const BfPgValue *values, Bitmapset **unchanged);
/* Converts only the key, into a slot of its own. NULL: a part of the key is missing. */
extern TupleTableSlot *bifang_row_cast_key(BifangRowCast *cast, const BfPgValue *values);
/* The positions of the key's columns among the shape's. */
extern const List *bifang_row_cast_key_positions(const BifangRowCast *cast);
/* After an error: did it come from a value? */
extern bool bifang_row_cast_has_failed(const BifangRowCast *cast);

/* For an ErrorContextCallback while rows are written: tells of the option bad_values. `arg` points
 * to the cast, which may be NULL. */
extern void bifang_hint_at_bad_values(void *arg);

#endif
