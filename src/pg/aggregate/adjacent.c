/*
 * pg/aggregate/adjacent.c: sorts the node's rows where a group has several; see internal.h.
 */
#include "pg/aggregate/internal.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "optimizer/tlist.h"

List *
bifang_adjacent_plan(const PathTarget *target, List *keys)
{
	List *plan = NIL;

	for (int i = 0; i < list_length(target->exprs); i++)
	{
		const Index ref = get_pathtarget_sortgroupref(target, i);
		const SortGroupClause *key = ref == 0 ? NULL : get_sortgroupref_clause_noerr(ref, keys);

		if (key != NULL)
			plan = lappend(plan, list_make3_oid((Oid) i + 1, key->sortop,
												exprCollation(list_nth(target->exprs, i))));
	}
	return plan;
}

Tuplesortstate *
bifang_adjacent_sort(const List *plan, TupleDesc desc)
{
	const int n = list_length(plan);
	AttrNumber *columns = palloc(sizeof *columns * (Size) n);
	Oid *operators = palloc(sizeof *operators * (Size) n);
	Oid *collations = palloc(sizeof *collations * (Size) n);
	bool *nulls_first = palloc0(sizeof *nulls_first * (Size) n);

	for (int i = 0; i < n; i++)
	{
		columns[i] = (AttrNumber) linitial_oid(list_nth(plan, i));
		operators[i] = lsecond_oid(list_nth(plan, i));
		collations[i] = lthird_oid(list_nth(plan, i));
	}
	return tuplesort_begin_heap(desc, n, columns, operators, collations, nulls_first, work_mem,
								NULL, TUPLESORT_NONE);
}
