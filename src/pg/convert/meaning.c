/*
 * pg/convert/meaning.c: values that a plain file stores as another type (BfMeaning); see out.h.
 */
#include "pg/convert/internal.h"

#include "catalog/pg_type.h"
#include "parser/parse_coerce.h"
#include "utils/date.h"
#include "utils/timestamp.h"

#include "base/civil.h"

#define INT128_BYTES 16
#define NANOS_PER_MICRO 1000

bool
bifang_meaning_applies(const BfField *f, Oid typid)
{
	switch (f->meaning.kind)
	{
		case BF_MEANS_ITS_TYPE:
		case BF_MEANS_ROW_INDEX: return false;
		case BF_MEANS_UTC_TIME: return typid == TIMETZOID;
		case BF_MEANS_ZONED_TIME:
			return typid != TIMEOID && TypeCategory(typid) != TYPCATEGORY_NUMERIC;
		case BF_MEANS_INT128:
		case BF_MEANS_UINT128: return typid != BYTEAOID;
		default: return TypeCategory(typid) != TYPCATEGORY_NUMERIC;
	}
}

static Datum
numeric_of(BfView little_endian, bool is_signed)
{
	uint8 bytes[1 + INT128_BYTES];

	Assert(little_endian.len == INT128_BYTES);
	for (int i = 0; i < INT128_BYTES; i++)
		bytes[INT128_BYTES - i] = little_endian.ptr[i];
	bytes[0] = is_signed && bytes[1] >= 0x80 ? 0xff : 0;
	return bifang_numeric_bytes(bytes, sizeof bytes, 0);
}

/* Returns the count of days or microseconds since 2000, or of microseconds for a duration. Digits
 * beyond microseconds are cut off as in a timestamp. */
static bf_i128
server_count(BfMeaning m, int64 n)
{
	bf_i128 count = m.start + (bf_i128) n * m.step;

	if (m.kind == BF_MEANS_MONTHS && count == (int32) count)
		count = bf_days_from_civil(1970 + bf_floor_div((int64) count, MONTHS_PER_YEAR),
								   1 + (int) bf_floor_mod((int64) count, MONTHS_PER_YEAR), 1);
	if (m.kind == BF_MEANS_MONTHS || m.kind == BF_MEANS_DAYS)
		return count - BIFANG_UNIX_DAYS;
	if (m.kind == BF_MEANS_DURATION)
		return count / NANOS_PER_MICRO;
	return count / NANOS_PER_MICRO - (count % NANOS_PER_MICRO < 0) - BIFANG_UNIX_USECS;
}

Datum
bifang_meant_value(BifangOut *o, const BfField *f, const BfValue *v)
{
	const BfMeaningKind kind = f->meaning.kind;
	const bool is_time = kind == BF_MEANS_UTC_TIME || kind == BF_MEANS_ZONED_TIME;
	bf_i128 n;

	if (kind == BF_MEANS_INT128 || kind == BF_MEANS_UINT128)
		return numeric_of(v->v.view, kind == BF_MEANS_INT128);
	if (kind == BF_MEANS_OTHER_PERIOD)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
						errmsg("column \"%s\" in \"%s\" has periods of an unknown frequency",
							   o->column, o->file),
						errhint("Declare it as bigint to read the numbers of the periods, or write "
								"the file with pandas' to_timestamp().")));
	n = !is_time						  ? server_count(f->meaning, v->v.i64)
		: f->type.kind == BF_KIND_TIME_NS ? bf_floor_div(v->v.i64, NANOS_PER_MICRO)
										  : v->v.i64;
	if (is_time && n >= 0 && n <= USECS_PER_DAY)
		return TimeTzADTPGetDatum(BIFANG_NEW(TimeTzADT, (TimeADT) n, 0));
	if (kind == BF_MEANS_DURATION && n == (int64) n)
		return IntervalPGetDatum(BIFANG_NEW(Interval, .time = (int64) n));
	if ((kind == BF_MEANS_MONTHS || kind == BF_MEANS_DAYS) && IS_VALID_DATE(n))
		return DateADTGetDatum((DateADT) n);
	if (kind == BF_MEANS_NANOSECONDS && IS_VALID_TIMESTAMP(n))
		return TimestampGetDatum((Timestamp) n);
	bifang_out_of_range(o, psprintf(INT64_FORMAT, v->v.i64));
	return (Datum) 0;
}

void
bifang_meant_flat(BifangOut *o, const BfVector *vec, int32 first, int32 n, Datum *values,
				  bool *isnull)
{
	MemoryContext old = MemoryContextSwitchTo(o->bump->cxt);

	for (int32 i = 0; i < n; i++)
	{
		BfValue v;

		if (isnull[i])
			continue;
		(void) bf_vector_get(vec, first + i, &v);
		values[i] = bifang_meant_value(o, o->field, &v);
		bifang_out_nulled(o, &isnull[i]);
	}
	MemoryContextSwitchTo(old);
}
