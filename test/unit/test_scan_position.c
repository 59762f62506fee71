/* Positions as text. */
#include "unit/lib/runner.h"

#include "codec/codec.h"
#include "scan/position.h"

static BfPositionEnd ends[] = {
	{0, 7, -1, true}, {5, 0, 0, false}, {INT64_MAX, INT64_MAX, INT64_MAX, false}};
static const BfPosition tables[] = {
	{INT64_MIN, 1, -1, -1, -1, -1, {0, NULL}, {0, NULL}, 0, 0, 0, 0},
	{2, 3, INT64_MAX, 4, 8, 9, {3, ends}, {1, ends}, -5, 6, 10, 7}};

TEST(scan_position_there_and_back)
{
	BfArena *a = test_arena();
	const char *text, *again;
	BfPosition *p;
	int32_t n;

	REQUIRE_OK(bf_position_format(a, tables, 2, &text, &test_err));
	REQUIRE_OK(bf_position_parse(a, text, &p, &n, &test_err));
	REQUIRE_OK(bf_position_format(a, p, n, &again, &test_err));
	EXPECT_STR(again, text);
	EXPECT(p[1].main_sequence == 8 && p[1].branch_sequence == 9);
	EXPECT(p[1].heads_ms == 10 && p[1].foreign_sequence == 7 && p[1].lanes.items[0].is_pending);
	EXPECT_EQ(bf_position_end(&p[1].ledgers, INT64_MAX), INT64_MAX);
	EXPECT_EQ(bf_position_end(&p[1].ledgers, 6), 0);
	EXPECT_EQ(bf_position_end(&p[0].lanes, 0), 0);
	for (size_t i = 0; text[i] != '\0'; i++)
	{
		char *other = bf_arena_strdup(a, text);

		other[i] = other[i] == '0' ? '2' : '0';
		EXPECT_FAIL(bf_position_parse(a, other, &p, &n, &test_err), BF_ERR_CORRUPT, -1);
		other[i] = '\0';
		EXPECT_FAIL(bf_position_parse(a, other, &p, &n, &test_err), BF_ERR_CORRUPT, -1);
	}
}

/* Anybody can make the checksum fit. */
TEST(scan_position_made_up)
{
	for (int round = 0; round < 3000; round++)
	{
		uint8_t bytes[24] = {2, 2};
		char text[2 * sizeof bytes + 1];
		size_t len = 1 + test_random_below(20);
		const char *again;
		BfPosition *p;
		int32_t n;

		for (size_t i = 1 + test_random_below(2); i < len; i++)
			bytes[i] = (uint8_t) test_random_below(round % 2 ? 5 : 256);
		bf_store32be(bytes + len, bf_crc32c(bytes, len));
		for (size_t i = 0; i < len + 4; i++)
			snprintf(text + 2 * i, 3, "%02x", bytes[i]);
		if (bf_position_parse(test_arena(), text, &p, &n, &test_err) == BF_OK)
			REQUIRE_OK(bf_position_format(test_arena(), p, n, &again, &test_err));
		else
			EXPECT_EQ(test_err.code, BF_ERR_CORRUPT);
	}
}
