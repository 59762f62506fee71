/*
 * pg/query/executor/node.c: see node.h.
 */
#include "pg/query/executor/internal.h"

#include "pg/query/fdw.h"
#include "pg/query/planner/plan.h"
#include "pg/server/cursor.h"
#include "pg/server/pins.h"
#include "pg/server/version.h"

BifangScan *
bifang_scan_of(PlanState *ps)
{
	ForeignScanState *node = (ForeignScanState *) ps;

	return IsA(ps, ForeignScanState) && node->fdwroutine->GetForeignPlan == bifangGetForeignPlan &&
				   node->fdw_state != NULL
			   ? ((BifangScanNode *) node->fdw_state)->scan
			   : NULL;
}

/* The subqueries of the topmost node and of its outer inputs run once. Every parallel scan depends
 * on a parameter of its Gather, whether or not that runs again. Every scan below an INSERT depends
 * on the parameter of rechecks, which an INSERT never makes. */
static bool
expects_rescans(const ForeignScanState *node)
{
	const Plan *plan = node->ss.ps.plan;
	const Plan *root = node->ss.ps.state->es_plannedstmt->planTree;
	Bitmapset *changing = bms_copy(plan->extParam);
	ListCell *subquery;
	ListCell *param;

	if (IsA(root, ModifyTable) && ((const ModifyTable *) root)->operation == CMD_INSERT)
		changing = bms_del_member(changing, ((const ModifyTable *) root)->epqParam);
	for (const Plan *top = root; top != NULL;
		 top = IsA(top, SubqueryScan) ? ((const SubqueryScan *) top)->subplan : top->lefttree)
		foreach (subquery, top->initPlan)
			foreach (param, lfirst_node(SubPlan, subquery)->setParam)
				changing = bms_del_member(changing, lfirst_int(param));
	return bms_num_members(changing) > plan->parallel_aware;
}

static bool
changes_rows(const PlannedStmt *stmt)
{
	return stmt->commandType == CMD_UPDATE || stmt->commandType == CMD_DELETE ||
		   stmt->hasModifyingCTE;
}

static BifangScan *
new_scan(ForeignScanState *node, int eflags)
{
	ForeignScan *plan = (ForeignScan *) node->ss.ps.plan;
	BifangPushdown *push = NULL;
	BifangScanUse *use;
	BifangScan *s;

	if (plan->fdw_exprs != NIL)
		push = bifang_pushdown_new(plan->fdw_exprs, plan->scan.scanrelid, &node->ss.ps);
	s = bifang_scan_new(node->ss.ps.state->es_query_cxt, node->ss.ss_currentRelation,
						list_nth(plan->fdw_private, BIFANG_PLAN_ATTRS), push, NULL);
	bifang_scan_want_members(s, list_nth(plan->fdw_private, BIFANG_PLAN_PATHS));
	if (OidIsValid(bifang_scan_user(node)))
		bifang_scan_read_as(s, bifang_scan_user(node));
	if ((eflags & EXEC_FLAG_EXPLAIN_ONLY) != 0)
		bifang_scan_set_purpose(s, BIFANG_SCAN_EXPLAIN);
	if (expects_rescans(node))
		bifang_scan_set_purpose(s, BIFANG_SCAN_RESCANS);
	use = bifang_scan_use(s);
	use->threads = !node->ss.ps.plan->parallel_aware && !IsParallelWorker();
	use->explains = node->ss.ps.state->es_instrument != 0;
	use->pruned = intVal(list_nth(plan->fdw_private, BIFANG_PLAN_PRUNED)) / 1000.0;
	use->sparse = boolVal(list_nth(plan->fdw_private, BIFANG_PLAN_SPARSE));
	return s;
}

void
bifang_node_begin(ForeignScanState *node, int eflags, bool locks_rows)
{
	EState *estate = node->ss.ps.state;
	TupleTableSlot *slot = node->ss.ss_ScanTupleSlot;
	const bool changes = changes_rows(estate->es_plannedstmt);
	MemoryContext old = MemoryContextSwitchTo(estate->es_query_cxt);
	BifangScanNode *n = palloc0(sizeof *n);

	n->scan = new_scan(node, eflags);
	n->slice = bifang_scan_slice(n->scan);
	n->may_pause = bifang_starts_client_portal();
	n->sampler = bifang_sampler_new(node, n->scan);
	if (locks_rows || (((ForeignScan *) node->ss.ps.plan)->fsSystemCol && changes))
		bifang_scan_want_ctids(n->scan, changes);
	bifang_pins_begin(estate->es_snapshot, estate->es_query_cxt);
	MemoryContextSwitchTo(old);
	n->sieve = bifang_sieve_new(node, n->scan);
	node->fdw_state = n;

	/* Columns that nobody needs stay NULL in the slot for the whole scan. */
	memset(slot->tts_isnull, true, (size_t) slot->tts_tupleDescriptor->natts);
	memset(slot->tts_values, 0, (size_t) slot->tts_tupleDescriptor->natts * sizeof(Datum));
}

BifangScan *
bifang_node_overlaid_scan(const ForeignScanState *node)
{
	const List *private = ((const ForeignScan *) node->ss.ps.plan)->fdw_private;

	return boolVal(list_nth(private, BIFANG_PLAN_OVERLAID))
			   ? ((const BifangScanNode *) node->fdw_state)->scan
			   : NULL;
}

void
bifangReScanForeignScan(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;

	/* Whatever was read so far is forgotten; the worklist stays, for the statement's snapshot does.
	 * Values of searches are taken anew at the next row. */
	n->started = false;
	n->slice->row = 0;
	n->slice->n = 0;
}

void
bifang_node_end(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;
	const BifangWorklist *w = bifang_scan_worklist(n->scan);

	bifang_scan_stop(n->scan);
	bifang_scan_tell_left_out(n->scan);
	if (w != NULL && w->at_end != NULL)
		w->at_end(w);
	bifang_scan_free(n->scan);
	if (n->shared_plan != NULL)
		dsm_detach(n->shared_plan);
	node->fdw_state = NULL;
}

void
bifang_node_before_reading(ForeignScanState *node, void (*call)(void *arg, BifangScan *scan),
						   void *arg)
{
	BifangScanNode *n = node->fdw_state;

	n->before_reading = call;
	n->before_reading_arg = arg;
}

static bool
read_batch(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;

	if (!n->started)
	{
		/* The first row, or the first after a rescan: parameters have their values now. */
		if (!n->has_run)
			bifang_node_watch_values(node);
		n->has_run = true;
		n->checked_fetch = n->run != NULL ? n->run->fetches : 0;
		bifang_scan_restart(n->scan);
		if (n->sampler != NULL)
			bifang_sampler_restart(n->sampler);
		n->started = true;
		if (n->before_reading != NULL)
			n->before_reading(n->before_reading_arg, n->scan);
		n->before_reading = NULL;
	}
	return bifang_scan_next_batch(n->scan, node->ss.ps.state->es_snapshot);
}

bool
bifang_node_fill(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;

	while (!n->started || !bifang_scan_next_slice(n->scan))
	{
		if (!read_batch(node))
			return false;
		bifang_sieve_batch(n->sieve);
		if (n->sampler != NULL)
			bifang_sampler_narrow(n->sampler);
		if (n->has_resumed)
			bifang_node_drop_passed(node);
	}
	return true;
}
