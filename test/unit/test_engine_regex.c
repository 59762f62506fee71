/*
 * Regular expressions against the C library's, whose whole matches follow the same rule, and with
 * every fault. Groups and the syntax are tested against the server, by TAP.
 */
#include <regex.h>

#include "engine/regex/regex.h"
#include "unit/lib/faults.h"
#include "unit/lib/runner.h"

#define TEXT_MAX 64

static BfView
view_of(const char *text)
{
	const size_t n = strlen(text);

	/* In an allocation of its own, so that the sanitizer sees a read behind it. */
	return (BfView){bf_arena_memdup(test_arena(), text, n), (uint32_t) n};
}

static void
random_words(char *to, uint64_t most, const char *const *words, uint64_t n_words)
{
	*to = '\0';
	for (uint64_t n = test_random_below(most + 1); n > 0; n--)
		to = stpcpy(to, words[test_random_below(n_words)]);
}

static void
check_text(const regex_t *model, const BfRegex *tests, const BfRegex *finds, const char *text)
{
	regmatch_t expected;
	const bool found = regexec(model, text, 1, &expected, 0) == 0;
	BfRegexSearch s;

	bf_regex_begin(&s, tests->automata.ptr, view_of(text));
	REQUIRE(bf_regex_test(&s) == (found ? BF_REGEX_YES : BF_REGEX_NO));
	bf_regex_begin(&s, finds->automata.ptr, view_of(text));
	REQUIRE(bf_regex_find(&s, 0) == (found ? BF_REGEX_YES : BF_REGEX_NO));
	REQUIRE(!found || (s.parts[0].start == (uint32_t) expected.rm_so &&
					   s.parts[0].end == (uint32_t) expected.rm_eo));
}

TEST(regex_finds_the_leftmost_longest_match)
{
	static const char *const words[] = {"a",	 "b",	  "a*",		 "b+", ".?",	 "[^a]",
										"(a|b)", "(ab)*", "(a|ab)?", "c",  "a{1,2}", "(b|c){2,}"};
	static const char *const letters[] = {"a", "b", "c"};

	for (int i = 0; i < 300; i++)
	{
		char body[TEXT_MAX];
		char pattern[TEXT_MAX + 2];
		BfRegex tests;
		BfRegex finds;
		regex_t model;

		random_words(body, 4, words, sizeof words / sizeof *words);
		(void) snprintf(pattern, sizeof pattern, "%s%s%s", i % 3 == 0 ? "^" : "", body,
						i % 4 == 0 ? "$" : "");
		REQUIRE_OK(bf_regex_compile(test_arena(), view_of(pattern), &(BfRegexOptions){.parts = 0},
									&tests, &test_err));
		REQUIRE_OK(bf_regex_compile(test_arena(), view_of(pattern), &(BfRegexOptions){.parts = 1},
									&finds, &test_err));
		REQUIRE(tests.automata.len > 0 && finds.automata.len > 0);
		REQUIRE(regcomp(&model, pattern, REG_EXTENDED) == 0);
		for (int k = 0; k < 20; k++)
		{
			random_words(body, 8, letters, 3);
			check_text(&model, &tests, &finds, body);
		}
		regfree(&model);
	}
}

TEST(regex_of_any_syntax_is_refused_or_stays_within_the_text)
{
	static const char *const words[] = {"a", "\xc3\xa9", "(", "(", ")", ")",	"[",	"]",  "^",
										"$", "\\",		 "*", "?", "|", "{",	"{99}", "-",  ".",
										"d", "(.)",		 ",", "}", "1", "(a*)", "[:",	"(?:"};
	int searched = 0;

	for (int i = 0; i < 3000; i++)
	{
		const BfRegexOptions options = {.ignore_case = i % 5 == 0, .parts = i % 2 == 0 ? 1 : 3};
		char text[TEXT_MAX];
		BfRegexSearch s;
		BfRegex regex;
		BfStatus status;

		random_words(text, 6, words, sizeof words / sizeof *words);
		status = bf_regex_compile(test_arena(), view_of(text), &options, &regex, &test_err);
		REQUIRE(status == BF_OK || status == BF_ERR_UNSUPPORTED);
		bf_error_clear(&test_err);
		if (status != BF_OK || regex.automata.len == 0)
			continue;
		searched++;
		random_words(text, 9, words, 3);
		bf_regex_begin(&s, regex.automata.ptr, view_of(text));
		if (bf_regex_find(&s, 0) == BF_REGEX_YES)
			REQUIRE(s.parts[i % 2].start <= s.parts[i % 2].end && s.parts[i % 2].end <= s.text.len);
	}
	REQUIRE(searched > 200);
}

