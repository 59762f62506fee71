/*
 * Values as texts over many batches, against the C library.
 */
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "engine/build/prints.h"
#include "engine/build/texts.h"
#include "unit/lib/runner.h"

static uint64_t all_rows[BF_VALIDITY_WORDS];

static BfBuilder *
new_builder(void)
{
	BfBuilder *b = bf_arena_alloc(test_arena(), sizeof *b);

	memset(all_rows, 0xff, sizeof all_rows);
	*b = (BfBuilder){.arena = test_arena()};
	b->status = bf_program_new(b->arena, 1 << 20, &b->program, &b->err);
	return b;
}

static int32_t
text_of_integers(BfBuilder *b)
{
	return bf_emit_decimal_text(b,
								(BfScaled){bf_emit_input(b, BF_LANE_INT, 0), .kind = BF_LANE_INT});
}

static const char *
text_at(const BfLane *l, int32_t row)
{
	static char text[64];
	const BfView v = bf_lane_view(l, row);

	snprintf(text, sizeof text, "%.*s", (int) v.len, (const char *) v.ptr);
	return text;
}

/* The dictionary is replaced while the values drift, and given up when they no longer repeat. */
TEST(engine_print_integers_in_dictionaries_and_without)
{
	static int64_t values[BF_BATCH_ROWS];
	const BfLane input = {BF_LANE_INT, .data.ints = values, INT64_MIN, INT64_MAX};
	BfBuilder *b = new_builder();
	const int32_t text = text_of_integers(b);
	const BfLane *out = NULL;
	uint64_t first_epoch = 0;
	char expected[32];

	for (int batch = 0; batch < 50; batch++)
	{
		for (int32_t i = 0; i < BF_BATCH_ROWS; i++)
			values[i] =
				batch < 40 ? batch * 500 + i % 1000 - 700 : (int64_t) test_random() >> i % 64;
		bf_program_begin(b->program, &input, BF_BATCH_ROWS);
		REQUIRE_OK(bf_program_compute(b->program, text, all_rows, &out, &test_err));
		for (int32_t i = 0; i < BF_BATCH_ROWS; i++)
		{
			snprintf(expected, sizeof expected, "%" PRId64, values[i]);
			REQUIRE(strcmp(text_at(out, i), expected) == 0);
		}
		first_epoch = batch == 0 ? out->epoch : first_epoch;
		EXPECT(batch != 39 || (out->codes != NULL && out->epoch != first_epoch));
	}
	EXPECT(out->codes == NULL);
}

TEST(engine_print_more_rows_of_a_batch)
{
	const int64_t values[] = {10, 20, 30};
	const BfLane input = {BF_LANE_INT, .data.ints = values, 10, 30};
	BfBuilder *b = new_builder();
	const int32_t text = text_of_integers(b);
	const int32_t trimmed = bf_emit_trim(b, text, "0", false, true);
	const BfLane *first;
	const BfLane *all;

	bf_program_begin(b->program, &input, 3);
	REQUIRE_OK(bf_program_compute(b->program, trimmed, (uint64_t[]){1}, &first, &test_err));
	REQUIRE_OK(bf_program_compute(b->program, text, (uint64_t[]){7}, &all, &test_err));
	EXPECT_STR(text_at(first, 0), "1");
	EXPECT_STR(text_at(all, 2), "30");
	EXPECT(first->codes[2] < (uint32_t) first->n_entries);
}

/* A text gives its float back, and the float with a digit fewer does not. */
TEST(engine_print_shortest_floats)
{
	static double values[BF_BATCH_ROWS];
	const BfLane input = {BF_LANE_FLOAT, .data.floats = values};
	BfBuilder *b = new_builder();
	const int32_t text = bf_emit_float_text(b, bf_emit_input(b, BF_LANE_FLOAT, 0), false);
	const BfLane *out;
	char shorter[64];

	for (int32_t i = 0; i < BF_BATCH_ROWS; i++)
		values[i] = ldexp(i < 62 ? 1 : 1 + (double) (test_random() >> 12) / 0x1p52, i % 62 - 13);
	bf_program_begin(b->program, &input, BF_BATCH_ROWS);
	REQUIRE_OK(bf_program_compute(b->program, text, all_rows, &out, &test_err));
	for (int32_t i = 0; i < BF_BATCH_ROWS; i++)
	{
		const char *point = strchr(text_at(out, i), '.');

		REQUIRE(strtod(text_at(out, i), NULL) == values[i]);
		if (point == NULL)
			continue;
		snprintf(shorter, sizeof shorter, "%.*f", (int) strlen(point) - 2, values[i]);
		REQUIRE(strtod(shorter, NULL) != values[i]);
	}
}
