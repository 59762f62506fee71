/*
 * pg/query/vector/node/setop.c: INTERSECT and EXCEPT. The rows of both sides are grouped, and each
 * group comes as often as its two counts say.
 */
#include "pg/query/vector/node/calls.h"

#include "engine/group/group.h"
#include "engine/operator/unnest.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

/* Texts that are padded to different lengths have no common one. */
static List *
keys_of(const SetOp *op)
{
	List *keys = bifang_keys_of(op->plan.lefttree, BIFANG_SETOP_KEYS(op));

	bifang_foreach (const BifangRowKey, key, op->plan.righttree == NULL ? NIL : keys)
	{
		Var *column = (Var *) key->expr;

		if (column->vartypmod !=
			exprTypmod((Node *) bifang_column_of(op->plan.righttree, column->varattno)))
			column->vartypmod = -1;
	}
	return keys;
}

static const char *
accept_node(BifangSubstitute *s)
{
	const SetOp *op = bifang_replaced_node(s);
	const char *refusal = bifang_equality_refusal(keys_of(op), BF_GROUPING_KEYS_MAX);

	bifang_reads_all(s, false);
	return refusal == NULL && op->strategy == SETOP_SORTED ? bifang_restore_order(s, op->numCols)
														   : refusal;
}

/* The keys, and a column that is 1 in the rows of the right side and else 0. */
static BifangFragment *
both_sides(BifangNode *n, const SetOp *op, List *keys)
{
	List *fragments = NIL;
	List *columns = NIL;

	for (int side = 0; side < n->substitute->n_inputs; side++)
	{
		Expr *flag = n->substitute->n_inputs == 1
						 ? bifang_column_of(op->plan.lefttree, bifang_setop_flag(op))
						 : bifang_number(INT4OID, side);

		columns = lappend(bifang_row_key_exprs(keys), flag);
		fragments = lappend(
			fragments, bifang_finish(n, bifang_input(n, side, bifang_columns_of(columns, 0, NULL)),
									 NIL, columns));
	}
	return list_length(fragments) == 1 ? linitial(fragments)
									   : bifang_union_of(n, fragments, columns, NULL);
}

static Expr *
copies_of(const SetOp *op, Expr *all, Expr *right)
{
	Expr *left = bifang_operation("-", all, right);
	Expr *zero = bifang_number(INT8OID, 0);

	if (op->cmd == SETOPCMD_INTERSECT || op->cmd == SETOPCMD_INTERSECT_ALL)
		return bifang_case_when(bifang_operation("<", left, right), left, right);
	return op->cmd == SETOPCMD_EXCEPT
			   ? bifang_case_when(bifang_operation("=", right, zero), left, zero)
			   : bifang_operation("-", left, right);
}

static Expr *
output_of(const BifangFragment *f, int position)
{
	const Node *e = list_nth(f->outputs, position);

	return (Expr *) makeVar(OUTER_VAR, (AttrNumber) (position + 1), exprType(e), exprTypmod(e),
							exprCollation(e), 0);
}

/* The keys are the node's first columns. */
static BifangFragment *
build(BifangNode *n, Bitmapset *columns)
{
	const SetOp *op = bifang_replaced_node(n->substitute);
	BifangFragment *f = both_sides(n, op, keys_of(op));
	BifangCall all = {BF_CALL_COUNT, .type = INT8OID};
	BifangCall right = {BF_CALL_SUM, .type = INT8OID,
						.args = list_make1(output_of(f, op->numCols))};
	BifangGrouping g = {.calls = list_make2(&all, &right)};
	Expr *copies;

	for (int i = 0; i < op->numCols; i++)
		g.keys =
			lappend(g.keys, bifang_row_key_new(output_of(f, i), InvalidOid, InvalidOid, false));
	bifang_add_group(f, &g);
	copies =
		copies_of(op, list_nth(f->outputs, op->numCols), list_nth(f->outputs, op->numCols + 1));
	f->outputs = list_truncate(f->outputs, op->numCols);
	if (op->cmd == SETOPCMD_INTERSECT || op->cmd == SETOPCMD_EXCEPT)
		(void) bifang_fragment_compute(
			f, list_make1(bifang_operation(">", copies, bifang_number(INT8OID, 0))), NIL);
	else
	{
		BfUnnesting how = {.lane = bifang_fragment_field(f, linitial(bifang_fragment_compute_all(
																f, list_make1(copies))))
									   ->lane};

		how.n_kept = bifang_fragment_trim_fields(f);
		BIFANG_CALL(bf_unnest_new, f->op, how, &f->op);
	}
	if (n->substitute->order != NIL)
		bifang_add_sort(n, f, n->substitute->order);
	f->outputs = lappend(f->outputs, bifang_number(INT4OID, 0));
	bifang_fragment_drop_others(f, columns, list_length(op->plan.targetlist));
	return f;
}

const BifangNodeKind bifang_setop_kind = {"Vector SetOp", true, accept_node, build};
