/*
 * mirror/renumber.c: see renumber.h.
 */
#include "mirror/renumber.h"

const BfSourceColumn *
bf_column_successor(const BfSourceShape *stored, const BfSourceShape *now, const BfSourceColumn *c)
{
	const BfSourceColumn *same_name = bf_shape_column_named(now, c->name);
	const BfSourceColumn *same_number = bf_shape_column(now, c->attnum);

	if (same_name != NULL || same_number == NULL)
		return same_name;
	return bf_shape_column_named(stored, same_number->name) == NULL ? same_number : NULL;
}

void
bf_shape_renumber(const BfSourceShape *stored, const BfSourceShape *now, BfSourceColumn *out)
{
	for (int32_t i = 0; i < stored->n_columns; i++)
	{
		const BfSourceColumn *next = bf_column_successor(stored, now, &stored->columns[i]);

		out[i] = stored->columns[i];
		if (next != NULL)
			out[i].attnum = next->attnum;
		else if (bf_shape_column(now, out[i].attnum) != NULL)
			out[i].attnum = 0;
	}
}
