/*
 * mirror/renumber.c: see renumber.h.
 */
#include "mirror/renumber.h"

void
bf_shape_renumber(const BfSourceShape *stored, const BfSourceShape *now, BfSourceColumn *out)
{
	for (int32_t i = 0; i < stored->n_columns; i++)
	{
		const BfSourceColumn *same_name = bf_shape_column_named(now, stored->columns[i].name);
		const BfSourceColumn *same_number = bf_shape_column(now, stored->columns[i].attnum);

		out[i] = stored->columns[i];
		if (same_name != NULL)
			out[i].attnum = same_name->attnum;
		else if (same_number != NULL && bf_shape_column_named(stored, same_number->name) != NULL)
			out[i].attnum = 0;
	}
}
