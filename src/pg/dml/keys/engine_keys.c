/*
 * pg/dml/keys/engine_keys.c: see engine_keys.h.
 */
#include "pg/dml/keys/engine_keys.h"

#include "access/xlog.h"
#include "miscadmin.h"
#include "storage/proc.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"

#include "pg/dml/keys/internal.h"
#include "pg/scan/read/import.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"

#define FENCE_WAIT_MS_MAX 500

typedef struct Search
{
	const BifangFileRows *rows;
	BifangKeyIndex *index;
	BifangKeySort *sort;
	Bitmapset *sorted; /* the files whose keys are in the sort */
	BfPkItem item;	   /* the current key, and its file */
} Search;

static void
visit_file(Search *s, BifangBatchVisit visit)
{
	const BifangKey *key = &s->index->key;
	const BfProjection columns = {s->rows->lake->table->schema, key->fields, key->is.n};

	bifang_file_rows_visit(s->rows, s->index->relid, s->item.file, &columns, visit, s);
}

static void
sort_batch(void *arg, const BfBatch *batch)
{
	Search *s = arg;

	for (int32 row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
	{
		if (!bifang_key_of_row(&s->index->key, batch->cols, row, &s->item.key))
			ereport(ERROR, (errcode(ERRCODE_NOT_NULL_VIOLATION),
							errmsg("null value violates the primary key of \"%s\"",
								   get_rel_name(s->index->relid))));
		bifang_key_sort_put(s->sort, &s->item);
	}
}

static void
sort_file(Search *s, int32 file)
{
	if (bms_is_member(file, s->sorted))
		return;
	s->sorted = bms_add_member(s->sorted, file);
	s->item.file = file;
	visit_file(s, sort_batch);
}

static const char *
row_text(const BfBatch *batch, int32 n_columns, int32 row)
{
	StringInfoData all;

	initStringInfo(&all);
	for (int32 i = 0; i < n_columns; i++)
	{
		BfValue v;
		const char *text = bf_vector_get(&batch->cols[i], row, &v) ? bifang_import_value(&v) : NULL;

		appendStringInfo(&all, "%s%s", i > 0 ? ", " : "", text != NULL ? text : "?");
	}
	return all.data;
}

/* An encoded key does not tell its values, so its file is read again. */
static void
report_duplicate(void *arg, const BfBatch *batch)
{
	const Search *s = arg;
	const BifangKey *key = &s->index->key;
	BfPkKey found;

	for (int32 row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
		if (bifang_key_of_row(key, batch->cols, row, &found) &&
			bf_pk_compare(&found, &s->item.key) == 0)
			ereport(ERROR,
					(errcode(ERRCODE_UNIQUE_VIOLATION),
					 errmsg("duplicate key (%s)=(%s) violates the primary key of \"%s\"",
							bifang_key_text(&key->is, s->rows->lake->table->schema),
							row_text(batch, key->is.n, row), get_rel_name(s->index->relid))));
}

static void
check_unique(Search *s)
{
	BifangKeyWalk *walk = bifang_key_walk_begin(s->index, false);
	BfPkKey previous;

	bifang_key_sort_rewind(s->sort);
	for (bool is_first = true; bifang_key_sort_next(s->sort, &s->item); is_first = false)
	{
		bool is_duplicate = !is_first && bf_pk_compare(&previous, &s->item.key) == 0;

		CHECK_FOR_INTERRUPTS();
		bifang_foreach (const BifangKeyPlace, p, bifang_key_walk_find(walk, &s->item.key))
			is_duplicate |= p->file < 0 || !bms_is_member(p->file, s->sorted);
		if (is_duplicate)
			visit_file(s, report_duplicate);
		previous = s->item.key;
	}
	bifang_key_walk_end(walk);
}

static bool
has_late_key(Search *s)
{
	BifangKeyWalk *walk = bifang_key_walk_begin(s->index, true);
	bool is_found = false;

	bifang_key_sort_rewind(s->sort);
	while (!is_found && bifang_key_walk_has_more(walk) && bifang_key_sort_next(s->sort, &s->item))
		is_found = bifang_key_walk_find(walk, &s->item.key) != NIL;
	bifang_key_walk_end(walk);
	return is_found;
}

/* New statements queue behind this wait, so it is short, and ends before they look for a deadlock.
 */
static void
wait_for_statements(void *table_id)
{
	const int level = NewGUCNestLevel();

	bifang_capture_set("lock_timeout",
					   psprintf("%d", Min(DeadlockTimeout / 2 + 1, FENCE_WAIT_MS_MAX)));
	(void) bifang_lock_rows(*(int64 *) table_id, BIFANG_ROWS_MOVE_UNCHANGED, true);
	AtEOXact_GUC(true, level);
}

static bool
exclude_statements(int64 table_id, BifangKeyFence fence)
{
	if (!bifang_lock_rows(table_id, BIFANG_ROWS_MOVE_UNCHANGED, false))
		return fence == BIFANG_FENCE_WAIT && bifang_attempt(wait_for_statements, &table_id) == NULL;
	if (fence == BIFANG_FENCE_TEST)
		bifang_unlock_rows(table_id, BIFANG_ROWS_MOVE_UNCHANGED);
	return true;
}

bool
bifang_keys_check_files(const BifangKey *key, Oid relid, const BifangFileRows *rows,
						BifangKeyFence fence)
{
	Search s = {rows, bifang_key_index(key, relid, rows->lake, rows->snap),
				bifang_key_sort_begin(1)};
	const bool is_primary = !RecoveryInProgress();
	bool is_certain;

	bifang_foreach_int (file, rows->files)
		sort_file(&s, file);
	for (int32 i = 0; i < s.index->cover->n_unindexed; i++)
		sort_file(&s, s.index->cover->unindexed[i]);
	bifang_key_index_begin(s.index, is_primary);
	check_unique(&s);
	is_certain = is_primary && s.index->cover->has_log &&
				 exclude_statements(key->table_id, fence) && !has_late_key(&s);
	bifang_key_index_end(s.index);
	bifang_key_sort_end(s.sort);
	return is_certain;
}
