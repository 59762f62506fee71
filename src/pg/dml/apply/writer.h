/*
 * pg/dml/apply/writer.h: writes rows to a lake table without a plan.
 *
 * A table with a primary key takes upserts and deletes, and one without takes only inserts.
 */
#ifndef BIFANG_PG_DML_APPLY_WRITER_H
#define BIFANG_PG_DML_APPLY_WRITER_H

#include "postgres.h"

#include "executor/tuptable.h"

#include "pg/table/write/modify.h"

typedef struct BifangRowWriter BifangRowWriter;

/* The action for a new row whose key already exists. */
typedef enum BifangWriting
{
	BIFANG_WRITING_CHANGES, /* the new row replaces the existing row */
	BIFANG_WRITING_COPY,	/* a duplicate key is an error */
	BIFANG_WRITING_MISSING	/* the new row is skipped */
} BifangWriting;

/*
 * Begins to write rows to a lake table. `rel` is open with RowExclusiveLock. Slots have its
 * descriptor. The writer begins and ends under one resource owner. It checks constraints, but fires
 * no triggers and checks no privileges.
 */
extern BifangRowWriter *
bifang_row_writer_begin(Relation rel, const BifangWriteRules *rules, BifangWriting how);
/*
 * Allows the writer to switch to a direct load. Only for BIFANG_WRITING_COPY, before the first row.
 */
extern void bifang_row_writer_allow_load(BifangRowWriter *w, double expected_rows);
extern void bifang_row_writer_put(BifangRowWriter *w, TupleTableSlot *row);
/*
 * Writes a row again that was read from the table. It computes no generated column, and checks only
 * the key.
 */
extern void bifang_row_writer_put_again(BifangRowWriter *w, TupleTableSlot *row);
/*
 * Deletes the row that has the slot's key. Reads only the key's columns. A key that the table lacks
 * is no error.
 */
extern void bifang_row_writer_delete(BifangRowWriter *w, TupleTableSlot *key);
/* Frees the writer, and makes the changes visible to later commands. */
extern void bifang_row_writer_end(BifangRowWriter *w);

/* Raises if rows that are read through the foreign table and written again would lose something.
 * With `checks_files`, the data files are searched for values that would change. */
extern void bifang_check_rows_are_whole(Relation rel, bool checks_files);
/* Deletes all rows without blocking readers. No writer may be open. */
extern void bifang_delete_all_rows(Relation rel, const BifangWriteRules *rules);

#endif
