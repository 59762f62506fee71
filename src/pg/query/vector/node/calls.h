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
	const char *formula; /* over the results of its kind; NULL: the result is the first */
	Oid type;
	Oid collation;
	List *args;
	Expr *filter;
	Expr *otherwise; /* the default of lag() and lead() */
	List *order;	 /* BifangRowKey *: ORDER BY, WITHIN GROUP, or the keys of DISTINCT */
	bool distinct;
	bool continuous;
	List *fractions; /* Const *, of a percentile */
	int64 number;
	Oid function; /* the server's, if it has a formula */
} BifangCall;

/* calls.c */

/* The call for a node of bifang_find_calls(). Returns NULL if vectors cannot compute it. */
extern BifangCall *bifang_call_of(Node *node);
/* Appends the different Aggrefs or WindowFuncs of an expression or a list. Where it can, it takes
 * (array_agg(x ORDER BY y))[1] as a whole. */
extern List *bifang_find_calls(void *e, List *found);
/* The position of a node among those, or -1. */
extern int bifang_call_position(const List *nodes, const Node *node);
/* Returns NULL, or which of those vectors cannot compute. */
extern const char *bifang_calls_refusal(const List *nodes);
extern bool bifang_call_adds_floats(const BifangCall *call);
/* Does the call need each group's rows together, and so a window? */
extern bool bifang_call_sorts(const BifangCall *call);

/* results.c */

/* The calls of one operator of the core. */
typedef struct BifangCalls
{
	BifangFragment *input;
	BifangFragment *results; /* gets a field for each */
	int32 n_lanes;			 /* of the operator so far */
	List *list;				 /* BfCall * */
} BifangCalls;

/* The expressions that must be fields. */
extern List *bifang_call_arguments(const BifangCall *call);
/* `vars` are those fields. Returns the call's value, as an expression over the results. */
extern Expr *bifang_calls_add(BifangCalls *all, const BifangCall *call, List *vars);
/* Adds a call that gives a field of one of the rows, and returns its value. */
extern Expr *bifang_calls_pick(BifangCalls *all, BfCall how, const Expr *var);
extern const BfCall *bifang_calls_array(const BifangCalls *all);

/* window_calls.c */

typedef struct BifangWindow
{
	List *partition; /* BifangRowKey *, as is the next */
	List *order;
	List *calls;
	BfWindowing how; /* only its flags, its frame and its expectations */
} BifangWindow;

/* Adds an output for each call, and returns Vars for them. Of the others, only `kept` stay. */
extern List *bifang_add_window(BifangFragment *f, const BifangWindow *w, const Bitmapset *kept);

/* grouping.c */

typedef struct BifangGrouping
{
	List *keys;	  /* BifangRowKey * */
	List *sets;	  /* Bitmapset * of positions among the keys; NIL: there are no grouping sets */
	List *others; /* Expr * that have one value in each group */
	List *calls;
	BifangFooters *footers;			/* may be NULL */
	double bytes_expected;			/* of the input */
	struct BifangGroupCache *cache; /* may be NULL */
} BifangGrouping;

/* The outputs become the keys, the others, the calls, and with grouping sets the set's number. */
extern void bifang_add_group(BifangFragment *f, const BifangGrouping *g);

static inline double
bifang_bytes_of(const Plan *plan)
{
	return plan->plan_rows * (plan->plan_width + (int) sizeof(int64));
}

#endif
