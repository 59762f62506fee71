/*
 * pg/aggregate/outputs.c: from the node's columns to keys and folds; see internal.h.
 */
#include "pg/aggregate/internal.h"

#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/regproc.h"

#include "pg/server/settings.h"

/* The value, its squares and its digits. */
#define FOLDS_PER_OUTPUT 3

static int32
required(BifangOutputs *all, int32 expr)
{
	if (expr == BF_EXPR_NONE)
		all->why_not = "an expression is volatile, too large, or needs a subquery or whole rows";
	return expr;
}

static void
add_key(BifangOutputs *all, BifangOutput *o)
{
	BifangTerm t = bifang_compile_even(all->compiler, o->value);

	if (required(all, t.expr) == BF_EXPR_NONE)
		return;
	o->form = t.form;
	o->key = all->aggregation.n_keys++;
	all->aggregation.keys[o->key] = t.expr;
	/* An argument has as many values as its columns, whatever is hoped of a computed key. */
	all->keys = o->function == NULL ? lappend(all->keys, o->value)
									: list_concat(all->keys, pull_var_clause((Node *) o->value, 0));
	all->splits_groups |= o->function != NULL || t.form.kind == BF_LANE_FLOAT ||
						  !bifang_form_equates(&t.form, exprCollation((Node *) o->value));
	if (o->key >= BF_GROUPS_KEYS_MAX)
		all->why_not = "there are too many keys";
}

/* sum(x) and avg(x) need the same. */
static int32
add_fold(BfAggregation *a, BfFold fold)
{
	int32 i = 0;

	while (i < a->n_folds && memcmp(&a->folds[i], &fold, sizeof fold) != 0)
		i++;
	a->folds[i] = fold;
	a->n_folds = Max(a->n_folds, i + 1);
	return i;
}

static bool
can_fold(const BifangAggregateFunction *f, BifangTerm t)
{
	return f->fold == BF_FOLD_COUNT ||
		   (t.form.kind != BF_LANE_BYTES && bifang_form_orders(&t.form, InvalidOid) &&
			(!t.ragged || f->fold == BF_FOLD_SUM));
}

/* The argument, and NULL in rows that FILTER leaves out. */
static void
add_argument_as_key(BifangOutputs *all, BifangOutput *o)
{
	if (o->condition != NULL)
	{
		CaseExpr *e = makeNode(CaseExpr);
		CaseWhen *when = makeNode(CaseWhen);

		when->expr = o->condition;
		when->result = o->value;
		e->args = list_make1(when);
		e->casetype = exprType((Node *) o->value);
		e->casecollid = exprCollation((Node *) o->value);
		e->defresult = (Expr *) makeNullConst(e->casetype, -1, e->casecollid);
		o->value = (Expr *) e;
		o->condition = NULL;
	}
	add_key(all, o);
	if (o->function->fold == BF_FOLD_SUM)
		o->fold = add_fold(&all->aggregation, (BfFold){BF_FOLD_COUNT, BF_EXPR_NONE, BF_EXPR_NONE});
}

static void
add_folds(BifangOutputs *all, BifangOutput *o, BfFold fold)
{
	const BifangAggregateFunction *f = o->function;
	BifangCompiler *c = all->compiler;
	BifangTerm t = {BF_EXPR_NONE};
	int32 condition = BF_EXPR_NONE;

	if (o->condition != NULL)
		condition = required(all, bifang_compile_condition(c, o->condition));
	if (o->value != NULL)
		t = bifang_compile(c, o->value);
	if (o->value != NULL && required(all, t.expr) == BF_EXPR_NONE)
		return;
	if (!can_fold(f, t))
	{
		/* Of 1.0 and 1.00, min() gives the one that came last. */
		if (t.form.type == NUMERICOID && f->fold != BF_FOLD_PERCENTILE &&
			(f->fold == BF_FOLD_SUM || exprTypmod((Node *) o->value) >= 0))
			add_argument_as_key(all, o);
		else
			all->why_not =
				psprintf("%s() of %s", f->name,
						 t.form.type == NUMERICOID ? "numerics of varying scale" : "this type");
		return;
	}
	o->form = t.form;
	fold.value = t.expr;
	fold.condition = condition;
	o->fold = add_fold(&all->aggregation, fold);
	all->has_percentiles |= f->fold == BF_FOLD_PERCENTILE;
	all->adds_floats |= f->fold == BF_FOLD_SPREAD;
	all->picks_floats |=
		t.form.kind == BF_LANE_FLOAT && (f->fold == BF_FOLD_MIN || f->fold == BF_FOLD_MAX);
	if (f->fold != BF_FOLD_SUM && f->fold != BF_FOLD_SUM_SINGLE)
		return;
	all->adds_floats |= t.form.kind == BF_LANE_FLOAT;
	if (f->squares)
		o->squares =
			add_fold(&all->aggregation,
					 (BfFold){BF_FOLD_SUM, required(all, bifang_compile_square(c, t)), condition});
	if (t.ragged)
		o->digits =
			add_fold(&all->aggregation,
					 (BfFold){BF_FOLD_MAX, required(all, bifang_compile_digits(c, t)), condition});
}

