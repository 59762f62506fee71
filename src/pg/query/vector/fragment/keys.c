/*
 * pg/query/vector/fragment/keys.c: see keys.h.
 */
#include "pg/query/vector/fragment/keys.h"

#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "pg/expr/json/use.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

BifangRowKey *
bifang_row_key_new(Expr *e, Oid op, Oid collation, bool nulls_first)
{
	return BIFANG_NEW(BifangRowKey, e, op, collation, nulls_first);
}

List *
bifang_row_key_exprs(const List *keys)
{
	List *exprs = NIL;

	bifang_foreach (BifangRowKey, key, keys)
		exprs = lappend(exprs, key->expr);
	return exprs;
}

static const TypeCacheEntry *
operators_of(const BifangRowKey *key)
{
	return lookup_type_cache(bifang_field_of((Node *) key->expr).form.type,
							 TYPECACHE_EQ_OPR | TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);
}

static bool
has_equality(const BifangRowKey *key, const BifangForm *form)
{
	return form->type == NUMERICOID || form->type == INTERVALOID || form->kind == BF_LANE_FLOAT ||
		   bifang_equal_by_bits(form, (Node *) key->expr, key->collation);
}

static bool
has_order(const BifangRowKey *key, const BifangForm *form)
{
	return form->type == NUMERICOID || form->type == INTERVALOID || form->type == BPCHAROID ||
		   bifang_form_is_network(form) || bifang_form_is_plain(form, key->collation) ||
		   type_is_enum(form->type);
}

/* The executor is faster with whole documents. */
static bool
is_member(const BifangRowKey *key)
{
	BifangJsonUse use;

	return exprType((Node *) key->expr) == JSONBOID &&
		   bifang_json_use(key->origin != NULL ? key->origin : key->expr, &use);
}

bool
bifang_row_key_equates(const BifangRowKey *key)
{
	const BifangForm form = bifang_field_of((Node *) key->expr).form;

	return (has_equality(key, &form) || is_member(key)) &&
		   (!OidIsValid(key->op) || key->op == operators_of(key)->eq_opr);
}

bool
bifang_row_key_orders(const BifangRowKey *key)
{
	const BifangForm form = bifang_field_of((Node *) key->expr).form;

	return has_equality(key, &form) && has_order(key, &form) &&
		   (key->op == operators_of(key)->lt_opr || bifang_row_key_descends(key));
}

bool
bifang_row_key_orders_groups(const BifangRowKey *key)
{
	return is_member(key) && (key->op == operators_of(key)->lt_opr || bifang_row_key_descends(key));
}

bool
bifang_row_key_descends(const BifangRowKey *key)
{
	return key->op == operators_of(key)->gt_opr;
}

static bool
is_general(const BifangField *field)
{
	return field->form.type == NUMERICOID && field->form.kind == BF_LANE_BYTES;
}

/* The overflow lane of a ragged numeric has equal values with different scales. */
static int32
overflow_key(BifangFragment *f, const BifangField *field)
{
	const BifangField general = {NUMERICOID, -1, InvalidOid, bifang_form(NUMERICOID, -1),
								 .lane = field->lane + 1};

	return field->ragged
			   ? bifang_fragment_surrogate(f, bifang_fragment_add(f, general), BIFANG_SURROGATE_KEY)
			   : general.lane;
}

List *
bifang_equality_lanes(BifangFragment *f, const Expr *var, List *lanes)
{
	const BifangField *field = bifang_fragment_field(f, var);

	if (field->form.kind == BF_LANE_FLOAT || is_general(field) || field->form.type == JSONBOID ||
		field->form.type == INTERVALOID)
		return lappend_int(lanes, bifang_fragment_surrogate(f, var, BIFANG_SURROGATE_KEY));
	lanes = lappend_int(lanes, field->lane);
	return bifang_form_is_scaled(&field->form) ? lappend_int(lanes, overflow_key(f, field)) : lanes;
}

/* Orders -------------------------------------------------------------------------------------- */

static List *
append_key(List *order, BfSortKey key)
{
	return lappend(order, bifang_copy_bytes(&key, sizeof key));
}

static bool
orders_by_surrogate(const BifangField *field)
{
	return is_general(field) || field->form.type == INTERVALOID || type_is_enum(field->form.type);
}

bool
bifang_orders_by_bits(const BifangField *field, const BifangRowKey *key)
{
	return bifang_row_key_orders(key) && bifang_field_lanes(field) == 1 &&
		   !orders_by_surrogate(field) && bifang_collation_of(field, key->collation) == NULL;
}

List *
bifang_order_lanes(BifangFragment *f, const Expr *var, const BifangRowKey *key, List *order)
{
	const BifangField *field = bifang_fragment_field(f, var);
	BfSortKey lane = {field->lane, bifang_row_key_descends(key), key->nulls_first};

	if (orders_by_surrogate(field))
		lane.lane = bifang_fragment_surrogate(f, var, BIFANG_SURROGATE_KEY);
	else
		lane.collation = bifang_collation_of(field, key->collation);
	order = append_key(order, lane);
	if (!bifang_form_is_scaled(&field->form))
		return order;
	lane.lane = overflow_key(f, field);
	lane.collation = field->ragged ? NULL : &bf_numeric_order;
	return append_key(order, lane);
}

BfOrder
bifang_order_of(const List *order)
{
	BfSortKey *keys = palloc(list_length(order) * sizeof *keys);

	for (int i = 0; i < list_length(order); i++)
		keys[i] = *(const BfSortKey *) list_nth(order, i);
	return (BfOrder){list_length(order), keys};
}
