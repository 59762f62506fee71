/*
 * read/flat/lines.c: whether a line of a CSV file looks like a header or like data; see internal.h.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

#define FEW_RECORDS 8

bool
bfi_cell_is_blank(const BfiCell *c)
{
	return bfi_cell_trimmed(c).len == 0;
}

BfKind
bfi_cell_kind(const BfiCell *c)
{
	return c->told_kind != BF_KIND_NULL ? (BfKind) c->told_kind
										: bfi_text_kind(bfi_cell_trimmed(c));
}

void
bfi_line_tell_kinds(const BfFlatOptions *o, BfiRecord *r)
{
	if (o->date_format == NULL && o->number_symbols == NULL)
		return;
	for (BfiCell *c = r->cells; c < r->cells + r->n; c++)
	{
		char room[BFI_SCALAR_BYTES];
		BfView text = bfi_date_reformat(o->date_format, bfi_cell_trimmed(c), room);

		if (text.ptr == NULL)
			text = bfi_number_unwrap(o->number_symbols, bfi_cell_trimmed(c), room);
		if (bfi_cell_is_word(c))
			c->told_kind = (uint8_t) bfi_text_kind(text);
	}
}

/* A title has few cells, even if a spreadsheet has padded it. An index column has no name. */
bool
bfi_line_fills(const BfiRecord *r, int32_t width)
{
	int32_t n = 0;

	for (int32_t i = 0; i < r->n; i++)
		n += !bfi_cell_is_blank(&r->cells[i]);
	return 2 * n > width || (n > 0 && n == width - 1 && bfi_cell_is_blank(r->cells));
}

bool
bfi_cell_is_typed(const BfiCell *c)
{
	BfKind kind = bfi_cell_kind(c);

	return kind != BF_KIND_STRING && kind != BF_KIND_NULL;
}

bool
bfi_cell_is_word(const BfiCell *c)
{
	return bfi_cell_kind(c) == BF_KIND_STRING;
}

/* A code or an amount is a value if most words below it are spelled the same way. */
static bool
is_like_those_below(const BfiSample *s, int32_t at, int32_t cell)
{
	const BfView own = bfi_cell_trimmed(&s->records[at].cells[cell]);
	int32_t lead = 0;

	if (!bfi_is_figure(own) || !bfi_cell_is_word(&s->records[at].cells[cell]))
		return false;
	for (const BfiRecord *r = s->records + at + 1; r < s->records + s->n; r++)
		if (cell < r->n && !bfi_cell_is_blank(&r->cells[cell]))
		{
			const BfView text = bfi_cell_trimmed(&r->cells[cell]);

			lead += bfi_is_figure(text) && bfi_cell_is_word(&r->cells[cell]) &&
							bfi_figures_are_alike(own, text)
						? 1
						: -1;
		}
	return lead > 0;
}

int64_t
bfi_cell_year(const BfiCell *c)
{
	const BfView text = bfi_cell_trimmed(c);
	int64_t year;

	return text.len == 4 && bf_ascii_number(text.ptr, 4, 9999, &year) == 4 && year >= 1900 &&
				   year <= 2100
			   ? year
			   : 0;
}

/* Below the values of a record, are most values numbers that are no years? */
static bool
has_amounts_below(const BfiSample *s, int32_t at)
{
	const BfiRecord *top = &s->records[at];
	int32_t lead = 0;

	for (int32_t i = 0; i < top->n; i++)
	{
		if (!bfi_cell_is_typed(&top->cells[i]))
			continue;
		for (const BfiRecord *r = top + 1; r < s->records + s->n; r++)
		{
			const BfKind kind = i < r->n ? bfi_cell_kind(&r->cells[i]) : BF_KIND_NULL;

			if (kind != BF_KIND_NULL && kind != BF_KIND_STRING)
				lead += (kind == BF_KIND_INT64 || kind == BF_KIND_DECIMAL) &&
								bfi_cell_year(&r->cells[i]) == 0
							? 1
							: -1;
		}
	}
	return lead > 0;
}

/* Years and dates can name columns. Two things speak for that: they form a series, and amounts
 * stand below them. With only one of the two, the record can be either. */
