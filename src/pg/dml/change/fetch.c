/*
 * pg/dml/change/fetch.c: see fetch.h.
 */
#include "pg/dml/change/fetch.h"

#include "access/htup_details.h"
#include "utils/snapmgr.h"

#include "pg/scan/read/ctid.h"
#include "pg/server/lists.h"
#include "pg/server/spill.h"

/* Starting a scan costs as much as copying so many rows. The first few starts are free. */
#define START_ROWS 8192
#define FREE_STARTS 8

/* The first rows of a ledger whose rows are wanted out of their order. */
typedef struct Copy
{
	int64 ledger_id;
	int64 n;
	int64 credit;	   /* what starts have cost beyond the copying, in rows */
	BifangSpill *rows; /* NULL while n is 0 */
} Copy;

static void
end_scan(BifangFetch *f)
{
	if (f->scan != NULL)
		bifang_scan_free(f->scan);
	UnregisterSnapshot(f->snap);
	*f = (BifangFetch){.copies = f->copies};
}

void
bifang_fetch_end(BifangFetch *f)
{
	end_scan(f);
	bifang_foreach (Copy, c, f->copies)
		if (c->rows != NULL)
			bifang_spill_free(c->rows);
	f->copies = NIL;
}

static BifangScan *
scan_of_whole_rows(MemoryContext cxt, Relation rel)
{
	TupleDesc desc = RelationGetDescr(rel);
	List *attrs = NIL;

	for (int i = 0; i < desc->natts; i++)
		if (!TupleDescAttr(desc, i)->attisdropped)
			attrs = lappend_int(attrs, i + 1);
	return bifang_scan_new(cxt, rel, attrs, NULL, NULL);
}

static void
store_row(const BifangScan *s, Relation rel, TupleTableSlot *slot)
{
	ExecStoreAllNullTuple(slot);
	bifang_scan_copy_row(s, slot->tts_values, slot->tts_isnull);
	ExecMaterializeSlot(slot);
	slot->tts_tableOid = RelationGetRelid(rel);
}

static void
start_at(BifangFetch *f, MemoryContext cxt, Relation rel, int64 ledger_id, int64 entry)
{
	BifangWorklist *w;

	end_scan(f);
	f->snap = RegisterSnapshot(GetLatestSnapshot());
	f->scan = scan_of_whole_rows(cxt, rel);
	w = bifang_scan_pin(f->scan, f->snap);
	w->only_ledger = ledger_id;
	w->from_entry = f->next_entry = entry;
}

/* Until it is the next row of the slice. False: the scan ends before. */
static bool
go_on_to(BifangFetch *f, int64 entry)
{
	BifangSlice *slice = bifang_scan_slice(f->scan);

	while (entry >= f->next_entry + slice->n - slice->row)
	{
		f->next_entry += slice->n - slice->row;
		if (!bifang_scan_fill(f->scan, f->snap))
			return false;
	}
	slice->row += (int32) (entry - f->next_entry);
	f->next_entry = entry;
	Assert(slice->row >= 0 && slice->row < slice->n);
	return true;
}

static bool
is_near(const BifangFetch *f, int64 ledger_id, int64 entry)
{
	return f->scan != NULL && bifang_scan_worklist(f->scan)->only_ledger == ledger_id &&
		   entry >= f->next_entry - bifang_scan_slice(f->scan)->row &&
		   entry < f->next_entry + BF_BATCH_ROWS;
}

static Copy *
copy_of(BifangFetch *f, int64 ledger_id)
{
	Copy *c;

	bifang_foreach (Copy, known, f->copies)
		if (known->ledger_id == ledger_id)
			return known;
	f->copies = lappend(f->copies, c = palloc(sizeof *c));
	*c = (Copy){ledger_id, 0, -FREE_STARTS * START_ROWS};
	return c;
}

/* The copy grows only by what starts have paid for, so it at most doubles their cost. */
static MinimalTuple
copied_row(BifangFetch *f, MemoryContext cxt, Relation rel, int64 ledger_id, int64 entry,
		   TupleTableSlot *slot)
{
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	Copy *c = copy_of(f, ledger_id);
	const bool grows = entry >= c->n && (c->credit += START_ROWS) > entry - c->n;

	if (grows && c->rows == NULL)
		c->rows = bifang_spill_new();
	MemoryContextSwitchTo(caller);
	if (grows)
		for (start_at(f, cxt, rel, ledger_id, c->n); c->n <= entry && go_on_to(f, c->n); c->n++)
		{
			MinimalTuple tuple;

			store_row(f->scan, rel, slot);
			tuple = ExecCopySlotMinimalTuple(slot);
			bifang_spill_put(c->rows, (uint32) c->n, tuple, tuple->t_len);
			pfree(tuple);
			c->credit--;
		}
	return entry < c->n ? bifang_spill_get(c->rows, (uint32) entry) : NULL;
}

void
bifang_fetch(BifangFetch *f, MemoryContext cxt, Relation rel, int64 ledger_id, int64 entry,
			 TupleTableSlot *slot)
{
	if (!is_near(f, ledger_id, entry) || !go_on_to(f, entry))
	{
		MinimalTuple copied = copied_row(f, cxt, rel, ledger_id, entry, slot);

		if (copied != NULL)
		{
			ExecForceStoreMinimalTuple(copied, slot, true);
			slot->tts_tableOid = RelationGetRelid(rel);
			return;
		}
		start_at(f, cxt, rel, ledger_id, entry);
		if (!go_on_to(f, entry))
			ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
							errmsg("entry " INT64_FORMAT " of ledger " INT64_FORMAT " is missing",
								   entry, ledger_id)));
	}
	store_row(f->scan, rel, slot);
}

void
bifang_fetch_begin(BifangFetch *f, MemoryContext cxt, Relation rel, Snapshot snap)
{
	bifang_fetch_end(f);
	f->snap = RegisterSnapshot(snap);
	f->scan = scan_of_whole_rows(cxt, rel);
	bifang_scan_want_ctids(f->scan, false);
}

int32
bifang_fetch_rows(BifangFetch *f, int64 source, BfRangeSet rows, TupleTableSlot *slot,
				  BifangFetched found, void *arg)
{
	BifangSlice *slice = bifang_scan_slice(f->scan);
	const BfRange *next = rows.ranges;
	int32 n_found = 0;

	bifang_scan_restart_at(f->scan, f->snap, source, rows);
	while (n_found < rows.n && bifang_scan_fill(f->scan, f->snap))
		for (; slice->row < slice->n; slice->row++)
		{
			BifangSource ignored;
			int64 row;

			if (!bifang_ctid_row(&slice->ctids[slice->row], &ignored, &row))
				continue;
			while (next + 1 < rows.ranges + rows.n && next->last < row)
				next++;
			if (row != next->first)
				continue;
			bifang_scan_copy_row(f->scan, ExecStoreAllNullTuple(slot)->tts_values,
								 slot->tts_isnull);
			found(arg, row);
			n_found++;
		}
	bifang_scan_stop(f->scan);
	return n_found;
}

static void
keep_row(void *slot, int64 row)
{
	ExecMaterializeSlot(slot);
}

bool
bifang_fetch_row(BifangFetch *f, int64 source, int64 row, TupleTableSlot *slot)
{
	const BfRangeSet one = {1, &(BfRange){row, row}};

	return bifang_fetch_rows(f, source, one, slot, keep_row, slot) > 0;
}
