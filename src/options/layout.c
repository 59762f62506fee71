/*
 * options/layout.c: see layout.h.
 */
#include "options/layout.h"

#include "base/ascii.h"

#define BLANKS " \t\r\n"

/* At commas outside of parentheses and quotes. */
BfView
bf_layout_next(const char **rest)
{
	const char *start = *rest;
	const char *p = start;
	bool quoted = false;

	for (int depth = 0; *p != '\0' && (*p != ',' || quoted || depth != 0); p++)
		if (*p == '"')
			quoted = !quoted;
		else if (!quoted)
			depth += (*p == '(') - (*p == ')');
	*rest = *p != '\0' ? p + 1 : NULL;
	return (BfView){(const uint8_t *) start, (uint32_t) (p - start)};
}

typedef struct Parser
{
	const char *verb;
	const char *text; /* the whole element, for messages */
	BfRefusal *r;
} Parser;

static BfStatus
refuse(const Parser *p, const char *why)
{
	return bf_failed_(bf_refuse(p->r, BF_REFUSED_ARGUMENT, NULL,
								"Write a column or one of year(c), month(c), day(c), hour(c), "
								"bucket(n, c), truncate(n, c).",
								"cannot %s by \"%s\": %s", p->verb, p->text, why));
}

static bool
is_blank(const char *s)
{
	return s[strspn(s, BLANKS)] == '\0';
}

static bool
is_number(const char *text)
{
	const char *start = text + strspn(text, BLANKS);
	size_t digits = strspn(start, "0123456789");

	return digits > 0 && is_blank(start + digits);
}

/* Trims an identifier and removes its quotes, in place. */
static BfStatus
identifier(const Parser *p, char *text, char **name, bool *is_quoted)
{
	char *start = text + strspn(text, BLANKS);
	char *end = start + strlen(start);
	char *to = start;

	while (end > start && strchr(BLANKS, end[-1]) != NULL)
		end--;
	if (end == start)
		return refuse(p, "a name is missing");
	*name = start;
	*is_quoted = *start == '"';
	if (*is_quoted && (end - start < 2 || end[-1] != '"'))
		return refuse(p, "a quote is not closed");
	for (const char *c = start + 1; *is_quoted && c < end - 1; c += *c == '"' ? 2 : 1)
		*to++ = *c;
	*(*is_quoted ? to : end) = '\0';
	return BF_OK;
}

static BfStatus
take_column(const Parser *p, char *text, BfLayoutElement *out)
{
	char *name;

	BF_TRY(identifier(p, text, &name, &out->is_quoted));
	out->column = name;
	return BF_OK;
}

/* Ends the text after its first argument. Returns the others, or NULL. */
static char *
cut_argument(char *text)
{
	const char *rest = text;
	const uint32_t n = bf_layout_next(&rest).len;

	text[n] = '\0';
	return rest != NULL ? text + n + 1 : NULL;
}

static BfStatus
take_number_and_column(const Parser *p, const char *name, char *first, char *second,
					   BfLayoutElement *out)
{
	const char *number = is_number(first) ? first : second;
	int64_t n;

	if (second == NULL || cut_argument(second) != NULL || !is_number(number))
		return refuse(p, "it takes a number and a column");
	BF_TRY(take_column(p, number == first ? second : first, out));
	number += strspn(number, BLANKS);
	(void) bf_ascii_number(number, strlen(number), INT64_MAX, &n);
	if (n < 0)
		return refuse(p, "its number is too large");
	BF_TRY_PTR(p->r->arena, out->transform_text,
			   bf_arena_printf(p->r->arena, "%s[%lld]", name, (long long) n), &p->r->err);
	return BF_OK;
}

