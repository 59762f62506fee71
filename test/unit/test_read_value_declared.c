/* Whole values get a type by their format, and members are found by former names. */
#include "read/value/declared.h"

#include "unit/lib/runner.h"

TEST(value_whole_types)
{
	EXPECT_EQ(bf_value_whole_type(BF_VALUES_BYTES, BF_TYPE(BINARY)).kind, BF_KIND_BINARY);
	EXPECT_EQ(bf_value_whole_type(BF_VALUES_TEXT, BF_TYPE(BINARY)).kind, BF_KIND_STRING);
	EXPECT_EQ(bf_value_whole_type(BF_VALUES_INTEGER, BF_TYPE(BINARY)).kind, BF_KIND_INT64);
	EXPECT_EQ(bf_value_whole_type(BF_VALUES_AVRO, BF_TYPE(BINARY)).kind, BF_KIND_JSON);
}

TEST(value_declared_names)
{
	const char *aliases[] = {"total"};
	BfField fields[] = {{.name = "id"}, {.name = "amount", .n_aliases = 1, .aliases = aliases}};
	const BfSchema members = {.n_fields = 2, .fields = fields};

	EXPECT(bf_value_declares(&members, "ID") && bf_value_declares(&members, "total"));
	EXPECT(!bf_value_declares(&members, "amounts") && !bf_value_declares(&(BfSchema){0}, "id"));
}
