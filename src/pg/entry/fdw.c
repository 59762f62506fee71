/*
 * pg/entry/fdw.c: the wrapper's callbacks, and the scan as a plan node.
 */
#include "postgres.h"

#include "executor/executor.h"
#include "foreign/fdwapi.h"
#include "nodes/makefuncs.h"

#include "pg/dml/change/change.h"
#include "pg/dml/hooks.h"
#include "pg/entry/insert.h"
#include "pg/query/planner/analyze.h"
#include "pg/query/executor/explain.h"
#include "pg/query/executor/node.h"
#include "pg/query/executor/parallel.h"
#include "pg/query/planner/plan.h"
#include "pg/query/executor/rows.h"
#include "pg/scan/read/kind.h"
#include "pg/server/pins.h"
#include "pg/server/version.h"
#include "pg/table/write/modify.h"

PG_FUNCTION_INFO_V1(bifang_fdw_handler);

static bool
changes_rows(const PlannedStmt *stmt)
{
	return stmt->commandType == CMD_UPDATE || stmt->commandType == CMD_DELETE ||
		   stmt->hasModifyingCTE;
}

static void
begin_scan(ForeignScanState *node, int eflags)
{
	ForeignScan *plan = (ForeignScan *) node->ss.ps.plan;
	TupleTableSlot *slot = node->ss.ss_ScanTupleSlot;
	BifangScanNode *n = palloc0(sizeof *n);
	const bool changes = changes_rows(node->ss.ps.state->es_plannedstmt);
	BifangPushdown *push = NULL;
	MemoryContext old;

	old = MemoryContextSwitchTo(node->ss.ps.state->es_query_cxt);
	if (plan->fdw_exprs != NIL)
		push = bifang_pushdown_new(plan->fdw_exprs, plan->scan.scanrelid, &node->ss.ps);
	n->scan = bifang_scan_new(node->ss.ps.state->es_query_cxt, node->ss.ss_currentRelation,
							  list_nth(plan->fdw_private, BIFANG_PLAN_ATTRS), push, NULL);
	bifang_scan_want_members(n->scan, list_nth(plan->fdw_private, BIFANG_PLAN_PATHS));
	if (OidIsValid(bifang_scan_user(node)))
		n->scan->options.userid = bifang_scan_user(node);
	n->scan->explain = (eflags & EXEC_FLAG_EXPLAIN_ONLY) != 0;
	n->scan->use.threads = !node->ss.ps.plan->parallel_aware && !IsParallelWorker();
	n->scan->use.pruned = intVal(list_nth(plan->fdw_private, BIFANG_PLAN_PRUNED)) / 1000.0;
	n->scan->use.sparse = boolVal(list_nth(plan->fdw_private, BIFANG_PLAN_SPARSE));
	n->scan->again = bifang_node_expects_rescans(node);
	if ((!n->scan->explain && bifang_lock_begin(node)) || (plan->fsSystemCol && changes))
		bifang_scan_want_ctids(n->scan, changes);
	bifang_pins_begin(node->ss.ps.state->es_snapshot, node->ss.ps.state->es_query_cxt);
	MemoryContextSwitchTo(old);
	n->sieve = bifang_sieve_new(node, n->scan);

	node->fdw_state = n;

	/* Columns that nobody needs stay NULL in the slot for the whole scan. */
	memset(slot->tts_isnull, true, (size_t) slot->tts_tupleDescriptor->natts);
	memset(slot->tts_values, 0, (size_t) slot->tts_tupleDescriptor->natts * sizeof(Datum));
	/* Rows that a running statement has buffered can be written out now, in parallel mode not any
	 * more; a worker could not see them otherwise. */
	if (node->ss.ps.state->es_plannedstmt->parallelModeNeeded && !IsParallelWorker() &&
		!n->scan->explain)
		bifang_modify_flush(0);
}

static void
rescan(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;

	/* Whatever was read so far is forgotten; the worklist stays, for the statement's snapshot does.
	 * Values of searches are taken anew at the next row. */
	n->started = false;
	n->scan->slice.row = 0;
	n->scan->slice.n = 0;
}

static void
end_scan(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;

	if (n != NULL)
	{
		bifang_scan_stop(n->scan);
		bifang_lock_end(node);
		if (n->scan->work != NULL && n->scan->work->at_end != NULL)
			n->scan->work->at_end(n->scan->work);
		MemoryContextDelete(n->scan->cxt);
		if (n->shared_plan != NULL)
			dsm_detach(n->shared_plan);
	}
	node->fdw_state = NULL;
}

Datum
bifang_fdw_handler(PG_FUNCTION_ARGS)
{
	FdwRoutine *r = makeNode(FdwRoutine);

	(void) fcinfo;
	r->GetForeignRelSize = bifang_overlay_rel_size;
	r->GetForeignPaths = bifangGetForeignPaths;
	r->GetForeignPlan = bifangGetForeignPlan;
	r->BeginForeignScan = begin_scan;
	r->IterateForeignScan = bifangIterateForeignScan;
	r->ReScanForeignScan = rescan;
	r->EndForeignScan = end_scan;
	r->ExplainForeignScan = bifangExplainForeignScan;
	r->IsForeignScanParallelSafe = bifangIsForeignScanParallelSafe;
	r->EstimateDSMForeignScan = bifangEstimateDSMForeignScan;
	r->InitializeDSMForeignScan = bifangInitializeDSMForeignScan;
	r->ReInitializeDSMForeignScan = bifangReInitializeDSMForeignScan;
	r->InitializeWorkerForeignScan = bifangInitializeWorkerForeignScan;
	r->ShutdownForeignScan = bifangShutdownForeignScan;
	r->AnalyzeForeignTable = bifangAnalyzeForeignTable;
	r->ImportForeignSchema = bifangImportForeignSchema;

	r->GetForeignRowMarkType = bifangGetForeignRowMarkType;
	r->RefetchForeignRow = bifangRefetchForeignRow;
	r->RecheckForeignScan = bifangRecheckForeignScan;

	r->IsForeignRelUpdatable = bifangIsForeignRelUpdatable;
	r->AddForeignUpdateTargets = bifangAddForeignUpdateTargets;
	r->PlanForeignModify = bifangPlanForeignModify;
	r->BeginForeignModify = bifangBeginForeignModify;
	r->ExecForeignInsert = bifangExecForeignInsert;
	r->ExecForeignUpdate = bifangExecForeignUpdate;
	r->ExecForeignDelete = bifangExecForeignDelete;
	r->EndForeignModify = bifangEndForeignModify;
	r->BeginForeignInsert = bifangBeginForeignInsert;
	r->EndForeignInsert = bifangEndForeignModify;
	r->ExplainForeignModify = bifangExplainForeignModify;
	r->ExecForeignTruncate = bifangExecForeignTruncate;
	PG_RETURN_POINTER(r);
}
