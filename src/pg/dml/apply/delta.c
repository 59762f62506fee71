/*
 * pg/dml/apply/delta.c: see delta.h.
 *
 * Entries are in a hash table by key, and in a list in the order of their first change. When the
 * memory is used up:
 *
 *   a query's delta    keeps its keys in memory, and puts further rows into a temporary file
 *   one for writing    moves its entries into a spill, from which a key's next change fetches them;
 *                      rows that get their unchanged columns at the end go into the temporary file
 *   ... without a key  writes its rows into the table
 *
 * So no change of a key reaches the table before the last one, and memory never changes a result.
 *
 * A delta that inserts by a statement begins as a journal (journal.h). It moves the changes into
 * entries once one of them lacks columns, or the journal is full.
 */
#include "pg/dml/apply/delta.h"

#include "lib/stringinfo.h"
#include "miscadmin.h"
#include "storage/fd.h"
#include "utils/datum.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/wait_event.h"

#include "pg/dml/apply/insert.h"
#include "pg/dml/apply/journal.h"
#include "pg/dml/apply/key_values.h"
#include "pg/dml/apply/places.h"
#include "pg/dml/apply/writer.h"
#include "pg/server/spill.h"

/* The memory that a query may take for the keys, whatever work_mem is. */
#define KEYS_BYTES_MAX ((Size) 1 << 30)
#define BUCKETS_MIN 64

/* The columns of a row that its own change has left out. */
typedef struct Lack
{
	Bitmapset *columns;	  /* columns that no change in the row's partition had */
	int64 time;			  /* the time of another partition's change that supplied them */
	Bitmapset *unchanged; /* lacking columns that the table's row must supply */
	bool is_orphan;		  /* the table's row was deleted before this change */
} Lack;

struct BifangDeltaEntry
{
	BifangDeltaEntry *next;
	BifangDeltaEntry *next_in_bucket;
	Datum *key;
	BifangDeltaSource source;
	Lack lack;
	MinimalTuple row; /* NULL: the row is in the file, or the key is deleted */
	off_t position;	  /* the row's position in the file */
	uint32 row_bytes; /* 0: the key is deleted */
	uint32 hash;
};

/* An entry in a spill. Its row follows, or a row with its key, and then its two sets of columns. */
typedef struct Spilled
{
	BifangDeltaSource source;
	int64 lack_time;
	bool is_orphan;
	bool is_deleted;
	AttrNumber n_lacking;
	AttrNumber n_unchanged;
} Spilled;

struct BifangDelta
{
	BifangDeltaSpec spec;
	BifangKeyColumns keys;
	Datum *key; /* the key of the change that is being added */
	Datum *old_key;
	Datum *spilled_key;
	Size bytes_max;
	MemoryContext cxt;
	MemoryContext entry_cxt; /* has the entries, their rows and the buckets */
	MemoryContext row_cxt;	 /* has the row that is being worked on */
	TupleTableSlot *stored;	 /* takes an entry's row apart */
	TupleTableSlot *row;	 /* a virtual slot */
	BifangDeltaEntry **buckets;
	uint32 n_buckets; /* a power of two, and no less than n_entries */
	uint32 n_entries;
	BifangDeltaEntry *first;
	BifangDeltaEntry **last;
	bool truncated; /* all rows of the table are deleted */
	bool is_completing;
	File file; /* negative: no row was written to a file */
	off_t file_bytes;
	BifangPlaces *replaced; /* NULL: they were not searched yet */
	BifangJournal *journal; /* has all changes; NULL: the entries have them */
	BifangSpill *spill;		/* NULL: all entries are in memory */
	MemoryContextCallback at_end;
};

/* ---- storage ---- */

static void
close_file(void *arg)
{
	BifangDelta *d = arg;

	if (d->file >= 0)
		FileClose(d->file);
	d->file = -1;
	d->file_bytes = 0;
}

static void
clear(BifangDelta *d)
{
	close_file(d);
	MemoryContextReset(d->entry_cxt);
	d->buckets = NULL;
	d->n_buckets = d->n_entries = 0;
	d->first = NULL;
	d->last = &d->first;
}

