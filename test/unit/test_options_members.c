/* Which part of a record a column reads. */
#include "options/members.h"

#include "unit/lib/runner.h"

static BfField fields[] = {{.name = "offset"}, {.name = "key"}, {.name = "value"}};
static const BfSchema records = {.n_fields = 3, .fields = fields};

static const char *
path_of(const char *name, BfColumnOptions options)
{
	BfRefusal r = {.arena = test_arena()};
	BfTableOptions o = {0};
	BfValueMember m;

	o.key = BF_VALUES_BYTES;
	o.value = BF_VALUES_JSON;
	if (bf_column_member(&o, &records, 2, &(BfRecordColumn){&options, name, name, false}, &m, &r) !=
		BF_OK)
		return r.message;
	return m.path != NULL ? m.path : "none";
}

TEST(column_reads_a_member_by_its_name_or_option)
{
	EXPECT_STR(path_of("a/b~", (BfColumnOptions){0}), "/a~1b~0");
	EXPECT_STR(path_of("value", (BfColumnOptions){0}), "");
	EXPECT_STR(path_of("offset", (BfColumnOptions){0}), "none");
	EXPECT_STR(path_of("offset", (BfColumnOptions){.member = "x.y"}), "x.y");
	EXPECT_STR(path_of("k", (BfColumnOptions){.key_member = "id"}),
			   "option \"key_member\" needs keys in JSON, Avro or protobuf");
}

TEST(imported_members_avoid_the_names_of_the_log)
{
	BfField declared[] = {{.name = "offset"}, {.name = "after.id"}};
	const BfValueColumns members = {{.n_fields = 2, .fields = declared},
									(BfValueMember[2]){{.unit = BF_UNIT_MS}}};
	BfImportedRecords r = {.log = &records, .value_field = 2, .value = BF_VALUES_AVRO};

	REQUIRE_OK(bf_value_import(test_arena(), &r, &records, &members, &test_err));
	REQUIRE(r.schema.n_fields == 4);
	EXPECT_STR(r.schema.fields[2].name, "value_offset");
	EXPECT_STR(r.columns[2].option, "unit 'ms'");
	EXPECT_STR(r.schema.fields[3].name, "after_id");
	EXPECT_STR(r.columns[3].member, "after.id");
}
