/*
 * engine/compute/text.c: functions of texts; see text.h.
 *
 * A result that is a part of its text points into it. If the text comes from a dictionary and the
 * other arguments are constants, each entry is computed once, and the result has the same codes.
 */
#include "engine/compute/text.h"

#include "engine/compute/text_internal.h"
#include "engine/regex/regex.h"
#include "kernels/kernels.h"
#include "vec/iso.h"

/* Comparisons of bytes that one match may take without a check for a cancel. */
#define MATCH_STEPS_MAX 100000000
/* A search for a regular expression can take many steps for each byte. */
#define REGEX_BYTES_UNCHECKED 128
/* A function runs over a dictionary of at most so many entries. Of a larger one, such as a column
 * of a join's table, few entries may be in use. */
#define ENTRIES_MAX 131072
#define HIGH_BITS UINT64_C(0x8080808080808080)
#define EACH_BYTE UINT64_C(0x0101010101010101)

/* ---- characters ---- */

static inline bool
is_continuation(uint8_t byte)
{
	return (byte & 0xc0) == 0x80;
}

static inline uint32_t
characters_in_word(const uint8_t *p)
{
	uint64_t w = bf_load64le(p);

	return 8 - (uint32_t) (((w & ~(w << 1) & HIGH_BITS) >> 7) * EACH_BYTE >> 56);
}

static inline int64_t
count_characters(const uint8_t *p, uint32_t len, bool single)
{
	int64_t n = 0;
	uint32_t i = 0;

	if (single)
		return len;
	for (; i + 8 <= len; i += 8)
		n += characters_in_word(p + i);
	for (; i < len; i++)
		n += !is_continuation(p[i]);
	return n;
}

/* The bytes of the first n characters, or of all if there are fewer. */
static uint32_t
bytes_of_first(BfView text, int64_t n, bool single)
{
	uint32_t i = 0;

	if (n <= 0 || n >= text.len || single)
		return n <= 0 ? 0 : n >= text.len ? text.len : (uint32_t) n;
	for (; n >= 8 && i + 8 <= text.len; i += 8)
		n -= characters_in_word(text.ptr + i);
	for (; i < text.len && (is_continuation(text.ptr[i]) || n-- > 0);)
		i++;
	return i;
}

static uint32_t
bytes_of_last(BfView text, int64_t n, bool single)
{
	uint32_t i = text.len;

	while (n > 0 && i > 0)
	{
		i--;
		n -= single || !is_continuation(text.ptr[i]);
	}
	return text.len - i;
}

static inline BfView
head(BfView text, uint32_t n)
{
	BF_ASSERT(n <= text.len);
	return (BfView){text.ptr, n};
}

static inline BfView
behind(BfView text, uint32_t n)
{
	BF_ASSERT(n <= text.len);
	return n == 0 ? text : (BfView){text.ptr + n, text.len - n};
}

/* -1: nowhere. */
static inline int64_t
find(BfView text, BfView part)
{
	const uint8_t *at;

	BF_ASSERT(part.len > 0);
	if (part.len > text.len)
		return -1;
	if (part.len > 1)
		return bf_kernels()->find(text.ptr, text.len, part);
	at = memchr(text.ptr, *part.ptr, text.len);
	return at == NULL ? -1 : at - text.ptr;
}

/* ---- parts of a text ---- */

static BfView
substring(BfView text, int64_t start, int64_t end, bool single)
{
	text = behind(text, bytes_of_first(text, start - 1, single));
	return head(text, bytes_of_first(text, end - (start > 1 ? start : 1), single));
}

static BfView
split_part(BfView text, BfView separator, int64_t field)
{
	int64_t at;

	if (separator.len == 0)
		return field == 1 || field == -1 ? text : head(text, 0);
	if (field < 0)
	{
		field += 2;
		for (BfView rest = text; (at = find(rest, separator)) >= 0; field++)
			rest = behind(rest, (uint32_t) at + separator.len);
	}
	for (; (at = find(text, separator)) >= 0 && field > 1; field--)
		text = behind(text, (uint32_t) at + separator.len);
	return field != 1 ? head(text, 0) : at < 0 ? text : head(text, (uint32_t) at);
}

