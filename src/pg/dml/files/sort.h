/*
 * pg/dml/files/sort.h: sorts the rows for new data files, in memory or in temporary files.
 */
#ifndef BIFANG_PG_DML_FILES_SORT_H
#define BIFANG_PG_DML_FILES_SORT_H

#include "postgres.h"

#include "lake/write/input_rows.h"
#include "lake/write/layout.h"

typedef struct BifangSort BifangSort;

/* Sorts by the layout's order. */
extern BifangSort *bifang_sort_begin(BfArena *a, const BfFileLayout *layout);
/* Sorts by a group number instead, which is the `input` of each row's origin. */
extern BifangSort *bifang_sort_begin_grouped(BfArena *a, const BfFileLayout *layout);
/* `places` has the origin of each row of the batch. */
extern void bifang_sort_put(BifangSort *s, const BfBatch *batch, const BfInputRow *places);
/* After the last put: rows of the group (0 if not grouped), or NULL at its end. Groups are asked
 * for in ascending order, and those that are left out are dropped. */
extern const BfBatch *bifang_sort_next(BifangSort *s, int32 group);
/* The origins of the rows of that batch. */
extern const BfInputRow *bifang_sort_places(const BifangSort *s);
extern void bifang_sort_end(BifangSort *s);

#endif
