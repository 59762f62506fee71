/*
 * pg/query/executor/rows.c: a scan's rows into the executor, one a call; see query/fdw.h.
 */
#include "pg/query/fdw.h"

#include "pg/facade/ctid_ranges.h"
#include "pg/query/executor/internal.h"
#include "pg/server/version.h"

/* How many rows before its use an entry of a large dictionary is sent for, and what is large. */
#define ROWS_AHEAD 2
#define NEAR_ENTRIES_MAX 1024

static bool
lies_far(const BifangScan *s, const BifangColumn *c)
{
	const BfVector *v = c->vector < 0 ? NULL : &bifang_scan_batch(s)->cols[c->vector];

	return v != NULL && v->form == BF_VEC_DICT && v->dict->n > NEAR_ENTRIES_MAX;
}

/* Columns without NULLs are marked so in the slot once, not for every row. */
static void
prepare_moves(BifangScanNode *n, TupleTableSlot *slot)
{
	const BifangScan *s = n->scan;
	int32 n_columns;
	const BifangColumn *columns = bifang_scan_columns(s, &n_columns);
	uint32 last = n->n_moves = (uint32) n_columns;

	if (n->moves == NULL)
		n->moves = MemoryContextAlloc(bifang_scan_context(s), n->n_moves * sizeof *n->moves);
	n->n_with_nulls = n->n_far = 0;
	for (const BifangColumn *c = columns; c < columns + n_columns; c++)
	{
		n->moves[c->has_nulls ? n->n_with_nulls++ : --last] =
			(BifangMove){c->values, &slot->tts_values[c->attnum - 1], c->isnull,
						 &slot->tts_isnull[c->attnum - 1]};
		slot->tts_isnull[c->attnum - 1] = false;
		if (n->n_far < lengthof(n->far) && lies_far(s, c))
			n->far[n->n_far++] = c->values;
	}
	Assert(last == n->n_with_nulls);
}

static pg_noinline bool
fill_scan(ForeignScanState *node, BifangScanNode *n)
{
	MemoryContext scratch = node->ss.ps.ps_ExprContext->ecxt_per_tuple_memory;
	MemoryContext old = MemoryContextSwitchTo(scratch);
	bool found;

	Assert(TTS_IS_HEAPTUPLE(node->ss.ss_ScanTupleSlot));
	ExecClearTuple(node->ss.ss_ScanTupleSlot);
	MemoryContextReset(scratch);
	found = bifang_node_fill(node);
	MemoryContextSwitchTo(old);
	if (found)
		prepare_moves(n, node->ss.ss_ScanTupleSlot);
	return found;
}

/* The next row's Datums into the scan's slot; false: there is none, and the slot is empty. */
static pg_attribute_always_inline bool
store_row(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;
	BifangSlice *slice = n->slice;
	TupleTableSlot *slot = node->ss.ss_ScanTupleSlot;
	const BifangMove *moves;
	uint32 n_moves, n_with_nulls;
	int32 row;

	/* Somebody above may have made a tuple of the last row; else there is nothing to clear. */
	if (unlikely(((HeapTupleTableSlot *) slot)->tuple != NULL))
		ExecClearTuple(slot);
	if (unlikely(n->run != NULL) && (n->run->sets_settings || n->checked_fetch != n->run->fetches))
		bifang_node_check_values(node);
	if (unlikely(slice->row >= slice->n) && !fill_scan(node, n))
		return false;
	row = slice->row++;
	moves = n->moves;
	n_moves = n->n_moves;
	n_with_nulls = n->n_with_nulls;
	if (unlikely(slice->ctids != NULL))
		slot->tts_tid = slice->ctids[row];
	else
		bifang_set_placeholder_ctid(slot);
	for (uint32 i = 0; i < n->n_far && row + ROWS_AHEAD < slice->n; i++)
		__builtin_prefetch(DatumGetPointer(n->far[i][row + ROWS_AHEAD]));
	for (uint32 i = 0; i < n_with_nulls; i++)
		*moves[i].null = moves[i].nulls[row];
	for (uint32 i = 0; i < n_moves; i++)
		*moves[i].value = moves[i].values[row];
	slot->tts_flags &= ~TTS_FLAG_EMPTY;
	slot->tts_nvalid = (AttrNumber) slot->tts_tupleDescriptor->natts;
	return true;
}

TupleTableSlot *
bifangIterateForeignScan(ForeignScanState *node)
{
	(void) store_row(node);
	return node->ss.ss_ScanTupleSlot;
}
