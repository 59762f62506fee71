/*
 * Rows of batches to Avro binary, the reverse of row_decode.c: what a ledger's entries hold.
 * What follows from a field's type is found once for all rows.
 */
#include "avro/rows.h"

/* Branch byte, and the longest value of fixed size. */
#define SMALL_BYTES_MAX 24
#define INLINED inline __attribute__((always_inline))

_Static_assert(SMALL_BYTES_MAX >= 1 + sizeof(bf_i128) && SMALL_BYTES_MAX >= 1 + 10,
			   "a branch and the largest decimal or long");

typedef struct Column
{
	const BfField *field;
	const BfVector *vector;
	const BfVector *values; /* the vector, or its dictionary */
	BfiRowType type;
	bool plain;				 /* flat, and without a NULL among the rows of the batch */
	bf_i128 limit;			 /* decimals are below it */
	struct Column *children; /* NULL: not nested, or a vector of nothing but NULLs without any */
} Column;

static BfStatus
prepare(BfArena *a, const BfField *f, const BfVector *v, Column *c, BfError *err)
{
	*c = (Column){.field = f, .vector = v, .values = v->form == BF_VEC_DICT ? v->dict : v};
	BF_TRY(bfi_row_type(f->type, &c->type, err));
	BF_NEVER(err,
			 v->storage != BF_STORE_NONE && v->storage != bf_type_storage(bf_vector_type(f->type)));
	if (f->type.kind == BF_KIND_DECIMAL)
		c->limit = bf_power_of_ten(f->type.precision);
	if (v->storage != BF_STORE_NESTED || v->n_children != f->n_children)
		return BF_OK;
	BF_NEW_RAW(a, c->children, f->n_children, err);
	for (int32_t i = 0; i < f->n_children; i++)
		BF_TRY(prepare(a, &f->children[i], &v->children[i], &c->children[i], err));
	return BF_OK;
}

static INLINED BfStatus
make_room(BfBuffer *out, size_t bytes, BfError *err)
{
	return BF_LIKELY(bytes <= out->cap - out->len) ? BF_OK : bf_buffer_reserve(out, bytes, err);
}

/* Big-endian two's complement. All 16 bytes are stored, those that count first. */
static INLINED BfStatus
encode_decimal(const Column *c, bf_i128 value, BfBuffer *out, BfError *err)
{
	bf_u128 bits = (bf_u128) value << (128 - 8 * c->type.size);

	BF_ASSERT(c->type.size == bfi_decimal_bytes(c->field->type.precision));
	if (value >= c->limit || value <= -c->limit)
		BF_FAIL(err, BF_ERR_VALUE, "value has more than %d digits", c->field->type.precision);
	bf_store64be(out->data + out->len, (uint64_t) (bits >> 64));
	bf_store64be(out->data + out->len + 8, (uint64_t) bits);
	out->len += (size_t) c->type.size;
	return BF_OK;
}

static INLINED BfStatus
encode_view(const Column *c, BfView view, BfBuffer *out, BfError *err)
{
	if (c->type.code == BFI_ROW_BYTES)
		out->len += bf_put_uvarint(out->data + out->len, bf_zigzag(view.len));
	else if (view.len != (uint32_t) c->type.size)
		BF_FAIL(err, BF_ERR_VALUE, "value has %u bytes, the column's type has %d", view.len,
				c->type.size);
	BF_TRY(make_room(out, view.len, err));
	if (view.len > 0)
		memcpy(out->data + out->len, view.ptr, view.len);
	out->len += view.len;
	return BF_OK;
}

static INLINED BfStatus encode_columns(const Column *columns, int32_t n, int32_t row, BfBuffer *out,
									   int32_t *failed, BfError *err);

/* A struct is one row of its children, a list or map a block of them. */
static __attribute__((noinline)) BfStatus
encode_nested(const Column *c, int32_t at, BfBuffer *out, BfError *err)
{
	bool array = c->field->type.kind != BF_KIND_STRUCT;
	int32_t first = at, end = at + 1;
	int32_t failed;

	BF_NEVER(err, c->children == NULL);
	if (array)
		bf_vector_items(c->vector, at, &first, &end);
	if (array && end > first)
		BF_TRY(bf_buffer_varint(out, end - first, err));
	for (int32_t row = first; row < end; row++)
		BF_TRY(encode_columns(c->children, c->field->n_children, row, out, &failed, err));
	return array ? bf_buffer_varint(out, 0, err) : BF_OK;
}

