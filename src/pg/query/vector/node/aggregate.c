/*
 * pg/query/vector/node/aggregate.c: Agg, Group, and Unique of whole rows. All of them hash,
 * whatever the planner has chosen, and the groups are sorted afterwards if their order matters.
 */
#include "pg/query/vector/node/calls.h"

#include "utils/lsyscache.h"

#include "engine/group/group.h"
#include "pg/server/settings.h"
#include "pg/query/vector/node/aggregate_cache.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

#define SETS_MAX 256
/* So few groups come in the order that the server gives them, even if nobody has asked for it. */
#define SORTED_GROUPS_MAX 10000
/* The core has one program for all keys and arguments. An argument takes at most five of its
 * expressions, and a key one. */
#define ARGUMENTS_MAX ((BF_PROGRAM_EXPRS_MAX - 2 * BF_GROUPS_KEYS_MAX) / 5)

/* What the node computes for each group, and where that stands among the fragment's outputs. */
typedef struct Shape
{
	BifangGrouping grouping;
	List *aggregates;
	List *values; /* of each aggregate, over the outputs */
} Shape;

/* Keys ---------------------------------------------------------------------------------------- */

static int
position_among(const List *exprs, const Var *column)
{
	for (int i = 0; i < list_length(exprs); i++)
		if (IsA(list_nth(exprs, i), Var) &&
			list_nth_node(Var, exprs, i)->varattno == column->varattno)
			return i;
	return -1;
}

static int
key_position(BifangGrouping *g, BifangRowKey *key)
{
	const int known = position_among(bifang_row_key_exprs(g->keys), (Var *) key->expr);

	if (known < 0)
		g->keys = lappend(g->keys, key);
	return known < 0 ? list_length(g->keys) - 1 : known;
}

/* Each set of a node in the chain has the first of that node's columns. */
static void
add_sets(BifangGrouping *g, const Agg *agg, const Plan *input)
{
	const List *keys =
		bifang_keys_of(input, agg->numCols, agg->grpColIdx, agg->grpOperators, agg->grpCollations);

	bifang_foreach (List, members, agg->groupingSets)
	{
		Bitmapset *set = NULL;

		for (int i = 0; i < list_length(members); i++)
			set = bms_add_member(set, key_position(g, list_nth(keys, i)));
		g->sets = lappend(g->sets, set);
	}
}

static BifangGrouping
keys_of(const Plan *plan)
{
	const Agg *agg = (const Agg *) plan;
	const Group *group = (const Group *) plan;
	const Unique *unique = (const Unique *) plan;
	BifangGrouping g = {.bytes_expected = bifang_bytes_of(plan->lefttree)};

	if (IsA(plan, Group))
		g.keys = bifang_keys_of(plan->lefttree, group->numCols, group->grpColIdx,
								group->grpOperators, group->grpCollations);
	else if (IsA(plan, Unique))
		g.keys = bifang_keys_of(plan->lefttree, unique->numCols, unique->uniqColIdx,
								unique->uniqOperators, unique->uniqCollations);
	else if (agg->groupingSets == NIL)
		g.keys = bifang_keys_of(plan->lefttree, agg->numCols, agg->grpColIdx, agg->grpOperators,
								agg->grpCollations);
	else
		bifang_foreach (const Agg, link, lcons(unconstify(Agg *, agg), list_copy(agg->chain)))
			add_sets(&g, link, plan->lefttree);
	return g;
}

static bool
is_sorted(const Plan *plan)
{
	return !IsA(plan, Agg) ||
		   (((const Agg *) plan)->aggstrategy == AGG_SORTED && ((const Agg *) plan)->chain == NIL);
}

/* Accepting ----------------------------------------------------------------------------------- */

static bool
find_others(Node *node, BifangGrouping *g)
{
	if (node == NULL || IsA(node, Aggref) || IsA(node, GroupingFunc))
		return false;
	if (IsA(node, Var) &&
		position_among(list_concat(bifang_row_key_exprs(g->keys), g->others), (Var *) node) < 0)
		g->others = lappend(g->others, node);
	return expression_tree_walker(node, find_others, g);
}

/* Beside its calls, the core picks a value of each key and of each other column. */
static int
count_arguments(List *exprs, BifangGrouping g)
{
	int n;

	(void) find_others((Node *) exprs, &g);
	n = list_length(g.keys) + list_length(g.others);
	bifang_foreach (Node, expr, bifang_find_calls(exprs, NIL))
	{
		const BifangCall *call = bifang_call_of(expr);

		n += Max(list_length(bifang_call_arguments(call)), list_length(call->fractions));
	}
	return n;
}

/* A sorted aggregate gives each subtotal behind its rows. The planner relies on that even for the
 * keys that it has left out of the sort, because a condition fixes them or equates them with
 * others. The direction of those is known only if all of the sort's keys ascend. */
