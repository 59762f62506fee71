/*
 * pg/scan/source/files/hive.c: key=value directories as columns; see hive.h.
 */
#include "pg/scan/source/files/hive.h"

#include "catalog/pg_type.h"
#include "common/string.h"
#include "utils/datetime.h"
#include "utils/lsyscache.h"

#include "base/ascii.h"
#include "pg/convert/in.h"
#include "pg/convert/typemap.h"
#include "pg/scan/source/location.h"
#include "pg/scan/source/walk.h"
#include "pg/server/authors.h"
#include "pg/server/error.h"

#define HIVE_NULL "__HIVE_DEFAULT_PARTITION__"

/* A store is not asked, because one of the location's files tells the same. */
static BfPathKind
kind_of_location(const char *location, const char *path)
{
	size_t n = strlen(location);

	if (!bf_is_uri(location))
		return bifang_path_kind(NULL, location);
	if (strncmp(location, path, n) != 0 || (path[n] != '\0' && path[n] != '/'))
		return BF_PATH_MISSING;
	return path[n] == '/' ? BF_PATH_DIR : BF_PATH_FILE;
}

BifangHiveLayout
bifang_hive_layout(const BifangOptions *o, const char *path)
{
	BfPathKind kind = kind_of_location(o->location, path);

	return (BifangHiveLayout){.mode = o->hive_partitioning,
							  .base = kind == BF_PATH_MISSING ? bifang_pattern_base(o->location)
															  : strlen(o->location),
							  .is_directory = kind == BF_PATH_DIR};
}

bool
bifang_hive_is_key(const char *name)
{
	return name[0] != '=' && strchr(name, '=') != NULL;
}

/* A percent sign without two hexadecimal digits stands for itself. */
static BfView
unescape(const char *text, size_t n)
{
	uint8 *out = palloc(n + 1);
	uint32 len = 0;

	for (size_t i = 0; i < n; i++)
		if (text[i] == '%' && i + 2 < n && bf_ascii_hex(text[i + 1]) >= 0 &&
			bf_ascii_hex(text[i + 2]) >= 0)
		{
			out[len++] = (uint8) (bf_ascii_hex(text[i + 1]) * 16 + bf_ascii_hex(text[i + 2]));
			i += 2;
		}
		else
			out[len++] = (uint8) text[i];
	out[len] = '\0';
	return (BfView){out, len};
}

List *
bifang_hive_keys(const BifangHiveLayout *layout, const char *path)
{
	List *keys = NIL;
	const char *end;

	if (layout->mode == BIFANG_HIVE_OFF)
		return NIL;
	for (const char *at = path; (end = strchr(at, '/')) != NULL; at = end + 1)
	{
		const char *equals = memchr(at, '=', (size_t) (end - at));
		BifangHiveKey *key;

		if (equals == NULL || equals == at)
			continue;
		key = palloc(sizeof *key);
		key->directory = pnstrdup(at, (Size) (end - at));
		key->name = (const char *) unescape(at, (size_t) (equals - at)).ptr;
		key->value = unescape(equals + 1, (size_t) (end - equals - 1));
		if (strcmp(key->directory + (equals - at) + 1, HIVE_NULL) == 0)
			key->value = (BfView){NULL, 0};
		key->may_be_null =
			key->value.len == 4 && bf_ascii_same((const char *) key->value.ptr, "null");
		key->below = (size_t) (at - path) > layout->base;
		key->wins = layout->mode == BIFANG_HIVE_ON || (layout->is_directory && key->below);
		keys = lappend(keys, key);
	}
	return keys;
}

