/*
 * lake/write/input_rows.c: see input_rows.h.
 */
#include "lake/write/input_rows.h"

#include <string.h>

#include "vec/packed.h"

BfStatus
bf_sort_item_append(BfBuffer *item, const BfIceSortOrder *order, BfValue *number,
					const BfBatch *batch, int32_t row, const BfInputRow *place, BfError *err)
{
	const size_t begin = item->len;
	uint32_t start;

	if (order == NULL)
		BF_TRY(bf_buffer_u32be(item, (uint32_t) place->input, err));
	for (int32_t i = 0; order != NULL && i < order->n_fields; i++)
	{
		const BfIceSortField *f = &order->fields[i];
		BfValue source;
		BfValue value;

		(void) bf_vector_get(&batch->cols[f->column], row, &source);
		BF_TRY(bf_transform_apply(f->transform, &source, &value, err));
		BF_TRY(bf_packed_key(item, &value, f->descending, f->nulls_first, err));
	}
	BF_TRY(bf_packed_key(item, number, false, false, err));
	number->v.i64++;
	start = (uint32_t) (item->len - begin);
	BF_TRY(bf_packed_row(item, batch, row, err));
	BF_TRY(bf_buffer_append(item, place, sizeof *place, err));
	BF_TRY(bf_buffer_u32be(item, start, err));
	return BF_OK;
}

BfStatus
bf_sort_item_take(BfArena *a, BfBatch *batch, BfView item, BfInputRow *place, BfError *err)
{
	const uint8_t *start = item.ptr + item.len - sizeof(uint32_t);

	memcpy(place, start - sizeof *place, sizeof *place);
	return bf_packed_append(a, batch, item.ptr + bf_load32be(start), err);
}

BfBatch
bf_rows_of_input(const BfInputRow *places, const BfBatch *batch, int64_t number, bool others,
				 uint64_t *bits)
{
	BfBatch part = *batch;

	memset(bits, 0, BF_VALIDITY_WORDS * sizeof *bits);
	for (int32_t row = -1; (row = bf_batch_next(batch, row + 1)) >= 0;)
		bf_validity_set(bits, row, (places[row].input == number) != others);
	part.selected = bits;
	part.n_selected = bf_validity_count(bits, batch->n_rows);
	return part;
}
