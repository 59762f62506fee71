/*
 * pg/query/vector/node/join_sides.c: the hash join of two fragments; see internal.h.
 *
 * Keys whose bits do not tell whether they are equal are joined by their hashes, and their operator
 * becomes one more condition.
 */
#include "pg/query/vector/node/internal.h"

#include "access/transam.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"
#include "utils/uuid.h"

#include "engine/join/top.h"
#include "pg/query/vector/fragment/engine.h"
#include "pg/query/vector/node/aggregate_cache.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* A top join reads a second side of this cost in a few milliseconds, however few rows it needs.
 */
#define SMALL_COST_MAX 4000.0

typedef enum KeyKind
{
	KEY_BITS,
	KEY_FLOAT,
	KEY_NUMERIC
} KeyKind;

typedef struct Keys
{
	List *kinds;	/* KeyKind */
	List *exprs[2]; /* over the outputs of each side */
} Keys;

static int
side_of(const Var *var)
{
	return var->varno == INNER_VAR;
}

static Node *
shift(Node *node, BifangJoin *j)
{
	Var *var;

	if (node == NULL || !IsA(node, Var))
		return expression_tree_mutator(node, shift, j);
	var = copyObject((Var *) node);
	var->varattno = (AttrNumber) (var->varattno + side_of(var) * j->n_first);
	var->varno = OUTER_VAR;
	return (Node *) var;
}

void *
bifang_over_join(const BifangJoin *j, void *e)
{
	return shift(e, unconstify(BifangJoin *, j));
}

/* Keys ---------------------------------------------------------------------------------------- */

static bool
is_named(const OpExpr *op, const char *name)
{
	return op->opno < FirstGenbkiObjectId && list_length(op->args) == 2 &&
		   strcmp(get_opname(op->opno), name) == 0;
}

static BifangForm
form_of(const OpExpr *op, int arg)
{
	return bifang_field_of(list_nth(op->args, arg)).form;
}

static bool
equal_by_bits(const OpExpr *op)
{
	const BifangForm x = form_of(op, 0);
	const BifangForm y = form_of(op, 1);

	if ((!is_named(op, "=") && op->opno != lookup_type_cache(x.type, TYPECACHE_EQ_OPR)->eq_opr) ||
		x.type == NUMERICOID ||
		(x.type == BPCHAROID && exprTypmod(linitial(op->args)) != exprTypmod(lsecond(op->args))))
		return false;
	return (x.type == y.type || (bifang_is_integer(x.type) && bifang_is_integer(y.type))) &&
		   bifang_equal_by_bits(&x, linitial(op->args), op->inputcollid);
}

static bool
add_key(Keys *keys, KeyKind kind, Expr *first, Expr *second)
{
	if (list_length(keys->kinds) == BF_JOIN_KEYS_MAX)
		return false;
	keys->kinds = lappend_int(keys->kinds, kind);
	keys->exprs[0] = lappend(keys->exprs[0], first);
	keys->exprs[1] = lappend(keys->exprs[1], second);
	return true;
}

static Expr *
hash_of(Oid function, Expr *e, Oid collation)
{
	return (Expr *) makeFuncExpr(function, INT4OID, list_make1(e), InvalidOid, collation,
								 COERCE_EXPLICIT_CALL);
}

static void
add_equality(BifangJoin *j, Keys *keys, const OpExpr *op)
{
	OpExpr *test;
	Oid hashes[2];

	if (IsA(linitial(op->args), Const) && equal(linitial(op->args), lsecond(op->args)) &&
		!((Const *) linitial(op->args))->constisnull && equal_by_bits(op))
		return;
	if ((equal_by_bits(op) && add_key(keys, KEY_BITS, linitial(op->args), lsecond(op->args))) ||
		(is_named(op, "=") && form_of(op, 0).kind == BF_LANE_FLOAT &&
		 add_key(keys, KEY_FLOAT, linitial(op->args), lsecond(op->args))))
		return;
	test = copyObjectImpl(op);
	for (int side = 0; side < 2; side++)
	{
		Var *operand = (Var *) bifang_fragment_output(
			j->sides[side], bifang_fragment_resolve(j->sides[side], list_nth(op->args, side)));

		operand->varno = side == 0 ? OUTER_VAR : INNER_VAR;
		lfirst(list_nth_cell(test->args, side)) = operand;
	}
	j->conditions = lcons(test, j->conditions);
	if (is_named(op, "=") && form_of(op, 0).type == NUMERICOID)
		(void) add_key(keys, KEY_NUMERIC, linitial(test->args), lsecond(test->args));
	else if (get_op_hash_functions(op->opno, &hashes[0], &hashes[1]))
		(void) add_key(keys, KEY_BITS, hash_of(hashes[0], linitial(test->args), op->inputcollid),
					   hash_of(hashes[1], lsecond(test->args), op->inputcollid));
}

