/*
 * pg/server/custom.c: see custom.h.
 */
#include "pg/server/custom.h"

#include "executor/executor.h"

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

int
bifang_custom_begin_children(CustomScanState *node, EState *estate, int eflags)
{
	const CustomScan *plan = (const CustomScan *) node->ss.ps.plan;
	const int jit_flags = estate->es_jit_flags;
	ListCell *lc;

	estate->es_jit_flags = 0;
	/* A sort that could rewind would not run an aggregate below it again, which may feed the node.
	 */
	foreach (lc, plan->custom_plans)
		node->custom_ps =
			lappend(node->custom_ps, ExecInitNode(lfirst(lc), estate, eflags & ~EXEC_FLAG_REWIND));
	return jit_flags;
}

void
bifang_custom_rescan_children(CustomScanState *node)
{
	ListCell *lc;

	foreach (lc, node->custom_ps)
	{
		if (node->ss.ps.chgParam != NULL)
			UpdateChangedParamSet(lfirst(lc), node->ss.ps.chgParam);
		ExecReScan(lfirst(lc));
	}
}

void
bifang_custom_end_children(CustomScanState *node)
{
	ListCell *lc;

	foreach (lc, node->custom_ps)
		ExecEndNode(lfirst(lc));
}

TupleTableSlot *
bifang_custom_project(CustomScanState *node, TupleTableSlot *row)
{
	node->ss.ps.ps_ExprContext->ecxt_scantuple = row;
	return node->ss.ps.ps_ProjInfo == NULL || TupIsNull(row) ? row
															 : ExecProject(node->ss.ps.ps_ProjInfo);
}