static const char *
restore_order_of_sets(BifangSubstitute *s, const List *keys)
{
	const List *sorted = list_truncate(bifang_order_of_plan(*s->inputs[0]), list_length(keys));
	bool ascends = true;

	if (!s->place.ordered || keys == NIL)
		return NULL;
	if (list_member_ptr(sorted, NULL) ||
		(sorted == NIL && !bifang_plan_is_our_scan(*s->inputs[0]) && !IsA(*s->inputs[0], HashJoin)))
		return "the groups must come in the order of an index or a merge join";
	bifang_foreach (const BifangRowKey, key, sorted)
		ascends &= !bifang_row_key_descends(key) && !key->nulls_first;
	bifang_foreach (const BifangRowKey, key, keys)
	{
		const int at = position_among(bifang_row_key_exprs(sorted), (Var *) key->expr);
		const Oid less = get_ordering_op_for_equality_op(key->op, true);

		if (at < 0 && (!ascends || !OidIsValid(less)))
			return "a key of the grouping sets has no known order";
		s->order =
			lappend(s->order, at >= 0 ? list_nth(sorted, at)
									  : bifang_row_key_new(key->expr, less, key->collation, false));
	}
	return bifang_order_refusal(s->order);
}

static const char *
accept_calls(BifangSubstitute *s, const BifangGrouping *g, const List *aggregates)
{
	const Plan *plan = bifang_replaced_node(s);
	const char *refusal = bifang_calls_refusal(aggregates);

	bifang_foreach (Node, aggregate, refusal == NULL ? aggregates : NIL)
	{
		const BifangCall *call = bifang_call_of(aggregate);

		if (bifang_call_sorts(call) && g->sets != NIL)
			return "an aggregate with DISTINCT or a list, beside grouping sets";
		/* A sort of the node's own has no say in the order of a sum. */
		s->below[0].ordered |=
			(call->kind >= BF_CALL_CONCAT && call->order == NIL) ||
			(bifang_call_adds_floats(call) && !is_sorted(plan) && g->sets == NIL);
	}
	return refusal;
}

static const char *
accept_node(BifangSubstitute *s)
{
	const Plan *plan = bifang_replaced_node(s);
	List *exprs = list_make2(plan->qual, plan->targetlist);
	const BifangGrouping g = keys_of(plan);
	const char *refusal = bifang_equality_refusal(g.keys, BF_GROUPING_KEYS_MAX);

	bifang_reads_all(s, false);
	if (IsA(plan, Agg) && ((const Agg *) plan)->aggsplit != AGGSPLIT_SIMPLE)
		return "the aggregate is computed in parts";
	if (list_length(g.sets) > SETS_MAX)
		return "there are too many grouping sets";
	if (refusal == NULL)
		refusal = accept_calls(s, &g, bifang_find_calls(exprs, NIL));
	if (refusal == NULL && count_arguments(exprs, g) > ARGUMENTS_MAX)
		return "there are too many aggregates";
	if (refusal == NULL && is_sorted(plan) &&
		(!s->place.spares_sorts || plan->plan_rows <= SORTED_GROUPS_MAX))
		refusal = g.sets != NIL ? restore_order_of_sets(s, g.keys)
								: bifang_restore_order(s, list_length(g.keys));
	return refusal != NULL ? refusal : bifang_expression_refusal(exprs, &s->place, false);
}

/* Building ------------------------------------------------------------------------------------ */

static Node *
output_var(int position, const Node *like)
{
	return (Node *) makeVar(OUTER_VAR, (AttrNumber) (position + 1), exprType(like),
							exprTypmod(like), exprCollation(like), 0);
}

static Node *
grouping_value(const GroupingFunc *function, const Shape *s, int n_before)
{
	const List *keys = bifang_row_key_exprs(s->grouping.keys);
	Expr *value = bifang_number(INT4OID, 0);

	bifang_foreach (const Bitmapset, set, s->grouping.sets)
	{
		Expr *number = bifang_number(INT8OID, foreach_current_index(set));
		int bits = 0;

		bifang_foreach_int (column, function->cols)
		{
			const int k = position_among(keys, &(Var){.varattno = (AttrNumber) column});

			bits = bits << 1 | (k < 0 || !bms_is_member(k, set));
		}
		if (bits != 0)
			value = bifang_case_when(
				bifang_operation("=", (Expr *) output_var(n_before, (Node *) number), number),
				bifang_number(INT4OID, bits), value);
	}
	return (Node *) value;
}

static Node *
over_groups(Node *node, Shape *s)
{
	const List *columns = list_concat(bifang_row_key_exprs(s->grouping.keys), s->grouping.others);
	const int call = node == NULL ? -1 : bifang_call_position(s->aggregates, node);

	if (node != NULL && IsA(node, Var))
		return output_var(position_among(columns, (Var *) node), node);
	if (node != NULL && IsA(node, GroupingFunc))
		return grouping_value((GroupingFunc *) node, s,
							  list_length(columns) + list_length(s->grouping.calls));
	return call >= 0 ? copyObject((Node *) list_nth(s->values, call))
					 : expression_tree_mutator(node, over_groups, s);
}