/* Element i of the values; SMALL_BYTES_MAX bytes are reserved. */
static INLINED BfStatus
encode_value(const Column *c, size_t i, BfBuffer *out, BfError *err)
{
	const BfVector *v = c->values;
	uint8_t *p = out->data + out->len;

	BF_ASSERT(out->cap - out->len >= SMALL_BYTES_MAX - 1);
	switch (c->type.code)
	{
		case BFI_ROW_NULL: break;
		case BFI_ROW_BOOL:
			*p = v->data.u8[i] != 0;
			out->len += 1;
			break;
		case BFI_ROW_INT: out->len += bf_put_uvarint(p, bf_zigzag(v->data.i32[i])); break;
		case BFI_ROW_LONG: out->len += bf_put_uvarint(p, bf_zigzag(v->data.i64[i])); break;
		case BFI_ROW_FLOAT:
			memcpy(p, &v->data.f32[i], 4);
			out->len += 4;
			break;
		case BFI_ROW_DOUBLE:
			memcpy(p, &v->data.f64[i], 8);
			out->len += 8;
			break;
		case BFI_ROW_BYTES:
		case BFI_ROW_FIXED: return encode_view(c, v->data.view[i], out, err);
		case BFI_ROW_DECIMAL64: return encode_decimal(c, v->data.i64[i], out, err);
		case BFI_ROW_DECIMAL128: return encode_decimal(c, v->data.i128[i], out, err);
		case BFI_ROW_RECORD:
		case BFI_ROW_ARRAY: return encode_nested(c, (int32_t) i, out, err);
	}
	return BF_OK;
}

static INLINED BfStatus
encode_field(const Column *c, int32_t row, BfBuffer *out, BfError *err)
{
	const BfVector *v = c->vector;
	size_t at = (size_t) row;
	bool null = false;

	BF_ASSERT(v->form != BF_VEC_DICT || v->codes[row] < (uint32_t) v->dict->n);
	if (!c->plain)
	{
		if (c->type.code == BFI_ROW_NULL)
			return BF_OK;
		at = v->form == BF_VEC_CONST ? 0 : at;
		null = v->storage == BF_STORE_NONE || !bf_valid(v->validity, (int32_t) at);
		at = v->form == BF_VEC_DICT ? v->codes[row] : at;
	}
	BF_TRY(make_room(out, SMALL_BYTES_MAX, err));
	if (!c->field->required)
		out->data[out->len++] = null ? 0 : 2;
	else if (null)
		BF_FAIL(err, BF_ERR_VALUE, "NULL in a required column");
	if (null)
		return BF_OK;
	return encode_value(c, at, out, err);
}

static INLINED BfStatus
encode_columns(const Column *columns, int32_t n, int32_t row, BfBuffer *out, int32_t *failed,
			   BfError *err)
{
	for (int32_t i = 0; i < n; i++)
		if (BF_UNLIKELY(encode_field(&columns[i], row, out, err) != BF_OK))
		{
			*failed = i;
			return err->code;
		}
	return BF_OK;
}

BfStatus
bf_avro_encode_rows(BfArena *a, const BfSchema *schema, const BfBatch *batch, const int32_t *rows,
					int32_t n_rows, BfView *values, BfError *err)
{
	Column *columns;
	BfBuffer *out;
	int32_t failed = 0;
	size_t at = 0;

	BF_NEVER(err, batch->n_cols != schema->n_fields || n_rows < 0 || n_rows > batch->n_rows);
	BF_NEW_RAW(a, columns, schema->n_fields, err);
	for (int32_t i = 0; i < schema->n_fields; i++)
	{
		const BfVector *v = &batch->cols[i];

		if (prepare(a, &schema->fields[i], v, &columns[i], err) != BF_OK)
			return bf_error_column(err, schema->fields[i].name);
		columns[i].plain =
			v->form == BF_VEC_FLAT && v->storage != BF_STORE_NONE &&
			(v->validity == NULL || bf_validity_count(v->validity, batch->n_rows) == batch->n_rows);
	}
	BF_TRY(bf_buffer_new(a, BF_AVRO_ENCODED_BYTES_MAX, &out, err));
	/* A guess, and a place for rows without bytes. */
	BF_TRY(bf_buffer_reserve(out, 1 + 8 * (size_t) n_rows * (size_t) schema->n_fields, err));
	for (int32_t i = 0; i < n_rows; i++)
	{
		int32_t row = rows != NULL ? rows[i] : i;
		size_t start = out->len;

		BF_ASSERT(row >= 0 && row < batch->n_rows);
		if (encode_columns(columns, schema->n_fields, row, out, &failed, err) != BF_OK)
			return bf_error_column(err, schema->fields[failed].name);
		values[i].len = (uint32_t) (out->len - start);
	}
	/* The buffer moves no more. */
	for (int32_t i = 0; i < n_rows; at += values[i++].len)
		values[i].ptr = out->data + at;
	BF_ASSERT(at == out->len);
	return BF_OK;
}
