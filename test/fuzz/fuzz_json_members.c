/*
 * The picker takes only JSON, and the walks of a text that it takes find what Jansson finds. The
 * search for a member agrees with the picker. Other bytes only have to end well.
 */
#include "fuzz/fuzz.h"

#include <jansson.h>

#include "json/search.h"
#include "json/test.h"
#include "json/values.h"
#include "kernels/kernels.h"

#define INPUT_BYTES_MAX 2000
#define TEXT(s) ((BfView){(const uint8_t *) (s), (uint32_t) strlen(s)})

/* Returns NULL for a number that Jansson cannot hold. */
static json_t *
parse(BfView text)
{
	json_error_t error;
	json_t *value = json_loadb((const char *) text.ptr, text.len, JSON_DECODE_ANY, &error);

	FUZZ_CHECK(value != NULL || json_error_code(&error) == json_error_numeric_overflow);
	return value;
}

static void
check_scalar(BfView text, const json_t *expected)
{
	uint8_t room[INPUT_BYTES_MAX];
	int64_t number = 0;
	const BfMemberPart part = bf_member_part_of(text, &number);

	if (part <= BF_MEMBER_DECIMAL)
		FUZZ_CHECK(bf_view_equal(
			text, (BfView){room, (uint32_t) (bf_member_print_number(part, number, room) - room)}));
	FUZZ_CHECK((part == BF_MEMBER_STRING) == json_is_string(expected));
	if (part != BF_MEMBER_STRING)
		return;
	FUZZ_CHECK(bf_view_equal(bf_json_string(text, room), TEXT(json_string_value(expected))));
	FUZZ_CHECK(bf_json_string_compare(text, TEXT(json_string_value(expected))) == 0);
}

static void
check_value(BfView text, json_t *expected)
{
	json_t *own = parse(text);
	const char *key;
	json_t *inner;
	BfView found;
	size_t i;

	FUZZ_CHECK(json_equal(own, expected));
	json_decref(own);
	check_scalar(text, expected);
	json_object_foreach(expected, key, inner)
	{
		FUZZ_CHECK(bf_json_find(text, TEXT(key), &found) > 0);
		check_value(found, inner);
	}
	if (json_is_object(expected))
		FUZZ_CHECK((bf_json_find(text, TEXT("b"), &found) > 0) ==
				   (json_object_get(expected, "b") != NULL));
	if (json_is_array(expected))
		FUZZ_CHECK(bf_json_count(text) == (int64_t) json_array_size(expected));
	json_array_foreach(expected, i, inner)
	{
		BfMemberValue element = {BF_MEMBER_JSON, .text = text};
		const BfJsonStep step = {.has_position = true,
								 .position = (int32_t) (i - i % 2 * json_array_size(expected))};

		FUZZ_CHECK(bf_json_follow(&element, &step, false) && element.part == BF_MEMBER_JSON);
		check_value(element.text, inner);
	}
}

/* The tree has the member a.b, as a whole. */
static void
check_members(BfArena *a, BfView text, json_t *expected)
{
	BfMemberNode nodes[] = {
		{TEXT(""), -1, 3, false}, {TEXT("a"), 0, 2, false}, {TEXT("b"), 1, 1, true}};
	const BfMemberTree tree = {3, nodes};
	const BfVector texts = {
		.type = BF_TYPE(JSON), .storage = BF_STORE_VIEW, .n = 1, .data.view = &text};
	json_t *member = json_object_get(json_object_get(expected, "a"), "b");
	BfVector parts[3 * BF_MEMBER_PARTS];
	const BfMemberHit *hits;
	BfMemberPicker *picker;
	BfMemberSearch *search;
	BfValue found;
	BfError err;
	int32_t n;

	if (bf_member_picker_new(a, &tree, &picker, &err) != BF_OK ||
		(n = bf_member_pick(picker, text, &hits)) == 0)
		return;
	FUZZ_CHECK((n == 3) == (member != NULL));
	if (member != NULL)
		check_value(hits[2].text, member);
	bf_vector_set_null(&parts[BF_MEMBER_STRING], BF_TYPE(STRING), 1);
	if (bf_member_search_new(a, &tree, &search, &err) != BF_OK ||
		bf_member_search(search, (bool[]){false, false, true}, &texts, NULL, parts, &err) != BF_OK)
		return;
	FUZZ_CHECK(bf_vector_get(&parts[2 * BF_MEMBER_PARTS + BF_MEMBER_JSON], 0, &found) ==
			   (member != NULL));
}

static void
survive(BfView text)
{
	const BfJsonTest number = bf_json_test_number(BF_PRED_LT, "1.5");
	const BfJsonTest key = {.kind = BF_JSON_TEST_KEY, .x = &number, .text = TEXT("a")};
	const BfJsonTest test = {.kind = BF_JSON_TEST_UNWRAP, .x = &key};
	uint8_t room[INPUT_BYTES_MAX];

	(void) bf_json_test(&test, &(BfMemberValue){BF_MEMBER_JSON, .text = text});
	(void) bf_json_prints_as_written(text);
	FUZZ_CHECK(bf_json_string(text, room).len <= text.len);
}

int
bf_fuzz_json_members(const uint8_t *data, size_t size)
{
	const BfView text = {data, (uint32_t) size};
	json_t *expected;
	BfArena *a;

	if (size > INPUT_BYTES_MAX)
		return -1;
	survive(text);
	if (!bf_json_is_supported(text) || !bf_kernels()->is_text(data, size) ||
		(expected = parse(text)) == NULL)
		return 0;
	check_value(bf_json_trim(text), expected);
	a = fuzz_arena(FUZZ_BYTES_MAX);
	if (a != NULL)
		check_members(a, text, expected);
	bf_arena_free(a);
	json_decref(expected);
	return 0;
}
