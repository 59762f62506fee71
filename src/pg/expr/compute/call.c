/*
 * pg/expr/compute/call.c: expressions that the server evaluates for a program; see internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "nodes/makefuncs.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "utils/fmgroids.h"
#include "utils/selfuncs.h"

#include "pg/expr/json/use.h"
#include "pg/server/built_in.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* Making Datums and keeping a result, in terms of cpu_tuple_cost. */
#define CALL_COST_FACTOR 3.0
/* Rows that are taken to share a granule. */
#define GRANULE_ROWS 100.0

typedef struct Call
{
	BfFunction function; /* first: it stands for the whole */
	Expr *expr;
	BifangTerm term;
	List *arguments; /* Expr *: columns, and values that are taken from documents */
	BifangForm forms[BF_EXPR_ARGS_MAX];
	bool coarse; /* an argument is rounded to its granule */
	ExprState *state;
	ExprContext *econtext;
	bool defers_errors;
} Call;

static bool
evaluate(Call *call, const BfCell *args, BfCell *out)
{
	TupleTableSlot *row = call->econtext->ecxt_scantuple;
	NullableDatum d;

	for (int i = 0; i < list_length(call->arguments); i++)
	{
		d = bifang_form_datum(&call->forms[i], args[i]);
		row->tts_values[i] = d.value;
		row->tts_isnull[i] = d.isnull;
	}
	d.value = ExecEvalExpr(call->state, call->econtext, &d.isnull);
	return bifang_form_cell(&call->term.form, d, out);
}

static BfStatus
call_server(BfFunction *f, const BfCell *args, BfCell *out, BfError *err)
{
	Call *call = (Call *) f;
	MemoryContext old = MemoryContextSwitchTo(call->econtext->ecxt_per_tuple_memory);
	volatile BfStatus status = BF_OK;

	Assert(call->state != NULL);
	ResetExprContext(call->econtext);
	BIFANG_GUARDED_BY(call->defers_errors ? bifang_defer_error : bifang_keep_error, status,
					  status = evaluate(call, args, out)
								   ? BF_OK
								   : bf_error(err, BF_ERR_VALUE, "a result does not fit its lane"),
					  err);
	MemoryContextSwitchTo(old);
	return status;
}

typedef struct Search
{
	BifangCompiler *compiler;
	List *arguments;
} Search;

/* A member has fewer distinct values than its document, and is cheaper to make. */
static BifangTerm
member_argument(BifangCompiler *c, Expr *e)
{
	BifangJsonUse use;

	if (bifang_json_is_time((Node *) e))
		return member_argument(c, ((CoerceViaIO *) e)->arg).expr == BF_EXPR_NONE
				   ? BIFANG_NO_TERM
				   : bifang_term_parsed_time(c, (CoerceViaIO *) e);
	if (exprType((Node *) e) == JSONBOID)
		return bifang_compile_as_text(c, e);
	return bifang_json_use(e, &use) && use.call.function == BF_JSON_AS_TEXT && !use.call.is_lax &&
				   IsA(use.source, Var) && !use.call.keeps_text
			   ? bifang_term_json(c, e)
			   : BIFANG_NO_TERM;
}

static bool
is_expression(const Node *node)
{
	return IsA(node, Var) || IsA(node, OpExpr) || IsA(node, FuncExpr) ||
		   IsA(node, SubscriptingRef) || IsA(node, CoerceViaIO);
}

/* true: the expression depends on more than columns and parameters. */
static bool
find_arguments(Node *node, Search *s)
{
	if (node == NULL)
		return false;
	if (IsA(node, SubPlan) || IsA(node, AlternativeSubPlan) || IsA(node, PlaceHolderVar) ||
		IsA(node, GroupingFunc) || IsA(node, CurrentOfExpr))
		return true;
	if (!IsA(node, Var) &&
		(!is_expression(node) || member_argument(s->compiler, (Expr *) node).expr == BF_EXPR_NONE))
	{
		s->compiler->parses_times |= bifang_json_is_time(node);
		return expression_tree_walker(node, find_arguments, s);
	}
	s->arguments = list_append_unique(s->arguments, node);
	return false;
}

static Node *
over_arguments(Node *node, List *arguments)
{
	for (int i = 0; node != NULL && i < list_length(arguments); i++)
		if (equal(node, list_nth(arguments, i)))
			return (Node *) makeVar(INDEX_VAR, (AttrNumber) (i + 1), exprType(node),
									exprTypmod(node), exprCollation(node), 0);
	return expression_tree_mutator(node, over_arguments, arguments);
}

/* Digits behind the point of a numeric, where all results will have the same; else -1. Results are
 * checked, so being wrong costs only time. */
