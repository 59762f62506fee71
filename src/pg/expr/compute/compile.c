/*
 * pg/expr/compute/compile.c: see compile.h.
 */
#include "pg/expr/compute/internal.h"

#include "access/transam.h"
#include "catalog/pg_type.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "utils/array.h"
#include "utils/float.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/server/error.h"
#include "pg/server/host.h"

/* From so many elements on, a set is faster than a comparison with each. */
#define IN_SET_MIN 4
/* Of a longer list that makes no set, it costs less to ask the server once for each value. */
#define IN_LIST_MAX 8
#define PARTS_KEPT 4
#define MEMO_BYTES_MIN ((size_t) 1 << 20)

BifangCompiler *
bifang_compiler_new(ScanState *node, bool may_call)
{
	BifangCompiler *c = palloc0(sizeof *c);
	BfBuilder *b = c->builder = palloc0(sizeof *b);

	c->node = node;
	c->may_call = may_call;
	c->zone = session_timezone;
	c->iso_dates = DateStyle == USE_ISO_DATES;
	c->shortest_floats = extra_float_digits > 0;
	b->arena = bifang_arena(CurrentMemoryContext, "expressions", BIFANG_ARENA_MAX_SCAN);
	b->single_byte = GetDatabaseEncoding() != PG_UTF8;
	BIFANG_CHECK(bf_program_new(b->arena, Max((size_t) work_mem * 1024, MEMO_BYTES_MIN),
								&b->program, &b->err),
				 &b->err);
	return c;
}

bool
bifang_compiler_is_current(const BifangCompiler *c)
{
	return c->zone == session_timezone && c->iso_dates == (DateStyle == USE_ISO_DATES) &&
		   c->shortest_floats == (extra_float_digits > 0);
}

static BifangTerm
constant(BifangCompiler *c, Oid type, NullableDatum d)
{
	BifangForm form = bifang_form(type, -1);
	BfCell cell;

	if (form.type == NUMERICOID)
		form = bifang_form_numeric(d.isnull ? 0 : bifang_numeric_scale(d.value));
	if (!bifang_form_cell(&form, d, &cell))
	{
		form = bifang_form_numeric(-1);
		(void) bifang_form_cell(&form, d, &cell);
	}
	return (BifangTerm){bf_emit(c->builder, (BfExpr){BF_OP_CONST, form.kind, .value = cell}), form};
}

/* ---- logic ---- */

static int32
logic(BifangCompiler *c, const BoolExpr *e)
{
	int32 truth = bifang_compile_condition(c, linitial(e->args));

	for (int i = 1; i < list_length(e->args) && truth != BF_EXPR_NONE; i++)
		truth = bf_emit_junction(c->builder, e->boolop == OR_EXPR, truth,
								 bifang_compile_condition(c, list_nth(e->args, i)));
	return bf_emit_not_if(c->builder, truth, e->boolop == NOT_EXPR);
}

static int32
null_test(BifangCompiler *c, const NullTest *e)
{
	BifangTerm t;

	if (e->argisrow)
		return BF_EXPR_NONE;
	t = bifang_term_jsonb(c, e->arg, BF_JSON_TYPEOF);
	if (t.expr == BF_EXPR_NONE)
		t = bifang_compile(c, e->arg);
	return bf_emit_not_if(c->builder, bf_emit_test(c->builder, BF_OP_IS_NULL, t.expr),
						  e->nulltesttype == IS_NOT_NULL);
}

static int32
boolean_test(BifangCompiler *c, const BooleanTest *e)
{
	BoolTestType t = e->booltesttype;
	int32 truth = bf_emit_not_if(c->builder, bifang_compile_condition(c, e->arg),
								 t == IS_FALSE || t == IS_NOT_FALSE);

	truth = bf_emit_test(
		c->builder, t == IS_UNKNOWN || t == IS_NOT_UNKNOWN ? BF_OP_IS_NULL : BF_OP_IS_TRUE, truth);
	return bf_emit_not_if(c->builder, truth,
						  t == IS_NOT_TRUE || t == IS_NOT_FALSE || t == IS_NOT_UNKNOWN);
}