static BfStatus
take_transform(const Parser *p, char *text, BfLayoutElement *out)
{
	char *open = strchr(text, '(');
	const char *quote = strchr(text, '"');
	char *close, *name, *second;
	bool is_quoted;
	size_t len;

	out->transform_text = "identity";
	if (open == NULL || (quote != NULL && quote < open))
		return take_column(p, text, out);
	close = strrchr(open, ')');
	*open = '\0';
	BF_TRY(identifier(p, text, &name, &is_quoted));
	for (len = 0; name[len] != '\0'; len++)
		name[len] = (char) bf_ascii_lower(name[len]);
	if (close == NULL || !is_blank(close + 1))
		return refuse(p, "a parenthesis is not closed");
	*close = '\0';
	second = cut_argument(open + 1);
	if (strcmp(name, "bucket") == 0 || strcmp(name, "truncate") == 0)
		return take_number_and_column(p, name, open + 1, second, out);
	if (second != NULL)
		return refuse(p, "it takes one column");
	if (len > 1 && name[len - 1] == 's') /* days(ts), as Spark writes it */
		name[len - 1] = '\0';
	out->transform_text = name;
	return take_column(p, open + 1, out);
}

/* Takes the word from the end of the text, where something stands before it. */
static bool
take_last_word(char *text, const char *word)
{
	size_t end = strlen(text);
	size_t n = strlen(word);

	while (end > 0 && bf_ascii_space(text[end - 1]))
		end--;
	if (end <= n + strspn(text, BLANKS) || strchr(" \t\r\n)\"", text[end - n - 1]) == NULL ||
		!bf_ascii_same_bytes(text + end - n, word, n))
		return false;
	text[end - n] = '\0';
	return true;
}

static BfStatus
take_direction(const Parser *p, char *text, BfLayoutElement *out)
{
	const bool first = take_last_word(text, "first");
	const bool placed = first || take_last_word(text, "last");

	if (placed && !take_last_word(text, "nulls"))
		return refuse(p, "NULLS is missing");
	out->descending = !take_last_word(text, "asc") && take_last_word(text, "desc");
	out->nulls_first = placed ? first : out->descending;
	return BF_OK;
}

BfStatus
bf_layout_parse(const char *text, bool is_sorted, BfLayoutElement *out, BfRefusal *r)
{
	const Parser p = {is_sorted ? "sort" : "partition", text, r};
	char *copy;

	*out = (BfLayoutElement){0};
	BF_TRY_PTR(r->arena, copy, bf_arena_strdup(r->arena, text), &r->err);
	if (is_sorted)
		BF_TRY(take_direction(&p, copy, out));
	BF_TRY(take_transform(&p, copy, out));
	if (bf_transform_parse(out->transform_text, &out->transform, &r->err) != BF_OK ||
		out->transform.kind == BF_TRANSFORM_UNKNOWN)
		return refuse(&p, "no such transform");
	return BF_OK;
}

static bool
is_time(BfTransformKind kind)
{
	const BfTransformRow *row = bf_transform_row(kind);

	return row != NULL && row->is_time;
}

/* Twice the same, or two times of one column: Iceberg calls the second redundant. */
static bool
is_redundant(const BfIceSpec *spec, const BfIcePartitionField *f)
{
	for (const BfIcePartitionField *other = spec->fields; other < f; other++)
		if (other->source_id == f->source_id &&
			(other->transform.kind == f->transform.kind ||
			 (is_time(other->transform.kind) && is_time(f->transform.kind))))
			return true;
	return false;
}

BfStatus
bf_layout_check_last(const BfIceSpec *spec, const char *text, BfRefusal *r)
{
	if (!is_redundant(spec, &spec->fields[spec->n_fields - 1]))
		return BF_OK;
	return refuse(&(Parser){"partition", text, r}, "the column is partitioned like that already");
}

BfStatus
bf_layout_print(BfTransform transform, const char *column, BfBuffer *out, BfError *err)
{
	const BfTransformRow *row = bf_transform_row(transform.kind);

	if (transform.kind == BF_TRANSFORM_IDENTITY)
		return bf_buffer_printf(out, err, "%s", column);
	if (row->has_param)
		return bf_buffer_printf(out, err, "%s(%d, %s)", row->name, transform.param, column);
	return bf_buffer_printf(out, err, "%s(%s)", row->name, column);
}
