/*
 * read/flat/titles.c: whether the lines above a header may be skipped; see internal.h.
 *
 * A line that fits the table is a row if it begins the file, and if its values show that. Otherwise
 * the file is refused, because "Account,123" can be either. Only a line that is written as reports
 * write their titles is skipped, and only if it could not be read as a row.
 */
#include "read/flat/internal.h"

typedef struct Head
{
	const BfiSample *sample;
	const BfFlatTable *table;
	const BfiRecord *header;
} Head;

typedef enum Fit
{
	FIT_NONE,
	FIT_WORDS, /* nothing contradicts the table, and nothing confirms it */
	FIT_VALUES
} Fit;

static int64_t
hash_of(const BfiCell *c)
{
	return bfi_name_hash((BfView){c->ptr, c->len});
}

/* NULL: the table has none of that name. */
static const BfFlatColumn *
column_named(const BfFlatTable *table, const BfiCell *name)
{
	const int64_t hash = hash_of(name);

	for (const BfFlatColumn *c = table->columns; c < table->columns + table->n_columns; c++)
		if (bfi_name_hash((BfView){(const uint8_t *) c->field.name,
								   (uint32_t) strlen(c->field.name)}) == hash)
			return bfi_cell_is_blank(name) ? NULL : c;
	return NULL;
}

/* ---- rows ---- */

static bool
is_value(const BfiCell *c)
{
	return bfi_cell_is_typed(c) || bfi_is_figure(bfi_cell_trimmed(c)) ||
		   bfi_may_be_number(bfi_cell_trimmed(c));
}

static bool
is_missing(const Head *h, const BfiCell *c)
{
	return bfi_cell_is_null(h->sample->options, c, false) || bfi_is_null_word(bfi_cell_trimmed(c));
}

static bool
refuses(const Head *h, const BfFlatColumn *column, const BfiCell *c)
{
	const BfKind kind = bfi_cell_kind(c);
	const bool is_time = kind >= BF_KIND_DATE && kind <= BF_KIND_TIMESTAMPTZ;

	if (column == NULL || is_missing(h, c))
		return false;
	if (bf_value_wants_number(&column->field) || column->literal.content == BF_FLAT_MONEY)
		return is_time || !is_value(c);
	return column->field.type.kind >= BF_KIND_DATE &&
		   column->field.type.kind <= BF_KIND_TIMESTAMPTZ &&
		   !(is_time && c->told_kind != BF_KIND_NULL) &&
		   !bfi_may_be_time(bfi_cell_trimmed(c), column->field.type.kind != BF_KIND_DATE) &&
		   (column->member.unit == 0 || !is_value(c));
}

/* Are all cells below the header's values? Fewer than the lines above prove nothing about those. */
static bool
has_only_values(const Head *h, int32_t cell)
{
	int32_t lead = 0;
	bool any = false;

	for (const BfiRecord *r = h->sample->records; r < h->header; r++)
		lead -= r->n == h->header->n && bfi_line_fills(r, r->n);
	for (const BfiRecord *r = h->header + 1; r < h->sample->records + h->sample->n; r++)
		if (cell < r->n && !is_missing(h, &r->cells[cell]))
		{
			if (!is_value(&r->cells[cell]))
				return false;
			any = true;
			lead++;
		}
	return any && lead >= 0;
}

/* A year or a date. */
static bool
names_period(const BfiCell *c)
{
	const BfKind kind = bfi_cell_kind(c);

	return bfi_cell_year(c) != 0 || (kind >= BF_KIND_DATE && kind <= BF_KIND_TIMESTAMPTZ);
}

static bool
has_blank_after_delimiter(const BfiRecord *r)
{
	return r->n > 1 && r->cells[1].len > 0 && r->cells[1].ptr[0] == ' ';
}

/* A label, as in "Account:,123", or a sentence with a comma. Rows can have such a blank too. */
static bool
is_prose(const Head *h, const BfiRecord *r)
{
	const BfView first = bfi_cell_trimmed(r->cells);

	if (first.len > 0 && first.ptr[first.len - 1] == ':')
		return true;
	if (h->header->n < 2 || is_value(r->cells) || !has_blank_after_delimiter(r) ||
		has_blank_after_delimiter(h->header))
		return false;
	if (!is_value(&r->cells[1]) || names_period(&r->cells[1]))
		return true;
	return h->header + 1 < h->sample->records + h->sample->n &&
		   !has_blank_after_delimiter(h->header + 1);
}

