/*
 * pg/query/vector/node/internal.h: declarations shared by the vectorized plan nodes.
 */
#ifndef BIFANG_PG_QUERY_VECTOR_NODE_INTERNAL_H
#define BIFANG_PG_QUERY_VECTOR_NODE_INTERNAL_H

#include "engine/join/join.h"
#include "engine/operator/append.h"
#include "engine/operator/limit.h"
#include "engine/operator/scan.h"
#include "pg/query/vector/node/node.h"

#include "pg/query/vector/fragment/engine.h"

extern const BifangNodeKind bifang_aggregate_kind;
extern const BifangNodeKind bifang_cte_kind;
extern const BifangNodeKind bifang_join_kind;
extern const BifangNodeKind bifang_limit_kind;
extern const BifangNodeKind bifang_project_kind;
extern const BifangNodeKind bifang_setop_kind;
extern const BifangNodeKind bifang_sort_kind;
extern const BifangNodeKind bifang_unique_kind;
extern const BifangNodeKind bifang_unnest_kind;
/*
 * Returns all expressions that determine the rows of an unnest node, over the columns of its input.
 */
extern List *bifang_unnest_exprs(const Plan *plan);
extern const BifangNodeKind bifang_window_kind;

/* ---- a node's inputs and outputs (kinds.c) ---- */

extern BifangFragment *bifang_input(BifangNode *n, int input, Bitmapset *columns);
/*
 * Declares that the node reads its inputs to the end before it returns a row, and whether their
 * order matters.
 */
extern void bifang_reads_all(BifangSubstitute *s, bool ordered);
/* Returns the plan's target expressions, with NULL for each column that is not in `columns`. */
extern List *bifang_targets(const Plan *plan, const Bitmapset *columns);
/* Keeps the rows that pass the conditions, and makes the targets the fragment's outputs. */
extern BifangFragment *
bifang_finish(BifangNode *n, BifangFragment *f, List *conditions, List *targets);

/* ---- inspecting plans and their expressions (plans.c) ---- */

/* Makes a Var for a column of a node's input. */
extern Expr *bifang_column_of(const Plan *input, AttrNumber column);
/* Makes a BifangRowKey * for each of n columns of a node's input. `ops` may be NULL. */
extern List *bifang_keys_of(const Plan *input, int n, const AttrNumber *columns, const Oid *ops,
							const Oid *collations);
/* Return why the keys cannot be compared, or sorted, on vectors; NULL if they can. */
extern const char *bifang_equality_refusal(const List *keys, int lanes_max);
extern const char *bifang_order_refusal(const List *keys);
extern bool bifang_has_subplan(const void *e);

/* ---- sorting (sort.c) ---- */

/* Returns the Limit above the node if the node may skip the rows beyond it, and else NULL. */
extern const Limit *bifang_limit_of(const BifangSubstitute *s);
extern void bifang_add_sort(BifangNode *n, BifangFragment *f, const List *keys);
/*
 * Keeps the order of a node whose input is sorted by n keys. Sets s->order if the rows have to be
 * sorted again. Returns NULL, or why the node cannot be vectorized.
 */
extern const char *bifang_restore_order(BifangSubstitute *s, int n_keys);

/*
 * Returns the row range that evaluates a Limit's OFFSET and LIMIT. With `raises`, a negative value
 * is an error. See limit.c.
 */
extern BfRowRange *bifang_row_range(BifangNode *n, const Limit *limit, bool raises);

/* ---- scans as sources of rows (scan.c) ---- */

/*
 * State through which scans give an aggregate row counts from file metadata, without reading the
 * rows.
 */
struct BifangFooters
{
	BfCountedRows unseen;
	bool counts_values;
	List *numbers; /* int32 *: a column's number, which the aggregate replaces with its vector's */
};

/*
 * Builds the operators of a scan. Returns NULL if the scan cannot be vectorized and must return
 * rows.
 */
extern BifangFragment *bifang_build_scan(BifangNode *n, PlanState *ps,
										 const BifangNodeDemands *place, BifangInputNeeds want);

