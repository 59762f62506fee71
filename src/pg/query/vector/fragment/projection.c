/*
 * pg/query/vector/fragment/projection.c: makes fields of expressions, and drops those not needed;
 * see fragment.h.
 */
#include "pg/query/vector/fragment/fragment.h"

#include "engine/operator/project.h"
#include "json/member_tree.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* The nodes of an expression that may stay an output. */
#define OUTPUT_NODES_MAX 100

static bool
is_field(const Expr *e)
{
	return IsA(bifang_strip_relabel(e), Var);
}

static List *
append_lanes(List *lanes, const BifangField *field, int32 first)
{
	for (int32 i = 0; i < bifang_field_lanes(field); i++)
		lanes = lappend_int(lanes, first + i);
	return lanes;
}

static bool
is_identity(const BifangFragment *f, const List *lanes)
{
	for (int i = 0; i < list_length(lanes); i++)
		if (list_nth_int(lanes, i) != i)
			return false;
	return list_length(lanes) == f->op->shape.n_lanes;
}

static void
add_project(BifangFragment *f, const List *kept, const BfEvaluation *what)
{
	if (what->has_condition || what->shape.n_lanes > 0 || !is_identity(f, kept))
		BIFANG_CALL(bf_project_new, f->op, bifang_numbers_of(kept), list_length(kept), what,
					&f->op);
}

/* A field that has the values of an expression which is a Var, under the expression's type. */
static BifangField
relabelled(const BifangFragment *f, const Expr *e)
{
	const BifangField *from = bifang_fragment_field(f, bifang_strip_relabel(e));
	BifangField field = bifang_field_of((const Node *) e);

	field.form = field.form.type == from->form.type ? from->form : field.form;
	field.ragged = from->ragged;
	field.lane = from->lane;
	return field;
}

static bool
can_keep(const BifangFragment *f, const Expr *e, const BifangField *wanted)
{
	const BifangField *own = is_field(e) ? bifang_fragment_field(f, bifang_strip_relabel(e)) : NULL;

	return own != NULL &&
		   (wanted == NULL ||
			(own->form.kind == wanted->form.kind && own->form.scale == wanted->form.scale &&
			 own->form.as_text == wanted->form.as_text && own->ragged == wanted->ragged &&
			 bf_member_tree_equal(own->form.members, wanted->form.members)));
}

/* Afterwards the fragment has one field for each expression, and no other lane. Returns their Vars.
 */
static List *
project(BifangFragment *f, List *conditions, List *exprs, const List *wanted)
{
	const BifangFragment before = *f;
	List *computed = NIL;
	List *results = NIL;
	List *kept = NIL;
	List *order = NIL;
	List *vars = NIL;
	BfEvaluation what;
	int32 n_passed = 0;

	for (int i = 0; i < list_length(exprs); i++)
	{
		Expr *e = list_nth(exprs, i);

		if (can_keep(f, e, wanted == NIL ? NULL : list_nth(wanted, i)))
			kept = append_lanes(kept, bifang_fragment_field(f, bifang_strip_relabel(e)),
								relabelled(f, e).lane);
		else
		{
			computed = lappend(computed, e);
			results = wanted == NIL ? NIL : lappend(results, list_nth(wanted, i));
		}
	}
	what = bifang_evaluation(f, conditions, computed, &results);
	add_project(f, kept, &what);
	f->fields = NIL;
	for (int i = 0, n_results = 0; i < list_length(exprs); i++)
	{
		const bool is_kept =
			can_keep(&before, list_nth(exprs, i), wanted == NIL ? NULL : list_nth(wanted, i));
		const BifangField field = is_kept ? relabelled(&before, list_nth(exprs, i))
										  : *(BifangField *) list_nth(results, n_results++);

		order = append_lanes(order, &field, is_kept ? n_passed : list_length(kept) + field.lane);
		n_passed += is_kept ? bifang_field_lanes(&field) : 0;
		vars = lappend(vars, bifang_fragment_append(f, field));
	}
	add_project(f, order, &(BfEvaluation){0});
	return vars;
}

typedef struct Carrying
{
	const List *computed;
	List *exprs; /* that become fields */
	List *vars;	 /* for those; NIL: they are still being collected */
} Carrying;

int
bifang_position_in(const List *list, const void *e)
{
	for (int i = 0; i < list_length(list); i++)
		if (equal(list_nth(list, i), e))
			return i;
	return -1;
}

static Node *
carry(Node *node, Carrying *c)
{
	if (node == NULL || (!IsA(node, Var) && (IsA(node, Const) || !list_member(c->computed, node))))
		return expression_tree_mutator(node, carry, c);
	c->exprs = list_append_unique(c->exprs, node);
	return c->vars == NIL ? node : list_nth(c->vars, bifang_position_in(c->exprs, node));
}