/* Sets the columns that an operator compares, by side. Returns false unless each side has one. */
static bool
compares_sides(const OpExpr *op, Expr **operands)
{
	const Var *x =
		list_length(op->args) == 2 ? (const Var *) bifang_strip_relabel(linitial(op->args)) : NULL;
	const Var *y = x == NULL ? NULL : (const Var *) bifang_strip_relabel(lsecond(op->args));

	if (x == NULL || !IsA(x, Var) || !IsA(y, Var) || side_of(x) == side_of(y))
		return false;
	operands[side_of(x)] = linitial(op->args);
	operands[side_of(y)] = lsecond(op->args);
	return true;
}

static bool
says_both_are_null(const Expr *e, const OpExpr *op)
{
	List *args = is_andclause(e) ? ((const BoolExpr *) e)->args : NIL;

	for (int i = 0; i < 2 && list_length(args) == 2; i++)
		if (!list_member(args,
						 bifang_null_check(bifang_strip_relabel(list_nth(op->args, i)), IS_NULL)))
			return false;
	return list_length(args) == 2;
}

/* Returns the equality in `a IS NOT DISTINCT FROM b`, or in `a = b OR (a IS NULL AND b IS NULL)`;
 * else NULL. */
static const OpExpr *
null_safe_equality(const Expr *e)
{
	List *args = IsA(e, BoolExpr) ? ((const BoolExpr *) e)->args : NIL;

	if (is_notclause(e) && IsA(linitial(args), DistinctExpr))
		return linitial(args);
	for (int i = 0; i < 2 && is_orclause(e) && list_length(args) == 2; i++)
	{
		const OpExpr *op = list_nth(args, i);

		if (IsA(op, OpExpr) && list_length(op->args) == 2 &&
			says_both_are_null(list_nth(args, 1 - i), op))
			return op;
	}
	return NULL;
}

/* The value, or one that stands for NULL. */
static Expr *
never_null(Expr *e)
{
	const BifangField field = bifang_field_of((Node *) e);
	void *zeros = palloc0(UUID_LEN);

	if (field.form.length < 0)
		SET_VARSIZE(zeros, VARHDRSZ);
	return bifang_coalesce(
		e, (Expr *) makeConst(field.type, -1, field.collation, field.form.length,
							  field.form.kind == BF_LANE_INT ? 0 : PointerGetDatum(zeros), false,
							  field.form.kind == BF_LANE_INT));
}

/* The condition stays, since NULL and the value that stands for it share a key. */
static void
add_null_safe(Keys *keys, const Expr *condition)
{
	const OpExpr *op = null_safe_equality(condition);
	Expr *operands[2];

	if (op == NULL || !compares_sides(op, operands))
		return;
	if (is_named(op, "=") &&
		(form_of(op, 0).type == NUMERICOID || form_of(op, 0).kind == BF_LANE_FLOAT))
		(void) add_key(keys, form_of(op, 0).type == NUMERICOID ? KEY_NUMERIC : KEY_FLOAT,
					   bifang_coalesce(operands[0], bifang_number(bifang_type_of(operands[0]), 0)),
					   bifang_coalesce(operands[1], bifang_number(bifang_type_of(operands[1]), 0)));
	else if (equal_by_bits(op) &&
			 add_key(keys, KEY_BITS, never_null(operands[0]), never_null(operands[1])))
		(void) add_key(keys, KEY_BITS, bifang_null_check(operands[0], IS_NULL),
					   bifang_null_check(operands[1], IS_NULL));
}

