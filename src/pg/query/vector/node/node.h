/*
 * pg/query/vector/node/node.h: the plan nodes that run on vectors.
 *
 * A substitute is a CustomScan that takes the place of one of the server's nodes. It keeps that
 * node as its outer plan, which never runs, and has the node's inputs as its custom plans.
 *
 *   accept   before the plan starts: can vectors do it here, and what does it ask of its inputs?
 *   build    when the plan starts: adds operators to the fragments of its inputs
 *
 * Only the topmost of neighbouring substitutes returns rows.
 */
#ifndef BIFANG_PG_QUERY_VECTOR_NODE_NODE_H
#define BIFANG_PG_QUERY_VECTOR_NODE_NODE_H

#include "postgres.h"

#include "nodes/extensible.h"

#include "pg/query/vector/fragment/engine.h"
#include "pg/server/dependence.h"
#include "pg/query/vector/fragment/keys.h"

/*
 * Minimum cost of a plan that is vectorized. Below this cost, the executor is done before an engine
 * has been set up.
 */
#define BIFANG_VECTOR_COST_MIN 100.0

typedef struct BifangStatement
{
	PlannedStmt *stmt;
	BifangDependences *dependences;
	BifangDependence whole;		/* the dependencies of all the statement's plans together */
	Bitmapset *fixed_params;	/* parameters that keep their first value */
	Bitmapset *volatile_params; /* parameters whose init plans are volatile */
	Bitmapset *shared_ctes;		/* plan ids of the CTEs whose readers are all vectorized */
	Bitmapset *ordered_ctes;	/* shared CTEs whose row order a reader needs */
	/* Shared CTEs whose reader needs their order, so that their sorts cannot be skipped. */
	Bitmapset *sorted_ctes;
	Bitmapset *early_ctes;	/* shared CTEs that a reader may not read to the end */
	bool has_written_order; /* of its result; see pg/query/planner/written_order.h */
} BifangStatement;

/* The requirements that a plan node's ancestors place on it. */
typedef struct BifangNodeDemands
{
	BifangStatement *statement;
	bool on_vectors;	/* the parent consumes chunks of vectors, not rows */
	bool ordered;		/* the order of the node's rows matters */
	bool stops_early;	/* the parent may stop before the last row */
	bool repeats;		/* the node may run more than once */
	bool scrolls;		/* the node must return to a mark of a merge join */
	bool rechecked;		/* the node reruns for single rows that were changed concurrently */
	const Limit *limit; /* the Limit that takes the node's first rows; may be NULL */
	/* The sort that reads the node's rows, if it gives only its first ones; else NULL. */
	const struct BifangSubstitute *top_sort;
	Bitmapset *unused; /* columns that a join above does not need */
	/* Sorts may be skipped: order matters only in that rows should keep their stored order. */
	bool spares_sorts;
	/* An ancestor or a cursor's client may change a setting between two rows of the node. */
	bool settings_may_change;
	bool starts_late; /* and before its first row, when its programs are compiled already */
	/* Another input of an ancestor calls a user's volatile function, or writes with a trigger. */
	bool has_setter_beside;
} BifangNodeDemands;

/* Must the rows come in the order that the sort of a window, of DISTINCT or of groups gives them?
 */
static inline bool
bifang_needs_sorted_rows(const BifangNodeDemands *place)
{
	return place->ordered && !place->spares_sorts;
}

typedef struct BifangNodeKind BifangNodeKind;

typedef struct BifangSubstitute
{
	CustomScan scan;
	CustomScanMethods methods;
	const BifangNodeKind *kind;
	BifangNodeDemands place;
	bool keeps; /* the node's rows are the same in each rescan, and are computed once */
	/*
	 * The node's inputs and the demands on each. Before `accept`, they are preset as for a node
	 * that passes its input's rows on.
	 */
	int n_inputs;
	Plan **inputs[2];
	BifangNodeDemands below[2];
	/* Plan that runs instead for a row that another transaction has changed; or NULL. */
	Plan *recheck;
	bool has_whole_rows; /* the node is the input of an UPDATE or a DELETE */
	/* The members below are used only by some kinds of node. */
	List *order;	/* sort keys: BifangRowKey *, over the first input */
	bool presorted; /* the input comes in the order that the server's node needs */
	bool swapped;	/* the join hashes its outer input */
	/*
	 * For a top-N join (ORDER BY and LIMIT over the second input, per outer row), its Limit; else
	 * NULL.
	 */
	const Limit *top;
	OpExpr *bound; /* a top-N join's inequality, with the first input's side first; may be NULL */
} BifangSubstitute;

typedef struct BifangNode
{
	CustomScanState css;
	const BifangSubstitute *substitute;
	BifangEngine *engine;
	/* Cache of the aggregate that this node is or feeds (aggregate_cache.h); may be NULL. */
	struct BifangGroupCache *cache;
} BifangNode;

typedef struct BifangFooters BifangFooters;

/* The data that a node needs from its input. */
typedef struct BifangInputNeeds
{
	Bitmapset *columns;
	BifangFooters *footers; /* set if only row counts, minima and maxima are needed; else NULL */
} BifangInputNeeds;

struct BifangNodeKind
{
	const char *name;
	bool is_active; /* the node gains from vectors even if its parent consumes rows */
	/*
	 * Decides whether the node can be vectorized. Returns NULL if so, and else the reason against
	 * it.
	 */
	const char *(*accept)(BifangSubstitute *s);
	BifangFragment *(*build)(BifangNode *n, Bitmapset *columns);
};