BifangDelta *
bifang_delta_new(const BifangDeltaSpec *spec)
{
	BifangDelta *d = palloc0(sizeof *d);
	TupleDesc desc = CreateTupleDescCopy(spec->desc);

	d->spec = *spec;
	d->keys = bifang_row_key_columns(spec->table);
	d->key = palloc((Size) d->keys.n * sizeof *d->key);
	d->old_key = palloc((Size) d->keys.n * sizeof *d->old_key);
	d->spilled_key = palloc((Size) d->keys.n * sizeof *d->spilled_key);
	d->cxt = CurrentMemoryContext;
	d->bytes_max =
		spec->snap != NULL ? get_hash_memory_limit() : (Size) maintenance_work_mem * 1024;
	d->entry_cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang delta", ALLOCSET_DEFAULT_SIZES);
	d->row_cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang delta row", ALLOCSET_DEFAULT_SIZES);
	d->stored = MakeSingleTupleTableSlot(desc, &TTSOpsMinimalTuple);
	d->row = MakeSingleTupleTableSlot(desc, &TTSOpsVirtual);
	d->file = -1;
	d->at_end = (MemoryContextCallback){.func = close_file, .arg = d};
	MemoryContextRegisterResetCallback(CurrentMemoryContext, &d->at_end);
	clear(d);
	if (spec->inserts_by_statement && d->keys.n > 0)
		d->journal = bifang_journal_new(&d->keys, desc);
	return d;
}

static bool
is_full(const BifangDelta *d)
{
	return MemoryContextMemAllocated(d->entry_cxt, false) > d->bytes_max;
}

/* The file belongs to the memory context, and not to a resource owner. */
static void
write_row(BifangDelta *d, BifangDeltaEntry *e, MinimalTuple row)
{
	if (d->file < 0)
		d->file = OpenTemporaryFile(true);
	if (FileWrite(d->file, (char *) row, (int) row->t_len, d->file_bytes,
				  WAIT_EVENT_BUFFILE_WRITE) != (int) row->t_len)
		ereport(ERROR, (errcode_for_file_access(),
						errmsg("could not write to file \"%s\": %m", FilePathName(d->file))));
	e->position = d->file_bytes;
	d->file_bytes += row->t_len;
}

/* Stores the entry's row; without a row, the key is deleted. `lack` may be the entry's own. */
static void
store_row(BifangDelta *d, BifangDeltaEntry *e, TupleTableSlot *row, Lack lack)
{
	MinimalTuple tuple = row != NULL ? ExecCopySlotMinimalTuple(row) : NULL;
	MemoryContext old = MemoryContextSwitchTo(d->entry_cxt);

	lack.columns = bms_copy(lack.columns);
	lack.unchanged = bms_copy(lack.unchanged);
	bms_free(e->lack.columns);
	bms_free(e->lack.unchanged);
	e->lack = lack;
	if (e->row != NULL)
		pfree(e->row);
	e->row = NULL;
	e->row_bytes = tuple != NULL ? tuple->t_len : 0;
	if (tuple != NULL && (d->spec.snap != NULL || d->is_completing) && is_full(d))
		write_row(d, e, tuple);
	else if (tuple != NULL)
		e->row = memcpy(palloc(tuple->t_len), tuple, tuple->t_len);
	MemoryContextSwitchTo(old);
}

/* Returns the entry's row, which lives as long as the current context and the entry's row. */
static MinimalTuple
tuple_of(const BifangDelta *d, const BifangDeltaEntry *e)
{
	MinimalTuple tuple = e->row != NULL ? e->row : palloc(e->row_bytes);

	Assert(e->row_bytes > 0);
	if (e->row == NULL && FileRead(d->file, (char *) tuple, (int) e->row_bytes, e->position,
								   WAIT_EVENT_BUFFILE_READ) != (int) e->row_bytes)
		ereport(ERROR, (errcode_for_file_access(),
						errmsg("could not read file \"%s\": %m", FilePathName(d->file))));
	return tuple;
}

