/*
 * pg/compute/form.c: see form.h.
 */
#include "pg/compute/form.h"

#include "catalog/pg_type.h"
#include "nodes/nodeFuncs.h"
#include "utils/datum.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"
#include "utils/numeric.h"

#include "pg/convert/in.h"
#include "pg/convert/numeric_out.h"
#include "pg/server/version.h"

BifangForm
bifang_form_numeric(int scale)
{
	if (scale < 0 || scale > BIFANG_FORM_SCALE_MAX)
		return (BifangForm){BF_LANE_BYTES, NUMERICOID, -1, 0};
	return (BifangForm){BF_LANE_INT, NUMERICOID, -1, scale};
}

BifangForm
bifang_form(Oid type, int32 typmod)
{
	BifangForm f = {.type = getBaseTypeAndTypmod(type, &typmod)};
	bool by_value;

	if (f.type == NUMERICOID)
		return bifang_form_numeric(typmod < VARHDRSZ ? -1 : (typmod - VARHDRSZ) & 0x7ff);
	get_typlenbyval(f.type, &f.length, &by_value);
	f.kind = f.type == FLOAT4OID || f.type == FLOAT8OID ? BF_LANE_FLOAT
			 : by_value									? BF_LANE_INT
														: BF_LANE_BYTES;
	return f;
}

int
bifang_numeric_scale(Datum numeric)
{
	Numeric n = DatumGetNumeric(numeric);

	if (numeric_is_nan(n) || numeric_is_inf(n))
		return -1;
	return DatumGetInt32(DirectFunctionCall1(numeric_scale, NumericGetDatum(n)));
}

Datum
bifang_numeric_of(bf_i128 unscaled, int scale)
{
	void *numeric = palloc(BIFANG_NUMERIC_BYTES);

	Assert(scale >= 0 && scale <= 2 * BIFANG_FORM_SCALE_MAX);
	if (unscaled == (int64) unscaled)
		bifang_numeric_i64(numeric, (int64) unscaled, scale);
	else
		bifang_numeric_i128(numeric, unscaled, scale);
	return PointerGetDatum(numeric);
}

bool
bifang_form_cell(const BifangForm *f, NullableDatum d, BfCell *out)
{
	*out = (BfCell){.is_null = d.isnull};
	if (d.isnull)
		return true;
	if (f->kind == BF_LANE_FLOAT)
		out->v.f = f->type == FLOAT4OID ? DatumGetFloat4(d.value) : DatumGetFloat8(d.value);
	else if (f->kind == BF_LANE_BYTES && f->length == -1)
	{
		struct varlena *v = PG_DETOAST_DATUM_PACKED(d.value);

		out->v.view = (BfView){(const uint8 *) VARDATA_ANY(v), VARSIZE_ANY_EXHDR(v)};
	}
	else if (f->kind == BF_LANE_BYTES)
		out->v.view = (BfView){(const uint8 *) DatumGetPointer(d.value),
							   datumGetSize(d.value, false, f->length)};
	else if (f->type == NUMERICOID)
	{
		bf_i128 unscaled;
		const char *why;

		if (bifang_numeric_scale(d.value) != f->scale ||
			!bifang_numeric_unscaled(d.value, 18, f->scale, &unscaled, &why))
			return false;
		out->v.i = (int64) unscaled;
	}
	else
		out->v.i = f->length == 2	? DatumGetInt16(d.value)
				   : f->length == 4 ? DatumGetInt32(d.value)
									: DatumGetInt64(d.value);
	return true;
}

static Datum
bytes_datum(const BifangForm *f, BfView v)
{
	Size header = f->length == -1 ? VARHDRSZ : 0;
	char *p = palloc(header + v.len);

	Assert(f->length < 0 || v.len == (uint32) f->length);
	if (header > 0)
		SET_VARSIZE(p, header + v.len);
	if (v.len > 0)
		memcpy(p + header, v.ptr, v.len);
	return PointerGetDatum(p);
}

NullableDatum
bifang_form_datum(const BifangForm *f, BfCell cell)
{
	NullableDatum d = {.isnull = cell.is_null};

	if (cell.is_null)
		return d;
	if (f->kind == BF_LANE_BYTES)
		d.value = bytes_datum(f, cell.v.view);
	else if (f->kind == BF_LANE_FLOAT)
		d.value =
			f->type == FLOAT4OID ? Float4GetDatum((float) cell.v.f) : Float8GetDatum(cell.v.f);
	else
		d.value =
			f->type == NUMERICOID ? bifang_numeric_of(cell.v.i, f->scale) : Int64GetDatum(cell.v.i);
	return d;
}

bool
bifang_form_equates(const BifangForm *f, Oid collation)
{
	switch (f->type)
	{
		case BOOLOID:
		case INT2OID:
		case INT4OID:
		case INT8OID:
		case FLOAT4OID:
		case FLOAT8OID:
		case DATEOID:
		case TIMEOID:
		case TIMESTAMPOID:
		case TIMESTAMPTZOID:
		case UUIDOID:
		case BYTEAOID: return true;
		case NUMERICOID: return f->kind == BF_LANE_INT;
		case TEXTOID:
		case VARCHAROID: return OidIsValid(collation) && get_collation_isdeterministic(collation);
		default: return false;
	}
}

/* All values of a char(n) are padded alike. */
bool
bifang_equal_by_bits(const BifangForm *f, const Node *e, Oid collation)
{
	if (f->type == BPCHAROID && exprTypmod(e) >= VARHDRSZ)
		return bifang_form_equates(&(BifangForm){.type = TEXTOID}, collation);
	return f->kind != BF_LANE_FLOAT && (bifang_form_equates(f, collation) || type_is_enum(f->type));
}

bool
bifang_form_orders(const BifangForm *f, Oid collation)
{
	return bifang_form_equates(f, collation) &&
		   ((f->type != TEXTOID && f->type != VARCHAROID) || bifang_collation_is_c(collation));
}