BfiReading
bfi_line_reading_of_values(const BfiSample *s, int32_t at)
{
	const BfiRecord *r = &s->records[at];
	int32_t n_years = 0, n_dates = 0, n_rising = 0;
	int64_t last = 0, step = 0;
	bool is_series;

	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
	{
		const BfKind kind = bfi_cell_kind(c);
		const int64_t year = bfi_cell_year(c);

		if (year != 0)
		{
			step = n_years++ > 0 ? year - last : 0;
			n_rising += (step > 0) - (step < 0);
			last = year;
		}
		else if (kind >= BF_KIND_DATE && kind <= BF_KIND_TIMESTAMPTZ)
			n_dates++;
		else if ((kind != BF_KIND_STRING && kind != BF_KIND_NULL) ||
				 is_like_those_below(s, at, (int32_t) (c - r->cells)))
			return BFI_READS_AS_DATA;
	}
	is_series =
		n_years > 2 ? n_rising == n_years - 1 || n_rising == 1 - n_years : step == 1 || step == -1;
	if (has_amounts_below(s, at))
		return is_series || n_dates > 0 ? BFI_READS_AS_HEADER : BFI_READS_AS_EITHER;
	return is_series ? BFI_READS_AS_EITHER : BFI_READS_AS_DATA;
}

bool
bfi_line_has_values(const BfiSample *s, int32_t at)
{
	for (int32_t i = 0; i < s->records[at].n; i++)
		if (bfi_cell_is_typed(&s->records[at].cells[i]) || is_like_those_below(s, at, i))
			return true;
	return false;
}

static bool
may_be_name(const BfiSample *s, const BfiCell *c)
{
	return bfi_cell_is_word(c) && !bfi_is_null_word(bfi_cell_trimmed(c)) &&
		   !bfi_cell_is_null(s->options, c, false);
}

bool
bfi_line_has_word_above_values(const BfiSample *s, int32_t at)
{
	const BfiRecord *r = &s->records[at];

	for (int32_t i = 0; i < r->n && at + 1 < s->n; i++)
	{
		bool above =
			may_be_name(s, &r->cells[i]) && bf_ascii_letter(bfi_cell_trimmed(&r->cells[i]).ptr[0]);

		for (int32_t k = at + 1; above && k < s->n; k++)
			above = i < s->records[k].n && bfi_cell_is_typed(&s->records[k].cells[i]);
		if (above)
			return true;
	}
	return false;
}

BfiReading
bfi_line_reading(const BfiSample *s, int32_t at)
{
	return !bfi_line_has_values(s, at) || bfi_line_has_word_above_values(s, at)
			   ? BFI_READS_AS_HEADER
			   : bfi_line_reading_of_values(s, at);
}

static bool
has_figures_below(const BfiSample *s, int32_t at, int32_t cell)
{
	int32_t lead = 0;

	for (const BfiRecord *r = s->records + at + 1; r < s->records + s->n; r++)
		if (cell < r->n && (bfi_cell_is_typed(&r->cells[cell]) || may_be_name(s, &r->cells[cell])))
			lead += bfi_cell_is_typed(&r->cells[cell]) ||
							bfi_is_figure(bfi_cell_trimmed(&r->cells[cell]))
						? 1
						: -1;
	return lead > 0;
}

/* The length of the text before its first digit. */
static uint32_t
stem_length(BfView text)
{
	uint32_t n = 0;

	while (n < text.len && !bf_ascii_digit(text.ptr[n]))
		n++;
	return n;
}

/* Capitals and digits, as in a postcode. */
static bool
may_be_code(BfView text)
{
	for (uint32_t i = 0; i < text.len; i++)
		if (text.ptr[i] >= 'a' && text.ptr[i] <= 'z')
			return false;
	return stem_length(text) < text.len;
}

/* As "Store 1" above "Store 2". */
static bool
is_numbered_like_next(const BfiSample *s, int32_t at)
{
	const BfiRecord *r = &s->records[at];

	for (int32_t i = 0; at + 1 < s->n && i < r->n && i < r[1].n; i++)
	{
		const BfView own = bfi_cell_trimmed(&r->cells[i]);
		const BfView next = bfi_cell_trimmed(&r[1].cells[i]);
		const uint32_t n = stem_length(own);

		if (n > 0 && n < own.len && n < next.len && n == stem_length(next) &&
			memcmp(own.ptr, next.ptr, n) == 0)
			return true;
	}
	return false;
}

