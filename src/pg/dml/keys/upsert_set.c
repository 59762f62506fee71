/*
 * pg/dml/keys/upsert_set.c: the proposed rows of an upsert, and the old rows that have their keys.
 *
 *   proposed rows --keys--> sort --walk of the index--> matches, by place --> old rows, by number
 *
 * A proposed row is known by its number in the set. Everything is found under the snapshot of the
 * guard's index, and nothing is locked. All but four bytes of each row may lie in temporary files.
 */
#include "pg/dml/keys/internal.h"

#include "catalog/pg_operator.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/tuplestore.h"

#include "pg/dml/change/statements.h"
#include "pg/server/version.h"

/* The sorts of keys, of matches and of old rows. */
#define SORTS 3
/* So many old rows are read by one scan. */
#define FETCHED_ROWS 65536

/* The columns of an old row behind those of the table. */
enum
{
	OLD_NUMBER,
	OLD_SOURCE,
	OLD_ROW,
	OLD_COLUMNS
};

static int
columns_of(const BifangUpsertSet *s)
{
	return s->row->tts_tupleDescriptor->natts;
}

static void
copy_columns(TupleTableSlot *to, TupleTableSlot *from)
{
	const int n = to->tts_tupleDescriptor->natts;

	ExecClearTuple(to);
	slot_getallattrs(from);
	memcpy(to->tts_values, from->tts_values, (Size) n * sizeof(Datum));
	memcpy(to->tts_isnull, from->tts_isnull, (Size) n * sizeof(bool));
	ExecStoreVirtualTuple(to);
}

/* ---- reading ---- */

static void
next_old(BifangUpsertSet *s)
{
	if (tuplesort_gettupleslot(s->old, true, false, s->old_row, NULL))
		slot_getallattrs(s->old_row);
}

void
bifang_upsert_set_rewind(BifangUpsertSet *s)
{
	tuplestore_rescan(s->proposed);
	if (s->old == NULL)
		return;
	tuplesort_rescan(s->old);
	next_old(s);
}

void
bifang_upsert_set_next_row(BifangUpsertSet *s)
{
	MemoryContext caller = MemoryContextSwitchTo(s->guard->estate->es_query_cxt);

	CHECK_FOR_INTERRUPTS();
	(void) tuplestore_gettupleslot(s->proposed, true, false, s->stored);
	MemoryContextSwitchTo(caller);
	ResetPerTupleExprContext(s->guard->estate);
	copy_columns(s->row, s->stored);
	bifang_change_generate(s->guard->estate, s->guard->rri, s->row, CMD_INSERT);
}

void
bifang_upsert_set_offer_old(BifangUpsertSet *s, int32 number)
{
	const Datum *extra = s->old != NULL ? s->old_row->tts_values + columns_of(s) : NULL;

	s->guard->fetched.source.key = 0;
	while (extra != NULL && !TupIsNull(s->old_row) && DatumGetInt64(extra[OLD_NUMBER]) < number)
		next_old(s);
	if (extra == NULL || TupIsNull(s->old_row) || DatumGetInt64(extra[OLD_NUMBER]) > number)
		return;
	copy_columns(bifang_do_update_old(s->guard->do_update), s->old_row);
	s->guard->fetched =
		(BifangKeyPlace){{DatumGetInt64(extra[OLD_SOURCE])}, DatumGetInt64(extra[OLD_ROW])};
}

/* ---- matches ---- */

static void
add_match(BifangUpsertSet *s, const BifangKeyPlace *p, int64 number)
{
	BfPkItem item = {{2 * sizeof(int64)}, p->file, number};

	bf_store64be(item.key.bytes, (uint64) p->source.key);
	bf_store64be(item.key.bytes + sizeof(int64), (uint64) p->row);
	bifang_key_sort_put(s->matches, &item);
}

/* *p has the last match, or is zeroed. */
bool
bifang_upsert_set_next_match(BifangUpsertSet *s, BifangKeyPlace *p, int32 *number)
{
	BfPkItem item;
	int64 key;

	if (!bifang_key_sort_next(s->matches, &item))
		return false;
	key = (int64) bf_load64be(item.key.bytes);
	if (key != p->source.key)
		p->source = item.file >= 0 ? bifang_key_index_source(s->guard->index, item.file)
								   : (BifangSource){key};
	p->row = (int64) bf_load64be(item.key.bytes + sizeof(int64));
	p->file = item.file;
	*number = (int32) item.row;
	return true;
}

static BifangProposedFate
fate_of_first(BifangUpsertSet *s, const List *rows, int64 number)
{
	const BifangKeyPlace *p = rows != NIL ? linitial(rows) : NULL;

	if (p == NULL)
		return BIFANG_PROPOSED_NEW;
	s->needs_rows |= list_length(rows) > 1 || p->source.key == BIFANG_KEY_UNPLACED;
	if (p->source.key == BIFANG_KEY_UNPLACED)
		return BIFANG_PROPOSED_NEW;
	bifang_guard_check_found(s->guard, rows);
	add_match(s, p, number);
	return s->guard->action == BF_CONFLICT_IGNORE ? BIFANG_PROPOSED_SKIPPED
												  : BIFANG_PROPOSED_MATCHES;
}

/* A row that repeats a key meets the row before it. Whether DO UPDATE may do so depends on what it
 * has made of that one. */
static BifangProposedFate
fate_of_repeated(BifangUpsertSet *s, int64 before, int64 number)
{
	if (s->guard->action == BF_CONFLICT_IGNORE)
		return BIFANG_PROPOSED_SKIPPED;
	if (s->guard->do_update != NULL)
		s->needs_rows = true;
	else if (s->guard->is_do_update)
		bifang_guard_refuse_repeat();
	else
		add_match(s, &(BifangKeyPlace){.row = before, .file = -1}, number);
	return BIFANG_PROPOSED_MATCHES;
}

