/*
 * pg/query/vector/node/window.c: WindowAgg.
 *
 * If the order of its results does not matter, the sort below it is dropped, and threads sort the
 * partitions each by itself. Otherwise it takes the sorted rows.
 */
#include "pg/query/vector/node/calls.h"

#include "common/int.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"
#include "utils/typcache.h"

#include "engine/spill/parts.h"
#include "pg/server/settings.h"
#include "pg/query/subquery/subquery.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* Up to this bound on a rank, later rows are dropped before they are sorted. */
#define FIRST_ROWS_MAX 100

/* Frames -------------------------------------------------------------------------------------- */

/* Sets *out to a frame's offset in the unit of the key's lane. A day is no fixed time in a zone. */
static bool
range_offset(const Const *k, Oid type, int64 *out)
{
	const Interval *v = IsA(k, Const) && !k->constisnull && k->consttype == INTERVALOID
							? DatumGetIntervalP(k->constvalue)
							: NULL;

	if (v == NULL)
		return bifang_integer_of((const Expr *) k, out);
	if (v->month != 0 || v->day < 0 || v->time < 0 || (type == DATEOID && v->time != 0) ||
		(type == TIMESTAMPTZOID && v->day != 0))
		return false;
	*out = v->day;
	return type == DATEOID || ((type == TIMESTAMPOID || type == TIMESTAMPTZOID) &&
							   !pg_mul_s64_overflow(v->day, USECS_PER_DAY, out) &&
							   !pg_add_s64_overflow(*out, v->time, out));
}

static Oid
type_of_range(const WindowAgg *w)
{
	return w->ordNumCols != 1
			   ? InvalidOid
			   : getBaseType(bifang_type_of(bifang_column_of(w->plan.lefttree, w->ordColIdx[0])));
}

static bool
set_bound(const WindowAgg *w, bool is_end, BfFrameBound *out)
{
	const int options = w->frameOptions;
	const Node *offset = is_end ? w->endOffset : w->startOffset;

	*out = (BfFrameBound){(options & FRAMEOPTION_ROWS) != 0 ? BF_FRAME_ROWS : BF_FRAME_PEERS};
	if ((options & (is_end ? FRAMEOPTION_END_UNBOUNDED_FOLLOWING
						   : FRAMEOPTION_START_UNBOUNDED_PRECEDING)) != 0)
		out->unit = BF_FRAME_UNBOUNDED;
	if (offset == NULL)
		return true;
	if ((options & FRAMEOPTION_RANGE) != 0)
		out->unit = BF_FRAME_RANGE;
	if (out->unit == BF_FRAME_PEERS || (out->unit == BF_FRAME_RANGE && w->ordNumCols != 1) ||
		!range_offset((const Const *) offset,
					  out->unit == BF_FRAME_ROWS ? INT8OID : type_of_range(w), &out->offset) ||
		out->offset < 0)
		return false;
	if ((options &
		 (is_end ? FRAMEOPTION_END_OFFSET_PRECEDING : FRAMEOPTION_START_OFFSET_PRECEDING)) != 0)
		out->offset = -out->offset;
	return true;
}

static bool
set_frame(const WindowAgg *w, BfWindowing *how)
{
	const Oid type = type_of_range(w);

	how->infinity = type == DATEOID									 ? PG_INT32_MAX
					: type == TIMESTAMPOID || type == TIMESTAMPTZOID ? PG_INT64_MAX
																	 : 0;
	return (w->frameOptions & FRAMEOPTION_EXCLUSION) == 0 && set_bound(w, false, &how->start) &&
		   set_bound(w, true, &how->end);
}

/* Keys ---------------------------------------------------------------------------------------- */

static List *
partition_of(const WindowAgg *w)
{
	return bifang_keys_of(w->plan.lefttree, w->partNumCols, w->partColIdx, w->partOperators,
						  w->partCollations);
}

static List *
peers_of(const WindowAgg *w)
{
	return bifang_keys_of(w->plan.lefttree, w->ordNumCols, w->ordColIdx, w->ordOperators,
						  w->ordCollations);
}

