/* Arrays and objects are written as jsonb stores them. */
#include "json/jsonb.h"

#include "unit/lib/runner.h"

static uint32_t words[256];

static BfStatus
refuse_number(BfView text, char **to, BfError *err)
{
	(void) to;
	return bf_error(err, BF_ERR_VALUE, "%.*s", (int) text.len, (const char *) text.ptr);
}

/* Writes into `words`, and returns the bytes used, or 0 after a failure. */
static size_t
write_jsonb(const char *json)
{
	static BfJsonNode nodes[BF_JSON_NODES_MAX];
	const BfView text = {(const uint8_t *) json, (uint32_t) strlen(json)};
	char *end = (char *) words;

	memset(words, 0xff, sizeof words);
	if (!bf_json_pick(text, &(BfMembers){.n = 0}, nodes) ||
		bf_jsonb_write(nodes, refuse_number, &end, &test_err) != BF_OK)
		return 0;
	EXPECT(end + sizeof(uint32_t) <= (char *) words + bf_jsonb_room(nodes, text));
	return (size_t) (end - (char *) words);
}

TEST(json_jsonb_object)
{
	EXPECT_EQ(write_jsonb("{\"bb\":[true,null],\"a\":\"x\\ny\"}"), 40);
	EXPECT_EQ(words[0], BF_JSONB_OBJECT | 2);
	EXPECT_EQ(words[1], BF_JSONB_HAS_END | 1);
	EXPECT_EQ(words[2], 2);
	EXPECT_EQ(words[3], 3);
	EXPECT_EQ(words[4], BF_JSONB_CONTAINER | 14);
	EXPECT(memcmp(&words[5], "abbx\ny\0", 8) == 0);
	EXPECT_EQ(words[7], BF_JSONB_ARRAY | 2);
	EXPECT_EQ(words[8], BF_JSONB_TRUE | BF_JSONB_HAS_END);
	EXPECT_EQ(words[9], BF_JSONB_NULL);
}

TEST(json_jsonb_numbers)
{
	EXPECT_EQ(write_jsonb("[\"a\",7]"), 24);
	EXPECT_EQ(words[2], BF_JSONB_NUMERIC | 11);
	EXPECT_EQ(write_jsonb("[[1e3]]"), 0);
	EXPECT_STR(test_err.text, "1e3");
}