static void
find_matches(BifangUpsertSet *s)
{
	BifangKeyWalk *walk = bifang_key_walk_begin(s->guard->index, false);
	BfPkItem last = {0};
	BfPkItem item;

	bifang_key_sort_rewind(s->keys);
	for (; bifang_key_sort_next(s->keys, &item); last = item)
		s->fates[item.row] =
			bf_pk_compare(&item.key, &last.key) == 0
				? fate_of_repeated(s, last.row, item.row)
				: fate_of_first(s, bifang_key_walk_find(walk, &item.key), item.row);
	bifang_key_walk_end(walk);
}

/* ---- old rows ---- */

typedef struct Fetching
{
	BifangUpsertSet *set;
	BifangFetch fetch;
	TupleTableSlot *slot;
	int64 source;
	BfRange rows[FETCHED_ROWS];
	int32 numbers[FETCHED_ROWS];
	int32 n;
	int32 next;
} Fetching;

static void
sort_old_row(void *arg, int64 row)
{
	Fetching *f = arg;
	const int first = columns_of(f->set);

	while (f->rows[f->next].first < row)
		f->next++;
	f->slot->tts_values[first + OLD_NUMBER] = Int64GetDatum(f->numbers[f->next]);
	f->slot->tts_values[first + OLD_SOURCE] = Int64GetDatum(f->source);
	f->slot->tts_values[first + OLD_ROW] = Int64GetDatum(row);
	memset(f->slot->tts_isnull + first, false, OLD_COLUMNS * sizeof(bool));
	tuplesort_puttupleslot(f->set->old, f->slot);
}

static void
fetch_listed(Fetching *f)
{
	const BfRangeSet rows = {f->n, f->rows};

	if (f->n > 0 && bifang_fetch_rows(&f->fetch, f->source, rows, f->slot, sort_old_row, f) < f->n)
		f->set->needs_rows = true;
	f->n = f->next = 0;
}

static void
fetch_old_rows(BifangUpsertSet *s)
{
	TupleDesc desc = CreateTemplateTupleDesc(columns_of(s) + OLD_COLUMNS);
	Fetching *f = palloc(sizeof *f);
	BifangKeyPlace p = {0};
	int32 number;

	for (AttrNumber i = 1; i <= (AttrNumber) desc->natts; i++)
		if (i <= columns_of(s))
			TupleDescCopyEntry(desc, i, s->row->tts_tupleDescriptor, i);
		else
			TupleDescInitEntry(desc, i, NULL, INT8OID, -1, 0);
	bifang_finish_descriptor(desc);
	s->old = tuplesort_begin_heap(desc, 1, &(AttrNumber){(int16) (columns_of(s) + 1 + OLD_NUMBER)},
								  (Oid[]){Int8LessOperator}, (Oid[]){InvalidOid}, (bool[]){false},
								  maintenance_work_mem / SORTS, NULL, TUPLESORT_RANDOMACCESS);
	s->old_row = MakeSingleTupleTableSlot(desc, &TTSOpsMinimalTuple);
	f->set = s;
	f->slot = MakeSingleTupleTableSlot(desc, &TTSOpsVirtual);
	f->n = f->next = 0;
	f->fetch = (BifangFetch){0};
	bifang_fetch_begin(&f->fetch, s->cxt, s->guard->rri->ri_RelationDesc, s->guard->index->snap);
	bifang_key_sort_rewind(s->matches);
	while (bifang_upsert_set_next_match(s, &p, &number))
	{
		if (f->n == FETCHED_ROWS || (f->n > 0 && p.source.key != f->source))
			fetch_listed(f);
		f->source = p.source.key;
		f->rows[f->n] = (BfRange){p.row, p.row};
		f->numbers[f->n++] = number;
	}
	fetch_listed(f);
	bifang_fetch_end(&f->fetch);
	tuplesort_performsort(s->old);
}

/* ---- the search ---- */

void
bifang_upsert_set_search(BifangUpsertSet *s)
{
	EState *estate = s->guard->estate;
	MemoryContext caller;
	BfPkItem item = {0};

	bifang_guard_open(s->guard);
	s->cxt = AllocSetContextCreate(estate->es_query_cxt, "bifang upsert", ALLOCSET_DEFAULT_SIZES);
	caller = MemoryContextSwitchTo(s->cxt);
	s->needs_rows = false;
	s->fates = palloc(sizeof *s->fates * (Size) s->n);
	s->keys = bifang_key_sort_begin(SORTS);
	s->matches = bifang_key_sort_begin(SORTS);
	MemoryContextSwitchTo(GetPerTupleMemoryContext(estate));
	for (bifang_upsert_set_rewind(s); item.row < s->n; item.row++)
	{
		bifang_upsert_set_next_row(s);
		if (bifang_guard_key(s->guard, s->row, &item.key) == InvalidAttrNumber)
			bifang_key_sort_put(s->keys, &item);
		else
			s->needs_rows = true;
	}
	MemoryContextSwitchTo(s->cxt);
	find_matches(s);
	if (s->guard->do_update != NULL)
		fetch_old_rows(s);
	MemoryContextSwitchTo(caller);
}

void
bifang_upsert_set_forget(BifangUpsertSet *s)
{
	if (s->cxt == NULL)
		return;
	s->guard->fetched.source.key = 0;
	if (s->old != NULL)
		tuplesort_end(s->old);
	bifang_key_sort_end(s->matches);
	bifang_key_sort_end(s->keys);
	MemoryContextDelete(s->cxt);
	s->cxt = NULL;
	s->old = NULL;
}