/* The node has only equalities, so the directions are those of the sort below. */
static bool
find_order(const WindowAgg *w, List **order)
{
	const List *known = bifang_order_of_plan(w->plan.lefttree);
	ListCell *lc;

	for (int i = 0; i < w->ordNumCols; i++)
	{
		foreach (lc, known)
			if (lfirst(lc) != NULL &&
				((Var *) ((BifangRowKey *) lfirst(lc))->expr)->varattno == w->ordColIdx[i])
				break;
		if (lc == NULL)
			return false;
		*order = lappend(*order, lfirst(lc));
	}
	return bifang_order_refusal(*order) == NULL;
}

/* Only the first key of a range has a direction. */
static List *
presorted_order(const WindowAgg *w)
{
	List *keys = peers_of(w);
	BifangRowKey *first = keys == NIL ? NULL : linitial(keys);

	if (first != NULL && (w->frameOptions & FRAMEOPTION_RANGE) != 0 &&
		(w->startOffset != NULL || w->endOffset != NULL))
	{
		const TypeCacheEntry *type = lookup_type_cache(getBaseType(bifang_type_of(first->expr)),
													   TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);

		first->op = w->inRangeAsc ? type->lt_opr : type->gt_opr;
		first->nulls_first = w->inRangeNullsFirst;
	}
	return keys;
}

/* Arguments ----------------------------------------------------------------------------------- */

static bool
takes_other_row(WindowFunc *function)
{
	const BfCallKind kind = bifang_call_of((Node *) function)->kind;

	return kind == BF_CALL_LEAD_LAG || kind == BF_CALL_NTH || kind == BF_CALL_LAST;
}

static bool
aggregates_may_fail(const WindowAgg *w)
{
	bifang_foreach_node (WindowFunc, function, bifang_find_calls(w->plan.targetlist, NIL))
		if (!takes_other_row(function) &&
			bifang_may_fail((Node *) list_make2(function->args, function->aggfilter), NULL))
			return true;
	return false;
}

static Node *
of_other_row(Node *value, const WindowFunc *function)
{
	WindowFunc *copy = copyObjectImpl(function);

	copy->args = lcons(value, list_truncate(list_copy_tail(function->args, 1), 1));
	copy->wintype = exprType(value);
	copy->wincollid = copy->inputcollid = exprCollation(value);
	return (Node *) copy;
}

static Node *
over_other_row(Node *node, WindowFunc *function)
{
	if (node == NULL || !IsA(node, Var))
		return expression_tree_mutator(node, over_other_row, function);
	return (Node *) makeRelabelType((Expr *) of_other_row(node, function), exprType(node),
									exprTypmod(node), exprCollation(node), COERCE_IMPLICIT_CAST);
}

/* lag(a / b) becomes lag(a) / lag(b), so that only the rows which it takes can fail. */
static Node *
with_late_arguments(Node *node, void *context)
{
	WindowFunc *function = (WindowFunc *) node;
	Expr *has_row;

	if (node == NULL || !IsA(node, WindowFunc))
		return expression_tree_mutator(node, with_late_arguments, NULL);
	if (!takes_other_row(function) || !bifang_may_fail(linitial(function->args), NULL))
		return node;
	has_row = bifang_null_check((Expr *) of_other_row((Node *) bifang_number(INT8OID, 1), function),
								IS_NOT_NULL);
	return (Node *) bifang_case_when(has_row,
									 (Expr *) over_other_row(linitial(function->args), function),
									 bifang_call_of(node)->otherwise);
}

/* The node ------------------------------------------------------------------------------------ */

static const char *
accept_node(BifangSubstitute *s)
{
	const WindowAgg *w = bifang_replaced_node(s);
	const char *refusal = bifang_calls_refusal(bifang_find_calls(w->plan.targetlist, NIL));

	if (refusal == NULL)
		refusal =
			bifang_equality_refusal(list_concat(partition_of(w), peers_of(w)), BF_PARTS_KEYS_MAX);
	if (refusal != NULL || !set_frame(w, &(BfWindowing){0}))
		return refusal != NULL ? refusal : "the frame of a window";
	if (s->place.stops_early && bifang_order_of_plan(w->plan.lefttree) == NIL)
		return "the window may need only its first rows";
	if ((s->place.stops_early || w->runCondition != NIL) && aggregates_may_fail(w))
		return "an argument might fail for rows that are not wanted";
	s->presorted = bifang_keeps_input_order(s) || w->partNumCols == 0 || !find_order(w, &s->order);
	if (s->presorted)
		s->order = presorted_order(w);
	bifang_reads_all(s, s->presorted);
	return bifang_expression_refusal(list_make3(w->plan.targetlist, w->plan.qual, w->runCondition),
									 &s->place, false);
}

