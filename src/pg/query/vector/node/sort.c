/*
 * pg/query/vector/node/sort.c: Sort and IncrementalSort, and the order of groups that were not
 * sorted.
 */
#include "pg/query/vector/node/internal.h"

#include "engine/sort/sort.h"
#include "pg/query/vector/fragment/engine.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

const Limit *
bifang_limit_of(const BifangSubstitute *s)
{
	return bifang_top_n && !bifang_plan_has_effects(s->place.statement, bifang_replaced_node(s))
			   ? s->place.limit
			   : NULL;
}

/* Under a limit, the outputs are computed only for the rows that are left. */
void
bifang_add_sort(BifangNode *n, BifangFragment *f, const List *keys)
{
	const Limit *limit = bifang_limit_of(n->substitute);
	List *exprs = bifang_row_key_exprs(keys);
	List *vars = limit != NULL ? bifang_fragment_compute(f, NIL, exprs)
							   : bifang_fragment_compute_all(f, exprs);
	List *order = NIL;

	for (int i = 0; i < list_length(keys); i++)
		order = bifang_order_lanes(f, list_nth(vars, i), list_nth(keys, i), order);
	BIFANG_CALL(bf_sort_new, f->op, bifang_order_of(order), bifang_fragment_trim_fields(f), false,
				limit == NULL ? NULL : bifang_row_range(n, limit, false), &f->op);
	bifang_engine_allow_node(n->engine);
	f->in_order = true;
}

/* An input without any order counts as sorted if a condition fixes all keys. */
const char *
bifang_restore_order(BifangSubstitute *s, int n_keys)
{
	if (!s->place.ordered || n_keys == 0 || bifang_plan_is_our_scan(*s->inputs[0]) ||
		IsA(*s->inputs[0], HashJoin))
		return NULL;
	s->order = list_truncate(bifang_order_of_plan(*s->inputs[0]), n_keys);
	if (s->order == NIL || list_member_ptr(s->order, NULL))
		return "the groups must come in the order of an index or a merge join";
	if (list_length(s->order) == n_keys && bifang_row_key_orders_groups(llast(s->order)))
		return bifang_order_refusal(list_truncate(list_copy(s->order), n_keys - 1));
	return bifang_order_refusal(s->order);
}

/* An incremental sort of rows that come one by one may end long before they do. */
static const char *
accept_node(BifangSubstitute *s)
{
	const Plan *plan = bifang_replaced_node(s);

	s->order = bifang_order_of_plan(plan);
	bifang_reads_all(s, false);
	s->below[0].top_sort = s->place.limit != NULL ? s : NULL;
	if (IsA(plan, IncrementalSort) && bifang_order_of_plan(plan->lefttree) == NIL)
		return "its input is sorted in part";
	return bifang_order_refusal(s->order);
}

static BifangFragment *
build(BifangNode *n, Bitmapset *columns)
{
	List *exprs = bifang_row_key_exprs(n->substitute->order);
	BifangFragment *f = bifang_input(n, 0, bifang_columns_of(exprs, 0, columns));
	List *keys = NIL;

	bifang_foreach (const BifangRowKey, key, n->substitute->order)
		keys = lappend(keys, bifang_row_key_new(bifang_fragment_resolve(f, key->expr), key->op,
												key->collation, key->nulls_first));
	f = bifang_finish(n, f, NIL, bifang_targets(bifang_replaced_node(n->substitute), columns));
	bifang_add_sort(n, f, keys);
	return f;
}

const BifangNodeKind bifang_sort_kind = {"Vector Sort", true, accept_node, build};
