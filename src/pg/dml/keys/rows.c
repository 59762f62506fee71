/*
 * pg/dml/keys/rows.c: reads the key of every stored row, deleted or not.
 */
#include "pg/dml/keys/internal.h"

#include "miscadmin.h"

#include "pg/scan/read/taken.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "scan/data_file.h"

static BfProjection
key_columns(const BifangKeyIndex *x)
{
	return (BfProjection){x->lake->table->schema, x->key.fields, x->key.is.n, true};
}

static void
visit_rows(const BifangKeyIndex *x, BfReader *reader, int64 ledger_id, BifangKeyVisit visit,
		   void *arg)
{
	const BfBatch *batch;
	BfPkKey key;

	for (int64 position = 0;; position += batch->n_rows)
	{
		CHECK_FOR_INTERRUPTS();
		BIFANG_CALL(reader->next, reader, &batch);
		if (batch == NULL)
			return;
		for (int32 row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
			if (bifang_key_of_row(&x->key, batch->cols, row, &key))
				visit(arg, &key, ledger_id, ledger_id != 0 ? batch->entry[row] : position + row);
	}
}

void
bifang_keys_visit_file(const BifangKeyIndex *x, int32 file, BifangKeyVisit visit, void *arg)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "keys of a file", BIFANG_ARENA_MAX_SCAN);
	const BfIceDataFile *f = &x->lake->plan->files[file];
	const BfProjection columns = key_columns(x);
	BfReader *reader;

	bifang_check_file_access(x->relid, x->lake->table, f);
	BIFANG_CALL(bf_scan_data_file, a, x->lake->table, f, &columns, &reader);
	visit_rows(x, reader, 0, visit, arg);
	bifang_arena_free(a);
}

static BfRangeSet
rows_in_log(BfArena *a, const BifangKeyIndex *x, const BifangLedger *l, const List *touched)
{
	const BifangTouched *changed = bifang_touched_find(touched, (BifangSource){l->id, NULL});
	const int64 first =
		changed != NULL && changed->truncated != NULL ? changed->truncated->end_entry : 0;
	const BfRangeSet truncated = {first > 0, &(BfRange){0, first - 1}};
	const BfRangeSet entries =
		bifang_ledger_entries(a, l, bf_coverage_of(&x->lake->plan->covered_parquet, l->id));

	return BIFANG_RESULT(BfRangeSet, bf_rangeset_subtract, a, &entries, &truncated);
}

void
bifang_keys_visit_ledger(const BifangKeyIndex *x, const BifangLedger *l, const List *touched,
						 BifangKeyVisit visit, void *arg)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "keys of a ledger", BIFANG_ARENA_MAX_SCAN);
	const BfRangeSet ranges = rows_in_log(a, x, l, touched);
	const BfProjection columns = key_columns(x);
	BfReader *reader;

	if (ranges.n > 0)
	{
		BIFANG_CALL(bifang_ledger_rows, a, x->relid, x->lake->table, l, x->snap, &ranges, &columns,
					&reader);
		visit_rows(x, reader, l->id, visit, arg);
	}
	bifang_arena_free(a);
}

void
bifang_keys_visit_log(const BifangKeyIndex *x, BifangKeyVisit visit, void *arg)
{
	List *ledgers = bifang_catalog_ledgers(x->key.table_id, x->snap);
	List *touched = bifang_touched(bifang_changes_pending(x->key.table_id, x->snap, false));

	bifang_foreach (BifangLedger, ledger, ledgers)
		bifang_keys_visit_ledger(x, ledger, touched, visit, arg);
}
