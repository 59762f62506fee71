/* Options: spellings, the table, paths, combinations, and the grammar of partitions and orders. */
#include "options/combinations.h"
#include "options/layout.h"
#include "options/location.h"
#include "unit/lib/runner.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))

static BfRefusal *
refusal(void)
{
	static BfRefusal r;

	r = (BfRefusal){.arena = test_arena()};
	return &r;
}

/* The message, or "" if nothing was refused. */
static const char *
said(BfStatus status, const BfRefusal *r)
{
	return status == BF_OK ? "" : r->message;
}

TEST(options_amounts)
{
	static const struct
	{
		const char *text;
		BfAmountUnit unit;
		int32_t amount;
	} cases[] = {{"010", BF_AMOUNT_PLAIN, 10},		 {" +7 ", BF_AMOUNT_PLAIN, 7},
				 {"1.000", BF_AMOUNT_PLAIN, 0},		 {"1e3", BF_AMOUNT_PLAIN, 0},
				 {"0x10", BF_AMOUNT_PLAIN, 0},		 {"", BF_AMOUNT_PLAIN, 0},
				 {"-1", BF_AMOUNT_PLAIN, 0},		 {"2147483648", BF_AMOUNT_PLAIN, 0},
				 {"5 Min ", BF_AMOUNT_SECONDS, 300}, {"1.5h", BF_AMOUNT_SECONDS, 5400},
				 {"1500ms", BF_AMOUNT_SECONDS, 0},	 {"1 m min", BF_AMOUNT_SECONDS, 0},
				 {"1.2.3 s", BF_AMOUNT_SECONDS, 0},	 {"1 kb", BF_AMOUNT_SECONDS, 0},
				 {"1m", BF_AMOUNT_BYTES, 1 << 20},	 {"1.5GB", BF_AMOUNT_MEGABYTES, 1536}};

	for (size_t i = 0; i < COUNT(cases); i++)
		EXPECT_EQ(bf_spelled_amount(cases[i].text, cases[i].unit, INT32_MAX), cases[i].amount);
}

TEST(options_booleans)
{
	static const char *const yes[] = {"t", "TRU", "y", "on", "1"};
	static const char *const no[] = {"f", "false", "No", "of", "0"};
	static const char *const neither[] = {"", "o", "O", " true", "truer", "10", "2"};
	bool value;

	for (size_t i = 0; i < COUNT(yes); i++)
		EXPECT(bf_spelled_bool(yes[i], &value) && value && bf_spelled_bool(no[i], &value) &&
			   !value);
	for (size_t i = 0; i < COUNT(neither); i++)
		EXPECT(!bf_spelled_bool(neither[i], &value));
}

TEST(options_table_is_consistent)
{
	union
	{
		BfTableOptions table;
		BfLoginOptions login;
		BfColumnOptions column;
	} values;

	for (const BfOption *d = bf_options; d->name != NULL; d++)
	{
		EXPECT(bf_option_find(d->name, d->places) == d);
		EXPECT(d->value == NULL ||
			   d->type->take(d, d->value, (char *) &values + d->offset, refusal()) == BF_OK);
	}
}

TEST(options_hints)
{
	static const struct
	{
		const char *name;
		int place;
		const char *hint;
	} cases[] = {{"Locatoin", BF_ON_TABLE, "Perhaps you meant \"location\"."},
				 {"l\xc3\xb6\xc3\xa7\xc3\xa4tion", BF_ON_TABLE, "Perhaps you meant \"location\"."},
				 {"bucket", BF_ON_SERVER, "Perhaps you meant \"warehouse\"."},
				 {"external_id", BF_ON_MAPPING, "Perhaps you meant \"s3_external_id\"."},
				 {"password", BF_ON_SERVER, "\"password\" is an option of a user mapping."},
				 {"nonesuch", BF_ON_COLUMN, "The function bifang.options() lists all options."},
				 {"x", 0, "There are no options of a foreign-data wrapper."}};

	for (size_t i = 0; i < COUNT(cases); i++)
	{
		BfRefusal *r = refusal();
		const BfOption *d;

		REQUIRE(bf_option_expect(cases[i].name, cases[i].place, &d, r) == BF_ERR_VALUE);
		EXPECT_STR(r->hint, cases[i].hint);
	}
}

TEST(options_values)
{
	static const char *const cases[][3] = {
		{"file_mode", "0640", ""},
		{"file_mode", "0755", "invalid value for option \"file_mode\": \"0755\""},
		{"delimiter", "TAB", ""},
		{"delimiter", "\n", "option \"delimiter\" must be one ASCII character, and no line end"},
		{"port", "65536", "option \"port\" must be a port number: \"65536\""},
		{"header", "maybe", "option \"header\" cannot be \"maybe\""},
		{"topic", "", "option \"topic\" must not be empty"},
		{"allowed_locations", "s3://a/b, gs://c", ""},
		{"allowed_locations", "s3://a, file:///x",
		 "option \"allowed_locations\" must be a list of URIs"},
		{"warehouse", "s3://user:secret@b", "option \"warehouse\" is not a valid URI of a store"},
		{"live_dir", "s3://b", "option \"live_dir\" must be an absolute local path: \"s3://b\""}};
	BfTableOptions values;

	for (size_t i = 0; i < COUNT(cases); i++)
	{
		const BfOption *d = bf_option_find(cases[i][0], BF_ON_SERVER | BF_ON_TABLE);
		BfRefusal *r = refusal();
		const char *message =
			said(d->type->take(d, cases[i][1], (char *) &values + d->offset, r), r);

		EXPECT_STR(message, cases[i][2]);
	}
}

