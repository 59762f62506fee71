/*
 * pg/scan/source/files/hive.c: the keys of directories (read/format/hive.h) as values of SQL types.
 */
#include "pg/scan/source/files/internal.h"

#include "catalog/pg_type.h"
#include "common/string.h"
#include "utils/date.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "read/format/patterns.h"
#include "pg/convert/in.h"
#include "pg/convert/literal.h"
#include "pg/convert/typemap.h"
#include "pg/scan/source/location.h"
#include "pg/server/attempt.h"
#include "pg/server/authors.h"
#include "pg/server/error.h"

/* A store is not asked, because one of the location's files tells the same. */
BfHiveLayout
bifang_hive_layout(const BifangOptions *o, const char *path)
{
	BfPathKind kind = bf_is_uri(o->location) ? bf_pattern_kind(o->location, path)
											 : bifang_path_kind(NULL, o->location);

	return (BfHiveLayout){.is_off = o->hive_partitioning == BF_HIVE_OFF,
						  .always_wins = o->hive_partitioning == BF_HIVE_ON,
						  .base = kind == BF_PATH_MISSING ? bf_pattern_base(o->location)
														  : strlen(o->location),
						  .is_directory = kind == BF_PATH_DIR};
}

BfType
bifang_hive_type(Oid typid, int32 typmod)
{
	BfField field = {.name = ""};

	typid = getBaseTypeAndTypmod(typid, &typmod);
	switch (typid)
	{
		case BOOLOID:
		case INT2OID:
		case INT4OID:
		case INT8OID:
		case FLOAT4OID:
		case FLOAT8OID:
		case NUMERICOID:
		case DATEOID:
		case TIMEOID:
		case TIMESTAMPOID:
		case TIMESTAMPTZOID:
		case UUIDOID: bifang_type_stored(typid, typmod, 0, &field); return field.type;
		default: return BF_TYPE(STRING);
	}
}

static void
convert(BfArena *a, const char *text, Form_pg_attribute att, const BfField *field, BfValue *out)
{
	BifangColumnIn in = {0};
	BfVector v;
	const Datum datum = bifang_input_as_author(text, att->atttypid, att->atttypmod);

	if (att->atttypid == DATEOID && DATE_NOT_FINITE(DatumGetDateADT(datum)))
	{
		out->v.i32 = DatumGetDateADT(datum);
		return;
	}
	if ((att->atttypid == TIMESTAMPOID || att->atttypid == TIMESTAMPTZOID) &&
		TIMESTAMP_NOT_FINITE(DatumGetTimestamp(datum)))
	{
		out->v.i64 = DatumGetTimestamp(datum);
		return;
	}
	BIFANG_CALL(bf_vector_init_field, a, &v, field, 1);
	bifang_in_prepare(&in, field, att, false);
	bifang_in_store(&in, &v, 0, datum, false, a);
	v.n = 1;
	(void) bf_vector_get(&v, 0, out);
}

/* Returns BF_ERR_LIMIT for a value that is out of range. */
static BfStatus
drop_error(BfError *unused)
{
	const int code = geterrcode();
	const BfStatus status = bifang_drop_data_error(unused);

	return code == ERRCODE_NUMERIC_VALUE_OUT_OF_RANGE || code == ERRCODE_DATETIME_FIELD_OVERFLOW
			   ? BF_ERR_LIMIT
			   : status;
}

/*
 * Parallel scans cannot start a subtransaction. The input functions of the built-in types in
 * bifang_hive_type() hold no resources when they reject a text, so catching the error is enough.
 */
static BfStatus
try_convert(BfArena *a, const char *text, Form_pg_attribute att, const BfField *field, BfValue *out)
{
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED_BY(drop_error, status, convert(a, text, att, field, out), NULL);
	return status;
}

/* Returns the argument for bifang_literal_end. Without an order, the session's counts, as in COPY.
 */
static int
begin_settings(Oid typid, BfDateOrder order, const BifangOptions *o)
{
	const int needs = bifang_literal_needs(typid);
	int level = bifang_literal_begin_in(needs & BIFANG_LITERAL_ZONE, bifang_options_zone(o));

	if (order == BF_DATES_UNORDERED || (needs & BIFANG_LITERAL_TIMES) == 0)
		return level;
	level = level != 0 ? level : NewGUCNestLevel();
	(void) set_config_option("DateStyle", order == BF_DATES_DMY ? "DMY" : "MDY", PGC_USERSET,
							 PGC_S_SESSION, GUC_ACTION_SAVE, true, 0, false);
	return level;
}

bool
bifang_hive_value(BfArena *a, const BfHiveKey *key, const BifangFileColumn *c,
				  const BifangOptions *o, BfValue *out)
{
	const char *text = (const char *) key->value.ptr;
	const BfField field = {.name = key->name, .type = bifang_hive_type(c->typid, c->typmod)};
	FormData_pg_attribute att = {.attnum = 1, .atttypmod = c->typmod};
	bool is_text = field.type.kind == BF_KIND_STRING;
	BfStatus status;
	int level;

	att.atttypid = getBaseTypeAndTypmod(c->typid, &att.atttypmod);
	*out = (BfValue){.type = field.type};
	out->is_null =
		text == NULL || ((!is_text || att.atttypid == NUMERICOID) && bf_hive_spells_null(key));
	if (out->is_null)
		return true;
	if (is_text)
	{
		out->v.view = key->value;
		return true;
	}
	if (strlen(text) != key->value.len || !pg_is_ascii(text))
		return false;
	level = begin_settings(att.atttypid, c->date_order, o);
	status = try_convert(a, text, &att, &field, out);
	bifang_literal_end(level);
	out->is_null = status == BF_ERR_LIMIT && o->out_of_range == BF_RANGE_NULL;
	return status == BF_OK || out->is_null;
}
