/*
 * read/delete/write.h: files that say which rows of one data file are deleted; load.h reads them.
 *
 * A deletion vector has a Puffin file (https://iceberg.apache.org/puffin-spec/) to itself:
 *
 *     "PFA1", the vector, "PFA1", JSON that describes it, uint32 LE its length, 4 zeroes, "PFA1"
 *
 * Files are there as a whole and synced, or not at all.
 */
#ifndef BF_READ_DELETE_WRITE_H
#define BF_READ_DELETE_WRITE_H

#include "read/filter/rows.h"
#include "store/store.h"

#define BF_DELETE_PATH_ID 2147483546
#define BF_DELETE_POS_ID 2147483545

#define BF_DELETE_VECTOR_OFFSET 4

typedef struct BfDeleteWritten
{
	int64_t rows;
	int64_t bytes;		   /* of the file */
	int64_t vector_length; /* with its frame; 0 = it has positions */
} BfDeleteWritten;

/* `data_file`: to the letter as its manifest has it, since other engines compare texts. `rows` was
 * made by adding, and is not empty. */
extern BfStatus
bf_delete_write_positions(BfArena *a, BfStore *store, const char *path, const char *data_file,
						  const BfRows *rows, BfDeleteWritten *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_delete_write_vector(BfArena *a, BfStore *store, const char *path, const char *data_file,
					   const BfRows *rows, BfDeleteWritten *out, BfError *err) BF_MUST_CHECK;

#endif