/* Loads that row into d->row. */
static void
load_row(BifangDelta *d, const BifangDeltaEntry *e)
{
	Size natts = (Size) d->row->tts_tupleDescriptor->natts;

	slot_getallattrs(ExecStoreMinimalTuple(tuple_of(d, e), d->stored, false));
	ExecClearTuple(d->row);
	memcpy(d->row->tts_values, d->stored->tts_values, natts * sizeof(Datum));
	memcpy(d->row->tts_isnull, d->stored->tts_isnull, natts * sizeof(bool));
	ExecStoreVirtualTuple(d->row);
}

static BifangDeltaEntry *
find_in_memory(BifangDelta *d, const Datum *key)
{
	BifangDeltaEntry *e;
	uint32 hash;

	if (d->n_buckets == 0)
		return NULL;
	hash = bifang_row_key_hash(&d->keys, key);
	e = d->buckets[hash & (d->n_buckets - 1)];
	while (e != NULL && (e->hash != hash || !bifang_row_key_equal(&d->keys, e->key, key)))
		e = e->next_in_bucket;
	return e;
}

static void
link_entry(BifangDelta *d, BifangDeltaEntry *e)
{
	BifangDeltaEntry **bucket = &d->buckets[e->hash & (d->n_buckets - 1)];

	e->next_in_bucket = *bucket;
	*bucket = e;
}

static void
grow_buckets(BifangDelta *d)
{
	if (d->buckets != NULL)
		pfree((void *) d->buckets);
	d->n_buckets = Max(d->n_buckets * 2, BUCKETS_MIN);
	d->buckets = (BifangDeltaEntry **) palloc_extended(d->n_buckets * sizeof(BifangDeltaEntry *),
													   MCXT_ALLOC_HUGE | MCXT_ALLOC_ZERO);
	for (BifangDeltaEntry *e = d->first; e != NULL; e = e->next)
		link_entry(d, e);
}

static BifangDeltaEntry *
add_entry(BifangDelta *d, const Datum *key)
{
	MemoryContext old = MemoryContextSwitchTo(d->entry_cxt);
	BifangDeltaEntry *e = palloc0(sizeof *e);

	if (d->keys.n > 0)
	{
		if (d->n_entries++ == d->n_buckets)
			grow_buckets(d);
		e->key = bifang_row_key_copy(&d->keys, key);
		e->hash = bifang_row_key_hash(&d->keys, key);
		link_entry(d, e);
	}
	*d->last = e;
	d->last = &e->next;
	MemoryContextSwitchTo(old);
	return e;
}

static MemoryContext
begin_row(BifangDelta *d)
{
	CHECK_FOR_INTERRUPTS();
	ExecClearTuple(d->stored);
	MemoryContextReset(d->row_cxt);
	return MemoryContextSwitchTo(d->row_cxt);
}

/* ---- the spill ---- */

static void
append_columns(StringInfo record, const Bitmapset *columns)
{
	for (int a = bms_next_member(columns, -1); a >= 0; a = bms_next_member(columns, a))
		appendBinaryStringInfo(record, (const char *) &(AttrNumber){(AttrNumber) a},
							   sizeof(AttrNumber));
}

static Bitmapset *
read_columns(const char **from, int n)
{
	Bitmapset *columns = NULL;

	for (AttrNumber a; n-- > 0; *from += sizeof a)
	{
		memcpy(&a, *from, sizeof a);
		columns = bms_add_member(columns, a);
	}
	return columns;
}

