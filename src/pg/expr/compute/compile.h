/*
 * pg/expr/compute/compile.h: from SQL expressions to a program of the core.
 *
 * Arithmetic and comparisons of numbers, dates, times and texts, constant patterns,
 * their common functions and casts, uses of JSON documents, logic, CASE and its relatives, and
 * constant IN lists become operations on lanes. Any other expression that is not volatile becomes a
 * call: the server evaluates it, once for each distinct combination of its columns' values.
 * Operations never raise an error; calls raise what the server would.
 *
 * The planner compiles to learn what the calls cost.
 */
#ifndef BIFANG_PG_EXPR_COMPUTE_COMPILE_H
#define BIFANG_PG_EXPR_COMPUTE_COMPILE_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "nodes/pathnodes.h"

#include "engine/build/builder.h"
#include "pg/expr/compute/form.h"

/* A compiled expression. */
typedef struct BifangTerm
{
	int32 expr; /* BF_EXPR_NONE: it cannot be computed */
	BifangForm form;
	/* A numeric that in some rows shows fewer digits than its form has, as `COALESCE(price, 0)`
	 * does: `digits` is the expression that says how many. */
	bool ragged;
	int32 digits;
} BifangTerm;

typedef struct BifangParts BifangParts;

typedef struct BifangCompiler
{
	BfBuilder *builder; /* has the program and its arena */
	ScanState *node;	/* that runs its calls; NULL in the planner */
	/* BifangField *, by attribute number. NIL: Vars are columns of a table, and `inputs` has their
	 * attribute numbers, by the program's numbers of inputs. */
	List *fields;
	List *inputs;
	/* BfMemberTree *, by attribute number, for those columns of a table that stand as member lanes.
	 * Such a column has an entry in `inputs` for each lane. */
	List *trees;
	List *jsons; /* the operations on documents that were compiled */
	bool may_call;
	bool parses_times;		  /* a call casts a member to a time */
	const struct pg_tz *zone; /* the settings that the program has built in */
	bool iso_dates;
	bool shortest_floats;
	List *calls;
	BifangParts *parts; /* of the expression that is being compiled; else NULL */
} BifangCompiler;

/* In the current context. */
extern BifangCompiler *bifang_compiler_new(ScanState *node, bool may_call);
/* Are the session's settings still those of the program? */
extern bool bifang_compiler_is_current(const BifangCompiler *c);
extern BifangTerm bifang_compile(BifangCompiler *c, Expr *e);
/* A jsonb as its text, if it is taken from a column that stands as members or as text. */
extern BifangTerm bifang_compile_as_text(BifangCompiler *c, Expr *jsonb);
/* A boolean expression as TRUTH. */
extern int32 bifang_compile_condition(BifangCompiler *c, Expr *e);
/* `before` (BF_EXPR_NONE: nothing) and the clause, which sees only rows that have passed. */
extern int32 bifang_compile_clause(BifangCompiler *c, int32 before, Expr *clause);
/* Sets an expression for each lane of the field, whose form may be wider than the term's. Returns
 * false if the program is full. */
extern bool
bifang_compile_lanes(BifangCompiler *c, BifangTerm t, const BifangField *f, int32 *lanes);

/* Values that stand for others as keys. They are computed for every row without fail. */
typedef enum BifangSurrogate
{
	BIFANG_SURROGATE_KEY, /* equal for equal values; in their order too, but for jsonb */
	BIFANG_SURROGATE_HASH /* of a numeric: an INT that is equal for equal values */
} BifangSurrogate;

extern int32 bifang_compile_surrogate(BifangCompiler *c, const Var *column, BifangSurrogate how);

/* An expression for the square root of a numeric, rounded to the scale of that numeric. */
extern Expr *bifang_root_of(Expr *numeric);
/* What the calls cost the planner for so many rows. */
extern Cost bifang_calls_cost(PlannerInfo *root, const BifangCompiler *c, double rows);

#endif
