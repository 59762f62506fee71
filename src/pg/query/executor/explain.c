/*
 * pg/query/executor/explain.c: what EXPLAIN says of a scan; see query/fdw.h.
 */
#include "pg/query/fdw.h"

#include "nodes/makefuncs.h"
#include "utils/ruleutils.h"

#include "pg/query/executor/internal.h"
#include "pg/query/planner/plan.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

/* The predicates that the scan itself uses to leave out files and rows. */
static void
explain_filter(ForeignScanState *node, ExplainState *es)
{
	ForeignScan *plan = (ForeignScan *) node->ss.ps.plan;
	List *context;

	if (plan->fdw_exprs == NIL)
		return;
	context = set_deparse_context_plan(es->deparse_cxt, (Plan *) plan, NIL);
	ExplainPropertyText("Pushed Filter",
						deparse_expression((Node *) make_ands_explicit(plan->fdw_exprs), context,
										   es->verbose, false),
						es);
}

/* The subqueries that ran before the statement was planned, each as the text of its plan. */
static void
explain_run_first(const ForeignScan *scan, ExplainState *es)
{
	List *texts = NIL;

	bifang_foreach (String, plan, list_nth(scan->fdw_private, BIFANG_PLAN_RUN_FIRST))
		texts = lappend(texts, strVal(plan));
	if (texts != NIL && es->format != EXPLAIN_FORMAT_TEXT)
	{
		ExplainPropertyList("Subqueries Run First", texts, es);
		return;
	}
	bifang_foreach (const char, text, texts)
	{
		appendStringInfo(es->str, "%*sSubquery Run First:\n", es->indent * 2, "");
		for (const char *end; (end = strchr(text, '\n')) != NULL; text = end + 1)
			appendStringInfo(es->str, "%*s%.*s\n", es->indent * 2 + 2, "", (int) (end - text),
							 text);
	}
}

void
bifangExplainForeignScan(ForeignScanState *node, ExplainState *es)
{
	BifangScanNode *n = node->fdw_state;
	List *why_not = list_nth(((ForeignScan *) node->ss.ps.plan)->fdw_private, BIFANG_PLAN_WHY_NOT);

	bifang_scan_stop(n->scan);
	bifang_scan_set_purpose(n->scan, BIFANG_SCAN_EXPLAIN); /* what has not run by now will not */
	(void) bifang_scan_work(n->scan, node->ss.ps.state->es_snapshot);
	explain_filter(node, es);
	bifang_scan_explain_members(n->scan, es);
	if (es->verbose && why_not != NULL)
		ExplainPropertyText(strVal(linitial(why_not)), strVal(lsecond(why_not)), es);
	bifang_scan_explain(n->scan, node->ss.ps.plan->parallel_aware, es);
	if (es->analyze && es->verbose && bifang_sieve_first_left(n->sieve) > 0)
		ExplainPropertyText("Not Filtered on Vectors",
							psprintf("from condition %d on, which needs a function of the server, "
									 "a parameter or a subquery",
									 bifang_sieve_first_left(n->sieve)),
							es);
	explain_run_first((ForeignScan *) node->ss.ps.plan, es);
}
