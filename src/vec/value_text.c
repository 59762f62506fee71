/*
 * vec/value_text.c: see value_text.h.
 */
#include "vec/value_text.h"

#include <stdio.h>

#include "base/text.h"

_Static_assert(BF_ISO_BYTES >= BF_DECIMAL_TEXT_BYTES && BF_ISO_BYTES >= BF_UUID_TEXT_BYTES,
			   "one size has room for each text");

size_t
bf_value_text_bytes(const BfValue *v)
{
	return v->type.kind == BF_KIND_BINARY || v->type.kind == BF_KIND_FIXED
			   ? sizeof "\\x" + (size_t) v->v.view.len * 2
			   : BF_ISO_BYTES;
}

static void
put_bytes(BfView bytes, char *out)
{
	*out++ = '\\';
	*out++ = 'x';
	for (uint32_t i = 0; i < bytes.len; i++)
	{
		*out++ = "0123456789abcdef"[bytes.ptr[i] >> 4];
		*out++ = "0123456789abcdef"[bytes.ptr[i] & 15];
	}
	*out = '\0';
}

bool
bf_value_text(const BfValue *v, char *out)
{
	const BfStorage storage = bf_type_storage(v->type);

	switch (v->type.kind)
	{
		case BF_KIND_BOOL: snprintf(out, BF_ISO_BYTES, "%s", v->v.u8 ? "true" : "false"); break;
		case BF_KIND_INT32: bf_decimal_text(out, v->v.i32, 0); break;
		case BF_KIND_INT64: bf_decimal_text(out, v->v.i64, 0); break;
		case BF_KIND_UUID: bf_uuid_text(out, v->v.view.ptr); break;
		case BF_KIND_DECIMAL:
			bf_decimal_text(out, storage == BF_STORE_I64 ? v->v.i64 : v->v.i128, v->type.scale);
			break;
		case BF_KIND_BINARY:
		case BF_KIND_FIXED: put_bytes(v->v.view, out); break;
		default:
			return (storage == BF_STORE_I32 || storage == BF_STORE_I64) &&
				   bf_iso_text(v->type.kind, storage == BF_STORE_I32 ? v->v.i32 : v->v.i64, out,
							   BF_ISO_BYTES);
	}
	return true;
}
