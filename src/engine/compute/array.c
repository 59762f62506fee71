/*
 * engine/compute/array.c: see array.h.
 */
#include "engine/compute/array.h"

#include "vec/server_text.h"

#define WORD_BYTES 4
#define HEAD_BYTES 16
#define DIMENSION_BYTES 8
#define ELEMENTS_ALIGNMENT 8
/* The server's own limit. */
#define ELEMENTS_MAX (((INT64_C(1) << 30) - 1) / 8)

static inline size_t
aligned(size_t n, size_t alignment)
{
	return (n + alignment - 1) & ~(alignment - 1);
}

void
bf_array_take(BfArrayReader *r, int32_t n, BfLaneRoom *room, int32_t row)
{
	BfArrayReader own = *r;

	for (int32_t i = row; i < row + n; i++)
	{
		const BfCell cell = bf_array_next(&own);

		if (cell.is_null)
			bf_lane_put(room, own.layout->kind, i, cell);
		else if (own.layout->kind == BF_LANE_BYTES)
			((BfView *) room->data)[i] = cell.v.view;
		else
			memcpy((int64_t *) room->data + i, &cell.v.i, sizeof cell.v.i);
	}
	*r = own;
}

BfStatus
bf_array_begin(BfArrayWriter *w, const BfArrayLayout *layout, int64_t n, bool has_nulls,
			   BfBuffer *to, BfError *err)
{
	const size_t head = HEAD_BYTES + (n > 0 ? DIMENSION_BYTES : 0);
	const size_t all = aligned(head + (has_nulls ? ((size_t) n + 7) / 8 : 0), ELEMENTS_ALIGNMENT);
	const uint32_t words[] = {n > 0, has_nulls ? (uint32_t) all : 0, layout->type, (uint32_t) n, 1};

	if (n > ELEMENTS_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "array size exceeds the maximum allowed (%d)",
				(int) ELEMENTS_MAX);
	*w = (BfArrayWriter){layout, to, has_nulls ? to->len + head - WORD_BYTES : 0, 0};
	BF_TRY(bf_buffer_reserve(to, all, err));
	memset(to->data + to->len, 0, all);
	memcpy(to->data + to->len, words, head - WORD_BYTES);
	to->len += all - WORD_BYTES;
	return BF_OK;
}

BfStatus
bf_array_add(BfArrayWriter *w, BfCell cell, BfError *err)
{
	const BfArrayLayout *layout = w->layout;
	const int64_t i = w->next++;
	const size_t head = layout->length < 0 ? WORD_BYTES : 0;
	const size_t bytes = head > 0 ? cell.v.view.len : (size_t) layout->length;
	const size_t padded = aligned(head + bytes, (size_t) layout->alignment);
	const float single = layout->kind == BF_LANE_FLOAT ? (float) cell.v.f : 0;
	uint8_t *at;

	if (cell.is_null)
		return BF_OK;
	BF_TRY(bf_buffer_reserve(w->to, padded + ELEMENTS_ALIGNMENT, err));
	at = w->to->data + w->to->len;
	w->to->len += padded;
	if (w->bitmap != 0)
		w->to->data[w->bitmap + (size_t) i / 8] |= (uint8_t) (1 << i % 8);
	bf_store64le(at + head + bytes, 0);
	if (head > 0)
		bf_store32le(at, (uint32_t) (head + bytes) << 2);
	if (bytes > 0)
		memcpy(at + head,
			   layout->kind == BF_LANE_BYTES ? (const void *) cell.v.view.ptr
			   : layout->kind == BF_LANE_FLOAT && bytes == sizeof single ? (const void *) &single
																		 : (const void *) &cell.v.i,
			   bytes);
	return BF_OK;
}

BfStatus
bf_array_of_texts(const BfArrayLayout *layout, const BfView *texts, int32_t n, BfBuffer *to,
				  bool *is_ascii, BfError *err)
{
	const size_t head = HEAD_BYTES - WORD_BYTES + (n > 0 ? DIMENSION_BYTES : 0);
	const uint32_t words[] = {n > 0, 0, layout->type, (uint32_t) n, 1};
	bool ascii = true;
	size_t len;

	BF_ASSERT(layout->length < 0 && layout->alignment == WORD_BYTES);
	BF_TRY(bf_buffer_reserve(to, sizeof words, err));
	memcpy(to->data + to->len, words, sizeof words);
	len = to->len + head;
	for (int32_t i = 0; i < n; i++)
	{
		const size_t bytes = WORD_BYTES + (size_t) texts[i].len;
		uint8_t *at;

		to->len = len;
		if (to->cap - len < bytes + WORD_BYTES)
			BF_TRY(bf_buffer_reserve(to, bytes + WORD_BYTES, err));
		at = to->data + len;
		bf_store32le(at, (uint32_t) bytes << 2);
		bf_store32le(at + bytes, 0);
		ascii &= bf_copy_ascii((char *) at + WORD_BYTES, texts[i].ptr, texts[i].len);
		len += aligned(bytes, WORD_BYTES);
	}
	to->len = len;
	*is_ascii &= ascii;
	return BF_OK;
}
