/*
 * pg/query/vector/fragment/fragment.h: the rows of a plan node, while operators for them are being
 * built.
 *
 *   lanes of an operator -> fields -> outputs
 *
 * A field is a column whose values are in lanes (dense vectors). An output is a column of the plan
 * node, as an expression over the fields. It is computed only when an operator needs its values, so
 * a chain of projections becomes one, and an output that nobody needs costs nothing.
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
	ScanState *host; /* the plan node under which expressions call PostgreSQL */
	BfOperator *op;
	List *fields;  /* BifangField *: the columns that `op` produces */
	List *outputs; /* the node's columns, as Expr * over the fields; NULL for an unneeded column */
	bool in_order; /* each execution returns its rows in the same order, which is the executor's */
} BifangFragment;

/* Creates an empty fragment (the vectorized form of a plan node's rows), without an operator. */
extern BifangFragment *bifang_fragment_new(BifangEngine *engine, ScanState *host);
/* Adds a field (a column held in vectors), and returns a Var for it. */
extern Expr *bifang_fragment_add(BifangFragment *f, BifangField field);
/*
 * Adds a field (a materialized column) in the vectors after those of the last field, and returns a
 * Var for it.
 */
extern Expr *bifang_fragment_append(BifangFragment *f, BifangField field);
/* Adds an output column, which is computed only when needed, and returns a Var for it. */
extern Expr *bifang_fragment_output(BifangFragment *f, Expr *e);
/* Returns the materialized column that a Var stands for. */
extern const BifangField *bifang_fragment_field(const BifangFragment *f, const Expr *var);
/*
 * Returns the number and kinds of the vectors of the fragment's fields, which must be consecutive
 * from vector 0.
 */
extern BfShape bifang_fragment_shape(const BifangFragment *f);
/*
 * Returns `e` with each Var of an output replaced by the output's expression. `e` is an expression,
 * a list or NULL.
 */
extern void *bifang_fragment_resolve(const BifangFragment *f, void *e);
/* Truncates the outputs to the first n, and sets each that is not in `columns` to NULL. */
extern void bifang_fragment_drop_others(BifangFragment *f, const Bitmapset *columns, int n);

/*
 * Marks the RowExpr that stands for a table's whole row. The server never gives a RowExpr this
 * format.
 */
#define BIFANG_WHOLE_ROW COERCE_SQL_SYNTAX
/*
 * If the output is a whole-row reference (BIFANG_WHOLE_ROW), replaces it with one output for each
 * column, so that only surviving rows are assembled. Returns the row over those outputs, or else
 * NULL.
 */
extern RowExpr *bifang_fragment_open_row(BifangFragment *f, int column);
/* Drops the trailing fields that no output needs, and returns the number of remaining vectors. */
extern int32 bifang_fragment_trim_fields(BifangFragment *f);

/* ---- computing expressions as fields (projection.c) ---- */

/*
 * Drops the rows that fail the conditions, and computes the expressions into fields (materialized
 * columns). Returns a Var for each expression, or NULL for a NULL element. The fields that the
 * outputs need come first, and others are dropped.
 */
extern List *bifang_fragment_compute(BifangFragment *f, List *conditions, List *exprs);
/* Computes the expressions and all outputs into fields. Returns a Var for each expression. */
extern List *bifang_fragment_compute_all(BifangFragment *f, List *exprs);
/*
 * Computes the outputs in `columns` into fields at once, and any output whose expression has grown
 * large. Each use of an output copies its expression, so a chain of projections would otherwise
 * grow exponentially.
 */
extern void bifang_fragment_compute_outputs(BifangFragment *f, const Bitmapset *columns);
/*
 * Computes the outputs that are not NULL, in order, into the representations that `fields` gives.
 * The NULL outputs are removed from the list.
 */
extern void bifang_fragment_conform(BifangFragment *f, const List *fields);
/* Adds a field for an expression over the fields, which all stay. Returns a Var for it. */
extern Expr *bifang_fragment_extend(BifangFragment *f, Expr *e);
/*
 * Adds a field with the text of a jsonb expression, and keeps all other fields. Returns a Var for
 * it.
 */
extern Expr *bifang_fragment_extend_as_text(BifangFragment *f, Expr *jsonb);
/*
 * Like bifang_fragment_extend, but a row whose error could be deferred gets NULL. Only such rows
 * have a value in the vector *failed.
 */
extern Expr *bifang_fragment_attempt(BifangFragment *f, Expr *e, int32 *failed);
/*
 * Appends a vector with a surrogate of the field's values, such as a comparable key, and returns
 * the vector's number.
 */
extern int32 bifang_fragment_surrogate(BifangFragment *f, const Expr *var, BifangSurrogate how);

/*
 * Compiles conditions and expressions over the fragment's fields. If *results is NIL, it is set to
 * the fields of the results. Otherwise the results take the forms of the fields in it. See
 * evaluation.c.
 */
extern BfEvaluation
bifang_evaluation(const BifangFragment *f, List *conditions, List *exprs, List **results);
extern BifangCompiler *bifang_fragment_compiler(const BifangFragment *f);

/*
 * Returns `found` plus the column numbers of the Vars in an expression or a list. Only Vars of
 * `varno` count, unless that is 0.
 */
extern Bitmapset *bifang_columns_of(const void *e, int varno, Bitmapset *found);
/* Returns an IntList as a palloc'd array. */
extern int32 *bifang_numbers_of(const List *list);

/* Returns the position of the first equal expression in the list, or -1. */
extern int bifang_position_in(const List *list, const void *e);

#endif
