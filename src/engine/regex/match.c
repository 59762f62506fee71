/*
 * engine/regex/match.c: running automata over a text; see regex.h.
 *
 * A search tries one start after the other, and a segment one end after the other. That can take
 * quadratic time, so the steps are limited.
 */
#include "engine/regex/internal.h"

#define STEPS_PER_BYTE 256
#define STEPS_MAX 100000000
#define NO_MATCH (-1)

void
bf_regex_begin(BfRegexSearch *s, const void *automata, BfView text)
{
	const int64_t steps = ((int64_t) text.len + 1) * STEPS_PER_BYTE;

	s->automata = automata;
	s->text = text;
	s->steps = steps < STEPS_MAX ? steps : STEPS_MAX;
}

/* The state behind the first byte of a character that is not ASCII, by its classes. */
static uint32_t
by_classes(const BfRegexSearch *s, const uint16_t *row, int64_t at)
{
	const BfiAutomata *a = s->automata;
	const uint8_t *p = s->text.ptr + at;
	const int32_t len = *p < 0xe0 ? 2 : *p < 0xf0 ? 3 : 4;
	uint32_t code = *p & 0x7fU >> len;
	uint32_t classes = 0;

	BF_ASSERT(*p >= BFI_FIRST_LEAD);
	for (int32_t i = 1; i < len && at + i < s->text.len; i++)
		code = code << 6 | (p[i] & 0x3fU);
	if (code >= BF_REGEX_CODE_END)
		return a->unknown;
	for (uint32_t left = a->classes; left != 0; left &= left - 1)
	{
		const int i = __builtin_ctz(left);
		const uint8_t *members = (const uint8_t *) a + a->members_at[i];

		classes |= ((uint32_t) members[code / 8] >> code % 8 & 1) << i;
	}
	return row[a->lead_columns[classes][*p - BFI_FIRST_LEAD]];
}

/* The end of the longest match that starts at `at` and ends no later than `end`. An answer that is
 * not known uses up all steps. */
static inline int64_t
longest(BfRegexSearch *s, uint32_t state, int64_t at, int64_t end)
{
	const BfiAutomata *a = s->automata;
	const uint8_t *text = s->text.ptr;
	int64_t found = NO_MATCH;

	s->steps += at - 1;
	while ((a->table[state] & BFI_STATE_FINAL) == 0)
	{
		const uint16_t *row = a->table + state;
		uint32_t next = state;

		/* While the state stays, the look-ups do not wait for each other. */
		while (at < end && (next = row[a->columns[text[at]]]) == state)
			at++;
		found = (row[0] & BFI_STATE_ACCEPTS) != 0 ? at : found;
		if (at == end)
			break;
		state = next == a->unknown ? by_classes(s, row, at) : next;
		at++;
	}
	s->steps = (a->table[state] & BFI_STATE_UNKNOWN) != 0 ? -1 : s->steps - at;
	return a->table[state] == (BFI_STATE_ACCEPTS | BFI_STATE_FINAL) ? end : found;
}

static BfRegexAnswer
answer(const BfRegexSearch *s, bool found)
{
	return s->steps < 0 ? BF_REGEX_UNKNOWN : found ? BF_REGEX_YES : BF_REGEX_NO;
}

BfRegexAnswer
bf_regex_test(BfRegexSearch *s)
{
	const BfiAutomata *a = s->automata;

	if (s->text.len > s->steps)
		return BF_REGEX_UNKNOWN;
	return answer(s, longest(s, a->whole, 0, s->text.len) == s->text.len);
}

static void
find_groups(BfRegexSearch *s, int64_t at, int64_t end)
{
	const BfiAutomata *a = s->automata;

	for (int32_t i = 0; i < a->n_segments && s->steps >= 0; i++)
	{
		int64_t middle = longest(s, a->segments[i], at, end);

		while (s->steps >= 0 && middle > at && longest(s, a->rests[i], middle, end) != end)
			middle = longest(s, a->segments[i], at, middle - 1);
		BF_ASSERT(middle >= at || s->steps < 0);
		if (a->groups[i] != 0)
			s->parts[a->groups[i]] = (BfRegexPart){(uint32_t) at, (uint32_t) middle};
		at = middle;
	}
}

BfRegexAnswer
bf_regex_find(BfRegexSearch *s, uint32_t from)
{
	const BfiAutomata *a = s->automata;
	const uint16_t *first = a->table + a->whole;
	const int64_t len = s->text.len;

	if (len > STEPS_MAX)
		return BF_REGEX_UNKNOWN;
	for (int64_t at = from; at <= (a->at_start ? 0 : len) && s->steps >= 0; at++)
	{
		int64_t end;

		if (at < len && ((first[0] == 0 && first[a->columns[s->text.ptr[at]]] == 0) ||
						 (s->text.ptr[at] & 0xc0) == 0x80))
			continue;
		end = longest(s, a->whole, at, len);
		if (end == NO_MATCH || (a->at_end && end != len))
			continue;
		s->parts[0] = (BfRegexPart){(uint32_t) at, (uint32_t) end};
		find_groups(s, at, end);
		return answer(s, true);
	}
	return answer(s, false);
}
