/*
 * pg/expr/compute/form.c: see form.h.
 */
#include "pg/expr/compute/form.h"

#include "catalog/pg_type.h"
#include "nodes/nodeFuncs.h"
#include "utils/array.h"
#include "utils/datum.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"

#include "pg/convert/jsonb_out.h"
#include "pg/expr/compute/internal.h"
#include "engine/compute/numeric.h"
#include "vec/server_numeric.h"
#include "access/tupmacs.h"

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
	f.is_array = f.length == -1 && type_is_array(f.type);
	f.kind = f.type == FLOAT4OID || f.type == FLOAT8OID ? BF_LANE_FLOAT
			 : by_value									? BF_LANE_INT
														: BF_LANE_BYTES;
	return f;
}

static BfView
text_of_jsonb(Datum d)
{
	const char *text = DatumGetCString(DirectFunctionCall1(jsonb_out, d));

	return (BfView){(const uint8 *) text, (uint32) strlen(text)};
}

/* Equal arrays get equal bytes. They differ if an array has kept the bitmap of NULLs that it lost.
 */
static BfView
view_of_array(Datum d)
{
	const BfView bytes = bifang_view_of_varlena(d);
	ArrayType *old;
	ArrayType *array;
	Size head;

	if (bf_array_read(NULL, bytes).bitmap == NULL)
		return bytes;
	old = DatumGetArrayTypeP(d);
	if (array_contains_nulls(old))
		return bytes;
	head = ARR_OVERHEAD_NONULLS(ARR_NDIM(old));
	array = memcpy(palloc(ARR_SIZE(old)), old, head);
	array->dataoffset = 0;
	memcpy(ARR_DATA_PTR(array), ARR_DATA_PTR(old), ARR_SIZE(old) - ARR_DATA_OFFSET(old));
	SET_VARSIZE(array, head + ARR_SIZE(old) - ARR_DATA_OFFSET(old));
	return bifang_view_of_varlena(PointerGetDatum(array));
}

int
bifang_numeric_scale(Datum numeric)
{
	return bf_numeric_scale(bifang_view_of_varlena(numeric));
}

static Datum
numeric_of(bf_i128 unscaled, int scale)
{
	void *numeric = palloc(BF_SERVER_NUMERIC_BYTES);

	Assert(scale >= 0 && scale <= 2 * BIFANG_FORM_SCALE_MAX);
	if (unscaled == (int64) unscaled)
		bf_server_numeric_i64(numeric, (int64) unscaled, scale);
	else
		bf_server_numeric_i128(numeric, unscaled, scale);
	return PointerGetDatum(numeric);
}

bool
bifang_form_cell(const BifangForm *f, NullableDatum d, BfCell *out)
{
	*out = (BfCell){.is_null = d.isnull};
	if (d.isnull)
		return true;
	if (f->as_text)
		out->v.view = text_of_jsonb(d.value);
	else if (f->kind == BF_LANE_FLOAT)
		out->v.f = f->type == FLOAT4OID ? DatumGetFloat4(d.value) : DatumGetFloat8(d.value);
	else if (f->kind == BF_LANE_BYTES && f->length == -1)
		out->v.view = f->is_array ? view_of_array(d.value) : bifang_view_of_varlena(d.value);
	else if (f->kind == BF_LANE_BYTES)
		out->v.view = (BfView){(const uint8 *) DatumGetPointer(d.value),
							   datumGetSize(d.value, false, f->length)};
	else if (f->type == NUMERICOID)
	{
		const BfView numeric = bifang_view_of_varlena(d.value);

		out->v.i = bf_numeric_unscale(numeric, f->scale);
		return bf_numeric_scale(numeric) == f->scale && !bf_numeric_overflows(out->v.i);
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
	if (f->as_text)
		d.value = bifang_jsonb_of_text(cell.v.view);
	else if (f->kind == BF_LANE_BYTES)
		d.value = bytes_datum(f, cell.v.view);
	else if (f->kind == BF_LANE_FLOAT)
		d.value =
			f->type == FLOAT4OID ? Float4GetDatum((float) cell.v.f) : Float8GetDatum(cell.v.f);
	else
		d.value = f->type == NUMERICOID ? numeric_of(cell.v.i, f->scale) : Int64GetDatum(cell.v.i);
	return d;
}

BifangField
bifang_field_of(const Node *e)
{
	return (BifangField){exprType(e), exprTypmod(e), exprCollation(e),
						 bifang_form(exprType(e), exprTypmod(e))};
}

void
bifang_field_cells(const BifangField *f, NullableDatum d, BfCell *cells)
{
	BfView numeric;

	if (!bifang_form_is_scaled(&f->form))
	{
		if (f->form.members != NULL)
			bifang_document_cells(f->form.members, d, cells);
		else
			(void) bifang_form_cell(&f->form, d, cells);
		return;
	}
	for (int32 i = 0; i < bifang_field_lanes(f); i++)
		cells[i] = (BfCell){.is_null = true};
	if (d.isnull)
		return;
	numeric = bifang_view_of_varlena(d.value);
	cells[0] = (BfCell){.v.i = bf_numeric_unscale(numeric, f->form.scale)};
	if (bf_numeric_overflows(cells[0].v.i))
		cells[1] = (BfCell){.v.view = numeric};
	if (f->ragged)
		cells[2] = (BfCell){.v.i = Max(bf_numeric_scale(numeric), 0)};
}

NullableDatum
bifang_field_datum(const BifangField *f, const BfLane *lanes, int32 row)
{
	const BfCell cell = bf_lane_cell(&lanes[f->lane], row);
	Datum numeric;

	if (f->form.members != NULL)
		return bifang_document_datum(f->form.members, lanes + f->lane, row);
	if (cell.is_null || !bifang_form_is_scaled(&f->form))
		return bifang_form_datum(&f->form, cell);
	numeric = bf_numeric_overflows(cell.v.i)
				  ? bytes_datum(&f->form, bf_lane_view(&lanes[f->lane + 1], row))
				  : numeric_of(cell.v.i, f->form.scale);
	if (f->ragged)
		numeric = DirectFunctionCall2(numeric_round, numeric,
									  Int32GetDatum((int32) lanes[f->lane + 2].data.ints[row]));
	return (NullableDatum){numeric, false};
}

BfArrayLayout
bifang_array_layout(Oid element)
{
	BfArrayLayout layout = {element, bifang_form(getBaseType(element), -1).kind};
	bool by_value;
	char alignment;

	get_typlenbyvalalign(element, &layout.length, &by_value, &alignment);
	layout.alignment = (int16) att_align_nominal(1, alignment);
	return layout;
}
