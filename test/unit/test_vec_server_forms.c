/* Texts, numerics and times follow the server's rules. */
#include "unit/lib/runner.h"
#include "vec/server_text.h"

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
