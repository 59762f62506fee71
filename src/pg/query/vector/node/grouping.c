/*
 * pg/query/vector/node/grouping.c: the groups of a fragment; see calls.h.
 *
 * A call that needs each group's rows together goes through a window first, whose partitions are
 * the groups:
 *
 *   sum(DISTINCT x)     the window marks the first of equal values, and the sum takes only those
 *   string_agg(x, ...)  the window gives the result in one of the rows, and max() finds it
 */
#include "pg/query/vector/node/calls.h"

#include "catalog/pg_operator_d.h"

#include "engine/group/group.h"
#include "pg/query/vector/fragment/engine.h"
#include "pg/query/vector/node/aggregate_cache.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

/* Windows ------------------------------------------------------------------------------------- */

static List *
window_over_groups(BifangFragment *f, const BifangGrouping *g, List *order, List *calls)
{
	const BifangWindow w = {
		g->keys, order, calls, {.stable = order == NIL, .bytes_expected = g->bytes_expected}};

	return bifang_add_window(f, &w, bms_add_range(NULL, 1, list_length(f->outputs)));
}

/* The keys are NULL in the rows that FILTER leaves out, and those rows are no peers of others. */
static List *
filtered_order(const BifangCall *call)
{
	List *order = NIL;

	bifang_foreach (const BifangRowKey, key, call->order)
		order = lappend(
			order, bifang_row_key_new(bifang_case_when(call->filter, key->expr, NULL), key->op,
									  key->collation,
									  key->nulls_first && call->kind != BF_CALL_SORTED_PERCENTILE));
	if (call->filter == NULL || !call->distinct)
		return order;
	return lcons(bifang_row_key_new(bifang_case_when(call->filter, bifang_number(INT8OID, 1), NULL),
									Int8LessOperator, InvalidOid, false),
				 order);
}

static void
drop_repeats(BifangFragment *f, const BifangGrouping *g, BifangCall *call)
{
	BifangCall peers = {BF_CALL_NEW_PEERS, .type = INT8OID};
	Expr *is_first = bifang_null_check(
		linitial(window_over_groups(f, g, filtered_order(call), list_make1(&peers))), IS_NOT_NULL);

	call->filter =
		call->filter == NULL ? is_first : make_andclause(list_make2(is_first, call->filter));
	call->distinct = false;
}

static bool
have_same_order(const BifangCall *a, const BifangCall *b)
{
	const List *x = filtered_order(a);
	const List *y = filtered_order(b);

	for (int i = 0; i < list_length(x) && list_length(x) == list_length(y); i++)
	{
		const BifangRowKey *p = list_nth(x, i);
		const BifangRowKey *q = list_nth(y, i);

		if (!equal(p->expr, q->expr) || p->op != q->op || p->nulls_first != q->nulls_first)
			return false;
	}
	return list_length(x) == list_length(y);
}

/* Lists of the same order share a window, so that their ties agree. */
static void
make_lists(BifangFragment *f, const BifangGrouping *g, const BifangCall *first)
{
	List *calls = NIL;
	List *values;

	bifang_foreach (BifangCall, call, g->calls)
		if (call->kind >= BF_CALL_SORTED_PERCENTILE && !call->distinct &&
			have_same_order(first, call))
			calls = lappend(calls, call);
	values = window_over_groups(f, g, filtered_order(first), calls);
	bifang_foreach (BifangCall, call, calls)
		*call = (BifangCall){BF_CALL_MAX, .type = call->type,
							 .args = list_make1(list_nth(values, foreach_current_index(call)))};
}

/* Lists without an order of their own come first, while the rows have that of the input. */
static void
sort_for_calls(BifangFragment *f, const BifangGrouping *g)
{
	for (int ordered = 0; ordered < 2; ordered++)
		bifang_foreach (BifangCall, call, g->calls)
		{
			if ((call->order != NIL) != ordered)
				continue;
			if (call->distinct)
				drop_repeats(f, g, call);
			if (call->kind >= BF_CALL_SORTED_PERCENTILE)
				make_lists(f, g, call);
		}
}

/* Groups -------------------------------------------------------------------------------------- */

typedef struct Keys
{
	List *lanes;
	List *firsts; /* by key, its position among those, and then their number */
} Keys;