static void
set_keys(BifangJoin *j, BfJoining *how)
{
	List *lanes[2] = {NIL, NIL};
	Keys keys = {NIL};

	bifang_foreach (Expr, condition, j->conditions)
		add_null_safe(&keys, condition);
	bifang_foreach (OpExpr, equality, j->equalities)
		add_equality(j, &keys, equality);
	for (int side = 0; side < 2; side++)
		keys.exprs[side] = bifang_fragment_compute_all(j->sides[side], keys.exprs[side]);
	for (int k = 0; k < list_length(keys.kinds); k++)
	{
		const BifangForm x = bifang_fragment_field(j->sides[0], list_nth(keys.exprs[0], k))->form;
		const BifangForm y = bifang_fragment_field(j->sides[1], list_nth(keys.exprs[1], k))->form;
		const KeyKind kind = list_nth_int(keys.kinds, k);
		const bool as_they_are = kind == KEY_BITS || (x.kind == BF_LANE_INT &&
													  y.kind == BF_LANE_INT && x.scale == y.scale);

		for (int side = 0; side < 2; side++)
		{
			const Expr *var = list_nth(keys.exprs[side], k);

			lanes[side] = lappend_int(
				lanes[side], as_they_are ? bifang_fragment_field(j->sides[side], var)->lane
										 : bifang_fragment_surrogate(j->sides[side], var,
																	 BIFANG_SURROGATE_HASH));
		}
	}
	how->n_keys = list_length(keys.kinds);
	how->build_keys = bifang_numbers_of(lanes[j->build]);
	how->probe_keys = bifang_numbers_of(lanes[!j->build]);
}

/* Unlike those of a hash join, the lanes of the keys must tell exactly which values are equal. */
static void
set_top_keys(BifangJoin *j, BfJoining *how)
{
	const BifangSubstitute *s = j->top;
	const char *name = s->bound == NULL ? "" : get_opname(s->bound->opno);
	List *ops = s->bound == NULL ? j->equalities : lappend(list_copy(j->equalities), s->bound);
	BfJoinTop *top = palloc(sizeof *top);
	List *lanes[2] = {NIL, NIL};
	List *order = NIL;

	how->n_keys = list_length(j->equalities);
	for (int side = 0; side < 2; side++)
	{
		BifangFragment *f = j->sides[side];
		List *keys = side == 0 ? NIL : s->order;
		List *vars = bifang_row_key_exprs(keys);

		bifang_foreach_node (OpExpr, op, ops)
			vars = lappend(vars, list_nth(op->args, side));
		vars = bifang_fragment_compute_all(f, vars);
		for (int i = 0; i < list_length(keys); i++)
			order = bifang_order_lanes(f, list_nth(vars, i), list_nth(keys, i), order);
		bifang_foreach (Expr, var, list_copy_tail(vars, list_length(keys)))
		{
			const BifangField *field = bifang_fragment_field(f, var);
			const bool is_key = foreach_current_index(var) < how->n_keys;

			lanes[side] = lappend_int(lanes[side],
									  field->form.type == NUMERICOID ||
											  (is_key && field->form.kind == BF_LANE_FLOAT)
										  ? bifang_fragment_surrogate(f, var, BIFANG_SURROGATE_KEY)
										  : field->lane);
		}
	}
	*top = (BfJoinTop){bifang_order_of(order),
					   DatumGetInt32(((const Const *) s->top->limitOffset)->constvalue),
					   DatumGetInt32(((const Const *) s->top->limitCount)->constvalue),
					   .bounded = s->bound != NULL ? llast_int(lanes[1]) : BF_JOIN_NO_LANE,
					   .bound = s->bound != NULL ? llast_int(lanes[0]) : BF_JOIN_NO_LANE,
					   .from_below = name[0] == '<',
					   .strict = strlen(name) == 1,
					   .keeps_order = j->keeps_order,
					   .build_is_small = (*s->inputs[1])->total_cost < SMALL_COST_MAX &&
										 j->build_rows < (*s->inputs[0])->plan_rows};
	how->probe_keys = bifang_numbers_of(lanes[0]);
	how->build_keys = bifang_numbers_of(lanes[1]);
	how->top = top;
	bifang_engine_allow_node(j->sides[0]->engine);
}

/* The join ------------------------------------------------------------------------------------ */

/* A fragment with these columns of the sides. Sets the lanes that it takes, with room for a mark.
 */
static BifangFragment *
gather(const BifangJoin *j, Bitmapset *const *columns, BfJoinLane **lanes, int32 *n_lanes)
{
	BifangFragment *f = bifang_fragment_new(j->sides[0]->engine, j->sides[0]->host);

	*lanes = palloc(sizeof **lanes);
	*n_lanes = 0;
	for (int side = 0; side < 2; side++)
		bifang_foreach (Expr, output, j->sides[side]->outputs)
		{
			const BifangField *field =
				output != NULL && bms_is_member(foreach_current_index(output) + 1, columns[side])
					? bifang_fragment_field(j->sides[side], output)
					: NULL;

			if (field != NULL)
				*lanes =
					repalloc(*lanes, (*n_lanes + bifang_field_lanes(field) + 1) * sizeof **lanes);
			for (int32 i = 0; field != NULL && i < bifang_field_lanes(field); i++)
				(*lanes)[(*n_lanes)++] = (BfJoinLane){side == j->build, field->lane + i};
			f->outputs =
				lappend(f->outputs, field == NULL ? NULL : bifang_fragment_append(f, *field));
		}
	return f;
}

