/*
 * pg/aggregate/internal.h: what the files of aggregate.h share.
 *
 *   paths.c (planner) --> node.c (executor) --> outputs.c (what is computed) --> states.c
 *                    --> twice.c         --> spill.c, prune.c, adjacent.c
 */
#ifndef BIFANG_PG_AGGREGATE_INTERNAL_H
#define BIFANG_PG_AGGREGATE_INTERNAL_H

#include "postgres.h"

#include "nodes/extensible.h"
#include "utils/tuplesort.h"

#include "exec/compute/aggregate.h"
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
	bool counts_keys; /* count(DISTINCT) of the last key; NULL beside that key */
	bool finished;	  /* a result, not a state */
} BifangOutput;

typedef struct BifangOutputs
{
	BifangCompiler *compiler;
	int32 condition;
	BfAggregation aggregation;
	int32 n;
	BifangOutput *list;
	List *keys;			 /* Expr * */
	bool adds_floats;	 /* results depend on the order of rows */
	bool picks_floats;	 /* min or max: of 0 and -0 the last one */
	bool splits_groups;	 /* keys tell rows apart that the query takes for one group */
	bool in_any_order;	 /* and without the server: threads can take parts of the rows */
	bool extremes;		 /* footers may tell all: count(*); count, min, max of integers */
	bool counts_values;	 /* count of something */
	bool counts_keys;	 /* one of the outputs does */
	bool completes;		 /* groups can be merged until each has all its rows */
	const char *why_not; /* NULL: all of it can be computed */
} BifangOutputs;

/* outputs.c: `exprs` are Aggrefs, partial or not, and keys. */
extern BifangOutputs *bifang_outputs_new(List *exprs, List *clauses, BifangCompiler *compiler);
/* Is it count(DISTINCT column), and nothing more? */
extern bool bifang_counts_column(const Aggref *a);

/* states.c; results are in the current context. */
extern const BifangAggregateFunction *bifang_aggregate_function(const Aggref *a);
extern NullableDatum
bifang_output_of_group(const BifangOutput *o, const BfAggregate *g, uint32 group);
/* NULL stands for a row that FILTER leaves out, too. */
extern NullableDatum bifang_output_of_row(const BifangOutput *o, NullableDatum value);

/* spill.c: for an aggregate whose outputs complete their groups. */
typedef struct BifangSpill BifangSpill;

extern BifangSpill *bifang_spill_new(void);
/* Moves all groups to the files. */
extern void bifang_spill_write(BifangSpill *s, BfAggregate *g);
/* After the last row: makes g hold the next complete groups. At first it holds those that were not
 * written, and later it must be empty. Returns whether more will come. */
extern bool bifang_spill_read(BifangSpill *s, BfAggregate *g);
extern int64 bifang_spill_bytes(const BifangSpill *s);
extern void bifang_spill_reset(BifangSpill *s);

/* prune.c */
typedef struct BifangPrune BifangPrune;

/* `outputs` are the node's, with partial aggregates. */
extern List *bifang_prune_plan(PlannerInfo *root, List *outputs, List *having);
/* NULL: no group can be dropped. */
extern BifangPrune *bifang_prune_new(const List *plan, const BifangOutputs *all);
/* Of a batch of complete groups, sets the bits of those that may be part of the result. */
extern void
bifang_prune_groups(BifangPrune *p, const BfAggregate *g, uint32 first, int32 n, uint64 *rows);
extern void bifang_prune_reset(BifangPrune *p);

/* adjacent.c: `keys` are SortGroupClauses of the target. */
extern List *bifang_adjacent_plan(const PathTarget *target, List *keys);
extern Tuplesortstate *bifang_adjacent_sort(const List *plan, TupleDesc desc);

/* node.c: the members of CustomScan.custom_private. */
typedef enum BifangAggregatePrivate
{
	BIFANG_AGGREGATE_ALONE,	   /* Boolean: no other node has rows of the table */
	BIFANG_AGGREGATE_ADJACENT, /* of adjacent.c; NIL: the states of a group may come apart */
	BIFANG_AGGREGATE_PRUNE,	   /* of prune.c; may be NIL */
	BIFANG_AGGREGATE_PIPELINE  /* a spec of join/spec.h; NIL: the only child is the scan */
} BifangAggregatePrivate;

extern const CustomScanMethods *bifang_aggregate_node(void);

/* twice.c */
/* `sets`: of a query with grouping sets. Rewrites both, and adds what they then need to `below`.
 * false: it can't be done. */
extern bool bifang_aggregate_twice(List **exprs, List **having, bool sets, PathTarget *below);
/* The rows of a path with such expressions, as those that its relation has. */
extern Path *bifang_regrouped_path(Path *top);
extern const CustomScanMethods *bifang_regrouped_node(void);

#endif