static void
spill_entry(BifangDelta *d, const BifangDeltaEntry *e)
{
	Spilled head = {0};
	MinimalTuple tuple = e->row;
	StringInfoData record;

	StaticAssertStmt(sizeof head == MAXALIGN(sizeof head), "the row must be aligned");
	head.source = e->source;
	head.lack_time = e->lack.time;
	head.is_orphan = e->lack.is_orphan;
	head.is_deleted = tuple == NULL;
	head.n_lacking = (AttrNumber) bms_num_members(e->lack.columns);
	head.n_unchanged = (AttrNumber) bms_num_members(e->lack.unchanged);
	if (head.is_deleted)
	{
		bifang_row_key_load(&d->keys, e->key, d->row);
		tuple = ExecCopySlotMinimalTuple(d->row);
	}
	initStringInfo(&record);
	appendBinaryStringInfo(&record, (const char *) &head, sizeof head);
	appendBinaryStringInfo(&record, (const char *) tuple, (int) tuple->t_len);
	append_columns(&record, e->lack.columns);
	append_columns(&record, e->lack.unchanged);
	bifang_spill_put(d->spill, e->hash, record.data, (uint32) record.len);
}

static void
spill_entries(BifangDelta *d)
{
	MemoryContext caller = MemoryContextSwitchTo(d->cxt);

	if (d->spill == NULL)
		d->spill = bifang_spill_new();
	for (const BifangDeltaEntry *e = d->first; e != NULL; e = e->next)
	{
		(void) begin_row(d);
		spill_entry(d, e);
	}
	MemoryContextSwitchTo(caller);
	clear(d);
}

static void
drop_spill(BifangDelta *d)
{
	if (d->spill != NULL)
		bifang_spill_free(d->spill);
	d->spill = NULL;
}

/* Loads a spilled entry into d->stored and d->spilled_key. */
static MinimalTuple
open_spilled(BifangDelta *d, Spilled *record)
{
	MinimalTuple tuple = (MinimalTuple) (record + 1);

	bifang_row_key_of(&d->keys, ExecStoreMinimalTuple(tuple, d->stored, false), d->spilled_key);
	return tuple;
}

static BifangDeltaEntry *
restore_entry(BifangDelta *d, Spilled *record)
{
	const char *columns = (const char *) (record + 1) + open_spilled(d, record)->t_len;
	BifangDeltaEntry *e = add_entry(d, d->spilled_key);
	Lack lack = {.time = record->lack_time, .is_orphan = record->is_orphan};

	lack.columns = read_columns(&columns, record->n_lacking);
	lack.unchanged = read_columns(&columns, record->n_unchanged);
	e->source = record->source;
	store_row(d, e, record->is_deleted ? NULL : d->stored, lack);
	return e;
}

typedef struct Sought
{
	BifangDelta *delta;
	const Datum *key;
} Sought;

static bool
has_sought_key(void *arg, void *record)
{
	const Sought *s = arg;

	(void) open_spilled(s->delta, record);
	return bifang_row_key_equal(&s->delta->keys, s->delta->spilled_key, s->key);
}

static BifangDeltaEntry *
find_entry(BifangDelta *d, const Datum *key)
{
	BifangDeltaEntry *e = find_in_memory(d, key);
	Spilled *record;

	if (e != NULL || d->spill == NULL)
		return e;
	record = bifang_spill_take(d->spill, bifang_row_key_hash(&d->keys, key), has_sought_key,
							   &(Sought){d, key});
	return record != NULL ? restore_entry(d, record) : NULL;
}

/* ---- unchanged columns ---- */

static void
copy_columns(TupleTableSlot *to, const TupleTableSlot *from, const Bitmapset *attnums)
{
	for (int a = bms_next_member(attnums, -1); a >= 0; a = bms_next_member(attnums, a))
	{
		to->tts_values[a - 1] = from->tts_values[a - 1];
		to->tts_isnull[a - 1] = from->tts_isnull[a - 1];
	}
}

static void
fetch_rows(BifangDelta *d, const List *keys, const Bitmapset *attnums, BifangFoundFn found,
		   void *arg)
{
	Snapshot snap = RegisterSnapshot(d->spec.snap != NULL ? d->spec.snap : GetLatestSnapshot());

	if (!d->truncated && keys != NIL)
		bifang_row_keys_fetch(&d->keys, snap, d->spec.userid, keys, attnums, found, arg);
	UnregisterSnapshot(snap);
}

