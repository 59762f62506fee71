/*
 * pg/scan/source/lake/lookup.c: a scan whose conditions name primary keys reads only their rows.
 *
 * Its units are the files and ledgers that have those rows, with the positions or entries as their
 * ranges. The index has applied all deletes to them. Data files that it lacks are read as usual.
 */
#include "pg/scan/source/lake/internal.h"

#include "miscadmin.h"

#include "read/key_index/pred_values.h"
#include "pg/scan/source/key_index.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "scan/chosen_rows.h"

/* A look-up costs as much as scanning so many rows. A few keys are looked up in any table. */
#define ROWS_PER_KEY 500
#define FEW_KEYS 16
#define HEAP_KEPT_BYTES ((Size) 2 << 20)

/* ---- the rows of the keys ---- */

/* Files come first, as in any plan. */
static int
compare_places(const ListCell *a, const ListCell *b)
{
	const BifangKeyPlace *x = lfirst(a);
	const BifangKeyPlace *y = lfirst(b);

	if (x->source.key != y->source.key)
		return x->source.key < y->source.key ? -1 : 1;
	return (x->row > y->row) - (x->row < y->row);
}

static bool
is_hidden(const List *hidden, const BifangKeyPlace *p)
{
	const BifangTouched *t = bifang_touched_find(hidden, p->source);

	return t != NULL && bf_rows_has(t->followed, (uint64) p->row);
}

/* False: a running statement of this backend has a key whose place is not known. */
static bool
find_places(BifangKeyIndex *x, const BfPkValues *columns, int64 n_keys, const List *hidden,
			List **out)
{
	bool placed = true;

	bifang_key_index_begin(x, false);
	for (int64 i = 0; i < n_keys; i++)
	{
		BfValue values[BF_ICE_IDENTIFIER_MAX];
		BfPkKey key = {0};

		CHECK_FOR_INTERRUPTS();
		bf_pk_nth_values(columns, x->key.is.n, i, values);
		(void) bifang_key_encode(&x->key, values, &key);
		bifang_foreach (BifangKeyPlace, p, bifang_key_index_find(x, &key))
		{
			placed &= p->source.key != BIFANG_KEY_UNPLACED;
			if (p->fate == BIFANG_ROW_THERE && !is_hidden(hidden, p))
				*out = lappend(*out, p);
		}
	}
	bifang_key_index_end(x);
	list_sort(*out, compare_places);
	return placed;
}

static void
add_places(BifangWorklist *w, const BifangKeyIndex *x, const List *places)
{
	BfRange *ranges = palloc(sizeof *ranges * (Size) list_length(places));
	BfError err = {0};

	for (int start = 0, n; start < list_length(places); start += n)
	{
		const BifangKeyPlace *first = list_nth(places, start);
		BfRangeSet rows;

		for (n = 0; start + n < list_length(places); n++)
		{
			const BifangKeyPlace *p = list_nth(places, start + n);

			if (p->source.key != first->source.key)
				break;
			ranges[n] = (BfRange){p->row, p->row};
		}
		BIFANG_CALL(bf_rangeset_make, w->list.arena, ranges, n, &rows);
		BIFANG_CHECK(
			first->file >= 0
				? bf_scan_add_file_rows(&w->list, &x->lake->plan->files[first->file], rows, &err)
				: bf_scan_add_ledger_rows(&w->list, bifang_lake_pin(w, first->source.key), rows,
										  &err),
			&err);
	}
}

static void
add_unindexed(BifangWorklist *w, const BifangKeyIndex *x, const BfIcePlan *plan)
{
	bifang_lake_work(w)->plan = plan;
	for (int32 i = 0; i < plan->n_files; i++)
		if (!plan->files[i].logical && !bifang_key_index_covers(x, &plan->files[i]))
			BIFANG_CALL(bf_scan_add_file, &w->list, &plan->files[i], NULL);
}

/* ---- the scan ---- */

void
bifang_lake_find_key(BifangWorklist *w, const BifangOptions *o)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	const BifangPoint *p = &lake->point;

	if (bifang_options_own(o) && p->current && p->newest && p->table_id != 0 &&
		!bifang_remainder_is_being_read() && bifang_key_find(p->table_id, w->snap, &lake->key) &&
		bifang_position_wanted(w->cxt, o, p) == NULL && bifang_key_resolve(&lake->key, w->schema))
		w->primary = &lake->key;
	lake->relid = o->relid;
}

/* glibc returns the top of its heap to the system after each short scan, and the next one faults it
 * in again, which costs a fifth of a look-up. Freeing one large block raises that threshold, as it
 * does in any session that has sorted a megabyte. */
