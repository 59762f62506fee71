/*
 * pg/ingest/mirror/limits.c: the option bad_values, for values that convert/in.h would refuse.
 *
 * The limits of dates and timestamps are the years 1 and 9999, which every engine reads. NaN,
 * arrays of another form and documents that a variant cannot hold have no limit, and become NULL.
 */
#include "pg/ingest/mirror/internal.h"

#include "catalog/pg_type.h"
#include "utils/array.h"
#include "utils/date.h"
#include "utils/datetime.h"
#include "utils/lsyscache.h"
#include "utils/numeric.h"

#include "pg/convert/in.h"
#include "pg/convert/typemap.h"
#include "pg/server/host.h"
#include "pg/table/binding.h"

#define FIRST_DAY (date2j(1, 1, 1) - POSTGRES_EPOCH_JDATE)
#define LAST_DAY (date2j(9999, 12, 31) - POSTGRES_EPOCH_JDATE)

struct BifangValueLimits
{
	BfBadValues how;
	Oid typid;	   /* of the value, or of its elements */
	BfType stored; /* likewise */
	int64 tick;	   /* the microseconds between two of its times */
	int n_dims;	   /* 0: it is no array */
};

BifangValueLimits *
bifang_value_limits(Form_pg_attribute att, BfBadValues how)
{
	BifangValueLimits l = {how, .tick = 1};
	int32 typmod = att->atttypmod;
	BfField *field = bifang_fields_new(1);

	field->name = "";
	if (how == BF_BAD_VALUE_ERROR || bifang_column_is_literal(att->attrelid, att->attnum) ||
		bifang_type_try_stored(att->atttypid, att->atttypmod,
							   bifang_column_dimensions(att, bifang_work_snapshot()),
							   field) != NULL)
		return NULL;
	for (; field->type.kind == BF_KIND_LIST; field = field->children)
		l.n_dims++;
	l.stored =
		bifang_column_is_variant(att, bifang_work_snapshot()) ? BF_TYPE(VARIANT) : field->type;
	l.typid = getBaseTypeAndTypmod(att->atttypid, &typmod);
	if (l.n_dims > 0)
		l.typid = getBaseTypeAndTypmod(get_element_type(l.typid), &typmod);
	for (int32 digits = typmod; digits >= 0 && digits < MAX_TIMESTAMP_PRECISION; digits++)
		l.tick *= 10;
	return bifang_copy_bytes(&l, sizeof l);
}

/* False: it fits. Otherwise sets *value to the limit, or *isnull if there is none. */
static bool
exceeds(const BifangValueLimits *l, Datum *value, bool *isnull)
{
	const bool is_timestamp = l->typid == TIMESTAMPOID || l->typid == TIMESTAMPTZOID;

	if (l->typid == DATEOID && DATE_NOT_FINITE(DatumGetDateADT(*value)))
		*value = DateADTGetDatum(DatumGetDateADT(*value) < 0 ? FIRST_DAY : LAST_DAY);
	else if (is_timestamp && TIMESTAMP_IS_NOBEGIN(DatumGetTimestamp(*value)))
		*value = TimestampGetDatum(FIRST_DAY * USECS_PER_DAY);
	else if (is_timestamp && DatumGetTimestamp(*value) > PG_INT64_MAX - BIFANG_UNIX_USECS)
		*value = TimestampGetDatum((LAST_DAY + 1) * USECS_PER_DAY - l->tick);
	else if (l->typid == TIMEOID && DatumGetTimeADT(*value) >= USECS_PER_DAY)
		*value = TimeADTGetDatum(USECS_PER_DAY - l->tick);
	else if ((l->stored.kind == BF_KIND_DECIMAL && numeric_is_nan(DatumGetNumeric(*value))) ||
			 (l->stored.kind == BF_KIND_VARIANT && !bifang_variant_can_hold(*value)))
		*isnull = true;
	else
		return false;
	*isnull |= l->how == BF_BAD_VALUE_NULL;
	return true;
}

static Datum
map_array(const BifangValueLimits *l, Datum value, bool *isnull)
{
	ArrayType *array = DatumGetArrayTypeP(value);
	bool is_mapped = false;
	Datum *elements;
	bool *nulls;
	int16 length;
	bool by_value;
	char align;
	int n;

	*isnull = ARR_NDIM(array) != 0 && ARR_NDIM(array) != l->n_dims;
	for (int i = 0; i < ARR_NDIM(array); i++)
		*isnull |= ARR_LBOUND(array)[i] != 1;
	if (*isnull)
		return 0;
	get_typlenbyvalalign(ARR_ELEMTYPE(array), &length, &by_value, &align);
	deconstruct_array(array, ARR_ELEMTYPE(array), length, by_value, align, &elements, &nulls, &n);
	for (int i = 0; i < n; i++)
		is_mapped |= !nulls[i] && exceeds(l, &elements[i], &nulls[i]);
	if (!is_mapped)
		return value;
	return PointerGetDatum(construct_md_array(elements, nulls, ARR_NDIM(array), ARR_DIMS(array),
											  ARR_LBOUND(array), ARR_ELEMTYPE(array), length,
											  by_value, align));
}

Datum
bifang_value_map(const BifangValueLimits *l, Datum value, bool *isnull)
{
	if (l->n_dims > 0)
		return map_array(l, value, isnull);
	(void) exceeds(l, &value, isnull);
	return value;
}

bool
bifang_value_is_limit(const BifangValueLimits *l, Datum value)
{
	const bool is_timestamp = l->typid == TIMESTAMPOID || l->typid == TIMESTAMPTZOID;

	if (l->how == BF_BAD_VALUE_NULL || l->n_dims > 0)
		return false;
	if (l->typid == DATEOID)
		return DatumGetDateADT(value) == FIRST_DAY || DatumGetDateADT(value) == LAST_DAY;
	if (l->typid == TIMEOID)
		return DatumGetTimeADT(value) == USECS_PER_DAY - l->tick;
	return is_timestamp && !TIMESTAMP_IS_NOEND(DatumGetTimestamp(value)) &&
		   (DatumGetTimestamp(value) == FIRST_DAY * USECS_PER_DAY ||
			DatumGetTimestamp(value) == (LAST_DAY + 1) * USECS_PER_DAY - l->tick ||
			DatumGetTimestamp(value) > PG_INT64_MAX - BIFANG_UNIX_USECS);
}