static int32
in_list(BifangCompiler *c, const ScalarArrayOpExpr *e)
{
	const Const *list = lsecond(e->args);
	int32 truth = BF_EXPR_NONE;
	ArrayIterator elements;
	ArrayType *array;
	NullableDatum d;
	BifangTerm x;
	int n;

	if (!IsA(list, Const))
		return bifang_term_in_array(c, e);
	if (list->constisnull)
		return BF_EXPR_NONE;
	array = DatumGetArrayTypeP(list->constvalue);
	n = ArrayGetNItems(ARR_NDIM(array), ARR_DIMS(array));
	x = bifang_compile(c, linitial(e->args));
	if (n >= IN_SET_MIN)
		truth = bifang_term_in_set(c, e, x, PointerGetDatum(array));
	if (truth != BF_EXPR_NONE || n > IN_LIST_MAX)
		return truth;
	elements = array_create_iterator(array, 0, NULL);
	for (bool first = true; array_iterate(elements, &d.value, &d.isnull); first = false)
	{
		BifangTerm y = constant(c, ARR_ELEMTYPE(array), d);
		BifangTerm test = bifang_term_operator(c, e->opno, e->inputcollid, x, y);
		int32 one;

		if (test.expr == BF_EXPR_NONE && ARR_ELEMTYPE(array) == TEXTOID && x.expr != BF_EXPR_NONE)
			test = bifang_term_text_function(
				c, get_opcode(e->opno),
				list_make2(linitial(e->args),
						   makeConst(TEXTOID, -1, e->inputcollid, -1, d.value, d.isnull, false)),
				e->inputcollid);
		one = bifang_term_truth(c, test);
		truth = first ? one : bf_emit_junction(c->builder, e->useOr, truth, one);
	}
	return truth;
}

static int32
distinct(BifangCompiler *c, const DistinctExpr *e)
{
	BifangTerm x = bifang_compile(c, linitial(e->args));
	BifangTerm y = bifang_compile(c, lsecond(e->args));
	int32 equal = bifang_term_truth(c, bifang_term_operator(c, e->opno, e->inputcollid, x, y));

	return bf_emit_distinct(c->builder, equal, x.expr, y.expr);
}

/* ---- choices ---- */

static BifangTerm
choice(BifangCompiler *c, int32 condition, BifangTerm x, BifangTerm y)
{
	BfScaled t;

	if (x.form.kind != y.form.kind && x.form.type != NUMERICOID)
		return BIFANG_NO_TERM;
	t = bf_emit_choice(c->builder, condition, bifang_scaled(x), bifang_scaled(y));
	return x.form.type == NUMERICOID ? bifang_numeric_term(t) : (BifangTerm){t.expr, x.form};
}

/* Of `CASE x WHEN`, whose conditions have a placeholder for x. */
static int32
compare_with_case(BifangCompiler *c, BifangTerm x, const OpExpr *e)
{
	Node *left = IsA(e, OpExpr) && list_length(e->args) == 2 ? linitial(e->args) : NULL;

	if (left != NULL && IsA(left, RelabelType) && x.form.type == VARCHAROID)
	{
		x.form.type = exprType(left);
		left = (Node *) ((RelabelType *) left)->arg;
	}
	if (left == NULL || !IsA(left, CaseTestExpr) || !IsA(lsecond(e->args), Const))
		return BF_EXPR_NONE;
	return bifang_term_truth(c, bifang_term_operator(c, e->opno, e->inputcollid, x,
													 bifang_compile(c, lsecond(e->args))));
}

static BifangTerm
cases(BifangCompiler *c, const CaseExpr *e)
{
	BifangTerm x = e->arg == NULL ? BIFANG_NO_TERM : bifang_compile(c, e->arg);
	BifangTerm t = bifang_compile(c, e->defresult);

	for (int i = list_length(e->args) - 1; i >= 0 && t.expr != BF_EXPR_NONE; i--)
	{
		const CaseWhen *when = list_nth(e->args, i);
		int32 condition = e->arg == NULL ? bifang_compile_condition(c, when->expr)
										 : compare_with_case(c, x, (OpExpr *) when->expr);

		t = choice(c, condition, bifang_compile(c, when->result), t);
	}
	return t;
}

static BifangTerm
coalesce(BifangCompiler *c, const CoalesceExpr *e)
{
	BifangTerm t = bifang_compile(c, llast(e->args));

	for (int i = list_length(e->args) - 2; i >= 0 && t.expr != BF_EXPR_NONE; i--)
	{
		BifangTerm x = bifang_compile(c, list_nth(e->args, i));

		t = choice(c, bf_emit_test(c->builder, BF_OP_IS_NULL, x.expr), t, x);
	}
	return t;
}