static BfView
trim(BfView text, BfView set, bool left)
{
	while (text.len > 0 && set.len > 0 &&
		   memchr(set.ptr, text.ptr[left ? 0 : text.len - 1], set.len) != NULL)
		text = left ? behind(text, 1) : head(text, text.len - 1);
	return text;
}

static inline uint32_t
next_character(BfView text, uint32_t i)
{
	do
		i++;
	while (i < text.len && is_continuation(text.ptr[i]));
	return i;
}

/* Where a match of the rest of a pattern can begin, from `t` on. The text's length: nowhere. */
static inline uint32_t
next_candidate(BfView text, uint32_t t, uint8_t first)
{
	const uint8_t *at;

	if (first == '%' || first == '_' || first == '\\')
		return t;
	at = memchr(text.ptr + t, first, text.len - t);
	return at == NULL ? text.len : (uint32_t) (at - text.ptr);
}

/* After a mismatch only the last `%` takes one more character: earlier ones gain nothing. The
 * pattern does not end with a backslash. */
static bool
match(BfView text, BfView pattern, bool single)
{
	uint32_t t = 0, p = 0, again_t = 0, again_p = 0;

	while (t < text.len)
	{
		const int wanted = p < pattern.len ? pattern.ptr[p] : -1;
		const uint32_t literal = p + (wanted == '\\');

		if (wanted == '%')
		{
			again_p = ++p;
			if (p == pattern.len)
				return true;
			t = again_t = next_candidate(text, t, pattern.ptr[p]);
		}
		else if (wanted == '_' || (wanted >= 0 && pattern.ptr[literal] == text.ptr[t]))
		{
			t = wanted != '_' || single ? t + 1 : next_character(text, t);
			p = literal + 1;
		}
		else if (again_p == 0)
			return false;
		else
		{
			p = again_p;
			t = single ? again_t + 1 : next_character(text, again_t);
			t = again_t = next_candidate(text, t, pattern.ptr[p]);
		}
	}
	while (p < pattern.len && pattern.ptr[p] == '%')
		p++;
	return p == pattern.len;
}

static inline BfStatus
like_test(BfView text, BfView pattern, bool single, int64_t *out, BfError *err)
{
	if ((uint64_t) text.len * pattern.len > MATCH_STEPS_MAX ||
		(pattern.len > 0 && pattern.ptr[pattern.len - 1] == '\\'))
		BF_FAIL(err, BF_ERR_VALUE, "a pattern needs the server for a text");
	*out = match(text, pattern, single);
	return BF_OK;
}

/* ---- new texts ---- */

/* Flips the case of the 26 letters from `first` on. False: the text is not ASCII. */
static inline bool
flip_ascii(BfView text, uint8_t first, uint8_t *to)
{
	typedef int8_t Bytes16 __attribute__((vector_size(16)));
	Bytes16 seen = {0};
	uint64_t words[2] = {0};

	for (uint32_t i = 0; text.len >= 16 && i < text.len; i += 16)
	{
		uint32_t at = i + 16 <= text.len ? i : text.len - 16;
		Bytes16 b;

		memcpy(&b, text.ptr + at, sizeof b);
		seen |= b;
		b ^= (b >= (int8_t) first) & (b <= (int8_t) (first + 25)) & 0x20;
		memcpy(to + at, &b, sizeof b);
	}
	memcpy(words, &seen, sizeof words);
	for (uint32_t i = 0; text.len < 16 && i < text.len; i++)
	{
		words[0] |= text.ptr[i];
		to[i] = (uint8_t) (text.ptr[i] ^ ((uint8_t) (text.ptr[i] - first) < 26) << 5);
	}
	return ((words[0] | words[1]) & HIGH_BITS) == 0;
}

