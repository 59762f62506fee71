/*
 * pg/expr/compute/internal.h: what the files of compile.h share.
 *
 *   compile.c (the tree) --> operators.c, numbers.c, texts.c, regexes.c, times.c, call.c
 *                        --> zones.c, terms.c --> engine/build (single operations and formulas)
 *
 * What cannot be computed is BF_EXPR_NONE, and so is whatever is made of it.
 */
#ifndef BIFANG_PG_EXPR_COMPUTE_INTERNAL_H
#define BIFANG_PG_EXPR_COMPUTE_INTERNAL_H

#include "postgres.h"

#include "pgtime.h"

#include "engine/compute/network.h"
#include "engine/build/decimals.h"
#include "engine/build/intervals.h"
#include "engine/build/prints.h"
#include "engine/build/texts.h"
#include "engine/compute/interval.h"
#include "engine/compute/json.h"
#include "pg/expr/compute/compile.h"
#include "pg/expr/nodes.h"

#define BIFANG_NO_TERM ((BifangTerm){.expr = BF_EXPR_NONE})

static inline BfScaled
bifang_scaled(BifangTerm t)
{
	return (BfScaled){t.expr, t.form.kind, t.form.scale, t.ragged, t.digits};
}

static inline BifangTerm
bifang_numeric_term(BfScaled x)
{
	return (BifangTerm){x.expr, bifang_form_numeric(x.kind == BF_LANE_INT ? x.scale : -1), x.ragged,
						x.digits};
}

/* terms.c */
/* 0: it is no integer type. */
extern int64 bifang_greatest_of(Oid type);
/* Is it an integer, or a numeric as INT? */
extern bool bifang_term_is_exact(BifangTerm t);
extern BifangTerm bifang_term_column(BifangCompiler *c, const Var *var);
/* Sets the field of a column that stands as JSON text or as members. Returns false for others. */
extern bool bifang_document_field(BifangCompiler *c, const Var *var, BifangField *out);
extern BifangTerm bifang_term_of_truth(BifangCompiler *c, int32 truth);
extern int32 bifang_term_truth(BifangCompiler *c, BifangTerm t);

/* operators.c: the server's own operators, as far as there are operations for them. */
extern bool bifang_operator_is_known(Oid opno);
extern BifangTerm
bifang_term_operator(BifangCompiler *c, Oid opno, Oid collation, BifangTerm x, BifangTerm y);
extern BifangTerm
bifang_term_arithmetic(BifangCompiler *c, BfOp op, Oid type, BifangTerm x, BifangTerm y);
/* BF_OP_EQUAL or BF_OP_LESS, as TRUTH. */
extern int32
bifang_term_comparison(BifangCompiler *c, BfOp op, Oid collation, BifangTerm x, BifangTerm y);
/* `x = ANY (array)` or `x <> ALL (array)` as TRUTH, by a set of the elements. */
extern int32
bifang_term_in_set(BifangCompiler *c, const ScalarArrayOpExpr *e, BifangTerm x, Datum elements);

/* Is the test `= ANY` or `<> ALL`, of a value and elements that lanes can compare? */
extern bool bifang_tests_membership(const ScalarArrayOpExpr *e, const BifangForm *form,
									const BifangForm *element);

/* numbers.c, texts.c, times.c: likewise the server's functions, and the operators that are made of
 * them. */
extern BifangTerm bifang_term_number_function(BifangCompiler *c, Oid funcid, List *args);
/* A built-in cast of one argument. */
extern BifangTerm bifang_term_cast(BifangCompiler *c, const FuncExpr *e);
extern BifangTerm
bifang_term_text_function(BifangCompiler *c, Oid funcid, List *args, Oid collation);
/* Of a value that is cast to a text, or of a text that is read as a UUID. */
extern BifangTerm bifang_term_text_cast(BifangCompiler *c, const CoerceViaIO *e);
/* Of a text that is read as a date or a timestamp. */
extern BifangTerm bifang_term_parsed_time(BifangCompiler *c, const CoerceViaIO *e);
extern BifangTerm bifang_term_time_function(BifangCompiler *c, Oid funcid, List *args);

