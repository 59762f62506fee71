/*
 * pg/expr/push/value.c: a column, an operator and a value as a leaf of a BfPred; see pushdown.h.
 */
#include "pg/expr/push/internal.h"

#include "catalog/pg_type.h"
#include "datatype/timestamp.h"
#include "mb/pg_wchar.h"
#include "utils/date.h"
#include "utils/timestamp.h"
#include "utils/uuid.h"

#include "pg/expr/nodes.h"
#include "pg/expr/push/monotonic.h"
#include "pg/server/version.h"
#include "vec/server_time.h"

static BfPred *
not_null(BfPredMaker *m, const BifangPushColumn *c)
{
	return bf_pred_null_test(m, c, false);
}

/* ---- numbers ---- */

static BfPred *
compare_number(BfPredMaker *m, const BifangPushColumn *c, const BifangComparison *cmp, Datum value)
{
	const BfKind kind = c->type.kind;
	const int scale = kind == BF_KIND_DECIMAL ? c->type.scale : 0;
	const Oid type = cmp->value_type;
	const bool is_float = type == FLOAT4OID || type == FLOAT8OID;

	if (kind == BF_KIND_FLOAT16 || kind == BF_KIND_FLOAT32 || kind == BF_KIND_FLOAT64)
		return !is_float ? not_null(m, c)
						 : bf_pred_float(m, c, cmp->op,
										 type == FLOAT4OID ? DatumGetFloat4(value)
														   : DatumGetFloat8(value));
	if (scale != 0 && is_float)
		return not_null(m, c);
	return bf_pred_numbers(m, c, bf_number_span(cmp->op, bifang_push_floor(type, value, scale)));
}

/* ---- dates and times ---- */

/* Where the value stands, in microseconds since 1970. */
static bf_i128
time_position(const BifangComparison *cmp, Datum value)
{
	switch (cmp->value_type)
	{
		case TIMEOID: return DatumGetTimeADT(value);
		case DATEOID:
			if (cmp->domain == TIMESTAMPTZOID && !DATE_NOT_FINITE(DatumGetDateADT(value)))
				return bf_server_timestamp_us(bifang_date_to_timestamptz(DatumGetDateADT(value)));
			return bf_server_date_us(DatumGetDateADT(value));
		case TIMESTAMPOID:
			if (cmp->domain == TIMESTAMPTZOID && !TIMESTAMP_NOT_FINITE(DatumGetTimestamp(value)))
				return bf_server_timestamp_us(
					bifang_timestamp_to_timestamptz(DatumGetTimestamp(value)));
			return bf_server_timestamp_us(DatumGetTimestamp(value));
		default: return bf_server_timestamp_us(DatumGetTimestampTz(value));
	}
}

/* The value is a number if a field of the time is compared. The span of results becomes the span
 * of the column's values whose result may be in it, or outside of it. */
static BfPred *
compare_time(BfPredMaker *m, const BifangPushColumn *c, const BifangComparison *cmp, Datum value)
{
	const bool is_float = cmp->value_type == FLOAT4OID || cmp->value_type == FLOAT8OID;
	BfFloor at = bifang_push_is_number(cmp->value_type)
					 ? bifang_push_floor(cmp->value_type, value, is_float ? 0 : BF_MILLIONTHS_SCALE)
					 : (BfFloor){time_position(cmp, value), true};
	BfNumberSpan i;
	bool is_empty;

	/* The fraction of a float is lost, which only an epoch would need. */
	if (is_float && !at.exact && bifang_steps_have(cmp->steps, BF_STEP_EPOCH))
		return not_null(m, c);
	if (is_float)
		at.floor = Max(-BF_TIME_INFINITY, Min(at.floor, BF_TIME_INFINITY)) * BF_MILLIONTHS;
	i = bf_number_span(cmp->op, at);
	is_empty = i.low > i.high;
	if (!is_empty && i.low != BF_SPAN_NO_LOW)
		i.low = bifang_steps_threshold(cmp->steps, i.low, i.outside);
	if (!is_empty && i.high != BF_SPAN_NO_HIGH)
		i.high = bifang_steps_threshold(cmp->steps, i.high + 1, !i.outside) - 1;
	return bf_pred_times(m, c, i);
}

/* ---- texts and bytes ---- */

/* Texts of the lake are UTF-8; where the server has them otherwise nothing is said about them. */
static bool
same_text(const BifangPushColumn *c)
{
	return !c->changes &&
		   (GetDatabaseEncoding() == PG_UTF8 || GetDatabaseEncoding() == PG_SQL_ASCII);
}

BfPred *
bifang_push_pattern(BfPredMaker *m, const BifangPushColumn *c, Datum pattern, bool is_prefix)
{
	if (!same_text(c) || c->type.kind == BF_KIND_UUID)
		return not_null(m, c);
	return is_prefix ? bf_pred_bytes(m, c, BF_PRED_PREFIX, bifang_view_of_varlena(pattern))
					 : bf_pred_like(m, c, bifang_view_of_varlena(pattern));
}

BfPred *
bifang_push_has(BfPredMaker *m, const BifangPushColumn *c, const Datum *texts, int32 n)
{
	BfView *views = palloc_extended(n * sizeof *views, MCXT_ALLOC_HUGE);

	for (int32 i = 0; i < n; i++)
		views[i] = bifang_view_of_varlena(texts[i]);
	return same_text(c) ? bf_pred_has(m, c, views, n) : bf_pred_constant(m, BF_PRED_UNKNOWN);
}

static BfPred *
compare_bytes(BfPredMaker *m, const BifangPushColumn *c, const BifangComparison *cmp, Datum value)
{
	if (cmp->domain == TEXTOID ? !same_text(c) || c->type.kind == BF_KIND_UUID : c->is_literal)
		return not_null(m, c);
	return bf_pred_bytes(m, c, cmp->op,
						 cmp->value_type == UUIDOID ? (BfView){DatumGetUUIDP(value)->data, UUID_LEN}
													: bifang_view_of_varlena(value));
}

/* ---- all ---- */

static bool
is_date_time(Oid t)
{
	return t == DATEOID || t == TIMESTAMPOID || t == TIMESTAMPTZOID;
}

bool
bifang_push_comparable(Oid domain, Oid value_type)
{
	if (bifang_push_is_number(domain))
		return bifang_push_is_number(value_type);
	if (is_date_time(domain))
		return is_date_time(value_type);
	switch (domain)
	{
		case BOOLOID:
		case TIMEOID:
		case TEXTOID:
		case BYTEAOID:
		case UUIDOID: return domain == value_type;
		default: return false;
	}
}

BfPred *
bifang_push_compare(BfPredMaker *m, const BifangPushColumn *c, BifangComparison cmp, Datum value)
{
	Assert(bifang_push_comparable(cmp.domain, cmp.value_type));
	if (cmp.steps != NIL || is_date_time(cmp.domain) || cmp.domain == TIMEOID)
		return compare_time(m, c, &cmp, value);
	if (bifang_push_is_number(cmp.domain))
		return compare_number(m, c, &cmp, value);
	if (cmp.domain != BOOLOID)
		return compare_bytes(m, c, &cmp, value);
	if (c->type.kind != BF_KIND_BOOL)
		return not_null(m, c);
	return bf_pred_leaf(m, c, cmp.op, &(BfValue){.v.u8 = DatumGetBool(value)}, 1);
}