TEST(options_locations)
{
	static const char *const valid[][2] = {{"/", "/"},
										   {"//a//b//", "/a/b"},
										   {"file:///a/", "/a"},
										   {"file:/a", "/a"},
										   {"S3://B//k/", "s3://B//k"}};
	static const char *const invalid[] = {"",		 "a/b",			 "file://host/a",
										  "s3:///k", "nonesuch://b", "https://h/x?token"};

	for (size_t i = 0; i < COUNT(valid); i++)
	{
		char *copy = bf_arena_strdup(test_arena(), valid[i][0]);

		REQUIRE(bf_location_is_valid(copy, true));
		(void) bf_location_normalize(copy);
		EXPECT_STR(copy, valid[i][1]);
	}
	for (size_t i = 0; i < COUNT(invalid); i++)
		EXPECT(!bf_location_is_valid(invalid[i], true));
}

TEST(options_catalogs)
{
	static const struct
	{
		BfGivenOption given[4];
		const char *message;
	} cases[] = {{{{"catalog", "REST"}, {"catalog_uri", "https://c"}}, ""},
				 {{{"catalog", "sql"}}, "catalog 'sql' needs option \"catalog_host\""},
				 {{{"catalog_port", "1"}}, "option \"catalog_port\" needs option \"catalog_host\""},
				 {{{"catalog_locks", "on"}}, "option \"catalog_locks\" needs catalog 'hive'"},
				 {{{"catalog", "hive"}, {"catalog_uri", "thrift://a:0"}},
				  "option \"catalog_uri\" of a Hive Metastore must be thrift://host:port"}};
	BfHiveAddress *to;

	for (size_t i = 0; i < COUNT(cases); i++)
	{
		BfRefusal *r = refusal();
		const char *message = said(bf_options_check_catalog(cases[i].given, r), r);

		EXPECT_STR(message, cases[i].message);
	}
	REQUIRE(bf_hive_addresses("thrift://a, thrift://[::1]:7", &to, refusal()) == BF_OK);
	EXPECT(strcmp(to->host, "a") == 0 && strcmp(to->port, "9083") == 0);
	EXPECT(strcmp(to->next->host, "::1") == 0 && strcmp(to->next->port, "7") == 0);
	EXPECT(to->next->next == NULL);
}

TEST(options_layout)
{
	static const char *const valid[][3] = {{" Id ", "identity", "Id"},
										   {"\"a(\"\"b\"", "identity", "a(\"b"},
										   {"DAYS (ts)", "day", "ts"},
										   {"bucket( 016 ,id)", "bucket[16]", "id"},
										   {"truncate(\"a,b\", 4)", "truncate[4]", "a,b"}};
	static const char *const invalid[][2] = {{" ", "a name is missing"},
											 {"\"a", "a quote is not closed"},
											 {"day(ts", "a parenthesis is not closed"},
											 {"day(a, b)", "it takes one column"},
											 {"bucket(id)", "it takes a number and a column"},
											 {"bucket(1, a, b)", "it takes a number and a column"},
											 {"week(ts)", "no such transform"}};
	const char *rest = "bucket(4, a), \"b,c\"";
	BfLayoutElement e;

	for (size_t i = 0; i < COUNT(valid); i++)
	{
		REQUIRE(bf_layout_parse(valid[i][0], false, &e, refusal()) == BF_OK);
		EXPECT_STR(e.transform_text, valid[i][1]);
		EXPECT_STR(e.column, valid[i][2]);
	}
	for (size_t i = 0; i < COUNT(invalid); i++)
	{
		BfRefusal *r = refusal();

		EXPECT(strstr(said(bf_layout_parse(invalid[i][0], false, &e, r), r), invalid[i][1]) !=
			   NULL);
	}
	EXPECT(bf_layout_parse("day(ts)DESC", true, &e, refusal()) == BF_OK && e.descending &&
		   e.nulls_first);
	EXPECT(bf_layout_parse("a desc nulls last", true, &e, refusal()) == BF_OK && !e.nulls_first);
	EXPECT(bf_layout_parse("a last", true, &e, refusal()) == BF_ERR_VALUE);
	EXPECT_EQ(bf_layout_next(&rest).len, 12);
	EXPECT_EQ(bf_layout_next(&rest).len, 6);
	EXPECT(rest == NULL);
}

TEST(options_lake_maintenance)
{
	const char *keys[] = {BF_ICE_LOCAL_BASE, BF_ICE_LOCAL_CREATED};
	const char *values[] = {"1", "true"};
	BfIceMetadata m = {.properties = {.keys = keys, .values = values}};

	EXPECT(bf_table_is_maintained(BF_MAINTENANCE_OFF, &m));
	m.properties.n = 1;
	EXPECT(bf_table_is_maintained(BF_MAINTENANCE_ON, &m));
	EXPECT(!bf_table_is_maintained(BF_MAINTENANCE_AUTO, &m));
	m.properties.n = 2;
	EXPECT(bf_table_is_maintained(BF_MAINTENANCE_AUTO, &m));
	EXPECT(!bf_table_is_maintained(BF_MAINTENANCE_OFF, &m));
}

TEST(options_layout_printed)
{
	static const char *const texts[] = {"id", "day(id)", "bucket(16, id)"};

	for (size_t i = 0; i < COUNT(texts); i++)
	{
		BfLayoutElement e;
		BfBuffer *out;

		REQUIRE(bf_layout_parse(texts[i], false, &e, refusal()) == BF_OK);
		REQUIRE_OK(bf_buffer_new(test_arena(), 100, &out, &test_err));
		REQUIRE_OK(bf_layout_print(e.transform, e.column, out, &test_err));
		EXPECT(out->len == strlen(texts[i]) && memcmp(out->data, texts[i], out->len) == 0);
	}
}