static const uint32 *
masks_of(const List *sets, const Keys *keys)
{
	uint32 *masks = palloc0(list_length(sets) * sizeof *masks);

	bifang_foreach (const Bitmapset, set, sets)
		for (int k = -1; (k = bms_next_member(set, k)) >= 0;)
			for (int i = list_nth_int(keys->firsts, k); i < list_nth_int(keys->firsts, k + 1); i++)
				masks[foreach_current_index(set)] |= UINT32_C(1) << i;
	return masks;
}

/* Where a key's lanes do not have all of its value, that is taken from one of the group's rows. */
static Expr *
key_value(BifangCalls *calls, const Expr *var, const Keys *keys, int k, bool has_sets)
{
	BifangField field = *bifang_fragment_field(calls->input, var);
	const int32 lane = list_nth_int(keys->firsts, k);
	const bool is_whole = list_nth_int(keys->lanes, lane) == field.lane && !field.ragged;
	Expr *value = is_whole ? NULL : bifang_calls_pick(calls, (BfCall){BF_CALL_ANY}, var);
	const Oid of_lane = field.form.kind == BF_LANE_BYTES ? BYTEAOID
						: field.form.kind == BF_LANE_INT ? INT8OID
														 : FLOAT8OID;

	if (!is_whole && !has_sets)
		return value;
	field = is_whole ? field : (BifangField){of_lane, -1, InvalidOid, bifang_form(of_lane, -1)};
	field.lane = lane;
	return is_whole ? bifang_fragment_add(calls->results, field)
					: bifang_case_when(bifang_null_check(bifang_fragment_add(calls->results, field),
														 IS_NOT_NULL),
									   value, NULL);
}

/* Scans count NULLs by the lanes that their columns have here. */
static BfCountedRows *
unseen_of(BifangFragment *f, BifangFooters *footers, const List *columns)
{
	bifang_foreach (int32, number, footers->numbers)
		*number = bifang_fragment_field(f, list_nth(columns, *number - 1))->lane;
	return &footers->unseen;
}

/* 1.5 equals 1.50, and 0 equals -0. The order of the rows decides which of them a group shows. */
static bool
shows_ties(const BifangFragment *f, const Expr *var, bool is_key)
{
	const BifangField *field = bifang_fragment_field(f, var);

	return field->ragged || field->form.type == INTERVALOID ||
		   (field->form.type == NUMERICOID && field->form.kind == BF_LANE_BYTES) ||
		   (is_key && (field->form.kind == BF_LANE_FLOAT || field->form.type == JSONBOID));
}

static bool
depends_on_order(const BifangFragment *f, const BifangGrouping *g, const List *vars)
{
	int at = list_length(g->keys) + list_length(g->others);
	bool depends = false;

	for (int k = 0; k < list_length(g->keys); k++)
		depends |= shows_ties(f, list_nth(vars, k), true);
	bifang_foreach (const BifangCall, call, g->calls)
	{
		depends |= bifang_call_adds_floats(call) ||
				   ((call->kind == BF_CALL_MIN || call->kind == BF_CALL_MAX) &&
					shows_ties(f, list_nth(vars, at), false));
		at += list_length(bifang_call_arguments(call));
	}
	return depends;
}

/* Returns Vars for the keys, the others, and the arguments of the calls. */
static List *
compute_arguments(BifangFragment *f, const BifangGrouping *g, BfGrouping *how)
{
	List *exprs = list_concat(bifang_row_key_exprs(g->keys), g->others);

	bifang_foreach (const BifangCall, call, g->calls)
		exprs = list_concat(exprs, bifang_call_arguments(call));
	exprs = bifang_fragment_resolve(f, exprs);
	f->outputs = g->footers != NULL ? f->outputs : NIL;
	exprs = bifang_fragment_compute_all(f, exprs);
	how->in_order = f->in_order && depends_on_order(f, g, exprs);
	how->unseen = g->footers != NULL ? unseen_of(f, g->footers, f->outputs) : NULL;
	return exprs;
}

/* Groups can be ranked by a key whose first lane has its order without a collation. */
static void
set_limit(BifangFragment *f, const BifangGrouping *g, const List *vars, const Keys *keys,
		  BfGrouping *how)
{
	const BifangField *field;
	const Expr *var;
	int k = 0;

	how->limit = (BfGroupLimit){g->range, .key = -1};
	if (g->first_order == NULL)
		return;
	while (((const Var *) ((const BifangRowKey *) list_nth(g->keys, k))->expr)->varattno !=
		   ((const Var *) g->first_order->expr)->varattno)
		k++;
	var = list_nth(vars, k);
	field = bifang_fragment_field(f, var);
	for (int i = 0; i < list_length(keys->lanes); i++)
		if (list_nth_int(keys->lanes, i) == field->lane)
			how->limit.key = i;
	if (how->limit.key < 0 || !bifang_orders_by_bits(field, g->first_order))
		how->limit.range = NULL;
	how->limit.descending = bifang_row_key_descends(g->first_order);
	how->limit.nulls_first = g->first_order->nulls_first;
}