static int32_t
count_filled(const BfiRecord *r)
{
	int32_t n = 0;

	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
		n += !bfi_cell_is_blank(c);
	return n;
}

/* A table may have so many NULLs that none of its rows fills the header's width. */
static bool
is_as_full_as_rows(const Head *h, const BfiRecord *line)
{
	for (const BfiRecord *r = h->header + 1; r < h->sample->records + h->sample->n; r++)
		if (!bfi_line_fills(line, count_filled(r)))
			return false;
	return true;
}

/* A delimiter may end the header or the rows. */
static bool
has_width(const Head *h, const BfiRecord *r)
{
	const BfiRecord *longer = r->n > h->header->n ? r : h->header;

	return r->n == h->header->n || (r->n + h->header->n == 2 * longer->n - 1 &&
									bfi_cell_is_blank(&longer->cells[longer->n - 1]));
}

/* Would the reader take it, if it stood below the header? */
static bool
is_readable(const Head *h, const BfiRecord *r)
{
	if (r->n == 0 ||
		!(has_width(h, r) || (h->sample->options->allows_missing && r->n < h->header->n)))
		return false;
	for (int32_t i = 0; i < r->n && i < h->header->n; i++)
		if (refuses(h, column_named(h->table, &h->header->cells[i]), &r->cells[i]))
			return false;
	return true;
}

/* As a row below that header. */
static Fit
fit_by_name(const Head *h, int32_t at)
{
	const BfiRecord *r = &h->sample->records[at];
	const int32_t n_filled = count_filled(r);
	int32_t n_values = 0, n_odd_words = 0;

	if (!is_readable(h, r) || is_prose(h, r))
		return FIT_NONE;
	for (int32_t i = 0; i < r->n && i < h->header->n; i++)
	{
		const BfiCell *c = &r->cells[i];

		n_values += is_value(c);
		n_odd_words += !is_value(c) && !is_missing(h, c) && has_only_values(h, i);
	}
	if (!bfi_line_fills(r, h->header->n) &&
		(!is_value(r->cells) || (n_filled < 2 && names_period(r->cells))) &&
		(n_filled < 2 || n_values == 0 || !is_as_full_as_rows(h, r)))
		return FIT_NONE;
	if (n_values == 0)
		return n_odd_words > 0 ? FIT_NONE : FIT_WORDS;
	return FIT_VALUES;
}

/* As a row of a file without a header. */
static bool
fits_by_position(const Head *h, const BfiRecord *r)
{
	const BfiCell *c = r->cells;
	bool has_value = false;

	for (const BfFlatColumn *column = h->table->columns;
		 column < h->table->columns + h->table->n_columns; column++)
	{
		if (column->in_path)
			continue;
		if (c == r->cells + r->n || refuses(h, column, c))
			return false;
		has_value |= is_value(c++);
	}
	return c == r->cells + r->n && r->n > 1 && has_value && !is_prose(h, r);
}

/* Is there an empty line between the record and the next one? */
static bool
ends_block(const BfiRecord *r)
{
	return r[1].start - r->end > (r->end[0] == '\r' && r->end[1] == '\n' ? 2 : 1);
}

/* Years above amounts are the first line of a header that has two. */
static bool
names_years(const Head *h, int32_t at)
{
	const BfiRecord *r = &h->sample->records[at];
	int32_t n_years = 0;

	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
		n_years += bfi_cell_year(c) != 0;
	return n_years > 1 && r + 1 == h->header &&
		   bfi_line_reading_of_values(h->sample, at) != BFI_READS_AS_DATA;
}

/* Reports begin with labels and their values, or with a block of words that stands apart. */
static bool
may_be_row(const Head *h, int32_t at)
{
	const BfiRecord *r = &h->sample->records[at];

	switch (fit_by_name(h, at))
	{
		case FIT_VALUES: return !names_years(h, at);
		case FIT_WORDS: return !ends_block(h->header - 1);
		case FIT_NONE: break;
	}
	return !has_width(h, r) && fits_by_position(h, r) &&
		   (is_value(r->cells) ||
			(r + 1 < h->header && fits_by_position(h, r + 1) && !ends_block(h->header - 1)));
}

