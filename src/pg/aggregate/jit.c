/*
 * pg/aggregate/jit.c: lets only the executor's part of a plan's cost decide about JIT.
 *
 * The server compares the whole cost with its thresholds, but compiling does nothing for the work
 * on vectors. It takes about 100 ms and 80 MB.
 */
#include "pg/aggregate/internal.h"

#include "executor/executor.h"
#include "foreign/fdwapi.h"
#include "jit/jit.h"
#include "miscadmin.h"

#include "pg/join/node.h"
#include "pg/scan/planner/plan.h"
#include "pg/server/settings.h"

static ExecutorStart_hook_type next_hook;

typedef struct Share
{
	Cost cost;	 /* of the work on vectors */
	bool is_all; /* the plan leaves the executor only a few rows, or finished groups */
} Share;

static List *
children_of(const Plan *p)
{
	switch (nodeTag(p))
	{
		case T_Append: return ((const Append *) p)->appendplans;
		case T_MergeAppend: return ((const MergeAppend *) p)->mergeplans;
		case T_SubqueryScan: return list_make1(((const SubqueryScan *) p)->subplan);
		default: break;
	}
	return p->lefttree == NULL	  ? NIL
		   : p->righttree == NULL ? list_make1(p->lefttree)
								  : list_make2(p->lefttree, p->righttree);
}

static Share
share_of_scan(const ForeignScan *scan)
{
	if (!OidIsValid(scan->fs_server) ||
		GetFdwRoutineByServerId(scan->fs_server)->GetForeignPlan != bifangGetForeignPlan)
		return (Share){0};
	return (Share){scan->scan.plan.total_cost, list_nth(scan->fdw_private, BIFANG_PLAN_TOP) != NIL};
}

static Share
share_of(const Plan *p)
{
	const CustomScanMethods *methods =
		IsA(p, CustomScan) ? ((const CustomScan *) p)->methods : NULL;
	List *children = children_of(p);
	Share all = {.is_all = list_length(children) == 1 || IsA(p, Append)};
	ListCell *lc;

	check_stack_depth();
	if (IsA(p, ForeignScan))
		return share_of_scan((const ForeignScan *) p);
	if (methods == bifang_aggregate_node() || methods == bifang_nested_node() ||
		methods == bifang_join_node())
		return (Share){p->total_cost, methods != bifang_join_node()};
	foreach (lc, children)
	{
		const Share below = share_of(lfirst(lc));

		all.cost += below.cost;
		all.is_all &= below.is_all;
	}
	return all.is_all && children != NIL ? (Share){p->total_cost, true} : (Share){all.cost};
}

static int
flags_of(const PlannedStmt *stmt)
{
	Cost rest = stmt->planTree->total_cost - share_of(stmt->planTree).cost;
	ListCell *lc;

	foreach (lc, stmt->subplans)
		if (lfirst(lc) != NULL)
			rest -= share_of(lfirst(lc)).cost;
	if (rest == stmt->planTree->total_cost)
		return stmt->jitFlags;
	if (rest <= jit_above_cost)
		return PGJIT_NONE;
	return stmt->jitFlags & (rest > jit_optimize_above_cost ? ~0 : ~PGJIT_OPT3) &
		   (rest > jit_inline_above_cost ? ~0 : ~PGJIT_INLINE);
}

/* The plan may be a cached one, so it is not changed. */
static void
start(QueryDesc *query, int eflags)
{
	const PlannedStmt *stmt = query->plannedstmt;
	const int flags =
		stmt->jitFlags != PGJIT_NONE && bifang_spare_jit ? flags_of(stmt) : stmt->jitFlags;

	if (flags != stmt->jitFlags)
	{
		query->plannedstmt = memcpy(MemoryContextAlloc(GetMemoryChunkContext(query), sizeof *stmt),
									stmt, sizeof *stmt);
		query->plannedstmt->jitFlags = flags;
	}
	(next_hook != NULL ? next_hook : standard_ExecutorStart)(query, eflags);
}

void
bifang_jit_init(void)
{
	next_hook = ExecutorStart_hook;
	ExecutorStart_hook = start;
}
