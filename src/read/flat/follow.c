/*
 * read/flat/follow.c: the decimal separator and the date order of a column whose first values in a
 * file do not show them; see internal.h.
 *
 * The column gets the spelling that was inferred for it at the table's creation. Without one, it
 * can follow the spelling on which the other columns agreed, and the user is told. A table of
 * release 0.5 does not know which columns showed that spelling, so it holds for all of them.
 */
#include "read/flat/internal.h"

#include <stdio.h>

#define EITHER_NUMBER (BF_READS_EITHER_POINT | BF_READS_EITHER_COMMA)

bool
bf_flat_is_declared_integer(const BfFlatColumn *c)
{
	return !c->is_inferred && c->field.type.kind >= BF_KIND_INT8 &&
		   c->field.type.kind <= BF_KIND_INT64;
}

/* Reading a value as a fraction is safe. Reading 48.137 as thousands is wrong as often as right,
 * unless the column has whole numbers. For 1,234 that doubt exists only between semicolons, where
 * decimal commas are at home. */
bool
bf_flat_may_follow(uint32_t readings, bool is_declared_integer, uint8_t separator,
				   uint8_t delimiter)
{
	const uint32_t thousands = separator == ',' ? BF_READS_EITHER_POINT : BF_READS_EITHER_COMMA;

	return (readings & thousands) == 0 || is_declared_integer || (readings & BF_READS_WHOLE) != 0 ||
		   (separator == '.' && delimiter != ';');
}

/* What all columns of a file show together. */
typedef struct Agreement
{
	bool keeps_separators; /* no column contradicts its usual separator */
	bool keeps_orders;
	bool expects_comma;
	bool knows_columns;	  /* the table has recorded the spellings of its columns */
	uint32_t punctuation; /* of the dates in the columns that have an order of their own */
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
		if (order != BF_DATES_UNORDERED ||
			f->table.columns[i].usual.date_order != BF_DATES_UNORDERED)
			all.punctuation |= c->readings & BF_READS_PUNCTUATION;
	}
	all.keeps_separators &= all.expects_comma || !f->layout.has_comma;
	return all;
}

static void
take_order(const Agreement *all, const BfFlatColumn *of_table, BfiFlatColumn *c)
{
	const bool is_lent = all->knows_columns && of_table->usual.date_order == BF_DATES_UNORDERED;

	if (is_lent &&
		((c->readings & BF_READS_EITHER_FIRST) == 0 ||
		 (all->punctuation != 0 && (c->readings & BF_READS_PUNCTUATION & ~all->punctuation) != 0)))
		return;
	c->member.date_order = c->usual.date_order;
	c->follows |= is_lent;
}

/* Without a doubt, the reader takes 1.234 for a fraction. A declared integer has only one reading
 * of it, so that column also follows if its first values need nothing. */
static bool
may_take_separator(const BfFlatFile *f, const BfFlatColumn *of_table, BfiFlatColumn *c)
{
	const uint32_t in_doubt = c->doubts_point ? EITHER_NUMBER : BF_READS_EITHER_COMMA;
	const bool is_integer = bf_flat_is_declared_integer(of_table);
	const bool follows = (c->readings & in_doubt) != 0 &&
						 bf_flat_may_follow(c->readings, is_integer, c->usual.decimal_separator,
											f->layout.dialect.delimiter);

	c->follows |= follows;
	return follows || is_integer;
}

/* A later file with decimal commas can still put an assumed point in doubt (bf_flat_point). */
static void
take_separator(const BfFlatFile *f, const Agreement *all, const BfFlatColumn *of_table,
			   BfiFlatColumn *c)
{
	if (all->knows_columns && of_table->usual.decimal_separator == 0 &&
		!may_take_separator(f, of_table, c))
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
			c->usual.date_order != BF_DATES_UNORDERED)
			take_order(&all, &f->table.columns[i], c);
		if (all.keeps_separators && c->in_file && c->separator == 0 &&
			c->usual.decimal_separator != 0)
			take_separator(f, &all, &f->table.columns[i], c);
	}
}

bool
bf_flat_doubts_spelling(const BfFlatFile *f, BfError *note)
{
	char names[BF_ERROR_TEXT_MAX] = "";
	size_t n = 0;

	for (const BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
		if (c->follows && n < sizeof names)
			n += (size_t) snprintf(names + n, sizeof names - n, ", \"%s\"", c->put.field->name);
	if (n == 0)
		return false;
	bf_error(note, BF_ERR_VALUE,
			 "other columns decide how the ambiguous values are read in column%s", names + 1);
	note->hint = "Check the values, and set \"decimal_separator\" or \"date_order\" with ALTER "
				 "COLUMN ... OPTIONS.";
	return bf_error_object(note, bf_source_name(f->in.source)) == BF_ERR_VALUE;
}