static BfStatus
map_characters(BfiTexts *t, BfView text, const uint8_t *table, BfView *out, BfError *err)
{
	uint8_t *to;

	BF_TRY(bfi_texts_reserve(t, (size_t) text.len * (BF_CASE_ENTRY_BYTES - 1), err));
	to = t->at;
	for (uint32_t i = 0, end; i < text.len; i = end)
	{
		uint32_t code = text.ptr[i];
		const uint8_t *entry = NULL;

		end = next_character(text, i);
		code &= end - i == 1 ? 0x7fU : 0x7fU >> (end - i);
		for (uint32_t k = i + 1; k < end; k++)
			code = code << 6 | (text.ptr[k] & 0x3fU);
		if (code < BF_CASE_CODE_END && table[1 + code / 256] != 0)
			entry = table + BF_CASE_HEAD_BYTES +
					((size_t) (table[1 + code / 256] - 1) * 256 + code % 256) * BF_CASE_ENTRY_BYTES;
		if (entry == NULL || *entry == 0)
			for (; i < end; i++)
				*to++ = text.ptr[i];
		else if (*entry == BF_CASE_UNKNOWN)
			BF_FAIL(err, BF_ERR_VALUE, "the case of a letter depends on its neighbours");
		else
		{
			memcpy(to, entry + 1, BF_CASE_ENTRY_BYTES - 1);
			to += *entry;
		}
	}
	*out = bfi_texts_finish(t, to);
	return BF_OK;
}

static inline BfStatus
change_case(BfiTexts *t, BfView text, BfView table, BfView *out, BfError *err)
{
	BF_ASSERT(table.len >= BF_CASE_HEAD_BYTES);
	BF_TRY(bfi_texts_reserve(t, text.len, err));
	if (*table.ptr == 0 || !flip_ascii(text, *table.ptr == BF_CASE_ASCII_LOWER ? 'A' : 'a', t->at))
		return map_characters(t, text, table.ptr, out, err);
	*out = bfi_texts_finish(t, t->at + text.len);
	return BF_OK;
}

static BfStatus
replace(BfiTexts *t, BfView text, BfView from, BfView by, BfView *out, BfError *err)
{
	size_t bytes = text.len;
	int64_t at;
	uint8_t *to;

	*out = text;
	if (from.len == 0 || find(text, from) < 0)
		return BF_OK;
	for (BfView rest = text; by.len > from.len && (at = find(rest, from)) >= 0; bytes += by.len)
		rest = behind(rest, (uint32_t) at + from.len);
	BF_TRY(bfi_texts_reserve(t, bytes, err));
	for (to = t->at; (at = find(text, from)) >= 0; text = behind(text, (uint32_t) at + from.len))
		to = bfi_text_put(bfi_text_put(to, head(text, (uint32_t) at)), by);
	*out = bfi_texts_finish(t, bfi_text_put(to, text));
	return BF_OK;
}

/* Takes 32 digits, with all of the usual hyphens or with none. */
static BfStatus
parse_uuid(BfiTexts *t, BfView text, BfView *out, BfError *err)
{
	/* Each value plus 1. Tests of ranges would be mispredicted for the digits of a digest. */
	static const uint8_t hex_values[256] = {
		['0'] = 1,	['1'] = 2,	['2'] = 3,	['3'] = 4,	['4'] = 5,	['5'] = 6,
		['6'] = 7,	['7'] = 8,	['8'] = 9,	['9'] = 10, ['a'] = 11, ['b'] = 12,
		['c'] = 13, ['d'] = 14, ['e'] = 15, ['f'] = 16, ['A'] = 11, ['B'] = 12,
		['C'] = 13, ['D'] = 14, ['E'] = 15, ['F'] = 16};
	const bool has_hyphens = text.len == 36;
	const uint8_t *p = text.ptr;
	bool is_usual = has_hyphens || text.len == 32;

	BF_TRY(bfi_texts_reserve(t, 16, err));
	for (int i = 0; is_usual && i < 16; i++, p += 2)
	{
		if (has_hyphens && i >= 4 && i <= 10 && i % 2 == 0)
			is_usual = *p++ == '-';
		is_usual &= hex_values[p[0]] != 0 && hex_values[p[1]] != 0;
		t->at[i] = (uint8_t) ((hex_values[p[0]] - 1) * 16 + hex_values[p[1]] - 1);
	}
	if (!is_usual)
		BF_FAIL(err, BF_ERR_VALUE, "a UUID is not in the usual form");
	*out = bfi_texts_finish(t, t->at + 16);
	return BF_OK;
}

