/*
 * pg/aggregate/results.c: expressions over the results of complete groups; see internal.h.
 *
 * They are compiled over a row of the node's outputs, in which an aggregate is its result. Behind
 * those the row has each of them again in the other parts below.
 */
#include "pg/aggregate/internal.h"

#include <float.h>
#include <math.h>

#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/planner.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/join/scale.h"

/* The server's quotients have 16 digits or more, so each step of an estimate is off by less than
 * ten floats. */
#define ESTIMATE_DEPTH_MAX 6

typedef enum Part
{
	PART_RESULT,
	PART_FLOAT, /* where an average has a value too */
	PART_SUM,	/* of an average, as is the next */
	PART_COUNT
} Part;

/* What is no output gets the number 0, which does not compile. */
Node *
bifang_over_outputs(Node *node, List *outputs)
{
	Node *sought = node;
	Node *finished = node;
	int number = 0;

	if (node == NULL)
		return NULL;
	if (IsA(node, Aggref))
	{
		sought = copyObject(node);
		mark_partial_aggref((Aggref *) sought, AGGSPLIT_INITIAL_SERIAL);
		finished = (Node *) bifang_aggregate_finished((Aggref *) node);
	}
	for (int i = 0; i < list_length(outputs); i++)
		if (equal(list_nth(outputs, i), sought) || equal(list_nth(outputs, i), finished))
			number = i + 1;
	if (number > 0 || IsA(node, Aggref) || IsA(node, Var) || IsA(node, SubPlan) ||
		IsA(node, AlternativeSubPlan) || IsA(node, PlaceHolderVar))
		return (Node *) makeVar(1, (AttrNumber) number, exprType(node), -1, exprCollation(node), 0);
	return expression_tree_mutator(node, bifang_over_outputs, outputs);
}

/* Averages and variances have no result before the server has divided. */
static bool
has_result(const BifangOutput *o)
{
	return o->function == NULL || o->function->state <= BIFANG_STATE_SUM ||
		   (strcmp(o->function->name, "sum") == 0 && o->quotient == NULL);
}

static bool
is_average(const BifangOutput *o)
{
	return o->function != NULL && o->key < 0 && o->quotient == NULL &&
		   strcmp(o->function->name, "avg") == 0;
}

static Node *
part_of(const Var *v, const BifangOutputs *all, Part part, int scale)
{
	return (Node *) makeVar(1, (AttrNumber) (v->varattno + all->n * (int) part),
							part == PART_FLOAT ? FLOAT8OID : NUMERICOID,
							bifang_typmod_of_scale(scale), InvalidOid, 0);
}

static Node *
as_float(const Var *v, const BifangOutputs *all)
{
	return part_of(v, all, PART_FLOAT, -1);
}

/* This is how the server ends an average of exact numbers. */
static Node *
as_quotient(const Var *v, const BifangOutputs *all)
{
	return bifang_operation("/", NUMERICOID,
							part_of(v, all, PART_SUM, all->list[v->varattno - 1].form.scale),
							part_of(v, all, PART_COUNT, 0));
}

Node *
bifang_results_scaled(Node *node, const BifangOutputs *all)
{
	const BifangOutput *o;
	Var *v;

	if (node == NULL || !IsA(node, Var))
		return node == NULL ? NULL
							: expression_tree_mutator(node, bifang_results_scaled, (void *) all);
	v = copyObject((Var *) node);
	o = v->varattno > 0 ? &all->list[v->varattno - 1] : NULL;
	if (o != NULL && is_average(o) && o->digits < 0)
		return v->vartype == FLOAT8OID ? as_float(v, all) : as_quotient(v, all);
	if (o != NULL && !has_result(o))
		v->varattno = 0;
	else if (o != NULL && getBaseType(v->vartype) == NUMERICOID && o->form.kind == BF_LANE_INT)
		v->vartypmod = bifang_typmod_of_scale(o->form.scale);
	return (Node *) v;
}

/* Estimates ----------------------------------------------------------------------------------- */

static Node *
estimated_constant(const Const *k)
{
	const BifangForm form =
		bifang_form_numeric(k->constisnull ? -1 : bifang_numeric_scale(k->constvalue));
	BfCell cell;

	if (form.kind != BF_LANE_INT || !bifang_form_cell(&form, (NullableDatum){k->constvalue}, &cell))
		return NULL;
	return bifang_float_constant((double) cell.v.i / (double) bf_power_of_ten(form.scale));
}

