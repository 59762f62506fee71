/*
 * pg/convert/typemap.c: column types; see typemap.h.
 */
#include "pg/convert/typemap.h"

#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "parser/parse_coerce.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "avro/rowcodec.h"
#include "pg/server/encoding.h"
#include "vec/fields.h"
#include "vec/server_typmod.h"

/* What IMPORT declares. DECIMAL and UINT64 get a typmod. */
static const struct
{
	BfKind kind;
	Oid typid;
} default_types[] = {
	{BF_KIND_NULL, TEXTOID},
	{BF_KIND_BOOL, BOOLOID},
	{BF_KIND_INT8, INT2OID},
	{BF_KIND_INT16, INT2OID},
	{BF_KIND_UINT8, INT2OID},
	{BF_KIND_INT32, INT4OID},
	{BF_KIND_UINT16, INT4OID},
	{BF_KIND_INT64, INT8OID},
	{BF_KIND_UINT32, INT8OID},
	{BF_KIND_UINT64, NUMERICOID},
	{BF_KIND_FLOAT16, FLOAT4OID},
	{BF_KIND_FLOAT32, FLOAT4OID},
	{BF_KIND_FLOAT64, FLOAT8OID},
	{BF_KIND_DECIMAL, NUMERICOID},
	{BF_KIND_DATE, DATEOID},
	{BF_KIND_TIME, TIMEOID},
	{BF_KIND_TIME_NS, TIMEOID},
	{BF_KIND_TIMESTAMP, TIMESTAMPOID},
	{BF_KIND_TIMESTAMP_NS, TIMESTAMPOID},
	{BF_KIND_TIMESTAMPTZ, TIMESTAMPTZOID},
	{BF_KIND_TIMESTAMPTZ_NS, TIMESTAMPTZOID},
	{BF_KIND_INT96, TIMESTAMPOID},
	{BF_KIND_STRING, TEXTOID},
	{BF_KIND_ENUM, TEXTOID},
	{BF_KIND_JSON, TEXTOID},
	{BF_KIND_BINARY, BYTEAOID},
	{BF_KIND_BSON, BYTEAOID},
	{BF_KIND_FIXED, BYTEAOID},
	{BF_KIND_UUID, UUIDOID},
	{BF_KIND_INTERVAL, INTERVALOID},
	{BF_KIND_GEOMETRY, BYTEAOID},
	{BF_KIND_STRUCT, JSONBOID},
	{BF_KIND_MAP, JSONBOID},
	{BF_KIND_LIST, JSONBOID},
	{BF_KIND_VARIANT, JSONBOID},
};

/* What a declared column is stored as. NUMERIC needs its typmod. */
static const struct
{
	Oid typid;
	BfKind kind;
} stored_types[] = {
	{BOOLOID, BF_KIND_BOOL},
	{INT2OID, BF_KIND_INT32},
	{INT4OID, BF_KIND_INT32},
	{INT8OID, BF_KIND_INT64},
	{FLOAT4OID, BF_KIND_FLOAT32},
	{FLOAT8OID, BF_KIND_FLOAT64},
	{NUMERICOID, BF_KIND_DECIMAL},
	{DATEOID, BF_KIND_DATE},
	{TIMEOID, BF_KIND_TIME},
	{TIMESTAMPOID, BF_KIND_TIMESTAMP},
	{TIMESTAMPTZOID, BF_KIND_TIMESTAMPTZ},
	{TEXTOID, BF_KIND_STRING},
	{VARCHAROID, BF_KIND_STRING},
	{BPCHAROID, BF_KIND_STRING},
	{NAMEOID, BF_KIND_STRING},
	{JSONOID, BF_KIND_STRING},
	{JSONBOID, BF_KIND_STRING},
	{BYTEAOID, BF_KIND_BINARY},
	{UUIDOID, BF_KIND_UUID},
};

bool
bifang_type_default(const BfField *field, Oid *typid, int32 *typmod)
{
	const BfType t = bf_field_meant_type(field);

	*typmod = -1;
	if (t.kind == BF_KIND_LIST && field->n_children == 1 &&
		bf_type_storage(field->children[0].type) != BF_STORE_NESTED &&
		bifang_type_default(&field->children[0], typid, typmod))
	{
		*typid = get_array_type(*typid);
		return OidIsValid(*typid);
	}
	if (field->meaning.kind == BF_MEANS_ZONED_TIME)
	{
		*typid = TIMETZOID;
		return true;
	}
	for (int i = 0; i < (int) lengthof(default_types); i++)
	{
		if (default_types[i].kind != t.kind)
			continue;
		*typid = default_types[i].typid;
		*typmod = bf_typmod_of_type(t);
		return true;
	}
	return false;
}