/* Also before another delimiter than the header's. */
static bool
begins_like_row(const BfiRecord *r, BfiCell *first)
{
	if (r->n == 0)
		return false;
	*first = r->cells[0];
	for (uint32_t i = 0; r->n == 1 && i + 1 < first->len; i++)
		if (first->ptr[i] != '\0' && strchr(",;\t|", first->ptr[i]) != NULL)
			first->len = i;
	if (r->n == 1 ? first->len == r->cells->len : !bfi_line_fills(r, r->n))
		return false;
	return is_value(first) || bfi_may_be_time(bfi_cell_trimmed(first), false);
}

/* Rows of other columns, or with bad values. One line that begins with a year or a date is a title.
 */
static bool
is_row_of_other_table(const Head *h, int32_t at)
{
	const BfiRecord *r = &h->sample->records[at];
	BfiCell first, next;

	if (!begins_like_row(r, &first) || names_years(h, at))
		return false;
	return (r + 1 < h->header && r[1].n == r->n && begins_like_row(r + 1, &next)) ||
		   (r->n > 1 && is_value(&first) && !names_period(&first) && at > 0 && r[-1].n == r->n);
}

/* Without rows below the header, several lines of its width can be a sorted table of any content.
 */
static bool
may_be_sorted(const Head *h)
{
	const BfiRecord *first = h->sample->records;

	if (h->header != first + h->sample->n - 1 || h->header - first < 2 || h->header->n < 2)
		return false;
	for (const BfiRecord *r = first; r < h->header; r++)
	{
		if (r->n != h->header->n || ends_block(r))
			return false;
		for (int32_t i = 0; i < r->n; i++)
			if (refuses(h, column_named(h->table, &h->header->cells[i]), &r->cells[i]))
				return false;
	}
	return true;
}

/* ---- other headers ---- */

static bool
is_in_header(const Head *h, const BfiCell *name)
{
	const int64_t hash = hash_of(name);

	for (const BfiCell *c = h->header->cells; c < h->header->cells + h->header->n; c++)
		if (hash_of(c) == hash)
			return true;
	return false;
}

static int32_t
count_columns(const Head *h, const BfiRecord *r)
{
	int32_t n = 0;

	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
		n += column_named(h->table, c) != NULL;
	return n;
}

/* It has most of the table's names that the header has, or no names but the header's. */
static bool
is_header_with_rows(const Head *h, int32_t at)
{
	const BfiRecord *r = &h->sample->records[at];
	bool has_grown = true;

	if (r + 1 == h->header || r[1].n != r->n || count_columns(h, r) == 0 ||
		bfi_line_reading(h->sample, at) == BFI_READS_AS_DATA)
		return false;
	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
		has_grown &= is_in_header(h, c);
	return r->n > 1 && bfi_line_fills(r, r->n) &&
		   (has_grown ||
			(!is_prose(h, r) && 2 * count_columns(h, r) > count_columns(h, h->header)));
}

BfiAbove
bfi_lines_above(const BfiSample *s, const BfFlatTable *table, int32_t header, int32_t *line)
{
	const Head h = {s, table, &s->records[header]};
	bool begins_with_value, fills;

	for (*line = 0; *line < header; ++*line)
	{
		if (is_header_with_rows(&h, *line))
			return BFI_ABOVE_OTHER_HEADER;
		if (!may_be_row(&h, *line))
			continue;
		begins_with_value = is_value(s->records->cells);
		fills = bfi_line_fills(s->records, h.header->n);
		return *line == 0 && fit_by_name(&h, 0) != FIT_NONE &&
					   (header == s->n - 1 ? begins_with_value || fills
										   : begins_with_value && fills)
				   ? BFI_ABOVE_ROWS
				   : BFI_ABOVE_EITHER;
	}
	for (*line = 0; *line < header; ++*line)
		if (is_row_of_other_table(&h, *line))
			return BFI_ABOVE_EITHER;
	*line = 0;
	return may_be_sorted(&h) ? BFI_ABOVE_EITHER : BFI_ABOVE_TITLES;
}

int32_t
bfi_title_that_fits(const BfiSample *s, const BfFlatTable *table, int32_t header)
{
	const Head h = {s, table, &s->records[header]};
	int32_t n_least = 2;

	for (const BfiRecord *r = h.header + 1; r < s->records + s->n && n_least > 1; r++)
		n_least -= count_filled(r) == 1;
	for (int32_t line = 0; line < header; line++)
		if (count_filled(&s->records[line]) >= n_least && is_readable(&h, &s->records[line]))
			return line;
	return -1;
}
