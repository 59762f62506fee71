/*
 * read/flat/split.c: the grammar of CSV; see internal.h.
 *
 *   record  cell { delimiter cell } ( LF | CR | the end of the file )
 *   cell    blanks quote { character | escape quote | escape escape } quote blanks
 *         | any characters but the delimiter, LF and CR
 *
 * This is RFC 4180 (https://www.rfc-editor.org/rfc/rfc4180), except that blanks may surround quotes
 * and that a quote inside an unquoted cell is a character. CRLF is a line end and an empty line.
 * A comment is a record of one empty cell. A strict dialect has neither exception.
 *
 * Cutting. Behind a line end in the middle of a file, either a record begins or a quoted cell goes
 * on. Both readings are followed until they meet at the beginning of a record, or until one of them
 * breaks the grammar or the limit of a record's length. In a valid file the true reading never
 * does, so the result is no guess. If neither happens soon, the file is not cut there. Where bad
 * records are read past, a reading recovers from them as the reader does. Only the quoted cell that
 * it began with can then prove it wrong.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

#define ONES UINT64_C(0x0101010101010101)

/* The lowest bit that is set lies in the first byte that equals c. */
static inline uint64_t
equal_bytes(uint64_t word, uint8_t c)
{
	word ^= ONES * c;
	return (word - ONES) & ~word & (ONES << 7);
}

/* The window's padding ends the search. */
static inline const uint8_t *
find_cell_end(const uint8_t *p, uint8_t delimiter)
{
	for (;; p += 8)
	{
		uint64_t word = bf_load64le(p);
		uint64_t found =
			equal_bytes(word, delimiter) | equal_bytes(word, '\n') | equal_bytes(word, '\r');

		if (found != 0)
			return p + __builtin_ctzll(found) / 8;
	}
}

/* As find_cell_end, but a quote ends the search too. */
static inline const uint8_t *
find_strict_cell_end(const uint8_t *p, const BfiDialect *d)
{
	for (;; p += 8)
	{
		uint64_t word = bf_load64le(p);
		uint64_t found = equal_bytes(word, d->delimiter) | equal_bytes(word, d->quote) |
						 equal_bytes(word, '\n') | equal_bytes(word, '\r');

		if (found != 0)
			return p + __builtin_ctzll(found) / 8;
	}
}

/* Returns `end` or more if there is none. */
static inline const uint8_t *
find_quote(const BfiDialect *d, const uint8_t *p, const uint8_t *end)
{
	for (; p < end; p += 8)
	{
		uint64_t word = bf_load64le(p);
		uint64_t found = equal_bytes(word, d->quote) | equal_bytes(word, d->escape);

		if (found != 0)
			return p + __builtin_ctzll(found) / 8;
	}
	return p;
}

static inline const uint8_t *
skip_blanks(const BfiDialect *d, const uint8_t *p)
{
	while (!d->strict && *p == ' ' && d->delimiter != ' ')
		p++;
	return p;
}

/* From behind the opening quote to the cell's end. */
static inline BfiSplit
split_quoted(const BfiDialect *d, const BfiTextInput *in, const uint8_t **at, BfiCell *c)
{
	const uint8_t *p = *at;

	*c = (BfiCell){.ptr = p, .quoted = true};
	for (;;)
	{
		p = find_quote(d, p, in->end);
		if (p >= in->end)
		{
			*at = in->end;
			return in->at_end ? BFI_SPLIT_UNCLOSED : BFI_SPLIT_NEEDS_MORE;
		}
		if (*p == d->escape && (p[1] == d->quote || p[1] == d->escape))
		{
			c->escaped = true;
			p += 2;
		}
		else if (*p++ == d->quote)
			break;
	}
	c->len = (uint32_t) (p - 1 - c->ptr);
	*at = p = skip_blanks(d, p);
	return *p == d->delimiter || *p == '\n' || *p == '\r' ? BFI_SPLIT_DONE : BFI_SPLIT_STRAY;
}

static inline __attribute__((always_inline)) BfiSplit
split(const BfiDialect dialect, const BfiTextInput *in, bool in_quotes, BfiRecord *r)
{
	const int quote = dialect.quote != 0 ? dialect.quote : -1;
	const uint8_t *p = r->start;
	BfiCell *const cells = r->cells;
	BfiSplit result = BFI_SPLIT_DONE;
	BfiCell unstored;
	int32_t n = 0;

	if (*p == dialect.comment && dialect.comment != 0 && !in_quotes)
	{
		p = find_cell_end(p, BFI_NO_DELIMITER);
		cells[0] = (BfiCell){.ptr = p};
		r->n = 1;
		r->end = p;
		return p == in->end && !in->at_end ? BFI_SPLIT_NEEDS_MORE : result;
	}
	for (;; p++)
	{
		BfiCell *c = n < BFI_CELLS_MAX ? &cells[n] : &unstored;
		const uint8_t *first = skip_blanks(&dialect, p);

		n++;
		if (*first == quote || in_quotes)
		{
			p = in_quotes ? p : first + 1;
			in_quotes = false;
			result = split_quoted(&dialect, in, &p, c);
			if (result != BFI_SPLIT_DONE)
				break;
		}
		else
		{
			first = dialect.padded ? first : p;
			p = dialect.strict ? find_strict_cell_end(p, &dialect)
							   : find_cell_end(p, dialect.delimiter);
			*c = (BfiCell){.ptr = first, .len = (uint32_t) (p - first)};
			if (dialect.strict && *p == quote)
			{
				result = BFI_SPLIT_STRAY;
				break;
			}
		}
		if (*p == '\n' || *p == '\r')
			break;
	}
	r->n = n;
	r->end = p;
	return p == in->end && !in->at_end ? BFI_SPLIT_NEEDS_MORE : result;
}