/* Of equal values that look different, the first stays. */
static BifangTerm
extreme(BifangCompiler *c, const MinMaxExpr *e)
{
	const bool least = e->op == IS_LEAST;
	BifangTerm t = bifang_compile(c, linitial(e->args));

	for (int i = 1; i < list_length(e->args) && t.expr != BF_EXPR_NONE; i++)
	{
		BifangTerm y = bifang_compile(c, list_nth(e->args, i));
		int32 better;

		if (y.expr != BF_EXPR_NONE && t.form.kind == BF_LANE_INT && y.form.kind == BF_LANE_INT &&
			t.form.scale == y.form.scale && !t.ragged && !y.ragged &&
			bifang_form_orders(&t.form, InvalidOid))
		{
			t.expr = bf_emit_math(c->builder, least ? BF_MATH_LEAST : BF_MATH_GREATEST, BF_LANE_INT,
								  t.expr, y.expr);
			continue;
		}
		better =
			bifang_term_comparison(c, BF_OP_LESS, e->inputcollid, least ? y : t, least ? t : y);
		t = choice(c,
				   bf_emit_junction(c->builder, true,
									bf_emit_test(c->builder, BF_OP_IS_NULL, t.expr), better),
				   y, t);
	}
	return t;
}

/* ---- the tree ---- */

/* A function, or that of an operator. */
static BifangTerm
by_function(BifangCompiler *c, Expr *e)
{
	const Oid funcid = bifang_function_of(e);
	List *args = bifang_arguments_of(e);
	BifangTerm t = bifang_term_root(c, e);

	if (t.expr == BF_EXPR_NONE)
		t = bifang_term_text_function(c, funcid, args, exprInputCollation((Node *) e));

	if (t.expr == BF_EXPR_NONE)
		t = bifang_term_number_function(c, funcid, args);
	if (t.expr == BF_EXPR_NONE)
		t = bifang_term_time_function(c, funcid, args);
	if (t.expr == BF_EXPR_NONE)
		t = bifang_term_regex_function(c, e);
	if (t.expr == BF_EXPR_NONE)
		t = bifang_term_array_function(c, funcid, args, exprInputCollation((Node *) e));
	if (t.expr == BF_EXPR_NONE)
		t = bifang_term_network_function(c, funcid, args);
	return t;
}

/* NULLIF has the same node. */
static BifangTerm
binary(BifangCompiler *c, const OpExpr *e)
{
	BifangTerm t = IsA(e, OpExpr) ? by_function(c, (Expr *) e) : BIFANG_NO_TERM;
	BifangTerm x;

	if (t.expr != BF_EXPR_NONE || list_length(e->args) != 2)
		return t;
	if (IsA(e, OpExpr) && !bifang_operator_is_known(e->opno))
		return BIFANG_NO_TERM;
	x = bifang_compile(c, linitial(e->args));
	t = bifang_term_operator(c, e->opno, e->inputcollid, x, bifang_compile(c, lsecond(e->args)));
	if (IsA(e, OpExpr))
		return t;
	return choice(c, bifang_term_truth(c, t),
				  constant(c, e->opresulttype, (NullableDatum){.isnull = true}), x);
}

static BifangTerm
cast(BifangCompiler *c, const FuncExpr *e)
{
	if (e->funcid >= FirstGenbkiObjectId || list_length(e->args) != 1 ||
		(e->funcformat != COERCE_EXPLICIT_CAST && e->funcformat != COERCE_IMPLICIT_CAST))
		return BIFANG_NO_TERM;
	return bifang_term_cast(c, e);
}

static BifangTerm
function(BifangCompiler *c, const FuncExpr *e)
{
	BfExpr length = {BF_OP_LENGTH, BF_LANE_INT, 1};
	BifangTerm t = by_function(c, (Expr *) e);

	if (t.expr != BF_EXPR_NONE)
		return t;
	if (e->funcid != F_LENGTH_BYTEA && e->funcid != F_OCTET_LENGTH_BYTEA &&
		e->funcid != F_OCTET_LENGTH_TEXT)
		return cast(c, e);
	length.args[0] = bifang_compile(c, linitial(e->args)).expr;
	return (BifangTerm){bf_emit(c->builder, length), bifang_form(INT4OID, -1)};
}

static BifangTerm
relabel(BifangCompiler *c, const RelabelType *e)
{
	BifangTerm t = bifang_compile(c, e->arg);
	Oid type = bifang_form(e->resulttype, -1).type;

	if ((t.form.type == VARCHAROID && type == TEXTOID) ||
		(t.form.type == TEXTOID && type == VARCHAROID) ||
		(t.form.type == CIDROID && type == INETOID))
		t.form.type = type;
	return t.form.type == type ? t : BIFANG_NO_TERM;
}

static BifangTerm
parsed(BifangCompiler *c, const CoerceViaIO *e)
{
	BifangTerm t = bifang_term_parsed(c, e);

	if (t.expr == BF_EXPR_NONE)
		t = bifang_term_text_cast(c, e);
	return t.expr != BF_EXPR_NONE ? t : bifang_term_parsed_time(c, e);
}

