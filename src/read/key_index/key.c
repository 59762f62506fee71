/*
 * read/key_index/key.c: see key.h.
 */
#include "read/key_index/key.h"

#include <string.h>

#include "read/readers/ledger_keys.h"

#define INTEGER_BYTES_MAX 16
#define FORMAT_FACTOR 1000003

bool
bf_pk_supports_type(BfType type)
{
	return type.kind == BF_KIND_BOOL || bf_exec_can_be_key(type);
}

int32_t
bf_pk_class(BfType type)
{
	BfKind kind = type.kind == BF_KIND_INT32 ? BF_KIND_INT64 : type.kind;

	return (int32_t) kind * 256 + (kind == BF_KIND_DECIMAL ? type.scale : 0);
}

bool
bf_pk_resolve(const BfSchema *schema, const int32_t *ids, int32_t n, int32_t *fields,
			  int64_t *format)
{
	uint64_t hash = BF_PK_VERSION;

	for (int32_t i = 0; i < n; i++)
	{
		const int32_t f = bf_schema_find_id(schema, ids[i]);

		if (f < 0 || !bf_pk_supports_type(schema->fields[f].type))
			return false;
		fields[i] = f;
		hash = hash * FORMAT_FACTOR + (uint64_t) ids[i];
		hash = hash * FORMAT_FACTOR + (uint64_t) bf_pk_class(schema->fields[f].type);
	}
	*format = (int64_t) hash;
	return true;
}

static BfStatus
append_integer(BfBuffer *key, bf_i128 value, BfError *err)
{
	uint8_t bytes[1 + INTEGER_BYTES_MAX];
	int n = 0;

	for (bf_i128 rest = value < 0 ? ~value : value; rest != 0; rest >>= 8)
		n++;
	bytes[0] = (uint8_t) (value < 0 ? 0x7f - n : 0x80 + n);
	for (int i = 0; i < n; i++)
		bytes[n - i] = (uint8_t) (value >> (8 * i));
	return bf_buffer_append(key, bytes, (size_t) n + 1, err);
}

BfStatus
bf_pk_append(BfBuffer *key, const BfValue *v, BfError *err)
{
	BF_NEVER(err, v->is_null || !bf_pk_supports_type(v->type));
	switch (bf_type_storage(v->type))
	{
		case BF_STORE_U8: return append_integer(key, v->v.u8 != 0, err);
		case BF_STORE_I32: return append_integer(key, v->v.i32, err);
		case BF_STORE_I64: return append_integer(key, v->v.i64, err);
		case BF_STORE_I128: return append_integer(key, v->v.i128, err);
		default: break;
	}
	BF_TRY(bf_buffer_uvarint(key, v->v.view.len, err));
	return v->v.view.len == 0 ? BF_OK : bf_buffer_append(key, v->v.view.ptr, v->v.view.len, err);
}

int
bf_pk_compare(const BfPkKey *a, const BfPkKey *b)
{
	int order = memcmp(a->bytes, b->bytes, a->len < b->len ? a->len : b->len);

	return order != 0 ? order : a->len - b->len;
}

BfStatus
bf_pk_encode(BfBuffer *key, const BfValue *values, int32_t n, bool *is_whole, BfError *err)
{
	key->len = 0;
	*is_whole = false;
	for (int32_t i = 0; i < n; i++)
	{
		if (values[i].is_null)
			return BF_OK;
		BF_TRY(bf_pk_append(key, &values[i], err));
	}
	*is_whole = true;
	return BF_OK;
}
