/*
 * pg/aggregate/results.c: expressions over the results of complete groups; see internal.h.
 *
 * They are compiled over a row of the node's outputs, in which an aggregate is its result.
 */
#include "pg/aggregate/internal.h"

#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/planner.h"
#include "utils/lsyscache.h"

#define NUMERIC_DIGITS 38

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
		   (strcmp(o->function->name, "sum") == 0);
}

Node *
bifang_results_scaled(Node *node, const BifangOutputs *all)
{
	Var *v;

	if (node == NULL || !IsA(node, Var))
		return node == NULL ? NULL
							: expression_tree_mutator(node, bifang_results_scaled, (void *) all);
	v = copyObject((Var *) node);
	if (v->varattno > 0 && !has_result(&all->list[v->varattno - 1]))
		v->varattno = 0;
	if (v->varattno > 0 && getBaseType(v->vartype) == NUMERICOID)
		v->vartypmod = (NUMERIC_DIGITS << 16 | all->list[v->varattno - 1].form.scale) + VARHDRSZ;
	return (Node *) v;
}

static BfResult
result_of(const BifangOutputs *all, const BifangOutput *o)
{
	if (o->counts_keys)
		return (BfResult){BF_RESULT_TOTAL, all->aggregation.n_folds};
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
		inputs[i] = result_of(all, &all->list[list_nth_int(c->inputs, i) - 1]);
	return inputs;
}

BifangOutputs *
bifang_outputs_over(const List *plan, const BifangOutputs *inner)
{
	BifangOutputs *all = bifang_outputs_new((List *) bifang_results_scaled(linitial(plan), inner),
											(List *) bifang_results_scaled(lsecond(plan), inner),
											bifang_compiler_new(NULL, false));
	ListCell *lc;

	if (!all->in_any_order || all->has_percentiles)
		all->why_not = "it needs its rows in order";
	foreach (lc, all->compiler->inputs)
		if (inner->list[lfirst_int(lc) - 1].digits >= 0 &&
			!inner->list[lfirst_int(lc) - 1].counts_keys)
			all->why_not = "the scale of a sum varies";
	return all;
}
