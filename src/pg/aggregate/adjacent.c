/*
 * pg/aggregate/adjacent.c: sorts the node's rows where a group has several; see internal.h.
 *
 * A last column numbers the rows, so the states of a group keep their order, which floats need.
 */
#include "pg/aggregate/internal.h"

#include "catalog/pg_operator.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "optimizer/tlist.h"
#include "utils/tuplesort.h"

struct BifangAdjacent
{
	MemoryContext cxt;
	Tuplesortstate *sort;
	TupleTableSlot *in;
	TupleTableSlot *out;
	int64 n_rows;
	bool sorted;
};

List *
bifang_adjacent_plan(const PathTarget *target, List *keys)
{
	List *plan = NIL;

	for (int i = 0; i < list_length(target->exprs); i++)
	{
		const Index ref = get_pathtarget_sortgroupref(target, i);
		const SortGroupClause *key = ref == 0 ? NULL : get_sortgroupref_clause_noerr(ref, keys);

		if (key != NULL)
			plan = lappend(plan, list_make4_oid((Oid) i + 1, key->sortop,
												exprCollation(list_nth(target->exprs, i)),
												key->nulls_first));
	}
	return plan;
}

static Tuplesortstate *
begin_sort(const List *plan, TupleDesc desc)
{
	const int n = list_length(plan) + 1;
	AttrNumber *columns = palloc(sizeof *columns * (Size) n);
	Oid *operators = palloc(sizeof *operators * (Size) n);
	Oid *collations = palloc0(sizeof *collations * (Size) n);
	bool *nulls_first = palloc0(sizeof *nulls_first * (Size) n);

	for (int i = 0; i < n - 1; i++)
	{
		columns[i] = (AttrNumber) linitial_oid(list_nth(plan, i));
		operators[i] = lsecond_oid(list_nth(plan, i));
		collations[i] = lthird_oid(list_nth(plan, i));
		nulls_first[i] = lfourth_oid(list_nth(plan, i)) != 0;
	}
	columns[n - 1] = (AttrNumber) desc->natts;
	operators[n - 1] = Int8LessOperator;
	return tuplesort_begin_heap(desc, n, columns, operators, collations, nulls_first, work_mem,
								NULL, TUPLESORT_NONE);
}

BifangAdjacent *
bifang_adjacent_begin(MemoryContext parent, const List *plan, TupleDesc desc)
{
	MemoryContext cxt = AllocSetContextCreate(parent, "bifang states", ALLOCSET_SMALL_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	TupleDesc numbered = CreateTemplateTupleDesc(desc->natts + 1);
	BifangAdjacent *a = palloc(sizeof *a);

	for (int i = 1; i <= desc->natts; i++)
		TupleDescCopyEntry(numbered, (AttrNumber) i, desc, (AttrNumber) i);
	TupleDescInitEntry(numbered, (AttrNumber) numbered->natts, NULL, INT8OID, -1, 0);
	*a = (BifangAdjacent){cxt, begin_sort(plan, numbered),
						  MakeSingleTupleTableSlot(numbered, &TTSOpsVirtual),
						  MakeSingleTupleTableSlot(numbered, &TTSOpsMinimalTuple)};
	MemoryContextSwitchTo(old);
	return a;
}

void
bifang_adjacent_put(BifangAdjacent *a, const TupleTableSlot *row)
{
	const Size n = (Size) row->tts_tupleDescriptor->natts;

	ExecClearTuple(a->in);
	memcpy(a->in->tts_values, row->tts_values, n * sizeof(Datum));
	memcpy(a->in->tts_isnull, row->tts_isnull, n * sizeof(bool));
	a->in->tts_values[n] = Int64GetDatum(a->n_rows++);
	a->in->tts_isnull[n] = false;
	tuplesort_puttupleslot(a->sort, ExecStoreVirtualTuple(a->in));
}

TupleTableSlot *
bifang_adjacent_next(BifangAdjacent *a)
{
	if (!a->sorted)
		tuplesort_performsort(a->sort);
	a->sorted = true;
	return tuplesort_gettupleslot(a->sort, true, false, a->out, NULL) ? a->out : NULL;
}

void
bifang_adjacent_end(BifangAdjacent *a)
{
	tuplesort_end(a->sort);
	MemoryContextDelete(a->cxt);
}
