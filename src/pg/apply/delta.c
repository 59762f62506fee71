/*
 * pg/apply/delta.c: see delta.h.
 *
 * Entries are in a hash table by key, and in a list in the order of their first change. Keys stay
 * in memory. Rows go to a temporary file once the delta has used up its memory.
 */
#include "pg/apply/delta.h"

#include "access/htup_details.h"
#include "executor/executor.h"
#include "executor/nodeHash.h"
#include "miscadmin.h"
#include "storage/fd.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/wait_event.h"

#include "pg/apply/key.h"
#include "pg/apply/writer.h"

/* What a query may need for the keys, whatever work_mem is. */
#define KEYS_BYTES_MAX ((Size) 1 << 30)
#define BUCKETS_MIN 64

struct BifangDeltaEntry
{
	BifangDeltaEntry *next;
	BifangDeltaEntry *next_in_bucket;
	Datum *key;
	BifangDeltaSource source;
	Bitmapset *unchanged; /* columns that the table's row with this key supplies */
	MinimalTuple row;	  /* NULL: it is in the file, or the key is deleted */
	off_t position;		  /* in the file */
	uint32 row_bytes;	  /* 0: the key is deleted */
	uint32 hash;
};

struct BifangDelta
{
	BifangDeltaSpec spec;
	BifangKeyColumns keys;
	Datum *key; /* of the change that is being added */
	Datum *old_key;
	Size bytes_max;
	MemoryContext entry_cxt; /* has the entries, their rows and the buckets */
	MemoryContext row_cxt;	 /* has the row that is being worked on */
	TupleTableSlot *stored;	 /* takes an entry's row apart */
	TupleTableSlot *row;	 /* virtual */
	BifangDeltaEntry **buckets;
	uint32 n_buckets; /* a power of two, and no less than n_entries */
	uint32 n_entries;
	BifangDeltaEntry *first;
	BifangDeltaEntry **last;
	bool truncated; /* all rows of the table are deleted */
	File file;		/* negative: there is none */
	off_t file_bytes;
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

/* Without a row, the key is deleted. */
static void
store_row(BifangDelta *d, BifangDeltaEntry *e, TupleTableSlot *row, const Bitmapset *unchanged)
{
	MinimalTuple tuple = row != NULL ? ExecCopySlotMinimalTuple(row) : NULL;
	MemoryContext old = MemoryContextSwitchTo(d->entry_cxt);
	Bitmapset *kept = bms_copy(unchanged);

	bms_free(e->unchanged);
	e->unchanged = kept;
	if (e->row != NULL)
		pfree(e->row);
	e->row = NULL;
	e->row_bytes = tuple != NULL ? tuple->t_len : 0;
	if (tuple != NULL && is_full(d))
		write_row(d, e, tuple);
	else if (tuple != NULL)
		e->row = memcpy(palloc(tuple->t_len), tuple, tuple->t_len);
	MemoryContextSwitchTo(old);
}

/* Into d->row. Its values live as long as the current context and the entry's row. */
static void
load_row(BifangDelta *d, const BifangDeltaEntry *e)
{
	MinimalTuple tuple = e->row != NULL ? e->row : palloc(e->row_bytes);
	Size natts = (Size) d->row->tts_tupleDescriptor->natts;

	Assert(e->row_bytes > 0);
	if (e->row == NULL && FileRead(d->file, (char *) tuple, (int) e->row_bytes, e->position,
								   WAIT_EVENT_BUFFILE_READ) != (int) e->row_bytes)
		ereport(ERROR, (errcode_for_file_access(),
						errmsg("could not read file \"%s\": %m", FilePathName(d->file))));
	slot_getallattrs(ExecStoreMinimalTuple(tuple, d->stored, false));
	ExecClearTuple(d->row);
	memcpy(d->row->tts_values, d->stored->tts_values, natts * sizeof(Datum));
	memcpy(d->row->tts_isnull, d->stored->tts_isnull, natts * sizeof(bool));
	ExecStoreVirtualTuple(d->row);
}

static BifangDeltaEntry *
find_entry(BifangDelta *d, const Datum *key)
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

/* ---- unchanged columns ---- */

static void
tell_of_missing_row(const BifangDelta *d, int32 origin, const Datum *key)
{
	d->spec.row_is_missing(d->spec.arg, origin, bifang_row_key_describe(&d->keys, key));
}

static void
fetch_columns(BifangDelta *d, int32 origin, const Datum *key, const Bitmapset *attnums,
			  TupleTableSlot *row)
{
	Snapshot snap = RegisterSnapshot(d->spec.snap != NULL ? d->spec.snap : GetLatestSnapshot());

	if (d->truncated || !bifang_row_key_fetch(&d->keys, snap, d->spec.userid, key, attnums, row))
		tell_of_missing_row(d, origin, key);
	UnregisterSnapshot(snap);
}

/* Takes columns from the previous change of `key`. Returns those that the table must supply. */
static Bitmapset *
inherit_columns(BifangDelta *d, int32 origin, const Datum *key, const Bitmapset *unchanged,
				TupleTableSlot *row)
{
	const BifangDeltaEntry *previous = find_entry(d, key);

	for (int a = bms_next_member(unchanged, -1); a >= 0; a = bms_next_member(unchanged, a))
		row->tts_isnull[a - 1] = true;
	if (previous == NULL)
		return bms_copy(unchanged);
	if (previous->row_bytes == 0)
	{
		tell_of_missing_row(d, origin, key);
		return NULL;
	}
	load_row(d, previous);
	for (int a = bms_next_member(unchanged, -1); a >= 0; a = bms_next_member(unchanged, a))
	{
		row->tts_values[a - 1] = d->row->tts_values[a - 1];
		row->tts_isnull[a - 1] = d->row->tts_isnull[a - 1];
	}
	return bms_intersect(unchanged, previous->unchanged);
}

/* ---- changes ---- */

static bool
is_outdated(const BifangDeltaEntry *e, BifangDeltaSource source)
{
	return e != NULL && e->source.origin == source.origin &&
		   e->source.partition != source.partition && source.time < e->source.time;
}

static void
set_entry(BifangDelta *d, BifangDeltaSource source, const Datum *key, TupleTableSlot *row,
		  const Bitmapset *unchanged)
{
	BifangDeltaEntry *e = find_entry(d, key);

	if (is_outdated(e, source))
		return;
	if (e == NULL)
		e = add_entry(d, key);
	e->source = source;
	store_row(d, e, row, unchanged);
}

static MemoryContext
begin_row(BifangDelta *d)
{
	CHECK_FOR_INTERRUPTS();
	MemoryContextReset(d->row_cxt);
	return MemoryContextSwitchTo(d->row_cxt);
}

static void
end_change(BifangDelta *d, MemoryContext caller)
{
	MemoryContextSwitchTo(caller);
	if (d->spec.snap == NULL && is_full(d))
		bifang_delta_write(d);
	else if (MemoryContextMemAllocated(d->entry_cxt, false) > d->bytes_max + KEYS_BYTES_MAX)
		ereport(ERROR,
				(errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
				 errmsg("too many changes of \"%s\" are not ingested yet",
						RelationGetRelationName(d->spec.table)),
				 errdetail("Their keys need more than 1 GB beyond work_mem."),
				 errhint("Call bifang.ingest(), or use FROM ONLY to read the ingested rows.")));
}

void
bifang_delta_put(BifangDelta *d, BifangDeltaSource source, TupleTableSlot *row,
				 const Bitmapset *unchanged, TupleTableSlot *old_key)
{
	MemoryContext caller = begin_row(d);
	bool moves = false;

	Assert(TTS_IS_VIRTUAL(row) && (d->keys.n > 0 || bms_is_empty(unchanged)));
	bifang_row_key_of(&d->keys, row, d->key);
	if (old_key != NULL)
	{
		bifang_row_key_of(&d->keys, old_key, d->old_key);
		moves = !bifang_row_key_equal(&d->keys, d->key, d->old_key);
	}
	if (!bms_is_empty(unchanged))
		unchanged = inherit_columns(d, source.origin, moves ? d->old_key : d->key, unchanged, row);
	if (moves && !bms_is_empty(unchanged))
		fetch_columns(d, source.origin, d->old_key, unchanged, row);
	set_entry(d, source, d->key, row, moves ? NULL : unchanged);
	if (moves)
		set_entry(d, source, d->old_key, NULL, NULL);
	end_change(d, caller);
}

void
bifang_delta_delete(BifangDelta *d, BifangDeltaSource source, TupleTableSlot *key)
{
	MemoryContext caller = begin_row(d);

	Assert(d->keys.n > 0);
	bifang_row_key_of(&d->keys, key, d->key);
	set_entry(d, source, d->key, NULL, NULL);
	end_change(d, caller);
}

void
bifang_delta_truncate(BifangDelta *d)
{
	clear(d);
	d->truncated = true;
}

/* ---- writing ---- */

/* Before the writer begins, because the table is not read while it runs. */
static void
complete_rows(BifangDelta *d)
{
	for (BifangDeltaEntry *e = d->first; e != NULL; e = e->next)
	{
		MemoryContext caller;

		if (bms_is_empty(e->unchanged))
			continue;
		caller = begin_row(d);
		load_row(d, e);
		fetch_columns(d, e->source.origin, e->key, e->unchanged, d->row);
		store_row(d, e, d->row, NULL);
		MemoryContextSwitchTo(caller);
	}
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
	ExecStoreAllNullTuple(d->row);
	for (int i = 0; i < d->keys.n; i++)
	{
		d->row->tts_values[d->keys.attnums[i] - 1] = e->key[i];
		d->row->tts_isnull[d->keys.attnums[i] - 1] = false;
	}
	bifang_row_writer_delete(w, d->row);
}

void
bifang_delta_write(BifangDelta *d)
{
	BifangRowWriter *w;

	Assert(d->spec.snap == NULL);
	complete_rows(d);
	if (d->truncated)
		bifang_delete_all_rows(d->spec.table);
	d->truncated = false;
	if (d->first == NULL)
		return;
	w = bifang_row_writer_begin(d->spec.table);
	for (const BifangDeltaEntry *e = d->first; e != NULL; e = e->next)
	{
		MemoryContext caller = begin_row(d);

		write_entry(d, w, e);
		MemoryContextSwitchTo(caller);
	}
	bifang_row_writer_end(w);
	clear(d);
}

/* ---- reading ---- */

bool
bifang_delta_hides(BifangDelta *d, const Datum *key)
{
	return d->truncated || (key != NULL && find_entry(d, key) != NULL);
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
	if (bms_overlap(e->unchanged, wanted))
		fetch_columns(d, origin, e->key, bms_intersect(e->unchanged, wanted), d->row);
	MemoryContextSwitchTo(caller);
	return d->row;
}