/* The conditions that end a window early are over the node's own columns. */
static Node *
over_input(Node *node, Plan *plan)
{
	if (node == NULL || !IsA(node, Var))
		return expression_tree_mutator(node, over_input, plan);
	return (Node *) list_nth_node(TargetEntry, plan->targetlist, ((Var *) node)->varattno - 1)
		->expr;
}

static int32
first_rows_of(const List *bounds, const List *calls)
{
	int64 first = FIRST_ROWS_MAX + 1;

	bifang_foreach (BifangCall, call, calls)
		if (call->kind != BF_CALL_ROW_NUMBER && call->kind != BF_CALL_RANK)
			return 0;
	bifang_foreach (const OpExpr, op, bounds)
	{
		int64 bound;

		if (bifang_integer_of(linitial(op->args), &bound) ||
			bifang_integer_of(lsecond(op->args), &bound))
			first = Min(first, bound);
	}
	return bifang_top_n && first > 0 && first <= FIRST_ROWS_MAX ? (int32) first : 0;
}

typedef struct Values
{
	List *functions;
	List *vars;
} Values;

static Node *
with_values(Node *node, Values *v)
{
	for (int i = 0; node != NULL && IsA(node, WindowFunc) && i < list_length(v->functions); i++)
		if (equal(node, list_nth(v->functions, i)))
			return v->vars == NIL ? (Node *) bifang_null_like((Expr *) node) : list_nth(v->vars, i);
	return expression_tree_mutator(node, with_values, v);
}

/* Rows that tie stay in the order of a window below. That happens by itself if each partition lies
 * within one of that window's, since one thread passes all of its rows on. */
static bool
must_keep_ties(const WindowAgg *w)
{
	const BifangSubstitute *s = bifang_substitute_of(w->plan.lefttree);
	const WindowAgg *below;
	Bitmapset *keys = NULL;

	if (s == NULL || s->kind != &bifang_window_kind)
		return false;
	below = bifang_replaced_node(s);
	for (int i = 0; i < w->partNumCols; i++)
	{
		const Expr *e =
			list_nth_node(TargetEntry, below->plan.targetlist, w->partColIdx[i] - 1)->expr;

		if (IsA(e, Var))
			keys = bms_add_member(keys, ((const Var *) e)->varattno);
	}
	for (int i = 0; i < below->partNumCols; i++)
		if (!bms_is_member(below->partColIdx[i], keys))
			return true;
	return s->presorted;
}

static BifangFragment *
build(BifangNode *n, Bitmapset *columns)
{
	WindowAgg *node = bifang_replaced_node(n->substitute);
	List *bounds =
		node->topWindow ? (List *) over_input((Node *) node->runCondition, &node->plan) : NIL;
	List *exprs =
		(List *) with_late_arguments((Node *) list_make2(list_concat_copy(bounds, node->plan.qual),
														 bifang_targets(&node->plan, columns)),
									 NULL);
	Values values = {bifang_find_calls(exprs, NIL)};
	BifangWindow w = {partition_of(node), n->substitute->order};
	Bitmapset *kept = bifang_columns_of(with_values((Node *) exprs, &values), 0, NULL);
	BifangFragment *f;

	bifang_foreach (Node, function, values.functions)
	{
		w.calls = lappend(w.calls, bifang_call_of(function));
		kept = bifang_columns_of(((BifangCall *) llast(w.calls))->otherwise, 0, kept);
	}
	(void) set_frame(node, &w.how);
	w.how.sorted = n->substitute->presorted;
	w.how.stable = must_keep_ties(node);
	w.how.first_rows = first_rows_of(bounds, w.calls);
	w.how.bytes_expected = bifang_bytes_of(node->plan.lefttree);
	f = bifang_input(n, 0,
					 bifang_columns_of(list_make3(exprs, bifang_row_key_exprs(w.partition),
												  bifang_row_key_exprs(w.order)),
									   0, NULL));
	if (w.calls != NIL)
		values.vars = bifang_add_window(f, &w, kept);
	exprs = (List *) with_values((Node *) exprs, &values);
	return bifang_finish(n, f, linitial(exprs), lsecond(exprs));
}

const BifangNodeKind bifang_window_kind = {"Vector Window", true, accept_node, build};