BfiSplit
bfi_csv_split(const BfiDialect *d, const BfiTextInput *in, BfiRecord *r)
{
	BF_ASSERT(r->start < in->end);
	if (d->strict)
		return split((BfiDialect){d->delimiter, d->quote, d->escape, .strict = true}, in, false, r);
	return split((BfiDialect){d->delimiter, d->quote, d->escape, d->padded, d->comment, false}, in,
				 false, r);
}

BfiCut
bfi_csv_recover(const BfiTextInput *in, BfiRecord *r)
{
	r->end = find_cell_end(r->start, BFI_NO_DELIMITER);
	if ((size_t) (r->end - r->start) > in->options->record_bytes_max)
		return BFI_CUT_NONE;
	return r->end == in->end && !in->at_end ? BFI_CUT_NEEDS_MORE : BFI_CUT_FOUND;
}

BfiJoined
bfi_csv_joined(const BfiLayout *l, const BfiRecord *r)
{
	int32_t n_lines = 0, n_fitting = 0;

	for (const uint8_t *p = r->start; p < r->end; p = bfi_skip_line_ends(p, r->end))
	{
		int32_t n_cells = 1;

		for (; p < r->end && *p != '\n' && *p != '\r'; p++)
			n_cells += *p == l->dialect.delimiter;
		n_lines++;
		n_fitting += n_cells == l->n_cells;
	}
	if (n_lines == 1 || 2 * n_fitting <= n_lines)
		return BFI_JOINS_NOTHING;
	return n_fitting == n_lines ? BFI_JOINS_ROWS : BFI_JOINS_EITHER;
}

/* Moves a reading behind the line end of its record. BFI_CUT_NONE: the reading is wrong. */
static BfiCut
follow(const BfiLayout *l, const BfiTextInput *in, bool in_quotes, BfiRecord *r)
{
	const BfiSplit result = split(l->dialect, in, in_quotes, r);
	BfiCut step = result == BFI_SPLIT_DONE ? BFI_CUT_FOUND : BFI_CUT_NEEDS_MORE;

	if ((size_t) (r->end - r->start) > in->options->record_bytes_max ||
		(result != BFI_SPLIT_DONE && result != BFI_SPLIT_NEEDS_MORE))
		step = in_quotes || in->options->bad_records == BF_BAD_ERROR ? BFI_CUT_NONE
																	 : bfi_csv_recover(in, r);
	else if (step == BFI_CUT_FOUND && !in_quotes && in->options->bad_records != BF_BAD_ERROR &&
			 !bfi_layout_fits(l, in->options, r) && bfi_csv_joined(l, r) == BFI_JOINS_ROWS)
		step = bfi_csv_recover(in, r);
	if (step == BFI_CUT_FOUND)
		r->start = r->end + (r->end < in->end);
	return step;
}

BfiCut
bfi_csv_cut(const BfiLayout *l, const BfiTextInput *in, BfiCell *cells, const uint8_t **out)
{
	const uint8_t *line_end = find_cell_end(in->pos, BFI_NO_DELIMITER);
	BfiRecord outside = {.start = line_end + 1, .cells = cells};
	BfiRecord inside = outside;
	BfiRecord *moved = &inside;
	BfError ignored;
	BfiCut step;

	if (line_end == in->end)
		return BFI_CUT_NEEDS_MORE;
	step = l->dialect.quote == 0 ? BFI_CUT_NONE : follow(l, in, true, moved);
	while (step == BFI_CUT_FOUND && inside.start != outside.start)
	{
		/* Each bad record can cost a search to the limit of a record's length. */
		if (in->options->bad_records != BF_BAD_ERROR &&
			bf_check_cancel(in->window->host, &ignored) != BF_OK)
			return BFI_CUT_NEEDS_MORE;
		moved = inside.start < outside.start ? &inside : &outside;
		step = follow(l, in, false, moved);
	}
	*out = moved == &inside ? outside.start : inside.start;
	return step == BFI_CUT_NEEDS_MORE ? step : BFI_CUT_FOUND;
}

BfStatus
bfi_cell_text(BfArena *a, const BfiDialect *d, const BfiCell *c, BfView *out, BfError *err)
{
	uint8_t *to;

	*out = (BfView){c->ptr, c->len};
	if (!c->escaped)
		return BF_OK;
	BF_NEW_RAW(a, to, c->len, err);
	*out = (BfView){to, 0};
	for (uint32_t i = 0; i < c->len; i++)
	{
		if (c->ptr[i] == d->escape && i + 1 < c->len &&
			(c->ptr[i + 1] == d->quote || c->ptr[i + 1] == d->escape))
			i++;
		to[out->len++] = c->ptr[i];
	}
	return BF_OK;
}

BfView
bfi_cell_trimmed(const BfiCell *c)
{
	const uint8_t *p = c->ptr;
	const uint8_t *end = p + c->len;

	while (p < end && (bf_ascii_space(*p) || (end - p >= 2 && bf_load16be(p) == 0xc2a0)))
		p += *p == 0xc2 ? 2 : 1;
	while (p < end && (bf_ascii_space(end[-1]) || (end - p >= 2 && bf_load16be(end - 2) == 0xc2a0)))
		end -= end[-1] == 0xa0 ? 2 : 1;
	return (BfView){p, (uint32_t) (end - p)};
}

bool
bfi_record_is_empty(const BfiRecord *r)
{
	if (r->n > BFI_CELLS_MAX)
		return false;
	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
		if (c->quoted || bfi_cell_trimmed(c).len > 0)
			return false;
	return true;
}
