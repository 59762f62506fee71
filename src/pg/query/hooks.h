/*
 * pg/query/hooks.h: what the planner's and the executor's hooks do. Only pg/entry calls these.
 */
#ifndef BIFANG_PG_QUERY_HOOKS_H
#define BIFANG_PG_QUERY_HOOKS_H

#include "postgres.h"

#include "optimizer/planner.h"
#include "utils/selfuncs.h"

/* Both run once, when the library is loaded. */
extern void bifang_statistics_init(void);
extern void bifang_sorted_init(void);

typedef bool (*BifangPlanTest)(const PlannedStmt *planned, bool scrolls);
/* Plans the query with `planner`, with its correlated subqueries as joins where that is cheaper. */
extern PlannedStmt *
bifang_plan_subqueries(Query *q, const char *text, int options, ParamListInfo params,
					   planner_hook_type planner, BifangPlanTest is_refused);
/* Gives a column that nobody has analyzed the statistics that its files have. False: none. */
extern bool bifang_relation_stats(PlannerInfo *root, RangeTblEntry *rte, AttrNumber attnum,
								  VariableStatData *var);
/* The average width of such a column, or 0. */
extern int32 bifang_average_width(Oid relid, AttrNumber attnum);
/* Adds a path that needs no sort if the table's rows are stored in the query's order. */
extern void bifang_add_sorted_path(PlannerInfo *root, RelOptInfo *rel, const RangeTblEntry *rte);
/* Takes the parallel paths away from a scan that threads will read. */
extern void bifang_prefer_threads(PlannerInfo *root, RelOptInfo *rel, const RangeTblEntry *rte);
/* Adds a hash join at its cost on vectors, and removes loops that a wrong estimate would ruin. */
extern void bifang_add_join_paths(PlannerInfo *root, RelOptInfo *join, RelOptInfo *outer,
								  RelOptInfo *inner, JoinType type, JoinPathExtraData *extra);
/* Chooses the order of joins on vectors. Returns NULL to leave the search to the server. */
extern RelOptInfo *bifang_search_joins(PlannerInfo *root, List *rels);

/* Could a part of the plan run on vectors? Every statement of the session is asked. */
extern bool bifang_vectors_may_gain(const PlannedStmt *stmt);
/* Returns a copy of the plan with such parts replaced, in the current memory context. */
extern PlannedStmt *bifang_vectors_rewrite(const PlannedStmt *planned, int eflags);
/* Would the executor read the candidates of a top join, which it does again for each row? */
extern bool bifang_vectors_leave_candidates(const PlannedStmt *planned, bool scrolls);

#endif
