/*
 * pg/query/vector/node/calls.h: aggregates and window functions as calls of the core.
 *
 *   the server's function --calls.c--> a BifangCall --results.c--> calls of the core, and an
 *                                                                  expression over their results
 */
#ifndef BIFANG_PG_QUERY_VECTOR_NODE_CALLS_H
#define BIFANG_PG_QUERY_VECTOR_NODE_CALLS_H

#include "engine/operator/call.h"
#include "engine/window/window.h"
#include "pg/query/vector/node/internal.h"

typedef struct BifangCall
{
	BfCallKind kind;
	/* Computes the value from the results of `kind`; NULL: it is the first result. */
	const char *formula;
	Oid type;
	Oid collation;
	List *args;
	Expr *filter;
	Expr *otherwise; /* the default of lag() and lead() */
	List *order;	 /* BifangRowKey *: ORDER BY, WITHIN GROUP, or the keys of DISTINCT */
	bool distinct;
	bool continuous;
	List *fractions; /* Const *: the fractions of a percentile */
	int64 number;
	Oid function; /* PostgreSQL's function, if the call has a formula */
} BifangCall;

/* ---- supported aggregates and window functions (calls.c) ---- */

/*
 * Translates an aggregate or window function from bifang_find_calls() into the engine's form.
 * Returns NULL if it cannot be vectorized.
 */
extern BifangCall *bifang_call_of(Node *node);
/*
 * Appends the distinct Aggrefs or WindowFuncs of an expression or a list. Where it can, it takes
 * (array_agg(x ORDER BY y))[1] as a whole.
 */
extern List *bifang_find_calls(void *e, List *found);
/* Returns the position of an aggregate or window function in the list `nodes`, or -1. */
extern int bifang_call_position(const List *nodes, const Node *node);
/*
 * Returns the name of the first aggregate or window function that cannot be vectorized, or NULL if
 * all can.
 */
extern const char *bifang_calls_refusal(const List *nodes);
extern bool bifang_call_adds_floats(const BifangCall *call);
/* Does the call need each group's rows together, and so a window? */
extern bool bifang_call_sorts(const BifangCall *call);

/* ---- the arguments and results of calls (results.c) ---- */

/* The aggregate or window calls that one operator of the engine computes. */
typedef struct BifangCalls
{
	BifangFragment *input;
	BifangFragment *results; /* gets a field for each call's result */
	int32 n_lanes;			 /* number of the operator's output vectors so far */
	List *list;				 /* BfCall *: the calls added so far */
} BifangCalls;

/*
 * Returns the call's argument expressions, which must be computed into fields before the call is
 * added.
 */
extern List *bifang_call_arguments(const BifangCall *call);
/*
 * Adds a call to the operator. `vars` are the fields computed from bifang_call_arguments(). Returns
 * the call's value, as an expression over the results.
 */
extern Expr *bifang_calls_add(BifangCalls *all, const BifangCall *call, List *vars);
/*
 * Adds a call that picks the field `var` from one row of each group or frame, and returns an
 * expression for its value.
 */
extern Expr *bifang_calls_pick(BifangCalls *all, BfCall how, const Expr *var);
extern const BfCall *bifang_calls_array(const BifangCalls *all);

/* ---- adding a window to a fragment (window_calls.c) ---- */

typedef struct BifangWindow
{
	List *partition; /* PARTITION BY; this and `order` are lists of BifangRowKey * */
	List *order;
	List *calls;
	BfWindowing how; /* the operator's options; only flags, frame and estimates are set */
} BifangWindow;

/*
 * Adds a window operator with an output for each call, and returns Vars for them. Of the earlier
 * outputs, only `kept` stay.
 */
extern List *bifang_add_window(BifangFragment *f, const BifangWindow *w, const Bitmapset *kept);

/* ---- grouping a fragment's rows (grouping.c) ---- */

typedef struct BifangGrouping
{
	List *keys; /* BifangRowKey *: the GROUP BY keys */
	/*
	 * For each grouping set, a bitmapset * of positions among the keys; NIL: there are no grouping
	 * sets.
	 */
	List *sets;
	List *others; /* Expr * that have one value in each group */
	List *calls;
	BifangFooters *footers;			/* lets scans answer from file metadata; may be NULL */
	double bytes_expected;			/* estimated size of the input */
	struct BifangGroupCache *cache; /* the aggregate cache; may be NULL */
	BfRowRange *range;				/* the groups that are read; NULL: all */
	/* The start of the order in which `range` counts, over one of the keys; NULL: any order. */
	const BifangRowKey *first_order;
} BifangGrouping;

/*
 * Adds a grouping operator. The fragment's outputs become g->keys, g->others, g->calls, and with
 * grouping sets the set's number.
 */
extern void bifang_add_group(BifangFragment *f, const BifangGrouping *g);

/* ---- keys that other keys determine (dependent_keys.c) ---- */

/*
 * Returns the positions of the keys that can be left out of a grouping, such as `x - 1` beside `x`.
 * `exprs` are the keys over the fragment's fields. At least one key stays.
 */
extern Bitmapset *bifang_dependent_keys(const List *exprs);
/*
 * Returns the value of a dependent key. `values` has the values of the keys that stay, and NULL for
 * the others.
 */
extern Expr *bifang_dependent_key_value(const List *exprs, const List *values, int key);

/* ---- sums that differ by a constant (shifted_sums.c) ---- */

/*
 * Removes from *calls the sums that follow from others, such as sum(x + 2) beside sum(x + 1) and
 * sum(x + 3), and adds the counts that this takes. Returns the value of each original call, as an
 * expression over outputs, for bifang_fragment_resolve(). The remaining calls are the outputs from
 * position `first` on.
 */
extern List *bifang_share_sums(List **calls, int first);

static inline double
bifang_bytes_of(const Plan *plan)
{
	return plan->plan_rows * (plan->plan_width + (int) sizeof(int64));
}

#endif
