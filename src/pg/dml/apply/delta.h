/*
 * pg/dml/apply/delta.h: the net effect of a stream of changes on a lake table.
 *
 * A delta has the last change of each key: a row or a delete. For a table without a key it has all
 * rows. It is either written into the table, or laid over the table for one query.
 *
 * A change can leave columns out because they are unchanged, as logical decoding does with TOASTed
 * values. They come from the key's previous change, or else from the table's row when needed. A row
 * that lacks them is not an error if a later change replaces or deletes it.
 */
#ifndef BIFANG_PG_DML_APPLY_DELTA_H
#define BIFANG_PG_DML_APPLY_DELTA_H

#include "postgres.h"

#include "executor/tuptable.h"
#include "utils/snapshot.h"

#include "pg/dml/apply/change_source.h"
#include "pg/table/write/modify.h"

typedef struct BifangDelta BifangDelta;
typedef struct BifangDeltaEntry BifangDeltaEntry;

typedef struct BifangDeltaSpec
{
	Relation table; /* the lake table that the changes are for; borrowed */
	/* How the table is written; NULL: the delta is never applied to the table. */
	const BifangWriteRules *rules;
	TupleDesc desc; /* describes the rows, and begins with the table's columns */
	/* The snapshot of a query, which reads the table as `userid`. NULL: the delta is for writing,
	 * and stays within maintenance_work_mem. */
	Snapshot snap;
	Oid userid;
	bool inserts_by_statement; /* its rows are written by insert.h, and not one by one */
	/*
	 * Callback for a change whose unchanged columns have no row in the table to come from. It
	 * raises, or returns to leave them NULL. `key` describes the key.
	 */
	void (*row_is_missing)(void *arg, int32 origin, const char *key);
	void *arg;
} BifangDeltaSpec;

/*
 * Creates an empty delta (the last change of each key). It lives as long as the current memory
 * context.
 */
extern BifangDelta *bifang_delta_new(const BifangDeltaSpec *spec);

/*
 * Adds an inserted or updated row to the delta. `row` is a virtual slot, which may be overwritten.
 * `unchanged` has the attribute numbers of the columns that the change omits. `old_key` is a row
 * with the key before the change, or NULL if the change keeps the key.
 */
extern void bifang_delta_put(BifangDelta *d, BifangDeltaSource source, TupleTableSlot *row,
							 const Bitmapset *unchanged, TupleTableSlot *old_key);
extern void bifang_delta_delete(BifangDelta *d, BifangDeltaSource source, TupleTableSlot *key);
/* Takes back all changes of a key. Another change of that key must follow. */
extern void bifang_delta_revert(BifangDelta *d, BifangDeltaSource source, TupleTableSlot *key);
extern void bifang_delta_truncate(BifangDelta *d);

/*
 * True if the delta has a change of the row's key from another partition. The key may have NULLs.
 */
extern bool bifang_delta_has_elsewhere(BifangDelta *d, int32 partition, TupleTableSlot *row);

/* Applies the collected changes to their table, and empties the delta. */
extern void bifang_delta_write(BifangDelta *d);

/*
 * Does the delta replace or delete the table's row with these key values? `key` is NULL for a row
 * without a key.
 */
extern bool bifang_delta_hides(BifangDelta *d, const Datum *key);
/*
 * Finds the table's rows that a query's delta replaces or deletes, as BifangTouched * with the rows
 * in `followed`. They live as long as the delta. Returns false if that is all rows.
 */
extern bool bifang_delta_find_replaced(BifangDelta *d, const List **out);
/*
 * Returns the delta's next row from `origin`, or NULL at the end. *cursor begins as NULL. Unchanged
 * columns that are not among `wanted` may be NULL. The row lives until the next call.
 */
extern TupleTableSlot *bifang_delta_next_row(BifangDelta *d, int32 origin, const Bitmapset *wanted,
											 BifangDeltaEntry **cursor);

#endif
