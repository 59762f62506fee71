/*
 * vec/packed.c: see packed.h.
 */
#include "vec/packed.h"

#include <math.h>

#define KEY_MIDDLE 128

/* ---- keys ---- */

static BfStatus
key_of_integer(BfBuffer *out, bf_i128 value, BfError *err)
{
	uint8_t bytes[1 + sizeof value];
	int n = 0;

	for (bf_i128 rest = value < 0 ? ~value : value; rest != 0; rest >>= 8)
		n++;
	BF_ASSERT((size_t) n < sizeof bytes);
	bytes[0] = (uint8_t) (value < 0 ? KEY_MIDDLE - 1 - n : KEY_MIDDLE + n);
	for (int i = 0; i < n; i++)
		bytes[n - i] = (uint8_t) ((bf_u128) value >> (8 * i));
	return bf_buffer_append(out, bytes, 1 + (size_t) n, err);
}

static BfStatus
key_of_float(BfBuffer *out, double value, BfError *err)
{
	int64_t bits = INT64_MAX;

	if (!isnan(value))
		memcpy(&bits, &value, sizeof bits);
	return key_of_integer(out, bits < 0 ? bits ^ INT64_MAX : bits, err);
}

static BfStatus
key_of_bytes(BfBuffer *out, BfView v, BfError *err)
{
	BF_TRY(bf_buffer_reserve(out, 2 * (size_t) v.len + 3, err));
	out->data[out->len++] = KEY_MIDDLE;
	for (uint32_t i = 0; i < v.len; i++)
	{
		out->data[out->len++] = v.ptr[i];
		if (v.ptr[i] == 0)
			out->data[out->len++] = UINT8_MAX;
	}
	out->data[out->len++] = 0;
	out->data[out->len++] = 0;
	BF_ASSERT(out->len <= out->cap);
	return BF_OK;
}

static BfStatus
key_ascending(BfBuffer *out, const BfValue *v, BfError *err)
{
	switch (bf_type_storage(v->type))
	{
		case BF_STORE_U8: return key_of_integer(out, v->v.u8, err);
		case BF_STORE_I32: return key_of_integer(out, v->v.i32, err);
		case BF_STORE_I64: return key_of_integer(out, v->v.i64, err);
		case BF_STORE_I128: return key_of_integer(out, v->v.i128, err);
		case BF_STORE_F32: return key_of_float(out, (double) v->v.f32, err);
		case BF_STORE_F64: return key_of_float(out, v->v.f64, err);
		case BF_STORE_VIEW: return key_of_bytes(out, v->v.view, err);
		case BF_STORE_NONE:
		case BF_STORE_NESTED:
		case BF_STORE_COUNT: break;
	}
	BF_FAIL(err, BF_ERR_UNSUPPORTED, "nested values have no order");
}

BfStatus
bf_packed_key(BfBuffer *out, const BfValue *v, bool descending, bool nulls_first, BfError *err)
{
	size_t start = out->len;

	if (v->is_null)
		return bf_buffer_u8(out, nulls_first ? 0 : UINT8_MAX, err);
	BF_TRY(key_ascending(out, v, err));
	for (size_t i = start; descending && i < out->len; i++)
		out->data[i] ^= UINT8_MAX;
	BF_ASSERT(out->data[start] != 0 && out->data[start] != UINT8_MAX);
	return BF_OK;
}

/* ---- rows to bytes ---- */

static BfStatus
put_present(BfBuffer *out, const void *bytes, size_t n, BfError *err)
{
	if (out->cap - out->len <= n)
		BF_TRY(bf_buffer_reserve(out, 1 + n, err));
	out->data[out->len] = 1;
	memcpy(out->data + out->len + 1, bytes, n);
	out->len += 1 + n;
	return BF_OK;
}

