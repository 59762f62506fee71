/*
 * pg/aggregate/internal.h: what the files of aggregate.h share.
 *
 *   queries.c --> paths.c (planner) --> node.c (executor) --> outputs.c (what is computed) -->
 * states.c
 *             --> twice.c --> variances.c                 --> prune.c, adjacent.c
 *                                   --> nested.c          --> results.c
 */
#ifndef BIFANG_PG_AGGREGATE_INTERNAL_H
#define BIFANG_PG_AGGREGATE_INTERNAL_H

#include "postgres.h"

#include "catalog/pg_type.h"
#include "nodes/extensible.h"
#include "nodes/makefuncs.h"

#include "exec/group/grouping.h"
#include "pg/compute/compile.h"

/* What the server's combine function takes. */
typedef enum BifangStateKind
{
	BIFANG_STATE_VALUE, /* one of the argument's type */
	BIFANG_STATE_COUNT,
	BIFANG_STATE_SUM,		  /* bigint */
	BIFANG_STATE_INT_ARRAY,	  /* count, sum */
	BIFANG_STATE_FLOAT_ARRAY, /* count, sum, squared deviations */
	BIFANG_STATE_INT_SUMS,	  /* serialized: count, sum, perhaps squares */
	BIFANG_STATE_NUMERIC_SUMS /* the same, the greatest scale, how many are not finite */
} BifangStateKind;

typedef struct BifangAggregateFunction
{
	const char *name;
	Oid argument; /* InvalidOid: any */
	BfFoldKind fold;
	BifangStateKind state;
	bool squares;
} BifangAggregateFunction;

/* A column of the node's rows. Keys and folds are numbers in the aggregation, -1 = none. An
 * aggregate that lanes can't fold has its argument as a key: the server gets each value once, and
 * how often it came. */
typedef struct BifangOutput
{
	const BifangAggregateFunction *function; /* NULL: a key */
	Expr *value;							 /* NULL for count(*) */
	Expr *condition;						 /* FILTER */
	BifangForm form;						 /* of the value */
	int32 key;
	int32 fold;
	int32 squares;
	int32 digits;
	const int32 *quotient; /* the folds of the parts of a quotient; NULL: it is none */
	int32 set;			   /* of values (exec/group/sets.h); without a fold the column has those */
	BifangForm *fields;	   /* of the set's values */
	TupleDesc row;		   /* of those, if they are several */
	bool finished;		   /* a result, not a state */
} BifangOutput;

typedef struct BifangOutputs
{
	BifangCompiler *compiler;
	int32 condition;
	BfAggregation aggregation;
	BfValueSet *sets;
	int32 n_sets;
	int32 n;
	BifangOutput *list;
	List *keys;			 /* Expr * */
	bool adds_floats;	 /* results depend on the order of rows */
	bool must_complete;	 /* its groups, for percentiles, modes or first rows */
	bool picks_floats;	 /* min or max: of 0 and -0 the last one */
	bool splits_groups;	 /* keys tell rows apart that the query takes for one group */
	bool keys_arguments; /* because an argument is among them */
	bool in_any_order;	 /* and without the server: threads can take parts of the rows */
	bool extremes;		 /* footers may tell all: count(*); count, min, max of integers */
	bool counts_values;	 /* count of something */
	bool completes;		 /* groups can be merged until each has all its rows */
	const char *why_not; /* NULL: all of it can be computed */
} BifangOutputs;

static inline Node *
bifang_float_constant(double value)
{
	return (Node *) makeConst(FLOAT8OID, -1, InvalidOid, 8, Float8GetDatum(value), false, true);
}

static inline Node *
bifang_call_of(Oid function, Oid type, List *args)
{
	return (Node *) makeFuncExpr(function, type, args, InvalidOid, InvalidOid,
								 COERCE_EXPLICIT_CALL);
}

static inline Node *
bifang_array_of(Oid type, Oid element, List *elements)
{
	ArrayExpr *e = makeNode(ArrayExpr);

	e->array_typeid = type;
	e->element_typeid = element;
	e->elements = elements;
	e->location = -1;
	return (Node *) e;
}

/* outputs.c */
/* The role of a column in a node that gives the first row of each group. BF_FOLD_DESCENDING and
 * BF_FOLD_NULLS_FIRST go with ORDER. Keys come first, then the columns that order. */
#define BIFANG_ROLE_OTHER 0
#define BIFANG_ROLE_KEY 16
#define BIFANG_ROLE_ORDER 32

/* With `roles`, an IntList by column, it gives first rows. Else `exprs` are Aggrefs, partial or
 * not, and keys. A partial count(DISTINCT x) stands for the values of x. */
extern BifangOutputs *
bifang_outputs_new(List *exprs, const List *roles, List *clauses, BifangCompiler *compiler);
/* Is it count(DISTINCT x) of a type whose values are equal when their lanes are? */
extern bool bifang_counts_values(const Aggref *a);

/* collation.c; in the current context. */
extern const BfCollation *bifang_collation_new(Oid collation);

/* states.c; results are in the current context. */
/* For count(DISTINCT x), and for a column whose value is that of one row. */
extern const BifangAggregateFunction bifang_distinct_count;
extern const BifangAggregateFunction bifang_one_value;

