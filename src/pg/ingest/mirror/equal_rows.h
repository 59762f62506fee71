/*
 * pg/ingest/mirror/equal_rows.h: finds the rows of a mirror without a key by their values.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_EQUAL_ROWS_H
#define BIFANG_PG_INGEST_MIRROR_EQUAL_ROWS_H

#include "postgres.h"

#include "pg/ingest/mirror/replay.h"

/* Applies the changes to a mirror without a key, in which equal rows are
 * interchangeable. */
extern void bifang_replay_by_values(BifangReplay *r, Relation target);
/* State for formatting a row's mirrored columns as ROW(...)::text does. */
typedef struct BifangRowText BifangRowText;
extern BifangRowText *bifang_row_text_new(const BfSourceShape *shape, Relation target);
extern char *bifang_row_text(BifangRowText *t, TupleTableSlot *row);

#endif
