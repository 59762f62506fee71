/*
 * The parts of members, the search for rare ones, tests of values, and times in texts.
 */
#include "json/search.h"
#include "json/test.h"
#include "json/values.h"
#include "kernels/kernels.h"
#include "unit/lib/runner.h"
#include "vec/iso.h"

#define TEXT(s) ((BfView){(const uint8_t *) (s), (uint32_t) strlen(s)})
#define EACH(i, array) for (size_t i = 0; (i) < sizeof(array) / sizeof *(array); (i)++)

TEST(json_numbers_have_a_part_only_if_they_print_as_written)
{
	static const struct
	{
		const char *text;
		BfMemberPart part;
		int64_t number;
	} cases[] = {{"0", BF_MEMBER_INTEGER, 0},
				 {"-9223372036854775808", BF_MEMBER_INTEGER, INT64_MIN},
				 {"9223372036854775808", BF_MEMBER_JSON, 0},
				 {"18446744073709551617", BF_MEMBER_JSON, 0},
				 {"1.50", BF_MEMBER_DECIMAL, 120000002},
				 {"-0.1", BF_MEMBER_DECIMAL, -7999999},
				 {"99999999999.9999999", BF_MEMBER_DECIMAL, INT64_C(7999999999999999999)},
				 {"100000000000.0", BF_MEMBER_JSON, 0},
				 {"0.12345678", BF_MEMBER_JSON, 0},
				 {"-0", BF_MEMBER_JSON, 0},
				 {"-0.0", BF_MEMBER_JSON, 0},
				 {"1.5e3", BF_MEMBER_JSON, 0}};

	EACH(i, cases)
	{
		int64_t number = 0;

		EXPECT_EQ(bf_member_part_of(TEXT(cases[i].text), &number), cases[i].part);
		EXPECT_EQ(number, cases[i].number);
	}
}

TEST(json_picker_declines_what_jsonb_refuses)
{
	static const char *const refused[] = {
		"",		  "{",			 "{\"a\":1,}",	"[1 2]",
		"01",	  "\"\\u0000\"", "\"\\ud800\"", "\"\\udc00\\ud800\"",
		"1e9999", "{} x"};

	EACH(i, refused)
	EXPECT(!bf_json_is_supported(TEXT(refused[i])));
	EXPECT(bf_json_is_supported(TEXT(" [\"\\ud83d\\ude00\", {\"\": -1.0e+3}]\n")));
}

#define ANY_OF(array) (array)[test_random_below(sizeof(array) / sizeof *(array))]

static BfView
short_object(char *room, size_t size)
{
	static const char *const keys[] = {"a", "ab", "ac", "b", "abc", "\\u0061", "", "a, b"};
	static const char *const values[] = {
		"1",		 "-1.50",	 "null",  "\"a\"",		 "\"ab\"",
		"\"\"",		 "\"a, b\"", "\"}\"", "\"a|\"",		 "\"\\\"a\\\": 1\"",
		"{\"a\":2}", "[\"ab\"]", "\"é\"", "123456789012"};
	static const char *const blanks[] = {"", "", "", "", "", " ", " ", " ", "\n", "  "};
	int n = snprintf(room, size, "{");

	for (uint64_t left = 1 + test_random_below(5); left > 0; left--)
		n += snprintf(room + n, size - (size_t) n, "%s\"%s\"%s:%s%s%s%s", ANY_OF(blanks),
					  ANY_OF(keys), test_random_below(9) == 0 ? " " : "", ANY_OF(blanks),
					  ANY_OF(values), test_random_below(9) == 0 ? " " : "", left > 1 ? "," : "}");
	return (BfView){bf_arena_memdup(test_arena(), room, (size_t) n), (uint32_t) n};
}

TEST(json_members_are_found_alike_by_marks_and_by_walking)
{
	static const char *const keys[] = {"a", "ab", "ac", "abc", "a, b", "a\": 1, \"b", "a\":1,\"b"};
	char room[256];

	for (int i = 0; i < 200000; i++)
	{
		const BfView object = short_object(room, sizeof room);
		const char *key = ANY_OF(keys);
		BfView values[2] = {{0}, {0}};
		int64_t found[2];
		int64_t counts[2];

		(void) snprintf(room, sizeof room, "[%.*s, 1, \"]\"]", (int) object.len, object.ptr);
		for (int simd = 0; simd < 2; simd++)
		{
			bf_kernels_use_simd(simd);
			found[simd] = bf_json_find(object, TEXT(key), &values[simd]);
			counts[simd] = bf_json_count(TEXT(room));
		}
		REQUIRE(found[0] == found[1] && counts[0] == 3 && counts[1] == 3);
		REQUIRE(found[0] == 0 ||
				(values[0].ptr == values[1].ptr && values[0].len == values[1].len));
	}
}