static void
keep_heap(void)
{
	static bool done = false;

	if (!done)
		pfree(palloc(HEAP_KEPT_BYTES / 2));
	done = true;
}

/* NULL: it is of no use. */
static BifangKeyIndex *
index_of(BifangWorklist *w)
{
	BifangLakeWork *lake = bifang_lake_work(w);

	if (lake->index == NULL)
	{
		MemoryContext caller = MemoryContextSwitchTo(w->cxt);

		lake->index = bifang_key_index(
			w->primary, lake->relid,
			bifang_lake_of(w->cxt, lake->point.table, lake->point.metadata_path), w->snap);
		MemoryContextSwitchTo(caller);
	}
	return lake->index->cover->has_log ? lake->index : NULL;
}

/* Roughly: deleted rows count, and rows of ledgers may count twice. */
static int64
rows_of(BifangWorklist *w, const BfIcePlan *plan)
{
	int64 rows = plan->total_rows;

	bifang_lake_pin_all(w);
	for (int32 i = 0; i < w->pins->n_ledgers; i++)
		rows += w->pins->ledgers[i].place == BF_SCAN_IN_DIRECTORY ? w->pins->ledgers[i].end : 0;
	return rows;
}

bool
bifang_lake_plan_by_key(BifangWorklist *w, uint32 prune, BifangLakeFiles files)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	BfPkValues columns[BF_ICE_IDENTIFIER_MAX] = {0};
	List *places = NIL;
	BifangKeyIndex *x;
	int64 n_keys;

	if (w->primary == NULL || (prune & BF_PRUNE_KEY) == 0)
		return false;
	if (w->list.how == BF_SCAN_ESTIMATE)
	{
		x = index_of(w);
		w->unindexed_rows = x != NULL ? x->cover->unindexed_rows : -1;
	}
	if (w->list.how != BF_SCAN_UNITS || w->list.pred == NULL)
		return false;
	n_keys =
		bf_pk_count_keys(w->list.pred, w->schema, w->primary->fields, w->primary->is.n, columns);
	x = n_keys < BF_PK_ANY_VALUE ? index_of(w) : NULL;
	if (x == NULL ||
		(n_keys > FEW_KEYS && n_keys > FEW_KEYS + rows_of(w, x->lake->plan) / ROWS_PER_KEY))
		return false;
	for (int32 i = 0; i < w->primary->is.n; i++)
	{
		BIFANG_CALL(bf_pk_list_values, w->list.arena, w->list.pred, &columns[i]);
	}
	if (!find_places(x, columns, n_keys, lake->hidden, &places))
		return false;
	if (x->cover->n_unindexed > 0)
		add_unindexed(w, x, files(w, prune));
	add_places(w, x, places);
	lake->n_keys += n_keys;
	keep_heap();
	return true;
}

/* An upsert may read a few rows of each of many files, so they are listed only once. */
static const BfIceDataFile *
file_of_source(BifangWorklist *w, int64 source)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	const BfIceTable *t = lake->point.table;
	int64_t *at;

	if (lake->all_files == NULL)
	{
		const BfIcePlan *plan = bifang_lake_of(w->cxt, t, lake->point.metadata_path)->plan;

		bf_map_init(&lake->file_of_source, bifang_arena(w->cxt, "files", BIFANG_ARENA_MAX_METADATA),
					0);
		for (int32 i = 0; i < plan->n_files; i++)
			if (!plan->files[i].logical)
				BIFANG_CALL(bf_map_put_number, &lake->file_of_source,
							bifang_source_of_file(t, plan->files[i].path).key, i, &at);
		lake->all_files = plan;
	}
	at = bf_map_find_number(&lake->file_of_source, source);
	return at != NULL ? &lake->all_files->files[*at] : NULL;
}

void
bifang_lake_plan_row(BifangWorklist *w)
{
	const BfIceDataFile *f = w->only_source < 0 ? file_of_source(w, w->only_source) : NULL;
	BifangLakeWork *lake = bifang_lake_work(w);
	BfRangeSet rows;

	lake->by_key = true;
	BIFANG_CALL(bf_rangeset_make, w->list.arena, w->only_rows.ranges, w->only_rows.n, &rows);
	if (w->only_source > 0)
		BIFANG_CALL(bf_scan_add_ledger_rows, &w->list, bifang_lake_pin(w, w->only_source), rows);
	else if (f != NULL)
		BIFANG_CALL(bf_scan_add_file_rows, &w->list, f, rows);
}