/* numerics.c: numerics in BYTES lanes, which may have any scale. They are called general ones. */
/* Of an integer or any numeric. */
extern BifangTerm bifang_term_general(BifangCompiler *c, BifangTerm t);
/* Of two such. With one argument, y is x. */
extern BifangTerm
bifang_term_numeric(BifangCompiler *c, BfNumericFunction f, BifangTerm x, BifangTerm y);
extern BifangTerm bifang_term_parsed(BifangCompiler *c, const CoerceViaIO *e);
/* Of an expression that bifang_root_of has made. */
extern BifangTerm bifang_term_root(BifangCompiler *c, Expr *e);

/* arrays.c */
extern BifangTerm
bifang_term_array_function(BifangCompiler *c, Oid funcid, List *args, Oid collation);
extern BifangTerm bifang_term_array_element(BifangCompiler *c, const SubscriptingRef *e);
/* `x = ANY (array)` or `x <> ALL (array)` as TRUTH, for an array that may differ by row. */
extern int32 bifang_term_in_array(BifangCompiler *c, const ScalarArrayOpExpr *e);

/* networks.c */
extern int32 bifang_emit_network(BifangCompiler *c, BfNetworkFunction f, int32 x, int32 y);
extern BifangTerm bifang_term_network_function(BifangCompiler *c, Oid funcid, List *args);

/* enums.c: an INT that has the order of the enum's values. */
extern int32 bifang_enum_rank(BifangCompiler *c, BifangTerm t);

/* jsons.c */
/* Of a use of a document whose result is neither json nor jsonb. */
extern BifangTerm bifang_term_json(BifangCompiler *c, Expr *e);
/* Of a jsonb that is a column or a member of one: its text, or its type's name. */
extern BifangTerm bifang_term_jsonb(BifangCompiler *c, Expr *e, BfJsonFunction function);

/* regexes.c */
extern BifangTerm bifang_term_regex_function(BifangCompiler *c, Expr *e);
/* Of (regexp_match(...))[n]. */
extern BifangTerm bifang_term_regex_element(BifangCompiler *c, const SubscriptingRef *e);

/* zones.c */
extern const BfZoneRules *bifang_zone_rules(const pg_tz *tz);
/* A date or a timestamp as a timestamp of this type. */
extern int32 bifang_term_as_time(BifangCompiler *c, BifangTerm t, Oid type);
/* NULL: the name is no constant, or only the server knows what it means. */
extern const BfZoneRules *bifang_named_zone(const Expr *name);

/* case_table.c */
typedef enum BifangCase
{
	BIFANG_CASE_UPPER,
	BIFANG_CASE_LOWER,
	BIFANG_CASE_LOWER_ANY_SIGMA /* a capital sigma may become either small one */
} BifangCase;

/* A table of engine/compute/text.h. Returns false if none would be exact. */
extern bool bifang_case_table(Oid collation, BifangCase to, BfView *out);

/* class_members.c: a bitmap of engine/regex/regex.h, which lives as long as the session. The
 * database has UTF-8, and the collation is deterministic. */
extern const uint8 *bifang_class_members(Oid collation, int32 number);

/* call.c */
extern BifangTerm bifang_term_call(BifangCompiler *c, Expr *e);

/* granule.c: `e` has one value for all values of the column that BF_OP_FLOOR with this step and
 * range makes equal. A step of 1: nothing of the kind is known. */
extern BfExpr bifang_granule(Expr *e, const Var *column);
/* The stretches of local time within which a unit of date_trunc or extract stays the same; 0: they
 * are shorter than a minute, or unknown. */
extern int64 bifang_unit_seconds(const Node *unit);

/* documents.c */

/* Sets a cell for each lane. Their bytes are in the current context. */
extern void bifang_document_cells(const BfMemberTree *tree, NullableDatum d, BfCell *cells);
/* Makes a jsonb that has only the tree's members, in the current context. */
extern NullableDatum
bifang_document_datum(const BfMemberTree *tree, const BfLane *lanes, int32 row);

#endif
