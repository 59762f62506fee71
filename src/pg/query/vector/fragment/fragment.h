/*
 * pg/query/vector/fragment/fragment.h: the rows of a plan node, while operators for them are being
 * built.
 *
 *   lanes of an operator -> fields -> outputs
 *
 * A field is a column that lanes have. An output is a column of the plan node, as an expression
 * over the fields. It is computed only when an operator needs its values, so a chain of projections
 * becomes one, and an output that nobody needs costs nothing.
 *
 * In the expressions that these functions take, a Var of INDEX_VAR stands for a field, and any
 * other for an output. Everything is allocated in the engine's context, which must be the current.
 */
#ifndef BIFANG_PG_QUERY_VECTOR_FRAGMENT_FRAGMENT_H
#define BIFANG_PG_QUERY_VECTOR_FRAGMENT_FRAGMENT_H

#include "postgres.h"

#include "nodes/execnodes.h"

#include "engine/operator/evaluator.h"
#include "pg/expr/compute/compile.h"
#include "pg/expr/nodes.h"
#include "pg/query/vector/fragment/engine.h"
#include "pg/scan/read/vectors.h"
#include "pg/server/error.h"

typedef struct BifangFragment
{
	BifangEngine *engine;
	ScanState *host; /* the node that runs its calls of the server */
	BfOperator *op;
	List *fields;  /* BifangField * */
	List *outputs; /* Expr *, by column number; NULL for one that is not needed */
	bool in_order; /* each run gives its rows in the same order, which is the executor's */
} BifangFragment;

/* Makes a fragment that has no operator yet. */
extern BifangFragment *bifang_fragment_new(BifangEngine *engine, ScanState *host);
/* Adds a field, and returns a Var for it. */
extern Expr *bifang_fragment_add(BifangFragment *f, BifangField field);
/* Adds a field in the lanes behind those of the last field, and returns a Var for it. */
extern Expr *bifang_fragment_append(BifangFragment *f, BifangField field);
/* Adds an output, and returns a Var for it. */
extern Expr *bifang_fragment_output(BifangFragment *f, Expr *e);
/* The field that a Var stands for. */
extern const BifangField *bifang_fragment_field(const BifangFragment *f, const Expr *var);
/* The shape of the fragment's fields, which must follow each other from lane 0 on. */
extern BfShape bifang_fragment_shape(const BifangFragment *f);
/* Puts the outputs in place of their Vars. It takes an expression or a list, and NULL. */
extern void *bifang_fragment_resolve(const BifangFragment *f, void *e);
/* Leaves n outputs, and of those only these columns. */
extern void bifang_fragment_drop_others(BifangFragment *f, const Bitmapset *columns, int n);

/* Marks the RowExpr that stands for a table's whole row. The server gives none this format. */
#define BIFANG_WHOLE_ROW COERCE_SQL_SYNTAX
/* If the output is such a row, its columns become new outputs in its place, so that only rows that
 * are left in the end are put together. Returns the row over those outputs, or else NULL. */
extern RowExpr *bifang_fragment_open_row(BifangFragment *f, int column);
/* Forgets the last fields that no output needs, and returns the number of the others' lanes. */
extern int32 bifang_fragment_cut(BifangFragment *f);

/* projection.c */

/* Drops the rows that fail the conditions, and makes fields of the expressions. Returns Vars for
 * those, and NULL for NULL. The fields that the outputs need come first, and others are dropped. */
extern List *bifang_fragment_compute(BifangFragment *f, List *conditions, List *exprs);
/* Makes fields of the expressions, and of the outputs too. */
extern List *bifang_fragment_compute_all(BifangFragment *f, List *exprs);
/* Computes these outputs now, and those that have grown large. Each use of an output copies its
 * expression, so a chain of projections would otherwise grow exponentially. */
extern void bifang_fragment_settle(BifangFragment *f, const Bitmapset *columns);
/* Makes these fields of the outputs that are not NULL, in their order. */
extern void bifang_fragment_conform(BifangFragment *f, const List *fields);
/* Adds a field for an expression over the fields, which all stay. Returns a Var for it. */
extern Expr *bifang_fragment_extend(BifangFragment *f, Expr *e);
/* The same for a jsonb, whose field then has its text. */
extern Expr *bifang_fragment_extend_as_text(BifangFragment *f, Expr *jsonb);
/* Adds a lane behind the operator's others, and returns its number. */
extern int32 bifang_fragment_surrogate(BifangFragment *f, const Expr *var, BifangSurrogate how);

/* evaluation.c. The expressions are over the fields. If *results is NIL, it gets the fields in
 * which the values come. Else the values get those forms. */
extern BfEvaluation
bifang_evaluation(const BifangFragment *f, List *conditions, List *exprs, List **results);
extern BifangCompiler *bifang_fragment_compiler(const BifangFragment *f);

/* The columns that the Vars of an expression or a list stand for. `varno` 0: any. */
extern Bitmapset *bifang_columns_of(const void *e, int varno, Bitmapset *found);
/* An IntList as an array. */
extern int32 *bifang_numbers_of(const List *list);

/* The position of the first equal expression in the list, or -1. */
extern int bifang_position_in(const List *list, const void *e);

#endif