static void
use_cache(const BifangGrouping *g, const BifangFragment *f, BfGrouping *how)
{
	BifangGroupCache *cache = g->cache;

	bifang_foreach (const BifangCall, call, g->calls)
		cache->core.adds_floats |= bifang_call_adds_floats(call);
	bifang_group_cache_add_fragment(cache, f);
	appendStringInfo(&cache->forms, "%d %d", how->in_order, how->n_keys);
	appendBinaryStringInfo(&cache->forms, (const char *) how->keys,
						   how->n_keys * (int) sizeof *how->keys);
	for (const BfCall *c = how->calls; c < how->calls + how->n_calls; c++)
	{
		appendStringInfo(&cache->forms, "[%d %d %d %d]", c->kind, c->scale, c->single, c->n_lanes);
		appendBinaryStringInfo(&cache->forms, (const char *) c->lanes,
							   c->n_lanes * (int) sizeof *c->lanes);
	}
	how->cache = &cache->core;
}

void
bifang_add_group(BifangFragment *f, const BifangGrouping *g)
{
	BifangFragment *results = bifang_fragment_new(f->engine, f->host);
	BfGrouping how = {.n_sets = list_length(g->sets)};
	BifangCalls calls = {f, results};
	Keys keys = {NIL, list_make1_int(0)};
	int at = 0;
	Bitmapset *dependent;
	List *key_exprs;
	List *key_values;
	List *vars;

	sort_for_calls(f, g);
	key_exprs = bifang_fragment_resolve(f, bifang_row_key_exprs(g->keys));
	dependent = bifang_group_rewrites && g->sets == NIL ? bifang_dependent_keys(key_exprs) : NULL;
	/* Dependent keys are computed for each row too, since they may raise an error. */
	vars = compute_arguments(f, g, &how);
	for (int k = 0; k < list_length(g->keys); k++)
	{
		if (!bms_is_member(k, dependent))
			keys.lanes = bifang_equality_lanes(f, list_nth(vars, k), keys.lanes);
		keys.firsts = lappend_int(keys.firsts, list_length(keys.lanes));
	}
	how.n_keys = list_length(keys.lanes);
	calls.n_lanes = how.n_keys + (g->sets != NIL);
	for (; at < list_length(g->keys); at++)
		results->outputs = lappend(results->outputs, bms_is_member(at, dependent)
														 ? NULL
														 : key_value(&calls, list_nth(vars, at),
																	 &keys, at, g->sets != NIL));
	key_values = list_copy(results->outputs);
	for (int k = -1; (k = bms_next_member(dependent, k)) >= 0;)
		lfirst(list_nth_cell(results->outputs, k)) =
			bifang_dependent_key_value(key_exprs, key_values, k);
	for (int i = 0; i < list_length(g->others); i++)
		results->outputs =
			lappend(results->outputs,
					bifang_calls_pick(&calls, (BfCall){BF_CALL_ANY}, list_nth(vars, at++)));
	bifang_foreach (const BifangCall, call, g->calls)
	{
		const int n = list_length(bifang_call_arguments(call));

		results->outputs =
			lappend(results->outputs,
					bifang_calls_add(&calls, call, list_truncate(list_copy_tail(vars, at), n)));
		at += n;
	}
	if (g->sets != NIL)
		results->outputs = lappend(
			results->outputs, bifang_fragment_add(results, (BifangField){INT8OID, -1, InvalidOid,
																		 bifang_form(INT8OID, -1),
																		 .lane = how.n_keys}));
	how.keys = bifang_numbers_of(keys.lanes);
	set_limit(f, g, vars, &keys, &how);
	how.sets = masks_of(g->sets, &keys);
	how.n_calls = list_length(calls.list);
	how.calls = bifang_calls_array(&calls);
	if (how.unseen != NULL)
		how.unseen->nulls = palloc0(f->op->shape.n_lanes * sizeof *how.unseen->nulls);
	if (g->cache != NULL)
		use_cache(g, f, &how);
	BIFANG_CALL(bf_group_new, f->op, &how, &results->op);
	bifang_engine_allow_node(f->engine);
	*f = *results;
}
