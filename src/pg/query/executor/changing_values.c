/*
 * pg/query/executor/changing_values.c: conditions whose values change while their scan runs.
 *
 * A scan drops rows ahead of the executor, by its predicate and its sieve. The executor tests a row
 * with the settings of the moment in which it gets the row. So the two agree only as long as the
 * stable functions and the time zone of the conditions stay as they were.
 *
 * The scan checks that before a row, if a setting can have changed since the last row (run.h).
 * After a change it leaves all such conditions to the executor for good, and goes on behind its
 * last row. The result is that of a heap's sequential scan. A scan on vectors needs no check,
 * because vector/node/reuse.c keeps its settings from changing unnoticed.
 */
#include "pg/query/executor/internal.h"

#include "access/xact.h"
#include "optimizer/optimizer.h"
#include "utils/rel.h"

#include "pg/scan/read/narrow.h"
#include "pg/scan/read/resume.h"
#include "pg/server/lists.h"

/* Returns NIL unless one of them calls a stable or volatile function. In parallel mode the server
 * lets no setting change. */
static List *
mutable_conditions(const ForeignScanState *node)
{
	const ForeignScan *plan = (const ForeignScan *) node->ss.ps.plan;

	if (IsInParallelMode())
		return NIL;
	return contain_mutable_functions((Node *) plan->scan.plan.qual) ||
				   contain_mutable_functions((Node *) plan->fdw_exprs)
			   ? list_concat_copy(plan->scan.plan.qual, plan->fdw_exprs)
			   : NIL;
}

/* Does a condition call set_config() for rows that a later one would drop? A user's function does
 * not count: as in an index scan, it is not called for the rows that the scan skips. */
static bool
sets_before_reading(const BifangWatchedRun *run, const List *conditions)
{
	bool sets = false;

	bifang_foreach (const Node, condition, run->sets_settings ? conditions : NIL)
	{
		const BifangDependence d = bifang_expression_dependence(run->dependences, condition);

		if (sets && d.reads_settings)
			return true;
		sets |= d.sets_settings;
	}
	return false;
}

static void
leave_to_executor(BifangScanNode *n, bool only_time)
{
	bifang_scan_drop_changing_conditions(n->scan, only_time);
	bifang_sieve_drop_changing(n->sieve, only_time);
	if (!only_time)
		n->run = NULL;
}

/* statement_timestamp() changes with each fetch, so a scan that cannot resume never relies on it.
 * A setting hardly changes, and its condition may spare whole folders or topics. */
void
bifang_node_watch_values(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;
	const List *conditions = mutable_conditions(node);
	BifangWatchedRun *run = conditions != NIL ? bifang_run_of(node->ss.ps.state) : NULL;

	if (run == NULL || !bifang_expression_dependence(run->dependences, conditions).reads_settings)
		return;
	n->run = run;
	bifang_scan_want_places(n->scan);
	if (sets_before_reading(run, node->ss.ps.plan->qual))
		leave_to_executor(n, false);
	else if (n->may_pause && !bifang_scan_may_resume(n->scan))
		leave_to_executor(n, true);
}

static void
refuse(const ForeignScanState *node)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("the value of a condition has changed during the scan of \"%s\"",
					RelationGetRelationName(node->ss.ss_currentRelation)),
			 errdetail("The scan has skipped rows by the earlier value of a setting or a stable "
					   "function, and cannot return to them."),
			 errhint("Change the setting before the first row is read. Or write the value as a "
					 "subquery, such as (SELECT current_setting('app.tenant')), which is computed "
					 "once.")));
}

void
bifang_node_check_values(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;

	n->checked_fetch = n->run->fetches;
	if (n->slice->row == 0 ||
		(bifang_scan_values_are_current(n->scan) && bifang_sieve_is_current(n->sieve)))
		return;
	leave_to_executor(n, false);
	n->has_resumed = true;
	if (!bifang_scan_resume(n->scan, node->ss.ps.state->es_snapshot))
		refuse(node);
}

void
bifang_node_drop_passed(ForeignScanState *node)
{
	if (!bifang_scan_drop_passed(((BifangScanNode *) node->fdw_state)->scan))
		refuse(node);
}

/* A trigger or a driver often sets an application's own setting, but hardly TimeZone. */
bool
bifang_node_expects_changes(ForeignScanState *node, bool is_cursor)
{
	const List *conditions = mutable_conditions(node);
	const BifangWatchedRun *run = conditions != NIL ? bifang_run_of(node->ss.ps.state) : NULL;
	BifangDependence d;

	if (run == NULL || !(is_cursor || run->sets_settings))
		return false;
	d = bifang_expression_dependence(run->dependences, conditions);
	return d.named_settings != NIL || d.reads_unknown_settings;
}