/* Sums and differences have none, since they may cancel the leading digits. */
static Node *
estimated(Node *node, const BifangOutputs *all, int depth)
{
	const BifangOutput *o = IsA(node, Var) && ((Var *) node)->varattno > 0
								? &all->list[((Var *) node)->varattno - 1]
								: NULL;
	const Oid function = IsA(node, OpExpr)	   ? get_opcode(((OpExpr *) node)->opno)
						 : IsA(node, FuncExpr) ? ((FuncExpr *) node)->funcid
											   : InvalidOid;

	if (exprType(node) != NUMERICOID || depth > ESTIMATE_DEPTH_MAX)
		return NULL;
	if (o != NULL)
		return o->form.kind == BF_LANE_INT && (has_result(o) || is_average(o))
				   ? as_float((Var *) node, all)
				   : NULL;
	if (IsA(node, Const))
		return estimated_constant((Const *) node);
	if (IsA(node, FuncExpr) && (function == F_NUMERIC_INT4 || function == F_NUMERIC_INT8))
		return (Node *) makeFuncExpr(
			function == F_NUMERIC_INT4 ? F_FLOAT8_INT4 : F_FLOAT8_INT8, FLOAT8OID,
			(List *) bifang_results_scaled((Node *) ((FuncExpr *) node)->args, all), InvalidOid,
			InvalidOid, COERCE_EXPLICIT_CAST);
	if (!IsA(node, OpExpr) || (function != F_NUMERIC_MUL && function != F_NUMERIC_DIV))
		return NULL;
	return bifang_operation(function == F_NUMERIC_MUL ? "*" : "/", FLOAT8OID,
							estimated(get_leftop(node), all, depth + 1),
							estimated(get_rightop(node), all, depth + 1));
}

Node *
bifang_results_estimated(Node *node, const BifangOutputs *all)
{
	return estimated(node, all, 0);
}

Node *
bifang_results_loosened(Node *clause, const BifangOutputs *all)
{
	const Oid function = IsA(clause, OpExpr) ? get_opcode(((OpExpr *) clause)->opno) : InvalidOid;
	const bool above = function == F_NUMERIC_GT || function == F_NUMERIC_GE;
	const Node *bound;
	double value;

	if (!above && function != F_NUMERIC_LT && function != F_NUMERIC_LE)
		return NULL;
	bound = estimated(get_rightop(clause), all, 0);
	if (bound == NULL || !IsA(bound, Const))
		return NULL;
	value = DatumGetFloat8(((const Const *) bound)->constvalue);
	value += fabs(value) * BIFANG_ESTIMATE_STEPS * DBL_EPSILON * (above ? -1 : 1);
	return bifang_operation(above ? ">=" : "<=", BOOLOID, estimated(get_leftop(clause), all, 0),
							bifang_float_constant(value));
}

/* Inputs -------------------------------------------------------------------------------------- */

static const BifangOutput *
output_of(const BifangOutputs *all, int column)
{
	return &all->list[(column - 1) % all->n];
}

static BfResult
result_of(const BifangOutput *o)
{
	if (o->set >= 0 || o->function == &bifang_one_value)
		return (BfResult){BF_RESULT_TOTAL, o->fold};
	if (o->function == NULL)
		return (BfResult){BF_RESULT_KEY, o->key};
	return (BfResult){o->function->fold == BF_FOLD_COUNT ? BF_RESULT_COUNT : BF_RESULT_VALUE,
					  o->fold};
}

const BfResult *
bifang_results_inputs(const BifangCompiler *c, const BifangOutputs *all)
{
	BfResult *inputs = palloc(sizeof *inputs * (Size) list_length(c->inputs));

	for (int i = 0; i < list_length(c->inputs); i++)
	{
		const BifangOutput *o = output_of(all, list_nth_int(c->inputs, i));
		const Part part = (Part) ((list_nth_int(c->inputs, i) - 1) / all->n);

		inputs[i] = part == PART_COUNT ? (BfResult){BF_RESULT_COUNT, o->fold} : result_of(o);
		if (part != PART_FLOAT)
			continue;
		inputs[i].divisor = (double) bf_power_of_ten(o->form.scale);
		inputs[i].averaged = is_average(o);
	}
	return inputs;
}

bool
bifang_results_are_ragged(const BifangCompiler *c, const BifangOutputs *all)
{
	ListCell *lc;

	foreach (lc, c->inputs)
		if (output_of(all, lfirst_int(lc))->digits >= 0)
			return true;
	return false;
}

BifangOutputs *
bifang_outputs_over(const List *plan, const BifangOutputs *inner)
{
	BifangOutputs *all = bifang_outputs_new(
		(List *) bifang_results_scaled(linitial(plan), inner), NIL,
		(List *) bifang_results_scaled(lsecond(plan), inner), bifang_compiler_new(NULL, false));

	if (!all->in_any_order || all->must_complete)
		all->why_not = "it needs its rows in order";
	if (bifang_results_are_ragged(all->compiler, inner))
		all->why_not = "the scale of a sum varies";
	return all;
}