static BifangTerm
subscript(BifangCompiler *c, const SubscriptingRef *e)
{
	const BifangTerm t = bifang_term_regex_element(c, e);

	return t.expr != BF_EXPR_NONE ? t : bifang_term_array_element(c, e);
}

static BifangTerm
operations(BifangCompiler *c, const void *e)
{
	const Const *k = e;

	switch (nodeTag(e))
	{
		case T_Var: return bifang_term_column(c, e);
		case T_Const:
			return constant(c, k->consttype, (NullableDatum){k->constvalue, k->constisnull});
		case T_OpExpr:
		case T_NullIfExpr: return binary(c, e);
		case T_FuncExpr: return function(c, e);
		case T_RelabelType: return relabel(c, e);
		case T_CoerceViaIO: return parsed(c, e);
		case T_CaseExpr: return cases(c, e);
		case T_CoalesceExpr: return coalesce(c, e);
		case T_SubscriptingRef: return subscript(c, e);
		case T_MinMaxExpr: return extreme(c, e);
		case T_DistinctExpr: return bifang_term_of_truth(c, distinct(c, e));
		case T_BoolExpr: return bifang_term_of_truth(c, logic(c, e));
		case T_NullTest: return bifang_term_of_truth(c, null_test(c, e));
		case T_BooleanTest: return bifang_term_of_truth(c, boolean_test(c, e));
		case T_ScalarArrayOpExpr: return bifang_term_of_truth(c, in_list(c, e));
		default: return BIFANG_NO_TERM;
	}
}

/* The newest arguments of the expression that is being compiled. Several ways to compute it may
 * ask for the same one, which would multiply with each level of nesting. */
struct BifangParts
{
	struct
	{
		const Expr *expr;
		BifangTerm term;
	} list[PARTS_KEPT];
	int n; /* that were ever added */
};

/* Forgets the newer calls, whose expression is computed in another way. */
static void
drop_calls(BifangCompiler *c, int n_kept)
{
	if (list_length(c->calls) > n_kept && c->parts != NULL)
		c->parts->n = 0;
	c->calls = list_truncate(c->calls, n_kept);
}

static BifangTerm
compile_anew(BifangCompiler *c, Expr *e)
{
	const int calls = list_length(c->calls);
	BifangTerm t = bifang_term_json(c, e);

	if (t.expr == BF_EXPR_NONE)
		t = operations(c, e);
	if (t.expr != BF_EXPR_NONE && (!t.ragged || t.digits != BF_EXPR_NONE))
		return t;
	drop_calls(c, calls);
	return c->may_call ? bifang_term_call(c, e) : BIFANG_NO_TERM;
}

BifangTerm
bifang_compile(BifangCompiler *c, Expr *e)
{
	BifangParts *siblings = c->parts;
	BifangParts own = {.n = 0};
	BifangTerm t;
	int at;

	check_stack_depth();
	CHECK_FOR_INTERRUPTS();
	for (at = 0; siblings != NULL && at < Min(siblings->n, PARTS_KEPT); at++)
		if (siblings->list[at].expr == e)
			return siblings->list[at].term;
	c->parts = &own;
	t = compile_anew(c, e);
	c->parts = siblings;
	BIFANG_CHECK(c->builder->status, &c->builder->err);
	if (siblings == NULL || IsA(e, Const))
		return t;
	at = siblings->n++ % PARTS_KEPT;
	siblings->list[at].expr = e;

	siblings->list[at].term = t;
	return t;
}

int32
bifang_compile_condition(BifangCompiler *c, Expr *e)
{
	return bifang_term_truth(c, bifang_compile(c, e));
}

int32
bifang_compile_clause(BifangCompiler *c, int32 before, Expr *clause)
{
	int32 truth = bifang_compile_condition(c, clause);

	if (before == BF_EXPR_NONE)
		return truth;
	return bf_emit_relation(c->builder, BF_OP_AND, bf_emit_test(c->builder, BF_OP_IS_TRUE, before),
							truth);
}

BifangTerm
bifang_compile_as_text(BifangCompiler *c, Expr *jsonb)
{
	return bifang_term_jsonb(c, jsonb, BF_JSON_VALUE);
}

bool
bifang_compile_lanes(BifangCompiler *c, BifangTerm t, const BifangField *f, int32 *lanes)
{
	if (t.expr == BF_EXPR_NONE || f->form.as_text != t.form.as_text || f->form.members != NULL)
		return false;
	if (bifang_form_is_scaled(&f->form))
		return bf_emit_decimal_lanes(c->builder, bifang_scaled(t), f->form.scale, f->ragged, lanes);
	lanes[0] = f->form.type == NUMERICOID ? bifang_term_general(c, t).expr : t.expr;
	return lanes[0] != BF_EXPR_NONE;
}
