/*
 * pg/dml/files/writer.h: writes the data files of direct loads, flushes and compactions, one
 * partition after another.
 */
#ifndef BIFANG_PG_DML_FILES_WRITER_H
#define BIFANG_PG_DML_FILES_WRITER_H

#include "postgres.h"

#include "iceberg/commit/commit.h"
#include "lake/maintain/file_origins.h"
#include "lake/write/layout.h"
#include "pg/dml/change/moves.h"
#include "pg/table/write/choices.h"

typedef struct BifangFileWriter BifangFileWriter;

typedef struct BifangFileWriterSpec
{
	const BfIceTable *table; /* the table to write; borrowed, like the layout */
	const BfFileLayout *layout;
	BfDataPlace place;
	int64 target_bytes;
	BifangMoves *moves;		 /* is told the origin of each written row; may be NULL */
	BfFileOrigins *sections; /* likewise */
	BfBuffer *order; /* gets the `row` of each written row's origin, as an int32; may be NULL */
	int n_threads;	 /* that may encode beside the backend */
	/*
	 * True if the writer belongs to a statement. It may get rows within a subtransaction of one of
	 * the statement's functions, so the caller says when an abort is to remove the files.
	 */
	bool of_statement;
} BifangFileWriterSpec;

/*
 * Computes the layout of the table's new data files, within bifang.optimize_memory. `lineage`: rows
 * have ids, and keep them.
 */
extern void bifang_file_layout(BfArena *a, const BfIceTable *t, bool lineage, BfFileLayout *out);

/* Creates a writer of data files in the current memory context, with which its threads end. The
 * layout must be in that context or in one above it. */
extern BifangFileWriter *bifang_file_writer_new(const BifangFileWriterSpec *spec);
/* Adds rows of the current partition. `origins` has an element for each row of the batch. */
extern void
bifang_file_writer_put(BifangFileWriter *w, const BfBatch *batch, const BfInputRow *origins);
/* Writes the partition's rows in the table's order, and completes its last file. */
extern void bifang_file_writer_end_partition(BifangFileWriter *w);
/* Describes the next complete file, without its partition, in `a`. False: there is no other. */
extern bool bifang_file_writer_next(BifangFileWriter *w, BfArena *a, BfIceNewFile *out);
/* Registers the completed files for removal if the current subtransaction aborts. */
extern void bifang_file_writer_watch(BifangFileWriter *w);
/* Drops the rows of a partition that was not ended. */
extern void bifang_file_writer_drop_rows(BifangFileWriter *w);

#endif
