/*
 * read/delete/row_batch.h: rows that are deleted together, and the successors of updated rows.
 *
 * A batch is stored in groups. A group has the rows that lie in the range of one bitmap
 * (delete_bitmap.h) of one file or ledger.
 */
#ifndef BF_READ_DELETE_ROW_BATCH_H
#define BF_READ_DELETE_ROW_BATCH_H

#include "read/delete/delete_bitmap.h"

/* The data file or ledger that stores a row. */
typedef struct BfRowSource
{
	int64_t key; /* the ledger's id, or a negative hash of the file */
	/* Path relative to the table's directory, which may move; NULL for a ledger. */
	const char *file;
} BfRowSource;

/* A row in a batch of deletes. */
typedef struct BfRowToDelete
{
	BfRowSource source;
	int64_t row;
	int64_t ordinal;
	bool taken;
} BfRowToDelete;

/* Approximate limit on the catalog records that one batch of deletes writes. Other statements wait
 * while a batch is recorded. */
#define BF_DELETE_BATCH_RECORDS_MAX 2048

/*
 * Fills `sorted` with pointers to the first *n rows, sorted by source, by row number and then by
 * their order in the batch. Lowers *n where the rows lie so far apart that they would need more
 * than BF_DELETE_BATCH_RECORDS_MAX catalog records.
 */
extern BfStatus bf_delete_batch_sort(const BfHost *host, BfRowToDelete *rows, int *n,
									 BfRowToDelete **sorted, BfError *err) BF_MUST_CHECK;
/*
 * Returns how many rows from `sorted` on belong in the same delete bitmap: they share a file or
 * ledger, and a range of row numbers. Returns 0 at `end`.
 */
extern int bf_delete_group_size(BfRowToDelete *const *sorted, BfRowToDelete *const *end);

/* Marks an entry in bf_successors_detail() that an upsert has inserted without replacing a row. */
#define BF_NO_SUCCESSOR (-1)

/* Returns how many of n new rows replace an old row. `replaces` has a flag for each; NULL means
 * all. */
extern int32_t bf_successors_count(const bool *replaces, int32_t n);
/* Builds the array that maps each of n new ledger entries to the number of its row in the batch, or
 * to BF_NO_SUCCESSOR. `order` lists the rows as they were written; NULL means in their own order.
 * `room` holds n numbers. */
extern BfView
bf_successors_detail(const int32_t *order, int32_t n, const bool *replaces, int32_t *room);

#endif
