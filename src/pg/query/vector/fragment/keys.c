/*
 * pg/query/vector/fragment/keys.c: see keys.h.
 */
#include "pg/query/vector/fragment/keys.h"

#include "utils/builtins.h"
#include "utils/jsonb.h"
#include "utils/memutils.h"
#include "utils/typcache.h"
#include "utils/varlena.h"

#include "engine/compute/interval.h"
#include "pg/expr/json/use.h"

typedef struct Collation
{
	BfCollation core; /* first: it stands for the whole */
	Oid oid;
	bool ignores_padding;
	bool of_jsonb;
} Collation;

BifangRowKey *
bifang_row_key_new(Expr *e, Oid op, Oid collation, bool nulls_first)
{
	BifangRowKey *key = palloc(sizeof *key);

	*key = (BifangRowKey){e, op, collation, nulls_first};
	return key;
}

List *
bifang_row_key_exprs(const List *keys)
{
	List *exprs = NIL;
	ListCell *lc;

	foreach (lc, keys)
		exprs = lappend(exprs, ((BifangRowKey *) lfirst(lc))->expr);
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

	return has_equality(key, &form) &&
		   (form.kind != BF_LANE_INT || bifang_form_orders(&form, InvalidOid)) &&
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

List *
bifang_equality_lanes(BifangFragment *f, const Expr *var, List *lanes)
{
	const BifangField *field = bifang_fragment_field(f, var);

	if (field->form.kind == BF_LANE_FLOAT || is_general(field) || field->form.type == JSONBOID ||
		field->form.type == INTERVALOID)
		return lappend_int(lanes, bifang_fragment_surrogate(f, var, BIFANG_SURROGATE_KEY));
	lanes = lappend_int(lanes, field->lane);
	return bifang_form_is_scaled(&field->form) ? lappend_int(lanes, field->lane + 1) : lanes;
}

/* Collations ---------------------------------------------------------------------------------- */

static int
compare_texts(const Collation *c, BfView a, BfView b)
{
	char *x = a.len == 0 ? "" : (char *) a.ptr;
	char *y = b.len == 0 ? "" : (char *) b.ptr;

	return c->ignores_padding ? varstr_cmp(x, bpchartruelen(x, (int) a.len), y,
										   bpchartruelen(y, (int) b.len), c->oid)
							  : varstr_cmp(x, (int) a.len, y, (int) b.len, c->oid);
}

/* The value of a NULL row is empty. */
static int
compare_jsonbs(BfView a, BfView b)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang comparison", ALLOCSET_SMALL_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	const int order = a.len == 0 || b.len == 0
						  ? bf_view_compare(a, b)
						  : compareJsonbContainers(memcpy(palloc(a.len), a.ptr, a.len),
												   memcpy(palloc(b.len), b.ptr, b.len));

	MemoryContextSwitchTo(caller);
	MemoryContextDelete(cxt);
	return order;
}

static BfStatus
compare(const BfCollation *c, BfView a, BfView b, int *order, BfError *err)
{
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED(status,
				   *order = ((const Collation *) c)->of_jsonb
								? compare_jsonbs(a, b)
								: compare_texts((const Collation *) c, a, b),
				   err);
	return status;
}

const BfCollation *
bifang_collation_of(const BifangField *field, Oid collation)
{
	Collation *c;

	if (is_general(field))
		return &bf_numeric_order;
	if (field->form.type == INTERVALOID)
		return &bf_interval_order;
	if (field->form.kind != BF_LANE_BYTES || bifang_form_orders(&field->form, collation))
		return NULL;
	c = palloc(sizeof *c);
	*c = (Collation){
		{compare, true}, collation, field->form.type == BPCHAROID, field->form.type == JSONBOID};
	return &c->core;
}

/* Orders -------------------------------------------------------------------------------------- */

static List *
append_key(List *order, BfSortKey key)
{
	return lappend(order, memcpy(palloc(sizeof key), &key, sizeof key));
}

List *
bifang_order_lanes(BifangFragment *f, const Expr *var, const BifangRowKey *key, List *order)
{
	const BifangField *field = bifang_fragment_field(f, var);
	BfSortKey lane = {field->lane, bifang_row_key_descends(key), key->nulls_first};

	if (is_general(field) || field->form.type == INTERVALOID)
		lane.lane = bifang_fragment_surrogate(f, var, BIFANG_SURROGATE_KEY);
	else
		lane.collation = bifang_collation_of(field, key->collation);
	order = append_key(order, lane);
	lane.lane++;
	lane.collation = &bf_numeric_order;
	return bifang_form_is_scaled(&field->form) ? append_key(order, lane) : order;
}

BfOrder
bifang_order_of(const List *order)
{
	BfSortKey *keys = palloc(list_length(order) * sizeof *keys);

	for (int i = 0; i < list_length(order); i++)
		keys[i] = *(const BfSortKey *) list_nth(order, i);
	return (BfOrder){list_length(order), keys};
}
