/*
 * pg/scan/source/lake/net_changes.c: see net_changes.h.
 */
#include "pg/scan/source/lake/net_changes.h"

#include "catalog/pg_operator.h"
#include "catalog/pg_type.h"
#include "common/hashfn.h"
#include "executor/tuptable.h"
#include "miscadmin.h"
#include "utils/datum.h"
#include "utils/memutils.h"
#include "utils/tuplesort.h"
#include "utils/tuplestore.h"

#include "pg/server/version.h"

/* The columns of a sorted item. All rows begin with the same bytes, so a hash leads the key. */
enum
{
	HASH,
	WEIGHT,
	ROW,
	N_COLUMNS
};

struct BifangNetChanges
{
	MemoryContext cxt;
	TupleDesc desc;
	Tuplesortstate *sort;
	TupleTableSlot *in;
	TupleTableSlot *first; /* of the equal items that are being counted */
	TupleTableSlot *next;
	Tuplestorestate *added; /* rows that wait until all removed ones are out */
	BifangChangeSink sink;
	void *arg;
};

BifangNetChanges *
bifang_net_changes_begin(void)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang net changes", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	BifangNetChanges *net = palloc0(sizeof *net);

	net->cxt = cxt;
	net->desc = CreateTemplateTupleDesc(N_COLUMNS);
	TupleDescInitEntry(net->desc, HASH + 1, "hash", INT4OID, -1, 0);
	TupleDescInitEntry(net->desc, WEIGHT + 1, "weight", INT4OID, -1, 0);
	TupleDescInitEntry(net->desc, ROW + 1, "row", BYTEAOID, -1, 0);
	bifang_finish_descriptor(net->desc);
	net->sort = tuplesort_begin_heap(net->desc, 2, (AttrNumber[]){HASH + 1, ROW + 1},
									 (Oid[]){Int4LessOperator, ByteaLessOperator},
									 (Oid[]){InvalidOid, InvalidOid}, (bool[]){false, false},
									 work_mem, NULL, TUPLESORT_NONE);
	net->in = MakeSingleTupleTableSlot(net->desc, &TTSOpsVirtual);
	net->first = MakeSingleTupleTableSlot(net->desc, &TTSOpsMinimalTuple);
	net->next = MakeSingleTupleTableSlot(net->desc, &TTSOpsMinimalTuple);
	net->added = tuplestore_begin_heap(false, false, work_mem);
	MemoryContextSwitchTo(caller);
	return net;
}

void
bifang_net_changes_put(void *arg, Datum row, int32 weight)
{
	BifangNetChanges *net = arg;
	const char *bytes = DatumGetPointer(row);

	ExecClearTuple(net->in);
	memset(net->in->tts_isnull, false, N_COLUMNS * sizeof(bool));
	net->in->tts_values[HASH] =
		Int32GetDatum((int32) hash_bytes((const unsigned char *) bytes, (int) VARSIZE(bytes)));
	net->in->tts_values[WEIGHT] = Int32GetDatum(weight);
	net->in->tts_values[ROW] = row;
	tuplesort_puttupleslot(net->sort, ExecStoreVirtualTuple(net->in));
}

static Datum
column_of(TupleTableSlot *item, int column)
{
	slot_getallattrs(item);
	return item->tts_values[column];
}

/* The item is valid until the next call. */
static bool
read_next(const BifangNetChanges *net)
{
	CHECK_FOR_INTERRUPTS();
	return tuplesort_gettupleslot(net->sort, true, false, net->next, NULL);
}

static bool
next_equals_first(const BifangNetChanges *net)
{
	return datumIsEqual(column_of(net->first, ROW), column_of(net->next, ROW), false, -1);
}

/* Passes on the row of `first` as often as its weights sum up to. */
static void
pass_on(const BifangNetChanges *net, int64 sum)
{
	for (int64 i = 0; i < Max(sum, -sum); i++)
	{
		CHECK_FOR_INTERRUPTS();
		if (sum < 0)
			net->sink(net->arg, column_of(net->first, ROW), -1);
		else
			tuplestore_puttupleslot(net->added, net->first);
	}
}

void
bifang_net_changes_end(BifangNetChanges *net, BifangChangeSink sink, void *arg)
{
	net->sink = sink;
	net->arg = arg;
	tuplesort_performsort(net->sort);
	for (bool has_next = read_next(net); has_next;)
	{
		int64 sum = 0;

		ExecCopySlot(net->first, net->next);
		do
			sum += DatumGetInt32(column_of(net->next, WEIGHT));
		while ((has_next = read_next(net)) && next_equals_first(net));
		pass_on(net, sum);
	}
	tuplesort_end(net->sort);
	while (tuplestore_gettupleslot(net->added, true, false, net->next))
	{
		CHECK_FOR_INTERRUPTS();
		sink(arg, column_of(net->next, ROW), 1);
	}
	tuplestore_end(net->added);
	MemoryContextDelete(net->cxt);
}
