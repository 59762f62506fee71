/*
 * pg/entry/fdw.c: the wrapper's callbacks.
 */
#include "postgres.h"

#include "executor/executor.h"

#include "pg/dml/change/statements.h"
#include "pg/dml/hooks.h"
#include "pg/entry/internal.h"
#include "pg/facade/ctid_ranges.h"
#include "pg/facade/sample.h"
#include "pg/query/fdw.h"
#include "pg/scan/read/kind.h"
#include "pg/table/write/modify.h"

PG_FUNCTION_INFO_V1(bifang_fdw_handler);

static void
size_scan(PlannerInfo *root, RelOptInfo *rel, Oid relid)
{
	bifang_resolve_ctid_ranges(root, rel);
	bifang_sample_plan(root, rel);
	bifang_overlay_rel_size(root, rel, relid);
}

static void
begin_scan(ForeignScanState *node, int eflags)
{
	const bool runs = (eflags & EXEC_FLAG_EXPLAIN_ONLY) == 0;

	bifang_node_begin(node, eflags, runs && bifang_lock_begin(node));
	if (runs)
		bifang_overlay_begin_scan(node);
	/* Rows that a running statement has buffered can be written out now, in parallel mode not any
	 * more; a worker could not see them otherwise. */
	if (runs && node->ss.ps.state->es_plannedstmt->parallelModeNeeded && !IsParallelWorker())
		bifang_modify_flush(0);
}

static void
end_scan(ForeignScanState *node)
{
	if (node->fdw_state == NULL)
		return;
	bifang_node_end(node);
	bifang_lock_end(node);
}

Datum
bifang_fdw_handler(PG_FUNCTION_ARGS)
{
	FdwRoutine *r = makeNode(FdwRoutine);

	r->GetForeignRelSize = size_scan;
	r->GetForeignPaths = bifangGetForeignPaths;
	r->GetForeignPlan = bifangGetForeignPlan;
	r->BeginForeignScan = begin_scan;
	r->IterateForeignScan = bifangIterateForeignScan;
	r->ReScanForeignScan = bifangReScanForeignScan;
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
