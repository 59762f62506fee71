/*
 * vec/lists.c: see lists.h.
 */
#include "vec/lists.h"

const BfField *
bf_field_innermost(const BfField *f, int32_t *levels)
{
	*levels = 0;
	while (f->type.kind == BF_KIND_LIST && f->n_children == 1)
	{
		f = &f->children[0];
		(*levels)++;
	}
	return f;
}

const BfVector *
bf_vector_innermost(const BfVector *v, int32_t levels, int32_t *first, int32_t *end)
{
	for (int32_t level = 0; level < levels; level++)
	{
		int32_t from = *first;
		int32_t to = *end;
		int32_t dummy;

		if (v->n_children == 0) /* lists that are all NULL */
		{
			*first = *end = 0;
			return v;
		}
		if (from < to)
		{
			bf_vector_items(v, from, first, &dummy);
			bf_vector_items(v, to - 1, &dummy, end);
		}
		v = &v->children[0];
	}
	return v;
}