/*
 * Builds an operator that collects the rows of an ordinary plan node into vectors. With `rewinds`,
 * the plan is rescanned before it is read. See rows.c.
 */
extern BifangFragment *
bifang_build_rows(BifangNode *n, PlanState *ps, const Bitmapset *columns, bool rewinds);

/* The files of a COPY FROM as a source. Returns NULL if only the executor can compute its columns.
 * See scan.c. */
extern BifangFragment *bifang_build_copy(BifangNode *n, PlanState *ps,
										 const BifangNodeDemands *place, const Bitmapset *columns);

/* ---- Append and MergeAppend (append.c) ---- */

/* Returns the PlanStates below an Append or a MergeAppend. */
extern List *bifang_append_inputs(const PlanState *ps);
extern BifangFragment *bifang_build_append(BifangNode *n, PlanState *ps,
										   const BifangNodeDemands *place, BifangInputNeeds want);
/*
 * Builds the concatenation (UNION ALL) of the fragments. The fragments have outputs where `like`
 * has expressions. `choice` may be NULL.
 */
extern BifangFragment *
bifang_union_of(BifangNode *n, List *fragments, const List *like, BfInputChoice *choice);

/* ---- rows that are computed once (materialize.c) ---- */

/* Computes the fragment's rows once, for all rescans and readers. */
extern void bifang_materialize(BifangFragment *f, BifangBuilt *built, bool ordered);
extern BifangFragment *
bifang_read_materialized(BifangNode *n, const BifangBuilt *built, const Bitmapset *columns);
/* Returns a fragment that reads the materialized rows of a hashed subplan. */
extern BifangFragment *bifang_build_subplan(BifangNode *n, const SubPlan *subplan);
extern Bitmapset *bifang_all_columns(const Plan *plan);

/* ---- the hash join of two fragments (join_sides.c) ---- */

/* A join of two fragments. In its expressions, OUTER_VAR is the first side, and INNER_VAR the
 * second. */
typedef struct BifangJoin
{
	BifangFragment *sides[2];
	Bitmapset *columns[2]; /* the columns of each side that the join returns */
	BfJoinRows rows[2];
	bool pairs;
	int build;		  /* the side that is hashed */
	List *equalities; /* the join keys: OpExpr *, with an argument for each side */
	List *conditions;
	/* Number of hashed rows above which the sides may be swapped; 0: never; see BfJoining. */
	double build_rows_max;
	bool null_aware;
	bool keeps_table;
	/* Aggregate cache that wants a digest of the hashed side; may be NULL. */
	struct BifangGroupCache *cache;
	/* The join keeps the row order of the first side, which is not hashed. */
	bool keeps_order;
	double build_rows;
	const BifangSubstitute *top; /* the plan node of a top-N join; else NULL */
	int n_first;				 /* result: number of outputs before the second side's columns */
} BifangJoin;

/*
 * Builds the operators of a join. For a mark join, the last output says whether the row has a
 * match.
 */
extern BifangFragment *bifang_build_join(BifangJoin *j);
/* Rewrites an expression or a list over the two sides so that it refers to the join's outputs. */
extern void *bifang_over_join(const BifangJoin *j, void *e);

/*
 * Returns the bounds that the join's conditions imply, or NULL. It may add vectors to the sides,
 * whose outputs must be computed. See join_range.c.
 */
extern const BfJoinRange *bifang_join_range(const BifangJoin *j);
/* Returns the expressions that such bounds may compute for the rows of one side. */
extern List *bifang_join_range_exprs(const List *conditions, int side);

/* Builds the fragment that computes these columns of a HashJoin. See join.c. */
extern BifangFragment *bifang_build_join_node(BifangNode *n, Bitmapset *columns);

/* ---- hashed subplans as mark joins (mark_join.c) ---- */

extern bool
bifang_subplan_is_mark(const SubPlan *subplan, const BifangStatement *statement, bool is_guarded);
/*
 * Adds a mark join to the fragment for each subplan in the expressions. Returns the expressions
 * with each subplan replaced by its join's boolean result.
 */
extern List *bifang_mark_subplans(BifangNode *n, BifangFragment **f, List *exprs);

#endif