static BfStatus
pack_value(BfBuffer *out, const BfVector *v, int32_t row, BfError *err)
{
	int32_t first = v->form == BF_VEC_CONST ? 0 : row, end = first + 1, count;
	BfValue value;

	if (!bf_vector_get(v, row, &value))
		return bf_buffer_u8(out, 0, err);
	if (v->storage == BF_STORE_VIEW)
	{
		BF_TRY(put_present(out, &value.v.view.len, sizeof value.v.view.len, err));
		return bf_buffer_append(out, value.v.view.ptr, value.v.view.len, err);
	}
	if (v->storage != BF_STORE_NESTED)
		return put_present(out, &value.v, bf_storage_size(v->storage), err);
	if (v->type.kind != BF_KIND_STRUCT)
		bf_vector_items(v, row, &first, &end);
	BF_ASSERT(first <= end);
	count = end - first;
	BF_TRY(put_present(out, &count, v->type.kind == BF_KIND_STRUCT ? 0 : sizeof count, err));
	for (int32_t i = first; i < end; i++)
		for (int32_t c = 0; c < v->n_children; c++)
			BF_TRY(pack_value(out, &v->children[c], i, err));
	return BF_OK;
}

BfStatus
bf_packed_row(BfBuffer *out, const BfBatch *b, int32_t row, BfError *err)
{
	BF_ASSERT(row >= 0 && row < b->n_rows);
	for (int32_t c = 0; c < b->n_cols; c++)
		BF_TRY(pack_value(out, &b->cols[c], row, err));
	return BF_OK;
}

/* ---- bytes to rows ---- */

static void
clear_vectors(BfVector *vectors, int32_t n)
{
	for (int32_t i = 0; i < n; i++)
	{
		bf_vector_restore(&vectors[i]);
		clear_vectors(vectors[i].children, vectors[i].n_children);
	}
}

void
bf_packed_clear(BfBatch *b)
{
	b->n_rows = 0;
	clear_vectors(b->cols, b->n_cols);
}

static BfStatus
grow_vector(BfArena *a, BfVector *v, BfError *err)
{
	const BfVector old = *v;
	size_t n = (size_t) old.n;

	BF_ASSERT(old.n == old.capacity && old.n % 64 == 0);
	BF_TRY(bf_vector_reserve(a, v, old.n + 1, err));
	v->n = old.n;
	memcpy(v->validity, old.validity, n / 8);
	if (old.data.raw != NULL)
		memcpy(v->data.raw, old.data.raw, n * bf_storage_size(v->storage));
	if (old.offsets != NULL)
		memcpy(v->offsets, old.offsets, (n + 1) * sizeof *v->offsets);
	return BF_OK;
}

static uint32_t
take_count(const uint8_t **at)
{
	*at += sizeof(uint32_t);
	return bf_load32le(*at - sizeof(uint32_t));
}

/* `there` is false for members of a NULL struct, which have a place and no bytes. */
static BfStatus
unpack_value(BfArena *a, BfVector *v, const uint8_t **at, bool there, BfError *err)
{
	bool valid = there && *(*at)++ != 0;
	size_t size = bf_storage_size(v->storage);
	int32_t row = v->n, items = 1;

	if (row == v->capacity)
		BF_TRY(grow_vector(a, v, err));
	v->n++;
	if (!valid)
		bf_validity_set(v->validity, row, false);
	if (v->storage == BF_STORE_VIEW)
	{
		uint32_t len = valid ? take_count(at) : 0;

		v->data.view[row] = (BfView){valid ? *at : NULL, len};
		*at += len;
	}
	else if (v->offsets != NULL)
	{
		items = valid ? (int32_t) take_count(at) : 0;
		v->offsets[row + 1] = v->offsets[row] + items;
	}
	else if (valid && size > 0)
	{
		memcpy(v->data.u8 + (size_t) row * size, *at, size);
		*at += size;
	}
	for (int32_t i = 0; i < items; i++)
		for (int32_t c = 0; c < v->n_children; c++)
			BF_TRY(unpack_value(a, &v->children[c], at, valid, err));
	return BF_OK;
}

BfStatus
bf_packed_append(BfArena *a, BfBatch *b, const uint8_t *row, BfError *err)
{
	BF_ASSERT(b->n_rows < BF_BATCH_ROWS && b->selected == NULL);
	for (int32_t c = 0; c < b->n_cols; c++)
		BF_TRY(unpack_value(a, &b->cols[c], &row, true, err));
	b->n_rows++;
	return BF_OK;
}
