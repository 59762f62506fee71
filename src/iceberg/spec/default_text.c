/*
 * Defaults without parts as JSON: the reverse of default_value.c, which has the forms. What that
 * would not read back as the same value is not written.
 */
#include "iceberg/spec/internal.h"
#include "vec/iso.h"

static BfStatus
hex_json(BfArena *a, BfView bytes, json_t **out, BfError *err)
{
	char *text;

	BF_NEW(a, text, (size_t) bytes.len * 2 + 1, err);
	for (size_t i = 0; i < bytes.len; i++)
		snprintf(text + 2 * i, 3, "%02X", bytes.ptr[i]);
	*out = json_string(text);
	return BF_OK;
}

/* NULL where JSON has nothing for it. */
static json_t *
value_json(const BfValue *v)
{
	const BfStorage storage = bf_type_storage(v->type);
	char text[BF_ISO_BYTES];

	_Static_assert(BF_ISO_BYTES >= BF_DECIMAL_TEXT_BYTES, "room for each of the texts");
	switch (v->type.kind)
	{
		case BF_KIND_BOOL: return json_boolean(v->v.u8);
		case BF_KIND_INT32: return json_integer(v->v.i32);
		case BF_KIND_INT64: return json_integer(v->v.i64);
		case BF_KIND_FLOAT32: return json_real(v->v.f32);
		case BF_KIND_FLOAT64: return json_real(v->v.f64);
		case BF_KIND_STRING: return json_stringn((const char *) v->v.view.ptr, v->v.view.len);
		case BF_KIND_UUID: bf_uuid_text(text, v->v.view.ptr); return json_string(text);
		case BF_KIND_DECIMAL:
			bf_decimal_text(text, storage == BF_STORE_I64 ? v->v.i64 : v->v.i128, v->type.scale);
			return json_string(text);
		case BF_KIND_DATE:
		case BF_KIND_TIME:
		case BF_KIND_TIMESTAMP:
		case BF_KIND_TIMESTAMPTZ:
			return bf_iso_text(v->type.kind, storage == BF_STORE_I32 ? v->v.i32 : v->v.i64, text,
							   sizeof text)
					   ? json_string(text)
					   : NULL;
		default: return NULL;
	}
}

BfStatus
bfi_default_json(BfArena *a, const BfField *f, const BfValue *value, json_t **out, BfError *err)
{
	BfStatus status = BF_ERR_CORRUPT;
	BfValue back;

	BF_ASSERT(!value->is_null);
	if (f->type.kind == BF_KIND_BINARY)
		BF_TRY(hex_json(a, value->v.view, out, err));
	else
		*out = value_json(value);
	if (*out != NULL)
	{
		BF_TRY(bfi_json_own(a, *out, err));
		status = bfi_default_value(a, *out, f, &back, err);
	}
	if (status == BF_ERR_CORRUPT || (status == BF_OK && bf_value_compare(&back, value) != 0))
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"Iceberg has no way to write the default of column \"%.100s\"", f->name);
	return status;
}
