/*
 * read/format/text/advice.c: the options that would read a column that has become text; see text.h.
 */
#include "read/format/text/text.h"

/* Appends " name 'value'", or " and name 'value'". NULL stays NULL, for a failed allocation. */
static const char *
with_option(BfArena *a, const char *list, const char *name, const char *value)
{
	if (list == NULL || value == NULL)
		return NULL;
	if (value[0] == '\0')
		return list;
	return bf_arena_printf(a, "%s%s %s '%s'", list, list[0] != '\0' ? " and" : "", name, value);
}

/* Where day and month can be swapped, two patterns fit. */
static const char *
fitting_date_formats(BfArena *a, const BfFlatObstacles *o)
{
	const char *found = "";

	for (int i = 0; o->needs_date_format && bf_flat_date_formats[i] != NULL; i++)
		if ((o->unfit_date_formats >> i & 1) == 0 && found[0] != '\0')
			return bf_arena_printf(a, "%s' or '%s", found, bf_flat_date_formats[i]);
		else if ((o->unfit_date_formats >> i & 1) == 0)
			found = bf_flat_date_formats[i];
	return found;
}

const char *
bf_text_advice(BfArena *a, const BfFlatObstacles *o)
{
	const char *list = with_option(a, "", "null_words", o->null_words);

	if (o->n_words > 0 && o->last_lines == 0 && o->header_lines == 0)
		return o->has_codes ? "That looks like a code or a remark, which needs text."
							: "If its words stand for NULL, list them in option null_words.";
	if (o->needs_type)
		return "Unless its values are codes, declare its type.";
	list = with_option(a, list, "number_symbols", o->number_symbols);
	list = with_option(a, list, "decimal_separator", (char[]){(char) o->decimal_separator, '\0'});
	list = with_option(a, list, "date_format", fitting_date_formats(a, o));
	if (o->header_lines > 0)
		list = with_option(a, list, "header", bf_arena_printf(a, "%d", o->header_lines));
	else if (o->last_lines > 0)
		list = with_option(a, list, "skip_last_lines", bf_arena_printf(a, "%d", o->last_lines));
	if (list != NULL && list[0] == '\0')
		return o->needs_date_format ? "It needs several patterns in option date_format."
									: "Its values have several types.";
	if (list == NULL)
		return NULL;
	return bf_arena_printf(a, "It needs%s%s.", list,
						   o->n_words > 0 ? ", if those lines are no rows" : "");
}
