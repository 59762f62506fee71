/*
 * read/flat/totals.c: whether the last record of a CSV file sums up the others; see internal.h.
 *
 * Nobody has looked at the file of an inferred table, and such a row would double each sum. A word
 * like Total gives it away. With another label, or none, its numbers must fit those of the sample,
 * which are all that a piece knows of the rows above.
 */
#include "read/flat/internal.h"

#include <stdlib.h>

/* So many numbers must add up to one beside a label, lest it be chance. */
#define LABELLED_TERMS_MIN 4
#define TERMS_MIN 2
#define ROUNDING 1e-9

/* In UTF-8. The last are Russian, Japanese, Chinese and Korean. */
static const char *const labels[] = {"total",
									 "totals",
									 "grand total",
									 "subtotal",
									 "sum",
									 "summe",
									 "gesamt",
									 "gesamtsumme",
									 "gesamtergebnis",
									 "insgesamt",
									 "totale",
									 "totaal",
									 "somme",
									 "suma",
									 "summa",
									 "total general",
									 "total g\xc3\xa9n\xc3\xa9ral",
									 "\xd0\xb8\xd1\x82\xd0\xbe\xd0\xb3\xd0\xbe",
									 "\xe5\x90\x88\xe8\xa8\x88",
									 "\xe5\x90\x88\xe8\xae\xa1",
									 "\xe6\x80\xbb\xe8\xae\xa1",
									 "\xed\x95\xa9\xea\xb3\x84"};

static bool
is_label(BfView text)
{
	text.len -= text.len > 0 && text.ptr[text.len - 1] == ':';
	for (size_t i = 0; i < sizeof labels / sizeof *labels; i++)
		if (bfi_name_hash(text) ==
			bfi_name_hash((BfView){(const uint8_t *) labels[i], (uint32_t) strlen(labels[i])}))
			return true;
	return false;
}

/* As in "Total amount" and "Transactions Total". */
static bool
has_label_at_end(BfView text)
{
	const uint8_t *end = text.ptr + text.len;
	const uint8_t *first = memchr(text.ptr, ' ', text.len);
	const uint8_t *last = end;

	while (first != NULL && last[-1] != ' ')
		last--;
	return first != NULL && (is_label((BfView){text.ptr, (uint32_t) (first - text.ptr)}) ||
							 is_label((BfView){last, (uint32_t) (end - last)}));
}

static bool
begin_alike(const BfiRecord *a, const BfiRecord *b)
{
	return a->n > 0 && b->n > 0 && a->cells->len > 0 && a->cells->len == b->cells->len &&
		   memcmp(a->cells->ptr, b->cells->ptr, a->cells->len) == 0;
}

static bool
number_in(const BfiFlatColumn *c, const BfiRecord *r, double *out)
{
	char room[BFI_SCALAR_BYTES];
	char number[BFI_SCALAR_BYTES];

	if (!c->may_have_total || c->cell < 0 || c->cell >= r->n ||
		!bfi_number_respell(bfi_number_unwrap(c->options->number_symbols,
											  bfi_cell_trimmed(&r->cells[c->cell]), room),
							c->separator == ',' ? ',' : '.', number))
		return false;
	*out = strtod(number, NULL);
	return true;
}

static double
size_of(double x)
{
	return x < 0 ? -x : x;
}

void
bfi_totals_learn(BfFlatFile *f)
{
	const BfiLayout *l = &f->layout;

	for (int32_t i = 0; i + 1 < l->n_sample; i++)
	{
		const BfiRecord *r = &l->sample[i];
		double x;

		f->totals.has_blank_firsts |= r->n == 0 || bfi_cell_trimmed(r->cells).len == 0;
		f->totals.repeats_label |= begin_alike(r, &l->sample[l->n_sample - 1]);
		f->totals.summed_offset = bfi_input_offset(&f->in, r[1].start);
		for (BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
			if (number_in(c, r, &x))
			{
				c->sum += x;
				c->n_terms += x != 0;
			}
	}
}

bool
bfi_totals_match(const BfFlatFile *f, const BfiRecord *r)
{
	const bool knows_all = bfi_input_offset(&f->in, r->start) == f->totals.summed_offset;
	const bool is_gap = bfi_cell_trimmed(r->cells).len == 0 && !f->totals.has_blank_firsts;
	const BfiCell *first = r->cells;
	int32_t n_numbers = 0, n_fitting = 0, n_terms = 0;
	bool has_label;
	double x;

	while (first + 1 < r->cells + r->n && bfi_cell_trimmed(first).len == 0)
		first++;
	has_label = bfi_text_kind(bfi_cell_trimmed(first)) == BF_KIND_STRING;
	for (const BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
		if (number_in(c, r, &x))
		{
			n_numbers++;
			n_fitting += knows_all ? size_of(x - c->sum) <= ROUNDING * size_of(x)
								   : size_of(x) >= size_of(c->sum);
			n_terms = c->n_terms > n_terms ? c->n_terms : n_terms;
		}
	if (n_numbers > 0 && has_label && is_label(bfi_cell_trimmed(first)))
		return true;
	if (n_fitting < n_numbers || (knows_all && f->totals.repeats_label))
		return false;
	if (has_label && f->table.options->usual.is_known && has_label_at_end(bfi_cell_trimmed(first)))
		return n_numbers > 0 && n_terms >= TERMS_MIN;
	return has_label ? knows_all && n_terms >= LABELLED_TERMS_MIN : is_gap && n_terms >= TERMS_MIN;
}
