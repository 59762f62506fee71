/* Any pattern on any text. The first byte has the options, and a newline ends the pattern. Both are
 * valid UTF-8, as the server's texts are. The automata for testing and for finding agree with each
 * other, with the pattern's LIKE, and where the syntax is common, with the C library. */
#include "fuzz/fuzz.h"

#include <regex.h>

#include "base/text.h"
#include "engine/regex/regex.h"

#define TEXT_BYTES_MAX 256
#define MODEL_BYTES_MAX 16 /* the C library takes exponential time */

static bool
is_text(BfView v)
{
	for (uint32_t at = 0, n; at < v.len; at += n)
		if (v.ptr[at] == 0 ||
			(n = v.ptr[at] < 0x80 ? 1 : bf_utf8_length(v.ptr + at, v.len - at)) == 0)
			return false;
	return v.len <= TEXT_BYTES_MAX;
}

/* A zero byte stands for any bytes. */
static bool
is_like(BfView like, BfView text)
{
	bool reaches[TEXT_BYTES_MAX + 1] = {true};

	for (uint32_t i = 0; i < like.len; i++)
		if (like.ptr[i] == 0)
			for (uint32_t at = 1; at <= text.len; at++)
				reaches[at] |= reaches[at - 1];
		else
			for (uint32_t at = text.len + 1; at-- > 0;)
				reaches[at] = at > 0 && reaches[at - 1] && text.ptr[at - 1] == like.ptr[i];
	return reaches[text.len];
}

static bool
is_boundary(BfView text, uint32_t at)
{
	return at == text.len || (at < text.len && (text.ptr[at] & 0xc0) != 0x80);
}

static void
check_parts(const BfRegexSearch *s, const BfRegex *regex, uint32_t parts)
{
	uint32_t end = s->parts[0].start;

	for (int32_t i = 0; i < BF_REGEX_PARTS && i <= regex->n_groups; i++)
	{
		const BfRegexPart *part = &s->parts[i];

		if ((parts >> i & 1) == 0)
			continue;
		FUZZ_CHECK(end <= part->start && part->start <= part->end && part->end <= s->parts[0].end);
		FUZZ_CHECK(is_boundary(s->text, part->start) && is_boundary(s->text, part->end));
		end = i > 0 ? part->end : end;
	}
}

static bool
is_common(const char *pattern, const char *text)
{
	static const char *const ours[] = {"(?", "*?", "+?", "??", "()", "(|", "|)", "||"};

	for (size_t i = 0; i < sizeof ours / sizeof *ours; i++)
		if (strstr(pattern, ours[i]) != NULL)
			return false;
	return strlen(pattern) <= MODEL_BYTES_MAX &&
		   pattern[strspn(pattern, "abcAB.*+?|()[]^$-")] == '\0' &&
		   text[strspn(text, "abcAB-")] == '\0';
}

static void
check_model(BfArena *a, BfView pattern, const BfRegexSearch *s, bool found)
{
	const char *p = bf_arena_strndup(a, (const char *) pattern.ptr, pattern.len);
	const char *text = bf_arena_strndup(a, (const char *) s->text.ptr, s->text.len);
	regmatch_t expected;
	regex_t model;

	if (!is_common(p, text) || regcomp(&model, p, REG_EXTENDED) != 0)
		return;
	FUZZ_CHECK((regexec(&model, text, 1, &expected, 0) == 0) == found);
	FUZZ_CHECK(!found || (s->parts[0].start == (uint32_t) expected.rm_so &&
						  s->parts[0].end == (uint32_t) expected.rm_eo));
	regfree(&model);
}

/* BF_REGEX_UNKNOWN also where there are no automata. */
static BfRegexAnswer
search(BfArena *a, BfView pattern, BfView text, const BfRegexOptions *options, BfRegexSearch *s)
{
	BfRegexAnswer answer = BF_REGEX_UNKNOWN;
	BfError err = {0};
	BfRegex regex;
	BfStatus status = bf_regex_compile(a, pattern, options, &regex, &err);

	FUZZ_CHECK(status == BF_OK || status == BF_ERR_UNSUPPORTED);
	if (status != BF_OK || regex.automata.len == 0)
		return answer;
	*s = (BfRegexSearch){.steps = 0};
	bf_regex_begin(s, bf_arena_memdup(a, regex.automata.ptr, regex.automata.len), text);
	answer = options->parts != 0 ? bf_regex_find(s, 0) : bf_regex_test(s);
	FUZZ_CHECK(answer != BF_REGEX_YES || is_like(regex.like, text));
	FUZZ_CHECK(answer != BF_REGEX_NO || !regex.like_exact || !is_like(regex.like, text));
	if (answer == BF_REGEX_YES)
		check_parts(s, &regex, options->parts);
	return answer;
}

int
bf_fuzz_regex(const uint8_t *data, size_t size)
{
	static uint8_t members[BF_REGEX_MEMBERS_BYTES];
	const uint8_t *newline = size > 1 ? memchr(data + 1, '\n', size - 1) : NULL;
	BfRegexAnswer tested, found;
	BfRegexOptions options;
	BfView pattern, text;
	BfRegexSearch s;
	BfArena *a;

	if (newline == NULL)
		return -1;
	pattern = (BfView){data + 1, (uint32_t) (newline - data - 1)};
	text = (BfView){newline + 1, (uint32_t) (data + size - newline - 1)};
	if (!is_text(pattern) || !is_text(text))
		return -1;
	if (members[0] == 0)
		memset(members, 0xaa, sizeof members);
	options =
		(BfRegexOptions){.ignore_case = (data[0] & 1) != 0, .ascii_classes = (data[0] & 2) == 0};
	for (int i = 0; i < BF_REGEX_CLASSES && !options.ascii_classes; i++)
		options.members[i] = members;
	a = fuzz_arena((size_t) 256 << 20);
	tested = search(a, pattern, text, &options, &s);
	options.parts = 1U | (data[0] >> 1 & 6U);
	found = search(a, pattern, text, &options, &s);
	FUZZ_CHECK(tested == found || tested == BF_REGEX_UNKNOWN || found == BF_REGEX_UNKNOWN);
	if (found != BF_REGEX_UNKNOWN && !options.ignore_case)
		check_model(a, pattern, &s, found == BF_REGEX_YES);
	bf_arena_free(a);
	return 0;
}