typedef struct Fetched
{
	const BifangKeyColumns *columns;
	const Datum *key;
	const Bitmapset *attnums;
	TupleTableSlot *row;
	MemoryContext cxt;
	bool is_found;
} Fetched;

static bool
take_columns(void *arg, const Datum *key, const TupleTableSlot *from)
{
	Fetched *f = arg;
	MemoryContext caller = MemoryContextSwitchTo(f->cxt);

	f->is_found = bifang_row_key_equal(f->columns, f->key, key);
	for (int a = bms_next_member(f->attnums, -1); f->is_found && a >= 0;
		 a = bms_next_member(f->attnums, a))
	{
		Form_pg_attribute att = TupleDescAttr(from->tts_tupleDescriptor, a - 1);

		f->row->tts_isnull[a - 1] = from->tts_isnull[a - 1];
		if (!from->tts_isnull[a - 1])
			f->row->tts_values[a - 1] =
				datumCopy(from->tts_values[a - 1], att->attbyval, att->attlen);
	}
	MemoryContextSwitchTo(caller);
	return !f->is_found;
}

/* Fetches columns from the table's row with that key. Returns false if there is no such row. */
static bool
fetch_columns(BifangDelta *d, const Datum *key, const Bitmapset *attnums, TupleTableSlot *row)
{
	Fetched f = {&d->keys, key, attnums, row, CurrentMemoryContext};

	fetch_rows(d, list_make1(unconstify(Datum *, key)), attnums, take_columns, &f);
	return f.is_found;
}

/* Fills in the wanted columns that the entry's row lacks. The row is in d->row. */
static void
complete_row(BifangDelta *d, const BifangDeltaEntry *e, const Bitmapset *attnums)
{
	if (e->lack.is_orphan || !fetch_columns(d, e->key, attnums, d->row))
		d->spec.row_is_missing(d->spec.arg, e->source.origin,
							   bifang_row_key_describe(&d->keys, e->key));
}

/* Takes columns from the previous change of `key`. */
static Lack
inherit_columns(BifangDelta *d, BifangDeltaSource source, const Datum *key,
				const Bitmapset *unchanged, TupleTableSlot *row)
{
	const BifangDeltaEntry *previous = find_entry(d, key);
	Lack lack = {bms_copy(unchanged), PG_INT64_MIN, bms_copy(unchanged), previous != NULL};

	if (previous == NULL)
		return lack;
	lack.time = bifang_is_other_partition(previous->source, source) ? previous->source.time
																	: previous->lack.time;
	if (previous->row_bytes == 0)
		return lack;
	load_row(d, previous);
	copy_columns(row, d->row, unchanged);
	if (!bifang_is_other_partition(previous->source, source))
		lack.columns = bms_intersect(unchanged, previous->lack.columns);
	lack.unchanged = bms_intersect(unchanged, previous->lack.unchanged);
	lack.is_orphan = previous->lack.is_orphan;
	return lack;
}

/* The row under the old key is gone if the same change came before. Its columns are then those of
 * the new key. */
static Lack
inherit_from_old_key(BifangDelta *d, BifangDeltaSource source, const Bitmapset *unchanged,
					 TupleTableSlot *row)
{
	Lack lack = inherit_columns(d, source, d->old_key, unchanged, row);

	if (bms_is_empty(lack.unchanged) ||
		(!lack.is_orphan && fetch_columns(d, d->old_key, lack.unchanged, row)))
		return (Lack){0};
	return inherit_columns(d, source, d->key, lack.unchanged, row);
}

/* Partitions are read one after the other, so the change before an entry's can come after it. */
static void
lend_columns(BifangDelta *d, BifangDeltaEntry *e, BifangDeltaSource source,
			 const TupleTableSlot *row, const Bitmapset *unchanged)
{
	const Bitmapset *lent = bms_difference(e->lack.columns, unchanged);
	Lack lack = e->lack;

	if (bms_is_empty(lent) || source.time < lack.time)
		return;
	load_row(d, e);
	copy_columns(d->row, row, lent);
	lack.time = source.time;
	lack.unchanged = bms_difference(lack.unchanged, lent);
	store_row(d, e, d->row, lack);
}