static int
expected_scale(const Node *node)
{
	const FuncExpr *e = (const FuncExpr *) node;
	BifangForm declared = bifang_form(exprType(node), exprTypmod(node));
	const Const *k;

	if (declared.kind == BF_LANE_INT)
		return declared.scale;
	if (IsA(node, OpExpr) && ((const OpExpr *) node)->opfuncid == F_NUMERIC_UMINUS)
		return expected_scale(linitial(((const OpExpr *) node)->args));
	switch (IsA(node, FuncExpr) ? e->funcid : InvalidOid)
	{
		case F_ABS_NUMERIC: return expected_scale(linitial(e->args));
		case F_CEIL_NUMERIC:
		case F_FLOOR_NUMERIC:
		case F_EXTRACT_TEXT_DATE: return 0;
		case F_EXTRACT_TEXT_TIMESTAMP:
		case F_EXTRACT_TEXT_TIMESTAMPTZ: return bifang_unit_seconds(linitial(e->args)) > 0 ? 0 : -1;
		case F_ROUND_NUMERIC_INT4:
		case F_TRUNC_NUMERIC_INT4:
			k = bifang_constant(lsecond(e->args));
			return k == NULL ? -1 : Max(DatumGetInt32(k->constvalue), 0);
		default: return -1;
	}
}

/* Each call has its own memory, since a result must stay until the next one. */
static void
prepare(Call *call, Expr *over, const BifangCompiler *c)
{
	call->function.call = call_server;
	call->defers_errors = bifang_may_defer_errors((Node *) call->expr);
	call->state = ExecInitExpr(over, &c->node->ps);
	call->econtext = CreateExprContext(c->node->ps.state);
	call->econtext->ecxt_scantuple = ExecStoreAllNullTuple(
		MakeSingleTupleTableSlot(ExecTypeFromExprList(call->arguments), &TTSOpsVirtual));
}

BifangTerm
bifang_term_call(BifangCompiler *c, Expr *e)
{
	Call *call = palloc0(sizeof *call);
	BfExpr op = {BF_OP_CALL, .function = &call->function};
	Search found = {c};
	Expr *over;
	ListCell *lc;

	foreach (lc, c->calls)
		if (equal(((Call *) lfirst(lc))->expr, e))
			return ((Call *) lfirst(lc))->term;
	if (find_arguments((Node *) e, &found) || list_length(found.arguments) > BF_EXPR_ARGS_MAX ||
		contain_volatile_functions((Node *) e) || expression_returns_set((Node *) e))
		return BIFANG_NO_TERM;
	call->arguments = found.arguments;
	over = (Expr *) over_arguments((Node *) e, call->arguments);
	foreach (lc, call->arguments)
	{
		BifangTerm column = member_argument(c, lfirst(lc));
		BfExpr granule = bifang_granule(over, (Var *) over_arguments(lfirst(lc), call->arguments));

		if (column.expr == BF_EXPR_NONE)
			column = bifang_term_column(c, lfirst_node(Var, lc));
		column = column.ragged ? bifang_term_general(c, column) : column;
		granule.args[0] = column.expr;
		call->coarse |= granule.value.v.i > 1;
		call->forms[op.n_args] = column.form;
		op.args[op.n_args++] = granule.value.v.i > 1 ? bf_emit(c->builder, granule) : column.expr;
	}
	call->expr = e;
	call->term.form = bifang_form(exprType((Node *) e), -1);
	if (call->term.form.type == NUMERICOID)
		call->term.form = bifang_form_numeric(expected_scale((Node *) e));
	op.kind = call->term.form.kind;
	call->term.expr = bf_emit(c->builder, op);
	if (c->node != NULL && call->term.expr != BF_EXPR_NONE)
		prepare(call, over, c);
	c->calls = lappend(c->calls, call);
	return call->term;
}

/* Statistics know only whole documents, so a member gets the server's guess for a column. */
static double
distinct_arguments(PlannerInfo *root, const Call *call, double rows)
{
	List *columns = NIL;
	double n = 1;

	bifang_foreach (Node, argument, call->arguments)
		if (IsA(argument, Var))
			columns = lappend(columns, argument);
		else
			n *= DEFAULT_NUM_DISTINCT;
	return n * estimate_num_groups(root, columns, rows, NULL, NULL);
}

Cost
bifang_calls_cost(PlannerInfo *root, const BifangCompiler *c, double rows)
{
	Cost total = 0;

	bifang_foreach (const Call, call, c->calls)
	{
		double n = distinct_arguments(root, call, rows);
		QualCost cost;

		cost_qual_eval_node(&cost, (Node *) call->expr, root);
		total += Min(n, call->coarse ? rows / GRANULE_ROWS : rows) *
				 (cost.per_tuple + cpu_tuple_cost * CALL_COST_FACTOR);
	}
	return total;
}
