/* Values as the texts that SQL reads. */
#include "vec/value_text.h"

#include "unit/lib/runner.h"

static const char *
text_of(BfValue v)
{
	char *text = bf_arena_alloc(test_arena(), bf_value_text_bytes(&v));

	return bf_value_text(&v, text) ? text : "none";
}

TEST(value_text_is_that_of_sql)
{
	EXPECT_STR(text_of((BfValue){.type = BF_TYPE(INT64), .v.i64 = INT64_MIN}),
			   "-9223372036854775808");
	EXPECT_STR(
		text_of((BfValue){.type = BF_TYPE(BINARY), .v.view = {(const uint8_t *) "\0\xfe", 2}}),
		"\\x00fe");
	EXPECT_STR(text_of((BfValue){.type = BF_TYPE(DATE), .v.i32 = 1}), "1970-01-02");
	EXPECT_STR(text_of((BfValue){.type = BF_TYPE(STRING)}), "none");
}
