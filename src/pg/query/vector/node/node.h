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

/* Below this cost, the executor is done before an engine has been set up. */
#define BIFANG_VECTOR_COST_MIN 100.0

typedef struct BifangStatement
{
	PlannedStmt *stmt;
	BifangDependences *dependences;
	BifangDependence whole;		/* of all its plans together */
	Bitmapset *fixed_params;	/* that keep their first value */
	Bitmapset *volatile_params; /* whose init plans are volatile */
	Bitmapset *shared_ctes;		/* plan ids; all their readers are substitutes */
	Bitmapset *ordered_ctes;	/* of those: a reader needs their order */
	Bitmapset *sorted_ctes;		/* of those: a reader needs their sorts too */
	Bitmapset *early_ctes;		/* of the shared ones: a reader may stop early */
	bool asks_for_order;		/* it may have an ORDER BY that its rows must follow */
} BifangStatement;

/* What the nodes above ask of a node. */
typedef struct BifangNodeDemands
{
	BifangStatement *statement;
	bool on_vectors;	/* its parent takes chunks */
	bool ordered;		/* the order of its rows matters */
	bool stops_early;	/* not all of its rows may be wanted */
	bool repeats;		/* it may run more than once */
	bool scrolls;		/* it must run backwards, or return to a mark */
	bool rechecked;		/* it runs again for single rows that others have changed */
	const Limit *limit; /* that takes its first rows; may be NULL */
	Bitmapset *unused;	/* columns that a join above does not need */
	bool spares_sorts;	/* its order matters only in that stored rows should stay in place */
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
	bool keeps; /* its rows are the same in each run, and are computed once */
	/* `accept` finds these set as for a node that passes its input's rows on. */
	int n_inputs;
	Plan **inputs[2];
	BifangNodeDemands below[2];
	Plan *recheck; /* runs in its place for a row that another transaction has changed; or NULL */
	bool has_whole_rows; /* it is the input of an UPDATE or a DELETE */
	/* The kind's own. */
	List *order;	  /* BifangRowKey *, over the first input */
	bool presorted;	  /* the input comes in the order that the server's node needs */
	bool swapped;	  /* a join's table has the outer input */
	const Limit *top; /* of a top join, whose order is over its second input; else NULL */
	OpExpr *bound;	  /* its comparison, with the first input's side first; may be NULL */
} BifangSubstitute;

typedef struct BifangNode
{
	CustomScanState css;
	const BifangSubstitute *substitute;
	BifangEngine *engine;
	struct BifangGroupCache
		*cache; /* of the aggregate that it is or feeds (aggregate_cache.h); may be NULL */
} BifangNode;

typedef struct BifangFooters BifangFooters;

/* What a node needs of its input. */
typedef struct BifangWant
{
	Bitmapset *columns;
	BifangFooters *footers; /* only the number of rows and the extremes matter; else NULL */
} BifangWant;

struct BifangNodeKind
{
	const char *name;
	bool is_active; /* it gains by vectors even if its parent takes rows */
	/* Returns NULL, or why the server has to run the node. */
	const char *(*accept)(BifangSubstitute *s);
	BifangFragment *(*build)(BifangNode *n, Bitmapset *columns);
};

static inline void *
bifang_replaced_node(const BifangSubstitute *s)
{
	return s->scan.scan.plan.lefttree;
}

/* Returns NULL if the plan is no substitute. */
static inline const BifangSubstitute *
bifang_substitute_of(const Plan *plan)
{
	const BifangSubstitute *s = (const BifangSubstitute *) plan;

	return IsA(plan, CustomScan) && s->scan.methods == &s->methods ? s : NULL;
}

/* project.c: the top of a statement that writes (executor/sink.h). */
extern const BifangNodeKind bifang_write_kind;

/* kinds.c */

/* Returns NULL if vectors have nothing for such a node. */
extern const BifangNodeKind *bifang_node_kind(const Plan *plan);
/* Builds the operators of a plan that the node reads, or of the node itself. */
extern BifangFragment *
bifang_build(BifangNode *reader, PlanState *ps, const BifangNodeDemands *place, BifangWant want);

/* plans.c */

/* The places where a node has its inputs, as a List of Plan **. */
extern List *bifang_plan_inputs(Plan *plan);
/* Must the plan's inputs stay as they are? Workers or another extension run them. */
static inline bool
bifang_plan_is_closed(const Plan *plan)
{
	return IsA(plan, Gather) || IsA(plan, GatherMerge) || IsA(plan, CustomScan) ||
		   IsA(plan, ForeignScan);
}

extern bool bifang_plan_is_our_scan(const Plan *plan);
/* Does the plan read one of our tables? `subplans` are those of its statement. */
extern bool bifang_plan_reads_ours(Plan *plan, const List *subplans);
/* The known order of a plan's rows, over its columns. NULL stands for a key that it lacks. */
extern List *bifang_order_of_plan(const Plan *plan);
/* Returns NULL, or why vectors cannot compute an expression or a list there. With `marks`, it may
 * have hashed subplans. */
extern const char *
bifang_expression_refusal(const void *e, const BifangNodeDemands *place, bool marks);

/* reuse.c */

/* Can computing a row call a volatile function? Then no row may be read ahead. */
extern bool bifang_plan_has_effects(const BifangStatement *s, const Plan *plan);
/* Can the node's own conditions call a volatile function? */
extern bool bifang_conditions_have_effects(const BifangStatement *s, const Plan *plan);
/* Has the plan a parameter that can change, so that it may run again? */
extern bool bifang_plan_has_parameters(const BifangStatement *s, const Plan *plan);
/* Are the plan's rows, and the values of `exprs` over them, the same in each run? `exprs` is an
 * expression, a list or NULL. */
extern bool bifang_may_keep(const BifangStatement *s, const Plan *plan, const void *exprs);
/* The columns of the node that must be computed even if nobody reads them. */
extern Bitmapset *bifang_columns_with_effects(const BifangStatement *s, const Plan *plan);
/* After `accept`: returns NULL if the substitute calls volatile functions as often as the executor.
 */
extern const char *bifang_effects_refusal(const BifangSubstitute *s);

/* append.c: is it an Append or a MergeAppend that the node above builds, if that is on vectors? */
extern bool bifang_appends_on_vectors(const Plan *plan, const BifangNodeDemands *place);
/* top_join.c: is it a loop that the planner expects to run on vectors? */
extern bool bifang_scans_candidates(const Plan *plan, const List *rtable);
extern bool bifang_is_top_join(const Plan *plan, const List *rtable);
extern const BifangNodeKind bifang_top_join_kind;
/* calls.c */
extern bool bifang_aggregate_is_supported(Aggref *a);

#endif