bool
bifang_counts_column(const Aggref *a)
{
	return a->aggfnoid == F_COUNT_ANY && a->aggdistinct != NIL && a->aggfilter == NULL &&
		   a->aggorder == NIL && IsA(linitial_node(TargetEntry, a->args)->expr, Var);
}

/* The server keeps one state for avg(x) and stddev(x) of a float, and may take either's. */
static BfFoldKind
fold_of(const BifangAggregateFunction *f, const Aggref *a, const List *exprs)
{
	ListCell *lc;

	foreach (lc, exprs)
	{
		const Aggref *other = lfirst(lc);
		const BifangAggregateFunction *g = f->state == BIFANG_STATE_FLOAT_ARRAY &&
												   IsA(other, Aggref) && equal(other->args, a->args)
											   ? bifang_aggregate_function(other)
											   : NULL;

		if (g != NULL && g->fold == BF_FOLD_SPREAD)
			return g->fold;
	}
	return f->fold;
}

static void
add_aggregate(BifangOutputs *all, BifangOutput *o, const Aggref *a, const List *exprs)
{
	o->function = bifang_aggregate_function(a);
	if (o->function == NULL)
	{
		all->why_not = psprintf("%s%s", format_procedure(a->aggfnoid),
								a->aggdistinct != NIL ? " with DISTINCT, beside others that cannot "
														"be regrouped or functions with privileges"
								: a->aggorder != NIL  ? " with ORDER BY"
													  : "");
		return;
	}
	Assert(list_length(a->args) == !a->aggstar);
	o->value = a->aggstar ? NULL : linitial_node(TargetEntry, a->args)->expr;
	o->condition = a->aggfilter;
	o->finished = a->aggsplit == AGGSPLIT_SIMPLE;
	if (o->value != NULL)
		o->form = bifang_form(exprType((Node *) o->value), -1);
	if (o->function->fold == BF_FOLD_PERCENTILE)
		add_folds(all, o, bifang_percentile_fold(a));
	/* Only the server knows the order of texts: it gets each one once, as a state. */
	else if (o->function->state == BIFANG_STATE_VALUE && o->form.type == TEXTOID &&
			 bifang_form_equates(&o->form, a->inputcollid))
		add_argument_as_key(all, o);
	else
		add_folds(all, o, (BfFold){fold_of(o->function, a, exprs)});
}

static bool
footers_may_tell(const BifangOutput *o, BfFoldKind fold)
{
	if (!bifang_footer_answers || o->condition != NULL)
		return false;
	return o->value == NULL ||
		   (IsA(o->value, Var) && o->form.kind == BF_LANE_INT &&
			(fold == BF_FOLD_COUNT || fold == BF_FOLD_MIN || fold == BF_FOLD_MAX));
}

/* Of values that are equal but look different (0 and -0, 1.0 and 1.00) the order decides. */
static void
find_freedoms(BifangOutputs *all)
{
	all->aggregation.keeps_order = all->splits_groups;
	all->in_any_order = bifang_calls_allow_threads(all->compiler) && !all->splits_groups;
	all->extremes = all->condition == BF_EXPR_NONE && all->aggregation.n_keys == 0 && all->n > 0;
	all->completes = bifang_vector_groups && !all->splits_groups &&
					 (all->aggregation.n_keys > 0 || all->has_percentiles);
	all->in_any_order &= !all->adds_floats && !all->picks_floats;
	for (const BifangOutput *o = all->list; o < all->list + all->n; o++)
	{
		BfFoldKind fold = o->function == NULL ? BF_FOLD_COUNT : o->function->fold;

		all->extremes &= footers_may_tell(o, fold);
		all->counts_keys |= o->counts_keys;
		all->counts_values |= fold == BF_FOLD_COUNT && o->value != NULL;
	}
}

BifangOutputs *
bifang_outputs_new(List *exprs, List *clauses, BifangCompiler *compiler)
{
	BifangOutputs *all = palloc0(sizeof *all);
	ListCell *lc;

	all->compiler = compiler;
	all->list = palloc(list_length(exprs) * sizeof *all->list);
	all->aggregation = (BfAggregation){
		.program = all->compiler->program,
		.keys = palloc(list_length(exprs) * sizeof(int32)),
		.folds = palloc(list_length(exprs) * FOLDS_PER_OUTPUT * sizeof(BfFold)),
		.bytes_max = get_hash_memory_limit(),
	};
	all->condition = BF_EXPR_NONE;
	foreach (lc, clauses)
		all->condition =
			required(all, bifang_compile_clause(all->compiler, all->condition, lfirst(lc)));
	compiler->calls_subplans = false;
	foreach (lc, exprs)
	{
		BifangOutput *o = &all->list[all->n++];

		*o =
			(BifangOutput){.value = lfirst(lc), .key = -1, .fold = -1, .squares = -1, .digits = -1};
		if (IsA(o->value, Aggref) && bifang_counts_column(lfirst(lc)) &&
			((Aggref *) o->value)->aggsplit == AGGSPLIT_SIMPLE)
			*o = (BifangOutput){.counts_keys = true, .key = -1, .fold = -1};
		else if (IsA(o->value, Aggref))
			add_aggregate(all, o, lfirst(lc), exprs);
		else
			add_key(all, o);
	}
	Assert(all->aggregation.n_folds <= all->n * FOLDS_PER_OUTPUT);
	find_freedoms(all);
	return all;
}
