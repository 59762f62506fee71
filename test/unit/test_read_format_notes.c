/*
 * The notes of Parquet footers: the types that Parquet lacks, and pandas' index.
 */
#include <string.h>

#include "read/format/parquet/meanings.h"
#include "base/text.h"
#include "read/readers/parquet_reader.h"

#include "unit/lib/faults.h"
#include "unit/lib/runner.h"

static BfStatus
open_file(BfArena *a, const char *name, BfParquetFile **out)
{
	const char *path = bf_arena_printf(test_arena(), "test/data/meanings/%s.parquet", name);

	return bf_exec_parquet_open(a, bf_file_ref(NULL, path), NULL, out, &test_err);
}

static BfStatus
describe(BfArena *a, const char *name, const BfSchema **out)
{
	BfParquetFile *file;

	BF_TRY(open_file(a, name, &file));
	return bf_parquet_describe(a, file, out, &test_err);
}

TEST(format_notes_give_columns_their_meanings)
{
	static const struct
	{
		const char *file, *column;
		BfMeaning meaning;
	} cases[] = {{"durations/s", "x", {BF_MEANS_DURATION, 0, 1000000000}},
				 {"durations/ms", "x", {BF_MEANS_DURATION, 0, 1000000}},
				 {"durations/us", "x", {BF_MEANS_DURATION, 0, 1000}},
				 {"durations/ns", "x", {BF_MEANS_DURATION, 0, 1}},
				 {"periods", "M", {BF_MEANS_MONTHS, 0, 1}},
				 {"periods", "Q-MAR", {BF_MEANS_MONTHS, -9, 3}},
				 {"periods", "Y-JUN", {BF_MEANS_MONTHS, -6, 12}},
				 {"periods", "W", {BF_MEANS_DAYS, -10, 7}},
				 {"periods", "2min", {BF_MEANS_NANOSECONDS, 0, 60000000000}},
				 {"periods", "start M", {BF_MEANS_ITS_TYPE, 0, 0}},
				 {"business_days", "p", {BF_MEANS_OTHER_PERIOD, 0, 0}},
				 {"polars", "i", {BF_MEANS_INT128, 0, 0}},
				 {"polars", "u", {BF_MEANS_UINT128, 0, 0}},
				 {"index/a", "id", {BF_MEANS_ITS_TYPE, 0, 0}},
				 {"index/b", "id", {BF_MEANS_ROW_INDEX, 5, 2}},
				 {"long_index", "id", {BF_MEANS_ROW_INDEX, 0, -2}}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		const BfSchema *schema;
		int32_t at;

		REQUIRE_OK(describe(test_arena(), cases[i].file, &schema));
		at = bf_schema_find_name(schema, cases[i].column);
		if (at < 0 || !bf_meaning_equal(schema->fields[at].meaning, cases[i].meaning))
			test_fail(__FILE__, __LINE__, "column %s of %s", cases[i].column, cases[i].file);
	}
}

/* A message that is cut off gives a part its right unit, or none. */
TEST(format_notes_reach_nested_values_and_end_anywhere)
{
	BfParquetFile *file;
	const char *text;
	BfView whole;

	REQUIRE_OK(open_file(test_arena(), "nested", &file));
	text = bf_parquet_key_value(file, "ARROW:schema");
	REQUIRE(bf_base64_decode((BfView){(const uint8_t *) text, (uint32_t) strlen(text)},
							 bf_arena_memdup(test_arena(), text, strlen(text)), &whole));
	for (uint32_t n = 1; n <= whole.len; n++)
	{
		const BfFooterNotes notes = {.arrow = {bf_arena_memdup(test_arena(), whole.ptr, n), n}};
		BfSchema schema = *bf_parquet_schema(file);

		REQUIRE_OK(bf_footer_notes_apply(test_arena(), &notes, &schema, &test_err));
		for (const BfField *f = schema.fields; f < schema.fields + schema.n_fields; f++)
		{
			const BfMeaning m = f->children[f->n_children - 1].meaning;

			EXPECT(bf_meaning_equal(m, (BfMeaning){BF_MEANS_DURATION, 0, 1000000}) ||
				   (n < whole.len && m.kind == BF_MEANS_ITS_TYPE));
		}
	}
	EXPECT_EQ(bf_parquet_schema(file)->fields[0].children[0].meaning.kind, BF_MEANS_ITS_TYPE);
}

#define RANGE(name, start, stop, step)                                                  \
	"{\"index_columns\": [{\"kind\": \"range\", \"name\": " name ", \"start\": " #start \
	", \"stop\": " #stop ", \"step\": " #step "}]}"

TEST(format_notes_have_an_index_only_for_the_rows_of_the_file)
{
	static const struct
	{
		const char *json;
		bool has_index;
	} cases[] = {{RANGE("\"id\"", 0, 3, 1), true},
				 {RANGE("\"id\"", 5, 10, 2), true},
				 {RANGE("\"id\"", 5, 11, 2), true},
				 {RANGE("\"id\"", 5, 0, -2), true},
				 {RANGE("\"id\"", 5, 9, 2), false},
				 {RANGE("\"id\"", 5, 12, 2), false},
				 {RANGE("\"id\"", 5, 5, 0), false},
				 {RANGE("\"id\"", 0, 3, 1.5), false},
				 {RANGE("\"id\"", 0, 9223372036854775807, 9223372036854775807), false},
				 {RANGE("\"\\\"]\"", 0, 3, 1), true},
				 {RANGE("null", 0, 3, 1), false},
				 {RANGE("\"v\"", 0, 3, 1), false},
				 {"{\"index_columns\": [\"id\"]}", false},
				 {"{\"index_columns\": []}", false},
				 {"{\"index_columns\": 1}", false},
				 {"{\"index_columns\": [{", false},
				 {"[]", false}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		const BfView json = {(const uint8_t *) cases[i].json, (uint32_t) strlen(cases[i].json)};
		BfSchema schema = {.n_fields = 1, .fields = &(BfField){.name = "v"}};

		REQUIRE_OK(bf_footer_notes_apply(
			test_arena(), &(BfFooterNotes){.pandas = json, .n_rows = 3}, &schema, &test_err));
		if (schema.n_fields != 1 + cases[i].has_index)
			test_fail(__FILE__, __LINE__, "%s", cases[i].json);
	}
}

static BfStatus
describe_with(const BfHost *host)
{
	BfArena *a = bf_arena_new(host, "notes", (size_t) 1 << 26);
	const BfSchema *schema;
	BfStatus status;

	if (a == NULL)
		return BF_ERR_NOMEM;
	status = describe(a, "business_days", &schema);
	if (status == BF_OK)
		status = describe(a, "index/b", &schema);
	bf_arena_free(a);
	return status;
}

TEST(format_notes_are_not_ignored_for_lack_of_memory)
{
	test_every_fault(describe_with, false);
}