/* Of a base type without parts; false: Iceberg has no such type. */
static bool
leaf_type(Oid typid, int32 typmod, BfType *out)
{
	memset(out, 0, sizeof *out);
	if (typid == NUMERICOID)
	{
		*out = bf_typmod_stored_type(typmod);
		return true;
	}
	for (int i = 0; i < (int) lengthof(stored_types); i++)
		if (stored_types[i].typid == typid)
		{
			out->kind = stored_types[i].kind;
			if (typid == UUIDOID)
				out->length = 16;
			return true;
		}
	if (get_typtype(typid) == TYPTYPE_ENUM)
	{
		out->kind = BF_KIND_STRING;
		return true;
	}
	return false;
}

BfField *
bifang_fields_new(int n)
{
	return (BfField *) TYPEALIGN(_Alignof(BfField), palloc0(sizeof(BfField) * (Size) (n + 1)));
}

/* An array of a domain over an array would be read back as one array of more dimensions. */
static bool
is_list(Oid base)
{
	const Oid element = get_element_type(base);

	return OidIsValid(element) && get_array_type(element) == base &&
		   !OidIsValid(get_base_element_type(element));
}

/* Iceberg has no struct without members. */
static bool
is_struct(Oid base)
{
	TupleDesc desc;
	bool has_member = false;

	if (get_typtype(base) != TYPTYPE_COMPOSITE)
		return false;
	desc = lookup_rowtype_tupdesc(base, -1);
	for (int i = 0; i < desc->natts; i++)
		has_member |= !TupleDescAttr(desc, i)->attisdropped;
	ReleaseTupleDesc(desc);
	return has_member;
}

/* Pseudo-types and the types of the server's own catalogs refuse the text that they print. */
static bool
has_input(Oid base)
{
	return get_typtype(base) != TYPTYPE_PSEUDO && base != GTSVECTOROID &&
		   (base == CHAROID || TypeCategory(base) != TYPCATEGORY_INTERNAL);
}

bool
bifang_type_is_literal(Oid base)
{
	BfType ignored;

	return !leaf_type(base, -1, &ignored) && !is_list(base) && !is_struct(base) && has_input(base);
}

bool
bifang_type_has_own_field(Oid typid)
{
	const Oid base = getBaseType(typid);
	BfType type;

	return leaf_type(base, -1, &type) ? type.kind != BF_KIND_STRING
									  : is_list(base) || is_struct(base);
}

/* The input functions of these hold no resources when they refuse a text, so a bad record can be
 * skipped without a subtransaction. */
static bool
is_literal_member(Oid base)
{
	return base == INTERVALOID || base == TIMETZOID || base == INETOID || base == CIDROID ||
		   base == MACADDROID || base == MACADDR8OID;
}

static bool
is_never_literal(Oid base)
{
	return false;
}

/* Says which types without a counterpart become strings. */
typedef bool (*Literals)(Oid base);

static const char *
make_type(Oid typid, int32 typmod, int n_dims, int depth, Literals literals, BfField *f);

static const char *
make_list(Oid element, int32 typmod, int n_dims, int depth, Literals literals, BfField *f)
{
	if (n_dims > MAXDIM)
		return "Its lists could not be read as an array again.";
	f->type = BF_TYPE(LIST);
	f->n_children = 1;
	f->children = bifang_fields_new(1);
	f->children->name = "element";
	return n_dims > 1 ? make_list(element, typmod, n_dims - 1, depth + 1, literals, f->children)
					  : make_type(element, typmod, 0, depth + 1, literals, f->children);
}

static const char *
make_struct(Oid typid, int depth, Literals literals, BfField *f)
{
	TupleDesc desc = lookup_rowtype_tupdesc_copy(typid, -1);
	const char *why = NULL;

	f->type = BF_TYPE(STRUCT);
	f->children = bifang_fields_new(desc->natts);
	for (int i = 0; why == NULL && i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		BfField *member = &f->children[f->n_children];

		if (att->attisdropped)
			continue;
		f->n_children++;
		member->name = bifang_to_utf8(NameStr(att->attname));
		why = make_type(att->atttypid, att->atttypmod, att->attndims, depth + 1, literals, member);
	}
	return why;
}

