/*
 * pg/server/custom.c: see custom.h.
 */
#include "pg/server/custom.h"

#include "nodes/makefuncs.h"

CustomPath *
bifang_custom_path_over(Path *below, const CustomPathMethods *methods)
{
	CustomPath *custom = makeNode(CustomPath);

	custom->path = *below;
	custom->path.type = T_CustomPath;
	custom->path.pathtype = T_CustomScan;
	custom->custom_paths = list_make1(below);
	custom->methods = methods;
	return custom;
}

Plan *
bifang_custom_over(Plan *below, List *tlist, List *private, const CustomScanMethods *methods)
{
	CustomScan *plan = makeNode(CustomScan);

	Assert(list_length(below->targetlist) >= list_length(tlist));
	outerPlan(plan) = below;
	plan->scan.plan.targetlist = tlist;
	plan->custom_scan_tlist = copyObject(tlist);
	plan->custom_private = private;
	plan->methods = methods;
	return &plan->scan.plan;
}

/* INSERT insists on a constant NULL for each dropped or generated column. */
Expr *
bifang_custom_column(int varno, TargetEntry *below)
{
	return IsA(below->expr, Const) && ((const Const *) below->expr)->constisnull
			   ? below->expr
			   : (Expr *) makeVarFromTargetEntry(varno, below);
}

void
bifang_custom_cover(CustomScan *scan, Plan *below, const CustomScanMethods *methods)
{
	Plan *own = &scan->scan.plan;
	ListCell *lc;

	*own = *below;
	own->type = T_CustomScan;
	own->targetlist = own->qual = NIL;
	own->lefttree = below;
	own->righttree = NULL;
	own->parallel_safe = own->async_capable = false;
	scan->methods = methods;
	foreach (lc, below->targetlist)
	{
		TargetEntry *inner = flatCopyTargetEntry(lfirst(lc));
		TargetEntry *outer = flatCopyTargetEntry(lfirst(lc));

		inner->expr = (Expr *) makeVarFromTargetEntry(OUTER_VAR, lfirst(lc));
		outer->expr = bifang_custom_column(INDEX_VAR, lfirst(lc));
		scan->custom_scan_tlist = lappend(scan->custom_scan_tlist, inner);
		own->targetlist = lappend(own->targetlist, outer);
	}
}

/* By position. The node's projection goes by expressions, and above grouping sets equal ones, even
 * constants, can have different values. */
TupleTableSlot *
bifang_custom_pass(CustomScanState *node, TupleTableSlot *row)
{
	TupleTableSlot *slot = ExecClearTuple(node->ss.ss_ScanTupleSlot);
	int n = slot->tts_tupleDescriptor->natts;

	ResetExprContext(node->ss.ps.ps_ExprContext);
	if (TupIsNull(row))
		return slot;
	slot_getsomeattrs(row, n);
	memcpy(slot->tts_values, row->tts_values, n * sizeof(Datum));
	memcpy(slot->tts_isnull, row->tts_isnull, n * sizeof(bool));
	return ExecStoreVirtualTuple(slot);
}
