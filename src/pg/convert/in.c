/*
 * pg/convert/in.c: see in.h.
 */
#include "pg/convert/in.h"

#include "access/detoast.h"
#include "catalog/pg_type.h"
#include "mb/pg_wchar.h"
#include "utils/builtins.h"
#include "utils/date.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"
#include "utils/uuid.h"

#include "pg/convert/in_internal.h"
#include "pg/convert/literal.h"
#include "pg/convert/typemap.h"
#include "log/kafka/batch.h"
#include "parquet/variant_text.h"
#include "pg/server/authors.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "vec/server_numeric_read.h"

/* numeric -------------------------------------------------------------------------------------
 * The stored form, as vec/server_numeric.h describes it; fixed since 9.1 by pg_upgrade. */

bool
bifang_numeric_unscaled(Datum numeric, int precision, int scale, bf_i128 *out, const char **why)
{
	struct varlena *v = PG_DETOAST_DATUM_PACKED(numeric);
	const bool fits = bf_server_numeric_unscaled(VARDATA_ANY(v), (int) VARSIZE_ANY_EXHDR(v),
												 precision, scale, out, why);

	if ((Pointer) v != DatumGetPointer(numeric))
		pfree(v);
	return fits;
}

/* Errors -------------------------------------------------------------------------------------- */

BIFANG_NORETURN static void
refuse(const BifangColumnIn *c, int sqlstate, const char *value, const char *why)
{
	ereport(ERROR, (errcode(sqlstate), errmsg("column \"%s\" cannot store %s: %s %s", c->name,
											  value, bifang_type_text(c->field->type), why)));
}

/* Stores -------------------------------------------------------------------------------------- */

static void
put_integer(const BifangColumnIn *c, BfVector *v, int32 row, int64 value)
{
	if (v->storage == BF_STORE_I64)
		v->data.i64[row] = value;
	else if (value == (int32) value)
		v->data.i32[row] = (int32) value;
	else
		refuse(c, ERRCODE_NUMERIC_VALUE_OUT_OF_RANGE, psprintf(INT64_FORMAT, value),
			   "is smaller than that");
}

static void
store_int2(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	put_integer(c, v, row, DatumGetInt16(d));
}

static void
store_int4(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	put_integer(c, v, row, DatumGetInt32(d));
}

static void
store_int8(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	put_integer(c, v, row, DatumGetInt64(d));
}

static void
store_bool(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	Assert(v->storage == BF_STORE_U8);
	v->data.u8[row] = DatumGetBool(d) ? 1 : 0;
}

static void
store_float4(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	if (v->storage == BF_STORE_F64)
		v->data.f64[row] = DatumGetFloat4(d);
	else
		v->data.f32[row] = DatumGetFloat4(d);
}

static void
store_float8(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	Assert(v->storage == BF_STORE_F64);
	v->data.f64[row] = DatumGetFloat8(d);
}

static inline bool
small_unscaled(Pointer v, BfType t, int64 *out)
{
	return !VARATT_IS_EXTERNAL(v) && !VARATT_IS_COMPRESSED(v) &&
		   bf_server_numeric_small(VARDATA_ANY(v), (int) VARSIZE_ANY_EXHDR(v), t, out);
}

static void
store_numeric(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	const BfType t = c->field->type;
	const char *why;
	bf_i128 unscaled;

	Assert(t.precision > 0 && t.precision <= BF_SERVER_NUMERIC_PRECISION_MAX);
	if (v->storage == BF_STORE_I64 && small_unscaled(DatumGetPointer(d), t, &v->data.i64[row]))
		return;
	if (!bifang_numeric_unscaled(d, t.precision, t.scale, &unscaled, &why))
		refuse(c, ERRCODE_NUMERIC_VALUE_OUT_OF_RANGE,
			   DatumGetCString(DirectFunctionCall1(numeric_out, d)), why);
	if (v->storage == BF_STORE_I64)
		v->data.i64[row] = (int64) unscaled;
	else
		v->data.i128[row] = unscaled;
}

static void
store_date(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	DateADT date = DatumGetDateADT(d);

	if (DATE_NOT_FINITE(date))
		refuse(c, ERRCODE_DATETIME_VALUE_OUT_OF_RANGE,
			   DATE_IS_NOBEGIN(date) ? "-infinity" : "infinity", "is always finite");
	if (v->storage == BF_STORE_I64)
		v->data.i64[row] = ((int64) date + BIFANG_UNIX_DAYS) * USECS_PER_DAY;
	else
		v->data.i32[row] = date + BIFANG_UNIX_DAYS;
}

static void
store_time(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	TimeADT t = DatumGetTimeADT(d);

	if (t >= USECS_PER_DAY)
		refuse(c, ERRCODE_DATETIME_VALUE_OUT_OF_RANGE, "24:00:00", "ends before it");
	v->data.i64[row] = c->field->type.kind == BF_KIND_TIME_NS ? t * 1000 : t;
}

