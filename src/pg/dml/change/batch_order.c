/*
 * pg/dml/change/batch_order.c: the input of a large DELETE or UPDATE, in the order of its places.
 *
 * A join that spills, or that has the target in its table, gives rows from all over the target.
 * Each would need a record of its own instead of a bit, and every later one would pass those
 * records. So the rows are watched as they come. Once they prove scattered, the rest of them is
 * sorted.
 */
#include "pg/dml/change/internal.h"

#include "catalog/pg_operator.h"
#include "executor/executor.h"
#include "miscadmin.h"

#include "pg/server/version.h"

/* The ctid as one number, whose upper part is the block. */
static int64
ctid_of(const BifangRowOrder *o, TupleTableSlot *row)
{
	bool isnull;
	const ItemPointerData *ctid =
		(ItemPointer) DatumGetPointer(slot_getattr(row, o->ctid, &isnull));

	return isnull ? 0
				  : (int64) ItemPointerGetBlockNumberNoCheck(ctid) << 16 |
						ItemPointerGetOffsetNumberNoCheck(ctid);
}

/* The low bits of the table's id come first, which suffices to keep most partitions apart. */
static int64
place_of(const BifangRowOrder *o, TupleTableSlot *row)
{
	bool isnull;
	const Oid table = AttributeNumberIsValid(o->table)
						  ? DatumGetObjectId(slot_getattr(row, o->table, &isnull))
						  : InvalidOid;

	return (int64) (table & PG_INT16_MAX) << 48 | ctid_of(o, row);
}

/* The place is one more column, which the slot that reads the sorted rows ignores. */
static void
sort_rest(BifangRowOrder *o, PlanState *input)
{
	TupleDesc columns = ExecGetResultType(input);
	const AttrNumber n = (AttrNumber) columns->natts;
	TupleDesc desc = CreateTemplateTupleDesc(n + 1);
	TupleTableSlot *placed;

	for (AttrNumber i = 1; i <= n; i++)
		TupleDescCopyEntry(desc, i, columns, i);
	TupleDescInitEntry(desc, (AttrNumber) (n + 1), NULL, INT8OID, -1, 0);
	bifang_finish_descriptor(desc);
	placed = ExecInitExtraTupleSlot(input->state, desc, &TTSOpsVirtual);
	o->slot = ExecInitExtraTupleSlot(input->state, columns, &TTSOpsMinimalTuple);
	o->sorted = tuplesort_begin_heap(desc, 1, &(AttrNumber){(int16) (n + 1)},
									 (Oid[]){Int8LessOperator}, (Oid[]){InvalidOid},
									 (bool[]){false}, maintenance_work_mem, NULL, TUPLESORT_NONE);
	for (TupleTableSlot *row = ExecProcNode(input); !TupIsNull(row); row = ExecProcNode(input))
	{
		slot_getallattrs(row);
		memcpy(ExecClearTuple(placed)->tts_values, row->tts_values, (Size) n * sizeof(Datum));
		memcpy(placed->tts_isnull, row->tts_isnull, (Size) n * sizeof(bool));
		placed->tts_values[n] = Int64GetDatum(place_of(o, row));
		placed->tts_isnull[n] = false;
		tuplesort_puttupleslot(o->sorted, ExecStoreVirtualTuple(placed));
	}
	tuplesort_performsort(o->sorted);
}

TupleTableSlot *
bifang_row_order_next(BifangRowOrder *o, PlanState *input)
{
	if (o->sorted == NULL && bf_scatter_wants_sort(&o->scatter))
		sort_rest(o, input);
	if (o->sorted == NULL)
		return ExecProcNode(input);
	return tuplesort_gettupleslot(o->sorted, true, false, o->slot, NULL) ? o->slot : NULL;
}

void
bifang_row_order_watch(BifangRowOrder *o, TupleTableSlot *row)
{
	bf_scatter_add(&o->scatter, ctid_of(o, row) >> 16);
}
