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

/* What becomes of a row whose key exists. */
typedef enum BifangWriting
{
	BIFANG_WRITING_CHANGES, /* it replaces the other one */
	BIFANG_WRITING_COPY,	/* it is an error */
	BIFANG_WRITING_MISSING	/* it is skipped */
} BifangWriting;

/* `rel` is open with RowExclusiveLock. Slots have its descriptor. The writer begins and ends under
 * one resource owner. It checks constraints, but fires no triggers and checks no privileges. */
extern BifangRowWriter *
bifang_row_writer_begin(Relation rel, const BifangWriteRules *rules, BifangWriting how);
/* For BIFANG_WRITING_COPY, before the first row: the rows may become a direct load. */
extern void bifang_row_writer_allow_load(BifangRowWriter *w, double expected_rows);
extern void bifang_row_writer_put(BifangRowWriter *w, TupleTableSlot *row);
/* For a row that the table has had. It computes no generated column, and checks only the key. */
extern void bifang_row_writer_put_again(BifangRowWriter *w, TupleTableSlot *row);
/* Reads only the key's columns. A key that the table lacks is no error. */
extern void bifang_row_writer_delete(BifangRowWriter *w, TupleTableSlot *key);
/* Makes the changes visible to later commands. */
extern void bifang_row_writer_end(BifangRowWriter *w);

/* Raises if rows that are read through the foreign table and written again would lose something.
 * With `checks_variants`, the data files are searched for types that jsonb lacks. */
extern void bifang_check_rows_are_whole(Relation rel, bool checks_variants);
/* Deletes all rows without blocking readers. No writer may be open. */
extern void bifang_delete_all_rows(Relation rel, const BifangWriteRules *rules);

#endif