static void
store_timestamp(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	const BfKind kind = c->field->type.kind;
	Timestamp t = DatumGetTimestamp(d);
	int64 unix_time;

	if (TIMESTAMP_NOT_FINITE(t))
		refuse(c, ERRCODE_DATETIME_VALUE_OUT_OF_RANGE,
			   TIMESTAMP_IS_NOBEGIN(t) ? "-infinity" : "infinity", "is always finite");
	if (__builtin_add_overflow(t, BIFANG_UNIX_USECS, &unix_time) ||
		((kind == BF_KIND_TIMESTAMP_NS || kind == BF_KIND_TIMESTAMPTZ_NS) &&
		 __builtin_mul_overflow(unix_time, (int64) 1000, &unix_time)))
		refuse(c, ERRCODE_DATETIME_VALUE_OUT_OF_RANGE,
			   DatumGetCString(DirectFunctionCall1(timestamp_out, d)), "ends before it");
	Assert(v->storage == BF_STORE_I64);
	v->data.i64[row] = unix_time;
}

/* A row goes into one log batch, with less than a megabyte of the rows before it. */
static void
check_row_size(size_t n, const BfArena *bytes)
{
	if (unlikely(n + bf_arena_used(bytes) > BF_BATCH_BYTES_MAX))
		ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
						errmsg("row is too large for a lake table"),
						errdetail("It has a value of %zu bytes, and all values of a row together "
								  "must stay below %d MB.",
								  n, BF_BATCH_BYTES_MAX >> 20)));
}

/* A value that is too large is refused before it is fetched or decompressed. */
static struct varlena *
detoast_checked(Datum d, const BfArena *bytes)
{
	if (unlikely(VARATT_IS_EXTERNAL(DatumGetPointer(d)) ||
				 VARATT_IS_COMPRESSED(DatumGetPointer(d))))
		check_row_size(toast_raw_datum_size(d) - VARHDRSZ, bytes);
	return PG_DETOAST_DATUM_PACKED(d);
}

static void
put_bytes(BfVector *v, int32 row, const void *p, size_t n, BfArena *bytes)
{
	uint8_t *copy;

	check_row_size(n, bytes);
	copy = bf_arena_alloc(bytes, n);
	if (copy == NULL)
	{
		BfError err = {0};

		(void) bf_arena_fail(bytes, n, &err);
		bifang_report(&err);
	}
	memcpy(copy, p, n);
	v->data.view[row] = (BfView){copy, (uint32_t) n};
}

/* Text is UTF-8 in the lake. */
static void
put_text(BfVector *v, int32 row, const char *p, int n, BfArena *bytes)
{
	char *utf8 = GetDatabaseEncoding() == PG_UTF8 ? (char *) p : pg_server_to_any(p, n, PG_UTF8);

	put_bytes(v, row, utf8, utf8 == p ? (size_t) n : strlen(utf8), bytes);
}

static void
store_text(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	struct varlena *p = detoast_checked(d, bytes);

	put_text(v, row, VARDATA_ANY(p), (int) VARSIZE_ANY_EXHDR(p), bytes);
	if ((Pointer) p != DatumGetPointer(d))
		pfree(p);
}

static void
store_bytea(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	struct varlena *p = detoast_checked(d, bytes);
	const BfType t = c->field->type;
	int n = (int) VARSIZE_ANY_EXHDR(p);

	if ((t.kind == BF_KIND_FIXED || t.kind == BF_KIND_UUID) && n != t.length)
		refuse(c, ERRCODE_STRING_DATA_LENGTH_MISMATCH, psprintf("%d bytes", n),
			   "has another length");
	put_bytes(v, row, VARDATA_ANY(p), (size_t) n, bytes);
	if ((Pointer) p != DatumGetPointer(d))
		pfree(p);
}

static void
store_uuid(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	put_bytes(v, row, DatumGetUUIDP(d)->data, UUID_LEN, bytes);
}

static void
store_name(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	const char *name = NameStr(*DatumGetName(d));

	put_text(v, row, name, (int) strlen(name), bytes);
}

/* The name of an overloaded function or operator does not lead back to it. */
static void
check_names(const BifangColumnIn *c, char *text)
{
	(void) bifang_input_as_author(text, c->typid, -1);
}

static void
store_output(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	const int level = bifang_literal_begin(c->needs);
	char *text = OutputFunctionCall((FmgrInfo *) &c->io, d);

	if ((c->needs & BIFANG_LITERAL_NAMES) != 0)
		check_names(c, text);
	bifang_literal_end(level);
	put_text(v, row, text, (int) strlen(text), bytes);
	pfree(text);
}

static void
check_variant(const BifangColumnIn *c, BfView text)
{
	char path[BF_VARIANT_PATH_BYTES];
	BfError err;

	bf_error_clear(&err);
	if (bf_variant_check(text, path, &err) == BF_OK)
		return;
	ereport(ERROR,
			(errcode(err.code == BF_ERR_VALUE ? ERRCODE_NUMERIC_VALUE_OUT_OF_RANGE
											  : ERRCODE_PROGRAM_LIMIT_EXCEEDED),
			 errmsg("column \"%s\" cannot store this document as a variant: %s", c->name, err.text),
			 errdetail("The value is at %s.", bifang_shown(path)),
			 errhint("%s, or use a jsonb column without option \"lake_type\".",
					 err.code == BF_ERR_VALUE ? "Round the number, write it as a string"
											  : "Split the document")));
}

