/*
 * pg/query/vector/node/window_calls.c: a window over a fragment; see calls.h.
 */
#include "pg/query/vector/node/calls.h"

#include "pg/query/vector/fragment/engine.h"
#include "pg/server/lists.h"

static List *
append_plain(List *order, const List *lanes)
{
	bifang_foreach_int (lane, lanes)
	{
		BfSortKey *key = palloc0(sizeof *key);

		key->lane = lane;
		order = lappend(order, key);
	}
	return order;
}

/* Of rows that are sorted already, only their peers matter, and the direction of a range. */
static void
set_order(BifangFragment *f, const BifangWindow *w, const List *vars, BfWindowing *how)
{
	const int n_partition = list_length(w->partition);
	List *order = NIL;

	for (int i = 0; i < n_partition; i++)
		order = append_plain(order, bifang_equality_lanes(f, list_nth(vars, i), NIL));
	how->n_partition_keys = list_length(order);
	for (int i = 0; i < list_length(w->order); i++)
		if (how->sorted && how->start.unit != BF_FRAME_RANGE && how->end.unit != BF_FRAME_RANGE)
			order =
				append_plain(order, bifang_equality_lanes(f, list_nth(vars, n_partition + i), NIL));
		else
			order = bifang_order_lanes(f, list_nth(vars, n_partition + i), list_nth(w->order, i),
									   order);
	how->order = bifang_order_of(order);
}

List *
bifang_add_window(BifangFragment *f, const BifangWindow *w, const Bitmapset *kept)
{
	List *exprs = list_concat(bifang_row_key_exprs(w->partition), bifang_row_key_exprs(w->order));
	int at = list_length(exprs);
	BfWindowing how = w->how;
	BifangFragment results;
	BifangCalls calls = {f, &results};
	List *values = NIL;
	List *vars;

	bifang_foreach (const BifangCall, call, w->calls)
		exprs = list_concat(exprs, bifang_call_arguments(call));
	exprs = bifang_fragment_resolve(f, exprs);
	bifang_fragment_drop_others(f, kept, list_length(f->outputs));
	vars = bifang_fragment_compute(f, NIL, exprs);
	results = *f;
	results.fields = list_copy(f->fields);
	calls.n_lanes = how.n_kept = bifang_fragment_trim_fields(&results);
	set_order(f, w, vars, &how);
	bifang_foreach (const BifangCall, call, w->calls)
	{
		const int n = list_length(bifang_call_arguments(call));
		Expr *value = bifang_calls_add(&calls, call, list_truncate(list_copy_tail(vars, at), n));

		values = lappend(
			values, bifang_fragment_output(&results, bifang_fragment_resolve(&results, value)));
		at += n;
	}
	how.n_calls = list_length(calls.list);
	how.calls = bifang_calls_array(&calls);
	BIFANG_CALL(bf_window_new, f->op, &how, &results.op);
	bifang_engine_allow_node(f->engine);
	results.in_order &= how.sorted;
	*f = results;
	return values;
}