extern const BifangAggregateFunction *bifang_aggregate_function(const Aggref *a);
extern bool bifang_is_mode(const BifangAggregateFunction *f);
/* Returns BF_FOLD_DESCENDING or 0, and -1 for an order other than the type's own or its reverse. */
extern int bifang_sort_direction(Oid type, const SortGroupClause *order);
/* Without its expressions. */
extern BfFold bifang_percentile_fold(const Aggref *a);
extern NullableDatum
bifang_output_of_group(const BifangOutput *o, const BfStates *groups, int32 row);
/* Of a group of one of the sets. */
extern NullableDatum
bifang_output_of_set(const BifangOutput *o, int32 set, const BfStates *groups, int32 row);
/* NULL stands for a row that FILTER leaves out, too. */
extern NullableDatum bifang_output_of_row(const BifangOutput *o, NullableDatum value);

/* operation.c */
/* Of a built-in operator whose result has this type. NULL if an argument is. */
extern Node *bifang_operation(char *operator, Oid type, Node *x, Node *y);

/* results.c */
/* Puts columns, by the numbers of the node's `outputs`, in place of those in an expression. */
extern Node *bifang_over_outputs(Node *node, List *outputs);
/* Makes such an expression ready to be compiled. */
extern Node *bifang_results_scaled(Node *node, const BifangOutputs *all);
/* The same of a numeric that lanes cannot have, as a float that is at most BIFANG_ESTIMATE_STEPS
 * floats away from it. NULL: there is no such estimate. */
#define BIFANG_ESTIMATE_STEPS 65536
extern Node *bifang_results_estimated(Node *node, const BifangOutputs *all);
/* A condition that such an estimate meets wherever the clause is true. NULL: there is none. */
extern Node *bifang_results_loosened(Node *clause, const BifangOutputs *all);
extern const BfResult *bifang_results_inputs(const BifangCompiler *c, const BifangOutputs *all);
/* Is a sum of varying scale among the inputs? */
extern bool bifang_results_are_ragged(const BifangCompiler *c, const BifangOutputs *all);
/* Of an aggregate over groups. `plan` has two lists of such expressions: outputs and conditions. */
extern BifangOutputs *bifang_outputs_over(const List *plan, const BifangOutputs *inner);

/* nested.c: CustomScan.custom_private is such a plan. */
extern const CustomScanMethods *bifang_nested_node(void);
/* BifangGroupsMethods.begin */
extern BfFeeding *
bifang_feed_join(PlanState *child, const List *plan, const BifangForm *forms, int32 *values);

/* prune.c */
/* `outputs` are the node's, with partial or finished aggregates. */
extern List *bifang_prune_plan(PlannerInfo *root, List *outputs, List *having);
/* NULL: no group can be dropped. */
extern const BfPruning *bifang_prune_new(const List *plan, const BifangOutputs *all);

/* adjacent.c */
typedef struct BifangAdjacent BifangAdjacent;

/* `keys` are SortGroupClauses of the target, in the order of its columns. */
extern List *bifang_adjacent_plan(const PathTarget *target, List *keys);
extern BifangAdjacent *
bifang_adjacent_begin(MemoryContext parent, const List *plan, TupleDesc desc);
/* Takes the values of a slot that need not be stored. */
extern void bifang_adjacent_put(BifangAdjacent *a, const TupleTableSlot *row);
/* After the last row was put. Its first columns are the node's. NULL: there are no more. */
extern TupleTableSlot *bifang_adjacent_next(BifangAdjacent *a);
extern void bifang_adjacent_end(BifangAdjacent *a);

/* node.c: the members of CustomScan.custom_private. */
typedef enum BifangAggregatePrivate
{
	BIFANG_AGGREGATE_ALONE,	   /* Boolean: no other node has rows of the table */
	BIFANG_AGGREGATE_ADJACENT, /* of adjacent.c; NIL: the states of a group may come apart */
	BIFANG_AGGREGATE_PRUNE,	   /* of prune.c; may be NIL */
	BIFANG_AGGREGATE_PIPELINE, /* a spec of join/spec.h; NIL: the only child is the scan */
	BIFANG_AGGREGATE_ROLES	   /* of outputs.c; may be NIL */
} BifangAggregatePrivate;

extern const CustomScanMethods *bifang_aggregate_node(void);
/* Of such a node that has begun. */
extern const BifangOutputs *bifang_aggregate_outputs(PlanState *node);
extern void bifang_aggregate_feed(PlanState *node, BfFeeding *feeding);

/* twice.c */
typedef enum BifangTwice
{
	BIFANG_TWICE_OF_ROWS,
	BIFANG_TWICE_OF_GROUPS, /* of a subquery */
	BIFANG_TWICE_GROUPING_SETS
} BifangTwice;

/* Rewrites both lists, and adds what they then need to `below`. false: it can't be done. */
extern bool bifang_aggregate_twice(List **exprs, List **having, BifangTwice how, PathTarget *below);
/* An aggregate of the query as the node below computes it. */
extern Aggref *bifang_aggregate_finished(const Aggref *a);

/* variances.c: these return a variance or deviation `f` as an expression with aggregates. */
/* Those are over the parts of a group, of which each has the server's own state. */
extern Node *bifang_variance_of_states(const BifangAggregateFunction *f, Expr *state);
/* Those are sums and counts of the rows. NULL: it would not be exact. */
extern Node *bifang_variance_of_sums(const BifangAggregateFunction *f, const Aggref *a);

/* jit.c; once, when the library is loaded. */
extern void bifang_jit_init(void);

/* regrouped.c */
/* The rows of a path with such expressions, as those that its relation has. */
extern Path *bifang_regrouped_path(Path *top);
extern bool bifang_path_regroups(const Path *p);
extern const CustomScanMethods *bifang_regrouped_node(void);

#endif
