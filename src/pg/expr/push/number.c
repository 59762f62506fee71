/*
 * pg/expr/push/number.c: the types, values and casts of numbers; see internal.h.
 */
#include "pg/expr/push/internal.h"

#include "catalog/pg_type_d.h"
#include "utils/fmgroids.h"
#include "utils/fmgrprotos.h"

bool
bifang_push_is_number(Oid t)
{
	return t == INT2OID || t == INT4OID || t == INT8OID || t == NUMERICOID || t == FLOAT4OID ||
		   t == FLOAT8OID;
}

BfFloor
bifang_push_floor(Oid type, Datum value, int scale)
{
	switch (type)
	{
		case INT2OID: return bf_floor_of_int(DatumGetInt16(value), scale);
		case INT4OID: return bf_floor_of_int(DatumGetInt32(value), scale);
		case INT8OID: return bf_floor_of_int(DatumGetInt64(value), scale);
		case FLOAT4OID: return bf_floor_of_double((double) DatumGetFloat4(value));
		case FLOAT8OID: return bf_floor_of_double(DatumGetFloat8(value));
		default:
			return bf_floor_of_text(DatumGetCString(DirectFunctionCall1(numeric_out, value)),
									scale);
	}
}

bool
bifang_push_is_exact_cast(Oid fn)
{
	switch (fn)
	{
		case F_INT4_INT2:
		case F_INT8_INT2:
		case F_INT8_INT4:
		case F_NUMERIC_INT2:
		case F_NUMERIC_INT4:
		case F_NUMERIC_INT8:
		case F_FLOAT8_INT2:
		case F_FLOAT8_INT4:
		case F_FLOAT4_INT2:
		case F_FLOAT8_FLOAT4:
		case F_TIMESTAMP_DATE: return true;
		default: return false;
	}
}
