/*
 * pg/capture/convert.h: turns rows of a mirror's source into rows of the mirror.
 *
 * A value is cast as in an assignment. Columns that the source lacks are NULL.
 */
#ifndef BIFANG_PG_CAPTURE_CONVERT_H
#define BIFANG_PG_CAPTURE_CONVERT_H

#include "postgres.h"

#include "executor/tuptable.h"

#include "pg/capture/shape.h"

typedef struct BifangRowCast BifangRowCast;

/* `key` has the positions in the shape of the key's columns. Raises if there is no cast. */
extern BifangRowCast *
bifang_row_cast_new(const BifangShape *shape, const Bitmapset *key, Relation target);
/* `attnums` are those in `from` of the shape's columns; NULL: its first ones. The result is a
 * virtual slot that lives until the next call, and as long as the row in `from`. */
extern TupleTableSlot *
bifang_row_cast(BifangRowCast *cast, TupleTableSlot *from, const AttrNumber *attnums);

/* Fixes the settings that text output and look-ups depend on, until the current GUC nest level
 * ends. */
extern void bifang_row_cast_fix_settings(void);

#endif
