/*
 * engine/build/texts.c: see texts.h.
 */
#include "engine/build/texts.h"

/* Fewer literal bytes rule out too few rows. */
#define LITERAL_BYTES_MIN 3

static BfView
view_of(const char *text)
{
	return (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
}

/* Returns NULL after a failure. */
static uint8_t *
room_for(BfBuilder *b, const char *text)
{
	uint8_t *room = bf_arena_alloc(b->arena, strlen(text));

	if (room == NULL)
		(void) bf_builder_check(b, bf_arena_fail(b->arena, strlen(text), &b->err));
	return room;
}

/* It has no default, so that the compiler asks for the kind of each new function. */
BfLaneKind
bf_text_result_kind(BfTextFunction f)
{
	switch (f)
	{
		case BF_TEXT_LENGTH:
		case BF_TEXT_POSITION:
		case BF_TEXT_MATCH:
		case BF_TEXT_TIME:
		case BF_TEXT_REGEX_TEST: return BF_LANE_INT;
		case BF_TEXT_SUBSTRING:
		case BF_TEXT_LEFT:
		case BF_TEXT_RIGHT:
		case BF_TEXT_SPLIT_PART:
		case BF_TEXT_TRIM_LEFT:
		case BF_TEXT_TRIM_RIGHT:
		case BF_TEXT_CASE:
		case BF_TEXT_LIMIT:
		case BF_TEXT_CONCAT:
		case BF_TEXT_JOIN:
		case BF_TEXT_JOIN_SOME:
		case BF_TEXT_MD5:
		case BF_TEXT_UUID:
		case BF_TEXT_JSON_STRING:
		case BF_TEXT_REPLACE:
		case BF_TEXT_REGEX_PART:
		case BF_TEXT_REGEX_REPLACE:
		case BF_TEXT_REGEX_REPLACE_ALL: break;
	}
	return BF_LANE_BYTES;
}

int32_t
bf_emit_text(BfBuilder *b, BfTextFunction f, const int32_t *args, int32_t n_args)
{
	BfExpr e = {BF_OP_TEXT, bf_text_result_kind(f), n_args, .low = f, .single = b->single_byte};

	BF_ASSERT(n_args <= BF_EXPR_ARGS_MAX);
	memcpy(e.args, args, (size_t) n_args * sizeof *args);
	return bf_emit(b, e);
}

int32_t
bf_emit_text_with(BfBuilder *b, BfTextFunction f, int32_t text, BfView bytes)
{
	if (text == BF_EXPR_NONE)
		return text;
	return bf_emit_text(b, f, (const int32_t[]){text, bf_emit_bytes(b, bytes)}, 2);
}

int32_t
bf_emit_trim(BfBuilder *b, int32_t text, const char *set, bool left, bool right)
{
	if (left)
		text = bf_emit_text_with(b, BF_TEXT_TRIM_LEFT, text, view_of(set));
	return right ? bf_emit_text_with(b, BF_TEXT_TRIM_RIGHT, text, view_of(set)) : text;
}

/* ---- concatenation ---- */

/* In a chain of them, each text is copied once for each BF_EXPR_ARGS_MAX texts. */
int32_t
bf_emit_concat(BfBuilder *b, int32_t x, int32_t y)
{
	BfExpr e;

	if (x == BF_EXPR_NONE)
		return x;
	e = *bf_program_expr(b->program, x);
	if (e.op != BF_OP_TEXT || e.low != BF_TEXT_CONCAT || e.n_args == BF_EXPR_ARGS_MAX)
		return bf_emit_text(b, BF_TEXT_CONCAT, (const int32_t[]){x, y}, 2);
	e.args[e.n_args++] = y;
	return bf_emit(b, e);
}

/* Without a separator, a text from a dictionary that meets only constants stays one. */
static int32_t
concat_of_all(BfBuilder *b, const int32_t *texts, int32_t n)
{
	int32_t all = BF_EXPR_NONE;

	for (int32_t i = 0; i < n && texts[i] != BF_EXPR_NONE; i++)
	{
		const BfExpr *e = bf_program_expr(b->program, texts[i]);
		int32_t text = texts[i];

		if (e->op != BF_OP_CONST || e->value.is_null)
			text = bf_emit_if(b, BF_LANE_BYTES, bf_emit_test(b, BF_OP_IS_NULL, text),
							  bf_emit_bytes(b, view_of("")), text);
		all = i == 0 ? text : bf_emit_concat(b, all, text);
		if (i == n - 1)
			return all;
	}
	return BF_EXPR_NONE;
}

int32_t
bf_emit_joined(BfBuilder *b, const int32_t *texts, int32_t n, bool has_separator)
{
	int32_t args[BF_EXPR_ARGS_MAX];
	int32_t n_args = 0;

	if (!has_separator)
		return concat_of_all(b, texts, n);
	for (int32_t i = 0; i < n; i++)
	{
		if (n_args == BF_EXPR_ARGS_MAX)
		{
			args[1] = bf_emit_text(b, BF_TEXT_JOIN_SOME, args, n_args);
			n_args = 2;
		}
		args[n_args++] = texts[i];
	}
	return bf_emit_text(b, BF_TEXT_JOIN, args, n_args);
}

/* ---- patterns ---- */

int32_t
bf_emit_wildcards(BfBuilder *b, int32_t text, BfView pattern)
{
	return bf_emit(b, (BfExpr){BF_OP_LIKE, BF_LANE_TRUTH, 1, {text}, .value.v.view = pattern});
}

int32_t
bf_emit_computed_pattern(BfBuilder *b, int32_t text, int32_t pattern, bool is_prefix)
{
	const int32_t found = bf_emit_text(b, is_prefix ? BF_TEXT_POSITION : BF_TEXT_MATCH,
									   (const int32_t[]){text, pattern}, 2);

	return bf_emit_relation(b, BF_OP_EQUAL, found, bf_emit_int(b, 1));
}

/* With `_`, the texts are first searched as if it were `%`, which is faster and leaves few. */
static int32_t
like(BfBuilder *b, int32_t text, const char *pattern)
{
	uint8_t *loose = room_for(b, pattern);
	bool has_underscore = false;
	uint32_t n = 0;
	int32_t truth;

	for (const char *p = pattern; loose != NULL && *p != '\0'; p++, n++)
	{
		const char byte = *p;

		if (byte == '\\' && *++p == '\0')
			return BF_EXPR_NONE;
		has_underscore |= byte == '_';
		loose[n] = byte == '%' || byte == '_' ? 0 : (uint8_t) *p;
	}
	truth = bf_emit_wildcards(b, text, (BfView){loose, n});
	if (!has_underscore)
		return truth;
	return bf_emit_relation(
		b, BF_OP_AND, truth,
		bf_emit_computed_pattern(b, text, bf_emit_bytes(b, view_of(pattern)), false));
}

/* The zero byte that ends a prefix is the wildcard. */
int32_t
bf_emit_pattern(BfBuilder *b, int32_t text, const char *pattern, bool is_prefix)
{
	const BfView bytes = view_of(pattern);

	return is_prefix ? bf_emit_wildcards(b, text, (BfView){bytes.ptr, bytes.len + 1})
					 : like(b, text, pattern);
}

/* ---- regular expressions ---- */

bool
bf_regex_rules_out_rows(const BfRegex *regex)
{
	uint32_t literals = 0;

	for (uint32_t i = 0; i < regex->like.len; i++)
		literals += regex->like.ptr[i] != 0;
	return literals >= LITERAL_BYTES_MIN;
}

static int32_t
run(BfBuilder *b, BfTextFunction f, int32_t text, const BfRegex *regex, int32_t last)
{
	if (regex->automata.len == 0)
		return BF_EXPR_NONE;
	return bf_emit_text(b, f, (const int32_t[]){text, bf_emit_bytes(b, regex->automata), last}, 3);
}

int32_t
bf_emit_regex_test(BfBuilder *b, int32_t text, const BfRegex *regex)
{
	const int32_t zero = bf_emit_int(b, 0);

	return bf_emit_relation(b, BF_OP_LESS, zero, run(b, BF_TEXT_REGEX_TEST, text, regex, zero));
}

int32_t
bf_emit_regex_part(BfBuilder *b, int32_t text, const BfRegex *regex, int32_t part)
{
	return run(b, BF_TEXT_REGEX_PART, text, regex, bf_emit_int(b, part));
}

/* The part that a replacement refers to at this place, or -1. A backslash before any other
 * character stands for itself. */
static int
reference_at(const char *p)
{
	if (p[0] != '\\')
		return -1;
	return p[1] == '&' ? 0 : p[1] >= '1' && p[1] <= '9' ? p[1] - '0' : -1;
}

static size_t
token_bytes(const char *p)
{
	return reference_at(p) >= 0 || (p[0] == '\\' && p[1] == '\\') ? 2 : 1;
}

uint32_t
bf_replacement_parts(const char *replacement)
{
	uint32_t parts = 1;

	for (const char *p = replacement; *p != '\0'; p += token_bytes(p))
		parts |= reference_at(p) >= 0 ? 1U << reference_at(p) : 0;
	return parts;
}

int32_t
bf_emit_regex_replace(BfBuilder *b, int32_t text, const BfRegex *regex, const char *replacement,
					  bool all)
{
	uint8_t *to = room_for(b, replacement);
	uint32_t n = 0;

	for (const char *p = replacement; to != NULL && *p != '\0'; p += token_bytes(p))
	{
		to[n++] = reference_at(p) >= 0 ? 0 : (uint8_t) *p;
		if (reference_at(p) >= 0)
			to[n++] = (uint8_t) reference_at(p);
	}
	return run(b, all ? BF_TEXT_REGEX_REPLACE_ALL : BF_TEXT_REGEX_REPLACE, text, regex,
			   bf_emit_bytes(b, (BfView){to, n}));
}
