/*
 * pg/dml/files/files.h: new data files and delete files of a lake table.
 *
 * Direct loads, flushes and compactions all write through BifangFileWriter.
 */
#ifndef BIFANG_PG_DML_FILES_FILES_H
#define BIFANG_PG_DML_FILES_FILES_H

#include "postgres.h"

#include "iceberg/commit/commit.h"
#include "pg/dml/change/moves.h"
#include "pg/table/write/choices.h"
#include "lake/write/layout.h"

/* ---- writer.c: the rows of one partition after another become data files ---- */

typedef struct BifangFileWriter BifangFileWriter;

typedef struct BifangFileWriterSpec
{
	const BfIceTable *table; /* borrowed, like the layout */
	const BfFileLayout *layout;
	BfDataPlace place;
	int64 target_bytes;
	BifangMoves *moves; /* is told the origin of each written row; may be NULL */
	BfBuffer *order;	/* gets the `row` of each of those origins, as an int32; may be NULL */
	/* A statement's writer encodes on threads. It may get rows within a subtransaction of one of
	 * the statement's functions, so the caller says when an abort is to remove the files. */
	bool of_statement;
} BifangFileWriterSpec;

/* The table's layout within bifang.optimize_memory. `lineage`: rows have ids, and keep them. */
extern void bifang_file_layout(BfArena *a, const BfIceTable *t, bool lineage, BfFileLayout *out);

/* The writer lives in the current memory context. */
extern BifangFileWriter *bifang_file_writer_new(const BifangFileWriterSpec *spec);
/* Adds rows of the current partition. `origins` has an element for each row of the batch. */
extern void
bifang_file_writer_put(BifangFileWriter *w, const BfBatch *batch, const BfInputRow *origins);
/* Writes the partition's rows in the table's order, and completes its last file. */
extern void bifang_file_writer_end_partition(BifangFileWriter *w);
/* Describes the next complete file, without its partition, in `a`. False: there is no other. */
extern bool bifang_file_writer_next(BifangFileWriter *w, BfArena *a, BfIceNewFile *out);
/* The files that are complete are removed if the current subtransaction aborts. */
extern void bifang_file_writer_watch(BifangFileWriter *w);
/* Drops the rows of a partition that was not ended. */
extern void bifang_file_writer_drop_rows(BifangFileWriter *w);
/* Stops the threads of a statement's writer, before its memory is freed. Raises nothing. */
extern void bifang_file_writer_stop(BifangFileWriter *w);

/* ---- sort.c: rows wait in memory or in temporary files ---- */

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

/* ---- delete_files.c: the rows that changes delete of data files become delete files ---- */

typedef struct BifangDeleteFiles
{
	BfArena *arena; /* holds the results */
	const BifangTable *t;
	const char *dir; /* NULL: where the table has its data files */
	/* The files stay if the transaction is rolled back, because a catalog may have got them. */
	bool outlast_abort;
} BifangDeleteFiles;

/* Writes the delete file of the data file `thinned->recorded`, and describes it there. */
extern void
bifang_delete_file_write(const BifangDeleteFiles *to, const BfRows *rows, BfIceThinned *thinned);
/* Writes a delete file for each touched file of the plan, which includes the positions of the
 * file's earlier delete files. Fills in the members of `out` that concern data files. */
extern void bifang_delete_files_write(const BifangDeleteFiles *to, const BfIcePlan *plan,
									  const List *touched, Snapshot snap, BfIceDeleting *out);

#endif
