/*
 * pg/query/hooks.h: the functions behind the planner's and the executor's hooks. Only pg/entry
 * calls these.
 */
#ifndef BIFANG_PG_QUERY_HOOKS_H
#define BIFANG_PG_QUERY_HOOKS_H

#include "postgres.h"

#include "executor/execdesc.h"
#include "optimizer/planner.h"
#include "utils/selfuncs.h"

/*
 * Register the invalidation of cached statistics, and the plan node for sorted scans. Both run
 * once, when the library is loaded.
 */
extern void bifang_statistics_init(void);
extern void bifang_sorted_init(void);
/* Registers the callback that keeps NOT NULL hidden across an invalidation. Runs once, too. */
extern void bifang_not_null_init(void);

/* The next planner hook or the server's planner, with its arguments other than the query. */
typedef struct BifangPlanner
{
	planner_hook_type plan;
	const char *text;
	int options;
	ParamListInfo params;
	struct ExplainState *explain; /* from PostgreSQL 19 on; NULL outside of EXPLAIN */
} BifangPlanner;

/* Calls the planner, and keeps it from simplifying expressions by NOT NULL of our tables. */
extern PlannedStmt *bifang_plan_with_nulls(const BifangPlanner *planner, Query *query);
/* Makes the planner forget which columns of a new relation are NOT NULL. */
extern void bifang_expect_nulls(PlannerInfo *root, RelOptInfo *rel, Oid relid);

typedef bool (*BifangPlanTest)(const PlannedStmt *planned);
/* Plans the query with `planner`, with its correlated subqueries as joins where that is cheaper.
 * Sets *has_joined if the plan may have such a join. */
extern PlannedStmt *bifang_plan_subqueries(Query *q, const BifangPlanner *planner,
										   BifangPlanTest is_refused, bool *has_joined);
/* Plans any statement. A cursor gets the plan that its query has when it is typed. */
extern PlannedStmt *bifang_plan_statement(Query *q, const BifangPlanner *planner);

/* After ExecutorStart(): notes a query whose subqueries have become joins that read settings. */
extern void bifang_watch_joined_settings(const QueryDesc *run);
/*
 * Before ExecutorRun(): lets the run's scans compare their values again. Raises 55000 if a setting
 * of a cursor's joins has changed since its first fetch.
 */
extern void bifang_begin_fetch(const QueryDesc *run, ScanDirection direction);
/* After ExecutorRun(): raises 55000 if the run's own functions have changed such a setting. */
extern void bifang_end_fetch(const QueryDesc *run);

/*
 * Puts the parameters of a custom plan into the query, before it is planned. Returns a copy for
 * bifang_binding_keep, or NULL if the query cannot scan one of our tables.
 */
extern Query *bifang_binding_prepare(Query *q, ParamListInfo params);
/* Stores the copy, which may be NULL, in the plan if the values of a run could give a better one.
 */
extern void bifang_binding_keep(PlannedStmt *stmt, Query *unplanned, int options);
/* True if the plan has such a copy. Called for every statement of the session. */
extern bool bifang_binding_is_due(const PlannedStmt *stmt);
/*
 * Returns the plan for a run, in which its parameters, stable functions and uncorrelated subqueries
 * are constants; or else the run's own. The current memory context must last as long as the run.
 */
extern PlannedStmt *bifang_binding_plan(const QueryDesc *run, int eflags);

/*
 * Supplies planner statistics from file metadata for a column that was never analyzed. Returns
 * false if there are none.
 */
extern bool bifang_relation_stats(PlannerInfo *root, RangeTblEntry *rte, AttrNumber attnum,
								  VariableStatData *var);
/*
 * Returns the average width of a column that was never analyzed, according to file metadata, or 0
 * if it is unknown.
 */
extern int32 bifang_average_width(Oid relid, AttrNumber attnum);
/* Lets the scans inside a security_barrier view prune by the clauses that stay above the view. */
extern void
bifang_prune_behind_barrier(PlannerInfo *root, RelOptInfo *rel, const RangeTblEntry *rte);
/* Adds a path that needs no sort if the table's rows are stored in the query's order. */
extern void bifang_add_sorted_path(PlannerInfo *root, RelOptInfo *rel, const RangeTblEntry *rte);
/* Removes the parallel paths of a scan that threads will read. */
extern void bifang_prefer_threads(PlannerInfo *root, RelOptInfo *rel, const RangeTblEntry *rte);
/*
 * Adds a hash join path at its vectorized cost, and removes nested loops that a wrong estimate
 * would make very slow.
 */
extern void bifang_add_join_paths(PlannerInfo *root, RelOptInfo *join, RelOptInfo *outer,
								  RelOptInfo *inner, JoinType type, JoinPathExtraData *extra);
/*
 * Chooses the join order for vectorized execution. Returns NULL to leave the search to the server.
 */
extern RelOptInfo *bifang_search_joins(PlannerInfo *root, List *rels);
/*
 * Keep the order of a sorted view, CTE or function in FROM. The first runs before the search for
 * joins. The second changes the paths of `rel`, if that is the whole of FROM.
 */
extern void bifang_prepare_order(PlannerInfo *root);
extern void bifang_keep_order(PlannerInfo *root, RelOptInfo *rel);

/* True if a part of the plan might run vectorized. Called for every statement of the session. */
extern bool bifang_vectors_may_gain(const PlannedStmt *stmt);
/*
 * Returns a copy of the plan with vectorized nodes where possible, in the current memory context.
 * With `is_exported`, its top may be the node of vector/executor/sink.h.
 */
extern PlannedStmt *
bifang_vectors_rewrite(const PlannedStmt *planned, int eflags, bool is_exported);
/*
 * True if a top-N join (a subquery with ORDER BY and LIMIT, as a join) would be left to
 * PostgreSQL's executor, which rereads all candidates for each outer row.
 */
extern bool bifang_vectors_leave_candidates(const PlannedStmt *planned);

#endif