static BfStatus
quote_for_json(BfiTexts *t, BfView text, BfView *out, BfError *err)
{
	static const uint8_t letters[] = {['\b'] = 'b', ['\t'] = 't', ['\n'] = 'n', ['\f'] = 'f',
									  ['\r'] = 'r', ['"'] = '"',  ['\\'] = '\\'};
	size_t n_escaped = 0;
	uint8_t *to;

	for (uint32_t i = 0; i < text.len; i++)
		n_escaped += (size_t) ((text.ptr[i] < ' ') | (text.ptr[i] == '"') | (text.ptr[i] == '\\'));
	BF_TRY(bfi_texts_reserve(t, text.len + n_escaped * strlen("u0000") + 2, err));
	*t->at = '"';
	to = n_escaped == 0 ? bfi_text_put(t->at + 1, text) : t->at + 1;
	for (uint32_t i = 0; n_escaped > 0 && i < text.len; i++)
	{
		const uint8_t c = text.ptr[i];

		if (c < sizeof letters && letters[c] != 0)
			to = bfi_text_put(to, (BfView){(const uint8_t[]){'\\', letters[c]}, 2});
		else if (c < ' ')
			to = bfi_text_put(
				to, (BfView){(const uint8_t[]){'\\', 'u', '0', '0', (uint8_t) ('0' + c / 16),
											   (uint8_t) "0123456789abcdef"[c % 16]},
							 6});
		else
			*to++ = c;
	}
	*to = '"';
	*out = bfi_texts_finish(t, to + 1);
	return BF_OK;
}

/* ---- regular expressions ---- */

static inline BfStatus
is_yes(BfRegexAnswer answer, bool *yes, BfError *err)
{
	*yes = answer == BF_REGEX_YES;
	if (answer == BF_REGEX_UNKNOWN)
		BF_FAIL(err, BF_ERR_VALUE, "a regular expression needs the server for a text");
	return BF_OK;
}

static inline BfView
matched_part(const BfRegexSearch *s, int64_t number)
{
	return behind(head(s->text, s->parts[number].end), s->parts[number].start);
}

static BfStatus
add_piece(BfiTexts *t, BfView piece, BfError *err)
{
	if (t->pieces->len + piece.len > BFI_TEXT_RESULT_BYTES_MAX)
		BF_FAIL(err, BF_ERR_VALUE, "results are too large to be kept");
	return bf_buffer_append(t->pieces, piece.ptr, piece.len, err);
}

static BfStatus
add_replacement(BfiTexts *t, const BfRegexSearch *s, BfView by, BfError *err)
{
	while (by.len > 0)
	{
		const uint8_t *mark = memchr(by.ptr, 0, by.len);
		const uint32_t plain = mark == NULL ? by.len : (uint32_t) (mark - by.ptr);

		BF_TRY(add_piece(t, plain > 0 ? head(by, plain) : matched_part(s, by.ptr[1]), err));
		by = behind(by, plain > 0 ? plain : 2);
	}
	return BF_OK;
}

/* After an empty match, the search goes on one character later. */
static BfStatus
replace_matches(BfiTexts *t, BfRegexSearch *s, BfView by, bool all, BfView *out, BfError *err)
{
	const BfRegexPart *found = &s->parts[0];
	uint32_t done = 0;

	if (!all && found->end - found->start == s->text.len && by.len == 2 && by.ptr[0] == 0)
	{
		*out = matched_part(s, by.ptr[1]);
		return BF_OK;
	}
	t->pieces->len = 0;
	for (bool more = true; more;)
	{
		BF_TRY(add_piece(t, behind(head(s->text, found->start), done), err));
		BF_TRY(add_replacement(t, s, by, err));
		done = found->end;
		BF_TRY(is_yes(all ? bf_regex_find(s, done + (found->start == done)) : BF_REGEX_NO, &more,
					  err));
	}
	BF_TRY(add_piece(t, behind(s->text, done), err));
	BF_TRY(bfi_texts_reserve(t, t->pieces->len, err));
	*out = bfi_texts_finish(
		t, bfi_text_put(t->at, (BfView){t->pieces->data, (uint32_t) t->pieces->len}));
	return BF_OK;
}

