/*
 * vec/column_block_unpack.c: makes vectors of packed columns; see column_block.h.
 */
#include "vec/column_block.h"

#include "kernels/kernels.h"

_Static_assert(sizeof(BfPackedHeader) == 32, "the layout of a packed column");

static const BfPackedHeader *
header_of(const BfUnpacker *u)
{
	return (const BfPackedHeader *) (const void *) u->bytes;
}

static const uint8_t *
values_of(const BfUnpacker *u)
{
	const BfPackedHeader *h = header_of(u);

	return u->bytes + sizeof *h + (h->n_nulls > 0 ? h->n_rows / 8 : 0);
}

BfStatus
bf_unpacker_init(BfArena *a, BfUnpacker *u, BfError *err)
{
	*u = (BfUnpacker){0};
	BF_NEW_RAW(a, u->codes, BF_BATCH_ROWS + 8, err);
	return bf_buffer_new(a, BF_PACKED_ROWS_MAX * sizeof(BfView), &u->entries, err);
}

static void
view_entries(const BfUnpacker *u, int32_t first, int32_t n, BfView *out)
{
	const BfPackedHeader *h = header_of(u);
	const uint32_t *ends =
		(const uint32_t *) (const void *) (values_of(u) + (size_t) h->n_rows * (size_t) h->width);
	const uint8_t *texts = (const uint8_t *) (ends + h->n_entries);
	uint32_t start = first > 0 ? ends[first - 1] : 0;

	for (int32_t i = 0; i < n; start = ends[first + i++])
		out[i] = (BfView){texts + start, ends[first + i] - start};
}

BfStatus
bf_unpacker_begin(BfUnpacker *u, const uint8_t *bytes, BfType type, BfError *err)
{
	int32_t n;

	u->bytes = bytes;
	n = header_of(u)->n_entries;
	if (n == 0 || header_of(u)->width == 0)
		return BF_OK;
	BF_TRY(bf_buffer_reserve(u->entries, (size_t) n * sizeof(BfView), err));
	u->dict = (BfVector){.type = type,
						 .storage = BF_STORE_VIEW,
						 .n = n,
						 .data.raw = u->entries->data,
						 .dict_epoch = u->dict.dict_epoch + 1};
	view_entries(u, 0, n, u->dict.data.view);
	return BF_OK;
}

static BfValue
integer(BfType type, int64_t x)
{
	return bf_type_storage(type) == BF_STORE_I32 ? (BfValue){.type = type, .v.i32 = (int32_t) x}
												 : (BfValue){.type = type, .v.i64 = x};
}

void
bf_packed_stats(const BfPackedHeader *h, BfType type, BfColumnStats *out)
{
	const BfStorage storage = bf_type_storage(type);

	out->known = true;
	out->row_count = h->n_rows;
	out->null_count = h->n_nulls;
	out->has_min = out->has_max = (storage == BF_STORE_I32 || storage == BF_STORE_I64) &&
								  type.kind != BF_KIND_UINT64 && h->n_nulls < h->n_rows;
	if (!out->has_min)
		return;
	out->min = integer(type, h->low);
	out->max = integer(type, h->high);
}

static void
unpack_validity(const BfUnpacker *u, int32_t first, int32_t n, uint64_t *out)
{
	const uint8_t *bits = u->bytes + sizeof(BfPackedHeader) + first / 64 * 8;
	const int shift = first % 64;

	for (int32_t w = 0; w * 64 < n; w++, bits += 8)
		out[w] = shift == 0 ? bf_load64le(bits)
							: bf_load64le(bits) >> shift | bf_load64le(bits + 8) << (64 - shift);
}

/* Numbers of one or two bytes, into `codes`. */
static void
unpack_codes(BfUnpacker *u, const uint8_t *values, int32_t n)
{
	const uint32_t width = (uint32_t) header_of(u)->width;

	if (width == 0)
		memset(u->codes, 0, (size_t) n * sizeof *u->codes);
	else
		bf_kernels()->unpack(values, 8 * width, ((uint32_t) n + 7) / 8, u->codes);
}

static void
unpack_integers(BfUnpacker *u, const uint8_t *values, BfVector *v)
{
	const BfPackedHeader *h = header_of(u);
	const uint32_t *distances = h->width == 4 ? (const uint32_t *) (const void *) values : u->codes;

	if (h->width < 4)
		unpack_codes(u, values, v->n);
	if (v->storage == BF_STORE_I64)
	{
		bf_kernels()->widen((const int32_t *) distances, v->n, h->low, v->data.i64);
		return;
	}
	for (int32_t at = 0; at < v->n; at += 8)
	{
		uint32_t sums[8];

		for (int32_t i = 0; i < 8; i++)
			sums[i] = distances[at + i] + (uint32_t) h->low;
		memcpy(v->data.i32 + at, sums, sizeof sums);
	}
}

void
bf_unpack(BfUnpacker *u, int32_t first, int32_t n, BfVector *v)
{
	const BfPackedHeader *h = header_of(u);
	const uint8_t *values = values_of(u) + (size_t) first * (size_t) h->width;

	BF_ASSERT(first >= 0 && n > 0 && n <= BF_BATCH_ROWS && first + n <= h->n_rows);
	bf_vector_restore(v);
	v->n = n;
	if (h->n_nulls > 0)
		unpack_validity(u, first, n, v->validity);
	else
		v->validity = NULL;
	if (v->storage == BF_STORE_VIEW && h->width == 0)
		view_entries(u, first, n, v->data.view);
	else if (v->storage == BF_STORE_VIEW)
	{
		unpack_codes(u, values, n);
		v->form = BF_VEC_DICT;
		v->codes = u->codes;
		v->dict = &u->dict;
		v->dict_epoch = u->dict.dict_epoch;
	}
	else if (v->storage == BF_STORE_I128) /* which may need more alignment than the bytes have */
		memcpy(v->data.raw, values, (size_t) n * sizeof(bf_i128));
	else if ((size_t) h->width == bf_storage_size(v->storage))
		v->data.raw = (void *) (uintptr_t) values;
	else
		unpack_integers(u, values, v);
}