/* Returns NULL unless the number of rows and the extremes of columns tell all. */
static BifangFooters *
footers_for(const BifangGrouping *g)
{
	BifangFooters *footers = palloc0(sizeof *footers);

	bifang_foreach (const BifangCall, call, g->calls)
	{
		if ((call->kind != BF_CALL_COUNT && call->kind != BF_CALL_MIN &&
			 call->kind != BF_CALL_MAX) ||
			call->filter != NULL || (call->args != NIL && !IsA(linitial(call->args), Var)))
			return NULL;
		footers->counts_values |= call->kind == BF_CALL_COUNT && call->args != NIL;
	}
	return bifang_footer_answers && g->keys == NIL && g->sets == NIL && g->others == NIL ? footers
																						 : NULL;
}

/* From PostgreSQL 16 on, keys that a condition fixes are dropped. Their group needs a row. */
static bool
has_lost_its_keys(const Plan *plan, const BifangGrouping *g)
{
	return g->keys == NIL && g->sets == NIL &&
		   !(IsA(plan, Agg) && ((const Agg *) plan)->aggstrategy == AGG_PLAIN);
}

static bool
sorts(const BifangGrouping *g)
{
	bifang_foreach (const BifangCall, call, g->calls)
		if (bifang_call_sorts(call))
			return true;
	return false;
}

/* Tells the grouping if only its first groups are read, in the order of a key or in any order. A
 * node that keeps its rows may outlast the limit of the sort above it. */
static void
pass_limit(BifangNode *n, BifangGrouping *g)
{
	const BifangSubstitute *s = n->substitute;
	const BifangSubstitute *reader = s->place.top_sort != NULL && !s->keeps ? s->place.top_sort : s;
	const Plan *plan = bifang_replaced_node(s);
	const Limit *limit = bifang_limit_of(reader);

	if (limit == NULL || plan->qual != NIL || g->keys == NIL || g->sets != NIL)
		return;
	if (reader->order != NIL)
	{
		const BifangRowKey *key = linitial(reader->order);
		const AttrNumber column = ((const Var *) key->expr)->varattno;
		Expr *e = reader == s
					  ? key->expr
					  : list_nth(bifang_targets(plan, bms_make_singleton(column)), column - 1);

		if (!IsA(e, Var) || position_among(bifang_row_key_exprs(g->keys), (Var *) e) < 0)
			return;
		g->first_order = bifang_row_key_new(e, key->op, key->collation, key->nulls_first);
	}
	else if (limit->limitOption == LIMIT_OPTION_WITH_TIES)
		return;
	g->range = bifang_row_range(n, limit, false);
}

static BifangFragment *
build(BifangNode *n, Bitmapset *columns)
{
	const Plan *plan = bifang_replaced_node(n->substitute);
	List *exprs = list_make3(plan->qual, bifang_targets(plan, columns),
							 bifang_row_key_exprs(n->substitute->order));
	Shape s = {keys_of(plan), bifang_find_calls(exprs, NIL)};
	BifangGrouping *g = &s.grouping;
	BifangInputNeeds want = {
		bifang_columns_of(list_make2(exprs, bifang_row_key_exprs(g->keys)), 0, NULL)};
	List *order = NIL;
	BifangFragment *f;

	pass_limit(n, g);
	if (has_lost_its_keys(plan, g))
		g->keys = list_make1(
			bifang_row_key_new(bifang_number(INT8OID, 0), InvalidOid, InvalidOid, false));
	(void) find_others((Node *) exprs, g);
	bifang_foreach (Node, aggregate, s.aggregates)
		g->calls = lappend(g->calls, bifang_call_of(aggregate));
	s.values = bifang_share_sums(&g->calls, list_length(g->keys) + list_length(g->others));
	want.footers = g->footers = footers_for(g);
	if (!sorts(g))
		bifang_group_cache_begin(
			n, list_make3(bifang_row_key_exprs(g->keys), g->others, s.aggregates));
	g->cache = n->cache;
	/* A key does not tell a parameter from a constant, but only sums with constants are shared. */
	bifang_foreach (Node, value, g->cache != NULL ? s.values : NIL)
		appendStringInfoChar(&g->cache->forms, IsA(value, Var) ? 'c' : 'd');
	f = bifang_build(n, linitial(n->css.custom_ps), &n->substitute->below[0], want);
	bifang_add_group(f, g);
	exprs = (List *) over_groups((Node *) exprs, &s);
	f = bifang_finish(n, f, linitial(exprs), list_concat_copy(lsecond(exprs), lthird(exprs)));
	bifang_foreach (const BifangRowKey, key, n->substitute->order)
		order =
			lappend(order, bifang_row_key_new(list_nth(f->outputs, list_length(plan->targetlist) +
																	   foreach_current_index(key)),
											  key->op, key->collation, key->nulls_first));
	f->outputs = list_truncate(f->outputs, list_length(plan->targetlist));
	if (order != NIL)
		bifang_add_sort(n, f, order);
	return f;
}

const BifangNodeKind bifang_aggregate_kind = {"Vector Aggregate", true, accept_node, build};