static BfStatus
regex_bytes(BfTextFunction f, BfiTexts *t, const BfCell *args, BfView *out, BfError *err)
{
	BfRegexSearch s;
	bool found;

	if (args[0].v.view.len > REGEX_BYTES_UNCHECKED)
		BF_TRY(bf_check_cancel(bf_arena_host(t->arena), err));
	bf_regex_begin(&s, args[1].v.view.ptr, args[0].v.view);
	BF_TRY(is_yes(bf_regex_find(&s, 0), &found, err));
	if (f == BF_TEXT_REGEX_PART)
		*out = found ? matched_part(&s, args[2].v.i) : head(s.text, 0);
	else if (found)
		return replace_matches(t, &s, args[2].v.view, f == BF_TEXT_REGEX_REPLACE_ALL, out, err);
	else
		*out = s.text;
	return BF_OK;
}

static BfStatus
regex_test(const BfCell *args, int64_t *out, BfError *err)
{
	BfRegexSearch s;
	bool found;

	bf_regex_begin(&s, args[1].v.view.ptr, args[0].v.view);
	BF_TRY(is_yes(bf_regex_test(&s), &found, err));
	*out = found;
	return BF_OK;
}

/* ---- one value ---- */

static inline BfStatus
compute_number(const BfExpr *e, const BfCell *args, int64_t *out, BfError *err)
{
	BfView text = args[0].v.view;
	int64_t at;

	switch (e->low)
	{
		case BF_TEXT_LENGTH: *out = count_characters(text.ptr, text.len, e->single); break;
		case BF_TEXT_POSITION:
			at = args[1].v.view.len == 0 ? 0 : find(text, args[1].v.view);
			*out = at < 0 ? 0 : 1 + count_characters(text.ptr, (uint32_t) at, e->single);
			break;
		case BF_TEXT_REGEX_TEST: return regex_test(args, out, err);
		case BF_TEXT_TIME:
			if (!bf_iso_parse((BfKind) args[1].v.i, text, out))
				BF_FAIL(err, BF_ERR_VALUE, "a time is not in the usual form");
			break;
		default:
			BF_ASSERT(e->low == BF_TEXT_MATCH);
			return like_test(text, args[1].v.view, e->single, out, err);
	}
	return BF_OK;
}

static inline BfStatus
compute_bytes(const BfExpr *e, BfiTexts *t, const BfCell *args, BfView *out, BfError *err)
{
	BfView text = args[0].v.view;
	int64_t n = args[1].v.i;

	switch (e->low)
	{
		case BF_TEXT_SUBSTRING:
			if (e->n_args == 3 && args[2].v.i < 0)
				break;
			*out = substring(text, n, e->n_args == 3 ? n + args[2].v.i : INT64_MAX, e->single);
			return BF_OK;
		case BF_TEXT_LEFT:
			*out = head(text, n >= 0 ? bytes_of_first(text, n, e->single)
									 : text.len - bytes_of_last(text, -n, e->single));
			return BF_OK;
		case BF_TEXT_RIGHT:
			if (n == INT32_MIN) /* the server's negation overflows */
				break;
			*out = behind(text, n >= 0 ? text.len - bytes_of_last(text, n, e->single)
									   : bytes_of_first(text, -n, e->single));
			return BF_OK;
		case BF_TEXT_SPLIT_PART:
			if (args[2].v.i == 0)
				break;
			*out = split_part(text, args[1].v.view, args[2].v.i);
			return BF_OK;
		case BF_TEXT_TRIM_LEFT:
		case BF_TEXT_TRIM_RIGHT:
			*out = trim(text, args[1].v.view, e->low == BF_TEXT_TRIM_LEFT);
			return BF_OK;
		case BF_TEXT_CASE: return change_case(t, text, args[1].v.view, out, err);
		case BF_TEXT_LIMIT:
			if (count_characters(text.ptr, text.len, e->single) > n)
				break;
			*out = text;
			return BF_OK;
		case BF_TEXT_JSON_STRING: return quote_for_json(t, text, out, err);
		case BF_TEXT_UUID: return parse_uuid(t, text, out, err);
		case BF_TEXT_REPLACE: return replace(t, text, args[1].v.view, args[2].v.view, out, err);
		default: return regex_bytes((BfTextFunction) e->low, t, args, out, err);
	}
	BF_FAIL(err, BF_ERR_VALUE, "an argument is out of range");
}

