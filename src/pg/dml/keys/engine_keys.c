/*
 * pg/dml/keys/engine_keys.c: see engine_keys.h.
 */
#include "pg/dml/keys/engine_keys.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "miscadmin.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"

#include "pg/dml/change/turn.h"
#include "pg/dml/keys/internal.h"
#include "pg/scan/read/import.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"

#define FENCE_TRIES 10

typedef struct Search
{
	const BifangFileRows *rows;
	BifangKeyIndex *index;
	BifangKeySort *sort;
	Bitmapset *sorted; /* the files whose keys are in the sort */
	BfPkItem item;	   /* the current key, and its file */
	bool is_race;	   /* the current key's other row is one that the engine has not seen */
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

static void
refuse_key(const Search *s, const char *key)
{
	const char *table = get_rel_name(s->index->relid);

	if (s->is_race)
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("a transaction in PostgreSQL has just written key %s of \"%s\"", key,
							   table)));
	ereport(ERROR, (errcode(ERRCODE_UNIQUE_VIOLATION),
					errmsg("duplicate key %s violates the primary key of \"%s\"", key, table)));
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
			refuse_key(s, psprintf("(%s)=(%s)",
								   bifang_key_text(&key->is, s->rows->lake->table->schema),
								   row_text(batch, key->is.n, row)));
}

/* Is the row in the log, or in a file that came after sequence number `seen`? */
static bool
is_unseen(const Search *s, const BifangKeyPlace *p, int64 seen)
{
	return p->file < 0 || s->rows->lake->plan->files[p->file].sequence_number > seen;
}

/* Raises at a duplicate. With `seen`, those that a second try could avoid are reported last. */
static void
check_unique(Search *s, const int64 *seen)
{
	BifangKeyWalk *walk = bifang_key_walk_begin(s->index, false);
	BfPkItem raced = {.file = -1};
	BfPkKey previous;

	bifang_key_sort_rewind(s->sort);
	for (bool is_first = true; bifang_key_sort_next(s->sort, &s->item); is_first = false)
	{
		bool is_duplicate = !is_first && bf_pk_compare(&previous, &s->item.key) == 0;

		CHECK_FOR_INTERRUPTS();
		bifang_foreach (const BifangKeyPlace, p, bifang_key_walk_find(walk, &s->item.key))
		{
			if (p->file >= 0 && bms_is_member(p->file, s->sorted))
				continue;
			if (seen != NULL && is_unseen(s, p, *seen))
				raced = s->item;
			else
				is_duplicate = true;
		}
		if (is_duplicate)
			visit_file(s, report_duplicate);
		previous = s->item.key;
	}
	bifang_key_walk_end(walk);
	s->is_race = raced.file >= 0;
	s->item = raced;
	if (s->is_race)
		visit_file(s, report_duplicate);
}

/* The key becomes the current one. */
static bool
has_late_key(Search *s)
{
	BifangKeyWalk *walk = bifang_key_walk_begin(s->index, true);

	bifang_key_sort_rewind(s->sort);
	while (!s->is_race && bifang_key_walk_has_more(walk) && bifang_key_sort_next(s->sort, &s->item))
		s->is_race = bifang_key_walk_find(walk, &s->item.key) != NIL;
	bifang_key_walk_end(walk);
	return s->is_race;
}

/* New statements queue behind this wait, so it is short, and ends before they look for a deadlock.
 */
static void
wait_for_statements(void *table_id)
{
	const int level = NewGUCNestLevel();

	bifang_capture_set("lock_timeout", psprintf("%d", bifang_turn_brief_ms()));
	(void) bifang_lock_rows(*(int64 *) table_id, BIFANG_ROWS_MOVE_UNCHANGED, true);
	AtEOXact_GUC(true, level);
}

static void
exclude_statements(int64 table_id, Oid relid)
{
	for (int i = 0; i < FENCE_TRIES; i++)
		if (bifang_attempt(wait_for_statements, &table_id) == NULL)
			return;
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("a long statement in PostgreSQL may be writing the same keys of \"%s\"",
						   get_rel_name(relid))));
}

static bool
has_no_statement(int64 table_id)
{
	if (!bifang_lock_rows(table_id, BIFANG_ROWS_MOVE_UNCHANGED, false))
		return false;
	bifang_unlock_rows(table_id, BIFANG_ROWS_MOVE_UNCHANGED);
	return true;
}

static Search
begin_search(const BifangKey *key, Oid relid, const BifangFileRows *rows, bool sees_writers)
{
	Search s = {rows, bifang_key_index(key, relid, rows->lake, rows->snap),
				bifang_key_sort_begin(1)};

	bifang_foreach_int (file, rows->files)
		sort_file(&s, file);
	for (int32 i = 0; i < s.index->cover->n_unindexed; i++)
		sort_file(&s, s.index->cover->unindexed[i]);
	bifang_key_index_begin(s.index, sees_writers);
	return s;
}

static void
end_search(const Search *s)
{
	bifang_key_index_end(s->index);
	bifang_key_sort_end(s->sort);
}

void
bifang_keys_check_new(const BifangKey *key, Oid relid, const BifangFileRows *rows, int64 seen)
{
	Search s = begin_search(key, relid, rows, true);

	check_unique(&s, &seen);
	if (!s.index->cover->has_log)
		bifang_rows_refuse();
	exclude_statements(key->table_id, relid);
	if (has_late_key(&s))
		visit_file(&s, report_duplicate);
	end_search(&s);
}

/* A standby has no writer of its own. The caller's next state of the table shows theirs. */
bool
bifang_keys_check_stored(const BifangKey *key, Oid relid, const BifangFileRows *rows)
{
	const bool sees_writers = !RecoveryInProgress() && !IsInParallelMode();
	Search s = begin_search(key, relid, rows, sees_writers);
	bool is_certain = RecoveryInProgress();

	check_unique(&s, NULL);
	if (sees_writers)
		is_certain =
			s.index->cover->has_log && has_no_statement(key->table_id) && !has_late_key(&s);
	end_search(&s);
	return is_certain;
}
