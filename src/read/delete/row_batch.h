/*
 * read/delete/row_batch.h: rows that are deleted together, and the successors of updated rows.
 *
 * A batch is stored in groups. A group has the rows that lie in the range of one bitmap
 * (delete_bitmap.h) of one file or ledger.
 */
#ifndef BF_READ_DELETE_ROW_BATCH_H
#define BF_READ_DELETE_ROW_BATCH_H

#include "read/delete/delete_bitmap.h"

/* Where rows are kept. */
typedef struct BfRowSource
{
	int64_t key;	  /* the ledger; below 0 a hash of the file */
	const char *file; /* from the table's directory, which may move; NULL = it is a ledger */
} BfRowSource;

/* A row of a batch. */
typedef struct BfRowToDelete
{
	BfRowSource source;
	int64_t row;
	int64_t ordinal;
	bool taken;
} BfRowToDelete;

/* Other statements wait while a batch is taken, so it writes about this many records at most. */
#define BF_DELETE_BATCH_RECORDS_MAX 2048

/* Fills `sorted` with pointers to the first *n rows, by place and then by their order in the batch.
 * Lowers *n where the rows lie so far apart that they would need too many records. */
extern BfStatus bf_delete_batch_sort(const BfHost *host, BfRowToDelete *rows, int *n,
									 BfRowToDelete **sorted, BfError *err) BF_MUST_CHECK;
/* The size of the group that begins at `sorted`; 0 at the end. */
extern int bf_delete_group_size(BfRowToDelete *const *sorted, BfRowToDelete *const *end);

/* In the detail of new entries: an upsert has inserted this entry, and replaced no row. */
#define BF_NO_SUCCESSOR (-1)

/* `replaces` says which of n new rows are successors; NULL: all are. */
extern int32_t bf_successors_count(const bool *replaces, int32_t n);
/* The detail has the number of the row in each of n entries, or BF_NO_SUCCESSOR. `order` lists the
 * rows as they were written; NULL: in their own order. `room` holds n numbers. */
extern BfView
bf_successors_detail(const int32_t *order, int32_t n, const bool *replaces, int32_t *room);

#endif
