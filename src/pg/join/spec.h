/*
 * pg/join/spec.h: a pipeline as a plan carries it, in lists that can be copied and printed.
 *
 * Expressions refer to a wide row: the columns of the scanned table, and behind them the columns
 * that each join adds. Scans and other plans are children of the one plan node, by number.
 */
#ifndef BIFANG_PG_JOIN_SPEC_H
#define BIFANG_PG_JOIN_SPEC_H

#include "postgres.h"

#include "pg/compute/compile.h"
#include "pg/join/choose.h"

typedef enum BifangSpecMember
{
	BIFANG_SPEC_CHILD,	 /* Integer: the scan, or a plan that has the results as its columns */
	BIFANG_SPEC_SCANNED, /* Integer: columns of the scanned table; -1 for such a plan */
	BIFANG_SPEC_JOINS,	 /* List of lists with the members below */
	BIFANG_SPEC_RESULTS, /* List of Expr *: what the consumer computes of each row */
	BIFANG_SPEC_GROUPS	 /* only for such a plan: of groups.h; may be NIL */
} BifangSpecMember;

typedef enum BifangJoinMember
{
	BIFANG_JOIN_KIND,	/* Integer: a BfJoinKind */
	BIFANG_JOIN_SOURCE, /* a spec, whose results are the keys and then the added columns */
	BIFANG_JOIN_KEYS,	/* List of Expr *, as are the next two */
	BIFANG_JOIN_ON,
	BIFANG_JOIN_AFTER,
	BIFANG_JOIN_ROWS, /* Integer: the estimate for the source */
	BIFANG_JOIN_HINTS /* Integer: the bits of choose.h */
} BifangJoinMember;

typedef struct BifangPipelinePlan
{
	List *spec;
	List *children; /* Path * */
	/* The expressions without their columns, from which the planner learns what the plan depends
	 * on. */
	List *dependencies;
} BifangPipelinePlan;

/* Returns false if a result needs more than plain columns, or a query has volatile functions. */
extern bool bifang_pipeline_plan(PlannerInfo *root, const BifangPipelinePath *path, List *results,
								 BifangPipelinePlan *out);

/* Compiles the joins of a spec into `joins`, which has room for all, but for their tables. Returns
 * false if that cannot be done. */
extern bool bifang_spec_compile(const List *spec, BifangCompiler *c, BfJoin *joins);

static inline List *
bifang_spec_list(const List *spec, int member)
{
	return list_nth(spec, member);
}

static inline int
bifang_spec_int(const List *spec, int member)
{
	return intVal(list_nth(spec, member));
}

#endif
