/*
 * pg/scan/source/copy_files.h: reads and converts the files of a COPY FROM, for copy_node.c.
 */
#ifndef BIFANG_PG_SCAN_SOURCE_COPY_FILES_H
#define BIFANG_PG_SCAN_SOURCE_COPY_FILES_H

#include "pg/scan/source/copy.h"
#include "pg/scan/source/path.h"

typedef struct BifangCopyColumn
{
	BifangOut *out;
	Datum *values; /* of the rows that were converted last */
	bool *isnull;
} BifangCopyColumn;

struct BifangCopyFiles
{
	const BifangPathCalls *calls;
	BifangPath *path;
	TupleDesc desc;
	List *paths; /* of the files that have not been opened */
	ExprContext *econtext;
	int64 n_read;
	/* The open file. */
	MemoryContext cxt;
	const char *name;
	BfReader *reader;
	BifangCopyColumn *columns;
	/* For errors. */
	int64 row;						/* from 1; 0: not known */
	int64 last_row;					/* above `row` if only a range of rows is known */
	const BifangCopyColumn *column; /* that is being converted */
	int64 batch_row;				/* the first row of its batch */
};

/* Closes the open file, and opens the next. Returns false if there is none. */
extern bool bifang_copy_next_file(BifangCopyFiles *c);

/* Counts rows for pg_stat_progress_copy. */
extern void bifang_copy_count(BifangCopyFiles *c, int64 n);

/* Returns how many of the rows may be converted at once; at least 1. */
extern int32 bifang_copy_fit(const BifangCopyFiles *c, int column, const BfBatch *batch,
							 const BifangRowNumbers *rows);

/* Sets the column's values. They stay until its next conversion. */
extern void bifang_copy_convert(BifangCopyFiles *c, int column, const BfBatch *batch,
								const BifangRowNumbers *rows);

#endif