TEST(regex_gives_up_on_quadratic_searches_and_large_automata)
{
	static char text[3000];
	const BfRegexOptions options = {.parts = 1};
	BfRegexSearch s;
	BfRegex regex;

	memset(text, 'a', sizeof text - 1);
	REQUIRE_OK(bf_regex_compile(test_arena(), view_of("a*b"), &options, &regex, &test_err));
	bf_regex_begin(&s, regex.automata.ptr, view_of(text));
	REQUIRE(bf_regex_find(&s, 0) == BF_REGEX_UNKNOWN);
	REQUIRE_OK(bf_regex_compile(test_arena(), view_of(".*a.{20}"), &options, &regex, &test_err));
	REQUIRE(regex.automata.len == 0);
}

static BfRegexAnswer
test_text(const BfRegex *regex, const char *text)
{
	BfRegexSearch s;

	bf_regex_begin(&s, regex->automata.ptr, view_of(text));
	return bf_regex_test(&s);
}

TEST(regex_classes_have_the_members_that_they_are_given)
{
	static uint8_t members[BF_REGEX_MEMBERS_BYTES];
	static const uint32_t codes[] = {'x', 0xe9, 0x6f22, BF_REGEX_CODE_END - 1};
	BfRegexOptions options = {0};
	BfRegex regex;

	for (size_t i = 0; i < sizeof codes / sizeof *codes; i++)
		members[codes[i] / 8] |= (uint8_t) (1 << codes[i] % 8);
	REQUIRE_OK(bf_regex_compile(test_arena(), view_of("^\\w+\\W$"), &options, &regex, &test_err));
	REQUIRE(regex.automata.len == 0 && __builtin_popcount(regex.lacks) == 1);
	options.members[__builtin_ctz(regex.lacks)] = members;
	REQUIRE_OK(bf_regex_compile(test_arena(), view_of("^\\w+\\W$"), &options, &regex, &test_err));
	REQUIRE(regex.automata.len > 0 && regex.lacks == 0);
	EXPECT_EQ(test_text(&regex, "x\xc3\xa9\xe6\xbc\xa2\xf0\x9f\xbf\xbfy"), BF_REGEX_YES);
	EXPECT_EQ(test_text(&regex, "x\xc3\xa8"), BF_REGEX_YES);
	EXPECT_EQ(test_text(&regex, "x\xc3\xa9"), BF_REGEX_NO);
	EXPECT_EQ(test_text(&regex, "\xc3\xa8y"), BF_REGEX_NO);
	EXPECT_EQ(test_text(&regex, "x\xf0\xa0\x80\x80"), BF_REGEX_UNKNOWN);
	/* A character that is cut off is not read behind the text. */
	EXPECT_EQ(test_text(&regex, "x\xf0\x9f"), BF_REGEX_YES);
}

static BfStatus
compile_a_pattern(const BfHost *host)
{
	static const char pattern[] = "^https?://(?:www\\.)?([^/]+)/.*$";
	BfArena *a = bf_arena_new(host, "test", SIZE_MAX);
	BfStatus status;
	BfRegex regex;

	if (a == NULL)
		return BF_ERR_NOMEM;
	status = bf_regex_compile(a, (BfView){(const uint8_t *) pattern, sizeof pattern - 1},
							  &(BfRegexOptions){.parts = 3}, &regex, &test_err);
	bf_arena_free(a);
	return status;
}

TEST(regex_without_memory)
{
	test_faults_of_kind(TEST_FAULT_ALLOC, compile_a_pattern, false);
}
