/* Texts, numerics and times follow the server's rules. */
#include "unit/lib/runner.h"
#include "vec/server_text.h"

#include "vec/server_time.h"
#include "vec/server_typmod.h"

static const char *
replaced(const char *text, uint32_t len, const char *replacement)
{
	static uint8_t to[64];

	to[bf_replace_invalid((BfView){(const uint8_t *) text, len}, replacement, to)] = 0;
	return (const char *) to;
}

TEST(vec_replace_invalid)
{
	EXPECT_STR(replaced("a\0\xc3\xa4\xc3", 5, "?"), "a?\xc3\xa4?");
	EXPECT_STR(replaced("\xed\xa0\x80-\xc0\x80-\xf4\x90\x80\x80", 11, "."), "...-..-....");
	EXPECT_STR(replaced("\xff\xf0\x9f\x98\x80", 5, "<>"), "<>\xf0\x9f\x98\x80");
	EXPECT_STR(replaced("", 0, "?"), "");
}

TEST(vec_typmods)
{
	const BfType money = {.kind = BF_KIND_DECIMAL, .precision = 10, .scale = 2};
	const int32_t of_money = 655366;
	const int32_t of_hundreds = 329730; /* numeric(5, -2) */

	EXPECT_EQ(bf_typmod_of_type(money), of_money);
	EXPECT_EQ(bf_typmod_precision(bf_typmod_of_type(BF_TYPE(UINT64))), 20);
	EXPECT_EQ(bf_typmod_of_type(BF_TYPE(INT64)), -1);
	EXPECT_EQ(bf_typmod_of_type((BfType){.kind = BF_KIND_DECIMAL, .precision = 2, .scale = 3}), -1);
	EXPECT_EQ(bf_typmod_scale(of_hundreds), -2);
	EXPECT(bf_type_equal(bf_typmod_stored_type(of_money), money));
	EXPECT_EQ(bf_typmod_stored_type(of_hundreds).kind, BF_KIND_STRING);
	EXPECT_EQ(bf_typmod_stored_type(-1).kind, BF_KIND_STRING);
	EXPECT_EQ(bf_typmod_stored_type((39 << 16) + BF_TYPMOD_MIN).kind, BF_KIND_STRING);
	EXPECT(bf_typmod_takes(-1, 38, 9) && bf_typmod_takes(of_money, 10, 2));
	EXPECT(!bf_typmod_takes(of_money, 11, 2) && !bf_typmod_takes(of_money, 5, 1));
}

TEST(vec_server_times)
{
	uint8_t int96[12];

	EXPECT(bf_server_timestamp_us(1) == INT64_C(946684800000001));
	EXPECT(bf_server_timestamp_us(INT64_MAX - 1) > INT64_MAX);
	EXPECT(bf_server_timestamp_us(INT64_MAX) == BF_TIME_INFINITY);
	EXPECT(bf_server_timestamp_us(INT64_MIN) == -BF_TIME_INFINITY);
	EXPECT(bf_server_date_us(-10957) == 0);
	EXPECT(bf_server_date_us(INT32_MAX) == BF_TIME_INFINITY);
	EXPECT(bf_server_date_us(INT32_MIN) == -BF_TIME_INFINITY);
	bf_store64le(int96, 1999);
	bf_store32le(int96 + 8, 2440587);
	EXPECT(bf_int96_us(int96) == INT64_C(-86399999999));
	bf_store64le(int96, (uint64_t) -1);
	EXPECT(bf_int96_us(int96) == INT64_C(-86400000001));
}
