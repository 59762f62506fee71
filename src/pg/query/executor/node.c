/*
 * pg/query/executor/node.c: see node.h.
 */
#include "pg/query/executor/node.h"

#include "foreign/fdwapi.h"

#include "pg/query/planner/plan.h"

BifangScanNode *
bifang_node_of(PlanState *ps)
{
	ForeignScanState *node = (ForeignScanState *) ps;

	return IsA(ps, ForeignScanState) && node->fdwroutine->GetForeignPlan == bifangGetForeignPlan
			   ? node->fdw_state
			   : NULL;
}

/* The subqueries of the topmost node run once. Every parallel scan depends on a parameter of its
 * Gather, whether or not that runs again. */
bool
bifang_node_expects_rescans(const ForeignScanState *node)
{
	const Plan *plan = node->ss.ps.plan;
	Bitmapset *changing = bms_copy(plan->extParam);
	ListCell *subquery;
	ListCell *param;

	foreach (subquery, node->ss.ps.state->es_plannedstmt->planTree->initPlan)
		foreach (param, lfirst_node(SubPlan, subquery)->setParam)
			changing = bms_del_member(changing, lfirst_int(param));
	return bms_num_members(changing) > plan->parallel_aware;
}

bool
bifang_node_next_batch(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;
	bool found;

	if (!n->started)
	{
		/* The first row, or the first after a rescan: parameters have their values now. */
		bifang_scan_restart(n->scan);
		n->started = true;
		if (n->before_reading != NULL)
			n->before_reading(n->before_reading_arg, n->scan);
		n->before_reading = NULL;
	}
	found = bifang_scan_next_batch(n->scan, node->ss.ps.state->es_snapshot);
	n->filtered = false;
	return found;
}

bool
bifang_node_take_batch(ForeignScanState *node)
{
	bool found;

	if (node->ss.ps.instrument != NULL)
		InstrStartNode(node->ss.ps.instrument);
	found = bifang_node_next_batch(node);
	if (node->ss.ps.instrument != NULL)
		InstrStopNode(node->ss.ps.instrument, 0);
	return found;
}

void
bifang_node_count(ForeignScanState *node, int64 seen, int64 passed)
{
	if (node->ss.ps.instrument != NULL)
		InstrUpdateTupleCount(node->ss.ps.instrument, passed);
	InstrCountFiltered1(node, seen - passed);
}

bool
bifang_node_fill(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;

	while (!n->started || !bifang_scan_next_slice(n->scan))
	{
		if (!bifang_node_next_batch(node))
			return false;
		n->filtered = bifang_sieve_batch(n->sieve);
	}
	return true;
}