static void
store_variant(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	char *json = DatumGetCString(DirectFunctionCall1(jsonb_out, d));

	put_text(v, row, json, (int) strlen(json), bytes);
	pfree(json);
	check_variant(c, v->data.view[row]);
}

bool
bifang_variant_can_hold(Datum jsonb)
{
	char *json = DatumGetCString(DirectFunctionCall1(jsonb_out, jsonb));
	const char *utf8 = bifang_to_utf8(json);
	char path[BF_VARIANT_PATH_BYTES];
	BfError err = {0};
	const BfStatus status =
		bf_variant_check((BfView){(const uint8 *) utf8, (uint32) strlen(utf8)}, path, &err);

	pfree(json);
	return status == BF_OK;
}

void
bifang_in_store_default(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	size_t size = bf_storage_size(v->storage);

	memcpy(v->data.u8 + (size_t) row * size, &c->field->write_default->v, size);
}

/* Choice -------------------------------------------------------------------------------------- */

static const struct
{
	Oid typid;
	BifangStore store;
} stores[] = {
	{BOOLOID, store_bool},
	{INT2OID, store_int2},
	{INT4OID, store_int4},
	{INT8OID, store_int8},
	{FLOAT4OID, store_float4},
	{FLOAT8OID, store_float8},
	{NUMERICOID, store_numeric},
	{DATEOID, store_date},
	{TIMEOID, store_time},
	{TIMESTAMPOID, store_timestamp},
	{TIMESTAMPTZOID, store_timestamp},
	{TEXTOID, store_text},
	{VARCHAROID, store_text},
	{BPCHAROID, store_text},
	{JSONOID, store_text},
	{BYTEAOID, store_bytea},
	{UUIDOID, store_uuid},
	{NAMEOID, store_name},
};

/* Integers and decimals, whose values are checked one by one, and what shares its storage. */
static bool
storage_fits(BfStorage have, BifangStore store)
{
	if (store == store_bool)
		return have == BF_STORE_U8;
	if (store == store_int2 || store == store_int4 || store == store_int8 || store == store_date)
		return have == BF_STORE_I32 || have == BF_STORE_I64;
	if (store == store_float4)
		return have == BF_STORE_F32 || have == BF_STORE_F64;
	if (store == store_float8)
		return have == BF_STORE_F64;
	if (store == store_numeric)
		return have == BF_STORE_I64 || have == BF_STORE_I128;
	if (store == store_time || store == store_timestamp)
		return have == BF_STORE_I64;
	return have == BF_STORE_VIEW;
}

void
bifang_in_choose_output(BifangColumnIn *c, Oid typid, bool is_literal)
{
	fmgr_info(bifang_output_function(typid), &c->io);
	c->typid = typid;
	c->needs = is_literal ? bifang_literal_needs(typid) : 0;
	c->store = store_output;
}

static void
choose_store(BifangColumnIn *c, Oid typid)
{
	BifangStore store = store_output;

	if (c->field->type.kind == BF_KIND_VARIANT)
	{
		c->store = store_variant;
		return;
	}
	for (int i = 0; i < (int) lengthof(stores); i++)
		if (stores[i].typid == typid &&
			(typid != NUMERICOID || c->field->type.kind == BF_KIND_DECIMAL))
			store = stores[i].store;
	if (!storage_fits(bf_type_storage(c->field->type), store))
		return;
	c->store = store;
	if (store == store_output)
		bifang_in_choose_output(c, typid, bifang_type_is_literal(typid));
}

static void
store_unknown(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes)
{
	ereport(ERROR,
			(errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
			 errmsg("column \"%s\" has the lake's type unknown, which holds only null values",
					c->name)));
}

void
bifang_in_choose_leaf(BifangColumnIn *c, Oid typid, int32 typmod)
{
	int32 base_typmod = typmod;
	Oid base = getBaseTypeAndTypmod(typid, &base_typmod);

	c->store = c->field->type.kind == BF_KIND_NULL ? store_unknown : NULL;
	c->partial = c->field->type.kind == BF_KIND_TIMESTAMP_NS ||
				 c->field->type.kind == BF_KIND_TIMESTAMPTZ_NS ||
				 (c->field->type.kind == BF_KIND_FLOAT64 && base == FLOAT4OID);
	if (bifang_type_can_write(c->field->type, base, base_typmod))
		choose_store(c, base);
	if (c->store == NULL)
		ereport(
			ERROR,
			(errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
			 errmsg("column \"%s\" of type %s cannot be written to the lake's type %s", c->name,
					bifang_pg_type_text(typid, typmod), bifang_type_text(c->field->type)),
			 c->field->type.kind == BF_KIND_VARIANT
				 ? errhint(
					   "Declare it as jsonb, since a variant does not keep the text of a document.")
				 : 0));
}