static inline void *
bifang_replaced_node(const BifangSubstitute *s)
{
	return s->scan.scan.plan.lefttree;
}

/* Returns the plan as a vectorized node, or NULL if it is another node. */
static inline const BifangSubstitute *
bifang_substitute_of(const Plan *plan)
{
	const BifangSubstitute *s = (const BifangSubstitute *) plan;

	return IsA(plan, CustomScan) && s->scan.methods == &s->methods ? s : NULL;
}

/* The node "Vector Write", which feeds ModifyTable (executor/sink.h). See project.c. */
extern const BifangNodeKind bifang_write_kind;

/* ---- choosing a node's kind, and building a plan (kinds.c) ---- */

/* Returns the vectorized implementation for a plan node, or NULL if there is none. */
extern const BifangNodeKind *bifang_node_kind(const Plan *plan);
/* Builds the operators of `ps`, which is an input of `reader` or that node itself. */
extern BifangFragment *bifang_build(BifangNode *reader, PlanState *ps,
									const BifangNodeDemands *place, BifangInputNeeds want);

/* ---- inspecting finished plans (plans.c) ---- */

/* Returns the addresses of the node's pointers to its input plans, as a List of Plan **. */
extern List *bifang_plan_inputs(Plan *plan);
/*
 * True if the plan's inputs must not be replaced, because parallel workers or another extension run
 * them.
 */
static inline bool
bifang_plan_is_closed(const Plan *plan)
{
	return IsA(plan, Gather) || IsA(plan, GatherMerge) || IsA(plan, CustomScan) ||
		   IsA(plan, ForeignScan);
}

extern bool bifang_plan_is_our_scan(const Plan *plan);
/* Does the plan read one of our tables? `subplans` are those of its statement. */
extern bool bifang_plan_reads_ours(Plan *plan, const List *subplans);
/* Is a user's volatile function called for the rows of one of our scans? */
extern bool bifang_plan_sets_between_rows(const BifangStatement *s, Plan *plan);
/*
 * Returns the known sort order of a plan's rows, as BifangRowKey *. An element is NULL if the key
 * is not among the plan's columns.
 */
extern List *bifang_order_of_plan(const Plan *plan);
/*
 * Returns why an expression or a list cannot be vectorized under the demands `place`, or NULL if it
 * can. With `marks`, it may have hashed subplans.
 */
extern const char *
bifang_expression_refusal(const void *e, const BifangNodeDemands *place, bool marks);

/* ---- the order of rows (order.c) ---- */

/* Returns the true equality by which the planner tells a hash join to keep its outer rows' order.
 */
extern Expr *bifang_ordered_join_marker(void);
/* Must a join or a window take the rows of its first input in their order, and keep that? */
extern bool bifang_keeps_input_order(const BifangSubstitute *s);

/* ---- when rows may be reused, dropped or read ahead (reuse.c) ---- */

/* Can computing a row call a volatile function? Then no row may be read ahead. */
extern bool bifang_plan_has_effects(const BifangStatement *s, const Plan *plan);
/* Can the node's own conditions call a volatile function? */
extern bool bifang_conditions_have_effects(const BifangStatement *s, const Plan *plan);
/* True if the plan has a parameter that can change, so that it may run again. */
extern bool bifang_plan_has_parameters(const BifangStatement *s, const Plan *plan);
/*
 * Are the plan's rows, and the values of `exprs` over them, the same in each rescan? `exprs` is an
 * expression, a list or NULL.
 */
extern bool bifang_may_materialize(const BifangStatement *s, const Plan *plan, const void *exprs);
/* True if a cursor's CTE, or this reader of it, reads a setting after the first fetch. */
extern bool bifang_cte_outlives_settings(const BifangStatement *s, const CteScan *scan);
/*
 * Returns the node's columns that have side effects, and so must be computed even if they are not
 * read.
 */
extern Bitmapset *bifang_columns_with_effects(const BifangStatement *s, const Plan *plan);
/*
 * Returns why vectorizing the node could change the statement's behaviour, or NULL if it could not.
 * The reasons are volatile functions, a setting that the statement changes, and a hashed subquery
 * that changes between rescans. Called after `accept`, with the answer of
 * bifang_plan_sets_between_rows().
 */
extern const char *bifang_effects_refusal(const BifangSubstitute *s, bool sets_between_rows);
/* True if a user's function could change one of bifang_printing_settings under the node. Its run
 * must then check that none has changed. */
extern bool bifang_trusts_settings(const BifangSubstitute *s);
/* Does the executor read a setting for the node after its first row? */
extern bool bifang_reads_settings_late(const BifangSubstitute *s);

/*
 * True for an Append or a MergeAppend that its vectorized parent builds as part of itself. See
 * append.c.
 */
extern bool bifang_appends_on_vectors(const Plan *plan, const BifangNodeDemands *place);
/*
 * Recognize the scan of a top-N join's candidates, and the nested loop that the planner expects to
 * run as a top-N join. See top_join.c.
 */
extern bool bifang_scans_candidates(const Plan *plan, const List *rtable);
extern bool bifang_is_top_join(const Plan *plan, const List *rtable);
extern const BifangNodeKind bifang_top_join_kind;
/* True if the aggregate can be computed on vectors. See calls.c. */
extern bool bifang_aggregate_is_supported(Aggref *a);

/*
 * True if vectors must leave a join to the executor, which stops at a row's first match, whereas
 * they test further pairs. See join.c.
 */
extern bool bifang_may_fail_behind_match(JoinType type, List *conditions);

#endif
