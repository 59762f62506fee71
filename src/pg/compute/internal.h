/*
 * pg/compute/internal.h: what the files of compile.h share.
 *
 *   compile.c (the tree) --> operators.c, texts.c, times.c, call.c --> terms.c (single operations)
 *
 * What cannot be computed is BF_EXPR_NONE, and so is whatever is made of it.
 */
#ifndef BIFANG_PG_COMPUTE_INTERNAL_H
#define BIFANG_PG_COMPUTE_INTERNAL_H

#include "pg/compute/compile.h"

#define BIFANG_NO_TERM ((BifangTerm){.expr = BF_EXPR_NONE})

/* terms.c */
extern int32 bifang_emit(BifangCompiler *c, BfExpr e);
extern int32 bifang_emit_int(BifangCompiler *c, int64 value);
/* Of INTs, with a result from -most - 1 to most. */
extern int32 bifang_emit_arithmetic(BifangCompiler *c, BfOp op, int32 x, int32 y, int64 most);
/* What gives TRUTH. */
extern int32 bifang_emit_test(BifangCompiler *c, BfOp op, int32 x);
extern int32 bifang_emit_relation(BifangCompiler *c, BfOp op, int32 x, int32 y);
extern int32 bifang_emit_if(BifangCompiler *c, BfLaneKind kind, int32 condition, int32 x, int32 y);
extern BifangTerm bifang_term_column(BifangCompiler *c, const Var *var);
extern BifangTerm bifang_term_of_truth(BifangCompiler *c, int32 truth);
extern int32 bifang_term_truth(BifangCompiler *c, BifangTerm t);
extern int32 bifang_term_digits(BifangCompiler *c, BifangTerm t);
/* An INT at a scale that is no less than its own; others as they are. */
extern int32 bifang_term_scaled(BifangCompiler *c, BifangTerm t, int scale);

/* operators.c: the server's own operators and casts, as far as there are operations for them. */
extern BifangTerm
bifang_term_operator(BifangCompiler *c, Oid opno, Oid collation, BifangTerm x, BifangTerm y);
extern BifangTerm bifang_term_cast(BifangCompiler *c, Oid to, BifangTerm x);

/* texts.c, times.c: likewise the server's functions, and the operators that are made of them. */
extern BifangTerm
bifang_term_text_function(BifangCompiler *c, Oid funcid, List *args, Oid collation);
extern BifangTerm bifang_term_time_function(BifangCompiler *c, const FuncExpr *e);

/* case_table.c: the table (exec/compute/text.h) of lower() or upper(); false: none would be exact.
 * Unless it is `to_run`, it may be empty. */
extern bool bifang_case_table(Oid collation, bool upper, bool to_run, BfView *out);

/* call.c */
extern BifangTerm bifang_term_call(BifangCompiler *c, Expr *e);

/* granule.c: `e` has one value for all values of the column that BF_OP_FLOOR with this step and
 * range makes equal. A step of 1: nothing of the kind is known. */
extern BfExpr bifang_granule(Expr *e, const Var *column);
/* The stretches of local time within which a unit of date_trunc or extract stays the same; 0: they
 * are shorter than a minute, or unknown. */
extern int64 bifang_unit_seconds(const Node *unit);

#endif