/* Returns why it cannot be stored; NULL: it can. */
static const char *
make_type(Oid typid, int32 typmod, int n_dims, int depth, Literals literals, BfField *f)
{
	Oid base = getBaseTypeAndTypmod(typid, &typmod);

	CHECK_FOR_INTERRUPTS();
	if (depth > BF_AVRO_ROW_DEPTH_MAX)
		return psprintf("It has more than %d levels.", BF_AVRO_ROW_DEPTH_MAX);
	if (is_list(base))
		return make_list(get_element_type(base), typmod, n_dims, depth, literals, f);
	if (is_struct(base))
		return make_struct(base, depth, literals, f);
	if (leaf_type(base, typmod, &f->type))
		return NULL;
	if (!literals(base))
		return psprintf("Values of type %s cannot be read back from their text.",
						format_type_be(typid));
	f->type = BF_TYPE(STRING);
	return NULL;
}

const char *
bifang_type_try_stored(Oid typid, int32 typmod, int n_dims, BfField *field)
{
	return make_type(typid, typmod, n_dims, 0, bifang_type_is_literal, field);
}

const char *
bifang_type_try_member(Oid typid, int32 typmod, int n_dims, BfField *field)
{
	return make_type(typid, typmod, n_dims, 0, is_literal_member, field);
}

const char *
bifang_type_try_native(Oid typid, int32 typmod, int n_dims, BfField *field)
{
	return make_type(typid, typmod, n_dims, 0, is_never_literal, field);
}

void
bifang_type_stored(Oid typid, int32 typmod, int n_dims, BfField *field)
{
	const char *why = bifang_type_try_stored(typid, typmod, n_dims, field);

	if (why != NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
						errmsg("column \"%s\" of type %s cannot be stored in a lake table",
							   bifang_shown(field->name), bifang_pg_type_text(typid, typmod)),
						errdetail("%s", why)));
}

void
bifang_type_stored_as(BfLakeType lake_type, Oid typid, int32 typmod, int n_dims, BfField *field)
{
	if (lake_type != BF_LAKE_TYPE_VARIANT)
		bifang_type_stored(typid, typmod, n_dims, field);
	else if (getBaseType(typid) != JSONBOID)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
						errmsg("column \"%s\" of type %s cannot be stored as a variant",
							   bifang_shown(field->name), bifang_pg_type_text(typid, typmod)),
						errhint("Declare it as jsonb, or leave out option \"lake_type\".")));
	if (lake_type == BF_LAKE_TYPE_USUAL)
		return;
	field->type = lake_type == BF_LAKE_TYPE_VARIANT ? BF_TYPE(VARIANT) : BF_TYPE(STRING);
	field->n_children = 0;
	field->children = NULL;
}

/* Values are checked one by one where the declared type is wider than the stored one. */
bool
bifang_type_can_write(BfType t, Oid typid, int32 typmod)
{
	BfType from;

	typid = getBaseTypeAndTypmod(typid, &typmod);
	if (t.kind == BF_KIND_VARIANT)
		return typid == JSONBOID;
	if (typid == NUMERICOID)
		return t.kind == BF_KIND_DECIMAL || t.kind == BF_KIND_STRING;
	if ((typid == BYTEAOID && t.kind == BF_KIND_FIXED) ||
		(typid == TIMESTAMPOID && t.kind == BF_KIND_TIMESTAMP_NS) ||
		(typid == TIMESTAMPTZOID && t.kind == BF_KIND_TIMESTAMPTZ_NS))
		return true;
	if (!leaf_type(typid, typmod, &from))
		return t.kind == BF_KIND_STRING && bifang_type_is_literal(typid);
	return bf_type_may_be_written(from, t);
}

char *
bifang_type_text(BfType t)
{
	char buf[64];

	bf_type_name(t, buf, sizeof buf);
	return pstrdup(buf);
}

char *
bifang_pg_type_text(Oid typid, int32 typmod)
{
	return format_type_extended(typid, typmod, FORMAT_TYPE_TYPEMOD_GIVEN);
}