/* ---- changes ---- */

static bool
is_outdated(const BifangDeltaEntry *e, BifangDeltaSource source)
{
	return e != NULL && bifang_change_stays(e->source, source);
}

static void
set_entry(BifangDelta *d, BifangDeltaSource source, const Datum *key, TupleTableSlot *row,
		  Lack lack)
{
	BifangDeltaEntry *e = find_entry(d, key);

	if (is_outdated(e, source))
		return;
	if (e == NULL)
		e = add_entry(d, key);
	else
		source = bifang_change_succeeds(e->source, source);
	e->source = source;
	store_row(d, e, row, lack);
}

static void
end_change(BifangDelta *d, MemoryContext caller)
{
	MemoryContextSwitchTo(caller);
	if (d->spec.snap == NULL && is_full(d) && d->keys.n > 0)
		spill_entries(d);
	else if (d->spec.snap == NULL && is_full(d))
		bifang_delta_write(d);
	else if (MemoryContextMemAllocated(d->entry_cxt, false) > d->bytes_max + KEYS_BYTES_MAX)
		ereport(ERROR,
				(errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
				 errmsg("too many changes of \"%s\" are not ingested yet",
						RelationGetRelationName(d->spec.table)),
				 errdetail("Their keys need more than 1 GB beyond work_mem."),
				 errhint("Call bifang.ingest(), or use FROM ONLY to read the ingested rows.")));
}

static void
take_from_journal(void *arg, BifangDeltaSource source, const Datum *key, TupleTableSlot *row)
{
	BifangDelta *d = arg;
	MemoryContext caller = begin_row(d);

	set_entry(d, source, key, row, (Lack){0});
	end_change(d, caller);
}

static void
drop_journal(BifangDelta *d)
{
	if (d->journal != NULL)
		bifang_journal_free(d->journal);
	d->journal = NULL;
}

static void
leave_journal(BifangDelta *d)
{
	if (d->journal == NULL)
		return;
	bifang_journal_visit(d->journal, take_from_journal, d);
	drop_journal(d);
}

/* `keyed` has the key. Returns false if the delta has no journal. */
static bool
add_to_journal(BifangDelta *d, BifangDeltaSource source, TupleTableSlot *keyed, bool is_delete)
{
	MemoryContext caller;
	bool has_room;

	if (d->journal == NULL)
		return false;
	caller = begin_row(d);
	bifang_row_key_of(&d->keys, keyed, d->key);
	has_room = bifang_journal_add(d->journal, source, d->key, is_delete ? NULL : keyed);
	MemoryContextSwitchTo(caller);
	if (!has_room)
		leave_journal(d);
	return true;
}

void
bifang_delta_put(BifangDelta *d, BifangDeltaSource source, TupleTableSlot *row,
				 const Bitmapset *unchanged, TupleTableSlot *old_key)
{
	MemoryContext caller;
	bool moves = false;
	BifangDeltaEntry *e;
	Lack lack = {0};

	Assert(TTS_IS_VIRTUAL(row) && (d->keys.n > 0 || bms_is_empty(unchanged)));
	if (old_key != NULL || !bms_is_empty(unchanged))
		leave_journal(d);
	if (add_to_journal(d, source, row, false))
		return;
	caller = begin_row(d);
	bifang_row_key_of(&d->keys, row, d->key);
	if (old_key != NULL)
	{
		bifang_row_key_of(&d->keys, old_key, d->old_key);
		moves = !bifang_row_key_equal(&d->keys, d->key, d->old_key);
	}
	for (int a = bms_next_member(unchanged, -1); a >= 0; a = bms_next_member(unchanged, a))
		row->tts_isnull[a - 1] = true;
	e = find_entry(d, d->key);
	if (is_outdated(e, source))
		lend_columns(d, e, source, row, unchanged);
	else if (!bms_is_empty(unchanged))
		lack = moves ? inherit_from_old_key(d, source, unchanged, row)
					 : inherit_columns(d, source, d->key, unchanged, row);
	set_entry(d, source, d->key, row, lack);
	if (moves)
		set_entry(d, source, d->old_key, NULL, (Lack){0});
	end_change(d, caller);
}

