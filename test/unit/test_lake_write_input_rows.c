/* Rows as the items of a sort. */
#include "lake/write/input_rows.h"

#include "unit/lib/runner.h"
#include "vec/packed.h"

TEST(sort_items_begin_with_their_group_and_keep_row_and_place)
{
	const BfField field = {.name = "n", .id = 1, .type = {.kind = BF_KIND_INT64}};
	BfValue number = {.type = {.kind = BF_KIND_INT64}};
	BfInputRow place = {0};
	BfBatch *in;
	BfBatch *out;
	BfBuffer *item;
	BfValue value;

	REQUIRE_OK(bf_batch_new(test_arena(), &field, 1, &in, &test_err));
	REQUIRE_OK(bf_batch_new(test_arena(), &field, 1, &out, &test_err));
	REQUIRE_OK(bf_buffer_new(test_arena(), 4096, &item, &test_err));
	in->n_rows = in->cols[0].n = 1;
	in->cols[0].validity = NULL;
	in->cols[0].data.i64[0] = 42;
	REQUIRE_OK(bf_buffer_u32be(item, 0, &test_err));
	REQUIRE_OK(bf_sort_item_append(item, NULL, &number, in, 0, &(BfInputRow){5, 3}, &test_err));
	EXPECT(bf_load32be(item->data + 4) == 3 && number.v.i64 == 1);
	bf_packed_clear(out);
	REQUIRE_OK(bf_sort_item_take(
		test_arena(), out, (BfView){item->data + 4, (uint32_t) item->len - 4}, &place, &test_err));
	EXPECT(place.row == 5 && place.input == 3);
	EXPECT(bf_vector_get(&out->cols[0], 0, &value) && value.v.i64 == 42);
}
