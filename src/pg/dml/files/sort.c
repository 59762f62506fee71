/*
 * pg/dml/files/sort.c: batches in, the same rows out in the table's order.
 *
 * The server sorts, so what does not fit into memory goes where temp_tablespaces says, counts for
 * temp_file_limit, and is cleared away after a crash. To it a row is a bytea
 * (lake/write/input_rows.h).
 *
 * It is the one column of a tuple: a sort of Datums does not count their bytes in PostgreSQL 18.
 */
#include "pg/dml/files/sort.h"

#include "catalog/pg_operator.h"
#include "catalog/pg_type.h"
#include "executor/tuptable.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/tuplesort.h"

#include "pg/server/error.h"
#include "pg/server/version.h"
#include "vec/packed.h"

/* A batch of wide rows ends early. */
#define BATCH_BYTES ((Size) 1 << 20)

struct BifangSort
{
	BfArena *arena;
	const BfIceSortOrder *order; /* borrowed; NULL: by group */
	Tuplesortstate *sort;
	TupleTableSlot *slot;
	bool sorted;
	bool pending;	/* the slot has an item that was not handed out */
	BfValue number; /* of the next row */
	BfBuffer *item;
	BfBatch *batch;
	BfInputRow *places; /* of its rows */
	MemoryContext rows; /* that the batch points into */
};

BifangSort *
bifang_sort_begin(BfArena *a, const BfFileLayout *layout)
{
	const BfSchema *schema = layout->columns.schema;
	BifangSort *s = palloc(sizeof *s);
	TupleDesc desc = CreateTemplateTupleDesc(1);

	*s = (BifangSort){.arena = a, .order = &layout->order, .number = {.type = BF_TYPE(INT64)}};
	s->rows =
		AllocSetContextCreate(CurrentMemoryContext, "bifang sorted rows", ALLOCSET_DEFAULT_SIZES);
	s->places = palloc(sizeof *s->places * BF_BATCH_ROWS);
	TupleDescInitEntry(desc, 1, "item", BYTEAOID, -1, 0);
	bifang_finish_descriptor(desc);
	s->slot = MakeSingleTupleTableSlot(desc, &TTSOpsMinimalTuple);
	s->sort = tuplesort_begin_heap(desc, 1, (AttrNumber[]){1}, (Oid[]){ByteaLessOperator},
								   (Oid[]){InvalidOid}, (bool[]){false},
								   (int) (layout->sort_bytes / 1024), NULL, TUPLESORT_NONE);
	BIFANG_CALL(bf_buffer_new, a, MaxAllocSize, &s->item);
	BIFANG_CALL(bf_batch_new, a, schema->fields, schema->n_fields, &s->batch);
	return s;
}

BifangSort *
bifang_sort_begin_grouped(BfArena *a, const BfFileLayout *layout)
{
	BifangSort *s = bifang_sort_begin(a, layout);

	s->order = NULL;
	return s;
}

void
bifang_sort_put(BifangSort *s, const BfBatch *batch, const BfInputRow *places)
{
	Assert(!s->sorted && batch->n_cols == s->batch->n_cols);
	for (int32 row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
	{
		s->item->len = 0;
		BIFANG_CALL(bf_buffer_u32be, s->item, 0);
		BIFANG_CALL(bf_sort_item_append, s->item, s->order, &s->number, batch, row, &places[row]);
		SET_VARSIZE(s->item->data, s->item->len);
		ExecClearTuple(s->slot);
		s->slot->tts_values[0] = PointerGetDatum(s->item->data);
		s->slot->tts_isnull[0] = false;
		tuplesort_puttupleslot(s->sort, ExecStoreVirtualTuple(s->slot));
	}
}

const BfBatch *
bifang_sort_next(BifangSort *s, int32 group)
{
	MemoryContext caller;
	Size bytes = 0;
	bool isnull;

	if (!s->sorted)
		tuplesort_performsort(s->sort);
	s->sorted = true;
	MemoryContextReset(s->rows);
	bf_packed_clear(s->batch);
	caller = MemoryContextSwitchTo(s->rows);
	while (s->batch->n_rows < BF_BATCH_ROWS && bytes < BATCH_BYTES &&
		   (s->pending || tuplesort_gettupleslot(s->sort, true, false, s->slot, NULL)))
	{
		const bytea *value = DatumGetByteaPP(slot_getattr(s->slot, 1, &isnull));
		Size size = VARSIZE_ANY_EXHDR(value);
		int32 of = s->order == NULL ? (int32) bf_load32be((const uint8 *) VARDATA_ANY(value)) : 0;
		BfView item;

		CHECK_FOR_INTERRUPTS();
		s->pending = of > group;
		if (s->pending)
			break;
		if (of < group)
			continue;
		item = (BfView){memcpy(palloc(size), VARDATA_ANY(value), size), (uint32) size};
		BIFANG_CALL(bf_sort_item_take, s->arena, s->batch, item, &s->places[s->batch->n_rows]);
		bytes += size;
	}
	MemoryContextSwitchTo(caller);
	return s->batch->n_rows > 0 ? s->batch : NULL;
}

const BfInputRow *
bifang_sort_places(const BifangSort *s)
{
	return s->places;
}

void
bifang_sort_end(BifangSort *s)
{
	ExecDropSingleTupleTableSlot(s->slot);
	tuplesort_end(s->sort);
	MemoryContextDelete(s->rows);
}