const BifangHiveKey *
bifang_hive_find(List *keys, const char *name)
{
	const BifangHiveKey *exact = NULL;
	const BifangHiveKey *similar = NULL;
	ListCell *lc;

	foreach (lc, keys)
	{
		const BifangHiveKey *key = lfirst(lc);

		if (strcmp(key->name, name) == 0)
			exact = key;
		else if (bf_ascii_same(key->name, name))
			similar = key;
	}
	return exact != NULL ? exact : similar;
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
	BfError err = {0};
	BfVector v;
	const Datum datum = bifang_input_as_author(text, att->atttypid, att->atttypmod);

	BIFANG_CHECK(bf_vector_init_field(a, &v, field, 1, &err), &err);
	bifang_in_prepare(&in, field, att);
	bifang_in_store(&in, &v, 0, datum, false, a);
	v.n = 1;
	(void) bf_vector_get(&v, 0, out);
}

/*
 * Parallel scans cannot start a subtransaction. The input functions of the built-in types in
 * bifang_hive_type() hold no resources when they reject a text, so catching the error is enough.
 */
static bool
try_convert(BfArena *a, const char *text, Form_pg_attribute att, const BfField *field, BfValue *out)
{
	MemoryContext cxt = CurrentMemoryContext;
	volatile bool valid = true;

	PG_TRY();
	{
		convert(a, text, att, field, out);
	}
	PG_CATCH();
	{
		if (ERRCODE_TO_CATEGORY(geterrcode()) != ERRCODE_DATA_EXCEPTION)
			PG_RE_THROW();
		MemoryContextSwitchTo(cxt);
		FlushErrorState();
		valid = false;
	}
	PG_END_TRY();
	return valid;
}

/* Some writers spell NULL as an empty value or as the word. For text, those are ordinary values. */
static bool
spells_null(const BifangHiveKey *key)
{
	return key->value.len == 0 || key->may_be_null;
}

bool
bifang_hive_value(BfArena *a, const BifangHiveKey *key, Oid typid, int32 typmod, BfValue *out)
{
	const char *text = (const char *) key->value.ptr;
	const BfField field = {.name = key->name, .type = bifang_hive_type(typid, typmod)};
	FormData_pg_attribute att = {.attnum = 1, .atttypmod = typmod};
	bool is_text = field.type.kind == BF_KIND_STRING;

	att.atttypid = getBaseTypeAndTypmod(typid, &att.atttypmod);
	*out = (BfValue){.type = field.type};
	out->is_null = text == NULL || ((!is_text || att.atttypid == NUMERICOID) && spells_null(key));
	if (out->is_null)
		return true;
	if (is_text)
	{
		out->v.view = key->value;
		return true;
	}
	return strlen(text) == key->value.len && pg_is_ascii(text) &&
		   try_convert(a, text, &att, &field, out);
}

static bool
is_iso_date(BfView v)
{
	int64_t year;
	int64_t month;
	int64_t day;

	return v.len == 10 && v.ptr[4] == '-' && v.ptr[7] == '-' &&
		   bf_ascii_number(v.ptr, 4, 9999, &year) == 4 &&
		   bf_ascii_number(v.ptr + 5, 2, MONTHS_PER_YEAR, &month) == 2 &&
		   bf_ascii_number(v.ptr + 8, 2, 31, &day) == 2 && year > 0 && month > 0 && day > 0 &&
		   day <= day_tab[isleap(year)][month - 1];
}

/* Months, days and hours are padded to two digits. Longer ones, like zip=01234, are codes. */
static bool
is_padded_code(BfView v)
{
	return v.len > 2 && v.ptr[0] == '0';
}

BfKind
bifang_hive_infer(BfKind kind, const BifangHiveKey *key)
{
	BfKind own = BF_KIND_STRING;
	int64_t number;

	if (spells_null(key))
		return kind;
	if (bf_ascii_integer(key->value.ptr, key->value.len, &number) == key->value.len &&
		!is_padded_code(key->value))
		own = number == (int32) number ? BF_KIND_INT32 : BF_KIND_INT64;
	else if (is_iso_date(key->value))
		own = BF_KIND_DATE;
	if (kind == BF_KIND_NULL || kind == own)
		return own;
	if ((kind == BF_KIND_INT32 && own == BF_KIND_INT64) ||
		(kind == BF_KIND_INT64 && own == BF_KIND_INT32))
		return BF_KIND_INT64;
	return BF_KIND_STRING;
}
