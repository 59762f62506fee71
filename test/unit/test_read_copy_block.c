/* Blocks of COPY's CSV: floats are those of strtod, and any bytes stay within their block. */
#include "unit/lib/runner.h"

#include <stdlib.h>

#include "read/flat/copy_block.h"

/* The text has no more than its padding behind it. */
static BfCopyBlock
block_of(BfArena *a, const char *text, size_t len)
{
	uint8_t *copy = bf_arena_alloc(a, len + BF_COPY_PADDING);

	memset((uint8_t *) memcpy(copy, text, len) + len, '\n', BF_COPY_PADDING);
	return (BfCopyBlock){.text = {copy, (uint32_t) len}};
}

TEST(flat_copy_floats)
{
	BfArena *a = bf_arena_new(test_host(), "text", (size_t) 1 << 24);
	BfArena *rows = bf_arena_new(test_host(), "rows", (size_t) 1 << 24);
	const BfCopyField fields[] = {{.type = BF_TYPE(FLOAT32)}, {.type = BF_TYPE(FLOAT64)}};
	const BfCopyFormat f = {',', '"', '"', .null = {(const uint8_t *) ""}, .n_fields = 2, fields};

	for (int i = 0; i < 20000; i++)
	{
		/* Few bits between many zeros put a number on or beside the middle of two floats. */
		const uint64_t bits =
			i % 2 ? test_random() : (test_random() >> 39 | 1) << 38 | (i % 4 == 2);
		const int decimals = (int) test_random_below(3) * (int) test_random_below(14);
		char number[40];
		char line[80];
		BfCopyBlock b;
		int len =
			snprintf(number, sizeof number, "%0*llu", decimals + 1,
					 (unsigned long long) (bits >> test_random_below(40)) % 10000000000000000000U);

		memmove(number + len - decimals + 1, number + len - decimals, (size_t) decimals + 1);
		number[len - decimals] = decimals > 0 ? '.' : '\0';
		len = snprintf(line, sizeof line, "%s,%s\n", number, number);
		bf_arena_reset(a);
		b = block_of(a, line, (size_t) len);
		b.arena = rows;
		REQUIRE(bf_copy_parse(&f, &b) == b.text.len && !b.has_left[0]);
		REQUIRE(b.columns[0].values.data.f32[0] == strtof(number, NULL));
		REQUIRE(b.columns[1].values.data.f64[0] == strtod(number, NULL));
	}
	bf_arena_free(rows);
	bf_arena_free(a);
}

TEST(flat_copy_any_bytes)
{
	static const char *const pieces[] = {",",		   ",",			"\n",  "\n", "\r\n", "\"",
										 "\"\"",	   "\\",		"\\.", "7",	 "-",	 ".",
										 "2026-01-01", " 10:00:00", "+0",  "tru"};
	BfArena *a = bf_arena_new(test_host(), "text", (size_t) 1 << 24);
	BfArena *rows = bf_arena_new(test_host(), "rows", (size_t) 1 << 24);
	const BfCopyField fields[] = {{BF_TYPE(STRING), .bytes_max = 9},
								  {BF_TYPE(TIMESTAMPTZ), .time_unit_us = 1},
								  {.type = BF_TYPE(BOOL)},
								  {.type = BF_TYPE(INT64)}};
	int64_t n_rows = 0;

	for (int i = 0; i < 20000; i++)
	{
		BfCopyFormat f = {',',
						  '"',
						  i % 2 ? '"' : '\\',
						  .null = {(const uint8_t *) ""},
						  .n_fields = 1 + i / 2 % 2,
						  fields + test_random_below(3)};
		char text[256];
		size_t len = 0;
		BfView texts[2];
		BfCopyBlock b;

		for (uint64_t n = test_random_below(16); n > 0; n--)
			len += (size_t) snprintf(text + len, sizeof text - len, "%s",
									 pieces[test_random_below(sizeof pieces / sizeof *pieces)]);
		bf_arena_reset(a);
		b = block_of(a, text, len);
		b.arena = rows;
		REQUIRE(bf_copy_first_record(a, &f, b.text) <= b.text.len);
		REQUIRE(bf_copy_cut(&f, b.text) <= b.text.len);
		REQUIRE(bf_copy_parse(&f, &b) <= b.text.len);
		for (int32_t row = 0; row < b.n_rows; row++, n_rows++)
		{
			REQUIRE(bf_copy_record(&f, &b, row).len <= b.starts[row + 1] - b.starts[row]);
			REQUIRE_OK(bf_copy_texts(&f, &b, row, texts, &test_err));
		}
	}
	EXPECT(n_rows > 5000);
	bf_arena_free(rows);
	bf_arena_free(a);
}
