/*
 * pg/expr/compute/equality.c: the types whose values lanes can compare; see form.h.
 */
#include "pg/expr/compute/form.h"

#include "access/nbtree.h"
#include "access/transam.h"
#include "catalog/pg_type.h"
#include "nodes/nodeFuncs.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "pg/expr/compute/internal.h"

static bool
is_text(const BifangForm *f)
{
	return f->type == TEXTOID || f->type == VARCHAROID;
}

bool
bifang_form_is_plain(const BifangForm *f, Oid collation)
{
	switch (f->type)
	{
		case BOOLOID:
		case INT2OID:
		case INT4OID:
		case INT8OID:
		case FLOAT4OID:
		case FLOAT8OID:
		case DATEOID:
		case TIMEOID:
		case TIMESTAMPOID:
		case TIMESTAMPTZOID:
		case UUIDOID:
		case MACADDROID:
		case MACADDR8OID:
		case BYTEAOID: return true;
		case NUMERICOID: return f->kind == BF_LANE_INT;
		default: return is_text(f) && bifang_equals_bytewise(collation);
	}
}

/*
 * A B-tree may merge equal keys of a type that makes this promise. For char(n) it holds only within
 * one length, older servers made it wrongly for intervals, and a Datum of one byte has two forms.
 */
static bool
has_equal_images(const BifangForm *f, Oid collation)
{
	const TypeCacheEntry *t = lookup_type_cache(f->type, TYPECACHE_BTREE_OPFAMILY);
	const Oid promise =
		get_opfamily_proc(t->btree_opf, t->btree_opintype, t->btree_opintype, BTEQUALIMAGE_PROC);

	return OidIsValid(promise) && t->btree_opintype != BPCHAROID && f->type != INTERVALOID &&
		   f->length != 1 && (OidIsValid(collation) || !type_is_collatable(t->btree_opintype)) &&
		   DatumGetBool(
			   OidFunctionCall1Coll(promise, collation, ObjectIdGetDatum(t->btree_opintype)));
}

bool
bifang_form_equates(const BifangForm *f, Oid collation)
{
	Oid part = InvalidOid;
	BifangForm inner;

	if (bifang_form_is_plain(f, collation))
		return true;
	if (f->is_array)
		part = get_element_type(f->type);
	else if (f->type < FirstGenbkiObjectId)
		part = get_range_subtype(f->type);
	if (!OidIsValid(part))
		return has_equal_images(f, collation);
	inner = bifang_form(part, -1);
	return inner.kind != BF_LANE_FLOAT && !inner.is_array && inner.type != NUMERICOID &&
		   bifang_form_equates(&inner, collation);
}

/* All values of a char(n) are padded alike. */
bool
bifang_equal_by_bits(const BifangForm *f, const Node *e, Oid collation)
{
	if (f->type == BPCHAROID && exprTypmod(e) >= VARHDRSZ)
		return bifang_equals_bytewise(collation);
	return f->kind != BF_LANE_FLOAT && bifang_form_equates(f, collation);
}

bool
bifang_form_orders(const BifangForm *f, Oid collation)
{
	return bifang_form_is_plain(f, collation) && (!is_text(f) || bifang_collation_is_c(collation));
}