void
bifang_delta_delete(BifangDelta *d, BifangDeltaSource source, TupleTableSlot *key)
{
	MemoryContext caller;

	Assert(d->keys.n > 0);
	if (add_to_journal(d, source, key, true))
		return;
	caller = begin_row(d);
	bifang_row_key_of(&d->keys, key, d->key);
	set_entry(d, source, d->key, NULL, (Lack){0});
	end_change(d, caller);
}

/* The entry becomes an update that leaves all of the table's columns unchanged. */
void
bifang_delta_revert(BifangDelta *d, BifangDeltaSource source, TupleTableSlot *key)
{
	MemoryContext caller;
	BifangDeltaEntry *e;
	Bitmapset *all;

	leave_journal(d);
	caller = begin_row(d);
	all = bms_add_range(NULL, 1, RelationGetNumberOfAttributes(d->spec.table));
	bifang_row_key_of(&d->keys, key, d->key);
	e = find_entry(d, d->key);
	e = e != NULL ? e : add_entry(d, d->key);
	e->source = source;
	store_row(d, e, key, (Lack){all, PG_INT64_MIN, all});
	end_change(d, caller);
}

void
bifang_delta_truncate(BifangDelta *d)
{
	clear(d);
	drop_spill(d);
	drop_journal(d);
	d->truncated = true;
}

bool
bifang_delta_has_elsewhere(BifangDelta *d, int32 partition, TupleTableSlot *row)
{
	MemoryContext caller;
	const BifangDeltaEntry *e;
	bool found;

	for (int i = 0; i < d->keys.n; i++)
		if (slot_attisnull(row, d->keys.attnums[i]))
			return false;
	leave_journal(d);
	caller = begin_row(d);
	bifang_row_key_of(&d->keys, row, d->key);
	e = find_entry(d, d->key);
	found = e != NULL && e->source.partition != partition;
	end_change(d, caller);
	return found;
}

/* ---- writing ---- */

static bool
complete_entry(void *arg, const Datum *key, const TupleTableSlot *from)
{
	BifangDelta *d = arg;
	MemoryContext caller = begin_row(d);
	BifangDeltaEntry *e = find_in_memory(d, key);

	if (e != NULL && !bms_is_empty(e->lack.unchanged) && !e->lack.is_orphan)
	{
		load_row(d, e);
		copy_columns(d->row, from, e->lack.unchanged);
		store_row(d, e, d->row, (Lack){0});
	}
	MemoryContextSwitchTo(caller);
	return true;
}

/* Completes all rows before the writer begins, because the table is not read while it runs. One
 * scan serves them all, since neighbours share the pages of their large values. */
static void
complete_rows(BifangDelta *d)
{
	Bitmapset *attnums = NULL;
	List *keys = NIL;

	for (BifangDeltaEntry *e = d->first; e != NULL; e = e->next)
		if (!bms_is_empty(e->lack.unchanged))
		{
			keys = lappend(keys, e->key);
			attnums = bms_add_members(attnums, e->lack.unchanged);
		}
	d->is_completing = true;
	fetch_rows(d, keys, attnums, complete_entry, d);
	d->is_completing = false;
	for (const BifangDeltaEntry *e = d->first; keys != NIL && e != NULL; e = e->next)
		if (!bms_is_empty(e->lack.unchanged))
			d->spec.row_is_missing(d->spec.arg, e->source.origin,
								   bifang_row_key_describe(&d->keys, e->key));
	list_free(keys);
}

static void
write_entry(BifangDelta *d, BifangRowWriter *w, const BifangDeltaEntry *e)
{
	if (e->row_bytes > 0)
	{
		load_row(d, e);
		bifang_row_writer_put(w, d->row);
		return;
	}
	bifang_row_key_load(&d->keys, e->key, d->row);
	bifang_row_writer_delete(w, d->row);
}

