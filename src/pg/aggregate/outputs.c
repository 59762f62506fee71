/*
 * pg/aggregate/outputs.c: from the node's columns to keys and folds; see internal.h.
 */
#include "pg/aggregate/internal.h"

#include "catalog/pg_aggregate.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "funcapi.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/regproc.h"

#include "exec/compute/numbers.h"
#include "pg/server/settings.h"

/* The value, its squares and its digits; or the parts of a quotient. */
#define FOLDS_PER_OUTPUT BF_QUOTIENT_PARTS

static int32
required(BifangOutputs *all, int32 expr)
{
	if (expr == BF_EXPR_NONE)
		all->why_not = "an expression is volatile, too large, or needs a subquery or whole rows";
	return expr;
}

static bool
equal_by_bits(const BifangForm *form, const Node *e)
{
	return bifang_equal_by_bits(form, e, exprCollation(e));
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
	all->splits_groups |= o->function != NULL || !equal_by_bits(&t.form, (Node *) o->value);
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

/* The argument becomes NULL in rows that FILTER leaves out. */
static void
absorb_filter(BifangOutput *o)
{
	CaseExpr *e;
	CaseWhen *when;

	if (o->condition == NULL)
		return;
	e = makeNode(CaseExpr);
	when = makeNode(CaseWhen);
	when->expr = o->condition;
	when->result = o->value;
	e->args = list_make1(when);
	e->casetype = exprType((Node *) o->value);
	e->casecollid = exprCollation((Node *) o->value);
	e->defresult =
		(Expr *) makeNullConst(e->casetype, exprTypmod((Node *) o->value), e->casecollid);
	o->value = (Expr *) e;
	o->condition = NULL;
}

static void
add_argument_as_key(BifangOutputs *all, BifangOutput *o)
{
	absorb_filter(o);
	all->keys_arguments = true;
	add_key(all, o);
	if (o->function->fold == BF_FOLD_SUM)
		o->fold = add_fold(&all->aggregation, (BfFold){BF_FOLD_COUNT, BF_EXPR_NONE, BF_EXPR_NONE});
}

/* Percentiles of the same values share them. Integers take less room than the floats made of them,
 * and have the same order. */
static int16
add_values(BifangOutputs *all, Expr *value, int32 condition)
{
	const FuncExpr *cast = (const FuncExpr *) value;

	if (IsA(value, FuncExpr) && (cast->funcid == F_FLOAT8_INT2 || cast->funcid == F_FLOAT8_INT4 ||
								 cast->funcid == F_FLOAT8_INT8))
		value = linitial(cast->args);
	all->must_complete = true;
	return (int16) add_fold(&all->aggregation,
							(BfFold){BF_FOLD_VALUES,
									 required(all, bifang_compile(all->compiler, value).expr),
									 condition});
}

/* Each part is summed by itself, and the sum has the greatest scale of the quotients. */
static bool
add_quotient(BifangOutputs *all, BifangOutput *o, int32 condition)
{
	int32 *parts = palloc(sizeof *parts * BF_QUOTIENT_PARTS);

	if (o->function->state != BIFANG_STATE_NUMERIC_SUMS || o->function->squares ||
		!bifang_compile_quotient(all->compiler, o->value, parts))
		return false;
	for (int i = 0; i < BF_QUOTIENT_PARTS; i++)
		parts[i] =
			add_fold(&all->aggregation, (BfFold){i == BF_QUOTIENT_SCALE ? BF_FOLD_MAX : BF_FOLD_SUM,
												 required(all, parts[i]), condition});
	o->quotient = parts;
	o->fold = parts[BF_QUOTIENT_WHOLE];
	return true;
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
	if (add_quotient(all, o, condition))
		return;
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
	if (f->fold == BF_FOLD_PERCENTILE)
		fold.source = add_values(all, o->value, condition);
	o->fold = add_fold(&all->aggregation, fold);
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

/* Picks and sets ------------------------------------------------------------------------------ */

static int32
even_value(BifangOutputs *all, BifangOutput *o)
{
	BifangTerm t;

	absorb_filter(o);
	t = bifang_compile_even(all->compiler, o->value);
	o->form = t.form;
	return required(all, t.expr);
}

/* It is never shared, since its place among the folds has a meaning. */
static int32
append_fold(BifangOutputs *all, BfFoldKind kind, int32 value, int flags)
{
	all->aggregation.folds[all->aggregation.n_folds] =
		(BfFold){kind, required(all, value), BF_EXPR_NONE, (int16) flags};
	return all->aggregation.n_folds++;
}

/* Gives the column's pick the order of its type, in place of that of its bytes. */
static void
order_pick(BifangOutputs *all, const BifangOutput *o, Oid collation)
{
	if (!bifang_form_equates(&o->form, collation))
		all->why_not = "only the server can order this type";
	else if (!bifang_form_orders(&o->form, collation))
		all->aggregation.folds[o->fold].collation = bifang_collation_new(collation);
}

static void
add_extreme_text(BifangOutputs *all, BifangOutput *o, Oid collation)
{
	const int flags = o->function->fold == BF_FOLD_MAX ? BF_FOLD_DESCENDING : 0;

	o->function = &bifang_one_value;
	o->fold = append_fold(all, BF_FOLD_PICK, even_value(all, o), flags);
	order_pick(all, o, collation);
}

/* The other columns break ties, so that each run gives the same row. */
static void
add_of_first_row(BifangOutputs *all, BifangOutput *o, int role)
{
	const int flags = (role & (BF_FOLD_DESCENDING | BF_FOLD_NULLS_FIRST)) |
					  (all->aggregation.n_folds > 0 ? BF_FOLD_FOLLOWS : 0);

	o->function = &bifang_one_value;
	o->fold = append_fold(all, BF_FOLD_PICK, even_value(all, o), flags);
	if ((role & BIFANG_ROLE_ORDER) != 0)
		order_pick(all, o, exprCollation((Node *) o->value));
}

/* The fields of a row such as (a, b), or else the value alone. */
static List *
members_of(Expr *value)
{
	const RowExpr *row = (const RowExpr *) value;

	return IsA(value, RowExpr) && row->row_typeid == RECORDOID && list_length(row->args) > 1
			   ? row->args
			   : list_make1(value);
}

bool
bifang_counts_values(const Aggref *a)
{
	List *members;
	ListCell *lc;

	if (a->aggfnoid != F_COUNT_ANY || a->aggdistinct == NIL || a->aggorder != NIL)
		return false;
	members = members_of(linitial_node(TargetEntry, a->args)->expr);
	foreach (lc, members)
	{
		const BifangForm form = bifang_form(exprType(lfirst(lc)), exprTypmod(lfirst(lc)));

		if (!equal_by_bits(&form, lfirst(lc)))
			return false;
	}
	return list_length(members) == 1 || a->aggfilter == NULL;
}

static BfValueSet
compile_set(BifangOutputs *all, BifangOutput *o)
{
	List *members;
	int32 *values;

	absorb_filter(o);
	members = members_of(o->value);
	values = palloc(sizeof *values * (Size) list_length(members));
	o->fields = palloc(sizeof *o->fields * (Size) list_length(members));
	o->row = list_length(members) > 1 ? BlessTupleDesc(ExecTypeFromExprList(members)) : NULL;
	for (int i = 0; i < list_length(members); i++)
	{
		const BifangTerm t = bifang_compile_even(all->compiler, list_nth(members, i));

		values[i] = required(all, t.expr);
		o->form = o->fields[i] = t.form;
		if (!equal_by_bits(&t.form, list_nth(members, i)))
			all->why_not = "equal values of a mode or a distinct count may look different";
	}
	return (BfValueSet){values, list_length(members), all->aggregation.n_folds};
}

/* The two columns of a count(DISTINCT) share their set. */
static void
add_set(BifangOutputs *all, BifangOutput *o, bool of_mode)
{
	BfValueSet set = compile_set(all, o);
	const BfCell none = {.is_null = of_mode};

	set.of_mode = of_mode;
	if (of_mode && set.n_values > 1)
		all->why_not = "only the server can order this type";
	for (o->set = 0; o->set < all->n_sets; o->set++)
		if (!of_mode && !all->sets[o->set].of_mode && all->sets[o->set].n_values == set.n_values &&
			memcmp(all->sets[o->set].values, set.values, sizeof(int32) * (Size) set.n_values) == 0)
			return;
	all->sets[all->n_sets++] = set;
	(void) append_fold(all, of_mode ? BF_FOLD_PICK : BF_FOLD_SUM,
					   bifang_compile_cell(all->compiler, BF_LANE_INT, none),
					   of_mode ? BF_FOLD_DESCENDING : 0);
}

static void
add_distinct(BifangOutputs *all, BifangOutput *o)
{
	o->function = o->finished ? &bifang_distinct_count : &bifang_one_value;
	add_set(all, o, false);
	if (!o->finished)
		return;
	o->fold = all->sets[o->set].fold;
	o->form = bifang_form(INT8OID, -1);
	o->value = NULL;
}

/* Of values that are equally frequent, the server takes the first in the order. */
static void
add_mode(BifangOutputs *all, BifangOutput *o, const Aggref *a)
{
	add_set(all, o, true);
	o->fold =
		append_fold(all, BF_FOLD_PICK,
					bifang_compile_cell(all->compiler, o->form.kind, (BfCell){.is_null = true}),
					BF_FOLD_FOLLOWS | bifang_sort_direction(a->aggtype, linitial(a->aggorder)));
	order_pick(all, o, exprCollation((Node *) o->value));
	all->must_complete = true;
}

/* All columns --------------------------------------------------------------------------------- */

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
	const bool distinct = a->aggno < 0 && bifang_counts_values(a);

	o->function = distinct ? &bifang_distinct_count : bifang_aggregate_function(a);
	if (o->function == NULL)
	{
		all->why_not = psprintf("%s%s", format_procedure(a->aggfnoid),
								a->aggdistinct != NIL ? " with DISTINCT, beside others that cannot "
														"be regrouped or functions with privileges"
								: a->aggkind != AGGKIND_NORMAL
									? " of such arguments, or beside another DISTINCT than count, "
									  "a variance of long numerics, or grouping sets"
								: a->aggorder != NIL ? " with ORDER BY"
													 : "");
		return;
	}
	Assert(list_length(a->args) == !a->aggstar);
	o->value = a->aggstar ? NULL : linitial_node(TargetEntry, a->args)->expr;
	o->condition = a->aggfilter;
	o->finished = a->aggsplit == AGGSPLIT_SIMPLE;
	if (o->value != NULL)
		o->form = bifang_form(exprType((Node *) o->value), -1);
	if (distinct)
		add_distinct(all, o);
	else if (bifang_is_mode(o->function))
		add_mode(all, o, a);
	else if (o->function->fold == BF_FOLD_PERCENTILE)
		add_folds(all, o, bifang_percentile_fold(a));
	else if (o->function->state == BIFANG_STATE_VALUE && o->form.type == TEXTOID)
		add_extreme_text(all, o, a->inputcollid);
	else
		add_folds(all, o, (BfFold){fold_of(o->function, a, exprs)});
}

static bool
footers_may_tell(const BifangOutput *o, BfFoldKind fold)
{
	if (!bifang_footer_answers || o->condition != NULL || o->set >= 0)
		return false;
	return o->value == NULL ||
		   (IsA(o->value, Var) && o->form.kind == BF_LANE_INT &&
			(fold == BF_FOLD_COUNT || fold == BF_FOLD_MIN || fold == BF_FOLD_MAX));
}

/* Of values that are equal but look different (0 and -0, 1.0 and 1.00) the order decides. */
static void
find_freedoms(BifangOutputs *all)
{
	int32 n_values = 0;

	all->aggregation.keeps_order = all->splits_groups;
	all->in_any_order = bifang_calls_allow_threads(all->compiler) && !all->splits_groups;
	all->extremes = all->condition == BF_EXPR_NONE && all->aggregation.n_keys == 0 && all->n > 0;
	all->completes = bifang_vector_groups && !all->splits_groups &&
					 (all->aggregation.n_keys > 0 || all->n_sets > 0 || all->must_complete);
	all->in_any_order &= !all->adds_floats && !all->picks_floats;
	for (int32 i = 0; i < all->aggregation.n_folds; i++)
		all->in_any_order &= all->aggregation.folds[i].collation == NULL;
	for (int32 i = 0; i < all->n_sets; i++)
		n_values = Max(n_values, all->sets[i].n_values);
	if (all->aggregation.n_keys + n_values > BF_GROUPS_KEYS_MAX)
		all->why_not = "there are too many keys";
	for (const BifangOutput *o = all->list; o < all->list + all->n; o++)
	{
		BfFoldKind fold = o->function == NULL ? BF_FOLD_COUNT : o->function->fold;

		all->extremes &= footers_may_tell(o, fold);
		all->counts_values |= fold == BF_FOLD_COUNT && o->value != NULL;
	}
}

BifangOutputs *
bifang_outputs_new(List *exprs, const List *roles, List *clauses, BifangCompiler *compiler)
{
	BifangOutputs *all = palloc0(sizeof *all);
	ListCell *lc;

	all->compiler = compiler;
	all->list = palloc(list_length(exprs) * sizeof *all->list);
	all->sets = palloc(list_length(exprs) * sizeof *all->sets);
	all->must_complete = roles != NIL;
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

		*o = (BifangOutput){
			.value = lfirst(lc), .key = -1, .fold = -1, .squares = -1, .digits = -1, .set = -1};
		if (roles != NIL && list_nth_int(roles, all->n - 1) != BIFANG_ROLE_KEY)
			add_of_first_row(all, o, list_nth_int(roles, all->n - 1));
		else if (IsA(o->value, Aggref))
			add_aggregate(all, o, lfirst(lc), exprs);
		else
			add_key(all, o);
	}
	Assert(all->aggregation.n_folds <= all->n * FOLDS_PER_OUTPUT);
	find_freedoms(all);
	return all;
}