List *
bifang_fragment_compute(BifangFragment *f, List *conditions, List *exprs)
{
	List *computed = bifang_fragment_resolve(f, exprs);
	Carrying c = {computed};
	List *vars = NIL;

	(void) carry((Node *) f->outputs, &c);
	bifang_foreach (Expr, e, computed)
		if (e != NULL)
			c.exprs = list_append_unique(c.exprs, e);
	c.vars = project(f, bifang_fragment_resolve(f, conditions), c.exprs, NIL);
	bifang_foreach (Expr, expr, computed)
		vars = lappend(vars,
					   expr == NULL ? NULL : list_nth(c.vars, bifang_position_in(c.exprs, expr)));
	f->outputs = (List *) carry((Node *) f->outputs, &c);
	return vars;
}

List *
bifang_fragment_compute_all(BifangFragment *f, List *exprs)
{
	const int n = list_length(f->outputs);
	List *all = list_concat_copy(f->outputs, bifang_fragment_resolve(f, exprs));

	f->outputs = NIL;
	all = bifang_fragment_compute(f, NIL, all);
	f->outputs = list_truncate(list_copy(all), n);
	return list_copy_tail(all, n);
}

static bool
exceeds(Node *node, int *nodes_left)
{
	return node != NULL && (--*nodes_left < 0 || expression_tree_walker(node, exceeds, nodes_left));
}

void
bifang_fragment_compute_outputs(BifangFragment *f, const Bitmapset *columns)
{
	List *exprs = NIL;

	bifang_foreach (Node, output, f->outputs)
		if (bms_is_member(foreach_current_index(output) + 1, columns) ||
			exceeds(output, &(int){OUTPUT_NODES_MAX}))
			exprs = lappend(exprs, output);
	if (exprs != NIL)
		(void) bifang_fragment_compute(f, NIL, exprs);
}

void
bifang_fragment_conform(BifangFragment *f, const List *fields)
{
	List *exprs = NIL;

	bifang_foreach (Node, output, f->outputs)
		if (output != NULL)
			exprs = lappend(exprs, output);
	f->outputs = project(f, NIL, exprs, fields);
}

/* Returns the first lane of the results. */
static int32
add_lanes(BifangFragment *f, const BfEvaluation *what)
{
	List *all = NIL;

	for (int32 i = 0; i < f->op->shape.n_lanes; i++)
		all = lappend_int(all, i);
	add_project(f, all, what);
	return list_length(all);
}

static Expr *
extend(BifangFragment *f, Expr *e, List *results)
{
	const BfEvaluation what = bifang_evaluation(f, NIL, list_make1(e), &results);
	BifangField field = *(const BifangField *) linitial(results);

	field.lane = add_lanes(f, &what);
	return bifang_fragment_add(f, field);
}

Expr *
bifang_fragment_extend(BifangFragment *f, Expr *e)
{
	return extend(f, e, NIL);
}

Expr *
bifang_fragment_extend_as_text(BifangFragment *f, Expr *jsonb)
{
	BifangField field = bifang_field_of((Node *) jsonb);

	field.form.as_text = true;
	return extend(f, jsonb, list_make1(&field));
}

typedef struct Attempt
{
	BfFallback core; /* first: it stands for the whole */
	BfFallback *inner;
	int32 failed; /* the last of the results */
} Attempt;

static BfStatus
attempt_row(BfFallback *core, const BfLane *inputs, int32_t row, bool *passes, BfCell *results,
			BfError *err)
{
	const Attempt *a = (const Attempt *) core;
	const BfStatus status = a->inner->row(a->inner, inputs, row, passes, results, err);

	if (status != BF_ERR_VALUE)
		return status;
	bifang_forget_deferred_error(err);
	for (int32 i = 0; i <= a->failed; i++)
		results[i] = (BfCell){.is_null = i < a->failed};
	*passes = true;
	return BF_OK;
}

Expr *
bifang_fragment_attempt(BifangFragment *f, Expr *e, int32 *failed)
{
	List *results = NIL;
	BfEvaluation what =
		bifang_evaluation(f, NIL, list_make2(e, makeBoolConst(false, true)), &results);
	BifangField field = *(const BifangField *) linitial(results);
	Attempt *a = palloc(sizeof *a);

	*a = (Attempt){{attempt_row}, what.fallback, what.shape.n_lanes - 1};
	what.fallback = &a->core;
	field.lane = add_lanes(f, &what);
	*failed = field.lane + a->failed;
	return bifang_fragment_add(f, field);
}

int32
bifang_fragment_surrogate(BifangFragment *f, const Expr *var, BifangSurrogate how)
{
	BifangCompiler *c = bifang_fragment_compiler(f);
	int32 *result = palloc(sizeof *result);
	BfLaneKind *kind = palloc(sizeof *kind);

	*result = bifang_compile_surrogate(c, (const Var *) var, how);
	*kind = bf_program_expr(c->builder->program, *result)->kind;
	return add_lanes(f,
					 &(BfEvaluation){c->builder->program, .results = result, .shape = {1, kind}});
}