/* Each key has one entry, so deletes and rows need no order. */
static void
write_entries(BifangDelta *d)
{
	Tuplestorestate *rows = NULL;
	BifangRowWriter *w = NULL;

	complete_rows(d);
	if (d->spec.inserts_by_statement)
		rows = tuplestore_begin_heap(false, false, maintenance_work_mem);
	for (const BifangDeltaEntry *e = d->first; e != NULL; e = e->next)
	{
		const bool is_collected = rows != NULL && e->row_bytes > 0;
		MemoryContext caller;

		if (!is_collected && w == NULL)
			w = bifang_row_writer_begin(d->spec.table, d->spec.rules, BIFANG_WRITING_CHANGES);
		caller = begin_row(d);
		if (is_collected)
			tuplestore_puttupleslot(rows, ExecStoreMinimalTuple(tuple_of(d, e), d->stored, false));
		else
			write_entry(d, w, e);
		MemoryContextSwitchTo(caller);
	}
	if (w != NULL)
		bifang_row_writer_end(w);
	clear(d);
	if (rows != NULL)
		bifang_insert_stored_rows(d->spec.table, rows);
}

static void
fill_from_spill(BifangDelta *d)
{
	for (bool more = d->spill != NULL; more && !is_full(d);)
	{
		MemoryContext caller = begin_row(d);
		Spilled *record = bifang_spill_take_next(d->spill);

		more = record != NULL;
		if (more)
			(void) restore_entry(d, record);
		MemoryContextSwitchTo(caller);
	}
}

void
bifang_delta_write(BifangDelta *d)
{
	Assert(d->spec.snap == NULL);
	if (d->journal != NULL)
		bifang_journal_write(d->journal, d->spec.rules);
	drop_journal(d);
	if (d->truncated)
		bifang_delete_all_rows(d->spec.table, d->spec.rules);
	for (fill_from_spill(d); d->first != NULL; fill_from_spill(d))
		write_entries(d);
	drop_spill(d);
	d->truncated = false;
}

/* ---- reading ---- */

bool
bifang_delta_hides(BifangDelta *d, const Datum *key)
{
	return d->truncated || (key != NULL && find_entry(d, key) != NULL);
}

static bool
note_replaced(void *arg, const Datum *key, const TupleTableSlot *row)
{
	BifangDelta *d = arg;

	if (find_in_memory(d, key) != NULL)
		bifang_places_add(d->replaced, row->tts_tid);
	return true;
}

bool
bifang_delta_find_replaced(BifangDelta *d, const List **out)
{
	MemoryContext caller = MemoryContextSwitchTo(d->cxt);
	List *keys = NIL;

	if (d->replaced == NULL)
	{
		d->replaced = bifang_places_new();
		for (BifangDeltaEntry *e = d->first; e != NULL && d->keys.n > 0; e = e->next)
			keys = lappend(keys, e->key);
		d->keys.wants_places = true;
		fetch_rows(d, keys, NULL, note_replaced, d);
		d->keys.wants_places = false;
		list_free(keys);
	}
	*out = bifang_places_touched(d->replaced);
	MemoryContextSwitchTo(caller);
	return !d->truncated;
}

TupleTableSlot *
bifang_delta_next_row(BifangDelta *d, int32 origin, const Bitmapset *wanted,
					  BifangDeltaEntry **cursor)
{
	BifangDeltaEntry *e = *cursor != NULL ? (*cursor)->next : d->first;
	MemoryContext caller;

	for (; e != NULL && (e->row_bytes == 0 || e->source.origin != origin); e = e->next)
		*cursor = e;
	if (e == NULL)
		return NULL;
	*cursor = e;
	caller = begin_row(d);
	load_row(d, e);
	if (bms_overlap(e->lack.unchanged, wanted))
		complete_row(d, e, bms_intersect(e->lack.unchanged, wanted));
	MemoryContextSwitchTo(caller);
	return d->row;
}
