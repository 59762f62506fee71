/*
 * read/flat/layout_check.c: the layouts that are refused, because an option would read them
 * otherwise; see internal.h. Declared columns settle all but the quotes.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

#define UNIT_LETTERS_MAX 5

static bool
is_number(BfView text)
{
	return bfi_text_kind(text) == BF_KIND_INT64 || bfi_text_kind(text) == BF_KIND_DECIMAL;
}

static BfKind
kind_at(const BfiRecord *r, int32_t i)
{
	return i < r->n ? bfi_text_kind(bfi_cell_trimmed(&r->cells[i])) : BF_KIND_NULL;
}

/* As kg or m/s, but not a postcode or a remark. */
static bool
is_like_unit(BfView text)
{
	uint32_t n_letters = 0;

	for (uint32_t i = 0; i < text.len; i++)
	{
		if (bf_ascii_digit(text.ptr[i]))
			return false;
		n_letters += bf_ascii_letter(text.ptr[i]);
	}
	return n_letters <= UNIT_LETTERS_MAX || n_letters < text.len;
}

/* Has the first record no values, and a unit above a column of numbers, or words above several? */
static bool
begins_with_units(const BfFlatOptions *options, const BfiLayout *l)
{
	int32_t weight = 0;

	for (int32_t i = 0; l->n_sample > 1 && i < l->sample->n; i++)
	{
		const BfView text = bfi_cell_trimmed(&l->sample->cells[i]);
		const BfKind own = kind_at(l->sample, i);
		BfType below = {.kind = BF_KIND_NULL};

		if (own != BF_KIND_NULL && own != BF_KIND_STRING)
			return false;
		for (int32_t k = 1; k < l->n_sample; k++)
			below = bf_flat_wider(below, (BfType){.kind = kind_at(&l->sample[k], i)});
		if ((below.kind == BF_KIND_INT64 || below.kind == BF_KIND_DECIMAL) &&
			own == BF_KIND_STRING && !bfi_number_is_code(text) && !bfi_is_null_word(text) &&
			!bfi_cell_is_null(options, &l->sample->cells[i], false))
			weight += 1 + is_like_unit(text);
	}
	return weight > 1;
}

/* As "Region,Sales,,Cost," above ",2025,2026,2025,2026". */
static bool
begins_with_years(const BfiLayout *l)
{
	int32_t n_years = 0;
	bool has_gap = false;

	for (int32_t i = 0; l->n_sample > 1 && i < l->sample->n && i < l->n_cells; i++)
	{
		const BfiCell *c = &l->sample->cells[i];

		if (bfi_cell_year(c) == 0 && bfi_cell_is_typed(c))
			return false;
		n_years += bfi_cell_year(c) != 0;
		has_gap |= bfi_cell_year(c) != 0 && l->names[i][0] == '\0';
	}
	return n_years > 1 && has_gap;
}

/* Is the last line of the sample one cell, most of whose words are numbers? */
static bool
has_blank_delimiter(const BfiLayout *l)
{
	const BfiRecord *r = l->n_sample > 0 ? &l->sample[l->n_sample - 1] : NULL;
	const BfView text = r != NULL && r->n == 1 ? bfi_cell_trimmed(r->cells) : (BfView){0};
	int32_t n_numbers = 0, n_words = 0;

	for (uint32_t start = 0, end = 0; start < text.len; start = ++end)
	{
		while (end < text.len && text.ptr[end] != ' ')
			end++;
		n_words += end > start;
		n_numbers += is_number((BfView){text.ptr + start, end - start});
	}
	return l->n_cells == 1 && n_numbers > 1 && 2 * n_numbers > n_words;
}

/* Does a column have at least so many values, and all of them between single quotes? */
static bool
has_single_quotes(const BfiLayout *l, int32_t n_least)
{
	for (int32_t i = 0; i < l->n_cells; i++)
	{
		const BfiRecord *r = l->sample;
		int32_t n = 0;

		for (; r < l->sample + l->n_sample; r++)
		{
			const BfView text = i < r->n ? bfi_cell_trimmed(&r->cells[i]) : (BfView){0};

			if (text.len > 1 && text.ptr[0] == '\'' && text.ptr[text.len - 1] == '\'')
				n++;
			else if (text.len > 0 && !bfi_is_null_word(text))
				break;
		}
		if (r == l->sample + l->n_sample && n >= n_least)
			return true;
	}
	return false;
}

/* A line that no delimiter splits into few enough fields is taken for one cell. */
static bool
has_too_many_names(const BfiLayout *l)
{
	size_t n = 0;

	for (uint32_t i = 0; l->n_cells == 1 && i < l->header.len; i++)
		n += strchr(",;\t|", l->header.ptr[i]) != NULL;
	return n >= BFI_CELLS_MAX;
}

BfStatus
bfi_layout_check(const BfFlatFile *f, BfError *err)
{
	const BfFlatOptions *o = f->table.options;
	const BfiLayout *l = &f->layout;
	const bool is_new = f->table.n_columns == 0;

	if (is_new && has_too_many_names(l))
	{
		bf_error(err, BF_ERR_LIMIT, "the first line has more than %d fields", BFI_CELLS_MAX);
		return bfi_input_blame(&f->in, f->in.pos, err);
	}
	if (is_new && o->header == BF_HEADER_AUTO && l->header.ptr != NULL &&
		(begins_with_units(o, l) || begins_with_years(l)))
		return bfi_input_fail(&f->in, l->sample->start,
							  "the line can be a row, or have units or more names of the header",
							  "Set option \"header\" to 2 if it belongs to the header, or to true "
							  "if it is a row.",
							  err);
	if (is_new && o->delimiter == 0 && has_blank_delimiter(l))
		return bfi_input_fail(&f->in, l->sample[l->n_sample - 1].start,
							  "the line can be one field, or have fields between blanks",
							  "Set option \"delimiter\" to ' ' if single blanks separate the "
							  "fields, or to ',' if each line is one field.",
							  err);
	if (!o->has_quote && has_single_quotes(l, is_new ? 1 : 2))
		return bfi_input_fail(&f->in, l->sample->start,
							  "all values of a column stand between single quotes",
							  "Set option \"quote\" to '''' if those are no part of the values, or "
							  "to '\"' to keep them.",
							  err);
	return BF_OK;
}
