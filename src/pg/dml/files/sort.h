/*
 * pg/dml/files/sort.h: sorts the rows for new data files, in memory or in temporary files.
 */
#ifndef BIFANG_PG_DML_FILES_SORT_H
#define BIFANG_PG_DML_FILES_SORT_H

#include "postgres.h"

#include "lake/write/input_rows.h"
#include "lake/write/layout.h"

typedef struct BifangSort BifangSort;

/* Begins a sort of rows by the layout's sort order. */
extern BifangSort *bifang_sort_begin(BfArena *a, const BfFileLayout *layout);
/* Begins a sort of rows by a group number, which is the `input` of each row's origin. */
extern BifangSort *bifang_sort_begin_grouped(BfArena *a, const BfFileLayout *layout);
/* Adds a batch to the sort. `places` has the origin of each row of the batch. */
extern void bifang_sort_put(BifangSort *s, const BfBatch *batch, const BfInputRow *places);
/*
 * Returns the next sorted batch of the group (0 if not grouped), or NULL at its end. Call it after
 * the last put. Groups are asked for in ascending order, and those that are left out are dropped.
 */
extern const BfBatch *bifang_sort_next(BifangSort *s, int32 group);
/* Returns the origin of each row of the batch that bifang_sort_next returned last. */
extern const BfInputRow *bifang_sort_places(const BifangSort *s);
extern void bifang_sort_end(BifangSort *s);

#endif