/* Into element i of INTs or views. */
static inline BfStatus
compute_one(const BfExpr *e, BfiTexts *t, const BfCell *args, void *values, int64_t i, BfError *err)
{
	if (args[0].v.view.len > 1024)
		BF_TRY(bf_check_cancel(bf_arena_host(t->arena), err));
	return e->kind == BF_LANE_INT ? compute_number(e, args, (int64_t *) values + i, err)
								  : compute_bytes(e, t, args, (BfView *) values + i, err);
}

/* ---- lanes ---- */

static size_t
value_size(const BfExpr *e)
{
	return e->kind == BF_LANE_INT ? sizeof(int64_t) : sizeof(BfView);
}

BfStatus
bfi_texts_prepare(BfArena *a, BfiNode *node, BfError *err)
{
	BfiTexts *t;

	if (node->texts != NULL)
		return BF_OK;
	BF_NEW(a, t, 1, err);
	BF_TRY(bf_arena_child(a, "results of text functions", SIZE_MAX, &t->arena, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &t->entries, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &t->pieces, err));
	node->texts = t;
	return BF_OK;
}

void
bfi_texts_reset(BfiTexts *t, uint64_t batch)
{
	bf_arena_reset(t->arena);
	t->at = NULL;
	t->left = 0;
	t->entries->len = 0;
	t->batch = batch;
	t->epoch = bf_lane_new_epoch();
}

/* Computes up to 64 entries from that one on, as the rows of a batch. */
static BfStatus
compute_batch_of_entries(BfiNode *node, const BfLane *x, const BfCell *cells, int32_t first,
						 int32_t n, BfError *err)
{
	const uint64_t rows = UINT64_MAX >> (64 - n);
	BfLane lanes[BF_EXPR_ARGS_MAX] = {{BF_LANE_BYTES, .data.views = x->data.views + first}};
	const BfLane *args[BF_EXPR_ARGS_MAX] = {lanes};

	for (int32_t i = 1; i < node->expr.n_args; i++)
	{
		lanes[i] = (BfLane){BF_LANE_BYTES, .data.views = &cells[i].v.view,
							.codes = bf_lane_zeros()->data.raw};
		args[i] = &lanes[i];
	}
	return bfi_text_batch(&node->expr, node->texts, &(BfiTextRows){args, &rows, n},
						  (BfView *) (void *) node->texts->entries->data + first, err);
}

/* The result has its own copy of the codes, since those of the text change when more of its rows
 * are computed. */
static BfStatus
compute_entries(BfiNode *node, const BfLane *x, BfCell *cells, int32_t n, BfError *err)
{
	BfiTexts *t = node->texts;
	size_t size = value_size(&node->expr);
	const bool in_batches = bfi_text_takes_batches(&node->expr);
	int32_t done;

	if (t->batch != 0 || t->input_epoch != x->epoch)
		bfi_texts_reset(t, 0);
	t->input_epoch = x->epoch;
	done = (int32_t) (t->entries->len / size);
	if (done < x->n_entries)
		BF_TRY(bf_buffer_reserve(t->entries, (size_t) (x->n_entries - done) * size, err));
	while (done < x->n_entries)
	{
		const int32_t more = x->n_entries - done < 64 ? x->n_entries - done : 64;

		if (done % BF_BATCH_ROWS < (in_batches ? 64 : 1))
			BF_TRY(bf_check_cancel(bf_arena_host(t->arena), err));
		if (in_batches)
		{
			BF_TRY(compute_batch_of_entries(node, x, cells, done, more, err));
			done += more;
		}
		else
		{
			cells[0].v.view = x->data.views[done];
			BF_TRY(compute_one(&node->expr, t, cells, t->entries->data, done++, err));
		}
		t->entries->len = (size_t) done * size;
	}
	if (node->expr.kind == BF_LANE_INT)
	{
		bf_kernels()->gather64(t->entries->data, x->codes, n, node->room.data);
		return BF_OK;
	}
	node->lane.data.raw = t->entries->data;
	node->lane.codes = memcpy(node->room.data, x->codes, (size_t) n * sizeof *x->codes);
	node->lane.n_entries = done;
	node->lane.epoch = t->epoch;
	return BF_OK;
}

