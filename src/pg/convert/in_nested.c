/*
 * pg/convert/in_nested.c: arrays as lists, composite values as structs; see in.h.
 *
 * A nested vector is made anew for each batch, in the arena of the batch's bytes: so whoever looks
 * at how much that holds ends a batch of long lists as early as one of long texts.
 */
#include "pg/convert/in_internal.h"

#include "access/htup_details.h"
#include "catalog/pg_type.h"
#include "utils/array.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"

#define FIRST_ROWS 16

static void choose(BifangColumnIn *c, Oid declared, int32 typmod);

static void
store_part(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, bool is_null, BfArena *bytes)
{
	bifang_in_begin_part(c, v, row, is_null);
	if (!is_null)
		c->store(c, v, row, d, bytes);
}

void
bifang_in_store_nested(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, bool is_null,
					   BfArena *bytes)
{
	if (row == 0 || row == v->capacity)
	{
		BfError err = {0};

		BIFANG_CHECK(row == 0 ? bf_vector_init_field(bytes, v, c->field, FIRST_ROWS, &err)
							  : bf_fill_reserve(bytes, v, row + 1, &err),
					 &err);
	}
	store_part(c, v, row, d, is_null, bytes);
	bf_fill_end(v, row + 1);
}

/* ---- arrays ---- */

static void
store_dimension(const BifangColumnIn *c, BfVector *v, int32 row, const int *dims,
				ArrayIterator items, BfArena *bytes)
{
	int32 first = bifang_in_items(c, v, row, dims[0], bytes);

	Assert(c->n_dims > 0 && v->n_children == 1);
	for (int32 i = first; i < first + dims[0]; i++)
	{
		Datum d;
		bool is_null;

		if (c->n_dims > 1)
		{
			bf_fill_begin(v->children, i, true);
			store_dimension(c->parts, v->children, i, dims + 1, items, bytes);
		}
		else if (array_iterate(items, &d, &is_null))
			store_part(c->parts, v->children, i, d, is_null, bytes);
		else
			elog(ERROR, "an array has fewer elements than its dimensions say");
	}
}

static void
store_array(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	ArrayType *array = DatumGetArrayTypeP(d);
	ArrayIterator items;

	if (ARR_NDIM(array) == 0)
		return;
	if (ARR_NDIM(array) != c->n_dims)
		ereport(
			ERROR,
			(errcode(ERRCODE_ARRAY_SUBSCRIPT_ERROR),
			 errmsg(
				 "column \"%s\" cannot store a %d-dimensional array: its lists are %d-dimensional",
				 c->name, ARR_NDIM(array), c->n_dims),
			 errhint(
				 "A column has as many dimensions as it was created with, as in integer[][].")));
	for (int i = 0; i < c->n_dims; i++)
		if (ARR_LBOUND(array)[i] != 1)
			ereport(ERROR,
					(errcode(ERRCODE_ARRAY_SUBSCRIPT_ERROR),
					 errmsg("column \"%s\" cannot store an array that begins at subscript %d",
							c->name, ARR_LBOUND(array)[i]),
					 errhint("A slice, as in value[:], begins at 1.")));
	items = array_create_iterator(array, 0, c->element);
	store_dimension(c, v, row, ARR_DIMS(array), items, bytes);
	array_free_iterator(items);
}

/* Lists of lists are the dimensions of one array. */
static void
choose_array(BifangColumnIn *c, Oid element, int32 typmod)
{
	bifang_in_make_parts(c);
	if (c->parts->field->type.kind == BF_KIND_LIST)
		choose_array(c->parts, element, typmod);
	else
		choose(c->parts, element, typmod);
	c->n_dims = c->parts->n_dims + 1;
	c->partial = c->parts->partial;
	c->element = palloc0(sizeof *c->element);
	c->element->element_type = element;
	get_typlenbyvalalign(element, &c->element->typlen, &c->element->typbyval,
						 &c->element->typalign);
	c->store = store_array;
}

/* ---- composite values ---- */

static void
store_composite(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	HeapTupleHeader header = DatumGetHeapTupleHeader(d);
	HeapTupleData tuple = {.t_len = HeapTupleHeaderGetDatumLength(header), .t_data = header};

	Assert(v->n_children == c->field->n_children);
	heap_deform_tuple(&tuple, c->desc, c->values, c->nulls);
	for (int32 i = 0; i < v->n_children; i++)
	{
		const BifangColumnIn *part = &c->parts[i];

		if (part->attnum == 0)
			bifang_in_omit_part(part, &v->children[i], row);
		else
			store_part(part, &v->children[i], row, c->values[part->attnum - 1],
					   c->nulls[part->attnum - 1], bytes);
	}
}

static void
choose_composite(BifangColumnIn *c, Oid typid)
{
	bifang_in_make_parts(c);
	c->desc = lookup_rowtype_tupdesc_copy(typid, -1);
	c->values = palloc(sizeof *c->values * (Size) c->desc->natts);
	c->nulls = palloc(sizeof *c->nulls * (Size) c->desc->natts);
	for (int i = 0; i < c->desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(c->desc, i);
		int32 at;

		if (att->attisdropped)
			continue;
		at = bf_fields_find(c->field->children, c->field->n_children,
							bifang_to_utf8(NameStr(att->attname)));
		if (at < 0 || c->parts[at].attnum != 0)
			ereport(ERROR, (errcode(ERRCODE_FDW_COLUMN_NAME_NOT_FOUND),
							errmsg("column \"%s\" of the lake table has no member \"%s\"", c->name,
								   NameStr(att->attname))));
		c->parts[at].attnum = att->attnum;
		choose(&c->parts[at], att->atttypid, att->atttypmod);
	}
	for (int32 i = 0; i < c->field->n_children; i++)
		c->partial |= c->parts[i].attnum == 0 || c->parts[i].partial;
	c->store = store_composite;
}

static void
choose(BifangColumnIn *c, Oid declared, int32 typmod)
{
	const BfKind kind = c->field->type.kind;
	int32 base_typmod = typmod;
	Oid typid = getBaseTypeAndTypmod(declared, &base_typmod);

	if (c->field->n_children > 0 && (typid == JSONBOID || typid == JSONOID || typid == TEXTOID))
		bifang_in_choose_json(c, typid);
	else if (kind == BF_KIND_LIST && OidIsValid(get_element_type(typid)))
		choose_array(c, get_element_type(typid), base_typmod);
	else if (kind == BF_KIND_STRUCT && get_typtype(typid) == TYPTYPE_COMPOSITE)
		choose_composite(c, typid);
	else
		bifang_in_choose_leaf(c, declared, typmod);
}

void
bifang_in_prepare(BifangColumnIn *c, const BfField *field, Form_pg_attribute att, bool is_literal)
{
	*c = (BifangColumnIn){
		.attnum = att->attnum, .field = field, .name = pstrdup(NameStr(att->attname))};
	if (is_literal && field->type.kind == BF_KIND_STRING &&
		bifang_type_has_own_field(att->atttypid))
		bifang_in_choose_output(c, getBaseType(att->atttypid), true);
	else
		choose(c, att->atttypid, att->atttypmod);
}