static void
set_test(const BifangJoin *j, BfJoining *how)
{
	Bitmapset *columns[] = {bifang_columns_of(j->conditions, OUTER_VAR, NULL),
							bifang_columns_of(j->conditions, INNER_VAR, NULL)};
	BfJoinLane *lanes;
	const BifangFragment *tested = gather(j, columns, &lanes, &how->n_tested);

	how->tested = lanes;
	how->test = bifang_evaluation(
		tested, bifang_fragment_resolve(tested, bifang_over_join(j, j->conditions)), NIL,
		&(List *){NIL});
	how->range = j->top == NULL ? bifang_join_range(j) : NULL;
}

/* Returns, by column of the side, NULL or the whole row that is put together behind the join. A
 * missing row is NULL, and not a row of NULLs, so an outer join needs its other side's rows whole.
 */
static List *
open_rows(BifangJoin *j, int side)
{
	const Bitmapset *tested = bifang_columns_of(list_make2(j->equalities, j->conditions),
												side == 0 ? OUTER_VAR : INNER_VAR, NULL);
	const int n = j->rows[!side] == BF_JOIN_UNMATCHED ? 0 : list_length(j->sides[side]->outputs);
	List *rows = NIL;

	for (int column = 1; column <= n; column++)
		rows =
			lappend(rows, bms_is_member(column, tested) || !bms_is_member(column, j->columns[side])
							  ? NULL
							  : bifang_fragment_open_row(j->sides[side], column));
	j->columns[side] = bifang_columns_of(rows, 0, bms_copy(j->columns[side]));
	return rows;
}

static void
close_rows(BifangFragment *f, const List *rows, int first)
{
	for (int i = 0; i < list_length(rows); i++)
	{
		RowExpr *row = list_nth(rows, i);
		ListCell *lc;

		foreach (lc, row != NULL ? row->args : NIL)
			lfirst(lc) = list_nth(f->outputs, first + lfirst_node(Var, lc)->varattno - 1);
		if (row != NULL)
			lfirst(list_nth_cell(f->outputs, first + i)) = row;
	}
}

BifangFragment *
bifang_build_join(BifangJoin *j)
{
	BfJoining how = {j->pairs,
					 j->rows[!j->build],
					 j->rows[j->build],
					 .build_rows_max = j->build_rows_max,
					 .null_aware = j->null_aware,
					 .keeps_table = j->keeps_table,
					 .never_spills = j->keeps_order && j->top == NULL,
					 .build_rows_expected = j->build_rows};
	const List *rows[] = {open_rows(j, 0), open_rows(j, 1)};
	BfJoinLane *lanes;
	BifangFragment *f;

	j->conditions = list_copy(j->conditions);
	(j->top != NULL ? set_top_keys : set_keys)(j, &how);
	j->n_first = list_length(j->sides[0]->outputs);
	set_test(j, &how);
	f = gather(j, j->columns, &lanes, &how.n_outputs);
	close_rows(f, rows[0], 0);
	close_rows(f, rows[1], j->n_first);
	if (how.probe_rows == BF_JOIN_MARKED)
	{
		lanes[how.n_outputs++] = (BfJoinLane){false, BF_JOIN_MARK};
		f->outputs = lappend(
			f->outputs, bifang_fragment_append(f, bifang_field_of(makeBoolConst(false, false))));
	}
	how.outputs = lanes;
	f->in_order = j->keeps_order && j->sides[0]->in_order;
	if (j->cache != NULL)
		bifang_group_cache_add_digest(j->cache, j->sides[j->build]);
	BIFANG_CALL((j->top != NULL ? bf_top_join_new : bf_join_new), j->sides[!j->build]->op,
				j->sides[j->build]->op, &how, &f->op);
	bifang_engine_allow_node(f->engine);
	if (j->keeps_table)
	{
		BifangBuilt *table = palloc0(sizeof *table);

		table->kept = f->op->inputs[1];
		f->engine->built = lappend(f->engine->built, table);
	}
	return f;
}