/* Results of the same batch stay, since other lanes may point to them. */
static BfStatus
compute_rows(BfiNode *node, const BfiTextCall *call, BfCell *cells, BfError *err)
{
	const BfLane *x = call->args[0];
	BfExpr for_lane = node->expr;
	const BfExpr *e = &for_lane;
	uint64_t rows[BF_VALIDITY_WORDS];

	for_lane.single |= x->ascii == x->data.raw;
	if (e->low == BF_TEXT_LENGTH && e->single && x->codes == NULL)
	{
		for (int32_t i = 0; i < call->n; i++)
			((int64_t *) node->room.data)[i] = x->data.views[i].len;
		return BF_OK;
	}
	if (node->texts->batch != call->batch)
		bfi_texts_reset(node->texts, call->batch);
	memset(node->room.data, 0, (size_t) call->n * value_size(e));
	for (int32_t w = 0; w < bf_lane_words(call->n); w++)
		rows[w] = node->rows[w] & bf_lane_valid(&node->lane, w);
	if (bfi_text_takes_batches(e))
		return bfi_text_batch(e, node->texts, &(BfiTextRows){call->args, rows, call->n},
							  node->room.data, err);
	for (int32_t w = 0; w < bf_lane_words(call->n); w++)
		for (uint64_t left = rows[w]; left != 0; left &= left - 1)
		{
			int32_t row = w * 64 + __builtin_ctzll(left);
			BfStatus status;

			cells[0].v.view = bf_lane_view(call->args[0], row);
			for (int32_t i = 1; !call->constants && i < e->n_args; i++)
				cells[i] = bf_lane_cell(call->args[i], row);
			status = compute_one(e, node->texts, cells, node->room.data, row, err);
			if (status != BF_OK && (status != BF_ERR_VALUE || bfi_gives_up(node, row)))
				return status;
		}
	return BF_OK;
}

static void
set_validity(BfiNode *node, const BfiTextCall *call)
{
	const BfExpr *e = &node->expr;
	const bool joins = e->low == BF_TEXT_JOIN || e->low == BF_TEXT_JOIN_SOME;

	bfi_strict_validity(node, call->args, joins ? 1 : e->n_args, call->n);
	for (int32_t w = 0; e->low == BF_TEXT_JOIN_SOME && w < bf_lane_words(call->n); w++)
	{
		uint64_t some = 0;

		for (int32_t i = 1; i < e->n_args; i++)
			some |= bf_lane_valid(call->args[i], w);
		node->room.valid[w] &= some;
		node->lane.valid = node->room.valid;
	}
}

BfStatus
bfi_compute_text(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err)
{
	const BfLane *x = call->args[0];
	BfCell cells[BF_EXPR_ARGS_MAX] = {{0}};
	bool by_entries =
		call->constants && x->codes != NULL && x->n_entries > 0 && x->n_entries <= ENTRIES_MAX;
	BfStatus status;

	BF_ASSERT(x->kind == BF_LANE_BYTES);
	BF_TRY(bfi_texts_prepare(a, node, err));
	set_validity(node, call);
	for (int32_t i = 1; call->constants && i < node->expr.n_args; i++)
		cells[i] = bf_lane_cell(call->args[i], 0);
	status = by_entries ? compute_entries(node, x, cells, call->n, err) : BF_ERR_VALUE;
	if (status == BF_ERR_VALUE)
		status = compute_rows(node, call, cells, err);
	BF_TRY(status);
	if (node->expr.kind == BF_LANE_INT)
		bf_kernels()->bounds(node->room.data, call->n, &node->lane.low, &node->lane.high);
	return BF_OK;
}
