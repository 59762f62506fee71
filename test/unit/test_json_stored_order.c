/* Members are listed as jsonb stores them, and elements as they come. */
#include "json/stored_order.h"

#include "unit/lib/runner.h"

/* Returns the parts of a container, each of which is a digit. */
static const char *
digits_of(const char *text)
{
	static BfJsonNode nodes[BF_JSON_NODES_MAX];
	static char digits[8];
	const BfJsonNode *parts[sizeof digits];
	uint32_t n;

	if (!bf_json_pick((BfView){(const uint8_t *) text, (uint32_t) strlen(text)},
					  &(BfMembers){.n = 0}, nodes))
		return NULL;
	n = bf_json_stored_parts(nodes, parts);
	for (uint32_t i = 0; i < n; i++)
		digits[i] = (char) parts[i]->text.ptr[0];
	digits[n] = '\0';
	return digits;
}

TEST(json_stored_order)
{
	EXPECT_STR(digits_of("{\"aa\":1,\"c\":2,\"b\":3,\"c\":4}"), "341");
	EXPECT_STR(digits_of("[3,1,1]"), "311");
	EXPECT_STR(digits_of("{}"), "");
}