/* Does a cell of the record come again in its column, in a record that is no second header? */
static bool
is_repeated_below(const BfiSample *s, int32_t at)
{
	const BfiRecord *top = &s->records[at];

	for (const BfiRecord *r = top + 1; r < s->records + s->n; r++)
	{
		int32_t n_filled = 0, n_equal = 0;

		for (int32_t i = 0; i < top->n && r->n == top->n; i++)
		{
			const BfView own = bfi_cell_trimmed(&top->cells[i]);
			const BfView below = bfi_cell_trimmed(&r->cells[i]);

			n_filled += own.len > 0;
			n_equal +=
				own.len > 0 && own.len == below.len && memcmp(own.ptr, below.ptr, own.len) == 0;
		}
		if (n_equal > 0 && n_equal < n_filled - (top->n > 2))
			return true;
	}
	return false;
}

/* True for an address of e-mail or of the web. */
static bool
is_address(BfView text)
{
	for (uint32_t i = 1; i + 2 < text.len; i++)
		if (text.ptr[i] == '@' || memcmp(text.ptr + i, "://", 3) == 0)
			return true;
	return false;
}

/* True for three or more capitals before a number, as in ICD10. */
static bool
is_numbered_acronym(BfView text)
{
	const uint32_t stem = stem_length(text);

	for (uint32_t i = stem; i < text.len; i++)
		if (!bf_ascii_digit(text.ptr[i]))
			return false;
	return stem >= 3 && may_be_code(text);
}

/* Addresses are alike, and so are codes of one length that have a digit. The name of a kind of code
 * has more letters than the codes. */
static bool
has_same_pattern(BfView a, BfView b)
{
	if (is_address(a))
		return is_address(b);
	return a.len == b.len && stem_length(a) < a.len && stem_length(b) < b.len &&
		   !(is_numbered_acronym(a) && stem_length(a) > stem_length(b));
}

/* Does a cell of the record have the pattern of all values below it? A code needs two. */
static bool
has_pattern_below(const BfiSample *s, int32_t at)
{
	for (int32_t i = 0; i < s->records[at].n; i++)
	{
		const BfView own = bfi_cell_trimmed(&s->records[at].cells[i]);
		int32_t n_filled = 0, n_alike = 0;

		for (const BfiRecord *r = s->records + at + 1; r < s->records + s->n; r++)
			if (i < r->n && !bfi_cell_is_blank(&r->cells[i]))
			{
				n_filled++;
				n_alike += has_same_pattern(own, bfi_cell_trimmed(&r->cells[i]));
			}
		if (n_alike == n_filled && n_alike >= (is_address(own) ? 1 : 2))
			return true;
	}
	return false;
}

/* One code above few numbers can be a value, whereas V1,V2 and Q1 above many are names. */
bool
bfi_line_is_like_rows(const BfiSample *s, int32_t at)
{
	const BfiRecord *r = &s->records[at];
	int32_t n_codes = 0, n_nulls = 0;

	if (is_numbered_like_next(s, at))
		return true;
	if (bfi_line_has_values(s, at) && bfi_line_reading_of_values(s, at) != BFI_READS_AS_EITHER)
		return bfi_line_reading_of_values(s, at) == BFI_READS_AS_DATA;
	for (int32_t i = 0; i < r->n; i++)
	{
		const BfView text = bfi_cell_trimmed(&r->cells[i]);

		if (text.len == 0 || !has_figures_below(s, at, i))
			continue;
		if (!may_be_name(s, &r->cells[i]))
			n_nulls++;
		else if (bfi_is_figure(text) || may_be_code(text))
			n_codes++;
		else
			return false;
	}
	if (n_codes > 0)
		return n_codes == 1 && r->n > 1 && s->n - at <= FEW_RECORDS;
	return n_nulls > 0 || is_repeated_below(s, at) || has_pattern_below(s, at);
}

bool
bfi_line_counts_columns(const BfiRecord *r)
{
	const int32_t first = r->n > 0 && bfi_cell_is_blank(r->cells);

	for (int32_t i = first; i < r->n; i++)
	{
		const BfView text = bfi_cell_trimmed(&r->cells[i]);
		int64_t number;

		if (text.len == 0 || bf_ascii_number(text.ptr, text.len, INT32_MAX, &number) != text.len ||
			number != i - first)
			return false;
	}
	return r->n > 2 || (first == 1 && r->n > 1);
}
