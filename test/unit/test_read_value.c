/* Time zone files and JSON Schemas, whole and damaged. TAP tests compare zones with the server's.
 */
#include "unit/lib/runner.h"

#include <stdio.h>

#include "base/civil.h"
#include "read/value/internal.h"

#define HEADER_BYTES 44

/* One transition at second 0, from +00:30 to +01:00, and then the rule. */
static size_t
make_zone(uint8_t out[256], const char *rule)
{
	static const uint8_t block[] = {0, 0, 0, 0, 0, 0, 0,	0,	  1, 0, 0,
									7, 8, 0, 0, 0, 0, 0x0e, 0x10, 0, 0};
	uint8_t *second = out + HEADER_BYTES;
	size_t n = (size_t) 2 * HEADER_BYTES + sizeof block;

	memset(out, 0, 256);
	snprintf((char *) out, HEADER_BYTES, "TZif2");
	snprintf((char *) second, HEADER_BYTES, "TZif2");
	second[35] = 1;
	second[39] = 2;
	memcpy(second + HEADER_BYTES, block, sizeof block);
	return n + (size_t) snprintf((char *) out + n, 256 - n, "\n%s\n", rule);
}

/* Seconds east of Greenwich; INT64_MIN: the zone is refused. */
static int64_t
offset_in(const uint8_t *file, size_t n, const char *local)
{
	BfiZones zones = {.arena = test_arena(), .dir = test_dir()};
	FILE *f = fopen(test_path("Here"), "wb");
	int64_t plain = 0, zoned = 0;
	char text[64];

	if (f == NULL)
		return INT64_MIN;
	EXPECT_EQ(fwrite(file, 1, n, f), n);
	EXPECT_EQ(fclose(f), 0);
	snprintf(text, sizeof text, "%s here", local);
	EXPECT(bfi_time_parse(local, BF_KIND_TIMESTAMPTZ, (BfiTimeRules){.zones = &zones}, &plain));
	if (bfi_time_parse(text, BF_KIND_TIMESTAMPTZ, (BfiTimeRules){.zones = &zones}, &zoned))
		return (plain - zoned) / 1000000;
	EXPECT_EQ(zones.failure.code, BF_OK);
	return INT64_MIN;
}

TEST(exec_value_zone_rules)
{
	static const struct
	{
		const char *rule, *local;
		int64_t offset_s;
	} cases[] = {{"A-1", "1969-06-01", 1800},
				 {"A-1", "2024-06-01", 3600},
				 {"A-1B,M3.5.0,M10.5.0/3", "2024-03-31 02:30", 3600},
				 {"A-1B,M3.5.0,M10.5.0/3", "2024-03-31 03:00", 7200},
				 {"A-1B,M3.5.0,M10.5.0/3", "2024-10-27 01:59", 7200},
				 {"A-1B,M3.5.0,M10.5.0/3", "2024-10-27 02:00", 3600},
				 {"<+01>-1<+0130>-1:30,J60,J300", "2024-02-29 12:00", 3600},
				 {"<+01>-1<+0130>-1:30,J60,J300", "2024-03-01 12:00", 5400},
				 {"A-1B,59,300", "2024-02-29 12:00", 7200},
				 {"A-1B,M13.1.0,M10.1.0", "2024-06-01", INT64_MIN}};
	uint8_t file[256];

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
		EXPECT_EQ(offset_in(file, make_zone(file, cases[i].rule), cases[i].local),
				  cases[i].offset_s);
}

TEST(exec_value_zone_damaged)
{
	uint8_t file[256];
	size_t n = make_zone(file, "A-1B,M3.5.0,M10.5.0/3");

	for (size_t i = 0; i < n; i++)
	{
		int64_t cut = offset_in(file, i, "2024-06-01");

		EXPECT(cut == INT64_MIN || i > n - strlen("A-1B,M3.5.0,M10.5.0/3\n") - 1);
		file[i] ^= 0xff;
		(void) offset_in(file, n, "2024-06-01");
		file[i] ^= 0xff;
	}
}

static BfStatus
declare(const char *schema, BfValueColumns *c)
{
	static BfField fields[8];
	static BfValueMember options[8];

	*c = (BfValueColumns){{.fields = fields}, options};
	return bfi_json_schema_columns(
		test_arena(), (BfView){(const uint8_t *) schema, (uint32_t) strlen(schema)}, c, &test_err);
}

TEST(exec_value_json_schema)
{
	BfValueColumns c;

	REQUIRE_OK(
		declare("{\"properties\": {\"op\": {\"type\": \"string\"}, \"after\": {\"properties\": {"
				"\"op\": {\"type\": [\"integer\", \"string\"]}, \"n\": {\"type\": \"number\","
				"\"title\": \"org.apache.kafka.connect.data.Decimal\","
				"\"connect.parameters\": {\"scale\": \"2\"}}}}, \"x\": {\"$ref\": \"other\"}}}",
				&c));
	REQUIRE(c.schema.n_fields == 5);
	EXPECT_STR(c.schema.fields[0].name, "after.op");
	EXPECT_EQ(c.schema.fields[0].type.kind, BF_KIND_JSON);
	EXPECT(c.options[1].in_base64 && c.options[1].scale == 2);
	EXPECT_EQ(c.schema.fields[2].type.kind, BF_KIND_STRING);
	EXPECT_EQ(c.schema.fields[4].type.kind, BF_KIND_JSON);
	REQUIRE_OK(declare("true", &c));
	EXPECT_EQ(c.schema.n_fields, 0);
	EXPECT_EQ(declare("{\"allOf\": [{\"$ref\": \"#\"}, {\"$ref\": \"#\"}]}", &c), BF_ERR_VALUE);
	EXPECT_EQ(declare("{", &c), BF_ERR_VALUE);
}
