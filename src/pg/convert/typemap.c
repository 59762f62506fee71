/*
 * pg/convert/typemap.c: column types; see typemap.h.
 */
#include "pg/convert/typemap.h"

#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "avro/rowcodec.h"
#include "pg/server/encoding.h"
#include "vec/batch.h"

#define DECIMAL_PRECISION_MAX 38   /* Iceberg */
#define NUMERIC_PRECISION_MAX 1000 /* PostgreSQL's typmod */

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

static int32
numeric_typmod(int32 precision, int32 scale)
{
	return ((precision << 16) | (scale & 0x7ff)) + VARHDRSZ;
}

bool
bifang_type_default(const BfField *field, Oid *typid, int32 *typmod)
{
	const BfType t = field->type;

	*typmod = -1;
	if (t.kind == BF_KIND_LIST && field->n_children == 1 &&
		bf_type_storage(field->children[0].type) != BF_STORE_NESTED &&
		bifang_type_default(&field->children[0], typid, typmod))
	{
		*typid = get_array_type(*typid);
		return OidIsValid(*typid);
	}
	for (int i = 0; i < (int) lengthof(default_types); i++)
	{
		if (default_types[i].kind != t.kind)
			continue;
		*typid = default_types[i].typid;
		if (t.kind == BF_KIND_UINT64)
			*typmod = numeric_typmod(20, 0);
		else if (t.kind == BF_KIND_DECIMAL && t.precision >= 1 &&
				 t.precision <= NUMERIC_PRECISION_MAX && t.scale >= 0 && t.scale <= t.precision)
			*typmod = numeric_typmod(t.precision, t.scale);
		return true;
	}
	return false;
}

/* Of a base type without parts; false: it cannot be stored. */
static bool
leaf_type(Oid typid, int32 typmod, BfType *out)
{
	memset(out, 0, sizeof *out);
	if (typid == NUMERICOID)
	{
		int32 precision = ((typmod - VARHDRSZ) >> 16) & 0xffff;
		int32 scale = (((typmod - VARHDRSZ) & 0x7ff) ^ 1024) - 1024;

		/* No decimal of Iceberg holds all values of these, with their own scales: their text does.
		 */
		if (typmod < VARHDRSZ || precision > DECIMAL_PRECISION_MAX || scale < 0 ||
			scale > precision)
			*out = BF_TYPE(STRING);
		else
			*out = (BfType){.kind = BF_KIND_DECIMAL, .precision = precision, .scale = scale};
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

static const char *
make_type(Oid typid, int32 typmod, int n_dims, int depth, bool literals, BfField *f);

static const char *
make_list(Oid element, int32 typmod, int n_dims, int depth, bool literals, BfField *f)
{
	if (n_dims > MAXDIM || OidIsValid(get_base_element_type(element)))
		return "Its lists could not be read as an array again.";
	f->type = BF_TYPE(LIST);
	f->n_children = 1;
	f->children = bifang_fields_new(1);
	f->children->name = "element";
	return n_dims > 1 ? make_list(element, typmod, n_dims - 1, depth + 1, literals, f->children)
					  : make_type(element, typmod, 0, depth + 1, literals, f->children);
}

static const char *
make_struct(Oid typid, int depth, bool literals, BfField *f)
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
	return f->n_children == 0 ? "A composite type needs an attribute." : why;
}

bool
bifang_type_is_literal(Oid typid)
{
	return typid == INTERVALOID || typid == TIMETZOID || typid == INETOID || typid == CIDROID ||
		   typid == MACADDROID || typid == MACADDR8OID;
}

/* Returns why it cannot be stored; NULL: it can. */
static const char *
make_type(Oid typid, int32 typmod, int n_dims, int depth, bool literals, BfField *f)
{
	Oid base = getBaseTypeAndTypmod(typid, &typmod);
	Oid element = get_element_type(base);

	CHECK_FOR_INTERRUPTS();
	if (depth > BF_AVRO_ROW_DEPTH_MAX)
		return psprintf("It has more than %d levels.", BF_AVRO_ROW_DEPTH_MAX);
	if (OidIsValid(element) && get_array_type(element) == base)
		return make_list(element, typmod, n_dims, depth, literals, f);
	if (get_typtype(base) == TYPTYPE_COMPOSITE)
		return make_struct(base, depth, literals, f);
	if (leaf_type(base, typmod, &f->type))
		return NULL;
	if (literals && bifang_type_is_literal(base))
	{
		f->type = BF_TYPE(STRING);
		return NULL;
	}
	return psprintf("%s has no counterpart in the lake.",
					depth == 0 ? "The type" : psprintf("Type %s", format_type_be(typid)));
}

const char *
bifang_type_try_stored(Oid typid, int32 typmod, int n_dims, BfField *field)
{
	return make_type(typid, typmod, n_dims, 0, false, field);
}

const char *
bifang_type_try_member(Oid typid, int32 typmod, int n_dims, BfField *field)
{
	return make_type(typid, typmod, n_dims, 0, true, field);
}

void
bifang_type_stored(Oid typid, int32 typmod, int n_dims, BfField *field)
{
	const char *why = make_type(typid, typmod, n_dims, 0, false, field);

	if (why != NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
						errmsg("column \"%s\" of type %s cannot be stored in a lake table",
							   bifang_shown(field->name), bifang_pg_type_text(typid, typmod)),
						errdetail("%s", why)));
}

static bool
is_integer(BfKind k)
{
	return k == BF_KIND_INT32 || k == BF_KIND_INT64;
}

/* Values are checked one by one where the declared type is wider than the stored one. */
bool
bifang_type_can_write(BfType t, Oid typid, int32 typmod)
{
	BfType from;

	typid = getBaseTypeAndTypmod(typid, &typmod);
	if (typid == NUMERICOID)
		return t.kind == BF_KIND_DECIMAL || t.kind == BF_KIND_STRING;
	if ((typid == BYTEAOID && t.kind == BF_KIND_FIXED) ||
		(typid == TIMESTAMPOID && t.kind == BF_KIND_TIMESTAMP_NS) ||
		(typid == TIMESTAMPTZOID && t.kind == BF_KIND_TIMESTAMPTZ_NS))
		return true;
	if (!leaf_type(typid, typmod, &from))
		return false;
	return (is_integer(from.kind) && is_integer(t.kind)) || bf_type_promotable(from, t);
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
