/*
 * read/flat/follow.c: the decimal separator and the date order of a column whose first values in a
 * file do not show them; see internal.h.
 *
 * The column gets the spelling that was inferred for it at the table's creation. Without one, the
 * other columns decide only where its values have no second likely reading. A table of release 0.5
 * does not know which columns showed its spelling, so that holds for all of them.
 */
#include "read/flat/internal.h"

#define EITHER_NUMBER (BF_READS_EITHER_POINT | BF_READS_EITHER_COMMA)

bool
bf_flat_is_declared_integer(const BfFlatColumn *c)
{
	return !c->is_inferred && c->field.type.kind >= BF_KIND_INT8 &&
		   c->field.type.kind <= BF_KIND_INT64;
}

/* Beside decimal points, 1.234 is a fraction. In a column of whole numbers, the other separator
 * groups thousands. Otherwise 48.137 or 1,200 beside decimal commas is misread as often as not. */
bool
bf_flat_may_follow(uint32_t readings, bool is_declared_integer, uint8_t separator)
{
	const uint32_t fraction = separator == '.' ? BF_READS_EITHER_POINT : 0;
	const uint32_t thousands = separator == '.' ? BF_READS_EITHER_COMMA : BF_READS_EITHER_POINT;
	const bool is_whole = is_declared_integer || (readings & BF_READS_WHOLE) != 0;

	return (readings & EITHER_NUMBER & ~(fraction | (is_whole ? thousands : 0))) == 0;
}

/* What all columns of a file show together. */
typedef struct Agreement
{
	bool keeps_separators; /* no column contradicts its usual separator */
	bool keeps_orders;
	bool expects_comma;
	bool knows_columns; /* the table has recorded the spellings of its columns */
} Agreement;

static Agreement
agreement_of(const BfFlatFile *f)
{
	Agreement all = {.keeps_separators = true,
					 .keeps_orders = true,
					 .knows_columns = f->table.options->usual.knows_columns};

	for (int32_t i = 0; i < f->table.n_columns; i++)
	{
		const BfiFlatColumn *c = &f->columns[i];
		const BfDateOrder order = c->member.date_order;

		all.keeps_separators &= c->separator == 0 || c->usual.decimal_separator == 0 ||
								c->separator == c->usual.decimal_separator;
		all.keeps_orders &= order == BF_DATES_UNORDERED ||
							c->usual.date_order == BF_DATES_UNORDERED ||
							order == c->usual.date_order;
		all.expects_comma |= c->usual.decimal_separator == ',';
	}
	all.keeps_separators &= all.expects_comma || !f->layout.has_comma;
	return all;
}

/* Without a doubt, the reader takes 1.234 for a fraction. A declared integer has only one reading
 * of it, so that column also follows if its first values need nothing. */
static bool
may_take_separator(const BfFlatColumn *of_table, const BfiFlatColumn *c)
{
	const uint32_t in_doubt = c->doubts_point ? EITHER_NUMBER : BF_READS_EITHER_COMMA;
	const bool is_integer = bf_flat_is_declared_integer(of_table);

	return (is_integer || (c->readings & in_doubt) != 0) &&
		   bf_flat_may_follow(c->readings, is_integer, c->usual.decimal_separator);
}

/* A later file with decimal commas can still put an assumed point in doubt (bf_flat_point). */
static void
take_separator(const BfFlatFile *f, const Agreement *all, const BfFlatColumn *of_table,
			   BfiFlatColumn *c)
{
	if (all->knows_columns && of_table->usual.decimal_separator == 0 &&
		!may_take_separator(of_table, c))
		return;
	c->doubts_point = false;
	c->has_usual_separator = !all->expects_comma;
	c->point = c->has_usual_separator ? bfi_flat_column_point(c, &f->layout) : BF_POINT_SETTLED;
	c->separator = c->usual.decimal_separator;
}

void
bfi_follow_usual(BfFlatFile *f)
{
	const Agreement all = agreement_of(f);

	for (int32_t i = 0; (f->layout.is_usual || f->table.options->json) && i < f->table.n_columns;
		 i++)
	{
		BfiFlatColumn *c = &f->columns[i];

		if (all.keeps_orders && c->member.date_order == BF_DATES_UNORDERED &&
			(!all.knows_columns || f->table.columns[i].usual.date_order != BF_DATES_UNORDERED))
			c->member.date_order = c->usual.date_order;
		if (all.keeps_separators && c->in_file && c->separator == 0 &&
			c->usual.decimal_separator != 0)
			take_separator(f, &all, &f->table.columns[i], c);
	}
}
