/*
 * pg/scan/read/file_rows.c: see file_rows.h.
 */
#include "pg/scan/read/file_rows.h"

#include "miscadmin.h"

#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "scan/data_file.h"

BifangFileRows
bifang_file_rows(int64 table_id, const BifangLake *lake, const List *moved, Snapshot snap)
{
	BifangFileRows rows = {lake, snap};

	rows.touched =
		bifang_touched_with(bifang_touched(bifang_changes_pending(table_id, snap, false)), moved);
	rows.taken = bifang_taken_new(CurrentMemoryContext, lake->table, NULL, rows.touched, snap);
	rows.delete_files = bifang_delete_set_new(CurrentMemoryContext, lake->table, true, NULL, NULL);
	return rows;
}

void
bifang_file_rows_visit(const BifangFileRows *rows, Oid relid, int32 file,
					   const BfProjection *columns, BifangBatchVisit visit, void *arg)
{
	const BfIceTable *t = rows->lake->table;
	const BfIceDataFile *f = &rows->lake->plan->files[file];
	const BifangTouched *changed =
		bifang_touched_find(rows->touched, bifang_source_of_file(t, f->path));
	BfRowFilter filter = {0};
	const BfBatch *batch;
	BfReader *reader;
	BfArena *a;

	if (changed != NULL && changed->truncated != NULL)
		return;
	bifang_check_file_access(relid, t, f);
	a = bifang_arena(CurrentMemoryContext, "rows of a file", BIFANG_ARENA_MAX_SCAN);
	filter.deletes = bifang_taken_of_file(rows->taken, a, f,
										  bifang_delete_set_of(rows->delete_files, a, f, false));
	BIFANG_CALL(bf_scan_data_file_filtered, a, t, f, columns, &filter, &reader);
	do
	{
		CHECK_FOR_INTERRUPTS();
		BIFANG_CALL(reader->next, reader, &batch);
		if (batch != NULL && bf_batch_n(batch) > 0)
			visit(arg, batch);
	} while (batch != NULL);
	bifang_arena_free(a);
}