TEST(json_texts_are_kept_only_as_jsonb_prints_them)
{
	static const char *const others[] = {"[1,2]",
										 "[ ]",
										 "{\"bb\": 1, \"a\": 2}",
										 "{\"a\": 1, \"a\": 2}",
										 "{\"a\":1}",
										 "[1e3]",
										 "[\"\\/\"]",
										 "[-0]",
										 "[1 ]"};

	EACH(i, others)
	EXPECT(!bf_json_prints_as_written(TEXT(others[i])));
	EXPECT(bf_json_prints_as_written(TEXT("{\"b\": [1.0, {}, \"\\n\"], \"aa\": null}")));
}

TEST(json_comparisons_follow_lax_paths)
{
	static const struct
	{
		const char *value;
		BfJsonAnswer answer;
	} cases[] = {{"2", BF_JSON_YES},
				 {"1.50", BF_JSON_NO},
				 {"1.500000000001", BF_JSON_YES},
				 {"-100000000000000000000", BF_JSON_NO},
				 {"null", BF_JSON_NO},
				 {"\"2\"", BF_JSON_UNKNOWN},
				 {"[1, \"x\"]", BF_JSON_UNKNOWN},
				 {"[\"x\", 2]", BF_JSON_YES},
				 {"[[2]]", BF_JSON_UNKNOWN},
				 {"[]", BF_JSON_NO},
				 {"2e0", BF_JSON_DECLINED}};
	const BfJsonTest greater = bf_json_test_number(BF_PRED_GT, "1.5");
	const BfJsonTest test = {.kind = BF_JSON_TEST_UNWRAP, .x = &greater};

	EACH(i, cases)
	EXPECT_EQ(bf_json_test(&test, &(BfMemberValue){BF_MEMBER_JSON, .text = TEXT(cases[i].value)}),
			  cases[i].answer);
}

/* The texts follow each other, as in a page. */
TEST(json_search_finds_a_member_however_its_name_is_written)
{
	static const char *const documents[] = {"{\"x\": 1}",
											"{\"key\": 2}",
											"{\"x\": \"key\"}",
											"{\"\\u006bey\": 3}",
											"{\"key\": 4, \"key\": 5}",
											"{\"key\": 6}",
											"{\"key\": 7}"};
	BfMemberNode nodes[] = {{TEXT(""), -1, 2, false}, {TEXT("key"), 0, 1, true}};
	const uint64_t rows[BF_VALIDITY_WORDS] = {0x5f};
	BfView views[sizeof documents / sizeof *documents];
	const BfVector texts = {
		.type = BF_TYPE(JSON), .storage = BF_STORE_VIEW, .n = 7, .data.view = views};
	BfVector parts[2 * BF_MEMBER_PARTS];
	const BfMemberTree tree = {2, nodes};
	BfMemberSearch *search;
	uint8_t page[200];
	uint32_t used = 0;

	EACH(i, documents)
	{
		views[i] = (BfView){page + used, (uint32_t) strlen(documents[i])};
		memcpy(page + used, documents[i], views[i].len);
		used += views[i].len;
	}
	bf_vector_set_null(&parts[BF_MEMBER_STRING], BF_TYPE(STRING), texts.n);
	REQUIRE_OK(bf_member_search_new(test_arena(), &tree, &search, &test_err));
	REQUIRE_OK(bf_member_search(search, (bool[]){false, true}, &texts, rows, parts, &test_err));
	EXPECT_EQ(*parts[BF_MEMBER_PARTS + BF_MEMBER_JSON].validity, 0x4a);
	EXPECT(bf_view_equal(parts[BF_MEMBER_PARTS + BF_MEMBER_JSON].data.view[3], TEXT("3")));
	EXPECT_EQ(*parts[BF_MEMBER_STRING].validity, 0x10);
}

TEST(iso_texts_are_read_only_in_their_common_forms)
{
	static const char *const others[] = {"2023-02-29T00:00:00Z",
										 "2024-13-01T00:00:00Z",
										 "0000-01-01T00:00:00Z",
										 "2024-01-01T24:00:00Z",
										 "2024-01-01T00:00:60Z",
										 "2024-01-01T00:00:00",
										 "2024-01-01T00:00:00.1234567891Z",
										 "2024-01-01T00:00:00+16",
										 "2024-01-01T00:00:00Z ",
										 "2024-01-01",
										 "now"};
	int64_t n = 0;

	EACH(i, others)
	EXPECT(!bf_iso_parse(BF_KIND_TIMESTAMPTZ, TEXT(others[i]), &n));
	EXPECT(bf_iso_parse(BF_KIND_TIMESTAMPTZ, TEXT("1970-01-01 00:00:01.5-01:30"), &n));
	EXPECT_EQ(n, INT64_C(5401500000));
	EXPECT(bf_iso_parse(BF_KIND_TIMESTAMP, TEXT("1969-12-31T23:59:59+05"), &n));
	EXPECT_EQ(n, -1000000);
	EXPECT(bf_iso_parse(BF_KIND_DATE, TEXT("2024-02-29T23:00:00-08:00"), &n));
	EXPECT_EQ(n, 19782);
}
