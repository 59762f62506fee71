/*
 * pg/dml/apply/key_changes.h: joins the two halves in which Debezium sends a change of the primary
 * key (read/value/event.h).
 *
 * The halves are a delete and a create, usually in different partitions. The create lacks the large
 * values of the deleted row. So the changes of both keys are read again, and are applied in the
 * order of their source, with each pair of halves as one update. An ingest must therefore take both
 * halves or neither.
 */
#ifndef BIFANG_PG_DML_APPLY_KEY_CHANGES_H
#define BIFANG_PG_DML_APPLY_KEY_CHANGES_H

#include "postgres.h"

#include "read/value/event.h"
#include "pg/dml/apply/delta.h"

typedef struct BifangKeyChanges BifangKeyChanges;

/* A change as a scan has just read it. All is borrowed. */
typedef struct BifangEventRow
{
	BfEvent event;
	int32 partition;
	TupleTableSlot *row;
	TupleTableSlot *old_key; /* NULL: the change keeps its key, or is a delete */
	Bitmapset *unchanged;	 /* the columns for which it has a placeholder */
} BifangEventRow;

/* A half whose other half was not read. */
typedef struct BifangLoneHalf
{
	int32 partition;
	int64 offset;
	int64 timestamp_ms;
} BifangLoneHalf;

/* It lives as long as the current memory context. `desc` describes the rows. */
extern BifangKeyChanges *bifang_key_changes_new(Relation table, TupleDesc desc);
/* Notes a half in the first reading. */
extern void bifang_key_changes_note(BifangKeyChanges *k, const BifangEventRow *half);
/* Does a half lack values, so that a second reading is needed? */
extern bool bifang_key_changes_lack_values(const BifangKeyChanges *k);
/* Keeps a change of the second reading if it concerns the key of a half. */
extern void bifang_key_changes_collect(BifangKeyChanges *k, const BifangEventRow *change);
/* Drops the kept changes, at a truncate. */
extern void bifang_key_changes_discard(BifangKeyChanges *k);
/* Replaces what the delta has of these keys with the outcome of the kept changes. */
extern void bifang_key_changes_replay(BifangKeyChanges *k, BifangDelta *d, int32 origin);
/* Returns BifangLoneHalf *. */
extern List *bifang_key_changes_lone_halves(const BifangKeyChanges *k);

#endif
